/* lost_config.h - a node notices that its CONFIG file was lost, damaged or old. */
#ifndef ORR_NODE_LOST_CONFIG_H
#define ORR_NODE_LOST_CONFIG_H

#include <orrery/bus.h>
#include <orrery/node.h>

#include "node/base/persist.h"

/* The members that STATE lists, and that the node has not found since its start. */
typedef struct OrrMissing {
    OrrId ids[ORR_SAVED_PEERS_MAX];
    size_t count;
    int64_t listed_ms; /* The list has last changed at this time of the cluster. */
    bool are_gone;     /* An operator or a peer has said so. */
} OrrMissing;

/* Call it at the start, when the members are restored. */
void orr_node_check_config(OrrNode *node, const OrrSavedState *saved);
/* Call it before a write of CONFIG. */
void orr_node_save_peers(OrrNode *node, OrrEffects *out);
/* Call it after a step that may have changed the members. */
void orr_node_follow_peers(OrrNode *node, OrrEffects *out);
void orr_node_compare_peers(OrrNode *node, const OrrPulse *pulse, OrrEffects *out);
/* Call it for FORGET-LOST. */
void orr_node_give_up_missing_members(OrrNode *node, OrrEffects *out);

bool orr_node_misses_members(const OrrNode *node);
bool orr_node_misses_member(const OrrNode *node, const OrrId *id);
/* True under `epoch-vote` if this node misses members. It is also true if STATE counts voters
 * whose slots, or half of whom, it has not found again since its start. */
bool orr_node_has_lost_map(const OrrNode *node);
/* True if this node misses members. It is also true if it has restarted without CONFIG, has not
 * compared its tables since, and may have had peers. */
bool orr_node_has_lost_peers(const OrrNode *node);

#endif
