#include "plan_report.h"

#include "report.h"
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

/* Blanks follow a bar unless it is the last of its line. */
static void
print_bar(uint64_t ppm, uint64_t greatest, bool last, FILE *out)
{
    uint64_t size = (ppm * BAR_SIZE + greatest / 2) / greatest;

    if (size != 0 || !last) {
        fputc(' ', out);
    }
    for (uint64_t i = 0; i < (last ? size : BAR_SIZE); i++) {
        fputs(i < size ? "█" : " ", out);
    }
}

static int
find_width(const SimPlanNodes *nodes)
{
    size_t width = strlen("node");

    for (uint32_t i = 0; i < nodes->nodes->len; i++) {
        width = MAX(width, strlen(sim_plan_node(nodes, i)->address));
    }
    return (int)width;
}

static void
print_balance(const SimPlanNodes *nodes, const OrrPlan *plan, FILE *out)
{
    int width = find_width(nodes);
    uint64_t greatest = ALL_PPM;

    for (uint32_t i = 0; i < plan->shard_count; i++) {
        const OrrPlanBalance *balance = &plan->shards[i];

        greatest = MAX(greatest, ratio_ppm(nodes, plan, i, balance->load_before));
        greatest = MAX(greatest, ratio_ppm(nodes, plan, i, balance->load_after));
    }
    fprintf(out, "%-*s  %-29s  %s\n", width, "", "before", "after");
    fprintf(out, "%-*s  slots  load of its share      slots  load of its share\n", width,
            "node");
    for (uint32_t i = 0; i < plan->shard_count; i++) {
        const OrrPlanBalance *balance = &plan->shards[i];
        uint64_t before = ratio_ppm(nodes, plan, i, balance->load_before);
        uint64_t after = ratio_ppm(nodes, plan, i, balance->load_after);

        if (!is_shown(nodes, i)) {
            continue;
        }
        fprintf(out, "%-*s  %5u %4u%%", width, sim_plan_node(nodes, i)->address,
                balance->slots_before, (unsigned)((before + 5000) / 10000));
        print_bar(before, greatest, false, out);
        fprintf(out, "  %5u %4u%%", balance->slots_after, (unsigned)((after + 5000) / 10000));
        print_bar(after, greatest, true, out);
        fputc('\n', out);
    }
}

static const char *
address_of(const SimPlanNodes *nodes, uint32_t index)
{
    return index == ORR_PLAN_NO_SHARD ? "nobody" : sim_plan_node(nodes, index)->address;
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
    int width = find_width(nodes);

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
    for (size_t i = 0; i < plan->move_count; i++) {
        const OrrPlanMove *move = &plan->moves[i];
        char range[16];

        (void)g_snprintf(range, sizeof range, move->first == move->last ? "%u" : "%u-%u",
                         move->first, move->last);
        fprintf(out, "  %-11s  %-*s -> %-*s  %s\n", range, width, address_of(nodes, move->from),
                width, address_of(nodes, move->to), orr_plan_reason_name(move->reason));
    }
    print_hot(plan, out);
    for (guint i = 0; i < nodes->warnings->len; i++) {
        fprintf(out, "%swarning: %s\n", i == 0 ? "\n" : "",
                g_array_index(nodes->warnings, SimPlanWarning, i).text);
    }
}

void
sim_plan_print_json_warnings(const SimPlanNodes *nodes, FILE *out)
{
    fputs(",\"warnings\":[", out);
    for (guint i = 0; i < nodes->warnings->len; i++) {
        const SimPlanWarning *warning = &g_array_index(nodes->warnings, SimPlanWarning, i);
        g_autofree char *text = sim_json_quoted(warning->text);

        fprintf(out, "%s{\"kind\":\"%s\",\"node\":\"%s\",\"text\":%s}", i == 0 ? "" : ",",
                warning->kind, sim_plan_node(nodes, warning->node)->id, text);
    }
    fputc(']', out);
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
print_json_shards(const SimPlanNodes *nodes, const OrrPlan *plan, FILE *out)
{
    const char *comma = "";

    for (uint32_t i = 0; i < plan->shard_count; i++) {
        const OrrPlanBalance *balance = &plan->shards[i];
        g_autofree char *address = sim_json_quoted(sim_plan_node(nodes, i)->address);

        if (!is_shown(nodes, i)) {
            continue;
        }
        fprintf(out, "%s{\"id\":\"%s\",\"address\":%s", comma, sim_plan_node(nodes, i)->id,
                address);
        fprintf(out,
                ",\"slots_before\":%u,\"slots_after\":%u,\"load_before_ppm\":%" G_GUINT64_FORMAT
                ",\"load_after_ppm\":%" G_GUINT64_FORMAT "}",
                balance->slots_before, balance->slots_after,
                ratio_ppm(nodes, plan, i, balance->load_before),
                ratio_ppm(nodes, plan, i, balance->load_after));
        comma = ",";
    }
}

static void
print_json_estimate(const SimSurvey *survey, const SimEstimate *estimate, FILE *out)
{
    fprintf(out, ",\"moved_keys\":%" G_GUINT64_FORMAT ",\"estimated_s\":{",
            estimate->work.keys);
    for (int i = 0; i < ORR_PACE_STRATEGIES; i++) {
        OrrTime time_ns = estimate->time_ns[i];

        fprintf(out, "%s\"%s\":", i == 0 ? "" : ",",
                orr_pace_strategy_name((OrrPaceStrategy)i));
        if (estimate->known[i] && time_ns != ORR_NEVER) {
            fprintf(out, "%" G_GINT64_FORMAT, time_ns / ORR_NS_PER_S);
        } else {
            fputs("null", out);
        }
    }
    fputs("},\"hot_keys\":[", out);
    for (guint i = 0; i < survey->hot_keys->len; i++) {
        const SimHotKey *hot = &g_array_index(survey->hot_keys, SimHotKey, i);
        g_autofree char *key = sim_json_quoted(hot->key);

        fprintf(out, "%s{\"slot\":%u,\"key\":%s}", i == 0 ? "" : ",", hot->slot, key);
    }
    fputs("],\"notes\":[", out);
    for (guint i = 0; i < survey->notes->len; i++) {
        g_autofree char *note = sim_json_quoted(g_ptr_array_index(survey->notes, i));

        fprintf(out, "%s%s", i == 0 ? "" : ",", note);
    }
    fputc(']', out);
}

void
sim_plan_print_json(const SimPlanNodes *nodes, const OrrPlan *plan, const SimSurvey *survey,
                    const SimEstimate *estimate, FILE *out)
{
    fputs("{\"nodes\":[", out);
    print_json_shards(nodes, plan, out);
    fputs("],\"moves\":[", out);
    for (size_t i = 0; i < plan->move_count; i++) {
        const OrrPlanMove *move = &plan->moves[i];

        fprintf(out, "%s{\"first\":%u,\"last\":%u,\"from\":", i == 0 ? "" : ",", move->first,
                move->last);
        if (move->from == ORR_PLAN_NO_SHARD) {
            fputs("null", out);
        } else {
            fprintf(out, "\"%s\"", sim_plan_node(nodes, move->from)->id);
        }
        fprintf(out, ",\"to\":\"%s\",\"bytes\":%" G_GUINT64_FORMAT ",\"reason\":\"%s\"}",
                sim_plan_node(nodes, move->to)->id, move->bytes,
                orr_plan_reason_name(move->reason));
    }
    fputs("],\"hot_slots\":[", out);
    for (size_t i = 0; i < plan->hot_count; i++) {
        fprintf(out, "%s%u", i == 0 ? "" : ",", plan->hot_slots[i]);
    }
    fprintf(out,
            "],\"moved_slots\":%u,\"least_slots\":%u,\"moved_bytes\":%" G_GUINT64_FORMAT
            ",\"least_bytes\":%" G_GUINT64_FORMAT,
            plan->moved_slots, plan->least_slots, plan->moved_bytes, plan->least_bytes);
    fprintf(out, ",\"stuck_slots\":%u", plan->stuck_slots);
    sim_plan_print_json_warnings(nodes, out);
    if (survey != NULL) {
        print_json_estimate(survey, estimate, out);
    }
    fputs("}\n", out);
}
