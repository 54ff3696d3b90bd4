/* explore.h - all small cases: every order of a few events on a small cluster.
 *
 *     layouts x sequences of steps --- one for each symmetry ---> cases --> scenario -->
 * sim_run()
 *
 * Of 136 failures of partitioned systems 83 % need at most three events besides the partition,
 * and all show on five nodes: Alquraan et al., "An Analysis of Network-Partitioning Failures in
 * Cloud Systems", OSDI 2018. So a few thousand cases find more than many thrown dice.
 *
 * Replicas of a shard, and shards with as many nodes, are alike: of the cases that differ in
 * their names only the first is run. Steps that change nothing, as killing a dead node, are
 * left out.
 */
#ifndef SIM_EXPLORE_H
#define SIM_EXPLORE_H

#include <glib.h>
#include <stdint.h>

#define SIM_EXPLORE_NODES_MIN 3u
#define SIM_EXPLORE_NODES_MAX 5u
#define SIM_EXPLORE_DEPTH_MAX 4u
#define SIM_EXPLORE_CASES_MAX 2000000u

typedef enum SimStepKind {
    SIM_STEP_FORGET,  /* `on` is told to forget `node` */
    SIM_STEP_WIPE,    /* it loses its disk, and starts again */
    SIM_STEP_RESTART, /* at once */
    SIM_STEP_HOLD,    /* frames between `node` and `on` wait, and come at once later */
    SIM_STEP_CUT,     /* the nodes in the mask from all others; another cut ends this one */
    SIM_STEP_KILL,    /* until the end */
    SIM_STEP_KINDS,
} SimStepKind;

typedef struct SimStep {
    uint8_t kind;
    uint8_t node; /* from 0; of a cut a mask of nodes, without the first one */
    uint8_t on;
    uint8_t late; /* after the step before has had its effect; else right behind it */
} SimStep;

typedef struct SimCase {
    uint8_t layout;
    uint8_t length;
    SimStep steps[SIM_EXPLORE_DEPTH_MAX];
} SimCase;

typedef struct SimExploreSpec {
    unsigned depth;
    unsigned nodes_min;
    unsigned nodes_max;
    unsigned kinds; /* a bit for each SimStepKind */
    uint64_t seed;
} SimExploreSpec;

typedef struct SimCases {
    GArray *list;       /* of SimCase, shorter ones first */
    uint64_t symmetric; /* left out: another one is the same but for names */
    uint64_t idle;      /* left out: a step of them changes nothing */
    bool too_many;      /* more than SIM_EXPLORE_CASES_MAX: the list is not whole */
} SimCases;

/* "forget", "wipe", ...; NULL past the last. */
const char *sim_step_name(unsigned kind);

/* All cases; free the list with g_array_unref(). */
SimCases sim_explore_cases(const SimExploreSpec *spec);
/* The case as a scenario file; the caller's. */
char *sim_case_text(const SimCase *which, uint64_t seed);
/* "cut n2 | n1 n3, then forget n3 on n2"; the caller's. */
char *sim_case_story(const SimCase *which);

/* The clusters that are tried. */
typedef struct SimLayout {
    unsigned nodes;
    const char *voters;
    const char *shards;                   /* as in a scenario */
    uint8_t shard[SIM_EXPLORE_NODES_MAX]; /* of each node; the first of a shard is primary */
} SimLayout;

/* NULL past the last. */
const SimLayout *sim_layout(unsigned index);

#endif
