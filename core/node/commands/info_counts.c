#include "data/replication_node.h"
#include "node/clients/tracking.h"
#include "node/commands/info.h"
#include "node/moves/keys/move.h"

#include <math.h>

static void
add_kilobytes(OrrInfo *info, const char *name, uint64_t bytes)
{
    orr_info_thousandths(info, name, bytes * 1000 / 1024, 2);
}

static void
add_traffic(OrrInfo *info)
{
    const OrrStatistics *counts = &info->statistics;

    orr_info_number(info, "total_connections_received", counts->connections_received);
    orr_info_number(info, "total_commands_processed", counts->commands_processed);
    orr_info_number(info, "instantaneous_ops_per_sec", counts->commands_per_s);
    orr_info_number(info, "total_net_input_bytes", counts->input_bytes);
    orr_info_number(info, "total_net_output_bytes",
                    counts->output_bytes + counts->pushed_bytes);
    add_kilobytes(info, "instantaneous_input_kbps", counts->input_bytes_per_s);
    add_kilobytes(info, "instantaneous_output_kbps", counts->output_bytes_per_s);
    orr_info_number(info, "rejected_connections", counts->connections_rejected);
}

static void
add_copies(OrrInfo *info)
{
    const OrrReplicationView *data = &info->data;

    orr_info_number(info, "sync_full", data->full_syncs_out);
    orr_info_number(info, "sync_partial_ok", data->partial_syncs_out);
    orr_info_number(info, "sync_partial_err", data->full_syncs_out);
}

/* What Redis counts, and never happens here. */
static const char *const NEVER[] = {"evicted_clients",
                                    "latest_fork_usec",
                                    "total_forks",
                                    "migrate_cached_sockets",
                                    "expired_time_cap_reached_count",
                                    "slave_expires_tracked_keys",
                                    "active_defrag_hits",
                                    "active_defrag_misses",
                                    "active_defrag_key_hits",
                                    "active_defrag_key_misses",
                                    "total_active_defrag_time",
                                    "current_active_defrag_time",
                                    "dump_payload_sanitizations",
                                    "io_threaded_reads_processed",
                                    "io_threaded_writes_processed",
                                    "unexpected_error_replies",
                                    NULL};

void
orr_info_stats(OrrInfo *info)
{
    g_autofree char *waiting = orr_moves_describe_wait(info->node);
    const OrrStatistics *counts = &info->statistics;

    add_traffic(info);
    add_copies(info);
    orr_info_number(info, "expired_keys", counts->expired_keys);
    orr_info_number(info, "expired_fields", counts->expired_fields);
    orr_info_number(info, "evicted_keys", counts->evicted_keys);
    orr_info_number(info, "keyspace_hits", counts->keyspace_hits);
    orr_info_number(info, "keyspace_misses", counts->keyspace_misses);
    orr_info_number(info, "pubsub_channels", counts->channels);
    orr_info_number(info, "pubsub_patterns", counts->patterns);
    orr_info_number(info, "pubsubshard_channels", counts->shard_channels);
    orr_info_number(info, "tracking_total_keys", orr_tracking_keys(info->node));
    orr_info_number(info, "tracking_total_items", orr_tracking_items(info->node));
    orr_info_number(info, "tracking_total_prefixes", orr_tracking_prefixes(info->node));
    orr_info_zeros(info, NEVER);
    orr_info_number(info, "total_error_replies", counts->error_replies);
    orr_info_number(info, "acl_access_denied_auth", counts->auth_failures);
    orr_info_number(info, "slowlog_len", orr_slowlog_count(info->node->observe.slowlog));
    orr_info_number(info, "orrery_transactions", counts->transactions);
    orr_info_number(info, "orrery_published", counts->published);
    orr_info_number(info, "orrery_slow_commands", counts->slow_commands);
    orr_info_number(info, "orrery_writes_fenced", info->node->role.writes_fenced);
    orr_info_number(info, "orrery_writes_dropped",
                    orr_ledger_total(orr_replication_ledger(info->node->replication)));
    orr_info_number(info, "orrery_ledger_incomplete_from",
                    orr_replication_ledger_gap(info->node->replication));
    orr_info_number(info, "orrery_keys_moved_in", counts->keys_moved_in);
    orr_info_text(info, "orrery_moves_waiting", waiting);
}

void
orr_info_commandstats(OrrInfo *info)
{
    OrrCommandStatistics row;

    for (size_t i = 0; orr_node_command_statistics(info->node, i, &row) == ORR_OK; i++) {
        uint64_t us = row.duration_ns / 1000;
        uint64_t hundredths = row.calls == 0 ? 0 : row.duration_ns / 10 / row.calls;

        g_string_append_printf(info->text,
                               "cmdstat_%s:calls=%" G_GUINT64_FORMAT ",usec=%" G_GUINT64_FORMAT
                               ",usec_per_call=%" G_GUINT64_FORMAT ".%02" G_GUINT64_FORMAT
                               ",rejected_calls=%" G_GUINT64_FORMAT
                               ",failed_calls=%" G_GUINT64_FORMAT "\r\n",
                               row.name, row.calls, us, hundredths / 100, hundredths % 100,
                               row.rejected, row.failed);
    }
}

void
orr_info_errorstats(OrrInfo *info)
{
    const char *code;
    uint64_t count;

    for (size_t i = 0; orr_node_error_statistics(info->node, i, &code, &count) == ORR_OK; i++) {
        g_string_append_printf(info->text, "errorstat_%s:count=%" G_GUINT64_FORMAT "\r\n", code,
                               count);
    }
}

static void
add_percentiles(GString *text, const OrrMeterRow *row, char **percentiles)
{
    for (size_t i = 0; percentiles[i] != NULL; i++) {
        double percent = g_ascii_strtod(percentiles[i], NULL);
        uint64_t ns = orr_meter_quantile(row, (unsigned)lround(percent * 10000));

        g_string_append_printf(text, "%sp%s=%" G_GUINT64_FORMAT ".%03" G_GUINT64_FORMAT,
                               i > 0 ? "," : "", percentiles[i], ns / 1000, ns % 1000);
    }
}

void
orr_info_latencystats(OrrInfo *info)
{
    const OrrSettings *settings = &info->node->config.settings;
    g_auto(GStrv) percentiles = g_strsplit(settings->percentiles, " ", -1);

    for (size_t id = 0; settings->latency_tracking && id < orr_command_id_count(); id++) {
        const OrrMeterRow *row = orr_meter_row(info->node->meter, id);

        if (row->calls > 0) {
            g_string_append_printf(info->text,
                                   "latency_percentiles_usec_%s:", orr_command_of_id(id)->name);
            add_percentiles(info->text, row, percentiles);
            g_string_append(info->text, "\r\n");
        }
    }
}
