/* Heartbeats tell which operations a member has; the vectors of member.h follow from them. */
#include "lww/evict.h"
#include "lww/member.h"
#include "lww/writers.h"

#define MARKS_FORMAT 1u
/* After a start the host may not know all members yet. So long no vector advances. */
#define YOUNG_NS (2 * ORR_NS_PER_S)

enum {
    BEAT_REFUSING = 1 << 0, /* the sender has refused a stamp of the receiver */
    BEAT_SETTLED = 1 << 1,
    BEAT_REPEAT = 1 << 2, /* the sender has ignored operations of the receiver */
    BEAT_LIVES = 1 << 3,  /* it follows life.c; stable_ms and parted_ms follow the vectors */
    BEAT_CACHE = 1 << 4,
    BEAT_FULL = 1 << 5,
    BEAT_EVICTED = 1 << 6,
    BEAT_HURRY = 1 << 7, /* it asks for a heartbeat soon */
    BEAT_LEAVING = 1 << 8,
    BEAT_UNSTORED = 1 << 9,
    BEAT_DISK_FAILED = 1 << 10,
    BEAT_INFORMS = 1 << 11,  /* The sender writes NOTE_INFORMED. */
    BEAT_SET_BACK = 1 << 12, /* See lww_is_set_back(). */
};

/* These flags and the purges follow the stored vectors, where 0.2.0 stops reading. */
enum {
    STORED_EVICTED = 1 << 0,
    STORED_AMONG_OTHERS = 1 << 1,
    STORED_STALE_PEER = 1 << 2,
};

/* A heartbeat. Four vectors follow: seen, stable, floor, folded. */
typedef struct Beat {
    uint64_t flags;
    uint64_t your_incarnation;
    int64_t wall_ms; /* as the host has it, not corrected */
    OrrTime time;
    OrrTime your_time; /* of the receiver's last heartbeat, which came held_ns before */
    OrrTime held_ns;
    Mark firm;
    Mark start;
    uint64_t digest;
    int64_t stable_ms;
    int64_t parted_ms;
} Beat;

/* True if the peer may lack a delete that this member has dropped. */
static bool
may_be_outdated(const OrrLww *self, const Peer *peer)
{
    if (peer->incarnation != 0) {
        return lww_is_outdated(self, peer->seen, self->floor);
    }
    return peer->was_absent || lww_was_stale_at_start(self, peer);
}

/* True if the peer may still bring writes that it made while it lacked such a delete. */
static bool
is_stale(const OrrLww *self, const Peer *peer)
{
    return may_be_outdated(self, peer) || lww_has_stale_operations(self, peer) ||
           peer->has_late_writes;
}

/* On disk */

static uint64_t
stored_flags(const OrrLww *self)
{
    bool among_others = self->peers->len == 0 && self->cache.among_others;
    bool has_stale_peer = self->peers->len == 0 && self->had_stale_peer;

    for (guint i = 0; i < self->peers->len; i++) {
        const Peer *peer = lww_peer_at(self, i);

        among_others |= !peer->is_cache;
        has_stale_peer |= is_stale(self, peer);
    }
    return (uint64_t)((self->cache.evicted ? STORED_EVICTED : 0) |
                      (among_others ? STORED_AMONG_OTHERS : 0) |
                      (has_stale_peer ? STORED_STALE_PEER : 0));
}

/* Without this list, a restart would make the new writes of all peers count as late. */
static void
put_current_peers(OrrLww *self, GByteArray *bytes)
{
    g_autoptr(GArray) current = orr_marks_new();

    for (guint i = 0; i < self->peers->len; i++) {
        const Peer *peer = lww_peer_at(self, i);

        if (!is_stale(self, peer)) {
            orr_marks_raise(current, (MarkOf){.node = peer->id, .incarnation = 1, .mark = 1});
        }
    }
    orr_put_marks(bytes, self->peers->len > 0 ? current : self->current_peers);
}

void
orr_lww_store_marks(OrrLww *self)
{
    GByteArray *bytes = self->message;

    g_byte_array_set_size(bytes, 0);
    orr_put_number(bytes, MARKS_FORMAT);
    orr_put_number(bytes, self->clock.last.incarnation);
    orr_put_number(bytes, orr_mark_of(&self->clock.last));
    orr_put_number(bytes, self->firm);
    orr_put_marks(bytes, self->seen);
    orr_marks_join(self->evicted, self->floor); /* After a restart this is the floor. */
    orr_put_marks(bytes, self->evicted);
    orr_put_number(bytes, stored_flags(self));
    orr_lww_put_purges(self, bytes);
    if ((stored_flags(self) & STORED_STALE_PEER) != 0 || self->sweep.deadline_ms != 0) {
        put_current_peers(self, bytes);
        orr_put_number(bytes, (uint64_t)self->sweep.deadline_ms);
    }
    g_array_set_size(self->receipt, 0);
    if (!orr_bytes_equal(orr_lww_bytes(bytes), orr_lww_bytes(self->stored_marks))) {
        g_byte_array_set_size(self->stored_marks, 0);
        orr_put_raw(self->stored_marks, orr_lww_bytes(bytes));
        self->config.sink.store_marks(self->config.sink.context, orr_lww_bytes(bytes));
    }
}

bool
orr_lww_load_marks(OrrLww *self, OrrBytes marks)
{
    OrrLwwReader reader = {.rest = marks};
    uint64_t flags;

    if (orr_get_number(&reader) != MARKS_FORMAT) {
        return marks.size == 0;
    }
    self->clock.last.incarnation = (uint64_t)orr_get_time(&reader);
    orr_stamp_set_mark(&self->clock.last, orr_get_number(&reader));
    self->firm = orr_get_number(&reader);
    orr_get_marks(&reader, self->seen);
    orr_get_marks(&reader, self->floor);
    self->cache.has_old_marks = reader.rest.size == 0;
    flags = self->cache.has_old_marks ? STORED_AMONG_OTHERS : orr_get_number(&reader);
    self->cache.evicted = (flags & STORED_EVICTED) != 0;
    self->cache.among_others = (flags & STORED_AMONG_OTHERS) != 0;
    self->had_stale_peer = (flags & STORED_STALE_PEER) != 0;
    orr_lww_get_purges(self, &reader);
    if (reader.rest.size > 0) {
        orr_get_marks(&reader, self->current_peers);
    }
    if (reader.rest.size > 0) {
        self->sweep.deadline_ms = orr_get_time(&reader);
    }
    return !reader.failed;
}

/* The vectors */

static_assert(4 * ORR_LWW_WRITERS_MAX <= MARKS_MAX);

size_t
orr_lww_writer_count(const OrrLww *lww)
{
    return lww->seen->len;
}

bool
orr_lww_may_write(const OrrLww *lww)
{
    return lww->seen->len < ORR_LWW_WRITERS_MAX ||
           orr_marks_get(lww->seen, &lww->config.self, lww->clock.last.incarnation) != 0;
}

static OrrTime
silent_ns(const OrrLww *self, const Peer *peer)
{
    return self->now.mono_ns - (peer->heard_at != ORR_NEVER ? peer->heard_at : peer->known_at);
}

static bool
is_present(const OrrLww *self, const Peer *peer)
{
    return silent_ns(self, peer) < MAX(self->config.absent_max_ns, SILENT_NS);
}

bool
orr_lww_is_waited_for(const OrrLww *self, const Peer *peer)
{
    guint present = 1;

    if (peer->is_cache && silent_ns(self, peer) >= SILENT_NS && orr_lww_is_pressed(self) &&
        !self->cache.needs_peers) {
        return false;
    }
    if (is_present(self, peer) || orr_lww_is_backed_by(self, peer)) {
        return true;
    }
    for (guint i = 0; i < self->peers->len; i++) {
        present += is_present(self, lww_peer_at(self, i));
    }
    return present * 2 < self->peers->len + 1;
}

static void
confirm(const OrrLww *self, Peer *peer)
{
    if (peer->pending_at != ORR_NEVER && orr_marks_cover(self->seen, peer->pending)) {
        orr_marks_copy(peer->confirmed, peer->pending);
        peer->confirmed_ms = peer->pending_ms;
        peer->confirmed_at = peer->pending_at;
        peer->pending_at = ORR_NEVER;
    }
}

bool
orr_lww_has_writes_until(const OrrLww *lww, OrrTime until_ns)
{
    for (guint i = 0; i < lww->peers->len; i++) {
        const Peer *peer = lww_peer_at(lww, i);

        if (MIN(peer->confirmed_at, peer->answered_at) < until_ns ||
            may_be_outdated(lww, peer)) {
            return false;
        }
    }
    return true;
}

static void
check_peers_have(OrrLww *self, const Item *item, void *have_all)
{
    for (guint i = 0; i < self->peers->len; i++) {
        const Peer *peer = lww_peer_at(self, i);

        *(bool *)have_all &= !peer->disk_failed && orr_lww_is_within(peer->seen, &item->value);
    }
}

bool
orr_lww_is_slot_shared(OrrLww *lww, uint16_t slot)
{
    bool have_all = true;

    orr_lww_walk_slots(lww, slot, slot, check_peers_have, &have_all);
    return have_all;
}

/* `stable` falls back when a member joins or returns; the floor never does. */
static void
advance(OrrLww *self)
{
    Marks *everywhere = self->read[0];

    orr_marks_copy(self->stable, self->seen);
    orr_marks_copy(everywhere, self->seen);
    self->stable_ms = self->now.wall_ms;
    self->some_absent = false;
    self->parted_ms = 0;
    for (guint i = 0; i < self->peers->len; i++) {
        Peer *peer = lww_peer_at(self, i);

        confirm(self, peer);
        if (orr_lww_is_waited_for(self, peer)) {
            orr_marks_meet(self->stable, peer->confirmed);
            orr_marks_meet(everywhere, peer->stable);
            self->stable_ms = MIN(self->stable_ms, peer->confirmed_ms);
        } else {
            int64_t now_ms = MAX(lww_wall_ms(self), self->clock.last.wall_ms);
            int64_t sent_ms = now_ms - (silent_ns(self, peer) - SILENT_NS) / ORR_NS_PER_MS;

            self->parted_ms = MAX(self->parted_ms, sent_ms + self->clock.ahead_max_ms);
            self->some_absent = true;
            self->absent_ms = self->now.wall_ms;
            peer->was_absent = true;
            self->dropped.parted = MAX(self->dropped.parted, peer->heard_mark);
        }
    }
    orr_marks_meet(everywhere, self->stable);
    orr_marks_join(self->floor, everywhere);
}

static bool
is_earlier(const MarkOf *entry, const OrrId *node, uint64_t incarnation)
{
    return entry->incarnation < incarnation && orr_id_equal(&entry->node, node);
}

bool
orr_lww_has_earlier(const OrrLww *self, const Marks *marks, const OrrId *node,
                    uint64_t incarnation)
{
    for (guint i = 0; i < marks->len; i++) {
        const MarkOf *entry = orr_marks_at(marks, i);

        if (is_earlier(entry, node, incarnation) && !orr_marks_imply(self->seen, entry)) {
            return false;
        }
    }
    return true;
}

/* After its start, a peer may have writes that its vectors lack: orr_lww_start(). */
static bool
has_start_of(const OrrLww *self, const Peer *peer)
{
    return (peer->start == 0 || orr_marks_get(self->seen, &peer->id, peer->incarnation) != 0) &&
           orr_lww_has_earlier(self, peer->seen, &peer->id, peer->incarnation);
}

/* A peer that knows this incarnation takes no more operations of earlier ones. Once this member
 * has all that the peers have of them, one entry is enough; vectors do not grow with restarts.
 */
static void
settle(OrrLww *self)
{
    const OrrStamp *own = &self->clock.last;

    for (guint i = 0; i < self->peers->len; i++) {
        const Peer *peer = lww_peer_at(self, i);

        if (!peer->knows_us || !has_start_of(self, peer) ||
            !orr_lww_has_earlier(self, peer->seen, &own->node, own->incarnation)) {
            return;
        }
    }
    self->settled = true;
    g_array_set_size(self->folded, 0);
    for (guint i = 0; i < self->seen->len; i++) {
        if (is_earlier(orr_marks_at(self->seen, i), &own->node, own->incarnation)) {
            g_array_append_vals(self->folded, orr_marks_at(self->seen, i), 1);
        }
    }
    orr_marks_raise(self->seen, orr_marks_fold(self->folded));
}

/* A power cut can take a write from its writer and from all vectors, and leave it on another
 * disk. The writer has fetched such writes when it is settled, and counts them as seen.
 * Otherwise no member could evict them, and a rebuild would take a deleted one for new. */
static void
update_shown(OrrLww *self)
{
    for (guint i = self->shown->len; i-- > 0;) {
        const MarkOf *entry = orr_marks_at(self->shown, i);

        if (self->settled &&
            is_earlier(entry, &self->config.self, self->clock.last.incarnation)) {
            orr_marks_raise(self->seen, *entry);
        }
        if (orr_marks_imply(self->seen, entry)) {
            g_array_remove_index(self->shown, i);
        }
    }
}

/* Sending */

static int
cache_flags(const OrrLww *self)
{
    return (self->cache.is_one ? BEAT_CACHE : 0) |
           (self->cache.is_one && self->full ? BEAT_FULL : 0) |
           (self->cache.evicted ? BEAT_EVICTED : 0) |
           (self->cache.hurry_beats > 0 ? BEAT_HURRY : 0);
}

void
orr_lww_send_beat(OrrLww *self, Peer *peer)
{
    GByteArray *bytes = self->message;

    orr_lww_begin_message(self, MESSAGE_BEAT);
    orr_put_number(
        bytes,
        (uint64_t)(BEAT_LIVES | BEAT_INFORMS | cache_flags(self) |
                   (peer->refusing ? BEAT_REFUSING : 0) | (self->settled ? BEAT_SETTLED : 0) |
                   (peer->ignored ? BEAT_REPEAT : 0) | (self->is_unstored ? BEAT_UNSTORED : 0) |
                   (self->disk_failed ? BEAT_DISK_FAILED : 0) |
                   (lww_is_set_back(self) ? BEAT_SET_BACK : 0) |
                   (self->is_leaving ? BEAT_LEAVING | BEAT_HURRY : 0)));
    orr_put_number(bytes, peer->incarnation);
    orr_put_number(bytes, (uint64_t)CLAMP(self->now.wall_ms, 0, MARK_WALL_MAX_MS));
    orr_put_number(bytes, (uint64_t)(self->now.mono_ns - self->born_at));
    orr_put_number(bytes, (uint64_t)peer->its_time);
    orr_put_number(bytes,
                   peer->incarnation != 0 ? (uint64_t)(self->now.mono_ns - peer->beat_at) : 0);
    orr_put_number(bytes, self->firm);
    orr_put_number(bytes, self->backlog.start);
    orr_put_number(bytes, orr_lww_digest(self));
    orr_put_marks(bytes, self->seen);
    orr_put_marks(bytes, self->stable);
    orr_put_marks(bytes, self->floor);
    orr_put_marks(bytes, self->folded);
    orr_put_number(bytes, (uint64_t)CLAMP(self->stable_ms, 0, MARK_WALL_MAX_MS));
    orr_put_number(bytes, (uint64_t)self->parted_ms);
    orr_lww_send_message(self, peer);
    peer->refusing = false;
    peer->ignored = false;
}

void
orr_lww_beat(OrrLww *self)
{
    self->is_leaving &= self->now.mono_ns < self->leaves_until;
    self->cache.hurry_beats -= self->cache.hurry_beats > 0;
    self->beat_at = self->now.mono_ns +
                    (self->cache.hurry_beats > 0 || self->is_leaving ? HURRY_NS : BEAT_NS);
    if (self->now.mono_ns - self->born_at >= YOUNG_NS) {
        advance(self);
        if (!self->settled) {
            settle(self);
        }
    }
    update_shown(self);
    orr_lww_store_marks(self);
    for (guint i = 0; i < self->peers->len; i++) {
        orr_lww_send_beat(self, lww_peer_at(self, i));
    }
}

/* Leaving */

void
orr_lww_begin_leave(OrrLww *lww, OrrNow now, OrrTime until)
{
    lww->leaves_until = MAX(lww->leaves_until, until);
    if (!lww->is_leaving) {
        lww->is_leaving = true;
        lww->leaves_since = now.mono_ns;
        orr_marks_copy(lww->to_pass_on, lww->seen);
        lww->beat_at = now.mono_ns;
    }
}

/* The peer must have answered a heartbeat that says that this member leaves. So of two members
 * that leave at once, at least one hears of the other. A peer that has restarted may lack its
 * own earlier writes. */
bool
orr_lww_has_passed_on(const OrrLww *lww, const OrrId *member)
{
    const Peer *peer = orr_lww_find_peer(lww, member);

    for (guint i = 0; peer != NULL && i < lww->to_pass_on->len; i++) {
        const MarkOf *entry = orr_marks_at(lww->to_pass_on, i);

        if (!orr_id_equal(&entry->node, &lww->config.self) &&
            !(orr_id_equal(&entry->node, member) && entry->incarnation == peer->incarnation) &&
            !orr_marks_imply(peer->seen, entry)) {
            return false;
        }
    }
    return peer != NULL && peer->answered_at >= lww->leaves_since;
}

bool
orr_lww_is_leaving(const OrrLww *lww, const OrrId *member)
{
    const Peer *peer = orr_lww_find_peer(lww, member);

    return peer != NULL && peer->is_leaving;
}

void
orr_lww_set_disk(OrrLww *lww, bool has_failed, bool acks_need_it)
{
    lww->disk_failed = has_failed;
    lww->is_unstored = has_failed && (acks_need_it || orr_lww_backs_cache(lww));
}

bool
orr_lww_is_unstored(const OrrLww *lww, const OrrId *member)
{
    const Peer *peer = orr_lww_find_peer(lww, member);

    return peer != NULL && peer->is_unstored;
}

/* Receiving */

static Beat
get_beat(OrrLww *self, OrrLwwReader *reader)
{
    Beat beat = {.flags = orr_get_number(reader)};

    beat.your_incarnation = (uint64_t)orr_get_time(reader);
    beat.wall_ms = orr_get_time(reader);
    beat.time = orr_get_time(reader);
    beat.your_time = orr_get_time(reader);
    beat.held_ns = orr_get_time(reader);
    beat.firm = orr_get_number(reader);
    beat.start = orr_get_number(reader);
    beat.digest = orr_get_number(reader);
    for (size_t i = 0; i < G_N_ELEMENTS(self->read); i++) {
        orr_get_marks(reader, self->read[i]);
    }
    beat.stable_ms = beat.wall_ms;
    if ((beat.flags & BEAT_LIVES) != 0) {
        beat.stable_ms = orr_get_time(reader);
        beat.parted_ms = orr_get_time(reader);
    }
    return beat;
}

/* The peer has restarted, and may have lost operations. */
static void
meet_anew(OrrLww *self, Peer *peer, uint64_t incarnation)
{
    orr_lww_drop_evictable(self);
    peer->incarnation = incarnation;
    peer->pending_at = ORR_NEVER;
    peer->position = 0;
    peer->stale_until = 0;
    peer->written_at_ack = 0;
    peer->request = 0;
    peer->clock_known = false;
    peer->knows_us = false;
    orr_marks_meet(peer->confirmed, self->read[0]);
    /* The peer may have lost a write that it had acknowledged, and that is evicted here. It
     * then has the value before that write, and only a rebuild removes it. */
    if (!orr_marks_cover(self->read[0], self->evicted)) {
        orr_marks_join(self->floor, self->evicted);
    }
    if (orr_id_equal(&self->compare.sync.peer, &peer->id)) {
        orr_lww_give_up(self);
    }
}

static void
take_state(OrrLww *self, Peer *peer, const Beat *beat)
{
    peer->start = beat->start;
    peer->is_old = (beat->flags & BEAT_LIVES) == 0;
    peer->informs = (beat->flags & BEAT_INFORMS) != 0;
    orr_lww_name_incarnations(self->merger, !orr_lww_has_old_peer(self));
    peer->stable_ms = beat->stable_ms;
    peer->parted_ms = beat->parted_ms;
    peer->settled = (beat->flags & BEAT_SETTLED) != 0;
    peer->is_cache = (beat->flags & BEAT_CACHE) != 0;
    peer->is_full = (beat->flags & BEAT_FULL) != 0;
    peer->has_evicted = (beat->flags & BEAT_EVICTED) != 0;
    peer->is_unstored = (beat->flags & BEAT_UNSTORED) != 0;
    peer->disk_failed = (beat->flags & BEAT_DISK_FAILED) != 0;
    peer->is_set_back = (beat->flags & BEAT_SET_BACK) != 0;
    peer->is_leaving = (beat->flags & BEAT_LEAVING) != 0;
    if ((beat->flags & BEAT_HURRY) != 0) {
        self->beat_at = MIN(self->beat_at, self->now.mono_ns + HURRY_NS / 2);
    }
}

static void
take_vectors(OrrLww *self, Peer *peer, const Beat *beat)
{
    orr_marks_copy(peer->seen, self->read[0]);
    orr_marks_copy(peer->stable, self->read[1]);
    orr_marks_copy(peer->floor, self->read[2]);
    if (orr_marks_cover(self->seen, self->read[3])) {
        orr_marks_raise(self->seen, orr_marks_fold(self->read[3]));
    }
    peer->has_known_floor = orr_marks_cover(self->seen, peer->floor);
    if (peer->has_known_floor) {
        orr_marks_join(self->floor, peer->floor);
    }
    confirm(self, peer);
    if (peer->pending_at == ORR_NEVER &&
        !(peer->disk_failed && orr_lww_is_backed_by(self, peer))) {
        orr_marks_copy(peer->pending, peer->seen);
        peer->pending_at = self->now.mono_ns;
        peer->pending_ms = beat->wall_ms;
        confirm(self, peer);
    }
    if (orr_marks_cover(self->seen, peer->seen) && orr_marks_cover(peer->seen, self->seen)) {
        uint64_t difference = beat->digest - orr_lww_digest(self);

        peer->differs_at =
            difference == peer->difference ? peer->differs_at : self->now.mono_ns;
        peer->looked_for = difference != 0 ? peer->looked_for : 0;
        peer->difference = difference;
    } else {
        peer->difference = 0;
    }
}

/* The highest incarnation of this member that the peer knows. */
static uint64_t
known_incarnation(const OrrLww *self, const Beat *beat)
{
    uint64_t incarnation = beat->your_incarnation;

    for (guint i = 0; i < self->read[0]->len; i++) {
        if (orr_id_equal(&orr_marks_at(self->read[0], i)->node, &self->config.self)) {
            incarnation = MAX(incarnation, orr_marks_at(self->read[0], i)->incarnation);
        }
    }
    return incarnation;
}

OrrStatus
orr_lww_on_beat(OrrLww *self, Peer *peer, uint64_t incarnation, OrrLwwReader *reader)
{
    Beat beat = get_beat(self, reader);
    uint64_t known = known_incarnation(self, &beat);
    bool was_outdated = may_be_outdated(self, peer);
    bool returns = incarnation != peer->incarnation || !peer->knows_us ||
                   self->now.mono_ns - peer->beat_at >= SILENT_NS;

    if (reader->failed || incarnation == 0) {
        return ORR_MALFORMED;
    }
    if (known > self->clock.last.incarnation) {
        orr_lww_raise_firm(self, beat.firm);
        orr_lww_outgrow(self, known);
    }
    if (incarnation < peer->incarnation ||
        (incarnation == peer->incarnation && beat.time < peer->its_time)) {
        return ORR_OK;
    }
    if (incarnation > peer->incarnation) {
        meet_anew(self, peer, incarnation);
        self->beat_at = self->now.mono_ns;
    }
    peer->heard_at = peer->beat_at = self->now.mono_ns;
    peer->its_time = beat.time;
    take_state(self, peer, &beat);
    peer->knows_us = beat.your_incarnation == self->clock.last.incarnation;
    self->is_known |= peer->knows_us;
    take_vectors(self, peer, &beat);
    orr_lww_note_outdated(self, peer, was_outdated || may_be_outdated(self, peer));
    if (was_outdated) {
        peer->stale_until = orr_marks_get(peer->seen, &peer->id, incarnation);
    }
    orr_lww_raise_firm(self, beat.firm);
    if (!peer->knows_us) {
        return ORR_OK;
    }
    peer->answered_at = self->born_at + beat.your_time;
    orr_lww_measure(self, peer, beat.wall_ms,
                    self->now.mono_ns - self->born_at - beat.your_time - beat.held_ns);
    if (self->compare.waits && orr_id_equal(&self->compare.sync.peer, &peer->id) &&
        self->born_at + beat.your_time > self->compare.asked_at) {
        orr_lww_give_up(self); /* the reply would have come before this heartbeat */
    }
    if (returns) {
        peer->asked |= self->cache.evicted; /* it may have the rest of keys written meanwhile */
        self->beat_at = self->now.mono_ns;
    }
    orr_lww_acknowledge(self, peer,
                        orr_marks_get(peer->seen, &self->config.self, beat.your_incarnation),
                        returns || (beat.flags & BEAT_REPEAT) != 0);
    orr_lww_on_verdict(self, peer, self->born_at + beat.your_time,
                       (beat.flags & BEAT_REFUSING) != 0);
    return ORR_OK;
}
