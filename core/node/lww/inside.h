/* inside.h - shared by the files of node/lww/, and read by the commands that show it.
 *
 *   lww_node.c  the machine of lww.h in the node: its life, its messages, time
 *   era.c       the change of a shard from async to lww, and back
 *   storage.c   the data in either form, in memory and on disk
 *   writes.c    from the records of commands to operations of the machine
 *   conflict_log.c  the list of conflicts on disk
 */
#ifndef ORR_NODE_LWW_INSIDE_H
#define ORR_NODE_LWW_INSIDE_H

#include "node/lww/lww_node.h"

/* A period in which a shard runs one kind of replication. Only its primary begins a new one. */
typedef struct OrrEra {
    uint64_t number; /* odd: lww; even: async */
    /* The end of the primary's data when the shard last changed to lww. */
    uint64_t epoch;
    uint64_t offset;
} OrrEra;

/* Flags of a status, and of a meta in the log. */
#define ORR_ERA_WANTS_LWW 1u /* the member is set to lww */
#define ORR_ERA_FILLING 2u   /* it has yet to fetch the data of its shard */
#define ORR_ERA_QUIET 4u     /* it takes no writes, and will not with its present settings */
#define ORR_ERA_ASKS 8u      /* it wants the receiver's status at once */

/* Another member of the shard that holds data, and its latest status. */
typedef struct OrrLwwMate {
    OrrId id;
    uint64_t told_incarnation; /* that has got this node's present status; 0: none has */
    uint64_t incarnation;      /* of its status; 0: none has come */
    uint64_t era;
    uint8_t flags;
    GByteArray *token; /* the writes that it had */
} OrrLwwMate;

typedef struct OrrLwwInside {
    OrrEra era;
    OrrEra heard;  /* the latest era of any mate */
    GArray *mates; /* of OrrLwwMate; at most ORR_REPLICAS_MAX */
    uint64_t members_seen;
    OrrTime status_at;
    uint8_t flags_told;
    const char *obstacle; /* why this primary does not begin the next era; or NULL */
    OrrTime measure_at;   /* values were too large for lww: the next look at them */

    bool filling;
    GByteArray *needed; /* filling: a token of a mate that has the data; empty: none yet */
    OrrTime source_at;  /* when such a mate was last heard */

    bool started;       /* orr_lww_start() was called */
    bool damaged;       /* and has refused the files */
    GByteArray *marks;  /* the last ones of the machine */
    OrrEffects *outbox; /* messages that wait until the log is written */
    GByteArray *scratch;
    const char *failure;  /* the error for the command that runs; or NULL */
    size_t log_head_size; /* bytes with which this generation of the log began */
    struct {
        uint64_t base;   /* added to the machine's numbers, so that ids go on after a restart */
        uint64_t logged; /* the machine's total when the log last got the new ones */
        uint64_t traced; /* the same for traces */
        OrrTime trace_at; /* no trace before */
    } conflicts;
} OrrLwwInside;

static inline bool
orr_era_is_lww(const OrrEra *era)
{
    return era->number % 2 == 1;
}

static inline OrrBytes
orr_array_bytes(const GByteArray *array)
{
    return orr_bytes(array->data, array->len);
}

static inline void
orr_array_assign(GByteArray *array, OrrBytes bytes)
{
    g_byte_array_set_size(array, 0);
    g_byte_array_append(array, bytes.data, (guint)bytes.size);
}

/* lww_node.c */
/* Creates node->lww.inside if there is none. */
OrrLwwInside *orr_node_lww_inside(OrrNode *node);
/* Creates node->lww.machine without data. */
void orr_node_lww_create(OrrNode *node);
/* Starts it with inside->marks; it fills the keyspace. Sets inside->damaged if it cannot. */
void orr_node_lww_start(OrrNode *node);
/* Follows the members of the shard. */
void orr_node_lww_update_mates(OrrNode *node);
OrrLwwMate *orr_node_lww_mate(const OrrNode *node, const OrrId *id);

/* era.c */
void orr_era_on_status(OrrNode *node, OrrLwwMate *mate, const OrrMessage *message);
/* Sends the status to all mates at the end of the step. */
void orr_era_tell_again(OrrNode *node);

/* storage.c */
/* Converts the data to the form of that era, and says so in the log. With inside->filling, a
 * change to lww drops them instead. */
void orr_era_enter(OrrNode *node, const OrrEra *era);
/* Appends the era and the marks to the log. */
void orr_era_log(OrrNode *node);
/* False if a value in the keyspace is too large for lww. O(keys). */
bool orr_era_data_fit(const OrrNode *node);

/* conflict_log.c; only while node->lww.machine exists */
uint64_t orr_conflict_log_next_id(const OrrNode *node);
/* Appends the conflicts that the log does not have yet. */
void orr_conflict_log_new(OrrNode *node);
/* Appends the whole list, which replaces earlier ones. */
void orr_conflict_log_all(OrrNode *node);
/* Ignores other metas. */
void orr_conflict_log_recover(OrrNode *node, OrrBytes meta);

#endif
