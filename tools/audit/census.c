#include "census.h"
#include "cli/json.h"
#include "cli/table.h"
#include "remote/scan_check.h"

#include <string.h>

typedef struct Row {
    SimCensus *census;
    SimServer *server;
    bool measure;
    uint64_t keys;
    uint64_t bytes;
} Row;

/* The keys are the last `count` of the census. */
static void
measure_keys(Row *row, const OrrBytes *keys, size_t count)
{
    SimCensus *self = row->census;
    SimServers *servers = self->walk->servers;
    SimAnswer *types[SIM_WALK_BATCH_MAX] = {NULL};
    SimAnswer *sizes[SIM_WALK_BATCH_MAX] = {NULL};

    for (size_t i = 0; i < count; i++) {
        SimServer *owner = servers->owner[orr_slot_of_key(keys[i])];

        owner = owner != NULL ? owner : row->server;
        sim_servers_ask(servers, owner, &types[i], "TYPE %b", keys[i]);
        sim_servers_ask(servers, owner, &sizes[i], "MEMORY USAGE %b", keys[i]);
    }
    sim_servers_wait(servers);
    for (size_t i = 0; i < count; i++) {
        const char *type = types[i]->type == ORR_ITEM_SIMPLE ? types[i]->text : "unknown";
        SimCensusKey *key = sim_census_key(self, self->keys->len - count + i);
        uint64_t *number = g_tree_lookup(self->types, type);

        if (number == NULL) {
            number = g_new0(uint64_t, 1);
            g_tree_insert(self->types, g_strdup(type), number);
        }
        (*number)++;
        key->bytes = (uint64_t)MAX(sizes[i]->integer, 0);
        row->bytes += key->bytes;
        self->unmeasured += sim_answer_is_error(sizes[i]);
        sim_answer_free(types[i]);
        sim_answer_free(sizes[i]);
    }
}

/* Returns true if the name is new. SCAN may return a key twice, which is no duplicate; nor are
 * the parts of a hash that is spread by field. */
static bool
count_key(Row *row, OrrBytes key)
{
    SimCensus *self = row->census;
    g_autoptr(GBytes) name = g_bytes_new(key.data, key.size);
    const SimServer *holder = g_hash_table_lookup(self->holders, name);
    uint16_t slot = orr_slot_of_key(key);

    if (holder == row->server) {
        return false;
    }
    row->keys++;
    self->slots[slot] = true;
    self->duplicates += !self->spread && holder != NULL;
    self->misplaced += !self->spread && self->walk->servers->owner[slot] != row->server;
    if (holder == NULL) {
        SimCensusKey entry = {.name = g_bytes_ref(name),
                              .database = self->walk->servers->database};

        g_array_append_val(self->keys, entry);
    }
    g_hash_table_insert(self->holders, g_bytes_ref(name), row->server);
    return holder == NULL;
}

static void
on_keys(void *context, SimServer *server, const OrrBytes *keys, size_t count)
{
    Row *row = context;
    SimCensus *self = row->census;
    OrrBytes fresh[SIM_WALK_BATCH_MAX];
    size_t fresh_count = 0;

    if (self->keys->len + count > SIM_CENSUS_KEYS_MAX) {
        sim_server_give_up(server, "too many keys; select fewer with --slots");
        return;
    }
    for (size_t i = 0; i < count; i++) {
        if (count_key(row, keys[i])) {
            fresh[fresh_count++] = keys[i];
        }
    }
    if (row->measure) {
        measure_keys(row, fresh, fresh_count);
    }
    g_snprintf(self->walk->status, sizeof self->walk->status, "%u keys found", self->keys->len);
}

static int
compare_names(gconstpointer a, gconstpointer b, gpointer unused)
{
    (void)unused;
    return strcmp(a, b);
}

/* After a failover, the failed node is still listed as a primary, but without slots. */
static bool
counts(const SimServers *servers, const SimServer *server)
{
    return sim_server_owns_slots(servers, server) ||
           (server->is_primary && server->trouble == NULL);
}

static void
clear_key(gpointer data)
{
    g_bytes_unref(((SimCensusKey *)data)->name);
}

static void
scan_databases(SimCensus *self)
{
    SimWalk *walk = self->walk;
    uint64_t total = 0;

    for (guint database = 0; database < walk->databases->len; database++) {
        sim_walk_select(walk, database);
        for (guint i = 0; i < self->rows->len; i++) {
            total += sim_walk_size(walk, g_array_index(self->rows, Row, i).server);
        }
    }
    sim_walk_begin(walk, total);
    sim_walk_pace(walk, 0);
    for (guint database = 0; database < walk->databases->len; database++) {
        sim_walk_select(walk, database);
        for (guint i = 0; i < self->rows->len; i++) {
            Row *row = &g_array_index(self->rows, Row, i);

            sim_walk_scan(walk, row->server, on_keys, row);
        }
        g_hash_table_remove_all(self->holders);
    }
}

SimCensus *
sim_census_new(SimWalk *walk, bool measure)
{
    SimCensus *self = g_new0(SimCensus, 1);
    SimScanCheck check = sim_scan_check_begin(walk->servers);
    g_autofree char *doubt = NULL;

    self->walk = walk;
    self->keys = g_array_new(FALSE, FALSE, sizeof(SimCensusKey));
    g_array_set_clear_func(self->keys, clear_key);
    self->warnings = g_ptr_array_new_with_free_func(g_free);
    self->holders =
        g_hash_table_new_full(g_bytes_hash, g_bytes_equal, (GDestroyNotify)g_bytes_unref, NULL);
    self->rows = g_array_new(FALSE, FALSE, sizeof(Row));
    self->types = g_tree_new_full(compare_names, NULL, g_free, g_free);
    for (guint i = 0; i < walk->servers->all->len; i++) {
        Row row = {.census = self, .server = sim_server(walk->servers, i), .measure = measure};

        if (counts(walk->servers, row.server)) {
            self->spread |= sim_walk_is_spread(walk, row.server);
            g_array_append_val(self->rows, row);
        }
    }
    scan_databases(self);
    for (guint i = 0; i < self->rows->len; i++) {
        Row *row = &g_array_index(self->rows, Row, i);

        self->bytes += row->bytes;
        if (row->server->trouble != NULL) {
            g_ptr_array_add(self->warnings,
                            g_strdup_printf("%s was not counted: %s", row->server->name,
                                            row->server->trouble));
        }
    }
    doubt = self->warnings->len == 0 ? sim_scan_check_end(&check, walk->servers) : NULL;
    if (doubt != NULL) {
        g_ptr_array_add(
            self->warnings,
            g_strdup_printf("%s; run the command again when that has ended", doubt));
    }
    self->is_complete = self->warnings->len == 0;
    sim_scan_check_evictions(walk->servers, self->warnings);
    sim_walk_clear(walk);
    return self;
}

void
sim_census_free(SimCensus *census)
{
    g_array_unref(census->keys);
    g_ptr_array_unref(census->warnings);
    g_hash_table_unref(census->holders);
    g_array_unref(census->rows);
    g_tree_unref(census->types);
    g_free(census);
}

static void
report_rows(const SimCensus *self, GString *text, GString *json)
{
    static const CliColumn columns[] = {
        {"primary", CLI_LEFT, 0, 21}, {"keys", CLI_RIGHT, 1, 12}, {"bytes", CLI_RIGHT, 1, 14}};
    CliTable *table = cli_table_new(columns, G_N_ELEMENTS(columns));

    cli_table_add_titles(table);
    cli_json_array(json, "nodes");
    for (guint i = 0; i < self->rows->len; i++) {
        const Row *row = &g_array_index(self->rows, Row, i);

        cli_table_add(table, "%s", row->server->name);
        cli_table_add(table, SIM_U64, row->keys);
        cli_table_add(table, SIM_U64, row->bytes);
        cli_json_object(json, NULL);
        sim_text_member(json, "node", row->server->name);
        cli_json_uint(json, "keys", row->keys);
        cli_json_uint(json, "bytes", row->bytes);
        cli_json_end_object(json);
    }
    cli_json_end_array(json);
    cli_table_append(table, text);
}

static void
report_databases(const SimCensus *self, GString *text, GString *json)
{
    cli_json_object(json, "databases");
    for (guint first = 0, end = 0; first < self->keys->len; first = end) {
        uint32_t database = sim_census_key(self, first)->database;
        char name[sizeof "4294967295"];

        while (end < self->keys->len && sim_census_key(self, end)->database == database) {
            end++;
        }
        g_snprintf(name, sizeof name, "%u", database);
        cli_json_uint(json, name, end - first);
        if (self->walk->databases->len > 1) {
            g_string_append_printf(text, "  in database %-7u %12u\n", database, end - first);
        }
    }
    cli_json_end_object(json);
}

void
sim_census_report(const SimCensus *census, GString *text, GString *json)
{
    uint32_t slots = 0;

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        slots += census->slots[slot];
    }
    sim_text_member(json, "scope", census->walk->selection->text);
    cli_json_uint(json, "keys", census->keys->len);
    cli_json_uint(json, "bytes", census->bytes);
    cli_json_uint(json, "unmeasured", census->unmeasured);
    cli_json_uint(json, "slots", slots);
    cli_json_uint(json, "duplicates", census->duplicates);
    cli_json_uint(json, "misplaced", census->misplaced);
    report_rows(census, text, json);
    g_string_append_c(text, '\n');
    sim_text_bytes(text, orr_bytes_of_string(census->walk->selection->text));
    g_string_append_printf(text, ": %u keys in %u slots, " SIM_U64 " bytes\n",
                           census->keys->len, slots, census->bytes);
    if (census->unmeasured != 0) {
        g_string_append_printf(
            text, "The bytes leave out " SIM_U64 " keys for which MEMORY USAGE was refused.\n",
            census->unmeasured);
    }
    report_databases(census, text, json);
    cli_json_object(json, "types");
    for (GTreeNode *at = g_tree_node_first(census->types); at != NULL;
         at = g_tree_node_next(at)) {
        const char *type = g_tree_node_key(at);
        const uint64_t *number = g_tree_node_value(at);
        g_autoptr(GString) name = g_string_new("");

        g_string_append_printf(text, "  %-19s %12" G_GUINT64_FORMAT "\n", type, *number);
        sim_text_bytes(name, orr_bytes_of_string(type));
        cli_json_uint(json, name->str, *number);
    }
    cli_json_end_object(json);
    g_string_append_printf(text,
                           SIM_U64 " duplicates; " SIM_U64
                                   " keys on a primary that does not own their slot\n",
                           census->duplicates, census->misplaced);
    sim_text_warnings(text, json, census->warnings);
}
