/* CLUSTER MEET: who has been introduced to whom by an operator's script, in whatever order and
 * however fast, is one cluster; and nobody else is. */
#include "check.h"

#include "box.h"

#define NODES 12u

/* Nodes that know nobody, and were given no slots. */
static Box *
strangers(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = 2 * ORR_NS_PER_S;
    box = box_new(NODES, 0, &settings);
    for (size_t i = 0; i < NODES; i++) {
        box->nodes[i].config.cluster = ORR_ID_NONE;
        box->nodes[i].config.shard = ORR_ID_NONE;
        box->nodes[i].config.seed_count = 0;
        box->nodes[i].config.slot_range_count = 0;
    }
    box_boot_all(box);
    box_run(box, ORR_NS_PER_S);
    return box;
}

static void
introduce(Box *box, size_t to, size_t whom)
{
    g_autofree char *meet = g_strdup_printf("CLUSTER MEET 10.0.0.%zu 7000 17000", whom + 1);

    T_STR_EQ(box_command(box, to, meet), "+OK\r\n");
}

static void
give_slots(Box *box, size_t index, unsigned first, unsigned last)
{
    g_autofree char *add = g_strdup_printf("CLUSTER ADDSLOTSRANGE %u %u", first, last);

    T_STR_EQ(box_ask(box, index, add), "+OK\r\n");
}

static void
check_members(Box *box, size_t first, size_t end)
{
    for (size_t i = first; i < end; i++) {
        T_EQ(box_view(box, i).member_count, end - first);
    }
}

/* Each is told of the next before the first has had an answer. */
static void
test_a_chain_of_meets_makes_one_cluster(void)
{
    for (int upwards = 0; upwards < 2; upwards++) {
        Box *box = strangers();

        for (size_t i = 0; i + 1 < NODES; i++) {
            introduce(box, upwards ? i : i + 1, upwards ? i + 1 : i);
        }
        box_run(box, 5 * ORR_NS_PER_S);
        check_members(box, 0, NODES);
        box_free(box);
    }
}

/* They have no seeds: what they know of each other must be on disk when all lose their power.
 */
static void
test_all_that_restart_at_once_find_each_other(void)
{
    Box *box = strangers();

    for (size_t i = 0; i + 1 < NODES; i++) {
        introduce(box, i, i + 1);
    }
    box_run(box, ORR_NS_PER_S);
    check_members(box, 0, NODES);
    for (size_t i = 0; i < NODES; i++) {
        box_kill(box, i);
    }
    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    check_members(box, 0, NODES);
    box_free(box);
}

/* Two that are told of each other at the same moment do not miss each other. */
static void
test_two_meet_halfway(void)
{
    Box *box = strangers();

    introduce(box, 0, 1);
    introduce(box, 1, 0);
    box_run(box, 5 * ORR_NS_PER_S);
    check_members(box, 0, 2);
    box_free(box);
}

/* Whatever tree the introductions form, whatever overtakes what on the way, and whether slots
 * are given before or later. */
static void
test_any_tree_of_meets_makes_one_cluster(void)
{
    uint64_t seed = t_seed(1);

    for (unsigned round = 0; round < 100; round++) {
        OrrRng rng = orr_rng_new(seed + round);
        Box *box = strangers();

        box->jitter_ns = 5 * ORR_NS_PER_MS;
        for (unsigned i = 0; i < NODES && round % 2 == 1; i++) {
            give_slots(box, i, i * 1000, i * 1000 + 999);
        }
        for (size_t i = 1; i < NODES; i++) {
            size_t other = (size_t)orr_rng_below(&rng, i);
            bool up = orr_rng_below(&rng, 2) == 0;

            introduce(box, up ? i : other, up ? other : i);
            if (orr_rng_below(&rng, 4) == 0) {
                box_run(box, (OrrTime)orr_rng_below(&rng, 5) * ORR_NS_PER_MS);
            }
        }
        box_run(box, 10 * ORR_NS_PER_S);
        check_members(box, 0, NODES);
        T_EQ(box_view(box, 7).slots_uncovered, ORR_SLOT_COUNT - 1000 * NODES * (round % 2));
        box_free(box);
    }
}

/* A cluster without slots comes over whole to one that has some; two that have some stay two.
 */
static void
test_clusters_with_slots_stay_apart(void)
{
    Box *box = strangers();

    for (size_t i = 1; i < 4; i++) {
        introduce(box, i, 0);
        introduce(box, i + 4, 4);
        introduce(box, i + 8, 8);
    }
    box_run(box, 5 * ORR_NS_PER_S);
    give_slots(box, 0, 0, 8000);
    give_slots(box, 8, 8001, 16383);
    box_run(box, 5 * ORR_NS_PER_S);
    introduce(box, 2, 5);
    introduce(box, 1, 9);
    box_run(box, 10 * ORR_NS_PER_S);
    check_members(box, 0, 8);
    check_members(box, 8, 12);
    box_free(box);
}

/* Two that serve go on serving when they are introduced, whichever of them comes over: each has
 * the other's word for it after a few messages, not at the next heartbeat. */
static void
test_who_serves_goes_on_when_it_meets(void)
{
    for (size_t from = 0; from < 4; from++) {
        Box *box = strangers();

        give_slots(box, from, 0, 8000);
        give_slots(box, 3 - from, 8001, 16383);
        box_run(box, ORR_NS_PER_S);
        T_EQ(box_owner(box, 0), (int)from);
        introduce(box, from, 3 - from);
        box_run(box, 50 * ORR_NS_PER_MS);
        T_EQ(box_view(box, from).member_count, 2);
        T_EQ(box_owner(box, 0), (int)from);
        T_EQ(box_owner(box, 9000), (int)(3 - from));
        box_free(box);
    }
}

/* Slots dealt out one by one are saved and told together: a node that did so for each of
 * thousands would be taken for dead meanwhile. */
static void
test_slots_in_pieces_are_told_together(void)
{
    g_autoptr(GString) add = g_string_new("CLUSTER ADDSLOTS");
    Box *box = strangers();
    size_t frames;

    for (size_t i = 1; i < 3; i++) {
        introduce(box, i, 0);
    }
    box_run(box, 2 * ORR_NS_PER_S);
    for (unsigned slot = 0; slot < 9000; slot += 3) {
        g_string_append_printf(add, " %u", slot);
    }
    frames = box->frames;
    T_STR_EQ(box_ask(box, 0, add->str), "+OK\r\n");
    box_run(box, ORR_NS_PER_S / 10);
    T_EQ(box_view(box, 1).slots_uncovered, ORR_SLOT_COUNT - 3000);
    T_EQ(box_view(box, 2).slots_uncovered, ORR_SLOT_COUNT - 3000);
    T_TRUE(box->frames - frames < 400);
    box_free(box);
}

/* Either node may be the one that gives way, and either may get the MEET. */
static void
test_keys_keep_owners_of_the_same_slot_apart(void)
{
    for (size_t form = 0; form < 8; form++) {
        Box *box = strangers();
        size_t full = form & 1u;
        bool overlaps = (form & 4u) != 0;

        give_slots(box, full, 12000, 13000);
        give_slots(box, 1 - full, 0, 100);
        give_slots(box, 1 - full, overlaps ? 13000 : 13001, ORR_SLOT_COUNT - 1);
        box_run(box, ORR_NS_PER_S);
        T_STR_EQ(box_command(box, full, "SET foo kept"), "+OK\r\n");
        introduce(box, (form & 2u) / 2, 1 - (form & 2u) / 2);
        box_run(box, 5 * ORR_NS_PER_S);
        T_EQ(box_view(box, 0).member_count, overlaps ? 1 : 2);
        T_EQ(box_view(box, 1).member_count, overlaps ? 1 : 2);
        T_STR_EQ(box_command(box, full, "GET foo"), "$4\r\nkept\r\n");
        box_free(box);
    }
}

/* The node that gets the MEET is empty, but its peer is not. */
static void
test_a_lone_node_takes_no_slot_of_a_cluster(void)
{
    Box *box = strangers();

    give_slots(box, 0, 0, 100);
    give_slots(box, 1, 101, ORR_SLOT_COUNT - 1);
    give_slots(box, 2, 12182, 12182);
    introduce(box, 0, 1);
    box_run(box, 10 * ORR_NS_PER_S);
    T_STR_EQ(box_command(box, 1, "SET foo kept"), "+OK\r\n");
    introduce(box, 0, 2);
    box_run(box, 5 * ORR_NS_PER_S);
    check_members(box, 0, 2);
    T_STR_EQ(box_command(box, 1, "GET foo"), "$4\r\nkept\r\n");
    box_free(box);
}

/* An operator who adds slots learns that the disk has not stored them. */
static void
test_added_slots_are_confirmed_by_the_disk(void)
{
    Box *box = strangers();

    box->nodes[0].disk_fails = true;
    T_TRUE(g_str_has_prefix(box_ask(box, 0, "CLUSTER ADDSLOTS 1"), "-MISCONF"));

    give_slots(box, 1, 0, 100);
    box_cut_power(box, 1);
    box_boot(box, 1);
    box_run(box, ORR_NS_PER_S);
    T_EQ(box_view(box, 1).slots_uncovered, ORR_SLOT_COUNT - 101);
    box_free(box);
}

/* A node with seeds that has got a slot by hand stays out, also if it has met a blank node. */
static void
test_a_pair_with_seeds_takes_no_slot_of_a_cluster(void)
{
    Box *box = strangers();

    box_kill(box, 2);
    g_free((void *)(uintptr_t)box->nodes[2].config.seeds);
    box->nodes[2].config.seeds = g_memdup2(&box->nodes[2].address, sizeof(OrrAddress));
    box->nodes[2].config.seed_count = 1;
    box_boot(box, 2);
    give_slots(box, 0, 0, 100);
    give_slots(box, 1, 101, ORR_SLOT_COUNT - 1);
    introduce(box, 0, 1);
    box_run(box, 10 * ORR_NS_PER_S);
    T_STR_EQ(box_command(box, 1, "SET foo kept"), "+OK\r\n");

    give_slots(box, 2, 12182, 12182);
    introduce(box, 2, 3);
    box_run(box, 100 * ORR_NS_PER_MS);
    introduce(box, 0, 2);
    box_run(box, 5 * ORR_NS_PER_S);

    check_members(box, 0, 2);
    T_STR_EQ(box_command(box, 1, "GET foo"), "$4\r\nkept\r\n");
    box_free(box);
}

/* The seeds name two nodes by other addresses than these announce, and two addresses that
 * nobody uses. The new cluster waits only for the third node, which has the remaining slots. */
static void
test_a_new_cluster_waits_for_seeds_while_slots_are_free(void)
{
    OrrSettings settings = orr_settings_default();
    OrrAddress seeds[5] = {[3] = {.ip[15] = 1, .port = 7000, .bus_port = 17000}};
    Box *box;

    settings.node_timeout_ns = ORR_NS_PER_S;
    box = box_new(3, 0, &settings);
    seeds[0] = box->nodes[0].alias = orr_address_v4(10, 0, 1, 1, 7000, 17000);
    seeds[1] = box->nodes[1].alias = orr_address_v4(10, 0, 1, 2, 7000, 17000);
    seeds[2] = box->nodes[2].address;
    seeds[4] = orr_address_v4(10, 0, 1, 9, 7000, 17000);
    for (size_t i = 0; i < box->count; i++) {
        g_free((void *)(uintptr_t)box->nodes[i].config.seeds);
        box->nodes[i].config.seeds = g_memdup2(seeds, sizeof seeds);
        box->nodes[i].config.seed_count = G_N_ELEMENTS(seeds);
    }
    box_boot(box, 0);
    box_boot(box, 1);
    box_run(box, 3 * ORR_NS_PER_S);
    T_EQ(box_owner(box, 0), -1);
    T_EQ(box_trace_count(box, "waits for the seed 10.0.0.3 port 7000"), 2);

    box_kill(box, 0);
    box_boot(box, 0);
    box_run(box, 3 * ORR_NS_PER_S);
    T_EQ(box_owner(box, 0), -1);

    box_boot(box, 2);
    box_run(box, ORR_NS_PER_S);
    T_EQ(box_owner(box, 0), 0);
    T_EQ(box_owner(box, 8000), 1);
    T_EQ(box_owner(box, 16000), 2);
    box_free(box);
}

static void
test_meet_works_while_many_addresses_are_silent(void)
{
    Box *box = strangers();

    for (size_t i = 0; i < 200; i++) {
        introduce(box, 0, NODES + i);
    }
    introduce(box, 0, 1);
    box_run(box, ORR_NS_PER_S);

    check_members(box, 0, 2);
    box_free(box);
}

static const Test tests[] = {
    TEST(test_meet_works_while_many_addresses_are_silent),
    TEST(test_a_new_cluster_waits_for_seeds_while_slots_are_free),
    TEST(test_a_chain_of_meets_makes_one_cluster),
    TEST(test_all_that_restart_at_once_find_each_other),
    TEST(test_two_meet_halfway),
    TEST(test_any_tree_of_meets_makes_one_cluster),
    TEST(test_clusters_with_slots_stay_apart),
    TEST(test_keys_keep_owners_of_the_same_slot_apart),
    TEST(test_a_lone_node_takes_no_slot_of_a_cluster),
    TEST(test_a_pair_with_seeds_takes_no_slot_of_a_cluster),
    TEST(test_added_slots_are_confirmed_by_the_disk),
    TEST(test_who_serves_goes_on_when_it_meets),
    TEST(test_slots_in_pieces_are_told_together),
};

T_MAIN("meet", tests)
