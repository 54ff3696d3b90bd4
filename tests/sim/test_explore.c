/* Which small cases `orrery explore` runs, and that each is a scenario. */
#include "check.h"

#include "explore/explore.h"
#include "scenario.h"

static SimCases
cases_of(unsigned depth, unsigned nodes, unsigned kinds)
{
    SimExploreSpec spec = {
        .depth = depth, .nodes_min = nodes, .nodes_max = nodes, .kinds = kinds, .seed = 1};

    return sim_explore_cases(&spec);
}

/* One primary and two replicas: each is cut off alone, but the replicas are alike. With three
 * primaries all are. */
static void
test_what_differs_in_names_only_is_run_once(void)
{
    SimCases cases = cases_of(1, 3, 1u << SIM_STEP_CUT);

    T_EQ(cases.list->len, 3);
    T_EQ(cases.symmetric, 3);
    g_array_unref(cases.list);
}

/* A dead node cannot be killed, nor does it take orders. */
static void
test_what_changes_nothing_is_left_out(void)
{
    SimCases cases = cases_of(2, 3, 1u << SIM_STEP_KILL);

    for (guint i = 0; i < cases.list->len; i++) {
        const SimCase *which = &g_array_index(cases.list, SimCase, i);

        T_TRUE(which->length < 2 || which->steps[0].node != which->steps[1].node);
    }
    T_TRUE(cases.idle > 0);
    g_array_unref(cases.list);
}

/* Whatever the case, its text is a file that `orrery run` takes. */
static void
test_every_case_is_a_scenario(void)
{
    for (unsigned nodes = 3; nodes <= 5; nodes++) {
        SimCases cases = cases_of(2, nodes, (1u << SIM_STEP_KINDS) - 1);

        for (guint i = 0; i < cases.list->len; i += 7) {
            char *text = sim_case_text(&g_array_index(cases.list, SimCase, i), 1);
            int exit_code = 0;
            SimScenario *scenario =
                sim_scenario_parse("case", text, strlen(text), NULL, stderr, false, &exit_code);

            T_REQUIRE(scenario != NULL);
            sim_scenario_free(scenario);
            g_free(text);
        }
        g_array_unref(cases.list);
    }
}

static const Test TESTS[] = {
    TEST(test_what_differs_in_names_only_is_run_once),
    TEST(test_what_changes_nothing_is_left_out),
    TEST(test_every_case_is_a_scenario),
};

T_MAIN("explore", TESTS)
