/* vocabulary.h - the tables from which the hunt draws, as templates (template.h).
 *
 * A scenario has traits. Its cluster gives it the first ones, and each row that is drawn may
 * add more. A row is drawn only if the traits fit it. So the expectations, which are drawn
 * last, are exactly those that the settings promise under the drawn faults.
 */
#ifndef SIM_VOCABULARY_H
#define SIM_VOCABULARY_H

#include <stdint.h>

typedef enum SimTrait {
    /* The cluster and its clients have these traits. */
    HUNT_DRAWN = 1 << 0, /* The hunt has drawn the cluster, and may change its settings. */
    HUNT_NODES = 1 << 1, /* There are several nodes. */
    HUNT_SHARDS = 1 << 2,
    HUNT_REPLICAS = 1 << 3,
    HUNT_SPARES = 1 << 4,
    HUNT_STORE = 1 << 5,
    HUNT_CLIENTS = 1 << 6,
    HUNT_LWW = 1 << 7,     /* A node is set to lww at some time. */
    HUNT_PRIMARY = 1 << 8, /* A node is set to async or cache at some time. */
    HUNT_ENDS_LWW = 1 << 9,
    HUNT_CACHE = 1 << 10,
    HUNT_LOWEST_ID = 1 << 11,
    HUNT_FEW_VOTERS = 1 << 12, /* There are fewer than three. */
    HUNT_MAXMEMORY = 1 << 13,
    HUNT_UNSYNCED = 1 << 14,  /* Nodes acknowledge writes before they sync them. */
    HUNT_OLD_NODES = 1 << 15, /* Some nodes behave as release 0.1.0. */
    HUNT_REFUSALS = 1 << 16,  /* Requests can fail in a healthy cluster. */
    HUNT_RESENDS = 1 << 17,   /* A client repeats increments that had no answer. */
    HUNT_TOKENS = 1 << 18,
    HUNT_OLD_KEYS = 1 << 19,
    /* Commands add these traits. */
    HUNT_WIPED = 1 << 20,   /* A node loses data that it had synced. */
    HUNT_AMNESIA = 1 << 21, /* A node loses votes and epochs that it had synced. */
    HUNT_UNVOTED = 1 << 22, /* An operator makes an epoch without a vote. */
    HUNT_FORCED = 1 << 23,  /* A replica may take over although it lacks old data. */
    HUNT_TIMERS = 1 << 24,  /* A monotonic clock jumps, so leases mean nothing. */
    HUNT_SLOW_DISK = 1 << 25,
    HUNT_REMOVED = 1 << 26, /* A node leaves with the writes that only it has. */
    HUNT_KEY_MOVES = 1 << 27,
    HUNT_PLANS = 1 << 28,
    HUNT_POWER = 1 << 29,        /* A node loses the writes that it had not synced. */
    HUNT_NEEDS_REPAIR = 1 << 30, /* The cluster may wait for an operator at the end. */
} SimTrait;

typedef struct SimHuntRow {
    unsigned weight; /* A row without a weight ends the table. */
    const char *text;
    uint32_t needs;  /* The scenario must have all of these traits, */
    uint32_t unless; /* and none of these. */
    uint32_t adds;
    /* An operator gives this command when the faults are over, or NULL. The word `{again}`
     * stands for the drawn command without its duration. */
    const char *closing;
} SimHuntRow;

/* Each run switches some features on, and draws its commands from those alone. */
typedef struct SimHuntFeature {
    unsigned percent; /* A feature without a chance ends the table. */
    const SimHuntRow *commands;
} SimHuntFeature;

extern const SimHuntFeature sim_hunt_features[];
/* The keys of timeline lines that aim at an event. */
extern const SimHuntRow sim_hunt_triggers[];
/* In these tables the weight is a chance in percent, and each row is drawn by itself. */
extern const SimHuntRow sim_hunt_settings[];
extern const SimHuntRow sim_hunt_machines[];
extern const SimHuntRow sim_hunt_fleets[];
extern const SimHuntRow sim_hunt_expectations[];

/* A list that templates can name, or a part of the language with the reason why the hunt leaves
 * it out. A row without a name ends the table. */
typedef struct SimHuntWord {
    const char *name;
    const char *text;
} SimHuntWord;

extern const SimHuntWord sim_hunt_lists[];
/* tests/test_hunt.c fails for a command, operation or setting that is neither drawn nor here.
 */
extern const SimHuntWord sim_hunt_left_out[];

#endif
