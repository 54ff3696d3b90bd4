/* move_offer.c - an owner offers an empty slot to another shard before it gives the slot away.
 *
 *     owner: MOVE_CHECK, ORR_CHECK_OFFER --> no disk or replica there has old keys of the slot
 *                                        <-- MOVE_CHECKED
 *
 * The receiver may have keys from an earlier move: one that was rolled back, or that took the
 * slot away from it. Once it owns the slot, it cannot tell these keys from valid ones, although
 * clients have deleted them. So it stays silent until they are gone. An earlier release always
 * answers. A shard that asks for the slot itself has made the same checks, and gets no offer.
 *
 * An answer holds until the slot has a new version, or a move of ranges begins. */
#include "node/moves/keys/move_missed.h"

#include "base/like.h"
#include "node/moves/ranges/ranges.h"

#define OFFERS_KEPT                                                                            \
    1024u /* Beyond this number, offers for which no command waits are dropped. */

static void
drop_unused(OrrNode *node)
{
    GArray *offers = node->moves->offers;

    for (guint i = offers->len; i-- > 0;) {
        const OrrOffer *offer = &g_array_index(offers, OrrOffer, i);

        if (offer->version != orr_slotmap_get(node->context.slotmap, offer->slot).version ||
            offer->again_at + node->config.settings.node_timeout_ns < node->now.mono_ns) {
            g_array_remove_index_fast(offers, i);
        }
    }
}

static OrrOffer *
find_or_add(OrrNode *node, uint16_t slot, const OrrId *shard)
{
    GArray *offers = node->moves->offers;
    OrrOffer fresh = {.shard = *shard,
                      .slot = slot,
                      .version = orr_slotmap_get(node->context.slotmap, slot).version};

    for (guint i = offers->len; i-- > 0;) {
        OrrOffer *offer = &g_array_index(offers, OrrOffer, i);

        if (offer->slot == slot && offer->version == fresh.version &&
            orr_id_equal(&offer->shard, shard)) {
            return offer;
        }
    }
    if (offers->len >= OFFERS_KEPT) {
        drop_unused(node);
    }
    fresh.number = orr_move_next_number(node);
    g_array_append_val(offers, fresh);
    return &g_array_index(offers, OrrOffer, offers->len - 1);
}

bool
orr_offer_slot(OrrNode *node, uint16_t slot, const OrrMember *target)
{
    OrrOffer *offer;

    if ((orr_node_may_lose_data(node) && !target->probe.keeps_data) ||
        orr_imitates(&node->config.settings)) {
        return true; /* A cache empties the slots that it gains. */
    }
    offer = find_or_add(node, slot, &target->shard->id);
    if (!offer->is_accepted && node->now.mono_ns >= offer->again_at) {
        OrrMove move = {.number = offer->number,
                        .version = offer->version,
                        .slot = slot,
                        .flags = ORR_CHECK_OFFER};

        offer->again_at = node->now.mono_ns + ORR_MOVE_AGAIN;
        orr_move_send(node, &target->address, ORR_MESSAGE_MOVE_CHECK, &move, node->out);
    }
    return offer->is_accepted;
}

/* Under lww the primary does not know which keys the other members have. */
static bool
may_have_old_keys(const OrrNode *node, uint16_t slot, const OrrId *owner)
{
    const OrrOpenSlot *open = orr_open_find(node->moves, slot);

    if (open != NULL && !orr_id_equal(&open->peer, owner) && !orr_node_may_lose_data(node) &&
        orr_keyspace_count_slot(node->keyspace, slot) > 0) {
        return true; /* These keys have come from an earlier owner. */
    }
    if (!node->era.kind->streams || orr_ranges_of_slot(node, slot) != NULL ||
        orr_node_has_left_over(node, slot)) {
        return true;
    }
    return orr_node_is_foreign(node, slot) &&
           (orr_keyspace_count_slot(node->keyspace, slot) > 0 ||
            !orr_missed_has_safe_drops(node) || orr_missed_has_exported_copy(node, slot));
}

void
orr_offer_on_offer(OrrNode *node, const OrrMember *peer, const OrrMove *offer, OrrEffects *out)
{
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, offer->slot);
    OrrMove answer = {.number = offer->number, .slot = offer->slot};

    if (view.version == offer->version && orr_id_equal(&view.shard, &peer->shard->id) &&
        !may_have_old_keys(node, offer->slot, &view.shard)) {
        orr_move_send(node, &peer->address, ORR_MESSAGE_MOVE_CHECKED, &answer, out);
    }
}

bool
orr_offer_on_answer(OrrNode *node, const OrrMember *peer, const OrrMove *answer)
{
    GArray *offers = node->moves->offers;

    for (guint i = offers->len; i-- > 0;) {
        OrrOffer *offer = &g_array_index(offers, OrrOffer, i);

        if (offer->number == answer->number && orr_id_equal(&offer->shard, &peer->shard->id)) {
            offer->is_accepted = true;
            node->moves->stir = true;
            return true;
        }
    }
    return false;
}
