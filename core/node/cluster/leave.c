/* leave.c - a primary that is asked to leave hands its shard to a replica first: it
 * acknowledges no more writes, waits until a replica has all of them, and lets that one stand
 * with its consent. It stays until that election is settled: in a small cluster the successor
 * has no majority of its electors without it. Without a replica that follows, or a majority
 * that votes, it just goes. Under lww every member also waits until one that stays has its
 * data. */
#include "membership/members.h"
#include "membership/tell.h"
#include "node/base/coordinator.h"
#include "node/base/notes.h"
#include "node/data/copies.h"
#include "node/internal.h"

#define LEAVE_MAX (5 * ORR_NS_PER_S)      /* a process manager does not wait for ever */
#define ACK_PAUSE (20 * ORR_NS_PER_MS)    /* between two looks at how far replicas are */
#define PROBE_AGAIN (250 * ORR_NS_PER_MS) /* A heartbeat may be longer than LEAVE_MAX. */

typedef struct Replicas {
    const OrrMember *ready; /* has everything; or NULL */
    size_t following;
    OrrTime heard_ns; /* One of these was last heard then. */
} Replicas;

/* Only members of lww say so. Such a member would not stand. */
static bool
is_stopping(const OrrNode *node, const OrrMember *member)
{
    return node->era.kind->handed_to != NULL &&
           node->era.kind->handed_to(node, &member->id) == ORR_SHARING_IMPOSSIBLE;
}

/* Such a replica could be elected before its full copy has ended. A new one could not. */
static bool
has_old_data(const OrrNode *node, const OrrMember *replica)
{
    return node->era.kind->streams && replica->probe.has_followed;
}

static Replicas
look_at_replicas(const OrrNode *node)
{
    Replicas result = {};
    OrrReplicaView view;

    for (size_t i = 0; node->era.kind->replica(node, i, &view) == ORR_OK; i++) {
        const OrrMember *member = orr_members_find(node->context.members, &view.id);

        if (member == NULL || member->shard != orr_node_self(node)->shard ||
            (view.copying && !has_old_data(node, member)) ||
            member->state != ORR_MEMBER_ALIVE || member->probe.refused_since != 0 ||
            member->probe.disk_failed) {
            continue;
        }
        result.following++;
        if (view.copying) { /* A full copy on a slow link holds up all answers. */
            result.heard_ns = node->now.mono_ns;
        } else if (orr_member_answers(member)) { /* Otherwise it may not get the stream. */
            result.heard_ns = MAX(result.heard_ns, view.heard_ns);
        }
        if (result.ready == NULL && !view.copying &&
            view.acked_offset >= node->context.offset && !is_stopping(node, member)) {
            result.ready = member;
        }
    }
    return result;
}

/* A replica whose connection has just broken asks for the stream again in a moment. */
static bool
awaits_replica(const OrrNode *node)
{
    for (const OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        if (node->era.kind->streams && !orr_member_is_primary(mate) &&
            orr_copies_can_store(node, mate) && !orr_copies_is_attached(node, mate)) {
            return true;
        }
    }
    return false;
}

/* Where the kind of coordination names the voters, the vote follows the primary later. */
bool
orr_node_is_needed_as_voter(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    return members->voters_named &&
           (!orr_members_is_settled(members) ||
            (members->voters == 1 && orr_members_is_voter(members, members->self)));
}

/* Under lww one member that has the writes suffices, because it passes them on in its turn. */
static OrrSharing
look_at_mates(const OrrNode *node)
{
    const OrrMember *self = orr_node_self(node);
    OrrSharing result = ORR_SHARING_DONE;

    if (node->era.kind->handed_to == NULL || node->role.forgotten ||
        self->shard->slot_count == 0) {
        return ORR_SHARING_DONE;
    }
    for (const OrrMember *mate = self->shard->mates; mate != NULL; mate = mate->next_mate) {
        OrrSharing sharing = ORR_SHARING_IMPOSSIBLE;

        if (!orr_copies_is_copy(node, mate)) {
            continue;
        }
        if (orr_copies_can_store(node, mate)) {
            sharing = node->era.kind->handed_to(node, &mate->id);
        }
        if (sharing == ORR_SHARING_DONE) {
            return sharing;
        }
        result = result == ORR_SHARING_UNDER_WAY ? result : sharing;
    }
    return result;
}

static bool
is_in_reach(const OrrMembers *members, const OrrMember *voter, const void *context)
{
    (void)context;
    return voter == members->self || orr_member_is_in_reach(voter);
}

bool
orr_node_must_pass_on_vote(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    bool is_needed = members->voters_named ? members->self->shard->slot_count == 0 &&
                                                 orr_node_is_needed_as_voter(node)
                                           : !orr_members_is_settled(members);
    bool has_successor = false;

    for (size_t i = 0; is_needed && i < members->count && !has_successor; i++) {
        const OrrMember *member = members->list[i];

        has_successor = member != members->self && member->shard->slot_count > 0 &&
                        is_in_reach(members, member, NULL);
    }
    return has_successor && !node->role.forgotten && orr_members_is_elector(members) &&
           orr_members_agree(members, is_in_reach, NULL);
}

bool
orr_node_has_departed_vote(const OrrNode *node)
{
    return !orr_members_vote_in_person(node->context.members) && !node->role.forgotten &&
           orr_members_has_departed(node->context.members);
}

bool
orr_node_awaits_voters(OrrNode *node, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;
    bool waits = false;

    if (orr_members_vote_in_person(members) || members->departures == 0 ||
        node->role.forgotten || !orr_node_is_primary(node) ||
        members->self->shard->slot_count > 0) {
        return false;
    }
    for (uint32_t i = 0; i < orr_members_electors(members); i++) {
        OrrMember *voter = orr_members_elector(members, i).member;

        if (voter != NULL && voter != members->self && orr_member_is_in_reach(voter) &&
            orr_member_announced(voter, ORR_CAN_QUIESCE) &&
            voter->probe.settled_slots_digest != orr_slotmap_digest(node->context.slotmap)) {
            waits = true;
            if (voter->probe.awaiting == 0) { /* A second probe would confirm nothing. */
                orr_detector_probe(node->detector, node->now.mono_ns, voter, out);
            }
        }
    }
    return waits;
}

/* The primary counts only if it has answered since that time. */
static bool
has_mate_that_can_store(const OrrNode *node, OrrTime since_ns)
{
    for (const OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        if (orr_copies_can_store(node, mate) &&
            (!orr_member_is_primary(mate) || mate->probe.answered >= since_ns)) {
            return true;
        }
    }
    return false;
}

/* With another member the hand-over comes first, and a snapshot would delay its vote. */
static bool
has_sole_copy_in_memory(const OrrNode *node)
{
    return !has_mate_that_can_store(node, 0) && orr_node_lacks_log(node);
}

bool
orr_node_has_slots_or_moved_keys(const OrrNode *node)
{
    return orr_node_self(node)->shard->slot_count > 0 || node->context.moves_keys;
}

/* True for a replica until another member shows its data, after the request to leave. */
static bool
may_have_last_writes(const OrrNode *node)
{
    return node->era.kind->streams && !node->role.forgotten &&
           orr_node_self(node)->shard->slot_count > 0 &&
           orr_copies_may_be_last(node, node->leaving.began_at);
}

/* The primary may just have died, or have lost data. This replica can then take over, and hand
 * over to another member as any primary does. A silent member may return in time. */
static bool
waits_for_other_copy(const OrrNode *node)
{
    for (const OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        if (orr_copies_is_copy(node, mate) && mate->probe.refused_since == 0 &&
            !mate->probe.disk_failed) {
            return may_have_last_writes(node);
        }
    }
    return false;
}

bool
orr_node_lacks_successor(const OrrNode *node)
{
    return node->leaving.until != 0 && node->era.kind->streams &&
           !has_mate_that_can_store(node, node->leaving.began_at);
}

static bool
has_cause_to_stay(OrrNode *node, OrrEffects *out)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    const OrrMember *primary = orr_members_primary_of(node->context.members, shard);

    if (orr_node_awaits_voters(node, out) || orr_node_must_pass_on_vote(node) ||
        (has_sole_copy_in_memory(node) && orr_node_is_saving(node)) ||
        orr_node_is_storing_copy(node)) {
        return true;
    }
    if (look_at_mates(node) == ORR_SHARING_UNDER_WAY) {
        return true;
    }
    if (waits_for_other_copy(node)) {
        (void)orr_copies_probe(node,
                               MAX(node->leaving.began_at, node->now.mono_ns - PROBE_AGAIN));
        return true;
    }
    if (!orr_node_has_slots_or_moved_keys(node) || primary == NULL) {
        return false;
    }
    if (!orr_node_is_primary(node)) {
        if (orr_node_is_taking_over(node) && has_mate_that_can_store(node, 0)) {
            return true; /* It may be elected, and must then hand over. */
        }
        return (node->role.successor_unsettled || orr_node_is_needed_as_voter(node) ||
                orr_node_is_taking_over(node)) &&
               orr_member_is_in_reach(primary);
    }
    return (orr_node_leads(node) || orr_fence_is_short(node->role.fence)) &&
           (look_at_replicas(node).following > 0 || awaits_replica(node));
}

/* If the node never starts again, no ledger will list these writes. */
static void
warn_of_unconfirmed_writes(OrrNode *node, OrrEffects *out)
{
    bool replica_lags = node->era.kind->streams && orr_node_is_primary(node) &&
                        !node->role.forgotten && orr_node_has_slots_or_moved_keys(node) &&
                        orr_copies_least_offset(node) < node->context.offset;

    if (replica_lags || may_have_last_writes(node) || look_at_mates(node) != ORR_SHARING_DONE) {
        orr_node_warn(node, ORR_NOTE_STOPS_UNCONFIRMED, out);
    }
}

static void
wait_from(OrrNode *node, OrrTime begin_ns)
{
    node->leaving.until = MAX(node->leaving.until,
                              begin_ns + MIN(LEAVE_MAX, node->config.settings.node_timeout_ns));
    node->leaving.lag_until = MAX(node->leaving.lag_until, begin_ns + LEAVE_MAX);
}

/* A node timeout may be too short for a member that lags. The wait for such a member thus ends
 * a node timeout after its last sign of life, or after LEAVE_MAX. A cache does not wait so
 * long. */
static void
wait_for_lagging_member(OrrNode *node)
{
    OrrTime heard_ns = node->now.mono_ns;

    if (orr_node_may_lose_data(node)) {
        return;
    }
    if (orr_node_is_primary(node) && node->era.kind->streams) {
        Replicas replicas = look_at_replicas(node);

        if (replicas.ready != NULL) {
            return;
        }
        heard_ns = awaits_replica(node) ? heard_ns : replicas.heard_ns;
    } else if (look_at_mates(node) != ORR_SHARING_UNDER_WAY && !waits_for_other_copy(node)) {
        return;
    }
    OrrTime until = heard_ns + node->config.settings.node_timeout_ns;

    node->leaving.until = MAX(node->leaving.until, MIN(until, node->leaving.lag_until));
}

OrrStatus
orr_node_on_leave(OrrNode *node, OrrEffects *out)
{
    if (node->life == ORR_LIFE_UP && node->leaving.until == 0 &&
        has_sole_copy_in_memory(node)) {
        orr_node_retry_log(node, out); /* The disk may work again. */
    }
    if (node->life == ORR_LIFE_UP) {
        orr_node_close_log(node, out);
    }
    if (node->life != ORR_LIFE_UP || node->leaving.until != 0) {
        return ORR_REFUSED;
    }
    node->leaving.began_at = node->now.mono_ns;
    node->era.kind->begin_leave(node, ORR_NEVER);
    if (!has_cause_to_stay(node, out)) {
        warn_of_unconfirmed_writes(node, out);
        return ORR_REFUSED;
    }
    wait_from(node, node->now.mono_ns);
    node->leaving.is_replica = !orr_node_is_primary(node);
    node->leaving.again_at = node->leaving.tell_at = node->now.mono_ns;
    orr_node_trace(node, ORR_TRACE_NOTE, NULL, "hands over before it leaves", out);
    orr_node_leave_time(node, out);
    return ORR_OK;
}

/* The wait begins again after a full copy. At a replica it also does so after the last writes
 * of a paused primary, with a bid, and with the first victory. */
static void
extend_wait(OrrNode *node)
{
    OrrTime now_ns = node->now.mono_ns;

    if (node->leaving.is_replica && orr_node_is_primary(node)) {
        node->leaving.is_replica = false;
        wait_from(node, now_ns);
    } else if (orr_node_is_storing_copy(node) ||
               (node->role.handover.waiting && node->role.handover.ready)) {
        wait_from(node, now_ns);
    } else if (node->leaving.is_replica && node->role.handover.bids_until > now_ns) {
        wait_from(node, node->role.handover.bids_until - node->context.lease_length.own_ns);
    }
}

void
orr_node_leave_time(OrrNode *node, OrrEffects *out)
{
    OrrTime now_ns = node->now.mono_ns;
    Replicas replicas;

    if (node->leaving.until == 0 || now_ns < node->leaving.again_at) {
        return;
    }
    extend_wait(node);
    wait_for_lagging_member(node);
    node->leaving.again_at = MIN(now_ns + ACK_PAUSE, node->leaving.until);
    node->era.kind->begin_leave(node, ORR_NEVER); /* The kind may have changed meanwhile. */
    if (!has_cause_to_stay(node, out) || now_ns >= node->leaving.until) {
        node->leaving.until = 0;
        warn_of_unconfirmed_writes(node, out);
        return;
    }
    if (!orr_node_is_primary(node) || !node->role.ready ||
        !node->coordinator->may_hand_over(node)) {
        return; /* a primary can vote only when its own election is settled */
    }
    node->role.paused_until = MAX(node->role.paused_until, node->leaving.until);
    replicas = look_at_replicas(node);
    if (replicas.ready != NULL && (now_ns >= node->leaving.tell_at ||
                                   !orr_id_equal(&replicas.ready->id, &node->leaving.told))) {
        node->leaving.told = replicas.ready->id;
        orr_node_send_handover(node, ORR_MESSAGE_HANDOVER, replicas.ready, out);
        node->leaving.tell_at = now_ns + orr_heartbeat_ns(&node->context);
    } else if (replicas.ready == NULL) {
        node->era.kind->ask_acks(node, out);
    }
}

OrrTime
orr_node_leave_deadline(const OrrNode *node)
{
    return node->leaving.until == 0 ? ORR_NEVER : node->leaving.again_at;
}

bool
orr_node_may_leave_shard(const OrrNode *node)
{
    return !orr_node_is_primary(node) ||
           (orr_node_self(node)->shard->slot_count == 0 &&
            orr_keyspace_count(node->keyspace) == 0 && node->transit.holds == NULL);
}

OrrStatus
orr_node_prepare_replicate(OrrNode *node, const OrrId *primary, OrrMapChange *change,
                           OrrEffects *out)
{
    OrrMember *self = orr_node_self(node);
    OrrMember *target = orr_members_find(node->context.members, primary);

    if (orr_id_equal(primary, &self->id) &&
        !ORR_PLANTED(&node->config.settings, SELF_REPLICATION)) {
        orr_node_trace(node, ORR_TRACE_SYNC_REFUSED, primary,
                       "a node cannot replicate itself; its stored role stands", out);
        return ORR_REFUSED;
    }
    if (target == NULL || !orr_member_counts(target)) {
        return ORR_NOT_FOUND;
    }
    if (target->shard == self->shard) {
        return ORR_EXISTS; /* who of a shard is primary is settled by election, not by a wish */
    }
    if (!orr_node_may_leave_shard(node) || node->role.claim.pending) {
        return ORR_REFUSED;
    }
    *change = (OrrMapChange){.type = ORR_MAP_REPLICATE,
                             .member = orr_member_fact(self, node->now.mono_ns).member};
    change->member.shard = target->shard->id;
    change->member.incarnation++;
    return ORR_OK;
}
