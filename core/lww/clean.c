/* Dropping the deletes and expired values that every member has. */
#include "lww/evict.h"
#include "lww/renames.h"

#include <orrery/slots.h>

#define SWEEP_ITEMS 4096u                  /* in one step */
#define SWEEP_STEP_NS (50 * ORR_NS_PER_MS) /* between two steps of a round */
#define SWEEP_ROUND_NS ORR_NS_PER_S        /* between two rounds */
#define NAIVE_KEEP_MS 2000

void
orr_lww_drop(OrrLww *self, const Item *item, void *context)
{
    (void)context;
    (void)orr_lww_put(self, item, &(OrrVersioned){0}, ORR_LWW_DROPPED);
}

/* Values that expired before this time have expired on every member, and no longer expiry is
 * under way. A member that is absent here may still reach another one. */
static int64_t
expired_everywhere_ms(const OrrLww *self)
{
    int64_t stable_ms = MIN(self->stable_ms, self->now.wall_ms);

    for (guint i = 0; self->some_absent && i < self->peers->len; i++) {
        if (orr_lww_is_waited_for(self, lww_peer_at(self, i))) {
            stable_ms = MIN(stable_ms, lww_peer_at(self, i)->stable_ms);
        }
    }
    return stable_ms - self->clock.ahead_max_ms;
}

/* True if an absent member may have some of the value. New keys do not add to these. A full
 * cache needs the room. */
static bool
is_known_to_absent(const OrrLww *self, const OrrVersioned *value)
{
    Mark first = UINT64_MAX;
    int64_t parted_ms = self->parted_ms;

    if (!self->some_absent || orr_lww_is_pressed(self)) {
        return false;
    }
    if (value->write.kind == ORR_WRITE_STRING) {
        first = orr_mark_of(&value->write.stamp);
    }
    for (size_t i = 0; i < value->share_count; i++) {
        first = MIN(first, orr_lww_start_of(&value->shares[i]));
    }
    for (guint i = 0; i < self->peers->len; i++) {
        parted_ms = MAX(parted_ms, lww_peer_at(self, i)->parted_ms);
    }
    return orr_mark_ms(first) <= parted_ms;
}

/* An absent member may add to its share. Only the delete says how much of the sum is old. */
static bool
has_share_of_absent(const OrrLww *self, const OrrVersioned *value)
{
    for (size_t i = 0; self->some_absent && i < value->share_count; i++) {
        const Peer *peer = orr_lww_find_peer(self, &value->shares[i].stamp.node);

        if (peer != NULL && !orr_lww_is_within(peer->confirmed, value)) {
            return true;
        }
    }
    return false;
}

/* True if `write` descends from a write of `node` that `marks` lacks. An incarnation with a
 * fast clock has later marks than the next one, so its entry says nothing about that one. A
 * member of 0.2.0 does not name the incarnation, and any entry of the node counts. */
static bool
descends_beyond(const OrrWrite *write, const Marks *marks, const OrrId *node)
{
    OrrStamp ancestor = orr_lww_ancestor(write, node);

    for (guint i = 0; ancestor.incarnation == 0 && i < marks->len; i++) {
        const MarkOf *entry = orr_marks_at(marks, i);

        if (orr_id_equal(&entry->node, node) && entry->mark >= orr_mark_of(&ancestor)) {
            return false;
        }
    }
    return !orr_marks_have(marks, &ancestor);
}

/* A write of an absent member may have come without those before it, so that `seen` lacks it.
 * If it was deleted, a rebuild would take it for new. A write in `seen` may still be under way
 * to a member that counts its writer as absent, and would conflict there with the next value.
 */
static bool
replaces_unseen(const OrrLww *self, const OrrWrite *write)
{
    for (guint i = 0; orr_lww_is_set(&write->replaced) && i < self->peers->len; i++) {
        const OrrId *peer = &lww_peer_at(self, i)->id;

        if (descends_beyond(write, self->floor, peer) &&
            (self->some_absent || !descends_beyond(write, self->seen, peer))) {
            return true;
        }
    }
    return false;
}

/* An unfinished comparison has brought the replaced write. Its member may have been forgotten,
 * and would keep that write as a new one when it is admitted again. */
static bool
replaces_only_shown(const OrrLww *self, const OrrWrite *write)
{
    int64_t kept_until_ms = write->stamp.wall_ms + self->config.absent_max_ns / ORR_NS_PER_MS;

    for (guint i = 0; orr_lww_is_set(&write->replaced) && i < self->shown->len; i++) {
        const OrrId *writer = &orr_marks_at(self->shown, i)->node;

        if (!orr_id_equal(writer, &self->config.self) &&
            descends_beyond(write, self->seen, writer)) {
            return self->now.wall_ms < kept_until_ms && !orr_lww_is_pressed(self);
        }
    }
    return false;
}

/* An absent member may renew an expired value, and its rebuild would take a dropped one for
 * deleted. It may also add to an expiring key, and needs the delete to keep that expiry. */
static bool
may_go(const OrrLww *self, const OrrVersioned *value)
{
    if (ORR_PLANTED(&self->config, DELETES_GO_EARLY)) {
        return value->write.stamp.wall_ms + NAIVE_KEEP_MS < self->now.wall_ms;
    }
    return orr_versioned_read(value, expired_everywhere_ms(self)).kind == ORR_READING_NONE &&
           orr_lww_is_within(self->floor, value) && orr_lww_is_within(self->stable, value) &&
           !has_share_of_absent(self, value) && !replaces_unseen(self, &value->write) &&
           !replaces_only_shown(self, &value->write) && !is_known_to_absent(self, value);
}

static void
list_dead(OrrLww *self, const Item *item, void *names)
{
    if (orr_versioned_read(&item->value, self->now.wall_ms).kind == ORR_READING_NONE &&
        !orr_lww_is_held(self, item->name.key) &&
        !orr_lww_awaits_fields(self, item->name.key)) {
        orr_put_name(names, &item->name);
        if (lww_is_expired(&item->value, self->now.wall_ms)) {
            self->sweep.deadline_ms =
                MAX(self->sweep.deadline_ms, orr_versioned_expire_ms(&item->value));
        }
    }
}

typedef struct Expired {
    Mark end;
    size_t count; /* of fields with values from before that */
    bool must_stay;
} Expired;

static void
check_expired(OrrLww *self, const Item *field, void *context)
{
    Expired *expired = context;

    expired->count +=
        lww_has_value(&field->value) && lww_last_write(&field->value) <= expired->end;
    expired->must_stay |= !orr_lww_is_within(self->stable, &field->value) ||
                          is_known_to_absent(self, &field->value) ||
                          orr_lww_is_purged(self, &field->name, &field->value);
}

/* The fields of an expired hash go by operations: a member that fetched one of them without the
 * expiry would bring it back. A field that is not stable may be the first of a new hash. */
static void
sweep_hash(OrrLww *self, const Item *head)
{
    Expired expired = {.end = orr_lww_end_of(&head->value)};

    if (!lww_is_expired(&head->value, expired_everywhere_ms(self)) ||
        is_known_to_absent(self, &head->value)) {
        return;
    }
    /* A member that has evicted fields cannot delete them. The others need the expiry first. */
    if (self->cache.evicted && !orr_lww_is_within(self->stable, &head->value)) {
        return;
    }
    orr_lww_walk_fields(self, &head->name, check_expired, &expired);
    /* The removal would not cover the evicted fields that an absent member has written. */
    expired.must_stay |= expired.count == 0 && self->cache.evicted && self->some_absent;
    if (!expired.must_stay && (expired.count <= self->batch_size ||
                               !orr_lww_purge(self, &head->name, NULL, expired.end))) {
        (void)orr_lww_read_current(self, &head->name);
    }
}

static bool
has_cache(const OrrLww *self)
{
    bool found = self->cache.is_one || self->cache.evicted;

    for (guint i = 0; i < self->peers->len; i++) {
        const Peer *peer = lww_peer_at(self, i);

        found |= peer->is_cache || peer->has_evicted;
    }
    return found;
}

/* True for the expiry of a hash whose last field was deleted. It goes by an operation: a member
 * that has dropped it begins the next hash without ending it, and on the others it would take
 * the new fields. In a cache the fields may only be evicted, so it stays while there is room,
 * and a member that has evicted keys then only drops it.
 */
static bool
is_expiry_of_empty(const OrrLww *self, const Item *item)
{
    return !item->name.is_field && !lww_has_value(&item->value) &&
           orr_versioned_expire_ms(&item->value) > expired_everywhere_ms(self) &&
           orr_versioned_expire_ms(&item->value) != 0;
}

typedef struct Emptied {
    const Peer *writer; /* of the new field */
    int64_t written_ms; /* Its clock had reached this time. */
    bool is_known;      /* all members had the expiry and the deletes before that write */
} Emptied;

/* After a restart only the floors tell that at once. */
static void
check_emptied(OrrLww *self, const Item *item, void *context)
{
    Emptied *emptied = context;
    const OrrVersioned *value = &item->value;

    emptied->is_known &=
        (!lww_has_value(value) || lww_is_expired(value, emptied->written_ms)) &&
        (orr_lww_is_within(self->floor, value) ||
         orr_lww_is_within(emptied->writer->floor, value) ||
         (orr_lww_is_within(self->stable, value) &&
          orr_lww_is_within(emptied->writer->confirmed, value)));
}

/* A writer that still has the expiry of an empty hash ends it before the first new field. So
 * this writer has dropped it, and the sweep here is only later. If the fields are merely
 * evicted here, the expiry comes back with them, as it does after the sweep. */
void
orr_lww_follow_drop(OrrLww *self, const OrrLwwName *field, const Peer *writer, Mark written)
{
    Emptied emptied = {writer, orr_mark_ms(written) - self->clock.ahead_max_ms, true};
    Item head;

    /* A writer of 0.2.0 always drops the expiry, and one of 0.3.0 does so in any cache. */
    bool drops = has_cache(self) ? !writer->is_old && (!writer->informs || writer->has_evicted)
                                 : writer->is_old;

    if (!drops || (self->cache.evicted && !orr_lww_is_pressed(self))) {
        return;
    }
    head = orr_lww_read_head(self, field);
    check_emptied(self, &head, &emptied);
    if (!emptied.is_known || !is_expiry_of_empty(self, &head) ||
        orr_lww_has_live_field(self, field, emptied.written_ms)) {
        return;
    }
    orr_lww_walk_fields(self, field, check_emptied, &emptied);
    if (emptied.is_known) {
        OrrLwwName whole = lww_whole_key(field);

        head = orr_lww_read(self, &whole);
        /* Other members of 0.2.0 do not follow the drop, so they need an operation. */
        (writer->is_old ? orr_lww_remove : orr_lww_drop)(self, &head, NULL);
    }
}

/* Without this delete or PERSIST, an absent member's old expiry would take the live hash. A
 * full cache keeps the PERSIST, too: it takes only the room of the expiry that it has replaced.
 */
static bool
guards_live_hash(OrrLww *self, const Item *item)
{
    return self->some_absent && !item->name.is_field && !lww_has_value(&item->value) &&
           (!orr_lww_is_pressed(self) || orr_lww_is_set(&item->value.expiry.stamp)) &&
           orr_lww_has_live_field(self, &item->name, -1);
}

/* A member that is or was absent may have added a field, which still needs the expiry. */
static void
sweep_empty_hash(OrrLww *self, const Item *head)
{
    if (self->cache.evicted || orr_lww_has_old_peer(self)) {
        orr_lww_drop(self, head, NULL);
    } else if (!self->some_absent && self->stable_ms > self->absent_ms) {
        orr_lww_remove(self, head, NULL);
    }
}

static void
sweep_item(OrrLww *self, const Item *item, void *context)
{
    const OrrVersioned *value = &item->value;
    int64_t since_ms = lww_has_value(value)
                           ? orr_versioned_expire_ms(value)
                           : MAX(lww_part(value, 0)->wall_ms, value->expiry.stamp.wall_ms);

    if (!item->name.is_field && !lww_has_value(value) && orr_versioned_expire_ms(value) != 0 &&
        orr_lww_has_fields(self, &item->name)) {
        sweep_hash(self, item);
    } else if (orr_lww_has_next_life(self, value, self->now.wall_ms)) {
        if (may_go(self, value)) {
            (void)orr_lww_read_current(self, &item->name);
        }
    } else if (is_expiry_of_empty(self, item) && has_cache(self)) {
        if (orr_lww_is_pressed(self) && may_go(self, value)) {
            sweep_empty_hash(self, item);
        }
    } else if (may_go(self, value) && !guards_live_hash(self, item)) {
        orr_lww_note_dropped(self, item);
        (is_expiry_of_empty(self, item) ? orr_lww_remove : orr_lww_drop)(self, item, context);
    } else {
        self->sweep.oldest_ms =
            self->sweep.deletes == 0 ? since_ms : MIN(self->sweep.oldest_ms, since_ms);
        self->sweep.deletes++;
    }
}

void
orr_lww_doubt_clock(OrrLww *lww, bool doubts)
{
    lww->doubts_clock = doubts;
}

void
orr_lww_sweep(OrrLww *self)
{
    self->sweep_at = self->now.mono_ns + SWEEP_STEP_NS;
    if (self->doubts_clock && !orr_lww_is_pressed(self)) {
        return;
    }
    if (self->mortal > 0) {
        g_autoptr(GByteArray) names = g_byte_array_new();
        size_t before = self->view.keys;

        orr_lww_walk(self, &self->sweep.cursor, SWEEP_ITEMS, list_dead, names);
        if (names->len > 0) {
            orr_lww_store_marks(
                self); /* the floor reaches the disk before a delete leaves it */
            orr_lww_each(self, names, sweep_item, NULL);
        }
        if (self->view.keys + SWEEP_ITEMS / 8 < before) {
            self->sweep_at = self->now.mono_ns + SWEEP_STEP_NS / 10; /* much to drop */
        }
    }
    if (self->mortal == 0 || self->sweep.cursor.done) {
        self->view.deletes = self->sweep.deletes;
        self->view.oldest_delete_ms = self->sweep.deletes > 0 ? self->sweep.oldest_ms : 0;
        self->sweep.deletes = 0;
        self->sweep.cursor = orr_keyspace_cursor(0, ORR_SLOT_COUNT - 1);
        self->sweep_at = self->now.mono_ns + SWEEP_ROUND_NS;
    }
}
