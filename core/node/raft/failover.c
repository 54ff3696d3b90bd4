/* failover.c - a replica of a failed primary bids for its shard, and the leader checks the bid.
 * The log orders the bids, so the first that the leader lets pass wins. */
#include "election/fitness.h"
#include "membership/detector.h"
#include "node/base/proposals.h"
#include "node/data/doubts.h"
#include "node/raft/kind.h"

/* A node never marks itself as failed, but it may be the leader that judges its replica's bid.
 */
static bool
has_failed_primary(const OrrNode *node, const OrrShard *shard)
{
    const OrrMember *primary = orr_members_primary_of(node->context.members, shard);

    if (primary == orr_node_self(node)) {
        return orr_detector_lost_quorum(node->detector, node->now.mono_ns);
    }
    return primary == NULL ? shard->epoch > 0 : primary->state == ORR_MEMBER_FAILED;
}

bool
orr_failover_is_fit(const OrrNode *node)
{
    const OrrSettings *settings = &node->config.settings;

    return !orr_node_is_primary(node) && orr_node_self(node)->role != ORR_ROLE_WITNESS &&
           settings->failover &&
           orr_replication_kind(settings)->may_stand(&node->context) == ORR_STANDING_YES;
}

/* The primary */

bool
orr_failover_can_commit(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    uint32_t blocked = 0;

    for (uint32_t i = 0; i < members->voters; i++) {
        const OrrMember *voter = members->grants[i].voter;

        blocked += voter == members->self ? orr_raft_log_is_blocked(node)
                                          : orr_consensus_peer(node, &voter->id)->is_blocked;
    }
    return blocked == 0 || members->voters - blocked >= orr_members_majority_now(members);
}

/* A bid can be committed at any later time. So a primary that has stopped for a replica does
 * not resume by its timer, but when the log refuses such bids (tests/models/handover.pml). */
void
orr_failover_tend_consent(OrrNode *node)
{
    OrrFailover *self = &node->consensus->failover;
    const OrrClusterShard *shard = orr_consensus_led_shard(node);
    OrrLogRequest *request = orr_log_request_find(node, ORR_MAP_ENTRY_CONSENT, NULL);

    /* The pause may stem from a longer node timeout. */
    node->role.paused_until = MIN(
        node->role.paused_until, node->now.mono_ns + 2 * node->context.lease_length.longest_ns);
    self->yields = orr_consensus_yields(node);
    if (self->yields) { /* clients also wait for the withdrawal */
        node->role.renewing_until = node->now.mono_ns + 2 * orr_heartbeat_ns(&node->context);
    }
    if (request != NULL && shard != NULL && request->entry.number == self->yields) {
        return;
    }
    if (request != NULL) {
        orr_log_request_end(node, request, NULL);
    }
    if (shard != NULL && !shard->fenced &&
        (shard->consents != self->yields || self->consent_sent ||
         (node->role.behind &&
          !orr_cluster_map_has_consent(shard, node->role.behind_offset)))) {
        orr_log_request_add(node, ORR_MAP_ENTRY_CONSENT)->entry.number = self->yields;
    }
}

/* The leader */

/* With `epoch-vote`, a voter refuses a candidate with older data than its own for as long as
 * data may be old. The leader answers for these voters. True if no majority is left without
 * them. */
static bool
would_voters_refuse(const OrrNode *node, const OrrMember *candidate, const OrrMapEntry *bid)
{
    const OrrMembers *members = node->context.members;
    const OrrShard *shard = candidate->shard;
    OrrTime silence_ns = orr_primary_silence_ns(&node->context, node->now.mono_ns, shard);
    uint64_t offset = orr_useful_offset(shard, bid->data_epoch, bid->offset);
    uint32_t refusing = 0;

    if (silence_ns >= orr_replica_validity_ns(&node->config.settings) ||
        ORR_PLANTED(&node->config.settings, OLDER_DATA_WIN)) {
        return false;
    }
    for (const OrrMember *mate = shard->mates; mate != NULL; mate = mate->next_mate) {
        refusing += mate != candidate && mate != members->self &&
                    orr_members_is_voter(members, mate) && orr_member_answers(mate) &&
                    orr_consensus_peer(node, &mate->id)->is_fit &&
                    mate->shard_epoch == shard->epoch && mate->offset > offset;
    }
    return refusing > 0 && members->voters_there < orr_members_majority_now(members) + refusing;
}

OrrVoteVerdict
orr_failover_check(const OrrNode *node, const OrrMember *candidate, const OrrMapEntry *bid)
{
    const OrrContext *context = &node->context;
    OrrVoteRequest request = {.shard = bid->shard,
                              .shard_epoch = bid->epoch,
                              .offset = bid->offset,
                              .data_epoch = bid->data_epoch};

    if (!node->consensus->joined) {
        return ORR_VOTE_DENIED_JUST_BOOTED;
    }
    if (!orr_id_equal(&candidate->shard->id, &bid->shard) || orr_member_is_primary(candidate) ||
        candidate->role == ORR_ROLE_WITNESS) {
        return ORR_VOTE_DENIED_NOT_REPLICA;
    }
    if (bid->epoch != candidate->shard->epoch) {
        return ORR_VOTE_DENIED_CONFIG_OLDER;
    }
    if ((bid->flags & (ORR_VOTE_FORCE | ORR_VOTE_CONSENT)) != 0) {
        return ORR_VOTE_GRANTED;
    }
    if (!has_failed_primary(node, candidate->shard)) {
        return ORR_VOTE_DENIED_PRIMARY_ALIVE;
    }
    if ((bid->flags & ORR_VOTE_UNSAFE) != 0) {
        return ORR_VOTE_GRANTED;
    }
    return would_voters_refuse(node, candidate, bid)
               ? ORR_VOTE_DENIED_COPY_OLDER
               : orr_replication_kind(context->settings)
                     ->is_fit(context, node->now.mono_ns, candidate, &request);
}

/* The replica */

/* The failure detector forgets an unanswered probe when gossip says that the member is alive.
 */
void
orr_failover_note_overdue(OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (uint32_t i = 0; i < members->voters; i++) {
        const OrrMember *voter = members->grants[i].voter;

        if (orr_member_is_overdue(node, voter)) {
            orr_consensus_peer(node, &voter->id)->overdue = voter->probe.awaiting;
        }
    }
}

static bool
reaches_majority(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    uint32_t overdue = 0;

    for (uint32_t i = 0; i < members->voters; i++) {
        const OrrMember *voter = members->grants[i].voter;

        overdue += orr_member_answers(voter) &&
                   (orr_member_is_overdue(node, voter) ||
                    orr_consensus_peer(node, &voter->id)->overdue > voter->probe.answered);
    }
    return members->voters_there >= orr_members_majority_now(members) + overdue;
}

/* An empty node replaces a primary that an operator has forgotten, if the other members of the
 * shard answer and are empty, too. A replica that has just been sent to the shard was meant to
 * copy that primary. */
static bool
replaces_forgotten_primary(const OrrNode *node)
{
    const OrrMember *self = orr_node_self(node);

    for (const OrrMember *mate = self->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != self && mate->role != ORR_ROLE_WITNESS && orr_member_counts(mate) &&
            (mate->pulse_at == 0 || mate->offset != 0 || !orr_member_answers(mate))) {
            return false;
        }
    }
    return node->context.offset == 0 && !node->role.has_changed_shard &&
           orr_cluster_map_member(node->consensus->map, &self->shard->primary) == NULL;
}

static OrrStanding
judge_standing(const OrrNode *node)
{
    const OrrContext *context = &node->context;
    const OrrMember *self = orr_node_self(node);
    OrrStanding standing;

    if (orr_member_is_primary(self) || self->role == ORR_ROLE_WITNESS ||
        !node->consensus->joined) {
        return ORR_STANDING_NOT_REPLICA;
    }
    if (!has_failed_primary(node, self->shard)) {
        return ORR_STANDING_PRIMARY_ALIVE;
    }
    /* Other caches have taken the slots of a dead node. Its replacement asks for them. */
    if (self->shard->slot_count == 0 && !context->moves_keys &&
        !(node->config.slot_range_count > 0 && replaces_forgotten_primary(node))) {
        return ORR_STANDING_NO_SLOTS;
    }
    if (!context->settings->failover) {
        return ORR_STANDING_SWITCHED_OFF;
    }
    if (context->lacks_successor) {
        return ORR_STANDING_NO_SUCCESSOR;
    }
    /* It could win, but would never apply that entry, or would return to its former shard. */
    if (context->disk_failed || orr_persist_is_changing_data(node->persist)) {
        return ORR_STANDING_DISK_FAILED;
    }
    standing = replaces_forgotten_primary(node)
                   ? ORR_STANDING_YES
                   : orr_replication_kind(context->settings)->may_stand(context);
    /* It could win through one voter, but would get no lease. */
    return standing == ORR_STANDING_YES && !reaches_majority(node) ? ORR_STANDING_NO_QUORUM
                                                                   : standing;
}

OrrLogRequest *
orr_failover_bid(OrrNode *node, uint8_t flags, OrrEffects *out)
{
    OrrLogRequest *request = orr_log_request_add(node, ORR_MAP_ENTRY_PRIMARY);
    OrrTrace trace = orr_node_shard_trace(node, ORR_TRACE_STOOD);

    orr_node_note_bid(node);
    if (orr_doubts_stand(node)) {
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
    request->entry.flags = flags;
    request->entry.number = node->context.current_epoch;
    node->consensus->failover.denial = ORR_VOTE_GRANTED;
    node->context.elections++;
    trace.epoch = node->context.current_epoch + 1;
    trace.value = node->context.offset;
    trace.count = orr_replica_rank(&node->context);
    orr_context_trace(&node->context, out, &trace);
    return request;
}

static void
note_standing(OrrNode *node, OrrStanding standing, OrrEffects *out)
{
    OrrFailover *self = &node->consensus->failover;

    if (standing != self->standing && standing > ORR_STANDING_PRIMARY_ALIVE) {
        OrrTrace trace = orr_node_shard_trace(node, ORR_TRACE_NOT_STANDING);

        orr_trace_set_text(&trace, orr_bytes_of_string(orr_standing_name(standing)));
        orr_context_trace(&node->context, out, &trace);
    }
    self->standing = standing;
}

/* A verdict on a primary that this node has just begun to follow may be older than its reign,
 * so that primary gets a moment to refute it. So does a primary when a partition has just
 * ended, because the voters then exchange their old suspicions. */
void
orr_failover_judge(OrrNode *node, OrrEffects *out)
{
    OrrFailover *self = &node->consensus->failover;
    OrrLogRequest *bid = orr_log_request_find(node, ORR_MAP_ENTRY_PRIMARY, NULL);
    const OrrMembers *members = node->context.members;
    bool is_cut_off = members->voters_there < orr_members_majority_now(members);
    OrrTime now_ns = node->now.mono_ns;

    if (self->is_cut_off && !is_cut_off) {
        self->news_at = now_ns;
    }
    self->is_cut_off = is_cut_off;
    if (self->epoch != orr_node_self(node)->shard->epoch) {
        self->epoch = orr_node_self(node)->shard->epoch;
        self->news_at = now_ns;
        self->stand_at = ORR_NEVER;
    }
    note_standing(node, judge_standing(node), out);
    if (self->standing != ORR_STANDING_YES) {
        self->stand_at = ORR_NEVER;
        if (bid != NULL && bid->change.ticket == 0) { /* an operator's bid stays */
            orr_log_request_end(node, bid, ORR_ERROR_MAP_REFUSED);
        }
    } else if (self->stand_at == ORR_NEVER) {
        self->stand_at =
            MAX(now_ns + orr_replica_rank(&node->context) * node->config.settings.rank_delay_ns,
                self->news_at + orr_refutation_ns(&node->context));
    }
}

void
orr_failover_shorten_wait(OrrNode *node, OrrEffects *out)
{
    OrrFailover *self = &node->consensus->failover;
    OrrTime stand_at = self->stand_at;

    if (stand_at != ORR_NEVER) {
        self->stand_at = ORR_NEVER;
        orr_failover_judge(node, out);
        self->stand_at =
            self->stand_at != ORR_NEVER ? MIN(self->stand_at, stand_at) : ORR_NEVER;
    }
}

void
orr_failover_work(OrrNode *node, OrrEffects *out)
{
    OrrFailover *self = &node->consensus->failover;
    const OrrSettings *settings = &node->config.settings;
    bool is_unsafe = settings->unsafe_promotion || ORR_PLANTED(settings, STALE_MAY_STAND);

    if (node->now.mono_ns < self->stand_at) {
        return;
    }
    self->stand_at = node->now.mono_ns + orr_heartbeat_ns(&node->context);
    orr_failover_judge(node, out);
    if (self->standing == ORR_STANDING_YES &&
        orr_log_request_find(node, ORR_MAP_ENTRY_PRIMARY, NULL) == NULL) {
        (void)orr_failover_bid(
            node, is_unsafe || replaces_forgotten_primary(node) ? ORR_VOTE_UNSAFE : 0, out);
    }
}
