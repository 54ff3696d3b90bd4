/* kinds.h - the kinds of election there are. Private. */
#ifndef ORR_ELECTION_KINDS_H
#define ORR_ELECTION_KINDS_H

#include <orrery/election.h>

extern const OrrElectionKind orr_election_lowest_id;
extern const OrrElectionKind orr_election_epoch_vote;

/* Gives the claims of an OrrProposal their versions. False: they are out of date. */
bool orr_election_judge_claims(OrrElection *election, OrrSlotsRecord *claims, size_t count,
                               bool new_epoch);
/* `propose` for kinds in which a node decides about its own proposals, at once. */
void orr_election_decide_alone(OrrElection *election, OrrNow now, const OrrProposal *proposal,
                               OrrEffects *out);
/* True if the member is the primary that the candidate of this request wants to replace. */
bool orr_election_would_replace(const OrrMember *member, const OrrVoteRequest *request);
/* Says why this replica has not replaced its primary; NULL if it has no cause to. */
const char *orr_election_wait_reason(const OrrElection *election);
/* The greatest version among these slots. */
uint64_t orr_slots_version(const OrrSlotMap *map, const OrrSlotRange *range);

#endif
