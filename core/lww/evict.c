/* Eviction: a member forgets its own copy of a key (docs/lww.md, "Eviction"). */
#include "lww/evict.h"

#include "base/xxh3.h"
#include "data/keyspace_replay.h"
#include "lww/renames.h"

#include <orrery/slots.h>

#define HURRY_BEATS 6 /* enough for a write to reach the floor */
#define PART_FLAG (INT64_C(1) << 46)
/* Beyond so many sizes, the member forgets all and learns them anew. */
#define LARGE_MAX 4096u

/* Large hashes. Without their sizes, a member would fetch one, evict another, and so on. */

typedef struct Large {
    uint64_t hash; /* of the key */
    size_t size;
} Large;

static size_t
known_size(const OrrLww *self, OrrBytes key)
{
    const Large *large = g_hash_table_lookup(self->cache.large, &(uint64_t){orr_xxh3(key, 0)});

    return large != NULL ? large->size : 0;
}

static void
remember_size(OrrLww *self, OrrBytes key)
{
    OrrLwwName name = orr_lww_name(self, key, NULL);
    Large large = {.hash = orr_xxh3(key, 0)};
    OrrValue stored;

    if (self->cache.reserve == 0 || self->readers == NULL ||
        !orr_lww_find_fields(self, &name, &stored)) {
        return;
    }
    large.size = orr_keyspace_key_memory(self->store, name.slot, stored.key) +
                 orr_keyspace_key_memory(*self->readers, name.slot, key);
    if (stored.expire_ms == PART_FLAG) {
        large.size = MAX(large.size, known_size(self, key));
    }
    if (large.size <= self->cache.reserve) {
        g_hash_table_remove(self->cache.large, &large);
        return;
    }
    if (g_hash_table_size(self->cache.large) == LARGE_MAX) {
        g_hash_table_remove_all(self->cache.large);
    }
    g_hash_table_add(self->cache.large, g_memdup2(&large, sizeof large));
}

void
orr_lww_set_room(OrrLww *lww, size_t room, size_t reserve)
{
    lww->cache.room = room;
    lww->cache.reserve = reserve;
}

/* The margin allows for tables that grow in another way the next time. */
bool
orr_lww_has_room_for(const OrrLww *lww, OrrBytes key)
{
    size_t size = lww->cache.reserve > 0 && lww->cache.evicted ? known_size(lww, key) : 0;

    return !lww->full && size + size / 16 <= lww->cache.room;
}

/* Evicting */

/* A peer that still has operations to send may have an earlier, concurrent write among them,
 * which would take the place of the evicted one. A peer that lacks a write of the floor is
 * rebuilt, and so drops the value that this write has replaced. The floor may be that of
 * another member; only `stable` proves that this one has had the earlier writes. */
static bool
peer_has(const OrrLww *self, const Peer *peer, const OrrStamp *stamp)
{
    Mark received = orr_marks_get(self->seen, &peer->id, peer->incarnation);

    if (orr_lww_is_set(stamp) && peer->disk_failed && orr_lww_is_backed_by(self, peer)) {
        return orr_marks_have(peer->confirmed, stamp);
    }
    /* A peer that has restarted may have lost its own earlier writes. */
    if (orr_lww_is_set(stamp) && orr_id_equal(&stamp->node, &peer->id) &&
        stamp->incarnation >= peer->incarnation) {
        /* A fetch can bring a write before the earlier operations of its writer. */
        return stamp->incarnation != peer->incarnation || orr_marks_have(self->seen, stamp);
    }
    if (!orr_lww_is_set(stamp) ||
        (orr_marks_have(self->floor, stamp) && orr_marks_have(self->stable, stamp)) ||
        orr_marks_have(peer->confirmed, stamp)) {
        return true;
    }
    if (received < orr_marks_get(peer->seen, &peer->id, peer->incarnation)) {
        return false;
    }
    return orr_marks_have(peer->seen, stamp) ||
           (orr_lww_same_origin(stamp, &self->clock.last) &&
            peer->acked >= orr_mark_of(stamp) && received >= peer->written_at_ack);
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

void
orr_lww_forget_refills(OrrLww *self)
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
    if (!shared || orr_lww_is_held(lww, key)) {
        return ORR_AGAIN;
    }
    orr_lww_forget_refills(lww);
    if (!lww->cache.evicted) {
        lww->cache.evicted = true;
        orr_lww_store_marks(lww);
        if (lww->cache.is_one) { /* then `now` is fresh; the others hear of it before a write */
            orr_lww_beat(lww);
        }
    }
    remember_size(lww, key);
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
    peer->compared_at = self->compare.began_at;
    for (guint i = 0; i < self->peers->len; i++) {
        if (!lww_peer_at(self, i)->refilled) {
            return;
        }
    }
    self->cache.evicted = false;
    g_hash_table_remove_all(self->cache.large);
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
            g_hash_table_remove_all(lww->cache.large); /* The member must try them all. */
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
        orr_lww_forget_refills(lww);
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
orr_lww_inherit_evictions(OrrLww *self, const Peer *source)
{
    if (source->has_evicted && !self->cache.evicted) {
        orr_lww_forget_refills(self);
        self->cache.evicted = true;
        orr_lww_store_marks(self);
    }
}

/* Parts of hashes. Nothing in the store expires, so the expiry of a stored hash serves as the
 * flag. It reaches the disk in one record with the first field. Earlier releases ignore it. */

static bool
find_part(OrrLww *self, const OrrLwwName *name, OrrValue *hash)
{
    return self->cache.had_parts && orr_lww_find_fields(self, name, hash) &&
           hash->expire_ms == PART_FLAG;
}

int64_t
orr_lww_part_flag(OrrLww *self, const OrrLwwName *field)
{
    OrrValue hash;

    self->cache.had_parts |= self->cache.begins_part;
    return self->cache.begins_part || find_part(self, field, &hash) ? PART_FLAG
                                                                    : ORR_EXPIRE_NEVER;
}

void
orr_lww_begin_part(OrrLww *self, const OrrId *from, const OrrLwwName *name)
{
    uint64_t hash = orr_xxh3(name->key, 0);

    self->cache.begins_part = self->cache.on_part(self->config.sink.context, from, name);
    if (self->cache.begins_part && !name->is_field) {
        g_hash_table_add(self->cache.persisted, g_memdup2(&hash, sizeof hash));
    } else {
        g_hash_table_remove(self->cache.persisted, &hash);
    }
}

bool
orr_lww_awaits_fields(const OrrLww *self, OrrBytes key)
{
    return g_hash_table_size(self->cache.persisted) > 0 &&
           g_hash_table_contains(self->cache.persisted, &(uint64_t){orr_xxh3(key, 0)});
}

static bool
report_part(const OrrValue *stored, void *context)
{
    const OrrLww *self = context;

    if (stored->type == ORR_KEY_HASH && stored->expire_ms == PART_FLAG) {
        OrrBytes key =
            orr_bytes(stored->key.data + PREFIX_SIZE, stored->key.size - PREFIX_SIZE);
        OrrLwwName name = orr_lww_name(self, key, NULL);

        (void)self->cache.on_part(self->config.sink.context, NULL, &name);
    }
    return true;
}

static void
list_persisted(OrrLww *self, const Item *item, void *names)
{
    (void)self;
    if (!item->name.is_field && !lww_has_value(&item->value) &&
        orr_lww_is_set(&item->value.expiry.stamp) && item->value.expiry.expire_ms == 0) {
        orr_put_name(names, &item->name);
    }
}

static void
report_persisted(OrrLww *self, const Item *head, void *context)
{
    (void)context;
    if (!orr_lww_has_live_field(self, &head->name, -1)) {
        orr_lww_begin_part(self, NULL, &head->name);
        self->cache.begins_part = false;
    }
}

void
orr_lww_watch_parts(OrrLww *lww, OrrLwwPartFunc on_part)
{
    g_autoptr(GByteArray) names = g_byte_array_new();
    uint64_t cursor = 0;

    lww->cache.on_part = on_part;
    g_hash_table_remove_all(lww->cache.persisted);
    if (lww->cache.evicted) {
        orr_lww_walk_slots(lww, 0, ORR_SLOT_COUNT - 1, list_persisted, names);
        orr_lww_each(lww, names, report_persisted, NULL);
    }
    if (!lww->cache.had_parts) {
        return;
    }
    do {
        cursor = orr_keyspace_scan(lww->store, cursor, ORR_LWW_BATCH_SIZE, ORR_ANY_TIME,
                                   report_part, lww);
    } while (cursor != 0);
}

void
orr_lww_end_part(OrrLww *lww, OrrBytes key)
{
    OrrLwwName name = orr_lww_name(lww, key, NULL);
    OrrValue hash;

    g_hash_table_remove(lww->cache.persisted, &(uint64_t){orr_xxh3(key, 0)});
    if (find_part(lww, &name, &hash)) {
        OrrRecord record = {.kind = ORR_RECORD_EXPIRE,
                            .slot = name.slot,
                            .version = ++lww->version,
                            .key = orr_lww_bytes(lww->key)}; /* The search has filled it. */

        orr_keyspace_apply_or_abort(lww->store, &record);
        lww->config.sink.store(lww->config.sink.context, &record);
    }
}

void
orr_lww_set_needs_peers(OrrLww *lww, bool needs_peers)
{
    lww->cache.needs_peers = needs_peers;
}

/* Even a full member takes all fields of a hash of which it has one. */
OrrStatus
orr_lww_fetch_rest(OrrLww *lww, const OrrId *from, OrrTime since_ns)
{
    const Peer *only = orr_lww_find_peer(lww, from);
    OrrStatus status = ORR_OK;

    for (guint i = 0; i < lww->peers->len && lww->cache.evicted; i++) {
        Peer *peer = lww_peer_at(lww, i);

        if ((only != NULL && peer != only) || peer->refilled || peer->compared_at > since_ns) {
            continue;
        }
        if (!lww_is_in_reach(lww, peer)) {
            return ORR_REFUSED;
        }
        peer->asked |= lww->compare.stage == COMPARE_NONE ||
                       !orr_id_equal(&lww->compare.sync.peer, &peer->id);
        status = ORR_AGAIN;
    }
    return status;
}
