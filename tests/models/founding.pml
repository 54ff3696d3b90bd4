/* The switch of a running cluster from epoch-vote to a Raft log. The code is in
 * core/node/raft/founding.c, founding_waits.c and switch.c.
 *
 * Three members are the old voters, and member 2 alone is the voter of the log. Member 0 is the
 * primary that FOUND names, and member 1 is its replica. Two attempts to found may overlap or
 * follow each other, by one founder or by two. These must hold:
 *
 * - The members store entries of at most one log.
 * - A log does not start from a map that an election of epoch-vote changes, before or later.
 * - The primary does not serve after the old voters or the log have replaced it.
 *
 * A message that was sent can arrive at any later time and repeatedly. The model allows more than
 * the design: a member that has agreed still votes. That is safe, because the candidate must
 * agree, too.
 *
 * A member may give up the founder of attempt 0 at any time, as it does when that node is forgotten or
 * has lost its disk. That founder may still start its log. The model does not cover a founder that
 * lives and is the only voter of its log; only FORGET-LOST gives up such a node.
 *
 * A member may enter that log before its first entry arrives, and may give it up with the founder. The
 * design also waits until all members say that they have no entry. That wait only keeps a log alive
 * that could still elect a leader, so the model leaves it out.
 */
#ifndef LEASE
#define LEASE 1 /* ticks; `./dev sweep` takes 2, so that timers overlap in part */
#endif
#define MEMBERS 3
#define PRIMARY 0
#define REPLICA 1
#define LOG_VOTER 2

/* The rules. tests/models/check.sh leaves out each in turn, and requires a counterexample. */
#define SAME_MAP 1       /* A member agrees only if its map is the one in FOUND. */
#define AGREE_STORED 2   /* A member stores FOUND before it agrees. */
#define MAP_FROZEN 3     /* A member that has agreed changes the map no more. */
#define ONE_AT_A_TIME 4  /* A member that has agreed takes no other FOUND before the result. */
#define NO_TIMER 5       /* A member never gives up waiting for the result. */
#define ALL_AGREE 6      /* The founder starts the log only when all members have agreed. */
#define AGREE_NAMES 7    /* An agreement names its attempt. */
#define ABORT_NAMES 8    /* An abort names its attempt. */
#define ABORT_STORED 9   /* The founder stores an abort before it releases the members. */
#define START_STORED 10  /* The founder stores the start before it tells anybody. */
#define BOTH_OLD 11      /* A primary that has agreed needs a lease of the old voters. */
#define BOTH_NEW 12      /* It also needs a lease of the voters in FOUND. */
#define START_WAITS 13   /* For a lease length, a voter of the new log grants no other primary. */
#define LOG_ENDS_RENEWAL 14 /* A voter in the log renews no lease of the founding. */
#define ORPHAN_WAITS 15  /* A member that has given up the founder serves and stands only in a log. */
#define ORPHAN_IGNORES 16 /* It takes no more messages of that founder. */
#define ONLY_EMPTY 17     /* A member gives up a log only if it has no entry of it. */

byte without;
#define RULE(rule) (without != rule)

/* The attempts, 0 and 1. The messages FOUND exist from the beginning. */
bool started[2]; /* the founder has told of this result */
bool aborted[2];
byte agreed[2]; /* a bit for each member whose agreement was sent */
byte orphans;   /* This has a bit for each member that has given up the founder of attempt 0. */
byte entered;   /* This has a bit for each attempt of whose log a member has stored an entry. */
byte no_entry;  /* This has a bit for each member that is in the log of attempt 0 without an entry. */

/* The phase of a member is FREE, IN_LOG, or WAITING + the attempt that it has agreed to. */
#define FREE 0
#define IN_LOG 1
#define WAITING 2
byte phase[MEMBERS];
byte granted_left[MEMBERS]; /* ticks until the member's last grant to the primary ends */
bool voted[MEMBERS];        /* for the replica, under epoch-vote */

/* The primary's grants, and those of them that it requested while it was FREE. */
byte grant_left[MEMBERS];
byte old_grant_left[MEMBERS];
byte renewed_left; /* of its lease from the voter in FOUND, before that has entered the log */

bool elected;  /* the replica has won under epoch-vote, so its map differs from FOUND */
bool replaced; /* the voter of the log has granted a successor */

byte m;

#define BIT(member) (1 << (member))
#define MAJORITY(left) ((left[0] > 0) + (left[1] > 0) + (left[2] > 0) >= 2)
#define NEW_LEASE (grant_left[LOG_VOTER] > 0)
#define NEEDS_LOG(i) ((orphans & BIT(i)) && RULE(ORPHAN_WAITS))
#define PRIMARY_SERVES \
    (MAJORITY(old_grant_left) || \
     (phase[PRIMARY] == FREE && MAJORITY(grant_left)) || \
     (phase[PRIMARY] == IN_LOG && NEW_LEASE) || \
     (phase[PRIMARY] >= WAITING && (MAJORITY(grant_left) || !RULE(BOTH_OLD)) && \
      (renewed_left > 0 || !RULE(BOTH_NEW))))

#define HEARD(a) (RULE(AGREE_NAMES) -> agreed[a] : agreed[0] | agreed[1])
#define ENOUGH(a) (HEARD(a) == 7 || (!RULE(ALL_AGREE) && HEARD(a) == BIT(1) + BIT(2)))
#define MAY_AGREE(i) \
    ((phase[i] == FREE || (phase[i] >= WAITING && !RULE(ONE_AT_A_TIME))) && \
     (i != REPLICA || !elected || !RULE(SAME_MAP)))
#define RELEASED(a) (aborted[a] || (aborted[1 - (a)] && !RULE(ABORT_NAMES)))
#define HEARS_FOUNDER(i, a) (a == 1 || !(orphans & BIT(i)) || !RULE(ORPHAN_IGNORES))
#define HEARS_LOG(i, a) ((entered & BIT(a)) || (started[a] && HEARS_FOUNDER(i, a)))
#define MAY_ENTER(i, a) (phase[i] != IN_LOG && HEARS_LOG(i, a))
#define IS_EMPTY(i) (no_entry & BIT(i))

inline agree(i, a) {
    phase[i] = WAITING + a;
    agreed[a] = agreed[a] | BIT(i)
}

/* A primary that gives up the founder drops its leases, and requests none without a log. */
inline give_up(i) {
    phase[i] = FREE;
    orphans = orphans | BIT(i);
    no_entry = no_entry & ~BIT(i);
    for (m : 0 .. MEMBERS - 1) {
        grant_left[m] = (NEEDS_LOG(PRIMARY) -> 0 : grant_left[m]);
        old_grant_left[m] = (NEEDS_LOG(PRIMARY) -> 0 : old_grant_left[m])
    }
    m = 0
}

inline store_entry(i, a) {
    entered = entered | BIT(a);
    no_entry = no_entry & ~BIT(i)
}

inline enter(i) {
    phase[i] = IN_LOG;
    orphans = orphans & ~BIT(i);
    granted_left[i] = (RULE(START_WAITS) -> LEASE : granted_left[i])
}

inline tick() {
    for (m : 0 .. MEMBERS - 1) {
        granted_left[m] = granted_left[m] - (granted_left[m] > 0);
        grant_left[m] = grant_left[m] - (grant_left[m] > 0);
        old_grant_left[m] = old_grant_left[m] - (old_grant_left[m] > 0)
    }
    m = 0;
    renewed_left = renewed_left - (renewed_left > 0)
}

proctype member(byte i) {
    do
    :: d_step { MAY_AGREE(i) && HEARS_FOUNDER(i, 0) -> agree(i, 0) }
    :: d_step { MAY_AGREE(i) -> agree(i, 1) }
    :: d_step { phase[i] >= WAITING && (RELEASED(phase[i] - WAITING) || !RULE(NO_TIMER)) ->
            phase[i] = FREE }
    :: d_step { phase[i] == WAITING -> give_up(i) }
    :: d_step { phase[i] == IN_LOG && (IS_EMPTY(i) || !RULE(ONLY_EMPTY)) -> give_up(i) }
    :: d_step { MAY_ENTER(i, 0) -> enter(i); no_entry = no_entry | BIT(i) }
    :: d_step { IS_EMPTY(i) && HEARS_LOG(i, 0) -> store_entry(i, 0) }
    :: d_step { MAY_ENTER(i, 1) -> enter(i); store_entry(i, 1) }
    /* In the log only its voter grants, and its vote under epoch-vote binds it no longer. */
    :: d_step { !NEEDS_LOG(PRIMARY) && (phase[i] == IN_LOG -> i == LOG_VOTER && !replaced : !voted[i]) ->
            granted_left[i] = LEASE;
            grant_left[i] = LEASE;
            old_grant_left[i] = (phase[PRIMARY] == FREE -> LEASE : old_grant_left[i]) }
    :: d_step { i == LOG_VOTER && (phase[i] != IN_LOG || !RULE(LOG_ENDS_RENEWAL)) ->
            renewed_left = LEASE }
    :: d_step { phase[i] != IN_LOG && granted_left[i] == 0 -> voted[i] = true }
    /* A restart. */
    :: d_step { granted_left[i] = LEASE;
            phase[i] = (phase[i] >= WAITING && !RULE(AGREE_STORED) -> FREE : phase[i]) }
    od
}

/* A founder that restarts without a stored result may decide again. */
proctype founder(byte a) {
    do
    :: d_step { ENOUGH(a) && (!aborted[a] || !RULE(ABORT_STORED)) -> started[a] = true }
    :: d_step { !started[a] || !RULE(START_STORED) -> aborted[a] = true }
    od
}

proctype others() {
    do
    :: d_step { tick() }
    :: d_step { voted[0] + voted[1] + voted[2] >= 2 &&
                ((phase[REPLICA] == FREE && !NEEDS_LOG(REPLICA)) ||
                 (phase[REPLICA] >= WAITING && !RULE(MAP_FROZEN))) ->
            elected = true }
    :: d_step { phase[LOG_VOTER] == IN_LOG && !IS_EMPTY(LOG_VOTER) && granted_left[LOG_VOTER] == 0 -> replaced = true }
    :: d_step { assert(entered != 3);
            assert(!(elected && (started[0] || started[1])));
            assert(!(PRIMARY_SERVES && (elected || replaced))) }
    od
}

init {
    c_code { now.without = atoi(getenv("WITHOUT")); };
    atomic { run member(0); run member(1); run member(2); run founder(0); run founder(1); run others() }
}
