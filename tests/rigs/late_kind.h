/* late_kind.h - a kind of coordination that decides only when the test says so, as a consensus
 * log with a slow or absent leader would. It wraps the real kind of one node of a box. */
#ifndef ORR_TESTS_LATE_KIND_H
#define ORR_TESTS_LATE_KIND_H

#include "box.h"
#include "check.h"

#include "node/base/coordinator.h"
#include "node/base/proposals.h"
#include "node/rebalance/keeper.h"

typedef struct LateProposal {
    OrrMapChange change;
    OrrSlotsRecord *claims;
    OrrId *ids;
    OrrOrder order;
} LateProposal;

static struct {
    const OrrNode *node;
    OrrCoordinator kind;
    const OrrCoordinator *real;
    GQueue undecided;   /* of LateProposal */
    OrrStatus decision; /* on the first of them; ORR_AGAIN: none yet */
} late;

static inline void
late_free(gpointer data)
{
    LateProposal *proposal = data;

    g_free(proposal->claims);
    g_free(proposal->ids);
    orr_kept_plan_free(proposal->order.draft);
    g_free(proposal);
}

static inline void
late_propose(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    LateProposal *copy = g_new0(LateProposal, 1);

    (void)node;
    (void)out;
    copy->claims = g_memdup2(change->claims, change->claim_count * sizeof change->claims[0]);
    copy->change = *change;
    copy->change.claims = copy->claims;
    if (change->type == ORR_MAP_FORGET) {
        copy->ids = g_memdup2(change->forget.ids, change->forget.count * sizeof(OrrId));
        copy->change.forget.ids = copy->ids;
    } else if (change->type == ORR_MAP_PLAN) {
        copy->order = *change->plan.order;
        copy->order.draft =
            copy->order.draft != NULL ? orr_kept_plan_copy(copy->order.draft) : NULL;
        copy->change.plan.order = &copy->order;
    }
    g_queue_push_tail(&late.undecided, copy);
}

static inline void
late_time(OrrNode *node, OrrEffects *out)
{
    OrrStatus decision = late.decision;
    LateProposal *first = NULL;

    late.real->time(node, out);
    if (decision == ORR_AGAIN) {
        return;
    }
    late.decision = ORR_AGAIN;
    first = g_queue_pop_head(&late.undecided);
    if (decision == ORR_OK) {
        late.real->propose(node, &first->change, out);
    } else {
        orr_map_answer(node, &first->change, ORR_ERROR_MAP_REFUSED);
    }
    late_free(first);
}

static inline bool
late_decides_alone(const OrrNode *node)
{
    (void)node;
    return false;
}

/* From now on the proposals of this node wait for late_decide(). */
static inline void
late_begin(Box *box, size_t index)
{
    OrrNode *node = box->nodes[index].node;

    g_queue_clear_full(&late.undecided, late_free);
    late.decision = ORR_AGAIN;
    late.node = node;
    late.real = node->coordinator;
    late.kind = *node->coordinator;
    late.kind.propose = late_propose;
    late.kind.decides_alone = late_decides_alone;
    late.kind.time = late_time;
    node->coordinator = &late.kind;
}

/* The type of the oldest proposal. */
static inline OrrMapChangeType
late_next(void)
{
    T_REQUIRE(late.undecided.length > 0);
    return ((const LateProposal *)g_queue_peek_head(&late.undecided))->change.type;
}

/* Accepts (ORR_OK) or refuses the oldest proposal, and lets a second pass. Returns the answer
 * to the last command. */
static inline const char *
late_decide(Box *box, OrrStatus decision)
{
    T_REQUIRE(late.undecided.length > 0);
    late.decision = decision;
    box_run(box, ORR_NS_PER_S);
    T_REQUIRE(late.decision == ORR_AGAIN);
    return box->reply->str;
}

/* Sends a command that must get no answer for half a second. */
static inline void
late_command(Box *box, size_t index, const char *line)
{
    (void)box_command(box, index, line);
    box_run(box, 500 * ORR_NS_PER_MS);
    T_STR_EQ(box->reply->str, "");
}

#endif
