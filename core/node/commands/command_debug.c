/* command_debug.c - DEBUG, where `enable-debug-command` allows it: what tests and operators use
 * of it. */
#include "node/clients/client.h"
#include "node/commands/command.h"

static bool
is_local(const OrrClient *client)
{
    static const uint8_t V4[13] = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, 127};
    static const uint8_t V6[16] = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};

    return memcmp(client->remote.ip, V4, sizeof V4) == 0 ||
           memcmp(client->remote.ip, V6, sizeof V6) == 0;
}

static bool
may_debug(OrrCommandContext *context)
{
    OrrDebugAccess access = orr_command_node(context)->config.settings.debug_command;

    if (access == ORR_DEBUG_YES ||
        (access == ORR_DEBUG_LOCAL && is_local(orr_command_client(context)))) {
        return true;
    }
    orr_reply_error(context->reply,
                    "ERR DEBUG command not allowed. If the enable-debug-command option is set "
                    "to \"local\", you can run it from a local connection, otherwise you need "
                    "to set this option in the configuration file, and then restart the "
                    "server.");
    return false;
}

#define SLEEP_MAX_S 3600.0

static void
debug_sleep(OrrCommandContext *context)
{
    g_autofree char *text =
        g_strndup((const char *)context->args[2].data, context->args[2].size);
    double seconds = g_ascii_strtod(text, NULL);

    if (seconds > 0 && seconds <= SLEEP_MAX_S) {
        context->extra_ns = (uint64_t)(seconds * 1e9);
        orr_effects_host(orr_command_node(context)->out, ORR_HOST_SLEEP, context->extra_ns);
    }
    orr_reply_ok(context->reply);
}

static void
debug_log(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    OrrTrace trace = orr_trace(ORR_TRACE_NOTE);

    orr_trace_set_text(&trace, context->args[2]);
    orr_context_trace(&node->context, node->out, &trace);
    orr_reply_ok(context->reply);
}

static void
debug_set_active_expire(OrrCommandContext *context)
{
    orr_command_node(context)->expiry.off = orr_arg_is(context->args[2], "0");
    orr_reply_ok(context->reply);
}

static void
run_debug(OrrCommandContext *context)
{
    static const struct {
        const char *name;
        void (*run)(OrrCommandContext *context);
    } subcommands[] = {
        {"sleep", debug_sleep},
        {"log", debug_log},
        {"set-active-expire", debug_set_active_expire},
    };

    if (!may_debug(context)) {
        return;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(subcommands); i++) {
        if (orr_arg_is(context->args[1], subcommands[i].name) && context->arg_count == 3) {
            subcommands[i].run(context);
            return;
        }
    }
    orr_reply_error_about(context->reply, "ERR DEBUG '", context->args[1],
                          "' is not supported: this node knows DEBUG SLEEP <seconds>, LOG "
                          "<message> and SET-ACTIVE-EXPIRE <0|1>");
}

const OrrCommand orr_commands_debug[] = {
    {.name = "debug",
     .arity = -2,
     .flags =
         ORR_COMMAND_ADMIN | ORR_COMMAND_NOSCRIPT | ORR_COMMAND_LOADING | ORR_COMMAND_STALE,
     .group = ORR_GROUP_SERVER,
     .summary = "SLEEP: does nothing for so many seconds. LOG: writes a line to the log. "
                "SET-ACTIVE-EXPIRE 0: expired keys stay until somebody asks for them.",
     .since = "1.0.0",
     .run = run_debug},
    ORR_COMMANDS_END,
};
