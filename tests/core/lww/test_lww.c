#include "lww_rig.h"

#include <time.h>

#define S ORR_NS_PER_S
#define MS ORR_NS_PER_MS

/* A write at any member is soon at all of them, and nobody calls it a conflict. */
static void
test_lww_spreads_writes(void)
{
    Rig rig;

    rig_fill(&rig, 3, 1);
    rig_run(&rig, 100 * MS);
    rig_set(&rig, 0, "x", "1");
    rig_run(&rig, 10 * MS);
    T_STR_EQ(rig_get(&rig, 2, "x"), "1");
    rig_set(&rig, 2, "x", "2");
    rig_run(&rig, 10 * MS);
    T_STR_EQ(rig_get(&rig, 0, "x"), "2");
    rig_set(&rig, 1, "x", "3");
    rig_run(&rig, 2 * S);

    T_STR_EQ(rig_get(&rig, 0, "x"), "3");
    T_TRUE(rig_is_equal(&rig));
    T_EQ(rig_conflicts(&rig, 0) + rig_conflicts(&rig, 1) + rig_conflicts(&rig, 2), 0);
    rig_clear(&rig);
}

/* An expiry for the old value ends a concurrent SET, and both writers list that. Nothing is
 * listed if the value lives at least as long as its writer meant it to, or if the expiry knew
 * of it. */
static void
test_an_expiry_that_ends_a_concurrent_set_is_a_conflict(void)
{
    Rig rig;

    rig_fill(&rig, 2, 1);
    rig_set(&rig, 0, "ended", "old");
    rig_set(&rig, 0, "renewed", "old");
    rig_set(&rig, 0, "known", "old");
    rig_run(&rig, 2 * S);
    rig_cut(&rig, 1, true);
    rig_set(&rig, 0, "ended", "new");
    T_EQ(orr_lww_write(rig.members[0].lww, rig_now(&rig.members[0]),
                       orr_bytes_of_string("renewed"), ORR_WRITE_STRING,
                       orr_bytes_of_string("new"), rig_now(&rig.members[0]).wall_ms + 5000),
         ORR_OK);
    rig_run(&rig, 5 * MS);
    rig_expire(&rig, 1, "ended", 9000);
    rig_expire(&rig, 1, "renewed", 9000);
    rig_expire(&rig, 1, "known", 9000);
    rig_cut(&rig, 1, false);
    rig_run(&rig, 10 * S);

    for (unsigned i = 0; i < 2; i++) {
        T_STR_EQ(rig_get(&rig, i, "ended"), "-");
        T_REQUIRE(rig_conflicts(&rig, i) == 1);
        OrrConflict conflict = orr_conflicts_get(orr_lww_conflicts(rig.members[i].lww), 0);
        T_TRUE(orr_bytes_equal(conflict.key, orr_bytes_of_string("ended")));
        T_TRUE(orr_bytes_equal(conflict.lost.value, orr_bytes_of_string("new")));
        T_EQ(conflict.reason, ORR_MERGE_DEADLINE);
    }
    rig_clear(&rig);
}

/* Both sides of a partition write. After it, all have the later write, and the list of
 * conflicts has both. */
static void
test_lww_heals_a_partition(void)
{
    Rig rig;

    rig_fill(&rig, 3, 1);
    rig_set(&rig, 0, "x", "old");
    rig_run(&rig, 2 * S);
    rig_cut(&rig, 1, true);
    rig_set(&rig, 0, "x", "left");
    rig_run(&rig, 5 * MS);
    rig_set(&rig, 1, "x", "right");
    rig_set(&rig, 0, "y", "only left");
    rig_run(&rig, 43 * S);
    T_STR_EQ(rig_get(&rig, 0, "x"), "left");
    rig_cut(&rig, 1, false);
    rig_run(&rig, 3 * S);

    for (unsigned i = 0; i < 3; i++) {
        const OrrConflicts *conflicts = orr_lww_conflicts(rig.members[i].lww);

        T_STR_EQ(rig_get(&rig, i, "x"), "right");
        T_STR_EQ(rig_get(&rig, i, "y"), "only left");
        T_REQUIRE(orr_conflicts_count(conflicts) == 1);
        OrrConflict conflict = orr_conflicts_get(conflicts, 0);
        T_TRUE(orr_bytes_equal(conflict.lost.value, orr_bytes_of_string("left")));
        T_TRUE(orr_bytes_equal(conflict.won.value, orr_bytes_of_string("right")));
        T_EQ(conflict.lost.stamp.node.bytes[0], 1);
        T_TRUE(conflict.certain);
    }
    T_TRUE(rig_is_equal(&rig));
    rig_clear(&rig);
}

/* Increments on both sides of a partition add up. */
static void
test_lww_adds_up_counters(void)
{
    Rig rig;

    rig_fill(&rig, 3, 1);
    rig_set(&rig, 0, "n", "10");
    rig_run(&rig, 2 * S);
    rig_cut(&rig, 1, true);
    for (unsigned i = 0; i < 5; i++) {
        rig_add(&rig, 0, "n", 1);
        rig_add(&rig, 1, "n", 2);
        rig_add(&rig, 2, "n", 3);
    }
    rig_run(&rig, S);
    T_STR_EQ(rig_get(&rig, 0, "n"), "15");
    T_STR_EQ(rig_get(&rig, 2, "n"), "35");
    rig_cut(&rig, 1, false);
    rig_run(&rig, 3 * S);

    for (unsigned i = 0; i < 3; i++) {
        T_STR_EQ(rig_get(&rig, i, "n"), "40");
    }
    rig_clear(&rig);
}

static size_t
keys_at(const Rig *rig, unsigned at)
{
    OrrLwwView view;

    orr_lww_view(rig->members[at].lww, &view);
    return view.keys;
}

/* A delete is kept while one member lacks it, and goes when all have it. */
static void
test_lww_keeps_deletes_until_all_have_them(void)
{
    Rig rig;

    rig_fill(&rig, 3, 1);
    rig_set(&rig, 0, "x", "1");
    rig_run(&rig, 2 * S);
    rig_cut(&rig, 1, true);
    rig_set(&rig, 1, "x", NULL);
    rig_run(&rig, 60 * S);
    T_EQ(keys_at(&rig, 1), 1);
    T_STR_EQ(rig_get(&rig, 0, "x"), "1");
    rig_cut(&rig, 1, false);
    rig_run(&rig, 6 * S);

    for (unsigned i = 0; i < 3; i++) {
        T_STR_EQ(rig_get(&rig, i, "x"), "-");
        T_EQ(keys_at(&rig, i), 0);
    }
    rig_clear(&rig);
}

/* A member was away for so long that the others have dropped the delete. It brings nothing
 * back, and its new writes are kept. */
static void
test_lww_rebuilds_who_was_away_too_long(void)
{
    Rig rig;

    rig_fill(&rig, 3, 1);
    rig.config.absent_max_ns = 30 * S;
    rig_restart_all(&rig);
    rig_set(&rig, 0, "x", "1");
    rig_set(&rig, 0, "stays", "1");
    rig_run(&rig, 2 * S);
    rig_cut(&rig, 1, true);
    rig_set(&rig, 1, "x", NULL);
    rig_set(&rig, 0, "new", "2");
    rig_run(&rig, 60 * S);
    T_EQ(keys_at(&rig, 1), 1);
    rig_cut(&rig, 1, false);
    rig_run(&rig, 10 * S);

    for (unsigned i = 0; i < 3; i++) {
        T_STR_EQ(rig_get(&rig, i, "x"), "-");
        T_STR_EQ(rig_get(&rig, i, "stays"), "1");
        T_STR_EQ(rig_get(&rig, i, "new"), "2");
    }
    T_TRUE(rig_is_equal(&rig));
    rig_clear(&rig);
}

/* More was written than the backlog holds: the members compare, and fetch what differs. */
static void
test_lww_compares_after_a_long_partition(void)
{
    Rig rig;
    char key[32];

    rig_fill(&rig, 3, 1);
    rig.config.backlog_size = 4096;
    rig_restart_all(&rig);
    rig_run(&rig, 2 * S);
    rig_cut(&rig, 1, true);
    for (unsigned i = 0; i < 500; i++) {
        (void)g_snprintf(key, sizeof key, "k%u", i);
        rig_set(&rig, i % 2, key, "v");
    }
    rig_run(&rig, 10 * S);
    rig_cut(&rig, 1, false);
    rig_run(&rig, 5 * S);

    T_TRUE(rig_is_equal(&rig));
    T_EQ(keys_at(&rig, 0), 500);
    T_EQ(keys_at(&rig, 2), 500);
    rig_clear(&rig);
}

/* The clock of one member is five minutes fast. The others refuse its writes until it has
 * corrected its clock and given them new stamps. */
static void
test_lww_corrects_a_fast_clock(void)
{
    Rig rig;
    OrrLwwView view;

    rig_fill(&rig, 3, 1);
    rig_run(&rig, 2 * S);
    rig_cut(&rig, 1, true);
    rig.members[0].clock_ahead_ms = 300000;
    rig_set(&rig, 0, "x", "from the future");
    rig_set(&rig, 0, "y", "too");
    rig_run(&rig, 5 * S);
    rig_set(&rig, 1, "x", "now");
    rig_run(&rig, S);
    rig_cut(&rig, 1, false);
    rig_run(&rig, 8 * S);
    T_TRUE(rig_is_equal(&rig));
    orr_lww_view(rig.members[0].lww, &view);
    T_TRUE(view.clock_ahead_ms > 299000 && view.clock_ahead_ms < 301000);
    T_TRUE(view.restamped >= 2);
    T_STR_EQ(rig_get(&rig, 2, "y"), "too");

    rig_set(&rig, 1, "x", "later"); /* nothing is stuck in the future */
    rig.members[0].clock_ahead_ms = 0;
    rig_run(&rig, 5 * S);
    T_STR_EQ(rig_get(&rig, 0, "x"), "later");
    rig_set(&rig, 0, "x", "latest");
    rig_run(&rig, 5 * S);
    T_STR_EQ(rig_get(&rig, 2, "x"), "latest");
    rig_clear(&rig);
}

/* After a restart a member has its data and deletes, and its stamps go on. */
static void
test_lww_survives_restarts(void)
{
    Rig rig;

    rig_fill(&rig, 3, 1);
    rig_set(&rig, 0, "x", "1");
    rig_add(&rig, 0, "n", 7);
    rig_run(&rig, 2 * S);
    rig_cut(&rig, 1, true);
    rig_set(&rig, 0, "x", NULL);
    rig_add(&rig, 0, "n", 1);
    rig_run(&rig, S);
    rig_stop(&rig, 0);
    rig_run(&rig, S);
    rig.members[0].clock_ahead_ms = -1000 * 3600;
    rig_start(&rig, 0);
    T_STR_EQ(rig_get(&rig, 0, "x"), "-");
    rig_set(&rig, 0, "z", "1");
    rig_cut(&rig, 1, false);
    rig_run(&rig, 6 * S);

    for (unsigned i = 0; i < 3; i++) {
        T_STR_EQ(rig_get(&rig, i, "x"), "-");
        T_STR_EQ(rig_get(&rig, i, "n"), "8");
        T_STR_EQ(rig_get(&rig, i, "z"), "1");
    }
    rig_clear(&rig);
}

#define KEYS 8u
#define ROUNDS 60u

/* The last write of a key on each side of the partition, and of both. */
typedef struct Model {
    char last[64]; /* "": deleted */
    char side[2][64];
    bool written[2];
    unsigned later; /* the side that wrote last */
    int64_t sum;    /* of the counter of the same number */
} Model;

static void
random_write(Rig *rig, Model *model, unsigned key, unsigned serial, unsigned first)
{
    unsigned at = (unsigned)orr_rng_below(&rig->rng, rig->count);
    unsigned side = at < first ? 0 : 1;
    char name[16];

    if (orr_rng_below(&rig->rng, 3) == 0) {
        int64_t by = orr_rng_between(&rig->rng, -5, 9);

        (void)g_snprintf(name, sizeof name, "n%u", key);
        rig_add(rig, at, name, by);
        model->sum += by;
        return;
    }
    (void)g_snprintf(name, sizeof name, "k%u", key);
    (void)g_snprintf(model->last, sizeof model->last, "%u", serial);
    if (orr_rng_below(&rig->rng, 3) == 0) {
        model->last[0] = '\0';
    }
    rig_set(rig, at, name, model->last[0] != '\0' ? model->last : NULL);
    (void)g_strlcpy(model->side[side], model->last, sizeof model->side[side]);
    model->written[side] = true;
    model->later = side;
}

/* True if a member lists that this value of the key lost. */
static bool
is_listed(const Rig *rig, unsigned key, const char *value)
{
    char name[16];

    (void)g_snprintf(name, sizeof name, "k%u", key);
    for (unsigned i = 0; i < rig->count; i++) {
        const OrrConflicts *conflicts = orr_lww_conflicts(rig->members[i].lww);

        for (size_t j = 0; j < orr_conflicts_count(conflicts); j++) {
            OrrConflict conflict = orr_conflicts_get(conflicts, j);

            if (orr_bytes_equal(conflict.key, orr_bytes_of_string(name)) &&
                orr_bytes_equal(conflict.lost.value, orr_bytes_of_string(value))) {
                return true;
            }
        }
    }
    return false;
}

static unsigned
count_wrong(Rig *rig, const Model *models, bool check_list)
{
    unsigned wrong = !rig_is_equal(rig);

    for (unsigned key = 0; key < KEYS; key++) {
        const Model *model = &models[key];
        unsigned loser = 1 - model->later;
        char name[16];
        char sum[32];

        for (unsigned i = 0; i < rig->count; i++) {
            (void)g_snprintf(name, sizeof name, "k%u", key);
            wrong +=
                strcmp(rig_get(rig, i, name), model->last[0] != '\0' ? model->last : "-") != 0;
            (void)g_snprintf(name, sizeof name, "n%u", key);
            (void)g_snprintf(sum, sizeof sum, "%" PRId64, model->sum);
            wrong += strcmp(rig_get(rig, i, name), sum) != 0 && model->sum != 0;
        }
        wrong += check_list && model->written[0] && model->written[1] &&
                 strcmp(model->side[0], model->side[1]) != 0 && /* two deletes agree */
                 !is_listed(rig, key, model->side[loser]);
    }
    return wrong;
}

/* Members write, delete and count in partitions, while messages are lost and members restart.
 * After each one all are equal, every key has its last write, no deleted key returns, counters
 * are exact, and each write that lost to one of the other side is listed. */
static void
test_lww_random_partitions_end_equal(void)
{
    uint64_t seed = t_seed(7);
    unsigned serial = 0;
    unsigned wrong = 0;

    for (unsigned run = 0; run < 4; run++) {
        Model models[KEYS] = {0};
        Rig rig;

        rig_fill(&rig, 3 + run % 2, seed + run);
        rig.config.backlog_size = run < 2 ? 1u << 20 : 2000; /* streams, or comparisons */
        for (unsigned round = 0; round < ROUNDS / 4; round++) {
            unsigned first = 1 + (unsigned)orr_rng_below(&rig.rng, rig.count - 1);
            unsigned restarts = (unsigned)orr_rng_below(&rig.rng, rig.count * 2);

            rig_cut(&rig, first, true);
            rig.loss_ppm = 100000;
            for (unsigned i = 0; i < KEYS; i++) {
                models[i].written[0] = models[i].written[1] = false;
            }
            for (unsigned i = 0; i < 20; i++) {
                unsigned key = (unsigned)orr_rng_below(&rig.rng, KEYS);

                random_write(&rig, &models[key], key, ++serial, first);
                rig_run(&rig, 2 * MS);
            }
            rig_run(&rig, 5 * S); /* each side is equal in itself */
            if (restarts < rig.count) {
                rig_stop(&rig, restarts);
                rig_start(&rig, restarts);
            }
            rig_cut(&rig, first, false);
            rig_run(&rig, 5 * S);
            rig.loss_ppm = 0;
            rig_run(&rig, 8 * S);
            unsigned now = count_wrong(&rig, models, restarts >= rig.count);
            if (now > 0) {
                printf("run %u round %u: %u wrong\n", run, round, now);
            }
            wrong += now;
        }
        rig_clear(&rig);
    }
    T_EQ(wrong, 0);
}

/* With slots by field, evicting keys costs about as much as writing them, and finds all fields,
 * also after a restart. */
static void
test_eviction_visits_only_the_slots_of_a_key(void)
{
    clock_t began = clock();
    clock_t writing;
    char key[16];
    Rig rig;

    rig_fill(&rig, 1, 1);
    rig.config.hash_slot_by = ORR_HASH_SLOT_BY_FIELD;
    for (unsigned i = 0; i < 4000; i++) {
        if (i % 2000 == 0) {
            rig_restart_all(&rig);
        }
        g_snprintf(key, sizeof key, "%u", i);
        rig_hset(&rig, 0, key, key, "v");
        rig_hset(&rig, 0, key, "{f}1", "v");
        rig_hset(&rig, 0, key, "{f}2", "v");
        rig_hset(&rig, 0, "0", key, "v");
    }
    writing = clock() - began;
    for (unsigned i = 0; i < 4000; i++) {
        g_snprintf(key, sizeof key, "%u", i);
        T_EQ(orr_lww_evict(rig.members[0].lww, orr_bytes_of_string(key)), ORR_OK);
    }

    T_TRUE(clock() - began < 10 * writing);
    T_EQ(orr_keyspace_count(rig.members[0].visible), 0);
    rig_clear(&rig);
}

static const Test TESTS[] = {
    TEST(test_eviction_visits_only_the_slots_of_a_key),
    TEST(test_lww_spreads_writes),
    TEST(test_lww_heals_a_partition),
    TEST(test_an_expiry_that_ends_a_concurrent_set_is_a_conflict),
    TEST(test_lww_adds_up_counters),
    TEST(test_lww_keeps_deletes_until_all_have_them),
    TEST(test_lww_rebuilds_who_was_away_too_long),
    TEST(test_lww_compares_after_a_long_partition),
    TEST(test_lww_corrects_a_fast_clock),
    TEST(test_lww_survives_restarts),
    TEST(test_lww_random_partitions_end_equal),
};

T_MAIN("lww", TESTS)
