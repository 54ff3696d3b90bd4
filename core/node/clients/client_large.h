/* client_large.h - the large words of a client's command go ahead of it, in pieces
 * (data/large.h).
 *
 * They may be hundreds of megabytes, so a little goes in each step, while the client waits and
 * others are served:
 *
 *     SET k <100 MB>   PIECE PIECE ...  PIECE PIECE ...        PIECE, STRING k
 *     step:            1                2      (others run)    200: the command runs
 *
 * What BITOP makes of large strings is worked out and sent in the same way, piece by piece; if
 * one of them is written meanwhile, it begins anew, and after some times is done at once.
 *
 * One command at a time goes ahead, as fast as the replicas take it. Between two of them
 * nothing is half written, and only then a log can be begun anew and a replica be copied: both
 * wish for such a pause, and get it before the next command begins. Private to a node.
 */
#ifndef ORR_NODE_CLIENT_LARGE_H
#define ORR_NODE_CLIENT_LARGE_H

#include "node/clients/client.h"

/* If the record's value has gone ahead, the record names its pieces from now on. */
void orr_large_use_word(const OrrAhead *ahead, OrrRecord *record);
/* Once a second: what nobody goes on with is given up. */
void orr_large_tidy(OrrNode *node, OrrEffects *out);

/* True if large words of this command are still to go ahead: the client waits, and its command
 * is read once more. */
bool orr_large_must_wait(OrrNode *node, OrrCommandContext *context);
/* True if a word of the command is larger than `maxmemory`, so that no eviction can help. */
bool orr_large_exceeds_limit(const OrrNode *node, const OrrCommandContext *context);
/* The command has run, or will not: what it did not use is given up. */
void orr_large_end(OrrNode *node, OrrClient *client);
void orr_ahead_free(OrrAhead *ahead);

#endif
