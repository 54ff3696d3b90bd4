/* comparison.h - the results of several variants of one scenario, as one table.
 *
 * A column is a variant with its seeds. A row is an expectation or a measure, found in the
 * columns by its text.
 */
#ifndef SIM_COMPARISON_H
#define SIM_COMPARISON_H

#include "sweep.h"

typedef struct SimColumn {
    char *name;
    GPtrArray *sets;        /* of "KEY=VALUE", owned: those of the command line, and its own */
    SimOverrides overrides; /* lends `sets` */
    SimScenario *scenario;
    GPtrArray *seeds; /* of SimSweepSeed; NULL until it has run */
} SimColumn;

/* Both take SimColumn that have run. `ranges`: the least and greatest value beside the median.
 */
void sim_comparison_print(const GPtrArray *columns, bool ranges);
void sim_comparison_print_json(const GPtrArray *columns);
/* The worst of all seeds of all columns. */
int sim_comparison_exit_code(const GPtrArray *columns);

#endif
