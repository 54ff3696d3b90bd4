#include "run.h"

#include "cli/output.h"
#include "judge.h"
#include "live.h"
#include "page.h"
#include "recording.h"
#include "report.h"
#include "world.h"

#include <glib.h>
#include <glib/gstdio.h>
#include <inttypes.h>

#define PROGRESS_EVENTS (UINT64_C(1) << 15) /* between two looks at the real clock */
#define PROGRESS_US 200000                  /* between two progress lines */

typedef struct Files {
    SimFile *trace;
    SimFile *events;
    SimPageFiles page;
    bool failed;
} Files;

static void
tell(const GError *error, Files *files)
{
    fprintf(stderr, "orrery: %s\n", error->message);
    files->failed = true;
}

static SimFile *
open_file(const char *directory, const char *name, Files *files)
{
    g_autofree char *path =
        directory != NULL ? g_build_filename(directory, name, NULL) : g_strdup(name);
    g_autoptr(GError) error = NULL;
    SimFile *file = sim_file_new(path, &error);

    if (file == NULL) {
        tell(error, files);
    }
    return file;
}

static Files
open_files(const SimRunOptions *options)
{
    Files files = {0};

    if (!sim_page_open(&files.page, options->html_path, options->output_dir)) {
        files.failed = true;
        return files;
    }
    if (options->trace_path != NULL) {
        files.trace = open_file(NULL, options->trace_path, &files);
    } else if (options->output_dir != NULL) {
        files.trace = open_file(options->output_dir, "trace.txt", &files);
    }
    if (options->output_dir != NULL && !files.failed) {
        files.events = open_file(options->output_dir, "events.jsonl", &files);
    }
    return files;
}

/* What was interrupted is not there at all. */
static void
close_file(SimFile *file, Files *files)
{
    g_autoptr(GError) error = NULL;

    if (file == NULL) {
        return;
    }
    if (sim_live_interrupted()) {
        sim_file_drop(file);
    } else if (!sim_file_finish(file, &error)) {
        tell(error, files);
    }
}

static FILE *
stream_of(const SimFile *file)
{
    return file == NULL ? NULL : sim_file_stream(file);
}

static void
print_progress(const SimWorld *world, double real_s)
{
    double virtual_s = (double)world->now_ns / 1e9;

    fprintf(stderr, "\r\033[K%.1f s simulated, %.0f x real time", virtual_s,
            virtual_s / MAX(real_s, 1e-6));
    fflush(stderr);
}

/* To the end; returns the real time that it took. */
static double
run_to_end(SimWorld *world, SimBeliefs *beliefs, bool progress)
{
    gint64 begun = g_get_monotonic_time();
    gint64 told = begun;

    while (world->live != NULL ? sim_live_step(world) : sim_world_step(world)) {
        if (beliefs != NULL) {
            sim_beliefs_watch(beliefs);
        }
        if (progress && world->events % PROGRESS_EVENTS == 0) {
            gint64 now = g_get_monotonic_time();

            if (now - told >= PROGRESS_US) {
                print_progress(world, (double)(now - begun) / 1e6);
                told = now;
            }
        }
    }
    if (told != begun) {
        fputs("\r\033[K", stderr);
    }
    return (double)(g_get_monotonic_time() - begun) / 1e6;
}

static void
fill_result(SimWorld *world, SimRunResult *result)
{
    size_t count = sim_judge_count(world);

    result->exit_code = sim_judge_exit_code(world);
    result->digest = world->digest;
    result->virtual_ns = world->now_ns;
    result->events = world->events;
    sim_page_success(world, result->success);
    result->harm = sim_page_harm(world);
    result->measured_count = (unsigned)count;
    result->measured = g_new0(SimMeasured, MAX(count, 1));
    for (size_t i = 0; i < count; i++) {
        SimMeasured *measured = &result->measured[i];

        *measured = *sim_judge_measured(world, i);
        measured->note = g_strdup(measured->note);
        if (measured->at_ns >= 0) {
            measured->at_ns = sim_world_scenario_ns(world, measured->at_ns);
        }
    }
}

static void
write_outputs(SimWorld *world, const SimRunOptions *options, const SimRunResult *result,
              SimJson *json, Files *files)
{
    SimReportFacts facts = {options, result};
    SimRunOptions plain = *options;
    SimReportFacts plain_facts = {&plain, result};
    SimFile *file;

    sim_json_expectations(json);
    sim_json_verdict(json, result, options->repeat);
    if (options->output == SIM_OUTPUT_REPORT && options->out != NULL) {
        sim_report_text(options->out, world, &facts);
    }
    if (options->output_dir == NULL) {
        return;
    }
    plain.color = false;
    plain.verbosity = 1;
    file = open_file(options->output_dir, "report.txt", files);
    if (file != NULL) {
        sim_report_text(sim_file_stream(file), world, &plain_facts);
        close_file(file, files);
    }
    file = open_file(options->output_dir, "history.jsonl", files);
    if (file != NULL) {
        sim_json_history(sim_file_stream(file), world);
        close_file(file, files);
    }
    files->failed |= !sim_recording_write(world, options->output_dir);
}

int
sim_run(const SimScenario *scenario, const SimRunOptions *options, SimRunResult *result)
{
    Files files = open_files(options);
    SimWorldOptions world_options = {.seed = options->seed,
                                     .pictures = options->output_dir != NULL,
                                     .trace = stream_of(files.trace),
                                     .live = options->live,
                                     .processes = &sim_live_processes};
    SimWorld *world;
    SimBeliefs *beliefs = NULL;
    SimJson json = {NULL, {NULL, NULL}, NULL};

    *result = (SimRunResult){.exit_code = SIM_EXIT_IO, .seed = options->seed};
    if (files.failed) {
        close_file(files.trace, &files);
        close_file(files.events, &files);
        sim_page_drop(&files.page);
        return result->exit_code;
    }
    world = sim_world_new(scenario, &world_options, &sim_judge_listener);
    json.world = world;
    json.out[0] = options->output == SIM_OUTPUT_JSON ? options->out : NULL;
    json.out[1] = stream_of(files.events);
    if (json.out[0] != NULL || json.out[1] != NULL) {
        sim_story_listen(world->story, sim_json_on_story, &json);
    }
    beliefs = sim_page_is_wanted(&files.page) ? sim_beliefs_new(world) : NULL;
    result->real_s = run_to_end(world, beliefs, options->progress);
    sim_live_end(options->live);
    fill_result(world, result);
    if (!sim_live_interrupted()) {
        write_outputs(world, options, result, &json, &files);
    }
    if (!sim_live_interrupted() && beliefs != NULL) {
        files.failed |= !sim_page_finish(
            &files.page, sim_page_of_run(world, beliefs, &(SimReportFacts){options, result}));
    }
    sim_page_drop(&files.page);
    sim_beliefs_free(beliefs);
    close_file(files.trace, &files);
    close_file(files.events, &files);
    sim_live_free(options->live);
    sim_world_free(world);
    if (files.failed) {
        result->exit_code = SIM_EXIT_IO;
    }
    if (sim_live_interrupted()) {
        result->exit_code = SIM_EXIT_INTERRUPTED;
    }
    return result->exit_code;
}

void
sim_run_result_clear(SimRunResult *result)
{
    for (unsigned i = 0; i < result->measured_count; i++) {
        g_free((char *)(uintptr_t)result->measured[i].note);
    }
    g_free(result->measured);
    result->measured = NULL;
    result->measured_count = 0;
}
