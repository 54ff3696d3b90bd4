#include "disk_private.h"

#define FACTOR_MAX 1000000u

__extension__ typedef unsigned __int128 Wide;

static uint64_t
mix(uint64_t z)
{
    z = (z ^ (z >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
    z = (z ^ (z >> 27)) * UINT64_C(0x94d049bb133111eb);
    return z ^ (z >> 31);
}

uint64_t
sim_disk_draw(const SimHostDisk *disk, uint64_t number, DiskPurpose purpose)
{
    uint64_t position = number * DRAW_PURPOSES + (uint64_t)purpose + 1;

    return mix(disk->seed + position * UINT64_C(0x9e3779b97f4a7c15));
}

static bool
chance(uint64_t uniform, uint32_t ppm)
{
    return (uint64_t)(((Wide)uniform * PPM) >> 64) < ppm;
}

/* ------- files */

static void
file_free(void *data)
{
    File *file = data;

    g_byte_array_unref(file->content);
    g_free(file);
}

File *
sim_disk_find_file(const SimHostDisk *disk, OrrFileKind kind, uint32_t generation)
{
    for (unsigned i = 0; i < disk->files->len; i++) {
        File *file = sim_disk_file_at(disk, i);

        if (file->kind == kind && file->generation == generation) {
            return file;
        }
    }
    return NULL;
}

static File *
make_file(SimHostDisk *disk, OrrFileKind kind, uint32_t generation)
{
    File *file = g_new0(File, 1);
    unsigned place = 0;

    file->kind = kind;
    file->generation = generation;
    file->content = g_byte_array_new();
    while (place < disk->files->len &&
           (sim_disk_file_at(disk, place)->kind < kind ||
            (sim_disk_file_at(disk, place)->kind == kind &&
             sim_disk_file_at(disk, place)->generation < generation))) {
        place++;
    }
    g_ptr_array_insert(disk->files, (int)place, file);
    return file;
}

/* The file of an append, made if it is not there. */
static File *
file_to_write(SimHostDisk *disk, const SimDiskOp *op)
{
    File *file = sim_disk_find_file(disk, op->kind, op->generation);

    if (file == NULL) {
        file = make_file(disk, op->kind, op->generation);
    } else if (file->removed) { /* made anew under an old name: nothing of the old one stays */
        g_byte_array_set_size(file->content, 0);
        file->durable_size = 0;
        file->exists_durably = false;
        file->removed = false;
        file->failed = false;
    }
    return file;
}

#define SPARE_BYTES 16384u /* a larger buffer is not worth keeping */

/* Large files are mostly written at once: such a one has the room that it needs, and no more.
 */
static void
append(SimHostDisk *disk, const Waiting *waiting)
{
    const SimDiskOp *op = &waiting->op;
    const GByteArray *bytes = waiting->bytes;
    File *file = file_to_write(disk, op);

    if (bytes->len > MAX(file->content->len, SPARE_BYTES)) {
        gsize size = 0;
        uint8_t *data = g_byte_array_steal(file->content, &size);

        data = g_realloc(data, size + bytes->len);
        memcpy(data + size, bytes->data, bytes->len);
        g_byte_array_unref(file->content);
        file->content = g_byte_array_new_take(data, size + bytes->len);
    } else {
        g_byte_array_append(file->content, bytes->data, bytes->len);
    }
    disk->newest[op->kind] = (Newest){op->generation, waiting->bytes->len};
}

/* The removal that came first, and how many bytes all of them could bring back. */
static File *
first_removed(const SimHostDisk *disk, uint64_t *size)
{
    File *first = NULL;

    *size = 0;
    for (unsigned i = 0; i < disk->files->len; i++) {
        File *file = sim_disk_file_at(disk, i);

        if (file->removed) {
            *size += file->content->len;
            first = first == NULL || file->removed_by < first->removed_by ? file : first;
        }
    }
    return first;
}

/* A journal has an end: removals become durable without a sync when there are too many. */
static void
settle_removals(SimHostDisk *disk)
{
    uint64_t size = 0;
    File *first = first_removed(disk, &size);

    while (size > SIM_DISK_REMOVED_MAX) {
        g_ptr_array_remove(disk->files, first);
        first = first_removed(disk, &size);
    }
}

static void
remove_file(SimHostDisk *disk, const Waiting *waiting)
{
    File *file = sim_disk_find_file(disk, waiting->op.kind, waiting->op.generation);

    if (file == NULL) {
        return;
    }
    file->removed = true;
    file->removed_by = waiting->number;
    if (!file->exists_durably) {
        g_ptr_array_remove(disk->files, file);
    }
    settle_removals(disk);
}

static void
sync_file(SimHostDisk *disk, const SimDiskOp *op)
{
    File *file = sim_disk_find_file(disk, op->kind, op->generation);

    if (file == NULL) {
        return;
    }
    file->lied_of = disk->model.sync_lies;
    if (file->lied_of) {
        return;
    }
    if (file->removed) {
        g_ptr_array_remove(disk->files, file);
        return;
    }
    file->durable_size = file->content->len;
    file->exists_durably = true;
}

static uint64_t
size_of_files(const SimHostDisk *disk)
{
    uint64_t size = 0;

    for (unsigned i = 0; i < disk->files->len; i++) {
        size +=
            sim_disk_file_at(disk, i)->removed ? 0 : sim_disk_file_at(disk, i)->content->len;
    }
    return size;
}

uint64_t
sim_disk_size(SimHostDisk *disk)
{
    sim_disk_catch_up(disk, sim_queue_now_ns(disk->queue));
    return size_of_files(disk);
}

/* ------- life */

SimDiskModel
sim_disk_model_default(void)
{
    return (SimDiskModel){
        .write_latency = sim_distribution_fixed(20 * ORR_NS_PER_US),
        .sync_latency = sim_distribution_fixed(ORR_NS_PER_MS),
        .queue_max = 65536,
        .slow_milli = 1000,
        .torn_ppm = PPM / 2,
    };
}

SimHostDisk *
sim_disk_new(SimQueue *queue, uint64_t seed, const char *name, const SimDiskModel *model,
             SimDiskHandler handler, void *user)
{
    SimHostDisk *disk = g_new0(SimHostDisk, 1);
    char *stream = g_strdup_printf("disk %s", name);
    OrrRng rng = orr_rng_stream(seed, orr_bytes_of_string(stream));

    g_free(stream);
    disk->queue = queue;
    disk->handler = handler;
    disk->user = user;
    disk->seed = orr_rng_next(&rng);
    disk->files = g_ptr_array_new_with_free_func(file_free);
    disk->boot_files = g_array_new(FALSE, FALSE, sizeof(OrrFile));
    sim_disk_set_model(disk, model);
    return disk;
}

static void
waiting_free(void *data)
{
    Waiting *waiting = data;

    g_byte_array_unref(waiting->bytes);
    g_free(waiting);
}

static Waiting *
take_spare(SimHostDisk *disk)
{
    Waiting *waiting = disk->spare;

    if (waiting != NULL) {
        disk->spare = waiting->next_spare;
    } else {
        waiting = g_new0(Waiting, 1);
        waiting->bytes = g_byte_array_new();
    }
    return waiting;
}

void
sim_disk_free(SimHostDisk *disk)
{
    if (disk == NULL) {
        return;
    }
    while (disk->waiting.length != 0) {
        waiting_free(sim_disk_take_waiting(disk));
    }
    while (disk->spare != NULL) {
        waiting_free(take_spare(disk));
    }
    g_ptr_array_free(disk->files, TRUE);
    g_clear_pointer(&disk->backup, g_ptr_array_unref);
    g_array_free(disk->boot_files, TRUE);
    g_free(disk);
}

void
sim_disk_set_model(SimHostDisk *disk, const SimDiskModel *model)
{
    sim_disk_catch_up(disk, sim_queue_now_ns(disk->queue));
    disk->model = *model;
    disk->model.queue_max = MAX(model->queue_max, 1u);
    disk->model.slow_milli = CLAMP(model->slow_milli, 1u, FACTOR_MAX);
}

const SimDiskModel *
sim_disk_model(const SimHostDisk *disk)
{
    return &disk->model;
}

size_t
sim_disk_waiting(const SimHostDisk *disk)
{
    return disk->waiting.length;
}

/* ------- performing */

static OrrTime
slowed(const SimHostDisk *disk, int64_t ns)
{
    if (disk->model.slow_milli == 1000) {
        return CLAMP(ns, 0, SIM_SAMPLE_MAX);
    }
    Wide slow = (Wide)(uint64_t)MAX(ns, 0) * disk->model.slow_milli / 1000;

    return (OrrTime)MIN(slow, (Wide)SIM_SAMPLE_MAX);
}

static OrrTime
write_ns(const SimHostDisk *disk, const Waiting *waiting)
{
    int64_t ns =
        disk->model.write_latency.kind == SIM_DISTRIBUTION_FIXED
            ? disk->model.write_latency.a
            : sim_distribution_quantile(&disk->model.write_latency,
                                        sim_disk_draw(disk, waiting->number, DRAW_WRITE));

    ns = MAX(ns, 0);
    if (disk->model.bandwidth != 0) {
        Wide sending = (Wide)waiting->bytes->len * (Wide)ORR_NS_PER_S / disk->model.bandwidth;

        ns += (int64_t)MIN(sending, (Wide)SIM_SAMPLE_MAX);
    }
    return slowed(disk, ns);
}

static void
plan(SimHostDisk *disk, OrrTime at_ns)
{
    SimEvent event = {
        .at_ns = at_ns, .kind = SIM_EVENT_DISK, .arg = {disk->life}, .data = disk};

    (void)sim_queue_schedule(disk->queue, &event);
}

/* A group that nobody hears of, which most are, needs no event: it is brought up to date when
 * somebody looks. */
static void
plan_next(SimHostDisk *disk)
{
    const Waiting *head = disk->waiting.head->data;

    if (!disk->quiet) {
        plan(disk, head->written ? head->done_ns : head->written_ns);
    }
}

/* Everything that waits now is one group: the writes one after the other, then one sync for
 * all of them. What wants no sync, and comes before what does, is done when it is written. */
static void
begin_group(SimHostDisk *disk, OrrTime now_ns)
{
    OrrTime at_ns = now_ns;
    bool syncs = false;
    uint64_t last = 0;

    disk->quiet = disk->model.capacity == 0 && disk->model.error_ppm == 0 &&
                  !disk->model.refuses_snapshots;
    for (GList *link = disk->waiting.head; link != NULL; link = link->next) {
        Waiting *waiting = link->data;

        waiting->begins_ns = at_ns;
        at_ns += write_ns(disk, waiting);
        waiting->written_ns = at_ns;
        syncs |= waiting->op.sync;
        disk->quiet &= !waiting->op.sync && waiting->op.op == 0;
        waiting->done_ns = syncs ? ORR_NEVER : at_ns;
        last = waiting->number;
        disk->group_count++;
    }
    if (syncs) {
        at_ns += slowed(disk, sim_distribution_quantile(&disk->model.sync_latency,
                                                        sim_disk_draw(disk, last, DRAW_SYNC)));
    }
    for (GList *link = disk->waiting.head; link != NULL; link = link->next) {
        Waiting *waiting = link->data;

        waiting->done_ns = MIN(waiting->done_ns, at_ns);
    }
    plan_next(disk);
}

static OrrTime
hurried(const SimHostDisk *disk, OrrTime at_ns, uint32_t old_slow_milli)
{
    OrrTime now_ns = sim_queue_now_ns(disk->queue);

    return at_ns <= now_ns
               ? at_ns
               : now_ns + (at_ns - now_ns) / old_slow_milli * disk->model.slow_milli;
}

/* The event for the old time still comes, and finds nothing to do. */
void
sim_disk_speed_up(SimHostDisk *disk, uint32_t old_slow_milli)
{
    GList *link = disk->waiting.head;

    if (disk->group_count == 0 || disk->model.slow_milli >= old_slow_milli) {
        return;
    }
    for (unsigned i = 0; i < disk->group_count; i++, link = link->next) {
        Waiting *waiting = link->data;

        waiting->begins_ns = hurried(disk, waiting->begins_ns, old_slow_milli);
        waiting->written_ns = hurried(disk, waiting->written_ns, old_slow_milli);
        waiting->done_ns = hurried(disk, waiting->done_ns, old_slow_milli);
    }
    plan_next(disk);
}

void
sim_disk_spare(SimHostDisk *disk, Waiting *waiting)
{
    if (waiting->bytes->len <= SPARE_BYTES) {
        waiting->next_spare = disk->spare;
        disk->spare = waiting;
    } else {
        waiting_free(waiting);
    }
}

OrrStatus
sim_disk_submit(SimHostDisk *disk, OrrTime now_ns, const SimDiskOp *op)
{
    sim_disk_catch_up(disk, now_ns);
    if (disk->waiting.length >= disk->model.queue_max) {
        return ORR_FULL;
    }
    Waiting *waiting = take_spare(disk);
    GByteArray *bytes = waiting->bytes;

    bytes->len = 0;
    if (op->bytes.size != 0) {
        g_byte_array_append(bytes, op->bytes.data, (guint)op->bytes.size);
    }
    *waiting = (Waiting){.op = *op, .bytes = bytes, .number = disk->next_number++};
    waiting->link.data = waiting;
    g_queue_push_tail_link(&disk->waiting, &waiting->link);
    if (disk->group_count == 0 && !disk->completing) {
        begin_group(disk, now_ns);
    } else if (disk->quiet) { /* from now on somebody waits for its end */
        disk->quiet = false;
        plan_next(disk);
    }
    return ORR_OK;
}

static SimDiskFault
fault_of(const SimHostDisk *disk, const Waiting *waiting)
{
    bool appends = waiting->op.action == ORR_STORE_APPEND;
    const File *file =
        appends ? sim_disk_find_file(disk, waiting->op.kind, waiting->op.generation) : NULL;

    if (file != NULL && file->failed && !file->removed) {
        return SIM_DISK_ERROR;
    }
    if (disk->model.error_ppm != 0 &&
        chance(sim_disk_draw(disk, waiting->number, DRAW_ERROR), disk->model.error_ppm)) {
        return SIM_DISK_ERROR;
    }
    if (appends && disk->model.capacity != 0 &&
        size_of_files(disk) + waiting->bytes->len > disk->model.capacity) {
        return SIM_DISK_FULL;
    }
    return appends && disk->model.refuses_snapshots && waiting->op.kind == ORR_FILE_SNAPSHOT
               ? SIM_DISK_FULL
               : SIM_DISK_FINE;
}

/* The kernel writes a file back by itself when its oldest unsynced bytes have reached this age.
 */
#define WRITE_BACK_NS (30 * ORR_NS_PER_S)

static void
write_back(SimHostDisk *disk, const Waiting *waiting)
{
    File *file = file_to_write(disk, &waiting->op);

    if (waiting->written_ns - file->dirty_ns >= WRITE_BACK_NS && !disk->model.sync_lies &&
        file->content->len > file->durable_size) {
        sync_file(disk, &waiting->op);
    }
    if (file->content->len <= file->durable_size) {
        file->dirty_ns = waiting->written_ns;
    }
}

/* The write itself: from now on a process sees it. */
void
sim_disk_write_one(SimHostDisk *disk, Waiting *waiting)
{
    waiting->written = true;
    waiting->fault = fault_of(disk, waiting);
    if (waiting->fault != SIM_DISK_FINE) {
        if (waiting->op.action == ORR_STORE_APPEND) {
            file_to_write(disk, &waiting->op)->failed = true;
        }
        return;
    }
    if (waiting->op.action == ORR_STORE_APPEND) {
        write_back(disk, waiting);
        append(disk, waiting);
    } else {
        remove_file(disk, waiting);
    }
}

Waiting *
sim_disk_take_waiting(SimHostDisk *disk)
{
    return g_queue_pop_head_link(&disk->waiting)->data;
}

static void
finish_one(SimHostDisk *disk, OrrTime now_ns)
{
    Waiting *waiting = sim_disk_take_waiting(disk);
    SimDiskResult result = {.op = waiting->op.op,
                            .status = waiting->fault == SIM_DISK_FINE ? ORR_OK : ORR_IO,
                            .why = waiting->fault,
                            .at_ns = now_ns};

    bool tells_failure = waiting->fault != SIM_DISK_FINE && waiting->op.kind == ORR_FILE_LOG &&
                         waiting->op.action == ORR_STORE_APPEND;

    disk->group_count--;
    if (waiting->op.sync && waiting->fault == SIM_DISK_FINE) {
        sync_file(disk, &waiting->op);
    }
    sim_disk_spare(disk, waiting);
    if (result.op != 0 || tells_failure) {
        disk->handler(disk->user, disk, &result);
    }
}

/* The writes that are over by now, in order; those behind them are not begun. */
void
sim_disk_write_until(SimHostDisk *disk, OrrTime now_ns)
{
    unsigned left = disk->group_count;

    for (GList *link = disk->waiting.head; left-- > 0; link = link->next) {
        Waiting *waiting = link->data;

        if (!waiting->written) {
            if (waiting->written_ns > now_ns) {
                return;
            }
            sim_disk_write_one(disk, waiting);
        }
    }
}

/* What is done by now, in order. */
static void
finish_until(SimHostDisk *disk, OrrTime now_ns)
{
    uint64_t life = disk->life;

    disk->completing = true; /* what the handler submits waits for the next group */
    sim_disk_write_until(disk, now_ns);
    while (disk->group_count != 0) {
        const Waiting *head = disk->waiting.head->data;

        if (!head->written || head->done_ns > now_ns) {
            break;
        }
        finish_one(disk, now_ns);
        if (disk->life != life) { /* the handler crashed it */
            break;
        }
    }
    disk->completing = false;
}

void
sim_disk_catch_up(SimHostDisk *disk, OrrTime now_ns)
{
    if (disk->quiet) {
        finish_until(disk, now_ns);
        disk->quiet = disk->group_count != 0;
    }
}

void
sim_disk_complete(SimHostDisk *disk, const SimEvent *event)
{
    OrrTime now_ns = event->at_ns;

    if (event->arg[0] != disk->life) {
        return;
    }
    finish_until(disk, now_ns);
    if (disk->group_count != 0) {
        plan_next(disk);
    } else if (disk->waiting.length != 0) {
        begin_group(disk, now_ns);
    }
}
