/* These tests give a group a second log, or a second process with one name. */
#include "group_cases.h"

/* The seeds a, b and c are away until d, e and f have their votes, and are then wiped. */
static Rig *
outlived_seeds(void)
{
    Rig *rig = formed(6, 3);

    for (int i = A; i <= C; i++) {
        rig_wipe(rig, i);
        rig_run(rig, 20 * S);
    }
    T_TRUE(rig_leader(rig) >= D);
    return rig;
}

static void
declare_seeds_new(Rig *rig)
{
    for (int i = A; i <= C; i++) {
        rig->members[i].config.first_start = true;
    }
}

static void
cut_seeds_off(Rig *rig, bool cut)
{
    rig->members[A].side = rig->members[B].side = rig->members[C].side = cut;
}

/* Wiped seeds that hear nobody found nothing, even after a restart, or if the operator declares
 * one of them new. They join the old group when they meet it. */
static void
test_wiped_seeds_found_no_second_group(void)
{
    Rig *rig = outlived_seeds();
    uint64_t token = rig->token;

    cut_seeds_off(rig, true);
    rig->members[A].config.first_start = true;
    for (int round = 0; round < 2; round++) {
        for (int i = A; i <= C; i++) {
            rig_kill(rig, i);
        }
        rig_start_all(rig);
        rig_run(rig, 30 * S);
        T_WAITS_FOR(rig, A,
                    "a member with files; a new group needs first_start (--init) on seeds "
                    "without files");
    }
    cut_seeds_off(rig, false);

    T_TRUE(rig_await_agreement(rig, 10 * S));
    T_EQ(rig->token, token);
    T_EQ(rig_free(rig), 0);
}

/* The permission to found outlasts a restart, so the seeds may start in any order. */
static void
test_a_first_start_is_stored(void)
{
    Rig *rig = rig_new(3, 3, 1);

    for (int i = A; i <= C; i++) {
        rig_start(rig, i);
        rig_run(rig, S);
        rig_kill(rig, i);
        T_FALSE(rig->members[i].config.first_start);
    }
    rig_start_all(rig);

    T_TRUE(rig_await_agreement(rig, 5 * S));
    T_EQ(rig_free(rig), 0);
}

/* The operator declares wiped seeds new by mistake, at any moment between two probes. They join
 * the old group. */
static void
test_new_seeds_listen_before_they_found(void)
{
    for (int moment = 0; moment < 8; moment++) {
        Rig *rig = outlived_seeds();
        uint64_t token = rig->token;

        rig_run(rig, 130 * MS * moment);
        declare_seeds_new(rig);
        rig_start_all(rig);
        rig_run(rig, 5 * S);

        T_TRUE(rig_agrees(rig));
        T_EQ(rig->token, token);
        T_EQ(rig_free(rig), 0);
    }
}

/* The operator founds a second group behind a partition, with a clock that is right or a day
 * slow. Once the two have met, they are one group with the greater token. A new partition and a
 * restart of all do not bring the other back. */
static void
test_of_two_groups_that_meet_one_gives_way(void)
{
    for (int run = 0; run < 8; run++) {
        Rig *rig = outlived_seeds();
        int old = rig_leader(rig);

        for (int i = A; i <= C; i++) {
            rig->members[i].wall_ahead_ms = run % 2 * INT64_C(-86400000);
        }
        rig->expects_two_leaders = true;
        declare_seeds_new(rig);
        cut_seeds_off(rig, true);
        rig_start_all(rig);
        rig_run(rig, 20 * S + 130 * MS * run);
        T_TRUE(orr_group_token(rig->members[old].group, rig_now(rig, old)) != 0);
        T_TRUE(status_of(rig, A).leader != NULL && status_of(rig, A).leader[0] <= 'c');
        cut_seeds_off(rig, false);
        rig_run(rig, 3 * S);

        rig->expects_two_leaders = false;
        cut_seeds_off(rig, true);
        for (int i = A; i <= F; i++) {
            rig_kill(rig, i);
        }
        rig_start_all(rig);
        rig_run(rig, 20 * S);
        T_TRUE(rig_leader(rig) != NOBODY && (rig_leader(rig) >= D) == (run % 2 != 0));
        cut_seeds_off(rig, false);
        T_TRUE(rig_await_agreement(rig, 10 * S));
        T_EQ(rig_free(rig), 0);
    }
}

/* A fourth process takes the name of each voter in turn. Both say so, nobody advises a wipe,
 * and the voter keeps its name, also when the fourth process leaves. */
static void
test_a_second_process_with_a_name_gives_way(void)
{
    for (int first = A; first <= C; first++) {
        Rig *rig = rig_new(4, 3, 1);
        Member *other = &rig->members[(first + 1) % 3];
        g_autofree char *reason = g_strdup_printf(
            "a name of its own: the member at 10.0.0.%d:7000 has the same", first + 1);

        for (int i = A; i <= C; i++) {
            rig_start(rig, i);
        }
        T_REQUIRE(rig_await_agreement(rig, 5 * S));
        rig->members[D].config.name = rig->members[first].name;
        rig_start(rig, D);
        rig_run(rig, 3 * S);
        g_string_truncate(other->news, 0);
        rig_run(rig, 20 * S);

        T_WAITS_FOR(rig, D, reason);
        T_TRUE(strstr(rig->members[D].traces->str, "wipe") == NULL);
        T_TRUE(strstr(rig->members[first].traces->str, "10.0.0.4:7000 has the name") != NULL);
        T_TRUE(status_of(rig, first).voter);
        rig_leave(rig, D);
        rig_run(rig, S);
        T_STR_EQ(other->news->str, "");
        T_TRUE(rig_agrees(rig));
        T_EQ(rig_free(rig), 0);
    }
}

/* The seeds found a second group with a lower token behind a partition. */
static Rig *
two_groups(uint64_t seed)
{
    Rig *rig = outlived_seeds();

    rig->rng = orr_rng_new(seed);
    for (int i = A; i <= C; i++) {
        rig->members[i].wall_ahead_ms = -86400000;
    }
    rig->expects_two_leaders = true;
    declare_seeds_new(rig);
    cut_seeds_off(rig, true);
    rig_start_all(rig);
    rig_run(rig, 20 * S);
    return rig;
}

static void
test_a_restarted_member_gives_way(void)
{
    Rig *rig = two_groups(1);

    rig_kill(rig, A);
    cut_seeds_off(rig, false);
    T_TRUE(rig_await_agreement(rig, 30 * S));
    rig_start(rig, A);

    T_TRUE(rig_await_agreement(rig, 60 * S));
    T_EQ(rig_free(rig), 0);
}

/* The members of the greater token restart, and must not take it for the lower one. */
static void
test_restarted_members_keep_the_greater_token(void)
{
    Rig *rig = two_groups(1);
    uint64_t token = rig->token;

    for (int i = D; i <= F; i++) {
        rig_kill(rig, i);
    }
    cut_seeds_off(rig, false);
    rig_start_all(rig);
    rig_run(rig, 10 * S);

    T_REQUIRE(rig_await_agreement(rig, 60 * S));
    T_TRUE(orr_group_token(rig->members[rig_leader(rig)].group, rig_now(rig, rig_leader(rig))) >
           token);
    T_EQ(rig_free(rig), 0);
}

/* The group is founded anew while one old voter is down. */
static void
test_an_old_voter_joins_the_new_group(void)
{
    Rig *rig = formed(5, 5);

    rig_kill(rig, A);
    for (int i = B; i <= E; i++) {
        rig_wipe(rig, i);
        rig->members[i].config.first_start = true;
        rig->members[i].config.seeds = rig->seeds + 1;
        rig->members[i].config.seed_count = 4;
    }
    for (int i = B; i <= E; i++) {
        rig_start(rig, i);
    }
    T_TRUE(rig_await_agreement(rig, 30 * S));
    rig_start(rig, A);

    T_TRUE(rig_await_agreement(rig, 60 * S));
    T_EQ(rig_free(rig), 0);
}

static void
test_late_frames_draw_nobody_back_into_a_dropped_log(void)
{
    for (uint64_t seed = 0; seed < 30; seed++) {
        Rig *rig = two_groups(seed);

        rig->loss_ppm = 100000;
        cut_seeds_off(rig, false);
        rig_run(rig, 10 * S);
        rig->loss_ppm = 0;

        T_TRUE(rig_await_agreement(rig, 120 * S));
        T_EQ(rig_free(rig), 0);
    }
}

static void
test_a_late_frame_of_a_wiped_founder_is_survived(void)
{
    for (uint64_t seed = 0; seed < 30; seed++) {
        Rig *rig = rig_new(3, 3, seed);

        for (int i = A; i <= C; i++) {
            rig->members[i].disk_ns = 50 * MS;
        }
        rig_start_all(rig);
        int founder = await_founder(rig);

        T_REQUIRE(founder != NOBODY);
        while (strstr(rig->members[founder].traces->str, " candidate in") == NULL) {
            rig_run(rig, MS);
        }
        rig->loss_ppm = 1000000;
        rig_run(rig, 150 * MS);
        rig->loss_ppm = 0;
        rig_wipe(rig, founder);
        rig_start(rig, founder);

        T_TRUE(rig_await_agreement(rig, 120 * S));
        T_EQ(rig_free(rig), 0);
    }
}

/* The group is founded anew, and a member of the dead log appears before the first leader has
 * taken office. In every second run a founder is down just then. */
static void
test_a_dead_log_does_not_end_a_founding(void)
{
    for (int run = 0; run < 20; run++) {
        Rig *rig = formed(4, 3);

        rig->expects_two_leaders = true;
        rig->members[D].side = 1;
        for (int i = A; i <= C; i++) {
            rig_wipe(rig, i);
            rig->members[i].disk_ns = 20 * MS;
            g_string_truncate(rig->members[i].traces, 0);
        }
        declare_seeds_new(rig);
        rig_run(rig, 5 * S);
        rig_start_all(rig);
        int founder = await_founder(rig);

        T_REQUIRE(founder != NOBODY);
        rig_run(rig, 10 * MS * run);
        if (run % 2 != 0) {
            rig_kill(rig, (founder + 1) % 3);
        }
        rig->members[D].side = 0;
        rig_run(rig, 4 * S);
        rig_start_all(rig);

        T_TRUE(rig_await_agreement(rig, 120 * S));
        T_EQ(rig_free(rig), 0);
    }
}

/* The seeds d, e and f stop before they get the log, and later have only each other as seeds.
 */
static void
test_the_founding_uses_up_the_first_start_of_all_seeds(void)
{
    Rig *rig = rig_new(6, 6, 1);

    rig_start_all(rig);
    T_REQUIRE(await_founder(rig) != NOBODY);
    for (int i = D; i <= F; i++) {
        rig_kill(rig, i);
        rig->members[i].side = 1;
        rig->members[i].config.seeds = rig->seeds + D;
        rig->members[i].config.seed_count = 3;
    }
    T_TRUE(rig_await_agreement(rig, 20 * S));
    rig_start_all(rig);
    rig_run(rig, 20 * S);

    T_TRUE(status_of(rig, D).leader == NULL);
    T_EQ(rig_free(rig), 0);
}

/* The second process has a slow clock, so it seems to have started first. */
static void
test_a_namesake_gets_no_vote_and_makes_no_news(void)
{
    for (uint64_t seed = 0; seed < 10; seed++) {
        Rig *rig = rig_new(4, 3, seed);

        for (int i = A; i <= C; i++) {
            rig_start(rig, i);
        }
        T_REQUIRE(rig_await_agreement(rig, 10 * S));
        int first = (rig_leader(rig) + 1) % 3;
        Member *other = &rig->members[(first + 1) % 3];

        rig->members[D].config.name = rig->members[first].name;
        rig->members[D].wall_ahead_ms = -60000;
        rig_start(rig, D);
        rig_run(rig, 10 * S);
        g_string_truncate(other->news, 0);
        for (int i = 0; i < 5; i++) {
            orr_group_set_metadata(rig->members[D].group, orr_bytes(&i, sizeof i));
            rig_run(rig, 3 * S);
        }

        T_STR_EQ(other->news->str, "");
        T_TRUE(status_of(rig, first).voter);
        T_FALSE(status_of(rig, D).voter);
        T_EQ(rig_free(rig), 0);
    }
}

static const Test tests[] = {
    TEST(test_wiped_seeds_found_no_second_group),
    TEST(test_a_first_start_is_stored),
    TEST(test_new_seeds_listen_before_they_found),
    TEST(test_of_two_groups_that_meet_one_gives_way),
    TEST(test_a_second_process_with_a_name_gives_way),
    TEST(test_a_restarted_member_gives_way),
    TEST(test_restarted_members_keep_the_greater_token),
    TEST(test_an_old_voter_joins_the_new_group),
    TEST(test_a_dead_log_does_not_end_a_founding),
    TEST(test_late_frames_draw_nobody_back_into_a_dropped_log),
    TEST(test_a_late_frame_of_a_wiped_founder_is_survived),
    TEST(test_the_founding_uses_up_the_first_start_of_all_seeds),
    TEST(test_a_namesake_gets_no_vote_and_makes_no_news),
};

T_MAIN("group_rivals", tests)
