/* health_private.h - the state that the three parts of the machine share.
 *
 *     health.c: members and figures --> health_rules.c: anomalies --> health_alerts.c: alerts
 */
#ifndef ORRERY_HEALTH_PRIVATE_H
#define ORRERY_HEALTH_PRIVATE_H

#include <glib.h>
#include <orrery/health.h>

#define HEALTH_PPM INT64_C(1000000)
#define HEALTH_CALM_ROUNDS 10u /* an anomaly ends when it has been absent for so long */
#define HEALTH_FLAPS 4u

/* The state of one rule on one node. */
typedef struct HealthFinding {
    uint32_t streak; /* rounds in a row in which the rule has held */
    uint32_t calm;   /* rounds in a row in which it has not */
    bool raised;
    bool has_paused;   /* it is raised, and its condition was absent for a while */
    bool has_returned; /* after that; its alert has yet to count it */
    uint64_t raised_round;
    uint64_t alert; /* 0: it has yet to join one */
    char text[ORR_HEALTH_TEXT_SIZE];
} HealthFinding;

typedef struct HealthNode HealthNode;

struct HealthNode {
    OrrHealthNode view;
    HealthNode *head;    /* the primary of its shard, or itself */
    HealthNode *sibling; /* the next member of the shard, beginning at `head` */
    OrrHealthSample before;
    OrrTime sample_ns;
    OrrTime before_ns;
    bool sampled;
    bool comparable; /* `before` is of the same process, and no counter was reset */
    bool fresh;      /* the sample has come in this round */
    bool missed;
    char why[ORR_HEALTH_TEXT_SIZE / 2];
    bool restarted; /* in this round, as is `promoted` */
    bool promoted;
    int64_t hits; /* sums that lose an eighth in each round */
    int64_t misses;
    int64_t last_ops;     /* the figure of the sample before this one */
    uint32_t slow_trips;  /* a bit for each of its last answers, the newest lowest */
    uint64_t stall_round; /* of its last answer that took a second; 0: none */
    uint64_t
        flap_round[HEALTH_FLAPS]; /* of its last outages, stalls and promotions, newest first */
    HealthFinding finding[ORR_ANOMALY_KINDS];
};

typedef struct HealthAlert {
    OrrAlert view;
    uint64_t began_round;
    uint64_t told_round;
    OrrAnomaly news; /* for the next notice; ORR_SEVERITY_OK: none */
    uint64_t news_round;
    uint32_t updates; /* notices of that kind so far */
    bool restored;
    bool is_new; /* these three ask for a notice */
    bool is_worse;
    bool is_acknowledged;
} HealthAlert;

struct OrrHealth {
    OrrHealthSettings settings;
    uint64_t round;
    uint64_t calm_round; /* from this one on, no node has been in trouble for a while */
    GPtrArray *nodes;    /* of HealthNode, in the order of the members */
    GHashTable *by_id;   /* never iterated */
    HealthNode whole;    /* has the figures and findings of the cluster */
    bool has_replicas;
    uint64_t different_keys;
    GArray *scratch;     /* of int64_t */
    GArray *anomalies;   /* of OrrAnomaly */
    GArray *restored;    /* of OrrAnomaly, that have yet to be found again */
    GArray *alerts;      /* of HealthAlert, the oldest first */
    GArray *notices;     /* of OrrNotice */
    GPtrArray *silences; /* of texts */
};

static inline bool
health_is_up(const HealthNode *node)
{
    return node->sampled && !node->missed;
}

/* The nodes, and after them the cluster. */
static inline HealthNode *
health_subject(OrrHealth *self, guint index)
{
    return index < self->nodes->len ? self->nodes->pdata[index] : &self->whole;
}

/* health_rules.c */
void orr_health_apply_rules(OrrHealth *self);
OrrSeverity orr_anomaly_severity(OrrAnomalyKind kind);

/* health_alerts.c */
void orr_health_update_alerts(OrrHealth *self, int64_t wall_ms);

#endif
