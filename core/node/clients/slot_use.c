#include "node/clients/slot_use.h"

#include "node/clients/client.h"
#include "node/clients/observe.h"
#include "node/clients/transaction.h"

#define MULTI_SIZE strlen("*1\r\n$5\r\nMULTI\r\n")

static void
forget_slots(OrrNode *node, OrrSlotRange range)
{
    memset(&node->observe.slot_uses[range.first], 0,
           (range.last - range.first + 1u) * sizeof(OrrSlotUse));
}

static const OrrListener LISTENER = {.on_slots_lost = forget_slots};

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

/* The rare cases: transactions, inline commands, and the first command of all. */
G_GNUC_NO_INLINE static OrrSlotUse *
enter_slowly(OrrNode *node, const OrrCommandContext *context)
{
    const OrrClient *client = context->client;
    uint64_t size = orr_request_size(context->args, context->arg_count);
    uint16_t slot = context->slot;
    bool counts = context->slot_known;

    if (orr_transaction_is_exec(context->command) && orr_transaction_is_open(client)) {
        counts = orr_transaction_slot(client, node->config.settings.hash_slot_by, &slot) ==
                 ORR_SLOT_ONE;
        size += queue_size(client->transaction);
    }
    if (!counts) {
        return NULL;
    }
    if (node->observe.slot_uses == NULL) {
        node->observe.slot_uses = g_new0(OrrSlotUse, ORR_SLOT_COUNT);
        orr_listeners_set(&node->listeners, &LISTENER, true);
    }
    node->observe.slot_uses[slot].bytes_in += size;
    return &node->observe.slot_uses[slot];
}

OrrSlotUse *
orr_slot_use_enter(OrrNode *node, const OrrCommandContext *context)
{
    OrrSlotUse *uses = node->observe.slot_uses;

    if (uses == NULL || !context->slot_known || context->request_size == 0) {
        return enter_slowly(node, context);
    }
    uses[context->slot].bytes_in += context->request_size;
    return &uses[context->slot];
}

void
orr_slot_use_prefetch(const OrrNode *node)
{
    const OrrPipeline *pipeline = node->clients.pipeline;

    for (size_t i = 0; node->observe.slot_uses != NULL && i < pipeline->count; i++) {
        const OrrSlotUse *use = &node->observe.slot_uses[pipeline->commands[i].slot];

        __builtin_prefetch(&use->duration_ns, 1);
        __builtin_prefetch(&use->bytes_out, 1); /* it may lie in the next cache line */
    }
}

OrrSlotUse
orr_slot_use_get(const OrrNode *node, uint16_t slot)
{
    return node->observe.slot_uses != NULL ? node->observe.slot_uses[slot] : (OrrSlotUse){0};
}

void
orr_slot_use_reset(OrrNode *node)
{
    if (node->observe.slot_uses != NULL) { /* not freed: the meter may point into it */
        memset(node->observe.slot_uses, 0, ORR_SLOT_COUNT * sizeof(OrrSlotUse));
    }
}
