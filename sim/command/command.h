/* command.h - the commands of the simulator, for the table in program/main.c. */
#ifndef SIM_COMMAND_H
#define SIM_COMMAND_H

#include "cli/command.h"
#include "run.h"

int sim_command_run(int count, char **words);
int sim_command_check(int count, char **words);
int sim_command_explain(int count, char **words);
int sim_command_scenarios(int count, char **words);
int sim_command_sweep(int count, char **words);
int sim_command_compare(int count, char **words);
int sim_command_explore(int count, char **words);
int sim_command_hunt(int count, char **words);
int sim_command_merge(int count, char **words);
int sim_command_naive(int count, char **words);
int sim_command_shrink(int count, char **words);

#endif
