#include "cli/json.h"
#include "client.h"
#include "live.h"
#include "report.h"

#include <glib.h>

/* Ends and frees the line. */
static void
write_line(const SimJson *json, GString *line)
{
    cli_json_end_line(line);
    for (unsigned i = 0; i < G_N_ELEMENTS(json->out); i++) {
        if (json->out[i] != NULL) {
            fputs(line->str, json->out[i]);
        }
    }
    g_string_free(line, TRUE);
}

static void
append_id(GString *line, const SimRoster *names, const char *key, const OrrId *id)
{
    char name[SIM_ROSTER_NAME_SIZE];

    if (!orr_id_is_none(id)) {
        sim_roster_format(id, name, sizeof name, (void *)(uintptr_t)names);
        cli_json_text(line, key, name);
    }
}

static void
append_decision(GString *line, const SimRoster *names, const OrrTrace *trace)
{
    cli_json_text(line, "what", orr_trace_kind_name(trace->kind));
    append_id(line, names, "node", &trace->node);
    append_id(line, names, "other", &trace->other);
    append_id(line, names, "shard", &trace->shard);
    if (trace->epoch != 0) {
        cli_json_uint(line, "epoch", trace->epoch);
    }
    if (trace->count != 0) {
        cli_json_uint(line, "count", trace->count);
    }
    if (trace->value != 0) {
        cli_json_uint(line, "value", trace->value);
    }
    if (trace->text_size != 0) {
        cli_json_text(line, "text", trace->text);
    }
}

/* A line of the story, but for its time. */
typedef struct Line {
    SimLineKind kind;
    OrrTime at_ns;
    char *rest;
} Line;

static void
write_story(const SimJson *json, const Line *line)
{
    static const char *const kinds[] = {"phase", "injected", "decided", "failed"};
    GString *text = cli_json_begin();

    cli_json_text(text, "type", kinds[line->kind]);
    cli_json_int(text, "at_ns", sim_world_scenario_ns(json->world, line->at_ns));
    cli_json_raw(text, NULL, line->rest);
    write_line(json, text);
}

/* The scenario has begun, or will not. */
static void
write_early(SimJson *json)
{
    for (guint i = 0; json->early != NULL && i < json->early->len; i++) {
        Line *line = g_ptr_array_index(json->early, i);

        write_story(json, line);
        g_free(line->rest);
        g_free(line);
    }
    g_clear_pointer(&json->early, g_ptr_array_unref);
}

void
sim_json_on_story(SimLineKind kind, OrrTime at_ns, const OrrTrace *trace, const char *text,
                  void *context)
{
    SimJson *json = context;
    GString *rest = g_string_new(NULL);
    Line line = {kind, at_ns, NULL};

    if (trace != NULL) {
        append_decision(rest, json->world->names, trace);
    } else {
        cli_json_text(rest, "text", text);
    }
    line.rest = g_string_free(rest, FALSE);
    if (json->world->origin_ns == 0) {
        json->early = json->early == NULL ? g_ptr_array_new() : json->early;
        g_ptr_array_add(json->early, g_memdup2(&line, sizeof line));
        return;
    }
    write_early(json);
    write_story(json, &line);
    g_free(line.rest);
}

static const char *const VERDICTS[] = {"held", "failed", "undecided", "skipped"};
static const char *const UNITS[] = {
    [SIM_UNIT_COUNT] = "count",
    [SIM_UNIT_NS] = "ns",
    [SIM_UNIT_PPM] = "ppm",
    [SIM_UNIT_BYTES] = "bytes",
    [SIM_UNIT_RATE] = "per 1000000 s",
};

void
sim_json_expectations(SimJson *json)
{
    write_early(json);
    for (size_t i = 0; i < sim_judge_count(json->world); i++) {
        const SimMeasured *measured = sim_judge_measured(json->world, i);
        GString *line = cli_json_begin();

        cli_json_text(line, "type", "expectation");
        cli_json_text(line, "text", measured->text);
        cli_json_text(line, "verdict", VERDICTS[measured->verdict]);
        cli_json_bool(line, "safety", measured->safety);
        if (measured->unseen) {
            cli_json_bool(line, "unseen", true);
        }
        if (measured->has_value) {
            cli_json_int(line, "value", measured->value);
            cli_json_text(line, "unit", UNITS[measured->unit]);
        }
        if (measured->at_ns >= 0) {
            cli_json_int(line, "at_ns", sim_world_scenario_ns(json->world, measured->at_ns));
        }
        if (measured->note != NULL) {
            cli_json_text(line, "note", measured->note);
        }
        write_line(json, line);
    }
}

void
sim_json_verdict(const SimJson *json, const SimRunResult *result, const char *repeat)
{
    const SimLosses *losses = &sim_judge_tally(json->world)->losses;
    GString *line = cli_json_begin();

    cli_json_text(line, "type", "verdict");
    cli_json_text(line, "scenario", json->world->scenario->name);
    cli_json_text(line, "server", sim_report_server(json->world));
    cli_json_int(line, "exit_code", result->exit_code);
    cli_json_uint(line, "seed", result->seed);
    cli_json_digest(line, "digest", result->digest);
    cli_json_int(line, "virtual_ns", result->virtual_ns);
    cli_json_uint(line, "events", result->events);
    cli_json_uint(line, "writes_acknowledged", losses->acknowledged);
    cli_json_uint(line, "writes_lost", losses->lost);
    cli_json_uint(line, "lost_in_ledger", losses->lost_in_ledger);
    sim_report_raft_json(line, json->world);
    if (json->world->live != NULL) {
        cli_json_int(line, "behind_ns", sim_live_behind_ns(json->world->live));
    }
    cli_json_text(line, "repeat", repeat != NULL ? repeat : "");
    write_line(json, line);
}

void
sim_json_history(FILE *out, const SimWorld *world)
{
    for (size_t i = 0; i < sim_history_count(world->history); i++) {
        const SimCall *call = sim_history_at(world->history, i);
        char client[SIM_ROSTER_NAME_SIZE * 2];
        const char *field = sim_history_key_field(world->history, call->key, NULL);
        GString *line = cli_json_begin();

        sim_clients_name(world, call->client, client, sizeof client);
        cli_json_int(line, "at_ns", sim_world_scenario_ns(world, call->invoked_ns));
        cli_json_text(line, "client", client);
        cli_json_text(line, "op", sim_operation_name((SimOperation)call->kind));
        cli_json_text(line, "key", sim_history_key_text(world->history, call->key, NULL));
        if (field != NULL) {
            cli_json_text(line, "field", field);
        }
        cli_json_uint(line, "number", call->number);
        cli_json_text(line, "outcome", sim_outcome_name((SimOutcome)call->outcome));
        if (call->outcome != SIM_OUTCOME_PENDING) {
            cli_json_int(line, "took_ns", call->done_ns - call->invoked_ns);
            cli_json_uint(line, "attempts", call->attempts);
        }
        if (call->node < world->host_count) {
            cli_json_text(line, "node", world->hosts[call->node].spec->name);
        }
        cli_json_print(line, out);
    }
}
