#include "node/lww/evicted_keys.h"

#include "node/clients/command_util.h"
#include "node/clients/forward.h"
#include "node/clients/transaction.h"
#include "node/lww/inside.h"
#include "wire/bytes.h"

#define BODY_SIZE_MAX (2u << 20)

bool
orr_reads_put_sized(GByteArray *body, OrrBytes bytes)
{
    uint8_t size[4];

    if (body->len + sizeof size + bytes.size > BODY_SIZE_MAX) {
        return false;
    }
    orr_store_u32(size, (uint32_t)bytes.size);
    g_byte_array_append(body, size, sizeof size);
    g_byte_array_append(body, bytes.data, (guint)bytes.size);
    return true;
}

/* True if neither the effect nor the reply of a write depends on the old value. */
static bool
overwrites(const OrrCommand *command, const OrrBytes *args, size_t count)
{
    if (strcmp(command->name, "set") == 0) {
        return count == 3 ||
               (count == 5 && (orr_arg_is(args[3], "ex") || orr_arg_is(args[3], "px") ||
                               orr_arg_is(args[3], "exat") || orr_arg_is(args[3], "pxat")));
    }
    return strcmp(command->name, "setex") == 0 || strcmp(command->name, "psetex") == 0 ||
           strcmp(command->name, "mset") == 0;
}

static bool
add_absent(OrrEvicted *evicted, OrrBytes name)
{
    if (evicted->absent == NULL) {
        evicted->absent = g_byte_array_new();
    }
    return orr_reads_put_sized(evicted->absent, name);
}

/* `asked` is the set of the keys in the question, or NULL for a single command. */
static bool
add_once(OrrEvicted *evicted, GHashTable *asked, OrrBytes key)
{
    g_autoptr(GBytes) name = asked != NULL ? g_bytes_new_static(key.data, key.size) : NULL;

    if (asked != NULL && g_hash_table_contains(asked, name)) {
        return true;
    }
    if (!add_absent(evicted, key)) {
        return false;
    }
    return asked == NULL || g_hash_table_add(asked, g_steal_pointer(&name));
}

static void
check_keys(const OrrNode *node, const OrrCommand *command, const OrrBytes *args, size_t count,
           GHashTable *asked, OrrEvicted *evicted)
{
    bool deletes = strcmp(command->name, "del") == 0 || strcmp(command->name, "unlink") == 0;
    bool writes = (command->flags & ORR_COMMAND_WRITE) != 0;
    g_autofree size_t *words = NULL;
    OrrValue value;

    if (writes ? overwrites(command, args, count) : node->lww.inside->cache.due.length == 0) {
        return;
    }
    words = g_new(size_t, count);
    for (size_t i = orr_command_keys(command, args, count, words, count); i-- > 0;) {
        OrrBytes key = args[words[i]];

        evicted->has_part |= !deletes && orr_lww_cache_is_part(node, key);
        if (writes && orr_keyspace_get(node->keyspace, orr_slot_of_key(key), key, ORR_ANY_TIME,
                                       &value) != ORR_OK) {
            evicted->is_cut |= !add_once(evicted, asked, key) && !deletes;
            evicted->needs_them |= !deletes;
        }
    }
}

static void
check_spread_fields(const OrrNode *node, const OrrCommand *command, const OrrBytes *args,
                    size_t count, OrrEvicted *evicted)
{
    size_t step = command->field_step > 0 ? (size_t)command->field_step : count;
    size_t first = command->field > 0 ? (size_t)command->field : 4;
    OrrValue value;

    while (command->field == ORR_FIELDS_NAMED && first < count &&
           !orr_arg_is(args[first - 2], "fields")) {
        first++;
    }
    evicted->one_field = true;
    for (size_t i = first; i < count; i += step) {
        if (orr_keyspace_get_field(node->keyspace, orr_slot_of_key(args[i]), args[1], args[i],
                                   node->context.cluster_ms, &value) != ORR_OK) {
            (void)add_absent(evicted, args[1]);
            (void)add_absent(evicted, args[i]);
        }
    }
}

static bool
writes_fields(const OrrCommand *command)
{
    return command->field != 0 && (command->flags & ORR_COMMAND_WRITE) != 0;
}

static void
check_queue(const OrrNode *node, const GPtrArray *queue, bool spread, OrrEvicted *evicted)
{
    g_autoptr(GHashTable) asked =
        g_hash_table_new_full(g_bytes_hash, g_bytes_equal, (GDestroyNotify)g_bytes_unref, NULL);

    for (guint i = 0; i < queue->len; i++) {
        const OrrQueued *queued = g_ptr_array_index(queue, i);

        if (!spread || queued->command->field == 0) {
            check_keys(node, queued->command, queued->args, queued->arg_count, asked, evicted);
        }
    }
    if (!spread || evicted->absent != NULL) {
        return;
    }
    for (guint i = 0; i < queue->len; i++) {
        const OrrQueued *queued = g_ptr_array_index(queue, i);

        if (writes_fields(queued->command)) {
            check_spread_fields(node, queued->command, queued->args, queued->arg_count,
                                evicted);
        }
    }
}

/* A transaction fetches its keys at EXEC. One question names either keys or spread fields, so
 * it also fetches these when their commands are queued. */
OrrEvicted
orr_evicted_find(const OrrNode *node, const OrrCommandContext *context)
{
    bool spread = node->config.settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD;
    const OrrClient *client = context->client;
    const OrrCommand *command = context->command;
    OrrEvicted evicted = {0};

    if (!orr_lww_has_evicted(node->lww.machine) && node->lww.inside->cache.due.length == 0) {
        return evicted;
    }
    if (spread && writes_fields(command)) {
        check_spread_fields(node, command, context->args, context->arg_count, &evicted);
    } else if (orr_forward_is_guest(node, client)) {
        return evicted;
    } else if (!orr_transaction_is_open(client)) {
        check_keys(node, command, context->args, context->arg_count, NULL, &evicted);
    } else if (orr_transaction_is_exec(command)) {
        check_queue(node, client->transaction->queue, spread, &evicted);
    }
    return evicted;
}

static bool
lacks_key(const OrrNode *node, uint16_t slot, const OrrCommand *command, const OrrBytes *args,
          size_t count)
{
    g_autofree size_t *words = g_new(size_t, count);
    OrrValue value;

    for (size_t i = orr_command_keys(command, args, count, words, count); i-- > 0;) {
        if (orr_keyspace_get(node->keyspace, slot, args[words[i]], ORR_ANY_TIME, &value) !=
            ORR_OK) {
            return true;
        }
    }
    return false;
}

bool
orr_evicted_any(const OrrNode *node, const OrrCommandContext *context)
{
    const OrrClient *client = context->client;
    uint16_t slot = 0;

    if (!orr_lww_has_evicted(node->lww.machine)) {
        return false;
    }
    if (!orr_transaction_is_exec(context->command)) {
        return lacks_key(node, context->slot, context->command, context->args,
                         context->arg_count);
    }
    (void)orr_transaction_slot(client, node->config.settings.hash_slot_by, &slot);
    for (guint i = 0; i < client->transaction->queue->len; i++) {
        const OrrQueued *queued = g_ptr_array_index(client->transaction->queue, i);

        if ((queued->command->flags & ORR_COMMAND_READONLY) != 0 &&
            lacks_key(node, slot, queued->command, queued->args, queued->arg_count)) {
            return true;
        }
    }
    return false;
}
