/* orrery explore: runs all small cases, and shows the smallest that fails. */
#include <signal.h>
#include <string.h>

#include "cli/json.h"
#include "cli/output.h"
#include "command.h"
#include "command_common.h"
#include "command_options.h"
#include "explore.h"
#include "messages.h"
#include "sweep.h"

#define FAILURES_SHOWN 10u

const SimOption sim_explore_options[] = {
    {"depth", 'd', "N", "Number of events in a case, 1 to 4; by default 2"},
    {"nodes", 'n', "A..B", "Sizes of clusters, within 3..5; by default all"},
    {"events", 'e', "LIST",
     "Some of forget, wipe, restart, hold, cut, kill; with a file, of restart, kill, power, "
     "cut, hold, failover, tool; by default all that fit"},
    {"seed", 's', "N", "The seed of every case; by default 1"},
    {"jobs", 'j', "N", "Number of parallel processes; by default one for each processor"},
    {"shard", 0, "I/N",
     "Run only every Nth case, beginning with the Ith, to share the work between machines"},
    {"first", 'f', NULL, "Stop at the first case that fails"},
    {"output", 'o', "FILE",
     "Write the smallest case that fails to this file; by default it is printed"},
    {"set", 0, "KEY=VALUE", "Change a key of each case, or a setting of the nodes"},
    {"plant", 0, "NAME", "Reintroduce a known bug (only in builds for tests)"},
    {"json", 0, NULL, "Print JSON Lines: one for each case that fails, and the overall result"},
    {"quiet", 'q', NULL, "Print only the result"},
    {"progress", 0, "auto|always|never", "Show the progress on standard error"},
    {"help", 'h', NULL, NULL},
    {0},
};

typedef struct Explore {
    SimExploreSpec spec;
    SimCases cases;
    SimOverrides overrides;
    const char *output;
    bool json;
    bool quiet;
    bool progress;
    unsigned finished;
    unsigned failed;
    int worst;
    const SimCase *smallest;
    gint64 begun_us;
} Explore;

static const SimCase *
case_of(const Explore *self, uint64_t number)
{
    return &g_array_index(self->cases.list, SimCase, number - 1);
}

/* In the process that runs it, which ends afterwards: nothing is freed. */
static const SimScenario *
scenario_of(uint64_t number, void *context)
{
    const Explore *self = context;
    char *text = sim_case_text(case_of(self, number), self->spec.seed);
    int exit_code = 0;
    const SimScenario *scenario = sim_scenario_parse(
        "case", text, strlen(text), &self->overrides, stderr, false, &exit_code);

    if (scenario == NULL) {
        fputs(text, stderr);
        _exit(exit_code);
    }
    return scenario;
}

static void
clear_progress(const Explore *self)
{
    if (self->progress) {
        fputs("\r\033[K", stderr);
    }
}

static const char *
reason_of(const SimSweepSeed *run)
{
    for (unsigned i = 0; i < run->value_count; i++) {
        if (run->values[i].verdict == SIM_VERDICT_FAILED) {
            return run->values[i].text;
        }
    }
    return run->signal != 0 ? g_strsignal(run->signal) : "it could not be run";
}

static void
on_case(const SimSweepSeed *run, void *context)
{
    Explore *self = context;
    const SimCase *which = case_of(self, run->seed);
    g_autofree char *story = sim_case_story(which);

    self->finished++;
    if (run->exit_code == SIM_EXIT_HELD) {
        return;
    }
    self->failed++;
    self->worst = sim_exit_worse(self->worst, run->exit_code);
    self->smallest = self->smallest == NULL ? which : self->smallest;
    if (self->json) {
        GString *json = cli_json_begin();

        cli_json_text(json, "type", "case");
        cli_json_uint(json, "number", run->seed);
        cli_json_int(json, "exit_code", run->exit_code);
        cli_json_uint(json, "nodes", sim_layout(which->layout)->nodes);
        cli_json_text(json, "voters", sim_layout(which->layout)->voters);
        cli_json_text(json, "events", story);
        cli_json_text(json, "failed", reason_of(run));
        cli_json_print(json, stdout);
    } else if (!self->quiet && self->failed <= FAILURES_SHOWN) {
        clear_progress(self);
        printf("%u nodes, voters %s: %s\n    %s%s%s\n", sim_layout(which->layout)->nodes,
               sim_layout(which->layout)->voters, story, reason_of(run),
               run->note == NULL ? "" : ": ", run->note == NULL ? "" : run->note);
        fflush(stdout);
    }
}

static void
on_progress(uint64_t finished, uint64_t total, uint64_t failed, void *context)
{
    const Explore *self = context;
    double seconds = (double)(g_get_monotonic_time() - self->begun_us) / 1e6;

    if (self->progress) {
        fprintf(stderr,
                "\r\033[K%" G_GUINT64_FORMAT "/%" G_GUINT64_FORMAT " cases, %" G_GUINT64_FORMAT
                " failed, %.0f s left",
                finished, total, failed,
                finished == 0 ? 0 : seconds / (double)finished * (double)(total - finished));
        fflush(stderr);
    }
}

static void
print_summary(const Explore *self, bool whole)
{
    double seconds = (double)(g_get_monotonic_time() - self->begun_us) / 1e6;

    if (self->json) {
        GString *json = cli_json_begin();

        cli_json_text(json, "type", "verdict");
        cli_json_int(json, "exit_code", self->worst);
        cli_json_uint(json, "cases", self->finished);
        cli_json_uint(json, "failed", self->failed);
        cli_json_uint(json, "depth", self->spec.depth);
        cli_json_uint(json, "of", self->cases.list->len);
        cli_json_uint(json, "symmetric", self->cases.symmetric);
        cli_json_uint(json, "idle", self->cases.idle);
        cli_json_real(json, "seconds", "%.1f", seconds);
        cli_json_print(json, stdout);
        return;
    }
    printf("%u cases of up to %u events: %u held, %u failed (simulated orreryd, %.1f s%s)\n",
           self->finished, self->spec.depth, self->finished - self->failed, self->failed,
           seconds, whole ? "" : ", not all of them");
    printf("of %u in all; left out: %" G_GUINT64_FORMAT
           " that are the same but for names, %" G_GUINT64_FORMAT " that change nothing\n",
           self->cases.list->len, self->cases.symmetric, self->cases.idle);
}

/* False: it could not be written. */
static bool
show_smallest(const Explore *self)
{
    g_autofree char *text = NULL;
    g_autoptr(GError) error = NULL;

    if (self->smallest == NULL || (self->output == NULL && (self->json || self->quiet))) {
        return true;
    }
    text = sim_case_text(self->smallest, self->spec.seed);
    if (self->output == NULL) {
        printf("\n# The smallest case that fails; `orrery run FILE` repeats it.\n%s", text);
        return true;
    }
    if (!sim_file_write(self->output, text, &error)) {
        fprintf(stderr, "orrery explore: %s\n", error->message);
        return false;
    }
    if (!self->json) {
        g_autofree char *repeat =
            sim_repeat_command(self->output, self->spec.seed, &self->overrides, NULL);

        printf("the smallest that fails: %s\n", repeat);
    }
    return true;
}

/* Options */

static bool
read_events(const char *text, unsigned *kinds)
{
    g_auto(GStrv) words = g_strsplit_set(text, ", ", -1);

    *kinds = 0;
    for (char **word = words; *word != NULL; word++) {
        unsigned kind = 0;

        while (sim_step_name(kind) != NULL && strcmp(sim_step_name(kind), *word) != 0) {
            kind++;
        }
        if (sim_step_name(kind) == NULL && **word != '\0') {
            sim_options_usage("explore",
                              "--events: there is no \"%s\"; known are forget, wipe, "
                              "restart, hold, cut, kill",
                              *word);
            return false;
        }
        *kinds |= **word == '\0' ? 0 : 1u << kind;
    }
    return true;
}

static bool
read_nodes(const char *text, SimExploreSpec *spec)
{
    char tail = 0;
    int count = sscanf(text, "%u..%u%c", &spec->nodes_min, &spec->nodes_max, &tail);

    spec->nodes_max = count == 1 ? spec->nodes_min : spec->nodes_max;
    if (count < 1 || count > 2 || (count == 1 && text[strspn(text, "0123456789")] != '\0') ||
        spec->nodes_min < SIM_EXPLORE_NODES_MIN || spec->nodes_max > SIM_EXPLORE_NODES_MAX ||
        spec->nodes_min > spec->nodes_max) {
        sim_options_usage("explore", "--nodes: \"%s\" is not a range within 3..5", text);
        return false;
    }
    return true;
}

static bool
read_options(const SimOptions *options, Explore *self)
{
    const char *nodes = sim_options_get(options, "nodes");
    const char *events = sim_options_get(options, "events");
    uint64_t depth = 2;

    self->spec = (SimExploreSpec){.nodes_min = SIM_EXPLORE_NODES_MIN,
                                  .nodes_max = SIM_EXPLORE_NODES_MAX,
                                  .kinds = (1u << SIM_STEP_KINDS) - 1,
                                  .seed = 1};
    if (!sim_overrides_of("explore", options, &self->overrides) ||
        !sim_options_number(options, "depth", 1, SIM_EXPLORE_DEPTH_MAX, &depth) ||
        !sim_options_number(options, "seed", 0, UINT64_MAX - 1, &self->spec.seed) ||
        !sim_options_when(options, "progress", stderr, &self->progress) ||
        (nodes != NULL && !read_nodes(nodes, &self->spec)) ||
        (events != NULL && !read_events(events, &self->spec.kinds))) {
        return false;
    }
    self->spec.depth = (unsigned)depth;
    self->output = sim_options_get(options, "output");
    self->json = sim_options_has(options, "json");
    self->quiet = sim_options_has(options, "quiet");
    return true;
}

static int
explore(Explore *self, SimSweepPlan *plan)
{
    g_autoptr(GPtrArray) runs = NULL;
    uint64_t expected = 0;

    self->begun_us = g_get_monotonic_time();
    plan->first = 1;
    plan->last = self->cases.list->len;
    plan->scenario_of = scenario_of;
    plan->done = on_case;
    plan->progress = on_progress;
    plan->context = self;
    for (uint64_t i = plan->first + plan->shard; i <= plan->last; i += plan->shards) {
        expected++;
    }
    runs = sim_sweep(plan);
    clear_progress(self);
    if (runs == NULL) {
        return SIM_EXIT_IO;
    }
    print_summary(self, self->finished == expected && !self->cases.too_many);
    if (!show_smallest(self) || fflush(stdout) != 0 || ferror(stdout) != 0) {
        return SIM_EXIT_IO;
    }
    return sim_sweep_interrupted() ? SIM_EXIT_INTERRUPTED : self->worst;
}

int
sim_command_explore(int count, char **words)
{
    g_autoptr(SimOptions) options =
        sim_options_parse("explore", sim_explore_options, count, words);
    Explore self = {.worst = SIM_EXIT_HELD};
    SimSweepPlan plan = {0};
    int exit_code = SIM_EXIT_USAGE;

    if (options != NULL && sim_options_words(options)[0] != NULL) {
        return sim_explore_messages(options);
    }
    if (options == NULL || !read_options(options, &self) ||
        !sim_sweep_share("explore", options, &plan)) {
        return exit_code;
    }
    self.cases = sim_explore_cases(&self.spec);
    if (self.cases.list->len == 0) {
        sim_options_usage("explore", "--events: none is left");
    } else {
        plan.stop_at_failure = sim_options_has(options, "first");
        exit_code = explore(&self, &plan);
    }
    g_array_unref(self.cases.list);
    return exit_code;
}
