#include "node/base/clock.h"

#include <glib.h>
#include <orrery/slotmap.h>

/* Of a drift, one part in so many is made good at each look; the last milliseconds only where
 * the clock is behind, so that a time to live is never longer than it was asked for. */
#define FOLLOW 16
#define HOSTS_MAX 64u                /* whose clocks are asked */
#define TIE_NS (5 * ORR_NS_PER_S)    /* the running members have answered by then */
#define DOUBT_NS (60 * ORR_NS_PER_S) /* hosts that boot together have all started by then */

void
orr_cluster_clock_boot(OrrClusterClock *clock, OrrNow now, int64_t host_ahead_ms)
{
    clock->tied_at = 0;
    clock->base_mono_ns = now.mono_ns;
    clock->base_ms = now.wall_ms - host_ahead_ms;
}

int64_t
orr_cluster_clock_ms(const OrrClusterClock *clock, OrrNow now)
{
    return clock->base_ms + (now.mono_ns - clock->base_mono_ns) / ORR_NS_PER_MS;
}

int64_t
orr_cluster_clock_us(const OrrClusterClock *clock, OrrNow now)
{
    return (now.mono_ns - clock->base_mono_ns) % ORR_NS_PER_MS / ORR_NS_PER_US;
}

static int
compare_i64(const void *a, const void *b, void *context)
{
    int64_t x = *(const int64_t *)a;
    int64_t y = *(const int64_t *)b;

    (void)context;
    return x < y ? -1 : x > y;
}

static bool
is_step(int64_t ms)
{
    return ms > ORR_CLOCK_STEP_MS || ms < -ORR_CLOCK_STEP_MS;
}

/* The median; of an even number the one of both in the middle that is nearer to 0. */
static int64_t
median_of(int64_t *values, size_t count)
{
    int64_t low;
    int64_t high;

    g_qsort_with_data(values, (gint)count, sizeof values[0], compare_i64, NULL);
    low = values[(count - 1) / 2];
    high = values[count / 2];
    return ABS(low) <= ABS(high) ? low : high;
}

static bool
is_heard(const OrrMembers *members, const OrrMember *member)
{
    return member != members->self && member->state == ORR_MEMBER_ALIVE &&
           member->probe.answered != 0;
}

/* Earlier releases do not say whether their clocks are new. */
static bool
is_confirmed(const OrrMember *member)
{
    return !member->clock_is_new && (orr_member_can(member, ORR_CAN_HASH_BY_KEY) ||
                                     orr_member_can(member, ORR_CAN_HASH_BY_FIELD));
}

static bool
may_be_confirmed(const OrrMember *member)
{
    return !member->clock_is_new;
}

/* How long the clock has differed from that of its only peer. */
static OrrTime
time_tied(OrrClusterClock *clock, OrrNow now, const OrrMember *peer)
{
    clock->tied_at = clock->tied_at != 0 ? clock->tied_at : now.mono_ns;
    return peer->probe.answered - clock->tied_at;
}

/* True if a new clock follows its only peer although their hosts disagree. A node that joins
 * with an empty disk has no deadlines of its own. A peer of an earlier release has probably
 * kept running. If it has not, its earlier time at least ends no key too soon. */
static bool
yields_to(const OrrContext *context, const OrrMember *peer)
{
    const OrrMember *self = context->members->self;

    if (!context->rebooted && !(orr_member_is_primary(self) && self->shard->slot_count > 0) &&
        orr_member_is_primary(peer) && peer->shard->slot_count > 0) {
        return true;
    }
    return may_be_confirmed(peer) && peer->capabilities_of != 0 && peer->clock_ahead_ms < 0;
}

/* The step of a new clock that differs from its only peer, which is not known to be confirmed.
 * A host may have been corrected since the start. If both hosts agree, the clock takes their
 * time. But a third member would decide better, so it gets time to answer. A peer of an earlier
 * release that does not take that time is confirmed, and is followed. */
static int64_t
break_tie(OrrClusterClock *clock, OrrNow now, const OrrContext *context, const OrrMember *peer)
{
    const OrrMembers *members = context->members;
    int64_t host_ms = now.wall_ms - orr_cluster_clock_ms(clock, now);
    bool has_waited = time_tied(clock, now, peer) >= TIE_NS;

    if (members->counting > 2 && !has_waited) {
        return 0;
    }
    if (!is_step(host_ms - peer->clock_ahead_ms)) {
        return peer->clock_ahead_ms;
    }
    if (is_step(host_ms - peer->clock_ahead_ms - peer->wall_ahead_ms)) {
        clock->tied_at = members->counting > 2 ? clock->tied_at : 0;
        return yields_to(context, peer) ? peer->clock_ahead_ms : 0;
    }
    return !is_step(host_ms) && has_waited && may_be_confirmed(peer) ? peer->clock_ahead_ms
                                                                     : host_ms;
}

/* The step of a confirmed clock that differs from its only peer. If its own host agrees with
 * that peer, its monotonic clock has jumped. A peer of an earlier release does not say that its
 * clock is new, and yields first. */
static int64_t
follow_host_and_peer(OrrClusterClock *clock, OrrNow now, const OrrMember *peer)
{
    int64_t host_ms = now.wall_ms - orr_cluster_clock_ms(clock, now);

    if (is_step(host_ms - peer->clock_ahead_ms)) {
        clock->tied_at = 0;
        return 0;
    }
    return time_tied(clock, now, peer) >= 2 * TIE_NS ? peer->clock_ahead_ms : 0;
}

/* The step of a clock when half of the nodes have another time. The half that is nearer to the
 * hosts wins. `ahead` is sorted; `hosts` has the wall clocks, on the same scale. */
static int64_t
break_even_split(const int64_t *ahead, int64_t *hosts, size_t count)
{
    int64_t low = ahead[count / 2 - 1];
    int64_t other = is_step(low) ? low : ahead[count / 2];
    int64_t host = median_of(hosts, count);

    return !is_step(host - other) || ABS(host - other) + ORR_CLOCK_STEP_MS < ABS(host) ? other
                                                                                       : 0;
}

/* The clocks of this node and of some peers, by how much they are ahead of its cluster clock. A
 * new clock counts with the time with which it began. */
typedef struct Poll {
    int64_t ahead[HOSTS_MAX];
    int64_t hosts[HOSTS_MAX]; /* the wall clocks */
    size_t count;             /* The first is this node's. */
    size_t in_favour;         /* of this node's present time */
    bool differ;              /* The present time of a peer is another. */
    size_t rough;          /* The answers of so many peers were too slow to confirm a time. */
    const OrrMember *peer; /* the last one */
} Poll;

/* Without `counts`, all peers do. */
static void
poll_peers(Poll *poll, int64_t host_ms, const OrrContext *context,
           bool (*counts)(const OrrMember *))
{
    const OrrMembers *members = context->members;

    *poll = (Poll){.hosts = {host_ms}, .count = 1};
    poll->ahead[0] = context->clock_is_new ? -context->clock_stepped_ms : 0;
    for (size_t i = 0; i < members->count && poll->count < HOSTS_MAX; i++) {
        const OrrMember *member = members->list[i];

        if (is_heard(members, member) && (counts == NULL || counts(member))) {
            poll->peer = member;
            poll->hosts[poll->count] = member->clock_ahead_ms + member->wall_ahead_ms;
            poll->ahead[poll->count++] = member->clock_ahead_ms - member->clock_stepped_ms;
            poll->differ |= is_step(member->clock_ahead_ms);
            poll->rough += member->probe.has_rough_clock;
        }
    }
    for (size_t i = 0; i < poll->count; i++) {
        poll->in_favour += !is_step(poll->ahead[i]);
    }
}

static bool
is_rough(const Poll *poll)
{
    return 2 * poll->rough >= poll->count - 1 && poll->rough > 0;
}

/* New clocks confirm each other only if no running member is likely to be unheard. The clock of
 * a node without a cluster stays new. */
static bool
is_decided(const Poll *poll, const OrrContext *context, OrrTime now_ns)
{
    size_t members = MIN(context->members->counting, HOSTS_MAX);

    return orr_slotmap_uncovered(context->slotmap) < ORR_SLOT_COUNT && !is_rough(poll) &&
           ((members > 1 && poll->count >= members && !poll->differ) ||
            (now_ns - context->boot_ns >= TIE_NS && 2 * poll->in_favour > members));
}

/* By how much the clock must step to agree with the peers that count. */
static int64_t
find_step(OrrClusterClock *clock, OrrNow now, OrrContext *context)
{
    int64_t host_ms = now.wall_ms - orr_cluster_clock_ms(clock, now);
    int64_t step;
    Poll poll;

    poll_peers(&poll, host_ms, context,
               context->clock_is_new ? is_confirmed : may_be_confirmed);
    if (context->clock_is_new && poll.count > 1) {
        step = median_of(poll.ahead + 1, poll.count - 1);
        context->clock_is_new = is_step(step) || is_rough(&poll);
        clock->tied_at = 0;
        return step;
    }
    if (context->clock_is_new) {
        poll_peers(&poll, host_ms, context, NULL);
    }
    context->clocks_differ = poll.differ;
    clock->tied_at = poll.count == 2 && poll.differ ? clock->tied_at : 0;
    if (poll.count <= 2) {
        step = !poll.differ            ? 0
               : context->clock_is_new ? break_tie(clock, now, context, poll.peer)
                                       : follow_host_and_peer(clock, now, poll.peer);
    } else {
        step = median_of(poll.ahead, poll.count);
        if (poll.count % 2 == 0 && !is_step(step)) {
            step = break_even_split(poll.ahead, poll.hosts, poll.count);
        }
    }
    context->clock_is_new &= is_step(step) || !is_decided(&poll, context, now.mono_ns);
    return step;
}

bool
orr_cluster_clock_is_in_doubt(const OrrContext *context, OrrTime now_ns)
{
    return context->clock_is_new &&
           (context->clocks_differ || (context->rebooted && context->members->counting > 1 &&
                                       now_ns - context->boot_ns < DOUBT_NS));
}

/* By how much the wall clocks of the hosts are ahead of the cluster clock. One that was stepped
 * alone is outvoted. */
static int64_t
median_wall_ahead(OrrContext *context)
{
    const OrrMembers *members = context->members;
    int64_t ahead[HOSTS_MAX];
    size_t count = 0;

    context->walls_differ = false;
    ahead[count++] = context->host_ahead_ms;
    for (size_t i = 0; i < members->count && count < G_N_ELEMENTS(ahead); i++) {
        const OrrMember *member = members->list[i];

        if (is_heard(members, member)) {
            ahead[count++] = member->wall_ahead_ms;
            context->walls_differ |= member->wall_ahead_ms != 0;
        }
    }
    return median_of(ahead, count);
}

static void
step_by(OrrClusterClock *clock, OrrContext *context, int64_t ms)
{
    clock->base_ms += ms;
    context->clock_stepped_ms += ms;
    for (size_t i = 0; i < context->members->count; i++) {
        context->members->list[i]->clock_ahead_ms -= ms;
    }
}

/* The host's wall clock was set. What is left when it is set back is drift. */
static void
note_step(OrrContext *context, int64_t ms, OrrEffects *out)
{
    OrrTrace trace = orr_trace(ORR_TRACE_CLOCK_HELD);

    context->host_ahead_ms += ms;
    if (!is_step(context->host_ahead_ms)) {
        context->host_ahead_ms = 0;
    }
    trace.value = (uint64_t)ABS(context->host_ahead_ms);
    orr_trace_set_text(&trace,
                       orr_bytes_of_string(context->host_ahead_ms == 0  ? "host is right"
                                           : context->host_ahead_ms < 0 ? "host is behind"
                                                                        : "host is ahead"));
    orr_context_trace(context, out, &trace);
}

void
orr_cluster_clock_discipline(OrrClusterClock *clock, OrrNow now, OrrContext *context,
                             OrrEffects *out)
{
    int64_t drift;

    if (context->clocks_differ || context->clock_is_new) {
        int64_t ahead = find_step(clock, now, context);

        if (is_step(ahead)) {
            step_by(clock, context, ahead);
        }
    }
    drift = now.wall_ms - orr_cluster_clock_ms(clock, now) - context->host_ahead_ms;
    if (is_step(drift)) {
        note_step(context, drift, out);
    } else {
        clock->base_ms += (drift + (drift > 0 ? FOLLOW - 1 : 0)) / FOLLOW;
    }
    if (context->host_ahead_ms != 0 || context->wall_ahead_ms != 0 || context->walls_differ) {
        context->wall_ahead_ms = median_wall_ahead(context);
    }
}
