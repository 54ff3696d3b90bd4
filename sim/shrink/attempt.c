/* Drafts put to the test: parsed, mended, run in processes of their own, and remembered. */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "fault.h"
#include "judge.h"
#include "judge_state.h"
#include "shrink.h"

#define MENDS_MAX 8u       /* rounds of taking out what makes no sense any more */
#define PATIENCE_S 20.0    /* for a run, at least */
#define PATIENCE_TIMES 5.0 /* the first run's time, at least */
#define COMPLAINT_MAX 4096u
#define LISTEN_MS 200 /* a signal that comes just before poll() waits no longer */

static volatile sig_atomic_t interrupted;

void
sim_shrink_interrupt(void)
{
    interrupted = 1;
}

bool
sim_shrink_interrupted(void)
{
    return interrupted != 0;
}

/* ---- from a draft to a scenario */

/* What must hold is never taken out, nor what every file has. */
static bool
may_go(const char *section)
{
    static const char *const stay[] = {"scenario", "version", "like",       "run", "seed",
                                       "always",   "finally", "eventually", NULL};

    return section == NULL || !g_strv_contains(stay, section);
}

/* Takes out the smallest piece that stands in this line. */
static bool
remove_line(SimDraft *draft, unsigned line, unsigned depth)
{
    for (guint i = draft->children->len; i-- > 0;) {
        SimDraft *child = sim_draft_at(draft, i);
        bool item = draft->kind == CONFIG_NODE_LIST && child->line == line;

        if (child->line > line) {
            continue;
        }
        if (depth == 0 && !may_go(child->key)) {
            return false;
        }
        if (!item && remove_line(child, line, depth + 1)) {
            return true;
        }
        if (child->line == line) {
            g_ptr_array_remove_index(draft->children, i);
            return true;
        }
        return false;
    }
    return false;
}

/* Lists and maps that have become empty say nothing. */
static void
prune(SimDraft *draft)
{
    for (guint i = draft->children->len; i-- > 0;) {
        SimDraft *child = sim_draft_at(draft, i);

        prune(child);
        if (child->kind != CONFIG_NODE_TEXT && child->children->len == 0) {
            g_ptr_array_remove_index(draft->children, i);
        }
    }
}

static bool
mend(SimDraft *draft, const ConfigProblems *problems)
{
    g_autoptr(GHashTable) done = g_hash_table_new(g_direct_hash, g_direct_equal);

    for (size_t i = 0; i < config_problems_count(problems); i++) {
        unsigned line = config_problems_place(problems, i).line;

        if (line == 0 ||
            (g_hash_table_add(done, GUINT_TO_POINTER(line)) && !remove_line(draft, line, 0))) {
            return false;
        }
    }
    return true;
}

/* The scenario that the draft describes, without what contradicts the rest; NULL: none. */
static SimScenario *
scenario_of(const SimShrink *self, SimDraft *draft)
{
    for (unsigned i = 0; i < MENDS_MAX; i++) {
        ConfigProblems *problems = config_problems_new();
        SimScenario *scenario = NULL;
        bool again = false;

        g_autofree char *text = NULL;

        prune(draft);
        text = sim_draft_write(draft, false);
        scenario =
            sim_scenario_parse_into("draft", text, strlen(text), &self->plants, problems);
        again = scenario == NULL && mend(draft, problems);
        config_problems_free(problems);
        if (scenario != NULL || !again) {
            return scenario;
        }
    }
    return NULL;
}

/* What a run depends on. */
static char *
key_of(const SimShrink *self, SimDraft *draft)
{
    g_autofree char *text = sim_draft_write(draft, false);

    return g_strdup_printf("%" G_GUINT64_FORMAT "\n%s", self->seed, text);
}

/* ---- in the child */

static void
write_all(int fd, const void *data, size_t size)
{
    const char *at = data;

    while (size > 0) {
        ssize_t count = write(fd, at, size);

        if (count < 0 && errno != EINTR) {
            _exit(SIM_EXIT_IO);
        }
        at += MAX(count, 0);
        size -= (size_t)MAX(count, 0);
    }
}

/* What is wanted has failed, or cannot fail any more. */
static bool
is_decided(const SimWorld *world, const SimReason *wanted)
{
    for (uint32_t i = 0; i < world->judge->count; i++) {
        const SimItem *item = &world->judge->items[i];

        if (item->check->kind == wanted->check && item->decided &&
            (!item->expect || item->measured.verdict == SIM_VERDICT_FAILED)) {
            return true;
        }
    }
    return false;
}

/* At once, so that a crash does not take it away. */
static size_t
write_drawn(const SimWorld *world, size_t told, int fd)
{
    g_autoptr(GPtrArray) all = sim_faults_drawn(world, told);

    for (guint i = 0; i < all->len; i++) {
        const SimDrawn *drawn = all->pdata[i];
        g_autofree char *text = g_strdup_printf("%u\x1f%s\x1f%s\x1e", drawn->source,
                                                drawn->line == NULL ? "" : drawn->line,
                                                drawn->plain == NULL ? "" : drawn->plain);

        write_all(fd, text, strlen(text));
    }
    return sim_faults_span_count(world);
}

/* `wanted` is NULL for the survey, which goes to the end. */
static void
run_child(const SimScenario *scenario, uint64_t seed, const SimReason *wanted, int fd,
          int drawn_fd)
{
    SimWorldOptions options = {.seed = seed};
    SimWorld *world = sim_world_new(scenario, &options, &sim_judge_listener);
    g_autofree bool *seen = g_new0(bool, sim_judge_count(world) + 1);
    GArray *reasons = g_array_new(FALSE, FALSE, sizeof(SimReason));
    uint32_t count = 0;
    SimWitness witness = {0};
    size_t told = 0;
    bool more = true;

    while (more) {
        more = sim_world_step(world);
        sim_reason_watch(world, &witness);
        if (wanted == NULL && told < sim_faults_span_count(world)) {
            told = write_drawn(world, told, drawn_fd);
        }
        if (wanted == NULL || more) {
            sim_reason_look(world, &witness, seen, reasons);
        }
        more = more && (wanted == NULL || !is_decided(world, wanted));
    }
    sim_reason_finish(world, &witness, seen, reasons);
    /* An operator draws the slots of a plan only some time after its command. */
    if (wanted == NULL && ftruncate(drawn_fd, 0) == 0 && lseek(drawn_fd, 0, SEEK_SET) == 0) {
        write_drawn(world, 0, drawn_fd);
    }
    count = reasons->len;
    write_all(fd, &count, sizeof count);
    write_all(fd, reasons->data, count * sizeof(SimReason));
    _exit(0);
}

/* ---- in the parent */

typedef enum State {
    STATE_WAITS,
    STATE_RUNS,
    STATE_FAILS_ALIKE,
    STATE_DOES_NOT,
} State;

typedef struct Attempt {
    State state;
    SimDraft *draft;
    char *text; /* and the seed */
    pid_t pid;
    int fd;
    FILE *complaints; /* what the child wrote to stderr */
    FILE *drawn;      /* and of its timeline */
    GByteArray *bytes;
    SimReason reason;
} Attempt;

static bool
start(const SimShrink *self, Attempt *attempt, const SimScenario *scenario,
      const SimReason *wanted)
{
    int ends[2];

    attempt->complaints = tmpfile();
    attempt->drawn = tmpfile();
    if (attempt->complaints == NULL || attempt->drawn == NULL || pipe(ends) != 0) {
        return false;
    }
    fflush(NULL);
    attempt->pid = fork();
    if (attempt->pid == 0) {
        signal(SIGINT, SIG_IGN); /* the parent says when it is over */
        close(ends[0]);
        dup2(fileno(attempt->complaints), STDERR_FILENO);
        if (wanted != NULL) {
            alarm((unsigned)MAX(PATIENCE_S, PATIENCE_TIMES * self->run_s));
        }
        run_child(scenario, self->seed, wanted, ends[1], fileno(attempt->drawn));
    }
    close(ends[1]);
    attempt->fd = ends[0];
    attempt->bytes = g_byte_array_new();
    attempt->state = STATE_RUNS;
    return attempt->pid > 0;
}

/* The line of an assertion or a sanitizer, without addresses. */
static void
read_complaint(Attempt *attempt, SimReason *reason)
{
    static const char *const marks[] = {"SUMMARY: ", "ERROR:", "ssertion", "ERROR **"};
    char text[COMPLAINT_MAX + 1] = "";
    const char *found = NULL;

    rewind(attempt->complaints);
    text[fread(text, 1, COMPLAINT_MAX, attempt->complaints)] = '\0';
    for (size_t i = 0; i < G_N_ELEMENTS(marks) && found == NULL; i++) {
        found = strstr(text, marks[i]);
    }
    if (found != NULL) {
        g_autofree char *line = g_strndup(found, strcspn(found, "\n"));

        g_strlcpy(reason->note, line, sizeof reason->note);
        g_strlcpy(reason->detail, line, sizeof reason->detail);
    }
}

/* The child is gone: the reasons that it found. */
static GArray *
finish(Attempt *attempt)
{
    GArray *reasons = g_array_new(FALSE, TRUE, sizeof(SimReason));
    uint32_t count = 0;
    int status = 0;

    close(attempt->fd);
    while (waitpid(attempt->pid, &status, 0) < 0 && errno == EINTR) {
        continue;
    }
    attempt->state = STATE_DOES_NOT;
    if (WIFSIGNALED(status) || (WIFEXITED(status) && WEXITSTATUS(status) != 0)) {
        SimReason reason = {.ending = SIM_ENDING_CRASH, .safety = true};

        reason.signal = WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status);
        read_complaint(attempt, &reason);
        g_array_append_val(reasons, reason);
    } else if (attempt->bytes->len >= sizeof count) {
        memcpy(&count, attempt->bytes->data, sizeof count);
        g_array_append_vals(reasons, attempt->bytes->data + sizeof count, count);
    }
    return reasons;
}

static void
attempt_free(gpointer data)
{
    Attempt *attempt = data;

    if (attempt->state == STATE_RUNS) { /* of no interest any more */
        kill(attempt->pid, SIGKILL);
        close(attempt->fd);
        while (waitpid(attempt->pid, NULL, 0) < 0 && errno == EINTR) {
            continue;
        }
    }
    if (attempt->complaints != NULL) {
        fclose(attempt->complaints);
    }
    if (attempt->drawn != NULL) {
        fclose(attempt->drawn);
    }
    if (attempt->bytes != NULL) {
        g_byte_array_unref(attempt->bytes);
    }
    sim_draft_free(attempt->draft);
    g_free(attempt->text);
    g_free(attempt);
}

/* Reads what the child has to say; true at its end. */
static bool
is_over(Attempt *attempt)
{
    guint8 buffer[16384];
    ssize_t count = read(attempt->fd, buffer, sizeof buffer);

    if (count > 0) {
        g_byte_array_append(attempt->bytes, buffer, (guint)count);
    }
    return count == 0 || (count < 0 && errno != EINTR);
}

static void
judge(const SimShrink *self, Attempt *attempt)
{
    g_autoptr(GArray) reasons = finish(attempt);

    for (guint i = 0; i < reasons->len; i++) {
        const SimReason *reason = &g_array_index(reasons, SimReason, i);

        if (attempt->state != STATE_FAILS_ALIKE && sim_reason_same(&self->reason, reason) &&
            sim_reason_as_fair(&self->reason, reason)) {
            attempt->state = STATE_FAILS_ALIKE;
            attempt->reason = *reason;
        }
    }
}

/* Begins the next attempts while there is room; false: there are none under way. */
static bool
fill(SimShrink *self, GPtrArray *attempts, guint *next)
{
    unsigned active = 0;

    for (guint i = 0; i < *next; i++) {
        active += ((Attempt *)attempts->pdata[i])->state == STATE_RUNS;
    }
    while (*next < attempts->len && active < self->jobs && !interrupted) {
        Attempt *attempt = attempts->pdata[(*next)++];
        SimScenario *scenario =
            attempt->draft == NULL ? NULL : scenario_of(self, attempt->draft);

        attempt->state = STATE_DOES_NOT;
        attempt->text = scenario == NULL ? NULL : key_of(self, attempt->draft);
        if (scenario != NULL && !g_hash_table_contains(self->failed, attempt->text) &&
            sim_shrink_count_pinned(attempt->draft) == sim_shrink_count_pinned(self->draft) &&
            self->runs + self->runs_reserved + active < self->runs_max &&
            start(self, attempt, scenario, &self->reason)) {
            active++;
        }
        sim_scenario_free(scenario);
    }
    return active > 0;
}

static void
wait_for_some(const SimShrink *self, GPtrArray *attempts, guint end)
{
    g_autofree struct pollfd *polls = g_new0(struct pollfd, end + 1);

    for (guint i = 0; i < end; i++) {
        const Attempt *attempt = attempts->pdata[i];

        polls[i] = (struct pollfd){.fd = attempt->state == STATE_RUNS ? attempt->fd : -1,
                                   .events = POLLIN};
    }
    if (poll(polls, end, LISTEN_MS) < 0) {
        return;
    }
    for (guint i = 0; i < end; i++) {
        Attempt *attempt = attempts->pdata[i];

        if ((polls[i].revents & (POLLIN | POLLHUP)) != 0 && is_over(attempt)) {
            judge(self, attempt);
        }
    }
}

/* Decides about attempts in their order, as far as they are over. Returns the one that fails
 * alike, or -1. */
static int
decide(SimShrink *self, GPtrArray *attempts, guint *decided)
{
    while (*decided < attempts->len) {
        Attempt *attempt = attempts->pdata[*decided];

        if (attempt->state == STATE_WAITS || attempt->state == STATE_RUNS) {
            return -1;
        }
        self->runs += attempt->pid > 0;
        if (attempt->pid > 0 && attempt->state == STATE_DOES_NOT) {
            g_hash_table_add(self->failed, g_strdup(attempt->text));
        }
        (*decided)++;
        if (attempt->state == STATE_FAILS_ALIKE) {
            sim_draft_free(self->draft);
            self->draft = g_steal_pointer(&attempt->draft);
            self->last = attempt->reason;
        }
        if (self->progress != NULL && attempt->pid > 0) {
            self->progress(self);
        }
        if (attempt->state == STATE_FAILS_ALIKE) {
            return (int)*decided - 1;
        }
    }
    return -1;
}

int
sim_shrink_take(SimShrink *self, GPtrArray *drafts)
{
    g_autoptr(GPtrArray) attempts = g_ptr_array_new_with_free_func(attempt_free);
    guint next = 0;
    guint decided = 0;
    int taken = -1;

    for (guint i = 0; i < drafts->len; i++) {
        Attempt *attempt = g_new0(Attempt, 1);

        attempt->draft = drafts->pdata[i];
        g_ptr_array_add(attempts, attempt);
    }
    g_ptr_array_free(drafts, TRUE);
    while (taken < 0 && !interrupted && self->runs < self->runs_max &&
           fill(self, attempts, &next)) {
        wait_for_some(self, attempts, next);
        taken = decide(self, attempts, &decided);
    }
    return taken;
}

bool
sim_shrink_try(SimShrink *self, SimDraft *draft)
{
    GPtrArray *drafts = g_ptr_array_new();

    g_ptr_array_add(drafts, draft);
    return sim_shrink_take(self, drafts) == 0;
}

/* ---- the file as it is */

bool
sim_shrink_check(SimShrink *self)
{
    g_autofree char *text = NULL;
    Attempt *attempt = g_new0(Attempt, 1);
    SimScenario *scenario = NULL;
    int exit_code = 0;
    bool same = false;

    text = sim_draft_write(self->draft, true);
    scenario = sim_scenario_parse("draft", text, strlen(text), &self->plants, stderr, false,
                                  &exit_code);
    if (!interrupted && scenario != NULL && start(self, attempt, scenario, &self->reason)) {
        self->runs++;
        while (!interrupted && !is_over(attempt)) {
            continue;
        }
        if (!interrupted) {
            judge(self, attempt);
        }
        same = attempt->state == STATE_FAILS_ALIKE;
        self->last = same ? attempt->reason : self->last;
    }
    sim_scenario_free(scenario);
    attempt_free(attempt);
    return same;
}

static GPtrArray *
read_drawn(FILE *file)
{
    GPtrArray *all = g_ptr_array_new_with_free_func(sim_drawn_free);
    g_autoptr(GString) text = g_string_new(NULL);
    g_auto(GStrv) records = NULL;
    char buffer[4096];
    size_t size = 0;

    rewind(file);
    while ((size = fread(buffer, 1, sizeof buffer, file)) > 0) {
        g_string_append_len(text, buffer, (gssize)size);
    }
    records = g_strsplit(text->str, "\x1e", -1);
    for (guint i = 0; records[i] != NULL && records[i][0] != '\0'; i++) {
        g_auto(GStrv) fields = g_strsplit(records[i], "\x1f", 3);
        SimDrawn *drawn = g_new0(SimDrawn, 1);

        drawn->source = (unsigned)g_ascii_strtoull(fields[0], NULL, 10);
        drawn->line = fields[1][0] == '\0' ? NULL : g_strdup(fields[1]);
        drawn->plain = fields[2][0] == '\0' ? NULL : g_strdup(fields[2]);
        g_ptr_array_add(all, drawn);
    }
    return all;
}

SimShrinkStatus
sim_shrink_survey(SimShrink *self)
{
    g_autofree char *text = sim_draft_write(self->draft, false);
    int exit_code = SIM_EXIT_HELD;
    SimScenario *scenario = sim_scenario_parse("draft", text, strlen(text), &self->plants,
                                               stderr, false, &exit_code);
    Attempt *attempt = g_new0(Attempt, 1);
    gint64 begun = g_get_monotonic_time();
    GArray *reasons = NULL;
    bool found = false;

    self->failed = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    if (scenario == NULL || !start(self, attempt, scenario, NULL)) {
        sim_scenario_free(scenario);
        attempt_free(attempt);
        return SIM_SHRINK_BAD;
    }
    while (!interrupted && !is_over(attempt)) {
        continue;
    }
    self->runs++;
    if (!interrupted) {
        reasons = finish(attempt);
        self->drawn = read_drawn(attempt->drawn);
        g_array_sort(reasons, sim_reason_compare);
        self->other_count = reasons->len;
        self->others = (SimReason *)(void *)g_array_free(reasons, FALSE);
    }
    self->run_s = (double)(g_get_monotonic_time() - begun) / 1e6;
    sim_scenario_free(scenario);
    attempt_free(attempt);
    for (unsigned i = self->other_count; i-- > 0;) {
        if (self->check == NULL || strstr(self->others[i].text, self->check) != NULL) {
            self->reason = self->last = self->others[i];
            found = true;
        }
    }
    return found ? SIM_SHRINK_DONE : SIM_SHRINK_HELD;
}
