/* part_runs.h - the runs of a hunt in a part.
 *
 * A part has only the number and the coverage of the runs that held, and the seeds of the
 * others. `merge` repeats those in order, so it finds and shrinks the causes as one process
 * would.
 */
#ifndef SIM_PART_RUNS_H
#define SIM_PART_RUNS_H

#include "coverage.h"
#include "part.h"

typedef struct SimPartRuns {
    uint64_t held;
    SimCoverage coverage;
    GArray *failed; /* The seeds, as uint64_t in ascending order. */
    uint64_t next_seed;
} SimPartRuns;

void sim_part_set_runs(SimPartFile *part, const SimPartRuns *runs);
/* The sum of all parts, with the least `next_seed`. The caller frees `failed`. */
SimPartRuns sim_parts_runs(const SimParts *parts);

#endif
