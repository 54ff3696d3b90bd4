/* Answering the comparison of another member. Requests and replies begin with a number.
 *
 *     ASK        a request of reconcile.h     ANSWER   seen | floor | the reply
 *     WANT       size | hashes                VALUES   1 if there are more | items
 *     WANT_ALL   size | first, last slot      VALUES
 *     WANT_MORE  size                         VALUES
 *
 * `size` is about how many bytes the reply should have.
 */
#include "lww/member.h"

#include <orrery/slots.h>

static void
visit_item(OrrLww *self, const Item *item, void *reconcile)
{
    orr_reconcile_item(reconcile, orr_lww_hash(self, &item->name), item->digest);
}

void
orr_lww_visit_slot(void *context, uint16_t slot, OrrReconcile *reconcile)
{
    orr_lww_walk_slots(context, slot, slot, visit_item, reconcile);
}

void
orr_lww_put_item(OrrLww *self, const Item *item, void *bytes)
{
    (void)self;
    orr_put_name(bytes, &item->name);
    orr_put_versioned(bytes, &item->value);
}

bool
orr_lww_has_hash(const uint64_t *hashes, size_t count, uint64_t hash)
{
    size_t low = 0;
    size_t high = count;

    while (low < high) {
        size_t middle = low + (high - low) / 2;

        low = hashes[middle] < hash ? middle + 1 : low;
        high = hashes[middle] < hash ? high : middle;
    }
    return low < count && hashes[low] == hash;
}

typedef struct Wanted {
    GByteArray *names;
    const uint64_t *hashes; /* NULL: all items */
    size_t count;
} Wanted;

static void
list_wanted(OrrLww *self, const Item *item, void *context)
{
    const Wanted *wanted = context;

    if (wanted->hashes == NULL ||
        orr_lww_has_hash(wanted->hashes, wanted->count, orr_lww_hash(self, &item->name))) {
        orr_put_name(wanted->names, &item->name);
    }
}

/* Lists the names of the items with these hashes, which ascend. */
static void
find_wanted(OrrLww *self, Peer *peer, OrrLwwReader *reader)
{
    size_t most = MIN(reader->rest.size, WANTED_OF_SLOT_MAX);
    g_autofree uint64_t *hashes = g_new(uint64_t, most);
    Wanted wanted = {peer->wanted, hashes, 0};

    while (wanted.count < most && reader->rest.size > 0 && !reader->failed) {
        hashes[wanted.count++] = orr_get_number(reader);
    }
    for (size_t i = 0; i < wanted.count; i++) {
        uint16_t slot = orr_reconcile_slot(hashes[i]);

        if (i == 0 || slot > orr_reconcile_slot(hashes[i - 1])) {
            orr_lww_walk_slots(self, slot, slot, list_wanted, &wanted);
        }
    }
}

/* Adds listed items to the message until it has `size` bytes. The item of a key precedes its
 * fields, or else the receiver would take them for part of an earlier life. */
static void
put_wanted(OrrLww *self, Peer *peer, size_t size)
{
    OrrLwwReader names = {.rest = orr_lww_bytes(peer->wanted)};
    OrrLwwName last = {.slot = ORR_SLOT_COUNT};

    while (names.rest.size > 0 && self->message->len < size) {
        OrrLwwName name = orr_get_name(&names);
        Item item;

        orr_lww_purge_item(self, &name);
        item = orr_lww_read(self, &name);
        if (name.is_field && (name.slot != last.slot || !orr_bytes_equal(name.key, last.key))) {
            Item head = orr_lww_read_head(self, &name);

            if (head.digest != 0 && !lww_has_value(&head.value)) {
                orr_lww_put_item(self, &head, self->message);
            }
        }
        last = name;
        if (item.digest != 0) {
            orr_lww_put_item(self, &item, self->message);
        }
    }
    g_byte_array_remove_range(peer->wanted, 0, peer->wanted->len - (guint)names.rest.size);
}

static void
send_values(OrrLww *self, Peer *peer, size_t size)
{
    Wanted all = {peer->wanted, NULL, 0};
    guint flag_at;

    orr_lww_begin_message(self, MESSAGE_VALUES);
    orr_put_number(self->message, peer->request);
    flag_at = self->message->len;
    orr_put_number(self->message, 0);
    size += self->message->len;
    put_wanted(self, peer, size);
    while (self->message->len < size && !peer->cursor.done) {
        orr_lww_walk(self, &peer->cursor, WANTED_MAX, list_wanted, &all);
        put_wanted(self, peer, size);
    }
    self->message->data[flag_at] = peer->wanted->len > 0 || !peer->cursor.done;
    orr_lww_send_message(self, peer);
}

static OrrStatus
on_want(OrrLww *self, Peer *peer, MessageKind kind, OrrLwwReader *reader)
{
    uint64_t size = orr_get_number(reader);

    if (kind != MESSAGE_WANT_MORE) {
        g_byte_array_set_size(peer->wanted, 0);
        peer->cursor.done = true;
    }
    if (kind == MESSAGE_WANT) {
        find_wanted(self, peer, reader);
    } else if (kind == MESSAGE_WANT_ALL) {
        uint64_t first = orr_get_number(reader);
        uint64_t last = orr_get_number(reader);

        if (first > last || last >= ORR_SLOT_COUNT) {
            return ORR_MALFORMED;
        }
        peer->cursor = orr_keyspace_cursor((uint16_t)first, (uint16_t)last);
    }
    if (reader->failed) {
        return ORR_MALFORMED;
    }
    if (orr_lww_offer(self, peer)) { /* otherwise the peer gives up, and compares again */
        self->requests_sync = true;
        send_values(self, peer, CLAMP(size, 1, ORR_LWW_MESSAGE_SIZE));
    }
    return ORR_OK;
}

bool
orr_lww_take_sync_request(OrrLww *lww)
{
    bool requests_sync = lww->requests_sync;

    lww->requests_sync = false;
    return requests_sync;
}

static OrrStatus
on_ask(OrrLww *self, const Peer *peer, OrrBytes request)
{
    OrrBytes reply;
    OrrStatus status = orr_reconcile_answer(self->reconcile, request, &reply);

    if (status == ORR_OK) {
        orr_lww_begin_message(self, MESSAGE_ANSWER);
        orr_put_number(self->message, peer->request);
        orr_put_marks(self->message, self->seen);
        orr_put_marks(self->message, self->floor);
        orr_put_raw(self->message, reply);
        orr_lww_send_message(self, peer);
    }
    return status;
}

OrrStatus
orr_lww_on_request(OrrLww *self, Peer *peer, MessageKind kind, OrrLwwReader *reader)
{
    uint64_t request = orr_get_number(reader);

    if (reader->failed) {
        return ORR_MALFORMED;
    }
    if (request <= peer->request || (kind != MESSAGE_ASK && request != peer->request + 1)) {
        return ORR_OK; /* repeated, or of a comparison that began before a restart */
    }
    peer->request = request;
    return kind == MESSAGE_ASK ? on_ask(self, peer, reader->rest)
                               : on_want(self, peer, kind, reader);
}
