/* plan_limits.c - full shards and large slots, which keep a search from its goals. */
#include "rebalance/planner.h"

/* If slots are counted, a full shard can reach its goal with empty slots alone. True if it got
 * a run of them between two slots for which it has no room. */
static bool
got_gaps(const Planner *self, const Shard *shard)
{
    uint32_t refused = ORR_SLOT_COUNT;

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        bool owned = &self->shards[self->owner[slot]] == shard;

        if (!owned && !orr_planner_has_room(self, shard, slot, 0)) {
            if (refused + 1 < slot) {
                return true;
            }
            refused = slot;
        } else if (!owned || self->owner[slot] == self->origin[slot] ||
                   orr_planner_bytes(self, slot) != 0) {
            refused = ORR_SLOT_COUNT;
        }
    }
    return false;
}

/* True if the shard misses its goal, and only its room keeps some slot away. */
static bool
lacks_room(const Planner *self, const Shard *shard)
{
    if (!shard->takes || shard->room == ORR_PLAN_ANY_ROOM) {
        return false;
    }
    if (shard->load >= shard->low) {
        return self->counts && shard->load > shard->before && got_gaps(self, shard);
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if (&self->shards[self->owner[slot]] != shard &&
            shard->load + self->load[slot] <= shard->high &&
            !orr_planner_has_room(self, shard, slot, 0)) {
            return true;
        }
    }
    return false;
}

static uint64_t
worth_of(const Planner *self, uint32_t slot)
{
    return self->counts ? orr_planner_bytes(self, slot) : (uint64_t)self->load[slot];
}

/* A full shard still has room for every empty slot. This takes back each range that brings it
 * less than half of a mean slot; with `forced` also those of draining shards. */
static void
drop_ranges(Planner *self, bool forced)
{
    uint64_t whole = 0;

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        whole += worth_of(self, slot);
    }
    for (uint32_t first = 0, end = 0; first < ORR_SLOT_COUNT; first = end) {
        uint32_t from = self->origin[first];
        uint32_t to = self->owner[first];
        bool must = orr_planner_must_move(self, first);
        uint64_t worth = 0;

        while (end < ORR_SLOT_COUNT && self->origin[end] == from && self->owner[end] == to) {
            worth += worth_of(self, end++);
        }
        if (from == to || from == self->count || !self->shards[to].full || (must && !forced) ||
            worth > whole / ORR_SLOT_COUNT / 2) {
            continue;
        }
        for (uint32_t slot = first; slot < end; slot++) {
            orr_planner_move(self, slot, &self->shards[from]);
            self->stuck += must;
        }
    }
}

void
orr_planner_drop_useless(Planner *self)
{
    drop_ranges(self, self->stuck != 0);
}

bool
orr_planner_cap_full(Planner *self)
{
    bool found = false;
    bool others = false;

    for (uint32_t i = 0; i < self->count; i++) {
        Shard *shard = &self->shards[i];

        if (!shard->full && lacks_room(self, shard)) {
            shard->full = found = true;
        }
        others |= shard->takes && !shard->full;
    }
    if (!found || !others) {
        return false;
    }
    drop_ranges(self, true);
    for (uint32_t i = 0; i < self->count; i++) {
        self->shards[i].capped = self->shards[i].full;
        self->shards[i].cap = self->shards[i].load;
    }
    return true;
}

/* The shard on which the large slots, with this one, weigh least. Its owner wins a tie. */
static uint32_t
find_lightest(const Planner *self, const int64_t *large, uint32_t slot)
{
    uint32_t best = self->owner[slot];

    for (uint32_t i = 0; i < self->count; i++) {
        const Shard *shard = &self->shards[i];

        if (shard->takes && orr_planner_has_room(self, shard, slot, 0) &&
            (large[i] + self->load[slot]) * self->shards[best].given->weight <
                (large[best] + self->load[slot]) * shard->given->weight) {
            best = i;
        }
    }
    return best;
}

static int
compare_loads(gconstpointer a, gconstpointer b, gpointer data)
{
    const int64_t *load = data;
    int64_t x = load[*(const uint16_t *)a];
    int64_t y = load[*(const uint16_t *)b];

    return (x < y) - (x > y);
}

void
orr_planner_spread_large(Planner *self)
{
    g_autofree int64_t *large = g_new0(int64_t, self->count);
    g_autofree uint16_t *slots = g_memdup2(self->order, sizeof self->order);
    uint32_t surplus = 0;

    g_qsort_with_data(slots, ORR_SLOT_COUNT, sizeof *slots, compare_loads, self->load);
    for (uint32_t i = 0; i < ORR_SLOT_COUNT && self->load[slots[i]] > self->fine_load; i++) {
        uint16_t slot = slots[i];
        uint32_t owner = self->owner[slot];

        if (!self->shards[owner].takes) {
            continue;
        }
        if (large[owner] + self->load[slot] <= self->shards[owner].high) {
            large[owner] += self->load[slot];
        } else {
            slots[surplus++] = slot;
        }
    }
    for (uint32_t i = 0; i < surplus; i++) {
        uint32_t target = find_lightest(self, large, slots[i]);

        large[target] += self->load[slots[i]];
        if (target != self->owner[slots[i]]) {
            self->shards[target].spread += self->load[slots[i]];
        }
        orr_planner_move(self, slots[i], &self->shards[target]);
    }
}
