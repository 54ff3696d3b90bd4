/* fault.h - the timeline at work: commands given at their time or trigger, and undone again.
 *
 *     action --when--> strike: targets resolved, rules laid, processes killed --`for`--> undo
 *        `-- trigger holds ----^
 *
 * A strike is one execution of one line; its number is the network's name for the rules it
 * laid, so undoing takes away exactly those. What a line struck last is remembered for
 * `restart it`, `heal NAME` and deadlines that count from it.
 *
 * Chance of a line comes from a stream named by its text, so deleting one line shifts no draw
 * of another.
 */
#ifndef SIM_FAULT_H
#define SIM_FAULT_H

#include "resolve.h"

SimFaults *sim_faults_new(SimWorld *world);
void sim_faults_free(SimFaults *faults);
/* The scenario's clock starts: plans all timed lines. */
void sim_faults_begin(SimWorld *world);
/* A SIM_EVENT_TIMELINE event has come due. */
void sim_faults_on_event(SimWorld *world, const SimEvent *event);
/* A node decided something: triggers may hold. */
void sim_faults_on_trace(SimWorld *world, uint32_t node, const OrrTrace *trace);
/* timeline[action] moves slots, and has just moved number `done` of `total`. */
void sim_faults_on_move(SimWorld *world, uint32_t action, uint64_t done, uint64_t total);
/* A node has sent this message of plans and moves, counted from 1. */
void sim_faults_on_move_message(SimWorld *world, uint64_t number);
/* The first six are the running states of OrrRangeState; the others move a slot key by key. */
typedef enum SimMovePhase {
    SIM_MOVE_STARTING,
    SIM_MOVE_COPYING,
    SIM_MOVE_FOLLOWING,
    SIM_MOVE_PAUSED,
    SIM_MOVE_HANDING_OVER,
    SIM_MOVE_CLEANING,
    SIM_MOVE_IMPORTING,
    SIM_MOVE_MIGRATING,
    SIM_MOVE_SENDING,
    SIM_MOVE_STORED,
    SIM_MOVE_COMMITTING,
    SIM_MOVE_ASSIGNING,
    SIM_MOVE_RELEASING,
} SimMovePhase;
/* A move between these two nodes has entered a phase. An unknown node is SIM_ROSTER_NONE. */
void sim_faults_on_move_phase(SimWorld *world, SimMovePhase phase, uint32_t source,
                              uint32_t target);
/* timeline[action] was undone, or its plan has ended. SIM_NONE is ignored. */
void sim_faults_on_end(SimWorld *world, uint32_t action);
/* A check may have become true: triggers that wait for states; called after each event in which
 * a node's view changed. */
void sim_faults_on_change(SimWorld *world);
/* A step has decided what it does: true when the node dies before any of it. */
bool sim_faults_on_effects(SimWorld *world, SimHost *host, const OrrEffects *effects);
/* A STORE effect is about to be performed: true when the node dies at this very write. */
bool sim_faults_on_store(SimWorld *world, SimHost *host, const SimDiskOp *op);

/* Adds the nodes that timeline[action] hit last. */
void sim_faults_add_struck(SimWorld *world, uint32_t action, SimSet *set);
/* The line that is being carried out; SIM_NONE: chaos, or none. */
uint32_t sim_faults_acting(const SimWorld *world);
/* Virtual time at which timeline[action] happened last, or was undone last; -1: not yet. */
OrrTime sim_faults_begin_ns(const SimWorld *world, uint32_t action);
OrrTime sim_faults_end_ns(const SimWorld *world, uint32_t action);
OrrTime sim_faults_settled_ns(const SimWorld *world);
/* Every fault that was ever injected: from, to (ORR_NEVER: still there), and whether it is one
 * (an operator's command is none). */
typedef struct SimFaultSpan {
    OrrTime from_ns;
    OrrTime to_ns;
    uint32_t action; /* of the timeline, or SIM_NONE: chaos */
    SimSentenceKind kind;
    bool fault;
    bool harms_disk;  /* The command says `losing` or `tearing`. */
    const char *text; /* the command */
    SimSet *nodes;    /* that it hit */
} SimFaultSpan;
size_t sim_faults_span_count(const SimWorld *world);
const SimFaultSpan *sim_faults_span(const SimWorld *world, size_t index);
/* True when some fault was on at `at`, or ended less than `margin` before. */
bool sim_faults_any_at(const SimWorld *world, OrrTime at, OrrTime margin);

/* True if a monotonic clock has jumped at `since` or later, or has drifted by more than `ppm`.
 */
bool sim_faults_clock_was_off(const SimWorld *world, int64_t ppm, OrrTime since);

/* True if the fault can keep a node's writes from its disk. */
static inline bool
sim_fault_delays_writes(SimSentenceKind kind)
{
    return kind == SIM_COMMAND_PAUSE || kind == SIM_COMMAND_SLOW ||
           kind == SIM_COMMAND_DISK_FULL || kind == SIM_COMMAND_DISK_ERRORS ||
           kind == SIM_COMMAND_DISK_SLOW;
}

bool sim_fault_is_network(SimSentenceKind kind);

/* The plan of span number `index` moves these slots to the shard of `host`. */
void sim_faults_note_plan(SimWorld *world, size_t index, uint32_t first, uint32_t last,
                          uint32_t host);
/* One execution of a line, without chance. */
typedef struct SimDrawn {
    unsigned source; /* the number of its line in the file; 0: chaos */
    char *line;  /* "24.387s: kill random 1 restart after exp 3s": with the same seed and in a
                    timeline, it does the same again; NULL: another line's did this, too */
    char *plain; /* "24.387s: kill n3 restart after 2.71s": what it did, several lines where one
                    cannot say it; NULL: chance cannot be taken out of it */
} SimDrawn;
/* Those of the spans from number `first` on, in order of time; owned by the caller. */
GPtrArray *sim_faults_drawn(const SimWorld *world, size_t first);
void sim_drawn_free(gpointer drawn);

#endif
