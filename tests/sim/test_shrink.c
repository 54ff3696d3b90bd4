/* What `orrery shrink` rests on: chaos written out as a timeline runs the same run again; files
 * survive being taken apart; sentences can lose nodes. */
#include "check.h"
#include "judge.h"

#include <fault.h>
#include <glib.h>
#include <phrase.h>
#include <shrink.h>
#include <world.h>

static const char chaos[] =
    "scenario: \"a: name # with \\e[31m\"\n"
    "version: 1\n"
    "run: 40s\n"
    "cluster:\n"
    "  nodes: n1..n6\n"
    "  shards: 3 x 1 primary + 1 replica\n"
    "  settings: {node-timeout: 2s}\n"
    "workload:\n"
    "  - kv: clients 4 rate 40/s keys uniform 50 mix set 5 get 5 timeout 1s until 35s\n"
    "timeline:\n"
    "  - 12s: isolate primary of a for 3s\n"
    "chaos:\n"
    "  during: 1s..30s\n"
    "  every: exp 2s\n"
    "  pick:\n"
    "    - 2 x partition random halves for exp 2s\n"
    "    - 1 x partition majorities-ring for 2s\n"
    "    - 2 x kill random 2 restart after exp 1s\n"
    "    - 1 x power off random 1 tearing restart after 500ms\n"
    "    - 1 x clock random 1 jump -2s..2s\n"
    "    - 1 x pause random 1 for 100ms..3s\n"
    "    - 1 x swizzle n1..n5 over 4s\n";

static SimScenario *
parse(const char *text)
{
    int exit_code = 0;

    return sim_scenario_parse("t", text, strlen(text), NULL, stderr, false, &exit_code);
}

/* Runs a text; the digest of all that happened, and what chance drew. */
static uint64_t
run(const char *text, uint64_t seed, GPtrArray **drawn)
{
    SimScenario *scenario = parse(text);
    SimWorldOptions options = {.seed = seed};
    SimWorld *world = NULL;
    uint64_t digest = 0;

    T_REQUIRE(scenario != NULL);
    world = sim_world_new(scenario, &options, &sim_judge_listener);
    while (sim_world_step(world)) {
        continue;
    }
    digest = world->digest;
    *drawn = sim_faults_drawn(world, 0);
    sim_world_free(world);
    sim_scenario_free(scenario);
    return digest;
}

static SimDraft *
draft_of(const char *text)
{
    ConfigProblems *problems = config_problems_new();
    ConfigTree *tree = sim_scenario_tree("t", text, strlen(text), NULL, problems);
    SimDraft *draft = sim_draft_of(config_tree_root(tree));

    config_tree_free(tree);
    config_problems_free(problems);
    return draft;
}

/* Whatever a seed draws can be written down, and happens again just so. */
static void
test_chaos_written_out_is_the_same_run(void)
{
    for (uint64_t seed = 1; seed <= 4; seed++) {
        GPtrArray *drawn = NULL;
        uint64_t digest = run(chaos, seed, &drawn);
        SimShrink shrink = {.draft = draft_of(chaos), .drawn = drawn};
        GPtrArray *again = NULL;
        SimDraft *draft = NULL;
        char *text = NULL;

        shrink.reason.at_ns = 40 * ORR_NS_PER_S;
        draft = sim_shrink_without_chance(&shrink, false);
        text = sim_draft_write(draft, true);
        T_TRUE(strstr(text, "chaos:") == NULL);
        T_EQ(run(text, seed, &again), digest);
        T_EQ(again->len, drawn->len);

        g_free(text);
        g_ptr_array_unref(again);
        sim_draft_free(draft);
        sim_shrink_clear(&shrink);
    }
}

/* A file that is taken apart and written again says the same, quotes and odd characters too. */
static void
test_draft_reads_back(void)
{
    for (int pretty = 0; pretty < 2; pretty++) {
        SimDraft *draft = draft_of(chaos);
        char *text = sim_draft_write(draft, pretty);
        SimDraft *again = draft_of(text);
        char *second = sim_draft_write(again, pretty);

        T_STR_EQ(second, text);
        T_STR_EQ(sim_draft_text(again, "scenario"), "a: name # with \\x1b[31m");
        g_free(second);
        sim_draft_free(again);
        g_free(text);
        sim_draft_free(draft);
    }
}

static void
expect_without(const char *sentence, const char *node, const char *expected)
{
    GHashTable *nodes = g_hash_table_new(g_str_hash, g_str_equal);
    GHashTable *gone = g_hash_table_new(g_str_hash, g_str_equal);
    SimPhrase *phrase = sim_phrase_of(sentence);
    char *text = NULL;

    g_hash_table_add(nodes, (gpointer)(uintptr_t)"n1");
    g_hash_table_add(nodes, (gpointer)(uintptr_t)"n2");
    g_hash_table_add(nodes, (gpointer)(uintptr_t)"n3");
    g_hash_table_add(nodes, (gpointer)(uintptr_t)"n4");
    g_hash_table_add(gone, (gpointer)(uintptr_t)node);
    sim_phrase_spread(phrase, nodes);
    if (sim_phrase_drop(phrase, nodes, gone)) {
        sim_phrase_gather(phrase, nodes);
        text = sim_phrase_text(phrase);
    }
    T_STR_EQ(text == NULL ? "nothing" : text, expected);
    g_free(text);
    g_ptr_array_unref(phrase);
    g_hash_table_unref(nodes);
    g_hash_table_unref(gone);
}

/* A node that is gone leaves the sentences; those that were about it alone go with it. */
static void
test_phrases_lose_nodes(void)
{
    expect_without("kill n1 restart after 5s", "n1", "nothing");
    expect_without("kill n1 restart after 5s", "n2", "kill n1 restart after 5s");
    expect_without("cut n1..n4 <-> n1, n2 and n3", "n4", "cut n1..n3 <-> n1..n3");
    expect_without("partition n1 | n2..n4 as p", "n3", "partition n1 | n2 n4 as p");
    expect_without("partition n1 | n2 | n3 n4", "n1", "partition n2 | n3 n4");
    expect_without("partition n1 | n2 | n3 n4", "n2", "partition n1 | n3 n4");
    expect_without("partition n1 | n2..n4", "n1", "nothing");
    expect_without("forget n2 n3 on n1", "n2", "forget n3 on n1");
    expect_without("forget n2 n3 on n1", "n1", "nothing");
}

/* A smaller run is no fair test if it leaves the cluster broken, or gives it less time. */
static void
test_unfair_runs_are_told_apart(void)
{
    SimReason first = {
        .faults = 2, .down = 1, .quiet_ns = 20 * ORR_NS_PER_S, .idle_ns = 8 * ORR_NS_PER_S};
    SimReason better = {.quiet_ns = 30 * ORR_NS_PER_S, .idle_ns = ORR_NEVER};
    SimReason worse[] = {first, first, first, first};

    worse[0].faults = 4;
    worse[1].down = 2;
    worse[2].quiet_ns = 10 * ORR_NS_PER_S;
    worse[3].idle_ns = ORR_NS_PER_S;

    T_TRUE(sim_reason_as_fair(&first, &first));
    T_TRUE(sim_reason_as_fair(&first, &better));
    for (size_t i = 0; i < G_N_ELEMENTS(worse); i++) {
        T_FALSE(sim_reason_as_fair(&first, &worse[i]));
    }
}

static const Test tests[] = {
    TEST(test_unfair_runs_are_told_apart),
    TEST(test_chaos_written_out_is_the_same_run),
    TEST(test_draft_reads_back),
    TEST(test_phrases_lose_nodes),
};

T_MAIN("shrink", tests)
