/* A user's program in the simulator, through the installed interface orrery/sim.h alone. */
#include "check.h"

#include <glib.h>
#include <orrery/sim.h>

#define HEAD "version: 1\nrun: 8s\n"
#define FAIL_AT_1S "timeline:\n  - 1s: send n2 the request fail\n"

/* Runs a scenario of three nodes, and looks for a pattern in its report. */
static void
expect(const char *bug, const char *rest, OrrSimVerdict verdict, const char *pattern)
{
    g_autofree char *text =
        g_strdup_printf(HEAD "cluster: {nodes: n1..n3, options: {bug: %s}}\n%s", bug, rest);
    OrrSimResult *result = orr_sim_run(&orr_app, text, 7);
    bool matches = g_regex_match_simple(pattern, orr_sim_report(result), 0, 0);

    if (!matches || orr_sim_verdict(result) != verdict) {
        fprintf(stderr, "%s\nwanted /%s/ in:\n%s", text, pattern, orr_sim_report(result));
    }
    T_EQ(orr_sim_verdict(result), verdict);
    T_TRUE(matches);
    orr_sim_result_free(result);
}

static uint64_t
digest_of(uint64_t seed)
{
    OrrSimResult *result = orr_sim_run(&orr_app, HEAD "cluster: {nodes: n1..n3}\n", seed);
    uint64_t digest = orr_sim_digest(result);

    T_EQ(orr_sim_verdict(result), ORR_SIM_HELD);
    orr_sim_result_free(result);
    return digest;
}

/* One seed always gives the same run, and another seed gives another. */
static void
test_app_repeats_its_run(void)
{
    T_TRUE(digest_of(1) == digest_of(1));
    T_TRUE(digest_of(1) != digest_of(2));
}

/* A program that crashes, exits or hangs is reported with node, event and seed, and the process
 * of the test lives on. */
static void
test_app_crash_names_seed_and_event(void)
{
    static const char *const cases[][2] = {{"crash", "crashed \\(SIG"},
                                           {"abort", "aborted"},
                                           {"exit", "called exit"},
                                           {"exit", "called exit"},
                                           {"hang", "did not return"}};

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        g_autofree char *pattern = g_strconcat(
            "never crashes: step\\(\\) of n2 at event \\d+ \\(REQUEST, 5 bytes\\), seed 7: ",
            cases[i][1], NULL);

        expect(cases[i][0], FAIL_AT_1S, ORR_SIM_UNSAFE, pattern);
    }
    expect("destroy", "", ORR_SIM_UNSAFE,
           "destroy\\(\\) of n1 after event \\d+, seed 7: aborted");
}

/* Global state or an address shows at the first event at which it has an effect. */
static void
test_app_that_is_not_deterministic_is_told(void)
{
    expect(
        "global", FAIL_AT_1S, ORR_SIM_UNSAFE,
        "deterministic: step\\(\\) of n2 at event \\d+ \\(REQUEST.*seed 7: .* another TRACE");
    expect("late", FAIL_AT_1S, ORR_SIM_UNSAFE, "deterministic: .* another deadline");
    expect("pointer", FAIL_AT_1S, ORR_SIM_UNSAFE,
           "deterministic: observe\\(\\) of n2 at event \\d+ \\(REQUEST.* other values");
}

/* A program that uses the interface wrongly hears what it did. */
static void
test_app_that_breaks_its_contract_is_told(void)
{
    expect("large", FAIL_AT_1S, ORR_SIM_UNSAFE,
           "contract: .*larger than ORR_CONTROL_FRAME_MAX");
    expect("spin", "", ORR_SIM_UNSAFE, "contract: .*deadline stays in the past");
    expect("create", "", ORR_SIM_UNSAFE, "contract: create\\(\\).*returned NULL");
    expect("name", "", ORR_SIM_UNSAFE, "contract: observe\\(\\).*a name must have");
    expect("twice", "", ORR_SIM_UNSAFE, "contract: observe\\(\\).*shows `count` twice");
}

/* A power cut takes what the program has not synced, and nothing else. */
static void
test_app_loses_unsynced_writes(void)
{
    const char *rest = "timeline:\n  - 1s: send n1 the request add\n"
                       "  - 1.1s: power off n1 restart after 1s\n"
                       "always: [count never goes down]\n";

    expect("none", rest, ORR_SIM_HELD, "n1 +leader=. count=1");
    expect("unsynced", rest, ORR_SIM_UNSAFE, "n1 shows count = 0, after 1 at n1");
    expect("refuse", rest, ORR_SIM_HELD, "n1 exits, because BOOT returned malformed");
}

/* A paused leader does no harm until it wakes. Then it must know that its lease is over. */
static void
test_app_is_observed_when_it_wakes(void)
{
    const char *rest = "timeline:\n  - 3s: pause leader for 4s\n"
                       "always: [at most one node has leader]\n";

    expect("none", rest, ORR_SIM_HELD, "leader +\\.+\\d+\\.+\\d+ ");
    expect("naive", rest, ORR_SIM_UNSAFE, "at most one node has leader  at 7.000 s");
}

/* A node that does not finish leaving is stopped after five seconds. */
static void
test_app_leaves_in_limited_time(void)
{
    const char *rest = "timeline:\n  - 1s: stop n1 gracefully\n";

    expect("none", rest, ORR_SIM_HELD, "1\\.25\\d ! n1 exits");
    expect("linger", rest, ORR_SIM_HELD, "6\\.00\\d ! n1 exits");
}

/* A request arrives exactly as it is written, with its number. */
static void
test_app_gets_requests_verbatim(void)
{
    expect("none", "timeline:\n  - 1s..2s/1s: send n1 request tell {\"a\":1,\"b\"|  2} {n}\n",
           ORR_SIM_HELD, "n3 .* word=\"{\"a\":1,\"b\"\\|  2} 2\"");
}

/* A misspelled name does not pass for a check that held. */
static void
test_app_check_of_unknown_name_is_undecided(void)
{
    expect("none", "always: [at most one node has leadr]\n", ORR_SIM_UNDECIDED,
           "no node has ever shown `leadr`; they showed leader, count");
}

/* Each key and sentence of the cache is refused with its line. */
static void
test_app_refuses_sentences_of_the_cache(void)
{
    static const char *const lines[] = {
        "finally: [all views agree]",
        "finally: [exactly one leader]",
        "always: [at most one winner per epoch]",
        "timeline: [1s: failover n1]",
        "timeline: [1s: leave n1]",
        "timeline: [1s: kill random 1 of primaries]",
        "timeline: [1s: partition n1 | replicas]",
        "timeline: [1s: drop n1 -> n2 vote 5%]",
        "timeline: [1s: restart n1 with failover=no]",
        "timeline: [when n1 votes: kill n1]",
        "chaos: {during: 1s..2s, every: 1s, pick: [bump-epoch n1]}",
        "workload: [kv: clients 1 rate 1/s keys one]",
        "network: {clients: latency 1ms}",
    };

    for (size_t i = 0; i < G_N_ELEMENTS(lines); i++) {
        expect("none", lines[i], ORR_SIM_INVALID, "scenario:4:\\d+: .* is about the cache");
    }
    expect("none", "disk: {leader: sync 1ms}", ORR_SIM_INVALID,
           "scenario:4:.*only nodes and sites");
    expect("none", "always: [exactly one node has leader]", ORR_SIM_INVALID, "comes and goes");
}

/* A table of another release, or one without a function, does not run. */
static void
test_app_table_is_checked(void)
{
    OrrApp tables[] = {orr_app, orr_app};

    tables[0].version--;
    tables[1].step = NULL;
    for (size_t i = 0; i < G_N_ELEMENTS(tables); i++) {
        OrrSimResult *result = orr_sim_run(&tables[i], HEAD "cluster: {nodes: n1}\n", 1);

        T_EQ(orr_sim_verdict(result), ORR_SIM_INVALID);
        T_TRUE(strstr(orr_sim_report(result), i == 0 ? "another release" : "lacks") != NULL);
        orr_sim_result_free(result);
    }
}

static const Test TESTS[] = {
    TEST(test_app_repeats_its_run),
    TEST(test_app_crash_names_seed_and_event),
    TEST(test_app_that_is_not_deterministic_is_told),
    TEST(test_app_that_breaks_its_contract_is_told),
    TEST(test_app_loses_unsynced_writes),
    TEST(test_app_is_observed_when_it_wakes),
    TEST(test_app_leaves_in_limited_time),
    TEST(test_app_gets_requests_verbatim),
    TEST(test_app_check_of_unknown_name_is_undecided),
    TEST(test_app_refuses_sentences_of_the_cache),
    TEST(test_app_table_is_checked),
};

T_MAIN("a user's program in the simulator", TESTS)
