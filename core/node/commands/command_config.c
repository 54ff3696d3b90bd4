/* command_config.c - CONFIG: the host has the names, files and texts of what a node is set to,
 * so it answers; the node takes the values. */
#include "membership/lease_length.h"
#include "node/clients/client.h"
#include "node/clients/meter.h"
#include "node/clients/slot_use.h"
#include "node/clients/tracking.h"
#include "node/clients/transaction.h"
#include "node/commands/command.h"

static void
ask_host(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    OrrClient *client = orr_command_client(context);
    OrrReply *words = orr_reply_new(); /* an operator's command: it may cost */

    orr_reply_array(words, context->arg_count);
    for (size_t i = 0; i < context->arg_count; i++) {
        orr_reply_bulk(words, context->args[i]);
    }
    orr_effects_ask(node->out, client->id, client->protocol, orr_reply_bytes(words));
    orr_reply_free(words);
    if (orr_transaction_is_running(client)) {
        orr_client_owe(node, client);
    } else {
        orr_client_wait(node, client, ORR_CLIENT_WAITS_FOR_HOST, ORR_NEVER);
    }
}

OrrStatus
orr_node_on_answer(OrrNode *node, const OrrEvent *event, OrrEffects *out)
{
    OrrClient *client = orr_client_find(node, event->answer.client);

    if (client == NULL || client->waiting != ORR_CLIENT_WAITS_FOR_HOST) {
        return ORR_REFUSED;
    }
    if (event->answer.bytes.size > 0 && event->answer.bytes.data[0] == '-') {
        node->statistics.error_replies++;
        orr_meter_error(node->meter, event->answer.bytes);
    }
    if (client->owed != NULL) {
        if (!orr_client_pay(node, client, event->answer.bytes)) {
            return ORR_OK;
        }
    } else {
        orr_reply_clear(node->reply);
        orr_reply_set_protocol(node->reply, client->protocol);
        orr_reply_raw(node->reply, event->answer.bytes);
    }
    orr_client_go_on(node, client, out);
    return ORR_OK;
}

static void
run_resetstat(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);

    node->statistics = (OrrStatistics){.connections_received = 0};
    orr_meter_reset(node->meter);
    orr_slot_use_reset(node);
    orr_reply_ok(context->reply);
}

#define ADMIN                                                                                  \
    (ORR_COMMAND_ADMIN | ORR_COMMAND_NOSCRIPT | ORR_COMMAND_LOADING | ORR_COMMAND_STALE)
#define ROW(name_, arity_, syntax_, run_, summary_)                                            \
    {.name = "config|" name_,                                                                  \
     .arity = arity_,                                                                          \
     .flags = ADMIN,                                                                           \
     .syntax = syntax_,                                                                        \
     .group = ORR_GROUP_SERVER,                                                                \
     .summary = summary_,                                                                      \
     .since = "2.0.0",                                                                         \
     .run = run_}

static const OrrCommand SUBCOMMANDS[] = {
    ROW("get", -3, "<pattern>", ask_host, "What this node is set to."),
    ROW("resetstat", 2, NULL, run_resetstat, "Counts from 0 again."),
    ROW("rewrite", 2, NULL, ask_host, "Writes the present settings to the file."),
    ROW("set", -4, "<directive> <value>", ask_host, "Changes settings, all of them or none."),
    ORR_COMMAND_HELP_ROW("config", ORR_COMMAND_LOADING | ORR_COMMAND_STALE),
    ORR_COMMANDS_END,
};

const OrrCommand orr_commands_config[] = {
    {.name = "config",
     .arity = -2,
     .group = ORR_GROUP_SERVER,
     .summary = "What this node is set to.",
     .since = "2.0.0",
     .subcommands = SUBCOMMANDS},
    ORR_COMMANDS_END,
};
