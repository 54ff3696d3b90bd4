/* left_slots.h - a replica marks the slots that may have been at another shard while it was
 * away (OrrStrays.missed). The mark is stored, and stays on disk until the log has no old keys
 * of these slots. */
#ifndef ORR_NODE_LEFT_SLOTS_H
#define ORR_NODE_LEFT_SLOTS_H

#include <orrery/node.h>
#include <orrery/slotmap.h>

void orr_node_restore_left_slots(OrrNode *node, OrrBytes facts);
/* Call it on a replica just before the claim changes the map. */
void orr_node_note_left_slots(OrrNode *node, const OrrSlotsRecord *claim);
/* Clears the mark if this replica has caught up since. */
void orr_node_confirm_left_slots(OrrNode *node);
/* The keyspace has no old keys of the marked slots any more. */
void orr_node_clear_left_slots(OrrNode *node);
/* A cache waits for no disk, so its log may still have old keys of a slot that it gains. */
void orr_node_mark_gained_slots(OrrNode *node, const OrrSlotsRecord *claim, OrrEffects *out);
/* Call it after each change of the node's state. */
void orr_node_settle_left_slots(OrrNode *node, OrrEffects *out);

#endif
