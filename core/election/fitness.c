/* fitness.c - whether the data of a replica allow it to become primary. */
#include "election/fitness.h"

#include "base/like.h"
#include "membership/staleness.h"

#include <glib.h>

#define REFUTATION_MAX_NS (3 * ORR_NS_PER_S / 2)

/* Once the primary is forgotten or has lost data, old data is better than none, unless a
 * replica has more. */
static bool
is_too_old(const OrrMembers *members, const OrrMember *replica, uint64_t offset)
{
    const OrrShard *shard = replica->shard;
    bool has_hope =
        orr_members_primary_of(members, shard) != NULL && !shard->primary_lacks_required;

    if (offset >= orr_required_offset(shard)) {
        return false;
    }
    for (const OrrMember *mate = shard->mates; mate != NULL; mate = mate->next_mate) {
        has_hope |= mate != replica && !orr_member_is_primary(mate) &&
                    mate->role != ORR_ROLE_WITNESS && orr_member_counts(mate) &&
                    (mate->pulse_at == 0 || !orr_member_is_stale(mate)) &&
                    mate != members->self;
    }
    return has_hope;
}

OrrStanding
orr_fitness_of_self(const OrrContext *context)
{
    const OrrSettings *settings = context->settings;
    const OrrMember *primary =
        orr_members_primary_of(context->members, context->members->self->shard);
    OrrTime last_word = primary == NULL ? 0 : primary->pulse_at;

    if (context->loading) {
        return ORR_STANDING_LOADING;
    }
    if (settings->unsafe_promotion || ORR_PLANTED(settings, STALE_MAY_STAND)) {
        return ORR_STANDING_YES;
    }
    if (context->in_sync_ns < 0 || context->awaits_fuller_replica) {
        return ORR_STANDING_DATA_UNKNOWN;
    }
    if (orr_imitates(settings)) {
        return orr_like_data_is_old(context) ? ORR_STANDING_DATA_OLD : ORR_STANDING_YES;
    }
    /* since its last word a primary cannot have written more than its lease allowed */
    return last_word - context->in_sync_ns > orr_replica_validity_ns(settings) ||
                   is_too_old(context->members, context->members->self, context->offset)
               ? ORR_STANDING_DATA_OLD
               : ORR_STANDING_YES;
}

/* A candidate that followed this primary may lack its last moments, as asynchronous copies do.
 * One that never did must have all that the primary was known to have. A primary that took a
 * later epoch of its own shard is still the one that the candidate followed. */
static bool
lacks_data(const OrrContext *context, const OrrMember *primary, const OrrVoteRequest *request)
{
    uint64_t since = ORR_PLANTED(context->settings, BUMPS_FORGET) ? primary->shard_epoch
                                                                  : primary->shard->since;

    return request->data_epoch < since && primary->pulse_at != 0 &&
           primary->shard_epoch == request->shard_epoch && request->offset < primary->offset;
}

/* All members of one era of lww report the same offset. So the shard has left the candidate's
 * era, while the candidate was forgotten. */
static bool
is_of_earlier_era(const OrrMember *primary, const OrrMember *candidate,
                  const OrrVoteRequest *request)
{
    return candidate->pulse_at != 0 && candidate->probe.merges && primary->pulse_at != 0 &&
           request->offset < primary->offset;
}

uint64_t
orr_useful_offset(const OrrShard *shard, uint64_t data_epoch, uint64_t offset)
{
    return data_epoch >= shard->since ? offset : MIN(offset, shard->start_offset);
}

/* This voter's own copy could succeed, and goes further. */
static bool
has_more_itself(const OrrContext *context, const OrrShard *shard, uint64_t useful)
{
    const OrrMember *me = context->members->self;

    return me->shard == shard && !orr_member_is_primary(me) && me->role != ORR_ROLE_WITNESS &&
           context->settings->failover && orr_fitness_of_self(context) == ORR_STANDING_YES &&
           orr_useful_offset(shard, context->data_epoch, context->offset) > useful;
}

/* Another replica went further when it was heard last, and its process may live. */
static const OrrMember *
fuller_replica(const OrrContext *context, const OrrMember *candidate, uint64_t useful)
{
    const OrrShard *shard = candidate->shard;

    for (const OrrMember *mate = shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != candidate && mate != context->members->self &&
            !orr_member_is_primary(mate) && orr_member_counts(mate) &&
            mate->role != ORR_ROLE_WITNESS && !mate->no_failover && mate->pulse_at != 0 &&
            mate->shard_epoch == shard->epoch && mate->offset > useful &&
            mate->probe.suspicion != ORR_SUSPICION_DEAD) {
            return mate;
        }
    }
    return NULL;
}

/* A forgotten primary counts, too: its replicas wait for its lease to end. */
OrrTime
orr_primary_silence_ns(const OrrContext *context, OrrTime now_ns, const OrrShard *shard)
{
    const OrrMember *primary = orr_members_find(context->members, &shard->primary);
    OrrTime last_word = primary != NULL && primary->shard == shard ? primary->pulse_at
                                                                   : shard->primary_heard_at;

    return now_ns - MAX(last_word, context->boot_ns);
}

/* The shard goes to the newest copy that this voter knows of, as long as there is hope for it:
 * for its own copy as long as data may be old (settings.replica_validity_ns), and for that of
 * another replica, which may be cut off or gone, twice the node timeout. Both are counted from
 * the last word of the primary, so no shard waits for longer. */
static bool
knows_newer_copy(const OrrContext *context, OrrTime now_ns, const OrrMember *candidate,
                 const OrrVoteRequest *request)
{
    const OrrShard *shard = candidate->shard;
    uint64_t useful = orr_useful_offset(shard, request->data_epoch, request->offset);
    OrrTime silence = orr_primary_silence_ns(context, now_ns, shard);

    if (ORR_PLANTED(context->settings, OLDER_DATA_WIN)) {
        return false;
    }
    if (silence < orr_replica_validity_ns(context->settings) &&
        has_more_itself(context, shard, useful)) {
        return true;
    }
    return silence < 2 * context->settings->node_timeout_ns &&
           fuller_replica(context, candidate, useful) != NULL;
}

/* An empty replica may have been in step with a primary that had lost its data. It never
 * replaces a copy that is in reach, even if only an operator can promote that one. */
static bool
would_empty_shard(const OrrContext *context, const OrrMember *candidate,
                  const OrrVoteRequest *request)
{
    const OrrMember *me = context->members->self;
    const OrrMember *fuller = fuller_replica(context, candidate, 0);

    if (request->offset != 0 || context->settings->replication == ORR_REPLICATION_CACHE ||
        ORR_PLANTED(context->settings, OLDER_DATA_WIN)) {
        return false;
    }
    return (fuller != NULL && orr_member_answers(fuller)) ||
           (me->shard == candidate->shard && !orr_member_is_primary(me) && !me->no_failover &&
            orr_useful_offset(me->shard, context->data_epoch, context->offset) > 0);
}

OrrVoteVerdict
orr_fitness_of_candidate(const OrrContext *context, OrrTime now_ns, const OrrMember *candidate,
                         const OrrVoteRequest *request)
{
    const OrrMember *primary = orr_members_primary_of(context->members, candidate->shard);

    if (orr_imitates(context->settings)) {
        return ORR_VOTE_GRANTED; /* Their voters do not look at offsets. */
    }
    if (primary != NULL &&
        (lacks_data(context, primary, request) ||
         is_of_earlier_era(primary, candidate, request) ||
         orr_member_may_lack_moves(context->members, candidate, request->offset))) {
        return ORR_VOTE_DENIED_DATA_OLDER;
    }
    if (is_too_old(context->members, candidate,
                   orr_useful_offset(candidate->shard, request->data_epoch, request->offset))) {
        return ORR_VOTE_DENIED_DATA_OLDER;
    }
    if (knows_newer_copy(context, now_ns, candidate, request) ||
        would_empty_shard(context, candidate, request)) {
        return ORR_VOTE_DENIED_COPY_OLDER;
    }
    return ORR_VOTE_GRANTED;
}

/* Replicas that do not answer will not stand. If some nodes counted them and others did not,
 * two would come first. */
uint32_t
orr_replica_rank(const OrrContext *context)
{
    const OrrMember *self = context->members->self;
    uint32_t rank = 0;

    for (const OrrMember *mate = self->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != self && mate->state == ORR_MEMBER_ALIVE && !orr_member_is_primary(mate) &&
            mate->role != ORR_ROLE_WITNESS && !mate->no_failover && orr_member_answers(mate) &&
            (mate->offset > context->offset ||
             (mate->offset == context->offset && orr_id_compare(&mate->id, &self->id) < 0))) {
            rank++;
        }
    }
    return rank;
}

const OrrMember *
orr_primary_with_other_voters(const OrrContext *context)
{
    const OrrMembers *members = context->members;
    const OrrMember *primary = orr_members_primary_of(members, members->self->shard);

    return primary != NULL && primary->probe.has_other_voters && !members->voters_named
               ? primary
               : NULL;
}

OrrTime
orr_refutation_ns(const OrrContext *context)
{
    return MIN(orr_heartbeat_ns(context) / 2, REFUTATION_MAX_NS);
}
