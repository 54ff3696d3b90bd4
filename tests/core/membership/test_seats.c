/* Who votes where more primaries own slots than there are seats: all who know the same agree,
 * and one change of slots changes one vote. */
#include "check.h"

#include <orrery/members.h>
#include <orrery/rng.h>
#include <orrery/slots.h>

#define SHARDS 40u
#define SEATS 8u

static OrrSettings settings;
static const OrrId SELF = {{0xff}};
static const OrrId HOME = {{0xfe}};

static OrrId
id_of(unsigned number, uint8_t kind)
{
    OrrId id = {{kind}};

    id.bytes[5] = (uint8_t)number;
    return id;
}

/* Of nodes 0 to SHARDS - 1, each primary of a shard of its own, whose shards have no slots. */
static OrrMembers *
table(void)
{
    OrrAddress address = orr_address_v4(10, 0, 0, 99, 7000, 17000);
    OrrMembers *members;

    settings = orr_settings_default();
    settings.max_voters = SEATS + 1; /* an odd number counts as one less */
    members = orr_members_new(&settings, &SELF, &HOME, &address, ORR_ROLE_REPLICA);
    for (unsigned i = 0; i < SHARDS; i++) {
        OrrMemberRecord member = {.id = id_of(i, 1), .shard = id_of(i, 2), .incarnation = 1};
        OrrShardRecord shard = {.shard = id_of(i, 2), .primary = id_of(i, 1), .epoch = 1};

        member.state = ORR_MEMBER_ALIVE;
        member.address = orr_address_v4(10, 0, 1, (uint8_t)i, 7000, 17000);
        T_EQ(orr_members_merge_member(members, 0, &member), ORR_MERGE_ADDED);
        T_EQ(orr_members_merge_shard(members, &shard), ORR_MERGE_CHANGED);
    }
    return members;
}

static void
give_slots(OrrMembers *members, unsigned number, uint32_t slots)
{
    OrrId id = id_of(number, 2);

    orr_members_set_slot_count(members, orr_members_shard(members, &id), slots);
}

static uint64_t
voters_of(const OrrMembers *members)
{
    uint64_t voters = 0;

    for (unsigned i = 0; i < SHARDS; i++) {
        OrrId id = id_of(i, 1);

        if (orr_members_is_voter(members, orr_members_find(members, &id))) {
            voters |= UINT64_C(1) << i;
        }
    }
    return voters;
}

/* Each voter has its place among the grants, and nobody else has one. */
static void
check_grants(const OrrMembers *members)
{
    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        T_EQ(members->keys[i].place, member->place);
        T_EQ(member->place != ORR_NO_VOTE, orr_members_is_voter(members, member));
        if (member->place != ORR_NO_VOTE) {
            T_TRUE(member->place < orr_members_voters(members));
            T_TRUE(members->grants[member->place].voter == member);
            T_EQ(members->grants[member->place].leased, member->probe.leased);
        }
    }
}

static unsigned
count_bits(uint64_t word)
{
    return (unsigned)__builtin_popcountll(word);
}

/* Slots come and go in any order: who votes depends on who has some, and on nothing before. */
static void
test_all_who_know_the_same_agree(void)
{
    OrrRng rng = orr_rng_new(t_seed(1));
    OrrMembers *members = table();
    uint64_t owners = 0;

    for (int step = 0; step < 2000; step++) {
        unsigned number = (unsigned)orr_rng_below(&rng, SHARDS);
        uint64_t before = voters_of(members);
        OrrMembers *fresh;
        unsigned could;

        owners ^= UINT64_C(1) << number;
        give_slots(members, number, (owners >> number & 1) != 0 ? 7 : 0);
        orr_members_set_leased(members, members->list[number], step);
        check_grants(members);

        could = count_bits(owners);
        T_EQ(orr_members_could_vote(members), could);
        T_EQ(orr_members_voters(members), could < SEATS ? could : SEATS);
        T_EQ(count_bits(voters_of(members)), orr_members_voters(members));
        T_TRUE((voters_of(members) & ~owners) == 0);
        T_TRUE(count_bits(voters_of(members) ^ before) <= 2); /* one out, one in */
        if (step % 50 == 0) {
            fresh = table();
            for (unsigned i = SHARDS; i-- > 0;) {
                give_slots(fresh, i, (owners >> i & 1) != 0 ? 1 : 0);
            }
            T_TRUE(voters_of(fresh) == voters_of(members));
            orr_members_free(fresh);
        }
    }
    orr_members_free(members);
}

/* A shard that changes its primary keeps its seat: the new primary votes, the old one does not.
 */
static void
test_a_failover_takes_the_vote_along(void)
{
    OrrMembers *members = table();
    OrrMemberRecord replica = {.id = id_of(1, 3), .state = ORR_MEMBER_ALIVE, .incarnation = 1};
    uint64_t voters;
    unsigned first;

    for (unsigned i = 0; i < SHARDS; i++) {
        give_slots(members, i, 1);
    }
    voters = voters_of(members);
    first = (unsigned)__builtin_ctzll(voters);
    replica.shard = id_of(first, 2);
    T_EQ(orr_members_merge_member(members, 0, &replica), ORR_MERGE_ADDED);

    OrrShardRecord claim = {.shard = id_of(first, 2), .primary = replica.id, .epoch = 2};

    T_EQ(orr_members_merge_shard(members, &claim), ORR_MERGE_CHANGED);
    T_TRUE(voters_of(members) == (voters & ~(UINT64_C(1) << first)));
    T_TRUE(orr_members_is_voter(members, orr_members_find(members, &replica.id)));
    T_EQ(orr_members_voters(members), SEATS);
    orr_members_free(members);
}

/* After a restart with an old list some of those who seem to vote may have no vote: so many
 * more must agree as are missing. */
static void
test_missing_shards_raise_the_majority(void)
{
    OrrMembers *members = table();

    for (unsigned i = 0; i < 20; i++) {
        give_slots(members, i, 1);
    }
    T_EQ(orr_members_majority(members), SEATS / 2 + 1);
    members->voters_once = 22;
    T_EQ(orr_members_majority(members), SEATS / 2 + 1 + 2);
    members->voters_once = 40;
    T_TRUE(orr_members_majority(members) > SEATS);
    orr_members_free(members);
}

/* With `max-voters` 0, or as many as there are, all primaries with slots vote. */
static void
test_without_a_bound_all_vote(void)
{
    OrrMembers *members = table();

    settings.max_voters = 0;
    for (unsigned i = 0; i < SHARDS; i++) {
        give_slots(members, i, 1);
    }
    T_EQ(orr_members_voters(members), SHARDS);
    T_EQ(orr_members_majority(members), SHARDS / 2 + 1);
    members->voters_once = SHARDS + 10;
    T_EQ(orr_members_majority(members), (SHARDS + 10) / 2 + 1);
    orr_members_free(members);
}

static bool
has_fresh(OrrMembers *members)
{
    orr_members_firm_up(members, 100, 50);
    return members->fresh_seats > 0;
}

/* Who gets a vote while others may be cut off is as good as they are once all know of it. */
static void
test_new_votes_are_fresh_until_all_know(void)
{
    OrrMembers *members = table();

    give_slots(members, 0, 1);
    give_slots(members, 1, 1);
    T_TRUE(!has_fresh(members)); /* what was there when it came is history */

    members->seats_watched = true;
    give_slots(members, 2, 1);
    give_slots(members, 3, 1);
    T_EQ(members->fresh_seats, 2);
    for (unsigned i = 0; i < 4; i++) {
        OrrId id = id_of(i, 1);

        T_TRUE(has_fresh(members));
        orr_members_find(members, &id)->seats_known = members->seats_change;
    }
    T_TRUE(!has_fresh(members));
    orr_members_free(members);
}

/* A node that has just started hears of one shard after the other: none of them is new. */
static void
test_what_is_learned_at_the_start_is_history(void)
{
    OrrMembers *members = table();

    give_slots(members, 0, 1);
    orr_members_watch_seats(members); /* somebody agrees, who knows no more */
    give_slots(members, 1, 1);
    give_slots(members, 2, ORR_SLOT_COUNT - 2);
    T_EQ(members->fresh_seats, 0);

    orr_members_watch_seats(members);
    give_slots(members, 2, ORR_SLOT_COUNT - 3);
    give_slots(members, 3, 1);
    T_EQ(members->fresh_seats, 1);
    orr_members_free(members);
}

/* If not all can be asked, a majority of those before must have known for a while; of those
 * that are new any number proves nothing. */
static void
test_new_votes_are_fresh_until_a_majority_knew(void)
{
    OrrMembers *members = table();

    for (unsigned i = 0; i < 7; i++) {
        members->seats_watched = i >= 3;
        give_slots(members, i, 1);
    }
    for (unsigned i = 2; i < 7; i++) { /* one of three old ones, and all of the new */
        OrrId id = id_of(i, 1);

        orr_members_find(members, &id)->seats_known = members->seats_change;
    }
    orr_members_firm_up(members, 100, 50);
    orr_members_firm_up(members, 1000, 50);
    T_EQ(members->fresh_seats, 4);

    OrrId second = id_of(1, 1);

    orr_members_find(members, &second)->seats_known = members->seats_change;
    orr_members_firm_up(members, 1000, 50);
    orr_members_firm_up(members, 1049, 50);
    T_EQ(members->fresh_seats, 4);
    orr_members_firm_up(members, 1050, 50);
    T_EQ(members->fresh_seats, 0);
    orr_members_free(members);
}

/* Who comes later was not there when a vote was new: its holder says so, as long as it is. */
static void
test_whoever_comes_later_is_told_of_new_votes(void)
{
    OrrMembers *members = table();
    OrrId early = id_of(1, 1);
    OrrId late = id_of(2, 1);

    orr_members_note_voter(members, orr_members_find(members, &early), true);
    for (unsigned i = 0; i < 3; i++) {
        give_slots(members, i, 1);
    }
    T_EQ(members->fresh_seats, 1);
    orr_members_note_voter(members, orr_members_find(members, &late), true);
    T_EQ(members->fresh_seats, 2);
    orr_members_note_voter(members, orr_members_find(members, &late), false);
    T_EQ(members->fresh_seats, 1);

    OrrId seen = id_of(3, 1);

    members->seats_watched = true;
    give_slots(members, 3, 1);
    orr_members_note_voter(members, orr_members_find(members, &seen), true);
    orr_members_note_voter(members, orr_members_find(members, &seen), false);
    T_EQ(members->fresh_seats, 2); /* what a node saw itself it need not be told */
    orr_members_free(members);
}

/* Five vote, and this node is told to forget three of them. Two are no majority of five. */
static void
test_the_forgotten_count_until_a_majority_knows(void)
{
    OrrMembers *members = table();

    for (unsigned i = 0; i < 5; i++) {
        give_slots(members, i, 1);
    }
    for (unsigned i = 2; i < 5; i++) {
        OrrId id = id_of(i, 1);

        orr_members_forget(members, 0, orr_members_find(members, &id));
    }
    for (unsigned i = 0; i < 2; i++) { /* all that are left know of it, for however long */
        OrrId id = id_of(i, 1);

        orr_members_find(members, &id)->seats_known = members->seats_change;
    }
    orr_members_firm_up(members, 100, 50);
    orr_members_firm_up(members, 1000, 50);
    T_EQ(orr_members_voters(members), 2);
    T_EQ(orr_members_majority(members), 3);
    orr_members_settle(members); /* an operator says that the others are lost */
    T_EQ(orr_members_majority(members), 2);
    orr_members_free(members);
}

/* One of five is forgotten where the other four agree: from then on four vote. */
static void
test_a_majority_goes_on_without_the_forgotten(void)
{
    OrrMembers *members = table();
    OrrId gone = id_of(4, 1);

    for (unsigned i = 0; i < 5; i++) {
        give_slots(members, i, 1);
    }
    orr_members_forget(members, 0, orr_members_find(members, &gone));
    for (unsigned i = 0; i < 4; i++) {
        OrrId id = id_of(i, 1);

        orr_members_firm_up(members, 100, 50);
        T_TRUE(!orr_members_is_settled(members));
        orr_members_note_knowing(members, orr_members_find(members, &id), true, true, false);
    }
    orr_members_firm_up(members, 100, 50);
    T_TRUE(orr_members_is_settled(members));

    gone = id_of(3, 1);
    orr_members_forget(members, 0, orr_members_find(members, &gone));
    T_TRUE(!orr_members_is_settled(members));
    gone = id_of(2, 1); /* or one that has found out that it is settled says so */
    orr_members_note_knowing(members, orr_members_find(members, &gone), true, true, true);
    T_TRUE(orr_members_is_settled(members));
    orr_members_free(members);
}

static bool
is_among(const OrrMembers *members, const OrrMember *voter, const void *set)
{
    (void)members;
    return (*(const unsigned *)set >> voter->id.bytes[5] & 1) != 0;
}

/* Two of seven voters lose their slots and get them back. Three of the other five may have
 * settled the first change, and be a majority: so the remaining four are none. */
static void
test_a_vote_that_returns_is_new(void)
{
    OrrMembers *members = table();

    for (unsigned i = 0; i < 7; i++) {
        give_slots(members, i, 7);
    }
    members->seats_watched = true;
    T_TRUE(orr_members_agree(members, is_among, &(unsigned){0x0f}));

    give_slots(members, 0, 0);
    give_slots(members, 1, 0);
    give_slots(members, 0, 7);
    give_slots(members, 1, 7);

    T_TRUE(!orr_members_agree(members, is_among, &(unsigned){0x0f}));
    T_TRUE(orr_members_agree(members, is_among, &(unsigned){0x1e}));
    orr_members_free(members);
}

static const Test TESTS[] = {
    TEST(test_a_vote_that_returns_is_new),
    TEST(test_the_forgotten_count_until_a_majority_knows),
    TEST(test_a_majority_goes_on_without_the_forgotten),
    TEST(test_whoever_comes_later_is_told_of_new_votes),
    TEST(test_new_votes_are_fresh_until_all_know),
    TEST(test_new_votes_are_fresh_until_a_majority_knew),
    TEST(test_what_is_learned_at_the_start_is_history),
    TEST(test_all_who_know_the_same_agree),
    TEST(test_a_failover_takes_the_vote_along),
    TEST(test_missing_shards_raise_the_majority),
    TEST(test_without_a_bound_all_vote),
};

T_MAIN("seats", TESTS)
