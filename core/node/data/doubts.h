/* doubts.h - the reasons why a node distrusts its own data, which must outlast a restart. */
#ifndef ORR_NODE_DOUBTS_H
#define ORR_NODE_DOUBTS_H

#include <orrery/node.h>

/* STATE has these flags. */
typedef enum OrrDoubt {
    ORR_DOUBT_SHORT_LOG = 1, /* A start has found less of the log than the node had synced. */
    ORR_DOUBT_PARTIAL_COPY = 2, /* The node began empty, and has not caught up since. */
    ORR_DOUBT_NOT_SERVED = 4,   /* The node began empty, and has not served since. */
    ORR_DOUBT_DUE_SEARCH = 8,   /* The table of open slots may lack moves (move_missed.c). */
    ORR_DOUBT_LOST_GRANTS =
        16, /* Leases that it granted with an earlier disk may still stand. */
} OrrDoubt;

void orr_doubts_restore(OrrNode *node, uint8_t doubts);
/* The next commit stores the doubt. */
void orr_doubts_add(OrrNode *node, OrrDoubt doubt);
/* A replica is about to win an epoch with this disk. True: a commit must store that. */
bool orr_doubts_stand(OrrNode *node);
/* Stores the doubts that have arisen or ended since the last call. */
void orr_doubts_update(OrrNode *node, bool serves, OrrEffects *out);

#endif
