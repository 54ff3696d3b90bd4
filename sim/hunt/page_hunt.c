#include "page_hunt.h"

#include "page.h"

static void
add_seed(GString *json, const char *name, uint64_t seed)
{
    g_autofree char *text = g_strdup_printf("%" G_GUINT64_FORMAT, seed);

    sim_page_text(json, name, text);
}

static void
write_cause(const void *context, size_t index, GString *json)
{
    const SimCauses *causes = context;
    const SimCause *cause = causes->list->pdata[index];
    g_autofree char *command = cause->path != NULL ? sim_causes_command(causes, cause) : NULL;
    g_autofree char *scenario = NULL;
    bool crashed = cause->reason.ending == SIM_ENDING_CRASH;

    cli_json_object(json, NULL);
    cli_json_int(json, "exitCode",
                 crashed || cause->reason.safety ? SIM_EXIT_UNSAFE : SIM_EXIT_LATE);
    cli_json_bool(json, "crashed", crashed);
    sim_page_text(json, "check", cause->reason.text);
    sim_page_text(json, "note", cause->reason.note);
    sim_page_text(json, "repeat", command);
    if (cause->path != NULL && g_file_get_contents(cause->path, &scenario, NULL, NULL)) {
        sim_page_text(json, "scenario", scenario);
    }
    cli_json_uint(json, "count", cause->count);
    cli_json_raw(json, "times", "[]");
    cli_json_array(json, "seeds");
    for (uint64_t i = 0; i < MIN(cause->count, SIM_CAUSE_RUNS_MAX); i++) {
        add_seed(json, NULL, cause->runs[i]);
    }
    cli_json_end_array(json);
    cli_json_end_object(json);
}

static void
add_coverage(GString *json, const SimCoverage *coverage)
{
    cli_json_array(json, "activities");
    for (unsigned one = 0; one < SIM_ACTIVITIES; one++) {
        sim_page_text(json, NULL, sim_activity_name((SimActivity)one));
    }
    cli_json_end_array(json);
    cli_json_array(json, "overlaps");
    for (unsigned one = 0; one < SIM_ACTIVITIES; one++) {
        cli_json_array(json, NULL);
        for (unsigned other = 0; other <= one; other++) {
            cli_json_uint(json, NULL, coverage->overlaps[one][other]);
        }
        cli_json_end_array(json);
    }
    cli_json_end_array(json);
    cli_json_array(json, "unreached");
    for (unsigned kind = 0; kind < ORR_TRACE_KINDS; kind++) {
        if (coverage->decisions[kind] == 0) {
            sim_page_text(json, NULL, orr_trace_kind_name((OrrTraceKind)kind));
        }
    }
    cli_json_end_array(json);
}

GString *
sim_page_of_hunt(const SimHuntResult *result)
{
    const GPtrArray *causes = result->causes->list;
    SimPageList list = {"causes", causes != NULL ? causes->len : 0, SIM_PAGE_DATA_MAX_BYTES,
                        NULL, write_cause};
    GString *json = sim_page_begin("hunt");

    sim_page_text(json, "name", result->path != NULL ? result->path : "random clusters");
    sim_page_text(json, "server", result->server);
    sim_page_text(json, "missing", result->missing);
    cli_json_int(json, "exitCode", result->exit_code);
    cli_json_bool(json, "app", result->causes->plants.app != NULL);
    cli_json_uint(json, "runs", result->runs);
    cli_json_uint(json, "failed", result->failed);
    add_seed(json, "nextSeed", result->next_seed);
    sim_page_list(json, &list, result->causes);
    add_coverage(json, result->coverage);
    return json;
}
