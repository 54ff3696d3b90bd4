/* replication.h - asynchronous replication of a shard's data from its primary to its replicas,
 * and the treatment of writes that a failover loses.
 *
 * The data of a shard is a sequence of records. An offset counts its bytes since the shard was
 * created. When a node becomes primary, it begins a new *history* at the offset where its own
 * data ends:
 *
 *     epoch 1, n1   0 ============ 5200 ~~~~~ 5300     beyond 5200: acknowledged by n1 alone
 *     epoch 2, n2                  5200 ============== 9000
 *
 * A pair (history, offset) identifies a state of the data. A replica sends this pair and gets
 * the missing records from the primary's backlog (partial synchronisation) or all data (full
 * synchronisation). A former primary may have records that the new history does not contain.
 * Before it replaces its data, it lists each of them in its loss ledger (ledger.h). So a write
 * may be lost, but not silently.
 *
 * A full copy is loaded into a second keyspace, which replaces the old one only when its
 * number of records and its digest are correct. Replicas do not copy a primary that has lost
 * data. Chunks of a copy and new writes use the same ordered lane, and the primary reads a
 * chunk only after it has sent all earlier writes. So a chunk is never older than the stream
 * before it.
 *
 * One machine implements both roles. The node tells it the role (lead, follow, rest) and
 * passes messages, links and time to it. The machine calls the functions of OrrReplicationSink
 * when the node must store something.
 *
 * Source: partial synchronisation follows Redis's PSYNC2, with a longer list of past histories
 * and a check for lost data. Memory: the backlog grows up to settings.backlog_size; a step
 * allocates nothing once its buffers have grown, except for the second keyspace of a full
 * copy. Threads: one at a time.
 */
#ifndef ORRERY_REPLICATION_H
#define ORRERY_REPLICATION_H

#include <orrery/keyspace.h>
#include <orrery/ledger.h>
#include <orrery/record.h>
#include <orrery/sender.h>
#include <orrery/settings.h>

ORR_BEGIN_DECLS

typedef struct OrrReplication OrrReplication;

/* replicas of one primary; others are refused with ORR_SYNC_BUSY */
#define ORR_REPLICAS_MAX 64u
/* number of histories in a lineage; a partial synchronisation needs a common one */
#define ORR_LINEAGE_MAX 16u
/* approximate size in bytes of a chunk or stream frame */
#define ORR_SYNC_CHUNK_SIZE (64u << 10)

/* A history and the point where it began. */
typedef struct OrrHistory {
    /* Made from shard, epoch and primary (orr_history_of()), the primary's incarnation and a
     * random number. */
    uint64_t id;
    uint64_t epoch;
    uint64_t start_offset;
    OrrVersion start_version; /* the greatest version in the data at that point */
} OrrHistory;

/* Describes the data of a node: its histories, oldest first, and its offset. `count` 0 means
 * that the node has no data. */
typedef struct OrrLineage {
    OrrHistory histories[ORR_LINEAGE_MAX];
    size_t count;
    uint64_t offset;
} OrrLineage;

#define ORR_LINEAGE_SIZE_MAX (20u + ORR_LINEAGE_MAX * 32u) /* bytes, encoded */

/* Encodes a lineage into `buffer`, which must have room for ORR_LINEAGE_SIZE_MAX bytes.
 * Returns the size. */
ORR_API size_t orr_lineage_encode(const OrrLineage *lineage, uint8_t *buffer);
/* Decodes a lineage. Returns ORR_OK, or ORR_MALFORMED; then the content of `lineage` is
 * undefined. */
ORR_API ORR_MUST_USE OrrStatus orr_lineage_decode(OrrBytes bytes, OrrLineage *lineage);

/* Functions of the node that the machine calls during a step. They must not call the
 * machine. */
typedef struct OrrReplicationSink {
    void *context;
    /* This replica has applied these complete records to the keyspace. The node must append
     * them to its log. */
    void (*applied)(void *context, OrrBytes records);
    /* The list of histories has changed, not only the offset. The node must write `lineage` to
     * its log, in order with the records around it. This happens in orr_replication_lead() and
     * when a replica changes to a new history. */
    void (*lineage_changed)(void *context, const OrrLineage *lineage);
    /* A full copy is complete. `fresh` replaces the keyspace and belongs to the node, which
     * frees the old one and begins a new log with a snapshot and this lineage. */
    void (*replaced)(void *context, OrrKeyspace *fresh, const OrrLineage *lineage);
    /* This primary has lost data: `replica` has the same history up to `offset`, which is
     * more. The node must stop serving and hand over to the replica. */
    void (*behind)(void *context, const OrrId *replica, uint64_t offset);
} OrrReplicationSink;

typedef struct OrrReplicationConfig {
    OrrId self;
    OrrId shard;
    OrrSettings settings;
    /* The present keyspace. It belongs to the node and must exist until sink.replaced()
     * provides another. */
    OrrKeyspace *keyspace;
    uint64_t keyspace_seed; /* has no effect: a full copy gets the seed of `keyspace` */
    OrrSender *sender;      /* belongs to the node */
    OrrReplicationSink sink;
    /* Seeds random delays and the ids of histories. It must differ each time the node
     * starts. */
    uint64_t seed;
} OrrReplicationConfig;

/* Creates a machine without role and data. The configuration is copied; the caller frees the
 * machine. */
ORR_API OrrReplication *orr_replication_new(const OrrReplicationConfig *config);
ORR_API void orr_replication_free(OrrReplication *self);

/* Recovery; call these functions first. orr_replication_restore() gets the lineage at the
 * first record of the log, and then each lineage that the log contains between records.
 * orr_replication_replay() gets the records; the node itself applies them to the keyspace. So
 * the backlog is available again after a restart, and the loss ledger can list writes from
 * before it.
 *
 * ORR_OK
 * ORR_REFUSED   restore: the offset of the lineage is not the end of the records before it. A
 *               full copy was being received, and its snapshot is incomplete. From now on both
 *               functions refuse everything, and the data counts as that from before the copy.
 *               Nothing else changed
 * ORR_INVALID   replay: `records` are not complete records; nothing changed
 */
ORR_API OrrStatus orr_replication_restore(OrrReplication *self, const OrrLineage *lineage);
ORR_API OrrStatus orr_replication_replay(OrrReplication *self, OrrBytes records);

/* This node is primary of its shard in `epoch`, and the history of that epoch begins at
 * `start_offset` (as in OrrShardRecord; for a new primary, its own offset). A second call with
 * the same epoch changes nothing. Connected replicas stay connected.
 *
 * ORR_OK
 * ORR_STALE     the data belongs to a later epoch; nothing changed
 * ORR_REFUSED   the data ends before `start_offset`, so this node has lost data. It becomes
 *               primary nevertheless, so that replicas can report what they have, but the node
 *               must not serve. It waits for sink.behind() or for an operator
 */
ORR_API OrrStatus orr_replication_lead(OrrReplication *self, OrrNow now, uint64_t epoch,
                                       uint64_t start_offset, OrrEffects *out);
/* This node is a replica, and `primary` is the primary of its shard since `epoch`, whose
 * history begins at `start_offset`. The machine requests the missing data and repeats the
 * request with increasing delays. A repeated call with the same arguments is cheap; a new
 * address or epoch replaces the old one. */
ORR_API void orr_replication_follow(OrrReplication *self, OrrNow now, const OrrId *primary,
                                    const OrrAddress *address, uint64_t epoch,
                                    uint64_t start_offset, OrrEffects *out);
/* This node has no role, because the primary is unknown or has failed. The data stays, and the
 * machine sends nothing. */
ORR_API void orr_replication_rest(OrrReplication *self);
/* This node moves to another shard. The node clears its data; the machine has no role and an
 * empty lineage. */
ORR_API void orr_replication_reset(OrrReplication *self, const OrrId *shard,
                                   OrrKeyspace *keyspace);

/* For a primary: `records` are complete encoded records that the node has applied to the
 * keyspace and is writing to the log. They are sent to the replicas by the next
 * orr_replication_flush(), or at once if there are many.
 *
 * ORR_OK
 * ORR_REFUSED   this node is not a primary; nothing changed
 */
ORR_API OrrStatus orr_replication_append(OrrReplication *self, OrrNow now, OrrBytes records,
                                         OrrEffects *out);
/* True if a replica waits for the beginning or end of a full copy, which is possible only
 * while no large value is partly written. After a large value, the node should then wait
 * before it writes the next. */
ORR_API bool orr_replication_wants_pause(const OrrReplication *self);
/* False if a replica has so much unsent data that more writes could push it out of the
 * backlog. A replica that makes no progress is ignored after a short time. */
ORR_API bool orr_replication_has_room(const OrrReplication *self, OrrNow now);
/* Applies new settings. `backlog_size` does not change. */
ORR_API void orr_replication_set(OrrReplication *self, const OrrSettings *settings);
/* Call it at the end of each step of the node. It sends new records and continues full copies.
 * It is cheap if there is nothing to do. */
ORR_API void orr_replication_flush(OrrReplication *self, OrrNow now, OrrEffects *out);

/* Processes a message with a type from SYNC_REQUEST to STREAM_ACK. `from` is the sender's
 * address.
 *
 * ORR_OK         the message was processed, or ignored because it is out of date
 * ORR_MALFORMED  the records in it are damaged; it was ignored
 * ORR_INVALID    it is not a message of replication
 */
ORR_API OrrStatus orr_replication_received(OrrReplication *self, OrrNow now,
                                           const OrrAddress *from, const OrrMessage *message,
                                           OrrEffects *out);
/* Processes a change of a data link (ORR_LINK_UP, DOWN, REFUSED). Other states are ignored. */
ORR_API void orr_replication_link(OrrReplication *self, OrrNow now, const OrrAddress *peer,
                                  OrrLinkState state, OrrEffects *out);
/* With `appendfsync: always`: the node's log is on disk up to `offset` of the present data. A
 * replica acknowledges no more than that. With other settings it acknowledges what it has
 * applied, and the function has no effect. */
ORR_API void orr_replication_stored(OrrReplication *self, OrrNow now, uint64_t offset,
                                    OrrEffects *out);
/* For a replica: a PING or PONG of the primary reported this epoch and this offset of its
 * data. */
ORR_API void orr_replication_pulse(OrrReplication *self, OrrNow now, const OrrId *sender,
                                   uint64_t epoch, uint64_t offset);
/* Call it when the deadline is reached. */
ORR_API void orr_replication_step(OrrReplication *self, OrrNow now, OrrEffects *out);
ORR_API OrrTime orr_replication_deadline(const OrrReplication *self);
ORR_API uint64_t orr_replication_digest(const OrrReplication *self);

/* For the command WAIT on a primary: the number of replicas that have acknowledged all data up
 * to `offset`. With `appendfsync: always` on a replica, its disk has these data.
 * orr_replication_ask_acks() requests acknowledgements now instead of at the usual interval. */
ORR_API uint32_t orr_replication_acked(const OrrReplication *self, uint64_t offset);
ORR_API void orr_replication_ask_acks(OrrReplication *self, OrrNow now, OrrEffects *out);
/* For min-replicas-to-write: the number of connected replicas that have sent something in the
 * last `within_ns`. */
ORR_API uint32_t orr_replication_good_replicas(const OrrReplication *self, OrrNow now,
                                               OrrTime within_ns);

typedef enum OrrReplicationRole {
    ORR_REPLICATION_RESTING,
    ORR_REPLICATION_LEADING,
    ORR_REPLICATION_FOLLOWING,
} OrrReplicationRole;

typedef struct OrrReplicationView {
    OrrReplicationRole role;
    uint64_t offset;        /* of this node's data */
    uint64_t history;       /* the latest history of the data; 0: none */
    uint64_t data_epoch;    /* the epoch of that history */
    bool link_up;           /* replica: it receives the stream of its primary */
    bool loading;           /* replica: it is receiving a full copy */
    bool lost_data;         /* primary: its data ends before the beginning of its epoch */
    OrrTime in_sync_ns;     /* replica: when it last had all data of the primary; -1: never */
    OrrTime heard_ns;       /* replica: when it last received something from its primary */
    uint32_t replica_count; /* primary: connected replicas */
    uint32_t full_syncs;    /* primary: full copies in progress */
    /* counters */
    uint64_t full_syncs_out;
    uint64_t full_syncs_in; /* started */
    uint64_t full_syncs_done;
    uint64_t partial_syncs_out;
    uint64_t partial_syncs_in;
    uint64_t streams_sent; /* frames */
    uint64_t acks_sent;
    /* The backlog contains the records from this offset up to `offset`. */
    uint64_t backlog_start;
    size_t backlog_bytes;
} OrrReplicationView;

ORR_API void orr_replication_view(const OrrReplication *self, OrrReplicationView *view);

/* The part of OrrReplicationView that a node needs after each step. */
typedef struct OrrReplicationState {
    uint64_t offset;
    uint64_t data_epoch;
    OrrTime in_sync_ns;
    bool loading;
} OrrReplicationState;

ORR_API OrrReplicationState orr_replication_state(const OrrReplication *self);
ORR_API uint64_t orr_replication_offset(const OrrReplication *self);
/* The bytes of records behind `offset` that all replicas together get. */
ORR_API uint64_t orr_replication_bytes_since(const OrrReplication *self, uint64_t offset);
/* The lineage of this node's data. It belongs to the machine. */
ORR_API const OrrLineage *orr_replication_lineage(const OrrReplication *self);

typedef struct OrrReplicaView {
    OrrId id;
    OrrAddress address;
    uint64_t acked_offset;
    OrrTime heard_ns;
    bool copying; /* a full copy is in progress */
} OrrReplicaView;

/* For a primary: one of its connected replicas, ordered by id. Returns ORR_OK, or
 * ORR_NOT_FOUND if `index` is too large. */
ORR_API OrrStatus orr_replication_replica(const OrrReplication *self, size_t index,
                                          OrrReplicaView *view);

/* For a primary: another shard has taken over these slots without getting the data from this
 * node. Call it before the keys are deleted. It lists the last write to each key in the loss
 * ledger, if the write happened since this node became primary. Deletions are not listed.
 * Cost: one iteration over the keys in `range`. */
ORR_API void orr_replication_lose_slots(OrrReplication *self, const OrrSlotRange *range,
                                        OrrEffects *out);

/* The acknowledged writes that this node has dropped since it started. The ledger belongs to
 * the machine. */
ORR_API const OrrLedger *orr_replication_ledger(const OrrReplication *self);

ORR_END_DECLS

#endif
