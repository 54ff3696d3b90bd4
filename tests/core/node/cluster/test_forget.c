/* CLUSTER FORGET in a healthy cluster: what an operator does day by day. */
#include "check.h"

#include "box.h"

static const char *
forget(Box *box, size_t on, size_t whom)
{
    char id[ORR_ID_HEX_SIZE + 1];
    g_autofree char *line = NULL;

    orr_id_format(&box->nodes[whom].config.id, id);
    line = g_strdup_printf("CLUSTER FORGET %s", id);
    return box_ask(box, on, line);
}

/* Two primaries with slots, 0 and 1, one without, 2, and a replica of each. */
static Box *
two_owners(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = ORR_NS_PER_S;
    box = box_new(3, 1, &settings);
    box->nodes[2].config.slot_range_count = 0;
    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    return box;
}

/* Nobody waits for a replica or an empty primary to leave. */
static void
test_forget_takes_those_without_slots_at_once(void)
{
    Box *box = two_owners();

    T_STR_EQ(forget(box, 0, 4), "+OK\r\n");
    T_STR_EQ(forget(box, 0, 2), "+OK\r\n");
    box_run(box, ORR_NS_PER_S);
    T_EQ(box_view(box, 1).member_count, 4);
    box_free(box);
}

/* Of two voters both are needed. Nobody is dead, so the answer speaks of slots. */
static void
test_forget_tells_to_move_the_slots_first(void)
{
    Box *box = two_owners();
    const char *answer = forget(box, 0, 1);

    T_TRUE(g_str_has_prefix(answer, "-ERR Nothing was forgotten: this node owns slots"));
    T_TRUE(strstr(answer, "Move its slots") != NULL);
    T_TRUE(strstr(answer, "dead") == NULL);
    T_EQ(box_view(box, 0).member_count, 6);

    T_STR_EQ(box_command(box, 1, "CLUSTER DELSLOTSRANGE 5461 10921"), "+OK\r\n");
    box_run(box, 10 * ORR_NS_PER_MS);
    (void)forget(box, 0, 1); /* the answer comes when the others know that it votes no more */
    box_run(box, 5 * ORR_NS_PER_S);
    T_STR_EQ(box->reply->str, "+OK\r\n");
    T_EQ(box_view(box, 0).member_count, 5);
    box_free(box);
}

/* The new node claims the shard in the same epoch, whichever of the two ids is smaller. */
static void
test_an_empty_node_replaces_a_forgotten_primary(void)
{
    const uint8_t first_bytes[] = {0x00, 0xff};

    for (size_t i = 0; i < sizeof first_bytes; i++) {
        OrrSettings settings = orr_settings_default();
        char line[] = "CLUSTER FORGET 0123456789012345678901234567890123456789";
        Box *box;

        settings.node_timeout_ns = ORR_NS_PER_S;
        box = box_new(5, 0, &settings);
        box_boot_all(box);
        box_run(box, 5 * ORR_NS_PER_S);
        orr_id_format(&box->nodes[4].config.id, line + strlen("CLUSTER FORGET "));
        box_kill(box, 4);
        box_wipe(box, 4, false);
        box_run(box, 3 * ORR_NS_PER_S);
        memset(box->nodes[4].config.id.bytes, first_bytes[i], 4);
        box_boot(box, 4);
        box_run(box, ORR_NS_PER_S);

        (void)box_command(box, 0, line);
        box_run(box, 10 * ORR_NS_PER_S);

        T_EQ(box_owner(box, ORR_SLOT_COUNT - 1), 4);
        box_free(box);
    }
}

/* The node is cut off, so only its own disk can tell it of the FORGET after the power cut. */
static void
test_forget_answers_when_it_is_stored(void)
{
    Box *box = two_owners();

    box->nodes[0].silent = true;
    box->nodes[0].disk_ns = 20 * ORR_NS_PER_MS;
    T_STR_EQ(forget(box, 0, 3), "+OK\r\n");
    box_cut_power(box, 0);
    box_boot(box, 0);
    box_run(box, ORR_NS_PER_S);

    T_EQ(box_view(box, 0).member_count, 5);
    box_free(box);
}

static void
test_forget_says_that_the_disk_has_failed(void)
{
    Box *box = two_owners();

    box->nodes[0].disk_fails = true;
    T_TRUE(g_str_has_prefix(forget(box, 0, 4), "-MISCONF"));
    T_TRUE(g_str_has_prefix(forget(box, 0, 4), "-MISCONF"));
    T_TRUE(g_str_has_prefix(box_ask(box, 0, "CLUSTER SAVECONFIG"), "-MISCONF"));
    box->nodes[0].disk_fails = false;
    T_STR_EQ(forget(box, 0, 4), "+OK\r\n");
    box_free(box);
}

static void
test_a_forgotten_node_admits_no_new_one(void)
{
    Box *box = two_owners();
    BoxNode *newcomer = &box->nodes[2];

    T_STR_EQ(forget(box, 0, 4), "+OK\r\n");
    box_run(box, 2 * ORR_NS_PER_S);
    box_kill(box, 2);
    box_wipe(box, 2, false);
    memset(newcomer->config.id.bytes, 0xff, 4);
    for (size_t i = 0; i < box->count; i++) {
        if (i != 2 && i != 4) {
            box_cut(box, 2, i, true);
        }
    }
    g_free((void *)(uintptr_t)newcomer->config.seeds);
    newcomer->config.seeds = g_memdup2(&box->nodes[4].address, sizeof(OrrAddress));
    newcomer->config.seed_count = 1;

    box_boot(box, 2);
    box_run(box, 5 * ORR_NS_PER_S);

    T_EQ(box_view(box, 2).member_count, 1);
    T_TRUE(box_traced(box, "admits no new one"));
    box_free(box);
}

/* Shard 0 has the nodes 0, 3 and 6. The link from 0 to one of its replicas is cut. */
static void
test_a_refusal_names_the_member_that_is_awaited(void)
{
    for (size_t lagging = 3; lagging <= 6; lagging += 3) {
        OrrSettings settings = orr_settings_default();
        char id[ORR_ID_HEX_SIZE + 1];
        Box *box;

        settings.node_timeout_ns = 15 * ORR_NS_PER_S;
        box = box_new(3, 2, &settings);
        box_boot_all(box);
        box_run(box, 20 * ORR_NS_PER_S);
        T_STR_EQ(box_ask(box, 0, "SET b 1"), "+OK\r\n");
        box_run(box, ORR_NS_PER_S);
        box_cut(box, 0, lagging, false);
        T_STR_EQ(box_ask(box, 0, "SET b 2"), "+OK\r\n");

        orr_id_format(&box->nodes[lagging].config.id, id);
        (void)forget(box, 1, 0);
        box_run(box, 3 * ORR_NS_PER_S);
        T_TRUE(g_str_has_prefix(box->reply->str, "-TRYAGAIN"));
        T_TRUE(strstr(box->reply->str, id) != NULL);

        box_kill(box, lagging);
        for (size_t i = 1; i < box->count; i++) {
            box_cut(box, 0, i, true);
        }
        orr_id_format(&box->nodes[0].config.id, id);
        (void)forget(box, 1, 9 - lagging);
        box_run(box, 3 * ORR_NS_PER_S);
        T_TRUE(g_str_has_prefix(box->reply->str, "-TRYAGAIN"));
        T_TRUE(strstr(box->reply->str, id) != NULL);
        box_free(box);
    }
}

static const Test tests[] = {
    TEST(test_a_refusal_names_the_member_that_is_awaited),
    TEST(test_a_forgotten_node_admits_no_new_one),
    TEST(test_forget_answers_when_it_is_stored),
    TEST(test_forget_says_that_the_disk_has_failed),
    TEST(test_an_empty_node_replaces_a_forgotten_primary),
    TEST(test_forget_takes_those_without_slots_at_once),
    TEST(test_forget_tells_to_move_the_slots_first),
};

T_MAIN("forget", tests)
