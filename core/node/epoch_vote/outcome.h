/* outcome.h - how both ends of a move of ranges (moves/ranges/range.h) learn its outcome under
 * `epoch-vote`, also after a failover or a restart.
 *
 * - The target asks the source's present primary (ASK).
 * - The target serves only after a majority of the voters has confirmed the claim, and that the
 *   source's shard has no newer primary ("Accord" in election/epoch_vote/lease.h). A new
 * primary of the source has compared its slots with a majority, too. So if it still owns the
 * slots, the target has not served them. It then keeps them with a greater version, which makes
 * a late claim void.
 * - The source tells the outcome only when its disk has it. After a restart in the same epoch
 * it may have forgotten a claim that gossip has spread, so it asks the target first (QUERY).
 *
 * Each epoch of the source has two versions for these claims, above those of earlier epochs, as
 * with the ballots of Paxos: orr_range_ballot().
 */
#ifndef ORR_NODE_EPOCH_VOTE_OUTCOME_H
#define ORR_NODE_EPOCH_VOTE_OUTCOME_H

#include "node/moves/ranges/range.h"

/* The version with which slots go to the target in that epoch of the source. With the next
 * version they stay. */
static inline uint64_t
orr_range_ballot(const OrrRangeMove *move, uint64_t epoch)
{
    return move->version + 2 * (MAX(epoch, move->epoch) - move->epoch);
}

/* move_given.c */
/* Asks the voters to confirm this shard's slots; true once they have. */
bool orr_range_is_agreed(OrrNode *node, OrrRangeMove *move);

/* range_decide.c: the source */
void orr_range_decide_settle(OrrNode *node, OrrRangeMove *move);
void orr_range_on_ask(OrrNode *node, OrrRangeMessage *message);
void orr_range_on_owners(OrrNode *node, OrrRangeMessage *message);
void orr_range_on_done(OrrNode *node, OrrRangeMessage *message);

/* range_take.c: the target */
void orr_range_take_settle(OrrNode *node, OrrRangeMove *move);
void orr_range_on_outcome(OrrNode *node, OrrRangeMessage *message);
void orr_range_on_query(OrrNode *node, OrrRangeMessage *message);

#endif
