/* waits.h - how long clients wait at this process, for ORR_EVENT_MEASURED.
 *
 *     ---- idle ----[ turn ]-[ turn ]------ idle ----
 *                      ^ a request arrives     ^ its reply leaves
 *
 * Replies leave at the end of a turn of the loop. A request waits for its own turn, and for up
 * to the whole previous one if the loop did not sleep between them. The time in the network and
 * the wait for a disk are not included. No clock is read here.
 */
#ifndef LIVE_WAITS_H
#define LIVE_WAITS_H

#include <orrery/event.h>

#define LIVE_WAITS_OCTAVE 16u /* buckets for each power of two: an error of 6 % at most */
#define LIVE_WAITS_BUCKETS ((size_t)32 * LIVE_WAITS_OCTAVE)

/* Begin with all fields 0. */
typedef struct LiveWaits {
    OrrTime began_ns; /* the present turn; 0: it has had no step */
    OrrTime ended_ns; /* its latest step */
    uint32_t requests;
    OrrTime previous_began_ns;
    OrrTime previous_ended_ns;
    OrrTime since_ns; /* the present measurement */
    OrrTime busy_ns;
    uint64_t count;
    uint32_t buckets[LIVE_WAITS_BUCKETS];
} LiveWaits;

static inline void
live_waits_step(LiveWaits *waits, OrrTime began_ns, OrrTime ended_ns, bool request)
{
    waits->began_ns = waits->began_ns != 0 ? waits->began_ns : began_ns;
    waits->ended_ns = ended_ns;
    waits->requests += request;
}

/* Ends a turn. Returns true once a second, with the event for the node. */
bool live_waits_turn(LiveWaits *waits, OrrEvent *event);

#endif
