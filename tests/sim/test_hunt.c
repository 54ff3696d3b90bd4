/* These tests check what `orrery hunt` draws. tests/sim/cli_hunt.sh checks what it finds. */
#include "check.h"

#include <setting.h>

#include "draw.h"
#include "grammar.h"

#define DRAWS 1500u

static SimScenario *
scenario_of(uint64_t number, SimHuntSize size, const SimDraft *file)
{
    g_autoptr(SimDraft) draft = sim_hunt_draw(number, size, file, NULL);
    g_autofree char *text = draft == NULL ? g_strdup("") : sim_draft_write(draft, true);
    int exit_code = 0;

    return sim_scenario_parse("drawn", text, strlen(text), NULL, stderr, false, &exit_code);
}

static char *
command_key(SimSentenceKind kind)
{
    return g_strdup_printf("command %d", kind);
}

static char *
setting_key(const ConfigSetting *setting, int64_t value)
{
    return setting->type == CONFIG_SETTING_WORD
               ? g_strdup_printf("%s %s", setting->name, setting->words[value])
               : g_strdup(setting->name);
}

static void
note_drawn(const SimScenario *scenario, GHashTable *drawn)
{
    OrrSettings standard = orr_settings_default();

    for (unsigned i = 0; i < scenario->action_count; i++) {
        g_hash_table_add(drawn, command_key(scenario->timeline[i].command.kind));
    }
    for (unsigned i = 0; i < scenario->fleet_count; i++) {
        for (unsigned kind = 0; sim_words_operation[kind] != NULL; kind++) {
            if (scenario->fleets[i].mix[kind] > 0) {
                g_hash_table_add(drawn, g_strdup(sim_words_operation[kind]));
            }
        }
    }
    for (size_t i = 0; config_setting_at(i) != NULL; i++) {
        const ConfigSetting *setting = config_setting_at(i);

        for (unsigned node = 0; node < scenario->node_count; node++) {
            int64_t value = config_setting_get(setting, &scenario->nodes[node].settings);

            if (setting->type == CONFIG_SETTING_WORD ||
                value != config_setting_get(setting, &standard)) {
                g_hash_table_add(drawn, setting_key(setting, value));
            }
        }
    }
}

/* `name` is the word under which sim_hunt_left_out would list the thing. It lists one
 * value of a setting by `key`. */
static void
check_drawn_or_left_out(GHashTable *drawn, const char *key, const char *name, const char *shown)
{
    bool is_left_out = false;
    bool is_drawn = g_hash_table_contains(drawn, key);

    for (const SimHuntWord *word = sim_hunt_left_out; word->name != NULL; word++) {
        is_left_out |= (strcmp(word->name, name) == 0 || strcmp(word->name, key) == 0) &&
                       word->text[0] != '\0';
    }
    if (!is_drawn && !is_left_out) {
        fprintf(stderr, "The hunt never draws `%s`. Add it to sim/hunt/vocabulary*.c.\n",
                shown);
    }
    T_TRUE(is_drawn || is_left_out);
}

static void
check_commands(GHashTable *drawn)
{
    for (size_t i = 0; sim_grammar_row(i) != NULL; i++) {
        const SimRow *row = sim_grammar_row(i);
        g_autofree char *key = command_key(row->kind);
        g_autofree char *name = g_strndup(row->pattern, strcspn(row->pattern, "<[("));

        if (row->context == SIM_CONTEXT_COMMAND && row->later == NULL) {
            check_drawn_or_left_out(drawn, key, g_strchomp(name), row->pattern);
        }
    }
}

static void
check_settings(GHashTable *drawn)
{
    for (size_t i = 0; config_setting_at(i) != NULL; i++) {
        const ConfigSetting *setting = config_setting_at(i);
        bool has_words = setting->type == CONFIG_SETTING_WORD;

        for (int64_t value = 0; has_words ? setting->words[value] != NULL : value == 0;
             value++) {
            g_autofree char *key = setting_key(setting, value);

            check_drawn_or_left_out(drawn, key, setting->name, key);
        }
    }
}

/* Every drawn file is a valid scenario. Together they use every command, operation and setting
 * of the language, except those that the hunt lists as left out. */
static void
test_hunt_draws_the_whole_language(void)
{
    g_autoptr(GHashTable) drawn = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    for (uint64_t number = 1; number <= DRAWS + 100; number++) {
        SimScenario *scenario =
            scenario_of(number, number <= DRAWS ? SIM_HUNT_FULL : SIM_HUNT_OWNERS, NULL);

        T_TRUE(scenario != NULL);
        if (scenario != NULL) {
            note_drawn(scenario, drawn);
        }
        sim_scenario_free(scenario);
    }

    check_commands(drawn);
    check_settings(drawn);
    for (unsigned kind = SIM_DO_ANY + 1; sim_words_operation[kind] != NULL; kind++) {
        const char *name = sim_words_operation[kind];

        check_drawn_or_left_out(drawn, name, name, name);
    }
}

static bool
expects(const SimScenario *scenario, SimSentenceKind kind)
{
    for (unsigned i = 0; i < scenario->expectation_count; i++) {
        if (scenario->expectations[i].check.kind == kind) {
            return true;
        }
    }
    return false;
}

/* With a file the hunt keeps its nodes, settings and clients, and replaces its timeline. A
 * cache promises no ledger, so the hunt does not expect one. */
static void
test_hunt_keeps_the_cluster_of_a_file(void)
{
    static const char text[] =
        "scenario: mine\nversion: 1\nrun: 9s\n"
        "cluster: {nodes: web1..web4, settings: {node-timeout: 3s, replication: cache}}\n"
        "workload: [shop: clients 7 rate 40/s keys uniform 55 from 2s until 3s]\n"
        "timeline: [1s: delete key never-drawn]\n";
    g_autoptr(SimDraft) file = sim_draft_parse(text, strlen(text), NULL);

    for (uint64_t number = 1; number <= 50; number++) {
        SimScenario *scenario =
            scenario_of(number, number % 2 == 0 ? SIM_HUNT_FULL : SIM_HUNT_SMALL, file);

        g_assert(scenario != NULL);
        T_EQ(scenario->node_count, 4);
        T_STR_EQ(scenario->nodes[3].name, "web4");
        T_EQ(scenario->settings.node_timeout_ns, 3 * ORR_NS_PER_S);
        T_EQ(scenario->fleets[0].clients, 7);
        T_EQ(scenario->fleets[0].from_ns, 0);
        T_TRUE(scenario->fleets[0].to_ns > scenario->settle.at_ns);
        T_FALSE(expects(scenario, SIM_CHECK_LOST_IN_LEDGER));
        for (unsigned i = 0; i < scenario->action_count; i++) {
            T_TRUE(scenario->timeline[i].command.kind != SIM_COMMAND_DELETE);
            T_FALSE(sim_sentence_has(&scenario->timeline[i].command, SIM_PART_SETTINGS));
        }
        sim_scenario_free(scenario);
    }
}

/* A small run is a valid scenario with few nodes and clients. */
static void
test_hunt_draws_small_runs(void)
{
    for (uint64_t number = 1; number <= DRAWS / 3; number++) {
        SimScenario *scenario = scenario_of(number, SIM_HUNT_SMALL, NULL);
        unsigned clients = 0;

        g_assert(scenario != NULL);
        for (unsigned i = 0; i < scenario->fleet_count; i++) {
            const SimFleet *fleet = &scenario->fleets[i];

            /* The clients that stop just after a fault run for less than a second. */
            clients += fleet->to_ns - fleet->from_ns < ORR_NS_PER_S ? 0 : fleet->clients;
        }
        T_TRUE(clients <= 5);
        T_TRUE(scenario->shard_count <= 4);
        T_TRUE(scenario->action_count > 0);
        sim_scenario_free(scenario);
    }
}

/* A dense run is a valid scenario, and gives its small cluster several times as many steps. */
static void
test_hunt_draws_dense_runs(void)
{
    unsigned dense_steps = 0;
    unsigned small_steps = 0;
    unsigned successions = 0;
    unsigned wipes = 0;
    unsigned invalid_logs = 0;

    for (uint64_t number = 1; number <= DRAWS / 6; number++) {
        SimDraft *draft = sim_hunt_draw(number, SIM_HUNT_DENSE, NULL, NULL);
        g_autofree char *text = sim_draft_write(draft, true);
        /* These runs aim a few steps at the successors of a primary. */
        bool is_succession = strstr(text, " traces promoted +") != NULL;
        /* These runs stop a move first, and then take a few steps. */
        bool is_wipe = g_regex_match_simple("timeline:\n +- 2000ms: +migrate .* for \\d\\d?ms",
                                            text, 0, 0);
        /* These runs hold up the frames of a move that begins at once. */
        bool is_failback = g_regex_match_simple("- 1001ms: +(migrate|rebalance) ", text, 0, 0);
        /* These runs give a few commands while a log lacks its snapshot. */
        bool lacks_snapshot =
            g_regex_match_simple("- 2000ms: +disk full \\w+ at snapshots", text, 0, 0);
        bool is_aimed = is_succession || is_wipe || is_failback || lacks_snapshot;
        SimScenario *dense = scenario_of(number, SIM_HUNT_DENSE, NULL);
        SimScenario *small = scenario_of(number, SIM_HUNT_SMALL, NULL);

        g_assert(dense != NULL && small != NULL);
        T_TRUE(dense->shard_count <= 4);
        successions += is_succession;
        invalid_logs += lacks_snapshot;
        wipes += is_wipe && strstr(text, " losing disk") != NULL;
        dense_steps += is_aimed ? 0 : dense->action_count;
        small_steps += is_aimed ? 0 : small->action_count;
        sim_draft_free(draft);
        sim_scenario_free(dense);
        sim_scenario_free(small);
    }
    T_TRUE(dense_steps > 2 * small_steps);
    T_TRUE(successions > 0);
    T_TRUE(wipes > 0);
    T_TRUE(invalid_logs > 0);
}

/* An unattended run has a death without a restart, and judges the waits before it settles. */
static void
test_hunt_draws_unattended_runs(void)
{
    unsigned judged = 0;

    for (uint64_t number = 1; number <= DRAWS / 6; number++) {
        SimDraft *draft = sim_hunt_draw(number, SIM_HUNT_UNATTENDED, NULL, NULL);
        g_autofree char *text = sim_draft_write(draft, true);
        SimScenario *scenario = scenario_of(number, SIM_HUNT_UNATTENDED, NULL);

        T_TRUE(scenario != NULL);
        T_TRUE(
            g_regex_match_simple(": +(kill|power off|crash) (?!.*restart after)", text, 0, 0));
        judged += strstr(text, "every wait has a cause") != NULL;
        sim_scenario_free(scenario);
        sim_draft_free(draft);
    }
    T_TRUE(judged > DRAWS / 6 * 3 / 4);
}

/* This seed removes a node from a cluster that has a spare, but no replicas. */
static void
test_hunt_draws_a_removal_without_replicas(void)
{
    SimScenario *scenario = scenario_of(2415, SIM_HUNT_FULL, NULL);

    T_TRUE(scenario != NULL);
    sim_scenario_free(scenario);
}

static const Test TESTS[] = {
    TEST(test_hunt_draws_the_whole_language), TEST(test_hunt_keeps_the_cluster_of_a_file),
    TEST(test_hunt_draws_small_runs),         TEST(test_hunt_draws_dense_runs),
    TEST(test_hunt_draws_unattended_runs),    TEST(test_hunt_draws_a_removal_without_replicas),
};

T_MAIN("hunt", TESTS)
