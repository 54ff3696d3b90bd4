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

#include "protocol/slot_move.h"
#include "shards.h"

typedef enum SimMoveState {
    SIM_MOVE_RUNS,
    SIM_MOVE_READY, /* wants to send keys, and waits for sim_move_send() */
    SIM_MOVE_DONE,
    SIM_MOVE_STAYED, /* has ended, with all keys at the source */
    SIM_MOVE_FAILED,
    SIM_MOVE_RESTS, /* has failed, and waits for a retry */
} SimMoveState;

/* Slots `first` to `last`, which all belong to `from`. */
typedef struct SimMoveRange {
    uint16_t first;
    uint16_t last;
    uint32_t from; /* numbers of shards */
    uint32_t to;
    bool again; /* An earlier run has begun this move. */
    bool back;  /* Its keys are to return to `from`. */
} SimMoveRange;

static inline uint32_t
sim_move_slots(const SimMoveRange *range)
{
    return (uint32_t)(range->last - range->first) + 1;
}

static inline uint32_t
sim_move_sender(const SimMoveRange *range)
{
    return range->back ? range->to : range->from;
}

static inline uint32_t
sim_move_receiver(const SimMoveRange *range)
{
    return range->back ? range->from : range->to;
}

typedef struct SimMove SimMove;

typedef struct SimMover {
    const char *name;    /* for people: "key by key" */
    uint32_t slots_max;  /* of one move */
    uint32_t concurrent; /* slots, if nobody asks for another number */
    bool one_by_one;     /* A source has one move at a time. */
    bool one_import;     /* A target has one move at a time. */
    /* `keep` is that of SimSlotOrder. */
    SimMove *(*begin)(SimShards *shards, const SimMoveRange *range, SimSide keep);
    /* Goes on with the present primaries. This and give_up() need the state RESTS or READY. */
    void (*retry)(SimMove *move);
    /* Calls the move off if that is safe. It ends as DONE, STAYED or FAILED. */
    void (*give_up)(SimMove *move);
    /* Sends as much as is allowed, but at least one key. */
    void (*send)(SimMove *move, uint64_t keys, uint64_t bytes);
    /* Looks at a move without news of its own, from time to time. Or NULL. */
    void (*look)(SimMove *move);
    void (*free)(SimMove *move);
} SimMover;

/* The common part of all moves. The mover writes it; rebalance.c sets the counters to 0. */
struct SimMove {
    const SimMover *mover;
    SimShards *shards;
    SimMoveRange range;
    SimMoveState state;
    bool sending;  /* keys are under way */
    bool unsure;   /* as in SimSlotStatus */
    bool rejected; /* The target has refused keys that the source takes for delivered. */
    SimFailure failure;
    char *reason;  /* of the failure */
    uint64_t keys; /* sent since the counters were set to 0 */
    uint64_t bytes;
    OrrTime took_ns; /* by the last request */
    /* The rest belongs to the run. */
    uint32_t attempts; /* that failed in a row */
    gint64 retry_us;
    bool outdated; /* A primary has changed since the last attempt began. */
    bool given_up;
};

/* All commands about a slot use one lane of the hub, and so keep their order. */
static inline uint32_t
sim_move_lane(const SimMove *move)
{
    return 1 + move->range.first % (SIM_HUB_LANES - 1);
}

extern const SimMover sim_mover_keys;
extern const SimMover sim_mover_valkey;
extern const SimMover sim_mover_redis;

/* The best way that all nodes know. */
const SimMover *sim_mover_find(SimSurvey *survey);
/* Moves that the servers are carrying out already, for example because an earlier run asked
 * for them. Of SimMove. */
GPtrArray *sim_mover_under_way(const SimMover *mover, SimShards *shards);
/* The address and the login with which MIGRATE reaches a shard, and its timeout. */
SimSlotEnd sim_mover_end(const SimShards *shards, uint32_t shard);
uint32_t sim_mover_timeout_ms(const SimShards *shards);

/* For movers. Sets the state to FAILED. `text` may be NULL. */
void sim_move_fail(SimMove *move, SimFailure failure, const char *text);
void sim_move_clear(SimMove *move);

#endif
