/* members_seats.c - whose primaries vote where more shards own slots than there are seats.
 *
 *     shards by hash of id:   k   a   m   d   c   g   f      settings.max_voters = 4
 *     can vote:               x       x   x   x   x   x      it owns slots and has a primary
 *     has a seat:             x       x   x   x              the first four of them
 *
 * All who know the same slots and primaries seat the same shards, without a word, and shards
 * that stand together, or were named one after the other, do not sit together. One that comes
 * to slots, or loses its last one, changes one seat at most; a failover none.
 */
#include "membership/members.h"
#include "slotmap/runs.h"

#include <orrery/slots.h>

#include <glib.h>

#define UNDATED (-1) /* OrrSeat.since: lately */

/* Even: two majorities of seats of which one has changed hands still have a voter in common. */
static uint32_t
seats_of(uint32_t max_voters)
{
    uint32_t most = max_voters & ~1u;

    return most == 0 ? ORR_SHARDS_MAX : MIN(most, ORR_SHARDS_MAX);
}

uint32_t
orr_members_max_seats(const OrrMembers *members)
{
    return seats_of(members->max_seats != 0 ? members->max_seats
                                            : members->settings->max_voters);
}

bool
orr_members_seats_differ(const OrrMembers *members, uint32_t max_voters, uint32_t shards)
{
    uint32_t own = orr_members_max_seats(members);
    uint32_t other = seats_of(max_voters);

    return !orr_members_vote_in_person(members) && own != other &&
           MAX(shards, members->can_vote) > MIN(own, other);
}

static bool
comes_before(const OrrSeat *a, const OrrSeat *b)
{
    return a->rank != b->rank ? a->rank < b->rank
                              : orr_id_compare(&a->shard->id, &b->shard->id) < 0;
}

/* Its primary gets a vote, or loses it. */
static void
set_seated(OrrMembers *members, OrrShard *shard, bool seated)
{
    shard->seated = seated;
    if (members->settings->voters == ORR_VOTERS_PRIMARIES) {
        orr_members_hash_voter(members, &shard->id, seated);
    }
    orr_members_tally(members, orr_members_primary_of(members, shard));
}

static void
insert(OrrMembers *members, const OrrSeat *seat)
{
    uint32_t at = members->seat_count;

    if (at == members->seat_room) {
        members->seat_room = MAX(8, members->seat_room * 2);
        members->seats = g_renew(OrrSeat, members->seats, members->seat_room);
    }
    for (; at > 0 && comes_before(seat, &members->seats[at - 1]); at--) {
        members->seats[at] = members->seats[at - 1];
    }
    members->seats[at] = *seat;
    members->seats_undated |= seat->since == UNDATED;
    members->seats[at].learned = !members->seats_watched;
    members->seats[at].reported = false;
    if (members->settings->voters == ORR_VOTERS_PRIMARIES) {
        members->seats[at].fresh = orr_members_vote_begins(
            members, &seat->shard->id, orr_members_primary_of(members, seat->shard));
    }
    members->seat_count++;
    set_seated(members, seat->shard, true);
}

static void
take_seat(OrrMembers *members, OrrShard *shard)
{
    OrrSeat seat = {.rank = orr_hash_of_id(&shard->id), .shard = shard};

    if (members->seat_count == orr_members_max_seats(members)) {
        const OrrSeat *last = &members->seats[members->seat_count - 1];

        if (comes_before(last, &seat)) {
            return;
        }
        members->seat_count--;
        members->fresh_seats -= last->fresh;
        set_seated(members, last->shard, false);
        seat.since = UNDATED;
    }
    insert(members, &seat);
}

/* The first of those that can vote and have no seat takes it. */
static void
fill_seat(OrrMembers *members)
{
    OrrSeat first = {.since = UNDATED};

    for (size_t i = 0; i < members->shard_count; i++) {
        OrrShard *shard = members->shards[i];

        if (shard->can_vote && !shard->seated) {
            OrrSeat seat = {
                .rank = orr_hash_of_id(&shard->id), .shard = shard, .since = UNDATED};

            first = first.shard == NULL || comes_before(&seat, &first) ? seat : first;
        }
    }
    if (first.shard != NULL) {
        insert(members, &first);
    }
}

static void
leave_seat(OrrMembers *members, OrrShard *shard)
{
    uint32_t at = 0;
    bool was_fresh;

    while (members->seats[at].shard != shard) {
        at++;
    }
    was_fresh = members->seats[at].fresh;
    members->seat_count--;
    memmove(members->seats + at, members->seats + at + 1,
            (members->seat_count - at) * sizeof members->seats[0]);
    set_seated(members, shard, false);
    if (members->settings->voters == ORR_VOTERS_PRIMARIES) {
        orr_members_vote_ends(members, &shard->id, was_fresh);
    }
    if (members->can_vote > members->seat_count) {
        fill_seat(members);
    }
}

void
orr_members_set_can_vote(OrrMembers *members, OrrShard *shard, bool can_vote)
{
    if (shard->can_vote == can_vote) {
        return;
    }
    shard->can_vote = can_vote;
    members->can_vote += can_vote ? 1u : UINT32_MAX;
    if (can_vote) {
        take_seat(members, shard);
    } else if (shard->seated) {
        leave_seat(members, shard);
    }
}

void
orr_members_date_seats(OrrMembers *members, OrrTime now_ns)
{
    if (!members->seats_undated) {
        return;
    }
    members->seats_undated = false;
    for (uint32_t i = 0; i < members->seat_count; i++) {
        if (members->seats[i].since == UNDATED) {
            members->seats[i].since = now_ns;
        }
    }
}

static void
watch_seats(OrrMembers *members, uint32_t given_up)
{
    uint32_t owned = 0;

    for (size_t i = 0; i < members->shard_count; i++) {
        owned += members->shards[i]->epoch > 0 ? members->shards[i]->slot_count : 0;
    }
    members->seats_watched = owned + given_up == ORR_SLOT_COUNT;
}

void
orr_members_watch_seats(OrrMembers *members)
{
    if (!members->seats_watched) {
        watch_seats(members, 0);
    }
}

void
orr_members_watch_when_formed(OrrMembers *members, const OrrSlotMap *map)
{
    if (!members->seats_watched && orr_slotmap_has_all_claims(map)) {
        watch_seats(members, orr_slotmap_uncovered(map));
    }
}

bool
orr_members_had_seat(const OrrSeat *seat, OrrTime then_ns)
{
    return seat->since == 0 || (seat->since != UNDATED && seat->since <= then_ns);
}

uint32_t
orr_members_could_vote(const OrrMembers *members)
{
    return orr_members_vote_in_person(members) ? members->voters : members->can_vote;
}

/* After a restart some that could vote before may not be known again yet. With them more than
 * half of the true voters is wanted, and of those that seem to have a vote, as many may have
 * none as are missing. */
uint32_t
orr_members_majority_now(const OrrMembers *members)
{
    uint32_t known = orr_members_could_vote(members);
    uint32_t could = MAX(known, members->voters_once);
    uint32_t voters = could;

    if (!orr_members_vote_in_person(members)) {
        voters = MIN(could, orr_members_max_seats(members));
    }
    return voters / 2 + 1 + MIN(could - known, could - voters);
}

uint32_t
orr_members_majority(const OrrMembers *members)
{
    return MAX(orr_members_majority_now(members),
               (members->voters + members->departed_count) / 2 + 1);
}
