/* Faults that last: where two of a kind overlap, what is left is what still lasts. Every
 * command of the grammar that takes `for` is tried, so a new one is, too. */
#include "check.h"

#include <glib.h>
#include <grammar.h>
#include <run.h>

#include "client_state.h"
#include "judge.h"
#include "network_private.h"

#define CLUSTER                                                                                \
    "scenario: overlap\nversion: 1\nrun: 30s\ncluster:\n  nodes: n1..n9\n"                     \
    "  settings: {node-timeout: 60s, heartbeat: 5s}\n"                                         \
    "  sites: {east: n1..n3, west: n4..n6, cloud: n7..n9}\n"                                   \
    "  shards: {a: n1 n4 n7, b: n2 n5 n8, c: n3 n6 n9}\n"                                      \
    "store: {db: capacity 100/s}\n"                                                            \
    "workload:\n  - kv: clients 2 at east rate 1/s keys uniform 10 through db\n"               \
    "  - web: clients 2 rate 1/s keys uniform 10\ntimeline:\n"

/* What faults change, and nothing that moves by itself. */
static void
note_host(GString *state, const SimHost *host)
{
    const SimDiskModel *disk = sim_disk_model(host->disk);
    int64_t wall_ms = sim_host_now(host).wall_ms - host->world->now_ns / ORR_NS_PER_MS;

    g_string_append_printf(state,
                           "%s %d %u wall %" PRId64 " drift %" PRId64 " %" PRId64
                           " disk %u %d %d %u %" PRId64 "\n",
                           host->spec->name, (int)host->process, host->slow_milli,
                           (wall_ms + 500) / 1000, host->clock.piece[0].drift_ppb,
                           host->clock.piece[1].drift_ppb, disk->slow_milli,
                           disk->capacity != 0 || disk->refuses_snapshots, disk->sync_lies,
                           disk->error_ppm, disk->sync_latency.a);
}

static void
note_link(GString *state, SimNetwork *net, SimEndpoint from, SimEndpoint to)
{
    const Effective *effective =
        sim_net_effective(net, sim_net_link_at(net, sim_net_link(net, from, to)));
    const SimRule *rule = &effective->rule;

    g_string_append_printf(state, "%u-%u %x %" PRId64 " %" PRId64 " %u %u %u %u %" PRIu64 " %u",
                           from, to, rule->set, rule->latency.a, rule->latency.b,
                           rule->loss_ppm, rule->duplicate_ppm, rule->reorder_ppm,
                           rule->corrupt_ppm, rule->bandwidth, effective->drop_count);
    for (uint32_t i = 0; i < effective->drop_count; i++) {
        g_string_append_printf(state, " %u", effective->drop[i].chance_ppm);
    }
    g_string_append_c(state, '\n');
}

static char *
state_of(SimWorld *world)
{
    GString *state = g_string_new(NULL);
    uint32_t count = (uint32_t)sim_network_endpoint_count(world->network);

    for (uint32_t i = 0; i < world->host_count; i++) {
        note_host(state, &world->hosts[i]);
    }
    for (uint32_t i = 0; i < world->clients->fleet_count; i++) {
        g_string_append_printf(state, "fleet %" PRId64 "\n", world->clients->fleets[i].rate);
    }
    for (uint32_t i = 0; i < world->scenario->store_count; i++) {
        uint32_t refuses_ppm;
        int64_t latency;

        sim_store_state(world, i, &refuses_ppm, &latency);
        g_string_append_printf(state, "store %u %" PRId64 "\n", refuses_ppm, latency);
    }
    for (uint32_t from = 0; from < count; from++) {
        for (uint32_t to = 0; to < count; to++) {
            note_link(state, world->network, from, to);
        }
    }
    return g_string_free(state, FALSE);
}

#define MOMENTS 4u
static const OrrTime AT[MOMENTS] = {9, 15, 21,
                                    23}; /* s: before, both or one, one or none, none */

typedef struct States {
    char *at[MOMENTS];
} States;

/* The states of a run whose timeline is `lines`; false: it cannot be read. */
static bool
run_lines(const char *lines, States *states)
{
    g_autofree char *text = g_strconcat(CLUSTER, lines, NULL);
    char *messages = NULL;
    size_t size = 0;
    FILE *err = open_memstream(&messages, &size);
    int code = 0;
    SimScenario *scenario =
        sim_scenario_parse("test", text, strlen(text), NULL, err, false, &code);
    SimWorldOptions options = {.seed = 3};

    fclose(err);
    free(messages);
    if (scenario == NULL) {
        return false;
    }
    SimWorld *world = sim_world_new(scenario, &options, &sim_judge_listener);

    for (unsigned i = 0; i < MOMENTS; i++) {
        while ((!world->begun ||
                world->now_ns < sim_world_virtual_ns(world, AT[i] * ORR_NS_PER_S)) &&
               sim_world_step(world)) {
        }
        states->at[i] = state_of(world);
    }
    sim_world_free(world);
    sim_scenario_free(scenario);
    return true;
}

static void
clear(States *states)
{
    for (unsigned i = 0; i < MOMENTS; i++) {
        g_clear_pointer(&states->at[i], g_free);
    }
}

/* Runs `first` and `second` together: from the end of the shorter to that of the longer, which
 * are the moments `from` to `to`, all must be as with the longer alone. */
static bool
overlap(const char *command, const char *first, const char *second, const char *longer,
        unsigned from, unsigned to)
{
    g_autofree char *both = g_strdup_printf("%s%s", first, second);
    States mixed = {{NULL}};
    States alone = {{NULL}};
    bool fine = run_lines(both, &mixed) && run_lines(longer, &alone);

    for (unsigned when = from; fine && when <= to; when++) {
        fine = strcmp(mixed.at[when], alone.at[when]) == 0 &&
               strcmp(mixed.at[when], mixed.at[0]) != 0;
    }
    if (!fine) {
        fprintf(stderr, "`%s`: the end of one changes the other\n", command);
    } else if (strcmp(mixed.at[3], mixed.at[0]) != 0) {
        fprintf(stderr, "`%s`: both are over, and something is left\n", command);
        fine = false;
    }
    clear(&mixed);
    clear(&alone);
    return fine;
}

/* A tool that moves slots or warms dies at the end of its time: it does not last. A pause is a
 * state of a plan, not of the world. */
static bool
lasts(const SimRow *row)
{
    g_autofree char *line = g_strdup_printf("  - 10s: %s for 1s\n", row->example);
    States states = {{NULL}};
    bool fine = row->context == SIM_CONTEXT_COMMAND && row->later == NULL &&
                row->kind != SIM_COMMAND_MIGRATE && row->kind != SIM_COMMAND_WARM &&
                row->kind != SIM_COMMAND_REBALANCE_PAUSE && run_lines(line, &states);

    clear(&states);
    return fine;
}

static void
test_faults_of_one_kind_end_each_at_its_time(void)
{
    const SimRow *row = NULL;
    unsigned count = 0;

    for (size_t i = 0; (row = sim_grammar_row(i)) != NULL; i++) {
        if (!lasts(row)) {
            continue;
        }
        g_autofree char *early = g_strdup_printf("  - 10s: %s for 4s\n", row->example);
        g_autofree char *late = g_strdup_printf("  - 12s: %s for 10s\n", row->example);
        g_autofree char *outer = g_strdup_printf("  - 10s: %s for 10s\n", row->example);
        g_autofree char *inner = g_strdup_printf("  - 12s: %s for 2s\n", row->example);

        count++;
        T_TRUE(overlap(row->example, early, late, late, 1, 2));
        T_TRUE(overlap(row->example, outer, inner, outer, 1, 1));
    }
    T_TRUE(count >= 25);
    printf("%u kinds\n", count);
}

/* A node that is killed again while it is down returns when the last says so. */
static void
test_deaths_last_as_long_as_the_last(void)
{
    T_TRUE(overlap("kill", "  - 10s: kill n1 restart after 4s\n",
                   "  - 12s: kill n1 restart after 10s\n",
                   "  - 12s: kill n1 restart after 10s\n", 1, 2));
    T_TRUE(overlap("power off", "  - 10s: power off n1 restart after 10s\n",
                   "  - 12s: power off n1 restart after 2s\n",
                   "  - 10s: power off n1 restart after 10s\n", 1, 1));
}

static const Test TESTS[] = {
    TEST(test_faults_of_one_kind_end_each_at_its_time),
    TEST(test_deaths_last_as_long_as_the_last),
};

T_MAIN("faults that overlap", TESTS)
