#include "restored.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "files_private.h"
#include "log.h"

#define STAMP "stamp"
#define NEXT_STAMP "stamp.new"
#define MARK "restored"
#define STAMP_SIZE 64

/* The inode number stands in where the file system keeps no time of creation. */
static void
describe(int file, char text[STAMP_SIZE])
{
    struct statx status = {0};

    (void)statx(file, "", AT_EMPTY_PATH, STATX_BTIME | STATX_INO, &status);
    if ((status.stx_mask & STATX_BTIME) != 0) {
        g_snprintf(text, STAMP_SIZE, "created %lld.%09u\n", (long long)status.stx_btime.tv_sec,
                   status.stx_btime.tv_nsec);
    } else {
        g_snprintf(text, STAMP_SIZE, "inode %llu\n", (unsigned long long)status.stx_ino);
    }
}

static bool
has_copied_stamp(int directory)
{
    int file = openat(directory, STAMP, O_RDONLY | O_CLOEXEC);
    char stored[STAMP_SIZE] = "";
    char actual[STAMP_SIZE];

    if (file < 0) {
        return errno != ENOENT;
    }
    (void)!read(file, stored, sizeof stored - 1);
    describe(file, actual);
    (void)close(file);
    return strcmp(stored, actual) != 0;
}

static bool
renew_stamp(int directory)
{
    char text[STAMP_SIZE];

    (void)unlinkat(directory, NEXT_STAMP, 0);
    int file = openat(directory, NEXT_STAMP, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0640);

    if (file < 0) {
        return false;
    }
    describe(file, text);
    bool is_stored =
        write(file, text, strlen(text)) == (ssize_t)strlen(text) && fsync(file) == 0;

    (void)close(file);
    return is_stored && renameat(directory, NEXT_STAMP, directory, STAMP) == 0;
}

bool
live_restored_detect(LiveFiles *files)
{
    int directory = files->directory;
    bool is_copy = has_copied_stamp(directory);

    /* The copied stamp stays until the mark is stored. */
    if ((is_copy &&
         (renameat(directory, STAMP, directory, MARK) != 0 || fsync(directory) != 0)) ||
        !renew_stamp(directory)) {
        live_log(LIVE_LOG_NOTICE, "cannot renew the file `" STAMP "`: %s", g_strerror(errno));
    }
    if (!is_copy && faccessat(directory, MARK, F_OK, 0) != 0) {
        return false;
    }
    live_log(
        LIVE_LOG_NOTICE,
        "its directory is a copy, so it asks the other nodes before it votes or serves. If "
        "no node has newer files, removing `" MARK "` before a start skips that");
    return true;
}

void
live_restored_clear(LiveFiles *files)
{
    if (unlinkat(files->directory, MARK, 0) != 0 && errno != ENOENT) {
        live_log(LIVE_LOG_NOTICE, "cannot remove the file `" MARK "`: %s", g_strerror(errno));
    }
}
