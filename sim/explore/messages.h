/* messages.h - `orrery explore FILE`: a fault at each message of the file's plans and moves.
 *
 *     FILE --run--> messages 1..N --x faults x sides--> "when move message 17: kill n2"
 *
 * Each case is the file with one more line. Until that line fires, a case is the first run to
 * the byte, so its message 17 has the same sender and receiver. The file's own expectations
 * judge the outcome.
 */
#ifndef SIM_EXPLORE_MESSAGES_H
#define SIM_EXPLORE_MESSAGES_H

#include "cli/option.h"

/* With the options of `orrery explore`, whose words name the files. Returns the exit code. */
int sim_explore_messages(const SimOptions *options);

#endif
