#include "losses.h"

#include <inttypes.h>

static void
report(const SimInspection *now, SimRebalanceOutcome *outcome, char *text)
{
    if (outcome->error == NULL) {
        outcome->error = text;
    } else {
        g_ptr_array_add(now->shards->notes, text);
    }
}

/* Adds the keys that one primary has to `found`, and the sent keys that it lacks to `lacking`.
 * The keys of an open slot are at both ends. */
static void
count_shard(SimInspection *now, uint32_t shard, const SimDoubt *doubts, const bool *open,
            uint64_t *found, uint64_t *lacking)
{
    g_autofree bool *wanted = g_new(bool, ORR_SLOT_COUNT);

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        wanted[slot] = (doubts[slot].whole && (now->owner[slot] == shard || open[slot])) ||
                       (doubts[slot].sent != 0 && doubts[slot].to == shard);
    }

    g_autofree uint64_t *keys = sim_inspection_count(now, shard, wanted);

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        found[slot] += keys[slot];
        if (doubts[slot].to == shard) {
            lacking[slot] = doubts[slot].sent - MIN(doubts[slot].sent, keys[slot]);
        }
    }
}

void
sim_losses_count(SimInspection *now, const SimDoubt *doubts, SimRebalanceOutcome *outcome)
{
    g_autofree uint64_t *found = g_new0(uint64_t, ORR_SLOT_COUNT);
    g_autofree uint64_t *lacking = g_new0(uint64_t, ORR_SLOT_COUNT);
    uint32_t unowned = 0;

    for (uint32_t i = 0; i < now->shards->count; i++) {
        if (now->nodes[i].server != NULL) {
            count_shard(now, i, doubts, outcome->open, found, lacking);
        }
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint64_t before = now->shards->survey->figures->slots[slot].figure[ORR_PLAN_KEYS];
        bool owned = now->owner[slot] != ORR_SLOT_UNOWNED;

        if (doubts[slot].whole && owned && before != ORR_PLAN_UNKNOWN && before > found[slot]) {
            lacking[slot] = MAX(lacking[slot], before - found[slot]);
        }
        unowned += !owned && !outcome->moving[slot];
        outcome->missing_keys += lacking[slot];
        outcome->unsure[slot] |= doubts[slot].whole || !owned;
    }
    if (outcome->missing_keys != 0) {
        report(now, outcome,
               g_strdup_printf("%" PRIu64 " keys are missing after a failure, a failover or a "
                               "restart. Expiries and clients' deletes explain a small "
                               "difference; otherwise the servers have lost keys",
                               outcome->missing_keys));
    }
    if (unowned != 0) {
        report(now, outcome,
               g_strdup_printf("%u slots have no single primary that answers, so their keys "
                               "are not counted and may be lost",
                               unowned));
    }
}

bool
sim_losses_evictions(const SimShards *shards, bool allowed, SimRebalanceOutcome *outcome)
{
    outcome->evicted_keys = 0;
    for (uint32_t i = 0; i < shards->count; i++) {
        outcome->evicted_keys += shards->all[i].evicted_keys;
        if (outcome->evicted_keys != 0 && !allowed && outcome->error == NULL) {
            outcome->error = g_strdup_printf("%s has evicted keys during the run. Raise its "
                                             "maxmemory, or accept that with --evict",
                                             sim_shards_name(shards, i));
        }
    }
    return outcome->evicted_keys != 0 && !allowed;
}

void
sim_losses_stuck(const OrrPlan *plan, SimRebalanceOutcome *outcome)
{
    if (plan != NULL && plan->stuck_slots != 0 && outcome->error == NULL) {
        outcome->error = g_strdup_printf("%u slots stay, because no node has room for them. "
                                         "Add a node, or raise maxmemory",
                                         plan->stuck_slots);
    }
}
