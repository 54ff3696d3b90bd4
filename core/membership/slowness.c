/* slowness.c - a node that answers its probes, and does its work late: echoes that are timed.
 */
#include "membership/detector.h"

#include <glib.h>

#define USUAL_FACTOR 5 /* times the median of all is late */
#define ECHO_WORK 32u  /* frames that a node found slow has to take in ahead of an echo */

/* A peer that does not answer its probes either is gone or cut off, whatever becomes of it: how
 * quick it is shows when it is back. */
static bool
is_away(const OrrDetector *detector, OrrTime now_ns, const OrrMember *peer)
{
    const OrrProbe *probe = &peer->probe;

    return probe->suspicion == ORR_SUSPICION_SILENT || probe->suspicion == ORR_SUSPICION_DEAD ||
           (probe->awaiting != 0 &&
            now_ns - probe->awaiting > orr_heartbeat_ns(detector->context));
}

/* A slow node that was relieved of its work looks well: before it is believed it is given some,
 * ahead of the echo that is timed. */
static void
send_work(const OrrDetector *detector, const OrrMember *peer, OrrEffects *out)
{
    OrrMessage message = {.type = ORR_MESSAGE_ECHO, .echo = 0};

    for (unsigned i = 0; i < ECHO_WORK; i++) {
        orr_sender_send(detector->context->sender, out, &peer->address, &message);
    }
}

/* One with each probe, for any may be lost: the age of the first that is not back counts. Who
 * is away gets none: it would find it when it is back. */
void
orr_slowness_probe(const OrrDetector *detector, OrrTime now_ns, OrrMember *peer,
                   OrrEffects *out)
{
    OrrMessage message;
    OrrProbe *probe = &peer->probe;

    if (!orr_watches_slowness(detector->context->settings) || is_away(detector, now_ns, peer)) {
        return;
    }
    if (probe->echo_first == 0) {
        probe->echo_first = now_ns;
        if (probe->slow || probe->suspicion == ORR_SUSPICION_SLOW) {
            send_work(detector, peer, out);
        }
    }
    probe->echo_last = now_ns;
    orr_message_begin(&message, ORR_MESSAGE_ECHO, 0);
    message.echo = (uint64_t)now_ns;
    orr_sender_send(detector->context->sender, out, &peer->address, &message);
}

static int
compare_u64(const void *a, const void *b, void *unused)
{
    (void)unused;

    uint64_t x = *(const uint64_t *)a;
    uint64_t y = *(const uint64_t *)b;

    return x < y ? -1 : x > y;
}

static uint64_t
median_latency(const OrrMembers *members)
{
    g_autofree uint64_t *latencies = g_new(uint64_t, members->count + 1);
    size_t count = 0;

    for (size_t i = 0; i < members->count; i++) {
        if (members->list[i]->probe.latency_ns > 0 &&
            members->list[i]->state == ORR_MEMBER_ALIVE) {
            latencies[count++] = members->list[i]->probe.latency_ns;
        }
    }
    g_qsort_with_data(latencies, (gint)count, sizeof latencies[0], compare_u64, NULL);
    return count == 0 ? 0 : latencies[count / 2];
}

/* What takes longer than this is late. The median is looked for only where it matters. */
static uint64_t
late_beyond(const OrrDetector *detector, uint64_t took)
{
    uint64_t threshold = (uint64_t)detector->context->settings->slow_threshold_ns;

    return took <= threshold
               ? threshold
               : MAX(threshold, USUAL_FACTOR * median_latency(detector->context->members));
}

/* The smoothed latency, or the age of the first echo still out. */
static uint64_t
latency_now(const OrrMember *peer, OrrTime now_ns)
{
    OrrTime first = peer->probe.echo_first;
    uint64_t open =
        first == 0 || now_ns < peer->probe.stalled_until ? 0 : (uint64_t)(now_ns - first);

    return MAX(peer->probe.latency_ns, open);
}

bool
orr_slowness_shows(const OrrDetector *detector, OrrTime now_ns, OrrMember *peer)
{
    const OrrSettings *settings = detector->context->settings;
    OrrProbe *probe = &peer->probe;
    uint64_t latency = latency_now(peer, now_ns);

    if (!orr_watches_slowness(settings)) {
        return false;
    }
    if (is_away(detector, now_ns, peer)) {
        orr_slowness_forget(probe, now_ns);
        return probe->suspicion == ORR_SUSPICION_SLOW;
    }
    if (latency <= late_beyond(detector, latency)) {
        if (probe->fast_since == 0) {
            probe->fast_since = now_ns;
        }
        if (probe->suspicion == ORR_SUSPICION_SLOW &&
            now_ns - probe->fast_since < settings->slow_return_ns) {
            return true; /* well for a moment is not well again: no flapping */
        }
        probe->slow_since = 0;
        return false;
    }
    probe->fast_since = 0;
    if (probe->slow_since == 0) {
        probe->slow_since = now_ns;
    }
    return now_ns - probe->slow_since >= settings->slow_window_ns;
}

/* After an outage only newer echoes are timed. They travel on a connection, unlike probes, and
 * its next retransmission may take as long again as the outage. */
void
orr_slowness_forget(OrrProbe *probe, OrrTime now_ns)
{
    if (probe->awaiting != 0) {
        probe->stalled_until = now_ns + 2 * (now_ns - probe->awaiting);
    }
    probe->slow_since = 0;
    probe->echo_first = 0;
}

/* However late a single echo is (either side may have stalled, or a frame was sent anew), it
 * counts for no more than twice what is late: one alone makes nobody slow. */
static void
note_latency(const OrrDetector *detector, OrrProbe *probe, uint64_t took)
{
    uint64_t counted = MIN(took, 2 * late_beyond(detector, took));

    probe->latency_ns =
        probe->latency_ns == 0 ? counted : (probe->latency_ns * 3 + counted) / 4;
}

void
orr_detector_on_echo(OrrDetector *detector, OrrTime now_ns, OrrMember *peer,
                     const OrrMessage *message, OrrEffects *out)
{
    OrrMessage back = {.type = ORR_MESSAGE_ECHO_BACK, .echo = message->echo};
    OrrProbe *probe = &peer->probe;
    OrrTime sent;

    if (message->type == ORR_MESSAGE_ECHO && message->echo == 0) {
        return; /* work, for somebody to see how long it takes */
    }
    if (message->type == ORR_MESSAGE_ECHO) {
        orr_sender_send(detector->context->sender, out, &peer->address, &back);
        return;
    }
    sent = (OrrTime)message->echo;
    if (probe->echo_first == 0 || sent < probe->echo_first || sent > probe->echo_last) {
        return; /* of a time that is forgotten, or not ours */
    }
    if (now_ns < probe->stalled_until) { /* the connection works again */
        probe->stalled_until = probe->echo_first = 0;
        return;
    }
    note_latency(detector, probe, (uint64_t)(now_ns - sent));
    probe->echo_first = sent == probe->echo_last ? 0 : probe->echo_last; /* they keep order */
}
