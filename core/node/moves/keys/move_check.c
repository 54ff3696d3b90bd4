/* move_check.c - a target that cannot know which of its keys the source still has asks, before
 * it serves them: after a failover or a restart at either end, and when a source falls silent.
 *
 *     MOVE_CHECK    body: version u64 | fields u32 | key size u32 | key, for each
 *     MOVE_CHECKED  body: verdict u8  | key size u32 | key, for each
 *
 * A source that has forgotten what was under way serves the slot when that is done. A copy of a
 * key that is deleted here before would be taken for one that has moved; and what it has itself
 * may be such a copy, of a key that was on its way back.
 *
 *     source: MOVE_CHECK, ORR_CHECK_ALL --> the target compares, as above
 *                                       <-- MOVE_CHECKED, ORR_CHECK_ALL */
#include "node/data/copies.h"
#include "node/moves/keys/move_missed.h"

#include "base/batch.h"
#include "base/xxh3.h"
#include "data/replication_node.h"
#include "membership/tell.h"
#include "wire/bytes.h"

#define QUESTION_HEAD 16u /* bytes before a key */
#define PATIENCE_MAX 6u
#define OLD_VERSION_FIELDS 10000u /* 0.2.0 reads this many for the version of a hash. */
#define QUESTIONS_MAX 64u         /* without an answer, if more slots than these are open */

typedef enum CheckVerdict {
    CHECK_GONE = 1, /* the source has it no longer: serve it */
    CHECK_HERE,     /* the source has it: throw it away */
    CHECK_PENDING,  /* it is under way: ask again */
    CHECK_OWNED,    /* of a whole slot: the target owns it, so the source must not serve it */
} CheckVerdict;

bool
orr_node_is_unchecked(const OrrNode *node, uint16_t slot)
{
    const OrrOpenSlot *open =
        node->moves->open->len == 0 ? NULL : orr_open_find(node->moves, slot);

    return open != NULL && (!open->checked || orr_given_is_pending(node, open));
}

/* Before a restart or failover, the deletion of a moved key may have reached only a replica. If
 * that replica were elected after the target had dropped its copy, the key would be nowhere. So
 * all replicas must first follow this primary, and its own disk must have the key. */
static CheckVerdict
claim_key(OrrNode *node, OrrEffects *out)
{
    OrrMoves *moves = node->moves;

    if (moves->reign_offset == 0) {
        moves->reign_offset = orr_replication_offset(node->replication);
    }
    if (orr_node_is_synced(node, moves->reign_offset, out) &&
        orr_mates_have(node, ORR_MATES_ELECTABLE, moves->reign_offset)) {
        return CHECK_HERE;
    }
    orr_replication_ask_acks(node->replication, node->now, out);
    return CHECK_PENDING;
}

/* Asking */

static bool
is_crowded(const OrrMoves *moves)
{
    return moves->questions >= QUESTIONS_MAX &&
           moves->open->len + moves->abandoned->len > QUESTIONS_MAX;
}

bool
orr_check_take_turn(OrrNode *node)
{
    OrrMoves *moves = node->moves;

    if (node->now.mono_ns >= moves->questions_void_at) {
        moves->questions = 0;
    }
    if (is_crowded(moves)) {
        return false;
    }
    moves->questions = MIN(moves->questions + 1, QUESTIONS_MAX);
    moves->questions_void_at = node->now.mono_ns + ORR_MOVE_AGAIN;
    return true;
}

OrrTime
orr_check_again_at(const OrrNode *node)
{
    return node->now.mono_ns + ORR_MOVE_AGAIN * (1 + node->moves->asking / QUESTIONS_MAX);
}

static void
add_u32(GByteArray *bytes, uint32_t value)
{
    uint8_t text[4];

    orr_store_u32(text, value);
    g_byte_array_append(bytes, text, sizeof text);
}

/* What one end has of a key. A hash that came in part is as new as the whole, and has less. */
typedef struct Copy {
    OrrVersion version;
    uint32_t fields;
} Copy;

static bool
look_at(const OrrNode *node, const OrrCellName *cell, Copy *copy)
{
    OrrValue value;

    if (!orr_move_version(node, cell, &copy->version) ||
        orr_keyspace_get(node->keyspace, cell->slot, cell->key, ORR_ANY_TIME, &value) !=
            ORR_OK) {
        return false;
    }
    copy->fields = value.type == ORR_KEY_HASH ? (uint32_t)value.field_count : 0;
    return true;
}

static bool
is_less(const Copy *one, const Copy *other)
{
    return one->version != other->version ? one->version < other->version
                                          : one->fields < other->fields;
}

/* A source of an earlier release takes the version of a large hash from some of its fields
 * only. It would delete its hash in favour of a copy that it has yet to confirm, and may still
 * call off. */
static bool
may_seem_newer(const OrrNode *node, const OrrId *source, const OrrCellName *cell,
               const Copy *copy)
{
    return copy->fields > OLD_VERSION_FIELDS &&
           orr_node_is_staged(node, cell->slot, cell->key) &&
           orr_member_is_of_old_release(orr_move_primary(node, source));
}

static void
add_question(OrrNode *node, const OrrId *source, const OrrCellName *cell, GByteArray *bytes)
{
    Copy copy = {0, 0};
    uint8_t text[8];

    (void)look_at(node, cell, &copy);
    if (orr_out_transfer_of(node, cell) != NULL) { /* on its way back: what came is a copy */
        copy.version = UINT64_MAX;
    } else if (orr_in_is_incomplete(node, cell) || may_seem_newer(node, source, cell, &copy)) {
        copy.version = 0;
    }
    orr_store_u64(text, copy.version);
    g_byte_array_append(bytes, text, sizeof text);
    add_u32(bytes, copy.fields);
    add_u32(bytes, (uint32_t)cell->key.size);
    g_byte_array_append(bytes, cell->key.data, (guint)cell->key.size);
}

static void
ask(OrrNode *node, const OrrId *shard, OrrMove *move, const GByteArray *body, OrrEffects *out)
{
    const OrrMember *primary = orr_move_primary(node, shard);

    move->body = orr_bytes(body->data, body->len);
    if (primary != NULL) {
        orr_move_send(node, &primary->address, ORR_MESSAGE_MOVE_CHECK, move, out);
    }
}

void
orr_check_arrival(OrrNode *node, OrrArrival *arrival, OrrEffects *out)
{
    g_autoptr(GByteArray) body = g_byte_array_new();
    OrrMove move = {.number = orr_move_next_number(node), .slot = arrival->slot};

    for (guint i = 0; i < arrival->cells->len && body->len < ORR_MOVE_FRAME_MAX; i++) {
        OrrCellName cell = orr_cell_name(g_ptr_array_index(arrival->cells, i));

        add_question(node, &arrival->shard, &cell, body);
    }
    arrival->asked = move.number;
    ask(node, &arrival->shard, &move, body, out);
}

void
orr_check_ask_all(OrrNode *node, const OrrId *shard, OrrMove move, OrrEffects *out)
{
    const OrrMember *primary = orr_move_primary(node, shard);

    move.flags |= ORR_CHECK_ALL;
    if (primary != NULL) {
        orr_move_send(node, &primary->address, ORR_MESSAGE_MOVE_CHECK, &move, out);
    }
}

static uint64_t
hash_of_cell(GBytes *cell)
{
    return orr_xxh3(orr_cell_name(cell).key, 0);
}

static gint
compare_cells(gconstpointer a, gconstpointer b)
{
    uint64_t first = hash_of_cell(*(GBytes *const *)a);
    uint64_t second = hash_of_cell(*(GBytes *const *)b);

    return (first > second) - (first < second);
}

static bool
fit_one_frame(const GPtrArray *cells)
{
    size_t size = 0;

    for (guint i = 0; i < cells->len; i++) {
        size += QUESTION_HEAD + orr_cell_name(g_ptr_array_index(cells, i)).key.size;
    }
    return size <= ORR_MOVE_FRAME_MAX;
}

/* Some keys of an importing slot, from where the comparison is. */
static void
ask_slot(OrrNode *node, OrrOpenSlot *open, OrrEffects *out)
{
    g_autoptr(GPtrArray) cells = g_ptr_array_new_with_free_func((GDestroyNotify)g_bytes_unref);
    g_autoptr(GByteArray) body = g_byte_array_new();
    OrrMove move = {.number = orr_move_next_number(node), .slot = open->slot};
    uint64_t end = orr_keyspace_scan_slot(node->keyspace, open->slot, open->cursor.scan,
                                          orr_batch_size(node->config.settings.piece_size,
                                                         orr_keyspace_used(node->keyspace),
                                                         ORR_MOVE_CHECK_KEYS),
                                          ORR_ANY_TIME, orr_cell_collect, cells);
    uint64_t from = end == open->cursor.step_end ? open->cursor.page_from : 0;

    if (!fit_one_frame(cells)) {
        g_ptr_array_sort(cells, compare_cells);
    }
    open->next = (OrrCheckCursor){.scan = end};
    for (guint i = 0; i < cells->len; i++) {
        OrrCellName cell = orr_cell_name(g_ptr_array_index(cells, i));
        uint64_t hash = hash_of_cell(g_ptr_array_index(cells, i));

        if (body->len > ORR_MOVE_FRAME_MAX && hash > from) {
            open->next = (OrrCheckCursor){open->cursor.scan, end, hash};
            break;
        }
        if (hash >= from) {
            add_question(node, &open->peer, &cell, body);
        }
    }
    open->asked = move.number;
    open->again_at =
        MAX(orr_check_again_at(node), node->now.mono_ns + (ORR_MOVE_AGAIN << open->patience));
    ask(node, &open->peer, &move, body, out);
}

/* The source waits for this, perhaps; it asks again. */
static void
tell_source(OrrNode *node, const OrrOpenSlot *open, OrrEffects *out)
{
    const OrrMember *primary = orr_move_primary(node, &open->peer);
    OrrMove move = {.number = open->wanted, .slot = open->slot, .flags = ORR_CHECK_ALL};

    if (open->wanted != 0 && !open->returns_keys && primary != NULL &&
        orr_id_equal(&primary->id, &open->wanted_by) && orr_mates_confirm_clean(node, out)) {
        orr_move_send(node, &primary->address, ORR_MESSAGE_MOVE_CHECKED, &move,
                      orr_node_promised(node, NULL, 0, out));
    }
}

static void
set_checked(OrrNode *node, OrrOpenSlot *open, OrrEffects *out)
{
    open->checked = true;
    node->moves->stir = true;
    node->change++;
    open->again_at = 0;
    if (open->state != ORR_OPEN_MIGRATING) {
        tell_source(node, open, out);
    }
}

/* A source has the target compare. Should nobody be left there, it serves what it has, and
 * remembers that no copy of it counts. */
static void
ask_target(OrrNode *node, OrrOpenSlot *open, OrrEffects *out)
{
    const OrrMember *primary = orr_move_primary(node, &open->peer);
    OrrMove move = {.slot = open->slot, .flags = ORR_CHECK_ALL};

    if (node->now.mono_ns < open->again_at || !orr_node_leads(node) ||
        !orr_check_take_turn(node)) {
        return;
    }
    if (open->asked == 0) {
        open->asked = orr_move_next_number(node);
        open->asked_at = node->now.mono_ns;
    }
    open->again_at = orr_check_again_at(node);
    move.number = open->asked;
    if (primary != NULL) {
        orr_move_send(node, &primary->address, ORR_MESSAGE_MOVE_CHECK, &move, out);
    } else if (node->now.mono_ns - open->asked_at >=
                   2 * node->config.settings.node_timeout_ns &&
               orr_dead_is(node, &open->peer) &&
               (orr_keyspace_count_slot(node->keyspace, open->slot) == 0 ||
                claim_key(node, out) == CHECK_HERE) &&
               orr_dead_add_slot(node, open, out)) {
        set_checked(node, open, out);
    }
}

static bool
is_with_third_shard(const OrrNode *node, const OrrOpenSlot *open)
{
    OrrId owner = orr_slotmap_get(node->context.slotmap, open->slot).shard;

    return !orr_id_is_none(&owner) && !orr_id_equal(&owner, &open->peer) &&
           !orr_node_owns(node, open->slot);
}

static void
look_after(OrrNode *node, OrrOpenSlot *open, OrrEffects *out)
{
    const OrrShard *shard = orr_members_shard(node->context.members, &open->peer);

    if (shard == NULL) {
        return;
    }
    if (open->state == ORR_OPEN_MIGRATING) {
        open->checked |= ORR_PLANTED(&node->config.settings, COPIES_FORGOTTEN);
        if (!open->checked) {
            ask_target(node, open, out);
        }
        return;
    }
    if (open->checked && shard->epoch != open->peer_epoch) {
        open->checked = false;
        open->cursor = (OrrCheckCursor){0};
        open->again_at = 0;
    }
    if (open->checked) {
        return;
    }
    open->peer_epoch = shard->epoch;
    if (!orr_node_leads(node)) {
        return;
    }
    /* A dead source that has lost the slot has no say over these keys any more. */
    if (orr_keyspace_count_slot(node->keyspace, open->slot) == 0 ||
        (orr_dead_is(node, &open->peer) && is_with_third_shard(node, open))) {
        set_checked(node, open, out);
    } else if (node->now.mono_ns >= open->again_at && orr_out_recall(node, open->slot, out) &&
               orr_check_take_turn(node)) {
        ask_slot(node, open, out);
    }
}

void
orr_check_settle(OrrNode *node, OrrEffects *out)
{
    node->moves->asking = 0;
    for (guint i = 0; i < node->moves->open->len; i++) {
        const OrrOpenSlot *open = &g_array_index(node->moves->open, OrrOpenSlot, i);

        node->moves->asking += !open->checked || orr_back_is_closing(open);
    }
    for (guint i = 0; i < node->moves->open->len; i++) {
        look_after(node, &g_array_index(node->moves->open, OrrOpenSlot, i), out);
    }
}

OrrTime
orr_check_deadline(const OrrNode *node)
{
    OrrTime deadline = ORR_NEVER;

    for (guint i = 0; i < node->moves->open->len; i++) {
        const OrrOpenSlot *open = &g_array_index(node->moves->open, OrrOpenSlot, i);

        if (!open->checked && orr_node_leads(node)) {
            deadline = MIN(deadline, open->again_at);
        }
    }
    return is_crowded(node->moves) ? MAX(deadline, node->moves->questions_void_at) : deadline;
}

/* Answering */

/* True if keys of the slot are served here, to those at least who are sent. */
static bool
has_a_say(const OrrNode *node, uint16_t slot)
{
    const OrrOpenSlot *open = orr_open_find(node->moves, slot);

    return (open != NULL && open->state != ORR_OPEN_MIGRATING) || orr_node_owns(node, slot);
}

/* True if a restart or failover may have brought back a key that had left, or its copy that was
 * on the way back. Otherwise clients have used this node's key, whatever the versions say. */
static bool
may_be_back(const OrrNode *node, uint16_t slot)
{
    const OrrOpenSlot *open = orr_open_find(node->moves, slot);

    return open != NULL && (open->state != ORR_OPEN_MIGRATING || !open->checked);
}

/* The source's word on one key. A key that is back is deleted if the target has a newer one. */
static CheckVerdict
judge(OrrNode *node, const OrrId *shard, const OrrCellName *cell, const Copy *theirs,
      OrrEffects *out)
{
    const OrrTransfer *transfer = orr_out_transfer_of(node, cell);
    Copy mine = {0, 0};

    if ((transfer != NULL && orr_out_is_under_way(transfer)) || orr_node_lacks_log(node)) {
        return CHECK_PENDING;
    }
    if (orr_dead_has(node, shard, cell)) {
        return claim_key(node, out);
    }
    if (orr_in_is_from(node, cell, shard)) {
        orr_in_resolve(node, cell, false, out); /* on its way back, and given up */
        return CHECK_GONE;
    }
    if (!has_a_say(node, cell->slot) || !look_at(node, cell, &mine)) {
        return CHECK_GONE;
    }
    if (may_be_back(node, cell->slot) && !orr_missed_has(node, shard, cell->slot) &&
        is_less(&mine, theirs)) {
        orr_move_delete(node, cell, out);
        return CHECK_GONE;
    }
    return claim_key(node, out);
}

/* In a move that this node has missed, clients have not seen the target's copy. True if that
 * copy is lost, because they have deleted the key here or have used another value. */
static bool
is_overwritten(const OrrNode *node, const OrrId *shard, const OrrCellName *cell,
               const Copy *theirs)
{
    Copy mine = {0, 0};

    if (!orr_missed_has(node, shard, cell->slot)) {
        return false;
    }
    return look_at(node, cell, &mine) ? is_less(&mine, theirs) || is_less(theirs, &mine)
                                      : orr_missed_has_deleted(node, cell);
}

/* A source wants everything of that slot to be compared with what it has: once for each number,
 * however often it asks. */
static void
compare_all(OrrNode *node, const OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    OrrOpenSlot *open = orr_open_find(node->moves, move->slot);
    OrrMove answer = {.number = move->number, .slot = move->slot, .flags = ORR_CHECK_ALL};
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, move->slot);

    if ((move->flags & ORR_CHECK_REDIRECTED) != 0) {
        orr_returned_add(node, &(OrrCellName){move->slot, ORR_WHOLE_SLOT});
    }
    if ((move->flags & ORR_CHECK_DISCARD) != 0) {
        if (orr_back_discard(node, peer, move->slot, out)) {
            orr_move_send(node, &peer->address, ORR_MESSAGE_MOVE_CHECKED, &answer, out);
        }
    } else if (open == NULL && orr_id_equal(&view.shard, &orr_node_self(node)->shard->id)) {
        /* A power cut has made the source forget that it gave the slot away. */
        OrrFact claim = {.kind = ORR_FACT_SLOTS,
                         .slots = {view.shard, view.version, {move->slot, move->slot}}};

        orr_gossip_send(node->context.gossip, &peer->address, &claim, 1, out);
        answer.verdict = CHECK_OWNED;
        orr_move_send(node, &peer->address, ORR_MESSAGE_MOVE_CHECKED, &answer, out);
    } else if (open == NULL || open->state == ORR_OPEN_MIGRATING ||
               !orr_id_equal(&open->peer, &peer->shard->id)) {
        if (!orr_in_hurry(node, &peer->shard->id, move->slot) &&
            orr_mates_confirm_clean(node, out) &&
            ((move->flags & ORR_CHECK_RETURN) == 0 ||
             (orr_missed_has_safe_drops(node) &&
              orr_open_is_known(node, ORR_MATES_ALIVE, node->moves->number)))) {
            orr_move_send(node, &peer->address, ORR_MESSAGE_MOVE_CHECKED, &answer, out);
        }
    } else if (open->wanted != move->number || !orr_id_equal(&open->wanted_by, &peer->id)) {
        open->wanted = move->number;
        open->wanted_by = peer->id;
        open->returns_keys = (move->flags & ORR_CHECK_RETURN) != 0;
        open->checked = false;
        open->cursor = (OrrCheckCursor){0};
        open->again_at = 0;
    } else if (open->checked) {
        tell_source(node, open, out);
    }
}

void
orr_check_on_check(OrrNode *node, OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    g_autoptr(GByteArray) body = g_byte_array_new();
    OrrReader reader = {move->body, false};
    OrrMove answer = {.number = move->number, .index = move->index, .slot = move->slot};

    /* A question changes keys here, so it must come from the present primary of the other
     * shard. The primaries of both shards ask again. */
    if (!orr_node_leads(node) || !orr_member_is_primary(peer)) {
        return;
    }
    if ((move->flags & ORR_CHECK_OFFER) != 0) {
        orr_offer_on_offer(node, peer, move, out);
        return;
    }
    if ((move->flags & ORR_CHECK_HELD) != 0) {
        orr_missed_on_question(node, peer, move, out);
        return;
    }
    if ((move->flags & ORR_CHECK_ALL) != 0) {
        if ((move->flags & ORR_CHECK_DISCARD) != 0 ||
            !orr_back_reopen(node, peer, move->slot) ||
            orr_open_find(node->moves, move->slot) != NULL) {
            compare_all(node, peer, move, out);
        }
        return;
    }
    while (reader.rest.size > 0 && !reader.failed) {
        OrrVersion version = orr_take_u64(&reader);
        Copy copy = {version, orr_take_u32(&reader)};
        uint32_t size = orr_take_u32(&reader);
        const uint8_t *key = orr_take(&reader, size);
        OrrCellName cell = {move->slot, orr_bytes(key, size)};

        if (!reader.failed) {
            uint8_t verdict = (uint8_t)judge(node, &peer->shard->id, &cell, &copy, out);

            if (verdict != CHECK_PENDING &&
                is_overwritten(node, &peer->shard->id, &cell, &copy)) {
                verdict = (uint8_t)claim_key(node, out);
                answer.flags = ORR_CHECK_OVERWRITTEN;
            }
            if (orr_dead_is_overwritten(node, &peer->shard->id, &cell)) {
                answer.flags = ORR_CHECK_OVERWRITTEN;
            }
            g_byte_array_append(body, &verdict, 1);
            add_u32(body, size);
            g_byte_array_append(body, key, size);
        }
    }
    answer.body = orr_bytes(body->data, body->len);
    orr_move_send(node, &peer->address, ORR_MESSAGE_MOVE_CHECKED, &answer, out);
}

/* Hearing */

/* True if none of them is under way any more. */
static bool
take_verdicts(OrrNode *node, const OrrMove *move, OrrEffects *out)
{
    OrrReader reader = {move->body, false};
    bool settled = true;

    while (reader.rest.size > 0 && !reader.failed) {
        unsigned verdict = orr_take_u8(&reader);
        uint32_t size = orr_take_u32(&reader);
        const uint8_t *key = orr_take(&reader, size);
        OrrCellName cell = {move->slot, orr_bytes(key, size)};

        if (reader.failed) {
            return false;
        }
        settled &= verdict != CHECK_PENDING;
        if (verdict == CHECK_HERE && (move->flags & ORR_CHECK_OVERWRITTEN) != 0) {
            orr_back_list_loss(node, &cell, out);
        }
        if (verdict == CHECK_GONE || verdict == CHECK_HERE) {
            orr_in_resolve(node, &cell, verdict == CHECK_GONE, out);
        }
    }
    return settled;
}

void
orr_check_on_checked(OrrNode *node, OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    OrrOpenSlot *open;
    OrrArrival *arrival = orr_in_asked(node, move->number);

    if (orr_offer_on_answer(node, peer, move)) {
        return;
    }
    node->moves->questions -= node->moves->questions > 0;
    if (!orr_node_leads(node) || !orr_member_is_primary(peer)) {
        return;
    }
    if (move->number != 0 && move->number == node->moves->search.number) {
        orr_missed_on_answer(node, peer, move, out);
        return;
    }
    if ((move->flags & ORR_CHECK_ALL) != 0) {
        orr_dead_forget(node, move->number, out);
        orr_abandoned_on_checked(node, peer, move, out);
        orr_back_on_checked(node, peer, move, move->verdict == CHECK_OWNED);
    }
    open = orr_open_find(node->moves, move->slot);
    if (arrival != NULL) {
        arrival->asked = 0;
        if (orr_id_equal(&peer->shard->id, &arrival->shard)) {
            (void)take_verdicts(node, move, out);
        }
        return;
    }
    /* A repeated question voids the answer to the first, so a slow link needs longer waits. */
    if (open != NULL && open->asked > move->number && (move->flags & ORR_CHECK_ALL) == 0) {
        open->patience = (uint8_t)MIN(open->patience + 1u, PATIENCE_MAX);
    }
    if (open == NULL || open->asked != move->number || open->checked ||
        move->verdict == CHECK_OWNED || !orr_id_equal(&peer->shard->id, &open->peer)) {
        return;
    }
    if ((move->flags & ORR_CHECK_ALL) != 0) {
        orr_missed_on_compared(node, move->slot, out);
        set_checked(node, open, out);
        return;
    }
    open->asked = 0;
    if (take_verdicts(node, move, out)) {
        open->cursor = open->next;
        open->again_at = node->now.mono_ns;
        if (open->cursor.scan == 0 && open->cursor.page_from == 0) {
            set_checked(node, open, out);
        }
    }
}
