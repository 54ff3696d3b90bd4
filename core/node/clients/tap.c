#include "node/clients/tap.h"

#include "node/clients/client.h"

static void
on_drop(OrrNode *node, OrrDrop why, OrrBytes key)
{
    if (why == ORR_DROP_EVICTED) {
        node->clients.tap->evicted(node->clients.tap->context, key);
    }
}

void
orr_tap_attach(OrrNode *node, const OrrTap *tap)
{
    static const OrrListener LISTENER = {.on_drop = on_drop};

    node->clients.tap = tap;
    orr_listeners_set(&node->listeners, &LISTENER, tap != NULL);
}

static OrrTapCommand
command_of(const OrrCommandContext *context)
{
    const OrrCommand *command = context->command;
    const OrrClient *client = context->client;
    uint16_t slot = context->slot;

    if (!context->slot_known && context->hash_slot_by == ORR_HASH_SLOT_BY_FIELD) {
        (void)orr_command_slot(command, context->args, context->arg_count,
                               context->hash_slot_by, &slot);
    }
    return (OrrTapCommand){
        .name = command->name,
        .args = context->args,
        .arg_count = context->arg_count,
        .first_key = (size_t)command->first_key,
        .last_key = command->last_key < 0 ? context->arg_count - (size_t)-command->last_key
                                          : (size_t)command->last_key,
        .key_step = (size_t)command->key_step,
        .slot = slot,
        .is_on_all_slots = context->part,
        .writes = (command->flags & ORR_COMMAND_WRITE) != 0,
        .client = client->id,
        .now_ms = context->wall_ms,
        .wall_ahead_ms = context->wall_ahead_ms,
    };
}

void
orr_tap_before(const OrrNode *node, const OrrCommandContext *context)
{
    OrrTapCommand command = command_of(context);

    node->clients.tap->before(node->clients.tap->context, &command);
}

void
orr_tap_after(const OrrNode *node, const OrrCommandContext *context, OrrBytes reply,
              size_t size)
{
    OrrTapCommand command = command_of(context);

    node->clients.tap->after(node->clients.tap->context, &command, reply, reply.size == size);
}
