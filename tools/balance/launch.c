/* The part of `orrery balance` that is in `orrery`: its options, and the start of the program
 * orrery-balance. Only that program links the GNU Scientific Library, which is under GPL-3. */
#include "commands.h"

#include <errno.h>
#include <unistd.h>

#include "cli/shared_files.h"

#define PROGRAM "orrery-balance"

const SimOption sim_command_balance_options[] = {
    {"algorithms", 'a', "NAME,...", "The algorithms (all); orrery place --list shows them"},
    {"nodes", 'n', "N,...|FILE", "Numbers of nodes, or a file of nodes (10)"},
    {"points", 0, "V,...", "Points of a node on a ring (160)"},
    {"keys", 'k', "SOURCE",
     "words, packages, paths, a number, or [keys:|counts:|trace:]FILE (words)"},
    {"zipf", 0, "S,...",
     "Popularity of keys by Zipf's law with this exponent (0: equal, or as recorded)"},
    {"seeds", 0, "K",
     "Number of trials, each with other hashes, names and random choices (40)"},
    {"change", 'c', "CHANGE,...",
     "Changes to measure: add:1, remove:10%, reweigh:1x2 (add:1,remove:1,reweigh:1)"},
    {"bound", 0, "E", "Load above the due share that ring-bounded allows (0.25)"},
    {"hash", 0, "NAME", "xxh3, xxh32, siphash, md5, fnv1a (each algorithm's own)"},
    {"seed", 's', "N", "Seed of all random choices (1)"},
    {"output", 'o', "DIR",
     "Write CSV files to this directory, and pictures if gnuplot is installed"},
    {"json", 0, NULL, "Print JSON, one object per line"},
    {"csv", 0, NULL, "Print comma-separated values"},
    {"no-time", 0, NULL, "Measure no times, so that the same seed gives the same bytes"},
    {"jobs", 'j', "N", "Number of threads (one for each processor)"},
    {"progress", 0, "auto|always|never", "Show the progress on standard error"},
    {"color", 0, "auto|always|never", "Use colours in the table"},
    {"quiet", 'q', NULL, "Print only the result"},
    {"help", 'h', NULL, "Show this help"},
    {NULL, 0, NULL, NULL},
};

int
sim_command_balance(int count, char **words)
{
    g_autofree char *installed = NULL;
    g_autofree char *program = sim_shared_program(PROGRAM, &installed);
    g_autofree char *plots = sim_shared_folder("plots", "ORRERY_PLOTS");
    g_autofree char **arguments = g_new0(char *, (gsize)count + 2);

    if (program == NULL) {
        fprintf(stderr,
                "orrery balance: there is no program %s. Install Orrery again, from a build "
                "with -Dbalance=true, which needs the GNU Scientific Library (libgsl-dev)\n",
                installed);
        return SIM_EXIT_NO_FILE;
    }
    if (plots !=
        NULL) { /* The path to the scripts is known only from the folder of `orrery`. */
        (void)g_setenv("ORRERY_PLOTS", plots, TRUE);
    }
    arguments[0] = program;
    for (int i = 0; i < count; i++) {
        arguments[i + 1] = words[i];
    }
    (void)execv(program, arguments);
    fprintf(stderr, "orrery balance: cannot start %s: %s\n", program, g_strerror(errno));
    return SIM_EXIT_IO;
}
