#include "causes.h"

#include <errno.h>
#include <glib/gstdio.h>
#include <signal.h>
#include <string.h>

#include "cli/output.h"
#include "command_common.h"
#include "draw.h"
#include "fault.h"
#include "shrink.h"
#include "sweep.h"

#define TELLING_TRAITS                                                                         \
    (HUNT_LWW | HUNT_CACHE | HUNT_LOWEST_ID | HUNT_MAXMEMORY | HUNT_OLD_NODES)

static_assert(SIM_COMMAND_REQUEST < 64);

static void
find_ingredients(const SimCauses *self, SimDraft *draft, SimCause *cause)
{
    g_autofree char *text = sim_draft_write(draft, false);
    int exit_code = 0;
    SimScenario *scenario = sim_scenario_parse("drawn", text, strlen(text), &self->plants,
                                               stderr, false, &exit_code);

    cause->commands = 0;
    cause->traits = scenario == NULL ? 0 : sim_draw_traits_of(scenario) & TELLING_TRAITS;
    for (unsigned i = 0; scenario != NULL && i < scenario->action_count; i++) {
        SimSentenceKind kind = scenario->timeline[i].command.kind;

        /* A program cannot tell by which command its messages were lost. */
        kind = scenario->app != NULL && sim_fault_is_network(kind) ? SIM_COMMAND_CUT : kind;
        cause->commands |= UINT64_C(1) << kind;
    }
    sim_scenario_free(scenario);
}

static SimCause *
find_cause(const SimCauses *self, const SimCause *failure)
{
    bool by_words = self->list->len >= SIM_CAUSES_SHRUNK_MAX || self->shrink_runs == 0;

    for (guint i = 0; i < self->list->len; i++) {
        SimCause *cause = self->list->pdata[i];
        const SimReason *reason = &cause->reason;

        if (reason->ending == failure->reason.ending &&
            reason->check == failure->reason.check &&
            strcmp(reason->detail, failure->reason.detail) == 0 &&
            (by_words || reason->ending == SIM_ENDING_CRASH ||
             ((cause->commands & ~failure->commands) == 0 &&
              (cause->traits & ~failure->traits) == 0))) {
            return cause;
        }
    }
    return NULL;
}

static void
pass_interrupt_on(const SimShrink *shrink)
{
    (void)shrink;
    if (sim_sweep_interrupted()) {
        sim_shrink_interrupt();
    }
}

static SimShrink
shrink_of(const SimCauses *self, uint64_t number, const SimDraft *drawn)
{
    return (SimShrink){.plants = self->plants,
                       .seed = number,
                       .jobs = self->jobs,
                       .runs_max = self->shrink_runs,
                       .progress = pass_interrupt_on,
                       .draft = sim_draft_copy(drawn)};
}

/* A second run shows the message of the assertion or sanitizer that ended the first. */
static SimReason
reason_of_signal(const SimCauses *self, uint64_t number, const SimDraft *drawn, int signal)
{
    SimShrink shrink = shrink_of(self, number, drawn);
    SimReason reason = {.ending = SIM_ENDING_CRASH, .safety = true, .signal = signal};

    if (signal != SIGXCPU && sim_shrink_survey(&shrink) == SIM_SHRINK_DONE &&
        shrink.reason.ending == SIM_ENDING_CRASH) {
        reason = shrink.reason;
    }
    if (reason.note[0] == '\0') {
        g_strlcpy(reason.note, g_strsignal(reason.signal), sizeof reason.note);
        g_strlcpy(reason.detail, reason.note, sizeof reason.detail);
    }
    sim_shrink_clear(&shrink);
    return reason;
}

/* The directory is not made for this trial, because other hunts may share it. */
bool
sim_causes_can_write(const SimCauses *self)
{
    g_autofree char *existing = g_canonicalize_filename(self->directory, NULL);
    g_autofree char *trial = NULL;

    while (!g_file_test(existing, G_FILE_TEST_EXISTS | G_FILE_TEST_IS_SYMLINK)) {
        g_autofree char *missing = existing;

        existing = g_path_get_dirname(missing);
    }
    trial = g_build_filename(existing, "trial-XXXXXX", NULL);
    if (g_mkdtemp(trial) == NULL) {
        fprintf(stderr, "orrery hunt: cannot write to %s: %s; name another directory with -o\n",
                self->directory, g_strerror(errno));
        return false;
    }
    (void)g_rmdir(trial);
    return true;
}

/* Returns the path, or NULL after a message. */
static char *
write_file(const SimCauses *self, uint64_t number, const char *suffix, SimDraft *draft,
           const char *note)
{
    g_autofree char *name = g_strdup_printf("run-%" G_GUINT64_FORMAT "%s.yaml", number, suffix);
    g_autofree char *path = g_build_filename(self->directory, name, NULL);
    g_autofree char *body = sim_draft_write(draft, true);
    g_autofree char *text =
        g_strdup_printf("# This fails%s%s.\n%s", note[0] != '\0' ? ": " : "", note, body);
    g_autoptr(GError) error = NULL;

    if (g_mkdir_with_parents(self->directory, 0777) != 0) {
        fprintf(stderr, "orrery hunt: cannot make %s: %s\n", self->directory,
                g_strerror(errno));
        return NULL;
    }
    if (!sim_file_write(path, text, &error)) {
        fprintf(stderr, "orrery hunt: %s\n", error->message);
        return NULL;
    }
    return g_steal_pointer(&path);
}

static void
shrink_cause(const SimCauses *self, uint64_t number, SimDraft *drawn, SimCause *cause)
{
    SimShrink shrink = shrink_of(self, number, drawn);

    shrink.check = cause->reason.ending == SIM_ENDING_CHECK ? cause->reason.text : NULL;
    if (sim_shrink(&shrink, pass_interrupt_on) == SIM_SHRINK_DONE) {
        g_free(cause->path);
        cause->path = write_file(self, number, "", shrink.draft, shrink.last.note);
        find_ingredients(self, shrink.draft, cause);
    }
    sim_shrink_clear(&shrink);
}

static void
cause_free(gpointer data)
{
    g_free(((SimCause *)data)->path);
    g_free(data);
}

const SimCause *
sim_causes_add(SimCauses *self, uint64_t number, SimDraft *drawn, const SimReason *reason,
               int signal)
{
    SimCause failure = {
        .reason = reason != NULL ? *reason : reason_of_signal(self, number, drawn, signal)};
    SimCause *cause = NULL;

    if (self->list == NULL) {
        self->list = g_ptr_array_new_with_free_func(cause_free);
    }
    find_ingredients(self, drawn, &failure);
    cause = find_cause(self, &failure);
    if (cause == NULL) {
        cause = g_memdup2(&failure, sizeof failure);
        cause->runs[0] = number;
        self->on_new(cause, self->context);
        cause->path = write_file(self, number, "-drawn", drawn, cause->reason.note);
        if (cause->path != NULL && self->shrink_runs > 0 && signal != SIGXCPU &&
            self->list->len < SIM_CAUSES_SHRUNK_MAX) {
            shrink_cause(self, number, drawn, cause);
        }
        g_ptr_array_add(self->list, cause);
    }
    if (cause->count < SIM_CAUSE_RUNS_MAX) {
        cause->runs[cause->count] = number;
    }
    cause->count++;
    return cause;
}

char *
sim_causes_command(const SimCauses *self, const SimCause *cause)
{
    if (self->plants.app != NULL) {
        return sim_file_command("run", cause->path, &self->plants);
    }
    GString *text = g_string_new("orrery run");
    g_autofree char *quoted = g_shell_quote(cause->path);
    bool is_plain = strpbrk(cause->path, " \t\n'\"\\$`*?;&|<>()[]{}#~!") == NULL;

    for (unsigned i = 0; i < self->plants.plant_count; i++) {
        g_string_append_printf(text, " --plant %s", self->plants.plants[i]);
    }
    g_string_append_printf(text, " %s", is_plain ? cause->path : quoted);
    return g_string_free(text, FALSE);
}

void
sim_causes_clear(SimCauses *self)
{
    if (self->list != NULL) {
        g_ptr_array_unref(self->list);
    }
}
