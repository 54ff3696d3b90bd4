/* move_missed.c - the search for moves that the owner of their slot does not know.
 *
 * Another shard may have keys of a slot although the owner's table shows no move. This happens
 * when the owner was elected before it had caught up, when its shard has lost all disks, and
 * when an operator has assigned the slot anew. Such an owner asks every other shard:
 *
 *     owner: MOVE_CHECK, ORR_CHECK_HELD, digest of the slot map -->
 *                                  <-- MOVE_CHECKED, body: slot u16, for each that has keys
 *
 * It treats each of these moves as abandoned, and so rolls it back (move_abandoned.c). No slot
 * leaves before the shards have answered and have compared their keys: the next owner would not
 * know which keys were deleted.
 *
 * No keys can come back to a shard that runs lww. If an operator gives it a slot, its question
 * has ORR_CHECK_DISCARD, and the other shard lists and drops the keys.
 *
 * After a fault, commands for keys that the owner lacks wait for the shards that are alive, for
 * half as long as a command may wait. Later the owner answers without the keys of a silent
 * shard.
 *
 * A key that a client deletes during the search must not come back. So the owner notes its
 * deletions in a Bloom filter, and the other shard drops and lists the keys that match. A false
 * positive drops and lists one more key. The table has only the groups of slots that had a
 * deletion, so after a restart or a failover every key of those groups matches. So does every
 * key of a group in which the log has a delete that is newer than the table. A delete that
 * finds nothing leaves no record, so the first one of a group waits until the disk has the
 * table, and for a moment until the replicas do. */
#include "node/moves/keys/move_missed.h"
#include "base/xxh3.h"
#include "data/keyspace_replay.h"
#include "node/data/copies.h"
#include "node/moves/ranges/ranges.h"
#include "slotmap/history.h"
#include "wire/bytes.h"

#define GROUP_SLOTS ORR_DELETE_GROUP_SLOTS
#define WAIT_MAX ORR_NS_PER_S

static uint32_t
bit_of(OrrBytes key)
{
    return (uint32_t)(orr_xxh3(key, 0) % ORR_SLOT_COUNT);
}

static uint64_t
group_of(uint32_t slot)
{
    return UINT64_C(1) << slot / GROUP_SLOTS;
}

static bool
is_searching(const OrrNode *node)
{
    return node->moves->search.is_running && node->moves->reign > 0;
}

/* Returns when half of the time that a command may wait is over. */
static OrrTime
end_of_wait(const OrrNode *node)
{
    return node->now.mono_ns + MIN(node->config.settings.node_timeout_ns / 2, WAIT_MAX);
}

/* Deletions */

bool
orr_missed_syncs_table(const OrrNode *node)
{
    return node->moves->search.is_running && !orr_node_may_lose_data(node);
}

static void
update_table(OrrNode *node, OrrEffects *out)
{
    OrrMoveSearch *search = &node->moves->search;
    bool has_new_group;

    if (!search->is_in_table && search->unnoted_from != 0) {
        search->void_groups |= orr_keyspace_deleted_since(node->keyspace, search->unnoted_from);
        search->groups |= search->void_groups;
    }
    has_new_group = search->groups != search->groups_in_table;
    if (!search->is_in_table || has_new_group || search->has_news) {
        search->is_in_table = true;
        search->has_news = false;
        search->unnoted_from = orr_keyspace_version(node->keyspace) + 1;
        search->groups_in_table = search->groups;
        orr_open_changed(node, out);
    }
    if (has_new_group && orr_missed_syncs_table(node) && node->era.kind->streams) {
        search->awaited_table = node->moves->number;
        search->awaited_until = end_of_wait(node);
    }
}

/* A replica with a broken disk or link must not stop all deletes. */
static void
check_awaited_table(OrrNode *node)
{
    OrrMoves *moves = node->moves;
    uint64_t table = moves->search.awaited_table;

    if (table != 0 &&
        (!is_searching(node) ||
         (moves->on_disk >= table && (node->now.mono_ns >= moves->search.awaited_until ||
                                      orr_open_is_known(node, ORR_MATES_ALIVE, table))))) {
        moves->search.awaited_table = 0;
        moves->stir = true;
    }
}

bool
orr_node_prepare_deletion(OrrNode *node, uint16_t slot)
{
    if (!is_searching(node) || !orr_node_owns(node, slot)) {
        return true;
    }
    node->moves->search.groups |= group_of(slot);
    update_table(node, node->out);
    return node->moves->search.awaited_table == 0;
}

void
orr_node_note_deletion(OrrNode *node, uint16_t slot, OrrBytes key)
{
    if (is_searching(node) && orr_node_owns(node, slot)) {
        orr_slot_set_put(&node->moves->search.deleted, bit_of(key), true);
        (void)orr_node_prepare_deletion(node, slot);
    }
}

static void
on_write(OrrNode *node, const OrrRecord *record)
{
    if ((record->kind == ORR_RECORD_DELETE || record->kind == ORR_RECORD_DELETE_FIELD) &&
        !orr_node_is_frozen(node, record->slot, record->key)) {
        orr_node_note_deletion(node, record->slot, record->key);
    }
}

void
orr_missed_note_flush(OrrNode *node, OrrSlotRange range)
{
    if (!is_searching(node)) {
        return;
    }
    for (uint32_t slot = range.first; slot <= range.last; slot++) {
        node->moves->search.groups |= group_of(slot);
        node->moves->search.void_groups |= group_of(slot);
    }
    update_table(node, node->out);
}

static bool
awaits(const OrrNode *node, const OrrId *shard)
{
    const GArray *answered = node->moves->search.answered;

    for (guint i = 0; i < answered->len; i++) {
        if (orr_id_equal(&g_array_index(answered, OrrId, i), shard)) {
            return false;
        }
    }
    return is_searching(node);
}

/* Returns NULL if no member of the shard can have data. */
static const OrrMember *
first_member(const OrrShard *shard)
{
    const OrrMember *mate = shard->mates;

    while (mate != NULL && (!orr_member_counts(mate) || mate->role == ORR_ROLE_WITNESS)) {
        mate = mate->next_mate;
    }
    return mate;
}

static bool
is_silent(const OrrNode *node, const OrrShard *shard)
{
    return first_member(shard) != NULL && shard != orr_node_self(node)->shard &&
           awaits(node, &shard->id);
}

static void
name_member(const OrrNode *node, const OrrShard *shard, char id[ORR_ID_HEX_SIZE + 1])
{
    const OrrMember *primary = orr_members_primary_of(node->context.members, shard);

    orr_id_format(primary != NULL ? &primary->id : &first_member(shard)->id, id);
}

/* A cache must be able to pass slots on while nodes are dead. */
static bool
find_silent(const OrrNode *node, bool counts_emptied, char id[ORR_ID_HEX_SIZE + 1])
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0;
         is_searching(node) && !orr_node_may_lose_data(node) && i < members->shard_count; i++) {
        const OrrShard *shard = members->shards[i];

        if (is_silent(node, shard) &&
            (counts_emptied || !orr_move_shard_has_ended(node, &shard->id))) {
            name_member(node, shard, id);
            return true;
        }
    }
    return false;
}

/* The next owner would not know which keys clients have deleted since a move was abandoned. */
bool
orr_missed_find_abandoned(const OrrNode *node, OrrSlotRange range, const OrrId *next_owner,
                          char id[ORR_ID_HEX_SIZE + 1])
{
    const GArray *moves = node->moves->abandoned;

    for (guint i = 0; i < moves->len && !orr_node_may_lose_data(node); i++) {
        const OrrAbandoned *move = &g_array_index(moves, OrrAbandoned, i);
        const OrrShard *shard = orr_members_shard(node->context.members, &move->shard);

        if (move->slot >= range.first && move->slot <= range.last && shard != NULL &&
            first_member(shard) != NULL && !orr_id_equal(&move->shard, next_owner) &&
            orr_node_owns(node, move->slot)) {
            name_member(node, shard, id);
            return true;
        }
    }
    return false;
}

/* A shard without slots elects no new primary, and so may never answer. */
bool
orr_missed_find_silent(const OrrNode *node, char id[ORR_ID_HEX_SIZE + 1])
{
    return find_silent(node, false, id);
}

bool
orr_missed_find_old_owner(const OrrNode *node, OrrSlotRange range, char id[ORR_ID_HEX_SIZE + 1])
{
    for (uint32_t slot = range.first; slot <= range.last; slot++) {
        bool has_deletes = (node->moves->search.groups & group_of(slot)) != 0 &&
                           node->era.kind->streams && orr_node_owns(node, (uint16_t)slot);

        if ((has_deletes || orr_slot_set_has(&node->strays.assigned, slot)) &&
            !orr_slot_set_has(&node->slots.added, slot)) {
            if (find_silent(node, true, id)) {
                return true;
            }
            break;
        }
    }
    return orr_missed_find_abandoned(node, range, &ORR_ID_NONE, id);
}

bool
orr_missed_has(const OrrNode *node, const OrrId *shard, uint16_t slot)
{
    return awaits(node, shard) && orr_node_owns(node, slot) &&
           (orr_slot_set_has(&node->moves->search.found, slot) ||
            (orr_open_find(node->moves, slot) == NULL &&
             !orr_abandoned_has(node->moves, slot, shard)));
}

bool
orr_missed_holds_up(const OrrNode *node, const OrrId *target, uint16_t slot)
{
    char silent[ORR_ID_HEX_SIZE + 1];

    return orr_missed_has(node, target, slot) ||
           (orr_node_owns(node, slot) && orr_open_find(node->moves, slot) == NULL &&
            (orr_missed_find_silent(node, silent) ||
             orr_missed_find_abandoned(node, (OrrSlotRange){slot, slot}, target, silent)));
}

bool
orr_missed_delays_misses(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    const OrrMoveSearch *search = &node->moves->search;
    bool is_due = node->role.unknown_moves == ORR_UNKNOWN_MOVES_BY_FAULT;

    if (!node->era.kind->streams || orr_node_may_lose_data(node) ||
        !(is_due || (is_searching(node) && search->waits_until >= 0))) {
        return false;
    }
    for (size_t i = 0; i < members->shard_count; i++) {
        const OrrShard *shard = members->shards[i];

        if (shard != orr_node_self(node)->shard && (is_due || is_silent(node, shard)) &&
            orr_move_primary(node, &shard->id) != NULL) {
            return true;
        }
    }
    return false;
}

bool
orr_missed_has_deleted(const OrrNode *node, const OrrCellName *cell)
{
    const OrrMoveSearch *search = &node->moves->search;
    OrrValue value;

    if (orr_keyspace_get(node->keyspace, cell->slot, cell->key, ORR_ANY_TIME, &value) ==
        ORR_OK) {
        return true; /* The key has expired, and is still to be deleted. */
    }
    return orr_slot_set_has(&search->inherited, cell->slot) ||
           (search->void_groups & group_of(cell->slot)) != 0 ||
           ((search->groups & group_of(cell->slot)) != 0 &&
            orr_slot_set_has(&search->deleted, bit_of(cell->key)));
}

/* The other shards */

static bool
holds_moved_keys(const OrrNode *node, uint16_t slot)
{
    const OrrOpenSlot *open = orr_open_find(node->moves, slot);

    if (open == NULL) {
        return orr_slot_set_has(&node->moves->called_off, slot) &&
               !orr_node_has_left_over(node, slot);
    }
    return open->state != ORR_OPEN_MIGRATING;
}

static bool
is_safe(const OrrNode *node, uint64_t offset)
{
    /* The offset may be of a history that this node has left since. */
    uint64_t until = MIN(offset, orr_copies_position(node));

    return until == 0 || !node->era.kind->streams ||
           orr_node_is_safe(
               node, until,
               (OrrHolders){.disk = !orr_node_may_lose_data(node), .all = ORR_MATES_ELECTABLE});
}

/* With `appendfsync: no` nothing else may ever sync the log, so this also starts a sync. */
static bool
has_become_safe(OrrNode *node, uint64_t offset, OrrEffects *out)
{
    if (is_safe(node, offset)) {
        return true;
    }
    (void)orr_node_is_synced(node, MIN(offset, orr_copies_position(node)), out);
    return false;
}

/* A slot may come back as soon as this shard has answered. Neither a power cut nor a failover
 * may then bring back the keys that it had before the slot was taken. */
bool
orr_missed_has_safe_drops(const OrrNode *node)
{
    return is_safe(node, node->strays.dropped_until);
}

void
orr_missed_on_question(OrrNode *node, const OrrMember *peer, const OrrMove *question,
                       OrrEffects *out)
{
    g_autoptr(GByteArray) body = g_byte_array_new();
    OrrMove answer = {.number = question->number};
    bool discards = (question->flags & ORR_CHECK_DISCARD) != 0;

    if (!orr_slotmap_had_digest(node->context.slotmap, question->version, 0) ||
        !orr_missed_has_safe_drops(node)) {
        return; /* The peer asks again. */
    }
    for (uint32_t slot = orr_keyspace_next_slot(node->keyspace, 0); slot < ORR_SLOT_COUNT;
         slot = orr_keyspace_next_slot(node->keyspace, slot + 1)) {
        uint8_t text[2];

        if (!orr_slotmap_owns(node->context.slotmap, (uint16_t)slot, &peer->shard->id) ||
            !holds_moved_keys(node, (uint16_t)slot)) {
            continue;
        }
        if (discards) {
            orr_back_give_up(node, (uint16_t)slot, out);
        } else {
            orr_store_u16(text, (uint16_t)slot);
            g_byte_array_append(body, text, sizeof text);
        }
    }
    if (!discards || orr_mates_confirm_clean(node, out)) {
        answer.body = orr_bytes(body->data, body->len);
        orr_move_send(node, &peer->address, ORR_MESSAGE_MOVE_CHECKED, &answer, out);
    }
}

/* The owner */

static void
adopt(OrrNode *node, uint16_t slot, const OrrId *shard, OrrEffects *out)
{
    g_autofree char *note =
        g_strdup_printf("takes back the keys of slot %u, whose move it did not know", slot);

    orr_node_trace(node, ORR_TRACE_NOTE, NULL, note, out);
    orr_slot_set_put(&node->moves->search.found, slot, true);
    (void)orr_abandoned_add(node->moves, slot, shard);
    node->moves->rollback_at = node->now.mono_ns;
    orr_open_changed(node, out);
}

void
orr_missed_on_answer(OrrNode *node, const OrrMember *peer, const OrrMove *answer,
                     OrrEffects *out)
{
    const OrrId *shard = &peer->shard->id;
    OrrReader reader = {answer->body, false};
    uint64_t batch = orr_open_begin_batch(node);
    bool is_complete = awaits(node, shard);

    while (reader.rest.size >= 2 && awaits(node, shard) && node->era.kind->streams) {
        uint16_t slot = orr_take_u16(&reader) % ORR_SLOT_COUNT;

        if (!orr_missed_has(node, shard, slot) && !orr_node_awaits_accord(node, slot)) {
            continue;
        }
        is_complete = false;
        if (orr_open_find(node->moves, slot) == NULL && !orr_ranges_reserve(node, slot) &&
            !orr_abandoned_has(node->moves, slot, shard)) {
            adopt(node, slot, shard, out);
        }
    }
    orr_open_end_batch(node, batch, out);
    if (is_complete) {
        g_array_append_val(node->moves->search.answered, *shard);
        node->moves->stir = true;
    }
}

/* A successor must not take the keys that move from now on for those of the missed move. */
void
orr_missed_on_compared(OrrNode *node, uint16_t slot, OrrEffects *out)
{
    if (orr_slot_set_has(&node->moves->search.found, slot)) {
        orr_slot_set_put(&node->moves->search.found, slot, false);
        orr_open_changed(node, out);
    }
}

void
orr_missed_end(OrrMoveSearch *search)
{
    *search = (OrrMoveSearch){.answered = g_array_set_size(search->answered, 0)};
}

void
orr_missed_postpone(OrrNode *node)
{
    node->moves->search.ask_at = node->now.mono_ns + ORR_MOVE_SILENCE;
}

/* Returns false if every shard has answered. */
static bool
ask_shards(OrrNode *node, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;
    OrrMoveSearch *search = &node->moves->search;
    OrrMove question = {.version = orr_slotmap_digest(node->context.slotmap),
                        .flags =
                            ORR_CHECK_HELD | (node->era.kind->streams ? 0 : ORR_CHECK_DISCARD)};
    bool waits =
        !node->role.ready; /* A node without files has yet to hear of the other shards. */

    search->number = search->number != 0 ? search->number : orr_move_next_number(node);
    search->ask_at = node->now.mono_ns + ORR_MOVE_AGAIN;
    question.number = search->number;
    if (search->waits_until == 0 && orr_node_leads(node)) {
        search->waits_until = end_of_wait(node);
    } else if (search->waits_until > 0 && node->now.mono_ns >= search->waits_until) {
        search->waits_until = -1;
        node->moves->stir = true;
    }
    for (size_t i = 0; i < members->shard_count; i++) {
        const OrrShard *shard = members->shards[i];

        if (is_silent(node, shard)) {
            const OrrMember *primary = orr_move_primary(node, &shard->id);

            waits = true;
            if (primary != NULL && orr_node_leads(node)) {
                orr_move_send(node, &primary->address, ORR_MESSAGE_MOVE_CHECK, &question, out);
            }
        }
    }
    return waits;
}

static void
begin(OrrNode *node)
{
    OrrMoveSearch *search = &node->moves->search;

    if (node->role.unknown_moves == ORR_UNKNOWN_MOVES_BY_FAULT) {
        search->waits_until = 0;
    } else if (!search->is_running) {
        search->waits_until = -1;
    }
    search->is_running = true;
    search->number = 0;
    g_array_set_size(search->answered, 0);
    if (node->role.unknown_moves == ORR_UNKNOWN_MOVES_BY_OPERATOR) {
        orr_missed_postpone(node);
    }
}

/* The guards for taken slots are in the table, so they outlast a restart and a failover. */

static uint64_t
groups_of(const OrrSlotSet *slots)
{
    uint64_t groups = 0;

    for (uint16_t first = 0; first < ORR_SLOT_COUNT && slots->count > 0; first += GROUP_SLOTS) {
        OrrSlotRange group = {first, (uint16_t)(first + GROUP_SLOTS - 1)};

        groups |= orr_slot_set_overlaps(slots, group) ? group_of(first) : 0;
    }
    return groups;
}

void
orr_missed_note_export(OrrNode *node, const GArray *slots)
{
    OrrSlotSet set = {0};

    if (orr_mates_are_caches(node) || is_safe(node, orr_copies_position(node))) {
        return;
    }
    for (guint i = 0; i < slots->len; i++) {
        orr_slot_set_add_range(&set, g_array_index(slots, OrrSlotRange, i));
    }
    node->moves->guards.exported_groups |= groups_of(&set);
    node->moves->guards.exported_until = orr_copies_position(node);
    orr_open_changed(node, node->out);
}

bool
orr_missed_has_exported_copy(const OrrNode *node, uint16_t slot)
{
    return (node->moves->guards.exported_groups & group_of(slot)) != 0;
}

void
orr_missed_restore_guards(OrrNode *node)
{
    const OrrMoveGuards *stored = &node->moves->guards;

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT && stored->assigned_groups != 0; slot++) {
        if ((stored->assigned_groups & group_of(slot)) != 0) {
            orr_slot_set_put(&node->strays.assigned, slot, true);
        }
    }
    node->strays.dropped_until = stored->dropped_until;
}

static void
update_guards(OrrNode *node, OrrEffects *out)
{
    OrrMoveGuards *stored = &node->moves->guards;
    OrrStrays *strays = &node->strays;
    uint64_t groups = stored->assigned_groups;

    if (strays->assigned.count > 0 && !node->moves->search.is_running &&
        node->role.unknown_moves == ORR_UNKNOWN_MOVES_NONE) {
        strays->assigned = strays->inherited = (OrrSlotSet){0};
    }
    if (node->moves->reign == 0) {
        return;
    }
    if (strays->dropped_until != 0 && orr_node_leads(node) &&
        has_become_safe(node, strays->dropped_until, out)) {
        strays->dropped_until = 0;
    }
    if (stored->thrown_until != 0 && orr_node_leads(node) &&
        is_safe(node, stored->thrown_until)) {
        (void)orr_mates_confirm_clean(node, out);
    }
    if (stored->exported_groups != 0 && orr_node_leads(node) &&
        has_become_safe(node, stored->exported_until, out)) {
        stored->exported_groups = 0;
        orr_open_changed(node, out);
    }
    if (strays->assigned.count == 0 || strays->assigned.count != stored->assigned_count) {
        stored->assigned_count = strays->assigned.count;
        groups = groups_of(&strays->assigned);
    }
    if (groups != stored->assigned_groups || strays->dropped_until != stored->dropped_until) {
        stored->assigned_groups = groups;
        stored->dropped_until = strays->dropped_until;
        orr_open_changed(node, out);
    }
}

/* A replica that has caught up has the table of its primary. But a replica without data may
 * follow another wiped node, which only its configuration has made the primary. After a gain of
 * slots, a table that was sent for the same slots is proof enough. */
static bool
has_table_of_primary(const OrrNode *node)
{
    if (node->role.unknown_moves == ORR_UNKNOWN_MOVES_BY_OPERATOR &&
        node->moves->map_digest != 0 &&
        node->moves->map_digest == orr_mates_slots_digest(node)) {
        return true;
    }
    return node->context.in_sync_ns >= node->role.search_known_at &&
           (node->context.offset > 0 || node->role.unknown_moves != ORR_UNKNOWN_MOVES_BY_FAULT);
}

static void
take_inherited(OrrNode *node)
{
    OrrSlotSet *slots = &node->strays.inherited;

    for (uint32_t slot = 0; slots->count > 0 && is_searching(node); slot++) {
        if (orr_slot_set_has(slots, slot)) {
            orr_slot_set_put(slots, slot, false);
            orr_slot_set_put(&node->moves->search.inherited, slot, true);
            node->moves->search.has_news = true;
        }
    }
}

void
orr_missed_settle(OrrNode *node, OrrEffects *out)
{
    static const OrrListener LISTENER = {.on_write = on_write};
    OrrMoveSearch *search = &node->moves->search;

    if (node->role.unknown_moves != ORR_UNKNOWN_MOVES_NONE && node->moves->reign > 0 &&
        (node->era.kind->streams ||
         node->role.unknown_moves == ORR_UNKNOWN_MOVES_BY_OPERATOR)) {
        begin(node);
    }
    take_inherited(node);
    if (is_searching(node) && !node->era.kind->streams) {
        search->groups = search->void_groups = UINT64_MAX; /* Any member of lww may delete. */
    }
    update_guards(node, out);
    if (node->moves->reign > 0 || has_table_of_primary(node)) {
        node->role.unknown_moves = ORR_UNKNOWN_MOVES_NONE;
    }
    if (is_searching(node) && node->now.mono_ns >= search->ask_at && !ask_shards(node, out)) {
        bool is_in_table = search->is_in_table;

        orr_missed_end(search);
        node->moves->stir = true;
        if (is_in_table) {
            orr_open_changed(node, out);
        }
    } else if (is_searching(node)) {
        update_table(node, out);
    }
    check_awaited_table(node);
    orr_listeners_set(&node->listeners, &LISTENER, is_searching(node));
}
