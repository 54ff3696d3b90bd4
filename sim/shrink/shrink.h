/* shrink.h - the smallest scenario that still fails for the same reason.
 *
 *     file --survey--> reason, and what chance drew --> draft
 *                                                         |   leave something out, make
 * something smallest so far <-- fails alike? --+   simpler, and run it again
 *
 * Delta debugging (Zeller and Hildebrandt, 2002) on the parsed document: halves of a list are
 * left out first, then quarters, then single pieces. Every candidate is parsed; what makes no
 * sense any more without the piece, such as a line about a node that is gone, goes with it.
 * Each runs in a process of its own, and ends when the wanted check has failed.
 *
 * The result does not depend on how many run at once: of several candidates the first that
 * fails alike is taken, in the order in which they were offered.
 */
#ifndef SIM_SHRINK_H
#define SIM_SHRINK_H

#include "draft.h"
#include "phrase.h"
#include "reason.h"

#define SIM_SHRINK_RUNS 300u

typedef struct SimShrink {
    SimOverrides plants; /* of the command line; --set is in the draft already */
    uint64_t seed;
    const char *check; /* a part of the expectation that is meant; NULL: the worst that fails */
    const char *const *pins; /* for sim_shrink_pin(), NULL-terminated; or NULL */
    unsigned jobs;
    unsigned runs_max;
    void (*progress)(const struct SimShrink *shrink); /* after each run; or NULL */

    SimDraft *draft;   /* the smallest so far */
    SimReason reason;  /* why the file fails */
    SimReason last;    /* how the draft did */
    SimReason *others; /* what else failed in the file; of `other_count` */
    unsigned other_count;
    GPtrArray *drawn; /* of SimDrawn: by chance, in the file */
    bool keeps_times; /* An earlier fault would explain the failure by itself. */
    unsigned runs;
    unsigned runs_reserved; /* of runs_max, for the passes that are still to come */
    double run_s;           /* real time of the first */
    GHashTable *failed;     /* texts that do not fail alike */
} SimShrink;

typedef enum SimShrinkStatus {
    SIM_SHRINK_DONE,
    SIM_SHRINK_HELD, /* nothing fails with this seed */
    SIM_SHRINK_BAD,  /* the draft is no scenario: problems were written to stderr */
} SimShrinkStatus;

/* Shrinks `shrink->draft`, of which plants, seed, jobs, runs_max and progress are given.
 * `found` is told when the reason is known, before the work begins. */
SimShrinkStatus sim_shrink(SimShrink *shrink, void (*found)(const SimShrink *));
void sim_shrink_clear(SimShrink *shrink);
/* From a signal handler: no more runs; sim_shrink() returns with what it has. */
void sim_shrink_interrupt(void);
bool sim_shrink_interrupted(void);

/* ------- attempt.c: drafts put to the test */

/* Runs the draft to its end and fills in reason, others and drawn. */
SimShrinkStatus sim_shrink_survey(SimShrink *self);
/* Takes the first of `drafts` that fails alike as the new draft, and returns its place; -1:
 * none does. Frees `drafts`; a NULL among them is none. */
int sim_shrink_take(SimShrink *self, GPtrArray *drafts);
/* The same for one draft. */
bool sim_shrink_try(SimShrink *self, SimDraft *draft);
/* Runs the draft once more as the file that is written of it; false: that does not fail alike.
 */
bool sim_shrink_check(SimShrink *self);

/* ------- keep.c: the parts that stay */

/* Pins each line that contains `text`, in the sections from `cluster` to `settle` but not in
 * `chaos`. Returns false if there is no such line. */
bool sim_shrink_pin(SimDraft *draft, const char *text);
/* After the survey: marks the pins, and the premises of the check that failed. */
void sim_shrink_mark_kept(SimShrink *self);
/* Counts the pinned pieces in and below `draft`. */
guint sim_shrink_count_pinned(const SimDraft *draft);
/* Removes children `from` to `to` - 1, except those that hold a pin. */
void sim_shrink_remove_unpinned(SimDraft *list, guint from, guint to);

/* ------- shrink.c: leaving out */

typedef guint (*SimCountFunc)(const SimDraft *draft);
/* A copy of the draft without pieces `from` to `to` - 1, or NULL. */
typedef SimDraft *(*SimWithoutFunc)(const SimDraft *draft, guint from, guint to);
/* Leaves out as many of the pieces as it can, large numbers first. */
void sim_shrink_leave_out(SimShrink *self, SimCountFunc count, SimWithoutFunc without);

/* Passes: each leaves self->draft smaller, or as it was. */
void sim_shrink_to_the_point(SimShrink *self); /* only what the failure is about */
SimDraft *sim_shrink_without_chance(const SimShrink *self, bool plain); /* shrink_lines.c */
void sim_shrink_last_chance(SimShrink *self);  /* writes out a `random` that is still there */
void sim_shrink_lines(SimShrink *self);        /* fewer lines in the timeline */
void sim_shrink_sort_lines(SimShrink *self);   /* by time */
void sim_shrink_commands(SimShrink *self);     /* simpler ones */
void sim_shrink_sections(SimShrink *self);     /* shrink_parts.c: settings, network, ... */
void sim_shrink_to_the_last(SimShrink *self);  /* only the last few lines */
void sim_shrink_fleets(SimShrink *self);       /* fewer of them */
void sim_shrink_clauses(SimShrink *self);      /* simpler clients, networks, disks */
void sim_shrink_spread_nodes(SimShrink *self); /* shrink_nodes.c: names instead of ranges */
void sim_shrink_nodes(SimShrink *self);        /* fewer shards, fewer nodes */
void sim_shrink_rename(SimShrink *self);       /* n1, n2, ... and ranges again */
/* Ends so long after the failure: others may fail a little later. */
void sim_shrink_end(SimShrink *self, OrrTime margin);
void sim_shrink_gaps(SimShrink *self);  /* less time in which nothing happens */
void sim_shrink_round(SimShrink *self); /* rounder times */

/* The nodes of a draft, written out. */
SimNameSet *sim_shrink_names(const SimDraft *draft);

#endif
