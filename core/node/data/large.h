/* large.h - values too large for one record: their pieces are written before it (record.h).
 *
 * Whoever writes a value need not know. A value that a command worked out goes all at once; the
 * words of a client's command, which may be hundreds of megabytes, go ahead a little in each
 * step, while the client waits and others are served:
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
#ifndef ORR_NODE_LARGE_H
#define ORR_NODE_LARGE_H

#include "node/clients/client.h"

/* Writes the pieces of a large value, if it has one, and has the record name them. */
void orr_large_send_pieces(OrrNode *node, OrrRecord *record, OrrEffects *out);
static inline void
orr_large_send(OrrNode *node, OrrRecord *record, OrrEffects *out)
{
    if (record->value.size > node->config.settings.piece_size && record->number == 0) {
        orr_large_send_pieces(node, record, out);
    }
}
/* One piece of a value, the first of which has `number` 0; returns its number. */
uint64_t orr_large_piece(OrrNode *node, uint64_t number, size_t offset, OrrBytes bytes,
                         OrrEffects *out);
/* Once a second: what nobody goes on with is given up. */
void orr_large_tidy(OrrNode *node, OrrEffects *out);

/* True if large words of this command are still to go ahead: the client waits, and its command
 * is read once more. */
bool orr_large_must_wait(OrrNode *node, OrrCommandContext *context);
/* The command has run, or will not: what it did not use is given up. */
void orr_large_end(OrrNode *node, OrrClient *client);
void orr_ahead_free(OrrAhead *ahead);

#endif
