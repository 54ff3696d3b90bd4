/* drain.c - an owner of a cache that a majority finds slow gives its slots to the others while
 * it can still speak, and asks for them again when it has been well for long enough. */
#include "node/internal.h"
#include "node/moves/keys/move.h"
#include "node/rebalance/keeper.h"
#include "node/rebalance/map_plan.h"
#include "slotmap/preview.h"

#define ANY_IMBALANCE_PPM 1000000u /* only the slots of the drained shard are to move */
/* The target of a move of ranges tells a gift without keys from the move by its higher version.
 */
#define GIFT ORR_MAP_NEW_EPOCH

static bool
is_well(const OrrMember *member)
{
    return member->state == ORR_MEMBER_ALIVE && !member->probe.slow &&
           member->probe.suspicion == ORR_SUSPICION_NONE;
}

/* A node that is no cache would not give the slots back. */
bool
orr_node_takes_slots(const OrrMember *member)
{
    return member->shard->slot_count > 0 && !member->probe.keeps_data &&
           orr_member_is_primary(member) && is_well(member);
}

static bool
is_leaving(const OrrNode *node, const OrrShard *shard)
{
    const OrrKeptPlan *plan = node->rebalance->plan;

    return orr_rebalance_is_active(plan->state) && orr_kept_plan_has_drained(plan, &shard->id);
}

/* A shard that a plan drains gets slots only if no other one can take them. */
static bool
has_staying_taker(const OrrNode *node, const OrrShard *from)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (member->shard != from && orr_node_takes_slots(member) &&
            !is_leaving(node, member->shard)) {
            return true;
        }
    }
    return false;
}

/* Lists the drained shard, and the healthy ones with at most `most` slots. Returns the share of
 * each healthy one among them, rounded down. */
static uint32_t
list_shards(const OrrNode *node, const OrrSlotMap *map, const OrrShard *from, uint32_t most,
            GArray *shards)
{
    const OrrMembers *members = node->context.members;
    bool skips_leavers = has_staying_taker(node, from);
    uint32_t slots = 0;

    g_array_set_size(shards, 0);
    for (size_t i = 0; i < members->shard_count; i++) {
        const OrrShard *shard = members->shards[i];
        const OrrMember *primary = orr_members_primary_of(members, shard);
        uint32_t owned = orr_slotmap_count(map, &shard->id);
        OrrPlanShard entry = {.id = shard->id,
                              .weight = 1,
                              .room_bytes = ORR_PLAN_ANY_ROOM,
                              .state = shard == from ? ORR_PLAN_DRAINING : ORR_PLAN_NORMAL};

        if (shard == from || (primary != NULL && orr_node_takes_slots(primary) &&
                              owned <= most && !(skips_leavers && is_leaving(node, shard)))) {
            g_array_append_val(shards, entry);
            slots += owned;
        }
    }
    return shards->len > 1 ? slots / (shards->len - 1) : most;
}

/* Slots that the cluster's plan takes from that shard go to their targets, if those are well.
 * Adds the claims to `claims`. */
static void
follow_plan(const OrrNode *node, const OrrShard *from, GArray *claims)
{
    const OrrKeptPlan *plan = node->rebalance->plan;

    for (guint i = 0; i < plan->moves->len && plan->state != ORR_REBALANCE_ABORTING; i++) {
        const OrrKeptMove *move = orr_kept_move(plan, i);
        const OrrMember *target = orr_move_primary(node, orr_kept_shard(plan, move->to));
        uint32_t cursor = move->range.first;
        OrrSlotsRecord part;

        if (target == NULL || target->shard == from || !is_well(target) ||
            target->probe.keeps_data) {
            continue;
        }
        while (orr_slotmap_next(node->context.slotmap, &cursor, move->range.last, &part) ==
               ORR_OK) {
            OrrSlotsRecord claim = {target->shard->id, part.version + 1, part.range};

            if (orr_id_equal(&part.shard, &from->id)) {
                g_array_append_val(claims, claim);
            }
        }
    }
}

static OrrStatus
commit(OrrNode *node, const GArray *claims, bool imports, unsigned flags, OrrMapDone *done,
       OrrEffects *out)
{
    OrrMapMove move = {.way = ORR_MOVE_OF_CACHE, .imports = imports};
    OrrMapChange change =
        orr_map_move(ORR_MAP_MOVE_COMMIT, move, (const void *)claims->data, claims->len, flags);

    return orr_map_propose(node, &change, (OrrMapReceipt){done, 0, false}, out).status;
}

/* The slow node still has its slots, so it tries again. */
static void
on_drained(OrrNode *node, uint64_t caller, const OrrMapChange *change, const char *error)
{
    (void)caller;
    (void)change;
    node->drain.returning |= error != NULL && node->drain.count > 0;
}

/* The planner decides where the slots go. They change hands at once and without their keys: a
 * slow or dead node cannot copy them, and must not wait for a plan that an operator has paused.
 */
bool
orr_node_share_out(OrrNode *node, const OrrShard *from, OrrEffects *out)
{
    g_autoptr(GArray) shards = g_array_new(false, false, sizeof(OrrPlanShard));
    g_autoptr(GArray) claims = g_array_new(false, false, sizeof(OrrSlotsRecord));
    g_autoptr(OrrPlan) plan = NULL;
    OrrSlotMap *map = NULL;
    uint32_t share = ORR_SLOT_COUNT;
    uint32_t most = 0;
    bool inherited = from != orr_node_self(node)->shard;

    follow_plan(node, from, claims);
    map = orr_slotmap_preview(node->context.slotmap, (const void *)claims->data, claims->len);
    do { /* Shards above the share keep their slots, so they take no part. */
        most = share;
        share = list_shards(node, map, from, most, shards);
    } while (share < most);
    plan = orr_map_plan(map, shards, ANY_IMBALANCE_PPM);
    orr_slotmap_free(map);
    if (plan == NULL) {
        return false;
    }
    for (size_t i = 0; i < plan->move_count; i++) {
        const OrrPlanMove *move = &plan->moves[i];
        OrrSlotsRecord claim = {
            g_array_index(shards, OrrPlanShard, move->to).id, 0, {move->first, move->last}};

        if (move->reason == ORR_PLAN_DRAINED) {
            g_array_append_val(claims, claim);
        }
    }
    return commit(node, claims, false, inherited ? ORR_MAP_INHERITED : GIFT,
                  inherited ? NULL : on_drained, out) != ORR_REFUSED;
}

/* Slots that have moved one by one have different versions, and must still make one range. */
static void
add_range(OrrDrain *drain, OrrSlotRange range)
{
    for (size_t i = drain->count; i-- > 0;) {
        OrrSlotRange other = drain->ranges[i];

        if (other.last + 1 == range.first || range.last + 1 == other.first) {
            range = (OrrSlotRange){MIN(range.first, other.first), MAX(range.last, other.last)};
            drain->ranges[i] = drain->ranges[--drain->count];
        }
    }
    if (drain->count < ORR_DRAINED_RANGES_MAX) {
        drain->ranges[drain->count++] = range;
    }
}

static void
note_drained(OrrNode *node)
{
    const OrrShard *own = orr_node_self(node)->shard;
    uint32_t cursor = 0;
    OrrSlotsRecord part;

    node->drain.count = 0;
    while (orr_slotmap_next(node->context.slotmap, &cursor, ORR_SLOT_COUNT - 1, &part) ==
           ORR_OK) {
        if (orr_id_equal(&part.shard, &own->id)) {
            add_range(&node->drain, part.range);
        }
    }
}

/* An owner and its heir that were both away have lost the same slots. If the one that gives
 * them back went on asking, they would pass the slots to and fro. */
static void
stop_wanting(OrrDrain *drain, OrrSlotRange given)
{
    for (size_t i = drain->count; i-- > 0;) {
        OrrSlotRange range = drain->ranges[i];

        if (range.last < given.first || range.first > given.last) {
            continue;
        }
        drain->ranges[i] = drain->ranges[--drain->count];
        if (range.first < given.first) {
            drain->ranges[drain->count++] =
                (OrrSlotRange){range.first, (uint16_t)(given.first - 1)};
        }
        if (range.last > given.last && drain->count < ORR_DRAINED_RANGES_MAX) {
            drain->ranges[drain->count++] =
                (OrrSlotRange){(uint16_t)(given.last + 1), range.last};
        }
    }
    drain->returning &= drain->count > 0;
}

/* The ranges must not overlap, because a change of the map names each slot once. */
void
orr_drain_want_back(OrrNode *node, OrrSlotRange range)
{
    stop_wanting(&node->drain, range);
    add_range(&node->drain, range);
    node->drain.returning = true;
}

/* A node that is no cache drops its claim for good: others may since have put keys there that
 * must last. The first write of its life stores that. */
void
orr_node_restore_drained(OrrNode *node, OrrBytes facts)
{
    OrrFact fact;

    node->drain.count = 0;
    node->drain.returning = false;
    if (facts.size > 0 && !orr_replication_kind(&node->config.settings)->may_lose_data) {
        orr_persist_drained(node->persist, NULL, 0);
        return;
    }
    while (orr_fact_next(&facts, &fact) == ORR_OK) {
        if (fact.kind == ORR_FACT_SLOTS) {
            orr_drain_want_back(node, fact.slots.range);
        }
    }
}

/* Such a target keeps the keys that it has got, also after the slot was elsewhere. */
static bool
moves_keys_to_no_cache(const OrrNode *node)
{
    for (guint i = 0; i < node->moves->open->len; i++) {
        const OrrOpenSlot *open = &g_array_index(node->moves->open, OrrOpenSlot, i);
        const OrrMember *target = orr_move_primary(node, &open->peer);

        if (open->state == ORR_OPEN_MIGRATING && target != NULL && target->probe.keeps_data) {
            return true;
        }
    }
    return false;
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
    if (orr_id_is_none(&part->shard) || ORR_PLANTED(&node->config.settings, TAKEN_UNTOLD)) {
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

/* Slots that this node has proposed to give away are still here, but may leave at any time. */
static bool
wants_slots_back(const OrrNode *node)
{
    return !orr_node_self(node)->probe.slow && node->drain.count > 0 && orr_node_leads(node) &&
           !orr_map_is_undecided(node, ORR_MAP_MOVE_COMMIT) &&
           node->now.mono_ns >= node->rebalance->behind_until;
}

static void
take_back(OrrNode *node, OrrEffects *out)
{
    g_autofree OrrSlotsRecord *claims = g_new(OrrSlotsRecord, node->drain.count);
    OrrMapMove move = {.way = ORR_MOVE_OF_CACHE, .imports = true};
    OrrMapChange open =
        orr_map_move(ORR_MAP_MOVE_OPEN, move, claims, node->drain.count, ORR_MAP_WANTED);

    for (size_t i = 0; i < node->drain.count; i++) {
        claims[i] = (OrrSlotsRecord){orr_node_self(node)->shard->id, 0, node->drain.ranges[i]};
    }
    (void)orr_map_propose(node, &open, ORR_NO_MAP_RECEIPT, out);
}

void
orr_drain_on_opened(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    g_autoptr(GArray) claims = g_array_new(false, false, sizeof(OrrSlotsRecord));
    bool all = true;

    if (!wants_slots_back(node)) {
        return;
    }
    for (size_t i = 0; i < node->drain.count; i++) {
        uint32_t cursor = node->drain.ranges[i].first;
        OrrSlotsRecord part;

        while (orr_slotmap_next(node->context.slotmap, &cursor, node->drain.ranges[i].last,
                                &part) == ORR_OK) {
            all &= ask_back(node, &part, change->move.version, claims, out);
        }
    }
    all &= commit(node, claims, true, 0, NULL, out) == ORR_OK;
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

    if (!orr_take_may_give(node, peer, move->slot)) {
        return;
    }
    if (!orr_node_may_lose_data(node) || moves_keys_to_no_cache(node)) {
        return; /* there, keys move with their slots */
    }
    orr_map_hear_epoch(node, move->version, out);
    while (orr_slotmap_next(context->slotmap, &cursor, (uint16_t)last, &part) == ORR_OK) {
        OrrSlotsRecord claim = {peer->shard->id, 0, part.range};
        OrrSlotView view = orr_slotmap_get(context->slotmap, part.range.first);

        if (orr_id_equal(&part.shard, &own->id) && !orr_node_awaits_heritage(node, &view)) {
            stop_wanting(&node->drain, part.range);
            g_array_append_val(claims, claim);
        }
    }
    /* the peer asks again until its map shows the slots */
    (void)commit(node, claims, false, GIFT, NULL, out);
}

/* A plan decides about its slots, also if it has ended while this node was away. With a lease,
 * this node has heard of all slots that it lost. */
static void
leave_to_plan(OrrNode *node, OrrEffects *out)
{
    const OrrSlotSet *sent_away = &node->rebalance->sent_away;

    if (node->drain.count > 0) {
        for (uint16_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
            uint16_t first = slot;

            while (slot < ORR_SLOT_COUNT && orr_slot_set_has(sent_away, slot)) {
                slot++;
            }
            if (slot > first) {
                stop_wanting(&node->drain, (OrrSlotRange){first, (uint16_t)(slot - 1)});
            }
        }
        orr_persist_drained(node->persist, node->drain.ranges, node->drain.count);
        orr_persist_write(node->persist, node->now, out);
    }
    if (orr_node_leads(node)) {
        orr_plan_forget_ended(node, out);
    }
}

void
orr_node_drain_time(OrrNode *node, OrrEffects *out)
{
    const OrrMember *self = orr_node_self(node);

    if (!orr_node_may_lose_data(node) || ORR_PLANTED(&node->config.settings, NO_DRAIN) ||
        !orr_node_is_primary(node)) {
        return;
    }
    if (node->rebalance->sent_away.count > 0) {
        leave_to_plan(node, out);
    }
    if (self->probe.slow && self->shard->slot_count > 0 && node->slots.heritage_version == 0 &&
        (node->drain.count == 0 || node->drain.returning) && !moves_keys_to_no_cache(node)) {
        drain(node, out);
    } else if (wants_slots_back(node)) {
        take_back(node, out);
    }
}
