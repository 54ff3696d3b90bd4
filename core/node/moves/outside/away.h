/* away.h - MIGRATE to a server that is no member: any that speaks Redis's protocol. Private to
 * a node.
 *
 *     this node                                              the server
 *     CALL ------------------------------------------------>
 *     AUTH, SELECT ---------------------------------------->
 *                                                     <----- +OK
 *     RESTORE key ttl value ------------------------------->  (many at once)
 *       writes to that key wait                       <----- +OK, or -why not
 *     deletes the key, or keeps it, and lets the writes go
 *
 * Others are served all the time. A key is held from the moment at which its value is read to
 * the server's answer, so no write in between is lost: it comes after the key has gone, or
 * stayed. Keys of one command stand for themselves: those that the server took are gone here,
 * the others are not. Where the connection breaks before an answer, a key may be at both ends.
 *
 * RESTORE is what every server knows. A node of another cluster that has the slot open to
 * IMPORT, or a member that is called by another address than the members know, says MOVED, and
 * is asked once more by RESTORE-ASKING.
 *
 * Source: Redis 7.0's documentation of MIGRATE. Departures: AUTH and SELECT are answered before
 * any key is sent, so nothing reaches a server, or a database, that refuses them; a connection
 * is not kept for the next MIGRATE.
 */
#ifndef ORR_NODE_AWAY_H
#define ORR_NODE_AWAY_H

#include "node/moves/keys/move.h"
#include "node/moves/migrate.h"

#define ORR_AWAYS_MAX 64u                 /* of these at once */
#define ORR_AWAY_PART_SIZE (256u << 10)   /* bytes that a host is given at once */
#define ORR_AWAY_ANSWER_MAX (64u << 10)   /* bytes of one answer */
#define ORR_AWAY_PAUSE ORR_NS_PER_US      /* in a large value, for others */
#define ORR_AWAY_HELD (5 * ORR_NS_PER_MS) /* until the next look at a key that is under way */

typedef struct OrrAway OrrAway;

void orr_away_free(gpointer away);
OrrMigrateStatus orr_away_begin(OrrNode *node, const OrrMigrate *wish, OrrEffects *out);
void orr_away_settle(OrrNode *node, OrrEffects *out);
OrrTime orr_away_deadline(const OrrNode *node);
/* True if a MIGRATE has yet to read or delete keys of one of these slots. */
bool orr_away_takes_from(const OrrNode *node, OrrSlotRange range);
/* They end, and what has not gone stays. */
void orr_away_drop_all(OrrNode *node);

#endif
