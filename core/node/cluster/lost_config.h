/* lost_config.h - a node notices that its CONFIG file was lost, damaged or old. */
#ifndef ORR_NODE_LOST_CONFIG_H
#define ORR_NODE_LOST_CONFIG_H

#include <orrery/bus.h>
#include <orrery/node.h>

#include "node/base/persist.h"

/* Call it at the start, when the members are restored. The next commit stores the result. */
void orr_node_check_config(OrrNode *node, const OrrSavedState *saved);
/* Call it before a write of CONFIG. */
void orr_node_save_member_count(OrrNode *node, OrrEffects *out);
/* Call it after a step that may have changed the members. */
void orr_node_follow_member_count(OrrNode *node, OrrEffects *out);
void orr_node_compare_member_count(OrrNode *node, const OrrPulse *pulse, OrrEffects *out);
/* FORGET-LOST also gives up the members that this node cannot name. */
void orr_node_give_up_missing_members(OrrNode *node, OrrEffects *out);

/* Counts tombstones, too, but not those from before a loss of CONFIG. */
size_t orr_node_count_known_members(const OrrNode *node);
/* True if this node has lost CONFIG, and knows fewer members than STATE counts. */
bool orr_node_misses_members(const OrrNode *node);
/* True under `epoch-vote` if this node misses members. It is also true if STATE counts voters
 * whose slots, or half of whom, it has not found again since its start. */
bool orr_node_has_lost_map(const OrrNode *node);
/* True if this node misses members. It is also true if it has restarted without CONFIG, has not
 * compared its tables since, and may have had peers. */
bool orr_node_has_lost_peers(const OrrNode *node);

#endif
