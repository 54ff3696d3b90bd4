/* range_order.c - checks an order to move ranges, and starts the move. Where Valkey refuses the
 * same order, the message is Valkey's: tools compare it. */
#include "node/moves/keys/move_missed.h"
#include "node/moves/ranges/range.h"

bool
orr_range_refuse(OrrRangeRefusal *refusal, OrrRangeFailure failure, const char *format, ...)
{
    va_list arguments;

    refusal->failure = failure;
    va_start(arguments, format);
    g_vsnprintf(refusal->message, sizeof refusal->message, format, arguments);
    va_end(arguments);
    return false;
}

bool
orr_range_is_old(const OrrMember *member)
{
    return member->pulse_at != 0 && (member->capabilities & ORR_CAN_MOVE_RANGES) == 0;
}

/* Each of the two primaries checks this, and it hears all members of its own shard. */
static bool
has_no_old_member(const OrrNode *node, const OrrShard *shard, OrrRangeRefusal *refusal)
{
    for (const OrrMember *member = shard != NULL ? shard->mates : NULL; member != NULL;
         member = member->next_mate) {
        char id[ORR_ID_HEX_SIZE + 1];

        if (orr_member_counts(member) && member->role != ORR_ROLE_WITNESS &&
            (member == orr_node_self(node) ? !node->config.settings.bus_extensions
                                           : orr_range_is_old(member))) {
            orr_id_format(&member->id, id);
            return orr_range_refuse(refusal, ORR_RANGE_UNSUPPORTED,
                                    "Node %s runs a release that cannot migrate whole slots. "
                                    "Upgrade it, or move the slots key by key",
                                    id);
        }
    }
    return true;
}

const char *
orr_ranges_obstacle(const OrrNode *node)
{
    return node->era.kind->moves != NULL ? node->era.kind->moves->obstacle(node) : NULL;
}

bool
orr_range_is_supported(const OrrNode *node, const OrrId *shard, OrrRangeRefusal *refusal)
{
    if (orr_ranges_obstacle(node) != NULL) {
        return orr_range_refuse(refusal, ORR_RANGE_UNSUPPORTED, "%s",
                                orr_ranges_obstacle(node));
    }
    return has_no_old_member(node, orr_node_self(node)->shard, refusal) &&
           has_no_old_member(node, orr_members_shard(node->context.members, shard), refusal);
}

/* A replica that has missed the end of an import would resume it as primary, with keys that are
 * stale once the slot has moved on. */
static bool
is_closed_at_replicas(const OrrNode *node, const GArray *slots, OrrRangeRefusal *refusal)
{
    char absent[ORR_ID_HEX_SIZE + 1];

    if (node->moves->once_open.count == 0 || !orr_mates_find_absent(node, absent)) {
        return true;
    }
    for (guint i = 0; i < slots->len; i++) {
        OrrSlotRange range = g_array_index(slots, OrrSlotRange, i);

        for (uint32_t slot = range.first; slot <= range.last; slot++) {
            if (orr_slot_set_has(&node->moves->once_open, slot)) {
                return orr_range_refuse(refusal, ORR_RANGE_CONFLICT,
                                        "Replica %s does not answer, and has missed the end of "
                                        "a move. Bring it back, or CLUSTER FORGET it",
                                        absent);
            }
        }
    }
    return true;
}

bool
orr_range_is_closed(const OrrNode *node, const GArray *slots, OrrRangeRefusal *refusal)
{
    char silent[ORR_ID_HEX_SIZE + 1];

    if (orr_node_owns(node, g_array_index(slots, OrrSlotRange, 0).first) &&
        orr_missed_find_silent(node, silent)) {
        return orr_range_refuse(refusal, ORR_RANGE_CONFLICT, ORR_SHARD_SILENT, silent);
    }
    for (guint i = 0; i < slots->len; i++) {
        if (orr_missed_find_abandoned(node, g_array_index(slots, OrrSlotRange, i), &ORR_ID_NONE,
                                      silent)) {
            return orr_range_refuse(refusal, ORR_RANGE_CONFLICT, ORR_SHARD_SILENT, silent);
        }
    }
    for (guint i = 0; i < node->moves->open->len; i++) {
        const OrrOpenSlot *open = &g_array_index(node->moves->open, OrrOpenSlot, i);

        if (orr_range_first_in(slots, (OrrSlotRange){open->slot, open->slot}) <
            ORR_SLOT_COUNT) {
            return orr_range_refuse(refusal, ORR_RANGE_CONFLICT, "Slots are being manually %s",
                                    open->state == ORR_OPEN_MIGRATING ? "migrated"
                                                                      : "imported");
        }
    }
    return is_closed_at_replicas(node, slots, refusal);
}

static gint
by_first(gconstpointer a, gconstpointer b)
{
    const OrrSlotRange *x = a;
    const OrrSlotRange *y = b;

    return x->first != y->first ? x->first - y->first : x->last - y->last;
}

static GArray *
sorted_slots(const OrrRangeOrder *order)
{
    GArray *slots = g_array_new(false, false, sizeof(OrrSlotRange));

    g_array_append_vals(slots, order->slots, (guint)order->range_count);
    g_array_sort(slots, by_first);
    return slots;
}

static bool
are_valid(const GArray *slots, OrrRangeRefusal *refusal)
{
    for (guint i = 0; i < slots->len; i++) {
        const OrrSlotRange *range = &g_array_index(slots, OrrSlotRange, i);

        if (range->first > range->last || range->last >= ORR_SLOT_COUNT) {
            return orr_range_refuse(refusal, ORR_RANGE_UNSUPPORTED,
                                    "Invalid or out of range slot");
        }
        if (i > 0 && range->first <= range[-1].last) {
            return orr_range_refuse(refusal, ORR_RANGE_UNSUPPORTED,
                                    "Slot range %u-%u overlaps with previous range %u-%u.",
                                    range->first, range->last, range[-1].first, range[-1].last);
        }
    }
    return slots->len > 0 ||
           orr_range_refuse(refusal, ORR_RANGE_UNSUPPORTED, "No slot ranges specified");
}

static bool
find_owner(const OrrNode *node, const GArray *slots, OrrId *shard, OrrRangeRefusal *refusal)
{
    g_autoptr(GArray) owners = orr_range_owners(node, slots);

    *shard = g_array_index(owners, OrrSlotsRecord, 0).shard;
    for (guint i = 0; i < owners->len; i++) {
        const OrrSlotsRecord *owner = &g_array_index(owners, OrrSlotsRecord, i);

        if (orr_id_is_none(&owner->shard)) {
            return orr_range_refuse(refusal, ORR_RANGE_CONFLICT, "Slot %u has no node served.",
                                    owner->range.first);
        }
        if (!orr_id_equal(&owner->shard, shard)) {
            return orr_range_refuse(refusal, ORR_RANGE_CONFLICT,
                                    "Requested slots span multiple shards");
        }
    }
    return true;
}

bool
orr_ranges_check_slots(const OrrNode *node, const OrrRangeOrder *order,
                       OrrRangeRefusal *refusal)
{
    g_autoptr(GArray) slots = sorted_slots(order);
    const OrrRangeMove *other;
    OrrId owner;
    uint16_t slot;

    if (!orr_node_is_primary(node)) {
        return orr_range_refuse(refusal, ORR_RANGE_SOURCE_GONE,
                                "Slot migration can only be used on primary nodes.");
    }
    if (!are_valid(slots, refusal) || !orr_range_is_closed(node, slots, refusal) ||
        !find_owner(node, slots, &owner, refusal)) {
        return false;
    }
    if (orr_id_equal(&owner, orr_range_own_shard(node)) == order->imports) {
        return orr_range_refuse(refusal, ORR_RANGE_CONFLICT, "%s",
                                order->imports
                                    ? "this node is already the owner of the slot range"
                                    : "Slots are not served by this node.");
    }
    other = orr_ranges_overlap(node, slots, &slot);
    return other == NULL ||
           orr_range_refuse(refusal, ORR_RANGE_CONFLICT, "I am already %s slot %u.",
                            other->view.imports ? "importing" : "migrating", slot);
}

static OrrId
other_shard(const OrrNode *node, const OrrRangeOrder *order)
{
    return order->imports ? orr_slotmap_get(node->context.slotmap, order->slots[0].first).shard
                          : order->shard;
}

size_t
orr_ranges_room(const OrrNode *node)
{
    return ORR_RANGE_MOVES_MAX -
           (node->transit.ranges != NULL ? node->transit.ranges->running->len : 0);
}

bool
orr_ranges_check(const OrrNode *node, const OrrRangeOrder *order, OrrRangeRefusal *refusal)
{
    OrrId shard;

    if (!orr_ranges_check_slots(node, order, refusal)) {
        return false;
    }
    shard = other_shard(node, order);
    if (orr_id_equal(&shard, orr_range_own_shard(node))) {
        return orr_range_refuse(refusal, ORR_RANGE_UNSUPPORTED,
                                "Target node can not be this node.");
    }
    if (orr_move_primary(node, &shard) == NULL) {
        return orr_range_refuse(refusal,
                                order->imports ? ORR_RANGE_SOURCE_GONE : ORR_RANGE_TARGET_GONE,
                                "The other shard has no primary that is alive");
    }
    if (!orr_node_leads(node) && node->role.fence != ORR_FENCE_RENEWING) {
        return orr_range_refuse(
            refusal, order->imports ? ORR_RANGE_TARGET_GONE : ORR_RANGE_SOURCE_GONE,
            "This node does not serve now: %s", orr_fence_name(node->role.fence));
    }
    if (orr_ranges_room(node) == 0) {
        return orr_range_refuse(refusal, ORR_RANGE_CONFLICT, ORR_RANGE_TOO_MANY);
    }
    return orr_range_is_supported(node, &shard, refusal);
}

static void
start(OrrNode *node, const OrrRangeOrder *order, const OrrId *name)
{
    g_autoptr(GArray) slots = sorted_slots(order);
    OrrId shard = other_shard(node, order);
    OrrRangeMove *move = orr_range_new(node, name, order->imports, &shard, slots);

    if (!order->imports) {
        orr_range_out_begin(node, move, order->paced);
    }
}

bool
orr_ranges_start(OrrNode *node, const OrrRangeOrder *order, OrrId *name,
                 OrrRangeRefusal *refusal)
{
    uint8_t text[ORR_ID_SIZE + 16];
    OrrWriter writer = {text, 0};

    if (!orr_ranges_check(node, order, refusal)) {
        return false;
    }
    orr_put_id(&writer, &orr_node_self(node)->id);
    orr_put_u64(&writer, orr_node_self(node)->incarnation);
    orr_put_u64(&writer, orr_move_next_number(node));
    *name = orr_id_of_name(orr_bytes(text, sizeof text));
    start(node, order, name);
    return true;
}

void
orr_range_on_request(OrrNode *node, OrrRangeMessage *message)
{
    g_autoptr(GArray) slots = orr_range_take_slots(&message->body);
    OrrRangeOrder order = {.shard = message->peer->shard->id};
    const OrrRangeMove *other;
    OrrRangeRefusal refusal;
    uint16_t slot;

    if (slots == NULL || orr_ranges_find(node, &message->name) != NULL) {
        return;
    }
    other = orr_ranges_overlap(node, slots, &slot);
    if (other != NULL && other->view.state >= ORR_RANGE_HANDING_OVER) {
        return; /* it ends in a moment, and the target asks again */
    }
    order.slots = (const void *)slots->data;
    order.range_count = slots->len;
    if (orr_ranges_check(node, &order, &refusal)) {
        start(node, &order, &message->name);
    } else {
        orr_range_tell_failure(node, &order.shard, &message->name,
                               (OrrMove){.verdict = (uint8_t)refusal.failure}, refusal.message);
    }
}
