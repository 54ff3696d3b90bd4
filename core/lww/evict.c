/* Eviction: a member forgets its own copy of a key (docs/lww.md, "Eviction"). */
#include "lww/member.h"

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

OrrStatus
orr_lww_refill_status(OrrLww *lww, const OrrId *from)
{
    const Peer *peer = orr_lww_find_peer(lww, from);

    if (!lww->cache.evicted || (peer != NULL && peer->refilled)) {
        return ORR_OK;
    }
    return peer != NULL && !lww->full && lww_is_in_reach(lww, peer) &&
                   (peer->asked || lww->compare.stage != COMPARE_NONE)
               ? ORR_AGAIN
               : ORR_REFUSED;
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

/* Data from other members */

void
orr_lww_watch_parts(OrrLww *lww, OrrLwwPartFunc on_part)
{
    lww->cache.on_part = on_part;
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
