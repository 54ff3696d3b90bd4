/* Bytes that the host carries from one member to another: tokens, and the items of one key. */
#include "lww/renames.h"

#include <orrery/slots.h>

/* A larger field is sent unasked only if there is no other. */
#define SIBLING_SIZE_MAX (64u << 10)
#define SIBLING_BATCH 16u

static OrrBytes
begin_result(OrrLww *self, const Marks *marks)
{
    g_byte_array_set_size(self->result, 0);
    orr_put_marks(self->result, marks);
    return orr_lww_bytes(self->result);
}

/* Tokens */

static bool
read_token(OrrBytes token, Marks *marks)
{
    OrrLwwReader reader = {.rest = token};

    orr_get_marks(&reader, marks);
    return token.size == 0 || (!reader.failed && reader.rest.size == 0);
}

OrrBytes
orr_lww_token(OrrLww *lww)
{
    orr_marks_copy(lww->read[0], lww->seen);
    orr_marks_join(lww->read[0], lww->shown);
    return begin_result(lww, lww->read[0]);
}

OrrBytes
orr_lww_token_join(OrrLww *lww, OrrBytes a, OrrBytes b)
{
    if (!read_token(a, lww->read[0]) || !read_token(b, lww->read[1])) {
        return ORR_BYTES_EMPTY;
    }
    orr_marks_join(lww->read[0], lww->read[1]);
    return begin_result(lww, lww->read[0]);
}

bool
orr_lww_may_arrive(const OrrLww *self, const MarkOf *entry)
{
    const Peer *writer = orr_lww_find_peer(self, &entry->node);

    if (orr_id_equal(&entry->node, &self->config.self)) {
        return !self->settled;
    }
    if (writer != NULL) {
        return entry->incarnation >= writer->incarnation || !writer->settled ||
               !orr_lww_has_earlier(self, writer->seen, &writer->id, writer->incarnation);
    }
    /* Any member may have converted data or the writes of a former member. */
    for (guint i = 0; i < self->peers->len; i++) {
        const Peer *peer = lww_peer_at(self, i);

        if (peer->heard_at == ORR_NEVER || orr_marks_imply(peer->seen, entry)) {
            return true;
        }
    }
    return false;
}

OrrStatus
orr_lww_covers(OrrLww *lww, OrrBytes token)
{
    if (!read_token(token, lww->read[0])) {
        return ORR_MALFORMED;
    }
    for (guint i = 0; i < lww->read[0]->len; i++) {
        const MarkOf *entry = orr_marks_at(lww->read[0], i);

        if (!orr_marks_imply(lww->seen, entry) && orr_lww_may_arrive(lww, entry)) {
            return ORR_AGAIN;
        }
    }
    return ORR_OK;
}

bool
orr_lww_token_has(OrrLww *lww, OrrBytes token, OrrBytes seen)
{
    return read_token(token, lww->read[0]) && read_token(seen, lww->read[1]) &&
           orr_marks_cover(lww->read[0], lww->read[1]);
}

/* Receipts */

void
orr_lww_use_receipts(OrrLww *lww)
{
    lww->logs_receipts = true;
}

/* The received operations may have replaced this member's last one, so that the store no longer
 * tells its mark. */
OrrBytes
orr_lww_take_receipt(OrrLww *lww)
{
    MarkOf own = orr_marks_entry(&lww->clock.last);
    OrrBytes result;

    if (lww->receipt->len == 0) {
        return ORR_BYTES_EMPTY;
    }
    own.mark = orr_marks_get(lww->seen, &own.node, own.incarnation);
    orr_marks_raise(lww->receipt, own);
    result = begin_result(lww, lww->receipt);
    g_array_set_size(lww->receipt, 0);
    return result;
}

bool
orr_lww_load_receipt(OrrLww *lww, OrrBytes receipt)
{
    if (!read_token(receipt, lww->read[0])) {
        return false;
    }
    orr_marks_join(lww->receipt, lww->read[0]);
    return true;
}

/* Deleting the keys that another member has evicted */

OrrBytes
orr_lww_seen(OrrLww *lww)
{
    return begin_result(lww, lww->seen);
}

static void
list_seen(OrrLww *self, const Item *item, void *names)
{
    if (orr_lww_is_within(self->read[0], &item->value)) {
        orr_lww_list_valued(self, item, names);
    }
}

OrrStatus
orr_lww_remove_seen(OrrLww *lww, OrrNow now, OrrBytes seen)
{
    g_autoptr(GByteArray) names = g_byte_array_new();

    if (!read_token(seen, lww->read[0])) {
        return ORR_MALFORMED;
    }
    lww->now = now;
    if (orr_lww_purge(lww, NULL, lww->read[0], UINT64_MAX)) {
        return ORR_OK;
    }
    orr_lww_walk_slots(lww, 0, ORR_SLOT_COUNT - 1, list_seen, names);
    orr_lww_each(lww, names, orr_lww_remove_but_expiry, NULL);
    return ORR_OK;
}

OrrStatus
orr_lww_remove_old_parts(OrrLww *lww, OrrNow now, OrrBytes seen, OrrKeyspaceCursor *cursor)
{
    g_autoptr(GByteArray) names = g_byte_array_new();
    g_autoptr(GArray) marks = orr_marks_new();

    if (!read_token(seen, marks)) {
        return ORR_MALFORMED;
    }
    lww->now = now;
    orr_lww_walk(lww, cursor, lww->batch_size, orr_lww_list_valued, names);
    orr_lww_each(lww, names, orr_lww_remove_old_part, marks);
    return ORR_OK;
}

/* Deleting the keys of slots that have moved */

OrrStatus
orr_lww_remove_some(OrrLww *lww, OrrNow now, OrrBytes token, OrrKeyspaceCursor *cursor)
{
    g_autoptr(GByteArray) names = g_byte_array_new();

    if (!read_token(token, lww->read[0])) {
        return ORR_MALFORMED;
    }
    lww->now = now;
    orr_lww_note_cleared(lww);
    orr_lww_walk(lww, cursor, lww->batch_size, list_seen, names);
    orr_lww_each(lww, names, orr_lww_remove, NULL);
    return ORR_OK;
}

/* Exports: seen | items */

OrrBytes
orr_lww_export(OrrLww *lww, OrrBytes key)
{
    orr_lww_purge_key(lww, key);
    (void)begin_result(lww, lww->seen);
    orr_lww_walk_key(lww, key, orr_lww_put_item, lww->result);
    return orr_lww_offer(lww, NULL) ? orr_lww_bytes(lww->result) : ORR_BYTES_EMPTY;
}

typedef struct Sibling {
    OrrBytes of_field;
    size_t size_max;
    bool is_sent;
} Sibling;

static void
put_sibling(OrrLww *self, const Item *field, void *context)
{
    Sibling *sibling = context;

    if (!sibling->is_sent && field->value.write.bytes.size <= sibling->size_max &&
        !orr_bytes_equal(field->name.field, sibling->of_field) &&
        orr_lww_is_live(self, &field->value, self->now.wall_ms) &&
        !orr_lww_is_purged(self, &field->name, &field->value)) {
        orr_lww_put_item(self, field, self->result);
        sibling->is_sent = true;
    }
}

/* A member that has an expiry and no field begins a new life with its next write, which
 * replaces the evicted fields. So it gets one of these, too. */
static bool
export_sibling(OrrLww *self, const OrrLwwName *name, size_t size_max)
{
    Sibling sibling = {.of_field = name->field, .size_max = size_max};
    uint64_t cursor = 0;

    do {
        cursor =
            orr_lww_walk_some_fields(self, name, cursor, SIBLING_BATCH, put_sibling, &sibling);
    } while (cursor != 0 && !sibling.is_sent);
    return sibling.is_sent;
}

OrrBytes
orr_lww_export_field(OrrLww *lww, OrrBytes key, OrrBytes field)
{
    OrrLwwName name = orr_lww_name(lww, key, &field);
    Item items[2];

    orr_lww_purge_item(lww, &name);
    items[0] = orr_lww_read_head(lww, &name);
    items[1] = orr_lww_read(lww, &name);
    (void)begin_result(lww, lww->seen);
    for (size_t i = 0; i < G_N_ELEMENTS(items); i++) {
        if (items[i].digest != 0) {
            orr_lww_put_item(lww, &items[i], lww->result);
        }
    }
    /* A field with a deadline may have expired by the clock of the member that asks. */
    if (orr_versioned_expire_ms(&items[0].value) > lww->now.wall_ms &&
        (!orr_lww_is_live(lww, &items[1].value, lww->now.wall_ms) ||
         orr_versioned_expire_ms(&items[1].value) != 0) &&
        !export_sibling(lww, &name, SIBLING_SIZE_MAX)) {
        (void)export_sibling(lww, &name, SIZE_MAX);
    }
    return orr_lww_offer(lww, NULL) ? orr_lww_bytes(lww->result) : ORR_BYTES_EMPTY;
}

bool
orr_lww_export_has_fields(OrrLww *lww, OrrBytes items, bool or_deletes)
{
    OrrLwwReader reader = {.rest = items};

    orr_get_marks(&reader, lww->read[0]);
    while (reader.rest.size > 0 && !reader.failed) {
        bool is_field = orr_get_name(&reader).is_field;
        OrrVersioned value = orr_get_versioned(&reader, lww->shares.received);

        if (is_field && !reader.failed && (or_deletes || lww_has_value(&value))) {
            return true;
        }
    }
    return false;
}

static OrrStatus
absorb(OrrLww *lww, OrrNow now, Source source, OrrBytes items)
{
    OrrLwwReader reader = {.rest = items};
    g_autoptr(GByteArray) postponed = g_byte_array_new();
    OrrStatus status = ORR_OK;

    source.wanted = true;
    source.postponed = postponed;
    lww->now = now;
    if (orr_lww_export_is_early(lww, items)) {
        return ORR_AGAIN;
    }
    orr_get_marks(&reader, lww->read[0]);
    source.outdated = lww_is_outdated(lww, lww->read[0], lww->floor);
    while (status == ORR_OK && (reader.rest.size > 0 || reader.failed)) {
        OrrLwwName name;

        status = orr_lww_merge_in(lww, &reader, &source, &name);
    }
    return status == ORR_OK ? orr_lww_merge_postponed(lww, &source) : status;
}

OrrStatus
orr_lww_absorb(OrrLww *lww, OrrNow now, const OrrId *from, OrrBytes items)
{
    return absorb(lww, now,
                  (Source){.peer = from != NULL ? orr_lww_find_peer(lww, from) : NULL}, items);
}

/* Prefers a member in reach, and among these one that has evicted nothing. */
static const Peer *
choose_mate(const OrrLww *self)
{
    const Peer *best = NULL;
    int best_rank = -1;

    for (guint i = 0; i < self->peers->len; i++) {
        const Peer *peer = lww_peer_at(self, i);
        int rank = 2 * lww_is_in_reach(self, peer) + !peer->has_evicted;

        if (rank > best_rank) {
            best = peer;
            best_rank = rank;
        }
    }
    return best;
}

OrrStatus
orr_lww_absorb_unasked(OrrLww *lww, OrrNow now, const OrrId *from, bool is_whole,
                       OrrBytes items)
{
    const Peer *mate = from != NULL ? orr_lww_find_peer(lww, from) : NULL;
    OrrLwwReader reader = {.rest = items};

    orr_get_marks(&reader, lww->read[0]);
    if (!reader.failed && !orr_marks_cover(lww->read[0], lww->evicted)) {
        return ORR_AGAIN;
    }
    mate = mate != NULL ? mate : choose_mate(lww);
    return absorb(lww, now, (Source){.mate = is_whole ? NULL : mate}, items);
}

/* Reading items */

static OrrStatus
get(OrrLww *self, OrrLwwName name, OrrVersioned *value)
{
    Item item = orr_lww_read(self, &name);

    if (item.digest == 0) {
        return ORR_NOT_FOUND;
    }
    *value = item.value;
    return ORR_OK;
}

OrrStatus
orr_lww_get(OrrLww *lww, OrrBytes key, OrrVersioned *value)
{
    return get(lww, orr_lww_name(lww, key, NULL), value);
}

OrrStatus
orr_lww_get_field(OrrLww *lww, OrrBytes key, OrrBytes field, OrrVersioned *value)
{
    return get(lww, orr_lww_name(lww, key, &field), value);
}

typedef struct Visitor {
    OrrLwwItemFunc visit;
    void *context;
} Visitor;

static void
visit_item(OrrLww *self, const Item *item, void *context)
{
    const Visitor *visitor = context;

    (void)self;
    visitor->visit(visitor->context, &item->name, &item->value);
}

void
orr_lww_items(OrrLww *lww, OrrBytes key, OrrLwwItemFunc visit, void *context)
{
    orr_lww_walk_key(lww, key, visit_item, &(Visitor){visit, context});
}

static void
visit_outcome(OrrLww *self, const Item *item, void *context)
{
    Item deleted = {.name = item->name,
                    .value.write = {.stamp = self->clock.last, .kind = ORR_WRITE_DELETE}};

    visit_item(self, orr_lww_is_purged(self, &item->name, &item->value) ? &deleted : item,
               context);
}

void
orr_lww_all_items(OrrLww *lww, OrrLwwItemFunc visit, void *context)
{
    orr_lww_walk_slots(lww, 0, ORR_SLOT_COUNT - 1, visit_outcome, &(Visitor){visit, context});
}

/* This member may have the last copy of a write whose author has left before it. A peer that
 * has the write may have been forgotten, too, so all must have it. An author lists its own. */
static bool
is_unshared(const OrrLww *self, const OrrStamp *stamp)
{
    bool has_holder = false;
    bool is_lacking = false;

    for (guint i = 0; i < self->peers->len; i++) {
        const Peer *peer = lww_peer_at(self, i);
        bool has_stored = !peer->disk_failed && orr_marks_have(peer->seen, stamp);

        if (peer->is_leaving) {
            continue;
        }
        if (!peer->disk_failed && orr_id_equal(&stamp->node, &peer->id) &&
            (has_stored || stamp->incarnation == peer->incarnation)) {
            return false;
        }
        has_holder |= has_stored;
        is_lacking |= !has_stored;
    }
    return !has_holder || is_lacking;
}

static void
visit_unshared(OrrLww *self, const Item *item, void *context)
{
    if (orr_lww_is_unlinking(self) && orr_lww_is_purged(self, &item->name, &item->value)) {
        visit_outcome(self, item, context);
        return;
    }
    for (size_t i = 0; i < lww_part_count(&item->value); i++) {
        if (is_unshared(self, lww_part(&item->value, i))) {
            visit_outcome(self, item, context);
            return;
        }
    }
}

void
orr_lww_unshared_items(OrrLww *lww, OrrLwwItemFunc visit, void *context)
{
    orr_lww_walk_slots(lww, 0, ORR_SLOT_COUNT - 1, visit_unshared, &(Visitor){visit, context});
}

bool
orr_lww_has_dropped_unshared(const OrrLww *lww)
{
    bool is_lacking = false;

    for (guint i = 0; i < lww->peers->len; i++) {
        const Peer *peer = lww_peer_at(lww, i);

        if (!peer->is_leaving && !peer->disk_failed &&
            orr_marks_cover(peer->seen, lww->floor)) {
            return false;
        }
        is_lacking |= !peer->is_leaving;
    }
    return is_lacking;
}

typedef struct Comparison {
    Visitor visitor;
    const OrrId *member;
    const Marks *had; /* NULL: the member is new, and should have everything. */
    const Marks *has;
} Comparison;

static void
visit_lost(OrrLww *self, const Item *item, void *context)
{
    Comparison *with = context;

    for (size_t i = 0; i < lww_part_count(&item->value); i++) {
        const OrrStamp *stamp = lww_part(&item->value, i);

        if (!orr_marks_have(with->has, stamp) &&
            (with->had == NULL || orr_id_equal(&stamp->node, with->member) ||
             orr_marks_have(with->had, stamp))) {
            visit_outcome(self, item, &with->visitor);
            return;
        }
    }
}

void
orr_lww_items_lost_by(OrrLww *lww, const OrrId *member, OrrBytes token, OrrLwwItemFunc visit,
                      void *context)
{
    g_autoptr(GArray) has = orr_marks_new();
    const Peer *peer = orr_lww_find_peer(lww, member);
    const Marks *had = peer != NULL && peer->seen->len > 0 ? peer->seen : NULL;
    Comparison with = {{visit, context}, member, had, has};

    if (read_token(token, has) && !orr_marks_cover(has, lww->seen)) {
        orr_lww_walk_slots(lww, 0, ORR_SLOT_COUNT - 1, visit_lost, &with);
    }
}

void
orr_lww_forget_sums(OrrLww *lww, bool forgets)
{
    lww->forgets_sums = forgets;
}

void
orr_lww_slot_items(OrrLww *lww, uint16_t first, uint16_t last, OrrLwwItemFunc visit,
                   void *context)
{
    g_return_if_fail(first <= last && last < ORR_SLOT_COUNT);
    orr_lww_walk_slots(lww, first, last, visit_item, &(Visitor){visit, context});
}
