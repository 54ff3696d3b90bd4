/* range_table.c - moves of ranges in the table of open slots (move_open.c), which a primary
 * keeps on its disk and at its replicas. The first release ignores entries of these kinds:
 *
 *     kind    slot    id            number
 *     SLOTS   first   -             last               for the next MOVE or CLAIM
 *     PEER    -       other shard   source's epoch     for the next MOVE
 *     MOVE    flags   name          version
 *     CLAIM   -       owner         version
 *
 * The claims of the last moves stay in the table. Otherwise a node that has not heard of one,
 * or has forgotten it in a power cut, could serve slots whose keys it has deleted. */
#include "node/moves/ranges/range.h"

#define CLAIMS_KEPT 64u  /* of earlier moves */
#define CLAIMS_MAX 4096u /* with those of the last one; the oldest are dropped */

enum { SLOTS = 5, PEER, MOVE, CLAIM };
enum { IMPORTS = 1u << 0, GIVEN = 1u << 1, SYNC = 1u << 2, UNDELIVERED = 1u << 3 };

void
orr_range_list(OrrNode *node, OrrRangeMove *move)
{
    move->listed = true;
    orr_open_changed(node, node->out);
    move->table = node->moves->number;
    orr_node_moves_sync(node, node->out);
    orr_ranges_changed(node);
}

bool
orr_range_is_listed_safely(const OrrNode *node, const OrrRangeMove *move)
{
    return (node->moves->on_disk >= move->table || orr_node_may_lose_data(node)) &&
           orr_open_is_known(node, orr_range_mates(move), move->table);
}

static void
keep_last(GArray *claims, guint count)
{
    if (claims->len > count) {
        g_array_remove_range(claims, 0, claims->len - count);
    }
}

void
orr_range_unlist(OrrNode *node, OrrRangeMove *move)
{
    GArray *claims = node->transit.ranges->claims;
    g_autoptr(GArray) owners = move->listed ? orr_range_owners(node, move->slots) : NULL;

    orr_range_end(node, move);
    if (owners == NULL) {
        return;
    }
    keep_last(claims, CLAIMS_KEPT);
    for (guint i = 0; i < owners->len; i++) {
        if (g_array_index(owners, OrrSlotsRecord, i).version > 0) {
            g_array_append_val(claims, g_array_index(owners, OrrSlotsRecord, i));
        }
    }
    keep_last(claims, CLAIMS_MAX);
    orr_open_changed(node, node->out);
    orr_range_drop_strays(node, move);
}

void
orr_range_inherit(OrrNode *node, OrrRangeMove *move)
{
    orr_range_end_pause(node, move);
    orr_range_enter(node, move, ORR_RANGE_HANDING_OVER);
    move->inherited = true;
    move->out.aborting = false;
    move->accord_at = 0;
    move->agreed = false;
    move->in.given_in = 0;
}

void
orr_ranges_encode(const OrrNode *node, GByteArray *table)
{
    const OrrRanges *ranges = node->transit.ranges;

    for (guint i = 0; ranges != NULL && i < ranges->claims->len; i++) {
        const OrrSlotsRecord *claim = &g_array_index(ranges->claims, OrrSlotsRecord, i);

        orr_open_add_entry(table, claim->range.first, SLOTS, &ORR_ID_NONE, claim->range.last);
        orr_open_add_entry(table, 0, CLAIM, &claim->shard, claim->version);
    }
    for (guint i = 0; ranges != NULL && i < ranges->running->len; i++) {
        const OrrRangeMove *move = g_ptr_array_index(ranges->running, i);
        const OrrRangeView *view = &move->view;

        if (!move->listed) {
            continue;
        }
        for (size_t k = 0; k < view->range_count; k++) {
            orr_open_add_entry(table, view->slots[k].first, SLOTS, &ORR_ID_NONE,
                               view->slots[k].last);
        }
        orr_open_add_entry(table, 0, PEER, &move->shard, move->epoch);
        orr_open_add_entry(table,
                           (uint16_t)((view->imports ? IMPORTS : 0) |
                                      (move->out.given ? GIVEN : 0) |
                                      (move->out.undelivered ? UNDELIVERED : 0) |
                                      (move->in.replicas_sync ? SYNC : 0)),
                           MOVE, &view->name, move->version);
    }
}

/* Reading */

typedef struct Entry {
    uint16_t slot;
    unsigned kind;
    OrrId id;
    uint64_t number;
} Entry;

typedef struct Reading {
    OrrReader reader;
    GArray *slots; /* of the entry */
    Entry peer;
    Entry entry;
} Reading;

/* Reads up to the next MOVE or CLAIM. False: there is none, or the table is malformed. */
static bool
read_next(Reading *reading)
{
    Entry *entry = &reading->entry;
    uint64_t next_slot = 0;

    g_array_set_size(reading->slots, 0);
    while (reading->reader.rest.size > 0 && !reading->reader.failed) {
        entry->slot = orr_take_u16(&reading->reader);
        entry->kind = orr_take_u8(&reading->reader);
        entry->id = orr_take_id(&reading->reader);
        entry->number = orr_take_u64(&reading->reader);
        if (entry->kind == MOVE || entry->kind == CLAIM) {
            return reading->slots->len > 0;
        }
        if (entry->kind == PEER) {
            reading->peer = *entry;
        } else if (entry->kind == SLOTS) {
            OrrSlotRange range = {entry->slot, (uint16_t)entry->number};

            reading->reader.failed |= entry->slot < next_slot || entry->slot > entry->number ||
                                      entry->number >= ORR_SLOT_COUNT;
            next_slot = entry->number + 1;
            g_array_append_val(reading->slots, range);
        }
    }
    return false;
}

/* The disk has a newer list of this shard's own slots. */
static void
learn_claim(OrrNode *node, const OrrSlotsRecord *claim, bool from_disk)
{
    if (!from_disk) {
        orr_map_hear_claim(node, claim, ORR_MAP_HEARD, node->out);
    } else if (!orr_id_equal(&claim->shard, orr_range_own_shard(node))) {
        orr_map_hear_claim(node, claim, ORR_MAP_STORED, NULL);
    }
}

static void
learn_move(OrrNode *node, const Reading *reading, bool from_disk)
{
    const Entry *entry = &reading->entry;
    OrrRangeMove *move = orr_ranges_running(node, &entry->id);
    uint16_t slot;

    if (move == NULL) {
        g_autoptr(GArray) slots = g_array_copy(reading->slots);

        if (orr_ranges_overlap(node, slots, &slot) != NULL ||
            orr_ranges_get(node)->running->len >= ORR_RANGE_MOVES_MAX) {
            return;
        }
        move = orr_range_new(node, &entry->id, (entry->slot & IMPORTS) != 0, &reading->peer.id,
                             slots);
    }
    move->version = entry->number;
    move->epoch = reading->peer.number;
    move->listed = true;
    move->in.replicas_sync = (entry->slot & SYNC) != 0;
    move->out.given = (entry->slot & GIVEN) != 0;
    move->out.undelivered = (entry->slot & UNDELIVERED) != 0;
    orr_range_inherit(node, move);
    for (size_t i = 0; move->out.given && i < move->view.range_count; i++) {
        learn_claim(node, &(OrrSlotsRecord){move->shard, move->version, move->view.slots[i]},
                    from_disk);
    }
}

/* The primary has ended the moves that it lists no longer. The slot map tells how. */
static void
end_unlisted(OrrNode *node)
{
    const GPtrArray *running = node->transit.ranges->running;

    for (guint i = running->len; i-- > 0;) {
        OrrRangeMove *move = g_ptr_array_index(running, i);
        const OrrId *target = move->view.imports ? orr_range_own_shard(node) : &move->shard;

        if (move->listed) {
            continue;
        }
        orr_range_inherit(node, move);
        if (orr_range_count_owned(node, move, target, 0) == move->view.slot_count) {
            orr_range_forget_failure(move);
        } else {
            orr_range_fail(node, move, ORR_RANGE_CONFLICT,
                           "The primary has rolled the migration back");
        }
        orr_range_end(node, move);
    }
}

void
orr_ranges_decode(OrrNode *node, OrrBytes table, bool from_disk)
{
    g_autoptr(GArray) slots = g_array_new(false, false, sizeof(OrrSlotRange));
    const Reading start = {.reader = {orr_bytes(table.data + 1, table.size - 1), false},
                           .slots = slots};
    Reading reading = start;
    OrrRanges *ranges;

    if (node->transit.ranges == NULL && !read_next(&reading)) {
        return;
    }
    ranges = orr_ranges_get(node);
    g_array_set_size(ranges->claims, 0);
    for (guint i = 0; i < ranges->running->len; i++) {
        ((OrrRangeMove *)g_ptr_array_index(ranges->running, i))->listed = false;
    }
    for (reading = start; read_next(&reading);) {
        OrrSlotsRecord claim = {reading.entry.id, reading.entry.number,
                                g_array_index(slots, OrrSlotRange, 0)};

        if (reading.entry.kind == CLAIM && ranges->claims->len < CLAIMS_MAX) {
            g_array_append_val(ranges->claims, claim);
            learn_claim(node, &claim, from_disk);
        } else if (reading.entry.kind == MOVE &&
                   orr_ranges_running(node, &reading.entry.id) != NULL) {
            learn_move(node, &reading, from_disk);
        }
    }
    end_unlisted(node); /* before a new move of the same slots is added */
    for (reading = start; read_next(&reading);) {
        if (reading.entry.kind == MOVE && orr_ranges_running(node, &reading.entry.id) == NULL) {
            learn_move(node, &reading, from_disk);
        }
    }
}

static bool
lists(OrrBytes table, const OrrId *name)
{
    g_autoptr(GArray) slots = g_array_new(false, false, sizeof(OrrSlotRange));
    Reading reading = {.reader = {table, false}, .slots = slots};

    (void)orr_take_u8(&reading.reader);
    while (read_next(&reading)) {
        if (reading.entry.kind == MOVE && orr_id_equal(&reading.entry.id, name)) {
            return true;
        }
    }
    return false;
}

bool
orr_ranges_await_map(const OrrNode *node, OrrBytes table)
{
    const OrrEraMoves *of_era = node->era.kind->moves;
    const OrrRanges *ranges = node->transit.ranges;

    for (guint i = 0; of_era != NULL && ranges != NULL && i < ranges->running->len; i++) {
        const OrrRangeMove *move = g_ptr_array_index(ranges->running, i);

        if (move->listed && !of_era->is_decided(node, move) &&
            !lists(table, &move->view.name)) {
            return true;
        }
    }
    return false;
}

OrrEffects *
orr_ranges_table_taken(OrrNode *node, OrrEffects *out)
{
    const OrrRanges *ranges = node->transit.ranges;
    bool lazy = node->config.settings.appendfsync != ORR_APPENDFSYNC_ALWAYS;

    for (guint i = 0; lazy && ranges != NULL && i < ranges->running->len; i++) {
        if (((const OrrRangeMove *)g_ptr_array_index(ranges->running, i))->in.replicas_sync) {
            uint64_t op;

            if (node->data.disk_failed || node->data.log_file.restarting) {
                return NULL;
            }
            (void)orr_node_sync_data(node, out);
            op = node->data.log_file.sync_op;
            return op != 0 ? orr_gate_hold(node->gate, op, NULL, NULL, 0) : out;
        }
    }
    return out;
}
