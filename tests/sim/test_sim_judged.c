/* The judge is judged: each expectation of the language fails where it must, and holds where it
 * must.
 *
 * Files in tests/sim/judged are scenarios. An expectation with `# fails` behind it must fail,
 * one with `# undecided` must not be decided, one with `# skipped` must be skipped, and every
 * other must hold. `# plant NAME` in the first line brings a bug back, and `# app` runs
 * tests/rigs/lease_app.c. The test walks the tables of the grammar: an expectation, a scope or
 * a word of `reached` that no file shows in both ways fails it.
 */
#include "check.h"

#include <glib.h>
#include <grammar.h>
#include <orrery/app.h>
#include <run.h>

#define ROWS_MAX 512u

typedef struct Seen {
    bool row[ROWS_MAX][2]; /* by row of the grammar: it held, it failed */
    bool part[SIM_PARTS][2];
    bool deadline[2][2]; /* `within`, `at` */
    bool reached[64][2];
} Seen;

static Seen seen;
static uint64_t seed;

static unsigned
index_of(const SimRow *row)
{
    unsigned i = 0;

    while (sim_grammar_row(i) != row) {
        i++;
    }
    return i;
}

static void
note(const SimSentence *check, const char *text, SimVerdict verdict)
{
    unsigned failed = verdict == SIM_VERDICT_FAILED;

    if (verdict != SIM_VERDICT_HELD && verdict != SIM_VERDICT_FAILED) {
        return;
    }
    seen.row[index_of(check->row)][failed] = true;
    for (unsigned part = 0; part < SIM_PARTS; part++) {
        seen.part[part][failed] |= sim_sentence_has(check, (SimPart)part);
    }
    seen.deadline[0][failed] |= g_str_has_prefix(text, "within ");
    seen.deadline[1][failed] |= g_str_has_prefix(text, "at ");
    if (check->kind == SIM_CHECK_REACHED) {
        seen.reached[check->part[SIM_PART_CHOICE].choice][failed] = true;
    }
}

/* What the file says behind the sentence at this line. */
static SimVerdict
wanted(char **lines, unsigned line)
{
    const char *remark = strstr(lines[line - 1], " # ");

    return remark == NULL                        ? SIM_VERDICT_HELD
           : strstr(remark, "fails") != NULL     ? SIM_VERDICT_FAILED
           : strstr(remark, "skipped") != NULL   ? SIM_VERDICT_SKIPPED
           : strstr(remark, "undecided") != NULL ? SIM_VERDICT_UNDECIDED
                                                 : SIM_VERDICT_HELD;
}

static void
compare(const char *name, char **lines, const SimSentence *check, const SimMeasured *measured)
{
    static const char *const verdicts[] = {"held", "failed", "was undecided", "was skipped"};
    SimVerdict expected = wanted(lines, check->where.line);

    note(check, measured->text, measured->verdict);
    if (measured->verdict != expected) {
        fprintf(stderr, "%s:%u: `%s` %s [%" PRId64 "]%s%s\n", name, check->where.line,
                measured->text, verdicts[measured->verdict],
                measured->has_value ? measured->value : -1, measured->note != NULL ? ": " : "",
                measured->note != NULL ? measured->note : "");
    }
    T_TRUE(measured->verdict == expected);
}

static void
judge_run(const char *name, char **lines, const SimScenario *scenario)
{
    SimRunOptions options = {.seed = seed, .output = SIM_OUTPUT_NONE, .verbosity = -1};
    SimRunResult result;
    unsigned expects = 0;

    for (unsigned i = 0; i < scenario->action_count; i++) {
        expects += scenario->timeline[i].command.kind == SIM_COMMAND_EXPECT;
    }
    sim_run(scenario, &options, &result);
    for (unsigned i = 0; i < scenario->expectation_count; i++) {
        compare(name, lines, &scenario->expectations[i].check, &result.measured[i]);
    }
    for (unsigned i = 0; i < scenario->action_count; i++) {
        if (scenario->timeline[i].command.kind == SIM_COMMAND_EXPECT) {
            compare(name, lines, &scenario->timeline[i].check,
                    &result.measured[result.measured_count - expects--]);
        }
    }
    sim_run_result_clear(&result);
}

/* False: the file needs a bug that this build cannot plant. */
static bool
judge_file(const char *name)
{
    g_autofree char *path = g_build_filename(ORR_TESTS_DIR, "sim", "judged", name, NULL);
    g_autofree char *text = NULL;
    g_auto(GStrv) lines = NULL;
    g_auto(GStrv) plants = NULL;
    SimOverrides overrides = {0};
    SimScenario *scenario;
    int code = 0;

    T_REQUIRE(g_file_get_contents(path, &text, NULL, NULL));
    lines = g_strsplit(text, "\n", -1);
    if (g_str_has_prefix(lines[0], "# plant ")) {
#ifndef ORR_PLANTED_BUGS
        return false;
#endif
        plants = g_strsplit(lines[0] + strlen("# plant "), " ", -1);
        overrides.plants = (const char *const *)plants;
        overrides.plant_count = g_strv_length(plants);
    }
    overrides.app = strcmp(lines[0], "# app") == 0 ? &orr_app : NULL;
    scenario = sim_scenario_parse(name, text, strlen(text), &overrides, stderr, false, &code);
    T_REQUIRE(scenario != NULL);
    judge_run(name, lines, scenario);
    sim_scenario_free(scenario);
    return true;
}

static void
want(const bool *both, const char *what)
{
    for (unsigned failed = 0; failed < 2; failed++) {
        if (!both[failed]) {
            fprintf(stderr, "no file in tests/sim/judged shows `%s` %s\n", what,
                    failed ? "failing" : "holding");
        }
        T_TRUE(both[failed]);
    }
}

/* The part of a sentence that a scope fills. */
static SimPart
part_of(const SimRow *row)
{
    switch ((int)row->kind) {
    case SIM_SCOPE_VIEW:
        return SIM_PART_VIEW;
    case SIM_SCOPE_WITHIN:
        return SIM_PART_WITHIN;
    case SIM_SCOPE_BETWEEN:
    case SIM_SCOPE_FROM:
        return SIM_PART_FROM;
    case SIM_SCOPE_UNTIL:
        return SIM_PART_TO;
    case SIM_SCOPE_OUTSIDE:
        return SIM_PART_OUTSIDE;
    case SIM_SCOPE_MOVING:
        return SIM_PART_MOVING;
    case SIM_SCOPE_UNLESS_DISKS:
        return SIM_PART_DISK;
    case SIM_SCOPE_UNLESS_CLOCK:
        return SIM_PART_AMOUNT2;
    case SIM_SCOPE_OF:
        return SIM_PART_OF;
    case SIM_SCOPE_HOLD:
        return SIM_PART_HOLD;
    default:
        fprintf(stderr, "`%s` is a scope that this test does not know\n", row->pattern);
        T_TRUE(false);
        return SIM_PART_VIEW;
    }
}

static void
want_all_reached(const SimRow *row)
{
    const char *words = strstr(row->pattern, "<choice=") + strlen("<choice=");
    g_autofree char *inside = g_strndup(words, strcspn(words, ">"));
    g_auto(GStrv) choices = g_strsplit(inside, "|", -1);

    for (guint i = 0; choices[i] != NULL; i++) {
        want(seen.reached[i], g_strstrip(choices[i]));
    }
}

/* Whatever can be expected is seen to hold, and to fail. */
static void
test_every_expectation_can_fail(void)
{
    g_autofree char *folder = g_build_filename(ORR_TESTS_DIR, "sim", "judged", NULL);
    GDir *dir = g_dir_open(folder, 0, NULL);
    const SimRow *row = NULL;
    const char *name = NULL;
    bool whole = true;

    T_REQUIRE(dir != NULL);
    seed = t_seed(1);
    while ((name = g_dir_read_name(dir)) != NULL) {
        whole = (!g_str_has_suffix(name, ".yaml") || judge_file(name)) && whole;
    }
    g_dir_close(dir);
    for (size_t i = 0; whole && (row = sim_grammar_row(i)) != NULL; i++) {
        if (row->context == SIM_CONTEXT_CHECK && row->later == NULL) {
            want(seen.row[i], row->example);
        } else if (row->context == SIM_CONTEXT_SCOPE) {
            want(seen.part[part_of(row)], row->example);
        } else if (row->context == SIM_CONTEXT_DEADLINE) {
            want(seen.deadline[row->kind == SIM_SCOPE_AT], row->example);
        }
        if (row->kind == SIM_CHECK_REACHED) {
            want_all_reached(row);
        }
    }
}

static const Test TESTS[] = {TEST(test_every_expectation_can_fail)};

T_MAIN("the judge is judged", TESTS)
