/* strategy.h - the options that set the pace of moves. */
#ifndef SIM_PLAN_STRATEGY_H
#define SIM_PLAN_STRATEGY_H

#include <glib.h>
#include <orrery/pace.h>
#include <stdio.h>

#include "cli/option.h"

/* Rows for the option table of a command. */
#define SIM_STRATEGY_OPTIONS                                                                   \
    {"concurrent", 0, "N", "Slots that move at the same time"},                                \
        {"keys-per-second", 0, "N", "Highest rate of gradual and off-peak; by default 20k"},   \
        {"bandwidth", 0, "RATE", "The same in bytes; by default 50MB/s"},                      \
        {"p99", 0, "TIME", "Slow down if clients wait longer; 0: never"},                      \
        {"window", 0, "[DAYS] HH:MM-HH:MM", "When off-peak moves slots; may be repeated"},     \
        {"quiet-hours", 0, "N", "off-peak: the N hours of each day with the least load"},      \
        {"time-zone", 0, "NAME", "Time zone of windows; by default that of this machine"}

/* Reads the settings for a strategy. `windows` is set to false if off-peak has neither windows
 * nor quiet hours; then they are incomplete. False: *error says what a person has to repair. */
bool sim_strategy_read(const SimOptions *options, OrrPaceStrategy strategy,
                       OrrPaceSettings *settings, bool *windows, GError **error);
/* Prints a line that says when the next window opens, or the present one closes; nothing if
 * there are no windows. */
void sim_strategy_print_window(const OrrPaceSettings *settings, FILE *out);
/* "immediate", "gradual" or "off-peak". */
bool sim_strategy_parse(const char *name, OrrPaceStrategy *strategy, GError **error);

#endif
