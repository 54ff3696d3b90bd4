/* client_lww.c - commands mean more than their records say: an increment, or a delete of a key
 * that only other members have. Some cannot be merged at all. */
#include "node/lww/client_lww.h"

#include "base/xxh3.h"
#include "lww/writers.h"
#include "node/clients/command_util.h"
#include "node/clients/forward.h"
#include "node/clients/pipeline.h"
#include "node/clients/transaction.h"
#include "node/lww/inside.h"
#include "wire/bytes.h"

static bool
is_named(const OrrCommandContext *context, const char *name)
{
    return context->command->name[0] == name[0] && strcmp(context->command->name, name) == 0;
}

static bool
restores(const OrrCommandContext *context)
{
    return is_named(context, "restore") || is_named(context, "restore-asking");
}

static bool
has_word(const OrrCommandContext *context, const char *word)
{
    for (size_t i = 2; i < context->arg_count; i++) {
        if (orr_arg_is(context->args[i], word)) {
            return true;
        }
    }
    return false;
}

void
orr_client_lww_prefetch(OrrNode *node)
{
    const OrrPipeline *pipeline = node->clients.pipeline;
    OrrKeyRef keys[ORR_PREFETCH_MAX];
    size_t count = 0;

    for (size_t i = 0; i < pipeline->count; i++) {
        const OrrPipelined *item = &pipeline->commands[i];

        if (item->kind == ORR_SLOT_ONE && item->command->first_key > 0 &&
            (item->command->flags & ORR_COMMAND_WRITE) != 0) {
            keys[count++] = (OrrKeyRef){item->args[item->command->first_key], item->slot};
        }
    }
    if (count > 1) {
        orr_lww_prefetch(node->lww.machine, keys, count);
    }
}

#define UNMERGED(name_, why_) "ERR " name_ " is not available with replication lww: " why_

#define WRITERS_MAX_TEXT G_STRINGIFY(ORR_LWW_WRITERS_MAX)

static const char *
refusal_of(const OrrNode *node, const OrrCommandContext *context)
{
    if (!orr_lww_may_write(node->lww.machine)) {
        return "ERR this shard has had " WRITERS_MAX_TEXT
               " writers, the limit of replication lww: bring back or forget absent members; "
               "if that is not enough, change the shard to async and back";
    }
    if (context->sees_expired) {
        return UNMERGED("A write after CLIENT IMPORT-SOURCE ON",
                        "it could not revive an expired key. Import under async");
    }
    if (is_named(context, "incrbyfloat")) {
        return UNMERGED("INCRBYFLOAT", "rounded sums cannot be merged. Use INCRBY");
    }
    if (is_named(context, "hincrbyfloat")) {
        return UNMERGED("HINCRBYFLOAT", "rounded sums cannot be merged. Use HINCRBY");
    }
    if (is_named(context, "bitfield") && has_word(context, "incrby")) {
        return UNMERGED("BITFIELD INCRBY",
                        "sums within a string cannot be merged. Use HINCRBY");
    }
    if (is_named(context, "migrate")) {
        return UNMERGED("MIGRATE", "other members may write the keys meanwhile. Use DUMP and "
                                   "RESTORE, or change to async");
    }
    if (is_named(context, "cluster|flushslot") && orr_lww_has_evicted(node->lww.machine)) {
        return UNMERGED("CLUSTER FLUSHSLOT",
                        "this member has evicted keys, which would return. "
                        "Use FLUSHALL, or a member that has all keys");
    }
    for (size_t i = 1; i < context->arg_count; i++) {
        if (context->args[i - 1].size + context->args[i].size > ORR_LWW_VALUE_SIZE_MAX &&
            !restores(context)) {
            return ORR_ERROR_LWW_TOO_LARGE; /* before a part of an MSET is written */
        }
    }
    return NULL;
}

/* The commands of a transaction may have been queued before the change to lww. */
static const char *
refusal_of_write(const OrrNode *node, const OrrCommandContext *context)
{
    const OrrClient *client = context->client;
    const char *refusal = NULL;

    if ((context->command->flags & ORR_COMMAND_WRITE) != 0) {
        return refusal_of(node, context);
    }
    if (client->transaction == NULL || !orr_transaction_is_exec(context->command)) {
        return NULL;
    }
    for (guint i = 0; i < client->transaction->queue->len && refusal == NULL; i++) {
        const OrrQueued *queued = g_ptr_array_index(client->transaction->queue, i);
        OrrCommandContext inner = {.command = queued->command,
                                   .args = queued->args,
                                   .arg_count = queued->arg_count,
                                   .sees_expired = context->sees_expired};

        refusal =
            (inner.command->flags & ORR_COMMAND_WRITE) != 0 ? refusal_of(node, &inner) : NULL;
    }
    return refusal;
}

/* The wait for room does not shorten a later wait for keys. */
static bool
waits_for_room(OrrNode *node, OrrClient *client)
{
    OrrTime until = orr_lww_cache_make_room(node);
    bool waits;

    if (until == 0) {
        return false;
    }
    if (orr_forward_is_guest(node, client)) {
        orr_forward_postpone(node, "TRYAGAIN This node waits for room");
        return true;
    }
    client->park_until = until;
    waits = orr_client_park(node, client);
    client->park_until = 0;
    return waits;
}

/* A second search for room would evict the keys that the command has fetched for its reads. */
static bool
keeps_verdict(OrrNode *node, const OrrClient *client)
{
    return node->config.settings.maxmemory_policy != ORR_EVICTION_NONE &&
           orr_reads_has_asked(client, &node->lww.inside->cache.has_room);
}

bool
orr_client_lww_admits(OrrNode *node, const OrrCommandContext *context)
{
    const char *refusal = refusal_of_write(node, context);
    OrrClient *client = context->client;
    bool needs_room =
        node->config.settings.maxmemory > 0 &&
        (orr_transaction_flags(client, context->command) & ORR_COMMAND_DENYOOM) != 0;

    if (refusal != NULL) {
        orr_reply_error(node->reply, refusal);
        return false;
    }
    if (node->data.disk_failed && is_named(context, "lww|token")) {
        orr_reply_error(node->reply, "MISCONF The log cannot be written, so a restart may take "
                                     "writes of a token. Ask another member");
        return false;
    }
    if (orr_lww_is_unlinking(node->lww.machine) && is_named(context, "lww|token")) {
        if (!orr_client_park(node, client)) {
            orr_reply_error(
                node->reply,
                "TRYAGAIN This node still writes the deletes of UNLINK or FLUSHALL ASYNC");
        }
        return false;
    }
    if ((needs_room && !keeps_verdict(node, client) && waits_for_room(node, client)) ||
        !orr_reads_admit(node, context)) {
        return false;
    }
    node->lww.inside->cache.has_verdict = needs_room;
    return true;
}

/* A write would remove such an item first, after the command has computed its answer from it.
 * Each further argument may name a field. */
static void
purge_operands(OrrLww *machine, const OrrCommandContext *context, OrrBytes key)
{
    orr_lww_purge_now(machine, key, NULL);
    for (size_t i = 2; context->command->field != 0 && i < context->arg_count; i++) {
        orr_lww_purge_now(machine, key, &context->args[i]);
    }
}

void
orr_client_lww_begin(OrrNode *node, const OrrCommandContext *context)
{
    OrrLww *machine = orr_node_lww(node);
    size_t count = context->arg_count;
    g_autofree size_t *words = NULL;
    bool revives = machine != NULL && orr_lww_catch_up(machine, orr_node_lww_now(node));

    if (!revives && (machine == NULL || !orr_lww_is_purging(machine))) {
        return;
    }
    words = g_new(size_t, count);
    for (size_t i = orr_command_keys(context->command, context->args, count, words, count);
         i-- > 0;) {
        if (revives) {
            orr_lww_revive(machine, context->args[words[i]]);
        }
        purge_operands(machine, context, context->args[words[i]]);
    }
}

/* The command has checked its argument before it writes. */
static bool
find_increment(const OrrCommandContext *context, int64_t *by)
{
    *by = 1;
    if (is_named(context, "incrby") || is_named(context, "decrby") ||
        is_named(context, "hincrby")) {
        (void)orr_parse_integer(context->args[context->arg_count - 1], by);
    } else if (!is_named(context, "incr") && !is_named(context, "decr")) {
        return false;
    }
    *by = context->command->name[0] == 'd' ? -*by : *by;
    return true;
}

static bool
deletes_old_name(const OrrCommandContext *context, const OrrRecord *record)
{
    return record->kind == ORR_RECORD_DELETE &&
           (is_named(context, "rename") || is_named(context, "renamenx")) &&
           orr_bytes_equal(record->key, context->args[1]);
}

/* RENAME and the commands for strings leave a spread hash of the same name. */
static bool
deletes_whole(const OrrCommandContext *context, const OrrRecord *record)
{
    return record->kind == ORR_RECORD_DELETE &&
           (context->part || orr_forward_deletes(context->command) ||
            strstr(context->command->name, "expire") != NULL);
}

static void
write_record(OrrNode *node, const OrrCommandContext *context, const OrrRecord *record)
{
    bool unlinks = record->kind == ORR_RECORD_FLUSH
                       ? orr_arg_is(context->args[context->arg_count - 1], "async")
                       : is_named(context, "unlink");

    /* A transaction must reach the other members as a whole. */
    orr_lww_set_unlinking(node->lww.machine,
                          unlinks && !orr_transaction_is_running(context->client));
    orr_lww_set_renaming(node->lww.machine, deletes_old_name(context, record));
    orr_lww_set_deleting_whole(node->lww.machine, deletes_whole(context, record));
    orr_node_lww_write(node, record);
    orr_lww_set_deleting_whole(node->lww.machine, false);
    orr_lww_set_renaming(node->lww.machine, false);
    orr_lww_set_unlinking(node->lww.machine, false);
}

/* True for the first field of a hash that replaces a key which only other members may have.
 * A command on a spread hash has deleted its target in all slots before the first field. */
static bool
replaces_evicted(const OrrNode *node, const OrrCommandContext *context, const OrrRecord *record)
{
    OrrValue value;

    return record->kind == ORR_RECORD_HASH_FIELD && orr_lww_has_evicted(node->lww.machine) &&
           !context->part &&
           (is_named(context, "rename") || is_named(context, "renamenx") ||
            is_named(context, "copy") || restores(context)) &&
           orr_keyspace_get(node->keyspace, record->slot, record->key, ORR_ANY_TIME, &value) !=
               ORR_OK;
}

static gpointer
hash_of_key(const OrrRecord *record)
{
    return GSIZE_TO_POINTER(orr_xxh3(record->key, record->slot));
}

/* A transaction cannot fetch another field of a spread hash once it has deleted the last one
 * that this member has in the slot. */
static void
note_emptied(OrrNode *node, const OrrCommandContext *context, const OrrRecord *record)
{
    GHashTable **emptied = &node->lww.inside->cache.emptied;

    if (record->kind == ORR_RECORD_DELETE_FIELD && orr_hashes_are_spread(context) &&
        orr_transaction_is_running(context->client) && orr_lww_has_evicted(node->lww.machine)) {
        *emptied = *emptied != NULL ? *emptied : g_hash_table_new(NULL, NULL);
        (void)g_hash_table_add(*emptied, hash_of_key(record));
    }
}

static bool
has_emptied(const OrrNode *node, const OrrRecord *record)
{
    GHashTable *emptied = node->lww.inside->cache.emptied;

    return emptied != NULL && g_hash_table_contains(emptied, hash_of_key(record));
}

void
orr_client_lww_emit(OrrNode *node, const OrrCommandContext *context, OrrRecord *record)
{
    int64_t by;

    if (orr_node_lww_has_failed(node)) {
        return; /* RENAME must not delete a key that it could not copy */
    }
    if (record->kind == ORR_RECORD_FLUSH) {
        orr_node_lww_note_flush(node);
        write_record(node, context, record);
        orr_node_lww_flush_evicted(node);
        return;
    }
    orr_lww_set_keeping_life(node->lww.machine, has_emptied(node, record));
    if (replaces_evicted(node, context, record)) {
        write_record(
            node, context,
            &(OrrRecord){.kind = ORR_RECORD_DELETE, .slot = record->slot, .key = record->key});
    }
    if ((record->kind == ORR_RECORD_STRING || record->kind == ORR_RECORD_HASH_FIELD) &&
        find_increment(context, &by)) {
        orr_node_lww_add(node, record, by);
    } else if (record->kind == ORR_RECORD_STRING && record->expire_ms != ORR_EXPIRE_NEVER &&
               orr_expires_at_once(context, record->expire_ms)) {
        /* The expired string would take concurrent increments from after its deadline. An
         * expired key goes first, or the delete would count as its expiry. */
        orr_node_expire_key(node, record->slot, record->key);
        write_record(
            node, context,
            &(OrrRecord){.kind = ORR_RECORD_DELETE, .slot = record->slot, .key = record->key});
    } else {
        write_record(node, context, record);
    }
    orr_lww_set_keeping_life(node->lww.machine, false);
    note_emptied(node, context, record);
}

/* Other members may have a key that this one has not yet got, or has evicted. The delete of
 * evicted fields is kept in the slot of their key, also if that is of another shard. */
static void
delete_unseen(OrrNode *node, OrrCommandContext *context)
{
    size_t deleted = context->writes - context->expired;

    for (size_t i = 1; i < context->arg_count && deleted < context->arg_count - 1; i++) {
        OrrRecord record = {.kind = ORR_RECORD_DELETE, .key = context->args[i]};

        record.slot = orr_key_slot(context, record.key);
        if (orr_node_lww_fits(&record) &&
            (orr_node_owns(node, record.slot) || orr_lww_has_evicted(node->lww.machine))) {
            write_record(node, context, &record);
            context->writes++;
        }
    }
}

static void
delete_unseen_fields(OrrNode *node, OrrCommandContext *context)
{
    size_t deleted = context->writes - context->expired - context->expired_fields;

    for (size_t i = 2; i < context->arg_count && deleted < context->arg_count - 2; i++) {
        OrrRecord record = {.kind = ORR_RECORD_DELETE_FIELD,
                            .key = context->args[1],
                            .field = context->args[i]};

        record.slot = orr_field_slot(context, record.key, record.field);
        if (record.key.size + record.field.size <= ORR_KEY_SIZE_MAX &&
            orr_node_lww_fits(&record) && orr_node_owns(node, record.slot)) {
            orr_node_lww_apply(node, &record);
            context->writes++;
        }
    }
}

/* A late renewal would otherwise bring back a key that has expired at this member. */
static void
flush_expired(OrrNode *node, uint16_t slot)
{
    uint8_t range[4];

    orr_store_u16(range, slot);
    orr_store_u16(range + 2, slot);
    orr_node_lww_apply(
        node, &(OrrRecord){.kind = ORR_RECORD_FLUSH, .value = orr_bytes(range, sizeof range)});
}

void
orr_client_lww_finish(OrrNode *node, OrrCommandContext *context, size_t at)
{
    const char *failure;

    if (is_named(context, "del") || is_named(context, "unlink")) {
        delete_unseen(node, context);
    } else if (is_named(context, "hdel") &&
               orr_reply_since(context->reply, at).data[0] != '-') {
        delete_unseen_fields(node, context);
    } else if (is_named(context, "cluster|flushslot") &&
               orr_reply_since(context->reply, at).data[0] != '-') {
        flush_expired(node, context->slot);
    }
    if (!orr_transaction_is_running(context->client) &&
        node->lww.inside->cache.emptied != NULL) {
        g_hash_table_remove_all(node->lww.inside->cache.emptied);
    }
    failure = orr_node_lww_take_failure(node);
    if (failure != NULL) {
        orr_reply_truncate(context->reply, at);
        orr_reply_error(context->reply, failure);
    }
}
