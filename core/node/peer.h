/* peer.h - frames from peers go to the machines. */
#ifndef ORR_NODE_PEER_H
#define ORR_NODE_PEER_H

#include <orrery/node.h>

OrrStatus orr_node_on_received(OrrNode *node, const OrrEvent *event, OrrEffects *out);
void orr_node_on_link(OrrNode *node, const OrrEvent *event, OrrEffects *out);

#endif
