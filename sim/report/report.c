#include "report.h"
#include "client.h"
#include "judge_state.h"
#include "live.h"
#include "setting.h"

#include "data/replication_kind.h"

#include <glib.h>
#include <inttypes.h>

/* Without -v, a long story keeps all faults, and so many decisions: */
#define FIRST_SHOWN 40u  /* at its start */
#define BEFORE_SHOWN 30u /* before each failed check, and before its end */
#define GAP_MIN 4u       /* Fewer lines than this are not left out. */

static const char *
paint(bool color, const char *code)
{
    return color ? code : "";
}

void
sim_report_time(const SimWorld *world, OrrTime at, char *text, size_t size)
{
    OrrTime time = sim_world_scenario_ns(world, at) / ORR_NS_PER_MS;
    bool negative = time < 0;

    time = negative ? -time : time;
    g_snprintf(text, (gulong)size, "%s%" PRId64 ".%03" PRId64, negative ? "-" : "", time / 1000,
               time % 1000);
}

void
sim_report_value(SimUnit unit, int64_t value, char *text, size_t size)
{
    switch (unit) {
    case SIM_UNIT_NS:
        if (value >= ORR_NS_PER_S || value == 0) {
            g_snprintf(text, (gulong)size, "%.3f s", (double)value / 1e9);
        } else {
            g_snprintf(text, (gulong)size, "%.3f ms", (double)value / 1e6);
        }
        break;
    case SIM_UNIT_PPM:
        g_snprintf(text, (gulong)size, value > 2000000 ? "%.2f x" : "%.3f %%",
                   value > 2000000 ? (double)value / 1e6 : (double)value / 1e4);
        break;
    case SIM_UNIT_BYTES:
        if (value >= 10000000) {
            g_snprintf(text, (gulong)size, "%.1f MB", (double)value / 1e6);
        } else {
            g_snprintf(text, (gulong)size, "%" PRId64 " B", value);
        }
        break;
    case SIM_UNIT_RATE:
        g_snprintf(text, (gulong)size, "%.2f /s", (double)value / 1e6);
        break;
    case SIM_UNIT_COUNT:
        g_snprintf(text, (gulong)size, "%" PRId64, value);
        break;
    }
}

static bool
is_name(const SimScenario *scenario, const char *word)
{
    bool found = g_ascii_isalpha(word[0]) && word[1] == '\0';

    for (unsigned i = 0; i < scenario->node_count && !found; i++) {
        found = strcmp(scenario->nodes[i].name, word) == 0;
    }
    for (unsigned i = 0; i < scenario->shard_count && !found; i++) {
        found = strcmp(scenario->shards[i].name, word) == 0;
    }
    return found;
}

char *
sim_report_note_pattern(const SimScenario *scenario, const char *note)
{
    g_auto(GStrv) words = g_strsplit_set(note, " ,;", -1);
    GString *pattern = g_string_new(NULL);

    for (guint i = 0; words[i] != NULL; i++) {
        bool varies = strpbrk(words[i], "0123456789") != NULL || is_name(scenario, words[i]);

        if (words[i][0] != '\0' && !(varies && g_str_has_suffix(pattern->str, " #"))) {
            g_string_append_printf(pattern, " %s", varies ? "#" : words[i]);
        }
    }
    return g_string_free(pattern, FALSE);
}

/* ---- head */

/* The value of a setting, as a scenario has it. The caller frees it. */
static char *
setting_text(const OrrSettings *settings, const char *name)
{
    const ConfigSetting *setting = config_setting_find(name);

    return config_setting_format(setting, config_setting_get(setting, settings));
}

const char *
sim_report_server(const SimWorld *world)
{
    return world->live != NULL ? sim_live_server(world->live)
                               : sim_scenario_server(world->scenario);
}

bool
sim_report_has_ledger(const SimWorld *world)
{
    return world->live != NULL ? sim_live_is_orreryd(world->live)
                               : world->scenario->settings.like == ORR_LIKE_ORRERYD;
}

void
sim_report_setup(FILE *out, const SimWorld *world)
{
    const OrrSettings *settings = &world->scenario->settings;
    g_autofree char *coordination = setting_text(settings, "coordination");
    g_autofree char *voters = setting_text(settings, "voters");
    g_autofree char *replication = setting_text(settings, "replication");
    bool runs_our_code = world->live == NULL || sim_live_is_orreryd(world->live);

    if (world->app != NULL) {
        sim_report_app_setup(out, world);
        return;
    }
    fprintf(out, "%s: ", sim_report_server(world));
    if (runs_our_code) {
        bool is_raft =
            settings->coordination == ORR_COORDINATION_RAFT; /* It ignores `voters`. */

        fprintf(out, "%s%s%s, %s, ", coordination, is_raft ? "" : ", voters ",
                is_raft ? "" : voters,
                orr_replication_kind(settings)->merges ? "lww" : replication);
    }
    fprintf(out, "node timeout %.3g s\n", (double)settings->node_timeout_ns / 1e9);
    if (world->live != NULL) {
        sim_live_notes(world->live, out);
    }
    if (world->scenario->unused_settings != NULL && runs_our_code) {
        fprintf(out, "settings without effect here: %s\n", world->scenario->unused_settings);
    }
}

static void
print_head(FILE *out, const SimWorld *world, const SimReportFacts *facts)
{
    const SimScenario *scenario = world->scenario;
    bool color = facts->options->color;

    fprintf(out, "%s%s%s\n", paint(color, SIM_COLOR_BOLD), scenario->name,
            paint(color, SIM_COLOR_OFF));
    fprintf(out, "%s  seed %" PRIu64 "  %u nodes", scenario->path, facts->options->seed,
            scenario->node_count);
    if (world->app == NULL) {
        fprintf(out, ", %u shards, %u clients", scenario->shard_count,
                sim_clients_count(world));
    }
    fputc('\n', out);
    sim_report_setup(out, world);
    if (scenario->shows != NULL) {
        fprintf(out, "%s%s%s\n", paint(color, SIM_COLOR_DIM), scenario->shows,
                paint(color, SIM_COLOR_OFF));
    }
}

/* ---- timeline */

static bool
is_shown(const SimLine *line, int verbosity)
{
    return line->kind != SIM_LINE_DECIDED || verbosity > 0 ||
           sim_story_is_notable(line->trace.kind);
}

static void
print_line(FILE *out, const SimWorld *world, const SimLine *line, bool color)
{
    static const char *const marks[] = {"·", "!", "▸", "✗"};
    static const char *const colors[] = {SIM_COLOR_DIM, SIM_COLOR_YELLOW, "", SIM_COLOR_RED};
    char text[600];
    char time[32];

    sim_story_tell(world->story, line, text, sizeof text);
    sim_report_time(world, line->at_ns, time, sizeof time);
    fprintf(out, "%s%10s %s %s", paint(color, colors[line->kind]), time, marks[line->kind],
            text);
    if (line->last_ns - line->at_ns > SIM_STORY_MOMENT_NS) {
        sim_report_time(world, line->last_ns, time, sizeof time);
        fprintf(out, ", until %s", time);
    }
    fprintf(out, "%s\n", paint(color, SIM_COLOR_OFF));
}

/* For each of the lines: a short report keeps it. */
static bool *
choose_lines(const GPtrArray *lines)
{
    bool *kept = g_new0(bool, lines->len + 1);
    unsigned wanted = BEFORE_SHOWN;

    for (guint i = lines->len; i-- > 0;) {
        const SimLine *line = lines->pdata[i];

        kept[i] = line->kind != SIM_LINE_DECIDED || i < FIRST_SHOWN || wanted > 0;
        if (line->kind == SIM_LINE_FAILED) {
            wanted = BEFORE_SHOWN;
        } else if (line->kind == SIM_LINE_DECIDED && wanted > 0) {
            wanted--;
        }
    }
    return kept;
}

static void
print_timeline(FILE *out, const SimWorld *world, const SimReportFacts *facts)
{
    int verbosity = facts->options->verbosity;
    g_autoptr(GPtrArray) lines = g_ptr_array_new();
    g_autofree bool *kept = NULL;

    for (size_t i = 0; i < sim_story_count(world->story); i++) {
        const SimLine *line = sim_story_at(world->story, i);

        if (is_shown(line, verbosity)) {
            g_ptr_array_add(lines, (gpointer)(uintptr_t)line);
        }
    }
    kept = choose_lines(lines);
    fprintf(out, "\nwhat happened (seconds)\n");
    for (guint i = 0; i < lines->len;) {
        guint gap = 0;

        while (verbosity <= 0 && i + gap < lines->len && !kept[i + gap]) {
            gap++;
        }
        if (gap >= GAP_MIN) {
            fprintf(out, "%10s   … and %u more lines (-v shows them all)\n", "", gap);
            i += gap;
        } else {
            print_line(out, world, lines->pdata[i++], facts->options->color);
        }
    }
    if (sim_story_dropped(world->story) > 0) {
        fprintf(out, "%10s   … and %" PRIu64 " that were not recorded\n", "",
                sim_story_dropped(world->story));
    }
}

/* ---- expectations */

static void
print_measured(FILE *out, const SimWorld *world, const SimMeasured *measured, bool color)
{
    static const char *const marks[] = {"✓", "✗", "?", "–"};
    static const char *const colors[] = {SIM_COLOR_GREEN, SIM_COLOR_RED, SIM_COLOR_YELLOW,
                                         SIM_COLOR_DIM};
    char value[64] = "";
    char time[32];

    fprintf(out, "  %s%s%s %s", paint(color, colors[measured->verdict]),
            marks[measured->verdict], paint(color, SIM_COLOR_OFF), measured->text);
    if (measured->has_value) {
        sim_report_value(measured->unit, measured->value, value, sizeof value);
        fprintf(out, "  %s[%s]%s", paint(color, SIM_COLOR_CYAN), value,
                paint(color, SIM_COLOR_OFF));
    }
    if (measured->verdict == SIM_VERDICT_FAILED && measured->at_ns >= 0) {
        sim_report_time(world, measured->at_ns, time, sizeof time);
        fprintf(out, "  at %s s", time);
    }
    if (measured->note != NULL && measured->verdict != SIM_VERDICT_HELD) {
        fprintf(out, "\n      %s%s%s%s", paint(color, SIM_COLOR_DIM),
                measured->unseen ? "not checked: " : "", measured->note,
                paint(color, SIM_COLOR_OFF));
    }
    fputc('\n', out);
}

static void
print_expectations(FILE *out, const SimWorld *world, const SimReportFacts *facts)
{
    fprintf(out, "\nwhat had to hold\n");
    for (size_t i = 0; i < sim_judge_count(world); i++) {
        const SimMeasured *measured = sim_judge_measured(world, i);

        /* A check that `unless` has skipped has a time; one of another mode has none. */
        if (measured->verdict != SIM_VERDICT_SKIPPED || measured->unseen ||
            measured->at_ns >= 0 || facts->options->verbosity > 0) {
            print_measured(out, world, measured, facts->options->color);
        }
    }
}

/* ---- verdict */

static const char *
verdict_text(int exit_code)
{
    switch (exit_code) {
    case SIM_EXIT_HELD:
        return "all held";
    case SIM_EXIT_UNSAFE:
        return "UNSAFE: a safety check failed";
    case SIM_EXIT_LATE:
        return "LATE: a liveness check failed";
    default:
        return "UNDECIDED: a check could not decide";
    }
}

bool
sim_report_expects(const SimScenario *scenario)
{
    bool expects = false;

    for (unsigned i = 0; i < scenario->expectation_count; i++) {
        expects |= !sim_sentence_only_measures(&scenario->expectations[i].check);
    }
    for (unsigned i = 0; i < scenario->action_count; i++) {
        expects |= scenario->timeline[i].command.kind == SIM_COMMAND_EXPECT;
    }
    return expects;
}

/* "All held" alone would hide that the cluster is down, or that nothing was asked of it. */
static void
print_doubts(FILE *out, const SimWorld *world)
{
    const char *joint = ", but";
    unsigned unseen = 0;

    for (size_t i = 0; i < sim_judge_count(world); i++) {
        unseen += sim_judge_measured(world, i)->unseen;
    }
    if (unseen > 0) {
        fprintf(out, "%s %u %s not be seen from outside", joint, unseen,
                unseen == 1 ? "check could" : "checks could");
        joint = ", and";
    }
    if (world->judge->unserved[0] != '\0') {
        fprintf(out, "%s %s at the end", joint, world->judge->unserved);
        joint = ", and";
    }
    if (!sim_report_expects(world->scenario)) {
        fprintf(out, "%s the file has no expectations of its own", joint);
    }
}

static void
print_verdict(FILE *out, const SimWorld *world, const SimReportFacts *facts)
{
    const SimRunResult *result = facts->result;
    bool color = facts->options->color;
    const char *code = result->exit_code == 0 ? SIM_COLOR_GREEN : SIM_COLOR_RED;

    fprintf(out, "%s%s%s (exit code %d)", paint(color, code), verdict_text(result->exit_code),
            paint(color, SIM_COLOR_OFF), result->exit_code);
    if (result->exit_code == SIM_EXIT_HELD) {
        print_doubts(out, world);
    }
    if (facts->options->verbosity < 0) {
        fprintf(out, "  %s", sim_report_server(world));
    }
    fprintf(out, "  seed %" PRIu64 "  digest %016" PRIx64 "\n", result->seed, result->digest);
    if (facts->options->repeat != NULL) {
        fprintf(out, "again: %s\n", facts->options->repeat);
    }
}

void
sim_report_text(FILE *out, SimWorld *world, const SimReportFacts *facts)
{
    if (facts->options->verbosity >= 0) {
        print_head(out, world, facts);
        print_timeline(out, world, facts);
        sim_report_strips(out, world, facts->options->color);
        sim_report_numbers(out, world, facts);
        print_expectations(out, world, facts);
        fputc('\n', out);
    }
    print_verdict(out, world, facts);
}
