/* What is measured over a whole run, or a part of it, and compared with a bound at the end. */
#include "grammar.h"

#define C SIM_CONTEXT_CHECK
#define PERIOD (SIM_IS_NUMBER | SIM_TAKES_PERIOD)
#define OF SIM_TAKES_OF
#define OUTSIDE SIM_TAKES_OUTSIDE
#define SAFETY SIM_IS_SAFETY
#define NUMBER SIM_IS_NUMBER

const SimRow sim_grammar_numbers[] = {
    /* owners */
    {SIM_CHECK_OWNERSHIP_CHANGES, C, "ownership changes [of <of:shard>] <bound:bound-count>",
     "Number of times that another node became primary of a shard; without `of`, of all shards "
     "together",
     "ownership changes of shard a <= 1", PERIOD | SAFETY, NULL},
    {SIM_CHECK_OWNERSHIP_CHANGES, C, "ownership changes per shard <bound:bound-count>",
     "The same, for the shard with the most changes", "ownership changes per shard <= 1",
     PERIOD | SAFETY | SIM_PER_SHARD, NULL},
    {SIM_CHECK_OWNERSHIP_CHANGES, C, "no ownership change [of <of:shard>]", "None at all",
     "no ownership change", PERIOD | SAFETY | SIM_MEANS_NONE, NULL},
    {SIM_CHECK_PROMOTIONS, C, "promotions [of <who:target>] <bound:bound-count>",
     "Number of times that a node (or one of these) became primary", "promotions of n2 = 0",
     PERIOD | SAFETY, NULL},
    {SIM_CHECK_PROMOTIONS, C, "no promotion [of <who:target>]", "None at all", "no promotion",
     PERIOD | SAFETY | SIM_MEANS_NONE, NULL},
    {SIM_CHECK_LEADER_CHANGES, C, "leader changes <bound:bound-count>",
     "With raft, the number of terms that got a leader after the first", "leader changes <= 1",
     PERIOD, NULL},
    {SIM_CHECK_ELECTIONS, C, "elections <bound:bound-count>",
     "Number of attempts to be elected", "elections = 0", PERIOD, NULL},
    {SIM_CHECK_ELECTIONS, C, "no election", "None at all", "no election",
     PERIOD | SIM_MEANS_NONE, NULL},
    {SIM_CHECK_EXPIRED_ATTEMPTS, C, "expired attempts <bound:bound-count>",
     "Number of attempts to be elected that got no majority in time", "expired attempts = 0",
     PERIOD, NULL},
    {SIM_CHECK_FALSE_VERDICTS, C, "false verdicts <bound:bound-count>",
     "Number of times that a node was declared failed although it ran and a majority of the "
     "voters could reach it",
     "false verdicts = 0", PERIOD | SAFETY, NULL},
    {SIM_CHECK_FAILOVER_TIME, C, "failover time [of <of:shard>] <bound:bound-duration>",
     "Longest time from the failure of a primary until its slots are served again",
     "failover time <= 10.5s", PERIOD, NULL},
    {SIM_CHECK_DETECTION_TIME, C, "detection time [of <who:target>] <bound:bound-duration>",
     "Longest time from the failure of a node until a majority declares it failed",
     "detection time <= 8.5s", PERIOD, NULL},
    {SIM_CHECK_FENCE_TIME, C, "fence time [of <who:target>] <bound:bound-duration>",
     "Longest time from the isolation of a primary until its last acknowledged write",
     "fence time <= 5.5s", PERIOD | SAFETY, NULL},
    {SIM_CHECK_AGREEMENT_TIME, C,
     "time to agreement after <since:moment> <bound:bound-duration>",
     "Time until all live nodes have the same view of the cluster",
     "time to agreement after kill <= 10s", NUMBER, NULL},

    /* writes */
    {SIM_CHECK_WRITES_LOST, C,
     "[acknowledged] writes lost [of <of:target>] <bound:bound-count>",
     "Acknowledged writes that are gone at the end. `of` selects the nodes that acknowledged "
     "them. Undecided if it depends on slots that have no owner at the end",
     "acknowledged writes lost of n1 <= 1700", PERIOD | SAFETY | OF, NULL},
    {SIM_CHECK_WRITES_LOST, C, "no acknowledged write [is] lost", "None at all",
     "no acknowledged write is lost", PERIOD | SAFETY | OF | SIM_MEANS_NONE, NULL},
    {SIM_CHECK_WRITES_LOST, C, "no acknowledged write is lost <choice=- | unless unsynced>",
     "None, except writes that `appendfsync` did not yet require on disk when their node "
     "lost power. A plain `kill` excuses none, unless the node or its disk was stalled",
     "no acknowledged write is lost unless unsynced", PERIOD | SAFETY | OF | SIM_MEANS_NONE,
     NULL},
    {SIM_CHECK_LOST_IN_LEDGER, C, "every lost write is in the [loss] ledger",
     "The loss ledgers list exactly the acknowledged writes that are lost. A write that was on "
     "no disk when all its copies lost power cannot be listed, and fails this check. So does a "
     "write that is listed only by a node that is down at the end",
     "every lost write is in the ledger", NUMBER | SAFETY, NULL},
    {SIM_CHECK_LOST_IN_LEDGER, C,
     "every lost write is in the ledger <choice=- | unless unsynced>",
     "The same, except for writes that were on no disk",
     "every lost write is in the ledger unless unsynced", NUMBER | SAFETY, NULL},
    {SIM_CHECK_LOST_IN_LEDGER, C,
     "every lost write is in the ledger <choice=- | - | unless incomplete>",
     "The same, except for deletes and moved keys if a node has said that its ledger is "
     "incomplete",
     "every lost write is in the ledger unless incomplete", NUMBER | SAFETY, NULL},
    {SIM_CHECK_LEDGER_COUNT, C, "ledger lists <bound:bound-count> [writes]",
     "Number of writes in all loss ledgers together", "ledger lists exactly 1000 writes",
     NUMBER | SAFETY, NULL},
    {SIM_CHECK_LOST_BETWEEN, C,
     "lost writes were acknowledged between <from:moment> and <to:moment>",
     "Every lost write was acknowledged in this period, and, with `of`, by one of these nodes",
     "lost writes were acknowledged between cut -100ms and cut +5.5s", NUMBER | SAFETY | OF,
     NULL},
    {SIM_CHECK_ACKNOWLEDGES_NOTHING, C, "<who:target> acknowledges no write",
     "These nodes acknowledge no write in this period",
     "n1 acknowledges no write after cut +5.5s", PERIOD | SAFETY, NULL},
    {SIM_CHECK_KEYS_LOST, C, "keys lost [of <of:target>] <bound:bound-count>",
     "Number of acknowledged keys that no owner has at the end", "keys lost = 0",
     PERIOD | SAFETY | OF, NULL},
    {SIM_CHECK_KEYS_LOST, C, "no key [is] lost", "None at all", "no key is lost",
     PERIOD | SAFETY | OF | SIM_MEANS_NONE, NULL},
    {SIM_CHECK_KEYS_DELETED, C, "keys deleted [of <of:target>] <bound:bound-count>",
     "Number of keys that owners deleted although no client asked for it", "keys deleted = 0",
     PERIOD | SAFETY | OF, NULL},
    {SIM_CHECK_KEYS_DELETED, C, "no key [is] deleted", "None at all", "no key is deleted",
     PERIOD | SAFETY | OF | SIM_MEANS_NONE, NULL},
    {SIM_CHECK_COUNTED_TWICE, C, "increments applied twice <bound:bound-count>",
     "Sum by which counters at the end exceed the number of `incr` operations that may have "
     "taken effect; missing increments count as lost writes",
     "increments applied twice = 0", NUMBER | SAFETY, NULL},
    {SIM_CHECK_COUNTED_TWICE, C, "no increment [is] applied twice", "None at all",
     "no increment is applied twice", NUMBER | SAFETY | SIM_MEANS_NONE, NULL},
    {SIM_CHECK_STALENESS, C, "reads [of <of:target>] [are] stale by <bound:bound-duration>",
     "Greatest age of a value that a client read, counted from the acknowledgement of a newer "
     "value to the start of the read. It can be above 0 at replicas (fleets with `read "
     "replicas`), and after lost writes",
     "reads stale by <= 1s", PERIOD | SAFETY | OF | OUTSIDE, NULL},
    {SIM_CHECK_TTL_ERROR, C, "TTLs off by <bound:bound-duration>",
     "Greatest difference between the time at which a key expired and the time at which it "
     "should",
     "TTLs off by <= 1s", PERIOD | SAFETY, NULL},

    /* copies */
    {SIM_CHECK_FULL_SYNCS_AT_ONCE, C,
     "full syncs (<bound:bound-count> at once | at once <bound:bound-count>)",
     "Greatest number of full copies that a primary sends at the same time",
     "full syncs <= 2 at once", PERIOD | SAFETY, NULL},
    {SIM_CHECK_FULL_SYNCS_PER_REPLICA, C,
     "full syncs (<bound:bound-count> per replica | per replica <bound:bound-count>)",
     "Greatest number of full copies that one replica began to receive",
     "full syncs <= 2 per replica", PERIOD | SAFETY, NULL},
    {SIM_CHECK_FULL_SYNCS, C, "full syncs [of <who:target>] <bound:bound-count>",
     "Number of full copies that were begun", "full syncs <= 4", PERIOD, NULL},

    /* service */
    {SIM_CHECK_AVAILABILITY, C, "availability [of <of:target>] <bound:bound-percent>",
     "Share of operations that succeed within their timeout",
     "availability of clients in east >= 99% outside faults", PERIOD | OF | OUTSIDE, NULL},
    {SIM_CHECK_LATENCY, C,
     "<choice:percentile> of <count:operation> [of <of:target>] <bound:bound-duration>",
     "Latency of successful operations", "p99 of set <= 250ms outside faults",
     PERIOD | OF | OUTSIDE, NULL},
    {SIM_CHECK_LATENCY_RATIO, C,
     "<choice:percentile> of <count:operation> [of <of:target>] <bound:bound-factor> [(before "
     "| baseline)]",
     "Latency of successful operations, relative to the time before the first fault or plan",
     "p99 of set <= 5x baseline", PERIOD | OF | OUTSIDE, NULL},
    {SIM_CHECK_THROUGHPUT_OTHERS, C, "throughput of the others <bound:bound-percent>",
     "Successful operations per second on nodes without a fault, relative to the time before "
     "the first fault, in the worst 5 s",
     "throughput of the others >= 95%", PERIOD, NULL},
    {SIM_CHECK_THROUGHPUT, C, "throughput [of <of:target>] <bound:bound-percent>",
     "Successful operations per second, relative to the time before the first fault, in the "
     "worst 5 s",
     "throughput of clients in west >= 90%", PERIOD | OF | OUTSIDE, NULL},
    {SIM_CHECK_BLOCKED_WORKERS, C, "blocked workers [of <of:target>] <bound:bound-percent>",
     "Greatest share of workers that wait for an answer for longer than a tenth of their "
     "timeout",
     "blocked workers <= 5%", PERIOD | OF, NULL},
    {SIM_CHECK_REDIRECTS, C, "redirects per request <bound:bound-count>",
     "Greatest number of times that one request was sent again, because of MOVED, ASK or nodes "
     "that did not answer",
     "redirects per request <= 3", PERIOD | OF, NULL},
    {SIM_CHECK_HIT_RATE, C, "hit rate [of <of:target>] <bound:bound-percent>",
     "Share of reads that find a key", "hit rate >= 95%", PERIOD | OF | OUTSIDE, NULL},
    {SIM_CHECK_STORE_FETCHES, C, "fetches per second <bound:bound-count>",
     "Fetches from the backing stores in the busiest second, also refused ones",
     "fetches per second <= 200", PERIOD, NULL},
    {SIM_CHECK_STORE_LOAD, C, "store load <bound:bound-factor> [(before | baseline)]",
     "Fetches per second from the backing store, relative to the time before the first fault, "
     "in the worst second",
     "store load <= 3x", PERIOD, NULL},

    {SIM_CHECK_FETCHES_REFUSED, C, "refused fetches <bound:bound-count>",
     "Number of fetches that a backing store refused or had no room to queue",
     "refused fetches <= 100", PERIOD | OUTSIDE, NULL},
    {SIM_CHECK_REFUSALS, C,
     "refusals [with <name:reason>] [of <of:target>] <bound:bound-count>",
     "Number of operations that ended with an error, or with this error from the last node "
     "that was asked",
     "refusals with CLUSTERDOWN = 0", PERIOD | OF | OUTSIDE, NULL},
    {SIM_CHECK_REFUSALS, C, "no refusal [with <name:reason>]", "None at all",
     "no refusal with MISCONF", PERIOD | OF | OUTSIDE | SIM_MEANS_NONE, NULL},
    {SIM_CHECK_COMMANDS_REFUSED, C,
     "refused commands [with <name:reason>] [of <action:action>] <bound:bound-count>",
     "Number of operators' commands that a node refused, or that reached no running node; `of` "
     "selects a line of the timeline",
     "refused commands with ERR = 0", PERIOD, NULL},
    {SIM_CHECK_COMMANDS_REFUSED, C, "no command [is] refused [with <name:reason>]",
     "None at all", "no command is refused", PERIOD | SIM_MEANS_NONE, NULL},

    /* cost */
    {SIM_CHECK_REFUSED_FRAMES, C, "refused frames [of <who:target>] <bound:bound-count>",
     "Number of messages that were refused because they came from other clusters or forgotten "
     "nodes",
     "refused frames >= 1", PERIOD, NULL},
    {SIM_CHECK_MESSAGES_RATE, C, "messages per second per node <bound:bound-count>",
     "Messages that a live node sends per second on average, in the worst second",
     "messages per second per node <= 100", PERIOD | OUTSIDE, NULL},
    {SIM_CHECK_BYTES_RATE, C, "bytes per second per node <bound:bound-size>",
     "Bytes that a live node sends per second on average, in the worst second",
     "bytes per second per node <= 100kB", PERIOD | OUTSIDE, NULL},
    {SIM_CHECK_LOAD_MAX_MEAN, C, "load max/mean <bound:bound-ratio>",
     "Operations of the busiest owner, relative to the average", "load max/mean <= 1.25",
     PERIOD, NULL},
    {SIM_CHECK_LINEARIZABLE, C, "history is linearizable [per key]",
     "All answers can be explained by one order of the operations on each key. Reads that find "
     "nothing are ignored for keys that are deleted, expire or are evicted",
     "history is linearizable per key", NUMBER | SAFETY, NULL},
    {SIM_CHECK_ANSWERS, C, "<who:target> answers <text:command>",
     "Only after `expect`. A client on the node's host sends these commands as one pipeline; "
     "commas separate them. After `->` stands the answer: a value, nil, the elements of a "
     "list, empty, or the first word of an error; `*` and `?` are wildcards. A command without "
     "`->` must not fail",
     "n1 answers SET k 1, INCR k -> 2, HGET k f -> WRONGTYPE",
     NUMBER | SAFETY | SIM_TAKES_UNLESS, NULL},
    {SIM_CHECK_REACHED, C,
     "reached <choice=leader changed | view split | fenced | writes lost | full sync | partial "
     "sync | epoch collision | probe refuted | vote denied | torn write | frame refused | "
     "migration resumed>",
     "The run reached this situation, so the scenario tests what it claims to test. Several "
     "are written as a list: `reached: leader changed, fenced`",
     "reached leader changed", NUMBER, NULL},
    {0},
};
