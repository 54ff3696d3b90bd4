/* Members of a group (lww.h) under all faults at once. The first argument is the number of
 * runs. */
#include "lww_rig.h"

#include "lww/host.h"

#include <orrery/plant.h>

#define S ORR_NS_PER_S
#define MS ORR_NS_PER_MS
#define KEYS 6u
#define STEPS 150u

static unsigned runs = 48;

typedef struct Run {
    Rig rig;
    /* which faults there are */
    bool crashes;
    bool clocks;
    bool impatient; /* absent members are not waited for */
    bool caches;    /* all members are full, and evict */
    /* A write's value is its step. Keys "s" are only set and deleted, "n" only counted, "r"
     * counted and deleted; anything happens to keys "m". */
    bool replaced[STEPS]; /* a writer saw this value and wrote another */
    int64_t sums[KEYS];
    /* An increment of a key "r" sets a bit of its own. */
    unsigned bits[KEYS];
    uint64_t deleted_bits[KEYS];
    unsigned wrong;
} Run;

static unsigned
below(Run *run, unsigned end)
{
    return (unsigned)orr_rng_below(&run->rig.rng, end);
}

static const char *
key_of(char kind, unsigned number)
{
    static char text[16];

    g_snprintf(text, sizeof text, "%c%u", kind, number);
    return text;
}

static int64_t
number_at(Run *run, unsigned at, char kind, unsigned key)
{
    return g_ascii_strtoll(rig_get(&run->rig, at, key_of(kind, key)), NULL, 10);
}

static void
write_anything(Run *run, unsigned at, const char *key, const char *value)
{
    const char *field = below(run, 2) == 0 ? "f" : "g";

    switch (below(run, 6)) {
    case 0:
        rig_set(&run->rig, at, key, value);
        break;
    case 1:
        rig_add(&run->rig, at, key, 1);
        break;
    case 2:
        rig_hadd(&run->rig, at, key, field, 1);
        break;
    case 3:
        rig_expire(&run->rig, at, key, (int64_t)below(run, 4) * 1000);
        break;
    default:
        rig_hset(&run->rig, at, key, field, value);
    }
}

static void
write_something(Run *run, unsigned step)
{
    unsigned at = below(run, run->rig.count);
    unsigned key = below(run, KEYS);
    bool deletes = below(run, 3) == 0;
    unsigned kind = below(run, 6);
    char value[16];

    g_snprintf(value, sizeof value, "%u", step);
    if (kind == 0) {
        rig_add(&run->rig, at, key_of('n', key), step);
        run->sums[key] += step;
    } else if (kind == 1 && deletes) {
        run->deleted_bits[key] |= (uint64_t)number_at(run, at, 'r', key);
        rig_set(&run->rig, at, key_of('r', key), NULL);
    } else if (kind == 1) {
        rig_add(&run->rig, at, key_of('r', key), INT64_C(1) << run->bits[key]++);
    } else if (kind == 2) {
        run->replaced[number_at(run, at, 's', key)] = true;
        rig_set(&run->rig, at, key_of('s', key), deletes ? NULL : value);
    } else {
        write_anything(run, at, key_of('m', key), deletes ? NULL : value);
    }
}

static void
break_something(Run *run)
{
    static const int64_t errors_ms[] = {0, 0, 0, 200, 700, -3000, 300000, -300000};
    Rig *rig = &run->rig;
    unsigned at = below(run, rig->count);
    unsigned kind = below(run, 40);

    if (kind < 2) {
        rig_cut(rig, at, true);
    } else if (kind < 4) {
        rig->cut[at][below(run, rig->count)] ^= true;
    } else if (kind == 4) {
        rig_stop(rig, at);
        rig_start(rig, at);
    } else if (kind == 5 && run->crashes) {
        rig_crash(rig, at, below(run, 3) == 0);
    } else if (kind == 6 && run->clocks) {
        rig->members[at].clock_ahead_ms = errors_ms[below(run, G_N_ELEMENTS(errors_ms))];
    } else {
        rig_sync(&rig->members[at]);
    }
}

static void
evict_something(Run *run)
{
    for (unsigned i = 0; run->caches && i < run->rig.count; i++) {
        RigMember *member = &run->rig.members[i];
        char kind = "srm"[below(run, 3)];

        orr_lww_set_cache(member->lww, rig_now(member), true);
        orr_lww_set_full(member->lww, true);
        (void)orr_lww_evict(member->lww, orr_bytes_of_string(key_of(kind, below(run, KEYS))));
    }
}

static void
expect(Run *run, bool holds, const char *what)
{
    if (!holds) {
        printf("wrong: %s\n", what);
        run->wrong++;
    }
}

/* All that readers of a member see, as a text. */
static char *
visible_at(Rig *rig, unsigned at)
{
    static const char *const fields[] = {NULL, "f", "g"};
    GString *text = g_string_new("");

    for (unsigned i = 0; i < 4 * KEYS * 3; i++) {
        g_string_append_printf(
            text, "%s ",
            rig_hget(rig, at, key_of("snrm"[i / 3 / KEYS], i / 3 % KEYS), fields[i % 3]));
    }
    return g_string_free(text, FALSE);
}

static void
check_end(Run *run)
{
    Rig *rig = &run->rig;
    g_autofree char *first = visible_at(rig, 0);

    expect(run, rig_is_equal(rig), "digests");
    for (unsigned i = 0; i < rig->count; i++) {
        OrrBytes token = orr_lww_token(rig->members[(i + 1) % rig->count].lww);

        expect(run, orr_lww_covers(rig->members[i].lww, token) == ORR_OK, "token");
        expect(run, run->crashes || rig_view(rig, i).deletes == 0, "deletes are kept");
    }
    for (unsigned key = 0; key < KEYS && !run->crashes; key++) {
        int64_t value = number_at(run, 0, 's', key);
        uint64_t bits = (uint64_t)number_at(run, 0, 'r', key);
        uint64_t kept = ((UINT64_C(1) << run->bits[key]) - 1) & ~run->deleted_bits[key];

        expect(run, value == 0 || !run->replaced[value], key_of('s', key));
        expect(run, number_at(run, 0, 'n', key) == run->sums[key], key_of('n', key));
        expect(run, run->caches ? (bits & ~kept) == 0 : bits == kept, key_of('r', key));
    }
    rig_stop(rig, 0); /* its view is made anew */
    rig_start(rig, 0);
    for (unsigned i = 0; i < rig->count; i++) {
        g_autofree char *visible = visible_at(rig, i);

        expect(run, strcmp(visible, first) == 0, "readers see different data");
    }
}

static bool
run_holds(uint64_t seed, uint64_t planted)
{
    Run run = {.crashes = (seed & 1) != 0,
               .clocks = (seed & 2) != 0,
               .impatient = (seed & 4) != 0,
               .caches = (seed & 32) != 0};
    Rig *rig = &run.rig;

    rig_fill(rig, 2 + (unsigned)(seed % 3), seed);
    rig->tick_ns = 20 * MS;
    rig->config.planted = planted;
    rig->config.absent_max_ns = run.impatient ? 4 * S : 3600 * S;
    rig->config.backlog_size = below(&run, 2) == 0 ? 500 : 1u << 20;
    rig->config.compare_bytes_per_s = below(&run, 2) == 0 ? 4000 : 0;
    rig->loss_ppm = rig->repeat_ppm = below(&run, 2) * 50000;
    rig_restart_all(rig);
    for (unsigned step = 1; step < STEPS; step++) {
        write_something(&run, step);
        rig_run(rig, below(&run, 3) == 0 ? 1500 * MS : rig->tick_ns);
        break_something(&run);
        evict_something(&run);
    }
    rig_cut(rig, 0, false);
    rig->loss_ppm = 0;
    for (unsigned i = 0; i < rig->count; i++) {
        rig->members[i].clock_ahead_ms = 0;
        orr_lww_set_full(rig->members[i].lww, false);
    }
    rig_run(rig, 30 * S);
    check_end(&run);
    rig_clear(rig);
    return run.wrong == 0;
}

/* Links fail in one or both directions, messages are lost and repeated, members restart, lose
 * their disks, stay away too long, evict and have wrong clocks. In the end all are equal.
 * Unless a disk has lost writes, no replaced value is back, and each increment counts until it
 * was deleted or evicted. */
static void
test_lww_ends_equal_under_all_faults(void)
{
    uint64_t first = t_seed(0);
    unsigned failed = 0;

    for (uint64_t seed = first; seed < first + runs; seed++) {
        if (!run_holds(seed, 0)) {
            printf("in the run with seed %" PRIu64 "\n", seed);
            failed++;
        }
    }
    T_EQ(failed, 0);
    T_TRUE(run_holds(1428, 0)); /* deletes a write that a broken-off comparison has fetched */
}

#ifdef ORR_PLANTED_BUGS
/* These runs notice naive members. */
static void
test_lww_faults_catch_planted_bugs(void)
{
    static const unsigned bugs[] = {ORR_PLANT_BIT_DELETES_GO_EARLY, ORR_PLANT_BIT_NO_REBUILD,
                                    ORR_PLANT_BIT_COUNTS_OVERWRITE};

    for (size_t i = 0; i < G_N_ELEMENTS(bugs); i++) {
        uint64_t seed = 4; /* and every eighth: impatient, without crashes */

        while (seed < 800 && run_holds(seed, UINT64_C(1) << bugs[i])) {
            seed += 8;
        }
        T_TRUE(seed < 800);
    }
}
#endif

/* A member survives any damage to a message. */
static void
test_lww_survives_damaged_messages(void)
{
    uint64_t first = t_seed(0);
    unsigned malformed = 0;

    for (uint64_t seed = first; seed < first + runs / 2 + 1; seed++) {
        Run run = {0};
        Rig *rig = &run.rig;

        rig_fill(rig, 3, seed);
        rig->tick_ns = 100 * MS;
        rig->damage_ppm = 100000;
        for (unsigned step = 1; step < STEPS; step++) {
            write_anything(&run, step % 3, key_of('m', step % 5), "1");
            rig_run(rig, rig->tick_ns);
        }
        malformed += rig->malformed;
        rig_clear(rig);
    }
    T_TRUE(malformed > 0);
}

/* Member 0 has written the only field of a hash that expires. */
static void
begin_with_hash(Rig *rig, size_t backlog_size)
{
    rig_fill(rig, 3, 1);
    rig->config.backlog_size = backlog_size;
    rig_restart_all(rig);
    rig_run(rig, 3 * S);
    rig_hset(rig, 0, "h", "a", "1");
    rig_expire(rig, 0, "h", 30000);
    rig_run(rig, 5 * S);
}

/* The delete of the hash arrives before that of its field. No field survives, so the hash must
 * not get its expiry back: that would take a later field of a member that lacks both. */
static void
test_a_deleted_field_restores_no_expiry(void)
{
    for (int by_comparison = 0; by_comparison <= 1; by_comparison++) {
        Rig rig;
        OrrVersioned head;

        begin_with_hash(&rig, by_comparison ? 0 : 1u << 20);
        rig.cut[2][0] = true;
        rig.cut[1][0] = by_comparison;
        rig_hset(&rig, 2, "h", "a", NULL);
        rig_run(&rig, 10 * MS);
        rig_set(&rig, 1, "h", NULL);
        rig_run(&rig, 4 * S);
        rig.cut[1][0] = false;
        rig_run(&rig, 4 * S);

        T_REQUIRE(orr_lww_get(rig.members[0].lww, orr_bytes_of_string("h"), &head) == ORR_OK);
        T_EQ(head.write.expire_ms, 0);
        T_EQ(head.expiry.expire_ms, 0);
        rig_clear(&rig);
    }
}

/* Takes the messages to a member out of the network. */
static void
take_letters(Rig *rig, unsigned to, GQueue *taken)
{
    for (guint count = rig->letters.length; count > 0; count--) {
        Letter *letter = g_queue_pop_head(&rig->letters);

        g_queue_push_tail(letter->to == to ? taken : &rig->letters, letter);
    }
}

static void
deliver_letters(Rig *rig, GQueue *letters)
{
    for (Letter *letter; (letter = g_queue_pop_head(letters)) != NULL; g_free(letter)) {
        RigMember *to = &rig->members[letter->to];
        gsize size;
        const void *data = g_bytes_get_data(letter->bytes, &size);

        T_EQ(orr_lww_received(to->lww, rig_now(to), &rig->members[letter->from].id,
                              orr_bytes(data, size)),
             ORR_OK);
        g_bytes_unref(letter->bytes);
    }
}

/* An old write of member 0 reaches member 2 at this time, or after its rebuild by member 1. The
 * others have dropped the delete of that write. Returns the time at which the rebuild ended. */
static OrrTime
rebuild_with_late_write(OrrTime late_at)
{
    GQueue late = G_QUEUE_INIT;
    OrrTime rebuilt_at;
    Rig rig;

    rig_fill(&rig, 3, 1);
    rig.config.absent_max_ns = 3 * S;
    rig_restart_all(&rig);
    rig_run(&rig, 3 * S);
    rig_set(&rig, 0, "k", "old");
    rig_run(&rig, MS);
    take_letters(&rig, 2, &late);
    rig_cut(&rig, 2, true);
    rig_set(&rig, 0, "k", NULL);
    rig_set(&rig, 0, "other", "to be fetched");
    rig_run(&rig, 10 * S);
    T_EQ(rig_view(&rig, 0).keys, 1);

    rig.cut[1][2] = rig.cut[2][1] = false;
    while (rig_view(&rig, 2).rebuilds == 0) {
        if (rig.now_ns == late_at) {
            deliver_letters(&rig, &late);
        }
        rig_run(&rig, MS);
    }
    rebuilt_at = rig.now_ns;
    deliver_letters(&rig, &late);
    rig_cut(&rig, 2, false);
    rig_run(&rig, 5 * S);

    T_STR_EQ(rig_get(&rig, 2, "k"), "-");
    T_STR_EQ(rig_get(&rig, 0, "k"), "-");
    rig_clear(&rig);
    return rebuilt_at;
}

static void
test_a_late_write_does_not_outlast_a_rebuild(void)
{
    OrrTime rebuilt_at = rebuild_with_late_write(ORR_NEVER);

    for (OrrTime before_ns = MS; before_ns <= 4 * MS; before_ns += MS) {
        (void)rebuild_with_late_write(rebuilt_at - before_ns);
    }
}

/* Member 0 misses a delete and adds to the old value. Member 2 drops the delete. Member 1 has
 * stopped hearing member 2 at `deaf_at`, so it may pass the delete on without a rebuild. */
static void
return_with_stale_backlog(OrrTime deaf_at, OrrTime together_ns, bool restarts)
{
    Rig rig;

    rig_fill(&rig, 3, 1);
    rig.config.absent_max_ns = 1000 * MS;
    rig_restart_all(&rig);
    rig_set(&rig, 2, "count", "5");
    rig_run(&rig, 6000 * MS);
    rig_cut(&rig, 1, true);
    rig_set(&rig, 2, "count", NULL);
    rig_add(&rig, 0, "count", 1);
    rig_run(&rig, deaf_at);
    rig.cut[2][1] = true;
    rig_run(&rig, 2000 * MS);
    rig.cut[1][2] = true;
    rig.cut[0][1] = rig.cut[1][0] = false;
    rig_run(&rig, together_ns);
    if (restarts) {
        rig_stop(&rig, 2);
        rig_start(&rig, 2);
    }
    rig.cut[0][2] = rig.cut[2][0] = false;
    for (unsigned i = 0; i < 4000 && strcmp(rig_get(&rig, 2, "count"), "6") != 0; i++) {
        rig_run(&rig, MS);
    }
    T_STR_EQ(rig_get(&rig, 2, "count"), "1");
    rig_clear(&rig);
}

static void
test_a_stale_backlog_brings_no_deleted_value_back(void)
{
    for (OrrTime deaf_at = 500 * MS; deaf_at < 4000 * MS; deaf_at += 1000 * MS) {
        for (OrrTime together_ns = 1000 * MS; together_ns < 4000 * MS;
             together_ns += 500 * MS) {
            return_with_stale_backlog(deaf_at, together_ns, false);
            return_with_stale_backlog(deaf_at, together_ns, true);
        }
    }
}

static const Test TESTS[] = {
    TEST(test_a_stale_backlog_brings_no_deleted_value_back),
    TEST(test_a_late_write_does_not_outlast_a_rebuild),
    TEST(test_a_deleted_field_restores_no_expiry),
    TEST(test_lww_ends_equal_under_all_faults),
    TEST(test_lww_survives_damaged_messages),
#ifdef ORR_PLANTED_BUGS
    TEST(test_lww_faults_catch_planted_bugs),
#endif
};

int
main(int argc, char **argv)
{
    runs = argc > 1 ? (unsigned)strtoul(argv[1], NULL, 10) : runs;
    return t_main("lww under faults", TESTS, G_N_ELEMENTS(TESTS));
}
