/* rebalance.h - carries out a plan: what begins when, what is tried again, and what became of
 * it.
 *
 *     ranges --> waiting --> moves, as many as the pace allows --> done
 *                              ^                   |
 *                              `-- after a while --+-- failed --> given up; the run stops
 *
 * A failed move keeps its place, so failures open no further slots. Moves of an earlier run end
 * before the first new one begins.
 * A node is never the source of one move and the target of another at the same time: servers
 * that block during MIGRATE would wait for each other.
 */
#ifndef SIM_REBALANCE_REBALANCE_H
#define SIM_REBALANCE_REBALANCE_H

#include <orrery/pace.h>

#include "mover.h"
#include "probe.h"

#define SIM_WAITS_FOR_WINDOW "waits for the next window"
#define SIM_WAITS_FOR_LEARNING "learns the quiet hours, for up to a day"

/* The effects of a run besides its figures. The sets have an item for each slot. */
typedef struct SimRebalanceOutcome {
    char *error;                 /* why the run has failed, and the remedy; or NULL */
    const GPtrArray *notes;      /* texts; or NULL */
    const SimPlanNodes *nodes;   /* with the warnings of the plan; or NULL */
    uint64_t evicted_keys;       /* by all primaries */
    uint64_t missing_keys;       /* after a failover, a restart or a rejection */
    bool took_back;              /* The run was to return keys to their owner. */
    bool open[ORR_SLOT_COUNT];   /* half moved */
    bool moving[ORR_SLOT_COUNT]; /* The servers may go on with them. */
    bool unsure[ORR_SLOT_COUNT]; /* A server may have lost writes, or revived keys. */
} SimRebalanceOutcome;

typedef struct SimRebalanceRules {
    const SimMover *mover; /* of new moves; open slots move key by key */
    uint32_t retries;      /* in a row, at most; 0: the default */
    SimSide keep;          /* as in SimSlotOrder */
    bool may_evict;
} SimRebalanceRules;

typedef struct SimRebalanceFigures {
    uint64_t version; /* of a plan that the cluster keeps; or 0 */
    uint32_t slots;   /* all */
    uint32_t slots_done;
    uint32_t slots_given_up;
    uint64_t keys;
    uint64_t bytes;
    uint64_t keys_per_s;    /* at present; only with `version` */
    int64_t left_ms;        /* the same; 0: not known */
    uint64_t keys_expected; /* only without `version` */
    const char *waiting;    /* why nothing moves; or NULL */
    uint32_t retries;
    uint32_t failures[SIM_FAILURES];
    char *last_reason; /* or NULL */
    OrrTime p99_ns;    /* of the last second; 0: not measured yet */
    gint64 begun_us;
    const SimRebalanceOutcome *outcome; /* or NULL */
} SimRebalanceFigures;

typedef struct SimRebalance SimRebalance;

/* The shards must live as long. `owner` has the present shard of each slot, if there is one. */
SimRebalance *sim_rebalance_new(SimShards *shards, const uint16_t *owner,
                                const OrrPaceSettings *settings,
                                const SimRebalanceRules *rules);
void sim_rebalance_free(SimRebalance *run);
/* Slots to move, after those that were added before. */
void sim_rebalance_add(SimRebalance *run, const SimMoveRange *range);
/* A move that is under way already; the run owns it from now on. */
void sim_rebalance_adopt(SimRebalance *run, SimMove *move);
/* Measures for two seconds what clients feel now, and sets the latency that they may feel while
 * slots move. */
void sim_rebalance_set_goal(SimRebalance *run);
/* Waits until something happens, but not for long. False: there is nothing left to do. */
bool sim_rebalance_step(SimRebalance *run);
/* Lets moves that have begun end, and begins no others. */
void sim_rebalance_stop(SimRebalance *run);
/* Slots that are moving now. */
uint32_t sim_rebalance_moving(const SimRebalance *run);
/* After the last step: asks the nodes whether slots and keys are where they should be.
 * `plan` is NULL if the run has only taken slots back. */
void sim_rebalance_conclude(SimRebalance *run, const OrrPlan *plan);
const SimRebalanceFigures *sim_rebalance_figures(const SimRebalance *run);

#endif
