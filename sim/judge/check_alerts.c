#include "check_alerts.h"

#include "monitor.h"
#include "resolve.h"

static bool
matches(SimWorld *world, const SimSentence *check, const OrrAnomaly *anomaly)
{
    const SimTarget *who = sim_sentence_target(check, SIM_PART_WHO);
    const SimHost *host = sim_monitor_host_of(world->monitor, anomaly);
    OrrRng none = orr_rng_new(0);
    g_autoptr(GArray) nodes = who != NULL ? sim_target_nodes(world, who, &none, NULL) : NULL;

    return (!sim_sentence_has(check, SIM_PART_CHOICE) ||
            check->part[SIM_PART_CHOICE].choice == anomaly->kind) &&
           (nodes == NULL || (host != NULL && sim_set_has(nodes, host->index)));
}

bool
sim_check_alert_state(SimWorld *world, const SimSentence *check, char *why, size_t size)
{
    const OrrHealth *health =
        world->monitor != NULL ? sim_monitor_health(world->monitor) : NULL;
    const OrrAnomaly *anomaly = health != NULL ? orr_health_anomaly(health, 0) : NULL;

    if (why != NULL && anomaly == NULL) {
        (void)g_strlcpy(why, "the monitor has no alert", size);
    } else if (why != NULL) {
        const SimHost *host = sim_monitor_host_of(world->monitor, anomaly);

        (void)g_snprintf(why, (gulong)size, "the monitor says %s: %s %s",
                         orr_anomaly_name(anomaly->kind),
                         host != NULL ? host->spec->name : "the cluster", anomaly->text);
    }
    for (size_t i = 1; anomaly != NULL && !matches(world, check, anomaly); i++) {
        anomaly = orr_health_anomaly(health, i);
    }
    return (anomaly != NULL) == (check->kind == SIM_CHECK_ALERT_FIRES);
}

SimNumber
sim_check_alert_count(const SimWorld *world, const SimPeriod *period)
{
    const GArray *rounds = world->monitor != NULL ? sim_monitor_rounds(world->monitor) : NULL;
    int64_t count = 0;

    if (rounds == NULL) {
        return sim_number_unknown("no monitor runs");
    }
    for (guint i = 0; i < rounds->len; i++) {
        const SimAlertRound *round = &g_array_index(rounds, SimAlertRound, i);

        count += sim_period_has(world, period, round->at_ns) ? round->fired : 0;
    }
    return sim_number_of(count);
}
