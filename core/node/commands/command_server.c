/* command_server.c - the server as a whole: ROLE, TIME, WAIT. */
#include "node/clients/client.h"
#include "node/clients/transaction.h"
#include "node/commands/command.h"
#include "node/data/copies.h"

static void
run_time(OrrCommandContext *context)
{
    orr_reply_array(context->reply, 2);
    orr_reply_bulk_integer(context->reply, orr_command_wall_us(context) / 1000000);
    orr_reply_bulk_integer(context->reply, orr_command_wall_us(context) % 1000000);
}

/* WAIT numreplicas timeout */
static void
run_wait(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    OrrClient *client = orr_command_client(context);
    int64_t replicas;
    int64_t timeout_ms;
    uint32_t acked;

    if (!orr_node_is_primary(node) && !node->era.kind->merges) {
        orr_reply_error(context->reply,
                        "ERR WAIT cannot be used with replica instances. Please also note that "
                        "since Redis 4.0 if a replica is configured to be writable (which is "
                        "not the default) writes to replicas are just local and are not "
                        "propagated.");
        return;
    }
    if (!orr_integer_arg(context, 1, &replicas)) {
        return;
    }
    if (!orr_parse_integer(context->args[2], &timeout_ms)) {
        orr_reply_error(context->reply, "ERR timeout is not an integer or out of range");
        return;
    }
    if (timeout_ms < 0) {
        orr_reply_error(context->reply, "ERR timeout is negative");
        return;
    }
    if (client->wrote_elsewhere) {
        client->wrote_elsewhere = false;
        orr_reply_error(context->reply,
                        "ERR WAIT cannot confirm a write that another node has run "
                        "(hash-slot-by: field): send the write and WAIT to the field's owner");
        return;
    }
    if (orr_client_reports_failover(node, client)) {
        return;
    }
    /* what it wrote before a CLUSTER RESET was of another history */
    client->written.offset = MIN(client->written.offset, orr_copies_position(node));
    acked = orr_copies_acked(node, client->written.offset);
    if (acked >= replicas || orr_transaction_is_running(client)) {
        orr_client_report_copies(node, client, acked);
        return;
    }
    client->wait_replicas = (uint32_t)MIN(replicas, (int64_t)UINT32_MAX);
    client->wait_offset = client->written.offset;
    orr_client_wait(node, client, ORR_CLIENT_WAITS_FOR_REPLICAS,
                    timeout_ms == 0 || timeout_ms > (ORR_NEVER / 2 / ORR_NS_PER_MS)
                        ? ORR_NEVER
                        : node->now.mono_ns + (OrrTime)timeout_ms * ORR_NS_PER_MS);
    node->era.kind->ask_acks(node, node->out);
}

/* Those that copy from this node: address, port and offset, all as words. */
static void
reply_replicas(OrrCommandContext *context)
{
    const OrrNode *node = orr_command_node(context);
    OrrReplicaView replica;
    char ip[ORR_ADDRESS_TEXT_SIZE];
    size_t count = 0;

    while (node->era.kind->replica(node, count, &replica) == ORR_OK) {
        count++;
    }
    orr_reply_array(context->reply, count);
    for (size_t i = 0; i < count; i++) {
        (void)node->era.kind->replica(node, i, &replica);
        orr_address_format_ip(&replica.address, ip);
        orr_reply_array(context->reply, 3);
        orr_reply_bulk_string(context->reply, ip);
        orr_reply_bulk_integer(context->reply, replica.address.port);
        orr_reply_bulk_integer(context->reply, (int64_t)replica.acked_offset);
    }
}

static void
run_role(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    const OrrMember *primary =
        orr_members_primary_of(node->context.members, orr_node_self(node)->shard);
    bool is_witness = orr_node_self(node)->role == ORR_ROLE_WITNESS;
    char ip[ORR_ADDRESS_TEXT_SIZE] = "";

    if (orr_node_is_primary(node) || (primary == NULL && is_witness)) {
        orr_reply_array(context->reply, 3);
        orr_reply_bulk_string(context->reply, "master");
        orr_reply_integer(context->reply, (int64_t)node->context.offset);
        reply_replicas(context);
        return;
    }
    if (primary != NULL) {
        orr_address_format_ip(&primary->address, ip);
    }
    orr_reply_array(context->reply, 5);
    orr_reply_bulk_string(context->reply, "slave");
    orr_reply_bulk_string(context->reply, ip);
    orr_reply_integer(context->reply, primary != NULL ? primary->address.port : 0);
    orr_reply_bulk_string(context->reply, primary == NULL         ? "connect"
                                          : node->context.loading ? "sync"
                                                                  : "connected");
    orr_reply_integer(context->reply, (int64_t)node->context.offset);
}

const OrrCommand orr_commands_server[] = {
    {.name = "role",
     .arity = 1,
     .flags = ORR_COMMAND_NOSCRIPT | ORR_COMMAND_LOADING | ORR_COMMAND_STALE |
              ORR_COMMAND_FAST | ORR_COMMAND_LIKE_ADMIN,
     .group = ORR_GROUP_SERVER,
     .summary = "Primary or replica, and of whom.",
     .since = "2.8.12",
     .run = run_role},
    {.name = "time",
     .arity = 1,
     .flags = ORR_COMMAND_LOADING | ORR_COMMAND_STALE | ORR_COMMAND_FAST,
     .group = ORR_GROUP_SERVER,
     .summary = "The clock of the cluster.",
     .since = "2.6.0",
     .run = run_time},
    {.name = "wait",
     .arity = 3,
     .flags = ORR_COMMAND_NOSCRIPT | ORR_COMMAND_ON_CONNECTION,
     .group = ORR_GROUP_GENERIC,
     .summary = "Waits until so many replicas have one's writes.",
     .since = "3.0.0",
     .run = run_wait},
    ORR_COMMANDS_END,
};
