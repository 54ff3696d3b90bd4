#include "node/cluster/left_slots.h"

#include "data/log_node.h"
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

    add_all(&mark, &node->strays.unsynced);
    orr_persist_missed(node->persist, &mark);
}

/* A log that has begun anew counts only with its snapshot. */
static bool
has_whole_log(const OrrNode *node)
{
    return !node->data.disk_failed && !node->data.log_file.restarting;
}

static void
on_deletes_synced(void *owner, OrrStatus status, uint64_t round, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    if (round != node->strays.sync_round) {
        return;
    }
    node->strays.awaits_log = status != ORR_OK || !has_whole_log(node);
    if (!node->strays.awaits_log) {
        node->strays.unsynced = (OrrSlotSet){0};
        persist_mark(node);
        (void)orr_persist_commit(node->persist, now, NULL, NULL, 0, out);
    }
}

/* Syncs the log, and then takes OrrStrays.unsynced out of the stored mark. */
static void
sync_deletes(OrrNode *node, OrrEffects *out)
{
    node->strays.awaits_log = false;
    orr_node_flush_data(node, out);
    (void)orr_node_sync_data(node, out);
    uint64_t op = MAX(node->data.log_file.op, node->data.log_file.sync_op);
    uint64_t round = ++node->strays.sync_round;

    if (op != 0) {
        (void)orr_gate_hold(node->gate, op, on_deletes_synced, node, round);
    } else {
        on_deletes_synced(node, ORR_OK, round, node->now, out);
    }
}

void
orr_node_settle_left_slots(OrrNode *node, OrrEffects *out)
{
    if (node->strays.missed.count > 0 && !orr_node_is_primary(node)) {
        orr_node_confirm_left_slots(node);
    }
    if (node->strays.awaits_log && has_whole_log(node)) {
        sync_deletes(node, out);
    }
}

void
orr_node_clear_left_slots(OrrNode *node)
{
    if (node->strays.missed.count > 0) {
        add_all(&node->strays.unsynced, &node->strays.missed);
        node->strays.missed = (OrrSlotSet){0};
        sync_deletes(node, node->out);
    }
}

static bool
has_unsynced_log(const OrrNode *node)
{
    return orr_log_dirty(node->data.log) || node->data.log_file.restarting ||
           node->data.log_file.op != 0 || node->data.log_file.sync_op != 0;
}

void
orr_node_mark_gained_slots(OrrNode *node, const OrrSlotsRecord *claim, OrrEffects *out)
{
    bool has_marked = false;

    if (!node->era.kind->streams || !has_unsynced_log(node)) {
        return;
    }
    for (uint16_t slot = claim->range.first; slot <= claim->range.last; slot++) {
        OrrSlotView before = orr_slotmap_get(node->context.slotmap, slot);
        bool is_from_other =
            !orr_id_is_none(&before.shard) && !orr_id_equal(&before.shard, &claim->shard);

        if (before.version != 0 && orr_claim_beats(claim, &before.shard, before.version) &&
            (is_from_other || orr_keyspace_count_slot(node->keyspace, slot) == 0) &&
            !orr_node_is_in_transit(node, slot, NULL)) {
            orr_slot_set_put(&node->strays.unsynced, slot, true);
            has_marked = true;
        }
    }
    if (has_marked) {
        persist_mark(node);
        sync_deletes(node, out);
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

    node->strays.missed = node->strays.unsynced = (OrrSlotSet){0};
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
        /* After a power cut, CONFIG may know that a slot has left while STATE has no mark. */
        bool returns = orr_id_equal(&claim->shard, own) && part.version != 0;

        if ((returns || orr_id_equal(&part.shard, own)) &&
            orr_claim_beats(claim, &part.shard, part.version)) {
            orr_node_confirm_left_slots(node);
            orr_slot_set_add_range(&node->strays.missed, part.range);
            node->strays.missed_at = node->now.mono_ns;
            persist_mark(node);
        }
    }
}
