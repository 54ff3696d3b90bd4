#include "mover.h"

void
sim_move_fail(SimMove *move, SimFailure failure, const char *text)
{
    move->state = SIM_MOVE_FAILED;
    move->failure = failure;
    g_free(move->reason);
    move->reason = g_strchomp(g_strdup(text != NULL ? text : "unknown reason"));
}

void
sim_move_clear(SimMove *move)
{
    sim_hub_forget(move->shards->hub, move);
    g_free(move->reason);
}

static void
on_try(void *context, uint32_t tag, const SimAnswer *answer, const char *failure)
{
    uint32_t *unknown = context;

    (void)tag;
    (void)failure;
    *unknown += answer == NULL || sim_answer_is_error(answer);
}

/* True if no primary answers with an error. */
static bool
all_know(SimSurvey *survey, const char *first, const char *second, const char *third)
{
    uint32_t unknown = 0;

    for (uint32_t i = 0; i < survey->nodes->nodes->len; i++) {
        if (!sim_plan_node(survey->nodes, i)->failed) {
            sim_hub_say(survey->hub, i, 0, (SimHubAsker){on_try, &unknown, i}, "CLUSTER", first,
                        second, third, NULL);
        }
    }
    sim_hub_finish(survey->hub);
    return unknown == 0;
}

const SimMover *
sim_mover_find(SimSurvey *survey)
{
    if (all_know(survey, "GETSLOTMIGRATIONS", NULL, NULL)) {
        return &sim_mover_valkey;
    }
    return all_know(survey, "MIGRATION", "STATUS", "ALL") ? &sim_mover_redis : &sim_mover_keys;
}
