/* The source of a repair may die after any message, so each state of the receiver must have the
 * values of renamed keys. */
#include "lww/host.h"
#include "lww/renames.h"
#include "lww_rig.h"

#define S ORR_NS_PER_S
#define KEYS 40u

typedef struct Case {
    unsigned slots;
    unsigned others;     /* So many other keys change during the cut. */
    size_t value_size;   /* This is the size of their values. */
    bool renames_late;   /* The keys are renamed during the repair, and not during the cut. */
    bool must_be_atomic; /* No value may be under both names. */
    bool rewrites;       /* The old name gets another value after each RENAME. */
    unsigned rounds;     /* So often the keys are renamed again during the repair. */
    size_t padding;      /* The values of the renamed keys are longer by so many bytes. */
} Case;

static const char *const NAMES[] = {"old", "new", "third"};

static const char *
key_of(const Case *trial, const char *name, unsigned index)
{
    static char key[32];

    g_snprintf(key, sizeof key, "{%u}%s%u", index % trial->slots, name, index);
    return key;
}

/* Every second key is a hash. */
static void
write_key(Rig *rig, const Case *trial, const char *name, unsigned index, const char *start)
{
    g_autofree char *value = g_strdup_printf("%s%*s", start, (int)trial->padding, "");

    if (index % 2 == 0) {
        rig_set(rig, 0, key_of(trial, name, index), value);
    } else {
        rig_hset(rig, 0, key_of(trial, name, index), "f", value);
    }
}

static void
rename_key(Rig *rig, const Case *trial, unsigned number)
{
    const char *from = NAMES[number / KEYS % G_N_ELEMENTS(NAMES)];
    unsigned index = number % KEYS;

    write_key(rig, trial, NAMES[(number / KEYS + 1) % G_N_ELEMENTS(NAMES)], index, "v");
    orr_lww_set_renaming(rig->members[0].lww, true);
    rig_set(rig, 0, key_of(trial, from, index), NULL);
    orr_lww_set_renaming(rig->members[0].lww, false);
    if (trial->rewrites) {
        write_key(rig, trial, from, index, "other");
    }
}

static unsigned
count_torn(Rig *rig, const Case *trial)
{
    unsigned torn = 0;

    for (unsigned i = 0; i < KEYS; i++) {
        unsigned copies = 0;

        for (size_t k = 0; k < G_N_ELEMENTS(NAMES); k++) {
            char value = *rig_hget(rig, 1, key_of(trial, NAMES[k], i), i % 2 == 0 ? NULL : "f");

            copies += value == 'u' || value == 'v';
        }
        torn += copies == 0 || (copies > 1 && trial->must_be_atomic);
    }
    return torn;
}

static void
watch_repair(Case trial)
{
    g_autofree char *value = g_strnfill(trial.value_size, 'x');
    unsigned renamed = 0;
    unsigned torn = 0;
    size_t held_max = 0;
    Rig rig;

    rig_fill(&rig, 2, 1);
    rig.config.backlog_size = 0;
    rig.config.compare_bytes_per_s = trial.others * (trial.value_size + 50);
    rig_restart_all(&rig);
    for (unsigned i = 0; i < KEYS; i++) {
        write_key(&rig, &trial, "old", i, "u");
    }
    rig_run(&rig, 5 * S);
    rig_cut(&rig, 1, true);
    for (unsigned i = 0; i < KEYS; i++) {
        write_key(&rig, &trial, "old", i, "v");
    }
    for (unsigned i = 0; i < trial.others; i++) {
        rig_set(&rig, 0, key_of(&trial, "other", i), value);
    }
    while (!trial.renames_late && renamed < KEYS) {
        rename_key(&rig, &trial, renamed++);
    }
    rig_run(&rig, S);
    rig_cut(&rig, 1, false);
    for (OrrTime end = rig.now_ns + 30 * S; rig.now_ns < end && !rig_is_equal(&rig);) {
        rig_run(&rig, rig.tick_ns);
        while (renamed < KEYS && rig_view(&rig, 1).keys > KEYS) {
            rename_key(&rig, &trial, renamed++);
        }
        if (renamed >= KEYS && renamed < KEYS * (1 + trial.rounds)) {
            rename_key(&rig, &trial, renamed++);
        }
        torn += count_torn(&rig, &trial);
        held_max = MAX(held_max, rig.members[1].lww->compare.held->len);
    }

    T_EQ(renamed, KEYS * (1 + trial.rounds));
    T_EQ(torn, 0);
    T_TRUE(held_max < (size_t)3 * HELD_SIZE_MAX);
    T_TRUE(rig_is_equal(&rig));
    rig_clear(&rig);
}

static void
test_a_small_slot_arrives_whole(void)
{
    watch_repair((Case){.slots = 5, .others = 100, .value_size = 2000, .must_be_atomic = true});
}

static void
test_a_small_slot_brings_its_later_writes(void)
{
    watch_repair((Case){.slots = 5,
                        .others = 100,
                        .value_size = 2000,
                        .renames_late = true,
                        .must_be_atomic = true});
}

static void
test_a_slot_of_many_messages_arrives_whole(void)
{
    watch_repair(
        (Case){.slots = 2, .others = 2000, .value_size = 3000, .must_be_atomic = true});
}

static void
test_a_large_slot_brings_deletes_last(void)
{
    watch_repair((Case){.slots = 1, .others = 2000, .value_size = 5000});
}

static void
test_a_large_slot_brings_later_values_before_deletes(void)
{
    watch_repair((Case){.slots = 1, .others = 2000, .value_size = 5000, .renames_late = true});
}

static void
test_a_slot_takes_two_requests(void)
{
    watch_repair((Case){.slots = 1, .others = 35000, .value_size = 1, .rewrites = true});
}

static void
test_a_slot_has_too_many_differences_to_list(void)
{
    watch_repair((Case){.slots = 1, .others = 60000, .value_size = 1, .renames_late = true});
}

/* A value is safe also if its old name has been written again. */
static void
test_a_rewritten_name_waits_for_the_new_one(void)
{
    watch_repair((Case){.slots = 1, .others = 2000, .value_size = 5000, .rewrites = true});
}

/* A value is safe also if it changes its name all through the repair. */
static void
test_a_key_is_renamed_again_and_again(void)
{
    Case trial = {.slots = 1, .others = 2000, .value_size = 5000, .rounds = 100};

    watch_repair(trial);
    trial.rewrites = true;
    watch_repair(trial);
}

static void
test_repeated_passes_do_not_pile_up(void)
{
    watch_repair((Case){
        .slots = 1, .others = 2000, .value_size = 5000, .rounds = 100, .padding = 40000});
}

/* Member 1 misses `count` values of 3,000 bytes in one slot, whose repair takes seconds. */
static void
miss_values(Rig *rig, unsigned count)
{
    g_autofree char *value = g_strnfill(3000, 'x');

    rig_cut(rig, 1, true);
    for (unsigned i = 0; i < count; i++) {
        rig_set(rig, 0, key_of(&(Case){.slots = 1}, "other", i), value);
    }
}

static void
test_a_slot_arrives_over_a_link_that_keeps_failing(void)
{
    Rig rig;

    rig_fill(&rig, 2, 1);
    rig.config.backlog_size = 0;
    rig.config.compare_bytes_per_s = 200000;
    rig_restart_all(&rig);
    rig_run(&rig, 5 * S);
    miss_values(&rig, 1000);
    for (unsigned i = 0; i < 20 && !rig_is_equal(&rig); i++) {
        rig_run(&rig, 10 * S);
        rig_cut(&rig, 1, false);
        rig_run(&rig, 5 * S);
        rig_cut(&rig, 1, true);
    }

    T_TRUE(rig_is_equal(&rig));
    rig_clear(&rig);
}

/* The restart empties the backlog, so the RENAME comes by a repair, and the SET by the stream.
 */
static void
test_a_restarted_writer_does_not_overtake_its_repair(void)
{
    unsigned lost = 0;
    Rig rig;

    rig_fill(&rig, 2, 1);
    rig.config.compare_bytes_per_s = 200000;
    rig_restart_all(&rig);
    rig_set(&rig, 0, "{0}old", "v");
    rig_run(&rig, 5 * S);
    miss_values(&rig, 200);
    rig_set(&rig, 0, "{0}new", "v");
    orr_lww_set_renaming(rig.members[0].lww, true);
    rig_set(&rig, 0, "{0}old", NULL);
    orr_lww_set_renaming(rig.members[0].lww, false);
    rig_run(&rig, S);
    rig_sync(&rig.members[0]);
    rig_crash(&rig, 0, false);
    rig_cut(&rig, 1, false);
    rig_set(&rig, 0, "{0}old", "next");
    for (OrrTime end = rig.now_ns + 30 * S; rig.now_ns < end && !rig_is_equal(&rig);) {
        rig_run(&rig, rig.tick_ns);
        lost += *rig_hget(&rig, 1, "{0}old", NULL) != 'v' &&
                *rig_hget(&rig, 1, "{0}new", NULL) != 'v';
    }

    T_EQ(lost, 0);
    T_TRUE(rig_is_equal(&rig));
    rig_clear(&rig);
}

/* The writes during each comparison exceed the backlog. The member catches up all the same. */
static void
test_a_member_catches_up_under_steady_writes(void)
{
    g_autofree char *value = g_strnfill(1000, 'x');
    Case trial = {.slots = 1000};
    OrrLwwPeerView peer;
    Rig rig;

    rig_fill(&rig, 2, 1);
    rig.config.backlog_size = 50000;
    rig.config.compare_bytes_per_s = 100000;
    rig_restart_all(&rig);
    for (unsigned i = 0; i < 2000; i++) {
        rig_cut(&rig, 1, i > 300 && i < 700);
        rig_set(&rig, 0, key_of(&trial, "key", i % 300), value);
        rig_run(&rig, S / 100);
    }

    T_EQ(orr_lww_peer(rig.members[0].lww, 0, &peer), ORR_OK);
    T_TRUE(peer.acked + 10 > orr_lww_position(rig.members[0].lww));
    T_TRUE(rig_is_equal(&rig));
    rig_clear(&rig);
}

/* A source can take the floor of a third member while its own vectors still leave a returning
 * member out. The test sets these vectors, because that moment is short. */
static void
test_the_source_drops_a_delete_during_a_comparison(void)
{
    const OrrLww *asker;
    OrrLww *source;
    Rig rig;

    rig_fill(&rig, 2, 1);
    rig.config.backlog_size = 500;
    rig.config.compare_bytes_per_s = 50000;
    rig_restart_all(&rig);
    source = rig.members[0].lww;
    asker = rig.members[1].lww;
    rig_set(&rig, 0, "gone", "old");
    rig_run(&rig, 5 * S);
    rig_cut(&rig, 1, true);
    rig_set(&rig, 0, "gone", NULL);
    for (unsigned i = 0; i < KEYS; i++) {
        g_autofree char *key = g_strdup_printf("other%u", i);

        rig_set(&rig, 0, key, "a value that fills the backlog");
    }
    rig_run(&rig, 5 * S);
    rig_cut(&rig, 1, false);
    while (asker->compare.stage == COMPARE_NONE || asker->compare.stage == COMPARE_ASKED) {
        rig_run(&rig, ORR_NS_PER_MS);
    }
    orr_marks_copy(source->stable, source->seen);
    orr_marks_join(source->floor, source->seen);
    orr_lww_sweep(source);
    T_EQ(rig_view(&rig, 0).keys, KEYS);

    rig_run(&rig, 20 * S);
    T_STR_EQ(rig_get(&rig, 0, "gone"), "-");
    T_STR_EQ(rig_get(&rig, 1, "gone"), "-");
    T_TRUE(rig_is_equal(&rig));
    rig_clear(&rig);
}

static const Test TESTS[] = {
    TEST(test_the_source_drops_a_delete_during_a_comparison),
    TEST(test_a_member_catches_up_under_steady_writes),
    TEST(test_a_slot_arrives_over_a_link_that_keeps_failing),
    TEST(test_a_restarted_writer_does_not_overtake_its_repair),
    TEST(test_a_small_slot_arrives_whole),
    TEST(test_a_small_slot_brings_its_later_writes),
    TEST(test_a_slot_of_many_messages_arrives_whole),
    TEST(test_a_large_slot_brings_deletes_last),
    TEST(test_a_large_slot_brings_later_values_before_deletes),
    TEST(test_a_rewritten_name_waits_for_the_new_one),
    TEST(test_a_key_is_renamed_again_and_again),
    TEST(test_repeated_passes_do_not_pile_up),
    TEST(test_a_slot_takes_two_requests),
    TEST(test_a_slot_has_too_many_differences_to_list),
};

T_MAIN("lww_repair", TESTS)
