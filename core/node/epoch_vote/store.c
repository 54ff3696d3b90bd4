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
#include "node/cluster/apply.h"
#include "node/epoch_vote/kind.h"

/* Bytes that a change sends to members that do not vote; the others fetch the plan. */
#define SPREAD_MAX (4u << 20)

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

void
orr_store_adopt(OrrNode *node, const OrrKeptPlan *plan, OrrEffects *out)
{
    OrrChange *self = &orr_vote_state(node)->change;
    OrrMapChange change = {.type = ORR_MAP_PLAN,
                           .origin = out != NULL ? ORR_MAP_PROPOSED : ORR_MAP_STORED,
                           .plan.kept = plan};

    self->promised = MAX(self->promised, plan->stamp);
    (void)orr_map_apply(node, &change, out);
}

void
orr_store_restore(OrrNode *node)
{
    OrrReader promise = {orr_persist_get_plan(node->persist, ORR_PLAN_VALUE_PROMISE), false};
    g_autoptr(OrrKeptPlan) plan =
        orr_kept_plan_decode(orr_persist_get_plan(node->persist, ORR_PLAN_VALUE_PLAN));

    orr_vote_state(node)->change.promised = orr_take_u64(&promise);
    if (plan != NULL) {
        orr_store_adopt(node, plan, NULL);
    }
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
        orr_store_adopt(node, plan, out);
        (void)once_stored(node, out);
    }
}

bool
orr_store_may_promise(const OrrNode *node)
{
    const OrrContext *context = &node->context;

    return !context->is_recovering && context->restore_stage != ORR_RESTORE_ASKS_MAP &&
           !(context->may_lack_grants && node->now.mono_ns < node->rebalance->behind_until);
}

void
orr_store_promise(OrrNode *node, uint64_t ballot)
{
    uint8_t text[sizeof ballot];

    orr_vote_state(node)->change.promised = ballot;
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

static void
on_prepare(OrrNode *node, const OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    OrrChange *self = &orr_vote_state(node)->change;
    OrrMove answer = {.number = move->number,
                      .verdict = move->number > self->promised && orr_store_may_promise(node),
                      .epoch = orr_rebalance_map(node)};

    if (answer.verdict != 0) {
        orr_store_promise(node, move->number);
    }
    answer.index = self->promised;
    if (node->context.plan_stamp > move->version) {
        answer.body = encoded(node);
    }
    orr_plan_send(node, peer, ORR_MESSAGE_PLAN_PROMISE, &answer, once_stored(node, out));
}

static void
on_plan(OrrNode *node, const OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    const OrrChange *self = &orr_vote_state(node)->change;

    orr_store_offer(node, move->body, out);
    if (move->number != 0) {
        OrrMove answer = {.number = move->number,
                          .index = self->promised,
                          .verdict = node->context.plan_stamp == move->number &&
                                     self->promised == move->number};

        orr_plan_send(node, peer, ORR_MESSAGE_PLAN_STORED, &answer, once_stored(node, out));
    }
}

static void
on_fetch(OrrNode *node, const OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    if (node->context.plan_stamp > move->version) {
        orr_plan_send(node, peer, ORR_MESSAGE_PLAN, &(OrrMove){.body = encoded(node)}, out);
    }
}

/* A source that returns after a long time needs a lease before it moves slots. The answers that
 * grant the lease carry the voters' stamps, so the source learns first that its plan is old. */
static void
on_newer_plan(OrrNode *node, const OrrMember *peer, OrrEffects *out)
{
    OrrChange *self = &orr_vote_state(node)->change;
    const OrrSettings *settings = &node->config.settings;

    if (ORR_PLANTED(settings, PLAN_NOT_KEPT)) {
        return;
    }
    if (!ORR_PLANTED(settings, STALE_PLANS_RUN)) {
        node->rebalance->behind_until = node->now.mono_ns + 2 * settings->node_timeout_ns;
    }
    if (node->now.mono_ns >= self->fetch_at) {
        self->fetch_at = node->now.mono_ns + orr_heartbeat_ns(&node->context) / 4;
        orr_plan_send(node, peer, ORR_MESSAGE_PLAN_FETCH,
                      &(OrrMove){.version = node->context.plan_stamp}, out);
    }
}

OrrMerge
orr_store_hear(OrrNode *node, const OrrMapPlan *news, OrrEffects *out)
{
    if (news->kept != NULL) {
        orr_store_adopt(node, news->kept, out);
        return ORR_MERGE_CHANGED;
    }
    on_newer_plan(node, news->holder, out);
    return ORR_MERGE_KNOWN;
}

void
orr_store_receive(OrrNode *node, const OrrMember *peer, const OrrMessage *message,
                  OrrEffects *out)
{
    switch ((int)message->type) {
    case ORR_MESSAGE_PLAN_PREPARE:
        on_prepare(node, peer, &message->move, out);
        break;
    case ORR_MESSAGE_PLAN:
        on_plan(node, peer, &message->move, out);
        break;
    case ORR_MESSAGE_PLAN_FETCH:
        on_fetch(node, peer, &message->move, out);
        break;
    default:
        orr_change_on_answer(node, peer, message, out);
        break;
    }
}
