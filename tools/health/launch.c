/* The part of `orrery health`, `monitor` and `alerts` that is in `orrery`: their options, and
 * the start of the program orrery-monitor. */
#include "commands.h"

#include <errno.h>
#include <unistd.h>

#include "cli/shared_files.h"
#include "remote/access.h"

const SimOption sim_command_health_options[] = {
    {"interval", 'i', "TIME", "Time between the two looks at each node; by default 1s"},
    {"verbose", 'v', NULL, "List every anomaly"},
    {"history", 0, "FILE", "Add trends, alerts and audits from the file of orrery monitor"},
    {"since", 0, "TIME", "History: the length of the trends; by default 24h"},
    {"node", 0, "HOST:PORT", "History: the trends of this node instead of the cluster's"},
    {"html", 0, "FILE", "Also write the report as a page, with the trends as charts"},
    {"json", 0, NULL, "Print one JSON object"},
    SIM_ACCESS_OPTIONS,
    {"help", 'h', NULL, NULL},
    {0},
};

const SimOption sim_command_monitor_options[] = {
    {"history", 0, "FILE", "SQLite file for figures and alerts; by default orrery-history.db"},
    {"history-max", 0, "SIZE", "Drop the oldest figures above this size; by default 256MB"},
    {"interval", 'i', "TIME", "Length of a round, in which each node is asked; by default 1s"},
    {"name", 0, "NAME", "Name of the cluster in alerts; by default the address"},
    {"webhook", 0, "URL", "POST each notice of an alert to this address, as JSON"},
    {"alertmanager", 0, "URL", "Send alerts to this Alertmanager"},
    {"remind-every", 0, "TIME", "Repeat an alert that nobody acknowledges; by default 1h"},
    {"audit-every", 0, "TIME", "Run orrery audit so often, and keep its results"},
    {"json", 0, NULL, "Print a JSON object for each notice"},
    SIM_ACCESS_OPTIONS,
    {"help", 'h', NULL, NULL},
    {0},
};

const SimOption sim_command_alerts_options[] = {
    {"since", 0, "TIME", "Also list alerts that have recovered in this time; by default 24h"},
    {"acknowledge", 0, "ID", "Stop the reminders of an open alert, until it gets worse"},
    {"silence", 0, "WHAT", "Deliver no alerts of a kind, of the node HOST:PORT, or all"},
    {"for", 0, "TIME", "Length of the silence; by default 1h"},
    {"unsilence", 0, "WHAT", "End a silence"},
    {"json", 0, NULL, "Print one JSON object"},
    {"help", 'h', NULL, NULL},
    {0},
};

static int
launch(const char *command, int count, char **words)
{
    g_autofree char *installed = NULL;
    g_autofree char *program = sim_shared_program("orrery-monitor", &installed);
    g_autofree char *name = g_strdup(command);
    g_autofree char **arguments = g_new0(char *, (gsize)count + 3);

    if (program == NULL) {
        fprintf(stderr,
                "orrery %s: there is no program %s. Install Orrery again, from a build with "
                "-Dmonitor=true, which needs libsqlite3-dev and libcurl4-openssl-dev\n",
                command, installed);
        return SIM_EXIT_NO_FILE;
    }
    arguments[0] = program;
    arguments[1] = name;
    for (int i = 0; i < count; i++) {
        arguments[i + 2] = words[i];
    }
    (void)execv(program, arguments);
    fprintf(stderr, "orrery %s: cannot start %s: %s\n", command, program, g_strerror(errno));
    return SIM_EXIT_IO;
}

int
sim_command_health(int count, char **words)
{
    return launch("health", count, words);
}

int
sim_command_monitor(int count, char **words)
{
    return launch("monitor", count, words);
}

int
sim_command_alerts(int count, char **words)
{
    return launch("alerts", count, words);
}
