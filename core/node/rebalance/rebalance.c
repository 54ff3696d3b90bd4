/* rebalance.c - the plan as a part of the node: life, messages and deadline. */
#include "node/rebalance/keeper.h"

#include "membership/tell.h"
#include "node/base/coordinator.h"
#include "node/base/proposals.h"

#define TURN_NS (200 * ORR_NS_PER_MS) /* between two members that would give the same order */

void
orr_node_rebalance_begin(OrrNode *node)
{
    OrrRebalance *self = g_new0(OrrRebalance, 1);

    self->due_at = ORR_NEVER;
    self->tend_at = ORR_NEVER;
    self->plan = orr_kept_plan_new();
    self->encoded = g_byte_array_new();
    node->rebalance = self;
    node->context.plan_stamp = 0;
}

void
orr_node_rebalance_free(OrrNode *node)
{
    OrrRebalance *self = node->rebalance;

    orr_pace_free(self->source.pace);
    orr_kept_plan_free(self->plan);
    g_byte_array_unref(self->encoded);
    g_free(self->progress.rows);
    g_clear_pointer(&node->rebalance, g_free);
}

void
orr_node_rebalance_restore(OrrNode *node)
{
    (void)orr_load_take_hours(node, orr_persist_get_plan(node->persist, ORR_PLAN_VALUE_HOURS));
    orr_persist_read_sent_away(node->persist, &node->rebalance->sent_away);
}

void
orr_node_rebalance_reset(OrrNode *node, OrrEffects *out)
{
    (void)out;
    for (OrrPlanValue which = 0; which < ORR_PLAN_VALUES; which++) {
        orr_persist_plan(node->persist, which, ORR_BYTES_EMPTY); /* restore() follows */
    }
    orr_persist_sent_away(node->persist, &(OrrSlotSet){0});
    orr_node_rebalance_free(node);
    orr_node_rebalance_begin(node);
}

static bool
has_same_moves(const OrrKeptPlan *a, const OrrKeptPlan *b)
{
    return a->version == b->version && a->request == b->request && a->map == b->map &&
           a->shards->len == b->shards->len && orr_rebalance_is_active(b->state);
}

static void
note_sent_away(OrrNode *node, const OrrKeptPlan *plan, uint64_t version_before)
{
    OrrSlotSet *sent_away = &node->rebalance->sent_away;

    /* An ended plan names no moves. If this node has missed it, it may have moved any slot. */
    if (plan->version > version_before + 1 ||
        (plan->version != version_before && plan->slots_done > 0)) {
        for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
            orr_slot_set_put(sent_away, slot, true);
        }
    }
    for (guint i = 0; i < plan->moves->len; i++) {
        const OrrKeptMove *move = orr_kept_move(plan, i);
        bool away =
            !orr_id_equal(orr_kept_shard(plan, move->to), &orr_node_self(node)->shard->id);

        for (uint32_t slot = move->range.first; slot <= move->range.last; slot++) {
            orr_slot_set_put(sent_away, slot, away);
        }
    }
}

void
orr_plan_forget_ended(OrrNode *node, OrrEffects *out)
{
    OrrRebalance *self = node->rebalance;
    uint32_t count = self->sent_away.count;

    self->sent_away = (OrrSlotSet){0};
    if (orr_rebalance_is_active(self->plan->state)) {
        note_sent_away(node, self->plan, self->plan->version);
    }
    if (self->sent_away.count != count) {
        orr_persist_sent_away(node->persist, &self->sent_away);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
}

void
orr_plan_on_decided(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    OrrRebalance *self = node->rebalance;
    g_autoptr(OrrKeptPlan) old = self->plan;
    OrrKeptPlan *plan = orr_kept_plan_copy(change->plan.kept);
    bool is_news = change->origin != ORR_MAP_STORED;

    self->plan = plan;
    self->behind_until = 0;
    self->tend_at = ORR_NEVER;
    node->context.plan_stamp = plan->stamp;
    if (!has_same_moves(old, plan)) {
        orr_source_stop(node);
        orr_progress_renew(node);
    }
    if (orr_node_may_lose_data(node)) {
        note_sent_away(node, plan, is_news ? old->version : plan->version);
    }
    if (orr_node_may_lose_data(node) && is_news) {
        orr_persist_sent_away(node->persist, &self->sent_away);
    }
    self->progress.report_at = node->now.mono_ns;
    orr_kept_plan_encode(plan, self->encoded);
    if (!ORR_PLANTED(&node->config.settings, PLAN_NOT_KEPT)) {
        orr_persist_plan(node->persist, ORR_PLAN_VALUE_PLAN,
                         orr_bytes(self->encoded->data, self->encoded->len));
    }
    if (is_news && (old->version != plan->version || old->state != plan->state ||
                    old->pace.strategy != plan->pace.strategy)) {
        g_autofree char *text = g_strdup_printf(
            "rebalancing plan %" G_GUINT64_FORMAT ": %s, %s", plan->version,
            orr_rebalance_state_name(plan->state), orr_pace_strategy_name(plan->pace.strategy));

        orr_node_trace(node, ORR_TRACE_NOTE, NULL, text, out);
    }
    orr_rebalance_wake(node, node->now.mono_ns);
}

void
orr_plan_send(OrrNode *node, const OrrMember *to, OrrMessageType type, const OrrMove *move,
              OrrEffects *out)
{
    OrrMessage message = {.type = type, .move = *move};

    if (to != orr_node_self(node) && orr_member_counts(to) &&
        orr_member_can(to, ORR_CAN_KEEP_PLANS)) {
        orr_tell_member(&node->sender, out, to, &message);
    }
}

void
orr_node_on_plan(OrrNode *node, OrrMember *peer, const OrrMessage *message, OrrEffects *out)
{
    const OrrMove *move = &message->move;

    if (MAX(move->number, MAX(move->index, move->version)) > ORR_KEPT_NUMBER_MAX) {
        return;
    }
    switch ((int)message->type) {
    case ORR_MESSAGE_PLAN_REPORT:
        orr_progress_on_report(node, peer, move, out);
        break;
    case ORR_MESSAGE_PLAN_HOURS:
        orr_load_on_hours(node, peer, move, out);
        break;
    default:
        node->coordinator->receive(node, peer, message, out);
        break;
    }
}

/* Members take turns by id, so that usually one gives the order. */
static OrrTime
turn_ns(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    OrrTime wait_ns = 0;

    for (size_t i = 0; members->list[i] != members->self; i++) {
        wait_ns += members->list[i]->state == ORR_MEMBER_ALIVE ? TURN_NS : 0;
    }
    return wait_ns;
}

/* Confirms a plan whose author has not, and ends a plan that is over. */
static void
tend(OrrNode *node, OrrEffects *out)
{
    OrrRebalance *self = node->rebalance;
    bool starting = self->plan->state == ORR_REBALANCE_STARTING;
    OrrOrder order = {.kind = starting ? ORR_ORDER_CONFIRM : ORR_ORDER_END,
                      .version = self->plan->version};
    OrrMapChange change = {.type = ORR_MAP_PLAN, .plan.order = &order};

    if (orr_map_is_undecided(node, ORR_MAP_PLAN) ||
        (!starting && !orr_progress_is_over(node))) {
        self->tend_at = ORR_NEVER;
        return;
    }
    if (self->tend_at == ORR_NEVER) {
        self->tend_at = node->now.mono_ns + turn_ns(node) +
                        (starting ? 2 * orr_heartbeat_ns(&node->context) : 0);
    }
    if (node->now.mono_ns >= self->tend_at) {
        self->tend_at = ORR_NEVER;
        (void)orr_map_propose(node, &change, ORR_NO_MAP_RECEIPT, out);
    }
    orr_rebalance_wake(node, self->tend_at);
}

static void
check_invariants(const OrrNode *node)
{
    const OrrRebalance *self = node->rebalance;

    g_assert(self->plan->stamp == node->context.plan_stamp);
    g_assert(self->source.slots == 0 || self->source.pace != NULL);
    g_assert(self->source.slots == 0 || self->source.target < self->plan->shards->len);
}

bool
orr_node_rebalance_waits(const OrrNode *node)
{
    return node->now.mono_ns >= node->rebalance->due_at || node->rebalance->source.slots != 0;
}

void
orr_node_rebalance_settle(OrrNode *node, OrrEffects *out)
{
    OrrRebalance *self = node->rebalance;

    if (node->now.mono_ns < self->due_at && !orr_source_has_news(node)) {
        return;
    }
    self->due_at = ORR_NEVER;
    if (orr_rebalance_is_active(self->plan->state) && !node->role.forgotten) {
        orr_progress_count(node);
        orr_source_work(node);
        orr_progress_work(node, out);
        tend(node, out);
    }
    node->coordinator->notice(node, ORR_NOTICE_PLAN, out);
    if (orr_rebalance_is_active(self->plan->state)) {
        orr_rebalance_wake(node, node->now.mono_ns + ORR_NS_PER_S);
    }
    check_invariants(node);
}

OrrTime
orr_node_rebalance_deadline(const OrrNode *node)
{
    return node->rebalance->due_at;
}
