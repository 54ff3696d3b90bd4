#include "metrics.h"

#include <math.h>
#include <string.h>

/* INFO is as long as there are commands, replicas and errors: some 10 kB. */
#define INFO_SIZE (256u << 10)

void
live_metric_family(GString *out, const char *name, const char *type, const char *help)
{
    g_string_append_printf(out, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, type);
}

void
live_metric_line(GString *out, const char *name, const char *labels, double value)
{
    char number[G_ASCII_DTOSTR_BUF_SIZE];
    bool whole = fabs(value) < 9e15 && floor(value) == value;

    (void)g_ascii_formatd(number, sizeof number, whole ? "%.0f" : "%.9g", value);
    if (labels != NULL && labels[0] != '\0') {
        g_string_append_printf(out, "%s{%s} %s\n", name, labels, number);
    } else {
        g_string_append_printf(out, "%s %s\n", name, number);
    }
}

void
live_metric_labelled(GString *out, const char *name, const char *label, const char *text,
                     double value)
{
    g_autofree char *labels = g_strdup_printf("%s=\"%s\"", label, text);

    live_metric_line(out, name, labels, value);
}

void
live_metric_gauge(GString *out, const char *name, const char *help, double value)
{
    live_metric_family(out, name, "gauge", help);
    live_metric_line(out, name, NULL, value);
}

void
live_metric_counter(GString *out, const char *name, const char *help, uint64_t value)
{
    live_metric_family(out, name, "counter", help);
    live_metric_line(out, name, NULL, (double)value);
}

void
live_metric_escape(GString *out, const char *text, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        if (text[i] == '"' || text[i] == '\\') {
            g_string_append_c(out, '\\');
        }
        g_string_append_c(out, text[i] == '\n' || text[i] == '\r' ? ' ' : text[i]);
    }
}

static void
add_raft(const OrrNodeView *view, GString *out)
{
    if (view->log_id == 0) {
        return;
    }
    live_metric_gauge(out, "orrery_raft_leader",
                      "1 if this node leads the log of the cluster map.", view->log_leader);
    live_metric_gauge(out, "orrery_raft_voter", "1 if this node votes.", view->votes);
    live_metric_gauge(out, "orrery_raft_voters", "The number of voters that this node knows.",
                      view->voter_count);
    live_metric_gauge(out, "orrery_raft_term", "The latest term that this node knows.",
                      (double)view->log_term);
    live_metric_gauge(out, "orrery_raft_applied_index",
                      "The last entry that this node has applied.", (double)view->log_applied);
    live_metric_gauge(out, "orrery_raft_lag_entries",
                      "Entries that this node knows of, and has not applied.",
                      (double)view->log_lag);
}

void
live_metrics_write(const LiveFigures *figures, OrrTime now_ns, GString *out)
{
    g_autofree char *info = g_malloc(INFO_SIZE);
    OrrNodeView view;

    orr_node_view(figures->node, now_ns, &view);
    (void)orr_node_info(figures->node, info, INFO_SIZE);
    live_metrics_of_info(info, out);
    live_metrics_of_statistics(figures->node, out);
    live_metrics_own(figures, &view, now_ns, out);
    add_raft(&view, out);
    live_metrics_of_moves(figures->node, out);
    live_metrics_of_lww(figures->node, (OrrNow){now_ns, g_get_real_time() / 1000}, out);
}
