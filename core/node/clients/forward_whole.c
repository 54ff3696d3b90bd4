/* forward_whole.c - COPY and RESTORE of a hash that is spread by field: each node does its
 * part, since a field stays in its slot whatever its hash is called.
 *
 *     all nodes: TYPE from, TYPE to          then, if they are as they must be,
 *     all nodes: COPY from to                each on what it has, in one write
 *
 * Between nodes there is a moment in which some have done it and some have not, and a node that
 * fails then leaves half of the new key; the old one is untouched, and the command can be said
 * again with REPLACE. RENAME would not be: who says it again after it was half done deletes
 * what has the new name already. So it asks, too, and is then done for strings only. */
#include "node/clients/forward.h"

#include "data/rdb.h"
#include "node/clients/client.h"
#include "node/clients/command_util.h"
#include "node/moves/keys/move.h"
#include "node/moves/ranges/ranges.h"

#define GOSSIP_TIME                                                                            \
    (2 * ORR_NS_PER_MS) /* until this node has heard of a hand-over, as a rule */

static bool
renames(const OrrCommand *command)
{
    return strncmp(command->name, "rename", 6) == 0;
}

bool
orr_whole_takes(const OrrCommand *command)
{
    return renames(command) || strcmp(command->name, "copy") == 0 ||
           strcmp(command->name, "restore") == 0;
}

static bool
says_replace(const OrrCommandContext *context, size_t from)
{
    for (size_t i = from; i < context->arg_count; i++) {
        if (orr_arg_is(context->args[i], "replace")) {
            return true;
        }
    }
    return false;
}

static bool
have_one_owner(const OrrNode *node, uint16_t first, uint16_t second)
{
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, first);

    return first == second || orr_slotmap_owns(node->context.slotmap, second, &view.shard);
}

void
orr_whole_plan(const OrrNode *node, OrrForward *forward, const OrrCommandContext *context)
{
    const OrrBytes *args = context->args;
    bool copies = context->command->last_key == 2;
    OrrBytes question[2] = {orr_bytes_of_string("TYPE"), args[1]};

    forward->then = orr_forward_encode(args, context->arg_count);
    forward->command = context->command;
    forward->slot = orr_slot_of_key(args[1]);
    forward->target_slot = orr_slot_of_key(args[copies ? 2 : 1]);
    forward->overwrites =
        strcmp(context->command->name, "rename") == 0 || says_replace(context, copies ? 3 : 4);
    forward->has_string = !copies && args[3].size > 0 && args[3].data[0] == ORR_RDB_STRING;
    if (copies) {
        orr_forward_add_shards(node, forward, question, 2, ORR_PARTS_OF_SOURCE);
    }
    question[1] = args[copies ? 2 : 1];
    if (!forward->overwrites ||
        (copies && !renames(context->command) && forward->slot == forward->target_slot)) {
        orr_forward_add_shards(node, forward, question, 2, ORR_PARTS_OF_TARGET);
    } else if (!copies) {
        orr_whole_go_on(node, forward); /* nothing is to be asked */
    }
}

static bool
has_type(const OrrForward *forward, unsigned group, const char *answer)
{
    for (guint i = 0; i < forward->parts->len; i++) {
        const OrrForwardPart *part = g_ptr_array_index(forward->parts, i);

        if (part->group == group &&
            orr_bytes_equal(orr_bytes(part->answer->data, part->answer->len),
                            orr_bytes_of_string(answer))) {
            return true;
        }
    }
    return false;
}

static bool
has_hash(const OrrForward *forward, unsigned group)
{
    return has_type(forward, group, "+hash\r\n");
}

static bool
has_key(const OrrForward *forward, unsigned group)
{
    return has_hash(forward, group) || has_type(forward, group, "+string\r\n");
}

/* The owner of the slot runs such a command as any other, and so checks its keys again. */
static bool
concerns_one_slot(const OrrForward *forward)
{
    if (forward->command->last_key == 1) {
        return forward->has_string && !forward->overwrites;
    }
    return renames(forward->command) ||
           (forward->slot == forward->target_slot && !has_hash(forward, ORR_PARTS_OF_SOURCE) &&
            !has_hash(forward, ORR_PARTS_OF_TARGET));
}

void
orr_whole_go_on(const OrrNode *node, OrrForward *forward)
{
    bool has_one_part = concerns_one_slot(forward);

    g_ptr_array_set_size(forward->parts, 0);
    if (has_one_part) {
        orr_forward_add_words(forward, forward->then, 0)->slot = forward->slot;
    } else {
        orr_forward_add_shards_of(node, forward, forward->then, 0);
    }
    g_clear_pointer(&forward->then, g_bytes_unref);
    forward->asks_members = false;
    forward->until = orr_forward_patience(node);
}

bool
orr_whole_is_refused(const OrrNode *node, const OrrForward *forward, OrrReply *reply)
{
    bool has_source = has_key(forward, ORR_PARTS_OF_SOURCE);
    bool copies_string =
        !renames(forward->command) && has_type(forward, ORR_PARTS_OF_SOURCE, "+string\r\n");
    bool is_busy = !forward->overwrites && has_key(forward, ORR_PARTS_OF_TARGET);

    for (guint i = 0; i < forward->parts->len; i++) {
        const GByteArray *answer =
            ((const OrrForwardPart *)g_ptr_array_index(forward->parts, i))->answer;

        if (answer->len == 0 || answer->data[0] != '+') {
            orr_reply_raw(reply, orr_bytes(answer->data, answer->len));
            return true;
        }
    }
    if (copies_string && has_hash(forward, ORR_PARTS_OF_SOURCE)) {
        orr_reply_error(reply, ORR_ERROR_STRING_AND_HASH);
    } else if (copies_string && !have_one_owner(node, forward->slot, forward->target_slot)) {
        /* A string lives in the slot of its name, so its node cannot copy it to another shard.
         */
        orr_reply_error(reply, ORR_ERROR_CROSSSLOT);
    } else if (renames(forward->command) && !has_source) {
        orr_reply_error(reply, ORR_ERROR_NO_KEY);
    } else if (forward->command->last_key == 2 && (!has_source || is_busy)) {
        orr_reply_integer(reply, 0);
    } else if (is_busy) {
        orr_reply_error(reply, "BUSYKEY Target key name already exists.");
    }
    return orr_reply_size(reply) > 0;
}

/* Slots that move meanwhile, or whose owner this node does not know */

static uint32_t
count_owned(const OrrNode *node)
{
    return ORR_SLOT_COUNT - orr_slotmap_uncovered(node->context.slotmap);
}

void
orr_whole_tell_moves(const OrrNode *node, const OrrPipelined *item, OrrMove *answer)
{
    OrrTime moved_at = 0;
    bool writes = (item->command->flags & ORR_COMMAND_WRITE) != 0;

    for (int i = 1; i <= MAX(item->command->last_key, 1); i++) {
        moved_at = MAX(moved_at, orr_node_key_moved_at(node, item->args[i]));
    }
    answer->version =
        orr_slotmap_shard_digest(node->context.slotmap, &orr_node_self(node)->shard->id) | 1u;
    answer->slot = (uint16_t)(MAX(count_owned(node), 1) - 1);
    answer->index = moved_at != 0 ? (uint64_t)(node->now.mono_ns - moved_at) + 1 : 0;
    answer->flags |= orr_node_fills_new_shard(node, writes) ? ORR_FORWARD_NEW_SHARD : 0u;
}

void
orr_whole_hear_moves(const OrrNode *node, const OrrForward *forward, OrrForwardPart *part,
                     const OrrMove *answer)
{
    part->slots = answer->version;
    part->owned = answer->slot + 1u;
    part->has_moved = answer->index != 0 &&
                      answer->index - 1 <= (uint64_t)(node->now.mono_ns - forward->round_at);
    part->flags = answer->flags;
    part->postponed_ms = answer->postponed_ms;
    part->absent_ms = answer->absent_ms;
}

static void
ask_again(const OrrNode *node, OrrForward *forward, const OrrForwardPart *like,
          const OrrId *shard)
{
    OrrForwardPart *part = orr_forward_add_words(forward, like->words, like->group);

    part->all = true;
    part->shard = *shard;
    part->again_at = node->now.mono_ns + MAX(GOSSIP_TIME, orr_forward_pause(node, forward));
}

static gboolean
is_for_shard(gconstpointer part, gconstpointer shard)
{
    return orr_id_equal(&((const OrrForwardPart *)part)->shard, shard);
}

/* A shard that has got its first slots gets the same questions as any other. With `all`, so do
 * the shards without slots, since one of them has got its first keys. */
static void
add_new_shards(const OrrNode *node, OrrForward *forward, bool all)
{
    const OrrMembers *members = node->context.members;
    const OrrForwardPart *first = g_ptr_array_index(forward->parts, 0);
    guint count = forward->parts->len;

    for (size_t i = 0; i < members->shard_count; i++) {
        const OrrId *shard = &members->shards[i]->id;
        bool has_keys = orr_slotmap_count(node->context.slotmap, shard) > 0 ||
                        (all && orr_members_primary_of(members, members->shards[i]) != NULL);

        if (!has_keys ||
            g_ptr_array_find_with_equal_func(forward->parts, shard, is_for_shard, NULL)) {
            continue;
        }
        for (guint k = 0; k < count; k++) {
            if (is_for_shard(g_ptr_array_index(forward->parts, k), &first->shard)) {
                ask_again(node, forward, g_ptr_array_index(forward->parts, k), shard);
            }
        }
    }
}

static gint
by_group(gconstpointer a, gconstpointer b)
{
    const OrrForwardPart *x = *(const OrrForwardPart *const *)a;
    const OrrForwardPart *y = *(const OrrForwardPart *const *)b;

    return (x->group > y->group) - (x->group < y->group);
}

void
orr_whole_sort_parts(OrrForward *forward)
{
    g_ptr_array_sort(forward->parts, by_group); /* stable */
}

/* A part of the key that moves between the answers of two shards is in none of them, or in
 * both. So all shards are asked again. The writes among these commands may be repeated, and the
 * greatest answer counts. */
bool
orr_whole_is_covered(const OrrNode *node, OrrForward *forward)
{
    const OrrSlotMap *map = node->context.slotmap;
    bool has_moved = false;
    bool has_new_shard = false;
    bool moved = false;
    bool covered = true;
    guint count;

    for (guint i = 0; i < forward->parts->len; i++) {
        const OrrForwardPart *part = g_ptr_array_index(forward->parts, i);

        has_moved |= part->all && !part->is_repeated && part->has_moved;
        has_new_shard |= part->all && (part->flags & ORR_FORWARD_NEW_SHARD) != 0;
    }
    forward->round_at = has_moved ? node->now.mono_ns : forward->round_at;
    for (guint i = forward->parts->len; i-- > 0;) {
        OrrForwardPart *part = g_ptr_array_index(forward->parts, i);

        if (!part->all || part->is_repeated) {
            continue;
        }
        moved |= part->slots != 0;
        if (has_moved || part->owned > count_owned(node) ||
            (part->slots != 0 &&
             part->slots != (orr_slotmap_shard_digest(map, &part->shard) | 1u))) {
            covered = false;
            part->is_repeated = true;
            ask_again(node, forward, part, &part->shard);
            if (!forward->writes) {
                g_ptr_array_remove_index(forward->parts, i);
            }
        }
    }
    count = forward->parts->len;
    if (has_new_shard || (moved && forward->map != orr_slotmap_change(map))) {
        add_new_shards(node, forward, has_new_shard);
    }
    if (covered && forward->parts->len == count) {
        return true;
    }
    orr_whole_sort_parts(forward);
    return false;
}

bool
orr_whole_is_unreachable(const OrrNode *node, OrrReply *reply)
{
    const OrrSlotMap *map = node->context.slotmap;
    OrrSlotsRecord claim;
    uint32_t cursor = 0;

    if (orr_slotmap_uncovered(map) == 0) {
        return false;
    }
    while (orr_slotmap_next(map, &cursor, ORR_SLOT_COUNT - 1, &claim) == ORR_OK) {
        if (orr_id_is_none(&claim.shard)) {
            g_autofree char *text = g_strdup_printf(
                "CLUSTERDOWN Hash slot %u has lost its owner, and may have a part of the key "
                "(hash-slot-by: field): give it one with CLUSTER ADDSLOTS",
                (unsigned)claim.range.first);

            orr_reply_error(reply, text);
            return true;
        }
    }
    if (!node->slots.cluster_ok || node->role.fence == ORR_FENCE_BOOTING) {
        orr_reply_error(
            reply, "CLUSTERDOWN This node knows no owner of some slots, which may have a part "
                   "of the key (hash-slot-by: field): ask again, or ask another node");
        return true;
    }
    return false;
}

/* Here */

bool
orr_whole_owns(const OrrCommandContext *context, uint16_t slot)
{
    const OrrNode *node = orr_command_node(context);

    return orr_node_owns(node, slot);
}

/* The other end of an open slot may have a part that this node lacks. A second copy would hide
 * that one only until it is deleted, so COPY and RESTORE wait until the slot is closed. */
static bool
may_be_at_other_end(const OrrNode *node, uint16_t slot, OrrBytes key)
{
    OrrSlotState state = orr_slotmap_get(node->context.slotmap, slot).state;
    OrrValue value;

    return (state == ORR_SLOT_MIGRATING || state == ORR_SLOT_IMPORTING) &&
           orr_keyspace_get(node->keyspace, slot, key, node->context.cluster_ms, &value) !=
               ORR_OK;
}

bool
orr_whole_must_wait(const OrrCommandContext *context, uint16_t slot, OrrBytes key)
{
    OrrNode *node = orr_command_node(context);

    return context->part && orr_whole_owns(context, slot) &&
           (may_be_at_other_end(node, slot, key) ||
            orr_route_holds_write(node, context->command, slot, key));
}

/* The first slot at or after `from` where an object of the key is in memory, served or not. */
static uint32_t
next_object(const OrrNode *node, OrrBytes key, uint32_t from)
{
    uint32_t part = orr_keyspace_next_part(node->keyspace, key, from);
    uint16_t home = orr_slot_of_key(key); /* where it is as a string */
    OrrValue value;

    return home >= from && home < part &&
                   orr_keyspace_get(node->keyspace, home, key, ORR_ANY_TIME, &value) == ORR_OK
               ? home
               : part;
}

static bool
is_served(const OrrNode *node, uint16_t slot)
{
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, slot);

    return orr_id_equal(&view.shard, &orr_node_self(node)->shard->id) ||
           view.state == ORR_SLOT_IMPORTING;
}

/* True if keys have moved here, and clients may not use them. They may be the only copies. */
static bool
hides_arrivals(const OrrNode *node, uint16_t slot)
{
    return !is_served(node, slot) && (node->transit.of_slot(node, slot) &
                                      (ORR_TRANSIT_ARRIVES | ORR_TRANSIT_CALLED_OFF)) != 0;
}

uint32_t
orr_whole_next(const OrrNode *node, OrrBytes key, uint32_t from)
{
    uint32_t slot = next_object(node, key, from);

    for (; slot < ORR_SLOT_COUNT; slot = next_object(node, key, slot + 1)) {
        OrrValue value;

        if (is_served(node, (uint16_t)slot) &&
            orr_keyspace_get(node->keyspace, (uint16_t)slot, key, node->context.cluster_ms,
                             &value) == ORR_OK) {
            break;
        }
    }
    return slot;
}

static bool
copy_must_wait(const OrrNode *node, OrrBytes from, OrrBytes to, bool moves)
{
    for (uint32_t slot = moves ? orr_whole_next(node, from, 0) : ORR_SLOT_COUNT;
         slot < ORR_SLOT_COUNT; slot = orr_whole_next(node, from, slot + 1)) {
        if (may_be_at_other_end(node, (uint16_t)slot, to)) {
            return true;
        }
    }
    /* A copy would keep no expiry for the fields that have yet to learn theirs. */
    return orr_expiry_is_asked(node, from);
}

bool
orr_whole_is_under_way(const OrrNode *node, const OrrPipelined *item)
{
    bool writes = (item->command->flags & ORR_COMMAND_WRITE) != 0;
    bool moves = orr_node_moves_keys(node) || node->moves->called_off.count > 0;

    if (strcmp(item->command->name, "copy") == 0 &&
        copy_must_wait(node, item->args[1], item->args[2], moves)) {
        return true;
    }
    if (orr_ranges_hold_any(node) >= (writes ? ORR_HOLD_SLOW : ORR_HOLD_ALL)) {
        return true;
    }
    /* A part of a command with any number of keys has one of them. */
    for (int i = 1; moves && i <= MAX(item->command->last_key, 1); i++) {
        OrrBytes key = item->args[i];
        uint32_t slot = next_object(node, key, 0);

        for (; slot < ORR_SLOT_COUNT; slot = next_object(node, key, slot + 1)) {
            if (orr_node_is_staged(node, (uint16_t)slot, key) ||
                orr_node_is_unchecked(node, (uint16_t)slot) ||
                hides_arrivals(node, (uint16_t)slot) ||
                (writes && orr_node_is_frozen(node, (uint16_t)slot, key))) {
                return true;
            }
        }
    }
    return false;
}

uint32_t
orr_whole_next_to_delete(const OrrNode *node, OrrBytes key, uint32_t from)
{
    uint32_t slot = orr_whole_next(node, key, from);
    uint16_t home = orr_slot_of_key(key);

    return node->era.kind->merges && home >= from ? MIN(home, slot) : slot;
}

void
orr_whole_delete(OrrCommandContext *context, OrrBytes key)
{
    const OrrNode *node = orr_command_node(context);

    for (uint32_t slot = orr_whole_next_to_delete(node, key, 0); slot < ORR_SLOT_COUNT;
         slot = orr_whole_next_to_delete(node, key, slot + 1)) {
        orr_emit_delete(context, (uint16_t)slot, key);
    }
    /* A new field would give its expiry to the expired fields of its slot. */
    for (uint32_t slot = next_object(node, key, 0);
         slot < ORR_SLOT_COUNT && node->era.kind->streams;
         slot = next_object(node, key, slot + 1)) {
        if (is_served(node, (uint16_t)slot)) {
            orr_node_expire_key(orr_command_node(context), (uint16_t)slot, key);
        }
    }
}

void
orr_whole_run(OrrNode *node, OrrClient *guest, const OrrPipelined *item)
{
    OrrCommandContext context =
        orr_client_context(node, guest, item->command, item->args, item->arg_count);

    context.part = true;
    orr_client_call(node, &context);
}
