#include "node/cluster/left_slots.h"

#include "node/internal.h"

static void
add_all(OrrSlotSet *set, const OrrSlotSet *more)
{
    for (uint32_t slot = 0; more->count > 0 && slot < ORR_SLOT_COUNT; slot++) {
        if (orr_slot_set_has(more, slot)) {
            orr_slot_set_put(set, slot, true);
        }
    }
}

static void
persist_mark(OrrNode *node)
{
    OrrSlotSet mark = node->strays.missed;

    add_all(&mark, &node->strays.cleared);
    orr_persist_missed(node->persist, &mark);
}

void
orr_node_store_left_slots(OrrNode *node, OrrEffects *out)
{
    if (node->strays.cleared.count > 0) {
        node->strays.cleared = (OrrSlotSet){0};
        persist_mark(node);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
}

static void
on_deletes_synced(void *owner, OrrStatus status, uint64_t op, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    (void)now;
    if (status == ORR_OK && op == node->strays.cleared_by && !node->data.disk_failed) {
        orr_node_store_left_slots(node, out);
    }
}

void
orr_node_clear_left_slots(OrrNode *node)
{
    OrrStrays *strays = &node->strays;

    if (strays->missed.count == 0) {
        return;
    }
    add_all(&strays->cleared, &strays->missed);
    strays->missed = (OrrSlotSet){0};
    orr_node_flush_data(node, node->out);
    (void)orr_node_sync_data(node, node->out);
    strays->cleared_by = MAX(node->data.log_file.op, node->data.log_file.sync_op);
    if (strays->cleared_by != 0) {
        (void)orr_gate_hold(node->gate, strays->cleared_by, on_deletes_synced, node,
                            strays->cleared_by);
    } else if (!node->data.disk_failed) {
        orr_node_store_left_slots(node, node->out);
    }
}

void
orr_node_confirm_left_slots(OrrNode *node)
{
    if (node->context.in_sync_ns > node->strays.missed_at) {
        orr_node_clear_left_slots(node);
    }
}

void
orr_node_restore_left_slots(OrrNode *node, OrrBytes facts)
{
    OrrFact fact;

    node->strays.missed = node->strays.cleared = (OrrSlotSet){0};
    node->strays.missed_at = node->now.mono_ns;
    while (orr_fact_next(&facts, &fact) == ORR_OK && fact.kind == ORR_FACT_SLOTS) {
        orr_slot_set_add_range(&node->strays.missed, fact.slots.range);
    }
}

/* A replica that was away cannot tell whether another shard has had a slot in between, where
 * clients may have deleted its keys. That matters for a free slot, and for one that a cache has
 * got back. */
void
orr_node_note_left_slots(OrrNode *node, const OrrSlotsRecord *claim)
{
    const OrrId *own = &orr_node_self(node)->shard->id;
    uint32_t cursor = claim->range.first;
    OrrSlotsRecord part;

    if (!node->era.kind->streams ||
        ((orr_id_is_none(&claim->shard) || orr_id_equal(&claim->shard, own)) &&
         node->now.mono_ns - node->context.in_sync_ns < 2 * orr_heartbeat_ns(&node->context))) {
        return;
    }
    while (orr_slotmap_next(node->context.slotmap, &cursor, claim->range.last, &part) ==
           ORR_OK) {
        if (orr_id_equal(&part.shard, own) &&
            orr_claim_beats(claim, &part.shard, part.version)) {
            orr_node_confirm_left_slots(node);
            orr_slot_set_add_range(&node->strays.missed, part.range);
            node->strays.missed_at = node->now.mono_ns;
            persist_mark(node);
        }
    }
}
