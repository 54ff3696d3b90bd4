/* The keys of a scenario file, and what stands behind each. */
#include "grammar.h"

#include <string.h>

const SimKeyRow sim_grammar_keys[] = {
    {"scenario", "Name of the scenario, for reports", "leader flaps while slots move"},
    {"version", "Version of the language: 1", "1"},
    {"source", "Incident, report or paper that the scenario is modelled on", "redis #1868"},
    {"shows", "What goes wrong in a system that does not handle this failure", "two owners"},
    {"holds", "What must hold here, in one sentence", "no promotion"},
    {"like",
     "The server that is simulated: `orreryd`, or the defaults, timers and rules of failover "
     "of `valkey` or `redis`",
     "valkey"},
    {"seed", "One seed, or the range of seeds that `orrery sweep` runs", "1..200"},
    {"run", "Length of the run, in virtual time", "120s"},
    {"stop",
     "`first failure`: a sweep ends at the first seed that fails; `all seeds`: it goes on",
     "first failure"},
    {"cluster", "The nodes, their groups, and their settings", NULL},
    {"cluster.nodes", "Names of the nodes, and ranges of names", "n1..n9"},
    {"cluster.sites",
     "Named groups of nodes, such as data centres or regions; `zones` means the same", NULL},
    {"cluster.zones",
     "Named groups of nodes, such as data centres or regions; `sites` means the same", NULL},
    {"cluster.hosts",
     "Names for the nodes that share a machine: `h1: n1 n5`. A host may be in a zone", NULL},
    {"cluster.clusters", "If there are several clusters: a map from their names to nodes",
     NULL},
    {"cluster.shards",
     "Primaries and their replicas; without this key every node is the primary of a shard of "
     "its own",
     "3 x 1 primary + 2 replicas"},
    {"cluster.witnesses", "Nodes without data, which vote if `voters` is all", "w1 w2"},
    {"cluster.spares", "Nodes that do not run until the command `join` starts them",
     "n10..n12"},
    {"cluster.slots",
     "How slots are distributed over the shards: even, weights, ring, or a map from shards to "
     "their ranges, such as `a: 0..99 200`",
     "even"},
    {"cluster.weights", "Weights of primaries for `slots: weights`; by default 100", NULL},
    {"cluster.formed",
     "`no`: the run begins when the nodes start, before they have formed a cluster", "yes"},
    {"cluster.early-clients",
     "`yes`: with `formed: no`, the clients do not wait until the cluster has formed", "yes"},
    {"cluster.seeds",
     "The nodes that each node has in its setting `seeds`; by default all, or 16 of them",
     "n1 n2"},
    {"cluster.voters", "The setting `voters`: primaries or all", "all"},
    {"cluster.settings",
     "Settings of all nodes, or of some: `n1..n3: {NAME: value}`. Redis's names take Redis's "
     "units",
     NULL},
    {"cluster.options", "With --app: options for the program, as `NAME: value`", NULL},
    {"cluster.use", "Algorithms by name", NULL},
    {"cluster.use.placement", "How keys are assigned to nodes", "slots-crc16 16384"},
    {"cluster.use.detector", "How failures are detected", "heartbeat interval 1s timeout 5s"},
    {"cluster.use.coordination", "How primaries are elected", "epoch-vote"},
    {"cluster.use.replication", "How data is replicated", "async"},
    {"cluster.use.rebalance", "Whether slots move to balance the load", "none"},
    {"network", "Properties of links. For each property the most specific line counts", NULL},
    {"clocks", "Errors of the clocks", NULL},
    {"disk", "Speed and errors of the disks", NULL},
    {"store", "Backing stores that clients ask when the cache has no value", NULL},
    {"workload", "Fleets of clients: `- NAME: clauses`", NULL},
    {"timeline", "Commands and their times: `- TIME: command`", NULL},
    {"chaos", "Random faults, drawn from the seed, in addition to the timeline", NULL},
    {"chaos.during", "Period in which they occur", "80s..100s"},
    {"chaos.every", "Time between two faults", "exp 2s"},
    {"chaos.keep", "`quorum`: the faults never take the majority of the voters at once",
     "quorum"},
    {"chaos.swarm",
     "`yes`: each seed uses only some of the lines of `pick`, which it draws first", "yes"},
    {"chaos.pick", "Commands to draw from, with weights: `- 3 x command`", NULL},
    {"settle",
     "Time at which all faults are healed and all nodes run again; triggers have no effect "
     "after it",
     NULL},
    {"settle.at", "The time", "100s"},
    {"settle.leave broken", "Commands that are not healed", "cut n2 -> n3"},
    {"settle.leave down", "`yes`: nodes that are down stay down", "yes"},
    {"always", "Rules and bounds that are checked after every event", NULL},
    {"eventually",
     "States that must be reached, each with a deadline: `- within 5s of settle: all views "
     "agree`",
     NULL},
    {"finally", "Bounds for numbers, and states, that are checked at the end", NULL},
    {"measure",
     "Numbers that are reported and not judged, written as under `finally` without the bound: "
     "`- failover time`, `- p99 of set relative to baseline`",
     NULL},
    {"variants",
     "Named changes to the file, which `orrery compare` shows side by side: `NAME: KEY=VALUE` "
     "as for --set, or a list of such changes. `- variant NAME: ...` limits an expectation to "
     "one of them",
     NULL},
    {"variant", "The variant that `run` and `sweep` use; by default the first", "gradual"},
    {"naive",
     "Variants that bring the failure back, each with the expectation that must then fail: `- "
     "set KEY=VALUE fails: ...`, `- plant NAME fails: ...`",
     NULL},
    {"report", "Additional files and diagrams", NULL},
    {"report.trace", "File with the decisions of all nodes", "text"},
    {"report.diagram", "Picture of the messages between nodes", "space-time 20s..24s"},
    {"report.history", "File with the operations of all clients", "jsonl"},
    {"report.strips", "Period that the report shows in its diagram of owners", "20s..60s"},
    {"report.on failure", "What to do after a failure", "shrink"},
    {NULL, NULL, NULL},
};

bool
sim_key_is_in(const SimKeyRow *row, const char *parent)
{
    size_t size = strlen(parent);

    if (size == 0) {
        return strchr(row->key, '.') == NULL;
    }
    return strncmp(row->key, parent, size) == 0 && row->key[size] == '.' &&
           strchr(row->key + size + 1, '.') == NULL;
}

const char *
sim_key_last(const SimKeyRow *row)
{
    const char *dot = strrchr(row->key, '.');

    return dot == NULL ? row->key : dot + 1;
}
