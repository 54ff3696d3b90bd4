/* Writes an inventory as a scenario. */
#include <problems.h>
#include <rewrite.h>
#include <stdio.h>
#include <string.h>

#include "cli/text.h"
#include "inventory.h"

#define RANGES_PER_SHARD_MAX 4u /* on average; more make the file long, and change nothing */
#define GROUPS_MAX 512u         /* Each makes two variants, and a scenario has 1024 at most. */
#define NAME_SIZE_MAX 48u
#define RATE_MIN 200u /* commands per second in the scenario */
#define RATE_MAX 1000u
#define ADDRESSES_PER_LINE 4u
#define FAULT_AT_S 5
#define RECOVERY_S 15

/* The nodes of a host or zone. */
typedef struct Group {
    const char *label; /* as the cluster names it */
    char *name;        /* as the scenario does */
    GString *nodes;
    guint count;
} Group;

static void
group_free(gpointer data)
{
    Group *group = data;

    g_free(group->name);
    g_string_free(group->nodes, TRUE);
    g_free(group);
}

static gboolean
has_name(gconstpointer group, gconstpointer name)
{
    return strcmp(((const Group *)group)->name, name) == 0;
}

static gboolean
has_label(gconstpointer group, gconstpointer label)
{
    return strcmp(((const Group *)group)->label, label) == 0;
}

/* The prefix keeps names apart from the words of the language. */
static char *
new_name(GPtrArray *groups, const char *prefix, const char *label)
{
    g_autofree char *plain = g_strndup(label, NAME_SIZE_MAX);
    char *name = NULL;

    g_strcanon(plain, G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS "_-", '-');
    prefix = g_str_has_prefix(plain, prefix) ? "" : prefix;
    name = g_strconcat(prefix, plain, NULL);
    for (unsigned i = 2; g_ptr_array_find_with_equal_func(groups, name, has_name, NULL); i++) {
        g_free(name);
        name = g_strdup_printf("%s%s-%u", prefix, plain, i);
    }
    return name;
}

static gint
compare_groups(gconstpointer a, gconstpointer b)
{
    return strcmp((*(Group *const *)a)->name, (*(Group *const *)b)->name);
}

static GPtrArray *
groups_of(const SimInventory *self, bool zones)
{
    GPtrArray *groups = g_ptr_array_new_with_free_func(group_free);

    for (guint i = 0; i < self->nodes->len; i++) {
        const SimImportNode *node = sim_inventory_node(self, i);
        const char *label = zones ? node->zone : node->ip;
        guint index = groups->len;
        Group *group = NULL;

        if (label == NULL) {
            continue;
        }
        if (!g_ptr_array_find_with_equal_func(groups, label, has_label, &index)) {
            group = g_new0(Group, 1);
            *group = (Group){label, new_name(groups, zones ? "zone-" : "host-", label),
                             g_string_new(NULL), 0};
            g_ptr_array_add(groups, group);
        }
        group = groups->pdata[index];
        g_string_append_printf(group->nodes, "%sn%u", group->count++ > 0 ? " " : "", i + 1);
    }
    g_ptr_array_sort(groups, compare_groups);
    return groups;
}

static void
write_groups(GString *out, const char *key, const GPtrArray *groups)
{
    if (groups->len > 0) {
        g_string_append_printf(out, "  %s:\n", key);
    }
    for (guint i = 0; i < groups->len; i++) {
        const Group *group = groups->pdata[i];

        g_string_append_printf(out, "    %s: %s\n", group->name, group->nodes->str);
    }
}

/* YAML allows only printable UTF-8, also in a comment. */
static void
write_comment(GString *out, const char *text)
{
    g_autofree char *escaped = g_strescape(text, "\"\\");

    g_string_append_printf(out, "# %s\n", escaped);
}

static void
write_shards(GString *out, const SimInventory *self)
{
    g_string_append(out, "  shards:  # the primary first\n");
    for (uint32_t shard = 0; shard < self->shard_count; shard++) {
        g_autoptr(GString) addresses = g_string_new(NULL);

        g_string_append_printf(out, "    s%u:", shard + 1);
        for (guint i = 0; i < self->nodes->len; i++) {
            const SimImportNode *node = sim_inventory_node(self, i);

            if (node->shard == shard) {
                g_string_append_printf(out, " n%u", i + 1);
                g_string_append_printf(addresses, " %s:%u", node->ip, node->entry->port);
            }
        }
        g_string_append(out, "  ");
        write_comment(out, addresses->str + 1);
    }
}

static void
write_ranges(GString *out, const uint16_t *owners, uint32_t owner)
{
    for (unsigned first = 0, last = 0; first < ORR_SLOT_COUNT; first = ++last) {
        while (last + 1 < ORR_SLOT_COUNT && owners[last + 1] == owners[first]) {
            last++;
        }
        if (owners[first] == owner && first == last) {
            g_string_append_printf(out, " %u", first);
        } else if (owners[first] == owner) {
            g_string_append_printf(out, " %u..%u", first, last);
        }
    }
}

static void
write_slots(GString *out, const SimInventory *self)
{
    const uint16_t *owners = self->map->owner;
    g_autofree unsigned *counts = g_new0(unsigned, self->map->nodes->len);
    unsigned ranges = 0;
    unsigned next = 0;
    bool scattered = false;

    for (unsigned slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        counts[owners[slot]]++;
        ranges += slot == 0 || owners[slot] != owners[slot - 1];
    }
    scattered = ranges > RANGES_PER_SHARD_MAX * self->shard_count;
    g_string_append(out, "  slots:");
    if (scattered) {
        g_string_append_printf(out, "  # as many as each shard has in the %u real ranges",
                               ranges);
    }
    for (uint32_t shard = 0; shard < self->shard_count; shard++) {
        uint32_t owner = sim_inventory_node(self, shard)->owner;

        if (counts[owner] == 0) {
            continue;
        }
        g_string_append_printf(out, "\n    s%u:", shard + 1);
        if (scattered) {
            g_string_append_printf(out, " %u..%u", next, next + counts[owner] - 1);
            next += counts[owner];
        } else {
            write_ranges(out, owners, owner);
        }
    }
    g_string_append_c(out, '\n');
}

/* The value that most nodes have, if a majority has one. Boyer and Moore, "MJRTY", 1981. */
static int64_t
usual_value(const SimInventory *self, guint row)
{
    int64_t usual = 0;
    unsigned lead = 0;

    for (guint i = 0; i < self->nodes->len; i++) {
        int64_t value = sim_inventory_node(self, i)->values[row];

        usual = lead == 0 ? value : usual;
        lead = value == usual ? lead + 1 : lead - 1;
    }
    return usual;
}

static void
write_setting(GString *out, const char *before, const ConfigSetting *row, int64_t value)
{
    g_autofree char *text = config_setting_format_redis(row, value);

    g_string_append_printf(out, "%s%s: %s", before, sim_inventory_row_name(row), text);
}

/* Returns the longest node timeout. */
static OrrTime
write_settings(GString *out, const SimInventory *self)
{
    const ConfigSetting *timeout = config_setting_find("node-timeout");
    g_autofree int64_t *usual = g_new(int64_t, self->rows->len);
    OrrTime longest = 0;

    g_string_append(out, "  settings:");
    for (guint k = 0; k < self->rows->len; k++) {
        const ConfigSetting *row = self->rows->pdata[k];

        usual[k] = usual_value(self, k);
        if (row == timeout || usual[k] != sim_inventory_row_default(self, row)) {
            write_setting(out, "\n    ", row, usual[k]);
        }
    }
    for (guint i = 0; i < self->nodes->len; i++) {
        const int64_t *values = sim_inventory_node(self, i)->values;
        g_autoptr(GString) own = g_string_new(NULL);

        for (guint k = 0; k < self->rows->len; k++) {
            longest = self->rows->pdata[k] == timeout ? MAX(longest, values[k]) : longest;
            if (values[k] != usual[k]) {
                write_setting(own, own->len > 0 ? ", " : "", self->rows->pdata[k], values[k]);
            }
        }
        if (own->len > 0) {
            g_string_append_printf(out, "\n    n%u: {%s}", i + 1, own->str);
        }
    }
    g_string_append_c(out, '\n');
    return longest;
}

static void
write_workload(GString *out, const SimInventory *self)
{
    const SimImportLoad *load = &self->load;
    unsigned half = (unsigned)CLAMP(load->per_second, RATE_MIN, RATE_MAX) / 2;
    unsigned reads = 50;

    g_string_append(out, "\nworkload:");
    if (load->known) {
        /* One command may read many keys, and a scenario without writes would show no loss. */
        reads = (unsigned)MIN(100.0 * (double)load->reads / (double)MAX(load->commands, 1), 90);
        g_string_append_printf(out, "  # The cluster served " SIM_U64 " commands a second.",
                               load->per_second);
    }
    g_string_append_printf(
        out,
        "\n  - outside: clients 4  rate %u/s  keys unique  mix set %u get %u  timeout 1s\n"
        "  - inside: clients %u  attached to n1..n%u  rate %u/s  keys unique  mix set %u get "
        "%u  "
        "timeout 1s\n",
        half, 100 - reads, reads, self->nodes->len, self->nodes->len, half, 100 - reads, reads);
}

/* The loss of all nodes needs no simulation. */
static void
add_victims(GPtrArray *victims, const SimInventory *self, const GPtrArray *groups)
{
    for (guint i = 0; i < groups->len; i++) {
        const Group *group = groups->pdata[i];

        if (group->count < self->nodes->len) {
            g_ptr_array_add(victims, g_strdup(group->name));
        }
    }
}

/* The scenario would show such nodes as survivors of the loss of every zone. */
static void
warn_of_nodes_without_zone(SimInventory *self)
{
    g_autoptr(GString) names = g_string_new(NULL);
    g_autofree char *visible = NULL;

    for (guint i = 0; i < self->nodes->len; i++) {
        const SimImportNode *node = sim_inventory_node(self, i);

        if (node->zone == NULL) {
            g_string_append_printf(names, "%sn%u (%s:%u)", names->len > 0 ? ", " : "", i + 1,
                                   node->ip, node->entry->port);
        }
    }
    if (names->len == 0) {
        return;
    }
    g_string_prepend(names,
                     "These nodes have no zone, so they survive the loss of every zone: ");
    g_string_append(names, ". --zones NODE=ZONE,... gives them one.");
    sim_inventory_note(self, "%s", names->str);
    visible = config_visible(names->str);
    fprintf(stderr, "warning: %s\n", visible);
}

/* Redis takes snapshots by default, so this holds with and without a line `save`. */
static void
note_snapshots(SimInventory *self)
{
    unsigned count = 0;

    for (guint k = 0; k < self->rows->len; k++) {
        const ConfigSetting *row = self->rows->pdata[k];

        for (guint i = 0; strcmp(row->name, "appendonly") == 0 && i < self->nodes->len; i++) {
            count += sim_inventory_node(self, i)->values[k] == 0;
        }
    }
    if (count > 0) {
        sim_inventory_note(
            self,
            "`save` is left out, because snapshots are not simulated: %u of %u nodes have "
            "no append-only file, and come back empty after a crash.",
            count, self->nodes->len);
    }
}

/* The pages of a report read the addresses from this text. */
static void
write_source(GString *out, const SimInventory *self)
{
    g_string_append(out, "source: >-");
    for (guint i = 0; i < self->nodes->len; i++) {
        const SimImportNode *node = sim_inventory_node(self, i);
        g_autofree char *ip = g_strescape(node->ip, NULL);

        g_string_append_printf(out, "%sn%u at %s:%u%s",
                               i % ADDRESSES_PER_LINE == 0 ? "\n  " : " ", i + 1, ip,
                               node->entry->port, i + 1 < self->nodes->len ? "," : "\n");
    }
}

static GPtrArray *
victims_of(SimInventory *self, const GPtrArray *zones, const GPtrArray *hosts)
{
    GPtrArray *victims = g_ptr_array_new_with_free_func(g_free);

    add_victims(victims, self, zones);
    add_victims(victims, self, hosts);
    if (zones->len == 0) {
        sim_inventory_note(self, "No node names its zone; --zones NODE=ZONE,... does.");
    } else if (zones->len == 1) {
        sim_inventory_note(self, "There is only one zone.");
    }
    if (zones->len > 0) {
        warn_of_nodes_without_zone(self);
    }
    if (hosts->len == 1) {
        sim_inventory_note(self,
                           "All nodes are on one host, so the variants take single nodes.");
        for (guint i = 0; i < self->nodes->len; i++) {
            g_ptr_array_add(victims, g_strdup_printf("n%u", i + 1));
        }
    }
    if (victims->len > GROUPS_MAX) {
        sim_inventory_note(self, "Only %u of %u zones and hosts have variants.", GROUPS_MAX,
                           victims->len);
        g_ptr_array_set_size(victims, GROUPS_MAX);
    }
    return victims;
}

static void
write_faults(GString *out, const GPtrArray *victims, int64_t patience_s)
{
    g_string_append_printf(out, "\ntimeline:\n  - %ds: power off %s as fault\n", FAULT_AT_S,
                           (const char *)victims->pdata[0]);
    g_string_append_printf(out,
                           "settle:\n  at: " SIM_I64 "s  # All hosts and links come back.\n",
                           FAULT_AT_S + patience_s + 3);
    g_string_append(out, "\nvariants:\n");
    for (guint i = 0; i < victims->len; i++) {
        const char *name = victims->pdata[i];

        g_string_append_printf(out, "  lose-%s: timeline.%ds=power off %s as fault\n", name,
                               FAULT_AT_S, name);
        g_string_append_printf(
            out, "  isolate-%s: timeline.%ds=isolate %s with its clients as fault\n", name,
            FAULT_AT_S, name);
    }
    g_string_append_printf(out,
                           "\neventually:\n"
                           "  - within " SIM_I64
                           "s of fault: all requests of outside succeed for 2s\n"
                           "finally:\n"
                           "  - no acknowledged write is lost until fault -2s\n"
                           "measure:\n"
                           "  - failover time\n"
                           "  - writes lost\n",
                           patience_s);
}

char *
sim_inventory_scenario(SimInventory *self, const char *source)
{
    g_autoptr(GPtrArray) zones = groups_of(self, true);
    g_autoptr(GPtrArray) hosts = groups_of(self, false);
    g_autoptr(GPtrArray) victims = victims_of(self, zones, hosts);
    g_autoptr(GString) cluster = g_string_new(NULL);
    g_autofree char *name =
        g_strdup_printf("%s at %s", self->server != NULL ? self->server : "cluster", source);
    g_autofree char *plain = g_strescape(name, "\"\\");
    g_autofree char *quoted = config_yaml_text(plain);
    GString *out =
        g_string_new("# `orrery compare FILE` shows which faults this cluster survives.\n");
    int64_t patience_s = 0;

    g_string_append_printf(cluster, "\ncluster:\n  nodes: n1..n%u\n", self->nodes->len);
    write_shards(cluster, self);
    write_slots(cluster, self);
    write_groups(cluster, "hosts", hosts);
    write_groups(cluster, "zones", zones);
    patience_s = 2 * write_settings(cluster, self) / ORR_NS_PER_S + 6;
    note_snapshots(self);
    for (guint i = 0; i < self->notes->len; i++) {
        write_comment(out, self->notes->pdata[i]);
    }
    g_string_append_printf(
        out, "scenario: %s\nversion: 1\nlike: %s\nseed: 1..100\nrun: " SIM_I64 "s\n", quoted,
        config_like_words[self->like], FAULT_AT_S + patience_s + 3 + RECOVERY_S);
    write_source(out, self);
    g_string_append(out, cluster->str);
    write_workload(out, self);
    write_faults(out, victims, patience_s);
    return g_string_free(out, FALSE);
}
