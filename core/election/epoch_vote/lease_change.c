/* lease_change.c - leases follow a changed node timeout: membership/lease_length.h. */
#include "election/epoch_vote/lease.h"

#include "membership/lease_length.h"

#include <glib.h>

#define LENGTH_MIN (50 * ORR_NS_PER_MS) /* whatever a peer says */

/* Notes the length of a peer's leases. Messages may overtake each other, so a shorter length
 * counts only in the answer to a probe that was sent after the peer last reported a longer one.
 */
static void
note_lease(OrrMember *peer, const OrrMessage *message, OrrTime now_ns)
{
    uint32_t lease_ms = MAX(message->pulse.lease_ms, message->pulse.timeout_ms);
    OrrTime sent = (OrrTime)message->pulse.probe;

    if (lease_ms >= peer->lease_ms) {
        peer->lease_ms = lease_ms;
        peer->lease_at = now_ns;
    } else if (message->type == ORR_MESSAGE_PONG && sent > peer->lease_at && sent <= now_ns) {
        peer->lease_ms = lease_ms;
        peer->lease_at = now_ns;
        peer->probe.granted_until =
            MIN(peer->probe.granted_until, now_ns + lease_ms * ORR_NS_PER_MS);
    }
}

static bool
may_have_lease(const OrrContext *context, const OrrMember *peer, OrrTime now_ns)
{
    return peer != context->members->self &&
           (orr_member_counts(peer) ||
            now_ns - peer->forgotten_at <
                ORR_LEASES_AFTER_FORGET * context->lease_length.longest_ns);
}

static bool
lacks_a_length(const OrrContext *context, OrrTime now_ns)
{
    const OrrMembers *members = context->members;

    for (size_t i = 0; i < members->count; i++) {
        if (members->list[i]->lease_ms == 0 &&
            may_have_lease(context, members->list[i], now_ns)) {
            return true;
        }
    }
    return false;
}

void
orr_lease_change_on_pulse(OrrLeases *leases, OrrTime now_ns, OrrMember *peer,
                          const OrrMessage *message)
{
    OrrContext *context = leases->context;
    OrrLeaseLength *length = &context->lease_length;
    OrrTime patience = message->pulse.patience_ms * ORR_NS_PER_MS;

    note_lease(peer, message, now_ns);
    length->longest_ns = MAX(length->longest_ns, peer->lease_ms * ORR_NS_PER_MS);
    if (patience > length->longest_ns && lacks_a_length(context, now_ns)) {
        length->longest_ns = patience;
    }
    if (patience < orr_lease_length_wanted(context)) {
        length->less_at = now_ns;
    }
    if (patience < length->own_ns &&
        leases->lease_until <= now_ns) { /* nothing depends on it */
        length->own_ns = MAX(patience, MIN(LENGTH_MIN, length->own_ns));
    }
}

/* Every member has answered a probe that was sent after that: it had heard what this node says,
 * and said what it says itself. */
static bool
all_answered(const OrrMembers *members, OrrTime since_ns)
{
    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (member != members->self && orr_member_counts(member) &&
            member->probe.answered <= since_ns) {
            return false;
        }
    }
    return true;
}

static void
note(const OrrContext *context, const char *what, OrrTime length_ns, OrrEffects *out)
{
    OrrTrace trace = orr_trace(ORR_TRACE_NOTE);
    char text[80];

    g_snprintf(text, sizeof text, "%s %u ms", what, (unsigned)(length_ns / ORR_NS_PER_MS));
    orr_trace_set_text(&trace, orr_bytes_of_string(text));
    orr_context_trace(context, out, &trace);
}

/* Longer leases, once everybody waits for their end, and a majority was asked for them. */
static bool
may_lengthen(OrrLeases *leases, OrrTime now_ns)
{
    const OrrContext *context = leases->context;
    OrrLeaseLength *length = &leases->context->lease_length;

    if (length->saved_longest_ns < orr_lease_length_wanted(context) ||
        !all_answered(context->members, length->less_at)) {
        length->asking_at = 0;
        return false;
    }
    if (length->asking_at == 0) {
        length->asking_at = now_ns;
    }
    if (!orr_lease_is_newer(leases, now_ns, length->asking_at)) {
        return false;
    }
    orr_lease_drop(leases, length->asking_at);
    return true;
}

/* The leases that this node has. */
static void
judge_own(OrrLeases *leases, OrrTime now_ns, OrrEffects *out)
{
    const OrrContext *context = leases->context;
    OrrLeaseLength *length = &leases->context->lease_length;
    OrrTime timeout = orr_lease_length_wanted(context);

    if (length->own_ns == timeout ||
        (length->own_ns > timeout ? !orr_lease_shorten(leases, now_ns, timeout)
                                  : !may_lengthen(leases, now_ns))) {
        return;
    }
    length->own_ns = timeout;
    length->asking_at = 0;
    note(context, "has leases of", timeout, out);
}

/* The longest lease of the other members. A member that has not reported since this node
 * started may have any length. */
static OrrTime
longest_told(const OrrContext *context, OrrTime now_ns)
{
    const OrrMembers *members = context->members;
    OrrTime longest_ns = context->lease_length.longest_ns;
    OrrTime longest = 0;

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (may_have_lease(context, member, now_ns)) {
            longest = MAX(longest,
                          member->lease_ms > 0 ? member->lease_ms * ORR_NS_PER_MS : longest_ns);
        }
    }
    return longest;
}

static void
judge_longest(const OrrContext *context, OrrLeaseLength *length, OrrTime now_ns,
              OrrEffects *out)
{
    OrrTime least = MAX(orr_lease_length_wanted(context), length->own_ns);
    OrrTime before = length->longest_ns;

    if (before == least) {
        return;
    }
    length->longest_ns = MAX(least, longest_told(context, now_ns));
    if (length->longest_ns < before) {
        note(context, "waits for leases of", length->longest_ns, out);
    }
}

void
orr_lease_change_time(OrrLeases *leases, OrrTime now_ns, OrrEffects *out)
{
    OrrContext *context = leases->context;

    if (ORR_PLANTED(context->settings, TIMEOUT_AT_ONCE)) {
        context->lease_length.own_ns = context->lease_length.longest_ns =
            orr_lease_length_wanted(context);
        return;
    }
    judge_own(leases, now_ns, out);
    judge_longest(context, &context->lease_length, now_ns, out);
}
