/* audit.h - compares the members of each shard of a live cluster (docs/audit.md).
 *
 *     search.c          confirm.c              repair.c         findings.c
 *     keys that may --> keys that differ, --> with --repair --> text and JSON
 *     differ            not only in flight
 *
 * shard.c finds out what the members can do, and waits for writes in flight.
 *
 * Memory: the names of a shard's keys that may differ, and the values of one batch.
 */
#ifndef SIM_AUDIT_AUDIT_H
#define SIM_AUDIT_AUDIT_H

#include "cli/text.h"
#include "value.h"

#define SIM_AUDIT_EXIT_DIFFERENT 1
#define SIM_AUDIT_EXIT_INCOMPLETE 2

typedef struct SimAuditCounts {
    uint64_t keys; /* compared */
    uint64_t different;
    uint64_t repaired;
    uint64_t changing; /* written so often that they could not be compared */
    uint64_t skipped;  /* moving to another shard, too large, or unreadable */
} SimAuditCounts;

typedef struct SimAudit {
    SimWalk *walk;
    const char *key; /* only this one, and all its copies are shown; or NULL */
    uint64_t sample; /* keys; 0: all */
    uint64_t limit;  /* of listed keys */
    bool repair;
    bool by_values;
    SimServer *from; /* its copies count in a repair; or NULL */

    GPtrArray *shards; /* of SimAuditShard */
    GPtrArray *gaps;   /* texts: why the audit is incomplete */
    uint64_t listed;   /* keys that differ */
    uint64_t others_listed;
    GString *text; /* the listed keys */
    GString *json;
    int64_t began_ms;
} SimAudit;

typedef struct SimAuditShard {
    SimAudit *audit;
    SimServer *primary;
    SimServer **members; /* those that answered at the beginning, the primary first */
    size_t count;
    SimDialect dialect;
    bool lww;
    bool spread;    /* hash-slot-by: field */
    bool apart;     /* the members did not get each other's writes in time */
    int64_t offset; /* of the primary at the last sim_audit_settle() */
    uint64_t size;  /* keys of the member that has the most, in the present database */
    SimAuditCounts counts;
    GHashTable *seen;    /* slots and names of all keys that were suspected */
    GPtrArray *suspects; /* of SimSuspect: the next batch */
} SimAuditShard;

typedef enum SimAuditVerdict {
    SIM_AUDIT_OPEN,
    SIM_AUDIT_EQUAL,
    SIM_AUDIT_DIFFERENT,
    SIM_AUDIT_CHANGING,
    SIM_AUDIT_MOVING,
    SIM_AUDIT_TOO_LARGE,
    SIM_AUDIT_UNREADABLE,
} SimAuditVerdict;

/* A key that may differ. */
typedef struct SimSuspect {
    OrrBytes key;
    uint16_t slot;
    SimAuditVerdict verdict;
    GArray *values;     /* of SimAuditValue, in the order of the members */
    GHashTable *doubts; /* parts that have differed in each reading so far */
    GPtrArray *parts;   /* of GBytes: names of the parts that differ, in order */
    bool repaired;
    char *failure; /* of the repair; or NULL */
} SimSuspect;

/* The copy of a member; NULL if the member was given up. */
static inline const SimAuditValue *
sim_suspect_value(const SimSuspect *suspect, size_t member)
{
    const SimAuditValue *value = &g_array_index(suspect->values, SimAuditValue, member);

    return value->server->trouble == NULL ? value : NULL;
}

/* shard.c */

SimAuditShard *sim_audit_shard_new(SimAudit *audit, SimServer *primary);
void sim_audit_shard_free(SimAuditShard *shard);
/* False after Ctrl-C, or if too few members are left to compare. */
bool sim_audit_goes_on(const SimAuditShard *shard);
/* Waits until all members have the writes that were made before the call. A replica that does
 * not get them within the time-out is given up. */
void sim_audit_settle(SimAuditShard *shard);
/* If it returns true, it has given up the primary. */
bool sim_audit_has_changed_to_lww(SimAuditShard *shard);

/* search.c: each passes keys to sim_audit_suspect() */

void sim_audit_search_all(SimAuditShard *shard);
void sim_audit_search_sample(SimAuditShard *shard, uint64_t count);
void sim_audit_search_key(SimAuditShard *shard, OrrBytes key);

/* confirm.c */

/* Adds a key to the batch, and concludes a full batch. False: it was suspected before. */
bool sim_audit_suspect(SimAuditShard *shard, uint16_t slot, OrrBytes key);
/* Confirms, repairs and reports the keys of the batch. */
void sim_audit_conclude(SimAuditShard *shard);

/* repair.c */

/* Sends the writes that should make all copies equal, or sets `failure`. */
void sim_audit_repair(SimAuditShard *shard, SimSuspect *suspect);

/* findings.c */

/* Counts keys that were compared. */
void sim_audit_count(SimAuditShard *shard, uint64_t keys);
/* Counts a verdict, and lists the key. */
void sim_audit_report(SimAuditShard *shard, const SimSuspect *suspect);
/* The whole report in both forms. Returns the exit code. */
int sim_audit_summary(const SimAudit *audit, GString *text, GString *json);

/* history.c */

/* The report of --history in both forms. Returns the exit code. */
int sim_audit_history(SimWalk *walk, const SimOptions *options, GString *text, GString *json);

#endif
