/* top.h - a live cluster in the terminal: `orrery top`.
 *
 *     sample ---- INFO, CLUSTER INFO, CLUSTER NODES to every node ----> model ----> table
 *        ^                                                               |
 *        `---------- every interval; nodes found by CLUSTER NODES -------'
 *
 * All it knows comes by RESP from the nodes themselves, so it works on any Redis Cluster. What
 * changed between two samples (roles, failures, owners, epochs) is told below the table.
 *
 *   top_link.c   asks all nodes at once, and waits no longer than a deadline
 *   top_model.c  answers become nodes; changes become news
 *   top_raft.c   leader, term, voters and lag of a cluster with a Raft log
 *   top_draw.c   the table, plain or with colours
 *   top_json.c   the same for programs
 *   top.c        the command: options, terminal, loop
 *
 * Memory: belongs to the Top. Threads: one.
 */
#ifndef SIM_TOP_H
#define SIM_TOP_H

#include <glib.h>
#include <orrery/raft.h>
#include <stdio.h>

#include "remote/link.h"

#define TOP_NODES_MAX 1024u
#define TOP_NEWS_MAX 100u

typedef enum TopAnswer {
    TOP_ANSWER_INFO,
    TOP_ANSWER_CLUSTER_INFO,
    TOP_ANSWER_CLUSTER_NODES,
    TOP_ANSWERS,
} TopAnswer;

/* The fields `cluster_raft_...` of CLUSTER INFO. */
typedef struct TopRaft {
    char role[16]; /* empty: the node has another coordination */
    char voters[ORR_RAFT_MEMBERS_MAX * (ORR_ID_HEX_SIZE + 1)];
    char waits_for[96];
    uint64_t term;
    uint64_t applied;
    uint64_t lag;
} TopRaft;

/* What a node said of itself; zeros where it said nothing. */
typedef struct TopFacts {
    uint64_t commands; /* processed so far */
    uint64_t memory;
    uint64_t memory_max;
    uint64_t clients;
    uint64_t offset; /* of its data */
    uint64_t keys;
    uint64_t uptime_s;
    bool replica;
    bool link_up; /* of a replica to its primary */
    bool loading;
    bool cluster_ok;
    uint64_t epoch;
    TopRaft raft;
} TopFacts;

typedef struct TopNode {
    char id[ORR_ID_HEX_SIZE + 1];
    char host[72]; /* as CLUSTER NODES writes it; without brackets */
    uint16_t port;
    char primary[ORR_ID_HEX_SIZE + 1]; /* empty: it is one */
    char state[12];                    /* ok, fail?, fail, handshake, noaddr */
    uint64_t shard_epoch;
    uint32_t slots;
    bool listed; /* in the last map */
    /* the last sample */
    bool answered;
    char error[64]; /* why not */
    TopFacts facts;
    TopFacts before;
    gint64 at_us; /* of facts, monotonic */
    gint64 before_us;
    char *text[TOP_ANSWERS]; /* as it came; owned */
    uint32_t views_size;     /* nodes and owners that it sees: */
    uint64_t view;           /* a hash of who owns what, to compare */
    SimLink *link;           /* or NULL */
    unsigned got;            /* answers of this sample */
} TopNode;

typedef struct Top {
    GPtrArray *nodes; /* of TopNode, in order of shard, primaries first */
    GPtrArray *news;  /* of text, the oldest first */
    const SimAccess *access;
    bool cluster_ok;
    uint32_t slots_served;
    uint64_t epoch;
    uint32_t answered;
    uint32_t views; /* different maps among those who answered */
    unsigned samples;
    uint64_t told_term; /* the last term whose leader is in the news */
} Top;

/* The log as the nodes of the last sample see it. The pointers are lent until the next one. */
typedef struct TopLog {
    bool is_wanted;        /* a node has `coordination: raft` */
    const TopNode *leader; /* or NULL */
    const char *voters;    /* their ids; or NULL */
    const char *waits_for; /* the reason of a node without a leader; or NULL */
    uint64_t term;
    uint64_t applied; /* at the foremost node */
} TopLog;

/* `access` must live as long. */
Top *top_new(const char *host, uint16_t port, const SimAccess *access);
void top_free(Top *top);

/* top_link.c: one sample of all nodes; returns when all have answered, at the latest after
 * `wait_ms`. False: stop() said so. */
bool top_sample(Top *top, int wait_ms, bool (*stop)(void));

/* top_model.c */
TopNode *top_add_node(Top *top, const char *host, uint16_t port);
void top_node_free(gpointer data);
/* What was answered becomes facts, the map and news. */
void top_understand(Top *top);
/* Commands a second between the last two samples. */
double top_rate(const TopNode *node);
/* Bytes that a replica is behind its primary; -1: not known. */
gint64 top_lag(const Top *top, const TopNode *node);
/* Returns `primary`, `replica` or `witness`. */
const char *top_role(const TopNode *node);
TopNode *top_find(const Top *top, const char *id);

/* top_raft.c */
TopLog top_log(const Top *top);
bool top_log_votes(const TopLog *log, const TopNode *node);
/* The entries that a node has yet to apply. */
uint64_t top_log_lag(const TopLog *log, const TopNode *node);

/* top_draw.c: `rows` and `columns` of the terminal, 0: no end. */
void top_draw(const Top *top, FILE *out, bool color, unsigned rows, unsigned columns);
/* top_json.c: one line. */
void top_print_json(const Top *top, FILE *out);

#endif
