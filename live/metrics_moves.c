/* metrics_moves.c - the metrics of moving slots. `orrery_rebalance_...` describes the plan of
 * the whole cluster, and every node reports it; `orrery_migration_...` is this node's own work.
 */
#include <orrery/ranges.h>
#include <orrery/rebalance.h>
#include <orrery/slotmap.h>
#include <orrery/statistics.h>

#include "metrics.h"

static void
write_progress(const OrrRebalanceView *plan, GString *out)
{
    live_metric_family(out, "orrery_rebalance_state", "gauge",
                       "1 for the state of the latest plan.");
    for (OrrRebalanceState state = 0; state < ORR_REBALANCE_STATES; state++) {
        live_metric_labelled(out, "orrery_rebalance_state", "state",
                             orr_rebalance_state_name(state), state == plan->state);
    }
    live_metric_gauge(out, "orrery_rebalance_version", "Number of the latest plan.",
                      (double)plan->version);
    live_metric_gauge(out, "orrery_rebalance_slots", "Slots in the plan.", plan->slots);
    live_metric_gauge(out, "orrery_rebalance_slots_done", "Slots at their target.",
                      plan->slots_done);
    live_metric_gauge(out, "orrery_rebalance_slots_moving", "Slots on their way.",
                      plan->slots_moving);
    live_metric_gauge(out, "orrery_rebalance_slots_given_up",
                      "Slots that the plan will not move.", plan->slots_given_up);
    live_metric_family(out, "orrery_rebalance_state_seconds", "gauge",
                       "Time that the plan has spent in a state.");
    live_metric_labelled(out, "orrery_rebalance_state_seconds", "state", "running",
                         (double)plan->running_ms / 1e3);
    live_metric_labelled(out, "orrery_rebalance_state_seconds", "state", "paused",
                         (double)plan->paused_ms / 1e3);
    live_metric_gauge(out, "orrery_rebalance_stalled_seconds",
                      "Time without progress; pauses and closed windows do not count.",
                      (double)plan->stalled_ms / 1e3);
}

static void
write_pace(const OrrRebalanceView *plan, GString *out)
{
    live_metric_gauge(out, "orrery_rebalance_keys_per_second", "Rate of all sources.",
                      (double)plan->keys_per_s);
    live_metric_gauge(out, "orrery_rebalance_bytes_per_second", "Rate of all sources.",
                      (double)plan->bytes_per_s);
    live_metric_gauge(out, "orrery_rebalance_rate_ratio",
                      "Share of its highest rate that the slowest source may use.",
                      (double)plan->level / ORR_PACE_STEPS);
    live_metric_gauge(out, "orrery_rebalance_client_p99_seconds",
                      "Latency of clients at the slowest node that takes part.",
                      (double)plan->p99_ns / 1e9);
    live_metric_family(out, "orrery_rebalance_retries_total", "counter",
                       "Failed attempts of the latest plan, by class.");
    for (OrrRebalanceFailure failure = 0; failure < ORR_REBALANCE_FAILURES; failure++) {
        live_metric_labelled(out, "orrery_rebalance_retries_total", "class",
                             orr_rebalance_failure_name(failure),
                             (double)plan->failures[failure]);
    }
    live_metric_gauge(out, "orrery_load_ratio",
                      "Share of the time in which this node was busy.",
                      plan->load_ppm == ORR_PACE_UNKNOWN ? 0 : plan->load_ppm / 1e6);
}

static void
write_ranges(const OrrRangeTotals *totals, GString *out)
{
    live_metric_family(out, "orrery_migration_running", "gauge", "Moves of ranges under way.");
    live_metric_labelled(out, "orrery_migration_running", "direction", "out",
                         totals->exports_running);
    live_metric_labelled(out, "orrery_migration_running", "direction", "in",
                         totals->imports_running);
    live_metric_counter(out, "orrery_migration_slots_total", "Slots handed over.",
                        totals->slots);
    live_metric_counter(out, "orrery_migration_keys_total", "Keys sent to targets.",
                        totals->keys);
    live_metric_counter(out, "orrery_migration_bytes_total", "Bytes sent to targets.",
                        totals->bytes);
    live_metric_family(out, "orrery_migration_failures_total", "counter",
                       "Moves from this node that failed, by class.");
    for (OrrRangeFailure failure = ORR_RANGE_NO_FAILURE + 1; failure < ORR_RANGE_FAILURES;
         failure++) {
        live_metric_labelled(out, "orrery_migration_failures_total", "class",
                             orr_range_failure_name(failure), (double)totals->failed[failure]);
    }
    live_metric_family(out, "orrery_migration_state_seconds_total", "counter",
                       "Time that moves from this node spent in each state.");
    for (OrrRangeState state = 0; state < ORR_RANGE_RUNNING_STATES; state++) {
        live_metric_labelled(out, "orrery_migration_state_seconds_total", "state",
                             orr_range_state_name(state),
                             (double)totals->state_ns[state] / 1e9);
    }
    live_metric_counter(out, "orrery_migration_writes_delayed_total",
                        "Writes that waited because a target was behind.",
                        totals->writes_delayed);
    live_metric_family(out, "orrery_migration_write_pause_seconds", "summary",
                       "Pauses of writes to slots that changed their owner.");
    live_metric_line(out, "orrery_migration_write_pause_seconds_sum", NULL,
                     (double)totals->pause_sum_ns / 1e9);
    live_metric_line(out, "orrery_migration_write_pause_seconds_count", NULL,
                     (double)totals->pauses);
    live_metric_gauge(out, "orrery_migration_write_pause_max_seconds",
                      "The longest such pause since the start.",
                      (double)totals->pause_max_ns / 1e9);
}

/* Unlike redis_errors_total, these series exist from the start, so rate() sees a first burst.
 */
static void
write_redirect(const OrrNode *node, const char *wanted, GString *out)
{
    const char *code = NULL;
    uint64_t count = 0;
    uint64_t found = 0;

    for (size_t i = 0; orr_node_error_statistics(node, i, &code, &count) == ORR_OK; i++) {
        found = strcmp(code, wanted) == 0 ? count : found;
    }
    live_metric_labelled(out, "orrery_redirects_total", "kind", wanted, (double)found);
}

void
live_metrics_of_moves(const OrrNode *node, GString *out)
{
    OrrRangeTotals totals = orr_node_range_totals(node);
    OrrRebalanceView plan;

    orr_node_rebalance_view(node, &plan);
    write_progress(&plan, out);
    write_pace(&plan, out);
    write_ranges(&totals, out);
    live_metric_family(out, "orrery_redirects_total", "counter",
                       "Commands that were sent to another node.");
    write_redirect(node, "MOVED", out);
    write_redirect(node, "ASK", out);
    live_metric_counter(out, "orrery_slot_map_changes_total",
                        "Changes of owners or versions in this node's slot map.",
                        orr_slotmap_change(orr_node_slotmap(node)));
}
