/* The Raft log at the end of a run, as the nodes that still run see it. */
#include "cli/json.h"
#include "report.h"

#include <inttypes.h>

typedef struct Survey {
    const OrrNodeView *newest; /* It is NULL if no running node is in a log. */
    const char *leader;        /* of the greatest term, or NULL */
    uint64_t term;
    uint64_t lag; /* entries that the slowest node has yet to apply */
} Survey;

/* The processes of a live run have ended by now, but their last views remain. */
static const OrrNodeView *
view_in_log(SimHost *host)
{
    const OrrNodeView *view = host->world->live != NULL ? &host->view : sim_host_view(host);

    return view != NULL && host->process == SIM_PROCESS_RUNNING && view->log_id != 0 ? view
                                                                                     : NULL;
}

/* After FORGET-LOST two logs may exist. The survey is that of the log with more members. */
static uint64_t
largest_log(SimWorld *world)
{
    uint64_t log_id = 0;
    unsigned most = 0;

    for (uint32_t i = 0; i < world->host_count && most <= world->host_count / 2; i++) {
        const OrrNodeView *view = view_in_log(&world->hosts[i]);
        unsigned count = 0;

        for (uint32_t k = i; view != NULL && k < world->host_count; k++) {
            const OrrNodeView *other = view_in_log(&world->hosts[k]);

            count += other != NULL && other->log_id == view->log_id;
        }
        if (count > most) {
            most = count;
            log_id = view->log_id;
        }
    }
    return log_id;
}

/* Adds the names of the running voters to `voters`. */
static Survey
survey_of(SimWorld *world, GPtrArray *voters)
{
    uint64_t log_id = largest_log(world);
    uint64_t least = UINT64_MAX;
    Survey survey = {0};

    for (uint32_t i = 0; log_id != 0 && i < world->host_count; i++) {
        const OrrNodeView *view = view_in_log(&world->hosts[i]);

        if (view == NULL || view->log_id != log_id) {
            continue;
        }
        if (view->votes) {
            g_ptr_array_add(voters, (gpointer)(uintptr_t)world->hosts[i].spec->name);
        }
        if (view->log_term > survey.term) {
            survey.term = view->log_term;
            survey.leader = NULL;
        }
        if (view->log_leader && view->log_term == survey.term) {
            survey.leader = world->hosts[i].spec->name;
        }
        if (survey.newest == NULL || view->log_applied > survey.newest->log_applied) {
            survey.newest = view;
        }
        least = MIN(least, view->log_applied);
        survey.lag = survey.newest->log_applied - least;
    }
    return survey;
}

void
sim_report_raft(FILE *out, SimWorld *world)
{
    g_autoptr(GPtrArray) voters = g_ptr_array_new();
    Survey survey = survey_of(world, voters);

    if (survey.newest == NULL) {
        return;
    }
    fprintf(out, "  raft         %s leads term %" PRIu64 "; %u of %u voters run",
            survey.leader != NULL ? survey.leader : "nobody", survey.term, voters->len,
            survey.newest->voter_count);
    for (guint i = 0; i < voters->len; i++) {
        fprintf(out, "%s %s", i == 0 ? ":" : "", (const char *)voters->pdata[i]);
    }
    fprintf(out, "; %" PRIu64 " entries, lag %" PRIu64 " at most\n", survey.newest->log_applied,
            survey.lag);
}

void
sim_report_raft_json(GString *json, SimWorld *world)
{
    g_autoptr(GPtrArray) voters = g_ptr_array_new();
    Survey survey = survey_of(world, voters);

    if (survey.newest == NULL) {
        return;
    }
    cli_json_object(json, "raft");
    cli_json_text(json, "leader", survey.leader);
    cli_json_uint(json, "term", survey.term);
    cli_json_uint(json, "voters", survey.newest->voter_count);
    cli_json_texts(json, "running_voters", voters);
    cli_json_uint(json, "applied", survey.newest->log_applied);
    cli_json_uint(json, "lag", survey.lag);
    cli_json_end_object(json);
}
