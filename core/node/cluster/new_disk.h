/* new_disk.h - a voter with a new disk recovers what it may have promised with its old one.
 *
 * A wiped voter that has kept its id may have elected a primary, or agreed to a new owner of
 * slots. Together with voters that have missed this, it would form a second majority. Each of
 * its earlier majorities shares a member with every majority of the other voters. So it does
 * not vote, grant leases or serve until it has the map of such a majority.
 *
 * The node cannot tell whether it is wiped or new, so the rule holds whenever it meets a
 * cluster that is no longer being formed. Raft has its own rule: a new disk is a new voter. */
#ifndef ORR_NODE_NEW_DISK_H
#define ORR_NODE_NEW_DISK_H

#include <orrery/members.h>
#include <orrery/node.h>

/* Call it before the node acts on the pulse. */
void orr_new_disk_on_pulse(OrrNode *node, const OrrMember *peer, const OrrPulse *pulse);
/* Ends the recovery if enough voters have been heard. */
void orr_new_disk_settle(OrrNode *node);
/* A voter whose map this voter waits for; or NULL. */
const OrrMember *orr_new_disk_awaited(const OrrNode *node);
/* Names that voter in the log, once it is silent. */
void orr_new_disk_warn(OrrNode *node, OrrEffects *out);

#endif
