/* The operations of the clients in intervals of time. A page has them at several resolutions,
 * because percentiles of short intervals cannot be added up. */
#include "page.h"

#define INTERVALS_MAX 5000
#define INTERVALS_ENOUGH 150 /* No coarser resolution follows one with so few. */

/* An operation that began within the scenario, and has ended. */
static bool
counts(const SimWorld *world, const SimCall *call)
{
    return world->begun && call->invoked_ns >= world->origin_ns &&
           call->outcome != SIM_OUTCOME_PENDING;
}

static gint
compare_times(gconstpointer a, gconstpointer b)
{
    const OrrTime *x = a;
    const OrrTime *y = b;

    return (*x > *y) - (*x < *y);
}

/* Sorts `times`. Returns the least one that `percent` of all do not exceed, or 0. */
static int64_t
percentile_us(GArray *times, unsigned percent)
{
    g_array_sort(times, compare_times);
    return times->len == 0
               ? 0
               : g_array_index(times, OrrTime, ((size_t)times->len * percent + 99) / 100 - 1) /
                     1000;
}

/* The history is in the order of invocation. */
static void
add_resolution(GString *json, const SimWorld *world, const uint8_t *lost, OrrTime step_ns)
{
    g_autoptr(GArray) times = g_array_new(FALSE, FALSE, sizeof(OrrTime));
    size_t op = 0;

    cli_json_object(json, NULL);
    cli_json_int(json, "step", step_ns / 1000);
    cli_json_array(json, "numbers");
    for (OrrTime from = world->origin_ns; from <= world->now_ns; from += step_ns) {
        uint64_t failed = 0;
        uint64_t gone = 0;

        g_array_set_size(times, 0);
        for (; op < sim_history_count(world->history); op++) {
            const SimCall *call = sim_history_at(world->history, op);
            OrrTime took_ns = call->done_ns - call->invoked_ns;

            if (call->invoked_ns >= from + step_ns) {
                break;
            }
            if (counts(world, call) && call->outcome == SIM_OUTCOME_OK) {
                g_array_append_val(times, took_ns);
            }
            failed += counts(world, call) && call->outcome != SIM_OUTCOME_OK;
            gone += lost[op];
        }
        cli_json_uint(json, NULL, times->len);
        cli_json_uint(json, NULL, failed);
        cli_json_uint(json, NULL, gone);
        cli_json_int(json, NULL, percentile_us(times, 50));
        cli_json_int(json, NULL, percentile_us(times, 99));
    }
    cli_json_end_array(json);
    cli_json_end_object(json);
}

void
sim_page_add_clients(GString *json, const SimWorld *world)
{
    const GArray *losses = sim_judge_tally(world)->lost;
    size_t count = sim_history_count(world->history);
    g_autofree uint8_t *lost = g_new0(uint8_t, count + 1);
    OrrTime span_ns = world->now_ns - world->origin_ns;
    /* An interval should hold a few operations, or its share of successes is noise. */
    int64_t finest = CLAMP((int64_t)count / 4, INTERVALS_ENOUGH, INTERVALS_MAX);
    OrrTime step_ns = ORR_NS_PER_MS;

    for (guint i = 0; i < losses->len; i++) {
        lost[g_array_index(losses, SimLoss, i).op] = 1;
    }
    cli_json_array(json, "clients");
    for (unsigned i = 0; count > 0 && world->begun; i++) {
        if (span_ns / step_ns <= finest) {
            add_resolution(json, world, lost, step_ns);
        }
        if (span_ns / step_ns <= INTERVALS_ENOUGH) {
            break;
        }
        step_ns = i % 3 == 1 ? step_ns / 2 * 5 : step_ns * 2; /* 1, 2, 5, 10, 20 ms and so on */
    }
    cli_json_end_array(json);
}

void
sim_page_success(const SimWorld *world, uint8_t success[SIM_SUCCESS_STEPS])
{
    uint64_t all[SIM_SUCCESS_STEPS] = {0};
    uint64_t fine[SIM_SUCCESS_STEPS] = {0};
    OrrTime step_ns = world->scenario->run_ns / SIM_SUCCESS_STEPS + 1;

    for (size_t op = 0; op < sim_history_count(world->history); op++) {
        const SimCall *call = sim_history_at(world->history, op);
        OrrTime step = (call->invoked_ns - world->origin_ns) / step_ns;

        if (counts(world, call) && step < SIM_SUCCESS_STEPS) {
            all[step]++;
            fine[step] += call->outcome == SIM_OUTCOME_OK;
        }
    }
    for (unsigned i = 0; i < SIM_SUCCESS_STEPS; i++) {
        success[i] = (uint8_t)(all[i] == 0 ? SIM_SUCCESS_UNKNOWN : 100 * fine[i] / all[i]);
    }
}
