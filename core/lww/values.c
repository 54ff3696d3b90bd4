/* Merging the items of other members, and listing conflicts. */
#include "lww/blind.h"
#include "lww/evict.h"
#include "lww/spread.h"
#include "wire/decimal.h"

#include <orrery/slots.h>

#define NUMBER_TEXT_SIZE 24u

bool
orr_lww_is_within(const Marks *marks, const OrrVersioned *value)
{
    for (size_t i = 0; i < lww_part_count(value); i++) {
        if (orr_lww_is_set(lww_part(value, i)) && !orr_marks_have(marks, lww_part(value, i))) {
            return false;
        }
    }
    return true;
}

bool
orr_lww_has_seen(const OrrLww *lww, const OrrStamp *operation)
{
    return orr_marks_have(lww->seen, operation);
}

void
orr_lww_note_shown(OrrLww *self, const OrrVersioned *value)
{
    for (size_t i = 0; i < lww_part_count(value); i++) {
        if (orr_lww_is_set(lww_part(value, i)) &&
            !orr_marks_have(self->seen, lww_part(value, i))) {
            orr_marks_raise(self->shown, orr_marks_entry(lww_part(value, i)));
        }
    }
}

/* Dropped deletes */

/* True if the share has increments that a member with `seen` has had, or may have had. */
static bool
began_within(const Marks *seen, const OrrVersioned *value, const OrrCounterShare *share)
{
    OrrStamp first = orr_lww_first_increment(value, share);

    return lww_counts(share) && orr_marks_have(seen, &first);
}

/* A member that has seen an operation holds it or a later one, unless it has dropped a delete.
 */
OrrVersioned
orr_lww_without_dropped(const OrrLww *self, const OrrVersioned *value, const OrrVersioned *held,
                        const Marks *seen, GArray *shares)
{
    OrrStamp latest = orr_versioned_latest(held);
    OrrVersioned rest = *value;
    Mark expired = 0;
    /* A sum cannot be split, and the delete of its old part may be gone. */
    bool forgets =
        (self->cache.is_one || self->forgets_sums) && orr_marks_have(seen, lww_part(value, 0));

    if (orr_marks_have_surely(seen, lww_part(value, 0)) &&
        orr_stamp_compare(lww_part(held, 0), lww_part(value, 0)) != 0) {
        rest.write = (OrrWrite){0};
    }
    if (orr_marks_have_surely(seen, &value->expiry.stamp) &&
        orr_stamp_compare(&latest, &value->expiry.stamp) < 0) {
        rest.expiry = (OrrNewExpiry){0};
    }
    /* Expired increments must not join a new life. */
    if (lww_is_expired(value, self->now.wall_ms) && lww_has_value(held) &&
        orr_versioned_expire_ms(&rest) == 0) {
        expired = orr_lww_end_of(value);
    }
    g_array_set_size(shares, 0);
    for (size_t i = 0; i < value->share_count; i++) {
        const OrrCounterShare *share = &value->shares[i];
        bool is_old = (lww_counts(share) && orr_mark_of(&share->stamp) <= expired) ||
                      orr_marks_have(seen, &share->stamp) ||
                      (forgets && began_within(seen, value, share));

        if (!is_old || orr_lww_find_share(held, share) != NULL) {
            g_array_append_vals(shares, share, 1);
        }
    }
    orr_lww_lend_shares(shares, &rest);
    /* Increments that stay keep their expiry, unless they join a new life. */
    if (lww_has_value(&rest) && !lww_has_value(held) && orr_versioned_expire_ms(&rest) == 0 &&
        orr_versioned_expire_ms(value) != 0) {
        rest.expiry =
            (OrrNewExpiry){orr_versioned_latest(value), orr_versioned_expire_ms(value)};
    }
    return rest;
}

/* True if the writer of `next` is a member that has not confirmed an operation. That may be
 * stable all the same, since the member was absent. After a restart its heartbeat tells that. A
 * fetch can come earlier, and then the stored list of current peers decides. */
static bool
has_missed(const OrrLww *self, const OrrStamp *next, const OrrStamp *operation)
{
    const Peer *writer = orr_lww_find_peer(self, &next->node);

    if (writer == NULL) {
        return false;
    }
    if (writer->confirmed_ms != 0 || writer->was_absent) {
        return !orr_marks_have(writer->confirmed, operation);
    }
    return writer->incarnation != 0 ? !orr_marks_have(writer->seen, operation)
                                    : lww_was_stale_at_start(self, writer);
}

/* True if `dead` is a delete or an expired value that all members have had, and `next` began
 * after one of them had dropped it. Then they do not conflict, and `next` inherits no expiry.
 */
static bool
is_outlived(OrrLww *self, const OrrLwwName *name, const OrrVersioned *dead,
            const OrrVersioned *next)
{
    OrrStamp latest = orr_versioned_latest(dead);

    if (orr_lww_is_live(self, dead, self->now.wall_ms) ||
        (orr_lww_is_set(&next->write.stamp) &&
         orr_stamp_compare(&next->write.stamp, &latest) <= 0) ||
        (orr_lww_is_set(&next->expiry.stamp) &&
         orr_stamp_compare(&next->expiry.stamp, &latest) <= 0) ||
        !(orr_lww_is_within(self->floor, dead) || orr_lww_is_within(self->stable, dead))) {
        return false;
    }
    for (size_t i = 0; i < lww_part_count(next); i++) {
        if (has_missed(self, lww_part(next, i), lww_part(dead, 0)) ||
            has_missed(self, lww_part(next, i), &dead->expiry.stamp)) {
            return false;
        }
    }
    for (size_t i = 0; i < dead->share_count; i++) {
        if (dead->shares[i].count > 0 && orr_lww_find_share(next, &dead->shares[i]) != NULL) {
            return false;
        }
    }
    /* the expiry of a hash has no value either, but it is no delete */
    return name->is_field || lww_has_value(dead) || lww_has_value(next) ||
           orr_versioned_expire_ms(dead) == 0;
}

/* Conflicts */

static OrrConflictSide
side_of(const OrrWrite *write)
{
    return (OrrConflictSide){write->stamp, write->kind, write->bytes};
}

/* An imported or damaged value is no write of a member. */
static void
list(OrrLww *self, const OrrLwwName *name, OrrConflict conflict)
{
    conflict.key = name->key;
    conflict.is_field = name->is_field;
    conflict.field = name->field;
    if (orr_id_is_none(&conflict.lost.stamp.node) ||
        ORR_PLANTED(&self->config, LEDGER_SILENT) ||
        orr_conflicts_add(self->conflicts, &conflict) != ORR_OK) {
        return;
    }
    if (self->config.sink.conflict != NULL) {
        self->config.sink.conflict(self->config.sink.context, &conflict);
    }
    if (self->on_listed != NULL) {
        self->on_listed(self->watch_context);
    }
}

static bool
is_conflict(const OrrLww *self, const OrrMergeVerdict *verdict, const OrrWrite *won)
{
    const OrrWrite *lost = &verdict->lost;

    if (verdict->relation != ORR_MERGE_CONCURRENT || orr_lww_is_set(&lost->removed) ||
        (lost->kind == ORR_WRITE_DELETE && won->kind == ORR_WRITE_DELETE)) {
        return false;
    }
    if (verdict->first_won) {
        return !orr_marks_have(self->seen, &lost->stamp); /* or else it was settled before */
    }
    /* The writer had the loser, and has evicted it. */
    return orr_lww_is_set(&won->replaced) || has_missed(self, &won->stamp, &lost->stamp) ||
           !orr_marks_have(self->stable, &lost->stamp);
}

/* Increments do not count on top of a text. */
static void
list_hidden_increments(OrrLww *self, const OrrLwwName *name, const OrrVersioned *result)
{
    for (size_t i = 0; i < result->share_count; i++) {
        const OrrCounterShare *share = &result->shares[i];
        char text[24];

        if (share->count != share->known_count) {
            g_snprintf(text, sizeof text, "%+" G_GINT64_FORMAT,
                       (int64_t)((uint64_t)share->sum - (uint64_t)share->known_sum));
            list(self, name,
                 (OrrConflict){
                     .lost = {share->stamp, ORR_WRITE_STRING, orr_bytes_of_string(text)},
                     .won = side_of(&result->write),
                     .reason = ORR_MERGE_TYPE,
                     .certain = true});
        }
    }
}

/* The writer of an expiry had another value than the string that wins. If that expiry ends the
 * string sooner, it acts as a concurrent delete. A new incarnation makes no other value. */
static void
list_shortened(OrrLww *self, const OrrLwwName *name, const OrrVersioned *won,
               const OrrVersioned *other)
{
    const OrrStamp *replaced = &other->write.stamp;
    const OrrNewExpiry *expiry = &other->expiry;
    OrrStamp latest = orr_versioned_latest(won);
    int64_t expire_ms = orr_versioned_expire_ms(won);

    if (won->write.kind == ORR_WRITE_STRING &&
        (orr_mark_of(replaced) != orr_mark_of(&won->write.stamp) ||
         !orr_id_equal(&replaced->node, &won->write.stamp.node)) &&
        expiry->expire_ms != 0 && orr_stamp_compare(&expiry->stamp, &latest) > 0 &&
        (expire_ms == 0 || expiry->expire_ms < expire_ms)) {
        list(self, name,
             (OrrConflict){.lost = side_of(&won->write),
                           .won = {expiry->stamp, ORR_WRITE_DELETE, ORR_BYTES_EMPTY},
                           .reason = ORR_MERGE_DEADLINE,
                           .certain = true});
    }
}

/* True if a writer may have deleted an item in a way that this member never hears of. */
static bool
may_lack_delete(const OrrLww *self)
{
    return !self->settled || orr_lww_is_rebuilding(self);
}

/* True if a delete between the two writes may have been dropped. A delete stays while it is the
 * only record of a peer's write, but it does not stay for the write of a forgotten member. */
static bool
may_have_dropped_delete(const OrrLww *self, const OrrStamp *lost)
{
    const Peer *writer = orr_lww_find_peer(self, &lost->node);

    if (writer != NULL && writer->known_ms < lost->wall_ms) {
        return false;
    }
    for (guint i = 0; i < self->floor->len; i++) {
        if (orr_marks_at(self->floor, i)->mark > orr_mark_of(lost)) {
            return true;
        }
    }
    return false;
}

static void
list_conflicts(OrrLww *self, const OrrLwwName *name, const OrrVersioned *result)
{
    const OrrMergeVerdict *verdict = orr_merge_verdict(self->merger);

    if (verdict != NULL && is_conflict(self, verdict, &result->write)) {
        list(self, name,
             (OrrConflict){
                 .lost = side_of(&verdict->lost),
                 .won = side_of(&result->write),
                 .reason = verdict->reason,
                 .certain =
                     verdict->first_won
                         ? !may_have_dropped_delete(self, &verdict->lost.stamp) &&
                               !orr_lww_may_have_evicted(self, result, &verdict->lost.stamp)
                         : !may_lack_delete(self)});
    }
    if (result->share_count > 0 && orr_versioned_read(result, -1).kind == ORR_READING_STRING) {
        list_hidden_increments(self, name, result);
    }
}

/* A string against a hash */

/* The value with the stamp of the last write or increment that is part of it. `text` is room
 * for a count. */
static OrrConflictSide
last_of(const OrrVersioned *value, uint8_t *text)
{
    OrrConflictSide side = {.kind = ORR_WRITE_STRING, .value = value->write.bytes};
    OrrReading reading = orr_versioned_read(value, -1);

    if (value->write.kind == ORR_WRITE_STRING) {
        side.stamp = value->write.stamp;
    }
    for (size_t i = 0; i < value->share_count; i++) {
        if (lww_counts(&value->shares[i]) &&
            orr_stamp_compare(&value->shares[i].stamp, &side.stamp) > 0) {
            side.stamp = value->shares[i].stamp;
        }
    }
    if (reading.kind == ORR_READING_NUMBER) {
        side.value = orr_bytes(text, orr_decimal_write(reading.number, text));
    }
    return side;
}

typedef struct Contest {
    bool string_lost;
    bool hash_expires; /* the expiry of the key is from the writer of a field that stays */
} Contest;

static void
contest_field(OrrLww *self, const Item *field, void *context)
{
    Contest *contest = context;
    uint8_t texts[2][NUMBER_TEXT_SIZE];
    Item head = orr_lww_read_head(self, &field->name);
    OrrConflictSide of_string = last_of(&head.value, texts[0]);
    OrrConflictSide of_field = last_of(&field->value, texts[1]);
    /* An earlier contest has moved the expiry into its removal. */
    OrrStamp expiry_set = head.value.write.kind == ORR_WRITE_STRING
                              ? head.value.expiry.stamp
                              : orr_versioned_latest(&head.value);

    if (orr_stamp_compare(&of_field.stamp, &of_string.stamp) > 0) {
        list(self, &head.name,
             (OrrConflict){.lost = of_string, .won = of_field, .reason = ORR_MERGE_TYPE});
        contest->string_lost = true;
        contest->hash_expires |= orr_id_equal(&expiry_set.node, &of_field.stamp.node);
    } else {
        list(self, &field->name,
             (OrrConflict){.lost = of_field, .won = of_string, .reason = ORR_MERGE_CLEARED});
        orr_lww_remove(self, field, NULL);
    }
}

/* The item has got a value. If its key is now a string and a hash, the loser is removed by an
 * operation. So it stays away when the winner is deleted. */
static void
settle_type(OrrLww *self, const OrrLwwName *name)
{
    g_autoptr(GByteArray) names = NULL;
    Contest contest = {false, false};
    Item head;

    if (!name->is_field && !orr_lww_has_live_field(self, name, -1)) {
        return;
    }
    head = orr_lww_read_head(self, name);
    if (!lww_has_value(&head.value)) {
        return;
    }
    names = g_byte_array_new();
    orr_lww_walk_fields(self, name, orr_lww_list_valued, names);
    orr_lww_each(self, names, contest_field, &contest);
    if (contest.string_lost) {
        head = orr_lww_read(self, &head.name);
        OrrVersioned rest = orr_lww_after(self, &head.value, UINT64_MAX);

        orr_lww_keep_only(self, &head, &rest,
                          contest.hash_expires ? orr_versioned_expire_ms(&head.value) : 0);
    }
    orr_lww_show_key(self, name);
}

/* Merging */

/* The value stays, since nobody knows any more whether the delete was of this item. */
static void
list_missed_delete(OrrLww *self, const Item *item, const OrrVersioned *news)
{
    Mark deleted = orr_lww_missed_delete(self, item, news);

    if (deleted != 0) {
        uint8_t text[NUMBER_TEXT_SIZE];
        OrrConflict conflict = {.lost = {.stamp = self->clock.last, .kind = ORR_WRITE_DELETE},
                                .won = last_of(news, text),
                                .reason = ORR_MERGE_DROPPED};

        if (!lww_has_value(news)) {
            conflict.won =
                (OrrConflictSide){news->expiry.stamp, ORR_WRITE_DELETE, ORR_BYTES_EMPTY};
        }
        orr_stamp_set_mark(&conflict.lost.stamp, deleted);
        list(self, &item->name, conflict);
    }
}

static bool
is_ignored(OrrLww *self, const Item *item, const OrrVersioned *news, const Source *source)
{
    if (ORR_PLANTED(&self->config, TIES_BY_ARRIVAL) &&
        item->value.write.stamp.wall_ms == news->write.stamp.wall_ms &&
        !orr_lww_same_origin(&item->value.write.stamp, &news->write.stamp)) {
        return true;
    }
    if (!source->wanted && item->digest == 0 && !orr_lww_has_room_for(self, item->name.key) &&
        orr_lww_is_within(self->seen, news) && !orr_lww_has_live_field(self, &item->name, -1) &&
        !orr_lww_awaits_fields(self, item->name.key)) {
        orr_lww_forget_refills(self);
        return true; /* evicted */
    }
    /* The sender may not know yet that all members have had this expired value, and would mix
     * it with the next life. So the member that has evicted it takes it back, and ends it. */
    if (source->wanted && self->cache.evicted && item->digest == 0 && lww_has_value(news) &&
        !orr_lww_is_within(self->floor, news)) {
        return false;
    }
    return is_outlived(self, &item->name, news, &item->value);
}

/* The corrections that a merge needs, as operations of this member. */
typedef struct Sequel {
    bool replaced; /* increments that the winner had evicted, or did not know */
    bool repeats;  /* must_repeat() */
    Mark cleared;  /* fields up to this mark, likewise */
    Mark cleared_in_all_slots;
    OrrStamp blind;    /* See orr_lww_new_blind_write(). */
    Mark old_life_end; /* See orr_lww_end_of_received(). */
    int64_t lost_expire_ms;
    bool valued;       /* the item has got a value */
    bool has_new_sum;  /* The item has got a share that it lacked. */
    bool has_new_base; /* Its increments now count on top of another write. */
} Sequel;

static void
clear_fields(OrrLww *self, const OrrLwwName *name, const Sequel *sequel, Mark until)
{
    orr_lww_end_evicted_sums(self, name, &sequel->blind);
    if (!orr_lww_purge(self, name, NULL, until)) {
        orr_lww_delete_until(self, name, until);
    }
}

static void
clear_evicted(OrrLww *self, const OrrLwwName *name, const Sequel *sequel)
{
    OrrLwwName part = *name;

    if (!orr_lww_stands_for_all_slots(self, name)) {
        clear_fields(self, name, sequel, sequel->cleared);
        return;
    }
    for (uint32_t slot = orr_lww_spread_next(self, name->key, 0); slot < ORR_SLOT_COUNT;
         slot = orr_lww_spread_next(self, name->key, slot + 1)) {
        Mark until = slot == name->slot ? sequel->cleared : sequel->cleared_in_all_slots;

        part.slot = (uint16_t)slot;
        if (until != 0 && orr_lww_has_fields(self, &part)) {
            clear_fields(self, &part, sequel, until);
        }
    }
}

static void
follow_merge(OrrLww *self, const OrrLwwName *name, const Sequel *sequel)
{
    orr_lww_purge_item(self, name); /* an evicted one may have come back */
    if (sequel->old_life_end != 0) {
        orr_lww_end_merged_life(self, name, sequel->old_life_end);
    }
    if (sequel->replaced || sequel->repeats) {
        Item item = orr_lww_read(self, name);

        orr_lww_pass_on(self, &item, &item.value);
    }
    if (sequel->cleared != 0 && !name->is_field) {
        clear_evicted(self, name, sequel);
    }
    if ((sequel->valued || sequel->has_new_sum || sequel->has_new_base) && name->is_field) {
        orr_lww_clear_late_field(self, name, sequel->has_new_sum);
    }
    if (sequel->lost_expire_ms != 0) {
        orr_lww_restore_expiry(self, name, sequel->lost_expire_ms);
    }
    if (sequel->valued) {
        settle_type(self, name);
    }
}

/* True if the losing write has replaced increments that the winner did not know as replaced.
 * The result has no stamp of the loser, so nothing would keep it until all members have that
 * news. */
static bool
replaces_more(const OrrVersioned *lost, const OrrVersioned *won)
{
    for (size_t i = 0; i < lost->share_count; i++) {
        const OrrCounterShare *known = orr_lww_find_share(won, &lost->shares[i]);

        if (lost->shares[i].known_count > (known != NULL ? known->known_count : 0)) {
            return true;
        }
    }
    return false;
}

static bool
has_new_sum(const OrrVersioned *ours, const OrrVersioned *result)
{
    for (size_t i = 0; i < result->share_count; i++) {
        if (lww_counts(&result->shares[i]) &&
            orr_lww_find_share(ours, &result->shares[i]) == NULL) {
            return true;
        }
    }
    return false;
}

/* True if a delete or an expired value wins over a write of a member that was absent. The
 * others may have dropped it, and would keep that write. */
static bool
must_repeat(OrrLww *self, const OrrVersioned *won, const OrrVersioned *lost)
{
    return orr_lww_is_within(self->floor, won) && !orr_lww_is_within(self->seen, lost) &&
           !orr_lww_is_live(self, won, self->now.wall_ms);
}

/* True if the merge applies a PERSIST to a hash. A policy that has evicted its fields for their
 * expiry must have them again. */
static bool
persists_hash(const Item *item, const OrrVersioned *result)
{
    return !item->name.is_field && !lww_has_value(result) &&
           orr_versioned_expire_ms(result) == 0 &&
           orr_stamp_compare(&result->expiry.stamp, &item->value.expiry.stamp) > 0;
}

static OrrStatus
merge_values(OrrLww *self, const Item *item, const OrrVersioned *ours, const OrrVersioned *news,
             const Source *source)
{
    const OrrLwwName *name = &item->name;
    int order = orr_stamp_compare(&news->write.stamp, &ours->write.stamp);
    const OrrVersioned *won = order > 0 ? news : ours;
    const OrrVersioned *lost = order > 0 ? ours : news;
    const Peer *mate = source->peer != NULL ? source->peer : source->mate;
    Sequel sequel = {0};
    OrrVersioned result;

    if (orr_merge(self->merger, ours, news, &result) != ORR_OK) {
        return ORR_MALFORMED;
    }
    sequel.replaced = order != 0 && orr_lww_replace_evicted(self, won, lost, &result);
    sequel.replaced |= order != 0 && replaces_more(lost, won);
    orr_lww_replace_blindly(self, ours, &result);
    orr_lww_replace_blindly(self, news, &result);
    if (orr_lww_blind_in_all_slots_until(news) > orr_lww_blind_in_all_slots_until(ours)) {
        sequel.cleared_in_all_slots = orr_lww_blind_in_all_slots_until(news);
    }
    if (orr_lww_blind_until(news) > orr_lww_blind_until(ours) ||
        sequel.cleared_in_all_slots != 0) {
        sequel.cleared = orr_lww_blind_until(news);
        sequel.blind = orr_lww_new_blind_write(self, ours, news);
    }
    sequel.old_life_end = orr_lww_end_of_received(self, ours, news);
    sequel.repeats = order < 0 && must_repeat(self, ours, news);
    list_conflicts(self, name, &result);
    list_shortened(self, name, won, lost);
    list_missed_delete(self, item, news);
    orr_lww_note_shown(self, news);
    sequel.valued = lww_has_value(&result) && !lww_has_value(&item->value);
    sequel.has_new_sum = has_new_sum(ours, &result);
    sequel.has_new_base = lww_has_value(&result) && order > 0 && ours->share_count > 0;
    if (lww_is_deleted(&result) && !lww_is_expired(&item->value, self->now.wall_ms)) {
        sequel.lost_expire_ms = orr_versioned_expire_ms(&item->value);
    }
    if (self->cache.evicted && self->cache.on_part != NULL && mate != NULL &&
        ((sequel.valued && name->is_field) || persists_hash(item, &result)) &&
        !orr_lww_has_live_field(self, name, -1)) {
        orr_lww_begin_part(self, &mate->id, name);
    }
    (void)orr_lww_put(self, item, &result, ORR_LWW_MERGED);
    self->cache.begins_part = false;
    follow_merge(self, name, &sequel);
    return ORR_OK;
}

/* True if `news` is the delete of a hash that would give own fields its expiry back, or take
 * their sums for evicted. Both are wrong if the deletes of these fields are still to come. */
static bool
must_follow_fields(OrrLww *self, const Item *item, const OrrVersioned *news)
{
    OrrStamp blind;

    if (item->name.is_field || !lww_is_deleted(news) || lww_has_value(&item->value)) {
        return false;
    }
    blind = orr_lww_new_blind_write(self, &item->value, news);
    return (orr_lww_is_set(&blind) && orr_lww_has_evicted_sums(self, &item->name, &blind)) ||
           (orr_versioned_expire_ms(&item->value) > self->now.wall_ms &&
            orr_lww_has_surviving_field(self, &item->name, &news->write.stamp));
}

static OrrStatus
merge_item(OrrLww *self, const OrrLwwName *name, const OrrVersioned *received,
           const Source *source)
{
    Item item = orr_lww_read(self, name);
    OrrVersioned news = *received;
    OrrVersioned ours;

    if (source->postponed != NULL && must_follow_fields(self, &item, received)) {
        orr_put_name(source->postponed, name);
        orr_put_versioned(source->postponed, received);
        return ORR_OK;
    }
    if (source->outdated) {
        news = orr_lww_without_dropped(self, received, &item.value, self->seen,
                                       self->shares.theirs);
    }
    if (source->rebuild == NULL && is_ignored(self, &item, &news, source)) {
        return ORR_OK;
    }
    if (lww_is_expired(&item.value, self->now.wall_ms) &&
        !is_outlived(self, name, &item.value, &news)) {
        orr_lww_end_before_merge(self, &item, &news);
        item = orr_lww_read(self, name);
    }
    ours = source->rebuild == NULL
               ? item.value
               : orr_lww_without_dropped(self, &item.value, received, source->rebuild,
                                         self->shares.ours);
    /* A rebuild can come before the source's first heartbeat, but says what the source has had.
     */
    if (item.digest != 0 && is_outlived(self, name, &ours, &news) &&
        (source->rebuild == NULL || orr_lww_is_within(source->rebuild, &ours))) {
        ours = (OrrVersioned){0};
    }
    return merge_values(self, &item, &ours, &news, source);
}

OrrStatus
orr_lww_merge_in(OrrLww *self, OrrLwwReader *reader, const Source *source, OrrLwwName *name)
{
    OrrVersioned news;

    *name = orr_get_name(reader);
    news = orr_get_versioned(reader, self->shares.received);
    if (reader->failed || !orr_lww_fits(name, news.write.bytes)) {
        return ORR_MALFORMED;
    }
    orr_lww_purge_item(self, name);
    if (!orr_lww_accept(self, source->peer, &news)) {
        return ORR_REFUSED;
    }
    if (source->is_stream && name->is_field && lww_has_value(&news)) {
        orr_lww_follow_drop(self, name, source->peer, lww_last_write(&news));
    }
    return merge_item(self, name, &news, source);
}

OrrStatus
orr_lww_merge_postponed(OrrLww *self, const Source *source)
{
    OrrLwwReader reader = {.rest = orr_lww_bytes(source->postponed)};
    Source at_once = *source;
    OrrStatus status = ORR_OK;

    at_once.postponed = NULL;
    while (status == ORR_OK && reader.rest.size > 0) {
        OrrLwwName name;

        status = orr_lww_merge_in(self, &reader, &at_once, &name);
    }
    return status;
}
