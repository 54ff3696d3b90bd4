/* findings.c - the report of an audit, as text and as JSON. */
#include "audit.h"

#include <string.h>

#include "cli/exit.h"
#include "cli/json.h"
#include "cli/table.h"

#define PARTS_LISTED_MAX 20u /* of one key; further ones are counted */

static const char *const KINDS[] = {
    [SIM_AUDIT_PART_TYPE] = "type",     [SIM_AUDIT_PART_VALUE] = "value",
    [SIM_AUDIT_PART_EXPIRY] = "expiry", [SIM_AUDIT_PART_PAGE] = "offset",
    [SIM_AUDIT_PART_FIELD] = "field",   [SIM_AUDIT_PART_MEMBER] = "member",
    [SIM_AUDIT_PART_INDEX] = "index",   [SIM_AUDIT_PART_ENTRY] = "entry",
    [SIM_AUDIT_PART_GROUP] = "group",
};

static const struct {
    const char *name;
    const char *text;
} VERDICTS[] = {
    [SIM_AUDIT_OPEN] = {"undecided", "was not compared to the end"},
    [SIM_AUDIT_EQUAL] = {"equal", "is equal"},
    [SIM_AUDIT_DIFFERENT] = {"different", "differs"},
    [SIM_AUDIT_CHANGING] = {"changing", "is written too often to be compared"},
    [SIM_AUDIT_MOVING] = {"moving", "is moving to another shard"},
    [SIM_AUDIT_TOO_LARGE] = {"too-large",
                             "may differ, but has too many elements to be compared one by one"},
    [SIM_AUDIT_UNREADABLE] =
        {"unreadable", "cannot be compared: a server does not list the elements of this type"},
};

static SimAuditCounts
sum_counts(const SimAudit *audit)
{
    SimAuditCounts sum = {0};

    for (guint i = 0; i < audit->shards->len; i++) {
        const SimAuditShard *shard = g_ptr_array_index(audit->shards, i);

        sum.keys += shard->counts.keys;
        sum.different += shard->counts.different;
        sum.repaired += shard->counts.repaired;
        sum.changing += shard->counts.changing;
        sum.skipped += shard->counts.skipped;
    }
    return sum;
}

void
sim_audit_count(SimAuditShard *shard, uint64_t keys)
{
    SimWalk *walk = shard->audit->walk;

    shard->counts.keys += keys;
    g_snprintf(walk->status, sizeof walk->status, "shard of %s: " SIM_U64 " differ",
               shard->primary->name, shard->counts.different);
}

/* ---- one key */

static void
list_content(SimAudit *audit, const SimAuditPart *part, bool quoted)
{
    GString *text = audit->text;
    OrrBytes shown = sim_bytes_of(part->shown);
    g_autofree char *digest = g_strdup_printf("%016" G_GINT64_MODIFIER "x", part->digest);

    g_string_append(text, quoted ? "\"" : "");
    sim_text_bytes(text, shown);
    g_string_append(text, quoted ? "\"" : "");
    sim_text_member_bytes(audit->json, "value", shown);
    if (shown.size < part->size) {
        g_string_append_printf(text, "... (" SIM_U64 " bytes, digest %s)", part->size, digest);
        cli_json_uint(audit->json, "size", part->size);
        sim_text_member(audit->json, "digest", digest);
    }
    if (part->expire_ms != 0) {
        g_string_append(text, "  expires ");
        sim_text_time(text, part->expire_ms);
        cli_json_uint(audit->json, "expires_ms", (uint64_t)part->expire_ms);
    }
    if (part->version[0] != '\0') {
        g_string_append(text, "  version ");
        sim_text_bytes(text, orr_bytes_of_string(part->version));
        sim_text_member(audit->json, "version", part->version);
    }
}

static void
list_part(SimAudit *audit, const SimSuspect *suspect, GBytes *name)
{
    SimAuditPartKind kind = sim_part_kind(name);

    g_string_append_printf(audit->text, "  %s", KINDS[kind]);
    cli_json_object(audit->json, NULL);
    sim_text_member(audit->json, "part", KINDS[kind]);
    if (kind >= SIM_AUDIT_PART_PAGE) {
        g_string_append_c(audit->text, ' ');
        sim_text_bytes(audit->text, sim_part_name(name));
        sim_text_member_bytes(audit->json, "name", sim_part_name(name));
    }
    cli_json_array(audit->json, "copies");
    for (guint i = 0; i < suspect->values->len; i++) {
        const SimAuditValue *value = sim_suspect_value(suspect, i);

        if (value == NULL) {
            continue;
        }
        g_string_append_printf(audit->text, "\n    %-21s %s  ", value->server->name,
                               value->server->is_primary ? "primary" : "replica");
        cli_json_object(audit->json, NULL);
        sim_text_member(audit->json, "node", value->server->name);
        if (sim_value_part(value, name) == NULL) {
            g_string_append(audit->text, "(none)");
            cli_json_null(audit->json, "value");
        } else {
            list_content(audit, sim_value_part(value, name),
                         kind != SIM_AUDIT_PART_TYPE && kind != SIM_AUDIT_PART_EXPIRY &&
                             kind != SIM_AUDIT_PART_MEMBER);
        }
        cli_json_end_object(audit->json);
    }
    g_string_append_c(audit->text, '\n');
    cli_json_end_array(audit->json);
    cli_json_end_object(audit->json);
}

/* The parts that differ; in the audit of one key all parts, if none differs. */
static GPtrArray *
parts_to_list(const SimAudit *audit, const SimSuspect *suspect)
{
    GPtrArray *names = g_ptr_array_new();

    g_ptr_array_extend(names, suspect->parts, NULL, NULL);
    for (guint i = 0; audit->key != NULL && names->len == 0 && i < suspect->values->len; i++) {
        const SimAuditValue *value = sim_suspect_value(suspect, i);
        g_autoptr(GList) all = value == NULL ? NULL : g_hash_table_get_keys(value->parts);

        for (const GList *at = all; at != NULL; at = at->next) {
            g_ptr_array_add(names, at->data);
        }
        g_ptr_array_sort(names, sim_part_compare);
    }
    return names;
}

static void
list_key(SimAudit *audit, const SimSuspect *suspect)
{
    g_autoptr(GPtrArray) names = parts_to_list(audit, suspect);
    uint32_t database = audit->walk->servers->database;

    g_string_append_c(audit->text, '"');
    sim_text_bytes(audit->text, suspect->key);
    g_string_append_printf(audit->text, "\" in slot %u", suspect->slot);
    if (database != 0) {
        g_string_append_printf(audit->text, " of database %u", database);
    }
    g_string_append_printf(audit->text, " %s\n", VERDICTS[suspect->verdict].text);
    cli_json_object(audit->json, NULL);
    sim_text_member_bytes(audit->json, "key", suspect->key);
    cli_json_uint(audit->json, "slot", suspect->slot);
    cli_json_uint(audit->json, "database", database);
    sim_text_member(audit->json, "verdict", VERDICTS[suspect->verdict].name);
    cli_json_uint(audit->json, "different_parts", suspect->parts->len);
    cli_json_array(audit->json, "parts");
    for (guint i = 0; i < MIN(names->len, PARTS_LISTED_MAX); i++) {
        list_part(audit, suspect, g_ptr_array_index(names, i));
    }
    if (names->len > PARTS_LISTED_MAX) {
        g_string_append_printf(audit->text, "  and %u more\n", names->len - PARTS_LISTED_MAX);
    }
    cli_json_end_array(audit->json);
    cli_json_bool(audit->json, "repaired", suspect->repaired);
    if (suspect->failure != NULL) {
        g_string_append_printf(audit->text, "  not repaired: %s\n", suspect->failure);
        sim_text_member(audit->json, "failure", suspect->failure);
    }
    g_string_append(audit->text, suspect->repaired ? "  repaired\n\n" : "\n");
    cli_json_end_object(audit->json);
}

void
sim_audit_report(SimAuditShard *shard, const SimSuspect *suspect)
{
    SimAudit *audit = shard->audit;
    SimAuditVerdict verdict = suspect->verdict;
    /* Other keys must not use up the room for differences. */
    uint64_t *listed = verdict == SIM_AUDIT_DIFFERENT ? &audit->listed : &audit->others_listed;

    shard->counts.different += verdict == SIM_AUDIT_DIFFERENT;
    shard->counts.repaired += suspect->repaired;
    shard->counts.changing += verdict == SIM_AUDIT_CHANGING;
    shard->counts.skipped += verdict == SIM_AUDIT_MOVING || verdict == SIM_AUDIT_TOO_LARGE ||
                             verdict == SIM_AUDIT_UNREADABLE;
    if (verdict != SIM_AUDIT_OPEN && (verdict != SIM_AUDIT_EQUAL || audit->key != NULL) &&
        *listed < audit->limit) {
        (*listed)++;
        list_key(audit, suspect);
    }
}

/* ---- the summary */

static void
add_counts(GString *json, const SimAuditCounts *counts)
{
    cli_json_uint(json, "compared", counts->keys);
    cli_json_uint(json, "different", counts->different);
    cli_json_uint(json, "repaired", counts->repaired);
    cli_json_uint(json, "changing", counts->changing);
    cli_json_uint(json, "skipped", counts->skipped);
}

static void
add_shards(const SimAudit *audit, GString *text, GString *json)
{
    static const CliColumn columns[] = {
        {"shard", CLI_LEFT, 0, 21},       {"members", CLI_RIGHT, 1, 7},
        {"replication", CLI_LEFT, 2, 11}, {"by", CLI_LEFT, 1, 7},
        {"keys", CLI_RIGHT, 1, 12},       {"different", CLI_RIGHT, 1, 9},
        {"repaired", CLI_RIGHT, 1, 9}};
    CliTable *table = cli_table_new(columns, G_N_ELEMENTS(columns));

    cli_table_add_titles(table);
    cli_json_array(json, "shards");
    for (guint i = 0; i < audit->shards->len; i++) {
        const SimAuditShard *shard = g_ptr_array_index(audit->shards, i);
        const char *replication = shard->lww ? "lww" : "async";
        const char *method = shard->dialect.audit ? "digests" : "values";

        cli_table_add(table, "%s", shard->primary->name);
        cli_table_add(table, "%zu", shard->count);
        cli_table_add(table, "%s", replication);
        cli_table_add(table, "%s", method);
        cli_table_add(table, SIM_U64, shard->counts.keys);
        cli_table_add(table, SIM_U64, shard->counts.different);
        cli_table_add(table, SIM_U64, shard->counts.repaired);
        cli_json_object(json, NULL);
        sim_text_member(json, "primary", shard->primary->name);
        sim_text_member(json, "replication", replication);
        sim_text_member(json, "method", method);
        add_counts(json, &shard->counts);
        cli_json_array(json, "members");
        for (size_t k = 0; k < shard->count; k++) {
            sim_text_member(json, NULL, shard->members[k]->name);
        }
        cli_json_end_array(json);
        cli_json_end_object(json);
    }
    cli_table_append(table, text);
    g_string_append_c(text, '\n');
    cli_json_end_array(json);
}

static int
result_of(const SimAudit *audit, const SimAuditCounts *counts, const char **name)
{
    if (sim_walk_is_interrupted()) {
        *name = "interrupted";
        return SIM_EXIT_INTERRUPTED;
    }
    if (counts->different > counts->repaired) {
        *name = "different";
        return SIM_AUDIT_EXIT_DIFFERENT;
    }
    if (audit->gaps->len != 0 || (counts->changing != 0 && counts->changing >= counts->keys)) {
        *name = "incomplete";
        return SIM_AUDIT_EXIT_INCOMPLETE;
    }
    *name = counts->repaired != 0 ? "repaired" : "equal";
    return SIM_EXIT_HELD;
}

static char *
scope_of(const SimAudit *audit)
{
    if (audit->key != NULL) {
        return g_strdup_printf("the key %s", audit->key);
    }
    return audit->sample != 0 ? g_strdup_printf("a sample of " SIM_U64 " keys", audit->sample)
                              : g_strdup(audit->walk->selection->text);
}

int
sim_audit_summary(const SimAudit *audit, GString *text, GString *json)
{
    SimAuditCounts counts = sum_counts(audit);
    g_autofree char *scope = scope_of(audit);
    g_autoptr(GString) began = g_string_new("");
    double seconds = sim_walk_seconds(audit->walk);
    const char *result = NULL;
    int status = result_of(audit, &counts, &result);

    sim_text_time(began, audit->began_ms);
    g_string_append(text, "Audit of ");
    sim_text_bytes(text, orr_bytes_of_string(scope));
    g_string_append_printf(text, ", begun at %s\n\n%s", began->str, audit->text->str);
    if (counts.different > audit->listed) {
        g_string_append_printf(text, SIM_U64 " more keys differ; --limit lists more.\n\n",
                               counts.different - audit->listed);
    }
    cli_json_object(json, NULL);
    sim_text_member(json, "result", result);
    sim_text_member(json, "scope", scope);
    sim_text_member(json, "began", began->str);
    cli_json_real(json, "seconds", "%.3f", seconds);
    add_counts(json, &counts);
    add_shards(audit, text, json);
    sim_text_warnings(text, json, audit->gaps);
    cli_json_array(json, "keys");
    cli_json_raw(json, NULL, audit->json->str);
    cli_json_end_array(json);
    cli_json_end_line(json);
    g_string_append_printf(
        text, "%s: " SIM_U64 " compared in %.1f s, " SIM_U64 " different, " SIM_U64 " repaired",
        result, counts.keys, seconds, counts.different, counts.repaired);
    if (counts.changing != 0) {
        g_string_append_printf(text, ", " SIM_U64 " written too often to tell",
                               counts.changing);
    }
    g_string_append_c(text, '\n');
    return status;
}
