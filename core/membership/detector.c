/* detector.c - timers: whom a node probes, judges and asks, and when. */
#include "membership/detector.h"

#include "base/like.h"
#include "membership/lease_length.h"
#include "membership/members.h"

#include <glib.h>

OrrDetector *
orr_detector_new(OrrContext *context)
{
    OrrDetector *detector = g_new0(OrrDetector, 1);

    detector->context = context;
    if (context->lease_length.own_ns == 0) {
        orr_lease_length_begin(context, 0, 0);
    }
    detector->tick_at = ORR_NEVER;
    detector->quick_at = ORR_NEVER;
    return detector;
}

void
orr_detector_free(OrrDetector *detector)
{
    g_free(detector);
}

void
orr_detector_set_hooks(OrrDetector *detector, const OrrProbeHooks *hooks, void *owner)
{
    detector->hooks = hooks;
    detector->owner = owner;
}

static OrrTime
tick_ns(const OrrDetector *detector)
{
    return MAX(orr_heartbeat_ns(detector->context) / ORR_TICKS, 1);
}

void
orr_detector_boot(OrrDetector *detector, OrrTime now_ns)
{
    OrrContext *context = detector->context;

    detector->last_time = now_ns;
    detector->tick_at = now_ns + orr_rng_between(&context->rng, 0, tick_ns(detector));
    detector->cursor = orr_rng_below(&context->rng, 1u << 16);
    detector->voter_cursor = detector->cursor;
    if (detector->hooks != NULL) {
        detector->hooks->boot(detector->owner, now_ns);
    }
}

void
orr_detector_on_settings(OrrDetector *detector, OrrTime now_ns)
{
    orr_lease_length_doubt(detector->context, now_ns);
    if (detector->tick_at != ORR_NEVER) {
        detector->tick_at = MIN(detector->tick_at, now_ns + tick_ns(detector));
    }
}

OrrTime
orr_detector_deadline(const OrrDetector *detector)
{
    return MIN(detector->tick_at, detector->quick_at);
}

bool
orr_detector_synced(const OrrDetector *detector)
{
    return detector->synced;
}

/* A node that has been away itself (a pause, a long stall) must not take its own absence for
 * the silence of all the others. */
static void
forgive_own_absence(OrrDetector *detector, OrrTime now_ns)
{
    OrrMembers *members = detector->context->members;

    orr_lease_length_doubt(detector->context, now_ns);
    detector->quorum_lost_at = 0;
    for (size_t i = 0; i < members->count; i++) {
        if (members->list[i]->probe.awaiting != 0) {
            members->list[i]->probe.awaiting = now_ns;
        }
        members->list[i]->probe.refused_since = 0;
        if (members->list[i]->probe.answered != 0) {
            members->list[i]->probe.answered =
                MAX(members->list[i]->probe.answered, detector->last_time);
        }
    }
}

/* Before anyone is judged, whatever event it is that comes first after an absence. */
static void
notice_own_absence(OrrDetector *detector, OrrTime now_ns)
{
    OrrTime heartbeat = orr_heartbeat_ns(detector->context);

    if (detector->tick_at != ORR_NEVER && now_ns - detector->tick_at > heartbeat) {
        forgive_own_absence(detector, now_ns);
    }
}

/* Replicas rank themselves by their offsets, and voters compare them. Those that they know may
 * be a heartbeat old, while the election after the death of a process begins within
 * `process-grace`. */
static void
exchange_offsets(OrrDetector *detector, OrrTime now_ns, const OrrMember *dead, OrrEffects *out)
{
    const OrrMember *self = detector->context->members->self;

    if ((dead->shard != self->shard &&
         !orr_members_is_voter(detector->context->members, self)) ||
        !orr_member_is_primary(dead) || orr_imitates(detector->context->settings)) {
        return;
    }
    for (OrrMember *mate = dead->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != self && mate != dead && orr_member_answers(mate)) {
            orr_detector_probe(detector, now_ns, mate, out);
        }
    }
}

void
orr_detector_on_link(OrrDetector *detector, OrrTime now_ns, OrrMember *peer, OrrLinkState state,
                     OrrEffects *out)
{
    OrrProbe *probe = &peer->probe;

    if (state == ORR_LINK_DOWN || state == ORR_LINK_REFUSED) {
        probe->echo_first =
            0; /* gone with the link: its age says nothing of who answers next */
    }
    if (state == ORR_LINK_REFUSED && probe->moved_at != 0) {
        probe->moved_at = now_ns;
    }
    if (!detector->context->settings->process_evidence || probe->moved_at != 0) {
        return;
    }
    if (peer->state != ORR_MEMBER_ALIVE) {
        /* The verdict stands, but a move of slots need not wait for a dead process. */
        if (state == ORR_LINK_REFUSED && probe->refused_since == 0) {
            probe->refused_since = probe->refused_last = now_ns;
        } else if (state == ORR_LINK_REFUSED && probe->suspicion == ORR_SUSPICION_DEAD) {
            probe->refused_last = now_ns;
        } else if (state == ORR_LINK_REFUSED &&
                   now_ns - probe->refused_since >=
                       detector->context->settings->process_grace_ns) {
            probe->may_have_won = false; /* A lease of a vote ends with its process. */
        }
        return;
    }
    notice_own_absence(detector, now_ns);
    if (state == ORR_LINK_DOWN) {
        orr_detector_probe(detector, now_ns, peer, out); /* dead, or only the link? */
        return;
    }
    if (state != ORR_LINK_REFUSED) {
        return;
    }
    probe->refused_last = now_ns;
    if (probe->refused_since == 0) {
        probe->refused_since = now_ns;
        orr_members_watch(detector->context->members, peer);
        probe->probe_again = now_ns + detector->context->settings->process_grace_ns;
        detector->quick_at = MIN(detector->quick_at, probe->probe_again);
        orr_verdict_doubt(detector, now_ns, peer, out);
        exchange_offsets(detector, now_ns, peer, out);
    }
    orr_verdict_judge(detector, now_ns, peer, out);
}

/* Timers */

static bool
is_due(const OrrDetector *detector, const OrrMember *peer, OrrTime now_ns)
{
    OrrTime heartbeat = orr_heartbeat_ns(detector->context);

    return peer != detector->context->members->self && orr_member_counts(peer) &&
           !orr_address_is_none(&peer->address) &&
           now_ns - peer->probe.sent >= heartbeat - tick_ns(detector) / 2;
}

static size_t
probe_in_turn(OrrDetector *detector, OrrTime now_ns, size_t *cursor, size_t wanted,
              bool voters_only, OrrEffects *out)
{
    OrrMembers *members = detector->context->members;
    size_t probed = 0;

    for (size_t i = 0; i < members->count && probed < wanted; i++) {
        size_t at = *cursor < members->count ? *cursor : *cursor % members->count;

        *cursor = at + 1 < members->count ? at + 1 : 0;
        if (voters_only && members->keys[at].place == ORR_NO_VOTE) {
            continue;
        }
        if (is_due(detector, members->list[at], now_ns)) {
            orr_detector_probe(detector, now_ns, members->list[at], out);
            probed++;
        }
    }
    return probed;
}

/* A primary must hear from a majority of the voters within N: from all where they are few,
 * else from 3 of 5 within 3 of 4 of N. Of very many a few more than half will do, the lease
 * being renewed by so many small steps: one in five may be dead and it still holds. */
#define VOTERS_MANY 64u

static size_t
voters_per_tick(const OrrDetector *detector)
{
    const OrrMembers *members = detector->context->members;
    OrrTime length = detector->context->lease_length.own_ns;
    size_t voters = orr_members_voters(members);
    bool many = voters > VOTERS_MANY;
    size_t wanted = many ? voters * 11 / 20 + 1 : voters * 3 / 5 + 1;
    OrrTime window = many ? length * 7 / 8 : length * 3 / 4;
    size_t ticks = (size_t)MAX(window / tick_ns(detector), 1);

    if (!orr_member_is_primary(members->self)) {
        return 0;
    }
    return ((voters > ORR_VOTERS_ALL_PROBED ? wanted : voters) + ticks - 1) / ticks;
}

static void
watch_all(OrrMembers *members)
{
    for (size_t i = 0; i < members->count; i++) {
        orr_members_watch(members, members->list[i]);
    }
}

static bool
needs_watching(const OrrMember *peer)
{
    return orr_member_counts(peer) &&
           (peer->probe.awaiting != 0 || peer->probe.refused_since != 0 ||
            peer->probe.suspicion != ORR_SUSPICION_NONE || peer->probe.withdrawals > 0 ||
            peer->probe.slow);
}

/* All others have answered their last probe, and nothing is to be said of them. The doubtful
 * are probed each heartbeat whatever the size of the cluster. */
static void
judge_watched(OrrDetector *detector, OrrTime now_ns, OrrEffects *out)
{
    OrrMembers *members = detector->context->members;
    size_t count = members->watched_count; /* whoever is added is new, and not due */

    for (size_t i = 0; i < count; i++) {
        OrrMember *peer = members->watched[i];

        if (peer->probe.slow &&
            peer->probe.reports != NULL) { /* An accuser that restarts withdraws nothing. */
            orr_verdict_count_slow(detector, now_ns, peer, out);
        }
        if (peer != members->self && orr_member_counts(peer)) {
            orr_verdict_judge(detector, now_ns, peer, out);
            if (peer->probe.awaiting != 0 && peer->state == ORR_MEMBER_ALIVE &&
                is_due(detector, peer, now_ns)) {
                orr_detector_probe(detector, now_ns, peer, out);
            }
        }
    }
    orr_members_watch_only(members, needs_watching);
}

/* One's own shard is probed each heartbeat, too. */
static void
probe_mates(OrrDetector *detector, OrrTime now_ns, OrrEffects *out)
{
    const OrrMembers *members = detector->context->members;

    for (OrrMember *mate = members->self->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (is_due(detector, mate, now_ns)) {
            orr_detector_probe(detector, now_ns, mate, out);
        }
    }
}

static bool
has_heard_all_voters(const OrrMembers *members)
{
    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (member != members->self && member->pulse_at == 0 &&
            orr_members_is_voter(members, member)) {
            return false;
        }
    }
    return true;
}

/* Where all members vote, the others do not take a new voter's word. So it settles after them,
 * or they might hear of its next FORGET first, and need the previous voters for that, too. */
static OrrTime
settling_ns(const OrrContext *context)
{
    bool is_last = orr_members_vote_in_person(context->members) &&
                   orr_members_is_new_voter(context->members);

    return context->lease_length.longest_ns + (is_last ? 2 * orr_heartbeat_ns(context) : 0);
}

static void
settle_voters(OrrDetector *detector, OrrTime now_ns)
{
    OrrMembers *members = detector->context->members;
    bool was_settled = orr_members_is_settled(members);

    if (detector->synced) {
        orr_members_watch_when_formed(members, detector->context->slotmap);
    }
    members->self->probe.was_new_voter |= orr_members_is_new_voter(members);
    if (!orr_members_has_unsaved_departures(members)) { /* The node would count itself. */
        orr_members_firm_up(members, now_ns, settling_ns(detector->context));
    }
    if (!orr_members_vote_in_person(members)) { /* An old voter has seen every change. */
        detector->knows_new_voters |=
            orr_members_is_voter(members, members->self) && !members->self->probe.was_new_voter;
    } else if (!detector->knows_new_voters && orr_members_is_settled(members)) {
        detector->knows_new_voters =
            !was_settled || (members->seats_watched && has_heard_all_voters(members));
    }
}

static void
tick(OrrDetector *detector, OrrTime now_ns, OrrEffects *out)
{
    OrrMembers *members = detector->context->members;
    size_t fanout = MAX(detector->context->settings->probe_fanout, 1);
    size_t wanted = (fanout + ORR_TICKS - 1) / ORR_TICKS;

    if (orr_watches_slowness(detector->context->settings)) {
        watch_all(members); /* how slow somebody is shows without any silence */
    }
    settle_voters(detector, now_ns);
    if (detector->hooks != NULL) {
        detector->hooks->tick(detector->owner, now_ns, out);
    } else { /* without leases a changed timeout applies at once */
        OrrLeaseLength *length = &detector->context->lease_length;

        length->own_ns = length->longest_ns = orr_lease_length_wanted(detector->context);
    }
    orr_quorum_time(detector, now_ns, out);
    judge_watched(detector, now_ns, out);
    probe_mates(detector, now_ns, out);
    probe_in_turn(detector, now_ns, &detector->cursor, wanted, false, out);
    if (members->count > fanout) {
        probe_in_turn(detector, now_ns, &detector->voter_cursor, voters_per_tick(detector),
                      true, out);
    }
}

static void
look_again(OrrDetector *detector, OrrTime now_ns, OrrEffects *out)
{
    OrrMembers *members = detector->context->members;

    detector->quick_at = ORR_NEVER;
    for (size_t i = 0; i < members->watched_count; i++) {
        OrrMember *peer = members->watched[i];
        OrrProbe *probe = &peer->probe;

        if (probe->probe_again <= now_ns) {
            probe->probe_again = ORR_NEVER;
            if (peer->state == ORR_MEMBER_ALIVE && probe->refused_since != 0) {
                probe->probe_again = now_ns + MAX(detector->context->settings->process_grace_ns,
                                                  10 * ORR_NS_PER_MS);
                orr_detector_probe(detector, now_ns, peer, out);
            }
        }
        detector->quick_at = MIN(detector->quick_at, probe->probe_again);
    }
}

void
orr_detector_time(OrrDetector *detector, OrrTime now_ns, OrrEffects *out)
{
    bool ticks = now_ns >= detector->tick_at;

    notice_own_absence(detector, now_ns);
    if (now_ns >= detector->quick_at) {
        look_again(detector, now_ns, out);
    }
    if (ticks) {
        tick(detector, now_ns, out);
        detector->last_time = now_ns;
        detector->tick_at = now_ns + tick_ns(detector);
    }
    orr_detector_check_invariants(detector, ticks);
}
