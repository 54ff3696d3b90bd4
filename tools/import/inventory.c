#include "inventory.h"

#include <brief.h>
#include <string.h>

#include "cli/fault.h"

#define CHAIN_MAX 8u /* replicas of replicas */

static void
clear_node(gpointer data)
{
    SimImportNode *node = data;

    g_free(node->zone);
    g_free(node->values);
}

void
sim_inventory_note(SimInventory *self, const char *format, ...)
{
    va_list arguments;

    va_start(arguments, format);
    g_ptr_array_add(self->notes, g_strdup_vprintf(format, arguments));
    va_end(arguments);
}

static void
add_node(SimInventory *self, const SimPlanNode *entry, uint32_t shard, uint32_t owner,
         const char *informant)
{
    SimImportNode node = {.entry = entry,
                          .shard = shard,
                          .owner = owner,
                          .ip = entry->ip != NULL ? entry->ip : informant,
                          .zone = g_strdup(entry->zone)};

    g_array_append_val(self->nodes, node);
}

/* Shards are in the order of their first slots, so that all nodes give the same scenario. */
static bool
add_primaries(SimInventory *self, const char *informant, GError **error)
{
    const SimPlanNodes *map = self->map;
    g_autofree bool *added = g_new0(bool, map->nodes->len);

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint16_t owner = map->owner[slot];

        if (owner == ORR_SLOT_UNOWNED) {
            g_set_error(error, SIM_FAULT, SIM_FAULT_DATA,
                        "slot %u has no owner. A scenario begins with a whole cluster: repair "
                        "it first, or save all lines of CLUSTER NODES",
                        (unsigned)slot);
            return false;
        }
        if (!added[owner]) {
            added[owner] = true;
            add_node(self, sim_plan_node(map, owner), self->shard_count++, owner, informant);
        }
    }
    for (uint32_t i = 0; i < map->nodes->len; i++) {
        if (sim_plan_node(map, i)->failed) {
            sim_inventory_note(self, "%s has failed, and is left out.",
                               sim_plan_node(map, i)->address);
        } else if (!added[i]) {
            add_node(self, sim_plan_node(map, i), self->shard_count++, i, informant);
        }
    }
    return true;
}

/* The id of the primary at the end of a chain of replicas. */
static const char *
primary_of(const SimPlanNodes *map, const SimPlanNode *replica)
{
    const char *id = replica->primary;

    for (unsigned step = 0; step < CHAIN_MAX; step++) {
        const char *before = id;

        for (guint i = 0; i < map->replicas->len && id == before; i++) {
            const SimPlanNode *other = &g_array_index(map->replicas, SimPlanNode, i);

            id = strcmp(other->id, id) == 0 ? other->primary : id;
        }
    }
    return id;
}

static gint
compare_nodes(gconstpointer a, gconstpointer b)
{
    const SimImportNode *x = a;
    const SimImportNode *y = b;
    int is_replica = (x->entry->primary[0] != '\0') - (y->entry->primary[0] != '\0');

    if (is_replica != 0) {
        return is_replica;
    }
    return x->shard != y->shard ? (int)x->shard - (int)y->shard
                                : strcmp(x->entry->address, y->entry->address);
}

static void
add_replicas(SimInventory *self, const char *informant)
{
    for (guint i = 0; i < self->map->replicas->len; i++) {
        const SimPlanNode *entry = &g_array_index(self->map->replicas, SimPlanNode, i);
        const char *primary = primary_of(self->map, entry);
        uint32_t shard = 0;

        while (shard < self->shard_count &&
               strcmp(sim_inventory_node(self, shard)->entry->id, primary) != 0) {
            shard++;
        }
        if (entry->failed || shard == self->shard_count) {
            sim_inventory_note(self, "%s %s, and is left out.", entry->address,
                               entry->failed ? "has failed" : "follows no working primary");
        } else {
            add_node(self, entry, shard, sim_inventory_node(self, shard)->owner, informant);
        }
    }
    g_array_sort(self->nodes, compare_nodes);
}

SimInventory *
sim_inventory_new(const SimPlanNodes *map, const char *informant, GError **error)
{
    g_autoptr(SimInventory) self = g_new0(SimInventory, 1);

    self->map = map;
    self->nodes = g_array_new(FALSE, TRUE, sizeof(SimImportNode));
    g_array_set_clear_func(self->nodes, clear_node);
    self->rows = g_ptr_array_new();
    self->notes = g_ptr_array_new_with_free_func(g_free);
    if (!add_primaries(self, informant, error)) {
        return NULL;
    }
    add_replicas(self, informant);
    if (map->open->len > 0) {
        sim_inventory_note(self, "Slots that are moving count as their owners'.");
    }
    return g_steal_pointer(&self);
}

void
sim_inventory_free(SimInventory *self)
{
    if (self != NULL) {
        g_array_unref(self->nodes);
        g_ptr_array_unref(self->rows);
        g_ptr_array_unref(self->notes);
        g_free(self->server);
        g_free(self);
    }
}

static bool
is_called(const SimImportNode *node, const char *name)
{
    const char *announced = node->entry->host; /* with a port */

    return sim_access_same_address(node->ip, name) ||
           sim_access_same_address(node->entry->address, name) ||
           g_strcmp0(announced, name) == 0 ||
           (announced != NULL && g_str_has_prefix(announced, name) &&
            announced[strlen(name)] == ':');
}

bool
sim_inventory_set_zone(SimInventory *self, const char *pair, GError **error)
{
    g_auto(GStrv) sides = g_strsplit(pair, "=", 2);
    g_autofree char *shown = config_brief(pair);
    bool found = false;

    if (g_strv_length(sides) != 2 || sides[1][0] == '\0') {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE, "--zones wants NODE=ZONE, not '%s'",
                    shown);
        return false;
    }
    for (guint i = 0; i < self->nodes->len; i++) {
        SimImportNode *node = sim_inventory_node(self, i);

        if (is_called(node, sides[0])) {
            g_free(node->zone);
            node->zone = g_strdup(sides[1]);
            found = true;
        }
    }
    if (!found) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "--zones '%s' names no node; give an IP address, IP:PORT or a host name as "
                    "CLUSTER NODES prints it",
                    shown);
    }
    return found;
}
