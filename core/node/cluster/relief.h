/* relief.h - a primary whose disk is slow, or full, has a healthy replica take over */
#ifndef ORR_NODE_RELIEF_H
#define ORR_NODE_RELIEF_H

#include <orrery/members.h>
#include <orrery/node.h>

#include "membership/reports.h"

/* Once a second. */
void orr_node_relief_time(OrrNode *node, OrrEffects *out);
/* The primary of this node's shard says that its disk is slow, or takes nothing. */
void orr_node_on_sick_disk(OrrNode *node, const OrrMember *peer, const OrrReport *report,
                           OrrEffects *out);

#endif
