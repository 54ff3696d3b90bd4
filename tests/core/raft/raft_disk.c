/* raft_disk.c - the disk of a member of the rig, with the rules of effects.h. */
#include "raft_rig.h"

#define REMOVED_MAX 3u /* files that a power cut may bring back */

static RigFile *
file_at(const RigDisk *disk, size_t index)
{
    return &g_array_index(disk->files, RigFile, index);
}

static RigFile *
find_file(const RigDisk *disk, uint32_t generation)
{
    for (size_t i = 0; i < disk->files->len; i++) {
        if (file_at(disk, i)->generation == generation && !file_at(disk, i)->removed) {
            return file_at(disk, i);
        }
    }
    return NULL;
}

static void
drop_file(RigDisk *disk, size_t index)
{
    g_byte_array_unref(file_at(disk, index)->bytes);
    g_array_remove_index(disk->files, (guint)index);
}

void
rig_disk_add(RigDisk *disk, uint32_t generation, OrrBytes bytes)
{
    RigFile file = {generation, g_byte_array_sized_new(64), bytes.size, false, false};
    size_t removed = 0;

    for (size_t i = disk->files->len; i-- > 0;) {
        if (file_at(disk, i)->removed &&
            (file_at(disk, i)->generation == generation || ++removed > REMOVED_MAX)) {
            drop_file(disk, i);
        }
    }
    g_byte_array_append(file.bytes, bytes.data, (guint)bytes.size);
    g_array_append_val(disk->files, file);
}

static bool
has_room(const RigDisk *disk, size_t size)
{
    for (size_t i = 0; i < disk->files->len; i++) {
        size += file_at(disk, i)->removed ? 0 : file_at(disk, i)->bytes->len;
    }
    return !disk->full && (disk->room == 0 || size <= disk->room);
}

void
rig_disk_store(Rig *rig, RigDisk *disk, const OrrEffect *effect)
{
    RigFile *file = find_file(disk, effect->store.generation);

    if (effect->store.action == ORR_STORE_REMOVE) {
        if (file != NULL) {
            file->removed = true;
        }
        return;
    }
    if (file == NULL) {
        rig_disk_add(disk, effect->store.generation, orr_bytes("", 0));
        file = file_at(disk, disk->files->len - 1);
    }
    file->broken |= !has_room(disk, effect->store.bytes.size);
    if (!file->broken) {
        g_byte_array_append(file->bytes, effect->store.bytes.data,
                            (guint)effect->store.bytes.size);
    }
    if (effect->store.op != 0) {
        g_assert(effect->store.sync && disk->op == 0);
        disk->op = effect->store.op;
        disk->op_generation = file->generation;
        disk->op_end = file->bytes->len;
        disk->op_status = file->broken ? ORR_IO : ORR_OK;
        disk->op_ns =
            rig->now_ns + orr_rng_between(&rig->rng, disk->latency_ns / 2, disk->latency_ns);
        disk->writes += effect->store.bytes.size > RAFT_BLOCK_HEAD;
    }
}

OrrEvent
rig_disk_finish(RigDisk *disk)
{
    OrrEvent event = {ORR_EVENT_STORED, .stored = {disk->op, disk->op_status}};

    if (disk->op_status == ORR_OK) {
        find_file(disk, disk->op_generation)->synced = disk->op_end;
    }
    disk->op = 0;
    return event;
}

/* Keeps all of the unsynced bytes, or a prefix; either may have a hole of zeros. */
static void
tear_file(RigFile *file, OrrRng *rng)
{
    size_t size = file->bytes->len - file->synced;

    if (orr_rng_below(rng, 2) == 0) {
        size = orr_rng_below(rng, size + 1);
    }
    g_byte_array_set_size(file->bytes, (guint)(file->synced + size));
    if (orr_rng_below(rng, 2) == 0) {
        size_t begin = orr_rng_below(rng, 2) == 0 ? 0 : orr_rng_below(rng, size + 1);

        memset(file->bytes->data + file->synced + begin, 0,
               orr_rng_below(rng, size - begin + 1));
    }
}

void
rig_disk_cut_power(RigDisk *disk, OrrRng *rng, bool tear)
{
    for (size_t i = disk->files->len; i-- > 0;) {
        RigFile *file = file_at(disk, i);

        if (tear) {
            tear_file(file, rng);
        } else {
            g_byte_array_set_size(file->bytes, (guint)file->synced);
        }
        file->synced = file->bytes->len;
        if (file->removed && (!tear || orr_rng_below(rng, 2) == 0)) {
            drop_file(disk, i);
        } else {
            file->removed = false;
        }
    }
}

void
rig_disk_wipe(RigDisk *disk)
{
    while (disk->files->len > 0) {
        drop_file(disk, 0);
    }
}

OrrFile *
rig_disk_list(const RigDisk *disk, bool synced, size_t *count)
{
    OrrFile *files = g_new(OrrFile, disk->files->len + 1);

    *count = 0;
    for (size_t i = 0; i < disk->files->len; i++) {
        const RigFile *file = file_at(disk, i);

        if (!file->removed) {
            files[(*count)++] = (OrrFile){
                ORR_FILE_LOG, file->generation,
                orr_bytes(file->bytes->data, synced ? file->synced : file->bytes->len)};
        }
    }
    return files;
}

OrrStatus
rig_disk_read(const RigMember *member, bool synced, RaftState *state)
{
    size_t count;
    g_autofree OrrFile *files = rig_disk_list(&member->disk, synced, &count);
    char fault[RAFT_FAULT_SIZE];

    return orr_raft_file_recover(files, count, ORR_FILE_LOG, &member->config.self, state,
                                 fault);
}

RigFile *
rig_disk_newest(const RigDisk *disk)
{
    RigFile *newest = NULL;

    for (size_t i = 0; i < disk->files->len; i++) {
        RigFile *file = file_at(disk, i);

        if (!file->removed && (newest == NULL || file->generation > newest->generation)) {
            newest = file;
        }
    }
    return newest;
}
