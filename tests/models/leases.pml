/* Leases for the primary of a shard, granted by the voters of a Raft log. The code is in
 * core/node/raft/lease.c.
 *
 * The log replaces the primary, and changes the voters from {0,1,2} to {1,2,3}, in any order.
 * The successor is a new primary, or a node that fences the shard to take its slots. Once the
 * successor has had the grants of a majority, the old primary must never serve again.
 *
 * Time passes in ticks. Any step may come arbitrarily late, which stands for lost and delayed
 * messages. The model allows more than the design: a voter grants the successor on its word, and
 * the old primary although its own map is newer. Refusing these serves progress, not safety.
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

byte without;
#define RULE(rule) (without != rule)

/* Configurations. */
#define OLD 0
#define JOINT 1
#define NEW 2

/* The log. */
byte appended = OLD;
byte committed = OLD;
byte joint_left;   /* ticks until the leader may end the joint configuration */
bool replaced;     /* the entry that names the successor is committed */
byte before = OLD; /* the last configuration committed before that entry */

/* The voters. */
byte last[VOTERS];         /* the last configuration in the voter's log */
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

#define OLD_MAJORITY(has, c) (has(0, c) + has(1, c) + has(2, c) >= 2)
#define NEW_MAJORITY(has, c) (has(1, c) + has(2, c) + has(3, c) >= 2)
#define QUORUM(has, c) \
    ((c == NEW || OLD_MAJORITY(has, c)) && (c == OLD || NEW_MAJORITY(has, c)))
#define LEASE_QUORUM(has, c) \
    ((c == NEW || (c == JOINT && !RULE(JOINT_OLD)) || OLD_MAJORITY(has, c)) && \
     (c == OLD || (c == JOINT && !RULE(JOINT_NEW)) || NEW_MAJORITY(has, c)))

#define STORES(i, c) (last[i] >= c)
#define COUNTS(i, c) (grant_left[i] > 0 && (grant_names[i] <= c || !RULE(GRANT_NAMES)))
#define FOR_SUCCESSOR(i, c) successor_has[i]

#define SERVES_UNDER(c) (oldest <= c && c <= before && LEASE_QUORUM(COUNTS, c))
#define SUCCEEDS_UNDER(c) (before <= c && c <= committed && LEASE_QUORUM(FOR_SUCCESSOR, c))
#define OLD_PRIMARY_SERVES (SERVES_UNDER(OLD) || SERVES_UNDER(JOINT) || SERVES_UNDER(NEW))
#define SUCCESSOR_ACTS (SUCCEEDS_UNDER(OLD) || SUCCEEDS_UNDER(JOINT) || SUCCEEDS_UNDER(NEW))

#define MAY_END_EARLY \
    (replaced -> (SUCCEEDS_UNDER(JOINT) || !RULE(EARLY_HOLDS)) \
              : (oldest == JOINT || !RULE(EARLY_DROPS)))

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

proctype voter(byte i) {
    do
    :: d_step { last[i] < appended -> last[i]++ }
    :: d_step { !moved_on[i] || !RULE(NO_EARLIER) ->
            granted_left[i] = LEASE;
            grant_left[i] = LEASE + !RULE(FROM_REQUEST);
            grant_names[i] = last[i] }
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
    :: d_step { oldest < before -> oldest++ }
    :: d_step { replaced = true }
    :: d_step { appended == OLD ->
            appended = JOINT;
            joint_left = (RULE(FROM_COMMIT) -> 0 : LEASE) }
    :: d_step { committed < appended && QUORUM(STORES, appended) ->
            committed = appended;
            before = (replaced -> before : committed);
            joint_left = (committed == JOINT && RULE(FROM_COMMIT) -> LEASE : joint_left) }
    :: d_step { appended == JOINT && committed == JOINT &&
                (joint_left == 0 || MAY_END_EARLY || !RULE(JOINT_LASTS)) ->
            appended = NEW;
            joint_left = 0 }
    :: d_step { OLD_PRIMARY_SERVES && SUCCESSOR_ACTS -> assert(false) }
    od
}

init {
    c_code { now.without = atoi(getenv("WITHOUT")); };
    atomic { run voter(0); run voter(1); run voter(2); run voter(3); run others() }
}
