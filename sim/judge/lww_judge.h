/* lww_judge.h - the checks of `replication: lww`.
 *
 * The judge sees each change of an item on each member (orr_lww_watch()), and keeps its own
 * tree of the writes to that item: the parent of a write is the write that its node held then.
 *
 *     1 (n1) --- 2 (n1) --- 4 (n1)       4 knows 2 and 1. 3 and 4 are concurrent: the member
 *         `----- 3 (n2)                  that replaces 3 by 4 must list a conflict
 *
 * It takes stamps as the names of writes and orders them itself. It does not use what members
 * say about causes (`replaced`, ancestors, version vectors), nor their merge. It reads values
 * where clients read them, in the node's keyspace. Whether acknowledged writes and increments
 * are there at the end is for history.h, as with every kind of replication.
 *
 *     lww_watch.c   the trees; rules that are checked at each change
 *     lww_session.c the order of each client's operations
 *     lww_owners.c  one shard serves a slot
 *     lww_check.c   states, and rules that are checked each second
 *     lww_numbers.c numbers for checks and for the report
 */
#ifndef SIM_LWW_JUDGE_H
#define SIM_LWW_JUDGE_H

#include "check_number.h"

typedef struct SimLww SimLww;

void sim_lww_free(SimLww *lww);
/* True once a node has run lww. */
bool sim_lww_is_used(const SimWorld *world);
/* True if this host has run lww at or after that time, whatever its setting. */
bool sim_lww_ran_since(const SimWorld *world, uint32_t host, OrrTime since_ns);

/* A node that runs last write wins was stepped; its effects have yet to be performed. */
void sim_lww_on_step(SimWorld *world, SimHost *host);
/* A client's operation has ended: its place in the history. */
void sim_lww_on_call(SimWorld *world, size_t op);
void sim_lww_on_second(SimWorld *world);
/* Checks that the node serves no slot beside a node of another shard, if either runs lww. Call
 * it when the node's view has changed. */
void sim_lww_check_owners(SimWorld *world, SimHost *host);
void sim_lww_on_trace(SimHost *host, const OrrTrace *trace);
/* The index of the node that the trace makes a member again, if it was forgotten; or SIM_NONE.
 */
uint32_t sim_lww_returning_member(const SimHost *host, const OrrTrace *trace);

/* True if every running member that is set to lww takes writes, and all are equal. */
bool sim_lww_is_ready(SimWorld *world);
/* True if the running members of a shard, or of all (SIM_NONE), run lww and are equal. */
bool sim_lww_are_equal(SimWorld *world, uint32_t shard, char *why, size_t size);
/* True if these members run the replication that is the choice of SIM_CHECK_RUNS. */
bool sim_lww_runs(SimWorld *world, uint32_t shard, unsigned choice, char *why, size_t size);
bool sim_lww_last_write_wins(SimWorld *world, char *why, size_t size);

typedef enum SimLwwFate {
    SIM_LWW_GONE,
    /* It, or a write that replaced it, lost in a listed conflict, also against the
     * late write of an absent member. */
    SIM_LWW_LISTED,
    SIM_LWW_REPLACED, /* by an earlier request, which reached its node late */
} SimLwwFate;

/* The fate of an acknowledged write that history.h misses at the end. */
SimLwwFate sim_lww_fate(const SimWorld *world, size_t op);
/* True if a member has listed this write as one that may have undone a dropped delete. */
bool sim_lww_is_listed_as_late(const SimWorld *world, const SimCall *call);
/* SIM_CHECK_CONFLICTS to SIM_CHECK_SESSION_VIOLATIONS. */
SimNumber sim_lww_measure(SimWorld *world, const SimSentence *check, const SimPeriod *period);
/* A line of the report, if lww was used. */
void sim_lww_report(FILE *out, SimWorld *world);

#endif
