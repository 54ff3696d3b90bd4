/* follower.c - the receiver of AppendEntries (figure 2) and InstallSnapshot (figure 13).
 *
 * A departure from the paper: the follower does not answer each request. It reports how far its
 * stored log equals the leader's whenever that grows, and on each heartbeat. So a slow disk
 * delays commits, but does not make the follower seem dead.
 */
#include "raft/machine.h"

#include <inttypes.h>

static bool
is_relayed(const RaftMessage *message)
{
    return (message->flags & RAFT_RELAYED) != 0;
}

static bool
differs_from_committed(const RaftState *state, uint64_t index, uint64_t term)
{
    return index >= state->log.base && index <= state->commit &&
           orr_raft_log_term(&state->log, index) != term;
}

bool
orr_raft_contradicts_commit(const OrrRaft *self, const RaftMessage *message)
{
    const RaftState *state = &self->state;
    OrrBytes entries = message->payload;

    if (differs_from_committed(state, message->index, message->log_term)) {
        return true;
    }
    if (message->type == RAFT_SNAPSHOT) {
        return message->index > state->commit &&
               message->log_term < orr_raft_log_term(&state->log, state->commit);
    }
    for (uint64_t index = message->index + 1; index <= state->commit && entries.size > 0;
         index++) {
        if (differs_from_committed(state, index, orr_raft_entries_take(&entries).term)) {
            return true;
        }
    }
    return false;
}

/* Dropped entries are committed, so the sender has the same. */
static bool
has_entry(const RaftLog *log, uint64_t index, uint64_t term)
{
    return index < log->base || (index <= log->last && orr_raft_log_term(log, index) == term);
}

/* The snapshots of two peers may differ, and each would displace the other's pieces. So a
 * follower fetches from no other peer while the pieces of one keep coming. */
static bool
awaits_other_sender(const OrrRaft *self, const OrrId *peer)
{
    const RaftIncoming *incoming = &self->incoming;

    return incoming->bytes != NULL && !orr_id_equal(&incoming->sender, peer) &&
           orr_raft_is_recent(self, incoming->grown_ns);
}

/* Returns false if the member must not act on the request. */
static bool
accept_sender(OrrRaft *self, const RaftMessage *request)
{
    if (is_relayed(request)) {
        /* A voter that was removed while it was cut off never wins, and learns why only so. */
        if (self->role == ORR_RAFT_PRE_CANDIDATE &&
            (request->type == RAFT_SNAPSHOT ? request->index : request->commit) >
                self->state.commit) {
            orr_raft_become_follower(self, self->state.term);
        }
        return self->role == ORR_RAFT_FOLLOWER;
    }
    if (request->term < self->state.term) {
        RaftMessage reply = {
            .type = RAFT_APPEND_REPLY, .flags = RAFT_DENIED, .to = request->from};

        orr_raft_send(self, &reply, ORR_LANE_CONTROL);
        return false;
    }
    g_assert(self->role != ORR_RAFT_LEADER);
    if (self->leader.disk != request->from.disk) {
        orr_raft_become_follower(self, request->term);
        orr_raft_note(self, &request->from.id, "follows the leader of term %" PRIu64,
                      request->term);
        self->candidacies = 0;
        self->hurry = false;
        self->reads.ask_ns = self->now_ns;
    }
    self->leader = request->from;
    self->leader_heard_ns = self->now_ns;
    self->denying_ns = ORR_NEVER;
    orr_raft_restart_election_timer(self);
    return true;
}

static void
deny_append(OrrRaft *self, const RaftMessage *request)
{
    const RaftLog *log = &self->state.log;
    uint64_t index = orr_raft_log_find_term(log, request->index - 1, request->log_term);

    index = MAX(index, log->base);
    RaftMessage reply = {.type = RAFT_APPEND_REPLY,
                         .flags =
                             RAFT_DENIED | orr_raft_health(self) | orr_raft_trust_flag(self),
                         .to = request->from,
                         .round = request->round,
                         .index = index,
                         .log_term = orr_raft_log_term(log, index)};

    orr_raft_send(self, &reply, ORR_LANE_CONTROL);
}

/* Skips the entries that the log has, and lets the others replace the rest of the log. A late
 * or repeated request thus removes nothing. Returns the index of the request's last entry. */
static uint64_t
merge_entries(OrrRaft *self, uint64_t index, OrrBytes entries)
{
    RaftLog *log = &self->state.log;

    while (entries.size > 0 &&
           has_entry(log, index + 1, orr_raft_entry_at(entries.data).term)) {
        orr_raft_entries_take(&entries);
        index++;
    }
    if (entries.size == 0) {
        return index;
    }
    if (index < log->last) {
        orr_raft_note(self, NULL, "replaces the entries from %" PRIu64 " to %" PRIu64,
                      index + 1, log->last);
        orr_raft_unstore_after(self, index);
        orr_raft_log_truncate(log, index);
    }
    if (orr_raft_log_add_encoded(log, entries) || self->members.index > index) {
        orr_raft_load_members(self);
    }
    return log->last;
}

/* The log equals the sender's up to `index`, and the sender has committed up to `commit`. */
static void
on_log_matches(OrrRaft *self, const RaftMessage *request, uint64_t index, uint64_t commit)
{
    RaftFollower *following = &self->following;

    if (is_relayed(request)) {
        self->fetch_due |=
            index > self->state.commit && (request->type == RAFT_SNAPSHOT || index < commit);
    } else {
        following->verified = MAX(following->verified, index);
        following->round = MAX(following->round, request->round);
        following->reply_due |=
            (request->flags & RAFT_QUIET) == 0 &&
            (request->payload.size == 0 || index <= self->storage.stored.index);
        index = following->verified;
    }
    self->state.commit = MAX(self->state.commit, MIN(commit, index));
    g_assert(self->state.commit <= self->state.log.last);
}

/* A leader proposes nothing beyond `pending_size_max`, and its commit index lags little behind
 * its predecessor's. So only forged frames make the entries after it this long. */
static bool
has_long_tail(const OrrRaft *self, const RaftMessage *request)
{
    const RaftState *state = &self->state;
    uint64_t commit = MAX(state->commit, request->commit);

    return request->index > commit &&
           orr_raft_log_slice(&state->log, commit, request->index).size >=
               self->config.log_size_max + self->config.pending_size_max +
                   (size_t)2 * ORR_RAFT_ENTRY_MAX;
}

void
orr_raft_on_append(OrrRaft *self, const RaftMessage *request)
{
    if (!accept_sender(self, request)) {
        return;
    }
    if (!has_entry(&self->state.log, request->index, request->log_term)) {
        if (!is_relayed(request)) {
            deny_append(self, request);
        }
        return;
    }
    bool at_end = request->index == self->state.log.last;
    bool full =
        orr_raft_log_size(self) >= self->config.log_size_max || has_long_tail(self, request);
    uint64_t last =
        merge_entries(self, request->index, full ? ORR_BYTES_EMPTY : request->payload);

    /* The checksum holds for the log only if the follower has copied the whole payload. */
    if (at_end && !full && request->payload_checksum != 0) {
        orr_raft_log_cache_batch(&self->state.log,
                                 (RaftBatch){request->index, last, request->payload_checksum});
    }
    on_log_matches(self, request, last, request->commit);
}

void
orr_raft_drop_incoming(OrrRaft *self)
{
    if (self->incoming.bytes != NULL) {
        g_byte_array_unref(self->incoming.bytes);
    }
    self->incoming = (RaftIncoming){0};
}

/* Returns the bytes that the follower now has of the request's snapshot. */
static size_t
add_piece(OrrRaft *self, const RaftMessage *request)
{
    RaftIncoming *incoming = &self->incoming;

    if (incoming->index != request->index || incoming->checksum != request->commit) {
        if (request->offset != 0 || request->payload.size == 0 ||
            (is_relayed(request) && awaits_other_sender(self, &request->from.id))) {
            return 0;
        }
        orr_raft_drop_incoming(self);
        *incoming = (RaftIncoming){
            .index = request->index, .checksum = request->commit, .bytes = g_byte_array_new()};
    }
    if (request->offset == incoming->bytes->len && request->payload.size > 0) {
        g_byte_array_append(incoming->bytes, request->payload.data,
                            (guint)request->payload.size);
        incoming->sender = request->from.id;
        incoming->grown_ns = self->now_ns;
        self->fetch_due |= is_relayed(request);
        if (is_relayed(request) && request->from.address.bus_port != 0 &&
            !orr_id_equal(&self->source.id, &request->from.id)) {
            self->source = request->from;
        }
    }
    return incoming->bytes->len;
}

/* The log lacks the snapshot's last entry, so no entry after the commit index is of use. */
static bool
install(OrrRaft *self, const RaftMessage *request)
{
    const GByteArray *bytes = self->incoming.bytes;
    RaftSnapshot *snapshot = orr_raft_snapshot_decode(request->index, request->log_term,
                                                      orr_bytes(bytes->data, bytes->len));
    bool whole = snapshot != NULL && snapshot->checksum == request->commit;

    g_assert(request->index > self->state.commit);
    if (whole) {
        orr_raft_unstore_after(self, self->state.commit);
        orr_raft_snapshot_hold(&self->state.snapshot, snapshot);
        orr_raft_log_restart(&self->state.log, snapshot->index, snapshot->term);
        self->state.commit = snapshot->index;
        self->storage.new_file_due = true;
        orr_raft_load_members(self);
    }
    orr_raft_note(self, &request->from.id, "%s the snapshot up to %" PRIu64,
                  whole ? "installs" : "finds a fault in", request->index);
    orr_raft_snapshot_hold(&snapshot, NULL);
    orr_raft_drop_incoming(self);
    return whole;
}

void
orr_raft_on_snapshot(OrrRaft *self, const RaftMessage *request)
{
    if (!accept_sender(self, request)) {
        return;
    }
    bool has_it = has_entry(&self->state.log, request->index, request->log_term);
    size_t size = has_it ? 0 : add_piece(self, request);

    if (size >= request->size) {
        has_it = install(self, request);
        size = 0;
    }
    if (has_it) {
        on_log_matches(self, request, request->index, request->index);
    } else if (!is_relayed(request)) {
        RaftMessage reply = {.type = RAFT_SNAPSHOT_REPLY,
                             .flags = (size < request->offset ? RAFT_DENIED : 0) |
                                      orr_raft_health(self) | orr_raft_trust_flag(self),
                             .to = request->from,
                             .round = request->round,
                             .index = request->index,
                             .log_term = request->log_term,
                             .commit = request->commit,
                             .offset = (uint32_t)size};

        orr_raft_send(self, &reply, ORR_LANE_CONTROL);
    }
}

static void
acknowledge(OrrRaft *self)
{
    RaftFollower *following = &self->following;
    uint64_t index = ORR_PLANTED(&self->config, RAFT_ACK_BEFORE_STORED)
                         ? following->verified
                         : MIN(following->verified, self->storage.stored.index);

    if (following->reply_due || index > following->acknowledged) {
        RaftMessage reply = {.type = RAFT_APPEND_REPLY,
                             .flags = orr_raft_health(self) | orr_raft_trust_flag(self),
                             .to = self->leader,
                             .round = following->round,
                             .index = index,
                             .commit = self->state.commit};

        following->acknowledged = index;
        following->reply_due = false;
        orr_raft_send(self, &reply, ORR_LANE_CONTROL);
    }
}

/* The follower asks for more when it has stored the last answer. Committed entries are safe on
 * other disks, so it does not wait for a disk that fails or hangs. */
G_GNUC_NO_INLINE static void
fetch(OrrRaft *self)
{
    const RaftIncoming *incoming = &self->incoming;
    RaftMessage request = {.type = RAFT_FETCH,
                           .to = self->source,
                           .index = incoming->index,
                           .log_term = incoming->checksum,
                           .commit = self->state.commit,
                           .offset = incoming->bytes != NULL ? incoming->bytes->len : 0};

    if ((orr_raft_promises_stored(self) || self->storage.synced_term != 0) &&
        !(self->storage.writing && orr_raft_is_recent(self, self->storage.began_ns)) &&
        orr_raft_log_size(self) < self->config.log_size_max) {
        self->fetch_due = false;
        if (!orr_id_is_none(&request.to.id)) {
            orr_raft_send(self, &request, ORR_LANE_CONTROL);
        }
    }
}

void
orr_raft_flush_follower(OrrRaft *self)
{
    g_assert(self->role <= ORR_RAFT_PRE_CANDIDATE);
    if (self->incoming.bytes != NULL && self->incoming.index <= self->state.commit) {
        orr_raft_drop_incoming(self);
    }
    if (orr_raft_promises_stored(self) && orr_raft_knows_leader(self) &&
        self->trust != RAFT_TRUST_NONE) {
        acknowledge(self);
    }
    if (self->fetch_due) {
        fetch(self);
    }
}

void
orr_raft_fetch(OrrRaft *raft, const OrrId *peer, const OrrAddress *address)
{
    if (!awaits_other_sender(raft, peer)) {
        raft->source =
            (RaftContact){*peer, address != NULL ? *address : (OrrAddress){.port = 0}, 0};
        raft->fetch_due = true;
    }
    raft->due = true;
}
