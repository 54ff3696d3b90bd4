/* quiesce.h - a node passes on its last writes before it leaves its shard. */
#ifndef ORR_NODE_QUIESCE_H
#define ORR_NODE_QUIESCE_H

#include "node/clients/client.h"

/* Each returns true if the command waits and will be run again, or has got an error. */
bool orr_quiesce_before_forget(OrrCommandContext *context, const OrrMember *member);
bool orr_quiesce_before_replicate(OrrCommandContext *context);

/* Pauses this node's writes for a moment. A message of an lww member wakes parked clients. */
OrrQuiescence orr_quiesce_self(OrrNode *node);
/* Parks a client as orr_client_park() does, but runs its command again very soon. */
bool orr_quiesce_park(OrrNode *node, OrrClient *client);
/* Ends that pause when the node has left, so that its clients can turn to others. */
void orr_quiesce_end(OrrNode *node);
/* Ends the pauses of operators. The pause of a node that leaves its shard goes on. */
void orr_quiesce_end_operator_pauses(OrrNode *node);
void orr_quiesce_on_message(OrrNode *node, OrrMember *peer, const OrrMessage *message);

#endif
