#include "raft/entries.h"

#include "data/crc32c.h"
#include "raft/members.h"

static bool
is_configuration(OrrBytes content)
{
    OrrRaftMembers members;
    OrrReader reader = {content, false};

    return orr_raft_members_decode(&reader, &members) && reader.rest.size == 0;
}

static bool
content_fits_type(const RaftEntry *entry)
{
    switch (entry->type) {
    case RAFT_ENTRY_COMMAND:
        return entry->content.size <= ORR_RAFT_ENTRY_MAX;
    case RAFT_ENTRY_MEMBERS:
        return is_configuration(entry->content);
    case RAFT_ENTRY_NO_OP:
        return entry->content.size == 0;
    }
    return false;
}

bool
orr_raft_entries_check(OrrBytes entries, uint64_t term_min, uint64_t term_max)
{
    uint64_t term = MAX(term_min, 1);

    while (entries.size > 0) {
        if (entries.size < RAFT_ENTRY_HEAD ||
            orr_raft_entry_at(entries.data).content.size > entries.size - RAFT_ENTRY_HEAD) {
            return false;
        }
        RaftEntry entry = orr_raft_entries_take(&entries);

        if (entry.term < term || entry.term > term_max || !content_fits_type(&entry)) {
            return false;
        }
        term = entry.term;
    }
    return true;
}

void
orr_raft_log_init(RaftLog *log)
{
    *log = (RaftLog){.bytes_room = 256, .ends_room = 16};
    log->bytes = g_malloc(log->bytes_room);
    log->ends = g_new0(size_t, log->ends_room);
}

void
orr_raft_log_clear(RaftLog *log)
{
    g_free(log->bytes);
    g_free(log->ends);
}

void
orr_raft_log_restart(RaftLog *log, uint64_t base, uint64_t base_term)
{
    log->base = base;
    log->base_term = base_term;
    orr_raft_log_truncate(log, base);
}

void
orr_raft_log_truncate(RaftLog *log, uint64_t last)
{
    log->last = last;
    memset(log->batches, 0, sizeof log->batches);
}

static inline uint8_t *
room_for(RaftLog *log, size_t size)
{
    size_t used = log->ends[log->last - log->base];

    if (log->bytes_room - used < size) {
        log->bytes_room = MAX(2 * log->bytes_room, used + size);
        log->bytes = g_realloc(log->bytes, log->bytes_room);
    }
    return log->bytes + used;
}

static inline void
count_entry(RaftLog *log, size_t content_size)
{
    size_t count = ++log->last - log->base;

    if (count == log->ends_room) {
        log->ends_room *= 2;
        log->ends = g_renew(size_t, log->ends, log->ends_room);
    }
    log->ends[count] = log->ends[count - 1] + RAFT_ENTRY_HEAD + content_size;
}

void
orr_raft_log_add(RaftLog *log, const RaftEntry *entry)
{
    g_assert(entry->term >= orr_raft_log_term(log, log->last));
    OrrBytes content = entry->content;
    /* An application may propose an earlier entry again, and the log may move in memory. */
    size_t offset = (uintptr_t)content.data - (uintptr_t)log->bytes;
    bool is_in_log = offset < log->bytes_room;
    OrrWriter writer = {room_for(log, RAFT_ENTRY_HEAD + content.size), 0};

    content.data = is_in_log ? log->bytes + offset : content.data;
    orr_put_u64(&writer, entry->term);
    orr_put_u8(&writer, (uint8_t)entry->type);
    orr_put_u32(&writer, (uint32_t)entry->content.size);
    orr_put_bytes(&writer, content);
    count_entry(log, entry->content.size);
}

bool
orr_raft_log_add_encoded(RaftLog *log, OrrBytes entries)
{
    OrrWriter writer = {room_for(log, entries.size), 0};
    bool has_members = false;

    orr_put_bytes(&writer, entries);
    while (entries.size > 0) {
        RaftEntry entry = orr_raft_entries_take(&entries);

        has_members |= entry.type == RAFT_ENTRY_MEMBERS;
        count_entry(log, entry.content.size);
    }
    return has_members;
}

void
orr_raft_log_drop(RaftLog *log, uint64_t base)
{
    OrrBytes kept = orr_raft_log_slice(log, base, log->last);
    size_t count = base - log->base;
    size_t size = log->ends[count];

    log->base_term = orr_raft_log_term(log, base);
    log->base = base;
    memmove(log->bytes, kept.data, kept.size);
    for (size_t k = 0; k <= log->last - base; k++) {
        log->ends[k] = log->ends[k + count] - size;
    }
}

uint64_t
orr_raft_log_find_term(const RaftLog *log, uint64_t index, uint64_t term)
{
    uint64_t low = log->base;
    uint64_t high = MIN(index, log->last);

    if (high < low || log->base_term > term) {
        g_assert(log->base > 0);
        return MIN(high, log->base - 1);
    }
    while (low < high) {
        uint64_t middle = high - (high - low) / 2;

        if (orr_raft_log_term(log, middle) <= term) {
            low = middle;
        } else {
            high = middle - 1;
        }
    }
    return low;
}

uint64_t
orr_raft_log_find_size(const RaftLog *log, uint64_t after, uint64_t last, size_t size)
{
    uint64_t low = after;

    if (orr_raft_log_slice(log, after, last).size < size) {
        return last;
    }
    while (low < last) {
        uint64_t middle = low + (last - low) / 2;

        if (orr_raft_log_slice(log, after, middle).size >= size) {
            last = middle;
        } else {
            low = middle + 1;
        }
    }
    return last;
}

void
orr_raft_log_cache_batch(RaftLog *log, RaftBatch batch)
{
    g_assert(batch.last <= log->last);
    log->batches[batch.after % RAFT_BATCHES_MAX] = batch;
}

uint32_t
orr_raft_log_checksum(const RaftLog *log, uint64_t after, uint64_t last)
{
    uint32_t checksum = 0;

    for (uint64_t index = after; index < last;) {
        const RaftBatch *batch = &log->batches[index % RAFT_BATCHES_MAX];

        if (batch->after != index || batch->last <= index || batch->last > last) {
            return orr_crc32c(checksum, orr_raft_log_slice(log, index, last));
        }
        size_t size = orr_raft_log_slice(log, index, batch->last).size;

        checksum = index == after ? batch->checksum
                                  : orr_crc32c_combine(checksum, batch->checksum, size);
        index = batch->last;
    }
    return checksum;
}

void
orr_raft_log_members(const RaftLog *log, const RaftSnapshot *snapshot, uint64_t index,
                     OrrRaftMembers *members)
{
    for (; index > log->base; index--) {
        RaftEntry entry = orr_raft_log_entry(log, index);

        if (entry.type == RAFT_ENTRY_MEMBERS) {
            OrrReader reader = {entry.content, false};
            bool whole = orr_raft_members_decode(&reader, members);

            g_assert(whole);
            members->index = index;
            return;
        }
    }
    *members = (OrrRaftMembers){0};
    if (snapshot != NULL) {
        orr_raft_snapshot_open(snapshot, members);
    }
}

static RaftSnapshot *
snapshot_of(uint64_t index, uint64_t term, OrrBytes head, OrrBytes rest)
{
    RaftSnapshot *snapshot = g_rc_box_alloc(sizeof *snapshot + head.size + rest.size);
    OrrWriter writer = {snapshot->bytes, 0};

    orr_put_bytes(&writer, head);
    orr_put_bytes(&writer, rest);
    snapshot->index = index;
    snapshot->term = term;
    snapshot->size = writer.used;
    snapshot->checksum = orr_crc32c(0, orr_bytes(snapshot->bytes, snapshot->size));
    return snapshot;
}

RaftSnapshot *
orr_raft_snapshot_new(uint64_t index, uint64_t term, const OrrRaftMembers *members,
                      OrrBytes state)
{
    uint8_t head[8 + RAFT_MEMBERS_SIZE_MAX];
    OrrWriter writer = {head, 0};

    g_assert(members->index <= index);
    orr_put_u64(&writer, members->index);
    if (members->index != 0) { /* orr_raft_found() puts a command before the configuration */
        orr_raft_members_encode(&writer, members);
    }
    return snapshot_of(index, term, orr_bytes(head, writer.used), state);
}

static bool
take_members(OrrReader *reader, OrrRaftMembers *members)
{
    uint64_t index = orr_take_u64(reader);

    *members = (OrrRaftMembers){0};
    if (index != 0 && !orr_raft_members_decode(reader, members)) {
        return false;
    }
    members->index = index;
    return !reader->failed;
}

RaftSnapshot *
orr_raft_snapshot_decode(uint64_t index, uint64_t term, OrrBytes bytes)
{
    OrrRaftMembers members;
    OrrReader reader = {bytes, false};

    if (term == 0 || !take_members(&reader, &members) || members.index > index ||
        reader.rest.size > ORR_RAFT_SNAPSHOT_MAX) {
        return NULL;
    }
    return snapshot_of(index, term, bytes, ORR_BYTES_EMPTY);
}

OrrBytes
orr_raft_snapshot_open(const RaftSnapshot *snapshot, OrrRaftMembers *members)
{
    OrrReader reader = {orr_bytes(snapshot->bytes, snapshot->size), false};
    bool whole = take_members(&reader, members);

    g_assert(whole);
    return reader.rest;
}

void
orr_raft_snapshot_hold(RaftSnapshot **holder, RaftSnapshot *snapshot)
{
    RaftSnapshot *previous = *holder;

    *holder = snapshot != NULL ? g_rc_box_acquire(snapshot) : NULL;
    if (previous != NULL) {
        g_rc_box_release(previous);
    }
}
