/* The table for programs: one JSON object a sample. */
#include "cli/json.h"
#include "top.h"

static void
add_facts(GString *json, const Top *top, const TopNode *node)
{
    const TopFacts *facts = &node->facts;

    cli_json_uint(json, "keys", facts->keys);
    cli_json_real(json, "ops_per_s", "%.0f", top_rate(node));
    cli_json_uint(json, "memory", facts->memory);
    cli_json_uint(json, "clients", facts->clients);
    cli_json_uint(json, "uptime_s", facts->uptime_s);
    if (node->primary[0] != '\0') {
        cli_json_bool(json, "link_up", facts->link_up);
        cli_json_int(json, "lag", top_lag(top, node));
    }
}

static void
add_raft(GString *json, const Top *top, const TopLog *log)
{
    cli_json_object(json, "raft");
    cli_json_text(json, "leader", log->leader != NULL ? log->leader->id : NULL);
    cli_json_uint(json, "term", log->term);
    cli_json_uint(json, "applied", log->applied);
    cli_json_array(json, "voters");
    for (guint i = 0; i < top->nodes->len; i++) {
        const TopNode *node = g_ptr_array_index(top->nodes, i);

        if (top_log_votes(log, node)) {
            cli_json_text(json, NULL, node->id);
        }
    }
    cli_json_end_array(json);
    cli_json_text(json, "waits_for", log->waits_for);
    cli_json_end_object(json);
}

static void
add_node(GString *json, const Top *top, const TopLog *log, const TopNode *node)
{
    cli_json_object(json, NULL);
    cli_json_text(json, "id", node->id);
    cli_json_text(json, "host", node->host);
    cli_json_uint(json, "port", node->port);
    cli_json_text(json, "role", top_role(node));
    cli_json_text(json, "state", node->state);
    cli_json_uint(json, "slots", node->slots);
    if (node->primary[0] != '\0') {
        cli_json_text(json, "primary", node->primary);
    }
    if (node->answered) {
        add_facts(json, top, node);
    } else {
        cli_json_text(json, "error", node->error);
    }
    if (node->answered && node->facts.raft.role[0] != '\0') {
        cli_json_text(json, "raft_role", node->facts.raft.role);
        cli_json_uint(json, "raft_lag", top_log_lag(log, node));
    }
    cli_json_end_object(json);
}

void
top_print_json(const Top *top, FILE *out)
{
    GString *json = cli_json_begin();
    TopLog log = top_log(top);

    cli_json_bool(json, "cluster_ok", top->cluster_ok);
    cli_json_uint(json, "slots_served", top->slots_served);
    cli_json_uint(json, "epoch", top->epoch);
    cli_json_bool(json, "nodes_agree", top->views <= 1);
    if (log.is_wanted) {
        add_raft(json, top, &log);
    }
    cli_json_array(json, "nodes");
    for (guint i = 0; i < top->nodes->len; i++) {
        add_node(json, top, &log, g_ptr_array_index(top->nodes, i));
    }
    cli_json_end_array(json);
    cli_json_print(json, out);
}
