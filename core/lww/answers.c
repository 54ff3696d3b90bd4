/* Answering the comparison of another member. Requests and replies begin with a number.
 *
 *     ASK        a request of reconcile.h     ANSWER   seen | floor | the reply
 *     WANT       size | hashes                VALUES   a RepairRest | items
 *     WANT_ALL   size | first, last slot      VALUES
 *     WANT_MORE  size                         VALUES
 *
 * `size` is about how many bytes the reply should have.
 */
#include "lww/member.h"
#include "lww/messages.h"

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

static void
send_values(OrrLww *self, Peer *peer, size_t size)
{
    RepairRest rest;
    guint flag_at;

    orr_lww_begin_message(self, MESSAGE_VALUES);
    orr_put_number(self->message, peer->request);
    flag_at = self->message->len;
    orr_put_number(self->message, 0);
    rest = orr_repair_put(peer->repair, self, size);
    self->message->data[flag_at] = (guint8)rest;
    orr_lww_send_message(self, peer);
}

static OrrStatus
on_want(OrrLww *self, Peer *peer, MessageKind kind, OrrLwwReader *reader)
{
    uint64_t size = orr_get_number(reader);

    if (kind == MESSAGE_WANT) {
        orr_repair_want_items(peer->repair, reader);
    } else if (kind == MESSAGE_WANT_ALL) {
        uint64_t first = orr_get_number(reader);
        uint64_t last = orr_get_number(reader);

        if (first > last || last >= ORR_SLOT_COUNT) {
            return ORR_MALFORMED;
        }
        orr_repair_want_slots(peer->repair, (uint16_t)first, (uint16_t)last);
    }
    if (reader->failed) {
        return ORR_MALFORMED;
    }
    /* The peer must hear of the floor before values that may lack a dropped delete. */
    if (lww_is_outdated(self, peer->seen, self->floor)) {
        orr_lww_send_beat(self, peer);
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
on_ask(OrrLww *self, Peer *peer, OrrBytes request)
{
    ReconcileRequest asked;
    OrrBytes reply;
    OrrStatus status = orr_reconcile_answer(self->reconcile, request, &reply);

    if (orr_reconcile_decode_request(self->sums, request, &asked) &&
        asked.stage == STAGE_SLOTS) {
        orr_repair_begin(peer->repair, self);
        orr_lww_hold_backlog(self, peer);
    }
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
