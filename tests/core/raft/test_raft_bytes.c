/* Files and frames: torn, damaged, foreign and of other formats; and the host's mistakes. */
#include "allocations.h"
#include "data/crc32c.h"
#include "raft_story.h"

/* S2 is down. Its file has a snapshot, entries, and at last a write of its own for entry 7. */
static Rig *
story_with_a_file(size_t *last_write_at)
{
    Rig *rig = story_of(3, 3);

    story_propose(rig, S1, 2, 8);
    T_EQ(rig_compact(rig, S2), ORR_OK);
    story_propose(rig, S1, 2, 8);
    *last_write_at = rig_disk_newest(&rig->members[S2].disk)->bytes->len;
    story_propose(rig, S1, 1, 8);
    rig_kill(rig, S2);
    return rig;
}

/* The last index in the files of S2, or -1 if they are refused as damaged. */
static int64_t
recovered_index(const Rig *rig)
{
    RaftState state;
    OrrStatus status = rig_disk_read(&rig->members[S2], false, &state);
    int64_t last = status == ORR_OK ? (int64_t)state.log.last : -1;

    T_TRUE(status == ORR_OK || status == ORR_MALFORMED);
    orr_raft_state_clear(&state);
    return last;
}

/* A power cut at any byte of the last write, with or without zeros after it, loses only that
 * write. */
static void
test_a_torn_write_is_dropped(void)
{
    size_t at;
    Rig *rig = story_with_a_file(&at);
    GByteArray *bytes = rig_disk_newest(&rig->members[S2].disk)->bytes;
    guint end = bytes->len - RAFT_BLOCK_HEAD;

    g_byte_array_set_size(bytes, end);
    T_EQ(recovered_index(rig), 7);
    for (guint size = end - 1; size >= at; size--) {
        g_byte_array_set_size(bytes, size);
        T_EQ(recovered_index(rig), 6);
        g_byte_array_set_size(bytes, end);
        memset(bytes->data + size, 0, end - size);
        T_EQ(recovered_index(rig), 6);
    }
    story_end(rig);
}

/* A flipped bit anywhere in a file is noticed, unless it is in a mark and changes nothing. */
static void
test_no_flipped_bit_loses_an_entry_silently(void)
{
    size_t at;
    Rig *rig = story_with_a_file(&at);
    GByteArray *bytes = rig_disk_newest(&rig->members[S2].disk)->bytes;
    size_t harmless = 0;

    for (size_t bit = 0; bit < 8 * (size_t)bytes->len; bit++) {
        bytes->data[bit / 8] ^= (uint8_t)(1u << bit % 8);
        int64_t index = recovered_index(rig);

        T_TRUE(index == 7 || index == -1);
        harmless += index == 7;
        bytes->data[bit / 8] ^= (uint8_t)(1u << bit % 8);
    }
    T_EQ(harmless, 2 * 8 * RAFT_BLOCK_HEAD);
    story_end(rig);
}

/* A member refuses a damaged file and leaves it alone. If it may discard the file, it comes
 * back with a new disk id and without its vote. */
static void
test_a_damaged_file_is_refused_or_discarded(void)
{
    size_t at;
    Rig *rig = story_with_a_file(&at);
    RigDisk *disk = &rig->members[S2].disk;
    uint64_t writes = disk->writes;
    uint64_t disk_id = rig->members[S1].raft->members.member[S2].disk;

    rig_disk_newest(disk)->bytes->data[at + 30] ^= 1;
    T_EQ(rig_start(rig, S2), ORR_MALFORMED);
    T_EQ(disk->writes, writes);
    g_autofree char *reason = g_strdup_printf("S2: generation 2, byte %zu: damaged", at);

    T_TRACED(rig, reason);

    rig->members[S2].config.discard = ORR_RAFT_DISCARD_DAMAGED;
    T_EQ(rig_start(rig, S2), ORR_OK);
    rig_settle(rig);
    T_TRUE(rig_status(rig, S2).disk != disk_id && !rig_status(rig, S2).voter);
    rig_run(rig, TIMEOUT_NS);
    T_TRUE(rig_status(rig, S2).voter);
    T_EQ(rig->members[S2].commands, 5);
    story_end(rig);
}

/* The files of another member or of a later release are not damaged, and are never discarded as
 * such. */
static void
test_foreign_files_are_refused(void)
{
    size_t at;
    Rig *rig = story_with_a_file(&at);
    RigMember *member = &rig->members[S2];
    uint8_t *header = rig_disk_newest(&member->disk)->bytes->data;

    member->config.discard = ORR_RAFT_DISCARD_DAMAGED;
    member->config.self = rig->list[S3].id;
    T_EQ(rig_start(rig, S2), ORR_REFUSED);
    T_TRACED(rig, "it belongs to another member");

    member->config.self = rig->list[S2].id;
    header[8] = RAFT_FILE_FORMAT + 1;
    orr_store_u32(header + 36, orr_crc32c(0, orr_bytes(header, 36)));
    T_EQ(rig_start(rig, S2), ORR_REFUSED);
    T_TRACED(rig, "a later release wrote it");

    member->config.discard = ORR_RAFT_DISCARD_ALL;
    T_EQ(rig_start(rig, S2), ORR_OK);
    T_EQ(rig_status(rig, S2).log_id, 0);
    story_end(rig);
}

/* A follower with a full disk acknowledges nothing, and continues in a new file when there is
 * room. One file remains. */
static void
test_a_full_disk_promises_nothing(void)
{
    Rig *rig = story_of(3, 3);
    size_t count;

    rig_kill(rig, S3);
    rig->members[S2].disk.full = true;
    story_propose(rig, S1, 1, 8);
    rig_run(rig, 10 * TIMEOUT_NS);
    T_EQ(rig->members[S1].commands, 0);
    T_TRUE(rig_status(rig, S2).disk_failed);
    g_free(rig_disk_list(&rig->members[S2].disk, false, &count));
    T_EQ(count, 1);

    rig->members[S2].disk.full = false;
    rig_run(rig, TIMEOUT_NS);
    T_EQ(rig->members[S1].commands, 1);
    g_free(rig_disk_list(&rig->members[S2].disk, false, &count));
    T_EQ(count, 1);
    story_end(rig);
}

/* A file does not grow without end through elections alone. */
static void
test_votes_do_not_fill_the_disk(void)
{
    Rig *rig = story_of(3, 3);
    RaftMessage vote = story_message(rig, S1, S2, RAFT_VOTE);

    rig->check_promises = false;
    rig_kill(rig, S1);
    vote.flags = RAFT_FORCED;
    for (vote.term = 3; vote.term < 20000; vote.term++) {
        g_string_truncate(rig->traces, 0);
        story_tell(rig, S2, &vote);
        rig_settle(rig);
    }
    T_EQ(rig_disk_newest(&rig->members[S2].disk)->generation, 2);
    story_end(rig);
}

/* A sender that appends for ever and commits nothing cannot fill a follower's memory. */
static void
test_uncommitted_entries_have_a_limit(void)
{
    Rig *rig = story_of(3, 3);
    OrrRaft *follower = rig->members[S2].raft;
    RaftMessage append = story_message(rig, S1, S2, RAFT_APPEND);
    g_autofree uint8_t *content = g_malloc0(ORR_RAFT_ENTRY_MAX / 2);
    RaftLog one;

    rig->check_promises = false;
    rig_kill(rig, S1);
    follower->config.log_size_max = follower->config.pending_size_max = 4096;
    orr_raft_log_init(&one);
    orr_raft_log_add(&one, &(RaftEntry){append.term, RAFT_ENTRY_COMMAND,
                                        orr_bytes(content, ORR_RAFT_ENTRY_MAX / 2)});
    append.payload = orr_raft_log_slice(&one, 0, 1);
    append.commit = follower->state.commit;
    for (int i = 0; i < 10; i++) {
        append.index = follower->state.log.last;
        T_EQ(story_tell(rig, S2, &append), ORR_OK);
    }

    T_EQ(follower->state.log.last, follower->state.commit + 5);
    orr_raft_log_clear(&one);
    story_end(rig);
}

static void
expect_refusal(Rig *rig, size_t to, const RaftMessage *message, OrrStatus status,
               const char *reason)
{
    uint64_t digest = orr_raft_digest(rig->members[to].raft);

    g_string_truncate(rig->traces, 0);
    T_EQ(story_tell(rig, to, message), status);
    T_TRACED(rig, reason);
    T_TRUE(orr_raft_digest(rig->members[to].raft) == digest);
}

/* A frame that is whole, but foreign or impossible, is refused and changes nothing. */
static void
test_impossible_frames_are_refused(void)
{
    Rig *rig = story_of(3, 3);
    const RaftMessage append = story_message(rig, S1, S2, RAFT_APPEND);
    RaftMessage message = append;

    expect_refusal(rig, S3, &message, ORR_REFUSED, "it is for another member");
    message.log_id++;
    expect_refusal(rig, S2, &message, ORR_REFUSED, "the sender has another log");
    message = append;
    message.term = message.log_term = 9;
    expect_refusal(rig, S2, &message, ORR_REFUSED, "it contradicts committed entries");
    message.term = UINT64_MAX;
    expect_refusal(rig, S2, &message, ORR_MALFORMED, "impossible content");
    message = append;
    message.payload = orr_bytes_of_string("no entry");
    expect_refusal(rig, S2, &message, ORR_MALFORMED, "impossible content");
    message = append;
    message.flags = RAFT_FLAGS + 1;
    expect_refusal(rig, S2, &message, ORR_MALFORMED, "impossible content");
    message = story_message(rig, S2, S1, RAFT_APPEND);
    expect_refusal(rig, S1, &message, ORR_REFUSED, "claims to lead the term");
    message.type = RAFT_APPEND_REPLY;
    message.index = 3;
    expect_refusal(rig, S1, &message, ORR_REFUSED, "a request that this leader has not sent");
    story_end(rig);
}

/* Each flipped bit and each cut of a frame is noticed. */
static void
test_damaged_frames_are_refused(void)
{
    Rig *rig = story_of(3, 3);
    RaftMessage message = story_message(rig, S1, S2, RAFT_APPEND);
    uint8_t frame[RAFT_MESSAGE_HEAD];

    orr_raft_message_encode(&message, frame);
    for (size_t bit = 0; bit < 8 * sizeof frame; bit++) {
        frame[bit / 8] ^= (uint8_t)(1u << bit % 8);
        T_EQ(rig_receive(rig, S1, S2, orr_bytes(frame, sizeof frame)), ORR_MALFORMED);
        frame[bit / 8] ^= (uint8_t)(1u << bit % 8);
        T_EQ(rig_receive(rig, S1, S2, orr_bytes(frame, bit / 8)), ORR_MALFORMED);
    }
    T_TRACED(rig, "unknown format");
    T_EQ(rig_receive(rig, S1, S2, orr_bytes(frame, sizeof frame)), ORR_OK);
    OrrId recipient = orr_raft_recipient(orr_bytes(frame, sizeof frame));

    T_TRUE(orr_id_equal(&recipient, &rig->list[S2].id));
    story_end(rig);
}

static void
expect_bytes(const uint8_t *bytes, size_t size, const char *expected)
{
    g_autoptr(GString) text = g_string_new("");

    for (size_t i = 0; i < size; i++) {
        g_string_append_printf(text, "%02x", bytes[i]);
    }
    T_STR_EQ(text->str, expected);
}

/* The bytes of format 1 are a promise to running groups and to their disks. */
static void
test_the_formats_keep_their_bytes(void)
{
    OrrRaftMembers members = {1, false, 1, {{{{0xa1}}, {{0xb1}, 2, 3}, ORR_RAFT_VOTER, 4, 5}}};
    RaftState state = {.disk = 4, .log_id = 6, .term = 7, .vote = 8, .commit = 2};
    RaftFile file = {.generation = 9};
    uint8_t bytes[400];

    orr_raft_log_init(&state.log);
    orr_raft_log_restart(&state.log, 2, 3);
    state.snapshot = orr_raft_snapshot_new(2, 3, &members, orr_bytes_of_string("state"));
    size_t size = orr_raft_file_begin(&file, &members.member[0].id, &state, bytes);

    size += orr_raft_file_mark(&file, bytes + size);
    orr_raft_log_add(&state.log, &(RaftEntry){7, RAFT_ENTRY_COMMAND, orr_bytes_of_string("x")});
    size += orr_raft_file_change(&file, &state, 2, bytes + size);
    expect_bytes(bytes, size,
                 "4f5252524146540a0100000009000000a1000000"
                 "00000000000000000000000000000000ae2f10e0"
                 "7227cf658c000000010000000000000001"
                 "04000000000000000200000000000000030000000000000048000000"
                 "01000000000000000001"
                 "a100000000000000000000000000000000000000"
                 "b100000000000000000000000000000002000300"
                 "0004000000000000000500000000000000"
                 "7374617465"
                 "060000000000000007000000000000000800000000000000"
                 "02000000000000000200000000000000"
                 "9086514a00000000010000000000000003"
                 "b987a89b36000000020000000000000002"
                 "060000000000000007000000000000000800000000000000"
                 "02000000000000000200000000000000"
                 "0700000000000000010100000078");

    RaftMessage message = {RAFT_APPEND,
                           RAFT_QUIET,
                           {.id = {{0xa2}}, .disk = 1},
                           {{{0xa1}}, {{0xb1}, 2, 3}, 4},
                           6,
                           7,
                           8,
                           2,
                           3,
                           5,
                           9,
                           10,
                           orr_raft_log_slice(&state.log, 2, 3),
                           0};

    orr_raft_message_encode(&message, bytes);
    expect_bytes(bytes, RAFT_MESSAGE_HEAD + message.payload.size,
                 "0105040083419816"
                 "a200000000000000000000000000000000000000"
                 "a100000000000000000000000000000000000000"
                 "b100000000000000000000000000000002000300"
                 "0100000000000000040000000000000006000000000000000700000000000000"
                 "0800000000000000020000000000000003000000000000000500000000000000"
                 "090000000a000000"
                 "0700000000000000010100000078");
    orr_raft_state_clear(&state);
}

/* A host's mistake gets a status or a sentence, and changes nothing. */
static void
test_mistakes_of_the_host_are_refused(void)
{
    Rig *rig = story_of(3, 3);
    OrrRaftConfig config = rig->members[S3].config;
    OrrRaft *raft = orr_raft_new(&config);
    uint64_t digest = orr_raft_digest(rig->members[S1].raft);
    OrrEvent stored = {ORR_EVENT_STORED, .stored = {rig->members[S1].raft->storage.op, ORR_OK}};

    T_EQ(orr_raft_step(raft, (OrrNow){0}, &stored, rig->out), ORR_INVALID);
    T_EQ(orr_raft_deadline(raft), ORR_NEVER);
    T_STR_EQ(orr_raft_status(raft).waits_for, "the BOOT event");
    orr_raft_free(raft);
    T_EQ(rig_step(rig, S1, &stored), ORR_INVALID);
    T_EQ(rig_step(rig, S1, &(OrrEvent){.type = ORR_EVENT_BOOT}), ORR_INVALID);
    T_EQ(rig_step(rig, S1, &(OrrEvent){.type = ORR_EVENT_REQUEST}), ORR_INVALID);
    rig->members[S1].clock_offset_ns = -1;
    T_EQ(rig_step(rig, S1, &(OrrEvent){.type = ORR_EVENT_TIME}), ORR_INVALID);
    T_TRUE(orr_raft_digest(rig->members[S1].raft) == digest);

    config.founder_count = 2;
    T_TRUE(orr_raft_new(&config) == NULL);
    T_STR_EQ(orr_raft_config_fault(&config), "self is not among the founders; give it no list");
    config.heartbeat_ns = config.election_timeout_ns;
    T_TRUE(strstr(orr_raft_config_fault(&config), "twice heartbeat_ns") != NULL);
    story_end(rig);
}

static const Rig *counted_rig;

static int
is_within_a_step(void)
{
    return counted_rig->members[S1].raft->out != NULL ||
           counted_rig->members[S2].raft->out != NULL;
}

/* Once the buffers have grown, steps that replicate and read allocate nothing. */
static void
test_steps_allocate_nothing(void)
{
    Rig *rig = rig_new(2, 2, 1);

    rig->members[S1].config.window_size = rig->members[S2].config.window_size = 1000;
    story_start(rig);
    story_propose(rig, S1, 2000, 8);
    T_EQ(rig_compact(rig, S1), ORR_OK);
    T_EQ(rig_compact(rig, S2), ORR_OK);
    rig_settle(rig);

    counted_rig = rig;
    allocation_counts = is_within_a_step;
    allocations_begin();
    for (unsigned i = 0; i < 100; i++) {
        rig_read(rig, S2);
        story_propose(rig, S1, 1 + i % 10, 8);
        rig_run(rig, HEARTBEAT_NS);
    }
    allocation_counts = NULL;
    T_EQ(allocations, 0);
    T_EQ(rig->members[S2].commands, 2550);
    story_end(rig);
}

/* Damage to an acknowledged write is noticed, although the power failed right after it. */
static void
test_the_last_write_is_not_taken_for_torn(void)
{
    size_t at;
    Rig *rig = story_with_a_file(&at);

    rig_cut_power(rig, S2, false);
    rig_disk_newest(&rig->members[S2].disk)->bytes->data[at + 30] ^= 1;

    T_EQ(recovered_index(rig), -1);
    story_end(rig);
}

/* A write whose mark finds no room is not acknowledged. */
static void
test_a_write_without_its_mark_promises_nothing(void)
{
    Rig *rig = story_of(2, 2);

    rig->members[S2].disk.stalled = true;
    story_propose(rig, S1, 1, 8);
    rig->members[S2].disk.stalled = false;
    rig->members[S2].disk.full = true;
    rig_settle(rig);
    T_EQ(recovered_index(rig), 3);
    T_EQ(rig->members[S1].commands, 0);

    rig->members[S2].disk.full = false;
    rig_run(rig, TIMEOUT_NS);
    T_EQ(rig->members[S1].commands, 1);
    story_end(rig);
}

/* The checksums of two parts combine to the checksum of the whole, on every processor. */
static void
test_checksums_combine(void)
{
    const size_t size_max = (size_t)2 * ORR_RAFT_ENTRY_MAX;
    g_autofree uint8_t *bytes = g_malloc(size_max);
    OrrRng rng = orr_rng_new(1);

    for (size_t i = 0; i < size_max; i++) {
        bytes[i] = (uint8_t)orr_rng_next(&rng);
    }
    for (size_t size = 0; size <= size_max; size += size < 2100 ? 1 : size / 7) {
        uint32_t first = (uint32_t)orr_rng_next(&rng);
        uint32_t second = orr_crc32c(0, orr_bytes(bytes, size));

        T_EQ(orr_crc32c_combine(first, second, size),
             orr_crc32c(first, orr_bytes(bytes, size)));
#if CRC32C_HAS_SSE42
        if (__builtin_cpu_supports("sse4.2") && __builtin_cpu_supports("pclmul")) {
            T_EQ(orr_crc32c_multiply_bitwise(first, second),
                 orr_crc32c_multiply_pclmul(first, second));
        }
#endif
    }
}

/* A long frame has the same bytes with a cached checksum as without, and each flipped bit in it
 * is noticed. */
static void
test_a_cached_checksum_changes_no_frame(void)
{
    Rig *rig = story_of(3, 3);
    const RaftLog *log = &rig->members[S1].raft->state.log;
    RaftMessage message = story_message(rig, S1, S2, RAFT_APPEND);
    uint8_t plain[RAFT_MESSAGE_HEAD + RAFT_ENTRY_HEAD + RAFT_COMBINE_MIN];
    uint8_t frame[sizeof plain];

    story_propose(rig, S1, 1, RAFT_COMBINE_MIN);
    message.payload = orr_raft_log_slice(log, 2, 3);
    orr_raft_message_encode(&message, plain);
    message.payload_checksum = orr_raft_log_checksum(log, 2, 3);
    orr_raft_message_encode(&message, frame);

    T_EQ(memcmp(frame, plain, sizeof frame), 0);
    T_TRUE(orr_raft_message_decode(orr_bytes(frame, sizeof frame), &message) == NULL);
    for (size_t bit = 0; bit < 8 * sizeof frame; bit++) {
        frame[bit / 8] ^= (uint8_t)(1u << bit % 8);
        T_TRUE(orr_raft_message_decode(orr_bytes(frame, sizeof frame), &message) != NULL);
        frame[bit / 8] = plain[bit / 8];
    }
    story_end(rig);
}

/* The checksum of any range of entries is right, whichever batches are cached, also when later
 * batches have displaced them, and after their entries were dropped or replaced. */
static void
test_cached_checksums_follow_the_log(void)
{
    OrrRng rng = orr_rng_new(1);
    RaftLog log;

    orr_raft_log_init(&log);
    for (unsigned i = 0; i < 20000; i++) {
        uint64_t content = orr_rng_next(&rng);

        orr_raft_log_add(&log, &(RaftEntry){1, RAFT_ENTRY_COMMAND, orr_bytes(&content, i % 9)});
        uint64_t after = log.base + orr_rng_below(&rng, log.last - log.base);
        uint64_t last = after + orr_rng_below(&rng, log.last - after + 1);
        uint32_t checksum = orr_crc32c(0, orr_raft_log_slice(&log, after, last));

        T_EQ(orr_raft_log_checksum(&log, after, last), checksum);
        orr_raft_log_cache_batch(&log, (RaftBatch){after, last, checksum});
        if (i % 101 == 0) {
            orr_raft_log_restart(&log, after, 1);
        } else if (i % 43 == 0) {
            orr_raft_log_truncate(&log, after);
        } else if (i % 31 == 0) {
            orr_raft_log_drop(&log, after);
        }
    }
    orr_raft_log_clear(&log);
}

/* The process ends in a compaction, and then in five starts, at each stage of the new file. */
static void
test_interrupted_writes_leave_room(void)
{
    enum { TORN, WHOLE, MARKED, STAGES };

    for (unsigned stage = TORN; stage < STAGES; stage++) {
        Rig *rig = story_of(1, 1);
        RigDisk *disk = &rig->members[S1].disk;

        rig->padding = 20000;
        disk->room = 45000;
        story_propose(rig, S1, 1, 8);
        T_EQ(rig_compact(rig, S1), ORR_OK);
        story_propose(rig, S1, 1, 8);
        T_EQ(rig_compact(rig, S1), ORR_OK);
        rig_time(rig, S1);
        for (unsigned start = 0; start < 5; start++) {
            if (stage == MARKED) {
                OrrEvent stored = rig_disk_finish(disk);

                T_EQ(rig_step(rig, S1, &stored), ORR_OK);
            } else if (stage == TORN) {
                g_byte_array_set_size(rig_disk_newest(disk)->bytes, 15000);
            }
            rig_kill(rig, S1);
            T_EQ(rig_start(rig, S1), ORR_OK);
        }
        rig_run(rig, 3 * TIMEOUT_NS);

        T_EQ(rig_leader(rig), S1);
        T_EQ(rig->members[S1].commands, 2);
        story_end(rig);
    }
}

/* A power cut brings the previous file back, and a second one ends the next start. */
static void
test_one_sync_syncs_the_first_mark(void)
{
    Rig *rig = rig_new(2, 2, 1);
    RigDisk *disk = &rig->members[S2].disk;

    rig->members[S2].config.one_sync = true;
    story_start(rig);
    disk->full = true;
    story_propose(rig, S1, 1, 8);
    disk->full = false;
    rig_run(rig, TIMEOUT_NS + HEARTBEAT_NS);
    T_EQ(rig->members[S1].commands, 1);

    for (guint i = 0; i < disk->files->len; i++) {
        g_array_index(disk->files, RigFile, i).removed = false;
    }
    rig_cut_power(rig, S2, false);
    T_EQ(rig_start(rig, S2), ORR_OK);
    rig_cut_power(rig, S2, false);

    T_EQ(recovered_index(rig), 3);
    story_end(rig);
}

static const Test TESTS[] = {
    TEST(test_one_sync_syncs_the_first_mark),
    TEST(test_interrupted_writes_leave_room),
    TEST(test_a_torn_write_is_dropped),
    TEST(test_no_flipped_bit_loses_an_entry_silently),
    TEST(test_a_damaged_file_is_refused_or_discarded),
    TEST(test_foreign_files_are_refused),
    TEST(test_a_full_disk_promises_nothing),
    TEST(test_votes_do_not_fill_the_disk),
    TEST(test_uncommitted_entries_have_a_limit),
    TEST(test_impossible_frames_are_refused),
    TEST(test_damaged_frames_are_refused),
    TEST(test_the_formats_keep_their_bytes),
    TEST(test_mistakes_of_the_host_are_refused),
    TEST(test_steps_allocate_nothing),
    TEST(test_the_last_write_is_not_taken_for_torn),
    TEST(test_a_write_without_its_mark_promises_nothing),
    TEST(test_checksums_combine),
    TEST(test_a_cached_checksum_changes_no_frame),
    TEST(test_cached_checksums_follow_the_log),
};

T_MAIN("raft_bytes", TESTS)
