/* page_seeds.h - the page of a sweep or a comparison: how the seeds of each scenario or variant
 * are spread, and their failures by cause.
 *
 * Two seeds have the same cause if the same expectation failed first, in the same words but for
 * names and numbers.
 */
#ifndef SIM_PAGE_SEEDS_H
#define SIM_PAGE_SEEDS_H

#include "page.h"
#include "sweep.h"

typedef struct SimSeedsPage SimSeedsPage;

/* `kind` is "sweep" or "compare". `missing` is as in SimParts; both are borrowed. */
SimSeedsPage *sim_seeds_page_new(const char *kind, const char *missing);
/* Adds a scenario or a variant with its seeds, which are SimSweepSeed. `name` is that of the
 * variant, or NULL for the scenario's own. Nothing is borrowed beyond the call. */
void sim_seeds_page_add(SimSeedsPage *self, const char *name, const SimScenario *scenario,
                        const SimOverrides *overrides, const GPtrArray *seeds);
/* Writes the page if it has a scenario, closes the files, and frees `self`. `exit_code` is that
 * of the command so far. Returns the command's exit code. */
int sim_seeds_page_finish(SimSeedsPage *self, SimPageFiles *files, int exit_code);

#endif
