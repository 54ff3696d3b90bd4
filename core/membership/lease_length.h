/* lease_length.h - how long leases are, while an operator changes the node timeout. Private.
 *
 * As a rule all nodes have one timeout N, and a lease lasts for it on both sides. But a new N
 * reaches them one after the other, and some of them later or never. An owner must not count on
 * a lease for longer than others wait for its end: whoever granted it, and also whoever has a
 * vote now and does not know (election/epoch_vote/lease.h, "Changes of voters"). So each pulse
 * tells, besides N:
 *
 *     lease     my leases are no longer than this: who grants me one waits so long
 *     patience  so long I wait where I do not know; it is on my disk
 *
 *     N raised:   all are told
 *                 all have said that they wait for it
 *                 longer leases are asked for
 *                 a majority has granted them:         leases get longer
 *
 *     N lowered:  leases get shorter as they are renewed
 *                 whose are is waited for less long
 *
 * Suspicion and probes go by the new N at once. A member that is dead cannot say that it waits:
 * until it is back or forgotten leases are as short as before, which costs no service.
 * A node that has not heard some member takes the patience of the others for its length.
 */
#ifndef ORR_MEMBERSHIP_LEASE_LENGTH_H
#define ORR_MEMBERSHIP_LEASE_LENGTH_H

#include <orrery/detector.h>

/* A FORGET may take two lease lengths to reach the voters, and the last lease takes a third. */
#define ORR_LEASES_AFTER_FORGET 3

/* A ban of this length outlasts these leases. Gossip rounds its rest down to whole seconds. */
static inline OrrTime
orr_lease_length_ban_ns(const OrrContext *context)
{
    return ORR_LEASES_AFTER_FORGET * context->lease_length.longest_ns + 2 * ORR_NS_PER_S;
}

/* The first moment of a life; what its last one had on disk, or 0: nothing. */
void orr_lease_length_begin(OrrContext *context, OrrTime now_ns, uint64_t saved);
/* The node timeout in whole milliseconds, as probes announce it. */
OrrTime orr_lease_length_wanted(const OrrContext *context);
/* The lengths that this node announces. */
void orr_lease_length_fill(const OrrContext *context, OrrPulse *pulse);
uint32_t orr_lease_length_told(const OrrContext *context);
/* How long a lease, or an attempt to be elected, lasts of whom that said so; 0: he said
 * nothing. */
OrrTime orr_lease_length_asked(const OrrContext *context, uint32_t lease_ms);
/* The longest of all, which whoever asks now may not be known to have. */
OrrTime orr_lease_length_at_least(const OrrContext *context, uint32_t lease_ms);
/* Whether the sender of this PONG, should it forget that it granted a lease, waits long enough.
 */
bool orr_lease_length_waits(const OrrContext *context, const OrrPulse *pulse);
/* This node was away: what it takes for answers since then may be older. */
void orr_lease_length_doubt(OrrContext *context, OrrTime now_ns);

/* Both times as they go to disk, in one number; and what came to be there. */
uint64_t orr_lease_length_pack(const OrrLeaseLength *length);
void orr_lease_length_saved(OrrLeaseLength *length, uint64_t packed);

#endif
