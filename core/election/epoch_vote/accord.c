/* accord.c - for which slots a lease is: "Accord" in lease.h. */
#include "election/epoch_vote/lease.h"

#include <glib.h>

static bool
is_off(const OrrLeases *leases)
{
    return ORR_PLANTED(leases->context->settings, GIVEN_UNTOLD);
}

/* The voter */

bool
orr_accord_agrees(const OrrLeases *leases, const OrrMember *owner, const OrrPulse *pulse)
{
    const OrrContext *context = leases->context;
    const OrrAccord *accord = &pulse->accord;
    const OrrShard *giver;

    if ((pulse->flags & ORR_PULSE_ACCORD) == 0 || is_off(leases)) {
        return true;
    }
    if (orr_slotmap_shard_digest(context->slotmap, &owner->shard->id) != accord->slots) {
        return false; /* digests differ, so both will hear what they do not know */
    }
    if (orr_id_is_none(&accord->giver)) {
        return true;
    }
    giver = orr_members_shard(context->members, &accord->giver);
    return giver != NULL && giver->epoch <= accord->giver_epoch;
}

/* The owner */

void
orr_accord_ask(const OrrLeases *leases, OrrPulse *pulse)
{
    const OrrContext *context = leases->context;

    if (!leases->unknown && leases->accord_since == 0) {
        return;
    }
    pulse->flags |= ORR_PULSE_ACCORD;
    pulse->accord.slots =
        orr_slotmap_shard_digest(context->slotmap, &context->members->self->shard->id);
    pulse->accord.giver = leases->giver;
    pulse->accord.giver_epoch = leases->giver_epoch;
}

void
orr_lease_seek_accord(OrrLeases *leases, OrrTime now_ns, const OrrId *giver,
                      uint64_t giver_epoch)
{
    leases->accord_since = now_ns;
    leases->giver = *giver;
    leases->giver_epoch = giver_epoch;
    /* what was sent until now did not ask for it */
    leases->hurry_at = MIN(leases->hurry_at, now_ns + 1);
}

bool
orr_lease_has_accord(OrrLeases *leases, OrrTime now_ns)
{
    return is_off(leases) || orr_lease_is_newer(leases, now_ns, leases->accord_since);
}

void
orr_lease_end_accord(OrrLeases *leases)
{
    leases->accord_since = 0;
    leases->giver = ORR_ID_NONE;
    leases->giver_epoch = 0;
}
