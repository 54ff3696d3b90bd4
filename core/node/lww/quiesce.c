/* quiesce.c - an lww member passes on its last writes before it is forgotten.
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
send(OrrNode *node, const OrrMember *to, OrrMessageType type, OrrMove move, OrrEffects *out)
{
    OrrMessage message = {.type = type, .move = move};

    orr_sender_send(&node->sender, out, &to->address, &message);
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
    send(node, member, ORR_MESSAGE_QUIESCE,
         (OrrMove){.number = client->id, .version = (uint64_t)client->park_until}, node->out);
    return true;
}

static void
on_request(OrrNode *node, const OrrMember *peer, const OrrMove *request, OrrEffects *out)
{
    if (node->era.kind->merges && !node->role.forgotten) {
        uint64_t position = node->era.kind->position(node);

        node->leaving.quiesced_until = node->now.mono_ns + orr_client_park_ns(node);
        orr_clients_pause(node, node->leaving.quiesced_until, true);
        node->era.kind->ask_acks(node, out);
        if (node->era.kind->holders(node, position).copies > 0) {
            node->lww.inside->drained_at = position;
        }
    }
    if (!orr_node_is_passing_on_writes(node)) {
        send(node, peer, ORR_MESSAGE_QUIESCED,
             (OrrMove){.number = request->number, .version = request->version}, out);
    }
}

void
orr_quiesce_on_message(OrrNode *node, const OrrMember *peer, const OrrMessage *message,
                       OrrEffects *out)
{
    OrrClient *client;

    if (message->type == ORR_MESSAGE_QUIESCE) {
        on_request(node, peer, &message->move, out);
        return;
    }
    client = orr_client_find(node, message->move.number);
    if (client != NULL && (uint64_t)client->park_until == message->move.version) {
        client->quiesced_in = client->park_until;
        orr_node_unpark(node);
    }
}
