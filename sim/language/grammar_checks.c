/* What must hold: rules, looked at after every event, and states,
 * true or false at an instant. */
#include "grammar.h"

#define C SIM_CONTEXT_CHECK
#define S SIM_CONTEXT_SCOPE
#define VIEW SIM_TAKES_VIEW
#define WITHIN SIM_TAKES_WITHIN
#define PERIOD SIM_TAKES_PERIOD
#define HOLD SIM_TAKES_HOLD
#define SAFETY SIM_IS_SAFETY
#define STATE (SIM_IS_STATE | SIM_TAKES_WITHIN)
#define RULE SIM_IS_RULE

const SimRow sim_grammar_checks[] = {
    /* rules */
    {SIM_CHECK_ONE_SERVER_PER_SLOT, C, "at most one node serves writes of a slot",
     "No two nodes accept writes to the same slot at the same time; with lww, no two shards",
     "at most one node serves writes of a slot", RULE | SAFETY, NULL},
    {SIM_CHECK_ONE_OWNER_PER_VERSION, C, "at most one owner per slot and (version | epoch)",
     "No two nodes ever act as owner of a slot with the same version",
     "at most one owner per slot and version", RULE | SAFETY, NULL},
    {SIM_CHECK_ONE_OWNER_PER_VERSION, C, "every slot has at most one owner [per epoch]",
     "Another name for the same check", "every slot has at most one owner per epoch",
     RULE | SAFETY, NULL},
    {SIM_CHECK_ONE_WINNER_PER_EPOCH, C, "at most one (winner | leader) per (epoch | term)",
     "No two nodes win an election of the same epoch, or with raft of the same term. A Raft "
     "leader has the votes of a majority of its voters",
     "at most one winner per epoch", RULE | SAFETY, NULL},
    {SIM_CHECK_ONE_VOTE_PER_EPOCH, C, "at most one vote per voter and epoch",
     "No node votes twice in an epoch, not even after a restart",
     "at most one vote per voter and epoch", RULE | SAFETY, NULL},
    {SIM_CHECK_EPOCHS_NEVER_DOWN, C, "epochs never go down",
     "Epochs, votes and slot versions of a node never decrease, not even after a restart",
     "epochs never go down", RULE | SAFETY, NULL},
    {SIM_CHECK_NO_DELETED_KEY_RETURNS, C, "no deleted key returns",
     "No client reads a value after its deletion was acknowledged, unless a loss ledger lists "
     "the deletion as lost, or the deleting node is elected again before it has followed its "
     "successor. With lww: no member that has had a delete gets a value back that "
     "this delete replaced. With either kind, no such value is there at the end, unless it is "
     "listed or a ledger says that it is incomplete",
     "no deleted key returns", RULE | SAFETY, NULL},
    {SIM_CHECK_MESSAGES_IN_FLIGHT, C, "messages in flight <bound:bound-count>",
     "Messages that are on their way at the same time, in the whole network",
     "messages in flight <= 200000", RULE | SAFETY, NULL},
    {SIM_CHECK_BYTES_PER_LINK, C, "bytes queued per link <bound:bound-size>",
     "Bytes that wait because of limited bandwidth, on any link",
     "bytes queued per link <= 64MB", RULE | SAFETY, NULL},
    {SIM_CHECK_MEMORY_PER_NODE, C, "memory per node <bound:bound-size>",
     "Memory for keys and values, on any node", "memory per node <= 512MB", RULE | SAFETY,
     NULL},
    {SIM_CHECK_NEVER_FAILED, C, "<who:target> is never failed",
     "No majority ever declares one of these nodes failed", "n2 n3 are never failed",
     RULE | SAFETY | VIEW, NULL},
    {SIM_CHECK_NEVER_EMPTIED, C, "<who:target> is never emptied",
     "None of these nodes deletes its keys before it has a complete newer copy",
     "n4 is never emptied", RULE | SAFETY, NULL},
    {SIM_CHECK_EXPLAINED, C, "the data model explains every answer and the final data",
     "Each answer follows from the data that the node had, and that data from the writes so "
     "far. "
     "Only the settings and the faults that have happened excuse a loss",
     "the data model explains every answer and the final data", RULE | SAFETY, NULL},
    {SIM_CHECK_COMMITTED_NEVER_CHANGE, C, "committed entries never change",
     "With raft, a leader commits only an entry of its own term that a majority of its voters "
     "has stored, later leaders have that entry, and all nodes have the same cluster map after "
     "it",
     "committed entries never change", RULE | SAFETY, NULL},

    /* states */
    {SIM_CHECK_ONE_PRIMARY, C, "exactly one primary of <of:shard> [in <view:target>]",
     "Exactly one live node (of these) considers itself primary of the shard and would serve",
     "exactly one primary of shard a", STATE | VIEW, NULL},
    {SIM_CHECK_ONE_LEADER, C, "exactly one leader [in <who:target>]",
     "Exactly one node (of these) is primary of the first shard and would serve",
     "exactly one leader in n2..n5", STATE, NULL},
    {SIM_CHECK_SLOTS_HAVE_OWNER, C,
     "(every slot has exactly one owner | exactly one owner per slot)",
     "All live nodes know the same owner for each of the 16384 slots, as in `all views agree`",
     "every slot has exactly one owner", STATE, NULL},
    {SIM_CHECK_MOVES_DONE, C, "moves of slots are done",
     "Every `migrate slots` of the timeline has moved all of its slots, and no running node "
     "has a plan or a move of ranges that has not ended",
     "moves of slots are done", STATE, NULL},
    {SIM_CHECK_WARMING_ENDED, C, "warming has ended",
     "Every `warm` has finished, was killed, or has refused the cluster's settings",
     "warming has ended", STATE, NULL},
    {SIM_CHECK_NO_FILE_REFUSED, C, "no file was refused",
     "No node has taken one of its files for damaged at a start. A crash or a power cut alone "
     "must not cause that",
     "no file was refused", STATE, NULL},
    {SIM_CHECK_SLOTS_HAVE_COPIES, C, "every slot has an owner and <count:count> replicas",
     "The same, and each owner has this number of live replicas",
     "every slot has an owner and 2 replicas", STATE, NULL},
    {SIM_CHECK_VIEWS_AGREE, C, "all views [of <who:target>] agree",
     "All live nodes (or these) know the same members, states and slot owners. While "
     "`migrate slots` goes on, the slots that it has handed over in the last 200 ms do not "
     "count",
     "all views agree", STATE, NULL},
    {SIM_CHECK_SLOTS_NOT_SERVED, C, "slots of <of:shard> are not served",
     "No node accepts writes to them. Use it where refusing is right",
     "slots of shard a are not served", STATE | SAFETY, NULL},
    {SIM_CHECK_SLOTS_SERVED, C,
     "(slots of <of:shard> | shard <of:shard> | all slots | every slot) [is] served",
     "Their owner accepts writes", "slots of shard a served within 10s of kill", STATE, NULL},
    {SIM_CHECK_WAITS_HAVE_CAUSE, C, "every wait has a cause",
     "A shard is unserved only if its members are down, no majority is left, nodes differ in "
     "`voters`, or a member names "
     "a reason that needs an operator or an absent node. While all nodes run, no move waits "
     "for the other shard. "
     "Check it some time after the last fault",
     "every wait has a cause", STATE, NULL},
    {SIM_CHECK_NO_HIDDEN_KEY, C, "no moved key is hidden",
     "If a primary has keys of a slot that it imports, the owner sends clients there, or says "
     "what it waits for. Check it some time after the last fault",
     "no moved key is hidden", STATE, NULL},
    {SIM_CHECK_EPOCHS_DISTINCT, C, "epochs [of primaries] are distinct",
     "No two primaries of a cluster have the same epoch", "epochs of primaries are distinct",
     STATE, NULL},
    {SIM_CHECK_IS_PRIMARY, C, "<who:target> is [the] primary [of <of:shard>]",
     "The node considers itself primary, and would serve", "n4 is primary of shard a", STATE,
     NULL},
    {SIM_CHECK_IS_REPLICA, C, "<who:target> is [a] replica [of <whom:target>]",
     "The node considers itself a replica", "n1 is a replica of n4", STATE, NULL},
    {SIM_CHECK_IS_FAILED, C, "<who:target> is (failed | dead)",
     "All live nodes (or those given) know that a majority has declared it failed",
     "n1 is failed in view of n2..n5", STATE | VIEW, NULL},
    {SIM_CHECK_IS_SUSPECTED, C, "<who:target> is suspected",
     "All live nodes (or those given) consider it suspected or failed",
     "n1 is suspected in view of n2", STATE | VIEW, NULL},
    {SIM_CHECK_IS_ALIVE, C, "<who:target> is alive",
     "All live nodes (or those given) consider it neither suspected nor failed",
     "n1 is alive in view of n2", STATE | VIEW, NULL},
    {SIM_CHECK_IS_UP, C, "<who:target> is up", "Its process runs", "n1 is up", STATE, NULL},
    {SIM_CHECK_IS_DOWN, C, "<who:target> is down", "Its process does not run", "n1 is down",
     STATE, NULL},
    {SIM_CHECK_REFUSES_WRITES, C, "<who:target> (refuses writes | is fenced)",
     "The node accepts no writes", "n1 refuses writes within 5.5s of cut", STATE | SAFETY,
     NULL},
    {SIM_CHECK_SERVES_WRITES, C, "<who:target> serves writes",
     "The node accepts writes to its own slots", "n1 serves writes", STATE, NULL},
    {SIM_CHECK_OWNS_NO_SLOT, C, "<who:target> owns no slot",
     "All live nodes know other owners for its slots", "n1 owns no slot", STATE, NULL},
    {SIM_CHECK_MEMBERS, C, "members of <view:target> = <who:target>",
     "Their lists of members contain exactly these nodes, dead or alive",
     "members of n1..n9 = n1..n9", STATE | SAFETY, NULL},
    {SIM_CHECK_IN_NO_LIST, C, "<who:target> is in no member list", "No live node lists it",
     "n6 is in no member list", STATE | SAFETY | VIEW, NULL},
    {SIM_CHECK_IS_MEMBER, C, "<who:target> is a member", "Every live node lists it",
     "n6 is a member in view of n1..n5", STATE | VIEW, NULL},
    {SIM_CHECK_CLUSTER_STATE, C, "cluster state [is] <choice=ok | fail>",
     "The state in CLUSTER INFO, on all live nodes or on those given",
     "cluster state is fail in view of n3", STATE | VIEW, NULL},
    {SIM_CHECK_REPLICAS_CONVERGE, C, "[all] replicas [of <of:shard>] converge",
     "Replicas that are neither down nor paused hold the same keys in the same versions as "
     "their primary",
     "replicas converge", STATE, NULL},
    {SIM_CHECK_REQUESTS_SUCCEED, C, "all requests [of <of:target>] succeed",
     "Every operation that clients (or these) begin in this period succeeds",
     "all requests succeed for 10s within 5s of settle", STATE | HOLD | SIM_TAKES_OF, NULL},
    {SIM_CHECK_SLOTS_UNCOVERED, C, "slots uncovered <bound:bound-count>",
     "Slots without a live owner, as seen by the node that knows fewest owners",
     "slots uncovered = 0", STATE | VIEW, NULL},
    {SIM_CHECK_EPOCH_OF, C, "epoch of <who:target> <bound:bound-count>",
     "The highest epoch that each of these nodes knows", "epoch of n3 >= 9", STATE, NULL},

    /* scopes */
    {SIM_SCOPE_VIEW, S, "in view of <view:target>",
     "Nodes whose view counts; by default all live nodes", "in view of n2..n5", VIEW, NULL},
    {SIM_SCOPE_WITHIN, S, "within <within:duration> (of | after) <since:moment>",
     "Must hold at the latest this long after that moment", "within 10s of kill", WITHIN, NULL},
    {SIM_SCOPE_BETWEEN, S, "between <from:moment> and <to:moment>",
     "Only this period of the run counts", "between 30s and split +5s", PERIOD, NULL},
    {SIM_SCOPE_FROM, S, "(from | after) <from:moment>",
     "Only the time after this moment counts", "after 60s", PERIOD, NULL},
    {SIM_SCOPE_UNTIL, S, "(until | before) <to:moment>",
     "Only the time before this moment counts", "until split", PERIOD, NULL},
    {SIM_SCOPE_OUTSIDE, S, "<outside!outside faults>",
     "Ignores the time from each fault to its end, and node-timeout + 5 s for recovery",
     "outside faults", SIM_TAKES_OUTSIDE, NULL},
    {SIM_SCOPE_OF, S, "of <of:target>", "Only these clients, this shard or these nodes count",
     "of clients in east", SIM_TAKES_OF, NULL},
    {SIM_SCOPE_HOLD, S, "for <hold:duration>", "Must hold without interruption for this time",
     "for 10s", HOLD, NULL},

    {SIM_SCOPE_WITHIN, SIM_CONTEXT_DEADLINE,
     "within <within:duration> (of | after) <since:moment>",
     "Must hold at the latest this long after that moment", "within 5s of settle", 0, NULL},
    {SIM_SCOPE_AT, SIM_CONTEXT_DEADLINE, "at <since:moment>", "Must hold at that moment",
     "at 40s", 0, NULL},
    {0},
};
