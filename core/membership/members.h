/* members.h - the parts of the table of members, for each other. Private.
 *
 *   members.c        records: what is heard, what wins, digests
 *   members_index.c  finding by id and by address
 *   members_tally.c  shards and their members, who votes, counts kept up, the watched
 *   members_seats.c  which shards' primaries vote, of many
 *   members_voters.c how the set of voters changes
 *   ahead.c          fetching what is read soon
 */
#ifndef ORR_MEMBERSHIP_MEMBERS_H
#define ORR_MEMBERSHIP_MEMBERS_H

#include <orrery/members.h>
#include <orrery/slotmap.h>

/* In a larger cluster a node stores its members later, and serves before it has heard all. */
#define ORR_MEMBERS_FEW 64u

/* members_index.c */
uint64_t orr_hash_of_id(const OrrId *id);
OrrKey orr_key_of(const OrrId *id);
/* The first of `count` keys in order that is not below this one. */
size_t orr_key_place(const OrrKey *keys, size_t count, OrrKey key);
void orr_members_index_add(OrrMembers *members, OrrMember *member);
void orr_members_index_rebuild(OrrMembers *members);
void orr_members_index_free(OrrMembers *members);

/* The shard, or NULL. */
OrrShard *orr_members_index_shard(const OrrMembers *members, const OrrId *id);
void orr_members_index_add_shard(OrrMembers *members, OrrShard *shard);

#define ORR_PICK_MAX 8u
/* Up to `n`, ORR_PICK_MAX at most, of the voters that are alive, but not the one with the id
 * `salt`: whoever asks with the same salt, and knows of the same voters, picks the same. */
size_t orr_members_pick_voters(const OrrMembers *members, const OrrId *salt, OrrMember **voters,
                               size_t n);

/* members_tally.c */
/* Counts a member as what it is now; NULL is nobody. After every change of a record. */
void orr_members_tally(OrrMembers *members, OrrMember *member);
/* It goes into the list of its shard, or out of it and out of all counts. */
void orr_members_join_shard(OrrMembers *members, OrrMember *member, OrrShard *shard);
void orr_members_leave_shard(OrrMembers *members, OrrMember *member);
void orr_members_uncount(OrrMembers *members, OrrMember *member);

/* members_seats.c */
/* The shard owns slots and has a primary, or not: seats go to others by that. */
void orr_members_set_can_vote(OrrMembers *members, OrrShard *shard, bool can_vote);
#define ORR_SEATS_IMPLIED 64u /* A pulse leaves this limit out. */
uint32_t orr_members_max_seats(const OrrMembers *members);
/* True if that limit would give other voters. At least `shards` shards can vote. */
bool orr_members_seats_differ(const OrrMembers *members, uint32_t max_voters, uint32_t shards);

/* members_voters.c */
/* From now on these members vote, whatever the setting, the members and the slots say. If
 * there are `previous` voters, the change is not settled before the next call. Returns
 * ORR_MERGE_CHANGED, or ORR_MERGE_REFUSED if `ids` is empty or one of them is no member. */
OrrMerge orr_members_name_voters(OrrMembers *members, const OrrId *ids, size_t count,
                                 const OrrId *previous, size_t previous_count);
/* This OrrElectorTest is true if the voter has stored the present set of voters. */
bool orr_members_knows_voters(const OrrMembers *members, const OrrMember *voter,
                              const void *context);
void orr_members_hash_voter(OrrMembers *members, const OrrId *id, bool votes);
/* Returns 0 if a log names the voters. A failover does not change the digest. */
uint32_t orr_members_voters_digest(const OrrMembers *members);
/* True if a lease or vote that came with this digest may be counted. */
bool orr_members_shares_voters(const OrrMembers *members, const OrrMember *voter,
                               uint32_t digest);

static inline bool
orr_members_has_unsaved_departures(const OrrMembers *members)
{
    return members->departed_count > 0 && members->departures != members->departures_kept;
}

/* True if votes belong to members, and not to the seats of shards. */
static inline bool
orr_members_vote_in_person(const OrrMembers *members)
{
    return members->voters_named || members->settings->voters == ORR_VOTERS_ALL;
}

/* Below, `id` is the member's, or where primaries vote its shard's. */
/* Somebody has a vote from now on: whether it is a fresh one. `holder` may be NULL. */
bool orr_members_vote_begins(OrrMembers *members, const OrrId *id, const OrrMember *holder);
/* ... has none any more; `fresh` is what the other returned when it began. */
void orr_members_vote_ends(OrrMembers *members, const OrrId *id, bool fresh);
/* Does what orr_members_watch_seats() does, also if slots have lost their owners again. */
void orr_members_watch_when_formed(OrrMembers *members, const OrrSlotMap *map);
/* A voter that this node has never known as one is forgotten, or has no primary. */
void orr_members_miss_voter(OrrMembers *members, const OrrId *id);
/* The member says that it was forgotten. So its vote is new, even if this node has missed that.
 */
void orr_members_note_forgotten_voter(OrrMembers *members, OrrMember *voter);
/* True if the vote of this member is new here, but not to itself, and no majority knows of it
 * yet. It may have been forgotten unawares, and then counts the voters of that time. */
bool orr_members_has_missed_removal(const OrrMembers *members, const OrrMember *voter);

/* verdict.c */
/* Call it when a record says that the member has returned, or has `moved` to another address.
 */
void orr_member_forget_evidence(OrrMember *member, const OrrSettings *settings, OrrTime now_ns,
                                bool moved);

/* members.c */
/* Changes this node's incarnation and address. It stays in its shard. */
void orr_members_renew_self(OrrMembers *members, uint64_t incarnation,
                            const OrrAddress *address);
/* The digests change by the hash of a record that comes; or goes, with `sign` -1. */
void orr_members_hash_shard(OrrMembers *members, const OrrShard *shard, int sign);

#endif
