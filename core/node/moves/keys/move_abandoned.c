/* move_abandoned.c - moves that a source has closed while their target was dead.
 *
 * The source lists each key of such a slot before a client writes it (move_dead.c), and rolls
 * the move back when the target returns (move_back.c). That list is incomplete once the slot is
 * flushed, or the target is forgotten, or a cache passes the slot on. The move is then
 * outdated: a target that returns puts its keys into the loss ledger (ORR_CHECK_DISCARD). */
#include "node/moves/keys/move_missed.h"

#include "node/data/copies.h"
#include "node/moves/ranges/ranges.h"

#define QUESTIONS_PER_ROUND 32u

static OrrAbandoned *
move_at(const OrrMoves *moves, guint index)
{
    return &g_array_index(moves->abandoned, OrrAbandoned, index);
}

static OrrAbandoned *
find(const OrrMoves *moves, uint16_t slot, const OrrId *shard)
{
    for (guint i = 0; i < moves->abandoned->len; i++) {
        OrrAbandoned *move = move_at(moves, i);

        if (move->slot == slot && orr_id_equal(&move->shard, shard)) {
            return move;
        }
    }
    return NULL;
}

OrrAbandoned *
orr_abandoned_add(OrrMoves *moves, uint16_t slot, const OrrId *shard)
{
    if (find(moves, slot, shard) == NULL) {
        OrrAbandoned move = {.shard = *shard, .slot = slot};

        g_array_append_val(moves->abandoned, move);
    }
    return find(moves, slot, shard);
}

bool
orr_abandoned_resume(OrrMoves *moves, uint16_t slot, const OrrId *shard)
{
    const OrrAbandoned *move = find(moves, slot, shard);

    if (move == NULL || move->is_outdated) {
        return false;
    }
    g_array_remove_index(moves->abandoned, (guint)(move - move_at(moves, 0)));
    return true;
}

bool
orr_abandoned_has(const OrrMoves *moves, uint16_t slot, const OrrId *shard)
{
    return find(moves, slot, shard) != NULL || orr_back_is_closing(orr_open_find(moves, slot));
}

bool
orr_abandoned_is_outdated(const OrrMoves *moves, uint16_t slot, const OrrId *shard)
{
    const OrrAbandoned *move = find(moves, slot, shard);

    return move != NULL && (move->is_outdated || move->flush_until != 0);
}

const OrrAbandoned *
orr_abandoned_find_waiting(const OrrNode *node)
{
    for (guint i = 0; i < node->moves->abandoned->len; i++) {
        const OrrAbandoned *move = move_at(node->moves, i);

        if (!move->is_outdated || !orr_dead_is_forgotten(node, &move->shard)) {
            return move;
        }
    }
    return NULL;
}

static void
outdate(OrrNode *node, OrrAbandoned *move, OrrEffects *out)
{
    if (!move->is_outdated) {
        move->is_outdated = true;
        orr_open_changed(node, out);
    }
}

/* The flush may yet be refused. So only the table calls the move outdated, and only for a
 * while. */
static bool
announce_flush(OrrNode *node, OrrAbandoned *move, OrrTime until_ns)
{
    bool is_news = !move->is_outdated && move->flush_until == 0;

    move->flush_until = until_ns;
    if (is_news) {
        orr_open_changed(node, node->out);
    }
    move->table = move->table != 0 ? move->table : node->moves->number;
    move->holds_flush = !orr_open_is_known(node, ORR_MATES_ELECTABLE, move->table);
    return !move->holds_flush;
}

static void
follow_flush(OrrNode *node, OrrAbandoned *move, OrrEffects *out)
{
    if (move->holds_flush && orr_open_is_known(node, ORR_MATES_ELECTABLE, move->table)) {
        move->holds_flush = false;
        node->moves->stir = true;
    }
    if (!move->is_outdated && move->flush_until != 0 &&
        node->now.mono_ns >= move->flush_until) {
        move->flush_until = 0;
        move->table = 0;
        move->holds_flush = false;
        orr_open_changed(node, out);
    }
}

bool
orr_node_prepare_flush(OrrNode *node, OrrSlotRange range, OrrTime until_ns)
{
    bool is_known = true;

    if (!orr_node_leads(node) || !node->era.kind->streams || orr_mates_are_caches(node)) {
        return true;
    }
    for (guint i = 0; i < node->moves->abandoned->len; i++) {
        OrrAbandoned *move = move_at(node->moves, i);

        if (move->slot >= range.first && move->slot <= range.last &&
            !orr_dead_is_forgotten(node, &move->shard)) {
            is_known &= announce_flush(node, move, until_ns);
        }
    }
    return is_known;
}

void
orr_node_flushes_slots(OrrNode *node, OrrSlotRange range, OrrEffects *out)
{
    orr_missed_note_flush(node, range);
    for (guint i = 0; i < node->moves->abandoned->len; i++) {
        OrrAbandoned *move = move_at(node->moves, i);

        if (move->slot >= range.first && move->slot <= range.last) {
            outdate(node, move, out);
        }
    }
}

bool
orr_node_lists_write(OrrNode *node, uint16_t slot, OrrBytes key)
{
    bool is_listed = true;

    for (guint i = 0; i < node->moves->abandoned->len && orr_node_leads(node); i++) {
        const OrrAbandoned *move = move_at(node->moves, i);

        if (move->slot == slot && !move->is_outdated) {
            is_listed &=
                orr_dead_add_key(node, &move->shard, &(OrrCellName){slot, key}, node->out);
        }
    }
    return is_listed;
}

void
orr_abandoned_on_checked(OrrNode *node, const OrrMember *peer, const OrrMove *answer,
                         OrrEffects *out)
{
    const OrrAbandoned *move = find(node->moves, answer->slot, &peer->shard->id);

    if (move != NULL && move->asked == answer->number) {
        g_array_remove_index(node->moves->abandoned, (guint)(move - move_at(node->moves, 0)));
        orr_open_changed(node, out);
    }
}

static void
look_after(OrrNode *node, OrrAbandoned *move, bool is_due, OrrEffects *out)
{
    uint16_t slot = move->slot;
    bool may_act = is_due && orr_node_leads(node);

    if (orr_open_find(node->moves, slot) != NULL || !orr_node_owns(node, slot) ||
        (may_act && orr_dead_is_forgotten(node, &move->shard))) {
        outdate(node, move, out);
    }
    follow_flush(node, move, out);
    if (!may_act || node->now.mono_ns < move->again_at ||
        orr_move_primary(node, &move->shard) == NULL || !orr_check_take_turn(node)) {
        return;
    }
    /* Questions that get no answer must leave turns for the other moves. */
    move->again_at =
        node->now.mono_ns + node->moves->abandoned->len / QUESTIONS_PER_ROUND * ORR_MOVE_AGAIN;
    if (move->is_outdated) {
        move->asked = move->asked != 0 ? move->asked : orr_move_next_number(node);
        orr_check_ask_all(
            node, &move->shard,
            (OrrMove){.number = move->asked, .slot = slot, .flags = ORR_CHECK_DISCARD}, out);
    } else if (move->flush_until == 0 && !orr_ranges_reserve(node, slot)) {
        orr_back_open_and_begin(node, slot, move->shard, out);
    }
}

void
orr_abandoned_settle(OrrNode *node, bool is_due, OrrEffects *out)
{
    for (guint i = node->moves->abandoned->len; i-- > 0;) {
        look_after(node, move_at(node->moves, i), is_due, out);
    }
}
