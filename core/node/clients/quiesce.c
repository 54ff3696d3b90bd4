/* quiesce.c - a node passes on its last writes before it leaves its shard.
 *
 * A primary or a member of lww accepts writes until it hears of its CLUSTER FORGET, but the
 * others refuse its frames from the moment at which they hear of it. So the node that gets the
 * command first repeats QUIESCE until the subject is done, or until the command has waited for
 * as long as any may. Each request pauses the subject's writes. The pause ends by itself,
 * because the command may fail.
 *
 * Both messages name the client in `number`, and its wait in `version`. */
#include "node/clients/quiesce.h"

#define ASK_AGAIN (5 * ORR_NS_PER_MS)
#define ERROR_LAST_COPY                                                                        \
    "TRYAGAIN That would give up data that the other members of the lww shard are still "      \
    "fetching. "                                                                               \
    "Nothing has changed: try again later"

static void
send(OrrNode *node, const OrrMember *to, OrrMessageType type, OrrMove move)
{
    OrrMessage message = {.type = type, .move = move};

    orr_sender_send(&node->sender, node->out, &to->address, &message);
}

static bool
is_in_reach(const OrrMember *member)
{
    return orr_member_answers(member) && member->probe.refused_since == 0;
}

static bool
has_mates(const OrrMember *member)
{
    return member->shard->mates != member || member->next_mate != NULL;
}

/* The node that leaves */

/* The node waits for all members, because some of them may be about to leave, too. */
static OrrQuiescence
pass_on_to_members(OrrNode *node)
{
    const OrrMember *self = orr_node_self(node);
    bool has_holder = false;
    bool lags = false;

    node->era.kind->begin_leave(node, node->leaving.quiesced_until);
    for (const OrrMember *mate = self->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != self && mate->role != ORR_ROLE_WITNESS && is_in_reach(mate)) {
            OrrSharing sharing = node->era.kind->handed_to(node, &mate->id);

            has_holder |= sharing == ORR_SHARING_DONE;
            lags |= sharing == ORR_SHARING_UNDER_WAY;
        }
    }
    node->leaving.has_passed_on = has_holder && !lags;
    return !lags        ? ORR_QUIESCE_DONE
           : has_holder ? ORR_QUIESCE_UNDER_WAY
                        : ORR_QUIESCE_LAST_COPY;
}

static OrrQuiescence
pass_on_to_replicas(const OrrNode *node)
{
    OrrReplicaView view;

    for (size_t i = 0; node->era.kind->replica(node, i, &view) == ORR_OK; i++) {
        const OrrMember *replica = orr_members_find(node->context.members, &view.id);

        if (replica != NULL && is_in_reach(replica) &&
            (view.copying || view.acked_offset < node->era.kind->position(node))) {
            return ORR_QUIESCE_UNDER_WAY;
        }
    }
    return ORR_QUIESCE_DONE;
}

OrrQuiescence
orr_quiesce_self(OrrNode *node)
{
    const OrrEraKind *kind = node->era.kind;

    if (node->role.forgotten || orr_node_self(node)->shard->slot_count == 0 ||
        !(kind->merges || orr_node_is_primary(node))) {
        return ORR_QUIESCE_DONE;
    }
    node->leaving.quiesced_until = node->now.mono_ns + orr_client_park_ns(node);
    node->leaving.has_passed_on = false;
    orr_clients_pause(node, node->leaving.quiesced_until, true);
    kind->ask_acks(node, node->out);
    return kind->merges ? pass_on_to_members(node) : pass_on_to_replicas(node);
}

void
orr_quiesce_end(OrrNode *node)
{
    if (node->data.paused_until != 0 &&
        node->data.paused_until == node->leaving.quiesced_until) {
        orr_clients_unpause(node);
    }
}

/* Commands */

static bool
waits_or_refuses(OrrCommandContext *context, OrrQuiescence quiescence)
{
    if (quiescence != ORR_QUIESCE_DONE &&
        orr_client_park(orr_command_node(context), orr_command_client(context))) {
        return true;
    }
    if (quiescence == ORR_QUIESCE_LAST_COPY) {
        orr_reply_error(context->reply, ERROR_LAST_COPY);
    }
    return quiescence == ORR_QUIESCE_LAST_COPY;
}

/* A new incarnation may not have announced its capabilities yet, so those of the last one
 * count. */
bool
orr_quiesce_before_forget(OrrCommandContext *context, const OrrMember *member)
{
    OrrNode *node = orr_command_node(context);
    OrrClient *client = orr_command_client(context);
    bool may_write =
        member->probe.merges || node->era.kind->merges || orr_member_is_primary(member);
    bool has_answered = client->park_until != 0 && client->quiesced_in == client->park_until;

    if (!may_write || member->shard->slot_count == 0 || !has_mates(member) ||
        !is_in_reach(member) || (member->capabilities & ORR_CAN_QUIESCE) == 0 ||
        !waits_or_refuses(context, has_answered ? (OrrQuiescence)client->quiescence
                                                : ORR_QUIESCE_UNDER_WAY)) {
        return false;
    }
    if (client->waiting == ORR_CLIENT_WAITS_FOR_KEY) {
        client->wait_until = MIN(client->wait_until, node->now.mono_ns + ASK_AGAIN);
        send(node, member, ORR_MESSAGE_QUIESCE,
             (OrrMove){.number = client->id, .version = (uint64_t)client->park_until});
    }
    return true;
}

bool
orr_quiesce_before_replicate(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);

    return !orr_node_is_primary(node) && waits_or_refuses(context, orr_quiesce_self(node));
}

void
orr_quiesce_on_message(OrrNode *node, const OrrMember *peer, const OrrMessage *message)
{
    const OrrMove *wait = &message->move;
    OrrClient *client = orr_client_find(node, wait->number);

    if (message->type == ORR_MESSAGE_QUIESCE) {
        send(node, peer, ORR_MESSAGE_QUIESCED,
             (OrrMove){.number = wait->number,
                       .version = wait->version,
                       .verdict = (uint8_t)orr_quiesce_self(node)});
    } else if (client != NULL && (uint64_t)client->park_until == wait->version &&
               wait->verdict <= ORR_QUIESCE_LAST_COPY) {
        client->quiesced_in = client->park_until;
        client->quiescence = wait->verdict;
        if (wait->verdict == ORR_QUIESCE_DONE) {
            orr_node_unpark(node);
        }
    }
}
