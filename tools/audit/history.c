/* history.c - orrery audit --history: the synchronisations of all nodes, in order of time. */
#include "audit.h"

#include <quantity.h>
#include <string.h>

#include "cli/arguments.h"
#include "cli/exit.h"
#include "cli/fault.h"
#include "cli/json.h"
#include "cli/table.h"

typedef struct Row {
    const SimServer *server;
    const SimAnswer *map;
} Row;

/* Reads "10m", which means so long ago, or a time of ISO 8601. */
static bool
read_time(const SimOptions *options, const char *name, int64_t *wall_ms, GError **error)
{
    const char *text = sim_options_get(options, name);
    g_autoptr(GTimeZone) zone = g_time_zone_new_local();
    g_autoptr(GDateTime) time = text == NULL ? NULL : g_date_time_new_from_iso8601(text, zone);
    g_autofree char *why = NULL;
    int64_t ago_ns = 0;

    if (time != NULL) {
        *wall_ms = g_date_time_to_unix(time) * 1000 + g_date_time_get_microsecond(time) / 1000;
    } else if (text != NULL && config_quantity_read(CONFIG_DURATION, text, &ago_ns, &why)) {
        *wall_ms = g_get_real_time() / 1000 - ago_ns / ORR_NS_PER_MS;
    } else if (text != NULL) {
        g_set_error(
            error, SIM_FAULT, SIM_FAULT_USAGE,
            "--%s wants an age such as 2h, or a time such as 2026-01-31T12:00:00Z, not '%s'",
            name, text);
        return false;
    }
    return true;
}

static uint64_t
number_of(const Row *row, const char *name)
{
    return (uint64_t)sim_answer_get(row->map, name)->integer;
}

static int
compare_rows(gconstpointer a, gconstpointer b)
{
    return (number_of(a, "began-ms") > number_of(b, "began-ms")) -
           (number_of(a, "began-ms") < number_of(b, "began-ms"));
}

static void
list_row(const SimServers *servers, const Row *row, CliTable *table, GString *json)
{
    const char *id = sim_answer_text(row->map, "peer");
    const SimServer *peer = sim_servers_find(servers, id, NULL);
    g_autoptr(GString) began = g_string_new("");

    sim_text_time(began, (int64_t)number_of(row, "began-ms"));
    cli_table_add(table, "%s", began->str);
    cli_table_add(table, "%s", row->server->name);
    cli_table_add(table, "%s", peer != NULL ? peer->name : id);
    cli_table_add(table, "%s", sim_answer_text(row->map, "kind"));
    cli_table_add(table, "%s", sim_answer_text(row->map, "outcome"));
    cli_table_add(table, SIM_U64, number_of(row, "took-ms"));
    cli_table_add(table, SIM_U64, number_of(row, "keys"));
    cli_table_add(table, SIM_U64, number_of(row, "bytes"));
    cli_json_object(json, NULL);
    sim_text_member(json, "began", began->str);
    sim_text_member(json, "node", row->server->name);
    sim_text_member(json, "peer", peer != NULL ? peer->name : id);
    sim_text_member(json, "kind", sim_answer_text(row->map, "kind"));
    sim_text_member(json, "outcome", sim_answer_text(row->map, "outcome"));
    cli_json_uint(json, "took_ms", number_of(row, "took-ms"));
    cli_json_uint(json, "keys", number_of(row, "keys"));
    cli_json_uint(json, "bytes", number_of(row, "bytes"));
    cli_json_end_object(json);
}

static void
list_rows(const SimServers *servers, const GArray *rows, GString *text, GString *json)
{
    static const CliColumn columns[] = {
        {"began", CLI_LEFT, 0, 24}, {"node", CLI_LEFT, 2, 21},   {"peer", CLI_LEFT, 1, 21},
        {"kind", CLI_LEFT, 1, 10},  {"outcome", CLI_LEFT, 1, 8}, {"ms", CLI_RIGHT, 1, 7},
        {"keys", CLI_RIGHT, 1, 9},  {"bytes", CLI_RIGHT, 1, 11}};
    CliTable *table = cli_table_new(columns, G_N_ELEMENTS(columns));

    cli_table_add_titles(table);
    cli_json_array(json, "synchronisations");
    for (guint i = 0; i < rows->len; i++) {
        list_row(servers, &g_array_index(rows, Row, i), table, json);
    }
    cli_json_end_array(json);
    cli_table_append(table, text);
}

static void
collect(GArray *rows, const SimServer *server, const SimAnswer *answer, const SimServer *only)
{
    for (size_t i = 0; i < answer->count; i++) {
        Row row = {server, &answer->items[i]};

        if (only == NULL || only == server ||
            strcmp(only->id, sim_answer_text(row.map, "peer")) == 0) {
            g_array_append_val(rows, row);
        }
    }
}

int
sim_audit_history(SimWalk *walk, const SimOptions *options, GString *text, GString *json)
{
    SimServers *servers = walk->servers;
    g_autoptr(GPtrArray) answers =
        g_ptr_array_new_with_free_func((GDestroyNotify)sim_answer_free);
    g_autoptr(GPtrArray) warnings = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GArray) rows = g_array_new(FALSE, FALSE, sizeof(Row));
    const char *name = sim_options_get(options, "node");
    GError *error = NULL;
    const SimServer *only = name == NULL ? NULL : sim_servers_find(servers, name, &error);
    int64_t since_ms = 0;
    int64_t until_ms = INT64_MAX;

    if (error != NULL || !read_time(options, "since", &since_ms, &error) ||
        !read_time(options, "until", &until_ms, &error)) {
        return sim_arguments_fault("audit", error);
    }
    for (guint i = 0; i < servers->all->len; i++) {
        SimServer *server = sim_server(servers, i);
        SimAnswer *answer = NULL;

        sim_servers_ask(servers, server, &answer, "AUDIT HISTORY SINCE %n UNTIL %n", since_ms,
                        until_ms);
        sim_servers_wait(servers);
        g_ptr_array_add(answers, answer);
        collect(rows, server, answer, only);
        if (sim_answer_is_error(answer)) {
            g_ptr_array_add(warnings,
                            g_strdup_printf("%s: %s", server->name,
                                            strstr(answer->text, "unknown command") != NULL
                                                ? "this server keeps no history; see its log"
                                                : answer->text));
        }
    }
    g_array_sort(rows, compare_rows);
    cli_json_object(json, NULL);
    list_rows(servers, rows, text, json);
    sim_text_warnings(text, json, warnings);
    cli_json_end_line(json);
    return warnings->len == 0 ? SIM_EXIT_HELD : SIM_AUDIT_EXIT_INCOMPLETE;
}
