/* The settings that bear on failures, and how a redis.conf sets them. */
#include <brief.h>
#include <redis_conf.h>
#include <string.h>

#include "cli/fault.h"
#include "inventory.h"

/* Scenarios take these two although orreryd has no such settings. */
static const ConfigSetting appendonly = {
    .name = "appendonly", .type = CONFIG_SETTING_YES_NO, .max = 1};
static const ConfigSetting validity = {.name = "cluster-replica-validity-factor",
                                       .type = CONFIG_SETTING_COUNT,
                                       .max = CONFIG_VALIDITY_FACTOR_MAX};

static bool
bears_on_failures(const ConfigSetting *row)
{
    static const char *const groups[] = {"Decisions", "Failure detection", "Election",
                                         "Replication", NULL};

    return row->type != CONFIG_SETTING_TEXT &&
           (g_strv_contains(groups, row->group) || strcmp(row->name, "appendfsync") == 0 ||
            strcmp(row->name, "active-replica") == 0);
}

const char *
sim_inventory_row_name(const ConfigSetting *row)
{
    return row->redis != NULL ? row->redis : row->name;
}

int64_t
sim_inventory_row_default(const SimInventory *self, const ConfigSetting *row)
{
    OrrSettings settings = orr_settings_like(self->like);

    if (row == &appendonly || row == &validity) {
        return row == &validity ? 10 : 1;
    }
    return config_setting_get(row, &settings);
}

static void
add_row(SimInventory *self, const ConfigSetting *row)
{
    g_ptr_array_add(self->rows, (gpointer)(uintptr_t)row);
}

void
sim_inventory_set_like(SimInventory *self, OrrLike like)
{
    const ConfigSetting *row = NULL;

    self->like = like;
    for (size_t i = 0; (row = config_setting_at(i)) != NULL; i++) {
        if (bears_on_failures(row) &&
            (like == ORR_LIKE_ORRERYD ||
             (row->redis != NULL && strcmp(row->name, "active-replica") != 0))) {
            add_row(self, row);
        }
    }
    if (like != ORR_LIKE_ORRERYD) {
        add_row(self, &appendonly);
        add_row(self, &validity);
    }
    for (guint i = 0; i < self->nodes->len; i++) {
        SimImportNode *node = sim_inventory_node(self, i);

        node->values = g_new0(int64_t, self->rows->len);
        for (guint k = 0; k < self->rows->len; k++) {
            row = self->rows->pdata[k];
            node->values[k] = sim_inventory_row_default(self, row);
            /* Redis itself keeps no log by default. */
            if (row == &appendonly ||
                (node->entry->no_failover && strcmp(row->name, "failover") == 0)) {
                node->values[k] = 0;
            }
        }
    }
}

static const ConfigSetting *
row_of(const char *key)
{
    if (strcmp(key, validity.name) == 0 || strcmp(key, "cluster-slave-validity-factor") == 0) {
        return &validity;
    }
    return strcmp(key, appendonly.name) == 0 ? &appendonly : config_setting_find(key);
}

/* Returns what is wrong with the value, owned by the caller; or NULL. */
static char *
take_line(SimInventory *self, const char *key, const char *words)
{
    g_autofree char *unquoted = config_redis_unquote(words);
    g_autofree char *value = g_ascii_strdown(unquoted, -1); /* Redis ignores the case */
    /* If a line end is missing, the rest of the line may be a `requirepass`. */
    g_autofree char *first = g_strndup(unquoted, strcspn(unquoted, " \t\r"));
    g_autofree char *shown = config_brief(first);
    g_autofree char *why = NULL;
    int64_t number = 0;
    guint index = 0;

    if (strcmp(key, "include") == 0) {
        sim_inventory_note(
            self, "The included file %s is not read; name it with another --config.", shown);
    }
    if (!g_ptr_array_find(self->rows, row_of(key), &index)) {
        return NULL;
    }
    if (!config_setting_read_as(row_of(key), key, value, &number, &why)) {
        return g_strdup_printf("%s: `%s%s` %s", key, shown,
                               strcmp(first, unquoted) != 0 ? " ..." : "", why);
    }
    for (guint i = 0; i < self->nodes->len; i++) {
        SimImportNode *node = sim_inventory_node(self, i);

        /* The file is that of one node; the map knows which replicas never take over. */
        if (!node->entry->no_failover || strcmp(row_of(key)->name, "failover") != 0) {
            node->values[index] = number;
        }
    }
    return NULL;
}

bool
sim_inventory_read_conf(SimInventory *self, const char *path, GError **error)
{
    size_t size = 0;
    g_autofree char *text = sim_fault_read_text(path, &size, error);
    g_auto(GStrv) lines = text != NULL ? g_strsplit(text, "\n", -1) : NULL;
    bool is_conf = false;

    if (text == NULL) {
        return false;
    }
    for (unsigned i = 0; lines[i] != NULL; i++) {
        g_autofree char *key = NULL;
        g_autofree char *value = NULL;
        g_autofree char *why = NULL;

        if (g_strstrip(lines[i])[0] == '#' || !config_redis_split(lines[i], &key, &value)) {
            continue;
        }
        is_conf |=
            row_of(key) != NULL || config_redis_is_other(key) || strcmp(key, "include") == 0;
        why = take_line(self, key, value);
        if (why != NULL) {
            g_set_error(error, SIM_FAULT, SIM_FAULT_DATA, "%s:%u:1: %s", path, i + 1, why);
            return false;
        }
    }
    if (!is_conf) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_DATA,
                    "%s:1:1: this is no redis.conf: it has no line such as `port 6379`", path);
    }
    return is_conf;
}
