/* A hash that is spread by field expires as a whole. Node 0 has the fields with the tag {b},
 * and node 1 those with {a}. */
#include "box.h"
#include "check.h"

#include "node/boot.h"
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
    static const char *const CASES[] = {
        "HSET h {b}1 1\r\nHSET h {c}2 1\r\nHDEL h {b}1",
        "HSET h {b}1 1\r\nHSET h {c}2 1\r\nHDEL h {b}1\r\nHSET h {b}1 2",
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

/* Node 1 runs the command after its pause. The hash has a second left when that begins. */
static const char *
ask_during_pause(Box *box, const char *command, OrrTime pause_ns)
{
    T_STR_EQ(box_ask(box, 0, "HSET h {b}1 1 {a}2 2"), ":2\r\n");
    T_STR_EQ(box_ask(box, 0, "PEXPIRE h 1000"), ":1\r\n");
    box->nodes[1].paused = true;
    T_STR_EQ(box_command(box, 0, command), "");
    box_run(box, pause_ns);
    box_resume(box, 1);
    box_run(box, 100 * ORR_NS_PER_MS);
    return box->reply->str;
}

static void
test_a_renewal_that_is_late_for_one_shard_fails(void)
{
    static const struct {
        const char *command;
        OrrTime pause_ms;
        const char *reply;
        const char *fields;
    } CASES[] = {
        {"PERSIST h", 1500, "-IOERR a shard got the command after", ":1\r\n"},
        {"EXPIRE h 60", 1500, "-IOERR a shard got the command after", ":1\r\n"},
        {"PERSIST h", 500, ":1\r\n", ":2\r\n"},
        {"PEXPIRE h 200", 1500, ":1\r\n", ":0\r\n"},
        {"EXPIRE h 60 NX", 1500, ":0\r\n", ":0\r\n"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(CASES); i++) {
        Box *box = boot_two_shards();
        const char *reply =
            ask_during_pause(box, CASES[i].command, CASES[i].pause_ms * ORR_NS_PER_MS);

        T_TRUE(g_str_has_prefix(reply, CASES[i].reply));
        box_run(box, ORR_NS_PER_S);
        T_STR_EQ(box_ask(box, 0, "HLEN h"), CASES[i].fields);
        box_free(box);
    }
}

static bool
drop_first_question(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    bool *has_dropped = box->context;

    (void)to;
    if (from != 0 || message->type != ORR_MESSAGE_FORWARD || *has_dropped) {
        return true;
    }
    *has_dropped = true;
    return false;
}

/* Node 0 has its first field, and must ask a second time for the expiry. */
static void
test_a_copy_waits_for_the_expiry_of_a_first_field(void)
{
    Box *box = boot_two_shards();
    bool has_dropped = false;

    T_STR_EQ(box_ask(box, 1, "HSET {k}from {a}1 1"), ":1\r\n");
    T_STR_EQ(box_ask(box, 1, "EXPIRE {k}from 10"), ":1\r\n");
    box->context = &has_dropped;
    box->on_frame = drop_first_question;
    T_STR_EQ(box_ask(box, 0, "HSET {k}from {b}1 1"), ":1\r\n");
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(box_ask(box, 0, "COPY {k}from {k}to"), ":1\r\n");
    box_run(box, 10 * ORR_NS_PER_S);

    T_TRUE(has_dropped);
    T_STR_EQ(box_ask(box, 0, "HLEN {k}to"), ":0\r\n");
    box_free(box);
}

static bool
drop_probes(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    (void)box;
    (void)from;
    (void)to;
    return orr_message_body(message->type) != ORR_BODY_PULSE;
}

/* Node 1 hears of the new incarnation by gossip, and of its capabilities only with a probe. */
static void
test_a_late_renewal_fails_after_a_new_incarnation(void)
{
    Box *box = boot_two_shards();
    OrrNode *node = box->nodes[0].node;
    OrrMember *seen =
        orr_members_find(box->nodes[1].node->context.members, &orr_node_self(node)->id);

    box->on_frame = drop_probes;
    box_run(box, 10 * ORR_NS_PER_MS);
    orr_node_set_incarnation(node, node->sender.incarnation + 1, box->effects);
    orr_effects_clear(box->effects);
    seen->incarnation = node->sender.incarnation;
    T_TRUE(g_str_has_prefix(ask_during_pause(box, "PERSIST h", 1500 * ORR_NS_PER_MS),
                            "-IOERR a shard got the command after"));
    box_free(box);
}

/* Node 0 still has the expired part of the last hash of that name. */
static void
test_an_expired_part_does_not_hide_the_expiry(void)
{
    Box *box = boot_two_shards();

    box->nodes[0].node->expiry.off = true;
    T_STR_EQ(box_ask(box, 0, "HSET h {b}old 1"), ":1\r\n");
    T_STR_EQ(box_ask(box, 0, "PEXPIRE h 5"), ":1\r\n");
    box_run(box, 20 * ORR_NS_PER_MS);
    T_STR_EQ(box_ask(box, 1, "HSET h {a}new 1"), ":1\r\n");
    T_STR_EQ(box_ask(box, 1, "EXPIRE h 2"), ":1\r\n");
    T_STR_EQ(box_ask(box, 0, "HSET h {c}new 1"), ":1\r\n");
    box_run(box, 3 * ORR_NS_PER_S);

    T_STR_EQ(box_ask(box, 0, "HLEN h"), ":0\r\n");
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_an_expired_part_does_not_hide_the_expiry),
    TEST(test_a_late_renewal_fails_after_a_new_incarnation),
    TEST(test_a_copy_waits_for_the_expiry_of_a_first_field),
    TEST(test_a_renewal_that_is_late_for_one_shard_fails),
    TEST(test_a_past_deadline_takes_no_later_field),
    TEST(test_copy_revives_no_expired_field),
    TEST(test_the_first_fields_of_a_shard_get_the_expiry),
};

T_MAIN("forward expiry", TESTS)
