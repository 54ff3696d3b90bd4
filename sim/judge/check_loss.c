/* What became of acknowledged writes. */
#include "check_number.h"
#include "client.h"
#include "fault.h"

#define EVERYSEC_NS (INT64_C(1100) * ORR_NS_PER_MS) /* a second, and a sync */

/* How long a write that was acknowledged may be on no disk. */
static OrrTime
unsynced_for(const SimWorld *world)
{
    switch (world->scenario->settings.appendfsync) {
    case ORR_APPENDFSYNC_ALWAYS:
        return -1;
    case ORR_APPENDFSYNC_EVERYSEC:
        return EVERYSEC_NS;
    case ORR_APPENDFSYNC_NO:
        return ORR_NEVER;
    }
    return -1;
}

/* A killed process has written all that it has acknowledged, unless it has no disk, or a fault
 * has kept the write from its disk. */
static bool
kill_may_take(const SimWorld *world, const SimFaultSpan *kill, const SimCall *call)
{
    bool may_take = kill->harms_disk || world->hosts[call->node].spec->in_memory;

    for (size_t i = 0; i < sim_faults_span_count(world) && !may_take; i++) {
        const SimFaultSpan *span = sim_faults_span(world, i);

        may_take = sim_fault_delays_writes(span->kind) &&
                   sim_set_has(span->nodes, call->node) && span->from_ns <= kill->from_ns &&
                   span->to_ns >= call->invoked_ns;
    }
    return may_take;
}

/* A power cut took it before it was synced. */
static bool
was_unsynced(const SimWorld *world, const SimCall *call)
{
    OrrTime longest = unsynced_for(world);
    bool forwarded = world->scenario->settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD;

    for (size_t i = 0; i < sim_faults_span_count(world); i++) {
        const SimFaultSpan *span = sim_faults_span(world, i);
        bool power = span->kind == SIM_COMMAND_POWER_OFF || span->kind == SIM_COMMAND_KILL ||
                     span->kind == SIM_COMMAND_TEAR_NEXT;

        if (power && call->node != SIM_NODE_NONE &&
            (forwarded || sim_set_has(span->nodes, call->node)) && /* who answered had it */
            call->invoked_ns <= span->from_ns &&                   /* not while it was down */
            call->done_ns <= MAX(span->from_ns, span->to_ns) &&    /* an answer was under way */
            span->from_ns - call->done_ns <= longest &&
            (span->kind != SIM_COMMAND_KILL || kill_may_take(world, span, call))) {
            return true;
        }
    }
    return false;
}

static void
describe(const SimWorld *world, const SimCall *call, SimNumber *number)
{
    g_snprintf(number->note, sizeof number->note, "e.g. %s = %u, acknowledged by %s at %.3f s",
               sim_history_key_text(world->history, call->key, NULL), call->number,
               sim_check_node_name(world, call->node),
               (double)sim_world_scenario_ns(world, call->done_ns) / 1e9);
}

static bool
is_unless_unsynced(const SimSentence *check)
{
    const SimValue *choice = &check->part[SIM_PART_CHOICE];

    return choice->type == SIM_VALUE_CHOICE && choice->choice == 1;
}

static void
explain_doubt(SimNumber *number)
{
    if (number->doubt > 0 && number->value == 0) {
        g_snprintf(number->note, sizeof number->note,
                   "%" G_GINT64_FORMAT " keys have no owner at the end, which could tell",
                   number->doubt);
    }
}

/* Keys without an owner at the end: whether they are lost shows when somebody serves them. */
static void
add_doubt(SimWorld *world, const SimFilter *filter, SimNumber *number)
{
    const GArray *keys = sim_judge_tally(world)->keys_unserved;

    for (guint i = 0; i < keys->len; i++) {
        uint32_t key = g_array_index(keys, uint32_t, i);
        SimCall call = {.key = key,
                        .client = sim_history_key_client(world->history, key),
                        .node = SIM_NODE_NONE};

        number->doubt +=
            filter->kind == SIM_FILTER_NODES || sim_filter_passes(world, filter, &call);
    }
    explain_doubt(number);
}

static SimNumber
writes_lost(SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    const SimTally *tally = sim_judge_tally(world);
    SimFilter filter = sim_filter_of(world, check);
    bool unless_unsynced = is_unless_unsynced(check);
    SimNumber number = sim_number_of(0);

    for (guint i = 0; i < tally->lost->len; i++) {
        const SimCall *call =
            sim_history_at(world->history, g_array_index(tally->lost, SimLoss, i).op);
        OrrTime from = period->from_ns == world->origin_ns ? 0 : period->from_ns;

        if (call->done_ns >= from && call->done_ns < period->to_ns &&
            sim_filter_passes(world, &filter, call) &&
            !(unless_unsynced && was_unsynced(world, call))) {
            number.value++;
            describe(world, call, &number);
        }
    }
    add_doubt(world, &filter, &number);
    sim_filter_clear(&filter);
    return number;
}

/* Writes that no ledger can list: they were on no disk yet when their node lost power. */
static uint64_t
count_unsynced(const SimWorld *world)
{
    const SimTally *tally = sim_judge_tally(world);
    uint64_t count = 0;

    for (guint i = 0; i < tally->lost->len; i++) {
        const SimLoss *loss = &g_array_index(tally->lost, SimLoss, i);

        count +=
            !loss->in_ledger && was_unsynced(world, sim_history_at(world->history, loss->op));
    }
    return count;
}

/* True if this write is a delete, or if a lost delete has removed its value. */
static bool
ends_in_lost_delete(const SimWorld *world, const GArray *lost, size_t op)
{
    for (guint i = 0; i < lost->len; i++) {
        size_t later = g_array_index(lost, SimLoss, i).op;
        const SimCall *call = sim_history_at(world->history, later);

        if (later >= op && call->key == sim_history_at(world->history, op)->key &&
            (call->kind == SIM_DO_DEL || call->kind == SIM_DO_HDEL)) {
            return true;
        }
    }
    return false;
}

/* A ledger that says it is incomplete still lists the last value of each key, but no deletes,
 * and no keys that a move has brought. */
static uint64_t
count_unlistable(const SimWorld *world, const SimSentence *check)
{
    const SimValue *choice = &check->part[SIM_PART_CHOICE];
    const GArray *lost = sim_judge_tally(world)->lost;
    uint64_t count = 0;

    if (choice->type != SIM_VALUE_CHOICE || choice->choice != 2 ||
        !sim_history_ledger_is_incomplete(world->history)) {
        return 0;
    }
    for (guint i = 0; i < lost->len; i++) {
        const SimLoss *loss = &g_array_index(lost, SimLoss, i);
        const SimCall *call = sim_history_at(world->history, loss->op);

        count += !loss->in_ledger && (sim_history_removed(world->history, call->key) ||
                                      ends_in_lost_delete(world, lost, loss->op) ||
                                      sim_judge_has_moved_since(world, call));
    }
    return count;
}

/* The earliest lost write that no ledger lists; one that was on a disk, if there is any. */
static const SimCall *
first_unlisted(const SimWorld *world, bool all_unsynced)
{
    const GArray *lost = sim_judge_tally(world)->lost;
    size_t first = SIZE_MAX;

    for (guint i = 0; i < lost->len; i++) {
        const SimLoss *loss = &g_array_index(lost, SimLoss, i);

        if (!loss->in_ledger && loss->op < first &&
            (all_unsynced || !was_unsynced(world, sim_history_at(world->history, loss->op)))) {
            first = loss->op;
        }
    }
    return sim_history_at(world->history, first);
}

/* Yes or no: value 1 or 0. */
static SimNumber
lost_in_ledger(SimWorld *world, const SimSentence *check)
{
    const SimTally *tally = sim_judge_tally(world);
    uint64_t unsynced = tally->lost_silently > 0 ? count_unsynced(world) : 0;
    uint64_t allowed = is_unless_unsynced(check) ? unsynced : count_unlistable(world, check);
    SimNumber number = sim_number_of(tally->lost_silently == allowed);
    int used = 0;

    if (tally->lost_silently > 0) {
        const SimCall *call = first_unlisted(world, unsynced == tally->lost_silently);

        used = g_snprintf(
            number.note, sizeof number.note,
            "%" G_GUINT64_FORMAT " of %" G_GUINT64_FORMAT
            " lost writes are in no ledger, first the %s of %s that %s acknowledged at %.3f s",
            tally->lost_silently, tally->losses.lost,
            sim_operation_name((SimOperation)call->kind),
            sim_history_key_text(world->history, call->key, NULL),
            sim_check_node_name(world, call->node),
            (double)sim_world_scenario_ns(world, call->done_ns) / 1e9);
    }
    if (unsynced > 0 && (size_t)used < sizeof number.note) {
        g_snprintf(number.note + used, sizeof number.note - (gulong)used,
                   "; %" G_GUINT64_FORMAT " were on no disk when power or process went",
                   unsynced);
    }
    return number;
}

static gint
compare_lines(gconstpointer a, gconstpointer b)
{
    const SimLedgerLine *one = *(const SimLedgerLine *const *)a;
    const SimLedgerLine *other = *(const SimLedgerLine *const *)b;

    return one->version != other->version ? (one->version < other->version ? -1 : 1)
                                          : strcmp(one->key, other->key);
}

/* Several nodes may drop, and list, the same write: it counts once. */
static SimNumber
ledger_count(SimWorld *world)
{
    GPtrArray *lines = g_ptr_array_new();
    SimNumber number = sim_number_of(0);

    for (size_t i = 0; i < sim_history_ledger_count(world->history); i++) {
        g_ptr_array_add(lines, (gpointer)(uintptr_t)sim_history_ledger_at(world->history, i));
    }
    g_ptr_array_sort(lines, compare_lines);
    for (guint i = 0; i < lines->len; i++) {
        gpointer before = i > 0 ? g_ptr_array_index(lines, i - 1) : NULL;

        number.value += before == NULL || compare_lines(&lines->pdata[i], &before) != 0;
    }
    g_ptr_array_unref(lines);
    return number;
}

static SimNumber
lost_between(SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    const SimTally *tally = sim_judge_tally(world);
    SimFilter filter = sim_filter_of(world, check);
    SimNumber number = sim_number_of(1);

    for (guint i = 0; i < tally->lost->len; i++) {
        const SimCall *call =
            sim_history_at(world->history, g_array_index(tally->lost, SimLoss, i).op);

        if (call->done_ns < period->from_ns || call->done_ns > period->to_ns ||
            !sim_filter_passes(world, &filter, call)) {
            number.value = 0;
            number.at_ns = call->done_ns;
            describe(world, call, &number);
            break;
        }
    }
    sim_filter_clear(&filter);
    return number;
}

static SimNumber
acknowledges_nothing(SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    const SimTarget *target = sim_sentence_target(check, SIM_PART_WHO);
    OrrRng rng = orr_rng_new(world->options.seed);
    SimSet *who = sim_target_nodes(world, target, &rng, NULL);
    SimNumber number = sim_number_of(1);

    for (size_t i = 0; i < sim_history_count(world->history); i++) {
        const SimCall *call = sim_history_at(world->history, i);

        if (call->outcome == SIM_OUTCOME_OK && call->node != SIM_NODE_NONE &&
            sim_operation_is_write((SimOperation)call->kind) && sim_set_has(who, call->node) &&
            sim_period_has(world, period, call->done_ns)) {
            number.value = 0;
            number.at_ns = call->done_ns;
            describe(world, call, &number);
        }
    }
    sim_set_free(who);
    return number;
}

static SimNumber
keys_gone(SimWorld *world, const SimSentence *check)
{
    const SimTally *tally = sim_judge_tally(world);
    SimFilter filter = sim_filter_of(world, check);
    SimNumber number = sim_number_of(0);

    for (guint i = 0; i < tally->keys_gone->len; i++) {
        uint32_t key = g_array_index(tally->keys_gone, uint32_t, i);
        SimCall call = {.key = key,
                        .client = sim_history_key_client(world->history, key),
                        .node = SIM_NODE_NONE};

        if (sim_filter_passes(world, &filter, &call)) {
            number.value++;
            g_snprintf(number.note, sizeof number.note, "e.g. %s",
                       sim_history_key_text(world->history, key, NULL));
        }
    }
    if (check->kind == SIM_CHECK_KEYS_LOST) {
        add_doubt(world, &filter, &number);
    }
    sim_filter_clear(&filter);
    return number;
}

static SimNumber
counted_twice(const SimWorld *world)
{
    const SimTally *tally = sim_judge_tally(world);
    SimNumber number = sim_number_of((int64_t)tally->losses.counted_twice);

    for (guint i = 0; i < tally->keys_unserved->len; i++) {
        uint32_t key = g_array_index(tally->keys_unserved, uint32_t, i);

        number.doubt += sim_history_counting(world->history, key) != SIM_COUNTING_NONE;
    }
    explain_doubt(&number);
    return number;
}

SimNumber
sim_check_measure_loss(SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    switch ((int)check->kind) {
    case SIM_CHECK_WRITES_LOST:
        return writes_lost(world, check, period);
    case SIM_CHECK_LOST_IN_LEDGER:
        return lost_in_ledger(world, check);
    case SIM_CHECK_COUNTED_TWICE:
        return counted_twice(world);
    case SIM_CHECK_LEDGER_COUNT:
        return ledger_count(world);
    case SIM_CHECK_LOST_BETWEEN:
        return lost_between(world, check, period);
    case SIM_CHECK_ACKNOWLEDGES_NOTHING:
        return acknowledges_nothing(world, check, period);
    case SIM_CHECK_TTL_ERROR:
        return sim_number_of(sim_judge_tally(world)->ttl_error_ns);
    default:
        return keys_gone(world, check);
    }
}
