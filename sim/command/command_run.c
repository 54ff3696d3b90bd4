/* orrery run: one seed of a scenario, with a report for people or programs. */
#include <string.h>

#include "command.h"
#include "command_common.h"
#include "command_options.h"
#include "live.h"
#include "scenario_files.h"

const SimOption sim_run_options[] = {
    {"seed", 's', "N", "The seed; by default the first that the file names"},
    SIM_OPTION_APP,
    {"set", 0, "KEY=VALUE",
     "Change a key of the file, by its dotted path or its last part, or a setting of the "
     "nodes"},
    {"plant", 0, "NAME", "Reintroduce a known bug (only in builds for tests)"},
    {"json", 0, NULL,
     "Print JSON Lines: events, decisions, expectations, and the overall result"},
    {"html", 0, "FILE", "Write the report as a page that opens in a browser, offline"},
    {"trace", 0, "FILE", "Write every decision of every node, one per line"},
    {"live", 0, NULL, "Use real server processes on this machine, in real time"},
    {"daemon", 0, "PATH",
     "With --live: the server program, such as valkey-server or redis-server; by default "
     "orreryd"},
    {"ports", 0, "FIRST-LAST", "With --live: the ports to use; by default free ones"},
    {"with", 0, "COMMAND",
     "With --live: run this shell command against the cluster, and expect exit code 0"},
    {"skip", 0, NULL,
     "With --live: leave out lines that processes cannot carry out, instead of refusing the "
     "file"},
    {"output", 'o', "DIR", "Write report, page, trace and history to this directory"},
    {"quiet", 'q', NULL, "Print only the result"},
    {"verbose", 'v', NULL, "Print every decision in the timeline"},
    {"color", 0, "auto|always|never",
     "Use colours; by default on a terminal, unless NO_COLOR is set"},
    {"progress", 0, "auto|always|never", "Show the progress on standard error"},
    {"help", 'h', NULL, NULL},
    {0},
};

/* With -o, the files and logs of the nodes are kept there. */
static SimLive *
live_of(const SimScenario *scenario, const SimOptions *options, const SimOverrides *overrides,
        int *exit_code)
{
    const char *output = sim_options_get(options, "output");
    g_autofree char *nodes = output != NULL ? g_build_filename(output, "nodes", NULL) : NULL;
    SimLiveOptions live = {.daemon = sim_options_get(options, "daemon"),
                           .directory = nodes,
                           .ports = sim_options_get(options, "ports"),
                           .program = sim_options_get(options, "with"),
                           .overrides = overrides,
                           .skip = sim_options_has(options, "skip")};

    return sim_live_new(scenario, &live, exit_code);
}

/* The options of --live, as the command that repeats the run has them; NULL without --live. */
static char *
live_words(const SimOptions *options)
{
    static const char *const names[] = {"daemon", "ports", "with"};
    GString *text = NULL;

    if (!sim_options_has(options, "live")) {
        return NULL;
    }
    text = g_string_new(sim_options_has(options, "skip") ? " --live --skip" : " --live");
    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        if (sim_options_has(options, names[i])) {
            g_string_append_printf(text, " --%s ", names[i]);
            sim_append_quoted(text, sim_options_get(options, names[i]));
        }
    }
    return g_string_free(text, FALSE);
}

/* A simulated run must not be taken for one of the real server. */
static bool
check_live_options(const SimOptions *options)
{
    if (sim_options_has(options, "live")) {
        return true;
    }
    if (sim_options_has(options, "with") || sim_options_has(options, "ports")) {
        (void)sim_options_usage("run", "--with and --ports need --live");
        return false;
    }
    if (sim_options_has(options, "daemon")) {
        fputs("orrery run: --daemon has no effect without --live; this run is simulated\n",
              stderr);
    }
    return true;
}

static int
run_one(const char *path, const SimOptions *options, const SimOverrides *overrides,
        SimRunOptions run)
{
    int exit_code = SIM_EXIT_HELD;
    SimScenario *scenario = NULL;
    SimRunResult result = {0};
    g_autofree char *repeat = NULL;
    g_autofree char *live = live_words(options);
    bool color = false;

    if (!sim_options_when(options, "color", stderr, &color)) {
        return SIM_EXIT_USAGE;
    }
    scenario = sim_scenario_load(path, overrides, stderr, color, &exit_code);
    if (scenario == NULL) {
        return exit_code;
    }
    run.seed = scenario->seed_first;
    if (!sim_options_number(options, "seed", 0, UINT64_MAX, &run.seed)) {
        sim_scenario_free(scenario);
        return SIM_EXIT_USAGE;
    }
    if (!sim_options_has(options, "live") && !sim_fits_memory(scenario, &(unsigned){1})) {
        sim_scenario_free(scenario);
        return SIM_EXIT_IO;
    }
    repeat = sim_repeat_command(path, run.seed, overrides, live);
    run.repeat = repeat;
    if (sim_options_has(options, "live")) {
        run.live = live_of(scenario, options, overrides, &exit_code);
        if (run.live == NULL) {
            sim_scenario_free(scenario);
            return exit_code;
        }
    }
    exit_code = sim_run(scenario, &run, &result);
    if (run.output == SIM_OUTPUT_REPORT && run.verbosity >= 0 &&
        !sim_options_has(options, "seed") && scenario->seed_last > scenario->seed_first) {
        g_autofree char *sweep = sim_file_command("sweep", path, overrides);

        printf("seeds     %" G_GUINT64_FORMAT "..%" G_GUINT64_FORMAT
               " are in the file: `%s` runs them all\n",
               scenario->seed_first, scenario->seed_last, sweep);
    }
    if (run.output == SIM_OUTPUT_REPORT && run.verbosity >= 0 && scenario->variant_count > 1) {
        g_autofree char *compare = sim_file_command("compare", path, overrides);

        printf("variant   %s is one of %u: `%s` shows them side by side\n", scenario->variant,
               scenario->variant_count, compare);
    }
    sim_run_result_clear(&result);
    sim_scenario_free(scenario);
    return exit_code;
}

static bool
read_run_options(const SimOptions *options, SimRunOptions *run)
{
    run->out = stdout;
    run->output = sim_options_has(options, "json") ? SIM_OUTPUT_JSON : SIM_OUTPUT_REPORT;
    run->verbosity = sim_options_has(options, "quiet")     ? -1
                     : sim_options_has(options, "verbose") ? 1
                                                           : 0;
    run->trace_path = sim_options_get(options, "trace");
    run->html_path = sim_options_get(options, "html");
    run->output_dir = sim_options_get(options, "output");
    return sim_options_when(options, "color", stdout, &run->color) &&
           sim_options_when(options, "progress", stderr, &run->progress);
}

int
sim_command_run(int count, char **words)
{
    g_autoptr(SimOptions) options = sim_options_parse("run", sim_run_options, count, words);
    SimOverrides overrides = {0};
    SimRunOptions run = {0};
    g_auto(GStrv) paths = NULL;
    int worst = SIM_EXIT_HELD;

    if (options == NULL || !sim_overrides_of("run", options, &overrides) ||
        !read_run_options(options, &run) || !check_live_options(options)) {
        return SIM_EXIT_USAGE;
    }
    if (sim_options_words(options)[0] == NULL) {
        return sim_options_usage("run", "which file?");
    }
    paths = sim_scenario_paths(sim_options_words(options), &worst);
    if (run.html_path != NULL && g_strv_length(paths) > 1) {
        return sim_options_usage("run", "--html shows one run; name one file, or use sweep");
    }
    for (char **path = paths; *path != NULL && !sim_live_interrupted(); path++) {
        worst = sim_exit_worse(worst, run_one(*path, options, &overrides, run));
    }
    if (sim_live_interrupted()) {
        fputs("orrery run: interrupted; the servers are stopped, and nothing is judged\n",
              stderr);
    }
    return sim_exit_after_output("run", worst);
}
