#include "part.h"

#include <orrery/version.h>
#include <string.h>

#include "cli/output.h"
#include "command_common.h"
#include "scenario_files.h"

#define HEAD "part"
#define SUFFIX ".orrery-part"
#define SEAL "# sha256 "
#define PARTS_MAX 1000000u

struct SimPartFile {
    SimFile *file;
    GKeyFile *keys;
};

/* These options say how a result is made or shown, and do not change it. A part must not make
 * `merge` load code, so it has only the hash of --app. */
static bool
is_local(const char *name)
{
    static const char *const local[] = {"shard",   "part",  "jobs",     "json", "quiet",
                                        "verbose", "color", "progress", "html", "output",
                                        "help",    "app",   NULL};

    return g_strv_contains(local, name);
}

static void
add_file(GChecksum *sum, const char *path)
{
    g_autoptr(GMappedFile) file = g_mapped_file_new(path, FALSE, NULL);

    if (file != NULL && g_mapped_file_get_length(file) > 0) {
        g_checksum_update(sum, (const guchar *)g_mapped_file_get_contents(file),
                          (gssize)g_mapped_file_get_length(file));
    }
    g_checksum_update(sum, (const guchar *)"", 1);
}

/* Two builds of one version may simulate differently. */
static char *
describe_program(void)
{
    g_autoptr(GChecksum) sum = g_checksum_new(G_CHECKSUM_SHA256);

    add_file(sum, "/proc/self/exe");
    return g_strdup_printf("%s, build %.16s", ORR_VERSION_STRING, g_checksum_get_string(sum));
}

/* Returns NULL after a message if a scenario is missing. */
static char *
hash_inputs(const SimOptions *options)
{
    g_autoptr(GChecksum) sum = g_checksum_new(G_CHECKSUM_SHA256);
    int exit_code = SIM_EXIT_HELD;
    g_auto(GStrv) paths = sim_scenario_paths(sim_options_words(options), &exit_code);

    for (char **path = paths; *path != NULL; path++) {
        add_file(sum, *path);
    }
    if (sim_options_has(options, "app")) {
        add_file(sum, sim_options_get(options, "app"));
    }
    return exit_code == SIM_EXIT_HELD ? g_strdup(g_checksum_get_string(sum)) : NULL;
}

static void
set_arguments(GKeyFile *keys, const SimOption *table, const SimOptions *options)
{
    g_autoptr(GPtrArray) words = g_ptr_array_new_with_free_func(g_free);

    for (const SimOption *row = table; row->name != NULL; row++) {
        for (char *const *value = sim_options_all(options, row->name);
             *value != NULL && !is_local(row->name); value++) {
            g_ptr_array_add(words, g_strconcat("--", row->name,
                                               row->argument != NULL ? "=" : "", *value, NULL));
        }
    }
    g_ptr_array_add(words, g_strdup("--"));
    for (char *const *word = sim_options_words(options); *word != NULL; word++) {
        g_ptr_array_add(words, g_strdup(*word));
    }
    g_key_file_set_string_list(keys, HEAD, "arguments", (const char *const *)words->pdata,
                               words->len);
}

int
sim_part_open(const char *command, const SimOption *table, const SimOptions *options,
              SimPartFile **part)
{
    g_autoptr(GError) error = NULL;
    g_autofree char *inputs = NULL;
    g_autofree char *program = NULL;
    SimSweepPlan plan = {0};
    SimFile *file = NULL;
    GKeyFile *keys = NULL;

    *part = NULL;
    if (!sim_options_has(options, "part")) {
        return SIM_EXIT_HELD;
    }
    if (!sim_sweep_share(command, options, &plan)) {
        return SIM_EXIT_USAGE;
    }
    if (plan.shards > PARTS_MAX) {
        return sim_options_usage(command, "--part allows at most %u shards", PARTS_MAX);
    }
    inputs = hash_inputs(options);
    if (inputs == NULL) {
        return SIM_EXIT_NO_FILE;
    }
    file = sim_file_new(sim_options_get(options, "part"), &error);
    if (file == NULL) {
        g_printerr("orrery %s: %s\n", command, error->message);
        return SIM_EXIT_IO;
    }
    program = describe_program();
    keys = g_key_file_new();
    g_key_file_set_uint64(keys, HEAD, "number", plan.shard + 1);
    g_key_file_set_uint64(keys, HEAD, "count", plan.shards);
    g_key_file_set_string(keys, HEAD, "command", command);
    set_arguments(keys, table, options);
    g_key_file_set_string(keys, HEAD, "program", program);
    g_key_file_set_string(keys, HEAD, "inputs", inputs);
    *part = g_memdup2(&(SimPartFile){file, keys}, sizeof **part);
    return SIM_EXIT_HELD;
}

GKeyFile *
sim_part_keys(const SimPartFile *part)
{
    return part->keys;
}

int
sim_part_finish(SimPartFile *part, int exit_code)
{
    if (part == NULL) {
        return exit_code;
    }
    if (exit_code < SIM_EXIT_USAGE) {
        g_autoptr(GError) error = NULL;
        g_autofree char *text = g_key_file_to_data(part->keys, NULL, NULL);
        g_autofree char *seal = g_compute_checksum_for_string(G_CHECKSUM_SHA256, text, -1);

        /* An error stays in the stream. */
        (void)fprintf(sim_file_stream(part->file), "%s" SEAL "%s\n", text, seal);
        if (!sim_file_finish(part->file, &error)) {
            g_printerr("orrery: %s\n", error->message);
            exit_code = SIM_EXIT_IO;
        }
    } else {
        sim_file_drop(part->file);
    }
    g_key_file_unref(part->keys);
    g_free(part);
    return exit_code;
}

/* ---- reading */

static bool
is_sealed(const char *text)
{
    const char *seal = g_strrstr(text, SEAL);
    g_autofree char *sum =
        seal != NULL ? g_compute_checksum_for_string(G_CHECKSUM_SHA256, text, seal - text)
                     : NULL;

    return seal != NULL && g_str_has_prefix(seal + strlen(SEAL), sum) &&
           strlen(seal + strlen(SEAL)) <= strlen(sum) + 1;
}

static uint64_t
number_of(GKeyFile *keys, const char *name)
{
    return g_key_file_get_uint64(keys, HEAD, name, NULL);
}

/* A part may not choose the files that `merge` writes. */
static bool
has_valid_head(GKeyFile *keys)
{
    g_auto(GStrv) words = g_key_file_get_string_list(keys, HEAD, "arguments", NULL, NULL);
    bool valid = words != NULL && g_key_file_has_key(keys, HEAD, "command", NULL) &&
                 number_of(keys, "number") >= 1 &&
                 number_of(keys, "number") <= number_of(keys, "count") &&
                 number_of(keys, "count") <= PARTS_MAX;

    for (char **word = words; valid && *word != NULL && strcmp(*word, "--") != 0; word++) {
        g_autofree char *name = g_strndup(*word, strcspn(*word, "="));

        valid = g_str_has_prefix(name, "--") && !is_local(name + 2);
    }
    return valid;
}

static int
read_part(const char *path, GPtrArray *all)
{
    g_autoptr(GKeyFile) keys = g_key_file_new();
    g_autoptr(GError) error = NULL;
    g_autoptr(GString) text = NULL;
    g_autofree char *contents = NULL;

    if (!g_file_get_contents(path, &contents, NULL, &error)) {
        g_printerr("orrery merge: %s\n", error->message);
        return error->code == G_FILE_ERROR_NOENT ? SIM_EXIT_NO_FILE : SIM_EXIT_IO;
    }
    text = g_string_new(contents + (g_str_has_prefix(contents, "\xef\xbb\xbf") ? 3 : 0));
    g_string_replace(text, "\r\n", "\n", 0);
    if (!is_sealed(text->str) ||
        !g_key_file_load_from_data(keys, text->str, text->len, G_KEY_FILE_NONE, NULL) ||
        !has_valid_head(keys)) {
        g_printerr("%s: is %s\n", path,
                   g_str_has_prefix(text->str, "[" HEAD "]")
                       ? "damaged or incomplete; copy it again, or run its shard again"
                       : "no part; `orrery sweep --part FILE` and `orrery hunt --part FILE` "
                         "write parts");
        return SIM_EXIT_BAD_SCENARIO;
    }
    g_key_file_set_value(keys, HEAD, "path", path);
    g_ptr_array_add(all, g_steal_pointer(&keys));
    return SIM_EXIT_HELD;
}

static gint
compare_names(gconstpointer a, gconstpointer b)
{
    return strcmp(*(char *const *)a, *(char *const *)b);
}

static int
read_path(const char *path, GPtrArray *all)
{
    g_autoptr(GDir) directory = g_dir_open(path, 0, NULL);
    g_autoptr(GPtrArray) files = g_ptr_array_new_with_free_func(g_free);
    int worst = SIM_EXIT_HELD;

    if (directory == NULL) {
        return read_part(path, all);
    }
    for (const char *name = g_dir_read_name(directory); name != NULL;
         name = g_dir_read_name(directory)) {
        if (g_str_has_suffix(name, SUFFIX)) {
            g_ptr_array_add(files, g_build_filename(path, name, NULL));
        }
    }
    if (files->len == 0) {
        g_printerr("%s: has no files *" SUFFIX "\n", path);
        return SIM_EXIT_NO_FILE;
    }
    g_ptr_array_sort(files, compare_names);
    for (guint i = 0; i < files->len; i++) {
        worst = sim_exit_worse(worst, read_part(files->pdata[i], all));
    }
    return worst;
}

/* A value of the head, fit for a terminal. */
static char *
value_of(GKeyFile *keys, const char *name)
{
    g_autofree char *value = g_key_file_get_value(keys, HEAD, name, NULL);

    return g_strdelimit(g_strescape(value != NULL ? value : "", NULL), ";", ' ');
}

/* Returns false after a message that names the first difference. */
static bool
is_same_job(GKeyFile *part, GKeyFile *first)
{
    static const char *const members[][2] = {{"command", "the command"},
                                             {"arguments", "the arguments"},
                                             {"count", "the number of shards"},
                                             {"program", "the program"},
                                             {"inputs", "the hash of the input files"}};

    for (size_t i = 0; i < G_N_ELEMENTS(members); i++) {
        g_autofree char *own = g_key_file_get_value(part, HEAD, members[i][0], NULL);
        g_autofree char *wanted = g_key_file_get_value(first, HEAD, members[i][0], NULL);

        if (g_strcmp0(own, wanted) != 0) {
            g_autofree char *path = value_of(part, "path");
            g_autofree char *first_path = value_of(first, "path");
            g_autofree char *here = value_of(part, members[i][0]);
            g_autofree char *there = value_of(first, members[i][0]);

            g_printerr(
                "%s: belongs to another job than %s. They differ in %s:\n    %s\n    %s\n",
                path, first_path, members[i][1], here, there);
            return false;
        }
    }
    return true;
}

/* The form is that of `sbatch --array`. */
static char *
list_missing(GKeyFile *const *by_number, unsigned count)
{
    GString *list = g_string_new(NULL);

    for (unsigned i = 0; i < count; i++) {
        if (by_number[i] != NULL) {
            continue;
        }
        if (i == 0 || by_number[i - 1] != NULL) {
            g_string_append_printf(list, "%s%u", list->len > 0 ? "," : "", i + 1);
        } else if (i + 1 == count || by_number[i + 1] != NULL) {
            g_string_append_printf(list, "-%u", i + 1);
        }
    }
    return g_string_free(list, list->len == 0);
}

int
sim_parts_load(SimParts *parts, char *const *paths)
{
    g_autofree GKeyFile **by_number = NULL;
    GKeyFile *first = NULL;
    int worst = SIM_EXIT_HELD;

    parts->keys = g_ptr_array_new_with_free_func((GDestroyNotify)g_key_file_unref);
    for (; *paths != NULL; paths++) {
        worst = sim_exit_worse(worst, read_path(*paths, parts->keys));
    }
    if (worst != SIM_EXIT_HELD) {
        return worst;
    }
    first = parts->keys->pdata[0];
    parts->command = value_of(first, "command");
    parts->arguments = g_key_file_get_string_list(first, HEAD, "arguments", NULL, NULL);
    parts->count = (unsigned)number_of(first, "count");
    by_number = g_new0(GKeyFile *, parts->count);
    for (guint i = 0; i < parts->keys->len; i++) {
        GKeyFile *part = parts->keys->pdata[i];
        uint64_t index = number_of(part, "number") - 1;

        if (!is_same_job(part, first)) {
            worst = SIM_EXIT_BAD_SCENARIO;
        } else if (by_number[index] != NULL) {
            g_autofree char *path = value_of(part, "path");
            g_autofree char *other = value_of(by_number[index], "path");

            g_printerr("%s: is part %u, and so is %s; name only one of them\n", path,
                       (unsigned)index + 1, other);
            worst = SIM_EXIT_BAD_SCENARIO;
        } else {
            by_number[index] = part;
        }
    }
    parts->missing = list_missing(by_number, parts->count);
    return worst;
}

bool
sim_parts_match(const SimParts *parts, const SimOptions *options)
{
    g_autofree char *their_program = value_of(parts->keys->pdata[0], "program");
    g_autofree char *their_inputs = value_of(parts->keys->pdata[0], "inputs");
    g_autofree char *program = describe_program();
    g_autofree char *inputs = NULL;

    if (strcmp(program, their_program) != 0) {
        g_printerr(
            "orrery merge: the parts are from orrery %s, and this is %s; merge them with "
            "the program that made them\n",
            their_program, program);
        return false;
    }
    inputs = hash_inputs(options);
    if (g_strcmp0(inputs, their_inputs) != 0) {
        g_printerr(
            "orrery merge: the parts were made from other input files; merge them in the "
            "directory of the job, with its files unchanged and its --app\n");
        return false;
    }
    return true;
}

int
sim_parts_exit_code(const SimParts *parts, int exit_code)
{
    return parts != NULL && parts->missing != NULL
               ? sim_exit_worse(exit_code, SIM_EXIT_UNDECIDED)
               : exit_code;
}

void
sim_parts_clear(SimParts *parts)
{
    g_free(parts->command);
    g_strfreev(parts->arguments);
    g_clear_pointer(&parts->keys, g_ptr_array_unref);
    g_free(parts->missing);
}
