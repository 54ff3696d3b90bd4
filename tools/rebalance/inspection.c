#include "inspection.h"

#include <string.h>

#define GROUP_SIZE 256u /* questions at once: clients wait for less than a millisecond */

static SimServers *
find_servers(SimShards *shards)
{
    SimServers *servers = NULL;

    for (uint32_t i = 0; i < shards->count && servers == NULL; i++) {
        if (!shards->all[i].absent) {
            servers =
                sim_servers_new(sim_hub_access(shards->hub), sim_shards_name(shards, i), NULL);
        }
    }
    return servers;
}

static void
inspect(SimInspection *self, uint32_t shard, uint32_t *claims)
{
    SimInspected *node = &self->nodes[shard];
    const char *id = self->shards->all[shard].id;
    SimServer *server = sim_servers_find(self->servers, id, NULL);
    int own = -1;

    if (server != NULL) {
        sim_servers_ask(self->servers, server, &node->info, "INFO");
        node->view = sim_plan_nodes_parse_broken(
            sim_answer_string(sim_servers_call(self->servers, server, "CLUSTER NODES")));
        own = node->view != NULL ? sim_plan_nodes_find(node->view, id, NULL) : -1;
    }
    if (own < 0 || sim_answer_is_error(node->info)) {
        return;
    }
    node->server = server;
    sim_shards_compare_run(self->shards, shard, node->info);
    sim_answer_databases(node->info, node->databases);
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if (node->view->owner[slot] == own) {
            self->owner[slot] = ++claims[slot] == 1 ? (uint16_t)shard : ORR_SLOT_UNOWNED;
        }
    }
    for (guint i = 0; i < node->view->open->len; i++) {
        SimPlanOpen open = g_array_index(node->view->open, SimPlanOpen, i);

        open.node = shard;
        g_array_append_val(self->open, open);
    }
}

static void
compare_view(SimInspection *self, const SimPlanNodes *view)
{
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        self->disputed[slot] |= self->owner[slot] == ORR_SLOT_UNOWNED ||
                                view->owner[slot] == ORR_SLOT_UNOWNED ||
                                strcmp(sim_plan_node(view, view->owner[slot])->id,
                                       self->shards->all[self->owner[slot]].id) != 0;
    }
}

SimInspection *
sim_inspection_new(SimShards *shards)
{
    SimInspection *self = g_new0(SimInspection, 1);
    g_autofree uint32_t *claims = g_new0(uint32_t, ORR_SLOT_COUNT);

    self->shards = shards;
    self->servers = find_servers(shards);
    self->nodes = g_new0(SimInspected, shards->count);
    self->open = g_array_new(FALSE, FALSE, sizeof(SimPlanOpen));
    self->strays = g_array_new(FALSE, FALSE, sizeof(SimStray));
    memset(self->owner, 0xff, sizeof self->owner);
    for (uint32_t i = 0; i < shards->count; i++) {
        self->nodes[i].databases = g_array_new(FALSE, FALSE, sizeof(uint32_t));
        if (self->servers != NULL && !shards->all[i].absent) {
            inspect(self, i, claims);
            sim_shards_wait(shards, 0);
        }
    }
    for (uint32_t i = 0; i < shards->count; i++) {
        if (self->nodes[i].server != NULL) {
            compare_view(self, self->nodes[i].view);
        }
    }
    return self;
}

void
sim_inspection_free(SimInspection *self)
{
    if (self == NULL) {
        return;
    }
    sim_servers_free(self->servers);
    for (uint32_t i = 0; i < self->shards->count; i++) {
        sim_answer_free(self->nodes[i].info);
        sim_plan_nodes_free(self->nodes[i].view);
        g_array_unref(self->nodes[i].databases);
    }
    g_array_unref(self->open);
    g_array_unref(self->strays);
    g_free(self->nodes);
    g_free(self->trouble);
    g_free(self);
}

static void
note_error(SimInspection *self, uint32_t shard, const SimAnswer *answer)
{
    if (sim_answer_is_error(answer) && self->trouble == NULL) {
        self->trouble = g_strdup_printf("the keys of %s cannot be counted: %s",
                                        sim_shards_name(self->shards, shard), answer->text);
        self->is_denied = self->nodes[shard].server->trouble == NULL;
    }
}

void
sim_inspection_select(SimInspection *self, uint32_t shard, uint32_t database)
{
    const SimInspected *node = &self->nodes[shard];
    const GArray *all = node->databases;

    if (all->len != 0 && g_array_index(all, uint32_t, all->len - 1) != 0) {
        note_error(
            self, shard,
            sim_servers_call(self->servers, node->server, "SELECT %n", (int64_t)database));
    }
}

static void
count_group(SimInspection *self, uint32_t shard, uint32_t first, const bool *wanted,
            uint64_t *keys)
{
    SimAnswer *answers[GROUP_SIZE] = {0};

    for (uint32_t i = 0; i < GROUP_SIZE; i++) {
        if (wanted[first + i]) {
            sim_servers_ask(self->servers, self->nodes[shard].server, &answers[i],
                            "CLUSTER COUNTKEYSINSLOT %n", (int64_t)first + i);
        }
    }
    sim_servers_wait(self->servers);
    sim_shards_wait(self->shards, 0);
    for (uint32_t i = 0; i < GROUP_SIZE; i++) {
        if (answers[i] != NULL) {
            note_error(self, shard, answers[i]);
            keys[first + i] += (uint64_t)MAX(answers[i]->integer, 0);
            sim_answer_free(answers[i]);
        }
    }
}

uint64_t *
sim_inspection_count(SimInspection *self, uint32_t shard, const bool *wanted)
{
    const GArray *databases = self->nodes[shard].databases;
    uint64_t *keys = g_new0(uint64_t, ORR_SLOT_COUNT);

    for (guint i = 0; i < databases->len; i++) {
        sim_inspection_select(self, shard, g_array_index(databases, uint32_t, i));
        for (uint32_t first = 0; first < ORR_SLOT_COUNT; first += GROUP_SIZE) {
            count_group(self, shard, first, wanted, keys);
        }
    }
    sim_inspection_select(self, shard, 0);
    return keys;
}

/* Redis 8 counts no keys in a slot that it neither owns nor imports, but DBSIZE has them. */
static bool
hides_keys(SimInspection *self, const SimInspected *node)
{
    SimServer *server = node->server;
    const char *state =
        sim_answer_string(sim_servers_call(self->servers, server, "CLUSTER INFO"));

    if (strstr(state, "cluster_slot_migration_active_tasks:0") == NULL ||
        strstr(state, "cluster_slot_migration_active_trim_running:0") == NULL) {
        return false;
    }
    sim_servers_ask(self->servers, server, NULL, "MULTI");
    sim_servers_ask(self->servers, server, NULL, "DBSIZE");
    sim_servers_ask(self->servers, server, NULL, "CLUSTER SLOT-STATS SLOTSRANGE 0 16383");
    for (guint i = 0; i < node->view->open->len; i++) {
        const SimPlanOpen *open = &g_array_index(node->view->open, SimPlanOpen, i);

        if (open->importing) {
            sim_servers_ask(self->servers, server, NULL, "CLUSTER COUNTKEYSINSLOT %n",
                            (int64_t)open->slot);
        }
    }

    const SimAnswer *all = sim_servers_call(self->servers, server, "EXEC");
    const SimAnswer *slots = sim_answer_at(all, 1);
    int64_t keys = sim_answer_at(all, 0)->integer;

    for (size_t i = 0; i < slots->count; i++) {
        keys -= sim_answer_get(sim_answer_at(&slots->items[i], 1), "key-count")->integer;
    }
    for (size_t i = 2; i < all->count; i++) {
        keys -= all->items[i].integer;
    }
    return keys > 0;
}

/* Each slot is importing only within the transaction, so no client sees that. */
static void
reveal_group(SimInspection *self, uint32_t shard, uint32_t first, const bool *wanted,
             uint64_t *keys)
{
    SimServer *server = self->nodes[shard].server;
    uint32_t slots[GROUP_SIZE];
    size_t count = 0;

    sim_servers_ask(self->servers, server, NULL, "MULTI");
    for (uint32_t slot = first; slot < first + GROUP_SIZE; slot++) {
        if (wanted[slot] && self->owner[slot] != ORR_SLOT_UNOWNED) {
            slots[count++] = slot;
            sim_servers_ask(self->servers, server, NULL, "CLUSTER SETSLOT %n IMPORTING %s",
                            (int64_t)slot, self->shards->all[self->owner[slot]].id);
            sim_servers_ask(self->servers, server, NULL, "CLUSTER COUNTKEYSINSLOT %n",
                            (int64_t)slot);
            sim_servers_ask(self->servers, server, NULL, "CLUSTER SETSLOT %n STABLE",
                            (int64_t)slot);
        }
    }

    const SimAnswer *all = sim_servers_call(self->servers, server, "EXEC");

    note_error(self, shard, all);
    for (size_t i = 0; i < count; i++) {
        keys[slots[i]] = (uint64_t)MAX(sim_answer_at(all, 3 * i + 1)->integer, 0);
    }
    sim_shards_wait(self->shards, 0);
}

static void
reveal(SimInspection *self, uint32_t shard, bool *wanted, uint64_t *keys)
{
    const SimInspected *node = &self->nodes[shard];

    if (!self->shards->is_redis || node->databases->len == 0 || !hides_keys(self, node)) {
        return;
    }
    for (guint i = 0; i < node->view->open->len; i++) {
        wanted[g_array_index(node->view->open, SimPlanOpen, i).slot] = false;
    }
    for (uint32_t first = 0; first < ORR_SLOT_COUNT; first += GROUP_SIZE) {
        reveal_group(self, shard, first, wanted, keys);
    }
}

void
sim_inspection_find_strays(SimInspection *self)
{
    g_autofree bool *foreign = g_new(bool, ORR_SLOT_COUNT);

    for (uint32_t shard = 0; shard < self->shards->count; shard++) {
        for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
            foreign[slot] = self->owner[slot] != shard;
        }

        g_autofree uint64_t *keys = sim_inspection_count(self, shard, foreign);

        reveal(self, shard, foreign, keys);
        for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
            SimStray stray = {(uint16_t)slot, shard, keys[slot]};

            if (stray.keys != 0) {
                g_array_append_val(self->strays, stray);
            }
        }
    }
}
