/* Nodes with `coordination: raft` that are lost for good, or return with empty directories. */
#include "raft_node_rig.h"

/* The node's next start is that of a new node with the old address and configuration. */
static void
wipe(Box *box, size_t index)
{
    box_kill(box, index);
    box_wipe(box, index, false);
    box->nodes[index].config.id.bytes[1] ^= 0xFF;
    box->nodes[index].config.seed += 100;
}

/* Without a majority TAKEOVER is refused. FORGET-LOST founds a new log with the survivors. */
static void
test_forget_lost_founds_a_new_log(void)
{
    Box *box = running(1, 4);
    uint64_t before = box_view(box, 4).log_id;
    g_autoptr(GString) line = g_string_new("CLUSTER FORGET-LOST");

    T_STR_EQ(ask(box, 0, "SET x before"), "+OK\r\n");
    for (size_t lost = 0; lost < 3; lost++) {
        char id[ORR_ID_HEX_SIZE + 1];

        box_kill(box, lost);
        orr_id_format(&box->nodes[lost].config.id, id);
        g_string_append_printf(line, " %s", id);
    }
    run(box, 2 * N);
    T_TRUE(strstr(ask(box, 3, "CLUSTER FAILOVER TAKEOVER"), "FORGET-LOST") != NULL);

    T_STR_EQ(ask(box, 3, g_string_append(line, " ACCEPT-LOSS")->str), "+OK\r\n");
    run(box, 3 * N);
    T_REQUIRE(is_whole(box));
    T_TRUE(box_view(box, 4).log_id != before);
    T_STR_EQ(ask(box, (size_t)box_owner(box, 0), "GET x"), "$6\r\nbefore\r\n");

    box_boot(box, 0);
    run(box, 3 * N);
    T_TRUE(box_owner(box, 0) >= 3);
    box_free(box);
}

/* All primaries return as new nodes with their old configuration. They found no second log, and
 * FORGET-LOST waits until they are off, because their claims could displace the replicas. */
static void
test_empty_replacements_found_no_log(void)
{
    Box *box = running(3, 1);
    g_autoptr(GString) line = g_string_new("CLUSTER FORGET-LOST");
    g_autofree char *early = NULL;
    char id[ORR_ID_HEX_SIZE + 1];

    T_STR_EQ(ask(box, 2, "SET x before"), "+OK\r\n");
    for (size_t i = 0; i < 3; i++) {
        orr_id_format(&box->nodes[i].config.id, id);
        g_string_append_printf(line, " %s", id);
        wipe(box, i);
    }
    for (size_t i = 0; i < 3; i++) {
        box_boot(box, i);
    }
    for (size_t i = 3; i < 6; i++) {
        box->nodes[i].silent = true;
    }
    run(box, N / 10);
    for (size_t i = 3; i < 6; i++) {
        box->nodes[i].silent = false;
    }
    run(box, 3 * N);
    T_EQ(box_owner(box, 0), -1);
    early = g_strconcat(line->str, " ACCEPT-LOSS", NULL);
    T_TRUE(strstr(ask(box, 3, early), "not in the Raft log") != NULL);

    for (size_t i = 0; i < 3; i++) {
        orr_id_format(&box->nodes[i].config.id, id);
        g_string_append_printf(line, " %s", id);
        box_kill(box, i);
    }
    run(box, 2 * N);
    T_STR_EQ(ask(box, 3, g_string_append(line, " ACCEPT-LOSS")->str), "+OK\r\n");
    run(box, 3 * N);
    T_REQUIRE(is_whole(box));
    T_STR_EQ(ask(box, 5, "GET x"), "$6\r\nbefore\r\n");
    box_free(box);
}

/* The leader does not wait four node timeouts for a voter whose address a new node has. */
static void
test_wiped_voter_is_replaced_at_once(void)
{
    Box *box = running(1, 2);
    char id[ORR_ID_HEX_SIZE + 1];

    orr_id_format(&box->nodes[2].config.id, id);
    T_TRUE(tells(box, 0, id));
    wipe(box, 2);
    box_boot(box, 2);
    run(box, N / 4);
    T_TRUE(box_view(box, 2).log_applied > 0 && box_view(box, 2).log_awaits_voter);
    run(box, 3 * N);

    T_FALSE(box_view(box, 2).log_awaits_voter);
    T_FALSE(tells(box, 0, id));
    T_EQ(box_view(box, 0).voter_count, 3);
    box_free(box);
}

/* The only node of a shard returns empty. It serves when its former self is forgotten. */
static void
test_only_primary_is_replaced_after_forget(void)
{
    Box *box = running(3, 0);
    g_autofree char *forget = NULL;
    char id[ORR_ID_HEX_SIZE + 1];

    orr_id_format(&box->nodes[1].config.id, id);
    forget = g_strconcat("CLUSTER FORGET ", id, NULL);
    wipe(box, 1);
    box_boot(box, 1);
    run(box, 4 * N);
    T_EQ(box_owner(box, 8000), -1);

    T_STR_EQ(ask(box, 0, forget), "+OK\r\n");
    run(box, 2 * N);
    T_EQ(box_owner(box, 8000), 1);
    box_free(box);
}

/* Wipes the node and starts it again. Returns the command that forgets its former self. */
static char *
replace(Box *box, size_t index)
{
    char id[ORR_ID_HEX_SIZE + 1];

    orr_id_format(&box->nodes[index].config.id, id);
    wipe(box, index);
    box_boot(box, index);
    return g_strconcat("CLUSTER FORGET ", id, NULL);
}

/* Both copies return empty. Until the shard serves, no client is sent round in a circle. */
static void
test_wiped_shard_serves_after_forget(void)
{
    Box *box = running(3, 1);
    g_autofree char *forget_primary = NULL;
    g_autofree char *forget_replica = NULL;

    T_STR_EQ(ask(box, 1, "SET c 1"), "+OK\r\n");
    forget_primary = replace(box, 1);
    forget_replica = replace(box, 4);
    for (int i = 0; i < 40; i++) {
        run(box, N / 10);
        T_FALSE(g_str_has_prefix(box_command(box, 1, "GET c"), "-MOVED 7365 10.0.0.2:"));
    }
    T_STR_EQ(ask(box, 0, forget_primary), "+OK\r\n");
    run(box, 2 * N);
    T_EQ(box_owner(box, 7365), -1);

    T_STR_EQ(ask(box, 0, forget_replica), "+OK\r\n");
    run(box, 2 * N);
    T_REQUIRE(box_owner(box, 7365) >= 0);
    T_TRUE(box_view(box, (size_t)box_owner(box, 7365)).lost_data > 0);
    box_free(box);
}

/* The replica has restarted, so it needs FORCE. The empty node must not take that instead. */
static void
test_empty_node_refuses_force_beside_a_copy(void)
{
    Box *box = running(3, 1);
    g_autofree char *forget = NULL;

    T_STR_EQ(ask(box, 1, "SET c 1"), "+OK\r\n");
    run(box, 2 * N);
    box_kill(box, 4);
    forget = replace(box, 1);
    box_boot(box, 4);
    run(box, 4 * N);
    T_STR_EQ(ask(box, 0, forget), "+OK\r\n");
    run(box, 2 * N);
    T_EQ(box_owner(box, 7365), -1);

    T_TRUE(
        g_str_has_prefix(ask(box, 1, "CLUSTER FAILOVER FORCE"), "-ERR This node has no data"));
    T_STR_EQ(ask(box, 4, "CLUSTER FAILOVER FORCE"), "+OK\r\n");
    run(box, 2 * N);
    T_STR_EQ(ask(box, 4, "GET c"), "$1\r\n1\r\n");
    box_free(box);
}

/* The warning needs a shard that had keys, and no mate that has kept them. */
static void
test_wiped_lww_shard_warns(void)
{
    for (size_t form = 0; form < 4; form++) {
        OrrSettings settings = orr_settings_default();
        bool had_keys = (form & 1u) != 0;
        size_t replicas = form / 2;
        g_autofree char *forget = NULL;
        Box *box;

        settings.node_timeout_ns = N;
        settings.coordination = ORR_COORDINATION_RAFT;
        settings.replication = ORR_REPLICATION_LWW;
        box = box_new(3, replicas, &settings);
        box_boot_all(box);
        box_run(box, 3 * N);
        (void)box_command(box, 1, had_keys ? "SET c 1" : "GET c");
        box_run(box, 2 * N);
        forget = replace(box, 1);
        box_run(box, 4 * N);
        (void)box_command(box, 0, forget);
        box_run(box, 3 * N);
        (void)box_command(box, 1, "CLUSTER FAILOVER");
        box_run(box, 3 * N);
        T_EQ(box_view(box, 1).role, ORR_ROLE_PRIMARY);
        T_EQ(box_view(box, 1).lost_data > 0, had_keys && replicas == 0);
        box_free(box);
    }
}

/* Wiped seeds found a second log behind a cut. The old members say so when they meet them. */
static void
test_second_log_is_announced(void)
{
    Box *box = running(3, 1);

    for (size_t i = 0; i < 3; i++) {
        wipe(box, i);
        box->nodes[i + 3].silent = true;
    }
    for (size_t i = 0; i < 3; i++) {
        box_boot(box, i);
    }
    box_run(box, 5 * N);
    T_REQUIRE(box_view(box, 0).log_id != 0);
    T_FALSE(tells(box, 3, "cluster_raft_other_log_at"));

    for (size_t i = 3; i < 6; i++) {
        box->nodes[i].silent = false;
    }
    box_run(box, 3 * N);
    T_TRUE(tells(box, 3, "cluster_raft_other_log_at"));
    box_free(box);
}

static BoxFile *
raft_file_of(Box *box, size_t index)
{
    GPtrArray *files = box->nodes[index].files;

    for (guint i = 0; i < files->len; i++) {
        if (((BoxFile *)files->pdata[i])->kind == ORR_FILE_RAFT) {
            return files->pdata[i];
        }
    }
    return NULL;
}

/* The source of a move is the only voter, and loses the entries of that move. Both nodes found
 * a new log when they start without their Raft files. */
static void
test_a_shortened_file_counts_as_damaged(void)
{
    Box *box = running(2, 0);
    size_t voter = box_view(box, 0).votes ? 0 : 1;
    guint size = raft_file_of(box, voter)->bytes->len;
    BoxFile *file;

    T_STR_EQ(ask_about(box, voter,
                       voter == 0 ? "CLUSTER MIGRATESLOTS SLOTSRANGE 0 0 NODE"
                                  : "CLUSTER MIGRATESLOTS SLOTSRANGE 16383 16383 NODE",
                       1 - voter),
             "+OK\r\n");
    run(box, N);
    box_kill(box, voter);
    file = raft_file_of(box, voter);
    T_REQUIRE(file->bytes->len > size);
    file->synced = g_byte_array_set_size(file->bytes, size)->len;

    box_boot(box, voter);
    run(box, 3 * N);

    T_TRUE(box_traced(box, "gives up its files raft.*: committed entries are missing"));
    T_TRUE(tells(box, voter, "its only vote is lost"));

    for (size_t i = 0; i < 2; i++) {
        box_kill(box, i);
        box_drop_file(box, i, ORR_FILE_RAFT);
    }
    box_boot_all(box);
    run(box, 3 * N);
    T_TRUE(is_whole(box));
    T_EQ(box_owner(box, voter == 0 ? 0 : ORR_SLOT_COUNT - 1), 1 - voter);
    box_free(box);
}

/* The node is its own only seed, and has lost the list of the others, too. */
static void
test_a_founder_without_its_files_waits_for_the_others(void)
{
    Box *box = running(1, 2);

    box_kill(box, 0);
    run(box, 3 * N);
    T_REQUIRE(box_owner(box, 0) > 0);
    box_drop_file(box, 0, ORR_FILE_RAFT);
    box_drop_file(box, 0, ORR_FILE_CONFIG);
    box->nodes[0].silent = true;

    box_boot(box, 0);
    run(box, 3 * N);
    T_TRUE(tells(box, 0, "the members of its lost log"));

    box->nodes[0].silent = false;
    run(box, 3 * N);
    T_TRUE(is_whole(box));
    box_free(box);
}

/* Of two nodes, only the primary votes. Of three, another voter has a full disk, too. */
static void
test_a_primary_stays_if_no_hand_over_can_be_stored(void)
{
    for (size_t replicas = 1; replicas <= 2; replicas++) {
        Box *box = running(1, replicas);

        box->nodes[2].disk_fails = replicas == 2;
        T_STR_EQ(ask(box, 0, "SET x kept"), "+OK\r\n");
        run(box, 2 * N);
        box->nodes[0].disk_fails = true;
        (void)ask(box, 0, "SET y lost");
        run(box, 5 * N);

        T_STR_EQ(ask(box, 0, "GET x"), "$4\r\nkept\r\n");
        T_TRUE(g_str_has_prefix(ask(box, 0, "SET x 2"), "-MISCONF"));
        box_free(box);
    }
}

static void
copy_files(BoxNode *to, const BoxNode *from)
{
    for (guint i = 0; i < from->files->len; i++) {
        const BoxFile *file = g_ptr_array_index(from->files, i);
        BoxFile *copy = box_find_file(to, file->kind, file->generation, true);

        copy->synced =
            g_byte_array_append(copy->bytes, file->bytes->data, file->bytes->len)->len;
    }
}

/* n4 joins after the backup, and takes over. It starts with or after the restored nodes. */
static void
test_a_node_from_after_the_backup_is_not_followed(void)
{
    for (OrrTime delay_ns = 0; delay_ns <= 3 * N; delay_ns += 3 * N) {
        Box *box = box_of(1, 3, ORR_COORDINATION_RAFT);
        Box *backup = box_of(1, 3, ORR_COORDINATION_RAFT);

        for (size_t i = 0; i < 3; i++) {
            box_boot(box, i);
        }
        run(box, 3 * N);
        for (size_t i = 0; i < 3; i++) {
            copy_files(&backup->nodes[i], &box->nodes[i]);
        }
        box_boot(box, 3);
        run(box, 2 * N);
        for (size_t i = 0; i < 8; i++) {
            T_STR_EQ(ask(box, 2 + i % 2, "CLUSTER FAILOVER"), "+OK\r\n");
        }
        T_REQUIRE(box_owner(box, 0) == 3);
        box_kill(box, 3);
        for (size_t i = 0; i < 3; i++) {
            box_kill(box, i);
            box_wipe(box, i, false);
            copy_files(&box->nodes[i], &backup->nodes[i]);
        }

        for (size_t i = 0; i < 3; i++) {
            box_boot(box, i);
        }
        run(box, delay_ns);
        box_boot(box, 3);
        run(box, 4 * N);

        T_TRUE(box_traced(box, "is newer than this cluster's backup"));
        box_kill(box, 3);
        T_EQ(box_owner(box, 0), 0);
        T_STR_EQ(ask(box, 1, "CLUSTER FAILOVER"), "+OK\r\n");
        T_TRUE(is_whole(box) && box_owner(box, 0) == 1);
        box_free(backup);
        box_free(box);
    }
}

/* The primary returns with a copy of its directory from before it handed over. */
static void
test_a_sole_voter_yields_to_a_fork(void)
{
    Box *box = running(1, 1);
    BoxNode original = {.files = g_ptr_array_new()};

    copy_files(&original, &box->nodes[0]);
    T_STR_EQ(ask(box, 1, "CLUSTER FAILOVER"), "+OK\r\n");
    run(box, 2 * N);
    T_REQUIRE(box_owner(box, 0) == 1 && box_view(box, 1).log_leader);
    box_kill(box, 0);
    box_wipe(box, 0, false);
    g_ptr_array_extend_and_steal(box->nodes[0].files, original.files);

    box_boot(box, 0);
    box_run(box, 3 * N);

    T_TRUE(box_traced(box, "another copy of them has committed more"));
    T_TRUE(is_whole(box) && box_owner(box, 0) == 1);
    box_free(box);
}

/* One voter is dead, and the disk of another is full. The leader cannot commit its wish for a
 * new voter, and the cluster goes on serving. */
static void
test_an_uncommitted_wish_ends_no_lease(void)
{
    Box *box = running(1, 3);

    box->nodes[2].disk_fails = true;
    box_kill(box, 1);
    run(box, 8 * N);

    T_TRUE(orr_raft_members(box->nodes[0].node->consensus->log.raft)->index >
           box_view(box, 0).log_applied);
    T_EQ(box_owner(box, 0), 0);
    box_free(box);
}

/* A primary whose disk is full or hangs serves reads after a change of the voters, also under
 * a new leader. */
static void
test_a_primary_with_a_bad_disk_follows_the_voters(void)
{
    for (unsigned trial = 0; trial < 3; trial++) {
        Box *box = box_of(5, 0, ORR_COORDINATION_RAFT);

        for (size_t i = 0; i < box->count; i++) {
            box->nodes[i].config.settings.max_voters = 3;
            box_boot(box, i);
        }
        run(box, 2 * N);
        T_REQUIRE(box_view(box, 0).log_leader && !box_view(box, 4).votes);
        box->nodes[4].disk_fails = trial < 2;
        box->nodes[4].disk_stalls = trial == 2;
        box_kill(box, trial);
        run(box, 9 * N);

        T_TRUE(box_view(box, 3).votes);
        T_EQ(box_owner(box, ORR_SLOT_COUNT - 1), 4);
        box_free(box);
    }
}

/* The first choice for a dead voter's place has a disk that is full or hangs. The leader takes
 * the next one, and appends only a few entries. */
static void
test_a_member_with_a_bad_disk_gets_no_vote(void)
{
    for (unsigned trial = 0; trial < 3; trial++) {
        Box *box = running(1, 6);
        uint64_t applied = box_view(box, 6).log_applied;

        T_REQUIRE(!box_view(box, 5).votes && !box_view(box, 6).votes);
        box->nodes[5].disk_fails = trial < 2;
        box->nodes[5].disk_stalls = trial == 2;
        box_kill(box, trial);
        run(box, 12 * N);

        T_TRUE(box_view(box, 6).votes);
        T_TRUE(box_view(box, 6).log_applied < applied + 12);
        box_free(box);
    }
}

/* A voter that cannot store the term of a new leader never answers it, and is replaced. */
static void
test_a_voter_that_stores_no_term_is_replaced(void)
{
    Box *box = running(1, 5);

    T_REQUIRE(box_view(box, 0).log_leader && !box_view(box, 5).votes);
    box->nodes[3].disk_fails = true;
    box_kill(box, 0);
    run(box, N);
    box_boot(box, 0);
    run(box, 7 * N);

    T_TRUE(box_view(box, 5).votes);
    box_free(box);
}

/* One of three voters has lost its Raft files. A FORGET of another waits until it votes, also
 * if the leader has not noticed the loss yet. */
static void
test_forget_waits_for_a_voter_without_its_files(void)
{
    for (int is_noticed = 0; is_noticed < 2; is_noticed++) {
        Box *box = running(1, 2);

        box_kill(box, 2);
        box_drop_file(box, 2, ORR_FILE_RAFT);
        box->nodes[2].disk_ns = 20 * MS;
        box_boot(box, 2);
        while (is_noticed && !box_traced(box, "the member has a new disk")) {
            box_run(box, MS);
        }
        (void)ask_about(box, 0, "CLUSTER FORGET", 1);
        run(box, 3 * N);

        T_STR_EQ(box->reply->str, "+OK\r\n");
        T_EQ(box_owner(box, 0), 0);
        box_free(box);
    }
}

/* One of five voters has lost its Raft files, and two others are forgotten at once. */
static void
test_two_forgets_do_not_count_on_each_other(void)
{
    Box *box = running(1, 4);

    box_kill(box, 4);
    box_drop_file(box, 4, ORR_FILE_RAFT);
    for (size_t i = 0; i < box->count; i++) {
        box->nodes[i].disk_ns = i == 4 ? 100 * MS : 10 * MS;
    }
    box_boot(box, 4);
    for (size_t i = 1; i <= 2; i++) {
        char line[80] = "CLUSTER FORGET ";

        orr_id_format(&box->nodes[i].config.id, line + strlen(line));
        (void)box_command(box, i == 1 ? 0 : 3, line);
    }
    run(box, 4 * N);

    T_EQ(box->nodes[0].node->consensus->map->members->len, 3);
    T_EQ(box_owner(box, 0), 0);
    box_free(box);
}

/* The node knows `count` shards, of which most have lost all their members. So does `map`,
 * unless it is NULL. */
static void
add_dead_shards(OrrNode *node, OrrClusterMap *map, size_t count)
{
    for (unsigned i = 0; node->context.members->shard_count < count; i++) {
        OrrId id = {{0x80, (uint8_t)(i >> 8), (uint8_t)i}};
        OrrShardRecord record = {id, id, 1, 0};

        (void)orr_members_merge_shard(node->context.members, &record);
        if (map != NULL) {
            ((OrrClusterShard *)orr_cluster_map_add(map->shards, &id))->record = record;
        }
    }
}

/* A cluster whose map has too many shards or bytes for a log stays with epoch-vote. */
static void
test_a_first_map_that_is_too_large_is_refused(void)
{
    for (int by_size = 0; by_size < 2; by_size++) {
        Box *box = box_of(1, 0, ORR_COORDINATION_EPOCH_VOTE);
        OrrNode *node;

        box_boot(box, 0);
        run(box, N);
        box_kill(box, 0);
        box->nodes[0].config.settings.coordination = ORR_COORDINATION_RAFT;
        box_boot(box, 0);
        node = box->nodes[0].node;
        if (by_size) {
            node->context.plan_stamp = 1;
            memset(g_byte_array_set_size(node->rebalance->encoded, ORR_RAFT_ENTRY_MAX)->data, 0,
                   ORR_RAFT_ENTRY_MAX);
        } else {
            add_dead_shards(node, NULL, ORR_CLUSTER_SHARDS_MAX + 1);
        }
        run(box, 2 * N);

        T_TRUE(tells(box, 0, "cluster_raft_waits_for:a smaller map"));
        T_EQ(box_owner(box, 0), 0);
        box_free(box);
    }
}

/* A node of a new shard finds no room in the map of the log, or in the table of a member. */
static void
test_a_shard_too_many_is_refused(void)
{
    for (int has_raft = 0; has_raft < 2; has_raft++) {
        Box *box = box_of(1, 1, has_raft ? ORR_COORDINATION_RAFT : ORR_COORDINATION_EPOCH_VOTE);
        OrrNode *node;

        box->nodes[1].config.role = ORR_ROLE_PRIMARY;
        box->nodes[1].config.shard.bytes[5] ^= 1;
        box_boot(box, 0);
        run(box, N);
        node = box->nodes[0].node;
        if (has_raft) {
            add_dead_shards(node, node->consensus->map, ORR_CLUSTER_SHARDS_MAX);
            compact(node, 0);
        } else {
            add_dead_shards(node, NULL, ORR_SHARDS_MAX);
        }

        box_boot(box, 1);
        run(box, N);

        T_TRUE(has_raft ? tells(box, 1, "cluster_raft_waits_for:room in the map")
                        : box_traced(box, "has no room for it"));
        T_EQ(box_owner(box, 0), 0);
        box_free(box);
    }
}

static const Test TESTS[] = {
    TEST(test_a_first_map_that_is_too_large_is_refused),
    TEST(test_a_shard_too_many_is_refused),
    TEST(test_forget_waits_for_a_voter_without_its_files),
    TEST(test_two_forgets_do_not_count_on_each_other),
    TEST(test_a_member_with_a_bad_disk_gets_no_vote),
    TEST(test_a_voter_that_stores_no_term_is_replaced),
    TEST(test_a_primary_with_a_bad_disk_follows_the_voters),
    TEST(test_an_uncommitted_wish_ends_no_lease),
    TEST(test_a_sole_voter_yields_to_a_fork),
    TEST(test_a_node_from_after_the_backup_is_not_followed),
    TEST(test_a_shortened_file_counts_as_damaged),
    TEST(test_a_founder_without_its_files_waits_for_the_others),
    TEST(test_a_primary_stays_if_no_hand_over_can_be_stored),
    TEST(test_forget_lost_founds_a_new_log),
    TEST(test_empty_replacements_found_no_log),
    TEST(test_wiped_voter_is_replaced_at_once),
    TEST(test_only_primary_is_replaced_after_forget),
    TEST(test_wiped_shard_serves_after_forget),
    TEST(test_empty_node_refuses_force_beside_a_copy),
    TEST(test_wiped_lww_shard_warns),
    TEST(test_second_log_is_announced),
};

T_MAIN("lost nodes under raft", TESTS)
