/* members_tally.c - shards and their members; who votes, who serves; and how many of each there
 * are, kept up as entries change, so that nobody walks the table to count. */
#include "membership/members.h"

#include "base/pool.h"

#include <glib.h>

/* As what a member is counted. */
#define TALLY_COUNTS 1u
#define TALLY_VOTES 2u
#define TALLY_FAILED 4u
#define TALLY_THERE 8u /* a voter that answers */

/* Shards */

static OrrShard *
add_shard(OrrMembers *members, const OrrId *id)
{
    OrrKey key = orr_key_of(id);
    size_t at = orr_key_place(members->shard_keys, members->shard_count, key);
    OrrShard *shard;
    size_t after;

    if (members->shard_count == ORR_SHARDS_MAX) {
        return NULL;
    }
    while (at < members->shard_count && members->shard_keys[at].prefix == key.prefix &&
           orr_id_compare(&members->shards[at]->id, id) < 0) {
        at++;
    }
    if (members->shard_count == members->shard_room) {
        members->shard_room = MAX(8, members->shard_room * 2);
        members->shards = g_renew(OrrShard *, members->shards, members->shard_room);
        members->shard_keys = g_renew(OrrKey, members->shard_keys, members->shard_room);
    }
    shard = orr_pool_take(members->shard_pool);
    shard->id = *id;
    after = members->shard_count++ - at;
    memmove(members->shards + at + 1, members->shards + at, after * sizeof members->shards[0]);
    memmove(members->shard_keys + at + 1, members->shard_keys + at,
            after * sizeof members->shard_keys[0]);
    members->shards[at] = shard;
    members->shard_keys[at] = key;
    orr_members_index_add_shard(members, shard);
    return shard;
}

OrrShard *
orr_members_shard(OrrMembers *members, const OrrId *id)
{
    OrrShard *shard = orr_members_index_shard(members, id);

    return shard != NULL ? shard : add_shard(members, id);
}

/* Who learns of a shard when its primary is forgotten already never knew it as a voter. */
static void
note_ownerless(OrrMembers *members, OrrShard *shard, bool ownerless)
{
    if (ownerless && !shard->ownerless && members->settings->voters == ORR_VOTERS_PRIMARIES &&
        members->can_vote == members->seat_count) {
        orr_members_miss_voter(members, &shard->id);
    }
    shard->ownerless = ownerless;
}

/* Its slots are unserved while it has no primary that is a member of it and not failed. One
 * that has failed can vote all the same: it is counted, or a minority would soon be all. */
static void
count_shard(OrrMembers *members, OrrShard *shard)
{
    const OrrMember *primary = NULL;
    uint32_t unserved = shard->slot_count;

    if (unserved > 0) {
        primary = orr_members_primary_of(members, shard);
        unserved =
            primary == NULL || primary->state == ORR_MEMBER_FAILED ? shard->slot_count : 0;
    }
    members->slots_unserved += unserved - shard->unserved;
    shard->unserved = unserved;
    orr_members_set_can_vote(members, shard, primary != NULL);
    note_ownerless(members, shard,
                   shard->slot_count > 0 && shard->epoch > 0 && primary == NULL);
}

void
orr_members_join_shard(OrrMembers *members, OrrMember *member, OrrShard *shard)
{
    OrrMember **at = &shard->mates;

    while (*at != NULL && orr_id_compare(&(*at)->id, &member->id) < 0) {
        at = &(*at)->next_mate;
    }
    member->shard = shard;
    member->next_mate = *at;
    *at = member;
    if (orr_member_is_primary(member)) {
        count_shard(members, shard);
    }
}

void
orr_members_leave_shard(OrrMembers *members, OrrMember *member)
{
    OrrMember **at = &member->shard->mates;
    OrrShard *shard = member->shard;

    while (*at != member) {
        at = &(*at)->next_mate;
    }
    *at = member->next_mate;
    member->next_mate = NULL;
    member->shard = NULL;
    if (orr_member_counts(member) && orr_id_equal(&shard->primary, &member->id)) {
        count_shard(members, shard);
    }
}

void
orr_members_note_twin(OrrShard *shard, const OrrId *twin)
{
    shard->twin = *twin;
}

void
orr_members_note_elected(OrrShard *shard)
{
    shard->since = shard->epoch;
}

/* Since when the owner that the record names has had the shard, as far as this node knows. Of
 * two that claimed one epoch each had it from then on. */
static uint64_t
owned_since(const OrrShard *shard, const OrrShardRecord *record)
{
    if (shard->epoch == 0) {
        return record->epoch;
    }
    if (orr_id_equal(&record->primary, &shard->primary)) {
        return MIN(shard->since, record->epoch);
    }
    return orr_id_equal(&record->primary, &shard->twin) ? shard->epoch : record->epoch;
}

void
orr_members_set_primary(OrrMembers *members, const OrrShardRecord *record)
{
    OrrShard *shard = orr_members_shard(members, &record->shard);
    OrrMember *before;

    g_return_if_fail(shard != NULL);
    orr_members_hash_shard(members, shard, -1);
    before = orr_members_find(members, &shard->primary);
    shard->since = owned_since(shard, record);
    if (record->epoch != shard->epoch) {
        shard->twin = ORR_ID_NONE;
    } else if (!orr_id_equal(&record->primary, &shard->primary)) {
        shard->twin = shard->primary;
    }
    /* A twin has its `since` from an epoch for which the disk names the other claimant. */
    if (shard->since > 1 && !orr_id_equal(&record->primary, &shard->primary)) {
        shard->kept = shard->keeping = MIN(shard->kept, shard->since - 1);
    }
    shard->primary = record->primary;
    shard->epoch = record->epoch;
    shard->start_offset = record->start_offset;
    orr_members_hash_shard(members, shard, 1);
    members->change++;
    members->claims += record->epoch > 1;
    orr_members_tally(members, before);
    orr_members_tally(members, orr_members_find(members, &shard->primary));
    count_shard(members, shard);
}

void
orr_members_set_slot_count(OrrMembers *members, OrrShard *shard, uint32_t count)
{
    if (shard->slot_count != count) {
        OrrMember *primary = orr_members_find(members, &shard->primary);

        for (OrrMember *mate = shard->mates; mate != NULL && count < shard->slot_count;
             mate = mate->next_mate) {
            mate->probe.had_same_slots = false; /* it may not know of the loss */
            mate->probe.had_unsaved_slots = mate->probe.had_held_slots = false;
        }
        shard->slot_count = count;
        members->change++;
        orr_members_tally(members, primary);
        count_shard(members, shard);
    }
}

/* Counts */

static bool
judge_vote(const OrrMembers *members, const OrrMember *member)
{
    if (member->state == ORR_MEMBER_FORGOTTEN) {
        return false;
    }
    if (members->voters_named) {
        return member->named_voter;
    }
    switch (members->settings->voters) {
    case ORR_VOTERS_PRIMARIES:
        return member->shard->seated && orr_member_is_primary(member);
    case ORR_VOTERS_ALL:
        return true;
    }
    return false;
}

bool
orr_member_answers(const OrrMember *member)
{
    return orr_member_counts(member) && member->probe.suspicion != ORR_SUSPICION_SILENT &&
           member->probe.suspicion != ORR_SUSPICION_DEAD;
}

static void
set_place(OrrMembers *members, OrrMember *member, uint16_t place)
{
    size_t at = orr_key_place(members->keys, members->count, orr_key_of(&member->id));

    while (members->list[at] != member) { /* others may begin alike */
        at++;
    }
    member->place = members->keys[at].place = place;
}

static void
add_grant(OrrMembers *members, OrrMember *voter)
{
    if (members->voters == members->grant_room) {
        members->grant_room = MAX(8, members->grant_room * 2);
        members->grants = g_renew(OrrGrant, members->grants, members->grant_room);
    }
    members->grants[members->voters] = (OrrGrant){voter, voter->probe.leased};
    set_place(members, voter, (uint16_t)members->voters++);
}

/* The last one takes its place. */
static void
remove_grant(OrrMembers *members, OrrMember *voter)
{
    const OrrGrant *last = &members->grants[--members->voters];
    uint16_t place = voter->place;

    members->grants[place] = *last;
    set_place(members, last->voter, place);
    set_place(members, voter, ORR_NO_VOTE);
}

void
orr_members_set_leased(OrrMembers *members, OrrMember *member, OrrTime sent_ns)
{
    member->probe.leased = sent_ns;
    if (member->place != ORR_NO_VOTE) {
        members->grants[member->place].leased = sent_ns;
    }
}

/* Where all members vote; elsewhere seats are what counts. */
static void
note_vote(OrrMembers *members, OrrMember *member, bool votes)
{
    if (votes) {
        member->learned_vote = !members->seats_watched;
        member->fresh_vote = orr_members_vote_begins(members, &member->id, member);
    } else {
        orr_members_vote_ends(members, &member->id, member->fresh_vote);
        member->fresh_vote = false;
    }
}

static void
set_tally(OrrMembers *members, OrrMember *member, uint8_t tally)
{
    bool voted = (member->tally & TALLY_VOTES) != 0;
    bool votes = (tally & TALLY_VOTES) != 0;

    members->counting -= (member->tally & TALLY_COUNTS) != 0;
    members->failed -= (member->tally & TALLY_FAILED) != 0;
    members->voters_there -= (member->tally & TALLY_THERE) != 0;
    member->tally = tally;
    members->counting += (member->tally & TALLY_COUNTS) != 0;
    members->failed += (member->tally & TALLY_FAILED) != 0;
    members->voters_there += (member->tally & TALLY_THERE) != 0;
    if (votes != voted) {
        members->voters_change++;
        votes ? add_grant(members, member) : remove_grant(members, member);
        if (members->settings->voters == ORR_VOTERS_ALL) {
            orr_members_hash_voter(members, &member->id, votes);
            note_vote(members, member, votes);
        }
    }
}

void
orr_members_tally(OrrMembers *members, OrrMember *member)
{
    unsigned bits = 0;

    if (member == NULL) {
        return;
    }
    if (orr_member_is_primary(member)) {
        count_shard(members, member->shard);
    }
    bits |= member->state != ORR_MEMBER_FORGOTTEN ? TALLY_COUNTS : 0;
    bits |= member->state == ORR_MEMBER_FAILED ? TALLY_FAILED : 0;
    bits |= judge_vote(members, member) ? TALLY_VOTES : 0;
    bits |= (bits & TALLY_VOTES) != 0 && orr_member_answers(member) ? TALLY_THERE : 0;
    set_tally(members, member, (uint8_t)bits);
}

void
orr_members_uncount(OrrMembers *members, OrrMember *member)
{
    set_tally(members, member, 0);
}

void
orr_members_set_suspicion(OrrMembers *members, OrrMember *member, OrrSuspicion suspicion)
{
    member->probe.suspicion = suspicion;
    members->change++;
    orr_members_tally(members, member);
}

/* The watched */

void
orr_members_watch(OrrMembers *members, OrrMember *member)
{
    if (member->watched) {
        return;
    }
    if (members->watched_count == members->watched_room) {
        members->watched_room = MAX(16, members->watched_room * 2);
        members->watched = g_renew(OrrMember *, members->watched, members->watched_room);
    }
    member->watched = true;
    members->watched[members->watched_count++] = member;
}

void
orr_members_watch_only(OrrMembers *members, bool (*keep)(const OrrMember *member))
{
    size_t kept = 0;

    for (size_t i = 0; i < members->watched_count; i++) {
        OrrMember *member = members->watched[i];

        member->watched = keep(member);
        if (member->watched) {
            members->watched[kept++] = member;
        }
    }
    members->watched_count = kept;
}

/* Roles and voters */

bool
orr_member_is_primary(const OrrMember *member)
{
    return orr_id_equal(&member->shard->primary, &member->id);
}

bool
orr_member_counts(const OrrMember *member)
{
    return member->state != ORR_MEMBER_FORGOTTEN;
}

bool
orr_members_is_voter(const OrrMembers *members, const OrrMember *member)
{
    (void)members;
    return (member->tally & TALLY_VOTES) != 0;
}

uint32_t
orr_members_voters(const OrrMembers *members)
{
    return members->voters;
}

OrrMember *
orr_members_primary_of(const OrrMembers *members, const OrrShard *shard)
{
    OrrMember *member = orr_members_find(members, &shard->primary);

    return member != NULL && member->shard == shard && orr_member_counts(member) ? member
                                                                                 : NULL;
}
