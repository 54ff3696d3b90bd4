/* frame.h - the framing that logs, snapshots and state files share; see log.h. Private. */
#ifndef ORR_DATA_FRAME_H
#define ORR_DATA_FRAME_H

#include <orrery/event.h>
#include <orrery/record.h>

#include <glib.h>

#define FRAME_HEADER_SIZE 48u
#define FRAME_ENTRY_SIZE 17u /* bytes before the payload */
#define FRAME_RESTART 1u     /* flag: counts only with its own snapshot */

typedef enum FrameType {
    FRAME_RECORD = 1,
    FRAME_META = 2,
    FRAME_END = 3,   /* of a snapshot: count u64, trailer (log_node.h) */
    FRAME_VALUE = 4, /* of a state file: tag u8, bytes */
    /* In a log, a u64 says that all entries up to that one were on the disk, here and before.
     * A u32 says that the snapshot of that generation was whole. A u64 and a zero byte say that
     * the entries up to that one are older than FRAME_UNSYNCED_MAX_MS. */
    FRAME_STORED = 5,
    FRAME_VALUES =
        6,           /* of a state file: several that count together: tag u8, size u32, bytes */
    FRAME_BLOCK = 7, /* compressed records: block.h */
} FrameType;

#define FRAME_AGE_SIZE 9u
/* The kernel writes everything back within 30 s, so an older entry is on the disk. */
#define FRAME_UNSYNCED_MAX_MS 60000

typedef struct FrameHeader {
    OrrFileKind kind;
    uint8_t flags;
    uint32_t generation;
    uint64_t sequence; /* of the first entry */
    OrrId node;
} FrameHeader;

typedef struct FrameEntry {
    FrameType type;
    uint64_t sequence;
    OrrBytes payload;
} FrameEntry;

void orr_frame_put_header(GByteArray *bytes, const FrameHeader *header);
void orr_frame_put_entry(GByteArray *bytes, uint64_t sequence, FrameType type,
                         OrrBytes payload);
/* The same for a payload that is written in place: makes room for it at the end, and, once it
 * is written, fills in what goes before it. */
uint8_t *orr_frame_add_entry(GByteArray *bytes, size_t payload_size);
void orr_frame_seal_entry(uint8_t *payload, size_t payload_size, uint64_t sequence,
                          FrameType type);
/* The same for a record; returns it as encoded. */
OrrBytes orr_frame_put_record(GByteArray *bytes, uint64_t sequence, const OrrRecord *record);

typedef struct FrameReader {
    OrrBytes content;
    size_t at;
    uint64_t next_sequence;
} FrameReader;

/* ORR_OK; ORR_AGAIN: the header itself is torn (the file is as good as empty); ORR_MALFORMED */
OrrStatus orr_frame_open(FrameReader *reader, OrrBytes content, FrameHeader *header);
/* ORR_OK; ORR_NOT_FOUND: the end, exactly; ORR_AGAIN: a torn tail begins at reader->at;
 * ORR_MALFORMED: an entry at reader->at is broken, and a whole one follows it */
OrrStatus orr_frame_next(FrameReader *reader, FrameEntry *entry);
/* Goes on behind the broken entry at reader->at with the next whole one; others may be missing
 * between them. False: there is none. */
bool orr_frame_skip(FrameReader *reader, FrameEntry *entry);
/* True if a block between `from` and `to` is zeros, as where a write never reached the disk; of
 * the first block the bytes from `from` on count. */
bool orr_frame_has_hole(OrrBytes content, size_t from, size_t to);

/* How far a file is known to be on the disk. Flushes are answered in their order, and there may
 * be many under way: the oldest that is watched and the newest are enough to know it. */
typedef struct FrameFlush {
    uint64_t op; /* 0: none */
    uint64_t sequence;
} FrameFlush;

typedef struct FrameSyncs {
    FrameFlush watched;
    FrameFlush newest;
    uint64_t stored; /* all entries up to this one are on the disk */
} FrameSyncs;

/* A flush with a sync is under way, and its last entry is `sequence`. */
void orr_frame_syncs_begin(FrameSyncs *syncs, uint64_t op, uint64_t sequence);
/* It is stored. */
void orr_frame_syncs_end(FrameSyncs *syncs, uint64_t op);

#endif
