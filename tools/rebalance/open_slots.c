/* Finds the other end of each half-moved slot. After a failover only one end may know of the
 * move, or neither, so keys count as evidence, too. */
#include <inttypes.h>

#include "preflight.h"

#define SAMPLE_KEYS 32 /* whose size is measured, of one slot in one database */

typedef struct Evidence {
    uint32_t others;  /* shards besides the owner that are involved: 0, 1 or more */
    uint32_t other;   /* one of them */
    uint32_t third;   /* another one */
    uint64_t keys;    /* that they hold */
    bool marked;      /* A node lists the slot as open. */
    bool handed_over; /* `other` is the former owner, and was not told. */
} Evidence;

static void
involve(Evidence *evidence, uint32_t owner, int shard)
{
    if (shard >= 0 && (uint32_t)shard != owner &&
        (evidence->others == 0 || evidence->other != (uint32_t)shard)) {
        evidence->others++;
        evidence->third = evidence->other;
        evidence->other = (uint32_t)shard;
    }
}

static Evidence *
gather(const SimInspection *inspection)
{
    Evidence *all = g_new0(Evidence, ORR_SLOT_COUNT);

    for (guint i = 0; i < inspection->open->len; i++) {
        const SimPlanOpen *open = &g_array_index(inspection->open, SimPlanOpen, i);
        uint32_t owner = inspection->owner[open->slot];

        all[open->slot].marked = true;
        all[open->slot].handed_over |= !open->importing && open->node != owner;
        involve(&all[open->slot], owner, (int)open->node);
        if (open->node == owner && !open->importing) {
            involve(&all[open->slot], owner, sim_shards_find(inspection->shards, open->peer));
        }
    }
    for (guint i = 0; i < inspection->strays->len; i++) {
        const SimStray *stray = &g_array_index(inspection->strays, SimStray, i);

        all[stray->slot].keys += stray->keys;
        involve(&all[stray->slot], inspection->owner[stray->slot], (int)stray->shard);
    }
    for (guint i = 0; i < inspection->open->len; i++) {
        const SimPlanOpen *open = &g_array_index(inspection->open, SimPlanOpen, i);
        Evidence *evidence = &all[open->slot];

        /* Only the owner's own mark is left, so it stands for both ends. */
        if (open->importing && evidence->others == 0) {
            *evidence = (Evidence){
                .others = 1, .other = open->node, .marked = true, .handed_over = true};
        }
    }
    return all;
}

static bool
is_clear(SimPreflight *self, uint16_t slot, const Evidence *evidence)
{
    uint32_t owner = self->inspection->owner[slot];
    const char *name = sim_shards_name(self->shards, owner);
    const char *other = sim_shards_name(self->shards, evidence->other);

    if (evidence->others == 0) {
        sim_preflight_refuse(
            self, SIM_TOPIC_OPEN_SLOTS,
            "%s has slot %u open towards a node that is gone, and that may have some of its "
            "keys. Start that node, or send its successor CLUSTER SETSLOT %u IMPORTING %s. To "
            "give those keys up, send %s CLUSTER SETSLOT %u STABLE",
            name, slot, slot, self->shards->all[owner].id, name, slot);
    } else if (evidence->others > 1) {
        sim_preflight_refuse(
            self, SIM_TOPIC_OPEN_SLOTS,
            "slot %u of %s is half moved to both %s and %s. Repair that first: "
            "redis-cli --cluster fix",
            slot, name, other, sim_shards_name(self->shards, evidence->third));
    } else if (!evidence->marked && !self->allows_strays) {
        sim_preflight_refuse(self, SIM_TOPIC_OPEN_SLOTS,
                             "%s holds %" PRIu64
                             " keys of slot %u, which %s owns, so no client "
                             "sees them. Add --allow stray-keys to unite them with their slot",
                             other, evidence->keys, slot, name);
    } else {
        return true;
    }
    return false;
}

/* Estimates the size of the keys that a node has in a slot of the selected database. */
static uint64_t
bytes_in(SimServers *servers, SimServer *server, int64_t slot)
{
    g_autoptr(SimAnswer) keys = NULL;
    uint64_t sum = 0;

    sim_servers_ask(servers, server, &keys, "CLUSTER GETKEYSINSLOT %n %n", slot,
                    (int64_t)SAMPLE_KEYS);

    int64_t count =
        sim_servers_call(servers, server, "CLUSTER COUNTKEYSINSLOT %n", slot)->integer;

    for (size_t i = 0; i < keys->count; i++) {
        sim_servers_ask(servers, server, NULL, "ASKING");

        const SimAnswer *size = sim_servers_call(servers, server, "MEMORY USAGE %b",
                                                 sim_answer_bytes(&keys->items[i]));

        sum += (uint64_t)MAX(size->integer, 0);
    }
    return sum / MAX(keys->count, 1) * (uint64_t)MAX(count, 0);
}

static uint64_t
bytes_to_send(SimPreflight *self, const SimMoveRange *range)
{
    uint32_t shard = sim_move_sender(range);
    const SimInspected *node = &self->inspection->nodes[shard];
    uint64_t sum = 0;

    for (guint i = 0; i < node->databases->len; i++) {
        sim_inspection_select(self->inspection, shard,
                              g_array_index(node->databases, uint32_t, i));
        sum += bytes_in(self->inspection->servers, node->server, range->first);
    }
    sim_inspection_select(self->inspection, shard, 0);
    sim_shards_wait(self->shards, 0);
    return sum;
}

/* `coming` sums up the bytes that each shard is to receive. */
static void
check_room(SimPreflight *self, const SimMoveRange *range, uint64_t *coming)
{
    uint32_t receiver = sim_move_receiver(range);
    SimMemory memory = sim_answer_memory(self->inspection->nodes[receiver].info);

    sim_preflight_begin(self, SIM_TOPIC_ROOM);
    if (!memory.limited || (memory.evicts && self->allows_eviction)) {
        return;
    }
    coming[receiver] += bytes_to_send(self, range);
    if (range->back && coming[receiver] > memory.room_bytes) {
        sim_preflight_refuse(self, SIM_TOPIC_ROOM,
                             "%s has no room to take the keys of slot %u back. Raise its "
                             "maxmemory%s",
                             sim_shards_name(self->shards, receiver), range->first,
                             memory.evicts ? ", or accept evictions with --evict" : "");
    } else if (!range->back && coming[receiver] >= memory.room_bytes) {
        sim_preflight_refuse(
            self, SIM_TOPIC_ROOM,
            "slot %u is half moved to %s, which has no room for the rest. Raise its maxmemory, "
            "or return the keys: orrery rebalance --take-back%s %s",
            range->first, sim_shards_name(self->shards, range->to),
            sim_hub_access(self->shards->hub)->words,
            sim_shards_name(self->shards, range->from));
    }
}

/* The map does not tell which shard a failed primary had, so each one counts. */
static void
check_former_targets(SimPreflight *self, const SimMoveRange *range)
{
    const SimShards *shards = self->shards;

    if (range->back || !shards->is_redis || !shards->all[range->to].is_valkey) {
        return;
    }
    for (uint32_t i = 0; i < shards->count; i++) {
        if (shards->all[i].absent) {
            sim_preflight_refuse(
                self, SIM_TOPIC_OPEN_SLOTS,
                "slots are half moved, and %s has failed. " SIM_FAILURE_MAY_DEPOSE,
                sim_shards_name(shards, i), shards->all[i].id);
        }
    }
}

void
sim_preflight_open_slots(SimPreflight *self, const bool *moving, GArray *open)
{
    g_autofree Evidence *all = gather(self->inspection);
    g_autofree uint64_t *coming = g_new0(uint64_t, self->shards->count);

    sim_preflight_begin(self, SIM_TOPIC_OPEN_SLOTS);
    for (uint32_t i = 0; i < ORR_SLOT_COUNT; i++) {
        uint16_t slot = (uint16_t)i;
        const Evidence *evidence = &all[slot];
        uint32_t owner = self->inspection->owner[slot];
        SimMoveRange range = {slot, slot, owner, evidence->other, true, self->takes_back};

        if (moving[slot] || (!evidence->marked && evidence->keys == 0) ||
            !is_clear(self, slot, evidence)) {
            continue;
        }
        if (evidence->handed_over && evidence->keys == 0) {
            range = (SimMoveRange){slot, slot, evidence->other, owner, true, false};
        } else {
            check_room(self, &range, coming);
            check_former_targets(self, &range);
        }
        self->shards->survey->nodes->owner[slot] =
            (uint16_t)(range.back ? range.from : range.to);
        g_array_append_val(open, range);
    }
}
