/* orrery shrink: the smallest scenario that still fails for the same reason. */
#include <signal.h>
#include <string.h>

#include "cli/output.h"
#include "command.h"
#include "command_common.h"
#include "command_options.h"
#include "scenario_files.h"
#include "shrink.h"

#define OTHERS_SHOWN 3u

const SimOption sim_shrink_options[] = {
    {"seed", 's', "N",
     "The seed with which the file fails; by default the first that it names"},
    {"output", 'o', "FILE", "The new file; by default standard output"},
    {"check", 0, "TEXT", "If several checks fail, keep the one that contains this text"},
    {"pin", 0, "TEXT", "Keep the lines that contain this text; may be repeated"},
    {"runs", 0, "N", "Maximum number of simulations; by default 300"},
    {"jobs", 'j', "N", "Number of parallel processes; by default one for each processor"},
    SIM_OPTION_APP,
    {"set", 0, "KEY=VALUE", "First change a key of the file, or a setting of the nodes"},
    {"plant", 0, "NAME", "Reintroduce a known bug (only in builds for tests)"},
    {"progress", 0, "auto|always|never", "Show the progress on standard error"},
    {"help", 'h', NULL, NULL},
    {0},
};

static unsigned
count_text_lines(const char *text)
{
    unsigned lines = 0;

    for (; *text != '\0'; text++) {
        lines += *text == '\n';
    }
    return lines;
}

static void
on_progress(const SimShrink *shrink)
{
    g_autofree char *text = sim_draft_write(shrink->draft, true);

    fprintf(stderr, "\r\033[K%u of %u runs, %u lines", shrink->runs, shrink->runs_max,
            count_text_lines(text));
    fflush(stderr);
}

static void
on_signal(int number)
{
    (void)number;
    sim_shrink_interrupt();
}

/* What fails is one check; the others that do are told, for they are not looked at. */
static void
tell_reason(const SimShrink *shrink)
{
    const SimReason *reason = &shrink->reason;
    unsigned shown = 0;

    fprintf(stderr, "Fails with seed %" G_GUINT64_FORMAT ": %s%s%s\n", shrink->seed,
            reason->text, reason->text[0] != '\0' && reason->note[0] != '\0' ? ": " : "",
            reason->note);
    for (unsigned i = 0; i < shrink->other_count && shown < OTHERS_SHOWN; i++) {
        const SimReason *other = &shrink->others[i];

        if (strcmp(other->text, reason->text) != 0) {
            fprintf(stderr, "  left out, though it fails, too: %s\n",
                    other->text[0] != '\0' ? other->text : other->note);
            shown++;
        }
    }
}

static char *
file_text(const SimShrink *shrink)
{
    const char *note =
        shrink->last.note[0] != '\0' ? shrink->last.note : "the check below fails";
    g_autofree char *body = sim_draft_write(shrink->draft, true);

    return g_strdup_printf("# With seed %" G_GUINT64_FORMAT ": %s.\n%s", shrink->seed, note,
                           body);
}

static int
write_result(const SimShrink *shrink, const char *path, const SimOverrides *plants)
{
    g_autofree char *text = file_text(shrink);
    g_autofree char *repeat =
        sim_repeat_command(path == NULL ? "FILE" : path, shrink->seed, plants, NULL);
    g_autoptr(GError) error = NULL;

    if (path != NULL ? !sim_file_write(path, text, &error)
                     : fputs(text, stdout) < 0 || fflush(stdout) != 0) {
        fprintf(stderr, "orrery shrink: %s\n",
                error != NULL ? error->message : "cannot write standard output");
        return SIM_EXIT_IO;
    }
    fprintf(stderr, "%u lines after %u runs%s. Run it: %s\n", count_text_lines(text),
            shrink->runs, sim_shrink_interrupted() ? ", interrupted" : "", repeat);
    if (sim_shrink_interrupted()) {
        return SIM_EXIT_INTERRUPTED;
    }
    return shrink->reason.safety ? SIM_EXIT_UNSAFE : SIM_EXIT_LATE;
}

/* The file as a draft with --set in it; 0, or an exit code after messages. */
static int
read_draft(const char *path, const SimOverrides *overrides, SimShrink *shrink)
{
    int exit_code = SIM_EXIT_HELD;
    SimScenario *scenario = sim_draft_load(path, overrides, &shrink->draft, &exit_code);

    if (scenario != NULL) {
        shrink->seed = scenario->seed_first;
    }
    sim_scenario_free(scenario);
    return exit_code;
}

static int
shrink_file(const char *path, const SimOptions *options, const SimOverrides *plants,
            SimShrink *shrink)
{
    bool progress = shrink->progress != NULL;
    SimShrinkStatus status = sim_shrink(shrink, tell_reason);

    if (progress) {
        fputs("\r\033[K", stderr);
    }
    if (status == SIM_SHRINK_BAD) {
        return SIM_EXIT_BAD_SCENARIO;
    }
    if (sim_shrink_interrupted() && shrink->other_count == 0) {
        return SIM_EXIT_INTERRUPTED;
    }
    if (status == SIM_SHRINK_HELD) {
        fprintf(stderr,
                "%s: %s%s fails with seed %" G_GUINT64_FORMAT
                ", so there is nothing to shrink; `orrery sweep` finds seeds that fail\n",
                path, shrink->check == NULL ? "nothing" : "no check with ",
                shrink->check == NULL ? "" : shrink->check, shrink->seed);
        return SIM_EXIT_HELD;
    }
    return write_result(shrink, sim_options_get(options, "output"), plants);
}

int
sim_command_shrink(int count, char **words)
{
    g_autoptr(SimOptions) options =
        sim_options_parse("shrink", sim_shrink_options, count, words);
    SimOverrides overrides = {0};
    SimShrink shrink = {0};
    uint64_t runs = SIM_SHRINK_RUNS;
    uint64_t jobs = g_get_num_processors();
    struct sigaction action = {.sa_handler = on_signal};
    g_auto(GStrv) paths = NULL;
    bool progress = false;
    int exit_code = SIM_EXIT_HELD;

    if (options == NULL || !sim_overrides_of("shrink", options, &overrides) ||
        !sim_options_when(options, "progress", stderr, &progress) ||
        !sim_options_number(options, "runs", 1, 1000000, &runs) ||
        !sim_options_number(options, "jobs", 1, 256, &jobs)) {
        return SIM_EXIT_USAGE;
    }
    if (g_strv_length((char **)(uintptr_t)sim_options_words(options)) != 1) {
        return sim_options_usage("shrink", "which file? One, please");
    }
    paths = sim_scenario_paths(sim_options_words(options), &exit_code);
    if (paths[0] == NULL) {
        return exit_code;
    }
    exit_code = read_draft(paths[0], &overrides, &shrink);
    if (exit_code == SIM_EXIT_HELD &&
        !sim_options_number(options, "seed", 0, UINT64_MAX, &shrink.seed)) {
        exit_code = SIM_EXIT_USAGE;
    }
    shrink.pins = (const char *const *)sim_options_all(options, "pin");
    for (size_t i = 0; exit_code == SIM_EXIT_HELD && shrink.pins[i] != NULL; i++) {
        if (!sim_shrink_pin(shrink.draft, shrink.pins[i])) {
            exit_code =
                sim_options_usage("shrink",
                                  "--pin: no line of %s contains `%s`; give a part of a line "
                                  "that is not an expectation and not in `chaos`",
                                  paths[0], shrink.pins[i]);
        }
    }
    if (exit_code == SIM_EXIT_HELD) {
        shrink.plants = overrides;
        shrink.plants.set_count = 0; /* The draft has them now. */
        shrink.check = sim_options_get(options, "check");
        shrink.runs_max = (unsigned)runs;
        shrink.jobs = (unsigned)jobs;
        shrink.progress = progress ? on_progress : NULL;
        sigaction(SIGINT, &action, NULL);
        sigaction(SIGTERM, &action, NULL);
        exit_code = shrink_file(paths[0], options, &shrink.plants, &shrink);
    }
    sim_shrink_clear(&shrink);
    return exit_code;
}
