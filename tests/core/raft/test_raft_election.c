/* Elections, leases, reads and transfers of leadership. */
#include "raft_story.h"

/* A group of one commits with one write, and leads again at once after a restart. */
static void
test_a_single_member_needs_only_its_disk(void)
{
    Rig *rig = story_of(1, 1);
    uint64_t writes = rig->members[S1].disk.writes;

    story_propose(rig, S1, 3, 8);
    T_EQ(rig->members[S1].commands, 3);
    T_EQ(rig->members[S1].disk.writes, writes + 1);

    story_restart(rig, S1);
    rig_read(rig, S1);
    rig_settle(rig);
    T_EQ(rig->members[S1].commands, 3);
    T_EQ(rig->members[S1].reads_done, 1);
    story_end(rig);
}

/* After the leader fails, another leads within two election timeouts. */
static void
test_a_failed_leader_is_replaced(void)
{
    Rig *rig = story_of(3, 3);

    rig_kill(rig, S1);
    rig_run(rig, TIMEOUT_NS - 1);
    T_EQ(rig_leader(rig), RAFT_NOBODY);

    rig_run(rig, TIMEOUT_NS + 1);
    T_REQUIRE(rig_leader(rig) != RAFT_NOBODY);
    T_EQ(rig_status(rig, rig_leader(rig)).term, 3);
    story_end(rig);
}

/* Members that know of the leader's death elect the one with the earliest turn, at that time.
 */
static void
test_hurried_members_stand_in_turns(void)
{
    Rig *rig = story_of(3, 3);

    rig_kill(rig, S1);
    orr_raft_hurry(rig->members[S2].raft, rig->now_ns + TIMEOUT_NS / 5);
    orr_raft_hurry(rig->members[S3].raft, rig->now_ns + TIMEOUT_NS / 10);
    rig_run(rig, TIMEOUT_NS / 10 - 1);
    T_EQ(rig_leader(rig), RAFT_NOBODY);

    rig_run(rig, 2);
    T_EQ(rig_leader(rig), S3);

    rig_run(rig, 3 * TIMEOUT_NS);
    T_EQ(rig_status(rig, S2).term, 3);
    story_end(rig);
}

/* A member that was cut off for long returns without deposing the leader (thesis 9.6). */
static void
test_a_returning_member_raises_no_term(void)
{
    Rig *rig = story_of(3, 3);

    rig_isolate(rig, S3, true);
    rig_run(rig, 20 * TIMEOUT_NS);
    T_ROLE(rig, S3, "pre-candidate");
    T_STR_EQ(rig_status(rig, S3).waits_for, "the votes of a majority");

    rig_isolate(rig, S3, false);
    rig_run(rig, 3 * TIMEOUT_NS);
    T_ROLE(rig, S3, "follower");
    T_EQ(rig_status(rig, S3).term, 2);
    T_TRUE(rig_status(rig, S3).waits_for == NULL);
    story_end(rig);
}

/* A member that reaches the others, but not the leader, gets no vote from them. */
static void
test_a_broken_link_does_not_depose_the_leader(void)
{
    Rig *rig = story_of(3, 3);

    rig->network.cut[S1][S3] = rig->network.cut[S3][S1] = true;
    rig_run(rig, 20 * TIMEOUT_NS);

    T_EQ(rig_leader(rig), S1);
    T_EQ(rig_status(rig, S2).term, 2);
    story_end(rig);
}

/* A leader that can send but not hear steps down, so that the others can elect (thesis 6.2). */
static void
test_a_deaf_leader_steps_down(void)
{
    Rig *rig = story_of(3, 3);

    rig->network.cut[S2][S1] = rig->network.cut[S3][S1] = true;
    rig_run(rig, 5 * TIMEOUT_NS);

    T_TRACED(rig, "S1: no majority answers in term 2");
    T_TRUE(rig_leader(rig) == S2 || rig_leader(rig) == S3);
    story_end(rig);
}

/* A voter remembers its vote across a power cut, and repeats it only to the same candidate. */
static void
test_a_vote_outlasts_a_power_cut(void)
{
    Rig *rig = story_of(3, 3);
    RaftMessage first = story_message(rig, S1, S3, RAFT_VOTE);
    RaftMessage second = story_message(rig, S2, S3, RAFT_VOTE);

    rig_kill(rig, S1);
    rig_kill(rig, S2);
    first.term = second.term = 7;
    first.flags = second.flags = RAFT_FORCED;
    story_tell(rig, S3, &first);
    rig_settle(rig);
    story_restart(rig, S3);

    g_string_truncate(rig->traces, 0);
    story_tell(rig, S3, &second);
    story_tell(rig, S3, &first);
    T_STR_EQ(rig->traces->str, "S3: vote in term 7 denied: given to another (S2)\n"
                               "S3: vote in term 7 granted (S1)\n");
    story_end(rig);
}

/* A vote is sent only when it is on the disk. */
static void
test_a_vote_waits_for_the_disk(void)
{
    Rig *rig = story_of(3, 3);

    rig_kill(rig, S1);
    rig->members[S3].disk.stalled = true;
    rig_time_out(rig, S2);
    T_TRACED(rig, "S3: vote in term 3 granted (S2)");
    T_ROLE(rig, S2, "candidate");

    rig->members[S3].disk.stalled = false;
    rig_settle(rig);
    T_ROLE(rig, S2, "leader");
    story_end(rig);
}

/* A member with a later term and an older log cannot win, and does not block the others. */
static void
test_the_newer_log_wins_against_the_later_term(void)
{
    Rig *rig = story_of(3, 3);
    RaftMessage late = story_message(rig, S1, S3, RAFT_TIMEOUT_NOW);

    rig_isolate(rig, S3, true);
    story_propose(rig, S1, 1, 8);
    late.term = 9;
    story_tell(rig, S3, &late);
    rig_settle(rig);
    T_EQ(rig_status(rig, S3).term, 10);

    rig_kill(rig, S1);
    rig_isolate(rig, S3, false);
    rig_run(rig, 6 * TIMEOUT_NS);
    T_EQ(rig_leader(rig), S2);
    T_EQ(rig->members[S3].commands, 1);
    story_end(rig);
}

/* A group elects and commits even if each write takes longer than the election timeout. */
static void
test_slow_disks_still_elect(void)
{
    Rig *rig = rig_new(3, 3, 1);

    for (size_t i = S1; i <= S3; i++) {
        rig->members[i].disk.latency_ns = 5 * TIMEOUT_NS / 2; /* of each of the two syncs */
    }
    rig_start_all(rig);
    rig_run(rig, 100 * TIMEOUT_NS);
    T_REQUIRE(rig_leader(rig) != RAFT_NOBODY);

    story_propose(rig, rig_leader(rig), 1, 8);
    rig_run(rig, 6 * TIMEOUT_NS);
    T_EQ(rig->members[S2].commands, 1);
    story_end(rig);
}

/* A restart does not free a voter from the lease that it has given. */
static void
test_a_lease_ends_before_the_next_leader_begins(void)
{
    Rig *rig = story_of(3, 3);

    rig_isolate(rig, S3, true);
    rig_run(rig, 3 * TIMEOUT_NS);
    OrrTime lease_ns = rig_status(rig, S1).lease_ns;

    T_TRUE(lease_ns > rig->now_ns + TIMEOUT_NS / 2);
    rig_isolate(rig, S3, false);
    rig_isolate(rig, S1, true);
    story_restart(rig, S2);
    rig_run(rig, lease_ns - rig->now_ns);
    T_EQ(rig_leader(rig), S1);

    rig_run(rig, HEARTBEAT_NS * 3);
    T_EQ(rig_leader(rig), S3);
    T_TRUE(rig_status(rig, S1).lease_ns < rig->now_ns);
    story_end(rig);
}

/* Reads on any member write nothing, and many share one question to the leader. */
static void
test_reads_need_no_write(void)
{
    Rig *rig = story_of(4, 3);

    T_EQ(rig_set_members(rig, S1, "vvvl"), ORR_OK);
    rig_settle(rig);
    uint64_t writes = rig->members[S1].disk.writes;

    for (size_t i = 0; i < 40; i++) {
        rig_read(rig, i % 4);
    }
    rig_settle(rig);
    for (size_t i = S1; i <= S4; i++) {
        T_EQ(rig->members[i].reads_done, 10);
    }
    T_EQ(rig->sent[RAFT_READ], 3);
    T_EQ(rig->members[S1].disk.writes, writes);
    story_end(rig);
}

/* A leader that was replaced unawares answers no read until it has the new leader's entries. */
static void
test_a_deposed_leader_answers_no_stale_read(void)
{
    Rig *rig = story_of(3, 3);

    rig_isolate(rig, S1, true);
    rig_time_out(rig, S2);
    story_propose(rig, S2, 1, 8);
    T_ROLE(rig, S1, "leader");

    rig_read(rig, S1);
    rig_run(rig, 3 * TIMEOUT_NS);
    T_EQ(rig->members[S1].reads_done, 0);

    rig_isolate(rig, S1, false);
    rig_run(rig, TIMEOUT_NS);
    T_EQ(rig->members[S1].reads_done, 1);
    T_EQ(rig->members[S1].commands, 1);
    story_end(rig);
}

/* A transfer first brings its target up to date, and takes no proposals meanwhile. */
static void
test_a_transfer_waits_for_its_target(void)
{
    Rig *rig = story_of(3, 3);
    OrrRaft *leader = rig->members[S1].raft;

    rig_isolate(rig, S3, true);
    story_propose(rig, S1, 5, 8);
    T_EQ(orr_raft_transfer(leader, &rig->list[S1].id), ORR_NOT_FOUND);
    T_EQ(orr_raft_transfer(leader, &rig->list[S7].id), ORR_NOT_FOUND);
    T_EQ(orr_raft_transfer(rig->members[S2].raft, NULL), ORR_REFUSED);
    T_EQ(orr_raft_transfer(leader, &rig->list[S3].id), ORR_OK);
    T_EQ(orr_raft_transfer(leader, &rig->list[S2].id), ORR_AGAIN);
    T_EQ(rig_propose(rig, S1, 8), ORR_AGAIN);

    rig_isolate(rig, S3, false);
    rig_run(rig, HEARTBEAT_NS);
    T_EQ(rig_leader(rig), S3);
    T_EQ(rig->members[S3].commands, 5);
    story_end(rig);
}

/* A transfer to a dead member ends after an election timeout. If the leader had told the member
 * to stand, its lease is void, and it begins a new term. */
static void
test_a_failed_transfer_ends(void)
{
    for (unsigned behind = 0; behind <= 1; behind++) {
        Rig *rig = story_of(3, 3);

        rig_kill(rig, S3);
        story_propose(rig, S1, behind, 8);
        T_EQ(orr_raft_transfer(rig->members[S1].raft, &rig->list[S3].id), ORR_OK);
        rig_settle(rig);
        T_EQ(rig_status(rig, S1).lease_ns > rig->now_ns, behind);

        rig_run(rig, TIMEOUT_NS);
        T_EQ(rig_propose(rig, S1, 8), ORR_OK);
        T_EQ(rig_status(rig, S1).term, behind ? 2 : 3);
        T_TRUE(rig_status(rig, S1).lease_ns > rig->now_ns);
        story_end(rig);
    }
}

/* A leader whose disk is full or stalls commits through its followers, and hands over. */
static void
test_a_leader_with_a_sick_disk_hands_over(void)
{
    for (unsigned full = 0; full <= 1; full++) {
        Rig *rig = story_of(3, 3);

        rig->members[S1].disk.full = full;
        rig->members[S1].disk.stalled = !full;
        story_propose(rig, S1, 1, 8);
        T_EQ(rig->members[S1].commands, 1);
        T_EQ(rig_status(rig, S1).stored_index, 2);

        rig_run(rig, TIMEOUT_NS + HEARTBEAT_NS);
        T_EQ(rig_leader(rig), S2);
        story_end(rig);
    }
}

/* A vote counts only in the ballot that asked for it, and only for the disk that asked. */
static void
test_a_late_vote_counts_for_nothing(void)
{
    Rig *rig = story_of(3, 3);
    RaftMessage vote = story_message(rig, S3, S2, RAFT_PRE_VOTE_REPLY);

    rig_isolate(rig, S2, true);
    rig_time_out(rig, S2);
    vote.round = rig->members[S2].raft->ballot - 1;
    story_tell(rig, S2, &vote);
    T_ROLE(rig, S2, "pre-candidate");
    vote.round++;
    story_tell(rig, S2, &vote);
    rig_settle(rig);

    vote.type = RAFT_VOTE_REPLY;
    story_tell(rig, S2, &vote);
    T_ROLE(rig, S2, "candidate");
    vote.term++;
    vote.to.disk = rig_status(rig, S2).disk + 1;
    story_tell(rig, S2, &vote);
    T_ROLE(rig, S2, "candidate");
    vote.to.disk--;
    story_tell(rig, S2, &vote);
    T_ROLE(rig, S2, "leader");
    story_end(rig);
}

static void
test_a_slow_voter_succeeds_if_no_other_can(void)
{
    Rig *rig = story_of(2, 2);

    rig->members[S2].disk.latency_ns = 2 * TIMEOUT_NS / 3;
    story_propose(rig, S1, 1, 8);
    rig_run(rig, 2 * TIMEOUT_NS);
    rig->members[S2].disk.latency_ns = 0;

    T_EQ(orr_raft_transfer(rig->members[S1].raft, NULL), ORR_OK);
    rig_run(rig, HEARTBEAT_NS);

    T_EQ(rig_leader(rig), S2);
    story_end(rig);
}

static void
lengthen_timeouts(Rig *rig)
{
    for (size_t i = rig->count; i-- > 0;) {
        T_EQ(orr_raft_set_timers(rig->members[i].raft, 10 * TIMEOUT_NS, HEARTBEAT_NS), ORR_OK);
    }
}

static void
test_a_longer_timeout_revives_no_lease(void)
{
    Rig *rig = story_of(3, 3);

    rig_run(rig, TIMEOUT_NS);
    rig_isolate(rig, S1, true);
    rig_run(rig, TIMEOUT_NS / 2);
    OrrTime lease_ns = rig_status(rig, S1).lease_ns;

    lengthen_timeouts(rig);

    T_TRUE(rig_status(rig, S1).lease_ns <= lease_ns);
    rig_run(rig, 5 * TIMEOUT_NS);
    T_ROLE(rig, S2, "follower");
    T_ROLE(rig, S3, "follower");
    rig_isolate(rig, S1, false);
    rig_run(rig, 2 * HEARTBEAT_NS);
    T_TRUE(rig_status(rig, S1).lease_ns > rig_clock(rig, S1).mono_ns + 8 * TIMEOUT_NS);
    story_end(rig);
}

static void
test_a_deposed_leader_gives_no_vote_during_its_lease(void)
{
    Rig *rig = story_of(3, 3);

    rig_run(rig, 3 * TIMEOUT_NS);
    rig_isolate(rig, S3, true);
    RaftMessage message = story_message(rig, S3, S1, RAFT_APPEND_REPLY);

    message.flags = RAFT_DENIED;
    message.term++;
    story_tell(rig, S1, &message);
    T_ROLE(rig, S1, "follower");

    message = story_message(rig, S3, S1, RAFT_VOTE);
    message.term += 2;
    story_tell(rig, S1, &message);

    T_EQ(rig->members[S1].raft->state.vote, 0);
    story_end(rig);
}

static const Test TESTS[] = {
    TEST(test_a_longer_timeout_revives_no_lease),
    TEST(test_a_deposed_leader_gives_no_vote_during_its_lease),
    TEST(test_a_slow_voter_succeeds_if_no_other_can),
    TEST(test_a_single_member_needs_only_its_disk),
    TEST(test_a_failed_leader_is_replaced),
    TEST(test_hurried_members_stand_in_turns),
    TEST(test_a_returning_member_raises_no_term),
    TEST(test_a_broken_link_does_not_depose_the_leader),
    TEST(test_a_deaf_leader_steps_down),
    TEST(test_a_vote_outlasts_a_power_cut),
    TEST(test_a_vote_waits_for_the_disk),
    TEST(test_the_newer_log_wins_against_the_later_term),
    TEST(test_slow_disks_still_elect),
    TEST(test_a_lease_ends_before_the_next_leader_begins),
    TEST(test_reads_need_no_write),
    TEST(test_a_deposed_leader_answers_no_stale_read),
    TEST(test_a_transfer_waits_for_its_target),
    TEST(test_a_failed_transfer_ends),
    TEST(test_a_leader_with_a_sick_disk_hands_over),
    TEST(test_a_late_vote_counts_for_nothing),
};

T_MAIN("raft_election", TESTS)
