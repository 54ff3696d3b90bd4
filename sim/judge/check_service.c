/* How the cluster served its clients: computed from their history. */
#include "check_number.h"
#include "client.h"
#include "fault.h"

#define WINDOW_S 5u /* throughput is that of the worst so many seconds */

/* ---- measures */

/* The baseline ends there. A plan ends it too, because its cost is compared with it. */
static OrrTime
first_fault(const SimWorld *world)
{
    OrrTime first = world->now_ns;

    for (size_t i = 0; i < sim_faults_span_count(world); i++) {
        const SimFaultSpan *span = sim_faults_span(world, i);

        first = span->fault || span->kind == SIM_COMMAND_REBALANCE ? MIN(first, span->from_ns)
                                                                   : first;
    }
    return first;
}

static SimNumber
availability(SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    SimFilter filter = sim_filter_of(world, check);
    uint64_t all = 0;
    uint64_t fine = 0;

    for (size_t i = 0; i < sim_history_count(world->history); i++) {
        const SimCall *call = sim_history_at(world->history, i);

        if (call->outcome != SIM_OUTCOME_PENDING &&
            sim_period_has(world, period, call->invoked_ns) &&
            sim_filter_passes(world, &filter, call)) {
            all++;
            fine += call->outcome == SIM_OUTCOME_OK;
        }
    }
    sim_filter_clear(&filter);
    return all == 0 ? sim_number_unknown("nobody asked")
                    : sim_number_of((int64_t)(fine * 1000000 / all));
}

static gint
compare_times(gconstpointer a, gconstpointer b)
{
    int64_t one = *(const int64_t *)a;
    int64_t other = *(const int64_t *)b;

    return one < other ? -1 : one > other;
}

/* Of operations that succeeded. */
static SimNumber
percentile(SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    static const unsigned per_mille[] = {
        [SIM_P50] = 500, [SIM_P90] = 900, [SIM_P99] = 990, [SIM_P999] = 999, [SIM_PMAX] = 1000};
    unsigned share = per_mille[MIN(check->part[SIM_PART_CHOICE].choice, SIM_PMAX)];
    SimOperation kind = sim_sentence_has(check, SIM_PART_COUNT)
                            ? (SimOperation)check->part[SIM_PART_COUNT].choice
                            : SIM_DO_ANY;
    SimFilter filter = sim_filter_of(world, check);
    GArray *times = g_array_new(FALSE, FALSE, sizeof(int64_t));
    SimNumber number = sim_number_unknown("no such operation succeeded");

    for (size_t i = 0; i < sim_history_count(world->history); i++) {
        const SimCall *call = sim_history_at(world->history, i);
        int64_t took = call->done_ns - call->invoked_ns;

        if (call->outcome == SIM_OUTCOME_OK && (kind == SIM_DO_ANY || kind == call->kind) &&
            sim_period_has(world, period, call->invoked_ns) &&
            sim_filter_passes(world, &filter, call)) {
            g_array_append_val(times, took);
        }
    }
    if (times->len > 0) {
        guint place = (guint)(((uint64_t)times->len * share + 999) / 1000);

        g_array_sort(times, compare_times);
        number = sim_number_of(g_array_index(times, int64_t, MAX(place, 1) - 1));
    }
    g_array_unref(times);
    sim_filter_clear(&filter);
    return number;
}

static SimNumber
latency_ratio(SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    OrrTime fault = first_fault(world);
    SimPeriod before = {.from_ns = world->origin_ns, .to_ns = fault, .decided = true};
    SimPeriod after = *period;
    SimNumber baseline = percentile(world, check, &before);
    SimNumber number;

    after.from_ns = MAX(after.from_ns, fault);
    number = percentile(world, check, &after);
    if (!baseline.known || !number.known || baseline.value == 0) {
        return sim_number_unknown("there is nothing to compare with");
    }
    number.value = (int64_t)((SimWide)number.value * 1000000 / baseline.value);
    return number;
}

/* ---- throughput: successes by second of their end */

static uint32_t
second_of(const SimWorld *world, OrrTime at)
{
    return (uint32_t)(MAX(at - world->origin_ns, 0) / ORR_NS_PER_S);
}

static bool
is_struck(const SimWorld *world, uint16_t node)
{
    for (size_t i = 0; i < sim_faults_span_count(world); i++) {
        const SimFaultSpan *span = sim_faults_span(world, i);

        if (span->fault && sim_set_has(span->nodes, node)) {
            return true;
        }
    }
    return false;
}

/* Successes of one fleet, by second, and the whole seconds in which it was there to ask. */
typedef struct FleetSeconds {
    uint32_t *count;
    uint32_t from;
    uint32_t to;
    uint64_t before; /* successes before the first fault, but for a second to start */
    uint32_t length; /* seconds that they took */
} FleetSeconds;

static void
count_seconds(SimWorld *world, const SimFilter *filter, bool others_only, FleetSeconds *fleets)
{
    g_autofree bool *struck = g_new0(bool, world->host_count + 1);

    for (uint32_t i = 0; i < world->host_count; i++) {
        struck[i] = is_struck(world, (uint16_t)i);
    }
    for (size_t i = 0; i < sim_history_count(world->history); i++) {
        const SimCall *call = sim_history_at(world->history, i);

        if (call->outcome == SIM_OUTCOME_OK && call->done_ns >= world->origin_ns &&
            sim_filter_passes(world, filter, call) &&
            !(others_only && (call->node >= world->host_count || struck[call->node]))) {
            fleets[call->fleet].count[second_of(world, call->done_ns)]++;
        }
    }
}

static FleetSeconds *
fleets_by_second(SimWorld *world, const SimFilter *filter, bool others_only, uint32_t fault)
{
    uint32_t fleet_count = world->scenario->fleet_count;
    uint32_t seconds = second_of(world, world->now_ns) + 1;
    FleetSeconds *fleets = g_new0(FleetSeconds, fleet_count + 1);

    for (uint32_t i = 0; i < fleet_count; i++) {
        fleets[i].count = g_new0(uint32_t, seconds);
    }
    count_seconds(world, filter, others_only, fleets);
    for (uint32_t i = 0; i < fleet_count; i++) {
        OrrTime from;
        OrrTime to;

        sim_clients_active(world, i, &from, &to);
        fleets[i].from = second_of(world, from + ORR_NS_PER_S - 1) + 1;
        fleets[i].to = MIN(second_of(world, to), seconds - 1);
        for (uint32_t k = fleets[i].from; k < MIN(fault, fleets[i].to); k++) {
            fleets[i].before += fleets[i].count[k];
            fleets[i].length++;
        }
    }
    return fleets;
}

/* Successes from second `at` on against what the fleets that still ask had before, in ppm; -1:
 * none of them asks all that time, or did before. */
static int64_t
ratio_at(const FleetSeconds *fleets, uint32_t count, uint32_t at)
{
    uint64_t sum = 0;
    uint64_t expected_milli = 0;

    for (uint32_t i = 0; i < count; i++) {
        const FleetSeconds *fleet = &fleets[i];

        if (fleet->before == 0 || fleet->from > at || fleet->to < at + WINDOW_S) {
            continue;
        }
        expected_milli += fleet->before * 1000 * WINDOW_S / fleet->length;
        for (uint32_t k = 0; k < WINDOW_S; k++) {
            sum += fleet->count[at + k];
        }
    }
    return expected_milli == 0 ? -1 : (int64_t)((SimWide)sum * 1000000 * 1000 / expected_milli);
}

static SimNumber
throughput(SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    SimFilter filter = sim_filter_of(world, check);
    uint32_t fault = second_of(world, first_fault(world));
    uint32_t fleet_count = world->scenario->fleet_count;
    FleetSeconds *fleets =
        fleets_by_second(world, &filter, check->kind == SIM_CHECK_THROUGHPUT_OTHERS, fault);
    SimNumber number = sim_number_unknown("there is nothing to compare with");

    sim_filter_clear(&filter);
    for (uint32_t i = fault; i + WINDOW_S <= second_of(world, world->now_ns); i++) {
        OrrTime at = world->origin_ns + (OrrTime)i * ORR_NS_PER_S;
        int64_t ratio = ratio_at(fleets, fleet_count, i);

        if (ratio >= 0 && sim_period_has(world, period, at) &&
            (!number.known || ratio < number.value)) {
            number = sim_number_of(ratio);
            number.at_ns = at;
        }
    }
    for (uint32_t i = 0; i < fleet_count; i++) {
        g_free(fleets[i].count);
    }
    g_free(fleets);
    return number;
}

/* ---- workers that wait */

typedef struct Edge {
    OrrTime at_ns;
    int change;
} Edge;

static gint
compare_edges(gconstpointer a, gconstpointer b)
{
    const Edge *one = a;
    const Edge *other = b;

    return one->at_ns != other->at_ns ? (one->at_ns < other->at_ns ? -1 : 1)
                                      : one->change - other->change;
}

/* Of the clients that are meant; where nodes or shards are, of all who may ask them. */
static uint64_t
count_workers(const SimWorld *world, const SimFilter *filter)
{
    uint64_t count = 0;

    for (uint32_t i = 0; i < sim_clients_count(world); i++) {
        SimCall any = {.client = i, .node = SIM_NODE_NONE};

        if ((filter->kind != SIM_FILTER_FLEET && filter->kind != SIM_FILTER_PLACES) ||
            sim_filter_passes(world, filter, &any)) {
            count += sim_clients_workers_of(world, i);
        }
    }
    return count;
}

static SimNumber
blocked_workers(SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    SimFilter filter = sim_filter_of(world, check);
    GArray *edges = g_array_new(FALSE, FALSE, sizeof(Edge));
    int64_t workers = (int64_t)MAX(count_workers(world, &filter), 1);
    int64_t now = 0;
    SimNumber number = sim_number_of(0);

    for (size_t i = 0; i < sim_history_count(world->history); i++) {
        const SimCall *call = sim_history_at(world->history, i);
        OrrTime patience = world->scenario->fleets[call->fleet].timeout_ns / 10;
        Edge begin = {call->invoked_ns + patience, 1};
        Edge end = {MIN(call->done_ns, world->now_ns), -1};

        if (end.at_ns > begin.at_ns && sim_period_has(world, period, begin.at_ns) &&
            sim_filter_passes(world, &filter, call)) {
            g_array_append_val(edges, begin);
            g_array_append_val(edges, end);
        }
    }
    g_array_sort(edges, compare_edges);
    for (guint i = 0; i < edges->len; i++) {
        const Edge *edge = &g_array_index(edges, Edge, i);

        now += edge->change;
        if (now * 1000000 / workers > number.value) {
            number.value = now * 1000000 / workers;
            number.at_ns = edge->at_ns;
        }
    }
    g_array_unref(edges);
    sim_filter_clear(&filter);
    return number;
}

/* ---- the rest */

static SimNumber
redirects(SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    SimFilter filter = sim_filter_of(world, check);
    SimNumber number = sim_number_of(0);

    for (size_t i = 0; i < sim_history_count(world->history); i++) {
        const SimCall *call = sim_history_at(world->history, i);
        int64_t hops = call->attempts > 0 ? call->attempts - 1 : 0;

        if (hops > number.value && call->outcome == SIM_OUTCOME_OK &&
            sim_period_has(world, period, call->invoked_ns) &&
            sim_filter_passes(world, &filter, call)) {
            number.value = hops;
            number.at_ns = call->invoked_ns;
        }
    }
    sim_filter_clear(&filter);
    return number;
}

static SimNumber
hit_rate(SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    SimFilter filter = sim_filter_of(world, check);
    uint64_t reads = 0;
    uint64_t hits = 0;

    for (size_t i = 0; i < sim_history_count(world->history); i++) {
        const SimCall *call = sim_history_at(world->history, i);

        if (!sim_operation_is_write((SimOperation)call->kind) && call->kind < SIM_DO_STRINGS &&
            call->outcome == SIM_OUTCOME_OK &&
            sim_period_has(world, period, call->invoked_ns) &&
            sim_filter_passes(world, &filter, call)) {
            reads++;
            hits += call->number != 0;
        }
    }
    sim_filter_clear(&filter);
    return reads == 0 ? sim_number_unknown("nobody read")
                      : sim_number_of((int64_t)(hits * 1000000 / reads));
}

static SimNumber
store_load(SimWorld *world, const SimPeriod *period)
{
    const GArray *seconds = sim_clients_store_seconds(world);
    uint32_t fault = second_of(world, first_fault(world));
    uint64_t before = 0;
    SimNumber number = sim_number_of(0);

    for (uint32_t i = 1; i < fault && i < seconds->len; i++) {
        before += g_array_index(seconds, uint32_t, i);
    }
    if (before == 0 || fault < 2) {
        return sim_number_unknown("the store was not used before the first fault");
    }
    for (uint32_t i = fault; i < seconds->len; i++) {
        OrrTime at = world->origin_ns + (OrrTime)i * ORR_NS_PER_S;
        int64_t ratio = (int64_t)((uint64_t)g_array_index(seconds, uint32_t, i) * 1000000 *
                                  (fault - 1) / before);

        if (sim_period_has(world, period, at) && ratio > number.value) {
            number.value = ratio;
            number.at_ns = at;
        }
    }
    return number;
}

static SimNumber
busiest_second(SimWorld *world, const SimPeriod *period)
{
    const GArray *seconds = sim_clients_store_seconds(world);
    SimNumber number = sim_number_of(0);

    for (uint32_t i = 0; i < seconds->len; i++) {
        OrrTime at = world->origin_ns + (OrrTime)i * ORR_NS_PER_S;

        if (sim_period_has(world, period, at) &&
            g_array_index(seconds, uint32_t, i) > number.value) {
            number.value = g_array_index(seconds, uint32_t, i);
            number.at_ns = at;
        }
    }
    return number;
}

static SimNumber
load_max_mean(SimWorld *world, const SimPeriod *period)
{
    g_autofree uint64_t *load = g_new0(uint64_t, world->host_count + 1);
    uint64_t most = 0;
    uint64_t all = 0;
    uint64_t owners = 0;

    for (size_t i = 0; i < sim_history_count(world->history); i++) {
        const SimCall *call = sim_history_at(world->history, i);

        if (call->node < world->host_count && call->outcome == SIM_OUTCOME_OK &&
            sim_period_has(world, period, call->invoked_ns)) {
            owners += load[call->node] == 0;
            load[call->node]++;
            most = MAX(most, load[call->node]);
            all++;
        }
    }
    return all == 0 ? sim_number_unknown("nobody asked")
                    : sim_number_of((int64_t)(most * owners * 1000000 / all));
}

SimVerdict
sim_check_requests(SimWorld *world, const SimSentence *check, OrrTime from, OrrTime to,
                   char *why, size_t size)
{
    SimFilter filter = sim_filter_of(world, check);
    uint64_t failed = 0;
    uint64_t all = 0;

    for (size_t i = 0; i < sim_history_count(world->history); i++) {
        const SimCall *call = sim_history_at(world->history, i);

        if (call->invoked_ns >= from && call->invoked_ns < to &&
            call->outcome != SIM_OUTCOME_PENDING && sim_filter_passes(world, &filter, call)) {
            all++;
            failed += call->outcome != SIM_OUTCOME_OK;
        }
    }
    sim_filter_clear(&filter);
    g_snprintf(why, (gulong)size, "%" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT " failed",
               failed, all);
    if (all == 0) {
        g_strlcpy(why, "nobody asked", size);
        return SIM_VERDICT_UNDECIDED;
    }
    return failed == 0 ? SIM_VERDICT_HELD : SIM_VERDICT_FAILED;
}

SimNumber
sim_check_measure_service(SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    switch ((int)check->kind) {
    case SIM_CHECK_AVAILABILITY:
        return availability(world, check, period);
    case SIM_CHECK_LATENCY:
        return percentile(world, check, period);
    case SIM_CHECK_LATENCY_RATIO:
        return latency_ratio(world, check, period);
    case SIM_CHECK_THROUGHPUT:
    case SIM_CHECK_THROUGHPUT_OTHERS:
        return throughput(world, check, period);
    case SIM_CHECK_BLOCKED_WORKERS:
        return blocked_workers(world, check, period);
    case SIM_CHECK_REDIRECTS:
        return redirects(world, check, period);
    case SIM_CHECK_HIT_RATE:
        return hit_rate(world, check, period);
    case SIM_CHECK_STORE_FETCHES:
        return busiest_second(world, period);
    case SIM_CHECK_STORE_LOAD:
        return store_load(world, period);
    case SIM_CHECK_LOAD_MAX_MEAN:
        return load_max_mean(world, period);
    default:
        return sim_number_unknown("this build cannot measure it");
    }
}
