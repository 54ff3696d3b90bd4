/* move_returned.c - the keys that a target has lately sent back to the slot's owner, in a
 * rollback or with MIGRATE. A client may still follow an ASK from before that, and must not
 * find its key missing. Two tables take turns, so that old entries are freed without a search.
 */
#include "base/xxh3.h"
#include "node/moves/keys/move.h"

#define ASK_LASTS_MAX (2 * ORR_NS_PER_S) /* A client follows an ASK within this time. */

static gpointer
hash_of(uint16_t slot, OrrBytes key)
{
    return GSIZE_TO_POINTER(orr_xxh3(key, slot));
}

void
orr_returned_add(OrrNode *node, const OrrCellName *cell)
{
    OrrMoves *moves = node->moves;
    OrrTime until =
        node->now.mono_ns + MIN(ASK_LASTS_MAX, node->config.settings.node_timeout_ns);

    if (moves->returned[0] == NULL) {
        moves->returned[0] = g_hash_table_new(NULL, NULL);
        moves->returned_until = node->now.mono_ns + ASK_LASTS_MAX;
    }
    g_hash_table_insert(moves->returned[0], hash_of(cell->slot, cell->key),
                        GSIZE_TO_POINTER((gsize)until));
}

bool
orr_node_has_returned(const OrrNode *node, uint16_t slot, OrrBytes key)
{
    for (size_t i = 0; i < G_N_ELEMENTS(node->moves->returned); i++) {
        GHashTable *table = node->moves->returned[i];

        if (table != NULL && (OrrTime)GPOINTER_TO_SIZE(g_hash_table_lookup(
                                 table, hash_of(slot, key))) > node->now.mono_ns) {
            return true;
        }
    }
    return false;
}

void
orr_returned_age(OrrMoves *moves, OrrTime now_ns)
{
    if (now_ns >= moves->returned_until) {
        if (moves->returned[1] != NULL) {
            g_hash_table_unref(moves->returned[1]);
        }
        moves->returned[1] = moves->returned[0];
        moves->returned[0] = NULL;
        moves->returned_until = now_ns + ASK_LASTS_MAX;
    }
}

void
orr_returned_free(OrrMoves *moves)
{
    for (size_t i = 0; i < G_N_ELEMENTS(moves->returned); i++) {
        if (moves->returned[i] != NULL) {
            g_hash_table_unref(moves->returned[i]);
        }
    }
}
