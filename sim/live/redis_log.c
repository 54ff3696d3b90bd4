/* The logs of Valkey and Redis: lines that tell a decision which no view shows. */
#include <string.h>

#include "redis.h"

typedef enum Meaning {
    MEANS_DECISION,
    MEANS_NEWS, /* the view has changed */
    MEANS_SYNC_ASKED,
    MEANS_WRITES_PAUSED,
    MEANS_WRITES_RESUMED,
} Meaning;

/* A message that contains `text`. The node that it is about follows `other`. */
typedef struct Phrase {
    const char *text;
    Meaning meaning;
    OrrTraceKind kind;
    const char *other;
} Phrase;

static const Phrase PHRASES[] = {
    {"as failing (quorum reached)", MEANS_DECISION, ORR_TRACE_FAILED, "Marking node "},
    {"FAIL message received from", MEANS_DECISION, ORR_TRACE_FAILED, " about "},
    {"Starting a failover election", MEANS_DECISION, ORR_TRACE_STOOD, NULL},
    {"Failover auth granted to", MEANS_DECISION, ORR_TRACE_VOTED, "granted to "},
    {"Failover auth denied to", MEANS_DECISION, ORR_TRACE_VOTE_DENIED, "denied to "},
    {"Failover attempt expired", MEANS_DECISION, ORR_TRACE_ATTEMPT_EXPIRED, NULL},
    {"Currently unable to failover: Disconnected", MEANS_DECISION, ORR_TRACE_NOT_STANDING,
     NULL},
    {"Taking over the ", MEANS_DECISION, ORR_TRACE_ADMIN, NULL},
    {"asks for synchronization", MEANS_SYNC_ASKED, ORR_TRACE_KINDS, "Replica "},
    {"(rdb-channel)", MEANS_NEWS, ORR_TRACE_KINDS, NULL}, /* the second link of one full copy */
    {"Full resync requested by", MEANS_DECISION, ORR_TRACE_SYNC_FULL_BEGUN, NULL},
    {"Partial resynchronization not accepted", MEANS_DECISION, ORR_TRACE_SYNC_FULL_BEGUN, NULL},
    {"Unable to partial resync with", MEANS_DECISION, ORR_TRACE_SYNC_FULL_BEGUN, NULL},
    {"Synchronization with replica", MEANS_DECISION, ORR_TRACE_SYNC_FULL_DONE, "replica "},
    {"Partial resynchronization request from", MEANS_DECISION, ORR_TRACE_SYNC_PARTIAL, "from "},
    {"Manual failover requested by", MEANS_WRITES_PAUSED, ORR_TRACE_KINDS, NULL},
    {"Manual failover timed out", MEANS_WRITES_RESUMED, ORR_TRACE_KINDS, NULL},
    {"Ready to accept", MEANS_NEWS, ORR_TRACE_KINDS, NULL},
    {"Cluster state changed", MEANS_NEWS, ORR_TRACE_KINDS, NULL},
    {"Failover election won", MEANS_NEWS, ORR_TRACE_KINDS, NULL},
    {"Reconfiguring myself", MEANS_NEWS, ORR_TRACE_KINDS, NULL},
    {"Clear FAIL state", MEANS_NEWS, ORR_TRACE_KINDS, NULL},
    {"possibly failing", MEANS_NEWS, ORR_TRACE_KINDS, NULL},
};

void
sim_redis_decide(SimHost *host, OrrTraceKind kind, uint32_t other, uint64_t epoch,
                 const char *text)
{
    SimWorld *world = host->world;
    OrrTrace trace = orr_trace(kind);

    if (!world->begun) {
        return; /* the commands that form the cluster are no part of the scenario */
    }
    trace.node = host->config.id;
    trace.epoch = epoch;
    if (other != SIM_NONE) {
        trace.other = world->hosts[other].config.id;
    }
    if (other == SIM_NONE || kind == ORR_TRACE_DEMOTED) {
        trace.shard = sim_redis_node(host)->shard;
    }
    if (text != NULL) {
        orr_trace_set_text(&trace, orr_bytes_of_string(text));
    }
    sim_host_trace(host, &trace);
}

static const char *
text_after(const char *message, const char *mark)
{
    const char *found = mark != NULL ? strstr(message, mark) : NULL;

    return found != NULL ? found + strlen(mark) : "";
}

static uint64_t
number_after(const char *message, const char *mark)
{
    return g_ascii_strtoull(text_after(message, mark), NULL, 10);
}

/* The node whose id or address begins `text`, or SIM_NONE. */
static uint32_t
node_at(SimWorld *world, const char *text)
{
    OrrAddress address = {.port = (uint16_t)number_after(text, ":")};
    const SimHost *host = sim_live_host_at(world, &address);

    if (!g_str_has_prefix(text, "127.")) {
        return sim_redis_find(world->live->redis, text);
    }
    return host != NULL ? host->index : SIM_NONE;
}

static void
take_decision(SimHost *host, OrrTraceKind kind, uint32_t other, const char *message)
{
    SimRedisNode *node = sim_redis_node(host);
    uint64_t epoch = number_after(message, "for epoch ");
    const char *text = NULL;

    switch ((int)kind) {
    case ORR_TRACE_FAILED:
        node->logged_failed |= other != SIM_NONE ? UINT64_C(1) << other : 0;
        sim_live_ask(host);
        break;
    case ORR_TRACE_VOTE_DENIED:
    case ORR_TRACE_NOT_STANDING:
        text = text_after(message, ": ");
        epoch = epoch != 0 ? epoch : host->view.current_epoch;
        break;
    case ORR_TRACE_ATTEMPT_EXPIRED:
        epoch = host->view.current_epoch;
        break;
    case ORR_TRACE_ADMIN:
        text = "CLUSTER FAILOVER TAKEOVER";
        sim_live_ask(host);
        break;
    case ORR_TRACE_SYNC_FULL_BEGUN:
        other = node->sync_asker;
        break;
    default:
        break;
    }
    sim_redis_decide(host, kind, other, epoch, text);
}

static void
take_phrase(SimHost *host, const Phrase *phrase, const char *message)
{
    SimRedisNode *node = sim_redis_node(host);
    uint32_t other = node_at(host->world, text_after(message, phrase->other));

    switch (phrase->meaning) {
    case MEANS_DECISION:
        take_decision(host, phrase->kind, other, message);
        break;
    case MEANS_SYNC_ASKED:
        node->sync_asker = other;
        break;
    case MEANS_WRITES_PAUSED:
    case MEANS_WRITES_RESUMED:
        node->writes_paused = phrase->meaning == MEANS_WRITES_PAUSED;
        sim_live_ask(host);
        break;
    case MEANS_NEWS:
        sim_live_ask(host);
        break;
    }
}

/* A line is "PID:ROLE DATE TIME LEVEL MESSAGE", and `#` is the level of a warning. A report of
 * a crash has many more lines, of which the first warning names the cause. */
void
sim_redis_take_line(SimHost *host, const char *line)
{
    SimRedisNode *node = sim_redis_node(host);
    const char *warning = g_ascii_isdigit(line[0]) ? text_after(line, " # ") : line;
    bool crashed = node->last_words != NULL && (strstr(node->last_words, "==> ") != NULL ||
                                                strstr(node->last_words, "crashed by") != NULL);

    if (warning[0] != '\0' && !crashed) {
        g_free(node->last_words);
        node->last_words = g_strdup(warning);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(PHRASES); i++) {
        if (strstr(line, PHRASES[i].text) != NULL) {
            take_phrase(host, &PHRASES[i], line);
            return;
        }
    }
}

void
sim_redis_tell_last_words(SimHost *host)
{
    SimWorld *world = host->world;

    if (world->live->redis != NULL && sim_redis_node(host)->last_words != NULL) {
        sim_story_addf(world->story, SIM_LINE_FAILED, world->now_ns, "%s says: %s",
                       host->spec->name, sim_redis_node(host)->last_words);
    }
}
