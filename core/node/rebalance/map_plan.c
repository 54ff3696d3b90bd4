#include "node/rebalance/map_plan.h"

OrrPlanShard *
orr_map_plan_find(const GArray *shards, const OrrId *id)
{
    guint low = 0;
    guint high = shards->len;

    while (low < high) {
        guint middle = (low + high) / 2;
        OrrPlanShard *shard = &g_array_index(shards, OrrPlanShard, middle);
        int order = orr_id_compare(id, &shard->id);

        if (order == 0) {
            return shard;
        }
        low = order > 0 ? middle + 1 : low;
        high = order > 0 ? high : middle;
    }
    return NULL;
}

OrrPlan *
orr_map_plan(const OrrSlotMap *map, const GArray *shards, uint32_t threshold_ppm)
{
    g_autofree uint16_t *owner = g_new(uint16_t, ORR_SLOT_COUNT);
    g_autofree uint16_t *takers = g_new(uint16_t, shards->len);
    OrrPlanInput input = {.shards = (const OrrPlanShard *)(void *)shards->data,
                          .shard_count = shards->len,
                          .owner = owner,
                          .mix = {[ORR_PLAN_SLOTS] = 1},
                          .threshold_ppm = threshold_ppm};
    OrrPlan *plan = NULL;
    size_t taker_count = 0;
    size_t turn = 0;

    for (guint i = 0; i < shards->len; i++) {
        if (input.shards[i].weight > 0 && input.shards[i].state != ORR_PLAN_DRAINING) {
            takers[taker_count++] = (uint16_t)i;
        }
    }
    if (taker_count == 0) {
        return NULL;
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        OrrId id = orr_slotmap_get(map, (uint16_t)slot).shard;
        const OrrPlanShard *shard = orr_map_plan_find(shards, &id);

        owner[slot] =
            shard != NULL ? (uint16_t)(shard - input.shards) : takers[turn++ % taker_count];
    }
    return orr_plan_new(&input, &plan) == ORR_OK ? plan : NULL;
}
