/* Runs the machine of slot_move.h on the connections of a hub. */
#include "mover.h"

#define TIMEOUT_PARTS 5 /* MIGRATE gives up after 4 of them, before we do */

typedef struct KeyMove {
    SimMove move;
    SimSlotMove *machine;
    uint32_t nodes[2];     /* of the hub, by side: the primaries at the last start */
    uint64_t counted_keys; /* of the machine's totals */
    uint64_t counted_bytes;
    OrrTime since_ns; /* of the MIGRATE under way */
} KeyMove;

static OrrTime
now_ns(void)
{
    return g_get_monotonic_time() * ORR_NS_PER_US;
}

SimSlotEnd
sim_mover_end(const SimShards *shards, uint32_t shard)
{
    uint32_t node = shards->all[shard].node;
    SimSlotEnd end = {.host = sim_hub_host(shards->hub, node),
                      .port = sim_hub_port(shards->hub, node)};

    g_strlcpy(end.id, shards->all[shard].id, sizeof end.id);
    if (shards->all[shard].has_password) {
        end.user = sim_hub_access(shards->hub)->user;
        end.password = sim_hub_access(shards->hub)->password;
    }
    return end;
}

/* A Redis source answers nobody while it waits, and must not be taken for failed. */
uint32_t
sim_mover_timeout_ms(const SimShards *shards)
{
    int64_t ms = sim_hub_access(shards->hub)->timeout_ns / ORR_NS_PER_MS / TIMEOUT_PARTS *
                 (TIMEOUT_PARTS - 1);
    int64_t most_ms = shards->is_redis ? shards->node_timeout_ms / 2 : INT32_MAX;

    return (uint32_t)MAX(MIN(ms, most_ms), 1);
}

/* The slot has moved; the others would hear of it by gossip, too, a little later. */
static void
tell_rest(const SimMove *move)
{
    const SimShards *shards = move->shards;
    g_autofree char *slot = g_strdup_printf("%u", move->range.first);

    for (uint32_t i = 0; i < shards->count && !sim_lock_is_lost(shards->lock); i++) {
        if (i != move->range.from && i != move->range.to && !shards->all[i].absent) {
            sim_hub_say(shards->hub, shards->all[i].node, sim_move_lane(move), (SimHubAsker){0},
                        "CLUSTER", "SETSLOT", slot, "NODE", shards->all[move->range.to].id,
                        NULL);
        }
    }
}

static void
follow_machine(KeyMove *self)
{
    const SimSlotStatus *status = sim_slot_move_status(self->machine);
    SimMove *move = &self->move;

    if (move->sending && !status->sending) {
        move->took_ns = now_ns() - self->since_ns;
    }
    move->sending = status->sending;
    move->unsure = status->unsure;
    move->keys += status->keys - self->counted_keys;
    move->bytes += status->bytes - self->counted_bytes;
    self->counted_keys = status->keys;
    self->counted_bytes = status->bytes;
    switch (status->state) {
    case SIM_SLOT_ASKS:
        move->state = SIM_MOVE_RUNS;
        break;
    case SIM_SLOT_READY:
        move->state = SIM_MOVE_READY;
        break;
    case SIM_SLOT_FAILED:
        sim_move_fail(move, status->failure, status->reason);
        break;
    case SIM_SLOT_MOVED:
        tell_rest(move);
        move->state = SIM_MOVE_DONE;
        break;
    case SIM_SLOT_STAYED:
        move->state = SIM_MOVE_STAYED;
        break;
    }
}

/* The machine orders the hand-over only while its list of keys is fresh, so no round waits in
 * the hub's buffer. */
static void
on_answer(void *context, uint32_t tag, const SimAnswer *answer, const char *failure)
{
    KeyMove *self = context;

    (void)tag;
    sim_slot_move_answer(self->machine, now_ns(), answer, failure);
    sim_hub_flush(self->move.shards->hub,
                  self->nodes[sim_slot_move_status(self->machine)->side],
                  sim_move_lane(&self->move));
    follow_machine(self);
}

static void
send_command(void *context, SimSide side, const OrrBytes *words, size_t count)
{
    KeyMove *self = context;

    if (!sim_lock_is_lost(self->move.shards->lock)) {
        sim_hub_ask(self->move.shards->hub, self->nodes[side], sim_move_lane(&self->move),
                    (SimHubAsker){on_answer, self, 0}, words, count);
    }
}

static void
start(SimMove *move)
{
    KeyMove *self = (KeyMove *)move;
    SimSlotEnd source = sim_mover_end(move->shards, move->range.from);
    SimSlotEnd target = sim_mover_end(move->shards, move->range.to);

    self->nodes[SIM_SIDE_SOURCE] = move->shards->all[move->range.from].node;
    self->nodes[SIM_SIDE_TARGET] = move->shards->all[move->range.to].node;
    sim_slot_move_start(self->machine, &source, &target);
    follow_machine(self);
}

static SimMove *
begin(SimShards *shards, const SimMoveRange *range, SimSide keep)
{
    KeyMove *self = g_new0(KeyMove, 1);
    SimSlotOrder order = {.slot = range->first,
                          .was_open = range->again,
                          .back = range->back,
                          .is_redis = shards->is_redis,
                          .keep = keep,
                          .timeout_ms = sim_mover_timeout_ms(shards)};

    self->move = (SimMove){.mover = &sim_mover_keys, .shards = shards, .range = *range};
    self->machine = sim_slot_move_new(&order, send_command, self);
    start(&self->move);
    return &self->move;
}

static void
send_keys(SimMove *move, uint64_t keys, uint64_t bytes)
{
    KeyMove *self = (KeyMove *)move;

    self->since_ns = now_ns();
    sim_slot_move_send(self->machine, self->since_ns, keys, bytes);
    follow_machine(self);
}

static void
give_up(SimMove *move)
{
    sim_slot_move_give_up(((KeyMove *)move)->machine);
    follow_machine((KeyMove *)move);
}

static void
free_move(SimMove *move)
{
    sim_slot_move_free(((KeyMove *)move)->machine);
    sim_move_clear(move);
    g_free(move);
}

const SimMover sim_mover_keys = {
    .name = "key by key",
    .slots_max = 1,
    .concurrent = 8,
    .begin = begin,
    .retry = start,
    .give_up = give_up,
    .send = send_keys,
    .free = free_move,
};
