/* slot_move.h - moves one slot key by key: a machine without I/O.
 *
 *     target  SETSLOT IMPORTING     takes requests for keys that have moved
 *     source  SETSLOT MIGRATING     creates no more keys, and sends clients to the target
 *     source  INFO keyspace         names the databases that have keys
 *     source  GETKEYSINSLOT, MEMORY USAGE, MIGRATE      until each database is empty
 *     target  SETSLOT NODE          owns the slot from here on
 *     source  SETSLOT NODE
 *
 * The machine asks in rounds: some commands for one connection to one side. Its host sends them
 * and passes each answer back. `orrery rebalance` (mover_keys.c) and the simulator
 * (world/mover.c) are the hosts. After a failure the host finds the present primaries and
 * starts the machine again; each step may be repeated.
 *
 * MIGRATE replaces a key only if both copies are equal, if the other copy is the remainder of
 * this machine's own failed MIGRATE, or if the user has chosen a side.
 *
 * Source: Redis Cluster specification, "Live resharding". Threads: one.
 */
#ifndef SIM_REBALANCE_SLOT_MOVE_H
#define SIM_REBALANCE_SLOT_MOVE_H

#include "answer.h"
#include "failure.h"

typedef enum SimSide {
    SIM_SIDE_SOURCE, /* owns the slot */
    SIM_SIDE_TARGET,
    SIM_SIDE_NONE,
} SimSide;

/* The primary of one side. The texts must live until the next start. */
typedef struct SimSlotEnd {
    char id[ORR_ID_HEX_SIZE + 1];
    const char *host;
    uint16_t port;
    const char *user;     /* or NULL */
    const char *password; /* one that this node has accepted; or NULL */
} SimSlotEnd;

typedef struct SimSlotOrder {
    uint16_t slot;
    bool was_open; /* An earlier run may have moved keys. */
    bool back;     /* The keys return from the target, and the source keeps the slot. */
    bool is_redis; /* Redis or Valkey: MIGRATE blocks, and a failover may close one side. */
    SimSide keep;  /* the side that wins if the copies of a key differ; NONE: fail */
    uint32_t timeout_ms; /* of MIGRATE */
} SimSlotOrder;

typedef enum SimSlotState {
    SIM_SLOT_ASKS,   /* A round is to be sent, or is under way. */
    SIM_SLOT_READY,  /* Keys wait for sim_slot_move_send(). */
    SIM_SLOT_FAILED, /* The slot may be open. */
    SIM_SLOT_MOVED,  /* The slot is closed, and all keys are at the target. */
    SIM_SLOT_STAYED, /* The slot is closed, and all keys are at the source. */
} SimSlotState;

typedef struct SimSlotStatus {
    SimSlotState state;
    SimSide side; /* of the round */
    bool sending; /* The round has a MIGRATE. */
    bool unsure;  /* A MIGRATE broke off, so keys may have been at both ends for a while. */
    SimFailure failure;
    char *reason;  /* of the last failure; or NULL */
    uint64_t keys; /* sent so far */
    uint64_t bytes;
} SimSlotStatus;

typedef struct SimSlotMove SimSlotMove;

/* Receives one command of a round. It must not call the machine. */
typedef void (*SimSlotSend)(void *context, SimSide side, const OrrBytes *words, size_t count);

/* The machine calls `send` from within the functions below. `now_ns` is monotonic time. */
SimSlotMove *sim_slot_move_new(const SimSlotOrder *order, SimSlotSend send, void *context);
void sim_slot_move_free(SimSlotMove *self);
const SimSlotStatus *sim_slot_move_status(const SimSlotMove *self);

/* Opens the slot between these primaries: at first, or in the states FAILED and READY. */
void sim_slot_move_start(SimSlotMove *self, const SimSlotEnd *source, const SimSlotEnd *target);
/* Takes the next answer of the round. NULL: none came, and `failure` says why. */
void sim_slot_move_answer(SimSlotMove *self, OrrTime now_ns, const SimAnswer *answer,
                          const char *failure);
/* In the state READY: sends at most so many keys and bytes, but at least one key. */
void sim_slot_move_send(SimSlotMove *self, OrrTime now_ns, uint64_t keys, uint64_t bytes);
/* In the states FAILED and READY: closes the slot if the target has none of its keys (STAYED).
 * Otherwise the slot remains open at both ends, so that clients find every key (FAILED). */
void sim_slot_move_give_up(SimSlotMove *self);

#endif
