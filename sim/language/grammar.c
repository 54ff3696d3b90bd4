#include "grammar.h"

#include <glib.h>

static const SimRow *const tables[] = {
    sim_grammar_commands, sim_grammar_triggers,  sim_grammar_checks,
    sim_grammar_numbers,  sim_grammar_rebalance, sim_grammar_lww,
    sim_grammar_alerts,   sim_grammar_clauses,   sim_grammar_app,
};

const char *const sim_words_message[] = {"all",  "control", "data",   "ping", "pong",
                                         "vote", "update",  "append", "ack",  NULL};
const char *const sim_words_operation[] = {
    "any",      "set",     "get",          "del",   "hset",    "hget",   "hdel",
    "hgetall",  "expire",  "incr",         "cas",   "strings", "hashes", "counters",
    "expiries", "renames", "transactions", "large", "copies",  "edits",  "wide",
    "bits",     "types",   "watches",      NULL};
const char *const sim_words_refusal[] = {
    "ERR",        "MOVED",   "ASK",       "TRYAGAIN",  "CROSSSLOT", "CLUSTERDOWN",
    "MASTERDOWN", "LOADING", "READONLY",  "MISCONF",   "IOERR",     "OOM",
    "NOREPLICAS", "NOAUTH",  "NOPERM",    "WRONGPASS", "WRONGTYPE", "BUSY",
    "BUSYKEY",    "NOTBUSY", "EXECABORT", "UNBLOCKED", "NOPROTO",   NULL};
const char *const sim_words_percentile[] = {"p50", "p90", "p99", "p99.9", "max", NULL};

const SimTypeRow sim_grammar_types[] = {
    {"target", "WHO",
     "Nodes or clients: names and ranges (n1 n3..n5), sites, `shard a`, `leader`, `primary of "
     "a`, `first primary of a`, `replicas of a`, `best replica of a`, `orphaned replica of a` "
     "(the best one, if its primary has left the shard or lost its id), `owner of slot 2048`, "
     "`primaries`, `replicas`, `voters`, `witnesses`, `spares`, `forgotten nodes` (simulated "
     "ones that know it), `diverged replicas` (simulated ones that have data which their "
     "primary lost before its last writes), `any`, `others`, `random 2 of "
     "east`, `minority`, `majority`, `clients in east`, `clients of n1`, the name of a fleet, "
     "or the name of a line of the timeline, which means the nodes that the line affected. "
     "With --app, `nodes with NAME` are those that have this value, and `leader` is short for "
     "`nodes with leader`. "
     "Several can be listed, also with `and`; `except` excludes some",
     "n1 n3..n5 except leader"},
    {"sides", "SIDE | SIDE", "Two or more groups, separated by bars", "n1 | n2..n5"},
    {"shard", "SHARD", "Name of a shard, with or without the word `shard`", "shard a"},
    {"arrow", "-> or <->", "One direction, or both", "<->"},
    {"duration", "TIME", "A number with ns, us, ms, s, m, h or d", "300ms"},
    {"dist", "SPREAD",
     "A duration, or a distribution of durations: A..B, `uniform A B`, `normal MEAN "
     "DEVIATION`, `exp MEAN`, `lognormal MEDIAN p99 HIGH`",
     "lognormal 1ms p99 8ms"},
    {"step", "STEP", "A duration or a distribution of durations; they can be negative",
     "-2s..2s"},
    {"drift", "DRIFT", "A clock error in ppm, or a distribution of such errors",
     "normal 0ppm 50ppm"},
    {"percent", "SHARE", "A percentage", "0.5%"},
    {"ratio", "RATIO", "A decimal number", "0.99"},
    {"factor", "xN", "A factor", "x20"},
    {"ppm", "PPM", "An error of a clock's speed, in ppm", "400ppm"},
    {"count", "N", "A whole number; k means thousands and M millions", "10000"},
    {"size", "SIZE",
     "A number of bytes with kB, MB, GB (powers of 1000) or KiB, MiB, GiB (powers of 1024), or "
     "B",
     "512KiB"},
    {"rate", "RATE", "Events per time", "2000/s"},
    {"bandwidth", "BANDWIDTH", "kbit, Mbit or Gbit per second, or bytes such as 5MB/s",
     "1Gbit"},
    {"message", "MESSAGES", "all, control, data, ping, pong, vote, update, append or ack",
     "append"},
    {"operation", "OPERATION", "any, set, get, del, hset, hget, hdel, hgetall, expire or incr",
     "set"},
    {"percentile", "PERCENTILE", "p50, p90, p99, p99.9 or max", "p99"},
    {"mix", "OPERATION WEIGHT ...", "Operations with their weights", "set 70 get 30"},
    {"decision", "DECISION", "Name of a decision: `orrery explain decisions` lists them",
     "vote-denied"},
    {"name", "NAME", "A word", "split"},
    {"observed", "VALUE",
     "Name of a value that the nodes of a program show. With `*` in it, each name that matches "
     "is judged by itself",
     "owner-*"},
    {"rest", "WORDS", "All words to the end", "CLUSTER BUMPEPOCH"},
    {"command", "COMMAND",
     "All words to the end of the line, except `as NAME`, `for TIME` and `once`, which belong "
     "to the line. Put them in quotes if they belong to the command",
     "CLUSTER BUMPEPOCH"},
    {"line", "LINE", "As COMMAND, but exactly as it is written", "add job-{n}"},
    {"reason", "REASON",
     "The first word of an error: ERR, MOVED, ASK, TRYAGAIN, CROSSSLOT, CLUSTERDOWN, "
     "MASTERDOWN, LOADING, READONLY, MISCONF, IOERR, OOM, NOREPLICAS, NOAUTH, NOPERM, "
     "WRONGPASS, WRONGTYPE, BUSY, BUSYKEY, NOTBUSY, EXECABORT, UNBLOCKED or NOPROTO",
     "CLUSTERDOWN"},
    {"check", "CHECK", "An expectation about a state or a number", "all views agree"},
    {"moment", "MOMENT",
     "A time; the name of a line; a command's word, if only one line has this command; `heal "
     "NAME` for the end of a fault, or just `heal` if only one line heals; `settle`; or `end`. "
     "+TIME or -TIME may follow",
     "cut +5.5s"},
    {"action", "NAME", "Name of a line of the timeline, as given by `as`", "split"},
    {"slots", "SLOTS", "A slot, or a range of slots", "0..4095"},
    {"numbers", "N or A..B", "A whole number, or a range of them", "1..40"},
    {"pace", "STRATEGY",
     "immediate, gradual (the default) or off-peak, and limits for the whole cluster. All take "
     "`concurrent N` slots. The last two take `keys RATE`, `bandwidth BANDWIDTH` and `p99 "
     "TIME`: they slow down while requests take longer at a node; 0s: never. off-peak needs "
     "`quiet-hours N`, or any number of `window [mon-fri/]22:00-06:00`, with `utc-offset "
     "TIME`. Nodes boot on a Wednesday at 00:00 UTC",
     "gradual keys 5000/s p99 2ms"},
    {"store", "STORE", "Name of a backing store under `store`", "db"},
    {"settings", "SETTING=VALUE ...", "Settings of a node", "unsafe-promotion=yes"},
    {"bound-count", "<= N", "A comparison: <=, >=, =, <, >, `exactly`, `at most`, `at least`",
     "<= 10"},
    {"bound-duration", "<= TIME", "A comparison with a duration", "<= 10.5s"},
    {"bound-percent", ">= SHARE", "A comparison with a percentage", ">= 99%"},
    {"bound-factor", "<= Nx", "A comparison with a factor", "<= 5x"},
    {"bound-ratio", "<= RATIO", "A comparison with a decimal number", "<= 1.25"},
    {"bound-size", "<= SIZE", "A comparison with a size", "<= 64MB"},
    {NULL, NULL, NULL, NULL},
};

static const struct {
    const char *title;
    const char *intro;
} contexts[SIM_CONTEXTS] = {
    [SIM_CONTEXT_COMMAND] = {"Commands", "In `timeline`, after a time and a colon; most also "
                                         "in `chaos.pick` and `settle.leave broken`"},
    [SIM_CONTEXT_MODIFIER] = {"After a command", "At the end of a line of the timeline"},
    [SIM_CONTEXT_TRIGGER] = {"Triggers",
                             "In `timeline`, after `when`. Any state (see Expectations) is a "
                             "trigger, too: it fires when the state becomes true"},
    [SIM_CONTEXT_CHECK] =
        {"Expectations",
         "Rules belong in `always`; states in `eventually`, `finally`, `expect` and `when`; "
         "numbers in `finally`, `always` and `expect`. Singular and plural mean the same: `n1 "
         "refuses writes`, `n1 n2 refuse writes`"},
    [SIM_CONTEXT_SCOPE] = {"Scopes", "After an expectation that accepts them"},
    [SIM_CONTEXT_DEADLINE] = {"Deadlines", "In `eventually`, before the colon"},
    [SIM_CONTEXT_TIME] = {"Times", "In `timeline`, before the colon"},
    [SIM_CONTEXT_LINK] =
        {"Links",
         "In `network`, one or more after each key: `default`, `clients`, `A <-> B`, `A -> B`"},
    [SIM_CONTEXT_CLOCK] = {"Clocks", "In `clocks`, after `default` or the nodes concerned"},
    [SIM_CONTEXT_DISK] =
        {"Disks",
         "In `disk`, after `default` or the nodes concerned, or directly after `disk`"},
    [SIM_CONTEXT_FLEET] = {"Fleets of clients",
                           "In `workload`, one or more after the name of the fleet"},
    [SIM_CONTEXT_STORE] = {"Backing stores",
                           "In `store`, one or more after the name of the store"},
    [SIM_CONTEXT_USE] = {"Algorithms", "In `cluster.use`, as `KEY: ...`"},
    [SIM_CONTEXT_SHARDS] = {"Shards", "In `cluster.shards`. Or use a map from names to nodes, "
                                      "of which the first begins as primary: `a: n1 n4 n7`"},
    [SIM_CONTEXT_REPORT] = {"Reports", "In `report`, as `KEY: ...`"},
};

const SimRow *
sim_grammar_row(size_t index)
{
    static GPtrArray *rows; /* The parser asks for every row once for each sentence. */

    if (g_once_init_enter(&rows)) {
        GPtrArray *all = g_ptr_array_new();

        for (size_t i = 0; i < G_N_ELEMENTS(tables); i++) {
            for (const SimRow *row = tables[i]; row->pattern != NULL; row++) {
                g_ptr_array_add(all, (gpointer)(uintptr_t)row);
            }
        }
        g_once_init_leave(&rows, all);
    }
    return index < rows->len ? rows->pdata[index] : NULL;
}

const char *
sim_context_title(SimContext context)
{
    return contexts[context].title;
}

const char *
sim_context_intro(SimContext context)
{
    return contexts[context].intro;
}
