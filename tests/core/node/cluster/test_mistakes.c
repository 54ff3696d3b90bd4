/* Ordinary mistakes of operators, each of which could cost data. The key `c` is in slot 7365.
 */
#include "check.h"

#include "box.h"

#define N ORR_NS_PER_S /* This is the node timeout. */

static Box *
three_shards(OrrReplicationMode replication)
{
    OrrSettings settings = orr_settings_default();

    settings.node_timeout_ns = N;
    settings.replication = replication;
    return box_new(3, 1, &settings);
}

/* Starts all nodes except the last one, and stores a key in the second shard. */
static void
start_five(Box *box)
{
    for (size_t i = 0; i < 5; i++) {
        box_boot(box, i);
    }
    box_run(box, 3 * N);
    T_STR_EQ(box_command(box, 1, "SET c kept"), "+OK\r\n");
    box_run(box, 2 * N);
}

/* The new shard has the smallest id, or the greatest. The primary may have just died. */
static void
test_copied_slots_stay_with_their_data(void)
{
    for (unsigned form = 0; form < 8; form++) {
        Box *box = three_shards((form & 1u) != 0 ? ORR_REPLICATION_LWW : ORR_REPLICATION_ASYNC);
        OrrNodeConfig *copy = &box->nodes[5].config;
        OrrNodeConfig own = *copy;
        size_t owner = (form & 4u) != 0 ? 4 : 1;

        start_five(box);
        if (owner == 4) {
            box_kill(box, 1);
        }
        copy->role = ORR_ROLE_PRIMARY;
        copy->slots = box->nodes[1].config.slots;
        copy->slot_range_count = 1;
        memset(copy->shard.bytes, (form & 2u) != 0 ? 0 : 0xFF, ORR_ID_SIZE - 1);
        box_boot(box, 5);
        box_run(box, 6 * N);
        T_STR_EQ(box_command(box, owner, "GET c"), "$4\r\nkept\r\n");
        T_TRUE(g_str_has_prefix(box_command(box, 5, "SET c lost"), "-MOVED"));
        T_EQ(box_view(box, 5).slots_digest, box_view(box, owner).slots_digest);
        T_EQ(box_view(box, 0).slots_digest, box_view(box, owner).slots_digest);
        copy->slots = own.slots;
        box_free(box);
    }
}

static void
test_hashes_need_their_hash_slot_by(void)
{
    Box *box = three_shards(ORR_REPLICATION_ASYNC);
    OrrSettings *settings = &box->nodes[1].config.settings;

    start_five(box);
    T_STR_EQ(box_command(box, 1, "HSET {c}h a 1 b 2"), ":2\r\n");
    box_kill(box, 1);
    settings->hash_slot_by = ORR_HASH_SLOT_BY_FIELD;
    T_EQ(box_try_boot(box, 1), ORR_MALFORMED);
    T_TRUE(box_traced(box, "needs `hash-slot-by`"));

    box_kill(box, 1);
    settings->hash_slot_by = ORR_HASH_SLOT_BY_KEY;
    box_boot(box, 1);
    box_run(box, 2 * N);
    T_STR_EQ(box_command(box, 1, "HLEN {c}h"), ":2\r\n");
    box_free(box);
}

static void
test_a_stranger_needs_the_same_hash_slot_by(void)
{
    Box *box = three_shards(ORR_REPLICATION_ASYNC);
    OrrSettings *settings = &box->nodes[5].config.settings;

    start_five(box);
    settings->hash_slot_by = ORR_HASH_SLOT_BY_FIELD;
    box_boot(box, 5);
    box_run(box, 4 * N);
    T_TRUE(box_traced(box, "another `hash-slot-by`"));
    T_TRUE(strstr(box_command(box, 0, "CLUSTER INFO"), "cluster_known_nodes:5") != NULL);
    T_TRUE(strstr(box_command(box, 5, "CLUSTER INFO"), "cluster_known_nodes:1") != NULL);

    box_kill(box, 5);
    settings->hash_slot_by = ORR_HASH_SLOT_BY_KEY;
    box_boot(box, 5);
    box_run(box, 4 * N);
    T_TRUE(strstr(box_command(box, 0, "CLUSTER INFO"), "cluster_known_nodes:6") != NULL);
    box_free(box);
}

static void
test_last_copy_refuses_another_primary(void)
{
    Box *box = three_shards(ORR_REPLICATION_ASYNC);
    g_autofree char *replicate = NULL;
    char id[ORR_ID_HEX_SIZE + 1];

    orr_id_format(&box->nodes[0].config.id, id);
    replicate = g_strconcat("CLUSTER REPLICATE ", id, NULL);
    start_five(box);
    box_kill(box, 1);
    box_kill(box, 4);
    box_boot(box, 4);
    box_run(box, 3 * N);
    T_TRUE(g_str_has_prefix(box_command(box, 4, replicate), "-ERR This replica may have"));

    box_boot(box, 1);
    box_run(box, 3 * N);
    T_STR_EQ(box_command(box, 4, replicate), "+OK\r\n");
    box_free(box);
}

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

/* The copy is that of a primary or of a replica. Once it is noticed, no write may be lost. */
static void
test_copied_directory_loses_no_writes(void)
{
    for (unsigned form = 0; form < 8; form++) {
        OrrSettings settings = orr_settings_default();
        size_t original = (form & 1u) != 0 ? 4 : 1;
        int count = 0;
        Box *box;

        settings.node_timeout_ns = N;
        settings.replication = (form & 2u) != 0 ? ORR_REPLICATION_LWW : ORR_REPLICATION_ASYNC;
        settings.coordination =
            (form & 4u) != 0 ? ORR_COORDINATION_RAFT : settings.coordination;
        box = box_new(3, 1, &settings);
        start_five(box);
        boot_copy(box, original);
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
restart(Box *box, size_t index)
{
    box_kill(box, index);
    box_boot(box, index);
}

/* The node still reaches the others and renews its lease, while its new port refuses them. */
static void
test_a_wrong_announced_port_makes_no_second_owner(void)
{
    for (int has_raft = 0; has_raft < 2; has_raft++) {
        OrrSettings settings = orr_settings_default();
        OrrEvent refusal = {.type = ORR_EVENT_LINK, .link.state = ORR_LINK_REFUSED};
        Box *box;

        settings.node_timeout_ns = 3 * N;
        settings.coordination = has_raft ? ORR_COORDINATION_RAFT : settings.coordination;
        box = box_new(3, 1, &settings);
        box_boot_all(box);
        box_run(box, 20 * N);
        box->nodes[1].config.address.bus_port++;
        refusal.link.peer = box->nodes[1].config.address;
        restart(box, 1);
        box_run(box, N / 10);
        box->nodes[1].address = refusal.link.peer; /* A few probes still reach it. */
        box_run(box, N);
        box->nodes[1].address.bus_port--;
        for (int step = 0; step < 600; step++) {
            for (size_t i = 0; i < box->count; i++) {
                T_EQ(box_event(box, i, &refusal), ORR_OK);
            }
            box_run(box, N / 20);
            T_REQUIRE(box_owner(box, 7365) != -2);
        }
        T_EQ(box_owner(box, 7365), 4);
        box_free(box);
    }
}

static void
test_a_member_with_data_does_not_become_a_witness(void)
{
    Box *box = three_shards(ORR_REPLICATION_LWW);

    box_boot(box, 5);
    start_five(box);
    box_kill(box, 4);
    box->nodes[4].config.role = ORR_ROLE_WITNESS;

    T_EQ(box_try_boot(box, 4), ORR_MALFORMED);
    T_TRUE(box_traced(box, "needs `role` as it was"));
    box_free(box);
}

static void
test_a_cache_takes_no_slots_of_a_node_with_data(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = N;
    box = box_new(3, 0, &settings);
    box->nodes[0].config.settings.replication = ORR_REPLICATION_CACHE;
    box_boot_all(box);
    box_run(box, 3 * N);
    T_STR_EQ(box_ask(box, 1, "SET c kept"), "+OK\r\n");
    box_kill(box, 1);
    box_run(box, 10 * N);
    box_boot(box, 1);
    box_run(box, 3 * N);

    T_STR_EQ(box_ask(box, 1, "GET c"), "$4\r\nkept\r\n");
    T_TRUE(box_traced(box, "is no cache"));
    box_free(box);
}

/* The primary is its own only voter, and the replicas are a majority of all. */
static void
test_other_voters_make_no_second_owner(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = N;
    box = box_new(1, 2, &settings);
    box_boot_all(box);
    for (size_t i = 1; i < 3; i++) {
        box_run(box, 3 * N);
        box->nodes[i].config.settings.voters = ORR_VOTERS_ALL;
        restart(box, i);
    }
    box_run(box, 3 * N);
    box->nodes[0].silent = true;
    box_run(box, 8 * N);

    T_EQ(box_owner(box, 0), 0);
    T_TRUE(box_traced(box, "has another `voters`"));
    box_free(box);
}

static Box *
one_shard_of_three(OrrVoters voters)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = N;
    settings.voters = voters;
    box = box_new(1, 2, &settings);
    box_boot_all(box);
    box_run(box, 5 * N);
    return box;
}

/* The primary or both replicas restart twice with the other value, behind a cut. */
static void
test_new_voters_behind_a_cut_make_no_second_owner(void)
{
    for (int is_primary = 0; is_primary < 2; is_primary++) {
        Box *box = one_shard_of_three(is_primary ? ORR_VOTERS_ALL : ORR_VOTERS_PRIMARIES);

        box_cut(box, 0, 1, true);
        box_cut(box, 0, 2, true);
        for (size_t turn = 0; turn < 6; turn++) {
            size_t i = turn % 3;

            if ((i == 0) == is_primary) {
                box->nodes[i].config.settings.voters =
                    is_primary ? ORR_VOTERS_PRIMARIES : ORR_VOTERS_ALL;
                restart(box, i);
                box_run(box, N / 2);
            }
        }
        box_run(box, 8 * N);
        (void)box_command(box, 1, "CLUSTER FAILOVER FORCE");
        box_run(box, 8 * N);

        T_TRUE(is_primary ? box_owner(box, 0) > 0 : box_owner(box, 0) == 0);
        box_free(box);
    }
}

/* The shard serves after each restart if the primary has `all` only while its replicas have it.
 */
static void
test_voters_change_in_both_directions(void)
{
    static const size_t ORDERS[2][6] = {{0, 1, 2, 2, 1, 0}, {2, 1, 0, 0, 1, 2}};

    for (size_t order = 0; order < 2; order++) {
        Box *box = one_shard_of_three(ORR_VOTERS_ALL);

        for (size_t turn = 0; turn < 6; turn++) {
            size_t i = ORDERS[order][turn];

            box->nodes[i].config.settings.voters =
                turn < 3 ? ORR_VOTERS_PRIMARIES : ORR_VOTERS_ALL;
            restart(box, i);
            box_run(box, 5 * N);
            T_TRUE(box_owner(box, 0) >= 0 || (order == 1 && turn % 3 != 2));
        }
        box_kill(box, (size_t)MAX(box_owner(box, 0), 0));
        box_run(box, 5 * N);
        T_TRUE(box_owner(box, 0) >= 0);
        box_free(box);
    }
}

static void
test_a_restarted_cache_remembers_a_node_with_data(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = N;
    settings.replication = ORR_REPLICATION_CACHE;
    box = box_new(3, 0, &settings);
    box->nodes[1].config.settings.replication = ORR_REPLICATION_ASYNC;
    box_boot_all(box);
    box_run(box, 3 * N);
    T_STR_EQ(box_ask(box, 1, "SET c kept"), "+OK\r\n");
    box_kill(box, 1);
    restart(box, 0);
    restart(box, 2);
    box_run(box, 10 * N);
    box_boot(box, 1);
    box_run(box, 3 * N);
    T_STR_EQ(box_ask(box, 1, "GET c"), "$4\r\nkept\r\n");

    box->nodes[1].config.settings.replication = ORR_REPLICATION_CACHE;
    restart(box, 1);
    box_run(box, 3 * N);
    box_kill(box, 1);
    restart(box, 0);
    restart(box, 2);
    box_run(box, 10 * N);
    T_TRUE(box_owner(box, 7365) >= 0);
    box_free(box);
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

    box_kill(box, 0);
    box_wipe(box, 0, true);
    box_boot(box, 0);
    restart(box, 0);
    box_run(box, 3 * N);
    T_STR_EQ(box_ask(box, 0, "DBSIZE"), ":0\r\n");
    box_free(box);
}

static void
test_a_member_needs_the_same_hash_slot_by(void)
{
    Box *box = three_shards(ORR_REPLICATION_ASYNC);

    box_boot(box, 5);
    start_five(box);
    box->nodes[4].config.settings.hash_slot_by = ORR_HASH_SLOT_BY_FIELD;
    restart(box, 4);
    box_run(box, 3 * N);
    (void)box_command(box, 4, "CLUSTER FAILOVER");
    box_run(box, 3 * N);
    T_EQ(box_owner(box, 7365), 1);
    T_TRUE(box_traced(box, "2 frame-refused 5: it has another `hash-slot-by`"));
    T_TRUE(box_traced(box, "5 frame-refused another `hash-slot-by`"));

    box->nodes[4].config.settings.hash_slot_by = ORR_HASH_SLOT_BY_KEY;
    restart(box, 4);
    box_run(box, 3 * N);
    (void)box_command(box, 4, "CLUSTER FAILOVER");
    box_run(box, 3 * N);
    T_EQ(box_owner(box, 7365), 4);
    box_free(box);
}

static void
test_a_heartbeat_above_the_timeout_is_ignored(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = N;
    settings.heartbeat_ns = 5 * N;
    box = box_new(3, 0, &settings);
    box_boot_all(box);
    box_run(box, 10 * N);
    for (int step = 0; step < 20; step++) {
        box_run(box, N / 2);
        T_EQ(box_owner(box, 0), 0);
    }
    box_free(box);
}

static void
follow_first_shard(Box *box, size_t index)
{
    char line[64] = "CLUSTER REPLICATE ";

    orr_id_format(&box->nodes[0].config.id, line + strlen(line));
    T_STR_EQ(box_ask(box, index, line), "+OK\r\n");
}

static void
test_an_lww_member_lists_what_it_drops(void)
{
    Box *box = three_shards(ORR_REPLICATION_LWW);

    box_boot(box, 5);
    start_five(box);
    T_STR_EQ(box_ask(box, 4, "SET {c}shared 1"), "+OK\r\n");
    box_run(box, 2 * N);
    box_cut(box, 1, 4, true);
    T_STR_EQ(box_ask(box, 4, "SET {c}alone 1"), "+OK\r\n");
    follow_first_shard(box, 4);

    T_TRUE(strstr(box_ask(box, 4, "CLUSTER LEDGER"), "{c}alone") != NULL);
    T_TRUE(strstr(box->reply->str, "{c}shared") == NULL);
    box_free(box);
}

static void
test_fields_expire_while_a_replica_changes_its_shard(void)
{
    Box *box = three_shards(ORR_REPLICATION_ASYNC);

    box_boot(box, 5);
    start_five(box);
    box_cut(box, 1, 4, true);
    follow_first_shard(box, 4);
    for (int step = 0; step < 20; step++) {
        box_run(box, N / 20);
        T_STR_EQ(box_ask(box, 1, "HSETEX {c}h PX 9000 FIELDS 1 f 1"), ":1\r\n");
    }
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
        box_boot(box, 5);
        start_five(box);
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

/* The key `b` is in the first shard. */
static void
test_a_moved_replica_answers_no_false_miss(void)
{
    for (int is_lww = 0; is_lww < 2; is_lww++) {
        Box *box = three_shards(is_lww ? ORR_REPLICATION_LWW : ORR_REPLICATION_ASYNC);

        box_boot(box, 5);
        start_five(box);
        T_STR_EQ(box_ask(box, 0, "SET b kept"), "+OK\r\n");
        follow_first_shard(box, 4);
        for (int step = 0; step < 1000; step++) {
            T_REQUIRE(strstr(box_command(box, 4, "READONLY\r\nGET b"), "$-1") == NULL);
            box_run(box, N / 1000);
        }
        T_TRUE(strstr(box_command(box, 4, "READONLY\r\nGET b"), "kept") != NULL);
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

    box_boot(box, 5);
    start_five(box);
    box->on_frame = drop_full_copies;
    for (size_t i = 1; i < 5; i += 3) {
        box->nodes[i].config.settings.replication = ORR_REPLICATION_ASYNC;
        restart(box, i);
    }
    box_run(box, 5 * N);
    T_TRUE(strstr(box_command(box, 4, "INFO lww"), "lww_active:1") == NULL);
    box->on_frame = NULL;
    box_kill(box, 1);
    box_wipe(box, 1, true);
    box_boot(box, 1);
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
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = N;
    box = box_new(3, 2, &settings);
    box_boot_all(box);
    box_run(box, 3 * N);
    T_STR_EQ(box_ask(box, 1, "SET c kept"), "+OK\r\n");
    box_run(box, 2 * N);
    box->on_frame = drop_offers;
    box_kill(box, 7);
    for (size_t i = 1; i < 5; i += 3) {
        box_kill(box, i);
        box_wipe(box, i, true);
        box_boot(box, i);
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

static const Test TESTS[] = {
    TEST(test_an_emptied_replica_declines_an_old_offer),
    TEST(test_a_moved_replica_answers_no_false_miss),
    TEST(test_a_primary_is_emptied_as_lww_ends),
    TEST(test_an_emptied_member_lists_no_keys),
    TEST(test_an_lww_member_lists_what_it_drops),
    TEST(test_fields_expire_while_a_replica_changes_its_shard),
    TEST(test_a_wrong_announced_port_makes_no_second_owner),
    TEST(test_a_member_with_data_does_not_become_a_witness),
    TEST(test_a_cache_takes_no_slots_of_a_node_with_data),
    TEST(test_other_voters_make_no_second_owner),
    TEST(test_new_voters_behind_a_cut_make_no_second_owner),
    TEST(test_voters_change_in_both_directions),
    TEST(test_a_restarted_cache_remembers_a_node_with_data),
    TEST(test_a_missing_newest_log_is_refused),
    TEST(test_a_member_needs_the_same_hash_slot_by),
    TEST(test_a_heartbeat_above_the_timeout_is_ignored),
    TEST(test_copied_slots_stay_with_their_data),
    TEST(test_hashes_need_their_hash_slot_by),
    TEST(test_a_stranger_needs_the_same_hash_slot_by),
    TEST(test_last_copy_refuses_another_primary),
    TEST(test_copied_directory_loses_no_writes),
};

T_MAIN("mistakes of operators", TESTS)
