/* other_settings.h - members whose settings differ from this node's, where all need the same.
 */
#ifndef ORR_NODE_OTHER_SETTINGS_H
#define ORR_NODE_OTHER_SETTINGS_H

#include <orrery/bus.h>
#include <orrery/members.h>
#include <orrery/node.h>

/* Notes the `voters` and the `replication` of a member, and logs a new difference. */
void orr_node_compare_settings(OrrNode *node, OrrMember *peer, const OrrPulse *pulse,
                               OrrEffects *out);
/* True if some member is known to be no cache. Its shard may have data that must not be lost.
 */
bool orr_node_has_member_with_data(const OrrNode *node);

#endif
