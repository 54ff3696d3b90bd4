/* A hash that is spread by field expires as a whole. Node 0 has the fields with the tag {b},
 * and node 1 those with {a}. */
#include "box.h"
#include "check.h"

#include "node/internal.h"

static Box *
boot_with_skew(int64_t second_ahead_ms)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.hash_slot_by = ORR_HASH_SLOT_BY_FIELD;
    box = box_new(2, 0, &settings);
    box->nodes[1].wall_ms = second_ahead_ms;
    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    return box;
}

static Box *
boot_two_shards(void)
{
    return boot_with_skew(0);
}

static void
test_copy_revives_no_expired_field(void)
{
    Box *box = boot_two_shards();

    box->nodes[0].node->expiry.off = true;
    (void)box_ask(box, 0, "HSET {k}from {b}new 1\r\nHSET {k}to {b}old 1");
    T_STR_EQ(box_ask(box, 0, "PEXPIRE {k}to 5"), ":1\r\n");
    box_run(box, 20 * ORR_NS_PER_MS);
    T_STR_EQ(box_ask(box, 0, "COPY {k}from {k}to"), ":1\r\n");

    T_STR_EQ(box_ask(box, 0, "HLEN {k}to"), ":1\r\n");
    box_free(box);
}

/* The slot of {c} is at node 0, too. */
static void
test_the_first_fields_of_a_shard_get_the_expiry(void)
{
    static const char *const CASES[] = {"HSET h {b}1 1\r\nHSET h {c}2 1\r\nHDEL h {b}1",
                                        "HSET h {b}1 1\r\nCLIENT PAUSE 500 WRITE"};

    for (size_t i = 0; i < G_N_ELEMENTS(CASES); i++) {
        Box *box = boot_two_shards();

        T_STR_EQ(box_ask(box, 1, "HSET h {a}1 1"), ":1\r\n");
        T_STR_EQ(box_ask(box, 1, "EXPIRE h 2"), ":1\r\n");
        T_STR_EQ(box_ask(box, 0, "TOUCH h"), ":1\r\n");
        (void)box_ask(box, 0, CASES[i]);
        box_run(box, 3 * ORR_NS_PER_S);

        T_STR_EQ(box_ask(box, 0, "HLEN h"), ":0\r\n");
        box_free(box);
    }
}

/* The deadline has passed on the clock of node 0, and not on that of the field's owner. */
static void
test_a_past_deadline_takes_no_later_field(void)
{
    Box *box = boot_with_skew(-100);
    g_autofree char *command = NULL;

    T_STR_EQ(box_ask(box, 0, "HSET h {a}1 1"), ":1\r\n");
    command = g_strdup_printf("PEXPIREAT h %" PRId64, orr_node_wall_ms(box->nodes[0].node) - 1);
    T_STR_EQ(box_ask(box, 0, command), ":1\r\n");
    T_STR_EQ(box_ask(box, 0, "HSET h {a}2 1"), ":1\r\n");
    box_run(box, ORR_NS_PER_S);

    T_STR_EQ(box_ask(box, 0, "HKEYS h"), "*1\r\n$4\r\n{a}2\r\n");
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_a_past_deadline_takes_no_later_field),
    TEST(test_copy_revives_no_expired_field),
    TEST(test_the_first_fields_of_a_shard_get_the_expiry),
};

T_MAIN("forward expiry", TESTS)
