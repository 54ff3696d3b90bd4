#include "rebalance_private.h"

#define LOOK_NS (20 * ORR_NS_PER_MS) /* longest wait of a step */
#define REOPENED_MAX 64u             /* slots of an earlier run that move at a time */

SimRebalance *
sim_rebalance_new(SimShards *shards, const uint16_t *owner, const OrrPaceSettings *settings,
                  const SimRebalanceRules *rules)
{
    SimRebalance *self = g_new0(SimRebalance, 1);
    OrrNow now = {g_get_monotonic_time() * ORR_NS_PER_US, g_get_real_time() / 1000};
    OrrStatus status = orr_pace_new(settings, now, &self->pace);

    g_assert(status == ORR_OK); /* strategy.c has checked them */
    self->survey = shards->survey;
    self->shards = shards;
    self->settings = *settings;
    self->rules = *rules;
    self->measured_us = g_get_monotonic_time();
    self->probe = sim_probe_new(shards->hub);
    self->waiting = g_array_new(FALSE, TRUE, sizeof(SimMoveRange));
    self->moves = g_ptr_array_new();
    self->by_shard = g_new0(ShardRecord, shards->count);
    for (uint32_t i = 0; i < ORR_SLOT_COUNT; i++) {
        self->slots[i].owner =
            owner[i] != ORR_SLOT_UNOWNED ? owner[i] : self->survey->nodes->owner[i];
        self->by_shard[self->slots[i].owner].slots++;
    }
    self->outcome.notes = shards->notes;
    self->outcome.nodes = self->survey->nodes;
    self->figures.outcome = &self->outcome;
    self->figures.begun_us = g_get_monotonic_time();
    return self;
}

void
sim_rebalance_free(SimRebalance *run)
{
    for (guint i = 0; i < run->moves->len; i++) {
        SimMove *move = g_ptr_array_index(run->moves, i);

        move->mover->free(move);
    }
    sim_probe_free(run->probe);
    orr_pace_free(run->pace);
    g_ptr_array_unref(run->moves);
    g_array_unref(run->waiting);
    g_free(run->by_shard);
    g_free(run->outcome.error);
    g_free(run->figures.last_reason);
    g_free(run);
}

void
sim_rebalance_add(SimRebalance *run, const SimMoveRange *range)
{
    run->outcome.open[range->first] |= range->again;
    run->outcome.took_back |= range->back;
    run->figures.slots += sim_move_slots(range);
    for (uint32_t slot = range->first; slot <= range->last; slot++) {
        uint64_t keys = run->survey->figures->slots[slot].figure[ORR_PLAN_KEYS];

        run->figures.keys_expected += keys != ORR_PLAN_UNKNOWN ? keys : 0;
    }
    g_array_append_val(run->waiting, *range);
    sim_probe_add(run->probe, run->shards->all[range->from].node);
    sim_probe_add(run->probe, run->shards->all[range->to].node);
}

void
sim_rebalance_stop(SimRebalance *run)
{
    run->stopping = true;
}

uint32_t
sim_rebalance_moving(const SimRebalance *run)
{
    uint32_t slots = 0;

    for (guint i = 0; i < run->moves->len; i++) {
        slots += sim_move_slots(&((SimMove *)g_ptr_array_index(run->moves, i))->range);
    }
    return slots;
}

const SimRebalanceFigures *
sim_rebalance_figures(const SimRebalance *run)
{
    return &run->figures;
}

/* ---- the pace */

void
sim_rebalance_tell_pace(SimRebalance *run, OrrPaceEvent event)
{
    OrrNow now = {g_get_monotonic_time() * ORR_NS_PER_US, g_get_real_time() / 1000};
    OrrStatus status = orr_pace_step(run->pace, now, &event, &run->decision);

    g_assert(status == ORR_OK);
}

static void
change_pace(SimRebalance *self)
{
    OrrNow now = {g_get_monotonic_time() * ORR_NS_PER_US, g_get_real_time() / 1000};
    OrrStatus status = orr_pace_change(self->pace, now, &self->settings);

    g_assert(status == ORR_OK);
}

/* Learning ends before the first move, whose own load would spoil the quiet hours. */
static void
learn_hours(SimRebalance *self, uint32_t load_ppm)
{
    gint64 now_us = g_get_monotonic_time();
    int64_t span_ms = (now_us - self->measured_us) / 1000;

    self->measured_us = now_us;
    if (self->settings.quiet_hours > 0 && self->settings.window_count == 0 &&
        load_ppm != ORR_PACE_UNKNOWN &&
        orr_pace_hours_add(&self->hours, g_get_real_time() / 1000, span_ms, load_ppm) &&
        orr_pace_hours_apply(&self->hours, &self->settings)) {
        change_pace(self);
    }
}

/* The p99 of a few hundred probes varies by a millisecond without any move. */
static void
set_goal(SimRebalance *self, OrrTime idle_ns)
{
    self->settings.p99_max_ns = MAX(orr_pace_target(idle_ns), idle_ns + ORR_NS_PER_MS);
    change_pace(self);
}

/* At the lowest rate, moves are not the cause of latency: the clients' own load has grown. */
static void
on_lowest_rate(SimRebalance *self, OrrTime p99_ns)
{
    if (!self->crawled) {
        self->crawled = true;
        g_ptr_array_add(
            self->shards->notes,
            g_strdup_printf(
                "the p99 is %.1f ms even at the lowest rate, above the target of %.1f ms; %s",
                (double)p99_ns / 1e6, (double)self->settings.p99_max_ns / 1e6,
                self->sets_goal ? "the target follows it"
                                : "a higher --p99 lets slots move faster"));
    }
    if (self->sets_goal) {
        set_goal(self, p99_ns);
    }
}

static void
measure(SimRebalance *self)
{
    OrrPaceEvent event = {.type = ORR_PACE_MEASURED};
    bool closed = self->decision.reason == ORR_PACE_CLOSED && self->moves->len == 0;

    sim_probe_step(self->probe);
    if (sim_probe_take(self->probe, &event.p99_ns, &event.load_ppm)) {
        self->figures.p99_ns = event.p99_ns;
        learn_hours(self, event.load_ppm);
        if (orr_pace_level(self->pace) == 1 && event.p99_ns > self->settings.p99_max_ns) {
            on_lowest_rate(self, event.p99_ns);
        }
        if (!closed) { /* a window must not open at the highest rate */
            sim_rebalance_tell_pace(self, event);
        }
    }
    self->figures.waiting = NULL;
    if (closed) {
        self->figures.waiting =
            self->settings.window_count > 0 ? SIM_WAITS_FOR_WINDOW : SIM_WAITS_FOR_LEARNING;
    }
}

void
sim_rebalance_set_goal(SimRebalance *run)
{
    run->sets_goal = true;
    set_goal(run, sim_probe_idle(run->probe));
    run->figures.begun_us = g_get_monotonic_time();
}

/* ---- what begins */

/* A node gets one MIGRATE at a time: it would run several in a row before it turns to clients
 * and peers. After a failure, one move tries the receiver for all. */
static bool
may_send(const SimRebalance *self, const SimMove *move)
{
    const SimMove *scout = NULL;

    for (guint i = 0; i < self->moves->len; i++) {
        const SimMove *other = g_ptr_array_index(self->moves, i);

        if (other->sending && sim_move_sender(&other->range) == sim_move_sender(&move->range)) {
            return false;
        }
        if (scout == NULL && other->attempts != 0 &&
            other->failure != SIM_FAILURE_SOURCE_GONE &&
            sim_move_receiver(&other->range) == sim_move_receiver(&move->range)) {
            scout = other;
        }
    }
    return scout == NULL || scout == move;
}

static void
send_keys(SimRebalance *self)
{
    for (guint i = 0; i < self->moves->len && self->decision.keys != 0; i++) {
        SimMove *move = g_ptr_array_index(self->moves, i);

        if (move->state == SIM_MOVE_READY && self->outcome.error == NULL &&
            may_send(self, move)) {
            move->mover->send(move, self->decision.keys, self->decision.bytes);
        }
    }
}

static const SimMoveRange *
waiting_at(const SimRebalance *self, guint index)
{
    return &g_array_index(self->waiting, SimMoveRange, index);
}

static bool
is_in_the_way(const SimMove *move, const SimMoveRange *range)
{
    const SimMoveRange *own = &move->range;
    bool failing = move->attempts != 0 && !range->again;

    return (own->again && !range->again) || own->from == range->to || own->to == range->from ||
           (own->from == range->from && (failing || move->mover->one_by_one)) ||
           (own->to == range->to && (failing || move->mover->one_import));
}

/* The number of slots of a range that may begin now; `*load` counts the moves of its nodes. A
 * Redis node that loses its last slot becomes a replica and drops all keys, so it keeps one
 * while slots are still to come. */
static uint32_t
slots_free(const SimRebalance *self, const SimMoveRange *range, uint32_t *load)
{
    uint32_t slots = sim_move_slots(range);
    int64_t spare = (int64_t)self->by_shard[range->from].slots - 1;

    for (guint i = 0; i < self->moves->len; i++) {
        const SimMove *move = g_ptr_array_index(self->moves, i);

        if (is_in_the_way(move, range)) {
            return 0;
        }
        *load += (uint32_t)(move->range.from == range->from) + (move->range.to == range->to);
        spare -= move->range.from == range->from ? sim_move_slots(&move->range) : 0;
    }
    if (spare >= slots || !self->shards->is_redis || range->back) {
        return slots;
    }
    for (guint i = 0; i < self->waiting->len; i++) {
        if (waiting_at(self, i)->to == range->from &&
            waiting_at(self, i)->again == range->again) {
            return (uint32_t)MAX(spare, 0);
        }
    }
    return slots;
}

/* The first range of those whose nodes have the least to do; -1 if none can begin now. */
static int
choose(const SimRebalance *self, uint32_t *slots)
{
    bool settles = self->waiting->len != 0 && waiting_at(self, 0)->again;
    uint32_t least = settles && self->moves->len >= REOPENED_MAX ? 0 : UINT32_MAX;
    int chosen = -1;

    for (guint i = 0;
         i < self->waiting->len && least != 0 && waiting_at(self, i)->again == settles; i++) {
        uint32_t load = 0;
        uint32_t count = slots_free(self, waiting_at(self, i), &load);

        if (count != 0 && load < least) {
            least = load;
            chosen = (int)i;
            *slots = count;
        }
    }
    return chosen;
}

/* The servers move a range at their own speed, so a range has the keys of one second. */
static uint32_t
slots_within_rate(const SimRebalance *self, const SimMoveRange *range, uint32_t slots_max)
{
    uint64_t left = self->settings.keys_per_s * orr_pace_level(self->pace) / ORR_PACE_STEPS;
    uint32_t slots = 1;

    for (; self->settings.strategy != ORR_PACE_IMMEDIATE && slots < slots_max; slots++) {
        uint64_t keys =
            self->survey->figures->slots[range->first + slots].figure[ORR_PLAN_KEYS];

        keys = (keys == ORR_PLAN_UNKNOWN ? 0 : keys) + ORR_PACE_SLOT_KEYS;
        if (keys > left) {
            return slots;
        }
        left -= keys;
    }
    return slots_max;
}

static void
add_move(SimRebalance *self, SimMove *move)
{
    const SimMoveRange *range = &move->range;
    bool *marks = move->mover == &sim_mover_keys ? self->outcome.open : self->outcome.moving;

    for (uint32_t i = range->first; i <= range->last; i++) {
        self->slots[i] = (SlotRecord){.owner = self->slots[i].owner,
                                      .from = (uint16_t)sim_move_sender(range),
                                      .to = (uint16_t)sim_move_receiver(range),
                                      .doubted = self->slots[i].doubted,
                                      .ended_us = INT64_MAX};
        marks[i] = true;
    }
    self->by_shard[sim_move_receiver(range)].receives = true;
    g_ptr_array_add(self->moves, move);
    sim_probe_add(self->probe, self->shards->all[range->from].node);
    sim_probe_add(self->probe, self->shards->all[range->to].node);
    sim_rebalance_tell_pace(
        self, (OrrPaceEvent){.type = ORR_PACE_BEGAN, .slots = sim_move_slots(range)});
}

static void
begin(SimRebalance *self, guint index, uint32_t slots)
{
    SimMoveRange *rest = &g_array_index(self->waiting, SimMoveRange, index);
    SimMoveRange range = *rest;
    const SimMover *mover = range.again ? &sim_mover_keys : self->rules.mover;

    slots = MIN(slots, mover->slots_max);
    slots = slots_within_rate(self, &range, CLAMP(self->decision.slots, 1, slots));
    range.last = (uint16_t)(range.first + slots - 1);
    if (range.last == rest->last) {
        g_array_remove_index(self->waiting, index);
    } else {
        rest->first = (uint16_t)(range.last + 1);
    }
    add_move(self, mover->begin(self->shards, &range, self->rules.keep));
}

/* Open slots do not wait for each other: after a failover of their source, a Redis target takes
 * no key until it has been told the new owner of each. */
static bool
may_begin(const SimRebalance *self)
{
    return self->decision.slots > 0 ||
           (waiting_at(self, 0)->again && self->decision.reason == ORR_PACE_BUSY);
}

static void
begin_moves(SimRebalance *self)
{
    while (!self->stopping && self->waiting->len != 0 && may_begin(self)) {
        uint32_t slots = 0;
        int next = choose(self, &slots);

        if (next < 0 && self->moves->len == 0) {
            sim_rebalance_halt(self,
                               "%s would lose its last slot, and become a replica, before it "
                               "gets others. Give it one more slot first",
                               sim_shards_name(self->shards, waiting_at(self, 0)->from));
        }
        if (next < 0) {
            return;
        }
        begin(self, (guint)next, slots);
    }
}

void
sim_rebalance_adopt(SimRebalance *run, SimMove *move)
{
    run->figures.slots += sim_move_slots(&move->range);
    add_move(run, move);
}

static bool
is_failing(const SimRebalance *self)
{
    for (guint i = 0; i < self->moves->len; i++) {
        if (((const SimMove *)g_ptr_array_index(self->moves, i))->attempts != 0) {
            return true;
        }
    }
    return false;
}

bool
sim_rebalance_step(SimRebalance *run)
{
    OrrTime wait_ns;

    if (sim_lock_is_lost(run->shards->lock)) {
        sim_rebalance_halt(run, "this run was out of touch with the cluster, and another one "
                                "may have begun and closed its slots. Run it again");
        return false;
    }
    measure(run);
    sim_shards_step(run->shards, is_failing(run));
    sim_rebalance_look_at_shards(run);
    sim_rebalance_look_at_moves(run);
    sim_rebalance_tell_pace(run, (OrrPaceEvent){.type = ORR_PACE_TIME});
    send_keys(run);
    begin_moves(run);
    if (run->moves->len == 0 && (run->stopping || run->waiting->len == 0)) {
        sim_hub_finish(run->survey->hub); /* what the other nodes are still told */
        return false;
    }
    wait_ns =
        MIN(orr_pace_deadline(run->pace), sim_probe_deadline_us(run->probe) * ORR_NS_PER_US) -
        g_get_monotonic_time() * ORR_NS_PER_US;
    sim_hub_wait(run->survey->hub, CLAMP(wait_ns, 0, LOOK_NS));
    return true;
}
