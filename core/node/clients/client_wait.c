/* client_wait.c - clients that wait: for replicas (WAIT),
 * for the end of a pause, for a peer. */
#include "node/clients/client.h"
#include "node/data/copies.h"

void
orr_client_wait(OrrNode *node, OrrClient *client, OrrClientWait what, OrrTime until)
{
#ifdef ORR_PARANOID
    g_assert(!g_ptr_array_find(node->clients.waiting, client, NULL));
#endif
    client->waiting = what;
    client->wait_until = until;
    g_ptr_array_add(node->clients.waiting, client);
}

void
orr_client_go_on(OrrNode *node, OrrClient *client, OrrEffects *out)
{
    (void)g_ptr_array_remove(node->clients.waiting, client);
    client->waiting = ORR_CLIENT_GOES_ON;
    if (client->drops_answer || client->gone) {
        client->drops_answer = false;
        orr_reply_clear(node->reply);
    }
    if (client->gone) {
        g_ptr_array_add(node->clients.gone, client);
        return;
    }
    if (orr_reply_size(node->reply) > 0) {
        client->output_bytes += orr_reply_left(node->reply);
        orr_node_answer(node, client->id, false, out);
    }
    orr_client_process(node, client, out);
}

/* WAIT */

static uint64_t
admissions_of(const OrrNode *node)
{
    return orr_node_self(node)->incarnation / ORR_ADMIT_STEP;
}

/* The offsets of a new primary, or of another shard, count other writes. Under lww each member
 * counts its own, but the slot may have moved without them while the member was forgotten. */
static bool
has_failed_over(const OrrNode *node, const OrrClient *client)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    const OrrLastWrite *last = &client->written;

    return last->offset != 0 &&
           (last->follows_failover || !orr_id_equal(&last->shard, &shard->id) ||
            last->admissions != admissions_of(node) ||
            (last->since != shard->since && !(last->merges && node->era.kind->merges)));
}

void
orr_client_note_write(const OrrNode *node, OrrClient *client)
{
    const OrrShard *shard = orr_node_self(node)->shard;

    client->written = (OrrLastWrite){.offset = orr_copies_position(node),
                                     .since = shard->since,
                                     .admissions = admissions_of(node),
                                     .shard = shard->id,
                                     .merges = node->era.kind->merges,
                                     .follows_failover = !client->written.is_settled &&
                                                         has_failed_over(node, client)};
}

bool
orr_client_reports_failover(OrrNode *node, OrrClient *client)
{
    if (!has_failed_over(node, client)) {
        return false;
    }
    client->written.is_settled = true;
    orr_reply_error(node->reply, "UNBLOCKED The shard has failed over since a write of this "
                                 "connection, which may be lost");
    return true;
}

void
orr_client_report_copies(OrrNode *node, OrrClient *client, uint32_t copies)
{
    client->written.is_settled |= copies > 0;
    orr_reply_integer(node->reply, copies);
}

/* Pauses */

void
orr_clients_unpause(OrrNode *node)
{
    node->data.paused_until = 0;
    node->expiry.at = node->now.mono_ns;
    node->evict.at = node->now.mono_ns;
    node->clients.pause_writes_only = false;
}

/* Time */

static bool
has_replicas(const OrrNode *node, const OrrClient *client)
{
    return orr_copies_acked(node, client->wait_offset) >= client->wait_replicas;
}

/* A demoted primary has no replicas, also for a client that has not written. */
static bool
waits_in_vain(const OrrNode *node, const OrrClient *client)
{
    return has_failed_over(node, client) ||
           (!node->era.kind->merges && !orr_node_is_primary(node));
}

static bool
is_over(const OrrNode *node, const OrrClient *client)
{
    switch (client->waiting) {
    case ORR_CLIENT_WAITS_FOR_REPLICAS:
        return node->now.mono_ns >= client->wait_until || has_replicas(node, client) ||
               waits_in_vain(node, client);
    case ORR_CLIENT_WAITS_FOR_UNPAUSE:
        return node->now.mono_ns >= node->data.paused_until;
    case ORR_CLIENT_WAITS_FOR_SAVE:
        return !orr_node_is_saving(node);
    case ORR_CLIENT_WAITS_FOR_KEY:
    case ORR_CLIENT_WAITS_FOR_PEER:
    case ORR_CLIENT_WAITS_FOR_HOST:
    case ORR_CLIENT_WAITS_FOR_ROOM:
    case ORR_CLIENT_WAITS_TO_WRITE:
    case ORR_CLIENT_GOES_ON:
        break;
    }
    return node->now.mono_ns >= client->wait_until;
}

void
orr_client_end_wait(OrrNode *node, OrrClient *client, OrrEffects *out)
{
    orr_reply_clear(node->reply);
    orr_reply_set_protocol(node->reply, client->protocol);
    switch (client->waiting) {
    case ORR_CLIENT_WAITS_FOR_REPLICAS:
        if (client->wait_refused) {
            client->wait_refused = false;
            orr_reply_error(node->reply, "UNBLOCKED client unblocked via CLIENT UNBLOCK");
            break;
        }
        if (!orr_client_reports_failover(node, client)) {
            orr_client_report_copies(node, client, orr_copies_acked(node, client->wait_offset));
        }
        break;
    case ORR_CLIENT_WAITS_FOR_SAVE:
        if (node->data.save.failed) {
            orr_reply_error(node->reply, "ERR the snapshot could not be written");
        } else {
            orr_reply_ok(node->reply);
        }
        break;
    case ORR_CLIENT_WAITS_FOR_PEER:
        orr_reply_error(node->reply, "IOERR error or timeout waiting for another node");
        break;
    case ORR_CLIENT_WAITS_FOR_UNPAUSE:
    case ORR_CLIENT_WAITS_FOR_KEY:
    case ORR_CLIENT_WAITS_FOR_HOST:
    case ORR_CLIENT_WAITS_FOR_ROOM:
    case ORR_CLIENT_WAITS_TO_WRITE:
    case ORR_CLIENT_GOES_ON:
        break;
    }
    orr_client_go_on(node, client, out);
}

void
orr_clients_end_waits(OrrNode *node, OrrEffects *out)
{
    for (guint i = 0; i < node->clients.waiting->len;) {
        OrrClient *client = g_ptr_array_index(node->clients.waiting, i);

        if (!is_over(node, client)) {
            i++;
            continue;
        }
        orr_client_end_wait(node, client, out);
        i = 0; /* the client may wait again */
    }
}

static OrrTime
due_at(const OrrNode *node, const OrrClient *client)
{
    if (client->waiting == ORR_CLIENT_WAITS_FOR_UNPAUSE) {
        return node->data.paused_until;
    }
    if (client->waiting == ORR_CLIENT_WAITS_FOR_SAVE) {
        return orr_node_is_saving(node) ? ORR_NEVER : 0;
    }
    if (client->waiting == ORR_CLIENT_WAITS_FOR_REPLICAS &&
        (has_replicas(node, client) || waits_in_vain(node, client))) {
        return 0;
    }
    return client->wait_until;
}

OrrTime
orr_clients_wait_deadline(const OrrNode *node)
{
    OrrTime deadline = ORR_NEVER;

    for (guint i = 0; i < node->clients.waiting->len; i++) {
        const OrrClient *client = g_ptr_array_index(node->clients.waiting, i);

        deadline = orr_earlier(deadline, due_at(node, client));
    }
    return deadline;
}
