#include "messages.h"

#include <inttypes.h>
#include <unistd.h>

#include "cli/json.h"
#include "command_common.h"
#include "judge.h"
#include "movement.h"
#include "mover.h"
#include "scenario_files.h"
#include "sweep.h"

#define FAILURES_SHOWN 10u

typedef enum Side {
    SENDER,
    RECEIVER,
    BOTH,
    LINK,
    TOOL,        /* is killed, and runs again later */
    SECOND_TOOL, /* runs beside the first */
} Side;

typedef struct Fault {
    const char *event; /* its name for --events */
    const char *command;
    Side side;
    const char *until; /* or NULL */
    int64_t percent;   /* of the node timeout: how long it lasts */
} Fault;

static const Fault FAULTS[] = {
    {"restart", "kill", SENDER, "restart after", 2},
    {"restart", "kill", RECEIVER, "restart after", 2},
    {"restart", "kill", BOTH, "restart after", 2},
    {"kill", "kill", SENDER, "restart after", 300},
    {"kill", "kill", RECEIVER, "restart after", 300},
    {"kill", "kill", BOTH, "restart after", 300},
    {"power", "power off", SENDER, "restart after", 10},
    {"power", "power off", RECEIVER, "restart after", 10},
    {"power", "power off", BOTH, "restart after", 10},
    {"cut", "isolate", SENDER, "for", 300},
    {"cut", "isolate", RECEIVER, "for", 300},
    {"cut", "cut", LINK, "for", 300},
    {"hold", "hold", LINK, "for", 300},
    {"failover", "failover", SENDER, NULL, 0},
    {"failover", "failover", RECEIVER, NULL, 0},
    {"tool", "heal", TOOL, NULL, 50},
    {"tool", NULL, SECOND_TOOL, NULL, 0},
};

typedef struct Enumeration {
    const char *path;
    SimOverrides overrides;
    SimScenario *scenario;
    const SimAction *tool; /* the first `migrate slots` that has a name; or NULL */
    const char *events;    /* of the command line; or NULL */
    uint64_t seed;
    GArray *messages; /* of SimMoveMessage */
    const Fault *faults[G_N_ELEMENTS(FAULTS)];
    unsigned fault_count;
    bool json;
    bool quiet;
    bool progress;
    unsigned finished;
    unsigned failed;
    int worst;
} Enumeration;

/* One case: the command line's overrides, and those that add its lines. */
typedef struct Case {
    SimMoveMessage message;
    GPtrArray *sets;
    SimOverrides overrides;
} Case;

static const char *
name_of(OrrMessageType type)
{
    return type == SIM_MOVER_STEP ? "step of the tool" : orr_message_name(type);
}

/* Another node of the same shard; the node itself if it is alone. */
static uint32_t
successor_of(const SimScenario *scenario, uint32_t node)
{
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (i != node && scenario->nodes[i].shard == scenario->nodes[node].shard) {
            return i;
        }
    }
    return node;
}

static char *
command_of(const Enumeration *self, const Fault *fault, SimMoveMessage message, int64_t ms)
{
    const SimScenario *scenario = self->scenario;
    uint32_t node = fault->side == RECEIVER ? message.to : message.from;
    const char *between = fault->side == LINK ? " <-> " : fault->side == BOTH ? " " : "";

    if (fault->side == TOOL) {
        return g_strjoin(" ", fault->command, self->tool->name, NULL);
    }
    if (fault->until == NULL) {
        return g_strjoin(" ", fault->command,
                         scenario->nodes[successor_of(scenario, node)].name, NULL);
    }
    return g_strdup_printf(
        "%s %s%s%s %s %" PRId64 "ms", fault->command, scenario->nodes[node].name, between,
        between[0] != '\0' ? scenario->nodes[message.to].name : "", fault->until, ms);
}

/* `number` counts from 0. Free `sets`. */
static Case
case_of(const Enumeration *self, uint64_t number)
{
    uint64_t index = number / self->fault_count;
    const Fault *fault = self->faults[number % self->fault_count];
    int64_t ms =
        self->scenario->settings.node_timeout_ns / ORR_NS_PER_MS * fault->percent / 100;
    g_autofree char *when = g_strdup_printf("timeline.+.when move message %" PRIu64, index + 1);
    Case one = {.message = g_array_index(self->messages, SimMoveMessage, index),
                .sets = g_ptr_array_new_with_free_func(g_free),
                .overrides = self->overrides};

    for (unsigned i = 0; i < self->overrides.set_count; i++) {
        g_ptr_array_add(one.sets, g_strdup(self->overrides.sets[i]));
    }
    if (fault->command != NULL) {
        g_autofree char *command = command_of(self, fault, one.message, ms);

        g_ptr_array_add(one.sets, g_strjoin("=", when, command, NULL));
    }
    if (fault->side >= TOOL) {
        g_auto(GStrv) words =
            g_regex_split_simple(" (as|for|once)( |$)", self->tool->command.text, 0, 0);

        g_ptr_array_add(one.sets, g_strdup_printf("%s +%" PRId64 "ms=%s", when, ms, words[0]));
    }
    one.overrides.sets = (const char *const *)one.sets->pdata;
    one.overrides.set_count = one.sets->len;
    return one;
}

/* In the process that runs the case, which ends afterwards. */
static const SimScenario *
scenario_of(uint64_t number, void *context)
{
    const Enumeration *self = context;
    Case one = case_of(self, number);
    int exit_code = SIM_EXIT_HELD;
    SimScenario *scenario =
        sim_scenario_load(self->path, &one.overrides, stderr, false, &exit_code);

    if (scenario == NULL) {
        _exit(exit_code);
    }
    g_ptr_array_unref(one.sets);
    scenario->seed_first = self->seed;
    return scenario;
}

static char *
reason_of(const SimSweepSeed *run)
{
    SimVerdict worst =
        run->exit_code == SIM_EXIT_UNDECIDED ? SIM_VERDICT_UNDECIDED : SIM_VERDICT_FAILED;

    for (unsigned i = 0; i < run->value_count; i++) {
        if (run->values[i].verdict == worst) {
            return g_strjoin(": ", run->values[i].text, run->note, NULL);
        }
    }
    return g_strdup(run->signal != 0 ? g_strsignal(run->signal) : "it could not be run");
}

static void
print_failure(const Enumeration *self, const SimSweepSeed *run)
{
    Case one = case_of(self, run->seed);
    g_autofree char *repeat = sim_repeat_command(self->path, self->seed, &one.overrides, NULL);
    g_autofree char *reason = reason_of(run);

    if (self->json) {
        GString *json = cli_json_begin();

        cli_json_text(json, "type", "case");
        cli_json_int(json, "exit_code", run->exit_code);
        cli_json_text(json, "message", name_of(one.message.type));
        cli_json_text(json, "failed", reason);
        cli_json_text(json, "repeat", repeat);
        cli_json_print(json, stdout);
    } else {
        fputs(self->progress ? "\r\033[K" : "", stderr);
        printf("%s from %s to %s: %s\n    %s\n", name_of(one.message.type),
               self->scenario->nodes[one.message.from].name,
               self->scenario->nodes[one.message.to].name, reason, repeat);
    }
    g_ptr_array_unref(one.sets);
}

static void
on_case(const SimSweepSeed *run, void *context)
{
    Enumeration *self = context;

    self->finished++;
    if (run->exit_code == SIM_EXIT_HELD) {
        return;
    }
    self->failed++;
    self->worst = sim_exit_worse(self->worst, run->exit_code);
    if (self->json || (!self->quiet && self->failed <= FAILURES_SHOWN)) {
        print_failure(self, run);
    }
}

static void
on_progress(uint64_t finished, uint64_t total, uint64_t failed, void *context)
{
    (void)context;
    fprintf(stderr, "\r\033[K%" PRIu64 "/%" PRIu64 " cases, %" PRIu64 " failed", finished,
            total, failed);
}

static void
print_summary(const Enumeration *self)
{
    unsigned counts[SIM_MOVER_STEP + 1] = {0};
    unsigned all = self->messages->len * self->fault_count;

    fputs(self->progress ? "\r\033[K" : "", stderr);
    if (self->json) {
        GString *json = cli_json_begin();

        cli_json_text(json, "type", "verdict");
        cli_json_int(json, "exit_code", self->worst);
        cli_json_uint(json, "cases", self->finished);
        cli_json_uint(json, "failed", self->failed);
        cli_json_uint(json, "of", all);
        cli_json_uint(json, "messages", self->messages->len);
        cli_json_print(json, stdout);
        return;
    }
    for (guint i = 0; i < self->messages->len; i++) {
        counts[g_array_index(self->messages, SimMoveMessage, i).type]++;
    }
    for (unsigned type = 0; type <= SIM_MOVER_STEP && !self->quiet; type++) {
        if (counts[type] > 0) {
            printf("%6u %s\n", counts[type], name_of((OrrMessageType)type));
        }
    }
    printf("%s: %u of %u cases (%u faults at each of %u messages): %u held, %u failed (%s)\n",
           self->scenario->name, self->finished, all, self->fault_count, self->messages->len,
           self->finished - self->failed, self->failed, sim_scenario_server(self->scenario));
}

/* Runs the file as it is. Returns an exit code; `messages` is set if all held. */
static int
list_messages(Enumeration *self)
{
    SimWorld *world = sim_world_new(self->scenario, &(SimWorldOptions){.seed = self->seed},
                                    &sim_judge_listener);
    int exit_code = SIM_EXIT_HELD;

    while (world->movement != NULL && sim_world_step(world)) {
    }
    if (world->movement == NULL || world->movement->messages->len == 0 ||
        self->scenario->action_count == 0) {
        exit_code =
            sim_options_usage("explore",
                              "the timeline of %s moves no slots by `rebalance` or `drain`; "
                              "with `migrate slots`, expect `no key is outside its shard`",
                              self->path);
    } else if (sim_judge_exit_code(world) != SIM_EXIT_HELD) {
        g_autofree char *repeat =
            sim_repeat_command(self->path, self->seed, &self->overrides, NULL);

        fprintf(stderr, "%s does not hold even without a further fault:\n    %s\n", self->path,
                repeat);
        exit_code = sim_judge_exit_code(world);
    } else {
        self->messages = g_array_ref(world->movement->messages);
    }
    sim_world_free(world);
    return exit_code;
}

/* Without --events, `failover` and `tool` apply to files that run the tool. */
static bool
choose_faults(Enumeration *self)
{
    static const char *const known[] = {"restart",  "kill", "power", "cut", "hold",
                                        "failover", "tool", "",      NULL};
    g_auto(GStrv) words = g_strsplit_set(self->events != NULL ? self->events : "", ", ", -1);
    bool fine = true;

    for (unsigned i = self->scenario->action_count; i-- > 0;) {
        const SimAction *action = &self->scenario->timeline[i];

        if (action->command.kind == SIM_COMMAND_MIGRATE && action->name != NULL) {
            self->tool = action;
        }
    }
    for (char **word = words; *word != NULL; word++) {
        fine = fine && g_strv_contains(known, *word);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(FAULTS); i++) {
        if (self->events != NULL ? g_strv_contains((const char *const *)words, FAULTS[i].event)
                                 : FAULTS[i].until != NULL || self->tool != NULL) {
            self->faults[self->fault_count++] = &FAULTS[i];
            fine = fine && (FAULTS[i].side < TOOL || self->tool != NULL);
        }
    }
    if (!fine || self->fault_count == 0) {
        sim_options_usage("explore",
                          "--events: with a file, some of restart, kill, power, cut, hold, "
                          "failover; and tool if it has `migrate slots ... as NAME`");
    }
    return fine && self->fault_count > 0;
}

static int
enumerate(Enumeration *self, const SimOptions *options)
{
    SimSweepPlan plan = {.scenario_of = scenario_of,
                         .done = on_case,
                         .progress = self->progress ? on_progress : NULL,
                         .stop_at_failure = sim_options_has(options, "first"),
                         .context = self};
    g_autoptr(GPtrArray) runs = NULL;
    int exit_code = SIM_EXIT_HELD;

    self->seed = self->scenario->seed_first;
    if (!choose_faults(self) ||
        !sim_options_number(options, "seed", 0, UINT64_MAX - 1, &self->seed) ||
        !sim_sweep_share("explore", options, &plan)) {
        return SIM_EXIT_USAGE;
    }
    exit_code = sim_fits_memory(self->scenario, &plan.jobs) ? list_messages(self) : SIM_EXIT_IO;
    if (self->messages == NULL) {
        return exit_code;
    }
    plan.last = (uint64_t)self->messages->len * self->fault_count - 1;
    runs = sim_sweep(&plan);
    print_summary(self);
    g_array_unref(self->messages);
    return runs == NULL              ? SIM_EXIT_IO
           : sim_sweep_interrupted() ? SIM_EXIT_INTERRUPTED
                                     : self->worst;
}

int
sim_explore_messages(const SimOptions *options)
{
    Enumeration common = {.events = sim_options_get(options, "events"),
                          .json = sim_options_has(options, "json"),
                          .quiet = sim_options_has(options, "quiet")};
    g_auto(GStrv) paths = NULL;
    int worst = SIM_EXIT_HELD;

    if (sim_options_has(options, "depth") || sim_options_has(options, "nodes") ||
        sim_options_has(options, "output")) {
        return sim_options_usage("explore", "--depth, --nodes and --output are not for a file");
    }
    if (!sim_overrides_of("explore", options, &common.overrides) ||
        !sim_options_when(options, "progress", stderr, &common.progress)) {
        return SIM_EXIT_USAGE;
    }
    paths = sim_scenario_paths(sim_options_words(options), &worst);
    for (char **path = paths; *path != NULL && !sim_sweep_interrupted(); path++) {
        Enumeration self = common;
        int exit_code = SIM_EXIT_HELD;

        self.path = *path;
        self.scenario = sim_scenario_load(*path, &self.overrides, stderr, false, &exit_code);
        if (self.scenario != NULL) {
            exit_code = enumerate(&self, options);
        }
        worst = sim_exit_worse(worst, exit_code);
        sim_scenario_free(self.scenario);
    }
    return fflush(stdout) != 0 || ferror(stdout) != 0 ? SIM_EXIT_IO : worst;
}
