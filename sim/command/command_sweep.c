/* orrery sweep: many seeds of scenarios, and what they have in common. */
#include <math.h>
#include <quantity.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "cli/json.h"
#include "command.h"
#include "command_common.h"
#include "command_options.h"
#include "page_seeds.h"
#include "part.h"
#include "scenario_files.h"
#include "sweep.h"

#define FAILURES_SHOWN 20u

const SimOption sim_sweep_options[] = {
    {"seeds", 0, "A..B", "The seeds; by default those that the file names"},
    {"jobs", 'j', "N", "Number of parallel processes; by default one for each processor"},
    {"shard", 0, "I/N",
     "Run only every Nth seed, beginning with the Ith, to share the work between machines"},
    SIM_OPTION_APP,
    SIM_OPTION_PART,
    {"set", 0, "KEY=VALUE", "Change a key of the file, or a setting of the nodes"},
    {"plant", 0, "NAME", "Reintroduce a known bug (only in builds for tests)"},
    {"json", 0, NULL,
     "Print JSON Lines: one for each seed, one for each expectation, and the overall result"},
    {"html", 0, "FILE", "Write the report as a page that opens in a browser, offline"},
    {"output", 'o', "DIR", "Write that page to DIR/report.html"},
    {"quiet", 'q', NULL, "Print only the result"},
    {"verbose", 'v', NULL, "Print a line for each seed"},
    {"color", 0, "auto|always|never",
     "Use colours; by default on a terminal, unless NO_COLOR is set"},
    {"progress", 0, "auto|always|never", "Show the progress on standard error"},
    {"help", 'h', NULL, NULL},
    {0},
};

typedef struct Show {
    const SimScenario *scenario;
    const SimOverrides *overrides;
    const char *path;
    unsigned file; /* It counts the scenarios from 0. */
    SimSeedsPage *page;
    SimPartFile *part;      /* of --part, or NULL */
    const SimParts *merged; /* The seeds come from these parts, unless it is NULL. */
    bool json;
    bool quiet;
    bool verbose;
    bool color;
    bool progress;
    unsigned failures; /* shown so far */
    gint64 begun_us;
} Show;

static const char *
verdict_name(int exit_code)
{
    switch (exit_code) {
    case SIM_EXIT_HELD:
        return "held";
    case SIM_EXIT_UNSAFE:
        return "unsafe";
    case SIM_EXIT_LATE:
        return "late";
    case SIM_EXIT_UNDECIDED:
        return "undecided";
    default:
        return "error";
    }
}

static void
clear_progress(const Show *show)
{
    if (show->progress) {
        fputs("\r\033[K", stderr);
    }
}

static void
print_failed_seed(const Show *show, const SimSweepSeed *seed)
{
    g_autofree char *repeat = sim_repeat_command(show->path, seed->seed, show->overrides, NULL);
    const char *red = show->color ? "\033[31m" : "";
    const char *plain = show->color ? "\033[0m" : "";

    if (seed->signal != 0) {
        printf("%sseed %" G_GUINT64_FORMAT " crashed%s: %s\n", red, seed->seed, plain,
               g_strsignal(seed->signal));
    } else {
        printf("%sseed %" G_GUINT64_FORMAT " %s%s", red, seed->seed,
               verdict_name(seed->exit_code), plain);
        for (unsigned i = 0; i < seed->value_count; i++) {
            if (seed->values[i].verdict == SIM_VERDICT_FAILED) {
                printf(": %s", seed->values[i].text);
                break;
            }
        }
        printf("%s%s%s\n", seed->note == NULL ? "" : " (", seed->note == NULL ? "" : seed->note,
               seed->note == NULL ? "" : ")");
    }
    printf("    %s\n", repeat);
}

static void
print_seed_json(const Show *show, const SimSweepSeed *seed)
{
    g_autofree char *repeat = sim_repeat_command(show->path, seed->seed, show->overrides, NULL);
    GString *json = cli_json_begin();

    cli_json_text(json, "type", "seed");
    cli_json_uint(json, "seed", seed->seed);
    cli_json_int(json, "exit_code", seed->exit_code);
    cli_json_text(json, "verdict", verdict_name(seed->exit_code));
    cli_json_digest(json, "digest", seed->digest);
    cli_json_uint(json, "events", seed->events);
    cli_json_int(json, "signal", seed->signal);
    cli_json_array(json, "values");
    for (unsigned i = 0; i < seed->value_count; i++) {
        if (seed->values[i].has_value) {
            cli_json_int(json, NULL, seed->values[i].value);
        } else {
            cli_json_null(json, NULL);
        }
    }
    cli_json_end_array(json);
    cli_json_text(json, "repeat", repeat);
    cli_json_print(json, stdout);
}

static void
on_seed(const SimSweepSeed *seed, void *context)
{
    Show *show = context;

    if (show->json) {
        print_seed_json(show, seed);
        return;
    }
    if (show->quiet) {
        return;
    }
    clear_progress(show);
    if (seed->exit_code != SIM_EXIT_HELD && show->failures < FAILURES_SHOWN) {
        show->failures++;
        print_failed_seed(show, seed);
    } else if (show->verbose) {
        printf("seed %" G_GUINT64_FORMAT " %s, digest %016" G_GINT64_MODIFIER "x\n", seed->seed,
               verdict_name(seed->exit_code), seed->digest);
    }
}

static void
on_progress(uint64_t finished, uint64_t total, uint64_t failed, void *context)
{
    const Show *show = context;
    double seconds = (double)(g_get_monotonic_time() - show->begun_us) / 1e6;
    double left = finished == 0 ? 0 : seconds / (double)finished * (double)(total - finished);

    if (!show->progress) {
        return;
    }
    fprintf(stderr,
            "\r\033[K%" G_GUINT64_FORMAT "/%" G_GUINT64_FORMAT " seeds, %" G_GUINT64_FORMAT
            " failed, %.1f seeds/s, %.0f s left",
            finished, total, failed, (double)finished / MAX(seconds, 1e-3), left);
    fflush(stderr);
}

typedef struct Spread {
    const char *text;
    unsigned held;
    unsigned failed;
    unsigned undecided;
    unsigned skipped;
    GArray *values; /* int64_t, sorted */
    SimUnit unit;
} Spread;

static gint
compare_values(gconstpointer a, gconstpointer b)
{
    const int64_t *x = a;
    const int64_t *y = b;

    return (*x > *y) - (*x < *y);
}

static Spread
spread_of(const GPtrArray *seeds, unsigned index)
{
    Spread spread = {.values = g_array_new(FALSE, FALSE, sizeof(int64_t))};

    for (guint i = 0; i < seeds->len; i++) {
        const SimSweepSeed *seed = seeds->pdata[i];
        const SimSweepValue *value = NULL;

        if (index >= seed->value_count) {
            continue;
        }
        value = &seed->values[index];
        spread.text = value->text;
        spread.held += value->verdict == SIM_VERDICT_HELD;
        spread.failed += value->verdict == SIM_VERDICT_FAILED;
        spread.undecided += value->verdict == SIM_VERDICT_UNDECIDED;
        spread.skipped += value->verdict == SIM_VERDICT_SKIPPED;
        if (value->has_value && value->verdict != SIM_VERDICT_SKIPPED) {
            spread.unit = value->unit;
            g_array_append_val(spread.values, value->value);
        }
    }
    g_array_sort(spread.values, compare_values);
    return spread;
}

/* The smallest value that `percent` of all do not exceed. */
static int64_t
percentile(const GArray *values, unsigned percent)
{
    guint rank = (values->len * percent + 99) / 100;

    return g_array_index(values, int64_t, MAX(rank, 1u) - 1);
}

static void
print_spread(const Show *show, const Spread *spread)
{
    const char *mark = spread->failed > 0 ? "✗" : spread->undecided > 0 ? "?" : "✓";
    const char *paint = !show->color ? "" : spread->failed > 0 ? "\033[31m" : "\033[32m";

    if (spread->held + spread->failed + spread->undecided == 0) {
        if (spread->text == NULL || strstr(spread->text, " unless ") == NULL) {
            return; /* belongs to another mode */
        }
        mark = "-";
    }
    printf("  %s%s%s %s", paint, mark, show->color ? "\033[0m" : "", spread->text);
    if (spread->failed + spread->undecided > 0) {
        printf(" (%u of %u failed", spread->failed,
               spread->held + spread->failed + spread->undecided);
        printf(spread->undecided > 0 ? ", %u undecided)" : ")", spread->undecided);
    }
    if (spread->skipped > 0) {
        printf(" (skipped in %u seeds)", spread->skipped);
    }
    if (spread->values->len > 0) {
        g_autofree char *low = sim_value_text(spread->unit, percentile(spread->values, 0));
        g_autofree char *middle = sim_value_text(spread->unit, percentile(spread->values, 50));
        g_autofree char *high = sim_value_text(spread->unit, percentile(spread->values, 99));
        g_autofree char *top = sim_value_text(spread->unit, percentile(spread->values, 100));

        printf("\n      min %s, p50 %s, p99 %s, max %s", low, middle, high, top);
    }
    putchar('\n');
}

static void
print_spread_json(const Spread *spread)
{
    GString *json = cli_json_begin();

    cli_json_text(json, "type", "expectation");
    cli_json_text(json, "text", spread->text);
    cli_json_uint(json, "held", spread->held);
    cli_json_uint(json, "failed", spread->failed);
    cli_json_uint(json, "undecided", spread->undecided);
    cli_json_uint(json, "skipped", spread->skipped);
    if (spread->values->len > 0) {
        cli_json_int(json, "min", percentile(spread->values, 0));
        cli_json_int(json, "p50", percentile(spread->values, 50));
        cli_json_int(json, "p99", percentile(spread->values, 99));
        cli_json_int(json, "max", percentile(spread->values, 100));
    }
    cli_json_print(json, stdout);
}

static void
print_spreads(const Show *show, const GPtrArray *seeds)
{
    unsigned count = 0;

    for (guint i = 0; i < seeds->len; i++) {
        count = MAX(count, ((const SimSweepSeed *)seeds->pdata[i])->value_count);
    }
    for (unsigned i = 0; i < count; i++) {
        Spread spread = spread_of(seeds, i);

        if (show->json) {
            print_spread_json(&spread);
        } else if (!show->quiet) {
            print_spread(show, &spread);
        }
        g_array_free(spread.values, TRUE);
    }
}

static int
print_verdict(const Show *show, const GPtrArray *seeds)
{
    double real_s = (double)(g_get_monotonic_time() - show->begun_us) / 1e6;
    double virtual_s = 0;
    const SimSweepSeed *first = NULL;
    unsigned failed = 0;
    int worst = SIM_EXIT_HELD;

    for (guint i = 0; i < seeds->len; i++) {
        const SimSweepSeed *seed = seeds->pdata[i];

        first = first == NULL && seed->exit_code != SIM_EXIT_HELD ? seed : first;
        failed += seed->exit_code != SIM_EXIT_HELD;
        virtual_s += (double)seed->virtual_ns / 1e9;
        real_s += show->merged != NULL ? seed->real_s : 0;
        worst = sim_exit_worse(worst, seed->exit_code);
    }
    worst = sim_parts_exit_code(show->merged, worst);
    if (show->json) {
        GString *json = cli_json_begin();

        cli_json_text(json, "type", "verdict");
        cli_json_text(json, "scenario", show->scenario->name);
        cli_json_text(json, "server", sim_scenario_server(show->scenario));
        cli_json_int(json, "exit_code", worst);
        cli_json_uint(json, "seeds", seeds->len);
        cli_json_uint(json, "failed", failed);
        cli_json_print(json, stdout);
        return worst;
    }
    if (failed > show->failures && !show->quiet) {
        printf("... and %u more seeds that failed\n", failed - show->failures);
    }
    if (first != NULL && first->exit_code != SIM_EXIT_UNDECIDED && !show->quiet) {
        g_autofree char *command =
            sim_seed_command("shrink", show->path, first->seed, show->overrides);
        printf("The smallest file that fails so: %s\n", command);
    }
    printf("%s: %u of %u seeds held, %u failed: %s (%s, %.1f s, %.0f x real time)\n",
           show->scenario->name, seeds->len - failed, seeds->len, failed, verdict_name(worst),
           sim_scenario_server(show->scenario), real_s, virtual_s / MAX(real_s, 1e-3));
    return worst;
}

/* Runs the seeds of one scenario as the plan says; NULL: they could not be run. */
static GPtrArray *
run_seeds(Show *show, SimSweepPlan *plan)
{
    GPtrArray *seeds = NULL;

    show->begun_us = g_get_monotonic_time();
    plan->done = on_seed;
    plan->progress = on_progress;
    plan->context = show;
    seeds = show->merged != NULL ? sim_parts_sweep(show->merged, show->file, plan)
                                 : sim_sweep(plan);
    clear_progress(show);
    if (seeds != NULL && show->part != NULL) {
        sim_part_add_seeds(show->part, show->file, seeds);
    }
    return seeds;
}

static int
sweep_file(const char *path, const SimOptions *options, const SimOverrides *overrides,
           Show show)
{
    int exit_code = SIM_EXIT_HELD;
    SimScenario *scenario = sim_scenario_load(path, overrides, stderr, show.color, &exit_code);
    SimSweepPlan plan = {0};
    g_autoptr(GPtrArray) seeds = NULL;

    if (scenario == NULL) {
        return exit_code;
    }
    if (!sim_sweep_plan("sweep", options, scenario, &plan)) {
        sim_scenario_free(scenario);
        return SIM_EXIT_USAGE;
    }
    if (show.merged == NULL && !sim_fits_memory(scenario, &plan.jobs)) {
        sim_scenario_free(scenario);
        return SIM_EXIT_IO;
    }
    show.path = path;
    show.scenario = scenario;
    show.overrides = overrides;
    plan.stop_at_failure = scenario->stop == SIM_STOP_FIRST_FAILURE;
    seeds = run_seeds(&show, &plan);
    exit_code = SIM_EXIT_IO;
    if (seeds != NULL) {
        print_spreads(&show, seeds);
        sim_seeds_page_add(show.page, NULL, scenario, overrides, seeds);
        if (sim_sweep_interrupted() && !show.json) {
            printf("interrupted after %u of %" G_GUINT64_FORMAT " seeds\n", seeds->len,
                   plan.last - plan.first + 1);
        }
        exit_code = print_verdict(&show, seeds);
        exit_code = sim_sweep_interrupted() ? SIM_EXIT_INTERRUPTED : exit_code;
    }
    sim_scenario_free(scenario);
    return exit_code;
}

static int
sweep_files(const SimOptions *options, const SimParts *merged)
{
    SimOverrides overrides = {0};
    Show show = {.merged = merged};
    g_auto(GStrv) paths = NULL;
    SimPageFiles files = {0};
    int worst = SIM_EXIT_HELD;

    if (!sim_overrides_of("sweep", options, &overrides) ||
        !sim_options_when(options, "color", stdout, &show.color) ||
        !sim_options_when(options, "progress", stderr, &show.progress)) {
        return SIM_EXIT_USAGE;
    }
    show.json = sim_options_has(options, "json");
    show.quiet = sim_options_has(options, "quiet");
    show.verbose = sim_options_has(options, "verbose");
    if (sim_options_words(options)[0] == NULL) {
        return sim_options_usage("sweep", "which file?");
    }
    worst = sim_part_open("sweep", sim_sweep_options, options, &show.part);
    if (worst != SIM_EXIT_HELD) {
        return worst;
    }
    paths = sim_scenario_paths(sim_options_words(options), &worst);
    if (!sim_page_open(&files, sim_options_get(options, "html"),
                       sim_options_get(options, "output"))) {
        return sim_part_finish(show.part, SIM_EXIT_IO);
    }
    show.page = sim_seeds_page_new("sweep", merged != NULL ? merged->missing : NULL);
    for (char **path = paths; *path != NULL && !sim_sweep_interrupted(); path++) {
        int exit_code = sweep_file(*path, options, &overrides, show);
        worst = sim_exit_worse(worst, exit_code);
        show.file++;
    }
    worst = sim_seeds_page_finish(show.page, &files, sim_part_finish(show.part, worst));
    return sim_exit_after_output("sweep", worst);
}

int
sim_merge_sweep(const SimOptions *options, const SimParts *parts)
{
    return sweep_files(options, parts);
}

int
sim_command_sweep(int count, char **words)
{
    g_autoptr(SimOptions) options = sim_options_parse("sweep", sim_sweep_options, count, words);

    return options != NULL ? sweep_files(options, NULL) : SIM_EXIT_USAGE;
}
