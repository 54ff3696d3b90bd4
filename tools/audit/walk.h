/* walk.h - a walk through the keys of a live cluster: selection, pace, progress and Ctrl-C.
 * `orrery audit`, `orrery keys` and `orrery copy` share it.
 *
 * The command works in rounds of at most `batch` keys. After each round, sim_walk_pace() waits
 * as long as the strategy says (pace.h). Threads: one, and one walk in a process.
 */
#ifndef SIM_AUDIT_WALK_H
#define SIM_AUDIT_WALK_H

#include <orrery/pace.h>

#include "remote/servers.h"
#include "selection.h"

#define SIM_WALK_BATCH_MAX 256u

/* Rows for the option table of a command. */
#define SIM_WALK_OPTIONS                                                                       \
    {"strategy", 's', "immediate|gradual|off-peak",                                            \
     "The pace; by default immediate, unless a limit is given"},                               \
        {"keys-per-second", 0, "N", "Highest rate of gradual and off-peak; by default 20k"},   \
        {"bandwidth", 0, "RATE", "The same in bytes; by default 50MB/s"},                      \
        {"p99", 0, "TIME", "Slow down if clients wait longer; by default 5ms; 0: never"},      \
        {"window", 0, "[DAYS] HH:MM-HH:MM", "When off-peak works; may be repeated"},           \
        {"time-zone", 0, "NAME", "Time zone of windows; by default that of this machine"},     \
        {"progress", 0, "auto|always|never", "Show the progress on standard error"},           \
        SIM_ACCESS_OPTIONS, {"json", 0, NULL, "Print the result as one JSON object"},          \
    {                                                                                          \
        "help", 'h', NULL, NULL                                                                \
    }

typedef struct SimWalk {
    SimAccess *access;
    SimServers *servers;
    SimServers *target; /* of a copy, or NULL; the walk frees it */
    SimSelection *selection;
    GArray *databases; /* of uint32_t, sorted: that of --db, or 0 and all that have keys */
    OrrPaceSettings settings;
    uint32_t batch; /* 1 to SIM_WALK_BATCH_MAX */
    bool json;
    /* The command keeps these up to date for the progress bar. */
    uint64_t done;
    uint64_t total;
    char status[96];
    /* private */
    OrrPace *pace;
    struct SimProbe *probe; /* or NULL */
    uint64_t paid_bytes;
    uint32_t own_connections; /* to each primary; 0: the walk does not yield to clients */
    uint64_t recent_keys;     /* since the last measurement of the probe */
    uint64_t recent_bytes;
    gint64 begun_us;
    gint64 drawn_us;
    gint64 pinged_us;
    bool progress;
} SimWalk;

/* Reads the options above and SIM_SELECTION_OPTIONS, and connects. NULL: a message was printed,
 * and `*status` is the exit code. */
SimWalk *sim_walk_new(const char *command, const SimOptions *options, const char *address,
                      int *status);
void sim_walk_free(SimWalk *walk);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(SimWalk, sim_walk_free)

/* Reads an option such as --target-options, whose text has SIM_ACCESS_OPTIONS for a second
 * cluster. `*access` stays if it is not given. False: as above. */
bool sim_walk_read_other_access(const char *command, const SimOptions *options,
                                const char *name, SimAccess **access, int *status);
/* Makes the strategy immediate turn into gradual when the p99 is above its target while a
 * primary has clients. The command has `connections` to each, beside those of the walk. */
void sim_walk_yield_to_clients(SimWalk *walk, uint32_t connections);
/* Finds the present nodes after a failover. All SimServer become invalid. */
void sim_walk_renew(SimWalk *walk);

/* Makes the source work in the database at this index of `databases`. */
void sim_walk_select(SimWalk *walk, guint index);
/* Opens all connections anew, after a pause in which servers may have closed them. */
void sim_walk_reconnect(SimWalk *walk);
/* Starts the progress bar and the stopwatch anew. */
void sim_walk_begin(SimWalk *walk, uint64_t total);
/* Removes the progress bar. */
void sim_walk_clear(const SimWalk *walk);
double sim_walk_seconds(const SimWalk *walk);
/* Counts `keys` and all bytes that were received, and waits until the next round may begin. */
void sim_walk_pace(SimWalk *walk, uint64_t keys);
/* The same with `bytes` more, which went over other connections. */
void sim_walk_pay(SimWalk *walk, uint64_t keys, uint64_t bytes);
/* Without its windows, the strategy off-peak works as gradual. */
void sim_walk_use_windows(SimWalk *walk, bool use);
/* Prints the form that was asked for. Returns `status`, or the exit code for a failed write. */
int sim_walk_print(const SimWalk *walk, const GString *text, const GString *json, int status);
/* True after Ctrl-C. A second one ends the process. */
bool sim_walk_is_interrupted(void);
/* The number of all keys of a server in the present database, selected or not. */
uint64_t sim_walk_size(SimWalk *walk, SimServer *server);
/* True if the server has `hash-slot-by: field`. */
bool sim_walk_is_spread(SimWalk *walk, SimServer *server);

/* Gets 1 to `batch` keys, which are valid during the call. */
typedef void (*SimWalkFunc)(void *context, SimServer *server, const OrrBytes *keys,
                            size_t count);
/* Visits the selected keys of a server, by SCAN. Adds about sim_walk_size() to `done`. */
void sim_walk_scan(SimWalk *walk, SimServer *server, SimWalkFunc visit, void *context);

#endif
