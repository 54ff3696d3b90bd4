/* fitness.h - whether the data of a replica allow it to become primary, where the primary
 * acknowledges writes before its replicas have them. Private. */
#ifndef ORR_ELECTION_FITNESS_H
#define ORR_ELECTION_FITNESS_H

#include <orrery/election.h>

/* Asked at a replica, about itself. */
OrrStanding orr_fitness_of_self(const OrrContext *context);
/* Asked at a voter: ORR_VOTE_GRANTED, or why not. */
OrrVoteVerdict orr_fitness_of_candidate(const OrrContext *context, OrrTime now_ns,
                                        const OrrMember *candidate,
                                        const OrrVoteRequest *request);
/* Returns the number of answering replicas that have newer data than this one, as their last
 * probes said, or the same data and a smaller id. */
uint32_t orr_replica_rank(const OrrContext *context);
/* Returns the time since this node has heard the primary of that shard, or since it started. */
OrrTime orr_primary_silence_ns(const OrrContext *context, OrrTime now_ns,
                               const OrrShard *shard);
/* Returns how far data go in the shard's present history. Data of an earlier primary count
 * only up to the offset at which the present primary took over. */
uint64_t orr_useful_offset(const OrrShard *shard, uint64_t data_epoch, uint64_t offset);
/* Returns this node's primary if its setting `voters` differs, or NULL. This node's voters have
 * not granted that primary's lease, so they can replace it only with its consent. */
const OrrMember *orr_primary_with_other_voters(const OrrContext *context);
/* A replica gives a primary that it has just begun to follow this long to refute a verdict. */
OrrTime orr_refutation_ns(const OrrContext *context);

#endif
