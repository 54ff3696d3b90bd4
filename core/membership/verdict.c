/* verdict.c - from silence to a verdict: suspicion by one, reports, the majority. */
#include "membership/detector.h"

#include "base/like.h"
#include "membership/members.h"
#include "membership/tell.h"

#include <glib.h>

/* Silence of a node timeout: since the last probe that was answered, or, where the peer is
 * probed rarely, since a heartbeat before the first that was not. */
static bool
is_silent(const OrrDetector *detector, OrrTime now_ns, const OrrMember *peer)
{
    const OrrContext *context = detector->context;
    const OrrProbe *probe = &peer->probe;
    OrrTime overdue;

    if (probe->awaiting == 0) {
        return false;
    }
    overdue = now_ns - MAX(probe->answered, probe->awaiting - orr_heartbeat_ns(context)) -
              context->settings->node_timeout_ns;
    return overdue >= 0 &&
           (!orr_imitates(context->settings) || overdue >= orr_like_ping_delay(context, peer));
}

/* Refused twice, a grace apart, and no answer between: one refusal may be old news of a process
 * that is up again. */
static bool
is_dead_process(const OrrDetector *detector, const OrrMember *peer)
{
    return detector->context->settings->process_evidence && peer->probe.refused_since != 0 &&
           peer->probe.refused_last - peer->probe.refused_since >=
               detector->context->settings->process_grace_ns;
}

/* Reports */

/* The voters that count reports about a node are those that a hash of both ids ranks first: all
 * agree on them without a word, and no voter counts for everybody. */
static size_t
pick_witnesses(const OrrMembers *members, const OrrId *accused, OrrMember **witnesses)
{
    return orr_members_pick_voters(members, accused, witnesses, ORR_WITNESSES);
}

static void
send_report(OrrDetector *detector, const OrrMember *to, const OrrMember *accused,
            OrrEffects *out)
{
    OrrMessage message = {.type = ORR_MESSAGE_REPORT};

    if (to == detector->context->members->self) {
        return;
    }
    message.report.accused = accused->id;
    message.report.incarnation = accused->incarnation;
    message.report.suspicion = accused->probe.suspicion == ORR_SUSPICION_FENCED
                                   ? ORR_SUSPICION_SILENT
                                   : accused->probe.suspicion;
    message.report.latency_ns = accused->probe.latency_ns;
    orr_tell_member(detector->context->sender, out, to, &message);
}

static void
report(OrrDetector *detector, OrrTime now_ns, OrrMember *accused, OrrEffects *out)
{
    OrrMembers *members = detector->context->members;
    OrrMember *witnesses[ORR_WITNESSES];
    size_t count;

    accused->probe.reported = now_ns;
    if (!orr_members_is_voter(members, members->self)) {
        return;
    }
    count = pick_witnesses(members, &accused->id, witnesses);
    for (size_t i = 0; i < count; i++) {
        send_report(detector, witnesses[i], accused, out);
    }
    for (const OrrMember *mate = accused->shard->mates; mate != NULL; mate = mate->next_mate) {
        bool told = false;

        for (size_t k = 0; k < count; k++) {
            told |= witnesses[k] == mate;
        }
        if (orr_member_answers(mate) && !told &&
            (mate != accused || accused->probe.suspicion == ORR_SUSPICION_SLOW ||
             accused->probe.suspicion == ORR_SUSPICION_NONE)) {
            send_report(detector, mate, accused, out);
        }
    }
}

/* The first packet of Valkey or Redis to a peer that is back carries all its suspicions. So
 * primaries that were all cut off from each other declare each other failed when that ends. */
static void
share_suspicions(OrrDetector *detector, const OrrMember *to, OrrEffects *out)
{
    const OrrMembers *members = detector->context->members;

    for (size_t i = 0;
         orr_members_is_voter(members, members->self) && i < members->watched_count; i++) {
        const OrrMember *accused = members->watched[i];

        if (accused != to && accused->state == ORR_MEMBER_ALIVE &&
            accused->probe.suspicion == ORR_SUSPICION_SILENT) {
            send_report(detector, to, accused, out);
        }
    }
}

/* Where but few of many members vote, gossip takes its time to find them: they are told. */
static void
tell_voters(OrrDetector *detector, const OrrFact *doubt, OrrEffects *out)
{
    const OrrMembers *members = detector->context->members;
    bool named = members->voters_named;

    for (uint32_t i = 0; i < (named ? members->voters : members->seat_count); i++) {
        const OrrMember *voter = named
                                     ? members->grants[i].voter
                                     : orr_members_primary_of(members, members->seats[i].shard);

        if (voter != NULL && voter != members->self && voter->state == ORR_MEMBER_ALIVE &&
            !orr_id_equal(&voter->id, &doubt->doubt.id)) {
            orr_gossip_send(detector->context->gossip, &voter->address, doubt, 1, out);
        }
    }
}

/* Whoever finds a node silent says so; but not he who only looked because others had doubts. */
void
orr_verdict_doubt(OrrDetector *detector, OrrTime now_ns, OrrMember *peer, OrrEffects *out)
{
    OrrMembers *members = detector->context->members;
    OrrMember *witnesses[ORR_WITNESSES];
    OrrFact fact = {.kind = ORR_FACT_DOUBT};
    size_t count;

    if (peer->probe.doubted != 0 &&
        now_ns - peer->probe.doubted <= orr_heartbeat_ns(detector->context)) {
        return;
    }
    peer->probe.doubted = now_ns;
    fact.doubt.id = peer->id;
    fact.doubt.incarnation = peer->incarnation;
    orr_gossip_tell(detector->context->gossip, &fact);
    if (orr_members_could_vote(members) > orr_members_voters(members) ||
        (members->voters_named && members->voters > 2 * ORR_WITNESSES &&
         members->counting > members->voters)) {
        tell_voters(detector, &fact, out);
        return;
    }
    count = pick_witnesses(members, &peer->id, witnesses);
    for (size_t i = 0; i < count; i++) {
        if (witnesses[i] != members->self) {
            orr_gossip_send(detector->context->gossip, &witnesses[i]->address, &fact, 1, out);
        }
    }
}

/* The majority */

/* How many distinct voters accuse the peer of this, within the life of a report. An owner that
 * says itself that it cannot serve is one of them; it says so with each probe. */
static uint32_t
accusers(const OrrDetector *detector, OrrTime now_ns, const OrrMember *peer, bool of_slowness)
{
    const OrrMembers *members = detector->context->members;
    OrrTime life = ORR_REPORT_LIFE * detector->context->settings->node_timeout_ns;
    uint32_t count = 0;

    for (size_t i = 0; i < orr_reports_count(peer->probe.reports); i++) {
        const OrrAccusation *accusation = orr_reports_get(peer->probe.reports, i);
        const OrrMember *accuser = orr_members_find(members, &accusation->accuser);
        bool slow = accusation->suspicion == ORR_SUSPICION_SLOW;

        if (accuser != NULL && slow == of_slowness &&
            accusation->incarnation == peer->incarnation &&
            now_ns - accusation->at_ns <= (accuser == peer ? life / ORR_REPORT_LIFE : life) &&
            orr_members_is_voter(members, accuser)) {
            count++;
        }
    }
    return count;
}

void
orr_verdict_count_slow(OrrDetector *detector, OrrTime now_ns, OrrMember *peer, OrrEffects *out)
{
    uint32_t majority = orr_members_majority(detector->context->members);
    bool slow = orr_reports_count(peer->probe.reports) >= majority &&
                accusers(detector, now_ns, peer, true) >= majority;

    if (slow != peer->probe.slow) {
        OrrTrace trace = orr_trace(slow ? ORR_TRACE_SLOW : ORR_TRACE_SLOW_OVER);

        peer->probe.slow = slow;
        orr_members_watch(detector->context->members, peer);
        trace.other = peer->id;
        trace.value = peer->probe.latency_ns;
        orr_context_trace(detector->context, out, &trace);
    }
}

static void
count_accusers(OrrDetector *detector, OrrTime now_ns, OrrMember *peer, OrrEffects *out)
{
    OrrContext *context = detector->context;
    uint32_t majority = orr_members_majority(context->members);
    uint32_t count;
    OrrFact fact;

    if (peer->probe.reports == NULL) {
        return;
    }
    orr_verdict_count_slow(detector, now_ns, peer, out);
    if (peer->state != ORR_MEMBER_ALIVE || peer == context->members->self) {
        return;
    }
    if (ORR_PLANTED(context->settings, FAIL_BY_ONE_REPORT)) {
        majority = 1;
    }
    if (orr_reports_count(peer->probe.reports) < majority) {
        return;
    }
    count = accusers(detector, now_ns, peer, false);
    if (count < majority) {
        return;
    }

    OrrTrace trace = orr_trace(ORR_TRACE_FAILED);

    trace.other = peer->id;
    trace.count = count;
    trace.value = majority;
    orr_context_trace(context, out, &trace);
    orr_members_set_state(context->members, peer, ORR_MEMBER_FAILED);
    peer->ban_until = now_ns;
    fact = orr_member_fact(peer, now_ns);
    orr_gossip_shout(context->gossip, &fact, 1, out);
}

static void
put_report(OrrDetector *detector, OrrTime now_ns, OrrMember *peer, const OrrId *accuser,
           uint64_t incarnation, OrrSuspicion suspicion, OrrEffects *out)
{
    if (peer->probe.reports == NULL) {
        if (suspicion == ORR_SUSPICION_NONE) {
            return;
        }
        peer->probe.reports = orr_reports_new();
    }
    orr_reports_put(peer->probe.reports, accuser, incarnation, suspicion, now_ns);
    count_accusers(detector, now_ns, peer, out);
}

void
orr_detector_on_report(OrrDetector *detector, OrrTime now_ns, OrrMember *accuser,
                       const OrrReport *report_in, OrrEffects *out)
{
    OrrMember *peer = orr_members_find(detector->context->members, &report_in->accused);

    if (peer == NULL || report_in->incarnation != peer->incarnation) {
        return; /* about a life that is over */
    }
    if (accuser == peer && ORR_PLANTED(detector->context->settings, ONE_WAY_LIVENESS)) {
        return;
    }
    if (accuser == peer) {
        peer->probe.fenced_at = report_in->suspicion == ORR_SUSPICION_NONE ? 0 : now_ns;
        orr_members_watch(detector->context->members, peer); /* judged with the next tick */
    } else if (report_in->suspicion == ORR_SUSPICION_SILENT ||
               report_in->suspicion == ORR_SUSPICION_DEAD) {
        orr_detector_on_doubt(detector, now_ns, peer, out);
    }
    put_report(detector, now_ns, peer, &accuser->id, report_in->incarnation,
               report_in->suspicion, out);
    orr_detector_check_invariants(detector, false);
}

/* One's own suspicion */

static const char *
suspicion_text(OrrSuspicion suspicion)
{
    switch (suspicion) {
    case ORR_SUSPICION_NONE:
        return "none";
    case ORR_SUSPICION_SILENT:
        return "silent";
    case ORR_SUSPICION_DEAD:
        return "its host refuses connections";
    case ORR_SUSPICION_SLOW:
        return "slow";
    case ORR_SUSPICION_FENCED:
        return "no majority answers it";
    }
    return "unknown";
}

/* A withdrawal is a datagram, too: where one is lost, reports that nobody holds any more make a
 * majority with the next one. So it is told a few times, as accusations are. */
#define WITHDRAWALS 3u

/* The only place where a suspicion of this node's own changes. */
static void
move(OrrDetector *detector, OrrTime now_ns, OrrMember *peer, OrrSuspicion to, OrrEffects *out)
{
    OrrContext *context = detector->context;
    OrrMembers *members = context->members;
    OrrTrace trace =
        orr_trace(to == ORR_SUSPICION_NONE ? ORR_TRACE_TRUSTED : ORR_TRACE_SUSPECTED);

    orr_members_set_suspicion(members, peer, to);
    orr_members_watch(members, peer);
    peer->probe.withdrawals = to == ORR_SUSPICION_NONE ? WITHDRAWALS : 0;
    trace.other = peer->id;
    if (to != ORR_SUSPICION_NONE) {
        orr_trace_set_text(&trace, orr_bytes_of_string(suspicion_text(to)));
    }
    if (to == ORR_SUSPICION_NONE || peer->state != ORR_MEMBER_FAILED) { /* else it is no news */
        orr_context_trace(context, out, &trace);
    }
    if (to == ORR_SUSPICION_SILENT && orr_imitates(context->settings)) {
        /* The report is repeated half a heartbeat after this moment. */
        peer->probe.reported =
            now_ns + orr_like_gossip_delay(context) - orr_heartbeat_ns(context) / 2;
        return;
    }
    report(detector, now_ns, peer, out);
    if (orr_members_is_voter(members, members->self)) {
        put_report(detector, now_ns, peer, &members->self->id, peer->incarnation, to, out);
    }
}

static OrrSuspicion
judge(OrrDetector *detector, OrrTime now_ns, OrrMember *peer)
{
    if (is_dead_process(detector, peer)) {
        orr_slowness_forget(&peer->probe, now_ns);
        return ORR_SUSPICION_DEAD;
    }
    if (is_silent(detector, now_ns, peer)) {
        orr_slowness_forget(&peer->probe, now_ns);
        return ORR_SUSPICION_SILENT;
    }
    if (peer->probe.fenced_at != 0 && orr_member_is_primary(peer) &&
        now_ns - peer->probe.fenced_at <= detector->context->settings->node_timeout_ns) {
        return ORR_SUSPICION_FENCED;
    }
    if (orr_slowness_shows(detector, now_ns, peer)) {
        return ORR_SUSPICION_SLOW;
    }
    return ORR_SUSPICION_NONE;
}

void
orr_verdict_judge(OrrDetector *detector, OrrTime now_ns, OrrMember *peer, OrrEffects *out)
{
    OrrTime heartbeat = orr_heartbeat_ns(detector->context);
    OrrProbe *probe = &peer->probe;
    OrrSuspicion suspicion = judge(detector, now_ns, peer);

    if (suspicion != probe->suspicion) {
        move(detector, now_ns, peer, suspicion, out);
    } else if (suspicion != ORR_SUSPICION_NONE && peer->state == ORR_MEMBER_ALIVE &&
               now_ns - probe->reported >= heartbeat / 2) {
        report(detector, now_ns, peer,
               out); /* a report may have been lost, or a voter is new */
        if (orr_members_is_voter(detector->context->members,
                                 detector->context->members->self)) {
            put_report(detector, now_ns, peer, &detector->context->members->self->id,
                       peer->incarnation, suspicion, out);
        }
    }
    if (probe->withdrawals > 0 && now_ns - probe->reported >= heartbeat / 2) {
        probe->withdrawals--;
        report(detector, now_ns, peer, out);
    }
    if (probe->awaiting != 0 && peer->state == ORR_MEMBER_ALIVE &&
        now_ns - probe->awaiting > heartbeat &&
        now_ns - probe->awaiting <= heartbeat + heartbeat / ORR_TICKS) {
        orr_verdict_doubt(detector, now_ns, peer, out);
    }
}

void
orr_verdict_answered(OrrDetector *detector, OrrTime now_ns, OrrMember *peer, OrrEffects *out)
{
    if (peer->probe.suspicion == ORR_SUSPICION_SILENT ||
        peer->probe.suspicion == ORR_SUSPICION_DEAD) {
        if (orr_imitates(detector->context->settings)) {
            share_suspicions(detector, peer, out);
        }
        orr_verdict_judge(detector, now_ns, peer, out);
    }
}

bool
orr_detector_process_dead(const OrrDetector *detector, const OrrMember *member)
{
    (void)detector;
    /* The suspicion outlasts the news of a restart, but the new process may get a lease. */
    return member->probe.suspicion == ORR_SUSPICION_DEAD && member->probe.refused_since != 0;
}

/* A new incarnation is not accused for the old one. But other nodes that hear the member prove
 * nothing about the link from here: a silent member stays suspected until it answers. */
void
orr_member_forget_evidence(OrrMember *member, const OrrSettings *settings, OrrTime now_ns,
                           bool moved)
{
    member->probe.fenced_at = 0;
    member->probe.refused_since = 0;
    if (member->probe.reports != NULL) {
        orr_reports_clear(member->probe.reports);
    }
    if (!moved && member->probe.suspicion == ORR_SUSPICION_SILENT &&
        !ORR_PLANTED(settings, HEARD_IS_WELL)) {
        member->probe.reported = now_ns + settings->node_timeout_ns;
        return;
    }
    member->probe.awaiting = 0;
    member->probe.probe_again = ORR_NEVER;
}
