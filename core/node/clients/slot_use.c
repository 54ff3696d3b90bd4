#include "node/clients/slot_use.h"

#include "node/clients/client.h"
#include "node/clients/observe.h"
#include "node/clients/transaction.h"

#define MULTI_SIZE strlen("*1\r\n$5\r\nMULTI\r\n")

static uint64_t
queue_size(const OrrTransaction *transaction)
{
    uint64_t size = MULTI_SIZE;

    for (guint i = 0; i < transaction->queue->len; i++) {
        const OrrQueued *queued = g_ptr_array_index(transaction->queue, i);

        size += orr_request_size(queued->args, queued->arg_count);
    }
    return size;
}

OrrSlotUseSpan
orr_slot_use_enter(OrrNode *node, const OrrCommandContext *context)
{
    const OrrClient *client = context->client;
    OrrSlotUseSpan span = {.counts = context->slot_known, .slot = context->slot};

    if (orr_transaction_is_exec(context->command) && orr_transaction_is_open(client)) {
        span.counts = orr_transaction_slot(client, node->config.settings.hash_slot_by,
                                           &span.slot) == ORR_SLOT_ONE;
        span.bytes_in = queue_size(client->transaction);
    }
    if (span.counts) {
        span.bytes_in += orr_request_size(context->args, context->arg_count);
        span.offset = orr_replication_offset(node->replication);
    }
    return span;
}

void
orr_slot_use_leave(OrrNode *node, const OrrSlotUseSpan *span, OrrMeterSpan time,
                   size_t reply_size)
{
    uint64_t written = orr_replication_offset(node->replication) - span->offset;
    OrrSlotUse *use;

    if (!span->counts) {
        return;
    }
    if (node->observe.slot_uses == NULL) {
        node->observe.slot_uses = g_new0(OrrSlotUse, ORR_SLOT_COUNT);
    }
    use = &node->observe.slot_uses[span->slot];
    orr_meter_charge(node->meter, time, &use->duration_ns);
    use->bytes_in += span->bytes_in;
    use->bytes_out += reply_size;
    if (written > 0) {
        OrrReplicationView view;

        orr_replication_view(node->replication, &view);
        use->bytes_out += written * view.replica_count;
    }
}

OrrSlotUse
orr_slot_use_get(const OrrNode *node, uint16_t slot)
{
    return node->observe.slot_uses != NULL ? node->observe.slot_uses[slot] : (OrrSlotUse){0};
}

void
orr_slot_use_forget(OrrNode *node, uint16_t slot)
{
    if (node->observe.slot_uses != NULL) {
        node->observe.slot_uses[slot] = (OrrSlotUse){0};
    }
}

void
orr_slot_use_reset(OrrNode *node)
{
    if (node->observe.slot_uses != NULL) { /* not freed: the meter may point into it */
        memset(node->observe.slot_uses, 0, ORR_SLOT_COUNT * sizeof(OrrSlotUse));
    }
}
