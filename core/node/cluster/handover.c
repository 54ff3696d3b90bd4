/* handover.c - a living primary gives its shard to a replica. */
#include "election/fitness.h"
#include "membership/lease_length.h"
#include "membership/staleness.h"
#include "membership/tell.h"
#include "node/base/coordinator.h"
#include "node/base/proposals.h"
#include "node/data/copies.h"
#include "node/internal.h"

/* An owner that is asked to hand over by force has so long to answer; then the voters ask it.
 */
#define FORCE_PATIENCE (500 * ORR_NS_PER_MS)
#define HANDOVER_AGAIN (50 * ORR_NS_PER_MS) /* until it is asked once more */

/* The successor needs this offset. A primary that is behind says 0 if that replica may lack old
 * data, too: the replica then waits for fuller ones. */
static uint64_t
offered_offset(const OrrNode *node)
{
    uint64_t required = orr_required_offset(orr_node_self(node)->shard);

    if (!node->role.behind) {
        return node->context.offset;
    }
    if (node->role.behind_offset < node->context.offset) { /* The histories differ. */
        return node->role.behind_offset;
    }
    return orr_node_may_have_old_files(node) || node->role.behind_offset < required
               ? 0
               : node->context.offset;
}

void
orr_node_send_handover(OrrNode *node, OrrMessageType type, const OrrMember *to, OrrEffects *out)
{
    OrrMessage message = {.type = type};

    message.handover.shard = orr_node_self(node)->shard->id;
    message.handover.shard_epoch = orr_node_self(node)->shard->epoch;
    message.handover.offset = offered_offset(node);
    message.handover.lease_ms = orr_lease_length_told(&node->context);
    orr_tell_member(&node->sender, out, to, &message);
}

void
orr_node_note_bid(OrrNode *node)
{
    node->role.handover.bids_until = node->now.mono_ns + node->context.lease_length.own_ns;
    node->role.handover.bids_in = orr_node_self(node)->shard->epoch;
}

bool
orr_node_is_taking_over(const OrrNode *node)
{
    return node->role.claim.pending || node->role.handover.waiting ||
           (node->now.mono_ns < node->role.handover.bids_until &&
            node->role.handover.bids_in == orr_node_self(node)->shard->epoch);
}

static void
stand(OrrNode *node, uint8_t flags, OrrTime until, OrrEffects *out)
{
    OrrMapChange change = {
        .type = ORR_MAP_PRIMARY,
        .primary = {.way = ORR_PRIMARY_STAND, .vote_flags = flags, .until = until}};

    node->role.handover.waiting = false;
    orr_node_note_bid(node);
    (void)orr_map_propose(node, &change, ORR_NO_MAP_RECEIPT, out);
}

bool
orr_node_has_recent_data(const OrrNode *node)
{
    return node->context.data_epoch >= orr_node_self(node)->shard->since &&
           (orr_fitness_of_self(&node->context) == ORR_STANDING_YES ||
            node->now.mono_ns < node->role.recent_until);
}

/* An empty primary offers its shard to any replica with data. The data of a replica that has
 * not been in sync lately may be of any age, so it waits for a silent mate, too. */
const OrrMember *
orr_node_defers_to(const OrrNode *node)
{
    const OrrMember *self = orr_node_self(node);

    if (node->context.offset == 0 ? node->emptied.held == 0 : orr_node_has_recent_data(node)) {
        return NULL;
    }
    for (const OrrMember *mate = self->shard->mates; mate != NULL; mate = mate->next_mate) {
        bool is_silent = mate->pulse_at == 0 || node->now.mono_ns - mate->pulse_at >
                                                    node->config.settings.node_timeout_ns;

        if (mate != self && !orr_member_is_primary(mate) && orr_member_counts(mate) &&
            mate->role != ORR_ROLE_WITNESS &&
            (is_silent || mate->offset > orr_offset_in_history(&node->context))) {
            return mate;
        }
    }
    return NULL;
}

/* A replica that has not answered since the request to stop may have more data. */
static bool
has_heard_all_replicas(const OrrNode *node)
{
    for (const OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        if (orr_copies_is_copy(node, mate) && !orr_member_is_primary(mate) &&
            mate->probe.refused_since == 0 && mate->probe.answered < node->leaving.began_at) {
            return false;
        }
    }
    return true;
}

void
orr_node_on_handover(OrrNode *node, OrrMember *peer, const OrrMessage *message, OrrEffects *out)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    const OrrHandover *handover = &message->handover;
    bool from_primary = orr_id_equal(&shard->primary, &peer->id);

    if (!orr_id_equal(&handover->shard, &shard->id) || peer->shard != shard ||
        handover->shard_epoch != shard->epoch) {
        return;
    }
    if (orr_node_is_primary(node)) {
        /* Until its electors know of its victory, a primary could not vote for its successor,
         * and during a pause they would not learn of it. The replica asks again. */
        if (message->type == ORR_MESSAGE_HANDOVER && orr_node_leads(node) &&
            node->coordinator->may_hand_over(node)) {
            node->role.paused_until =
                node->now.mono_ns +
                2 * orr_lease_length_at_least(&node->context, handover->lease_ms);
        }
        if (node->role.paused_until > node->now.mono_ns) {
            orr_node_send_handover(node, ORR_MESSAGE_HANDOVER_READY, peer, out);
        }
    } else if (from_primary && message->type == ORR_MESSAGE_HANDOVER) {
        /* This node may have lost data since the primary got its last acknowledgement. A
         * stopping node takes over only to pass on writes that the primary has lost. */
        if (!node->context.loading && !node->data.disk_failed &&
            (node->leaving.until == 0
                 ? node->context.offset >= handover->offset
                 : node->context.offset > handover->offset && has_heard_all_replicas(node)) &&
            ((handover->offset > 0 && !node->emptied.is_catching_up) ||
             orr_node_defers_to(node) == NULL)) {
            stand(node, ORR_VOTE_CONSENT, node->now.mono_ns + node->context.lease_length.own_ns,
                  out);
        }
    } else if (from_primary && node->role.handover.waiting) {
        if (node->role.handover.forced &&
            !node->role.handover.ready) { /* for its last writes */
            node->role.handover.until += orr_heartbeat_ns(&node->context);
        }
        node->role.handover.ready = true;
        node->role.handover.offset = handover->offset;
    }
}

/* Again and again: a datagram may be lost, and an owner that asks for its own lease anew, as
 * all do when other shards have changed hands, gives nothing away until it has it. */
static void
go_on_asking(OrrNode *node, OrrEffects *out)
{
    const OrrMember *primary =
        orr_members_primary_of(node->context.members, orr_node_self(node)->shard);

    node->role.handover.again_at = node->now.mono_ns + HANDOVER_AGAIN;
    /* An operator may remove the old primary as soon as this node has taken over. */
    if (orr_node_is_storing_copy(node) && !node->role.handover.forced) {
        node->role.handover.until = node->now.mono_ns + node->context.lease_length.own_ns;
    } else if (primary != NULL && primary != orr_node_self(node) &&
               (node->role.handover.forced || !orr_node_lacks_log(node))) {
        orr_node_send_handover(node, ORR_MESSAGE_HANDOVER, primary, out);
    }
}

static void
ask_for_handover(OrrNode *node, OrrTime patience_ns, OrrEffects *out)
{
    node->role.handover.waiting = true;
    node->role.handover.ready = false;
    node->role.handover.until = node->now.mono_ns + patience_ns;
    go_on_asking(node, out);
}

OrrStatus
orr_node_failover(OrrNode *node, OrrFailoverWish wish, OrrEffects *out)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    const OrrMember *primary = orr_members_primary_of(node->context.members, shard);

    if (orr_node_is_primary(node) || orr_node_self(node)->role == ORR_ROLE_WITNESS ||
        node->leaving.until != 0) {
        return ORR_REFUSED;
    }
    bool there = primary != NULL && primary->state != ORR_MEMBER_FAILED;

    switch (wish) {
    case ORR_FAILOVER_NORMAL:
        if (!there) {
            return ORR_REFUSED;
        }
        node->role.handover.forced = false;
        ask_for_handover(node, node->context.lease_length.own_ns, out);
        break;
    case ORR_FAILOVER_FORCE:
        /* an owner that lives has a lease that no voter can go back on: but it can itself */
        if (there && primary->probe.suspicion == ORR_SUSPICION_NONE) {
            node->role.handover.forced = true;
            ask_for_handover(node, MIN(orr_heartbeat_ns(&node->context), FORCE_PATIENCE), out);
        } else {
            stand(node, ORR_VOTE_FORCE, ORR_NEVER, out);
        }
        break;
    }
    return ORR_OK;
}

/* Time */

/* A primary that has lost all its data, or old ones, would serve without them, so only an
 * operator ends its wait. Otherwise the last writes are at stake, as in any failover. */
bool
orr_node_waits_for_copy(const OrrNode *node, const OrrMember *replica)
{
    if (replica == NULL || !orr_member_counts(replica) ||
        replica->shard != orr_node_self(node)->shard) {
        return false;
    }
    return node->context.offset == 0 || node->emptied.held != 0 ||
           orr_node_lacks_old_data(node) ||
           node->now.mono_ns - replica->probe.heard <
               orr_replica_validity_ns(&node->config.settings);
}

static void
offer_to_fuller_replica(OrrNode *node, OrrEffects *out)
{
    const OrrMember *replica =
        orr_members_find(node->context.members, &node->role.behind_replica);

    node->role.handover.until = node->now.mono_ns + orr_heartbeat_ns(&node->context);
    if (orr_node_waits_for_copy(node, replica)) {
        if (orr_node_expects_fuller_asker(node, replica)) {
            node->role.handover.until = node->now.mono_ns + HANDOVER_AGAIN;
        } else {
            orr_node_send_handover(node, ORR_MESSAGE_HANDOVER, replica, out);
        }
        return;
    }
    node->role.behind = false;
    orr_node_trace(node, ORR_TRACE_NOTE, &node->role.behind_replica,
                   "gave up waiting for a replica with newer data", out);
}

/* The offset of a replica that does not follow the primary may be of another history. */
static bool
has_caught_up(const OrrNode *node)
{
    OrrReplicationView view;

    node->era.kind->view(node, &view);
    return view.link_up && node->context.offset >= node->role.handover.offset;
}

void
orr_node_handover_time(OrrNode *node, OrrEffects *out)
{
    OrrTime now_ns = node->now.mono_ns;

    if (node->role.behind && orr_node_is_primary(node) && now_ns >= node->role.handover.until) {
        offer_to_fuller_replica(node, out);
    }
    if (!node->role.handover.waiting) {
        return;
    }
    if (node->role.handover.ready && has_caught_up(node)) {
        stand(node, ORR_VOTE_CONSENT, node->role.handover.until, out);
    } else if (now_ns >= node->role.handover.until && node->role.handover.forced) {
        stand(node, ORR_VOTE_FORCE, ORR_NEVER, out);
    } else if (now_ns >= node->role.handover.until) {
        node->role.handover.waiting = false;
        orr_node_trace(node, ORR_TRACE_NOTE, NULL, "gave up a manual failover: out of time",
                       out);
    } else if (!node->role.handover.ready && now_ns >= node->role.handover.again_at) {
        go_on_asking(node, out);
    }
}

OrrTime
orr_node_handover_deadline(const OrrNode *node)
{
    OrrTime now_ns = node->now.mono_ns;
    OrrTime deadline = ORR_NEVER;

    if ((node->role.behind && orr_node_is_primary(node)) || node->role.handover.waiting) {
        deadline = MIN(deadline, MAX(node->role.handover.until, now_ns));
    }
    if (node->role.handover.waiting && node->role.handover.ready) {
        deadline = MIN(deadline, now_ns + 10 * ORR_NS_PER_MS);
    } else if (node->role.handover.waiting) {
        deadline = MIN(deadline, MAX(node->role.handover.again_at, now_ns));
    }
    return deadline;
}

bool
orr_node_awaits_fuller_replica(const OrrNode *node)
{
    return node->context.offset == 0 && node->era.kind->streams &&
           (node->emptied.has_heard || node->emptied.held >= ORR_FILLED_MIN) &&
           orr_node_defers_to(node) != NULL;
}
