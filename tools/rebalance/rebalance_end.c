/* Checks the result of a run against what the nodes say. */
#include <inttypes.h>

#include "losses.h"
#include "rebalance_private.h"
#include "steer.h"

#define FIRST_WAIT_US 50000
#define HAND_OVER_US                                                                           \
    INT64_C(2000000)                 /* after a stop: both ends may claim a slot for a moment */
#define PATIENCE_US INT64_C(5000000) /* and two node timeouts, for gossip or a failover */

/* The first difference from the expected result, owned by the caller; or NULL. */
static char *
find_difference(const SimRebalance *self, SimInspection *now, bool complete)
{
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if (now->owner[slot] != self->slots[slot].owner || (complete && now->disputed[slot])) {
            return g_strdup_printf("not all primaries confirm that %s owns slot %u",
                                   sim_shards_name(self->shards, self->slots[slot].owner),
                                   slot);
        }
    }
    if (!complete) {
        return NULL;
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

/* A slot that has another owner than the run has given it may have lost its keys on the way. */
static void
recount(SimRebalance *self, SimInspection *now)
{
    g_autofree SimDoubt *doubts = g_new(SimDoubt, ORR_SLOT_COUNT);

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        const SlotRecord *record = &self->slots[slot];

        doubts[slot] = (SimDoubt){record->doubted || now->owner[slot] != record->owner,
                                  record->to, record->recount ? record->keys : 0};
    }
    sim_losses_count(now, doubts, &self->outcome);
}

static void
verify(SimRebalance *self, bool complete)
{
    gint64 until_us =
        g_get_monotonic_time() +
        (complete ? PATIENCE_US + (gint64)self->shards->node_timeout_ms * 2000 : HAND_OVER_US);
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
        difference = find_difference(self, now, complete);
    } while (difference != NULL && g_get_monotonic_time() < until_us &&
             sim_interrupts() == interrupts);
    sim_rebalance_look_at_shards(self);
    for (guint i = 0; i < now->open->len; i++) {
        self->outcome.open[g_array_index(now->open, SimPlanOpen, i).slot] = true;
    }
    recount(self, now);
    if (difference != NULL && complete) {
        sim_rebalance_halt(self, "after the moves, %s. Run again with --check", difference);
    }
}

void
sim_rebalance_conclude(SimRebalance *run, const OrrPlan *plan)
{
    uint32_t left = run->figures.slots - run->figures.slots_done;

    if (run->moves->len == 0) {
        verify(run, left == 0);
    }
    if (left == 0) {
        sim_losses_stuck(plan, &run->outcome);
    }
    run->figures.slots_given_up = run->outcome.error != NULL ? left : 0;
}
