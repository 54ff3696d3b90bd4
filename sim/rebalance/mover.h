/* mover.h - ways to carry out a move of slots, behind one interface.
 *
 *   mover_keys.c     this program moves every key, by CLUSTER SETSLOT and MIGRATE; any server
 *   mover_servers.c  the servers move whole ranges by themselves: CLUSTER MIGRATESLOTS (Valkey
 *                    9, orreryd) or CLUSTER MIGRATION IMPORT (Redis 8.4, orreryd)
 *
 * A move runs while sim_hub_wait() passes on answers. rebalance.c looks at its state in
 * between.
 */
#ifndef SIM_REBALANCE_MOVER_H
#define SIM_REBALANCE_MOVER_H

#include "failure.h"
#include "plan/survey.h"

typedef enum SimMoveState {
    SIM_MOVE_RUNS,
    SIM_MOVE_READY, /* wants to send keys, and waits for sim_move_send() */
    SIM_MOVE_DONE,
    SIM_MOVE_FAILED,
} SimMoveState;

/* Slots `first` to `last`, which all belong to `from`. */
typedef struct SimMoveRange {
    uint16_t first;
    uint16_t last;
    uint32_t from; /* numbers of nodes */
    uint32_t to;
    bool again; /* A move of these slots has begun before, perhaps from another node. */
} SimMoveRange;

static inline uint32_t
sim_move_slots(const SimMoveRange *range)
{
    return (uint32_t)(range->last - range->first) + 1;
}

typedef struct SimMove SimMove;

typedef struct SimMover {
    const char *name;       /* for people: "key by key" */
    uint32_t slots_max;     /* of one move */
    uint32_t concurrent;    /* slots, if nobody asks for another number */
    bool one_by_one;        /* A source has one move at a time. */
    bool leaves_slots_open; /* If this program stops, slots stay half moved. */
    SimMove *(*begin)(SimSurvey *survey, const SimMoveRange *range, uint32_t lane);
    /* Sends as much as is allowed, but at least one key. */
    void (*send)(SimMove *move, uint64_t keys, uint64_t bytes);
    /* Looks at a move without news of its own, from time to time. Or NULL. */
    void (*look)(SimMove *move);
    void (*free)(SimMove *move);
} SimMover;

/* The common part of all moves. The mover writes it; rebalance.c sets the counters to 0. */
struct SimMove {
    const SimMover *mover;
    SimSurvey *survey;
    SimMoveRange range;
    uint32_t lane;     /* of the hub */
    uint32_t attempts; /* that failed before; for rebalance.c */
    SimMoveState state;
    bool sending; /* keys are under way */
    SimFailure failure;
    char *reason;  /* of the failure */
    uint64_t keys; /* sent since the counters were set to 0 */
    uint64_t bytes;
    OrrTime took_ns; /* by the last request */
};

extern const SimMover sim_mover_keys;
extern const SimMover sim_mover_valkey;
extern const SimMover sim_mover_redis;

/* The best way that all nodes know. */
const SimMover *sim_mover_find(SimSurvey *survey);
/* Moves that the servers are carrying out already, for example because an earlier run asked
 * for them. Of SimMove. In the map of the survey their slots have arrived. */
GPtrArray *sim_mover_under_way(const SimMover *mover, SimSurvey *survey);

/* For movers. Sets the state to FAILED. `text` may be NULL. */
void sim_move_fail(SimMove *move, SimFailure failure, const char *text);
void sim_move_clear(SimMove *move);

#endif
