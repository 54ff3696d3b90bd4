/* orrery check: reads scenarios and says what is wrong with them; nothing runs. */
#include "cli/option.h"
#include "command.h"
#include "command_options.h"
#include "scenario_files.h"

const SimOption sim_check_options[] = {
    SIM_OPTION_APP,
    {"set", 0, "KEY=VALUE", "Change a key of the file, by its dotted path or its last part"},
    {"quiet", 'q', NULL, "Print nothing about files without mistakes"},
    {"color", 0, "auto|always|never",
     "Use colours; by default on a terminal, unless NO_COLOR is set"},
    {"help", 'h', NULL, NULL},
    {0},
};

static void
print_count(const char *before, uint32_t count, const char *what)
{
    printf("%s %u %s%s", before, count, what, count == 1 ? "" : "s");
}

static void
print_summary(const SimScenario *scenario)
{
    printf("%s: fine:", scenario->path);
    print_count("", scenario->node_count, "node");
    print_count(",", scenario->shard_count, "shard");
    print_count(",", scenario->fleet_count, "fleet");
    print_count(",", scenario->action_count, "line");
    print_count(",", scenario->expectation_count, "expectation");
    putchar('\n');
}

/* Reads the file once more for each variant, until one has a mistake. */
static int
check_variants(const char *path, const SimScenario *scenario, SimOverrides overrides,
               bool color)
{
    g_autofree const char **sets = g_new(const char *, overrides.set_count + 1);
    int exit_code = SIM_EXIT_HELD;

    for (unsigned i = 0; i < overrides.set_count; i++) {
        sets[i] = overrides.sets[i];
    }
    overrides.sets = sets;
    overrides.set_count++;
    for (unsigned i = 0; i < scenario->variant_count && exit_code == SIM_EXIT_HELD; i++) {
        g_autofree char *choice = g_strconcat("variant=", scenario->variants[i], NULL);

        sets[overrides.set_count - 1] = choice;
        sim_scenario_free(sim_scenario_load(path, &overrides, stderr, color, &exit_code));
    }
    return exit_code;
}

int
sim_command_check(int count, char **words)
{
    g_autoptr(SimOptions) options = sim_options_parse("check", sim_check_options, count, words);
    g_auto(GStrv) paths = NULL;
    SimOverrides overrides = {0};
    bool color = false;
    int worst = SIM_EXIT_HELD;

    if (options == NULL || !sim_options_when(options, "color", stderr, &color) ||
        !sim_app_load("check", options, &overrides)) {
        return SIM_EXIT_USAGE;
    }
    if (sim_options_words(options)[0] == NULL) {
        return sim_options_usage("check", "which file?");
    }
    paths = sim_scenario_paths(sim_options_words(options), &worst);
    overrides.sets = (const char *const *)sim_options_all(options, "set");
    overrides.set_count = g_strv_length((char **)(uintptr_t)overrides.sets);
    for (char **path = paths; *path != NULL; path++) {
        int exit_code = SIM_EXIT_HELD;
        SimScenario *scenario = sim_scenario_load(*path, &overrides, stderr, color, &exit_code);

        if (scenario != NULL) {
            exit_code = check_variants(*path, scenario, overrides, color);
        }
        worst = MAX(worst, exit_code);
        if (scenario != NULL && exit_code == SIM_EXIT_HELD &&
            !sim_options_has(options, "quiet")) {
            print_summary(scenario);
        }
        sim_scenario_free(scenario);
    }
    return worst;
}
