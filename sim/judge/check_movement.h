/* check_movement.h - states and numbers of rebalancing, from the record of movement.h. */
#ifndef SIM_CHECK_MOVEMENT_H
#define SIM_CHECK_MOVEMENT_H

#include "check_number.h"

/* For the states of grammar_rebalance.c, and `moves of slots are done`. `why` may be NULL. */
bool sim_check_movement_state(SimWorld *world, const SimSentence *check, char *why,
                              size_t size);
SimNumber sim_check_movement(SimWorld *world, const SimSentence *check,
                             const SimPeriod *period);

#endif
