/* lease_voter.c - a voter decides which leases it grants, and which of them still stand. */
#include "election/epoch_vote/lease.h"

#include "base/like.h"
#include "membership/members.h"

#include <glib.h>

/* `epoch` is that of an owner who asks for a lease, 0 for a candidate. An owner that votes
 * always grants to itself: majority_asked_at(). */
bool
orr_lease_is_held_by(const OrrLeases *leases, OrrTime now_ns, const OrrMember *holder,
                     uint64_t epoch)
{
    const OrrProbe *probe = &holder->probe;

    if (holder == leases->context->members->self && orr_member_is_primary(holder)) {
        return true;
    }
    return probe->granted_until > now_ns &&
           !orr_detector_process_dead(leases->detector, holder) &&
           (epoch == 0 || probe->yielded != epoch);
}

bool
orr_lease_is_held_in(const OrrLeases *leases, OrrTime now_ns, const OrrShard *shard,
                     const OrrId *candidate, const OrrId *consenting, uint64_t epoch)
{
    if (ORR_NAIVE(leases->context->settings, NO_LEASE)) {
        return false;
    }
    for (const OrrMember *holder = shard->mates; holder != NULL; holder = holder->next_mate) {
        if (!orr_id_equal(&holder->id, candidate) &&
            !(consenting != NULL && orr_id_equal(&holder->id, consenting)) &&
            orr_lease_is_held_by(leases, now_ns, holder, epoch)) {
            return true;
        }
    }
    return false;
}

/* Where primaries vote, a winner has the vote of the one it replaced, not its memory. */
static bool
inherited_stands(const OrrLeases *leases, OrrTime now_ns, const OrrShard *shard)
{
    const OrrContext *context = leases->context;
    const OrrMember *owner = orr_members_primary_of(context->members, shard);

    return now_ns < leases->inherited_until &&
           context->settings->voters == ORR_VOTERS_PRIMARIES &&
           (owner == NULL || !orr_detector_process_dead(leases->detector, owner)) &&
           !ORR_NAIVE(context->settings, NO_LEASE) &&
           !ORR_PLANTED(context->settings, WINNERS_FORGET);
}

/* New voters count fully once all voters know them, and nobody asks a forgotten one. So it may
 * still have a lease from the earlier voters alone. */
static bool
may_predate_seat(const OrrContext *context, OrrTime now_ns, const OrrShard *shard)
{
    return now_ns < context->new_seat_until &&
           orr_members_primary_of(context->members, shard) == NULL &&
           !ORR_NAIVE(context->settings, NO_LEASE);
}

bool
orr_lease_stands(const OrrLeases *leases, OrrTime now_ns, const OrrShard *shard,
                 const OrrId *candidate, const OrrId *consenting)
{
    return orr_lease_is_held_in(leases, now_ns, shard, candidate, consenting, 0) ||
           (consenting == NULL && (inherited_stands(leases, now_ns, shard) ||
                                   may_predate_seat(leases->context, now_ns, shard)));
}

void
orr_lease_yield(OrrMember *owner, uint64_t epoch)
{
    owner->probe.yielded = epoch;
}

/* A node with an empty disk cannot tell whether it is new or wiped. If it is wiped or restored,
 * a successor of `owner` may still hold its lease. That is possible only if the owner's lease
 * has lapsed, and some other member of the shard is unknown, or has not yet reported that it is
 * a replica.
 */
static bool
may_have_lost_grant(const OrrLeases *leases, OrrTime now_ns, const OrrMember *owner,
                    const OrrPulse *pulse)
{
    const OrrContext *context = leases->context;

    if ((context->rebooted && !context->may_lack_grants) ||
        now_ns - context->boot_ns >= context->lease_length.longest_ns ||
        (pulse->flags & ORR_PULSE_ACCORD) == 0 || orr_imitates(context->settings)) {
        return false;
    }
    if (!orr_detector_synced(leases->detector)) {
        return true;
    }
    for (const OrrMember *mate = owner->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != owner && mate != context->members->self && orr_member_counts(mate) &&
            !mate->probe.is_replica && !orr_detector_process_dead(leases->detector, mate)) {
            return true;
        }
    }
    return false;
}

/* The primary that this one has replaced may have voted for a successor of `owner`, and that
 * vote is a lease. It is possible only if the owner's lease has lapsed, and another member of
 * its shard has not said since that it is a replica. */
static bool
may_have_inherited_grant(const OrrLeases *leases, OrrTime now_ns, const OrrMember *owner,
                         const OrrPulse *pulse)
{
    if (now_ns >= leases->inherited_until ||
        (pulse->flags & (ORR_PULSE_ACCORD | ORR_PULSE_ELECTED)) != ORR_PULSE_ACCORD) {
        return false;
    }
    for (const OrrMember *mate = owner->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != owner && mate->probe.may_have_won && orr_member_counts(mate) &&
            !orr_detector_process_dead(leases->detector, mate)) {
            return true;
        }
    }
    return false;
}

/* After a restart the voter takes the stored primary for the holder of its grant. */
static bool
has_stored_claim(const OrrShard *shard, const OrrPulse *pulse)
{
    if ((pulse->flags & ORR_PULSE_ELECTED) != 0) {
        return shard->kept >= pulse->shard_epoch;
    }
    return shard->since <= 1 || shard->kept >= shard->since;
}

/* A voter grants a lease to the primary it knows of, in the epoch it knows of, as long as that
 * primary answers it: one that does not hear us does not hear the grant either, and would only
 * hold up its successor. */
bool
orr_lease_may_grant(OrrLeases *leases, OrrTime now_ns, const OrrMember *owner,
                    const OrrPulse *pulse)
{
    const OrrMembers *members = leases->context->members;
    OrrTime heartbeat = orr_heartbeat_ns(leases->context);
    const OrrProbe *probe = &owner->probe;

    bool elected = (pulse->flags & ORR_PULSE_ELECTED) != 0;

    if (leases->context->is_recovering || !orr_accord_agrees(leases, now_ns, owner, pulse) ||
        !orr_lease_settled(leases) || !has_stored_claim(owner->shard, pulse)) {
        return false;
    }
    if (!(orr_members_is_voter(members, members->self) || elected ||
          orr_members_has_departed(members)) ||
        !orr_member_is_primary(owner) || owner->shard->epoch != pulse->shard_epoch ||
        owner->state != ORR_MEMBER_ALIVE || orr_members_has_missed_removal(members, owner)) {
        return false;
    }
    if (now_ns < leases->bound_until || may_have_lost_grant(leases, now_ns, owner, pulse) ||
        may_have_inherited_grant(leases, now_ns, owner, pulse)) {
        return false;
    }
    if (probe->refused_since != 0) {
        return false; /* a vote may be given while its process seems dead: first it answers */
    }
    if (probe->awaiting != 0 && now_ns - probe->awaiting > 2 * heartbeat) {
        return false;
    }
    return !orr_lease_is_held_in(leases, now_ns, owner->shard, &owner->id, NULL,
                                 owner->shard->epoch);
}

uint64_t
orr_lease_rival_epoch(const OrrMember *owner)
{
    const OrrShard *shard = owner->shard;
    uint64_t epoch = orr_id_is_none(&shard->twin) ? 0 : shard->epoch;

    for (const OrrMember *mate = shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != owner && mate->probe.promised >= shard->epoch) {
            epoch = MAX(epoch, mate->probe.promised);
        }
    }
    return epoch;
}

void
orr_lease_promise(OrrLeases *leases, OrrTime now_ns, OrrMember *candidate, uint64_t epoch,
                  OrrTime lasts_ns)
{
    (void)leases;
    candidate->probe.granted_until = now_ns + lasts_ns;
    candidate->probe.promised = epoch;
}

void
orr_lease_release(OrrMember *candidate, uint64_t epoch)
{
    if (candidate->probe.promised == epoch && !orr_member_is_primary(candidate)) {
        candidate->probe.granted_until = 0;
        candidate->probe.promised = 0;
    }
}
