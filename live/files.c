#include "files.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "files_private.h"
#include "log.h"

#define NAME_SIZE 32u
#define BUFFER_KEPT (1u << 20) /* bytes */
#define ROUNDS_MAX 16u         /* of results that lead to stores, before the loop waits */
#define CROWD_MIN 8u           /* synced writes to the log in one job */
#define CROWD_SIZE_MAX                                                                         \
    (32u << 10) /* bytes of them; with more, work and syncs should overlap                     \
                 */
#define HOLD_MAX_NS ORR_NS_PER_MS

const char *const live_file_kinds[ORR_FILE_KINDS] = {"state", "config", "log", "snapshot",
                                                     "raft"};

static uint64_t
key_of(OrrFileKind kind, uint32_t generation)
{
    return (uint64_t)kind << 32 | generation;
}

static void
file_name(uint64_t key, char *name)
{
    g_snprintf(name, NAME_SIZE, "%s.%u", live_file_kinds[key >> 32], (uint32_t)key);
}

static void
free_file(gpointer data)
{
    File *file = data;

    if (file->fd >= 0) {
        (void)close(file->fd);
    }
    g_free(file);
}

/* From now on nothing is written to it: what follows a gap could not be read back. */
static void
fail_file(File *file, const char *what, int error)
{
    char name[NAME_SIZE];

    if (file->error == 0) {
        file_name(file->key, name);
        live_log(LIVE_LOG_WARNING, "cannot %s %s: %s", what, name, g_strerror(error));
        file->error = error;
    }
}

/* Writing, on the loop's thread */

static void
reserve_descriptors(LiveFiles *files)
{
    for (size_t i = 0; i < SPARE_DESCRIPTORS; i++) {
        if (files->spares[i] < 0) {
            files->spares[i] = fcntl(files->directory, F_DUPFD_CLOEXEC, 0);
        }
    }
}

/* A crowd of connections that are being refused may have all other descriptors. */
static int
open_in_directory(LiveFiles *files, const char *name, int flags)
{
    int fd = openat(files->directory, name, flags | O_CLOEXEC, 0640);

    for (size_t i = 0; i < SPARE_DESCRIPTORS && fd < 0 && errno == EMFILE; i++) {
        if (files->spares[i] >= 0) {
            (void)close(files->spares[i]);
            files->spares[i] = -1;
            fd = openat(files->directory, name, flags | O_CLOEXEC, 0640);
        }
    }
    return fd;
}

static void
open_fd(LiveFiles *files, File *file)
{
    char name[NAME_SIZE];
    struct stat status;

    file_name(file->key, name);
    file->fd = open_in_directory(files, name, O_WRONLY | O_CREAT | O_APPEND);
    if (file->fd < 0 || fstat(file->fd, &status) < 0) {
        fail_file(file, "open", errno);
        return;
    }
    file->size = file->synced_size = status.st_size;
    files->directory_dirty = true;
}

static File *
find_or_open(LiveFiles *files, OrrFileKind kind, uint32_t generation)
{
    uint64_t key = key_of(kind, generation);
    File *file = g_hash_table_lookup(files->open, &key);

    if (file == NULL) {
        file = g_new0(File, 1);
        file->key = key;
        open_fd(files, file);
        g_hash_table_insert(files->open, &file->key, file);
    }
    return file;
}

static void
write_all(File *file, const uint8_t *data, size_t size)
{
    size_t done = 0;

    while (done < size && file->error == 0) {
        ssize_t written = write(file->fd, data + done, size - done);

        if (written < 0 && errno == EINTR) {
            continue;
        }
        if (written <= 0) {
            fail_file(file, "write", written < 0 ? errno : ENOSPC);
            (void)!ftruncate(file->fd, file->size); /* no half entry in the middle of a file */
            return;
        }
        done += (size_t)written;
    }
    if (file->error == 0) {
        file->size += (off_t)size;
        file->dirty = file->dirty || size > 0;
    }
}

/* The name goes at once; the bytes go when the other thread closes the file. One that stays is
 * found at the next start, and tried again with those after it. */
static OrrStatus
remove_file(LiveFiles *files, const Store *store)
{
    uint64_t key = key_of(store->kind, store->generation);
    File *file = g_hash_table_lookup(files->open, &key);
    char name[NAME_SIZE];

    file_name(key, name);
    if (file != NULL) {
        g_hash_table_steal(files->open, &key);
    } else {
        file = g_new0(File, 1);
        file->key = key;
        file->fd = openat(files->directory, name, O_RDONLY | O_CLOEXEC);
    }
    g_ptr_array_add(files->next.gone, file);
    if (unlinkat(files->directory, name, 0) == 0 || errno == ENOENT) {
        return ORR_OK;
    }
    live_log(LIVE_LOG_WARNING, "cannot remove %s, which is needed no more: %s", name,
             g_strerror(errno));
    return ORR_IO;
}

static void
count_store(LiveFiles *files, const Store *store)
{
    if (store->status != ORR_OK) {
        files->statistics.errors++;
    } else if (store->action == ORR_STORE_APPEND) {
        files->statistics.written += store->size;
        files->statistics.log_written += store->kind == ORR_FILE_LOG ? store->size : 0;
    }
}

/* Nobody waits for most appends to the log; but that one failed is told at once. */
static bool
wants_answer(const Store *store)
{
    return store->op != 0 || (store->status != ORR_OK && store->kind == ORR_FILE_LOG &&
                              store->action == ORR_STORE_APPEND);
}

/* The node gets the results of one file in the order of its stores. An append without an `op`
 * has no place in that order, so its failure does not wait for a sync. */
static void
settle(LiveFiles *files, Store *store)
{
    bool is_urgent = store->op == 0 && store->status != ORR_OK;

    if (store->action == ORR_STORE_APPEND && !is_urgent &&
        (store->file->waiting > 0 || (store->sync && store->status == ORR_OK))) {
        store->file->waiting++;
        files->statistics.queued += store->size;
        g_array_append_val(files->next.stores, *store);
        return;
    }
    count_store(files, store);
    if (wants_answer(store)) {
        g_array_append_val(files->done, *store);
    }
}

static bool
same_file(const Store *a, const Store *b)
{
    return a->kind == b->kind && a->generation == b->generation &&
           a->action == ORR_STORE_APPEND && b->action == ORR_STORE_APPEND;
}

/* Appends to one file that follow each other are one write. Returns the first after them. */
static guint
write_run(LiveFiles *files, guint first, const uint8_t *data, size_t *size)
{
    Store *store = &g_array_index(files->queue, Store, first);
    guint next = first + 1;
    File *file;

    *size = store->size;
    if (store->action == ORR_STORE_REMOVE) {
        store->status = remove_file(files, store);
        settle(files, store);
        return next;
    }
    while (next < files->queue->len &&
           same_file(store, &g_array_index(files->queue, Store, next))) {
        *size += g_array_index(files->queue, Store, next++).size;
    }
    file = find_or_open(files, store->kind, store->generation);
    write_all(file, data, *size);
    for (guint i = first; i < next; i++) {
        store = &g_array_index(files->queue, Store, i);
        store->file = file;
        store->status = file->error == 0 ? ORR_OK : ORR_IO;
        settle(files, store);
    }
    return next;
}

void
live_files_write(LiveFiles *files)
{
    size_t offset = 0;
    size_t size;

    for (guint i = 0; i < files->queue->len;) {
        i = write_run(files, i, files->bytes->data + offset, &size);
        offset += size;
    }
    g_array_set_size(files->queue, 0);
    if (files->bytes->len > BUFFER_KEPT) {
        g_byte_array_unref(files->bytes);
        files->bytes = g_byte_array_new();
    }
    g_byte_array_set_size(files->bytes, 0);
}

void
live_files_store(LiveFiles *files, const OrrEffect *effect)
{
    OrrBytes bytes = effect->store.bytes;
    Store store = {.op = effect->store.op,
                   .kind = effect->store.kind,
                   .generation = effect->store.generation,
                   .action = effect->store.action,
                   .sync = effect->store.sync,
                   .size = bytes.size};

    g_assert((unsigned)store.kind < ORR_FILE_KINDS);
    if (files->bytes->len + bytes.size > LIVE_FILES_GATHER_MAX) {
        live_files_write(files);
    }
    if (bytes.size > 0) {
        g_byte_array_append(files->bytes, bytes.data, (guint)bytes.size);
    }
    g_array_append_val(files->queue, store);
}

/* Syncing, on the other thread */

/* 0, or errno. A sync that failed is not tried again: the kernel may have given up the bytes.
 */
static int
sync_fd(int fd, int (*sync)(int fd))
{
    while (sync(fd) < 0) {
        if (errno != EINTR) {
            return errno;
        }
    }
    return 0;
}

/* After a failed sync the kernel may keep the bytes in its cache, and take them for written.
 * The next start would read them, and continue a log that the disk lacks. So they are written
 * again.
 */
static void
write_again(int directory, const File *file, off_t end)
{
    g_autofree uint8_t *buffer = g_malloc(BUFFER_KEPT);
    char name[NAME_SIZE];
    ssize_t size = 0;
    int fd;

    file_name(file->key, name);
    fd = openat(directory, name, O_RDWR | O_CLOEXEC);
    for (off_t at = file->synced_size; fd >= 0 && at < end; at += size) {
        size = pread(fd, buffer, MIN((size_t)(end - at), BUFFER_KEPT), at);
        if (size <= 0 || pwrite(fd, buffer, (size_t)size, at) != size) {
            break;
        }
    }
    if (fd >= 0) {
        (void)sync_fd(fd, fdatasync);
        (void)close(fd);
    }
}

static void
run_job(void *user)
{
    LiveFiles *files = user;
    SyncJob *job = &files->running;

    if (job->directory) {
        job->directory_error = sync_fd(files->directory, fsync);
    }
    for (guint i = 0; i < job->items->len; i++) {
        SyncItem *item = &g_array_index(job->items, SyncItem, i);
        OrrTime begun_ns = live_loop_now().mono_ns;

        item->error = job->directory_error;
        if (item->error == 0) {
            item->error = sync_fd(item->file->fd, fdatasync);
        }
        if (item->error != 0) {
            write_again(files->directory, item->file, item->size);
        }
        item->took_ns = live_loop_now().mono_ns - begun_ns;
    }
    for (guint i = 0; i < job->gone->len; i++) {
        File *file = g_ptr_array_index(job->gone, i);

        (void)close(file->fd);
        file->fd = -1;
    }
}

/* And back on the loop's */

static void
end_job(void *user)
{
    LiveFiles *files = user;
    SyncJob *job = &files->running;

    files->under_way = false;
    files->directory_dirty = files->directory_dirty || job->directory_error != 0;
    for (guint i = 0; i < job->items->len; i++) {
        SyncItem item = g_array_index(job->items, SyncItem, i);

        if (item.error != 0) {
            fail_file(item.file, "sync", item.error);
        } else {
            item.file->synced_size = item.size;
            live_histogram_add(&files->statistics.syncs, item.took_ns);
        }
    }
    for (guint i = 0; i < job->stores->len; i++) {
        Store *store = &g_array_index(job->stores, Store, i);

        store->file->waiting--;
        files->statistics.queued -= store->size;
        if (store->sync && store->file->error != 0) {
            store->status = ORR_IO;
        }
        count_store(files, store);
        if (wants_answer(store)) {
            g_array_append_val(files->done, *store);
        }
    }
    if (job->of_crowd && job->items->len > 0) {
        /* The clients that get their answers now may join the next sync. */
        live_loop_hold(files->loop,
                       MIN(g_array_index(job->items, SyncItem, 0).took_ns / 2, HOLD_MAX_NS));
    }
    g_array_set_size(job->stores, 0);
    g_array_set_size(job->items, 0);
    g_ptr_array_set_size(job->gone, 0);
    reserve_descriptors(files);
}

static void
add_item(SyncJob *job, File *file)
{
    SyncItem item = {.file = file, .size = file->size};

    for (guint i = 0; i < job->items->len; i++) {
        if (g_array_index(job->items, SyncItem, i).file == file) {
            return;
        }
    }
    file->dirty = false; /* what is written meanwhile marks it again */
    g_array_append_val(job->items, item);
}

static bool
is_of_crowd(const SyncJob *job)
{
    size_t count = 0;
    size_t size = 0;

    for (guint i = 0; i < job->stores->len; i++) {
        const Store *store = &g_array_index(job->stores, Store, i);

        count += store->kind == ORR_FILE_LOG && store->sync;
        size += store->size;
    }
    return count >= CROWD_MIN && size <= CROWD_SIZE_MAX;
}

static void
begin_job(LiveFiles *files)
{
    SyncJob job = files->next;

    files->next = files->running;
    for (guint i = 0; i < job.stores->len; i++) {
        const Store *store = &g_array_index(job.stores, Store, i);

        if (store->sync && store->file->error == 0) {
            add_item(&job, store->file);
        }
    }
    job.directory = job.items->len > 0 && files->directory_dirty;
    job.directory_error = 0;
    job.of_crowd = is_of_crowd(&job);
    files->directory_dirty = files->directory_dirty && !job.directory;
    files->running = job;
    files->under_way = true;
    live_loop_work(files->loop, run_job, end_job, files);
}

static void
tell_results(LiveFiles *files)
{
    GArray *list = files->done;

    files->done = files->told;
    files->told = list;
    for (guint i = 0; i < list->len; i++) {
        Store store = g_array_index(list, Store, i);

        files->stored(files->user, store.op, store.status);
    }
    g_array_set_size(list, 0);
}

void
live_files_flush(LiveFiles *files)
{
    unsigned rounds = 0;

    do { /* results lead to more stores */
        live_files_write(files);
        if (!files->under_way && !live_loop_will_hold(files->loop) &&
            (files->next.stores->len > 0 || files->next.gone->len > 0)) {
            begin_job(files);
        }
        tell_results(files);
    } while ((files->queue->len > 0 || files->done->len > 0) && ++rounds < ROUNDS_MAX);
    live_files_write(files); /* No answer of the last round may leave before its write. */
    if (files->under_way && files->running.of_crowd) {
        live_loop_hold(files->loop, HOLD_MAX_NS); /* no answer can leave before the sync ends */
    }
}

LiveFilesStatistics
live_files_statistics(const LiveFiles *files)
{
    return files->statistics;
}

bool
live_files_idle(const LiveFiles *files)
{
    return !files->under_way && files->queue->len == 0 && files->done->len == 0 &&
           files->next.stores->len == 0 && files->next.gone->len == 0;
}

bool
live_files_sync(LiveFiles *files)
{
    GHashTableIter iter;
    gpointer value;
    bool well = sync_fd(files->directory, fsync) == 0;

    g_hash_table_iter_init(&iter, files->open);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        File *file = value;

        if (file->error != 0 || (file->dirty && sync_fd(file->fd, fdatasync) != 0)) {
            write_again(files->directory, file, file->size);
            well = false;
        }
    }
    return well;
}

/* Birth and death */

static void
job_init(SyncJob *job)
{
    job->stores = g_array_new(FALSE, FALSE, sizeof(Store));
    job->items = g_array_new(FALSE, FALSE, sizeof(SyncItem));
    job->gone = g_ptr_array_new_with_free_func(free_file);
}

static void
job_clear(SyncJob *job)
{
    g_array_unref(job->stores);
    g_array_unref(job->items);
    g_ptr_array_unref(job->gone);
}

/* A new directory is in the one above it, which is to say so after a power cut, too. Where the
 * node may not read that one, it has done what it can. */
static void
sync_parent(const char *path)
{
    g_autofree char *parent = g_path_get_dirname(path);
    int fd = open(parent, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    int error = fd < 0 ? errno : sync_fd(fd, fsync);

    if (fd >= 0) {
        (void)close(fd);
    }
    if (error != 0) {
        live_log(LIVE_LOG_NOTICE, "cannot sync %s, where %s is new: %s", parent, path,
                 g_strerror(error));
    }
}

/* With all that are missing above it. */
static bool
make_directory(const char *path)
{
    g_autofree char *parent = g_path_get_dirname(path);

    if (mkdir(path, 0750) < 0) {
        if (errno == EEXIST) {
            return true; /* or a file: it cannot be opened as a directory then */
        }
        if (errno != ENOENT || strcmp(parent, path) == 0 || !make_directory(parent) ||
            mkdir(path, 0750) < 0) {
            return false;
        }
    }
    sync_parent(path);
    return true;
}

static bool
lock_directory(LiveFiles *files, const char *directory, char **why)
{
    files->directory = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (files->directory < 0) {
        *why = g_strdup_printf("cannot open %s: %s", directory, g_strerror(errno));
        return false;
    }
    files->lock = openat(files->directory, "lock", O_RDWR | O_CREAT | O_CLOEXEC, 0640);
    if (files->lock < 0) {
        *why = g_strdup_printf("cannot write in %s: %s", directory, g_strerror(errno));
        return false;
    }
    if (flock(files->lock, LOCK_EX | LOCK_NB) < 0) {
        *why = g_strdup_printf("%s is in use by another node", directory);
        return false;
    }
    return true;
}

LiveFiles *
live_files_new(LiveLoop *loop, const char *directory,
               void (*stored)(void *user, uint64_t op, OrrStatus status), void *user,
               char **why)
{
    LiveFiles *files = g_new0(LiveFiles, 1);
    g_autofree char *path = g_strdup(directory);

    /* With a slash at its end, a path would count as its own parent. */
    for (size_t size = strlen(path); size > 1 && path[size - 1] == '/'; size--) {
        path[size - 1] = '\0';
    }
    *files = (LiveFiles){.loop = loop, .stored = stored, .user = user};
    files->directory = files->lock = -1;
    memset(files->spares, -1, sizeof files->spares);
    files->open = g_hash_table_new_full(g_int64_hash, g_int64_equal, NULL, free_file);
    files->queue = g_array_new(FALSE, FALSE, sizeof(Store));
    files->bytes = g_byte_array_new();
    files->done = g_array_new(FALSE, FALSE, sizeof(Store));
    files->told = g_array_new(FALSE, FALSE, sizeof(Store));
    job_init(&files->next);
    job_init(&files->running);
    files->loaded = g_array_new(FALSE, FALSE, sizeof(OrrFile));
    if (!make_directory(path)) {
        *why = g_strdup_printf("cannot make %s: %s", directory, g_strerror(errno));
    } else if (lock_directory(files, directory, why)) {
        reserve_descriptors(files);
        return files;
    }
    live_files_free(files);
    return NULL;
}

void
live_files_free(LiveFiles *files)
{
    if (files == NULL) {
        return;
    }
    live_files_unload(files);
    g_hash_table_unref(files->open);
    g_array_unref(files->queue);
    g_byte_array_unref(files->bytes);
    g_array_unref(files->done);
    g_array_unref(files->told);
    job_clear(&files->next);
    job_clear(&files->running);
    g_array_unref(files->loaded);
    for (size_t i = 0; i < SPARE_DESCRIPTORS; i++) {
        if (files->spares[i] >= 0) {
            (void)close(files->spares[i]);
        }
    }
    if (files->directory >= 0) {
        (void)close(files->directory);
    }
    if (files->lock >= 0) {
        (void)close(files->lock);
    }
    g_free(files);
}
