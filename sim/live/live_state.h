/* live_state.h - what live*.c share and nobody else sees. */
#ifndef SIM_LIVE_STATE_H
#define SIM_LIVE_STATE_H

#include <sys/types.h>

#include "live.h"
#include "remote/link.h"

/* Somebody who waits for a descriptor. Taken out by sim_watch_end(),
 * and freed after the turn. */
typedef struct SimWatch SimWatch;
struct SimWatch {
    int fd; /* -1: over */
    void (*ready)(SimWatch *watch, uint32_t events);
    void (*release)(SimWatch *watch);
    SimWorld *world;
};

/* The page of one node, being read. */
typedef struct SimAsk {
    SimWatch watch;
    uint32_t host;
    GByteArray *answer;
    bool sent;
    OrrTime begun_ns;
} SimAsk;

/* One node's process. */
#define SIM_LIVE_PORTS 3u /* of a node: clients, bus, metrics */

typedef struct SimProcessState {
    pid_t pid; /* 0: none */
    bool stopped;
    OrrAddress address;
    OrrAddress bound;   /* where it listens: `address`, unless a relay is in front of it */
    uint16_t view_port; /* at `bound`: it tells its view there */
    int held[SIM_LIVE_PORTS][2]; /* sockets that keep its ports during the run; -1: none */
    char *directory;
    char *filter; /* path of its link filter */
    char *cuts;   /* what that says now */
    SimWatch *log;
    FILE *copy; /* of its log */
    SimAsk *ask;
    OrrTime ask_at;
    bool ask_again;
    char *lists;      /* the end of its last page; or NULL */
    uint32_t *finals; /* by key of the history; see live_collect.c */
    bool *redirected; /* by key: its final value is that of another node */
} SimProcessState;

typedef struct SimLogLine {
    uint32_t host;
    char *text;
} SimLogLine;

typedef struct SimRedis SimRedis;   /* redis.h */
typedef struct SimRelay SimRelay;   /* live_relay.c */
typedef struct SimKeeper SimKeeper; /* live_keeper.c */

struct SimLive {
    const SimScenario *scenario;
    SimWorld *world;
    char *daemon;
    char *server;    /* its name and version */
    SimRedis *redis; /* NULL: the server is orreryd */
    SimRelay *relay; /* with `redis` */
    SimKeeper *keeper;
    bool skip;
    bool skip_would_fail; /* a refused line cannot be left out */
    unsigned refusals;    /* lines of the file that keep the run from starting */
    GString *left;        /* a line for each that was left out */
    OrrTime behind_ns;
    bool told_slow_start;
    char *directory;
    bool keep;
    bool *left_out; /* by line of the timeline */
    int epoll;
    OrrTime start_ns; /* CLOCK_BOOTTIME, as the nodes' */
    SimProcessState *processes;
    GHashTable *connections; /* number -> SimSocket */
    SimConnection last_connection;
    GArray *refused;   /* of SimConnection: told in the next turn */
    GPtrArray *graves; /* of SimWatch, freed after the turn */
    GArray *lines;     /* of SimLogLine */
    uint32_t turn;
    uint32_t finals_count;
};

static inline SimProcessState *
sim_live_process(const SimHost *host)
{
    return &host->world->live->processes[host->index];
}

/* The entries of sim_live_processes; processes.h describes them. */
const char *sim_live_unseen(const SimWorld *world, const SimSentence *check, bool at_end);
const char *sim_live_undoable(const SimWorld *world, const SimSentence *command);
const char *sim_live_program(const SimWorld *world);
OrrAddress sim_live_route(const SimHost *source, const SimHost *target);
bool sim_live_leaves_out(const SimWorld *world, uint32_t action);
void sim_live_adopt(SimLive *live, SimWorld *world);
OrrTime sim_live_now(const SimWorld *world);
SimHost *sim_live_host_at(SimWorld *world, const OrrAddress *address);
bool sim_live_serves(const SimHost *host, uint16_t slot, uint64_t *version);
void sim_live_apply_cuts(SimWorld *world);
void sim_live_boot(SimHost *host);
void sim_live_kill(SimHost *host, bool power);
void sim_live_stop(SimHost *host);
void sim_live_pause(SimHost *host, bool pause);
void sim_live_wipe(SimHost *host, SimDiskFate fate);
SimConnection sim_live_connect(SimWorld *world, SimEndpoint place, SimHost *host);
void sim_live_write(SimWorld *world, SimConnection number, OrrBytes bytes);
void sim_live_close(SimWorld *world, SimConnection number);
void sim_live_deliver(SimHost *host, const OrrEvent *event);
void sim_live_collect(SimWorld *world);
SimFinal sim_live_final(const SimWorld *world, uint32_t host, uint32_t key);
bool sim_live_same_data(const SimHost *host, const SimHost *other);

/* live.c */
void sim_watch_begin(SimWatch *watch, uint32_t events);
void sim_watch_change(SimWatch *watch, uint32_t events);
/* Closes the descriptor. */
void sim_watch_end(SimWatch *watch);
/* Lets time pass, in which only the relay works. */
void sim_live_wait(SimLive *live, OrrTime wait_ns);
/* Asks all nodes for their views, and waits for the answers. */
void sim_live_refresh_views(SimWorld *world);
void sim_live_remove_tree(const char *path);

/* live_daemon.c: sets `daemon`, `server` and `redis`. Returns an exit code, after a message
 * unless it is 0. */
int sim_live_find_daemon(SimLive *live, const char *wanted);
/* Runs the daemon with these arguments to its end. Returns all that it printed, which the
 * caller frees. */
char *sim_live_try_daemon(const SimLive *live, const char *const *arguments);

/* live_keeper.c: a process that outlives this one, and ends all that the run has started. It is
 * also the parent of the user's program, which may be NULL. NULL after a message. */
SimKeeper *sim_keeper_new(SimLive *live, const char *program);
/* The process group that the nodes must join. */
pid_t sim_keeper_group(const SimKeeper *self);
/* Starts the program when the clients begin, and notices its end. */
void sim_keeper_look(SimKeeper *self);
/* Waits for the program, ends it if it must, and decides its expectation. */
void sim_keeper_judge(SimKeeper *self);
void sim_keeper_free(SimKeeper *self);

/* live_relay.c: it carries all connections to the nodes, with the network's cuts and delays. */
SimRelay *sim_relay_new(SimWorld *world);
void sim_relay_free(SimRelay *self);
/* The loopback address from which an endpoint connects, and at which a node listens. */
OrrAddress sim_relay_address(SimEndpoint endpoint, const OrrAddress *ports);
/* From now on connections to the node are accepted, or refused. */
void sim_relay_open(SimRelay *self, const SimHost *host);
void sim_relay_close(SimRelay *self, const SimHost *host);
/* The host has lost power: bytes that it sent and that a cut has kept back are gone. */
void sim_relay_discard(SimRelay *self, const SimHost *host);
/* Passes on what is due, after a cut has ended. */
void sim_relay_retry(SimRelay *self);
/* Works until something has happened, at most for this time. */
void sim_relay_work(SimRelay *self, int wait_ms);

/* live_ports.c */
/* Chooses addresses for all. Returns an exit code, after a message unless it is 0. */
int sim_live_find_ports(SimLive *live, const char *range);
/* A socket that is bound to the address, with SO_REUSEADDR if `reuse` is set; or -1. */
int sim_live_bind(const OrrAddress *address, uint16_t port, int type, bool reuse);
/* Frees the ports of a process at the end of the run. */
void sim_live_release_ports(SimProcessState *process);

/* live_process.c */
/* Adds `--KEY VALUE` to the arguments of a process, which then own `value`. */
void sim_live_add_key(GPtrArray *words, const char *key, char *value);
/* Processes that ended without having been told to. */
void sim_live_reap(SimWorld *world);

/* live_log.c: the end of a node's log as a pipe. */
void sim_live_read_log(SimHost *host, int fd);
/* Reads what the node has logged so far, and takes its decisions. */
void sim_live_drain_log(SimHost *host);
/* Decisions that were read meanwhile, in order of time. */
void sim_live_take_lines(SimWorld *world);

/* live_view.c */
void sim_live_ask(SimHost *host);
void sim_live_ask_due(SimWorld *world);
OrrTime sim_live_ask_next_ns(const SimWorld *world);
void sim_live_drop_ask(SimHost *host);
/* A replica that was asked later than its primary seems to be ahead of it. This raises the
 * primary's offset to that of a replica that follows its stream. */
void sim_live_align_offsets(SimWorld *world);

/* live_socket.c */
/* A new connection to a node's port, under way; -1: none. `from` may be NULL. */
int sim_live_dial(const OrrAddress *from, const OrrAddress *address, uint16_t port);
/* A connection for questions at the end of a run, which may wait for their answers. */
SimLink *sim_live_link(const SimHost *host);
void sim_live_cut_sockets(SimWorld *world);
/* Clients whose connections were refused at once hear of it. */
void sim_live_tell_refused(SimWorld *world);

/* live_nodes.c: what is wrong goes to the story, and breaks the world. */
void sim_live_compare_nodes(SimWorld *world);

/* live_limits.c */
/* False after a message for each line that cannot be carried out. */
bool sim_live_check_limits(SimLive *live, const SimOverrides *overrides);
/* Refuses a line of `file`, or leaves it out if `may_skip` and --skip are set. */
void sim_live_refuse(SimLive *live, const char *file, SimWhere where, const char *text,
                     const char *why, bool may_skip);

#endif
