/* command_lww.c - LWW: conflicts, the other members, read levels and tokens; INFO lww. */
#include "lww/writers.h"
#include "node/commands/command.h"
#include "node/commands/info.h"
#include "node/lww/client_lww.h"
#include "node/lww/inside.h"

#define CONFLICTS_DEFAULT 1000 /* in one reply without COUNT */
#define STAMP_TEXT_SIZE 64u

static const char *const LEVELS[] = {"local", "majority", "all"};

/* NULL: the client is told. */
static OrrLww *
machine_of(OrrCommandContext *context)
{
    OrrLww *machine = orr_node_lww(orr_command_node(context));

    if (machine == NULL) {
        orr_reply_error(context->reply, "ERR this shard does not run replication lww");
    }
    return machine;
}

/* The list outlasts a change to async. NULL: the client is told. */
static OrrConflicts *
conflicts_of(OrrCommandContext *context)
{
    OrrConflicts *list = orr_conflict_log_list(orr_command_node(context));

    if (list == NULL) {
        (void)machine_of(context);
    }
    return list;
}

/* A map in the reply, or a JSON object with the same names. */
typedef struct Entry {
    OrrReply *reply;
    GString *json; /* NULL: a map */
    size_t at;
    size_t count;
} Entry;

static Entry
begin_entry(OrrReply *reply, GString *json)
{
    if (json != NULL) {
        g_string_assign(json, "{");
    }
    return (Entry){reply, json, orr_reply_size(reply), 0};
}

static void
end_entry(Entry *entry)
{
    if (entry->json == NULL) {
        orr_reply_insert_map(entry->reply, entry->at, entry->count);
    } else {
        orr_reply_bulk_string(entry->reply, g_string_append_c(entry->json, '}')->str);
    }
}

static void
put_name(Entry *entry, const char *name)
{
    if (entry->json == NULL) {
        orr_reply_bulk_string(entry->reply, name);
    } else {
        g_string_append_printf(entry->json, "%s\"%s\":", entry->count > 0 ? "," : "", name);
    }
    entry->count++;
}

static void
put_number(Entry *entry, const char *name, int64_t number)
{
    put_name(entry, name);
    if (entry->json == NULL) {
        orr_reply_integer(entry->reply, number);
    } else {
        g_string_append_printf(entry->json, "%" G_GINT64_FORMAT, number);
    }
}

/* Bytes that are no UTF-8 become the characters with the same numbers. */
static void
quote(GString *json, OrrBytes bytes)
{
    bool is_text =
        bytes.size > 0 && g_utf8_validate((const char *)bytes.data, (gssize)bytes.size, NULL);

    g_string_append_c(json, '"');
    for (size_t i = 0; i < bytes.size; i++) {
        uint8_t byte = bytes.data[i];

        if (byte == '"' || byte == '\\') {
            g_string_append_printf(json, "\\%c", byte);
        } else if (byte < ' ' || (byte > '~' && !is_text)) {
            g_string_append_printf(json, "\\u%04x", byte);
        } else {
            g_string_append_c(json, (char)byte);
        }
    }
    g_string_append_c(json, '"');
}

/* `bytes` NULL: null. */
static void
put_bytes(Entry *entry, const char *name, const OrrBytes *bytes)
{
    put_name(entry, name);
    if (entry->json == NULL && bytes == NULL) {
        orr_reply_null(entry->reply);
    } else if (entry->json == NULL) {
        orr_reply_bulk(entry->reply, *bytes);
    } else if (bytes == NULL) {
        g_string_append(entry->json, "null");
    } else {
        quote(entry->json, *bytes);
    }
}

static void
put_text(Entry *entry, const char *name, const char *text)
{
    OrrBytes bytes = orr_bytes_of_string(text);

    put_bytes(entry, name, &bytes);
}

static void
put_id(Entry *entry, const char *name, const OrrId *id)
{
    char text[ORR_ID_HEX_SIZE + 1];

    orr_id_format(id, text);
    put_text(entry, name, text);
}

/* CONFLICTS */

static const char *
reason_name(OrrMergeReason reason)
{
    switch (reason) {
    case ORR_MERGE_LATER:
        return "later-stamp";
    case ORR_MERGE_NODE:
        return "same-time-greater-node";
    case ORR_MERGE_KIND:
        return "same-stamp-value-over-delete";
    case ORR_MERGE_EXPIRY:
        return "same-stamp-later-expiry";
    case ORR_MERGE_CONTENT:
        return "same-stamp-greater-bytes";
    case ORR_MERGE_CLEARED:
        return "later-string-over-field";
    case ORR_MERGE_TYPE:
        return "later-field-over-string";
    case ORR_MERGE_DEADLINE:
        return "later-expiry-over-set";
    case ORR_MERGE_DROPPED:
        return "late-write-over-dropped-delete";
    }
    return "unknown";
}

static void
put_side(Entry *entry, const char *const names[4], const OrrConflictSide *side)
{
    char stamp[STAMP_TEXT_SIZE];

    g_snprintf(stamp, sizeof stamp, "%" G_GINT64_FORMAT "-%u", side->stamp.wall_ms,
               side->stamp.logical);
    put_text(entry, names[0],
             side->kind == ORR_WRITE_DELETE   ? "delete"
             : side->kind == ORR_WRITE_STRING ? "set"
                                              : "hash");
    put_bytes(entry, names[1], side->kind == ORR_WRITE_DELETE ? NULL : &side->value);
    put_text(entry, names[2], stamp);
    put_id(entry, names[3], &side->stamp.node);
}

static void
reply_conflict(OrrReply *reply, GString *json, uint64_t id, const OrrConflict *conflict)
{
    static const char *const WON[] = {"won_write", "won_value", "won_stamp", "won_node"};
    static const char *const LOST[] = {"lost_write", "lost_value", "lost_stamp", "lost_node"};
    Entry entry = begin_entry(reply, json);

    put_number(&entry, "id", (int64_t)id);
    put_bytes(&entry, "key", &conflict->key);
    put_bytes(&entry, "field", conflict->is_field ? &conflict->field : NULL);
    put_side(&entry, WON, &conflict->won);
    put_side(&entry, LOST, &conflict->lost);
    put_text(&entry, "reason", reason_name(conflict->reason));
    put_number(&entry, "certain", conflict->certain);
    end_entry(&entry);
}

typedef struct Query {
    int64_t from;
    int64_t count;
    int64_t since_ms;
    const OrrBytes *pattern; /* NULL: any, as for the node */
    const OrrBytes *node;
    bool json;
} Query;

/* False: the client is told. */
static bool
read_query(OrrCommandContext *context, Query *query)
{
    for (size_t i = 2; i < context->arg_count; i++) {
        OrrBytes word = context->args[i];
        bool has_value = i + 1 < context->arg_count;
        int64_t *number = orr_arg_is(word, "from")    ? &query->from
                          : orr_arg_is(word, "count") ? &query->count
                          : orr_arg_is(word, "since") ? &query->since_ms
                                                      : NULL;

        if (orr_arg_is(word, "json")) {
            query->json = true;
        } else if (has_value && orr_arg_is(word, "match")) {
            query->pattern = &context->args[++i];
        } else if (has_value && orr_arg_is(word, "node")) {
            query->node = &context->args[++i];
        } else if (!has_value || number == NULL) {
            orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
            return false;
        } else if (!orr_parse_integer(context->args[++i], number) || *number < 0) {
            orr_reply_error_about(context->reply, "ERR ", word, " takes a number from 0 on");
            return false;
        }
    }
    return true;
}

static bool
is_by(const OrrConflictSide *side, OrrBytes node)
{
    char id[ORR_ID_HEX_SIZE + 1];

    orr_id_format(&side->stamp.node, id);
    return orr_arg_is(node, id);
}

static bool
matches(const Query *query, const OrrConflict *conflict)
{
    return conflict->won.stamp.wall_ms >= query->since_ms &&
           (query->pattern == NULL || orr_glob_matches(*query->pattern, conflict->key)) &&
           (query->node == NULL || is_by(&conflict->won, *query->node) ||
            is_by(&conflict->lost, *query->node));
}

static void
run_conflicts(OrrCommandContext *context)
{
    const OrrConflicts *list = conflicts_of(context);
    Query query = {.count = CONFLICTS_DEFAULT};
    g_autoptr(GString) json = g_string_new(NULL);
    size_t at = orr_reply_size(context->reply);
    size_t found = 0;

    if (list == NULL || !read_query(context, &query)) {
        return;
    }

    uint64_t total = orr_conflict_log_next_id(orr_command_node(context));
    uint64_t first = total - orr_conflicts_count(list);

    for (uint64_t id = MAX(first, (uint64_t)query.from);
         id < total && found < (uint64_t)query.count; id++) {
        OrrConflict conflict = orr_conflicts_get(list, id - first);

        if (matches(&query, &conflict)) {
            reply_conflict(context->reply, query.json ? json : NULL, id, &conflict);
            found++;
        }
    }
    orr_reply_insert_array(context->reply, at, found);
}

static void
run_reset(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    OrrConflicts *list = conflicts_of(context);

    if (list == NULL) {
        return;
    }
    orr_conflicts_clear(list);
    orr_conflict_log_all(node);
    orr_reply_ok(context->reply);
}

/* PEERS */

static void
run_peers(OrrCommandContext *context)
{
    const OrrNode *node = orr_command_node(context);
    const OrrLww *machine = machine_of(context);
    size_t at = orr_reply_size(context->reply);
    OrrLwwPeerView peer;
    size_t count = 0;

    if (machine == NULL) {
        return;
    }
    for (; orr_lww_peer(machine, count, &peer) == ORR_OK; count++) {
        Entry entry = begin_entry(context->reply, NULL);
        char advice[ORR_TRACE_TEXT_MAX + 1];

        put_id(&entry, "id", &peer.id);
        put_number(&entry, "silent_ms",
                   peer.heard_ns == ORR_NEVER
                       ? -1
                       : (node->now.mono_ns - peer.heard_ns) / ORR_NS_PER_MS);
        put_number(&entry, "writes_behind", (int64_t)(orr_lww_position(machine) - peer.acked));
        put_number(&entry, "unequal_ms", peer.unequal_ns / ORR_NS_PER_MS);
        put_number(&entry, "clock_ahead_ms", peer.clock_ahead_ms);
        put_number(&entry, "stamps_refused", (int64_t)peer.refused);
        put_number(&entry, "away_too_long", peer.away_too_long);
        put_text(&entry, "advice", orr_node_lww_advise(node, &peer, advice) ? advice : "");
        end_entry(&entry);
    }
    orr_reply_insert_array(context->reply, at, count);
}

/* Reading */

static void
run_read(OrrCommandContext *context)
{
    if (context->arg_count == 2) {
        orr_reply_bulk_string(
            context->reply,
            LEVELS[orr_reads_level(orr_command_node(context), context->client)]);
        return;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(LEVELS) && context->arg_count == 3; i++) {
        if (orr_arg_is(context->args[2], LEVELS[i])) {
            orr_reads_set_level(context->client, (OrrReadLevel)i);
            orr_reply_ok(context->reply);
            return;
        }
    }
    orr_reply_error(context->reply, "ERR the read level must be LOCAL, MAJORITY or ALL");
}

static void
run_token(OrrCommandContext *context)
{
    g_autoptr(GString) text = g_string_new(NULL);

    if (machine_of(context) != NULL) {
        orr_reads_token(orr_command_node(context), context->client, text);
        orr_reply_bulk_string(context->reply, text->str);
    }
}

static void
run_after(OrrCommandContext *context)
{
    if (machine_of(context) == NULL) {
        return;
    }
    if (orr_reads_set_token(orr_command_node(context), context->client, context->args[2])) {
        orr_reply_ok(context->reply);
    } else {
        orr_reply_error(context->reply, "ERR invalid token: pass a reply of LWW TOKEN");
    }
}

/* INFO */

static void
add_machine(OrrInfo *info, const OrrLww *machine)
{
    const OrrNode *node = info->node;
    size_t peers = 0;
    size_t behind = 0;
    OrrLwwPeerView peer;
    OrrLwwView view;
    int64_t oldest_ms;

    orr_lww_view(machine, &view);
    oldest_ms =
        view.oldest_delete_ms == 0 ? 0 : node->context.cluster_ms - view.oldest_delete_ms;
    for (; orr_lww_peer(machine, peers, &peer) == ORR_OK; peers++) {
        behind += !peer.has_all;
    }
    orr_info_number(info, "lww_takes_writes",
                    orr_node_may_write(node) && orr_lww_may_write(machine));
    orr_info_number(info, "lww_rebuilding", orr_node_lww_lacks_data(node));
    orr_info_number(info, "lww_peers", peers);
    orr_info_number(info, "lww_peers_behind", behind);
    orr_info_number(info, "lww_unequal_seconds", (uint64_t)(view.unequal_ns / ORR_NS_PER_S));
    g_string_append_printf(info->text, "lww_digest:%016" G_GINT64_MODIFIER "x\r\n",
                           orr_lww_digest(machine));
    orr_info_number(info, "lww_items", view.keys);
    orr_info_number(info, "lww_items_damaged", view.damaged);
    orr_info_number(info, "lww_tombstones", view.deletes);
    orr_info_number(info, "lww_oldest_tombstone_seconds", (uint64_t)MAX(oldest_ms, 0) / 1000);
    orr_info_number(info, "lww_conflicts", orr_conflict_log_next_id(node));
    orr_info_number(info, "lww_conflicts_listed",
                    orr_conflicts_count(orr_lww_conflicts(machine)));
    orr_info_number(info, "lww_stamps_refused", view.refused);
    orr_info_number(info, "lww_restamped", view.restamped);
    orr_info_number(info, "lww_comparisons", view.comparisons);
    orr_info_number(info, "lww_rebuilds", view.rebuilds);
    orr_info_number(info, "lww_keys_behind", view.behind);
    orr_info_number(info, "lww_keys_fetched", view.fetched);
    orr_info_number(info, "lww_compare_bytes", view.compare_bytes);
    orr_info_number(info, "lww_stream_bytes", view.stream_bytes);
    orr_info_number(info, "lww_writers", orr_lww_writer_count(machine));
}

void
orr_info_lww(OrrInfo *info)
{
    const OrrNode *node = info->node;
    const OrrLww *machine = orr_node_lww(node);

    orr_info_number(info, "lww_active", machine != NULL);
    orr_info_number(info, "lww_wanted", orr_node_wants_lww(node));
    if (node->lww.inside != NULL && node->lww.inside->obstacle != NULL) {
        orr_info_text(info, "lww_change_waits_because", node->lww.inside->obstacle);
    }
    if (machine != NULL) {
        add_machine(info, machine);
    }
}

#define SESSION (ORR_COMMAND_FAST | ORR_COMMAND_STALE | ORR_COMMAND_ON_CONNECTION)
#define WATCH (ORR_COMMAND_ADMIN | ORR_COMMAND_STALE)
#define ROW(name_, arity_, flags_, syntax_, run_, summary_)                                    \
    {.name = "lww|" name_,                                                                     \
     .arity = (arity_),                                                                        \
     .flags = (flags_),                                                                        \
     .syntax = (syntax_),                                                                      \
     .group = ORR_GROUP_SERVER,                                                                \
     .summary = (summary_),                                                                    \
     .since = "7.0.0",                                                                         \
     .run = (run_)}

static const OrrCommand SUBCOMMANDS[] = {
    ROW("after", 3, SESSION | ORR_COMMAND_NO_MULTI, "<token>", run_after,
        "Lets later commands wait until this node has the writes of the token."),
    ROW("conflicts", -2, WATCH,
        "[FROM <id>] [COUNT <count>] [MATCH <pattern>] [NODE <node-id>] [SINCE <ms>] [JSON]",
        run_conflicts, "Lists writes that did not know of each other, and the winners."),
    ROW("peers", 2, WATCH, NULL, run_peers,
        "Shows how far the other members of the shard are."),
    ROW("read", -2, SESSION | ORR_COMMAND_NO_MULTI, "[LOCAL|MAJORITY|ALL]", run_read,
        "Sets or shows the read level of this connection."),
    ROW("reset", 2, WATCH, NULL, run_reset, "Empties the list of conflicts."),
    ROW("token", 2, SESSION, NULL, run_token,
        "Returns a token for all that this connection has written and read."),
    ORR_COMMAND_HELP_ROW("lww", ORR_COMMAND_LOADING | ORR_COMMAND_STALE),
    ORR_COMMANDS_END,
};

const OrrCommand orr_commands_lww[] = {
    {.name = "lww",
     .arity = -2,
     .group = ORR_GROUP_SERVER,
     .summary = "Last write wins: conflicts, read levels and tokens.",
     .since = "7.0.0",
     .subcommands = SUBCOMMANDS},
    ORR_COMMANDS_END,
};
