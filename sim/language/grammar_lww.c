/* Checks of `replication: lww`, and numbers by which it is compared with other kinds. */
#include "grammar.h"

#define C SIM_CONTEXT_CHECK
#define RULE (SIM_IS_RULE | SIM_IS_SAFETY)
#define STATE (SIM_IS_STATE | SIM_TAKES_WITHIN | SIM_IS_SAFETY)
#define NUMBER SIM_IS_NUMBER
#define CLIENTS (SIM_IS_NUMBER | SIM_TAKES_PERIOD | SIM_TAKES_OF | SIM_TAKES_OUTSIDE)

const SimRow sim_grammar_lww[] = {
    {SIM_CHECK_STAMPS_RISE, C, "no stamp repeats or goes back",
     "With lww, each write has a stamp of its own. It is later than that of the write it "
     "replaces, and than those that its node has given or has found on its disk",
     "no stamp repeats or goes back", RULE, NULL},
    {SIM_CHECK_CONFLICTS_LISTED, C, "every conflict is listed",
     "With lww, a member that replaces a write by one that did not know it lists both. Each "
     "listed conflict is such a pair, with the right values and the right winner",
     "every conflict is listed", RULE, NULL},
    {SIM_CHECK_SUMS_AGREE, C, "sums agree exactly when data do",
     "With lww, two members have equal running sums if they have the same versions, and only "
     "then. Checked each second",
     "sums agree exactly when data do", RULE, NULL},
    {SIM_CHECK_ONE_KIND_SERVES, C, "no lww member serves beside an async primary",
     "While a shard changes its replication, no member accepts writes under lww at the same "
     "time as its primary does under async or cache. Forgotten members are left out",
     "no lww member serves beside an async primary", RULE, NULL},

    {SIM_CHECK_LWW_EQUAL, C, "lww replicas [of <of:shard>] are equal",
     "The live members of each shard show the same values and expiries. For a key that was "
     "written in the last second, each has at least the write before that second",
     "lww replicas are equal", STATE, NULL},
    {SIM_CHECK_LAST_WRITE_WINS, C, "the last write wins",
     "With lww, each live member shows the write with the latest stamp of all that the members "
     "of its shard have had, and none of these has followed it. Keys that were written in the "
     "last second are left out",
     "the last write wins", STATE, NULL},

    {SIM_CHECK_RUNS, C, "replication [of <of:shard>] is <choice=async | cache | lww>",
     "The live members of this shard, or of all, run this replication now, whatever they are "
     "set to",
     "replication of shard a is lww", SIM_IS_STATE | SIM_TAKES_WITHIN, NULL},

    {SIM_CHECK_CONFLICTS, C, "conflicts <bound:bound-count>",
     "Number of writes that some member has listed as the loser of a conflict",
     "conflicts >= 1", NUMBER | SIM_TAKES_PERIOD, NULL},
    {SIM_CHECK_TIES, C, "conflicts of equal times <bound:bound-count>",
     "Number of these in which both stamps have the same time, so that the node decides",
     "conflicts of equal times >= 1", NUMBER | SIM_TAKES_PERIOD, NULL},
    {SIM_CHECK_REFUSED_STAMPS, C, "refused stamps <bound:bound-count>",
     "Number of messages that lww members refused because a stamp was too far ahead",
     "refused stamps >= 1", NUMBER, NULL},
    {SIM_CHECK_REBUILDS, C, "rebuilds <bound:bound-count>",
     "Number of times that an lww member was rebuilt: it was new, had lost data, or was away "
     "for longer than lww-absent-max",
     "rebuilds = 1", NUMBER, NULL},
    {SIM_CHECK_TOMBSTONES, C, "tombstones <bound:bound-count>",
     "Deleted or expired keys and fields that an lww member still keeps, on the live member "
     "with most",
     "tombstones = 0", NUMBER, NULL},
    {SIM_CHECK_SESSION_VIOLATIONS, C, "session violations [of <of:target>] <bound:bound-count>",
     "With lww, number of reads and writes that were ordered before a write which the same "
     "client had made or read. Fleets with `tokens` must have none",
     "session violations = 0", CLIENTS | SIM_IS_SAFETY, NULL},
    {SIM_CHECK_STALE_READS, C, "stale reads [of <of:target>] <bound:bound-count>",
     "Number of reads that missed a write which was acknowledged before they began; see `reads "
     "stale by`",
     "stale reads <= 100", CLIENTS | SIM_IS_SAFETY, NULL},
    {SIM_CHECK_UNAVAILABLE_TIME, C, "unavailable time [of <of:target>] <bound:bound-duration>",
     "Sum of the times from the start of a failed operation to the start of the same client's "
     "next one, for the client that has most",
     "unavailable time <= 10s", CLIENTS, NULL},
    {0},
};
