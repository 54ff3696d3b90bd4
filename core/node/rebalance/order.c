/* order.c - the effect of each order on the plan. */
#include "node/rebalance/keeper.h"

#define BIT(state) (1u << ORR_REBALANCE_##state)
#define CONFIRM_TIMEOUTS 10 /* node timeouts in which a new plan must be confirmed */

/* The only place where a plan changes its state. */
static void
move(const OrrNode *node, OrrKeptPlan *plan, OrrRebalanceState to)
{
    static const unsigned allowed[ORR_REBALANCE_STATES] = {
        [ORR_REBALANCE_NONE] = BIT(STARTING),
        [ORR_REBALANCE_STARTING] = BIT(RUNNING) | BIT(FAILED),
        [ORR_REBALANCE_RUNNING] = BIT(PAUSED) | BIT(ABORTING) | BIT(DONE) | BIT(FAILED),
        [ORR_REBALANCE_PAUSED] = BIT(RUNNING) | BIT(ABORTING) | BIT(DONE) | BIT(FAILED),
        [ORR_REBALANCE_ABORTING] = BIT(ABORTED),
    };
    int64_t spent_ms = MAX(orr_rebalance_now_ms(node) - plan->changed_ms, 0);

    g_assert(to == plan->state || (allowed[plan->state] >> to & 1u) != 0);
    plan->running_ms += plan->state == ORR_REBALANCE_RUNNING ? spent_ms : 0;
    plan->paused_ms += plan->state == ORR_REBALANCE_PAUSED ? spent_ms : 0;
    plan->changed_ms = orr_rebalance_now_ms(node);
    plan->state = to;
    if (!orr_rebalance_is_active(to)) {
        g_array_set_size(plan->shards, 0);
        g_array_set_size(plan->moves, 0);
    }
}

static bool
checks_age(const OrrNode *node)
{
    return !ORR_PLANTED(&node->config.settings, STALE_PLANS_RUN);
}

/* The present plan, for an order to change. A STARTING plan is confirmed or fails here. */
static OrrKeptPlan *
confirmed_copy(const OrrNode *node)
{
    OrrKeptPlan *plan = orr_kept_plan_copy(node->rebalance->plan);
    int64_t limit_ms = CONFIRM_TIMEOUTS * node->config.settings.node_timeout_ns / ORR_NS_PER_MS;
    bool late = orr_rebalance_now_ms(node) - plan->started_ms > limit_ms;

    if (plan->state != ORR_REBALANCE_STARTING) {
        return plan;
    }
    if (checks_age(node) && (late || plan->map != orr_rebalance_map(node))) {
        g_strlcpy(plan->counts.reason,
                  late ? "the plan reached a majority of the voters too late"
                       : "the slot map changed before the plan was confirmed",
                  sizeof plan->counts.reason);
        plan->slots_given_up = plan->slots;
        move(node, plan, ORR_REBALANCE_FAILED);
    } else {
        move(node, plan, ORR_REBALANCE_RUNNING);
    }
    return plan;
}

static char *
other_version(const OrrKeptPlan *plan)
{
    return g_strdup_printf(
        "STALE the latest plan of the cluster has version %" G_GUINT64_FORMAT, plan->version);
}

static char *
why_stale(const OrrNode *node, const OrrOrder *order)
{
    const OrrKeptPlan *draft = order->draft;

    if (draft->map != 0 && draft->map != orr_rebalance_map(node)) {
        return g_strdup("STALE the slot map has changed since the plan was made; plan again");
    }
    for (guint i = 0; i < draft->moves->len; i++) {
        const OrrKeptMove *step = orr_kept_move(draft, i);

        for (uint16_t slot = step->range.first; slot <= step->range.last; slot++) {
            if (!orr_slotmap_owns(node->context.slotmap, slot,
                                  orr_kept_shard(draft, step->from))) {
                return g_strdup_printf("STALE slot %u does not belong to the source that the "
                                       "plan names; plan again",
                                       slot);
            }
        }
    }
    return NULL;
}

/* Lists the shards that the new plan empties, and the drained ones that it leaves empty. */
static void
list_drained(const OrrNode *node, OrrKeptPlan *plan)
{
    const OrrMembers *members = node->context.members;
    g_autofree int64_t *gain = g_new0(int64_t, plan->shards->len);

    for (guint i = 0; i < plan->moves->len; i++) {
        const OrrKeptMove *step = orr_kept_move(plan, i);
        int count = step->range.last + 1 - step->range.first;

        gain[step->from] -= count;
        gain[step->to] += count;
    }
    for (size_t i = 0; i < members->shard_count; i++) {
        const OrrShard *shard = members->shards[i];
        int index = orr_kept_plan_find(plan, &shard->id);

        if (index >= 0 ? shard->slot_count + gain[index] == 0
                       : shard->slot_count == 0 &&
                             orr_kept_plan_has_drained(node->rebalance->plan, &shard->id)) {
            g_array_append_val(plan->drained, shard->id);
        }
    }
}

static OrrKeptPlan *
start(const OrrNode *node, OrrOrder *order, char **error)
{
    const OrrKeptPlan *present = node->rebalance->plan;
    bool active = orr_rebalance_is_active(present->state);
    OrrKeptPlan *plan = NULL;

    if (order->version == present->version && order->draft->request == present->request &&
        (active || order->written)) {
        return confirmed_copy(node);
    }
    if (order->version != 0 && order->version != present->version + 1 && checks_age(node)) {
        *error = other_version(present);
    } else if (active) {
        *error = g_strdup_printf("BUSY plan %" G_GUINT64_FORMAT
                                 " is %s; wait for its end, or abort it",
                                 present->version, orr_rebalance_state_name(present->state));
    } else if (checks_age(node)) {
        *error = why_stale(node, order);
    }
    if (*error != NULL || order->draft->slots == 0) {
        order->version = 0;
        return NULL;
    }
    plan = orr_kept_plan_copy(order->draft);
    plan->version = order->version = present->version + 1;
    plan->map = orr_rebalance_map(node);
    plan->started_ms = orr_rebalance_now_ms(node);
    list_drained(node, plan);
    move(node, plan, ORR_REBALANCE_STARTING);
    return plan;
}

static void
end(const OrrNode *node, OrrKeptPlan *plan)
{
    OrrRebalanceView view;

    orr_node_rebalance_view(node, &view);
    plan->counts = orr_progress_counts(node);
    plan->slots_done = view.slots_done;
    plan->slots_given_up = view.slots_given_up;
    if (orr_progress_has_forgotten_source(node)) {
        g_strlcpy(plan->counts.reason, "all nodes of a source were forgotten",
                  sizeof plan->counts.reason);
    } else if (node->rebalance->progress.elsewhere > 0 && plan->counts.reason[0] == '\0') {
        g_strlcpy(plan->counts.reason, "slots of the plan were moved elsewhere meanwhile",
                  sizeof plan->counts.reason);
    }
    if (plan->state == ORR_REBALANCE_ABORTING) {
        move(node, plan, ORR_REBALANCE_ABORTED);
    } else {
        move(node, plan,
             plan->slots_done == plan->slots ? ORR_REBALANCE_DONE : ORR_REBALANCE_FAILED);
    }
}

/* For an active plan. Returns an error, or NULL. */
static const char *
steer(OrrNode *node, const OrrOrder *order, OrrKeptPlan *plan)
{
    switch (order->kind) {
    case ORR_ORDER_PAUSE:
    case ORR_ORDER_RESUME:
        if (plan->state == ORR_REBALANCE_ABORTING) {
            return "ERR the plan is being aborted";
        }
        move(node, plan,
             order->kind == ORR_ORDER_PAUSE ? ORR_REBALANCE_PAUSED : ORR_REBALANCE_RUNNING);
        break;
    case ORR_ORDER_ABORT:
        plan->rolls_back |= order->draft->rolls_back;
        move(node, plan, ORR_REBALANCE_ABORTING);
        break;
    case ORR_ORDER_PACE:
        plan->pace = order->draft->pace;
        break;
    case ORR_ORDER_END:
        orr_progress_count(node);
        if (!orr_progress_is_over(node)) {
            return "ERR the plan is not over";
        }
        end(node, plan);
        break;
    case ORR_ORDER_START:
    case ORR_ORDER_CONFIRM:
        break;
    }
    return NULL;
}

OrrKeptPlan *
orr_order_apply(OrrNode *node, OrrOrder *order, char **error)
{
    const OrrKeptPlan *present = node->rebalance->plan;
    g_autoptr(OrrKeptPlan) plan = NULL;

    if (order->kind == ORR_ORDER_START) {
        return start(node, order, error);
    }
    if (order->version != 0 && order->version != present->version) {
        *error = other_version(present);
        return NULL;
    }
    if (!orr_rebalance_is_active(present->state) && !order->written) {
        *error = g_strdup("ERR no plan is under way");
        return NULL;
    }
    order->version = present->version;
    plan = confirmed_copy(node);
    if (orr_rebalance_is_active(plan->state)) {
        *error = g_strdup(steer(node, order, plan));
    }
    return *error == NULL ? g_steal_pointer(&plan) : NULL;
}
