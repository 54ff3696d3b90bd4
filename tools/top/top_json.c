/* The table for programs: one JSON object a sample. */
#include "report.h"
#include "top.h"

static void
print_node(const Top *top, const TopNode *node, FILE *out)
{
    const TopFacts *facts = &node->facts;
    g_autofree char *host = sim_json_quoted(node->host);

    fprintf(
        out,
        "{\"id\":\"%s\",\"host\":%s,\"port\":%u,\"role\":\"%s\",\"state\":\"%s\",\"slots\":%u",
        node->id, host, node->port, node->primary[0] == '\0' ? "primary" : "replica",
        node->state, node->slots);
    if (node->primary[0] != '\0') {
        fprintf(out, ",\"primary\":\"%s\"", node->primary);
    }
    if (!node->answered) {
        g_autofree char *error = sim_json_quoted(node->error);

        fprintf(out, ",\"error\":%s}", error);
        return;
    }
    fprintf(out,
            ",\"keys\":%" G_GUINT64_FORMAT ",\"ops_per_s\":%.0f,\"memory\":%" G_GUINT64_FORMAT
            ",\"clients\":%" G_GUINT64_FORMAT ",\"uptime_s\":%" G_GUINT64_FORMAT,
            facts->keys, top_rate(node), facts->memory, facts->clients, facts->uptime_s);
    if (node->primary[0] != '\0') {
        fprintf(out, ",\"link_up\":%s,\"lag\":%" G_GINT64_FORMAT,
                facts->link_up ? "true" : "false", top_lag(top, node));
    }
    fputc('}', out);
}

void
top_print_json(const Top *top, FILE *out)
{
    fprintf(out,
            "{\"cluster_ok\":%s,\"slots_served\":%u,\"epoch\":%" G_GUINT64_FORMAT
            ",\"nodes_agree\":%s,\"nodes\":[",
            top->cluster_ok ? "true" : "false", top->slots_served, top->epoch,
            top->views > 1 ? "false" : "true");
    for (guint i = 0; i < top->nodes->len; i++) {
        fputs(i == 0 ? "" : ",", out);
        print_node(top, g_ptr_array_index(top->nodes, i), out);
    }
    fputs("]}\n", out);
}
