/* store.c - every member stores and spreads the plan, and voters promise.
 *
 * Fields of OrrMove in these messages:
 *
 *   PREPARE  number: ballot; version: the sender's stamp
 *   PROMISE  number: that ballot; verdict: 1 if granted; index: the greatest ballot promised;
 *            epoch: digest of the slot map; body: the plan, if it is newer
 *   PLAN     body: the plan; number: its stamp if the sender wants STORED
 *   STORED   number, verdict, index: as in PROMISE
 *   FETCH    version: the sender's stamp
 */
#include "node/rebalance/keeper.h"

#include "membership/tell.h"

/* Bytes that a change sends to members that do not vote; the others fetch the plan. */
#define SPREAD_MAX (4u << 20)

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

static OrrBytes
encoded(const OrrNode *node)
{
    return orr_bytes(node->rebalance->encoded->data, node->rebalance->encoded->len);
}

static OrrEffects *
once_stored(OrrNode *node, OrrEffects *out)
{
    return orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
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
    if (plan->version != version_before && plan->slots_done > 0) {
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
orr_store_adopt(OrrNode *node, OrrKeptPlan *plan, OrrEffects *out)
{
    OrrRebalance *self = node->rebalance;
    g_autoptr(OrrKeptPlan) old = self->plan;

    self->plan = plan;
    self->promised = MAX(self->promised, plan->stamp);
    self->behind_until = 0;
    self->tend_at = ORR_NEVER;
    node->context.plan_stamp = plan->stamp;
    if (!has_same_moves(old, plan)) {
        orr_source_stop(node);
        orr_progress_renew(node);
    }
    if (orr_node_may_lose_data(node)) {
        note_sent_away(node, plan, out != NULL ? old->version : plan->version);
    }
    self->progress.report_at = node->now.mono_ns;
    orr_kept_plan_encode(plan, self->encoded);
    if (!ORR_PLANTED(&node->config.settings, PLAN_NOT_KEPT)) {
        orr_persist_plan(node->persist, ORR_PLAN_VALUE_PLAN, encoded(node));
    }
    if (out != NULL && (old->version != plan->version || old->state != plan->state ||
                        old->pace.strategy != plan->pace.strategy)) {
        g_autofree char *text = g_strdup_printf(
            "rebalancing plan %" G_GUINT64_FORMAT ": %s, %s", plan->version,
            orr_rebalance_state_name(plan->state), orr_pace_strategy_name(plan->pace.strategy));

        orr_node_trace(node, ORR_TRACE_NOTE, NULL, text, out);
    }
    orr_rebalance_wake(node, node->now.mono_ns);
}

void
orr_store_offer(OrrNode *node, OrrBytes bytes, OrrEffects *out)
{
    const OrrSettings *settings = &node->config.settings;
    g_autoptr(OrrKeptPlan) plan = orr_kept_plan_decode(bytes);

    if (plan == NULL || (ORR_PLANTED(settings, PLAN_NOT_KEPT) && !orr_node_is_primary(node))) {
        return;
    }
    if (plan->stamp > node->context.plan_stamp || ORR_PLANTED(settings, STALE_PLANS_RUN)) {
        orr_store_adopt(node, g_steal_pointer(&plan), out);
        (void)once_stored(node, out);
    }
}

void
orr_store_promise(OrrNode *node, uint64_t ballot)
{
    uint8_t text[sizeof ballot];

    node->rebalance->promised = ballot;
    orr_store_u64(text, ballot);
    orr_persist_plan(node->persist, ORR_PLAN_VALUE_PROMISE, orr_bytes(text, sizeof text));
}

void
orr_store_spread(OrrNode *node, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;
    OrrMove move = {.number = node->context.plan_stamp, .body = encoded(node)};
    size_t sent = 0;

    for (uint32_t i = 0; i < orr_members_electors(members); i++) {
        const OrrMember *voter = orr_members_elector(members, i).member;

        if (voter != NULL) {
            orr_plan_send(node, voter, ORR_MESSAGE_PLAN, &move, out);
        }
    }
    move.number = 0;
    for (size_t i = 0; i < members->count && sent < SPREAD_MAX; i++) {
        const OrrMember *member = members->list[i];

        if (member->state == ORR_MEMBER_ALIVE && !orr_members_is_voter(members, member)) {
            orr_plan_send(node, member, ORR_MESSAGE_PLAN, &move, out);
            sent += move.body.size;
        }
    }
}

void
orr_store_on_prepare(OrrNode *node, const OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    OrrRebalance *self = node->rebalance;
    OrrMove answer = {.number = move->number,
                      .verdict = move->number > self->promised,
                      .epoch = orr_rebalance_map(node)};

    if (answer.verdict != 0) {
        orr_store_promise(node, move->number);
    }
    answer.index = self->promised;
    if (self->plan->stamp > move->version) {
        answer.body = encoded(node);
    }
    orr_plan_send(node, peer, ORR_MESSAGE_PLAN_PROMISE, &answer, once_stored(node, out));
}

void
orr_store_on_plan(OrrNode *node, const OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    const OrrRebalance *self = node->rebalance;

    orr_store_offer(node, move->body, out);
    if (move->number != 0) {
        OrrMove answer = {.number = move->number,
                          .index = self->promised,
                          .verdict = self->plan->stamp == move->number &&
                                     self->promised == move->number};

        orr_plan_send(node, peer, ORR_MESSAGE_PLAN_STORED, &answer, once_stored(node, out));
    }
}

void
orr_store_on_fetch(OrrNode *node, const OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    if (node->context.plan_stamp > move->version) {
        orr_plan_send(node, peer, ORR_MESSAGE_PLAN, &(OrrMove){.body = encoded(node)}, out);
    }
}

/* A source that returns after a long time needs a lease before it moves slots. The answers that
 * grant the lease carry the voters' stamps, so the source learns first that its plan is old. */
void
orr_node_on_newer_plan(OrrNode *node, const OrrMember *peer, OrrEffects *out)
{
    OrrRebalance *self = node->rebalance;
    const OrrSettings *settings = &node->config.settings;

    if (ORR_PLANTED(settings, PLAN_NOT_KEPT)) {
        return;
    }
    if (!ORR_PLANTED(settings, STALE_PLANS_RUN)) {
        self->behind_until = node->now.mono_ns + 2 * settings->node_timeout_ns;
    }
    if (node->now.mono_ns >= self->fetch_at) {
        self->fetch_at = node->now.mono_ns + orr_heartbeat_ns(&node->context) / 4;
        orr_plan_send(node, peer, ORR_MESSAGE_PLAN_FETCH,
                      &(OrrMove){.version = self->plan->stamp}, out);
    }
}
