/* orrery hunt: runs random scenarios, and reports each cause of failure with a small file. */
#include <quantity.h>
#include <string.h>
#include <sys/resource.h>

#include "causes.h"
#include "cli/json.h"
#include "command.h"
#include "command_common.h"
#include "command_options.h"
#include "coverage.h"
#include "draw.h"
#include "hunt_files.h"
#include "judge.h"
#include "page.h"
#include "page_hunt.h"
#include "part_runs.h"
#include "shrink.h"
#include "sweep.h"

#define BATCH_RUNS 2000u /* The sweep keeps the results of this many runs in memory. */
#define PROCESSOR_MAX_S                                                                        \
    120u /* A run that needs more, and a second a node, counts as a hang.                      \
          */
#define NUMBER_MAX (UINT64_C(1) << 62)

const SimOption sim_hunt_options[] = {
    {"for", 0, "TIME", "Begin new runs for this time; by default 1m, or no limit with --runs"},
    {"runs", 0, "N", "Number of scenarios; each has the next seed"},
    {"seed", 's', "N", "The seed of the first scenario; by default 1"},
    {"jobs", 'j', "N", "Number of parallel processes; by default one for each processor"},
    {"shard", 0, "I/N",
     "Run only every Nth seed, beginning with the Ith, to share the work between machines"},
    SIM_OPTION_PART,
    {"output", 'o', "DIR",
     "The directory for scenarios that fail, and for report.html; by default hunt-failures"},
    {"shrink-runs", 0, "N",
     "Maximum number of simulations that shrink one failure; by default 300"},
    {"small", 0, NULL,
     "Draw small runs, in which a replica misses a change and is then elected"},
    {"dense", 0, NULL,
     "Draw dense runs, which repeat a few operators' commands among many faults"},
    {"unattended", 0, NULL,
     "Draw unattended runs, in which a node stays down and operators come late"},
    {"routine", 0, NULL, "Draw routine runs, in which no write may be lost"},
    {"mistakes", 0, NULL, "Draw runs in which operators send commands to the wrong nodes"},
    {"stale-disk", 0, NULL, "Draw runs in which a node restarts before it has stored a change"},
    {"reassign", 0, NULL, "Draw runs in which other shards take a slot from an absent one"},
    {"long-absence", 0, NULL,
     "Draw runs in which a node misses a series of changes, and returns"},
    {"founding", 0, NULL,
     "Draw runs in which faults and commands come while the cluster forms"},
    {"owners", 0, NULL, "Draw short runs that check only who serves the slots"},
    {"contention", 0, NULL, "Draw runs in which many writes meet on very few keys"},
    {"mutate", 0, NULL,
     "Keep the timeline of each FILE, and add a few faults near its moments"},
    {"print", 0, NULL, "Print the scenario of --seed, and run nothing"},
    SIM_OPTION_APP,
    {"set", 0, "KEY=VALUE", "Change a key of each cluster, or a setting of its nodes"},
    {"plant", 0, "NAME", "Reintroduce a known bug (only in builds for tests)"},
    {"json", 0, NULL,
     "Print JSON Lines: one for each run that fails, the coverage, and the overall result"},
    {"html", 0, "FILE", "Write the report as a page that opens in a browser, offline"},
    {"quiet", 'q', NULL, "Print only the result"},
    {"verbose", 'v', NULL, "Print how often each pair of activities overlapped"},
    {"progress", 0, "auto|always|never", "Show the progress on standard error"},
    {"help", 'h', NULL, NULL},
    {0},
};

typedef struct Hunt {
    GPtrArray *files; /* It has no SimDraft if the hunt draws the clusters. */
    SimOverrides sets;
    SimHuntSize size;
    SimCauses causes;
    SimCoverage coverage;
    GArray *unmerged;       /* With --part, the seeds that failed; otherwise NULL. */
    const SimParts *merged; /* The runs come from these parts, unless it is NULL. */
    uint64_t finished;
    uint64_t failed;
    uint64_t next_seed; /* With this --seed, every shard continues where it has ended. */
    uint64_t end_seed;
    unsigned shards;
    int worst;
    bool has_undecided;
    bool json;
    bool quiet;
    bool verbose;
    bool progress;
    gint64 begun_us;
} Hunt;

typedef struct Outcome {
    SimReason reason; /* This is the worst one, if the run failed. */
    SimCoverage coverage;
} Outcome;

static void
free_draft(gpointer draft)
{
    sim_draft_free(draft);
}

/* Seed 1 takes the first file. The result is NULL if there is none. */
static const SimDraft *
file_of(const Hunt *self, uint64_t number)
{
    guint count = self->files->len;

    return count == 0 ? NULL : self->files->pdata[(number + count - 1) % count];
}

static SimDraft *
draw_number(const Hunt *self, uint64_t number)
{
    return sim_hunt_draw(number, self->size, file_of(self, number), &self->sets);
}

/* ---- one run, in a process of its own, which frees nothing */

static void
choose_reason(const SimWorld *world, GArray *reasons, Outcome *outcome, int *exit_code)
{
    g_array_sort(reasons, sim_reason_compare);
    for (guint i = 0; i < reasons->len && *exit_code == SIM_EXIT_HELD; i++) {
        const SimReason *reason = &g_array_index(reasons, SimReason, i);

        /* A scenario of the cache lists each rule that its settings promise. */
        if (!reason->implied || world->app != NULL) {
            outcome->reason = *reason;
            *exit_code = reason->safety ? SIM_EXIT_UNSAFE : SIM_EXIT_LATE;
        }
    }
    /* The user wrote the checks of a program, and must hear of one that judges nothing. */
    for (size_t i = 0; world->app != NULL && i < sim_judge_count(world); i++) {
        const SimMeasured *measured = sim_judge_measured(world, i);

        if (*exit_code == SIM_EXIT_HELD && measured->verdict == SIM_VERDICT_UNDECIDED) {
            g_snprintf(outcome->reason.note, sizeof outcome->reason.note, "%s: %s",
                       measured->text, measured->note != NULL ? measured->note : "");
            *exit_code = SIM_EXIT_UNDECIDED;
        }
    }
}

static int
run_number(uint64_t number, void *result, void *context)
{
    const Hunt *self = context;
    SimDraft *drawn = draw_number(self, number);
    char *text = drawn == NULL ? NULL : sim_draft_write(drawn, true);
    int exit_code = SIM_EXIT_HELD;
    const SimScenario *scenario =
        text == NULL ? NULL
                     : sim_scenario_parse("drawn", text, strlen(text), &self->causes.plants,
                                          stderr, false, &exit_code);
    SimCoverageWatch watch = {0};
    GArray *reasons = g_array_new(FALSE, FALSE, sizeof(SimReason));
    SimWorld *world = NULL;
    bool *seen = NULL;

    if (scenario == NULL) {
        return SIM_EXIT_BAD_SCENARIO;
    }
    (void)setrlimit(RLIMIT_CPU, &(struct rlimit){PROCESSOR_MAX_S + scenario->node_count,
                                                 2 * PROCESSOR_MAX_S + scenario->node_count});
    (void)setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
    if (freopen("/dev/null", "w", stderr) == NULL) { /* causes.c repeats a run that crashes. */
        return SIM_EXIT_IO;
    }
    world = sim_world_new(scenario, &(SimWorldOptions){.seed = number}, &sim_judge_listener);
    seen = g_new0(bool, sim_judge_count(world) + 1);
    while (sim_world_step(world)) {
        sim_coverage_watch(&watch, world);
        if (reasons->len == 0 && sim_judge_unsafe(world)) {
            sim_reason_look(world, &(SimWitness){0}, seen, reasons);
        }
    }
    sim_reason_finish(world, &(SimWitness){0}, seen, reasons);
    choose_reason(world, reasons, result, &exit_code);
    ((Outcome *)result)->coverage = watch.coverage;
    return exit_code;
}

/* ---- output */

static double
seconds_of(const Hunt *self)
{
    return (double)(g_get_monotonic_time() - self->begun_us) / 1e6;
}

static guint
cause_count(const Hunt *self)
{
    return self->causes.list == NULL ? 0 : self->causes.list->len;
}

static void
show_progress(const Hunt *self, const char *doing)
{
    if (self->progress) {
        fprintf(stderr,
                "\r\033[K%.0f s, %" G_GUINT64_FORMAT " runs, %" G_GUINT64_FORMAT " failed%s",
                seconds_of(self), self->finished, self->failed, doing);
        fflush(stderr);
    }
}

static void
clear_progress(const Hunt *self)
{
    fputs(self->progress ? "\r\033[K" : "", stderr);
}

static const char *
verdict_of(const SimReason *reason)
{
    return reason->ending == SIM_ENDING_CRASH ? "crashed" : reason->safety ? "unsafe" : "late";
}

static void
print_failure_json(const SimSweepSeed *run, const SimCause *cause, const char *source)
{
    const SimReason *reason =
        run->result != NULL ? &((const Outcome *)run->result)->reason : &cause->reason;
    GString *json = cli_json_begin();

    cli_json_text(json, "type", "failure");
    cli_json_uint(json, "seed", run->seed);
    cli_json_text(json, "verdict", verdict_of(reason));
    cli_json_text(json, "check", reason->text);
    cli_json_text(json, "note", reason->note);
    cli_json_uint(json, "cause", cause->runs[0]);
    cli_json_text(json, "file", cause->path);
    if (source != NULL) {
        cli_json_text(json, "source", source);
    }
    cli_json_print(json, stdout);
}

/* The user sees a failure at once, because shrinking it can take a minute. */
static void
announce(const SimCause *cause, void *context)
{
    const Hunt *self = context;
    const SimReason *reason = &cause->reason;

    clear_progress(self);
    if (!self->json && !self->quiet) {
        printf("seed %" G_GUINT64_FORMAT " %s, %.0f s into the hunt: %s%s%s\n", cause->runs[0],
               verdict_of(reason), seconds_of(self), reason->text,
               reason->text[0] != '\0' && reason->note[0] != '\0' ? "\n    " : "",
               reason->note);
        fflush(stdout);
    }
    show_progress(self, "; shrinking a failure");
}

static void
on_run(const SimSweepSeed *run, void *context)
{
    Hunt *self = context;
    const Outcome *outcome = run->result;
    g_autoptr(SimDraft) drawn = NULL;
    const SimCause *cause = NULL;

    self->finished++;
    self->next_seed = MIN(self->next_seed + self->shards, self->end_seed);
    self->failed += run->exit_code != SIM_EXIT_HELD;
    if (run->exit_code == SIM_EXIT_UNDECIDED && outcome != NULL && !self->has_undecided) {
        self->has_undecided = true;
        clear_progress(self);
        fprintf(stderr, "seed %" G_GUINT64_FORMAT " undecided: %s\n", run->seed,
                outcome->reason.note);
    }
    self->worst = sim_exit_worse(self->worst, run->exit_code);
    if (self->unmerged != NULL && run->exit_code != SIM_EXIT_HELD) {
        g_array_append_val(self->unmerged, run->seed);
        return;
    }
    if (outcome != NULL) {
        sim_coverage_add(&self->coverage, &outcome->coverage);
    }
    if (run->exit_code != SIM_EXIT_UNSAFE && run->exit_code != SIM_EXIT_LATE) {
        show_progress(self, "");
        return;
    }
    drawn = draw_number(self, run->seed);
    cause = sim_causes_add(&self->causes, run->seed, drawn,
                           outcome != NULL ? &outcome->reason : NULL, run->signal);
    self->worst = cause->path == NULL ? SIM_EXIT_IO : self->worst;
    clear_progress(self);
    if (self->json) {
        print_failure_json(run, cause, sim_draft_text(drawn, "source"));
    } else if (cause->count == 1 && !self->quiet && cause->path != NULL) {
        g_autofree char *command = sim_causes_command(&self->causes, cause);

        if (self->size == SIM_HUNT_MUTATE) {
            printf("    a mutation of %s\n", sim_draft_text(drawn, "source"));
        }
        printf("    %s\n", command);
    }
    fflush(stdout);
}

static void
print_causes(const Hunt *self)
{
    for (guint i = 0; self->causes.list != NULL && i < self->causes.list->len; i++) {
        const SimCause *cause = self->causes.list->pdata[i];

        printf("%s%6" G_GUINT64_FORMAT " %-7s %s, seeds",
               i == 0 ? "\nruns of each cause\n" : "", cause->count, verdict_of(&cause->reason),
               cause->path != NULL ? cause->path : "no file");
        for (uint64_t k = 0; k < MIN(cause->count, SIM_CAUSE_RUNS_MAX); k++) {
            printf(" %" G_GUINT64_FORMAT, cause->runs[k]);
        }
        puts(cause->count > SIM_CAUSE_RUNS_MAX ? " ..." : "");
    }
}

static const char *
server_of(const Hunt *self)
{
    return self->sets.app != NULL ? SIM_SERVER_APP : SIM_SERVER_OWN;
}

static void
print_summary(const Hunt *self)
{
    const char *server = server_of(self);

    if (self->json) {
        GString *json = cli_json_begin();

        if (self->sets.app == NULL) { /* The coverage is that of the cache's features. */
            sim_coverage_print_json(&self->coverage, stdout);
        }
        cli_json_text(json, "type", "verdict");
        cli_json_text(json, "server", server);
        cli_json_int(json, "exit_code", self->worst);
        cli_json_uint(json, "runs", self->finished);
        cli_json_uint(json, "failed", self->failed);
        cli_json_uint(json, "causes", cause_count(self));
        cli_json_uint(json, "next_seed", self->next_seed);
        cli_json_real(json, "seconds", "%.1f", seconds_of(self));
        cli_json_print(json, stdout);
        return;
    }
    if (!self->quiet) {
        print_causes(self);
    }
    if (!self->quiet && self->sets.app == NULL) {
        sim_coverage_print(&self->coverage, self->verbose, stdout);
    }
    printf("%" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT " runs held, %" G_GUINT64_FORMAT
           " failed, causes: %u (%s, %.1f s); continue with --seed "
           "%" G_GUINT64_FORMAT "\n",
           self->finished - self->failed, self->finished, self->failed, cause_count(self),
           server, seconds_of(self), self->next_seed);
}

/* ---- the command */

/* Returns false after a message. */
static bool
run_range(Hunt *self, SimSweepPlan *plan, uint64_t runs)
{
    uint64_t last = self->next_seed + runs - 1;

    self->end_seed = last + 1;
    self->shards = plan->shards;
    for (plan->first = self->next_seed;
         plan->first <= last && !sim_sweep_interrupted() &&
         (plan->until_us == 0 || g_get_monotonic_time() < plan->until_us);
         plan->first = plan->last + 1) {
        g_autoptr(GPtrArray) done = NULL;

        plan->last = MIN(plan->first + (uint64_t)BATCH_RUNS * plan->shards - 1, last);
        done = sim_sweep(plan);
        if (done == NULL) {
            return false;
        }
    }
    if (plan->until_us == 0 && !sim_sweep_interrupted()) {
        self->next_seed = self->end_seed;
    }
    return true;
}

/* Counts the runs of the parts that held, and repeats the others. Returns false after a
 * message. */
static bool
run_merged(Hunt *self, SimSweepPlan *plan)
{
    SimPartRuns runs = sim_parts_runs(self->merged);
    g_autoptr(GPtrArray) done = NULL;

    self->finished = runs.held;
    self->coverage = runs.coverage;
    self->worst = sim_parts_exit_code(self->merged, self->worst);
    plan->numbers = runs.failed;
    plan->until_us = 0;
    done = sim_sweep(plan);
    self->next_seed = runs.next_seed;
    g_array_unref(runs.failed);
    return done != NULL;
}

static int
hunt(Hunt *self, SimSweepPlan *plan, uint64_t runs)
{
    self->causes.on_new = announce;
    self->causes.context = self;
    plan->run = run_number;
    plan->result_size = sizeof(Outcome);
    plan->done = on_run;
    plan->context = self;
    if (!(self->merged != NULL ? run_merged(self, plan) : run_range(self, plan, runs))) {
        return SIM_EXIT_IO;
    }
    clear_progress(self);
    if (self->unmerged == NULL) {
        print_summary(self);
    }
    return sim_sweep_interrupted() ? SIM_EXIT_INTERRUPTED : self->worst;
}

/* A part neither groups nor shrinks its failures, because `merge` does that for all parts. */
static int
hunt_part(Hunt *self, const SimOptions *options, SimSweepPlan *plan, uint64_t runs)
{
    g_autoptr(GArray) failed = g_array_new(FALSE, FALSE, sizeof(uint64_t));
    SimPartFile *part = NULL;
    int exit_code = SIM_EXIT_HELD;

    if (self->json || sim_options_has(options, "html") || sim_options_has(options, "output")) {
        return sim_options_usage("hunt", "with --part, give --json, --html and -o to `merge`");
    }
    exit_code = sim_part_open("hunt", sim_hunt_options, options, &part);
    if (exit_code != SIM_EXIT_HELD) {
        return exit_code;
    }
    self->unmerged = failed;
    exit_code = hunt(self, plan, runs);
    self->unmerged = NULL;
    sim_part_set_runs(part, &(SimPartRuns){self->finished - self->failed, self->coverage,
                                           failed, self->next_seed});
    printf("%" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT " runs failed; `orrery merge` finds "
           "the causes\n",
           self->failed, self->finished);
    return sim_part_finish(part, exit_code);
}

/* A hunt without failures does not make its directory. */
static int
write_page(const Hunt *self, const SimOptions *options, SimPageFiles *files, int exit_code)
{
    SimHuntResult result = {.path = sim_options_words(options)[0],
                            .causes = &self->causes,
                            .coverage = &self->coverage,
                            .server = server_of(self),
                            .runs = self->finished,
                            .failed = self->failed,
                            .next_seed = self->next_seed,
                            .missing = self->merged != NULL ? self->merged->missing : NULL,
                            .exit_code = exit_code};
    SimPageFiles beside = {0};
    bool written = sim_page_finish(files, sim_page_of_hunt(&result));

    if (cause_count(self) > 0 || (sim_options_has(options, "output") &&
                                  g_file_test(self->causes.directory, G_FILE_TEST_IS_DIR))) {
        written &= sim_page_open(&beside, NULL, self->causes.directory) &&
                   sim_page_finish(&beside, sim_page_of_hunt(&result));
    }
    return written ? exit_code : SIM_EXIT_IO;
}

static bool
read_time(const SimOptions *options, const Hunt *self, SimSweepPlan *plan)
{
    const char *text = sim_options_get(options, "for");
    g_autofree char *why = NULL;
    int64_t span_ns = 60 * ORR_NS_PER_S;

    if (text != NULL &&
        (!config_quantity_read(CONFIG_DURATION, text, &span_ns, &why) || span_ns <= 0)) {
        sim_options_usage("hunt", "--for: \"%s\" is not a time such as 30s, 10m or 8h", text);
        return false;
    }
    if (text != NULL || !sim_options_has(options, "runs")) {
        plan->until_us = self->begun_us + span_ns / 1000;
    }
    return true;
}

/* The hunt would overwrite these keys with what it draws. */
static bool
leaves_drawn_keys(const SimOverrides *overrides)
{
    static const char *const drawn[] = {"run", "settle", "timeline", "chaos", "expect", NULL};

    for (size_t i = 0; i < overrides->set_count; i++) {
        g_autofree char *key = g_strndup(overrides->sets[i], strcspn(overrides->sets[i], ".="));

        if (g_strv_contains(drawn, key)) {
            sim_options_usage("hunt", "--set: the hunt draws `%s` itself; leave it out", key);
            return false;
        }
    }
    return true;
}

/* With --app, the file sets the size of a run. */
static bool
read_size(const SimOptions *options, bool has_app, Hunt *self)
{
    static const char *const names[] = {
        [SIM_HUNT_DENSE] = "dense",           [SIM_HUNT_SMALL] = "small",
        [SIM_HUNT_UNATTENDED] = "unattended", [SIM_HUNT_ROUTINE] = "routine",
        [SIM_HUNT_MISTAKES] = "mistakes",     [SIM_HUNT_STALE_DISK] = "stale-disk",
        [SIM_HUNT_REASSIGN] = "reassign",     [SIM_HUNT_LONG_ABSENCE] = "long-absence",
        [SIM_HUNT_FOUNDING] = "founding",     [SIM_HUNT_MUTATE] = "mutate",
        [SIM_HUNT_OWNERS] = "owners",         [SIM_HUNT_CONTENTION] = "contention",
    };
    const char *chosen = has_app ? "app" : NULL;

    self->size = SIM_HUNT_FULL;
    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        if (names[i] == NULL || !sim_options_has(options, names[i])) {
            continue;
        }
        if (chosen != NULL) {
            sim_options_usage("hunt",
                              "--%s and --%s both choose the kind of run; leave one out",
                              chosen, names[i]);
            return false;
        }
        chosen = names[i];
        self->size = (SimHuntSize)i;
    }
    return true;
}

static bool
read_options(const SimOptions *options, Hunt *self, SimSweepPlan *plan, uint64_t *runs)
{
    SimOverrides overrides = {0};
    uint64_t shrink_runs = SIM_SHRINK_RUNS;
    const char *directory = sim_options_get(options, "output");

    if (!sim_overrides_of("hunt", options, &overrides) || !leaves_drawn_keys(&overrides) ||
        !sim_sweep_share("hunt", options, plan) ||
        !sim_options_when(options, "progress", stderr, &self->progress) ||
        !sim_options_number(options, "seed", 0, NUMBER_MAX, &self->next_seed) ||
        !sim_options_number(options, "runs", 1, NUMBER_MAX, runs) ||
        !sim_options_number(options, "shrink-runs", 0, 1000000, &shrink_runs) ||
        !read_time(options, self, plan) || !read_size(options, overrides.app != NULL, self)) {
        return false;
    }
    self->sets = (SimOverrides){
        .sets = overrides.sets, .set_count = overrides.set_count, .app = overrides.app};
    self->causes = (SimCauses){
        .directory = directory != NULL ? directory : "hunt-failures",
        .plants = {.plants = overrides.plants,
                   .plant_count = overrides.plant_count,
                   .app = overrides.app,
                   .app_path = overrides.app_path},
        .jobs = plan->jobs,
        .shrink_runs = (unsigned)shrink_runs,
    };
    self->json = sim_options_has(options, "json");
    self->quiet = sim_options_has(options, "quiet");
    self->verbose = sim_options_has(options, "verbose");
    return true;
}

static int
read_files(char *const *words, Hunt *self, SimSweepPlan *plan)
{
    bool mutates = self->size == SIM_HUNT_MUTATE;
    int exit_code = SIM_EXIT_HELD;

    if (words[0] == NULL && self->sets.app != NULL) {
        return sim_options_usage("hunt", "name a file with the cluster, the requests and the "
                                         "expectations of your program");
    }
    if (words[0] == NULL) {
        return mutates ? sim_options_usage("hunt", "--mutate: name the scenarios to mutate")
                       : SIM_EXIT_HELD;
    }
    if (words[1] != NULL && !mutates) {
        return sim_options_usage("hunt", "name one file, or none");
    }
    exit_code = sim_hunt_read_files(words, &self->sets, self->files, &plan->jobs);
    self->sets.set_count = 0; /* The drafts have them now. */
    return exit_code;
}

static int
hunt_as_told(const SimOptions *options, const SimParts *merged)
{
    Hunt self = {.files = g_ptr_array_new_with_free_func(free_draft),
                 .merged = merged,
                 .next_seed = 1,
                 .begun_us = g_get_monotonic_time()};
    SimSweepPlan plan = {0};
    uint64_t runs = NUMBER_MAX;
    g_autoptr(SimDraft) first = NULL;
    int exit_code = SIM_EXIT_USAGE;

    if (read_options(options, &self, &plan, &runs)) {
        exit_code = read_files(sim_options_words(options), &self, &plan);
    }
    if (exit_code == SIM_EXIT_HELD) {
        first = draw_number(&self, self.next_seed);
        exit_code = first == NULL ? SIM_EXIT_BAD_SCENARIO : SIM_EXIT_HELD;
    }
    if (first != NULL && sim_options_has(options, "print")) {
        g_autofree char *text = sim_draft_write(first, true);

        fputs(text, stdout);
    } else if (first != NULL && sim_options_has(options, "part")) {
        exit_code = hunt_part(&self, options, &plan, runs);
    } else if (first != NULL) {
        SimPageFiles files = {0};

        exit_code = sim_causes_can_write(&self.causes) &&
                            sim_page_open(&files, sim_options_get(options, "html"), NULL)
                        ? write_page(&self, options, &files, hunt(&self, &plan, runs))
                        : SIM_EXIT_IO;
    }
    sim_causes_clear(&self.causes);
    g_ptr_array_unref(self.files);
    return sim_exit_after_output("hunt", exit_code);
}

int
sim_merge_hunt(const SimOptions *options, const SimParts *parts)
{
    return hunt_as_told(options, parts);
}

int
sim_command_hunt(int count, char **words)
{
    g_autoptr(SimOptions) options = sim_options_parse("hunt", sim_hunt_options, count, words);

    return options != NULL ? hunt_as_told(options, NULL) : SIM_EXIT_USAGE;
}
