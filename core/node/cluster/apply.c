#include "node/cluster/apply.h"

#include "node/internal.h"

/* Slots */

static void
apply_claim(OrrNode *node, const OrrSlotsRecord *claim, bool wanted, OrrEffects *out)
{
    OrrContext *context = &node->context;
    uint64_t before = orr_slotmap_change(context->slotmap);
    const OrrId *own = &orr_node_self(node)->shard->id;
    uint32_t owned = orr_slotmap_count(context->slotmap, own);

    context->current_epoch = MAX(context->current_epoch, claim->version);
    (void)orr_members_shard(context->members, &claim->shard);
    orr_node_prepare_claim(node, claim, wanted, out);
    if (ORR_PLANTED(&node->config.settings, CLAIMS_UNVERSIONED)) {
        (void)orr_slotmap_overwrite(context->slotmap, claim);
    } else {
        (void)orr_slotmap_claim(context->slotmap, claim);
    }
    if (orr_slotmap_change(context->slotmap) == before) {
        return;
    }
    node->slots.changed = true;
    node->slots.own_changed |=
        orr_id_equal(&claim->shard, own) || orr_slotmap_count(context->slotmap, own) != owned;
    if (node->role.strays && orr_node_leads(node)) {
        orr_node_drop_strays(node, out);
    }
}

static OrrMerge
apply_claims(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    OrrSlotMap *map = node->context.slotmap;
    uint64_t before = orr_slotmap_change(map);

    for (size_t i = 0; i < change->claim_count; i++) {
        if (change->origin == ORR_MAP_STORED) {
            (void)orr_slotmap_claim(map, &change->claims[i]);
        } else {
            apply_claim(node, &change->claims[i], change->origin == ORR_MAP_PROPOSED, out);
        }
    }
    return orr_slotmap_change(map) == before ? ORR_MERGE_KNOWN : ORR_MERGE_CHANGED;
}

/* How many slots each shard owns, kept in its entry so that voters are counted quickly. */
void
orr_node_recount_slots(OrrNode *node)
{
    OrrMembers *members = node->context.members;
    OrrId id;
    uint32_t count;

    while (orr_slotmap_next_touched(node->context.slotmap, &id, &count)) {
        OrrShard *shard = orr_id_is_none(&id) ? NULL : orr_members_shard(members, &id);

        if (shard != NULL) {
            orr_members_set_slot_count(members, shard, count);
        }
    }
    members->change++;
    node->slots.changed = false;
}

OrrMerge
orr_map_apply(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    switch (change->type) {
    case ORR_MAP_SLOTS:
        return apply_claims(node, change, out);
    }
    g_assert_not_reached();
}
