/* A member remembers roughly which deletes it has dropped, so that it can list the writes that
 * come too late for them.
 *
 * While all members are waited for, no write arrives after a later delete is gone, and the time
 * of the last dropped delete suffices. Once a member is absent or removed, each delete raises
 * two counters of a table instead, as in a count-min sketch (Cormode and Muthukrishnan, 2005).
 * An answer can so be too late, but never too early.
 */
#include "lww/member.h"

#define TABLE_BITS 16u

static Mark *
counter_of(const OrrLww *self, uint64_t hash, unsigned index)
{
    return &self->dropped.table[hash >> index * TABLE_BITS & ((1u << TABLE_BITS) - 1)];
}

static Mark
time_in_table(const OrrLww *self, const OrrLwwName *name)
{
    uint64_t hash;

    if (self->dropped.table == NULL) {
        return 0;
    }
    hash = orr_lww_hash(self, name);
    return MIN(*counter_of(self, hash, 0), *counter_of(self, hash, 1));
}

void
orr_lww_note_left_out(OrrLww *self, const Peer *peer)
{
    int64_t heard_ms =
        peer->heard_at == ORR_NEVER
            ? 0
            : lww_wall_ms(self) - (self->now.mono_ns - peer->heard_at) / ORR_NS_PER_MS;

    self->dropped.parted = (Mark)MAX(heard_ms, 0) << MARK_LOGICAL_BITS;
}

void
orr_lww_note_outdated(OrrLww *self, Peer *peer, bool is_outdated)
{
    self->dropped.was_missed |= is_outdated;
    if (is_outdated) {
        peer->has_late_writes |= !orr_lww_has_earlier(self, peer->seen, &peer->id, UINT64_MAX);
    } else if (peer->has_late_writes) {
        peer->has_late_writes = !orr_marks_cover(peer->confirmed, self->floor);
    }
}

void
orr_lww_note_dropped(OrrLww *self, const Item *item)
{
    OrrStamp latest = orr_versioned_latest(&item->value);
    Mark mark = orr_mark_of(&latest);
    uint64_t hash;

    if (!self->some_absent && !self->dropped.has_removed_peer) {
        self->dropped.until = MAX(self->dropped.until, mark);
        return;
    }
    if (self->dropped.table == NULL) {
        self->dropped.table = g_new0(Mark, 1u << TABLE_BITS);
    }
    hash = orr_lww_hash(self, &item->name);
    for (unsigned i = 0; i < 2; i++) {
        *counter_of(self, hash, i) = MAX(*counter_of(self, hash, i), mark);
    }
}

/* A floor can have the marks of a fast clock that has been corrected since. */
void
orr_lww_assume_dropped(OrrLww *self, const Marks *floor)
{
    Mark now =
        MAX(orr_mark_of(&self->clock.last), (Mark)lww_wall_ms(self) << MARK_LOGICAL_BITS);

    for (guint i = 0; i < floor->len; i++) {
        self->dropped.until = MAX(self->dropped.until, MIN(orr_marks_at(floor, i)->mark, now));
    }
}

/* True for a new operation whose writer may have lacked a dropped delete. */
static bool
may_be_late(const OrrLww *self, const OrrStamp *stamp)
{
    const Peer *writer = orr_lww_find_peer(self, &stamp->node);

    return !orr_marks_have(self->seen, stamp) &&
           (writer == NULL || !orr_marks_cover(writer->confirmed, self->floor));
}

/* True if the share continues a sum that this member has had and deleted, and its writer may
 * lack that delete. */
static bool
revives_sum(const OrrLww *self, const Item *item, const OrrVersioned *news,
            const OrrCounterShare *share)
{
    return orr_lww_find_share(&item->value, share) == NULL && !self->cache.evicted &&
           orr_lww_start_of(share) != 0 && orr_lww_began_within(self->seen, share) &&
           may_be_late(self, &share->stamp) &&
           (share->known_count == 0 ||
            time_in_table(self, &item->name) > orr_mark_of(&news->write.stamp));
}

/* A write conflicts with every delete that its writer has missed. Its stamp may be later than
 * these only because a wrong clock has been corrected. */
static Mark
earliest_conflict(const OrrLww *self, const Item *item, const OrrStamp *write)
{
    const Peer *writer = orr_lww_find_peer(self, &write->node);

    return writer != NULL && writer->has_late_writes && item->digest == 0
               ? MIN(orr_mark_of(write), self->dropped.parted)
               : orr_mark_of(write);
}

Mark
orr_lww_missed_delete(const OrrLww *self, const Item *item, const OrrVersioned *news)
{
    const OrrWrite *write = &news->write;
    Mark deleted = MAX(self->dropped.until, time_in_table(self, &item->name));
    bool is_late = write->kind == ORR_WRITE_STRING &&
                   earliest_conflict(self, item, &write->stamp) <= deleted &&
                   orr_stamp_compare(&write->stamp, &item->value.write.stamp) > 0 &&
                   may_be_late(self, &write->stamp);

    for (size_t i = 0; i < news->share_count && deleted != 0; i++) {
        is_late |= revives_sum(self, item, news, &news->shares[i]);
    }
    return is_late ? deleted : 0;
}
