/* accord.c - for which slots a lease is: "Accord" in lease.h. */
#include "election/epoch_vote/lease.h"

#include "base/like.h"
#include "data/replication_kind.h"
#include "wire/bytes.h"

#include <glib.h>

#define PROBE_AFTER ORR_NS_PER_MS /* The claim may still be on its way to the loser. */

static bool
is_off(const OrrLeases *leases)
{
    return ORR_PLANTED(leases->context->settings, GIVEN_UNTOLD);
}

/* The voter */

/* A claim can come with the very probe that asks for the accord. The table of members counts
 * the slots only after that step. */
static bool
knows_its_losses(const OrrLeases *leases, const OrrMember *member)
{
    return (member->probe.had_same_slots || member->probe.had_unsaved_slots) &&
           orr_slotmap_count(leases->context->slotmap, &member->shard->id) >=
               member->shard->slot_count;
}

/* This voter does not know the grants of its last process, or of the previous holder of its
 * vote. They matter for a shard whose slots have all been shared out. */
static bool
may_hold_grant(const OrrLeases *leases, OrrTime now_ns, const OrrMember *member)
{
    const OrrContext *context = leases->context;
    OrrTime unknown_until =
        MAX(context->boot_ns + context->lease_length.longest_ns, leases->inherited_until);

    return now_ns < member->probe.granted_until ||
           (now_ns < unknown_until && orr_slotmap_version(context->slotmap) > 1 &&
            orr_slotmap_count(context->slotmap, &member->shard->id) == 0);
}

/* True if the member may serve, by this voter's lease or vote, slots that its shard has lost.
 * A cache passes slots on without asking the next primary of their owner. That primary may have
 * been elected without news of a gift, or may have refuted its death behind a cut. */
static bool
may_serve_lost_slots(const OrrLeases *leases, OrrTime now_ns, const OrrMember *member)
{
    if (member == leases->context->members->self || !may_hold_grant(leases, now_ns, member) ||
        knows_its_losses(leases, member) ||
        orr_detector_process_dead(leases->detector, member)) {
        return false;
    }
    return orr_member_is_primary(member) || member->probe.promised > member->shard->epoch;
}

/* The voter agrees with no heir until such a member knows of the loss, or its lease has ended.
 */
static bool
awaits_losers(OrrLeases *leases, OrrTime now_ns, const OrrMember *heir)
{
    const OrrMembers *members = leases->context->members;
    bool may_be_cache =
        !heir->probe.keeps_data && heir != members->self &&
        (heir->capabilities & (ORR_CAN_HASH_BY_KEY | ORR_CAN_HASH_BY_FIELD)) != 0;

    if (!orr_replication_kind(leases->context->settings)->may_lose_data && !may_be_cache) {
        return false;
    }
    for (size_t i = 0; i < members->count; i++) {
        if (members->list[i]->shard != heir->shard &&
            may_serve_lost_slots(leases, now_ns, members->list[i])) {
            if (members->list[i]->probe.awaiting == 0) {
                leases->probes_losers = true;
                leases->hurry_at = MIN(leases->hurry_at, now_ns + PROBE_AFTER);
            }
            return true;
        }
    }
    return false;
}

void
orr_accord_probe_losers(OrrLeases *leases, OrrTime now_ns, OrrEffects *out)
{
    const OrrMembers *members = leases->context->members;

    for (size_t i = 0; leases->probes_losers && i < members->count; i++) {
        OrrMember *member = members->list[i];

        if (member->probe.awaiting == 0 && may_serve_lost_slots(leases, now_ns, member)) {
            orr_detector_probe(leases->detector, now_ns, member, out);
        }
    }
    leases->probes_losers = false;
}

/* True if every majority of the present voters, and of the previous ones, has another voter
 * that has confirmed this node's slot map. */
static bool
do_others_remember(const OrrContext *context)
{
    const OrrMembers *members = context->members;
    int lead_now = 0;
    int lead_before = 0;

    for (uint32_t i = 0; i < orr_members_electors(members); i++) {
        OrrElector elector = orr_members_elector(members, i);
        bool remembers =
            elector.member != NULL && elector.member != members->self &&
            elector.member->probe.slots_digest == orr_slotmap_digest(context->slotmap);

        lead_now += elector.now ? (remembers ? 1 : -1) : 0;
        lead_before += elector.before ? (remembers ? 1 : -1) : 0;
    }
    return lead_now >= 0 && lead_before >= 0;
}

/* A cache goes on beside a failed disk where that is safe. */
static bool
may_forget_slots(const OrrContext *context)
{
    return context->has_unsaved_slots &&
           !(orr_replication_kind(context->settings)->may_lose_data &&
             do_others_remember(context));
}

bool
orr_accord_agrees(OrrLeases *leases, OrrTime now_ns, const OrrMember *owner,
                  const OrrPulse *pulse)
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
    if (may_forget_slots(context) || awaits_losers(leases, now_ns, owner)) {
        return false;
    }
    if (orr_id_is_none(&accord->giver)) {
        return true;
    }
    giver = orr_members_shard(context->members, &accord->giver);
    return giver != NULL && giver->epoch <= accord->giver_epoch;
}

size_t
orr_accord_encode_vote(const OrrLeases *leases, const OrrId *shard, uint8_t *facts, size_t room)
{
    const OrrContext *context = leases->context;
    uint8_t digest[8] = {0};
    OrrFact fact = {.kind = ORR_FACT_COVERAGE, .coverage = orr_bytes(digest, sizeof digest)};

    orr_store_u64(digest, orr_slotmap_shard_digest(context->slotmap, shard));
    return context->settings->bus_extensions && !orr_imitates(context->settings)
               ? orr_fact_encode(&fact, facts, room)
               : 0;
}

/* The owner */

bool
orr_accord_is_in_vote(const OrrLeases *leases, const OrrVote *vote)
{
    const OrrContext *context = leases->context;
    OrrBytes facts = vote->facts;
    OrrFact fact;

    if (is_off(leases) || orr_imitates(context->settings)) {
        return true;
    }
    while (orr_fact_next(&facts, &fact) == ORR_OK) {
        if (fact.kind == ORR_FACT_COVERAGE && fact.coverage.size == 8) {
            return orr_load_u64(fact.coverage.data) ==
                   orr_slotmap_shard_digest(context->slotmap, &vote->shard);
        }
    }
    return false;
}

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
    return is_off(leases) || (orr_lease_is_newer(leases, now_ns, leases->accord_since) &&
                              !awaits_losers(leases, now_ns, leases->context->members->self));
}

void
orr_lease_end_accord(OrrLeases *leases)
{
    leases->accord_since = 0;
    leases->giver = ORR_ID_NONE;
    leases->giver_epoch = 0;
}
