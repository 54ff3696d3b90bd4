/* departure.h - members of an async shard do not all leave it at once. */
#ifndef ORR_NODE_DEPARTURE_H
#define ORR_NODE_DEPARTURE_H

#include "node/clients/client.h"

/* QUIESCE and QUIESCED with this flag are for orr_departure_on_message(). */
#define ORR_QUIESCE_ASKS_MATE 1u

/* Asks whether the mate stays, and returns its answer so far: DONE if it does, IMPOSSIBLE if it
 * is leaving. From now on this node answers the same question with no, for a while. */
OrrSharing orr_departure_ask(OrrNode *node, const OrrMember *mate);
/* True if the mate has answered that it is leaving, too. */
bool orr_departure_includes(const OrrNode *node, const OrrMember *mate);
/* A replica calls this until the result is DONE. LAST_COPY means that the members with its data
 * are leaving, too. Members that are out of reach are ignored. */
OrrQuiescence orr_departure_of_replica(OrrNode *node);
void orr_departure_on_message(OrrNode *node, OrrMember *peer, const OrrMessage *message);

#endif
