/* Nodes start with settings that do not fit their data or their cluster. */
#include "small_cluster.h"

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

    start_six(box);
    box_kill(box, 4);
    box->nodes[4].config.role = ORR_ROLE_WITNESS;

    T_EQ(box_try_boot(box, 4), ORR_MALFORMED);
    T_TRUE(box_traced(box, "needs `role` as it was"));
    box_free(box);
}

static void
test_a_cache_takes_no_slots_of_a_node_with_data(void)
{
    OrrSettings settings = quick_settings();
    Box *box;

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
    OrrSettings settings = quick_settings();
    Box *box;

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
    OrrSettings settings = quick_settings();
    Box *box;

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
    OrrSettings settings = quick_settings();
    Box *box;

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
test_a_member_needs_the_same_hash_slot_by(void)
{
    Box *box = three_shards(ORR_REPLICATION_ASYNC);

    start_six(box);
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
serve_with_heartbeat(OrrTime heartbeat_ns)
{
    OrrSettings settings = quick_settings();
    Box *box;

    settings.heartbeat_ns = heartbeat_ns;
    box = box_new(3, 0, &settings);
    box_boot_all(box);
    box_run(box, 10 * N);
    for (int step = 0; step < 20; step++) {
        box_run(box, N / 2);
        T_EQ(box_owner(box, 0), 0);
    }
    T_EQ(box_trace_count(box, "`heartbeat` is too long"), heartbeat_ns > N / 3 ? 3 : 0);
    box_free(box);
}

/* Nodes serve with any heartbeat, and warn of one above a third of the node timeout. */
static void
test_a_long_heartbeat_is_shortened(void)
{
    serve_with_heartbeat(N / 3);
    serve_with_heartbeat(N - N / 100);
    serve_with_heartbeat(5 * N);
}

/* The primary is its own only voter, so the votes of its replicas cannot end its lease. The
 * first FORCE comes before the replica suspects the primary. */
static void
test_force_needs_the_voters_of_the_primary(void)
{
    Box *box = one_shard_of_three(ORR_VOTERS_ALL);

    box->nodes[0].config.settings.voters = ORR_VOTERS_PRIMARIES;
    restart(box, 0);
    box_run(box, 5 * N);
    box_cut(box, 0, 1, true);
    box_cut(box, 0, 2, true);
    (void)box_command(box, 1, "CLUSTER FAILOVER FORCE");
    box_run(box, 8 * N);
    T_EQ(box_owner(box, 0), 0);
    T_TRUE(strstr(box_command(box, 1, "CLUSTER FAILOVER FORCE"), "`voters`") != NULL);

    box_kill(box, 0);
    T_STR_EQ(box_command(box, 1, "CLUSTER FAILOVER TAKEOVER"), "+OK\r\n");
    box_run(box, 5 * N);
    T_EQ(box_owner(box, 0), 1);
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_force_needs_the_voters_of_the_primary),
    TEST(test_copied_slots_stay_with_their_data),
    TEST(test_hashes_need_their_hash_slot_by),
    TEST(test_a_stranger_needs_the_same_hash_slot_by),
    TEST(test_a_wrong_announced_port_makes_no_second_owner),
    TEST(test_a_member_with_data_does_not_become_a_witness),
    TEST(test_a_cache_takes_no_slots_of_a_node_with_data),
    TEST(test_other_voters_make_no_second_owner),
    TEST(test_new_voters_behind_a_cut_make_no_second_owner),
    TEST(test_voters_change_in_both_directions),
    TEST(test_a_restarted_cache_remembers_a_node_with_data),
    TEST(test_a_member_needs_the_same_hash_slot_by),
    TEST(test_a_long_heartbeat_is_shortened),
};

T_MAIN("wrong settings", TESTS)
