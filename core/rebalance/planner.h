/* planner.h - the state of a plan that is being made.
 *
 *     plan.c         reads the input, writes the result
 *     plan_goal.c    the load that each shard should have: from `low` to `high`
 *     plan_search.c  chooses the slots that move, and their targets
 *     plan_swap.c    exchanges slots where they are too large to fit anywhere
 *     plan_limits.c  full shards and large slots, which keep a search from its goals
 *     plan_bound.c   what has to move at least
 *
 * Slots are counted or weighed by the same code: if they are counted, each has a load of 1 and
 * `low` equals `high`.
 */
#ifndef ORR_REBALANCE_PLANNER_H
#define ORR_REBALANCE_PLANNER_H

#include <glib.h>
#include <orrery/plan.h>

/* The whole of each measure, after scaling. So the product of two loads fits into 63 bits. */
#define WHOLE (INT64_C(1) << 31)
#define EMPTY_LOAD (WHOLE / ORR_SLOT_COUNT / 1024) /* of a weighed slot without any figures */

typedef struct Shard {
    const OrrPlanShard *given;
    uint32_t index; /* in the input */
    bool takes;     /* may own slots: it has a weight and is not draining */
    bool took;      /* has received slots that did not have to move */
    int64_t before; /* load */
    int64_t load;
    int64_t due; /* at least 1 */
    int64_t low;
    int64_t high;
    int64_t leaving; /* load that a search has chosen so far */
    int64_t spread;  /* load of the large slots that it got before the search */
    uint64_t room;
    bool full;   /* it lacks the room for its share */
    bool capped; /* its goal is `cap`, and the others divide the rest */
    int64_t cap; /* load */
} Shard;

typedef struct Planner {
    const OrrPlanInput *input;
    bool counts; /* slots are counted, not weighed */
    uint32_t count;
    Shard *shards; /* by id; behind them one that stands for "no owner" */
    uint32_t origin[ORR_SLOT_COUNT];
    uint32_t owner[ORR_SLOT_COUNT];
    int64_t load[ORR_SLOT_COUNT];
    int64_t cost[ORR_SLOT_COUNT];   /* of moving it */
    uint16_t order[ORR_SLOT_COUNT]; /* the slots with the most load for their cost first */
    int64_t hot_load;               /* a slot with more is hot by itself */
    int64_t fine_load;              /* a slot with less fits anywhere: the order is free */
    bool uneven;                    /* after the moves of slots that must move */
    uint32_t stuck;                 /* slots that must move and cannot */
} Planner;

static inline bool
orr_planner_must_move(const Planner *self, uint32_t slot)
{
    return !self->shards[self->origin[slot]].takes;
}

/* Bytes of a slot, 0 if unknown. */
static inline uint64_t
orr_planner_bytes(const Planner *self, uint32_t slot)
{
    const OrrPlanSlot *slots = self->input->slots;
    uint64_t bytes = slots != NULL ? slots[slot].figure[ORR_PLAN_BYTES] : ORR_PLAN_UNKNOWN;

    return bytes == ORR_PLAN_UNKNOWN ? 0 : bytes;
}

/* The part `value` of `all`, where the whole is WHOLE. value <= all < 2^63. */
static inline int64_t
orr_planner_scale(uint64_t value, uint64_t all)
{
    while (all >= (uint64_t)WHOLE * 2) {
        all >>= 1;
        value >>= 1;
    }
    return all == 0 ? 0 : (int64_t)(value * (uint64_t)WHOLE / all);
}

/* Sorts slots by load / cost, the greatest first; equal ones by number. If `coarse`, quotients
 * that differ by less than about 5 % count as equal, so that neighbours stay together. */
void orr_planner_sort(const int64_t *load, const int64_t *cost, bool coarse, uint16_t *order);
/* Sets `due`, `low` and `high` of all shards for the present owners. */
void orr_planner_set_goals(Planner *self);
/* True if a shard is farther from its share than the threshold. */
bool orr_planner_is_uneven(const Planner *self);
/* Moves the slots that must move, then others until all shards reach their goals or nothing
 * helps. Returns the number of slots that must move and cannot. */
uint32_t orr_planner_place_forced(Planner *self);
void orr_planner_rebalance(Planner *self);
/* Relieves the shards that are still above their goal. */
void orr_planner_swap(Planner *self);
/* True if the shard has room for the slot beside `taken` other bytes. */
bool orr_planner_has_room(const Planner *self, const Shard *shard, uint32_t slot,
                          uint64_t taken);
void orr_planner_move(Planner *self, uint32_t slot, Shard *to);
/* Finds the shards that a search has left below their goal for lack of room, and caps their
 * goals. If it returns true, the moves so far are spoilt and the search must be repeated. */
bool orr_planner_cap_full(Planner *self);
/* Takes back the moves to full shards that would only cut the slot map up. */
void orr_planner_drop_useless(Planner *self);
/* Separates large slots that together exceed their shard's goal, whatever small slots the
 * targets have. A search then moves those. */
void orr_planner_spread_large(Planner *self);
/* The least sum of `cost` that any plan with these goals moves. */
uint64_t orr_planner_bound(const Planner *self, const uint64_t *cost, bool uneven);

#endif
