/* storage.c - one write at a time, and no message before the promises in it are stored. */
#include "base/effects_private.h"
#include "raft/machine.h"

#define FILE_SLACK (1u << 20) /* bytes by which a file may exceed twice its useful size */

static void
remove_file(OrrRaft *self, uint32_t generation)
{
    orr_effects_store(self->out, 0, self->config.file_kind, generation, ORR_STORE_REMOVE, false,
                      ORR_BYTES_EMPTY);
}

static bool
is_marked(const OrrRaft *self, const OrrFile *files, size_t count, uint32_t generation)
{
    for (size_t i = 0; i < count; i++) {
        if (files[i].kind == self->config.file_kind && files[i].generation == generation) {
            return orr_raft_file_is_marked(files[i].content);
        }
    }
    return false;
}

/* A start removes the files that it does not need before it writes, or interrupted starts would
 * fill the disk. A file with a mark replaces all older ones. One without a mark has promised
 * nothing, so the file just before it suffices. The new file then takes its generation: a power
 * cut may undo the removal, and a greater generation would hide the new file. */
static void
sort_out_files(OrrRaft *self, const OrrFile *files, size_t count)
{
    RaftStorage *storage = &self->storage;
    uint32_t last = self->state.read_from;
    uint32_t first = 0;

    if (last == 0) {
        last = UINT32_MAX;
    } else if (is_marked(self, files, count, last)) {
        first = last;
    } else if (is_marked(self, files, count, last - 1)) {
        first = --last;
    }
    for (size_t i = 0; i < count; i++) {
        if (files[i].kind != self->config.file_kind) {
            continue;
        }
        if (files[i].generation < first || files[i].generation > last) {
            remove_file(self, files[i].generation);
        } else {
            g_array_append_val(storage->old_generations, files[i].generation);
            storage->file.generation = MAX(storage->file.generation, files[i].generation);
        }
    }
}

OrrStatus
orr_raft_recover(OrrRaft *self, const OrrFile *files, size_t count)
{
    const OrrRaftConfig *config = &self->config;
    size_t read_count = config->discard == ORR_RAFT_DISCARD_ALL ? 0 : count;
    char fault[RAFT_FAULT_SIZE];
    RaftState state;
    OrrStatus status = orr_raft_file_recover(files, read_count, config->file_kind,
                                             &config->self, &state, fault);

    if (status == ORR_OK) {
        orr_raft_state_clear(&self->state);
        self->state = state;
    } else {
        OrrTrace trace = orr_trace(ORR_TRACE_STATE_REFUSED);

        orr_raft_state_clear(&state);
        trace.node = config->self;
        orr_trace_set_text(&trace, orr_bytes_of_string(fault));
        orr_effects_trace(self->out, &trace);
        if (status != ORR_MALFORMED || config->discard != ORR_RAFT_DISCARD_DAMAGED) {
            return status;
        }
    }
    /* The file may have a torn end, and after a killed process its bytes may not be synced. So
     * nothing counts as stored until it is in a new file. */
    sort_out_files(self, files, count);
    self->storage.new_file_due = true;
    self->storage.promises = 1;
    return ORR_OK;
}

static void
emit(OrrRaft *self, const RaftMessage *message, OrrLane lane)
{
    size_t size = RAFT_MESSAGE_HEAD + message->payload.size;

    g_assert(orr_raft_promises_stored(self) || message->type == RAFT_FETCH);
    orr_raft_message_encode(message, orr_effects_reserve(self->out, size));
    orr_effects_commit_send(self->out, &message->to.address, lane, size);
}

void
orr_raft_send(OrrRaft *self, RaftMessage *message, OrrLane lane)
{
    RaftStorage *storage = &self->storage;

    message->from.id = self->config.self;
    message->from.address = self->address;
    message->from.disk = self->state.disk;
    message->log_id = self->state.log_id;
    message->term = self->state.term;
    if (orr_raft_promises_stored(self)) {
        emit(self, message, lane);
    } else if (message->type == RAFT_FETCH) {
        message->term = storage->synced_term; /* The receiver ignores the term of a fetch. */
        emit(self, message, lane);
    } else if (lane == ORR_LANE_CONTROL && storage->held_count < RAFT_HELD_MAX) {
        g_assert(message->payload.size == 0);
        storage->held[storage->held_count++] = *message;
    }
}

/* A write that is under way may contain the replaced entries. Its end must not count for the
 * entries that take their places. */
void
orr_raft_unstore_after(OrrRaft *self, uint64_t index)
{
    RaftStorage *storage = &self->storage;

    g_assert(index >= self->state.commit);
    storage->written.index = MIN(storage->written.index, index);
    storage->stored.index = MIN(storage->stored.index, index);
    self->following.verified = MIN(self->following.verified, index);
}

/* The bytes are in the memory from orr_effects_reserve(). */
static void
append_to_file(OrrRaft *self, uint64_t op, size_t size)
{
    self->storage.file_size += size;
    orr_effects_commit_store(self->out, op, self->config.file_kind,
                             self->storage.file.generation, ORR_STORE_APPEND, op != 0, size);
}

static void
write_mark(OrrRaft *self, uint64_t op)
{
    orr_raft_file_mark(&self->storage.file, orr_effects_reserve(self->out, RAFT_BLOCK_HEAD));
    append_to_file(self, op, RAFT_BLOCK_HEAD);
}

/* A file takes no write after a failed one. The member removes a new file at once, because the
 * disk may be full, and the next attempt takes its generation. It keeps its very first file if
 * the first block is stored, which may hold the permission of a first start. */
static void
on_write_failed(OrrRaft *self)
{
    RaftStorage *storage = &self->storage;
    bool has_older_file = storage->stored.promises > 0 || self->state.read_from != 0;

    if (!storage->failed) {
        orr_raft_note(self, NULL, "a write failed");
    }
    if (storage->file.sequence == 1 && (!storage->marking || has_older_file)) {
        remove_file(self, storage->file.generation--);
        storage->file.sequence = 0;
    }
    storage->failed = true;
    storage->new_file_due = true;
}

static void
on_write_done(OrrRaft *self)
{
    RaftStorage *storage = &self->storage;

    if (!storage->marking) {
        write_mark(self, 0);
    }
    if (storage->file.sequence == 1) {
        for (guint i = 0; i < storage->old_generations->len; i++) {
            remove_file(self, g_array_index(storage->old_generations, uint32_t, i));
        }
        g_array_set_size(storage->old_generations, 0);
    }
    if (storage->failed) {
        orr_raft_note(self, NULL, "the disk works again");
    }
    storage->failed = false;
    storage->stored = storage->written;
}

void
orr_raft_on_stored(OrrRaft *self, OrrStatus status)
{
    RaftStorage *storage = &self->storage;
    bool promises_waited = !orr_raft_promises_stored(self);

    g_assert(storage->writing);
    if (status == ORR_OK) {
        storage->synced_term = storage->written_term;
    }
    if (status == ORR_OK && !storage->marking &&
        (!self->config.one_sync || storage->file.sequence == 1)) {
        storage->marking = true;
        write_mark(self, ++storage->op);
        return;
    }
    storage->writing = false;
    storage->took_ns = self->now_ns - storage->began_ns;
    if (status != ORR_OK) {
        on_write_failed(self);
        return;
    }
    on_write_done(self);
    if (promises_waited && orr_raft_promises_stored(self)) {
        for (size_t i = 0; i < storage->held_count; i++) {
            emit(self, &storage->held[i], ORR_LANE_CONTROL);
        }
        storage->held_count = 0;
        orr_raft_on_promises_stored(self);
    }
    if (self->role == ORR_RAFT_LEADER && storage->stored.index > self->state.commit) {
        orr_raft_advance_commit(self);
    }
}

OrrTime
orr_raft_storage_deadline(const OrrRaft *self)
{
    const RaftStorage *storage = &self->storage;

    return storage->failed && !storage->writing
               ? storage->began_ns + storage->took_ns + self->config.election_timeout_ns
               : ORR_NEVER;
}

static void
write_new_file(OrrRaft *self, const RaftState *state)
{
    RaftStorage *storage = &self->storage;
    size_t size = orr_raft_file_begin_size(state);

    if (storage->file.sequence != 0) {
        g_array_append_val(storage->old_generations, storage->file.generation);
    }
    storage->file.generation++;
    storage->file_size = 0;
    storage->new_file_due = false;
    orr_raft_file_begin(&storage->file, &self->config.self, state,
                        orr_effects_reserve(self->out, size));
    append_to_file(self, storage->op, size);
}

static void
write_change(OrrRaft *self, const RaftState *state)
{
    RaftStorage *storage = &self->storage;
    size_t size = RAFT_BLOCK_HEAD + orr_raft_change_size(state, storage->written.index);

    orr_raft_file_change(&storage->file, state, storage->written.index,
                         orr_effects_reserve(self->out, size));
    append_to_file(self, storage->op, size);
}

/* Votes and replaced entries make a file grow even if the log does not. Each entry may have a
 * block and a mark of its own, which take 74 bytes. */
static bool
file_is_wasteful(const OrrRaft *self)
{
    const RaftState *state = &self->state;

    return self->storage.file_size > FILE_SLACK &&
           self->storage.file_size - FILE_SLACK >
               2 * orr_raft_file_begin_size(state) +
                   74 * (state->log.last - orr_raft_snapshot_index(state));
}

void
orr_raft_flush_storage(OrrRaft *self)
{
    RaftStorage *storage = &self->storage;
    RaftMark all = {self->state.log.last, storage->promises};

    g_assert(!storage->writing);
    if (storage->failed && self->now_ns < orr_raft_storage_deadline(self)) {
        return;
    }
    const RaftState *state = &self->state;
    RaftState forgetful;

    if (ORR_PLANTED(&self->config, RAFT_VOTE_NOT_STORED)) {
        forgetful = *state;
        forgetful.vote = 0;
        state = &forgetful;
    }
    storage->op++;
    if (storage->new_file_due || file_is_wasteful(self)) {
        write_new_file(self, state);
    } else {
        write_change(self, state);
    }
    storage->written = all;
    storage->written_term = state->term;
    storage->writing = true;
    storage->marking = false;
    storage->began_ns = self->now_ns;
}
