/* orrery rebalance: shows a plan, asks, and moves the slots. */
#include <string.h>
#include <unistd.h>

#include "balance/arguments.h"
#include "balance/fault.h"
#include "command.h"
#include "open_slots.h"
#include "plan/estimate.h"
#include "plan/plan_report.h"
#include "plan/planning.h"
#include "plan/strategy.h"
#include "progress.h"
#include "steer.h"

#define DRAW_US INT64_C(200000)
#define RETRIES_MAX 1000000u

const SimOption sim_command_rebalance_options[] = {
    {"strategy", 's', "immediate|gradual|off-peak", "How fast slots move; by default gradual"},
    SIM_PLANNING_OPTIONS,
    SIM_STRATEGY_OPTIONS,
    {"method", 0, "auto|cluster|servers|keys", "How slots move; auto: the first that works"},
    {"retries", 0, "N", "Give slots up after so many retries in a row"},
    {"detach", 0, NULL, "orreryd: leave the plan to the cluster and do not watch"},
    {"attach", 0, NULL, "orreryd: watch the present plan; --strategy changes its pace"},
    {"status", 0, NULL, "orreryd: show the present plan once"},
    {"pause", 0, NULL, "orreryd: finish the slots that are moving, begin no others"},
    {"resume", 0, NULL, "orreryd: go on after --pause"},
    {"abort", 0, NULL, "orreryd: finish the slots that are moving, drop the plan"},
    {"rollback", 0, NULL, "With --abort: slots that are moving stay at their source"},
    {"yes", 'y', NULL, "Do not ask"},
    {"progress", 0, "auto|always|never", "Show the progress on standard error"},
    SIM_ACCESS_OPTIONS,
    {"json", 0, NULL, "Print a JSON object at the end; needs --yes"},
    {"help", 'h', NULL, NULL},
    {0},
};

typedef struct Rebalance {
    const SimOptions *options;
    SimSurvey *survey;
    const SimMover *mover;
    OrrPlan *plan;
    GArray *open;         /* of SimMoveRange: left open by an earlier run */
    GPtrArray *under_way; /* of SimMove: the servers go on with them since an earlier run */
    OrrPaceSettings settings;
    uint64_t retries; /* 0: the default */
    SimSteer steer;
    OrrRebalanceView present; /* the plan that the cluster has */
    bool by_cluster;          /* the cluster keeps the plan and carries it out */
    bool progress;
    bool json;
} Rebalance;

/* ---- before */

static bool
find_mover(Rebalance *self, GError **error)
{
    const char *method = sim_options_get(self->options, "method");

    if (method != NULL && strcmp(method, "keys") == 0) {
        self->mover = &sim_mover_keys;
        return true;
    }
    if (method != NULL && strcmp(method, "auto") != 0 && strcmp(method, "servers") != 0 &&
        strcmp(method, "cluster") != 0) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "--method wants auto, cluster, servers or keys, not '%s'", method);
        return false;
    }
    self->mover = sim_mover_find(self->survey);
    if (method != NULL && strcmp(method, "servers") == 0 && self->mover == &sim_mover_keys) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "--method servers: not all nodes can move slots by themselves");
        return false;
    }
    return true;
}

static bool
read_pace(Rebalance *self, GError **error)
{
    const char *name = sim_options_get(self->options, "strategy");
    const char *retries = sim_options_get(self->options, "retries");
    OrrPaceStrategy strategy = ORR_PACE_GRADUAL;
    bool windows = false;

    if ((name != NULL && !sim_strategy_parse(name, &strategy, error)) ||
        !sim_strategy_read(self->options, strategy, &self->settings, &windows, error)) {
        return false;
    }
    if (strategy == ORR_PACE_OFF_PEAK && !windows) {
        g_set_error(
            error, SIM_FAULT, SIM_FAULT_USAGE,
            "--strategy off-peak wants --window, such as 22:00-06:00, or --quiet-hours");
        return false;
    }
    if (strategy != ORR_PACE_OFF_PEAK && windows) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "--window and --quiet-hours need --strategy off-peak");
        return false;
    }
    return retries == NULL ||
           sim_arguments_number("--retries", retries, 1, RETRIES_MAX, &self->retries, error);
}

static bool
is_covered(const SimPlanNodes *nodes, GError **error)
{
    uint32_t missing = 0;

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        missing += nodes->owner[slot] == ORR_SLOT_UNOWNED;
    }
    if (missing != 0) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_DATA,
                    "%u slots have no owner; repair that first: redis-cli --cluster fix",
                    missing);
    }
    return missing == 0;
}

/* The settings with the defaults of a cluster that keeps the plan. */
static OrrPaceSettings
cluster_pace(const Rebalance *self)
{
    OrrPaceSettings pace = self->settings;

    if (!sim_options_has(self->options, "concurrent")) {
        pace.slots_max = ORR_REBALANCE_SLOTS;
    }
    if (!sim_options_has(self->options, "p99")) {
        pace.p99_max_ns = ORR_REBALANCE_P99_AUTO;
    }
    return pace;
}

/* Also true of a cluster that keeps no plans. */
static bool
has_no_plan(Rebalance *self, GError **error)
{
    GError *why = NULL;

    if (!sim_kept_status(self->steer.kept, &self->present, &why) &&
        why->code != SIM_FAULT_USAGE) {
        g_propagate_error(error, why);
        return false;
    }
    g_clear_error(&why);
    if (orr_rebalance_is_active(self->present.state)) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_DATA,
                    "%s: plan %" G_GUINT64_FORMAT " is %s; use --attach, --resume or --abort",
                    self->steer.address, self->present.version,
                    orr_rebalance_state_name(self->present.state));
        return false;
    }
    return true;
}

/* Moves that an earlier run has begun are finished in the way in which they began. */
static bool
choose_method(Rebalance *self, GError **error)
{
    const char *method = sim_options_get(self->options, "method");
    bool demanded = g_strcmp0(method, "cluster") == 0;
    bool automatic = method == NULL || strcmp(method, "auto") == 0;
    bool begun = false;

    self->open = sim_open_slots_take(self->survey);
    if (automatic && self->open->len != 0) {
        self->mover = &sim_mover_keys;
    }
    self->under_way = sim_mover_under_way(self->mover, self->survey);
    begun = self->open->len != 0 || self->under_way->len != 0;
    self->by_cluster = (demanded || automatic) && self->survey->keeps_plans && !begun;
    if (!self->by_cluster && (demanded || sim_options_has(self->options, "detach"))) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE, "%s needs %s",
                    demanded ? "--method cluster" : "--detach",
                    begun ? "the end of moves that have begun; run once without it"
                          : "a plan that all nodes keep (CLUSTER REBALANCE)");
        return false;
    }
    if (self->mover != &sim_mover_keys && !sim_options_has(self->options, "concurrent")) {
        self->settings.slots_max = self->mover->concurrent;
    }
    return true;
}

static bool
prepare(Rebalance *self, SimAccess *access, const char *host, uint16_t port, GError **error)
{
    if (!has_no_plan(self, error)) {
        return false;
    }
    self->survey = sim_planning_survey(self->options, access, host, port, error);
    /* The survey waits until the nodes agree, so the digest of the map is taken again. */
    if (self->survey == NULL || !is_covered(self->survey->nodes, error) ||
        !find_mover(self, error) || !choose_method(self, error) || !has_no_plan(self, error)) {
        return false;
    }
    self->plan = sim_planning_live(self->survey, self->options, error);
    return self->plan != NULL;
}

static void
print_plan(const Rebalance *self)
{
    const char *by = sim_options_get(self->options, "by");
    OrrPaceWork work = sim_estimate_work(self->survey, self->plan,
                                         self->by_cluster ? cluster_pace(self).slots_max
                                                          : MIN(self->settings.slots_max, 8));
    OrrTime time_ns = sim_estimate_time(&self->settings, &work);
    g_autofree char *time = sim_estimate_text(time_ns);

    sim_plan_print(self->survey->nodes, self->plan, by == NULL || strcmp(by, "slots") == 0,
                   stdout);
    sim_plan_print_hot_keys(self->survey, stdout);
    if (self->open->len != 0) {
        printf("\nSlots that an earlier run left half moved: %u. They move first.\n",
               self->open->len);
    }
    if (self->under_way->len != 0) {
        printf("\nThe servers are moving slots since an earlier run: %u ranges.\n",
               self->under_way->len);
    }
    if (self->plan->stuck_slots != 0) {
        printf("\n%u slots have to move, but no node has room for them.\n",
               self->plan->stuck_slots);
    }
    if (self->plan->move_count != 0) {
        printf("\nThey move %s, %s, in about %s.\n",
               self->by_cluster ? "by a plan that the cluster keeps" : self->mover->name,
               orr_pace_strategy_name(self->settings.strategy), time);
    }
    fflush(stdout);
}

static bool
is_confirmed(const Rebalance *self)
{
    char answer[16] = "";

    if (sim_options_has(self->options, "yes")) {
        return true;
    }
    fputs("Move them now? [y/N] ", stdout);
    fflush(stdout);
    return fgets(answer, sizeof answer, stdin) != NULL &&
           (answer[0] == 'y' || answer[0] == 'Y');
}

/* ---- the run */

static void
fill(const Rebalance *self, SimRebalance *run)
{
    while (self->under_way->len != 0) {
        sim_rebalance_adopt(run, g_ptr_array_steal_index(self->under_way, 0));
    }
    for (guint i = 0; i < self->open->len; i++) {
        sim_rebalance_add(run, &g_array_index(self->open, SimMoveRange, i));
    }
    for (size_t i = 0; i < self->plan->move_count; i++) {
        const OrrPlanMove *move = &self->plan->moves[i];

        sim_rebalance_add(
            run, &(SimMoveRange){move->first, move->last, move->from, move->to, false});
    }
}

/* Runs until the end, or until the second signal. */
static void
carry_out(const Rebalance *self, SimRebalance *run)
{
    gint64 drawn_us = 0;
    bool told = false;

    while (sim_rebalance_step(run) && sim_interrupts() < 2) {
        gint64 now_us = g_get_monotonic_time();

        if (sim_interrupts() == 1 && !told) {
            told = true;
            sim_rebalance_stop(run);
            if (self->progress) {
                sim_progress_clear(stderr);
            }
            fprintf(stderr, "Finishing %u slots that are moving; Ctrl-C again stops at once\n",
                    sim_rebalance_moving(run));
        }
        if (self->progress && now_us - drawn_us >= DRAW_US) {
            drawn_us = now_us;
            sim_progress_draw(sim_rebalance_figures(run), stderr);
        }
    }
    if (self->progress) {
        sim_progress_clear(stderr);
    }
}

static int
conclude(const Rebalance *self, const SimRebalance *run)
{
    const SimRebalanceFigures *figures = sim_rebalance_figures(run);
    uint32_t left = figures->slots - figures->slots_done;
    g_autofree char *moving = sim_rebalance_moving_text(run);
    const char *result = left == 0 ? "done" : sim_interrupts() != 0 ? "interrupted" : "failed";

    if (self->json) {
        sim_progress_json(figures, result, stdout);
    } else {
        sim_progress_summary(figures, stdout);
    }
    fflush(stdout);
    if (moving[0] != '\0') {
        fprintf(stderr,
                self->mover->leaves_slots_open
                    ? "These slots are half moved, and work, but more slowly: %s\n"
                    : "The servers go on moving these slots by themselves: %s\n",
                moving);
    }
    if (left != 0) {
        fprintf(stderr, "%u slots have not moved; the same command goes on\n", left);
    }
    return left == 0               ? SIM_EXIT_HELD
           : sim_interrupts() != 0 ? SIM_EXIT_INTERRUPTED
                                   : SIM_EXIT_NOT_ALL;
}

static int
run(Rebalance *self)
{
    SimRebalance *run =
        sim_rebalance_new(self->survey, self->mover, &self->settings,
                          self->retries != 0 ? (uint32_t)self->retries : SIM_REBALANCE_RETRIES);
    int status;

    sim_interrupts_catch();
    fill(self, run);
    if (self->settings.strategy != ORR_PACE_IMMEDIATE &&
        !sim_options_has(self->options, "p99")) {
        sim_rebalance_set_goal(run);
    }
    carry_out(self, run);
    status = conclude(self, run);
    sim_rebalance_free(run);
    return status;
}

static int
hand_over(const Rebalance *self)
{
    OrrPaceSettings pace = cluster_pace(self);
    OrrRebalanceStart start = {.version = self->present.version + 1,
                               .map = self->present.map,
                               .shards = sim_plan_shard(self->survey->nodes, 0),
                               .plan = self->plan,
                               .pace = &pace,
                               .retries = (uint32_t)self->retries};

    return sim_steer_start(&self->steer, &start);
}

static int
show_and_move(Rebalance *self)
{
    int status = SIM_EXIT_HELD;

    if (!self->json) {
        print_plan(self);
    }
    if (self->plan->move_count == 0 && self->open->len == 0 && self->under_way->len == 0) {
        if (self->json) {
            sim_progress_json(&(SimRebalanceFigures){.begun_us = g_get_monotonic_time()},
                              "done", stdout);
        }
    } else if (!is_confirmed(self)) {
        fputs("Nothing has moved.\n", stdout);
    } else {
        status = self->by_cluster ? hand_over(self) : run(self);
    }
    if (status == SIM_EXIT_HELD && self->plan->stuck_slots != 0) {
        fprintf(stderr, "%u slots stay, because no node has room for them\n",
                self->plan->stuck_slots);
        return SIM_EXIT_NOT_ALL;
    }
    return status;
}

static int
rebalance(Rebalance *self, const char *address)
{
    g_autoptr(SimAccess) access = NULL;
    g_autoptr(SimKept) kept = NULL;
    g_autofree char *host = NULL;
    GError *error = NULL;
    uint16_t port = 0;

    if (!read_pace(self, &error) || !sim_access_read_address(address, &host, &port, &error) ||
        (access = sim_access_new(self->options, &error)) == NULL) {
        return sim_arguments_fault("rebalance", error);
    }
    kept = sim_kept_new(access, host, port);
    self->steer = (SimSteer){self->options, address, kept, self->progress};
    if (sim_steer_is_wanted(self->options)) {
        OrrPaceSettings pace = cluster_pace(self);

        return sim_steer(&self->steer, &pace);
    }
    return prepare(self, access, host, port, &error) ? show_and_move(self)
                                                     : sim_arguments_fault("rebalance", error);
}

int
sim_command_rebalance(int count, char **words)
{
    g_autoptr(SimOptions) options =
        sim_options_parse("rebalance", sim_command_rebalance_options, count, words);
    Rebalance self = {.options = options};
    int status;

    if (options == NULL || !sim_options_when(options, "progress", stderr, &self.progress)) {
        return SIM_EXIT_USAGE;
    }
    char *const *given = sim_options_words(options);

    self.json = sim_options_has(options, "json");
    if (given[0] == NULL || given[1] != NULL) {
        return sim_options_usage("rebalance", "wants the address of one node of the cluster");
    }
    if (!sim_options_has(options, "yes") && !sim_steer_is_wanted(options) &&
        (self.json || !isatty(STDIN_FILENO))) {
        return sim_options_usage("rebalance", "nobody can be asked; add --yes");
    }
    status = rebalance(&self, given[0]);
    if (self.open != NULL) {
        g_array_unref(self.open);
    }
    for (guint i = 0; self.under_way != NULL && i < self.under_way->len; i++) {
        self.mover->free(g_ptr_array_index(self.under_way, i));
    }
    g_clear_pointer(&self.under_way, g_ptr_array_unref);
    orr_plan_free(self.plan);
    sim_survey_free(self.survey);
    return status;
}
