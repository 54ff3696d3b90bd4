/* client_answer.c - a node passes answers and pushed messages to its host. */
#include "node/clients/client.h"
#include "node/clients/transaction.h"

#define ERROR_UNSAFE                                                                           \
    "-NOREPLICAS Too few replicas have confirmed in time. Commands without an answer may "     \
    "have "                                                                                    \
    "taken effect\r\n"

/* The connection closes after a failure, because the client would take the next answer for the
 * one that is left out. An error would be a part of the file for a client with an export. */
static void
on_answer_stored(void *owner, OrrStatus status, uint64_t id, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;
    OrrClient *client = orr_client_find(node, id);

    (void)now;
    if (status != ORR_OK && client != NULL && !client->closing) {
        bool tells = status == ORR_REFUSED && client->export == NULL;

        client->closing = true;
        orr_effects_reply(out, id, tells ? orr_bytes_of_string(ERROR_UNSAFE) : ORR_BYTES_EMPTY,
                          true);
    }
}

static void
on_first_part_stored(void *owner, OrrStatus status, uint64_t id, OrrNow now, OrrEffects *out)
{
    OrrClient *client = orr_client_find(owner, id);

    if (client != NULL) {
        client->is_rest_held = false;
    }
    on_answer_stored(owner, status, id, now, out);
}

static OrrEffects *
list_for(OrrNode *node, uint64_t client, OrrEffects *out)
{
    return orr_node_promised(node, on_answer_stored, client, out);
}

void
orr_client_send_rest(OrrClient *client, OrrEffects *out)
{
    size_t size = MIN(orr_reply_left(client->rest), (size_t)ORR_CLIENT_ANSWER_MAX);

    if (client->is_rest_held) {
        return; /* The host reports room again when it has got the first part. */
    }
    (void)orr_reply_read(client->rest, orr_effects_reserve(out, size), size);
    orr_effects_commit_part(out, client->id, size);
    if (orr_reply_left(client->rest) == 0) {
        orr_reply_free(client->rest);
        client->rest = NULL;
    }
}

#define COPIED_MAX (64u << 20) /* bytes of an answer that are handed over at once */

/* Answers with large values, and large ones, are kept by the client, and copied as it takes
 * them. */
static bool
keeps_answer(OrrNode *node, uint64_t id, OrrEffects *out)
{
    size_t size = orr_reply_left(node->reply);
    OrrClient *client;
    OrrEffects *list;

    if ((size == orr_reply_size(node->reply) && size <= COPIED_MAX) ||
        size <= ORR_CLIENT_ANSWER_MAX) {
        return false;
    }
    client = orr_client_find(node, id);
    if (client == NULL || client->closing || client->rest != NULL ||
        g_ptr_array_find(node->clients.waiting, client, NULL)) {
        return false;
    }
    node->statistics.output_bytes += size;
    client->rest = node->reply;
    client->waiting = ORR_CLIENT_WAITS_FOR_ROOM;
    node->reply = orr_reply_new();
    list = orr_node_promised(node, on_first_part_stored, id, out);
    orr_client_send_rest(client, list);
    client->is_rest_held = list != out;
    return true;
}

void
orr_node_answer_part(OrrNode *node, uint64_t client, OrrEffects *out)
{
    OrrBytes bytes;

    if (keeps_answer(node, client, out)) {
        return;
    }
    bytes = orr_reply_bytes(node->reply);
    node->statistics.output_bytes += bytes.size;
    orr_effects_reply_part(list_for(node, client, out), client, bytes);
    orr_reply_clear(node->reply);
}

void
orr_node_answer(OrrNode *node, uint64_t client, bool close, OrrEffects *out)
{
    OrrBytes bytes;

    if (keeps_answer(node, client, out)) {
        return;
    }
    bytes = orr_reply_bytes(node->reply);

    node->statistics.output_bytes += bytes.size;
    orr_effects_reply(list_for(node, client, out), client, bytes, close);
    orr_reply_clear(node->reply);
}

void
orr_client_push(OrrNode *node, OrrClient *client, OrrBytes bytes, OrrEffects *out)
{
    if (client->closing) {
        return;
    }
    node->statistics.pushed_bytes += bytes.size;
    client->output_bytes += client == node->clients.running ? 0 : bytes.size;
    if (orr_transaction_is_running(client)) {
        OrrTransaction *transaction = client->transaction;

        if (transaction->pushed == NULL) {
            transaction->pushed = orr_reply_new();
        }
        orr_reply_raw(transaction->pushed, bytes);
    } else if (client == node->clients.running || client->rest != NULL) {
        orr_reply_raw(client->rest != NULL ? client->rest : node->reply, bytes);
    } else if (!orr_owed_append(client->owed, bytes)) {
        orr_effects_push(list_for(node, client->id, out), client->id, bytes);
    }
}
