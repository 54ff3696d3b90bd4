/* Alerts, and the orders that `orrery alerts` leaves for the monitor. */
#include <string.h>

#include "store.h"

OrrAnomalyKind
sim_anomaly_of_name(const char *name)
{
    OrrAnomalyKind kind = 0;

    while (kind < ORR_ANOMALY_KINDS && strcmp(orr_anomaly_name(kind), name) != 0) {
        kind++;
    }
    return kind;
}

void
sim_store_save_alert(SimStore *store, const OrrAlert *alert)
{
    (void)SIM_STORE_DO(store,
                       "INSERT OR REPLACE INTO alerts VALUES (?, ?, ?, ?, ?, ?, ?, nullif(?, "
                       "0), ?, ?, ?, ?, ?)",
                       "nssssnnnnnsss", (int64_t)alert->id, orr_anomaly_name(alert->cause.kind),
                       orr_severity_name(alert->severity), alert->cause.node, alert->cause.text,
                       (int64_t)alert->anomalies, alert->began_ms, alert->ended_ms,
                       (int64_t)alert->acknowledged, (int64_t)alert->silenced,
                       orr_anomaly_name(alert->first.kind), alert->first.node,
                       alert->first.text);
}

GArray *
sim_store_alerts(SimStore *store, int64_t since_ms)
{
    g_autoptr(sqlite3_stmt) query = sim_store_query(
        store,
        "SELECT id, kind, severity = 'critical', node, text, anomalies, began_ms, ended_ms,"
        " acknowledged, silenced, first_kind, first_node, first_text FROM alerts"
        " WHERE ended_ms IS NULL OR ended_ms > ? ORDER BY id",
        "n", since_ms);
    GArray *alerts = g_array_new(FALSE, FALSE, sizeof(OrrAlert));

    while (sim_store_next(store, query)) {
        OrrAlert alert = {
            .id = (uint64_t)sqlite3_column_int64(query, 0),
            .cause.kind = sim_anomaly_of_name(sim_store_text(query, 1)),
            .first.kind = sim_anomaly_of_name(sim_store_text(query, 10)),
            .severity =
                sqlite3_column_int(query, 2) ? ORR_SEVERITY_CRITICAL : ORR_SEVERITY_WARNING,
            .anomalies = (uint32_t)sqlite3_column_int(query, 5),
            .began_ms = sqlite3_column_int64(query, 6),
            .ended_ms = sqlite3_column_int64(query, 7),
            .acknowledged = sqlite3_column_int(query, 8) != 0,
            .silenced = sqlite3_column_int(query, 9) != 0,
        };

        (void)g_strlcpy(alert.cause.node, sim_store_text(query, 3), sizeof alert.cause.node);
        (void)g_strlcpy(alert.cause.text, sim_store_text(query, 4), sizeof alert.cause.text);
        (void)g_strlcpy(alert.first.node, sim_store_text(query, 11), sizeof alert.first.node);
        (void)g_strlcpy(alert.first.text, sim_store_text(query, 12), sizeof alert.first.text);
        g_array_append_val(alerts, alert);
    }
    return alerts;
}

void
sim_store_save_anomalies(SimStore *store, const OrrHealth *health)
{
    const OrrAnomaly *anomaly = NULL;
    uint64_t digest = 0;

    for (size_t i = 0; (anomaly = orr_health_anomaly(health, i)) != NULL; i++) {
        digest = (digest * 1000003 + g_str_hash(anomaly->node)) * 1000003 +
                 anomaly->alert * ORR_ANOMALY_KINDS + anomaly->kind;
    }
    if (digest == store->anomalies_digest) {
        return;
    }
    (void)SIM_STORE_DO(store, "DELETE FROM anomalies", "");
    for (size_t i = 0; (anomaly = orr_health_anomaly(health, i)) != NULL; i++) {
        (void)SIM_STORE_DO(store, "INSERT INTO anomalies VALUES (?, ?, ?)", "nss",
                           (int64_t)anomaly->alert, orr_anomaly_name(anomaly->kind),
                           anomaly->node);
    }
    store->anomalies_digest = store->failure == NULL ? digest : ~digest;
}

void
sim_store_load_alerts(SimStore *store, OrrHealth *health)
{
    g_autoptr(GArray) alerts = sim_store_alerts(store, INT64_MAX);
    g_autoptr(sqlite3_stmt) query =
        sim_store_query(store, "SELECT alert, kind, node FROM anomalies", "");

    for (guint i = 0; i < alerts->len; i++) {
        (void)orr_health_restore_alert(health, &g_array_index(alerts, OrrAlert, i));
    }
    while (sim_store_next(store, query)) {
        OrrAnomaly anomaly = {.alert = (uint64_t)sqlite3_column_int64(query, 0),
                              .kind = sim_anomaly_of_name(sim_store_text(query, 1))};

        (void)g_strlcpy(anomaly.node, sim_store_text(query, 2), sizeof anomaly.node);
        (void)orr_health_restore_anomaly(health, &anomaly);
    }
}

void
sim_store_apply_orders(SimStore *store, OrrHealth *health, int64_t wall_ms)
{
    g_autoptr(sqlite3_stmt) acknowledged =
        sim_store_query(store, "DELETE FROM acknowledgements RETURNING alert", "");
    g_autoptr(sqlite3_stmt) silenced =
        sim_store_query(store, "SELECT what FROM silences WHERE until_ms > ? LIMIT ?", "nn",
                        wall_ms, (int64_t)ORR_HEALTH_SILENCES_MAX);
    g_autoptr(GPtrArray) silences = g_ptr_array_new_with_free_func(g_free);

    while (sim_store_next(store, acknowledged)) {
        (void)orr_health_acknowledge(health, (uint64_t)sqlite3_column_int64(acknowledged, 0));
    }
    while (sim_store_next(store, silenced)) {
        g_ptr_array_add(silences, g_strdup(sim_store_text(silenced, 0)));
    }
    (void)orr_health_set_silences(health, (const char *const *)silences->pdata, silences->len);
}
