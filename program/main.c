/* orrery: the command line of the simulator and the tools. Each subcommand is a row of the
 * table below. */
#include <glib.h>
#include <locale.h>
#include <nearest.h>
#include <orrery/version.h>
#include <stdio.h>
#include <string.h>

#include "cli/option.h"
#include "command.h"
#include "command_options.h"
#include "commands.h"

static int complete(int count, char **words);
static int sim_command_help(int count, char **words);

static const SimCommand commands[] = {
    {"run", "[options] FILE...",
     "Run a failure scenario, and report what happened and what held", sim_command_run,
     sim_run_options},
    {"sweep", "[options] FILE...", "Run many seeds of a scenario in parallel",
     sim_command_sweep, sim_sweep_options},
    {"compare", "[options] FILE...",
     "Run variants of a scenario, and show their numbers side by side", sim_command_compare,
     sim_compare_options},
    {"import", "[options] HOST:PORT|FILE",
     "Print a scenario of a real cluster, with the loss of each host and zone",
     sim_command_import, sim_command_import_options},
    {"shrink", "[options] FILE",
     "Reduce a failing scenario to the smallest one that fails for the same reason",
     sim_command_shrink, sim_shrink_options},
    {"naive", "[options] FILE...",
     "Reintroduce the bugs that a scenario names, and check that they are caught",
     sim_command_naive, sim_naive_options},
    {"explore", "[options] [FILE...]",
     "Try every order of a few events, or a fault at each message of a file's plans",
     sim_command_explore, sim_explore_options},
    {"hunt", "[options] [FILE...]",
     "Run random scenarios that combine all features, and shrink those that fail",
     sim_command_hunt, sim_hunt_options},
    {"merge", "[options] DIR|FILE...",
     "Make one result of the parts of a sweep or hunt that ran on many machines",
     sim_command_merge, sim_merge_options},
    {"check", "[options] FILE...", "Report mistakes in scenarios without running them",
     sim_command_check, sim_check_options},
    {"scenarios", "[options]", "List the scenarios that come with the program",
     sim_command_scenarios, sim_scenarios_options},
    {"explain", "[WORD...]", "Document the language of scenarios, or one word of it",
     sim_command_explain, sim_explain_options},
    {"place", "[options] [KEY...]", "Print the node that each key belongs to",
     sim_command_place, sim_command_place_options},
    {"slot", "[options] [KEY...]", "Print the slot of each key", sim_command_slot,
     sim_command_slot_options},
    {"balance", "[options]",
     "Measure how evenly algorithms spread keys, and how many keys a change moves",
     sim_command_balance, sim_command_balance_options},
    {"plan", "[options] [HOST:PORT|FILE]",
     "Plan which slots to move in a cluster, live or from a saved CLUSTER NODES",
     sim_command_plan, sim_command_plan_options},
    {"rebalance", "[options] HOST:PORT", "Move slots until every node has its share",
     sim_command_rebalance, sim_command_rebalance_options},
    {"audit", "[options] HOST:PORT [KEY]",
     "Compare the members of each shard, and repair differences", sim_command_audit,
     sim_command_audit_options},
    {"keys", "[options] HOST:PORT",
     "Count or list the keys of a namespace, pattern or hash tag", sim_command_keys,
     sim_command_keys_options},
    {"copy", "[options] HOST:PORT HOST:PORT", "Copy selected keys from one cluster to another",
     sim_command_copy, sim_command_copy_options},
    {"warm", "[options] HOST:PORT FROM",
     "Fill a running cache from a file, a server or another cluster", sim_command_warm,
     sim_command_warm_options},
    {"top", "[options] [HOST:PORT]", "Show a live cluster; HOST:PORT is any of its nodes",
     sim_command_top, sim_command_top_options},
    {"health", "[options] HOST:PORT", "Say in ten lines how a cluster is, and what to do",
     sim_command_health, sim_command_health_options},
    {"monitor", "[options] HOST:PORT", "Watch a cluster, keep its history, and send alerts",
     sim_command_monitor, sim_command_monitor_options},
    {"alerts", "[options] FILE", "List, acknowledge or silence the alerts of a monitor",
     sim_command_alerts, sim_command_alerts_options},
    {"completion", "bash|zsh|fish", "Print a completion script for a shell", complete,
     sim_completion_options},
    {"help", "[COMMAND]", "Describe how to use a command", sim_command_help, NULL},
    {NULL, NULL, NULL, NULL, NULL},
};

static int
complete(int count, char **words)
{
    return sim_command_completion(commands, count, words);
}

static const SimCommand *
sim_command_find(const char *name)
{
    for (const SimCommand *command = commands; command->name != NULL; command++) {
        if (strcmp(command->name, name) == 0) {
            return command;
        }
    }
    return NULL;
}

static void
print_overview(FILE *out)
{
    fputs("Usage: orrery COMMAND [options] [FILE...]\n\nSimulates failures of a cluster, with "
          "the code of the server orreryd. The same seed always\ngives the same run.\n\n",
          out);
    for (const SimCommand *command = commands; command->name != NULL; command++) {
        fprintf(out, "  %-12s %s\n", command->name, command->brief);
    }
    fputs(
        "\n`orrery help COMMAND` describes the options of a command, `orrery explain` the "
        "language of\nscenarios, and `orrery --version` or -V prints the version.\nExit codes: "
        "0 all expectations held; 1 a safety check failed; 2 undecided; 3 a liveness\ncheck "
        "failed; 64 wrong usage; 65 mistake in a scenario; 66 no such file; 74 I/O error.\n",
        out);
}

static int
unknown_command(const char *name)
{
    ConfigNearest nearest = config_nearest(name);

    for (const SimCommand *command = commands; command->name != NULL; command++) {
        config_nearest_offer(&nearest, command->name);
    }
    if (nearest.best != NULL) {
        return sim_options_usage("", "there is no command `%s`; did you mean `%s`?", name,
                                 nearest.best);
    }
    return sim_options_usage("", "there is no command `%s`", name);
}

static int
sim_command_help(int count, char **words)
{
    static char help_option[] = "--help";
    char *help_words[] = {help_option, NULL};
    const SimCommand *command = NULL;

    if (count == 0) {
        print_overview(stdout);
        return SIM_EXIT_HELD;
    }
    command = sim_command_find(words[0]);
    if (command == NULL) {
        return unknown_command(words[0]);
    }
    if (command->options == NULL && command->run != sim_command_help) {
        return command->run(1, help_words);
    }
    printf("Usage: orrery %s %s\n\n%s.\n", command->name, command->usage, command->brief);
    if (command->options != NULL) {
        fputs("\n", stdout);
        sim_options_print(command->options, stdout);
    }
    return SIM_EXIT_HELD;
}

static bool
asks_for_help(int count, char **words)
{
    for (int i = 0; i < count && strcmp(words[i], "--") != 0; i++) {
        if (strcmp(words[i], "--help") == 0 || strcmp(words[i], "-h") == 0) {
            return true;
        }
    }
    return false;
}

int
main(int argc, char **argv)
{
    const SimCommand *command = NULL;

    g_set_prgname(argc > 0 ? argv[0] : "orrery");
    setlocale(LC_CTYPE, "C.UTF-8"); /* for the width of characters; numbers stay in C */
    if (argc < 2) {
        print_overview(stderr);
        return SIM_EXIT_USAGE;
    }
    if (strcmp(argv[1], "--help") == 0 || strcmp(argv[1], "-h") == 0) {
        print_overview(stdout);
        return SIM_EXIT_HELD;
    }
    if (strcmp(argv[1], "--version") == 0 || strcmp(argv[1], "-V") == 0) {
        printf("orrery %s\n", ORR_VERSION_STRING);
        return SIM_EXIT_HELD;
    }
    command = sim_command_find(argv[1]);
    if (command == NULL) {
        return unknown_command(argv[1]);
    }
    if (command->options != NULL && asks_for_help(argc - 2, argv + 2)) {
        return sim_command_help(1, argv + 1);
    }
    return command->run(argc - 2, argv + 2);
}
