/* command_client.c - CLIENT: who is connected, and what may be done about it. */
#include "node/clients/quiesce.h"
#include "node/clients/session.h"
#include "node/clients/transaction.h"
#include "node/commands/command.h"
#include "node/commands/command_tracking.h"

#include "node/clients/client_filter.h"
#include "node/clients/client_line.h"

static void
run_id(OrrCommandContext *context)
{
    orr_reply_integer(context->reply, (int64_t)orr_command_client(context)->id);
}

static void
run_getname(OrrCommandContext *context)
{
    const OrrClient *client = orr_command_client(context);

    if (client->name == NULL) {
        orr_reply_null(context->reply);
    } else {
        orr_reply_bulk_string(context->reply, client->name);
    }
}

static void
run_setname(OrrCommandContext *context)
{
    if (orr_session_set_name(context, context->args[2])) {
        orr_reply_ok(context->reply);
    }
}

/* What library speaks: from Redis 7.2; clients of today send it. */
static void
run_setinfo(OrrCommandContext *context)
{
    OrrClient *client = orr_command_client(context);
    OrrBytes what = context->args[2];
    OrrBytes value = context->args[3];
    bool is_name = orr_arg_is(what, "lib-name");
    char **place = is_name ? &client->library_name : &client->library_version;

    if (!is_name && !orr_arg_is(what, "lib-ver")) {
        orr_reply_error_about(context->reply, "ERR Unrecognized option '", what, "'");
        return;
    }
    if (!orr_session_is_printable(value)) {
        orr_reply_error(context->reply,
                        is_name ? "ERR lib-name cannot contain spaces, newlines or special "
                                  "characters."
                                : "ERR lib-ver cannot contain spaces, newlines or special "
                                  "characters.");
        return;
    }
    g_free(*place);
    *place = value.size == 0 ? NULL : g_strndup((const char *)value.data, value.size);
    orr_reply_ok(context->reply);
}

static void
run_info(OrrCommandContext *context)
{
    g_autoptr(GString) text = g_string_new(NULL);

    orr_client_line(orr_command_node(context), orr_command_client(context), text);
    orr_reply_verbatim(context->reply, "txt", orr_bytes(text->str, text->len));
}

static void
run_list(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    g_autoptr(GPtrArray) clients = orr_clients_sorted(node);
    g_autoptr(GString) text = g_string_new(NULL);
    OrrClientFilter filter;

    if (orr_client_filter_parse(context, 2, false, &filter)) {
        for (guint i = 0; i < clients->len; i++) {
            const OrrClient *client = g_ptr_array_index(clients, i);

            if (orr_client_filter_passes(&filter, node, client, orr_command_client(context))) {
                orr_client_line(node, client, text);
            }
        }
        orr_reply_verbatim(context->reply, "txt", orr_bytes(text->str, text->len));
    }
    orr_client_filter_clear(&filter);
}

/* KILL ip:port, or KILL with filters */

static int64_t
kill_all(OrrCommandContext *context, const OrrClientFilter *filter)
{
    OrrNode *node = orr_command_node(context);
    const OrrClient *me = orr_command_client(context);
    g_autoptr(GPtrArray) clients = orr_clients_sorted(node);
    int64_t killed = 0;

    for (guint i = 0; i < clients->len; i++) {
        OrrClient *client = g_ptr_array_index(clients, i);

        if (!client->closing && orr_client_filter_passes(filter, node, client, me)) {
            orr_client_kill(node, client, node->out);
            killed++;
        }
    }
    return killed;
}

static void
run_kill(OrrCommandContext *context)
{
    OrrClientFilter filter = {.skips_me = false};

    if (context->arg_count == 3) { /* the old way: an address alone, also one's own */
        filter.is[ORR_TRAIT_ADDRESS] = context->args[2];
        if (context->args[2].size > 0 && kill_all(context, &filter) > 0) {
            orr_reply_ok(context->reply);
        } else {
            orr_reply_error(context->reply, "ERR No such client");
        }
        return;
    }
    if (orr_client_filter_parse(context, 2, true, &filter)) {
        orr_reply_integer(context->reply, kill_all(context, &filter));
    }
    orr_client_filter_clear(&filter);
}

/* Waiting */

static void
run_pause(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    bool writes_only = context->arg_count == 4 && orr_arg_is(context->args[3], "write");
    int64_t timeout_ms;

    if (context->arg_count > 4) {
        orr_command_reply_subcommand_syntax(context);
        return;
    }
    if (context->arg_count == 4 && !writes_only && !orr_arg_is(context->args[3], "all")) {
        orr_reply_error(context->reply, "ERR CLIENT PAUSE mode must be WRITE or ALL");
        return;
    }
    if (!orr_parse_integer(context->args[2], &timeout_ms) ||
        timeout_ms > ORR_NEVER / 4 / ORR_NS_PER_MS) {
        orr_reply_error(context->reply, "ERR timeout is not an integer or out of range");
        return;
    }
    if (timeout_ms < 0) {
        orr_reply_error(context->reply, "ERR timeout is negative");
        return;
    }
    orr_node_pause_clients(node, node->now.mono_ns + timeout_ms * ORR_NS_PER_MS, writes_only);
    orr_reply_ok(context->reply);
}

static void
run_unpause(OrrCommandContext *context)
{
    orr_quiesce_end_operator_pauses(orr_command_node(context));
    orr_reply_ok(context->reply);
}

/* The other client goes on with the next step: this one's commands run now. */
static void
run_unblock(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    bool error = context->arg_count == 4 && orr_arg_is(context->args[3], "error");
    OrrClient *client;
    int64_t id;

    if (context->arg_count > 4) {
        orr_command_reply_subcommand_syntax(context);
        return;
    }
    if (context->arg_count == 4 && !error && !orr_arg_is(context->args[3], "timeout")) {
        orr_reply_error(context->reply, "ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
        return;
    }
    if (!orr_integer_arg(context, 2, &id)) {
        return;
    }
    client = orr_client_find(node, (uint64_t)id);
    if (client == NULL || client->waiting != ORR_CLIENT_WAITS_FOR_REPLICAS) {
        orr_reply_integer(context->reply, 0);
        return;
    }
    client->wait_until = 0;
    client->wait_refused = error;
    orr_reply_integer(context->reply, 1);
}

/* How replies come */

static void
run_reply(OrrCommandContext *context)
{
    OrrClient *client = orr_command_client(context);

    if (orr_arg_is(context->args[2], "on")) {
        client->reply_mode = ORR_REPLY_ON;
        orr_reply_ok(context->reply);
    } else if (orr_arg_is(context->args[2], "off")) {
        client->reply_mode = ORR_REPLY_OFF;
    } else if (orr_arg_is(context->args[2], "skip")) {
        if (client->reply_mode == ORR_REPLY_ON) {
            client->reply_mode = ORR_REPLY_SKIP_NEXT;
        }
    } else {
        orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
    }
}

static void
switch_mode(OrrCommandContext *context, bool *mode)
{
    bool on = orr_arg_is(context->args[2], "on");

    if (!on && !orr_arg_is(context->args[2], "off")) {
        orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
        return;
    }
    *mode = on;
    orr_reply_ok(context->reply);
}

static void
run_no_evict(OrrCommandContext *context)
{
    switch_mode(context, &orr_command_client(context)->no_evict);
}

static void
run_no_touch(OrrCommandContext *context)
{
    switch_mode(context, &orr_command_client(context)->no_touch);
}

static void
run_import_source(OrrCommandContext *context)
{
    if (!context->importing && !orr_arg_is(context->args[2], "off")) {
        orr_reply_error(context->reply, "ERR Server is not in import mode");
        return;
    }
    switch_mode(context, &orr_command_client(context)->import_source);
}

static void
run_warming(OrrCommandContext *context)
{
    int64_t bytes = 0;

    if (!orr_parse_integer(context->args[2], &bytes) || bytes < 0) {
        orr_reply_error(context->reply, "ERR CLIENT WARMING wants a number of bytes, or 0");
    } else if (bytes > 0 && orr_hashes_are_spread(context)) {
        orr_reply_error(context->reply,
                        "ERR CLIENT WARMING does not work with hash-slot-by: field");
    } else {
        orr_command_client(context)->warming_bytes = (uint64_t)bytes;
        orr_reply_ok(context->reply);
    }
}

/* A cluster redirects every client, so the capability only shows in CLIENT LIST. */
static void
run_capa(OrrCommandContext *context)
{
    for (size_t i = 2; i < context->arg_count; i++) {
        orr_command_client(context)->takes_redirects |=
            orr_arg_is(context->args[i], "redirect");
    }
    orr_reply_ok(context->reply);
}

#define OWN                                                                                    \
    (ORR_COMMAND_NOSCRIPT | ORR_COMMAND_LOADING | ORR_COMMAND_STALE | ORR_COMMAND_ON_CONNECTION)
#define ADMIN (OWN | ORR_COMMAND_ADMIN)
#define ROW(name_, arity_, flags_, syntax_, since_, run_, summary_)                            \
    {.name = "client|" name_,                                                                  \
     .arity = arity_,                                                                          \
     .flags = flags_,                                                                          \
     .syntax = syntax_,                                                                        \
     .group = ORR_GROUP_CONNECTION,                                                            \
     .summary = summary_,                                                                      \
     .since = since_,                                                                          \
     .run = run_}

#define FILTERS                                                                                \
    "[TYPE <type>] [ID <id> ...] [USER <user>] [ADDR <ip:port>] [LADDR <ip:port>] [IP <ip>] "  \
    "[SKIPME (YES|NO)] [MAXAGE <seconds>] [IDLE <seconds>] [NAME <name>] [FLAGS <flags>] "     \
    "[LIB-NAME <name>] [LIB-VER <version>] [DB <db>] [CAPA <capa>] [NOT-TYPE <type>] "         \
    "[NOT-ID <id> ...] [NOT-USER <user>] [NOT-ADDR <ip:port>] [NOT-LADDR <ip:port>] "          \
    "[NOT-IP <ip>] [NOT-NAME <name>] [NOT-FLAGS <flags>] [NOT-LIB-NAME <name>] "               \
    "[NOT-LIB-VER <version>] [NOT-DB <db>] [NOT-CAPA <capa>]"

static const OrrCommand SUBCOMMANDS[] = {
    ROW("caching", 3, OWN, "(YES|NO)", "6.0.0", orr_run_client_caching,
        "Whether what the next command reads is cached."),
    ROW("capa", -3, OWN, "<capability> [<capability> ...]", "8.0.0", run_capa,
        "Declares capabilities of this client."),
    ROW("getname", 2, OWN, NULL, "2.6.9", run_getname, "The name of this connection."),
    ROW("getredir", 2, OWN, NULL, "6.0.0", orr_run_client_getredir,
        "Which connection hears what tracking has to say."),
    ROW("id", 2, OWN, NULL, "5.0.0", run_id, "The number of this connection."),
    ROW("import-source", 3, OWN, "(ON|OFF)", "8.1.0", run_import_source,
        "Lets this connection see expired keys while import-mode is on."),
    ROW("info", 2, OWN, NULL, "6.2.0", run_info, "This connection, as a line of LIST."),
    ROW("kill", -3, ADMIN, "<ip:port>|(" FILTERS ")", "2.4.0", run_kill,
        "Closes the connections that pass all filters."),
    ROW("list", -2, ADMIN, FILTERS, "2.4.0", run_list,
        "The connections that pass all filters, one a line."),
    ROW("no-evict", 3, ADMIN, "(ON|OFF)", "7.0.0", run_no_evict,
        "Whether this connection may be closed for want of memory."),
    ROW("no-touch", 3, OWN, "(ON|OFF)", "7.2.0", run_no_touch,
        "Keeps reads of this connection from counting as use of a key."),
    ROW("pause", -3, ADMIN, "<timeout> [WRITE|ALL]", "3.0.0", run_pause,
        "Holds commands of all clients back for so many milliseconds."),
    ROW("reply", 3, OWN | ORR_COMMAND_ALONE, "(ON|OFF|SKIP)", "3.2.0", run_reply,
        "Whether answers are wanted."),
    ROW("setinfo", 4, OWN, "(LIB-NAME|LIB-VER) <value>", "7.2.0", run_setinfo,
        "Which library speaks."),
    ROW("setname", 3, OWN, "<name>", "2.6.9", run_setname, "Names this connection."),
    ROW("tracking", -3, OWN,
        "(ON|OFF) [REDIRECT <id>] [BCAST] [PREFIX <prefix> [...]] [OPTIN] [OPTOUT] [NOLOOP]",
        "6.0.0", orr_run_client_tracking,
        "Says when keys change that this connection has read."),
    ROW("trackinginfo", 2, OWN, NULL, "6.2.0", orr_run_client_trackinginfo,
        "How this connection tracks."),
    ROW("unblock", -3, ADMIN, "<clientid> [TIMEOUT|ERROR]", "5.0.0", run_unblock,
        "Ends the waiting of another connection."),
    ROW("unpause", 2, ADMIN, NULL, "6.2.0", run_unpause, "Ends PAUSE."),
    ROW("warming", 3, OWN, "<bytes>", "7.0.0", run_warming,
        "Refuses writes of this connection under lww, or with less free memory."),
    ORR_COMMAND_HELP_ROW("client", ORR_COMMAND_LOADING | ORR_COMMAND_STALE),
    ORR_COMMANDS_END,
};

const OrrCommand orr_commands_client[] = {
    {.name = "client",
     .arity = -2,
     .group = ORR_GROUP_CONNECTION,
     .summary = "Who is connected, and what may be done about it.",
     .since = "2.4.0",
     .subcommands = SUBCOMMANDS},
    ORR_COMMANDS_END,
};
