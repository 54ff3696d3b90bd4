/* quiesce.c - a node passes on its last writes before it leaves its shard.
 *
 * A primary or a member of lww accepts writes until it hears of its CLUSTER FORGET, but the
 * others refuse its frames from the moment at which they hear of it. So the node that gets the
 * command first repeats QUIESCE until the subject is done, or until the command has waited for
 * as long as any may. Each request pauses the subject's writes. The pause ends by itself,
 * because the command may fail.
 *
 * Both messages name the client in `number`, and its wait in `version`. The body of the answer
 * can be the id of a member for which the subject waits. */
#include "node/clients/quiesce.h"

#include "membership/tell.h"
#include "node/clients/departure.h"
#include "node/data/copies.h"

#define ASK_AGAIN (5 * ORR_NS_PER_MS)
#define ERROR_UNANSWERED                                                                       \
    "TRYAGAIN That node runs and may have writes that its shard lacks, but its connection "    \
    "does not answer. Nothing has changed: try again later, or stop it first"

static void
send(OrrNode *node, const OrrMember *to, OrrMessageType type, OrrMove move)
{
    OrrMessage message = {.type = type, .move = move};

    orr_tell_member(&node->sender, node->out, to, &message);
}

/* The node that leaves */

/* A replica that has not asked for data yet will do so, unless this node is fenced for long.
 * One that has not answered during the pause may have lost its data since it acknowledged them.
 */
static OrrSharing
handed_to_replica(OrrNode *node, const OrrMember *mate)
{
    OrrSharing stays = orr_departure_ask(node, mate);
    OrrReplicaView view;

    for (size_t i = 0; node->era.kind->replica(node, i, &view) == ORR_OK; i++) {
        if (orr_id_equal(&view.id, &mate->id)) {
            return view.copying || view.heard_ns < node->leaving.quiesced_at ||
                           view.acked_offset < node->era.kind->position(node)
                       ? ORR_SHARING_UNDER_WAY
                       : stays;
        }
    }
    return orr_node_leads(node) || orr_fence_is_short(node->role.fence)
               ? ORR_SHARING_UNDER_WAY
               : ORR_SHARING_IMPOSSIBLE;
}

/* The node waits for all members in reach, because some of them may be about to leave, too.
 * One replica with all writes is not enough if another, which lags, could win the election. */
static OrrQuiescence
pass_on_writes(OrrNode *node)
{
    const OrrEraKind *kind = node->era.kind;
    const OrrMember *self = orr_node_self(node);
    bool has_holder = false;
    bool is_absent = false;
    bool lags = false;
    bool may_elect_laggard = false;

    kind->ask_acks(node, node->out);
    kind->begin_leave(node, node->leaving.quiesced_until);
    for (const OrrMember *mate = self->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (orr_copies_is_copy(node, mate)) {
            OrrSharing sharing =
                kind->merges ? kind->handed_to(node, &mate->id) : handed_to_replica(node, mate);
            bool can_store =
                orr_copies_can_store(node, mate) && !orr_member_is_overdue(node, mate);

            if (!may_elect_laggard && (can_store ? sharing != ORR_SHARING_DONE : !lags)) {
                node->leaving.awaited = mate->id;
            }
            has_holder |= can_store && sharing == ORR_SHARING_DONE;
            lags |= can_store && sharing == ORR_SHARING_UNDER_WAY;
            may_elect_laggard |= can_store && sharing == ORR_SHARING_UNDER_WAY &&
                                 kind->streams && mate->probe.has_followed &&
                                 !mate->no_failover;
            is_absent |= !can_store || (kind->merges ? sharing == ORR_SHARING_IMPOSSIBLE
                                                     : orr_departure_includes(node, mate));
        }
    }
    node->leaving.has_passed_on = kind->merges && has_holder && !lags;
    if ((may_elect_laggard || (!has_holder && (lags || is_absent))) &&
        !orr_node_may_lose_data(node)) {
        return ORR_QUIESCE_LAST_COPY;
    }
    return lags ? ORR_QUIESCE_UNDER_WAY : ORR_QUIESCE_DONE;
}

static OrrQuiescence
prepare_to_leave(OrrNode *node)
{
    node->leaving.awaited = ORR_ID_NONE;
    if (node->role.forgotten || !orr_node_has_slots_or_moved_keys(node)) {
        return ORR_QUIESCE_DONE;
    }
    if (!node->era.kind->merges && !orr_node_is_primary(node)) {
        return orr_departure_of_replica(node);
    }
    if (node->now.mono_ns >= node->leaving.quiesced_until) {
        node->leaving.quiesced_at = node->now.mono_ns;
    }
    node->leaving.quiesced_until = node->now.mono_ns + orr_client_park_ns(node);
    orr_node_pause_clients(node, node->leaving.quiesced_until, true);
    return pass_on_writes(node);
}

OrrQuiescence
orr_quiesce_self(OrrNode *node)
{
    OrrQuiescence result = prepare_to_leave(node);

    return result == ORR_QUIESCE_DONE && orr_node_is_taking_over(node) ? ORR_QUIESCE_UNDER_WAY
                                                                       : result;
}

void
orr_quiesce_end(OrrNode *node)
{
    if (node->data.paused_until != 0 &&
        node->data.paused_until == node->leaving.quiesced_until) {
        orr_clients_unpause(node);
    }
}

void
orr_quiesce_end_operator_pauses(OrrNode *node)
{
    OrrTime until = node->leaving.quiesced_until;
    bool is_paused = node->now.mono_ns < until && until <= node->data.paused_until;

    orr_clients_unpause(node);
    if (is_paused) {
        orr_node_pause_clients(node, until, true);
    }
}

/* Commands */

bool
orr_quiesce_park(OrrNode *node, OrrClient *client)
{
    if (!orr_client_park(node, client)) {
        return false;
    }
    client->wait_until = MIN(client->wait_until, node->now.mono_ns + ASK_AGAIN);
    return true;
}

/* A replica waits for its primary. Any other member has said for whom it waits. */
static void
refuse(OrrCommandContext *context, const OrrMember *subject, const OrrId *awaited)
{
    const OrrNode *node = orr_command_node(context);
    const OrrMember *cause = orr_members_find(node->context.members, awaited);
    g_autoptr(GString) text = g_string_new(
        "TRYAGAIN That could give up data that remaining members of the shard lack. Nothing "
        "has changed: try again later, or first forget the members that are gone for good");

    if (cause == NULL) {
        cause = orr_members_primary_of(node->context.members, subject->shard);
    }
    if (cause != NULL && cause != subject) {
        char id[ORR_ID_HEX_SIZE + 1];
        char ip[ORR_ADDRESS_TEXT_SIZE];

        orr_id_format(&cause->id, id);
        orr_address_format_ip(&cause->address, ip);
        g_string_append_printf(text, ". The command waits for %s at %s:%u", id, ip,
                               cause->address.port);
    }
    orr_reply_error(context->reply, text->str);
}

static bool
waits_or_refuses(OrrCommandContext *context, OrrQuiescence quiescence, const OrrMember *subject,
                 const OrrId *awaited)
{
    if (quiescence != ORR_QUIESCE_DONE &&
        orr_quiesce_park(orr_command_node(context), orr_command_client(context))) {
        return true;
    }
    if (quiescence == ORR_QUIESCE_LAST_COPY) {
        refuse(context, subject, awaited);
    }
    return quiescence == ORR_QUIESCE_LAST_COPY;
}

/* Probes travel as datagrams, and so may be answered while the connection still recovers from a
 * cut. */
static bool
ignores_question(const OrrNode *node, const OrrClient *client, const OrrMember *member)
{
    return client->park_until != 0 && client->quiesced_in != client->park_until &&
           client->quiesce_asked_at >= orr_client_parked_at(node, client) &&
           member->probe.answered > client->quiesce_asked_at &&
           !orr_member_is_overdue(node, member) && !orr_node_may_lose_data(node);
}

/* True if the primary has answered since the command began. */
static bool
is_primary_there(OrrNode *node, const OrrClient *client, OrrMember *primary)
{
    return primary == orr_node_self(node) ||
           (primary != NULL &&
            orr_copies_probe_one(node, primary, orr_client_parked_at(node, client)));
}

/* An elected primary may still be storing its full copy. */
static bool
may_lack_log(const OrrNode *node, const OrrMember *primary)
{
    return primary->shard->start_offset > 0 ||
           (primary == orr_node_self(node) ? node->data.disk_failed
                                           : primary->probe.disk_failed);
}

/* The last member of a shard may go, but it must know that it is the last: only then
 * does it list its keys. */
bool
orr_quiesce_before_forget(OrrCommandContext *context, const OrrMember *member)
{
    OrrNode *node = orr_command_node(context);
    OrrClient *client = orr_command_client(context);
    bool may_write =
        member->probe.merges || node->era.kind->merges || orr_member_is_primary(member);
    OrrMember *primary = orr_members_primary_of(node->context.members, member->shard);
    bool has_answered = client->park_until != 0 && client->quiesced_in == client->park_until;
    OrrQuiescence answer = has_answered ? client->quiescence : ORR_QUIESCE_UNDER_WAY;

    /* A primary that starts has yet to learn whether its mate has data that it has lost. */
    if (node->role.fence == ORR_FENCE_BOOTING && member->shard == orr_node_self(node)->shard &&
        orr_member_is_in_reach(member) && orr_quiesce_park(node, client)) {
        return true;
    }
    if (answer == ORR_QUIESCE_LAST_COPY && orr_copies_is_last_member(member)) {
        answer = ORR_QUIESCE_UNDER_WAY;
    }
    if (ORR_PLANTED(&node->config.settings, FORGET_AT_ONCE) ||
        ((member->shard->slot_count == 0 || orr_node_may_lose_data(node)) &&
         orr_copies_is_last_member(member)) ||
        !orr_member_is_in_reach(member) || !orr_member_announced(member, ORR_CAN_QUIESCE)) {
        return false;
    }
    if (!may_write && is_primary_there(node, client, primary)) {
        if (!may_lack_log(node, primary)) {
            return false;
        }
    } else if (!may_write && has_answered && answer == ORR_QUIESCE_UNDER_WAY &&
               !orr_copies_is_last_member(member)) {
        /* No other member has told the replica that it stays. */
        answer = ORR_QUIESCE_LAST_COPY;
    }
    if (!waits_or_refuses(context, answer, member, &client->awaited)) {
        if (!may_write || !ignores_question(node, client, member)) {
            return false;
        }
        orr_reply_error(context->reply, ERROR_UNANSWERED);
    } else if (client->waiting == ORR_CLIENT_WAITS_FOR_KEY) {
        if (client->quiesce_asked_at < orr_client_parked_at(node, client)) {
            client->quiesce_asked_at = node->now.mono_ns;
        }
        send(node, member, ORR_MESSAGE_QUIESCE,
             (OrrMove){.number = client->id, .version = (uint64_t)client->park_until});
    }
    return true;
}

/* An operator who has emptied a member may move it, although the others lack its deletes. */
bool
orr_quiesce_before_replicate(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    OrrQuiescence own =
        orr_node_may_leave_shard(node) ? orr_quiesce_self(node) : ORR_QUIESCE_DONE;

    /* An empty primary may have deleted keys that its replicas still have. */
    if (own == ORR_QUIESCE_LAST_COPY && orr_keyspace_count(node->keyspace) == 0 &&
        (!orr_node_is_primary(node) || node->context.offset == 0)) {
        own = ORR_QUIESCE_UNDER_WAY;
    }
    return waits_or_refuses(context, own, orr_node_self(node), &node->leaving.awaited);
}

/* True if other members remain, but none of them may have the data of this replica. */
static bool
is_needed_as_copy(const OrrNode *node)
{
    const OrrMember *self = orr_node_self(node);

    return orr_node_has_slots_or_moved_keys(node) && node->era.kind->streams &&
           !orr_copies_is_last_member(self) && orr_copies_may_be_last(node, 0);
}

void
orr_quiesce_on_message(OrrNode *node, OrrMember *peer, const OrrMessage *message)
{
    const OrrMove *wait = &message->move;
    OrrClient *client = orr_client_find(node, wait->number);

    if ((wait->flags & ORR_QUIESCE_ASKS_MATE) != 0) {
        orr_departure_on_message(node, peer, message);
    } else if (message->type == ORR_MESSAGE_QUIESCE) {
        OrrMove answer = {
            .number = wait->number, .version = wait->version, .verdict = ORR_QUIESCE_LAST_COPY};

        if (!is_needed_as_copy(node)) {
            answer.verdict = (uint8_t)orr_quiesce_self(node);
            answer.body = orr_bytes(node->leaving.awaited.bytes, ORR_ID_SIZE);
        }
        send(node, peer, ORR_MESSAGE_QUIESCED, answer);
    } else if (client != NULL && (uint64_t)client->park_until == wait->version &&
               wait->verdict <= ORR_QUIESCE_LAST_COPY) {
        client->quiesced_in = client->park_until;
        client->quiescence = (OrrQuiescence)wait->verdict;
        client->awaited = ORR_ID_NONE;
        if (wait->body.size == ORR_ID_SIZE) {
            memcpy(client->awaited.bytes, wait->body.data, ORR_ID_SIZE);
        }
        if (wait->verdict == ORR_QUIESCE_DONE) {
            orr_node_unpark(node);
        }
    }
}
