/* command_scan.c - lists of keys: SCAN, KEYS, RANDOMKEY and DBSIZE for this node, CLUSTERSCAN
 * for the cluster. */
#include "node/clients/client.h"
#include "node/commands/command.h"
#include "node/commands/command_cluster.h"
#include "node/commands/slot_cursor.h"

#include <orrery/slots.h>

typedef struct Listing {
    OrrReply *reply;
    OrrScanOptions options;
    size_t count;
    size_t seen; /* also keys that the options leave out */
} Listing;

static bool
list_key(const OrrValue *value, void *context)
{
    Listing *listing = context;
    const char *type = value->type == ORR_KEY_STRING ? "string" : "hash";

    listing->seen++;
    if ((listing->options.type.size > 0 && !orr_arg_is(listing->options.type, type)) ||
        (listing->options.has_pattern &&
         !orr_glob_matches(listing->options.pattern, value->key))) {
        return true;
    }
    orr_reply_bulk(listing->reply, value->key);
    listing->count++;
    return true;
}

static void
run_scan(OrrCommandContext *context)
{
    Listing listing = {.reply = context->reply};
    size_t head = orr_reply_size(context->reply);
    uint64_t cursor;

    if (!orr_cursor_arg(context, 1, &cursor) ||
        !orr_scan_options(context, 2, true, &listing.options)) {
        return;
    }
    cursor = orr_keyspace_scan(context->keyspace, cursor, listing.options.count,
                               orr_lookup_ms(context), list_key, &listing);
    orr_reply_insert_array(context->reply, head, listing.count);
    orr_insert_cursor(context, head, cursor);
}

#define ANY_SLOT UINT32_MAX

/* All keys that match are in one slot if no wildcard comes before the end of the hash tag. */
static uint32_t
slot_of_pattern(const OrrCommandContext *context, const OrrScanOptions *options)
{
    OrrBytes pattern = options->pattern;
    size_t open = SIZE_MAX;
    bool has_no_tag = false;

    if (!options->has_pattern || orr_hashes_are_spread(context)) {
        return ANY_SLOT;
    }
    for (size_t i = 0; i < pattern.size; i++) {
        if (strchr("*?[\\", pattern.data[i]) != NULL) {
            return ANY_SLOT;
        }
        if (pattern.data[i] == '{') {
            open = MIN(open, i);
        } else if (pattern.data[i] == '}' && open < i) {
            has_no_tag |= i == open + 1;
            if (!has_no_tag) {
                break;
            }
        }
    }
    return orr_slot_of_key(pattern);
}

static void
run_keys(OrrCommandContext *context)
{
    Listing listing = {.reply = context->reply,
                       .options = {.pattern = context->args[1], .has_pattern = true}};
    size_t head = orr_reply_size(context->reply);
    uint32_t slot = slot_of_pattern(context, &listing.options);

    if (slot == ANY_SLOT) {
        (void)orr_keyspace_scan(context->keyspace, 0, SIZE_MAX, orr_lookup_ms(context),
                                list_key, &listing);
    } else if (!orr_keyspace_is_hidden(context->keyspace, (uint16_t)slot)) {
        (void)orr_keyspace_scan_slot(context->keyspace, (uint16_t)slot, 0, SIZE_MAX,
                                     orr_lookup_ms(context), list_key, &listing);
    }
    orr_reply_insert_array(context->reply, head, listing.count);
}

/* CLUSTERSCAN cursor [MATCH pattern] [COUNT count] [TYPE type] [SLOT slot] */

#define FINGERPRINT_SIZE 12u /* hexadecimal digits */

/* The keyspace has another order after each start and each full copy. */
static void
make_fingerprint(const OrrNode *node, char *text)
{
    char name[ORR_ID_HEX_SIZE + 64];
    OrrReplicationView data;
    OrrId id;

    orr_replication_view(node->replication, &data);
    orr_id_format(&node->sender.self, text);
    g_snprintf(name, sizeof name, "%s %" G_GUINT64_FORMAT " %" G_GUINT64_FORMAT " %d", text,
               node->boot.count, data.full_syncs_in, data.loading);
    id = orr_id_of_name(orr_bytes_of_string(name));
    orr_id_format(&id, text);
    text[FINGERPRINT_SIZE] = '\0';
}

/* False: the option is wrong, and the client is told. */
static bool
slot_option(OrrCommandContext *context, uint32_t *slot)
{
    uint16_t number;

    *slot = ANY_SLOT;
    for (size_t i = 2; i + 1 < context->arg_count; i += 2) {
        if (!orr_arg_is(context->args[i], "slot")) {
            continue;
        }
        if (*slot != ANY_SLOT) {
            orr_reply_error(context->reply, "ERR SLOT option can only be specified once");
            return false;
        }
        if (!orr_cluster_parse_slot(context, context->args[i + 1], &number)) {
            return false;
        }
        *slot = number;
    }
    return true;
}

/* Scans on through the slots of this shard. Returns true at a slot that it may not serve. */
static bool
scan_slots(OrrCommandContext *context, bool one_slot, OrrSlotCursor *cursor, Listing *listing)
{
    OrrNode *node = orr_command_node(context);
    size_t count = listing->options.count;

    do {
        cursor->position = orr_keyspace_scan_slot(context->keyspace, (uint16_t)cursor->slot,
                                                  cursor->position, count - listing->seen,
                                                  orr_lookup_ms(context), list_key, listing);
        if (cursor->position != 0) {
            return false;
        }
        do {
            cursor->slot = one_slot ? ORR_SLOT_COUNT : cursor->slot + 1;
            if (cursor->slot == ORR_SLOT_COUNT ||
                !orr_node_owns(node, (uint16_t)cursor->slot) ||
                orr_route_may_hold_read(node, (uint16_t)cursor->slot)) {
                return true;
            }
        } while (orr_keyspace_count_slot(context->keyspace, (uint16_t)cursor->slot) == 0);
    } while (listing->seen < count);
    return false;
}

static void
insert_slot_cursor(OrrReply *reply, size_t head, OrrSlotCursor cursor, const char *fingerprint)
{
    char text[ORR_SLOT_CURSOR_SIZE];
    char framed[ORR_SLOT_CURSOR_SIZE + 16];

    orr_slot_cursor_format(cursor, fingerprint, text);
    g_snprintf(framed, sizeof framed, "*2\r\n$%zu\r\n%s\r\n", strlen(text), text);
    orr_reply_insert_raw(reply, head, orr_bytes_of_string(framed));
}

static void
run_clusterscan(OrrCommandContext *context)
{
    Listing listing = {.reply = context->reply};
    size_t head = orr_reply_size(context->reply);
    bool begins = orr_arg_is(context->args[1], "0");
    char fingerprint[ORR_ID_HEX_SIZE + 1];
    OrrSlotCursor cursor = {0, 0};
    bool elsewhere = true;
    uint32_t named;
    uint32_t only;

    if (!orr_scan_options(context, 2, true, &listing.options) ||
        !slot_option(context, &named)) {
        return;
    }
    make_fingerprint(orr_command_node(context), fingerprint);
    if (!begins && !orr_slot_cursor_parse(context->args[1], fingerprint, &cursor)) {
        orr_reply_error(context->reply, "ERR Invalid cursor");
        return;
    }
    if (!begins && named != ANY_SLOT && named != cursor.slot) {
        orr_reply_error(context->reply, "ERR Cursor slot mismatch with SLOT argument");
        return;
    }
    only = slot_of_pattern(context, &listing.options);
    only = only == ANY_SLOT ? named : only;
    if ((named != ANY_SLOT && named != only) || only < cursor.slot) {
        cursor.slot = ORR_SLOT_COUNT;
    } else if (only != ANY_SLOT && only > cursor.slot) {
        cursor = (OrrSlotCursor){only, 0};
    } else if (!begins) {
        elsewhere = scan_slots(context, only != ANY_SLOT, &cursor, &listing);
    }
    orr_reply_insert_array(context->reply, head, listing.count);
    insert_slot_cursor(context->reply, head, cursor, elsewhere ? "0" : fingerprint);
}

/* Any node answers the cursor "0"; others go to the owner of their slot. */
static size_t
cursor_as_key(const OrrBytes *args, size_t arg_count, size_t *words, size_t room)
{
    if (arg_count < 2 || orr_arg_is(args[1], "0")) {
        return 0;
    }
    if (room > 0) {
        words[0] = 1;
    }
    return 1;
}

#define RANDOM_TRIES 100u /* to meet a key that has not expired */

static void
run_randomkey(OrrCommandContext *context)
{
    for (unsigned i = 0; i < RANDOM_TRIES; i++) {
        OrrValue value;

        if (orr_keyspace_random(context->keyspace, context->rng, &value) != ORR_OK) {
            break;
        }
        if (value.expire_ms == ORR_EXPIRE_NEVER || value.expire_ms > orr_lookup_ms(context)) {
            orr_reply_bulk(context->reply, value.key);
            return;
        }
    }
    orr_reply_null(context->reply);
}

static void
run_dbsize(OrrCommandContext *context)
{
    orr_reply_integer(context->reply, (int64_t)orr_keyspace_count(context->keyspace));
}

#define ROW(name_, arity_, flags_, since_, run_, summary_)                                     \
    {.name = name_,                                                                            \
     .arity = arity_,                                                                          \
     .flags = ORR_COMMAND_READONLY | ORR_COMMAND_ALL_NODES | (flags_),                         \
     .group = ORR_GROUP_GENERIC,                                                               \
     .summary = summary_,                                                                      \
     .since = since_,                                                                          \
     .run = run_}

const OrrCommand orr_commands_scan[] = {
    {.name = "clusterscan",
     .arity = -2,
     .flags = ORR_COMMAND_READONLY | ORR_COMMAND_ALL_NODES | ORR_COMMAND_ON_KEYSPACE,
     .first_key = 1,
     .last_key = 1,
     .key_step = 1,
     .keys = cursor_as_key,
     .group = ORR_GROUP_CLUSTER,
     .summary = "Keys of the whole cluster, some at a time.",
     .syntax = "<cursor> [MATCH <pattern>] [COUNT <count>] [TYPE <type>] [SLOT <slot>]",
     .since = "9.1.0",
     .run = run_clusterscan},
    {.name = "dbsize",
     .arity = 1,
     .flags = ORR_COMMAND_READONLY | ORR_COMMAND_ALL_NODES | ORR_COMMAND_FAST |
              ORR_COMMAND_ON_KEYSPACE,
     .group = ORR_GROUP_SERVER,
     .summary = "How many keys this node has.",
     .since = "1.0.0",
     .run = run_dbsize},
    ROW("keys", 2, ORR_COMMAND_DANGEROUS | ORR_COMMAND_LISTS_KEYS, "1.0.0", run_keys,
        "All keys of this node that match a pattern."),
    ROW("randomkey", 1, 0, "1.0.0", run_randomkey, "A key of this node, by chance."),
    ROW("scan", -2, ORR_COMMAND_LISTS_KEYS, "2.8.0", run_scan,
        "Keys of this node, some at a time."),
    ORR_COMMANDS_END,
};
