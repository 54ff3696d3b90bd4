/* redis.h - Valkey and Redis as the nodes of a live run. "Redis" in names stands for both.
 *
 *     redis_limits.c   lines and settings that they cannot carry out, and checks that they hide
 *     redis_node.c     their arguments and files, and the commands that form their cluster
 *     redis_view.c     CLUSTER NODES, CLUSTER INFO and INFO become the view of a node
 *     redis_log.c      lines of their logs become decisions
 *
 * The servers are unchanged, so the relay (live_relay.c) cuts and delays their links. They do
 * not know the shards of the scenario: a node keeps its first shard until it replicates a node
 * of another one.
 *
 * Functions marked "any run" do nothing if the server is orreryd.
 */
#ifndef SIM_LIVE_REDIS_H
#define SIM_LIVE_REDIS_H

#include <orrery/slots.h>
#include <setting.h>

#include "live_state.h"

typedef struct SimRedisNode {
    /* The id that it has now: the roster's, until it loses its disk or is reset. */
    char id[ORR_ID_HEX_SIZE + 1];
    char former_id[ORR_ID_HEX_SIZE + 1]; /* the others have yet to forget it; or empty */
    OrrId shard;
    bool joining; /* it has yet to meet the others, or to find its primary */
    bool wiped;   /* it has lost its disk, and joins as a replica */
    uint32_t meetings;
    GString *orders;                      /* commands that go with the next question */
    uint64_t primary_epoch;               /* its epoch when it was a primary last */
    char history[ORR_ID_HEX_SIZE + 1];    /* its replication id */
    uint64_t map_key;                     /* a hash of all that its slot map was made from */
    bool writes_paused;                   /* for a manual failover */
    uint64_t served[ORR_SLOT_COUNT / 64]; /* the slots for which it accepts writes */
    OrrTime since_ns[ORR_SLOT_COUNT];     /* of each: the first answer that said so */
    OrrTime asked_ns;                     /* the question of the last answer */
    uint64_t logged_failed;               /* a bit for each node: its log had the verdict */
    uint32_t sync_asker;                  /* the replica that asked last, or SIM_NONE */
    char *last_words;                     /* the last warning in its log; or NULL */
} SimRedisNode;

struct SimRedis {
    bool log_is_known;   /* it is a version whose log lines redis_log.c was tried with */
    GPtrArray *settings; /* of ConfigSetting: those that the nodes get as arguments */
    GPtrArray *others;   /* of SimRedisSetting: the same */
    GHashTable *ids;     /* every id that a node has had -> its index + 1 */
    SimRedisNode *nodes;
    uint32_t node_count;
    const SimHost *judged; /* while the judge looks at the new view of this node */
};

static inline SimRedisNode *
sim_redis_node(const SimHost *host)
{
    return &host->world->live->redis->nodes[host->index];
}

/* redis_node.c */
SimRedis *sim_redis_new(const SimScenario *scenario, bool is_valkey, unsigned major);
void sim_redis_free(SimRedis *self);
/* Prepares the files and the state of a node that is about to start. */
void sim_redis_boot(SimHost *host);
/* The command line, without a NULL at its end. */
GPtrArray *sim_redis_arguments(const SimHost *host);
void sim_redis_wipe(SimHost *host, SimDiskFate fate);
/* The node that has or had the id with which `text` begins, or SIM_NONE. */
uint32_t sim_redis_find(const SimRedis *self, const char *text);
/* Notes the id that the node says it has. */
void sim_redis_set_id(SimHost *host, const char *id);
/* Any run: replaces the roster's ids in a request by those that the nodes have now. */
void sim_redis_replace_ids(const SimWorld *world, GByteArray *request);
/* Gives a joining node its next orders, by the lines of its CLUSTER NODES. */
void sim_redis_join(SimHost *host, const GPtrArray *lines);

/* redis_view.c */
/* The node's orders and the commands that read its view; the caller frees them. */
char *sim_redis_question(SimHost *host);
void sim_redis_read_view(SimHost *host, OrrBytes bytes, OrrTime asked_ns);
/* Any run: the node is paused or does not answer, so it serves nothing. */
void sim_redis_on_silence(SimHost *host);
/* Any run: true if the judge must not count the node as a server of this slot of its own. The
 * node hands the slot over, or the judge is looking at a newer view of another node. */
bool sim_redis_does_not_count(const SimHost *host, uint16_t slot);

/* redis_log.c */
void sim_redis_take_line(SimHost *host, const char *line);
/* Tells a decision of the node about `other`, which may be SIM_NONE; `text` may be NULL. */
void sim_redis_decide(SimHost *host, OrrTraceKind kind, uint32_t other, uint64_t epoch,
                      const char *text);
/* Any run: tells why the node has ended by itself. */
void sim_redis_tell_last_words(SimHost *host);

/* redis_limits.c */
/* Refuses the nodes, settings, links, disks and clocks that the server cannot have. */
void sim_redis_check_cluster(SimLive *live, const SimOverrides *overrides);
/* The reason why the server cannot carry out the command, or NULL. */
const char *sim_redis_undoable(const SimLive *live, const SimSentence *command);
/* The reason why a check or trigger cannot be seen, or NULL. */
const char *sim_redis_unseen(const SimRedis *self, const SimSentence *sentence);

#endif
