/* Planned hand-overs that are interrupted: never two owners, and soon one. */
#include "box.h"
#include "check.h"

#define N ORR_NS_PER_S
#define STEP (ORR_NS_PER_MS / 4)

static Box *
formed(size_t primaries, size_t replicas)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = N;
    box = box_new(primaries, replicas, &settings);
    box_boot_all(box);
    box_run(box, 3 * N);
    return box;
}

static bool
run_until_traced(Box *box, const char *text)
{
    OrrTime end = box->now_ns + 5 * N;

    while (box->now_ns < end && !box_traced(box, text)) {
        box_run(box, STEP);
    }
    return box_traced(box, text);
}

/* Ends all faults after a while. The first slot never has two owners, and at last one. */
static void
finish_with_one_owner(Box *box)
{
    int instants_of_two = 0;

    for (int i = 0; i < 300; i++) {
        box_run(box, N / 100);
        instants_of_two += box_owner(box, 0) == -2;
    }
    T_EQ(instants_of_two, 0);
    box->on_frame = NULL;
    box_heal(box);
    box_run(box, 5 * N);
    T_TRUE(box_owner(box, 0) >= 0);
    box_free(box);
}

static void
isolate(Box *box, size_t index)
{
    for (size_t i = 0; i < box->count; i++) {
        box_cut(box, index, i, true);
    }
    box_run(box, N / 100); /* frames on their way still arrive */
}

static void
restart(Box *box, size_t index)
{
    box_kill(box, index);
    box_boot(box, index);
}

static bool
lose_vote_requests(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    (void)box;
    (void)from;
    (void)to;
    return message->type != ORR_MESSAGE_VOTE_REQUEST;
}

/* A primary consents, restarts, and gets a new lease. The voters hear of the consent only then,
 * and it does not count against that lease. */
static void
test_consent_does_not_count_against_a_later_lease(void)
{
    Box *box = formed(3, 1);

    box->on_frame = lose_vote_requests;
    (void)box_command(box, 3, "CLUSTER FAILOVER");
    T_TRUE(run_until_traced(box, "4 stood"));
    restart(box, 0);
    box_run(box, N / 2);
    T_EQ(box_owner(box, 0), 0);

    isolate(box, 0);
    box->on_frame = NULL;

    finish_with_one_owner(box);
}

/* The same without a restart: a second CLUSTER FAILOVER comes just before the pause for the
 * first one ends. */
static void
test_consent_does_not_outlast_its_pause(void)
{
    Box *box = formed(3, 1);

    box->on_frame = lose_vote_requests;
    (void)box_command(box, 3, "CLUSTER FAILOVER");
    box_run(box, 2 * N - N / 10);
    (void)box_command(box, 3, "CLUSTER FAILOVER");
    box_run(box, N / 2);

    isolate(box, 0);
    box->on_frame = NULL;

    finish_with_one_owner(box);
}

/* A primary that has voted for its successor restarts while the successor stores its victory.
 * The primary and the one voter that has heard nothing are no majority. */
static void
test_a_primary_is_bound_by_its_own_vote(void)
{
    for (int knows_members = 0; knows_members <= 1; knows_members++) {
        Box *box = formed(3, 1);

        box_cut(box, 3, 2, true);
        box->nodes[3].disk_ns = N / 3;
        (void)box_command(box, 3, "CLUSTER FAILOVER");
        T_TRUE(run_until_traced(box, "1 voted 4"));
        T_TRUE(run_until_traced(box, "2 voted 4"));

        if (!knows_members) {
            box_drop_file(box, 0, ORR_FILE_CONFIG);
        }
        restart(box, 0);
        box_run(box, N * 3 / 10);

        T_EQ(box_owner(box, 0), -1);
        finish_with_one_owner(box);
    }
}

static uint64_t
effects_of_a_handover(bool observed)
{
    Box *box = formed(3, 1);
    uint64_t digest;

    (void)box_command(box, 3, "CLUSTER FAILOVER");
    for (int round = 0; round < 200; round++) {
        box_run(box, N / 100);
        for (size_t i = 0; observed && i < box->count; i++) {
            OrrTime later_ns = box_now(box, i).mono_ns + round % 3 * N;
            OrrNodeView view;
            uint64_t version;

            orr_node_view(box->nodes[i].node, later_ns, &view);
            (void)orr_node_lease_until(box->nodes[i].node, later_ns);
            (void)orr_node_serves_slot(box->nodes[i].node, later_ns, 0, &version);
        }
    }
    digest = box->effects_digest;
    box_free(box);
    return digest;
}

/* Nodes do the same whether or not a host looks at them, for whatever time it asks. */
static void
test_observing_changes_nothing(void)
{
    T_TRUE(effects_of_a_handover(true) == effects_of_a_handover(false));
}

static bool
info_has(Box *box, size_t index, const char *text)
{
    return strstr(box_command(box, index, "INFO replication"), text) != NULL;
}

/* The first primary restarts with less data than its replica, which dies before it is elected.
 */
static Box *
behind_a_dead_replica(bool loses_all)
{
    Box *box = formed(3, 1);

    T_STR_EQ(box_command(box, 0, "SET b old"), "+OK\r\n");
    box_run(box, 2 * N + N / 2);
    T_STR_EQ(box_command(box, 0, "SET b new"), "+OK\r\n");
    box_run(box, N / 100);
    box->on_frame = lose_vote_requests;
    box_cut_power(box, 0);
    if (loses_all) {
        box_wipe(box, 0, true);
    }
    box_boot(box, 0);
    T_TRUE(run_until_traced(box, "4 stood"));
    T_TRUE(info_has(box, 3, "serving_waits_because:too few voters have answered"));
    box_kill(box, 3);
    return box;
}

/* A primary that lacks the last writes does not wait for ever for a replica that is gone. */
static void
test_the_wait_for_a_silent_replica_ends(void)
{
    Box *box = behind_a_dead_replica(false);

    box_run(box, 5 * N);
    T_TRUE(info_has(box, 0, "serving_waits_because:its data is behind"));
    box_run(box, 6 * N);

    T_STR_EQ(box_command(box, 0, "GET b"), "$3\r\nold\r\n");
    T_FALSE(info_has(box, 0, "serving_waits"));
    box_free(box);
}

/* A primary without any data names the replica, and waits until an operator forgets it. */
static void
test_the_wait_for_a_forgotten_replica_ends(void)
{
    Box *box = behind_a_dead_replica(true);
    char id[ORR_ID_HEX_SIZE + 1];
    char line[100];

    orr_id_format(&box->nodes[3].config.id, id);
    box_run(box, 15 * N);
    T_EQ(box_owner(box, 0), -1);
    T_TRUE(info_has(box, 0, id));

    g_snprintf(line, sizeof line, "CLUSTER FORGET %s", id);
    (void)box_command(box, 1, line);
    box_run(box, N);

    T_EQ(box_owner(box, 0), 0);
    box_free(box);
}

/* Does what a server does on SIGTERM. */
static void
terminate(Box *box, size_t index)
{
    OrrTime began_ns = box->now_ns;

    (void)box_event(box, index, &(OrrEvent){.type = ORR_EVENT_LEAVE});
    while (box_view(box, index).handing_over) {
        box_run(box, STEP);
    }
    T_TRUE(box->now_ns - began_ns < N / 5);
    box_kill(box, index);
}

static void
finish_with_owner(Box *box, int owner)
{
    box_run(box, 5 * N);
    T_EQ(box_owner(box, 0), owner);
    box_free(box);
}

/* The successor of a stopped primary goes on serving, also where the electors have no majority
 * without that primary. */
static void
test_a_successor_outlives_a_stopped_primary(void)
{
    for (size_t shards = 1; shards <= 3; shards++) {
        Box *box = formed(shards, 1);

        terminate(box, 0);

        finish_with_owner(box, (int)shards);
    }
}

/* Either node may be stopped at the end of a manual failover, and the primary also before. */
static void
test_a_node_is_stopped_during_a_failover(void)
{
    static const struct {
        const char *moment;
        size_t stopped;
    } cases[] = {{"2 stood", 0}, {"2 promoted", 0}, {"1 demoted", 0}, {"2 sync-partial 1", 1}};

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        Box *box = formed(1, 1);

        g_string_truncate(box->traces, 0);
        (void)box_command(box, 1, "CLUSTER FAILOVER");
        T_TRUE(run_until_traced(box, cases[i].moment));

        terminate(box, cases[i].stopped);

        finish_with_owner(box, cases[i].stopped == 0);
    }
}

/* The only elector dies before it has confirmed the victory. The winner says so, and serves
 * when an operator forgets that node. */
static void
test_a_winner_does_not_wait_for_forgotten_electors(void)
{
    Box *box = formed(1, 1);
    char id[ORR_ID_HEX_SIZE + 1];
    char line[100];

    (void)box_command(box, 1, "CLUSTER FAILOVER");
    T_TRUE(run_until_traced(box, "2 promoted"));
    box_kill(box, 0);
    box_run(box, 3 * N);
    T_TRUE(info_has(box, 1, "has confirmed its election"));

    orr_id_format(&box->nodes[0].config.id, id);
    g_snprintf(line, sizeof line, "CLUSTER FORGET %s", id);
    (void)box_command(box, 1, line);

    finish_with_owner(box, 1);
}

/* A primary is asked to hand over before its own election is settled. It goes on serving until
 * it can vote for its successor. */
static void
test_an_unsettled_primary_does_not_pause(void)
{
    Box *box = formed(1, 2);

    (void)box_command(box, 1, "CLUSTER FAILOVER");
    T_TRUE(run_until_traced(box, "1 voted 2"));
    box->nodes[0].disk_ns = N / 5; /* the elector is slow to store the victory */
    box_run(box, N / 20);

    (void)box_command(box, 2, "CLUSTER FAILOVER");
    box_run(box, N / 20);

    T_EQ(box_owner(box, 0), 1);
    finish_with_owner(box, 2);
}

static void
test_a_demotion_ends_each_wait(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = box_new(3, 1, &settings);

    box_boot_all(box);
    box_run(box, 10 * ORR_NS_PER_S);
    T_STR_EQ(box_command(box, 4, "CLUSTER FAILOVER"), "+OK\r\n");
    T_STR_EQ(box_ask(box, 1, "WAIT 2 0"), ":0\r\n");
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_a_demotion_ends_each_wait),
    TEST(test_consent_does_not_count_against_a_later_lease),
    TEST(test_consent_does_not_outlast_its_pause),
    TEST(test_a_primary_is_bound_by_its_own_vote),
    TEST(test_observing_changes_nothing),
    TEST(test_the_wait_for_a_silent_replica_ends),
    TEST(test_the_wait_for_a_forgotten_replica_ends),
    TEST(test_a_successor_outlives_a_stopped_primary),
    TEST(test_a_node_is_stopped_during_a_failover),
    TEST(test_a_winner_does_not_wait_for_forgotten_electors),
    TEST(test_an_unsettled_primary_does_not_pause),
};

T_MAIN("handover", TESTS)
