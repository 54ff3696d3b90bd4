/* clock.h - the clock by which data expires, and the wall clock that clients know.
 *
 * A host's wall clock may step by an hour (an operator, a dead battery, NTP that sets it
 * right); data must not expire, nor live on, for that. So the cluster clock goes on by the
 * monotonic clock from where it was at boot, follows its host's wall clock only as far as that
 * drifts, and steps only to agree with the median of its peers. A time to live is off by the
 * drift of a clock, never by a step of one.
 *
 *     cluster clock   ------------------------------->   expiry of records
 *                       + wall_ahead_ms, the median of what each host's wall clock is ahead
 *     wall clock      ------------------------------->   EXPIREAT, EXPIRETIME, TIME, ...
 *
 * Moments that clients name follow the wall clock of the majority of hosts, a heartbeat after
 * it was set; they are converted where a command is read or answered, so nothing that is stored
 * changes. The difference is kept on disk: after a restart the cluster clock begins where it
 * was.
 *
 * A host may be set while its node is down, so a clock is new after a start. It follows the
 * peers whose clocks are not new, and they ignore it. If all are new, they take the median of
 * the times with which they began, so the order of the starts does not matter.
 */
#ifndef ORR_NODE_CLOCK_H
#define ORR_NODE_CLOCK_H

#include <orrery/context.h>

typedef struct OrrClusterClock {
    OrrTime base_mono_ns;
    int64_t base_ms;
    OrrTime tied_at; /* since when it has differed from its only peer; or 0 */
} OrrClusterClock;

/* `host_ahead_ms`, of context.h, is what the disk has of the life before, or 0. */
void orr_cluster_clock_boot(OrrClusterClock *clock, OrrNow now, int64_t host_ahead_ms);
/* The microseconds in that millisecond. */
int64_t orr_cluster_clock_us(const OrrClusterClock *clock, OrrNow now);
int64_t orr_cluster_clock_ms(const OrrClusterClock *clock, OrrNow now);
/* True while a new clock may yet be corrected. No key should be deleted by it without need. */
bool orr_cluster_clock_is_in_doubt(const OrrContext *context, OrrTime now_ns);
/* Once a heartbeat: follows drift, agrees with the peers, and sets context->wall_ahead_ms. */
void orr_cluster_clock_discipline(OrrClusterClock *clock, OrrNow now, OrrContext *context,
                                  OrrEffects *out);

#endif
