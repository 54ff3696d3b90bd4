/* A member remembers roughly which deletes it has dropped, so that it can list the writes that
 * come too late for them.
 *
 * While all members are waited for, no write arrives after a later delete is gone, and the time
 * of the last dropped delete suffices. Once a member is absent or removed, each delete raises
 * two counters of a table instead, as in a count-min sketch. So the table may give an item the
 * time of another item's delete, but never an earlier time than its own.
 */
#include "lww/member.h"

#define TABLE_BITS 16u

static Mark *
counter_of(const OrrLww *self, uint64_t hash, unsigned index)
{
    return &self->dropped.table[hash >> index * TABLE_BITS & ((1u << TABLE_BITS) - 1)];
}

static Mark
time_in_table(const OrrLww *self, uint64_t hash)
{
    return MIN(*counter_of(self, hash, 0), *counter_of(self, hash, 1));
}

static void
raise_in_table(OrrLww *self, uint64_t hash, Mark mark)
{
    for (unsigned i = 0; i < 2; i++) {
        *counter_of(self, hash, i) = MAX(*counter_of(self, hash, i), mark);
    }
}

/* The complement of the result stands for all fields of the key. */
static uint64_t
hash_of_key(const OrrLww *self, const OrrLwwName *name)
{
    OrrLwwName whole = lww_whole_key(name);

    return orr_lww_hash(self, &whole);
}

/* A write of a whole key conflicts with the writes of its fields, and so does its expiry. */
static Mark
last_dropped(const OrrLww *self, const OrrLwwName *name)
{
    uint64_t key;
    Mark of_key;
    Mark of_fields;

    if (self->dropped.table == NULL) {
        return self->dropped.until;
    }
    key = hash_of_key(self, name);
    of_key = time_in_table(self, key);
    of_fields = time_in_table(self, name->is_field ? orr_lww_hash(self, name) : ~key);
    return MAX(self->dropped.until, MAX(of_key, of_fields));
}

void
orr_lww_note_outdated(OrrLww *self, Peer *peer, bool is_outdated)
{
    self->dropped.was_missed |= is_outdated;
    if (is_outdated) {
        peer->has_late_writes |= !orr_lww_has_earlier(self, peer->seen, &peer->id, UINT64_MAX);
    } else if (peer->has_late_writes) {
        peer->has_late_writes = !orr_marks_cover(peer->confirmed, self->floor) &&
                                !orr_lww_has_earlier(self, peer->seen, &peer->id, UINT64_MAX);
    }
    if (!is_outdated && !peer->has_late_writes) {
        peer->heard_mark = orr_mark_of(&self->clock.last);
    }
}

void
orr_lww_note_dropped(OrrLww *self, const Item *item)
{
    OrrStamp latest = orr_versioned_latest(&item->value);
    Mark mark = lww_is_expired(&item->value, self->now.wall_ms)
                    ? orr_lww_end_of(&item->value)
                    : MAX(orr_mark_of(&latest), orr_mark_of(&item->value.write.removed));

    if (!self->some_absent && !self->dropped.has_removed_peer) {
        /* A deadline in an idle shard must not seem to follow the next absence. */
        mark = MIN(mark, orr_mark_of(&self->clock.last));
        self->dropped.until = MAX(self->dropped.until, mark);
        return;
    }
    if (self->dropped.table == NULL) {
        self->dropped.table = g_new0(Mark, 1u << TABLE_BITS);
    }
    /* A peer may also have missed a delete from before its last heartbeat. */
    mark = MAX(mark, self->dropped.parted + 1);
    raise_in_table(self, orr_lww_hash(self, &item->name), mark);
    if (item->name.is_field) {
        raise_in_table(self, ~hash_of_key(self, &item->name), mark);
    }
}

static Mark
present_mark(const OrrLww *self)
{
    return MAX(orr_mark_of(&self->clock.last), (Mark)lww_wall_ms(self) << MARK_LOGICAL_BITS);
}

void
orr_lww_note_cleared(OrrLww *self)
{
    self->dropped.cleared = present_mark(self);
    for (guint i = 0; i < self->peers->len; i++) {
        lww_peer_at(self, i)->has_cleared = true;
    }
}

static bool
precedes_clearing(const OrrLww *self, const OrrStamp *stamp)
{
    if (orr_mark_of(stamp) > self->dropped.cleared) {
        return false;
    }
    const Peer *writer = orr_lww_find_peer(self, &stamp->node);

    return (writer == NULL || !writer->has_cleared) &&
           !orr_marks_have_surely(self->seen, stamp);
}

static bool
has_missed_clearing(const OrrLww *self, const Item *item, const OrrVersioned *news)
{
    bool found = item->digest == 0 && news->write.kind == ORR_WRITE_STRING &&
                 precedes_clearing(self, &news->write.stamp);

    for (size_t i = 0; i < news->share_count; i++) {
        const OrrCounterShare *share = &news->shares[i];

        found |= lww_counts(share) && orr_lww_find_share(&item->value, share) == NULL &&
                 precedes_clearing(self, &share->stamp);
    }
    return found;
}

/* A floor can have the marks of a fast clock that has been corrected since. */
void
orr_lww_assume_dropped(OrrLww *self, const Marks *floor)
{
    Mark now = present_mark(self);

    for (guint i = 0; i < floor->len; i++) {
        const MarkOf *entry = orr_marks_at(floor, i);

        if (!orr_id_is_none(&entry->node)) { /* An import has no deletes. */
            self->dropped.until = MAX(self->dropped.until, MIN(entry->mark, now));
        }
    }
}

/* True for a new operation whose writer may have lacked a delete of that time. An operation
 * that finds nothing here conflicts with every delete that its writer has missed: it may
 * continue a deleted sum, or have got a later stamp when a wrong clock was corrected. */
static bool
is_late(const OrrLww *self, const OrrStamp *stamp, Mark deleted, bool finds_nothing)
{
    const Peer *writer = orr_lww_find_peer(self, &stamp->node);
    bool has_missed = finds_nothing && writer != NULL && writer->has_late_writes &&
                      writer->heard_mark < deleted;

    return (has_missed || orr_mark_of(stamp) <= deleted) &&
           !orr_marks_have_surely(self->seen, stamp) &&
           (writer == NULL || !orr_marks_cover(writer->confirmed, self->floor));
}

static Mark
missed_dropped_delete(const OrrLww *self, const Item *item, const OrrVersioned *news)
{
    OrrStamp latest = orr_versioned_latest(&item->value);
    Mark deleted = last_dropped(self, &item->name);
    bool found = news->write.kind == ORR_WRITE_STRING &&
                 orr_stamp_compare(&news->write.stamp, &item->value.write.stamp) > 0 &&
                 is_late(self, &news->write.stamp, deleted, item->digest == 0);

    found |= news->expiry.expire_ms != 0 &&
             orr_stamp_compare(&news->expiry.stamp, &latest) > 0 &&
             is_late(self, &news->expiry.stamp, deleted, false);
    for (size_t i = 0; i < news->share_count; i++) {
        const OrrCounterShare *share = &news->shares[i];

        found |= lww_counts(share) && orr_lww_find_share(&item->value, share) == NULL &&
                 is_late(self, &share->stamp, deleted, true);
    }
    return found ? deleted : 0;
}

Mark
orr_lww_missed_delete(const OrrLww *self, const Item *item, const OrrVersioned *news)
{
    Mark deleted = self->dropped.was_missed || self->some_absent
                       ? missed_dropped_delete(self, item, news)
                       : 0;

    return deleted == 0 && has_missed_clearing(self, item, news) ? self->dropped.cleared
                                                                 : deleted;
}
