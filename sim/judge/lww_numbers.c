/* The numbers of lww (lww_judge.h) for checks and for the report. */
#include "client.h"
#include "lww_state.h"

#include <inttypes.h>

static void
count_violations(SimWorld *world, const SimSentence *check, const SimPeriod *period,
                 SimNumber *number)
{
    const GArray *violations = world->judge->lww->violations;
    SimFilter filter = sim_filter_of(world, check);

    for (guint i = 0; i < violations->len; i++) {
        const SimCall *call =
            sim_history_at(world->history, g_array_index(violations, size_t, i));

        if (sim_period_has(world, period, call->invoked_ns) &&
            sim_filter_passes(world, &filter, call) && number->value++ == 0) {
            number->at_ns = call->invoked_ns;
            g_snprintf(number->note, sizeof number->note, "the first: %s of %s, at %s",
                       sim_operation_name((SimOperation)call->kind),
                       sim_history_key_text(world->history, call->key, NULL),
                       sim_check_node_name(world, call->node));
        }
    }
    sim_filter_clear(&filter);
}

SimNumber
sim_lww_measure(SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    const SimLww *self = world->judge->lww;
    SimNumber number = {.known = true, .at_ns = -1};

    if (self == NULL) {
        return check->kind != SIM_CHECK_SESSION_VIOLATIONS
                   ? number
                   : (SimNumber){.at_ns = -1, .note = "no node runs lww"};
    }
    switch ((int)check->kind) {
    case SIM_CHECK_REFUSED_STAMPS:
        number.value = (int64_t)self->refused;
        break;
    case SIM_CHECK_REBUILDS:
        number.value = (int64_t)self->rebuilds;
        break;
    case SIM_CHECK_TOMBSTONES:
        number.value = sim_lww_most_tombstones(world);
        break;
    case SIM_CHECK_SESSION_VIOLATIONS:
        count_violations(world, check, period, &number);
        break;
    default:
        for (guint i = 0; i < self->conflicts->len; i++) {
            const LwwConflict *conflict = &g_array_index(self->conflicts, LwwConflict, i);

            number.value += sim_period_has(world, period, conflict->at_ns) &&
                            (check->kind == SIM_CHECK_CONFLICTS || conflict->is_tie);
        }
    }
    return number;
}

void
sim_lww_report(FILE *out, SimWorld *world)
{
    const SimLww *self = world->judge->lww;

    if (self != NULL) {
        fprintf(out,
                "  lww          %u conflicts listed, %" PRIu64 " refused stamps, %" PRIu64
                " rebuilds, %" PRId64 " tombstones left\n",
                self->conflicts->len, self->refused, self->rebuilds,
                sim_lww_most_tombstones(world));
        if (self->late_items > 0) {
            fprintf(out,
                    "               %" PRIu64 " keys or fields are listed for late writes\n",
                    self->late_items);
        }
    }
}
