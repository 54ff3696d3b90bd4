/* lease_probes.c - requests for leases, and grants, travel in the detector's probes. */
#include "election/epoch_vote/lease.h"

#include "membership/lease_length.h"
#include "membership/members.h"

#include <glib.h>

#define LEASE_HURRY 20 /* times in a heartbeat that a primary without a lease asks */
#define ACCORD_AGAIN ORR_NS_PER_MS /* at least, after a refusal */
#define LEASE_ASKED_MAX 16u        /* voters each time */
/* A voter with a new disk asks fewer of them, because all nodes of a new cluster do so. */
#define LEASE_ASKED_RECOVERING 4u
#define LEASE_RESERVE 10 /* A primary hurries in this last part of its lease. */

static void
boot(void *owner, OrrTime now_ns)
{
    OrrLeases *leases = owner;

    orr_members_date_seats(leases->context->members, 0);
    leases->hurry_at = now_ns;
}

/* A new primary grants no new lease in a shard with a silent member, unless that one is dead
 * (lease_voter.c). Among few voters its grant may be needed, so it finds that out soon. */
static void
probe_possible_winners(const OrrLeases *leases, OrrTime now_ns, OrrEffects *out)
{
    const OrrMembers *members = leases->context->members;

    if (now_ns >= leases->inherited_until ||
        orr_members_voters(members) > ORR_VOTERS_ALL_PROBED) {
        return;
    }
    for (size_t i = 0; i < members->count; i++) {
        OrrMember *member = members->list[i];

        if (member->probe.may_have_won && member->state == ORR_MEMBER_FAILED &&
            member != members->self && !orr_detector_process_dead(leases->detector, member)) {
            orr_detector_probe(leases->detector, now_ns, member, out);
        }
    }
}

static void
tick(void *owner, OrrTime now_ns, OrrEffects *out)
{
    OrrLeases *leases = owner;

    orr_members_date_seats(leases->context->members, now_ns);
    orr_lease_change_time(leases, now_ns, out);
    probe_possible_winners(leases, now_ns, out);
    leases->lease_stale = true;
    if (leases->hurry_at == ORR_NEVER) {
        leases->hurry_at = now_ns;
    }
    g_assert(leases->elector_count == 0 || leases->electors != NULL);
}

/* A vote is a lease. A voter that may not know its earlier votes needs this flag. */
static void
tell_candidacy(const OrrLeases *leases, OrrPulse *pulse)
{
    if ((leases->is_candidate || leases->context->claiming) &&
        !orr_member_is_primary(leases->context->members->self)) {
        pulse->flags |= ORR_PULSE_ELECTED;
    }
}

static bool
request(void *owner, OrrTime now_ns, const OrrMember *peer, OrrPulse *probe)
{
    const OrrLeases *leases = owner;

    tell_candidacy(leases, probe);
    if (!orr_member_is_primary(leases->context->members->self) || !orr_lease_may_ask(leases)) {
        return false;
    }
    probe->flags |= ORR_PULSE_LEASE;
    if (leases->elector_count > 0) {
        probe->flags |= ORR_PULSE_ELECTED;
    }
    probe->reserves_epoch =
        leases->context->reserved_epoch > leases->context->members->self->shard->epoch;
    orr_accord_ask(leases, probe);
    /* the voter may not know yet that this node is primary */
    return leases->lease_until <= now_ns || peer->probe.sent == 0;
}

/* The nodes of a new cluster learn of voters all the time, and have yet to miss a change. */
static bool
is_forming(const OrrContext *context, OrrTime now_ns)
{
    return !context->members->seats_watched && orr_lease_is_newborn(context, now_ns);
}

static void
grant(void *owner, OrrTime now_ns, OrrMember *peer, const OrrPulse *probe, OrrPulse *answer)
{
    OrrLeases *leases = owner;

    tell_candidacy(leases, answer);
    if ((probe->flags & ORR_PULSE_LEASE) != 0 &&
        orr_lease_may_grant(leases, now_ns, peer, probe)) {
        OrrTime until = now_ns + orr_lease_length_asked(leases->context, probe->lease_ms);

        peer->probe.granted_until = MAX(peer->probe.granted_until, until);
        peer->probe.promised = 0;
        peer->probe.yielded = 0;
        answer->flags |= ORR_PULSE_LEASE;
        answer->rival_epoch = orr_lease_rival_epoch(peer);
        answer->reserves_epoch = leases->context->has_unsaved_epoch;
        answer->voters_digest = is_forming(leases->context, now_ns)
                                    ? 0
                                    : orr_members_voters_digest(leases->context->members);
    }
}

static void
on_pulse(void *owner, OrrTime now_ns, OrrMember *peer, const OrrMessage *message)
{
    orr_lease_change_on_pulse(owner, now_ns, peer, message);
    orr_lease_note_follower(owner, peer, &message->pulse);
}

/* Since when clients wait for the voters, or a few voters lack this node's vote; or 0. */
static OrrTime
urgent_since(const OrrLeases *leases)
{
    const OrrContext *context = leases->context;

    if (context->is_recovering &&
        orr_members_voters(context->members) <= ORR_VOTERS_ALL_PROBED) {
        return context->boot_ns;
    }
    return leases->accord_since != 0 ? leases->accord_since : leases->cut_short_at;
}

static void
on_answer(void *owner, OrrTime sent_ns, OrrMember *peer, const OrrPulse *answer)
{
    OrrLeases *leases = owner;
    bool is_granted =
        (answer->flags & ORR_PULSE_LEASE) != 0 && sent_ns > peer->probe.leased &&
        sent_ns > leases->renewed_at && orr_lease_length_waits(leases->context, answer) &&
        (is_forming(leases->context, sent_ns) ||
         orr_members_shares_voters(leases->context->members, peer, answer->voters_digest));

    if (is_granted) {
        orr_members_set_leased(leases->context->members, peer, sent_ns);
        peer->probe.had_unsaved_epoch = answer->reserves_epoch != 0;
        leases->lease_stale = true;
        orr_lease_note_rival(leases, answer->rival_epoch);
    }
    if ((!is_granted || leases->context->is_recovering) && urgent_since(leases) != 0 &&
        sent_ns >= urgent_since(leases)) {
        /* As a rule a claim is just on its way to one of the two, and clients wait. The time
         * until the next request doubles with each refusal. */
        leases->hurry_at =
            MIN(leases->hurry_at, sent_ns + MAX(sent_ns - urgent_since(leases), ACCORD_AGAIN));
    }
}

static const OrrProbeHooks hooks = {
    .needs_quorum = true,
    .boot = boot,
    .tick = tick,
    .fill_probe = request,
    .fill_answer = grant,
    .on_pulse = on_pulse,
    .on_answer = on_answer,
};

void
orr_leases_init(OrrLeases *leases, OrrContext *context, OrrDetector *detector)
{
    *leases = (OrrLeases){
        .context = context, .detector = detector, .hurry_at = ORR_NEVER, .unknown = true};
    orr_detector_set_hooks(detector, &hooks, leases);
}

void
orr_leases_clear(OrrLeases *leases)
{
    orr_detector_set_hooks(leases->detector, NULL, NULL);
    g_free(leases->scratch);
    g_free(leases->electors);
}

/* Voters whose last grant is older than this are asked again. */
static OrrTime
old_lease(const OrrLeases *leases, OrrTime now_ns)
{
    if (leases->accord_since != 0) {
        return leases->accord_since + 1;
    }
    return orr_lease_settled(leases) ? MAX(now_ns - leases->context->lease_length.own_ns / 2, 1)
                                     : leases->elected_at + 1;
}

static bool
ask_soon(OrrLeases *leases, OrrTime now_ns, OrrMember *peer, OrrTime soon, OrrEffects *out)
{
    bool lately = now_ns - peer->probe.sent < soon / 2 &&
                  (urgent_since(leases) == 0 || (peer->probe.sent > urgent_since(leases) &&
                                                 peer->probe.answered < peer->probe.sent));
    bool ask = peer != leases->context->members->self && orr_member_answers(peer) && !lately;

    if (ask) {
        orr_detector_probe(leases->detector, now_ns, peer, out);
    }
    return ask;
}

/* A voter that has just lost its last slots still counts: "removed" in lease.h. */
static void
ask_previous_voters(OrrLeases *leases, OrrTime now_ns, OrrTime old, OrrTime soon,
                    OrrEffects *out)
{
    const OrrMembers *members = leases->context->members;
    uint32_t count = orr_members_electors(members);

    for (uint32_t i = count - members->departed_count; i < count; i++) {
        OrrMember *voter = orr_members_elector(members, i).member;

        if (voter != NULL && voter->probe.leased < old) {
            (void)ask_soon(leases, now_ns, voter, soon, out);
        }
    }
}

/* The cluster lacks the vote of a new disk until it has compared its map with other voters
 * (node/cluster/new_disk.h), so the node does not wait for their next heartbeats. */
static void
ask_for_maps(OrrLeases *leases, OrrTime now_ns, OrrTime soon, OrrEffects *out)
{
    const OrrMembers *members = leases->context->members;
    size_t asked = 0;

    leases->hurry_at = now_ns + soon;
    for (size_t i = 0; i < members->count && asked < LEASE_ASKED_RECOVERING; i++) {
        size_t at = leases->detector->voter_cursor++ % members->count;

        if (members->keys[at].place != ORR_NO_VOTE &&
            members->list[at]->probe.same_map_at == 0) {
            asked += ask_soon(leases, now_ns, members->list[at], soon, out);
        }
    }
}

/* The detector asks only a part of many voters within a lease. That part has no majority if a
 * third of them is down, so the primary must ask the others before its lease ends. */
static bool
is_content(OrrLeases *leases, OrrTime now_ns)
{
    const OrrContext *context = leases->context;
    bool asks_all = orr_members_voters(context->members) <= ORR_VOTERS_ALL_PROBED;
    OrrTime reserve_ns = asks_all ? 0
                                  : MAX(context->lease_length.own_ns / LEASE_RESERVE,
                                        2 * orr_heartbeat_ns(context) / ORR_TICKS);

    return orr_lease_end(leases, now_ns) > now_ns + reserve_ns && orr_lease_settled(leases) &&
           leases->accord_since == 0;
}

/* A primary without a lease, or whose election is not settled, or with slots that nobody may
 * know to be its own, does not wait for its next turn: it asks the voters again soon. For an
 * accord all at once: clients wait. A primary that only has to compare its digests asks
 * one of them at a time. */
void
orr_leases_time(OrrLeases *leases, OrrTime now_ns, OrrEffects *out)
{
    OrrMembers *members = leases->context->members;
    OrrTime soon = orr_heartbeat_ns(leases->context) / LEASE_HURRY;
    OrrTime old;
    size_t most = leases->accord_since == 0 ? LEASE_ASKED_MAX : SIZE_MAX;
    bool content;
    size_t asked = 0;
    size_t passed = 0;

    orr_accord_probe_losers(leases, now_ns, out);
    leases->hurry_at = leases->context->claiming ? now_ns + soon : ORR_NEVER;
    if (leases->context->is_recovering && orr_members_is_voter(members, members->self)) {
        ask_for_maps(leases, now_ns, soon, out);
        return;
    }
    if (!orr_member_is_primary(members->self) || !orr_lease_may_ask(leases)) {
        return;
    }
    content = is_content(leases, now_ns);
    if (content && leases->detector->synced) {
        return;
    }
    leases->hurry_at = now_ns + soon;
    for (OrrMember *mate = members->self->shard->mates; mate != NULL; mate = mate->next_mate) {
        /* the previous primary is an elector, but no voter any more */
        if (mate->probe.answered == 0 ||
            (!orr_lease_settled(leases) && mate->probe.leased <= leases->elected_at)) {
            (void)ask_soon(leases, now_ns, mate, soon, out);
        }
    }
    old = content ? ORR_NEVER : old_lease(leases, now_ns);
    most = content ? 1 : most;
    for (; passed < members->count && asked < most; passed++) {
        size_t at = (leases->detector->voter_cursor + passed) % members->count;
        uint16_t place = members->keys[at].place;

        if (place != ORR_NO_VOTE && members->grants[place].leased < old) {
            asked += ask_soon(leases, now_ns, members->list[at], soon, out);
        }
    }
    leases->detector->voter_cursor += passed;
    if (!content) {
        ask_previous_voters(leases, now_ns, old, soon, out);
    }
}
