#include "node/data/replica_reads.h"

#include "node/internal.h"
#include "wire/bytes.h"

static void
doubt(OrrNode *node, uint16_t slot, OrrTime for_ns)
{
    OrrReplicaReads *self = &node->replica_reads;

    if (self->doubted.count > 0 && node->context.in_sync_ns >= self->until_ns) {
        self->doubted = (OrrSlotSet){0};
    }
    orr_slot_set_put(&self->doubted, slot, true);
    self->until_ns = MAX(self->until_ns, node->now.mono_ns + for_ns);
}

/* A move waits for every replica that has been in sync lately. */
void
orr_replica_reads_on_gain(OrrNode *node, uint16_t slot)
{
    OrrTime in_sync_ns = node->context.in_sync_ns;

    if (in_sync_ns < 0 ||
        node->now.mono_ns - in_sync_ns > node->config.settings.node_timeout_ns) {
        doubt(node, slot, 1);
    }
}

/* Only a move deletes a part of the slots at once. The new owner is known soon after. */
void
orr_replica_reads_on_record(OrrNode *node, const OrrRecord *record)
{
    if (record->kind != ORR_RECORD_FLUSH || record->value.size != 4) {
        return;
    }
    uint16_t first = orr_load_u16(record->value.data);
    uint16_t last = MIN(orr_load_u16(record->value.data + 2), ORR_SLOT_COUNT - 1);

    for (uint16_t slot = first; slot <= last && last - first + 1u < ORR_SLOT_COUNT; slot++) {
        if (orr_slotmap_owns(node->context.slotmap, slot, &orr_node_self(node)->shard->id)) {
            doubt(node, slot, node->config.settings.node_timeout_ns);
        }
    }
}

bool
orr_replica_reads_doubts(const OrrNode *node, uint16_t slot)
{
    return node->context.in_sync_ns < node->replica_reads.until_ns &&
           orr_slot_set_has(&node->replica_reads.doubted, slot);
}
