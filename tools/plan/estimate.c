#include "estimate.h"

#include <orrery/rebalance.h>

#include "strategy.h"

/* A slot needs six answers, one after the other. During one of them, MIGRATE, the source waits
 * for the target and serves nobody. */
#define TRIPS_OF_SLOT 6
#define TRIPS_OF_SOURCE 2
/* The source serialises a key, sends it, and waits until the target has read it. */
#define DUMPS_OF_KEY 3

/* How long a source is busy with the slots that leave it. */
static OrrTime
time_of_source(const SimSurvey *survey, uint32_t slots, uint64_t keys)
{
    if (survey->keeps_plans) {
        return (OrrTime)keys * survey->key_ns; /* it streams them, and waits for nobody */
    }
    return slots * survey->trip_ns * TRIPS_OF_SOURCE +
           (OrrTime)keys * survey->key_ns * DUMPS_OF_KEY;
}

OrrPaceWork
sim_estimate_work(const SimSurvey *survey, const OrrPlan *plan, uint32_t concurrent)
{
    OrrPaceWork work = {.slots = plan->moved_slots, .bytes = plan->moved_bytes};
    g_autofree uint32_t *slots = g_new0(uint32_t, plan->shard_count);
    g_autofree uint64_t *keys = g_new0(uint64_t, plan->shard_count);

    for (size_t i = 0; i < plan->move_count; i++) {
        const OrrPlanMove *move = &plan->moves[i];

        for (uint32_t slot = move->first; slot <= move->last; slot++) {
            uint64_t count = survey->figures->slots[slot].figure[ORR_PLAN_KEYS];

            if (move->from != ORR_PLAN_NO_SHARD && count != ORR_PLAN_UNKNOWN) {
                slots[move->from]++;
                keys[move->from] += count;
                work.keys += count;
            }
        }
    }
    work.full_ns = work.slots * survey->trip_ns * TRIPS_OF_SLOT / concurrent;
    for (size_t i = 0; i < plan->shard_count; i++) {
        work.full_ns = MAX(work.full_ns, time_of_source(survey, slots[i], keys[i]));
    }
    return work;
}

OrrTime
sim_estimate_time(const OrrPaceSettings *settings, const OrrPaceWork *work)
{
    OrrPaceSettings assumed = *settings;

    if (settings->quiet_hours == 0) {
        return orr_pace_estimate(settings, g_get_real_time() / 1000, work);
    }
    assumed.zone = (OrrPaceZone){0};
    assumed.windows[0] =
        (OrrPaceWindow){(uint16_t)((ORR_PACE_HOURS - settings->quiet_hours) * 60), 0, 0};
    assumed.window_count = 1;
    return orr_pace_estimate(&assumed, 0, work);
}

bool
sim_estimate(const SimSurvey *survey, const OrrPlan *plan, const SimOptions *options,
             SimEstimate *estimate, GError **error)
{
    for (int i = 0; i < ORR_PACE_STRATEGIES; i++) {
        OrrPaceSettings settings;
        bool windows = false;

        if (!sim_strategy_read(options, (OrrPaceStrategy)i, &settings, &windows, error)) {
            return false;
        }
        if (survey->keeps_plans && !sim_options_has(options, "concurrent")) {
            settings.slots_max = ORR_REBALANCE_SLOTS;
        }
        if (i == ORR_PACE_OFF_PEAK) {
            estimate->off_peak = settings;
        }
        estimate->work = sim_estimate_work(survey, plan, settings.slots_max);
        estimate->known[i] = i != ORR_PACE_OFF_PEAK || windows;
        estimate->time_ns[i] =
            estimate->known[i] ? sim_estimate_time(&settings, &estimate->work) : 0;
    }
    return true;
}

char *
sim_estimate_text(OrrTime time_ns)
{
    int64_t seconds = time_ns / ORR_NS_PER_S + (time_ns % ORR_NS_PER_S != 0);

    if (time_ns == ORR_NEVER) {
        return g_strdup("more than a year");
    }
    if (seconds < 120) {
        return g_strdup_printf("%d s", (int)seconds);
    }
    if (seconds < 7200) {
        return g_strdup_printf("%d min", (int)((seconds + 30) / 60));
    }
    if (seconds < INT64_C(172800)) {
        return g_strdup_printf("%d h %02d min", (int)(seconds / 3600),
                               (int)(seconds / 60 % 60));
    }
    return g_strdup_printf("%d days %d h", (int)(seconds / 86400), (int)(seconds / 3600 % 24));
}

void
sim_estimate_print(const SimSurvey *survey, const SimEstimate *estimate, FILE *out)
{
    fputs("\nestimated time\n", out);
    for (int i = 0; i < ORR_PACE_STRATEGIES; i++) {
        g_autofree char *text = sim_estimate_text(estimate->time_ns[i]);

        fprintf(out, "  %-9s  %s\n", orr_pace_strategy_name((OrrPaceStrategy)i),
                estimate->known[i] ? text : "depends on --window");
    }
    fprintf(out, "  from what was measured now: %.2f ms to a node and back",
            (double)survey->trip_ns / 1e6);
    if (survey->key_ns != 0) {
        fprintf(out, ", %.0f us to serialise a key", (double)survey->key_ns / 1e3);
    }
    fputc('\n', out);
    sim_strategy_print_window(&estimate->off_peak, out);
}
