#include "node/epoch_vote/kind.h"

#include "node/base/proposals.h"
#include "node/cluster/apply.h"
#include "node/epoch_vote/outcome.h"

static void
begin(OrrNode *node)
{
    node->coordination = g_new0(OrrVoteState, 1);
    orr_vote_state(node)->change.agreed = g_array_new(false, false, sizeof(OrrId));
    orr_node_heirs_begin(node);
}

static void
free_state(OrrNode *node)
{
    orr_change_clear(&orr_vote_state(node)->change);
    g_array_unref(orr_vote_state(node)->change.agreed);
    g_free(node->coordination);
}

static void
reset(OrrNode *node)
{
    orr_change_clear(&orr_vote_state(node)->change);
    orr_primary_reset(node);
    orr_bonds_reset(node);
}

/* A process that has just started or joined did not see these voters leave. A shard that keeps
 * its vote is counted already. */
static uint32_t
count_forgotten_voters(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    OrrTime since_ns = node->now.mono_ns - node->context.lease_length.longest_ns;
    uint32_t count = 0;

    for (size_t i = 0; i < members->count && members->counting < members->count; i++) {
        const OrrMember *member = members->list[i];

        count +=
            !orr_member_counts(member) && member->forgotten_at > since_ns &&
            (members->settings->voters == ORR_VOTERS_ALL ||
             (orr_id_equal(&member->shard->primary, &member->id) && !member->shard->seated));
    }
    return count;
}

static void
follow_voters_peak(OrrNode *node)
{
    OrrVoteState *state = orr_vote_state(node);
    OrrContext *context = &node->context;
    uint32_t count = orr_members_electors(context->members);

    if (count < state->elector_count) {
        state->peak_until = node->now.mono_ns + context->lease_length.longest_ns;
    } else { /* A new voter does not know the grants of a removed one. */
        context->voters_peak += count - state->elector_count;
    }
    if (!context->members->self->shard->seated &&
        context->settings->voters == ORR_VOTERS_PRIMARIES) {
        context->new_seat_until = node->now.mono_ns + context->lease_length.longest_ns;
    }
    state->elector_count = count;
    count = MAX(count, orr_members_voters(context->members) + count_forgotten_voters(node));
    context->voters_peak =
        node->now.mono_ns < state->peak_until ? MAX(context->voters_peak, count) : count;
}

static void
notice(OrrNode *node, OrrKindNotice what, OrrEffects *out)
{
    switch (what) {
    case ORR_NOTICE_CHANGED:
        orr_node_note_dead_shards(node);
        break;
    case ORR_NOTICE_FENCE:
        follow_voters_peak(node);
        orr_node_settle_heritage(node);
        orr_merging_members_settle(node, out);
        orr_added_settle(node, out);
        orr_bump_settle(node, out);
        break;
    case ORR_NOTICE_REIGN:
        orr_given_reset(node);
        orr_node_resume_heritage(node);
        break;
    case ORR_NOTICE_OPEN_SLOTS:
        orr_given_settle(node, out);
        break;
    case ORR_NOTICE_PLAN:
        orr_change_work(node, out);
        break;
    case ORR_NOTICE_REFUSED:
    case ORR_NOTICE_SETTINGS:
        break;
    }
}

static void
receive(OrrNode *node, OrrMember *peer, const OrrMessage *message, OrrEffects *out)
{
    OrrElectionInput vote = {.type = ORR_ELECTION_VOTE, .message = message, .peer = peer};

    if (message->type == ORR_MESSAGE_VOTE_REQUEST) {
        orr_primary_on_vote_request(node, peer, message, out);
    } else if (message->type == ORR_MESSAGE_VOTE) {
        orr_election_step(node->election, node->now, &vote, out);
    } else {
        orr_store_receive(node, peer, message, out);
    }
}

static bool
decides_alone(const OrrNode *node)
{
    (void)node;
    return true;
}

static bool
may_hand_over(const OrrNode *node)
{
    const OrrId *electors = NULL;

    return orr_election_electors(node->election, &electors) == 0;
}

static void
conclude_range(OrrNode *node, OrrRangeMove *move)
{
    (move->view.imports ? orr_range_take_settle : orr_range_decide_settle)(node, move);
}

static void
receive_range(OrrNode *node, OrrRangeMessage *message)
{
    static void (*const HANDLERS[ORR_MESSAGE_TYPES])(OrrNode *, OrrRangeMessage *) = {
        [ORR_MESSAGE_RANGE_ASK] = orr_range_on_ask,
        [ORR_MESSAGE_RANGE_OUTCOME] = orr_range_on_outcome,
        [ORR_MESSAGE_RANGE_QUERY] = orr_range_on_query,
        [ORR_MESSAGE_RANGE_OWNERS] = orr_range_on_owners,
        [ORR_MESSAGE_RANGE_DONE] = orr_range_on_done,
    };

    HANDLERS[message->type](node, message);
}

/* False if the proposer has another shard, or its shard another epoch, than when it asked. */
static bool
is_current(const OrrNode *node, const OrrMapChange *change)
{
    const OrrShard *own = orr_node_self(node)->shard;

    return orr_id_equal(&change->shard, &own->id) && change->epoch == own->epoch;
}

static bool
decide(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    switch (change->type) {
    case ORR_MAP_MEET:
    case ORR_MAP_MOVE_ABORT:
        (void)orr_map_apply(node, change, out);
        return true;
    case ORR_MAP_JOIN:
        return orr_membership_join(node, change, out);
    case ORR_MAP_FORGET:
        orr_membership_forget(node, change, out);
        return true;
    case ORR_MAP_REPLICATE:
        return is_current(node, change) && orr_membership_replicate(node, change, out);
    case ORR_MAP_PRIMARY:
        return is_current(node, change) && orr_primary_decide(node, change, out);
    case ORR_MAP_SLOTS:
    case ORR_MAP_MOVE_COMMIT:
        return is_current(node, change) && orr_claims_decide(node, change, out);
    case ORR_MAP_MOVE_OPEN:
        return is_current(node, change) && orr_claims_open(node, change, out);
    case ORR_MAP_ERA:
        return is_current(node, change) &&
               orr_map_apply(node, change, out) == ORR_MERGE_CHANGED;
    case ORR_MAP_VOTERS:
    case ORR_MAP_PLAN:
    case ORR_MAP_MEMBER:
    case ORR_MAP_EPOCH:
        break;
    }
    return false;
}

static void
propose(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    if (change->type == ORR_MAP_PLAN) {
        orr_change_order(node, change);
    } else if (!is_current(node, change) || !orr_bump_begin(node, change)) {
        orr_map_answer(node, change, decide(node, change, out) ? NULL : ORR_ERROR_MAP_REFUSED);
    }
}

static OrrMerge
hear(OrrNode *node, const OrrMapChange *news, OrrEffects *out)
{
    switch (news->type) {
    case ORR_MAP_MEMBER:
    case ORR_MAP_EPOCH:
    case ORR_MAP_ERA:
        return orr_map_apply(node, news, out);
    case ORR_MAP_PRIMARY:
        return orr_primary_hear(node, news, out);
    case ORR_MAP_SLOTS:
    case ORR_MAP_MOVE_COMMIT:
        return orr_claims_hear(node, news, out);
    case ORR_MAP_PLAN:
        return orr_store_hear(node, &news->plan, out);
    case ORR_MAP_MEET:
    case ORR_MAP_JOIN:
    case ORR_MAP_FORGET:
    case ORR_MAP_REPLICATE:
    case ORR_MAP_VOTERS:
    case ORR_MAP_MOVE_OPEN:
    case ORR_MAP_MOVE_ABORT:
        break;
    }
    return ORR_MERGE_KNOWN;
}

const OrrCoordinator orr_epoch_vote_coordinator = {
    .begin = begin,
    .free = free_state,
    .restore = orr_epoch_vote_restore,
    .reset = reset,
    .store = orr_bonds_store,
    .receive = receive,
    .sink = {.won = orr_primary_on_won, .persist = orr_bonds_save_vote},
    .propose = propose,
    .hear = hear,
    .notice = notice,
    .time = orr_node_heirs_time,
    .deadline = orr_node_heirs_deadline,
    .may_hand_over = may_hand_over,
    .on_slots_taken = orr_node_note_heirs,
    .decides_alone = decides_alone,
    .open_slots_deadline = orr_given_deadline,
    .conclude_range = conclude_range,
    .receive_range = receive_range,
};
