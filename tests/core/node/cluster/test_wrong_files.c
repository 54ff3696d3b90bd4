/* Nodes start with files that are missing, cut short or copied from another node. */
#include "small_cluster.h"

static void
boot_copy(Box *box, size_t original)
{
    const GPtrArray *files = box->nodes[original].files;

    for (guint i = 0; i < files->len; i++) {
        const BoxFile *file = files->pdata[i];
        BoxFile *copy = box_find_file(&box->nodes[5], file->kind, file->generation, true);

        g_byte_array_append(copy->bytes, file->bytes->data, file->bytes->len);
    }
    box_boot(box, 5);
}

/* Sends an increment to both members and to the copy. Only the member without a twin may accept
 * it. */
static bool
increment_everywhere(Box *box, size_t original)
{
    T_TRUE(box_command(box, original, "INCR {c}n")[0] == '-');
    T_TRUE(box_command(box, 5, "INCR {c}n")[0] == '-');
    return box_command(box, original == 1 ? 4 : 1, "INCR {c}n")[0] == ':';
}

/* Under lww both members serve. */
static size_t
server_of_second_shard(Box *box)
{
    return box_owner(box, 7365) == 4 ? 4 : 1;
}

/* The copy of a primary or replica is started twice, and the original serves undisturbed. */
static void
test_a_copy_does_not_start_beside_its_original(void)
{
    for (unsigned form = 0; form < 4; form++) {
        OrrSettings settings = quick_settings();
        size_t original = (form & 1u) != 0 ? 4 : 1;
        Box *box;

        g_strlcpy(settings.bus_key, "a key that all nodes share", sizeof settings.bus_key);
        settings.coordination =
            (form & 2u) != 0 ? ORR_COORDINATION_RAFT : settings.coordination;
        box = box_new(3, 1, &settings);
        start_five(box);
        boot_copy(box, original);
        for (int i = 0; i < 400; i++) {
            if (i == 200) {
                restart(box, 5);
            }
            box_run(box, N / 200);
            T_REQUIRE(box_owner(box, 7365) == 1);
        }
        T_EQ(box_trace_count(box, "is a copy, and does not start"), 2);
        T_EQ(box_view(box, 5).incarnation, 0);

        box_kill(box, original);
        restart(box, 5);
        box_run(box, 3 * N);
        T_REQUIRE(box_view(box, 5).incarnation > 0 && box_owner(box, 7365) >= 0);
        T_STR_EQ(box_ask(box, (size_t)box_owner(box, 7365), "GET c"), "$4\r\nkept\r\n");
        box_free(box);
    }
}

/* The copy is that of a primary or of a replica, and starts while it cannot reach the original.
 * Once it is noticed, no write may be lost. */
static void
test_copied_directory_loses_no_writes(void)
{
    for (unsigned form = 0; form < 8; form++) {
        OrrSettings settings = quick_settings();
        size_t original = (form & 1u) != 0 ? 4 : 1;
        int count = 0;
        Box *box;

        settings.replication = (form & 2u) != 0 ? ORR_REPLICATION_LWW : ORR_REPLICATION_ASYNC;
        settings.coordination =
            (form & 4u) != 0 ? ORR_COORDINATION_RAFT : settings.coordination;
        box = box_new(3, 1, &settings);
        start_five(box);
        box_cut(box, 5, original, true);
        boot_copy(box, original);
        box_run(box, N / 5);
        box_heal(box);
        box_run(box, 2 * N);
        for (int i = 0; i < 100; i++) {
            box_run(box, N / 10);
            T_REQUIRE((form & 2u) != 0 || box_owner(box, 7365) != -2);
            count += increment_everywhere(box, original);
        }
        box_kill(box, 5);
        box_run(box, 6 * N);
        T_EQ(g_ascii_strtoll(box_command(box, server_of_second_shard(box), "INCR {c}n") + 1,
                             NULL, 10),
             count + 1);
        box_run(box, 3 * N);
        T_EQ(box_view(box, 1).key_count, 2);
        T_EQ(box_view(box, 4).key_count, 2);
        for (size_t i = 1; i <= 4 && (form & 2u) != 0; i += 3) {
            T_EQ(g_ascii_strtoll(box_command(box, i, "INCRBY {c}n 0") + 1, NULL, 10),
                 count + 1);
        }
        box_free(box);
    }
}

static void
test_a_missing_newest_log_is_refused(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = box_new(1, 0, &settings);
    BoxNode *node = &box->nodes[0];

    box_boot(box, 0);
    box_run(box, 3 * N);
    T_STR_EQ(box_ask(box, 0, "SET c old"), "+OK\r\n");
    restart(box, 0);
    box_run(box, 3 * N);
    T_STR_EQ(box_ask(box, 0, "SET c new"), "+OK\r\n");
    box_kill(box, 0);
    box_find_file(node, ORR_FILE_LOG, 2, false)->kind = ORR_FILE_RAFT;
    box_drop_file(box, 0, ORR_FILE_RAFT);
    T_EQ(box_try_boot(box, 0), ORR_MALFORMED);
    T_TRUE(box_traced(box, "log.2 is missing"));

    (void)box_find_file(node, ORR_FILE_LOG, 2, true);
    restart(box, 0);
    box_run(box, 3 * N);
    T_STR_EQ(box_ask(box, 0, "GET c"), "$3\r\nold\r\n");

    restart_without_data(box, 0);
    restart(box, 0);
    box_run(box, 3 * N);
    T_STR_EQ(box_ask(box, 0, "DBSIZE"), ":0\r\n");
    box_free(box);
}

/* The primary or the replica loses its data files, and cannot reach the other one at first. */
static void
test_an_emptied_member_lists_no_keys(void)
{
    static const char *const LINES[] = {"SCAN 0", "KEYS *", "SYNC"};

    for (unsigned form = 0; form < 4 * G_N_ELEMENTS(LINES); form++) {
        Box *box = three_shards((form & 1u) != 0 ? ORR_REPLICATION_LWW : ORR_REPLICATION_ASYNC);
        size_t index = (form & 2u) != 0 ? 4 : 1;

        for (size_t i = 0; i < box->count; i++) {
            box->nodes[i].config.settings.node_timeout_ns = 4 * N;
        }
        start_six(box);
        box_kill(box, index);
        box_wipe(box, index, true);
        box_cut(box, 1, 4, true);
        box_boot(box, index);
        box_run(box, N / 2);
        T_TRUE(strstr(box_command(box, index, "READONLY\r\nGET c"), "$-1") == NULL);
        T_TRUE(g_str_has_prefix(box_ask(box, index, LINES[form / 4]), "-LOADING"));

        box_heal(box);
        box_run(box, 10 * N);
        T_STR_EQ(box_ask(box, index, "KEYS *"), "*1\r\n$1\r\nc\r\n");
        box_free(box);
    }
}

static bool
drop_full_copies(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    (void)box;
    (void)from;
    (void)to;
    return message->type != ORR_MESSAGE_SYNC_FULL;
}

/* The replica has left lww, and has not got its full copy yet. */
static void
test_a_primary_is_emptied_as_lww_ends(void)
{
    Box *box = three_shards(ORR_REPLICATION_LWW);

    start_six(box);
    box->on_frame = drop_full_copies;
    for (size_t i = 1; i < 5; i += 3) {
        box->nodes[i].config.settings.replication = ORR_REPLICATION_ASYNC;
        restart(box, i);
    }
    box_run(box, 5 * N);
    T_TRUE(strstr(box_command(box, 4, "INFO lww"), "lww_active:1") == NULL);
    box->on_frame = NULL;
    restart_without_data(box, 1);
    box_run(box, 3 * N);

    T_REQUIRE(box_owner(box, 7365) >= 0);
    T_STR_EQ(box_ask(box, (size_t)box_owner(box, 7365), "GET c"), "$4\r\nkept\r\n");
    box_free(box);
}

static bool
drop_offers(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    (void)box;
    (void)from;
    (void)to;
    return message->type != ORR_MESSAGE_HANDOVER;
}

/* An emptied primary offers its shard to a replica, which then loses its data, too. The other
 * replica has them, and is down meanwhile. */
static void
test_an_emptied_replica_declines_an_old_offer(void)
{
    OrrSettings settings = quick_settings();
    Box *box;

    box = box_new(3, 2, &settings);
    box_boot_all(box);
    box_run(box, 3 * N);
    T_STR_EQ(box_ask(box, 1, "SET c kept"), "+OK\r\n");
    box_run(box, 2 * N);
    box->on_frame = drop_offers;
    box_kill(box, 7);
    for (size_t i = 1; i < 5; i += 3) {
        restart_without_data(box, i);
        box_run(box, N / 2);
    }
    box->on_frame = NULL;
    box_run(box, 5 * N);
    T_EQ(box_owner(box, 7365), -1);

    box_boot(box, 7);
    box_run(box, 5 * N);
    T_STR_EQ(box_ask(box, 7, "GET c"), "$4\r\nkept\r\n");
    box_free(box);
}

/* The node is stopped twice. Only the second time its log loses its end. */
static void
test_a_short_log_is_reported(void)
{
    for (int is_idle = 0; is_idle < 2; is_idle++) {
        OrrSettings settings = quick_settings();
        Box *box = box_new(1, 0, &settings);

        box_boot(box, 0);
        for (uint32_t generation = 1; generation <= 2; generation++) {
            GByteArray *log;
            guint size;

            box_run(box, 3 * N);
            T_STR_EQ(box_ask(box, 0, "SET c old"), "+OK\r\n");
            log = box_find_file(&box->nodes[0], ORR_FILE_LOG, generation, false)->bytes;
            size = log->len;
            T_STR_EQ(box_ask(box, 0, "SET c new"), "+OK\r\n");
            box_run(box, is_idle ? 5 * N : 0);
            (void)box_event(box, 0, &(OrrEvent){.type = ORR_EVENT_LEAVE});
            box_run(box, N / 10);
            box_kill(box, 0);
            g_byte_array_set_size(log, generation == 2 ? size : log->len);
            box_boot(box, 0);
            T_EQ(box_trace_count(box, "was cut short"), generation - 1);
        }
        box_run(box, 3 * N);
        T_STR_EQ(box_ask(box, 0, "GET c"), "$3\r\nold\r\n");
        restart(box, 0);
        T_EQ(box_trace_count(box, "was cut short"), 1);
        box_free(box);
    }
}

/* Only the dead replica has the write that the log of its primary has lost. */
static void
test_a_short_log_outlasts_a_restart(void)
{
    OrrSettings settings = quick_settings();
    Box *box = box_new(3, 1, &settings);
    GByteArray *log;
    guint size;

    box_boot_all(box);
    box_run(box, 5 * N);
    T_STR_EQ(box_ask(box, 1, "SET c old"), "+OK\r\n");
    box_run(box, 5 * N);
    log = box_find_file(&box->nodes[1], ORR_FILE_LOG, 1, false)->bytes;
    size = log->len;
    T_STR_EQ(box_ask(box, 1, "SET c new"), "+OK\r\n");
    box_run(box, N / 20);
    box_kill(box, 4);
    (void)box_event(box, 1, &(OrrEvent){.type = ORR_EVENT_LEAVE});
    box_run(box, N / 10);
    box_kill(box, 1);
    g_byte_array_set_size(log, size);
    box_boot(box, 1);
    T_EQ(box_trace_count(box, "was cut short"), 1);
    box_run(box, 2 * N);
    restart(box, 1);
    box_run(box, 2 * N);
    T_EQ(box_owner(box, 7365), -1);

    box_boot(box, 4);
    box_run(box, 5 * N);
    T_STR_EQ(box_ask(box, 4, "GET c"), "$3\r\nnew\r\n");
    box_free(box);
}

/* Replica 4 has missed a write, dead or cut off. Replica 7 has it and is down while the primary
 * is emptied. The wait ends when replica 7 returns, or by an operator's command. */
static void
test_an_old_replica_waits_for_a_silent_one(void)
{
    for (unsigned form = 0; form < 12; form++) {
        OrrSettings settings = quick_settings();
        char forget[64] = "CLUSTER FORGET ";
        bool is_cut_off = (form & 2u) != 0;
        unsigned way = form / 4;
        Box *box;

        settings.coordination =
            (form & 1u) != 0 ? ORR_COORDINATION_RAFT : settings.coordination;
        box = box_new(3, 2, &settings);
        box_boot_all(box);
        box_run(box, 5 * N);
        T_STR_EQ(box_ask(box, 1, "SET c old"), "+OK\r\n");
        box_run(box, 2 * N);
        box->nodes[4].silent = true;
        T_STR_EQ(box_ask(box, 1, "SET c new"), "+OK\r\n");
        box_run(box, 15 * N);
        box_kill(box, 7);
        restart_without_data(box, 1);
        if (!is_cut_off) {
            restart(box, 4);
        }
        box->nodes[4].silent = false;
        box_run(box, 8 * N);
        T_EQ(box_owner(box, 7365), -1);
        T_TRUE(strstr(box_ask(box, 4, "INFO replication"), "may have newer data") != NULL);

        orr_id_format(&box->nodes[7].config.id, forget + strlen(forget));
        if (way == 0) {
            box_boot(box, 7);
        } else {
            T_STR_EQ(box_ask(box, 4, way == 1 ? forget : "CLUSTER FAILOVER FORCE"), "+OK\r\n");
        }
        box_run(box, 5 * N);
        T_STR_EQ(box_ask(box, way == 0 ? 7 : 4, "GET c"),
                 way == 0 ? "$3\r\nnew\r\n" : "$3\r\nold\r\n");
        T_EQ(box_traced(box, "its successor may lack"), way != 0);
        box_free(box);
    }
}

/* The wiped primary first starts under `epoch-vote`, so its next start looks like a switch. */
static void
test_a_wiped_primary_founds_no_log_by_a_restart(void)
{
    OrrSettings settings = quick_settings();
    Box *box;

    settings.voters = ORR_VOTERS_ALL;
    box = box_new(1, 2, &settings);
    box_boot_all(box);
    box_run(box, 5 * N);
    box_kill(box, 0);
    box_wipe(box, 0, false);
    box->nodes[0].config.id.bytes[ORR_ID_SIZE - 1] ^= 0x80;
    g_free((void *)(uintptr_t)box->nodes[0].config.seeds);
    box->nodes[0].config.seeds = g_memdup2(&box->nodes[1].address, sizeof(OrrAddress));
    box->nodes[0].config.seed_count = 1;
    box->nodes[0].silent = true;
    box_boot(box, 0);
    box_run(box, 5 * N);
    box->nodes[0].config.settings.coordination = ORR_COORDINATION_RAFT;
    restart(box, 0);
    box_run(box, 5 * N);

    T_TRUE(box_owner(box, 0) > 0);
    T_TRUE(strstr(box_command(box, 0, "CLUSTER INFO"), "every seed") != NULL);
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_a_wiped_primary_founds_no_log_by_a_restart),
    TEST(test_an_old_replica_waits_for_a_silent_one),
    TEST(test_a_copy_does_not_start_beside_its_original),
    TEST(test_copied_directory_loses_no_writes),
    TEST(test_a_missing_newest_log_is_refused),
    TEST(test_an_emptied_member_lists_no_keys),
    TEST(test_a_primary_is_emptied_as_lww_ends),
    TEST(test_an_emptied_replica_declines_an_old_offer),
    TEST(test_a_short_log_is_reported),
    TEST(test_a_short_log_outlasts_a_restart),
};

T_MAIN("wrong files", TESTS)
