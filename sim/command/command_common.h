/* command_common.h - what `run` and `sweep` have in common: overrides, repeating, verdicts. */
#ifndef SIM_COMMAND_COMMON_H
#define SIM_COMMAND_COMMON_H

#include "cli/option.h"
#include "run.h"

/* --set and --plant of a command line; false after a message. Texts are lent by `options`. */
bool sim_overrides_of(const char *command, const SimOptions *options, SimOverrides *overrides);
/* False, and the nearest name (or NULL) in *nearest. */
bool sim_plant_is_known(const char *name, const char **nearest);
/* The command that runs this seed of this file again; owned by the caller. `live` are options
 * to be repeated, or NULL. */
char *sim_repeat_command(const char *path, uint64_t seed, const SimOverrides *overrides,
                         const char *live);
/* The same with another subcommand than `run`. */
char *sim_seed_command(const char *command, const char *path, uint64_t seed,
                       const SimOverrides *overrides);
/* The same without a seed. */
char *sim_file_command(const char *command, const char *path, const SimOverrides *overrides);
/* Lowers *jobs to the runs that fit into memory at once, with a message; false after a message:
 * not even one does. */
bool sim_fits_memory(const SimScenario *scenario, unsigned *jobs);
/* The worse of two exit codes: usage and I/O over unsafe over late over undecided over held. */
int sim_exit_worse(int a, int b);
/* Returns `exit_code` if all standard output was written; else SIM_EXIT_IO, after a message. */
int sim_exit_after_output(const char *command, int exit_code);
/* A measured value as a person reads it: "6.512s", "99.97%", "12"; owned by the caller. */
char *sim_value_text(SimUnit unit, int64_t value);
/* Appends a word so that a shell reads it as one word. */
void sim_append_quoted(GString *text, const char *word);

#endif
