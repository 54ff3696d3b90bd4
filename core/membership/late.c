/* late.c - old news: messages that a link held back, or that were on their way for minutes.
 *
 * A report, a vote request and a hand-over say how things are now. Taken later they depose
 * owners that are well, pause them for nothing, or let a replica take over from one that has
 * long gone on. Clocks of hosts differ, so a message cannot say when it was sent. But a node
 * knows when it sent a probe, and two things follow:
 *
 *   one frame that is late, on a link that is well: it carries the clock reading of the latest
 *       probe that its sender had heard (OrrMessage.as_of_ns). The sender has answered later
 *       ones, a node timeout ago and more: so it said this before. Members of the first release
 *       do not tell.
 *   a link that was jammed: the peer was silent, and now frames come. What they say may be of
 * any age until the peer has answered a probe that was sent after its return. A peer that can
 * be heard, and hears nothing itself, never does; so its reports count again after a heartbeat,
 *       in which a peer that hears would have taken back those that are wrong.
 *
 * Votes need none of this: they name an epoch, which nobody asks for twice. Leases and echoes
 * answer a probe of this node's, and name it. Moves are ordered by version.
 */
#include "membership/detector.h"

#include "base/like.h"

#include <glib.h>

static bool
is_naive(const OrrDetector *detector)
{
    return ORR_NAIVE(detector->context->settings, OLD_NEWS_COUNTS);
}

/* A probe has waited for its answer for that long. */
static bool
owes_answer(const OrrProbe *probe, OrrTime now_ns, OrrTime patience_ns)
{
    return probe->awaiting != 0 && now_ns - probe->awaiting >= patience_ns;
}

void
orr_late_answered(const OrrDetector *detector, OrrProbe *probe)
{
    if (probe->answered - probe->proving >= detector->context->settings->node_timeout_ns) {
        probe->proven = probe->proving;
        probe->proving = probe->answered;
    }
}

void
orr_late_heard(OrrDetector *detector, OrrTime now_ns, OrrMember *peer, OrrEffects *out)
{
    OrrTime timeout = detector->context->settings->node_timeout_ns;
    OrrProbe *probe = &peer->probe;
    bool was_silent =
        now_ns - probe->heard >= timeout && owes_answer(probe, now_ns, timeout / 2);
    bool was_away = now_ns > detector->tick_at &&
                    now_ns - detector->tick_at > orr_heartbeat_ns(detector->context);

    probe->heard = now_ns;
    if (was_silent || was_away) {
        probe->back = now_ns;
    }
    if (was_silent && peer->state == ORR_MEMBER_ALIVE && !is_naive(detector)) {
        orr_detector_probe(detector, now_ns, peer, out); /* so that it can prove it soon */
    }
}

bool
orr_detector_is_late(const OrrDetector *detector, OrrTime now_ns, const OrrMember *peer,
                     const OrrMessage *message)
{
    const OrrProbe *probe = &peer->probe;
    bool returned = probe->back != 0 && probe->answered < probe->back;

    if (is_naive(detector)) {
        return false;
    }
    switch ((int)orr_message_body(message->type)) {
    case ORR_BODY_REPORT:
        returned = returned && now_ns - probe->back <= orr_heartbeat_ns(detector->context);
        break;
    case ORR_BODY_VOTE_REQUEST:
    case ORR_BODY_HANDOVER:
        break;
    default:
        return false;
    }
    return returned || (message->as_of_ns != 0 && message->as_of_ns < probe->proven);
}
