/* The lives of a key (docs/lww.md, "Expiry").
 *
 * A deadline takes the writes before it and leaves those after it. Readers see that at once,
 * but the expired data stays stored, because a renewal may be under way. Operations remove it
 * when a new life begins, or when no renewal can arrive any more (clean.c).
 *
 * The merge itself knows nothing of lives. Where it would bring expired data back or take an
 * expiry away, the member that sees both versions corrects the result by an operation.
 */
#include "lww/member.h"

/* Notes */

OrrVersioned
orr_lww_with_note(OrrLww *self, const OrrVersioned *value, const OrrStamp *stamp, Note kind,
                  Mark mark)
{
    OrrCounterShare note = {.stamp = *stamp, .number = kind, .sum = (int64_t)mark};
    const OrrCounterShare *old = orr_lww_find_share(value, &note);
    OrrVersioned result = *value;

    if (old != NULL && (kind == NOTE_FIRST_EXPIRY || old->sum > note.sum)) {
        note.sum = old->sum;
    }
    note.known_sum = note.sum;
    return orr_merge(self->merger, value, &(OrrVersioned){.shares = &note, .share_count = 1},
                     &result) == ORR_OK
               ? result
               : *value;
}

static bool
is_note(const OrrCounterShare *share, Note kind)
{
    return share->count == 0 && share->number == kind;
}

static Mark
timely_until(const OrrVersioned *value)
{
    Mark mark = 0;

    for (size_t i = 0; i < value->share_count; i++) {
        if (is_note(&value->shares[i], NOTE_TIMELY)) {
            mark = MAX(mark, (Mark)value->shares[i].sum);
        }
    }
    return mark;
}

/* Before and after a deadline */

Mark
orr_lww_end_of(const OrrVersioned *value)
{
    OrrStamp deadline = {.wall_ms = CLAMP(orr_versioned_expire_ms(value), 1, MARK_WALL_MAX_MS)};
    OrrStamp latest = orr_versioned_latest(value);

    return MAX(MAX(orr_mark_of(&deadline) - 1, orr_mark_of(&latest)), timely_until(value));
}

/* A member of 0.2.0 writes no NOTE_TIMELY, so its stamps do not tell. */
static bool
is_after(const OrrLww *self, const OrrVersioned *value, const OrrStamp *stamp, Mark end)
{
    const Peer *writer;

    if (orr_mark_of(stamp) <= MAX(end, timely_until(value))) {
        return false;
    }
    writer = orr_lww_find_peer(self, &stamp->node);
    return writer == NULL || !writer->is_old;
}

static bool
is_own(const OrrLww *self, const OrrStamp *stamp)
{
    return orr_id_equal(&stamp->node, &self->config.self);
}

typedef struct Ends {
    Mark own; /* for the writes and increments of this member */
    Mark others;
    bool is_delete; /* The marks are those of a delete, so notes about a deadline do not count.
                     */
} Ends;

static bool
stays(const OrrLww *self, const OrrVersioned *value, const OrrStamp *stamp, Ends ends)
{
    return is_after(self, ends.is_delete ? &(OrrVersioned){0} : value, stamp,
                    is_own(self, stamp) ? ends.own : ends.others);
}

/* Takes the writes up to their end out of a value. Returns false if it has none. */
static bool
cut(OrrLww *self, OrrVersioned *value, Ends ends)
{
    GArray *shares = self->shares.rest;
    bool changed = false;

    if (value->write.kind == ORR_WRITE_STRING &&
        !stays(self, value, &value->write.stamp, ends)) {
        value->write.kind = ORR_WRITE_DELETE;
        changed = true;
    }
    g_array_set_size(shares, (guint)value->share_count); /* they may be there already */
    for (size_t i = 0; i < value->share_count; i++) {
        OrrCounterShare share = value->shares[i];

        if (lww_counts(&share) && !stays(self, value, &share.stamp, ends)) {
            share.known_count = share.count;
            share.known_sum = share.sum;
            changed = true;
        }
        g_array_index(shares, OrrCounterShare, i) = share;
    }
    orr_lww_lend_shares(shares, value);
    return changed;
}

OrrVersioned
orr_lww_after(OrrLww *self, const OrrVersioned *value, Mark end)
{
    OrrVersioned rest = *value;

    (void)cut(self, &rest, (Ends){end, end, false});
    return rest;
}

bool
orr_lww_has_next_life(OrrLww *self, const OrrVersioned *value, int64_t wall_ms)
{
    Mark end;

    if (value->share_count == 0 || !lww_is_expired(value, wall_ms)) {
        return false;
    }
    end = orr_lww_end_of(value);
    for (size_t i = 0; i < value->share_count; i++) {
        if (lww_counts(&value->shares[i]) &&
            is_after(self, value, &value->shares[i].stamp, end)) {
            return true;
        }
    }
    return false;
}

bool
orr_lww_is_live(OrrLww *self, const OrrVersioned *value, int64_t wall_ms)
{
    return orr_versioned_read(value, wall_ms).kind != ORR_READING_NONE ||
           orr_lww_has_next_life(self, value, wall_ms);
}

/* Ending a life */

static bool
has_own_data(const OrrLww *self, const OrrVersioned *value)
{
    for (size_t i = 0; i < value->share_count; i++) {
        if (lww_counts(&value->shares[i]) && is_own(self, &value->shares[i].stamp)) {
            return true;
        }
    }
    return value->write.kind == ORR_WRITE_STRING && is_own(self, &value->write.stamp);
}

static void
end_field(OrrLww *self, const Item *field, void *context)
{
    const Ends *ends = context;
    OrrVersioned rest = field->value;

    if (!cut(self, &rest, *ends)) {
        return;
    }
    /* A removal that followed the field's expiry would also take a concurrent HSET before it.
     */
    if (!lww_has_value(&rest) && orr_lww_is_set(&rest.expiry.stamp)) {
        orr_lww_remove_write(self, field, NULL);
    } else {
        orr_lww_keep_only(self, field, &rest,
                          lww_has_value(&rest) ? orr_versioned_expire_ms(&rest) : 0);
    }
}

static void
end_fields(OrrLww *self, const OrrLwwName *name, Ends ends)
{
    if (!name->is_field && orr_lww_has_fields(self, name)) {
        g_autoptr(GByteArray) names = g_byte_array_new();

        orr_lww_walk_fields(self, name, orr_lww_list_valued, names);
        orr_lww_each(self, names, end_field, &ends);
    }
}

void
orr_lww_end_fields(OrrLww *self, const OrrLwwName *name, Mark own, Mark others)
{
    end_fields(self, name, (Ends){own, others, false});
}

void
orr_lww_delete_until(OrrLww *self, const OrrLwwName *name, Mark until)
{
    Ends ends = {until, until, true};

    if (name->is_field) {
        Item field = orr_lww_read(self, name);

        end_field(self, &field, &ends);
    } else {
        end_fields(self, name, ends);
    }
}

Item
orr_lww_read_current(OrrLww *self, const OrrLwwName *name)
{
    Item item = orr_lww_read(self, name);
    OrrVersioned rest;
    Mark end;

    if (!lww_is_expired(&item.value, self->now.wall_ms)) {
        return item;
    }
    end = orr_lww_end_of(&item.value);
    if (!lww_has_value(&item.value)) {
        orr_lww_end_fields(self, name, end, end);
        item = orr_lww_read(self, name);
    }
    rest = orr_lww_after(self, &item.value, end);
    orr_lww_keep_only(self, &item, &rest, 0);
    return orr_lww_read(self, name);
}

/* Before a merge */

/* True if the write in `news` takes the expiry of `ours` away. */
static bool
overwrites(const OrrVersioned *news, const OrrVersioned *ours)
{
    OrrStamp latest = orr_versioned_latest(ours);
    int order = orr_stamp_compare(&news->write.stamp, &latest);

    return order > 0 ||
           (order == 0 && orr_stamp_compare(&news->write.removed, &ours->write.removed) > 0);
}

/* True if some increments of `ours` would count on top of the write in `news`. */
static bool
has_survivors(const OrrVersioned *ours, const OrrVersioned *news)
{
    for (size_t i = 0; i < ours->share_count; i++) {
        const OrrCounterShare *theirs = orr_lww_find_share(news, &ours->shares[i]);

        if (lww_counts(&ours->shares[i]) &&
            (theirs == NULL || theirs->known_count < ours->shares[i].count)) {
            return true;
        }
    }
    return false;
}

/* True if `news` has a later life that a merge would mix with the expired one in `ours`: by an
 * expiry that is no renewal, or by new increments in an old share. */
static bool
has_later_life(const OrrLww *self, const OrrVersioned *news, const OrrVersioned *ours, Mark end)
{
    OrrStamp latest = orr_versioned_latest(ours);
    bool new_expiry = orr_stamp_compare(&news->expiry.stamp, &latest) > 0;

    if (new_expiry && orr_mark_of(&news->expiry.stamp) <= end) {
        return false;
    }
    for (size_t i = 0; i < news->share_count; i++) {
        const OrrCounterShare *share = &news->shares[i];
        const OrrCounterShare *old = orr_lww_find_share(ours, share);

        if (is_after(self, news, &share->stamp, end) &&
            (old == NULL || orr_mark_of(&old->stamp) <= end) &&
            (new_expiry ? is_note(share, NOTE_FIRST_EXPIRY) : old != NULL && lww_counts(old))) {
            return true;
        }
    }
    return new_expiry && ours->write.kind == ORR_WRITE_STRING &&
           orr_stamp_compare(&news->write.stamp, &ours->write.stamp) < 0;
}

/* Only the writer of an expiry knows that it has not renewed it since. But it may have evicted
 * the value, or dropped one that is stable here, and then corrects nothing. */
static bool
may_end(const OrrLww *self, const OrrVersioned *expired)
{
    OrrStamp latest = orr_versioned_latest(expired);
    const Peer *writer = orr_lww_find_peer(self, &latest.node);

    return is_own(self, &latest) || (writer != NULL && writer->has_evicted) ||
           orr_marks_have(self->stable, &latest) || orr_marks_have(self->floor, &latest);
}

Mark
orr_lww_end_of_received(const OrrLww *self, const OrrVersioned *ours, const OrrVersioned *news)
{
    if (!lww_is_expired(news, self->now.wall_ms) || !lww_has_value(news) ||
        !lww_has_value(ours) || overwrites(ours, news)) {
        return 0;
    }
    Mark end = orr_lww_end_of(news);

    return may_end(self, news) && has_later_life(self, ours, news, end) ? end : 0;
}

void
orr_lww_end_before_merge(OrrLww *self, const Item *item, const OrrVersioned *news)
{
    const OrrVersioned *ours = &item->value;
    OrrStamp latest = orr_versioned_latest(ours);
    Mark written = orr_mark_of(lww_part(news, 0));
    Mark end = orr_lww_end_of(ours);

    if (!overwrites(news, ours) && !lww_has_value(ours) && lww_has_value(news) &&
        orr_stamp_compare(&news->expiry.stamp, &latest) > 0) {
        /* A string that loses against these fields could take their expiry with it. */
        orr_lww_end_fields(self, &item->name, end, end);
    } else if (!overwrites(news, ours)) {
        if (may_end(self, ours) && has_later_life(self, news, ours, end)) {
            (void)orr_lww_read_current(self, &item->name);
        }
    } else if (!lww_has_value(ours)) {
        /* A field of another member may have followed the write and overtaken it. */
        orr_lww_end_fields(self, &item->name, end, MIN(end, written));
    } else if (has_survivors(ours, news) && (written > end || has_own_data(self, ours))) {
        (void)orr_lww_read_current(self, &item->name);
    }
}

/* After a merge */

void
orr_lww_end_merged_life(OrrLww *self, const OrrLwwName *name, Mark end)
{
    Item item = orr_lww_read(self, name);
    OrrVersioned rest = item.value;

    if (!cut(self, &rest, (Ends){end, end, false})) {
        return;
    }
    /* A removal that followed the new expiry would also take a concurrent SET before that. */
    if (rest.write.kind != item.value.write.kind) {
        orr_lww_remove_write(self, &item, &rest);
    } else {
        orr_lww_pass_on(self, &item, &rest);
    }
}

typedef struct Survivors {
    const Marks *known; /* the writer of the delete had these operations before it; or NULL */
    bool found;
} Survivors;

static void
find_survivor(OrrLww *self, const Item *field, void *context)
{
    Survivors *survivors = context;

    survivors->found |=
        has_own_data(self, &field->value) &&
        (survivors->known == NULL || !orr_lww_is_within(survivors->known, &field->value));
}

/* The delete of a field can follow that of its hash: UNLINK writes it in the background, and
 * that of a third member takes another way. */
bool
orr_lww_has_surviving_field(OrrLww *self, const OrrLwwName *name, const OrrStamp *by)
{
    const Peer *writer = orr_lww_find_peer(self, &by->node);
    Survivors survivors = {0};

    if (writer != NULL && writer->incarnation == by->incarnation &&
        !orr_marks_have(writer->seen, by)) {
        survivors.known = writer->seen;
    }
    orr_lww_walk_fields(self, name, find_survivor, &survivors);
    return survivors.found;
}

/* The expiry returns with the stamp of the delete, so it loses against each later write. A new
 * life after a delete begins with such a write (writes.c), except on a member of 0.2.0. */
void
orr_lww_restore_expiry(OrrLww *self, const OrrLwwName *name, int64_t expire_ms)
{
    Item item = orr_lww_read(self, name);
    bool survives = has_own_data(self, &item.value);

    if (orr_lww_has_old_peer(self)) {
        return;
    }
    if (!name->is_field && !lww_has_value(&item.value)) {
        survives = orr_lww_has_surviving_field(self, name, &item.value.write.stamp);
    }
    if (survives) {
        orr_lww_keep_only(self, &item, &item.value, expire_ms);
    }
}
