/* log_loader.h - the state that log_recovery.c and log_replay.c share. Private. */
#ifndef ORR_DATA_LOG_LOADER_H
#define ORR_DATA_LOG_LOADER_H

#include <orrery/log.h>
#include <orrery/slots.h>

#include "data/block.h"
#include "data/group_parts.h"
#include "data/log_node.h"
#include "wire/bytes.h"

typedef enum Phase {
    PHASE_CHECK,    /* is a snapshot whole? The newest first */
    PHASE_SNAPSHOT, /* read it */
    PHASE_LOGS,     /* then the logs from its generation on */
    PHASE_DONE,
} Phase;

/* Where the last log that counted ends, or was cut. */
typedef struct Cut {
    const OrrFile *file; /* NULL: there was none */
    size_t at;
} Cut;

struct OrrLogLoader {
    GArray *files; /* OrrFile: logs and snapshots */
    OrrLogOwner owner;
    OrrHashSlotBy hash_slot_by;
    OrrKeyspace *keyspace;
    void (*set_slot)(OrrRecord *record); /* or NULL */
    OrrLogRecoverySink sink;
    OrrLogTrailerSink on_trailer; /* or NULL */
    OrrLogRecovery result;
    Phase phase;
    OrrStatus status;
    uint32_t generation; /* that is read now */
    uint32_t first;      /* of the logs */
    const OrrFile *file; /* being read; NULL: the next is to be opened */
    FrameReader reader;
    BlockReader blocks;
    OrrGroupParts parts;
    bool parts_have_ended; /* They are from an earlier log, so no record continues them. */
    OrrLogCountsParts counts_parts; /* or NULL */
    uint64_t begin;                 /* the first entry of the file */
    uint64_t mark;                  /* up to which entry it says to be stored */
    bool has_ages; /* This log or an earlier one has told which entries are old. */
    Cut cut;
    size_t budget;
    uint64_t read; /* bytes, of all files */
    uint64_t size;
    bool refuses_holes;
};

/* log_replay.c */
OrrStatus orr_replay_refuse(OrrLogLoader *self, const OrrFile *file, size_t at,
                            const char *why);
bool orr_replay_is_torn(const OrrLogLoader *self, FrameReader rest);
OrrStatus orr_replay_read_on(OrrLogLoader *self);
bool orr_replay_follows_stored(const OrrLogLoader *self);
/* Returns the generation of which the open log says that its snapshot was whole, or 0. */
uint32_t orr_replay_whole_snapshot(const OrrLogLoader *self);

#endif
