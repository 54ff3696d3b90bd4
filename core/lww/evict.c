/* Eviction: a member forgets its own copy of a key (docs/lww.md, "Eviction"). */
#include "lww/member.h"
#include "wire/decimal.h"

#define HURRY_BEATS 6 /* enough for a write to reach the floor */

/* Evicting */

/* A peer that still has operations to send may have an earlier, concurrent write among them,
 * which would take the place of the evicted one. A peer that lacks a write of the floor is
 * rebuilt, and so drops the value that this write has replaced. The floor may be that of
 * another member; only `stable` proves that this one has had the earlier writes. */
static bool
peer_has(const OrrLww *self, const Peer *peer, const OrrStamp *stamp)
{
    if (orr_lww_is_set(stamp) && peer->disk_failed && orr_lww_is_backed_by(self, peer)) {
        return orr_marks_have(peer->confirmed, stamp);
    }
    if (!orr_lww_is_set(stamp) || orr_id_equal(&stamp->node, &peer->id) ||
        (orr_marks_have(self->floor, stamp) && orr_marks_have(self->stable, stamp)) ||
        orr_marks_have(peer->confirmed, stamp)) {
        return true;
    }
    if (orr_marks_get(self->seen, &peer->id, peer->incarnation) <
        orr_marks_get(peer->seen, &peer->id, peer->incarnation)) {
        return false;
    }
    return orr_lww_same_origin(stamp, &self->clock.last) ? peer->acked >= orr_mark_of(stamp)
                                                         : orr_marks_have(peer->seen, stamp);
}

static void
check_shared(OrrLww *self, const Item *item, void *shared)
{
    for (guint i = 0; i < self->peers->len; i++) {
        for (size_t part = 0; part < lww_part_count(&item->value); part++) {
            *(bool *)shared &=
                peer_has(self, lww_peer_at(self, i), lww_part(&item->value, part));
        }
    }
}

static void
forget_refills(OrrLww *self)
{
    self->compare.refills = false;
    for (guint i = 0; i < self->peers->len; i++) {
        lww_peer_at(self, i)->refilled = false;
    }
}

static void
evict_item(OrrLww *self, const Item *item, void *context)
{
    for (size_t part = 0; part < lww_part_count(&item->value); part++) {
        const OrrStamp *stamp = lww_part(&item->value, part);

        if (orr_lww_is_set(stamp) && !orr_marks_have(self->floor, stamp) &&
            !orr_marks_have(self->evicted, stamp) && orr_marks_have(self->seen, stamp)) {
            orr_marks_raise(self->evicted, orr_marks_entry(stamp));
            orr_lww_store_marks(self);
        }
    }
    orr_lww_drop(self, item, context);
}

OrrStatus
orr_lww_evict(OrrLww *lww, OrrBytes key)
{
    g_autoptr(GByteArray) names = g_byte_array_new();
    bool shared = true;

    orr_lww_walk_key(lww, key, orr_lww_list_valued, names);
    orr_lww_each(lww, names, check_shared, &shared);
    if (!shared) {
        return ORR_AGAIN;
    }
    forget_refills(lww);
    if (!lww->cache.evicted) {
        lww->cache.evicted = true;
        orr_lww_store_marks(lww);
        if (lww->cache.is_one) { /* then `now` is fresh; the others hear of it before a write */
            orr_lww_beat(lww);
        }
    }
    orr_lww_each(lww, names, evict_item, NULL);
    return ORR_OK;
}

bool
orr_lww_has_evicted(const OrrLww *lww)
{
    return lww->cache.evicted;
}

void
orr_lww_note_refill(OrrLww *self, Peer *peer)
{
    peer->refilled = self->compare.refills;
    for (guint i = 0; i < self->peers->len; i++) {
        if (!lww_peer_at(self, i)->refilled) {
            return;
        }
    }
    self->cache.evicted = false;
}

/* A member without a limit may stand beside caches. A rebuild from a cache takes the evicted
 * keys for deleted, so that member should never need one. It syncs its log before each message,
 * and the caches wait for it however long it is away. */

bool
orr_lww_backs_cache(const OrrLww *lww)
{
    for (guint i = 0; i < lww->peers->len && !lww->cache.is_one; i++) {
        const Peer *peer = lww_peer_at(lww, i);

        if (peer->incarnation != 0 && (peer->is_cache || peer->has_evicted)) {
            return true;
        }
    }
    return false;
}

bool
orr_lww_is_backed_by(const OrrLww *self, const Peer *peer)
{
    return self->cache.is_one && !peer->is_cache;
}

OrrStatus
orr_lww_fetch_evicted(OrrLww *lww)
{
    OrrStatus status = ORR_OK;

    for (guint i = 0; i < lww->peers->len && lww->cache.evicted; i++) {
        Peer *peer = lww_peer_at(lww, i);

        if (!peer->is_cache && !peer->is_old && !peer->refilled) {
            status = lww->full ? ORR_FULL : ORR_AGAIN;
            peer->asked |= !lww->full && lww->compare.stage == COMPARE_NONE;
        }
    }
    return status;
}

bool
orr_lww_ask_limits(OrrLww *lww, OrrNow now, OrrTime since_ns)
{
    for (guint i = 0; i < lww->peers->len && lww->cache.evicted; i++) {
        if (lww_peer_at(lww, i)->answered_at < since_ns) {
            orr_lww_hurry(lww, now);
            return false;
        }
    }
    return true;
}

bool
orr_lww_drops_evicted(const OrrLww *lww)
{
    return lww->cache.drops_evicted;
}

/* Lack of room */

void
orr_lww_set_cache(OrrLww *lww, OrrNow now, bool is_cache)
{
    lww->now = now;
    if (lww->cache.is_one && !is_cache) {
        lww->beat_at = now.mono_ns; /* The others must now spare the keys of this member. */
    }
    lww->cache.is_one = is_cache;
    lww->cache.evicted |= is_cache && lww->cache.has_old_marks;
    lww->cache.has_old_marks = false;
}

void
orr_lww_set_full(OrrLww *lww, bool full)
{
    lww->full = full;
    if (full) {
        forget_refills(lww);
    }
}

bool
orr_lww_is_pressed(const OrrLww *self)
{
    for (guint i = 0; i < self->peers->len; i++) {
        if (lww_peer_at(self, i)->is_full && lww_is_in_reach(self, lww_peer_at(self, i))) {
            return true;
        }
    }
    return self->cache.is_one && self->full;
}

void
orr_lww_hurry(OrrLww *lww, OrrNow now)
{
    lww->cache.hurry_beats = HURRY_BEATS;
    lww->beat_at = MIN(lww->beat_at, now.mono_ns + HURRY_NS);
    lww->sweep_at = MIN(lww->sweep_at, now.mono_ns + HURRY_NS);
}

/* Writes to evicted keys */

void
orr_lww_watch_parts(OrrLww *lww, OrrLwwPartFunc on_part)
{
    lww->cache.on_part = on_part;
}

/* The operations that a member has had, if it may have evicted some of them; or NULL. */
static const Marks *
seen_by_evicting(const OrrLww *self, const OrrId *member)
{
    const Peer *peer = orr_lww_find_peer(self, member);

    if (peer != NULL) {
        return peer->has_evicted ? peer->seen : NULL;
    }
    return self->cache.evicted && orr_id_equal(member, &self->config.self) ? self->seen : NULL;
}

bool
orr_lww_replace_evicted(OrrLww *self, const OrrVersioned *won, OrrVersioned *result)
{
    const Marks *seen =
        result->share_count > 0 ? seen_by_evicting(self, &won->write.stamp.node) : NULL;
    Mark written = orr_mark_of(&won->write.stamp);
    GArray *shares = self->shares.evicted;
    bool changed = false;

    if (seen == NULL) {
        return false;
    }
    g_array_set_size(shares, 0);
    for (size_t i = 0; i < result->share_count; i++) {
        OrrCounterShare share = result->shares[i];
        OrrStamp first = share.stamp;

        orr_stamp_set_mark(&first, orr_lww_start_of(&share));
        if (lww_counts(&share) && orr_lww_find_share(won, &share) == NULL &&
            (orr_mark_of(&share.stamp) <= written ||
             (orr_mark_of(&first) <= written && orr_marks_have(seen, &first)))) {
            share.known_count = share.count;
            share.known_sum = share.sum;
            changed = true;
        }
        g_array_append_val(shares, share);
    }
    orr_lww_lend_shares(shares, result);
    return changed;
}

/* A new life may have followed the delete: begin_life() in writes.c. */
Mark
orr_lww_clears_evicted(const OrrLww *self, const OrrWrite *write)
{
    bool deletes = write->kind == ORR_WRITE_DELETE &&
                   (!orr_lww_is_set(&write->removed) ||
                    (write->stamp.incarnation == write->replaced.incarnation + 1 &&
                     orr_mark_of(&write->stamp) == orr_mark_of(&write->replaced)));

    return deletes && seen_by_evicting(self, &write->stamp.node) != NULL
               ? orr_mark_of(&write->stamp)
               : 0;
}

/* Blind writes. The rules above need the writer's last heartbeat, which may be old or missing.
 * A note travels with the write. */

/* Increments count only on top of a number, and a string removes earlier fields by itself. */
static bool
may_take_increments(const OrrWrite *write)
{
    return write->kind == ORR_WRITE_DELETE || orr_decimal_read(write->bytes, &(int64_t){0});
}

void
orr_lww_note_blind(OrrLww *self, const OrrVersioned *old, OrrVersioned *value)
{
    OrrStamp stamp = value->write.stamp;

    if (self->cache.evicted && !lww_has_value(old) && may_take_increments(&value->write)) {
        *value = orr_lww_with_note(self, value, &stamp, NOTE_BLIND, orr_mark_of(&stamp));
    }
}

/* This member has had every write from before the confirmed heartbeats, so the note takes no
 * concurrent field that has followed the expiry. */
void
orr_lww_end_evicted_fields(OrrLww *self, const Item *head, OrrVersioned *removal)
{
    OrrStamp stamp = removal->write.removed;
    Mark until = MIN(orr_mark_of(&stamp), orr_lww_end_of(&head->value));

    if (!self->cache.evicted || head->name.is_field || lww_has_value(&head->value)) {
        return;
    }
    for (guint i = 0; i < self->peers->len; i++) {
        int64_t before_ms = CLAMP(lww_peer_at(self, i)->confirmed_ms - 1, 0, MARK_WALL_MAX_MS);

        until = MIN(until, (Mark)before_ms << MARK_LOGICAL_BITS);
    }
    *removal = orr_lww_with_note(self, removal, &stamp, NOTE_BLIND,
                                 MAX(until, orr_mark_of(&removal->write.stamp)));
}

/* The mark of a note stays when its write gets an earlier stamp (skew.c). */
Mark
orr_lww_blind_until(const OrrVersioned *value)
{
    Mark mark = 0;

    for (size_t i = 0; i < value->share_count; i++) {
        if (value->shares[i].count == 0 && value->shares[i].number == NOTE_BLIND) {
            mark = MAX(mark, (Mark)value->shares[i].sum);
        }
    }
    return MIN(mark, MAX(orr_mark_of(&value->write.stamp), orr_mark_of(&value->write.removed)));
}

void
orr_lww_replace_blindly(OrrLww *self, const OrrVersioned *side, OrrVersioned *result)
{
    Mark until = orr_lww_blind_until(side);
    GArray *shares = self->shares.evicted;

    if (until == 0) {
        return;
    }
    g_array_set_size(shares, (guint)result->share_count); /* they may be there already */
    for (size_t i = 0; i < result->share_count; i++) {
        OrrCounterShare share = result->shares[i];

        if (lww_counts(&share) && orr_mark_of(&share.stamp) <= until &&
            orr_lww_find_share(side, &share) == NULL) {
            share.known_count = share.count;
            share.known_sum = share.sum;
        }
        g_array_index(shares, OrrCounterShare, i) = share;
    }
    orr_lww_lend_shares(shares, result);
}

void
orr_lww_clear_late_field(OrrLww *self, const OrrLwwName *name)
{
    Item item = orr_lww_read_head(self, name);
    Mark until = orr_lww_blind_until(&item.value);

    if (until != 0) {
        item = orr_lww_read(self, name);
        if (lww_has_value(&item.value) && lww_last_write(&item.value) <= until) {
            orr_lww_remove(self, &item, NULL);
        }
    }
}

void
orr_lww_inherit_evictions(OrrLww *self, const Peer *source)
{
    if (source->has_evicted && !self->cache.evicted) {
        forget_refills(self);
        self->cache.evicted = true;
        orr_lww_store_marks(self);
    }
}
