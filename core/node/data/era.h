/* era.h - the kind of replication that a shard runs now, as a table that the node asks.
 *
 *     commands, clients, moves, role, log --> node->era.kind --+--> orr_era_stream (stream.c)
 *                                                              `--> orr_era_lww (lww/kind.c)
 *
 * The setting `replication` says only what a member wants (data/replication_kind.h). All
 * members of a shard change together, and the time between two changes is an era. No caller
 * tests which row it has: it calls a function of the row, or reads a property.
 */
#ifndef ORR_NODE_ERA_H
#define ORR_NODE_ERA_H

#include <glib.h>
#include <orrery/keyspace.h>
#include <orrery/ledger.h>
#include <orrery/log.h>
#include <orrery/members.h>
#include <orrery/node.h>
#include <orrery/replication.h>
#include <orrery/resp.h>

/* Whether this member takes writes. */
typedef enum OrrWrites {
    ORR_WRITES_AS_PRIMARY, /* only as the primary, with a lease */
    ORR_WRITES_ALWAYS,
    ORR_WRITES_NEVER, /* It still fetches the data of its shard, or shares its id. */
} OrrWrites;

/* Sets of the other members of a shard. Each contains the one before it. */
typedef enum OrrMateSet {
    ORR_MATES_NONE,
    ORR_MATES_ALIVE,
    ORR_MATES_ELECTABLE, /* also failed replicas that could return and win an election */
} OrrMateSet;

/* The places that have this node's writes up to a position, or that must have them. */
typedef struct OrrHolders {
    bool disk;       /* this node's own, synced */
    uint32_t copies; /* the number of other members */
    OrrMateSet all;  /* every member of this set */
} OrrHolders;

/* One synchronisation with another member, for AUDIT HISTORY. */
typedef struct OrrSyncRow {
    OrrId peer;
    int64_t began_ms;
    OrrTime took_ns;
    const char *kind;
    const char *outcome;
    uint64_t keys;
    uint64_t bytes;
} OrrSyncRow;

typedef void (*OrrLossFunc)(const OrrLoss *loss, void *context);
typedef void (*OrrSyncFunc)(void *context, const OrrSyncRow *row);

/* How far a member that leaves has passed its writes on. */
typedef enum OrrSharing {
    ORR_SHARING_DONE,
    ORR_SHARING_UNDER_WAY,
    ORR_SHARING_IMPOSSIBLE, /* The other member is down, or it leaves, too. */
} OrrSharing;

typedef struct OrrEraKind {
    /* node->replication carries the writes from the primary to its replicas. */
    bool streams;
    /* Every member takes writes. So a delete also counts for a key that this node lacks, and
     * the expiry of a hash or a field has a version of its own. */
    bool merges;
    /* The error for an order to move a slot key by key; NULL: slots may move so. */
    const char *moves_error;
    /* moves/ranges/range.h; NULL: a move of ranges needs only the primary's stream. */
    const struct OrrEraMoves *moves;
    /* The members that must have all writes before an answer leaves: promise.h. The setting
     * `appendfsync` adds the disk. */
    OrrHolders answers_need;
    /* clients/era_commands.h; NULL: a command means no more than its records say. */
    const struct OrrEraCommands *commands;

    /* Gives the record a version, and passes it to keyspace, log and other members. */
    void (*write)(OrrNode *node, OrrRecord *record, OrrEffects *out);
    /* Gives up a key for room. False: this key must stay. */
    bool (*evict)(OrrNode *node, const OrrValue *victim);
    /* True, once, if the kind has made room for the next command already; or NULL. */
    bool (*take_room)(OrrNode *node, bool *has_room);
    /* The bytes that `maxmemory` limits. */
    size_t (*used)(const OrrNode *node);
    /* The keyspace that counts for `used` beside the node's own; or NULL. */
    OrrKeyspace *(*second_keyspace)(const OrrNode *node);

    /* A number that grows with each write of this node. */
    uint64_t (*position)(const OrrNode *node);
    OrrHolders (*holders)(const OrrNode *node, uint64_t position);
    /* Sends all writes, and asks for acknowledgements now. */
    void (*ask_acks)(OrrNode *node, OrrEffects *out);
    /* The number of copies that were heard within the node timeout. */
    uint32_t (*good_copies)(const OrrNode *node);
    /* The node begins to leave, and stays if it is still there at `until`. */
    void (*begin_leave)(OrrNode *node, OrrTime until);
    /* The host of that member refuses connections. It is NULL unless the kind merges. */
    void (*on_refusal)(OrrNode *node, const OrrId *member);
    /* The member takes no writes until then, and afterwards, or after a restart, only when its
     * shard has confirmed it. Returns true when that is on the disk. It is NULL unless the kind
     * merges. */
    bool (*stop_writes)(OrrNode *node, OrrTime until);
    /* Tells whether that member has confirmed all writes that the node must pass on. It is NULL
     * if only a primary writes. */
    OrrSharing (*handed_to)(const OrrNode *node, const OrrId *member);
    /* True if no member has keys of those slots in the range that are another shard's. Only
     * answers after `since_ns` count, and the call asks for them. It is NULL unless the kind
     * merges. */
    bool (*has_no_strays)(OrrNode *node, OrrSlotRange range, OrrTime since_ns);
    /* False, with an error in `reply`: a member is out of reach that may still take writes to
     * the shard's slots. NULL: a lease rules that out. */
    bool (*reaches_writers)(const OrrNode *node, OrrReply *reply);
    /* Says which writes the node has. `era` is 0 for a stream. False: it does not serve.
     */
    bool (*summarize)(const OrrNode *node, uint64_t *era, GByteArray *summary);
    /* Puts the writes into the ledger that the member's summary lacks; all if both are NULL. */
    void (*list_missing)(OrrNode *node, const OrrId *member, const OrrMove *summary,
                         OrrEffects *out);

    /* The keyspace that a snapshot contains. */
    OrrKeyspace *(*snapshot)(const OrrNode *node);
    /* The meta that says which form the records behind it have. */
    void (*meta)(const OrrNode *node, const OrrLineage *lineage, OrrLogMeta *meta);

    /* As the functions of replication.h with these names. */
    OrrReplicationState (*state)(const OrrNode *node);
    void (*view)(const OrrNode *node, OrrReplicationView *view);
    OrrStatus (*replica)(const OrrNode *node, size_t index, OrrReplicaView *view);
    uint64_t (*digest)(const OrrNode *node);
    /* Lists lost writes of this node that the stream's ledger does not have; or NULL. */
    void (*list_losses)(const OrrNode *node, OrrLossFunc func, void *context);
    /* The same for the history of synchronisations. */
    void (*list_syncs)(const OrrNode *node, OrrSyncFunc func, void *context);
} OrrEraKind;

/* The protocol by which a shard gets from one era to the next. */
typedef struct OrrEraChange {
    /* At the end of each step. It may replace node->era.kind. */
    void (*settle)(OrrNode *node, OrrEffects *out);
    /* True if the shard may be in the next era already. Its primary must not serve then. */
    bool (*is_due)(const OrrNode *node);
    /* True if the shard may get there without a new proposal. No slot may open then: a replica
     * that missed its closing would serve async writes after the change. */
    bool (*is_pending)(const OrrNode *node);
    /* Returns the mate without which that primary cannot complete the change, or NULL. */
    const OrrMember *(*awaited)(const OrrNode *node);
    /* Before the log is flushed, and afterwards. */
    void (*flush)(OrrNode *node);
    void (*release)(OrrNode *node, OrrEffects *out);
    /* A generation of the log has begun. */
    void (*on_generation)(OrrNode *node);
    /* All files are read, and the log exists. False: the versions in them are damaged. */
    bool (*on_loaded)(OrrNode *node);
    /* The node gives up its data, and is in the first era again. */
    void (*forget)(OrrNode *node);
    /* True for a forgotten member of lww until its disk says that it must fetch its data again.
     */
    bool (*has_unsaved_refill)(const OrrNode *node);
} OrrEraChange;

typedef struct OrrEraState {
    const OrrEraKind *kind;
    OrrWrites writes;
    bool is_catching_up; /* A restored member of lww has yet to fetch or store its data. */
    bool is_outdated;    /* A silent mate may have a later era than this member of lww. */
    bool is_listening;   /* A member of lww has just started, and its commands wait. */
    bool announces_lww;  /* This primary is about to begin lww, and its probes say so. */
    uint64_t announced_change; /* orr_slotmap_change() when that began */
    /* NULL until this node, its files or another member of its shard name a second kind. */
    const OrrEraChange *change;
} OrrEraState;

/* One primary sends its writes to replicas. It is the kind of the first era. */
extern const OrrEraKind orr_era_stream;

#endif
