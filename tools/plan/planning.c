#include "planning.h"

#include <quantity.h>
#include <string.h>

#include "cli/arguments.h"
#include "cli/fault.h"
#include "warnings.h"

#define DEFAULT_THRESHOLD_PPM 50000u
#define WEIGHT_UNIT 1000u /* weights are read in thousandths */

/* An option that names a replaced primary would leave its successor with the defaults, and so
 * undo a drain. */
static int
find_living(const SimPlanNodes *nodes, const char *name, GError **error)
{
    int index = sim_plan_nodes_find(nodes, name, error);

    if (index >= 0 && sim_plan_node(nodes, (uint32_t)index)->failed) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "'%s' has failed and owns no slots. If a replica has taken over, name that "
                    "node; otherwise leave it out",
                    name);
        return -1;
    }
    return index;
}

/* Reads "NODE=VALUE". NULL after a fault. */
static OrrPlanShard *
read_pair(SimPlanNodes *nodes, const char *option, const char *text, const char **value,
          GError **error)
{
    const char *equal = strrchr(text, '=');
    g_autofree char *name = equal == NULL ? NULL : g_strndup(text, (gsize)(equal - text));
    int index = -1;

    if (equal == NULL) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE, "--%s wants NODE=VALUE, not '%s'",
                    option, text);
        return NULL;
    }
    index = find_living(nodes, name, error);
    *value = equal + 1;
    return index < 0 ? NULL : sim_plan_shard(nodes, (uint32_t)index);
}

static bool
set_weight(SimPlanNodes *nodes, const char *text, GError **error)
{
    const char *value = NULL;
    OrrPlanShard *shard = read_pair(nodes, "weights", text, &value, error);
    double weight = 0;

    if (shard == NULL ||
        !sim_arguments_decimal("weight", value, 0, ORR_PLAN_WEIGHT_MAX, &weight, error)) {
        return false;
    }
    shard->weight = weight > 0 ? MAX((uint32_t)(weight * WEIGHT_UNIT + 0.5), 1) : 0;
    sim_plan_node(nodes, (uint32_t)(shard - sim_plan_shard(nodes, 0)))->drained = false;
    return true;
}

static bool
set_zone(SimPlanNodes *nodes, const char *text, GError **error)
{
    const char *value = NULL;
    OrrPlanShard *shard = read_pair(nodes, "zones", text, &value, error);

    if (shard != NULL) {
        shard->zone = sim_plan_nodes_zone(nodes, value);
    }
    return shard != NULL;
}

static bool
set_room(SimPlanNodes *nodes, const char *text, GError **error)
{
    const char *value = NULL;
    OrrPlanShard *shard = read_pair(nodes, "room", text, &value, error);
    g_autofree char *why = NULL;
    int64_t size = 0;

    if (shard == NULL) {
        return false;
    }
    if (!config_quantity_read(CONFIG_SIZE, value, &size, &why) || size < 0) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE, "--room: \"%s\" %s", value,
                    why != NULL ? why : "is less than nothing");
        return false;
    }
    shard->room_bytes = (uint64_t)size;
    return true;
}

static bool
drain(SimPlanNodes *nodes, const char *name, GError **error)
{
    int index = find_living(nodes, name, error);

    if (index >= 0) {
        sim_plan_shard(nodes, (uint32_t)index)->state = ORR_PLAN_DRAINING;
    }
    return index >= 0;
}

static bool
add_again(SimPlanNodes *nodes, const char *name, GError **error)
{
    int index = sim_plan_nodes_find(nodes, name, error);

    if (index >= 0) {
        sim_plan_node(nodes, (uint32_t)index)->drained = false;
    }
    return index >= 0;
}

bool
sim_planning_each(SimPlanNodes *nodes, const SimOptions *options, const char *name,
                  bool (*each)(SimPlanNodes *, const char *, GError **), GError **error)
{
    char *const *lists = sim_options_all(options, name);

    for (size_t i = 0; lists != NULL && lists[i] != NULL; i++) {
        g_auto(GStrv) items = g_strsplit(lists[i], ",", -1);

        for (size_t k = 0; items[k] != NULL; k++) {
            if (!each(nodes, items[k], error)) {
                return false;
            }
        }
    }
    return true;
}

/* The planner gets whole numbers, with as few decimal places as the weights need. */
static bool
read_weights(SimPlanNodes *nodes, const SimOptions *options, GError **error)
{
    OrrPlanShard *shards = sim_plan_shard(nodes, 0);
    uint32_t unit = WEIGHT_UNIT;

    for (guint i = 0; i < nodes->shards->len; i++) {
        shards[i].weight = WEIGHT_UNIT;
    }
    if (!sim_planning_each(nodes, options, "weights", set_weight, error)) {
        return false;
    }
    for (guint i = 0; i < nodes->shards->len; i++) {
        while (shards[i].weight % unit != 0) {
            unit /= 10;
        }
    }
    for (guint i = 0; i < nodes->shards->len; i++) {
        shards[i].weight /= unit;
        if (shards[i].weight > ORR_PLAN_WEIGHT_MAX) {
            g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                        "--weights span more than six digits; round the fractions");
            return false;
        }
    }
    return true;
}

static bool
apply_changes(SimPlanNodes *nodes, const SimOptions *options, GError **error)
{
    for (uint32_t i = 0; i < nodes->nodes->len; i++) {
        if (sim_plan_node(nodes, i)->new) {
            sim_plan_shard(nodes, i)->state = ORR_PLAN_JOINING;
        }
        if (sim_plan_node(nodes, i)->evicts && sim_options_has(options, "evict")) {
            sim_plan_shard(nodes, i)->room_bytes = ORR_PLAN_ANY_ROOM;
        }
    }
    if (!sim_planning_each(nodes, options, "add", add_again, error) ||
        !read_weights(nodes, options, error) ||
        !sim_planning_each(nodes, options, "zones", set_zone, error) ||
        !sim_planning_each(nodes, options, "room", set_room, error) ||
        !sim_planning_each(nodes, options, "drain", drain, error)) {
        return false;
    }
    for (uint32_t i = 0; i < nodes->nodes->len; i++) {
        if (sim_plan_node(nodes, i)->suspected) {
            sim_plan_shard(nodes, i)->room_bytes = 0;
        }
        if (sim_plan_node(nodes, i)->failed || sim_plan_node(nodes, i)->drained ||
            sim_plan_node(nodes, i)->witness) {
            sim_plan_shard(nodes, i)->state = ORR_PLAN_DRAINING; /* and it owns no slots */
        }
    }
    return true;
}

/* Reads --by into `mix`. Processor time and traffic count the same, if both are known. */
static bool
read_mix(const SimOptions *options, const SimPlanFigures *figures, const char *missing,
         uint32_t *mix, GError **error)
{
    static const struct {
        const char *name;
        OrrPlanMeasure measures[2];
    } goals[] = {{"slots", {ORR_PLAN_SLOTS, ORR_PLAN_SLOTS}},
                 {"keys", {ORR_PLAN_KEYS, ORR_PLAN_KEYS}},
                 {"bytes", {ORR_PLAN_BYTES, ORR_PLAN_BYTES}},
                 {"load", {ORR_PLAN_CPU, ORR_PLAN_TRAFFIC}}};
    const char *by = sim_options_get(options, "by");

    for (size_t i = 0; i < G_N_ELEMENTS(goals); i++) {
        const OrrPlanMeasure *measures = goals[i].measures;

        if (strcmp(by == NULL ? "slots" : by, goals[i].name) != 0) {
            continue;
        }
        mix[measures[0]] = 1;
        mix[measures[1]] = 1;
        if (i != 0 && !figures->known[measures[0]] && !figures->known[measures[1]]) {
            g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE, "--by %s needs %s %s for each slot",
                        by, missing, i == 3 ? "processor time or traffic" : by);
            return false;
        }
        return true;
    }
    g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                "--by wants slots, keys, bytes or load, not '%s'", by);
    return false;
}

/* Without figures a node would look idle, and get the load of the others. */
static bool
figures_are_complete(const SimPlanNodes *nodes, const SimPlanFigures *figures, GError **error)
{
    g_autofree bool *listed = g_new0(bool, nodes->nodes->len);

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if (nodes->owner[slot] != ORR_SLOT_UNOWNED && figures->listed[slot]) {
            listed[nodes->owner[slot]] = true;
        }
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint16_t owner = nodes->owner[slot];

        if (owner != ORR_SLOT_UNOWNED && !listed[owner]) {
            g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                        "--loads has no slot of %s; give --loads FILE for each node",
                        sim_plan_node(nodes, owner)->address);
            return false;
        }
    }
    return true;
}

OrrPlan *
sim_planning_make(SimPlanNodes *nodes, const SimPlanFigures *figures, const SimOptions *options,
                  const char *missing, GError **error)
{
    const char *threshold = sim_options_get(options, "threshold");
    double percent = DEFAULT_THRESHOLD_PPM / 1e4;
    OrrPlanInput input = {.owner = nodes->owner, .slots = figures->slots};
    OrrPlan *plan = NULL;

    if (!apply_changes(nodes, options, error) ||
        !read_mix(options, figures, missing, input.mix, error) ||
        (input.mix[ORR_PLAN_SLOTS] == 0 && !figures_are_complete(nodes, figures, error)) ||
        (threshold != NULL &&
         !sim_arguments_decimal("--threshold", threshold, 0, 100, &percent, error))) {
        return NULL;
    }
    input.shards = sim_plan_shard(nodes, 0);
    input.shard_count = nodes->shards->len;
    input.threshold_ppm = (uint32_t)(percent * 1e4 + 0.5);
    switch (orr_plan_new(&input, &plan)) {
    case ORR_OK:
        sim_plan_warn(nodes, &input, plan);
        return plan;
    case ORR_EXISTS:
        g_set_error(error, SIM_FAULT, SIM_FAULT_DATA, "two primaries have the same id");
        return NULL;
    case ORR_INVALID:
    case ORR_NOT_FOUND:
    case ORR_FULL:
    case ORR_AGAIN:
    case ORR_MALFORMED:
    case ORR_REFUSED:
    case ORR_STALE:
    case ORR_IO:
        break;
    }
    g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE, "no node is left that can take slots");
    return NULL;
}

SimSurvey *
sim_planning_survey(const SimOptions *options, const SimAccess *access, const char *host,
                    uint16_t port, GError **error)
{
    const char *by = sim_options_get(options, "by");
    const char *span = sim_options_get(options, "measure");
    g_autoptr(SimSurvey) survey = NULL;
    g_autofree char *why = NULL;
    int64_t span_ns = 0;

    if (span != NULL && (!config_quantity_read(CONFIG_DURATION, span, &span_ns, &why) ||
                         span_ns <= 0 || g_strcmp0(by, "load") != 0)) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "--measure needs a time such as 30s, and --by load");
        return NULL;
    }
    survey =
        sim_survey_new(access, host, port,
                       g_strcmp0(by, "bytes") == 0 || sim_options_has(options, "room"), error);
    if (survey == NULL || (span != NULL && !sim_survey_measure(survey, span_ns, error))) {
        return NULL;
    }
    return g_steal_pointer(&survey);
}

OrrPlan *
sim_planning_live(SimSurvey *survey, const SimOptions *options, GError **error)
{
    OrrPlan *plan = sim_planning_make(
        survey->nodes, survey->figures, options,
        "servers that count (CONFIG SET cluster-slot-stats-enabled yes)", error);

    if (plan != NULL) {
        sim_survey_hot_keys(survey, plan);
    }
    return plan;
}
