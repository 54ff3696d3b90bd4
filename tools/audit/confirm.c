/* confirm.c - tells differences from writes in flight.
 *
 * The audit reads a suspect on all members several times. Before each reading it waits until
 * all members have the writes so far. A part differs only if it differs in every reading, and
 * stays the same on every member:
 *
 *     primary   a ---- wait ---- a ---- wait ---- a      The replica had all writes up to the
 *     replica   b -------------- b -------------- b      first a, and none came after it.
 *
 * With versions, three readings prove that. Without them, clients might have written a, b, a in
 * between. So the audit then asks for more readings at random moments, unless the replication
 * offset shows that nothing was written. Parts are judged one by one: a field that differs is
 * found while clients write other fields.
 */
#include "audit.h"

#include <string.h>

#define READINGS_EXACT 3u
#define READINGS_BLIND 16u
#define READINGS_SPARE 8u /* for parts that change; then their key counts as changing */
#define PAUSE_MAX_US 4000
#define CLOCKS_APART_MS 2000 /* a key may expire on one member so much earlier */

typedef struct Doubt {
    uint64_t state;    /* of the part on all members */
    unsigned readings; /* in a row that found this state */
} Doubt;

static SimSuspect *
suspect_new(const SimAuditShard *shard, uint16_t slot, OrrBytes key)
{
    SimSuspect *self = g_new0(SimSuspect, 1);

    self->key = key;
    self->slot = slot;
    self->parts = g_ptr_array_new_with_free_func((GDestroyNotify)g_bytes_unref);
    self->values = g_array_new(FALSE, FALSE, sizeof(SimAuditValue));
    g_array_set_clear_func(self->values, (GDestroyNotify)sim_value_reset);
    for (size_t i = 0; i < shard->count; i++) {
        SimAuditValue value = {.server = shard->members[i], .key = key, .slot = slot};

        g_array_append_val(self->values, value);
    }
    return self;
}

static void
suspect_free(gpointer data)
{
    SimSuspect *self = data;

    g_array_unref(self->values);
    g_ptr_array_unref(self->parts);
    g_clear_pointer(&self->doubts, g_hash_table_unref);
    g_free(self->failure);
    g_free(self);
}

/* ---- one reading */

static bool
is_expiring(int64_t expire_ms)
{
    return expire_ms != 0 && expire_ms < g_get_real_time() / 1000 + CLOCKS_APART_MS;
}

/* Returns true if the members disagree about a part. A part that is about to expire on all
 * members that still have it is no difference. */
static bool
differs(const SimSuspect *self, GBytes *name, uint64_t *state)
{
    bool is_type = sim_part_kind(name) == SIM_AUDIT_PART_TYPE;
    bool different = false;
    bool lasts = false;
    bool first = true;
    uint64_t common = 0;

    *state = 0;
    for (guint i = 0; i < self->values->len; i++) {
        const SimAuditValue *value = sim_suspect_value(self, i);
        const SimAuditPart *part = value == NULL ? NULL : sim_value_part(value, name);
        uint64_t digest = part == NULL ? 0 : part->digest;

        if (value == NULL) {
            continue;
        }
        different |= !first && digest != common;
        common = digest;
        first = false;
        lasts |= strcmp(value->type, "none") != 0 && !is_expiring(value->expire_ms) &&
                 (part != NULL ? !is_expiring(part->expire_ms)
                               : sim_part_kind(name) == SIM_AUDIT_PART_EXPIRY);
        *state = sim_value_hash(orr_bytes_of_string(part == NULL ? "" : part->version),
                                *state + digest + (is_type ? value->versions + value->sum : 0));
    }
    return different && lasts;
}

static void
begin_doubts(SimSuspect *self)
{
    self->doubts = g_hash_table_new_full(g_bytes_hash, g_bytes_equal,
                                         (GDestroyNotify)g_bytes_unref, g_free);
    for (guint i = 0; i < self->values->len; i++) {
        GHashTableIter iterator;
        gpointer name = NULL;
        uint64_t state = 0;

        g_hash_table_iter_init(&iterator, g_array_index(self->values, SimAuditValue, i).parts);
        while (g_hash_table_iter_next(&iterator, &name, NULL)) {
            if (differs(self, name, &state)) {
                g_hash_table_insert(self->doubts, g_bytes_ref(name), g_new0(Doubt, 1));
            }
        }
    }
}

static bool
is_readable(SimSuspect *self)
{
    const char *type = NULL;
    bool one_type = true;
    bool listed = true;
    bool readable = true;

    for (guint i = 0; i < self->values->len; i++) {
        const SimAuditValue *value = sim_suspect_value(self, i);

        if (value != NULL && (value->moved || value->too_large)) {
            self->verdict = value->moved ? SIM_AUDIT_MOVING : SIM_AUDIT_TOO_LARGE;
        }
        if (value != NULL) {
            readable &= !value->torn;
            listed &= !value->unreadable;
            one_type &= type == NULL || strcmp(type, value->type) == 0;
            type = value->type;
        }
    }
    if (!listed && one_type) {
        self->verdict = SIM_AUDIT_UNREADABLE;
    }
    return readable && self->verdict == SIM_AUDIT_OPEN;
}

static void
judge(SimSuspect *self, unsigned needed)
{
    GHashTableIter iterator;
    gpointer name = NULL;
    gpointer data = NULL;

    if (!is_readable(self)) {
        return;
    }
    if (self->doubts == NULL) {
        begin_doubts(self);
    }
    g_hash_table_iter_init(&iterator, self->doubts);
    while (g_hash_table_iter_next(&iterator, &name, &data)) {
        Doubt *doubt = data;
        uint64_t state = 0;

        if (!differs(self, name, &state)) {
            g_hash_table_iter_remove(&iterator);
            continue;
        }
        *doubt = (Doubt){state, state == doubt->state ? doubt->readings + 1 : 1};
        if (doubt->readings >= needed) {
            g_ptr_array_add(self->parts, g_bytes_ref(name));
        }
    }
    if (self->parts->len != 0) {
        g_ptr_array_sort(self->parts, sim_part_compare);
        self->verdict = SIM_AUDIT_DIFFERENT;
    } else if (g_hash_table_size(self->doubts) == 0) {
        self->verdict = SIM_AUDIT_EQUAL;
    }
}

static void
read_all(SimAuditShard *shard, const GPtrArray *suspects)
{
    size_t size = shard->count * sizeof(SimAuditValue);
    g_autofree SimAuditValue *values = g_malloc_n(suspects->len, size);

    for (guint i = 0; i < suspects->len; i++) {
        memcpy(&values[i * shard->count], ((SimSuspect *)suspects->pdata[i])->values->data,
               size);
    }
    sim_values_read(shard->audit->walk, shard->dialect, values, suspects->len * shard->count,
                    true);
    for (guint i = 0; i < suspects->len; i++) {
        memcpy(((SimSuspect *)suspects->pdata[i])->values->data, &values[i * shard->count],
               size);
    }
    sim_walk_pace(shard->audit->walk, suspects->len);
}

/* ---- a batch */

/* Verdicts stay open if the audit of the shard ends early. */
static void
confirm(SimAuditShard *shard, GPtrArray *suspects)
{
    g_autoptr(GPtrArray) open = g_ptr_array_new();
    unsigned needed = shard->dialect.audit ? READINGS_EXACT : READINGS_BLIND;
    unsigned quiet = 0; /* readings in a row before which nothing was written */

    g_ptr_array_extend(open, suspects, NULL, NULL);
    for (unsigned reading = 1; open->len != 0 && sim_audit_goes_on(shard); reading++) {
        int64_t offset = shard->offset;

        g_usleep((gulong)g_random_int_range(0, PAUSE_MAX_US));
        sim_audit_settle(shard);
        quiet = reading > 1 && !shard->lww && offset == shard->offset ? quiet + 1 : 0;
        read_all(shard, open);
        for (guint i = open->len; i-- > 0 && sim_audit_goes_on(shard);) {
            SimSuspect *suspect = g_ptr_array_index(open, i);

            judge(suspect, quiet + 1 >= READINGS_EXACT ? READINGS_EXACT : needed);
            if (suspect->verdict == SIM_AUDIT_OPEN && reading == needed + READINGS_SPARE) {
                suspect->verdict = SIM_AUDIT_CHANGING;
            }
            if (suspect->verdict != SIM_AUDIT_OPEN) {
                g_ptr_array_remove_index_fast(open, i);
            }
        }
    }
}

static size_t
count_troubles(const SimAuditShard *shard)
{
    size_t count = 0;

    for (size_t i = 0; i < shard->count; i++) {
        count += shard->members[i]->trouble != NULL;
    }
    return count;
}

/* A key counts as repaired only after it was compared again, on the same members. */
static void
repair(SimAuditShard *shard)
{
    g_autoptr(GPtrArray) written = g_ptr_array_new();
    g_autoptr(GPtrArray) checks = g_ptr_array_new_with_free_func(suspect_free);
    size_t troubles = count_troubles(shard);

    for (guint i = 0; i < shard->suspects->len && sim_audit_goes_on(shard); i++) {
        SimSuspect *suspect = g_ptr_array_index(shard->suspects, i);

        if (suspect->verdict != SIM_AUDIT_DIFFERENT) {
            continue;
        }
        sim_audit_repair(shard, suspect);
        if (suspect->failure == NULL) {
            g_ptr_array_add(written, suspect);
            g_ptr_array_add(checks, suspect_new(shard, suspect->slot, suspect->key));
        }
    }
    confirm(shard, checks);
    for (guint i = 0; i < checks->len; i++) {
        SimSuspect *suspect = g_ptr_array_index(written, i);
        SimAuditVerdict verdict = ((const SimSuspect *)checks->pdata[i])->verdict;

        suspect->repaired = (verdict == SIM_AUDIT_EQUAL || verdict == SIM_AUDIT_CHANGING) &&
                            troubles == count_troubles(shard);
        if (!suspect->repaired) {
            suspect->failure = g_strdup(
                verdict == SIM_AUDIT_DIFFERENT
                    ? "it was written again, and still differs. A member that is cut off gets "
                      "that write later"
                    : "it was written again, but could not be compared afterwards");
        }
    }
}

void
sim_audit_conclude(SimAuditShard *shard)
{
    confirm(shard, shard->suspects);
    if (shard->audit->repair) {
        repair(shard);
    }
    for (guint i = 0; i < shard->suspects->len; i++) {
        sim_audit_report(shard, g_ptr_array_index(shard->suspects, i));
        suspect_free(g_ptr_array_index(shard->suspects, i));
    }
    g_ptr_array_set_size(shard->suspects, 0);
}

bool
sim_audit_suspect(SimAuditShard *shard, uint16_t slot, OrrBytes key)
{
    GByteArray *both =
        g_byte_array_append(g_byte_array_new(), (const guint8 *)&slot, sizeof slot);
    g_autoptr(GBytes) name =
        g_byte_array_free_to_bytes(g_byte_array_append(both, key.data, (guint)key.size));

    if (g_hash_table_contains(shard->seen, name)) {
        return false;
    }
    g_hash_table_add(shard->seen, g_bytes_ref(name));
    g_ptr_array_add(
        shard->suspects,
        suspect_new(shard, slot, orr_bytes(sim_bytes_of(name).data + sizeof slot, key.size)));
    if (shard->suspects->len >= shard->audit->walk->batch) {
        sim_audit_conclude(shard);
    }
    return true;
}
