/* The harm that a run did to its clients: the longest outage of a shard, and the lost writes.
 */
#include "data/replication_kind.h"
#include "fault.h"
#include "judge_state.h"
#include "page.h"

static OrrTime
length_of(const SimWorld *world, const SimOutage *outage)
{
    return MAX(MIN(outage->served_ns, world->now_ns) - outage->lost_ns, 0);
}

static const SimOutage *
longest_outage(const SimWorld *world)
{
    const GArray *outages = sim_judge_tally(world)->outages;
    const SimOutage *longest = NULL;

    for (guint i = 0; i < outages->len; i++) {
        const SimOutage *outage = &g_array_index(outages, SimOutage, i);

        if (longest == NULL || length_of(world, outage) > length_of(world, longest)) {
            longest = outage;
        }
    }
    return longest;
}

/* The end of the last fault that was in force when the outage began, or ORR_NEVER. */
static OrrTime
end_of_faults(const SimWorld *world, const SimOutage *outage)
{
    OrrTime end_ns = outage->lost_ns;

    for (size_t i = 0; i < sim_faults_span_count(world); i++) {
        const SimFaultSpan *span = sim_faults_span(world, i);

        if (span->fault && span->from_ns <= outage->lost_ns) {
            end_ns = MAX(end_ns, span->to_ns);
        }
    }
    return end_ns > outage->lost_ns ? end_ns : ORR_NEVER;
}

/* Quotes the first decision of the most telling kind by which a node explains a wait. */
static void
find_reason(const SimWorld *world, OrrTime from_ns, OrrTime to_ns, SimHarm *harm)
{
    static const OrrTraceKind kinds[] = {ORR_TRACE_NOT_STANDING, ORR_TRACE_NOTE,
                                         ORR_TRACE_ATTEMPT_EXPIRED, ORR_TRACE_FENCED};

    for (size_t k = 0; k < G_N_ELEMENTS(kinds); k++) {
        for (size_t i = 0; i < sim_story_count(world->story); i++) {
            const SimLine *line = sim_story_at(world->story, i);

            if (line->kind == SIM_LINE_DECIDED && line->trace.kind == kinds[k] &&
                line->at_ns >= from_ns && line->at_ns < to_ns &&
                (kinds[k] != ORR_TRACE_NOTE || g_str_has_prefix(line->trace.text, "waits"))) {
                sim_story_tell(world->story, line, harm->reason, sizeof harm->reason);
                return;
            }
        }
    }
}

static bool
fails_during(const SimWorld *world, const SimOutage *outage)
{
    for (size_t i = 0; i < sim_judge_count(world); i++) {
        const SimMeasured *measured = sim_judge_measured(world, i);
        OrrTime at_ns = measured->at_ns >= 0 ? measured->at_ns : world->now_ns;

        if (measured->verdict == SIM_VERDICT_FAILED && at_ns >= outage->lost_ns &&
            at_ns <= outage->served_ns) {
            return true;
        }
    }
    return false;
}

/* Under `lww` every member takes writes, so a shard without a primary still has service. */
static bool
needs_primaries(const SimWorld *world)
{
    if (world->app != NULL || world->never_formed) {
        return false;
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        if (orr_replication_kind(&world->hosts[i].config.settings)->merges) {
            return false;
        }
    }
    return true;
}

SimHarm
sim_page_harm(const SimWorld *world)
{
    const SimLosses *losses = &sim_judge_tally(world)->losses;
    const SimOutage *outage = longest_outage(world);
    SimHarm harm = {.lost = losses->acknowledged > 0 ? (int64_t)losses->lost : -1,
                    .outage_ns = needs_primaries(world) ? 0 : -1};

    if (harm.outage_ns < 0 || outage == NULL || length_of(world, outage) == 0) {
        return harm;
    }
    OrrTime healed_ns = end_of_faults(world, outage);

    harm.outage_ns = length_of(world, outage);
    harm.end = outage->to == SIM_NONE          ? SIM_OUTAGE_ENDLESS
               : outage->to == outage->from    ? SIM_OUTAGE_RETURN
               : outage->served_ns > healed_ns ? SIM_OUTAGE_LATE_FAILOVER
                                               : SIM_OUTAGE_FAILOVER;
    if (harm.end != SIM_OUTAGE_FAILOVER) {
        harm.down = fails_during(world, outage);
        find_reason(world, outage->lost_ns, MIN(healed_ns, outage->served_ns), &harm);
    }
    return harm;
}

void
sim_page_add_outage(GString *json, const SimHarm *harm)
{
    static const char *const ends[] = {[SIM_OUTAGE_NONE] = "none",
                                       [SIM_OUTAGE_FAILOVER] = "failover",
                                       [SIM_OUTAGE_LATE_FAILOVER] = "lateFailover",
                                       [SIM_OUTAGE_RETURN] = "return",
                                       [SIM_OUTAGE_ENDLESS] = "endless"};

    cli_json_object(json, "outage");
    cli_json_int(json, "length", MAX(harm->outage_ns, 0) / 1000);
    sim_page_text(json, "end", ends[harm->end]);
    cli_json_bool(json, "down", harm->down);
    sim_page_text(json, "reason", harm->reason);
    cli_json_end_object(json);
}
