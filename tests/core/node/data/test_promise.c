/* A kind of replication may hold answers until other members have the writes. The released
 * kinds do not, so these tests give the primary a row of their own. */
#include "box.h"
#include "check.h"
#include "node/data/copies.h"

#define N ORR_NS_PER_S
#define MS ORR_NS_PER_MS

enum { PRIMARY, REPLICA, OTHER_REPLICA };

static OrrEraKind kind;

static Box *
shard_that_needs(OrrHolders need, OrrAppendFsync appendfsync)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = N;
    settings.appendfsync = appendfsync;
    settings.voters = ORR_VOTERS_PRIMARIES;
    box = box_new(1, 2, &settings);
    box_boot_all(box);
    box_run(box, 3 * N);
    kind = orr_era_stream;
    kind.answers_need = need;
    box->nodes[PRIMARY].node->era.kind = &kind;
    return box;
}

static void
send_more(Box *box, const char *text)
{
    OrrEvent event = {.type = ORR_EVENT_REQUEST};

    event.request.client = box->next_client;
    event.request.bytes = orr_bytes_of_string(text);
    T_EQ(box_event(box, PRIMARY, &event), ORR_OK);
}

/* Answers wait for the last replica, and then leave in the order of their commands. */
static void
test_answers_wait_for_all_replicas(void)
{
    Box *box = shard_that_needs((OrrHolders){.all = ORR_MATES_ALIVE}, ORR_APPENDFSYNC_EVERYSEC);

    box->nodes[OTHER_REPLICA].paused = true;
    (void)box_command(box, PRIMARY, "SET k 1");
    send_more(box, "INCR k\r\n");
    send_more(box, "PING\r\n");
    box_run(box, 200 * MS);
    T_STR_EQ(box->reply->str, "");

    box_resume(box, OTHER_REPLICA);
    box_run(box, 20 * MS);
    T_STR_EQ(box->reply->str, "+OK\r\n:2\r\n+PONG\r\n");
    T_STR_EQ(box_command(box, PRIMARY, "GET k"), "$1\r\n2\r\n");
    box_free(box);
}

/* With `appendfsync: always` a replica does not stand in for the primary's own disk. */
static void
test_an_answer_waits_for_disk_and_replica(void)
{
    Box *box = shard_that_needs((OrrHolders){.copies = 1}, ORR_APPENDFSYNC_ALWAYS);
    const OrrNode *node = box->nodes[PRIMARY].node;

    box->nodes[PRIMARY].disk_ns = 100 * MS;
    (void)box_command(box, PRIMARY, "SET k 1");
    box_run(box, 50 * MS);
    T_EQ(orr_copies_acked(node, orr_copies_position(node)), 2);
    T_STR_EQ(box->reply->str, "");
    box_run(box, 100 * MS);
    T_STR_EQ(box->reply->str, "+OK\r\n");

    box->nodes[PRIMARY].disk_ns = 0;
    box->nodes[REPLICA].paused = box->nodes[OTHER_REPLICA].paused = true;
    (void)box_command(box, PRIMARY, "SET k 2");
    box_run(box, 50 * MS);
    T_TRUE(orr_node_is_safe(node, orr_copies_position(node), (OrrHolders){.disk = true}));
    T_STR_EQ(box->reply->str, "");
    box_resume(box, REPLICA);
    box_run(box, 20 * MS);
    T_STR_EQ(box->reply->str, "+OK\r\n");
    box_free(box);
}

/* If the replicas stay silent for a node timeout, the client gets one error and no more. */
static void
test_an_answer_ends_as_an_error(void)
{
    Box *box = shard_that_needs((OrrHolders){.copies = 2}, ORR_APPENDFSYNC_EVERYSEC);

    box->nodes[REPLICA].paused = true;
    (void)box_command(box, PRIMARY, "SET k 1");
    send_more(box, "SET k 2\r\n");
    box_run(box, N - MS);
    T_STR_EQ(box->reply->str, "");

    box_run(box, 2 * MS);
    T_STR_EQ(box->reply->str, "-NOREPLICAS Too few replicas have confirmed in time. Commands "
                              "without an answer may have taken effect\r\n");
    box_free(box);
}

/* An answer that waits when the log fails never leaves, though the replicas confirm it. */
static void
test_a_revoked_answer_does_not_leave(void)
{
    Box *box = shard_that_needs((OrrHolders){.copies = 2}, ORR_APPENDFSYNC_EVERYSEC);
    OrrEvent failure = {.type = ORR_EVENT_STORED, .stored.status = ORR_IO};

    (void)box_command(box, PRIMARY, "SET k 1");
    T_EQ(box_event(box, PRIMARY, &failure), ORR_OK);
    T_EQ(box->nodes[PRIMARY].node->promises.length, 0);
    box_run(box, 100 * MS);

    T_STR_EQ(box->reply->str, "");
    box_free(box);
}

/* The primary has run a write, and its disk needs 300 ms for it. */
static Box *
shard_with_held_answer(OrrCoordination coordination, bool replica_lacks_it)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = N;
    settings.appendfsync = ORR_APPENDFSYNC_ALWAYS;
    settings.coordination = coordination;
    box = box_new(3, 1, &settings);
    box_boot_all(box);
    box_run(box, 3 * N);
    T_STR_EQ(box_ask(box, PRIMARY, "INCR b"), ":1\r\n");
    box_run(box, 10 * MS);
    if (replica_lacks_it) {
        box_cut(box, PRIMARY, 3, true);
    }
    box->nodes[PRIMARY].disk_ns = 300 * MS;
    T_STR_EQ(box_command(box, PRIMARY, "INCR b"), "");
    box->nodes[PRIMARY].disk_ns = 0;
    return box;
}

/* Returns all that the writer and the operator have got, after the replica has taken over. */
static const char *
fail_over(Box *box, const char *command)
{
    T_STR_EQ(box_command(box, 3, command), "+OK\r\n");
    box_run(box, N);
    T_EQ(box_owner(box, 0), 3);
    return box->reply->str;
}

static void
test_an_answer_outlasts_a_planned_failover(void)
{
    for (int is_raft = 0; is_raft < 2; is_raft++) {
        Box *box = shard_with_held_answer(
            is_raft ? ORR_COORDINATION_RAFT : ORR_COORDINATION_EPOCH_VOTE, false);

        T_STR_EQ(fail_over(box, "CLUSTER FAILOVER"), "+OK\r\n:2\r\n");
        box_free(box);
    }
}

static void
test_an_answer_is_revoked_if_the_successor_lacks_the_write(void)
{
    Box *box = shard_with_held_answer(ORR_COORDINATION_EPOCH_VOTE, true);

    T_STR_EQ(fail_over(box, "CLUSTER FAILOVER FORCE"), "+OK\r\n");
    box_free(box);
}

static const Test tests[] = {
    TEST(test_an_answer_outlasts_a_planned_failover),
    TEST(test_an_answer_is_revoked_if_the_successor_lacks_the_write),
    TEST(test_answers_wait_for_all_replicas),
    TEST(test_an_answer_waits_for_disk_and_replica),
    TEST(test_an_answer_ends_as_an_error),
    TEST(test_a_revoked_answer_does_not_leave),
};

T_MAIN("promises", tests)
