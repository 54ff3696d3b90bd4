/* preflight.h - the check before the first move. It opens no slot and changes no key.
 *
 *   preflight.c        the refusals, and the state of the cluster
 *   preflight_moves.c  trials between the nodes that a plan pairs
 *   preflight_memory.c nodes that would evict keys
 *   open_slots.c       slots that an earlier run, or another tool, left half moved
 */
#ifndef SIM_REBALANCE_PREFLIGHT_H
#define SIM_REBALANCE_PREFLIGHT_H

#include <stdio.h>

#include "inspection.h"
#include "mover.h"

#define SIM_PREFLIGHT_SHOWN_MAX 5u /* refusals of one topic; further ones are only counted */

typedef enum SimTopic {
    SIM_TOPIC_OTHER_RUN,
    SIM_TOPIC_NODES,
    SIM_TOPIC_OPEN_SLOTS,
    SIM_TOPIC_RIGHTS,
    SIM_TOPIC_LINKS,
    SIM_TOPIC_DUMPS,
    SIM_TOPIC_DATABASES,
    SIM_TOPIC_ROOM,
    SIM_TOPIC_LARGE_KEYS,
    SIM_TOPICS,
} SimTopic;

typedef struct SimPreflight {
    /* set by the caller */
    SimShards *shards;
    bool allows_no_lock;
    bool allows_strays;
    bool allows_large_keys;
    bool allows_eviction;
    bool takes_back;
    /* the result */
    SimInspection *inspection;
    GPtrArray *refusals[SIM_TOPICS]; /* texts; NULL: the topic was not checked */
} SimPreflight;

/* Reads --allow and --evict. */
bool sim_preflight_read(SimPreflight *self, const SimOptions *options, GError **error);
void sim_preflight_clear(SimPreflight *self);
/* Marks a topic as checked. */
void sim_preflight_begin(SimPreflight *self, SimTopic topic);
/* The text says what is wrong, and then what to do. */
void sim_preflight_refuse(SimPreflight *self, SimTopic topic, const char *format, ...)
    G_GNUC_PRINTF(3, 4);
bool sim_preflight_has_passed(const SimPreflight *self);
/* Prints the refusals, and with `all` the other topics, too. */
void sim_preflight_print(const SimPreflight *self, bool all, FILE *out);
/* Adds the members "result" and "checks" to a JSON object. */
void sim_preflight_json(const SimPreflight *self, GString *json);

void sim_preflight_lock(SimPreflight *self, const SimLock *lock, SimLockResult result);
/* Inspects the nodes, and brings the survey's map up to date. `under_way` (of SimMove) are the
 * moves that the servers are carrying out; their slots count as arrived. Adds the moves that
 * settle open slots to `open` (of SimMoveRange); these count as arrived, too. */
void sim_preflight_cluster(SimPreflight *self, const GPtrArray *under_way, GArray *open);
/* A part of it. `moving` marks the slots of `under_way`. */
void sim_preflight_open_slots(SimPreflight *self, const bool *moving, GArray *open);
/* The name of a Valkey node that cannot log in at the others for its own moves; or NULL. */
const char *sim_preflight_without_login(SimPreflight *self);
/* Why an import of Redis 8 may cost keys, owned by the caller; or NULL. */
char *sim_preflight_against_import(SimPreflight *self);
/* False only if the sources of these ranges (of SimMoveRange) have no stream in database 0. */
bool sim_preflight_may_have_streams(SimPreflight *self, const GArray *ranges);
/* Tries whether `mover` can move these ranges (of SimMoveRange). */
void sim_preflight_moves(SimPreflight *self, const SimMover *mover, const GArray *ranges);
/* Comes before the survey, and refuses nodes at which the check itself would evict keys. False
 * after a refusal, or with *error if a primary does not answer. */
bool sim_preflight_reserve(SimPreflight *self, const SimAccess *access, const char *host,
                           uint16_t port, GError **error);
/* Comes last. Refuses receivers that the keys of these ranges (of SimMoveRange) would drive to
 * evict, and reports the evictions since the survey. */
void sim_preflight_memory(SimPreflight *self, const GArray *open, const GArray *planned);

#endif
