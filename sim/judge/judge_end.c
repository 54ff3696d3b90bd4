/* The end of a run: what is left is decided, and the verdicts are told. */
#include "check_number.h"
#include "check_state.h"
#include "judge_state.h"
#include "lww_judge.h"
#include "model.h"
#include "script.h"

/* ---- the end */

/* A line under `measure` never changes the exit code. */
static SimVerdict
without_value(const SimItem *item)
{
    return sim_sentence_only_measures(item->check) ? SIM_VERDICT_SKIPPED
                                                   : SIM_VERDICT_UNDECIDED;
}

static void
finish_agreement(SimWorld *world, SimItem *item)
{
    OrrTime took = item->true_since_ns < 0 ? ORR_NEVER : item->true_since_ns - item->moment_ns;

    if (!item->started) {
        sim_item_decide(item, without_value(item), -1,
                        "the event that starts it did not happen");
    } else if (took == ORR_NEVER && sim_sentence_only_measures(item->check)) {
        sim_item_decide(item, SIM_VERDICT_SKIPPED, -1, "the views never agreed");
    } else if (took == ORR_NEVER) {
        sim_item_fail(world, item, "the views never agreed");
    } else if (!sim_bound_holds(&item->check->part[SIM_PART_BOUND].bound, took)) {
        sim_item_set_value(item, SIM_UNIT_NS, took);
        sim_item_fail(world, item, "");
    } else {
        sim_item_set_value(item, SIM_UNIT_NS, took);
        sim_item_decide(item, SIM_VERDICT_HELD, -1, NULL);
    }
}

static void
finish_deadline(SimWorld *world, SimItem *item)
{
    char note[SIM_NOTE_SIZE] = "";

    if (!item->started) {
        sim_item_decide(item, SIM_VERDICT_UNDECIDED, -1,
                        "the event that starts it did not happen");
    } else if (item->check->kind == SIM_CHECK_REQUESTS_SUCCEED) {
        sim_item_judge_requests(world, item, sim_item_deadline_ns(item), world->now_ns);
    } else if (sim_check_state(world, item->check, note, sizeof note)) {
        sim_item_decide(item, SIM_VERDICT_HELD, -1, NULL);
    } else if (world->now_ns >= sim_item_deadline_ns(item)) {
        sim_item_fail_late(world, item, note);
    } else {
        sim_item_decide(item, SIM_VERDICT_UNDECIDED, -1, "the run ended before the deadline");
    }
}

/* With a doubt the value lies between two ends, and the bound may hold at one of them only. */
static bool
is_in_doubt(const SimBound *bound, const SimNumber *number)
{
    int64_t most = number->value + number->doubt;

    if (number->doubt == 0) {
        return false;
    }
    return bound->op == SIM_OP_EQ
               ? bound->value >= number->value && bound->value <= most
               : sim_bound_holds(bound, number->value) != sim_bound_holds(bound, most);
}

static void
finish_number(SimWorld *world, SimItem *item)
{
    const SimValue *bound = &item->check->part[SIM_PART_BOUND];
    SimNumber number = sim_check_measure(world, item->check);

    if (!number.known) {
        sim_item_decide(item, without_value(item), -1, number.note);
        return;
    }
    if (bound->type == SIM_VALUE_BOUND) {
        sim_item_set_value(item, bound->bound.unit, number.value);
        if (is_in_doubt(&bound->bound, &number)) {
            sim_item_decide(item, SIM_VERDICT_UNDECIDED, -1, number.note);
            return;
        }
        if (!sim_bound_holds(&bound->bound, number.value)) {
            sim_item_fail_number(world, item, number.value, number.note);
            item->measured.at_ns = number.at_ns;
            return;
        }
    } else if (number.value == 0) { /* yes or no */
        sim_item_fail(world, item, number.note);
        return;
    }
    sim_item_decide(item, SIM_VERDICT_HELD, number.at_ns, NULL);
}

/* The write with this number of the key that a read asked for, or NULL. */
static const SimCall *
write_before(const SimHistory *history, size_t read, uint32_t number)
{
    const SimCall *call = sim_history_at(history, read);

    while (read-- > 0) {
        const SimCall *write = sim_history_at(history, read);

        if (write->key == call->key && write->number == number &&
            sim_operation_is_write((SimOperation)write->kind)) {
            return write;
        }
    }
    return NULL;
}

/* A deletion can be lost with its owner like any write, and the key is back: then the ledger
 * has to list it. Under lww it can lose against a concurrent write, and is listed as a
 * conflict. */
static bool
was_lost_openly(const SimWorld *world, const SimCall *deletion)
{
    return sim_history_ledger_of(world->history, deletion->key) > 0 ||
           sim_lww_fate(world, (size_t)(deletion - sim_history_at(world->history, 0))) ==
               SIM_LWW_LISTED;
}

/* The reading node lacked the delete, but was replaced by a node that had not copied from it,
 * directly or through others. That node has dropped nothing that it could list. After a
 * TAKEOVER the replaced node may answer reads a little longer. */
static bool
was_suspended(const SimWorld *world, const SimCall *deletion, const SimCall *read)
{
    const GArray *marks = world->judge->tally->marks;
    g_autofree bool *lacks = g_new0(bool, world->host_count);
    uint32_t shard = SIM_NONE;
    bool is_back = false;

    lacks[read->node] = true;
    for (guint i = 0; i < marks->len && read->node != deletion->node; i++) {
        const SimMark *mark = &g_array_index(marks, SimMark, i);

        if (mark->at_ns < deletion->done_ns) {
            continue;
        }
        if (is_back && mark->at_ns >= read->invoked_ns) {
            return true;
        }
        if ((mark->kind == ORR_TRACE_SYNC_PARTIAL || mark->kind == ORR_TRACE_SYNC_FULL_DONE) &&
            mark->other < world->host_count && mark->other != read->node) {
            lacks[mark->other] = lacks[mark->node];
        }
        if (mark->kind == ORR_TRACE_PROMOTED && mark->node == read->node) {
            shard = mark->shard;
        }
        if (mark->kind == ORR_TRACE_PROMOTED &&
            (mark->shard == shard || mark->node == deletion->node)) {
            is_back = !lacks[mark->node];
        }
    }
    return is_back;
}

/* The deleting node had replaced the reading one by TAKEOVER, of which that one had not heard.
 */
static bool
was_read_from_replaced_primary(const SimWorld *world, const SimCall *deletion,
                               const SimCall *read)
{
    const GArray *marks = world->judge->tally->marks;
    bool is_replaced = false;

    for (guint i = 0; i < marks->len; i++) {
        const SimMark *mark = &g_array_index(marks, SimMark, i);

        if (mark->at_ns >= read->invoked_ns ||
            (mark->kind != ORR_TRACE_PROMOTED && mark->kind != ORR_TRACE_DEMOTED)) {
            continue;
        }
        if (mark->node == read->node) {
            is_replaced = false;
        } else if (mark->node == deletion->node && mark->at_ns < deletion->done_ns) {
            is_replaced = mark->is_takeover;
        }
    }
    return is_replaced;
}

/* The deleting node lacked the value, which a failover had taken. So it wrote no delete that it
 * could list. A second failover then elected a node that still had the value. */
static bool
was_revived_by_failover(const SimWorld *world, const SimCall *found, const SimCall *deletion,
                        const SimCall *read)
{
    return deletion->found_none && found != NULL && found->node != deletion->node &&
           read->node != deletion->node &&
           sim_judge_was_promoted(world, read->node, deletion->done_ns, read->done_ns);
}

/* The final data show a lost delete also if no client has read the key, or if no member of lww
 * remembers the delete. A ledger that says it is incomplete need not list deletes. */
static void
judge_lost_deletes(SimWorld *world, SimItem *item)
{
    const GArray *lost = world->judge->tally->lost;

    for (guint i = 0; i < lost->len && !sim_history_ledger_is_incomplete(world->history); i++) {
        const SimCall *call =
            sim_history_at(world->history, g_array_index(lost, SimLoss, i).op);
        char note[SIM_NOTE_SIZE];

        if ((call->kind == SIM_DO_DEL || call->kind == SIM_DO_HDEL) &&
            !was_lost_openly(world, call)) {
            g_snprintf(note, sizeof note,
                       "%s was deleted by %s at %.3f s, and is there at the end",
                       sim_history_key_text(world->history, call->key, NULL),
                       sim_check_node_name(world, call->node),
                       (double)sim_world_scenario_ns(world, call->done_ns) / 1e9);
            sim_item_fail(world, item, note);
            return;
        }
    }
    sim_item_decide(item, SIM_VERDICT_HELD, -1, NULL);
}

static void
finish_returned(SimWorld *world, SimItem *item)
{
    const GArray *returned = world->judge->tally->returned;

    for (guint i = 0; i < returned->len; i++) {
        size_t place = g_array_index(returned, size_t, i);
        const SimCall *read = sim_history_at(world->history, place);
        const SimCall *deletion = write_before(world->history, place, read->expected);
        const SimCall *found = write_before(world->history, place, read->number);
        char note[SIM_NOTE_SIZE];

        if (deletion == NULL || was_lost_openly(world, deletion) ||
            was_suspended(world, deletion, read) ||
            was_read_from_replaced_primary(world, deletion, read) ||
            was_revived_by_failover(world, found, deletion, read) ||
            sim_judge_removed_nothing(world,
                                      (size_t)(deletion - sim_history_at(world->history, 0))) ||
            (found != NULL &&
             (sim_call_may_be_late(found) || sim_lww_is_listed_as_late(world, found)))) {
            continue;
        }
        g_snprintf(note, sizeof note, "%s was deleted by %s at %.3f s, and %s had it again",
                   sim_history_key_text(world->history, read->key, NULL),
                   sim_check_node_name(world, deletion->node),
                   (double)sim_world_scenario_ns(world, deletion->done_ns) / 1e9,
                   sim_check_node_name(world, read->node));
        sim_item_fail(world, item, note);
        item->measured.at_ns = read->done_ns;
        return;
    }
    judge_lost_deletes(world, item);
}

/* What `always` bounds saw at most. */
static void
finish_rule(SimWorld *world, SimItem *item)
{
    const SimValue *bound = &item->check->part[SIM_PART_BOUND];
    SimNetworkStats stats = sim_network_stats(world->network);
    int64_t peak = 0;

    switch ((int)item->check->kind) {
    case SIM_CHECK_MESSAGES_IN_FLIGHT:
        peak = (int64_t)stats.in_flight_peak;
        break;
    case SIM_CHECK_BYTES_PER_LINK:
        for (size_t i = 0; i < sim_network_link_count(world->network); i++) {
            SimLinkStats link = sim_network_link_stats(world->network, i);

            peak = MAX(peak, (int64_t)link.queue_peak_size);
        }
        break;
    case SIM_CHECK_MEMORY_PER_NODE:
        peak = (int64_t)world->judge->tally->memory_peak;
        break;
    case SIM_CHECK_NO_DELETED_KEY_RETURNS:
        finish_returned(world, item);
        return;
    default:
        sim_item_decide(item, SIM_VERDICT_HELD, -1, NULL);
        return;
    }
    sim_item_set_value(item, bound->bound.unit, peak);
    if (bound->type == SIM_VALUE_BOUND && !sim_bound_holds(&bound->bound, peak)) {
        sim_item_fail(world, item, "");
    }
    sim_item_decide(item, SIM_VERDICT_HELD, -1, NULL);
}

static void
finish_item(SimWorld *world, SimItem *item)
{
    char note[SIM_NOTE_SIZE] = "";

    if (item->decided) {
        return;
    }
    if (world->never_formed) {
        sim_item_decide(item, SIM_VERDICT_UNDECIDED, -1, "the scenario never began");
    } else if (item->expect) {
        sim_item_decide(item, SIM_VERDICT_UNDECIDED, -1, "the run ended before its time");
    } else if (item->check->kind == SIM_CHECK_AGREEMENT_TIME) {
        finish_agreement(world, item);
    } else if (item->has_deadline) {
        finish_deadline(world, item);
    } else if (sim_check_is_rule(item->check->kind)) {
        finish_rule(world, item);
    } else if (!sim_check_is_state(item->check->kind)) {
        finish_number(world, item);
    } else if (item->section == SIM_SECTION_ALWAYS ||
               sim_check_state(world, item->check, note, sizeof note)) {
        sim_item_decide(item, SIM_VERDICT_HELD, -1, NULL);
    } else {
        sim_item_fail(world, item, note);
    }
}

void
sim_judge_finish(SimWorld *world)
{
    sim_scripts_finish(world);
    sim_model_finish(world);
    /* states first: they are of this instant; then what the whole run comes to */
    for (uint32_t i = 0; i < world->judge->count; i++) {
        if (sim_check_is_state(world->judge->items[i].check->kind)) {
            finish_item(world, &world->judge->items[i]);
        }
    }
    (void)sim_check_state(world, &(SimSentence){.kind = SIM_CHECK_SLOTS_SERVED},
                          world->judge->unserved, sizeof world->judge->unserved);
    sim_invariants_finish(world->invariants, world->now_ns);
    sim_tally_finish(world);
    for (uint32_t i = 0; i < world->judge->count; i++) {
        finish_item(world, &world->judge->items[i]);
    }
}

/* ---- answers */

size_t
sim_judge_count(const SimWorld *world)
{
    return world->judge->count;
}

SimMeasured *
sim_judge_measured(const SimWorld *world, size_t index)
{
    g_assert(index < world->judge->count);
    return &world->judge->items[index].measured;
}

bool
sim_judge_unsafe(const SimWorld *world)
{
    return world->judge->unsafe;
}

int
sim_judge_exit_code(const SimWorld *world)
{
    bool late = world->never_formed;
    bool undecided = false;

    if (world->broken) {
        return SIM_EXIT_UNSAFE;
    }
    for (uint32_t i = 0; i < world->judge->count; i++) {
        const SimMeasured *measured = &world->judge->items[i].measured;

        if (measured->verdict == SIM_VERDICT_FAILED && measured->safety) {
            return SIM_EXIT_UNSAFE;
        }
        late |= measured->verdict == SIM_VERDICT_FAILED;
        undecided |= measured->verdict == SIM_VERDICT_UNDECIDED;
    }
    return late ? SIM_EXIT_LATE : undecided ? SIM_EXIT_UNDECIDED : SIM_EXIT_HELD;
}

SimTally *
sim_judge_tally(const SimWorld *world)
{
    return world->judge->tally;
}
