#include "node/commands/command_audit.h"

#include "data/sync_history.h"

/* AUDIT REWRITE and REWRITEFIELDS. Values are copied first, because the write replaces the
 * memory that holds them. A hash is never deleted in between: a failover could keep only that.
 */

static void
rewrite_field(OrrCommandContext *context, OrrBytes key, OrrBytes name)
{
    uint16_t slot = orr_field_slot(context, key, name);
    OrrValue field;
    OrrStatus status =
        orr_keyspace_get_field(context->keyspace, slot, key, name, context->wall_ms, &field);

    if (status == ORR_OK) {
        g_autofree void *copy = g_memdup2(field.value.data, field.value.size);

        orr_emit_field(context, slot, key, name, orr_bytes(copy, field.value.size),
                       field.expire_ms, field.field_expire_ms);
    } else if (status == ORR_NOT_FOUND) {
        orr_emit_delete_field(context, slot, key, name);
    }
}

static bool
collect_name(const OrrValue *field, void *names)
{
    g_ptr_array_add(names, g_bytes_new(field->key.data, field->key.size));
    return true;
}

static void
rewrite_hash(OrrCommandContext *context, uint16_t slot, OrrBytes key)
{
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func((GDestroyNotify)g_bytes_unref);

    (void)orr_keyspace_scan_fields(context->keyspace, slot, key, 0, SIZE_MAX, collect_name,
                                   names);
    for (guint i = 0; i < names->len; i++) {
        GBytes *name = g_ptr_array_index(names, i);

        rewrite_field(context, key,
                      orr_bytes(g_bytes_get_data(name, NULL), g_bytes_get_size(name)));
    }
}

void
orr_audit_run_rewrite(OrrCommandContext *context)
{
    OrrBytes key = context->args[2];
    bool of_fields = context->arg_count > 3;
    uint16_t slot =
        of_fields ? orr_field_slot(context, key, context->args[3]) : orr_key_slot(context, key);
    OrrValue value;

    for (size_t i = 2; i < context->arg_count; i++) {
        if (!orr_sizes_fit(context, key, context->args[i].size, 0)) {
            return;
        }
    }

    bool found = orr_find_in(context, slot, key, &value) == ORR_OK;

    if (found && value.type == ORR_KEY_STRING) {
        g_autofree void *copy = g_memdup2(value.value.data, value.value.size);

        orr_emit_string(context, key, orr_bytes(copy, value.value.size), value.expire_ms);
    } else if (of_fields) {
        for (size_t i = 3; i < context->arg_count; i++) {
            rewrite_field(context, key, context->args[i]);
        }
    } else if (found) {
        rewrite_hash(context, slot, key);
    } else {
        orr_emit_delete(context, slot, key);
    }
    /* Where members merge, the expiry of a hash has a version of its own. */
    if (found && value.type == ORR_KEY_HASH && orr_command_node(context)->era.kind->merges) {
        orr_emit_expire(context, slot, key, value.expire_ms);
    }
    orr_reply_ok(context->reply);
}

/* AUDIT HISTORY */

typedef struct Query {
    OrrReply *reply;
    OrrId peer; /* none: all */
    int64_t since_ms;
    int64_t until_ms;
    size_t rows;
} Query;

static bool
read_query(OrrCommandContext *context, Query *query)
{
    bool good = true;

    for (size_t i = 2; good && i < context->arg_count; i += 2) {
        bool more = i + 1 < context->arg_count;

        if (more && orr_arg_is(context->args[i], "since")) {
            good = orr_integer_arg(context, i + 1, &query->since_ms);
        } else if (more && orr_arg_is(context->args[i], "until")) {
            good = orr_integer_arg(context, i + 1, &query->until_ms);
        } else if (!more || !orr_arg_is(context->args[i], "node")) {
            orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
            good = false;
        } else if (orr_id_parse(context->args[i + 1], &query->peer) != ORR_OK) {
            orr_reply_error(context->reply, "ERR NODE wants an id as CLUSTER NODES prints it");
            good = false;
        }
    }
    return good;
}

static void
reply_row(void *context, const OrrSyncRow *row)
{
    Query *query = context;
    char id[ORR_ID_HEX_SIZE + 1];

    if (row->began_ms < query->since_ms || row->began_ms > query->until_ms ||
        (!orr_id_is_none(&query->peer) && !orr_id_equal(&query->peer, &row->peer))) {
        return;
    }
    orr_id_format(&row->peer, id);
    orr_reply_map(query->reply, 7);
    orr_audit_reply_number(query->reply, "began-ms", row->began_ms);
    orr_audit_reply_text(query->reply, "peer", id);
    orr_audit_reply_text(query->reply, "kind", row->kind);
    orr_audit_reply_text(query->reply, "outcome", row->outcome);
    orr_audit_reply_number(query->reply, "took-ms", row->took_ns / ORR_NS_PER_MS);
    orr_audit_reply_number(query->reply, "keys", (int64_t)row->keys);
    orr_audit_reply_number(query->reply, "bytes", (int64_t)row->bytes);
    query->rows++;
}

static void
reply_streams(Query *query, const OrrNode *node)
{
    OrrSyncEntry entry;

    for (size_t i = 0; orr_sync_history_get(node->replication, i, &entry) == ORR_OK; i++) {
        const char *unfinished = entry.running ? "running" : "given-up";

        reply_row(query, &(OrrSyncRow){.peer = entry.replica,
                                       .began_ms = entry.began.wall_ms,
                                       .took_ns = entry.took_ns,
                                       .kind = entry.full ? "full" : "partial",
                                       .outcome = entry.done ? "done" : unfinished,
                                       .keys = entry.keys,
                                       .bytes = entry.bytes});
    }
}

void
orr_audit_run_history(OrrCommandContext *context)
{
    const OrrNode *node = orr_command_node(context);
    Query query = {.reply = context->reply, .until_ms = INT64_MAX};
    size_t head = orr_reply_size(context->reply);

    if (read_query(context, &query)) {
        reply_streams(&query, node);
        if (node->era.kind->list_syncs != NULL) {
            node->era.kind->list_syncs(node, reply_row, &query);
        }
        orr_reply_insert_array(context->reply, head, query.rows);
    }
}
