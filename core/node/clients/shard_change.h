/* shard_change.h - a replica that CLUSTER REPLICATE takes out of its shard.
 *
 * The replica drops its keys, so it first needs a fresh answer of a member that has them. Under
 * epoch-vote it stores the command meanwhile, and resumes it after a restart.
 */
#ifndef ORR_NODE_SHARD_CHANGE_H
#define ORR_NODE_SHARD_CHANGE_H

#include "node/clients/client.h"

/* Returns true if the command waits and will be run again, or has got an error. */
bool orr_shard_change_waits(OrrCommandContext *context, const OrrMember *primary);
/* Forgets the stored command. */
void orr_shard_change_end(OrrNode *node);
/* Resumes a command from before the restart, or forgets one whose client has gone. */
void orr_shard_change_time(OrrNode *node, OrrEffects *out);

#endif
