/* quiesce.h - an lww member passes on its last writes before it is forgotten. */
#ifndef ORR_NODE_QUIESCE_H
#define ORR_NODE_QUIESCE_H

#include "node/clients/client.h"

/* Returns true if the client's CLUSTER FORGET of this member waits, and will be run again. */
bool orr_quiesce_must_wait(OrrNode *node, OrrClient *client, const OrrMember *member);
void orr_quiesce_on_message(OrrNode *node, const OrrMember *peer, const OrrMessage *message,
                            OrrEffects *out);

#endif
