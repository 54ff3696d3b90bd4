/* reconcile.c - what it costs to find the keys that differ between two members.
 *
 *     build-bench/bench/reconcile [KEYS]     a million keys
 *
 * CSV: keys, differences, requests, bytes of all messages, processor time of both members. */
#include "../tests/rigs/reconcile_rig.h"

#include <time.h>

static double
processor_ms(void)
{
    struct timespec now;

    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &now);
    return (double)now.tv_sec * 1e3 + (double)now.tv_nsec / 1e6;
}

int
main(int argc, char **argv)
{
    static const size_t counts[] = {0, 1, 10, 100, 1000, 10000, 30000};
    OrrRng rng = orr_rng_new(1);
    size_t before = 0;
    Keys keys;
    Side a;
    Side b;

    keys_fill(&keys, argc > 1 ? strtoull(argv[1], NULL, 10) : 1000000);
    side_fill(&a, &keys, RIG_SECRET);
    side_fill(&b, &keys, RIG_SECRET);
    puts("keys,differences,requests,bytes,ms");
    for (size_t i = 0; i < sizeof counts / sizeof counts[0] && counts[i] <= keys.count / 2;
         i++) {
        Cost cost;
        size_t found;
        double begin;

        sides_differ(&a, &b, counts[i] - before, &rng);
        before = counts[i];
        begin = processor_ms();
        if (sides_compare(&a, &b, &cost) != ORR_OK) {
            fprintf(stderr, "%zu differences were not found\n", counts[i]);
            return 1;
        }
        (void)orr_reconcile_differences(a.reconcile, &found);
        printf("%zu,%zu,%u,%zu,%.1f\n", keys.count, found, cost.requests, cost.bytes,
               processor_ms() - begin);
    }
    side_clear(&a);
    side_clear(&b);
    free(keys.hashes);
    return 0;
}
