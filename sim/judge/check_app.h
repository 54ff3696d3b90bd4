/* check_app.h - judges a user's program by the values that its nodes show (sim/world/app.h).
 *
 * A name with `*` stands for all names that match it, and each of them is judged by itself. A
 * check whose name no node has ever shown is undecided, because the name is probably
 * misspelled.
 */
#ifndef SIM_CHECK_APP_H
#define SIM_CHECK_APP_H

#include "judge_state.h"

#define SIM_APP_RULES 3u

/* These rules hold in every scenario of a program. */
extern const SimSentence sim_app_rules[SIM_APP_RULES];

/* Gives the world the listener for a program, once it has a judge. */
void sim_judge_attach_app(SimWorld *world);
/* A state of grammar_app.c, as sim_check_state() judges it. */
bool sim_check_app_state(SimWorld *world, const SimSentence *check, char *text, size_t size);

/* Call it for a check that is about to fail. Returns true if its `unless` applies. A rule is
 * then judged again when the clocks are right, and any other check is skipped. */
bool sim_check_app_excuses(SimWorld *world, SimItem *item, const char *note);

/* The rest of this header is for listener_app.c. */

/* Judges one name, by the values as they were observed last. A rule ignores the nodes that do
 * not show the name. If the result is false, `why` says why. */
bool sim_check_app_name(SimWorld *world, const SimSentence *check, const char *name,
                        GString *why);
/* True if the sentence is about this node. */
bool sim_check_app_concerns(SimWorld *world, const SimSentence *check, const SimHost *host);
/* Judges a bound on one node's value, which may be NULL. */
bool sim_check_app_bound(const SimSentence *check, const SimHost *host, const char *name,
                         GString *why);

#endif
