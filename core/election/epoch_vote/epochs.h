/* epochs.h - how many epochs a node skips. Each number must outweigh those before it. */
#ifndef ORR_ELECTION_EPOCHS_H
#define ORR_ELECTION_EPOCHS_H

/* A candidate asks for an epoch that is at most this far ahead of the last move of slots. */
#define ORR_CANDIDATE_LEAD_MAX 64u
/* A rival that is cut off may have used this many epochs. */
#define ORR_RIVAL_EPOCHS (ORR_CANDIDATE_LEAD_MAX + 16u)
/* With its previous disk, a node may have won or granted epochs that no peer has heard of. It
 * skips more than failovers and claims use up, so that none of them gets a second winner. */
#define ORR_WIPED_EPOCHS (ORR_CANDIDATE_LEAD_MAX + 2 * ORR_RIVAL_EPOCHS + 76u)

#endif
