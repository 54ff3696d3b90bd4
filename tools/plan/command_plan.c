/* orrery plan: which slots should move in a cluster, live or as its CLUSTER NODES was saved. */
#include "commands.h"

#include "cli/arguments.h"
#include "cli/fault.h"
#include "estimate.h"
#include "plan_report.h"
#include "planning.h"
#include "strategy.h"

#include <string.h>

const SimOption sim_command_plan_options[] = {
    SIM_PLANNING_OPTIONS,
    {"loads", 0, "FILE", "For files: figures of the slots, a table or CLUSTER SLOT-STATS"},
    SIM_STRATEGY_OPTIONS,
    SIM_ACCESS_OPTIONS,
    {"json", 0, NULL, "Print JSON"},
    {"help", 'h', NULL, "Show this help"},
    {NULL, 0, NULL, NULL},
};

static bool
read_figures(SimPlanFigures *figures, const SimOptions *options, GError **error)
{
    char *const *paths = sim_options_all(options, "loads");

    for (size_t i = 0; paths != NULL && paths[i] != NULL; i++) {
        size_t size = 0;
        g_autofree char *text = sim_fault_read_text(paths[i], &size, error);

        if (text == NULL || !sim_plan_figures_read(figures, paths[i], text, error)) {
            return false;
        }
    }
    return true;
}

/* The report, the same for files and clusters. `survey` is NULL for files. */
static int
print_plan(const SimOptions *options, const SimPlanNodes *nodes, const OrrPlan *plan,
           const SimSurvey *survey, const SimEstimate *estimate)
{
    const char *by = sim_options_get(options, "by");

    if (nodes->open->len != 0) {
        fprintf(stderr, "orrery plan: %u slots are moving already; let that end first\n",
                nodes->open->len);
    }
    if (sim_options_has(options, "json")) {
        sim_plan_print_json(nodes, plan, survey, estimate, stdout);
    } else {
        sim_plan_print(nodes, plan, by == NULL || strcmp(by, "slots") == 0, stdout);
        if (survey != NULL) {
            sim_plan_print_hot_keys(survey, stdout);
        }
        if (survey != NULL && plan->move_count != 0) {
            sim_estimate_print(survey, estimate, stdout);
        }
        for (guint i = 0; survey != NULL && i < survey->notes->len; i++) {
            printf("%s%s\n", i == 0 ? "\n" : "",
                   (const char *)g_ptr_array_index(survey->notes, i));
        }
    }
    return fflush(stdout) == 0 ? SIM_EXIT_HELD : SIM_EXIT_IO;
}

static int
plan_file(const SimOptions *options, const char *path)
{
    g_autofree SimPlanFigures *figures = sim_plan_figures_new();
    GError *error = NULL;
    g_autoptr(SimPlanNodes) nodes = sim_plan_nodes_read(path, &error);
    OrrPlan *plan = NULL;
    int status;

    if (nodes == NULL ||
        !sim_planning_each(nodes, options, "add", sim_plan_nodes_add, &error) ||
        !read_figures(figures, options, &error) ||
        (plan = sim_planning_make(nodes, figures, options, "--loads FILE with", &error)) ==
            NULL) {
        return sim_arguments_fault("plan", error);
    }
    status = print_plan(options, nodes, plan, NULL, NULL);
    orr_plan_free(plan);
    return status;
}

static int
plan_cluster(const SimOptions *options, const char *address)
{
    g_autoptr(SimSurvey) survey = NULL;
    g_autoptr(SimAccess) access = NULL;
    g_autofree char *host = NULL;
    SimEstimate estimate = {0};
    GError *error = NULL;
    OrrPlan *plan = NULL;
    uint16_t port = 0;
    int status;

    if (sim_options_has(options, "loads")) {
        return sim_options_usage("plan",
                                 "--loads is for files; a cluster is asked for figures");
    }
    if (!sim_access_read_address(address, &host, &port, &error) ||
        (access = sim_access_new(options, &error)) == NULL ||
        (survey = sim_planning_survey(options, access, host, port, &error)) == NULL ||
        !sim_planning_each(survey->nodes, options, "add", sim_plan_nodes_add, &error) ||
        (plan = sim_planning_live(survey, options, &error)) == NULL ||
        !sim_estimate(survey, plan, options, &estimate, &error)) {
        orr_plan_free(plan);
        return sim_arguments_fault("plan", error);
    }
    status = print_plan(options, survey->nodes, plan, survey, &estimate);
    orr_plan_free(plan);
    return status;
}

int
sim_command_plan(int count, char **words)
{
    g_autoptr(SimOptions) options =
        sim_options_parse("plan", sim_command_plan_options, count, words);
    char *const *given = options == NULL ? NULL : sim_options_words(options);

    if (options == NULL) {
        return SIM_EXIT_USAGE;
    }
    if (given[0] != NULL && given[1] != NULL) {
        return sim_options_usage("plan", "one file or address, please, not '%s' as well",
                                 given[1]);
    }
    if (!sim_plan_is_cluster(given[0]) && sim_options_has(options, "measure")) {
        return sim_options_usage("plan", "--measure needs the address of a cluster");
    }
    return sim_plan_is_cluster(given[0]) ? plan_cluster(options, given[0])
                                         : plan_file(options, given[0]);
}
