#include "node/commands/command_audit.h"

#include <orrery/slots.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#define SHOWN_FIELDS 256u   /* in one reply of AUDIT KEY */
#define COUNT_MAX 10000u    /* a greater COUNT counts as this one */
#define SHOWN_SIZE_MAX 128u /* bytes of a value in AUDIT KEY */
#define STEP_KEYS 8u        /* a scan checks its budget after so many keys */
#define KEY_COST_SIZE 4096u /* hashing so many bytes costs as much as visiting a key */

/* Options */

typedef struct Scan {
    OrrCommandContext *context;
    OrrScanOptions options;
    uint64_t cursor;
    size_t cost; /* keys and fields visited, and their bytes */
    size_t rows; /* in the reply */
    uint16_t slot;
    uint64_t keys; /* of `slot`, not yet in the reply */
    uint64_t sum;
    uint64_t fields_sum;
} Scan;

static bool
slot_arg(OrrCommandContext *context, size_t index, uint16_t *slot)
{
    int64_t number = 0;

    if (!orr_parse_integer(context->args[index], &number) || number < 0 ||
        number >= ORR_SLOT_COUNT) {
        orr_reply_error(context->reply, "ERR Invalid or out of range slot");
        return false;
    }
    *slot = (uint16_t)number;
    return true;
}

/* Reads <cursor> [MATCH <pattern>] [COUNT <count>]. */
static bool
read_scan(Scan *scan, size_t from)
{
    if (!orr_cursor_arg(scan->context, from, &scan->cursor) ||
        !orr_scan_options(scan->context, from + 1, true, &scan->options)) {
        return false;
    }
    if (scan->options.type.size != 0) {
        orr_reply_error(scan->context->reply, ORR_ERROR_SYNTAX);
        return false;
    }
    scan->options.count = MIN(scan->options.count, COUNT_MAX);
    return true;
}

/* Digests */

static uint64_t
hash_bytes(OrrBytes bytes, uint64_t seed)
{
    return XXH64(bytes.data, bytes.size, seed);
}

static bool
add_field(const OrrValue *field, void *context)
{
    Scan *scan = context;

    scan->fields_sum +=
        hash_bytes(field->value, hash_bytes(field->key, (uint64_t)field->field_expire_ms));
    scan->cost += 1 + field->value.size / KEY_COST_SIZE;
    return true;
}

static uint64_t
digest_of(Scan *scan, const OrrValue *value)
{
    uint64_t name = hash_bytes(value->key, (uint64_t)value->expire_ms);

    if (value->type == ORR_KEY_STRING) {
        scan->cost += value->value.size / KEY_COST_SIZE;
        return hash_bytes(value->value, name);
    }
    scan->fields_sum = 1;
    (void)orr_keyspace_scan_fields_at(scan->context->keyspace, value->slot, value->key, 0,
                                      SIZE_MAX, scan->context->wall_ms, add_field, scan);
    return hash_bytes(ORR_BYTES_EMPTY, name + scan->fields_sum);
}

static void
reply_digest(OrrReply *reply, uint64_t digest)
{
    char text[17];

    g_snprintf(text, sizeof text, "%016" G_GINT64_MODIFIER "x", digest);
    orr_reply_bulk_string(reply, text);
}

static bool
is_selected(const Scan *scan, const OrrValue *value)
{
    return !scan->options.has_pattern || orr_glob_matches(scan->options.pattern, value->key);
}

/* AUDIT SUMS and DIGESTS */

static void
close_slot(Scan *scan)
{
    OrrReply *reply = scan->context->reply;

    if (scan->keys != 0) {
        orr_reply_array(reply, 3);
        orr_reply_integer(reply, scan->slot);
        orr_reply_integer(reply, (int64_t)scan->keys);
        reply_digest(reply, scan->sum);
        scan->rows++;
    }
    scan->keys = 0;
    scan->sum = 0;
}

static bool
add_key(const OrrValue *value, void *context)
{
    Scan *scan = context;

    if (value->slot != scan->slot) {
        close_slot(scan);
        scan->slot = value->slot;
    }
    if (is_selected(scan, value)) {
        scan->keys++;
        scan->sum += digest_of(scan, value);
    }
    return true;
}

static bool
goes_on(Scan *scan)
{
    scan->cost += STEP_KEYS;
    return scan->cursor != 0 && scan->cost < scan->options.count;
}

static void
run_sums(OrrCommandContext *context)
{
    Scan scan = {.context = context};
    size_t head = orr_reply_size(context->reply);

    if (!read_scan(&scan, 2)) {
        return;
    }
    do {
        scan.cursor = orr_keyspace_scan(context->keyspace, scan.cursor, STEP_KEYS,
                                        context->wall_ms, add_key, &scan);
    } while (goes_on(&scan));
    close_slot(&scan);
    orr_reply_insert_array(context->reply, head, scan.rows);
    orr_insert_cursor(context, head, scan.cursor);
}

static bool
list_key(const OrrValue *value, void *context)
{
    Scan *scan = context;

    if (is_selected(scan, value)) {
        orr_reply_bulk(scan->context->reply, value->key);
        reply_digest(scan->context->reply, digest_of(scan, value));
        scan->rows += 2;
    }
    return true;
}

static void
run_digests(OrrCommandContext *context)
{
    Scan scan = {.context = context};
    size_t head = orr_reply_size(context->reply);

    if (!slot_arg(context, 2, &scan.slot) || !read_scan(&scan, 3)) {
        return;
    }
    do {
        scan.cursor = orr_keyspace_scan_slot(context->keyspace, scan.slot, scan.cursor,
                                             STEP_KEYS, context->wall_ms, list_key, &scan);
    } while (goes_on(&scan));
    orr_reply_insert_array(context->reply, head, scan.rows);
    orr_insert_cursor(context, head, scan.cursor);
}

/* AUDIT KEY */

typedef struct Shown {
    OrrReply *reply;
    const OrrNode *node;
    OrrBytes key;
    size_t fields;
} Shown;

static void
reply_version(const Shown *shown, const OrrValue *value, bool is_field)
{
    char text[48] = "";

    if (shown->node->era.kind->merges) {
        orr_audit_reply_stamps(shown->reply, shown->node, shown->key,
                               is_field ? &value->key : NULL);
        return;
    }
    if (value->version != 0) {
        g_snprintf(text, sizeof text, "%" G_GUINT64_FORMAT ".%" G_GUINT64_FORMAT,
                   value->version >> ORR_VERSION_EPOCH_SHIFT,
                   value->version & ((UINT64_C(1) << ORR_VERSION_EPOCH_SHIFT) - 1));
    }
    orr_reply_bulk_string(shown->reply, text);
}

#define CONTENT_PAIRS 5u

static void
reply_content(const Shown *shown, const OrrValue *value, bool is_field)
{
    OrrReply *reply = shown->reply;
    OrrBytes bytes = is_field || value->type == ORR_KEY_STRING ? value->value : ORR_BYTES_EMPTY;

    orr_reply_bulk_string(reply, "version");
    reply_version(shown, value, is_field);
    orr_audit_reply_number(reply, "expires",
                           is_field ? value->field_expire_ms : value->expire_ms);
    orr_reply_bulk_string(reply, "value");
    orr_reply_bulk(reply, orr_bytes(bytes.data, MIN(bytes.size, SHOWN_SIZE_MAX)));
    orr_audit_reply_number(reply, "size", (int64_t)bytes.size);
    orr_reply_bulk_string(reply, "digest");
    reply_digest(reply, hash_bytes(bytes, 0));
}

static bool
show_field(const OrrValue *field, void *context)
{
    Shown *shown = context;

    orr_reply_map(shown->reply, 1 + CONTENT_PAIRS);
    orr_reply_bulk_string(shown->reply, "field");
    orr_reply_bulk(shown->reply, field->key);
    reply_content(shown, field, true);
    shown->fields++;
    return true;
}

static bool
read_key_options(OrrCommandContext *context, uint16_t *slot, uint64_t *cursor)
{
    bool good = true;

    for (size_t i = 3; good && i < context->arg_count; i += 2) {
        bool more = i + 1 < context->arg_count;

        if (more && orr_arg_is(context->args[i], "slot")) {
            good = slot_arg(context, i + 1, slot);
        } else if (more && orr_arg_is(context->args[i], "cursor")) {
            good = orr_cursor_arg(context, i + 1, cursor);
        } else {
            orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
            good = false;
        }
    }
    return good;
}

static void
run_key(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    OrrReply *reply = context->reply;
    OrrBytes key = context->args[2];
    Shown shown = {.reply = reply, .node = node, .key = key};
    OrrValue value = {.type = ORR_KEY_STRING};
    uint16_t slot = orr_slot_of_key(key);
    uint64_t cursor = 0;
    const char *type = "none";
    char text[ORR_INTEGER_TEXT_SIZE];

    if (!read_key_options(context, &slot, &cursor)) {
        return;
    }
    if (orr_keyspace_get(context->keyspace, slot, key, context->wall_ms, &value) == ORR_OK) {
        type = value.type == ORR_KEY_STRING ? "string" : "hash";
    }

    OrrId owner = orr_slotmap_get(node->context.slotmap, slot).shard;

    orr_reply_map(reply, 5 + CONTENT_PAIRS);
    orr_audit_reply_number(reply, "slot", slot);
    orr_audit_reply_number(reply, "owned",
                           orr_id_equal(&owner, &orr_node_self(node)->shard->id));
    orr_audit_reply_text(reply, "type", type);
    reply_content(&shown, &value, false);
    orr_reply_bulk_string(reply, "fields");

    size_t head = orr_reply_size(reply);

    cursor =
        value.type != ORR_KEY_HASH
            ? 0
            : orr_keyspace_scan_fields_at(context->keyspace, slot, key, cursor, SHOWN_FIELDS,
                                          context->wall_ms, show_field, &shown);
    orr_reply_insert_array(reply, head, shown.fields);
    g_snprintf(text, sizeof text, "%" G_GUINT64_FORMAT, cursor);
    orr_audit_reply_text(reply, "cursor", text);
}

/* AUDIT SLOTS and RANDOMKEY */

static void
run_slots(OrrCommandContext *context)
{
    size_t head = orr_reply_size(context->reply);
    size_t count = 0;

    for (uint32_t slot = orr_keyspace_next_part(context->keyspace, context->args[2], 0);
         slot < ORR_KEYSPACE_SLOTS;
         slot = orr_keyspace_next_part(context->keyspace, context->args[2], slot + 1)) {
        orr_reply_integer(context->reply, slot);
        count++;
    }
    orr_reply_insert_array(context->reply, head, count);
}

static void
run_randomkey(OrrCommandContext *context)
{
    OrrValue value;

    if (orr_keyspace_random(context->keyspace, context->rng, &value) != ORR_OK) {
        orr_reply_null_array(context->reply);
        return;
    }
    orr_reply_array(context->reply, 2);
    orr_reply_bulk(context->reply, value.key);
    orr_reply_integer(context->reply, value.slot);
}

#define READS (ORR_COMMAND_ADMIN | ORR_COMMAND_NOSCRIPT | ORR_COMMAND_STALE)
#define WRITES                                                                                 \
    (ORR_COMMAND_WRITE | ORR_COMMAND_DANGEROUS | ORR_COMMAND_NOSCRIPT | ORR_COMMAND_NO_MULTI)
#define ROW(name_, arity_, flags_, syntax_, run_, summary_)                                    \
    .name = "audit|" name_, .arity = (arity_), .flags = (flags_), .syntax = (syntax_),         \
    .group = ORR_GROUP_SERVER, .summary = (summary_), .since = "7.0.0", .run = (run_)
#define ONE_KEY .first_key = 2, .last_key = 2, .key_step = 1

static const OrrCommand SUBCOMMANDS[] = {
    {ROW("digests", -4, READS, "<slot> <cursor> [MATCH <pattern>] [COUNT <count>]", run_digests,
         "Keys of a slot with digests of their values, some at a time.")},
    {ROW("export", -3, READS, "<key> [<field>]", orr_audit_run_export,
         "lww: all versions of a key or a field, for AUDIT MERGE.")},
    {ROW("history", -2, READS, "[NODE <id>] [SINCE <ms>] [UNTIL <ms>]", orr_audit_run_history,
         "The last synchronisations of this node with other members of its shard.")},
    {ROW("key", -3, READS, "<key> [SLOT <slot>] [CURSOR <cursor>]", run_key,
         "This node's copy of a key, with versions.")},
    {ROW("merge", -3, WRITES | ORR_COMMAND_ADMIN, "<export> [WHOLE|<node-id>]",
         orr_audit_run_merge, "lww: merges versions of another member of this shard.")},
    {ROW("randomkey", 2, READS, NULL, run_randomkey,
         "A random key of this node, and its slot.")},
    {ROW("rewrite", 3, WRITES, "<key>", orr_audit_run_rewrite,
         "Writes this node's copy of a key again, so that the other members take it."),
     ONE_KEY},
    {.name = "audit|rewritefields",
     .arity = -4,
     .flags = WRITES,
     .syntax = "<key> <field> ...",
     .group = ORR_GROUP_HASH,
     .summary = "The same for fields of a hash. Fields that this node lacks are deleted.",
     .since = "7.0.0",
     .run = orr_audit_run_rewrite,
     ONE_KEY,
     .field = 3,
     .field_step = 1},
    {ROW("slots", 3, READS, "<key>", run_slots,
         "The slots in which this node has fields of a hash that is spread by field.")},
    {ROW("state", 2, READS, NULL, orr_audit_run_state,
         "The kind of replication, and whether writes are on their way.")},
    {ROW("sums", -3, READS, "<cursor> [MATCH <pattern>] [COUNT <count>]", run_sums,
         "Slots with their numbers of keys and sums of digests, some at a time.")},
    {ROW("sync", 2, READS, NULL, orr_audit_run_sync,
         "lww: compares with each member in reach now, and fetches what differs.")},
    ORR_COMMAND_HELP_ROW("audit", ORR_COMMAND_LOADING | ORR_COMMAND_STALE),
    ORR_COMMANDS_END,
};

const OrrCommand orr_commands_audit[] = {
    {.name = "audit",
     .arity = -2,
     .group = ORR_GROUP_SERVER,
     .summary = "Compares and repairs the copies that the members of a shard have.",
     .since = "7.0.0",
     .subcommands = SUBCOMMANDS},
    ORR_COMMANDS_END,
};
