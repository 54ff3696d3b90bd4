/* search.c - finds keys that may differ. Writes in flight make more keys suspects than differ,
 * but a key that differs during the whole search is always one. */
#include "audit.h"

#include <string.h>

#define SUMS_PER_KEY 8u  /* a node sums so many keys in the time that reading one takes */
#define SAMPLE_TRIES 32u /* random keys for each wanted one, at most: they repeat */

static bool
owns(const SimAuditShard *shard, uint16_t slot)
{
    return shard->audit->walk->servers->owner[slot] == shard->primary;
}

/* ---- by reading values */

typedef struct Batch {
    OrrBytes keys[SIM_WALK_BATCH_MAX];
    uint16_t slots[SIM_WALK_BATCH_MAX];
    size_t count;
} Batch;

static void
compare_values(SimAuditShard *shard, const Batch *batch)
{
    size_t count = batch->count * shard->count;
    g_autofree SimAuditValue *values = g_new0(SimAuditValue, count);

    for (size_t i = 0; i < count; i++) {
        values[i].server = shard->members[i % shard->count];
        values[i].key = batch->keys[i / shard->count];
        values[i].slot = batch->slots[i / shard->count];
    }
    sim_values_read(shard->audit->walk, shard->dialect, values, count, false);
    if (!sim_audit_goes_on(shard)) {
        return;
    }
    for (size_t i = 0; i < count; i++) {
        const SimAuditValue *value = &values[i];

        if (value->server->trouble == NULL &&
            (value->moved || value->unreadable ||
             value->sum != values[i - i % shard->count].sum)) {
            (void)sim_audit_suspect(shard, value->slot, value->key);
        }
    }
    sim_audit_count(shard, batch->count);
}

/* The keys of the first member are compared already; another member may have more. */
static void
find_extra_keys(SimAuditShard *shard, const Batch *batch)
{
    SimServers *servers = shard->audit->walk->servers;
    SimAnswer *answers[SIM_WALK_BATCH_MAX] = {NULL};

    for (size_t i = 0; i < batch->count; i++) {
        sim_servers_ask(servers, shard->members[0], &answers[i], "EXISTS %b", batch->keys[i]);
    }
    sim_servers_wait(servers);
    for (size_t i = 0; i < batch->count; i++) {
        if (answers[i]->integer != 1 &&
            sim_audit_suspect(shard, batch->slots[i], batch->keys[i])) {
            sim_audit_count(shard, 1);
        }
        sim_answer_free(answers[i]);
    }
}

static void
on_keys(void *context, SimServer *server, const OrrBytes *keys, size_t count)
{
    SimAuditShard *shard = context;
    Batch batch = {.count = 0};

    for (size_t i = 0; i < count && sim_audit_goes_on(shard); i++) {
        batch.keys[batch.count] = keys[i];
        batch.slots[batch.count] = orr_slot_of_key(keys[i]);
        if (owns(shard, batch.slots[batch.count])) {
            batch.count++;
        } else if (server == shard->members[0]) {
            shard->counts.skipped++;
        }
    }
    if (server == shard->members[0]) {
        compare_values(shard, &batch);
    } else {
        find_extra_keys(shard, &batch);
    }
}

/* ---- by sums of slots */

/* A scan of one member. */
typedef struct Cursor {
    SimAnswer *answer; /* the last page; NULL before the first */
    bool done;
} Cursor;

static const char *
position_of(const Cursor *cursor)
{
    return cursor->answer == NULL ? "0" : sim_answer_string(sim_answer_at(cursor->answer, 0));
}

/* The rows of the page that has just come; none if the scan had ended before. */
static const SimAnswer *
take_page(Cursor *cursor, SimServer *member)
{
    if (cursor->done) {
        return &sim_answer_none;
    }
    cursor->done = !sim_server_check(member, cursor->answer) ||
                   sim_answer_cursor(sim_answer_at(cursor->answer, 0)) == NULL;
    return sim_answer_at(cursor->answer, 1);
}

static void
cursors_free(Cursor *cursors, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        sim_answer_free(cursors[i].answer);
    }
    g_free(cursors);
}

static uint64_t
digest_of(const SimAnswer *answer)
{
    return g_ascii_strtoull(sim_answer_string(answer), NULL, 16);
}

/* `digests` has one number for each member. */
static bool
agree(const SimAuditShard *shard, const uint64_t *digests)
{
    const uint64_t *first = NULL;

    for (size_t i = 0; i < shard->count; i++) {
        if (shard->members[i]->trouble == NULL) {
            first = first == NULL ? &digests[i] : first;
            if (digests[i] != *first) {
                return false;
            }
        }
    }
    return true;
}

typedef struct Sums {
    SimAuditShard *shard;
    const char *pattern;
    uint64_t *sums;                /* for each slot, one for each member */
    uint64_t keys[ORR_SLOT_COUNT]; /* of the first member */
} Sums;

static void
add_sums(Sums *self, size_t member, const SimAnswer *rows)
{
    for (size_t i = 0; i < rows->count; i++) {
        const SimAnswer *row = &rows->items[i];
        size_t slot = (size_t)sim_answer_at(row, 0)->integer % ORR_SLOT_COUNT;

        self->sums[slot * self->shard->count + member] += digest_of(sim_answer_at(row, 2));
        self->keys[slot] += member == 0 ? (uint64_t)sim_answer_at(row, 1)->integer : 0;
    }
}

/* The members go through their slots side by side, so that few writes come in between. */
static void
read_sums(Sums *self)
{
    SimAuditShard *shard = self->shard;
    SimWalk *walk = shard->audit->walk;
    Cursor *cursors = g_new0(Cursor, shard->count);
    uint64_t count = (uint64_t)walk->batch *
                     (walk->settings.strategy == ORR_PACE_IMMEDIATE ? SUMS_PER_KEY : 1);
    uint64_t end = walk->done + shard->size * shard->count / walk->selection->patterns->len;

    for (bool more = true; more && sim_audit_goes_on(shard);) {
        more = false;
        for (size_t i = 0; i < shard->count; i++) {
            if (!cursors[i].done) {
                sim_servers_ask(walk->servers, shard->members[i], &cursors[i].answer,
                                "AUDIT SUMS %s MATCH %s COUNT %n", position_of(&cursors[i]),
                                self->pattern, (int64_t)count);
            }
        }
        sim_servers_wait(walk->servers);
        for (size_t i = 0; i < shard->count; i++) {
            add_sums(self, i, take_page(&cursors[i], shard->members[i]));
            more |= !cursors[i].done;
        }
        walk->done =
            MIN(walk->done + count * shard->count / walk->selection->patterns->len, end);
        sim_walk_pace(walk, count);
    }
    walk->done = end;
    cursors_free(cursors, shard->count);
}

/* `keys` maps a name to one digest for each member; 0 stands for a missing key. */
static void
add_digests(const SimAuditShard *shard, GHashTable *keys, size_t member, const SimAnswer *pairs)
{
    for (size_t i = 0; i + 1 < pairs->count; i += 2) {
        g_autoptr(GBytes) name = g_bytes_new(pairs->items[i].text, pairs->items[i].size);
        uint64_t *digests = g_hash_table_lookup(keys, name);

        if (digests == NULL) {
            digests = g_new0(uint64_t, shard->count);
            g_hash_table_insert(keys, g_bytes_ref(name), digests);
        }
        digests[member] = digest_of(&pairs->items[i + 1]);
    }
}

static void
compare_slot(const Sums *self, uint16_t slot)
{
    SimAuditShard *shard = self->shard;
    SimWalk *walk = shard->audit->walk;
    Cursor *cursors = g_new0(Cursor, shard->count);
    g_autoptr(GHashTable) keys = g_hash_table_new_full(g_bytes_hash, g_bytes_equal,
                                                       (GDestroyNotify)g_bytes_unref, g_free);
    GHashTableIter iterator;
    gpointer name = NULL;
    gpointer digests = NULL;

    for (bool more = true; more && sim_audit_goes_on(shard);) {
        guint before = g_hash_table_size(keys);

        more = false;
        for (size_t i = 0; i < shard->count; i++) {
            if (!cursors[i].done) {
                sim_servers_ask(walk->servers, shard->members[i], &cursors[i].answer,
                                "AUDIT DIGESTS %n %s MATCH %s COUNT %n", (int64_t)slot,
                                position_of(&cursors[i]), self->pattern, (int64_t)walk->batch);
            }
        }
        sim_servers_wait(walk->servers);
        for (size_t i = 0; i < shard->count; i++) {
            add_digests(shard, keys, i, take_page(&cursors[i], shard->members[i]));
            more |= !cursors[i].done;
        }
        sim_walk_pace(walk, g_hash_table_size(keys) - before);
    }
    cursors_free(cursors, shard->count);
    g_hash_table_iter_init(&iterator, keys);
    while (sim_audit_goes_on(shard) && g_hash_table_iter_next(&iterator, &name, &digests)) {
        if (sim_selection_has(walk->selection, slot, sim_bytes_of(name))) {
            sim_audit_count(shard, 1);
            if (!agree(shard, digests)) {
                (void)sim_audit_suspect(shard, slot, sim_bytes_of(name));
            }
        }
    }
}

static void
compare_sums(SimAuditShard *shard, const char *pattern)
{
    const SimSelection *selection = shard->audit->walk->selection;
    g_autofree uint64_t *sums = g_new0(uint64_t, ORR_SLOT_COUNT * shard->count);
    g_autofree Sums *self = g_new0(Sums, 1);

    self->shard = shard;
    self->pattern = pattern;
    self->sums = sums;
    read_sums(self);
    for (uint16_t slot = 0; slot < ORR_SLOT_COUNT && sim_audit_goes_on(shard); slot++) {
        if (!selection->slots[slot]) {
            continue;
        }
        /* The pattern for a tag also matches keys with an earlier tag; names must be seen. */
        if (!owns(shard, slot)) {
            shard->counts.skipped += self->keys[slot];
        } else if (!agree(shard, &sums[slot * shard->count]) ||
                   (selection->tag != NULL && self->keys[slot] != 0)) {
            compare_slot(self, slot);
        } else {
            sim_audit_count(shard, self->keys[slot]);
        }
    }
}

void
sim_audit_search_all(SimAuditShard *shard)
{
    SimWalk *walk = shard->audit->walk;
    const GPtrArray *patterns = walk->selection->patterns;

    if (shard->dialect.audit) {
        for (guint i = 0; i < patterns->len; i++) {
            compare_sums(shard, g_ptr_array_index(patterns, i));
        }
        return;
    }
    for (size_t i = 0; i < shard->count && sim_audit_goes_on(shard); i++) {
        sim_walk_scan(walk, shard->members[i], on_keys, shard);
    }
}

/* ---- some keys */

static void
add_drawn(const SimAuditShard *shard, GHashTable *drawn, const SimAnswer *answer, Batch *batch)
{
    const SimAnswer *name = shard->dialect.audit ? sim_answer_at(answer, 0) : answer;
    OrrBytes key = sim_answer_bytes(name);
    uint16_t slot =
        shard->dialect.audit
            ? (uint16_t)((uint64_t)sim_answer_at(answer, 1)->integer % ORR_SLOT_COUNT)
            : orr_slot_of_key(key);
    uint64_t hash = sim_value_hash(key, slot);

    if (name->type == ORR_ITEM_BULK && owns(shard, slot) &&
        g_hash_table_add(drawn, g_memdup2(&hash, sizeof hash))) {
        batch->keys[batch->count] = key;
        batch->slots[batch->count++] = slot;
    }
}

/* All members draw in turn, so that keys which the primary lacks are found, too. */
void
sim_audit_search_sample(SimAuditShard *shard, uint64_t count)
{
    SimWalk *walk = shard->audit->walk;
    g_autoptr(GHashTable) drawn =
        g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);

    for (uint64_t tries = 0; g_hash_table_size(drawn) < count && tries < count * SAMPLE_TRIES &&
                             sim_audit_goes_on(shard);) {
        SimAnswer *answers[SIM_WALK_BATCH_MAX] = {NULL};
        size_t asked = MIN(walk->batch, count - g_hash_table_size(drawn));
        Batch batch = {.count = 0};

        for (size_t i = 0; i < asked; i++) {
            sim_servers_ask(walk->servers, shard->members[(tries + i) % shard->count],
                            &answers[i],
                            shard->dialect.audit ? "AUDIT RANDOMKEY" : "RANDOMKEY");
        }
        sim_servers_wait(walk->servers);
        for (size_t i = 0; i < asked; i++) {
            if (sim_server_check(shard->members[(tries + i) % shard->count], answers[i])) {
                add_drawn(shard, drawn, answers[i], &batch);
            }
        }
        compare_values(shard, &batch);
        for (size_t i = 0; i < asked; i++) {
            sim_answer_free(answers[i]);
        }
        tries += asked;
        walk->done += batch.count;
        sim_walk_pace(walk, asked);
    }
}

static void
suspect_in(SimAuditShard *shard, uint16_t slot, OrrBytes key)
{
    if (owns(shard, slot) && sim_audit_suspect(shard, slot, key)) {
        sim_audit_count(shard, 1);
    }
}

void
sim_audit_search_key(SimAuditShard *shard, OrrBytes key)
{
    SimServers *servers = shard->audit->walk->servers;

    suspect_in(shard, orr_slot_of_key(key), key);
    for (size_t i = 0; shard->spread && shard->dialect.audit && i < shard->count; i++) {
        g_autoptr(SimAnswer) slots = NULL;

        sim_servers_ask(servers, shard->members[i], &slots, "AUDIT SLOTS %b", key);
        sim_servers_wait(servers);
        (void)sim_server_check(shard->members[i], slots);
        for (size_t k = 0; k < slots->count; k++) {
            suspect_in(shard, (uint16_t)((uint64_t)slots->items[k].integer % ORR_SLOT_COUNT),
                       key);
        }
    }
}
