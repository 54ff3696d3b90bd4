#include "rebalance/planner.h"

/* Shares by weight, rounded down, and one slot more for as many shards as it takes to place all
 * slots. Shards that have this slot already come first: that saves a move each. */
static void
count_goals(Planner *self, uint64_t weights, int64_t capped)
{
    int64_t shared = ORR_SLOT_COUNT - capped;
    int64_t rest = ORR_SLOT_COUNT;

    for (uint32_t i = 0; i < self->count; i++) {
        Shard *shard = &self->shards[i];
        uint64_t whole = (uint64_t)shared * shard->given->weight;

        shard->low = shard->takes ? (int64_t)(whole / weights) : 0;
        shard->low = shard->capped ? shard->cap : shard->low;
        shard->high = shard->low;
        shard->due = MAX(shard->low, 1);
        rest -= shard->low;
    }
    for (int pass = 0; pass < 2; pass++) {
        for (uint32_t i = 0; i < self->count && rest != 0; i++) {
            Shard *shard = &self->shards[i];
            uint64_t whole = (uint64_t)shared * shard->given->weight;
            bool rounded = shard->takes && !shard->capped && whole % weights != 0;

            if (rounded && (shard->before > shard->low) == (pass == 0)) {
                shard->high++;
                rest--;
            }
        }
    }
    g_assert(rest == 0);
    for (uint32_t i = 0; i < self->count; i++) {
        self->shards[i].low = self->shards[i].high;
    }
    self->hot_load = INT64_MAX;
    self->fine_load = INT64_MAX;
}

/* The hottest slot of each shard. */
static int64_t *
find_tops(const Planner *self)
{
    int64_t *tops = g_new0(int64_t, self->count + 1);

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        int64_t *top = &tops[self->owner[slot]];

        *top = MAX(*top, self->load[slot]);
    }
    return tops;
}

static int64_t
with_margin(int64_t load)
{
    return load + load * (int64_t)ORR_PLAN_GOAL_PPM / 1000000;
}

static int64_t
heaviest_without_goal(const Planner *self)
{
    uint32_t heaviest = 0;

    for (uint32_t i = 0; i < self->count; i++) {
        const Shard *shard = &self->shards[i];

        if (shard->takes && shard->due == 0) {
            heaviest = MAX(heaviest, shard->given->weight);
        }
    }
    return heaviest;
}

/* A slot that exceeds the share of every shard stays, and its shard should have nothing else.
 * The other shards divide the rest, which may make the next slot too hot. */
static void
load_goals(Planner *self, uint64_t weights, int64_t capped)
{
    g_autofree int64_t *tops = find_tops(self);
    int64_t rest = -capped;
    bool again = true;

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        rest += self->load[slot];
    }
    for (uint32_t i = 0; i < self->count; i++) {
        self->shards[i].due = self->shards[i].capped ? MAX(self->shards[i].cap, 1) : 0;
    }
    while (again) {
        again = false;
        self->hot_load = with_margin(rest * heaviest_without_goal(self) / (int64_t)weights);
        for (uint32_t i = 0; i < self->count; i++) {
            Shard *shard = &self->shards[i];

            if (shard->takes && shard->due == 0 && tops[i] > self->hot_load &&
                weights > shard->given->weight) {
                shard->due = tops[i];
                rest -= MIN(rest, tops[i]);
                weights -= shard->given->weight;
                again = true;
            }
        }
    }
    self->fine_load = INT64_MAX;
    for (uint32_t i = 0; i < self->count; i++) {
        Shard *shard = &self->shards[i];

        if (shard->due == 0 && shard->takes) {
            shard->due = rest * shard->given->weight / (int64_t)weights;
        }
        shard->due = shard->capped ? shard->cap : shard->due;
        shard->high = with_margin(shard->due);
        shard->low = 2 * shard->due - shard->high;
        shard->due = MAX(shard->due, 1);
        if (shard->takes && !shard->capped) {
            self->fine_load = MIN(self->fine_load, (shard->high - shard->low) / 4);
        }
    }
}

void
orr_planner_set_goals(Planner *self)
{
    uint64_t weights = 0;
    int64_t capped = 0;

    for (uint32_t i = 0; i < self->count; i++) {
        const Shard *shard = &self->shards[i];

        weights += shard->takes && !shard->capped ? shard->given->weight : 0;
        capped += shard->capped ? shard->cap : 0;
    }
    if (self->counts) {
        count_goals(self, weights, capped);
    } else {
        load_goals(self, weights, capped);
    }
}

bool
orr_planner_is_uneven(const Planner *self)
{
    for (uint32_t i = 0; i < self->count; i++) {
        const Shard *shard = &self->shards[i];
        int64_t away = ABS(shard->load - shard->due);
        bool reached = shard->load >= shard->low && shard->load <= shard->high;

        if (shard->takes && !reached &&
            away * 1000000 > shard->due * (int64_t)self->input->threshold_ppm) {
            return true;
        }
    }
    return false;
}
