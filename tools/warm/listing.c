/* Servers as a source. Their keys are listed into a file first, so a run knows its total, can
 * order and resume like one from a file, and misses no key that moves at the source later. */
#include "cli/fault.h"
#include "cli/output.h"
#include "remote/scan_check.h"
#include "warm.h"

#define RETRY_US 200000u

typedef struct Listing {
    SimWarm *warm;
    FILE *file;
    bool hottest;
    GHashTable *listed; /* of GBytes, if SCAN names a hash for each of its slots; or NULL */
} Listing;

/* Reading should not make keys look hot. */
static void
greet(SimWarm *self)
{
    for (guint i = 0; i < self->servers->all->len; i++) {
        sim_servers_ask(self->servers, sim_server(self->servers, i), NULL,
                        "CLIENT NO-TOUCH ON");
    }
    sim_servers_wait(self->servers);
    sim_servers_select(self->servers, (uint32_t)MAX(self->walk->selection->database, 0));
}

/* NULL: all owners of slots have answered so far. */
static const SimServer *
find_trouble(const SimServers *servers)
{
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if (servers->owner[slot] != NULL && servers->owner[slot]->trouble != NULL) {
            return servers->owner[slot];
        }
    }
    return NULL;
}

/* Waits a moment, and connects anew. False: the source has failed for too long. */
static bool
recover(SimWarm *self, gint64 since_us, const char *why)
{
    if ((g_get_monotonic_time() - since_us) * ORR_NS_PER_US > self->config.patience_ns ||
        strstr(why, "NOPERM") != NULL || strstr(why, "is refused") != NULL) {
        g_set_error(&self->error, SIM_FAULT, SIM_WARM_EXIT_NOT_ALL,
                    "the source does not serve: %s", why);
        return false;
    }
    g_usleep(RETRY_US);
    sim_servers_renew(&self->servers);
    greet(self);
    return !sim_walk_is_interrupted();
}

uint64_t
sim_warm_source_stamp(SimWarm *warm)
{
    uint64_t stamp = 0;

    for (guint i = 0; i < warm->servers->all->len; i++) {
        SimServer *server = sim_server(warm->servers, i);

        stamp += server->is_primary ? sim_copy_stamp(warm->servers, server, false) : 0;
    }
    return stamp;
}

/* A spread hash is not gone when one shard has lost its fields. */
bool
sim_warm_source_has_failed(SimWarm *warm)
{
    bool may_lack = warm->source_has_shrunk;

    if (warm->servers == NULL) {
        return false;
    }
    sim_servers_renew(&warm->servers);
    sim_scan_check_evictions(warm->servers, warm->notes);
    for (guint i = 0; !may_lack && i < warm->servers->all->len; i++) {
        may_lack = sim_walk_is_spread(&(SimWalk){.servers = warm->servers},
                                      sim_server(warm->servers, i));
    }
    return may_lack && sim_warm_source_stamp(warm) != warm->journal->head.origin;
}

/* Names */

static uint64_t
count_keys(const SimWarm *self)
{
    SimWalk walk = *self->walk;
    uint64_t count = 0;

    walk.servers = self->servers;
    for (guint i = 0; i < self->servers->all->len; i++) {
        if (sim_server(self->servers, i)->is_primary) {
            count += sim_walk_size(&walk, sim_server(self->servers, i));
        }
    }
    return count;
}

/* A server counts either how often a key is used, or when it was used last. */
static void
write_names(void *context, SimServer *server, const OrrBytes *keys, size_t count)
{
    Listing *listing = context;
    SimServers *servers = listing->warm->servers;
    SimAnswer *often[SIM_WALK_BATCH_MAX] = {0};
    SimAnswer *idle[SIM_WALK_BATCH_MAX] = {0};

    for (size_t i = 0; listing->hottest && i < count; i++) {
        sim_servers_ask(servers, server, &often[i], "OBJECT FREQ %b", keys[i]);
        sim_servers_ask(servers, server, &idle[i], "OBJECT IDLETIME %b", keys[i]);
    }
    sim_servers_wait(servers);
    for (size_t i = 0; i < count; i++) {
        char heat[24] = "0";

        if (listing->hottest) {
            g_snprintf(heat, sizeof heat, SIM_I64,
                       often[i]->type == ORR_ITEM_INTEGER ? often[i]->integer
                                                          : -MAX(idle[i]->integer, 0));
        }
        if (listing->listed == NULL ||
            g_hash_table_add(listing->listed, g_bytes_new(keys[i].data, keys[i].size))) {
            (void)fprintf(listing->file, "*2\r\n$%zu\r\n", keys[i].size);
            (void)fwrite(keys[i].data, 1, keys[i].size, listing->file);
            (void)fprintf(listing->file, "\r\n$%zu\r\n%s\r\n", strlen(heat), heat);
        }
        sim_answer_free(often[i]);
        sim_answer_free(idle[i]);
    }
}

static void
scan_all(Listing *listing)
{
    SimServers *servers = listing->warm->servers;
    SimWalk walk = *listing->warm->walk; /* with its pace and progress bar */
    g_autoptr(GHashTable) listed =
        g_hash_table_new_full(g_bytes_hash, g_bytes_equal, (GDestroyNotify)g_bytes_unref, NULL);

    walk.servers = servers;
    walk.probe = NULL;
    walk.settings.p99_max_ns =
        0; /* Without a probe, a pace that follows it would never rise. */
    if (orr_pace_new(&walk.settings, sim_warm_now(), &walk.pace) != ORR_OK) {
        g_assert_not_reached();
    }
    walk.paid_bytes = servers->received_bytes;
    sim_walk_begin(&walk, 0);
    g_strlcpy(walk.status, "lists the keys of the source", sizeof walk.status);
    walk.total = count_keys(listing->warm);
    for (guint i = 0; i < servers->all->len; i++) {
        if (sim_server(servers, i)->is_primary) {
            listing->listed = sim_walk_is_spread(&walk, sim_server(servers, i)) ? listed : NULL;
            sim_walk_scan(&walk, sim_server(servers, i), write_names, listing);
        }
    }
    orr_pace_free(walk.pace);
}

static void
note_databases(SimWarm *self)
{
    g_autoptr(GArray) databases = g_array_new(FALSE, FALSE, sizeof(uint32_t));

    sim_databases_add(databases, 0);
    sim_servers_databases(self->servers, databases);
    if (databases->len > 1 && self->walk->selection->database < 0) {
        g_ptr_array_add(self->notes,
                        g_strdup_printf("only database 0 of the source is read; --db %u reads "
                                        "another that has keys",
                                        g_array_index(databases, uint32_t, 1)));
    }
}

bool
sim_warm_list(SimWarm *warm, const char *path, bool hottest)
{
    gint64 since_us = 0;

    note_databases(warm);
    greet(warm);
    for (uint64_t count = count_keys(warm);;) {
        SimScanCheck check = sim_scan_check_begin(warm->servers);
        SimFile *file = sim_file_new(path, &warm->error);

        if (file == NULL) {
            warm->error->code = SIM_FAULT_IO;
            return false;
        }
        scan_all(&(Listing){warm, sim_file_stream(file), hottest, NULL});

        const SimServer *failed = find_trouble(warm->servers);
        g_autofree char *why = failed == NULL
                                   ? sim_scan_check_end(&check, warm->servers)
                                   : g_strdup_printf("%s: %s", failed->name, failed->trouble);

        if (why == NULL && !sim_walk_is_interrupted()) {
            warm->source_has_shrunk = count_keys(warm) < count;
            sim_scan_check_evictions(warm->servers, warm->notes);
            if (!sim_file_finish(file, &warm->error)) {
                warm->error->code = SIM_FAULT_IO;
            }
            return warm->error == NULL;
        }
        sim_file_drop(file);
        since_us = since_us != 0 ? since_us : g_get_monotonic_time();
        if (why == NULL || !recover(warm, since_us, why)) {
            return false;
        }
    }
}

/* Values */

typedef struct Values {
    const OrrBytes *keys;
    size_t count;
    GBytes *dumps[SIM_WALK_BATCH_MAX];
    OrrWarmEntry entries[SIM_WALK_BATCH_MAX];
    gint64 read_us[SIM_WALK_BATCH_MAX];
} Values;

static void
keep_value(void *context, const SimCopyValue *value)
{
    Values *values = context;
    size_t i = 0;

    while (values->keys[i].data != value->key.data) {
        i++;
    }
    g_bytes_unref(values->dumps[i]);
    values->dumps[i] = g_bytes_new(value->dump.data, value->dump.size);
    values->entries[i] = (OrrWarmEntry){.key = value->key,
                                        .value = sim_bytes_of(values->dumps[i]),
                                        .is_dump = true,
                                        .ttl_ms = value->ttl_ms,
                                        .memory_bytes = value->memory_bytes};
    values->read_us[i] = g_get_monotonic_time();
}

/* If keys are gone, too, the failed ones are not known, and no later pass takes them back. */
static void
count_misses(SimWarm *self, const Values *values, const SimCopy *copy)
{
    uint64_t left = copy->failed;

    for (size_t i = 0; copy->gone == 0 && left > 0 && i < values->count; i++) {
        if (values->dumps[i] == NULL) {
            sim_warm_count_unread(self, values->keys[i]);
            left--;
        }
    }
    self->unread += left;
    self->gone += self->passes == 1 ? copy->gone : 0;
    self->source_has_shrunk |= copy->gone > 0;
}

static bool
read_values(SimWarm *self, Values *values)
{
    gint64 since_us = g_get_monotonic_time();

    for (;;) {
        SimWalk sides = {.servers = self->servers, .target = self->walk->servers};
        SimCopy copy = {.walk = &sides,
                        .reader = keep_value,
                        .context = values,
                        .last_reason = self->reason};

        sim_copy_keys(&copy, values->keys, values->count);
        if (copy.failed == 0 || (find_trouble(self->servers) == NULL &&
                                 strstr(self->reason->str, "CLUSTERDOWN") == NULL &&
                                 strstr(self->reason->str, "LOADING") == NULL &&
                                 strstr(self->reason->str, "no owner") == NULL)) {
            count_misses(self, values, &copy);
            return true;
        }
        if (!sim_warm_drain(self) || !recover(self, since_us, self->reason->str)) {
            return false;
        }
    }
}

bool
sim_warm_fetch(SimWarm *warm, const OrrWarmEntry *names, size_t count, uint64_t *bytes)
{
    OrrBytes keys[SIM_WALK_BATCH_MAX];
    Values values = {.keys = keys, .count = count};
    bool good = true;

    for (size_t i = 0; i < count; i++) {
        keys[i] = names[i].key;
    }
    if (warm->servers->database != MAX(warm->walk->selection->database, 0)) {
        greet(warm);
    }
    good = read_values(warm, &values);
    for (size_t i = 0; i < count; i++) {
        OrrWarmEntry *entry = &values.entries[i];
        int64_t waited_ms = (g_get_monotonic_time() - values.read_us[i]) / 1000;

        if (values.dumps[i] == NULL) {
            continue;
        }
        if (entry->ttl_ms > 0) {
            entry->expire_ms = entry->ttl_ms <= waited_ms;
            entry->ttl_ms = MAX(entry->ttl_ms - waited_ms, 0);
        }
        entry->position = names[i].position;
        *bytes += entry->value.size;
        good = good && sim_warm_load(warm, entry);
        g_bytes_unref(values.dumps[i]);
    }
    return good;
}

void
sim_warm_copy_foreign(SimWarm *warm, OrrBytes key)
{
    SimWalk sides = {.servers = warm->servers, .target = warm->walk->servers};
    SimCopy copy = {.walk = &sides, .last_reason = warm->reason};

    if (warm->servers == NULL) {
        sim_text_bytes(g_string_truncate(warm->reason, 0), key);
        g_string_append(warm->reason, ": the cluster cannot read this payload of RESTORE");
        sim_warm_count_unread(warm, key);
        return;
    }
    sim_copy_keys(&copy, &key, 1);
    warm->by_values += copy.copied;
    warm->gone += copy.gone;
    warm->source_has_shrunk |= copy.gone > 0;
    if (copy.failed > 0) {
        sim_warm_count_unread(warm, key);
    }
}
