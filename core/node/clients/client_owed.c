/* client_owed.c - answers in which something is missing: CONFIG is the host's to answer, and it
 * does so when the step is over. A transaction is run in one step all the same, and its client
 * hears of it when the gaps are filled:
 *
 *     EXEC --> *3 +OK <gap> $1 a          ANSWER --> *3 +OK *2 $4 port $4 7001 $1 a
 */
#include "node/clients/client.h"

#include "node/data/disk_health.h"

typedef struct Gap {
    size_t at;                 /* in the reply, as it was written */
    const OrrCommand *command; /* that fills it; NULL: the host does */
} Gap;

struct OrrOwed {
    OrrReply *reply; /* NULL: the command that makes it is still running */
    GArray *gaps;    /* of Gap */
    size_t filled;   /* bytes that were put in since */
    bool had_log;    /* The log was in order when the transaction ran. */
};

void
orr_client_owe(OrrNode *node, OrrClient *client)
{
    if (client->owed == NULL) {
        client->owed = g_new0(OrrOwed, 1);
        client->owed->gaps = g_array_new(false, false, sizeof(Gap));
        client->owed->had_log = !node->data.disk_failed;
        orr_client_wait(node, client, ORR_CLIENT_WAITS_FOR_HOST, ORR_NEVER);
    }
    orr_client_owe_command(node, client, NULL);
}

void
orr_client_owe_command(OrrNode *node, OrrClient *client, const OrrCommand *command)
{
    Gap gap = {orr_reply_size(node->reply), command};

    g_array_append_val(client->owed->gaps, gap);
}

void
orr_client_keep_owed(OrrNode *node, OrrClient *client)
{
    client->owed->reply = node->reply;
    node->reply = orr_reply_new();
}

bool
orr_owed_append(OrrOwed *owed, OrrBytes bytes)
{
    if (owed == NULL || owed->reply == NULL) {
        return false;
    }
    orr_reply_raw(owed->reply, bytes);
    return true;
}

static void
fill(OrrClient *client, OrrBytes bytes)
{
    OrrOwed *owed = client->owed;

    if (!client->drops_answer) {
        orr_reply_insert_raw(owed->reply, g_array_index(owed->gaps, Gap, 0).at + owed->filled,
                             bytes);
        owed->filled += bytes.size;
    }
    g_array_remove_index(owed->gaps, 0);
}

bool
orr_client_pay(OrrNode *node, OrrClient *client, OrrBytes bytes)
{
    OrrOwed *owed = client->owed;

    fill(client, bytes);
    while (owed->gaps->len > 0 && g_array_index(owed->gaps, Gap, 0).command != NULL) {
        OrrCommandContext context = orr_client_context(
            node, client, g_array_index(owed->gaps, Gap, 0).command, NULL, 0);

        orr_reply_clear(node->reply);
        orr_reply_set_protocol(node->reply, client->protocol);
        orr_command_run(&context);
        fill(client, orr_reply_bytes(node->reply));
    }
    if (owed->gaps->len > 0) {
        return false;
    }
    orr_reply_free(node->reply);
    node->reply = g_steal_pointer(&owed->reply);
    if (owed->had_log && orr_node_refuses_writes(node)) {
        orr_reply_clear(node->reply);
        orr_reply_error(node->reply, ORR_ERROR_LOG_FAILED);
    }
    g_clear_pointer(&client->owed, orr_owed_free);
    client->drops_answer = false; /* The rest are the answers of earlier commands. */
    return true;
}

void
orr_owed_free(OrrOwed *owed)
{
    if (owed != NULL) {
        orr_reply_free(owed->reply);
        g_array_unref(owed->gaps);
        g_free(owed);
    }
}
