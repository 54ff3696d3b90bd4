#include "scenario_files.h"

#include <errno.h>
#include <nearest.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "cli/shared_files.h"
#include "run.h"

#define ENDING ".yaml"
#define DEPTH_MAX 3u /* folders in folders: a link may lead back to the first */
#define NEAREST_SHOWN 3u

char *
sim_scenario_folder(void)
{
    return sim_shared_folder("scenarios", "ORRERY_SCENARIOS");
}

static gint
compare_texts(gconstpointer a, gconstpointer b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* Adds the files of `folder`/`below` to `found`, then those of its folders. */
static void
collect(GPtrArray *found, const char *folder, const char *below, unsigned depth)
{
    g_autofree char *path = g_build_filename(folder, below, NULL);
    g_autoptr(GDir) directory = g_dir_open(path, 0, NULL);
    g_autoptr(GPtrArray) files = g_ptr_array_new();
    g_autoptr(GPtrArray) folders = g_ptr_array_new_with_free_func(g_free);
    const char *name = NULL;

    while (directory != NULL && (name = g_dir_read_name(directory)) != NULL) {
        g_autofree char *whole = g_build_filename(path, name, NULL);
        char *relative =
            below[0] == '\0' ? g_strdup(name) : g_build_filename(below, name, NULL);
        bool is_folder = g_file_test(whole, G_FILE_TEST_IS_DIR);

        if (name[0] == '.' || (!is_folder && !g_str_has_suffix(name, ENDING))) {
            g_free(relative);
        } else {
            g_ptr_array_add(is_folder ? folders : files, relative);
        }
    }
    g_ptr_array_sort(files, compare_texts);
    g_ptr_array_sort(folders, compare_texts);
    g_ptr_array_extend_and_steal(found, g_steal_pointer(&files));
    for (guint i = 0; i < folders->len && depth < DEPTH_MAX; i++) {
        collect(found, folder, folders->pdata[i], depth + 1);
    }
}

GPtrArray *
sim_scenario_list(const char *folder)
{
    GPtrArray *found = g_ptr_array_new_with_free_func(g_free);

    collect(found, folder, "", 0);
    return found;
}

char *
sim_scenario_short_name(const char *path)
{
    char *name = g_path_get_basename(path);

    if (g_str_has_suffix(name, ENDING)) {
        name[strlen(name) - strlen(ENDING)] = '\0';
    }
    return name;
}

/* `word` is the end of scenarios/`path`, from a whole name on. */
static bool
is_named(const char *path, const char *word)
{
    g_autofree char *whole = g_strconcat("/scenarios/", path, NULL);
    g_autofree char *end = g_strconcat(
        "/", word, g_str_has_suffix(word, ENDING) ? NULL : ENDING, NULL); /* NULL ends it */

    return g_str_has_suffix(whole, end);
}

/* The path of the file that `word` names, or NULL. */
static char *
find_file(const char *word)
{
    g_autofree char *ended = g_strconcat(word, ENDING, NULL);

    if (!g_file_test(word, G_FILE_TEST_IS_DIR) &&
        (access(word, F_OK) == 0 || (errno != ENOENT && errno != ENOTDIR))) {
        return g_strdup(word); /* or it may not be looked at, which the reader reports */
    }
    return g_file_test(ended, G_FILE_TEST_IS_REGULAR) ? g_steal_pointer(&ended) : NULL;
}

/* The path of the shipped scenario or the folder that `word` names, or NULL. */
static char *
find_scenario(const char *word, const char *folder, const GPtrArray *known)
{
    for (guint i = 0; i < known->len; i++) {
        if (is_named(known->pdata[i], word)) {
            return g_build_filename(folder, known->pdata[i], NULL);
        }
    }
    return g_file_test(word, G_FILE_TEST_IS_DIR) ? g_strdup(word) : NULL;
}

/* Up to three names, the nearest first: "`a`, `b` or `c`"; empty if none is near. */
static char *
nearest_names(const char *word, const GPtrArray *known)
{
    g_autofree char *wanted = sim_scenario_short_name(word);
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);
    GString *text = g_string_new(NULL);
    const char *best[NEAREST_SHOWN] = {NULL};
    unsigned count = 0;

    for (guint i = 0; i < known->len; i++) {
        g_ptr_array_add(names, sim_scenario_short_name(known->pdata[i]));
    }
    for (; count < NEAREST_SHOWN; count++) {
        ConfigNearest nearest = config_nearest(wanted);

        for (guint i = 0; i < names->len; i++) {
            const char *name = names->pdata[i];

            if (name != best[0] && name != best[1]) {
                config_nearest_offer(&nearest, name);
            }
        }
        if (nearest.best == NULL) {
            break;
        }
        best[count] = nearest.best;
    }
    for (unsigned i = 0; i < count; i++) {
        g_string_append_printf(text, "%s`%s`",
                               i == 0          ? ""
                               : i + 1 < count ? ", "
                                               : " or ",
                               best[i]);
    }
    return g_string_free(text, FALSE);
}

static void
print_absent(const char *word, const GPtrArray *known)
{
    g_autofree char *names = nearest_names(word, known);

    if (names[0] != '\0') {
        fprintf(stderr, "%s: no such file; did you mean %s?\n", word, names);
    } else if (strchr(word, '/') != NULL) {
        fprintf(stderr, "%s: no such file\n", word);
    } else {
        fprintf(stderr, "%s: no such file or scenario; `orrery scenarios` lists them\n", word);
    }
}

char **
sim_scenario_paths(char *const *words, int *exit_code)
{
    g_autofree char *folder = sim_scenario_folder();
    g_autoptr(GPtrArray) known = NULL;
    GPtrArray *paths = g_ptr_array_new();

    for (; *words != NULL; words++) {
        char *path = find_file(*words);

        if (path == NULL && known == NULL) {
            known = folder != NULL ? sim_scenario_list(folder) : g_ptr_array_new();
        }
        path = path != NULL ? path : find_scenario(*words, folder, known);
        if (path != NULL) {
            g_ptr_array_add(paths, path);
        } else {
            print_absent(*words, known);
            *exit_code = SIM_EXIT_NO_FILE;
        }
    }
    g_ptr_array_add(paths, NULL);
    return (char **)g_ptr_array_free(paths, FALSE);
}
