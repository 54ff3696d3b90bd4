/* change.c - changes the plan in two rounds with the voters: see rounds.h. */
#include "node/base/proposals.h"
#include "node/epoch_vote/kind.h"

#define CHANCE_BITS                                                                            \
    12u /* the low bits of a ballot, so that two nodes rarely choose the same                  \
         */
#define ATTEMPT_NS (500 * ORR_NS_PER_MS) /* for the first attempt; later ones get longer */
#define YIELD_NS (20 * ORR_NS_PER_MS)    /* the same, after another node's ballot has won */
#define DOUBLINGS_MAX 4u
#define PATIENCE_MIN_NS (4 * ORR_NS_PER_S)

typedef struct Queued {
    OrrOrder order;
    uint64_t ticket;
    OrrTime until;
} Queued;

static Queued *
first_queued(const OrrNode *node)
{
    return g_queue_peek_head(&orr_vote_state(node)->change.orders);
}

static OrrOrder *
first_order(const OrrNode *node)
{
    return &first_queued(node)->order;
}

static void
free_queued(gpointer data)
{
    orr_kept_plan_free(((Queued *)data)->order.draft);
    g_free(data);
}

void
orr_change_order(OrrNode *node, const OrrMapChange *change)
{
    OrrChange *self = &orr_vote_state(node)->change;
    const OrrOrder *order = change->plan.order;
    Queued *copy = NULL;

    if (self->orders.length >= ORR_ORDERS_MAX) {
        orr_map_answer(node, change, "TRYAGAIN too many changes of the plan wait at this node");
        return;
    }
    copy = g_new(Queued, 1);
    copy->order = *order;
    copy->order.draft = order->draft != NULL ? orr_kept_plan_copy(order->draft) : NULL;
    copy->ticket = change->ticket;
    copy->until =
        node->now.mono_ns + MAX(node->config.settings.node_timeout_ns, PATIENCE_MIN_NS);
    g_queue_push_tail(&self->orders, copy);
    orr_rebalance_wake(node, node->now.mono_ns);
}

static void
move(OrrChange *self, OrrChangePhase to)
{
    g_assert(to != ORR_CHANGE_STORING || self->phase == ORR_CHANGE_PREPARING);
    self->phase = to;
    g_array_set_size(self->agreed, 0);
}

static void
finish(OrrNode *node, const char *error)
{
    OrrChange *self = &orr_vote_state(node)->change;
    Queued *first = g_queue_pop_head(&self->orders);
    OrrMapChange decided = {
        .type = ORR_MAP_PLAN, .ticket = first->ticket, .plan.order = &first->order};

    orr_map_answer(node, &decided, error);
    free_queued(first);
    move(self, ORR_CHANGE_IDLE);
    self->attempts = 0;
    self->again_at = 0;
}

void
orr_change_clear(OrrChange *self)
{
    g_queue_clear_full(&self->orders, free_queued);
    g_array_set_size(self->agreed, 0);
    *self = (OrrChange){.agreed = self->agreed};
}

static bool
has_agreed(const OrrMembers *members, const OrrMember *voter, const void *context)
{
    const OrrChange *self = context;

    (void)members;
    for (guint i = 0; voter != NULL && i < self->agreed->len; i++) {
        if (orr_id_equal(&g_array_index(self->agreed, OrrId, i), &voter->id)) {
            return true;
        }
    }
    return false;
}

static void
agree(OrrNode *node, const OrrMember *voter)
{
    OrrChange *self = &orr_vote_state(node)->change;

    if (!has_agreed(node->context.members, voter, self)) {
        g_array_append_val(self->agreed, voter->id);
        orr_rebalance_wake(node, node->now.mono_ns);
    }
}

/* Names one phase of one attempt. */
static uint64_t
round_of(const OrrChange *self)
{
    return self->ballot << 2 | self->phase;
}

static void
on_own_stored(void *owner, OrrStatus status, uint64_t round, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    (void)now;
    (void)out;
    if (status == ORR_OK && round == round_of(&orr_vote_state(node)->change) &&
        orr_store_may_promise(node)) {
        agree(node, orr_node_self(node));
    }
}

static OrrTime
after_back_off(OrrNode *node, OrrTime first_ns)
{
    OrrTime wait_ns = first_ns << MIN(orr_vote_state(node)->change.attempts - 1, DOUBLINGS_MAX);

    return node->now.mono_ns + orr_rng_between(&node->context.rng, wait_ns, 2 * wait_ns);
}

/* Another attempt follows soon, unless this one still finds a majority. */
static void
yield(OrrNode *node)
{
    OrrChange *self = &orr_vote_state(node)->change;
    OrrTime at = after_back_off(node, YIELD_NS);

    self->again_at = MIN(self->again_at, at);
    orr_rebalance_wake(node, at);
}

static void
prepare(OrrNode *node, OrrEffects *out)
{
    OrrChange *self = &orr_vote_state(node)->change;
    const OrrMembers *members = node->context.members;
    uint64_t count = (MAX(self->promised, self->rival) >> CHANCE_BITS) + 1;
    OrrMove request = {.version = node->context.plan_stamp};

    move(self, ORR_CHANGE_PREPARING);
    self->ballot = count << CHANCE_BITS | orr_rng_below(&node->context.rng, 1u << CHANCE_BITS);
    self->attempts++;
    self->again_at = after_back_off(node, ATTEMPT_NS);
    request.number = self->ballot;
    for (uint32_t i = 0; i < orr_members_electors(members); i++) {
        const OrrMember *voter = orr_members_elector(members, i).member;

        if (voter != NULL) {
            orr_plan_send(node, voter, ORR_MESSAGE_PLAN_PREPARE, &request, out);
        }
    }
    orr_store_promise(node, self->ballot);
    (void)orr_persist_commit(node->persist, node->now, on_own_stored, node, round_of(self),
                             out);
}

static void
store(OrrNode *node, OrrEffects *out)
{
    OrrChange *self = &orr_vote_state(node)->change;
    g_autofree char *error = NULL;
    g_autoptr(OrrKeptPlan) plan = NULL;

    if (self->promised != self->ballot) {
        move(self, ORR_CHANGE_IDLE);
        yield(node);
        return;
    }
    plan = orr_order_apply(node, first_order(node), &error);
    if (plan == NULL) {
        finish(node, error);
        return;
    }
    move(self, ORR_CHANGE_STORING);
    first_order(node)->written = true;
    self->unconfirmed = plan->state == ORR_REBALANCE_STARTING;
    self->again_at = after_back_off(node, ATTEMPT_NS);
    plan->stamp = self->ballot;
    orr_store_adopt(node, plan, out);
    orr_store_spread(node, out);
    (void)orr_persist_commit(node->persist, node->now, on_own_stored, node, round_of(self),
                             out);
}

/* A node with an old slot map would take a stale plan for a new one. */
static bool
needs_same_map(const OrrNode *node)
{
    OrrRebalanceState state = node->rebalance->plan->state;

    return state == ORR_REBALANCE_STARTING ||
           (first_order(node)->kind == ORR_ORDER_START && !orr_rebalance_is_active(state));
}

void
orr_change_on_answer(OrrNode *node, const OrrMember *peer, const OrrMessage *message,
                     OrrEffects *out)
{
    OrrChange *self = &orr_vote_state(node)->change;
    const OrrMove *answer = &message->move;
    bool promise = message->type == ORR_MESSAGE_PLAN_PROMISE;

    if (answer->number != self->ballot ||
        self->phase != (promise ? ORR_CHANGE_PREPARING : ORR_CHANGE_STORING)) {
        return;
    }
    if (answer->body.size > 0) {
        orr_store_offer(node, answer->body, out);
    }
    self->rival = MAX(self->rival, answer->index);
    if (answer->verdict == 0 ||
        (promise && needs_same_map(node) && answer->epoch != orr_rebalance_map(node))) {
        yield(node);
    } else {
        agree(node, peer);
    }
}

static void
on_majority(OrrNode *node, OrrEffects *out)
{
    OrrChange *self = &orr_vote_state(node)->change;

    if (self->phase == ORR_CHANGE_PREPARING) {
        store(node, out);
    } else if (self->unconfirmed) {
        prepare(node, out);
    } else {
        finish(node, NULL);
    }
}

void
orr_change_work(OrrNode *node, OrrEffects *out)
{
    OrrChange *self = &orr_vote_state(node)->change;
    const Queued *first = NULL;

    g_assert(self->promised >= node->context.plan_stamp);
    g_assert(self->phase == ORR_CHANGE_IDLE || self->orders.length > 0);
    if (self->phase != ORR_CHANGE_IDLE &&
        orr_members_agree(node->context.members, has_agreed, self)) {
        on_majority(node, out);
    }
    while ((first = first_queued(node)) != NULL && node->now.mono_ns >= first->until) {
        finish(node, first->order.written
                         ? "TRYAGAIN no majority of the voters has confirmed the "
                           "change; it may still take effect"
                         : "NOQUORUM no majority of the voters agrees with this "
                           "node; nothing has changed");
    }
    if (first == NULL) {
        return;
    }
    if (node->now.mono_ns >= self->again_at) {
        prepare(node, out);
    }
    orr_rebalance_wake(node, MIN(self->again_at, first->until));
}
