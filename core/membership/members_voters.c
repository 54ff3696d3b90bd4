/* members_voters.c - how the set of voters changes: only by those who vote before the change.
 *
 *     before:  n1 n2 n3 n4 n5          n1 is told to forget n4 and n5
 *     now:     n1 n2 n3                two of these three are no majority of the five
 *     settled: n1 n2 n3                once three of the five know, all on their disks
 *
 * A node applies each change that it hears of at once, and remembers who voted before. Until
 * the change is settled, whatever needs a majority of the voters needs three: of those before,
 * of those now, and of all together. So it does not matter in which order two nodes hear of
 * changes, or that two operators made different ones on two sides of a cut: each majority
 * shares a voter with those of anybody who has not heard of it.
 *
 * A change is settled when all voters know it and a majority of those before is among them, or
 * when such a majority has known it for as long as leases last. Who knows the same as this
 * node (by its digests) and says that it is settled has found that out for both.
 *
 * A node that has missed a settled change still counts the former voters. Each of their
 * majorities has a voter that knows the change. So leases and votes carry a digest of the
 * sender's voters, and count only at a node that has the same.
 *
 * To know a change, a voter must know the same primaries, too. The previous voters may have
 * elected one, and a majority of the present voters need not include any of them.
 *
 * A shard or member that loses its vote and gets it back is a new voter, even if the first
 * change is not settled here. Other nodes may have settled it, and count their majority without
 * that voter.
 *
 * Source: Ongaro, "Consensus: Bridging Theory and Practice", section 4.3 (joint consensus);
 * departure: there is no leader, so nothing orders the changes. Those that were settled are in
 * order all the same, as two majorities share a voter that knew one of them first: Aguilera,
 * Keidar, Malkhi, Shraer, "Dynamic Atomic Storage Without Consensus", PODC 2009.
 */
#include "membership/members.h"

#include <glib.h>

/* These are the low bits of a digest of voters. */
#define DIGEST_PRESENT 1u
#define DIGEST_DEPARTED 2u /* Former voters still count. */

static bool
all_vote(const OrrMembers *members)
{
    return orr_members_vote_in_person(members);
}

static bool
notes_new_voters(const OrrMembers *members)
{
    return !ORR_PLANTED(members->settings, NEW_VOTERS_ALONE);
}

static void
note_change(OrrMembers *members)
{
    members->voters_change++; /* a lease that was enough may not be */
    members->seats_change++;
    members->firm_since = 0;
}

/* Those who have gone */

static uint32_t
find_departed(const OrrMembers *members, const OrrId *id)
{
    uint32_t at = 0;

    while (at < members->departed_count && !orr_id_equal(&members->departed[at].id, id)) {
        at++;
    }
    return at;
}

static void
add_departed(OrrMembers *members, const OrrId *id, bool before)
{
    if (members->departed_count == members->departed_room) {
        members->departed_room = MAX(8, members->departed_room * 2);
        members->departed = g_renew(OrrDeparted, members->departed, members->departed_room);
    }
    members->departed[members->departed_count++] = (OrrDeparted){*id, before};
    members->departed_before += before;
    members->departures++;
    note_change(members);
}

static void
clear_departed(OrrMembers *members)
{
    if (members->departed_count > 0) {
        members->departed_count = 0;
        members->departed_before = 0;
        members->departures++;
        members->change++; /* a replica may have a majority to stand with now */
        members->voters_change++;
    }
}

bool
orr_members_vote_begins(OrrMembers *members, const OrrId *id, const OrrMember *holder)
{
    uint32_t at = find_departed(members, id);
    bool before = at < members->departed_count && members->departed[at].before;
    bool fresh = notes_new_voters(members) &&
                 (members->seats_watched || (holder != NULL && holder->probe.new_voter));

    if (members->voters_named) {
        return false;
    }
    if (at < members->departed_count) {
        members->departed_before -= before;
        members->departed[at] = members->departed[--members->departed_count];
        members->departures++;
        members->voters_change++;
    }
    if (fresh) {
        members->fresh_seats++;
        note_change(members);
    }
    return fresh;
}

void
orr_members_vote_ends(OrrMembers *members, const OrrId *id, bool fresh)
{
    members->fresh_seats -= fresh;
    if (!members->voters_named && !ORR_PLANTED(members->settings, FORGOTTEN_UNCOUNTED) &&
        find_departed(members, id) == members->departed_count) {
        add_departed(members, id, !fresh);
    }
}

void
orr_members_miss_voter(OrrMembers *members, const OrrId *id)
{
    orr_members_vote_ends(members, id, false);
}

bool
orr_members_has_departed(const OrrMembers *members)
{
    const OrrMember *self = members->self;
    const OrrId *id = all_vote(members) ? &self->id : &self->shard->id;

    return find_departed(members, id) < members->departed_count &&
           (all_vote(members) || orr_member_is_primary(self));
}

void
orr_members_restore_departed(OrrMembers *members, const OrrId *ids, size_t count)
{
    clear_departed(members);
    for (size_t i = 0; i < count; i++) {
        const OrrMember *member = orr_members_find(members, &ids[i]);
        const OrrShard *shard = orr_members_index_shard(members, &ids[i]);
        bool votes = all_vote(members) ? member != NULL && orr_member_counts(member)
                                       : shard != NULL && shard->seated;

        if (!votes && find_departed(members, &ids[i]) == members->departed_count) {
            add_departed(members, &ids[i], true);
        }
    }
}

/* All who count, before the change or after it */

uint32_t
orr_members_electors(const OrrMembers *members)
{
    return (all_vote(members) ? members->voters : members->seat_count) +
           members->departed_count;
}

/* One that has gone may still be a member: a primary that has lost its slots. */
static OrrMember *
find_gone(const OrrMembers *members, const OrrId *id)
{
    OrrMember *member;

    if (!all_vote(members)) {
        const OrrShard *shard = orr_members_index_shard(members, id);

        return shard == NULL ? NULL : orr_members_primary_of(members, shard);
    }
    member = orr_members_find(members, id);
    return member != NULL && orr_member_counts(member) ? member : NULL;
}

OrrElector
orr_members_elector(const OrrMembers *members, uint32_t index)
{
    uint32_t now = orr_members_electors(members) - members->departed_count;

    if (index >= now) {
        const OrrDeparted *gone = &members->departed[index - now];

        return (OrrElector){find_gone(members, &gone->id), gone->before, false};
    }
    if (all_vote(members)) {
        OrrMember *voter = members->grants[index].voter;

        return (OrrElector){voter, !voter->fresh_vote, true};
    }
    return (OrrElector){orr_members_primary_of(members, members->seats[index].shard),
                        !members->seats[index].fresh, true};
}

bool
orr_members_is_settled(const OrrMembers *members)
{
    return members->fresh_seats == 0 && members->departed_count == 0;
}

bool
orr_members_is_elector(const OrrMembers *members)
{
    for (uint32_t i = 0; i < orr_members_electors(members); i++) {
        if (orr_members_elector(members, i).member == members->self) {
            return true;
        }
    }
    return false;
}

bool
orr_members_agree(const OrrMembers *members, OrrElectorTest *test, const void *context)
{
    uint32_t count = orr_members_electors(members);
    uint32_t now = count - members->departed_count;
    uint32_t before = now - members->fresh_seats + members->departed_before;
    uint32_t yes = 0;
    uint32_t yes_now = 0;
    uint32_t yes_before = 0;
    uint32_t unaware = 0;

    for (uint32_t i = 0; i < count; i++) {
        OrrElector elector = orr_members_elector(members, i);
        bool agrees = elector.member != NULL && test(members, elector.member, context);

        yes += agrees;
        yes_now += agrees && elector.now;
        yes_before += agrees && elector.before;
        unaware += !agrees && (elector.member == NULL ||
                               !orr_members_knows_voters(members, elector.member, NULL));
    }
    /* Voters that neither agree nor know the change may have settled their own admission, and
     * know no other new voter. They must not be a majority then. A single node never serves a
     * new cluster. */
    if (all_vote(members) && !members->voters_named && unaware > MAX(yes_before, 1)) {
        return false;
    }
    return yes > count / 2 && yes_now > now / 2 && (before == 0 || yes_before > before / 2);
}

/* Comparing */

void
orr_members_hash_voter(OrrMembers *members, const OrrId *id, bool votes)
{
    members->voter_hashes += votes ? orr_hash_of_id(id) : -orr_hash_of_id(id);
}

uint32_t
orr_members_voters_digest(const OrrMembers *members)
{
    uint32_t hash = (uint32_t)(members->voter_hashes >> 32) << 2 | DIGEST_PRESENT;

    return members->voters_named ? 0
                                 : hash | (members->departed_count > 0 ? DIGEST_DEPARTED : 0);
}

/* Earlier releases send no digest. Nodes with other settings never have the same voters, and
 * node/cluster/other_settings.c guards them. A node that has joined during a removal does not
 * know who has left, so it waits until the voter has settled that. */
bool
orr_members_shares_voters(const OrrMembers *members, const OrrMember *voter, uint32_t digest)
{
    uint32_t own = orr_members_voters_digest(members);

    return digest == 0 || own == 0 || voter->probe.has_other_voters || digest == own ||
           digest == (own & ~DIGEST_DEPARTED);
}

/* Settling */

bool
orr_members_knows_voters(const OrrMembers *members, const OrrMember *voter, const void *context)
{
    (void)context;
    return voter == members->self ? !members->has_unsaved_voters
                                  : voter->seats_known == members->seats_change;
}

static bool
all_know(const OrrMembers *members)
{
    uint32_t count = orr_members_electors(members) - members->departed_count;

    for (uint32_t i = 0; i < count; i++) {
        OrrElector elector = orr_members_elector(members, i);

        if (elector.member == NULL ||
            !orr_members_knows_voters(members, elector.member, NULL)) {
            return false;
        }
    }
    return true;
}

static void
clear_fresh(OrrMembers *members)
{
    for (uint32_t i = 0; i < members->seat_count; i++) {
        members->seats[i].fresh = false;
        members->seats[i].learned = false; /* its holder may take a moment longer */
        members->seats[i].reported = false;
    }
    for (uint32_t i = 0; i < members->voters && all_vote(members); i++) {
        members->grants[i].voter->fresh_vote = false;
        members->grants[i].voter->learned_vote = false;
    }
    members->fresh_seats = 0;
    members->self->probe.new_voter = false;
}

void
orr_members_settle(OrrMembers *members)
{
    clear_departed(members);
    clear_fresh(members);
    members->voters_change++;
}

/* A node that has never met others does not know who voted before it came. */
static bool
may_settle(const OrrMembers *members)
{
    return !all_vote(members) || members->seats_watched || members->departed_count > 0;
}

void
orr_members_firm_up(OrrMembers *members, OrrTime now_ns, OrrTime term_ns)
{
    bool majority;

    if (orr_members_is_settled(members) || members->voters_named || !may_settle(members)) {
        return;
    }
    majority = orr_members_agree(members, orr_members_knows_voters, NULL);
    if (members->firm_since == 0 && majority) {
        members->firm_since = now_ns;
    }
    if ((majority && all_know(members)) ||
        (members->firm_since != 0 && now_ns - members->firm_since >= term_ns)) {
        orr_members_settle(members);
    }
}

/* New voters */

static OrrSeat *
find_seat(const OrrMembers *members, const OrrMember *voter)
{
    if (voter->shard->seated && orr_member_is_primary(voter)) {
        for (uint32_t i = 0; i < members->seat_count; i++) {
            if (members->seats[i].shard == voter->shard) {
                return &members->seats[i];
            }
        }
    }
    return NULL;
}

static void
set_fresh(OrrMembers *members, bool *fresh, bool is_new)
{
    *fresh = is_new;
    members->fresh_seats += is_new ? 1u : UINT32_MAX;
    members->voters_change++;
    if (is_new) {
        note_change(members);
    }
}

/* The previous voters may have confirmed the change to the new voter alone, and failed since.
 */
static void
settle_seat(OrrMembers *members, const OrrMember *voter)
{
    OrrSeat *seat = find_seat(members, voter);

    if (seat != NULL && seat->fresh && seat->reported && voter->probe.was_new_voter) {
        set_fresh(members, &seat->fresh, false);
        seat->reported = false;
    }
}

void
orr_members_note_knowing(OrrMembers *members, OrrMember *peer, bool same_members,
                         bool same_slots, bool settled)
{
    if (same_members && (all_vote(members) || same_slots)) {
        peer->seats_known = members->seats_change;
    }
    /* A readmitted voter has missed its own removal, so its word does not count. */
    if (settled && !(all_vote(members) && peer->fresh_vote) && !members->voters_named &&
        same_members && same_slots && !orr_members_is_settled(members)) {
        clear_departed(members);
        if (all_vote(members)) { /* nodes of 78bfeee may have new voters and not say so */
            clear_fresh(members);
        } else {
            settle_seat(members, peer);
        }
    }
}

static void
note_voter(OrrMembers *members, OrrMember *voter, bool is_new, bool was_forgotten)
{
    OrrSeat *seat = is_new || voter->probe.new_voter ? find_seat(members, voter) : NULL;

    if (seat != NULL) {
        seat->reported |= is_new && seat->fresh;
    }
    voter->probe.was_new_voter |= is_new;
    if (voter->probe.new_voter == is_new) {
        return;
    }
    voter->probe.new_voter = is_new;
    if (!notes_new_voters(members) || members->voters_named) {
        return;
    }
    if (all_vote(members)) {
        if ((voter->learned_vote || (was_forgotten && orr_member_counts(voter))) &&
            voter->fresh_vote != is_new) {
            set_fresh(members, &voter->fresh_vote, is_new);
        }
        return;
    }
    if (seat != NULL && (seat->learned || was_forgotten) && seat->fresh != is_new) {
        set_fresh(members, &seat->fresh, is_new);
    }
}

void
orr_members_note_voter(OrrMembers *members, OrrMember *voter, bool is_new)
{
    note_voter(members, voter, is_new, false);
}

void
orr_members_note_forgotten_voter(OrrMembers *members, OrrMember *voter)
{
    note_voter(members, voter, true, true);
}

bool
orr_members_is_new_voter(const OrrMembers *members)
{
    const OrrSeat *seat;

    if (members->fresh_seats == 0 || all_vote(members)) {
        return members->fresh_seats > 0 && members->self->fresh_vote;
    }
    seat = find_seat(members, members->self);
    return seat != NULL && seat->fresh;
}

bool
orr_members_has_missed_removal(const OrrMembers *members, const OrrMember *voter)
{
    const OrrSeat *seat;

    if (members->fresh_seats == 0 || members->firm_since != 0 || members->voters_named ||
        voter == members->self || voter->probe.was_new_voter) {
        return false;
    }
    seat = all_vote(members) ? NULL : find_seat(members, voter);
    return all_vote(members) ? voter->fresh_vote : seat != NULL && seat->fresh;
}

/* Named voters */

static bool
is_listed(const OrrId *id, const OrrId *ids, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (orr_id_equal(&ids[i], id)) {
            return true;
        }
    }
    return false;
}

OrrMerge
orr_members_name_voters(OrrMembers *members, const OrrId *ids, size_t count,
                        const OrrId *previous, size_t previous_count)
{
    size_t known = 0;

    for (size_t i = 0; i < members->count; i++) {
        known +=
            orr_member_counts(members->list[i]) && is_listed(&members->list[i]->id, ids, count);
    }
    if (known == 0 || known != count) {
        return ORR_MERGE_REFUSED;
    }
    members->voters_named = true;
    members->voters_once = 0;
    orr_members_settle(members);
    for (size_t i = 0; i < members->count; i++) {
        OrrMember *member = members->list[i];

        member->named_voter = is_listed(&member->id, ids, count);
        orr_members_tally(members, member);
        if (member->named_voter && previous_count > 0 &&
            !is_listed(&member->id, previous, previous_count)) {
            set_fresh(members, &member->fresh_vote, true);
        }
    }
    for (size_t i = 0; i < previous_count; i++) {
        if (!is_listed(&previous[i], ids, count)) {
            add_departed(members, &previous[i], true);
        }
    }
    members->change++;
    return ORR_MERGE_CHANGED;
}
