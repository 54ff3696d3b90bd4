#include "node/raft/kind.h"

#include "membership/detector.h"
#include "membership/tell.h"
#include "node/base/proposals.h"
#include "node/cluster/apply.h"
#include "node/epoch_vote/kind.h"

#define WORK_ROUNDS 4
#define DATAGRAM_BODY_MAX 1024u /* bytes; header, fields and tag fit beside them */

static const OrrCoordinator *const gossip = &orr_epoch_vote_coordinator;

uint64_t
orr_consensus_nonce(OrrNode *node)
{
    uint64_t clocks = (uint64_t)node->now.mono_ns + ((uint64_t)node->now.wall_ms << 20);

    return (orr_rng_next(&node->context.rng) + clocks) | 1;
}

/* Phases */

static bool
runs_epoch_vote(const OrrNode *node)
{
    return node->election->kind != &orr_raft_election;
}

static void
swap_elections(OrrNode *node)
{
    OrrConsensus *self = node->consensus;
    OrrElection *before = node->election;
    const OrrProbeHooks *hooks = node->detector->hooks;
    void *owner = node->detector->owner;

    if (!node->role.claim.pending) {
        orr_bump_end(node); /* The map of an agreed founding must not change. */
    }
    node->election = self->other_election;
    node->election->vote_epoch = before->vote_epoch;
    node->election->vote_for = before->vote_for;
    node->election->told_epoch = before->told_epoch;
    orr_detector_set_hooks(node->detector, self->other_hooks, self->other_owner);
    self->other_election = before;
    self->other_hooks = hooks;
    self->other_owner = owner;
    node->context.members->change++; /* the election looks at the members */
}

void
orr_consensus_enter(OrrNode *node, OrrPhase phase)
{
    OrrConsensus *self = node->consensus;

    self->phase = phase;
    self->due = true;
    if (phase != ORR_PHASE_AGREED) {
        self->saved.attempt = 0;
        self->saved.terms.voter_count = 0;
        orr_cluster_map_free(self->founding.map);
        self->founding.map = NULL;
    }
    if (phase == ORR_PHASE_LOG) {
        self->saved.needs_log = true;
        self->founding.is_permitted = false;
        self->lease.since = node->now.mono_ns;
        node->role.electors_saved = 0;
        node->role.successor_unsettled = false;
    }
    if (runs_epoch_vote(node) != (phase == ORR_PHASE_GOSSIP && !self->saved.needs_log)) {
        swap_elections(node);
    }
    orr_consensus_save(node);
    node->change++;
}

/* Forgets all that belongs to one log. */
static void
begin_log(OrrNode *node)
{
    OrrConsensus *self = node->consensus;

    orr_cluster_map_free(self->map);
    self->map = orr_cluster_map_new();
    self->process = orr_consensus_nonce(node);
    self->joined = false;
    self->is_listed = false;
    self->leaving = false;
    self->is_forked = false;
    self->named = 0;
    self->greatest_index = 0;
    self->log_seen_until = 0;
    self->failover = (OrrFailover){.stand_at = ORR_NEVER};
    g_array_set_size(self->peers, 0);
    orr_raft_lease_begin(node);
}

/* The node goes on as after a start without its Raft files. */
static void
drop_log(OrrNode *node, OrrEffects *out)
{
    orr_raft_log_void(node);
    begin_log(node);
    (void)orr_raft_log_boot(node, NULL, 0, true);
    orr_consensus_enter(node, ORR_PHASE_GOSSIP);
    (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    orr_log_requests_clear(node, ORR_ERROR_MAP_UNDECIDED);
}

/* The node's tables stay. Gossip merges them with those of the other survivors by epochs and
 * versions, and then the survivors found a new log. */
static void
leave_log(OrrNode *node, OrrEffects *out)
{
    OrrConsensus *self = node->consensus;
    const OrrMembers *members = node->context.members;
    OrrMove head = {.version = orr_raft_status(self->log.raft).log_id};

    orr_node_trace(node, ORR_TRACE_NOTE, NULL, "gives up its Raft log", out);
    for (size_t i = 0; i < members->count; i++) {
        orr_consensus_send(node, members->list[i], ORR_CONSENSUS_DISSOLVE, head, out);
    }
    self->saved.left_log = head.version;
    drop_log(node, out);
}

/* Life */

static void
make_state(OrrNode *node)
{
    OrrConsensus *self = g_new0(OrrConsensus, 1);

    self->peers = g_array_new(false, true, sizeof(OrrConsensusPeer));
    self->log.effects = orr_effects_new();
    self->log.generations = g_array_new(false, false, sizeof(uint32_t));
    self->requests.bytes = g_byte_array_new();
    node->consensus = self;
}

static void
begin(OrrNode *node)
{
    gossip->begin(node);
    make_state(node);
}

static void
end_life(OrrNode *node)
{
    OrrConsensus *self = node->consensus;

    orr_log_requests_clear(node, NULL);
    orr_election_free(self->other_election);
    self->other_election = NULL;
    orr_cluster_map_free(self->founding.map);
    self->founding.map = NULL;
    orr_raft_log_void(node);
}

static void
free_state(OrrNode *node)
{
    OrrConsensus *self = node->consensus;

    end_life(node);
    orr_cluster_map_free(self->map);
    orr_effects_free(self->log.effects);
    g_array_unref(self->log.generations);
    g_byte_array_unref(self->requests.bytes);
    if (self->lease.grants != NULL) {
        g_array_unref(self->lease.grants);
        self->lease.grants = NULL;
    }
    g_array_unref(self->peers);
    g_free(node->consensus);
    node->consensus = NULL;
    gossip->free(node);
}

static void
reset(OrrNode *node)
{
    OrrConsensusSaved *saved = &node->consensus->saved;

    gossip->reset(node);
    end_life(node);
    node->consensus->commit = (OrrSavedCommit){0};
    *saved =
        (OrrConsensusSaved){.needs_log = true, .first_generation = saved->first_generation};
}

static void
begin_gossip_phase(OrrNode *node)
{
    OrrMember *me = orr_node_self(node);

    orr_members_set_capabilities(me, UINT64_MAX, me->capabilities | ORR_CAN_RAFT);
    node->consensus->phase = ORR_PHASE_GOSSIP;
    begin_log(node);
}

/* `saved` has no files at the first boot, and after reset(), which has set the kind's part. */
static void
restore_log(OrrNode *node, const OrrSavedState *saved)
{
    OrrConsensus *self = node->consensus;
    OrrPhase phase;

    if (saved->file_count > 0) {
        self->saved = orr_consensus_read_saved(saved->consensus);
        self->commit = saved->commit;
    }
    self->saved.needs_log |= !saved->found || saved->follows_raft;
    self->founding = (OrrFounding){.changed_at = node->now.mono_ns, .stored = true};
    self->other_election = g_new0(OrrElection, 1);
    *self->other_election = (OrrElection){.kind = &orr_raft_election,
                                          .context = &node->context,
                                          .detector = node->detector,
                                          .sink.owner = node};
    self->other_hooks = &orr_raft_probe_hooks;
    self->other_owner = node;
    node->boot.fault = orr_raft_log_boot(node, saved->files, saved->file_count, !saved->found);
    phase = orr_raft_status(self->log.raft).log_id != 0 ? ORR_PHASE_LOG
            : self->saved.attempt != 0                  ? ORR_PHASE_AGREED
                                                        : ORR_PHASE_GOSSIP;
    orr_consensus_enter(node, phase);
    if (!runs_epoch_vote(node)) { /* clients wait for the first lease */
        node->role.renewing_until = node->now.mono_ns + node->config.settings.node_timeout_ns;
    }
}

static void
restore(OrrNode *node, const OrrSavedState *saved)
{
    begin_gossip_phase(node);
    gossip->restore(node, saved);
    restore_log(node, saved);
}

void
orr_consensus_adopt(OrrNode *node)
{
    node->coordinator = &orr_raft_coordinator;
    make_state(node);
    if (node->life == ORR_LIFE_UP) {
        begin_gossip_phase(node);
        restore_log(node, &(OrrSavedState){0});
    }
}

/* No log has the members that FORGET-LOST has removed, so they go to the disk. They must also
 * leave it when their bans end. */
static void
store(OrrNode *node, OrrStoreMoment moment, OrrEffects *out)
{
    OrrConsensus *self = node->consensus;
    const OrrMembers *members = node->context.members;

    if (runs_epoch_vote(node)) {
        gossip->store(node, moment, out);
        return;
    }
    if (self->phase == ORR_PHASE_LOG &&
        (moment == ORR_STORE_HOUSEKEEPING || node->leaving.until != 0)) {
        orr_raft_log_save_commit(node, out);
    }
    if (self->forgotten_saved != members->count - members->counting ||
        orr_node_may_drop_ended_bans(node)) {
        self->forgotten_saved = members->count - members->counting;
        orr_node_save_bans(node);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
}

/* Messages */

OrrMove
orr_consensus_head(const OrrNode *node, OrrBytes body)
{
    return (OrrMove){.number = orr_raft_status(node->consensus->log.raft).log_id,
                     .index = node->consensus->map->index,
                     .body = body};
}

void
orr_consensus_send(OrrNode *node, const OrrMember *to, OrrConsensusMessage subtype,
                   OrrMove head, OrrEffects *out)
{
    OrrMessage message;

    if (to == NULL || to == orr_node_self(node) || !orr_member_counts(to)) {
        return;
    }
    orr_message_begin(
        &message,
        head.body.size <= DATAGRAM_BODY_MAX ? ORR_MESSAGE_RAFT : ORR_MESSAGE_RAFT_DATA, 0);
    message.move = head;
    message.move.flags = (uint8_t)subtype;
    orr_tell_member(&node->sender, out, to, &message);
}

/* A node that serves under `epoch-vote` enters only a log to which it has agreed. */
static bool
may_follow(const OrrNode *node, uint64_t log_id)
{
    const OrrConsensus *self = node->consensus;

    if (self->phase == ORR_PHASE_LOG) {
        return log_id == orr_raft_status(self->log.raft).log_id;
    }
    return log_id != 0 && log_id != self->saved.left_log && !runs_epoch_vote(node);
}

static void
note_other_log(OrrNode *node, const OrrMember *peer)
{
    orr_forks_note_other_log(
        node, peer,
        "a member follows another Raft log: stop the nodes of one log, and remove them "
        "with CLUSTER FORGET or FORGET-LOST");
}

/* If this log has a majority, FORGET-LOST was a mistake. The sender's new log may have given
 * the slots of this one away, so their keys would be lost there. */
static void
on_dissolve(OrrNode *node, const OrrMember *peer, const OrrMove *head, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;
    uint32_t present = 0;

    for (uint32_t i = 0; i < members->voters; i++) {
        const OrrMember *voter = members->grants[i].voter;

        present +=
            voter == members->self ||
            (orr_member_answers(voter) && !orr_consensus_peer(node, &voter->id)->has_other_log);
    }
    if (head->number != 0 && node->consensus->joined &&
        present >= orr_members_majority_now(members)) {
        note_other_log(node, peer);
    } else {
        leave_log(node, out);
    }
}

void
orr_consensus_hear_of_log(OrrNode *node, OrrMember *peer, const OrrPulseLog *log)
{
    OrrConsensus *self = node->consensus;

    if (may_follow(node, log->id) && orr_forks_is_suspect(node, peer, log->applied)) {
        orr_forks_note_suspect(node, peer, log->applied);
    } else if (may_follow(node, log->id) && orr_forks_has_lost_entries(node, log->applied)) {
        self->is_forked = self->due = true;
    } else if (may_follow(node, log->id)) {
        self->founding.is_permitted = false;
        self->log_seen_until = node->now.mono_ns + node->config.settings.node_timeout_ns;
        self->entries_seen_until =
            log->applied > 0 ? self->log_seen_until : self->entries_seen_until;
        self->greatest_index = MAX(self->greatest_index, log->applied);
        if (log->applied > self->map->index) {
            orr_raft_log_fetch(node, peer);
        } else if (self->joined && log->applied > 0) {
            peer->probe.known_map_at = node->now.mono_ns;
        }
    } else if (log->id != 0 && log->id == self->saved.left_log) {
        OrrMove head = {.version = log->id, .number = orr_raft_status(self->log.raft).log_id};

        orr_consensus_send(node, peer, ORR_CONSENSUS_DISSOLVE, head, node->out);
    } else if (log->id != 0 && self->phase == ORR_PHASE_LOG && orr_forks_yields_to(node, log)) {
        self->leaving = self->due = true;
    } else if (log->id != 0 && self->phase == ORR_PHASE_LOG &&
               (log->flags & ORR_PULSE_LOG_ALONE) == 0) {
        note_other_log(node, peer);
    }
}

/* This node ran `epoch-vote` alone before it met a cluster with a log. If the log has the slot
 * map that gossip has given this node, no owner is left that could need its vote. */
static void
catch_up_with_switch(OrrNode *node, const OrrPulse *pulse, OrrEffects *out)
{
    if (runs_epoch_vote(node) &&
        pulse->slots_digest == orr_slotmap_digest(node->context.slotmap)) {
        node->consensus->saved.needs_log = true;
        orr_consensus_enter(node, ORR_PHASE_GOSSIP);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
}

static bool
needs_raft(const OrrNode *node)
{
    return node->consensus->phase != ORR_PHASE_GOSSIP;
}

static void
receive_of_log(OrrNode *node, OrrMember *peer, const OrrMessage *message, OrrEffects *out)
{
    OrrConsensus *self = node->consensus;
    OrrMove inner = message->move;
    const OrrMove *head = &inner;

    if (orr_leader_is_late(node, peer, message)) {
        return;
    }
    if (head->flags == ORR_CONSENSUS_RELAY) {
        peer =
            may_follow(node, head->number) ? orr_relay_receive(node, peer, &inner, out) : NULL;
    }
    if (peer == NULL || orr_forks_is_suspect(node, peer, head->index)) {
        return;
    }
    if (head->flags == ORR_CONSENSUS_FRAME) {
        if (may_follow(node, head->number) ||
            (head->number == 0 && self->phase == ORR_PHASE_LOG)) {
            orr_raft_log_receive(node, peer, head->body, out);
        }
        return;
    }
    if (!may_follow(node, head->number)) {
        return;
    }
    if (head->index > self->map->index) {
        orr_raft_log_fetch(node, peer);
    }
    if (head->flags == ORR_CONSENSUS_PROPOSAL) {
        orr_leader_on_proposal(node, peer, head, out);
    } else if (head->flags == ORR_CONSENSUS_DENIAL && head->verdict < ORR_VOTE_VERDICTS) {
        self->failover.denial = (OrrVoteVerdict)head->verdict;
    } else if (head->verdict != 0) { /* NEWS of the leader itself */
        self->log.leader = peer->id;
    }
}

static void
receive(OrrNode *node, OrrMember *peer, const OrrMessage *message, OrrEffects *out)
{
    OrrConsensus *self = node->consensus;
    bool is_own = message->type == ORR_MESSAGE_RAFT || message->type == ORR_MESSAGE_RAFT_DATA;

    if (orr_message_body(message->type) == ORR_BODY_PULSE) {
        catch_up_with_switch(node, &message->pulse, out);
    } else if (!is_own) {
        if (self->phase == ORR_PHASE_GOSSIP &&
            (runs_epoch_vote(node) || orr_message_body(message->type) == ORR_BODY_MOVE)) {
            gossip->receive(node, peer, message, out);
        }
    } else if (message->move.flags >= ORR_CONSENSUS_FOUND) {
        orr_founding_receive(node, peer, &message->move, out);
    } else if (message->move.flags != ORR_CONSENSUS_DISSOLVE) {
        receive_of_log(node, peer, message, out);
    } else if (self->phase == ORR_PHASE_LOG && may_follow(node, message->move.version)) {
        on_dissolve(node, peer, &message->move, out);
    }
}

static void
on_won(void *owner, OrrNow now, uint64_t epoch, OrrTime until, OrrEffects *out)
{
    gossip->sink.won(owner, now, epoch, until, out);
}

static OrrEffects *
on_vote(void *owner, OrrNow now, uint64_t epoch, const OrrId *candidate, OrrEffects *out)
{
    return gossip->sink.persist(owner, now, epoch, candidate, out);
}

/* News */

/* Only the log removes a member. A node that is forgotten gets no more entries, though. */
static bool
may_hear_of_member(const OrrNode *node, const OrrMemberRecord *record)
{
    const OrrConsensus *self = node->consensus;

    return record->state != ORR_MEMBER_FORGOTTEN ||
           orr_id_equal(&record->id, &node->sender.self) ||
           (self->phase == ORR_PHASE_LOG &&
            orr_cluster_map_member(self->map, &record->id) == NULL);
}

static OrrMerge
hear(OrrNode *node, const OrrMapChange *news, OrrEffects *out)
{
    if (news->type == ORR_MAP_MEMBER && news->member.state == ORR_MEMBER_FORGOTTEN) {
        orr_founding_on_forgotten(node, &news->member.id, out);
        node->consensus->due |= orr_id_equal(&news->member.id, &node->sender.self);
    }
    if (node->consensus->phase == ORR_PHASE_GOSSIP || news->type == ORR_MAP_EPOCH ||
        news->type == ORR_MAP_ERA ||
        (news->type == ORR_MAP_MEMBER && may_hear_of_member(node, &news->member))) {
        return gossip->hear(node, news, out);
    }
    if (news->type == ORR_MAP_SLOTS &&
        ORR_PLANTED(&node->config.settings, CLAIMS_UNVERSIONED)) {
        return orr_map_apply(node, news, out);
    }
    return ORR_MERGE_KNOWN;
}

static void
notice(OrrNode *node, OrrKindNotice what, OrrEffects *out)
{
    OrrConsensus *self = node->consensus;

    if (what == ORR_NOTICE_CHANGED && self->phase != ORR_PHASE_LOG) {
        self->founding.changed_at = node->now.mono_ns;
        self->founding.at = MIN(self->founding.at, node->now.mono_ns + 5 * ORR_NS_PER_MS);
    } else if (what == ORR_NOTICE_CHANGED) {
        orr_follow_voters(node);
        orr_raft_log_watch(node);
        orr_failover_judge(node, out);
    } else if (what == ORR_NOTICE_FENCE && self->joined &&
               orr_consensus_yields(node) != self->failover.yields) {
        orr_failover_tend_consent(node);
    } else if (what == ORR_NOTICE_SETTINGS) { /* These times may stem from a longer timeout. */
        self->tick_at = self->founding.at = self->requests.again_at = node->now.mono_ns;
        self->log.fetch_at = MIN(self->log.fetch_at, node->now.mono_ns);
        orr_failover_shorten_wait(node, out);
    }
    if (runs_epoch_vote(node) || what == ORR_NOTICE_CHANGED || what == ORR_NOTICE_FENCE) {
        gossip->notice(node, what, out); /* epoch_vote/heirs.c says when a dead cache is due */
    } else if (what == ORR_NOTICE_OPEN_SLOTS && self->joined) {
        orr_raft_close_given_slots(node, out);
    } else if (what == ORR_NOTICE_REFUSED && self->phase == ORR_PHASE_LOG) {
        orr_raft_log_watch(node);
    }
}

/* Time */

static void
tick(OrrNode *node, OrrEffects *out)
{
    OrrConsensus *self = node->consensus;

    self->tick_at = node->now.mono_ns + orr_heartbeat_ns(&node->context) / 2;
    orr_raft_log_watch(node);
    orr_failover_note_overdue(node);
    /* A replica's disk, its data and its links recover without a change of the members. */
    if (self->failover.standing > ORR_STANDING_PRIMARY_ALIVE) {
        orr_failover_judge(node, out);
    }
    if (self->joined) {
        orr_follow_forget_again(node, out);
        orr_follow_end_old_bans(node);
        orr_consensus_do_duties(node);
        orr_voters_work(node);
    }
}

static OrrTime
own_deadline(const OrrNode *node)
{
    const OrrConsensus *self = node->consensus;
    OrrTime at = self->phase == ORR_PHASE_LOG ? self->tick_at : self->founding.at;

    if (self->due) {
        return node->now.mono_ns;
    }
    at = MIN(at, MIN(self->failover.stand_at, self->lease.hurry_at));
    return orr_earlier(
        at, orr_earlier(orr_log_requests_deadline(node), orr_raft_log_deadline(node)));
}

static void
work_once(OrrNode *node, OrrEffects *out)
{
    OrrConsensus *self = node->consensus;

    self->due = false;
    if (self->leaving || orr_forks_is_given_up(node)) {
        leave_log(node, out);
    } else if (self->is_forked) {
        orr_node_trace(node, ORR_TRACE_NOTE, NULL,
                       "gives up its files raft.*: another copy of them has committed more",
                       out);
        drop_log(node, out);
    } else if (orr_founding_is_first_entry_lost(node)) {
        orr_node_trace(node, ORR_TRACE_NOTE, NULL,
                       "gives up its empty Raft log: no member has the first entry", out);
        drop_log(node, out);
    }
    gossip->time(node, out);
    if (self->phase != ORR_PHASE_LOG) {
        orr_founding_work(node, out);
    } else if (node->now.mono_ns >= self->tick_at) {
        tick(node, out);
    }
    orr_failover_work(node, out);
    orr_log_requests_work(node, out);
    orr_raft_log_work(node, out);
    orr_raft_lease_work(node, out);
}

/* One part makes work for another, above all on a sole voter, which waits for nobody. */
static void
work(OrrNode *node, OrrEffects *out)
{
    unsigned rounds = 0;

    do {
        work_once(node, out);
    } while (++rounds < WORK_ROUNDS && own_deadline(node) <= node->now.mono_ns);
}

static OrrTime
deadline(const OrrNode *node)
{
    return orr_earlier(own_deadline(node), gossip->deadline(node));
}

/* Hand-overs and moves */

static bool
may_hand_over(const OrrNode *node)
{
    return runs_epoch_vote(node) ? gossip->may_hand_over(node)
                                 : node->consensus->joined && orr_failover_can_commit(node);
}

/* A cluster that switches to raft needs the precautions of epoch-vote until it has its log,
 * because an attempt to found it may be aborted.
 */
static bool
decides_alone(const OrrNode *node)
{
    return !node->consensus->saved.needs_log;
}

static bool
is_stuck(const OrrNode *node)
{
    return orr_consensus_awaits_founder(node) || orr_consensus_awaits_answers(node) ||
           (orr_raft_log_may_go_on(node) &&
            node->now.mono_ns >= node->consensus->log_seen_until);
}

static OrrTime
open_slots_deadline(const OrrNode *node)
{
    return runs_epoch_vote(node) ? gossip->open_slots_deadline(node) : ORR_NEVER;
}

static void
conclude_range(OrrNode *node, struct OrrRangeMove *move)
{
    if (runs_epoch_vote(node)) {
        gossip->conclude_range(node, move);
    } else if (node->consensus->joined) {
        orr_raft_conclude_range(node, move);
    }
}

static void
receive_range(OrrNode *node, struct OrrRangeMessage *message)
{
    if (runs_epoch_vote(node)) {
        gossip->receive_range(node, message);
    }
}

const OrrCoordinator orr_raft_coordinator = {
    .begin = begin,
    .free = free_state,
    .restore = restore,
    .reset = reset,
    .store = store,
    .receive = receive,
    .sink = {.won = on_won, .persist = on_vote},
    .propose = orr_consensus_propose,
    .hear = hear,
    .notice = notice,
    .time = work,
    .deadline = deadline,
    .may_hand_over = may_hand_over,
    .on_slots_taken = orr_node_note_heirs,
    .decides_alone = decides_alone,
    .open_slots_deadline = open_slots_deadline,
    .conclude_range = conclude_range,
    .receive_range = receive_range,
    .unmet_mate = orr_consensus_unmet_mate,
    .is_held_up_by = orr_founding_is_held_up_by,
    .is_stuck = is_stuck,
    .needs_raft = needs_raft,
    .doubts_ban = orr_follow_doubts_ban,
    .wait_reason = orr_consensus_wait_reason,
    .describe = orr_consensus_describe,
    .view = orr_consensus_view,
};
