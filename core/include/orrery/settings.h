/* settings.h - the settings of a node. Scenario files and the daemon's file use the same
 * names.
 *
 * OrrSettings is a plain struct: fill it with orr_settings_default(), then change single
 * fields. `orreryd --help` gives the name and the meaning of each setting.
 */
#ifndef ORRERY_SETTINGS_H
#define ORRERY_SETTINGS_H

#include <orrery/plant.h>
#include <orrery/types.h>

ORR_BEGIN_DECLS

typedef enum OrrCoordination {
    /* Naive on purpose: the connected node with the smallest id is primary. */
    ORR_COORDINATION_LOWEST_ID,
    /* The rules of Redis Cluster, with fixes for their known bugs. */
    ORR_COORDINATION_EPOCH_VOTE,
    /* A node keeps the cluster map in a Raft log. An election that is embedded alone has no
     * log, and takes this for ORR_COORDINATION_EPOCH_VOTE. */
    ORR_COORDINATION_RAFT,
} OrrCoordination;

/* The server whose timers and rules of failover a node follows. The imitations are for
 * simulations only: they have no leases, so they can lose writes that this node would keep. */
typedef enum OrrLike {
    ORR_LIKE_ORRERYD,
    ORR_LIKE_VALKEY, /* Valkey 9 */
    ORR_LIKE_REDIS,  /* Redis 7 and 8 */
} OrrLike;

/* The way in which nodes with empty directories begin a new cluster. */
typedef enum OrrBootstrap {
    ORR_BOOTSTRAP_AUTOMATIC, /* They begin it when they have found no member of an old one. */
    ORR_BOOTSTRAP_MANUAL,    /* They wait for CLUSTER BOOTSTRAP. This needs Raft. */
} OrrBootstrap;

typedef enum OrrVoters {
    ORR_VOTERS_PRIMARIES, /* primaries of shards that own slots, as in Redis Cluster */
    ORR_VOTERS_ALL,       /* every member */
} OrrVoters;

typedef enum OrrReplicationMode {
    /* The primary acknowledges a write before replicas have it. A failover can lose the last
     * writes; the lost ones are listed (ledger.h). */
    ORR_REPLICATION_ASYNC,
    /* No replication: this is a cache, and data may be lost. */
    ORR_REPLICATION_CACHE,
    /* Last write wins: every member of a shard accepts writes (lww.h). A shard changes between
     * this and ORR_REPLICATION_ASYNC when all its members have the new setting. */
    ORR_REPLICATION_LWW,
} OrrReplicationMode;

/* With ORR_REPLICATION_LWW: the members of a shard whose versions of a key a read merges. */
typedef enum OrrReadLevel {
    ORR_READ_LOCAL,
    ORR_READ_MAJORITY,
    ORR_READ_ALL,
} OrrReadLevel;

typedef enum OrrHashSlotBy {
    ORR_HASH_SLOT_BY_KEY,   /* a key has one slot, as in Redis */
    ORR_HASH_SLOT_BY_FIELD, /* the slot of a hash field is that of the field's name */
} OrrHashSlotBy;

typedef enum OrrSpreadCommands {
    /* Each shard executes its part, and the node that was asked merges the answers. */
    ORR_SPREAD_GATHER,
    ORR_SPREAD_REFUSE, /* the client gets an error */
} OrrSpreadCommands;

typedef enum OrrAppendFsync {
    ORR_APPENDFSYNC_ALWAYS,   /* a write is on disk before it is acknowledged */
    ORR_APPENDFSYNC_EVERYSEC, /* writes are synced once a second, acknowledged at once */
    ORR_APPENDFSYNC_NO,       /* writes go to the kernel and are never synced by the node */
} OrrAppendFsync;

/* How logs and snapshots are compressed (codec.h). The files contain these numbers. */
typedef enum OrrCompression {
    ORR_COMPRESSION_NO,
    ORR_COMPRESSION_LZ4,
    ORR_COMPRESSION_ZSTD,
} OrrCompression;
#define ORR_COMPRESSIONS 3u

/* Which keys are deleted when `maxmemory` is reached. Names and meaning as in Redis. */
typedef enum OrrEviction {
    ORR_EVICTION_NONE, /* no keys: writes that need memory get the error OOM */
    ORR_EVICTION_ALLKEYS_LRU,
    ORR_EVICTION_ALLKEYS_LFU,
    ORR_EVICTION_ALLKEYS_RANDOM,
    ORR_EVICTION_VOLATILE_LRU,
    ORR_EVICTION_VOLATILE_LFU,
    ORR_EVICTION_VOLATILE_RANDOM,
    ORR_EVICTION_VOLATILE_TTL,
} OrrEviction;

/* The clients that may use DEBUG. */
typedef enum OrrDebugAccess {
    ORR_DEBUG_NO,
    /* Clients on the same machine. If the host cannot tell where a client is: no client. */
    ORR_DEBUG_LOCAL,
    ORR_DEBUG_YES,
} OrrDebugAccess;

/* How MOVED, ASK, CLUSTER SLOTS and CLUSTER SHARDS name a node to clients. */
typedef enum OrrEndpoint {
    ORR_ENDPOINT_IP,
    ORR_ENDPOINT_HOSTNAME, /* the announced host name; `?` for a node without one */
    /* No name: the client uses the host that it has asked, with the port in the answer. */
    ORR_ENDPOINT_UNKNOWN,
} OrrEndpoint;

#define ORR_HOSTNAME_SIZE 256u /* bytes, with the final NUL */

#define ORR_REDIS_VERSION_SIZE 16u /* bytes, with the final NUL */
#define ORR_EVENTS_SIZE 16u        /* letters of `keyspace_events`, with the final NUL */
#define ORR_SECRET_SIZE 256u       /* bytes of a password or key, with the final NUL */

typedef enum OrrRole {
    ORR_ROLE_PRIMARY, /* starts as the primary of its shard */
    ORR_ROLE_REPLICA, /* starts as a replica of its shard */
    ORR_ROLE_WITNESS, /* holds no data; votes with ORR_VOTERS_ALL */
} OrrRole;

#define ORR_IPV4_SIZE 16u /* these four: bytes of a text, with the final NUL */
#define ORR_IPV6_SIZE 46u
#define ORR_ZONE_SIZE 64u
#define ORR_PERCENTILES_SIZE 128u

/* Where clients find a node, if other nodes find it elsewhere, and the zone that it is in.
 * Empty and 0: the same as for nodes, and no zone. */
typedef struct OrrContact {
    char ipv4[ORR_IPV4_SIZE]; /* for clients that connect by IPv4 */
    char ipv6[ORR_IPV6_SIZE];
    char zone[ORR_ZONE_SIZE]; /* printable, without spaces */
    uint32_t port;
    uint32_t tls_port;
} OrrContact;

typedef struct OrrSettings OrrSettings;

struct OrrSettings {
    /* decisions */
    OrrCoordination coordination;
    OrrVoters voters;
    /* With ORR_VOTERS_PRIMARIES, at most this many primaries vote. An odd number counts as one
     * less. 0: all primaries vote. */
    uint32_t max_voters;
    OrrReplicationMode replication;
    OrrHashSlotBy hash_slot_by;
    /* for commands on several fields with ORR_HASH_SLOT_BY_FIELD */
    OrrSpreadCommands spread_commands;
    bool require_full_coverage; /* refuse all keys while any slot has no owner */
    bool reads_when_down;       /* answer reads of own slots while the cluster is down */
    bool slot_stats;            /* count processor time and bytes for each slot */
    /* A replica may become primary although other nodes had newer data. */
    bool unsafe_promotion;

    /* failure detection; all durations in ns */
    OrrTime node_timeout_ns; /* a node that does not answer for this long is suspected */
    OrrTime heartbeat_ns;    /* between two probes of one peer; 0: node timeout / 5 */
    /* If a host refuses connections, take the process there for dead without waiting for the
     * node timeout. */
    bool process_evidence;
    /* A host must refuse connections for this long first, so that a process can restart. */
    OrrTime process_grace_ns;
    /* The minimum number of peers to probe in each heartbeat, if there are so many. */
    uint32_t probe_fanout;
    /* A node of a cache is slow if its answers take longer than this and longer than 5 times
     * the median. Without a cache: a primary whose synced writes take longer than this (with
     * ORR_APPENDFSYNC_EVERYSEC at least 1 s) hands over to a replica with a faster disk. 0: do
     * not look for slow nodes and disks. */
    OrrTime slow_threshold_ns;
    /* A node or disk must be slow for this long before the node is reported or hands over. */
    OrrTime slow_window_ns;
    /* A slow node must be fast again for this long before it gets its slots back, and a
     * replica with a slow disk before it takes over from a primary. */
    OrrTime slow_return_ns;

    /* election */
    /* A replica with data older than this may not become primary. 0: 10 times the node
     * timeout. */
    OrrTime replica_validity_ns;
    /* Before it asks for votes, a replica waits this long for each replica with newer data. */
    OrrTime rank_delay_ns;
    bool failover; /* false: a replica never starts an election by itself */

    /* membership */
    OrrTime forget_ns; /* a forgotten node may not join again for this long */
    /* Use extensions of the bus protocol. false: behave like a node of the first release, to
     * test upgrades. */
    bool bus_extensions;

    /* replication */
    size_t backlog_size;     /* bytes of the stream kept for partial resynchronisation */
    uint32_t full_syncs_max; /* full copies that a primary sends at the same time */
    size_t sync_window_size; /* bytes sent to a replica and not yet acknowledged, at most */
    /* The longest time between two acknowledgements of a replica, but at most a heartbeat. */
    OrrTime replica_ack_ns;
    uint32_t min_replicas_to_write; /* as in Redis; 0: no minimum */

    /* last write wins */
    bool active_replica;     /* ORR_REPLICATION_ASYNC means ORR_REPLICATION_LWW, as in KeyDB */
    OrrReadLevel read_level; /* of clients that have not chosen one */
    OrrTime lww_clock_ahead_ns; /* stamps that are further ahead are refused */
    OrrTime lww_compare_ns;     /* between two comparisons in the background; 0: none */
    size_t lww_compare_rate;    /* bytes per second that a comparison fetches; 0: no limit */
    OrrTime lww_absent_max_ns;  /* deletes are kept this long for a silent member */
    uint32_t lww_conflicts_max; /* entries in the list of conflicts */

    /* data */
    OrrAppendFsync appendfsync;
    OrrCompression storage_compression; /* of what is written from now on */
    /* The node writes a snapshot when the log has grown by this many bytes, or by the size of
     * the data if that is more. */
    size_t log_rotate_size;
    /* Values above this size in bytes are written and sent in pieces of this size. */
    size_t piece_size;
    size_t maxmemory; /* bytes of keys and values; 0: no limit */
    OrrEviction maxmemory_policy;
    uint32_t maxmemory_samples; /* keys compared for each key that is evicted */

    /* clients */
    uint32_t clients_max;
    OrrDebugAccess debug_command;
    /* MIGRATE may connect to any server that a client names, not only to members. */
    bool migrate_outside;
    OrrTime client_timeout_ns; /* close clients that are idle for this long; 0: never */
    size_t input_max;          /* bytes of unprocessed requests of one client */
    /* Bytes of unprocessed requests of all clients together. `orreryd` applies the same limit
     * to replies that clients have not read. 0: no limit. */
    size_t inputs_max;
    size_t bulk_max;                   /* bytes of one argument of a request */
    char requirepass[ORR_SECRET_SIZE]; /* password of the default user; empty: no password */
    /* The version of Redis that INFO and HELLO report. Clients choose commands by it. */
    char redis_version[ORR_REDIS_VERSION_SIZE];
    OrrEndpoint preferred_endpoint;
    char hostname[ORR_HOSTNAME_SIZE]; /* the host name that clients get; empty: none */
    uint32_t announce_port; /* the port that clients get, if it is mapped; 0: the real port */
    uint32_t announce_tls_port; /* the same for the TLS port */
    OrrContact contact;
    /* A host that moves to other ports while the node runs names all three here, as it
     * would in OrrNodeConfig. `moved_port` 0: they stay as they are. */
    uint16_t moved_port;
    uint16_t moved_tls_port;
    uint16_t moved_bus_port;
    /* A tool copies data into this node: it neither deletes expired keys nor evicts keys. */
    bool import_mode;
    uint32_t tracked_keys_max;  /* keys that CLIENT TRACKING remembers; 0: no limit */
    uint32_t rdb_check_relaxed; /* 1: RESTORE tries values of newer versions of the format */

    /* observation */
    /* SLOWLOG keeps commands that take longer than this. Negative: it keeps none. */
    OrrTime slowlog_slower_ns;
    /* LATENCY keeps events that take longer than this. 0: it keeps none. */
    OrrTime latency_threshold_ns;
    uint32_t slowlog_max;  /* entries in SLOWLOG */
    bool latency_tracking; /* tell the distribution of durations of each command */
    char percentiles[ORR_PERCENTILES_SIZE]; /* that INFO tells of it, with spaces between */
    /* COMMANDLOG keeps requests and replies of at least this many bytes. Negative: none. */
    int64_t request_log_size;
    int64_t reply_log_size;
    uint32_t request_log_max; /* entries for requests, and for replies */
    uint32_t reply_log_max;
    uint32_t migration_log_max; /* finished moves of slots that a node lists */
    uint32_t acllog_max;        /* entries in ACL LOG */
    /* The events of keys that subscribers hear of, in the letters of Redis. Empty: none. */
    char keyspace_events[ORR_EVENTS_SIZE];

    /* bus */
    /* The secret with which nodes authenticate their frames. If it is set, the node accepts
     * only authenticated frames. Empty: no authentication. */
    char bus_key[ORR_SECRET_SIZE];

    OrrBootstrap bootstrap;
    OrrLike like;     /* set by orr_settings_like() */
    uint64_t planted; /* bits of plant.h; only test builds use them */
};

/* The defaults: node timeout 15 s, ORR_COORDINATION_EPOCH_VOTE with at most 64 primaries as
 * voters, asynchronous replication. */
ORR_API OrrSettings orr_settings_default(void);

/* The defaults of that server, and its rules of failover. */
ORR_API OrrSettings orr_settings_like(OrrLike like);

/* Recommended pairs of heartbeat and node timeout. */
typedef enum OrrHeartbeat {
    ORR_HEARTBEAT_CLASSIC, /* 5 s and 15 s: three missed heartbeats are a failure */
    ORR_HEARTBEAT_REDIS,   /* 3 s and 15 s, the default node timeout of Redis Cluster */
    ORR_HEARTBEAT_LAN,     /* 1 s and 5 s */
    ORR_HEARTBEAT_QUICK,   /* 200 ms and 1 s: a pause of one second is a failure */
} OrrHeartbeat;

/* Sets `heartbeat_ns` and `node_timeout_ns`; other fields stay unchanged. */
ORR_API void orr_settings_set_heartbeat(OrrSettings *settings, OrrHeartbeat preset);

/* True if a running node can change its settings from `now` to `next`. False if a setting
 * differs that is fixed while the node runs, for example because it determines where data is
 * stored or must be the same on all nodes. */
ORR_API bool orr_settings_may_become(const OrrSettings *now, const OrrSettings *next);

/* True if `name` consists of letters, digits, hyphens and dots, and is shorter than
 * ORR_HOSTNAME_SIZE. An empty name is valid. */
ORR_API bool orr_hostname_is_valid(OrrBytes name);

/* A range of slots. */
typedef struct OrrSlotRange {
    uint16_t first;
    uint16_t last; /* inclusive */
} OrrSlotRange;

typedef struct OrrNodeConfig {
    OrrSettings settings;
    OrrId id; /* none: a random id, made from `seed` and stored on disk */
    /* None: the node takes the id of the first cluster that it meets. Nodes that find each
     * other through `seeds` must all have the same id here; otherwise several clusters form at
     * the start. */
    OrrId cluster;
    OrrId shard; /* none: the node creates a new shard */
    OrrRole role;
    OrrAddress address; /* the address at which other nodes reach this one */
    /* The port for clients that use TLS. If it equals address.port, clients can only use TLS.
     * 0: there is none, and TLS clients are sent to address.port. */
    uint16_t tls_port;
    const OrrAddress *seeds;
    size_t seed_count;
    /* The slots that a primary claims, with version 1, when it starts for the first time. */
    const OrrSlotRange *slots;
    size_t slot_range_count;
    /* The primary to replicate, or none. A role that is stored on disk takes precedence. */
    OrrId replica_of;
    uint64_t seed; /* seeds all random decisions of the node */
} OrrNodeConfig;

ORR_END_DECLS

#endif
