/* The planner of slot moves: ms for a plan, and its movement against the lower bound. */
#include "bench.h"

#include <orrery/orrery.h>

#include <stdlib.h>

volatile uint64_t bench_sink;

/* A plan by slots spares slots; the others spare bytes. */
static double
moved_to_least(const OrrPlan *plan, OrrPlanMeasure by)
{
    return by == ORR_PLAN_SLOTS ? (double)plan->moved_slots / plan->least_slots
                                : (double)plan->moved_bytes / (double)plan->least_bytes;
}

static double
hottest_to_share(const OrrPlan *plan)
{
    double most = 0;

    for (size_t i = 0; i < plan->shard_count; i++) {
        const OrrPlanBalance *shard = &plan->shards[i];

        if (shard->share > 0 && (double)shard->load_after > most * (double)shard->share) {
            most = (double)shard->load_after / (double)shard->share;
        }
    }
    return most;
}

/* A tenth of the shards joins, one in fifty is drained. */
static void
measure(uint32_t count, OrrPlanMeasure by, const char *name)
{
    OrrPlanShard *shards = calloc(count, sizeof *shards);
    uint16_t *owner = calloc(ORR_SLOT_COUNT, sizeof *owner);
    OrrPlanSlot *slots = calloc(ORR_SLOT_COUNT, sizeof *slots);
    OrrPlanInput input = {shards, count, owner, slots, {0}, 50000};
    OrrRng rng = orr_rng_new(1);
    OrrPlan *plan = NULL;
    double ns = 0;

    input.mix[by] = 1;
    for (uint32_t i = 0; i < count; i++) {
        shards[i] = (OrrPlanShard){.weight = 1, .zone = i % 3, .room_bytes = ORR_PLAN_ANY_ROOM};
        shards[i].id.bytes[0] = (uint8_t)(i >> 8);
        shards[i].id.bytes[1] = (uint8_t)i;
        shards[i].state = i % 10 == 9   ? ORR_PLAN_JOINING
                          : i % 50 == 0 ? ORR_PLAN_DRAINING
                                        : ORR_PLAN_NORMAL;
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint32_t shard = slot * count / ORR_SLOT_COUNT;

        owner[slot] = (uint16_t)(shard % 10 == 9 ? shard - 1 : shard);
        slots[slot].figure[ORR_PLAN_BYTES] = 500000 + orr_rng_below(&rng, 1000000);
        slots[slot].figure[ORR_PLAN_CPU] = 1000 + orr_rng_below(&rng, 10000);
    }
    BENCH_BEST(ns, 5, 1, {
        orr_plan_free(plan);
        bench_sink += (uint64_t)orr_plan_new(&input, &plan);
    });
    printf("%s,%u,%.1f,%u,%u,%.3f,%.3f\n", name, count, ns / 1e6, plan->moved_slots,
           plan->least_slots, moved_to_least(plan, by), hottest_to_share(plan));
    orr_plan_free(plan);
    free(shards);
    free(owner);
    free(slots);
}

int
main(void)
{
    static const uint32_t counts[] = {10, 100, 1000};

    printf("by,shards,ms,moved_slots,least_slots,moved_to_least,hottest_to_share\n");
    for (size_t i = 0; i < sizeof counts / sizeof *counts; i++) {
        measure(counts[i], ORR_PLAN_SLOTS, "slots");
        measure(counts[i], ORR_PLAN_BYTES, "bytes");
        measure(counts[i], ORR_PLAN_CPU, "cpu");
    }
    return 0;
}
