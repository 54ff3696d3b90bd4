/* command.h - a subcommand of `orrery`, as help and shell completion see it.
 *
 * A subcommand is a function that gets the words after its name, and returns a code of exit.h.
 * A new one is declared in sim/command/command.h or tools/commands.h, and gets a row in the
 * table of program/main.c. Help and completion follow from that row.
 */
#ifndef CLI_COMMAND_H
#define CLI_COMMAND_H

#include "exit.h"
#include "option.h"

typedef int (*SimCommandFunc)(int count, char **words);

typedef struct SimCommand {
    const char *name;
    const char *usage; /* what follows the name: "[options] FILE" */
    const char *brief; /* one line, no full stop */
    SimCommandFunc run;
    const SimOption *options; /* for help and completion; NULL: it has its own */
} SimCommand;

/* `orrery completion` for a table of commands, which a row without a name ends. */
extern const SimOption sim_completion_options[];
int sim_command_completion(const SimCommand *commands, int count, char **words);

#endif
