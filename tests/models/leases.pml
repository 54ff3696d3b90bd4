/* Leases for the primary of a shard, granted by the voters of a Raft log. The code is in
 * core/node/raft/lease.c.
 *
 * The log replaces the primary at any point of a change of the voters from {0,1,2} to {1,2,3}
 * and back. The successor is a new primary, or a node that fences the shard to take its slots. Once
 * the successor has had the grants of a majority, the old primary must never serve again.
 *
 * Time passes in ticks. Any step may come arbitrarily late, which stands for lost and delayed
 * messages. The model allows more than the design: a voter grants the successor on its word, and
 * the old primary although its own map is newer. Refusing these serves progress, not safety.
 * A newer configuration only restricts voters and the old primary, so they take one only when the
 * leader needs that.
 */
#ifndef LEASE
#define LEASE 1 /* ticks; `./dev sweep` takes 2, so that timers overlap in part */
#endif
#define VOTERS 4

/* The rules. tests/models/check.sh leaves out each in turn, and requires a counterexample. */
#define FROM_REQUEST 1    /* A primary counts a grant from the time of its request. */
#define NO_EARLIER 2      /* A voter never grants an earlier epoch than it has granted. */
#define EPOCH_STORED 3    /* A voter stores an epoch before it grants it. */
#define GRANT_ENDED 4     /* A voter grants the successor only when its last grant has ended. */
#define RESTART_WAITS 5   /* After a restart, a voter assumes that it has just granted. */
#define NEWS_DATED 6      /* News of a resignation or death ends only the grants before it. */
#define LATE_IGNORED 7    /* A primary that resigns ignores answers to its earlier requests. */
#define WIPED_SILENT 8    /* A wiped voter does not grant as its former self. */
#define GRANT_NAMES 9     /* A grant names the voter's last configuration, and counts only at a
                           * primary that has applied it. */
#define JOINT_OLD 10      /* In a joint configuration, a lease needs the old majority. */
#define JOINT_NEW 11      /* In a joint configuration, a lease needs the new majority. */
#define JOINT_LASTS 12    /* The leader keeps a joint configuration for a lease length. */
#define FROM_COMMIT 13    /* That time counts from the commit, not from the append. */
#define EARLY_DROPS 14    /* It ends earlier only if each primary has dropped its older lease. */
#define EARLY_HOLDS 15    /* A successor must hold a lease of the joint configuration for that,
                           * because its predecessor may still have an older one. */
#define ONLY_NEXT 16      /* A grant may name the voter's applied configuration instead of a last
                           * one with the same votes, but only if none lies between them. */

byte without;
#define RULE(rule) (without != rule)

/* Configurations, in the order of the log. */
#define OLD 0
#define WISH 1 /* has the votes of OLD */
#define JOINT 2
#define NEW 3
#define JOINT_BACK 4
#define OLD_AGAIN 5
#define IS_JOINT(c) (c == JOINT || c == JOINT_BACK)
#define HAS_012(c) (c != NEW)
#define HAS_123(c) (c >= JOINT && c <= JOINT_BACK)

/* The log. */
byte appended = OLD;
byte committed = OLD;
byte joint_left;   /* ticks until the leader may end the joint configuration */
bool replaced;     /* the entry that names the successor is committed */
byte before = OLD; /* the last configuration committed before that entry */

/* The voters. */
byte names[VOTERS];        /* the configuration that its grants name */
byte granted_left[VOTERS]; /* ticks until its last grant to the old primary ends */
bool moved_on[VOTERS];     /* it knows that it has granted the successor */

/* The old primary may act on any configuration from `oldest` to `before`. */
byte oldest = OLD;
byte grant_left[VOTERS];
byte grant_names[VOTERS];
bool news_on_way; /* of a resignation or death; only used without NEWS_DATED */

/* The successor may act on any configuration from `before` to `committed`. */
bool successor_has[VOTERS];

byte v;

#define LEASE_QUORUM(has, c) \
    ((!HAS_012(c) || (c == JOINT && !RULE(JOINT_OLD)) || has(0, c) + has(1, c) + has(2, c) >= 2) && \
     (!HAS_123(c) || (c == JOINT && !RULE(JOINT_NEW)) || has(1, c) + has(2, c) + has(3, c) >= 2))

/* A voter that has stored `c`, and has applied only OLD, names this. */
#define NAMED(c) (c == WISH || (c == OLD_AGAIN && !RULE(ONLY_NEXT)) -> OLD : c)

#define COUNTS(i, c) (grant_left[i] > 0 && (grant_names[i] <= c || !RULE(GRANT_NAMES)))
#define FOR_SUCCESSOR(i, c) successor_has[i]

#define SERVES_UNDER(c) (oldest <= c && c <= before && LEASE_QUORUM(COUNTS, c))
#define SUCCEEDS_UNDER(c) (before <= c && c <= committed && LEASE_QUORUM(FOR_SUCCESSOR, c))
#define ANY(holds) \
    (holds(OLD) || holds(WISH) || holds(JOINT) || holds(NEW) || holds(JOINT_BACK) || holds(OLD_AGAIN))

inline tick() {
    for (v : 0 .. VOTERS - 1) {
        granted_left[v] = granted_left[v] - (granted_left[v] > 0);
        grant_left[v] = grant_left[v] - (grant_left[v] > 0);
        grant_names[v] = (grant_left[v] > 0 -> grant_names[v] : OLD)
    }
    v = 0;
    joint_left = joint_left - (joint_left > 0)
}

/* The old primary resigns or dies, and may then ask again with an old map. */
inline stop_serving() {
    for (v : 0 .. VOTERS - 1) {
        granted_left[v] = 0;
        grant_left[v] = (RULE(LATE_IGNORED) -> 0 : grant_left[v]);
        grant_names[v] = OLD
    }
    v = 0;
    oldest = OLD;
    news_on_way = !RULE(NEWS_DATED)
}

/* A smallest majority stores the last configuration: 1 and 2, or one of them with 0 and 3. */
inline commit(absent) {
    for (v : 0 .. VOTERS - 1) {
        names[v] = ((v == 0 -> absent != 0 && HAS_012(appended)
                            : (v == 3 -> absent != 0 && HAS_123(appended) : v != absent))
                    -> NAMED(appended) : names[v])
    }
    v = 0;
    committed = appended;
    before = (replaced -> before : committed);
    joint_left = (IS_JOINT(committed) && RULE(FROM_COMMIT) -> LEASE : joint_left)
}

#define MAY_END_JOINT (appended == committed && IS_JOINT(appended))

proctype voter(byte i) {
    do
    :: d_step { !moved_on[i] || !RULE(NO_EARLIER) ->
            granted_left[i] = LEASE;
            grant_left[i] = LEASE + !RULE(FROM_REQUEST);
            grant_names[i] = names[i] }
    :: d_step { replaced && (granted_left[i] == 0 || !RULE(GRANT_ENDED)) ->
            moved_on[i] = true;
            successor_has[i] = true }
    :: d_step { news_on_way -> granted_left[i] = 0 }
    /* A restart. The wait matters only to a voter that has not moved on. */
    :: d_step { moved_on[i] = moved_on[i] && RULE(EPOCH_STORED);
            granted_left[i] = (RULE(RESTART_WAITS) && !moved_on[i] -> LEASE : 0) }
    /* A wipe. Under the rule the voter is gone, like one that takes no more steps. */
    :: d_step { !RULE(WIPED_SILENT) -> moved_on[i] = false; granted_left[i] = LEASE }
    od
}

proctype others() {
    do
    :: d_step { tick() }
    :: d_step { stop_serving() }
    :: d_step { replaced = true }
    :: d_step { appended == committed && !IS_JOINT(appended) && appended < OLD_AGAIN ->
            appended++;
            joint_left = (IS_JOINT(appended) && !RULE(FROM_COMMIT) -> LEASE : 0) }
    :: d_step { committed < appended -> commit(0) }
    :: d_step { committed < appended -> commit(1) }
    :: d_step { committed < appended -> commit(2) }
    :: d_step { MAY_END_JOINT && (joint_left == 0 || !RULE(JOINT_LASTS) ||
                                  (replaced && (SUCCEEDS_UNDER(committed) || !RULE(EARLY_HOLDS)))) ->
            appended++;
            joint_left = 0 }
    :: d_step { MAY_END_JOINT && !replaced ->
            oldest = (RULE(EARLY_DROPS) -> committed : oldest);
            appended++;
            joint_left = 0 }
    :: d_step { ANY(SERVES_UNDER) && ANY(SUCCEEDS_UNDER) -> assert(false) }
    od
}

init {
    c_code { now.without = atoi(getenv("WITHOUT")); };
    atomic { run voter(0); run voter(1); run voter(2); run voter(3); run others() }
}
