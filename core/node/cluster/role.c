/* role.c - primary or replica, serving or fenced; promotion, demotion.
 *
 *     replica --won, claim on disk--> primary, fenced --lease, ready--> serving
 *        ^                                  ^                             |
 *        `---- a newer claim is heard ------+------- lease ran out -------'
 */
#include "election/kinds.h"
#include "node/data/lww/lww_node.h"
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
    return fence == ORR_FENCE_PAUSED || fence == ORR_FENCE_BOOTING ||
           fence == ORR_FENCE_RENEWING;
}

/* The planted bug: a node told by its configuration to copy itself does so. */
static bool
obeys_itself(const OrrNode *node)
{
    return ORR_PLANTED(&node->config.settings, SELF_REPLICATION) &&
           orr_id_equal(&node->config.replica_of, &node->sender.self);
}

/* Serving */

/* One that speaks of a later epoch knows of another primary: the claim itself is on its way. */
static bool
mates_have_spoken(const OrrNode *node)
{
    const OrrMember *self = orr_node_self(node);

    if (ORR_PLANTED(&node->config.settings, NO_GENERATION_CHECK)) {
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

/* The other members know that this empty node's shard had data, and this mate may have them. */
static bool
may_have_lost_data(const OrrNode *node, const OrrMember *mate)
{
    return node->emptied.held != 0 && node->context.offset == 0 && mate->pulse_at == 0 &&
           mate->role != ORR_ROLE_WITNESS && orr_member_counts(mate);
}

static bool
is_attached(const OrrNode *node, const OrrMember *mate)
{
    OrrReplicaView view;

    for (size_t i = 0; orr_replication_replica(node->replication, i, &view) == ORR_OK; i++) {
        if (orr_id_equal(&view.id, &mate->id)) {
            return true;
        }
    }
    return false;
}

/* A greater offset may also be of a history that a failover has ended. The primary finds that
 * out when the replica attaches, and must not wait for the full copy, which may need its
 * writes. A primary that has lost all its data also waits for a replica that missed an epoch.
 */
static bool
has_more_data(const OrrNode *node, const OrrMember *mate)
{
    return mate->pulse_at != 0 && mate->offset > node->context.offset &&
           (mate->shard_epoch == orr_node_self(node)->shard->epoch ||
            node->emptied.held != 0) &&
           orr_node_waits_for_copy(node, mate) && !is_attached(node, mate);
}

/* A replica that has more of this history than its primary says that the primary lost data. */
static const OrrMember *
fuller_mate(const OrrNode *node)
{
    const OrrMember *self = orr_node_self(node);
    const OrrMember *fullest = NULL;

    for (const OrrMember *mate = self->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != self && has_more_data(node, mate) &&
            (fullest == NULL || mate->offset > fullest->offset)) {
            fullest = mate;
        } else if (mate != self && fullest == NULL && may_have_lost_data(node, mate)) {
            fullest = mate;
        }
    }
    return fullest;
}

static bool
has_other_seeds(const OrrNode *node)
{
    for (size_t i = 0; i < node->config.seed_count; i++) {
        if (orr_address_compare(&node->config.seeds[i], &node->config.address) != 0) {
            return true;
        }
    }
    return false;
}

/* A cluster of which this node owns but a part: the others will come. Until then it cannot know
 * who has a vote, and would take itself for the majority. */
bool
orr_node_is_part_of_more(const OrrNode *node)
{
    uint32_t slots = orr_node_self(node)->shard->slot_count;

    if (node->bonds.voters_saved == 1) {
        return false; /* it was all alone when it was well */
    }
    if (!node->context.rebooted && node->config.settings.voters == ORR_VOTERS_ALL &&
        has_other_seeds(node)) {
        return true; /* new, or without the disk that it had: those others vote, too */
    }
    if (node->bonds.voters_saved == 0 && !node->role.ready &&
        node->config.slot_range_count > 0 && has_other_seeds(node)) {
        return true; /* it has never served with this disk: a seed may have replaced it */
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

/* A node that has just booted knows only what it knew, or what its configuration says. Before
 * it serves it hears from somebody who knows as much, and from its replicas, or waits for N.
 * It may hear of a fuller replica later than that, together with its first lease. */
static bool
has_compared(OrrNode *node, OrrTime now_ns)
{
    if (!node->role.has_led && !ORR_PLANTED(&node->config.settings, NO_GENERATION_CHECK) &&
        fuller_mate(node) != NULL) {
        node->role.ready = false;
        return false; /* it will say so itself, and be handed the shard */
    }
    if (node->role.ready) {
        return true;
    }
    if (node->meets.count == 0 && orr_node_is_alone(node) && !orr_node_is_part_of_more(node)) {
        node->role.ready = true;
    } else if (orr_detector_synced(node->detector) && mates_have_spoken(node)) {
        node->role.ready = true;
    } else if (now_ns - waits_since(node) >= node->config.settings.node_timeout_ns &&
               !(orr_node_is_alone(node) && orr_node_is_part_of_more(node))) {
        node->role.ready = true;
    }
    return node->role.ready;
}

/* "Rivals" in election/lease.h. Of two primaries in one epoch the first to serve may keep it.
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

static OrrFence
fence_at(OrrNode *node, OrrTime now_ns)
{
    if (!orr_node_is_primary(node) || node->life != ORR_LIFE_UP || obeys_itself(node)) {
        return ORR_FENCE_NOT_PRIMARY;
    }
    if (node->role.forgotten) {
        return ORR_FENCE_FORGOTTEN;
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
    if (!has_compared(node, now_ns) || orr_node_lww_must_begin(node)) {
        return ORR_FENCE_BOOTING;
    }
    node->role.lease_until = orr_election_lease(node->election, now_ns);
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
    OrrFence fence = fence_at(node, now_ns);

    if (fence == ORR_FENCE_NO_LEASE && node->role.fence == ORR_FENCE_NONE &&
        node->role.serves_until > now_ns) {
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

void
orr_node_update_fence(OrrNode *node, OrrEffects *out)
{
    OrrFence fence = look_at_fence(node);
    OrrTrace trace;

    if (fence == ORR_FENCE_COLLISION && node->role.collision_until <= node->now.mono_ns &&
        !node->role.claim.pending) { /* it has a lease, and lacks only an epoch of its own */
        node->role.collision_until = node->now.mono_ns + orr_heartbeat_ns(&node->context);
        orr_node_bump_epoch(node, out);
    }
    orr_node_settle_heritage(node);
    if (node->context.behind && fence != ORR_FENCE_BEHIND) {
        orr_election_renew(node->election, node->now.mono_ns); /* that was for its vote only */
    }
    orr_node_warn_of_loss(node, out);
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
            orr_trace_set_text(&trace, orr_bytes_of_string(orr_fence_name(fence)));
            orr_context_trace(&node->context, out, &trace);
        }
    }
    if (node->role.fence == ORR_FENCE_NONE && node->lww.writes != ORR_LWW_WRITES_ALWAYS) {
        orr_node_clients_fenced(node);
    }
    if (fence == ORR_FENCE_NONE) {
        orr_node_set_clock(node, out); /* before the first key expires by it */
        orr_node_drop_strays(node, out);
    }
    if (orr_fence_is_short(node->role.fence)) {
        orr_node_unpark(node);
    }
    node->role.fence = fence;
    node->change++;
}

const char *
orr_node_wait_reason(const OrrNode *node, const OrrMember **awaited)
{
    *awaited = NULL;
    if (node->role.forgotten) {
        return orr_fence_name(ORR_FENCE_FORGOTTEN);
    }
    if (node->role.claim.pending) {
        return "its victory is not on disk yet";
    }
    if (!orr_node_is_primary(node)) {
        if (node->role.handover.waiting) {
            return node->role.handover.ready ? "lacks the primary's last writes"
                                             : "the primary has not consented";
        }
        return orr_election_wait_reason(node->election);
    }
    if (node->role.fence == ORR_FENCE_BEHIND) {
        *awaited = orr_members_find(node->context.members, &node->role.behind_replica);
    } else if (node->role.fence == ORR_FENCE_BOOTING) {
        *awaited = fuller_mate(node);
    } else if (node->role.fence == ORR_FENCE_NO_LEASE && node->bonds.electors_saved > 0) {
        return "no majority of the voters has confirmed its election";
    }
    if (*awaited != NULL) {
        return orr_fence_name(ORR_FENCE_BEHIND);
    }
    return node->role.fence == ORR_FENCE_NONE ? NULL : orr_fence_name(node->role.fence);
}

/* Roles */

static void
demote(OrrNode *node, OrrEffects *out)
{
    OrrTrace trace = orr_node_shard_trace(node, ORR_TRACE_DEMOTED);

    trace.other = orr_node_self(node)->shard->primary;
    trace.value = node->context.offset;
    orr_context_trace(&node->context, out, &trace);
    node->role.behind = false;
    node->role.paused_until = 0;
    node->role.collision_until = 0;
    node->role.successor_unsettled = node->config.settings.voters == ORR_VOTERS_PRIMARIES &&
                                     node->election->kind->leases != NULL;
    orr_election_step_down(node->election, node->now.mono_ns, out);
}

void
orr_node_lead_or_follow(OrrNode *node, OrrEffects *out)
{
    const OrrMember *self = orr_node_self(node);
    const OrrShard *shard = self->shard;
    const OrrMember *primary = orr_members_primary_of(node->context.members, shard);

    if (node->lww.machine != NULL) {
        return; /* the stream rests */
    }
    if (obeys_itself(node)) {
        orr_replication_follow(node->replication, node->now, &self->id, &self->address,
                               shard->epoch, shard->start_offset, out);
    } else if (orr_node_is_primary(node)) {
        OrrStatus status = orr_replication_lead(node->replication, node->now, shard->epoch,
                                                shard->start_offset, out);

        if (status == ORR_REFUSED) {
            orr_node_trace(node, ORR_TRACE_NOTE, NULL,
                           "is primary with less data than it once had", out);
        }
    } else if (primary != NULL && self->role != ORR_ROLE_WITNESS) {
        orr_replication_follow(node->replication, node->now, &primary->id, &primary->address,
                               shard->epoch, shard->start_offset, out);
    } else {
        orr_replication_rest(node->replication);
    }
}

/* Follows the shard's record: the only place where the role changes. */
void
orr_node_update_role(OrrNode *node, OrrEffects *out)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    const OrrMember *primary = orr_members_primary_of(node->context.members, shard);
    OrrAddress address = primary != NULL ? primary->address : (OrrAddress){{0}, 0, 0};

    if (shard->epoch == node->role.followed.epoch &&
        orr_id_equal(&shard->primary, &node->role.followed.primary) &&
        orr_address_compare(&address, &node->role.followed.address) == 0) {
        return;
    }
    if (node->role.followed.was_primary && !orr_node_is_primary(node)) {
        demote(node, out);
    }
    if (shard->epoch != node->role.followed.epoch ||
        !orr_id_equal(&shard->primary, &node->role.followed.primary)) {
        node->role.handover.waiting = false; /* whoever agreed to go has gone */
        orr_node_save_identity(node, out);
    }
    node->role.followed.epoch = shard->epoch;
    node->role.followed.primary = shard->primary;
    node->role.followed.address = address;
    node->role.followed.was_primary = orr_node_is_primary(node);
    orr_node_lead_or_follow(node, out);
}

static void
on_claim_stored(void *owner, OrrStatus status, uint64_t epoch, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;
    const OrrMember *self = orr_node_self(node);
    OrrShardRecord record = {self->shard->id, self->id, epoch, node->context.offset};
    OrrFact facts[2] = {{.kind = ORR_FACT_SHARD, .shard = record}};
    OrrTrace trace;
    bool again = orr_node_is_primary(node);
    bool elected = !again && node->role.claim.until != ORR_NEVER;

    node->role.claim.pending = false;
    node->context.claiming = false;
    if (status != ORR_OK || self->shard->epoch >= epoch ||
        now.mono_ns >= node->role.claim.until) {
        /* not on disk, or too late, or somebody was faster: then it never happened */
        orr_persist_shard(node->persist, self->shard);
        (void)orr_persist_commit(node->persist, now, NULL, NULL, 0, out);
        node->context.members->change++; /* whoever may stand looks again */
        return;
    }
    if (!again && node->context.data_epoch < self->shard->since) {
        node->role.unfollowed_in = epoch;
    }
    orr_members_set_primary(node->context.members, &record);
    trace = orr_node_shard_trace(node, ORR_TRACE_PROMOTED);
    trace.value = node->context.offset;
    orr_context_trace(&node->context, out, &trace);
    node->role.ready = true;
    node->role.has_led = true;
    node->role.behind = false;
    node->role.paused_until = 0;
    node->role.collision_until = 0;
    if (elected) { /* a FORGET of an earlier incarnation did not know of this: facts.c */
        node->role.elected = self->incarnation + 1;
        orr_node_set_incarnation(node, node->role.elected, out);
        facts[1] = orr_member_fact(self, now.mono_ns);
    }
    orr_gossip_shout(node->context.gossip, facts, 1 + elected, out);
    if (again) { /* no majority may know of this epoch, and another node may take the same */
        orr_election_renew(node->election, now.mono_ns);
    }
    node->role.renewing_until = now.mono_ns + orr_heartbeat_ns(&node->context);
}

void
orr_node_forget_role(OrrNode *node, OrrEffects *out)
{
    (void)out;
    orr_gate_doom(node->gate, on_claim_stored);
    node->role.claim.pending = false;
    node->context.claiming = false;
    node->role.ready = false;
    node->role.has_led = false;
    node->role.behind = false;
    node->role.forgotten = false;
    node->role.paused_until = 0;
    node->leaving.until = 0;
    node->role.collision_until = 0;
    node->role.renewing_until = 0;
    node->role.served_epoch = 0;
    node->role.unfollowed_in = 0;
    node->role.handover.waiting = false;
    node->role.handover.ready = false;
    node->role.handover.forced = false;
    node->role.followed.epoch = 0;
    node->role.followed.primary = ORR_ID_NONE;
}

void
orr_node_on_won(void *owner, OrrNow now, uint64_t epoch, OrrTime until, OrrEffects *out)
{
    OrrNode *node = owner;
    const OrrMember *self = orr_node_self(node);
    OrrShard claim = *self->shard;
    const OrrId *electors = NULL;

    claim.primary = self->id;
    claim.epoch = epoch;
    claim.start_offset = node->context.offset;
    node->role.claim.pending = true;
    node->role.claim.until = until;
    if (until != ORR_NEVER && !orr_node_is_primary(node)) { /* by a majority */
        orr_persist_elected(node->persist, self->incarnation + 1);
    }
    node->context.claiming = true;
    node->role.handover.waiting = false;
    orr_persist_epoch(node->persist, MAX(node->context.current_epoch, epoch));
    orr_persist_shard(node->persist, &claim);
    node->bonds.electors_saved = orr_election_electors(node->election, &electors);
    orr_persist_electors(node->persist, electors, node->bonds.electors_saved);
    (void)orr_persist_commit(node->persist, now, on_claim_stored, node, epoch, out);
}

void
orr_node_bump_epoch(OrrNode *node, OrrEffects *out)
{
    OrrElectionInput input = {.type = ORR_ELECTION_BUMP};

    orr_election_step(node->election, node->now, &input, out);
}

/* Twins: two primaries of one shard in one epoch, after a TAKEOVER or a collision of numbers.
 * The newer data wins, then the smaller id; Redis goes by id alone, and loses writes (valkey
 * 974). Both stop serving until it is settled, so the offsets that they compare stand still. */
void
orr_node_on_collision(OrrNode *node, const OrrShardRecord *record, OrrEffects *out)
{
    OrrMember *self = orr_node_self(node);
    const OrrMember *twin = orr_members_find(node->context.members, &record->primary);
    OrrTrace trace = orr_node_shard_trace(node, ORR_TRACE_EPOCH_COLLISION);
    bool smaller = orr_id_compare(&self->id, &record->primary) < 0;
    bool insists = smaller;

    if (ORR_PLANTED(&node->config.settings, EQUAL_EPOCH_IGNORED) || node->role.claim.pending) {
        return;
    }
    orr_members_note_twin(self->shard, &record->primary);
    node->role.collision_until = node->now.mono_ns + node->config.settings.node_timeout_ns;
    if (twin == NULL || twin->pulse_at == 0 || twin->shard_epoch != record->epoch) {
        return; /* how much it has is not known yet: its next probe says */
    }
    if (!ORR_PLANTED(&node->config.settings, EQUAL_EPOCH_BY_ID) &&
        node->context.offset != twin->offset) {
        insists = node->context.offset > twin->offset;
    }
    if (!insists && record->start_offset == ORR_START_UNKNOWN) {
        return; /* its claim itself, which comes as a fact, says where its history begins */
    }
    trace.other = record->primary;
    orr_trace_set_text(&trace, orr_bytes_of_string(insists ? "insists" : "yields"));
    orr_context_trace(&node->context, out, &trace);
    if (insists) {
        orr_node_bump_epoch(node, out);
    } else {
        OrrShardRecord theirs = {self->shard->id, record->primary, record->epoch,
                                 record->start_offset};

        orr_members_set_primary(node->context.members, &theirs);
    }
}

OrrStatus
orr_node_replicate(OrrNode *node, const OrrId *primary, OrrEffects *out)
{
    OrrMember *self = orr_node_self(node);
    OrrMember *target = orr_members_find(node->context.members, primary);
    OrrFact fact;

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
        return ORR_OK; /* who of a shard is primary is settled by election, not by a wish */
    }
    if (orr_node_is_primary(node) &&
        (self->shard->slot_count > 0 || orr_keyspace_count(node->keyspace) > 0 ||
         node->transit.holds != NULL)) {
        return ORR_REFUSED;
    }
    orr_members_set_self(node->context.members, self->incarnation + 1, &self->address,
                         &target->shard->id);
    orr_node_set_incarnation(node, self->incarnation, out);
    orr_persist_data(node->persist, orr_node_change_data(node, out));
    orr_node_save_identity(node,
                           out); /* both or neither: the data of one shard are no other's */
    fact = orr_member_fact(self, node->now.mono_ns);
    orr_gossip_shout(node->context.gossip, &fact, 1, out);
    return ORR_OK;
}

/* The next moment at which something of a role ends by itself: a lease, a pause, a wait. */
OrrTime
orr_node_role_deadline(const OrrNode *node)
{
    OrrTime now_ns = node->now.mono_ns;
    OrrTime ready_by = node->context.boot_ns + node->config.settings.node_timeout_ns;
    OrrTime deadline = ORR_NEVER;

    if (orr_node_leads(node)) {
        deadline = node->role.lease_until;
    }
    if (node->role.paused_until > now_ns) {
        deadline = MIN(deadline, node->role.paused_until);
    }
    if (node->role.collision_until > now_ns) {
        deadline = MIN(deadline, node->role.collision_until);
    }
    if (node->role.renewing_until > now_ns) {
        deadline = MIN(deadline, node->role.renewing_until);
    }
    if (!node->role.ready && ready_by > now_ns && orr_node_is_primary(node)) {
        deadline = MIN(deadline, ready_by);
    }
    return orr_earlier(deadline, orr_node_handover_deadline(node));
}
