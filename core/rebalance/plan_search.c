#include "rebalance/planner.h"

#include <string.h>

/* How well a shard suits as a target; less is better. */
typedef enum Fit {
    FIT_ZONE,  /* it needs load, and is in the zone of the source */
    FIT_NEEDS, /* it needs load */
    FIT_BELOW, /* it has enough, but not its whole share */
    FIT_HOLDS, /* it would have more than its share, but stays within its goal */
    FIT_OVER,  /* it would exceed its goal: only for slots that must move */
    FIT_NONE,
} Fit;

/* What a search for slots wants: load of at least `want`, at most `most`. */
typedef struct Need {
    int64_t want;
    int64_t most;
    int64_t limit;     /* of a single slot */
    const Shard *from; /* or NULL: any */
    const Shard *to;   /* or NULL: the target is chosen later */
    uint16_t *chosen;  /* ORR_SLOT_COUNT entries */
} Need;

static int
compare_densities(gconstpointer a, gconstpointer b, gpointer data)
{
    const uint64_t *density = data;
    uint16_t x = *(const uint16_t *)a;
    uint16_t y = *(const uint16_t *)b;

    if (density[x] != density[y]) {
        return density[x] > density[y] ? -1 : 1;
    }
    return (x > y) - (x < y);
}

void
orr_planner_sort(const int64_t *load, const int64_t *cost, bool coarse, uint16_t *order)
{
    g_autofree uint64_t *density = g_new(uint64_t, ORR_SLOT_COUNT);

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint64_t exact = (uint64_t)load[slot] * WHOLE / (uint64_t)MAX(cost[slot], 1);
        uint32_t bits = g_bit_storage(exact);

        order[slot] = (uint16_t)slot;
        density[slot] = coarse && bits > 5 ? exact >> (bits - 5) << (bits - 5) : exact;
    }
    g_qsort_with_data(order, ORR_SLOT_COUNT, sizeof *order, compare_densities, density);
}

/* True if the slot needs room there; a slot that a shard had at the beginning has its place. */
static bool
needs_room(const Planner *self, const Shard *shard, uint32_t slot)
{
    return shard->room != ORR_PLAN_ANY_ROOM && &self->shards[self->origin[slot]] != shard;
}

bool
orr_planner_has_room(const Planner *self, const Shard *shard, uint32_t slot, uint64_t taken)
{
    const OrrPlanSlot *slots = self->input->slots;

    if (!needs_room(self, shard, slot)) {
        return true;
    }
    return shard->given->room_bytes != 0 && slots != NULL &&
           slots[slot].figure[ORR_PLAN_BYTES] != ORR_PLAN_UNKNOWN && taken <= shard->room &&
           orr_planner_bytes(self, slot) <= shard->room - taken;
}

void
orr_planner_move(Planner *self, uint32_t slot, Shard *to)
{
    Shard *from = &self->shards[self->owner[slot]];

    from->load -= self->load[slot];
    to->load += self->load[slot];
    if (needs_room(self, from, slot)) {
        from->room += orr_planner_bytes(self, slot);
    }
    if (needs_room(self, to, slot)) {
        to->room -= orr_planner_bytes(self, slot);
    }
    self->owner[slot] = (uint32_t)(to - self->shards);
}

static Fit
fit_of(const Planner *self, const Shard *from, const Shard *to, uint32_t slot)
{
    int64_t after = to->load + self->load[slot];

    if (!to->takes || to == from || !orr_planner_has_room(self, to, slot, 0)) {
        return FIT_NONE;
    }
    if (after > to->high) {
        return FIT_OVER;
    }
    if (to->load >= to->low) {
        return after <= to->due ? FIT_BELOW : FIT_HOLDS;
    }
    return from->given != NULL && from->given->zone == to->given->zone ? FIT_ZONE : FIT_NEEDS;
}

/* The best target for a slot: by fit, then the one with the least load for its share, then by
 * id. Small slots fill one target after the other instead, so that ranges stay together. */
static Shard *
find_target(Planner *self, uint32_t slot, Fit worst)
{
    const Shard *from = &self->shards[self->owner[slot]];
    int64_t load = self->load[slot];
    Shard *best = NULL;
    Fit best_fit = worst;

    for (uint32_t i = 0; i < self->count; i++) {
        Shard *shard = &self->shards[i];
        Fit fit = fit_of(self, from, shard, slot);

        if (fit > best_fit) {
            continue;
        }
        if (best == NULL || fit < best_fit ||
            ((load > self->fine_load || fit >= FIT_HOLDS) &&
             (shard->load + load) * best->due < (best->load + load) * shard->due)) {
            best = shard;
            best_fit = fit;
        }
    }
    return best;
}

/* The largest slots first; those that fit anywhere follow in the order of their numbers. */
static int
compare_loads(gconstpointer a, gconstpointer b, gpointer data)
{
    const Planner *self = data;
    uint16_t x = *(const uint16_t *)a;
    uint16_t y = *(const uint16_t *)b;
    int64_t x_load = self->load[x] > self->fine_load ? self->load[x] : 0;
    int64_t y_load = self->load[y] > self->fine_load ? self->load[y] : 0;

    if (x_load != y_load) {
        return x_load > y_load ? -1 : 1;
    }
    return (x > y) - (x < y);
}

/* The largest first, each to the shard that it fills least: Graham, "Bounds on Multiprocessing
 * Timing Anomalies", 1969. */
uint32_t
orr_planner_place_forced(Planner *self)
{
    g_autofree uint16_t *slots = g_new(uint16_t, ORR_SLOT_COUNT);
    uint32_t count = 0;
    uint32_t stuck = 0;

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if (orr_planner_must_move(self, slot)) {
            slots[count++] = (uint16_t)slot;
        }
    }
    g_qsort_with_data(slots, (int)count, sizeof *slots, compare_loads, self);
    for (uint32_t i = 0; i < count; i++) {
        Shard *target = find_target(self, slots[i], FIT_OVER);

        if (target == NULL) {
            stuck++;
        } else {
            orr_planner_move(self, slots[i], target);
        }
    }
    return stuck;
}

/* True if the slot may leave its shard for `need`, of which `taken` is found already. */
static bool
may_leave(const Planner *self, uint32_t slot, const Need *need, int64_t taken, uint64_t bytes)
{
    const Shard *from = &self->shards[self->owner[slot]];
    int64_t load = self->load[slot];

    if (need->from != NULL && from != need->from) {
        return false;
    }
    if (load > need->limit || from->load - from->leaving - load < from->low) {
        return false;
    }
    if (need->to == NULL) {
        return true;
    }
    return from != need->to && from->takes && !from->took &&
           orr_planner_has_room(self, need->to, slot, bytes) &&
           (need->to->load + taken + load) * from->due <=
               (from->before + from->spread) * need->to->due;
}

#define NOWHERE UINT32_MAX

/* Takes slots in order while they are not enough. If `last` is NOWHERE, it becomes the place of
 * the slot that completes them at the least cost; otherwise the search ends with that slot.
 * Returns the number of chosen slots. */
static uint32_t
take_in_order(Planner *self, const uint16_t *slots, uint32_t count, const Need *need,
              uint32_t *last)
{
    uint32_t end = *last;
    int64_t taken = 0;
    int64_t cost = 0;
    int64_t best = INT64_MAX;
    uint64_t bytes = 0;
    uint32_t found = 0;
    bool completed = false;

    for (uint32_t i = 0; i < self->count; i++) {
        self->shards[i].leaving = 0;
    }
    for (uint32_t i = 0; i < count && cost < best; i++) {
        uint16_t slot = slots[i];
        int64_t load = self->load[slot];

        /* Scattered empty slots are no substitute for one slot that completes the need. */
        if (!may_leave(self, slot, need, taken, bytes) || (completed && load == EMPTY_LOAD)) {
            continue;
        }
        if (i == end) {
            need->chosen[found++] = slot;
            return found;
        }
        if (taken + load >= need->want) {
            completed |= taken + load <= need->most;
            if (end == NOWHERE && taken + load <= need->most &&
                cost + self->cost[slot] < best) {
                best = cost + self->cost[slot];
                *last = i;
            }
            continue;
        }
        taken += load;
        cost += self->cost[slot];
        bytes += orr_planner_bytes(self, slot);
        self->shards[self->owner[slot]].leaving += load;
        need->chosen[found++] = slot;
    }
    return found;
}

/* Chooses cheap slots that satisfy the need, or as much of it as they can: the greedy method of
 * Csirik et al., "Heuristics for the 0-1 Min-Knapsack Problem", 1991. */
static uint32_t
choose(Planner *self, const uint16_t *slots, uint32_t count, const Need *need)
{
    uint32_t last = NOWHERE;

    (void)take_in_order(self, slots, count, need, &last);
    return take_in_order(self, slots, count, need, &last);
}

/* The load that the emptiest target can take. */
static int64_t
find_limit(const Planner *self, const Shard *from)
{
    int64_t limit = 0;

    for (uint32_t i = 0; i < self->count; i++) {
        const Shard *shard = &self->shards[i];

        if (shard->takes && shard != from) {
            limit = MAX(limit, shard->high - shard->load);
        }
    }
    return limit;
}

/* Moves load away from a shard that has too much. Returns false if nothing moved. */
static bool
relieve(Planner *self, Shard *from, const uint16_t *slots, uint32_t count, uint16_t *chosen,
        Fit worst)
{
    Need need = {.want = from->load - from->high,
                 .most = from->load - from->low,
                 .limit = find_limit(self, from),
                 .from = from,
                 .chosen = chosen};
    uint32_t found = choose(self, slots, count, &need);
    bool moved = false;

    g_qsort_with_data(chosen, (int)found, sizeof *chosen, compare_loads, self);
    for (uint32_t i = 0; i < found; i++) {
        Shard *target = find_target(self, chosen[i], worst);

        if (target != NULL) {
            orr_planner_move(self, chosen[i], target);
            target->took = true;
            moved = true;
        }
    }
    return moved;
}

/* Of the shards above their goal the one with the most load for its share; or NULL. */
static Shard *
find_hottest(Planner *self, const bool *done)
{
    Shard *best = NULL;

    for (uint32_t i = 0; i < self->count; i++) {
        Shard *shard = &self->shards[i];

        if (shard->takes && !done[i] && shard->load > shard->high &&
            (best == NULL || shard->load * best->due > best->load * shard->due)) {
            best = shard;
        }
    }
    return best;
}

/* The same for the least load, below the goal. */
static Shard *
find_coldest(Planner *self, const bool *done)
{
    Shard *best = NULL;

    for (uint32_t i = 0; i < self->count; i++) {
        Shard *shard = &self->shards[i];

        if (shard->takes && !done[i] && shard->load < shard->low &&
            (best == NULL || shard->load * best->due < best->load * shard->due)) {
            best = shard;
        }
    }
    return best;
}

/* Memory of a search. */
typedef struct Search {
    bool *done;       /* by shard: nothing helps it */
    uint16_t *slots;  /* in the order of the search, those of each shard together */
    uint32_t *starts; /* by shard: its first in `slots` */
    uint16_t *chosen;
} Search;

static void
group_slots(const Planner *self, Search *search)
{
    g_autofree uint32_t *next = g_new0(uint32_t, self->count + 2);

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        next[self->owner[slot] + 1]++;
    }
    for (uint32_t i = 0; i <= self->count; i++) {
        next[i + 1] += next[i];
        search->starts[i] = next[i];
    }
    search->starts[self->count + 1] = ORR_SLOT_COUNT;
    for (uint32_t i = 0; i < ORR_SLOT_COUNT; i++) {
        uint16_t slot = self->order[i];

        search->slots[next[self->owner[slot]]++] = slot;
    }
}

static void
relieve_all(Planner *self, Search *search, Fit worst)
{
    Shard *shard = NULL;

    memset(search->done, 0, self->count);
    group_slots(self, search);
    while ((shard = find_hottest(self, search->done)) != NULL) {
        uint32_t number = (uint32_t)(shard - self->shards);
        uint32_t start = search->starts[number];
        uint32_t count = search->starts[number + 1] - start;

        search->done[number] =
            !relieve(self, shard, search->slots + start, count, search->chosen, worst);
    }
}

static void
fill_all(Planner *self, Search *search)
{
    Shard *shard = NULL;

    memset(search->done, 0, self->count);
    while ((shard = find_coldest(self, search->done)) != NULL) {
        Need need = {.want = shard->low - shard->load,
                     .most = shard->high - shard->load,
                     .limit = shard->high - shard->load,
                     .to = shard,
                     .chosen = search->chosen};
        uint32_t found = choose(self, self->order, ORR_SLOT_COUNT, &need);

        for (uint32_t i = 0; i < found; i++) {
            orr_planner_move(self, search->chosen[i], shard);
        }
        shard->took = true;
        search->done[shard - self->shards] = true;
    }
}

/* Shards above their goal give first, and to those that need it, so that one move serves both.
 * The first pass stays within zones. */
void
orr_planner_rebalance(Planner *self)
{
    Search search = {.done = g_new0(bool, self->count),
                     .slots = g_new(uint16_t, ORR_SLOT_COUNT),
                     .starts = g_new(uint32_t, self->count + 2),
                     .chosen = g_new(uint16_t, ORR_SLOT_COUNT)};

    relieve_all(self, &search, FIT_ZONE);
    relieve_all(self, &search, FIT_HOLDS);
    fill_all(self, &search);
    g_free(search.done);
    g_free(search.slots);
    g_free(search.starts);
    g_free(search.chosen);
}
