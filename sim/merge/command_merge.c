/* orrery merge: one result from the parts of a sweep or hunt. */
#include <string.h>

#include "command.h"
#include "command_options.h"
#include "part.h"

const SimOption sim_merge_options[] = {
    {"partial", 0, NULL, "Merge although parts are missing; the exit code is then not 0"},
    {"app", 0, "FILE.so", "The program that the parts were made with, if they had --app"},
    {"html", 0, "FILE", "Write the report as a page that opens in a browser, offline"},
    {"output", 'o', "DIR", "The directory for report.html, and for a hunt's failing scenarios"},
    {"jobs", 'j', "N", "Number of processes that repeat and shrink the failures of a hunt"},
    {"json", 0, NULL, "Print JSON Lines, as the command of the parts does"},
    {"quiet", 'q', NULL, "Print only the result"},
    {"verbose", 'v', NULL, "Print more, as the command of the parts does"},
    {"progress", 0, "auto|always|never", "Show the progress on standard error"},
    {"help", 'h', NULL, NULL},
    {0},
};

/* The options of `merge`, followed by the arguments of the parts. */
static SimOptions *
options_of(const SimOption *table, const SimOptions *own, const SimParts *parts)
{
    g_autoptr(GPtrArray) words = g_ptr_array_new_with_free_func(g_free);

    for (const SimOption *row = sim_merge_options; row->name != NULL; row++) {
        if (sim_options_has(own, row->name) && strcmp(row->name, "partial") != 0) {
            g_ptr_array_add(words,
                            g_strconcat("--", row->name, row->argument != NULL ? "=" : NULL,
                                        sim_options_get(own, row->name), NULL));
        }
    }
    for (char **word = parts->arguments; *word != NULL; word++) {
        g_ptr_array_add(words, g_strdup(*word));
    }
    return sim_options_parse("merge", table, (int)words->len, (char **)words->pdata);
}

static int
merge(const SimOptions *own, const SimParts *parts)
{
    bool is_hunt = strcmp(parts->command, "hunt") == 0;
    g_autoptr(SimOptions) options =
        options_of(is_hunt ? sim_hunt_options : sim_sweep_options, own, parts);

    if (options == NULL || !sim_parts_match(parts, options)) {
        return SIM_EXIT_BAD_SCENARIO;
    }
    if (parts->missing != NULL) {
        g_printerr("orrery merge: of %u parts, these are missing: %s\n", parts->count,
                   parts->missing);
        if (!sim_options_has(own, "partial")) {
            g_printerr("Run each with --shard I/%u, or merge the others with --partial.\n",
                       parts->count);
            return SIM_EXIT_NO_FILE;
        }
    }
    return is_hunt ? sim_merge_hunt(options, parts) : sim_merge_sweep(options, parts);
}

int
sim_command_merge(int count, char **words)
{
    g_autoptr(SimOptions) options = sim_options_parse("merge", sim_merge_options, count, words);
    SimParts parts = {0};
    int exit_code = SIM_EXIT_USAGE;

    if (options == NULL) {
        return SIM_EXIT_USAGE;
    }
    if (sim_options_words(options)[0] == NULL) {
        return sim_options_usage("merge", "name the parts, or their directory");
    }
    exit_code = sim_parts_load(&parts, sim_options_words(options));
    if (exit_code == SIM_EXIT_HELD) {
        exit_code = merge(options, &parts);
    }
    sim_parts_clear(&parts);
    return exit_code;
}
