#include "check.h"
#include "disk_rig.h"

#include <orrery/orrery.h>

#include "data/frame.h"

#include <glib.h>

static void
set_text(OrrStateLog *state, uint8_t tag, const char *text)
{
    T_EQ(orr_state_set(state, tag, orr_bytes_of_string(text)), ORR_OK);
}

static char *
state_text(const OrrStateLog *state)
{
    GString *text = g_string_new(NULL);

    for (uint8_t tag = 0; tag < ORR_STATE_TAGS; tag++) {
        OrrBytes payload;

        if (orr_state_get(state, tag, &payload) == ORR_OK) {
            g_string_append_printf(text, "%u=%.*s ", tag, (int)payload.size,
                                   (const char *)payload.data);
        }
    }
    return g_string_free(text, FALSE);
}

/* Writes six states in a row; *sizes are those of the file after each. */
static void
write_states(Disk *disk, OrrStateLog *state, uint32_t generation, size_t *sizes)
{
    static const char *const VALUES[] = {"one", "two", "three", "four", "five", "six"};
    OrrEffects *effects = orr_effects_new();

    for (uint64_t i = 0; i < 6; i++) {
        set_text(state, (uint8_t)(i % 2), VALUES[i]);
        T_TRUE(orr_state_flush(state, i + 1, effects));
        T_FALSE(orr_state_flush(state, 99, effects));
        orr_state_stored(state, i + 1, ORR_OK, effects);
        disk_perform_all(disk, effects);
        sizes[i] = disk->content[ORR_FILE_STATE][generation]->len;
    }
    orr_effects_free(effects);
}

/* A vote is remembered or not remembered, never half: at whichever byte the power is cut, the
 * state is the one before the write or the one after it. */
static void
test_state_survives_a_cut_at_every_byte(void)
{
    static const char *const STATES[] = {"",
                                         "0=one ",
                                         "0=one 1=two ",
                                         "0=three 1=two ",
                                         "0=three 1=four ",
                                         "0=five 1=four ",
                                         "0=five 1=six "};
    Disk disk = {{{NULL}}};
    OrrStateLog *writer = orr_state_new(ORR_FILE_STATE);
    size_t sizes[6];

    write_states(&disk, writer, 1, sizes);
    orr_state_free(writer);
    for (size_t size = sizes[5] + 1; size-- > 0;) {
        OrrStateLog *state = orr_state_new(ORR_FILE_STATE);
        OrrFile file = {ORR_FILE_STATE, 1,
                        orr_bytes(disk.content[ORR_FILE_STATE][1]->data, size)};
        uint64_t torn;
        char where[160];
        unsigned whole = 0;

        while (whole < 6 &&
               sizes[whole] - FRAME_ENTRY_SIZE <= size) { /* without the empty entry */
            whole++;
        }
        T_EQ(orr_state_recover(state, &file, 1, &torn, where), ORR_OK);
        g_autofree char *text = state_text(state);

        T_STR_EQ(text, STATES[whole]);
        orr_state_free(state);
    }
    disk_free(&disk);
}

/* A flipped bit in the last synced values is refused, and never taken for a torn write. */
static void
test_state_notices_damage_to_its_last_values(void)
{
    Disk disk = {{{NULL}}};
    OrrStateLog *state = orr_state_new(ORR_FILE_STATE);
    size_t sizes[6];

    write_states(&disk, state, 1, sizes);
    orr_state_free(state);
    for (size_t at = sizes[4]; at < sizes[5] - FRAME_ENTRY_SIZE; at++) {
        uint8_t *bytes = disk.content[ORR_FILE_STATE][1]->data;
        OrrFile file = {ORR_FILE_STATE, 1, orr_bytes(bytes, sizes[5])};
        uint64_t torn = 0;
        char where[160];

        state = orr_state_new(ORR_FILE_STATE);
        bytes[at] ^= 4;
        T_EQ(orr_state_recover(state, &file, 1, &torn, where), ORR_MALFORMED);
        bytes[at] ^= 4;
        orr_state_free(state);
    }
    disk_free(&disk);
}

/* After a restart a new file is written; killed in its middle, or told that it was not written,
 * the old one still counts. Damage is refused. */
static void
test_state_moves_to_a_new_file(void)
{
    Disk disk = {{{NULL}}};
    OrrStateLog *state = orr_state_new(ORR_FILE_STATE);
    OrrEffects *effects = orr_effects_new();
    OrrFile files[ORR_FILE_KINDS * 32];
    uint64_t torn;
    char where[160];
    size_t sizes[6];

    write_states(&disk, state, 1, sizes);
    orr_state_free(state);
    state = orr_state_new(ORR_FILE_STATE);
    T_EQ(orr_state_recover(state, files, disk_files(&disk, files), &torn, where), ORR_OK);
    set_text(state, 1, "seven");
    T_TRUE(orr_state_flush(state, 10, effects));
    disk_perform_all(&disk, effects);
    T_TRUE(disk.content[ORR_FILE_STATE][1] != NULL);
    for (size_t size = disk.content[ORR_FILE_STATE][2]->len + 1; size-- > 0;) {
        OrrStateLog *reader = orr_state_new(ORR_FILE_STATE);
        OrrFile cut[2] = {
            {ORR_FILE_STATE, 2, orr_bytes(disk.content[ORR_FILE_STATE][2]->data, size)},
            {ORR_FILE_STATE, 1, orr_bytes(disk.content[ORR_FILE_STATE][1]->data, sizes[5])}};

        T_EQ(orr_state_recover(reader, cut, 2, &torn, where), ORR_OK);
        g_autofree char *text = state_text(reader);

        T_TRUE(strcmp(text, "0=five 1=six ") == 0 || strcmp(text, "0=five 1=seven ") == 0);
        orr_state_free(reader);
    }
    orr_state_stored(state, 10, ORR_OK, effects);
    disk_perform_all(&disk, effects);
    T_TRUE(disk.content[ORR_FILE_STATE][1] == NULL);

    /* a failed write: everything again, in a third file */
    set_text(state, 0, "eight");
    T_TRUE(orr_state_flush(state, 11, effects));
    orr_effects_clear(effects);
    orr_state_stored(state, 11, ORR_IO, effects);
    T_TRUE(orr_state_flush(state, 12, effects));
    disk_perform_all(&disk, effects);
    T_TRUE(disk.content[ORR_FILE_STATE][3] != NULL);
    disk.content[ORR_FILE_STATE][3]->data[60] ^= 1;
    OrrStateLog *reader = orr_state_new(ORR_FILE_STATE);
    T_EQ(orr_state_recover(reader, files, disk_files(&disk, files), &torn, where),
         ORR_MALFORMED);
    T_TRUE(g_str_has_prefix(where, "state.3 is damaged at byte "));
    orr_state_free(reader);
    orr_state_free(state);
    orr_effects_free(effects);
    disk_free(&disk);
}

/* What is written in a hurry is there for a process that is killed, and is synced with the next
 * flush, though nothing else has changed. Only a flush begins a file. */
static void
test_state_is_written_now_and_synced_later(void)
{
    Disk disk = {{{NULL}}};
    OrrStateLog *state = orr_state_new(ORR_FILE_STATE);
    OrrEffects *effects = orr_effects_new();
    OrrEffect effect;
    size_t sizes[6];

    T_TRUE(orr_state_write(state, effects)); /* nothing waits */
    set_text(state, 0, "zero");
    T_FALSE(orr_state_write(state, effects));
    write_states(&disk, state, 1, sizes);

    set_text(state, 0, "soon");
    T_TRUE(orr_state_write(state, effects));
    effect = orr_effects_get(effects, 0);
    T_TRUE(!effect.store.sync && effect.store.op == 0 && effect.store.bytes.size > 0);
    T_TRUE(orr_state_pending(state));
    orr_effects_clear(effects);

    T_TRUE(orr_state_flush(state, 20, effects));
    effect = orr_effects_get(effects, 0);
    T_TRUE(effect.store.sync && effect.store.op == 20 &&
           effect.store.bytes.size == FRAME_ENTRY_SIZE);
    T_FALSE(orr_state_pending(state));
    orr_state_free(state);
    orr_effects_free(effects);
    disk_free(&disk);
}

/* A state that changes for ever does not make a file that grows for ever. */
static void
test_state_files_do_not_grow_for_ever(void)
{
    Disk disk = {{{NULL}}};
    OrrStateLog *state = orr_state_new(ORR_FILE_CONFIG);
    OrrEffects *effects = orr_effects_new();
    char text[32];

    for (unsigned i = 0; i < 20000; i++) {
        snprintf(text, sizeof text, "value %u", i);
        set_text(state, 7, text);
        T_TRUE(orr_state_flush(state, i + 1, effects));
        orr_state_stored(state, i + 1, ORR_OK, effects);
        disk_perform_all(&disk, effects);
    }
    T_EQ(orr_state_set(state, ORR_STATE_TAGS, orr_bytes("x", 1)), ORR_INVALID);
    OrrFile files[ORR_FILE_KINDS * 32];
    T_EQ(disk_files(&disk, files), 1);
    T_TRUE(files[0].content.size < 100000);
    orr_state_free(state);
    orr_effects_free(effects);
    disk_free(&disk);
}

/* The largest value of a node is written whole each time, so each time to a new file; once it
 * is on disk, memory need not have it. */
static void
test_a_large_value_takes_its_size_once(void)
{
    enum { LARGE = 100000 };
    Disk disk = {{{NULL}}};
    OrrStateLog *state = orr_state_new(ORR_FILE_CONFIG);
    OrrEffects *effects = orr_effects_new();
    g_autofree uint8_t *value = g_malloc0(LARGE);
    OrrFile files[ORR_FILE_KINDS * 32];
    uint64_t torn;
    char where[160];
    OrrBytes payload;

    for (uint8_t i = 1; i <= 5; i++) {
        value[0] = i;
        set_text(state, 2, "all that is small");
        T_EQ(orr_state_set(state, 1, orr_bytes(value, LARGE)), ORR_OK);
        orr_state_release(state, 1); /* not yet: it is to be written */
        T_TRUE(orr_state_flush(state, i, effects));
        orr_state_stored(state, i, ORR_OK, effects);
        disk_perform_all(&disk, effects);
        orr_state_release(state, 1);
        T_EQ(orr_state_get(state, 1, &payload), ORR_NOT_FOUND);
        T_EQ(disk_files(&disk, files), 1);
        T_TRUE(files[0].content.size < LARGE + 1000);
    }
    orr_state_free(state);

    state = orr_state_new(ORR_FILE_CONFIG);
    T_EQ(orr_state_recover(state, files, 1, &torn, where), ORR_OK);
    T_EQ(orr_state_get(state, 1, &payload), ORR_OK);
    T_TRUE(payload.size == LARGE && payload.data[0] == 5);
    orr_state_free(state);
    orr_effects_free(effects);
    disk_free(&disk);
}

/* The work after a full disk does not grow with the time for which the disk was full. */
static void
test_a_long_failure_leaves_little_to_remove(void)
{
    OrrStateLog *state = orr_state_new(ORR_FILE_STATE);
    OrrEffects *effects = orr_effects_new();
    OrrFile files[] = {{.kind = ORR_FILE_STATE, .generation = 5000},
                       {.kind = ORR_FILE_STATE, .generation = 7}};
    uint64_t torn = 0;
    char where[160];

    T_EQ(orr_state_recover(state, files, 2, &torn, where), ORR_OK);
    set_text(state, 0, "vote");
    for (uint64_t op = 1; op <= 1000; op++) {
        T_TRUE(orr_state_flush(state, op, effects));
        orr_effects_clear(effects);
        orr_state_stored(state, op, op < 1000 ? ORR_IO : ORR_OK, effects);
    }

    T_TRUE(orr_effects_count(effects) < 100);
    T_EQ(orr_effects_get(effects, 0).store.generation, 7);
    T_EQ(orr_effects_get(effects, 1).store.generation, 5000);
    orr_state_free(state);
    orr_effects_free(effects);
}

static const Test TESTS[] = {
    TEST(test_state_survives_a_cut_at_every_byte),
    TEST(test_state_notices_damage_to_its_last_values),
    TEST(test_state_moves_to_a_new_file),
    TEST(test_state_is_written_now_and_synced_later),
    TEST(test_state_files_do_not_grow_for_ever),
    TEST(test_a_large_value_takes_its_size_once),
    TEST(test_a_long_failure_leaves_little_to_remove),
};

T_MAIN("state", TESTS)
