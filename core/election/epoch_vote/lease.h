/* lease.h - the leases of epoch-vote: a primary serves only while a majority of the voters
 * lets it. Private.
 *
 *   lease.c         the lease that a primary holds
 *   lease_voter.c   the leases that a voter grants
 *   lease_probes.c  requests and grants in the detector's probes
 *   lease_change.c  the length of leases while the node timeout changes
 *   accord.c        for which slots a lease is
 *
 * N is the node timeout. A primary requests a lease with each PING. A voter that
 * grants it does not vote for a successor until N has passed, unless the primary is known to
 * be dead or agrees. A primary stops serving when it has no lease from a majority of the
 * voters for a PING that it sent less than N ago. So the old primary has stopped before a new
 * one can be elected, whatever the network does, if monotonic clocks run at the same rate
 * within ORR_LEASE_MARGIN.
 *
 * Changes of voters. This is safe only if the voters that elect a successor and the voters
 * that granted the last lease have a member in common that remembers the lease. But votes move
 * to other nodes, which do not know what their predecessors granted. There are five cases. N
 * is long enough in each, because no lease is longer:
 *
 *   elected     If primaries vote, the winner of an election takes over the vote of the
 *               previous primary. It uses this vote only when its electors know of its victory
 *               (orr_lease_elected()) and not in the epoch that it won. For another N it
 *               does not vote against a primary that may be alive
 *               (orr_lease_stands()), and gives no new lease to a primary that may
 *               have a successor (orr_lease_may_grant()).
 *   restarted   Votes are on disk, but leases are not. After a restart a voter elects nobody
 *               for N (epoch_vote_voter.c), and assumes a grant to each stored primary. So it
 *               grants only to a stored one, and stores the grant of one that is deposed.
 *   max_voters  If more shards own slots than `max_voters`, a few of them vote, and others may
 *               take their votes when slots move. So half of the votes must come from shards
 *               that had their vote N ago (epoch_vote.c).
 *   added       A shard has a vote as soon as it has slots. Nodes that are cut off from it do
 *               not know of it and compute the majority without it. So a majority of the
 *               previous voters is needed too, for elections and for leases, until all voters
 *               know the new ones or a majority of the previous voters has known them for N
 *               (orr_members_firm_up()). The new voter stores on disk that it is new and
 *               reports it in its probes, so that nodes that restart or join meanwhile do not
 *               take it for an old one. A voter knows a new one only when it has stored it, and
 *               its grants then count only at nodes that know it, too.
 *   removed     A voter that is forgotten or loses its last slots no longer votes. If a
 *               minority were told to forget the others, it would be a majority. So until a
 *               majority of the previous voters knows of the change, a majority of the
 *               previous voters is needed in addition to a majority of the present ones
 *               (members_voters.c). For another N a candidate needs half of the votes that
 *               there were before, because a second removal may follow at once. A node that has
 *               started or joined less than N ago takes every removal for such a recent one.
 *
 * Accord: agreement on slots. A lease is for a shard and does not name its slots. But slots
 * move between shards, and a replica that is elected by voters that have not heard of a move
 * would serve a slot that its shard gave away. So a primary whose lease has lapsed, or that has
 * just received slots, asks the voters for more than a lease. A voter then grants the lease
 * only if it knows the same slots of the shard and, if the slots came from another shard, knows
 * no later primary there than the one that gave them away. There are two possible results.
 * Either a majority knows of the move before a successor of the giving primary serves, and the
 * successor learns of it from them. Or the majority knows the successor first; then nobody
 * serves the slots because of the move, and the receiving shard must ask the successor for
 * them. A vote is the winner's first lease only if that voter knows the same slots, too. A
 * cache gets slots from many shards at once and names no giver: accord.c has its rule.
 *
 * Rivals. A candidate may store its victory and die before anybody hears of it. Its claim would
 * depose the old primary when it returns, however much that has written since. And BUMPEPOCH
 * and TAKEOVER take an epoch without a vote, so two nodes may claim the same one and never hear
 * of each other. In both cases the majority that grants a lease has a voter that knows of the
 * rival. That voter names the rival's epoch in its grant, and the primary takes a greater one
 * before it serves (node/cluster/fence.c, node/epoch_vote/primary.c). That voter may
 * have been replaced or wiped. So a primary whose lease has lapsed also takes a greater epoch
 * if a mate falls silent before it has spoken again, and the cluster has used a later epoch.
 *
 * Forced epochs. After BUMPEPOCH FORCE a primary may have deposed a successor, which has the
 * same vote and does not know that. So its own vote counts only until the lease that it had
 * would end. If no majority knows the new epoch by then, it waits until all members of its
 * shard follow it, or until a majority of the other voters has granted a lease. It stores those
 * as its electors, and its own id last, which marks the epoch as forced.
 *
 * Planned failover. A primary that agrees to be replaced stops serving before it says so. Each
 * voter asks the primary itself, because it may have restarted and got a new lease since it
 * told the candidate. The answer counts until that voter grants it another lease, so a consent
 * need not be on disk. Nobody waits for the lease, and a planned failover is fast. A failover
 * after a crash is as fast if the host refuses connections.
 *
 * Changing the node timeout. An administrator can change N while nodes run, but reaches them
 * one after the other, and some perhaps never. Suspicions use the new N at once. Leases do
 * not: each probe contains the length of the sender's leases and how long the sender waits for
 * leases that it may not know about. Leases become longer only when all members have reported
 * that they wait for the new length. A node with shorter leases reports it, and the others
 * wait for a shorter time. So in the rules above N is the longest lease of any node
 * (OrrLeaseLength in context.h). A dead member reports nothing, so leases stay short until it
 * returns or is forgotten.
 *
 * Source: Gray and Cheriton, "Leases", SOSP 1989.
 */
#ifndef ORR_ELECTION_LEASE_H
#define ORR_ELECTION_LEASE_H

#include "membership/detector.h"

#define ORR_LEASE_MARGIN 50u /* a primary uses a lease for N - N / 50 */

typedef struct OrrLeases {
    OrrContext *context;
    bool has_taken_over; /* It became primary without an election. */
    bool is_candidate;   /* It waits for votes. */
    OrrDetector *detector;
    OrrTime hurry_at;    /* when a primary without a lease asks again */
    OrrTime lease_until; /* as computed last */
    OrrTime judged_at;   /* with many voters, it is not computed again before this */
    bool lease_stale;    /* grants have arrived since */
    bool unknown;        /* the lease has lapsed: only voters with the same slot map renew it */
    uint64_t lease_change; /* members->voters_change when it was computed */
    size_t elector_count;  /* 0: no electors to wait for */
    OrrTime renewed_at;    /* leases that were requested before this are void */
    OrrTime dropped_until; /* The lease that orr_lease_renew() dropped ends then; or 0. */
    OrrTime accord_since;  /* probes sent after this ask for an accord; 0: none do */
    OrrTime cut_short_at;  /* when a change of voters ended the lease early; 0: it has not */
    OrrId *electors;       /* the voters that elected this node, until they know it */
    OrrTime elected_at;
    bool is_first_lease; /* This process has won the epoch, and has had no lease in it yet. */
    /* The lease was renewed at this time, after a lapse. It is 0 once every other member of the
     * shard has sent a probe since, or has fallen silent. */
    OrrTime regained_at;
    OrrTime electors_until;  /* the electors are not needed after this */
    OrrTime own_vote_until;  /* Until then any lease ends the need for the electors. */
    OrrTime inherited_until; /* end of the leases that this vote's previous holder granted */
    OrrTime bound_until;     /* end of a stored promise to a candidate that is not known */
    OrrTime rejoin_at;       /* of an imitation: it serves from then on, after a minority */
    OrrId giver;             /* the shard from which the slots of the accord came */
    uint64_t giver_epoch;
    bool probes_losers; /* This voter has withheld an accord: orr_accord_probe_losers(). */
    OrrTime *scratch;   /* one for each voter */
    size_t scratch_room;
} OrrLeases;

/* Begins and ends the use of the detector's probes. */
void orr_leases_init(OrrLeases *leases, OrrContext *context, OrrDetector *detector);
void orr_leases_clear(OrrLeases *leases);
/* Call it at `hurry_at`. */
void orr_leases_time(OrrLeases *leases, OrrTime now_ns, OrrEffects *out);

/* The end of this node's lease from a majority of the voters. It may be in the past. */
OrrTime orr_lease_end(OrrLeases *leases, OrrTime now_ns);
/* True while a lease prevents this voter from voting for `candidate`: a lease that it granted
 * itself, or one that the previous holder of its vote may have granted. The lease of the
 * member `consenting`, which agreed to be replaced, is ignored. NULL: no member agreed. */
bool orr_lease_stands(const OrrLeases *leases, OrrTime now_ns, const OrrShard *shard,
                      const OrrId *candidate, const OrrId *consenting);
/* Notes that the primary agreed to be replaced by the winner of `epoch`. Its lease no longer
 * prevents a lease for the winner. The primary itself has stopped serving
 * (OrrContext.yielding). */
void orr_lease_yield(OrrMember *owner, uint64_t epoch);
/* Notes this node's vote for the candidate in `epoch`: for `lasts_ns` it grants no lease for
 * the shard to another member. */
void orr_lease_promise(OrrLeases *leases, OrrTime now_ns, OrrMember *candidate, uint64_t epoch,
                       OrrTime lasts_ns);
/* Ends that obligation, because the candidate has given up the election of that epoch. */
void orr_lease_release(OrrMember *candidate, uint64_t epoch);
/* Call it when this node has won an election. `voters` are the voters at that time, with the
 * previous primary: the electors. The victory changes who has a vote, and a majority of the
 * voters before the change need not share a member with a majority after it. So the winner's
 * lease needs a majority of both until a majority of the electors has granted a lease for a
 * probe sent after `since_ns`, and therefore knows of the victory. Until then the winner does
 * not vote and grants no leases. Otherwise, if all electors restarted with old data, they
 * would form a majority that does not know the winner.
 *
 * Forgotten members do not count. The obligation ends at `until_ns` at the latest: ORR_NEVER
 * after a vote; if nobody was asked, after a node timeout, when the lease of the previous
 * primary has ended. If `count` is 0 there is no obligation: when all members vote, a victory
 * does not change the voters.
 *
 * Source: Ongaro, "Consensus: Bridging Theory and Practice", section 4.3 (joint consensus),
 * with one change of voters at a time.
 */
void orr_lease_elected(OrrLeases *leases, OrrTime since_ns, OrrTime until_ns,
                       const OrrId *voters, size_t count);
/* Call it before a forced epoch is claimed. `voters` are the other voters. */
void orr_lease_bumped(OrrLeases *leases, OrrTime now_ns, const OrrId *voters, size_t count);
/* After a victory: notes the replicas for which the previous primary may have voted. */
void orr_lease_inherit_vote(OrrLeases *leases);
/* False while this node is a primary whose electors may not know of its victory. */
bool orr_lease_settled(const OrrLeases *leases);
/* The electors of orr_lease_elected(), while they are needed. Returns their number. */
size_t orr_lease_electors(const OrrLeases *leases, const OrrId **voters);
/* Drops all leases of this node and requests new ones, because its epoch has changed. */
void orr_lease_renew(OrrLeases *leases, OrrTime now_ns);
/* Call it when this node is no longer primary. Its leases end, and it informs the voters. */
void orr_lease_step_down(OrrLeases *leases, OrrTime now_ns, OrrEffects *out);
/* Call it when this node has received slots that other nodes may not know to belong to it.
 * `giver` is the shard that gave them away, `giver_epoch` its epoch then. This node asks
 * the voters to agree, now and repeatedly, until they do or until the next call. */
void orr_lease_seek_accord(OrrLeases *leases, OrrTime now_ns, const OrrId *giver,
                           uint64_t giver_epoch);
/* True if a majority has agreed to the latest request, so that this node may serve the
 * slots. */
bool orr_lease_has_accord(OrrLeases *leases, OrrTime now_ns);
/* Ends the request, whether the voters agreed or not. */
void orr_lease_end_accord(OrrLeases *leases);

/* Between the files named above. */
bool orr_lease_is_held_by(const OrrLeases *leases, OrrTime now_ns, const OrrMember *holder,
                          uint64_t epoch);
bool orr_lease_is_held_in(const OrrLeases *leases, OrrTime now_ns, const OrrShard *shard,
                          const OrrId *candidate, const OrrId *consenting, uint64_t epoch);
bool orr_lease_may_ask(const OrrLeases *leases);
bool orr_lease_is_newborn(const OrrContext *context, OrrTime now_ns);
bool orr_lease_may_grant(OrrLeases *leases, OrrTime now_ns, const OrrMember *owner,
                         const OrrPulse *pulse);
/* The epoch, not below the owner's, that another member has claimed or may have won with this
 * node's vote; or 0. */
uint64_t orr_lease_rival_epoch(const OrrMember *owner);
void orr_lease_note_rival(OrrLeases *leases, uint64_t epoch);
void orr_accord_ask(const OrrLeases *leases, OrrPulse *pulse);
bool orr_accord_agrees(OrrLeases *leases, OrrTime now_ns, const OrrMember *owner,
                       const OrrPulse *pulse);
/* Clients wait for an accord, so the voter asks at once the members that hold it up. */
void orr_accord_probe_losers(OrrLeases *leases, OrrTime now_ns, OrrEffects *out);
/* A voter tells a candidate which slots it knows for its shard. Returns the size of the fact.
 */
size_t orr_accord_encode_vote(const OrrLeases *leases, const OrrId *shard, uint8_t *facts,
                              size_t room);
/* True if the voter knows the same slots as this candidate. Earlier releases do not say. */
bool orr_accord_is_in_vote(const OrrLeases *leases, const OrrVote *vote);
/* Ends the lease of a member whose pulse says that it is no primary. */
void orr_lease_note_follower(const OrrLeases *leases, OrrMember *peer, const OrrPulse *pulse);
/* Makes this node's leases shorter. False: it would have none left, and nothing has changed. */
bool orr_lease_shorten(OrrLeases *leases, OrrTime now_ns, OrrTime length_ns);
/* True if this node's lease was requested after `since_ns`, or if it needs none. */
bool orr_lease_is_newer(OrrLeases *leases, OrrTime now_ns, OrrTime since_ns);
/* Drops the grants that were requested at `asked_ns` or before. */
void orr_lease_drop(OrrLeases *leases, OrrTime asked_ns);
void orr_lease_change_on_pulse(OrrLeases *leases, OrrTime now_ns, OrrMember *peer,
                               const OrrMessage *message);
void orr_lease_change_time(OrrLeases *leases, OrrTime now_ns, OrrEffects *out);

#endif
