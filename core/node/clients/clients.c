/* clients.c - all connections as one part of the node: when they are looked after. */
#include "node/clients/client.h"
#include "node/clients/denials.h"
#include "node/clients/meter.h"
#include "node/clients/notify.h"
#include "node/clients/pubsub.h"
#include "node/clients/slot_use.h"
#include "node/clients/slowlog.h"
#include "node/clients/tracking.h"

void
orr_node_observe_begin(OrrNode *node)
{
    node->meter = orr_meter_new(orr_command_index_total(node->commands));
    node->pubsub = orr_pubsub_new();
    orr_listeners_set(&node->listeners, &orr_notify_listener, true);
    node->denials = orr_denials_new();
    node->observe.slowlog = orr_slowlog_new();
    node->observe.request_log = orr_slowlog_new();
    node->observe.reply_log = orr_slowlog_new();
}

void
orr_node_observe_free(OrrNode *node)
{
    orr_meter_free(node->meter);
    orr_pubsub_free(node->pubsub);
    orr_tracking_free(node->tracking);
    orr_denials_free(node->denials);
    g_clear_pointer(&node->notices, g_array_unref);
    orr_slowlog_free(node->observe.slowlog);
    orr_slowlog_free(node->observe.request_log);
    orr_slowlog_free(node->observe.reply_log);
    g_free(node->observe.slot_uses);
}

void
orr_node_clients_begin(OrrNode *node)
{
    node->clients.newest = g_new0(OrrClient *, ORR_NEWEST_CLIENTS);
    node->clients.by_id = g_hash_table_new(g_int64_hash, g_int64_equal);
    node->clients.waiting = g_ptr_array_new();
    node->clients.monitors = g_ptr_array_new();
    node->clients.watchers = g_ptr_array_new();
    node->clients.exports = g_ptr_array_new();
    node->clients.gone = g_ptr_array_new();
    node->clients.pipeline = g_new0(OrrPipeline, 1);
    node->clients.pipeline->index = node->commands;
    node->clients.idle_at = ORR_NEVER;
    node->reply = orr_reply_new();
}

void
orr_node_clients_free(OrrNode *node)
{
    orr_clients_free_all(node);
    g_hash_table_unref(node->clients.by_id);
    g_free(node->clients.newest);
    g_clear_pointer(&node->clients.answers, g_array_unref);
    g_ptr_array_unref(node->clients.waiting);
    g_ptr_array_unref(node->clients.monitors);
    g_ptr_array_unref(node->clients.watchers);
    g_ptr_array_unref(node->clients.exports);
    g_ptr_array_unref(node->clients.gone);
    g_free(node->clients.pipeline);
    orr_reply_free(node->reply);
}

void
orr_node_clients_time(OrrNode *node, OrrEffects *out)
{
    orr_clients_end_waits(node, out);
    orr_node_idle_time(node, out);
}

bool
orr_node_clients_wait(const OrrNode *node)
{
    return node->clients.gone->len > 0 || node->clients.answers != NULL || node->parked_may_go;
}

OrrTime
orr_node_idle_deadline(const OrrNode *node)
{
    return node->clients.idle_at;
}

OrrTime
orr_node_clients_deadline(const OrrNode *node)
{
    bool at_once = node->clients.answers != NULL || node->clients.gone->len > 0;

    return at_once ? node->now.mono_ns : orr_clients_wait_deadline(node);
}
