#include "coverage.h"

#include <orrery/statistics.h>
#include <string.h>

#include "cli/json.h"
#include "cli/table.h"
#include "data/replication_kind.h"
#include "fault.h"
#include "movement.h"
#include "mover.h"
#include "warmer.h"

#define BIT(activity) (1u << SIM_ACTIVITY_##activity)
#define WIDTH 96u
#define PAIRS_SHOWN 12u

static const char *const names[SIM_ACTIVITIES] = {
    "cut",        "bad link",   "node down",   "power off",
    "stall",      "disk fault", "wrong clock", "start",
    "election",   "hand-over",  "full copy",   "membership",
    "range move", "key move",   "lww",         "change of replication",
    "expiry",     "eviction",   "warming",
};

static uint32_t
activity_of_fault(SimSentenceKind kind)
{
    if (kind >= SIM_COMMAND_DROP && kind <= SIM_COMMAND_BANDWIDTH) {
        return BIT(BAD_LINK);
    }
    if (kind >= SIM_COMMAND_PARTITION && kind <= SIM_COMMAND_PARTITION_RANDOM) {
        return BIT(CUT);
    }
    if (kind >= SIM_COMMAND_DISK_FULL && kind <= SIM_COMMAND_FSYNC_LIES) {
        return BIT(DISK_FAULT);
    }
    if (kind == SIM_COMMAND_CLOCK_JUMP || kind == SIM_COMMAND_CLOCK_DRIFT) {
        return BIT(WRONG_CLOCK);
    }
    return kind == SIM_COMMAND_PAUSE || kind == SIM_COMMAND_SLOW ? BIT(STALL) : 0;
}

static uint32_t
activities_of_faults(const SimWorld *world)
{
    uint32_t seen = 0;

    for (size_t i = 0; i < sim_faults_span_count(world); i++) {
        const SimFaultSpan *span = sim_faults_span(world, i);

        if (span->to_ns > world->now_ns - SIM_COVERAGE_INTERVAL_NS) {
            seen |= activity_of_fault(span->kind);
        }
    }
    return seen;
}

static uint32_t
activities_of_decisions(SimCoverageWatch *self, const SimWorld *world)
{
    static const uint32_t activities[ORR_TRACE_KINDS] = {
        [ORR_TRACE_BOOTED] = BIT(START),
        [ORR_TRACE_STOOD] = BIT(ELECTION),
        [ORR_TRACE_VOTED] = BIT(ELECTION),
        [ORR_TRACE_PROMOTED] = BIT(ELECTION),
        [ORR_TRACE_SYNC_FULL_BEGUN] = BIT(FULL_COPY),
        [ORR_TRACE_MEMBER_ADDED] = BIT(MEMBERSHIP),
        [ORR_TRACE_MEMBER_FORGOTTEN] = BIT(MEMBERSHIP),
    };
    uint32_t seen = 0;

    for (unsigned kind = 0; kind < ORR_TRACE_KINDS; kind++) {
        uint64_t count = kind == ORR_TRACE_WRITE_DROPPED
                             ? sim_history_ledger_count(world->history)
                             : sim_story_decisions(world->story, (OrrTraceKind)kind);

        seen |= count > self->decisions[kind] ? activities[kind] : 0;
        self->decisions[kind] = count;
        self->coverage.decisions[kind] = count > 0;
    }
    return seen;
}

/* A restart resets a node's counters, so only a rise of the sum counts. */
static bool
has_risen(uint64_t *before, uint64_t now)
{
    bool risen = now > *before;

    *before = now;
    return risen;
}

static uint32_t
activities_of_nodes(SimCoverageWatch *self, const SimWorld *world)
{
    uint64_t expired = 0;
    uint64_t evicted = 0;
    uint32_t seen = 0;

    for (uint32_t i = 0; i < world->host_count; i++) {
        const SimHost *host = &world->hosts[i];
        OrrStatistics statistics;
        OrrNodeView view;

        seen |= host->process == SIM_PROCESS_DEAD ? BIT(NODE_DOWN) : 0;
        seen |= host->process == SIM_PROCESS_OFF ? BIT(POWER_OFF) : 0;
        if (host->node == NULL) {
            continue;
        }
        orr_node_view(host->node, sim_host_now(host).mono_ns, &view);
        orr_node_statistics(host->node, &statistics);
        expired += statistics.expired_keys + statistics.expired_fields;
        evicted += statistics.evicted_keys;
        seen |= view.handing_over ? BIT(HAND_OVER) : 0;
        seen |= view.loading ? BIT(FULL_COPY) : 0;
        seen |= view.merging ? BIT(LWW) : 0;
        if (view.serving &&
            view.merging != orr_replication_kind(&host->config.settings)->merges) {
            seen |= BIT(CHANGE);
        }
    }
    seen |= has_risen(&self->expired, expired) ? BIT(EXPIRY) : 0;
    return seen | (has_risen(&self->evicted, evicted) ? BIT(EVICTION) : 0);
}

void
sim_coverage_watch(SimCoverageWatch *self, SimWorld *world)
{
    uint32_t seen = 0;

    if (world->now_ns < self->next_ns && !world->ended) {
        return;
    }
    self->next_ns = world->now_ns + SIM_COVERAGE_INTERVAL_NS;
    seen = activities_of_decisions(self, world);
    if (!world->begun || sim_faults_settled_ns(world) >= 0) {
        return;
    }
    seen |= activities_of_faults(world) | activities_of_nodes(self, world);
    seen |= sim_warmers_are_done(world) ? 0 : BIT(WARMING);
    seen |= has_risen(&self->key_moves, sim_movers_moved(world)) ? BIT(KEY_MOVE) : 0;
    if (world->movement != NULL &&
        (has_risen(&self->range_moves, world->movement->series[SIM_SERIES_MOVING]->len) ||
         world->movement->moving > 0)) {
        seen |= BIT(RANGE_MOVE);
    }
    for (unsigned one = 0; one < SIM_ACTIVITIES; one++) {
        for (unsigned other = 0; other < SIM_ACTIVITIES && (seen >> one & 1) != 0; other++) {
            self->coverage.overlaps[one][other] |= seen >> other & 1;
        }
    }
}

void
sim_coverage_add(SimCoverage *sum, const SimCoverage *part)
{
    for (unsigned one = 0; one < SIM_ACTIVITIES; one++) {
        for (unsigned other = 0; other < SIM_ACTIVITIES; other++) {
            sum->overlaps[one][other] += part->overlaps[one][other];
        }
    }
    for (unsigned kind = 0; kind < ORR_TRACE_KINDS; kind++) {
        sum->decisions[kind] += part->decisions[kind];
    }
}

/* ---- output */

const char *
sim_activity_name(SimActivity activity)
{
    return names[activity];
}

static void
print_list(const char *title, const GPtrArray *items, guint shown, FILE *out)
{
    size_t column = (size_t)fprintf(out, "  %s:", title);

    for (guint i = 0; i < MIN(items->len, shown); i++) {
        const char *item = items->pdata[i];

        if (column + strlen(item) + 2 > WIDTH) {
            column = (size_t)fprintf(out, "\n   ") - 1;
        }
        column += (size_t)fprintf(out, " %s%s", item, i + 1 < items->len ? "," : "");
    }
    if (items->len > shown) {
        fprintf(out, " and %u more (-v)", items->len - shown);
    }
    fputs(items->len == 0 ? " none\n" : "\n", out);
}

static void
print_table(const SimCoverage *self, FILE *out)
{
    CliColumn columns[1 + SIM_ACTIVITIES] = {{NULL, CLI_LEFT, 2, 25}};
    CliTable *table = NULL;

    for (unsigned other = 0; other < SIM_ACTIVITIES; other++) {
        columns[1 + other] = (CliColumn){NULL, CLI_RIGHT, 1, 5};
    }
    table = cli_table_new(columns, G_N_ELEMENTS(columns));
    cli_table_add_line(table, "\nruns in which two activities overlapped");
    cli_table_add(table, "%s", "");
    for (unsigned other = 0; other < SIM_ACTIVITIES; other++) {
        cli_table_add(table, "%u", other + 1);
    }
    for (unsigned one = 0; one < SIM_ACTIVITIES; one++) {
        cli_table_add(table, "%2u %s", one + 1, names[one]);
        for (unsigned other = 0; other <= one; other++) {
            cli_table_add(table, "%u", self->overlaps[one][other]);
        }
        cli_table_end_row(table);
    }
    cli_table_add_line(table, "");
    cli_table_print(table, out);
}

void
sim_coverage_print(const SimCoverage *self, bool in_full, FILE *out)
{
    g_autoptr(GPtrArray) absent = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) apart = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) unreached = g_ptr_array_new_with_free_func(g_free);
    unsigned overlapped = 0;

    for (unsigned one = 0; one < SIM_ACTIVITIES; one++) {
        if (self->overlaps[one][one] == 0) {
            g_ptr_array_add(absent, g_strdup(names[one]));
            continue;
        }
        for (unsigned other = 0; other < one; other++) {
            overlapped += self->overlaps[one][other] > 0;
            if (self->overlaps[one][other] == 0 && self->overlaps[other][other] > 0) {
                g_ptr_array_add(apart, g_strdup_printf("%s + %s", names[one], names[other]));
            }
        }
    }
    for (unsigned kind = 0; kind < ORR_TRACE_KINDS; kind++) {
        if (self->decisions[kind] == 0) {
            g_ptr_array_add(unreached, g_strdup(orr_trace_kind_name((OrrTraceKind)kind)));
        }
    }
    if (in_full) {
        print_table(self, out);
    }
    fprintf(out, "covered: %u of %u pairs of activities, %u of %u decisions of nodes\n",
            overlapped, SIM_ACTIVITIES * (SIM_ACTIVITIES - 1) / 2,
            ORR_TRACE_KINDS - unreached->len, ORR_TRACE_KINDS);
    print_list("activities never seen", absent, G_MAXUINT, out);
    print_list("never at the same time", apart, in_full ? G_MAXUINT : PAIRS_SHOWN, out);
    print_list("decisions never reached", unreached, G_MAXUINT, out);
}

void
sim_coverage_print_json(const SimCoverage *self, FILE *out)
{
    GString *json = cli_json_begin();

    cli_json_text(json, "type", "coverage");
    cli_json_object(json, "overlaps");
    for (unsigned one = 0; one < SIM_ACTIVITIES; one++) {
        cli_json_object(json, names[one]);
        for (unsigned other = 0; other < SIM_ACTIVITIES; other++) {
            cli_json_uint(json, names[other], self->overlaps[one][other]);
        }
        cli_json_end_object(json);
    }
    cli_json_end_object(json);
    cli_json_object(json, "decisions");
    for (unsigned kind = 0; kind < ORR_TRACE_KINDS; kind++) {
        cli_json_uint(json, orr_trace_kind_name((OrrTraceKind)kind), self->decisions[kind]);
    }
    cli_json_end_object(json);
    cli_json_print(json, out);
}
