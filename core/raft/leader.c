/* leader.c - the leader sends its log to each member, and commits what a majority has stored.
 *
 *     pipelining --denied--> probing --accepted--> pipelining
 *                               `--entries dropped--> snapshot --stored--> pipelining
 *
 * The leader never repeats entries on a timer. A heartbeat names the last entry sent, so a
 * member that lacks it denies the heartbeat, and one that is only slow to store does not.
 * The leader sends entries while it writes them (thesis 10.2.1). It counts for the majority
 * only with those that it has stored.
 */
#include "raft/machine.h"

#include <inttypes.h>

void
orr_raft_begin_peer(const OrrRaft *self, RaftPeer *peer)
{
    uint64_t last = self->state.log.last;

    g_assert(last > self->state.log.base);
    *peer = (RaftPeer){.next = last,
                       .window_from = last - 1,
                       .heard_ns = RAFT_LONG_AGO,
                       .goal = last,
                       .goal_ns = self->now_ns};
}

void
orr_raft_begin_leading(OrrRaft *self)
{
    RaftState *state = &self->state;

    orr_raft_log_add(&state->log, &(RaftEntry){state->term, RAFT_ENTRY_NO_OP, {NULL, 0}});
    self->leader = (RaftContact){.id = self->config.self, .disk = state->disk};
    self->leading = (RaftLeader){
        .first_index = state->log.last, .since_ns = self->now_ns, .successor = RAFT_NOBODY};
    self->tick_ns = self->now_ns + self->config.heartbeat_ns;
    for (size_t i = 0; i < self->members.count; i++) {
        orr_raft_begin_peer(self, &self->peers[i]);
    }
    self->peers[self->place].disk = state->disk;
    orr_raft_next_round(self);
    orr_raft_drop_incoming(self);
}

uint64_t
orr_raft_next_round(OrrRaft *self)
{
    self->round = MAX(self->round + 1, (uint64_t)(self->now_ns - self->boot_ns));
    return self->round;
}

uint64_t
orr_raft_confirmed_round(const OrrRaft *self)
{
    uint64_t rounds[ORR_RAFT_MEMBERS_MAX];

    g_assert(self->role == ORR_RAFT_LEADER);
    for (size_t i = 0; i < self->members.count; i++) {
        rounds[i] = i == self->place ? self->round : self->peers[i].round;
    }
    return orr_raft_quorum(self, &self->members, rounds);
}

/* The leader counts replicas only for an entry of its own term (5.4.2, figure 8). */
void
orr_raft_advance_commit(OrrRaft *self)
{
    uint64_t matches[ORR_RAFT_MEMBERS_MAX];

    g_assert(self->role == ORR_RAFT_LEADER);
    self->peers[self->place].match = self->storage.stored.index;
    for (size_t i = 0; i < self->members.count; i++) {
        matches[i] = self->peers[i].match;
    }
    uint64_t index = orr_raft_quorum(self, &self->members, matches);

    if (index > self->state.commit && (index >= self->leading.first_index ||
                                       ORR_PLANTED(&self->config, RAFT_OLD_TERM_BY_COUNT))) {
        self->state.commit = index;
        self->leading.commit_untold = true;
    }
}

static void
begin_probing(const OrrRaft *self, RaftPeer *peer)
{
    peer->probing = true;
    peer->probe_round = self->round;
    peer->heartbeat_due = true;
}

static void
on_append_accepted(OrrRaft *self, RaftPeer *peer, const RaftMessage *reply)
{
    bool resumes = peer->snapshot != NULL ? reply->index >= peer->snapshot->index
                                          : peer->probing && reply->round > peer->probe_round;

    peer->next = MAX(peer->next, reply->index + 1);
    peer->window_from = MAX(peer->window_from, reply->index);
    peer->commit = MAX(peer->commit, reply->commit);
    if (resumes) {
        orr_raft_snapshot_hold(&peer->snapshot, NULL);
        peer->probing = false;
        peer->window_from = peer->next - 1;
    }
    if (reply->index >= peer->goal) {
        peer->caught_up = orr_raft_is_recent(self, peer->goal_ns);
        peer->goal = self->state.log.last;
        peer->goal_ns = self->now_ns;
    }
    if (reply->index > peer->match) {
        peer->match = reply->index;
        if (peer->match > self->state.commit) {
            orr_raft_advance_commit(self);
        }
    }
}

/* Both sides skip all entries of a term that the other cannot have, so the search takes at most
 * one round trip for each term in which the logs differ (5.3). */
static void
on_append_denied(OrrRaft *self, RaftPeer *peer, const RaftMessage *reply)
{
    uint64_t index = orr_raft_log_find_term(&self->state.log, reply->index, reply->log_term);

    g_assert(peer->snapshot == NULL);
    peer->next = index + 1;
    peer->match = MIN(peer->match, index);
    peer->told_commit = 0;
    begin_probing(self, peer);
}

/* The member drops each piece after a gap. So a denial narrows the window to one piece, and
 * progress widens it again. */
static void
adjust_window(const OrrRaft *self, RaftPeer *peer, const RaftMessage *reply)
{
    size_t progress = reply->offset - MIN(reply->offset, peer->received_size);

    peer->window_size =
        (reply->flags & RAFT_DENIED) != 0
            ? 1
            : MIN(peer->window_size + (progress + 3) / 4, self->config.window_size);
}

static void
on_piece_answered(OrrRaft *self, RaftPeer *peer, const RaftMessage *reply)
{
    if (peer->snapshot == NULL || reply->index != peer->snapshot->index ||
        reply->commit != peer->snapshot->checksum || reply->offset > peer->snapshot->size) {
        return;
    }
    if (peer->probing || (reply->flags & RAFT_DENIED) != 0) {
        peer->sent_size = reply->offset;
        peer->probe_round = self->round;
    }
    adjust_window(self, peer, reply);
    peer->probing = false;
    peer->received_size = reply->offset;
    peer->sent_size = MAX(peer->sent_size, peer->received_size);
}

/* A member that answers with another disk has lost all that it acknowledged. A late reply of
 * the lost disk has an earlier round. Returns false for such a reply. */
static bool
follow_disk(OrrRaft *self, RaftPeer *peer, const RaftMessage *reply)
{
    if (peer->disk == reply->from.disk) {
        return true;
    }
    if (peer->disk != 0) {
        if (reply->round <= peer->round) {
            return false;
        }
        orr_raft_note(self, &reply->from.id, "the member has a new disk");
        orr_raft_snapshot_hold(&peer->snapshot, NULL);
        *peer = (RaftPeer){.next = self->state.log.last + 1,
                           .goal = self->state.commit,
                           .goal_ns = self->now_ns};
        begin_probing(self, peer);
    }
    peer->disk = reply->from.disk;
    self->leading.settled = false;
    return true;
}

void
orr_raft_on_reply(OrrRaft *self, const RaftMessage *reply)
{
    size_t place = orr_raft_members_find(&self->members, &reply->from.id);

    if (self->role != ORR_RAFT_LEADER || place == RAFT_NOBODY ||
        !follow_disk(self, &self->peers[place], reply)) {
        return;
    }
    RaftPeer *peer = &self->peers[place];
    bool is_news = reply->round > MAX(peer->round, peer->probe_round);

    g_assert(place != self->place);
    peer->heard_ns = self->now_ns;
    if (reply->round >= peer->round) {
        peer->round = reply->round;
        peer->health = reply->flags & (RAFT_BLOCKED | RAFT_SLOW);
    }
    /* Any reply may raise `match`, so a late one must not lift the doubt. */
    peer->is_restored = (reply->flags & RAFT_RESTORED) != 0 || (peer->is_restored && !is_news);
    if (reply->type == RAFT_APPEND_REPLY && (reply->flags & RAFT_DENIED) == 0) {
        on_append_accepted(self, peer, reply);
    } else if (is_news && reply->type == RAFT_SNAPSHOT_REPLY) {
        on_piece_answered(self, peer, reply);
    } else if (is_news && peer->snapshot == NULL) {
        on_append_denied(self, peer, reply);
    }
}

static inline RaftMessage
append_of(const OrrRaft *self, uint64_t after, uint64_t last)
{
    return (RaftMessage){.type = RAFT_APPEND,
                         .index = after,
                         .log_term = orr_raft_log_term(&self->state.log, after),
                         .commit = self->state.commit,
                         .payload = orr_raft_log_slice(&self->state.log, after, last)};
}

static RaftMessage
piece_of(const RaftSnapshot *snapshot, size_t offset, size_t size)
{
    g_assert(offset <= snapshot->size);
    return (RaftMessage){
        .type = RAFT_SNAPSHOT,
        .index = snapshot->index,
        .log_term = snapshot->term,
        .commit = snapshot->checksum,
        .offset = (uint32_t)offset,
        .size = (uint32_t)snapshot->size,
        .payload = orr_bytes(snapshot->bytes + offset, MIN(size, snapshot->size - offset))};
}

/* A heartbeat that overtook a payload would be denied, so it then takes the ordered lane. */
static inline void
send_to_peer(OrrRaft *self, size_t place, RaftMessage *message, bool payload_in_flight)
{
    message->to.id = self->members.member[place].id;
    message->to.address = self->members.member[place].address;
    message->round = orr_raft_next_round(self);
    orr_raft_send(self, message, payload_in_flight ? ORR_LANE_DATA : ORR_LANE_CONTROL);
}

static void
send_append(OrrRaft *self, size_t place, uint64_t last, unsigned flags)
{
    RaftPeer *peer = &self->peers[place];
    RaftMessage message = append_of(self, peer->next - 1, last);

    if (message.payload.size >= RAFT_COMBINE_MIN) {
        RaftLog *log = &self->state.log;

        message.payload_checksum = orr_raft_log_checksum(log, message.index, last);
        orr_raft_log_cache_batch(log,
                                 (RaftBatch){message.index, last, message.payload_checksum});
    }
    message.flags = flags;
    peer->next = last + 1;
    peer->told_commit = MIN(self->state.commit, last);
    send_to_peer(self, place, &message, !peer->probing && last > peer->match);
}

static bool
takes_payload(const RaftPeer *peer)
{
    return !peer->probing && (peer->health & RAFT_BLOCKED) == 0;
}

static bool
window_is_open(const OrrRaft *self, const RaftPeer *peer)
{
    const RaftLog *log = &self->state.log;

    return peer->window_from >= log->base &&
           orr_raft_log_slice(log, peer->window_from, peer->next - 1).size <
               self->config.window_size;
}

G_GNUC_NO_INLINE static void
send_entries(OrrRaft *self, size_t place, bool tell_commit)
{
    const RaftLog *log = &self->state.log;
    RaftPeer *peer = &self->peers[place];

    while (peer->next <= log->last && takes_payload(peer) && window_is_open(self, peer)) {
        send_append(
            self, place,
            orr_raft_log_find_size(log, peer->next - 1, log->last, self->config.batch_size), 0);
    }
    if (peer->heartbeat_due) {
        send_append(self, place, peer->next - 1, 0);
    } else if (tell_commit && !peer->probing &&
               peer->told_commit < MIN(self->state.commit, peer->next - 1)) {
        send_append(self, place, peer->next - 1, RAFT_QUIET);
    }
}

/* A transfer begins with an empty piece, which asks how much the member has. It keeps to its
 * snapshot while the member takes pieces, so that compactions cannot starve it. */
G_GNUC_NO_INLINE static void
send_snapshot(OrrRaft *self, size_t place)
{
    RaftPeer *peer = &self->peers[place];

    g_assert(self->state.snapshot != NULL);
    if (peer->snapshot == NULL ||
        (peer->snapshot != self->state.snapshot && !orr_raft_is_recent(self, peer->heard_ns))) {
        orr_raft_snapshot_hold(&peer->snapshot, self->state.snapshot);
        peer->sent_size = peer->received_size = 0;
        peer->window_size = self->config.window_size;
        begin_probing(self, peer);
    }
    while (takes_payload(peer) && peer->sent_size < peer->snapshot->size &&
           peer->sent_size - peer->received_size < peer->window_size) {
        RaftMessage piece = piece_of(peer->snapshot, peer->sent_size, self->config.batch_size);

        peer->sent_size += piece.payload.size;
        send_to_peer(self, place, &piece, true);
    }
    if (peer->heartbeat_due) {
        RaftMessage piece = piece_of(peer->snapshot, peer->sent_size, 0);

        send_to_peer(self, place, &piece, peer->sent_size > peer->received_size);
    }
}

/* News of a commit waits for a TIME event, which is due at once. If the application proposes
 * before that, the news goes along with the entries. */
void
orr_raft_flush_appends(OrrRaft *self, bool tell_commit)
{
    g_assert(self->role == ORR_RAFT_LEADER);
    for (size_t i = 0; i < self->members.count; i++) {
        RaftPeer *peer = &self->peers[i];

        if (i == self->place ||
            (peer->next > self->state.log.last && !peer->heartbeat_due && !tell_commit)) {
            continue;
        }
        if (peer->snapshot != NULL || peer->next <= self->state.log.base) {
            send_snapshot(self, i);
        } else {
            send_entries(self, i, tell_commit);
        }
        peer->heartbeat_due = false;
    }
    self->leading.commit_untold &= !tell_commit;
}

/* A leader that no majority answers steps down, so that its followers are free to elect another
 * (thesis 6.2). */
void
orr_raft_on_heartbeat_timeout(OrrRaft *self)
{
    orr_raft_next_round(self);
    OrrTime confirmed_ns = self->boot_ns + (OrrTime)orr_raft_confirmed_round(self);

    if (self->now_ns - MAX(confirmed_ns, self->leading.since_ns) >=
        2 * self->config.election_timeout_ns) {
        orr_raft_note(self, NULL, "no majority answers in term %" PRIu64, self->state.term);
        orr_raft_become_follower(self, self->state.term);
        return;
    }
    for (size_t i = 0; i < self->members.count; i++) {
        self->peers[i].heartbeat_due = true;
    }
    self->tick_ns = self->now_ns + self->config.heartbeat_ns;
    orr_raft_advance_commit(self); /* A restored voter may count again. */
    orr_raft_consider_transfer(self);
}

/* This is an addition to the paper. Committed entries are the same everywhere, so a member in
 * any role can pass them on. It keeps no state about the follower that asks. */
void
orr_raft_on_fetch(OrrRaft *self, const RaftMessage *request)
{
    const RaftState *state = &self->state;
    size_t size = self->config.batch_size;
    RaftMessage answer;

    if (request->commit >= state->commit) {
        return;
    }
    if (request->commit >= state->log.base) {
        answer = append_of(
            self, request->commit,
            orr_raft_log_find_size(&state->log, request->commit, state->commit, size));
    } else {
        bool continues = request->index == state->snapshot->index &&
                         request->log_term == state->snapshot->checksum &&
                         request->offset < state->snapshot->size;

        answer = piece_of(state->snapshot, continues ? request->offset : 0, size);
    }
    answer.flags = RAFT_RELAYED;
    answer.to = request->from;
    orr_raft_send(self, &answer, ORR_LANE_DATA);
}

OrrStatus
orr_raft_propose(OrrRaft *raft, OrrBytes bytes, uint64_t *index)
{
    RaftState *state = &raft->state;

    if (bytes.size > ORR_RAFT_ENTRY_MAX) {
        return ORR_INVALID;
    }
    if (raft->role != ORR_RAFT_LEADER) {
        return ORR_REFUSED;
    }
    if (raft->leading.successor != RAFT_NOBODY) {
        return ORR_AGAIN;
    }
    if (orr_raft_log_slice(&state->log, state->commit, state->log.last).size >=
            raft->config.pending_size_max ||
        orr_raft_log_size(raft) >= raft->config.log_size_max) {
        return ORR_FULL;
    }
    orr_raft_log_add(&state->log, &(RaftEntry){state->term, RAFT_ENTRY_COMMAND, bytes});
    raft->due = true;
    if (index != NULL) {
        *index = state->log.last;
    }
    return ORR_OK;
}

OrrStatus
orr_raft_progress(const OrrRaft *raft, const OrrId *member, OrrRaftProgress *progress)
{
    size_t place = orr_raft_members_find(&raft->members, member);

    if (raft->role != ORR_RAFT_LEADER) {
        return ORR_REFUSED;
    }
    if (place == RAFT_NOBODY) {
        return ORR_NOT_FOUND;
    }
    const RaftPeer *peer = &raft->peers[place];
    bool own = place == raft->place;
    unsigned health = own ? orr_raft_health(raft) : peer->health;

    *progress = (OrrRaftProgress){.match_index = own ? raft->storage.stored.index : peer->match,
                                  .answers = own || orr_raft_is_recent(raft, peer->heard_ns),
                                  .blocked = (health & RAFT_BLOCKED) != 0,
                                  .slow = (health & RAFT_SLOW) != 0};
    return ORR_OK;
}
