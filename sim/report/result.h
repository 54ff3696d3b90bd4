/* result.h - the options and the result of one run, from which its report is made. */
#ifndef SIM_RESULT_H
#define SIM_RESULT_H

#include "verdict.h"

typedef enum SimOutput {
    SIM_OUTPUT_REPORT, /* for people */
    SIM_OUTPUT_JSON,   /* JSON Lines; the last is the verdict */
    SIM_OUTPUT_NONE,   /* only the result: sweeps */
} SimOutput;

struct SimLive;

typedef struct SimRunOptions {
    uint64_t seed;
    SimOutput output;
    int verbosity; /* -1: the verdict only (-q); 0; 1: every decision (-v) */
    bool color;
    bool progress; /* a line on stderr that keeps changing: virtual time, ratio to real time */
    FILE *out;     /* the report or JSON */
    const char *trace_path; /* --trace: every decision of every node, one line each; or NULL */
    const char *output_dir; /* -o: made if it is not there; report, trace, history; or NULL */
    const char *html_path;  /* --html, or NULL */
    struct SimLive *live;   /* processes for its nodes (live.h), ended and freed by sim_run();
                               NULL: simulated ones */
    const char *repeat;     /* the command that repeats this run, for the report */
} SimRunOptions;

#define SIM_SUCCESS_STEPS 120u
#define SIM_SUCCESS_UNKNOWN UINT8_MAX

typedef enum SimOutageEnd {
    SIM_OUTAGE_NONE,          /* No shard was without service. */
    SIM_OUTAGE_FAILOVER,      /* Another node took over. */
    SIM_OUTAGE_LATE_FAILOVER, /* Another node took over, but only after the fault had ended. */
    SIM_OUTAGE_RETURN,        /* The same node served again. */
    SIM_OUTAGE_ENDLESS,       /* No node served again. */
} SimOutageEnd;

/* The longest outage of a shard, and the lost writes. */
typedef struct SimHarm {
    int64_t lost;      /* It is -1 if no write was acknowledged. */
    OrrTime outage_ns; /* It is -1 if service does not depend on primaries. */
    SimOutageEnd end;
    bool down;        /* A check failed during an outage that no failover ended in time. */
    char reason[200]; /* A node's own words for the wait in such an outage, or empty. */
} SimHarm;

typedef struct SimRunResult {
    int exit_code; /* 0, 1, 2, 3 or 74 */
    uint64_t seed;
    uint64_t digest; /* of the trace: equal for equal runs on any compiler */
    OrrTime virtual_ns;
    uint64_t events;
    double real_s;
    SimMeasured *measured; /* one per expectation, in the order of the scenario */
    unsigned measured_count;
    /* The percentage of operations that succeeded in each of these equal parts of the run. */
    uint8_t success[SIM_SUCCESS_STEPS];
    SimHarm harm;
} SimRunResult;

#endif
