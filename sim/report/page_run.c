/* The data of the page of one run. Where a list is too long, the page keeps what happened
 * nearest to the cause. */
#include <orrery/bus.h>

#include "app.h"
#include "client.h"
#include "fault.h"
#include "judge_state.h"
#include "page.h"
#include "recording.h"
#include "tracing.h"

#define RANK_CLASS (INT64_C(1) << 60) /* It is more than any distance in time. */
#define FAULT_NODES_MAX 256u

typedef struct Run {
    const SimWorld *world;
    OrrTime cause_ns;  /* The first failed check, or else the first fault. */
    GPtrArray *values; /* A program has these names in the place of shards. */
} Run;

static OrrTime
find_cause(const SimWorld *world)
{
    OrrTime cause_ns = ORR_NEVER;

    for (size_t i = 0; i < sim_judge_count(world); i++) {
        const SimMeasured *measured = sim_judge_measured(world, i);

        if (measured->verdict == SIM_VERDICT_FAILED && measured->at_ns >= 0) {
            cause_ns = MIN(cause_ns, measured->at_ns);
        }
    }
    for (size_t i = 0; i < sim_faults_span_count(world) && cause_ns == ORR_NEVER; i++) {
        if (sim_faults_span(world, i)->fault) {
            cause_ns = sim_faults_span(world, i)->from_ns;
        }
    }
    return MIN(cause_ns, world->now_ns);
}

static int64_t
distance(const Run *run, OrrTime at_ns)
{
    return MIN(ABS(at_ns - run->cause_ns), RANK_CLASS - 1);
}

static void
add_index(GString *json, const char *name, uint32_t index)
{
    cli_json_int(json, name, index == SIM_NONE ? -1 : (int64_t)index);
}

static int64_t
rank_check(const void *context, size_t index)
{
    const SimMeasured *measured = sim_judge_measured(((const Run *)context)->world, index);

    return measured->verdict == SIM_VERDICT_FAILED      ? !measured->safety
           : measured->verdict == SIM_VERDICT_UNDECIDED ? 2
                                                        : 3;
}

static void
write_check(const void *context, size_t index, GString *json)
{
    static const char *const verdicts[] = {"held", "failed", "undecided", "skipped"};
    const SimWorld *world = ((const Run *)context)->world;
    const SimMeasured *measured = sim_judge_measured(world, index);

    cli_json_object(json, NULL);
    sim_page_text(json, "text", measured->text);
    sim_page_text(json, "verdict", verdicts[measured->verdict]);
    sim_page_text(json, "note", measured->note);
    cli_json_bool(json, "safety", measured->safety);
    cli_json_bool(json, "unseen", measured->unseen);
    cli_json_bool(json, "measure",
                  sim_sentence_only_measures(world->judge->items[index].check));
    if (measured->has_value) {
        cli_json_int(json, "value", measured->value);
        sim_page_text(json, "unit", sim_page_unit(measured->unit));
    }
    if (measured->at_ns >= 0) {
        sim_page_time(json, "at", world, measured->at_ns);
    }
    cli_json_end_object(json);
}

static int64_t
rank_line(const void *context, size_t index)
{
    const Run *run = context;
    const SimLine *line = sim_story_at(run->world->story, index);
    bool changes_service = line->trace.kind == ORR_TRACE_PROMOTED ||
                           line->trace.kind == ORR_TRACE_DEMOTED ||
                           line->trace.kind == ORR_TRACE_FENCED;

    if (line->kind != SIM_LINE_DECIDED) {
        return distance(run, line->at_ns);
    }
    if (!sim_story_is_notable(line->trace.kind) ||
        (run->world->begun && line->at_ns < run->world->origin_ns)) {
        return -1;
    }
    return (changes_service ? 1 : 2) * RANK_CLASS + distance(run, line->at_ns);
}

static void
write_line(const void *context, size_t index, GString *json)
{
    static const char *const kinds[] = {"phase", "injected", "decided", "check"};
    const SimWorld *world = ((const Run *)context)->world;
    const SimLine *line = sim_story_at(world->story, index);
    char text[600];

    sim_story_tell(world->story, line, text, sizeof text);
    cli_json_array(json, NULL);
    sim_page_time(json, NULL, world, line->at_ns);
    sim_page_text(json, NULL,
                  line->kind == SIM_LINE_DECIDED ? orr_trace_kind_name(line->trace.kind)
                                                 : kinds[line->kind]);
    sim_page_text(json, NULL, text);
    cli_json_array(json, NULL);
    for (uint32_t i = 0; i < line->who_count; i++) {
        cli_json_uint(json, NULL, line->who[i]);
    }
    cli_json_end_array(json);
    cli_json_end_array(json);
}

static void
write_episode(const void *context, size_t index, GString *json)
{
    const SimWorld *world = ((const Run *)context)->world;
    const SimEpisode *episode = sim_invariants_episode(world->invariants, index);

    cli_json_array(json, NULL);
    sim_page_time(json, NULL, world, episode->from_ns);
    sim_page_time(json, NULL, world, episode->to_ns);
    add_index(json, NULL, episode->shard);
    add_index(json, NULL, episode->node);
    cli_json_end_array(json);
}

static const SimAppPeriod *
period_at(const Run *run, size_t index)
{
    return &g_array_index(sim_app_periods(run->world), SimAppPeriod, index);
}

static int64_t
rank_period(const void *context, size_t index)
{
    const Run *run = context;

    return g_ptr_array_find(run->values, period_at(run, index)->name, NULL) ? (int64_t)index
                                                                            : -1;
}

static void
write_period(const void *context, size_t index, GString *json)
{
    const Run *run = context;
    const SimAppPeriod *period = period_at(run, index);
    guint value = 0;

    (void)g_ptr_array_find(run->values, period->name, &value);
    cli_json_array(json, NULL);
    sim_page_time(json, NULL, run->world, period->from_ns);
    sim_page_time(json, NULL, run->world, MIN(period->to_ns, run->world->now_ns));
    add_index(json, NULL, value);
    add_index(json, NULL, period->host);
    cli_json_end_array(json);
}

static const SimOutage *
outage_at(const Run *run, size_t index)
{
    return &g_array_index(sim_judge_tally(run->world)->outages, SimOutage, index);
}

/* A node that a fault has hit may count as the server for a while, out of its clients' reach.
 */
static int64_t
rank_struck(const void *context, size_t index)
{
    const SimOutage *outage = outage_at(context, index);

    return outage->stopped_ns - outage->lost_ns < ORR_NS_PER_MS
               ? -1
               : distance(context, outage->lost_ns);
}

static void
write_struck(const void *context, size_t index, GString *json)
{
    const SimWorld *world = ((const Run *)context)->world;
    const SimOutage *outage = outage_at(context, index);

    cli_json_array(json, NULL);
    sim_page_time(json, NULL, world, outage->lost_ns);
    sim_page_time(json, NULL, world, outage->stopped_ns);
    add_index(json, NULL, outage->shard);
    add_index(json, NULL, outage->from);
    cli_json_end_array(json);
}

static int64_t
rank_fault(const void *context, size_t index)
{
    const SimFaultSpan *span = sim_faults_span(((const Run *)context)->world, index);

    return span->kind == SIM_COMMAND_EXPECT || span->kind == SIM_COMMAND_HEAL ||
                   span->kind == SIM_COMMAND_REQUEST
               ? -1
               : distance(context, span->from_ns);
}

static void
write_fault(const void *context, size_t index, GString *json)
{
    const SimWorld *world = ((const Run *)context)->world;
    const SimFaultSpan *span = sim_faults_span(world, index);

    cli_json_object(json, NULL);
    sim_page_time(json, "from", world, span->from_ns);
    sim_page_time(json, "to", world, span->to_ns);
    sim_page_text(json, "text", span->text);
    cli_json_bool(json, "fault", span->fault);
    cli_json_array(json, "nodes");
    for (guint i = 0; i < MIN(span->nodes->len, FAULT_NODES_MAX); i++) {
        cli_json_uint(json, NULL, sim_set_at(span->nodes, i));
    }
    cli_json_end_array(json);
    cli_json_end_object(json);
}

static const SimMessage *
message_at(const Run *run, size_t index)
{
    return &g_array_index(run->world->recording->messages, SimMessage, index);
}

static int64_t
rank_message(const void *context, size_t index)
{
    const SimMessage *message = message_at(context, index);

    return sim_message_is_rare(message->type) ? distance(context, message->sent_ns) : -1;
}

static void
write_message(const void *context, size_t index, GString *json)
{
    const SimMessage *message = message_at(context, index);

    cli_json_array(json, NULL);
    sim_page_time(json, NULL, ((const Run *)context)->world, message->sent_ns);
    cli_json_int(json, NULL,
                 message->received_ns < 0 ? -1
                                          : (message->received_ns - message->sent_ns) / 1000);
    cli_json_uint(json, NULL, message->from);
    cli_json_uint(json, NULL, message->to);
    cli_json_uint(json, NULL, message->type);
    cli_json_end_array(json);
}

static const SimLoss *
loss_at(const Run *run, size_t index)
{
    return &g_array_index(sim_judge_tally(run->world)->lost, SimLoss, index);
}

static int64_t
rank_loss(const void *context, size_t index)
{
    const SimLoss *loss = loss_at(context, index);

    return (loss->in_ledger ? RANK_CLASS : 0) + (int64_t)loss->op;
}

static void
write_loss(const void *context, size_t index, GString *json)
{
    const SimWorld *world = ((const Run *)context)->world;
    const SimLoss *loss = loss_at(context, index);
    const SimCall *call = sim_history_at(world->history, loss->op);

    cli_json_object(json, NULL);
    sim_page_time(json, "at", world, call->done_ns);
    sim_page_text(json, "operation", sim_operation_name((SimOperation)call->kind));
    sim_page_text(json, "key", sim_history_key_text(world->history, call->key, NULL));
    add_index(json, "node", call->node < world->host_count ? call->node : SIM_NONE);
    cli_json_bool(json, "listed", loss->in_ledger);
    cli_json_end_object(json);
}

static void
add_lists(GString *json, const SimWorld *world)
{
    g_autoptr(GPtrArray) values = world->app != NULL ? sim_report_app_names(world) : NULL;
    const Run run = {world, find_cause(world), values};
    const SimPageList lists[] = {
        {"checks", sim_judge_count(world), 100000, rank_check, write_check},
        {"lines", sim_story_count(world->story), 400000, rank_line, write_line},
        values != NULL
            ? (SimPageList){"episodes", sim_app_periods(world)->len, 150000, rank_period,
                            write_period}
            : (SimPageList){"episodes", sim_invariants_episode_count(world->invariants), 150000,
                            NULL, write_episode},
        {"struck", sim_judge_tally(world)->outages->len, 50000, rank_struck, write_struck},
        {"faults", sim_faults_span_count(world), 120000, rank_fault, write_fault},
        {"messages", world->recording->messages->len, 200000, rank_message, write_message},
        {"losses", sim_judge_tally(world)->lost->len, 20000, rank_loss, write_loss},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(lists); i++) {
        sim_page_list(json, &lists[i], &run);
    }
    cli_json_uint(json, "unrecorded",
                  sim_story_dropped(world->story) + world->recording->dropped);
}

static void
add_names(GString *json, const SimWorld *world)
{
    const SimScenario *scenario = world->scenario;
    g_autoptr(GPtrArray) values = world->app != NULL ? sim_report_app_names(world) : NULL;

    cli_json_array(json, "nodes");
    for (uint32_t i = 0; i < world->host_count; i++) {
        cli_json_array(json, NULL);
        sim_page_text(json, NULL, world->hosts[i].spec->name);
        add_index(json, NULL, world->hosts[i].spec->site);
        cli_json_end_array(json);
    }
    cli_json_end_array(json);
    cli_json_array(json, "sites");
    for (unsigned i = 0; i < scenario->site_count; i++) {
        sim_page_text(json, NULL, scenario->sites[i].name);
    }
    cli_json_end_array(json);
    cli_json_array(json, "shards");
    for (guint i = 0; values != NULL && i < values->len; i++) {
        sim_page_text(json, NULL, values->pdata[i]);
    }
    for (uint32_t i = 0; values == NULL && i < sim_roster_count(world->names, SIM_ROSTER_SHARD);
         i++) {
        sim_page_text(json, NULL, sim_roster_text(world->names, SIM_ROSTER_SHARD, i));
    }
    cli_json_end_array(json);
    cli_json_array(json, "messageTypes");
    for (unsigned type = 0; type < ORR_MESSAGE_TYPES; type++) {
        sim_page_text(json, NULL, sim_tracing_message_name(world, type));
    }
    cli_json_end_array(json);
}

/* The lines of the text report that say what ran, and how. */
static void
add_setup(GString *json, const SimWorld *world)
{
    char *text = NULL;
    size_t size = 0;
    FILE *stream = open_memstream(&text, &size);

    if (stream != NULL) {
        sim_report_setup(stream, world);
        (void)fclose(stream);
    }
    sim_page_text(json, "setup", text);
    free(text);
}

GString *
sim_page_of_run(SimWorld *world, const SimBeliefs *beliefs, const SimReportFacts *facts)
{
    const SimLosses *losses = &sim_judge_tally(world)->losses;
    g_autofree char *seed = g_strdup_printf("%" G_GUINT64_FORMAT, facts->result->seed);
    GString *json = sim_page_begin("run");

    sim_page_text(json, "name", world->scenario->name);
    sim_page_text(json, "variant", world->scenario->variant);
    sim_page_text(json, "path", world->scenario->path);
    sim_page_text(json, "source", world->scenario->source);
    sim_page_text(json, "seed", seed);
    sim_page_text(json, "repeat", facts->options->repeat);
    sim_page_text(json, "unserved", world->judge->unserved);
    sim_page_text(json, "server", sim_report_server(world));
    add_setup(json, world);
    cli_json_bool(json, "live", world->live != NULL);
    cli_json_bool(json, "app", world->app != NULL);
    cli_json_bool(json, "formed", !world->never_formed);
    cli_json_bool(json, "expects", sim_report_expects(world->scenario));
    cli_json_digest(json, "digest", facts->result->digest);
    cli_json_int(json, "exitCode", facts->result->exit_code);
    sim_page_time(json, "end", world, world->now_ns);
    cli_json_uint(json, "acknowledged", losses->acknowledged);
    cli_json_uint(json, "lost", losses->lost);
    cli_json_uint(json, "lostInLedger", losses->lost_in_ledger);
    cli_json_uint(json, "keysUnknown", losses->keys_unknown);
    cli_json_bool(json, "ledger", sim_report_has_ledger(world));
    sim_page_add_outage(json, &facts->result->harm);
    sim_page_addresses(json, world->scenario->source);
    add_names(json, world);
    add_lists(json, world);
    sim_page_add_clients(json, world);
    sim_beliefs_write(beliefs, json);
    return json;
}
