/* rebalance.c - the plan as a part of the node: life, messages and deadline. */
#include "node/rebalance/keeper.h"

#define TURN_NS (200 * ORR_NS_PER_MS) /* between two members that would give the same order */

void
orr_node_rebalance_begin(OrrNode *node)
{
    OrrRebalance *self = g_new0(OrrRebalance, 1);

    self->due_at = ORR_NEVER;
    self->tend_at = ORR_NEVER;
    self->plan = orr_kept_plan_new();
    self->encoded = g_byte_array_new();
    self->change.agreed = g_array_new(false, false, sizeof(OrrId));
    node->rebalance = self;
    node->context.plan_stamp = 0;
}

void
orr_node_rebalance_free(OrrNode *node)
{
    OrrRebalance *self = node->rebalance;

    orr_change_clear(node, NULL);
    orr_pace_free(self->source.pace);
    orr_kept_plan_free(self->plan);
    g_byte_array_unref(self->encoded);
    g_array_unref(self->change.agreed);
    g_free(self->progress.rows);
    g_clear_pointer(&node->rebalance, g_free);
}

void
orr_node_rebalance_restore(OrrNode *node)
{
    OrrReader promise = {orr_persist_get_plan(node->persist, ORR_PLAN_VALUE_PROMISE), false};
    OrrKeptPlan *plan =
        orr_kept_plan_decode(orr_persist_get_plan(node->persist, ORR_PLAN_VALUE_PLAN));

    node->rebalance->promised = orr_take_u64(&promise);
    if (plan != NULL) {
        orr_store_adopt(node, plan, NULL);
    }
    (void)orr_load_take_hours(node, orr_persist_get_plan(node->persist, ORR_PLAN_VALUE_HOURS));
}

void
orr_node_rebalance_reset(OrrNode *node, OrrEffects *out)
{
    (void)out;
    orr_change_clear(node, "ERR this node has left the cluster");
    for (OrrPlanValue which = 0; which < ORR_PLAN_VALUES; which++) {
        orr_persist_plan(node->persist, which, ORR_BYTES_EMPTY); /* restore() follows */
    }
    orr_node_rebalance_free(node);
    orr_node_rebalance_begin(node);
}

void
orr_node_on_plan(OrrNode *node, const OrrMember *peer, const OrrMessage *message,
                 OrrEffects *out)
{
    const OrrMove *move = &message->move;

    if (MAX(move->number, MAX(move->index, move->version)) > ORR_KEPT_NUMBER_MAX) {
        return;
    }
    switch ((int)message->type) {
    case ORR_MESSAGE_PLAN_PREPARE:
        orr_store_on_prepare(node, peer, move, out);
        break;
    case ORR_MESSAGE_PLAN:
        orr_store_on_plan(node, peer, move, out);
        break;
    case ORR_MESSAGE_PLAN_FETCH:
        orr_store_on_fetch(node, peer, move, out);
        break;
    case ORR_MESSAGE_PLAN_REPORT:
        orr_progress_on_report(node, peer, move, out);
        break;
    case ORR_MESSAGE_PLAN_HOURS:
        orr_load_on_hours(node, peer, move, out);
        break;
    default:
        orr_change_on_answer(node, peer, message, out);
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
tend(OrrNode *node)
{
    OrrRebalance *self = node->rebalance;
    bool starting = self->plan->state == ORR_REBALANCE_STARTING;
    OrrOrder order = {.kind = starting ? ORR_ORDER_CONFIRM : ORR_ORDER_END,
                      .version = self->plan->version};

    if (self->change.orders.length > 0 || (!starting && !orr_progress_is_over(node))) {
        self->tend_at = ORR_NEVER;
        return;
    }
    if (self->tend_at == ORR_NEVER) {
        self->tend_at = node->now.mono_ns + turn_ns(node) +
                        (starting ? 2 * orr_heartbeat_ns(&node->context) : 0);
    }
    if (node->now.mono_ns >= self->tend_at) {
        self->tend_at = ORR_NEVER;
        (void)orr_change_order(node, &order);
    }
    orr_rebalance_wake(node, self->tend_at);
}

static void
check_invariants(const OrrNode *node)
{
    const OrrRebalance *self = node->rebalance;

    g_assert(self->plan->stamp == node->context.plan_stamp);
    g_assert(self->promised >= self->plan->stamp);
    g_assert(self->change.phase == ORR_CHANGE_IDLE || self->change.orders.length > 0);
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
        tend(node);
    }
    orr_change_work(node, out);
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
