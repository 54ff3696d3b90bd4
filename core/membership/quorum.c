/* quorum.c - whether a majority of the voters answers this node; and an owner without one.
 *
 * Being alive for somebody is not being able to serve. An owner that no majority of the voters
 * answers has no lease, and its shard needs another, whoever still hears this one:
 *
 *   - The owner itself says so, with each probe that it sends. Members that hear it accuse it
 *     then as those do that do not: else the few who are cut off from it are no majority.
 *   - It does not refute a verdict before a majority has answered probes sent after it heard of
 *     the verdict. A single neighbour that passes the verdict on proves nothing.
 *   - It votes for its successor, for its own vote may be the one that the majority needs; and
 *     does not count on this vote itself while the promise lasts.
 *
 * Departure: in Redis Cluster a node that hears a failed primary takes the verdict back by
 * itself, after a while (clearNodeFailureIfNeeded()).
 */
#include "membership/detector.h"

#include "base/like.h"
#include "membership/tell.h"

#include <glib.h>

#define ASKED_AT_ONCE 64u /* voters; the others are asked in their turn */

static bool
is_owner(const OrrDetector *detector)
{
    const OrrContext *context = detector->context;
    const OrrMember *self = context->members->self;

    return orr_member_is_primary(self) && self->shard->slot_count > 0 &&
           detector->hooks != NULL && detector->hooks->needs_quorum &&
           !ORR_NAIVE(context->settings, HEARD_IS_WELL);
}

/* True if a majority, this node included where it votes, has answered probes sent since then.
 */
static bool
majority_answered(const OrrDetector *detector, OrrTime since_ns)
{
    const OrrMembers *members = detector->context->members;
    uint32_t majority = orr_members_majority(members);
    uint32_t electors = orr_members_electors(members);
    uint32_t count = 0;

    for (size_t i = 0; i < members->voters && count < majority; i++) {
        const OrrMember *voter = members->grants[i].voter;

        count += voter == members->self || voter->probe.answered >= since_ns;
    }
    if (count < orr_members_majority_now(members)) {
        return false;
    }
    /* This node takes a peer's word that a change is settled only if their records are equal,
     * and they differ until it has refuted its failure. */
    if (members->departed_count > 0 && detector->settled_at > MAX(since_ns, 0)) {
        return true;
    }
    /* While the voters change, `majority` is one of the previous voters, too. */
    for (uint32_t i = electors - members->departed_count; i < electors; i++) {
        const OrrMember *voter = orr_members_elector(members, i).member;

        count += voter != NULL && (voter == members->self || voter->probe.answered >= since_ns);
    }
    return count >= majority;
}

/* Silence that lasts for two ticks: after an absence of its own the first answers are on their
 * way. But it ends with an answer, or when others vote. */
bool
orr_detector_lost_quorum(const OrrDetector *detector, OrrTime now_ns)
{
    return detector->quorum_lost_at != 0 && is_owner(detector) &&
           now_ns - detector->quorum_lost_at >= orr_heartbeat_ns(detector->context) / 2 &&
           !majority_answered(detector, now_ns - detector->context->lease_length.own_ns);
}

static void
tell(const OrrDetector *detector, const OrrMember *to, OrrSuspicion suspicion, OrrEffects *out)
{
    const OrrMember *self = detector->context->members->self;
    OrrMessage message = {.type = ORR_MESSAGE_REPORT};

    message.report.accused = self->id;
    message.report.incarnation = self->incarnation;
    message.report.suspicion = suspicion;
    orr_tell_member(detector->context->sender, out, to, &message);
}

static void
for_voters(OrrDetector *detector, OrrTime now_ns, bool probe, OrrEffects *out)
{
    const OrrMembers *members = detector->context->members;
    size_t told = 0;

    for (size_t i = 0; i < members->voters && told < ASKED_AT_ONCE; i++) {
        OrrMember *voter = members->grants[i].voter;

        if (voter == members->self || !orr_member_answers(voter)) {
            continue;
        }
        if (probe) {
            orr_detector_probe(detector, now_ns, voter, out);
        } else {
            tell(detector, voter, ORR_SUSPICION_NONE, out);
        }
        told++;
    }
}

void
orr_quorum_time(OrrDetector *detector, OrrTime now_ns, OrrEffects *out)
{
    OrrTime length = detector->context->lease_length.own_ns;
    bool lost = is_owner(detector) && now_ns - detector->context->boot_ns > length &&
                !majority_answered(detector, now_ns - length);

    if (!lost && detector->quorum_lost_at != 0) {
        for_voters(detector, now_ns, false, out); /* else it is over by itself, later */
    }
    if (!lost) {
        detector->quorum_lost_at = 0;
    } else if (detector->quorum_lost_at == 0) {
        detector->quorum_lost_at = now_ns;
    }
}

void
orr_quorum_probe(const OrrDetector *detector, OrrTime now_ns, const OrrMember *peer,
                 OrrEffects *out)
{
    if (orr_detector_lost_quorum(detector, now_ns)) {
        tell(detector, peer, ORR_SUSPICION_SILENT, out);
    }
}

bool
orr_detector_accused(OrrDetector *detector, OrrTime now_ns, OrrEffects *out)
{
    uint64_t incarnation = detector->context->members->self->incarnation;

    if (!is_owner(detector)) {
        return true;
    }
    if (detector->accused_at == 0 || detector->accused_in != incarnation) {
        detector->accused_at = now_ns;
        detector->accused_in = incarnation;
        for_voters(detector, now_ns, true, out);
    }
    return orr_detector_acquitted(detector);
}

bool
orr_detector_acquitted(OrrDetector *detector)
{
    bool same = detector->accused_in == detector->context->members->self->incarnation;

    if (detector->accused_at == 0 || /* as nearly always */
        (same && is_owner(detector) && !majority_answered(detector, detector->accused_at))) {
        return false;
    }
    detector->accused_at = 0;
    return same;
}
