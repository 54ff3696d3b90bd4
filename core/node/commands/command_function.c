/* command_function.c - FUNCTION, SCRIPT, MODULE: code that others let a server run. There is
 * none here, and whoever looks is told so: clients when they connect, and tools that copy
 * functions from node to node, or check that a new node has none. */
#include "data/rdb.h"
#include "node/commands/command.h"

static void
run_list(OrrCommandContext *context)
{
    bool named = false;
    bool with_code = false;

    for (size_t i = 2; i < context->arg_count; i++) {
        if (!named && orr_arg_is(context->args[i], "libraryname")) {
            named = true;
            if (++i == context->arg_count) {
                orr_reply_error(context->reply, "ERR library name argument was not given");
                return;
            }
        } else if (!with_code && orr_arg_is(context->args[i], "withcode")) {
            with_code = true;
        } else {
            orr_reply_error_about(context->reply, "ERR Unknown argument ", context->args[i],
                                  "");
            return;
        }
    }
    orr_reply_array(context->reply, 0);
}

static void
run_dump(OrrCommandContext *context)
{
    g_autoptr(GByteArray) nothing = g_byte_array_new();

    orr_rdb_end(nothing, 0);
    orr_reply_bulk(context->reply, orr_bytes(nothing->data, nothing->len));
}

#define EMPTY_DUMP_SIZE 10u /* version and checksum */

static void
run_restore(OrrCommandContext *context)
{
    OrrBytes payload = context->args[2];

    if (payload.size == 0 ||
        (payload.size == EMPTY_DUMP_SIZE && orr_rdb_verify(payload) == ORR_OK)) {
        orr_reply_ok(context->reply);
    } else {
        orr_reply_error(context->reply, "ERR this node runs no functions");
    }
}

static void
flush(OrrCommandContext *context, const char *error)
{
    if (context->arg_count == 2 ||
        (context->arg_count == 3 &&
         (orr_arg_is(context->args[2], "sync") || orr_arg_is(context->args[2], "async")))) {
        orr_reply_ok(context->reply);
    } else {
        orr_reply_error(context->reply, error);
    }
}

static void
run_flush(OrrCommandContext *context)
{
    if (context->arg_count > 3) {
        orr_command_reply_subcommand_syntax(context);
    } else {
        flush(context, "ERR FUNCTION FLUSH only supports SYNC|ASYNC option");
    }
}

static void
run_refuse(OrrCommandContext *context)
{
    orr_reply_error(context->reply, "ERR this node runs no functions");
}

static void
run_delete(OrrCommandContext *context)
{
    orr_reply_error(context->reply, "ERR Library not found");
}

static void
run_kill(OrrCommandContext *context)
{
    orr_reply_error(context->reply, "NOTBUSY No scripts in execution right now.");
}

static void
run_stats(OrrCommandContext *context)
{
    orr_reply_map(context->reply, 2);
    orr_reply_bulk_string(context->reply, "running_script");
    orr_reply_null(context->reply);
    orr_reply_bulk_string(context->reply, "engines");
    orr_reply_map(context->reply, 1);
    orr_reply_bulk_string(context->reply, "LUA");
    orr_reply_map(context->reply, 2);
    orr_reply_bulk_string(context->reply, "libraries_count");
    orr_reply_integer(context->reply, 0);
    orr_reply_bulk_string(context->reply, "functions_count");
    orr_reply_integer(context->reply, 0);
}

static void
run_script_flush(OrrCommandContext *context)
{
    flush(context, "ERR SCRIPT FLUSH only support SYNC|ASYNC option");
}

static void
run_script_exists(OrrCommandContext *context)
{
    orr_reply_array(context->reply, context->arg_count - 2);
    for (size_t i = 2; i < context->arg_count; i++) {
        orr_reply_integer(context->reply, 0);
    }
}

static void
refuse_script(OrrCommandContext *context)
{
    orr_reply_error(context->reply, "ERR this node runs no scripts");
}

static void
run_module_list(OrrCommandContext *context)
{
    orr_reply_array(context->reply, 0);
}

static void
refuse_module(OrrCommandContext *context)
{
    orr_reply_error(context->reply, "ERR this node loads no modules");
}

#define ROW_OF(name_, since_, arity_, flags_, syntax_, run_, summary_)                         \
    {.name = name_,                                                                            \
     .arity = arity_,                                                                          \
     .flags = ORR_COMMAND_NOSCRIPT | (flags_),                                                 \
     .syntax = syntax_,                                                                        \
     .group = ORR_GROUP_SERVER,                                                                \
     .summary = summary_,                                                                      \
     .since = since_,                                                                          \
     .run = run_}
#define ROW(name_, arity_, flags_, syntax_, run_, summary_)                                    \
    ROW_OF("function|" name_, "7.0.0", arity_, flags_, syntax_, run_, summary_)

static const OrrCommand SCRIPT[] = {
    ROW_OF("script|debug", "3.2.0", 3, 0, "(YES|SYNC|NO)", refuse_script, "Refused."),
    ROW_OF("script|exists", "2.6.0", -3, 0, "<sha1> [<sha1> ...]", run_script_exists,
           "Which of these are there: none."),
    ROW_OF("script|flush", "2.6.0", -2, 0, "[ASYNC|SYNC]", run_script_flush,
           "Deletes all: none."),
    ROW_OF("script|kill", "2.6.0", 2, 0, NULL, run_kill, "Nothing runs."),
    ROW_OF("script|load", "2.6.0", 3, 0, "<script>", refuse_script, "Refused."),
    ORR_COMMAND_HELP_ROW("script", ORR_COMMAND_LOADING | ORR_COMMAND_STALE),
    ORR_COMMANDS_END,
};

static const OrrCommand MODULE[] = {
    ROW_OF("module|list", "4.0.0", 2, ORR_COMMAND_ADMIN, NULL, run_module_list,
           "There are none."),
    ROW_OF("module|load", "4.0.0", -3, ORR_COMMAND_ADMIN, "<path> [<arg> ...]", refuse_module,
           "Refused."),
    ROW_OF("module|unload", "4.0.0", 3, ORR_COMMAND_ADMIN, "<name>", refuse_module, "Refused."),
    ORR_COMMAND_HELP_ROW("module", ORR_COMMAND_LOADING | ORR_COMMAND_STALE),
    ORR_COMMANDS_END,
};

static const OrrCommand SUBCOMMANDS[] = {
    ROW("delete", 3, ORR_COMMAND_WRITE, "<library-name>", run_delete, "There are none."),
    ROW("dump", 2, 0, NULL, run_dump, "All functions: nothing."),
    ROW("flush", -2, ORR_COMMAND_WRITE, "[ASYNC|SYNC]", run_flush, "Deletes all: none."),
    ROW("kill", 2, 0, NULL, run_kill, "Nothing runs."),
    ROW("list", -2, 0, "[LIBRARYNAME <pattern>] [WITHCODE]", run_list, "There are none."),
    ROW("load", -3, ORR_COMMAND_WRITE, "[REPLACE] <code>", run_refuse, "Refused."),
    ROW("restore", -3, ORR_COMMAND_WRITE, "<value> [APPEND|REPLACE|FLUSH]", run_restore,
        "Takes what DUMP gave, if it was nothing."),
    ROW("stats", 2, 0, NULL, run_stats, "Nothing runs."),
    ORR_COMMAND_HELP_ROW("function", ORR_COMMAND_LOADING | ORR_COMMAND_STALE),
    ORR_COMMANDS_END,
};

const OrrCommand orr_commands_function[] = {
    {.name = "function",
     .arity = -2,
     .group = ORR_GROUP_SERVER,
     .summary = "There are none; for tools that look.",
     .since = "7.0.0",
     .subcommands = SUBCOMMANDS},
    {.name = "script",
     .arity = -2,
     .group = ORR_GROUP_SERVER,
     .summary = "There are none; for clients that look.",
     .since = "2.6.0",
     .subcommands = SCRIPT},
    {.name = "module",
     .arity = -2,
     .group = ORR_GROUP_SERVER,
     .summary = "There are none; for clients that look.",
     .since = "4.0.0",
     .subcommands = MODULE},
    ORR_COMMANDS_END,
};
