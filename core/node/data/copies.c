#include "node/data/copies.h"

#include "base/like.h"
#include "data/replication_node.h"
#include "membership/tell.h"
#include "node/base/coordinator.h"

#define OVERTAKEN_MAX (100 * ORR_NS_PER_MS) /* The stream overtakes a probe by less. */

/* Until then the previous primary may get a lease from voters that have not heard of this one,
 * and depose it ("Rivals" in election/epoch_vote/lease.h). */
static bool
is_election_known(const OrrNode *node)
{
    return node->context.members->voters_named ||
           (node->coordinator->may_hand_over(node) &&
            orr_node_voters_answered(node, node->role.promoted_at));
}

/* A failed replica may only be cut off, and win the next election. But a new process and a
 * former primary start no election before they have caught up (election/fitness.c), unless
 * `unsafe-promotion` lets them. */
static bool
could_be_elected(const OrrNode *node, const OrrMember *failed)
{
    return node->config.settings.unsafe_promotion ||
           (orr_replication_has_replaced(node->replication, &failed->id)
                ? !is_election_known(node)
                : failed->probe.refused_since == 0);
}

bool
orr_mates_are_caches(const OrrNode *node)
{
    if (!orr_node_may_lose_data(node) || node->saved.ended_bans.kept_data) {
        return false;
    }
    for (const OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        if (mate->probe.keeps_data && mate->role != ORR_ROLE_WITNESS &&
            (orr_member_counts(mate) || !orr_mates_is_banned(node, mate))) {
            return false;
        }
    }
    return true;
}

/* A Raft log applies a FORGET only when a majority has stored it. `lowest-id` asks no majority.
 */
static bool
confirms_bans(const OrrNode *node)
{
    return !node->context.members->voters_named &&
           node->config.settings.coordination != ORR_COORDINATION_LOWEST_ID &&
           !orr_imitates(&node->config.settings);
}

bool
orr_mates_is_banned(const OrrNode *node, const OrrMember *member)
{
    return member->probe.is_ban_confirmed || !confirms_bans(node);
}

bool
orr_mates_may_be_unknown(const OrrNode *node)
{
    return !node->saved.ended_bans.is_confirmed && node->context.members->counting > 1 &&
           confirms_bans(node) && !orr_mates_are_caches(node);
}

bool
orr_mates_include(const OrrNode *node, OrrMateSet set, const OrrMember *member)
{
    const OrrMember *self = orr_node_self(node);

    if (set == ORR_MATES_NONE || member == self || member->shard != self->shard ||
        (!orr_member_counts(member) && orr_mates_is_banned(node, member)) ||
        member->role == ORR_ROLE_WITNESS) {
        return false;
    }
    return member->state == ORR_MEMBER_ALIVE ||
           (set == ORR_MATES_ELECTABLE && !orr_mates_are_caches(node) &&
            could_be_elected(node, member));
}

OrrMateSet
orr_mates_without(const OrrNode *node, OrrMateSet set, const OrrMember *member)
{
    if (!orr_mates_include(node, set, member)) {
        return set;
    }
    return member->state == ORR_MEMBER_ALIVE ? ORR_MATES_NONE : ORR_MATES_ALIVE;
}

bool
orr_node_is_safe(const OrrNode *node, uint64_t position, OrrHolders need)
{
    OrrHolders has = node->era.kind->holders(node, position);

    return (has.disk || !need.disk) && has.copies >= need.copies && has.all >= need.all &&
           (need.all != ORR_MATES_ELECTABLE || !orr_mates_may_be_unknown(node));
}

bool
orr_node_is_synced(OrrNode *node, uint64_t offset, OrrEffects *out)
{
    if (orr_node_may_lose_data(node) ||
        orr_node_is_safe(node, offset, (OrrHolders){.disk = true})) {
        return true;
    }
    orr_node_flush_data(node, out);
    if (node->data.log_file.sync_op == 0 && !node->data.disk_failed) {
        (void)orr_node_sync_data(node, out);
    }
    return false;
}

uint32_t
orr_copies_acked(const OrrNode *node, uint64_t position)
{
    if (node->era.change != NULL) { /* the position may be of an earlier era */
        position = MIN(position, orr_copies_position(node));
    }
    return node->era.kind->holders(node, position).copies;
}

bool
orr_copies_is_attached(const OrrNode *node, const OrrMember *member)
{
    OrrReplicaView view;

    for (size_t i = 0; orr_replication_replica(node->replication, i, &view) == ORR_OK; i++) {
        if (orr_id_equal(&view.id, &member->id)) {
            return true;
        }
    }
    return false;
}

void
orr_copies_note_request(const OrrNode *node, OrrMember *member, const OrrMessage *message)
{
    member->probe.has_followed |= message->type == ORR_MESSAGE_STREAM_ACK;
    if (message->type == ORR_MESSAGE_SYNC_REQUEST) {
        member->probe.takes_our_data = orr_replication_would_send(node->replication, message);
        member->probe.has_followed |= message->sync.offset > 0;
        member->probe.stays_for = 0; /* A full copy may follow, which it has yet to store. */
    }
}

/* True if an operator may have let this primary serve without the sender's data, and either
 * node would lose its own data to the other. */
static bool
has_diverged(const OrrNode *node, const OrrMessage *request)
{
    bool is_readmitted = request->incarnation >= ORR_ADMIT_STEP;

    if (is_readmitted && !orr_node_may_lose_data(node) &&
        orr_replication_has_begun_anew(node->replication, request)) {
        return true;
    }
    return (is_readmitted || orr_node_lost_data(node) > 0 || node->emptied.acknowledged > 0) &&
           orr_replication_has_diverged(node->replication, request);
}

bool
orr_copies_refuse_diverged(OrrNode *node, OrrMember *member, const OrrMessage *request,
                           OrrEffects *out)
{
    bool has_warned = member->probe.has_diverged;

    member->probe.has_diverged =
        member->shard == orr_node_self(node)->shard && has_diverged(node, request);
    if (!member->probe.has_diverged) {
        return false;
    }
    orr_node_trace(node, ORR_TRACE_SYNC_REFUSED, &member->id,
                   "it has data that this primary lost before its last writes", out);
    if (!has_warned) {
        orr_node_warn(
            node,
            "a replica has the lost data: FAILOVER FORCE there drops the later writes, "
            "and an empty directory there keeps them",
            out);
    }
    return true;
}

bool
orr_node_refuses_replica(const OrrNode *node, const OrrId *replica)
{
    const OrrMember *member = orr_members_find(node->context.members, replica);

    return member != NULL && member->probe.has_diverged && orr_member_counts(member);
}

bool
orr_copies_is_copy(const OrrNode *node, const OrrMember *mate)
{
    return mate != orr_node_self(node) && mate->role != ORR_ROLE_WITNESS &&
           orr_member_counts(mate);
}

bool
orr_copies_can_store(const OrrNode *node, const OrrMember *mate)
{
    return orr_copies_is_copy(node, mate) && orr_member_is_in_reach(mate) &&
           !mate->probe.disk_failed;
}

/* A replica whose disk has failed acknowledges writes that it loses when it restarts. */
static uint64_t
known_offset(const OrrNode *node, const OrrMember *mate)
{
    OrrReplicaView view;

    if (mate->probe.disk_failed) {
        return 0;
    }
    for (size_t i = 0; orr_replication_replica(node->replication, i, &view) == ORR_OK; i++) {
        if (orr_id_equal(&view.id, &mate->id) && !view.copying) {
            return view.acked_offset;
        }
    }
    return mate->shard_epoch == mate->shard->epoch ? mate->offset : 0;
}

uint64_t
orr_copies_least_offset(const OrrNode *node)
{
    const OrrMember *self = orr_node_self(node);
    uint64_t least = node->context.offset;

    for (const OrrMember *mate = self->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (orr_copies_is_copy(node, mate)) {
            least = MIN(least, known_offset(node, mate));
        }
    }
    return least;
}

static bool
can_be_reached(const OrrNode *node, const OrrMember *member)
{
    if (member == orr_node_self(node)) {
        return node->era.writes == ORR_WRITES_ALWAYS ||
               (node->era.writes == ORR_WRITES_AS_PRIMARY && orr_node_is_primary(node));
    }
    return member->state == ORR_MEMBER_ALIVE && member->role != ORR_ROLE_WITNESS &&
           orr_member_answers(member);
}

OrrMember *
orr_copies_contact(const OrrNode *node, const OrrShard *shard)
{
    OrrMember *self = orr_node_self(node);
    OrrMember *primary;

    if (shard == NULL) {
        return NULL;
    }
    primary = orr_members_primary_of(node->context.members, shard);
    /* This node assumes that the others are set as it is. Replicas that are set to async accept
     * no writes, and would send a client to each other. So would members that miss others. */
    if (!orr_replication_kind(&node->config.settings)->merges ||
        (shard == self->shard && (!node->era.kind->merges || node->saved.missing.count > 0)) ||
        (primary != NULL && can_be_reached(node, primary))) {
        return primary;
    }
    if (shard == self->shard && can_be_reached(node, self)) {
        return self;
    }
    for (OrrMember *mate = shard->mates; mate != NULL; mate = mate->next_mate) {
        if (can_be_reached(node, mate)) {
            return mate;
        }
    }
    return primary;
}

bool
orr_copies_is_last_member(const OrrMember *member)
{
    for (const OrrMember *mate = member->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != member && mate->role != ORR_ROLE_WITNESS && orr_member_counts(mate)) {
            return false;
        }
    }
    return true;
}

/* A probe may be older than the last write of the stream. After a power cut the link still
 * seems to be up. */
static bool
is_primary_with_less(const OrrNode *node, const OrrMember *mate)
{
    OrrReplicationView view;

    node->era.kind->view(node, &view);
    return orr_member_is_primary(mate) && mate->pulse_at != 0 &&
           mate->offset < node->context.offset &&
           (!view.link_up ||
            (node->era.kind->streams && mate->pulse_at - view.heard_ns > OVERTAKEN_MAX));
}

bool
orr_copies_are_gone(const OrrNode *node)
{
    for (const OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        if (orr_copies_is_copy(node, mate) && mate->probe.tombstone_at != node->now.mono_ns &&
            !(mate->offset == 0 && is_primary_with_less(node, mate))) {
            return false;
        }
    }
    return true;
}

bool
orr_copies_has_our_data(const OrrNode *node, const OrrMember *mate)
{
    bool lags =
        node->era.kind->streams && mate->offset < node->context.offset &&
        (!orr_member_is_primary(mate) ||
         (node->context.data_epoch >= mate->shard->since && is_primary_with_less(node, mate)));

    return mate != orr_node_self(node) && mate->offset > 0 && !lags &&
           orr_member_counts(mate) && orr_member_answers(mate);
}

bool
orr_copies_may_be_last(const OrrNode *node, OrrTime since_ns)
{
    const OrrMember *self = orr_node_self(node);

    for (const OrrMember *mate = self->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (orr_copies_has_our_data(node, mate) && mate->probe.answered >= since_ns) {
            return false;
        }
    }
    return !orr_node_is_primary(node) && !orr_node_may_lose_data(node) &&
           (orr_keyspace_count(node->keyspace) > 0 || node->transit.holds != NULL);
}

bool
orr_copies_probe_one(OrrNode *node, OrrMember *member, OrrTime since_ns)
{
    if (member->probe.answered < since_ns && member->probe.sent < since_ns) {
        orr_detector_probe(node->detector, node->now.mono_ns, member, node->out);
    }
    return member->probe.answered >= since_ns;
}

bool
orr_copies_probe(OrrNode *node, OrrTime since_ns)
{
    bool have_answered = true;

    for (OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        if (orr_copies_is_copy(node, mate) && !orr_copies_probe_one(node, mate, since_ns)) {
            have_answered = false;
        }
    }
    return have_answered;
}
