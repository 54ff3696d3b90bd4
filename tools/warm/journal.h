/* journal.h - the file in which a run notes how far it is, and which keys it has written.
 *
 *     a head of 256 bytes | the records of the machine (warming.h)
 *
 * A lock keeps a second run out. Nothing is synced: a killed process loses no record, and after
 * a power cut of this machine a rollback may leave the last keys in the cluster.
 *
 * Memory: the largest record.
 */
#ifndef SIM_WARM_JOURNAL_H
#define SIM_WARM_JOURNAL_H

#include <orrery/warming.h>

#include "remote/servers.h"

#define SIM_JOURNAL_NODES 23u

typedef enum SimJournalPhase {
    SIM_JOURNAL_LOADS,
    SIM_JOURNAL_ROLLS_BACK,
    SIM_JOURNAL_DONE,
} SimJournalPhase;

/* In the byte order of this machine. */
typedef struct SimJournalHead {
    char magic[16];
    uint64_t phase;
    uint64_t source;                   /* a digest of its name, or of the bytes of a pipe */
    uint64_t request;                  /* a digest of the options that select and order */
    uint64_t content;                  /* a digest of the file, or of the list of keys */
    uint64_t origin;                   /* sim_warm_source_stamp() before the keys were listed */
    uint64_t stamp;                    /* the sum of those of OrrWarmStatus and SimWarmSurvey */
    uint64_t position;                 /* all entries before it are finished */
    uint64_t nodes[SIM_JOURNAL_NODES]; /* digests of ids; they tell the cluster from others */
} SimJournalHead;

typedef struct SimJournal {
    char *path;
    SimJournalHead head;
    bool is_new;
    uint64_t size;
    /* private */
    int fd;
    uint64_t offset; /* of the next record to be read */
    GByteArray *buffer;
    OrrWarmRecord record;
} SimJournal;

/* The default path for this source and cluster, in the user's folder for state. */
char *sim_journal_path(const char *source, const SimServers *target);
/* Opens or creates the journal of a run on `target`, and drops a torn end. NULL: *error. */
SimJournal *sim_journal_new(const char *path, const SimServers *target, GError **error);
void sim_journal_free(SimJournal *journal);
bool sim_journal_write(SimJournal *journal, uint64_t offset, OrrBytes bytes, GError **error);
bool sim_journal_save_head(SimJournal *journal, GError **error);
/* True if it has no record. */
bool sim_journal_is_empty(const SimJournal *journal);

/* Counts the confirmed keys. It moves the place of the reader. */
uint64_t sim_journal_count(SimJournal *journal);
void sim_journal_rewind(SimJournal *journal);
/* The next key that was or may have been written; valid until the next call. */
bool sim_journal_next(SimJournal *journal, OrrWarmKey *key);
/* Skips the rest of the present record if all its keys are confirmed. Returns their number. */
size_t sim_journal_skip_confirmed(SimJournal *journal);

#endif
