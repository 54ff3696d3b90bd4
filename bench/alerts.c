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
#define QUIET_NODES 6u
#define QUIET_DAYS 17
#define DAY_S 86400

typedef struct Tally {
    unsigned runs;
    unsigned felt;
    unsigned covered; /* reported, or within an alert that was open */
    unsigned alerts;
    unsigned true_alerts;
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

/* For each stretch of a second or more in which operations failed or were slow: when the first
 * of them ended. */
static GArray *
find_stretches(const SimHistory *history)
{
    g_autoptr(GArray) took = g_array_new(FALSE, FALSE, sizeof(OrrTime));
    GArray *stretches = g_array_new(FALSE, FALSE, sizeof(OrrTime));
    const SimCall *first = NULL;
    OrrTime end_ns = INT64_MIN / 2;

    for (size_t i = 0; i < sim_history_count(history); i++) {
        const SimCall *call = sim_history_at(history, i);
        OrrTime took_ns = call->done_ns - call->invoked_ns;

        g_array_append_vals(took, &took_ns, call->outcome == SIM_OUTCOME_OK);
    }
    OrrTime slow_ns = MAX(10 * median(took), SLOW_MIN_NS);

    for (size_t i = 0; i < sim_history_count(history); i++) {
        const SimCall *call = sim_history_at(history, i);

        if (call->outcome == SIM_OUTCOME_PENDING ||
            (call->outcome == SIM_OUTCOME_OK && call->done_ns - call->invoked_ns < slow_ns)) {
            continue;
        }
        first = call->invoked_ns > end_ns + GAP_NS ? call : first;
        end_ns = MAX(end_ns, call->done_ns);
        if (first != NULL && end_ns - first->invoked_ns >= S) {
            g_array_append_val(stretches, first->done_ns);
            first = NULL;
        }
    }
    return stretches;
}

static void
judge_fault(const SimWorld *world, const SimFaultSpan *fault, OrrTime next_ns,
            const GArray *stretches, Tally *tally)
{
    const GArray *rounds = sim_monitor_rounds(world->monitor);
    OrrTime felt_ns = ORR_NEVER;
    bool covered = false;

    for (guint i = 0; i < stretches->len; i++) {
        OrrTime at_ns = g_array_index(stretches, OrrTime, i);

        felt_ns = at_ns >= fault->from_ns ? MIN(felt_ns, at_ns) : felt_ns;
    }

    const OrrTime end_ns = MIN(next_ns, fault->from_ns + IN_TIME_NS);
    const bool felt = felt_ns < end_ns;

    tally->felt += felt;
    for (guint i = 0; felt && i < rounds->len; i++) {
        const SimAlertRound *round = &g_array_index(rounds, SimAlertRound, i);
        OrrTime delay_ns = round->at_ns - fault->from_ns;

        if (delay_ns <= 0 || delay_ns > IN_TIME_NS || round->at_ns > next_ns) {
            continue;
        }
        tally->covered += !covered;
        covered = true;
        if (round->has_news) {
            g_array_append_val(tally->delays, delay_ns);
            return;
        }
    }
    if (felt) {
        fprintf(stderr,
                "%s, seed %" G_GUINT64_FORMAT ", %.1f s, felt after %.1f of %.1f s: %s: %s\n",
                world->scenario->path, world->options.seed,
                (double)sim_world_scenario_ns(world, fault->from_ns) / S,
                (double)(felt_ns - fault->from_ns) / S, (double)(end_ns - fault->from_ns) / S,
                covered ? "only an older alert" : "no alert", fault->text);
    }
}

static void
judge_faults(const SimWorld *world, Tally *tally)
{
    g_autoptr(GArray) stretches = find_stretches(world->history);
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
        if (round->fired > 0 && !is_true) {
            fprintf(stderr,
                    "%s, seed %" G_GUINT64_FORMAT ", %.1f s: an alert without a fault\n",
                    world->scenario->path, world->options.seed,
                    (double)sim_world_scenario_ns(world, round->at_ns) / S);
        }
    }
}

static void
print_tally(const char *name, Tally *tally)
{
    printf("%s,%u,%u,%u,%u,%u,%u,%.1f\n", name, tally->runs, tally->felt, tally->delays->len,
           tally->covered, tally->alerts, tally->true_alerts,
           (double)median(tally->delays) / S);
    (void)fflush(stdout);
    g_array_unref(tally->delays);
}

static int
run_files(uint64_t first_seed, uint64_t last_seed, char **paths)
{
    Tally all = {.delays = g_array_new(FALSE, FALSE, sizeof(OrrTime))};
    int status = 0;

    puts("scenario,runs,felt_faults,reported,covered,alerts,true_alerts,median_delay_s");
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
        all.felt += one.felt;
        all.covered += one.covered;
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
