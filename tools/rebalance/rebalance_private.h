/* rebalance_private.h - the state of a run.
 *
 *   rebalance.c        the pace, and the moves that begin or send
 *   rebalance_moves.c  moves that fail or end, and events in the cluster
 *   rebalance_end.c    the check of the result
 */
#ifndef SIM_REBALANCE_PRIVATE_H
#define SIM_REBALANCE_PRIVATE_H

#include "rebalance.h"

typedef struct SlotRecord {
    uint16_t owner; /* a shard */
    uint16_t from;  /* the ends of its last move */
    uint16_t to;
    bool recount;    /* The target has rejected keys, or has failed over since they came. */
    bool doubted;    /* A primary has restarted or was replaced while it owned the slot. */
    gint64 ended_us; /* 0: it has not moved; INT64_MAX: it is moving */
    uint64_t keys;   /* that were sent */
} SlotRecord;

typedef struct ShardRecord {
    uint32_t slots;   /* that it owns */
    uint32_t changes; /* that the run has dealt with */
    bool receives;    /* Keys have been sent to it. */
} ShardRecord;

struct SimRebalance {
    SimSurvey *survey;
    SimShards *shards;
    SimRebalanceRules rules;
    OrrPace *pace;
    SimProbe *probe;
    OrrPaceSettings settings;
    OrrPaceHours hours;
    gint64 measured_us;
    bool sets_goal;   /* of the p99 by itself */
    bool crawled;     /* The user has been told of the lowest rate. */
    GArray *waiting;  /* of SimMoveRange */
    GPtrArray *moves; /* of SimMove, also those that wait for a retry */
    SlotRecord slots[ORR_SLOT_COUNT];
    ShardRecord *by_shard;
    bool stopping; /* No move begins, and none is tried again. */
    OrrPaceDecision decision;
    SimRebalanceFigures figures;
    SimRebalanceOutcome outcome;
};

void sim_rebalance_tell_pace(SimRebalance *run, OrrPaceEvent event);
/* Ends the run as failed; no more keys are sent. The first reason stays. */
void sim_rebalance_halt(SimRebalance *run, const char *format, ...) G_GNUC_PRINTF(2, 3);
/* Deals with failovers, restarts and evictions. */
void sim_rebalance_look_at_shards(SimRebalance *run);
/* Retries moves or gives them up, and removes those that have ended. */
void sim_rebalance_look_at_moves(SimRebalance *run);

#endif
