/* move_unopened.c - an owner opens a slot for a MIGRATE that came without SETSLOT MIGRATING.
 *
 * Otherwise it would take the keys that have left for absent, and a deleted one would return
 * with the end of the move. Redis has that fault. */
#include "node/moves/keys/move_missed.h"
#include "node/moves/ranges/ranges.h"

static uint16_t
slot_of(const OrrTransfer *transfer)
{
    return orr_cell_name(g_ptr_array_index(transfer->cells, 0)).slot;
}

bool
orr_unopened_holds(const OrrNode *node, const OrrTransfer *transfer)
{
    const OrrOpenSlot *open = orr_open_find(node->moves, slot_of(transfer));

    if (transfer->copy || !orr_node_owns(node, slot_of(transfer))) {
        return false;
    }
    return open == NULL || (open->state == ORR_OPEN_MIGRATING &&
                            !(open->effective && orr_id_equal(&open->peer, &transfer->shard)));
}

/* SETSLOT MIGRATING waits for these obstacles, or names them. */
static bool
has_obstacle(const OrrNode *node, uint16_t slot, const OrrId *target)
{
    return !orr_node_leads(node) || node->era.kind->moves_error != NULL ||
           (node->era.change != NULL && node->era.change->is_pending(node)) ||
           orr_ranges_of_slot(node, slot) != NULL ||
           orr_slot_set_has(&node->slots.added, slot) ||
           orr_abandoned_has(node->moves, slot, target) ||
           orr_missed_holds_up(node, target, slot) ||
           orr_map_holds(node, (OrrSlotRange){slot, slot});
}

bool
orr_unopened_open(OrrNode *node, const OrrTransfer *transfer, OrrEffects *out)
{
    uint16_t slot = slot_of(transfer);
    const OrrOpenSlot *open = orr_open_find(node->moves, slot);
    OrrSlotsRecord claim;
    OrrMapChange change =
        orr_open_change(node, ORR_MAP_MOVE_OPEN, slot, &transfer->shard, false, &claim);

    if (open != NULL) {
        return orr_id_equal(&open->peer, &transfer->shard);
    }
    return !has_obstacle(node, slot, &transfer->shard) &&
           orr_map_propose(node, &change, ORR_NO_MAP_RECEIPT, out).status != ORR_REFUSED;
}
