/* orrery scenarios: the scenarios that come with the program, with a line each. */
#include <string.h>

#include "cli/table.h"
#include "command.h"
#include "command_options.h"
#include "scenario_files.h"

const SimOption sim_scenarios_options[] = {
    {"quiet", 'q', NULL, "Print only the names"},
    {"help", 'h', NULL, NULL},
    {0},
};

/* What the file has under `shows`; empty if it has nothing, or cannot be read. */
static char *
read_shows(const char *path)
{
    ConfigProblems *problems = config_problems_new();
    ConfigTree *tree = NULL;
    const ConfigNode *shows = NULL;
    g_autofree char *text = NULL;
    char *line = NULL;
    gsize size = 0;

    if (g_file_get_contents(path, &text, &size, NULL)) {
        tree = sim_scenario_tree(path, text, size, &(SimOverrides){0}, problems);
    }
    if (tree != NULL && config_tree_root(tree)->kind == CONFIG_NODE_MAP) {
        shows = config_node_find(config_tree_root(tree), "shows");
    }
    line = g_strdup(shows != NULL && shows->kind == CONFIG_NODE_TEXT ? shows->text : "");
    if (tree != NULL) {
        config_tree_free(tree);
    }
    config_problems_free(problems);
    return line;
}

/* Like `ls -R`: each folder is a heading over its files. */
static void
print_lines(const char *folder, const GPtrArray *names, const GPtrArray *paths)
{
    g_autofree char *heading = g_strdup("");
    static const CliColumn columns[] = {{NULL, CLI_LEFT, 2, 0}, {NULL, CLI_LEFT, 2, 0}};
    CliTable *table = cli_table_new(columns, G_N_ELEMENTS(columns));

    for (guint i = 0; i < names->len; i++) {
        g_autofree char *path = g_build_filename(folder, paths->pdata[i], NULL);
        g_autofree char *shows = read_shows(path);
        char *parent = g_path_get_dirname(path);

        if (strcmp(parent, heading) != 0) {
            g_autofree char *line = g_strconcat(i == 0 ? "" : "\n", parent, ":", NULL);

            cli_table_add_line(table, line);
        }
        g_free(heading);
        heading = parent;
        cli_table_add(table, "%s", (const char *)names->pdata[i]);
        if (shows[0] != '\0') {
            cli_table_add(table, "%s", shows);
        }
        cli_table_end_row(table);
    }
    cli_table_print(table, stdout);
}

int
sim_command_scenarios(int count, char **words)
{
    g_autoptr(SimOptions) options =
        sim_options_parse("scenarios", sim_scenarios_options, count, words);
    g_autofree char *folder = sim_scenario_folder();
    g_autoptr(GPtrArray) paths = NULL;
    g_autoptr(GPtrArray) names = g_ptr_array_new_with_free_func(g_free);

    if (options == NULL) {
        return SIM_EXIT_USAGE;
    }
    if (sim_options_words(options)[0] != NULL) {
        return sim_options_usage("scenarios", "it takes no file: `%s`",
                                 sim_options_words(options)[0]);
    }
    if (folder == NULL) {
        fputs("orrery scenarios: there is no folder of scenarios; ORRERY_SCENARIOS can name "
              "one\n",
              stderr);
        return SIM_EXIT_NO_FILE;
    }
    paths = sim_scenario_list(folder);
    for (guint i = 0; i < paths->len; i++) {
        g_ptr_array_add(names, sim_scenario_short_name(paths->pdata[i]));
    }
    if (!sim_options_has(options, "quiet")) {
        print_lines(folder, names, paths);
        return SIM_EXIT_HELD;
    }
    for (guint i = 0; i < names->len; i++) {
        puts(names->pdata[i]);
    }
    return SIM_EXIT_HELD;
}
