/* apply.c - the application's side of the log: items, compaction and reads. */
#include "raft/machine.h"

#define PREFETCH_AHEAD 16u /* entries */

G_GNUC_NO_INLINE static void
take_snapshot(OrrRaft *self, OrrRaftItem *item)
{
    const RaftSnapshot *snapshot = self->state.snapshot;

    self->applied = snapshot->index;
    *item = (OrrRaftItem){.type = ORR_RAFT_ITEM_SNAPSHOT,
                          .index = snapshot->index,
                          .term = snapshot->term,
                          .bytes = orr_raft_snapshot_open(snapshot, &self->item_members),
                          .members = &self->item_members};
}

static void
take_entry(OrrRaft *self, OrrRaftItem *item)
{
    g_assert(self->applied < self->state.commit);
    const RaftLog *log = &self->state.log;
    RaftEntry entry = orr_raft_log_entry(log, ++self->applied);

    /* A large batch has left the processor's cache by the time it is committed. */
    __builtin_prefetch(log->bytes +
                       log->ends[MIN(self->applied + PREFETCH_AHEAD, log->last) - log->base]);
    *item = (OrrRaftItem){.index = self->applied, .term = entry.term};
    switch (entry.type) {
    case RAFT_ENTRY_COMMAND:
        item->type = ORR_RAFT_ITEM_ENTRY;
        item->bytes = entry.content;
        break;
    case RAFT_ENTRY_MEMBERS:
        item->type = ORR_RAFT_ITEM_MEMBERS;
        item->members = &self->item_members;
        orr_raft_log_members(&self->state.log, NULL, self->applied, &self->item_members);
        break;
    case RAFT_ENTRY_NO_OP:
        item->type = ORR_RAFT_ITEM_TERM;
        break;
    }
}

G_GNUC_NO_INLINE static void
take_read(OrrRaft *self, OrrRaftItem *item)
{
    RaftReads *reads = &self->reads;

    reads->done = reads->asked;
    self->due |= reads->begun > reads->done;
    *item = (OrrRaftItem){.type = ORR_RAFT_ITEM_READ,
                          .index = self->applied,
                          .term = orr_raft_log_term(&self->state.log, self->applied),
                          .ticket = reads->done};
}

bool
orr_raft_next(OrrRaft *raft, OrrRaftItem *item)
{
    const RaftReads *reads = &raft->reads;

    if (raft->applied < orr_raft_snapshot_index(&raft->state)) {
        take_snapshot(raft, item);
    } else if (reads->asked > reads->done && reads->nonce == 0 &&
               reads->index <= raft->applied) {
        take_read(raft, item);
    } else if (raft->applied < raft->state.commit) {
        take_entry(raft, item);
    } else {
        return false;
    }
    return true;
}

/* The last index from which the log up to `last` has at least `size` bytes, or the base. */
static uint64_t
index_before(const RaftLog *log, uint64_t last, size_t size)
{
    size_t all = orr_raft_log_slice(log, log->base, last).size;

    return all <= size ? log->base
                       : orr_raft_log_find_size(log, log->base, last, all - size + 1) - 1;
}

/* A member keeps a quarter of a window of entries from before its snapshot in memory, so that a
 * follower that is a little behind needs no snapshot. For the members that answer, a leader
 * keeps up to `log_size_max` and the size of its snapshot. A link that is faster than the
 * proposals carries the snapshot before the log has grown by that much. */
static uint64_t
new_base(const OrrRaft *self)
{
    const RaftLog *log = &self->state.log;
    uint64_t base = index_before(log, self->applied, self->config.window_size / 4);

    for (size_t i = 0; self->role == ORR_RAFT_LEADER && i < self->members.count; i++) {
        const RaftPeer *peer = &self->peers[i];

        if (orr_raft_is_recent(self, peer->heard_ns)) {
            base = MIN(base, peer->snapshot != NULL ? peer->snapshot->index : peer->match);
        }
    }
    size_t kept_max = self->config.log_size_max + self->state.snapshot->size;
    uint64_t base_min = index_before(log, self->applied, kept_max);

    return MAX(base, base_min);
}

OrrStatus
orr_raft_compact(OrrRaft *raft, OrrBytes state)
{
    RaftLog *log = &raft->state.log;
    OrrRaftMembers members = raft->members;

    if (state.size > ORR_RAFT_SNAPSHOT_MAX) {
        return ORR_INVALID;
    }
    if (raft->applied <= orr_raft_snapshot_index(&raft->state)) {
        return ORR_STALE;
    }
    if (members.index > raft->applied) {
        orr_raft_log_members(log, raft->state.snapshot, raft->applied, &members);
    }
    RaftSnapshot *snapshot = orr_raft_snapshot_new(
        raft->applied, orr_raft_log_term(log, raft->applied), &members, state);

    orr_raft_snapshot_hold(&raft->state.snapshot, NULL);
    raft->state.snapshot = snapshot;
    orr_raft_log_drop(log, new_base(raft));
    raft->storage.new_file_due = true;
    raft->due = true;
    return ORR_OK;
}

uint64_t
orr_raft_read(OrrRaft *raft)
{
    raft->due = true;
    return ++raft->reads.begun;
}

/* The leader must hear from a majority after the request, or a later leader may have committed
 * more. A repeated request keeps its place. */
void
orr_raft_on_read(OrrRaft *self, const OrrId *reader, uint64_t nonce)
{
    size_t place = orr_raft_members_find(&self->members, reader);

    if (self->role != ORR_RAFT_LEADER || place == RAFT_NOBODY ||
        self->peers[place].read_nonce == nonce) {
        return;
    }
    self->peers[place].read_nonce = nonce;
    self->peers[place].read_round = orr_raft_next_round(self);
    self->leading.reads_wait = true;
    for (size_t i = 0; i < self->members.count; i++) {
        self->peers[i].heartbeat_due |=
            orr_raft_members_votes(&self->members, i, self->peers[i].disk);
    }
}

void
orr_raft_on_read_index(OrrRaft *self, uint64_t nonce, uint64_t index)
{
    if (nonce != 0 && nonce == self->reads.nonce) {
        self->reads.nonce = 0;
        self->reads.index = index;
    }
}

static void
answer_read(OrrRaft *self, size_t place)
{
    RaftMessage reply = {.type = RAFT_READ_REPLY,
                         .to = orr_raft_contact(&self->members, place),
                         .round = self->peers[place].read_nonce,
                         .commit = self->state.commit};

    g_assert(self->state.commit >= self->leading.first_index);
    self->peers[place].read_nonce = 0;
    if (place == self->place) {
        orr_raft_on_read_index(self, reply.round, reply.commit);
    } else {
        orr_raft_send(self, &reply, ORR_LANE_CONTROL);
    }
}

static void
answer_reads(OrrRaft *self)
{
    uint64_t confirmed = ORR_PLANTED(&self->config, RAFT_READ_UNCONFIRMED)
                             ? self->round
                             : orr_raft_confirmed_round(self);

    self->leading.reads_wait = false;
    for (size_t i = 0; i < self->members.count; i++) {
        if (self->peers[i].read_nonce != 0 && self->peers[i].read_round <= confirmed) {
            answer_read(self, i);
        }
        self->leading.reads_wait |= self->peers[i].read_nonce != 0;
    }
}

static void
ask_for_read_index(OrrRaft *self)
{
    RaftMessage request = {.type = RAFT_READ, .to = self->leader, .round = self->reads.nonce};

    self->reads.ask_ns = self->now_ns + self->config.heartbeat_ns;
    if (self->role == ORR_RAFT_LEADER) {
        orr_raft_on_read(self, &self->config.self, request.round);
    } else {
        orr_raft_send(self, &request, ORR_LANE_CONTROL);
    }
}

void
orr_raft_flush_reads(OrrRaft *self)
{
    RaftReads *reads = &self->reads;

    if (reads->begun > reads->asked && reads->asked == reads->done) {
        reads->asked = reads->begun;
        reads->nonce = orr_raft_new_nonce(self);
        reads->ask_ns = self->now_ns;
    }
    if (reads->nonce != 0 && orr_raft_knows_leader(self) && self->now_ns >= reads->ask_ns) {
        ask_for_read_index(self);
    }
    /* A new leader knows the commit index only when its no-op is committed (section 8). */
    if (self->role == ORR_RAFT_LEADER && self->leading.reads_wait &&
        self->state.commit >= self->leading.first_index) {
        answer_reads(self);
    }
}
