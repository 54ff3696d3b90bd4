#include "first_start.h"

#include <errno.h>
#include <fcntl.h>
#include <glib.h>
#include <unistd.h>

#define FILE_NAME "first-start"

bool
live_first_start_is_marked(const char *directory)
{
    g_autofree char *path = g_build_filename(directory, FILE_NAME, NULL);

    return g_file_test(path, G_FILE_TEST_IS_REGULAR);
}

static bool
change_file(int folder, bool marked)
{
    if (!marked) {
        return unlinkat(folder, FILE_NAME, 0) == 0 || errno == ENOENT;
    }
    int file = openat(folder, FILE_NAME, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);

    return file >= 0 && close(file) == 0;
}

char *
live_first_start_mark(const char *directory, bool marked)
{
    int folder = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    char *why = NULL;

    if (folder < 0 || !change_file(folder, marked) || fsync(folder) != 0) {
        why = g_strdup_printf("cannot %s %s/" FILE_NAME ": %s", marked ? "create" : "remove",
                              directory, g_strerror(errno));
    }
    if (folder >= 0) {
        (void)close(folder);
    }
    return why;
}
