/* source.c - the primary of a source moves its slots: one batch at a time, at its share of the
 * pace, with a back-off for each target. */
#include "node/rebalance/keeper.h"

#include "node/moves/keys/move_missed.h"
#include "node/moves/ranges/ranges.h"

#define LOOK_NS (100 * ORR_NS_PER_MS) /* while a lease, a plan or another move is awaited */
#define BACK_OFF_NS (250 * ORR_NS_PER_MS)
#define BACK_OFF_DOUBLINGS 5u
#define FULL_DOUBLINGS 7u /* each attempt fills the target's memory again */
/* A batch is a second's work at the present rate, and at most this much. A pause or the end of
 * a window waits for one batch, and a failure repeats one. */
#define BATCH_KEYS UINT64_C(250000)
#define BATCH_BYTES (UINT64_C(128) << 20)
#define KEY_NS 1000             /* assumed time to copy a key; the move limits its own steps */
#define PAUSE_NS (32 * KEY_NS)  /* of clients by one portion of a paced copy */
#define TARGET_NS ORR_NS_PER_MS /* for the pace machine; latencies are scaled to it */

static bool
gave_up_on(const OrrNode *node, const OrrPlanRow *target)
{
    return target->failures > node->rebalance->plan->retries;
}

static OrrPaceDecision
tell_pace(OrrNode *node, OrrPaceEvent event)
{
    OrrNow now = {node->now.mono_ns, orr_node_wall_ms(node)};
    OrrPaceDecision decision;
    OrrStatus status = orr_pace_step(node->rebalance->source.pace, now, &event, &decision);

    g_assert(status == ORR_OK);
    return decision;
}

/* The pace */

/* The number of sources that have work now; `*rank` is this one's place among them. */
static uint32_t
count_sources(const OrrNode *node, uint32_t *rank)
{
    const OrrPlanProgress *progress = &node->rebalance->progress;
    uint32_t count = 1;

    *rank = 0;
    for (guint i = 0; i < node->rebalance->plan->shards->len; i++) {
        const OrrPlanRow *row = &progress->rows[i];

        if (row != progress->own && row->left > row->report.given_up &&
            orr_progress_hears(node, row)) {
            count++;
            *rank += row < progress->own;
        }
    }
    return count;
}

static OrrPaceSettings
own_settings(const OrrNode *node)
{
    const OrrRebalance *self = node->rebalance;
    OrrPaceSettings settings = self->plan->pace;

    if (ORR_PLANTED(&node->config.settings, PACE_IGNORED)) {
        settings = orr_rebalance_pace(ORR_PACE_IMMEDIATE);
    }
    settings.slots_max = MAX(settings.slots_max / self->source.sharers, 1);
    settings.keys_per_s = MAX(settings.keys_per_s / self->source.sharers, 1);
    settings.bytes_per_s = MAX(settings.bytes_per_s / self->source.sharers, 1);
    settings.p99_max_ns = settings.p99_max_ns != 0 ? TARGET_NS : 0;
    settings.pause_ns = MIN(settings.pause_ns, PAUSE_NS);
    if (settings.quiet_hours > 0) {
        (void)orr_pace_hours_apply(&self->load.hours, &settings);
    }
    return settings;
}

static void
set_pace(OrrNode *node, uint32_t sharers)
{
    OrrPlanSource *self = &node->rebalance->source;
    OrrPaceSettings settings;
    OrrStatus status;

    if (self->pace != NULL && self->paced_stamp == node->context.plan_stamp &&
        self->sharers == sharers) {
        return;
    }
    self->paced_stamp = node->context.plan_stamp;
    self->sharers = sharers;
    self->adjusted_at = node->now.mono_ns;
    settings = own_settings(node);
    status = self->pace == NULL ? orr_pace_new(&settings, node->now, &self->pace)
                                : orr_pace_change(self->pace, node->now, &settings);
    g_assert(status == ORR_OK);
}

/* A node's p99, scaled so that its target is TARGET_NS. A new node has had no clients, so the
 * source's idle p99 counts for it. */
static OrrTime
scaled_p99(const OrrNode *node, const OrrPlanReport *report, OrrTime source_idle_ns)
{
    OrrTime target_ns = node->rebalance->plan->pace.p99_max_ns;
    OrrTime idle_ns = MAX(report->idle_ns, source_idle_ns);

    if (target_ns <= 0) {
        target_ns = idle_ns > 0 ? orr_pace_target(idle_ns)
                                : orr_pace_settings(ORR_PACE_GRADUAL).p99_max_ns;
    }
    return MIN(report->p99_ns, INT64_MAX / TARGET_NS) * TARGET_NS / target_ns;
}

static void
follow_latency(OrrNode *node)
{
    OrrPlanSource *self = &node->rebalance->source;
    const OrrPlanRow *target = &node->rebalance->progress.rows[self->target];
    OrrPaceEvent event = {.type = ORR_PACE_MEASURED};
    OrrPlanReport own = {0};

    if (node->now.mono_ns - self->adjusted_at < ORR_NS_PER_S) {
        return;
    }
    self->adjusted_at = node->now.mono_ns;
    orr_load_report(node, &own);
    event.p99_ns = scaled_p99(node, &own, own.idle_ns);
    event.load_ppm = own.load_ppm;
    if (orr_progress_hears(node, target)) {
        event.p99_ns = MAX(event.p99_ns, scaled_p99(node, &target->report, own.idle_ns));
        event.load_ppm = MAX(event.load_ppm, target->report.load_ppm);
    }
    (void)tell_pace(node, event);
}

/* The move under way */

static OrrRebalanceFailure
class_of(OrrRangeFailure failure)
{
    if (failure == ORR_RANGE_TARGET_FULL) {
        return ORR_REBALANCE_TARGET_FULL;
    }
    if (failure == ORR_RANGE_TARGET_GONE) {
        return ORR_REBALANCE_TARGET_GONE;
    }
    return failure == ORR_RANGE_CONFLICT ? ORR_REBALANCE_CONFLICT : ORR_REBALANCE_OTHER;
}

static void
tell_reason(OrrNode *node, const char *reason)
{
    OrrPlanProgress *progress = &node->rebalance->progress;
    OrrPlanCounts *counts = &progress->own->counts;

    counts->reason_ms = MAX(orr_rebalance_now_ms(node), counts->reason_ms + 1);
    g_strlcpy(counts->reason, reason, sizeof counts->reason);
    progress->report_at = node->now.mono_ns;
}

static void
fail(OrrNode *node, OrrRangeFailure failure, const char *reason)
{
    OrrRebalance *self = node->rebalance;
    OrrPlanCounts *counts = &self->progress.own->counts;
    OrrPlanRow *target = &self->progress.rows[self->source.target];
    uint32_t most = failure == ORR_RANGE_TARGET_FULL ? FULL_DOUBLINGS : BACK_OFF_DOUBLINGS;
    OrrTime wait_ns = BACK_OFF_NS << MIN(target->failures, most);

    if (failure == ORR_RANGE_UNSUPPORTED) { /* a retry would get the same answer */
        target->failures = MAX(target->failures, self->plan->retries);
    }
    /* A target can evict only its own keys, so a smaller batch may fit. */
    if (failure == ORR_RANGE_TARGET_FULL && self->source.slots > 0) {
        target->slots_max = MAX(self->source.slots / 2, 1);
    }
    target->failures++;
    target->again_at =
        node->now.mono_ns + orr_rng_between(&node->context.rng, wait_ns / 2, wait_ns);
    counts->failures[class_of(failure)]++;
    tell_reason(node, reason);
}

bool
orr_source_has_news(const OrrNode *node)
{
    const OrrPlanSource *self = &node->rebalance->source;
    const OrrRangeView *view = NULL;

    if (self->slots == 0) {
        return false;
    }
    view = orr_ranges_find(node, &self->move);
    return view == NULL || view->state >= ORR_RANGE_DONE || view->bytes != self->bytes;
}

static void
count_copied(OrrNode *node, const OrrRangeView *view)
{
    OrrPlanSource *self = &node->rebalance->source;
    OrrPlanCounts *counts = &node->rebalance->progress.own->counts;
    OrrPaceEvent event = {.type = ORR_PACE_SENT,
                          .keys = view->keys - self->keys,
                          .bytes = view->bytes - self->bytes};

    event.took_ns = (OrrTime)event.keys * KEY_NS;
    counts->keys += event.keys;
    counts->bytes += event.bytes;
    self->keys = view->keys;
    self->bytes = view->bytes;
    (void)tell_pace(node, event);
}

static void
watch_move(OrrNode *node)
{
    OrrPlanSource *self = &node->rebalance->source;
    const OrrKeptPlan *plan = node->rebalance->plan;
    const OrrRangeView *view = orr_ranges_find(node, &self->move);

    if (view != NULL) {
        count_copied(node, view);
        follow_latency(node);
    }
    if (view != NULL && view->state < ORR_RANGE_DONE) {
        const char *told = node->rebalance->progress.own->counts.reason;

        if (view->failure == ORR_RANGE_NO_FAILURE && view->message[0] != '\0' &&
            (told[0] == '\0' || !g_str_has_prefix(view->message, told))) {
            tell_reason(node, view->message); /* the move waits for a member */
        }
        if (plan->rolls_back) {
            (void)orr_ranges_cancel(node, &self->move);
        }
        return;
    }
    if (view != NULL && view->state == ORR_RANGE_DONE) {
        OrrPlanRow *target = &node->rebalance->progress.rows[self->target];

        target->failures = 0;
        target->slots_max =
            MIN(target->slots_max + (target->slots_max + 7) / 8, ORR_SLOT_COUNT);
    } else if (view != NULL && !plan->rolls_back) {
        fail(node, view->failure, view->message);
    }
    (void)tell_pace(node, (OrrPaceEvent){.type = ORR_PACE_ENDED, .slots = self->slots});
    self->slots = 0;
}

static void
allow_copy(OrrNode *node)
{
    const OrrPlanSource *self = &node->rebalance->source;
    OrrPaceDecision decision = tell_pace(node, (OrrPaceEvent){.type = ORR_PACE_TIME});
    bool unlimited = decision.bytes == UINT64_MAX;

    orr_ranges_allow(node, &self->move, unlimited ? ORR_RANGE_UNLIMITED : decision.keys,
                     decision.bytes);
    orr_rebalance_wake(node, orr_pace_deadline(self->pace));
}

/* The next move */

typedef struct Batch {
    GArray *ranges; /* of OrrSlotRange */
    OrrPaceWork size;
    OrrPaceWork limit;
} Batch;

static OrrPaceWork
batch_limit(const OrrNode *node, uint32_t slots)
{
    OrrPaceSettings settings = own_settings(node);
    uint32_t level = orr_pace_level(node->rebalance->source.pace);
    uint32_t most = node->rebalance->progress.rows[node->rebalance->source.target].slots_max;
    OrrPaceWork limit = {
        .slots = most > 0 ? MIN(slots, most) : slots, .keys = BATCH_KEYS, .bytes = BATCH_BYTES};

    if (settings.strategy != ORR_PACE_IMMEDIATE) {
        limit.keys = MIN(limit.keys, settings.keys_per_s * level / ORR_PACE_STEPS);
        limit.bytes = MIN(limit.bytes, settings.bytes_per_s * level / ORR_PACE_STEPS);
    }
    return limit;
}

static bool
is_full(const Batch *batch)
{
    return batch->size.slots >= batch->limit.slots || batch->size.keys > batch->limit.keys ||
           batch->size.bytes > batch->limit.bytes;
}

static void
add_slots(const OrrNode *node, OrrSlotRange range, Batch *batch)
{
    const OrrId *own = &orr_node_self(node)->shard->id;
    char absent[ORR_ID_HEX_SIZE + 1];
    bool adjacent = false;

    for (uint16_t slot = range.first; slot <= range.last && !is_full(batch); slot++) {
        if (!orr_slotmap_owns(node->context.slotmap, slot, own) ||
            orr_ranges_of_slot(node, slot) != NULL ||
            orr_missed_find_abandoned(node, (OrrSlotRange){slot, slot}, &ORR_ID_NONE, absent) ||
            orr_slotmap_get(node->context.slotmap, slot).state != ORR_SLOT_STABLE) {
            adjacent = false;
            continue;
        }
        if (adjacent) {
            g_array_index(batch->ranges, OrrSlotRange, batch->ranges->len - 1).last = slot;
        } else {
            g_array_append_vals(batch->ranges, &(OrrSlotRange){slot, slot}, 1);
        }
        adjacent = true;
        batch->size.slots++;
        batch->size.keys += orr_keyspace_count_slot(node->keyspace, slot) + ORR_PACE_SLOT_KEYS;
        batch->size.bytes += orr_keyspace_slot_memory(node->keyspace, slot);
    }
}

/* Returns why the target will get no primary without an operator, or NULL. A shard without
 * slots holds no election. */
static const char *
permanent_failure(const OrrNode *node, const OrrId *target)
{
    const OrrShard *shard = orr_members_shard(node->context.members, target);

    if (shard == NULL || orr_members_primary_of(node->context.members, shard) != NULL) {
        return NULL;
    }
    for (const OrrMember *mate = shard->mates; mate != NULL; mate = mate->next_mate) {
        if (orr_member_counts(mate)) {
            return shard->slot_count == 0 ? "The target's primary has left; run CLUSTER "
                                            "FAILOVER FORCE on a replica"
                                          : NULL;
        }
    }
    return "The target has no members left";
}

static void
begin_move(OrrNode *node, uint32_t slots)
{
    OrrPlanSource *self = &node->rebalance->source;
    const OrrPlanProgress *progress = &node->rebalance->progress;
    const OrrKeptPlan *plan = node->rebalance->plan;
    g_autoptr(GArray) ranges = g_array_new(false, false, sizeof(OrrSlotRange));
    Batch batch = {.ranges = ranges, .limit = batch_limit(node, slots)};
    OrrRangeOrder order = {.shard = *orr_kept_shard(plan, self->target), .paced = true};
    OrrRangeRefusal refusal = {ORR_RANGE_CONFLICT, "the remaining slots are in another move"};

    for (guint i = 0; i < plan->moves->len && !is_full(&batch); i++) {
        const OrrKeptMove *move = orr_kept_move(plan, i);

        if (&progress->rows[move->from] == progress->own && move->to == self->target) {
            add_slots(node, move->range, &batch);
        }
    }
    order.slots = (const OrrSlotRange *)(void *)ranges->data;
    order.range_count = ranges->len;
    if (ranges->len == 0 || !orr_ranges_start(node, &order, &self->move, &refusal)) {
        const char *reason = permanent_failure(node, &order.shard);

        /* The first retries allow for a list of members that is still incomplete. */
        if (reason != NULL && progress->rows[self->target].failures >= BACK_OFF_DOUBLINGS) {
            refusal.failure = ORR_RANGE_UNSUPPORTED;
            g_strlcpy(refusal.message, reason, sizeof refusal.message);
        }
        fail(node, refusal.failure, refusal.message);
        orr_rebalance_wake(node, node->now.mono_ns + LOOK_NS);
        self->waiting = ORR_REBALANCE_FOR_RETRY;
        return;
    }
    self->slots = batch.size.slots;
    self->keys = self->bytes = 0;
    (void)tell_pace(node, (OrrPaceEvent){.type = ORR_PACE_BEGAN, .slots = self->slots});
}

/* Targets take turns, so that all new nodes fill at the same time. False: none is ready. */
static bool
choose_target(OrrNode *node)
{
    OrrPlanSource *self = &node->rebalance->source;
    guint count = node->rebalance->plan->shards->len;

    for (guint i = 1; i <= count; i++) {
        uint16_t index = (uint16_t)((self->target + i) % count);
        const OrrPlanRow *target = &node->rebalance->progress.rows[index];

        if (target->owed == 0 || gave_up_on(node, target)) {
            continue;
        }
        if (node->now.mono_ns >= target->again_at) {
            self->target = index;
            self->waiting = ORR_REBALANCE_NO_WAIT;
            return true;
        }
        self->waiting = ORR_REBALANCE_FOR_RETRY;
        orr_rebalance_wake(node, target->again_at);
    }
    return false;
}

/* The next move would take an epoch above the candidate's. If it reached the other voters
 * before the candidate's request, they would refuse that request. */
static bool
has_just_voted(const OrrNode *node)
{
    return node->context.voted_at != 0 &&
           node->now.mono_ns < node->context.voted_at + orr_heartbeat_ns(&node->context);
}

static void
look_for_work(OrrNode *node, uint32_t rank)
{
    OrrRebalance *self = node->rebalance;
    OrrPaceDecision decision = tell_pace(node, (OrrPaceEvent){.type = ORR_PACE_TIME});

    orr_rebalance_wake(node, orr_pace_deadline(self->source.pace));
    if (decision.reason == ORR_PACE_CLOSED) {
        self->source.waiting = own_settings(node).window_count == 0 ? ORR_REBALANCE_FOR_LEARNING
                                                                    : ORR_REBALANCE_FOR_WINDOW;
        g_clear_pointer(&self->source.pace, orr_pace_free); /* the next window begins slowly */
    } else if (!orr_node_leads(node) || node->now.mono_ns < self->behind_until ||
               has_just_voted(node)) {
        self->source.waiting = ORR_REBALANCE_FOR_SOURCE;
        orr_rebalance_wake(node, node->now.mono_ns + LOOK_NS);
    } else if (rank < self->plan->pace.slots_max && decision.slots > 0 && choose_target(node)) {
        begin_move(node, decision.slots);
    }
}

void
orr_source_work(OrrNode *node)
{
    OrrPlanSource *self = &node->rebalance->source;
    const OrrKeptPlan *plan = node->rebalance->plan;
    const OrrPlanRow *own = node->rebalance->progress.own;
    uint32_t sources = 0;
    uint32_t rank = 0;

    if (own != NULL && self->slots > 0) {
        watch_move(node);
    }
    if (own == NULL || !orr_node_is_primary(node) ||
        (self->slots == 0 && (own->left == 0 || plan->state != ORR_REBALANCE_RUNNING))) {
        orr_source_stop(node);
        return;
    }
    sources = count_sources(node, &rank);
    set_pace(node, MIN(sources, plan->pace.slots_max));
    self->waiting = ORR_REBALANCE_NO_WAIT;
    if (self->slots == 0) {
        look_for_work(node, rank);
    }
    if (self->slots > 0) {
        allow_copy(node);
    }
}

void
orr_source_stop(OrrNode *node)
{
    OrrPlanSource *self = &node->rebalance->source;

    if (self->slots > 0) {
        (void)orr_ranges_cancel(node, &self->move);
    }
    orr_pace_free(self->pace);
    *self = (OrrPlanSource){0};
}

void
orr_source_report(const OrrNode *node, OrrPlanReport *report)
{
    const OrrRebalance *self = node->rebalance;
    uint64_t copied = self->source.slots > 0 ? self->source.keys : 0;

    report->keys_left = self->progress.own_keys - MIN(self->progress.own_keys, copied);
    report->moving = self->source.slots;
    report->waiting = self->source.waiting;
    report->level = self->source.pace != NULL ? orr_pace_level(self->source.pace) : 0;
    for (guint i = 0; i < self->plan->shards->len; i++) {
        const OrrPlanRow *target = &self->progress.rows[i];

        report->given_up += gave_up_on(node, target) ? target->owed : 0;
    }
}
