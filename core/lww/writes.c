/* Local writes. Each change of an item is one operation with one stamp. */
#include "lww/blind.h"
#include "placement/bits.h"

#include <orrery/slots.h>

/* Operations */

static OrrStamp
next_stamp(OrrLww *self)
{
    if (self->clock_ahead_ms != 0) {
        orr_lww_correct_clock(self); /* the host may have set its clock right meanwhile */
    }
    return orr_hlc_next(&self->clock, lww_wall_ms(self));
}

/* `status` is that of making `value`, from a stored value and checked arguments. */
static void
commit(OrrLww *self, OrrStatus status, const OrrStamp *stamp, const Item *item,
       const OrrVersioned *value)
{
    OrrVersioned noted;

    g_assert(status == ORR_OK);
    if (self->cache.evicted) {
        noted = orr_lww_note_replaced_string(self, item, stamp, value);
        value = &noted;
    }
    orr_lww_append(self, stamp, &item->name, orr_lww_put(self, item, value, ORR_LWW_WRITTEN));
}

/* Stamps can be ahead of the wall clock. Without a note, a write shortly before the deadline
 * would then count as the beginning of the next life. */
static void
note_timely(OrrLww *self, OrrVersioned *value, const OrrStamp *stamp, Mark mark,
            int64_t expire_ms)
{
    if (expire_ms != 0 && orr_mark_ms(mark) >= expire_ms) {
        *value = orr_lww_with_note(self, value, stamp, NOTE_TIMELY, mark);
    }
}

static void
write_item(OrrLww *self, const Item *item, OrrWrite write, int64_t hash_expire_ms)
{
    OrrStamp stamp = next_stamp(self);
    OrrVersioned value = {0};
    OrrStatus status;

    write.stamp = stamp;
    if (ORR_PLANTED(&self->config, WALL_CLOCK_ONLY)) {
        write.stamp.wall_ms = lww_wall_ms(self);
    }
    status = orr_merge_write(self->merger, &item->value, &write, &value);
    note_timely(self, &value, &stamp, orr_mark_of(&stamp), hash_expire_ms);
    orr_lww_note_blind(self, item, &value);
    if (self->renames) {
        value = orr_lww_with_note(self, &value, &stamp, NOTE_RENAMED, orr_mark_of(&stamp));
    }
    commit(self, status, &stamp, item, &value);
}

static void
delete_item(OrrLww *self, const Item *item, void *context)
{
    (void)context;
    write_item(self, item, (OrrWrite){.kind = ORR_WRITE_DELETE}, 0);
}

void
orr_lww_remove(OrrLww *self, const Item *item, void *context)
{
    OrrStamp stamp = next_stamp(self);
    OrrVersioned value;

    (void)context;
    commit(self, orr_merge_remove(self->merger, &item->value, &stamp, &value), &stamp, item,
           &value);
}

/* This copies the shares of `rest`, whose buffer show.c uses, too. */
static OrrStatus
replace_shares(OrrLww *self, const OrrVersioned *rest, OrrVersioned *value)
{
    value->share_count = 0;
    return orr_merge(self->merger, value,
                     &(OrrVersioned){.shares = rest->shares, .share_count = rest->share_count},
                     value);
}

void
orr_lww_remove_write(OrrLww *self, const Item *item, const OrrVersioned *rest)
{
    OrrStamp stamp = next_stamp(self);
    OrrVersioned plain = item->value;
    OrrVersioned value;
    OrrStatus status;

    plain.expiry = (OrrNewExpiry){0};
    status = orr_merge_remove(self->merger, &plain, &stamp, &value);
    value.expiry = item->value.expiry;
    if (status == ORR_OK && rest != NULL) {
        status = replace_shares(self, rest, &value);
    }
    commit(self, status, &stamp, item, &value);
}

/* The note only carries the stamp of the operation. An item with a new stamp would escape a
 * purge. */
void
orr_lww_pass_on(OrrLww *self, const Item *item, const OrrVersioned *value)
{
    if (!orr_lww_remove_if_purged(self, item)) {
        OrrStamp stamp = next_stamp(self);
        OrrVersioned noted = orr_lww_with_note(self, value, &stamp, NOTE_TIMELY, 0);

        commit(self, ORR_OK, &stamp, item, &noted);
    }
}

void
orr_lww_keep_only(OrrLww *self, const Item *item, const OrrVersioned *rest, int64_t expire_ms)
{
    if (rest->write.kind == ORR_WRITE_STRING) {
        orr_lww_pass_on(self, item, rest);
    } else if (!lww_has_value(rest) || !orr_lww_remove_if_purged(self, item)) {
        orr_lww_keep_shares(self, item, rest, expire_ms);
    }
}

void
orr_lww_keep_shares(OrrLww *self, const Item *item, const OrrVersioned *rest, int64_t expire_ms)
{
    OrrStamp stamp = next_stamp(self);
    OrrVersioned value = {0};
    OrrStatus status;

    status = orr_merge_remove(self->merger, &item->value, &stamp, &value);
    value.write.expire_ms = expire_ms;
    if (status == ORR_OK) {
        status = replace_shares(self, rest, &value);
    }
    if (status == ORR_OK && lww_is_expired(&item->value, self->now.wall_ms)) {
        orr_lww_end_evicted_fields(self, item, &value);
    }
    commit(self, status, &stamp, item, &value);
}

/* True if a new counter or hash could inherit an expiry from this empty item. */
static bool
has_past(const OrrVersioned *value)
{
    return orr_versioned_expire_ms(value) != 0 || lww_is_deleted(value);
}

/* A removal whose stamp follows that of the item directly. So it wins over an expiry that
 * another member restores after a delete (life.c), and over no later write. */
static void
begin_life(OrrLww *self, const Item *item)
{
    OrrStamp stamp = next_stamp(self);
    OrrWrite write = {.stamp = orr_versioned_latest(&item->value), .removed = stamp};
    OrrVersioned value;
    OrrStatus status;

    write.stamp.incarnation++;
    status = orr_merge_write(self->merger, &item->value, &write, &value);
    if (status == ORR_OK && orr_versioned_expire_ms(&item->value) != 0) {
        orr_lww_end_evicted_fields(self, item, &value);
    }
    commit(self, status, &stamp, item, &value);
}

static void
set_expiry(OrrLww *self, const OrrLwwName *name, int64_t expire_ms)
{
    Item item = orr_lww_read_current(self, name);
    OrrVersioned value = item.value;
    bool is_first = value.write.kind != ORR_WRITE_STRING && value.write.expire_ms == 0 &&
                    !orr_lww_is_set(&value.expiry.stamp);
    OrrStamp stamp;

    if (ORR_PLANTED(&self->config, EXPIRY_REWRITES) && value.write.kind == ORR_WRITE_STRING) {
        value.write.expire_ms = expire_ms;
        write_item(self, &item, value.write, 0);
        return;
    }
    stamp = next_stamp(self);
    value.expiry = (OrrNewExpiry){stamp, expire_ms};
    if (is_first) {
        value = orr_lww_with_note(self, &value, &stamp, NOTE_FIRST_EXPIRY, orr_mark_of(&stamp));
    }
    note_timely(self, &value, &stamp,
                lww_has_value(&value) ? lww_last_increment(&value) : self->last_increment,
                expire_ms);
    commit(self, ORR_OK, &stamp, &item, &value);
}

/* A share of an earlier incarnation may go on only if nobody has more of it. A new share gets a
 * new number, since other members may still have one that this member has dropped. */
static uint64_t
share_number(const OrrLww *self, const OrrVersioned *value, const OrrStamp *stamp)
{
    uint64_t number = orr_mark_of(stamp) + stamp->incarnation * GOLDEN_64;

    for (size_t i = 0; i < value->share_count; i++) {
        const OrrCounterShare *share = &value->shares[i];

        if (share->count == 0) {
            continue; /* a note */
        }
        if (orr_lww_same_origin(&share->stamp, stamp)) {
            return share->number;
        }
        if (self->settled && orr_id_equal(&share->stamp.node, &stamp->node)) {
            number = share->number;
        }
    }
    return number;
}

/* This inverts share_number(). For a share of an earlier incarnation the result is arbitrary,
 * and practically never as late as its first increment. */
Mark
orr_lww_start_of(const OrrCounterShare *share)
{
    Mark mark = share->count == 0 ? (Mark)share->sum
                                  : share->number - share->stamp.incarnation * GOLDEN_64;

    return mark <= orr_mark_of(&share->stamp) ? mark : 0;
}

/* The expiry came after the delete. A removal that followed the expiry would also take a SET
 * from between them. So the expiry is cancelled under its own stamp, where 0 wins. */
static void
begin_counter(OrrLww *self, const Item *item)
{
    OrrWrite write = {.stamp = item->value.write.stamp};
    OrrNewExpiry cancelled = {item->value.expiry.stamp, 0};
    OrrVersioned value;
    OrrStatus status;

    if (orr_mark_of(&cancelled.stamp) <= orr_mark_of(&write.stamp)) {
        begin_life(self, item);
    } else if (!orr_lww_is_set(&write.stamp)) {
        set_expiry(self, &item->name, 0);
    } else {
        write.removed = next_stamp(self);
        write.stamp.incarnation++;
        status = orr_merge_write(self->merger, &item->value, &write, &value);
        value.expiry = cancelled;
        commit(self, status, &write.removed, item, &value);
    }
}

static void
add_to_item(OrrLww *self, const OrrLwwName *name, Item item, int64_t by, int64_t hash_expire_ms)
{
    OrrVersioned value = {0};
    OrrStatus status;
    OrrStamp stamp;
    char text[24];

    if (lww_is_expired(&item.value, self->now.wall_ms)) {
        item = orr_lww_read_current(self, name);
    } else if (!lww_has_value(&item.value) && has_past(&item.value)) {
        begin_counter(self, &item);
        item = orr_lww_read(self, name);
    }
    stamp = next_stamp(self);
    status = orr_merge_add(self->merger, &item.value, &stamp,
                           share_number(self, &item.value, &stamp), by, &value);
    if (ORR_PLANTED(&self->config, COUNTS_OVERWRITE)) {
        g_snprintf(text, sizeof text, "%" G_GINT64_FORMAT,
                   orr_versioned_read(&value, -1).number);
        write_item(self, &item,
                   (OrrWrite){.kind = ORR_WRITE_STRING, .bytes = orr_bytes_of_string(text)}, 0);
        return;
    }
    if (item.value.share_count > 0) {
        orr_lww_note_informed(self, name, &stamp, &value);
    }
    note_timely(self, &value, &stamp, orr_mark_of(&stamp), orr_versioned_expire_ms(&value));
    note_timely(self, &value, &stamp, orr_mark_of(&stamp), hash_expire_ms);
    commit(self, status, &stamp, &item, &value);
}

/* Keys with fields */

/* Reads an item; for a whole key, after ending its fields. A string has no fields with values,
 * but may have many deleted ones. */
static Item
read_for_write(OrrLww *self, const OrrLwwName *name, ItemFunc end)
{
    Item item = orr_lww_read(self, name);

    if (name->is_field || lww_has_value(&item.value) || !orr_lww_has_fields(self, name)) {
        return item;
    }
    g_autoptr(GByteArray) names = g_byte_array_new();

    orr_lww_walk_fields(self, name, orr_lww_list_valued, names);
    orr_lww_each(self, names, end, NULL);
    return orr_lww_read(self, name);
}

/* Some member may still have the expiry that another one has removed from this empty item. */
static bool
has_recent_removal(const OrrLww *self, const OrrVersioned *value)
{
    const OrrStamp *removed = &value->write.removed;

    return orr_lww_is_set(removed) && !orr_id_equal(&removed->node, &self->config.self) &&
           !orr_marks_have(self->stable, removed);
}

/* True if a third member may get this member's next field before the write that began the life
 * of its hash. It would then end that field at the deadline of the previous life. */
static bool
may_overtake(const OrrLww *self, const OrrVersioned *head)
{
    const OrrStamp *began = lww_part(head, 0);

    if (self->peers->len < 2 || !orr_lww_is_set(began) ||
        orr_id_equal(&began->node, &self->config.self) || orr_marks_have(self->stable, began)) {
        return false;
    }
    for (size_t i = 0; i < head->share_count; i++) {
        const OrrStamp *passed_on = &head->shares[i].stamp;

        if (orr_id_equal(&passed_on->node, &self->config.self) &&
            orr_mark_of(passed_on) > orr_mark_of(began)) {
            return false;
        }
    }
    return true;
}

/* A member that has evicted the hash may have dropped its expiry, and its question for that can
 * be lost. So the expiry travels with each new field. */
static bool
may_lack_expiry(const OrrLww *self, const OrrVersioned *head)
{
    if (orr_versioned_expire_ms(head) == 0) {
        return false;
    }
    for (guint i = 0; i < self->peers->len; i++) {
        if (lww_peer_at(self, i)->has_evicted || lww_peer_at(self, i)->is_full) {
            return true;
        }
    }
    return false;
}

static void
pass_head_on(OrrLww *self, const Item *head)
{
    if (may_overtake(self, &head->value) || may_lack_expiry(self, &head->value)) {
        orr_lww_pass_on(self, head, &head->value);
    }
}

/* Before a field is written: a string, an expired hash, or the expiry of an empty one goes.
 * Returns the expiry of the hash. */
static int64_t
open_hash(OrrLww *self, const OrrLwwName *name)
{
    OrrLwwName whole = lww_whole_key(name);
    Item head = orr_lww_read_current(self, &whole);
    int64_t expire_ms = orr_versioned_expire_ms(&head.value);
    bool keeps_life = self->keeps_life && expire_ms > self->now.wall_ms;

    if (lww_has_value(&head.value) ||
        (!keeps_life && (has_past(&head.value) || has_recent_removal(self, &head.value)) &&
         !orr_lww_has_live_field(self, name, self->now.wall_ms))) {
        begin_life(self, &head);
        return 0;
    }
    pass_head_on(self, &head);
    return expire_ms;
}

/* True if a field has expired on its way, as in a slot move, and the hash here has the deadline
 * that the field names. The field then joins that life. A new life for each such field would
 * walk the whole hash, and would end the fields that a renewal can still keep. */
static bool
is_late_field(OrrLww *self, const OrrLwwName *name, int64_t expire_ms, int64_t hash_expire_ms)
{
    int64_t first_ms = expire_ms != 0 ? MIN(expire_ms, hash_expire_ms) : hash_expire_ms;
    Item head;

    if (hash_expire_ms == 0 || first_ms > self->now.wall_ms) {
        return false;
    }
    head = orr_lww_read_head(self, name);
    return !lww_has_value(&head.value) &&
           orr_versioned_expire_ms(&head.value) == hash_expire_ms;
}

/* `hash_expire_ms`: the new expiry of the hash of a field; NULL: it stays. */
static void
write_name(OrrLww *self, const OrrLwwName *name, OrrWrite write, const int64_t *hash_expire_ms)
{
    bool new_expiry = false;
    int64_t expire_ms = 0;
    Item item;

    if (name->is_field && write.kind == ORR_WRITE_STRING) {
        bool is_late = hash_expire_ms != NULL &&
                       is_late_field(self, name, write.expire_ms, *hash_expire_ms);

        expire_ms = is_late ? *hash_expire_ms : open_hash(self, name);
        new_expiry = hash_expire_ms != NULL && *hash_expire_ms != expire_ms &&
                     !(self->keeps_life && *hash_expire_ms == 0);
    }
    if (!name->is_field && write.kind == ORR_WRITE_DELETE &&
        orr_lww_unlink(
            self, name,
            &(OrrRecord){.kind = ORR_RECORD_DELETE, .slot = name->slot, .key = name->key})) {
        item = orr_lww_read(self, name);
    } else {
        item = read_for_write(self, name, delete_item);
    }
    write_item(self, &item, write.kind == ORR_WRITE_STRING ? write : (OrrWrite){0}, expire_ms);
    if (new_expiry) {
        OrrLwwName whole = lww_whole_key(name);

        set_expiry(self, &whole, *hash_expire_ms);
    }
}

/* A delete would also take a concurrent write that begins the key anew. So data that readers no
 * longer see is only removed. */
static void
flush_item(OrrLww *self, const Item *item, void *context)
{
    OrrLwwName name = item->name;
    OrrLwwName whole = lww_whole_key(&name);
    Item rest;

    orr_lww_purge_item(self, &name);
    if (name.is_field) {
        (void)orr_lww_read_current(self, &whole);
    }
    rest = orr_lww_read_current(self, &name);
    if (lww_has_value(&rest.value)) {
        delete_item(self, &rest, context);
    }
}

static OrrStatus
delete_slots(OrrLww *self, OrrBytes range)
{
    g_autoptr(GByteArray) names = g_byte_array_new();
    uint32_t both = range.size == 4 ? little_endian_32(range.data) : UINT32_MAX;
    uint16_t first = (uint16_t)both;
    uint16_t last = (uint16_t)(both >> 16);

    if (first > last || last >= ORR_SLOT_COUNT) {
        return ORR_INVALID;
    }
    if (first == 0 && last == ORR_SLOT_COUNT - 1 &&
        orr_lww_unlink(self, NULL, &(OrrRecord){.kind = ORR_RECORD_FLUSH, .value = range})) {
        return ORR_OK;
    }
    orr_lww_walk_slots(self, first, last, orr_lww_list_valued, names);
    orr_lww_each(self, names, flush_item, NULL);
    return ORR_OK;
}

/* The host's calls */

/* Checks the arguments and copies their bytes, which may lie in the keyspace that
 * sink.changed() alters. */
static OrrStatus
take(OrrLww *self, OrrNow now, OrrLwwName *name, OrrWrite *write)
{
    if (name->slot >= ORR_SLOT_COUNT || write->expire_ms < 0 ||
        (unsigned)write->kind > ORR_WRITE_STRING) {
        return ORR_INVALID;
    }
    if (!orr_lww_fits(name, write->bytes)) {
        return ORR_FULL;
    }
    self->now = now;
    g_byte_array_set_size(self->input,
                          (guint)(name->key.size + name->field.size + write->bytes.size));
    (void)orr_lww_copy(orr_lww_copy(orr_lww_copy(self->input->data, name->key), name->field),
                       write->bytes);
    name->key.data = self->input->data;
    name->field.data = name->key.data + name->key.size;
    write->bytes.data = name->field.data + name->field.size;
    orr_lww_purge_item(self, name);
    return ORR_OK;
}

static OrrStatus
take_write(OrrLww *self, OrrNow now, OrrLwwName name, OrrWrite write,
           const int64_t *hash_expire_ms)
{
    OrrStatus status = take(self, now, &name, &write);

    if (status == ORR_OK) {
        write_name(self, &name, write, hash_expire_ms);
    }
    return status;
}

static OrrStatus
take_expiry(OrrLww *self, OrrNow now, OrrLwwName name, int64_t expire_ms)
{
    OrrStatus status = take(self, now, &name, &(OrrWrite){.expire_ms = expire_ms});

    if (status != ORR_OK) {
        return status;
    }
    if (name.is_field) {
        /* An expired life of the hash ends first. Otherwise a NOTE_TIMELY for the deadline of
         * the field would put the field into that life. */
        OrrLwwName whole = lww_whole_key(&name);
        Item head = orr_lww_read_current(self, &whole);

        pass_head_on(self, &head); /* The operation carries the value of the field, too. */
    }
    set_expiry(self, &name, expire_ms);
    return ORR_OK;
}

static OrrStatus
take_increment(OrrLww *self, OrrNow now, OrrLwwName name, int64_t by)
{
    OrrStatus status = take(self, now, &name, &(OrrWrite){0});

    if (status != ORR_OK) {
        return status;
    }
    int64_t hash_expire_ms = name.is_field ? open_hash(self, &name) : 0;

    add_to_item(self, &name, read_for_write(self, &name, orr_lww_remove), by, hash_expire_ms);
    return ORR_OK;
}

OrrStatus
orr_lww_apply(OrrLww *lww, OrrNow now, const OrrRecord *record)
{
    OrrLwwName field = {record->slot, true, record->key, record->field};
    OrrLwwName key = lww_whole_key(&field);
    OrrWrite write = {
        .kind = ORR_WRITE_STRING, .expire_ms = record->expire_ms, .bytes = record->value};

    if (orr_record_is_in_pieces(record) || record->expire_ms < 0) {
        return ORR_INVALID;
    }
    switch (record->kind) {
    case ORR_RECORD_STRING:
        return take_write(lww, now, key, write, NULL);
    case ORR_RECORD_HASH_FIELD:
        write.expire_ms = record->field_expire_ms;
        return take_write(lww, now, field, write, &record->expire_ms);
    case ORR_RECORD_DELETE:
        return take_write(lww, now, key, (OrrWrite){0}, NULL);
    case ORR_RECORD_DELETE_FIELD:
        return take_write(lww, now, field, (OrrWrite){0}, NULL);
    case ORR_RECORD_EXPIRE:
        return take_expiry(lww, now, key, record->expire_ms);
    case ORR_RECORD_EXPIRE_FIELD:
        return take_expiry(lww, now, field, record->field_expire_ms);
    case ORR_RECORD_FLUSH:
        lww->now = now;
        return delete_slots(lww, record->value);
    case ORR_RECORD_GROUP:
    case ORR_RECORD_PIECE:
    case ORR_RECORD_OVERWRITE:
        break;
    }
    return ORR_INVALID;
}

OrrStatus
orr_lww_write(OrrLww *lww, OrrNow now, OrrBytes key, OrrWriteKind kind, OrrBytes value,
              int64_t expire_ms)
{
    OrrStatus status;

    lww->deletes_whole = kind == ORR_WRITE_DELETE;
    status = take_write(lww, now, orr_lww_name(lww, key, NULL),
                        (OrrWrite){.kind = kind, .expire_ms = expire_ms, .bytes = value}, NULL);
    lww->deletes_whole = false;
    return status;
}

OrrStatus
orr_lww_write_field(OrrLww *lww, OrrNow now, OrrBytes key, OrrBytes field, OrrWriteKind kind,
                    OrrBytes value)
{
    return take_write(lww, now, orr_lww_name(lww, key, &field),
                      (OrrWrite){.kind = kind, .bytes = value}, NULL);
}

OrrStatus
orr_lww_add(OrrLww *lww, OrrNow now, OrrBytes key, int64_t by)
{
    return take_increment(lww, now, orr_lww_name(lww, key, NULL), by);
}

OrrStatus
orr_lww_add_field(OrrLww *lww, OrrNow now, OrrBytes key, OrrBytes field, int64_t by)
{
    return take_increment(lww, now, orr_lww_name(lww, key, &field), by);
}
