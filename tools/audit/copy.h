/* copy.h - copies keys from one cluster to another, by DUMP and RESTORE, or by values
 * where the target cannot read a dump.
 *
 * Each key is copied as it is at one moment, with the time that it has left to live. The source
 * does not change. Both clusters may move slots meanwhile: MOVED and ASK are followed.
 */
#ifndef SIM_AUDIT_COPY_H
#define SIM_AUDIT_COPY_H

#include "census.h"

/* A key as the source has it. The bytes are valid during the call. */
typedef struct SimCopyValue {
    OrrBytes key;
    OrrBytes dump;
    int64_t ttl_ms;        /* 0: it does not expire */
    uint64_t memory_bytes; /* 0: unknown */
} SimCopyValue;

typedef struct SimCopy {
    SimWalk *walk; /* with a target */
    bool replace;  /* keys that the target has already */
    /* The target spreads hashes by field, so a RESTORE that fails may leave a part of one. */
    bool spread;
    /* If it is set, it gets the values, and nothing is written to the target. */
    void (*reader)(void *context, const SimCopyValue *value);
    void *context;
    /* results */
    uint64_t copied;
    uint64_t by_values; /* of those */
    uint64_t bytes;
    uint64_t
        existing;  /* the target had them already; with `replace` they count as copied, too */
    uint64_t gone; /* deleted or expired at the source since they were counted */
    uint64_t failed;
    uint64_t evicted; /* by the target meanwhile; the caller counts them */
    uint64_t
        shaken; /* primaries of the target that may have lost keys; the caller counts them */
    bool source_evicted; /* Another member may have keys that were gone; the caller sets it. */
    bool source_failed;  /* The source may have lost keys or fields; the caller sets it. */
    const char *apart;   /* sim_scan_check_members() of the target; the caller sets it */
    uint64_t retries;
    GString *last_reason; /* of a failure; the caller creates and frees it */
    uint64_t *new_bytes;  /* by slot: of keys that the target lacks; the caller allocates it */
    bool relabels;        /* the target has refused the version of a dump */
} SimCopy;

/* Only sets `existing` and `new_bytes`. */
void sim_copy_look(SimCopy *copy, const SimCensus *census);
void sim_copy_run(SimCopy *copy, const SimCensus *census);
/* Copies at most SIM_WALK_BATCH_MAX keys of the selected databases, without pace. */
void sim_copy_keys(SimCopy *copy, const OrrBytes *keys, size_t count);
/* A number that changes when the server restarts, is flushed, deletes slots or drops writes,
 * and `with_failovers` also when it has stopped being a primary, if only for a while. */
uint64_t sim_copy_stamp(SimServers *servers, SimServer *server, bool with_failovers);

#endif
