/* other_settings.h - members whose settings differ from this node's, where all need the same.
 * A node stores what it knows of that, because a member may be dead after its restart. */
#ifndef ORR_NODE_OTHER_SETTINGS_H
#define ORR_NODE_OTHER_SETTINGS_H

#include <orrery/bus.h>
#include <orrery/members.h>
#include <orrery/node.h>

#include "node/base/persist.h"

/* Call it when the members are restored. The next commit of STATE stores the result. */
void orr_node_restore_settings(OrrNode *node, const OrrSavedState *saved);
/* True if `max-voters` gives other voters than the stored value. */
bool orr_node_has_new_max_voters(const OrrNode *node, const OrrSavedState *saved);
/* Notes the `voters` and the `replication` of a member, and logs a new difference. */
void orr_node_compare_settings(OrrNode *node, OrrMember *peer, const OrrMessage *message,
                               OrrEffects *out);
/* True if some member may be no cache, or may count other voters. Its shard may have data that
 * must not be lost, or a lease from a majority that this node does not recognise. */
bool orr_node_has_unlike_member(const OrrNode *node);
/* True if some member may count other voters, as this node or a member that answers knows. The
 * claims that one majority stores then need not end the leases of another. */
bool orr_node_has_mixed_voters(const OrrNode *node);
/* True if a member that can own slots runs 0.1.0 or 0.2.0. A member that has been silent since
 * this node's start counts, too, unless all had a later release before that start. */
bool orr_node_has_old_member(const OrrNode *node);

/* True if this node is a cache, or was one and has since neither served nor followed a primary
 * that is none. */
bool orr_node_has_cache_data(const OrrNode *node);
/* This node was a cache before its start. Returns a member that has not failed and has not
 * heard the new `replication`, so that it would take this node's slots after a failure; or
 * NULL. */
OrrMember *orr_node_unaware_heir(const OrrNode *node);
/* Call it in each step. It stores whether the node's data are those of a cache. */
void orr_node_store_kind_of_data(OrrNode *node, OrrEffects *out);
/* Call it in each step. It probes these members, one after the other. */
void orr_node_tell_heirs(OrrNode *node, OrrEffects *out);

/* True after a start with another `voters`, until orr_node_end_voters_change(). The node has no
 * majority meanwhile: the other members may still count the previous voters. */
bool orr_node_is_changing_voters(const OrrNode *node);
/* A member that could take this node's slots, and has not heard its settings or knows a later
 * primary; or NULL. */
const OrrMember *orr_node_unaware_successor(const OrrNode *node);
/* The next commit of STATE stores the present value of `voters`. */
void orr_node_end_voters_change(OrrNode *node);

#endif
