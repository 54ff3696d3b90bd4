/* The hunt for a user's program. The file gives the cluster, the requests and the expectations,
 * and the hunt draws the faults until `settle`.
 *
 * The hunt does not know what the program promises. So it also draws faults that few programs
 * survive, such as lost disks and wild clocks, and a check names its limits with `unless`.
 */
#include <quantity.h>
#include <string.h>

#include "draw.h"
#include "grammar.h"

#define RECOVERY_NS (30 * ORR_NS_PER_S) /* after the faults, if the file has no `settle` */
#define FOR "  for {lasts}"
#define RESTART "  restart after {lasts}"

typedef enum FaultClass {
    NETWORK, /* It needs several nodes. */
    NODE,
    SLOWNESS, /* The factors of two would multiply until one step outlasts `settle`. */
} FaultClass;

typedef struct Fault {
    FaultClass class;
    const char *text;
} Fault;

/* Each run draws from a few of these rows. The lines of a row strike at the same time, and
 * {one} is the same node in all of them. */
static const Fault FAULTS[] = {
    {NETWORK, "isolate {who}" FOR},
    {NETWORK, "partition {random halves|majorities-ring|bridge|one node}" FOR},
    {NETWORK, "cut {inbound|outbound} of {who}" FOR},
    {NETWORK, "{cut|hold} {link}" FOR},
    {NETWORK, "{flap {link} down {lasts}|swizzle any over {lasts}}"},
    {NETWORK, "drop {link} {all|control|data} {5|30|100}%" FOR},
    {NETWORK, "{loss|duplicate|reorder|corrupt} any <-> any {1|5|20}%" FOR},
    {NETWORK, "{latency {link} normal {50|200|1000}ms 20ms|bandwidth {link} {1|10}Mbit}" FOR},
    {NODE, "kill {who}" RESTART},
    {NODE, "{restart {who}|stop {who}{| gracefully}" RESTART "}"},
    {NODE, "power off {{who}|{who}|any}{| tearing at byte seed}" RESTART},
    {NODE, "tear {who} next any write at byte seed" RESTART},
    {NODE, "pause {who}{|| asleep}" FOR},
    {SLOWNESS, "slow {who} cpu x{10|50|200} disk x{2|20}" FOR},
    {SLOWNESS, "disk slow {who} sync exp {50|500}ms" FOR},
    {NODE, "disk {full {who}|errors {who} {1|10|50}%}" FOR},
    {NODE, "clock {who} wall jump {-2s..2s|-60s..60s|-3600s..3600s}" FOR},
    {NODE, "clock {who} drift {-400|400|-4000|4000}ppm" FOR},
    {NODE, "clock {who} {mono |}jump 0s..{200ms|2s|60s|7200s}"},
    {NODE, "clock {who} {mono |}drift {-999000|-500000|-40000|40000|500000|9000000}ppm" FOR},
    /* A lease usually outlives a wrong clock, unless its holder cannot hear its successor. */
    {NETWORK, "isolate {one}" FOR "\nclock any except {one} mono jump 0s..{2s|60s}"},
    {NETWORK, "isolate {one}" FOR "\nclock {one} mono drift {-999000|-500000|-40000}ppm" FOR},
    {NODE, "{kill|power off} {{who}|random {count}} losing disk" RESTART},
};

/* ---- the parts of the file that stay */

static bool
is_struck(const SimTarget *target)
{
    return target->kind == SIM_TARGET_STRUCK;
}

static bool
names_a_line(const SimSentence *sentence)
{
    for (unsigned part = 0; part < SIM_PARTS; part++) {
        const SimValue *value = &sentence->part[part];

        if (value->type == SIM_VALUE_ACTION ||
            (value->type == SIM_VALUE_MOMENT && (value->moment.kind == SIM_MOMENT_BEGIN ||
                                                 value->moment.kind == SIM_MOMENT_END))) {
            return true;
        }
    }
    return sim_sentence_find_target(sentence, is_struck) != NULL;
}

static bool
keeps_action(const SimScenario *file, const SimAction *action)
{
    SimSentenceKind kind = action->command.kind;
    bool is_after_faults = file->settle.given && !action->when.triggered &&
                           action->when.at_ns >= file->settle.at_ns;

    return (kind == SIM_COMMAND_REQUEST || kind == SIM_COMMAND_JOIN ||
            (kind == SIM_COMMAND_EXPECT && is_after_faults)) &&
           !names_a_line(&action->command) && !names_a_line(&action->check) &&
           !names_a_line(&action->when.trigger) && !names_a_line(&action->when.check);
}

static bool
keeps_expectation(const SimExpectation *expectation)
{
    return expectation->applies && !names_a_line(&expectation->check) &&
           (expectation->section != SIM_SECTION_EVENTUALLY ||
            expectation->since.kind == SIM_MOMENT_SETTLE);
}

static void
tell_left_out(const SimScenario *file, SimWhere where, const char *text)
{
    fprintf(stderr,
            "%s:%u: the hunt leaves out `%s`, which relies on the file's own faults; it keeps "
            "checks after `settle`\n",
            file->path, where.line, text);
}

void
sim_hunt_tell_left_out(const SimScenario *file)
{
    for (unsigned i = 0; i < file->action_count; i++) {
        const SimAction *action = &file->timeline[i];
        SimSentenceKind kind = action->command.kind;

        if ((kind == SIM_COMMAND_REQUEST || kind == SIM_COMMAND_EXPECT) &&
            !keeps_action(file, action)) {
            tell_left_out(file, action->where, action->text);
        }
    }
    for (unsigned i = 0; i < file->expectation_count; i++) {
        if (file->expectations[i].applies && !keeps_expectation(&file->expectations[i])) {
            tell_left_out(file, file->expectations[i].where, file->expectations[i].text);
        }
    }
}

static void
keep_expectation(SimDraw *self, const SimExpectation *expectation)
{
    static const char *const sections[] = {"always", "eventually", "finally"};
    g_autofree char *within = config_quantity_format(CONFIG_DURATION, expectation->within_ns);
    g_autofree char *text = NULL;

    if (expectation->section == SIM_SECTION_EVENTUALLY &&
        !sim_sentence_has(&expectation->check, SIM_PART_WITHIN)) {
        text = g_strdup_printf("within %s of %s: %s", within, expectation->since.text,
                               expectation->check.text);
    }
    sim_draw_append(self, sections[expectation->section],
                    text != NULL ? text : expectation->check.text);
}

static void
keep_lines(SimDraw *self)
{
    const SimScenario *file = self->cluster;

    for (unsigned i = 0; i < file->action_count; i++) {
        const SimAction *action = &file->timeline[i];
        g_autofree char *line =
            g_strdup_printf("%.*s: %s", (int)(strstr(action->text, ": ") - action->text),
                            action->text, action->command.text);

        if (keeps_action(file, action)) {
            sim_draw_append(self, "timeline", line);
        }
    }
    for (unsigned i = 0; i < file->expectation_count; i++) {
        if (keeps_expectation(&file->expectations[i]) &&
            !sim_sentence_only_measures(&file->expectations[i].check)) {
            keep_expectation(self, &file->expectations[i]);
        }
    }
}

static void
keep_section(SimDraw *self, const SimDraft *file, const char *key)
{
    const SimDraft *section = sim_draft_find(file, key);

    if (section != NULL) {
        g_ptr_array_add(self->draft->children, sim_draft_copy(section));
    }
}

/* The file's chaos may hide a bug that needs calm, so only half of the runs have it. */
static void
keep_chaos(SimDraw *self, const SimDraft *file)
{
    const SimChaos *chaos = &self->cluster->chaos;
    bool is_kept = sim_templates_chance(&self->templates, 50);

    for (unsigned i = 0; i < chaos->line_count; i++) {
        is_kept = is_kept && !names_a_line(&chaos->lines[i].command);
    }
    if (is_kept) {
        keep_section(self, file, "chaos");
    }
}

/* ---- faults */

/* Half of the faults aim at a node that has a value which only one node should have. */
static unsigned
list_targets(SimDraw *self)
{
    const SimScenario *file = self->cluster;
    SimTemplates *lists = &self->templates;
    unsigned count = 0;

    for (unsigned i = 0; i < file->node_count; i++) {
        sim_templates_add(lists, "node", "%s", file->nodes[i].name);
        sim_templates_add(lists, "count", "%u", i + 1);
        count += !file->nodes[i].spare;
    }
    sim_templates_set(lists, "who", "{{node}|{node}|{node}|random 2}");
    for (unsigned i = 0; i < file->expectation_count; i++) {
        const SimSentence *check = &file->expectations[i].check;

        if (check->row->kind == SIM_CHECK_APP_HOLDERS &&
            check->part[SIM_PART_CHOICE].choice != SIM_NO_NODE) {
            sim_templates_add(lists, "who", "random 1 of nodes with %s",
                              check->part[SIM_PART_NAME].text);
        }
    }
    sim_templates_set(lists, "link", "{{who} {->|<->} {{node}|any}|any -> {who}}");
    return count;
}

static GPtrArray *
choose_rows(SimDraw *self, unsigned node_count)
{
    GPtrArray *rows = g_ptr_array_new();
    unsigned percent = sim_templates_number(&self->templates, "{10|25|60}");

    while (rows->len == 0) {
        for (size_t i = 0; i < G_N_ELEMENTS(FAULTS); i++) {
            if ((node_count > 1 || FAULTS[i].class != NETWORK) &&
                sim_templates_chance(&self->templates, percent)) {
                g_ptr_array_add(rows, (gpointer)(uintptr_t)&FAULTS[i]);
            }
        }
    }
    return rows;
}

static gint
compare_times(gconstpointer a, gconstpointer b)
{
    return (*(const int64_t *)a > *(const int64_t *)b) -
           (*(const int64_t *)a < *(const int64_t *)b);
}

static void
append_fault(SimDraw *self, const Fault *fault, int64_t at_ms)
{
    g_autofree char *one = sim_templates_expand(&self->templates, "{node}");

    sim_templates_set(&self->templates, "one", one);
    g_autofree char *text = sim_templates_expand(&self->templates, fault->text);
    g_auto(GStrv) commands = g_strsplit(text, "\n", -1);

    for (char **command = commands; *command != NULL; command++) {
        g_autofree char *line = g_strdup_printf("%" G_GINT64_FORMAT "ms: %s", at_ms, *command);

        sim_draw_append(self, "timeline", line);
    }
}

/* The program's timeouts are unknown, so each run has its own scale of time. A fault comes
 * either at any time, or soon after the one before. */
static void
draw_faults(SimDraw *self, int64_t settle_ms)
{
    SimTemplates *lists = &self->templates;
    g_autoptr(GPtrArray) rows = choose_rows(self, list_targets(self));
    g_autoptr(GArray) times = g_array_new(FALSE, FALSE, sizeof(int64_t));
    int64_t scale_ms = sim_templates_number(lists, "{300|1000|3000|10000|10000|30000}");
    int64_t slow_until_ms = -1;
    int64_t at_ms = 0;

    for (unsigned i = sim_templates_number(lists, "{1|2|3|5|8|12|20}"); i > 0; i--) {
        at_ms += orr_rng_between(&lists->rng, 0, scale_ms / 2);
        if (times->len == 0 || at_ms >= settle_ms || sim_templates_chance(lists, 50)) {
            at_ms = orr_rng_between(&lists->rng, 0, settle_ms - 1);
        }
        g_array_append_val(times, at_ms);
    }
    g_array_sort(times, compare_times);
    for (guint i = 0; i < times->len; i++) {
        int64_t from_ms = g_array_index(times, int64_t, i);
        int64_t lasts_ms = orr_rng_between(&lists->rng, 1, MIN(scale_ms, settle_ms - from_ms));
        g_autofree char *lasts = g_strdup_printf("%" G_GINT64_FORMAT "ms", lasts_ms);
        const Fault *fault = rows->pdata[sim_templates_below(lists, rows->len)];

        if (fault->class == SLOWNESS && from_ms <= slow_until_ms) {
            continue;
        }
        slow_until_ms = fault->class == SLOWNESS ? from_ms + lasts_ms : slow_until_ms;
        sim_templates_set(lists, "lasts", lasts);
        append_fault(self, fault, from_ms);
    }
}

bool
sim_draw_for_app(SimDraw *self, const SimDraft *file, const SimOverrides *sets)
{
    static const char *const kept[] = {"cluster", "network", "clocks", "disk"};
    g_autoptr(SimDraft) copy = sim_draft_copy(file);
    g_autofree char *text = sim_draft_write(copy, false);
    g_autofree char *run = NULL;
    g_autofree char *settle = NULL;
    const SimScenario *scenario = NULL;
    OrrTime settle_ns = 0;
    int exit_code = 0;

    scenario = self->cluster =
        sim_scenario_parse("drawn", text, strlen(text), sets, stderr, false, &exit_code);
    if (scenario == NULL) {
        return false;
    }
    settle_ns = scenario->settle.given ? scenario->settle.at_ns : scenario->run_ns;
    if (settle_ns < ORR_NS_PER_MS) {
        fputs("orrery hunt: the file leaves no time for faults before `settle`\n", stderr);
        return false;
    }
    run = config_quantity_format(CONFIG_DURATION,
                                 scenario->run_ns + (scenario->settle.given ? 0 : RECOVERY_NS));
    settle = config_quantity_format(CONFIG_DURATION, settle_ns);
    sim_draft_set(self->draft, "run", run);
    for (size_t i = 0; i < G_N_ELEMENTS(kept); i++) {
        keep_section(self, file, kept[i]);
    }
    draw_faults(self, settle_ns / ORR_NS_PER_MS);
    keep_chaos(self, file);
    sim_draft_set(sim_draw_section(self->draft, "settle", CONFIG_NODE_MAP), "at", settle);
    keep_lines(self);
    return true;
}
