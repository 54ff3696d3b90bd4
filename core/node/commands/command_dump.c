/* command_dump.c - DUMP and RESTORE: values in the form in which Redis exchanges them, so that
 * nodes of other kinds can be filled from here, and this one from them. */
#include "base/moment.h"
#include "data/rdb.h"
#include "node/clients/client.h"
#include "node/clients/forward.h"
#include "node/commands/command.h"

/* DUMP */

/* Bytes of a payload, above which a hash is refused: nobody would take it. One field more still
 * fits an array of GLib. */
#define DUMP_MAX (2u << 30)

typedef struct HashDump {
    GByteArray *fields;
    uint64_t count;
    bool expire; /* some of them do */
    int64_t wall_ahead_ms;
} HashDump;

static bool
dump_field(const OrrValue *field, void *context)
{
    HashDump *dump = context;

    orr_rdb_put_string(dump->fields, field->key);
    orr_rdb_put_string(dump->fields, field->value);
    if (dump->expire) {
        orr_rdb_put_expiry(dump->fields,
                           orr_expiry_shift(field->field_expire_ms, dump->wall_ahead_ms));
    }
    dump->count++;
    return dump->fields->len <= DUMP_MAX;
}

/* Returns the number of fields that have not expired. */
static uint64_t
dump_hash(OrrCommandContext *context, const OrrValue *hash, GByteArray *out)
{
    g_autoptr(GByteArray) fields = g_byte_array_new();
    HashDump dump = {.fields = fields,
                     .expire = hash->fields_expire,
                     .wall_ahead_ms = context->wall_ahead_ms};

    (void)orr_keyspace_scan_fields_at(context->keyspace, hash->slot, context->args[1], 0,
                                      SIZE_MAX, orr_lookup_ms(context), dump_field, &dump);
    orr_rdb_begin(out, dump.expire ? ORR_RDB_HASH_EXPIRING : ORR_RDB_HASH);
    orr_rdb_put_length(out, dump.count);
    g_byte_array_append(out, fields->data, fields->len);
    return dump.count;
}

/* The value is not copied. */
static void
dump_large(OrrCommandContext *context, const OrrValue *value)
{
    g_autoptr(GByteArray) head = g_byte_array_new();
    g_autoptr(GByteArray) foot = g_byte_array_new();
    OrrBytes before;

    orr_rdb_begin(head, ORR_RDB_STRING);
    orr_rdb_put_length(head, value->value.size);
    before = orr_bytes(head->data, head->len);
    orr_rdb_put_footer(foot, orr_crc64_of_more(orr_crc64(before), value->value),
                       ORR_RDB_STRING);
    orr_reply_blob_within(context->reply, before, value->blob,
                          orr_bytes(foot->data, foot->len));
}

static void
run_dump(OrrCommandContext *context)
{
    g_autoptr(GByteArray) out = NULL;
    OrrValue value;

    if (orr_find(context, context->args[1], &value) != ORR_OK) {
        orr_reply_null(context->reply);
        return;
    }
    if (value.blob != NULL) {
        dump_large(context, &value);
        return;
    }
    out = g_byte_array_new();
    if (value.type == ORR_KEY_STRING) {
        orr_rdb_begin(out, ORR_RDB_STRING);
        orr_rdb_put_string(out, value.value);
    } else if (dump_hash(context, &value, out) == 0) {
        orr_reply_null(context->reply);
        return;
    }
    if (out->len > DUMP_MAX) {
        orr_reply_error(context->reply, "ERR the value is too large for DUMP: 2 GiB at most");
        return;
    }
    orr_rdb_end(out, 0);
    orr_reply_bulk(context->reply, orr_bytes(out->data, out->len));
}

/* RESTORE */

typedef struct Restore {
    OrrCommandContext *context;
    OrrBytes key;
    uint16_t slot;
    int64_t expire_ms;
    bool replace;
    bool absolute;
    int64_t idle_s; /* since it was used; -1: not said */
    int64_t frequency;
    bool must_wait; /* A slot into which this node would write is changing its owner. */
    bool fits;      /* all strings are small enough */
    bool fields_expire;
    size_t largest; /* bytes of the string, or of the largest field with its name */
} Restore;

static bool
number_option(OrrCommandContext *context, size_t index, int64_t max, const char *error,
              int64_t *number)
{
    if (!orr_integer_arg(context, index, number)) {
        return false;
    }
    if (*number < 0 || *number > max) {
        orr_reply_error(context->reply, error);
        return false;
    }
    return true;
}

/* False: wrong, and the client is told. */
static bool
read_options(OrrCommandContext *context, Restore *wish)
{
    for (size_t i = 4; i < context->arg_count; i++) {
        bool more = i + 1 < context->arg_count;

        if (orr_arg_is(context->args[i], "replace")) {
            wish->replace = true;
        } else if (orr_arg_is(context->args[i], "absttl")) {
            wish->absolute = true;
        } else if (orr_arg_is(context->args[i], "idletime") && more && wish->frequency < 0) {
            if (!number_option(context, ++i, INT64_MAX,
                               "ERR Invalid IDLETIME value, must be >= 0", &wish->idle_s)) {
                return false;
            }
        } else if (orr_arg_is(context->args[i], "freq") && more && wish->idle_s < 0) {
            if (!number_option(context, ++i, 255,
                               "ERR Invalid FREQ value, must be >= 0 and <= 255",
                               &wish->frequency)) {
                return false;
            }
        } else {
            orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
            return false;
        }
    }
    return true;
}

static bool
read_ttl(OrrCommandContext *context, Restore *wish)
{
    int64_t ttl;

    if (!orr_integer_arg(context, 2, &ttl)) {
        return false;
    }
    if (ttl < 0 || (!wish->absolute && ttl > INT64_MAX - context->wall_ms)) {
        orr_reply_error(context->reply, ttl < 0
                                            ? "ERR Invalid TTL value, must be >= 0"
                                            : "ERR invalid expire time in 'restore' command");
        return false;
    }
    wish->expire_ms = ttl == 0         ? ORR_EXPIRE_NEVER
                      : wish->absolute ? orr_expiry_shift(ttl, -context->wall_ahead_ms)
                                       : context->wall_ms + ttl;
    return true;
}

static void
measure_string(void *context, OrrBytes value)
{
    Restore *wish = context;

    wish->fits = wish->fits && value.size <= ORR_VALUE_SIZE_MAX;
    wish->largest = value.size;
    wish->must_wait = orr_whole_must_wait(wish->context, wish->slot, wish->key);
}

static void
measure_field(void *context, OrrBytes name, OrrBytes value, int64_t expire_ms)
{
    Restore *wish = context;

    wish->must_wait |=
        wish->context->part &&
        orr_whole_must_wait(wish->context, orr_field_slot(wish->context, wish->key, name),
                            wish->key);
    wish->fields_expire |= expire_ms != 0;
    wish->largest = MAX(wish->largest, name.size + value.size);
    wish->fits =
        wish->fits && name.size <= ORR_KEY_SIZE_MAX && value.size <= ORR_VALUE_SIZE_MAX;
}

static void
take_string(void *context, OrrBytes value)
{
    const Restore *wish = context;

    if (wish->context->part && !orr_whole_owns(wish->context, wish->slot)) {
        return;
    }
    orr_emit_string(wish->context, wish->key, value, wish->expire_ms);
}

static void
take_field(void *context, OrrBytes name, OrrBytes value, int64_t expire_ms)
{
    const Restore *wish = context;
    uint16_t slot = orr_field_slot(wish->context, wish->key, name);

    if (expire_ms != 0) {
        expire_ms = orr_expiry_shift(expire_ms, -wish->context->wall_ahead_ms);
        if (orr_expires_at_once(wish->context, expire_ms)) {
            return;
        }
    }
    if (!wish->context->part || orr_whole_owns(wish->context, slot)) {
        orr_emit_field(wish->context, slot, wish->key, name, value, wish->expire_ms, expire_ms);
    }
}

/* Everything that can be wrong with the payload, before anything is changed. */
static bool
payload_is_good(OrrCommandContext *context, Restore *wish)
{
    OrrRdbSink measure = {wish, measure_string, measure_field};
    bool relaxed = orr_command_node(context)->config.settings.rdb_check_relaxed != 0;

    wish->fits = wish->key.size <= ORR_KEY_SIZE_MAX;
    if ((relaxed ? orr_rdb_verify_sum(context->args[3]) : orr_rdb_verify(context->args[3])) !=
        ORR_OK) {
        orr_reply_error(context->reply, "ERR DUMP payload version or checksum are wrong");
        return false;
    }
    if (orr_rdb_read(context->args[3], &measure) != ORR_OK) {
        orr_reply_error(context->reply, "ERR Bad data format");
        return false;
    }
    if (!wish->fits) {
        orr_reply_error(context->reply, ORR_ERROR_TOO_LARGE);
        return false;
    }
    if (wish->must_wait) {
        orr_reply_error(context->reply, ORR_ERROR_SLOT_MOVES);
        return false;
    }
    if (context->merges && !orr_sizes_fit(context, wish->key, 0, wish->largest)) {
        return false;
    }
    if (wish->fields_expire && !orr_fields_may_expire(context)) {
        return false;
    }
    if (orr_hashes_are_spread(context) && !context->part &&
        context->args[3].data[0] != ORR_RDB_STRING) {
        orr_reply_error(context->reply, ORR_ERROR_SPREAD "write them by HSET");
        return false;
    }
    return true;
}

static void
restore(OrrCommandContext *context, Restore *wish, bool exists)
{
    OrrNode *node = orr_command_node(context);
    OrrRdbSink take = {wish, take_string, take_field};
    bool gone =
        wish->expire_ms != ORR_EXPIRE_NEVER && orr_expires_at_once(context, wish->expire_ms);

    orr_node_group_begin(node);
    if (context->part) {
        orr_whole_delete(context, wish->key);
    } else if (exists) {
        orr_emit_delete(context, wish->slot, wish->key);
    }
    context->deleted_nothing = gone && !exists && wish->replace;
    if (!gone) {
        OrrStatus status = orr_rdb_read(context->args[3], &take);

        g_assert(status == ORR_OK); /* it was read before */
    }
    orr_node_group_end(node, node->out);
}

static void
run_restore(OrrCommandContext *context)
{
    Restore wish = {.context = context, .key = context->args[1], .idle_s = -1, .frequency = -1};
    OrrValue value;
    bool exists;

    if (!read_options(context, &wish)) {
        return;
    }
    wish.slot = orr_key_slot(context, wish.key);
    exists = orr_find(context, wish.key, &value) == ORR_OK;
    if (exists && !wish.replace && !context->part) {
        orr_reply_error(context->reply, "BUSYKEY Target key name already exists.");
        return;
    }
    if (read_ttl(context, &wish) && payload_is_good(context, &wish)) {
        restore(context, &wish, exists);
        orr_keyspace_remember_use(context->keyspace, wish.slot, wish.key,
                                  wish.idle_s < 0 ? -1 : MIN(wish.idle_s, INT32_MAX) * 1000,
                                  (int)wish.frequency);
        orr_reply_ok(context->reply);
    }
}

const OrrCommand orr_commands_dump[] = {
    {.name = "dump",
     .arity = 2,
     .flags = ORR_COMMAND_READONLY,
     .first_key = 1,
     .last_key = 1,
     .key_step = 1,
     .group = ORR_GROUP_GENERIC,
     .summary = "A value in the form that RESTORE reads.",
     .since = "2.6.0",
     .run = run_dump},
    {.name = "restore",
     .arity = -4,
     .flags = ORR_COMMAND_WRITE | ORR_COMMAND_DENYOOM | ORR_COMMAND_DANGEROUS,
     .first_key = 1,
     .last_key = 1,
     .key_step = 1,
     .group = ORR_GROUP_GENERIC,
     .summary = "Creates a key from what DUMP gave.",
     .since = "2.6.0",
     .run = run_restore},
    {.name = "restore-asking",
     .arity = -4,
     .flags = ORR_COMMAND_WRITE | ORR_COMMAND_DENYOOM | ORR_COMMAND_ASKING |
              ORR_COMMAND_DANGEROUS | ORR_COMMAND_ON_KEYSPACE,
     .first_key = 1,
     .last_key = 1,
     .key_step = 1,
     .group = ORR_GROUP_SERVER,
     .summary = "RESTORE, into a slot that is on its way here.",
     .since = "3.0.0",
     .run = run_restore},
    ORR_COMMANDS_END,
};
