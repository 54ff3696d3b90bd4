/* A node of Valkey or Redis: its arguments, its files, and its way into the cluster. */
#include <glib/gstdio.h>
#include <string.h>

#include "listener.h"
#include "protocol/node_line.h"
#include "redis.h"

#define VALKEY_NEWEST 9u
#define REDIS_NEWEST 8u

SimRedis *
sim_redis_new(const SimScenario *scenario, bool is_valkey, unsigned major)
{
    SimRedis *self = g_new0(SimRedis, 1);

    self->log_is_known = major <= (is_valkey ? VALKEY_NEWEST : REDIS_NEWEST);
    self->settings = g_ptr_array_new();
    self->others = g_ptr_array_new();
    self->ids = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    self->node_count = MIN(scenario->node_count, SIM_LIVE_NODES_MAX); /* more are refused */
    self->nodes = g_new0(SimRedisNode, self->node_count);
    for (uint32_t i = 0; i < self->node_count; i++) {
        self->nodes[i].orders = g_string_new(NULL);
    }
    return self;
}

void
sim_redis_free(SimRedis *self)
{
    if (self == NULL) {
        return;
    }
    for (uint32_t i = 0; i < self->node_count; i++) {
        g_string_free(self->nodes[i].orders, TRUE);
        g_free(self->nodes[i].last_words);
    }
    g_ptr_array_unref(self->settings);
    g_ptr_array_unref(self->others);
    g_hash_table_unref(self->ids);
    g_free(self->nodes);
    g_free(self);
}

/* ---- ids */

uint32_t
sim_redis_find(const SimRedis *self, const char *text)
{
    char id[ORR_ID_HEX_SIZE + 1];

    g_strlcpy(id, text, sizeof id);
    return GPOINTER_TO_UINT(g_hash_table_lookup(self->ids, id)) - 1;
}

void
sim_redis_set_id(SimHost *host, const char *id)
{
    SimRedisNode *node = sim_redis_node(host);

    if (strcmp(node->id, id) == 0) {
        return;
    }
    if (node->id[0] != '\0') { /* it is a new node, whose epochs begin again */
        host->world->listener->on_wiped(host);
        node->primary_epoch = 0;
    }
    g_strlcpy(node->id, id, sizeof node->id);
    g_hash_table_insert(host->world->live->redis->ids, g_strdup(node->id),
                        GUINT_TO_POINTER(host->index + 1));
}

void
sim_redis_replace_ids(const SimWorld *world, GByteArray *request)
{
    const SimRedis *self = world->live->redis;

    for (uint32_t i = 0; self != NULL && i < self->node_count; i++) {
        char first[ORR_ID_HEX_SIZE + 1];
        char *found = NULL;

        orr_id_format(&world->hosts[i].config.id, first);
        if (self->nodes[i].id[0] == '\0' || strcmp(first, self->nodes[i].id) == 0) {
            continue;
        }
        while ((found = memmem(request->data, request->len, first, ORR_ID_HEX_SIZE)) != NULL) {
            memcpy(found, self->nodes[i].id, ORR_ID_HEX_SIZE);
        }
    }
}

/* ---- files and arguments */

/* The node begins alone, as a primary with the roster's id and its slots. Its epoch is distinct
 * from all others, so no collision raises it, and the owners of slots have the highest.
 *
 * A replica's last message as a primary can arrive after its first as a replica. If the former
 * had a higher epoch than its primary, Valkey would take the node for a primary for good. */
static void
write_first_state(SimHost *host)
{
    g_autofree char *path =
        g_build_filename(sim_live_process(host)->directory, "nodes.conf", NULL);
    g_autoptr(GString) text = g_string_new(NULL);
    const SimScenario *scenario = host->world->scenario;
    unsigned epoch = host->config.slot_range_count > 0
                         ? scenario->node_count + host->spec->shard + 1
                         : host->index + 1;
    char id[ORR_ID_HEX_SIZE + 1];

    orr_id_format(&host->config.id, id);
    sim_redis_set_id(host, id);
    g_string_printf(text, "%s 127.0.0.1:%u@%u myself,master - 0 0 %u connected", id,
                    host->address.port, host->address.bus_port, epoch);
    for (size_t i = 0; i < host->config.slot_range_count; i++) {
        g_string_append_printf(text, " %u-%u", host->config.slots[i].first,
                               host->config.slots[i].last);
    }
    g_string_append_printf(text, "\nvars currentEpoch %u lastVoteEpoch 0\n",
                           scenario->node_count + scenario->shard_count);
    (void)g_file_set_contents_full(path, text->str, (gssize)text->len, G_FILE_SET_CONTENTS_NONE,
                                   0644, NULL);
}

void
sim_redis_boot(SimHost *host)
{
    SimRedisNode *node = sim_redis_node(host);

    if (host->boots == 1) {
        write_first_state(host);
        node->shard = host->config.shard;
        node->joining = true;
    }
    host->view.shard = node->shard;
    node->map_key = 0;
    node->writes_paused = false;
    node->logged_failed = 0;
    node->sync_asker = SIM_NONE;
    memset(node->served, 0, sizeof node->served);
    g_clear_pointer(&node->last_words, g_free);
}

static void
add_addresses(GPtrArray *words, const SimHost *host)
{
    char ip[ORR_ADDRESS_TEXT_SIZE];

    orr_address_format_ip(&sim_live_process(host)->bound, ip);
    sim_live_add_key(words, "bind", g_strdup(ip));
    sim_live_add_key(words, "bind-source-addr", g_strdup(ip));
    sim_live_add_key(words, "port", g_strdup_printf("%u", host->address.port));
    sim_live_add_key(words, "cluster-port", g_strdup_printf("%u", host->address.bus_port));
    sim_live_add_key(words, "cluster-announce-ip", g_strdup("127.0.0.1"));
}

GPtrArray *
sim_redis_arguments(const SimHost *host)
{
    const SimLive *live = host->world->live;
    GPtrArray *words = g_ptr_array_new_with_free_func(g_free);

    g_ptr_array_add(words, g_strdup(live->daemon));
    add_addresses(words, host);
    sim_live_add_key(words, "cluster-enabled", g_strdup("yes"));
    sim_live_add_key(words, "dir", g_strdup(sim_live_process(host)->directory));
    sim_live_add_key(words, "appendonly", g_strdup("yes"));
    sim_live_add_key(words, "save", g_strdup(""));
    /* The whole run waits for `stop`, so the node must not wait long for its replicas. */
    sim_live_add_key(words, "shutdown-timeout", g_strdup("1"));
    sim_live_add_key(words, "shutdown-on-sigterm", g_strdup("force"));
    for (guint i = 0; i < live->redis->settings->len; i++) {
        const ConfigSetting *setting = live->redis->settings->pdata[i];
        int64_t value = config_setting_get(setting, &host->config.settings);

        sim_live_add_key(words, setting->redis, config_setting_format_redis(setting, value));
    }
    for (guint i = 0; i < live->redis->others->len; i++) {
        const SimRedisSetting *setting = live->redis->others->pdata[i];

        if (setting->member == NULL || setting->member[host->index]) {
            sim_live_add_key(words, setting->name, g_strdup(setting->value));
        }
    }
    return words;
}

void
sim_redis_wipe(SimHost *host, SimDiskFate fate)
{
    SimRedisNode *node = sim_redis_node(host);
    const char *directory = sim_live_process(host)->directory;
    g_autofree char *log = g_build_filename(directory, "appendonlydir", NULL);
    g_autofree char *snapshot = g_build_filename(directory, "dump.rdb", NULL);

    if (fate == SIM_DISK_LOSE_DATA) {
        sim_live_remove_tree(log);
        (void)g_remove(snapshot);
    } else if (fate == SIM_DISK_LOSE_ALL) {
        sim_live_remove_tree(directory);
        if (node->former_id[0] == '\0') {
            g_strlcpy(node->former_id, node->id, sizeof node->former_id);
        }
        node->joining = true;
        node->wiped = true;
        g_string_truncate(node->orders, 0);
    }
}

/* ---- joining */

static bool
lists_port(const GPtrArray *lines, uint16_t port)
{
    for (guint i = 0; i < lines->len; i++) {
        if (((const SimNodeLine *)lines->pdata[i])->port == port) {
            return true;
        }
    }
    return false;
}

static bool
may_meet(const SimHost *host, const SimHost *other)
{
    return other != host && other->spec->cluster == host->spec->cluster &&
           sim_host_runs(other) && other->shadow->seen;
}

static void
order_meet(SimHost *host, const SimHost *other)
{
    g_string_append_printf(sim_redis_node(host)->orders, "CLUSTER MEET 127.0.0.1 %u %u\r\n",
                           other->address.port, other->address.bus_port);
}

/* At the start every pair of nodes is introduced, which is quicker than gossip. A later node
 * meets one member, and the next one if that does not answer. */
static void
meet(SimHost *host, const GPtrArray *lines)
{
    SimWorld *world = host->world;

    for (uint32_t i = 0; !world->formed && i < host->index; i++) {
        if (may_meet(host, &world->hosts[i]) &&
            !lists_port(lines, world->hosts[i].address.port)) {
            order_meet(host, &world->hosts[i]);
        }
    }
    for (uint32_t i = 0; world->formed && lines->len == 1 && i < world->host_count; i++) {
        const SimHost *other =
            &world->hosts[sim_redis_node(host)->meetings++ % world->host_count];

        if (may_meet(host, other) && !sim_redis_node(other)->joining) {
            order_meet(host, other);
            return;
        }
    }
}

/* The line of the primary of the node's shard, or NULL. */
static const SimNodeLine *
find_primary(const SimHost *host, const GPtrArray *lines)
{
    const SimRedis *self = host->world->live->redis;

    for (guint i = 0; i < lines->len; i++) {
        const SimNodeLine *line = lines->pdata[i];
        uint32_t index = sim_redis_find(self, line->id);

        if (index != SIM_NONE && index != host->index && sim_node_line_has(line, "master") &&
            !sim_node_line_has(line, "fail") && strcmp(self->nodes[index].id, line->id) == 0 &&
            orr_id_equal(&self->nodes[index].shard, &sim_redis_node(host)->shard) &&
            (line->ranges->len > 0 ||
             (host->world->hosts[index].config.role == ORR_ROLE_PRIMARY &&
              !self->nodes[index].wiped))) {
            return line;
        }
    }
    return NULL;
}

/* A node that has lost its disk has a new id. An operator would remove the old one. */
static void
forget_former_id(SimHost *host)
{
    SimWorld *world = host->world;
    SimRedisNode *node = sim_redis_node(host);

    for (uint32_t i = 0; i < world->host_count; i++) {
        g_string_append_printf(world->live->redis->nodes[i].orders, "CLUSTER FORGET %s\r\n",
                               node->former_id);
    }
    sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns,
                   "the operator has added %s as a new replica, and forgets its old id",
                   host->spec->name);
    node->former_id[0] = '\0';
}

void
sim_redis_join(SimHost *host, const GPtrArray *lines)
{
    SimRedisNode *node = sim_redis_node(host);
    bool wants_primary = node->wiped || host->config.role == ORR_ROLE_REPLICA;
    const SimNodeLine *primary = NULL;

    if (!node->joining || node->orders->len > 0) {
        return;
    }
    meet(host, lines);
    if (wants_primary && host->view.role == ORR_ROLE_PRIMARY) {
        primary = find_primary(host, lines);
        if (primary != NULL) {
            g_string_append_printf(node->orders, "CLUSTER REPLICATE %s\r\n", primary->id);
        }
    } else if (host->world->formed && (host->view.member_count > 1 || !host->spec->spare)) {
        node->joining = false;
        if (node->former_id[0] != '\0') {
            forget_former_id(host);
        }
    }
}
