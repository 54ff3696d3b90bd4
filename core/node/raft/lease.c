/* lease.c - the log says who is primary; a lease says that the previous one has stopped.
 *
 * Voters grant leases in their answers to probes. The leader has no part in it, so the loss of
 * a leader stops no shard. The rules in capitals are those of tests/models/leases.pml.
 *
 * - A primary serves while a majority of the voters grants a lease for its reign. It counts
 * from the time of its request (FROM_REQUEST), and needs both majorities of a joint
 * configuration (JOINT_OLD, JOINT_NEW). A grant counts only if the primary has applied the
 * voter's last configuration (GRANT_NAMES), and if the voter has the disk that it names
 * (WIPED_SILENT).
 * - A voter grants only the reign in its map (NO_EARLIER). It grants nothing before it has
 *   applied its own JOIN, which follows all that its previous process knew (EPOCH_STORED).
 * - It grants a new primary when its last grant to the old one has ended (GRANT_ENDED), or when
 *   that one has applied the end of its reign or is dead. It grants nothing to a member that
 *   seems dead (NEWS_DATED), and a primary drops its grants with its reign (LATE_IGNORED).
 * - After a start it assumes that it has just granted (RESTART_WAITS), unless the log says that
 *   the primary has had a lease. All earlier primaries have then stopped for good.
 * - A primary counts no lease from the moment at which it sends its consent to a planned
 *   failover until it has applied the end of that consent (tests/models/handover.pml).
 * - The log has the length of each shard's leases, and its primary changes that. Those rules
 *   are in tests/models/lease_length.pml.
 *
 * Source: Gray and Cheriton, "Leases", SOSP 1989.
 */
#include "election/kinds.h"
#include "membership/lease_length.h"
#include "node/raft/kind.h"
#include "raft/members.h"

#define MARGIN 50 /* a primary uses a lease for its length less this part, for clock rates */
#define HURRY_FIRST (2 * ORR_NS_PER_MS)
#define HURRY_SHARE 20 /* of a heartbeat: the longest pause of a primary without a lease */

/* The last grant of this voter for a shard. */
typedef struct Grant {
    OrrId shard;
    OrrId holder;
    OrrTime at;
    OrrTime until;
} Grant;

static OrrTime
longest_ns(const OrrNode *node, const OrrClusterShard *shard)
{
    return (OrrTime)orr_cluster_map_lease_ms(node->consensus->map, shard) * ORR_NS_PER_MS;
}

static bool
is_listed(const OrrRaftMembers *voters, const OrrId *id)
{
    for (size_t i = 0; i < voters->count; i++) {
        if (orr_id_equal(&voters->member[i].id, id)) {
            return true;
        }
    }
    return false;
}

/* The voter */

static bool
may_vote(const OrrNode *node)
{
    const OrrConsensus *self = node->consensus;

    return is_listed(&self->map->voters, &node->sender.self) ||
           is_listed(orr_raft_members(self->log.raft), &node->sender.self);
}

/* Evidence of a death from before the log began may be older than a lease of `epoch-vote`. */
static bool
has_stopped(const OrrNode *node, const OrrId *holder, const OrrClusterShard *shard)
{
    const OrrMember *member = orr_members_find(node->context.members, holder);

    return member == orr_node_self(node) ||
           orr_consensus_peer(node, holder)->applied >= shard->reign ||
           (member != NULL && orr_detector_process_dead(node->detector, member) &&
            member->probe.refused_last > node->consensus->lease.since);
}

/* True while a member other than `asker` may count on a grant of this voter. */
static bool
has_other_holder(const OrrNode *node, const OrrClusterShard *shard, const OrrId *asker)
{
    const OrrRaftLease *self = &node->consensus->lease;
    const Grant *grant = orr_cluster_map_add(self->grants, &shard->record.shard);
    const OrrId *earlier = &shard->predecessor;

    if (shard->settled || ORR_PLANTED(&node->config.settings, NO_LEASE)) {
        return false;
    }
    if (MIN(grant->until, grant->at + longest_ns(node, shard)) > node->now.mono_ns &&
        !orr_id_equal(&grant->holder, asker) && !has_stopped(node, &grant->holder, shard)) {
        return true;
    }
    return node->now.mono_ns < self->since + longest_ns(node, shard) &&
           (orr_id_is_none(earlier) ||
            (!orr_id_equal(earlier, asker) && !has_stopped(node, earlier, shard)));
}

/* A primary that does not hear this voter would not hear the grant either, and would only hold
 * up its successor. */
static bool
seems_well(const OrrNode *node, const OrrMember *primary)
{
    const OrrProbe *probe = &primary->probe;

    return primary == orr_node_self(node) ||
           (primary->state == ORR_MEMBER_ALIVE && probe->refused_since == 0 &&
            !orr_detector_process_dead(node->detector, primary) &&
            !orr_member_is_overdue(node, primary));
}

static void
grant_lease(OrrNode *node, const OrrMember *primary, const OrrPulseLog *request,
            OrrPulseLog *answer)
{
    const OrrClusterMap *map = node->consensus->map;
    const OrrClusterShard *shard = orr_cluster_map_shard(map, &primary->shard->id);
    Grant *grant;

    if (shard == NULL || shard->reign != request->reign || shard->fenced ||
        !orr_id_equal(&shard->record.primary, &primary->id) || !seems_well(node, primary) ||
        has_other_holder(node, shard, &primary->id)) {
        return;
    }
    answer->reign = shard->reign;
    answer->lease_ms = MIN(request->lease_ms, orr_cluster_map_lease_ms(map, shard));
    grant = orr_cluster_map_add(node->consensus->lease.grants, &shard->record.shard);
    grant->until = MAX(orr_id_equal(&grant->holder, &primary->id) ? grant->until : 0,
                       node->now.mono_ns + (OrrTime)answer->lease_ms * ORR_NS_PER_MS);
    grant->holder = primary->id;
    grant->at = node->now.mono_ns;
}

static bool
have_fences_closed(const OrrNode *node, uint64_t index)
{
    const OrrClusterMap *map = node->consensus->map;

    for (guint i = 0; i < map->shards->len; i++) {
        const OrrClusterShard *shard = &g_array_index(map->shards, OrrClusterShard, i);

        if (shard->fenced && shard->reign <= index &&
            has_other_holder(node, shard, &ORR_ID_NONE)) {
            return false;
        }
    }
    return index <= map->index;
}

/* True if each vote in `some` is also one in `all`. */
static bool
has_votes_of(const OrrRaftMembers *all, const OrrRaftMembers *some)
{
    for (size_t i = 0; i < some->count; i++) {
        const OrrRaftMember *voter = &some->member[i];

        if (voter->disk != 0 &&
            !orr_raft_members_votes(all, orr_raft_members_find(all, &voter->id), voter->disk)) {
            return false;
        }
    }
    return true;
}

/* The index for GRANT_NAMES. A configuration that changes no vote, such as the leader's wish,
 * does not count before it is applied: full disks may keep it from its commit for long. It must
 * be the very next entry, so that no other configuration lies between (ONLY_NEXT). */
static uint64_t
last_voters_index(const OrrNode *node)
{
    const OrrRaftMembers *applied = &node->consensus->map->voters;
    const OrrRaftMembers *last = orr_raft_members(node->consensus->log.raft);
    bool is_same = last->index == node->consensus->map->index + 1 && !last->joint &&
                   !applied->joint && has_votes_of(last, applied) &&
                   has_votes_of(applied, last);

    return is_same ? applied->index : last->index;
}

static void
answer_request(OrrNode *node, const OrrMember *peer, const OrrPulseLog *request,
               OrrPulseLog *answer)
{
    const OrrConsensus *self = node->consensus;

    if (!self->joined || request->id != answer->id || !may_vote(node)) {
        return;
    }
    if (request->reign != 0) {
        grant_lease(node, peer, request, answer);
    }
    if (request->fence != 0 && have_fences_closed(node, request->fence)) {
        answer->fence = request->fence;
    }
    if (answer->reign != 0 || answer->fence != 0) {
        answer->voters = last_voters_index(node);
        answer->disk = orr_raft_status(self->log.raft).disk;
    }
}

/* The primary */

static OrrPulseLog
pulse_of(const OrrNode *node)
{
    const OrrConsensus *self = node->consensus;
    OrrRaftStatus status = orr_raft_status(self->log.raft);
    bool is_leaderless = status.log_id != 0 && orr_id_is_none(&status.leader);

    return (OrrPulseLog){.id = status.log_id,
                         .applied = self->map->index,
                         .flags = (self->map->members->len == 1 ? ORR_PULSE_LOG_ALONE : 0) |
                                  (status.last_index == 0 ? ORR_PULSE_LOG_EMPTY : 0) |
                                  (is_leaderless ? ORR_PULSE_LOG_LEADERLESS : 0) |
                                  (orr_failover_is_fit(node) ? ORR_PULSE_LOG_FIT : 0) |
                                  (orr_raft_log_is_blocked(node) || node->data.disk_failed
                                       ? ORR_PULSE_LOG_BLOCKED
                                       : 0)};
}

static OrrPulseLog
request_of(const OrrNode *node)
{
    const OrrRaftLease *self = &node->consensus->lease;
    OrrPulseLog request = pulse_of(node);

    if (node->consensus->joined && self->reign != 0) {
        request.reign = self->reign;
        request.lease_ms = (uint32_t)(node->context.lease_length.own_ns / ORR_NS_PER_MS);
        request.voters = self->older_until > node->now.mono_ns ? 0 : self->voters;
    }
    request.fence = node->now.mono_ns < self->fence_until ? self->fence : 0;
    return request;
}

static void
take_answer(OrrNode *node, OrrTime sent_ns, const OrrId *voter, const OrrPulseLog *answer)
{
    OrrRaftLease *self = &node->consensus->lease;
    OrrTime length = MIN((OrrTime)answer->lease_ms * ORR_NS_PER_MS,
                         node->context.lease_length.own_ns); /* ANSWER_CAPPED */
    OrrConsensusPeer *peer;

    if (answer->disk == 0 || answer->id != pulse_of(node).id ||
        answer->voters > node->consensus->map->index) {
        return;
    }
    peer = orr_consensus_peer(node, voter);
    peer->is_blocked = (answer->flags & ORR_PULSE_LOG_BLOCKED) != 0;
    if (peer->disk != answer->disk) {
        peer->disk = answer->disk;
        peer->granted_until = 0;
        peer->fence = 0;
    }
    peer->fence = MAX(peer->fence, answer->fence);
    if (answer->reign != 0 && answer->reign == self->reign) {
        peer->granted_until = MAX(peer->granted_until, sent_ns + length - length / MARGIN);
        self->stale = true;
    }
}

static void
ask_self(OrrNode *node)
{
    OrrPulseLog request = request_of(node);
    OrrPulseLog answer = pulse_of(node);

    answer_request(node, orr_node_self(node), &request, &answer);
    take_answer(node, node->now.mono_ns, &node->sender.self, &answer);
}

/* The greatest end of a grant, or the greatest fence, that a majority has reached. */
static int64_t
majority_value(const OrrNode *node, bool of_fence, bool old)
{
    const OrrRaftMembers *voters = &node->consensus->map->voters;
    int64_t falling[ORR_RAFT_MEMBERS_MAX] = {0};
    size_t count = 0;

    for (size_t i = 0; i < voters->count; i++) {
        uint64_t disk = old ? voters->member[i].old_disk : voters->member[i].disk;
        const OrrConsensusPeer *peer = orr_consensus_peer(node, &voters->member[i].id);
        int64_t value = of_fence ? (int64_t)peer->fence : peer->granted_until;
        size_t at = count;

        if (disk == 0) {
            continue;
        }
        value = peer->disk == disk ? value : 0;
        for (count++; at > 0 && falling[at - 1] < value; at--) {
            falling[at] = falling[at - 1];
        }
        falling[at] = value;
    }
    return falling[count / 2];
}

static int64_t
quorum_value(const OrrNode *node, bool of_fence)
{
    int64_t value = majority_value(node, of_fence, false);
    int64_t old =
        node->consensus->map->voters.joint ? majority_value(node, of_fence, true) : value;

    return MIN(value, old);
}

static void
count_grants(OrrNode *node)
{
    OrrRaftLease *self = &node->consensus->lease;
    OrrTime now_ns = node->now.mono_ns;
    OrrTime length = node->context.lease_length.own_ns;
    bool had_lease = self->until > now_ns;

    if (!node->consensus->joined || self->reign == 0 ||
        (!self->stale && self->until - now_ns > length / 2)) {
        return;
    }
    ask_self(node);
    self->stale = false;
    self->until = quorum_value(node, false);
    self->is_short &= self->until - now_ns <= length / 2;
    if (self->older_until != 0 && self->until - now_ns > length / 2) {
        self->older_until = 0; /* so that a joint configuration can end early */
        self->untold = true;
        self->hurry_at = now_ns;
    }
    if (self->until > now_ns && !had_lease) {
        node->consensus->tick_at = now_ns; /* SERVING may be due */
    }
}

bool
orr_raft_lease_is_held(OrrNode *node)
{
    count_grants(node);
    return node->consensus->lease.until > node->now.mono_ns;
}

bool
orr_raft_lease_is_fenced(OrrNode *node, uint64_t index)
{
    OrrRaftLease *self = &node->consensus->lease;

    if (node->now.mono_ns >= self->fence_until) {
        self->hurry_at = node->now.mono_ns;
    }
    self->fence = MAX(self->fence, index);
    self->fence_until = node->now.mono_ns + orr_heartbeat_ns(&node->context);
    ask_self(node);
    return (uint64_t)quorum_value(node, true) >= index;
}

void
orr_raft_lease_drop(OrrNode *node)
{
    OrrConsensus *self = node->consensus;

    for (guint i = 0; i < self->peers->len; i++) {
        g_array_index(self->peers, OrrConsensusPeer, i).granted_until = 0;
    }
    self->lease.until = 0;
    self->lease.older_until = 0;
    self->lease.hurry_since = 0;
}

void
orr_raft_lease_begin(OrrNode *node)
{
    OrrRaftLease *self = &node->consensus->lease;

    if (self->grants != NULL) {
        g_array_unref(self->grants);
        self->grants = NULL;
    }
    *self = (OrrRaftLease){.grants = g_array_new(false, true, sizeof(Grant)),
                           .since = node->now.mono_ns,
                           .hurry_at = ORR_NEVER};
}

void
orr_raft_lease_carry(OrrNode *node, OrrTime until)
{
    OrrRaftLease *self = &node->consensus->lease;

    self->shard = orr_node_self(node)->shard->id;
    self->reign = ORR_CLUSTER_FOUND_INDEX;
    self->older_until = MAX(self->older_until, until);
}

/* The present lease serves only until the voters have granted a shorter one (SHORTER_DROPS). */
static void
replace_longer_lease(OrrNode *node)
{
    OrrRaftLease *self = &node->consensus->lease;
    OrrTime until = MAX(self->older_until, self->until);

    orr_raft_lease_drop(node);
    self->older_until = until;
    self->hurry_at = node->now.mono_ns;
}

/* Leases get longer only when the log has the new length (LONGER_APPLIED), and when no entry is
 * under way that shortens them (PROPOSAL_CAPS). */
static void
set_lengths(OrrNode *node)
{
    const OrrConsensus *self = node->consensus;
    const OrrLogRequest *request = orr_log_request_find(node, ORR_MAP_ENTRY_LEASE, NULL);
    OrrLeaseLength *length = &node->context.lease_length;
    OrrTime wanted = orr_lease_length_wanted(&node->context);
    OrrTime before = length->own_ns;

    if (self->joined) {
        OrrTime logged =
            longest_ns(node, orr_cluster_map_shard(self->map, &orr_node_self(node)->shard->id));
        OrrTime proposed =
            request != NULL ? (OrrTime)request->entry.number * ORR_NS_PER_MS : logged;

        length->own_ns = MIN(wanted, MIN(logged, proposed));
        length->longest_ns = MAX(wanted, logged);
    } else if (self->phase != ORR_PHASE_LOG && self->saved.needs_log) {
        length->own_ns = length->longest_ns = wanted;
    }
    if (length->own_ns < before) {
        replace_longer_lease(node);
    }
}

/* The request has no time limit, because its entry may take effect at any time before its
 * verdict. */
void
orr_raft_lease_tend_length(OrrNode *node, const OrrClusterShard *shard)
{
    OrrTime wanted = orr_lease_length_wanted(&node->context);
    OrrTime logged = longest_ns(node, shard);
    bool may_shorten = shard->settled && node->context.lease_length.own_ns <= wanted &&
                       node->consensus->lease.older_until <= node->now.mono_ns;

    if (!shard->fenced && (wanted > logged || (wanted < logged && may_shorten)) &&
        orr_log_request_find(node, ORR_MAP_ENTRY_LEASE, NULL) == NULL) {
        OrrLogRequest *request = orr_log_request_add(node, ORR_MAP_ENTRY_LEASE);

        request->entry.number = (uint64_t)(wanted / ORR_NS_PER_MS);
        request->until = ORR_NEVER;
    }
}

void
orr_raft_lease_follow(OrrNode *node)
{
    OrrRaftLease *self = &node->consensus->lease;
    const OrrClusterShard *shard = orr_consensus_led_shard(node);
    const OrrId *own = &orr_node_self(node)->shard->id;
    uint64_t reign = shard != NULL && !shard->fenced ? shard->reign : 0;
    OrrTime length = node->context.lease_length.own_ns;

    set_lengths(node);
    self->is_short |= node->context.lease_length.own_ns > length;
    node->consensus->failover.consents = shard != NULL && shard->consents;
    if (reign != self->reign || !orr_id_equal(own, &self->shard)) {
        orr_raft_lease_drop(node);
        self->reign = reign;
        self->shard = *own;
    }
    if (self->voters != node->consensus->map->voters.index) {
        self->voters = node->consensus->map->voters.index;
        self->older_until = MAX(self->older_until, self->until);
        self->until = 0;
    }
    self->stale = true;
    self->hurry_at = node->now.mono_ns;
}

/* Asking out of turn */

static void
probe_voters(OrrNode *node, OrrEffects *out)
{
    const OrrRaftMembers *voters = &node->consensus->map->voters;

    for (size_t i = 0; i < voters->count; i++) {
        OrrMember *voter = orr_members_find(node->context.members, &voters->member[i].id);

        if (voter != NULL && voter != orr_node_self(node) && orr_member_answers(voter)) {
            orr_detector_probe(node->detector, node->now.mono_ns, voter, out);
        }
    }
}

static bool
is_urgent(OrrNode *node)
{
    const OrrRaftLease *self = &node->consensus->lease;

    if (!node->consensus->joined) {
        return false;
    }
    return node->now.mono_ns < self->fence_until ||
           (self->reign != 0 && (!orr_raft_lease_is_held(node) || !node->role.ready ||
                                 self->is_short || self->older_until > node->now.mono_ns));
}

void
orr_raft_lease_work(OrrNode *node, OrrEffects *out)
{
    OrrRaftLease *self = &node->consensus->lease;
    OrrMember *me = orr_node_self(node);
    OrrTime now_ns = node->now.mono_ns;
    bool urgent;

    if (now_ns < self->hurry_at) {
        return;
    }
    urgent = is_urgent(node);
    self->hurry_since = !urgent ? 0 : self->hurry_since != 0 ? self->hurry_since : now_ns;
    self->hurry_at = ORR_NEVER;
    if (urgent || self->untold) {
        probe_voters(node, out);
        orr_voters_end_joint(node);
    }
    self->untold = false;
    if (!urgent) {
        return;
    }
    self->hurry_at =
        now_ns + orr_consensus_pause(node, self->hurry_since, HURRY_FIRST,
                                     orr_heartbeat_ns(&node->context) / HURRY_SHARE);
    for (OrrMember *mate = me->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != me && !node->role.ready && orr_member_answers(mate)) {
            orr_detector_probe(node->detector, now_ns, mate, out); /* has it newer data? */
        }
    }
}

/* Probes. During a switch they also carry the leases of `epoch-vote`: see switch.c. */

static void
on_boot(void *owner, OrrTime now_ns)
{
    OrrNode *node = owner;

    if (orr_founding_is_switching(node)) {
        node->consensus->other_hooks->boot(node->consensus->other_owner, now_ns);
    }
    node->consensus->due = true;
}

static void
on_tick(void *owner, OrrTime now_ns, OrrEffects *out)
{
    OrrNode *node = owner;
    OrrRaftLease *self = &node->consensus->lease;

    if (orr_founding_is_switching(node)) {
        node->consensus->other_hooks->tick(node->consensus->other_owner, now_ns, out);
    }
    set_lengths(node);
    if (self->hurry_at == ORR_NEVER) {
        self->hurry_at = now_ns;
    }
}

static bool
fill_probe(void *owner, OrrTime now_ns, const OrrMember *peer, OrrPulse *probe)
{
    const OrrNode *node = owner;

    if (orr_founding_is_switching(node)) {
        return node->consensus->other_hooks->fill_probe(node->consensus->other_owner, now_ns,
                                                        peer, probe);
    }
    if (node->consensus->phase == ORR_PHASE_LOG) {
        bool votes = is_listed(&node->consensus->map->voters, &peer->id);

        probe->log = votes ? request_of(node) : pulse_of(node);
        return false;
    }
    return orr_node_is_primary(node);
}

static void
fill_answer(void *owner, OrrTime now_ns, OrrMember *peer, const OrrPulse *probe,
            OrrPulse *answer)
{
    OrrNode *node = owner;

    if (orr_founding_is_switching(node)) {
        node->consensus->other_hooks->fill_answer(node->consensus->other_owner, now_ns, peer,
                                                  probe, answer);
    } else if (node->consensus->phase == ORR_PHASE_LOG) {
        answer->log = pulse_of(node);
        answer_request(node, peer, &probe->log, &answer->log);
    }
}

static void
on_pulse(void *owner, OrrTime now_ns, OrrMember *peer, const OrrMessage *message)
{
    OrrNode *node = owner;
    const OrrPulseLog *log = &message->pulse.log;
    OrrConsensusPeer *row;

    if (orr_founding_is_switching(node)) {
        node->consensus->other_hooks->on_pulse(node->consensus->other_owner, now_ns, peer,
                                               message);
    }
    orr_consensus_hear_of_log(node, peer, log);
    orr_founding_hear_pulse(node, peer, message);
    if (orr_members_is_voter(node->context.members, peer) ||
        node->context.restore_stage == ORR_RESTORE_ASKS_MAP) {
        orr_consensus_peer(node, &peer->id)->has_other_log =
            log->id != 0 && log->id != pulse_of(node).id;
    }
    if (log->id == 0 || log->id != pulse_of(node).id || !may_vote(node)) {
        return;
    }
    row = orr_consensus_peer(node, &peer->id);
    row->applied = MAX(row->applied, log->applied);
    row->is_fit = (log->flags & ORR_PULSE_LOG_FIT) != 0;
    row->is_blocked = (log->flags & ORR_PULSE_LOG_BLOCKED) != 0;
    if (message->type == ORR_MESSAGE_PING && log->voters > row->lease_voters) {
        row->lease_voters = log->voters;
        orr_voters_end_joint(node);
    }
}

static void
on_answer(void *owner, OrrTime sent_ns, OrrMember *peer, const OrrPulse *answer)
{
    OrrNode *node = owner;

    if (orr_founding_is_switching(node)) {
        node->consensus->other_hooks->on_answer(node->consensus->other_owner, sent_ns, peer,
                                                answer);
    }
    take_answer(node, sent_ns, &peer->id, &answer->log);
}

const OrrProbeHooks orr_raft_probe_hooks = {
    .needs_quorum = true,
    .boot = on_boot,
    .tick = on_tick,
    .fill_probe = fill_probe,
    .fill_answer = fill_answer,
    .on_pulse = on_pulse,
    .on_answer = on_answer,
};

/* The node asks its election for the lease. The log makes all other decisions, and they are
 * final, so no slots need the accord of the voters. */

static OrrTime
lease_end(OrrElection *election, OrrTime now_ns)
{
    OrrNode *node = election->sink.owner;
    const OrrFailover *failover = &node->consensus->failover;

    (void)now_ns;
    if (failover->consents || failover->consent_sent) {
        return 0;
    }
    if (orr_founding_is_switching(node)) {
        orr_founding_carry_lease(node);
    }
    count_grants(node);
    return MAX(node->consensus->lease.until, node->consensus->lease.older_until);
}

static void
renew(OrrElection *election, OrrTime now_ns)
{
    ((OrrNode *)election->sink.owner)->consensus->lease.hurry_at = now_ns;
}

/* The probes tell the voters that this node has applied the end of its reign. */
static void
step_down(OrrElection *election, OrrTime now_ns, OrrEffects *out)
{
    OrrNode *node = election->sink.owner;

    (void)now_ns;
    node->role.successor_unsettled = false;
    probe_voters(node, out);
}

static const OrrLeaseKind leases = {.end = lease_end, .renew = renew, .step_down = step_down};

const OrrElectionKind orr_raft_election = {
    .name = "raft",
    .size = sizeof(OrrElection),
    .propose = orr_election_decide_alone,
    .leases = &leases,
};
