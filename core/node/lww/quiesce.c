/* quiesce.c - an lww member passes on its last writes before it leaves its shard.
 *
 * A member accepts writes until it hears of its CLUSTER FORGET, but the others refuse its
 * frames from the moment at which they hear of it. So the node that gets the command first
 * repeats QUIESCE until the member answers, or until the command has waited for as long as any
 * may. Each request pauses the member's writes. The pause ends by itself, because the command
 * may fail.
 *
 * Both messages name the client in `number`, and its wait in `version`. */
#include "node/lww/quiesce.h"

#include "node/lww/inside.h"

#define ASK_AGAIN (5 * ORR_NS_PER_MS)

static void
send(OrrNode *node, const OrrMember *to, OrrMessageType type, uint64_t client, uint64_t wait)
{
    OrrMessage message = {.type = type, .move = {.number = client, .version = wait}};

    orr_sender_send(&node->sender, node->out, &to->address, &message);
}

bool
orr_quiesce_must_wait(OrrNode *node, OrrClient *client, const OrrMember *member)
{
    bool may_write = member->probe.merges || node->era.kind->merges;
    bool has_answered = client->park_until != 0 && client->quiesced_in == client->park_until;

    if (!may_write || has_answered || !orr_member_answers(member) ||
        member->probe.refused_since != 0 || !orr_member_can(member, ORR_CAN_QUIESCE) ||
        !orr_client_park(node, client)) {
        return false;
    }
    client->wait_until = MIN(client->wait_until, node->now.mono_ns + ASK_AGAIN);
    send(node, member, ORR_MESSAGE_QUIESCE, client->id, (uint64_t)client->park_until);
    return true;
}

bool
orr_quiesce_self(OrrNode *node)
{
    const OrrEraKind *kind = node->era.kind;

    if (!kind->merges || node->role.forgotten) {
        return true;
    }
    node->lww.inside->quiesced_until = node->now.mono_ns + orr_client_park_ns(node);
    orr_clients_pause(node, node->lww.inside->quiesced_until, true);
    kind->ask_acks(node, node->out);
    if (kind->holders(node, kind->position(node)).copies > 0) {
        node->lww.inside->drained_at = kind->position(node);
    }
    return !orr_node_is_passing_on_writes(node);
}

void
orr_quiesce_end(OrrNode *node)
{
    if (node->lww.inside != NULL && node->data.paused_until != 0 &&
        node->data.paused_until == node->lww.inside->quiesced_until) {
        orr_clients_unpause(node);
    }
}

void
orr_quiesce_on_message(OrrNode *node, const OrrMember *peer, const OrrMessage *message)
{
    const OrrMove *wait = &message->move;
    OrrClient *client = orr_client_find(node, wait->number);

    if (message->type == ORR_MESSAGE_QUIESCE) {
        if (orr_quiesce_self(node)) {
            send(node, peer, ORR_MESSAGE_QUIESCED, wait->number, wait->version);
        }
    } else if (client != NULL && (uint64_t)client->park_until == wait->version) {
        client->quiesced_in = client->park_until;
        orr_node_unpark(node);
    }
}
