#include "node/commands/command_rebalance.h"
#include "node/commands/info.h"
#include "node/data/copies.h"

static uint64_t
seconds_since(const OrrNode *node, OrrTime then_ns)
{
    return (uint64_t)(MAX(node->now.mono_ns - then_ns, 0) / ORR_NS_PER_S);
}

static void
add_primary(OrrInfo *info)
{
    const OrrNode *node = info->node;
    const OrrMember *primary =
        orr_members_primary_of(node->context.members, orr_node_self(node)->shard);
    char ip[ORR_ADDRESS_TEXT_SIZE] = "";

    if (primary != NULL) {
        orr_address_format_ip(&primary->address, ip);
    }
    orr_info_text(info, "master_host", ip);
    orr_info_number(info, "master_port", primary == NULL ? 0 : primary->address.port);
    orr_info_text(info, "master_link_status", info->data.link_up ? "up" : "down");
    if (info->data.link_up) {
        orr_info_number(info, "master_last_io_seconds_ago",
                        seconds_since(node, info->data.heard_ns));
    } else {
        orr_info_text(info, "master_last_io_seconds_ago", "-1");
    }
    orr_info_number(info, "master_sync_in_progress", info->data.loading);
    orr_info_number(info, "slave_read_repl_offset", info->data.offset);
    orr_info_number(info, "slave_repl_offset", info->data.offset);
    orr_info_number(info, "slave_priority", 100);
    orr_info_number(info, "slave_read_only", !orr_node_may_write(node));
    orr_info_number(info, "replica_announced", 1);
}

static void
add_replicas(OrrInfo *info)
{
    const OrrNode *node = info->node;
    OrrReplicaView replica;
    char ip[ORR_ADDRESS_TEXT_SIZE];

    orr_info_number(info, "connected_slaves", info->data.replica_count);
    for (size_t i = 0; node->era.kind->replica(node, i, &replica) == ORR_OK; i++) {
        orr_address_format_ip(&replica.address, ip);
        g_string_append_printf(info->text,
                               "slave%zu:ip=%s,port=%u,state=%s,offset=%" G_GUINT64_FORMAT
                               ",lag=%" G_GUINT64_FORMAT "\r\n",
                               i, ip, replica.address.port,
                               replica.copying ? "send_bulk" : "online", replica.acked_offset,
                               seconds_since(node, replica.heard_ns));
    }
}

static void
add_diverged_replicas(OrrInfo *info)
{
    unsigned count = 0;
    char id[ORR_ID_HEX_SIZE + 1];

    for (const OrrMember *mate = orr_node_self(info->node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        if (orr_node_refuses_replica(info->node, &mate->id)) {
            orr_id_format(&mate->id, id);
            g_string_append_printf(info->text, "diverged_replica%u:%s\r\n", count++, id);
        }
    }
}

static void
add_wait(OrrInfo *info)
{
    const OrrMember *awaited;
    const char *reason = orr_node_wait_reason(info->node, &awaited);
    char id[ORR_ID_HEX_SIZE + 1];

    if (reason != NULL) {
        orr_info_text(info, "serving_waits_because", reason);
    }
    if (awaited != NULL) {
        orr_id_format(&awaited->id, id);
        orr_info_text(info, "serving_waits_for", id);
    }
}

void
orr_info_replication(OrrInfo *info)
{
    const OrrReplicationView *data = &info->data;

    orr_info_text(info, "role", orr_node_is_primary(info->node) ? "master" : "slave");
    if (!orr_node_is_primary(info->node)) {
        add_primary(info);
    }
    add_replicas(info);
    add_diverged_replicas(info);
    add_wait(info);
    orr_info_text(info, "master_failover_state",
                  info->node->role.fence == ORR_FENCE_PAUSED ? "failover-in-progress"
                                                             : "no-failover");
    g_string_append_printf(info->text, "master_replid:%024x%016" G_GINT64_MODIFIER "x\r\n", 0u,
                           data->history);
    orr_info_text(info, "master_replid2", "0000000000000000000000000000000000000000");
    orr_info_number(info, "master_repl_offset", data->offset);
    g_string_append(info->text, "second_repl_offset:-1\r\n");
    orr_info_number(info, "repl_backlog_active", data->backlog_bytes > 0);
    orr_info_number(info, "repl_backlog_size", info->node->config.settings.backlog_size);
    orr_info_number(info, "repl_backlog_first_byte_offset", data->backlog_start);
    orr_info_number(info, "repl_backlog_histlen", data->offset - data->backlog_start);
}

void
orr_info_cluster(OrrInfo *info)
{
    orr_info_number(info, "cluster_enabled", 1);
    orr_rebalance_info(info->node, info->text);
}

void
orr_info_keyspace(OrrInfo *info)
{
    size_t keys = orr_keyspace_count(info->node->keyspace);
    size_t with_fields = orr_keyspace_count_expiring_fields(info->node->keyspace);

    if (keys > 0) {
        g_string_append_printf(
            info->text, "db0:keys=%zu,expires=%zu,avg_ttl=%" G_GINT64_FORMAT "\r\n", keys,
            orr_keyspace_count_expiring(info->node->keyspace),
            orr_keyspace_mean_ttl_ms(info->node->keyspace, info->node->context.cluster_ms));
        if (with_fields > 0) { /* before the end of the line */
            g_string_truncate(info->text, info->text->len - 2);
            g_string_append_printf(info->text, ",keys_with_volatile_items=%zu\r\n",
                                   with_fields);
        }
    }
}
