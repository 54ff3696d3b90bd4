/* orrery rebalance: shows a plan, asks, and moves the slots. */
#include <poll.h>
#include <string.h>
#include <unistd.h>

#include "cli/arguments.h"
#include "cli/fault.h"
#include "cli/json.h"
#include "commands.h"
#include "losses.h"
#include "plan/estimate.h"
#include "plan/plan_report.h"
#include "plan/planning.h"
#include "plan/strategy.h"
#include "preflight.h"
#include "progress.h"
#include "steer.h"

#define DRAW_US INT64_C(200000)
#define RETRIES_MAX 1000000u
#define EXIT_REFUSED 65 /* by the check, as for other bad data */

const SimOption sim_command_rebalance_options[] = {
    {"strategy", 's', "immediate|gradual|off-peak", "How fast slots move; by default gradual"},
    SIM_PLANNING_OPTIONS,
    SIM_STRATEGY_OPTIONS,
    {"method", 0, "auto|cluster|servers|keys", "How slots move; auto: the first that works"},
    {"retries", 0, "N", "Give slots up after so many retries in a row"},
    {"check", 0, NULL, "Only check whether the slots can move"},
    {"allow", 0, "LIST", "Accept some of large-keys, stray-keys, no-lock"},
    {"keep", 0, "source|target", "The copy that wins if a key differs at both ends"},
    {"take-back", 0, NULL, "Only return the keys of half-moved slots to their owner"},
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
    SimShards *shards;
    SimPreflight check;
    SimSide keep;
    OrrPlan *plan;        /* NULL with --take-back, or after an early refusal */
    GArray *planned;      /* of SimMoveRange */
    GArray *open;         /* of SimMoveRange: left open by an earlier run */
    GPtrArray *under_way; /* of SimMove: the servers go on with them since an earlier run */
    OrrPaceSettings settings;
    uint64_t retries; /* 0: the default */
    SimSteer steer;
    OrrRebalanceView present; /* the plan that the cluster has */
    bool by_cluster;          /* the cluster keeps the plan and carries it out */
    bool progress;
    bool json;
    bool only_checks;
    guint notes_told;
} Rebalance;

/* ---- before */

static bool
is_method(const Rebalance *self, const char *name)
{
    const char *method = sim_options_get(self->options, "method");

    return strcmp(method != NULL ? method : "auto", name) == 0;
}

static bool
read_choices(Rebalance *self, GError **error)
{
    static const SimOption of_plans[] = {SIM_PLANNING_OPTIONS, {.name = "detach"}};
    const char *keep = sim_options_get(self->options, "keep");

    self->keep = g_strcmp0(keep, "source") == 0   ? SIM_SIDE_SOURCE
                 : g_strcmp0(keep, "target") == 0 ? SIM_SIDE_TARGET
                                                  : SIM_SIDE_NONE;
    if (keep != NULL && self->keep == SIM_SIDE_NONE) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "--keep wants source or target, not '%s'", keep);
        return false;
    }
    if (!is_method(self, "auto") && !is_method(self, "cluster") &&
        !is_method(self, "servers") && !is_method(self, "keys")) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "--method wants auto, cluster, servers or keys, not '%s'",
                    sim_options_get(self->options, "method"));
        return false;
    }
    self->check.takes_back = sim_options_has(self->options, "take-back");
    for (size_t i = 0; self->check.takes_back && i < G_N_ELEMENTS(of_plans); i++) {
        if (sim_options_has(self->options, of_plans[i].name) &&
            strcmp(of_plans[i].name, "evict") != 0) {
            g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                        "--take-back makes no plan; give --%s in a later run",
                        of_plans[i].name);
            return false;
        }
    }
    return sim_preflight_read(&self->check, self->options, error);
}

static bool
read_pace(Rebalance *self, GError **error)
{
    const char *name = sim_options_get(self->options, "strategy");
    const char *retries = sim_options_get(self->options, "retries");
    OrrPaceStrategy strategy = self->check.takes_back ? ORR_PACE_IMMEDIATE : ORR_PACE_GRADUAL;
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

static void
avoid_servers(Rebalance *self, SimTopic topic, const char *reason)
{
    if (is_method(self, "servers")) {
        sim_preflight_refuse(&self->check, topic, "%s. Use --method keys", reason);
    } else {
        self->mover = &sim_mover_keys;
        g_ptr_array_add(self->shards->notes,
                        g_strdup_printf("slots move key by key, because %s", reason));
    }
}

static void
check_migrateslots(Rebalance *self)
{
    const char *node = sim_preflight_without_login(&self->check);

    sim_preflight_begin(&self->check, SIM_TOPIC_LINKS);
    if (node != NULL) {
        g_autofree char *reason =
            g_strdup_printf("%s has no primaryauth to log in at other nodes", node);

        avoid_servers(self, SIM_TOPIC_LINKS, reason);
    }
    /* Valkey 9.1.0 applies writes to database 0 in the last database of the snapshot. */
    if (self->survey->databases->len > 1) {
        avoid_servers(self, SIM_TOPIC_DATABASES,
                      "there are keys outside database 0, and MIGRATESLOTS can put clients' "
                      "writes into the wrong database");
    }
}

static void
check_import(Rebalance *self)
{
    g_autofree char *reason = sim_preflight_against_import(&self->check);

    if (reason != NULL) {
        avoid_servers(self, SIM_TOPIC_NODES, reason);
    }
}

/* Moves that an earlier run has begun are finished in the way in which they began. */
static bool
choose_method(Rebalance *self, GError **error)
{
    bool demanded = is_method(self, "cluster");
    bool imports = self->mover == &sim_mover_redis;
    bool begun = self->open->len != 0 || self->under_way->len != 0;

    if (is_method(self, "servers") && self->mover == &sim_mover_keys) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "--method servers: not all nodes can move slots by themselves");
        return false;
    }
    if (is_method(self, "keys") || self->check.takes_back) {
        self->mover = &sim_mover_keys;
    } else if (self->mover == &sim_mover_valkey) {
        check_migrateslots(self);
    } else if (self->mover == &sim_mover_redis) {
        check_import(self);
    }
    if (imports && self->mover == &sim_mover_keys && !self->check.takes_back) {
        g_ptr_array_add(
            self->shards->notes,
            g_strdup("on Redis 8, even a planned failover of a target can delete "
                     "the moved keys of open slots; avoid failovers during the run"));
    }
    self->by_cluster =
        (demanded || is_method(self, "auto")) && self->survey->keeps_plans && !begun;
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

/* The survey would fail or mislead while another run changes the map, so this comes first. */
static bool
is_alone(Rebalance *self, const SimAccess *access, const char *host, uint16_t port)
{
    g_autoptr(SimHub) hub = sim_hub_new(access);
    g_autoptr(GArray) nodes = g_array_new(FALSE, FALSE, sizeof(uint32_t));
    uint32_t node = sim_hub_add(hub, host, port);
    SimLock *lock = sim_lock_new(hub);

    g_array_append_val(nodes, node);
    if (sim_lock_try(lock, nodes, false) == SIM_LOCK_TAKEN) {
        sim_preflight_lock(&self->check, lock, SIM_LOCK_TAKEN);
    }
    sim_lock_free(lock);
    return sim_preflight_has_passed(&self->check);
}

static bool
make_plan(Rebalance *self, GError **error)
{
    self->plan = sim_planning_live(self->survey, self->options, error);
    if (self->plan == NULL) {
        return false;
    }
    for (size_t i = 0; i < self->plan->move_count; i++) {
        const OrrPlanMove *move = &self->plan->moves[i];
        SimMoveRange range = {move->first, move->last, move->from, move->to, false, false};

        g_array_append_val(self->planned, range);
    }
    sim_preflight_begin(&self->check, SIM_TOPIC_ROOM);
    if (self->only_checks && self->plan->stuck_slots != 0) {
        sim_preflight_refuse(&self->check, SIM_TOPIC_ROOM,
                             "no node has room for %u slots, so a run would move only the "
                             "others. Add a node, or raise maxmemory",
                             self->plan->stuck_slots);
    }
    sim_preflight_moves(&self->check, self->mover, self->planned);
    if (self->mover != &sim_mover_keys && self->shards->is_redis &&
        sim_preflight_may_have_streams(&self->check, self->planned)) {
        g_ptr_array_add(self->shards->notes,
                        g_strdup("if streams move, the servers can drop their pending entries "
                                 "that were deleted or trimmed; --method keys keeps them"));
    }
    return true;
}

/* A refusal of the check is no error; it ends the preparation early. */
static bool
prepare(Rebalance *self, SimAccess *access, const char *host, uint16_t port, GError **error)
{
    if (!has_no_plan(self, error) || !is_alone(self, access, host, port) ||
        !sim_preflight_reserve(&self->check, access, host, port, error)) {
        return *error == NULL;
    }
    self->survey = sim_planning_survey(self->options, access, host, port, error);
    if (self->survey == NULL) {
        return false;
    }
    self->shards = self->check.shards = sim_shards_new(self->survey);
    sim_preflight_lock(&self->check, self->shards->lock,
                       sim_shards_lock(self->shards, !self->only_checks));
    /* The survey waits until the nodes agree, so the digest of the map is taken again. */
    if (!sim_preflight_has_passed(&self->check) || !has_no_plan(self, error)) {
        return *error == NULL;
    }
    self->mover = sim_mover_find(self->survey);
    self->under_way = sim_mover_under_way(self->mover, self->shards);
    sim_preflight_cluster(&self->check, self->under_way, self->open);
    if (!sim_preflight_has_passed(&self->check) || !choose_method(self, error)) {
        return *error == NULL;
    }
    sim_preflight_moves(&self->check, &sim_mover_keys, self->open);
    if (!self->check.takes_back && !make_plan(self, error)) {
        return false;
    }
    sim_preflight_memory(&self->check, self->open, self->planned);
    return true;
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
    for (guint i = 0; self->survey->unmeasured && i < self->survey->notes->len; i++) {
        puts(g_ptr_array_index(self->survey->notes, i));
    }
    if (self->open->len != 0) {
        printf("\nSlots that an earlier run left half moved: %u. They move in any case, and "
               "first.\n",
               self->open->len);
    }
    if (self->under_way->len != 0) {
        printf("\nThe servers are moving slots since an earlier run: %u ranges.\n",
               self->under_way->len);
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
    while (poll(&(struct pollfd){.fd = STDIN_FILENO, .events = POLLIN}, 1, 0) == 0) {
        sim_shards_wait(self->shards, DRAW_US); /* The lock needs its renewals. */
    }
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
    for (guint i = 0; i < self->planned->len; i++) {
        sim_rebalance_add(run, &g_array_index(self->planned, SimMoveRange, i));
    }
}

static void
tell(const Rebalance *self, const char *label, const char *text)
{
    if (self->progress) {
        sim_progress_clear(stderr);
    }
    fprintf(stderr, "%s: %s\n", label, text);
}

static void
tell_notes(Rebalance *self)
{
    while (self->shards != NULL && self->notes_told < self->shards->notes->len) {
        tell(self, "Note", g_ptr_array_index(self->shards->notes, self->notes_told++));
    }
}

/* A retry is never silent, but the same reason is not repeated for each slot. */
static void
tell_failure(const Rebalance *self, const SimRebalanceFigures *figures, char **told)
{
    const char *cause =
        figures->last_reason != NULL ? strstr(figures->last_reason, ": ") : NULL;

    if (g_strcmp0(cause, *told) != 0 && figures->outcome->error == NULL) {
        g_free(*told);
        *told = g_strdup(cause);
        tell(self, "A move failed", figures->last_reason);
    }
}

/* Runs until the end, or until the second signal. */
static void
carry_out(Rebalance *self, SimRebalance *run)
{
    g_autofree char *cause = NULL;
    gint64 drawn_us = 0;
    bool told = false;

    while (sim_rebalance_step(run) && sim_interrupts() < 2) {
        gint64 now_us = g_get_monotonic_time();

        tell_failure(self, sim_rebalance_figures(run), &cause);
        tell_notes(self);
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
    bool failed = figures->outcome->error != NULL;
    const char *successor = NULL;
    const char *result = failed ? "failed" : left == 0 ? "done" : "interrupted";

    if (self->json) {
        sim_progress_json(figures, result, stdout);
    } else {
        sim_progress_summary(figures, stdout);
    }
    fflush(stdout);
    for (uint32_t i = 0; i < self->shards->count; i++) {
        successor =
            self->shards->all[i].node != i ? sim_shards_name(self->shards, i) : successor;
    }
    sim_progress_advise(figures->outcome, self->steer.login,
                        successor != NULL ? successor : self->steer.address, stderr);
    if (left != 0) {
        fprintf(stderr, "%u slots have not moved; %sthe same command goes on%s\n", left,
                failed ? "after the repair, " : "",
                successor != NULL ? ", with the addresses of the successors" : "");
    }
    return failed ? SIM_EXIT_NOT_ALL : left == 0 ? SIM_EXIT_HELD : SIM_EXIT_INTERRUPTED;
}

static int
run(Rebalance *self)
{
    SimRebalanceRules rules = {self->mover, (uint32_t)self->retries, self->keep,
                               self->check.allows_eviction};
    SimRebalance *run =
        sim_rebalance_new(self->shards, self->check.inspection->owner, &self->settings, &rules);
    int status;

    sim_interrupts_catch();
    fill(self, run);
    if (self->settings.strategy != ORR_PACE_IMMEDIATE &&
        !sim_options_has(self->options, "p99")) {
        sim_rebalance_set_goal(run);
    }
    carry_out(self, run);
    sim_rebalance_conclude(run, self->plan);
    tell_notes(self);
    status = conclude(self, run);
    sim_rebalance_free(run);
    return status;
}

static int
hand_over(Rebalance *self)
{
    OrrPaceSettings pace = cluster_pace(self);
    OrrRebalanceStart start = {.version = self->present.version + 1,
                               .map = self->present.map,
                               .shards = sim_plan_shard(self->survey->nodes, 0),
                               .plan = self->plan,
                               .pace = &pace,
                               .retries = (uint32_t)self->retries};

    self->steer.shards = self->shards;
    self->steer.plan = self->plan;
    self->steer.notes_told = self->notes_told;
    return sim_steer_start(&self->steer, &start);
}

static int
show_check(const Rebalance *self)
{
    bool passed = sim_preflight_has_passed(&self->check);

    if (self->json) {
        GString *json = cli_json_begin();

        sim_preflight_json(&self->check, json);
        cli_json_texts(json, "notes", self->shards != NULL ? self->shards->notes : NULL);
        if (self->plan != NULL) {
            sim_plan_json_warnings(self->survey->nodes, json);
        }
        cli_json_print(json, stdout);
    } else if (self->only_checks) {
        fputs(self->plan != NULL ? "\n" : "", stdout);
        sim_preflight_print(&self->check, true, stdout);
    }
    if (!self->only_checks) {
        sim_preflight_print(&self->check, false, stderr);
        fputs("Nothing has moved.\n", stderr);
    }
    return passed ? SIM_EXIT_HELD : EXIT_REFUSED;
}

static void
show_intent(Rebalance *self)
{
    if (!self->json && self->plan != NULL) {
        print_plan(self);
    } else if (!self->json && sim_preflight_has_passed(&self->check)) {
        printf("Half-moved slots whose keys return to their owner: %u.\n", self->open->len);
        if (self->open->len != 0 && self->shards->is_redis) {
            fputs("Until a key is back, clients do not find it, and delete it in vain.\n",
                  stdout);
        }
    }
    sim_strategy_print_window(&self->settings, self->json ? stderr : stdout);
    fflush(stdout);
    tell_notes(self);
}

static int
conclude_without_moves(const Rebalance *self)
{
    g_autofree SimRebalanceOutcome *outcome = g_new0(SimRebalanceOutcome, 1);

    outcome->nodes = self->survey->nodes;
    outcome->notes = self->shards->notes;
    (void)sim_losses_evictions(self->shards, true, outcome);
    sim_losses_stuck(self->plan, outcome);

    g_autofree char *harm = outcome->error;

    if (self->json) {
        sim_progress_json(
            &(SimRebalanceFigures){.begun_us = g_get_monotonic_time(), .outcome = outcome},
            harm == NULL ? "done" : "failed", stdout);
    }
    sim_progress_advise(outcome, self->steer.login, self->steer.address, stderr);
    return harm == NULL ? SIM_EXIT_HELD : SIM_EXIT_NOT_ALL;
}

static int
show_and_move(Rebalance *self)
{
    show_intent(self);
    if (self->only_checks || !sim_preflight_has_passed(&self->check)) {
        return show_check(self);
    }
    if (self->planned->len == 0 && self->open->len == 0 && self->under_way->len == 0) {
        return conclude_without_moves(self);
    }
    if (!is_confirmed(self)) {
        fputs("Nothing has moved.\n", stdout);
        return SIM_EXIT_HELD;
    }
    return self->by_cluster ? hand_over(self) : run(self);
}

static int
rebalance(Rebalance *self, const char *address)
{
    g_autoptr(SimAccess) access = NULL;
    g_autoptr(SimKept) kept = NULL;
    g_autofree char *host = NULL;
    GError *error = NULL;
    uint16_t port = 0;

    if (!read_choices(self, &error) || !read_pace(self, &error) ||
        !sim_access_read_address(address, &host, &port, &error) ||
        (access = sim_access_new(self->options, &error)) == NULL) {
        return sim_arguments_fault("rebalance", error);
    }
    kept = sim_kept_new(access, host, port);
    self->steer = (SimSteer){.options = self->options,
                             .address = address,
                             .login = access->words,
                             .access = access,
                             .kept = kept,
                             .progress = self->progress};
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
    self.only_checks = sim_options_has(options, "check");
    if (given[0] == NULL || given[1] != NULL) {
        return sim_options_usage("rebalance", "wants the address of one node of the cluster");
    }
    if (!sim_options_has(options, "yes") && !self.only_checks &&
        !sim_steer_is_wanted(options) && (self.json || !isatty(STDIN_FILENO))) {
        return sim_options_usage("rebalance", "nobody can be asked; add --yes");
    }
    self.open = g_array_new(FALSE, FALSE, sizeof(SimMoveRange));
    self.planned = g_array_new(FALSE, FALSE, sizeof(SimMoveRange));
    status = rebalance(&self, given[0]);
    g_array_unref(self.open);
    g_array_unref(self.planned);
    for (guint i = 0; self.under_way != NULL && i < self.under_way->len; i++) {
        SimMove *move = g_ptr_array_index(self.under_way, i);

        move->mover->free(move);
    }
    sim_preflight_clear(&self.check);
    sim_shards_free(self.shards);
    g_clear_pointer(&self.under_way, g_ptr_array_unref);
    orr_plan_free(self.plan);
    sim_survey_free(self.survey);
    return status;
}
