/* quiesce.h - an lww member passes on its last writes before it leaves its shard. */
#ifndef ORR_NODE_QUIESCE_H
#define ORR_NODE_QUIESCE_H

#include "node/clients/client.h"

/* Returns true if the client's CLUSTER FORGET of this member waits, and will be run again. */
bool orr_quiesce_must_wait(OrrNode *node, OrrClient *client, const OrrMember *member);
void orr_quiesce_on_message(OrrNode *node, const OrrMember *peer, const OrrMessage *message);
/* Pauses this member's writes for a moment. Returns false while it waits until another member
 * has them. Each message of a member wakes the parked clients. */
bool orr_quiesce_self(OrrNode *node);
/* Ends that pause when the member has left, so that its clients can turn to others. */
void orr_quiesce_end(OrrNode *node);

#endif
