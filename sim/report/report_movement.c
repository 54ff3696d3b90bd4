/* The numbers of a report about plans and the slots that moved. */
#include <inttypes.h>

#include "check_movement.h"
#include "movement.h"
#include "report.h"

#define PLANS_SHOWN 8u

static void
print_plan(FILE *out, const SimWorld *world, const SimPlanRecord *plan)
{
    const OrrRebalanceView *view = &plan->view;
    char took[64];

    sim_report_value(SIM_UNIT_NS, MIN(plan->end_ns, world->now_ns) - plan->begin_ns, took,
                     sizeof took);
    fprintf(out, "  plan %-7" PRIu64 " %s, %s after %s: %u of %u slots, %" PRIu64 " retries\n",
            plan->version, orr_pace_strategy_name(view->strategy),
            orr_rebalance_state_name(view->state), took, view->slots_done, view->slots,
            view->retries);
    if (view->last_reason[0] != '\0') {
        fprintf(out, "               last failure: %s\n", view->last_reason);
    }
}

static SimNumber
measure(SimWorld *world, SimSentenceKind kind)
{
    return sim_check_measure(world, &(SimSentence){.kind = kind});
}

void
sim_report_movement(FILE *out, SimWorld *world)
{
    const GArray *plans = NULL;
    SimNumber pause;
    char text[64];

    if (world->movement == NULL) {
        return;
    }
    plans = world->movement->plans;
    for (guint i = 0; i < plans->len && i < PLANS_SHOWN; i++) {
        print_plan(out, world, &g_array_index(plans, SimPlanRecord, i));
    }
    if (plans->len > PLANS_SHOWN) {
        fprintf(out, "               … and %u more plans\n", plans->len - PLANS_SHOWN);
    }
    fprintf(out, "  slots        %s; %u move messages\n",
            measure(world, SIM_CHECK_SLOTS_MOVED).note, world->movement->messages->len);
    fprintf(out, "  keys         %s\n", measure(world, SIM_CHECK_KEYS_MOVED).note);
    pause = measure(world, SIM_CHECK_WRITE_PAUSE);
    if (pause.known) {
        sim_report_value(SIM_UNIT_NS, pause.value, text, sizeof text);
        fprintf(out, "  write pauses %u, the longest %s\n",
                world->movement->series[SIM_SERIES_PAUSE]->len, text);
    }
}
