/* A write also replaces the increments and fields that its member has evicted. */
#include "lww/blind.h"

#include "lww/host.h"
#include "wire/decimal.h"

#include <orrery/slots.h>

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

static Mark
informed_until(const OrrVersioned *value, const OrrId *member)
{
    for (size_t i = 0; i < value->share_count; i++) {
        const OrrCounterShare *note = &value->shares[i];

        if (note->count == 0 && note->number == NOTE_INFORMED &&
            orr_id_equal(&note->stamp.node, member)) {
            return (Mark)note->sum;
        }
    }
    return 0;
}

OrrStamp
orr_lww_first_increment(const OrrVersioned *value, const OrrCounterShare *share)
{
    Mark informed = informed_until(value, &share->stamp.node);
    bool applies = informed != 0 && informed < orr_mark_of(&share->stamp);
    OrrStamp first = share->stamp;

    orr_stamp_set_mark(&first, MAX(orr_lww_start_of(share), applies ? informed + 1 : 0));
    return first;
}

bool
orr_lww_replace_shares(OrrLww *self, OrrVersioned *value, ShareTest is_replaced,
                       const void *context)
{
    /* The shares of the value may be in this array already. */
    GArray *shares = g_array_set_size(self->shares.evicted, (guint)value->share_count);
    bool changed = false;

    for (size_t i = 0; i < value->share_count; i++) {
        OrrCounterShare share = value->shares[i];

        if (lww_counts(&share) && is_replaced(self, value, &share, context)) {
            share.known_count = share.count;
            share.known_sum = share.sum;
            changed = true;
        }
        g_array_index(shares, OrrCounterShare, i) = share;
    }
    orr_lww_lend_shares(shares, value);
    return changed;
}

static bool
was_evicted(const OrrLww *self, const OrrVersioned *value, const OrrCounterShare *share,
            const void *winner)
{
    const OrrVersioned *won = winner;
    Mark written = orr_mark_of(&won->write.stamp);
    OrrStamp first = orr_lww_first_increment(value, share);

    return orr_lww_find_share(won, share) == NULL &&
           (orr_mark_of(&share->stamp) <= written ||
            (orr_mark_of(&first) <= written &&
             orr_marks_have(seen_by_evicting(self, &won->write.stamp.node), &first)));
}

bool
orr_lww_replace_evicted(OrrLww *self, const OrrVersioned *won, const OrrVersioned *lost,
                        OrrVersioned *result)
{
    const OrrStamp *written = &won->write.stamp;
    /* The start of a new life has the mark of the delete before it, and replaces nothing more.
     */
    bool starts_life = orr_mark_of(written) == orr_mark_of(&lost->write.stamp) &&
                       orr_id_equal(&written->node, &lost->write.stamp.node);

    return result->share_count > 0 && seen_by_evicting(self, &written->node) != NULL &&
           !starts_life && orr_lww_replace_shares(self, result, was_evicted, won);
}

/* Blind writes. The rule above needs the writer's last heartbeat, which may be old or missing.
 * A note travels with the write. */

bool
orr_lww_stands_for_all_slots(const OrrLww *self, const OrrLwwName *head)
{
    return self->config.hash_slot_by == ORR_HASH_SLOT_BY_FIELD && !head->is_field &&
           head->slot == orr_slot_of_key(head->key);
}

/* Increments count only on top of a number, and a string removes earlier fields by itself. */
static bool
may_take_increments(const OrrWrite *write)
{
    return write->kind == ORR_WRITE_DELETE || orr_decimal_read(write->bytes, &(int64_t){0});
}

void
orr_lww_set_deleting_whole(OrrLww *lww, bool deletes_whole)
{
    lww->deletes_whole = deletes_whole;
}

void
orr_lww_set_keeping_life(OrrLww *lww, bool keeps_life)
{
    lww->keeps_life = keeps_life;
}

static Note
note_for_own_slot(const OrrLww *self, const OrrLwwName *name)
{
    return orr_lww_stands_for_all_slots(self, name) ? NOTE_BLIND_IN_SLOT : NOTE_BLIND;
}

void
orr_lww_note_blind(OrrLww *self, const Item *item, OrrVersioned *value)
{
    OrrStamp stamp = value->write.stamp;
    bool is_whole = self->deletes_whole && orr_lww_stands_for_all_slots(self, &item->name);

    if (self->cache.evicted &&
        (is_whole || (!lww_has_value(&item->value) && may_take_increments(&value->write)))) {
        *value = orr_lww_with_note(self, value, &stamp,
                                   is_whole ? NOTE_BLIND : note_for_own_slot(self, &item->name),
                                   orr_mark_of(&stamp));
    }
}

OrrVersioned
orr_lww_note_replaced_string(OrrLww *self, const Item *item, const OrrStamp *stamp,
                             const OrrVersioned *value)
{
    const OrrWrite *string = &item->value.write;

    if (item->name.is_field || may_take_increments(string) ||
        !may_take_increments(&value->write) || orr_marks_have(self->stable, &string->stamp)) {
        return *value;
    }
    /* Under the stamp of the string, the note also takes the sums that continue past it. */
    return orr_lww_with_note(
        self, value, orr_lww_same_origin(&string->stamp, stamp) ? &string->stamp : stamp,
        note_for_own_slot(self, &item->name), orr_mark_of(&string->stamp));
}

/* This member has had every write from before the confirmed heartbeats, so the note takes no
 * concurrent field that has followed the expiry. */
void
orr_lww_end_evicted_fields(OrrLww *self, const Item *head, OrrVersioned *removal)
{
    OrrStamp stamp = removal->write.removed;
    Mark end = MIN(orr_mark_of(&stamp), orr_lww_end_of(&head->value));
    Mark until = end;

    if (!self->cache.evicted || head->name.is_field || lww_has_value(&head->value)) {
        return;
    }
    for (guint i = 0; i < self->peers->len; i++) {
        int64_t before_ms = CLAMP(lww_peer_at(self, i)->confirmed_ms - 1, 0, MARK_WALL_MAX_MS);

        until = MIN(until, (Mark)before_ms << MARK_LOGICAL_BITS);
    }
    /* An eviction also waits for the earlier writes, and can be later than those heartbeats. */
    for (guint i = 0; !self->some_absent && i < self->evicted->len; i++) {
        until = MAX(until, MIN(end, orr_marks_at(self->evicted, i)->mark));
    }
    *removal = orr_lww_with_note(self, removal, &stamp, note_for_own_slot(self, &head->name),
                                 MAX(until, orr_mark_of(&removal->write.stamp)));
}

/* The mark of a note stays when its write gets an earlier stamp (skew.c). */
static Mark
noted_until(const OrrVersioned *value, Note kind)
{
    Mark mark = 0;

    for (size_t i = 0; i < value->share_count; i++) {
        if (value->shares[i].count == 0 && value->shares[i].number == kind) {
            mark = MAX(mark, (Mark)value->shares[i].sum);
        }
    }
    return MIN(mark, MAX(orr_mark_of(&value->write.stamp), orr_mark_of(&value->write.removed)));
}

Mark
orr_lww_blind_until(const OrrVersioned *value)
{
    return MAX(noted_until(value, NOTE_BLIND), noted_until(value, NOTE_BLIND_IN_SLOT));
}

bool
orr_lww_may_have_evicted(const OrrLww *self, const OrrVersioned *won, const OrrStamp *lost)
{
    return orr_lww_blind_until(won) >= orr_mark_of(lost) ||
           (!orr_lww_is_set(&won->write.replaced) &&
            seen_by_evicting(self, &won->write.stamp.node) != NULL);
}

Mark
orr_lww_blind_in_all_slots_until(const OrrVersioned *value)
{
    return noted_until(value, NOTE_BLIND);
}

static bool
precedes_blind_write(const OrrLww *self, const OrrVersioned *value,
                     const OrrCounterShare *share, const void *side)
{
    (void)self;
    (void)value;
    return orr_mark_of(&share->stamp) <= orr_lww_blind_until(side) &&
           orr_lww_find_share(side, share) == NULL;
}

void
orr_lww_replace_blindly(OrrLww *self, const OrrVersioned *side, OrrVersioned *result)
{
    if (orr_lww_blind_until(side) != 0) {
        (void)orr_lww_replace_shares(self, result, precedes_blind_write, side);
    }
}

/* A sum cannot be split. So if a member has added to a field both before the blind delete of
 * its hash and concurrently with it, the whole sum goes, as that of a counter does. */

typedef struct Sums {
    OrrStamp write;    /* This is the stamp of the delete. */
    const Marks *seen; /* Its member has had these operations; NULL: it is unknown. */
    bool is_new;       /* This member has got the delete just now. */
    GByteArray *names;
} Sums;

static Sums
sums_for(const OrrLww *self, const OrrStamp *write)
{
    const Peer *writer = orr_lww_find_peer(self, &write->node);
    bool is_own = orr_id_equal(&write->node, &self->config.self);

    return (Sums){.write = *write,
                  .seen = writer != NULL ? writer->seen
                          : is_own       ? self->seen
                                         : NULL};
}

/* True if writes have replaced all that this member has added, and it continues that sum. */
static bool
resumes_sum(const OrrVersioned *value, const OrrStamp *stamp)
{
    for (size_t i = 0; i < value->share_count; i++) {
        const OrrCounterShare *share = &value->shares[i];

        if (share->count > 1 && share->known_count + 1 == share->count &&
            orr_stamp_compare(&share->stamp, stamp) == 0) {
            return true;
        }
    }
    return false;
}

void
orr_lww_note_informed(OrrLww *self, const OrrLwwName *name, const OrrStamp *stamp,
                      OrrVersioned *value)
{
    Mark until = 0;

    if (resumes_sum(value, stamp) &&
        (self->cache.is_one || self->cache.evicted || orr_lww_backs_cache(self))) {
        until = orr_mark_of(stamp) - 1;
    } else if (name->is_field) {
        Item head = orr_lww_read_head(self, name);

        until = orr_lww_blind_until(&head.value);
    }
    if (until != 0 && until > informed_until(value, &stamp->node)) {
        *value = orr_lww_with_note(self, value, stamp, NOTE_INFORMED, until);
    }
}

/* A member that has already dropped the delete writes no note, but its heartbeats have the
 * delete. */
static bool
lacked_delete(const OrrLww *self, const Sums *sums, const OrrId *member)
{
    const Peer *peer = orr_lww_find_peer(self, member);

    if (peer == NULL) {
        return sums->is_new && orr_id_equal(member, &self->config.self);
    }
    return peer->informs && lww_is_in_reach(self, peer) &&
           !orr_marks_have(peer->seen, &sums->write);
}

/* A member that had the field has deleted it in the same millisecond as the hash. */
static bool
spans_delete(const OrrLww *self, const OrrVersioned *field, const OrrCounterShare *share,
             const void *context)
{
    const Sums *sums = context;
    Mark until = orr_mark_of(&sums->write);
    OrrStamp first = orr_lww_first_increment(field, share);

    if (share->known_count > 0 && orr_mark_of(&field->write.removed) > until) {
        return false; /* A member that still had the old part of the sum has removed it. */
    }
    return lww_counts(share) && field->write.stamp.wall_ms < sums->write.wall_ms &&
           orr_mark_of(&share->stamp) > until && orr_mark_of(&first) <= until &&
           orr_marks_have(sums->seen, &first) && lacked_delete(self, sums, &first.node);
}

static bool
has_spanning_sum(const OrrLww *self, const Sums *sums, const OrrVersioned *field)
{
    for (size_t i = 0; i < field->share_count && sums->seen != NULL; i++) {
        if (spans_delete(self, field, &field->shares[i], sums)) {
            return true;
        }
    }
    return false;
}

static void
list_spanning(OrrLww *self, const Item *field, void *context)
{
    const Sums *sums = context;

    if (has_spanning_sum(self, sums, &field->value)) {
        orr_put_name(sums->names, &field->name);
    }
}

static void
end_sum(OrrLww *self, const Item *field, void *sums)
{
    OrrVersioned rest = field->value;

    (void)orr_lww_replace_shares(self, &rest, spans_delete, sums);
    orr_lww_pass_on(self, field, &rest);
}

static OrrStamp
last_blind_write(const OrrVersioned *head)
{
    Mark until = orr_lww_blind_until(head);

    for (size_t i = 0; i < head->share_count; i++) {
        const OrrCounterShare *note = &head->shares[i];

        if (note->count == 0 &&
            (note->number == NOTE_BLIND || note->number == NOTE_BLIND_IN_SLOT) &&
            orr_mark_of(&note->stamp) == until) {
            return note->stamp;
        }
    }
    return (OrrStamp){0};
}

OrrStamp
orr_lww_new_blind_write(const OrrLww *self, const OrrVersioned *ours, const OrrVersioned *news)
{
    OrrStamp write = last_blind_write(news);

    return orr_mark_of(&write) > orr_lww_blind_until(ours) &&
                   !orr_marks_have(self->seen, &write)
               ? write
               : (OrrStamp){0};
}

static Sums
find_sums(OrrLww *self, const OrrLwwName *hash, const OrrStamp *write)
{
    Sums sums = sums_for(self, write);

    sums.is_new = true;
    sums.names = g_byte_array_new();
    if (sums.seen != NULL && self->last_increment > orr_mark_of(write)) {
        orr_lww_walk_fields(self, hash, list_spanning, &sums);
    }
    return sums;
}

bool
orr_lww_has_evicted_sums(OrrLww *self, const OrrLwwName *hash, const OrrStamp *write)
{
    g_autoptr(GByteArray) names = find_sums(self, hash, write).names;

    return names->len > 0;
}

void
orr_lww_end_evicted_sums(OrrLww *self, const OrrLwwName *hash, const OrrStamp *write)
{
    Sums sums = find_sums(self, hash, write);

    orr_lww_each(self, sums.names, end_sum, &sums);
    g_byte_array_unref(sums.names);
}

void
orr_lww_clear_late_field(OrrLww *self, const OrrLwwName *name, bool has_new_sum)
{
    Item item = orr_lww_read_head(self, name);
    Mark until = orr_lww_blind_until(&item.value);

    if (until == 0) {
        return;
    }
    OrrStamp write = last_blind_write(&item.value);
    Sums sums = sums_for(self, &write);

    item = orr_lww_read(self, name);
    if (has_new_sum && has_spanning_sum(self, &sums, &item.value)) {
        end_sum(self, &item, &sums);
        item = orr_lww_read(self, name);
    }
    if (lww_has_value(&item.value) && lww_last_write(&item.value) <= until) {
        orr_lww_remove(self, &item, NULL);
    } else {
        orr_lww_delete_until(self, name, until);
    }
}
