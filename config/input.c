#include "input.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#define PART_SIZE 65536u

static bool
fail(int number, GError **error)
{
    g_set_error_literal(error, G_FILE_ERROR, (gint)g_file_error_from_errno(number),
                        g_strerror(number));
    return false;
}

static bool
read_to_end(int descriptor, size_t limit, GString *text, GError **error)
{
    char part[PART_SIZE];
    ssize_t got;

    while ((got = read(descriptor, part, sizeof part)) != 0) {
        if (got < 0 && errno == EINTR) {
            continue;
        }
        if (got < 0) {
            return fail(errno, error);
        }
        if ((size_t)got > limit - text->len) {
            g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_NOSPC,
                        "is larger than %zu bytes, the limit for this input", limit);
            return false;
        }
        g_string_append_len(text, part, got);
    }
    return true;
}

bool
config_read_file(const char *path, size_t limit, char **text, size_t *size, GError **error)
{
    int descriptor = path == NULL ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC);
    GString *all;
    bool fine;

    *text = NULL;
    if (descriptor < 0) {
        return fail(errno, error);
    }
    all = g_string_new(NULL);
    fine = read_to_end(descriptor, limit, all, error);
    if (path != NULL) {
        (void)close(descriptor);
    }
    if (size != NULL) {
        *size = fine ? all->len : 0;
    }
    *text = g_string_free(all, !fine);
    return fine;
}
