/* detector.h - the parts of the failure detector, for each other. Private.
 *
 *   detector.c      timers: whom to probe and when
 *   probe.c         probes out, answers in
 *   verdict.c       suspicion, reports, the majority's verdict
 *   late.c          what was sent long ago, and comes now
 *   slowness.c      how late a node answers that does answer
 *   quorum.c        whether a majority of the voters answers, and an owner without one
 *   lease_length.c  the timeouts that probes announce
 *   invariants.c    what holds after each step
 */
#ifndef ORR_MEMBERSHIP_DETECTOR_H
#define ORR_MEMBERSHIP_DETECTOR_H

#include <orrery/detector.h>

#include "membership/reports.h"

struct OrrDetector {
    OrrContext *context;
    const OrrProbeHooks *hooks; /* of the election; or NULL */
    void *owner;                /* of the hooks */
    OrrTime tick_at;
    OrrTime quick_at; /* the earliest probe_again of all */
    OrrTime last_time;
    size_t cursor;          /* whom to probe next, in turn */
    size_t voter_cursor;    /* the same among voters, for a primary */
    OrrTime quorum_lost_at; /* since when no majority answers this owner; 0: one does */
    OrrTime accused_at;     /* when this owner heard that it failed; 0: nobody says so */
    uint64_t accused_in;    /* its incarnation then */
    OrrTime settled_at;     /* when a peer last said that its voters are settled */
    bool synced;
    /* The disk does not say which of the other voters are new. This is set once the node has
     * learned that again, and only then does it report its voters as settled. */
    bool knows_new_voters;
};

/* verdict.c */
/* Sets `probe.slow` of a member that has reports. */
void orr_verdict_count_slow(OrrDetector *detector, OrrTime now_ns, OrrMember *peer,
                            OrrEffects *out);
void orr_verdict_judge(OrrDetector *detector, OrrTime now_ns, OrrMember *peer, OrrEffects *out);
void orr_verdict_answered(OrrDetector *detector, OrrTime now_ns, OrrMember *peer,
                          OrrEffects *out);
void orr_verdict_doubt(OrrDetector *detector, OrrTime now_ns, OrrMember *peer, OrrEffects *out);

/* invariants.c: at the end of each step; `each` member is looked at in paranoid builds. */
void orr_detector_check_invariants(const OrrDetector *detector, bool each);

/* quorum.c: with each tick, and with each probe to a peer. */
void orr_quorum_time(OrrDetector *detector, OrrTime now_ns, OrrEffects *out);
void orr_quorum_probe(const OrrDetector *detector, OrrTime now_ns, const OrrMember *peer,
                      OrrEffects *out);

/* late.c: with each frame of a member, and each answer that counts. */
void orr_late_heard(OrrDetector *detector, OrrTime now_ns, OrrMember *peer, OrrEffects *out);
void orr_late_answered(const OrrDetector *detector, OrrProbe *probe);

/* slowness.c */
void orr_slowness_probe(const OrrDetector *detector, OrrTime now_ns, OrrMember *peer,
                        OrrEffects *out);
/* True once it was late for the whole window, and until it was in time for as long as is asked.
 */
bool orr_slowness_shows(const OrrDetector *detector, OrrTime now_ns, OrrMember *peer);
/* To be called while the peer is away. */
void orr_slowness_forget(OrrProbe *probe, OrrTime now_ns);

/* Ticks in a heartbeat: probes are spread over it. */
#define ORR_TICKS 4
/* A primary probes each of up to this many voters within a lease. */
#define ORR_VOTERS_ALL_PROBED 8u

#endif
