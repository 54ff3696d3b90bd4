/* health.h - judges a cluster by what its nodes report, and groups the findings into alerts.
 *
 *     members, samples, misses --> orr_health_judge() --> figures     ops/s, p99, hit rate ...
 *                                  once in a round    --> anomalies   one node, one kind
 *                                                     --> notices     an alert fires, recovers
 *
 * The host asks every node once in a round, usually each second, and passes on what it hears.
 * Waiting times count rounds, so a host that is suspended raises no alarm when it wakes up.
 *
 * A figure is abnormal if it exceeds both the node's baseline and the median of its peers. The
 * baseline is a moving average, and is frozen while the figure is abnormal. The manual
 * lists all rules. The same calls give the same results on every machine.
 *
 * Source: the comparison with both past and peers is that of Kafka's Cruise Control.
 * Memory: 4 kB for each member. Threads: one at a time.
 */
#ifndef ORRERY_HEALTH_H
#define ORRERY_HEALTH_H

#include <orrery/raft.h>

ORR_BEGIN_DECLS

#define ORR_HEALTH_MEMBERS_MAX 16384u
#define ORR_HEALTH_ALERTS_MAX 64u /* open ones; further anomalies join the newest */
#define ORR_HEALTH_SILENCES_MAX 64u
#define ORR_HEALTH_BUCKETS 32u
#define ORR_HEALTH_NAME_SIZE 96u /* with the NUL, as all sizes of texts */
#define ORR_HEALTH_TEXT_SIZE 160u
#define ORR_HEALTH_UNKNOWN INT64_C(-1)

/* A cause comes before its effects: an alert is named after the first kind that it has. */
typedef enum OrrAnomalyKind {
    ORR_ANOMALY_NODE_DOWN,
    ORR_ANOMALY_RESTART,
    ORR_ANOMALY_SLOTS_UNSERVED,
    ORR_ANOMALY_PARTITION,
    ORR_ANOMALY_FAILOVER,
    ORR_ANOMALY_FLAPPING,
    ORR_ANOMALY_NO_LEADER,
    ORR_ANOMALY_DATA_LOSS,
    ORR_ANOMALY_REFUSALS,
    ORR_ANOMALY_LAG,
    ORR_ANOMALY_NO_REPLICA,
    ORR_ANOMALY_HOT_SLOT,
    ORR_ANOMALY_LATENCY,
    ORR_ANOMALY_MEMORY,
    ORR_ANOMALY_CONNECTIONS,
    ORR_ANOMALY_HIT_RATE,
    ORR_ANOMALY_STUCK_MOVE,
    ORR_ANOMALY_MANY_MOVED,
    ORR_ANOMALY_AUDIT,
    ORR_ANOMALY_KINDS,
} OrrAnomalyKind;

typedef enum OrrSeverity {
    ORR_SEVERITY_OK,
    ORR_SEVERITY_WARNING,
    ORR_SEVERITY_CRITICAL, /* clients are refused, or data is lost */
} OrrSeverity;

/* Figures of a node, and of the cluster. The comments say how the cluster's are made. */
typedef enum OrrFigure {
    ORR_FIGURE_UP,            /* 1 or 0; the sum */
    ORR_FIGURE_SLOTS,         /* that are served; the sum */
    ORR_FIGURE_OPS,           /* per second; the sum of the primaries */
    ORR_FIGURE_P50_US,        /* of commands, as a power of two; of all commands together */
    ORR_FIGURE_P99_US,        /* the same */
    ORR_FIGURE_ROUND_TRIP_US, /* of the host's question; the maximum */
    ORR_FIGURE_MEMORY_BYTES,  /* the sum */
    ORR_FIGURE_CONNECTIONS,   /* the sum */
    ORR_FIGURE_HIT_PPM,       /* of the lookups of about eight rounds; of all together */
    ORR_FIGURE_LAG_BYTES,     /* of a replica; the maximum */
    ORR_FIGURE_KEYS,          /* the sum of the primaries */
    ORR_FIGURE_MOVED,         /* redirections per second; the sum */
    ORR_FIGURES,
} OrrFigure;

/* Names in lower case, such as "node-down", "critical" and "p99_us". Never NULL. */
ORR_API const char *orr_anomaly_name(OrrAnomalyKind kind);
ORR_API const char *orr_severity_name(OrrSeverity severity);
ORR_API const char *orr_figure_name(OrrFigure figure);
/* One sentence that says what an operator can do. */
ORR_API const char *orr_anomaly_advice(OrrAnomalyKind kind);

/* A node as the cluster lists it. */
typedef struct OrrHealthMember {
    OrrId id;
    OrrId primary;                   /* ORR_ID_NONE: it is a primary */
    char name[ORR_HEALTH_NAME_SIZE]; /* host:port */
    uint32_t slots;
    bool suspected; /* or failed */
} OrrHealthMember;

/* A node's view of the log of `coordination: raft`; all zeros with another coordination. */
typedef struct OrrHealthRaft {
    uint64_t term;
    uint64_t applied; /* the index of the last entry */
    uint64_t lag;     /* entries that the node knows of, and has not applied */
    uint32_t voters;
    OrrId voter[ORR_RAFT_VOTERS_MAX];
    bool is_used;
    bool leads;
    char waits_for[ORR_HEALTH_NAME_SIZE]; /* empty: the node has a log and a leader */
} OrrHealthRaft;

/* The report of a node about itself. Counters run since its start; 0 stands for "not told". */
typedef struct OrrHealthSample {
    int64_t round_trip_us; /* or ORR_HEALTH_UNKNOWN */
    uint64_t run;          /* changes with each start of the process */
    uint64_t commands;
    uint64_t durations[ORR_HEALTH_BUCKETS]; /* [n] counts the commands of up to 2^n us */
    uint64_t hits;
    uint64_t misses;
    uint64_t moved;
    uint64_t refusals; /* errors that are the node's fault, such as OOM or CLUSTERDOWN */
    uint64_t rejected_connections;
    uint64_t connections;
    uint64_t connections_max;
    uint64_t memory_bytes;
    uint64_t memory_max_bytes;
    uint64_t keys;
    uint64_t lost_bytes; /* of its shard's data, until an operator acknowledges the loss */
    uint64_t offset;     /* of replication */
    uint64_t stalled_ms; /* a plan of the cluster has made no progress for so long */
    uint32_t open_slots; /* that it imports or migrates */
    uint16_t open_slot;  /* the first of them */
    bool has_hot_slot;
    uint16_t hot_slot; /* its busiest slot */
    bool replica;
    bool link_down;   /* of a replica to its primary */
    bool multi_write; /* all members of its shard take writes, so offsets do not compare */
    bool evicts;
    bool disk_fails;
    bool cluster_down;
    char zone[ORR_HEALTH_NAME_SIZE];
    OrrHealthRaft raft;
} OrrHealthSample;

/* The normal figures of a node, for a host that keeps them across its own restarts. */
typedef struct OrrHealthBaseline {
    int64_t milli[ORR_FIGURES]; /* thousandths */
    uint32_t rounds[ORR_FIGURES];
} OrrHealthBaseline;

typedef struct OrrHealthNode {
    OrrHealthMember member;
    OrrHealthSample sample;      /* the last one */
    int64_t figure[ORR_FIGURES]; /* or ORR_HEALTH_UNKNOWN */
    OrrHealthBaseline baseline;
    uint32_t replicas; /* of a primary: those that answer and have their link */
    bool shares_host;  /* with an earlier member of its shard, the primary being the first */
    bool shares_zone;
    bool is_hot; /* the host should find its busiest slot */
} OrrHealthNode;

typedef struct OrrAnomaly {
    OrrAnomalyKind kind;
    OrrSeverity severity;
    uint64_t alert;                  /* the id of the alert that it belongs to */
    char node[ORR_HEALTH_NAME_SIZE]; /* empty: the whole cluster */
    char text[ORR_HEALTH_TEXT_SIZE]; /* follows the node's name: "does not answer: refused" */
} OrrAnomaly;

typedef struct OrrAlert {
    uint64_t id;
    OrrSeverity severity; /* the highest so far */
    OrrAnomaly cause;     /* the latest */
    OrrAnomaly first;     /* the cause when it began */
    OrrAnomaly impact;  /* a critical effect of a lesser cause; ORR_SEVERITY_OK: none stands */
    uint32_t anomalies; /* that have joined it so far; one that returns counts again */
    int64_t began_ms;   /* wall clock */
    int64_t ended_ms;   /* 0: it is open */
    bool acknowledged;  /* no reminders are sent; ends when the alert gets worse */
    bool silenced;      /* a silence matches all its anomalies of the cause's kind */
} OrrAlert;

typedef enum OrrNoticeKind {
    ORR_NOTICE_FIRING, /* also when its silence has ended */
    ORR_NOTICE_WORSE,  /* a higher severity, a deeper cause, or the cause on one more node */
    ORR_NOTICE_REMINDER,
    ORR_NOTICE_ACKNOWLEDGED,
    ORR_NOTICE_SILENCED,
    ORR_NOTICE_RECOVERED,
    ORR_NOTICE_UPDATED, /* an anomaly has joined or returned that may be a fault of its own */
} OrrNoticeKind;

ORR_API const char *orr_notice_name(OrrNoticeKind kind);

typedef struct OrrNotice {
    OrrNoticeKind kind;
    OrrAlert alert;
    OrrAnomaly news;      /* the newest that no notice has told; ORR_SEVERITY_OK: none */
    uint32_t news_rounds; /* for which it was held back, so that notices stay apart */
} OrrNotice;

typedef struct OrrHealthSettings {
    bool at_once;           /* for a single look: an anomaly need not last to be reported */
    uint32_t remind_rounds; /* between notices of an alert that nobody acknowledges; 0: none */
    uint64_t last_alert;    /* ids continue after this one */
} OrrHealthSettings;

typedef struct OrrHealth OrrHealth;

ORR_API OrrHealth *orr_health_new(const OrrHealthSettings *settings);
ORR_API void orr_health_free(OrrHealth *health);

/* Replaces the members. Those that stay keep their past; of equal ids the first counts.
 * ORR_OK, or ORR_FULL above ORR_HEALTH_MEMBERS_MAX. */
ORR_API OrrStatus orr_health_set_members(OrrHealth *health, const OrrHealthMember *members,
                                         size_t count);
/* A member has answered, or has failed to. ORR_OK, or ORR_NOT_FOUND for another id. */
ORR_API OrrStatus orr_health_add_sample(OrrHealth *health, OrrTime now_ns, const OrrId *id,
                                        const OrrHealthSample *sample);
ORR_API OrrStatus orr_health_add_miss(OrrHealth *health, const OrrId *id, const char *why);
/* The last audit has found so many keys whose copies differ. */
ORR_API void orr_health_set_audit(OrrHealth *health, uint64_t different_keys);
/* Ends a round: makes figures, anomalies and notices anew. O(n log n) for n members. */
ORR_API void orr_health_judge(OrrHealth *health, int64_t wall_ms);

/* The results of the last round, each by an index from 0; NULL after the last one. They are
 * lent until the next call that changes the machine. Anomalies are ordered by kind, and stay
 * until they have been absent for ten rounds. */
ORR_API const OrrHealthNode *orr_health_node(const OrrHealth *health, size_t index);
ORR_API const OrrAnomaly *orr_health_anomaly(const OrrHealth *health, size_t index);
ORR_API const OrrAlert *orr_health_alert(const OrrHealth *health, size_t index);
ORR_API const OrrNotice *orr_health_notice(const OrrHealth *health, size_t index);
/* A figure of the whole cluster, or ORR_HEALTH_UNKNOWN. */
ORR_API int64_t orr_health_figure(const OrrHealth *health, OrrFigure figure);

/* The next round has the notice. ORR_OK, ORR_EXISTS if the alert is acknowledged already, or
 * ORR_NOT_FOUND if it is not open. */
ORR_API OrrStatus orr_health_acknowledge(OrrHealth *health, uint64_t alert);
/* Replaces the silences. Each is the name of a kind, the name of a member, or "all". Notices of
 * a silenced alert say so, and the host delivers them to nobody. ORR_OK, or ORR_FULL. */
ORR_API OrrStatus orr_health_set_silences(OrrHealth *health, const char *const *silences,
                                          size_t count);

/* After a restart of the host: an alert that was open goes on without a notice, and recovers if
 * its anomalies do not return. ORR_OK, ORR_EXISTS, ORR_FULL, or ORR_INVALID. */
ORR_API OrrStatus orr_health_restore_alert(OrrHealth *health, const OrrAlert *alert);
/* An anomaly that a restored alert had: if it is found again soon, it returns to that alert
 * without a notice. ORR_OK, ORR_NOT_FOUND if the alert is not open, or ORR_FULL. */
ORR_API OrrStatus orr_health_restore_anomaly(OrrHealth *health, const OrrAnomaly *anomaly);
/* ORR_OK, or ORR_NOT_FOUND. */
ORR_API OrrStatus orr_health_restore_baseline(OrrHealth *health, const OrrId *id,
                                              const OrrHealthBaseline *baseline);

ORR_END_DECLS

#endif
