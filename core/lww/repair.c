/* A member chooses the order in which a repair sends its items.
 *
 * The sender may die for good after any message, and a RENAME must not lose its value then. The
 * keys of a command share a slot, so the items of a slot go into one message if they fit,
 * together with those that have changed since the comparison began. A larger slot takes several
 * messages:
 *
 *     values  -->  values that were written meanwhile, in a few passes  -->  deletes
 *
 * The receiver merges the old names of RENAMEs when the slot has ended (renames.h). So the slot
 * ends only after a pass during which no key was renamed.
 */
#include "lww/renames.h"

#include <orrery/slots.h>

#define PASSES_MAX 4u /* Only a RENAME causes more passes than these. */

struct Repair {
    const Marks *peer_seen;
    Marks *compared; /* The store had these operations when the comparison began. */

    /* the request */
    GArray *hashes; /* The peer wants these items (uint64_t), or all if there are none. */
    guint next_hash;
    uint32_t next_slot;
    uint32_t end_slot;

    /* the current slot */
    uint16_t slot;
    unsigned pass;
    OrrKeyspaceCursor cursor;
    Marks *this_pass; /* The store had these operations when the pass began. */
    Marks *last_pass;
    bool was_interrupted; /* A message has ended during this pass. */
    bool lacks_new_name;  /* This pass may have missed the new name of a renamed key. */
    bool sends_deletes;
    GByteArray *names; /* These items go next. */
    guint names_done;  /* So many bytes of the list have gone. */
    GByteArray *deletes;
};

Repair *
orr_repair_new(const Marks *peer_seen)
{
    Repair *self = g_new(Repair, 1);

    *self = (Repair){
        .peer_seen = peer_seen,
        .compared = orr_marks_new(),
        .hashes = g_array_new(FALSE, FALSE, sizeof(uint64_t)),
        .cursor.done = true,
        .this_pass = orr_marks_new(),
        .last_pass = orr_marks_new(),
        .names = g_byte_array_new(),
        .deletes = g_byte_array_new(),
    };
    return self;
}

void
orr_repair_free(Repair *repair)
{
    g_array_unref(repair->compared);
    g_array_unref(repair->hashes);
    g_array_unref(repair->this_pass);
    g_array_unref(repair->last_pass);
    g_byte_array_unref(repair->names);
    g_byte_array_unref(repair->deletes);
    g_free(repair);
}

/* Requests */

static void
copy_stored_marks(Marks *to, const OrrLww *lww)
{
    orr_marks_copy(to, lww->seen);
    orr_marks_join(to, lww->shown);
}

void
orr_repair_begin(Repair *repair, const OrrLww *lww)
{
    copy_stored_marks(repair->compared, lww);
}

static void
clear_request(Repair *self)
{
    g_array_set_size(self->hashes, 0);
    g_free(g_byte_array_steal(self->names, NULL));
    g_free(g_byte_array_steal(self->deletes, NULL));
    self->next_hash = self->names_done = self->next_slot = self->end_slot = 0;
    self->cursor.done = true;
    self->lacks_new_name = false;
}

void
orr_repair_want_items(Repair *repair, OrrLwwReader *hashes)
{
    clear_request(repair);
    while (repair->hashes->len < WANTED_OF_SLOT_MAX && hashes->rest.size > 0 &&
           !hashes->failed) {
        uint64_t hash = orr_get_number(hashes);

        g_array_append_val(repair->hashes, hash);
    }
}

void
orr_repair_want_slots(Repair *repair, uint16_t first, uint16_t last)
{
    clear_request(repair);
    repair->next_slot = first;
    repair->end_slot = last + 1u;
}

/* Returns ORR_SLOT_COUNT if the request has no further slot. */
static uint32_t
find_next_slot(Repair *self, const OrrLww *lww)
{
    uint32_t slot;

    for (; self->next_hash < self->hashes->len; self->next_hash++) {
        slot = orr_reconcile_slot(g_array_index(self->hashes, uint64_t, self->next_hash));
        if (slot >= self->next_slot) {
            return slot;
        }
    }
    slot = self->next_slot < self->end_slot
               ? orr_keyspace_next_slot(lww->store, self->next_slot)
               : ORR_SLOT_COUNT;
    return slot < self->end_slot ? slot : ORR_SLOT_COUNT;
}

/* Passes */

static bool
is_wanted(const Repair *self, const OrrLww *lww, const OrrLwwName *name)
{
    return self->hashes->len == 0 ||
           orr_lww_has_hash((const uint64_t *)(void *)self->hashes->data, self->hashes->len,
                            orr_lww_hash(lww, name));
}

/* A full request may end in the middle of a slot. */
static bool
is_beyond_request(const Repair *self, const OrrLww *lww, const OrrLwwName *name)
{
    return self->hashes->len == WANTED_OF_SLOT_MAX &&
           orr_lww_hash(lww, name) >
               g_array_index(self->hashes, uint64_t, self->hashes->len - 1);
}

static void
list_item(OrrLww *lww, const Item *item, void *repair)
{
    Repair *self = repair;
    bool is_new = !orr_lww_is_within(self->last_pass, &item->value) ||
                  (self->pass == 2 && is_beyond_request(self, lww, &item->name));

    if ((self->pass == 1 && is_wanted(self, lww, &item->name)) ||
        (is_new && !orr_lww_is_within(self->peer_seen, &item->value))) {
        orr_put_name(self->names, &item->name);
    }
}

static void
begin_pass(Repair *self, const OrrLww *lww)
{
    orr_marks_copy(self->last_pass, self->pass++ == 0 ? self->compared : self->this_pass);
    copy_stored_marks(self->this_pass, lww);
    self->cursor = orr_keyspace_cursor(self->slot, self->slot);
    self->was_interrupted = self->lacks_new_name = false;
}

/* The first pass of a full request may leave out older values, too. */
static void
look_for_rename(Repair *self, const Item *item)
{
    bool is_cut = self->pass == 1 && self->hashes->len == WANTED_OF_SLOT_MAX;

    self->lacks_new_name |=
        (is_cut && orr_lww_is_renamed_beyond(self->peer_seen, &item->value)) ||
        (self->was_interrupted && orr_lww_is_renamed_beyond(self->this_pass, &item->value));
}

/* Sending */

/* The item of a key precedes its fields, or else the receiver would take them for part of an
 * earlier life. `last` is the name that was sent before this one. */
static void
put_item(Repair *self, OrrLww *lww, const Item *item, const OrrLwwName *last)
{
    const OrrLwwName *name = &item->name;

    if (name->is_field &&
        (name->slot != last->slot || !orr_bytes_equal(name->key, last->key))) {
        Item head = orr_lww_read_head(lww, name);

        if (head.digest != 0 && !lww_has_value(&head.value)) {
            look_for_rename(self, &head);
            orr_lww_put_item(lww, &head, lww->message);
        }
    }
    if (item->digest != 0) {
        orr_lww_put_item(lww, item, lww->message);
    }
}

/* The receiver lists a conflict for each field that it still has when a string replaces the
 * hash. So the deletes of such fields do not wait. */
static bool
waits_for_values(OrrLww *lww, const Item *item)
{
    Item head;

    if (lww_has_value(&item->value) || !item->name.is_field) {
        return !lww_has_value(&item->value);
    }
    head = orr_lww_read_head(lww, &item->name);
    return !lww_has_value(&head.value);
}

static void
put_names(Repair *self, OrrLww *lww, size_t end)
{
    OrrLwwReader names = {.rest = orr_bytes(self->names->data + self->names_done,
                                            self->names->len - self->names_done)};
    OrrLwwName last = {.slot = ORR_SLOT_COUNT};

    while (names.rest.size > 0 && lww->message->len < end) {
        OrrLwwName name = orr_get_name(&names);
        Item item;

        orr_lww_purge_item(lww, &name);
        item = orr_lww_read(lww, &name);
        look_for_rename(self, &item);
        if (self->sends_deletes || !waits_for_values(lww, &item)) {
            put_item(self, lww, &item, &last);
            last = name;
        } else if (self->pass == 1) {
            orr_put_name(self->deletes, &name);
        }
    }
    if (names.rest.size == 0) {
        g_byte_array_set_size(self->names, 0);
    }
    self->names_done = self->names->len - (guint)names.rest.size;
}

/* Returns false if the message has reached the size `end` before the end of the slot. */
static bool
put_slot(Repair *self, OrrLww *lww, size_t end)
{
    while (self->names->len > 0 || !self->cursor.done || self->deletes->len > 0 ||
           self->lacks_new_name) {
        if (lww->message->len >= end) {
            self->was_interrupted = true;
            return false;
        }
        if (self->names->len > 0) {
            put_names(self, lww, end);
        } else if (!self->cursor.done) {
            orr_lww_walk(lww, &self->cursor, lww->batch_size / 2, list_item, self);
        } else if (self->lacks_new_name ||
                   (self->was_interrupted
                        ? self->pass < PASSES_MAX
                        : self->pass == 1 && self->hashes->len == WANTED_OF_SLOT_MAX)) {
            begin_pass(self, lww);
        } else {
            GByteArray *empty = self->names;

            self->names = self->deletes;
            self->deletes = empty;
            self->sends_deletes = true;
        }
    }
    return true;
}

RepairRest
orr_repair_put(Repair *repair, OrrLww *lww, size_t size)
{
    size_t end = lww->message->len + size;
    size_t slot_end = end;

    while (put_slot(repair, lww, slot_end)) {
        uint32_t slot = find_next_slot(repair, lww);

        if (slot >= ORR_SLOT_COUNT || lww->message->len >= end) {
            return slot < ORR_SLOT_COUNT ? REST_SLOTS : REST_NONE;
        }
        repair->slot = (uint16_t)slot;
        repair->next_slot = slot + 1;
        repair->pass = 0;
        repair->sends_deletes = false;
        begin_pass(repair, lww);
        slot_end = lww->message->len + ORR_LWW_MESSAGE_SIZE;
    }
    return REST_OF_SLOT;
}
