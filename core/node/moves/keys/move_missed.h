/* move_missed.h - the search for moves that the owner of their slot does not know. */
#ifndef ORR_NODE_MOVE_MISSED_H
#define ORR_NODE_MOVE_MISSED_H

#include "node/moves/keys/move.h"

#define ORR_SHARD_SILENT                                                                       \
    "Node %s has yet to say whether it has keys of these slots. If it is gone, CLUSTER "       \
    "FORGET it"

/* True if no slot may leave, because the shard of node `id` has not answered. */
bool orr_missed_find_silent(const OrrNode *node, char id[ORR_ID_HEX_SIZE + 1]);
/* True if node `id`, which is not of the next owner, has keys of an abandoned move of the
 * slots. */
bool orr_missed_find_abandoned(const OrrNode *node, OrrSlotRange range, const OrrId *next_owner,
                               char id[ORR_ID_HEX_SIZE + 1]);
/* True if this shard has served some of the slots, and node `id` may have older keys of them.
 */
bool orr_missed_find_old_owner(const OrrNode *node, OrrSlotRange range,
                               char id[ORR_ID_HEX_SIZE + 1]);
/* True if the disk and the electable replicas have the deletes of the keys of taken slots. */
bool orr_missed_has_safe_drops(const OrrNode *node);
/* The last write has deleted the keys of these slots, at the end of a move of ranges. */
void orr_missed_note_export(OrrNode *node, const GArray *slots);
/* True if an electable replica may lack such a delete of this slot. */
bool orr_missed_has_exported_copy(const OrrNode *node, uint16_t slot);
/* True if that shard may have keys of the slot from a move that this node does not know. */
bool orr_missed_has(const OrrNode *node, const OrrId *shard, uint16_t slot);
/* True if neither the slot nor its keys may go to `target` yet. */
bool orr_missed_holds_up(const OrrNode *node, const OrrId *target, uint16_t slot);
/* True if commands for keys that this node lacks wait for an answer that is about to come. */
bool orr_missed_delays_misses(const OrrNode *node);
/* True if a key that this node lacks may have been deleted during the search. */
bool orr_missed_has_deleted(const OrrNode *node, const OrrCellName *cell);
/* True while the table has a search that must outlast a power cut. */
bool orr_missed_syncs_table(const OrrNode *node);
void orr_missed_note_flush(OrrNode *node, OrrSlotRange range);
/* The search must not disturb `redis-cli --cluster fix`, which brings the same keys. */
void orr_missed_postpone(OrrNode *node);
void orr_missed_on_question(OrrNode *node, const OrrMember *peer, const OrrMove *question,
                            OrrEffects *out);
void orr_missed_on_answer(OrrNode *node, const OrrMember *peer, const OrrMove *answer,
                          OrrEffects *out);
/* The target has compared all its keys of this open slot. */
void orr_missed_on_compared(OrrNode *node, uint16_t slot, OrrEffects *out);
void orr_missed_end(OrrMoveSearch *search);
/* The node takes over the guards of a table that it has just decoded. */
void orr_missed_restore_guards(OrrNode *node);
void orr_missed_settle(OrrNode *node, OrrEffects *out);

#endif
