/* The founding of a group, its voters, and the lease of its leader. */
#include "group_cases.h"

static int
count_voters(const Rig *rig)
{
    int count = 0;

    for (int i = 0; i < rig->count; i++) {
        count += rig->members[i].group != NULL && status_of(rig, i).voter;
    }
    return count;
}

/* Any usual way to list the seeds gives a leader, and as many voters as were asked for. */
static void
test_all_usual_seeds_give_a_leader(void)
{
    const int cases[][3] = {/* members, seeds, voters */
                            {1, 0, 1}, {1, 1, 1}, {2, 2, 1}, {2, 2, 2},   {3, 1, 3}, {3, 2, 3},
                            {3, 3, 3}, {5, 5, 3}, {6, 3, 5}, {20, 20, 7}, {8, 1, 7}};

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        Rig *rig = rig_new(cases[i][0], cases[i][1], i);

        for (int k = 0; k < rig->count; k++) {
            rig->members[k].config.voters = (unsigned)cases[i][2];
        }
        rig_start_all(rig);
        T_TRUE(rig_await_agreement(rig, 5 * S));
        T_EQ(count_voters(rig), cases[i][2]);
        T_EQ(rig_free(rig), 0);
    }
}

/* The first member may have no seeds, and each member may list only the others. */
static void
test_seeds_may_leave_the_member_out(void)
{
    Rig *first = rig_new(3, 1, 1);
    Rig *others = rig_new(3, 3, 1);

    first->members[A].config.seed_count = 0;
    others->seeds[3] = others->seeds[0];
    others->seeds[4] = others->seeds[1];
    for (int i = A; i <= C; i++) {
        others->members[i].config.seeds = others->seeds + i + 1;
        others->members[i].config.seed_count = 2;
    }
    rig_start_all(first);
    rig_start_all(others);

    T_TRUE(rig_await_agreement(first, 5 * S));
    T_TRUE(rig_await_agreement(others, 5 * S));
    T_EQ(rig_free(first) + rig_free(others), 0);
}

/* A group without a leader says why, in its status and in its log. */
static void
test_no_leader_has_a_reason(void)
{
    Rig *rig = rig_new(4, 2, 1);

    rig_start(rig, A);
    rig_run(rig, 2 * S);
    T_WAITS_FOR(rig, A, "the seed 10.0.0.2:7000, or any member with files");
    T_TRUE(strstr(rig->members[A].traces->str, "no leader: waits for the seed") != NULL);

    rig->members[B].config.voters = 5;
    rig_start(rig, B);
    rig_run(rig, 2 * S);
    T_WAITS_FOR(rig, A, "equal seeds, voters and election timeout; 10.0.0.2:7000 has others");

    rig_kill(rig, B);
    rig->members[B].config.voters = 3;
    rig_start(rig, B);
    rig_run(rig, 2 * S);
    T_WAITS_FOR(rig, A, "3 members, as `voters` says; it has found 2");

    rig_start(rig, C);
    T_TRUE(rig_await_agreement(rig, 5 * S));
    rig_start(rig, D);
    T_TRUE(rig_await_agreement(rig, 5 * S));
    rig_kill(rig, B);
    rig_kill(rig, C);
    rig_run(rig, 10 * S);
    T_WAITS_FOR(rig, A, "a majority of the voters: too few of them answer");
    T_WAITS_FOR(rig, D, "a majority of the voters: too few of them answer");

    rig->members[B].disk_fails = true;
    rig_start(rig, B);
    rig_run(rig, 2 * S);
    T_WAITS_FOR(rig, B, "a disk that works");
    T_EQ(rig_free(rig), 0);
}

/* However six members are split at their first start, at most one side gets a leader. */
static void
test_a_partition_founds_no_two_groups(void)
{
    for (int sides = 1; sides < 32; sides++) {
        Rig *rig = rig_new(6, 1 + sides % 6, (uint64_t)sides);

        for (int i = 0; i < 6; i++) {
            rig->members[i].side = sides >> i & 1;
        }
        rig_start_all(rig);
        rig_run(rig, 8 * S);
        for (int i = 0; i < 6; i++) {
            rig->members[i].side = 0;
        }

        T_TRUE(rig_await_agreement(rig, 10 * S));
        T_EQ(rig_free(rig), 0);
    }
}

/* A founder is cut off with its new log, and another member takes its address. So a second log
 * begins. Each log then gets one of the two other founders, but no second leader acts. */
static void
test_a_replaced_seed_makes_no_second_leader(void)
{
    Rig *rig = rig_new(4, 3, 1);

    for (int i = A; i <= C; i++) {
        rig_start(rig, i);
    }
    int first = await_founder(rig);

    T_REQUIRE(first != NOBODY);
    rig->members[first].side = 1;
    rig->members[D].config.address = rig_address(first);
    rig_start(rig, D);
    int second = await_founder(rig);

    T_REQUIRE(second != NOBODY);
    rig->members[(first + 1) % 3 != second ? (first + 1) % 3 : (first + 2) % 3].side = 1;
    rig_run(rig, 20 * S);

    T_WAITS_FOR(rig, first, "all of the first voters to store the log");
    T_WAITS_FOR(rig, second, "all of the first voters to store the log");
    T_EQ(rig_free(rig), 0);
}

/* Any member may be wiped at any moment of the founding. */
static void
test_a_wipe_during_the_founding_is_survived(void)
{
    for (int moment = 0; moment < 3 * 50; moment++) {
        Rig *rig = rig_new(3, 3, 1);

        rig_start_all(rig);
        T_REQUIRE(await_founder(rig) != NOBODY);
        rig_run(rig, moment / 3 * MS / 2);
        rig_wipe(rig, moment % 3);
        rig_start(rig, moment % 3);

        T_TRUE(rig_await_agreement(rig, 20 * S));
        T_EQ(rig_free(rig), 0);
    }
}

/* The only seed has founded the group and finds one member. That member is wiped. */
static void
test_a_group_never_depends_on_two_disks(void)
{
    Rig *rig = rig_new(3, 1, 1);

    rig_start_all(rig);
    T_EQ(await_founder(rig), A);
    T_EQ(rig_leave(rig, C), ORR_OK);
    rig_run(rig, 5 * S);
    rig_wipe(rig, B);
    rig_start_all(rig);

    T_TRUE(rig_await_agreement(rig, 20 * S));
    T_EQ(rig_free(rig), 0);
}

/* After a power cut of all members there is a leader with a greater token, even if the clocks
 * are set back and all members have new addresses. */
static void
test_all_members_may_restart_elsewhere(void)
{
    Rig *rig = formed(5, 3);

    for (int round = 1; round < 4; round++) {
        uint64_t token = rig->token;

        for (int i = 0; i < 5; i++) {
            rig_kill(rig, i);
            rig->members[i].wall_ahead_ms -= 86400000;
            rig->members[i].config.address =
                rig_address(round == 2 ? (i + 1) % 5 : i + 5 * round);
            rig->seeds[i] = rig->members[i].config.address;
        }
        rig_start_all(rig);

        T_TRUE(rig_await_agreement(rig, 10 * S));
        T_TRUE(rig->token > token);
    }
    T_EQ(rig_free(rig), 0);
}

/* A wiped voter cannot elect with a second voter. The leader gives it its vote back. */
static void
test_a_wiped_voter_does_not_vote(void)
{
    Rig *rig = formed(3, 3);
    int leader = rig_leader(rig);
    int wiped = (leader + 1) % 3;

    rig->members[leader].side = 1;
    rig_wipe(rig, wiped);
    rig_start(rig, wiped);
    rig_run(rig, S);
    T_EQ(rig_await_leader(rig, 30 * S), NOBODY);
    T_FALSE(status_of(rig, wiped).voter);
    T_WAITS_FOR(rig, wiped,
                "a leader to admit its new disk; start all voters, and found the group anew "
                "only if most of them were wiped");

    rig->members[leader].side = 0;
    T_TRUE(rig_await_agreement(rig, 10 * S));
    rig_run(rig, S);
    T_TRUE(status_of(rig, wiped).voter);
    T_EQ(rig_free(rig), 0);
}

/* The only seed is wiped behind a partition, with two members that do not vote. */
static void
test_a_wiped_seed_founds_no_second_group(void)
{
    Rig *rig = formed(6, 1);

    for (int i = 0; i < 6; i++) {
        if (i == A || !status_of(rig, i).voter) {
            rig->members[i].side = 1;
            i == A ? rig_wipe(rig, i) : rig_kill(rig, i);
        }
    }
    rig_start_all(rig);
    rig_run(rig, 30 * S);

    T_WAITS_FOR(rig, A, "a majority of the voters: too few of them answer");
    T_EQ(rig->members[rig_leader(rig)].side, 0);
    T_EQ(rig_free(rig), 0);
}

/* The group outlives all of its seeds, restarts without them, and tells a removed voter. */
static void
test_dead_voters_are_replaced(void)
{
    Rig *rig = formed(6, 3);

    for (int i = A; i <= C; i++) {
        rig->members[i].side = 1 + i;
        rig_run(rig, 20 * S);
        T_TRUE(rig_leader(rig) > i);
    }
    for (int i = D; i <= F; i++) {
        rig_kill(rig, i);
    }
    rig_start_all(rig);
    T_TRUE(rig_await_leader(rig, 10 * S) >= D);

    for (int i = A; i <= C; i++) {
        rig->members[i].side = 0;
    }
    T_TRUE(rig_await_agreement(rig, 15 * S));
    T_EQ(count_voters(rig), 3);
    T_EQ(rig_free(rig), 0);
}

/* A paused leader has no token when it continues, even with the slowest clock allowed. */
static void
test_the_lease_ends_before_the_next_begins(void)
{
    for (uint64_t seed = 0; seed < 30; seed++) {
        Rig *rig = rig_new(3, 3, seed);

        for (int i = A; i <= C; i++) {
            rig->members[i].fast_ppm = (uint64_t)i == seed % 3 ? 0 : 100000;
        }
        rig_start_all(rig);
        for (int round = 0; round < 4; round++) {
            int leader = rig_await_leader(rig, 10 * S);

            T_REQUIRE(leader != NOBODY);
            rig_pause(rig, leader, true);
            T_TRUE(rig_await_leader(rig, 10 * S) != NOBODY);
            T_STR_EQ(status_of(rig, leader).leader, rig->members[leader].name);
            T_EQ(orr_group_token(rig->members[leader].group, rig_now(rig, leader)), 0);
            rig_pause(rig, leader, false);
            rig_run(rig, S);
        }
        T_EQ(rig_free(rig), 0);
    }
}

/* Voters that restart with a shorter timeout wait for the end of the old leader's lease. */
static void
test_a_shorter_timeout_waits_for_the_old_lease(void)
{
    Rig *rig = rig_new(3, 3, 1);

    for (int i = A; i <= C; i++) {
        rig->members[i].config.election_timeout_ns = 20 * S;
    }
    rig_start_all(rig);
    int leader = rig_await_leader(rig, 60 * S);

    for (int i = A; i <= C; i++) {
        if (i != leader) {
            rig_kill(rig, i);
            rig->members[i].config.election_timeout_ns = S;
        }
    }
    rig_start_all(rig);
    rig_run(rig, 25 * S);

    T_TRUE(rig_leader(rig) != NOBODY && rig_leader(rig) != leader);
    T_EQ(rig_free(rig), 0);
}

/* A leader that leaves has a successor at once, and only then stops. */
static void
test_a_leaving_leader_hands_over(void)
{
    Rig *rig = formed(3, 3);

    for (int round = 0; round < 100; round++) { /* enough for the log to be compacted */
        int leader = rig_leader(rig);

        T_EQ(rig_leave(rig, leader), ORR_AGAIN);
        T_EQ(rig_leader(rig), NOBODY);
        T_REQUIRE(rig_await_leader(rig, 100 * MS) != NOBODY);
        rig_run(rig, 10 * MS);
        T_REQUIRE(rig->members[leader].group == NULL);
        round == 99 ? rig_wipe(rig, leader) : (void)0;
        rig_start(rig, leader);
        T_REQUIRE(rig_await_agreement(rig, 5 * S));
    }
    T_EQ(rig_free(rig), 0);
}

/* A member does not start on the files of another. */
static void
test_foreign_files_are_refused(void)
{
    Rig *rig = formed(3, 3);

    rig_kill(rig, A);
    rig->members[A].config.name = "z";

    T_EQ(rig_start(rig, A), ORR_REFUSED);
    T_EQ(rig_free(rig), 0);
}

/* Most or all voters are wiped and run again. The members without a vote notice that nobody
 * leads, although the member with the leader's name lives. */
static void
test_members_stop_naming_a_wiped_leader(void)
{
    for (int spares_leader = 0; spares_leader < 2; spares_leader++) {
        Rig *rig = formed(5, 5);
        int leader = rig_leader(rig);

        for (int i = A; i <= C; i++) {
            spares_leader &&i == leader ? (void)0 : rig_wipe(rig, i);
        }
        rig_start_all(rig);
        rig_run(rig, 8 * S);

        T_EQ(rig_leader(rig), NOBODY);
        T_WAITS_FOR(rig, D, "the voters to elect a leader");
        T_WAITS_FOR(rig, E, "the voters to elect a leader");
        rig_kill(rig, E);
        rig_start(rig, E);
        rig_run(rig, S);
        T_WAITS_FOR(rig, E, "the voters to elect a leader");
        T_EQ(rig_free(rig), 0);
    }
}

/* Of five members, three leaders in a row leave within a second. The other two have a leader.
 */
static void
test_a_voter_that_leaves_is_replaced_at_once(void)
{
    Rig *rig = formed(5, 3);

    for (int round = 0; round < 3; round++) {
        T_EQ(count_voters(rig), 3);
        rig_leave(rig, rig_leader(rig));
        rig_run(rig, 200 * MS);
        T_REQUIRE(rig_leader(rig) != NOBODY);
    }
    T_EQ(rig_free(rig), 0);
}

static const Test tests[] = {
    TEST(test_all_usual_seeds_give_a_leader),
    TEST(test_seeds_may_leave_the_member_out),
    TEST(test_no_leader_has_a_reason),
    TEST(test_a_partition_founds_no_two_groups),
    TEST(test_a_replaced_seed_makes_no_second_leader),
    TEST(test_a_wipe_during_the_founding_is_survived),
    TEST(test_a_group_never_depends_on_two_disks),
    TEST(test_all_members_may_restart_elsewhere),
    TEST(test_a_wiped_voter_does_not_vote),
    TEST(test_a_wiped_seed_founds_no_second_group),
    TEST(test_dead_voters_are_replaced),
    TEST(test_the_lease_ends_before_the_next_begins),
    TEST(test_a_shorter_timeout_waits_for_the_old_lease),
    TEST(test_a_leaving_leader_hands_over),
    TEST(test_foreign_files_are_refused),
    TEST(test_members_stop_naming_a_wiped_leader),
    TEST(test_a_voter_that_leaves_is_replaced_at_once),
};

T_MAIN("group_leader", tests)
