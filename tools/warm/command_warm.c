/* orrery warm: loads a file or another cluster into a cluster, compares, and rolls back. */
#include <glib/gstdio.h>
#include <quantity.h>

#include "cli/arguments.h"
#include "cli/fault.h"
#include "cli/json.h"
#include "commands.h"
#include "warm.h"

#define SAMPLE_DEFAULT 1000u

const SimOption sim_command_warm_options[] = {
    {"first", 0, "PATTERN", "Load keys that match before all others; may be repeated"},
    {"hottest", 0, NULL, "Load the keys first that the source's clients use most"},
    {"concurrency", 0, "N", "Shards that are loaded at the same time; by default 3"},
    {"verify", 0, "N|all|none", "Keys to compare on every copy afterwards; by default 1000"},
    {"strict", 0, NULL, "Roll back also if a compared key has changed or is gone"},
    {"rollback", 0, NULL, "Load nothing; take back what the run in the journal has loaded"},
    {"journal", 0, "FILE", "Where the run notes its keys; by default in ~/.local/state/orrery"},
    {"keep-journal", 0, NULL, "Keep the journal after a good run, for a later --rollback"},
    {"format", 0, "csv|jsonl|resp", "Format of the file; by default its content tells"},
    {"dry-run", 0, NULL, "Only read the source, and check the cluster"},
    {"patience", 0, "TIME", "Stop if a shard does not serve for so long; by default 1m"},
    {"source-options", 0, "OPTIONS", "User, password and TLS of the source, if they differ"},
    SIM_SELECTION_OPTIONS,
    SIM_WALK_OPTIONS,
    {0},
};

typedef struct Run {
    SimWarm warm;
    const SimOptions *options;
    const char *from;
    bool from_file;
    SimRowsFormat format;
    SimAccess *source_access; /* or NULL: that of the target */
    char *name;               /* of the source, wherever the command runs */
    char *list_path;
    const char *result;
    bool has_entries_counted;
    bool source_has_lost_keys;
    bool advises_rollback; /* the command follows the error */
    bool rolls_back;
    gint64 began_us;
} Run;

static bool
has(const Run *self, const char *option)
{
    return sim_options_has(self->options, option);
}

/* Options */

static bool
read_verify(Run *self)
{
    const char *text = sim_options_get(self->options, "verify");
    guint64 count = SAMPLE_DEFAULT;

    if (g_strcmp0(text, "all") == 0 || g_strcmp0(text, "none") == 0) {
        count = text[0] == 'a' ? UINT64_MAX : 0;
    } else if (text != NULL &&
               !g_ascii_string_to_unsigned(text, 10, 0, INT64_MAX, &count, NULL)) {
        return false;
    }
    self->warm.sample = count;
    return true;
}

static const char *
check_rollback(const Run *self)
{
    static const SimOption SELECTIONS[] = {SIM_SELECTION_OPTIONS};

    for (size_t i = 0; i < G_N_ELEMENTS(SELECTIONS); i++) {
        if (has(self, SELECTIONS[i].name)) {
            return "--rollback takes back all keys of the journal, and cannot select some; "
                   "leave out --match, --slots and the like";
        }
    }
    return has(self, "dry-run") ? "give either --rollback or --dry-run" : NULL;
}

static const char *
read_options(Run *self)
{
    static const char *const FORMATS[] = {
        [SIM_ROWS_CSV] = "csv", [SIM_ROWS_JSON] = "jsonl", [SIM_ROWS_RESP] = "resp"};
    char *const *words = sim_options_words(self->options);
    const char *patience = sim_options_get(self->options, "patience");
    OrrWarmConfig *config = &self->warm.config;
    g_autofree char *why = NULL;

    if (words[0] == NULL || words[1] == NULL || words[2] != NULL) {
        return "wants a node of the cluster, and a file or the address of the source";
    }
    self->from = words[1];
    self->from_file =
        !sim_access_is_address(self->from) || g_file_test(self->from, G_FILE_TEST_EXISTS);
    self->name = self->from_file && strcmp(self->from, "-") != 0
                     ? g_canonicalize_filename(self->from, NULL)
                     : g_strdup(self->from);
    self->warm.first = sim_options_all(self->options, "first");
    while (self->warm.first[self->warm.first_count] != NULL) {
        self->warm.first_count++;
    }
    for (SimRowsFormat format = SIM_ROWS_CSV; format <= SIM_ROWS_RESP; format++) {
        if (g_strcmp0(sim_options_get(self->options, "format"), FORMATS[format]) == 0) {
            self->format = format;
        }
    }
    if (has(self, "format") && (self->format == SIM_ROWS_DETECT || !self->from_file)) {
        return "--format is csv, jsonl or resp, and needs a file";
    }
    if (self->from_file &&
        (has(self, "hottest") || has(self, "db") || has(self, "source-options"))) {
        return "--hottest, --db and --source-options need a server as the source";
    }
    if (patience != NULL &&
        (!config_quantity_read(CONFIG_DURATION, patience, &config->patience_ns, &why) ||
         config->patience_ns <= 0 || config->patience_ns > ORR_NEVER / 4)) {
        return "--patience wants a time such as 30s or 5m";
    }
    if (self->warm.first_count > SIM_WARM_FIRST_MAX) {
        return "give at most 16 patterns with --first";
    }
    if (!read_verify(self)) {
        return "--verify wants a number of keys, all or none";
    }
    if (has(self, "strict") && self->warm.sample == 0) {
        return "--strict needs keys to compare; leave it out, or give --verify a number or all";
    }
    return has(self, "rollback") ? check_rollback(self) : NULL;
}

static void
add_word(GString *command, const char *word)
{
    static const char PLAIN[] = G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS "/._-:";
    g_autofree char *quoted = g_shell_quote(word);

    g_string_append_printf(
        command, " %s", word[0] != '\0' && word[strspn(word, PLAIN)] == '\0' ? word : quoted);
}

/* The command names only the journal, so it needs neither the source nor a selection. */
static char *
rollback_command(const Run *self)
{
    static const SimOption ACCESS[] = {SIM_ACCESS_OPTIONS};
    const SimServers *target = self->warm.walk->servers;
    g_autofree char *node = g_strdup_printf(
        strchr(target->host, ':') != NULL ? "[%s]:%u" : "%s:%u", target->host, target->port);
    g_autofree char *path = g_canonicalize_filename(self->warm.journal->path, NULL);
    GString *command = g_string_new("orrery warm");

    add_word(command, node);
    add_word(command, path);
    add_word(g_string_append(command, " --journal"), path);
    g_string_append(command, " --rollback");
    for (size_t i = 0; i < G_N_ELEMENTS(ACCESS); i++) {
        const char *name = ACCESS[i].name;

        if (has(self, name)) {
            g_string_append_printf(command, " --%s", name);
        }
        if (has(self, name) && ACCESS[i].argument != NULL) {
            add_word(command, strcmp(name, "password") == 0
                                  ? "YOUR-PASSWORD"
                                  : sim_options_get(self->options, name));
        }
    }
    return g_string_free(command, FALSE);
}

/* The source */

static bool
connect_source(Run *self)
{
    SimWarm *warm = &self->warm;
    const SimServers *target = warm->walk->servers;

    warm->servers =
        sim_servers_new(self->source_access != NULL ? self->source_access : warm->walk->access,
                        self->from, &warm->error);
    if (warm->servers != NULL &&
        sim_servers_find(warm->servers,
                         target->standalone ? sim_server(target, 0)->name
                                            : sim_server(target, 0)->id,
                         NULL) != NULL) {
        g_set_error(&warm->error, SIM_FAULT, SIM_FAULT_USAGE,
                    "source and target are the same cluster");
    }
    return warm->error == NULL;
}

static bool
open_rows(Run *self)
{
    SimWarm *warm = &self->warm;
    g_autofree char *folder = g_path_get_dirname(warm->journal->path);

    if (warm->rows == NULL) {
        warm->rows = sim_rows_new(self->from_file ? self->from : self->list_path,
                                  self->from_file ? self->format : SIM_ROWS_NAMES, folder,
                                  warm->notes, &warm->error);
    }
    return warm->rows != NULL;
}

static bool
is_pipe(const char *name)
{
    return strcmp(name, "-") == 0 || strcmp(name, "/dev/stdin") == 0 ||
           g_str_has_prefix(name, "/dev/fd/") ||
           (g_file_test(name, G_FILE_TEST_EXISTS) &&
            !g_file_test(name, G_FILE_TEST_IS_REGULAR));
}

/* A journal with keys belongs to one source. Pipes share their names, so their bytes count. */
static bool
claim_journal(Run *self)
{
    SimWarm *warm = &self->warm;
    SimJournal *journal = warm->journal;
    g_autofree char *path = g_canonicalize_filename(journal->path, NULL);
    uint64_t source = sim_value_hash(orr_bytes_of_string(self->name), 0);

    if (has(self, "rollback") && strcmp(self->name, path) == 0) {
        return true;
    }
    if (is_pipe(self->name) &&
        (!open_rows(self) || !sim_rows_identify(warm->rows, &source, &warm->error))) {
        return false;
    }
    if (sim_journal_is_empty(journal)) {
        journal->head.source = source;
        return sim_journal_save_head(journal, &warm->error);
    }
    if (journal->head.source != source) {
        g_set_error(
            &warm->error, SIM_FAULT, SIM_FAULT_USAGE,
            "the journal %s belongs to another source; give this run its own with "
            "--journal FILE. To take the other run back, give its source, or its journal "
            "both as the source and with --journal, and add --rollback",
            path);
    }
    return warm->error == NULL;
}

static uint64_t
digest_options(const Run *self)
{
    const SimWarm *warm = &self->warm;
    g_autofree char *text = g_strdup_printf("%s\n%d%d", warm->walk->selection->text,
                                            has(self, "hottest"), self->format);
    uint64_t digest = sim_value_hash(orr_bytes_of_string(text), 0);

    for (uint32_t i = 0; i < warm->first_count; i++) {
        digest = sim_value_hash(orr_bytes_of_string(warm->first[i]), digest);
    }
    return digest;
}

/* A run may end between its listing and its load, as a dry run does. So the stored head names
 * no options from here until the load, and no later run takes the new list for its own. */
static bool
disown_list(SimWarm *warm)
{
    SimJournalHead head = warm->journal->head;

    head.request = 0;
    return sim_journal_write(warm->journal, 0, orr_bytes(&head, sizeof head), &warm->error);
}

static bool
list_source(Run *self, uint64_t request)
{
    SimWarm *warm = &self->warm;
    SimJournalHead *head = &warm->journal->head;

    if (!connect_source(self)) {
        return false;
    }

    uint64_t stamp = sim_warm_source_stamp(warm);

    if (head->request != request || !g_file_test(self->list_path, G_FILE_TEST_EXISTS)) {
        head->origin = stamp;
        return disown_list(warm) && sim_warm_list(warm, self->list_path, has(self, "hottest"));
    }
    if (head->origin != stamp) { /* The interrupted run may have passed keys that were lost. */
        head->position = 0;
        warm->source_has_shrunk = true; /* Its list may lack them, too. */
    }
    return true;
}

/* No write replaces a key, so a run with a changed file would leave the old values in place. */
static bool
check_content(Run *self)
{
    SimWarm *warm = &self->warm;

    if (self->from_file && !sim_journal_is_empty(warm->journal) &&
        warm->journal->head.content != warm->content) {
        self->advises_rollback = true;
        g_set_error(&warm->error, SIM_FAULT, SIM_FAULT_USAGE,
                    "%s has changed since an unfinished run, whose keys would keep the old "
                    "values. To keep them, delete the journal %s. Otherwise take them back "
                    "first:",
                    self->from, warm->journal->path);
    }
    return warm->error == NULL;
}

static bool
open_source(Run *self)
{
    SimWarm *warm = &self->warm;
    SimJournalHead *head = &warm->journal->head;
    uint64_t request = digest_options(self);

    if ((!self->from_file && !list_source(self, request)) || !open_rows(self) ||
        !sim_warm_read_ahead(warm) || !check_content(self)) {
        return false;
    }
    if (head->request != request || head->content != warm->content) {
        if (!sim_journal_is_empty(warm->journal)) {
            g_ptr_array_add(warm->notes,
                            g_strdup_printf("%s of the earlier run; began with the first entry",
                                            head->request != request
                                                ? "the options differ from those"
                                                : "the source differs from that"));
        }
        head->position = 0;
    }
    if (warm->entries == 0) {
        g_ptr_array_add(warm->notes,
                        g_strdup(warm->walk->selection->all
                                     ? "the source has 0 entries, so there is nothing to load"
                                     : "0 entries of the source are selected, so there is "
                                       "nothing to load; check --match and the like"));
    }
    head->request = request;
    head->content = warm->content;
    self->has_entries_counted = true;
    return true;
}

/* The run */

/* Clients may delete some keys, but a cache that has lost most of them is not warm. */
static void
judge_losses(Run *self)
{
    SimWarm *warm = &self->warm;
    uint64_t missing = warm->status->counts.missing;

    if (self->source_has_lost_keys) {
        g_ptr_array_add(warm->notes,
                        g_strdup("the source has restarted, failed over or was flushed, and "
                                 "may lack keys that it had; run again when it has them back. "
                                 "If it spreads hashes by field, roll back first"));
    }
    if (warm->is_shaken) {
        g_ptr_array_add(warm->notes,
                        g_strdup("a primary was flushed, has failed or has changed during the "
                                 "comparison, so loaded keys may be lost; run again"));
    }
    if (missing > warm->compared / 2 || self->source_has_lost_keys || warm->is_shaken) {
        self->result = "incomplete";
        warm->journal->head.position = 0;
        (void)sim_journal_save_head(warm->journal, &warm->error);
    }
    if (missing > 0) {
        g_ptr_array_add(warm->notes,
                        g_strdup_printf(SIM_U64 " of " SIM_U64 " compared keys are gone: "
                                                "they were deleted, evicted or lost",
                                        missing, warm->compared));
    }
}

static bool
load(Run *self)
{
    SimWarm *warm = &self->warm;
    SimJournalHead *head = &warm->journal->head;

    if (head->position != 0 && head->stamp != warm->status->stamp + warm->survey.stamp) {
        g_ptr_array_add(warm->notes,
                        g_strdup("a primary was flushed, has failed or has changed since "
                                 "the interrupted run; began with the first entry"));
        head->position = 0;
    }
    warm->position = head->position;
    warm->loads = true;
    /* The head must name the content before the first record is written. */
    if (!sim_journal_save_head(warm->journal, &warm->error) ||
        !sim_warm_run_passes(warm, sim_warm_load_all, true)) {
        return false;
    }
    warm->loads = false;
    self->source_has_lost_keys = sim_warm_source_has_failed(warm);
    return warm->sample == 0 || sim_warm_verify(warm);
}

static bool
open_journal(Run *self)
{
    SimWarm *warm = &self->warm;
    const char *given = sim_options_get(self->options, "journal");
    g_autofree char *path =
        given != NULL ? g_strdup(given) : sim_journal_path(self->name, warm->walk->servers);

    if (has(self, "rollback") && !g_file_test(path, G_FILE_TEST_EXISTS)) {
        g_set_error(&warm->error, SIM_FAULT, SIM_FAULT_NO_FILE,
                    "there is no journal %s; a good run keeps it only with --keep-journal",
                    path);
        return false;
    }
    self->list_path = g_strconcat(path, ".keys", NULL);
    warm->journal = sim_journal_new(path, warm->walk->servers, &warm->error);
    if (warm->journal != NULL && warm->journal->head.phase == SIM_JOURNAL_DONE &&
        !has(self, "rollback")) {
        self->advises_rollback = true;
        g_set_error(&warm->error, SIM_FAULT, SIM_FAULT_USAGE,
                    "the journal %s is that of a finished run; delete it, name another with "
                    "--journal, or take its keys back:",
                    path);
    }
    return warm->error == NULL;
}

/* Sets the result, unless the run breaks off. */
static void
work(Run *self)
{
    SimWarm *warm = &self->warm;

    self->rolls_back =
        has(self, "rollback") ||
        (!has(self, "dry-run") && warm->journal->head.phase == SIM_JOURNAL_ROLLS_BACK);
    if (self->rolls_back && !has(self, "rollback")) {
        g_ptr_array_add(warm->notes, g_strdup("went on with the rollback of an earlier run"));
    }
    if (!claim_journal(self) || (!self->rolls_back && !open_source(self)) ||
        !sim_warm_start(warm)) {
        return;
    }
    if (has(self, "dry-run")) {
        self->result = "checked";
        return;
    }
    if (!self->rolls_back && !load(self)) {
        return;
    }

    const OrrWarmCounts counts = sim_warm_counts(warm);

    self->rolls_back |= warm->copies_differ > 0 ||
                        (has(self, "strict") && counts.different + counts.missing > 0);
    if (!self->rolls_back) {
        self->result =
            counts.no_room + counts.failed + warm->unread > 0 ? "incomplete" : "done";
        judge_losses(self);
    } else if (sim_warm_roll_back(warm)) {
        self->result = sim_warm_counts(warm).failed > counts.failed ? "failed" : "rolled back";
    }
}

/* Returns true if the journal stays. */
static bool
close_journal(Run *self)
{
    SimJournal *journal = self->warm.journal;
    bool finished = g_strcmp0(self->result, "done") == 0;
    bool stays = !sim_journal_is_empty(journal) &&
                 g_strcmp0(self->result, "rolled back") != 0 &&
                 (!finished || has(self, "keep-journal"));

    if (stays && finished) {
        journal->head.phase = SIM_JOURNAL_DONE;
        (void)sim_journal_save_head(journal, &self->warm.error);
    }
    if (!stays || finished || g_strcmp0(self->result, "incomplete") == 0) {
        (void)g_unlink(self->list_path);
    }
    if (!stays) {
        (void)g_unlink(journal->path);
    }
    return stays;
}

/* The report */

static void
add_counts(const Run *self, GString *text, GString *json)
{
    const SimWarm *warm = &self->warm;
    const OrrWarmCounts counts = sim_warm_counts(warm);
    const struct {
        const char *name;
        uint64_t count;
        const char *text; /* NULL: only in JSON */
    } rows[] = {
        {"entries", warm->entries, "entries in the source"},
        {"resumed", warm->resumed, "finished by an earlier run"},
        {"loaded", counts.loaded + warm->by_values, "loaded"},
        {"loaded_bytes", counts.loaded_bytes, NULL},
        {"by_values", warm->by_values, NULL},
        {"existing", counts.existing, "kept: the cluster had the key"},
        {"unsure", counts.unsure, "found in the cluster after a write got no answer"},
        {"expired", counts.expired + warm->gone, "expired or gone at the source"},
        {"no_room", counts.no_room, "left out: no room below 90 % of maxmemory"},
        {"failed", counts.failed + warm->unread, "failed"},
        {"reloaded", counts.reloaded, "loaded again after a failure or a flush"},
        {"retries", counts.retries, NULL},
        {"compared", warm->compared, "compared"},
        {"replicas", warm->replicas, "replicas took part in that"},
        {"changed", counts.different, "of them have another value by now"},
        {"missing", counts.missing, "of them are gone by now"},
        {"copies_differ", warm->copies_differ, "of them differ between the copies of a shard"},
        {"rolled_back", counts.undone, "rolled back"},
        {"stayed", counts.changed, "stay: they have changed since they were loaded"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        cli_json_uint(json, rows[i].name, rows[i].count);
        if ((rows[i].count != 0 || (i == 0 && self->has_entries_counted)) &&
            rows[i].text != NULL) {
            g_string_append_printf(text, "%10" G_GUINT64_FORMAT " %s\n", rows[i].count,
                                   rows[i].text);
        }
    }
    if (counts.failed + warm->unread > 0) {
        g_autoptr(GString) reason = g_string_new(warm->unread > 0 ? warm->reason->str : "");

        if (warm->unread == 0) {
            sim_text_bytes(reason, orr_bytes_of_string(warm->status->reason));
        }
        g_string_append_printf(text, "the last failure: %s\n", reason->str);
        cli_json_text(json, "last_reason", reason->str);
    }
}

static void
add_advice(const Run *self, int status, GString *text, GString *json)
{
    const SimWarm *warm = &self->warm;
    g_autofree char *command = rollback_command(self);
    const char *advice = "The same command goes on. This one takes the keys back:";

    if (warm->rows != NULL && sim_rows_have_changed(warm->rows)) {
        advice = "The loaded keys have the old values of the file. Take them back first:";
    } else if (status == SIM_EXIT_HELD) {
        advice = "This command takes its keys back:";
    }
    g_string_append_printf(text, "The journal is %s. %s\n    %s\n", warm->journal->path, advice,
                           command);
    sim_text_member(json, "journal", warm->journal->path);
    cli_json_text(json, "rollback", g_utf8_validate(command, -1, NULL) ? command : NULL);
}

static int
report(Run *self, bool journal_stays)
{
    const SimWarm *warm = &self->warm;
    const char *result = self->result;
    g_autoptr(GString) text = g_string_new(warm->findings->str);
    g_autoptr(GString) json = cli_json_begin();
    double seconds = (double)(g_get_monotonic_time() - self->began_us) / 1e6;
    int status = SIM_WARM_EXIT_NOT_ALL;

    if (result == NULL) {
        result = warm->error != NULL ? "failed" : "interrupted";
        status = warm->error != NULL ? warm->error->code : SIM_EXIT_INTERRUPTED;
    } else if (strcmp(result, "done") == 0 || strcmp(result, "checked") == 0 ||
               (strcmp(result, "rolled back") == 0 && has(self, "rollback"))) {
        status = SIM_EXIT_HELD;
    }
    g_string_append_printf(text, "%s after %.1f s\n", result, seconds);
    cli_json_text(json, "result", result);
    add_counts(self, text, json);
    cli_json_array(json, "keys");
    g_string_append(json, warm->findings_json->str);
    cli_json_end_array(json);
    sim_text_warnings(text, json, warm->notes);
    if (journal_stays) {
        add_advice(self, status, text, json);
    }
    if (warm->error != NULL) {
        sim_text_member(json, "error", warm->error->message);
    }
    cli_json_real(json, "seconds", "%.3f", seconds);
    cli_json_end_line(json);
    return sim_walk_print(warm->walk, text, json, status);
}

static int
run(Run *self)
{
    SimWarm *warm = &self->warm;
    int status = SIM_EXIT_INTERRUPTED;

    if (open_journal(self)) {
        work(self);
        sim_warm_stop(warm);
        sim_walk_clear(warm->walk);

        bool stays = close_journal(self);

        status = warm->machine != NULL ? report(self, stays) : status;
    }
    if (warm->error != NULL) {
        status = sim_arguments_fault("warm", g_steal_pointer(&warm->error));
    }
    if (self->advises_rollback) {
        g_autofree char *command = rollback_command(self);

        fprintf(stderr, "    %s\n", command);
    }
    return status;
}

static void
clear(Run *self)
{
    SimWarm *warm = &self->warm;

    orr_warm_free(warm->machine);
    sim_rows_free(warm->rows);
    sim_servers_free(warm->servers);
    sim_journal_free(warm->journal);
    sim_walk_free(warm->walk);
    if (self->source_access != NULL) {
        sim_access_free(self->source_access);
    }
    g_free(warm->unread_by_slot);
    g_free(self->name);
    g_free(self->list_path);
}

int
sim_command_warm(int count, char **words)
{
    g_autoptr(SimOptions) options =
        sim_options_parse("warm", sim_command_warm_options, count, words);
    g_autoptr(GPtrArray) notes = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GString) reason = g_string_new("");
    g_autoptr(GString) findings = g_string_new("");
    g_autoptr(GString) findings_json = g_string_new("");
    Run self = {.warm = {.config = orr_warm_config_default(),
                         .notes = notes,
                         .reason = reason,
                         .findings = findings,
                         .findings_json = findings_json},
                .options = options,
                .began_us = g_get_monotonic_time()};
    uint64_t concurrency = self.warm.config.concurrency;
    int status = SIM_EXIT_USAGE;

    if (options == NULL ||
        !sim_options_number(options, "concurrency", 1, ORR_WARM_NODES_MAX, &concurrency)) {
        return status;
    }

    const char *misuse = read_options(&self);

    self.warm.config.concurrency = (uint32_t)concurrency;
    if (misuse != NULL) {
        status = sim_options_usage("warm", "%s", misuse);
    } else if (sim_walk_read_other_access("warm", options, "source-options",
                                          &self.source_access, &status)) {
        self.warm.walk = sim_walk_new("warm", options, sim_options_words(options)[0], &status);
    }
    if (self.warm.walk != NULL) {
        if (!has(&self, "strategy")) {
            sim_walk_yield_to_clients(self.warm.walk, 1);
        }
        status = run(&self);
    }
    clear(&self);
    return status;
}
