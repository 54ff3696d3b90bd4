/* epoch_vote_rank.c - whether a replica may stand, and which candidates go before it. */
#include "base/like.h"
#include "data/replication_kind.h"
#include "election/epoch_vote/epoch_vote.h"
#include "election/fitness.h"
#include "election/kinds.h"

OrrStanding
orr_epoch_vote_standing(const EpochVote *self)
{
    const OrrContext *context = self->base.context;
    const OrrMember *me = context->members->self;
    OrrStanding standing;

    if (orr_member_is_primary(me) || me->role == ORR_ROLE_WITNESS || me->shard->epoch == 0 ||
        me->state == ORR_MEMBER_FORGOTTEN) {
        return ORR_STANDING_NOT_REPLICA;
    }
    if (!orr_epoch_vote_primary_failed(context->members, me->shard)) {
        return ORR_STANDING_PRIMARY_ALIVE;
    }
    if (me->shard->slot_count == 0 && !context->moves_keys) {
        return ORR_STANDING_NO_SLOTS;
    }
    if (!context->settings->failover) {
        return ORR_STANDING_SWITCHED_OFF;
    }
    if (context->lacks_successor) {
        return ORR_STANDING_NO_SUCCESSOR;
    }
    if (orr_primary_with_other_voters(context) != NULL) {
        return ORR_STANDING_OTHER_VOTERS;
    }
    standing = orr_replication_kind(context->settings)->may_stand(context);
    if (standing == ORR_STANDING_YES &&
        (context->knows_minority ||
         context->members->voters_there < orr_members_majority(context->members))) {
        return ORR_STANDING_NO_QUORUM;
    }
    return standing;
}

const char *
orr_election_wait_reason(const OrrElection *election)
{
    const EpochVote *self = (const EpochVote *)election;

    if (election->kind != &orr_election_epoch_vote) {
        return NULL;
    }
    if (self->state == IDLE) {
        return self->standing > ORR_STANDING_PRIMARY_ALIVE ? orr_standing_name(self->standing)
                                                           : NULL;
    }
    if (self->refusal != ORR_VOTE_GRANTED) {
        return orr_vote_verdict_name(self->refusal);
    }
    return self->state == ASKING ? "too few voters have answered"
                                 : "other candidates ask first";
}

/* How many other shards that wait for a new primary have a smaller id: they ask first, so that
 * candidates do not take each other's epochs. */
uint32_t
orr_epoch_vote_shard_rank(const OrrContext *context)
{
    const OrrMembers *members = context->members;
    uint32_t rank = 0;

    if (orr_candidates_collide(context->settings)) {
        return 0;
    }
    for (size_t i = 0; i < members->shard_count; i++) {
        const OrrShard *shard = members->shards[i];

        if (orr_id_compare(&shard->id, &members->self->shard->id) < 0 &&
            shard->slot_count > 0 && orr_epoch_vote_primary_failed(members, shard)) {
            rank++;
        }
    }
    return rank;
}
