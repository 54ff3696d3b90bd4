#include <orrery/plan.h>

#include "rebalance/planner.h"

#include <string.h>

#define BLOCK_SHARDS_MAX 256u /* more shards have short ranges anyway */
#define CAP_ROUNDS_MAX 3u     /* the load that one shard cannot take may fill the next */

static int
compare_shards(gconstpointer a, gconstpointer b, gpointer data)
{
    const Shard *x = a;
    const Shard *y = b;

    (void)data;
    return orr_id_compare(&x->given->id, &y->given->id);
}

static bool
figures_are_valid(const OrrPlanInput *input)
{
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if (input->owner[slot] != ORR_SLOT_UNOWNED &&
            input->owner[slot] >= input->shard_count) {
            return false;
        }
        for (int i = ORR_PLAN_KEYS; input->slots != NULL && i < ORR_PLAN_MEASURES; i++) {
            uint64_t figure = input->slots[slot].figure[i];

            if (figure > ORR_PLAN_FIGURE_MAX && figure != ORR_PLAN_UNKNOWN) {
                return false;
            }
        }
    }
    return true;
}

static bool
input_is_valid(const OrrPlanInput *input)
{
    bool some = false;

    if (input->shard_count == 0 || input->shard_count > ORR_PLAN_SHARDS_MAX ||
        input->threshold_ppm > 1000000) {
        return false;
    }
    for (size_t i = 0; i < input->shard_count; i++) {
        const OrrPlanShard *shard = &input->shards[i];

        if (shard->weight > ORR_PLAN_WEIGHT_MAX) {
            return false;
        }
        some = some || (shard->weight != 0 && shard->state != ORR_PLAN_DRAINING);
    }
    for (int i = 0; i < ORR_PLAN_MEASURES; i++) {
        if (input->mix[i] > ORR_PLAN_MIX_MAX) {
            return false;
        }
    }
    return some && figures_are_valid(input);
}

/* Shards by id, and owners as places in that list. Returns false if an id appears twice. */
static bool
read_shards(Planner *self)
{
    const OrrPlanInput *input = self->input;
    g_autofree uint32_t *place = g_new(uint32_t, input->shard_count);

    self->count = (uint32_t)input->shard_count;
    self->shards = g_new0(Shard, input->shard_count + 1);
    for (uint32_t i = 0; i < self->count; i++) {
        const OrrPlanShard *given = &input->shards[i];

        self->shards[i].given = given;
        self->shards[i].index = i;
        self->shards[i].takes = given->weight != 0 && given->state != ORR_PLAN_DRAINING;
        self->shards[i].room = given->room_bytes;
    }
    g_qsort_with_data(self->shards, (int)self->count, sizeof *self->shards, compare_shards,
                      NULL);
    self->shards[self->count].index = ORR_PLAN_NO_SHARD;
    self->shards[self->count].room = ORR_PLAN_ANY_ROOM;
    for (uint32_t i = 0; i < self->count; i++) {
        place[self->shards[i].index] = i;
        if (i != 0 &&
            orr_id_equal(&self->shards[i - 1].given->id, &self->shards[i].given->id)) {
            return false;
        }
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint16_t owner = input->owner[slot];

        self->origin[slot] = owner == ORR_SLOT_UNOWNED ? self->count : place[owner];
        self->owner[slot] = self->origin[slot];
    }
    return true;
}

static uint64_t
figure_of(const OrrPlanInput *input, uint32_t slot, int measure)
{
    uint64_t figure = 0;

    if (measure == ORR_PLAN_SLOTS) {
        return 1;
    }
    figure = input->slots != NULL ? input->slots[slot].figure[measure] : 0;
    return figure == ORR_PLAN_UNKNOWN ? 0 : figure;
}

static uint64_t
sum_of(const OrrPlanInput *input, int measure)
{
    uint64_t sum = 0;

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        sum += figure_of(input, slot, measure);
    }
    return sum;
}

static void
read_loads(Planner *self)
{
    const OrrPlanInput *input = self->input;
    uint64_t sums[ORR_PLAN_MEASURES];
    int64_t parts = 0;

    for (int i = 0; i < ORR_PLAN_MEASURES; i++) {
        sums[i] = sum_of(input, i);
        parts += sums[i] != 0 ? input->mix[i] : 0;
    }
    self->counts = parts == (int64_t)input->mix[ORR_PLAN_SLOTS];
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        int64_t load = 0;

        self->cost[slot] = 1;
        self->load[slot] = 1;
        if (self->counts) {
            continue;
        }
        for (int i = 0; i < ORR_PLAN_MEASURES; i++) {
            load += orr_planner_scale(figure_of(input, slot, i), sums[i]) * input->mix[i];
        }
        /* empty slots have a load and a cost, too, or one shard would get them all */
        self->load[slot] = load / parts + EMPTY_LOAD;
        self->cost[slot] =
            orr_planner_scale(figure_of(input, slot, ORR_PLAN_BYTES), sums[ORR_PLAN_BYTES]) +
            WHOLE / ORR_SLOT_COUNT / 64;
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        self->shards[self->origin[slot]].before += self->load[slot];
    }
    for (uint32_t i = 0; i <= self->count; i++) {
        self->shards[i].load = self->shards[i].before;
    }
}

static OrrPlanReason
reason_of(const Planner *self, uint32_t slot)
{
    const Shard *from = &self->shards[self->origin[slot]];
    const Shard *to = &self->shards[self->owner[slot]];

    if (from->given == NULL) {
        return ORR_PLAN_UNOWNED;
    }
    if (!from->takes) {
        return ORR_PLAN_DRAINED;
    }
    if (to->given->state == ORR_PLAN_JOINING) {
        return ORR_PLAN_JOINED;
    }
    return from->before > from->high ? ORR_PLAN_ABOVE : ORR_PLAN_BELOW;
}

/* A range while it is being written, and its place among those of its source. */
typedef struct Range {
    OrrPlanMove move;
    uint32_t source;
    uint32_t turn;
} Range;

static int
compare_ranges(gconstpointer a, gconstpointer b, gpointer data)
{
    const Range *x = a;
    const Range *y = b;

    (void)data;
    if (x->turn != y->turn) {
        return x->turn < y->turn ? -1 : 1;
    }
    return (x->source > y->source) - (x->source < y->source);
}

static void
write_moves(const Planner *self, OrrPlan *plan)
{
    g_autofree uint32_t *turns = g_new0(uint32_t, self->count + 1);
    g_autofree Range *ranges = g_new(Range, ORR_SLOT_COUNT);
    size_t count = 0;

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint32_t from = self->origin[slot];
        uint32_t to = self->owner[slot];
        Range *range = count != 0 ? &ranges[count - 1] : NULL;

        if (from == to) {
            continue;
        }
        if (range == NULL || range->move.last + 1u != slot || range->source != from ||
            range->move.to != self->shards[to].index) {
            range = &ranges[count++];
            *range = (Range){.source = from, .turn = turns[from]++};
            range->move = (OrrPlanMove){.first = (uint16_t)slot,
                                        .from = self->shards[from].index,
                                        .to = self->shards[to].index,
                                        .reason = reason_of(self, slot)};
        }
        range->move.last = (uint16_t)slot;
        range->move.bytes += orr_planner_bytes(self, slot);
        plan->moved_slots++;
        plan->moved_bytes += orr_planner_bytes(self, slot);
    }
    g_qsort_with_data(ranges, (int)count, sizeof *ranges, compare_ranges, NULL);
    plan->moves = g_new(OrrPlanMove, count + 1);
    plan->move_count = count;
    for (size_t i = 0; i < count; i++) {
        plan->moves[i] = ranges[i].move;
    }
}

static void
write_balance(const Planner *self, OrrPlan *plan)
{
    uint64_t weights = 0;
    uint64_t whole = 0;

    plan->shards = g_new0(OrrPlanBalance, self->count);
    plan->shard_count = self->count;
    plan->hot_slots = g_new(uint16_t, ORR_SLOT_COUNT);
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint32_t before = self->shards[self->origin[slot]].index;
        uint32_t after = self->shards[self->owner[slot]].index;

        whole += (uint64_t)self->load[slot];
        if (before != ORR_PLAN_NO_SHARD) {
            plan->shards[before].slots_before++;
        }
        if (after != ORR_PLAN_NO_SHARD) {
            plan->shards[after].slots_after++;
        }
        if (self->load[slot] > self->hot_load) {
            plan->hot_slots[plan->hot_count++] = (uint16_t)slot;
        }
    }
    for (uint32_t i = 0; i < self->count; i++) {
        weights += self->shards[i].takes ? self->shards[i].given->weight : 0;
    }
    for (uint32_t i = 0; i < self->count; i++) {
        const Shard *shard = &self->shards[i];
        OrrPlanBalance *balance = &plan->shards[shard->index];

        balance->share = shard->takes ? whole * shard->given->weight / weights : 0;
        balance->load_before = (uint64_t)shard->before;
        balance->load_after = (uint64_t)shard->load;
    }
}

static void
write_bounds(const Planner *self, OrrPlan *plan, bool uneven)
{
    g_autofree uint64_t *cost = g_new(uint64_t, ORR_SLOT_COUNT);

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        cost[slot] = orr_planner_bytes(self, slot);
    }
    plan->least_bytes = orr_planner_bound(self, cost, uneven);
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        cost[slot] = 1;
    }
    plan->least_slots = (uint32_t)orr_planner_bound(self, cost, uneven);
}

/* True if every shard has reached its goal. */
static bool
is_balanced(const Planner *self)
{
    for (uint32_t i = 0; i < self->count; i++) {
        const Shard *shard = &self->shards[i];

        if (shard->takes && (shard->load < shard->low || shard->load > shard->high)) {
            return false;
        }
    }
    return true;
}

static uint64_t
moved_bytes(const Planner *self)
{
    uint64_t bytes = 0;

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        bytes += self->owner[slot] != self->origin[slot] ? orr_planner_bytes(self, slot) : 0;
    }
    return bytes;
}

/* True if a plan could be better: a shard misses its goal, or more than a tenth of the bytes
 * move in vain. */
static bool
is_poor(const Planner *self, uint64_t least_bytes)
{
    return !is_balanced(self) || moved_bytes(self) > least_bytes + least_bytes / 10;
}

static bool
is_better(const Planner *self, const Planner *than)
{
    return is_balanced(self) != is_balanced(than) ? is_balanced(self)
                                                  : moved_bytes(self) < moved_bytes(than);
}

/* Orders the slots by the load for the cost of their whole block. */
static void
sort_blocks(Planner *self, uint32_t size)
{
    g_autofree int64_t *load = g_new0(int64_t, ORR_SLOT_COUNT);
    g_autofree int64_t *cost = g_new0(int64_t, ORR_SLOT_COUNT);

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        load[slot - slot % size] += self->load[slot];
        cost[slot - slot % size] += self->cost[slot];
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        load[slot] = load[slot - slot % size];
        cost[slot] = cost[slot - slot % size];
    }
    orr_planner_sort(load, cost, false, self->order);
}

/* Every client loads the slot map, so thousands of ranges cost more than a few bytes. This
 * searches with ever smaller blocks of slots, and takes the first plan that is not poor. */
static bool
rebalance_blocks(Planner *self, uint64_t least_bytes)
{
    static const uint32_t sizes[] = {ORR_SLOT_COUNT, 32, 4};
    size_t shards_size = (self->count + 1) * sizeof *self->shards;

    for (size_t i = 0; i < G_N_ELEMENTS(sizes); i++) {
        g_autofree Planner *trial = g_memdup2(self, sizeof *self);
        g_autofree Shard *shards = g_memdup2(self->shards, shards_size);

        trial->shards = shards;
        sort_blocks(trial, sizes[i]);
        orr_planner_rebalance(trial);
        if (!is_poor(trial, least_bytes)) {
            memcpy(self->owner, trial->owner, sizeof self->owner);
            memcpy(self->shards, shards, shards_size);
            return true;
        }
    }
    return false;
}

/* If blocks fail, one search keeps similar neighbours together. If that costs too much, a
 * second one takes each slot by itself, and the better plan counts. */
static void
rebalance(Planner *self)
{
    g_autofree uint64_t *cost = g_new(uint64_t, ORR_SLOT_COUNT);
    g_autofree Planner *other = g_memdup2(self, sizeof *self);
    size_t shards_size = (self->count + 1) * sizeof *self->shards;
    uint64_t least_bytes = 0;

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        cost[slot] = orr_planner_bytes(self, slot);
    }
    least_bytes = self->counts ? 0 : orr_planner_bound(self, cost, true);
    if (least_bytes > 0 && self->count <= BLOCK_SHARDS_MAX &&
        rebalance_blocks(self, least_bytes)) {
        return;
    }
    other->shards = g_memdup2(self->shards, shards_size);
    orr_planner_rebalance(self);
    if (!self->counts && self->count <= BLOCK_SHARDS_MAX && is_poor(self, least_bytes)) {
        orr_planner_sort(other->load, other->cost, false, other->order);
        orr_planner_rebalance(other);
        if (is_better(other, self)) {
            memcpy(self->owner, other->owner, sizeof self->owner);
            memcpy(self->shards, other->shards, shards_size);
        }
    }
    g_free(other->shards);
}

/* Forgets all moves, and searches from the beginning. */
static void
search(Planner *self, bool spreads)
{
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        orr_planner_move(self, slot, &self->shards[self->origin[slot]]);
    }
    for (uint32_t i = 0; i < self->count; i++) {
        self->shards[i].took = false;
        self->shards[i].spread = 0;
    }
    orr_planner_set_goals(self);
    self->stuck = orr_planner_place_forced(self);
    orr_planner_set_goals(self); /* a hot slot may have found a new owner */
    self->uneven = orr_planner_is_uneven(self);
    if (self->uneven && spreads) {
        orr_planner_spread_large(self);
        orr_planner_set_goals(self);
    }
    if (self->uneven) {
        rebalance(self);
        orr_planner_swap(self);
    }
}

/* The load of all shards above their shares by weight. */
static int64_t
excess_of(const Planner *self)
{
    int64_t weights = 0;
    int64_t whole = 0;
    int64_t excess = 0;

    for (uint32_t i = 0; i < self->count; i++) {
        const Shard *shard = &self->shards[i];

        if (shard->takes && !shard->capped) {
            weights += shard->given->weight;
            whole += shard->load;
        }
    }
    for (uint32_t i = 0; i < self->count; i++) {
        const Shard *shard = &self->shards[i];

        if (shard->takes && !shard->capped) {
            excess += MAX(shard->load - whole * shard->given->weight / weights, 0);
        }
    }
    return excess;
}

/* Large slots are costly to move, so they are spread only if that gains more than the margin of
 * a goal. */
static void
solve(Planner *self)
{
    search(self, false);
    for (uint32_t round = 0; round < CAP_ROUNDS_MAX &&
                             (self->uneven || self->stuck != 0 || moved_bytes(self) != 0) &&
                             orr_planner_cap_full(self);
         round++) {
        search(self, false);
    }
    if (!self->counts && self->count <= BLOCK_SHARDS_MAX && orr_planner_is_uneven(self)) {
        int64_t wanted = excess_of(self) - WHOLE / self->count * ORR_PLAN_GOAL_PPM / 1000000;

        search(self, true);
        if (excess_of(self) > wanted) {
            search(self, false);
        }
    }
    orr_planner_drop_useless(self);
}

OrrStatus
orr_plan_new(const OrrPlanInput *input, OrrPlan **plan)
{
    g_autofree Planner *self = NULL;
    OrrPlan *made = NULL;

    g_return_val_if_fail(input != NULL && plan != NULL, ORR_INVALID);
    if (!input_is_valid(input)) {
        return ORR_INVALID;
    }
    self = g_new0(Planner, 1);
    self->input = input;
    if (!read_shards(self)) {
        g_free(self->shards);
        return ORR_EXISTS;
    }
    read_loads(self);
    orr_planner_sort(self->load, self->cost, true, self->order);
    made = g_new0(OrrPlan, 1);
    solve(self);
    made->stuck_slots = self->stuck;
    write_moves(self, made);
    write_balance(self, made);
    write_bounds(self, made, self->uneven);
    g_free(self->shards);
    *plan = made;
    return ORR_OK;
}

void
orr_plan_free(OrrPlan *plan)
{
    if (plan != NULL) {
        g_free(plan->moves);
        g_free(plan->shards);
        g_free(plan->hot_slots);
        g_free(plan);
    }
}

const char *
orr_plan_reason_name(OrrPlanReason reason)
{
    switch (reason) {
    case ORR_PLAN_UNOWNED:
        return "nobody owned them";
    case ORR_PLAN_DRAINED:
        return "the source is drained";
    case ORR_PLAN_JOINED:
        return "the target joins";
    case ORR_PLAN_ABOVE:
        return "the source has more than its share";
    case ORR_PLAN_BELOW:
        return "the target has less than its share";
    }
    return "unknown";
}
