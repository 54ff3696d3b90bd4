/* The operations of this member on their way to the others, and theirs to it.
 *
 *     OPERATIONS   mark of the operation before | (mark | name | value) ...
 *     ACK          incarnation of the writer | mark | firm | mark of the sender's last
 * operation
 *
 * OPERATIONS without any asks for an ACK at once. Earlier releases omit the last field of ACK.
 */
#include "lww/member.h"

#define ACK_NS (20 * ORR_NS_PER_MS) /* from an operation to its acknowledgement, at most */
#define RESEND_NS ORR_NS_PER_S
#define CHEAP_SIZE (16u << 10) /* So many bytes may be repeated needlessly. */
#define WINDOW_SIZE (1u << 20) /* bytes on their way to one peer */
#define HEAD_SIZE_MAX 64u      /* of a message, before the operations */
#define BACKLOG_SIZE_MAX (1u << 30)
#define HELD_FACTOR 16u /* During a repair the backlog may be so many times as large. */

/* The backlog */

static Operation *
operation_at(const OrrLww *self, guint index)
{
    return &g_array_index(self->backlog.operations, Operation, index);
}

/* The index of the first operation after `mark`. It is usually near the end, which is in the
 * processor's cache, so the search begins there. */
static guint
first_after(const OrrLww *self, Mark mark)
{
    guint high = self->backlog.operations->len;
    guint low = high;

    for (guint step = 16; low > 0 && operation_at(self, low - 1)->mark > mark; step *= 2) {
        high = low - 1;
        low -= MIN(low, step);
    }
    while (low < high) {
        guint middle = low + (high - low) / 2;

        if (operation_at(self, middle)->mark <= mark) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Where the bytes of an operation begin. */
static size_t
begin_of(const OrrLww *self, guint index)
{
    return index == 0 ? 0 : operation_at(self, index - 1)->end;
}

static void
drop_operations(OrrLww *self, guint count)
{
    GArray *operations = self->backlog.operations;
    size_t gone = begin_of(self, count);

    self->backlog.start = operation_at(self, count - 1)->mark;
    self->backlog.position += count;
    g_array_remove_range(operations, 0, count);
    g_byte_array_remove_range(self->backlog.bytes, 0, (guint)gone);
    for (guint i = 0; i < operations->len; i++) {
        operation_at(self, i)->end -= gone;
    }
}

void
orr_lww_hold_backlog(OrrLww *self, Peer *peer)
{
    if (peer->acked < self->backlog.start || lww_is_outdated(self, peer->seen, self->floor)) {
        peer->held =
            orr_marks_get(self->seen, &self->config.self, self->clock.last.incarnation);
    }
}

/* True if a peer needs more than the last `kept` bytes to catch up after its repair. Without
 * them it would need another repair, and under steady writes one after the other. */
static bool
is_held(const OrrLww *self, size_t kept)
{
    for (guint i = 0; i < self->peers->len; i++) {
        const Peer *peer = lww_peer_at(self, i);
        Mark had = MAX(peer->held, peer->acked);

        if (peer->held != 0 && had >= self->backlog.start && lww_is_in_reach(self, peer) &&
            self->backlog.bytes->len - begin_of(self, first_after(self, had)) > kept) {
            return true;
        }
    }
    return false;
}

static void
end_holds(OrrLww *self)
{
    for (guint i = 0; i < self->peers->len; i++) {
        Peer *peer = lww_peer_at(self, i);

        peer->held = peer->acked < peer->held ? peer->held : 0;
    }
}

/* An array never gives memory back by itself. */
static void
shrink_backlog(OrrLww *self)
{
    gsize size;
    gsize count;
    g_autofree uint8_t *bytes = g_byte_array_steal(self->backlog.bytes, &size);
    g_autofree Operation *operations = g_array_steal(self->backlog.operations, &count);

    g_byte_array_append(self->backlog.bytes, bytes, (guint)size);
    g_array_append_vals(self->backlog.operations, operations, (guint)count);
}

/* Drops the first operations if there are `slack` bytes too many. Half of the maximum goes at
 * once, so that the rest is moved rarely. */
static void
trim_backlog(OrrLww *self, size_t slack)
{
    size_t most = MIN(self->config.backlog_size, BACKLOG_SIZE_MAX);
    size_t size = self->backlog.bytes->len;
    guint count = 1;

    if (size <= most + slack ||
        (size / HELD_FACTOR < most && size < BACKLOG_SIZE_MAX && is_held(self, most / 2))) {
        return;
    }
    while (self->backlog.bytes->len - begin_of(self, count) > most / 2) {
        count++;
    }
    drop_operations(self, count);
    end_holds(self);
    if (size / 2 > most + ORR_LWW_MESSAGE_SIZE_MAX) {
        shrink_backlog(self);
    }
}

void
orr_lww_drop_evictable(OrrLww *self)
{
    Mark acked = UINT64_MAX;
    guint count;

    for (guint i = 0; i < self->peers->len; i++) {
        const Peer *peer = lww_peer_at(self, i);

        if (!lww_is_outdated(self, peer->seen, self->floor)) {
            acked = MIN(acked, peer->acked);
        }
    }
    count = first_after(self, acked);
    if (count > 0 && (self->cache.is_one || self->cache.evicted)) {
        drop_operations(self, count);
    }
}

void
orr_lww_append(OrrLww *self, const OrrStamp *stamp, const OrrLwwName *name, OrrBytes encoded)
{
    Operation operation = {.mark = orr_mark_of(stamp)};

    orr_put_operation(self->backlog.bytes, operation.mark, name, encoded);
    operation.end = self->backlog.bytes->len;
    g_array_append_val(self->backlog.operations, operation);
    orr_marks_raise(self->seen, orr_marks_entry(stamp));
    trim_backlog(self, ORR_LWW_MESSAGE_SIZE_MAX); /* a group is sent before it is dropped */
}

void
orr_lww_skip_backlog(OrrLww *self)
{
    OrrStamp stamp = orr_hlc_next(&self->clock, lww_wall_ms(self));

    self->backlog.position = orr_lww_position(self);
    g_array_set_size(self->backlog.operations, 0);
    g_byte_array_set_size(self->backlog.bytes, 0);
    self->backlog.start = orr_mark_of(&stamp);
    orr_marks_raise(self->seen, orr_marks_entry(&stamp));
    self->beat_at = self->now.mono_ns;
}

uint64_t
orr_lww_position(const OrrLww *lww)
{
    return lww->backlog.position + lww->backlog.operations->len;
}

/* Sending */

static void
send_operations(OrrLww *self, Peer *peer, guint from, guint to)
{
    orr_lww_begin_message(self, MESSAGE_OPERATIONS);
    orr_put_number(self->message, peer->sent);
    if (to > from) {
        size_t begin = begin_of(self, from);

        orr_put_raw(self->message,
                    orr_bytes(self->backlog.bytes->data + begin, begin_of(self, to) - begin));
        peer->sent = operation_at(self, to - 1)->mark;
    }
    orr_lww_send_message(self, peer);
}

/* The end of the message that begins with operation `from`: that of a group, if one fits. */
static guint
end_of_message(const OrrLww *self, guint from)
{
    size_t begin = begin_of(self, from);
    guint whole = 0;
    guint to = from;

    while (to < self->backlog.operations->len) {
        size_t most =
            whole != 0 ? ORR_LWW_MESSAGE_SIZE : ORR_LWW_MESSAGE_SIZE_MAX - HEAD_SIZE_MAX;

        if (to > from && operation_at(self, to)->end - begin > most) {
            return whole != 0 ? whole : to;
        }
        to++;
        whole = operation_at(self, to - 1)->ends_group ? to : whole;
    }
    return to;
}

static void
send_to(OrrLww *self, Peer *peer)
{
    guint count = self->backlog.operations->len;
    guint acked;

    if (peer->lacks_at == ORR_NEVER && peer->position < orr_lww_position(self)) {
        peer->lacks_at = self->now.mono_ns;
    }
    /* A peer whose next operation is gone sees that in a heartbeat, and compares. */
    if (!lww_is_in_reach(self, peer) || !peer->knows_us || peer->sent < self->backlog.start) {
        return;
    }
    if (lww_is_outdated(self, peer->seen, self->floor)) {
        return; /* it would merge new writes with the ones whose deletes are gone */
    }
    if (peer->sent == peer->acked) {
        peer->moved_at = self->now.mono_ns;
    }
    acked = first_after(self, peer->acked);
    for (guint from = first_after(self, peer->sent);
         from < count && begin_of(self, from) - begin_of(self, acked) < WINDOW_SIZE;) {
        guint to = end_of_message(self, from);

        if (!orr_lww_offer(self, peer)) {
            return;
        }
        send_operations(self, peer, from, to);
        from = to;
    }
}

void
orr_lww_flush(OrrLww *lww, OrrNow now)
{
    guint count = lww->backlog.operations->len;

    lww->now = now;
    lww->latest_ms = MAX(lww->latest_ms, now.wall_ms);
    if (count == 0 || operation_at(lww, count - 1)->ends_group) {
        return;
    }
    operation_at(lww, count - 1)->ends_group = true;
    for (guint i = 0; i < lww->peers->len; i++) {
        send_to(lww, lww_peer_at(lww, i));
    }
    trim_backlog(lww, 0);
}

void
orr_lww_ask_acks(OrrLww *lww, OrrNow now)
{
    orr_lww_flush(lww, now);
    for (guint i = 0; i < lww->peers->len; i++) {
        Peer *peer = lww_peer_at(lww, i);

        if (lww_is_in_reach(lww, peer) && peer->acked < peer->sent) {
            send_operations(lww, peer, 0, 0);
        }
    }
}

/* Further copies would fill a slow link for good. The link keeps the order, so the last copy
 * has left it when the peer has answered a later heartbeat. The peer ignores all copies while
 * this member needs a rebuild. */
static bool
may_fill_link(const OrrLww *self, const Peer *peer)
{
    return (peer->answered_at <= peer->moved_at || lww_is_below_floor(self, peer)) &&
           begin_of(self, first_after(self, peer->sent)) >
               begin_of(self, first_after(self, peer->acked)) + CHEAP_SIZE;
}

void
orr_lww_acknowledge(OrrLww *self, Peer *peer, Mark acked, bool repeat)
{
    if (acked != peer->acked) {
        peer->acked = acked;
        peer->moved_at = self->now.mono_ns;
        peer->lacks_at = ORR_NEVER;
    }
    if (acked >= self->backlog.start) {
        peer->position = self->backlog.position + first_after(self, acked);
    }
    repeat |= self->now.mono_ns - peer->moved_at >= RESEND_NS;
    if (peer->sent < acked || (repeat && !may_fill_link(self, peer))) {
        peer->sent = acked; /* the rest was lost or refused */
    }
    send_to(self, peer);
}

OrrStatus
orr_lww_on_ack(OrrLww *self, Peer *peer, OrrLwwReader *reader)
{
    uint64_t incarnation = orr_get_number(reader);
    Mark acked = orr_get_number(reader);
    Mark firm = orr_get_number(reader);
    Mark written = reader->rest.size > 0 ? orr_get_number(reader) : UINT64_MAX;

    if (reader->failed) {
        return ORR_MALFORMED;
    }
    orr_lww_raise_firm(self, firm);
    if (incarnation == self->clock.last.incarnation && acked >= peer->acked) {
        peer->written_at_ack = written;
        orr_lww_acknowledge(self, peer, acked, false);
    }
    return ORR_OK;
}

/* Receiving */

void
orr_lww_send_acks(OrrLww *self)
{
    self->ack_at = ORR_NEVER;
    for (guint i = 0; i < self->peers->len; i++) {
        Peer *peer = lww_peer_at(self, i);

        if (peer->needs_ack && !self->is_leaving && !self->is_unstored) {
            peer->needs_ack = false;
            orr_lww_begin_message(self, MESSAGE_ACK);
            orr_put_number(self->message, peer->incarnation);
            orr_put_number(self->message,
                           orr_marks_get(self->seen, &peer->id, peer->incarnation));
            orr_put_number(self->message, self->firm);
            orr_put_number(self->message, orr_marks_get(self->seen, &self->config.self,
                                                        self->clock.last.incarnation));
            orr_lww_send_message(self, peer);
        }
    }
}

OrrStatus
orr_lww_on_operations(OrrLww *self, Peer *peer, OrrLwwReader *reader)
{
    MarkOf seen = {.node = peer->id, .incarnation = peer->incarnation};
    Mark after = orr_get_number(reader);
    bool hurry = reader->rest.size == 0 || reader->rest.size >= ORR_LWW_MESSAGE_SIZE / 2;
    Source source = {.peer = peer, .is_stream = true};
    OrrStatus status = ORR_OK;

    seen.mark = orr_marks_get(self->seen, &peer->id, peer->incarnation);
    /* The operations of a peer that has restarted must not overtake those from before. */
    if (after > seen.mark ||
        !orr_lww_has_earlier(self, peer->seen, &peer->id, peer->incarnation) ||
        lww_is_outdated(self, peer->seen, self->floor) ||
        lww_has_stale_operations(self, peer) || lww_is_below_floor(self, peer) ||
        lww_fetches_rebuild(self)) {
        peer->ignored = true;
        return ORR_OK; /* the peer repeats them, or a comparison fetches them */
    }
    while (status == ORR_OK && reader->rest.size > 0 && !reader->failed) {
        Mark mark = orr_get_number(reader);
        OrrLwwName name;

        if (mark > seen.mark) {
            status = orr_lww_merge_in(self, reader, &source, &name);
            seen.mark = status == ORR_OK ? mark : seen.mark;
        } else { /* repeated; a delete that replaced it may be gone already */
            (void)orr_get_name(reader);
            (void)orr_get_versioned(reader, self->shares.received);
        }
    }
    if (!orr_marks_imply(self->seen, &seen)) {
        orr_marks_raise(self->seen, seen);
        orr_marks_raise(self->receipt, seen);
    }
    peer->needs_ack = true;
    self->ack_at = MIN(self->ack_at, self->now.mono_ns + ACK_NS);
    if (hurry) {
        orr_lww_send_acks(self);
    }
    return reader->failed || status == ORR_MALFORMED ? ORR_MALFORMED : ORR_OK;
}
