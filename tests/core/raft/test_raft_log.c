/* Replication, its limits, snapshots and compaction. */
#include "raft_story.h"

typedef struct Meter {
    size_t payloads; /* messages to S3 that have one */
    size_t bytes;
    size_t largest;
    size_t lose; /* the number of the payload that is lost, or 0 */
} Meter;

static bool
measure(Rig *rig, size_t from, size_t to, const RaftMessage *message)
{
    Meter *meter = rig->context;

    (void)from;
    if (to != S3 || message->payload.size == 0) {
        return true;
    }
    meter->bytes += message->payload.size;
    meter->largest = MAX(meter->largest, message->payload.size);
    return ++meter->payloads != meter->lose;
}

/* Entries of 87 bytes take 100, so a batch has ten and a window fifty. */
static Rig *
metered_story(size_t founder_count, Meter *meter)
{
    Rig *rig = rig_new(3, founder_count, 1);

    for (size_t i = S1; i <= S3; i++) {
        rig->members[i].config.batch_size = 1000;
        rig->members[i].config.window_size = 5000;
        rig->members[i].config.pending_size_max = 20000;
        rig->members[i].config.log_size_max = 50000;
    }
    story_start(rig);
    rig->filter = measure;
    rig->context = meter;
    return rig;
}

/* Proposals between two steps share one write and one message. */
static void
test_proposals_are_batched(void)
{
    Meter meter = {0};
    Rig *rig = metered_story(3, &meter);
    uint64_t writes = rig->members[S3].disk.writes;

    story_propose(rig, S1, 10, 87);

    T_EQ(meter.payloads, 1);
    T_EQ(rig->members[S3].disk.writes, writes + 1);
    T_EQ(rig->members[S3].commands, 10);
    story_end(rig);
}

/* A follower with a stalled disk gets one window, and no entry twice. */
static void
test_the_window_bounds_a_slow_follower(void)
{
    Meter meter = {0};
    Rig *rig = metered_story(3, &meter);
    OrrRaftProgress progress;

    rig->members[S3].disk.stalled = true;
    story_propose(rig, S1, 200, 87);
    rig_run(rig, 5 * TIMEOUT_NS);
    T_EQ(meter.bytes, 5000);
    T_EQ(meter.largest, 1000);
    T_EQ(orr_raft_progress(rig->members[S1].raft, &rig->list[S3].id, &progress), ORR_OK);
    T_TRUE(progress.answers && progress.slow && !progress.blocked);
    T_EQ(progress.match_index, 2);

    rig->members[S3].disk.stalled = false;
    rig_settle(rig);
    T_EQ(meter.bytes, 20000);
    T_EQ(rig->members[S3].commands, 200);
    story_end(rig);
}

/* A lost message makes the leader go back once, however many later ones are denied. The loss of
 * the last message shows at the next heartbeat. */
static void
test_a_lost_batch_is_sent_again(void)
{
    for (size_t lost = 1; lost <= 5; lost++) {
        Meter meter = {.lose = lost};
        Rig *rig = metered_story(3, &meter);

        story_propose(rig, S1, 50, 87);
        rig_run(rig, HEARTBEAT_NS);

        T_EQ(rig->members[S3].commands, 50);
        T_EQ(meter.payloads, 5 + (6 - lost));
        story_end(rig);
    }
}

/* A late copy of an earlier message removes none of the entries after it (figure 2). */
static void
test_a_late_append_removes_nothing(void)
{
    Rig *rig = story_of(5, 5);
    RaftMessage late = story_message(rig, S1, S2, RAFT_APPEND);

    for (size_t i = S3; i <= S5; i++) {
        rig_kill(rig, i);
    }
    story_propose(rig, S1, 3, 8);
    late.payload = orr_raft_log_slice(&rig->members[S1].raft->state.log, 2, 3);

    T_EQ(story_tell(rig, S2, &late), ORR_OK);
    T_EQ(rig_status(rig, S2).last_index, 5);
    story_end(rig);
}

/* A follower stores long entries, and then others in their places. It finds the later ones in
 * its file after a power cut. */
static void
test_replaced_long_entries_are_stored(void)
{
    Rig *rig = story_of(5, 5);

    rig->network.cut[S1][S3] = rig->network.cut[S1][S4] = rig->network.cut[S1][S5] = true;
    story_propose(rig, S1, 2, RAFT_COMBINE_MIN);
    rig_kill(rig, S1);
    rig_isolate(rig, S2, true);
    rig_time_out(rig, S3);
    story_propose(rig, S3, 2, RAFT_COMBINE_MIN);
    rig_isolate(rig, S2, false);
    rig_run(rig, 2 * HEARTBEAT_NS);
    T_TRACED(rig, "S2: replaces the entries from 3 to 4");

    rig_isolate(rig, S2, true);
    story_restart(rig, S2);

    T_EQ(rig_status(rig, S2).last_index, 5);
    story_end(rig);
}

/* The end of a write does not count for entries that replaced the written ones meanwhile. */
static void
test_a_write_of_replaced_entries_counts_for_nothing(void)
{
    Rig *rig = story_of(5, 5);

    rig->members[S2].disk.stalled = true;
    rig->network.cut[S1][S3] = rig->network.cut[S1][S4] = rig->network.cut[S1][S5] = true;
    story_propose(rig, S1, 3, 8);
    rig_kill(rig, S1);
    rig_time_out(rig, S3);
    story_propose(rig, S3, 2, 8);
    T_TRACED(rig, "S2: replaces the entries from 3 to 5");

    for (unsigned syncs = 0; syncs < 2; syncs++) {
        OrrEvent stored = rig_disk_finish(&rig->members[S2].disk);

        T_EQ(rig_step(rig, S2, &stored), ORR_OK);
    }
    T_EQ(rig_status(rig, S2).last_index, 5);
    T_EQ(rig_status(rig, S2).stored_index, 2);
    story_end(rig);
}

/* A leader without a majority takes only a limited amount, and a follower takes nothing. */
static void
test_proposals_have_limits(void)
{
    Meter meter = {0};
    Rig *rig = metered_story(3, &meter);

    T_EQ(rig_propose(rig, S2, 8), ORR_REFUSED);
    T_EQ(rig_propose(rig, S1, ORR_RAFT_ENTRY_MAX + 1), ORR_INVALID);
    rig_isolate(rig, S1, true);
    story_propose(rig, S1, 200, 87);
    T_EQ(rig_propose(rig, S1, 0), ORR_FULL);

    rig_isolate(rig, S1, false);
    rig_run(rig, HEARTBEAT_NS);
    story_propose(rig, S1, 1, ORR_RAFT_ENTRY_MAX);
    T_EQ(rig->members[S3].commands, 201);
    story_end(rig);
}

/* A member whose log is full takes no entries until its application has made a snapshot. */
static void
test_a_full_log_waits_for_compaction(void)
{
    Meter meter = {0};
    Rig *rig = metered_story(3, &meter);

    story_propose(rig, S1, 1, 50000);
    T_EQ(rig_propose(rig, S1, 8), ORR_FULL);
    T_EQ(rig_compact(rig, S1), ORR_OK);
    T_EQ(rig_compact(rig, S1), ORR_STALE);
    T_EQ(rig_compact(rig, S2), ORR_OK);
    story_propose(rig, S1, 1, 8);
    rig_run(rig, 3 * TIMEOUT_NS);
    T_EQ(rig->members[S2].commands, 2);
    T_EQ(rig->members[S3].commands, 1);
    T_TRUE(meter.payloads <= 2);

    T_EQ(rig_compact(rig, S3), ORR_OK);
    rig_run(rig, HEARTBEAT_NS);
    T_EQ(rig->members[S3].commands, 2);
    story_end(rig);
}

/* S3 misses `count` entries, and the leader makes a snapshot of 20 kB. */
static void
leave_behind(Rig *rig, unsigned count)
{
    rig->padding = 20000;
    rig_kill(rig, S3);
    rig_run(rig, TIMEOUT_NS);
    story_propose(rig, S1, count, 87);
    T_EQ(rig_compact(rig, S1), ORR_OK);
    T_EQ(rig_start(rig, S3), ORR_OK);
}

/* A follower that is a little behind gets entries, although a snapshot contains them. */
static void
test_a_short_absence_needs_no_snapshot(void)
{
    Meter meter = {0};
    Rig *rig = metered_story(3, &meter);

    leave_behind(rig, 10);
    rig_run(rig, HEARTBEAT_NS);

    T_EQ(rig->members[S3].commands, 10);
    T_EQ(rig->sent[RAFT_SNAPSHOT], 0);
    story_end(rig);
}

/* A snapshot travels in pieces. The loss of any piece costs at most a window, and the follower
 * has the snapshot after a power cut. */
static void
test_a_snapshot_survives_each_lost_piece(void)
{
    for (size_t lost = 1; lost <= 21; lost++) {
        Meter meter = {0};
        Rig *rig = metered_story(3, &meter);

        leave_behind(rig, 150);
        meter = (Meter){.lose = lost};
        rig_run(rig, 3 * HEARTBEAT_NS);
        T_EQ(meter.largest, 1000);
        T_TRUE(meter.bytes > 20000 && meter.bytes <= 26000);

        story_restart(rig, S3);
        T_EQ(rig->members[S3].commands, 150);
        T_EQ(rig_status(rig, S3).snapshot_index, 152);
        story_end(rig);
    }
}

/* A follower gets one snapshot and then entries, although the leader compacts all the time. */
static void
test_compactions_do_not_starve_a_snapshot(void)
{
    Meter meter = {0};
    Rig *rig = metered_story(3, &meter);

    leave_behind(rig, 150);
    rig->network.latency_ns = HEARTBEAT_NS / 2;
    for (unsigned i = 0; i < 40; i++) {
        story_propose(rig, S1, 20, 87);
        rig_run(rig, HEARTBEAT_NS);
        rig_compact(rig, S1);
        rig_compact(rig, S2);
        rig->padding = 0;
        if (i > 20) {
            rig_compact(rig, S3);
        }
    }
    rig_run(rig, TIMEOUT_NS);

    T_EQ(rig->members[S3].commands, 950);
    T_EQ(rig->members[S3].snapshots_taken, 1);
    story_end(rig);
}

/* A follower does not join the pieces of two leaders, whose snapshots may differ. */
static void
test_a_new_leader_begins_its_own_snapshot(void)
{
    Meter meter = {0};
    Rig *rig = metered_story(3, &meter);

    leave_behind(rig, 150);
    T_EQ(rig_compact(rig, S2), ORR_OK);
    rig->network.latency_ns = HEARTBEAT_NS;
    while (rig->members[S3].raft->incoming.bytes == NULL) {
        rig_run(rig, HEARTBEAT_NS);
    }
    rig_kill(rig, S1);
    rig_run(rig, 10 * TIMEOUT_NS);

    T_TRACED(rig, "S3: installs the snapshot up to 152 (S2)");
    T_TRUE(strstr(rig->traces->str, "fault") == NULL);
    T_EQ(rig->members[S3].commands, 150);
    story_end(rig);
}

/* A member outside of the configuration fetches a snapshot and entries from a follower. */
static void
test_an_outsider_fetches_from_a_follower(void)
{
    Meter meter = {0};
    Rig *rig = metered_story(2, &meter);

    rig->padding = 20000;
    story_propose(rig, S1, 150, 87);
    T_EQ(rig_compact(rig, S2), ORR_OK);
    story_propose(rig, S1, 30, 87);
    rig_isolate(rig, S1, true);

    orr_raft_fetch(rig->members[S3].raft, &rig->list[S2].id, &rig->list[S2].address);
    rig_settle(rig);
    T_EQ(rig->members[S3].commands, 180);
    T_EQ(rig->members[S3].snapshots_taken, 1);
    T_EQ(rig->sent[RAFT_FETCH], meter.payloads);
    T_FALSE(rig_status(rig, S3).voter);
    story_end(rig);
}

static void
test_reordering_does_not_multiply_a_snapshot(void)
{
    Meter meter = {0};
    Rig *rig = metered_story(3, &meter);

    leave_behind(rig, 150);
    meter = (Meter){0};
    rig->network.latency_ns = HEARTBEAT_NS / 20;
    rig->network.jitter_ns = HEARTBEAT_NS / 100;
    rig_run(rig, TIMEOUT_NS);

    T_EQ(rig->members[S3].commands, 150);
    T_TRUE(meter.bytes <= 40000);
    story_end(rig);
}

/* The log grows by more than `log_size_max` while the snapshot is under way. */
static void
test_a_snapshot_may_be_larger_than_the_log(void)
{
    Meter meter = {0};
    Rig *rig = metered_story(3, &meter);

    rig->padding = 500000;
    rig_kill(rig, S3);
    rig_run(rig, TIMEOUT_NS);
    story_propose(rig, S1, 150, 87);
    T_EQ(rig_compact(rig, S1), ORR_OK);
    T_EQ(rig_start(rig, S3), ORR_OK);
    rig->network.latency_ns = HEARTBEAT_NS / 2;
    for (unsigned i = 0; i < 250; i++) {
        story_propose(rig, S1, 10, 87);
        rig_run(rig, HEARTBEAT_NS);
        for (size_t member = S1; i % 10 == 0 && member <= S3; member++) {
            rig_compact(rig, member);
        }
    }

    T_TRUE(rig->members[S3].commands > 2600);
    T_EQ(rig->members[S3].snapshots_taken, 1);
    story_end(rig);
}

/* A member asks two peers in turns, whose snapshots differ. It finishes one of them, also if
 * the first peer dies. */
static void
test_a_fetch_keeps_to_one_snapshot(void)
{
    for (unsigned dies = 0; dies < 2; dies++) {
        Meter meter = {0};
        Rig *rig = metered_story(2, &meter);

        rig->padding = 20000;
        for (size_t peer = S1; peer <= S2; peer++) {
            story_propose(rig, S1, 50, 87);
            T_EQ(rig_compact(rig, peer), ORR_OK);
        }
        rig->network.latency_ns = HEARTBEAT_NS / 10;
        for (size_t turn = 0; turn < 30; turn++) {
            const OrrRaftMember *peer = &rig->list[turn % 2];

            orr_raft_fetch(rig->members[S3].raft, &peer->id, &peer->address);
            rig_run(rig, HEARTBEAT_NS);
            rig_isolate(rig, S1, dies);
        }

        T_EQ(rig->members[S3].commands, 100);
        story_end(rig);
    }
}

static void
test_a_failed_mark_needs_no_room_for_a_third_copy(void)
{
    Rig *rig = story_of(1, 1);
    RigDisk *disk = &rig->members[S1].disk;

    rig->padding = 100000;
    disk->room = 250000;
    story_propose(rig, S1, 1, 8);
    T_EQ(rig_compact(rig, S1), ORR_OK);
    story_propose(rig, S1, 1, 8);
    T_EQ(rig_compact(rig, S1), ORR_OK);
    rig_time(rig, S1);
    disk->full = true; /* The block is written, and its mark fails. */
    rig_settle(rig);
    T_TRUE(rig_status(rig, S1).disk_failed);

    disk->full = false;
    rig_run(rig, 5 * TIMEOUT_NS);

    T_TRUE(!rig_status(rig, S1).disk_failed);
    story_end(rig);
}

static void
test_an_entry_may_repeat_the_bytes_of_an_earlier_one(void)
{
    RaftLog log;

    orr_raft_log_init(&log);
    orr_raft_log_add(&log, &(RaftEntry){1, RAFT_ENTRY_COMMAND, orr_bytes_of_string("job")});
    for (int i = 0; i < 10000; i++) {
        RaftEntry last = orr_raft_log_entry(&log, log.last);

        orr_raft_log_add(&log, &last);
    }

    T_TRUE(orr_bytes_equal(orr_raft_log_entry(&log, log.last).content,
                           orr_bytes_of_string("job")));
    orr_raft_log_clear(&log);
}

static const Test TESTS[] = {
    TEST(test_a_failed_mark_needs_no_room_for_a_third_copy),
    TEST(test_an_entry_may_repeat_the_bytes_of_an_earlier_one),
    TEST(test_a_fetch_keeps_to_one_snapshot),
    TEST(test_a_snapshot_may_be_larger_than_the_log),
    TEST(test_reordering_does_not_multiply_a_snapshot),
    TEST(test_proposals_are_batched),
    TEST(test_the_window_bounds_a_slow_follower),
    TEST(test_a_lost_batch_is_sent_again),
    TEST(test_a_late_append_removes_nothing),
    TEST(test_replaced_long_entries_are_stored),
    TEST(test_a_write_of_replaced_entries_counts_for_nothing),
    TEST(test_proposals_have_limits),
    TEST(test_a_full_log_waits_for_compaction),
    TEST(test_a_short_absence_needs_no_snapshot),
    TEST(test_a_snapshot_survives_each_lost_piece),
    TEST(test_compactions_do_not_starve_a_snapshot),
    TEST(test_a_new_leader_begins_its_own_snapshot),
    TEST(test_an_outsider_fetches_from_a_follower),
};

T_MAIN("raft_log", TESTS)
