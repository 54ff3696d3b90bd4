/* repair.c - makes the copies of a key equal. A repair is an ordinary write, so replication
 * carries it to all members and to their disks. It never sends a value that the audit read
 * earlier, because a client may have replaced that since. */
#include "audit.h"

#include <string.h>

#define FIELDS_MAX 256u       /* in one command */
#define WHOLE_FIELDS_MAX 256u /* A member that lacks a hash of this size gets it at once. */
#define TRIES 5u              /* of a transaction that a client's write cancels */

typedef struct Repair {
    SimAuditShard *shard;
    SimServers *servers;
    SimSuspect *suspect;
} Repair;

static void
fail(const Repair *self, const char *why)
{
    if (self->suspect->failure == NULL) {
        self->suspect->failure = g_strdup(why);
    }
}

static bool
check(const Repair *self, const SimAnswer *answer)
{
    if (sim_answer_is_error(answer)) {
        fail(self, answer->text);
    }
    for (size_t i = 0; i < answer->count; i++) {
        (void)check(self, &answer->items[i]);
    }
    return self->suspect->failure == NULL;
}

/* ---- which copy counts */

/* A hash of the parts that differ: of their contents, or of their versions. */
static uint64_t
opinion_of(const SimSuspect *suspect, const SimAuditValue *value, bool of_versions)
{
    uint64_t hash = 0;

    for (guint i = 0; i < suspect->parts->len; i++) {
        const SimAuditPart *part = sim_value_part(value, g_ptr_array_index(suspect->parts, i));
        OrrBytes bytes = orr_bytes("", 0);

        if (part != NULL) {
            bytes = of_versions ? orr_bytes_of_string(part->version)
                                : orr_bytes(&part->digest, sizeof part->digest);
        }
        hash = sim_value_hash(bytes, hash);
    }
    return hash;
}

/* The number of members that disagree with a copy; `*all` is the number of members. */
static size_t
count_against(const SimSuspect *suspect, const SimAuditValue *value, bool of_versions,
              size_t *all)
{
    uint64_t opinion = opinion_of(suspect, value, of_versions);
    size_t count = 0;

    *all = 0;
    for (guint i = 0; i < suspect->values->len; i++) {
        const SimAuditValue *other = sim_suspect_value(suspect, i);

        *all += other != NULL;
        count += other != NULL && opinion_of(suspect, other, of_versions) != opinion;
    }
    return count;
}

/* The first copy that more than half of the members have; or NULL. */
static const SimAuditValue *
find_majority(const SimSuspect *suspect)
{
    for (guint i = 0; i < suspect->values->len; i++) {
        const SimAuditValue *value = sim_suspect_value(suspect, i);
        size_t all = 0;
        size_t against = value == NULL ? 0 : count_against(suspect, value, false, &all);

        if (2 * against < all) {
            return value;
        }
    }
    return NULL;
}

/* The copy of a server, or with NULL of any; NULL if there is none. */
static const SimAuditValue *
find_copy(const SimSuspect *suspect, const SimServer *server)
{
    for (guint i = 0; i < suspect->values->len; i++) {
        const SimAuditValue *value = sim_suspect_value(suspect, i);

        if (value != NULL && (server == NULL || value->server == server)) {
            return value;
        }
    }
    return NULL;
}

/* ---- ways to write */

/* The write of any field also carries the expiry of its hash. */
static void
add_any_field(const SimAuditValue *source, GArray *fields)
{
    GHashTableIter iterator;
    gpointer name = NULL;

    g_hash_table_iter_init(&iterator, source->parts);
    while (g_hash_table_iter_next(&iterator, &name, NULL)) {
        if (sim_part_kind(name) == SIM_AUDIT_PART_FIELD) {
            OrrBytes field = sim_part_name(name);

            g_array_append_val(fields, field);
            return;
        }
    }
}

/* The node writes its own copy again; of a hash only the fields that differ. */
static void
rewrite(const Repair *self, const SimAuditValue *source)
{
    const GPtrArray *parts = self->suspect->parts;
    g_autoptr(GArray) fields = g_array_new(FALSE, FALSE, sizeof(OrrBytes));

    if (strcmp(source->type, "hash") != 0 && source->slot == orr_slot_of_key(source->key)) {
        (void)check(self, sim_servers_call(self->servers, source->server, "AUDIT REWRITE %b",
                                           source->key));
        return;
    }
    for (guint i = 0; i < parts->len; i++) {
        OrrBytes field = sim_part_name(parts->pdata[i]);

        if (sim_part_kind(parts->pdata[i]) == SIM_AUDIT_PART_FIELD) {
            g_array_append_val(fields, field);
        } else if (sim_part_kind(parts->pdata[i]) == SIM_AUDIT_PART_EXPIRY) {
            add_any_field(source, fields);
        }
        if (fields->len == FIELDS_MAX || (fields->len != 0 && i + 1 == parts->len)) {
            (void)check(self,
                        sim_servers_call(self->servers, source->server,
                                         "AUDIT REWRITEFIELDS %b %v", source->key, fields));
            g_array_set_size(fields, 0);
        }
    }
}

/* Writes the copy of `source` on the primary. Returns false if a client wrote meanwhile. */
static bool
try_restore(const Repair *self, SimServer *source)
{
    SimServers *servers = self->servers;
    SimServer *primary = self->shard->primary;
    OrrBytes key = self->suspect->key;
    bool absolute = self->shard->dialect.expire_time;
    g_autoptr(SimAnswer) dump = NULL;
    g_autoptr(SimAnswer) time = NULL;
    g_autoptr(SimAnswer) queued = NULL;

    (void)check(self, sim_servers_call(servers, primary, "WATCH %b", key));
    if (source != primary) {
        sim_audit_settle(self->shard);
        if (self->shard->apart || sim_walk_is_interrupted()) {
            fail(self, "the node of --from may lack the latest writes");
        }
    }
    sim_servers_ask(servers, source, &dump, "DUMP %b", key);
    sim_servers_ask(servers, source, &time, absolute ? "PEXPIRETIME %b" : "PTTL %b", key);
    sim_servers_wait(servers);
    if (!check(self, dump) || !check(self, time) ||
        !check(self, sim_servers_call(servers, primary, "MULTI"))) {
        (void)sim_servers_call(servers, primary, "UNWATCH");
        return true;
    }
    if (dump->text == NULL || time->integer == -2 || time->integer == 0) {
        /* Redis replicates a DEL only if it has deleted something. */
        sim_servers_ask(servers, primary, &queued, "SET %b %s", key, "");
        sim_servers_ask(servers, primary, NULL, "DEL %b", key);
    } else {
        sim_servers_ask(servers, primary, &queued,
                        absolute ? "RESTORE %b %n %b REPLACE ABSTTL"
                                 : "RESTORE %b %n %b REPLACE",
                        key, MAX(time->integer, 0), sim_answer_bytes(dump));
    }

    const SimAnswer *done = sim_servers_call(servers, primary, "EXEC");

    return !check(self, queued) || !check(self, done) || done->type != ORR_ITEM_NULL;
}

static void
restore(const Repair *self, SimServer *source)
{
    if (self->shard->spread) {
        fail(self, "with hash-slot-by: field only the primary's copy can count; make that node "
                   "the primary by CLUSTER FAILOVER");
        return;
    }
    for (unsigned i = 0; i < TRIES; i++) {
        if (try_restore(self, source)) {
            return;
        }
    }
    fail(self, "clients write it all the time");
}

/* Releases before 0.4.0 take no word after the export. */
static void
send_versions(const Repair *self, SimServer *to, OrrBytes versions, const char *origin)
{
    const SimAnswer *answer = sim_servers_call(self->servers, to, "AUDIT MERGE %b %b", versions,
                                               orr_bytes_of_string(origin));

    if (sim_answer_is_error(answer) && strstr(answer->text, "wrong number") != NULL) {
        answer = sim_servers_call(self->servers, to, "AUDIT MERGE %b", versions);
    }
    (void)check(self, answer);
}

/* Each member of an lww shard merges the versions that the others have of a field, or with NULL
 * of the whole key. */
static void
exchange(const Repair *self, GBytes *field)
{
    const SimAuditShard *shard = self->shard;

    for (size_t from = 0; from < shard->count; from++) {
        g_autoptr(SimAnswer) versions = NULL;

        if (shard->members[from]->trouble != NULL) {
            continue;
        }
        sim_servers_ask(self->servers, shard->members[from], &versions,
                        field == NULL ? "AUDIT EXPORT %b" : "AUDIT EXPORT %b %b",
                        self->suspect->key,
                        field == NULL ? ORR_BYTES_EMPTY : sim_part_name(field));
        sim_servers_wait(self->servers);
        for (size_t to = 0; to < shard->count && check(self, versions); to++) {
            if (to != from && shard->members[to]->trouble == NULL) {
                send_versions(self, shard->members[to], sim_answer_bytes(versions),
                              field == NULL ? "WHOLE" : shard->members[from]->id);
            }
        }
    }
}

/* A hash may be large, so single fields travel where that is enough. They are the last parts.
 */
static void
merge(const Repair *self)
{
    const GPtrArray *parts = self->suspect->parts;

    if (sim_part_kind(parts->pdata[parts->len - 1]) != SIM_AUDIT_PART_FIELD ||
        (!self->shard->spread && sim_part_kind(parts->pdata[0]) == SIM_AUDIT_PART_TYPE &&
         parts->len <= WHOLE_FIELDS_MAX)) {
        exchange(self, NULL);
        return;
    }
    for (guint i = 0; i < parts->len; i++) {
        if (sim_part_kind(parts->pdata[i]) == SIM_AUDIT_PART_FIELD) {
            exchange(self, parts->pdata[i]);
        }
    }
}

/* A hash and a missing key have no version, so their types alone are no sign of damage. */
static bool
differs_only_in_type(const SimSuspect *suspect)
{
    return suspect->parts->len == 1 &&
           sim_part_kind(suspect->parts->pdata[0]) == SIM_AUDIT_PART_TYPE;
}

/* Different values with the same version are damage, which a merge might spread. */
static void
repair_lww(const Repair *self)
{
    const SimAuditValue *majority = find_majority(self->suspect);
    size_t all = 0;

    if (!self->shard->dialect.audit) {
        fail(self, "an lww shard is repaired by versions; leave out --by-values");
    } else if (count_against(self->suspect, find_copy(self->suspect, NULL), true, &all) != 0 ||
               differs_only_in_type(self->suspect)) {
        merge(self);
    } else if (majority != NULL) {
        rewrite(self, majority);
    } else {
        fail(self, "the copies have the same version, and none has a majority; choose one with "
                   "--from NODE");
    }
}

void
sim_audit_repair(SimAuditShard *shard, SimSuspect *suspect)
{
    Repair self = {shard, shard->audit->walk->servers, suspect};
    SimServer *from = shard->audit->from;
    bool chosen = from != NULL && from->primary == shard->primary;
    const SimAuditValue *source = find_copy(suspect, chosen ? from : shard->primary);
    const SimAuditValue *majority = find_majority(suspect);

    if (sim_audit_has_changed_to_lww(shard)) {
        fail(&self, "the primary's copy may no longer be the latest");
    } else if (shard->lww && !chosen) {
        repair_lww(&self);
    } else if (source == NULL) {
        fail(&self, "the node whose copy counts does not answer");
    } else if (!chosen && majority != NULL && majority != source) {
        fail(&self, "most members disagree with the primary; choose a copy with --from NODE");
    } else if (shard->lww || (shard->dialect.audit && source->server == shard->primary)) {
        rewrite(&self, source);
    } else {
        restore(&self, source->server);
    }
}
