/* copy.h - copies keys from one cluster to another, by DUMP and RESTORE, or by values
 * where the target cannot read a dump.
 *
 * Each key is copied as it is at one moment, with the time that it has left to live. The source
 * does not change. Both clusters may move slots meanwhile: MOVED and ASK are followed.
 */
#ifndef SIM_AUDIT_COPY_H
#define SIM_AUDIT_COPY_H

#include "census.h"

typedef struct SimCopy {
    SimWalk *walk; /* with a target */
    bool replace;  /* keys that the target has already */
    /* results */
    uint64_t copied;
    uint64_t by_values; /* of those */
    uint64_t bytes;
    uint64_t
        existing;  /* the target had them already; with `replace` they count as copied, too */
    uint64_t gone; /* deleted or expired at the source since they were counted */
    uint64_t failed;
    uint64_t evicted; /* by the target meanwhile; the caller counts them */
    uint64_t retries;
    GString *last_reason; /* of a failure; the caller creates and frees it */
    uint64_t *new_bytes;  /* by slot: of keys that the target lacks; the caller allocates it */
    bool relabels;        /* the target has refused the version of a dump */
} SimCopy;

/* Only sets `existing` and `new_bytes`. */
void sim_copy_look(SimCopy *copy, const SimCensus *census);
void sim_copy_run(SimCopy *copy, const SimCensus *census);

#endif
