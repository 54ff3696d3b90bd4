/* warm.h - `orrery warm` (docs/warming.md).
 *
 *     listing.c        rows.c      source.c       driver.c          verify.c
 *     names of a  -->  a file  --> in the order --> the machine --> check, audit, rollback
 *     server                       of priority      and its links        ^
 *                                                        `--> journal.c -'
 *
 * A function that returns false has set `error`, or the user has pressed Ctrl-C.
 */
#ifndef SIM_WARM_WARM_H
#define SIM_WARM_WARM_H

#include "audit/audit.h"
#include "audit/copy.h"
#include "journal.h"
#include "rows.h"

#define SIM_WARM_CLASSES_MAX 16u /* of priorities; the source is read once for each */
#define SIM_WARM_FIRST_MAX 16u   /* patterns of --first */
#define SIM_WARM_EXIT_NOT_ALL 1

/* The entries of a slot that `pass` could not hand to the cluster. */
typedef struct SimWarmUnread {
    uint32_t count;
    uint32_t pass;
} SimWarmUnread;

/* The primaries of the cluster between two passes, also those without slots. */
typedef struct SimWarmSurvey {
    uint64_t stamp; /* the sum of their sim_copy_stamp() */
    uint64_t moves; /* sim_scan_check_moves() */
    bool has_open_slot;
} SimWarmSurvey;

typedef struct SimWarm {
    SimWalk *walk; /* of the target */
    OrrWarmConfig config;
    SimJournal *journal;
    GPtrArray *notes; /* texts */
    GError *error;

    /* the source */
    SimServers *servers; /* NULL: it is a file */
    SimRows *rows;       /* the file, or the names of the servers' keys */
    char *const *first;  /* patterns */
    uint32_t first_count;
    int64_t floors[SIM_WARM_CLASSES_MAX]; /* the lowest priority of each class, descending */
    uint32_t class_count;
    uint32_t passes; /* over the entries so far */
    uint64_t entries;
    uint64_t content;              /* a digest of the file, or of the list of keys */
    uint64_t resumed;              /* entries that an earlier run has finished */
    uint64_t gone;                 /* from the source since they were listed */
    uint64_t unread;               /* The source has refused them. */
    SimWarmUnread *unread_by_slot; /* NULL until there is one */
    bool source_has_shrunk;        /* during the listing, or by a listed key in any pass */
    uint64_t by_values;
    GString *reason; /* of the last failure outside of the machine */

    /* the driver */
    OrrWarm *machine;
    const OrrWarmStatus *status;
    OrrNow now;         /* at the last reading of the clocks */
    GPtrArray *links;   /* of SimLink, or NULL, by the machine's number of the node */
    GPtrArray *foreign; /* of GBytes: keys whose dumps the target has refused */
    uint32_t map_version;
    uint64_t unpaid_keys;
    uint64_t unpaid_bytes;
    bool loads;        /* the journal's head follows the progress */
    uint64_t position; /* of the next entry */
    gint64 saved_us;
    SimWarmSurvey survey;
    bool is_shaken;        /* A primary may have lost writes during the last pass. */
    OrrWarmCounts surplus; /* The machine has counted these twice; see sim_warm_counts(). */

    /* the comparison */
    uint64_t sample; /* keys; UINT64_MAX: all */
    uint64_t compared;
    uint64_t copies_differ;
    uint64_t replicas; /* that were compared */
    GString *findings;
    GString *findings_json;
} SimWarm;

/* driver.c */

OrrNow sim_warm_now(void);
/* Makes the machine, and waits for its survey. */
bool sim_warm_start(SimWarm *warm);
void sim_warm_stop(SimWarm *warm);
/* These wait for room in the machine, and keep the pace. */
bool sim_warm_load(SimWarm *warm, const OrrWarmEntry *entry);
bool sim_warm_add_key(SimWarm *warm, const OrrWarmKey *key, bool undoes);
/* Waits until nothing waits in the machine. */
bool sim_warm_drain(SimWarm *warm);
/* Runs `pass` and ends it; and again while primaries fail, if it `writes`. */
bool sim_warm_run_passes(SimWarm *warm, bool (*pass)(SimWarm *warm), bool writes);
/* The counts of the machine, with each entry once, however many passes went over all slots. */
OrrWarmCounts sim_warm_counts(const SimWarm *warm);

/* listing.c */

/* Names the processes that are the primaries of `servers`, and their flushes. */
uint64_t sim_warm_source_stamp(SimWarm *warm);
/* True if the source may have lost keys or fields since its keys were listed. */
bool sim_warm_source_has_failed(SimWarm *warm);
/* Writes the names of the selected keys of `servers` to a file of SIM_ROWS_NAMES. */
bool sim_warm_list(SimWarm *warm, const char *path, bool hottest);
/* Reads the values of at most SIM_WALK_BATCH_MAX keys from `servers`, and loads them. */
bool sim_warm_fetch(SimWarm *warm, const OrrWarmEntry *names, size_t count, uint64_t *bytes);
/* Copies a key from `servers` by its values. */
void sim_warm_copy_foreign(SimWarm *warm, OrrBytes key);

/* source.c */

/* Reads all rows once: finds bad ones, counts the others, and makes the classes. */
bool sim_warm_read_ahead(SimWarm *warm);
/* Counts an entry that has failed outside of the machine. */
void sim_warm_count_unread(SimWarm *warm, OrrBytes key);
/* Loads the entries from `position` on. */
bool sim_warm_load_all(SimWarm *warm);

/* verify.c */

/* Compares `sample` keys of the journal with the primary, and its copy with the others. */
bool sim_warm_verify(SimWarm *warm);
bool sim_warm_roll_back(SimWarm *warm);

#endif
