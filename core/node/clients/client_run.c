/* client_run.c - one command: may it run at all, running it, and what is counted of it. */
#include "data/replication_node.h"
#include "node/clients/client.h"
#include "node/clients/client_large.h"
#include "node/clients/era_commands.h"
#include "node/clients/forward.h"
#include "node/data/copies.h"

#include "node/clients/meter.h"
#include "node/clients/notify.h"
#include "node/clients/observe.h"
#include "node/clients/session.h"
#include "node/clients/slot_use.h"
#include "node/clients/tap.h"
#include "node/clients/tracking.h"
#include "node/clients/transaction.h"

static void
emit(OrrCommandContext *context, const OrrRecord *record)
{
    OrrNode *node = orr_command_node(context);
    OrrRecord stamped = *record;
    bool asks = !context->part && orr_expiry_is_open(node, record);
    bool notifies = orr_notify_is_on(node);
    OrrNotifyBefore before = {.there = false};

    if (notifies) {
        before = orr_notify_look(context, record);
    }

    if (record->kind == ORR_RECORD_FLUSH) {
        orr_node_moves_flush(node, node->out);
    }
    if (node->era.kind->commands != NULL) {
        node->era.kind->commands->emit(node, context, &stamped);
    } else {
        if (stamped.value.size > node->config.settings.piece_size &&
            node->clients.running != NULL && node->clients.running->ahead != NULL) {
            orr_large_use_word(node->clients.running->ahead, &stamped);
        }
        orr_node_write(node, &stamped, node->out);
    }
    if (asks) {
        orr_expiry_ask(node, &stamped);
    }
    if (notifies) {
        orr_notify_written(node, context, record, before);
    }
    context->writes++;
}

/* Release 0.1.0 can neither store nor pass on when a field expires. A member that has not told
 * its release matters only if it gets this node's stream: copies and moves check it again. */
static bool
may_expire_fields(const OrrCommandContext *context)
{
    const OrrNode *node = context->owner;
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; !node->era.kind->merges && i < members->count; i++) {
        const OrrMember *member = members->list[i];

        /* A new incarnation need not be a new process, so the last known capabilities count. */
        if (orr_member_counts(member) && (member->capabilities & ORR_CAN_READ_EXTRAS) == 0 &&
            (member->capabilities_of >= member->incarnation ||
             orr_copies_is_attached(node, member))) {
            return false;
        }
    }
    return true;
}

static int64_t
wall_us(const OrrCommandContext *context)
{
    const OrrNode *node = context->owner;

    return orr_node_wall_ms(node) * 1000 + orr_cluster_clock_us(&node->clock, node->now);
}

OrrCommandContext
orr_client_context(OrrNode *node, OrrClient *client, const OrrCommand *command,
                   const OrrBytes *args, size_t arg_count)
{
    return (OrrCommandContext){
        .command = command,
        .args = args,
        .arg_count = arg_count,
        .keyspace = node->keyspace,
        .reply = node->reply,
        .rng = &node->context.rng,
        .wall_ms = node->context.cluster_ms,
        .wall_ahead_ms = node->context.wall_ahead_ms,
        .wall_us = wall_us,
        .hash_slot_by = node->config.settings.hash_slot_by,
        /* A transaction writes on after its own CLIENT PAUSE. */
        .primary = orr_node_may_write(node) &&
                   (node->now.mono_ns >= node->data.paused_until ||
                    (command != NULL && (command->flags & ORR_COMMAND_WRITE) != 0)),
        .merges = node->era.kind->merges,
        .no_touch = client->no_touch,
        .importing = node->config.settings.import_mode,
        .sees_expired = node->config.settings.import_mode && client->import_source,
        .emit = emit,
        .may_expire_fields = may_expire_fields,
        .owner = node,
        .client = client,
    };
}

/* Several records of one command, or of one transaction, are one:
 * see orr_node_group_begin(). */
static bool
may_write_several(const OrrCommand *command)
{
    return (command->flags & ORR_COMMAND_WRITE) != 0 &&
           (command->last_key != 1 || command->field_step > 0 ||
            command->group == ORR_GROUP_BITMAP);
}

static void
count_error(OrrNode *node, size_t at)
{
    node->statistics.error_replies++;
    orr_meter_error(node->meter, orr_reply_since(node->reply, at));
}

static bool
is_error(const OrrNode *node, size_t at)
{
    OrrBytes reply = orr_reply_since(node->reply, at);

    return reply.size > 0 && reply.data[0] == '-';
}

/* Another node may have the keys or fields, and bring them back. */
static void
note_missed_deletes(OrrNode *node, const OrrCommandContext *context)
{
    const OrrCommand *command = context->command;
    size_t first = (size_t)command->first_key;
    bool of_fields = strcmp(command->name, "hdel") == 0;

    orr_node_note_deletion(node, context->slot, context->args[first]);
    if (!of_fields && strcmp(command->name, "del") != 0 &&
        strcmp(command->name, "unlink") != 0) {
        return; /* Under lww no other command deletes what its member lacks. */
    }
    for (size_t i = first + of_fields; i < context->arg_count; i++) {
        OrrRecord record = {.kind = of_fields ? ORR_RECORD_DELETE_FIELD : ORR_RECORD_DELETE,
                            .version = orr_node_next_version(node),
                            .wall_ms = node->context.cluster_ms,
                            .key = context->args[of_fields ? first : i],
                            .field = of_fields ? context->args[i] : ORR_BYTES_EMPTY};

        if (record.key.size + record.field.size <= ORR_KEY_SIZE_MAX) {
            orr_replication_note_missed_delete(node->replication, &record);
        }
    }
}

void
orr_client_call(OrrNode *node, OrrCommandContext *context)
{
    const OrrCommand *command = context->command;
    OrrClient *client = context->client;
    size_t at = orr_reply_size(context->reply);
    size_t left = orr_reply_left(context->reply);
    bool several = may_write_several(command);
    OrrSlotUse *use =
        node->config.settings.slot_stats ? orr_slot_use_enter(node, context) : NULL;
    uint64_t offset = use != NULL ? orr_replication_offset(node->replication) : 0;
    OrrMeterSpan span;

    if (node->era.kind->commands != NULL) {
        node->era.kind->commands->begin(node, context);
    }
    if (G_UNLIKELY(node->clients.tap != NULL)) {
        orr_tap_before(node, context);
    }
    if (several) {
        orr_node_group_begin(node);
    }
    orr_meter_enter(node->meter, command, orr_observe_needs_precision(node));
    orr_command_run(context);
    if (node->era.kind->commands != NULL) {
        node->era.kind->commands->finish(node, context, at);
    }
    span = orr_meter_leave(node->meter, command, context->extra_ns);
    if (several) {
        orr_node_group_end(node, node->out);
    }
    if (span.alone) {
        orr_observe_span(node, context, span);
    }
    left = orr_reply_left(context->reply) - left;
    if (G_UNLIKELY(node->clients.tap != NULL)) {
        orr_tap_after(node, context, orr_reply_since(context->reply, at), left);
    }
    if (use != NULL) {
        orr_meter_charge(node->meter, span, &use->duration_ns);
        use->bytes_out += left + orr_replication_bytes_since(node->replication, offset);
    }
    if (orr_observe_is_large(node, context, left)) {
        orr_observe_sizes(node, context, left);
    }
    if (orr_notify_is_on(node)) {
        orr_notify_misses(node, context);
    }
    if (node->clients.monitors->len > 0) {
        orr_observe_monitors(node, context);
    }
    if (client->tracker != NULL) {
        orr_tracking_note_read(node, context);
    }
    if (G_UNLIKELY(context->deleted_nothing)) {
        note_missed_deletes(node, context);
    }
    client->commands++;
    node->statistics.commands_processed++;
    if (context->writes > 0) {
        orr_client_note_write(node, client);
    }
    if ((command->flags & ORR_COMMAND_READONLY) != 0) {
        node->statistics.keyspace_hits += context->hits;
        node->statistics.keyspace_misses += context->misses;
    }
    node->statistics.expired_keys += context->expired;
    node->statistics.expired_fields += context->expired_fields;
    if (is_error(node, at)) {
        orr_meter_failed(node->meter, command);
        count_error(node, at);
    }
}

/* Of the commands that Redis runs while it loads, those that need neither data nor peers. If
 * MULTI or WATCH were refused, the rest of the transaction could run without them. */
static bool
runs_while_loading(const OrrCommand *command)
{
    static const char *const OTHERS[] = {
        "info",      "config|get", "shutdown",   "time",        "command",
        "multi",     "discard",    "watch",      "unwatch",     "readonly",
        "readwrite", "subscribe",  "psubscribe", "unsubscribe", "punsubscribe"};

    if ((command->flags & ORR_COMMAND_LOADING) == 0) {
        return false;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(OTHERS); i++) {
        if (strcmp(command->name, OTHERS[i]) == 0) {
            return true;
        }
    }
    return command->group == ORR_GROUP_CONNECTION ||
           g_str_has_prefix(command->name, "command|");
}

/* What holds for a command wherever its keys are. The client is told why not. */
static bool
may_run_at_all(OrrNode *node, const OrrCommandContext *context)
{
    const OrrCommand *command = context->command;

    if (command == NULL) {
        orr_command_index_reply_unknown(node->commands, node->reply, context->args,
                                        context->arg_count);
        return false;
    }
    if (!orr_command_arity_fits(command, context->arg_count)) {
        orr_command_reply_arity(node->reply, command);
        return false;
    }
    if ((command->flags & ORR_COMMAND_NO_AUTH) == 0 && !orr_session_is_authenticated(context)) {
        orr_reply_error(node->reply, "NOAUTH Authentication required.");
        return false;
    }
    if (node->life != ORR_LIFE_UP && !runs_while_loading(command)) {
        orr_reply_error(node->reply, "LOADING Redis is loading the dataset in memory");
        return false;
    }
    return true;
}

/* The tool checks the same by INFO, but only the node can check at the moment of the write. */
static bool
may_warm(OrrNode *node, const OrrClient *client, uint32_t flags)
{
    uint64_t maxmemory = node->config.settings.maxmemory;

    if (node->era.kind->merges) {
        orr_reply_error(node->reply, "LWW After CLIENT WARMING, writes are refused under lww");
        return false;
    }
    if ((flags & ORR_COMMAND_DENYOOM) != 0 && maxmemory != 0 &&
        orr_node_data_used(node) + client->warming_bytes > maxmemory) {
        orr_reply_error(node->reply, "OOM less memory is free than CLIENT WARMING asks for");
        return false;
    }
    return true;
}

/* Tools take a witness for a primary, and `redis-cli --cluster add-node` sends each new primary
 * FUNCTION RESTORE. No subcommand of FUNCTION changes anything. */
static bool
is_function_at_witness(const OrrNode *node, const OrrCommand *command)
{
    return command->parent != NULL && orr_node_self(node)->role == ORR_ROLE_WITNESS &&
           strcmp(command->parent->name, "function") == 0;
}

/* What holds for a command once it is known to run here. */
static bool
may_run_now(OrrNode *node, const OrrCommandContext *context)
{
    const OrrCommand *command = context->command;
    const OrrClient *client = context->client;
    uint32_t flags = orr_transaction_flags(context->client, command);

    if ((flags & ORR_COMMAND_DENYOOM) != 0 && orr_large_exceeds_limit(node, context)) {
        orr_reply_error(node->reply, "OOM command not allowed when used memory > 'maxmemory'. "
                                     "This value alone is larger.");
        return false;
    }
    if ((flags & ORR_COMMAND_WRITE) != 0 && !is_function_at_witness(node, command) &&
        ((G_UNLIKELY(client->warming_bytes != 0) && !may_warm(node, client, flags)) ||
         !orr_route_may_write(node, flags))) {
        return false;
    }
    if ((command->flags & ORR_COMMAND_WHILE_SUBSCRIBED) == 0 &&
        orr_session_is_subscribed(context)) {
        orr_reply_error_about(node->reply, "ERR Can't execute '",
                              orr_bytes_of_string(command->name),
                              "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET "
                              "are allowed in this context");
        return false;
    }
    if ((command->flags & (ORR_COMMAND_NO_MULTI | ORR_COMMAND_ALONE)) != 0 &&
        orr_transaction_is_open(context->client)) {
        orr_reply_error_about(node->reply, "ERR Command '", orr_bytes_of_string(command->name),
                              "' not allowed inside a transaction");
        return false;
    }
    return true;
}

/* "-ERR text" at the end of the reply becomes "-EXECABORT Transaction discarded because of:
 * text".
 */
static void
rewrite_as_abort(OrrNode *node, size_t at)
{
    OrrBytes error = orr_reply_since(node->reply, at);
    size_t code = error.size > 5 && memcmp(error.data, "-ERR ", 5) == 0 ? 5 : 1;
    g_autofree char *text = g_strndup((const char *)error.data + code, error.size - code - 2);
    g_autofree char *abort =
        g_strdup_printf("EXECABORT Transaction discarded because of: %s", text);

    orr_reply_truncate(node->reply, at);
    orr_reply_error(node->reply, abort);
}

/* The command was refused, and its client told so at `at`:
 * what that means for a transaction. */
static void
reject(OrrNode *node, OrrClient *client, const OrrCommandContext *context, size_t at,
       bool elsewhere)
{
    if (context->command != NULL) {
        orr_meter_rejected(node->meter, context->command);
    }
    if (context->command != NULL && orr_transaction_is_exec(context->command)) {
        if (!elsewhere) {
            rewrite_as_abort(node, at);
        }
        orr_transaction_end(node, client);
    } else {
        orr_transaction_spoil(client);
    }
    count_error(node, at);
}

static OrrCommandSlot
slot_of(const OrrNode *node, const OrrClient *client, const OrrPipelined *item, uint16_t *slot)
{
    *slot = item->slot;
    if (client->transaction != NULL && orr_transaction_is_open(client) &&
        orr_transaction_is_exec(item->command)) {
        return orr_transaction_slot(client, node->config.settings.hash_slot_by, slot);
    }
    return item->kind;
}

/* True if the command runs now, or is queued; otherwise the client has been told why not. */
static bool
is_admitted(OrrNode *node, OrrClient *client, OrrCommandContext *context,
            const OrrPipelined *item, bool asking)
{
    size_t at = orr_reply_size(node->reply);
    OrrCommandSlot kind;

    if (!may_run_at_all(node, context)) {
        reject(node, client, context, at, false);
        return false;
    }
    kind = slot_of(node, client, item, &context->slot);
    if (G_UNLIKELY(node->life != ORR_LIFE_UP)) {
        kind = ORR_SLOT_NONE; /* WATCH has keys, and the node cannot route them yet. */
    }
    context->slot_known = kind == ORR_SLOT_ONE && item->kind == ORR_SLOT_ONE;
    if (node->config.settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD &&
        orr_forward_takes(node, context, kind)) {
        return false;
    }
    if (!orr_route_command(node, context, kind, asking) ||
        (node->era.kind->commands != NULL &&
         !node->era.kind->commands->admits(node, context))) {
        if (client->waiting == ORR_CLIENT_WAITS_FOR_KEY) {
            client->asking = asking; /* it is read once more */
            return false;
        }
        reject(node, client, context, at, true);
        return false;
    }
    if (!may_run_now(node, context)) {
        reject(node, client, context, at, false);
        return false;
    }
    if (G_UNLIKELY(item->kind != ORR_SLOT_ONE ||
                   (context->command->flags & ORR_COMMAND_ADMIN) != 0) &&
        !orr_route_may_flush(node, context)) {
        if (client->waiting != ORR_CLIENT_WAITS_FOR_KEY) {
            reject(node, client, context, at, true);
        }
        return false;
    }
    return true;
}

/* What a web browser says that was sent here: nothing of it is to be run, least of all what
 * follows in the body. */
static bool
is_browser(const OrrPipelined *item)
{
    return item->command == NULL &&
           (orr_word_is(item->args[0], "post") || orr_word_is(item->args[0], "host:"));
}

/* A paused node runs no part of a command, so the other nodes get theirs only after the pause.
 */
static bool
waits_to_forward(OrrNode *node, OrrClient *client, const OrrPipelined *item)
{
    if (node->config.settings.hash_slot_by != ORR_HASH_SLOT_BY_FIELD || item->command == NULL ||
        item->kind == ORR_SLOT_NONE || !orr_client_is_paused(node, item->command->flags)) {
        return false;
    }
    orr_client_wait(node, client, ORR_CLIENT_WAITS_FOR_UNPAUSE, ORR_NEVER);
    return true;
}

void
orr_client_execute(OrrNode *node, OrrClient *client, const OrrPipelined *item)
{
    OrrCommandContext context =
        orr_client_context(node, client, item->command, item->args, item->arg_count);
    bool asking = client->asking;
    size_t at = orr_reply_size(node->reply);

    node->keys_only &=
        item->kind == ORR_SLOT_ONE &&
        (item->command->flags & (ORR_COMMAND_ADMIN | ORR_COMMAND_DANGEROUS)) == 0;
    context.request_size = item->size;
    client->asking = false;
    client->last_command = context.command;
    if (is_browser(item)) {
        orr_client_kill(node, client, node->out);
        return;
    }
    if (waits_to_forward(node, client, item)) {
        client->asking = asking;
        return;
    }
    if (is_admitted(node, client, &context, item, asking)) {
        uint32_t flags = orr_transaction_flags(client, context.command);

        if (orr_client_is_paused(node, flags)) {
            orr_client_wait(node, client, ORR_CLIENT_WAITS_FOR_UNPAUSE, ORR_NEVER);
            client->asking = asking;
            return;
        }
        if (client->transaction == NULL || !orr_transaction_takes(client, &context)) {
            if ((flags & ORR_COMMAND_WRITE) != 0 && node->era.kind->streams &&
                orr_large_must_wait(node, &context)) {
                client->asking = asking;
                return;
            }
            orr_client_call(node, &context);
        }
    }
    if (client->ahead != NULL && client->waiting != ORR_CLIENT_WAITS_FOR_KEY) {
        orr_large_end(node, client);
    }
    if (client->waiting != ORR_CLIENT_WAITS_FOR_KEY) {
        client->park_until = 0;
    }
    if (asking && orr_transaction_is_open(client)) {
        client->asking = true; /* said before MULTI it is for all of the transaction */
    }
    if (client->reply_mode != ORR_REPLY_ON && !orr_client_reads_again(client)) {
        orr_session_hold_reply(node, client, context.command, at);
    }
    if (node->notices != NULL) {
        orr_notify_deliver(node, node->out);
    }
    if (client->tracker != NULL && !orr_client_reads_again(client)) {
        orr_tracking_answered(node, client, context.command);
    }
}
