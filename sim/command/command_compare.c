/* orrery compare: variants of one scenario with the same seeds, side by side. */
#include <inttypes.h>
#include <string.h>

#include "cli/json.h"
#include "command.h"
#include "command_common.h"
#include "command_options.h"
#include "comparison.h"
#include "page_seeds.h"
#include "scenario_files.h"

#define SEEDS_USUAL 5u

const SimOption sim_compare_options[] = {
    {"vary", 0, "KEY=A,B,...",
     "Compare these values of a key or setting instead of the variants of the file; if "
     "repeated, all combinations"},
    {"measure", 0, "TEXT",
     "Show this number instead of those under `measure`: an expectation without its bound; may "
     "be repeated"},
    {"seeds", 0, "A..B", "The seeds of each variant; by default the first five of the file"},
    {"jobs", 'j', "N", "Number of parallel processes; by default one for each processor"},
    {"shard", 0, "I/N", "Run only every Nth seed, beginning with the Ith"},
    SIM_OPTION_APP,
    {"set", 0, "KEY=VALUE", "Change a key of the file, or a setting, in all variants"},
    {"plant", 0, "NAME", "Reintroduce a known bug (only in builds for tests)"},
    {"json", 0, NULL,
     "Print JSON Lines: one for each cell, each variant, and the overall result"},
    {"html", 0, "FILE", "Write the report as a page that opens in a browser, offline"},
    {"output", 'o', "DIR", "Write that page to DIR/report.html"},
    {"verbose", 'v', NULL, "Print the least and greatest value beside each median"},
    {"progress", 0, "auto|always|never", "Show the progress on standard error"},
    {"help", 'h', NULL, NULL},
    {0},
};

static void
column_free(gpointer data)
{
    SimColumn *column = data;

    g_free(column->name);
    g_ptr_array_unref(column->sets);
    sim_scenario_free(column->scenario);
    g_clear_pointer(&column->seeds, g_ptr_array_unref);
    g_free(column);
}

/* Takes over `name`, and copies `sets`. */
static SimColumn *
column_new(char *name, const char *const *sets, unsigned set_count)
{
    SimColumn *column = g_new0(SimColumn, 1);

    column->name = name;
    column->sets = g_ptr_array_new_with_free_func(g_free);
    for (unsigned i = 0; i < set_count; i++) {
        g_ptr_array_add(column->sets, g_strdup(sets[i]));
    }
    return column;
}

/* Replaces each column by one for each value of `key`. */
static void
split_columns(GPtrArray *columns, const char *key, const char *const *values, unsigned count)
{
    guint before = columns->len;

    for (guint i = 0; i < before; i++) {
        const SimColumn *old = columns->pdata[i];

        for (unsigned k = 0; k < count; k++) {
            char *name =
                g_strconcat(old->name, old->name[0] != '\0' ? " " : "", values[k], NULL);
            SimColumn *column =
                column_new(name, (const char *const *)old->sets->pdata, old->sets->len);

            g_ptr_array_add(column->sets, g_strdup_printf("%s=%s", key, values[k]));
            g_ptr_array_add(columns, column);
        }
    }
    g_ptr_array_remove_range(columns, 0, before);
}

static int
split_by_options(GPtrArray *columns, char *const *varied)
{
    for (; *varied != NULL; varied++) {
        g_auto(GStrv) sides = g_strsplit(*varied, "=", 2);
        g_auto(GStrv) values = NULL;

        if (g_strv_length(sides) != 2 || sides[1][0] == '\0') {
            return sim_options_usage("compare", "--vary wants KEY=A,B,..., not `%s`", *varied);
        }
        values = g_strsplit(sides[1], ",", -1);
        if (g_strv_length(values) > SIM_VARIANTS_MAX / columns->len) {
            return sim_options_usage("compare", "--vary makes more than %u variants",
                                     SIM_VARIANTS_MAX);
        }
        split_columns(columns, sides[0], (const char *const *)values, g_strv_length(values));
    }
    return SIM_EXIT_HELD;
}

static int
split_by_file(GPtrArray *columns, const char *path, const SimOverrides *overrides)
{
    int exit_code = SIM_EXIT_HELD;
    SimScenario *scenario = sim_scenario_load(path, overrides, stderr, false, &exit_code);

    if (scenario != NULL && scenario->variant_count == 0) {
        exit_code = sim_options_usage(
            "compare",
            "%s has no `variants`; say what differs, as in --vary node-timeout=1s,5s", path);
    } else if (scenario != NULL) {
        split_columns(columns, "variant", scenario->variants, scenario->variant_count);
    }
    sim_scenario_free(scenario);
    return exit_code;
}

/* `measure=["a", "b"]`: a text of JSON is one of YAML, too. */
static char *
measures_as_set(char *const *measures)
{
    GString *set = g_string_new("measure=[");

    for (; *measures != NULL; measures++) {
        g_autoptr(GString) quoted = g_string_new(NULL);

        cli_json_text(quoted, NULL, *measures);
        g_string_append_printf(set, "%s%s", quoted->str, measures[1] != NULL ? ", " : "]");
    }
    return g_string_free(set, FALSE);
}

/* All variants are read before the first one runs, so that a mistake shows at once. */
static int
load_columns(GPtrArray *columns, const char *path, const SimOptions *options,
             const SimOverrides *overrides)
{
    SimColumn *common = column_new(g_strdup(""), overrides->sets, overrides->set_count);
    int exit_code = SIM_EXIT_HELD;

    g_ptr_array_add(columns, common);
    if (sim_options_has(options, "measure")) {
        g_ptr_array_add(common->sets, measures_as_set(sim_options_all(options, "measure")));
    }
    exit_code = sim_options_has(options, "vary")
                    ? split_by_options(columns, sim_options_all(options, "vary"))
                    : split_by_file(columns, path, overrides);
    for (guint i = 0; i < columns->len && exit_code == SIM_EXIT_HELD; i++) {
        SimColumn *column = columns->pdata[i];

        column->overrides = *overrides;
        column->overrides.sets = (const char *const *)column->sets->pdata;
        column->overrides.set_count = column->sets->len;
        column->scenario =
            sim_scenario_load(path, &column->overrides, stderr, false, &exit_code);
    }
    return exit_code;
}

static void
on_progress(uint64_t finished, uint64_t total, uint64_t failed, void *context)
{
    const SimColumn *column = context;

    fprintf(stderr, "\r\033[K%s: %" PRIu64 "/%" PRIu64 " seeds, %" PRIu64 " failed",
            column->name, finished, total, failed);
}

static int
run_column(SimColumn *column, const SimOptions *options)
{
    SimSweepPlan plan = {.context = column};
    bool progress = false;

    if (!sim_options_when(options, "progress", stderr, &progress) ||
        !sim_sweep_plan("compare", options, column->scenario, &plan)) {
        return SIM_EXIT_USAGE;
    }
    if (!sim_options_has(options, "seeds") && plan.last - plan.first >= SEEDS_USUAL) {
        plan.last = plan.first + SEEDS_USUAL - 1;
    }
    if (!sim_fits_memory(column->scenario, &plan.jobs)) {
        return SIM_EXIT_IO;
    }
    plan.progress = progress ? on_progress : NULL;
    column->seeds = sim_sweep(&plan);
    if (progress) {
        fputs("\r\033[K", stderr);
    }
    if (sim_sweep_interrupted()) {
        return SIM_EXIT_INTERRUPTED;
    }
    return column->seeds == NULL ? SIM_EXIT_IO : SIM_EXIT_HELD;
}

static int
compare_file(const char *path, const SimOptions *options, const SimOverrides *overrides,
             SimSeedsPage *page)
{
    g_autoptr(GPtrArray) columns = g_ptr_array_new_with_free_func(column_free);
    int exit_code = load_columns(columns, path, options, overrides);

    for (guint i = 0; i < columns->len && exit_code == SIM_EXIT_HELD; i++) {
        exit_code = run_column(columns->pdata[i], options);
    }
    if (exit_code != SIM_EXIT_HELD) {
        return exit_code;
    }
    if (sim_options_has(options, "json")) {
        sim_comparison_print_json(columns);
    } else {
        sim_comparison_print(columns, sim_options_has(options, "verbose"));
    }
    for (guint i = 0; i < columns->len; i++) {
        const SimColumn *column = columns->pdata[i];

        sim_seeds_page_add(page, column->name, column->scenario, &column->overrides,
                           column->seeds);
    }
    return sim_comparison_exit_code(columns);
}

int
sim_command_compare(int count, char **words)
{
    g_autoptr(SimOptions) options =
        sim_options_parse("compare", sim_compare_options, count, words);
    SimOverrides overrides = {0};
    g_auto(GStrv) paths = NULL;
    SimPageFiles files = {0};
    SimSeedsPage *page = NULL;
    int worst = SIM_EXIT_HELD;

    if (options == NULL || !sim_overrides_of("compare", options, &overrides)) {
        return SIM_EXIT_USAGE;
    }
    if (sim_options_words(options)[0] == NULL) {
        return sim_options_usage("compare", "which file?");
    }
    paths = sim_scenario_paths(sim_options_words(options), &worst);
    if (!sim_page_open(&files, sim_options_get(options, "html"),
                       sim_options_get(options, "output"))) {
        return SIM_EXIT_IO;
    }
    page = sim_seeds_page_new("compare", NULL);
    for (char **path = paths; *path != NULL && !sim_sweep_interrupted(); path++) {
        worst = sim_exit_worse(worst, compare_file(*path, options, &overrides, page));
    }
    worst = sim_seeds_page_finish(page, &files, worst);
    return sim_exit_after_output("compare", worst);
}
