/* plant.h - planted bugs: each brings back a mistake of a naive system.
 *
 * They exist only in builds with -Dplanted_bugs=true. A check that never fails proves nothing.
 * So for each check there is a test that plants the bug for which the check was made and sees
 * that it is caught. In other builds ORR_PLANTED() is the constant false, and
 * OrrSettings.planted is ignored.
 */
#ifndef ORRERY_PLANT_H
#define ORRERY_PLANT_H

/* X(NAME, "name on the command line", "what the naive variant does") */
#define ORR_PLANTS(X)                                                                          \
    X(FAIL_BY_ONE_REPORT, "fail-by-one-report", "a single suspicion declares a node failed")   \
    X(ONE_WAY_LIVENESS, "one-way-liveness", "a node counts as alive if it can send")           \
    X(HEARD_IS_WELL, "heard-is-well", "one node that hears a primary prevents a failover")     \
    X(VOTE_NOT_PERSISTED, "vote-not-persisted", "a vote is sent before it is on disk")         \
    X(VOTE_TWICE, "vote-twice", "a voter forgets whom it voted for in an epoch")               \
    X(CLAIMS_UNVERSIONED, "claims-unversioned", "an old claim can replace a newer one")        \
    X(NO_FENCING, "no-fencing", "a primary serves without a majority of voters")               \
    X(NO_LEASE, "no-lease", "voters vote while the old primary may still serve")               \
    X(EQUAL_EPOCH_BY_ID, "equal-epoch-by-id", "of two primaries in an epoch a lower id wins")  \
    X(EQUAL_EPOCH_IGNORED, "equal-epoch-ignored", "two primaries in an epoch both stay")       \
    X(BUMPS_FORGET, "bumps-forget",                                                            \
      "after a new epoch, replicas count as never having followed their primary")              \
    X(OLDER_DATA_WIN, "older-data-win", "voters ignore which replica has the newest data")     \
    X(EPOCH_FORGOTTEN, "epoch-forgotten", "a node forgets epochs when it restarts")            \
    X(CLAIMS_FORGOTTEN, "claims-forgotten", "voters that restart forget who was elected")      \
    X(NEW_VOTERS_ALONE, "new-voters-alone", "new voters elect without the previous ones")      \
    X(FORGOTTEN_UNCOUNTED, "forgotten-uncounted",                                              \
      "majorities are counted without forgotten voters")                                       \
    X(WINNERS_FORGOTTEN, "winners-forgotten",                                                  \
      "a new primary obeys a FORGET of a node that had not heard of its election")             \
    X(WINNERS_FORGET, "winners-forget", "a new primary ignores leases granted with its vote")  \
    X(TIMEOUT_AT_ONCE, "timeout-at-once",                                                      \
      "a changed node-timeout applies to leases at once, node by node")                        \
    X(NO_GENERATION_CHECK, "no-generation-check", "replicas copy a primary without its data")  \
    X(PURGE_TOO_EARLY, "purge-too-early", "a replica drops its data before the copy is done")  \
    X(STALE_MAY_STAND, "stale-may-stand", "a replica takes over even with very old data")      \
    X(LEDGER_SILENT, "ledger-silent", "dropped writes are not listed")                         \
    X(NO_CLUSTER_CHECK, "no-cluster-check", "messages of other clusters are accepted")         \
    X(TOMBSTONES_SHORT, "tombstones-short", "a forgotten node is banned for 60 s only")        \
    X(SYNCS_UNLIMITED, "syncs-unlimited", "all replicas get full copies at the same time")     \
    X(SELF_REPLICATION, "self-replication", "a node can be told to replicate itself")          \
    X(WALL_CLOCK_TIMERS, "wall-clock-timers",                                                  \
      "timers and expiry follow the host's wall clock")                                        \
    X(CLOCK_SLEEPS, "clock-sleeps", "timers stand still while the host is suspended")          \
    X(ALL_STAND_AT_ONCE, "all-stand-at-once",                                                  \
      "candidates share an epoch and wait after a lost election")                              \
    X(DELETES_FORGOTTEN, "deletes-forgotten", "a replica ignores deletions")                   \
    X(NO_BULKHEAD, "no-bulkhead", "all workers of a client can wait for one slow node")        \
    X(NO_HEIRS, "no-heirs", "slots of a cache's dead node get no new owner")                   \
    X(SICK_DISK_STAYS, "sick-disk-stays",                                                      \
      "a primary with a full or slow disk stays, and learns late of failed writes")            \
    X(EMPTY_IN_SILENCE, "empty-in-silence", "a shard that lost its data is served silently")   \
    X(NO_DRAIN, "no-drain", "a slow owner keeps its slots")                                    \
    X(MOVED_UNREPLICATED, "moved-unreplicated",                                                \
      "a source deletes keys before the target's replicas have them")                          \
    X(TAKEN_UNTOLD, "taken-untold", "slots are taken over before other nodes know")            \
    X(GIVEN_UNTOLD, "given-untold", "a slot is served before a majority knows its owner")      \
    X(OLD_NEWS_COUNTS, "old-news-counts",                                                      \
      "messages that were delayed for minutes count as new")                                   \
    X(ANSWERS_ANSWERED, "answers-answered", "two nodes answer each other's refusals for ever") \
    X(COPIES_FORGOTTEN, "copies-forgotten",                                                    \
      "a new primary serves a half-moved slot before it knows the copies")                     \
    X(WALL_CLOCK_ONLY, "wall-clock-only", "lww stamps are the time of the writer's clock")     \
    X(TIES_BY_ARRIVAL, "ties-by-arrival",                                                      \
      "of two writes in a millisecond the first to arrive stays")                              \
    X(DELETES_GO_EARLY, "deletes-go-early", "an lww member drops a delete after two seconds")  \
    X(SUMS_BY_XOR, "sums-by-xor", "the sum of a slot is the XOR of its keys and values")       \
    X(NO_REBUILD, "no-rebuild", "an lww member that missed dropped deletes keeps its data")    \
    X(COUNTS_OVERWRITE, "counts-overwrite", "an increment is replicated as its result")        \
    X(EXPIRY_REWRITES, "expiry-rewrites",                                                      \
      "a new expiry is replicated as a write of the value")                                    \
    X(ACK_BEFORE_DISK, "ack-before-disk",                                                      \
      "a replica acknowledges writes before they are on its disk")                             \
    X(STALE_PLANS_RUN, "stale-plans-run", "a plan runs however late it arrives")               \
    X(PLAN_NOT_KEPT, "plan-not-kept", "a plan is neither on disk nor at replicas")             \
    X(PACE_IGNORED, "pace-ignored", "slots move at full speed under every strategy")           \
    X(OWNER_UNCHECKED, "owner-unchecked", "a primary serves any key, and never says MOVED")    \
    X(HOLES_REFUSED, "holes-refused", "a log torn by a power cut counts as damaged")           \
    X(RANGE_UNPAUSED, "range-unpaused", "a source takes writes while it hands slots over")     \
    X(RANGE_UNBOUND, "range-unbound", "a hand-over of slots ignores the source's epoch")       \
    X(RANGE_UNTHROTTLED, "range-unthrottled", "writes may outrun the move of their slots")     \
    X(STAGED_VISIBLE, "staged-visible", "a target shows and evicts keys before they are its")  \
    X(STAGED_DROPPED, "staged-dropped", "a target's new primary deletes a copy unasked")       \
    X(LEADER_IGNORED, "leader-ignored", "a Raft voter votes although it hears a leader")       \
    X(OLD_TERM_BY_COUNT, "old-term-by-count",                                                  \
      "a Raft leader commits an earlier term by count")                                        \
    X(ADDED_UNHELD, "added-unheld", "an added slot is served before other shards know of it")  \
    X(FORGET_AT_ONCE, "forget-at-once", "FORGET does not wait for the last writes of a node")

enum {
#define ORR_PLANT_BIT(name, text, meaning) ORR_PLANT_BIT_##name,
    ORR_PLANTS(ORR_PLANT_BIT)
#undef ORR_PLANT_BIT
        ORR_PLANT_COUNT
};

#ifdef ORR_PLANTED_BUGS
#define ORR_PLANTED(settings, name) (((settings)->planted >> ORR_PLANT_BIT_##name & 1u) != 0)
#else
#define ORR_PLANTED(settings, name) ((void)(settings), false)
#endif

#endif
