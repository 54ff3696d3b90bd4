#include "steer.h"

#include <signal.h>

#include "cli/arguments.h"
#include "cli/fault.h"
#include "commands.h"
#include "losses.h"
#include "plan/planning.h"
#include "plan/strategy.h"
#include "progress.h"

#define LOOK_US 100000u
#define SILENCE_MAX_US INT64_C(60000000) /* without an answer of any node */
#define LOOKS_OF_NODE 50u        /* without progress: the node may be cut off from the others */
#define AWAY_US INT64_C(5000000) /* without an answer: the primary gets a note */
#define SETTLE_US INT64_C(5000000) /* and two node timeouts, for a failover at the end */

static volatile sig_atomic_t interrupts;

/* A lost terminal may send SIGHUP twice, which must not count as a second Ctrl-C. */
static void
on_signal(int number)
{
    interrupts += number != SIGHUP || interrupts == 0;
}

void
sim_interrupts_catch(void)
{
    struct sigaction action = {.sa_handler = on_signal};

    (void)sigaction(SIGINT, &action, NULL);
    (void)sigaction(SIGTERM, &action, NULL);
    if (signal(SIGHUP, SIG_IGN) != SIG_IGN) { /* nohup has set it to SIG_IGN */
        (void)sigaction(SIGHUP, &action, NULL);
    }
    (void)signal(SIGPIPE, SIG_IGN);
}

int
sim_interrupts(void)
{
    return interrupts;
}

/* ---- showing */

static const char *
waiting_text(const OrrRebalanceView *view)
{
    static const char *const texts[ORR_REBALANCE_WAITS] = {
        [ORR_REBALANCE_FOR_WINDOW] = SIM_WAITS_FOR_WINDOW,
        [ORR_REBALANCE_FOR_LEARNING] = SIM_WAITS_FOR_LEARNING,
        [ORR_REBALANCE_FOR_RETRY] = "waits to try again",
        [ORR_REBALANCE_FOR_SOURCE] = "waits for a source",
    };

    return view->state == ORR_REBALANCE_RUNNING ? texts[view->waiting]
                                                : orr_rebalance_state_name(view->state);
}

/* The figures borrow from the view. */
static SimRebalanceFigures
figures_of(OrrRebalanceView *view)
{
    SimRebalanceFigures figures = {
        .version = view->version,
        .slots = view->slots,
        .slots_done = view->slots_done,
        .slots_given_up = view->slots_given_up,
        .keys = view->keys,
        .bytes = view->bytes,
        .keys_per_s = view->keys_per_s,
        .left_ms = view->left_ms,
        .retries = (uint32_t)view->retries,
        .last_reason = view->last_reason[0] != '\0' ? view->last_reason : NULL,
        .waiting = waiting_text(view),
        .p99_ns = view->p99_ns,
        .begun_us = g_get_monotonic_time() - view->running_ms * 1000,
    };

    figures.failures[SIM_FAILURE_TARGET_FULL] =
        (uint32_t)view->failures[ORR_REBALANCE_TARGET_FULL];
    figures.failures[SIM_FAILURE_TARGET_GONE] =
        (uint32_t)view->failures[ORR_REBALANCE_TARGET_GONE];
    figures.failures[SIM_FAILURE_MAP_CHANGED] =
        (uint32_t)view->failures[ORR_REBALANCE_CONFLICT];
    figures.failures[SIM_FAILURE_OTHER] = (uint32_t)view->failures[ORR_REBALANCE_OTHER];
    return figures;
}

static void
show(const SimSteer *self, OrrRebalanceView *view, const SimRebalanceOutcome *outcome)
{
    SimRebalanceFigures figures = figures_of(view);
    const char *state = orr_rebalance_state_name(view->state);
    bool waits = view->state == ORR_REBALANCE_RUNNING && figures.waiting != NULL;
    bool has_failed =
        outcome != NULL && outcome->error != NULL && !orr_rebalance_is_active(view->state);

    figures.outcome = outcome;
    if (sim_options_has(self->options, "json")) {
        sim_progress_json(&figures, has_failed ? "failed" : state, stdout);
    } else if (view->state == ORR_REBALANCE_NONE) {
        fputs("The cluster has no plan.\n", stdout);
    } else {
        printf("plan %" G_GUINT64_FORMAT " (%s): %s", view->version,
               orr_pace_strategy_name(view->strategy), waits ? figures.waiting : state);
        if (has_failed && view->state == ORR_REBALANCE_DONE) {
            g_auto(GStrv) sentences = g_strsplit(outcome->error, ". ", 2);

            printf(", but %s", sentences[0]); /* The advice follows on stderr. */
        }
        putchar('\n');
        sim_progress_summary(&figures, stdout);
    }
    fflush(stdout);
}

/* ---- watching */

/* A retry is never silent, but the same reason is not repeated. */
static void
show_news(const SimSteer *self, const OrrRebalanceView *before, OrrRebalanceView *view)
{
    SimRebalanceFigures figures = figures_of(view);

    if (self->progress) {
        sim_progress_clear(stderr);
    }
    if (view->retries > before->retries &&
        strcmp(view->last_reason, before->last_reason) != 0) {
        fprintf(stderr, "A move failed: %s\n", view->last_reason);
    } else if (g_str_has_prefix(view->last_reason, "Waits") &&
               strcmp(view->last_reason, before->last_reason) != 0) {
        fprintf(stderr, "%s\n", view->last_reason);
    }
    if (self->progress) {
        sim_progress_draw(&figures, stderr);
    }
}

static bool
give_order(const SimSteer *self, const char *command, uint64_t version, GError **error)
{
    g_autofree char *line = g_strdup_printf("%s VERSION %" G_GUINT64_FORMAT, command, version);
    g_auto(GStrv) words = g_strsplit(version != 0 ? line : command, " ", -1);

    return sim_kept_order(self->kept, words, error);
}

/* A watcher does not know whether the author of the plan has allowed evictions. */
static bool
may_evict(const SimSteer *self)
{
    return self->plan == NULL || sim_options_has(self->options, "evict");
}

static void
tell_notes(SimSteer *self)
{
    while (self->shards != NULL && self->notes_told < self->shards->notes->len) {
        if (self->progress) {
            sim_progress_clear(stderr);
        }
        fprintf(stderr, "Note: %s\n",
                (const char *)self->shards->notes->pdata[self->notes_told++]);
    }
}

/* Waits a moment, and watches the primaries meanwhile. An eviction aborts a plan of this run.
 */
static void
watch_shards(SimSteer *self, uint64_t version, SimRebalanceOutcome *outcome)
{
    SimShards *shards = self->shards;

    if (shards == NULL) {
        g_usleep(LOOK_US);
        return;
    }
    sim_shards_wait(shards, LOOK_US);
    for (uint32_t i = 0; i < shards->count; i++) {
        SimLiveShard *shard = &shards->all[i];
        bool away = !shard->absent && g_get_monotonic_time() - shard->heard_us > AWAY_US;

        if (away && !shard->told_away) {
            g_ptr_array_add(
                shards->notes,
                g_strdup_printf(
                    "%s does not answer. Its moves wait until it returns or a replica is "
                    "elected. An election needs a majority of the voters, and of the former "
                    "voters while a shard joins: with two of them, start that node again",
                    sim_shards_name(shards, i)));
        }
        shard->told_away = away;
    }
    tell_notes(self);
    if (outcome->error == NULL && sim_losses_evictions(shards, may_evict(self), outcome)) {
        g_autoptr(GError) error = NULL;

        if (!give_order(self, "CLUSTER REBALANCE ABORT FINISH", version, &error)) {
            g_ptr_array_add(shards->notes, g_strdup_printf("the plan could not be aborted: %s",
                                                           error->message));
        }
    }
}

/* Follows the plan of `view` until its end or a signal. */
static bool
follow(SimSteer *self, OrrRebalanceView *view, SimRebalanceOutcome *outcome, GError **error)
{
    gint64 heard_us = g_get_monotonic_time();
    unsigned looks = 0;

    while (orr_rebalance_is_active(view->state) && interrupts == 0) {
        OrrRebalanceView next;

        watch_shards(self, view->version, outcome);
        if (!sim_kept_status(self->kept, &next, error)) {
            if (g_get_monotonic_time() - heard_us > SILENCE_MAX_US) {
                return false;
            }
            g_clear_error(error);
            sim_kept_turn(self->kept);
            continue;
        }
        heard_us = g_get_monotonic_time();
        looks = next.slots_done == view->slots_done ? looks + 1 : 0;
        if (next.version > view->version) {
            g_set_error(error, SIM_FAULT, SIM_EXIT_NOT_ALL,
                        "the plan has ended, and a newer one has replaced it; see --status");
            return false;
        }
        if (next.version < view->version || looks == LOOKS_OF_NODE) {
            sim_kept_turn(self->kept);
            looks = 0;
            continue;
        }
        show_news(self, view, &next);
        *view = next;
    }
    return true;
}

/* The plan of this run says where each slot belongs; a slot may stay if the plan has failed. */
static uint32_t
count_astray(const SimSteer *self, const SimInspection *now, bool done, bool *astray)
{
    const uint16_t *before = self->shards->survey->nodes->owner;
    uint32_t count = 0;

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        astray[slot] = self->plan != NULL ? now->owner[slot] != before[slot]
                                          : now->owner[slot] == ORR_SLOT_UNOWNED;
    }
    for (size_t i = 0; self->plan != NULL && i < self->plan->move_count; i++) {
        const OrrPlanMove *move = &self->plan->moves[i];

        for (uint32_t slot = move->first; slot <= move->last; slot++) {
            astray[slot] = now->owner[slot] != move->to && (done || astray[slot]);
        }
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        count += astray[slot];
    }
    return count;
}

static bool
has_changed(const SimInspection *now, uint32_t shard)
{
    return shard != ORR_SLOT_UNOWNED &&
           (now->shards->all[shard].changes != 0 || now->nodes[shard].server == NULL);
}

/* After the end of the plan: asks the primaries for their slots, and counts those in doubt. */
static void
verify(const SimSteer *self, bool done, SimRebalanceOutcome *outcome)
{
    SimShards *shards = self->shards;
    gint64 until_us =
        g_get_monotonic_time() + SETTLE_US + (gint64)shards->node_timeout_ms * 2000;
    g_autofree bool *astray = g_new(bool, ORR_SLOT_COUNT);
    g_autofree SimDoubt *doubts = g_new0(SimDoubt, ORR_SLOT_COUNT);
    g_autoptr(SimInspection) now = NULL;
    uint32_t count = 0;

    do {
        sim_shards_wait(shards, now != NULL ? LOOK_US : 0);
        sim_shards_refresh(shards);
        sim_inspection_free(now);
        now = sim_inspection_new(shards);
        count = count_astray(self, now, done, astray);
    } while (count != 0 && g_get_monotonic_time() < until_us && interrupts == 0);
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        doubts[slot].whole = astray[slot] || has_changed(now, now->owner[slot]) ||
                             has_changed(now, shards->survey->nodes->owner[slot]);
    }
    sim_losses_count(now, doubts, outcome);
    if (count != 0) {
        char *text = g_strdup_printf(
            "%u slots have another owner than the plan says. Run again with --check", count);

        g_ptr_array_add(shards->notes, text);
        outcome->error = outcome->error != NULL ? outcome->error : g_strdup(text);
    }
}

static void
account(SimSteer *self, const OrrRebalanceView *view, bool watches,
        SimRebalanceOutcome *outcome)
{
    outcome->nodes = self->shards->survey->nodes;
    outcome->notes = self->shards->notes;
    if (watches && !orr_rebalance_is_active(view->state)) {
        verify(self, view->slots_done == view->slots, outcome);
    }
    (void)sim_losses_evictions(self->shards, may_evict(self), outcome);
    if (outcome->error == NULL && view->state == ORR_REBALANCE_FAILED) {
        outcome->error = g_strdup_printf("the plan has failed: %s", view->last_reason);
    }
    if (!watches || view->state == ORR_REBALANCE_DONE) {
        sim_losses_stuck(self->plan, outcome);
    }
    tell_notes(self);
}

static int
conclude(SimSteer *self, bool watches)
{
    g_autofree SimRebalanceOutcome *outcome = g_new0(SimRebalanceOutcome, 1);
    OrrRebalanceView view;
    GError *error = NULL;
    bool known = sim_kept_status(self->kept, &view, &error) &&
                 (!watches || follow(self, &view, outcome, &error));

    if (watches && self->progress) {
        sim_progress_clear(stderr);
    }
    if (known && self->shards != NULL) {
        account(self, &view, watches, outcome);
    }

    g_autofree char *harm = outcome->error;

    if (!known) {
        return sim_arguments_fault("rebalance", error);
    }
    show(self, &view, self->shards != NULL ? outcome : NULL);
    sim_progress_advise(outcome, self->login, self->address, stderr);
    if (!watches) {
        return harm == NULL ? SIM_EXIT_HELD : SIM_EXIT_NOT_ALL;
    }
    if (orr_rebalance_is_active(view.state)) {
        fprintf(stderr,
                "The cluster goes on. To watch or stop it:\n  orrery rebalance "
                "--attach|--pause|--abort%s %s\n",
                self->login, self->address);
        return SIM_EXIT_INTERRUPTED;
    }
    return (view.slots_done == view.slots && harm == NULL) ||
                   sim_options_has(self->options, "abort")
               ? SIM_EXIT_HELD
               : SIM_EXIT_NOT_ALL;
}

int
sim_steer_start(SimSteer *steer, const OrrRebalanceStart *start)
{
    char **words = orr_rebalance_start_words(start);
    GError *error = NULL;
    bool started = false;

    sim_interrupts_catch();
    started = sim_kept_order(steer->kept, words, &error);
    orr_rebalance_words_free(words);
    sim_lock_release(steer->shards->lock); /* The plan itself keeps other runs out. */
    return started ? conclude(steer, !sim_options_has(steer->options, "detach"))
                   : sim_arguments_fault("rebalance", error);
}

/* ---- orders */

static unsigned
count_actions(const SimOptions *options)
{
    return (unsigned)(sim_options_has(options, "pause") + sim_options_has(options, "resume") +
                      sim_options_has(options, "abort") + sim_options_has(options, "status"));
}

bool
sim_steer_is_wanted(const SimOptions *options)
{
    return count_actions(options) > 0 || sim_options_has(options, "attach") ||
           sim_options_has(options, "rollback");
}

static const char *
first_given(const SimOptions *options, const SimOption *rows)
{
    while (rows->name != NULL && !sim_options_has(options, rows->name)) {
        rows++;
    }
    return rows->name;
}

static int
check_options(const SimOptions *options)
{
    static const SimOption of_plans[] = {
        SIM_PLANNING_OPTIONS,  {.name = "method"}, {.name = "retries"}, {.name = "check"},
        {.name = "take-back"}, {.name = "keep"},   {.name = "allow"},   {0}};
    static const SimOption of_paces[] = {SIM_STRATEGY_OPTIONS, {0}};
    const char *planning = first_given(options, of_plans);
    const char *pacing = first_given(options, of_paces);

    if (count_actions(options) > 1) {
        return sim_options_usage("rebalance",
                                 "give only one of --status, --pause, --resume and --abort");
    }
    if (sim_options_has(options, "rollback") && !sim_options_has(options, "abort")) {
        return sim_options_usage("rebalance", "--rollback needs --abort");
    }
    if (planning != NULL) {
        return sim_options_usage("rebalance", "--%s is for a new plan, not for the present one",
                                 planning);
    }
    if (sim_options_has(options, "status") && sim_options_has(options, "strategy")) {
        return sim_options_usage(
            "rebalance", "--status changes nothing; give --strategy with --attach or --resume");
    }
    if (pacing != NULL && !sim_options_has(options, "strategy")) {
        return sim_options_usage(
            "rebalance", "--%s needs --strategy, because the whole pace is replaced", pacing);
    }
    return SIM_EXIT_HELD;
}

static bool
change_pace(const SimSteer *self, const OrrPaceSettings *pace, uint64_t version, GError **error)
{
    char **words = orr_rebalance_pace_words(pace);
    g_autofree char *command = g_strjoinv(" ", words);

    orr_rebalance_words_free(words);
    return give_order(self, command, version, error);
}

static const char *
command_of(const SimOptions *options)
{
    if (sim_options_has(options, "abort")) {
        return sim_options_has(options, "rollback") ? "CLUSTER REBALANCE ABORT ROLLBACK"
                                                    : "CLUSTER REBALANCE ABORT FINISH";
    }
    if (sim_options_has(options, "pause")) {
        return "CLUSTER REBALANCE PAUSE";
    }
    return sim_options_has(options, "resume") ? "CLUSTER REBALANCE RESUME" : NULL;
}

/* Watches a plan of another run, and accounts for the keys from now on. */
static int
attach(SimSteer *self)
{
    g_autoptr(SimSurvey) survey = NULL;
    g_autoptr(GError) error = NULL;
    g_autofree char *host = NULL;
    uint16_t port = 0;

    if (sim_access_read_address(self->address, &host, &port, &error)) {
        survey = sim_survey_new(self->access, host, port, false, &error);
    }
    if (survey == NULL) {
        fprintf(stderr,
                "Note: lost keys will not be noticed, because keys cannot be counted now: %s\n",
                error->message);
    }
    self->shards = survey != NULL ? sim_shards_new(survey) : NULL;

    int status = conclude(self, true);

    sim_shards_free(g_steal_pointer(&self->shards));
    return status;
}

int
sim_steer(SimSteer *steer, const OrrPaceSettings *pace)
{
    const SimOptions *options = steer->options;
    const char *command = command_of(options);
    bool watches = sim_options_has(options, "attach") || sim_options_has(options, "abort");
    int status = check_options(options);
    OrrRebalanceView view;
    GError *error = NULL;

    if (status != SIM_EXIT_HELD) {
        return status;
    }
    if (!sim_kept_status(steer->kept, &view, &error) ||
        (sim_options_has(options, "strategy") &&
         !change_pace(steer, pace, view.version, &error)) ||
        (command != NULL && !give_order(steer, command, view.version, &error))) {
        return sim_arguments_fault("rebalance", error);
    }
    sim_interrupts_catch();
    watches = watches && !sim_options_has(options, "detach");
    return watches && orr_rebalance_is_active(view.state) && !sim_options_has(options, "abort")
               ? attach(steer)
               : conclude(steer, watches);
}
