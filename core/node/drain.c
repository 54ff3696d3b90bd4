/* drain.c - an owner of a cache that a majority finds slow gives its slots to the others while
 * it can still speak, and asks for them again when it has been well for long enough. */
#include "node/internal.h"
#include "node/moves/move.h"

#define RECEIVERS_MAX 1024u /* of the slots of one node; more shards get none of them */

typedef struct Receiver {
    OrrId shard;
    uint32_t owned;
    uint32_t share; /* of what is given away */
} Receiver;

bool
orr_node_takes_slots(const OrrMember *member)
{
    return member->shard->slot_count > 0 && orr_member_is_primary(member) &&
           member->state == ORR_MEMBER_ALIVE && !member->probe.slow &&
           member->probe.suspicion == ORR_SUSPICION_NONE;
}

static size_t
pick_receivers(const OrrNode *node, const OrrId *from, Receiver *receivers)
{
    const OrrMembers *members = node->context.members;
    size_t count = 0;

    for (size_t i = 0; i < members->shard_count && count < RECEIVERS_MAX; i++) {
        const OrrShard *shard = members->shards[i];
        const OrrMember *primary = orr_members_primary_of(members, shard);

        if (primary != NULL && !orr_id_equal(&shard->id, from) &&
            orr_node_takes_slots(primary)) {
            receivers[count++] = (Receiver){shard->id, shard->slot_count, 0};
        }
    }
    return count;
}

/* Those who have least get most, until all have the same: the greatest number that each can be
 * brought to is looked for, and what is left goes one by one. */
static void
share_evenly(Receiver *receivers, size_t count, uint32_t slots)
{
    uint32_t level = 0;

    for (uint32_t step = ORR_SLOT_COUNT; step > 0; step /= 2) {
        uint64_t needed = 0;

        for (size_t i = 0; i < count; i++) {
            needed += level + step > receivers[i].owned ? level + step - receivers[i].owned : 0;
        }
        level += needed <= slots ? step : 0;
    }
    for (size_t i = 0; i < count; i++) {
        receivers[i].share = level > receivers[i].owned ? level - receivers[i].owned : 0;
        slots -= receivers[i].share;
    }
    for (size_t i = 0; i < count && slots > 0; i++) {
        if (receivers[i].owned <= level) {
            receivers[i].share++;
            slots--;
        }
    }
}

static void
give_range(OrrSlotRange range, Receiver *receivers, size_t count, GArray *claims)
{
    uint32_t first = range.first;

    for (size_t i = 0; i < count && first <= range.last; i++) {
        uint32_t size = MIN(receivers[i].share, range.last - first + 1u);
        OrrSlotsRecord claim = {
            receivers[i].shard, 0, {(uint16_t)first, (uint16_t)(first + size - 1)}};

        if (size > 0) {
            g_array_append_val(claims, claim);
            receivers[i].share -= size;
            first += size;
        }
    }
}

bool
orr_node_share_out(OrrNode *node, const OrrShard *from, OrrEffects *out)
{
    OrrId owner = from->id; /* no slot is left to it in the end */
    Receiver receivers[RECEIVERS_MAX];
    size_t count = pick_receivers(node, &owner, receivers);
    uint32_t cursor = 0;
    g_autoptr(GArray) claims = g_array_new(false, false, sizeof(OrrSlotsRecord));
    OrrSlotsRecord part;

    if (count == 0) {
        return false;
    }
    share_evenly(receivers, count, orr_slotmap_count(node->context.slotmap, &owner));
    while (orr_slotmap_next(node->context.slotmap, &cursor, ORR_SLOT_COUNT - 1, &part) ==
           ORR_OK) {
        if (orr_id_equal(&part.shard, &owner)) {
            give_range(part.range, receivers, count, claims);
        }
    }
    return orr_node_propose_all(node, claims, ORR_CLAIM_NEW_EPOCH, ORR_NO_RECEIPT, out) !=
           ORR_REFUSED;
}

static void
note_drained(OrrNode *node)
{
    const OrrShard *own = orr_node_self(node)->shard;
    uint32_t cursor = 0;
    OrrSlotsRecord part;

    node->drain.count = 0;
    while (node->drain.count < ORR_DRAINED_RANGES_MAX &&
           orr_slotmap_next(node->context.slotmap, &cursor, ORR_SLOT_COUNT - 1, &part) ==
               ORR_OK) {
        if (orr_id_equal(&part.shard, &own->id)) {
            node->drain.ranges[node->drain.count++] = part.range;
        }
    }
}

void
orr_node_restore_drained(OrrNode *node, OrrBytes facts)
{
    OrrFact fact;

    node->drain.count = 0;
    while (node->drain.count < ORR_DRAINED_RANGES_MAX &&
           orr_fact_next(&facts, &fact) == ORR_OK) {
        if (fact.kind == ORR_FACT_SLOTS) {
            node->drain.ranges[node->drain.count++] = fact.slots.range;
        }
    }
    node->drain.returning = node->drain.count > 0;
}

static void
drain(OrrNode *node, OrrEffects *out)
{
    if (!node->drain.returning) {
        note_drained(node);
    }
    if (orr_node_share_out(node, orr_node_self(node)->shard, out)) {
        node->drain.returning = false;
        orr_node_trace(node, ORR_TRACE_NOTE, NULL, "is slow: gives its slots to the others",
                       out);
    } else if (!node->drain.returning) {
        node->drain.count = 0; /* tried again: somebody may be quick later */
    }
}

/* The owner of some of them is asked for them, and serves until it has agreed: two owners at
 * once would both take writes. True: they are here, or were added to `claims`. */
static bool
ask_back(OrrNode *node, const OrrSlotsRecord *part, uint64_t version, GArray *claims,
         OrrEffects *out)
{
    const OrrShard *own = orr_node_self(node)->shard;
    const OrrMember *primary;

    if (orr_id_equal(&part->shard, &own->id)) {
        return true;
    }
    if (orr_id_is_none(&part->shard) || orr_node_lease_is_over(node, &part->shard) ||
        ORR_PLANTED(&node->config.settings, TAKEN_UNTOLD)) {
        OrrSlotsRecord claim = {own->id, version, part->range};

        g_array_append_val(claims, claim);
        return true;
    }
    primary = orr_move_primary(node, &part->shard);
    if (primary != NULL) {
        OrrMove move = {.slot = part->range.first,
                        .index = part->range.last,
                        .version = version,
                        .flags = ORR_TAKE_DRAINED};

        orr_move_send(node, &primary->address, ORR_MESSAGE_MOVE_TAKE, &move, out);
    }
    return false;
}

static void
take_back(OrrNode *node, OrrEffects *out)
{
    g_autoptr(GArray) claims = g_array_new(false, false, sizeof(OrrSlotsRecord));
    uint64_t version = orr_election_new_epoch(node->election);
    bool all = true;

    for (size_t i = 0; i < node->drain.count; i++) {
        uint32_t cursor = node->drain.ranges[i].first;
        OrrSlotsRecord part;

        while (orr_slotmap_next(node->context.slotmap, &cursor, node->drain.ranges[i].last,
                                &part) == ORR_OK) {
            all &= ask_back(node, &part, version, claims, out);
        }
    }
    all &= orr_node_propose_all(node, claims, 0, ORR_NO_RECEIPT, out) == ORR_OK;
    node->drain.returning = !all;
    if (all) {
        node->drain.count = 0;
        orr_node_trace(node, ORR_TRACE_NOTE, NULL, "has its slots back", out);
    }
}

void
orr_node_give_back(OrrNode *node, const OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    const OrrShard *own = orr_node_self(node)->shard;
    OrrContext *context = &node->context;
    uint32_t last = (uint32_t)MIN(move->index, ORR_SLOT_COUNT - 1);
    uint32_t cursor = move->slot;
    g_autoptr(GArray) claims = g_array_new(false, false, sizeof(OrrSlotsRecord));
    OrrSlotsRecord part;

    if (!orr_node_may_lose_data(node)) {
        return; /* there, keys move with their slots */
    }
    context->current_epoch = MAX(context->current_epoch, move->version);
    while (orr_slotmap_next(context->slotmap, &cursor, (uint16_t)last, &part) == ORR_OK) {
        OrrSlotsRecord claim = {peer->shard->id, 0, part.range};

        if (orr_id_equal(&part.shard, &own->id)) {
            g_array_append_val(claims, claim);
        }
    }
    /* the peer asks again until its map shows the slots */
    (void)orr_node_propose_all(node, claims, ORR_CLAIM_NEW_EPOCH, ORR_NO_RECEIPT, out);
}

void
orr_node_drain_time(OrrNode *node, OrrEffects *out)
{
    const OrrMember *self = orr_node_self(node);

    if (!orr_node_may_lose_data(node) || ORR_PLANTED(&node->config.settings, NO_DRAIN) ||
        !orr_node_is_primary(node)) {
        return;
    }
    if (self->probe.slow && self->shard->slot_count > 0 &&
        (node->drain.count == 0 || node->drain.returning)) {
        drain(node, out);
    } else if (!self->probe.slow && node->drain.count > 0 && orr_node_leads(node)) {
        take_back(node, out);
    }
}

void
orr_node_drain_reset(OrrNode *node, OrrEffects *out)
{
    (void)out;
    node->drain.count = 0;
    node->drain.returning = false;
}
