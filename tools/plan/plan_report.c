#include "plan_report.h"

#include "cli/json.h"
#include "cli/table.h"
#include "warnings.h"
#include <brief.h>
#include <string.h>

#define BAR_SIZE 16u  /* characters */
#define HOT_SHOWN 10u /* slots */
#define ALL_PPM 1000000u

/* A load as a part of the share that the weight asks for. A node that is drained is measured
 * by what it would have if it stayed. */
static uint64_t
ratio_ppm(const SimPlanNodes *nodes, const OrrPlan *plan, uint32_t index, uint64_t load)
{
    uint64_t share = plan->shards[index].share;
    uint32_t weight = MAX(sim_plan_shard(nodes, index)->weight, 1);

    for (uint32_t i = 0; i < nodes->shards->len && share == 0; i++) {
        share = plan->shards[i].share * weight / MAX(sim_plan_shard(nodes, i)->weight, 1);
    }
    return load * ALL_PPM / MAX(share, 1);
}

static bool
is_shown(const SimPlanNodes *nodes, uint32_t index)
{
    return !sim_plan_node(nodes, index)->failed;
}

static void
add_load(CliTable *table, uint32_t slots, uint64_t ppm, uint64_t greatest)
{
    uint64_t size = (ppm * BAR_SIZE + greatest / 2) / greatest;
    g_autoptr(GString) bar = g_string_new(size != 0 ? " " : "");

    for (uint64_t i = 0; i < size; i++) {
        g_string_append(bar, "█");
    }
    cli_table_add(table, "%5u %4u%%%s", slots, (unsigned)((ppm + 5000) / 10000), bar->str);
}

static unsigned
find_width(const SimPlanNodes *nodes)
{
    size_t width = strlen("node");

    for (uint32_t i = 0; i < nodes->nodes->len; i++) {
        width = MAX(width, strlen(sim_plan_node(nodes, i)->address));
    }
    return (unsigned)width;
}

static void
print_balance(const SimPlanNodes *nodes, const OrrPlan *plan, FILE *out)
{
    const CliColumn columns[] = {{"node", CLI_LEFT, 0, find_width(nodes)},
                                 {"slots  load of its share", CLI_LEFT, 2, 12 + BAR_SIZE},
                                 {"slots  load of its share", CLI_LEFT, 2, 0}};
    CliTable *table = cli_table_new(columns, G_N_ELEMENTS(columns));
    uint64_t greatest = ALL_PPM;

    for (uint32_t i = 0; i < plan->shard_count; i++) {
        const OrrPlanBalance *balance = &plan->shards[i];

        greatest = MAX(greatest, ratio_ppm(nodes, plan, i, balance->load_before));
        greatest = MAX(greatest, ratio_ppm(nodes, plan, i, balance->load_after));
    }
    cli_table_add(table, "%s", "");
    cli_table_add(table, "before");
    cli_table_add(table, " after");
    cli_table_add_titles(table);
    for (uint32_t i = 0; i < plan->shard_count; i++) {
        const OrrPlanBalance *balance = &plan->shards[i];

        if (is_shown(nodes, i)) {
            cli_table_add(table, "%s", sim_plan_node(nodes, i)->address);
            add_load(table, balance->slots_before,
                     ratio_ppm(nodes, plan, i, balance->load_before), greatest);
            add_load(table, balance->slots_after,
                     ratio_ppm(nodes, plan, i, balance->load_after), greatest);
        }
    }
    cli_table_print(table, out);
}

static const char *
address_of(const SimPlanNodes *nodes, uint32_t index)
{
    return index == ORR_PLAN_NO_SHARD ? "nobody" : sim_plan_node(nodes, index)->address;
}

static void
print_moves(const SimPlanNodes *nodes, const OrrPlan *plan, FILE *out)
{
    unsigned width = find_width(nodes);
    const CliColumn columns[] = {{NULL, CLI_LEFT, 2, 11},
                                 {NULL, CLI_LEFT, 2, width},
                                 {NULL, CLI_LEFT, 1, 3 + width},
                                 {NULL, CLI_LEFT, 2, 0}};
    CliTable *table = cli_table_new(columns, G_N_ELEMENTS(columns));

    for (size_t i = 0; i < plan->move_count; i++) {
        const OrrPlanMove *move = &plan->moves[i];

        cli_table_add(table, move->first == move->last ? "%u" : "%u-%u", move->first,
                      move->last);
        cli_table_add(table, "%s", address_of(nodes, move->from));
        cli_table_add(table, "-> %s", address_of(nodes, move->to));
        cli_table_add(table, "%s", orr_plan_reason_name(move->reason));
    }
    cli_table_print(table, out);
}

static void
print_hot(const OrrPlan *plan, FILE *out)
{
    for (size_t i = 0; i < plan->hot_count && i < HOT_SHOWN; i++) {
        fprintf(out,
                "\nSlot %u alone has more load than a node should have. No move can change "
                "that;\nspread its keys over several slots.\n",
                plan->hot_slots[i]);
    }
    if (plan->hot_count > HOT_SHOWN) {
        fprintf(out, "%zu more slots are as hot.\n", plan->hot_count - HOT_SHOWN);
    }
}

void
sim_plan_print(const SimPlanNodes *nodes, const OrrPlan *plan, bool by_slots, FILE *out)
{
    print_balance(nodes, plan, out);
    if (plan->move_count == 0) {
        fputs(sim_plan_misses_goal(nodes) ? "\nNo move would help.\n"
                                          : "\nNothing has to move.\n",
              out);
    } else {
        fprintf(out, "\n%u slots move", plan->moved_slots);
        if (plan->moved_bytes != 0) {
            fprintf(out, ", %.1f MB", (double)plan->moved_bytes / 1e6);
        }
        if (by_slots) {
            fprintf(out, "; %u have to\n", plan->least_slots);
        } else if (plan->least_bytes != 0) {
            fprintf(out, "; at least %.1f MB have to\n", (double)plan->least_bytes / 1e6);
        } else {
            fputc('\n', out);
        }
    }
    print_moves(nodes, plan, out);
    print_hot(plan, out);
    for (guint i = 0; i < nodes->warnings->len; i++) {
        fprintf(out, "%swarning: %s\n", i == 0 ? "\n" : "",
                g_array_index(nodes->warnings, SimPlanWarning, i).text);
    }
}

void
sim_plan_json_warnings(const SimPlanNodes *nodes, GString *json)
{
    cli_json_array(json, "warnings");
    for (guint i = 0; i < nodes->warnings->len; i++) {
        const SimPlanWarning *warning = &g_array_index(nodes->warnings, SimPlanWarning, i);

        cli_json_object(json, NULL);
        cli_json_text(json, "kind", warning->kind);
        cli_json_text(json, "node", sim_plan_node(nodes, warning->node)->id);
        cli_json_text(json, "text", warning->text);
        cli_json_end_object(json);
    }
    cli_json_end_array(json);
}

void
sim_plan_print_hot_keys(const SimSurvey *survey, FILE *out)
{
    for (guint i = 0; i < survey->hot_keys->len; i++) {
        const SimHotKey *hot = &g_array_index(survey->hot_keys, SimHotKey, i);
        g_autofree char *key = config_brief(hot->key);

        fprintf(out, "  slot %u has the key \"%s\"\n", hot->slot, key);
    }
}

static void
add_shards(const SimPlanNodes *nodes, const OrrPlan *plan, GString *json)
{
    cli_json_array(json, "nodes");
    for (uint32_t i = 0; i < plan->shard_count; i++) {
        const OrrPlanBalance *balance = &plan->shards[i];

        if (!is_shown(nodes, i)) {
            continue;
        }
        cli_json_object(json, NULL);
        cli_json_text(json, "id", sim_plan_node(nodes, i)->id);
        cli_json_text(json, "address", sim_plan_node(nodes, i)->address);
        cli_json_uint(json, "slots_before", balance->slots_before);
        cli_json_uint(json, "slots_after", balance->slots_after);
        cli_json_uint(json, "load_before_ppm", ratio_ppm(nodes, plan, i, balance->load_before));
        cli_json_uint(json, "load_after_ppm", ratio_ppm(nodes, plan, i, balance->load_after));
        cli_json_end_object(json);
    }
    cli_json_end_array(json);
}

static void
add_moves(const SimPlanNodes *nodes, const OrrPlan *plan, GString *json)
{
    cli_json_array(json, "moves");
    for (size_t i = 0; i < plan->move_count; i++) {
        const OrrPlanMove *move = &plan->moves[i];

        cli_json_object(json, NULL);
        cli_json_uint(json, "first", move->first);
        cli_json_uint(json, "last", move->last);
        cli_json_text(json, "from",
                      move->from == ORR_PLAN_NO_SHARD ? NULL
                                                      : sim_plan_node(nodes, move->from)->id);
        cli_json_text(json, "to", sim_plan_node(nodes, move->to)->id);
        cli_json_uint(json, "bytes", move->bytes);
        cli_json_text(json, "reason", orr_plan_reason_name(move->reason));
        cli_json_end_object(json);
    }
    cli_json_end_array(json);
}

static void
add_estimate(const SimSurvey *survey, const SimEstimate *estimate, GString *json)
{
    cli_json_uint(json, "moved_keys", estimate->work.keys);
    cli_json_object(json, "estimated_s");
    for (int i = 0; i < ORR_PACE_STRATEGIES; i++) {
        const char *name = orr_pace_strategy_name((OrrPaceStrategy)i);

        if (estimate->known[i] && estimate->time_ns[i] != ORR_NEVER) {
            cli_json_int(json, name, estimate->time_ns[i] / ORR_NS_PER_S);
        } else {
            cli_json_null(json, name);
        }
    }
    cli_json_end_object(json);
    cli_json_array(json, "hot_keys");
    for (guint i = 0; i < survey->hot_keys->len; i++) {
        const SimHotKey *hot = &g_array_index(survey->hot_keys, SimHotKey, i);

        cli_json_object(json, NULL);
        cli_json_uint(json, "slot", hot->slot);
        cli_json_text(json, "key", hot->key);
        cli_json_end_object(json);
    }
    cli_json_end_array(json);
    cli_json_texts(json, "notes", survey->notes);
}

void
sim_plan_print_json(const SimPlanNodes *nodes, const OrrPlan *plan, const SimSurvey *survey,
                    const SimEstimate *estimate, FILE *out)
{
    GString *json = cli_json_begin();

    add_shards(nodes, plan, json);
    add_moves(nodes, plan, json);
    cli_json_array(json, "hot_slots");
    for (size_t i = 0; i < plan->hot_count; i++) {
        cli_json_uint(json, NULL, plan->hot_slots[i]);
    }
    cli_json_end_array(json);
    cli_json_uint(json, "moved_slots", plan->moved_slots);
    cli_json_uint(json, "least_slots", plan->least_slots);
    cli_json_uint(json, "moved_bytes", plan->moved_bytes);
    cli_json_uint(json, "least_bytes", plan->least_bytes);
    cli_json_uint(json, "stuck_slots", plan->stuck_slots);
    sim_plan_json_warnings(nodes, json);
    if (survey != NULL) {
        add_estimate(survey, estimate, json);
    }
    cli_json_print(json, out);
}
