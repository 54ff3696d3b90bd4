/* admission.h - a node admits or refuses the sender of a frame. */
#ifndef ORR_NODE_ADMISSION_H
#define ORR_NODE_ADMISSION_H

#include <orrery/members.h>
#include <orrery/node.h>

/* Returns the member that has sent the message, or NULL if the message needs no further work.
 */
OrrMember *orr_admission_find_sender(OrrNode *node, const OrrAddress *from,
                                     const OrrMessage *message, OrrEffects *out);
/* Refuses a member that cannot follow the Raft log. */
void orr_admission_check_raft(OrrNode *node, const OrrAddress *from, const OrrMember *peer,
                              const OrrMessage *message, OrrEffects *out);

#endif
