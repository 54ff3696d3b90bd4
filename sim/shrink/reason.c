#include "reason.h"

#include <string.h>

#include "fault.h"
#include "judge.h"
#include "judge_state.h"
#include "report.h"

#define CALM_TIMEOUTS 3 /* so many node timeouts without a fault are calm */

/* ---- what the note says, whoever it is about */

static void
set_detail(const SimWorld *world, SimReason *reason)
{
    g_autofree char *detail = sim_report_note_pattern(world->scenario, reason->note);

    g_strlcpy(reason->detail, detail, sizeof reason->detail);
}

/* ---- signs */

static bool
connected(const SimWorld *world, const SimHost *a, const SimHost *b)
{
    return !sim_network_is_cut(world->network, a->endpoint, b->endpoint) &&
           !sim_network_is_cut(world->network, b->endpoint, a->endpoint);
}

static bool
is_voter(const SimHost *host, const SimHost *of)
{
    bool votes = host->spec->settings.voters == ORR_VOTERS_ALL || host->view.votes;

    return votes && host->process != SIM_PROCESS_ABSENT &&
           host->spec->cluster == of->spec->cluster;
}

/* Running voters that `host` is connected to, itself included; only those, where `well` is
 * given, that reach a majority themselves. */
static bool
reaches_majority(const SimWorld *world, const SimHost *host, const bool *well)
{
    uint32_t voters = 0;
    uint32_t reached = 0;

    for (uint32_t i = 0; i < world->host_count; i++) {
        const SimHost *other = &world->hosts[i];

        if (is_voter(other, host)) {
            voters++;
            reached += sim_host_runs(other) &&
                       (other == host || connected(world, host, other)) &&
                       (well == NULL || well[i]);
        }
    }
    return reached > voters / 2;
}

/* A copy of the shard runs, and is connected to a majority that could elect it: an owner that
 * all have lost but its replica does not count as one of them. */
static bool
is_servable(const SimWorld *world, uint32_t shard)
{
    g_autofree bool *well = g_new0(bool, world->host_count + 1);

    for (uint32_t i = 0; i < world->host_count; i++) {
        well[i] =
            sim_host_runs(&world->hosts[i]) && reaches_majority(world, &world->hosts[i], NULL);
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        const SimHost *host = &world->hosts[i];

        if (host->spec->shard == shard && sim_host_runs(host) &&
            reaches_majority(world, host, well)) {
            return true;
        }
    }
    return false;
}

static bool
are_servable(SimWorld *world, const SimSentence *check)
{
    uint32_t shard = sim_target_shard(world, sim_sentence_target(check, SIM_PART_OF));
    bool all = true;

    if (shard != SIM_NONE) {
        return is_servable(world, shard);
    }
    for (uint32_t i = 0; i < world->scenario->shard_count; i++) {
        all = all && is_servable(world, i);
    }
    return all;
}

static bool
is_whole(const SimWorld *world)
{
    for (uint32_t i = 0; i < world->host_count; i++) {
        const SimHost *host = &world->hosts[i];

        if (host->process == SIM_PROCESS_ABSENT) {
            continue;
        }
        if (!sim_host_runs(host)) {
            return false;
        }
        for (uint32_t k = 0; k < i; k++) {
            if (sim_host_runs(&world->hosts[k]) && !connected(world, host, &world->hosts[k])) {
                return false;
            }
        }
    }
    return true;
}

static bool
is_calm(const SimWorld *world)
{
    OrrTime since = world->now_ns - CALM_TIMEOUTS * world->scenario->settings.node_timeout_ns;

    for (size_t i = sim_faults_span_count(world); i-- > 0;) {
        const SimFaultSpan *span = sim_faults_span(world, i);

        if (span->kind != SIM_COMMAND_EXPECT &&
            (span->from_ns > since || (span->to_ns != ORR_NEVER && span->to_ns > since))) {
            return false;
        }
    }
    return true;
}

/* A fault ended the process of a node between two instants. */
static bool
died_between(const SimWorld *world, uint32_t node, OrrTime from, OrrTime to)
{
    for (size_t i = 0; i < sim_faults_span_count(world); i++) {
        const SimFaultSpan *span = sim_faults_span(world, i);
        bool death = span->kind == SIM_COMMAND_KILL || span->kind == SIM_COMMAND_POWER_OFF ||
                     span->kind == SIM_COMMAND_STOP || span->kind == SIM_COMMAND_RESTART ||
                     span->kind == SIM_COMMAND_TEAR_NEXT || span->kind == SIM_COMMAND_CRASH_AT;

        if (death && span->from_ns <= to && span->to_ns >= from &&
            sim_set_has(span->nodes, node)) {
            return true;
        }
    }
    return false;
}

static bool
deposed_the_living(const SimWorld *world)
{
    const GArray *outages = sim_judge_tally(world)->outages;

    for (guint i = 0; i < outages->len; i++) {
        const SimOutage *outage = &g_array_index(outages, SimOutage, i);

        if (outage->to != SIM_NONE && outage->to != outage->from &&
            !died_between(world, outage->from, outage->lost_ns, outage->served_ns)) {
            return true;
        }
    }
    return false;
}

static void
look_at_losses(const SimWorld *world, SimReason *reason)
{
    const SimTally *tally = sim_judge_tally(world);

    for (guint i = 0; i < tally->lost->len; i++) {
        const SimLoss *loss = &g_array_index(tally->lost, SimLoss, i);
        const SimCall *call = sim_history_at(world->history, loss->op);

        reason->lost |= 1u << call->kind;
        reason->signs |= loss->in_ledger ? 0 : SIM_SIGN_LOST_SILENTLY;
        if (call->node < world->host_count &&
            !died_between(world, call->node, call->done_ns, world->now_ns)) {
            reason->signs |= SIM_SIGN_LOST_BY_LIVING;
        }
    }
}

/* Another copy of the shard, in reach of the new primary, has had more for a second. */
static bool
passes_over(SimWorld *world, uint32_t promoted)
{
    const SimHost *host = &world->hosts[promoted];
    const OrrNodeView *view = sim_host_view(&world->hosts[promoted]);
    uint64_t offset = view == NULL ? UINT64_MAX : view->offset;

    for (uint32_t i = 0; i < world->host_count; i++) {
        const SimHost *other = &world->hosts[i];

        if (other != host && sim_host_runs(other) && other->spec->shard == host->spec->shard &&
            other->offset_before > offset && connected(world, host, other)) {
            return true;
        }
    }
    return false;
}

void
sim_reason_watch(SimWorld *world, SimWitness *witness)
{
    const GArray *marks = sim_judge_tally(world)->marks;

    for (; witness->marks < marks->len; witness->marks++) {
        const SimMark *mark = &g_array_index(marks, SimMark, witness->marks);

        if (mark->kind == ORR_TRACE_PROMOTED && !witness->passed_over) {
            witness->passed_over = passes_over(world, mark->node);
        }
    }
}

static bool
is_about_losses(SimSentenceKind kind)
{
    return kind == SIM_CHECK_WRITES_LOST || kind == SIM_CHECK_LOST_IN_LEDGER ||
           kind == SIM_CHECK_LEDGER_COUNT || kind == SIM_CHECK_LOST_BETWEEN ||
           kind == SIM_CHECK_KEYS_LOST || kind == SIM_CHECK_REPLICAS_CONVERGE;
}

/* Chance that is written out may turn one fault of the network into several of another kind. */
static uint64_t
bit_of_fault(SimSentenceKind kind)
{
    if (kind == SIM_COMMAND_SWIZZLE || kind == SIM_COMMAND_KILL ||
        kind == SIM_COMMAND_POWER_OFF || kind == SIM_COMMAND_STOP) {
        return 0; /* A swizzle only starts other faults, and `down` counts the dead. */
    }
    return UINT64_C(1) << (sim_fault_is_network(kind) ? 0 : 1 + (unsigned)kind % 63);
}

/* True if an operator has removed the node, and its shard has another member. */
static bool
is_dispensable(const SimWorld *world, const SimHost *host)
{
    for (uint32_t i = 0; host->left && i < world->host_count; i++) {
        const SimHost *other = &world->hosts[i];

        if (!other->left && orr_id_equal(&other->view.shard, &host->view.shard)) {
            return true;
        }
    }
    return false;
}

static void
set_state(const SimWorld *world, SimReason *reason)
{
    size_t calls = sim_history_count(world->history);
    OrrTime last_ns = MAX(sim_faults_settled_ns(world), world->origin_ns);

    for (size_t i = 0; i < sim_faults_span_count(world); i++) {
        const SimFaultSpan *span = sim_faults_span(world, i);

        if (span->kind != SIM_COMMAND_EXPECT) {
            last_ns = MAX(last_ns, span->to_ns != ORR_NEVER ? span->to_ns : span->from_ns);
        }
        if (span->fault && span->to_ns == ORR_NEVER) {
            reason->faults |= bit_of_fault(span->kind);
        }
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        const SimHost *host = &world->hosts[i];

        reason->down +=
            host->boots > 0 && !sim_host_lives(host) && !is_dispensable(world, host);
    }
    reason->quiet_ns = world->now_ns - last_ns;
    reason->idle_ns = ORR_NEVER;
    if (calls > 0) {
        reason->idle_ns = world->now_ns - sim_history_at(world->history, calls - 1)->invoked_ns;
    }
}

bool
sim_reason_needs_recovery(SimSentenceKind check)
{
    /* A lost delete is excused by the ledger of a node that has returned. */
    return !sim_check_is_rule(check) || check == SIM_CHECK_NO_DELETED_KEY_RETURNS;
}

/* A rule of every moment has no excuse, so it needs no signs. */
static void
set_signs(SimWorld *world, const SimItem *item, const SimWitness *witness, SimReason *reason)
{
    if (!sim_reason_needs_recovery(item->check->kind)) {
        return;
    }
    set_state(world, reason);
    reason->signs |= are_servable(world, item->check) ? SIM_SIGN_SERVABLE : 0;
    reason->signs |= is_whole(world) ? SIM_SIGN_WHOLE : 0;
    reason->signs |= is_calm(world) ? SIM_SIGN_CALM : 0;
    if (world->ended && item->check->kind == SIM_CHECK_OWNERSHIP_CHANGES) {
        reason->signs |= deposed_the_living(world) ? SIM_SIGN_DEPOSED : 0;
    }
    if (world->ended && is_about_losses(item->check->kind)) {
        look_at_losses(world, reason);
    }
    if (item->check->kind == SIM_CHECK_PROMOTIONS || is_about_losses(item->check->kind)) {
        reason->signs |= witness->passed_over ? SIM_SIGN_PASSED_OVER : 0;
    }
}

/* ---- reasons */

static unsigned
line_of(const SimWorld *world, const SimItem *item, uint32_t index)
{
    if (item->expect) {
        return world->scenario->timeline[item->since.index].where.line;
    }
    return item->implied ? 0 : world->scenario->expectations[index].where.line;
}

void
sim_reason_look(SimWorld *world, const SimWitness *witness, bool *seen, GArray *reasons)
{
    for (uint32_t i = 0; i < world->judge->count; i++) {
        const SimItem *item = &world->judge->items[i];
        SimReason reason;

        if (seen[i] || item->measured.verdict != SIM_VERDICT_FAILED) {
            continue;
        }
        seen[i] = true;
        memset(&reason, 0, sizeof reason); /* padding goes through a pipe */
        reason.ending = SIM_ENDING_CHECK;
        reason.check = item->check->kind;
        reason.safety = item->measured.safety;
        reason.implied = item->implied;
        reason.line = line_of(world, item, i);
        reason.at_ns = sim_world_scenario_ns(world, world->now_ns);
        reason.at_end = world->ended;
        g_strlcpy(reason.text, item->measured.text, sizeof reason.text);
        g_strlcpy(reason.note, item->measured.note == NULL ? "" : item->measured.note,
                  sizeof reason.note);
        set_detail(world, &reason);
        set_signs(world, item, witness, &reason);
        g_array_append_val(reasons, reason);
    }
}

static void
add_ending(const SimWorld *world, SimEnding ending, const char *note, GArray *reasons)
{
    SimReason reason;

    memset(&reason, 0, sizeof reason);
    reason.ending = ending;
    reason.safety = ending == SIM_ENDING_SPIN;
    reason.at_ns = sim_world_scenario_ns(world, world->now_ns);
    g_strlcpy(reason.note, note, sizeof reason.note);
    g_array_append_val(reasons, reason);
}

void
sim_reason_finish(SimWorld *world, const SimWitness *witness, bool *seen, GArray *reasons)
{
    sim_reason_look(world, witness, seen, reasons);
    if (world->broken) {
        add_ending(world, SIM_ENDING_SPIN, "a node asks to be stepped again and again",
                   reasons);
    } else if (world->never_formed) {
        add_ending(world, SIM_ENDING_UNFORMED, "the cluster never formed", reasons);
    }
}

bool
sim_reason_same(const SimReason *first, const SimReason *other)
{
    return first->ending == other->ending && first->signal == other->signal &&
           first->check == other->check && strcmp(first->detail, other->detail) == 0 &&
           (first->signs & ~other->signs) == 0 &&
           (first->lost == 0 || (first->lost & other->lost) != 0);
}

bool
sim_reason_as_fair(const SimReason *first, const SimReason *other)
{
    /* The last request comes at a random moment, so a short pause means nothing. */
    bool idled = first->idle_ns != ORR_NEVER && first->idle_ns >= ORR_NS_PER_S / 2;

    return (other->faults & ~first->faults) == 0 && other->down <= first->down &&
           other->quiet_ns >= first->quiet_ns / 10 * 9 &&
           (!idled || other->idle_ns >= first->idle_ns / 4 * 3);
}

gint
sim_reason_compare(gconstpointer a, gconstpointer b)
{
    const SimReason *one = a;
    const SimReason *other = b;

    if (one->safety != other->safety) {
        return one->safety ? -1 : 1;
    }
    return (one->at_ns > other->at_ns) - (one->at_ns < other->at_ns);
}
