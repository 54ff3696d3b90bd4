/* Voters that are replaced while leases run, and votes that several candidates want: at any
 * instant one owner, and soon one. Each was a failure before it was a test. */
#include "box.h"
#include "check.h"

#include "membership/detector.h"
#include "node/internal.h"

#define N ORR_NS_PER_S
#define STEP (ORR_NS_PER_MS / 4)

static Box *
formed(size_t primaries, size_t replicas, OrrVoters voters)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = N;
    settings.voters = voters;
    box = box_new(primaries, replicas, &settings);
    box_boot_all(box);
    box_run(box, 2 * N);
    return box;
}

/* Nothing passes between the nodes of the mask and the others. */
static void
part(Box *box, unsigned side)
{
    for (size_t a = 0; a < box->count; a++) {
        for (size_t b = 0; b < box->count; b++) {
            box->cut[a][b] = (side >> a & 1u) != (side >> b & 1u);
        }
    }
}

static bool
run_until_traced(Box *box, const char *text, OrrTime limit_ns)
{
    OrrTime end = box->now_ns + limit_ns;

    while (box->now_ns < end && !box_traced(box, text)) {
        box_run(box, STEP);
    }
    return box_traced(box, text);
}

/* Instants at which two nodes would have acknowledged a write to the first slot. */
static int
instants_of_two(Box *box, OrrTime duration_ns)
{
    int count = 0;

    for (OrrTime at = 0; at < duration_ns; at += 10 * ORR_NS_PER_MS) {
        box_run(box, 10 * ORR_NS_PER_MS);
        count += box_owner(box, 0) == -2;
    }
    return count;
}

/* A voter gives its vote to the successor of a primary, and falls in with that primary before
 * it hears that the successor won: two of the three voters as they were, and two of the three
 * as they are now, are no majority that excludes the other. */
static void
test_a_voter_falls_in_with_the_old_primary(void)
{
    Box *box = formed(3, 1, ORR_VOTERS_PRIMARIES);

    part(box, 1u << 0);
    T_TRUE(run_until_traced(box, "3 voted 4", 3 * N));
    part(box, 1u << 0 | 1u << 2);

    T_EQ(instants_of_two(box, 6 * N), 0);
    box_heal(box);
    box_run(box, 5 * N);
    T_TRUE(box_owner(box, 0) >= 0);
    box_free(box);
}

/* The same with two primaries that fail together: the voter voted for both successors. */
static void
test_a_voter_of_two_winners_hears_of_neither(void)
{
    Box *box = formed(5, 1, ORR_VOTERS_PRIMARIES);

    part(box, 1u << 0 | 1u << 1);
    T_TRUE(run_until_traced(box, "3 voted 6", 3 * N));
    T_TRUE(run_until_traced(box, "3 voted 7", 3 * N));
    part(box, 1u << 0 | 1u << 1 | 1u << 2);

    T_EQ(instants_of_two(box, 6 * N), 0);
    box_heal(box);
    box_run(box, 5 * N);
    T_TRUE(box_owner(box, 0) >= 0);
    box_free(box);
}

/* ... nor does it help the voter to restart, and to forget what it promised. */
static void
test_a_voter_that_restarts_keeps_its_promise(void)
{
    Box *box = formed(3, 1, ORR_VOTERS_PRIMARIES);

    part(box, 1u << 0);
    T_TRUE(run_until_traced(box, "3 voted 4", 3 * N));
    part(box, 1u << 0 | 1u << 2);
    box_kill(box, 2);
    box_boot(box, 2);

    T_EQ(instants_of_two(box, 6 * N), 0);
    box_free(box);
}

/* ... nor the winner. It restarts before it is known to those who elected it. */
static void
test_a_winner_that_restarts_is_not_sure_yet(void)
{
    Box *box = formed(3, 1, ORR_VOTERS_PRIMARIES);

    part(box, 1u << 0);
    T_TRUE(run_until_traced(box, "3 voted 4", 3 * N));
    part(box, 1u << 0 | 1u << 2);
    T_TRUE(run_until_traced(box, "4 promoted", N));
    box_kill(box, 3);
    box_boot(box, 3);

    T_EQ(instants_of_two(box, 6 * N), 0);
    box_free(box);
}

/* Who wins but cannot write it down before the votes are old, has not won. */
static void
test_a_claim_that_is_stored_late_is_dropped(void)
{
    Box *box = formed(3, 2, ORR_VOTERS_PRIMARIES);

    box_kill(box, 0);
    box->nodes[0].refuses = true;
    box->nodes[3].disk_ns = 3 * N;
    box_run(box, 20 * N);

    T_TRUE(strstr(box->traces->str, " 4 promoted") == NULL);
    T_EQ(box_owner(box, 0), 6);
    box_free(box);
}

/* Three of five are left, so all three must agree; two of them ask at once, and each has its
 * own vote. They give up, release whom they bound, and ask again, one before the other. */
static void
test_two_candidates_do_not_hold_each_other_up(void)
{
    Box *box = formed(1, 4, ORR_VOTERS_ALL);
    OrrTime cut_at;

    box_kill(box, 0);
    box_kill(box, 1);
    box_run(box, N / 2);
    cut_at = box->now_ns;
    (void)box_command(box, 2, "CLUSTER FAILOVER FORCE");
    (void)box_command(box, 3, "CLUSTER FAILOVER FORCE");
    while (box->now_ns < cut_at + 10 * N && box_owner(box, 0) < 0) {
        box_run(box, 10 * ORR_NS_PER_MS);
    }
    T_TRUE(box_owner(box, 0) > 0);
    T_TRUE(box->now_ns - cut_at < 2 * N);
    box_free(box);
}

/* Two of five voters restart with what they knew of the cluster when it had three, and find
 * only each other: two of three they would be, two of five they are. */
static void
test_voters_that_were_more_are_remembered(void)
{
    Box *box = formed(5, 1, ORR_VOTERS_PRIMARIES);

    part(box, 1u << 0 | 1u << 1);
    for (size_t i = 0; i < 2; i++) {
        box_kill(box, i);
        box_drop_file(box, i, ORR_FILE_CONFIG);
        box_boot(box, i);
    }
    for (int i = 0; i < 100; i++) {
        box_run(box, N / 20);
        T_TRUE(box_owner(box, 0) != 0 && box_owner(box, 0) != -2);
    }
    T_EQ(box_owner(box, 0), 5);
    box_free(box);
}

/* Who was all alone with a part of the slots, and well, is so again after a restart. */
static void
test_alone_with_a_part_of_the_slots(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = N;
    box = box_new(1, 0, &settings);
    box->nodes[0].config.cluster = ORR_ID_NONE;
    ((OrrSlotRange *)(uintptr_t)box->nodes[0].config.slots)->last = 99;
    box_boot(box, 0);
    box_run(box, 2 * N);
    T_EQ(box_owner(box, 0), 0);
    box_kill(box, 0);
    box_boot(box, 0);
    box_run(box, N / 10);
    T_EQ(box_owner(box, 0), 0);
    box_free(box);
}

/* The nodes in the mask of `context` hear of everything but elections. */
static bool
hide_elections(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    OrrBody body = orr_message_body(message->type);
    OrrBytes facts = body == ORR_BODY_PULSE ? message->pulse.facts : message->facts;
    OrrFact fact;

    (void)from;
    if ((*(const unsigned *)box->context >> to & 1u) == 0 ||
        (body != ORR_BODY_PULSE && body != ORR_BODY_FACTS)) {
        return true;
    }
    while (orr_fact_next(&facts, &fact) == ORR_OK) {
        if (fact.kind == ORR_FACT_SHARD && fact.shard.epoch > 1) {
            return false;
        }
    }
    return true;
}

static void
give_slot(Box *box, size_t from, size_t to, unsigned slot)
{
    char id[ORR_ID_HEX_SIZE + 1];
    char line[100];

    orr_id_format(&box->nodes[from].config.id, id);
    g_snprintf(line, sizeof line, "CLUSTER SETSLOT %u IMPORTING %s", slot, id);
    (void)box_command(box, to, line);
    orr_id_format(&box->nodes[to].config.id, id);
    g_snprintf(line, sizeof line, "CLUSTER SETSLOT %u MIGRATING %s", slot, id);
    (void)box_command(box, from, line);
    g_snprintf(line, sizeof line, "CLUSTER SETSLOT %u NODE %s", slot, id);
    (void)box_command(box, to, line);
    box_run(box, N / 20);
    box_kill(box, to); /* its disk says that its vote is new */
    box_boot(box, to);
}

/* Two of five voters are cut off, and make two more. The other three replace the first. After
 * the heal the news of the voters travels faster than that of the election. */
static void
heal_with_new_voters(bool restarts, unsigned uninformed)
{
    unsigned minority = 1u << 0 | 1u << 4 | 1u << 5 | 1u << 6;
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = N;
    box = box_new(7, 1, &settings);
    ((OrrSlotRange *)(uintptr_t)box->nodes[4].config.slots)->last = ORR_SLOT_COUNT - 1;
    box->nodes[5].config.slot_range_count = box->nodes[6].config.slot_range_count = 0;
    for (size_t i = 0; i < 8; i++) {
        box_boot(box, i);
    }
    box_run(box, 3 * N);
    part(box, minority);
    give_slot(box, 4, 5, 16000);
    give_slot(box, 4, 6, 16001);
    if (restarts) {
        box_kill(box, 0);
        box_boot(box, 0);
    }
    box_run(box, 5 * N);
    T_EQ(box_view(box, 0).voter_count, 7);
    T_EQ(box_owner(box, 0), 7);

    box->context = &uninformed;
    box->on_frame = hide_elections;
    box_heal(box);

    T_EQ(instants_of_two(box, 6 * N), 0);
    box_free(box);
}

/* The old primary does not count on the new voters by its own judgement, nor after a restart
 * by theirs. */
static void
test_new_voters_count_when_they_know_of_earlier_elections(void)
{
    heal_with_new_voters(false, 1u << 0 | 1u << 4 | 1u << 5 | 1u << 6);
    heal_with_new_voters(true, 1u << 0);
}

/* One of two voters has lost its slots, and still counts. While it answers, the other one does
 * not believe that it has lost its majority. */
static void
test_a_previous_voter_counts_towards_the_majority(void)
{
    Box *box = formed(2, 0, ORR_VOTERS_PRIMARIES);
    OrrNode *node = box->nodes[0].node;
    OrrMembers *members = node->context.members;
    OrrTime now_ns = box_now(box, 0).mono_ns;

    orr_members_set_slot_count(members, orr_members_shard(members, &box->nodes[1].config.shard),
                               0);
    T_EQ(orr_members_majority(members), 2);

    orr_quorum_time(node->detector, now_ns, box->effects);

    T_FALSE(orr_detector_lost_quorum(node->detector, now_ns + N / 4));
    box_free(box);
}

/* The primary renews its lease in time, so it can have no successor. */
static void
test_a_forced_epoch_needs_no_dead_voter(void)
{
    Box *box = formed(3, 1, ORR_VOTERS_PRIMARIES);

    box_kill(box, 2);
    box_kill(box, 5);
    box_run(box, 3 * N);
    T_TRUE(g_str_has_prefix(box_ask(box, 0, "CLUSTER BUMPEPOCH FORCE"), "+BUMPED"));
    box_run(box, 3 * N);

    T_EQ(box_owner(box, 0), 0);
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_a_forced_epoch_needs_no_dead_voter),
    TEST(test_a_voter_falls_in_with_the_old_primary),
    TEST(test_a_voter_of_two_winners_hears_of_neither),
    TEST(test_a_voter_that_restarts_keeps_its_promise),
    TEST(test_a_winner_that_restarts_is_not_sure_yet),
    TEST(test_a_claim_that_is_stored_late_is_dropped),
    TEST(test_two_candidates_do_not_hold_each_other_up),
    TEST(test_voters_that_were_more_are_remembered),
    TEST(test_alone_with_a_part_of_the_slots),
    TEST(test_new_voters_count_when_they_know_of_earlier_elections),
    TEST(test_a_previous_voter_counts_towards_the_majority),
};

T_MAIN("voters", TESTS)
