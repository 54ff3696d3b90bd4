/* orrery health: two looks at every node, and a report. */
#include "cli/arguments.h"
#include "cli/fault.h"
#include "cli/json.h"
#include "cli/text.h"
#include "commands.h"
#include "monitor.h"

#define LOOK_MAX_NS (60 * ORR_NS_PER_S) /* beyond the rounds, if members keep changing */

/* False: no node has named the members. */
static bool
look(SimPoller *poller, GError **error)
{
    int64_t until_us =
        g_get_monotonic_time() + (LOOK_MAX_NS + 3 * poller->round_ns) / ORR_NS_PER_US;
    bool has_judged = false;

    /* The second answers are judged at once; their round need not end. */
    while (!sim_watch_has_seen_all(poller->watch) && g_get_monotonic_time() < until_us) {
        has_judged = sim_poller_turn(poller, ORR_NS_PER_S);
    }
    if (!has_judged) {
        orr_health_judge(poller->health, sim_wall_ms());
    }
    if (!sim_watch_has_map(poller->watch)) {
        const OrrAnomaly *anomaly = orr_health_anomaly(poller->health, 0);
        const char *reason = anomaly != NULL ? strchr(anomaly->text, ':') : NULL;
        g_autoptr(GString) why = g_string_new("");

        sim_text_bytes(why, orr_bytes_of_string(reason != NULL ? reason : ": no answer"));
        g_set_error(error, SIM_FAULT, SIM_FAULT_IO,
                    "%s%s; if this node is down, name another node of the cluster",
                    orr_health_node(poller->health, 0)->member.name, why->str);
        return false;
    }
    return true;
}

static bool
report(const SimOptions *options, const OrrHealth *health, SimStore *store, int64_t since_ms,
       GError **error)
{
    const char *node = sim_options_get(options, "node");
    const char *html = sim_options_get(options, "html");
    g_autoptr(GString) text = g_string_new("");
    g_autoptr(GString) lines = g_string_new("");
    g_autoptr(GString) lists = g_string_new("");
    g_autoptr(GString) json = cli_json_begin();
    g_autofree SimTrends *trends = NULL;

    sim_report_cluster(health, sim_options_has(options, "verbose"), text, json);
    if (store != NULL) {
        trends = sim_store_trends(store, node != NULL ? node : "", since_ms, sim_wall_ms());
        if (trends != NULL) {
            sim_report_trends(trends, lines, json);
        } else {
            g_string_printf(lines, "\nThe history has no figures of %s in that time.\n",
                            node != NULL ? node : "the cluster");
        }
        g_string_append_c(lines, '\n');
        sim_report_alerts(store, since_ms, lists, json);
        sim_report_audits(store, since_ms, lists, json);
    }
    if (sim_options_has(options, "json")) {
        cli_json_print(g_steal_pointer(&json), stdout);
    } else {
        printf("%s%s%s", text->str, lines->str, lists->str);
    }
    if (node != NULL) {
        g_string_append_printf(text, "\nThe trends are those of %s.\n", node);
    }
    return (store == NULL || sim_store_commit(store, error)) &&
           (html == NULL || sim_page_write(html, sim_options_words(options)[0], text->str,
                                           trends, lists->str, error));
}

/* The content tells a history under any of its names, also one that --history does not name. */
static bool
is_database(const char *path)
{
    static const char magic[] = "SQLite format 3";
    char head[sizeof magic] = "";
    FILE *file = g_file_test(path, G_FILE_TEST_IS_REGULAR) ? fopen(path, "re") : NULL;

    if (file == NULL) {
        return false;
    }
    bool is_read = fread(head, sizeof head, 1, file) == 1;

    (void)fclose(file);
    return is_read && memcmp(head, magic, sizeof magic) == 0;
}

int
sim_health_main(int count, char **words)
{
    g_autoptr(SimOptions) options =
        sim_options_parse("health", sim_command_health_options, count, words);
    g_autoptr(SimPoller) poller = NULL;
    g_autoptr(SimStore) store = NULL;
    GError *error = NULL;
    int64_t since_ns = SIM_FINE_MS * ORR_NS_PER_MS;
    OrrTime round_ns = 0;

    if (options == NULL || !sim_poller_interval("health", options, &round_ns) ||
        !sim_duration_option("health", options, "since", ORR_NS_PER_S,
                             SIM_COARSE_MS * ORR_NS_PER_MS, &since_ns)) {
        return SIM_EXIT_USAGE;
    }
    char *const *given = sim_options_words(options);
    const char *history = sim_options_get(options, "history");
    const char *html = sim_options_get(options, "html");

    if (given[0] == NULL || given[1] != NULL) {
        return sim_options_usage("health", "wants the address of one node of the cluster");
    }
    if (history == NULL &&
        (sim_options_has(options, "since") || sim_options_has(options, "node"))) {
        return sim_options_usage("health", "--since and --node need --history");
    }
    if (html != NULL && is_database(html)) {
        return sim_options_usage("health",
                                 "--html %s would replace a history or another SQLite file; "
                                 "give the page a name of its own",
                                 html);
    }
    if (history != NULL && (store = sim_store_open(history, false, &error)) == NULL) {
        return sim_arguments_fault("health", error);
    }
    poller = sim_poller_new(options, round_ns, &(OrrHealthSettings){.at_once = true}, &error);
    if (poller == NULL || !sim_poller_add_seed(poller, given[0], &error) ||
        !look(poller, &error) ||
        (store != NULL && !sim_store_check_cluster(store, poller->health, &error)) ||
        !report(options, poller->health, store, sim_wall_ms() - since_ns / ORR_NS_PER_MS,
                &error)) {
        return sim_arguments_fault("health", error);
    }
    /* The severities are the exit codes of Nagios plugins: 0, 1 and 2. */
    return fflush(stdout) == 0 ? (int)sim_report_severity(poller->health) : SIM_EXIT_IO;
}
