/* command_process.c - what concerns the process and its files: SAVE, SHUTDOWN; and what
 * a node of a cluster refuses: SWAPDB, MOVE. */
#include "node/clients/client.h"
#include "node/commands/command.h"

/* Saving: the log is on disk anyway; a snapshot makes it short. */

static void
refuse_save(OrrCommandContext *context)
{
    orr_reply_error(context->reply, orr_command_node(context)->data.disk_failed
                                        ? ORR_ERROR_DISK_FAILED
                                        : "ERR Background save already in progress");
}

static void
run_save(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);

    if (!orr_node_save(node, node->out)) {
        refuse_save(context);
        return;
    }
    orr_client_wait(node, orr_command_client(context), ORR_CLIENT_WAITS_FOR_SAVE, ORR_NEVER);
}

static void
run_bgsave(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    bool schedule = context->arg_count == 2 && orr_arg_is(context->args[1], "schedule");

    if (context->arg_count > 2 || (context->arg_count == 2 && !schedule)) {
        orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
    } else if (orr_node_save(node, node->out)) {
        orr_reply_simple(context->reply, "Background saving started");
    } else if (schedule) {
        orr_reply_simple(context->reply, "Background saving scheduled");
    } else {
        refuse_save(context);
    }
}

static void
run_bgrewriteaof(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);

    if (orr_node_save(node, node->out)) {
        orr_reply_simple(context->reply, "Background append only file rewriting started");
    } else {
        orr_reply_error(context->reply,
                        "ERR Background append only file rewriting already in progress");
    }
}

static void
run_lastsave(OrrCommandContext *context)
{
    orr_reply_integer(context->reply, orr_command_node(context)->data.save.last_s);
}

/* SHUTDOWN [NOSAVE|SAVE] [NOW] [FORCE] [ABORT] */

static bool
shutdown_options(OrrCommandContext *context, uint64_t *how, bool *safe)
{
    bool abort = false;

    *how = 0;
    for (size_t i = 1; i < context->arg_count; i++) {
        OrrBytes word = context->args[i];

        if (orr_arg_is(word, "save")) {
            *how |= ORR_SHUTDOWN_SAVE;
        } else if (orr_arg_is(word, "nosave")) {
            *how |= ORR_SHUTDOWN_NOSAVE;
        } else if (orr_arg_is(word, "force")) {
            *how |= ORR_SHUTDOWN_FORCE;
        } else if (orr_arg_is(word, "abort")) {
            abort = true;
        } else if (orr_arg_is(word, "safe")) {
            *safe = true;
        } else if (!orr_arg_is(word, "now") && !orr_arg_is(word, "failover")) {
            orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
            return false;
        }
    }
    if ((abort && context->arg_count > 2) ||
        (*how & (ORR_SHUTDOWN_SAVE | ORR_SHUTDOWN_NOSAVE)) ==
            (ORR_SHUTDOWN_SAVE | ORR_SHUTDOWN_NOSAVE)) {
        orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
        return false;
    }
    if (abort) {
        orr_reply_error(context->reply, "ERR No shutdown in progress.");
    }
    return !abort;
}

static void
run_shutdown(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    uint64_t how;
    bool safe = false;

    if (!shutdown_options(context, &how, &safe)) {
        return;
    }
    if (safe && (how & ORR_SHUTDOWN_FORCE) == 0 && orr_node_is_primary(node) &&
        orr_node_self(node)->shard->slot_count > 0) {
        orr_node_trace(node, ORR_TRACE_ADMIN, NULL,
                       "SHUTDOWN SAFE is refused: this primary has slots", node->out);
        orr_reply_error(context->reply, "ERR Errors trying to SHUTDOWN. Check logs.");
        return;
    }
    if (node->data.disk_failed && (how & (ORR_SHUTDOWN_FORCE | ORR_SHUTDOWN_NOSAVE)) == 0) {
        orr_reply_error(context->reply, "ERR Errors trying to SHUTDOWN. Check logs.");
        return;
    }
    orr_node_flush_data(node, node->out);
    orr_effects_host(node->out, ORR_HOST_SHUTDOWN, how);
    orr_command_client(context)->closing = true; /* without an answer: it is gone */
}

static void
run_swapdb(OrrCommandContext *context)
{
    orr_reply_error(context->reply, "ERR SWAPDB is not allowed in cluster mode");
}

static void
run_move(OrrCommandContext *context)
{
    orr_reply_error(context->reply, "ERR MOVE is not allowed in cluster mode");
}

static void
run_lolwut(OrrCommandContext *context)
{
    int64_t version;

    if (context->arg_count > 2 && orr_arg_is(context->args[1], "version") &&
        !orr_integer_arg(context, 2, &version)) {
        return;
    }
    orr_reply_verbatim(context->reply, "txt",
                       orr_bytes_of_string("      . - ~ - .\n"
                                           "   .'     o     '.\n"
                                           "  :   . - - - .   o\n"
                                           "  : :    (*)    : :\n"
                                           "  :   ' - o - '   :\n"
                                           "   '.           .'\n"
                                           "      ' - ~ - '   Orrery\n"));
}

#define ADMIN (ORR_COMMAND_ADMIN | ORR_COMMAND_NOSCRIPT)
#define ROW(name_, arity_, flags_, since_, run_, summary_)                                     \
    {.name = name_,                                                                            \
     .arity = arity_,                                                                          \
     .flags = flags_,                                                                          \
     .group = ORR_GROUP_SERVER,                                                                \
     .summary = summary_,                                                                      \
     .since = since_,                                                                          \
     .run = run_}

const OrrCommand orr_commands_process[] = {
    ROW("bgrewriteaof", 1, ADMIN | ORR_COMMAND_NO_ASYNC_LOADING, "1.0.0", run_bgrewriteaof,
        "Begins a snapshot, which makes the log short."),
    ROW("bgsave", -1, ADMIN | ORR_COMMAND_NO_ASYNC_LOADING, "1.0.0", run_bgsave,
        "Begins a snapshot."),
    ROW("lastsave", 1,
        ORR_COMMAND_LOADING | ORR_COMMAND_STALE | ORR_COMMAND_FAST | ORR_COMMAND_LIKE_ADMIN,
        "1.0.0", run_lastsave, "When the last snapshot was finished."),
    ROW("lolwut", -1, ORR_COMMAND_READONLY | ORR_COMMAND_FAST, "5.0.0", run_lolwut,
        "A small orrery."),
    {.name = "move",
     .arity = 3,
     .flags = ORR_COMMAND_WRITE | ORR_COMMAND_FAST,
     .first_key = 1,
     .last_key = 1,
     .key_step = 1,
     .group = ORR_GROUP_GENERIC,
     .summary = "Refused: there is one database.",
     .since = "1.0.0",
     .run = run_move},
    ROW("save", 1, ADMIN | ORR_COMMAND_NO_ASYNC_LOADING | ORR_COMMAND_NO_MULTI, "1.0.0",
        run_save, "Writes a snapshot, and waits for it."),
    ROW("shutdown", -1,
        ADMIN | ORR_COMMAND_LOADING | ORR_COMMAND_STALE | ORR_COMMAND_NO_MULTI |
            ORR_COMMAND_ALLOW_BUSY,
        "1.0.0", run_shutdown, "Leaves, once everything is on disk."),
    ROW("swapdb", 3,
        ORR_COMMAND_WRITE | ORR_COMMAND_FAST | ORR_COMMAND_ON_KEYSPACE | ORR_COMMAND_DANGEROUS,
        "4.0.0", run_swapdb, "Refused: there is one database."),
    ORR_COMMANDS_END,
};
