#include "output.h"

#include <errno.h>
#include <glib.h>
#include <signal.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define OPEN_MAX_FILES 64u

struct SimFile {
    FILE *stream;
    char *path;
    char *part; /* NULL: it is written in place */
};

/* Unfinished files, for the signal handler. */
static char *volatile unfinished[OPEN_MAX_FILES];
static pid_t owner; /* a child that ends does not take its parent's files away */

static void
on_signal(int number)
{
    for (size_t i = 0; i < OPEN_MAX_FILES && getpid() == owner; i++) {
        if (unfinished[i] != NULL) {
            (void)unlink(unfinished[i]);
        }
    }
    (void)signal(number, SIG_DFL);
    (void)raise(number);
}

/* Where nobody else listens to these signals. */
static void
listen_to_signals(void)
{
    static const int numbers[] = {SIGINT, SIGTERM, SIGHUP, SIGPIPE};

    owner = getpid();
    for (size_t i = 0; i < G_N_ELEMENTS(numbers); i++) {
        struct sigaction now;

        if (sigaction(numbers[i], NULL, &now) == 0 && now.sa_handler == SIG_DFL) {
            (void)signal(numbers[i], on_signal);
        }
    }
}

static void
remember(char *part, bool is_unfinished)
{
    for (size_t i = 0; i < OPEN_MAX_FILES; i++) {
        if (unfinished[i] == (is_unfinished ? NULL : part)) {
            unfinished[i] = is_unfinished ? part : NULL;
            return;
        }
    }
}

static void
tell(const char *path, int number, GError **error)
{
    g_set_error(error, G_FILE_ERROR, (gint)g_file_error_from_errno(number),
                "cannot write %s: %s", path, g_strerror(number));
}

SimFile *
sim_file_new(const char *path, GError **error)
{
    SimFile *file = g_new0(SimFile, 1);
    struct stat status;
    bool plain = stat(path, &status) != 0 || S_ISREG(status.st_mode);

    file->path = g_strdup(path);
    file->part = plain ? g_strconcat(path, ".part", NULL) : NULL;
    file->stream = fopen(plain ? file->part : path, "w");
    if (file->stream == NULL) {
        tell(path, errno, error);
        g_free(file->part);
        g_free(file->path);
        g_free(file);
        return NULL;
    }
    if (plain) {
        listen_to_signals();
        remember(file->part, true);
    }
    return file;
}

FILE *
sim_file_stream(const SimFile *file)
{
    return file->stream;
}

static void
release(SimFile *file, bool keep)
{
    if (file->part != NULL) {
        if (!keep) {
            (void)unlink(file->part);
        }
        remember(file->part, false);
    }
    g_free(file->part);
    g_free(file->path);
    g_free(file);
}

bool
sim_file_finish(SimFile *file, GError **error)
{
    int number = 0;

    errno = 0;
    if (fflush(file->stream) != 0 || ferror(file->stream) != 0) {
        number = errno != 0 ? errno : EIO; /* an earlier write failed, and its errno is gone */
    }
    if (fclose(file->stream) != 0 && number == 0) {
        number = errno;
    }
    if (number == 0 && file->part != NULL && rename(file->part, file->path) != 0) {
        number = errno;
    }
    if (number != 0) {
        tell(file->path, number, error);
    }
    release(file, number == 0);
    return number == 0;
}

void
sim_file_drop(SimFile *file)
{
    if (file != NULL) {
        (void)fclose(file->stream);
        release(file, false);
    }
}

bool
sim_file_write(const char *path, const char *text, GError **error)
{
    SimFile *file = sim_file_new(path, error);

    if (file == NULL) {
        return false;
    }
    (void)fputs(text, file->stream); /* an error stays in the stream */
    return sim_file_finish(file, error);
}
