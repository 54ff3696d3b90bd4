/* command_object.c - OBJECT: how a key is kept. */
#include "node/commands/command.h"

#include <glib.h>

#define PACKED_FIELDS_MAX 128u /* hash-max-listpack-entries of Redis */
#define PACKED_SIZE_MAX 64u    /* and hash-max-listpack-value */

static bool
find_large(const OrrValue *field, void *context)
{
    bool *small = context;

    *small = field->key.size <= PACKED_SIZE_MAX && field->value.size <= PACKED_SIZE_MAX;
    return *small;
}

static bool
is_small(const OrrCommandContext *context, const OrrValue *hash)
{
    bool small = hash->field_count <= PACKED_FIELDS_MAX;

    if (small) {
        (void)orr_keyspace_scan_fields(context->keyspace, hash->slot, hash->key, 0, SIZE_MAX,
                                       find_large, &small);
    }
    return small;
}

static const char *
encoding_of(const OrrCommandContext *context, const OrrValue *value)
{
    int64_t number;

    if (value->type == ORR_KEY_HASH) {
        return is_small(context, value) ? "listpack" : "hashtable";
    }
    if (orr_parse_integer(value->value, &number)) {
        return "int";
    }
    return value->value.size <= 44 ? "embstr" : "raw";
}

/* The key of word 2 without marking it as read. */
static bool
peek(OrrCommandContext *context, OrrValue *value)
{
    if (orr_keyspace_get(context->keyspace, orr_key_slot(context, context->args[2]),
                         context->args[2], orr_lookup_ms(context), value) == ORR_OK) {
        return true;
    }
    orr_reply_null(context->reply);
    return false;
}

static void
run_encoding(OrrCommandContext *context)
{
    OrrValue value;

    if (peek(context, &value)) {
        orr_reply_bulk_string(context->reply, encoding_of(context, &value));
    }
}

#define SHARED_INTEGERS 10000 /* from 0 on: Redis has one object of each for all keys */

static void
run_refcount(OrrCommandContext *context)
{
    OrrValue value;
    int64_t number;

    if (peek(context, &value)) {
        bool shared = value.type == ORR_KEY_STRING && orr_parse_integer(value.value, &number) &&
                      number >= 0 && number < SHARED_INTEGERS;

        orr_reply_integer(context->reply, shared ? INT32_MAX : 1);
    }
}

static void
run_idletime(OrrCommandContext *context)
{
    OrrValue value;

    if (peek(context, &value)) {
        orr_reply_integer(context->reply,
                          orr_keyspace_idle_ms(context->keyspace, &value) / 1000);
    }
}

static void
run_freq(OrrCommandContext *context)
{
    OrrValue value;

    if (!peek(context, &value)) {
        return;
    }
    if (orr_keyspace_access(context->keyspace) != ORR_ACCESS_FREQUENCY) {
        orr_reply_error(context->reply,
                        "ERR An LFU maxmemory policy is not selected, access frequency not "
                        "tracked. Please note that when switching between policies at "
                        "runtime LRU and LFU data will take some time to adjust.");
        return;
    }
    orr_reply_integer(context->reply, orr_keyspace_frequency(context->keyspace, &value));
}

#define ROW(name_, run_, summary_)                                                             \
    {.name = "object|" name_,                                                                  \
     .arity = 3,                                                                               \
     .flags = ORR_COMMAND_READONLY | ORR_COMMAND_ON_KEYSPACE,                                  \
     .first_key = 2,                                                                           \
     .last_key = 2,                                                                            \
     .key_step = 1,                                                                            \
     .syntax = "<key>",                                                                        \
     .group = ORR_GROUP_GENERIC,                                                               \
     .summary = summary_,                                                                      \
     .since = "2.2.3",                                                                         \
     .run = run_}

static const OrrCommand SUBCOMMANDS[] = {
    ROW("encoding", run_encoding,
        "The name of a representation that Redis would choose for such a value."),
    ROW("freq", run_freq, "How often the key was used; only with an LFU policy."),
    ROW("idletime", run_idletime, "Seconds since the key was last read or written."),
    ROW("refcount", run_refcount, "1, or a great number for small integers."),
    ORR_COMMAND_HELP_ROW("object",
                         ORR_COMMAND_LOADING | ORR_COMMAND_STALE | ORR_COMMAND_ON_KEYSPACE),
    ORR_COMMANDS_END,
};

const OrrCommand orr_commands_object[] = {
    {.name = "object",
     .arity = -2,
     .group = ORR_GROUP_GENERIC,
     .summary = "How a key is kept.",
     .since = "2.2.3",
     .subcommands = SUBCOMMANDS},
    ORR_COMMANDS_END,
};
