/* peer.c - a frame of a member goes to the machine that it concerns. */
#include "election/epoch_vote/epochs.h"
#include "membership/tell.h"
#include "node/admission.h"
#include "node/base/coordinator.h"
#include "node/clients/forward.h"
#include "node/clients/pubsub.h"
#include "node/clients/quiesce.h"
#include "node/cluster/new_disk.h"
#include "node/cluster/other_settings.h"
#include "node/cluster/stale_replica.h"
#include "node/cluster/stranded.h"
#include "node/data/copies.h"
#include "node/lww/client_lww.h"
#include "node/lww/lww_node.h"
#include "node/moves/keys/move.h"
#include "node/rebalance/rebalance.h"

/* A frame of a life that is over; or the node has lost its disk, counts its lives from 1 again
 * and knows nobody. Then it introduces itself, and hears who answers and what it was: it goes
 * on above that. It may have heard what it was before it knew who speaks, and not listened; so
 * its probes are told, too. */
static void
remind(OrrNode *node, const OrrAddress *from, const OrrMember *peer, const OrrMessage *message,
       OrrEffects *out)
{
    OrrFact fact = orr_member_fact(peer, node->now.mono_ns);

    if (message->type == ORR_MESSAGE_MEET) {
        orr_detector_welcome(node->detector, node->now.mono_ns, from, message, out);
    }
    if (message->type == ORR_MESSAGE_MEET || message->type == ORR_MESSAGE_PING) {
        orr_gossip_send(node->context.gossip, from, &fact, 1, out);
    }
}

/* What the sender says of itself, for what is sent to it from now on. */
static void
note_speaker(const OrrNode *node, OrrMember *peer, const OrrMessage *message,
             OrrSpeaker speaker)
{
    bool restarted = message->incarnation != peer->capabilities_of;

    orr_members_set_capabilities(peer, message->incarnation,
                                 speaker.capabilities & orr_node_self(node)->capabilities);
    orr_node_note_contact(peer, speaker.contact);
    if (restarted) {
        peer->pinged_ns = 0;
    }
    if (message->type != ORR_MESSAGE_PONG) {
        peer->pinged_ns = MAX(peer->pinged_ns, (OrrTime)message->pulse.probe);
    }
}

/* A node that starts may be a wiped or restored voter. It abstains in the epoch that a peer has
 * reached at their first contact, because it may have voted in that one. */
static bool
may_have_voted(const OrrNode *node, const OrrMember *peer, const OrrPulse *pulse)
{
    return !ORR_PLANTED(&node->config.settings, VOTE_NOT_PERSISTED) &&
           peer->capabilities_of == 0 && pulse->log.id == 0 &&
           pulse->current_epoch > MAX(node->election->vote_epoch, 1) &&
           (node->now.mono_ns - node->context.boot_ns < node->context.lease_length.longest_ns ||
            orr_restored_is_waiting(node));
}

static void
hear_epoch(OrrNode *node, const OrrMember *peer, const OrrPulse *pulse, OrrEffects *out)
{
    bool skips = node->role.lost_epochs && pulse->log.id == 0;

    node->role.lost_epochs = false;
    orr_map_hear_epoch(node, pulse->current_epoch + (skips ? ORR_WIPED_EPOCHS : 0), out);
    if (may_have_voted(node, peer, pulse)) {
        node->election->vote_epoch = MIN(pulse->current_epoch, node->context.current_epoch);
        node->election->vote_for = ORR_ID_NONE;
    }
}

/* Forgotten nodes that reach only each other must not admit each other. */
static bool
speaks_for_cluster(const OrrNode *node, const OrrPulse *pulse)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count && pulse->is_forgotten != 0; i++) {
        if (orr_member_counts(members->list[i]) && !orr_member_answers(members->list[i])) {
            return false;
        }
    }
    return true;
}

/* A restarted node does not know when its ban ends, and `peer` may never have heard of it. */
static bool
is_ban_over(const OrrNode *node, const OrrMember *peer)
{
    const OrrMembers *members = node->context.members;

    if (node->role.banned_until != 0) {
        return node->now.mono_ns >= node->role.banned_until;
    }
    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (member != members->self && member != peer && orr_member_counts(member) &&
            member->probe.answered <= node->context.boot_ns) {
            return node->now.mono_ns - node->context.boot_ns >= node->config.settings.forget_ns;
        }
    }
    return true;
}

static void
on_pulse(OrrNode *node, const OrrAddress *from, OrrMember *peer, const OrrMessage *message,
         OrrEffects *out)
{
    const OrrPulse *pulse = &message->pulse;
    const OrrMember *self = orr_node_self(node);
    OrrTime now_ns = node->now.mono_ns;

    if (node->role.forgotten && message->type == ORR_MESSAGE_PONG && is_ban_over(node, peer) &&
        speaks_for_cluster(node, pulse)) {
        orr_node_set_forgotten(node, false, out); /* a peer refuses a node that it bans */
    }
    orr_new_disk_on_pulse(node, peer, pulse);
    hear_epoch(node, peer, pulse, out);
    note_speaker(node, peer, message, orr_node_take_facts(node, pulse->facts, out));
    orr_node_note_answer(node, from, message);
    orr_node_compare_peers(node, pulse, out);
    orr_node_compare_settings(node, peer, message, out);
    orr_admission_check_raft(node, from, peer, message, out);
    if (pulse->plan_stamp > node->context.plan_stamp) {
        OrrMapChange news = {
            .type = ORR_MAP_PLAN, .origin = ORR_MAP_HEARD, .plan.holder = peer};

        (void)orr_map_hear(node, &news, out);
    }
    if (pulse->log.id != 0 && node->consensus != NULL) {
        node->coordinator->receive(node, peer, message, out);
    }
    orr_node_hear_of_data(node, peer, pulse, out);
    orr_node_save_for_peer(node, peer, pulse);
    orr_stale_replica_on_pulse(node, peer, message);
    orr_detector_on_pulse(node->detector, now_ns, from, peer, message,
                          orr_node_after_epoch(node, message, out));
    orr_restored_on_pulse(node, peer, message);
    if (node->context.clocks_differ && node->context.clock_is_new &&
        message->type == ORR_MESSAGE_PONG) {
        orr_node_set_clock(node, out); /* a member of lww already serves by this clock */
    }
    if (message->type == ORR_MESSAGE_PONG && peer->shard == self->shard &&
        node->clients.parked > 0 && !orr_node_is_primary(node)) {
        orr_node_unpark(node); /* CLUSTER REPLICATE waits for this answer. */
    }
    orr_node_refute(node, out);
    orr_gossip_compare(node->context.gossip, now_ns, from, pulse, out);
    if (peer->shard == self->shard && orr_id_equal(&self->shard->primary, &peer->id) &&
        (pulse->flags & ORR_PULSE_PRIMARY) != 0) {
        orr_replication_pulse(node->replication, node->now, &peer->id, pulse->shard_epoch,
                              pulse->offset);
        if (message->type == ORR_MESSAGE_PING && (pulse->flags & ORR_PULSE_LEASE) != 0) {
            node->role.successor_unsettled = (pulse->flags & ORR_PULSE_ELECTED) != 0;
        }
    }
    /* A pulse names no shard. A sender with a later incarnation may have left this one. */
    if (peer->shard == self->shard && (pulse->flags & ORR_PULSE_PRIMARY) != 0 &&
        message->incarnation == peer->incarnation && orr_node_is_primary(node) &&
        pulse->shard_epoch == self->shard->epoch) {
        OrrMapChange twin = {
            .type = ORR_MAP_PRIMARY,
            .origin = ORR_MAP_HEARD,
            .primary = {.way = ORR_PRIMARY_TWIN,
                        .record = {self->shard->id, peer->id, pulse->shard_epoch, 0}}};

        (void)orr_map_hear(node, &twin, out);
    }
}

/* What a refusal means for this node comes as a fact, with its evidence; the word alone changes
 * nothing. But a peer hears a node that has refuted its tombstone only when that introduces
 * itself. */
static void
on_refusal(OrrNode *node, const OrrAddress *from, const OrrMessage *message, OrrEffects *out)
{
    OrrTime now_ns = node->now.mono_ns;

    node->frames.refused += message->refusal == ORR_REFUSAL_FOREIGN_CLUSTER;
    if (message->refusal == ORR_REFUSAL_FORGOTTEN && node->role.elected > 0 &&
        !node->role.forgotten &&
        now_ns - node->role.introduced_at >= orr_heartbeat_ns(&node->context) / 10) {
        node->role.introduced_at = now_ns;
        orr_detector_meet(node->detector, now_ns, from, out);
    }
}

/* Probes and gossip of other shards: what most frames are, in a large cluster. */
static bool
is_still(const OrrNode *node, const OrrMember *peer, OrrMessageType type)
{
    switch ((int)type) {
    case ORR_MESSAGE_PING:
    case ORR_MESSAGE_PONG:
    case ORR_MESSAGE_DIGESTS:
    case ORR_MESSAGE_RECORDS:
    case ORR_MESSAGE_REPORT:
        return peer->shard != orr_node_self(node)->shard;
    default:
        return false;
    }
}

/* What rides in a move's body: commands for a client elsewhere, or slots that change hands. */
static void
on_move(OrrNode *node, OrrMember *peer, const OrrMessage *message, OrrEffects *out)
{
    if (message->type == ORR_MESSAGE_FORWARD) {
        orr_forward_on_request(node, peer, &message->move, out);
    } else if (message->type == ORR_MESSAGE_RAFT || message->type == ORR_MESSAGE_RAFT_DATA) {
        if (node->consensus != NULL) {
            node->coordinator->receive(node, peer, message, out);
        }
    } else if (orr_message_is_of_plan(message->type)) {
        orr_node_on_plan(node, peer, message, out);
    } else if (message->type == ORR_MESSAGE_FORWARDED) {
        orr_forward_on_answer(node, peer, &message->move, out);
    } else if (message->type == ORR_MESSAGE_LWW || message->type == ORR_MESSAGE_LWW_STATUS) {
        orr_node_on_lww(node, peer, message);
    } else if (message->type == ORR_MESSAGE_LWW_READ ||
               message->type == ORR_MESSAGE_LWW_VERSIONS) {
        orr_reads_on_message(node, peer, message);
    } else if (message->type == ORR_MESSAGE_QUIESCE || message->type == ORR_MESSAGE_QUIESCED) {
        orr_quiesce_on_message(node, peer, message);
    } else if (message->type == ORR_MESSAGE_MOVE_TAKE &&
               (message->move.flags & ORR_TAKE_DRAINED) != 0) {
        orr_node_give_back(node, peer, &message->move, out);
    } else {
        orr_node_on_move(node, peer, message, out);
    }
}

/* False: a replica of the first release would lose when fields expire. One that has just
 * restarted may be of another release than before, and asks again when it has said what it can.
 */
static bool
can_copy(const OrrNode *node, const OrrMember *replica, const OrrMessage *request)
{
    return orr_keyspace_count_expiring_fields(node->keyspace) == 0 ||
           (orr_member_can(replica, ORR_CAN_READ_EXTRAS) &&
            replica->capabilities_of >= request->incarnation);
}

static void
dispatch(OrrNode *node, const OrrAddress *from, OrrMember *peer, const OrrMessage *message,
         OrrEffects *out)
{
    OrrTime now_ns = node->now.mono_ns;

    switch (orr_message_body(message->type)) {
    case ORR_BODY_PULSE:
        on_pulse(node, from, peer, message, out);
        break;
    case ORR_BODY_REFUSAL:
        on_refusal(node, from, message, out);
        break;
    case ORR_BODY_DIGESTS:
        orr_gossip_on_digests(node->context.gossip, now_ns, from, &message->digests, out);
        break;
    case ORR_BODY_FACTS:
        (void)orr_node_take_facts(node, message->facts, out);
        break;
    case ORR_BODY_REPORT:
        if (orr_id_equal(&message->report.accused, &peer->id) &&
            message->report.suspicion == ORR_SUSPICION_SLOW) {
            orr_node_on_sick_disk(node, peer, &message->report, out);
            break;
        }
        orr_detector_on_report(node->detector, now_ns, peer, &message->report, out);
        break;
    case ORR_BODY_VOTE_REQUEST:
        node->coordinator->receive(node, peer, message, out);
        break;
    case ORR_BODY_VOTE:
        (void)orr_node_take_facts(node, message->vote.facts, out);
        node->coordinator->receive(node, peer, message, out);
        break;
    case ORR_BODY_HANDOVER:
        orr_node_on_handover(node, peer, message, out);
        break;
    case ORR_BODY_SYNC:
        if (message->type == ORR_MESSAGE_SYNC_REQUEST &&
            orr_copies_refuse_diverged(node, peer, message, out)) {
            break;
        }
        if (message->type == ORR_MESSAGE_SYNC_REQUEST && !can_copy(node, peer, message)) {
            orr_copies_note_request(node, peer, message);
            orr_node_trace(
                node, ORR_TRACE_SYNC_REFUSED, &peer->id,
                peer->capabilities_of < message->incarnation &&
                        (peer->capabilities & ORR_CAN_READ_EXTRAS) != 0
                    ? "it has restarted, and has yet to say which release it runs"
                    : "fields of hashes expire, which its release cannot store: upgrade it",
                out);
        } else if (message->type != ORR_MESSAGE_SYNC_REQUEST ||
                   !orr_mates_needs_table_first(node, peer, message, out)) {
            orr_copies_note_request(node, peer, message);
            (void)orr_replication_received(node->replication, node->now, from, message, out);
        }
        break;
    case ORR_BODY_ECHO:
        orr_detector_on_echo(node->detector, now_ns, peer, message, out);
        break;
    case ORR_BODY_PUBLICATION:
        orr_pubsub_on_publish(node, &message->publication, out);
        break;
    case ORR_BODY_MOVE:
        on_move(node, peer, message, out);
        break;
    }
}

OrrStatus
orr_node_on_received(OrrNode *node, const OrrEvent *event, OrrEffects *out)
{
    const OrrAddress *from = &event->received.from;
    OrrMessage message;
    OrrMember *peer;

    if (node->life != ORR_LIFE_UP && node->role.former_asked_at == 0) {
        return ORR_OK; /* not born yet: as if it had not arrived */
    }
    if (!orr_node_open_frame(node, event, &message, out)) {
        return ORR_MALFORMED;
    }
    if (orr_id_equal(&message.sender, &node->sender.self)) {
        orr_node_on_own_id(node, from, &message, out);
        return ORR_OK;
    }
    if (!orr_message_is_for(&message, &node->sender.self)) {
        return ORR_OK; /* The sender means an earlier node at this address. */
    }
    peer =
        node->life == ORR_LIFE_UP ? orr_admission_find_sender(node, from, &message, out) : NULL;
    if (peer == NULL) {
        return ORR_OK; /* a stranger */
    }
    if (message.incarnation < peer->incarnation) {
        remind(node, from, peer, &message, out);
        return ORR_OK;
    }
    orr_detector_on_frame(node->detector, node->now.mono_ns, peer, out);
    if (orr_detector_is_late(node->detector, node->now.mono_ns, peer, &message)) {
        node->frames.late++;
        return ORR_OK;
    }
    node->keys_only =
        message.type == ORR_MESSAGE_STREAM || message.type == ORR_MESSAGE_STREAM_ACK;
    node->still = is_still(node, peer, message.type);
    dispatch(node, from, peer, &message, out);
    return ORR_OK;
}

void
orr_node_on_link(OrrNode *node, const OrrEvent *event, OrrEffects *out)
{
    const OrrAddress *address = &event->link.peer;
    OrrMember *peer;

    if (node->life != ORR_LIFE_UP) {
        return;
    }
    peer = orr_members_find_address(node->context.members, address);
    orr_replication_link(node->replication, node->now, address, event->link.state, out);
    orr_node_moves_link(node, address, event->link.state, out);
    if (event->link.state == ORR_LINK_DOWN || event->link.state == ORR_LINK_REFUSED) {
        orr_forward_link_down(node, address);
    }
    if (peer != NULL && peer != orr_node_self(node)) {
        orr_detector_on_link(node->detector, node->now.mono_ns, peer, event->link.state, out);
        if (event->link.state == ORR_LINK_REFUSED) {
            node->coordinator->notice(node, ORR_NOTICE_REFUSED, out);
        }
        if (event->link.state == ORR_LINK_REFUSED && node->era.kind->on_refusal != NULL) {
            node->era.kind->on_refusal(node, &peer->id);
        }
    }
}
