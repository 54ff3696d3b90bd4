/* progress.c - how far the plan is: slots by the slot map, the rest by reports.
 *
 * The primary of each shard of the plan reports to all members. Fields of OrrMove: number is
 * the plan's version, version the sender's stamp, index the row. A primary that has restarted
 * reports counters that are too low; its peers then send it theirs, with the flag REMINDER.
 */
#include "node/rebalance/keeper.h"

#include "membership/members.h"

#define REMINDER 1u
#define REPORT_NS (250 * ORR_NS_PER_MS)   /* while a source moves slots; else four times this */
#define PER_MEMBER_NS (5 * ORR_NS_PER_MS) /* large clusters report less often */
#define SILENT_TIMEOUTS 3 /* node timeouts after which the end does not wait for a source */

static size_t
row_count(const OrrNode *node)
{
    return node->rebalance->plan->shards->len;
}

void
orr_progress_renew(OrrNode *node)
{
    OrrPlanProgress *self = &node->rebalance->progress;
    OrrTime now_ns = node->now.mono_ns;

    g_free(self->rows);
    *self = (OrrPlanProgress){.advanced_at = now_ns, .sampled_at = now_ns};
    self->rows = g_new0(OrrPlanRow, row_count(node));
    for (size_t i = 0; i < row_count(node); i++) {
        self->rows[i].heard_at = now_ns;
    }
}

static uint64_t
keys_in(const OrrNode *node, OrrSlotRange range)
{
    uint64_t keys = 0;

    for (uint16_t slot = range.first; slot <= range.last; slot++) {
        keys += orr_keyspace_count_slot(node->keyspace, slot);
    }
    return keys;
}

static void
count_move(OrrNode *node, const OrrKeptMove *move)
{
    OrrPlanProgress *self = &node->rebalance->progress;
    const OrrKeptPlan *plan = node->rebalance->plan;
    uint32_t left = move->range.last + 1u - move->range.first;
    uint32_t cursor = move->range.first;
    OrrSlotsRecord part;

    /* A slot whose owner this node has not learned yet counts as left. */
    while (orr_slotmap_next(node->context.slotmap, &cursor, move->range.last, &part) ==
           ORR_OK) {
        uint32_t size = part.range.last + 1u - part.range.first;

        if (orr_id_equal(&part.shard, orr_kept_shard(plan, move->to))) {
            self->done += size;
            left -= size;
        } else if (!orr_id_equal(&part.shard, orr_kept_shard(plan, move->from))) {
            self->elsewhere += size;
            left -= size;
        } else if (self->own == &self->rows[move->from]) {
            self->own_keys += keys_in(node, part.range);
        }
    }
    self->rows[move->from].gives = true;
    self->rows[move->from].left += left;
    self->rows[move->to].owed += self->own == &self->rows[move->from] ? left : 0;
}

void
orr_progress_count(OrrNode *node)
{
    OrrPlanProgress *self = &node->rebalance->progress;
    const OrrKeptPlan *plan = node->rebalance->plan;
    const OrrId *shard = &orr_node_self(node)->shard->id;
    uint64_t change = orr_slotmap_change(node->context.slotmap) + 1;
    int own = -1;

    if (change == self->counted_change && orr_id_equal(shard, &self->counted_shard)) {
        return;
    }
    own = orr_kept_plan_find(plan, shard);
    self->own = own >= 0 ? &self->rows[own] : NULL;
    self->counted_change = change;
    self->counted_shard = *shard;
    self->done = self->elsewhere = 0;
    self->own_keys = 0;
    for (size_t i = 0; i < row_count(node); i++) {
        self->rows[i].left = self->rows[i].owed = 0;
    }
    for (guint i = 0; i < plan->moves->len; i++) {
        count_move(node, orr_kept_move(plan, i));
    }
}

/* Reports */

static OrrTime
period_ns(const OrrNode *node, bool moving)
{
    return MAX(REPORT_NS, (OrrTime)node->context.members->count * PER_MEMBER_NS) *
           (moving ? 1 : 4);
}

bool
orr_progress_hears(const OrrNode *node, const OrrPlanRow *row)
{
    return node->now.mono_ns - row->heard_at < 3 * period_ns(node, false);
}

static void
send_row(OrrNode *node, const OrrMember *to, const OrrPlanRow *row, uint8_t flags,
         OrrEffects *out)
{
    const OrrKeptPlan *plan = node->rebalance->plan;
    uint8_t text[sizeof *row];
    OrrWriter writer = {text, 0};
    OrrMove move = {.number = plan->version,
                    .version = plan->stamp,
                    .index = (uint64_t)(row - node->rebalance->progress.rows),
                    .flags = flags};

    orr_plan_counts_put(&writer, &row->counts);
    orr_put_u8(&writer, (uint8_t)row->report.state);
    orr_put_u8(&writer, (uint8_t)row->report.waiting);
    orr_put_u16(&writer, (uint16_t)row->report.left);
    orr_put_u16(&writer, (uint16_t)row->report.moving);
    orr_put_u16(&writer, (uint16_t)row->report.given_up);
    orr_put_u8(&writer, (uint8_t)row->report.level);
    orr_put_u32(&writer, row->report.load_ppm);
    orr_put_u64(&writer, (uint64_t)row->report.p99_ns);
    orr_put_u64(&writer, (uint64_t)row->report.idle_ns);
    orr_put_u64(&writer, row->report.keys_left);
    move.body = orr_bytes(text, writer.used);
    orr_plan_send(node, to, ORR_MESSAGE_PLAN_REPORT, &move, out);
}

static OrrPlanReport
take_report(OrrReader *reader)
{
    OrrPlanReport report;

    report.state = (OrrRebalanceState)orr_take_u8(reader);
    report.waiting = (OrrRebalanceWait)orr_take_u8(reader);
    report.left = orr_take_u16(reader);
    report.moving = orr_take_u16(reader);
    report.given_up = orr_take_u16(reader);
    report.level = orr_take_u8(reader);
    report.load_ppm = orr_take_u32(reader);
    report.p99_ns = (OrrTime)orr_take_kept_number(reader);
    report.idle_ns = (OrrTime)orr_take_kept_number(reader);
    report.keys_left = orr_take_kept_number(reader);
    reader->failed |= report.waiting >= ORR_REBALANCE_WAITS;
    return report;
}

static void
keep_later_reason(OrrPlanCounts *into, const OrrPlanCounts *from)
{
    if (from->reason_ms > into->reason_ms) {
        into->reason_ms = from->reason_ms;
        memcpy(into->reason, from->reason, sizeof into->reason);
    }
}

/* True if `from` was behind. */
static bool
merge(OrrPlanCounts *into, const OrrPlanCounts *from)
{
    bool behind = from->bytes < into->bytes || from->reason_ms < into->reason_ms;

    into->keys = MAX(into->keys, from->keys);
    into->bytes = MAX(into->bytes, from->bytes);
    for (size_t i = 0; i < ORR_REBALANCE_FAILURES; i++) {
        into->failures[i] = MAX(into->failures[i], from->failures[i]);
    }
    keep_later_reason(into, from);
    return behind;
}

void
orr_progress_on_report(OrrNode *node, const OrrMember *peer, const OrrMove *move,
                       OrrEffects *out)
{
    const OrrKeptPlan *plan = node->rebalance->plan;
    OrrReader reader = {move->body, false};
    OrrPlanCounts counts = orr_plan_counts_take(&reader);
    OrrPlanReport report = take_report(&reader);
    OrrPlanRow *row = NULL;
    bool behind = false;

    if (reader.failed || move->number != plan->version || move->index >= row_count(node)) {
        return;
    }
    row = &node->rebalance->progress.rows[move->index];
    behind = merge(&row->counts, &counts);
    if ((move->flags & REMINDER) != 0 || !orr_member_is_primary(peer) ||
        !orr_id_equal(&peer->shard->id, orr_kept_shard(plan, move->index))) {
        return;
    }
    if (row->gives && report.moving == 0) {
        orr_rebalance_wake(node, node->now.mono_ns); /* this may be the end */
    }
    row->report = report;
    row->heard_at = node->now.mono_ns;
    if (behind) {
        send_row(node, peer, row, REMINDER, out);
    }
}

static bool
is_finished(const OrrPlanReport *report)
{
    return report->moving == 0 &&
           (report->state == ORR_REBALANCE_ABORTING || report->left <= report->given_up);
}

static void
report(OrrNode *node, OrrEffects *out)
{
    OrrPlanProgress *self = &node->rebalance->progress;
    const OrrMembers *members = node->context.members;
    OrrPlanRow *row = self->own;
    bool was_finished = is_finished(&row->report);

    row->report = (OrrPlanReport){.state = node->rebalance->plan->state, .left = row->left};
    row->heard_at = node->now.mono_ns;
    orr_source_report(node, &row->report);
    orr_load_report(node, &row->report);
    if (node->now.mono_ns >= self->report_at || was_finished != is_finished(&row->report)) {
        self->report_at = node->now.mono_ns + period_ns(node, row->report.moving > 0);
        for (size_t i = 0; i < members->count; i++) {
            if (members->list[i]->state == ORR_MEMBER_ALIVE) {
                send_row(node, members->list[i], row, 0, out);
            }
        }
    }
    orr_rebalance_wake(node, self->report_at);
}

/* A shard whose members are all forgotten moves no more slots. */
static bool
is_forgotten(const OrrNode *node, size_t row)
{
    const OrrShard *shard = orr_members_index_shard(node->context.members,
                                                    orr_kept_shard(node->rebalance->plan, row));

    for (const OrrMember *mate = shard != NULL ? shard->mates : NULL; mate != NULL;
         mate = mate->next_mate) {
        if (orr_member_counts(mate)) {
            return false;
        }
    }
    return shard != NULL && shard->mates != NULL;
}

bool
orr_progress_has_forgotten_source(const OrrNode *node)
{
    for (size_t i = 0; i < row_count(node); i++) {
        if (node->rebalance->progress.rows[i].left > 0 && is_forgotten(node, i)) {
            return true;
        }
    }
    return false;
}

bool
orr_progress_is_over(const OrrNode *node)
{
    bool aborting = node->rebalance->plan->state == ORR_REBALANCE_ABORTING;
    OrrTime silence_ns =
        SILENT_TIMEOUTS * MAX(node->config.settings.node_timeout_ns, period_ns(node, false));

    for (size_t i = 0; i < row_count(node); i++) {
        const OrrPlanRow *row = &node->rebalance->progress.rows[i];
        bool finished = row->report.state != ORR_REBALANCE_NONE && is_finished(&row->report) &&
                        row->report.left == row->left;
        bool silent = node->now.mono_ns - row->heard_at >= silence_ns;

        if (row->gives && !finished &&
            !(silent && (aborting || row->left == 0 || is_forgotten(node, i)))) {
            return false;
        }
    }
    return true;
}

/* The view */

OrrPlanCounts
orr_progress_counts(const OrrNode *node)
{
    OrrPlanCounts sum = node->rebalance->plan->counts;

    for (size_t i = 0; i < row_count(node); i++) {
        const OrrPlanCounts *counts = &node->rebalance->progress.rows[i].counts;

        sum.keys += counts->keys;
        sum.bytes += counts->bytes;
        for (size_t k = 0; k < ORR_REBALANCE_FAILURES; k++) {
            sum.failures[k] += counts->failures[k];
        }
        keep_later_reason(&sum, counts);
    }
    return sum;
}

static void
view_rows(const OrrNode *node, OrrRebalanceView *view)
{
    uint64_t work_per_s = node->rebalance->progress.work_per_s;
    uint64_t work = 0;

    for (size_t i = 0; i < row_count(node); i++) {
        const OrrPlanRow *row = &node->rebalance->progress.rows[i];
        const OrrPlanReport *report = &row->report;

        work += report->keys_left + (uint64_t)row->left * ORR_PACE_SLOT_KEYS;
        view->slots_given_up += MIN(report->given_up, row->left);
        if (!orr_progress_hears(node, row)) {
            view->waiting = row->left > 0 ? ORR_REBALANCE_FOR_SOURCE : view->waiting;
            continue;
        }
        view->slots_moving += report->moving;
        view->p99_ns = MAX(view->p99_ns, report->p99_ns);
        view->waiting = MAX(view->waiting, report->waiting);
        if (report->level > 0 && (view->level == 0 || report->level < view->level)) {
            view->level = report->level;
        }
    }
    if (work_per_s > 0) {
        view->left_ms = (int64_t)(MIN(work, ORR_KEPT_NUMBER_MAX) * 1000 / work_per_s);
    }
    if (view->slots_moving > 0 || view->state != ORR_REBALANCE_RUNNING) {
        view->waiting = ORR_REBALANCE_NO_WAIT;
    }
}

void
orr_node_rebalance_view(const OrrNode *node, OrrRebalanceView *view)
{
    const OrrKeptPlan *plan = node->rebalance->plan;
    const OrrPlanProgress *self = &node->rebalance->progress;
    OrrPlanCounts counts = orr_progress_counts(node);
    int64_t spent_ms = MAX(orr_rebalance_now_ms(node) - plan->changed_ms, 0);
    bool running = plan->state == ORR_REBALANCE_RUNNING;

    *view = (OrrRebalanceView){
        .version = plan->version,
        .map = node->context.slotmap != NULL ? orr_rebalance_map(node) : 1,
        .state = plan->state,
        .strategy = plan->pace.strategy,
        .slots = plan->slots,
        .slots_done = plan->slots_done + self->done,
        .slots_given_up = plan->slots_given_up + self->elsewhere,
        .keys = counts.keys,
        .bytes = counts.bytes,
        .keys_per_s = self->keys_per_s,
        .bytes_per_s = self->bytes_per_s,
        .load_ppm = node->rebalance->load.load_ppm,
        .started_ms = plan->version != 0 ? plan->started_ms + node->context.wall_ahead_ms : 0,
        .running_ms = plan->running_ms + (running ? spent_ms : 0),
        .paused_ms = plan->paused_ms + (plan->state == ORR_REBALANCE_PAUSED ? spent_ms : 0),
        .stalled_ms = running ? (self->sampled_at - self->advanced_at) / ORR_NS_PER_MS : 0,
    };
    for (size_t i = 0; i < ORR_REBALANCE_FAILURES; i++) {
        view->failures[i] = counts.failures[i];
        view->retries += counts.failures[i];
    }
    memcpy(view->last_reason, counts.reason, sizeof view->last_reason);
    view_rows(node, view);
}

static void
sample(OrrNode *node)
{
    OrrPlanProgress *self = &node->rebalance->progress;
    uint64_t span_ms = (uint64_t)((node->now.mono_ns - self->sampled_at) / ORR_NS_PER_MS);
    uint64_t slots = 0;
    uint64_t work_per_s = 0;
    OrrRebalanceView view;

    orr_node_rebalance_view(node, &view);
    self->keys_per_s = (view.keys - self->keys) * 1000 / span_ms;
    self->bytes_per_s = (view.bytes - self->bytes) * 1000 / span_ms;
    slots = view.slots_done - MIN(view.slots_done, self->slots);
    work_per_s = self->keys_per_s + slots * ORR_PACE_SLOT_KEYS * 1000 / span_ms;
    self->work_per_s =
        self->work_per_s == 0 ? work_per_s : (2 * self->work_per_s + work_per_s) / 3;
    if (view.bytes != self->bytes || view.slots_done != self->slots ||
        view.state != ORR_REBALANCE_RUNNING || view.waiting == ORR_REBALANCE_FOR_WINDOW ||
        view.waiting == ORR_REBALANCE_FOR_LEARNING) {
        self->advanced_at = node->now.mono_ns;
    }
    self->sampled_at = node->now.mono_ns;
    self->keys = view.keys;
    self->bytes = view.bytes;
    self->slots = view.slots_done;
}

void
orr_progress_work(OrrNode *node, OrrEffects *out)
{
    const OrrPlanProgress *self = &node->rebalance->progress;

    if (self->own != NULL && orr_node_is_primary(node) &&
        node->rebalance->plan->state != ORR_REBALANCE_STARTING) {
        report(node, out);
    }
    if (node->now.mono_ns - self->sampled_at >= period_ns(node, false)) {
        sample(node);
    }
}
