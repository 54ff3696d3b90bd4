/* run.h - the seam between the command line and the world: one scenario, one seed, one verdict.
 *
 *     sim_scenario_load() --> sim_run() --> SimRunResult --> exit code, sweep statistics
 *
 * sim_run() prints the report (or JSON Lines) by itself as the options say. Nothing of it
 * depends on the host's clock, except the ratio to real time that it prints.
 */
#ifndef SIM_RUN_H
#define SIM_RUN_H

#include "result.h"

/* Runs one seed to its end. Always fills `result`; returns its exit code. */
int sim_run(const SimScenario *scenario, const SimRunOptions *options, SimRunResult *result);
/* Frees what a result owns, not the struct. */
void sim_run_result_clear(SimRunResult *result);

#endif
