/* Nodes with `coordination: raft`: how a log begins and ends, failovers, and voters. */
#include "raft_node_rig.h"

static void
restart_with(Box *box, size_t index, OrrCoordination coordination)
{
    box_kill(box, index);
    box->nodes[index].config.settings.coordination = coordination;
    box_boot(box, index);
}

/* Clusters of each size serve, have 1, 3 or 5 voters, and append nothing while they are idle.
 */
static void
test_sizes_have_their_voters(void)
{
    static const uint32_t VOTERS[] = {1, 1, 3, 3, 5, 5, 5};

    for (size_t size = 1; size <= G_N_ELEMENTS(VOTERS); size++) {
        Box *box = running(1, size - 1);
        uint64_t applied = box_view(box, 0).log_applied;

        T_TRUE(is_whole(box));
        T_EQ(box_view(box, size - 1).voter_count, VOTERS[size - 1]);
        run(box, 3 * N);
        T_EQ(box_view(box, 0).log_applied, applied);
        box_free(box);
    }
}

/* With `max-voters: 7` the cluster survives the loss of any three of them. */
static void
test_seven_voters_survive_three_failures(void)
{
    Box *box = box_of(1, 7, ORR_COORDINATION_RAFT);

    for (size_t i = 0; i < box->count; i++) {
        box->nodes[i].config.settings.max_voters = 7;
        box_boot(box, i);
    }
    run(box, 2 * N);
    T_EQ(box_view(box, 0).voter_count, 7);

    for (size_t i = 0, killed = 0; killed < 3; i++) {
        if (box_view(box, i).votes) {
            box_kill(box, i);
            killed++;
        }
    }
    run(box, 2 * N);
    T_TRUE(is_whole(box));
    box_free(box);
}

/* A new node serves nothing before it is in a log, and says what it waits for. */
static void
test_nothing_is_served_before_the_log(void)
{
    Box *box = box_of(3, 0, ORR_COORDINATION_RAFT);

    box_boot(box, 0);
    box_boot(box, 1);
    run(box, 3 * N);
    T_EQ(box_owner(box, 0), -1);
    T_TRUE(tells(box, 0, "cluster_raft_waits_for:an owner for every slot"));
    T_TRUE(strstr(ask(box, 0, "CLUSTER BUMPEPOCH"), "no Raft log yet") != NULL);

    box_boot(box, 2);
    run(box, N);
    T_TRUE(is_whole(box));
    box_free(box);
}

static void
test_a_silent_seed_is_named(void)
{
    Box *box = box_of(3, 1, ORR_COORDINATION_RAFT);

    g_free((void *)(uintptr_t)box->nodes[0].config.seeds);
    box->nodes[0].config.seeds = g_memdup2(&box->nodes[5].address, sizeof(OrrAddress));
    box->nodes[0].config.seed_count = 1;
    for (size_t i = 0; i < 5; i++) {
        box_boot(box, i);
    }
    run(box, 3 * N);
    T_TRUE(tells(box, 0, "every seed, and 10.0.0.6 port 7000 is no member that answers"));
    box_free(box);
}

/* Founding */

typedef enum Blow { CRASH_SENDER, CRASH_RECEIVER, CUT_LINK, ISOLATE_RECEIVER, BLOWS } Blow;

typedef struct Trial {
    Blow blow;
    unsigned left; /* messages until the blow */
    bool struck;
} Trial;

static bool
strike(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    Trial *trial = box->context;

    if (message->type < ORR_MESSAGE_RAFT || trial->struck || trial->left-- > 0) {
        return true;
    }
    trial->struck = true;
    if (trial->blow == CUT_LINK) {
        box_cut(box, from, to, true);
    } else if (trial->blow == ISOLATE_RECEIVER) {
        box->nodes[to].silent = true;
    } else {
        box_cut_power(box, trial->blow == CRASH_SENDER ? from : to);
    }
    return trial->blow == CRASH_SENDER;
}

/* A cluster that serves under epoch-vote. Only its last node lacks the new setting. */
static Box *
switching(size_t primaries, size_t replicas)
{
    Box *box = box_of(primaries, replicas, ORR_COORDINATION_EPOCH_VOTE);

    for (size_t i = 0; i < box->count; i++) {
        box->nodes[i].config.settings.voters = ORR_VOTERS_ALL;
        box->nodes[i].config.settings.appendfsync = ORR_APPENDFSYNC_ALWAYS;
        box_boot(box, i);
    }
    run(box, N / 2);
    for (size_t i = 0; i + 1 < box->count; i++) {
        restart_with(box, i, ORR_COORDINATION_RAFT);
    }
    run(box, N / 2);
    T_EQ(box_owner(box, 0), 0);
    return box;
}

static void
try_blow(bool switches, Trial trial)
{
    Box *box = switches ? switching(1, 2) : box_of(3, 0, ORR_COORDINATION_RAFT);

    box->context = &trial;
    box->on_frame = strike;
    if (switches) {
        restart_with(box, 2, ORR_COORDINATION_RAFT);
    } else {
        box_boot_all(box);
    }
    run(box, 3 * N);
    T_TRUE(trial.struck);
    box_heal(box);
    for (size_t i = 0; i < box->count; i++) {
        box->nodes[i].silent = false;
        if (box->nodes[i].node == NULL) {
            box_boot(box, i);
        }
    }
    for (int i = 0; i < 20 && !is_whole(box); i++) {
        run(box, N / 4);
    }
    T_TRUE(is_whole(box));
    box_free(box);
}

/* A power cut or a cut link at any of the first messages ends with one log, which is served.
 * The last of these messages come after the election of the first leader. */
static void
test_founding_survives_a_fault_at_each_message(void)
{
    for (unsigned message = 0; message < 24; message++) {
        for (Blow blow = 0; blow < BLOWS; blow++) {
            try_blow(false, (Trial){.blow = blow, .left = message});
            try_blow(true, (Trial){.blow = blow, .left = message});
        }
    }
}

static bool
strike_at_agreement(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    return message->type != ORR_MESSAGE_RAFT || message->move.flags != ORR_CONSENSUS_AGREE ||
           strike(box, from, to, message);
}

/* The founder dies when the others have agreed. The other primaries go on serving, also after a
 * restart. The log starts when an operator forgets the founder. */
static void
test_dead_founder_is_forgotten(void)
{
    Box *box = switching(3, 1);
    Trial trial = {.blow = CRASH_RECEIVER, .left = 4};

    box->context = &trial;
    box->on_frame = strike_at_agreement;
    restart_with(box, 5, ORR_COORDINATION_RAFT);
    run(box, 3 * N);
    T_REQUIRE(box->nodes[0].node == NULL);
    T_TRUE(tells(box, 1, "cluster_raft_waits_for:the founder to start the log or to abort"));
    T_TRUE(tells(box, 1, "is silent: bring it back, or stop and forget it"));
    T_EQ(box_owner(box, ORR_SLOT_COUNT / 2), 1);
    restart_with(box, 2, ORR_COORDINATION_RAFT);
    run(box, 2 * N);
    T_EQ(box_owner(box, ORR_SLOT_COUNT - 1), 2);

    T_STR_EQ(ask_about(box, 1, "CLUSTER FORGET", 0), "+OK\r\n");
    run(box, 3 * N);
    T_TRUE(is_whole(box));
    T_EQ(box_owner(box, 0), 3);
    box_free(box);
}

/* The founder dies when the others have agreed, and returns without its Raft files. */
static void
test_founder_without_its_files_begins_again(void)
{
    Box *box = switching(3, 1);
    Trial trial = {.blow = CRASH_RECEIVER, .left = 4};

    box->context = &trial;
    box->on_frame = strike_at_agreement;
    restart_with(box, 5, ORR_COORDINATION_RAFT);
    run(box, 3 * N);
    T_REQUIRE(box->nodes[0].node == NULL);

    box_drop_file(box, 0, ORR_FILE_RAFT);
    box_boot(box, 0);
    run(box, 5 * N);
    T_TRUE(is_whole(box));
    T_EQ(box_owner(box, ORR_SLOT_COUNT - 1), 2);
    box_free(box);
}

/* Cuts the founder off at its first message after the start of the log. */
static bool
cut_at_start(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    (void)message;
    box->nodes[0].silent = box->nodes[0].node->consensus->phase == ORR_PHASE_LOG;
    return !box->nodes[0].silent || (from != 0 && to != 0);
}

/* Cuts the founder off at its first message as the leader. */
static bool
cut_at_election(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    OrrRaftStatus status = orr_raft_status(box->nodes[0].node->consensus->log.raft);

    (void)message;
    box->nodes[0].silent |= !orr_id_is_none(&status.leader);
    return !box->nodes[0].silent || (from != 0 && to != 0);
}

static void
test_voters_name_a_founder_that_went_after_the_votes(void)
{
    Box *box = switching(3, 0);

    box->on_frame = cut_at_election;
    restart_with(box, 2, ORR_COORDINATION_RAFT);
    run(box, 4 * N);
    T_REQUIRE(box->nodes[0].silent);
    T_TRUE(tells(box, 1, "cluster_raft_waits_for:the first entry from the founder"));
    box_free(box);
}

/* The founder is the only voter of its log, and can replace any primary. So the leases of the
 * old voters, which have not heard of the start, keep no other primary serving. */
static void
test_old_voters_alone_renew_no_lease(void)
{
    Box *box = switching(3, 0);

    box->nodes[0].config.settings.max_voters = 2;
    restart_with(box, 0, ORR_COORDINATION_RAFT);
    box->on_frame = cut_at_start;
    restart_with(box, 2, ORR_COORDINATION_RAFT);
    run(box, 4 * N);

    T_REQUIRE(box->nodes[0].silent);
    T_EQ(box_owner(box, 0), 0);
    T_EQ(box_owner(box, ORR_SLOT_COUNT / 2), -1);
    box_free(box);
}

/* A running cluster switches when its last node has the setting, and serves meanwhile. */
static void
test_running_cluster_switches(void)
{
    Box *box = switching(3, 1);

    run(box, 2 * N);
    T_STR_EQ(ask(box, 2, "SET x before"), "+OK\r\n");
    T_TRUE(tells(box, 0, "cluster_raft_waits_for:every member to run with"));
    T_TRUE(tells(box, 0, " does not)"));

    restart_with(box, 5, ORR_COORDINATION_RAFT);
    for (int i = 0; i < 300; i++) {
        box_run(box, 10 * MS);
        T_EQ(box_owner(box, 0), 0);
    }
    T_TRUE(is_whole(box));
    T_STR_EQ(ask(box, 2, "GET x"), "$6\r\nbefore\r\n");
    box_free(box);
}

/* Failovers */

/* A crash of a primary costs less than a node timeout, also if it was the leader. */
static void
test_failover_does_not_wait_for_a_leader(void)
{
    Box *box = running(3, 1);
    size_t leader = find_leader(box);
    uint16_t slot = (uint16_t)(ORR_SLOT_COUNT * leader / 3);

    T_REQUIRE(box_owner(box, slot) == (int)leader);
    box_kill(box, leader);
    run(box, N / 2);

    T_EQ(box_owner(box, slot), (int)leader + 3);
    box_free(box);
}

/* A voter that restarts has forgotten its grant to a primary that is cut off, and waits. */
static void
test_restarted_voters_wait_for_the_old_lease(void)
{
    Box *box = running(1, 2);

    T_STR_EQ(ask(box, 0, "SET k v"), "+OK\r\n");
    box->nodes[0].silent = true;
    restart_with(box, 1, ORR_COORDINATION_RAFT);
    restart_with(box, 2, ORR_COORDINATION_RAFT);
    run(box, N / 10);
    T_EQ(box_owner(box, 0), 0);

    T_STR_EQ(ask(box, 1, "CLUSTER FAILOVER TAKEOVER"), "+OK\r\n");
    T_EQ(box_view(box, 1).role, ORR_ROLE_PRIMARY);
    T_EQ(box_owner(box, 0), 0);
    run(box, 2 * N);
    T_EQ(box_owner(box, 0), 1);
    box_free(box);
}

/* The leader appends the bid of node 3, and then hears no voter. */
static bool
cut_log_at_bid(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    const OrrMove *head = &message->move;
    bool *is_cut = box->context;

    (void)to;
    if (message->type < ORR_MESSAGE_RAFT) {
        return true;
    }
    if (!*is_cut && head->flags == ORR_CONSENSUS_PROPOSAL && from == 3) {
        *is_cut = head->body.data[0] == ORR_MAP_ENTRY_PRIMARY;
        return true;
    }
    return !*is_cut;
}

/* The bid of a planned failover is committed long after the primary's pause. The primary has
 * taken no write meanwhile, although the voters have answered it. */
static void
test_late_bid_loses_no_write(void)
{
    Box *box = running(3, 1);
    bool is_cut = false;

    T_REQUIRE(find_leader(box) != 3);
    box->context = &is_cut;
    box->on_frame = cut_log_at_bid;
    T_STR_EQ(ask(box, 3, "CLUSTER FAILOVER"), "+OK\r\n");
    box_cut(box, 0, 3, true);
    run(box, 3 * N);
    T_REQUIRE(is_cut);
    T_TRUE(!g_str_has_prefix(ask(box, 0, "SET b late"), "+OK"));

    box->on_frame = NULL;
    box_heal(box);
    run(box, 2 * N);
    T_TRUE(is_whole(box));
    box_free(box);
}

/* A replica dies during a planned failover. The primary withdraws its consent, and goes on. */
static void
test_primary_resumes_after_its_pause(void)
{
    Box *box = running(1, 2);

    (void)box_command(box, 1, "CLUSTER FAILOVER");
    box_kill(box, 1);
    run(box, N);
    T_EQ(box_owner(box, 0), -1);

    run(box, 3 * N / 2);
    T_EQ(box_owner(box, 0), 0);
    box_free(box);
}

/* Of two nodes the primary votes. The vote follows a failover, and the other node may then
 * fail. */
static void
test_vote_of_two_follows_the_primary(void)
{
    Box *box = running(1, 1);

    T_STR_EQ(ask(box, 1, "CLUSTER FAILOVER"), "+OK\r\n");
    T_TRUE(box_view(box, 1).votes && !box_view(box, 0).votes);

    box_kill(box, 0);
    run(box, 3 * N);
    T_EQ(box_owner(box, 0), 1);
    box_free(box);
}

/* The sole voter leaves only when its successor has the vote. */
static void
test_sole_voter_passes_its_vote_before_it_leaves(void)
{
    Box *box = running(1, 1);

    box->nodes[0].disk_ns = box->nodes[1].disk_ns = 20 * MS;
    T_EQ(box_event(box, 0, &(OrrEvent){.type = ORR_EVENT_LEAVE}), ORR_OK);
    while (box_view(box, 0).handing_over) {
        box_run(box, MS);
    }
    box_kill(box, 0);
    run(box, 3 * N);
    T_EQ(box_owner(box, 0), 1);
    box_free(box);
}

/* Members */

/* A cluster shrinks from five nodes to one, and serves all the time. */
static void
test_voters_are_forgotten_one_by_one(void)
{
    Box *box = running(1, 4);

    for (size_t gone = 4; gone > 0; gone--) {
        T_STR_EQ(ask_about(box, 0, "CLUSTER FORGET", gone), "+OK\r\n");
        box_kill(box, gone);
        T_EQ(box_owner(box, 0), 0);
    }
    run(box, 2 * N);
    T_EQ(box_view(box, 0).voter_count, 1);
    T_TRUE(is_whole(box));
    box_free(box);
}

/* A voter without its Raft files, or after CLUSTER RESET, gets the log again from the others.
 */
static void
test_node_without_its_log_returns(void)
{
    Box *box = running(1, 2);

    box_kill(box, 1);
    box_damage(box, 1, ORR_FILE_RAFT, 60);
    box_boot(box, 1);
    run(box, 3 * N);
    T_TRUE(is_whole(box));

    T_STR_EQ(ask_about(box, 0, "CLUSTER FORGET", 2), "+OK\r\n");
    T_STR_EQ(ask(box, 2, "CLUSTER RESET"), "+OK\r\n");
    T_EQ(box_view(box, 2).log_id, 0);
    T_STR_EQ(ask(box, 2, "CLUSTER MEET 10.0.0.1 7000 17000"), "+OK\r\n");
    T_STR_EQ(ask_about(box, 2, "CLUSTER REPLICATE", 0), "+OK\r\n");
    restart_with(box, 2, ORR_COORDINATION_RAFT);
    run(box, 3 * N);
    T_TRUE(is_whole(box));
    T_EQ(box_view(box, 2).voter_count, 3);
    T_TRUE(box_view(box, 2).link_up);
    box_free(box);
}

static const Test tests[] = {
    TEST(test_sizes_have_their_voters),
    TEST(test_seven_voters_survive_three_failures),
    TEST(test_nothing_is_served_before_the_log),
    TEST(test_a_silent_seed_is_named),
    TEST(test_founding_survives_a_fault_at_each_message),
    TEST(test_dead_founder_is_forgotten),
    TEST(test_voters_name_a_founder_that_went_after_the_votes),
    TEST(test_founder_without_its_files_begins_again),
    TEST(test_old_voters_alone_renew_no_lease),
    TEST(test_running_cluster_switches),
    TEST(test_failover_does_not_wait_for_a_leader),
    TEST(test_restarted_voters_wait_for_the_old_lease),
    TEST(test_late_bid_loses_no_write),
    TEST(test_primary_resumes_after_its_pause),
    TEST(test_vote_of_two_follows_the_primary),
    TEST(test_sole_voter_passes_its_vote_before_it_leaves),
    TEST(test_voters_are_forgotten_one_by_one),
    TEST(test_node_without_its_log_returns),
};

T_MAIN("raft_node", tests)
