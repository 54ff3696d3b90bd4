/* orrery-monitor: `orrery` starts this program, with the name of the command as first word. */
#include <locale.h>
#include <signal.h>
#include <string.h>
#include <sys/resource.h>

#include "commands.h"
#include "monitor.h"

int
main(int argc, char **argv)
{
    static const struct {
        const char *name;
        SimCommandFunc run;
    } commands[] = {
        {"health", sim_health_main},
        {"monitor", sim_monitor_main},
        {"alerts", sim_alerts_main},
        {"audit", sim_command_audit}, /* for auditor.c */
    };
    struct rlimit files;

    (void)setlocale(LC_CTYPE, "C.UTF-8");
    (void)signal(SIGPIPE, SIG_IGN);
    if (getrlimit(RLIMIT_NOFILE, &files) == 0) { /* Each node needs a socket. */
        files.rlim_cur = files.rlim_max;
        (void)setrlimit(RLIMIT_NOFILE, &files);
    }
    for (size_t i = 0; argc > 1 && i < G_N_ELEMENTS(commands); i++) {
        if (strcmp(argv[1], commands[i].name) == 0) {
            return commands[i].run(argc - 2, argv + 2);
        }
    }
    fputs("This program is a part of orrery: see `orrery help monitor`.\n", stderr);
    return SIM_EXIT_USAGE;
}
