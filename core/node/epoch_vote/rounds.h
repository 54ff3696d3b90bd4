/* rounds.h - how `epoch-vote` changes the plan of rebalancing (rebalance/keeper.h).
 *
 * The plan is one replicated value. Any node changes it in two rounds with the voters:
 *
 *     node                          voters
 *      |---- PREPARE ballot ---------->|   store the ballot, if it is the greatest so far
 *      |<--- PROMISE, a newer plan ----|
 *      |  applies the order to the newest plan
 *      |---- PLAN, stamp = ballot ---->|   store the plan
 *      |<--- STORED -------------------|   counts unless they promised a greater ballot
 *
 * Probes carry the stamp, so a member that missed a change fetches it. Members act on the plan
 * with the greatest stamp without knowing whether a majority has it. That is why a new plan
 * takes two changes.
 *
 * Source: Rystsov, "CASPaxos: Replicated State Machines without logs", 2018. Departure: the
 * voters change without a transfer of the value; gossip brings it to new ones. If two plans
 * ever compete for that reason, the greater stamp wins. Data is safe either way, because each
 * move is agreed on its own.
 */
#ifndef ORR_NODE_EPOCH_VOTE_ROUNDS_H
#define ORR_NODE_EPOCH_VOTE_ROUNDS_H

#include "node/base/map_change.h"
#include "node/rebalance/keeper.h"

#define ORR_ORDERS_MAX 16u /* that wait at one node; more are refused */

typedef enum OrrChangePhase {
    ORR_CHANGE_IDLE,
    ORR_CHANGE_PREPARING,
    ORR_CHANGE_STORING,
} OrrChangePhase;

typedef struct OrrChange {
    GQueue orders; /* of change.c; the first is being worked on */
    OrrChangePhase phase;
    uint64_t ballot;
    uint64_t rival;   /* the greatest ballot that a voter has named */
    GArray *agreed;   /* of OrrId: voters that have agreed in this phase */
    bool unconfirmed; /* the plan that is being stored is STARTING */
    uint32_t attempts;
    OrrTime again_at;  /* then the next attempt begins, with a new ballot */
    uint64_t promised; /* the greatest ballot; at least the stamp of the plan */
    OrrTime fetch_at;
} OrrChange;

/* store.c: every member stores and spreads the plan; voters promise */
/* Applies the plan; the caller commits it to disk. `out` is NULL at boot. */
void orr_store_adopt(OrrNode *node, const OrrKeptPlan *plan, OrrEffects *out);
/* Adopts and commits a peer's plan, if it is newer. */
void orr_store_offer(OrrNode *node, OrrBytes bytes, OrrEffects *out);
/* False while this voter may have forgotten a plan with its disk. */
bool orr_store_may_promise(const OrrNode *node);
void orr_store_promise(OrrNode *node, uint64_t ballot);
/* Sends the plan to the members; voters answer when they have stored it. */
void orr_store_spread(OrrNode *node, OrrEffects *out);
OrrMerge orr_store_hear(OrrNode *node, const OrrMapPlan *news, OrrEffects *out);
void orr_store_receive(OrrNode *node, const OrrMember *peer, const OrrMessage *message,
                       OrrEffects *out);
void orr_store_restore(OrrNode *node);

/* change.c: the two rounds */
/* Queues a proposal, and answers it later. */
void orr_change_order(OrrNode *node, const OrrMapChange *change);
/* Forgets all orders and promises, without an answer. */
void orr_change_clear(OrrChange *self);
void orr_change_on_answer(OrrNode *node, const OrrMember *peer, const OrrMessage *message,
                          OrrEffects *out);
void orr_change_work(OrrNode *node, OrrEffects *out);

#endif
