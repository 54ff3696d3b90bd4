/* Checks the result of a run against what the nodes say. */
#include <inttypes.h>

#include "inspection.h"
#include "rebalance_private.h"
#include "steer.h"

#define FIRST_WAIT_US 50000
#define PATIENCE_US INT64_C(5000000) /* and two node timeouts, for gossip or a failover */

/* The first difference from the expected result, owned by the caller; or NULL. */
static char *
find_difference(const SimRebalance *self, SimInspection *now)
{
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if (now->owner[slot] != self->slots[slot].owner || now->disputed[slot]) {
            return g_strdup_printf("not all primaries confirm that %s owns slot %u",
                                   sim_shards_name(self->shards, self->slots[slot].owner),
                                   slot);
        }
    }
    if (now->open->len != 0) {
        const SimPlanOpen *open = &g_array_index(now->open, SimPlanOpen, 0);

        return g_strdup_printf("%s still has slot %u open",
                               sim_shards_name(self->shards, open->node), open->slot);
    }
    sim_inspection_find_strays(now);
    if (now->strays->len != 0) {
        const SimStray *stray = &g_array_index(now->strays, SimStray, 0);

        return g_strdup_printf("%s holds %" PRIu64 " keys of slot %u, which it does not own",
                               sim_shards_name(self->shards, stray->shard), stray->keys,
                               stray->slot);
    }
    return g_strdup(now->trouble);
}

/* The keys that a shard should have in a slot, if a failover or restart puts that in doubt. */
static uint64_t
keys_in_doubt(const SimRebalance *self, uint32_t shard, uint32_t slot)
{
    const SlotRecord *record = &self->slots[slot];
    uint64_t surveyed = self->survey->figures->slots[slot].figure[ORR_PLAN_KEYS];
    uint64_t sent = record->recount && record->to == shard ? record->keys : 0;
    bool whole = record->restarted && record->owner == shard && !self->outcome.open[slot];

    return whole && surveyed != ORR_PLAN_UNKNOWN ? MAX(sent, surveyed) : sent;
}

static void
recount(SimRebalance *self, SimInspection *now, uint32_t shard)
{
    g_autofree bool *wanted = g_new(bool, ORR_SLOT_COUNT);

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        wanted[slot] = keys_in_doubt(self, shard, slot) != 0;
    }

    g_autofree uint64_t *keys = sim_inspection_count(now, shard, wanted);

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        self->outcome.missing_keys +=
            MAX(keys_in_doubt(self, shard, slot), keys[slot]) - keys[slot];
    }
    if (self->outcome.missing_keys != 0) {
        sim_rebalance_halt(self,
                           "after a failover or restart, %s has fewer keys than it should "
                           "have. Expiries and clients' deletes explain a small difference; "
                           "otherwise the server has lost keys",
                           sim_shards_name(self->shards, shard));
    }
}

static void
verify(SimRebalance *self, bool complete)
{
    gint64 until_us =
        g_get_monotonic_time() + PATIENCE_US + (gint64)self->shards->node_timeout_ms * 2000;
    int interrupts = sim_interrupts();
    g_autoptr(SimInspection) now = NULL;
    g_autofree char *difference = NULL;
    gint64 wait_us = 0;

    do {
        sim_shards_wait(self->shards, wait_us);
        wait_us = CLAMP(wait_us * 2, FIRST_WAIT_US, G_USEC_PER_SEC);
        sim_shards_refresh(self->shards);
        sim_inspection_free(now);
        now = sim_inspection_new(self->shards);
        g_free(difference);
        difference = complete ? find_difference(self, now) : NULL;
    } while (difference != NULL && g_get_monotonic_time() < until_us &&
             sim_interrupts() == interrupts);
    sim_rebalance_look_at_shards(self);
    for (uint32_t i = 0; i < self->shards->count; i++) {
        if (now->nodes[i].server != NULL) {
            recount(self, now, i);
        }
    }
    for (guint i = 0; i < now->open->len; i++) {
        self->outcome.open[g_array_index(now->open, SimPlanOpen, i).slot] = true;
    }
    if (difference != NULL) {
        sim_rebalance_halt(self, "after the moves, %s. Run again with --check", difference);
    }
}

void
sim_rebalance_conclude(SimRebalance *run)
{
    uint32_t left = run->figures.slots - run->figures.slots_done;

    if (run->moves->len == 0) {
        verify(run, left == 0);
    }
    run->figures.slots_given_up = run->outcome.error != NULL ? left : 0;
}
