/* entries.h - the log of a Raft member in memory, and its snapshot. Private.
 *
 *        dropped      kept for slow followers     after the snapshot
 *     1 ........ base | ............ snapshot.index | ............ last
 *
 * An entry has the same bytes in memory, in a message and in a file, so a batch is one copy:
 *
 *     entry:     term u64 | type u8 | size u32 | content
 *     snapshot:  index of the configuration u64 | configuration (members.h) | state
 *
 * All integers are little endian. The log caches the checksums of recent batches, so that a
 * member computes each once for all messages and the file.
 */
#ifndef ORR_RAFT_ENTRIES_H
#define ORR_RAFT_ENTRIES_H

#include "wire/bytes.h"

#include <orrery/raft.h>

#include <glib.h>

/* This declaration moves the failure of each g_assert() out of the common path. Without it, gcc
 * 12 often jumps over that code, and a single commit takes 7 % longer. */
__attribute__((cold)) typeof(g_assertion_message_expr) g_assertion_message_expr;

#define RAFT_ENTRY_HEAD 13u                                    /* bytes before the content */
#define RAFT_SNAPSHOT_SIZE_MAX (ORR_RAFT_SNAPSHOT_MAX + 4096u) /* with its configuration */

/* The size of the cache is a prime, so that batches of equal length rarely collide. */
#define RAFT_BATCHES_MAX 17u
/* Below this number of bytes, computing a checksum again is faster than combining two. */
#define RAFT_COMBINE_MIN 1024u

typedef enum RaftEntryType {
    RAFT_ENTRY_COMMAND = 1,
    RAFT_ENTRY_MEMBERS = 2,
    RAFT_ENTRY_NO_OP = 3, /* the first entry of a leader (paper, section 8) */
} RaftEntryType;

typedef struct RaftEntry {
    uint64_t term;
    RaftEntryType type;
    OrrBytes content;
} RaftEntry;

/* The entries after the index `after`, up to the index `last`, as one message had them. */
typedef struct RaftBatch {
    uint64_t after;
    uint64_t last;
    uint32_t checksum;
} RaftBatch;

typedef struct RaftLog {
    uint64_t base; /* the index before the first entry */
    uint64_t base_term;
    uint64_t last;
    uint8_t *bytes;
    size_t bytes_room;
    size_t *ends; /* the entry at base + k ends at bytes + ends[k]; ends[0] is 0 */
    size_t ends_room;
    RaftBatch batches[RAFT_BATCHES_MAX]; /* a cache, indexed by `after` modulo its size */
} RaftLog;

/* A snapshot is shared by reference, because a transfer may outlast the next compaction. */
typedef struct RaftSnapshot {
    uint64_t index;
    uint64_t term;
    uint32_t checksum; /* of `bytes`: two members may encode one state differently */
    size_t size;
    uint8_t bytes[];
} RaftSnapshot;

/* The entry that begins at `at`, in bytes that were checked. */
static inline RaftEntry
orr_raft_entry_at(const uint8_t *at)
{
    return (RaftEntry){orr_load_u64(at), (RaftEntryType)at[8],
                       orr_bytes(at + RAFT_ENTRY_HEAD, orr_load_u32(at + 9))};
}

/* Takes the first entry from bytes that were checked. */
static inline RaftEntry
orr_raft_entries_take(OrrBytes *entries)
{
    RaftEntry entry = orr_raft_entry_at(entries->data);

    entries->data += RAFT_ENTRY_HEAD + entry.content.size;
    entries->size -= RAFT_ENTRY_HEAD + entry.content.size;
    return entry;
}

/* The encoded entries after the index `after`, up to the index `last`. */
static inline OrrBytes
orr_raft_log_slice(const RaftLog *log, uint64_t after, uint64_t last)
{
    g_assert(log->base <= after && after <= last && last <= log->last);
    size_t begin = log->ends[after - log->base];

    return orr_bytes(log->bytes + begin, log->ends[last - log->base] - begin);
}

static inline RaftEntry
orr_raft_log_entry(const RaftLog *log, uint64_t index)
{
    g_assert(log->base < index && index <= log->last);
    return orr_raft_entry_at(log->bytes + log->ends[index - 1 - log->base]);
}

static inline uint64_t
orr_raft_log_term(const RaftLog *log, uint64_t index)
{
    return index == log->base ? log->base_term : orr_raft_log_entry(log, index).term;
}

/* True if the bytes are whole entries whose terms rise from `term_min` to at most `term_max`.
 */
bool orr_raft_entries_check(OrrBytes entries, uint64_t term_min, uint64_t term_max);

void orr_raft_log_init(RaftLog *log);
void orr_raft_log_clear(RaftLog *log);
/* Drops all entries, and continues after the given one. */
void orr_raft_log_restart(RaftLog *log, uint64_t base, uint64_t base_term);
/* Drops the entries after `last`. */
void orr_raft_log_truncate(RaftLog *log, uint64_t last);
void orr_raft_log_add(RaftLog *log, const RaftEntry *entry);
/* Appends checked entries. Returns true if a configuration is among them. */
bool orr_raft_log_add_encoded(RaftLog *log, OrrBytes entries);
/* Drops the entries up to `base`. */
void orr_raft_log_drop(RaftLog *log, uint64_t base);
/* The last index up to `index` whose term is at most `term`. A result below the base means that
 * the entry is dropped. */
uint64_t orr_raft_log_find_term(const RaftLog *log, uint64_t index, uint64_t term);
/* The end of a batch that begins after `after`: the first index at which it has `size` bytes,
 * or `last`. */
uint64_t orr_raft_log_find_size(const RaftLog *log, uint64_t after, uint64_t last, size_t size);
/* The batch replaces any other at its place in the cache. */
void orr_raft_log_cache_batch(RaftLog *log, RaftBatch batch);
/* Returns the checksum of orr_raft_log_slice(), with the help of the cached batches. */
uint32_t orr_raft_log_checksum(const RaftLog *log, uint64_t after, uint64_t last);
/* Reads the configuration that is in force at `index`. `snapshot` may be NULL. */
void orr_raft_log_members(const RaftLog *log, const RaftSnapshot *snapshot, uint64_t index,
                          OrrRaftMembers *members);

RaftSnapshot *orr_raft_snapshot_new(uint64_t index, uint64_t term,
                                    const OrrRaftMembers *members, OrrBytes state);
/* Copies a snapshot from a file or from messages. Returns NULL if it is malformed. */
RaftSnapshot *orr_raft_snapshot_decode(uint64_t index, uint64_t term, OrrBytes bytes);
/* Reads the configuration, and returns the state. */
OrrBytes orr_raft_snapshot_open(const RaftSnapshot *snapshot, OrrRaftMembers *members);
/* Replaces the reference in `*holder`. Both snapshots may be NULL. */
void orr_raft_snapshot_hold(RaftSnapshot **holder, RaftSnapshot *snapshot);

#endif
