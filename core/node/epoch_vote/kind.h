/* kind.h - `epoch-vote` as the kind of coordination of a node (base/coordinator.h). Private to
 * this folder; boot.c selects the table.
 *
 * A node decides on its own proposals at once, and gossip tells the others. A heard record
 * replaces an older one. `lowest-id` has another election, and otherwise uses this table too.
 *
 *   kind.c     the table: passes each type of change to its file
 *   claims.c   owners of slots, and counterclaims
 */
#ifndef ORR_NODE_EPOCH_VOTE_KIND_H
#define ORR_NODE_EPOCH_VOTE_KIND_H

#include "node/base/coordinator.h"

extern const OrrCoordinator orr_epoch_vote_coordinator;

/* claims.c */
/* Gives the claims their versions, applies and publishes them. False: they are out of date. */
bool orr_claims_decide(OrrNode *node, const OrrMapChange *change, OrrEffects *out);
OrrMerge orr_claims_hear(OrrNode *node, const OrrMapChange *news, OrrEffects *out);

#endif
