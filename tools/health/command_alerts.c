/* orrery alerts: lists the alerts in a monitor's file, and leaves orders for the monitor. */
#include <string.h>

#include "cli/arguments.h"
#include "cli/fault.h"
#include "cli/json.h"
#include "cli/text.h"
#include "commands.h"
#include "monitor.h"

static bool
acknowledge(SimStore *store, int64_t id, GError **error)
{
    if (SIM_STORE_DO(store,
                     "UPDATE alerts SET acknowledged = 1 WHERE id = ? AND ended_ms IS NULL"
                     " RETURNING id",
                     "n", id) == 0 &&
        store->failure == NULL) {
        g_set_error(
            error, SIM_FAULT, SIM_FAULT_DATA,
            "there is no open alert " SIM_I64 "; without options, the command lists them", id);
        return false;
    }
    (void)SIM_STORE_DO(store, "INSERT OR IGNORE INTO acknowledgements VALUES (?)", "n", id);
    return true;
}

static bool
silence(SimStore *store, const char *what, int64_t for_ms, GError **error)
{
    int64_t now_ms = sim_wall_ms();

    if (strcmp(what, "all") != 0 && sim_anomaly_of_name(what) == ORR_ANOMALY_KINDS &&
        SIM_STORE_DO(store, "SELECT count(*) FROM nodes WHERE node = ?", "s", what) == 0) {
        g_autoptr(GString) kinds = g_string_new("");

        for (OrrAnomalyKind kind = 0; kind < ORR_ANOMALY_KINDS; kind++) {
            g_string_append_printf(kinds, " %s", orr_anomaly_name(kind));
        }
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "--silence %s: give `all`, a node as CLUSTER NODES names it, or one of%s",
                    what, kinds->str);
        return false;
    }
    if (SIM_STORE_DO(store, "SELECT count(*) FROM silences WHERE until_ms > ? AND what != ?",
                     "ns", now_ms, what) >= ORR_HEALTH_SILENCES_MAX) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_DATA,
                    "there are %u silences already; end one with --unsilence",
                    ORR_HEALTH_SILENCES_MAX);
        return false;
    }
    (void)SIM_STORE_DO(store, "INSERT OR REPLACE INTO silences VALUES (?, ?)", "sn", what,
                       now_ms + for_ms);
    return true;
}

static bool
unsilence(SimStore *store, const char *what, GError **error)
{
    if (SIM_STORE_DO(store, "DELETE FROM silences WHERE what = ? RETURNING 1", "s", what) ==
            0 &&
        store->failure == NULL) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_DATA,
                    "there is no silence of %s; without options, the command lists them", what);
        return false;
    }
    return true;
}

/* Carries out all orders, or none. */
static bool
give_orders(SimStore *store, const SimOptions *options, uint64_t id, int64_t for_ms,
            GError **error)
{
    const char *begins = sim_options_get(options, "silence");
    const char *ends = sim_options_get(options, "unsilence");

    if (id == 0 && begins == NULL && ends == NULL) {
        return true;
    }
    sim_store_begin(store);
    return (id == 0 || acknowledge(store, (int64_t)id, error)) &&
           (ends == NULL || unsilence(store, ends, error)) &&
           (begins == NULL || silence(store, begins, for_ms, error)) &&
           sim_store_commit(store, error);
}

int
sim_alerts_main(int count, char **words)
{
    g_autoptr(SimOptions) options =
        sim_options_parse("alerts", sim_command_alerts_options, count, words);
    g_autoptr(SimStore) store = NULL;
    g_autoptr(GString) text = g_string_new("");
    g_autoptr(GString) json = cli_json_begin();
    int64_t month_ns = SIM_COARSE_MS * ORR_NS_PER_MS;
    int64_t since_ns = SIM_FINE_MS * ORR_NS_PER_MS;
    int64_t for_ns = SIM_HOUR_MS * ORR_NS_PER_MS;
    GError *error = NULL;
    uint64_t id = 0;

    if (options == NULL || !sim_options_number(options, "acknowledge", 1, INT64_MAX, &id) ||
        !sim_duration_option("alerts", options, "since", 0, month_ns, &since_ns) ||
        !sim_duration_option("alerts", options, "for", ORR_NS_PER_S, month_ns, &for_ns)) {
        return SIM_EXIT_USAGE;
    }
    char *const *given = sim_options_words(options);

    if (given[0] == NULL || given[1] != NULL) {
        return sim_options_usage("alerts", "wants the file of orrery monitor --history");
    }
    if (sim_options_has(options, "for") && !sim_options_has(options, "silence")) {
        return sim_options_usage("alerts", "--for needs --silence");
    }
    store = sim_store_open(given[0], false, &error);
    if (store == NULL || !give_orders(store, options, id, for_ns / ORR_NS_PER_MS, &error)) {
        return sim_arguments_fault("alerts", error);
    }
    sim_report_alerts(store, sim_wall_ms() - since_ns / ORR_NS_PER_MS, text, json);
    if (!sim_store_commit(store, &error)) {
        return sim_arguments_fault("alerts", error);
    }
    cli_json_end_line(json);
    fputs(sim_options_has(options, "json") ? json->str : text->str, stdout);
    return fflush(stdout) == 0 ? SIM_EXIT_HELD : SIM_EXIT_IO;
}
