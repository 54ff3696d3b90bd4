/* node.h - a complete cluster node with one step function and one deadline.
 *
 *     bytes from peers    ---+                            +--> frames to peers
 *     bytes from clients  ---+--> orr_node_step() --------+--> replies to clients
 *     results of writes   ---+        |                   +--> writes to files
 *     time                ---+   orr_node_deadline()      +--> traces of decisions
 *
 * A node is composed of machines that can also be embedded alone: members.h, detector.h,
 * election.h, slotmap.h, replication.h, keyspace.h. The host creates a node from a
 * configuration. The first event that it delivers is BOOT, with the files on disk; then it
 * delivers all other events in the order in which they happen. To restart a node, free it and
 * create a new one.
 *
 * Memory: a step allocates nothing once its buffers have grown. Threads: one at a time.
 */
#ifndef ORRERY_NODE_H
#define ORRERY_NODE_H

#include <orrery/effects.h>
#include <orrery/settings.h>

ORR_BEGIN_DECLS

typedef struct OrrNode OrrNode;
typedef struct OrrKeyspace OrrKeyspace;
typedef struct OrrLww OrrLww;
typedef struct OrrSlotMap OrrSlotMap;

/* Creates a node that waits for its BOOT event. The configuration is copied; the caller frees
 * the node. */
ORR_API OrrNode *orr_node_new(const OrrNodeConfig *config);
ORR_API void orr_node_free(OrrNode *node);
/* Call it before BOOT if the files may be an old copy, such as a backup. The node then asks the
 * other nodes before it votes or serves. It does not store this, so repeat the call at each
 * start until orr_node_is_restored() has returned false. */
ORR_API void orr_node_set_restored(OrrNode *node);
ORR_API bool orr_node_is_restored(const OrrNode *node);
/* True while a client's command waits for the answer of another node. A host that stops now
 * leaves that client in doubt whether its write took effect. */
ORR_API bool orr_node_is_forwarding(const OrrNode *node);
/* Call it before BOOT. A node without files that has a `cluster` and peers then waits for two
 * heartbeats after the seeds have answered, unless a member with data has. The members of an
 * earlier cluster can reach it meanwhile. Without the call, seeds that have all lost their
 * files may serve beside their successors. */
ORR_API void orr_node_listen_for_survivors(OrrNode *node);

/* Optional: loads the memory that the next step will read into the processor's cache. It
 * changes nothing in the node. `frame` is the frame that the step will probably get; if it is
 * empty, the step will probably get a TIME event. Call it with stage 0, 1, ...
 * ORR_EXPECT_STAGES - 1, with a few tenths of a microsecond between the stages. It saves time
 * only in hosts that run hundreds of nodes. */
#define ORR_EXPECT_STAGES 5u
ORR_API void orr_node_expect(const OrrNode *node, OrrBytes frame, unsigned stage);

/* Processes one event and appends effects to `out`.
 *
 * ORR_OK
 * ORR_REFUSED    The event is not allowed now; nothing changed: BOOT a second time, another
 *                event before BOOT, STORED with an unknown number, REQUEST of a client that is
 *                not connected, ANSWER to a client that did not ask, SETTINGS that a running
 *                node cannot take or has no codec for. LEAVE: there are no slots to hand over,
 *                or no replica to take them; the host can stop the node at once
 * ORR_FULL       LINK: more than `clients_max` clients; the host closes the connection.
 *                REQUEST: more unprocessed requests than allowed; the node closes the client
 * ORR_MALFORMED  RECEIVED: the frame is damaged or not of this protocol; the node only counts
 *                it. BOOT, TIME: a file is damaged or missing, or a codec is missing
 *                (codec.h); the node does not start
 * ORR_INVALID    The event has an unknown type; nothing changed
 * ORR_AGAIN      BOOT, TIME: the node has not read all of its files yet (event.h, `in_steps`)
 */
ORR_API OrrStatus orr_node_step(OrrNode *node, OrrNow now, const OrrEvent *event,
                                OrrEffects *out);
/* The monotonic time at which the node needs a TIME event. If it is in the past: at once. */
ORR_API OrrTime orr_node_deadline(const OrrNode *node);
/* A hash of the node's state. Nodes with equal histories have equal digests. */
ORR_API uint64_t orr_node_digest(const OrrNode *node);

/* The state of a node, for tests and for operators. */
typedef struct OrrNodeView {
    OrrId id;
    OrrId cluster;
    OrrId shard;
    OrrId primary;          /* of its shard, as far as the node knows; or none */
    OrrRole role;           /* the present role */
    uint64_t incarnation;   /* 0 until it is on disk: no other node has heard of it before */
    uint64_t current_epoch; /* the greatest epoch that the node has seen and stored on disk */
    uint64_t shard_epoch;
    uint64_t shard_epoch_kept; /* the latest shard epoch that is on disk */
    uint64_t vote_epoch;       /* the last epoch in which the node sent its vote */
    /* A primary accepts writes until this time. ORR_NEVER: the coordination has no leases. */
    OrrTime lease_until_ns;
    bool votes;   /* the node is a voter, as far as it knows */
    bool serving; /* it is a primary and would acknowledge a write now */
    bool merging; /* with lww: it acknowledges writes, whatever its role and lease */
    /* The disk fails, so the node refuses writes of clients, even while `serving` is true. */
    bool disk_failed;
    /* The node also refuses them while the voters cannot store that a replica is too old. */
    bool awaits_voter_disks;
    /* Above 0: this primary has none of its shard's data, which once reached this replication
     * offset. 0: it has the data, or an operator has accepted the loss. */
    uint64_t lost_data;
    bool loading; /* a replica that is receiving a full copy */
    bool link_up; /* a replica that receives the stream of its primary */
    /* The node hands its shard over after a LEAVE event. This takes at most 5 s. */
    bool handing_over;
    bool reading_files;        /* the node is starting and reads its data from disk */
    uint32_t files_read_milli; /* the part of the files that it has read, in thousandths */
    bool cluster_ok;
    uint32_t slots_uncovered;
    uint32_t member_count; /* without forgotten ones */
    uint32_t failed_count;
    uint32_t voter_count;
    uint64_t members_digest; /* nodes with equal digests know the same members and states */
    uint64_t slots_digest;   /* nodes with equal digests know the same shards and slots */
    uint64_t offset;         /* replication offset of its data */
    uint64_t key_count;
    /* counters since boot */
    uint64_t elections; /* started by this node */
    /* elections of this node that ended without a majority in time */
    uint64_t expired_attempts;
    uint64_t full_syncs_out;
    uint64_t full_syncs_in;
    uint64_t partial_syncs_in;
    uint64_t frames_refused; /* from other clusters or forgotten nodes */
    uint64_t frames_malformed;
    /* Frames with a missing or wrong authentication tag (`bus-key`). */
    uint64_t frames_unsealed;
    uint64_t frames_replayed; /* authenticated, but received before */
    uint64_t frames_late;     /* ignored because they were sent long ago */
    uint64_t writes_dropped;  /* acknowledged writes that were lost (ledger.h) */
    uint64_t writes_fenced; /* writes refused because no majority of the voters was reachable */
    /* Changes whenever the role, lease, epoch, slot map or members change. A test that checks
     * all nodes after each event can skip nodes with an unchanged number. */
    uint64_t change;
    /* These are 0 unless the node is in a log of ORR_COORDINATION_RAFT. Nodes with the same id
     * and index have the same digest. */
    uint64_t log_id;
    uint64_t log_applied;
    uint64_t map_digest;
    uint64_t log_term;
    uint64_t log_lag; /* entries that the node knows of, and has not applied */
    bool log_leader;
    /* No log has the node yet, or its former self with a lost disk may still be a voter. */
    bool log_awaits_voter;
} OrrNodeView;

ORR_API void orr_node_view(const OrrNode *node, OrrTime now_ns, OrrNodeView *view);
/* Converts an epoch for tools that expect those of Redis. There, a primary that was never
 * elected has epoch 0. Here it has epoch 1, because 0 means a shard without a primary. */
static inline uint64_t
orr_epoch_for_redis(uint64_t epoch)
{
    return epoch > 0 ? epoch - 1 : 0;
}
/* OrrNodeView.change, without the cost of a whole view. */
ORR_API uint64_t orr_node_change(const OrrNode *node);

/* OrrNodeView.lease_until_ns, without the cost of a whole view. When a lease is renewed,
 * `change` stays the same. */
ORR_API OrrTime orr_node_lease_until(const OrrNode *node, OrrTime now_ns);

/* True if the node would acknowledge a write to `slot` now. Then `*version` orders this claim
 * among those of other nodes: the greater one is newer. Its upper 32 bits are the epoch of the
 * shard, the lower 32 bits the version of the slot. */
ORR_API bool orr_node_serves_slot(const OrrNode *node, OrrTime now_ns, uint16_t slot,
                                  uint64_t *version);

typedef enum OrrMemberState {
    ORR_MEMBER_ALIVE,
    ORR_MEMBER_SUSPECTED, /* this node gets no answers from it */
    ORR_MEMBER_FAILED,    /* a majority of the voters suspects it */
    ORR_MEMBER_FORGOTTEN, /* an operator removed it; it may not join before its ban ends */
} OrrMemberState;

typedef struct OrrMemberView {
    OrrId id;
    OrrId shard;
    OrrMemberState state;
    OrrRole role;
    uint64_t incarnation;
    OrrAddress address;
} OrrMemberView;

/* Gets one member. Members are ordered by id and include this node and forgotten ones. O(1).
 *
 * ORR_OK
 * ORR_NOT_FOUND  `index` is too large; `view` is unchanged
 */
ORR_API OrrStatus orr_node_member(const OrrNode *node, size_t index, OrrMemberView *view);

/* Writes the text of the INFO command with all sections into `text`: at most `size` - 1 bytes
 * and a NUL. Returns the length of the complete text, which may be greater than `size`. Before
 * the node has started, the text is empty. */
ORR_API size_t orr_node_info(OrrNode *node, char *text, size_t size);

/* The node's data and slot map, for reading. They belong to the node. */
ORR_API const OrrKeyspace *orr_node_keyspace(const OrrNode *node);
ORR_API const OrrSlotMap *orr_node_slotmap(const OrrNode *node);
/* The machine that has the versions of the data (lww.h), or NULL while the node's shard does
 * not run `replication: lww`. It belongs to the node and is valid until the next step. A host
 * may only read from it. */
ORR_API OrrLww *orr_node_lww(const OrrNode *node);
/* True if the node runs lww and lacks data of its shard: it is new, has lost its disk, or was
 * away too long. OrrLwwView.rebuilding says that only once a member with the data is heard. */
ORR_API bool orr_node_lww_lacks_data(const OrrNode *node);
/* The cluster's common wall clock in ms since 1970, as this node computes it at `now`. */
ORR_API int64_t orr_node_cluster_ms(const OrrNode *node, OrrNow now);

ORR_END_DECLS

#endif
