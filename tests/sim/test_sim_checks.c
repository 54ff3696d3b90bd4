/* Whom sentences mean (resolve.c), and how well clients were served (check_service.c), asked by
 * runs whose answer is known beforehand. */
#include "check.h"
#include "judge.h"

#include <glib.h>
#include <judge.h>
#include <run.h>

static char *
report_of(const char *text)
{
    char *report = NULL;
    size_t size = 0;
    int code = 0;
    FILE *out = open_memstream(&report, &size);
    SimScenario *scenario =
        sim_scenario_parse("test", text, strlen(text), NULL, stderr, false, &code);
    SimRunOptions options = {.seed = 5, .verbosity = 1, .out = out, .repeat = "test"};
    SimRunResult result;

    T_REQUIRE(scenario != NULL);
    sim_run(scenario, &options, &result);
    fclose(out);
    sim_run_result_clear(&result);
    sim_scenario_free(scenario);
    return report;
}

/* Whom a sentence means is told behind it, in the order of the file. */
static const struct {
    const char *target;
    const char *means;
} TARGETS[] = {
    {"n2..n4", "n2 n3 n4"},
    {"leader", "n1"},
    {"primary of b", "n2"},
    {"first primary of shard c", "n3"},
    {"replicas of a", "n4 n7"},
    {"best replica of b", "n5"},
    {"owner of slot 16383", "n3"},
    {"owner of slot 0", "n1"},
    {"primaries", "n1 n2 n3"},
    {"replicas", "n4 n5 n6 n7 n8 n9"},
    {"witnesses", "w1"},
    {"shard b", "n2 n5 n8"},
    {"zone east", "n1 n4 n7"},
    {"west except n5", "n2 n8 w1"},
    {"n1 n3..n5 and n9", "n1 n3 n4 n5 n9"},
    {"any except primaries", "n4 n5 n6 n7 n8 n9 w1"},
};

#define CLUSTER                                                                                \
    "scenario: targets\nversion: 1\nrun: 80s\ncluster:\n  nodes: n1..n9\n  witnesses: w1\n"    \
    "  spares: s1\n  voters: all\n  settings: {node-timeout: 5s}\n"                            \
    "  sites: {east: n1 n4 n7, west: n2 n5 n8 w1, far: n3 n6 n9 s1}\n"                         \
    "  shards: {a: n1 n4 n7, b: n2 n5 n8, c: n3 n6 n9}\ntimeline:\n"

static void
test_targets_mean_whom_they_say(void)
{
    g_autoptr(GString) text = g_string_new(CLUSTER);
    char *report;

    for (size_t i = 0; i < G_N_ELEMENTS(TARGETS); i++) {
        g_string_append_printf(text, "  - %zus: pause %s for 10ms\n", 10 + i,
                               TARGETS[i].target);
    }
    report = report_of(text->str);
    for (size_t i = 0; i < G_N_ELEMENTS(TARGETS); i++) {
        g_autofree char *line =
            g_strdup_printf("! pause %s for 10ms  → %s\n", TARGETS[i].target, TARGETS[i].means);

        if (strstr(report, line) == NULL) {
            fprintf(stderr, "not told: %s", line);
            T_TRUE(false);
        }
    }
    free(report);
}

/* Roles follow what happens; the first primary, and whom a line struck, do not. */
static void
test_roles_move_and_names_do_not(void)
{
    char *report = report_of(CLUSTER "  - 10s: kill n1 as dead\n"
                                     "  - 30s: pause primary of a for 10ms\n"
                                     "  - 31s: pause leader for 10ms\n"
                                     "  - 32s: pause owner of slot 0 for 10ms\n"
                                     "  - 33s: restart first primary of a\n"
                                     "  - 40s: pause dead for 10ms\n");

    T_TRUE(strstr(report, "pause primary of a for 10ms  → n4\n") != NULL);
    T_TRUE(strstr(report, "pause leader for 10ms  → n4\n") != NULL);
    T_TRUE(strstr(report, "pause owner of slot 0 for 10ms  → n4\n") != NULL);
    T_TRUE(strstr(report, "restart first primary of a  → n1\n") != NULL);
    T_TRUE(strstr(report, "pause dead for 10ms  → n1\n") != NULL);
    free(report);
}

/* Chance draws so many as it is asked for, of those it is asked for. */
static void
test_random_targets_are_of_their_kind(void)
{
    char *report = report_of(CLUSTER "  - 10s..49s/1s: pause random 2 of east for 10ms\n");
    const char *at = report;
    unsigned count = 0;
    bool seen[10] = {false};

    while ((at = strstr(at, "! pause random 2 of east for 10ms  → ")) != NULL) {
        unsigned a = 0;
        unsigned b = 0;

        at += strlen("! pause random 2 of east for 10ms  → ");
        T_EQ(sscanf(at, "n%1u n%1u\n", &a, &b), 2);
        T_TRUE(a < b && (a == 1 || a == 4) && (b == 4 || b == 7));
        seen[a] = seen[b] = true;
        count++;
    }
    T_EQ(count, 40);
    T_TRUE(seen[1] && seen[4] && seen[7]);
    free(report);
}

#define SERVICE                                                                                \
    "scenario: service\nversion: 1\nrun: 60s\ncluster:\n  nodes: n1..n3\n"                     \
    "  sites: {in: n1..n3}\n  shards: {a: n1, b: n2, c: n3}\n"                                 \
    "network: {default: latency 1ms, clients: latency 5ms}\n"                                  \
    "workload:\n"                                                                              \
    "  - home: clients 3 at in rate 30/s keys unique mix set 1 get 1 timeout 500ms\n"          \
    "  - road: clients 3 rate 30/s keys unique mix set 1 get 1 timeout 500ms\n"                \
    "timeline:\n  - 20s: cut road -> n1..n3 as cut for 20s\nfinally:\n"

/* Half of the clients are cut off for a third of the time. */
static void
test_service_is_what_clients_had(void)
{
    static const struct {
        const char *text;
        const char *mark;
    } CHECKS[] = {
        {"availability >= 80%", "✓"},
        {"availability >= 85%", "✗"},
        {"availability <= 85%", "✓"},
        {"availability of home >= 100%", "✓"},
        {"availability of road <= 71%", "✓"},
        {"availability of road >= 65%", "✓"},
        {"availability of road >= 100% before cut", "✓"},
        {"availability <= 56% between cut and 40s", "✓"},
        {"availability of road <= 0% between cut +1s and 39s", "✓"},
        {"availability of shard a >= 80%", "✓"},
        {"p50 of set of road >= 10ms before cut", "✓"},
        {"p50 of set of road <= 12ms before cut", "✓"},
        {"max of get of home <= 9ms", "✗"},
        {"throughput of home >= 80%", "✓"},
        {"throughput of road >= 1%", "✗"},
        {"redirects per request <= 0", "✓"},
        {"redirects per request <= 2", "✓"},
    };
    g_autoptr(GString) text = g_string_new(SERVICE);
    char *report;

    for (size_t i = 0; i < G_N_ELEMENTS(CHECKS); i++) {
        g_string_append_printf(text, "  - %s\n", CHECKS[i].text);
    }
    report = report_of(text->str);
    for (size_t i = 0; i < G_N_ELEMENTS(CHECKS); i++) {
        g_autofree char *line = g_strdup_printf("  %s %s ", CHECKS[i].mark, CHECKS[i].text);

        if (strstr(report, line) == NULL) {
            fprintf(stderr, "not so: %s\n", line);
            T_TRUE(false);
        }
    }
    if (getenv("SHOW_REPORT") != NULL) {
        puts(report);
    }
    free(report);
}

#define CALM                                                                                   \
    "scenario: calm\nversion: 1\nrun: 20s\ncluster:\n  nodes: n1..n6\n"                        \
    "  shards: 3 x 1 primary + 1 replica\n  settings: {failover: no, node-timeout: 2s}\n"      \
    "timeline:\n  - 10s: kill n1 as crash\n"

/* What was true at the moment itself is no measure of a deadline that was missed. */
static void
test_a_missed_deadline_has_no_value(void)
{
    char *report =
        report_of(CALM "eventually:\n  - within 2s of crash: slots of shard a served\n");
    const char *line = strstr(report, "✗ within 2s of crash: slots of shard a served  at ");

    T_TRUE(line != NULL);
    free(report);
}

/* That nobody was promoted is late, and not unsafe; that somebody was, where nobody may, is. */
static void
test_too_little_is_late(void)
{
    char *report = report_of(CALM "finally:\n  - promotions >= 1\n");

    T_TRUE(strstr(report, "LATE: a liveness check failed") != NULL);
    free(report);
    report = report_of(CALM "  - 12s: failover n5 force\nfinally:\n  - promotions = 0\n");
    T_TRUE(strstr(report, "UNSAFE: a safety check failed") != NULL);
    free(report);
}

static size_t
begin_call(SimWorld *world, SimOperation kind, uint32_t key)
{
    uint32_t number = kind == SIM_DO_GET ? 0 : sim_history_next_number(world->history, key);

    return sim_history_invoke(world->history, 0, 0, 0, kind, key, number);
}

/* Returns how much too early a key has expired, in the judge's eyes, when a read misses it. */
static OrrTime
error_of_a_miss(bool write_under_way)
{
    static const char TEXT[] = "scenario: t\nversion: 1\nrun: 1s\ncluster: {nodes: n1}\n"
                               "workload: [kv: clients 1 rate 1/s keys unique]\n";
    const SimCompletion ok = {.outcome = SIM_OUTCOME_OK, .attempts = 1};
    int code = 0;
    SimScenario *scenario =
        sim_scenario_parse("t", TEXT, strlen(TEXT), NULL, stderr, false, &code);
    SimWorld *world =
        sim_world_new(scenario, &(SimWorldOptions){.seed = 1}, &sim_judge_listener);
    uint32_t key =
        sim_history_add_key(world->history, orr_bytes_of_string("k"), ORR_BYTES_EMPTY, 0, 0);
    OrrTime error = 0;
    size_t read = 0;

    sim_history_complete(world->history, begin_call(world, SIM_DO_SET, key), 0, &ok);
    sim_history_set_expiry(world->history, key, ORR_NS_PER_S);
    if (write_under_way) {
        (void)begin_call(world, SIM_DO_SET, key);
    }
    read = begin_call(world, SIM_DO_GET, key);
    sim_history_complete(world->history, read, 0, &ok);
    sim_tally_on_call(world, read);
    error = sim_judge_tally(world)->ttl_error_ns;
    sim_world_free(world);
    sim_scenario_free(scenario);
    return error;
}

/* A read that misses a key proves an early expiry only if no later write is under way. */
static void
test_a_read_beside_a_write_proves_no_early_expiry(void)
{
    T_EQ(error_of_a_miss(false), ORR_NS_PER_S);
    T_EQ(error_of_a_miss(true), 0);
}

static const Test TESTS[] = {
    TEST(test_a_read_beside_a_write_proves_no_early_expiry),
    TEST(test_targets_mean_whom_they_say),
    TEST(test_roles_move_and_names_do_not),
    TEST(test_random_targets_are_of_their_kind),
    TEST(test_service_is_what_clients_had),
    TEST(test_a_missed_deadline_has_no_value),
    TEST(test_too_little_is_late),
};

T_MAIN("sim checks", TESTS)
