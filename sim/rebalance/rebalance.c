#include "rebalance_private.h"

#define LOOK_NS (20 * ORR_NS_PER_MS) /* longest wait of a step */
#define BACK_OFF_US INT64_C(250000)
#define BACK_OFF_MAX_US INT64_C(30000000)

SimRebalance *
sim_rebalance_new(SimSurvey *survey, const SimMover *mover, const OrrPaceSettings *settings,
                  uint32_t retries)
{
    SimRebalance *self = g_new0(SimRebalance, 1);
    OrrNow now = {g_get_monotonic_time() * ORR_NS_PER_US, g_get_real_time() / 1000};
    OrrStatus status = orr_pace_new(settings, now, &self->pace);

    g_assert(status == ORR_OK); /* strategy.c has checked them */
    self->survey = survey;
    self->mover = mover;
    self->settings = *settings;
    self->retries = retries;
    self->measured_us = g_get_monotonic_time();
    self->probe = sim_probe_new(survey->hub);
    self->waiting = g_array_new(FALSE, TRUE, sizeof(Piece));
    self->moves = g_ptr_array_new();
    self->troubles = g_array_new(FALSE, TRUE, sizeof(Trouble));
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
    sim_hub_forget(run->survey->hub, run);
    sim_probe_free(run->probe);
    orr_pace_free(run->pace);
    g_ptr_array_unref(run->moves);
    g_array_unref(run->waiting);
    g_array_unref(run->troubles);
    g_free(run->figures.last_reason);
    g_free(run);
}

void
sim_rebalance_add(SimRebalance *run, const SimMoveRange *range)
{
    Piece piece = {.range = *range};

    run->figures.slots += sim_move_slots(range);
    for (uint32_t slot = range->first; slot <= range->last; slot++) {
        uint64_t keys = run->survey->figures->slots[slot].figure[ORR_PLAN_KEYS];

        run->figures.keys_expected += keys != ORR_PLAN_UNKNOWN ? keys : 0;
    }
    g_array_append_val(run->waiting, piece);
    sim_probe_add(run->probe, range->from);
    sim_probe_add(run->probe, range->to);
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

char *
sim_rebalance_moving_text(const SimRebalance *run)
{
    GString *text = g_string_new(NULL);

    for (guint i = 0; i < run->moves->len; i++) {
        const SimMoveRange *range = &((SimMove *)g_ptr_array_index(run->moves, i))->range;

        g_string_append_printf(text, range->first == range->last ? "%s%u" : "%s%u-%u",
                               i == 0 ? "" : " ", range->first, range->last);
    }
    return g_string_free(text, FALSE);
}

const SimRebalanceFigures *
sim_rebalance_figures(const SimRebalance *run)
{
    return &run->figures;
}

/* ---- the pace */

static void
tell_pace(SimRebalance *self, OrrPaceEvent event)
{
    OrrNow now = {g_get_monotonic_time() * ORR_NS_PER_US, g_get_real_time() / 1000};
    OrrStatus status = orr_pace_step(self->pace, now, &event, &self->decision);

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

static void
measure(SimRebalance *self)
{
    OrrPaceEvent event = {.type = ORR_PACE_MEASURED};
    bool closed = self->decision.reason == ORR_PACE_CLOSED && self->moves->len == 0;

    sim_probe_step(self->probe);
    if (sim_probe_take(self->probe, &event.p99_ns, &event.load_ppm)) {
        self->figures.p99_ns = event.p99_ns;
        learn_hours(self, event.load_ppm);
        if (!closed) { /* a window must not open at the highest rate */
            tell_pace(self, event);
        }
    }
    self->figures.waiting = NULL;
    if (closed) {
        self->figures.waiting =
            self->settings.window_count > 0 ? SIM_WAITS_FOR_WINDOW : SIM_WAITS_FOR_LEARNING;
    }
}

/* The p99 of a few hundred probes varies by a millisecond without any move. */
void
sim_rebalance_set_goal(SimRebalance *run)
{
    OrrTime idle_ns = sim_probe_idle(run->probe);

    run->settings.p99_max_ns = MAX(orr_pace_target(idle_ns), idle_ns + ORR_NS_PER_MS);
    run->figures.begun_us = g_get_monotonic_time();
    change_pace(run);
}

/* ---- what ended */

static Trouble *
trouble_of(SimRebalance *self, uint32_t node)
{
    if (node >= self->troubles->len) {
        g_array_set_size(self->troubles, node + 1);
    }
    return &g_array_index(self->troubles, Trouble, node);
}

static gint64
back_off(uint32_t attempts)
{
    gint64 wait_us = MIN(BACK_OFF_US << MIN(attempts, 10), BACK_OFF_MAX_US);

    return wait_us * g_random_int_range(75, 126) / 100;
}

/* Several moves fail together when a node has gone; that is one failure. */
static void
blame(SimRebalance *self, uint32_t node, gint64 now_us)
{
    Trouble *trouble = trouble_of(self, node);

    if (now_us >= trouble->until_us) {
        trouble->rounds++;
        trouble->until_us = now_us + back_off(trouble->rounds);
    }
}

static void
on_failed(SimRebalance *self, const SimMove *move, uint32_t attempts)
{
    gint64 now_us = g_get_monotonic_time();
    Piece piece = {move->range, attempts + 1, now_us + back_off(attempts)};

    piece.range.again = true;
    self->figures.failures[move->failure]++;
    g_free(self->figures.last_reason);
    self->figures.last_reason = g_strdup_printf(
        "slot %u, %s to %s: %s", move->range.first,
        sim_plan_node(self->survey->nodes, move->range.from)->address,
        sim_plan_node(self->survey->nodes, move->range.to)->address, move->reason);
    switch (move->failure) {
    case SIM_FAILURE_TARGET_FULL:
    case SIM_FAILURE_TARGET_GONE:
        blame(self, move->range.to, now_us);
        break;
    case SIM_FAILURE_SOURCE_GONE:
        blame(self, move->range.from, now_us);
        break;
    case SIM_FAILURE_MAP_CHANGED:
    case SIM_FAILURE_OTHER:
    case SIM_FAILURES:
        break;
    }
    if (piece.attempts > self->retries) {
        self->figures.slots_given_up += sim_move_slots(&piece.range);
        return;
    }
    g_array_prepend_val(self->waiting, piece); /* It may be half moved: it goes first. */
    if (move->failure != SIM_FAILURE_TARGET_FULL) {
        sim_rebalance_ask_map(self);
    }
}

static void
on_done(SimRebalance *self, const SimMove *move)
{
    for (uint32_t slot = move->range.first; slot <= move->range.last; slot++) {
        self->survey->nodes->owner[slot] = (uint16_t)move->range.to;
    }
    self->figures.slots_done += sim_move_slots(&move->range);
    trouble_of(self, move->range.from)->rounds = 0;
    trouble_of(self, move->range.to)->rounds = 0;
}

static void
count_sent(SimRebalance *self, SimMove *move)
{
    if (move->keys == 0 && move->took_ns == 0) {
        return;
    }
    self->figures.keys += move->keys;
    self->figures.bytes += move->bytes;
    tell_pace(self, (OrrPaceEvent){.type = ORR_PACE_SENT,
                                   .keys = move->keys,
                                   .bytes = move->bytes,
                                   .took_ns = move->took_ns});
    move->keys = move->bytes = 0;
    move->took_ns = 0;
}

/* Looks at all moves, and removes those that have ended. */
static void
look_at_moves(SimRebalance *self)
{
    for (guint i = self->moves->len; i-- > 0;) {
        SimMove *move = g_ptr_array_index(self->moves, i);

        if (move->mover->look != NULL) {
            move->mover->look(move);
        }
        count_sent(self, move);
        if (move->state != SIM_MOVE_DONE && move->state != SIM_MOVE_FAILED) {
            continue;
        }
        if (move->state == SIM_MOVE_DONE) {
            on_done(self, move);
        } else {
            on_failed(self, move, move->attempts);
        }
        tell_pace(self, (OrrPaceEvent){.type = ORR_PACE_ENDED,
                                       .slots = sim_move_slots(&move->range)});
        move->mover->free(move);
        g_ptr_array_remove_index(self->moves, i);
    }
}

/* ---- what begins */

static bool
is_sending(const SimRebalance *self, uint32_t source)
{
    for (guint i = 0; i < self->moves->len; i++) {
        const SimMove *move = g_ptr_array_index(self->moves, i);

        if (move->sending && move->range.from == source) {
            return true;
        }
    }
    return false;
}

/* If clients matter, a source gets one request at a time: it would carry out several in a row
 * before it turns to them. */
static void
send_keys(SimRebalance *self)
{
    for (guint i = 0; i < self->moves->len && self->decision.keys != 0; i++) {
        SimMove *move = g_ptr_array_index(self->moves, i);

        if (move->state == SIM_MOVE_READY && (self->settings.strategy == ORR_PACE_IMMEDIATE ||
                                              !is_sending(self, move->range.from))) {
            move->mover->send(move, self->decision.keys, self->decision.bytes);
        }
    }
}

/* How many moves the node has, and whether it is free for another one. */
static uint32_t
moves_of(const SimRebalance *self, uint32_t node, bool as_source, bool *free)
{
    uint32_t count = 0;

    for (guint i = 0; i < self->moves->len; i++) {
        const SimMoveRange *range = &((SimMove *)g_ptr_array_index(self->moves, i))->range;

        count += range->from == node || range->to == node;
        *free = *free && (as_source ? range->to : range->from) != node &&
                !(as_source && self->mover->one_by_one && range->from == node);
    }
    return count;
}

/* The first range of those whose nodes have the least to do; -1 if none can begin now. */
static int
choose(SimRebalance *self, gint64 now_us)
{
    uint32_t least = UINT32_MAX;
    int chosen = -1;

    for (guint i = 0; i < self->waiting->len && least != 0; i++) {
        const Piece *piece = &g_array_index(self->waiting, Piece, i);
        const SimMoveRange *range = &piece->range;
        bool free = true;
        uint32_t load = moves_of(self, range->from, true, &free);

        load += moves_of(self, range->to, false, &free);
        if (free && load < least && now_us >= piece->after_us &&
            now_us >= trouble_of(self, range->from)->until_us &&
            now_us >= trouble_of(self, range->to)->until_us) {
            least = load;
            chosen = (int)i;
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
begin(SimRebalance *self, guint index)
{
    Piece *piece = &g_array_index(self->waiting, Piece, index);
    SimMoveRange range = piece->range;
    uint32_t slots = MIN(sim_move_slots(&range), self->mover->slots_max);
    SimMove *move;

    slots = slots_within_rate(self, &range, MIN(slots, self->decision.slots));
    range.last = (uint16_t)(range.first + slots - 1);
    move =
        self->mover->begin(self->survey, &range, 1 + self->next_lane++ % (SIM_HUB_LANES - 1));
    move->attempts = piece->attempts;
    self->figures.retries += piece->attempts != 0;
    g_ptr_array_add(self->moves, move);
    sim_probe_add(self->probe, range.from);
    sim_probe_add(self->probe, range.to);
    if (range.last == piece->range.last) {
        g_array_remove_index(self->waiting, index);
    } else {
        piece->range.first = (uint16_t)(range.last + 1);
    }
    tell_pace(self, (OrrPaceEvent){.type = ORR_PACE_BEGAN, .slots = slots});
}

void
sim_rebalance_adopt(SimRebalance *run, SimMove *move)
{
    run->figures.slots += sim_move_slots(&move->range);
    g_ptr_array_add(run->moves, move);
    sim_probe_add(run->probe, move->range.from);
    sim_probe_add(run->probe, move->range.to);
    tell_pace(run,
              (OrrPaceEvent){.type = ORR_PACE_BEGAN, .slots = sim_move_slots(&move->range)});
}

/* A node that fails again and again is left alone for good. */
static void
give_up(SimRebalance *self)
{
    for (guint i = self->waiting->len; i-- > 0;) {
        const SimMoveRange *range = &g_array_index(self->waiting, Piece, i).range;

        if (trouble_of(self, range->from)->rounds > self->retries ||
            trouble_of(self, range->to)->rounds > self->retries) {
            self->figures.slots_given_up += sim_move_slots(range);
            g_array_remove_index(self->waiting, i);
        }
    }
}

/* Half moved slots should not wait for the end of a long back-off once a successor is there. */
static void
watch_for_failover(SimRebalance *self, gint64 now_us)
{
    for (guint i = 0; i < self->troubles->len && now_us - self->map_asked_us >= G_USEC_PER_SEC;
         i++) {
        if (now_us < trouble_of(self, i)->until_us) {
            sim_rebalance_ask_map(self);
        }
    }
}

bool
sim_rebalance_step(SimRebalance *run)
{
    gint64 now_us = g_get_monotonic_time();
    OrrTime wait_ns;
    int next;

    measure(run);
    look_at_moves(run);
    give_up(run);
    watch_for_failover(run, now_us);
    tell_pace(run, (OrrPaceEvent){.type = ORR_PACE_TIME});
    send_keys(run);
    while (!run->stopping && run->decision.slots > 0 && (next = choose(run, now_us)) >= 0) {
        begin(run, (guint)next);
    }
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
