#include "page_seeds.h"

#include <string.h>

#include "command_common.h"

#define POINTS_MAX 41u /* More values than this are shown by as many quantiles. */
#define SEEDS_SHOWN 12u
#define CHECKS_BUDGET_BYTES 50000u
#define CAUSES_BUDGET_BYTES 25000u

struct SimSeedsPage {
    const char *kind;
    const char *missing;
    char *source;      /* of the scenario, if all groups have the same; or NULL */
    GPtrArray *groups; /* of Written */
    uint64_t seed_count;
    uint64_t failed_count;
    unsigned failed_group_count;
};

typedef struct Written {
    bool failed;
    char *json;
} Written;

typedef struct Group {
    const SimScenario *scenario;
    const SimOverrides *overrides;
    const GPtrArray *seeds;
    const SimSweepSeed *complete; /* A seed that has all values, or NULL if all crashed. */
    GPtrArray *causes;            /* Each is a GPtrArray of seeds. */
} Group;

static void
free_written(gpointer data)
{
    g_free(((Written *)data)->json);
    g_free(data);
}

SimSeedsPage *
sim_seeds_page_new(const char *kind, const char *missing)
{
    SimSeedsPage *self = g_new0(SimSeedsPage, 1);

    self->kind = kind;
    self->missing = missing;
    self->groups = g_ptr_array_new_with_free_func(free_written);
    return self;
}

static gint
compare_values(gconstpointer a, gconstpointer b)
{
    const int64_t *x = a;
    const int64_t *y = b;

    return (*x > *y) - (*x < *y);
}

/* Sorts `values`, and writes at most `count` of them: the least, the greatest, and quantiles at
 * equal distances. */
static void
add_quantiles(GString *json, const char *name, GArray *values, unsigned count)
{
    g_array_sort(values, compare_values);
    count = MIN(count, values->len);
    cli_json_array(json, name);
    for (size_t i = 0; i < count; i++) {
        cli_json_int(json, NULL,
                     g_array_index(values, int64_t, i *(values->len - 1) / MAX(count - 1, 1)));
    }
    cli_json_end_array(json);
}

static void
add_seed(GString *json, const SimSweepSeed *seed)
{
    g_autofree char *text = g_strdup_printf("%" G_GUINT64_FORMAT, seed->seed);

    sim_page_text(json, NULL, text);
}

static void
add_repeat(GString *json, const char *name, const char *command, const Group *group,
           const SimSweepSeed *seed)
{
    g_autofree char *text =
        sim_seed_command(command, group->scenario->path, seed->seed, group->overrides);

    sim_page_text(json, name, text);
}

static void
write_check(const void *context, size_t index, GString *json)
{
    const Group *group = context;
    const SimScenario *scenario = group->scenario;
    g_autoptr(GArray) values = g_array_new(FALSE, FALSE, sizeof(int64_t));
    unsigned verdicts[SIM_VERDICT_SKIPPED + 1] = {0};
    SimUnit unit = SIM_UNIT_COUNT;

    for (guint i = 0; i < group->seeds->len; i++) {
        const SimSweepSeed *seed = group->seeds->pdata[i];
        const SimSweepValue *value = index < seed->value_count ? &seed->values[index] : NULL;

        if (value != NULL) {
            verdicts[value->verdict]++;
        }
        if (value != NULL && value->has_value && value->verdict != SIM_VERDICT_SKIPPED) {
            unit = value->unit;
            g_array_append_val(values, value->value);
        }
    }
    cli_json_object(json, NULL);
    sim_page_text(json, "text", group->complete->values[index].text);
    cli_json_bool(json, "measure",
                  index < scenario->expectation_count &&
                      sim_sentence_only_measures(&scenario->expectations[index].check));
    cli_json_uint(json, "held", verdicts[SIM_VERDICT_HELD]);
    cli_json_uint(json, "failed", verdicts[SIM_VERDICT_FAILED]);
    cli_json_uint(json, "undecided", verdicts[SIM_VERDICT_UNDECIDED]);
    sim_page_text(json, "unit", sim_page_unit(unit));
    add_quantiles(json, "values", values, POINTS_MAX);
    cli_json_end_object(json);
}

/* The first expectation that failed, or else the first that is undecided; or NULL. */
static const SimSweepValue *
culprit_of(const SimSweepSeed *seed)
{
    const SimSweepValue *undecided = NULL;

    for (unsigned i = 0; i < seed->value_count; i++) {
        if (seed->values[i].verdict == SIM_VERDICT_FAILED) {
            return &seed->values[i];
        }
        if (seed->values[i].verdict == SIM_VERDICT_UNDECIDED && undecided == NULL) {
            undecided = &seed->values[i];
        }
    }
    return undecided;
}

static const char *
note_of(const SimSweepSeed *seed)
{
    return seed->signal != 0 ? g_strsignal(seed->signal) : seed->note != NULL ? seed->note : "";
}

static GPtrArray *
find_causes(const Group *group)
{
    GPtrArray *causes = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    g_autoptr(GHashTable) known = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);

    for (guint i = 0; i < group->seeds->len; i++) {
        SimSweepSeed *seed = group->seeds->pdata[i];

        if (seed->exit_code == SIM_EXIT_HELD) {
            continue;
        }
        const SimSweepValue *culprit = culprit_of(seed);
        g_autofree char *pattern = sim_report_note_pattern(group->scenario, note_of(seed));
        g_autofree char *key = g_strdup_printf("%d %s\n%s", seed->exit_code,
                                               culprit != NULL ? culprit->text : "", pattern);
        GPtrArray *cause = g_hash_table_lookup(known, key);

        if (cause == NULL) {
            cause = g_ptr_array_new();
            g_ptr_array_add(causes, cause);
            g_hash_table_insert(known, g_steal_pointer(&key), cause);
        }
        g_ptr_array_add(cause, seed);
    }
    return causes;
}

static void
write_cause(const void *context, size_t index, GString *json)
{
    const Group *group = context;
    const GPtrArray *seeds = group->causes->pdata[index];
    const SimSweepSeed *first = seeds->pdata[0];
    const SimSweepValue *culprit = culprit_of(first);
    g_autoptr(GArray) times = g_array_new(FALSE, FALSE, sizeof(int64_t));

    cli_json_object(json, NULL);
    cli_json_int(json, "exitCode", first->exit_code);
    cli_json_bool(json, "crashed", first->signal != 0);
    sim_page_text(json, "check", culprit != NULL ? culprit->text : "");
    sim_page_text(json, "note", note_of(first));
    sim_page_add_outage(json, &first->harm);
    cli_json_uint(json, "count", seeds->len);
    add_repeat(json, "repeat", "run", group, first);
    add_repeat(json, "shrink", "shrink", group, first);
    cli_json_array(json, "seeds");
    for (guint i = 0; i < seeds->len; i++) {
        const SimSweepValue *value = culprit_of(seeds->pdata[i]);
        int64_t at_us = value != NULL && value->at_ns >= 0 ? value->at_ns / 1000 : -1;

        if (i < SEEDS_SHOWN) {
            add_seed(json, seeds->pdata[i]);
        }
        if (at_us >= 0) {
            g_array_append_val(times, at_us);
        }
    }
    cli_json_end_array(json);
    add_quantiles(json, "times", times, 2);
    cli_json_end_object(json);
}

static void
add_success(GString *json, const GPtrArray *seeds)
{
    g_autoptr(GArray) shares = g_array_new(FALSE, FALSE, sizeof(int64_t));

    cli_json_array(json, "success");
    for (unsigned step = 0; step < SIM_SUCCESS_STEPS; step++) {
        g_array_set_size(shares, 0);
        for (guint i = 0; i < seeds->len; i++) {
            const SimSweepSeed *seed = seeds->pdata[i];
            int64_t share = seed->success[step];

            if (seed->signal == 0 && share != SIM_SUCCESS_UNKNOWN) {
                g_array_append_val(shares, share);
            }
        }
        add_quantiles(json, NULL, shares, 3);
    }
    cli_json_end_array(json);
}

static void
add_harm(GString *json, const GPtrArray *seeds)
{
    g_autoptr(GArray) outages = g_array_new(FALSE, FALSE, sizeof(int64_t));
    g_autoptr(GArray) losses = g_array_new(FALSE, FALSE, sizeof(int64_t));
    unsigned ends[SIM_OUTAGE_ENDLESS + 1] = {0};

    for (guint i = 0; i < seeds->len; i++) {
        const SimSweepSeed *seed = seeds->pdata[i];

        if (seed->signal == 0 && seed->harm.outage_ns >= 0) {
            g_array_append_val(outages, seed->harm.outage_ns);
            ends[seed->harm.end]++;
        }
        if (seed->signal == 0 && seed->harm.lost >= 0) {
            g_array_append_val(losses, seed->harm.lost);
        }
    }
    add_quantiles(json, "outages", outages, 3);
    add_quantiles(json, "losses", losses, 3);
    cli_json_uint(json, "noFailover", ends[SIM_OUTAGE_RETURN] + ends[SIM_OUTAGE_ENDLESS]);
    cli_json_uint(json, "lateFailover", ends[SIM_OUTAGE_LATE_FAILOVER]);
}

static void
add_sets(GString *json, const SimOverrides *overrides)
{
    cli_json_array(json, "sets");
    for (unsigned i = 0; i < overrides->set_count; i++) {
        sim_page_text(json, NULL, overrides->sets[i]);
    }
    cli_json_end_array(json);
}

void
sim_seeds_page_add(SimSeedsPage *self, const char *name, const SimScenario *scenario,
                   const SimOverrides *overrides, const GPtrArray *seeds)
{
    Group group = {.scenario = scenario, .overrides = overrides, .seeds = seeds};
    GString *json = cli_json_begin();
    Written *written = g_new0(Written, 1);
    SimPageList checks = {"checks", 0, CHECKS_BUDGET_BYTES, NULL, write_check};
    SimPageList causes = {"causes", 0, CAUSES_BUDGET_BYTES, NULL, write_cause};
    int worst = SIM_EXIT_HELD;
    unsigned failed = 0;

    for (guint i = 0; i < seeds->len; i++) {
        const SimSweepSeed *seed = seeds->pdata[i];

        worst = sim_exit_worse(worst, seed->exit_code);
        failed += seed->exit_code != SIM_EXIT_HELD;
        if (seed->value_count > checks.count) {
            group.complete = seed;
            checks.count = seed->value_count;
        }
    }
    group.causes = find_causes(&group);
    causes.count = group.causes->len;
    sim_page_text(json, "name", scenario->name);
    sim_page_text(json, "variant", name != NULL ? name : scenario->variant);
    add_sets(json, overrides);
    sim_page_text(json, "path", scenario->path);
    sim_page_text(json, "server", sim_scenario_server(scenario));
    cli_json_int(json, "end", scenario->run_ns / 1000);
    cli_json_int(json, "exitCode", worst);
    cli_json_uint(json, "seeds", seeds->len);
    cli_json_uint(json, "failed", failed);
    if (seeds->len > 0) {
        add_repeat(json, "repeat", "run", &group, seeds->pdata[0]);
    }
    sim_page_list(json, &checks, &group);
    sim_page_list(json, &causes, &group);
    add_success(json, seeds);
    add_harm(json, seeds);
    cli_json_end_object(json);
    g_ptr_array_unref(group.causes);
    *written = (Written){failed > 0, g_string_free(json, FALSE)};
    if (self->groups->len == 0) {
        self->source = g_strdup(scenario->source);
    } else if (g_strcmp0(self->source, scenario->source) != 0) {
        g_clear_pointer(&self->source, g_free);
    }
    g_ptr_array_add(self->groups, written);
    self->seed_count += seeds->len;
    self->failed_count += failed;
    self->failed_group_count += failed > 0;
}

static int64_t
rank_group(const void *context, size_t index)
{
    const Written *written = ((const SimSeedsPage *)context)->groups->pdata[index];

    return !written->failed;
}

static void
write_group(const void *context, size_t index, GString *json)
{
    const Written *written = ((const SimSeedsPage *)context)->groups->pdata[index];

    cli_json_raw(json, NULL, written->json);
}

int
sim_seeds_page_finish(SimSeedsPage *self, SimPageFiles *files, int exit_code)
{
    SimPageList list = {"groups", self->groups->len, SIM_PAGE_DATA_MAX_BYTES, rank_group,
                        write_group};

    if (list.count > 0 && sim_page_is_wanted(files)) {
        GString *json = sim_page_begin(self->kind);

        sim_page_text(json, "missing", self->missing);
        cli_json_int(json, "exitCode", exit_code);
        cli_json_uint(json, "seeds", self->seed_count);
        cli_json_uint(json, "failed", self->failed_count);
        cli_json_uint(json, "failedGroups", self->failed_group_count);
        sim_page_addresses(json, self->source);
        sim_page_list(json, &list, self);
        exit_code = sim_page_finish(files, json) ? exit_code : SIM_EXIT_IO;
    }
    sim_page_drop(files);
    g_ptr_array_unref(self->groups);
    g_free(self->source);
    g_free(self);
    return exit_code;
}
