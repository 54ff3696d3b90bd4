/* fence.c - a primary decides whether it may serve, and a node says what it waits for. */
#include "base/like.h"
#include "data/lineage.h"
#include "election/kinds.h"
#include "membership/staleness.h"
#include "membership/tell.h"
#include "node/base/coordinator.h"
#include "node/base/proposals.h"
#include "node/cluster/left_slots.h"
#include "node/cluster/new_disk.h"
#include "node/cluster/other_settings.h"
#include "node/data/copies.h"
#include "node/data/doubts.h"
#include "node/internal.h"

static const char *const FENCE_NAMES[] = {
    [ORR_FENCE_NONE] = "serves",
    [ORR_FENCE_NOT_PRIMARY] = "not the primary",
    [ORR_FENCE_BOOTING] = "is still learning the state of the cluster",
    [ORR_FENCE_NO_LEASE] = "no majority of the voters answers",
    [ORR_FENCE_BEHIND] = "its data is behind its replica's",
    [ORR_FENCE_PAUSED] = "hands over",
    [ORR_FENCE_RENEWING] = "is renewing its lease",
    [ORR_FENCE_COLLISION] = "another primary claims the same epoch",
    [ORR_FENCE_LEAVING] = "is about to change its shard",
    [ORR_FENCE_FORGOTTEN] = "forgotten by the cluster",
};

const char *
orr_fence_name(OrrFence fence)
{
    return (unsigned)fence < G_N_ELEMENTS(FENCE_NAMES) ? FENCE_NAMES[fence] : "unknown";
}

bool
orr_fence_is_short(OrrFence fence)
{
    return fence == ORR_FENCE_PAUSED || fence == ORR_FENCE_LEAVING ||
           fence == ORR_FENCE_BOOTING || fence == ORR_FENCE_RENEWING;
}

bool
orr_node_replicates_itself(const OrrNode *node)
{
    return ORR_PLANTED(&node->config.settings, SELF_REPLICATION) &&
           orr_id_equal(&node->config.replica_of, &node->sender.self);
}

/* One that speaks of a later epoch knows of another primary: the claim itself is on its way. */
static bool
mates_have_spoken(const OrrNode *node)
{
    const OrrMember *self = orr_node_self(node);

    if (ORR_NAIVE(&node->config.settings, NO_GENERATION_CHECK)) {
        return true;
    }
    for (const OrrMember *mate = self->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != self && mate->state == ORR_MEMBER_ALIVE &&
            (mate->pulse_at == 0 || mate->shard_epoch > self->shard->epoch)) {
            return false;
        }
    }
    return true;
}

bool
orr_node_lacks_old_data(const OrrNode *node)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    /* A primary may have been elected with a full copy that it had not stored yet. */
    uint64_t elected_with = orr_node_is_primary(node) ? shard->start_offset : 0;

    return node->era.kind->streams && !orr_node_may_lose_data(node) &&
           node->context.offset < MAX(orr_required_offset(shard), elected_with);
}

/* A wiped primary may have copied an older history before it heard of its own epoch. That copy
 * counts only up to where the epoch began. */
static uint64_t
offset_in_own_epoch(const OrrNode *node)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    const OrrHistory *last =
        orr_lineage_last_written(orr_replication_lineage(node->replication));

    return last != NULL && last->epoch < shard->epoch && !node->role.promoted &&
                   node->context.offset > shard->start_offset
               ? orr_offset_of_old_tail(shard)
               : node->context.offset;
}

/* True if this primary may have less data than it had in its epoch. */
static bool
may_lack_own_data(const OrrNode *node)
{
    bool is_new_disk =
        !node->context.rebooted || ((node->emptied.doubts & ORR_DOUBT_NOT_SERVED) != 0 &&
                                    offset_in_own_epoch(node) < node->context.offset);
    /* It has won its epoch with an earlier disk, and has since copied from a former primary. */
    bool has_older_copy = is_new_disk && !node->role.promoted && node->context.offset > 0 &&
                          orr_node_self(node)->shard->since > 1;

    return orr_node_lacks_old_data(node) ||
           ((orr_node_may_have_old_files(node) || has_older_copy) && node->era.kind->streams &&
            !orr_node_may_lose_data(node));
}

/* This node or the other members know that its shard had more data, and this mate may have
 * them. */
static bool
may_have_lost_data(const OrrNode *node, const OrrMember *mate)
{
    return ((node->emptied.held != 0 && node->context.offset == 0) || node->era.is_outdated ||
            may_lack_own_data(node)) &&
           mate->pulse_at == 0 && mate->role != ORR_ROLE_WITNESS && orr_member_counts(mate);
}

/* A replica that cannot run lww has a history that ended when this node began to write. */
static bool
is_left_behind(const OrrNode *node, const OrrMember *mate)
{
    return node->era.kind->merges && !orr_member_announced(mate, ORR_CAN_LWW) &&
           orr_keyspace_count(node->keyspace) > 0;
}

/* A greater offset may also be of a history that a failover has ended. The primary finds that
 * out when the replica asks for data, and must not wait for the full copy, which may need its
 * writes. A primary that has lost data also waits for a replica that missed an epoch.
 */
static bool
has_more_data(const OrrNode *node, const OrrMember *mate)
{
    return mate->pulse_at != 0 && mate->offset > offset_in_own_epoch(node) &&
           (mate->shard_epoch == orr_node_self(node)->shard->epoch || node->emptied.held != 0 ||
            may_lack_own_data(node)) &&
           orr_node_waits_for_copy(node, mate) && !mate->probe.takes_our_data &&
           !mate->probe.has_diverged && !is_left_behind(node, mate);
}

/* A replica that has more of this history than its primary says that the primary lost data. */
static const OrrMember *
fuller_mate(const OrrNode *node)
{
    const OrrMember *self = orr_node_self(node);
    const OrrMember *fullest = NULL;

    for (const OrrMember *mate = self->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != self &&
            (fullest == NULL ? has_more_data(node, mate) || may_have_lost_data(node, mate)
                             : has_more_data(node, mate) && mate->offset > fullest->offset)) {
            fullest = mate;
        }
    }
    return fullest;
}

/* The consent of a primary replaces the voters' comparison of the replicas. So a restarted
 * primary compares them itself. The wait has a limit, because a replica may answer probes while
 * its connections are blocked. */
bool
orr_node_expects_fuller_asker(const OrrNode *node, const OrrMember *asker)
{
    uint64_t offset = MAX(asker->offset, node->role.behind_offset);

    if (orr_node_may_lose_data(node) || node->now.mono_ns - node->context.boot_ns >=
                                            orr_replica_validity_ns(&node->config.settings)) {
        return false;
    }
    for (const OrrMember *mate = asker->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != asker && orr_copies_can_store(node, mate) &&
            (mate->pulse_at == 0
                 ? mate->state == ORR_MEMBER_ALIVE && !orr_member_is_overdue(node, mate)
                 : has_more_data(node, mate) && mate->offset > offset)) {
            return true;
        }
    }
    return false;
}

/* The node has never served with this disk, so a seed may have replaced it. */
static bool
may_be_replaced(const OrrNode *node)
{
    return node->saved.voters == 0 && !node->role.ready && node->config.slot_range_count > 0 &&
           orr_node_has_other_seeds(node);
}

static bool
is_new_replica(const OrrNode *node)
{
    return (node->saved.voters == 0 || !node->context.rebooted) && !node->role.ready &&
           node->config.slot_range_count == 0 && orr_node_self(node)->shard->slot_count > 0 &&
           orr_node_has_other_seeds(node);
}

/* A member has spoken, and its slot map has yet to arrive. */
static bool
lacks_slots_of_member(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (member->pulse_at != 0 && !member->probe.had_same_slots &&
            orr_member_counts(member)) {
            return true;
        }
    }
    return false;
}

bool
orr_node_lacks_own_primary(const OrrNode *node)
{
    const OrrShard *shard = orr_node_self(node)->shard;

    return shard->epoch > 0 && orr_members_find(node->context.members, &shard->primary) == NULL;
}

/* The node has restarted just after it joined. Its disk names the primary, but no members. */
static bool
has_lost_first_members(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    return node->context.rebooted && !members->voters_named &&
           (node->saved.voters == 0 || members->voters_once > 0 ||
            orr_members_is_new_voter(members)) &&
           orr_node_lacks_own_primary(node);
}

/* A member of lww needs no lease, and would take itself for its whole shard. */
static bool
has_lost_lww_peers(const OrrNode *node)
{
    return node->era.kind->merges && orr_node_has_lost_peers(node);
}

/* Nodes that have lost their disks behind a cut know only each other, and would take themselves
 * for the majority. */
bool
orr_node_knows_minority(const OrrNode *node)
{
    return orr_node_awaits_seeds(node) || has_lost_first_members(node) ||
           (node->context.is_recovering &&
            orr_members_is_voter(node->context.members, orr_node_self(node))) ||
           ((may_be_replaced(node) || is_new_replica(node)) &&
            orr_slotmap_uncovered(node->context.slotmap) >= ORR_SLOT_COUNT / 2 &&
            (node->meets.all_met_at == ORR_NOT_MET || lacks_slots_of_member(node)));
}

/* A cluster of which this node owns but a part: the others will come. Until then it cannot know
 * who has a vote, and would take itself for the majority. */
bool
orr_node_is_part_of_more(const OrrNode *node)
{
    uint32_t slots = orr_node_self(node)->shard->slot_count;

    if (node->saved.voters == 1) {
        return false; /* it was all alone when it was well */
    }
    if (!node->context.rebooted && node->config.settings.voters == ORR_VOTERS_ALL &&
        orr_node_has_other_seeds(node)) {
        return true; /* new, or without the disk that it had: those others vote, too */
    }
    if (may_be_replaced(node)) {
        return true;
    }
    return (node->context.rebooted || !orr_id_is_none(&node->config.cluster)) && slots > 0 &&
           slots < ORR_SLOT_COUNT;
}

/* A part of a cluster that was cut off when it booted has heard nothing until somebody answers:
 * it waits from then on. */
static OrrTime
waits_since(const OrrNode *node)
{
    return orr_node_is_part_of_more(node) ? MAX(node->context.boot_ns, node->meets.alone_at)
                                          : node->context.boot_ns;
}

static bool
has_heard_or_waited(const OrrNode *node, OrrTime now_ns)
{
    bool is_alone = orr_node_is_alone(node);
    bool lacks_others =
        is_alone && !node->restored.has_known_members && orr_node_is_part_of_more(node);

    return (node->meets.count == 0 && is_alone && !lacks_others) ||
           (orr_detector_synced(node->detector) && mates_have_spoken(node)) ||
           (now_ns - waits_since(node) >= node->config.settings.node_timeout_ns &&
            !lacks_others);
}

/* A node that has just booted knows only what it knew, or what its configuration says. Before
 * it serves it hears from somebody who knows as much, and from its replicas, or waits for N.
 * It may hear of a fuller replica later than that, together with its first lease. */
static bool
has_compared(OrrNode *node, OrrTime now_ns)
{
    if (!node->role.has_led && !ORR_NAIVE(&node->config.settings, NO_GENERATION_CHECK) &&
        fuller_mate(node) != NULL) {
        node->role.ready = false;
        return false; /* it will say so itself, and be handed the shard */
    }
    if (orr_node_has_foreign_address(node)) {
        return false;
    }
    if (node->role.ready) {
        return !orr_node_awaits_seeds(node); /* A hand-over makes a node ready, too. */
    }
    if (orr_imitates(&node->config.settings) && node->context.rebooted) {
        node->role.ready = now_ns - node->context.boot_ns >= ORR_LIKE_WRITABLE_DELAY;
    } else if ((may_be_replaced(node) && orr_node_knows_only_spares(node)) ||
               orr_node_knows_minority(node)) {
        return false;
    } else {
        node->role.ready = has_heard_or_waited(node, now_ns);
    }
    return node->role.ready;
}

/* "Rivals" in election/epoch_vote/lease.h. Of two primaries in one epoch the first to serve may
 * keep it.
 */
static bool
needs_own_epoch(const OrrNode *node)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    bool has_twin = shard->rival_epoch == shard->epoch || !orr_id_is_none(&shard->twin);

    return shard->rival_epoch > shard->epoch ||
           (has_twin && node->role.served_epoch != shard->epoch &&
            !ORR_PLANTED(&node->config.settings, EQUAL_EPOCH_IGNORED));
}

/* A primary of Valkey or Redis serves nothing while another shard has no primary. */
static bool
awaits_coverage(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    return orr_imitates(&node->config.settings) &&
           node->config.settings.require_full_coverage && members->slots_unserved > 0 &&
           members->voters_there >= orr_members_majority(members);
}

bool
orr_node_has_duplicate(const OrrNode *node)
{
    return node->role.duplicate_told_at != 0 &&
           node->now.mono_ns - node->role.duplicate_told_at <
               2 * node->config.settings.node_timeout_ns;
}

static const char *
fence_reason(const OrrNode *node, OrrFence fence)
{
    if (fence == ORR_FENCE_NO_LEASE && orr_node_has_duplicate(node)) {
        return "another process has the id of this node";
    }
    return fence == ORR_FENCE_NO_LEASE && awaits_coverage(node) ? "another shard has no primary"
                                                                : orr_fence_name(fence);
}

static OrrFence
fence_at(OrrNode *node, OrrTime now_ns)
{
    if (!orr_node_is_primary(node) || node->life != ORR_LIFE_UP ||
        orr_node_replicates_itself(node)) {
        return ORR_FENCE_NOT_PRIMARY;
    }
    if (node->role.forgotten) {
        return ORR_FENCE_FORGOTTEN;
    }
    if (orr_node_self(node)->shard->slot_count == 0 &&
        orr_map_is_undecided(node, ORR_MAP_REPLICATE)) {
        return ORR_FENCE_LEAVING;
    }
    if (node->role.behind) {
        return ORR_FENCE_BEHIND;
    }
    if (node->role.paused_until > now_ns) {
        return ORR_FENCE_PAUSED;
    }
    if (node->role.collision_until > now_ns) {
        return ORR_FENCE_COLLISION;
    }
    if (orr_restored_is_waiting(node) || has_lost_lww_peers(node) ||
        !has_compared(node, now_ns) || orr_node_unaware_heir(node) != NULL ||
        (node->era.change != NULL && node->era.change->is_due(node))) {
        return ORR_FENCE_BOOTING;
    }
    node->role.lease_until = awaits_coverage(node) || orr_node_has_duplicate(node)
                                 ? 0
                                 : orr_election_lease(node->election, now_ns);
    if (node->role.lease_until > now_ns) {
        return needs_own_epoch(node) ? ORR_FENCE_COLLISION : ORR_FENCE_NONE;
    }
    return node->role.renewing_until > now_ns ? ORR_FENCE_RENEWING : ORR_FENCE_NO_LEASE;
}

/* A lease that ends before its time ended because others vote now: a shard got its first slots,
 * or voters were replaced. They are asked, and clients wait for that instead of being told that
 * the cluster is down. */
static OrrFence
look_at_fence(OrrNode *node)
{
    OrrTime now_ns = node->now.mono_ns;
    OrrFence fence;

    orr_new_disk_settle(node);
    fence = fence_at(node, now_ns);
    if (fence == ORR_FENCE_NO_LEASE && node->role.fence == ORR_FENCE_NONE &&
        node->role.serves_until > now_ns && !orr_imitates(&node->config.settings)) {
        node->role.renewing_until = now_ns + 2 * orr_heartbeat_ns(&node->context);
        fence = ORR_FENCE_RENEWING;
    }
    if (fence == ORR_FENCE_NONE) {
        node->change += node->role.serves_until <= now_ns; /* views said that it had stopped */
        node->role.serves_until = node->role.lease_until;
        node->role.served_epoch = orr_node_self(node)->shard->epoch;
        node->role.has_led = true;
    }
    return fence;
}

/* Answers that wait for the disk must not confirm writes that a failover takes. They outlast a
 * hand-over and the renewal of a lease, unless the successor then lacks the writes. */
static void
decide_held_answers(OrrNode *node, OrrFence fence)
{
    uint64_t offset = orr_replication_offset(node->replication);
    bool merges = node->era.kind->merges;

    if (fence == ORR_FENCE_NONE || fence == ORR_FENCE_PAUSED || fence == ORR_FENCE_RENEWING) {
        node->role.owes_answers |= fence == ORR_FENCE_NONE;
        return;
    }
    bool has_handed_over = fence == ORR_FENCE_NOT_PRIMARY &&
                           node->role.fence != ORR_FENCE_NONE &&
                           (merges || orr_node_self(node)->shard->start_offset >= offset);

    /* A node without any write has only answers such as that of CLUSTER REPLICATE. */
    if (node->role.owes_answers && !has_handed_over && node->era.writes != ORR_WRITES_ALWAYS &&
        (merges || offset > 0)) {
        orr_node_revoke_answers(node);
    }
    node->role.owes_answers = false;
}

void
orr_node_update_fence(OrrNode *node, OrrEffects *out)
{
    OrrFence fence = look_at_fence(node);
    OrrTrace trace;

    if (fence == ORR_FENCE_COLLISION && node->role.collision_until <= node->now.mono_ns &&
        !node->role.claim.pending) { /* it has a lease, and lacks only an epoch of its own */
        OrrMapChange bump = {.type = ORR_MAP_PRIMARY,
                             .primary = {.way = ORR_PRIMARY_BUMP, .outbids = true}};

        node->role.collision_until = node->now.mono_ns + orr_heartbeat_ns(&node->context);
        (void)orr_map_propose(node, &bump, ORR_NO_MAP_RECEIPT, out);
    }
    orr_node_store_kind_of_data(node, out);
    orr_node_tell_heirs(node, out);
    node->coordinator->notice(node, ORR_NOTICE_FENCE, out);
    if (node->context.behind && fence != ORR_FENCE_BEHIND) {
        orr_election_renew(node->election, node->now.mono_ns); /* that was for its vote only */
    }
    orr_node_warn_of_loss(node, out);
    orr_node_settle_left_slots(node, out);
    node->context.behind = fence == ORR_FENCE_BEHIND;
    node->context.yielding = fence == ORR_FENCE_PAUSED || fence == ORR_FENCE_BEHIND;
    if (fence == node->role.fence) {
        return;
    }
    if (orr_node_self(node)->shard->slot_count > 0) {
        if (fence == ORR_FENCE_NONE) {
            trace = orr_node_shard_trace(node, ORR_TRACE_SERVING);
            orr_context_trace(&node->context, out, &trace);
        } else if (node->role.fence == ORR_FENCE_NONE && fence != ORR_FENCE_NOT_PRIMARY) {
            trace = orr_node_shard_trace(node, ORR_TRACE_FENCED);
            orr_trace_set_text(&trace, orr_bytes_of_string(fence_reason(node, fence)));
            orr_context_trace(&node->context, out, &trace);
        }
    }
    decide_held_answers(node, fence);
    if (node->role.fence == ORR_FENCE_NONE && node->role.has_led && node->era.kind->streams) {
        node->role.last_led.epoch = node->context.data_epoch;
        node->role.last_led.copied = orr_copies_least_offset(node);
    }
    if (fence == ORR_FENCE_NONE) {
        orr_node_set_clock(node, out); /* before the first key expires by it */
        orr_node_drop_strays(node, out);
        orr_node_suspect_unheard(node);
    }
    if (orr_fence_is_short(node->role.fence)) {
        orr_node_unpark(node);
    }
    node->role.fence = fence;
    node->change++;
}

bool
orr_node_is_forgotten(const OrrNode *node)
{
    return node->role.forgotten;
}

static bool
has_primary_lost_data(const OrrNode *node)
{
    const OrrMember *primary =
        orr_members_primary_of(node->context.members, orr_node_self(node)->shard);

    return node->era.kind->streams && primary != NULL && orr_member_answers(primary) &&
           primary->pulse_at != 0 &&
           (primary->offset == 0 ||
            (primary->offset < node->context.offset && node->context.in_sync_ns < 0));
}

const char *
orr_node_wait_reason(const OrrNode *node, const OrrMember **awaited)
{
    const char *of_kind =
        node->coordinator->wait_reason != NULL ? node->coordinator->wait_reason(node) : NULL;

    *awaited = NULL;
    if (node->role.forgotten) {
        return orr_fence_name(ORR_FENCE_FORGOTTEN);
    }
    if (orr_node_has_foreign_address(node)) {
        return "its directory is new, and another cluster has a member at its address";
    }
    if (orr_restored_awaited(node) != NULL) {
        *awaited = orr_restored_awaited(node);
        return "its directory is a copy, and a member has not answered";
    }
    if (has_lost_lww_peers(node) ||
        (orr_node_misses_members(node) && node->context.is_recovering)) {
        return "has lost its list of members, and some are still missing";
    }
    if (node->era.kind->merges && orr_persist_has_new_hash_slots(node->persist)) {
        return "its `hash-slot-by` has changed, and the others have not accepted it";
    }
    if (of_kind != NULL) {
        return of_kind;
    }
    if (node->role.claim.pending) {
        return "its victory is not on disk yet";
    }
    if (!orr_node_is_primary(node)) {
        if (node->role.handover.waiting) {
            return node->role.handover.ready ? "lacks the primary's last writes"
                                             : "the primary has not consented";
        }
        *awaited = has_primary_lost_data(node) ? orr_node_defers_to(node) : NULL;
        return *awaited != NULL ? "another replica may have newer data"
                                : orr_election_wait_reason(node->election);
    }
    if (orr_node_awaits_seeds(node) && node->role.fence == ORR_FENCE_BOOTING &&
        fuller_mate(node) == NULL) {
        return orr_node_awaits_only_survivors(node)
                   ? "its directory is new, and former members may still reach it"
                   : "its directory is new, and a seed has not answered";
    }
    if (orr_new_disk_awaited(node) != NULL) {
        *awaited = orr_new_disk_awaited(node);
        return "its directory is new, and too few voters have answered";
    }
    if (orr_node_is_changing_voters(node) && orr_node_unaware_successor(node) != NULL) {
        *awaited = orr_node_unaware_successor(node);
        return "a member has not heard of its new `voters`";
    }
    if (orr_node_unaware_heir(node) != NULL) {
        *awaited = orr_node_unaware_heir(node);
        return "a member has not heard of its new `replication`";
    }
    if (node->era.change != NULL && node->era.change->awaited(node) != NULL) {
        *awaited = node->era.change->awaited(node);
        return "a member has not agreed to the change to `lww`";
    }
    if (node->role.fence == ORR_FENCE_BEHIND) {
        *awaited = orr_members_find(node->context.members, &node->role.behind_replica);
    } else if (node->role.fence == ORR_FENCE_BOOTING) {
        *awaited = fuller_mate(node);
    } else if (node->role.fence == ORR_FENCE_NO_LEASE && node->role.electors_saved > 0) {
        return "no majority of the voters has confirmed its election";
    }
    if (*awaited != NULL) {
        return orr_fence_name(ORR_FENCE_BEHIND);
    }
    return node->role.fence == ORR_FENCE_NONE ? NULL : fence_reason(node, node->role.fence);
}
