/* A node acknowledges only writes that it keeps, also just after a full copy or a snapshot. */
#include "box.h"
#include "check.h"

#include "data/keyspace_private.h"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#define MS ORR_NS_PER_MS
#define SECOND ORR_NS_PER_S

/* The first of three shards has the keys with the tag {b}. */
enum { PRIMARY, OTHER, REPLICA = 3 };

static Box *
boot_cluster(OrrSettings settings)
{
    Box *box;

    settings.failover = false;
    box = box_new(3, 1, &settings);
    box_boot_all(box);
    box_run(box, 5 * SECOND);
    return box;
}

/* The replica has a full copy in memory, and needs many steps to store it. */
static Box *
boot_with_fresh_copy(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.backlog_size = 4096;
    settings.piece_size = 64;
    box = boot_cluster(settings);
    T_STR_EQ(box_ask(box, PRIMARY, "SET {b}k older"), "+OK\r\n");
    box_run(box, SECOND);
    box_kill(box, REPLICA);
    for (int i = 0; i < 500; i++) {
        T_STR_EQ(box_ask(box, PRIMARY, "SET {b}k old"), "+OK\r\n");
    }
    T_STR_EQ(box_ask(box, PRIMARY, "SETRANGE {b}large 60000 x"), ":60001\r\n");
    box_boot(box, REPLICA);
    for (int i = 0; i < 20000 && box_view(box, REPLICA).key_count < 2; i++) {
        box_run(box, MS);
    }
    T_REQUIRE(strstr(box_command(box, REPLICA, "INFO"), "rdb_bgsave_in_progress:1") != NULL);
    return box;
}

static void
restart_alone(Box *box)
{
    box_kill(box, PRIMARY);
    box_kill(box, REPLICA);
    box_boot(box, REPLICA);
    box_run(box, SECOND);
}

static void
test_a_node_stores_its_copy_before_it_stops(void)
{
    Box *box = boot_with_fresh_copy();

    (void)box_event(box, REPLICA, &(OrrEvent){.type = ORR_EVENT_LEAVE});
    for (int i = 0; i < 20000 && box_view(box, REPLICA).handing_over; i++) {
        box_run(box, MS);
    }
    T_TRUE(!box_view(box, REPLICA).handing_over);
    restart_alone(box);

    T_EQ(box_view(box, REPLICA).key_count, 2);
    box_free(box);
}

static void
test_a_new_primary_stores_its_copy_before_it_writes(void)
{
    Box *box = boot_with_fresh_copy();

    T_STR_EQ(box_ask(box, REPLICA, "CLUSTER FAILOVER FORCE"), "+OK\r\n");
    for (int i = 0; i < 5000 && box_ask(box, REPLICA, "SET {b}new 1")[0] != '+'; i++) {
        box_run(box, MS);
    }
    restart_alone(box);

    T_EQ(box_view(box, REPLICA).key_count, 3);
    box_free(box);
}

static void
fail_over(Box *box, const char *command)
{
    T_STR_EQ(box_ask(box, REPLICA, command), "+OK\r\n");
    for (int i = 0; i < 5000 && box_owner(box, 0) != REPLICA; i++) {
        box_run(box, MS);
    }
    T_EQ(box_owner(box, 0), REPLICA);
}

static void
test_a_planned_failover_waits_for_the_stored_copy(void)
{
    Box *box = boot_with_fresh_copy();

    fail_over(box, "CLUSTER FAILOVER");
    restart_alone(box);

    T_EQ(box_view(box, REPLICA).key_count, 2);
    box_free(box);
}

static void
test_a_primary_that_has_lost_its_copy_serves_no_old_files(void)
{
    Box *box = boot_with_fresh_copy();

    fail_over(box, "CLUSTER FAILOVER FORCE");
    restart_alone(box);
    box_run(box, 40 * SECOND);
    T_EQ(box_view(box, REPLICA).key_count, 1);
    T_EQ(box_owner(box, 0), -1);
    box_boot(box, PRIMARY);
    box_run(box, 20 * SECOND);

    T_EQ(box_view(box, REPLICA).key_count, 2);
    box_free(box);
}

/* The snapshot has no record with the version of PERSIST, but the replica remembers it. */
static void
test_versions_go_on_after_a_snapshot(void)
{
    Box *box = boot_cluster(orr_settings_default());

    (void)box_ask(box, PRIMARY,
                  "HSET {b}h f 1 g 1\r\nEXPIRE {b}h 99\r\nPERSIST {b}h\r\nHDEL {b}h g");
    T_STR_EQ(box_ask(box, PRIMARY, "SAVE"), "+OK\r\n");
    box_kill(box, PRIMARY);
    box_boot(box, PRIMARY);
    box_run(box, 5 * SECOND);
    T_STR_EQ(box_ask(box, PRIMARY, "EXPIREAT {b}h 9000000000"), ":1\r\n");
    box_run(box, SECOND);

    T_STR_EQ(box_ask(box, REPLICA, "READONLY\r\nEXPIRETIME {b}h"), "+OK\r\n:9000000000\r\n");
    box_free(box);
}

/* A replica keeps its versions, and the ledger lists only writes with later ones. */
static void
test_versions_go_on_after_an_empty_snapshot(void)
{
    Box *box = boot_cluster(orr_settings_default());
    OrrVersion before;

    T_STR_EQ(box_ask(box, PRIMARY, "MSET {b}a 1 {b}b 1"), "+OK\r\n");
    before = orr_keyspace_version(orr_node_keyspace(box->nodes[PRIMARY].node));
    T_STR_EQ(box_ask(box, PRIMARY, "FLUSHALL"), "+OK\r\n");
    T_STR_EQ(box_ask(box, PRIMARY, "SAVE"), "+OK\r\n");
    box_kill(box, PRIMARY);
    box_boot(box, PRIMARY);
    box_run(box, 5 * SECOND);
    T_STR_EQ(box_ask(box, PRIMARY, "SET {b}a 2"), "+OK\r\n");

    T_TRUE(orr_keyspace_version(orr_node_keyspace(box->nodes[PRIMARY].node)) > before);
    box_free(box);
}

/* The ledger of the new shard lists only writes with later versions than a successor has. */
static void
test_versions_end_with_the_shard(void)
{
    Box *box = boot_cluster(orr_settings_default());
    g_autofree char *replicate =
        g_strdup_printf("CLUSTER REPLICATE %.40s", box_command(box, OTHER, "CLUSTER MYID") + 5);

    T_STR_EQ(box_ask(box, PRIMARY, "SET {b}a 1"), "+OK\r\n");
    box_run(box, SECOND);
    T_STR_EQ(box_ask(box, REPLICA, replicate), "+OK\r\n");
    box_run(box, 3 * SECOND);
    box_kill(box, REPLICA);
    box_boot(box, REPLICA);

    T_EQ(orr_keyspace_version(orr_node_keyspace(box->nodes[REPLICA].node)), 0);
    box_free(box);
}

/* The test only pretends that the pages are in use, so it must not allocate another. */
static void
test_a_full_arena_refuses_writes(void)
{
    Box *box = boot_cluster(orr_settings_default());
    OrrArena *arena = orr_node_keyspace(box->nodes[PRIMARY].node)->store.arena;
    uint32_t page_count;

    T_STR_EQ(box_ask(box, PRIMARY, "MSET {b}a 1 {b}b 1"), "+OK\r\n");
    page_count = arena->page_count;
    arena->page_count = ORR_ARENA_PAGES_MAX - 1000;
    T_TRUE(g_str_has_prefix(box_command(box, PRIMARY, "SET {b}a 2"), "-OOM This node holds"));
    T_STR_EQ(box_command(box, PRIMARY, "DEL {b}b\r\nDBSIZE"), ":1\r\n:1\r\n");
    arena->page_count = page_count;
    box_free(box);
}

static void
test_replicate_is_answered_after_its_sync(void)
{
    OrrSettings settings = orr_settings_default();
    char line[80] = "CLUSTER REPLICATE ";
    Box *box;
    OrrId id;

    settings.appendfsync = ORR_APPENDFSYNC_ALWAYS;
    box = box_new(3, 0, &settings);
    box_boot_all(box);
    box_run(box, 5 * SECOND);
    T_STR_EQ(box_ask(box, OTHER, "CLUSTER FLUSHSLOTS"), "+OK\r\n");
    box_run(box, 5 * SECOND);
    id = box_view(box, PRIMARY).id;
    orr_id_format(&id, line + strlen(line));

    T_STR_EQ(box_ask(box, OTHER, line), "+OK\r\n");
    box_free(box);
}

/* A replica that has no room for a write stops, and does not acknowledge it. */
static void
test_a_full_replica_stops(void)
{
    int status = -1;
    pid_t child = fork();

    if (child == 0) {
        Box *box = boot_cluster(orr_settings_default());
        OrrArena *arena = orr_node_keyspace(box->nodes[REPLICA].node)->store.arena;

        arena->page_count = ORR_ARENA_PAGES_MAX;
        (void)signal(SIGABRT, _exit);
        (void)box_ask(box, PRIMARY, "SET {b}a 1");
        box_run(box, 100 * MS);
        _exit(0);
    }

    T_EQ(waitpid(child, &status, 0), child);
    T_EQ(WEXITSTATUS(status), SIGABRT);
}

/* A replica that cannot store its change of shard restarts with the data of its old shard. */
static void
test_a_new_shard_is_stored_before_its_data(void)
{
    Box *box = boot_cluster(orr_settings_default());
    OrrId id = box_view(box, OTHER).id;
    char line[80] = "CLUSTER REPLICATE ";

    orr_id_format(&id, line + strlen(line));
    T_STR_EQ(box_ask(box, PRIMARY, "SET {b}a 1"), "+OK\r\n");
    T_STR_EQ(box_ask(box, OTHER, "MSET {c}a 1 {c}b 1"), "+OK\r\n");
    box_run(box, 2 * SECOND);

    for (size_t round = 1; round <= 2; round++) { /* The disk recovers only in the second. */
        for (uint32_t generation = 1; generation < 500 * round; generation++) {
            box_find_file(&box->nodes[REPLICA], ORR_FILE_STATE, generation, true)->failed =
                true;
        }
        (void)box_command(box, REPLICA, line);
        box_run(box, 3 * SECOND);
        for (guint i = 0; i < box->nodes[REPLICA].files->len; i++) {
            ((BoxFile *)g_ptr_array_index(box->nodes[REPLICA].files, i))->failed = false;
        }
        box_run(box, round == 2 ? 3 * SECOND : 0);
        box_kill(box, REPLICA);
        box_boot(box, REPLICA);
        T_EQ(orr_keyspace_count(orr_node_keyspace(box->nodes[REPLICA].node)), round);
        box_run(box, 5 * SECOND);
    }
    box_free(box);
}

static void
test_forget_waits_for_the_stored_copy(void)
{
    Box *box = boot_with_fresh_copy();
    g_autofree char *forget =
        g_strdup_printf("CLUSTER FORGET %.40s", box_command(box, PRIMARY, "CLUSTER MYID") + 5);

    fail_over(box, "CLUSTER FAILOVER FORCE");
    for (int i = 0; i < 5000 && box_ask(box, REPLICA, forget)[0] != '+'; i++) {
        box_run(box, MS);
    }
    T_STR_EQ(box->reply->str, "+OK\r\n");
    restart_alone(box);

    T_EQ(box_view(box, REPLICA).key_count, 2);
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_forget_waits_for_the_stored_copy),
    TEST(test_a_node_stores_its_copy_before_it_stops),
    TEST(test_a_new_primary_stores_its_copy_before_it_writes),
    TEST(test_a_planned_failover_waits_for_the_stored_copy),
    TEST(test_a_primary_that_has_lost_its_copy_serves_no_old_files),
    TEST(test_versions_go_on_after_a_snapshot),
    TEST(test_versions_go_on_after_an_empty_snapshot),
    TEST(test_versions_end_with_the_shard),
    TEST(test_a_full_arena_refuses_writes),
    TEST(test_replicate_is_answered_after_its_sync),
    TEST(test_a_full_replica_stops),
    TEST(test_a_new_shard_is_stored_before_its_data),
};

T_MAIN("durability", TESTS)
