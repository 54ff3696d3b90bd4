/* move_missed.c - deletions by a primary that may have missed the start of a move.
 *
 * A move does not wait for a replica whose process is dead. That replica is still elected if
 * its primary loses its data, or by CLUSTER FAILOVER FORCE, and then serves a slot of which a
 * target has keys. The target would take a key that is deleted here for one that has moved. So
 * such a primary notes its deletions in a Bloom filter, and has the target drop and list those
 * keys when it asks about them (move_check.c). A false positive drops and lists one more key.
 */
#include "base/xxh3.h"
#include "node/moves/keys/move.h"

static uint32_t
bit_of(OrrBytes key)
{
    return (uint32_t)(orr_xxh3(key, 0) % ORR_SLOT_COUNT);
}

static void
on_write(OrrNode *node, const OrrRecord *record)
{
    if ((record->kind == ORR_RECORD_DELETE || record->kind == ORR_RECORD_DELETE_FIELD) &&
        orr_node_owns(node, record->slot) &&
        !orr_node_is_frozen(node, record->slot, record->key)) {
        orr_slot_set_put(&node->moves->deleted, bit_of(record->key), true);
    }
}

void
orr_missed_follow_role(OrrNode *node)
{
    static const OrrListener LISTENER = {.on_write = on_write};

    if (!orr_node_is_primary(node)) {
        node->role.was_out_of_sync = false;
        node->moves->deleted = (OrrSlotSet){0};
    }
    orr_listeners_set(&node->listeners, &LISTENER, node->role.was_out_of_sync);
}

void
orr_missed_note_flush(OrrNode *node)
{
    if (node->role.was_out_of_sync) {
        orr_slot_set_add_range(&node->moves->deleted, (OrrSlotRange){0, ORR_SLOT_COUNT - 1});
    }
}

bool
orr_missed_has_deleted(const OrrNode *node, const OrrMove *question, OrrBytes key)
{
    const OrrOpenSlot *open = orr_open_find(node->moves, question->slot);
    bool is_of_missed_move =
        open == NULL || (!open->is_from_predecessor && open->state == ORR_OPEN_MIGRATING &&
                         (question->flags & ORR_CHECK_EARLIER) != 0);

    return is_of_missed_move && orr_node_owns(node, question->slot) &&
           orr_slot_set_has(&node->moves->deleted, bit_of(key));
}
