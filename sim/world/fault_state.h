/* fault_state.h - what fault*.c share and nobody else sees. */
#ifndef SIM_FAULT_STATE_H
#define SIM_FAULT_STATE_H

#include "fault.h"

/* What a SIM_EVENT_TIMELINE event means; in its arg[0]. */
typedef enum SimFaultEvent {
    SIM_FAULT_STRIKE,     /* target: action */
    SIM_FAULT_STRIKE_ONE, /* target: action; arg[1]: the one node of its targets */
    SIM_FAULT_UNDO,       /* target: strike */
    SIM_FAULT_RESTART,    /* target: host; arg[1]: its number of boots when it died */
    SIM_FAULT_CHAOS,      /* the next random fault */
    SIM_FAULT_SETTLE,
    SIM_FAULT_ISOLATE_ONE, /* target: host; arg[1]: for so long, ns; of a swizzle */
    SIM_FAULT_LEAVE,       /* target: host; arg[1]: its number of boots */
    SIM_FAULT_EXIT,        /* target: host; arg[1]: the strike that stops it gracefully */
} SimFaultEvent;

/* One execution of one line. Its place in the list + 1 names its rules in the network. */
typedef struct SimStrike {
    SimFaultSpan span;
    const SimSentence *command;
    bool active;
    GArray *saved; /* of SimSaved: what undoing brings back */
    SimSet
        *held; /* PAUSE: nodes that stand still for it; RATE: places whose clients it means */
    OrrRng rng;
    uint32_t only; /* of its targets this one alone; SIM_NONE: all */
    /* what chance made of it, for fault_drawn.c */
    GArray *cuts;     /* of uint32_t, in pairs: hosts that a partition keeps apart; or NULL */
    SimSet *whom;     /* the nodes of its second target; or NULL */
    GArray *draws;    /* of SimDraw; or NULL */
    char *plan;       /* "slots 0..99 to n2" of a rebalance of random slots; or NULL */
    OrrTime lasts_ns; /* until it is undone; -1: it is not */
} SimStrike;

/* A time that a strike drew for one host: until its restart, or the step of a clock. */
typedef struct SimDraw {
    uint32_t host;
    const char *clock; /* "wall", "mono"; NULL for a restart */
    OrrTime time_ns;
} SimDraw;

typedef struct SimSaved {
    uint32_t host;
    uint32_t slow_milli;
    SimDiskModel disk;
    int64_t drift_ppb[2];
    OrrTime wall_step_ns; /* by which this strike moved the wall clock */
} SimSaved;

/* When the last `restart after` of a dead node is over; with the boots that it died after. */
typedef struct SimReturn {
    uint32_t boots;
    OrrTime at_ns;
} SimReturn;

typedef struct SimActionState {
    OrrRng rng;
    uint32_t strikes;
    bool triggered_once;
    bool state_before; /* of a trigger that waits for a state */
    OrrTime begin_ns;  /* virtual; -1: not yet */
    OrrTime end_ns;
    SimSet *struck;
} SimActionState;

/* A host that dies inside of one of its next writes, or before one of its decisions. */
typedef struct SimTear {
    bool armed;
    bool at_trace;
    OrrTraceKind trace;
    SimFileSet files;
    bool byte_given;
    size_t byte;
    SimDist restart;
    bool restarts;
    OrrRng rng;
} SimTear;

struct SimFaults {
    SimActionState *actions;
    uint32_t action_count;
    GPtrArray *strikes; /* of SimStrike */
    SimTear *tears;     /* by host */
    SimReturn *returns; /* by host */
    uint32_t acting;    /* the line that is being carried out, or SIM_NONE */
    uint32_t trigger_count;
    uint32_t state_trigger_count;
    OrrRng chaos_rng;
    bool *chaos_lines; /* that this seed plays with */
    OrrTime settled_ns;
    bool settled;
};

static inline SimStrike *
sim_strike_at(const SimFaults *faults, uint32_t index)
{
    return g_ptr_array_index(faults->strikes, index);
}

/* fault.c */
/* timeline[action] happens at `at`, virtual, or around it. */
void sim_faults_plan_strike(SimWorld *world, uint32_t action, OrrTime at);
/* Carries a command out. `action` is SIM_NONE for chaos; the strike stays in the list. */
SimStrike *sim_fault_strike(SimWorld *world, const SimSentence *command, uint32_t action,
                            uint32_t only, OrrRng *rng);
/* Plans its end after a time drawn from `lasts`; NULL: it has none, unless the command says. */
void sim_fault_plan_undo(SimWorld *world, SimStrike *strike, const SimDist *lasts);
void sim_fault_undo(SimWorld *world, SimStrike *strike, const char *why);
SimFaultName sim_strike_name(const SimWorld *world, const SimStrike *strike);
/* The nodes and places that part WHO means, after `only`. */
SimSet *sim_strike_who(SimWorld *world, SimStrike *strike);

/* fault_network.c */
void sim_fault_strike_network(SimWorld *world, SimStrike *strike);

/* It cuts off one node of a swizzle: no line of its own says so. */
bool sim_strike_is_of_swizzle(const SimStrike *strike);

/* fault_drawn.c */
void sim_strike_note_draw(SimStrike *strike, SimDraw draw);
/* Notes the nodes of the second target, and returns `whom`. */
SimSet *sim_strike_note_whom(SimStrike *strike, SimSet *whom);
/* A partition keeps these two hosts apart. */
void sim_strike_note_cut(SimStrike *strike, uint32_t a, uint32_t b);
/* The line of a timeline that does what `line` of the chaos does at `at`, virtual, with the
 * same luck; owned by the caller. */
char *sim_chaos_line_text(const SimWorld *world, const SimChaosLine *line, OrrTime at);

/* fault_node.c */
void sim_fault_strike_node(SimWorld *world, SimStrike *strike);
void sim_fault_undo_node(SimWorld *world, SimStrike *strike);
void sim_fault_restart(SimWorld *world, SimHost *host, uint64_t boots);
/* Ends the process if its hand-over is over; otherwise plans the next look. */
void sim_fault_try_exit(SimWorld *world, uint32_t strike, SimHost *host);
/* Returns the delay. */
OrrTime sim_fault_plan_restart(SimWorld *world, SimHost *host, const SimDist *after,
                               OrrRng *rng);
OrrFileKind sim_fault_kind_of_files(SimFileSet files);
/* fault_crash.c */
void sim_fault_arm(SimWorld *world, SimStrike *strike, SimHost *host);
/* fault_leave.c */
void sim_fault_leave(SimWorld *world, SimHost *host);
/* Removes the node if its hand-over is over; otherwise plans the next look. */
void sim_fault_try_leave(SimWorld *world, SimHost *host, uint64_t boots);
/* fault_client.c */
void sim_fault_strike_clients(SimWorld *world, SimStrike *strike);
void sim_fault_undo_clients(SimWorld *world, const SimStrike *strike);
/* fault_wear.c */
void sim_fault_wear_out(SimWorld *world, SimStrike *strike, SimHost *host);
void sim_fault_mend(SimWorld *world, const SimStrike *strike);
/* fault_chaos.c */
void sim_chaos_begin(SimWorld *world);
void sim_chaos_next(SimWorld *world);
void sim_chaos_settle(SimWorld *world);
void sim_chaos_correct_seeds(SimHost *host);

/* fault_trigger.c */
void sim_triggers_begin(SimWorld *world);
/* timeline[action] began (or ended): lines that wait for that. */
void sim_triggers_on_action(SimWorld *world, uint32_t action, bool begun);

#endif
