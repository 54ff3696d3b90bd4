/* range_delete.c - which keys the two ends of a move of ranges delete, and which they list as
 * lost. */
#include "data/replication_node.h"
#include "membership/tell.h"
#include "node/moves/keys/move_missed.h"
#include "node/moves/ranges/range.h"
#include "slotmap/history.h"

/* The keyspace drops the slots at once, and frees their memory a little in each step. */
void
orr_range_flush(OrrNode *node, OrrSlotRange range)
{
    uint8_t text[4];
    OrrRecord record = {.kind = ORR_RECORD_FLUSH, .value = {text, sizeof text}};

    orr_store_u16(text, range.first);
    orr_store_u16(text + 2, range.last);
    for (uint32_t slot = range.first; slot <= range.last; slot++) {
        if (orr_keyspace_count_slot(node->keyspace, (uint16_t)slot) > 0) {
            orr_node_write(node, &record, node->out);
            return;
        }
    }
}

/* An earlier release gives a slot away without an offer (keys/move_offer.c).
 * True if such a gift, and not the move, has brought the slots here, so that clients may have
 * deleted keys of the copy. Each later epoch of the source has its own versions for the move
 * (epoch_vote/outcome.h). A successor cannot tell, because its predecessor may have served the
 * slots and claimed them again. */
static bool
is_copy_outdated(const OrrNode *node, const OrrRangeMove *move, const OrrSlotsRecord *owner)
{
    const OrrShard *source = orr_members_shard(node->context.members, &move->shard);
    uint64_t epoch = MAX(move->in.given_in, source != NULL ? source->epoch : 0);
    uint64_t later_epochs = MAX(epoch, move->epoch) - move->epoch;

    return move->view.imports && node->era.kind->streams && !node->role.promoted &&
           orr_id_equal(&owner->shard, orr_range_own_shard(node)) &&
           owner->version > move->version + 2 * later_epochs &&
           orr_member_is_of_old_release(orr_move_primary(node, &move->shard));
}

/* Keys stay after DELSLOTS, at the shard that had the slots last. */
static bool
keeps_keys(const OrrNode *node, const OrrRangeMove *move, const OrrSlotsRecord *owner)
{
    OrrSlotsRecord last =
        orr_slotmap_last_claim(node->context.slotmap, owner->range.first, owner->range.first);

    if (last.version != 0) {
        return orr_id_equal(&last.shard, orr_range_own_shard(node));
    }
    return !move->view.imports || owner->version > move->version;
}

/* True if the slots have changed hands once more, so that the other end may have dropped its
 * copy, too. Under epoch-vote a source keeps its keys until the target has confirmed. */
static bool
may_be_last_copy(const OrrNode *node, const OrrRangeMove *move, const OrrSlotsRecord *owner)
{
    if (move->may_have_served) {
        return !orr_node_may_lose_data(node);
    }
    return move->was_handing_over && owner->version > move->version && !move->out.released &&
           !orr_node_may_lose_data(node) &&
           (node->context.members->voters_named || !orr_id_equal(&owner->shard, &move->shard));
}

/* True if the source has lost the slots to an operator's claim, which took no keys along. */
static bool
was_taken_from_source(const OrrNode *node, const OrrRangeMove *move,
                      const OrrSlotsRecord *owner)
{
    return !move->view.imports && !orr_node_may_lose_data(node) &&
           (move->out.undelivered ||
            (owner->version <= move->version && !orr_id_equal(&owner->shard, &move->shard)));
}

bool
orr_range_delete(OrrNode *node, const OrrRangeMove *move, bool all)
{
    g_autoptr(GArray) owners = orr_range_owners(node, move->slots);
    bool drops = false;

    g_array_set_size(move->round.doomed, 0);
    for (guint i = 0; i < owners->len; i++) {
        const OrrSlotsRecord *owner = &g_array_index(owners, OrrSlotsRecord, i);

        if (!all && keeps_keys(node, move, owner) && !is_copy_outdated(node, move, owner)) {
            continue;
        }
        drops = true;
        if (!all &&
            (may_be_last_copy(node, move, owner) || was_taken_from_source(node, move, owner))) {
            orr_replication_lose_keys(node->replication, &owner->range, 0, node->out);
        }
        if (move->inherited && !move->view.imports && !all) {
            orr_node_list_other_history(node, &owner->range, node->out);
        }
        if (node->era.kind->moves != NULL) {
            g_array_append_val(move->round.doomed, owner->range);
        } else {
            orr_range_flush(node, owner->range);
        }
    }
    return drops;
}

void
orr_range_clean(OrrNode *node, OrrRangeMove *move, bool all)
{
    uint64_t offset = orr_replication_offset(node->replication);

    orr_range_end_pause(node, move);
    move->was_handing_over = move->view.state == ORR_RANGE_HANDING_OVER;
    orr_range_enter(node, move, ORR_RANGE_CLEANING);
    bool drops = move->listed && orr_range_delete(node, move, all);

    /* A replica may lack the last deletes, and so have keys although this node had none. */
    if (drops) {
        orr_missed_note_export(node, move->slots);
    }
    if (orr_replication_offset(node->replication) == offset && move->round.doomed->len == 0) {
        orr_range_unlist(node, move);
    } else {
        orr_range_barrier_set(node, move, true);
    }
}

void
orr_range_drop_strays(OrrNode *node, const OrrRangeMove *move)
{
    bool has_strays = false;

    for (size_t i = 0; i < move->view.range_count && node->era.kind->streams; i++) {
        OrrSlotRange range = move->view.slots[i];

        for (uint16_t slot = range.first; slot <= range.last && !has_strays; slot++) {
            has_strays = orr_keyspace_count_slot(node->keyspace, slot) > 0 &&
                         orr_node_is_foreign(node, slot);
        }
    }
    node->role.strays |= has_strays;
    if (has_strays && orr_node_leads(node)) {
        orr_node_drop_strays(node, node->out);
    }
}
