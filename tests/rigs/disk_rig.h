/* disk_rig.h - files as STORE effects leave them, for tests of what is written and read back.
 */
#ifndef ORR_TESTS_DISK_RIG_H
#define ORR_TESTS_DISK_RIG_H

#include "check.h"

#include <orrery/orrery.h>

#include <glib.h>

/* A disk: what STORE effects left there. */
typedef struct Disk {
    GByteArray *content[ORR_FILE_KINDS][32];
} Disk;

static inline void
disk_free(Disk *disk)
{
    for (size_t kind = 0; kind < ORR_FILE_KINDS; kind++) {
        for (size_t i = 0; i < 32; i++) {
            g_clear_pointer(&disk->content[kind][i], g_byte_array_unref);
        }
    }
}

static inline void
disk_perform(Disk *disk, const OrrEffect *effect)
{
    GByteArray **file = &disk->content[effect->store.kind][effect->store.generation];

    T_REQUIRE(effect->type == ORR_EFFECT_STORE && effect->store.generation < 32);
    if (effect->store.action == ORR_STORE_REMOVE) {
        g_clear_pointer(file, g_byte_array_unref);
        return;
    }
    if (*file == NULL) {
        *file = g_byte_array_new();
    }
    g_byte_array_append(*file, effect->store.bytes.data, (guint)effect->store.bytes.size);
}

static inline void
disk_perform_all(Disk *disk, OrrEffects *effects)
{
    for (size_t i = 0; i < orr_effects_count(effects); i++) {
        OrrEffect effect = orr_effects_get(effects, i);

        disk_perform(disk, &effect);
    }
    orr_effects_clear(effects);
}

/* Files in no particular order: newest first. */
static inline size_t
disk_files(const Disk *disk, OrrFile *files)
{
    size_t count = 0;

    for (size_t kind = 0; kind < ORR_FILE_KINDS; kind++) {
        for (uint32_t i = 32; i-- > 0;) {
            if (disk->content[kind][i] != NULL) {
                files[count++] = (OrrFile){
                    (OrrFileKind)kind, i,
                    orr_bytes(disk->content[kind][i]->data, disk->content[kind][i]->len)};
            }
        }
    }
    return count;
}

#endif
