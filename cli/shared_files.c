#include "shared_files.h"

#include <glib.h>

#include "paths.h"

/* `path` is relative to `start`, or absolute. NULL: it is no folder. */
static char *
folder_at(const char *path, const char *start)
{
    g_autofree char *folder = g_canonicalize_filename(path, start);

    return g_file_test(folder, G_FILE_TEST_IS_DIR) ? g_steal_pointer(&folder) : NULL;
}

static char *
folder_of_sources(const char *programs, const char *name)
{
    g_autofree char *note = g_build_filename(programs, "orrery-sources", NULL);
    g_autofree char *sources = NULL;

    if (!g_file_get_contents(note, &sources, NULL, NULL)) {
        return NULL;
    }
    return folder_at(name, g_strchomp(sources));
}

/* The folder that this program is in. NULL: the system does not tell. */
static char *
folder_of_programs(void)
{
    g_autofree char *self = g_file_read_link("/proc/self/exe", NULL);

    return self != NULL ? g_path_get_dirname(self) : NULL;
}

char *
sim_shared_folder(const char *name, const char *variable)
{
    const char *wanted = g_getenv(variable);
    g_autofree char *programs = folder_of_programs();
    g_autofree char *installed = g_build_filename(ORR_SHARED_FILES, name, NULL);
    char *folder = NULL;

    if (wanted != NULL) {
        return g_file_test(wanted, G_FILE_TEST_IS_DIR) ? g_strdup(wanted) : NULL;
    }
    if (programs == NULL) {
        return NULL;
    }
    folder = folder_at(installed, programs);
    return folder != NULL ? folder : folder_of_sources(programs, name);
}

char *
sim_shared_program(const char *name, char **installed)
{
    g_autofree char *programs = folder_of_programs();
    const char *start = programs != NULL ? programs : ORR_PROGRAMS;
    g_autofree char *beside = g_build_filename(start, name, NULL);
    g_autofree char *helper = g_build_filename(ORR_HELPERS, name, NULL);

    *installed = g_canonicalize_filename(helper, start);
    if (g_file_test(beside, G_FILE_TEST_EXISTS)) {
        return g_steal_pointer(&beside);
    }
    return g_file_test(*installed, G_FILE_TEST_EXISTS) ? g_strdup(*installed) : NULL;
}
