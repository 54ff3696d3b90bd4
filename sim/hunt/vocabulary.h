/* vocabulary.h - the tables from which the hunt draws, as templates (template.h).
 *
 * A scenario has traits. Its cluster gives it the first ones, and each row that is drawn may
 * add more. A row is drawn only if the traits fit it. So the expectations, which are drawn
 * last, are exactly those that the settings promise under the drawn faults.
 */
#ifndef SIM_VOCABULARY_H
#define SIM_VOCABULARY_H

#include <stdint.h>

#define HUNT_TRAIT(number) (UINT64_C(1) << (number))

/* The cluster and its clients have these traits. */
#define HUNT_TUNABLE HUNT_TRAIT(0)   /* Commands may change settings. */
#define HUNT_NODES HUNT_TRAIT(1)     /* There are several nodes. */
#define HUNT_FEW_NODES HUNT_TRAIT(2) /* There are fewer than four. */
#define HUNT_SHARDS HUNT_TRAIT(3)    /* There are several shards. */
#define HUNT_REPLICAS HUNT_TRAIT(4)
#define HUNT_SPARES HUNT_TRAIT(5)
#define HUNT_STORE HUNT_TRAIT(6)
#define HUNT_CLIENTS HUNT_TRAIT(7)
#define HUNT_LWW HUNT_TRAIT(8)     /* A node is set to lww at some time. */
#define HUNT_PRIMARY HUNT_TRAIT(9) /* A node is set to async or cache at some time. */
#define HUNT_ENDS_LWW HUNT_TRAIT(10)
#define HUNT_CACHE HUNT_TRAIT(11)
#define HUNT_LOWEST_ID HUNT_TRAIT(12)
#define HUNT_ALL_VOTE HUNT_TRAIT(13)
#define HUNT_FEW_VOTERS HUNT_TRAIT(14) /* There are fewer than three. */
#define HUNT_MAXMEMORY HUNT_TRAIT(15)
#define HUNT_UNSYNCED HUNT_TRAIT(16)      /* Nodes acknowledge writes before they sync them. */
#define HUNT_SHORT_BACKLOG HUNT_TRAIT(17) /* Lost writes may not fit the backlog. */
#define HUNT_OLD_NODES HUNT_TRAIT(18)     /* Some nodes behave as release 0.1.0. */
#define HUNT_REFUSALS HUNT_TRAIT(19)      /* A healthy cluster may refuse writes. */
#define HUNT_RESENDS HUNT_TRAIT(20)       /* A client repeats increments without an answer. */
#define HUNT_TOKENS HUNT_TRAIT(21)
#define HUNT_SHARED_KEYS HUNT_TRAIT(22)
#define HUNT_BULK HUNT_TRAIT(23) /* Clients write megabytes in a second. */
#define HUNT_OLD_KEYS HUNT_TRAIT(24)

/* Commands add these traits. */
#define HUNT_WIPED HUNT_TRAIT(25) /* A node loses data that it had synced. */
#define HUNT_TAKEOVER HUNT_TRAIT(26)
#define HUNT_FORCED HUNT_TRAIT(27) /* A replica may take over without old data. */
#define HUNT_LYING_DISK HUNT_TRAIT(28)
#define HUNT_TIMERS HUNT_TRAIT(29) /* A monotonic clock jumps. */
#define HUNT_SLOW_DISK HUNT_TRAIT(30)
#define HUNT_REMOVED HUNT_TRAIT(31) /* A node leaves with writes that only it has. */
#define HUNT_KEY_MOVES HUNT_TRAIT(32)
#define HUNT_PLANS HUNT_TRAIT(33)
#define HUNT_POWER HUNT_TRAIT(34) /* A node loses the writes that it had not synced. */

/* These traits follow from the others. */
#define HUNT_NO_ELECTION HUNT_TRAIT(35)  /* A primary may lack a true majority. */
#define HUNT_TWO_SERVERS HUNT_TRAIT(36)  /* Two nodes may serve a slot. */
#define HUNT_UNLISTED HUNT_TRAIT(37)     /* Writes may be lost without a ledger. */
#define HUNT_LWW_UNJUDGED HUNT_TRAIT(38) /* The checks of lww cannot follow the members. */
#define HUNT_MOVES_WAIT HUNT_TRAIT(39)   /* A move may wait for an operator at the end. */
#define HUNT_NEEDS_REPAIR HUNT_TRAIT(40) /* The whole cluster may do so. */

#define HUNT_LOSSY HUNT_TRAIT(41)    /* The network loses packets also after the faults. */
#define HUNT_WARMABLE HUNT_TRAIT(42) /* There is the fleet `warmed`. */
#define HUNT_WARMS HUNT_TRAIT(43)
#define HUNT_RAFT HUNT_TRAIT(44) /* The cluster begins with `coordination: raft`. */
#define HUNT_FLUSHED                                                                           \
    HUNT_TRAIT(45) /* An operator deletes keys, and only the model knows which. */
#define HUNT_SMALL HUNT_TRAIT(46)       /* The user has asked for small runs. */
#define HUNT_KEEPS_KIND HUNT_TRAIT(47)  /* The user has fixed the coordination. */
#define HUNT_ROAMS HUNT_TRAIT(48)       /* A node changes its address. */
#define HUNT_MANY_VOTERS HUNT_TRAIT(49) /* A majority remains if two nodes of a shard stop. */
#define HUNT_RESETS HUNT_TRAIT(50)      /* A replica gets CLUSTER RESET. */
#define HUNT_LOST_DISK HUNT_TRAIT(51)
#define HUNT_CHANGES_SHARD HUNT_TRAIT(52) /* A replica is told to follow another shard. */
#define HUNT_NEW_IDS HUNT_TRAIT(53)       /* A node returns under another id. */
#define HUNT_LOST_SHARD HUNT_TRAIT(54)    /* All nodes of a shard lose their disks. */
#define HUNT_SWITCHES HUNT_TRAIT(55)      /* The running cluster switches to Raft. */
#define HUNT_READMITS HUNT_TRAIT(56)      /* A forgotten member is met again. */
#define HUNT_OPENS_BY_HAND                                                                     \
    HUNT_TRAIT(57) /* An operator opens a slot, and later calls the move off. */
#define HUNT_MISTAKES HUNT_TRAIT(58)   /* The user has asked for runs with mistakes. */
#define HUNT_UNATTENDED HUNT_TRAIT(59) /* The user has asked for unattended runs. */
#define HUNT_ROUTINE HUNT_TRAIT(60)    /* The user has asked for routine runs. */
#define HUNT_NEW_KEYS                                                                          \
    HUNT_TRAIT(61)               /* The fleet `log` of a routine run writes each key once. */
#define HUNT_GONE HUNT_TRAIT(62) /* A node is stopped for good, and its ledger with it. */
#define HUNT_THIN_SHARD HUNT_TRAIT(63) /* A shard has no slots, or only the busy ones. */

typedef struct SimHuntRow {
    unsigned weight; /* A row without a weight ends the table. */
    const char *text;
    uint64_t needs;  /* The scenario must have all of these traits, */
    uint64_t unless; /* and none of these. */
    uint64_t adds;
    /* An operator gives this command when the faults are over, or NULL. The word `{again}`
     * stands for the drawn command without its duration. */
    const char *closing;
} SimHuntRow;

/* draw_timeline.c has a picture of these parts of an episode. */
typedef enum SimHuntPart {
    HUNT_LAG,
    HUNT_FAULT,
    HUNT_OPERATION,
    HUNT_DEPOSITION,
    HUNT_TRIGGER,
    HUNT_DEATH, /* Every run has all rows of this part and the following ones. */
    HUNT_RELAY_CUT,
    HUNT_ONE_WAY_CUT,
    HUNT_RELAY_STEP,
    HUNT_DEPARTURE,
    HUNT_JOINT_DEPARTURE,
    HUNT_BAN,
    HUNT_MISSED_CHANGE,
    HUNT_RETURN,
    HUNT_MISHAP,
    HUNT_MISTAKE,
    HUNT_DURING_REFILL,
    HUNT_PARTS,
} SimHuntPart;

/* Each run switches some features on, and draws its commands from those alone. */
typedef struct SimHuntFeature {
    unsigned percent; /* A feature without a chance ends the table. */
    SimHuntPart part;
    const SimHuntRow *rows;
    uint64_t needs;
} SimHuntFeature;

/* Several tables share these parts of rows. */
#define BOTH_KINDS (HUNT_LWW | HUNT_PRIMARY)
#define UNSWITCHABLE (HUNT_RAFT | HUNT_LOWEST_ID | HUNT_OLD_NODES | HUNT_KEEPS_KIND)
#define LAST_KIND "restart any with replication={last-kind} active-replica=no"
#define ADD_SLOT "admin primaries CLUSTER ADDSLOTS {one-slot}"

extern const SimHuntFeature sim_hunt_features[];
/* These tables belong to no feature, and only runs of `--stale-disk` and `--reassign` use them.
 */
extern const SimHuntRow sim_hunt_disk_lags[];
extern const SimHuntRow sim_hunt_unstored_changes[];
extern const SimHuntRow sim_hunt_later_changes[];
extern const SimHuntRow sim_hunt_cut_restarts[];
extern const SimHuntRow sim_hunt_shard_kinds[];
extern const SimHuntRow sim_hunt_absences[];
extern const SimHuntRow sim_hunt_seizures[];
extern const SimHuntRow sim_hunt_returns[];
extern const SimHuntRow sim_hunt_owner_changes[];
extern const SimHuntRow sim_hunt_detours[];
extern const SimHuntRow sim_hunt_range_moves[];
extern const SimHuntRow sim_hunt_empty_returns[];
extern const SimHuntRow sim_hunt_outages[];
extern const SimHuntRow sim_hunt_slow_successors[];
extern const SimHuntRow sim_hunt_isolations[];
extern const SimHuntRow sim_hunt_side_changes[];
extern const SimHuntRow sim_hunt_cut_ends[];
extern const SimHuntRow sim_hunt_partial_cuts[];
extern const SimHuntRow sim_hunt_owner_bans[];
extern const SimHuntRow sim_hunt_after_bans[];
extern const SimHuntRow sim_hunt_offers[];
extern const SimHuntRow sim_hunt_gifts[];
extern const SimHuntRow sim_hunt_proposals[];
extern const SimHuntRow sim_hunt_jams[];
/* In these tables the weight is a chance in percent, and each row is drawn by itself. */
extern const SimHuntRow sim_hunt_settings[];
extern const SimHuntRow sim_hunt_owner_settings[]; /* `--owners` draws these afterwards. */
extern const SimHuntRow sim_hunt_machines[];
extern const SimHuntRow sim_hunt_fleets[];
extern const SimHuntRow sim_hunt_small_fleets[];
/* `--dense` draws these after the other settings. */
extern const SimHuntRow sim_hunt_dense_settings[];
/* `--contention` draws these after the other settings and machines, and in place of the fleets.
 */
extern const SimHuntRow sim_hunt_contention_settings[];
extern const SimHuntRow sim_hunt_contention_machines[];
extern const SimHuntRow sim_hunt_contention_fleets[];
extern const SimHuntRow sim_hunt_consequences[]; /* These rows only add traits. */
extern const SimHuntRow sim_hunt_expectations[];

/* A list that templates can name, or a part of the language with the reason why the hunt leaves
 * it out. A row without a name ends the table. */
typedef struct SimHuntWord {
    const char *name;
    const char *text;
} SimHuntWord;

extern const SimHuntWord sim_hunt_lists[];
/* tests/sim/test_hunt.c fails for a command, operation or setting that is neither drawn nor
 * here.
 */
extern const SimHuntWord sim_hunt_left_out[];

#endif
