/* Calls to the kernel that fail or do half of their work: what the daemon's files make of it.
 * The calls are replaced here, and pass on what no test wants. */
#include "check.h"

#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <glib.h>
#include <glib/gstdio.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <files.h>

static struct {
    int readdir; /* errno of the next ones; 0: they work */
    int fdatasync;
    int interrupts;   /* syncs and writes that are to end with EINTR first */
    size_t write_max; /* bytes that a write takes at once; 0: all */
    int write;        /* Writes of more than 100 bytes fail with this errno. */
    unsigned fsyncs;  /* of directories */
    size_t rewritten; /* pwrite() has got this many bytes. */
} faults;

static void *
original(const char *name)
{
    void *found = dlsym(RTLD_NEXT, name);

    g_assert(found != NULL);
    return found;
}

static bool
is_interrupted(void)
{
    if (faults.interrupts > 0) {
        faults.interrupts--;
        errno = EINTR;
        return true;
    }
    return false;
}

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wpedantic" /* functions by dlsym() */

struct dirent *
readdir(DIR *directory) /* the name is another for the linker, as sys/cdefs.h has it */
{
    struct dirent *(*real)(DIR *) = (struct dirent * (*)(DIR *)) original("readdir64");

    if (faults.readdir != 0) {
        errno = faults.readdir;
        return NULL;
    }
    return real(directory);
}

int
fdatasync(int fd)
{
    int (*real)(int) = (int (*)(int))original("fdatasync");

    if (is_interrupted()) {
        return -1;
    }
    if (faults.fdatasync != 0) {
        errno = faults.fdatasync;
        faults.fdatasync = 0; /* the kernel says it once, and has given the bytes up */
        return -1;
    }
    return real(fd);
}

int
fsync(int fd)
{
    int (*real)(int) = (int (*)(int))original("fsync");

    faults.fsyncs++;
    return real(fd);
}

ssize_t
write(int fd, const void *data, size_t size)
{
    ssize_t (*real)(int, const void *, size_t) =
        (ssize_t (*)(int, const void *, size_t))original("write");

    if (size > 100 && is_interrupted()) { /* not those that wake the loop */
        return -1;
    }
    if (size > 100 && faults.write != 0) {
        errno = faults.write;
        return -1;
    }
    return real(fd, data, faults.write_max == 0 ? size : MIN(size, faults.write_max));
}

ssize_t
pwrite(int fd, const void *data, size_t size, off_t at)
{
    ssize_t (*real)(int, const void *, size_t, off_t) =
        (ssize_t (*)(int, const void *, size_t, off_t))original("pwrite64");

    faults.rewritten += size;
    return real(fd, data, size, at);
}

#pragma GCC diagnostic pop

typedef struct Rig {
    LiveLoop *loop;
    char *top;
    char *directory;
    LiveFiles *files;
    OrrEffects *effects;
    GString *told;
} Rig;

static void
on_stored(void *user, uint64_t op, OrrStatus status)
{
    Rig *rig = user;

    g_string_append_printf(rig->told, "%u %s ", (unsigned)op, status == ORR_OK ? "ok" : "io");
}

static void
before_wait(void *user)
{
    Rig *rig = user;

    live_files_flush(rig->files);
    if (live_files_idle(rig->files)) {
        live_loop_stop(rig->loop);
    }
}

static void
open_rig(Rig *rig, const char *below)
{
    char *why = NULL;

    memset(&faults, 0, sizeof faults);
    rig->loop = live_loop_new(LIVE_LOOP_EPOLL);
    rig->top = g_dir_make_tmp("orrery-XXXXXX", NULL);
    rig->directory = g_build_filename(rig->top, below, NULL);
    rig->effects = orr_effects_new();
    rig->told = g_string_new(NULL);
    rig->files = live_files_new(rig->loop, rig->directory, on_stored, rig, &why);
    T_REQUIRE(rig->files != NULL);
    live_loop_before_wait(rig->loop, before_wait, rig);
}

static int
remove_one(const char *path, const struct stat *status, int kind, struct FTW *where)
{
    (void)status;
    (void)kind;
    (void)where;
    return remove(path);
}

static void
close_rig(Rig *rig)
{
    live_loop_before_wait(rig->loop, NULL, NULL);
    live_files_free(rig->files);
    live_loop_free(rig->loop);
    orr_effects_free(rig->effects);
    g_string_free(rig->told, TRUE);
    T_EQ(nftw(rig->top, remove_one, 8, FTW_DEPTH | FTW_PHYS), 0);
    g_free(rig->directory);
    g_free(rig->top);
}

/* An append is synced unless `op` is 0. */
static void
append(Rig *rig, uint64_t op, uint32_t generation, size_t size)
{
    g_autofree char *bytes = g_strnfill(size, 'x');

    orr_effects_store(rig->effects, op, ORR_FILE_LOG, generation, ORR_STORE_APPEND, op != 0,
                      orr_bytes(bytes, size));
    for (size_t i = 0; i < orr_effects_count(rig->effects); i++) {
        OrrEffect effect = orr_effects_get(rig->effects, i);

        live_files_store(rig->files, &effect);
    }
    orr_effects_clear(rig->effects);
}

static void
store(Rig *rig, uint64_t op, uint32_t generation, size_t size)
{
    append(rig, op, generation, size);
    live_loop_run(rig->loop);
}

static goffset
size_of(const Rig *rig, const char *name)
{
    g_autofree char *path = g_build_filename(rig->directory, name, NULL);
    GStatBuf status;

    return g_stat(path, &status) == 0 ? status.st_size : -1;
}

/* A write that takes a part, or is interrupted, is finished; so is a sync. */
static void
test_short_and_interrupted(void)
{
    Rig rig;

    open_rig(&rig, "node");
    faults.write_max = 1000;
    faults.interrupts = 2;
    store(&rig, 1, 1, 5500);
    faults.interrupts = 1;
    faults.write_max = 0;
    store(&rig, 2, 1, 500);
    T_STR_EQ(rig.told->str, "1 ok 2 ok ");
    T_EQ(size_of(&rig, "log.1"), 6000);
    T_EQ(faults.interrupts, 0);
    close_rig(&rig);
}

/* After a sync that failed the next may succeed, for nothing: the file is given up, and another
 * one begun. */
static void
test_a_failed_sync_is_not_forgotten(void)
{
    Rig rig;

    open_rig(&rig, "node");
    store(&rig, 1, 1, 10);
    faults.fdatasync = EIO;
    store(&rig, 2, 1, 10);
    store(&rig, 3, 1, 10);
    store(&rig, 4, 2, 10);
    T_STR_EQ(rig.told->str, "1 ok 2 io 3 io 4 ok ");
    T_EQ(faults.rewritten, 10);
    T_FALSE(live_files_sync(rig.files));
    close_rig(&rig);
}

/* The node acknowledges writes until it hears that an append has failed. So that result must
 * not wait for a sync, which ends here only when the loop runs. */
static void
test_a_failed_append_does_not_wait_for_a_sync(void)
{
    Rig rig;

    open_rig(&rig, "node");
    append(&rig, 1, 1, 10);
    live_files_flush(rig.files);
    faults.write = ENOSPC;
    append(&rig, 0, 1, 500);
    live_files_flush(rig.files);
    faults.write = 0;
    T_STR_EQ(rig.told->str, "0 io ");
    live_loop_run(rig.loop);
    T_STR_EQ(rig.told->str, "0 io 1 io ");
    close_rig(&rig);
}

/* A directory that cannot be read is no empty one: the node would start without its data. */
static void
test_an_unreadable_directory(void)
{
    Rig rig;
    const OrrFile *list;
    size_t count;
    g_autofree char *why = NULL;

    open_rig(&rig, "node");
    store(&rig, 1, 1, 10);
    T_TRUE(live_files_load(rig.files, &list, &count, &why));
    T_EQ(count, 1);
    live_files_unload(rig.files);
    faults.readdir = EIO;
    T_FALSE(live_files_load(rig.files, &list, &count, &why));
    T_TRUE(why != NULL && strstr(why, "cannot read") != NULL);
    close_rig(&rig);
}

/* A file whose blocks cannot be read ends the process with a word, and code 74. One that was
 * cut off after it was mapped looks the same. */
static void
test_an_unreadable_block(void)
{
    Rig rig;
    const OrrFile *list;
    size_t count;
    g_autofree char *why = NULL;
    g_autofree char *path = NULL;
    int status = 0;

    open_rig(&rig, "node");
    store(&rig, 1, 1, 10);
    path = g_build_filename(rig.directory, "log.1", NULL);
    pid_t child = fork();

    if (child == 0) {
        bool well = live_files_load(rig.files, &list, &count, &why) && truncate(path, 0) == 0;

        _exit(well ? *(const volatile uint8_t *)list[0].content.data : 1);
    }
    T_EQ(waitpid(child, &status, 0), child);
    T_TRUE(WIFEXITED(status));
    T_EQ(WEXITSTATUS(status), 74);
    close_rig(&rig);
}

/* Each new directory is synced into the one above it. */
static void
test_new_directories_are_synced(void)
{
    Rig rig;

    open_rig(&rig, "a/b/node");
    T_EQ(faults.fsyncs, 3);
    close_rig(&rig);
}

static void
test_a_directory_may_end_in_a_slash(void)
{
    Rig rig;

    open_rig(&rig, "a/node/");
    T_EQ(faults.fsyncs, 2);
    close_rig(&rig);
}

static void
test_a_file_opens_when_no_descriptor_is_left(void)
{
    g_autoptr(GArray) taken = g_array_new(FALSE, FALSE, sizeof(int));
    struct rlimit before;
    Rig rig;

    open_rig(&rig, "node");
    T_EQ(getrlimit(RLIMIT_NOFILE, &before), 0);
    T_EQ(setrlimit(RLIMIT_NOFILE, &(struct rlimit){100, before.rlim_max}), 0);
    for (int fd = dup(STDERR_FILENO); fd >= 0; fd = dup(STDERR_FILENO)) {
        g_array_append_val(taken, fd);
    }
    store(&rig, 1, 1, 10);
    for (guint i = 0; i < taken->len; i++) {
        (void)close(g_array_index(taken, int, i));
    }
    T_EQ(setrlimit(RLIMIT_NOFILE, &before), 0);

    T_STR_EQ(rig.told->str, "1 ok ");
    close_rig(&rig);
}

static const Test TESTS[] = {
    TEST(test_a_directory_may_end_in_a_slash),
    TEST(test_a_file_opens_when_no_descriptor_is_left),
    TEST(test_short_and_interrupted),
    TEST(test_a_failed_sync_is_not_forgotten),
    TEST(test_an_unreadable_directory),
    TEST(test_an_unreadable_block),
    TEST(test_new_directories_are_synced),
    TEST(test_a_failed_append_does_not_wait_for_a_sync),
};

T_MAIN("disk errors", TESTS)
