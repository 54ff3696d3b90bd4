/* alerts.c - how well the monitor's alerts agree with the faults that the simulator injects.
 *
 *     bench_alerts FIRST_SEED LAST_SEED FILE...     a CSV line for each file, and one for all
 *     bench_alerts quiet SEED                       alerts in 102 node-days without a fault
 *
 * docs/monitoring.md defines the columns. Each missed fault and false alert is told on stderr.
 */
#include <math.h>
#include <orrery/rng.h>
#include <stdio.h>
#include <stdlib.h>

#include "judge.h"
#include "world/fault.h"
#include "world/monitor.h"

#define S ORR_NS_PER_S
#define SAME_FAULT_NS (10 * S) /* injections so close to the first one are one fault */
#define IN_TIME_NS (60 * S)
#define SLOW_MIN_NS (10 * ORR_NS_PER_MS)
#define GAP_NS (S / 4) /* between bad operations that are one stretch */
/* Where clients are slow now and then without a fault, a stretch must be so many times worse,
 * and come during a fault or so soon after it. */
#define BACKGROUND_TIMES 4
#define AFTER_NS (3 * S)
#define QUIET_NODES 6u
#define QUIET_DAYS 17
#define DAY_S 86400

typedef struct Tally {
    unsigned runs;
    unsigned felt;
    unsigned background; /* not reported, and clients were only as slow as without a fault */
    unsigned alerts;
    unsigned true_alerts;
    unsigned notices; /* firing, worse and updated */
    unsigned true_notices;
    GArray *delays; /* of the reported faults */
} Tally;

static gint
compare_times(gconstpointer a, gconstpointer b)
{
    return (*(const OrrTime *)a > *(const OrrTime *)b) -
           (*(const OrrTime *)a < *(const OrrTime *)b);
}

static OrrTime
median(GArray *times)
{
    g_array_sort(times, compare_times);
    return times->len > 0 ? g_array_index(times, OrrTime, times->len / 2) : 0;
}

/* Operations that have failed or were slow, in a stretch of time. */
typedef struct Trouble {
    double count;
    double waited_ns; /* of all of them together */
    double length_ns;
} Trouble;

static OrrTime
find_slow_ns(const SimHistory *history)
{
    g_autoptr(GArray) took = g_array_new(FALSE, FALSE, sizeof(OrrTime));

    for (size_t i = 0; i < sim_history_count(history); i++) {
        const SimCall *call = sim_history_at(history, i);
        OrrTime took_ns = call->done_ns - call->invoked_ns;

        g_array_append_vals(took, &took_ns, call->outcome == SIM_OUTCOME_OK);
    }
    return MAX(10 * median(took), SLOW_MIN_NS);
}

static bool
is_bad(const SimCall *call, OrrTime slow_ns)
{
    return call->outcome != SIM_OUTCOME_PENDING &&
           (call->outcome != SIM_OUTCOME_OK || call->done_ns - call->invoked_ns >= slow_ns);
}

/* A network that always loses packets makes some operations slow before the first fault. */
static Trouble
find_background(const SimWorld *world, OrrTime slow_ns)
{
    const SimHistory *history = world->history;
    Trouble trouble = {0};

    for (size_t i = 0; i < sim_history_count(history); i++) {
        const SimCall *call = sim_history_at(history, i);

        if (sim_faults_any_at(world, call->invoked_ns + 2 * S, INT64_MAX / 2)) {
            break;
        }
        trouble.length_ns = (double)(call->invoked_ns - sim_history_at(history, 0)->invoked_ns);
        if (call->outcome == SIM_OUTCOME_OK && is_bad(call, slow_ns)) {
            trouble.count++;
            trouble.waited_ns += (double)(call->done_ns - call->invoked_ns);
        }
    }
    return trouble;
}

static bool
stands_out(const Trouble *trouble, const Trouble *background)
{
    const double times = BACKGROUND_TIMES * trouble->length_ns / MAX(background->length_ns, S);

    return trouble->count > times * background->count ||
           trouble->waited_ns > times * background->waited_ns;
}

/* For each stretch of a second or more in which operations failed or were slow, and more so
 * than in `background`: when the first of them ended. The first ones may belong to the
 * background, so with one it is the end of the operation that makes the stretch stand out. */
static GArray *
find_stretches(const SimWorld *world, OrrTime slow_ns, const Trouble *background)
{
    const SimHistory *history = world->history;
    GArray *stretches = g_array_new(FALSE, FALSE, sizeof(OrrTime));
    const SimCall *first = NULL;
    OrrTime end_ns = INT64_MIN / 2;
    Trouble trouble = {0};
    bool has_failed = false;

    for (size_t i = 0; i < sim_history_count(history); i++) {
        const SimCall *call = sim_history_at(history, i);

        if (!is_bad(call, slow_ns)) {
            continue;
        }
        if (call->invoked_ns > end_ns + GAP_NS) {
            first = call;
            trouble = (Trouble){0};
            has_failed = false;
        }
        end_ns = MAX(end_ns, call->done_ns);
        if (first == NULL) {
            continue;
        }
        trouble.count++;
        trouble.waited_ns += (double)(call->done_ns - call->invoked_ns);
        trouble.length_ns = (double)(end_ns - first->invoked_ns);
        has_failed |= call->outcome != SIM_OUTCOME_OK;
        if (trouble.length_ns >= S && (has_failed || stands_out(&trouble, background)) &&
            (background->count == 0 || sim_faults_any_at(world, call->invoked_ns, AFTER_NS))) {
            g_array_append_val(stretches, (background->count > 0 ? call : first)->done_ns);
            first = NULL;
        }
    }
    return stretches;
}

static bool
has_stretch(const GArray *stretches, OrrTime from_ns, OrrTime to_ns)
{
    for (guint i = 0; i < stretches->len; i++) {
        if (g_array_index(stretches, OrrTime, i) >= from_ns &&
            g_array_index(stretches, OrrTime, i) < to_ns) {
            return true;
        }
    }
    return false;
}

/* The time to the first notice of an anomaly that was found after the fault began and before
 * the next one did; or ORR_NEVER. */
static OrrTime
find_delay(const SimWorld *world, OrrTime from_ns, OrrTime next_ns)
{
    const GArray *rounds = sim_monitor_rounds(world->monitor);

    for (guint i = 0; i < rounds->len; i++) {
        const SimAlertRound *round = &g_array_index(rounds, SimAlertRound, i);

        if (round->news_ns > from_ns && round->news_ns <= next_ns &&
            round->at_ns - from_ns <= IN_TIME_NS) {
            return round->at_ns - from_ns;
        }
    }
    return ORR_NEVER;
}

typedef struct Stretches {
    GArray *all;
    GArray *felt; /* without those that are like the background */
} Stretches;

static void
judge_fault(const SimWorld *world, const SimFaultSpan *fault, OrrTime next_ns,
            const Stretches *stretches, Tally *tally)
{
    const OrrTime end_ns = MIN(next_ns, fault->from_ns + IN_TIME_NS);
    const OrrTime delay_ns = find_delay(world, fault->from_ns, next_ns);

    if (!has_stretch(stretches->felt, fault->from_ns, end_ns)) {
        tally->background +=
            delay_ns == ORR_NEVER && has_stretch(stretches->all, fault->from_ns, end_ns);
        return;
    }
    tally->felt++;
    if (delay_ns != ORR_NEVER) {
        g_array_append_val(tally->delays, delay_ns);
        return;
    }
    fprintf(stderr, "%s, seed %" G_GUINT64_FORMAT ", %.1f s: not reported: %s\n",
            world->scenario->path, world->options.seed,
            (double)sim_world_scenario_ns(world, fault->from_ns) / S, fault->text);
}

static void
judge_faults(const SimWorld *world, Tally *tally)
{
    const OrrTime slow_ns = find_slow_ns(world->history);
    const Trouble background = find_background(world, slow_ns);
    g_autoptr(GArray) all = find_stretches(world, slow_ns, &(Trouble){0});
    g_autoptr(GArray) felt = find_stretches(world, slow_ns, &background);
    const Stretches *stretches = &(Stretches){all, felt};
    const SimFaultSpan *first = NULL;

    for (size_t i = 0; i < sim_faults_span_count(world); i++) {
        const SimFaultSpan *span = sim_faults_span(world, i);

        if (span->fault && (first == NULL || span->from_ns >= first->from_ns + SAME_FAULT_NS)) {
            if (first != NULL) {
                judge_fault(world, first, span->from_ns, stretches, tally);
            }
            first = span;
        }
    }
    if (first != NULL) {
        judge_fault(world, first, ORR_NEVER, stretches, tally);
    }
}

static void
judge_alerts(const SimWorld *world, Tally *tally)
{
    const GArray *rounds = sim_monitor_rounds(world->monitor);

    for (guint i = 0; i < rounds->len; i++) {
        const SimAlertRound *round = &g_array_index(rounds, SimAlertRound, i);
        bool is_true = sim_faults_any_at(world, round->at_ns, IN_TIME_NS / 2);

        tally->alerts += round->fired;
        tally->true_alerts += is_true ? round->fired : 0;
        tally->notices += round->told;
        tally->true_notices += is_true ? round->told : 0;
        if (!is_true) {
            fprintf(stderr,
                    "%s, seed %" G_GUINT64_FORMAT ", %.1f s: a notice without a fault\n",
                    world->scenario->path, world->options.seed,
                    (double)sim_world_scenario_ns(world, round->at_ns) / S);
        }
    }
}

static void
print_tally(const char *name, Tally *tally)
{
    printf("%s,%u,%u,%u,%u,%u,%u,%u,%u,%.1f\n", name, tally->runs, tally->felt,
           tally->delays->len, tally->background, tally->alerts, tally->true_alerts,
           tally->notices, tally->true_notices, (double)median(tally->delays) / S);
    (void)fflush(stdout);
    g_array_unref(tally->delays);
}

static int
run_files(uint64_t first_seed, uint64_t last_seed, char **paths)
{
    Tally all = {.delays = g_array_new(FALSE, FALSE, sizeof(OrrTime))};
    int status = 0;

    puts("scenario,runs,felt_faults,reported,like_background,alerts,true_alerts,notices,true_"
         "notices,median_delay_s");
    for (; *paths != NULL && status == 0; paths++) {
        SimScenario *scenario = sim_scenario_load(*paths, NULL, stderr, false, &status);
        Tally one = {.delays = g_array_new(FALSE, FALSE, sizeof(OrrTime))};

        for (uint64_t seed = first_seed; scenario != NULL && seed <= last_seed; seed++) {
            SimWorld *world =
                sim_world_new(scenario, &(SimWorldOptions){.seed = seed, .monitor = true},
                              &sim_judge_listener);

            while (sim_world_step(world)) {
            }
            judge_faults(world, &one);
            judge_alerts(world, &one);
            one.runs++;
            sim_world_free(world);
        }
        all.runs += one.runs;
        all.background += one.background;
        all.felt += one.felt;
        all.notices += one.notices;
        all.true_notices += one.true_notices;
        all.alerts += one.alerts;
        all.true_alerts += one.true_alerts;
        g_array_append_vals(all.delays, one.delays->data, one.delays->len);
        print_tally(*paths, &one);
        sim_scenario_free(scenario);
    }
    print_tally("all", &all);
    return status;
}

/* ---- quiet days. The simulator would need hours for them, so the samples are drawn. */

static double
uniform(OrrRng *rng)
{
    return (double)((orr_rng_next(rng) >> 11) + 1) / (double)(UINT64_C(1) << 53);
}

/* A lognormal factor with the median 1. */
static double
noise(OrrRng *rng, double sigma)
{
    double radius = sqrt(-2 * log(uniform(rng)));

    return exp(sigma * radius * cos(2 * G_PI * uniform(rng)));
}

/* The load swings tenfold in a day; latency, connections, memory and hit rate follow it. Once
 * in an hour or so a node has a second with a latency of a hundred times the usual. */
static void
draw_sample(OrrRng *rng, double load, double share, OrrHealthSample *sample)
{
    double ops = 20000 * load * share * noise(rng, 0.2);
    double slow = (1 + 2 * load) * (uniform(rng) < 1.0 / 3600 ? 100 : 1);
    double hit = MIN((0.8 + 0.15 * load) * noise(rng, 0.02), 1);

    sample->commands += (uint64_t)ops;
    sample->hits += (uint64_t)(ops * hit);
    sample->misses += (uint64_t)(ops * (1 - hit));
    sample->durations[4] += (uint64_t)(ops * 0.98);
    sample->durations[g_bit_storage((gulong)(100 * slow * noise(rng, 0.7)))] +=
        (uint64_t)(ops * 0.02);
    sample->round_trip_us = (int64_t)(500 * slow * noise(rng, 0.7));
    sample->connections = (uint64_t)(500 * load * share * noise(rng, 0.1));
    sample->memory_bytes = (uint64_t)(1e9 * share * (1 + load));
    sample->moved += uniform(rng) < 0.01 ? 50 : 0;
}

static int
run_quiet(uint64_t seed)
{
    OrrHealth *health = orr_health_new(&(OrrHealthSettings){0});
    OrrHealthMember members[QUIET_NODES] = {0};
    OrrHealthSample samples[QUIET_NODES] = {0};
    OrrRng rng = orr_rng_new(seed);
    unsigned alerts = 0;
    unsigned stalls = 0;

    for (unsigned i = 0; i < QUIET_NODES; i++) {
        (void)g_snprintf(members[i].name, sizeof members[i].name, "n%u:6379", i);
        members[i].id = orr_id_of_name(orr_bytes_of_string(members[i].name));
        members[i].primary = i % 2 == 1 ? members[i - 1].id : ORR_ID_NONE;
        members[i].slots = i % 2 == 1 ? 0 : 5461u + (i == 0);
        samples[i].replica = i % 2 == 1;
    }
    (void)orr_health_set_members(health, members, QUIET_NODES);
    for (int64_t second = 0; second < (int64_t)QUIET_DAYS * DAY_S; second++) {
        double load = 0.55 + 0.45 * sin(2 * G_PI * (double)second / DAY_S);

        for (unsigned i = 0; i < QUIET_NODES; i++) {
            draw_sample(&rng, load, 0.5 + 0.2 * i, &samples[i]);
            stalls += samples[i].round_trip_us >= 1000000;
            samples[i].offset = (uint64_t)second * 1000 - (i % 2) * MIN((uint64_t)second, 100);
            (void)orr_health_add_sample(health, second * S, &members[i].id, &samples[i]);
        }
        orr_health_judge(health, second * 1000);
        for (size_t i = 0; orr_health_notice(health, i) != NULL; i++) {
            const OrrNotice *notice = orr_health_notice(health, i);

            if (notice->kind == ORR_NOTICE_FIRING) {
                fprintf(stderr, "second %" G_GINT64_FORMAT ": %s %s\n", second,
                        notice->alert.cause.node, notice->alert.cause.text);
                alerts++;
            }
        }
    }
    printf("quiet_node_days,stalls_of_a_second,alerts\n%u,%u,%u\n", QUIET_NODES * QUIET_DAYS,
           stalls, alerts);
    orr_health_free(health);
    return 0;
}

int
main(int argc, char **argv)
{
    if (argc == 3 && strcmp(argv[1], "quiet") == 0) {
        return run_quiet(g_ascii_strtoull(argv[2], NULL, 10));
    }
    if (argc < 4) {
        fputs("usage: bench_alerts FIRST_SEED LAST_SEED FILE... | quiet SEED\n", stderr);
        return 64;
    }
    return run_files(g_ascii_strtoull(argv[1], NULL, 10), g_ascii_strtoull(argv[2], NULL, 10),
                     argv + 3);
}
