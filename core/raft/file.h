/* file.h - the persistent state of a Raft member, and its bytes in a file. Private.
 *
 * Each generation is complete by itself. It begins with all of the state, and grows by one
 * block for each synced write. Older generations are removed when the first block is stored.
 *
 *     file:    header | BASE | MARK | CHANGE | MARK | CHANGE | MARK ...
 *     header:  "ORRRAFT\n" | format u32 | generation u32 | member id 20 bytes | crc32c u32
 *     block:   crc32c u32 | size of body u32 | sequence u64 | kind u8 | body
 *     BASE:    disk u64 | snapshot's index u64, term u64, size u32 | snapshot | a CHANGE body
 *     CHANGE:  log id u64 | term u64 | vote u64 | commit u64 | index u64 | entries
 *
 * The entries of a CHANGE replace those after its index. Blocks count from 1. The checksum of a
 * block covers its other bytes, and starts from the checksum of the header.
 *
 * Only one synced write is under way at a time, so a power cut can tear only the last block. A
 * MARK has no body and repeats the sequence of the block before it. The member writes it when
 * that block is stored, and tells nobody of the block before the mark is stored, too. So a
 * broken block is damaged if its mark or a later block follows, and otherwise nothing depends
 * on it. OrrRaftConfig.one_sync gives up the wait for each mark but the first.
 */
#ifndef ORR_RAFT_FILE_H
#define ORR_RAFT_FILE_H

#include "raft/entries.h"

#define RAFT_FILE_FORMAT 1u
#define RAFT_FILE_HEAD 40u   /* bytes */
#define RAFT_BLOCK_HEAD 17u  /* bytes */
#define RAFT_BASE_HEAD 28u   /* bytes before the snapshot */
#define RAFT_CHANGE_HEAD 40u /* bytes before the entries */
#define RAFT_FAULT_SIZE 100u

typedef enum RaftBlockKind {
    RAFT_BLOCK_BASE = 1,
    RAFT_BLOCK_CHANGE = 2,
    RAFT_BLOCK_MARK = 3,
} RaftBlockKind;

/* The "persistent state" of figure 2, and our additions. */
typedef struct RaftState {
    uint64_t disk;   /* never 0 after BOOT */
    uint64_t log_id; /* 0 until the member founds or joins a log */
    uint64_t term;
    uint64_t vote;   /* votedFor: the disk of the candidate, or 0 */
    uint64_t commit; /* volatile in the paper; here it goes along with other writes */
    RaftLog log;
    RaftSnapshot *snapshot; /* or NULL */
    uint32_t read_from;     /* the generation that recovery has read; 0: none */
} RaftState;

/* The position of a writer. */
typedef struct RaftFile {
    uint32_t generation;
    uint32_t salt;     /* the checksum of the header */
    uint64_t sequence; /* of the last block */
} RaftFile;

static inline uint64_t
orr_raft_snapshot_index(const RaftState *state)
{
    return state->snapshot != NULL ? state->snapshot->index : 0;
}

void orr_raft_state_clear(RaftState *state);

/* The bytes of a CHANGE body with the entries after the index `after`. */
static inline size_t
orr_raft_change_size(const RaftState *state, uint64_t after)
{
    return RAFT_CHANGE_HEAD + orr_raft_log_slice(&state->log, after, state->log.last).size;
}

/* The bytes of the header and the BASE block. */
static inline size_t
orr_raft_file_begin_size(const RaftState *state)
{
    return RAFT_FILE_HEAD + RAFT_BLOCK_HEAD + RAFT_BASE_HEAD +
           (state->snapshot != NULL ? state->snapshot->size : 0) +
           orr_raft_change_size(state, orr_raft_snapshot_index(state));
}

/* Each function returns the bytes that it wrote. */
size_t orr_raft_file_begin(RaftFile *file, const OrrId *member, const RaftState *state,
                           uint8_t *buffer);
size_t orr_raft_file_change(RaftFile *file, const RaftState *state, uint64_t after,
                            uint8_t *buffer);
size_t orr_raft_file_mark(const RaftFile *file, uint8_t *buffer);
/* Sets the checksum of the block at `block`, whose other bytes are written. */
void orr_raft_block_seal(uint8_t *block, uint32_t salt);

/* Reads the newest whole generation of `kind` into a state that the caller clears, whatever the
 * result. Without one, the disk is 0. Returns ORR_OK; or ORR_MALFORMED or ORR_REFUSED, and
 * writes the reason to `fault`, which has RAFT_FAULT_SIZE bytes. */
OrrStatus orr_raft_file_recover(const OrrFile *files, size_t count, OrrFileKind kind,
                                const OrrId *member, RaftState *state, char *fault);
/* True if the file has begun the mark of its first block, so that this block is synced. */
bool orr_raft_file_is_marked(OrrBytes content);

#endif
