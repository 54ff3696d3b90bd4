/* command_key.c - keys whatever they hold: DEL, RENAME, COPY. */
#include "node/clients/client.h"
#include "node/clients/forward.h"
#include "node/commands/command.h"

#include <orrery/slots.h>

#include <glib.h>

static void
run_del(OrrCommandContext *context)
{
    int64_t deleted = 0;

    for (size_t i = 1; i < context->arg_count; i++) {
        OrrValue value;

        if (orr_find(context, context->args[i], &value) == ORR_OK) {
            orr_emit_delete(context, value.slot, context->args[i]);
            deleted++;
        } else {
            context->deleted_nothing = true;
        }
    }
    orr_reply_integer(context->reply, deleted);
}

static void
count_keys(OrrCommandContext *context,
           OrrStatus (*find)(OrrCommandContext *context, OrrBytes key, OrrValue *value))
{
    int64_t found = 0;
    OrrValue value;

    for (size_t i = 1; i < context->arg_count; i++) {
        found += find(context, context->args[i], &value) == ORR_OK;
    }
    orr_reply_integer(context->reply, found);
}

static void
run_exists(OrrCommandContext *context)
{
    count_keys(context, orr_glance);
}

static void
run_touch(OrrCommandContext *context)
{
    context->no_touch = false;
    count_keys(context, orr_find);
}

static const char *
type_name(const OrrValue *value)
{
    return value->type == ORR_KEY_STRING ? "string" : "hash";
}

static void
run_type(OrrCommandContext *context)
{
    OrrValue value;

    if (orr_glance(context, context->args[1], &value) == ORR_OK) {
        orr_reply_simple(context->reply, type_name(&value));
    } else {
        orr_reply_simple(context->reply, "none");
    }
}

typedef struct Copy {
    OrrCommandContext *context;
    OrrBytes to;
    uint16_t slot;
    bool fits;
} Copy;

static bool
check_field(const OrrValue *field, void *context)
{
    Copy *copy = context;

    copy->fits = copy->fits &&
                 orr_sizes_fit(copy->context, copy->to, field->key.size, field->value.size);
    return copy->fits;
}

/* Under lww a longer name can take a value over the limit. If so, the client is told. */
static bool
copy_fits(OrrCommandContext *context, OrrBytes from, const OrrValue *value, OrrBytes to)
{
    Copy copy = {.context = context, .to = to, .fits = true};

    if (!context->merges || to.size <= from.size) {
        return true;
    }
    if (value->type == ORR_KEY_STRING) {
        return orr_sizes_fit(context, to, 0, value->value.size);
    }
    (void)orr_keyspace_scan_fields(context->keyspace, value->slot, from, 0, SIZE_MAX,
                                   check_field, &copy);
    return copy.fits;
}

static bool
copy_field(const OrrValue *field, void *context)
{
    Copy *copy = context;

    orr_emit_field(copy->context, copy->slot, copy->to, field->key, field->value,
                   field->expire_ms, field->field_expire_ms);
    return true;
}

/* `value` is what `from` holds; `to` is another key, which is not there. */
static void
copy_value(OrrCommandContext *context, OrrBytes from, const OrrValue *value, OrrBytes to,
           uint16_t slot)
{
    Copy copy = {.context = context, .to = to, .slot = slot};

    if (value->type == ORR_KEY_STRING) {
        orr_emit_string(context, to, value->value, value->expire_ms);
        return;
    }
    /* Under lww, the copy of an expired field would replace a concurrent write. */
    (void)orr_keyspace_scan_fields_at(context->keyspace, value->slot, from, 0, SIZE_MAX,
                                      context->merges ? orr_lookup_ms(context) : ORR_ANY_TIME,
                                      copy_field, &copy);
}

static void
copy_key(OrrCommandContext *context, OrrBytes from, const OrrValue *value, OrrBytes to)
{
    OrrValue old;

    if (orr_find(context, to, &old) == ORR_OK) {
        orr_emit_delete(context, old.slot, to);
    }
    copy_value(context, from, value, to, orr_slot_of_key(to));
}

/* Returns false, with an error for the client, unless this node serves the slot of `key`. */
static bool
may_write_string(OrrCommandContext *context, OrrBytes key)
{
    if (!orr_whole_owns(context, orr_slot_of_key(key))) {
        orr_reply_error(context->reply, ORR_ERROR_CROSSSLOT);
        return false;
    }
    if (orr_whole_must_wait(context, orr_slot_of_key(key), key)) {
        orr_reply_error(context->reply, ORR_ERROR_SLOT_MOVES);
        return false;
    }
    return true;
}

/* A field stays in its slot, whatever the name of its hash. */
static void
copy_parts(OrrCommandContext *context, OrrBytes from, OrrBytes to)
{
    const OrrNode *node = orr_command_node(context);
    OrrValue value;

    for (uint32_t slot = orr_whole_next(node, from, 0); slot < ORR_SLOT_COUNT;
         slot = orr_whole_next(node, from, slot + 1)) {
        if (orr_find_in(context, (uint16_t)slot, from, &value) != ORR_OK) {
            continue;
        }
        if (value.type == ORR_KEY_STRING && slot != orr_slot_of_key(to) &&
            !may_write_string(context, to)) {
            return;
        }
        if (context->merges && !copy_fits(context, from, &value, to)) {
            return;
        }
    }
    orr_whole_delete(context, to);
    for (uint32_t slot = orr_whole_next(node, from, 0); slot < ORR_SLOT_COUNT;
         slot = orr_whole_next(node, from, slot + 1)) {
        if (orr_find_in(context, (uint16_t)slot, from, &value) == ORR_OK) {
            copy_value(context, from, &value, to, value.slot);
        }
    }
    orr_reply_integer(context->reply, 1);
}

/* Its fields live on other nodes, too. To give them another name is two steps on each, and who
 * repeats them after half of them failed would lose fields. */
static bool
is_spread(OrrCommandContext *context, const OrrValue *value, const char *advice)
{
    bool spread = orr_hashes_are_spread(context) && value->type == ORR_KEY_HASH;

    if (spread) {
        orr_reply_error_about(context->reply, ORR_ERROR_SPREAD, orr_bytes_of_string(advice),
                              "");
    }
    return spread;
}

#define ADVICE "COPY it, then DEL the old name"

static void
rename_key(OrrCommandContext *context, bool only_new)
{
    OrrBytes from = context->args[1];
    OrrBytes to = context->args[2];
    OrrValue value;
    OrrValue other;
    bool same = orr_bytes_equal(from, to);

    if (orr_find(context, from, &value) != ORR_OK) {
        value.type = ORR_KEY_HASH; /* that is spread, and somewhere, or nobody would ask here */
        if (!orr_hashes_are_spread(context) || !is_spread(context, &value, ADVICE)) {
            orr_reply_error(context->reply, ORR_ERROR_NO_KEY);
        }
        return;
    }
    if (is_spread(context, &value, ADVICE) || !orr_sizes_fit(context, to, 0, 0)) {
        return;
    }
    if (only_new && orr_find(context, to, &other) == ORR_OK) {
        orr_reply_integer(context->reply, 0);
        return;
    }
    if (!copy_fits(context, from, &value, to)) {
        return;
    }
    if (!same) {
        copy_key(context, from, &value, to);
        orr_emit_delete(context, orr_key_slot(context, from), from);
    }
    if (only_new) {
        orr_reply_integer(context->reply, 1);
    } else {
        orr_reply_ok(context->reply);
    }
}

static void
run_rename(OrrCommandContext *context)
{
    rename_key(context, false);
}

static void
run_renamenx(OrrCommandContext *context)
{
    rename_key(context, true);
}

#define DATABASES 16 /* that Redis knows the numbers of, also where only 0 is there */

/* DB 0 and REPLACE; false: wrong, and the client is told. */
static bool
copy_options(OrrCommandContext *context, bool *replace)
{
    int64_t database = 0;

    *replace = false;
    for (size_t i = 3; i < context->arg_count; i++) {
        if (orr_arg_is(context->args[i], "replace")) {
            *replace = true;
        } else if (orr_arg_is(context->args[i], "db") && i + 1 < context->arg_count) {
            if (!orr_int32_arg(context, ++i, &database)) {
                return false;
            }
            if (database < 0 || database >= DATABASES) {
                orr_reply_error(context->reply, "ERR DB index is out of range");
                return false;
            }
        } else {
            orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
            return false;
        }
    }
    if (database != 0) {
        orr_reply_error(context->reply,
                        "ERR Copying to another database is not allowed in cluster mode");
    }
    return database == 0;
}

static bool
is_string_and_hash(OrrCommandContext *context, OrrBytes key)
{
    const OrrNode *node = orr_command_node(context);
    uint16_t own = orr_slot_of_key(key);
    OrrValue value;

    return orr_keyspace_get(context->keyspace, own, key, orr_lookup_ms(context), &value) ==
               ORR_OK &&
           value.type == ORR_KEY_STRING &&
           (orr_whole_next(node, key, 0) < own ||
            orr_whole_next(node, key, own + 1u) < ORR_SLOT_COUNT);
}

static void
run_copy(OrrCommandContext *context)
{
    OrrBytes from = context->args[1];
    OrrBytes to = context->args[2];
    bool replace;
    OrrValue value;
    OrrValue other;

    if (!copy_options(context, &replace) || !orr_sizes_fit(context, to, 0, 0)) {
        return;
    }
    if (orr_bytes_equal(from, to)) {
        orr_reply_error(context->reply, "ERR source and destination objects are the same");
        return;
    }
    if (orr_hashes_are_spread(context) && is_string_and_hash(context, from)) {
        orr_reply_error(context->reply, ORR_ERROR_STRING_AND_HASH);
        return;
    }
    if (context->part) {
        copy_parts(context, from, to);
        return;
    }

    bool copies = orr_find(context, from, &value) == ORR_OK &&
                  (replace || orr_find(context, to, &other) != ORR_OK);

    if (copies && (is_spread(context, &value, "spread-commands says refuse") ||
                   !copy_fits(context, from, &value, to))) {
        return;
    }
    if (copies) {
        copy_key(context, from, &value, to);
    }
    orr_reply_integer(context->reply, copies);
}

static void
run_flush(OrrCommandContext *context)
{
    static const uint8_t ALL_SLOTS[4] = {0, 0, 0xff, 0x3f};
    OrrRecord record = {.kind = ORR_RECORD_FLUSH, .value = {ALL_SLOTS, sizeof ALL_SLOTS}};

    if (!orr_ends_as_flush(context, 1)) {
        orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
        return;
    }
    context->emit(context, &record);
    orr_reply_ok(context->reply);
}

#define READ ORR_COMMAND_READONLY
#define WRITE ORR_COMMAND_WRITE
#define FAST ORR_COMMAND_FAST
#define ROW(name_, arity_, flags_, first_, last_, since_, run_, summary_)                      \
    {.name = name_,                                                                            \
     .arity = arity_,                                                                          \
     .flags = flags_,                                                                          \
     .first_key = first_,                                                                      \
     .last_key = last_,                                                                        \
     .key_step = (first_) > 0 ? 1 : 0,                                                         \
     .group = ORR_GROUP_GENERIC,                                                               \
     .summary = summary_,                                                                      \
     .since = since_,                                                                          \
     .run = run_}

const OrrCommand orr_commands_key[] = {
    ROW("copy", -3, WRITE | ORR_COMMAND_DENYOOM, 1, 2, "6.2.0", run_copy, "Copies a key."),
    ROW("del", -2, WRITE, 1, -1, "1.0.0", run_del, "Deletes keys."),
    ROW("exists", -2, READ | FAST, 1, -1, "1.0.0", run_exists, "How many of the keys exist."),
    {.name = "flushall",
     .arity = -1,
     .flags = WRITE | ORR_COMMAND_ALL_NODES | ORR_COMMAND_ON_KEYSPACE | ORR_COMMAND_DANGEROUS,
     .group = ORR_GROUP_SERVER,
     .summary = "Deletes every key of this node.",
     .since = "1.0.0",
     .run = run_flush},
    {.name = "flushdb",
     .arity = -1,
     .flags = WRITE | ORR_COMMAND_ALL_NODES | ORR_COMMAND_ON_KEYSPACE | ORR_COMMAND_DANGEROUS,
     .group = ORR_GROUP_SERVER,
     .summary = "Deletes every key of this node.",
     .since = "1.0.0",
     .run = run_flush},
    ROW("rename", 3, WRITE, 1, 2, "1.0.0", run_rename, "Gives a key another name."),
    ROW("renamenx", 3, WRITE | FAST, 1, 2, "1.0.0", run_renamenx,
        "Gives a key another name that is free."),
    ROW("touch", -2, READ | FAST, 1, -1, "3.2.1", run_touch, "Marks keys as read just now."),
    ROW("type", 2, READ | FAST, 1, 1, "1.0.0", run_type, "What a key holds."),
    ROW("unlink", -2, WRITE | FAST, 1, -1, "4.0.0", run_del, "Deletes keys."),
    ORR_COMMANDS_END,
};
