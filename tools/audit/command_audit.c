/* orrery audit: compares the members of each shard, and repairs differences. */
#include <errno.h>
#include <string.h>

#include "audit.h"
#include "cli/arguments.h"
#include "commands.h"
#include "protocol/node_line.h"
#include "remote/scan_check.h"

#define LIMIT_DEFAULT 100u
#define SAMPLE_MAX 100000000u

/* --key is taken: it names the private key for TLS, as in redis-cli. */
const SimOption sim_command_audit_options[] = {
    {"sample", 'n', "N", "Only N random keys"},
    SIM_SELECTION_OPTIONS,
    {"repair", 0, NULL, "Make the copies of keys that differ equal"},
    {"from", 0, "NODE", "In its shard, repair with the copies of this node"},
    {"by-values", 0, NULL, "Read all values, also if the servers can give digests"},
    {"limit", 0, "N", "List at most N keys that differ; by default 100"},
    {"output", 'o', "FILE", "Append the result to a file, as one line of JSON"},
    {"history", 0, NULL, "List the last synchronisations, and compare nothing"},
    {"node", 0, "NODE", "History: only those in which this node took part"},
    {"since", 0, "TIME", "History: from this time on; an age such as 2h, or ISO 8601"},
    {"until", 0, "TIME", "History: up to this time"},
    SIM_WALK_OPTIONS,
    {0},
};

static bool
has_any(const SimOptions *options, const char *names)
{
    g_auto(GStrv) each = g_strsplit(names, " ", -1);

    for (char **name = each; *name != NULL; name++) {
        if (sim_options_has(options, *name)) {
            return true;
        }
    }
    return false;
}

static const char *
find_misuse(const SimOptions *options)
{
    char *const *words = sim_options_words(options);

    if (words[0] == NULL || (words[1] != NULL && words[2] != NULL)) {
        return "wants the address of one node of the cluster, and at most one key";
    }
    if (has_any(options, "key") && !has_any(options, "cert")) {
        return "--key is the private key for TLS; for one key: orrery audit HOST:PORT KEY";
    }
    if ((words[1] != NULL) + has_any(options, "sample") + has_any(options, "history") +
            has_any(options, "match namespace tag slots") >
        1) {
        return "give only one of a key, --sample, --history, and a selection such as --match";
    }
    if (has_any(options, "from") && !has_any(options, "repair")) {
        return "--from needs --repair";
    }
    if (has_any(options, "history")) {
        return has_any(options, "repair") ? "--history repairs nothing" : NULL;
    }
    return has_any(options, "node since until") ? "--node, --since and --until need --history"
                                                : NULL;
}

/* One shard for each primary that has a selected slot. The fields of one key may be anywhere if
 * hashes are spread. */
static void
find_shards(SimAudit *self)
{
    const SimServers *servers = self->walk->servers;
    g_autoptr(GHashTable) known = g_hash_table_new(NULL, NULL);
    uint32_t first = self->key == NULL ? 0 : orr_slot_of_key(orr_bytes_of_string(self->key));
    uint32_t unowned = 0;
    bool spread = false;

    for (uint32_t i = 0; i < ORR_SLOT_COUNT && (i == 0 || self->key == NULL || spread); i++) {
        uint32_t slot = (first + i) % ORR_SLOT_COUNT;
        SimServer *owner = servers->owner[slot];

        if (!self->walk->selection->slots[slot]) {
            continue;
        }
        unowned += owner == NULL;
        if (owner != NULL && g_hash_table_add(known, owner)) {
            SimAuditShard *shard = sim_audit_shard_new(self, owner);

            spread |= shard->spread;
            g_ptr_array_add(self->shards, shard);
        }
    }
    if (unowned != 0) {
        g_ptr_array_add(self->gaps, g_strdup_printf("%u slots have no owner", unowned));
    }
}

static void
note_members(SimAudit *self, const SimAuditShard *shard)
{
    const SimServers *servers = self->walk->servers;
    unsigned count = 0;

    for (guint i = 0; i < servers->all->len; i++) {
        const SimServer *server = sim_server(servers, i);

        count += server->primary == shard->primary;
        if (server->primary == shard->primary && server->trouble != NULL) {
            g_ptr_array_add(self->gaps, g_strdup_printf("%s was not compared: %s", server->name,
                                                        server->trouble));
        }
    }
    if (count == 1 && self->key == NULL) {
        g_ptr_array_add(self->gaps, g_strdup_printf("%s has no replica to be compared with",
                                                    shard->primary->name));
    }
    if (shard->spread && !shard->dialect.audit) {
        g_ptr_array_add(
            self->gaps,
            g_strdup_printf("%s spreads hashes by field; they cannot be compared by values",
                            shard->primary->name));
    }
    if (shard->counts.skipped != 0) {
        g_ptr_array_add(self->gaps,
                        g_strdup_printf("%s: " SIM_U64
                                        " keys were skipped: they are moving, in slots of "
                                        "other shards, too large or unreadable",
                                        shard->primary->name, shard->counts.skipped));
    }
}

/* A search of all keys of the importing shard finds those that have moved, and counts them as
 * skipped. Any other search misses them. */
static bool
misses_moved_keys(const SimAudit *self, uint16_t slot, const SimServer *importer, bool samples)
{
    bool spread = false;
    bool is_searched = false;

    for (guint i = 0; i < self->shards->len; i++) {
        const SimAuditShard *shard = g_ptr_array_index(self->shards, i);

        spread |= shard->spread;
        is_searched |= shard->primary == importer;
    }
    if (self->key != NULL) {
        return spread || slot == orr_slot_of_key(orr_bytes_of_string(self->key));
    }
    return self->walk->selection->slots[slot] && (samples || !is_searched);
}

/* Only the owner's own line in CLUSTER NODES shows that a slot is migrating. */
static void
note_open_slots(SimAudit *self, SimServer *owner, bool samples)
{
    SimServers *servers = self->walk->servers;
    g_autoptr(GPtrArray) lines = sim_node_lines_new(
        sim_answer_string(sim_servers_call(servers, owner, "CLUSTER NODES")));

    for (guint i = 0; i < lines->len; i++) {
        const GArray *slots = ((const SimNodeLine *)lines->pdata[i])->open;

        for (guint k = 0; k < slots->len; k++) {
            const SimOpenSlot *open = &g_array_index(slots, SimOpenSlot, k);

            if (!open->importing &&
                misses_moved_keys(self, open->slot, sim_servers_find(servers, open->peer, NULL),
                                  samples)) {
                g_ptr_array_add(self->gaps,
                                g_strdup_printf("slot %u is open; keys that have left %s were "
                                                "not compared",
                                                open->slot, owner->name));
                return;
            }
        }
    }
}

/* Selects a database, and sets the size of each shard in it. */
static void
enter_database(SimAudit *self, guint index)
{
    sim_walk_select(self->walk, index);
    for (guint i = 0; i < self->shards->len; i++) {
        SimAuditShard *shard = g_ptr_array_index(self->shards, i);

        shard->size = 0;
        for (size_t k = 0; k < shard->count; k++) {
            uint64_t size = sim_walk_size(self->walk, shard->members[k]);

            shard->size = MAX(shard->size, size);
        }
    }
}

static void
compare_shard(SimAuditShard *shard, bool samples, uint64_t share)
{
    sim_audit_count(shard, 0);
    sim_audit_settle(shard);
    if (shard->audit->key != NULL) {
        sim_audit_search_key(shard, orr_bytes_of_string(shard->audit->key));
    } else if (samples) {
        sim_audit_search_sample(shard, share);
    } else {
        sim_audit_search_all(shard);
    }
    sim_audit_conclude(shard);
    g_hash_table_remove_all(shard->seen);
}

/* Each database of each shard gets a part of the sample in proportion to its keys. */
static void
compare_shards(SimAudit *self)
{
    uint64_t keys = 0;
    uint64_t copies = 0;

    for (guint database = 0; database < self->walk->databases->len; database++) {
        enter_database(self, database);
        for (guint i = 0; i < self->shards->len; i++) {
            const SimAuditShard *shard = g_ptr_array_index(self->shards, i);

            keys += shard->size;
            copies += shard->size * shard->count;
        }
    }

    bool samples = self->sample != 0 && self->sample < keys;
    uint64_t wanted = samples ? self->sample : 0;

    sim_walk_begin(self->walk, samples ? wanted : copies);
    sim_walk_pace(self->walk, 0);
    for (guint database = 0; database < self->walk->databases->len; database++) {
        if (self->walk->databases->len > 1) {
            enter_database(self, database);
        }
        for (guint i = 0; i < self->shards->len; i++) {
            SimAuditShard *shard = g_ptr_array_index(self->shards, i);
            uint64_t size = MIN(shard->size, keys);
            uint64_t share = keys == 0 ? 0 : wanted * size / keys;

            wanted -= share;
            keys -= size;
            compare_shard(shard, samples, share);
        }
    }
    for (guint i = 0; i < self->shards->len; i++) {
        const SimAuditShard *shard = g_ptr_array_index(self->shards, i);

        note_members(self, shard);
        note_open_slots(self, shard->primary, samples);
    }
    sim_walk_clear(self->walk);
}

static int
audit(SimAudit self, const SimOptions *options, GString *text, GString *json)
{
    g_autoptr(GPtrArray) shards =
        g_ptr_array_new_with_free_func((GDestroyNotify)sim_audit_shard_free);
    g_autoptr(GPtrArray) gaps = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GString) keys_text = g_string_new("");
    g_autoptr(GString) keys_json = g_string_new("");
    g_autofree char *doubt = NULL;
    const char *from = sim_options_get(options, "from");
    GError *error = NULL;

    self.from = from == NULL ? NULL : sim_servers_find(self.walk->servers, from, &error);
    if (error != NULL) {
        return sim_arguments_fault("audit", error);
    }
    self.key = sim_options_words(options)[1];
    self.repair = sim_options_has(options, "repair");
    self.by_values = sim_options_has(options, "by-values");
    self.shards = shards;
    self.gaps = gaps;
    self.text = keys_text;
    self.json = keys_json;
    self.began_ms = g_get_real_time() / 1000;
    find_shards(&self);
    compare_shards(&self);
    doubt = sim_scan_check_owners(self.walk->servers);
    if (doubt != NULL) {
        g_ptr_array_add(gaps, g_strdup_printf("%s; run the audit again", doubt));
    }
    return sim_audit_summary(&self, text, json);
}

static bool
append(const char *path, const char *text)
{
    FILE *file = fopen(path, "a");
    bool written = file != NULL && fputs(text, file) >= 0;

    if ((file != NULL && fclose(file) != 0) || !written) {
        fprintf(stderr, "orrery audit: cannot write %s: %s\n", path, g_strerror(errno));
        return false;
    }
    return true;
}

int
sim_command_audit(int count, char **words)
{
    g_autoptr(SimOptions) options =
        sim_options_parse("audit", sim_command_audit_options, count, words);
    g_autoptr(GString) text = g_string_new("");
    g_autoptr(GString) json = g_string_new("");
    g_autoptr(SimWalk) walk = NULL;
    SimAudit self = {.limit = LIMIT_DEFAULT};
    int status = 0;

    if (options == NULL ||
        !sim_options_number(options, "sample", 1, SAMPLE_MAX, &self.sample) ||
        !sim_options_number(options, "limit", 0, UINT32_MAX, &self.limit)) {
        return SIM_EXIT_USAGE;
    }
    if (find_misuse(options) != NULL) {
        return sim_options_usage("audit", "%s", find_misuse(options));
    }

    const char *path = sim_options_get(options, "output");

    if (path != NULL && !append(path, "")) {
        return SIM_EXIT_IO;
    }
    self.walk = walk = sim_walk_new("audit", options, sim_options_words(options)[0], &status);
    if (walk == NULL) {
        return status;
    }
    if (walk->servers->standalone) {
        return sim_options_usage("audit", "%s is not a node of a cluster",
                                 sim_options_words(options)[0]);
    }
    status = sim_options_has(options, "history") ? sim_audit_history(walk, options, text, json)
                                                 : audit(self, options, text, json);
    status = sim_walk_print(walk, text, json, status);
    return path == NULL || append(path, json->str) ? status : SIM_EXIT_IO;
}
