/* staleness.h - the offset that a replica must have before it may replace its primary.
 *
 * It is an offset that the primary reported about `replica-validity` ago. It belongs to the
 * shard, so it outlasts the primary. Nodes also tell it to a member that lacks it:
 * those who decide on a replica may never have heard its primary, and a primary may have been
 * restored from a backup. */
#ifndef ORR_MEMBERSHIP_STALENESS_H
#define ORR_MEMBERSHIP_STALENESS_H

#include <orrery/context.h>

/* A shard has had data if OrrShard.filled is at least this. Under lww the offset does not grow,
 * and is 1 also for a shard without data. */
#define ORR_FILLED_MIN 2u

/* A successor may have begun with less data, and so may its replicas. */
static inline uint64_t
orr_required_offset(const OrrShard *shard)
{
    return shard->required_since < shard->since && shard->start_offset < shard->required_offset
               ? shard->start_offset
               : shard->required_offset;
}

static inline void
orr_require_offset(OrrShard *shard, uint64_t offset)
{
    shard->required_offset = offset;
    shard->required_since = shard->since;
    shard->primary_lacks_required = false;
}

/* The offset that counts for a node with writes of a former primary beyond the start of this
 * epoch. It ranks below a true copy, because earlier failovers may have ended its history. Only
 * a node without data has 0. */
static inline uint64_t
orr_offset_of_old_tail(const OrrShard *shard)
{
    return shard->start_offset > 1 ? shard->start_offset - 1 : 1;
}

/* How far this node has the shard's present history. */
static inline uint64_t
orr_offset_in_history(const OrrContext *context)
{
    const OrrMember *self = context->members->self;
    bool has_old_tail = context->data_epoch != 0 && context->data_epoch < self->shard->since &&
                        context->offset > self->shard->start_offset &&
                        !orr_member_is_primary(self);

    return has_old_tail ? orr_offset_of_old_tail(self->shard) : context->offset;
}

/* True if the member lacked the required offset when it was last heard. */
static inline bool
orr_member_is_stale(const OrrMember *member)
{
    return member->offset < orr_required_offset(member->shard) &&
           member->role != ORR_ROLE_WITNESS && orr_member_counts(member);
}

/* Returns the member's bit of OrrShard.expired_bans. */
static inline uint64_t
orr_ban_bit(const OrrId *id)
{
    return UINT64_C(1) << id->bytes[sizeof id->bytes - 1] % 64;
}

/* Moves do not wait for a forgotten replica. One that was cut off until its ban had ended does
 * not know that, so its `offset` must reach one that the primary has reported since its return.
 */
static inline bool
orr_member_may_lack_moves(const OrrMembers *members, const OrrMember *member, uint64_t offset)
{
    const OrrMember *primary =
        member->returned_at != 0 ? orr_members_primary_of(members, member->shard) : NULL;
    OrrTime back_ns;

    if (primary == NULL || primary == member || primary == members->self) {
        return false;
    }
    back_ns = primary->pulse_at - member->returned_at;
    return back_ns < 0 ||
           (back_ns < orr_replica_validity_ns(members->settings) && offset < primary->offset);
}

#endif
