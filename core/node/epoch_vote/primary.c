/* primary.c - primaries of shards: the winner of an election stores its claim before it counts,
 * and the claim with the greatest epoch wins everywhere. */
#include "election/kinds.h"
#include "membership/lease_length.h"
#include "node/cluster/apply.h"
#include "node/data/doubts.h"
#include "node/epoch_vote/kind.h"

/* This node's own claim */

static void
on_claim_stored(void *owner, OrrStatus status, uint64_t epoch, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;
    const OrrMember *self = orr_node_self(node);
    OrrShardRecord record = {self->shard->id, self->id, epoch, node->context.offset};
    OrrFact facts[2] = {{.kind = ORR_FACT_SHARD, .shard = record}};
    bool again = orr_node_is_primary(node);
    bool elected = !again && node->role.claim.until != ORR_NEVER;

    node->role.claim.pending = false;
    node->context.claiming = false;
    if (status != ORR_OK || self->shard->epoch >= epoch ||
        now.mono_ns >= node->role.claim.until || (node->role.claim.is_renewal && !again)) {
        /* not on disk, or too late, or somebody was faster: then it never happened */
        orr_persist_shard(node->persist, self->shard);
        (void)orr_persist_commit(node->persist, now, NULL, NULL, 0, out);
        node->context.members->change++; /* whoever may stand looks again */
        return;
    }
    (void)orr_map_apply(
        node, &(OrrMapChange){.type = ORR_MAP_PRIMARY, .primary.record = record}, out);
    if (elected) { /* a FORGET of an earlier incarnation did not know of this: facts.c */
        node->role.elected = self->incarnation + 1;
        orr_node_set_incarnation(node, node->role.elected, out);
        facts[1] = orr_member_fact(self, now.mono_ns);
    }
    orr_gossip_shout(node->context.gossip, facts, 1 + elected, out);
    if (again) { /* no majority may know of this epoch, and another node may take the same */
        orr_election_renew(node->election, now.mono_ns);
    }
}

void
orr_primary_on_won(void *owner, OrrNow now, uint64_t epoch, OrrTime until, OrrEffects *out)
{
    OrrNode *node = owner;
    const OrrMember *self = orr_node_self(node);
    OrrShard claim = *self->shard;
    const OrrId *electors = NULL;

    orr_bonds_save_grant(node, &(OrrShardRecord){claim.id, self->id, epoch, 0}, out);
    claim.primary = self->id;
    claim.epoch = epoch;
    claim.start_offset = node->context.offset;
    node->role.claim.pending = true;
    node->role.claim.until = until;
    node->role.claim.is_renewal = orr_node_is_primary(node);
    if (until != ORR_NEVER && !orr_node_is_primary(node)) { /* by a majority */
        orr_persist_elected(node->persist, self->incarnation + 1);
    }
    /* The search for moves that this node has missed begins only after the commit. */
    if (!orr_node_is_primary(node) && node->context.in_sync_ns < 0) {
        node->role.unknown_moves = ORR_UNKNOWN_MOVES_BY_FAULT;
        orr_doubts_add(node, ORR_DOUBT_DUE_SEARCH);
    }
    (void)orr_doubts_stand(node);
    node->context.claiming = true;
    node->role.handover.waiting = false;
    orr_persist_epoch(node->persist, MAX(node->context.current_epoch, epoch));
    orr_persist_shard(node->persist, &claim);
    node->role.electors_saved = orr_election_electors(node->election, &electors);
    orr_persist_electors(node->persist, electors, node->role.electors_saved);
    (void)orr_persist_commit(node->persist, now, on_claim_stored, node, epoch, out);
}

void
orr_primary_reset(OrrNode *node)
{
    orr_gate_doom(node->gate, on_claim_stored);
    orr_vote_state(node)->reserved_epoch = 0;
    orr_vote_state(node)->bump = (OrrBump){0};
    node->context.reserved_epoch = node->role.skipped_epoch = 0;
}

static bool
set_epoch(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    OrrMapChange decided = *change;

    if (!orr_node_is_alone(node)) {
        return false;
    }
    decided.primary.record.start_offset = node->context.offset;
    (void)orr_map_apply(node, &decided, out);
    orr_node_save_identity(node, out);
    return true;
}

/* An election that begins when the lease has ended must win a greater epoch than this claim. So
 * the primary first announces a later epoch than the one that it reserves, and renews its
 * lease. When it has a lease again, a majority of the voters refuses every vote in the reserved
 * epoch and below, and has named the votes that it gave before. */
uint64_t
orr_primary_reserve_epoch(OrrNode *node)
{
    uint64_t reserved = orr_election_new_epoch(node->election);

    node->context.reserved_epoch = reserved;
    node->role.skipped_epoch = orr_election_new_epoch(node->election);
    orr_election_renew(node->election, node->now.mono_ns);
    return reserved;
}

static bool
has_stored_epoch(const OrrMembers *members, const OrrMember *voter, const void *unused)
{
    (void)unused;
    return voter == members->self ||
           (voter->probe.leased != 0 && !voter->probe.had_unsaved_epoch);
}

/* A voter may grant the lease before its disk has the epoch, which a restart would lose. */
bool
orr_primary_is_epoch_stored(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count; i++) {
        if (members->list[i]->probe.had_unsaved_epoch) {
            return orr_members_agree(members, has_stored_epoch, NULL);
        }
    }
    return true;
}

static void
outbid(OrrNode *node, OrrEffects *out)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    uint64_t *reserved = &orr_vote_state(node)->reserved_epoch;

    if (*reserved > MAX(shard->epoch, shard->rival_epoch)) {
        if (orr_primary_is_epoch_stored(node)) {
            orr_primary_on_won(node, node->now, *reserved, ORR_NEVER, out);
        }
        return;
    }
    *reserved = orr_primary_reserve_epoch(node);
    node->role.collision_until = 0;
}

bool
orr_primary_decide(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    OrrElectionInput input = {.flags = change->primary.vote_flags,
                              .until = change->primary.until};

    switch (change->primary.way) {
    case ORR_PRIMARY_STAND:
        input.type = ORR_ELECTION_STAND;
        break;
    case ORR_PRIMARY_TAKEOVER:
        input.type = ORR_ELECTION_TAKE;
        break;
    case ORR_PRIMARY_BUMP:
        if (change->primary.outbids) {
            outbid(node, out);
            return true;
        }

        input.type = ORR_ELECTION_BUMP;
        input.flags = change->primary.is_forced ? ORR_VOTE_FORCE : 0;
        break;
    case ORR_PRIMARY_SET_EPOCH:
        return set_epoch(node, change, out);
    case ORR_PRIMARY_RECORD:
    case ORR_PRIMARY_TWIN:
        return false;
    }
    orr_election_step(node->election, node->now, &input, out);
    return true;
}

/* Claims of other nodes */

static void
override(OrrNode *node, const OrrShardRecord *record, OrrEffects *out)
{
    OrrMapChange change = {.type = ORR_MAP_PRIMARY,
                           .origin = ORR_MAP_HEARD,
                           .flags = ORR_MAP_OVERRIDES,
                           .primary.record = *record};

    (void)orr_map_apply(node, &change, out);
}

static bool
is_member(const OrrNode *node, const OrrId *id)
{
    const OrrMember *member = orr_members_find(node->context.members, id);

    return member != NULL && orr_member_counts(member);
}

/* Two claims of one epoch that neither claimant settles: both may be dead. Everybody else takes
 * the same one, so that they agree: that with the longer history, then that of a node that is
 * not forgotten, then the smaller id. */
static bool
is_preferred(const OrrNode *node, const OrrShard *shard, const OrrShardRecord *record)
{
    if (record->start_offset != shard->start_offset) {
        return record->start_offset > shard->start_offset;
    }
    if (is_member(node, &record->primary) != is_member(node, &shard->primary)) {
        return is_member(node, &record->primary);
    }
    return orr_id_compare(&record->primary, &shard->primary) < 0;
}

/* An empty node has started with the configuration of a forgotten primary. Without a Raft log
 * nobody is elected, and no log is founded while the maps differ. So the node gives way. */
static bool
replaces_lost_twin(const OrrNode *node, const OrrMember *twin)
{
    return node->consensus != NULL && twin != NULL && twin->state == ORR_MEMBER_FORGOTTEN &&
           node->context.offset == 0 && node->role.served_epoch == 0;
}

/* An empty node has started with the configuration of a silent primary, and the others keep to
 * that one. A replica has the data, and may need the vote of this node to be elected. */
static bool
blocks_replica(const OrrNode *node, const OrrShardRecord *record)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    bool has_data = false;

    for (const OrrMember *mate = shard->mates; mate != NULL; mate = mate->next_mate) {
        has_data |= mate->pulse_at != 0 && mate->offset > 1 && orr_member_answers(mate);
    }
    return has_data && node->era.kind->streams && node->context.offset == 0 &&
           node->role.served_epoch == 0 && is_preferred(node, shard, record);
}

/* Twins: two primaries of one shard in one epoch, after a TAKEOVER or a collision of numbers.
 * The newer data wins, then the smaller id; Redis goes by id alone, and loses writes (valkey
 * 974). Both stop serving until it is settled, so the offsets that they compare stand still. */
static void
on_collision(OrrNode *node, const OrrShardRecord *record, bool knows_start, OrrEffects *out)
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
    if (replaces_lost_twin(node, twin) ||
        (knows_start && twin != NULL && twin->pulse_at == 0 && blocks_replica(node, record))) {
        node->role.collision_until = 0;
        override(node, record, out);
        return;
    }
    if (twin == NULL || twin->pulse_at == 0 || twin->shard_epoch != record->epoch) {
        return; /* how much it has is not known yet: its next probe says */
    }
    if (!ORR_PLANTED(&node->config.settings, EQUAL_EPOCH_BY_ID) &&
        node->context.offset != twin->offset) {
        insists = node->context.offset > twin->offset;
    }
    if (insists && node->slots.majority_since == ORR_NEVER && !orr_member_answers(twin)) {
        return; /* The twin may not hear of the collision, so its offset can still grow. */
    }
    if (!insists && !knows_start) {
        return; /* its claim itself, which comes as a fact, says where its history begins */
    }
    trace.other = record->primary;
    orr_trace_set_text(&trace, orr_bytes_of_string(insists ? "insists" : "yields"));
    orr_context_trace(&node->context, out, &trace);
    if (insists) {
        orr_election_step(node->election, node->now,
                          &(OrrElectionInput){.type = ORR_ELECTION_BUMP}, out);
    } else {
        override(node, record, out);
    }
}

/* This node has yielded to a twin with more data, and a third node returns its own claim. */
static bool
is_yielded_claim(const OrrNode *node, const OrrShard *shard, const OrrShardRecord *record)
{
    const OrrMember *twin = orr_members_primary_of(node->context.members, shard);

    return orr_id_equal(&record->primary, &orr_node_self(node)->id) && twin != NULL &&
           twin->offset > node->context.offset;
}

static void
on_same_epoch(OrrNode *node, const OrrFact *fact, OrrEffects *out)
{
    const OrrShardRecord *record = &fact->shard;
    OrrShard *shard = orr_members_shard(node->context.members, &record->shard);

    if (shard == orr_node_self(node)->shard && orr_node_is_primary(node)) {
        on_collision(node, record, true, out);
    } else if (is_preferred(node, shard, record) && !is_yielded_claim(node, shard, record)) {
        override(node, record, out);
        orr_gossip_tell(node->context.gossip, fact);
    } else {
        node->context.members->claims += !orr_id_equal(&shard->twin, &record->primary);
        orr_members_note_twin(shard, &record->primary);
    }
}

OrrMerge
orr_primary_hear(OrrNode *node, const OrrMapChange *news, OrrEffects *out)
{
    OrrMerge verdict = ORR_MERGE_COLLISION;

    if (news->primary.way == ORR_PRIMARY_TWIN) {
        on_collision(node, &news->primary.record, false, out);
        return verdict;
    }
    orr_bonds_save_grant(node, &news->primary.record, out);
    verdict = orr_map_apply(node, news, out);
    if (verdict == ORR_MERGE_CHANGED || verdict == ORR_MERGE_COLLISION) {
        OrrFact fact = {.kind = ORR_FACT_SHARD, .shard = news->primary.record};

        if (verdict == ORR_MERGE_CHANGED) {
            orr_node_retell(node, &fact);
        } else {
            on_same_epoch(node, &fact, out);
        }
    }
    return verdict;
}

/* Votes */

/* An owner yields to a request that reports its consent, also if it has restarted since. An
 * owner that no majority answers yields to any request. */
static bool
must_yield(const OrrNode *node, const OrrVoteRequest *request)
{
    bool pass_on = (request->flags & ORR_VOTE_PASS_ON) != 0;

    if (orr_detector_lost_quorum(node->detector, node->now.mono_ns)) {
        return true;
    }
    if ((request->flags & ORR_VOTE_PASSED_ON) != 0) {
        return !pass_on;
    }
    return pass_on || (request->flags & ORR_VOTE_CONSENT) != 0;
}

/* The pause outlasts the attempt and the leases that this owner has. */
void
orr_primary_on_vote_request(OrrNode *node, OrrMember *peer, const OrrMessage *message,
                            OrrEffects *out)
{
    const OrrMember *self = orr_node_self(node);
    const OrrVoteRequest *request = &message->vote_request;
    OrrElectionInput input = {
        .type = ORR_ELECTION_VOTE_REQUEST, .message = message, .peer = peer};
    OrrTime now_ns = node->now.mono_ns;

    if (orr_election_would_replace(self, request) && must_yield(node, request)) {
        if (self->probe.yielded != request->epoch || node->role.paused_until <= now_ns) {
            node->role.paused_until =
                now_ns + 2 * orr_lease_length_at_least(&node->context, request->lease_ms);
        }
        orr_election_yield(node->election, request->epoch);
    } else if ((request->flags & ORR_VOTE_PASSED_ON) != 0) {
        return;
    }
    orr_election_step(node->election, node->now, &input, out);
}
