/* The results as text for a terminal, and as JSON. */
#include <orrery/slots.h>

#include "cli/json.h"
#include "cli/table.h"
#include "cli/text.h"
#include "monitor.h"

#define SPARK_WIDTH 40u
#define AUDITS_LISTED 10

/* The log of `coordination: raft`, as the nodes that are up see it. */
typedef struct RaftSurvey {
    bool is_used;
    const char *leader; /* of the greatest term, or NULL */
    uint64_t term;
    uint64_t applied; /* at the foremost node */
    uint64_t lag;     /* at the hindmost */
    unsigned voters;
    unsigned voters_up;
} RaftSurvey;

/* Sums and extremes over the nodes. */
typedef struct Survey {
    unsigned nodes;
    unsigned shards; /* primaries with slots */
    unsigned open_slots;
    unsigned replicas_min;
    unsigned replicas_max;
    unsigned share_host;
    unsigned share_zone;
    unsigned links_down;
    double fullest;           /* the largest share of maxmemory; 0: no node has a limit */
    double most[ORR_FIGURES]; /* among the shards */
    double sum[ORR_FIGURES];
    unsigned count[ORR_FIGURES];
    RaftSurvey raft;
} Survey;

static const OrrFigure BALANCED[] = {ORR_FIGURE_SLOTS, ORR_FIGURE_KEYS, ORR_FIGURE_OPS};

const char *
sim_report_title(OrrFigure figure)
{
    static const char *const titles[ORR_FIGURES] = {
        "nodes up", "slots served", "operations/s", "p50", "p99",  "round trip",
        "memory",   "connections",  "hit rate",     "lag", "keys", "MOVED/s"};

    return titles[figure];
}

char *
sim_report_value(OrrFigure figure, int64_t value)
{
    if (value < 0) {
        return g_strdup("-");
    }
    if (figure == ORR_FIGURE_HIT_PPM) {
        return g_strdup_printf("%.1f %%", (double)value / 1e4);
    }
    if (figure == ORR_FIGURE_MEMORY_BYTES || figure == ORR_FIGURE_LAG_BYTES) {
        static const char *const units[] = {"B", "kB", "MB", "GB", "TB"};
        unsigned unit = MIN((g_bit_storage((gulong)value | 1) - 1) / 10, 4);

        return g_strdup_printf("%.*f %s", unit > 0,
                               (double)value / (double)(INT64_C(1) << 10 * unit), units[unit]);
    }
    if (g_str_has_suffix(orr_figure_name(figure), "_us")) {
        return value < 1000 ? g_strdup_printf(SIM_I64 " us", value)
                            : g_strdup_printf("%.1f ms", (double)value / 1e3);
    }
    return g_strdup_printf(SIM_I64, value);
}

char *
sim_report_anomaly(const OrrAnomaly *anomaly)
{
    GString *text = g_string_new("");

    sim_text_bytes(
        text, orr_bytes_of_string(anomaly->node[0] != '\0' ? anomaly->node : "the cluster"));
    sim_text_bytes(g_string_append_c(text, ' '), orr_bytes_of_string(anomaly->text));
    return g_string_free(text, FALSE);
}

char *
sim_report_summary(const OrrAlert *alert)
{
    g_autofree char *cause = sim_report_anomaly(&alert->cause);
    g_autofree char *impact = sim_report_anomaly(&alert->impact);

    return alert->impact.severity != ORR_SEVERITY_OK ? g_strdup_printf("%s; %s", impact, cause)
                                                     : g_steal_pointer(&cause);
}

void
sim_report_time(GString *json, const char *name, int64_t wall_ms)
{
    g_autoptr(GString) time = g_string_new("");

    sim_text_time(time, wall_ms);
    cli_json_text(json, name, wall_ms != 0 ? time->str : NULL);
}

/* The first anomaly of the highest severity, or NULL. */
static const OrrAnomaly *
find_worst(const OrrHealth *health)
{
    const OrrAnomaly *worst = orr_health_anomaly(health, 0);
    const OrrAnomaly *anomaly = NULL;

    for (size_t i = 1; worst != NULL && (anomaly = orr_health_anomaly(health, i)) != NULL;
         i++) {
        worst = anomaly->severity > worst->severity ? anomaly : worst;
    }
    return worst;
}

OrrSeverity
sim_report_severity(const OrrHealth *health)
{
    const OrrAnomaly *worst = find_worst(health);

    return worst != NULL ? worst->severity : ORR_SEVERITY_OK;
}

/* A node that was cut off may still take itself for a voter, so the newest list counts. */
static unsigned
count_voters_up(const OrrHealth *health, const OrrHealthRaft *newest)
{
    const OrrHealthNode *node = NULL;
    unsigned count = 0;

    for (size_t i = 0; (node = orr_health_node(health, i)) != NULL; i++) {
        for (uint32_t k = 0; k < newest->voters && node->figure[ORR_FIGURE_UP] == 1; k++) {
            count += orr_id_equal(&newest->voter[k], &node->member.id);
        }
    }
    return count;
}

static RaftSurvey
raft_survey_of(const OrrHealth *health)
{
    RaftSurvey survey = {0};
    uint64_t least = UINT64_MAX;
    const OrrHealthNode *node = NULL;

    for (size_t i = 0; (node = orr_health_node(health, i)) != NULL; i++) {
        const OrrHealthRaft *raft = &node->sample.raft;

        survey.is_used |= raft->is_used;
        if (node->figure[ORR_FIGURE_UP] != 1 || raft->applied == 0) {
            continue;
        }
        if (raft->term > survey.term) {
            survey.term = raft->term;
            survey.leader = NULL;
        }
        if (raft->leads && raft->term == survey.term) {
            survey.leader = node->member.name;
        }
        if (raft->applied > survey.applied) {
            survey.applied = raft->applied;
            survey.voters = raft->voters;
            survey.voters_up = count_voters_up(health, raft);
        }
        least = MIN(least, raft->applied);
        survey.lag = MAX(survey.lag, MAX(raft->lag, survey.applied - least));
    }
    return survey;
}

static Survey
survey_of(const OrrHealth *health)
{
    Survey survey = {.raft = raft_survey_of(health)};
    const OrrHealthNode *node = NULL;

    for (; (node = orr_health_node(health, survey.nodes)) != NULL; survey.nodes++) {
        const OrrHealthSample *sample = &node->sample;

        survey.open_slots += sample->open_slots;
        survey.share_host += node->shares_host;
        survey.share_zone += node->shares_zone;
        survey.links_down += sample->link_down && !orr_id_is_none(&node->member.primary);
        if (sample->memory_max_bytes > 0) {
            survey.fullest = MAX(survey.fullest, (double)sample->memory_bytes /
                                                     (double)sample->memory_max_bytes);
        }
        if (node->member.slots == 0) {
            continue;
        }
        survey.replicas_min =
            survey.shards++ == 0 ? node->replicas : MIN(survey.replicas_min, node->replicas);
        survey.replicas_max = MAX(survey.replicas_max, node->replicas);
        for (size_t i = 0; i < ORR_FIGURES; i++) {
            double value = i == ORR_FIGURE_SLOTS ? node->member.slots : (double)node->figure[i];

            survey.most[i] = MAX(survey.most[i], value);
            survey.sum[i] += MAX(value, 0);
            survey.count[i] += value >= 0;
        }
    }
    return survey;
}

/* The largest shard over the mean; 1 if all have nothing. */
static double
imbalance(const Survey *survey, OrrFigure figure)
{
    return survey->sum[figure] > 0
               ? survey->most[figure] * survey->count[figure] / survey->sum[figure]
               : 1;
}

static void
write_figures(const OrrHealth *health, const Survey *survey, GString *text)
{
    g_autoptr(GPtrArray) values = g_ptr_array_new_with_free_func(g_free);

    for (OrrFigure figure = 0; figure < ORR_FIGURES; figure++) {
        g_ptr_array_add(values, sim_report_value(figure, orr_health_figure(health, figure)));
    }
    const char *const *value = (const char *const *)values->pdata;

    g_string_append_printf(text, "nodes     %s of %u up\n", value[ORR_FIGURE_UP],
                           survey->nodes);
    g_string_append_printf(text, "slots     %s of %u served, %u open\n",
                           value[ORR_FIGURE_SLOTS], ORR_SLOT_COUNT, survey->open_slots);
    g_string_append_printf(text, "replicas  %u", survey->replicas_min);
    if (survey->replicas_max > survey->replicas_min) {
        g_string_append_printf(text, " to %u", survey->replicas_max);
    }
    g_string_append_printf(
        text, " for each primary; on the host of another copy: %u, in its zone: %u\n",
        survey->share_host, survey->share_zone);
    g_string_append_printf(text, "lag       %s at most, links down: %u\n",
                           value[ORR_FIGURE_LAG_BYTES], survey->links_down);
    g_string_append_printf(text, "latency   p50 %s, p99 %s; slowest round trip %s\n",
                           value[ORR_FIGURE_P50_US], value[ORR_FIGURE_P99_US],
                           value[ORR_FIGURE_ROUND_TRIP_US]);
    g_string_append_printf(text, "load      %s operations/s, hit rate %s, %s connections\n",
                           value[ORR_FIGURE_OPS], value[ORR_FIGURE_HIT_PPM],
                           value[ORR_FIGURE_CONNECTIONS]);
    g_string_append_printf(text, "memory    %s, %s keys", value[ORR_FIGURE_MEMORY_BYTES],
                           value[ORR_FIGURE_KEYS]);
    if (survey->fullest > 0) {
        g_string_append_printf(text, "; the fullest node has %.0f %% of maxmemory",
                               100 * survey->fullest);
    }
    g_string_append_printf(
        text, "\nbalance   largest shard / mean: slots %.2f, keys %.2f, load %.2f\n",
        imbalance(survey, ORR_FIGURE_SLOTS), imbalance(survey, ORR_FIGURE_KEYS),
        imbalance(survey, ORR_FIGURE_OPS));
}

static void
write_raft(const RaftSurvey *raft, GString *text)
{
    if (!raft->is_used) {
        return;
    }
    if (raft->applied == 0) {
        g_string_append(text, "raft      no log yet\n");
        return;
    }
    sim_text_bytes(g_string_append(text, "raft      "),
                   orr_bytes_of_string(raft->leader != NULL ? raft->leader : "nobody"));
    g_string_append_printf(
        text, " leads term " SIM_U64 "; %u of %u voters up; lag " SIM_U64 " entries at most\n",
        raft->term, raft->voters_up, raft->voters, raft->lag);
}

static const char *
advice_of(const OrrHealth *health, const Survey *survey)
{
    const OrrAnomaly *worst = find_worst(health);

    if (worst != NULL) {
        return orr_anomaly_advice(worst->kind);
    }
    if (survey->replicas_max == 0) {
        return "Nothing urgent. Add replicas, or each failure takes slots away";
    }
    if (survey->share_host + survey->share_zone > 0) {
        return "Nothing urgent. Put the copies of a shard on different hosts and in different "
               "zones";
    }
    return "Nothing";
}

static void
json_figure(GString *json, const char *name, int64_t value)
{
    if (value < 0) {
        cli_json_null(json, name);
    } else {
        cli_json_int(json, name, value);
    }
}

static void
json_nodes(const OrrHealth *health, GString *json)
{
    const OrrHealthNode *node = NULL;
    char id[ORR_ID_HEX_SIZE + 1];

    cli_json_array(json, "nodes");
    for (size_t i = 0; (node = orr_health_node(health, i)) != NULL; i++) {
        cli_json_object(json, NULL);
        sim_text_member(json, "node", node->member.name);
        orr_id_format(&node->member.id, id);
        cli_json_text(json, "id", id);
        orr_id_format(&node->member.primary, id);
        cli_json_text(json, "primary", orr_id_is_none(&node->member.primary) ? NULL : id);
        sim_text_member(json, "zone", node->sample.zone);
        cli_json_uint(json, "replicas", node->replicas);
        cli_json_uint(json, "open_slots", node->sample.open_slots);
        cli_json_bool(json, "shares_host", node->shares_host);
        cli_json_bool(json, "shares_zone", node->shares_zone);
        for (OrrFigure figure = 0; figure < ORR_FIGURES; figure++) {
            json_figure(json, orr_figure_name(figure), node->figure[figure]);
        }
        cli_json_end_object(json);
    }
    cli_json_end_array(json);
}

static void
json_raft(const RaftSurvey *raft, GString *json)
{
    if (!raft->is_used) {
        return;
    }
    cli_json_object(json, "raft");
    if (raft->leader != NULL) {
        sim_text_member(json, "leader", raft->leader);
    } else {
        cli_json_null(json, "leader");
    }
    cli_json_uint(json, "term", raft->term);
    cli_json_uint(json, "voters", raft->voters);
    cli_json_uint(json, "voters_up", raft->voters_up);
    cli_json_uint(json, "applied", raft->applied);
    cli_json_uint(json, "lag", raft->lag);
    cli_json_end_object(json);
}

static void
json_cluster(const OrrHealth *health, const Survey *survey, GString *json)
{
    cli_json_text(json, "status", orr_severity_name(sim_report_severity(health)));
    cli_json_text(json, "advice", advice_of(health, survey));
    for (OrrFigure figure = 0; figure < ORR_FIGURES; figure++) {
        json_figure(json, orr_figure_name(figure), orr_health_figure(health, figure));
    }
    cli_json_uint(json, "open_slots", survey->open_slots);
    cli_json_object(json, "balance");
    for (size_t i = 0; i < G_N_ELEMENTS(BALANCED); i++) {
        cli_json_real(json, orr_figure_name(BALANCED[i]), "%.3f",
                      imbalance(survey, BALANCED[i]));
    }
    cli_json_end_object(json);
    json_raft(&survey->raft, json);
    json_nodes(health, json);
}

void
sim_report_cluster(const OrrHealth *health, bool verbose, GString *text, GString *json)
{
    Survey survey = survey_of(health);
    g_autoptr(GString) list = g_string_new("");
    const OrrAnomaly *worst = find_worst(health);
    g_autofree char *first = worst != NULL ? sim_report_anomaly(worst) : NULL;
    const OrrAnomaly *anomaly = NULL;
    size_t count = 0;

    json_cluster(health, &survey, json);
    cli_json_array(json, "anomalies");
    for (; (anomaly = orr_health_anomaly(health, count)) != NULL; count++) {
        g_autofree char *line = sim_report_anomaly(anomaly);

        g_string_append_printf(list, "%s%-9s %s: %s\n", count == 0 ? "\n" : "",
                               orr_severity_name(anomaly->severity),
                               orr_anomaly_name(anomaly->kind), line);
        cli_json_object(json, NULL);
        cli_json_text(json, "kind", orr_anomaly_name(anomaly->kind));
        cli_json_text(json, "severity", orr_severity_name(anomaly->severity));
        sim_text_member(json, "node", anomaly->node);
        cli_json_text(json, "summary", line);
        cli_json_text(json, "advice", orr_anomaly_advice(anomaly->kind));
        cli_json_end_object(json);
    }
    cli_json_end_array(json);
    g_string_append_printf(text, "%-9s %s", orr_severity_name(sim_report_severity(health)),
                           first != NULL ? first : "no anomaly");
    if (count > 1) {
        g_string_append_printf(text, " (and %zu more%s)", count - 1,
                               verbose ? "" : ": see --verbose");
    }
    write_figures(health, &survey, g_string_append_c(text, '\n'));
    write_raft(&survey.raft, text);
    g_string_append_printf(text, "to do     %s.\n%s", advice_of(health, &survey),
                           verbose ? list->str : "");
}

/* ---- the history */

static void
add_value(CliTable *table, OrrFigure figure, int64_t value)
{
    g_autofree char *text = sim_report_value(figure, value);

    cli_table_add(table, "%s", text);
}

static void
add_trend(CliTable *table, const SimTrends *trends, OrrFigure figure)
{
    static const char *const bars[] = {"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
    g_autoptr(GString) spark = g_string_new("");
    unsigned width = MIN(trends->count, SPARK_WIDTH);
    int64_t least = ORR_HEALTH_UNKNOWN;
    int64_t most = ORR_HEALTH_UNKNOWN;
    int64_t last = ORR_HEALTH_UNKNOWN;

    for (unsigned i = 0; i < trends->count; i++) {
        int64_t value = trends->value[figure][i];

        last = value >= 0 ? value : last;
        least = least < 0 ? last : MIN(least, last);
        most = MAX(most, value);
    }
    for (unsigned i = 0; i < width; i++) {
        int64_t value = sim_trends_join(trends, figure, i * trends->count / width,
                                        (i + 1) * trends->count / width - 1);

        g_string_append(
            spark, value < 0 ? " " : bars[(int)(7 * (double)value / (double)MAX(most, 1))]);
    }
    cli_table_add(table, "%s", sim_report_title(figure));
    cli_table_add(table, "%s", spark->str);
    add_value(table, figure, least);
    add_value(table, figure, most);
    add_value(table, figure, last);
}

void
sim_report_trends(const SimTrends *trends, GString *text, GString *json)
{
    static const CliColumn columns[] = {{"trend", CLI_LEFT, 0, 0},
                                        {"", CLI_LEFT, 2, 0},
                                        {"least", CLI_RIGHT, 2, 0},
                                        {"most", CLI_RIGHT, 2, 0},
                                        {"last", CLI_RIGHT, 2, 0}};
    CliTable *table = cli_table_new(columns, G_N_ELEMENTS(columns));

    sim_text_time(g_string_append(text, "\nsince "), trends->from_ms);
    cli_table_add_titles(table);
    cli_json_object(json, "trends");
    sim_report_time(json, "from", trends->from_ms);
    cli_json_int(json, "step_ms", trends->step_ms);
    for (OrrFigure figure = 0; figure < ORR_FIGURES; figure++) {
        add_trend(table, trends, figure);
        cli_json_array(json, orr_figure_name(figure));
        for (unsigned i = 0; i < trends->count; i++) {
            json_figure(json, NULL, trends->value[figure][i]);
        }
        cli_json_end_array(json);
    }
    cli_json_end_object(json);
    cli_table_append(table, g_string_append_c(text, '\n'));
}

void
sim_report_alert_json(const OrrAlert *alert, GString *json)
{
    g_autofree char *summary = sim_report_summary(alert);
    g_autofree char *first = sim_report_anomaly(&alert->first);

    cli_json_uint(json, "id", alert->id);
    cli_json_text(json, "kind", orr_anomaly_name(alert->cause.kind));
    cli_json_text(json, "severity", orr_severity_name(alert->severity));
    sim_text_member(json, "node", alert->cause.node);
    cli_json_text(json, "summary", summary);
    cli_json_text(json, "advice", orr_anomaly_advice(alert->cause.kind));
    cli_json_uint(json, "anomalies", alert->anomalies);
    sim_report_time(json, "began", alert->began_ms);
    cli_json_text(json, "began_with", first);
    sim_report_time(json, "ended", alert->ended_ms);
    cli_json_bool(json, "acknowledged", alert->acknowledged);
    cli_json_bool(json, "silenced", alert->silenced);
}

static void
add_alert(CliTable *table, const OrrAlert *alert)
{
    g_autofree char *summary = sim_report_anomaly(&alert->cause);
    g_autofree char *first = sim_report_anomaly(&alert->first);
    g_autoptr(GString) began = g_string_new("");

    sim_text_time(began, alert->began_ms);
    cli_table_add(table, SIM_U64, alert->id);
    cli_table_add(table, "%s", began->str);
    if (alert->ended_ms != 0) {
        cli_table_add(table, "recovered after " SIM_I64 " s",
                      (alert->ended_ms - alert->began_ms) / 1000);
    } else {
        cli_table_add(table, "%s",
                      alert->silenced       ? "silenced"
                      : alert->acknowledged ? "acknowledged"
                                            : "firing");
    }
    cli_table_add(table, "%s", orr_severity_name(alert->severity));
    if (strcmp(first, summary) == 0) {
        cli_table_add(table, "%s: %s", orr_anomaly_name(alert->cause.kind), summary);
    } else {
        cli_table_add(table, "%s: %s; later %s: %s", orr_anomaly_name(alert->first.kind), first,
                      orr_anomaly_name(alert->cause.kind), summary);
    }
}

static void
report_silences(SimStore *store, GString *text, GString *json)
{
    g_autoptr(sqlite3_stmt) query = sim_store_query(
        store, "SELECT what, until_ms FROM silences WHERE until_ms > ? ORDER BY what", "n",
        sim_wall_ms());

    cli_json_array(json, "silences");
    while (sim_store_next(store, query)) {
        sim_text_bytes(g_string_append(text, "silence of "),
                       orr_bytes_of_string(sim_store_text(query, 0)));
        sim_text_time(g_string_append(text, " until "), sqlite3_column_int64(query, 1));
        g_string_append_c(text, '\n');
        cli_json_object(json, NULL);
        sim_text_member(json, "what", sim_store_text(query, 0));
        sim_report_time(json, "until", sqlite3_column_int64(query, 1));
        cli_json_end_object(json);
    }
    cli_json_end_array(json);
}

void
sim_report_alerts(SimStore *store, int64_t since_ms, GString *text, GString *json)
{
    static const CliColumn columns[] = {{"alert", CLI_RIGHT, 0, 0},
                                        {"began", CLI_LEFT, 2, 0},
                                        {"state", CLI_LEFT, 2, 0},
                                        {"severity", CLI_LEFT, 2, 0},
                                        {"cause", CLI_LEFT, 2, 0}};
    g_autoptr(GArray) alerts = sim_store_alerts(store, since_ms);
    CliTable *table = cli_table_new(columns, G_N_ELEMENTS(columns));

    if (alerts->len > 0) {
        cli_table_add_titles(table);
    } else {
        cli_table_add_line(table, "no alerts");
    }
    cli_json_array(json, "alerts");
    for (guint i = 0; i < alerts->len; i++) {
        add_alert(table, &g_array_index(alerts, OrrAlert, i));
        cli_json_object(json, NULL);
        sim_report_alert_json(&g_array_index(alerts, OrrAlert, i), json);
        cli_json_end_object(json);
    }
    cli_json_end_array(json);
    cli_table_append(table, text);
    report_silences(store, text, json);
}

void
sim_report_audits(SimStore *store, int64_t since_ms, GString *text, GString *json)
{
    g_autoptr(sqlite3_stmt) query = sim_store_query(
        store,
        "SELECT * FROM (SELECT began_ms, result, compared, different FROM audits"
        " WHERE began_ms >= ? ORDER BY began_ms DESC LIMIT ?) ORDER BY began_ms",
        "nn", since_ms, (int64_t)AUDITS_LISTED);

    cli_json_array(json, "audits");
    while (sim_store_next(store, query)) {
        int64_t compared = sqlite3_column_int64(query, 2);
        int64_t different = sqlite3_column_int64(query, 3);

        sim_text_time(g_string_append(text, "audit of "), sqlite3_column_int64(query, 0));
        sim_text_bytes(g_string_append(text, ": "),
                       orr_bytes_of_string(sim_store_text(query, 1)));
        g_string_append_printf(text, ", " SIM_I64 " keys compared, " SIM_I64 " different\n",
                               compared, different);
        cli_json_object(json, NULL);
        sim_report_time(json, "began", sqlite3_column_int64(query, 0));
        sim_text_member(json, "result", sim_store_text(query, 1));
        cli_json_int(json, "compared", compared);
        cli_json_int(json, "different", different);
        cli_json_end_object(json);
    }
    cli_json_end_array(json);
}
