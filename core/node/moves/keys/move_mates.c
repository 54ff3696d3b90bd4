/* move_mates.c - a primary sends its table of open slots to its replicas, and waits for them.
 */
#include "data/keyspace_replay.h"
#include "data/replication_node.h"
#include "node/data/copies.h"
#include "node/moves/keys/move_missed.h"
#include "node/moves/ranges/range.h"

static OrrMate *
find_mate(OrrMoves *moves, const OrrMember *member)
{
    OrrMate fresh = {member->id, member->incarnation, 0};
    OrrMate *mate;

    for (guint i = 0; i < moves->mates->len; i++) {
        mate = &g_array_index(moves->mates, OrrMate, i);
        if (orr_id_equal(&mate->id, &member->id)) {
            if (mate->incarnation != member->incarnation) {
                *mate = fresh;
            }
            return mate;
        }
    }
    g_array_append_val(moves->mates, fresh);
    return &g_array_index(moves->mates, OrrMate, moves->mates->len - 1);
}

bool
orr_mates_find_absent(const OrrNode *node, char id[ORR_ID_HEX_SIZE + 1])
{
    for (const OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        if (mate->state != ORR_MEMBER_ALIVE && orr_member_counts(mate) &&
            orr_mates_include(node, ORR_MATES_ELECTABLE, mate)) {
            orr_id_format(&mate->id, id);
            return true;
        }
    }
    return false;
}

static bool
mates_know(const OrrNode *node, OrrMateSet set, uint64_t number)
{
    const OrrMembers *members = node->context.members;

    if (set == ORR_MATES_ELECTABLE && number > 0 && orr_mates_may_be_unknown(node)) {
        return false;
    }
    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (orr_mates_include(node, set, member) &&
            find_mate(node->moves, member)->known < number) {
            return false;
        }
    }
    return true;
}

bool
orr_open_is_known(const OrrNode *node, OrrMateSet set, uint64_t number)
{
    /* The test of the disk comes last, because it may walk through all open slots. */
    return ORR_PLANTED(&node->config.settings, TAKEN_UNTOLD) ||
           (mates_know(node, set, number) &&
            (node->moves->on_disk >= number || !orr_open_needs_sync(node)));
}

const char *
orr_open_why_unknown(const OrrNode *node)
{
    if (node->data.disk_failed) {
        return ORR_ERROR_DISK_FAILED;
    }
    return orr_mates_may_be_unknown(node)
               ? "ERR most voters have not stored the members of the cluster; try again"
               : "ERR the replicas of this shard do not answer; try again";
}

bool
orr_mates_have(const OrrNode *node, OrrMateSet set, uint64_t offset)
{
    return orr_mates_are_caches(node) ||
           orr_node_is_safe(node, offset, (OrrHolders){.all = set});
}

void
orr_mates_note_thrown(OrrNode *node, OrrEffects *out)
{
    bool is_in_table = node->moves->guards.thrown_until != 0;

    node->moves->guards.thrown_until = orr_replication_offset(node->replication);
    if (!is_in_table) {
        orr_open_changed(node, out);
    }
}

/* The table has only the offset of the first copy, and may be older than the log. */
void
orr_mates_inherit_thrown(OrrNode *node)
{
    OrrMoves *moves = node->moves;
    uint64_t deleted = orr_keyspace_deleted_since(node->keyspace, 1);
    bool has_thrown = moves->guards.thrown_until != 0;

    for (guint i = 0; i < moves->open->len; i++) {
        const OrrOpenSlot *open = &g_array_index(moves->open, OrrOpenSlot, i);

        has_thrown |= open->state != ORR_OPEN_MIGRATING &&
                      (deleted >> open->slot / ORR_DELETE_GROUP_SLOTS & 1) != 0;
    }
    if (has_thrown && moves->reign > 0) {
        moves->guards.thrown_until = orr_replication_offset(node->replication);
    }
}

bool
orr_mates_confirm_clean(OrrNode *node, OrrEffects *out)
{
    uint64_t *thrown_until = &node->moves->guards.thrown_until;
    uint64_t until = MIN(*thrown_until, orr_replication_offset(node->replication));

    if (until > 0 && node->era.kind->streams &&
        (!orr_node_is_synced(node, until, out) ||
         !orr_mates_have(node, ORR_MATES_ELECTABLE, until))) {
        orr_replication_ask_acks(node->replication, node->now, out);
        return false;
    }
    if (*thrown_until != 0) {
        *thrown_until = 0;
        orr_open_changed(node, out);
    }
    return true;
}

uint64_t
orr_mates_slots_digest(const OrrNode *node)
{
    return orr_slotmap_shard_digest(node->context.slotmap, &orr_node_self(node)->shard->id);
}

static void
send_table(OrrNode *node, const OrrMember *mate, OrrEffects *out)
{
    g_autoptr(GByteArray) table = orr_open_encode(node);
    bool has_all_searches = node->role.unknown_moves == ORR_UNKNOWN_MOVES_NONE;
    OrrMove move = {.number = node->moves->number,
                    .version = has_all_searches ? orr_mates_slots_digest(node) : 0,
                    .body = orr_bytes(table->data, table->len)};

    orr_move_send(node, &mate->address, ORR_MESSAGE_MOVE_OPEN, &move, out);
}

/* The number of the oldest table that explains this node's data; 0 if nothing moves. */
static uint64_t
table_of_data(const OrrNode *node)
{
    const OrrMoves *moves = node->moves;
    uint64_t number = moves->dead->len > 0 ||
                      (node->transit.ranges != NULL && node->transit.ranges->running->len > 0);

    for (guint i = 0; i < moves->open->len; i++) {
        const OrrOpenSlot *open = &g_array_index(moves->open, OrrOpenSlot, i);

        number = MAX(number, open->effective ? open->number : 0);
    }
    return MIN(number, moves->number);
}

/* A replica that is no cache takes all keys that it gets for lasting data. */
static bool
has_yet_to_drop_keys(const OrrNode *node, const OrrMember *replica)
{
    const GArray *slots = node->moves->open;
    bool are_caches = orr_node_may_lose_data(node) && replica->probe.has_told_settings &&
                      !replica->probe.keeps_data;

    for (guint i = 0; i < slots->len && !are_caches; i++) {
        if (g_array_index(slots, OrrOpenSlot, i).has_stale_keys) {
            return true;
        }
    }
    return false;
}

bool
orr_mates_needs_table_first(OrrNode *node, OrrMember *peer, const OrrMessage *request,
                            OrrEffects *out)
{
    OrrMoves *moves = node->moves;
    OrrMate *mate;
    bool waits;

    if (moves->reign == 0 || peer->shard != orr_node_self(node)->shard ||
        ORR_PLANTED(&node->config.settings, TAKEN_UNTOLD) ||
        !orr_replication_would_send(node->replication, request)) {
        return false;
    }
    if (has_yet_to_drop_keys(node, peer)) {
        orr_copies_note_request(node, peer, request); /* The primary may wait to hear it. */
        return true;
    }
    mate = find_mate(moves, peer);
    waits = mate->known < table_of_data(node) && !orr_mates_are_caches(node);
    /* A wiped replica of an earlier release may return with the same incarnation. */
    if (!waits && request->sync.offset == 0 && moves->number > 0) {
        mate->known = 0;
        moves->tell_at = MIN(moves->tell_at, node->now.mono_ns + ORR_MOVE_AGAIN);
    }
    /* The table goes before the data, even an empty one. The peer may have a slot open that is
     * long closed, and would open it again when it is elected. */
    if (moves->number == 0 ? peer->shard->since > 1 : mate->known < moves->number) {
        send_table(node, peer, out);
    }
    return waits;
}

/* Returns true if the table names slots that no replica has open any more. */
static bool
forget_closed_slots(OrrNode *node)
{
    OrrMoves *moves = node->moves;

    if (moves->once_open.count <= moves->open->len ||
        !mates_know(node, ORR_MATES_ELECTABLE, moves->number)) {
        return false;
    }
    moves->once_open = (OrrSlotSet){0};
    for (guint i = 0; i < moves->open->len; i++) {
        orr_slot_set_put(&moves->once_open, g_array_index(moves->open, OrrOpenSlot, i).slot,
                         true);
    }
    return true;
}

/* Sends the table to whoever does not know it; sets when to do so again. */
void
orr_mates_tell(OrrNode *node, OrrEffects *out)
{
    OrrMoves *moves = node->moves;
    const OrrMembers *members = node->context.members;

    moves->tell_at = ORR_NEVER;
    moves->members_seen = members->change;
    /* After a power cut a replica may have newer data, and needs its own table for them. */
    if (!node->role.ready || node->role.behind) {
        moves->tell_at = node->now.mono_ns + ORR_MOVE_AGAIN;
        return;
    }
    (void)forget_closed_slots(node); /* A shard without replicas gets no acknowledgement. */
    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (orr_mates_include(node, ORR_MATES_ALIVE, member) &&
            find_mate(moves, member)->known < moves->number &&
            !ORR_PLANTED(&node->config.settings, TAKEN_UNTOLD)) {
            send_table(node, member, out);
            moves->tell_at = node->now.mono_ns + ORR_MOVE_AGAIN;
        }
    }
}

static void
learn_table(OrrNode *node, const OrrMove *move, OrrEffects *out)
{
    OrrMoves *moves = node->moves;
    g_autoptr(GByteArray) table = NULL;

    for (guint i = 0; i < moves->gifts->len; i++) {
        OrrSlotsRecord gift = g_array_index(moves->gifts, OrrSlotsRecord, i);

        orr_map_hear_claim(node, &gift, ORR_MAP_HEARD, out);
    }
    orr_ranges_decode(node, move->body, false);
    moves->epoch = move->epoch;
    moves->number = move->number;
    moves->map_digest = move->version;
    if (moves->map_digest == orr_mates_slots_digest(node)) {
        node->strays.inherited = (OrrSlotSet){0}; /* This table has them. */
    }
    moves->on_disk = 0;
    node->change++;
    table = orr_open_encode(node);
    orr_persist_moves(node->persist, orr_bytes(table->data, table->len));
}

static void
acknowledge(void *owner, OrrStatus status, uint64_t number, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;
    const OrrShard *shard = orr_node_self(node)->shard;
    const OrrMember *primary = orr_members_primary_of(node->context.members, shard);
    OrrEffects *safe;

    if (status != ORR_OK || primary == NULL || shard->epoch != node->moves->epoch) {
        return;
    }
    safe = orr_ranges_table_taken(node, out);
    if (safe != NULL) {
        orr_move_send(node, &primary->address, ORR_MESSAGE_MOVE_OPEN_ACK,
                      &(OrrMove){.number = number}, safe);
        orr_replication_hurry_request(node->replication, now);
    }
}

/* A replica learns the table, keeps it on disk, and says so. An older one than it knows is
 * late; or its primary has forgotten in a restart how far it, or the one before it, had
 * counted. */
void
orr_mates_on_table(OrrNode *node, const OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    OrrMoves *moves = node->moves;

    /* A replica takes the data of a later epoch before it hears of that epoch, and so the
     * table. */
    if (orr_node_is_primary(node) || !orr_id_equal(&shard->primary, &peer->id) ||
        move->epoch < shard->epoch || orr_ranges_await_map(node, move->body)) {
        return;
    }
    if (move->epoch != moves->epoch) {
        orr_gate_doom(node->gate, acknowledge); /* those numbers belong to another primary */
    }
    if (move->epoch != moves->epoch || move->number >= moves->number) {
        if (!orr_open_decode(node, move->body)) {
            return;
        }
        learn_table(node, move, out);
        moves->incarnation = peer->incarnation;
    }
    if (orr_open_needs_sync(node) || orr_missed_syncs_table(node) ||
        (orr_node_range_totals(node).imports_running > 0 && !orr_node_may_lose_data(node))) {
        (void)orr_persist_commit(node->persist, node->now, acknowledge, node, moves->number,
                                 out);
    } else {
        orr_persist_write(node->persist, node->now, out);
        acknowledge(node, ORR_OK, moves->number, node->now, out);
    }
}

/* What this node has told since its restart is no news to a replica that knows a later number,
 * of another table: all of it is told once more. */
static void
count_on_from(OrrNode *node, uint64_t number, OrrEffects *out)
{
    OrrMoves *moves = node->moves;

    moves->number = number;
    orr_open_changed(node, out);
    for (guint i = 0; i < moves->open->len; i++) {
        g_array_index(moves->open, OrrOpenSlot, i).number = moves->number;
    }
    for (guint i = 0; i < moves->waits->len; i++) {
        OrrOpenWait *wait = &g_array_index(moves->waits, OrrOpenWait, i);

        wait->number = wait->number > 0 ? moves->number : 0;
    }
}

void
orr_mates_on_ack(OrrNode *node, const OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    if (!orr_node_is_primary(node) || peer->shard != orr_node_self(node)->shard ||
        move->epoch != peer->shard->epoch) {
        return;
    }
    if (move->number <= node->moves->number) {
        OrrMate *mate = find_mate(node->moves, peer);

        mate->known = MAX(mate->known, move->number);
        if (forget_closed_slots(node) && node->moves->open->len == 0) {
            orr_open_changed(node, out);
        }
    } else {
        count_on_from(node, move->number, out);
    }
}

/* Removals. A writer is sent to the target for a key that the source lacks. If a failover or a
 * power cut brought that key back, it would count, and the target would drop the write. After a
 * rollback the same holds for a key that comes back at the target. */

static void
on_write(OrrNode *node, const OrrRecord *record)
{
    GArray *slots = node->moves->open;
    bool deletes = record->kind == ORR_RECORD_DELETE_FIELD ||
                   (record->kind == ORR_RECORD_DELETE &&
                    !orr_node_is_frozen(node, record->slot, record->key));

    for (guint i = 0; i < slots->len && (deletes || record->kind == ORR_RECORD_FLUSH); i++) {
        OrrOpenSlot *open = &g_array_index(slots, OrrOpenSlot, i);

        if (!deletes || open->slot == record->slot) {
            open->has_removal = true;
            open->removed_at = 0;
            node->moves->stir = true;
        }
    }
}

void
orr_mates_follow_removals(OrrNode *node, OrrEffects *out)
{
    static const OrrListener LISTENER = {.on_write = on_write};
    GArray *slots = node->moves->open;

    orr_listeners_set(&node->listeners, &LISTENER, slots->len > 0);
    for (guint i = 0; i < slots->len; i++) {
        OrrOpenSlot *open = &g_array_index(slots, OrrOpenSlot, i);

        if (!open->has_removal) {
            continue;
        }
        if (open->removed_at == 0 && orr_replication_offset(node->replication) > 0) {
            open->removed_at = orr_replication_offset(node->replication);
            orr_replication_ask_acks(node->replication, node->now, out);
        }
        if (orr_node_is_synced(node, open->removed_at, out) &&
            orr_mates_have(node, ORR_MATES_ELECTABLE, open->removed_at)) {
            open->has_removal = false;
            node->moves->stir = true;
        }
    }
}

bool
orr_node_holds_redirects(const OrrNode *node, uint16_t slot)
{
    const OrrOpenSlot *open = orr_open_find(node->moves, slot);

    return open != NULL && open->state == ORR_OPEN_MIGRATING &&
           (open->inherited || open->has_removal) && !orr_mates_are_caches(node);
}
