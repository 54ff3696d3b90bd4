#include "hunt_files.h"

#include "command.h"
#include "command_common.h"
#include "draw.h"
#include "scenario_files.h"

static bool
has_password(const SimScenario *scenario)
{
    for (unsigned i = 0; i < scenario->node_count; i++) {
        if (scenario->nodes[i].settings.requirepass[0] != '\0') {
            return true;
        }
    }
    return false;
}

/* Returns NULL if the hunt can use the scenario. */
static const char *
obstacle_of(const SimScenario *scenario)
{
    if (scenario->cluster_count > 1) {
        return "has several clusters; give the hunt a file with one";
    }
    if (scenario->settings.like != ORR_LIKE_ORRERYD) {
        return "the hunt checks promises that only orreryd makes; add --set like=orreryd, "
               "or write a `chaos` section";
    }
    return has_password(scenario) ? "simulated clients do not log in; remove `requirepass`"
                                  : NULL;
}

int
sim_hunt_read_files(char *const *words, const SimOverrides *sets, GPtrArray *drafts,
                    unsigned *jobs)
{
    int exit_code = SIM_EXIT_HELD;
    g_auto(GStrv) paths = sim_scenario_paths(words, &exit_code);

    for (char **path = paths; *path != NULL && exit_code == SIM_EXIT_HELD; path++) {
        g_autoptr(SimDraft) draft = NULL;
        SimScenario *scenario = sim_draft_load(*path, sets, &draft, &exit_code);

        if (scenario == NULL) {
            return exit_code;
        }
        if (scenario->app != NULL) {
            sim_hunt_tell_left_out(scenario);
        }
        if (obstacle_of(scenario) != NULL) {
            fprintf(stderr, "%s: %s%s\n", *path, paths[1] != NULL ? "skipped: " : "",
                    obstacle_of(scenario));
        } else if (sim_fits_memory(scenario, jobs)) {
            g_autofree char *name = g_filename_display_name(*path);

            sim_draft_set(draft, "source", name);
            g_ptr_array_add(drafts, g_steal_pointer(&draft));
        } else {
            exit_code = SIM_EXIT_BAD_SCENARIO;
        }
        sim_scenario_free(scenario);
    }
    return exit_code == SIM_EXIT_HELD && drafts->len == 0 ? SIM_EXIT_BAD_SCENARIO : exit_code;
}
