/* stale_replica.h - a primary stops writing while the voters cannot store that a replica is too
 * old.
 *
 * A replica behind a cut does not know that its primary goes on. Only the voters can keep it
 * from an election, and they must remember that after a restart: see persist_offsets.c. */
#ifndef ORR_NODE_STALE_REPLICA_H
#define ORR_NODE_STALE_REPLICA_H

#include "node/internal.h"

/* Call it before the detector gets the message, and so before it answers a probe. */
void orr_stale_replica_on_pulse(OrrNode *node, OrrMember *peer, const OrrMessage *message);
bool orr_stale_replica_blocks_writes(const OrrNode *node);

#endif
