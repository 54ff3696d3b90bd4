/* client_later.c - answers that come later, and commands that are tried again: a client whose
 * key is on its way to another node is parked, its command unread; one whose command takes
 * another node to answer waits for a peer. What they send meanwhile waits with them, so
 * pipelines keep their order. All of it goes on at the end of a step, never inside of another
 * client's command. */
#include "node/clients/client.h"

#include "node/clients/bytes_key.h"
#include "node/clients/forward.h"
#include "node/clients/transaction.h"

#define PARK_MAX (2 * ORR_NS_PER_S) /* then the client is told to try again itself */

typedef struct LaterAnswer {
    uint64_t client;
    GBytes *reply;    /* as it goes out; or NULL: */
    char *error;      /* or NULL: OK */
    GBytes *requests; /* to run before the rest of the client's input; or NULL */
} LaterAnswer;

static void
clear_answer(gpointer data)
{
    LaterAnswer *answer = data;

    g_clear_pointer(&answer->reply, g_bytes_unref);
    g_clear_pointer(&answer->error, g_free);
    g_clear_pointer(&answer->requests, g_bytes_unref);
}

static GArray *
new_answers(void)
{
    GArray *answers = g_array_new(false, true, sizeof(LaterAnswer));

    g_array_set_clear_func(answers, clear_answer);
    return answers;
}

/* Parking */

OrrTime
orr_client_park_ns(const OrrNode *node)
{
    return MIN(PARK_MAX, node->config.settings.node_timeout_ns);
}

bool
orr_client_park(OrrNode *node, OrrClient *client)
{
    if (orr_forward_is_guest(node, client)) {
        return false; /* whoever forwarded it asks again */
    }
    if (orr_transaction_is_running(client)) {
        return false; /* EXEC has run the commands before this one. */
    }
    /* Earlier releases served at once after their first start, so programs expect no error. */
    if (client->park_until == 0 || orr_node_awaits_only_survivors(node)) {
        client->park_until = node->now.mono_ns + orr_client_park_ns(node);
    }
    if (node->now.mono_ns >= client->park_until) {
        return false; /* A command that has several reasons to wait waits only once. */
    }
    orr_client_wait(node, client, ORR_CLIENT_WAITS_FOR_KEY, client->park_until);
    node->clients.parked++;
    return true;
}

OrrTime
orr_client_parked_at(const OrrNode *node, const OrrClient *client)
{
    return client->park_until == 0 ? node->now.mono_ns
                                   : client->park_until - orr_client_park_ns(node);
}

static void
try_parked(OrrNode *node, OrrEffects *out)
{
    g_autoptr(GArray) ids = g_array_new(false, false, sizeof(uint64_t));

    for (guint i = 0; i < node->clients.waiting->len; i++) {
        const OrrClient *client = g_ptr_array_index(node->clients.waiting, i);

        if (client->waiting == ORR_CLIENT_WAITS_FOR_KEY) {
            g_array_append_val(ids, client->id);
        }
    }
    node->clients.parked = 0;
    for (guint i = 0; i < ids->len; i++) {
        OrrClient *client = orr_client_find(node, g_array_index(ids, uint64_t, i));

        if (client != NULL && client->waiting == ORR_CLIENT_WAITS_FOR_KEY) {
            orr_client_end_wait(node, client, out);
        }
    }
}

/* Answers that come later */

static void
add_answer(OrrNode *node, LaterAnswer answer)
{
    if (node->clients.answers == NULL) {
        node->clients.answers = new_answers();
    }
    g_array_append_val(node->clients.answers, answer);
}

void
orr_client_answer_later(OrrNode *node, uint64_t client, const char *error)
{
    add_answer(node, (LaterAnswer){.client = client, .error = g_strdup(error)});
}

void
orr_client_reply_later(OrrNode *node, uint64_t client, OrrBytes reply)
{
    add_answer(node,
               (LaterAnswer){.client = client, .reply = g_bytes_new(reply.data, reply.size)});
}

void
orr_client_run_later(OrrNode *node, OrrClient *client, OrrBytes reply, OrrBytes requests)
{
    add_answer(node, (LaterAnswer){.client = client->id,
                                   .reply = g_bytes_new(reply.data, reply.size),
                                   .requests = g_bytes_new(requests.data, requests.size)});
    client->has_slow_transaction = true;
    orr_client_wait(node, client, ORR_CLIENT_WAITS_FOR_PEER, ORR_NEVER);
}

static void
prepend_input(OrrNode *node, OrrClient *client, OrrBytes requests)
{
    g_byte_array_remove_range(client->input, 0, (guint)client->input_at);
    g_byte_array_prepend(client->input, requests.data, (guint)requests.size);
    client->input_at = 0;
    node->clients.input_size += requests.size;
    orr_request_parser_reset(client->parser);
}

static void
give_answer(OrrNode *node, const LaterAnswer *answer, OrrEffects *out)
{
    OrrClient *client = orr_client_find(node, answer->client);

    if (client == NULL || client->waiting != ORR_CLIENT_WAITS_FOR_PEER) {
        return;
    }
    orr_reply_clear(node->reply);
    orr_reply_set_protocol(node->reply, client->protocol);
    if (answer->reply != NULL) {
        orr_reply_raw(node->reply, orr_bytes_of_key(answer->reply));
    } else if (answer->error != NULL) {
        orr_reply_error(node->reply, answer->error);
    } else {
        orr_reply_ok(node->reply);
    }
    if (answer->requests != NULL) {
        prepend_input(node, client, orr_bytes_of_key(answer->requests));
    }
    orr_client_go_on(node, client, out);
}

/* Steps */

static void
give_answers(OrrNode *node, OrrEffects *out)
{
    g_autoptr(GArray) answers = g_steal_pointer(&node->clients.answers);

    for (guint i = 0; i < answers->len; i++) {
        give_answer(node, &g_array_index(answers, LaterAnswer, i), out);
    }
}

void
orr_node_later_settle(OrrNode *node, OrrEffects *out)
{
    if (node->clients.kept) {
        node->clients.kept = false;
        orr_node_clients_up(node, out);
    }
    if (node->clients.answers != NULL) {
        give_answers(node, out);
    }
    if (node->clients.gone->len > 0) {
        orr_clients_run_gone(node, out);
    }
    if (node->parked_may_go && node->clients.parked > 0) {
        node->parked_may_go = false;
        try_parked(node, out);
    }
    node->parked_may_go = false;
}
