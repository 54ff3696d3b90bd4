/* Wrong clocks: measuring them, refusing their stamps, and giving new ones.
 *
 * A member replaces only stamps that no other member has. Otherwise an old value there would
 * win over the write that replaced it here. So after a refusal the member sends no more items,
 * and waits until each peer has said what it has accepted. Stamps that a silent peer may have
 * become firm instead: all members accept them, however far ahead they are. */
#include "lww/member.h"
#include "placement/bits.h"

#include <orrery/slots.h>

#define ROUND_TRIP_MAX_NS (2 * ORR_NS_PER_S) /* slower answers measure only the network */
#define PEERS_MEASURED 64u
#define READING_AGE_MAX_NS (60 * ORR_NS_PER_S)

/* Clocks */

int64_t
orr_lww_peer_ahead_ms(const OrrLww *self, const Peer *peer)
{
    return peer->clock_known
               ? peer->clock_ms + self->now.mono_ns / ORR_NS_PER_MS - self->now.wall_ms
               : 0;
}

static bool
has_old_reading(const OrrLww *self, const Peer *peer)
{
    return peer->heard_at == ORR_NEVER ||
           self->now.mono_ns - peer->heard_at > READING_AGE_MAX_NS;
}

/* Old readings all follow this host's monotonic clock, which drifts. So they must not outvote
 * the clocks that still run. */
static size_t
count_votes_of_old_readings(const OrrLww *self)
{
    size_t recent = 0;

    for (guint i = 0; i < self->peers->len; i++) {
        const Peer *peer = lww_peer_at(self, i);

        recent += peer->clock_known && !has_old_reading(self, peer);
    }
    return recent > 0 ? MIN(recent, PEERS_MEASURED / 2) : PEERS_MEASURED;
}

/* Of two clocks in the middle the earlier one counts: stamps can follow a clock that is too
 * slow, but one that is too fast spoils them for as long as it was ahead. */
void
orr_lww_correct_clock(OrrLww *self)
{
    int64_t sorted[PEERS_MEASURED + 1] = {0}; /* our own is 0 */
    size_t count = 1;
    size_t old_votes = count_votes_of_old_readings(self);

    for (guint i = 0; i < self->peers->len && count <= PEERS_MEASURED; i++) {
        const Peer *peer = lww_peer_at(self, i);
        int64_t ahead_ms = orr_lww_peer_ahead_ms(self, peer);
        size_t at = count;

        if (!peer->clock_known || (has_old_reading(self, peer) && old_votes == 0)) {
            continue;
        }
        old_votes -= has_old_reading(self, peer);
        if (ABS(ahead_ms) <= self->clock.ahead_max_ms / 2 + peer->clock_error_ms) {
            ahead_ms = 0;
        } else { /* A heartbeat that has waited, as during a pause, must not add its delay. */
            ahead_ms += ahead_ms < 0 ? peer->clock_error_ms : -peer->clock_error_ms;
        }
        for (count++; at > 0 && sorted[at - 1] > ahead_ms; at--) {
            sorted[at] = sorted[at - 1];
        }
        sorted[at] = ahead_ms;
    }
    self->clock_ahead_ms =
        ORR_PLANTED(&self->config, WALL_CLOCK_ONLY) ? 0 : -sorted[(count - 1) / 2];
}

void
orr_lww_measure(OrrLww *self, Peer *peer, int64_t its_wall_ms, OrrTime round_trip_ns)
{
    /* below 0 if the two monotonic clocks drift apart */
    if (ABS(round_trip_ns) <= ROUND_TRIP_MAX_NS) {
        peer->clock_error_ms = MAX(round_trip_ns, 0) / 2 / ORR_NS_PER_MS;
        peer->clock_ms = its_wall_ms + peer->clock_error_ms - self->now.mono_ns / ORR_NS_PER_MS;
        peer->clock_known = true;
    }
    orr_lww_correct_clock(self);
}

/* Refusing */

void
orr_lww_raise_firm(OrrLww *self, Mark firm)
{
    if (orr_mark_ms(firm) <= MARK_WALL_MAX_MS) {
        self->firm = MAX(self->firm, firm);
        orr_stamp_set_mark(&self->clock.last, MAX(orr_mark_of(&self->clock.last), self->firm));
    }
}

/* The latest time that a stamp may have. A stamp that two members have cannot be taken back, so
 * all accept it, also after their clocks were set back. */
static int64_t
limit_ms(const OrrLww *self)
{
    return MAX(lww_wall_ms(self), orr_mark_ms(self->firm)) + self->clock.ahead_max_ms;
}

/* Earlier releases have stored increments and removals with any stamp, and nobody would replace
 * those. So such a stamp counts only if it is of the sender's present incarnation. */
static OrrStamp
latest_stamp(const OrrVersioned *value, const Peer *sender)
{
    OrrStamp latest = orr_versioned_latest(value);

    for (size_t i = 0; i < lww_part_count(value) && sender != NULL; i++) {
        const OrrStamp *part = lww_part(value, i);

        if (orr_id_equal(&part->node, &sender->id) &&
            part->incarnation >= sender->incarnation && orr_stamp_compare(part, &latest) > 0) {
            latest = *part;
        }
    }
    return latest;
}

bool
orr_lww_accept(OrrLww *self, Peer *peer, const OrrVersioned *value)
{
    OrrStamp stamp = latest_stamp(value, peer);

    if (stamp.wall_ms <= limit_ms(self) || ORR_PLANTED(&self->config, WALL_CLOCK_ONLY)) {
        orr_lww_raise_firm(self, orr_mark_of(&stamp));
        return true;
    }
    self->view.refused++;
    if (peer != NULL) {
        peer->refused++;
        peer->refusing = true;
        self->beat_at = MIN(self->beat_at, self->now.mono_ns + BEAT_NS / 10);
    }
    return false;
}

/* New stamps */

typedef struct Restamp {
    int64_t limit_ms;     /* later stamps are replaced */
    uint64_t incarnation; /* and all of this one; 0: none */
    Mark kept;            /* the latest stamp that stays */
    GByteArray *names;
    GArray *wrong; /* of Wrong */
} Restamp;

/* An item with a wrong stamp. */
typedef struct Wrong {
    Mark written;
    guint name_at; /* in Restamp.names */
    guint name_size;
} Wrong;

static bool
is_outgrown(const OrrLww *self, const Restamp *restamp, const OrrStamp *stamp)
{
    return stamp->incarnation == restamp->incarnation &&
           orr_id_equal(&stamp->node, &self->config.self);
}

static bool
is_wrong(const OrrLww *self, const Restamp *restamp, const OrrStamp *stamp)
{
    return stamp->wall_ms > restamp->limit_ms || is_outgrown(self, restamp, stamp);
}

static bool
is_own_wrong(const OrrLww *self, const Restamp *restamp, const OrrStamp *stamp)
{
    return orr_id_equal(&stamp->node, &self->config.self) && is_wrong(self, restamp, stamp);
}

/* The time of the write, or of a later increment that gets a new stamp. */
static Mark
last_change(const OrrLww *self, const Restamp *restamp, const OrrVersioned *value)
{
    Mark last = orr_mark_of(&value->write.stamp);

    for (size_t i = 0; i < value->share_count; i++) {
        if (value->shares[i].count > 0 &&
            is_own_wrong(self, restamp, &value->shares[i].stamp)) {
            last = MAX(last, orr_mark_of(&value->shares[i].stamp));
        }
    }
    return last;
}

static void
list_wrong(OrrLww *self, const Item *item, void *context)
{
    Restamp *restamp = context;
    const OrrStamp *ordered[] = {&item->value.write.stamp, &item->value.expiry.stamp};
    bool wrong = false;

    for (size_t i = 0; i < G_N_ELEMENTS(ordered); i++) {
        if (ordered[i]->wall_ms > restamp->limit_ms) {
            wrong = true;
        } else {
            restamp->kept = MAX(restamp->kept, orr_mark_of(ordered[i]));
        }
    }
    for (size_t i = 0; i < lww_part_count(&item->value); i++) {
        wrong |= is_own_wrong(self, restamp, lww_part(&item->value, i));
    }
    if (wrong) {
        Wrong entry = {last_change(self, restamp, &item->value), restamp->names->len, 0};

        orr_put_name(restamp->names, &item->name);
        entry.name_size = restamp->names->len - entry.name_at;
        g_array_append_val(restamp->wrong, entry);
    }
}

static int
compare_wrong(const void *a, const void *b)
{
    Mark first = ((const Wrong *)a)->written;
    Mark second = ((const Wrong *)b)->written;

    return first < second ? -1 : first > second;
}

/* The new stamps must have the order of the old ones. Otherwise the delete of a hash could take
 * the fields that were written after it. */
static void
sort_names(Restamp *restamp, GByteArray *sorted)
{
    g_array_sort(restamp->wrong, compare_wrong); /* stable */
    for (guint i = 0; i < restamp->wrong->len; i++) {
        const Wrong *entry = &g_array_index(restamp->wrong, Wrong, i);

        g_byte_array_append(sorted, restamp->names->data + entry->name_at, entry->name_size);
    }
}

/* The write descends from writes whose stamps were too late as well. They move to just before
 * it, or else it would seem to descend from writes that are yet to come. */
static void
limit_ancestors(OrrWrite *write, uint8_t *room)
{
    Mark before = orr_mark_of(&write->stamp) - 1;

    orr_stamp_set_mark(&write->replaced, MIN(orr_mark_of(&write->replaced), before));
    for (size_t at = 0; at < write->ancestors.size; at += ANCESTOR_SIZE) {
        memcpy(room + at, write->ancestors.data + at, ANCESTOR_SIZE);
        store_little_endian_64(room + at + 8, MIN(little_endian_64(room + at + 8), before));
    }
    write->ancestors.data = room;
}

/* A peer may have replaced a write of the outgrown incarnation. With a later time, the write
 * would undo that. */
static bool
keeps_its_time(const OrrLww *self, const Restamp *restamp, const OrrStamp *stamp)
{
    return self->is_known && is_outgrown(self, restamp, stamp) &&
           stamp->wall_ms <= restamp->limit_ms;
}

static OrrStamp
new_stamp(const OrrLww *self, const Restamp *restamp, const OrrStamp *old, OrrStamp fresh)
{
    if (keeps_its_time(self, restamp, old)) {
        orr_stamp_set_mark(&fresh, orr_mark_of(old));
    }
    return fresh;
}

/* A change of the expiry was made before its deadline. With a later stamp it would take a value
 * that another member has written after the deadline. */
static void
precede_deadline(OrrVersioned *value)
{
    OrrNewExpiry *expiry = &value->expiry;

    if (expiry->expire_ms > 0 && expiry->stamp.wall_ms >= expiry->expire_ms) {
        expiry->stamp.wall_ms = expiry->expire_ms - 1;
        if (orr_stamp_compare(&expiry->stamp, &value->write.stamp) <= 0) {
            *expiry = (OrrNewExpiry){0};
        }
    }
}

static void
restamp_item(OrrLww *self, const Item *item, void *context)
{
    const Restamp *restamp = context;
    uint8_t ancestors[ORR_ANCESTORS_MAX * ANCESTOR_SIZE];
    OrrStamp stamp = orr_hlc_next(&self->clock, lww_wall_ms(self));
    OrrVersioned value = item->value;
    bool rewritten = is_wrong(self, restamp, &value.write.stamp);
    bool keeps_time = keeps_its_time(self, restamp, &value.write.stamp);
    GArray *shares = self->shares.ours;

    if (keeps_time) {
        value.write.stamp = new_stamp(self, restamp, &value.write.stamp, stamp);
        orr_lww_succeed(self->merger, &value.write, &item->value.write, ancestors);
    } else if (rewritten) {
        value.write.stamp = stamp;
        limit_ancestors(&value.write, ancestors);
    }
    if (is_wrong(self, restamp, &value.write.removed)) {
        value.write.removed = new_stamp(self, restamp, &value.write.removed, stamp);
    }
    if (is_wrong(self, restamp, &value.expiry.stamp) ||
        (rewritten && !keeps_time && orr_lww_is_set(&value.expiry.stamp))) {
        OrrStamp fresh = orr_hlc_next(&self->clock, lww_wall_ms(self));

        value.expiry.stamp = rewritten && !keeps_time
                                 ? fresh
                                 : new_stamp(self, restamp, &value.expiry.stamp, fresh);
        if (!rewritten) {
            precede_deadline(&value);
        }
    }
    g_array_set_size(shares, 0);
    for (size_t i = 0; i < value.share_count; i++) {
        OrrCounterShare share = value.shares[i];

        if (is_own_wrong(self, restamp, &share.stamp)) {
            share.stamp = stamp;
            if (share.count == 0 && orr_mark_ms((Mark)share.sum) > restamp->limit_ms) {
                /* A share with the count 0 is a note (life.c), and its sum is a time. */
                share.sum = share.known_sum = (int64_t)orr_mark_of(&stamp);
            }
        }
        g_array_append_val(shares, share);
    }
    orr_lww_lend_shares(shares, &value);
    (void)orr_lww_put(self, item, &value, ORR_LWW_RESTAMPED);
    self->view.restamped++;
}

/* Begins a new incarnation, so that the stamps of none go back. The others fetch the items with
 * new stamps by a comparison. This member compares, too: a write that has lost against an old
 * stamp may win against the new one. */
static void
restamp_all(OrrLww *self, uint64_t outgrown, uint64_t incarnation)
{
    g_autoptr(GByteArray) names = g_byte_array_new();
    g_autoptr(GByteArray) sorted = g_byte_array_new();
    g_autoptr(GArray) wrong = g_array_new(false, false, sizeof(Wrong));
    Restamp restamp = {limit_ms(self), outgrown, self->firm, names, wrong};

    while (orr_lww_is_purging(self)) { /* An item with a new stamp would escape a purge. */
        orr_lww_purge_step(self);
    }
    orr_lww_walk_slots(self, 0, ORR_SLOT_COUNT - 1, list_wrong, &restamp);
    orr_stamp_set_mark(&self->clock.last, restamp.kept);
    self->clock.last.incarnation = orr_lww_own_incarnation(self, incarnation);
    self->born_at = self->now.mono_ns;
    self->settled = false;
    self->recovered = MIN(self->recovered, restamp.kept);
    self->last_increment =
        MIN(self->last_increment, (Mark)restamp.limit_ms << MARK_LOGICAL_BITS);
    orr_lww_store_marks(self);
    sort_names(&restamp, sorted);
    orr_lww_each(self, sorted, restamp_item, &restamp);
    self->is_known = false;
    for (guint i = 0; i < self->peers->len; i++) {
        Peer *peer = lww_peer_at(self, i);

        peer->knows_us = false;
        peer->asked = true;
        peer->sent = peer->acked = 0;
    }
    orr_lww_skip_backlog(self);
    orr_lww_give_up(self);
}

uint64_t
orr_lww_incarnation(const OrrLww *lww)
{
    return lww->clock.last.incarnation;
}

/* A stamp that is only a little too late is accepted when it is sent again. */
static bool
has_wrong_stamps(const OrrLww *self)
{
    int64_t last_ms = self->clock.last.wall_ms;

    return last_ms > limit_ms(self) &&
           last_ms > lww_wall_ms(self) + self->clock.ahead_max_ms + BEAT_NS / ORR_NS_PER_MS;
}

/* The latest stamp that a peer may have accepted without saying so. */
static Mark
latest_offered(const OrrLww *self)
{
    Mark latest = 0;

    for (guint i = 0; i < self->peers->len; i++) {
        latest = MAX(latest, lww_peer_at(self, i)->offered);
    }
    return latest;
}

void
orr_lww_hold_items(OrrLww *lww, bool holds)
{
    lww->holds_items = holds;
}

bool
orr_lww_offer(OrrLww *self, Peer *peer)
{
    bool may_go = self->restamp_by == 0 && !self->holds_items;

    for (guint i = 0; i < self->peers->len && may_go; i++) {
        Peer *other = lww_peer_at(self, i);

        if (peer != NULL ? other == peer : lww_is_in_reach(self, other)) {
            other->offered = orr_mark_of(&self->clock.last);
            other->offered_at = self->now.mono_ns;
        }
    }
    return may_go;
}

static void
restamp_when_safe(OrrLww *self)
{
    if (self->restamp_by == 0 || (self->now.mono_ns < self->restamp_by &&
                                  orr_mark_ms(latest_offered(self)) > limit_ms(self))) {
        return;
    }
    self->restamp_by = 0;
    orr_lww_raise_firm(self, latest_offered(self));
    if (has_wrong_stamps(self)) {
        restamp_all(self, 0, self->clock.last.incarnation + 1);
    }
}

void
orr_lww_on_verdict(OrrLww *self, Peer *peer, OrrTime read_ns, bool refused)
{
    if (read_ns > peer->offered_at) {
        peer->offered = 0;
    }
    if (refused && self->restamp_by == 0 && has_wrong_stamps(self)) {
        self->restamp_by = self->now.mono_ns + SILENT_NS;
        self->beat_at = self->now.mono_ns + 1; /* later than all offers */
    }
    restamp_when_safe(self);
}

/* The others would take the operations of this incarnation for ones that they have. */
void
orr_lww_outgrow(OrrLww *self, uint64_t incarnation)
{
    orr_lww_raise_firm(self, latest_offered(self));
    restamp_all(self, self->clock.last.incarnation, incarnation + 1);
}

/* A clock that was set back */

typedef struct Revived {
    GByteArray *names;
    guint last_at; /* where the last name begins */
} Revived;

/* Lists each key once: the walk visits its items one after the other. */
static void
list_revived(OrrLww *self, const Item *item, void *context)
{
    Revived *revived = context;
    GByteArray *names = revived->names;
    guint at = names->len;

    if (lww_is_expired(&item->value, self->now.wall_ms) ||
        !lww_is_expired(&item->value, self->latest_ms)) {
        return;
    }
    orr_put_name(names, &(OrrLwwName){.slot = item->name.slot, .key = item->name.key});
    if (orr_bytes_equal(orr_bytes(names->data + revived->last_at, at - revived->last_at),
                        orr_bytes(names->data + at, names->len - at))) {
        g_byte_array_set_size(names, at);
    } else {
        revived->last_at = at;
    }
}

static void
show_revived(OrrLww *self, const Item *item, void *context)
{
    (void)context;
    orr_lww_show_key(self, &item->name);
}

void
orr_lww_clock_step(OrrLww *self)
{
    restamp_when_safe(self);
    orr_lww_show_due(self);
    if (self->now.wall_ms < self->latest_ms - ORR_HLC_AHEAD_MAX_MS) {
        g_autoptr(GByteArray) names = g_byte_array_new();

        orr_lww_walk_slots(self, 0, ORR_SLOT_COUNT - 1, list_revived, &(Revived){names, 0});
        orr_lww_each(self, names, show_revived, NULL);
        self->latest_ms = self->now.wall_ms;
    }
}

bool
orr_lww_catch_up(OrrLww *lww, OrrNow now)
{
    lww->now = now;
    orr_lww_show_due(lww);
    return now.wall_ms < lww->latest_ms;
}

void
orr_lww_revive(OrrLww *lww, OrrBytes key)
{
    g_autoptr(GByteArray) names = g_byte_array_new();

    orr_lww_walk_key(lww, key, list_revived, &(Revived){names, 0});
    orr_lww_each(lww, names, show_revived, NULL);
}
