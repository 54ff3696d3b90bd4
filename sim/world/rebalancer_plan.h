/* rebalancer_plan.h - from a sentence and what the nodes say to a plan. Private to
 * rebalancer.c. */
#ifndef SIM_REBALANCER_PLAN_H
#define SIM_REBALANCER_PLAN_H

#include <orrery/plan.h>

#include "resolve.h"

typedef enum SimBalanceBy {
    SIM_BY_SLOTS,
    SIM_BY_KEYS,
    SIM_BY_BYTES,
    SIM_BY_LOAD,
} SimBalanceBy;

typedef struct SimGoal {
    const SimSentence *command;
    SimSet *drained;      /* shards */
    OrrPlanSlot *figures; /* of each slot; NULL: it plans by slots */
    OrrRng rng;
    size_t spans; /* of faults and commands when it began; the last is its own */
} SimGoal;

SimBalanceBy sim_goal_by(const SimSentence *command);
/* The shard that a node is in, or was in when it died; or SIM_NONE. */
uint32_t sim_goal_shard_of(SimHost *host);
/* Adds an answer to CLUSTER SLOT-STATS to the figures. If it is the `second` for these slots,
 * processor time and traffic become the difference to the first. */
void sim_goal_read_figures(SimGoal *goal, OrrBytes answer, bool second);
/* OrrPlanMove between numbers of shards, by the slot map and the members that `host` knows.
 * Tells the plan in the story. NULL: no shard can take the slots. */
GArray *sim_goal_plan(SimGoal *goal, SimHost *host);
/* CLUSTER REBALANCE START for these moves; free with orr_rebalance_words_free(). */
char **sim_goal_words(const SimGoal *goal, const SimHost *host, const GArray *moves);

#endif
