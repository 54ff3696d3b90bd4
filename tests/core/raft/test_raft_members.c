/* Founding, changes of the members, and wiped disks. */
#include "raft_story.h"

/* A letter for each member in the latest configuration of `holder`: v votes, o votes only among
 * the previous voters, n only among the new ones, l does not vote, - is no member. */
static const char *
shape(const Rig *rig, size_t holder)
{
    static char text[RIG_MEMBERS_MAX + 1];
    const OrrRaftMembers *members = orr_raft_members(rig->members[holder].raft);

    memset(text, '-', rig->count);
    text[rig->count] = '\0';
    for (size_t i = 0; i < members->count; i++) {
        const OrrRaftMember *member = &members->member[i];
        bool old = (members->joint ? member->old_disk : member->disk) != 0;

        text[member->id.bytes[0] - 1] = "lnov"[2 * old + (member->disk != 0)];
    }
    return text;
}

static Rig *
story_with_held_joint(size_t count, size_t founder_count, const char *parts)
{
    Rig *rig = rig_new(count, founder_count, 1);

    for (size_t i = 0; i < count; i++) {
        rig->members[i].config.hold_joint = true;
    }
    story_start(rig);
    T_EQ(rig_set_members(rig, S1, parts), ORR_OK);
    rig_run(rig, HEARTBEAT_NS);
    return rig;
}

static OrrStatus
end_joint(Rig *rig, size_t leader)
{
    OrrRaft *raft = rig->members[leader].raft;

    return orr_raft_end_joint(raft, orr_raft_members(raft)->index);
}

/* A majority of the founders is not enough: the missing one may have the log. */
static void
test_founding_waits_for_all_founders(void)
{
    Rig *rig = rig_new(3, 3, 1);

    T_EQ(rig_start(rig, S1), ORR_OK);
    T_EQ(rig_start(rig, S2), ORR_OK);
    rig_run(rig, 10 * TIMEOUT_NS);
    T_EQ(rig_status(rig, S1).log_id, 0);
    T_STR_EQ(rig_status(rig, S2).waits_for,
             "all founders to answer, or a leader that knows this member");

    T_EQ(rig_start(rig, S3), ORR_OK);
    rig_run(rig, HEARTBEAT_NS);
    T_EQ(rig_leader(rig), S1);
    story_end(rig);
}

/* A founder with another list refuses to take part, and says so. */
static void
test_founders_need_the_same_list(void)
{
    Rig *rig = rig_new(3, 3, 1);

    rig->traces = g_string_new("");
    rig->members[S2].config.founder_count = 2;
    rig_start_all(rig);
    rig_settle(rig);

    T_TRACED(rig, "S2: the sender has another list of founders (S1)");
    T_EQ(rig_status(rig, S1).log_id, 0);
    rig_free(rig);
}

static bool
cut_after_countdown(Rig *rig, size_t from, size_t to, const RaftMessage *message)
{
    int *countdown = rig->context;

    (void)from, (void)to, (void)message;
    return --*countdown >= 0;
}

/* Founding ends with one log that commits, whichever member loses power at whichever message.
 */
static void
test_founding_survives_a_crash_at_each_message(void)
{
    for (int messages = 0; messages < 24; messages++) {
        for (size_t victim = S1; victim <= S3; victim++) {
            Rig *rig = rig_new(3, 3, (uint64_t)messages);
            int countdown = messages;

            rig->filter = cut_after_countdown;
            rig->context = &countdown;
            rig_start_all(rig);
            rig_settle(rig);
            T_TRUE(countdown < 0);
            rig->filter = NULL;
            story_restart(rig, victim);
            rig_run(rig, 5 * TIMEOUT_NS);

            T_TRUE(rig->members[S1].applied >= 2 && rig->members[S2].applied >= 2 &&
                   rig->members[S3].applied >= 2);
            story_end(rig);
        }
    }
}

/* A host can found a log by itself, with a first entry of its own. */
static void
test_a_host_founds_with_its_own_entry(void)
{
    Rig *rig = rig_new(3, 0, 1);
    OrrBytes first = orr_bytes_of_string("the map");

    rig_start_all(rig);
    T_EQ(rig_status(rig, S1).disk, 0);
    rig_settle(rig);
    OrrRaft *founder = rig->members[S2].raft;

    rig->list[S2].disk = rig_status(rig, S2).disk;
    T_EQ(orr_raft_found(founder, rig->list, 3, first), ORR_INVALID);
    rig->list[S1].disk = rig_status(rig, S1).disk;
    rig->list[S3].part = ORR_RAFT_LEARNER;
    T_EQ(orr_raft_found(rig->members[S3].raft, rig->list, 3, first), ORR_INVALID);
    T_EQ(orr_raft_found(founder, rig->list, 3, first), ORR_OK);
    T_EQ(orr_raft_found(founder, rig->list, 3, first), ORR_REFUSED);
    rig_settle(rig);

    T_EQ(rig_leader(rig), S2);
    T_STR_EQ(shape(rig, S3), "vvl");
    T_EQ(rig->members[S3].hash, rig_hash(0, first));
    story_end(rig);
}

/* A learner gets the log, but makes no majority and does not stand. */
static void
test_a_learner_does_not_count(void)
{
    Rig *rig = story_of(3, 2);

    T_EQ(rig_set_members(rig, S1, "vvl"), ORR_OK);
    story_propose(rig, S1, 1, 8);
    T_EQ(rig->members[S3].commands, 1);
    T_EQ(orr_raft_transfer(rig->members[S1].raft, &rig->list[S3].id), ORR_NOT_FOUND);

    rig_kill(rig, S2);
    story_propose(rig, S1, 1, 8);
    rig_run(rig, 10 * TIMEOUT_NS);
    T_EQ(rig->members[S1].commands, 1);
    T_EQ(rig_leader(rig), RAFT_NOBODY);
    T_TRUE(strstr(rig->traces->str, "S3: pre-candidate") == NULL);
    story_end(rig);
}

/* A new voter counts only when it has caught up, and the next leader finishes the change. */
static void
test_a_change_waits_for_the_new_voter(void)
{
    Rig *rig = story_of(4, 3);

    rig_kill(rig, S4);
    T_EQ(rig_set_members(rig, S1, "-vvv"), ORR_OK);
    T_EQ(rig_set_members(rig, S1, "vvvv"), ORR_AGAIN);
    rig_run(rig, 3 * TIMEOUT_NS);
    T_STR_EQ(shape(rig, S2), "vvvl");
    T_FALSE(rig_status(rig, S1).settled);

    rig_kill(rig, S1);
    T_EQ(rig_start(rig, S4), ORR_OK);
    rig_run(rig, 5 * TIMEOUT_NS);
    T_STR_EQ(shape(rig, S4), "-vvv");
    T_TRUE(rig_status(rig, S4).settled && rig_status(rig, S4).voter);
    story_end(rig);
}

/* The leader does not enter a configuration whose majority is dead, and the wish can be taken
 * back. */
static void
test_a_change_needs_a_working_majority(void)
{
    Rig *rig = story_of(3, 3);

    rig_kill(rig, S2);
    T_EQ(rig_set_members(rig, S1, "vv-"), ORR_OK);
    story_propose(rig, S1, 1, 8);
    rig_run(rig, 3 * TIMEOUT_NS);
    T_STR_EQ(shape(rig, S1), "vvv");

    T_EQ(rig_set_members(rig, S1, "vvv"), ORR_OK);
    rig_settle(rig);
    T_TRUE(rig_status(rig, S1).settled);
    story_end(rig);
}

/* In C(old,new) a commit needs a majority of each (section 6). */
static void
test_a_joint_configuration_needs_both_majorities(void)
{
    static const size_t pairs[][2] = {{S2, S3}, {S4, S5}};

    for (size_t i = 0; i < 2; i++) {
        Rig *rig = story_with_held_joint(5, 3, "v--vv");

        T_STR_EQ(shape(rig, S1), "voonn");
        T_EQ(rig_set_members(rig, S1, "vvv--"), ORR_AGAIN);
        rig_isolate(rig, pairs[i][0], true);
        rig_isolate(rig, pairs[i][1], true);
        story_propose(rig, S1, 1, 8);
        T_EQ(rig->members[S1].commands, 0);

        rig->network.cut[S1][pairs[i][0]] = rig->network.cut[pairs[i][0]][S1] = false;
        rig_run(rig, HEARTBEAT_NS);
        T_EQ(rig->members[S1].commands, 1);
        story_end(rig);
    }
}

/* A snapshot keeps a joint configuration, and the host decides when it ends. */
static void
test_a_joint_configuration_outlasts_compaction(void)
{
    Rig *rig = story_with_held_joint(4, 3, "vv-v");

    T_EQ(rig_compact(rig, S2), ORR_OK);
    rig_settle(rig);
    story_restart(rig, S2);
    T_STR_EQ(shape(rig, S2), "vvon");

    T_EQ(end_joint(rig, S2), ORR_REFUSED);
    T_EQ(orr_raft_end_joint(rig->members[S1].raft, 1), ORR_NOT_FOUND);
    T_EQ(end_joint(rig, S1), ORR_OK);
    rig_run(rig, HEARTBEAT_NS);
    T_STR_EQ(shape(rig, S2), "vv-v");
    story_end(rig);
}

/* If a configuration is replaced before its commit, the previous one is in force again. */
static void
test_a_replaced_configuration_is_undone(void)
{
    Rig *rig = story_of(4, 3);

    T_EQ(rig_compact(rig, S1), ORR_OK);
    rig_isolate(rig, S1, true);
    T_EQ(rig_set_members(rig, S1, "vvvl"), ORR_OK);
    T_STR_EQ(shape(rig, S1), "vvvl");

    rig_time_out(rig, S2);
    rig_isolate(rig, S1, false);
    rig_run(rig, TIMEOUT_NS);
    T_STR_EQ(shape(rig, S1), "vvv-");
    story_end(rig);
}

/* A leader that removes itself hands over without an election timeout, and then stays quiet. */
static void
test_a_removed_leader_hands_over(void)
{
    Rig *rig = story_of(3, 3);

    T_EQ(rig_set_members(rig, S1, "-vv"), ORR_OK);
    rig_run(rig, 2 * HEARTBEAT_NS);
    T_EQ(rig_leader(rig), S2);
    T_STR_EQ(shape(rig, S2), "-vv");

    uint64_t pre_votes = rig->sent[RAFT_PRE_VOTE];

    rig_run(rig, 10 * TIMEOUT_NS);
    T_EQ(rig->sent[RAFT_PRE_VOTE], pre_votes);
    story_end(rig);
}

/* If only the removed leader has C(new), it must be able to win again (thesis 4.2.2). */
static void
test_a_removed_leader_finishes_its_removal(void)
{
    Rig *rig = story_with_held_joint(2, 2, "-v");

    rig_isolate(rig, S1, true);
    T_EQ(end_joint(rig, S1), ORR_OK);
    rig_settle(rig);
    story_restart(rig, S1);
    T_STR_EQ(shape(rig, S1), "lv");
    T_STR_EQ(shape(rig, S2), "ov");

    rig_isolate(rig, S1, false);
    rig_run(rig, 5 * TIMEOUT_NS);
    T_EQ(rig_leader(rig), S2);
    T_STR_EQ(shape(rig, S2), "-v");
    story_end(rig);
}

/* A member that has not heard of its promotion gives the vote that the group needs. */
static void
test_a_voter_votes_before_it_knows(void)
{
    Rig *rig = story_with_held_joint(4, 3, "vv-v");

    rig_isolate(rig, S4, true);
    T_EQ(end_joint(rig, S1), ORR_OK);
    rig_settle(rig);
    rig_kill(rig, S1);
    rig_kill(rig, S3);
    rig_kill(rig, S4);
    RigFile *file = rig_disk_newest(&rig->members[S4].disk);

    /* The file ends after its first block, which has the id of the disk and no entry. */
    file->synced =
        RAFT_FILE_HEAD + RAFT_BLOCK_HEAD + orr_load_u32(file->bytes->data + RAFT_FILE_HEAD + 4);
    story_restart(rig, S4);
    T_STR_EQ(shape(rig, S4), "----");

    rig_isolate(rig, S4, false);
    rig_run(rig, 3 * TIMEOUT_NS);
    T_EQ(rig_leader(rig), S2);
    story_end(rig);
}

/* A wiped voter and one that missed a commit elect nobody. With the third voter back, the wiped
 * one gets the log and then its vote. */
static void
test_a_wiped_voter_is_not_its_former_self(void)
{
    for (size_t wiped = S1; wiped <= S2; wiped++) {
        Rig *rig = story_of(3, 3);
        size_t other = S1 + S2 - wiped;

        rig_isolate(rig, S3, true);
        story_propose(rig, S1, 1, 8);
        rig_kill(rig, other);
        rig_wipe(rig, wiped);
        T_EQ(rig_start(rig, wiped), ORR_OK);
        rig_isolate(rig, S3, false);
        rig_run(rig, 20 * TIMEOUT_NS);
        T_EQ(rig_leader(rig), RAFT_NOBODY);
        T_FALSE(rig_status(rig, wiped).voter);

        T_EQ(rig_start(rig, other), ORR_OK);
        rig_run(rig, 5 * TIMEOUT_NS);
        T_EQ(rig->members[wiped].commands, 1);
        T_TRUE(rig_status(rig, wiped).voter);
        story_end(rig);
    }
}

/* The member returns with the first `size` bytes of its file. */
static void
restore(Rig *rig, size_t member, guint size, RaftTrust trust)
{
    RigFile *file = rig_disk_newest(&rig->members[member].disk);

    rig_kill(rig, member);
    g_byte_array_set_size(file->bytes, size);
    file->synced = size;
    rig->members[member].trust = trust;
    T_EQ(rig_start(rig, member), ORR_OK);
}

static guint
file_size(const Rig *rig, size_t member)
{
    return rig_disk_newest(&rig->members[member].disk)->bytes->len;
}

/* S1 and S2 commit an entry without S3, and one of them forgets it. */
static void
test_a_restored_voter_forms_no_majority(void)
{
    for (size_t restored = S1; restored <= S2; restored++) {
        Rig *rig = story_of(3, 3);
        size_t other = S1 + S2 - restored;
        guint size = file_size(rig, restored);

        rig_isolate(rig, S3, true);
        story_propose(rig, S1, 1, 8);
        rig_kill(rig, other);
        restore(rig, restored, size, RAFT_TRUST_IF_UNANIMOUS);
        rig_isolate(rig, S3, false);
        rig_run(rig, 20 * TIMEOUT_NS);
        T_EQ(rig_leader(rig), RAFT_NOBODY);

        T_EQ(rig_start(rig, other), ORR_OK);
        rig_run(rig, 5 * TIMEOUT_NS);
        T_EQ(rig_leader(rig), other);
        T_EQ(rig->members[restored].commands, 1);

        rig_isolate(rig, S3, true);
        story_propose(rig, other, 1, 8);
        T_EQ(rig->members[other].commands, 1);
        orr_raft_set_trust(rig->members[restored].raft, RAFT_TRUST_FULL);
        rig_run(rig, 3 * HEARTBEAT_NS);
        T_EQ(rig->members[other].commands, 2);
        story_end(rig);
    }
}

/* Only S3 remembers the entry. The new term is far above those that the others may have used.
 */
static void
test_restored_voters_count_if_all_agree(void)
{
    Rig *rig = story_of(3, 3);
    guint sizes[] = {file_size(rig, S1), file_size(rig, S2)};

    story_propose(rig, S1, 1, 8);
    restore(rig, S1, sizes[S1], RAFT_TRUST_IF_UNANIMOUS);
    restore(rig, S2, sizes[S2], RAFT_TRUST_NONE);
    rig_run(rig, 20 * TIMEOUT_NS);
    T_EQ(rig_leader(rig), RAFT_NOBODY);

    orr_raft_set_trust(rig->members[S2].raft, RAFT_TRUST_IF_UNANIMOUS);
    rig_run(rig, 5 * TIMEOUT_NS);
    T_EQ(rig_leader(rig), S3);
    T_TRUE(rig_status(rig, S3).term > 100000);
    T_EQ(rig->members[S1].commands, 1);
    story_end(rig);
}

/* S1 and S2 are restored, and S3 is wiped, so only the answers of all five are a quorum. */
static void
test_restored_voters_count_if_a_wiped_one_agrees(void)
{
    Rig *rig = story_of(5, 5);
    guint sizes[] = {file_size(rig, S1), file_size(rig, S2)};

    story_propose(rig, S1, 1, 8);
    rig_wipe(rig, S3);
    restore(rig, S1, sizes[S1], RAFT_TRUST_IF_UNANIMOUS);
    restore(rig, S2, sizes[S2], RAFT_TRUST_IF_UNANIMOUS);
    rig_run(rig, 20 * TIMEOUT_NS);
    T_EQ(rig_leader(rig), RAFT_NOBODY);

    T_EQ(rig_start(rig, S3), ORR_OK);
    rig_run(rig, 10 * TIMEOUT_NS);
    T_TRUE(rig_leader(rig) == S4 || rig_leader(rig) == S5);
    T_EQ(rig->members[S1].commands, 1);
    T_TRUE(rig_status(rig, S3).voter);
    story_end(rig);
}

/* The disks of a wiped majority may return, and have entries that the restored voter lacks. */
static void
test_a_restored_voter_and_a_wiped_majority_elect_nobody(void)
{
    Rig *rig = story_of(3, 3);
    guint size = file_size(rig, S1);

    story_propose(rig, S1, 1, 8);
    rig_wipe(rig, S2);
    rig_wipe(rig, S3);
    restore(rig, S1, size, RAFT_TRUST_IF_UNANIMOUS);
    T_EQ(rig_start(rig, S2), ORR_OK);
    T_EQ(rig_start(rig, S3), ORR_OK);
    rig_run(rig, 20 * TIMEOUT_NS);
    T_EQ(rig_leader(rig), RAFT_NOBODY);
    story_end(rig);
}

/* A list of members that cannot work is refused. */
static void
test_bad_lists_are_refused(void)
{
    Rig *rig = story_of(3, 3);
    OrrRaft *leader = rig->members[S1].raft;
    OrrRaftMember many[ORR_RAFT_MEMBERS_MAX + 1] = {0};

    for (size_t i = 0; i < G_N_ELEMENTS(many); i++) {
        many[i].id.bytes[1] = (uint8_t)(i + 1);
        many[i].part = i < ORR_RAFT_VOTERS_MAX ? ORR_RAFT_VOTER : ORR_RAFT_LEARNER;
    }
    T_EQ(orr_raft_set_members(leader, many, ORR_RAFT_MEMBERS_MAX + 1), ORR_INVALID);
    T_EQ(orr_raft_set_members(leader, many, ORR_RAFT_MEMBERS_MAX - 2), ORR_FULL);
    many[ORR_RAFT_VOTERS_MAX].part = ORR_RAFT_VOTER;
    T_EQ(orr_raft_set_members(leader, many, ORR_RAFT_VOTERS_MAX + 1), ORR_INVALID);
    many[1] = many[0];
    T_EQ(orr_raft_set_members(leader, many, 2), ORR_INVALID);
    T_EQ(rig_set_members(rig, S1, "lll"), ORR_INVALID);
    T_EQ(rig_set_members(rig, S2, "vv-"), ORR_REFUSED);
    T_EQ(rig_status(rig, S1).last_index, 2);
    story_end(rig);
}

/* An answer from before all disks were known founds nothing: its sender may have a log now. */
static void
test_founding_needs_fresh_answers(void)
{
    Rig *rig = rig_new(2, 2, 1);

    rig_isolate(rig, S1, true);
    rig_start_all(rig);
    rig_settle(rig);
    RaftMessage answer = story_message(rig, S2, S1, RAFT_FOUND_REPLY);

    for (unsigned copy = 0; copy < 3; copy++) {
        T_EQ(story_tell(rig, S1, &answer), ORR_OK);
        rig_run(rig, HEARTBEAT_NS);
    }
    T_EQ(rig_status(rig, S1).log_id, 0);
    story_end(rig);
}

/* A new leader changes nothing before it has committed an entry of its own term. */
static void
test_a_new_leader_commits_before_it_changes(void)
{
    Rig *rig = story_of(3, 3);

    rig_kill(rig, S1);
    rig->members[S3].disk.latency_ns = HEARTBEAT_NS;
    rig_time_out(rig, S2);
    while (rig_leader(rig) != S2) {
        rig_run(rig, HEARTBEAT_NS / 10);
    }
    T_EQ(rig_set_members(rig, S2, "-vv"), ORR_AGAIN);

    rig_run(rig, 2 * HEARTBEAT_NS);
    T_EQ(rig_set_members(rig, S2, "-vv"), ORR_OK);
    story_end(rig);
}

/* A late reply of a lost disk does not take the vote from the disk that replaced it. */
static void
test_a_lost_disk_stays_lost(void)
{
    Rig *rig = story_of(3, 3);
    RaftMessage late = story_message(rig, S3, S1, RAFT_APPEND_REPLY);

    rig_wipe(rig, S3);
    rig_start_all(rig);
    rig_run(rig, TIMEOUT_NS);
    T_TRUE(rig_status(rig, S1).settled && rig_status(rig, S3).voter);

    T_EQ(story_tell(rig, S1, &late), ORR_OK);
    T_TRUE(rig_status(rig, S1).settled);
    story_end(rig);
}

/* Entries after the index in the context reach only S4, and only those of S2. */
static bool
spread_thinly(Rig *rig, size_t from, size_t to, const RaftMessage *message)
{
    const uint64_t *index = rig->context;

    return message->payload.size == 0 || message->index < *index || (from == S2 && to == S4);
}

/* S1 alone has a joint configuration, in which it needs the vote of S4. The learner S4 alone
 * has an entry of the next leader, which is gone. S3 needs the vote of S1. Each has an older
 * log than the member that it needs, so the learner must stand, and then hand over. */
static void
test_a_learner_stands_when_no_voter_can_win(void)
{
    Rig *rig = story_of(4, 3);
    uint64_t wish_index = 3;

    rig->filter = spread_thinly;
    rig->context = &wish_index;
    T_EQ(rig_set_members(rig, S1, "v--v"), ORR_OK);
    rig_run(rig, HEARTBEAT_NS);
    T_STR_EQ(shape(rig, S1), "voon");
    rig_isolate(rig, S1, true);
    rig_time_out(rig, S2);
    T_EQ(rig_status(rig, S4).last_index, 4);

    rig_kill(rig, S2);
    rig->filter = NULL;
    rig_isolate(rig, S1, false);
    rig_run(rig, 15 * TIMEOUT_NS);
    T_TRACED(rig, "S4: leader in term 4");
    T_STR_EQ(shape(rig, S1), "v--v");
    story_end(rig);
}

static void
test_a_wiped_voter_returns_while_a_new_one_is_missing(void)
{
    Rig *rig = story_of(4, 3);

    rig_kill(rig, S4);
    T_EQ(rig_set_members(rig, S1, "vvvv"), ORR_OK);
    rig_kill(rig, S2);
    rig_wipe(rig, S2);
    T_EQ(rig_start(rig, S2), ORR_OK);

    rig_run(rig, 5 * TIMEOUT_NS);

    T_TRUE(rig_status(rig, S2).voter);
    T_STR_EQ(shape(rig, S1), "vvvl");
    story_end(rig);
}

static const Test TESTS[] = {
    TEST(test_a_wiped_voter_returns_while_a_new_one_is_missing),
    TEST(test_founding_waits_for_all_founders),
    TEST(test_founders_need_the_same_list),
    TEST(test_founding_survives_a_crash_at_each_message),
    TEST(test_a_host_founds_with_its_own_entry),
    TEST(test_a_learner_does_not_count),
    TEST(test_a_change_waits_for_the_new_voter),
    TEST(test_a_change_needs_a_working_majority),
    TEST(test_a_joint_configuration_needs_both_majorities),
    TEST(test_a_joint_configuration_outlasts_compaction),
    TEST(test_a_replaced_configuration_is_undone),
    TEST(test_a_removed_leader_hands_over),
    TEST(test_a_removed_leader_finishes_its_removal),
    TEST(test_a_voter_votes_before_it_knows),
    TEST(test_a_wiped_voter_is_not_its_former_self),
    TEST(test_a_restored_voter_forms_no_majority),
    TEST(test_restored_voters_count_if_all_agree),
    TEST(test_restored_voters_count_if_a_wiped_one_agrees),
    TEST(test_a_restored_voter_and_a_wiped_majority_elect_nobody),
    TEST(test_bad_lists_are_refused),
    TEST(test_founding_needs_fresh_answers),
    TEST(test_a_new_leader_commits_before_it_changes),
    TEST(test_a_lost_disk_stays_lost),
    TEST(test_a_learner_stands_when_no_voter_can_win),
};

T_MAIN("raft_members", TESTS)
