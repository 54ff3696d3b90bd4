/* progress.h - how far a run is: a line that keeps changing, and the summary at its end. */
#ifndef SIM_REBALANCE_PROGRESS_H
#define SIM_REBALANCE_PROGRESS_H

#include <stdio.h>

#include "rebalance.h"

/* Draws over the line before. */
void sim_progress_draw(const SimRebalanceFigures *figures, FILE *out);
/* Removes the line. */
void sim_progress_clear(FILE *out);
/* Prints the totals and the failures. */
void sim_progress_summary(const SimRebalanceFigures *figures, FILE *out);
void sim_progress_json(const SimRebalanceFigures *figures, const char *result, FILE *out);
/* Prints the error of a run, and the slots that need attention. `login` (SimAccess.words) and
 * `address` complete the command that it suggests. */
void sim_progress_advise(const SimRebalanceOutcome *outcome, const char *login,
                         const char *address, FILE *out);

#endif
