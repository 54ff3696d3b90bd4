/* lww.c - the costs of last write wins.
 *
 *     build-bench/bench/bench_lww [KEYS]     a million keys, with values of 16 bytes
 *
 * Two tables of CSV. The first has the time of a merge, of the running sums, and of a whole
 * write. In the second, one of two members writes some keys during a cut; then the cut heals.
 *
 *   backlog   the writer still has its operations, and repeats them
 *   compare   it has restarted, so the other member finds the keys by reconciliation
 *   all       the other member has no data yet: this is the cost of sending everything
 *
 * Bytes are those of all messages in both directions, with keys and values. Time is simulated:
 * a message takes 1 ms, and neither bandwidth nor processors limit it. */
#include <inttypes.h>
#include <stdlib.h>

/* The rig of the tests, with plain assertions in place of their framework. */
#define ORR_TESTS_CHECK_H
#define T_REQUIRE(condition) g_assert_true(condition)
#define T_EQ(a, b) g_assert_true((a) == (b))
#include "../tests/rigs/lww_rig.h"
#include "bench.h"
#include "lww/codec.h"
#include "placement/siphash.h"

#include <orrery/reconcile.h>

#define VERSIONS 1024u
#define RUNS 3
#define CUT_NS (10500 * ORR_NS_PER_MS) /* ends between two heartbeats */
#define HEAL_MAX_NS (600 * ORR_NS_PER_S)

volatile uint64_t bench_sink;

typedef struct Name {
    char text[24];
} Name;

static void
print_cost(const char *what, double ns)
{
    printf("%s,%.1f,%.0f\n", what, ns, 1e9 / ns);
}

/* Writes, or increments, of three nodes in random order. */
static void
make_versions(OrrMerger *merger, bool counters, OrrVersioned **versions)
{
    OrrRng rng = orr_rng_new(1);
    OrrVersioned none = {0};

    for (size_t i = 0; i < VERSIONS; i++) {
        const OrrVersioned *known = i == 0 ? &none : versions[orr_rng_below(&rng, i)];
        OrrWrite write = {.stamp = {.wall_ms = (int64_t)i + 1,
                                    .node = {{(uint8_t)(1 + i % 3)}},
                                    .incarnation = 1},
                          .kind = ORR_WRITE_STRING,
                          .bytes = orr_bytes_of_string("0123456789abcdef")};
        OrrVersioned next;

        T_REQUIRE((counters ? orr_merge_add(merger, known, &write.stamp, 1, 1, &next)
                            : orr_merge_write(merger, known, &write, &next)) == ORR_OK);
        versions[i] = orr_versioned_copy(&next);
    }
}

static void
merge_many(OrrMerger *merger, OrrVersioned *const *versions, size_t count)
{
    OrrRng rng = orr_rng_new(2);

    for (size_t i = 0; i < count; i++) {
        OrrVersioned result;

        T_REQUIRE(orr_merge(merger, versions[i % VERSIONS],
                            versions[orr_rng_next(&rng) % VERSIONS], &result) == ORR_OK);
        bench_sink += result.share_count;
    }
}

/* The work that sums add to a write: a hash of the key, a digest of the stored item, and the
 * exchange of the old digest for it. */
static void
sum_many(const OrrVersioned *version, const Name *names, size_t count)
{
    static const uint64_t secret[2] = {1, 2};
    OrrReconcileSums *sums = orr_reconcile_sums_new(secret);
    g_autoptr(GByteArray) stored = g_byte_array_new();

    orr_put_versioned(stored, version);
    for (size_t i = 0; i < count; i++) {
        uint64_t hash = orr_reconcile_hash(sums, orr_bytes_of_string(names[i].text));
        uint64_t digest = orr_siphash_2_4(0, 0, orr_bytes(stored->data, stored->len));

        orr_reconcile_sums_add(sums, hash, digest);
        orr_reconcile_sums_remove(sums, hash, digest);
    }
    bench_sink += orr_reconcile_sums_digest(sums);
    orr_reconcile_sums_free(sums);
}

static void
measure_merges(const Name *names, size_t count, bool counters)
{
    OrrMerger *merger = orr_merger_new();
    OrrVersioned *versions[VERSIONS];
    double ns;

    make_versions(merger, counters, versions);
    BENCH_BEST(ns, RUNS, count, merge_many(merger, versions, count));
    print_cost(counters ? "merge of counters" : "merge of strings", ns);
    if (!counters) {
        BENCH_BEST(ns, RUNS, count, sum_many(versions[1], names, count));
        print_cost("running sums of a write", ns);
    }
    for (size_t i = 0; i < VERSIONS; i++) {
        orr_versioned_free(versions[i]);
    }
    orr_merger_free(merger);
}

static void
write_many(Rig *rig, const Name *names, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        rig_set(rig, 0, names[i].text, "0123456789abcdef");
    }
}

static void
heal(Rig *rig, const char *way, size_t keys, size_t differences)
{
    OrrTime healed_ns = rig->now_ns;
    int64_t healed_ms = rig_now(&rig->members[1]).wall_ms;
    uint64_t bytes = rig->bytes;
    clock_t processor = clock();
    unsigned round_trips = 0;
    OrrLwwSync sync;

    T_REQUIRE(!rig_is_equal(rig));
    rig_cut(rig, 1, false);
    while (!rig_is_equal(rig)) {
        T_REQUIRE(rig->now_ns - healed_ns < HEAL_MAX_NS);
        rig_run(rig, ORR_NS_PER_MS);
    }
    printf("%s,%zu,%zu,%" PRIu64 ",%" PRId64 ",%.1f,", way, keys, differences,
           rig->bytes - bytes, (rig->now_ns - healed_ns) / ORR_NS_PER_MS,
           (double)(clock() - processor) * 1e3 / CLOCKS_PER_SEC);

    int64_t equal_ms = rig_now(&rig->members[1]).wall_ms;

    rig_run(rig, CUT_NS);
    for (size_t i = 0; orr_lww_sync(rig->members[1].lww, i, &sync) == ORR_OK; i++) {
        round_trips +=
            sync.began_ms >= healed_ms && sync.began_ms < equal_ms ? sync.round_trips : 0;
    }
    printf("%u\n", round_trips);
}

static void
measure_heals(Rig *rig, const Name *names, size_t keys, bool restarts)
{
    for (size_t count = 1; count <= 10000 && count <= keys; count *= 10) {
        rig_cut(rig, 1, true);
        write_many(rig, names, count);
        rig_run(rig, ORR_NS_PER_S);
        if (restarts) {
            rig_stop(rig, 0);
            rig_start(rig, 0);
        }
        rig_run(rig, CUT_NS);
        heal(rig, restarts ? "compare" : "backlog", keys, count);
    }
}

int
main(int argc, char **argv)
{
    size_t keys = argc > 1 ? MAX(strtoull(argv[1], NULL, 10), 1) : 1000000;
    g_autofree Name *names = g_new(Name, keys);
    double ns;
    Rig rig;

    for (size_t i = 0; i < keys; i++) {
        g_snprintf(names[i].text, sizeof names[i].text, "key:%012zu", i);
    }
    puts("what,ns,per_second");
    measure_merges(names, keys, true);
    measure_merges(names, keys, false);

    rig_fill(&rig, 2, 1);
    rig.config.compare_ns = 0;
    rig.config.backlog_size = 16u << 20;
    orr_lww_set(rig.members[0].lww, &rig.config);
    rig_run(&rig, CUT_NS);
    rig_cut(&rig, 1, true);
    BENCH_BEST(ns, 1, keys, write_many(&rig, names, keys));
    print_cost("whole write of a new key", ns);

    puts("way,keys,differences,bytes,ms_until_equal,processor_ms,round_trips_of_comparisons");
    rig_run(&rig, ORR_NS_PER_S);
    g_byte_array_set_size(rig.members[1].marks, 0);
    for (unsigned i = 0; i < rig.count; i++) {
        rig_stop(&rig, i);
        rig_start(&rig, i);
    }
    rig_run(&rig, CUT_NS);
    heal(&rig, "all", keys, keys);
    measure_heals(&rig, names, keys, false);
    measure_heals(&rig, names, keys, true);
    rig_clear(&rig);
    return 0;
}
