#include "check_app.h"

#include <inttypes.h>

#include "app.h"
#include "grammar.h"
#include "resolve.h"

#define NODES_NAMED 4u /* in one message */

/* The nodes of `part`, or all. */
static SimSet *
nodes_of(SimWorld *world, const SimSentence *check, SimPart part)
{
    static const SimTarget all = {.kind = SIM_TARGET_ALL};
    const SimTarget *target = sim_sentence_target(check, part);
    OrrRng rng = orr_rng_new(world->options.seed);

    return sim_target_nodes(world, target != NULL ? target : &all, &rng, NULL);
}

bool
sim_check_app_concerns(SimWorld *world, const SimSentence *check, const SimHost *host)
{
    g_autoptr(GArray) nodes = NULL;

    if (!sim_sentence_has(check, SIM_PART_OF)) {
        return true;
    }
    nodes = nodes_of(world, check, SIM_PART_OF);
    return sim_set_has(nodes, host->index);
}

static bool
is_rule(const SimSentence *check)
{
    return check->kind == SIM_CHECK_APP_RULE;
}

static void
say_value(GString *why, const SimHost *host, const char *name)
{
    const OrrObserved *value = sim_app_value(host, name);
    char text[ORR_OBSERVED_TEXT_MAX + 3];

    if (value == NULL) {
        g_string_append_printf(why, "%s does not show %s", host->spec->name, name);
        return;
    }
    sim_app_format(value, text, sizeof text);
    g_string_append_printf(why, "%s shows %s = %s", host->spec->name, name, text);
}

static bool
count_holders(SimWorld *world, const SimSentence *check, const SimSet *nodes, const char *name,
              GString *why)
{
    SimHolderCount wanted = (SimHolderCount)check->part[SIM_PART_CHOICE].choice;
    bool needs_one = wanted == SIM_EXACTLY_ONE || wanted == SIM_AT_LEAST_ONE;
    unsigned count = 0;

    for (guint i = 0; i < nodes->len; i++) {
        const SimHost *host = &world->hosts[sim_set_at(nodes, i)];
        const OrrObserved *value = sim_app_value(host, name);

        if (value != NULL && value->number != 0 && ++count <= NODES_NAMED) {
            g_string_append_printf(why, "%s%s", count > 1 ? ", " : "", host->spec->name);
        }
    }
    g_string_append_printf(why, "%s %s %s",
                           count == 0            ? "no node"
                           : count > NODES_NAMED ? " and more"
                                                 : "",
                           count > 1 ? "have" : "has", name);
    if (count == 0) {
        return !needs_one;
    }
    return wanted == SIM_AT_LEAST_ONE || (count == 1 && wanted != SIM_NO_NODE);
}

static bool
reads_as(const OrrObserved *value, const char *expected)
{
    char number[24];

    g_snprintf(number, sizeof number, "%" PRId64, value->number);
    return strcmp(value->is_text ? value->text : number, expected) == 0;
}

static bool
agree(SimWorld *world, const SimSentence *check, const SimSet *nodes, const char *name,
      GString *why)
{
    const SimValue *expected = &check->part[SIM_PART_TEXT];
    const SimHost *first = NULL;

    for (guint i = 0; i < nodes->len; i++) {
        const SimHost *host = &world->hosts[sim_set_at(nodes, i)];
        const OrrObserved *value = sim_app_value(host, name);

        if (!sim_host_runs(host) || (is_rule(check) && (value == NULL || value->number == 0))) {
            continue;
        }
        if (value == NULL ||
            (expected->type == SIM_VALUE_TEXT && !reads_as(value, expected->text))) {
            say_value(why, host, name);
            return false;
        }
        first = first == NULL ? host : first;
        if (sim_app_value(first, name)->number != value->number) {
            say_value(why, first, name);
            g_string_append(why, ", and ");
            say_value(why, host, name);
            return false;
        }
    }
    g_string_append(why, "no node runs");
    return first != NULL || is_rule(check);
}

bool
sim_check_app_bound(const SimSentence *check, const SimHost *host, const char *name,
                    GString *why)
{
    const OrrObserved *value = sim_app_value(host, name);
    bool holds = value == NULL
                     ? is_rule(check)
                     : !value->is_text &&
                           (sim_sentence_has(check, SIM_PART_CHOICE) ||
                            sim_bound_holds(&check->part[SIM_PART_BOUND].bound, value->number));

    if (!holds) {
        say_value(why, host, name);
        g_string_append(why, value != NULL && value->is_text ? ", which is no number" : "");
    }
    return holds;
}

static bool
is_within_bound(SimWorld *world, const SimSentence *check, const SimSet *nodes,
                const char *name, GString *why)
{
    SimWide sum = 0;
    unsigned running = 0;

    for (guint i = 0; i < nodes->len; i++) {
        const SimHost *host = &world->hosts[sim_set_at(nodes, i)];
        const OrrObserved *value = sim_app_value(host, name);

        if (sim_host_runs(host) && !sim_check_app_bound(check, host, name, why)) {
            return false;
        }
        running += sim_host_runs(host);
        sum += value != NULL ? value->number : 0;
    }
    if (running == 0) {
        g_string_append(why, "no node runs");
        return is_rule(check);
    }
    sum = CLAMP(sum, INT64_MIN, INT64_MAX);
    g_string_append_printf(why, "the sum of %s is %" PRId64, name, (int64_t)sum);
    return !sim_sentence_has(check, SIM_PART_CHOICE) ||
           sim_bound_holds(&check->part[SIM_PART_BOUND].bound, (int64_t)sum);
}

static bool
each_has(SimWorld *world, const SimSentence *check, const char *name, GString *why)
{
    g_autoptr(GArray) nodes = nodes_of(world, check, SIM_PART_WHO);
    bool wanted = !sim_sentence_has(check, SIM_PART_CHOICE);

    for (guint i = 0; i < nodes->len; i++) {
        const SimHost *host = &world->hosts[sim_set_at(nodes, i)];
        const OrrObserved *value = sim_app_value(host, name);

        if ((value != NULL && value->number != 0) != wanted) {
            say_value(why, host, name);
            return false;
        }
    }
    g_string_append(why, "there is no such node");
    return nodes->len > 0;
}

bool
sim_check_app_name(SimWorld *world, const SimSentence *check, const char *name, GString *why)
{
    g_autoptr(GArray) nodes = nodes_of(world, check, SIM_PART_OF);

    g_string_truncate(why, 0);
    switch ((int)check->row->kind) {
    case SIM_CHECK_APP_HOLDERS:
        return count_holders(world, check, nodes, name, why);
    case SIM_CHECK_APP_AGREE:
        return agree(world, check, nodes, name, why);
    case SIM_CHECK_APP_HAS:
        return each_has(world, check, name, why);
    default:
        return is_within_bound(world, check, nodes, name, why);
    }
}

bool
sim_check_app_state(SimWorld *world, const SimSentence *check, char *text, size_t size)
{
    const char *pattern = check->part[SIM_PART_NAME].text;
    g_autoptr(GString) why = g_string_new(NULL);
    g_autoptr(GPtrArray) names = NULL;

    sim_app_observe_all(world);
    names = sim_app_names(world, pattern);
    if (names->len == 0) {
        g_ptr_array_add(names, (gpointer)(uintptr_t)pattern);
    }
    for (guint i = 0; i < names->len; i++) {
        if (!sim_check_app_name(world, check, names->pdata[i], why)) {
            if (size > 0) {
                g_strlcpy(text, why->str, size);
            }
            return false;
        }
    }
    return true;
}
