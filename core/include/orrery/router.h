/* router.h - the client side of a cluster: selects the node for each command, and handles
 * redirections and failures.
 *
 *     application -- submit --> router -- SEND --> connections --> nodes
 *                 <-- DONE ---         <- received ---
 *
 * A state machine without I/O, for the clients in the simulator and for programs with their
 * own sockets. It reads the slot map with CLUSTER SLOTS, keeps one connection to each node
 * that it needs, and uses pipelining. It handles answers as follows:
 *
 *     MOVED slot addr          sends the command to that node at once, corrects the slot in
 *                              its map, and plans to read the whole map
 *     ASK slot addr            sends the command to that node once, after ASKING; the map
 *                              stays unchanged
 *     TRYAGAIN                 sends the command to the same node again, after a pause
 *     CLUSTERDOWN, LOADING,    reads the map and sends the command again, after a pause
 *     MASTERDOWN, READONLY
 *     connection lost          the same, unless the command must not be executed twice
 *     anything else            is the reply to the command
 *
 * After three redirections in a row, the next one also waits for a pause, because nodes that
 * disagree could redirect a client endlessly.
 *
 * Pauses double from `backoff_first_ns` to `backoff_max_ns`. The actual pause is random,
 * between half of that value and all of it, so that clients do not return at the same moment.
 * A pipeline (one call of orr_router_submit()) is split into groups by slot. The commands of a
 * group are sent together and in order. If one must be sent again, the commands after it that
 * were not executed are sent again with it.
 *
 * Bulkhead: a single node may hold at most `node_share_percent` of all requests in the router.
 * Further requests to it wait up to `queue_ns` and then fail. So one slow node does not block
 * all callers.
 *
 * Slow nodes: the bulkhead does not help a caller that sends one request at a time. If
 * `patience_ns` is set, an answer is late if it takes longer than `patience_ns` and longer
 * than ten times the usual time. After three late answers in a row a node counts as slow,
 * until it answers in time. A request to a slow node fails when its answer is late; a request
 * to another node fails after four times that time. After a failure, a slow node gets no
 * requests for fifty times as long as the request took, so a caller loses at most a fiftieth
 * of its time. This is made for caches, where the caller can get the data elsewhere. Requests
 * fail in the order of their submission, so one that was submitted before the first answer can
 * hold up later ones for `request_ns`.
 *
 * The caller passes the time with each call, and `seed` determines all random decisions.
 * Memory: a router allocates nothing once its buffers have grown. Threads: one at a time.
 */
#ifndef ORRERY_ROUTER_H
#define ORRERY_ROUTER_H

#include <orrery/settings.h>
#include <orrery/types.h>

ORR_BEGIN_DECLS

typedef struct OrrRouter OrrRouter;

#define ORR_ROUTER_SEEDS_MAX 32u
#define ORR_ROUTER_NODES_MAX 4096u

typedef struct OrrRouterConfig {
    const OrrAddress *seeds; /* copied; 1 to ORR_ROUTER_SEEDS_MAX; only ip and port are used */
    size_t seed_count;
    uint64_t seed;              /* seeds all random decisions */
    OrrHashSlotBy hash_slot_by; /* as in the cluster; determines the slot of hash commands */
    uint32_t requests_max; /* requests in the router: sent, waiting, or between two attempts */
    uint32_t attempts_max; /* attempts for one request, with redirections */
    OrrTime attempt_ns;    /* a connection is closed if an answer takes longer than this */
    OrrTime request_ns;    /* maximum time from submit to DONE */
    OrrTime backoff_first_ns; /* pause before the second attempt */
    OrrTime backoff_max_ns;   /* maximum pause */
    OrrTime reconnect_ns;     /* pause between attempts to connect to a node */
    /* interval for reading the map; 0: only after redirections and failures */
    OrrTime refresh_ns;
    OrrTime refresh_min_ns; /* minimum time between two such reads */
    /* maximum part of requests_max for one node; 100: no bulkhead */
    uint32_t node_share_percent;
    OrrTime queue_ns;      /* how long further requests wait; 0: they fail at once */
    OrrTime patience_ns;   /* see "Slow nodes" above; 0: nodes never count as slow */
    uint32_t pipeline_max; /* requests sent to one node and not answered; further ones wait */
    /* Commands with `by_replica` go to a replica, over a READONLY connection. */
    bool read_replicas;
    /* Send a request again if the connection was lost before its answer. A write may then be
     * executed twice. */
    bool retry_unanswered;
} OrrRouterConfig;

/* The defaults: 1000 requests, 16 attempts, 1 s for an attempt, 5 s for a request, pauses from
 * 10 ms to 1 s, 100 ms between attempts to connect, the map every 30 s (or a random time down
 * to half of that) and at most every 100 ms, a share of 50 %, 50 ms in the queue, 256 requests
 * for each connection. There are no seeds. */
ORR_API OrrRouterConfig orr_router_config_default(void);

/* Creates a router; the caller frees it. Returns NULL if there is no seed or a number is out
 * of range. */
ORR_API OrrRouter *orr_router_new(const OrrRouterConfig *config);
ORR_API void orr_router_free(OrrRouter *router);

typedef struct OrrRouterCommand {
    uint64_t id; /* chosen by the caller; DONE returns it */
    const OrrBytes *args;
    size_t arg_count;
    /* For reads that may return old data. The owner answers if `read_replicas` is false or
     * there is no replica. */
    bool by_replica;
    /* The node to ask first, in place of the owner: with `replication: lww` any member of the
     * shard. It counts for all commands of this slot in the pipeline. NULL: the owner. */
    const OrrAddress *to;
    /* For a command without a key: it travels with the commands of this slot. Or NULL. */
    const uint16_t *slot;
} OrrRouterCommand;

/* Submits a pipeline of commands, which are copied. Exactly one DONE effect follows for each.
 * Commands without a key go to a random known primary; WAIT goes to the node of the command
 * before it, on the same connection. It is sent again with that command, and ends as LOST if
 * it cannot use the connection on which that command has run.
 *
 * ORR_OK
 * ORR_FULL     there is no room for all of them; none was accepted
 * ORR_INVALID  a command has no words; none was accepted
 */
ORR_API OrrStatus orr_router_submit(OrrRouter *router, OrrTime now,
                                    const OrrRouterCommand *commands, size_t count);

/* Passes bytes from a node to the router. `node` is the number in the CONNECT effect; unknown
 * numbers are ignored. */
ORR_API void orr_router_received(OrrRouter *router, OrrTime now, uint32_t node, OrrBytes bytes);
/* Reports the state of a connection. `up`: CONNECT has succeeded. Otherwise it failed, or the
 * connection was lost or closed. */
ORR_API void orr_router_link(OrrRouter *router, OrrTime now, uint32_t node, bool up);
/* Call it when the deadline is reached. */
ORR_API void orr_router_time(OrrRouter *router, OrrTime now);
/* The time for the next call of orr_router_time(), or ORR_NEVER. */
ORR_API OrrTime orr_router_deadline(const OrrRouter *router);

typedef enum OrrRouterOutcome {
    ORR_ROUTED_ANSWERED, /* `reply` is the answer, which may be an error such as WRONGTYPE */
    /* no attempts or time were left; `reply` is the last error, if there was one */
    ORR_ROUTED_REFUSED,
    ORR_ROUTED_TIMED_OUT, /* there was no answer in time */
    ORR_ROUTED_LOST,      /* the connection was lost, and the request must not be sent again */
    /* the node already holds its share of requests; the request was never sent */
    ORR_ROUTED_OVERLOAD,
} OrrRouterOutcome;

typedef enum OrrRouterEffectType {
    /* Open a connection to `address` and report the result with orr_router_link(). `node` is
     * its number. */
    ORR_ROUTER_CONNECT,
    ORR_ROUTER_CLOSE, /* close the connection of `node`, without a report */
    ORR_ROUTER_SEND,  /* send `bytes` to `node` */
    ORR_ROUTER_DONE,  /* a request is finished */
} OrrRouterEffectType;

typedef struct OrrRouterEffect {
    OrrRouterEffectType type;
    uint32_t node; /* DONE: the node that answered last; UINT32_MAX: none */
    OrrAddress address;
    OrrBytes bytes; /* SEND: the bytes to send; DONE: the reply in RESP */
    uint64_t id;    /* DONE */
    OrrRouterOutcome outcome;
    /* DONE without a successful answer: true if an attempt was sent and never answered, so the
     * command may have been executed. */
    bool maybe_executed;
    uint32_t attempts;
} OrrRouterEffect;

/* Removes the next effect and returns it. Call it after each call of the functions above
 * until it returns ORR_NOT_FOUND. Its bytes are valid until the next call of one of those
 * functions. */
ORR_API OrrStatus orr_router_next(OrrRouter *router, OrrRouterEffect *effect);

typedef struct OrrRouterCounters {
    uint64_t submitted;
    uint64_t answered;
    uint64_t refused;
    uint64_t timed_out;
    uint64_t lost;
    uint64_t overloaded;
    uint64_t moved;            /* MOVED answers */
    uint64_t ask;              /* ASK answers */
    uint64_t tryagain;         /* TRYAGAIN answers */
    uint64_t down;             /* CLUSTERDOWN, LOADING, MASTERDOWN and READONLY answers */
    uint64_t retries;          /* repeated attempts */
    uint64_t topology_updates; /* reads of the map that brought a change */
    uint64_t topology_reads;
    uint64_t connects;
    uint64_t disconnects;
} OrrRouterCounters;

ORR_API void orr_router_counters(const OrrRouter *router, OrrRouterCounters *counters);
/* The number of requests in the router now, and of those for one node. */
ORR_API uint32_t orr_router_held(const OrrRouter *router);
ORR_API uint32_t orr_router_held_by(const OrrRouter *router, uint32_t node);
/* Optional: loads the memory for a command with this slot into the cache. It changes
 * nothing. */
ORR_API void orr_router_expect(const OrrRouter *router, uint16_t slot);
/* Gets the address of the node that owns `slot` in the map. Returns ORR_OK or ORR_NOT_FOUND. */
ORR_API OrrStatus orr_router_owner(const OrrRouter *router, uint16_t slot, OrrAddress *address);
/* A hash of the router's state. */
ORR_API uint64_t orr_router_digest(const OrrRouter *router);

ORR_END_DECLS

#endif
