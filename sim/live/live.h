/* live.h - the same scenario with real nodes: processes of orreryd, Valkey or Redis on this
 * machine, in real time.
 *
 *     timeline, clients, history, checks, report: as ever
 *          |         |                     ^
 *          v         v                     |
 *     processes   sockets        decisions (their logs), views (their /cluster)
 *
 * A world with processes has the same events, the same clients and the same judge as one with
 * simulated nodes; only what lies below is real: nodes, network, disks and time. What a node
 * thinks is asked of its metrics port ten times a second and after each of its decisions; its
 * decisions are read from its log as they are written; what it holds at the end is read by
 * clients. Links are cut by the daemon's own filter for tests (orreryd --explain
 * test-link-filter), and between clients and nodes by this side. redis.h says what is different
 * for Valkey and Redis.
 *
 *     kill        SIGKILL: its host refuses connections        `losing data`: files removed
 *     power off   SIGSTOP until it starts again (then SIGKILL): its host is silent
 *     pause       SIGSTOP, SIGCONT                             stop: SIGTERM
 *
 * Ports are free ones of 127.0.0.1; files are in a directory of their own, which is removed at
 * the end unless it was named. The processes die with this one.
 *
 * Threads: one.
 */
#ifndef SIM_LIVE_H
#define SIM_LIVE_H

#include <orrery/slotmap.h>

#include "processes.h"
#include "verdict.h"

#define SIM_LIVE_NODES_MAX 64u /* processes on one machine */

typedef struct SimLiveOptions {
    const char *daemon;    /* the program; NULL: beside this one, or in PATH */
    const char *directory; /* for files and logs of the nodes, kept; NULL: a temporary one */
    const char *ports;     /* "FIRST-LAST"; NULL: any free ones */
    const char *program;   /* a shell command that runs during the timeline; or NULL */
    const SimOverrides *overrides; /* with which the scenario was read */
    bool skip; /* leave out lines that cannot be done, instead of refusing */
} SimLiveOptions;

/* Processes for a scenario, not started yet. NULL after a message on stderr; *exit_code says
 * which (64: bad options, 65: lines that cannot be done, 66: no daemon, 74: no ports or
 * directory). */
SimLive *sim_live_new(const SimScenario *scenario, const SimLiveOptions *options,
                      int *exit_code);
/* Waits for the user's program, and judges it. Then it ends the nodes: an orreryd that does not
 * leave in order breaks the world. NULL: nothing. */
void sim_live_end(SimLive *live);
/* Ends what still runs, and removes what is to be removed; before the world is freed. */
void sim_live_free(SimLive *live);
/* The name and version of the server, such as "Valkey 9.1.0"; lent. */
const char *sim_live_server(const SimLive *live);
bool sim_live_is_orreryd(const SimLive *live);
/* The longest time by which a busy machine delayed an event of the timeline or of a client. */
OrrTime sim_live_behind_ns(const SimLive *live);
/* Lines that were left out, and what is different from the simulated world; for the report. */
void sim_live_notes(const SimLive *live, FILE *out);
/* In place of sim_world_step(): waits for what comes next, and takes it. */
bool sim_live_step(SimWorld *world);
/* A signal asked this process to end. */
bool sim_live_interrupted(void);

/* For SimWorldOptions. */
extern const SimProcesses sim_live_processes;

#endif
