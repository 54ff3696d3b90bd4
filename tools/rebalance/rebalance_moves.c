/* Moves that fail or end, and events in the cluster that concern them. */
#include <inttypes.h>

#include "losses.h"
#include "rebalance_private.h"

#define BACK_OFF_US INT64_C(250000)
#define BACK_OFF_MAX_US INT64_C(30000000)
#define RETRIES 10u     /* in a row: about two minutes */
#define FULL_RETRIES 3u /* Buffers drain within seconds; after that a full node stays full. */
#define FORMER_WAIT_US INT64_C(5000000) /* and two node timeouts, for a replaced target */

void
sim_rebalance_halt(SimRebalance *run, const char *format, ...)
{
    va_list arguments;

    run->stopping = true;
    if (run->outcome.error == NULL) {
        va_start(arguments, format);
        run->outcome.error = g_strdup_vprintf(format, arguments);
        va_end(arguments);
    }
}

/* A successor, or a primary that has restarted, may lack any key of its shard: also one that
 * has come in this run, or one of a slot that has left since. */
static void
on_change(SimRebalance *self, uint32_t shard)
{
    for (uint32_t i = 0; i < ORR_SLOT_COUNT; i++) {
        SlotRecord *slot = &self->slots[i];
        bool leaving =
            slot->from == shard && slot->ended_us > self->shards->all[shard].changed_us;

        slot->recount |= slot->ended_us != 0 && slot->to == shard;
        slot->doubted |= slot->owner == shard || leaving;
        self->outcome.unsure[i] |= slot->recount || slot->doubted;
    }
    for (guint i = 0; i < self->moves->len; i++) {
        SimMove *move = g_ptr_array_index(self->moves, i);

        if (move->range.from == shard || move->range.to == shard) {
            move->outdated = true;
            move->attempts = MIN(move->attempts, 1);
        }
    }
}

void
sim_rebalance_look_at_shards(SimRebalance *run)
{
    run->stopping |= sim_losses_evictions(run->shards, run->rules.may_evict, &run->outcome);
    for (uint32_t i = 0; i < run->shards->count; i++) {
        const SimLiveShard *shard = &run->shards->all[i];
        ShardRecord *record = &run->by_shard[i];

        if (record->changes != shard->changes) {
            record->changes = shard->changes;
            on_change(run, i);
        }
        if (record->receives && shard->overfull && run->rules.mover == &sim_mover_redis) {
            sim_rebalance_halt(run,
                               "%s is above its maxmemory and refuses clients' writes, because "
                               "imports of Redis 8 ignore that limit. Raise it",
                               sim_shards_name(run->shards, i));
        }
    }
}

static gint64
back_off(uint32_t attempts)
{
    gint64 wait_us = MIN(BACK_OFF_US << MIN(attempts, 10), BACK_OFF_MAX_US);

    return wait_us * g_random_int_range(75, 126) / 100;
}

static void
on_failed(SimRebalance *self, SimMove *move)
{
    bool full = move->failure == SIM_FAILURE_TARGET_FULL;
    uint32_t retries = self->rules.retries != 0 ? self->rules.retries
                       : full                   ? FULL_RETRIES
                                                : RETRIES;
    const char *remedy = sim_failure_remedy(move->reason);

    self->figures.failures[move->failure]++;
    g_free(self->figures.last_reason);
    self->figures.last_reason = g_strdup_printf(
        "slot %u, %s to %s: %s", move->range.first,
        sim_shards_name(self->shards, sim_move_sender(&move->range)),
        sim_shards_name(self->shards, sim_move_receiver(&move->range)), move->reason);
    move->state = SIM_MOVE_RESTS;
    move->retry_us = g_get_monotonic_time() + back_off(move->attempts++);
    if (remedy != NULL) {
        sim_rebalance_halt(self, "%s. %s", self->figures.last_reason, remedy);
    } else if (move->attempts > retries) {
        sim_rebalance_halt(
            self, "%s, %u times in a row. %s", self->figures.last_reason, move->attempts,
            full ? "Raise the receiver's maxmemory, or plan less for it with --room"
            : strstr(move->reason, "NOREPLICAS") != NULL
                ? "Give that node replicas, or lower its min-replicas-to-write"
                : "Look into the logs of both nodes; --retries and --timeout "
                  "give them more time");
    }
}

static void
count_sent(SimRebalance *self, SimMove *move)
{
    if (move->keys == 0 && move->took_ns == 0) {
        return;
    }
    move->attempts = move->keys != 0 ? 0 : move->attempts;
    self->slots[move->range.first].keys += move->keys;
    self->figures.keys += move->keys;
    self->figures.bytes += move->bytes;
    sim_rebalance_tell_pace(self, (OrrPaceEvent){.type = ORR_PACE_SENT,
                                                 .keys = move->keys,
                                                 .bytes = move->bytes,
                                                 .took_ns = move->took_ns});
    move->keys = move->bytes = 0;
    move->took_ns = 0;
}

static void
on_ended(SimRebalance *self, const SimMove *move)
{
    uint32_t slots = sim_move_slots(&move->range);
    bool moved = move->state == SIM_MOVE_DONE;

    for (uint32_t i = move->range.first; i <= move->range.last; i++) {
        SlotRecord *slot = &self->slots[i];
        uint64_t surveyed = self->survey->figures->slots[i].figure[ORR_PLAN_KEYS];

        slot->ended_us = g_get_monotonic_time();
        if (moved) {
            self->by_shard[slot->owner].slots--;
            slot->owner = (uint16_t)move->range.to;
            self->by_shard[slot->owner].slots++;
        }
        if (move->mover != &sim_mover_keys) {
            slot->keys = moved && surveyed != ORR_PLAN_UNKNOWN ? surveyed : 0;
        }
        slot->recount |= move->rejected && move->state != SIM_MOVE_STAYED;
        self->outcome.unsure[i] |= slot->recount;
        self->outcome.open[i] &= move->state == SIM_MOVE_FAILED;
        self->outcome.moving[i] &= move->state == SIM_MOVE_FAILED;
    }
    if (moved || (move->state == SIM_MOVE_STAYED && move->range.back)) {
        self->figures.slots_done += slots;
    }
    sim_rebalance_tell_pace(self, (OrrPaceEvent){.type = ORR_PACE_ENDED, .slots = slots});
}

/* A Valkey node that restarts with an open import raises its epoch if the source no longer
 * claims that slot. So the source keeps the slot until the replaced target can do no harm. */
static bool
waits_for_former(SimRebalance *self, SimMove *move)
{
    const SimLiveShard *target = &self->shards->all[move->range.to];
    gint64 patience_us = FORMER_WAIT_US + (gint64)self->shards->node_timeout_ms * 2000;

    if (move->mover != &sim_mover_keys || move->range.back || !move->outdated ||
        target->former[0] == '\0') {
        return false;
    }
    if (g_get_monotonic_time() - target->replaced_us > patience_us) {
        sim_rebalance_halt(self,
                           "the former primary of %s is still away. " SIM_FAILURE_MAY_DEPOSE,
                           sim_shards_name(self->shards, move->range.to), target->former);
    }
    move->state = self->stopping ? SIM_MOVE_FAILED : SIM_MOVE_RESTS;
    return true;
}

/* A successor does not know that the slot is open, so it is told even in a run that stops. */
static void
steer(SimRebalance *self, SimMove *move)
{
    bool rests = move->state == SIM_MOVE_RESTS;
    bool reopens = move->outdated && (move->mover == &sim_mover_keys || !self->stopping);

    if ((!rests && move->state != SIM_MOVE_READY) || waits_for_former(self, move)) {
        return;
    }
    if (reopens || (rests && !self->stopping && g_get_monotonic_time() >= move->retry_us)) {
        move->outdated = false;
        self->figures.retries += rests;
        move->mover->retry(move);
    } else if (self->outcome.error != NULL || (rests && self->stopping)) {
        move->given_up = true;
        move->mover->give_up(move);
    }
}

void
sim_rebalance_look_at_moves(SimRebalance *run)
{
    for (guint i = run->moves->len; i-- > 0;) {
        SimMove *move = g_ptr_array_index(run->moves, i);

        if (move->mover->look != NULL) {
            move->mover->look(move);
        }
        count_sent(run, move);
        run->outcome.unsure[move->range.first] |=
            (move->unsure || (move->range.back && run->slots[move->range.first].keys != 0)) &&
            run->shards->is_redis;
        if (move->state == SIM_MOVE_FAILED && !move->given_up) {
            on_failed(run, move);
        }
        steer(run, move);
        if (move->state == SIM_MOVE_DONE || move->state == SIM_MOVE_STAYED ||
            move->state == SIM_MOVE_FAILED) {
            on_ended(run, move);
            move->mover->free(move);
            g_ptr_array_remove_index(run->moves, i);
        }
    }
}
