/* commands.h - the commands of the tools and their options, for the table in program/main.c. */
#ifndef TOOLS_COMMANDS_H
#define TOOLS_COMMANDS_H

#include "cli/command.h"

extern const SimOption sim_command_place_options[];
extern const SimOption sim_command_slot_options[];
extern const SimOption sim_command_balance_options[];
extern const SimOption sim_command_top_options[];
extern const SimOption sim_command_health_options[];
extern const SimOption sim_command_monitor_options[];
extern const SimOption sim_command_alerts_options[];
extern const SimOption sim_command_plan_options[];
extern const SimOption sim_command_import_options[];
extern const SimOption sim_command_rebalance_options[];
extern const SimOption sim_command_audit_options[];
extern const SimOption sim_command_keys_options[];
extern const SimOption sim_command_copy_options[];
extern const SimOption sim_command_warm_options[];

int sim_command_place(int count, char **words);
int sim_command_slot(int count, char **words);
int sim_command_balance(int count, char **words);
int sim_command_top(int count, char **words);
int sim_command_health(int count, char **words);
int sim_command_monitor(int count, char **words);
int sim_command_alerts(int count, char **words);
int sim_command_plan(int count, char **words);
int sim_command_import(int count, char **words);
int sim_command_rebalance(int count, char **words);
int sim_command_audit(int count, char **words);
int sim_command_keys(int count, char **words);
int sim_command_copy(int count, char **words);
int sim_command_warm(int count, char **words);

#endif
