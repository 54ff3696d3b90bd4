/* health_rules.c - one rule for each kind of anomaly, and the baselines that the rules use. */
#include <orrery/slots.h>

#include "health_private.h"

#define I64 "%" G_GINT64_FORMAT
#define U64 "%" G_GUINT64_FORMAT

#define LEARN_ROUNDS 5u      /* a younger baseline is not used */
#define MEMORY_ROUNDS 600u   /* the time constant of a baseline */
#define FROZEN_ROUNDS 86400u /* after so long an alarm, the new level counts as normal */
#define FLAP_ROUNDS 600u
#define TIMES 3
#define TIMES_ALONE 10 /* so many baselines of latency are abnormal whatever the peers have */
#define FULL_PERCENT 90u
#define STALL_US INT64_C(1000000)
#define STALL_SEEN_US 100000 /* a question may meet only the end of a stall */
#define STALL_LOST_US 800000 /* of work; clients with waiting requests catch up at once */
#define STALL_OPS_MIN 20     /* fewer say nothing about lost work */
#define TRIPS 10u       /* answers, of which half must be slow if they are not so in a row */
#define PAUSE_ROUNDS 2u /* without its condition, after which an anomaly can return */
#define STALLED_MS 60000u
#define HIT_DROP_PPM 200000
/* Smaller figures are never abnormal. */
#define P99_MIN_US 1000
#define ROUND_TRIP_MIN_US 10000
#define MEMORY_MIN_BYTES (INT64_C(64) << 20)
#define CONNECTIONS_MIN 100
#define OPS_MIN 500
#define MOVED_MIN 10
#define LOOKUPS_MIN 200

typedef enum Verdict {
    NORMAL,
    ABNORMAL, /* an anomaly, if it lasts */
    CERTAIN,  /* an anomaly at once */
} Verdict;

/* The middle of a figure among the nodes of one role. */
typedef struct Middle {
    guint count;
    int64_t below; /* the median of the others, for a node that is above it */
    int64_t above;
} Middle;

typedef struct Case {
    const OrrHealth *health;
    const HealthNode *node;
    const OrrHealthSample *sample;
    const int64_t *figure;
    const Middle *peers; /* by figure */
    char *text;
} Case;

static Verdict G_GNUC_PRINTF(3, 4) say(const Case *c, Verdict verdict, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    (void)g_vsnprintf(c->text, ORR_HEALTH_TEXT_SIZE, format, arguments);
    va_end(arguments);
    return verdict;
}

static int64_t
usual(const Case *c, OrrFigure figure)
{
    const OrrHealthBaseline *baseline = &c->node->view.baseline;

    return baseline->rounds[figure] < LEARN_ROUNDS ? ORR_HEALTH_UNKNOWN
                                                   : baseline->milli[figure] / 1000;
}

static bool
exceeds_past(const Case *c, OrrFigure figure, int64_t least, int64_t times)
{
    return c->figure[figure] >= least && usual(c, figure) >= 0 &&
           c->figure[figure] > times * usual(c, figure);
}

/* A node without peers is judged by its past alone. */
static bool
exceeds_peers(const Case *c, OrrFigure figure)
{
    return c->peers[figure].count < 2 || c->figure[figure] > TIMES * c->peers[figure].below;
}

static bool
stands_out(const Case *c, OrrFigure figure, int64_t least)
{
    return exceeds_past(c, figure, least, TIMES) && exceeds_peers(c, figure);
}

static bool
is_nearly_full(uint64_t used, uint64_t limit)
{
    return limit > 0 && used >= limit - limit / 100 * (100 - FULL_PERCENT);
}

static Verdict
node_down(const Case *c)
{
    return c->node->missed ? say(c, ABNORMAL, "is down: %s", c->node->why) : NORMAL;
}

static Verdict
restart(const Case *c)
{
    return c->node->restarted ? say(c, CERTAIN, "has restarted") : NORMAL;
}

static Verdict
slots_unserved(const Case *c)
{
    int64_t missing = ORR_SLOT_COUNT - MAX(c->figure[ORR_FIGURE_SLOTS], 0);

    return missing > 0 && c->health->nodes->len > 0
               ? say(c, ABNORMAL, "has " I64 " slots that no node serves", missing)
               : NORMAL;
}

static Verdict
partition(const Case *c)
{
    if (c->node->view.member.suspected) {
        return say(c, ABNORMAL, "answers, but other nodes do not hear it");
    }
    return c->sample->cluster_down ? say(c, ABNORMAL, "says that the cluster is down") : NORMAL;
}

/* A promotion while all nodes are well is an operator's CLUSTER FAILOVER. */
static Verdict
failover(const Case *c)
{
    bool is_forced = c->node->before.link_down || c->health->round < c->health->calm_round;

    return c->node->promoted && is_forced ? say(c, CERTAIN, "has become primary") : NORMAL;
}

static Verdict
flapping(const Case *c)
{
    uint64_t oldest = c->node->flap_round[HEALTH_FLAPS - 1];

    return oldest != 0 && c->health->round - oldest < FLAP_ROUNDS
               ? say(c, CERTAIN, "has failed, stalled or taken over %u times in a short while",
                     HEALTH_FLAPS)
               : NORMAL;
}

/* Clients notice nothing of this until a primary fails. */
static Verdict
no_leader(const Case *c)
{
    return c->sample->raft.waits_for[0] != '\0'
               ? say(c, ABNORMAL, "has no Raft leader, and waits for %s",
                     c->sample->raft.waits_for)
               : NORMAL;
}

static Verdict
data_loss(const Case *c)
{
    return c->sample->lost_bytes > 0
               ? say(c, CERTAIN, "serves without data that its shard has lost")
               : NORMAL;
}

static Verdict
refusals(const Case *c)
{
    if (c->sample->disk_fails) {
        return say(c, ABNORMAL, "cannot write to its disk");
    }
    return c->node->comparable && c->sample->refusals > c->node->before.refusals
               ? say(c, ABNORMAL, "has refused " U64 " commands since the last look",
                     c->sample->refusals - c->node->before.refusals)
               : NORMAL;
}

/* Nodes are asked at different moments, so the replica is compared with the primary's sample
 * before the last one. */
static Verdict
lag(const Case *c)
{
    const HealthNode *primary = c->node->head;

    if (c->sample->link_down && primary != c->node) { /* A witness has no primary. */
        return say(c, ABNORMAL, "has no link to its primary");
    }
    return c->figure[ORR_FIGURE_LAG_BYTES] > 0 && primary->comparable &&
                   c->node->sample_ns > primary->before_ns &&
                   c->sample->offset < primary->before.offset
               ? say(c, ABNORMAL, "is " I64 " bytes behind its primary",
                     c->figure[ORR_FIGURE_LAG_BYTES])
               : NORMAL;
}

static Verdict
no_replica(const Case *c)
{
    const OrrHealthNode *view = &c->node->view;

    return c->health->has_replicas && view->member.slots > 0 && view->replicas == 0
               ? say(c, ABNORMAL, "has no working replica")
               : NORMAL;
}

static Verdict
hot_slot(const Case *c)
{
    char slot[32] = "";

    if (c->sample->replica || !stands_out(c, ORR_FIGURE_OPS, OPS_MIN)) {
        return NORMAL;
    }
    if (c->sample->has_hot_slot) {
        (void)g_snprintf(slot, sizeof slot, "; slot %u is the busiest", c->sample->hot_slot);
    }
    return say(c, ABNORMAL, "has " I64 " operations a second, usually " I64 "%s",
               c->figure[ORR_FIGURE_OPS], usual(c, ORR_FIGURE_OPS), slot);
}

static bool
is_slow(const Case *c, OrrFigure figure, int64_t least)
{
    return stands_out(c, figure, least) || exceeds_past(c, figure, least, TIMES_ALONE);
}

/* One late answer may be the bad luck of one packet. It counts at once only if the node has
 * also done less work than usual, or if it is very late, or the second one. */
static bool
has_stalled(const Case *c)
{
    const HealthNode *node = c->node;
    int64_t trip_us = c->figure[ORR_FIGURE_ROUND_TRIP_US];
    int64_t ops = c->figure[ORR_FIGURE_OPS];
    int64_t usual_ops = MIN(usual(c, ORR_FIGURE_OPS), node->last_ops);

    if (!is_slow(c, ORR_FIGURE_ROUND_TRIP_US, STALL_SEEN_US)) {
        return false;
    }
    if (ops < 0 || usual_ops < STALL_OPS_MIN) {
        return trip_us >= STALL_US;
    }

    int64_t took_ms = (node->sample_ns - node->before_ns) / ORR_NS_PER_MS;
    int64_t lost_us = took_ms * (MAX(usual_ops - ops, 0) * 1000 / usual_ops);
    bool is_second =
        node->stall_round != 0 && c->health->round - node->stall_round < FLAP_ROUNDS;

    return trip_us >= (is_second ? STALL_US : 2 * STALL_US) ||
           (lost_us >= STALL_LOST_US && ops * 5 < usual_ops * 3);
}

/* A node with a slow disk answers quickly now and then. */
static bool
is_often_slow(const HealthNode *node)
{
    return (node->slow_trips & 1) != 0 &&
           (unsigned)__builtin_popcount(node->slow_trips) >= TRIPS / 2;
}

static Verdict
latency(const Case *c)
{
    int64_t trip_us = c->figure[ORR_FIGURE_ROUND_TRIP_US];

    if (is_slow(c, ORR_FIGURE_ROUND_TRIP_US, ROUND_TRIP_MIN_US)) {
        return say(c, has_stalled(c) || is_often_slow(c->node) ? CERTAIN : ABNORMAL,
                   "answers after " I64 " us, usually " I64, trip_us,
                   usual(c, ORR_FIGURE_ROUND_TRIP_US));
    }
    return is_slow(c, ORR_FIGURE_P99_US, P99_MIN_US)
               ? say(c, ABNORMAL, "has a p99 of " I64 " us, usually " I64,
                     c->figure[ORR_FIGURE_P99_US], usual(c, ORR_FIGURE_P99_US))
               : NORMAL;
}

/* A cache that evicts is meant to be full. */
static Verdict
memory(const Case *c)
{
    const OrrHealthSample *sample = c->sample;

    if (!sample->evicts && is_nearly_full(sample->memory_bytes, sample->memory_max_bytes)) {
        return say(c, ABNORMAL, "uses " U64 " of " U64 " kB, and evicts nothing",
                   sample->memory_bytes >> 10, sample->memory_max_bytes >> 10);
    }
    return stands_out(c, ORR_FIGURE_MEMORY_BYTES, MEMORY_MIN_BYTES)
               ? say(c, ABNORMAL, "uses " U64 " MB, usually " I64, sample->memory_bytes >> 20,
                     usual(c, ORR_FIGURE_MEMORY_BYTES) >> 20)
               : NORMAL;
}

static Verdict
connections(const Case *c)
{
    const OrrHealthSample *sample = c->sample;

    if (c->node->comparable &&
        sample->rejected_connections > c->node->before.rejected_connections) {
        return say(c, CERTAIN, "rejects connections");
    }
    if (is_nearly_full(sample->connections, sample->connections_max)) {
        return say(c, ABNORMAL, "has " U64 " of " U64 " connections", sample->connections,
                   sample->connections_max);
    }
    return stands_out(c, ORR_FIGURE_CONNECTIONS, CONNECTIONS_MIN)
               ? say(c, ABNORMAL, "has " U64 " connections, usually " I64, sample->connections,
                     usual(c, ORR_FIGURE_CONNECTIONS))
               : NORMAL;
}

/* A fall of twice the size counts also if the peers share it, as after FLUSHALL. */
static Verdict
hit_rate(const Case *c)
{
    int64_t now = c->figure[ORR_FIGURE_HIT_PPM];
    int64_t fall = usual(c, ORR_FIGURE_HIT_PPM) - now;
    const Middle *peers = &c->peers[ORR_FIGURE_HIT_PPM];

    if (now < 0 || c->node->hits + c->node->misses < LOOKUPS_MIN || fall < HIT_DROP_PPM ||
        (peers->count >= 2 && peers->above - now < HIT_DROP_PPM && fall / 2 < HIT_DROP_PPM)) {
        return NORMAL;
    }
    return say(c, ABNORMAL, "has a hit rate of " I64 " %%, usually " I64, now / 10000,
               usual(c, ORR_FIGURE_HIT_PPM) / 10000);
}

static Verdict
stuck_move(const Case *c)
{
    if (c->sample->stalled_ms >= STALLED_MS) {
        return say(c, CERTAIN, "has a plan that has stalled for " U64 " s",
                   c->sample->stalled_ms / 1000);
    }
    return c->sample->open_slots > 0 && c->node->before.open_slots > 0 &&
                   c->sample->open_slot == c->node->before.open_slot
               ? say(c, ABNORMAL, "keeps slot %u open", c->sample->open_slot)
               : NORMAL;
}

static Verdict
many_moved(const Case *c)
{
    int64_t moved = c->figure[ORR_FIGURE_MOVED];

    return moved >= MOVED_MIN && moved * 10 > c->figure[ORR_FIGURE_OPS] &&
                   (c->health->settings.at_once ||
                    exceeds_past(c, ORR_FIGURE_MOVED, MOVED_MIN, TIMES))
               ? say(c, ABNORMAL, "redirects " I64 " commands a second", moved)
               : NORMAL;
}

static Verdict
audit(const Case *c)
{
    return c->health->different_keys > 0
               ? say(c, CERTAIN, "has " U64 " keys whose copies differ",
                     c->health->different_keys)
               : NORMAL;
}

typedef enum Scope { OF_CLUSTER, OF_ANY_NODE, OF_LIVE_NODE } Scope;

typedef struct Rule {
    const char *name;
    Verdict (*judge)(const Case *c);
    Scope scope;
    uint32_t rounds; /* for which it must hold */
    const char *advice;
} Rule;

static const Rule RULES[ORR_ANOMALY_KINDS] = {
    {"node-down", node_down, OF_ANY_NODE, 2,
     "Start the node or mend its network; if it is gone for good, CLUSTER FORGET it"},
    {"restart", restart, OF_LIVE_NODE, 1, "Look for the reason in the node's log"},
    {"slots-unserved", slots_unserved, OF_CLUSTER, 2,
     "Bring the owners and most voters back, or read in the replicas' logs why none takes "
     "over. "
     "Without replicas, assign the slots"},
    {"partition", partition, OF_LIVE_NODE, 2,
     "Check the network between the nodes, and that most primaries run"},
    {"failover", failover, OF_LIVE_NODE, 1,
     "Look for the reason in the log of the old primary"},
    {"flapping", flapping, OF_ANY_NODE, 1,
     "Check the node's host and network, or raise the node timeout"},
    {"no-leader", no_leader, OF_LIVE_NODE, 10,
     "Check that most voters run and can write; a new log needs all nodes and all slots"},
    {"data-loss", data_loss, OF_LIVE_NODE, 1,
     "Load the data again, then send the node CLUSTER LEDGER ACKNOWLEDGE"},
    {"refusals", refusals, OF_LIVE_NODE, 2,
     "INFO errorstats names the errors; check memory, disk and replicas"},
    {"lag", lag, OF_LIVE_NODE, 5,
     "Check the replica's network and disk, and the size of the replication backlog"},
    {"no-replica", no_replica, OF_LIVE_NODE, 10,
     "Bring a replica back, or add one with CLUSTER REPLICATE"},
    {"hot-slot", hot_slot, OF_LIVE_NODE, 10,
     "Spread the busy keys, or move other slots away with orrery rebalance"},
    {"latency", latency, OF_LIVE_NODE, 5,
     "Look at SLOWLOG GET, and at the processor and the network of the node"},
    {"memory", memory, OF_LIVE_NODE, 5,
     "Raise maxmemory, set an eviction policy, or move slots away with orrery rebalance"},
    {"connections", connections, OF_LIVE_NODE, 5,
     "Find the source with CLIENT LIST, or raise maxclients"},
    {"hit-rate", hit_rate, OF_LIVE_NODE, 10,
     "Check whether keys were evicted, flushed or lost, and watch the load of the database"},
    {"stuck-move", stuck_move, OF_LIVE_NODE, 60,
     "Run orrery rebalance, which finishes open slots or says why its plan waits"},
    {"many-moved", many_moved, OF_LIVE_NODE, 10,
     "Find the clients that do not refresh their map of slots"},
    {"audit", audit, OF_CLUSTER, 1,
     "List the keys with orrery audit, and mend them with --repair"},
};

const char *
orr_anomaly_name(OrrAnomalyKind kind)
{
    return (unsigned)kind < ORR_ANOMALY_KINDS ? RULES[kind].name : "unknown";
}

const char *
orr_anomaly_advice(OrrAnomalyKind kind)
{
    return (unsigned)kind < ORR_ANOMALY_KINDS ? RULES[kind].advice : "";
}

OrrSeverity
orr_anomaly_severity(OrrAnomalyKind kind)
{
    return kind == ORR_ANOMALY_SLOTS_UNSERVED || kind == ORR_ANOMALY_DATA_LOSS ||
                   kind == ORR_ANOMALY_REFUSALS
               ? ORR_SEVERITY_CRITICAL
               : ORR_SEVERITY_WARNING;
}

/* The figures that have a baseline, and the rule that freezes each. */
static const struct {
    OrrFigure figure;
    OrrAnomalyKind kind;
} LEARNED[] = {
    {ORR_FIGURE_OPS, ORR_ANOMALY_HOT_SLOT},
    {ORR_FIGURE_P99_US, ORR_ANOMALY_LATENCY},
    {ORR_FIGURE_ROUND_TRIP_US, ORR_ANOMALY_LATENCY},
    {ORR_FIGURE_MEMORY_BYTES, ORR_ANOMALY_MEMORY},
    {ORR_FIGURE_CONNECTIONS, ORR_ANOMALY_CONNECTIONS},
    {ORR_FIGURE_HIT_PPM, ORR_ANOMALY_HIT_RATE},
    {ORR_FIGURE_MOVED, ORR_ANOMALY_MANY_MOVED},
};

static void
learn(const OrrHealth *self, HealthNode *node)
{
    OrrHealthBaseline *baseline = &node->view.baseline;

    for (size_t i = 0; i < G_N_ELEMENTS(LEARNED) && node->fresh; i++) {
        OrrFigure figure = LEARNED[i].figure;
        const HealthFinding *finding = &node->finding[LEARNED[i].kind];
        bool frozen = finding->raised ? self->round - finding->raised_round < FROZEN_ROUNDS
                                      : finding->streak > 0;

        if (!frozen && node->view.figure[figure] >= 0) {
            baseline->rounds[figure] = MIN(baseline->rounds[figure], MEMORY_ROUNDS - 1) + 1;
            baseline->milli[figure] +=
                (node->view.figure[figure] * 1000 - baseline->milli[figure]) /
                baseline->rounds[figure];
        }
    }
}

static void
remember(const OrrHealth *self, HealthNode *node)
{
    const int64_t *figure = node->view.figure;

    if (node->fresh) {
        node->last_ops = figure[ORR_FIGURE_OPS];
        node->stall_round =
            figure[ORR_FIGURE_ROUND_TRIP_US] >= STALL_US ? self->round : node->stall_round;
    }
}

static gint
compare_numbers(gconstpointer a, gconstpointer b)
{
    return (*(const int64_t *)a > *(const int64_t *)b) -
           (*(const int64_t *)a < *(const int64_t *)b);
}

static Middle
find_middle(OrrHealth *self, OrrFigure figure, bool replicas)
{
    GArray *values = g_array_set_size(self->scratch, 0);

    for (guint i = 0; i < self->nodes->len; i++) {
        const OrrHealthNode *view = orr_health_node(self, i);

        if (view->figure[figure] >= 0 && view->sample.replica == replicas &&
            (replicas || view->member.slots > 0)) {
            g_array_append_val(values, view->figure[figure]);
        }
    }
    if (values->len < 2) {
        return (Middle){.count = values->len};
    }
    g_array_sort(values, compare_numbers);
    return (Middle){values->len, g_array_index(values, int64_t, (values->len - 1) / 2),
                    g_array_index(values, int64_t, values->len / 2)};
}

/* A restart or a stall counts only if its outage was too short to count. */
static bool
is_flap(const Case *c, OrrAnomalyKind kind)
{
    const HealthNode *node = c->node;
    const HealthFinding *down = &node->finding[ORR_ANOMALY_NODE_DOWN];

    return (kind == ORR_ANOMALY_NODE_DOWN && down->streak == RULES[kind].rounds) ||
           (kind == ORR_ANOMALY_RESTART && node->restarted && !down->raised) ||
           (kind == ORR_ANOMALY_LATENCY && node->finding[kind].streak == 1 && !down->raised &&
            has_stalled(c)) ||
           (kind == ORR_ANOMALY_FAILOVER && node->promoted);
}

static void
note_flap(const OrrHealth *self, HealthNode *node)
{
    memmove(node->flap_round + 1, node->flap_round, (HEALTH_FLAPS - 1) * sizeof(uint64_t));
    node->flap_round[0] = self->round;
}

static void
apply_rule(OrrHealth *self, HealthNode *node, OrrAnomalyKind kind, const Middle *peers)
{
    const Rule *rule = &RULES[kind];
    HealthFinding *finding = &node->finding[kind];
    Case c = {self, node, &node->view.sample, node->view.figure, peers, finding->text};
    Verdict verdict = NORMAL;

    if (rule->scope == OF_LIVE_NODE && health_is_up(node) && !node->fresh) {
        return; /* An answer is under way, and one sample must not count twice. */
    }
    if (kind == ORR_ANOMALY_LATENCY) {
        bool slow = exceeds_past(&c, ORR_FIGURE_ROUND_TRIP_US, ROUND_TRIP_MIN_US, TIMES_ALONE);

        node->slow_trips = (node->slow_trips << 1 | slow) & ((1u << TRIPS) - 1);
    }
    if (rule->scope != OF_LIVE_NODE || health_is_up(node)) {
        verdict = rule->judge(&c);
    }
    finding->streak = verdict == NORMAL ? 0 : finding->streak + (finding->streak < UINT32_MAX);
    finding->calm = verdict == NORMAL ? MIN(finding->calm + 1, HEALTH_CALM_ROUNDS) : 0;
    if (is_flap(&c, kind)) {
        note_flap(self, node);
    }
    if (verdict == NORMAL) {
        finding->raised &= finding->calm < HEALTH_CALM_ROUNDS && !self->settings.at_once;
        finding->alert = finding->raised ? finding->alert : 0;
        finding->has_paused =
            finding->raised && (finding->has_paused || finding->calm >= PAUSE_ROUNDS);
    } else if (verdict == CERTAIN || finding->streak >= rule->rounds ||
               self->settings.at_once) {
        finding->raised_round = finding->raised ? finding->raised_round : self->round;
        finding->raised = true;
        finding->has_returned = finding->has_paused;
        finding->has_paused = false;
    }
}

void
orr_health_apply_rules(OrrHealth *self)
{
    Middle middles[2][ORR_FIGURES] = {0};

    for (guint i = 0; i < self->nodes->len; i++) {
        const HealthNode *node = self->nodes->pdata[i];

        if (!node->fresh || node->restarted || node->view.member.suspected ||
            node->view.sample.cluster_down) {
            self->calm_round = self->round + HEALTH_CALM_ROUNDS;
        }
    }
    for (size_t i = 0; i < G_N_ELEMENTS(LEARNED); i++) {
        middles[0][LEARNED[i].figure] = find_middle(self, LEARNED[i].figure, false);
        middles[1][LEARNED[i].figure] = find_middle(self, LEARNED[i].figure, true);
    }
    for (guint i = 0; i <= self->nodes->len; i++) {
        HealthNode *node = health_subject(self, i);

        for (OrrAnomalyKind kind = 0; kind < ORR_ANOMALY_KINDS; kind++) {
            if ((RULES[kind].scope == OF_CLUSTER) == (node == &self->whole)) {
                apply_rule(self, node, kind, middles[node->view.sample.replica]);
            }
        }
        learn(self, node);
        remember(self, node);
        node->view.is_hot = node->finding[ORR_ANOMALY_HOT_SLOT].streak > 0;
        node->fresh = false;
        node->restarted = false;
        node->promoted = false;
    }
}
