/* Members of a cache write, fetch and evict one key while their links fail for moments. */
#include "lww_rig.h"

#include "lww/host.h"

#define MS ORR_NS_PER_MS
#define RUNS 60u
#define STEPS 1500u

typedef struct Run {
    Rig rig;
    OrrRng rng;
    uint64_t highest[RIG_MAX]; /* Each member has shown values up to this one. */
    unsigned evictions;
    unsigned setbacks;
} Run;

static unsigned
below(Run *run, unsigned limit)
{
    return (unsigned)orr_rng_below(&run->rng, limit);
}

/* A later write has a higher value. A missing key reads as 0. */
static uint64_t
value_at(Run *run, unsigned at)
{
    const char *text = rig_get(&run->rig, at, "k");

    return text[0] == '-' ? 0 : g_ascii_strtoull(text, NULL, 10);
}

static void
observe(Run *run)
{
    for (unsigned at = 0; at < run->rig.count; at++) {
        uint64_t value = value_at(run, at);

        run->setbacks += value != 0 && value < run->highest[at];
        run->highest[at] = MAX(run->highest[at], value);
    }
}

static void
fetch(Rig *rig, unsigned at, unsigned from)
{
    OrrBytes items = orr_lww_export(rig->members[from].lww, orr_bytes_of_string("k"));

    T_EQ(orr_lww_absorb(rig->members[at].lww, rig_now(&rig->members[at]),
                        &rig->members[from].id, items),
         ORR_OK);
}

static void
act(Run *run, unsigned step)
{
    Rig *rig = &run->rig;
    unsigned at = below(run, rig->count);
    unsigned other = (at + 1 + below(run, rig->count - 1)) % rig->count;
    unsigned choice = below(run, 10);
    char value[16];

    if (choice == 0) {
        g_snprintf(value, sizeof value, "%u", step);
        rig_set(rig, at, "k", value);
    } else if (choice == 1 && value_at(run, at) != 0) {
        rig_expire(rig, at, "k", 3600000); /* The operation carries the value, too. */
    } else if (choice == 2) {
        fetch(rig, at, other);
    } else if (choice == 3) {
        rig->cut[at][other] = below(run, 4) == 0;
    } else if (value_at(run, at) != 0) {
        run->evictions +=
            orr_lww_evict(rig->members[at].lww, orr_bytes_of_string("k")) == ORR_OK;
    }
}

static void
test_eviction_brings_back_no_replaced_value(void)
{
    uint64_t first = t_seed(1);
    unsigned evictions = 0;

    for (uint64_t seed = first; seed < first + RUNS; seed++) {
        Run run = {.rng = orr_rng_new(seed)};

        rig_fill(&run.rig, 2 + (unsigned)(seed % 2), seed);
        for (unsigned i = 0; i < run.rig.count; i++) {
            RigMember *member = &run.rig.members[i];

            orr_lww_set_cache(member->lww, rig_now(member), true);
            orr_lww_set_full(member->lww, true);
        }
        rig_run(&run.rig, 3000 * MS);
        for (unsigned step = 1; step <= STEPS; step++) {
            act(&run, step);
            observe(&run);
            for (unsigned ms = 1 + below(&run, 20); ms > 0; ms--) {
                rig_run(&run.rig, MS);
                observe(&run);
            }
        }
        T_EQ(run.setbacks, 0);
        evictions += run.evictions;
        rig_clear(&run.rig);
    }
    T_TRUE(evictions > 5 * RUNS);
}

/* The writer's earlier operations are still on their way, and would take the empty place. */
static void
test_a_fetched_write_stays_until_its_operation_arrives(void)
{
    OrrBytes key = orr_bytes_of_string("k");
    Rig rig;

    rig_fill(&rig, 2, 1);
    rig_run(&rig, 3000 * MS);
    rig_set(&rig, 1, "k", "1");
    rig_set(&rig, 1, "k", "2");
    fetch(&rig, 0, 1);
    T_STR_EQ(rig_get(&rig, 0, "k"), "2");
    T_EQ(orr_lww_evict(rig.members[0].lww, key), ORR_AGAIN);
    rig_run(&rig, 10 * MS);
    T_EQ(orr_lww_evict(rig.members[0].lww, key), ORR_OK);
    rig_clear(&rig);
}

/* The writer has the replaced value again, and no other copy could correct it. */
static void
test_a_write_stays_until_its_restarted_writer_has_it_again(void)
{
    OrrBytes key = orr_bytes_of_string("k");
    Rig rig;

    rig_fill(&rig, 2, 1);
    rig_set(&rig, 1, "k", "1");
    rig_run(&rig, 3000 * MS);
    rig_sync(&rig.members[1]);
    rig_set(&rig, 1, "k", "2");
    rig_run(&rig, 10 * MS);
    rig_crash(&rig, 1, false);
    rig_run(&rig, 2 * MS);
    T_STR_EQ(rig_get(&rig, 1, "k"), "1");
    T_EQ(orr_lww_evict(rig.members[0].lww, key), ORR_AGAIN);
    rig_run(&rig, 3000 * MS);
    T_EQ(orr_lww_evict(rig.members[0].lww, key), ORR_OK);
    T_STR_EQ(rig_get(&rig, 1, "k"), "2");
    rig_clear(&rig);
}

static const Test TESTS[] = {
    TEST(test_a_write_stays_until_its_restarted_writer_has_it_again),
    TEST(test_a_fetched_write_stays_until_its_operation_arrives),
    TEST(test_eviction_brings_back_no_replaced_value),
};

T_MAIN("lww_evict", TESTS)
