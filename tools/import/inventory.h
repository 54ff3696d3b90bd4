/* inventory.h - what a scenario has to know of a real cluster.
 *
 *   inventory.c      nodes, shards, hosts and zones, from the map
 *   settings.c       the settings that bear on failures, from a redis.conf
 *   servers.c        the same, and zones and load, from INFO and CONFIG GET
 *   scenario_text.c  the scenario
 *
 * Settings are numbers of a fixed list of rows. No other setting is asked for or kept, so no
 * password can reach the scenario.
 */
#ifndef SIM_IMPORT_INVENTORY_H
#define SIM_IMPORT_INVENTORY_H

#include <setting.h>

#include "plan/survey.h"

typedef struct SimImportNode {
    const SimPlanNode *entry;
    uint32_t shard; /* counted from 0; the first nodes are the primaries of the shards */
    uint32_t owner; /* the number of its primary in the map */
    const char *ip;
    char *zone;      /* or NULL */
    int64_t *values; /* one for each row of settings */
} SimImportNode;

typedef struct SimImportLoad {
    bool known;
    uint64_t per_second;
    uint64_t commands; /* since the primaries started */
    uint64_t reads;    /* of these */
} SimImportLoad;

typedef struct SimInventory {
    const SimPlanNodes *map;
    GArray *nodes; /* of SimImportNode */
    uint32_t shard_count;
    OrrLike like;
    char *server;     /* such as "Valkey 9.1.0"; NULL: unknown */
    GPtrArray *rows;  /* of ConfigSetting */
    GPtrArray *notes; /* texts: what is left out or guessed */
    SimImportLoad load;
} SimInventory;

/* `map` and `informant`, the host of nodes without an address, must live as long. NULL: *error
 * says that slots have no owner. */
SimInventory *sim_inventory_new(const SimPlanNodes *map, const char *informant, GError **error);
void sim_inventory_free(SimInventory *self);
G_DEFINE_AUTOPTR_CLEANUP_FUNC(SimInventory, sim_inventory_free)
void sim_inventory_note(SimInventory *self, const char *format, ...) G_GNUC_PRINTF(2, 3);
/* Takes "NODE=ZONE", where NODE is an IP address, IP:PORT or an announced host name. */
bool sim_inventory_set_zone(SimInventory *self, const char *pair, GError **error);

static inline SimImportNode *
sim_inventory_node(const SimInventory *self, guint index)
{
    return &g_array_index(self->nodes, SimImportNode, index);
}

/* Chooses the rows of this server, and gives all nodes its defaults. Call it once, before the
 * functions below. */
void sim_inventory_set_like(SimInventory *self, OrrLike like);
/* The name under which the server and the scenario know a row. */
const char *sim_inventory_row_name(const ConfigSetting *row);
/* The value that a scenario of this server has unless it says otherwise. */
int64_t sim_inventory_row_default(const SimInventory *self, const ConfigSetting *row);
/* Gives all nodes the settings of a redis.conf. */
bool sim_inventory_read_conf(SimInventory *self, const char *path, GError **error);

/* Asks the first primary which server it is. */
bool sim_inventory_ask_server(SimInventory *self, const SimSurvey *survey, OrrLike *like,
                              GError **error);
/* Asks all nodes for zone, load and settings. A node that does not tell them gets a note. */
void sim_inventory_ask_nodes(SimInventory *self, const SimSurvey *survey);

/* `source` is the address or file. The caller owns the text. */
char *sim_inventory_scenario(SimInventory *self, const char *source);

#endif
