/* The sentences for a user's program (orrery/app.h). They need the option --app. */
#include "grammar.h"

#define C SIM_CONTEXT_CHECK
#define RULE (SIM_OF_APP | SIM_IS_RULE | SIM_IS_SAFETY)
#define STATE (SIM_OF_APP | SIM_IS_STATE | SIM_TAKES_WITHIN | SIM_TAKES_UNLESS)
#define OF "[of <of:target>]"

const SimRow sim_grammar_app[] = {
    {SIM_COMMAND_REQUEST, SIM_CONTEXT_COMMAND, "send <who:target> [the] request <text:line>",
     "With --app: a client sends these words as one line to each of these nodes, and waits for "
     "a line in answer. `{n}` stands for the number of the request",
     "send n1 the request add job-{n}", SIM_OF_APP, NULL},

    /* The choices of these two rows are in the order of SimHolderCount. */
    {SIM_CHECK_APP_HOLDERS, C, "<choice=at most one | no> node " OF " has <name:observed>",
     "With --app: so many running nodes show this value as a number other than 0, or as a text "
     "that is not empty. Under `always` it is checked after every event",
     "at most one node has leader", STATE | SIM_ALSO_RULE | SIM_IS_SAFETY, NULL},
    {SIM_CHECK_APP_HOLDERS, C,
     "<choice=- | - | exactly one | at least one> node " OF " has <name:observed>",
     "With --app: so many running nodes have this value", "exactly one node has leader", STATE,
     NULL},
    {SIM_CHECK_APP_AGREE, C,
     "all nodes " OF " agree (on <name:observed> | that <name:observed> is <text:name>)",
     "With --app: every running node shows this value, and all show the same. Under `always` "
     "only the nodes that have the value are compared",
     "all nodes agree on config", STATE | SIM_ALSO_RULE, NULL},
    {SIM_CHECK_APP_HAS, C, "<who:target> has [<choice!no>] <name:observed>",
     "With --app: each of these nodes runs and has this value, or does not have it",
     "n1 has leader", STATE, NULL},
    /* The choices are in the order of SimRiseScope. */
    {SIM_CHECK_APP_NEVER_DOWN, C,
     "<name:observed> " OF " never (goes | go) down [<choice=- | while a node runs | across "
     "nodes>]",
     "With --app: no node shows a smaller number than it has shown before, not even after a "
     "restart, unless it has lost its disk. `across nodes`: no node gets a number, other than "
     "0, below one that any node has had",
     "token never goes down", RULE | SIM_TAKES_UNLESS, NULL},
    {SIM_CHECK_APP_UNIQUE, C, "no two nodes " OF " ever have the same <name:observed>",
     "With --app: no node gets a value that another node has had at any time",
     "no two nodes ever have the same token", RULE | SIM_TAKES_UNLESS, NULL},
    {SIM_CHECK_APP_BOUND, C, "[<choice!sum of>] <name:observed> " OF " <bound:bound-count>",
     "With --app: every running node shows this number within the bound, or the sum of their "
     "numbers is within it. Under `always` only the nodes that show the number count",
     "jobs <= 10", STATE | SIM_ALSO_RULE, NULL},

    {SIM_CHECK_APP_NO_CRASH, C, "the program never crashes",
     "With --app: each call of the program returns. This is checked in every scenario",
     "the program never crashes", RULE, NULL},
    {SIM_CHECK_APP_DETERMINISTIC, C, "the program is deterministic",
     "With --app: two instances that get the same events have the same effects, deadlines and "
     "values. This is checked in every scenario",
     "the program is deterministic", RULE, NULL},
    {SIM_CHECK_APP_CONTRACT, C, "the program keeps its contract",
     "With --app: the program starts, its effects and names are valid, and its deadline does "
     "not stay in the past. This is checked in every scenario",
     "the program keeps its contract", RULE, NULL},

    {SIM_SCOPE_UNLESS_DISKS, SIM_CONTEXT_SCOPE,
     "unless (<disk!a disk was> | <disk:count> disks were) lost",
     "With --app: the check does not fail once so many different nodes have lost their disks",
     "unless 2 disks were lost", SIM_TAKES_UNLESS, NULL},
    {SIM_SCOPE_UNLESS_CLOCK, SIM_CONTEXT_SCOPE,
     "unless a clock was <amount:percent> off in the last <amount2:duration>",
     "With --app: the check does not fail while a monotonic clock drifts by more than this, "
     "nor "
     "for this time after such a drift or after a jump. A rule that is still broken then fails",
     "unless a clock was 4% off in the last 1s", SIM_TAKES_UNLESS, NULL},
    {0},
};
