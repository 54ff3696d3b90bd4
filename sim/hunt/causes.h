/* causes.h - groups the failures of a hunt by cause, and writes a small file for each cause.
 *
 * Different bugs often fail the same check in the same words. So a cause is also the set of
 * commands and settings that are left when its first failure has been shrunk. A later failure
 * belongs to that cause only if its run had all of them.
 */
#ifndef SIM_CAUSES_H
#define SIM_CAUSES_H

#include "draft.h"
#include "reason.h"

/* Further causes are told apart by their words alone, and are not shrunk. */
#define SIM_CAUSES_SHRUNK_MAX 50u
#define SIM_CAUSE_RUNS_MAX 5u

typedef struct SimCause {
    SimReason reason;
    uint64_t commands; /* Each bit is a SimSentenceKind. */
    uint64_t traits;   /* These are traits of vocabulary.h. */
    uint64_t count;
    uint64_t runs[SIM_CAUSE_RUNS_MAX]; /* These are the numbers of its first runs. */
    char *path;                        /* It is NULL if the file could not be written. */
} SimCause;

typedef struct SimCauses {
    const char *directory;
    SimOverrides plants;
    unsigned jobs;
    unsigned shrink_runs; /* With 0 the files are written as they were drawn. */
    void (*on_new)(const SimCause *cause,
                   void *context); /* It is called before the shrinking. */
    void *context;
    GPtrArray *list; /* It holds SimCause, and is NULL before the first failure. */
} SimCauses;

/* Returns false after a message if no file can be written to the directory. */
bool sim_causes_can_write(const SimCauses *self);
/* Counts the failure of a drawn scenario. `reason` is NULL if a signal ended its process.
 * Returns its cause, whose count is 1 if it is new. */
const SimCause *sim_causes_add(SimCauses *self, uint64_t number, SimDraft *drawn,
                               const SimReason *reason, int signal);
/* The command that runs the file of a cause, which must have one; owned by the caller. */
char *sim_causes_command(const SimCauses *self, const SimCause *cause);
void sim_causes_clear(SimCauses *self);

#endif
