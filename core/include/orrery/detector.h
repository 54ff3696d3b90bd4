/* detector.h - finds out which nodes are alive: probes, suspicions, and failures by majority.
 *
 *     no answer for N ---------> suspected (silent) --- report ---> the shard's replicas and
 *     host refuses for 0.3 s --> suspected (dead) ----- report ---> 5 voters, which count them
 *                                                                        |
 *            refuted by a greater incarnation <--- FAILED <--- majority of voters
 *
 * N is the node timeout.
 *
 * Probes. A node is alive for another one if it answers its probes. Messages that arrive
 * without answers prove nothing: a node that can send but not receive is as useless as a
 * silent one. Its own suspicions count as those of one voter. If a host refuses connections,
 * the process there is not running, and the detector does not wait for N. If there is no
 * answer at all, the link may be broken, and it does wait.
 *
 * Primaries without a majority. A node may answer some others and still be unable to serve. If
 * no majority of the voters has answered a primary for N, it reports this to all nodes that it
 * reaches, and they suspect it like those that do not reach it. So a majority can elect a
 * successor, and the primary itself may be part of that majority. It refutes the failure only
 * when a majority answers it again.
 *
 * Elections. An election may send its own data with the probes: OrrProbeHooks. epoch-vote
 * requests and grants leases that way.
 *
 * Late messages. A link may hold messages back for minutes. Reports, vote requests and
 * hand-overs that were sent long ago, as far as the receiver can tell, are ignored.
 *
 * Slow nodes. A node that answers probes in time may still be slow, because probes have their
 * own lane. In a cache with `slow_threshold_ns` set, the detector also sends ECHO messages on
 * the lane of the data, where they wait behind the work. If a majority of the voters finds a
 * primary slow, that is not a failure, but the primary can hand its slots to others.
 *
 * Cost: each node sends `probe_fanout` probes in a heartbeat. A primary sends more, enough to
 * reach more than half of the voters within the timeout. As there are at most `max_voters`
 * voters, the cost does not grow with the cluster. Doubts about a node spread by gossip, so
 * voters probe a silent node even if each probes only a few nodes by itself.
 *
 * Sources: Redis Cluster specification, "Failure detection" (PFAIL, FAIL, expiry of reports);
 * Das, Gupta, Motivala, "SWIM", DSN 2002 (round-robin probing, incarnations).
 */
#ifndef ORRERY_DETECTOR_H
#define ORRERY_DETECTOR_H

#include <orrery/context.h>
#include <orrery/gossip.h>

ORR_BEGIN_DECLS

typedef struct OrrDetector OrrDetector;

#define ORR_WITNESSES 5u   /* number of voters that count the reports about a node */
#define ORR_REPORT_LIFE 2u /* a report is valid for this many node timeouts */

ORR_API OrrDetector *orr_detector_new(OrrContext *context);
ORR_API void orr_detector_free(OrrDetector *detector);

/* Functions by which an election uses the probes. All must be set. */
typedef struct OrrProbeHooks {
    bool needs_quorum; /* a primary serves only while a majority of the voters answers it */
    void (*boot)(void *owner, OrrTime now_ns);
    /* Called four times in a heartbeat, before the probes that are due are sent. */
    void (*tick)(void *owner, OrrTime now_ns, OrrEffects *out);
    /* Adds to a PING. Returns true if the peer also needs the record of this node's shard. */
    bool (*fill_probe)(void *owner, OrrTime now_ns, const OrrMember *peer, OrrPulse *probe);
    /* Adds to the PONG that answers `probe`. */
    void (*fill_answer)(void *owner, OrrTime now_ns, OrrMember *peer, const OrrPulse *probe,
                        OrrPulse *answer);
    /* Called first for each PING, PONG and MEET of a member. */
    void (*on_pulse)(void *owner, OrrTime now_ns, OrrMember *peer, const OrrMessage *message);
    /* Called for a PONG that answers a later probe than all before it. */
    void (*on_answer)(void *owner, OrrTime sent_ns, OrrMember *peer, const OrrPulse *answer);
} OrrProbeHooks;

/* `hooks` must exist until the next call. NULL: none, as at first. */
ORR_API void orr_detector_set_hooks(OrrDetector *detector, const OrrProbeHooks *hooks,
                                    void *owner);
/* Call it when the node timeout or the heartbeat in the settings has changed. */
ORR_API void orr_detector_on_settings(OrrDetector *detector, OrrTime now_ns);

/* Starts probing. */
ORR_API void orr_detector_boot(OrrDetector *detector, OrrTime now_ns);
/* Processes a PING, PONG or MEET of a member, and answers PING and MEET. */
ORR_API void orr_detector_on_pulse(OrrDetector *detector, OrrTime now_ns,
                                   const OrrAddress *from, OrrMember *peer,
                                   const OrrMessage *message, OrrEffects *out);
/* Call it for each frame of a member. A frame alone does not prove that the member is alive,
 * unless a bug is planted. */
ORR_API void orr_detector_on_frame(OrrDetector *detector, OrrTime now_ns, OrrMember *peer,
                                   OrrEffects *out);
/* True for a report, a vote request or a hand-over that was sent long ago, as far as this node
 * can tell. The caller must ignore it. */
ORR_API bool orr_detector_is_late(const OrrDetector *detector, OrrTime now_ns,
                                  const OrrMember *peer, const OrrMessage *message);
/* Processes ECHO and ECHO_BACK, which measure how long work waits at a member. */
ORR_API void orr_detector_on_echo(OrrDetector *detector, OrrTime now_ns, OrrMember *peer,
                                  const OrrMessage *message, OrrEffects *out);
/* Processes a member's report about another member or about this node. */
ORR_API void orr_detector_on_report(OrrDetector *detector, OrrTime now_ns, OrrMember *accuser,
                                    const OrrReport *report, OrrEffects *out);
/* Processes the news that the connection to a member was lost or that its host refuses
 * connections. */
ORR_API void orr_detector_on_link(OrrDetector *detector, OrrTime now_ns, OrrMember *peer,
                                  OrrLinkState state, OrrEffects *out);
/* Processes a fact from gossip: a member did not answer another node. */
ORR_API void orr_detector_on_doubt(OrrDetector *detector, OrrTime now_ns, OrrMember *peer,
                                   OrrEffects *out);
/* Call it when the deadline is reached. */
ORR_API void orr_detector_time(OrrDetector *detector, OrrTime now_ns, OrrEffects *out);
ORR_API OrrTime orr_detector_deadline(const OrrDetector *detector);

/* Sends a probe now. */
ORR_API void orr_detector_probe(OrrDetector *detector, OrrTime now_ns, OrrMember *peer,
                                OrrEffects *out);
/* Sends MEET to an address whose node is not known yet. */
ORR_API void orr_detector_meet(OrrDetector *detector, OrrTime now_ns, const OrrAddress *at,
                               OrrEffects *out);

/* Answers the MEET of a node that is not a member, so that it learns of this cluster. */
ORR_API void orr_detector_welcome(OrrDetector *detector, OrrTime now_ns, const OrrAddress *to,
                                  const OrrMessage *question, OrrEffects *out);

/* True if this node is a primary that no majority of the voters has answered for N. It has
 * stopped serving, reports this to all nodes that it reaches, and votes for its successor. */
ORR_API bool orr_detector_lost_quorum(const OrrDetector *detector, OrrTime now_ns);
/* Call it when other nodes say that this node has failed. Returns true if this node may refute
 * it at once. A primary with slots first probes the voters; it may refute the failure when
 * orr_detector_acquitted() returns true. */
ORR_API bool orr_detector_accused(OrrDetector *detector, OrrTime now_ns, OrrEffects *out);
/* Returns true once, when a majority of the voters has answered a primary that other nodes
 * consider failed. */
ORR_API bool orr_detector_acquitted(OrrDetector *detector);

/* True while this node believes that the member's process is not running. */
ORR_API bool orr_detector_process_dead(const OrrDetector *detector, const OrrMember *member);
/* True if the digests of a peer have been equal to those of this node since it started. */
ORR_API bool orr_detector_synced(const OrrDetector *detector);
/* Optional: loads the memory that the next TIME event will read into the cache; see
 * orr_node_expect(). Stages 0 to 2. */
ORR_API void orr_detector_expect(const OrrDetector *detector, unsigned stage);

ORR_END_DECLS

#endif
