/* orrery copy: shows how many keys are selected, asks, and copies them to another cluster. */
#include <string.h>
#include <unistd.h>

#include "census.h"
#include "cli/arguments.h"
#include "cli/fault.h"
#include "cli/json.h"
#include "commands.h"
#include "copy.h"
#include "remote/scan_check.h"

#define EXIT_NOT_ALL 1

const SimOption sim_command_copy_options[] = {
    SIM_SELECTION_OPTIONS,
    {"replace", 0, NULL, "Overwrite keys that the target has already"},
    {"evict", 0, NULL, "Copy even if the target must delete keys to make room"},
    {"dry-run", 0, NULL, "Only show the counts"},
    {"yes", 'y', NULL, "Do not ask"},
    {"target-options", 0, "OPTIONS", "User, password and TLS of the target, if they differ"},
    SIM_WALK_OPTIONS,
    {0},
};

static bool
connect_target(SimWalk *walk, const SimAccess *access, const char *address, GError **error)
{
    walk->target = sim_servers_new(access, address, error);
    if (walk->target == NULL) {
        return false;
    }

    const SimServer *first = sim_server(walk->target, 0);

    if (sim_servers_find(walk->servers, walk->target->standalone ? first->name : first->id,
                         NULL) != NULL) {
        g_set_error(
            error, SIM_FAULT, SIM_FAULT_USAGE,
            "source and target are the same cluster; `orrery rebalance` moves keys within one");
        return false;
    }
    return true;
}

/* Warns of each primary of the target that lacks the room for its new keys. Returns true if one
 * of them may evict keys for that. */
static bool
warn_of_room(const SimCopy *copy, const SimCensus *census)
{
    SimServers *target = copy->walk->target;
    bool evicts = false;

    for (guint i = 0; i < target->all->len; i++) {
        SimServer *server = sim_server(target, i);
        const SimAnswer *info = sim_servers_call(target, server, "INFO memory");
        SimMemory memory = sim_answer_memory(info);
        uint64_t bytes = 0;
        char *warning = NULL;

        for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
            bytes += target->owner[slot] == server ? copy->new_bytes[slot] : 0;
        }
        if (!server->is_primary || server->trouble != NULL) {
            continue;
        }
        if (sim_answer_is_error(info)) {
            warning = g_strdup_printf(
                "%s refuses INFO, so its room and its evictions are unknown", server->name);
        } else if (memory.limited && (bytes > memory.room_bytes || census->unmeasured != 0)) {
            warning = g_strdup_printf(
                "%s has room for %.1f MB and gets %.1f MB%s; beyond that it %s", server->name,
                (double)memory.room_bytes / 1e6, (double)bytes / 1e6,
                census->unmeasured != 0 ? " and keys of unknown size" : "",
                memory.evicts ? "evicts keys, so the copy needs --evict" : "refuses writes");
            evicts |= memory.evicts;
        }
        if (warning != NULL) {
            g_ptr_array_add(census->warnings, warning);
        }
    }
    return evicts;
}

static uint64_t
count_evictions(SimServers *target, guint index)
{
    return sim_answer_info_number(
        sim_servers_call(target, sim_server(target, index), "INFO stats"), "evicted_keys");
}

typedef struct Stamp {
    uint64_t number; /* This is from sim_copy_stamp(). */
    bool owns_slots;
} Stamp;

/* Takes a Stamp of each server; the caller frees the array. */
static GArray *
take_stamps(SimServers *servers)
{
    GArray *stamps = g_array_new(FALSE, FALSE, sizeof(Stamp));

    for (guint i = 0; i < servers->all->len; i++) {
        SimServer *server = sim_server(servers, i);
        Stamp stamp = {sim_copy_stamp(servers, server, true),
                       sim_server_owns_slots(servers, server)};

        g_array_append_val(stamps, stamp);
    }
    return stamps;
}

/* A primary behind a cut does not know that it was replaced. */
static bool
is_down(SimServers *servers, SimServer *server)
{
    return strstr(sim_answer_string(sim_servers_call(servers, server, "CLUSTER INFO")),
                  "cluster_state:fail") != NULL;
}

/* A node that has joined meanwhile has no stamp, so it counts as changed. */
static uint64_t
count_changed_primaries(SimServers *servers, const GArray *stamps)
{
    uint64_t count = 0;

    for (guint i = stamps->len; i < servers->all->len; i++) {
        const SimAnswer *id = sim_servers_call(servers, sim_server(servers, i), "CLUSTER MYID");

        count += sim_servers_find(servers, sim_answer_string(id), NULL) == NULL;
    }
    for (guint i = 0; i < stamps->len; i++) {
        SimServer *server = sim_server(servers, i);
        Stamp stamp = g_array_index(stamps, Stamp, i);

        count += server->is_primary && (sim_copy_stamp(servers, server, true) != stamp.number ||
                                        (stamp.owns_slots && is_down(servers, server)));
    }
    return count;
}

static void
copy_and_count_losses(SimCopy *copy, const SimCensus *census)
{
    SimServers *target = copy->walk->target;
    guint count = target->all->len;
    g_autofree uint64_t *before = g_new(uint64_t, count);
    g_autoptr(GArray) stamps = take_stamps(target);

    for (guint i = 0; i < count; i++) {
        before[i] = count_evictions(target, i);
        copy->spread |=
            sim_walk_is_spread(&(SimWalk){.servers = target}, sim_server(target, i));
    }
    sim_copy_run(copy, census);
    for (guint i = 0; i < count; i++) {
        uint64_t after = count_evictions(target, i);

        copy->evicted += after - MIN(after, before[i]);
    }
    copy->shaken = count_changed_primaries(target, stamps);
}

static bool
is_confirmed(const SimOptions *options)
{
    char answer[16] = "";

    if (sim_options_has(options, "yes")) {
        return true;
    }
    fputs("Copy them now? [y/N] ", stdout);
    fflush(stdout);
    return fgets(answer, sizeof answer, stdin) != NULL && g_ascii_tolower(answer[0]) == 'y';
}

static int
conclude(const SimCopy *copy, bool complete, bool started, GString *json)
{
    g_autoptr(GString) text = g_string_new("Nothing was copied.\n");
    int status = complete && copy->failed == 0 ? SIM_EXIT_HELD : EXIT_NOT_ALL;
    const char *result = started ? "done" : "counted";

    if (sim_walk_is_interrupted()) {
        status = SIM_EXIT_INTERRUPTED;
        result = "interrupted";
    } else if (status != SIM_EXIT_HELD) {
        result = "failed";
    }
    if (started) {
        g_string_printf(text,
                        "%s: " SIM_U64 " keys and " SIM_U64 " bytes copied in %.1f s; " SIM_U64
                        " keys that the target had were %s, " SIM_U64
                        " keys were gone, " SIM_U64 " failed\n",
                        result, copy->copied, copy->bytes, sim_walk_seconds(copy->walk),
                        copy->existing, copy->replace ? "replaced" : "kept", copy->gone,
                        copy->failed);
    }
    if (copy->evicted != 0) {
        g_string_append_printf(text, "the target evicted " SIM_U64 " keys meanwhile\n",
                               copy->evicted);
    }
    if (copy->shaken != 0) {
        g_string_append(text, "a primary of the target has failed, changed or was flushed, so "
                              "copied keys may be lost; the same command copies them again\n");
    }
    if (copy->source_failed) {
        g_string_append(text, "a primary of the source has failed, changed or was flushed, so "
                              "it may have lost the keys that were gone, or fields of spread "
                              "hashes; only --replace completes those\n");
    }
    if (copy->source_evicted) {
        g_string_append(text, "a primary of the source has evicted keys, so another member may "
                              "have the keys that were gone; `orrery audit` lists them\n");
    }
    if (copy->apart != NULL) {
        g_string_append_printf(text, "at the target, %s, so %s\n", copy->apart,
                               started ? "the copy may have overwritten keys of that member"
                                       : "a copy could overwrite keys of that member; run the "
                                         "command again when it is back, or with --replace");
        sim_text_member(json, "target_apart", copy->apart);
    }
    sim_text_member(json, "result", result);
    cli_json_bool(json, "source_failed", copy->source_failed);
    cli_json_bool(json, "source_evicted", copy->source_evicted);
    cli_json_uint(json, "changed_primaries", copy->shaken);
    cli_json_uint(json, "copied", copy->copied);
    cli_json_uint(json, "copied_bytes", copy->bytes);
    cli_json_uint(json, "by_values", copy->by_values);
    cli_json_uint(json, "evicted_keys", copy->evicted);
    cli_json_uint(json, "existing", copy->existing);
    cli_json_uint(json, "gone", copy->gone);
    cli_json_uint(json, "failed", copy->failed);
    cli_json_uint(json, "retries", copy->retries);
    if (copy->failed != 0) {
        g_string_append_printf(text, "the last failure: %s\n", copy->last_reason->str);
        sim_text_member(json, "last_reason", copy->last_reason->str);
    }
    cli_json_real(json, "seconds", "%.3f", sim_walk_seconds(copy->walk));
    cli_json_end_line(json);
    return sim_walk_print(copy->walk, text, json, status);
}

/* RESTORE keeps only the keys that the primary has, and under lww its later write wins. */
static char *
check_members(const SimCopy *copy)
{
    return copy->replace ? NULL : sim_scan_check_members(copy->walk->target);
}

static bool
has_evicted(SimServers *servers)
{
    g_autoptr(GPtrArray) warnings = g_ptr_array_new_with_free_func(g_free);

    sim_scan_check_evictions(servers, warnings);
    return warnings->len > 0;
}

static int
count_and_copy(SimWalk *walk, const SimOptions *options)
{
    g_autoptr(GString) text = g_string_new("");
    g_autoptr(GString) json = cli_json_begin();
    g_autoptr(GString) reason = g_string_new("");
    g_autoptr(SimCensus) census = NULL;
    g_autoptr(GArray) source_stamps = take_stamps(walk->servers);
    g_autofree uint64_t *new_bytes = g_new0(uint64_t, ORR_SLOT_COUNT);
    g_autofree char *apart = NULL;
    bool may_evict = sim_options_has(options, "evict");
    bool complete = false;
    SimCopy copy = {.walk = walk,
                    .replace = sim_options_has(options, "replace"),
                    .last_reason = reason,
                    .new_bytes = new_bytes};

    sim_walk_use_windows(walk, false); /* a person waits for the counts */
    census = sim_census_new(walk, true);
    sim_copy_look(&copy, census);
    copy.apart = apart = check_members(&copy);
    complete = census->is_complete && copy.failed == 0;
    complete &= !warn_of_room(&copy, census) || may_evict;
    sim_walk_use_windows(walk, true);
    sim_census_report(census, text, json);
    if (!walk->json && !sim_walk_is_interrupted()) {
        printf("%sThe target has " SIM_U64 " of these keys already%s.\n", text->str,
               copy.existing,
               copy.existing == 0 ? ""
               : copy.replace     ? "; they will be overwritten"
                                  : "; only --replace overwrites them");
        fflush(stdout);
    }

    bool starts = complete && apart == NULL && !sim_walk_is_interrupted() &&
                  !sim_options_has(options, "dry-run") &&
                  (census->keys->len == 0 || is_confirmed(options));

    if (starts) { /* The question and the wait for a window may take hours. */
        sim_walk_reconnect(walk);
        sim_walk_pace(walk, 0);
        sim_servers_renew(&walk->target);
        copy.apart = apart = check_members(&copy);
        starts = apart == NULL;
    }
    if (starts) {
        copy_and_count_losses(&copy, census);
        copy.apart = apart = check_members(&copy);
        copy.source_evicted = copy.gone > 0 && has_evicted(walk->servers);
        /* A spread hash is not gone when one shard has lost its fields. */
        copy.source_failed = (copy.gone > 0 || census->spread) &&
                             count_changed_primaries(walk->servers, source_stamps) > 0;
        complete = (copy.evicted == 0 || may_evict) && copy.shaken == 0 && !copy.source_failed;
    }
    return conclude(&copy, complete && apart == NULL, starts, json);
}

int
sim_command_copy(int count, char **words)
{
    g_autoptr(SimOptions) options =
        sim_options_parse("copy", sim_command_copy_options, count, words);
    g_autoptr(SimAccess) access = NULL;
    g_autoptr(SimWalk) walk = NULL;
    GError *error = NULL;
    int status = SIM_EXIT_USAGE;

    if (options == NULL) {
        return status;
    }

    char *const *given = sim_options_words(options);

    if (given[0] == NULL || given[1] == NULL || given[2] != NULL) {
        return sim_options_usage(
            "copy", "wants two addresses: a node of the source, and one of the target");
    }
    if (!sim_options_has(options, "yes") && !sim_options_has(options, "dry-run") &&
        (sim_options_has(options, "json") || !isatty(STDIN_FILENO))) {
        return sim_options_usage("copy", "nobody can be asked; add --yes or --dry-run");
    }
    if (!sim_walk_read_other_access("copy", options, "target-options", &access, &status)) {
        return status;
    }
    walk = sim_walk_new("copy", options, given[0], &status);
    if (walk == NULL) {
        return status;
    }
    if (!connect_target(walk, access != NULL ? access : walk->access, given[1], &error)) {
        return sim_arguments_fault("copy", error);
    }
    return count_and_copy(walk, options);
}
