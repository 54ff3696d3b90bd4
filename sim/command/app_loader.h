/* app_loader.h - finds the user's program for a command.
 *
 * Only the command line names code. A scenario file cannot, so it is safe to run one that a
 * stranger wrote.
 */
#ifndef SIM_APP_LOADER_H
#define SIM_APP_LOADER_H

#include <orrery/app.h>

#include "cli/option.h"
#include "scenario.h"

/* A row for the table of options of a command. */
#define SIM_OPTION_APP                                                                         \
    {"app", 0, "FILE.so", "Simulate your own program (orrery/app.h) instead of the cache"}

/* From now on commands run this program, which is linked into the process. */
void sim_app_set_linked(const OrrApp *app);
/* Fills in the program of --app, or the linked one. A library stays loaded until the process
 * ends. Returns false after a message. */
bool sim_app_load(const char *command, const SimOptions *options, SimOverrides *overrides);

#endif
