#include "part_runs.h"

#include <string.h>

#define GROUP "runs"

/* A coverage consists of counters alone. */
#define COUNTERS (sizeof(SimCoverage) / sizeof(gint))

void
sim_part_set_runs(SimPartFile *part, const SimPartRuns *runs)
{
    GKeyFile *keys = sim_part_keys(part);
    g_autoptr(GString) failed = g_string_new(NULL);
    gint counters[COUNTERS];

    for (guint i = 0; i < runs->failed->len; i++) {
        g_string_append_printf(failed, "%" G_GUINT64_FORMAT ";",
                               g_array_index(runs->failed, uint64_t, i));
    }
    memcpy(counters, &runs->coverage, sizeof counters);
    g_key_file_set_uint64(keys, GROUP, "held", runs->held);
    g_key_file_set_value(keys, GROUP, "failed", failed->str);
    g_key_file_set_uint64(keys, GROUP, "next-seed", runs->next_seed);
    g_key_file_set_integer_list(keys, GROUP, "coverage", counters, COUNTERS);
}

static gint
compare_seeds(gconstpointer a, gconstpointer b)
{
    const uint64_t *x = a;
    const uint64_t *y = b;

    return (*x > *y) - (*x < *y);
}

SimPartRuns
sim_parts_runs(const SimParts *parts)
{
    SimPartRuns sum = {.failed = g_array_new(FALSE, FALSE, sizeof(uint64_t)),
                       .next_seed = UINT64_MAX};

    for (guint i = 0; i < parts->keys->len; i++) {
        GKeyFile *keys = parts->keys->pdata[i];
        gsize count = 0;
        g_auto(GStrv) failed = g_key_file_get_string_list(keys, GROUP, "failed", NULL, NULL);
        g_autofree gint *counters =
            g_key_file_get_integer_list(keys, GROUP, "coverage", &count, NULL);
        uint64_t next_seed = g_key_file_get_uint64(keys, GROUP, "next-seed", NULL);
        SimCoverage coverage;

        sum.held += g_key_file_get_uint64(keys, GROUP, "held", NULL);
        sum.next_seed = MIN(sum.next_seed, next_seed);
        if (count == COUNTERS) {
            memcpy(&coverage, counters, sizeof coverage);
            sim_coverage_add(&sum.coverage, &coverage);
        }
        for (char **text = failed; text != NULL && *text != NULL; text++) {
            uint64_t seed = g_ascii_strtoull(*text, NULL, 10);

            g_array_append_val(sum.failed, seed);
        }
    }
    g_array_sort(sum.failed, compare_seeds);
    return sum;
}
