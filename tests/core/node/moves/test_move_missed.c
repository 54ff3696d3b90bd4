/* The owner of a slot does not know that some of its keys have moved to another shard. */
#include "move_rig.h"

#define OK "+OK\r\n"
#define NIL "$-1\r\n"
#define SECOND ORR_NS_PER_S

enum { OTHER_REPLICA = 5 };

/* The keys 0 to 3 are at the target, and key 4 is at the source. */
static Box *
move_half(Box *box)
{
    set_keys(box, 5);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0 {b}1 {b}2 {b}3"), OK);
    box_run(box, 3 * SECOND);
    return box;
}

static Box *
rig_half_done(void)
{
    return move_half(rig());
}

static Box *
rig_half_done_in_cache(void)
{
    OrrSettings settings = orr_settings_default();

    settings.replication = ORR_REPLICATION_CACHE;
    return move_half(rig_of(&settings, 1));
}

static bool
drop_searches(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    (void)box;
    (void)from;
    return to != TARGET || message->type != ORR_MESSAGE_MOVE_CHECK;
}

static size_t
lose_all_disks(Box *box)
{
    const size_t shard[] = {SOURCE, SOURCE_REPLICA};

    for (size_t i = 0; i < G_N_ELEMENTS(shard); i++) {
        box_kill(box, shard[i]);
        box_wipe(box, shard[i], false);
    }
    box_boot(box, SOURCE);
    box_boot(box, SOURCE_REPLICA);
    box_run(box, 20 * SECOND);
    T_REQUIRE(box_owner(box, SLOT_NUMBER) == SOURCE);
    return SOURCE;
}

static void
kill_source(Box *box)
{
    box_kill(box, SOURCE);
    box_kill(box, SOURCE_REPLICA);
    box_run(box, 15 * SECOND);
}

static size_t
add_again(Box *box)
{
    kill_source(box);
    T_STR_EQ(ask(box, OTHER, "CLUSTER DELSLOTS " SLOT), OK);
    T_STR_EQ(ask(box, OTHER, "CLUSTER ADDSLOTS " SLOT), OK);
    box_run(box, 10 * SECOND);
    return OTHER;
}

static size_t
take_from_dead_source(Box *box)
{
    kill_source(box);
    T_STR_EQ(setslot(box, OTHER, "NODE", OTHER), OK);
    box_run(box, 10 * SECOND);
    return OTHER;
}

/* Each of these returns the node that owns the slot afterwards. */
static size_t (*const FORGET_MOVE[])(Box *box) = {lose_all_disks, add_again,
                                                  take_from_dead_source};

static bool
is_listed(Box *box, const char *key)
{
    return strstr(ask(box, TARGET, "CLUSTER LEDGER"), key) != NULL;
}

static void
expect_closed(Box *box, size_t owner)
{
    T_EQ(box_view(box, TARGET).key_count, 0);
    T_TRUE(strstr(ask(box, owner, "CLUSTER NODES"), "[" SLOT) == NULL);
    T_TRUE(strstr(ask(box, TARGET, "CLUSTER NODES"), "[" SLOT) == NULL);
}

static void
test_the_keys_come_to_the_owner(void)
{
    for (size_t i = 0; i < 2 * G_N_ELEMENTS(FORGET_MOVE); i++) {
        Box *box = rig_half_done();
        size_t owner;

        if (i % 2 == 1) {
            T_STR_EQ(setslot(box, TARGET, "STABLE", -1), OK);
        }
        owner = FORGET_MOVE[i / 2](box);

        T_STR_EQ(ask(box, owner, "GET {b}0"), "$6\r\nvalue0\r\n");
        T_STR_EQ(ask(box, owner, "GET {b}3"), "$6\r\nvalue3\r\n");
        T_TRUE(!is_listed(box, "{b}"));
        expect_closed(box, owner);
        box_free(box);
    }
}

static void
write_while_the_keys_are_away(Box *box, size_t owner)
{
    T_STR_EQ(ask(box, owner, "SET {b}0 new"), OK);
    T_STR_EQ(ask(box, owner, "SET {b}1 new"), OK);
    T_STR_EQ(ask(box, owner, "DEL {b}1"), ":1\r\n");
    T_STR_EQ(ask(box, owner, "UNLINK {b}2"), ":0\r\n");
}

static void
expect_the_writes(Box *box, size_t owner)
{
    T_STR_EQ(ask(box, owner, "GET {b}0"), "$3\r\nnew\r\n");
    T_STR_EQ(ask(box, owner, "GET {b}1"), NIL);
    T_STR_EQ(ask(box, owner, "GET {b}2"), NIL);
    T_TRUE(is_listed(box, "{b}0") && is_listed(box, "{b}1") && is_listed(box, "{b}2"));
    expect_closed(box, owner);
}

static void
test_writes_during_the_search_count(void)
{
    for (size_t i = 0; i < G_N_ELEMENTS(FORGET_MOVE); i++) {
        Box *box = rig_half_done();
        size_t owner;

        box->on_frame = drop_searches;
        owner = FORGET_MOVE[i](box);
        write_while_the_keys_are_away(box, owner);
        box->on_frame = NULL;
        box_run(box, 2 * SECOND);

        expect_the_writes(box, owner);
        T_STR_EQ(ask(box, owner, "GET {b}3"), "$6\r\nvalue3\r\n");
        box_free(box);
    }
}

static size_t
restart_owner(Box *box)
{
    box_kill(box, OTHER);
    box_boot(box, OTHER);
    box_run(box, 15 * SECOND);
    return OTHER;
}

static size_t
fail_over(Box *box)
{
    T_STR_EQ(ask(box, OTHER_REPLICA, "CLUSTER FAILOVER"), OK);
    box_run(box, 3 * SECOND);
    return OTHER_REPLICA;
}

/* The successor knows only that a key of this slot was deleted, so the target lists them all.
 */
static void
test_the_search_outlasts_its_primary(void)
{
    for (unsigned i = 0; i < 4; i++) {
        Box *box = rig_half_done();
        bool writes = i >= 2;
        size_t owner;

        box->on_frame = drop_searches;
        (void)add_again(box);
        if (writes) {
            write_while_the_keys_are_away(box, OTHER);
        }
        box_run(box, SECOND);
        owner = i % 2 == 0 ? restart_owner(box) : fail_over(box);
        T_REQUIRE(box_owner(box, SLOT_NUMBER) == (int)owner);
        box->on_frame = NULL;
        box_run(box, 2 * SECOND);

        if (writes) {
            expect_the_writes(box, owner);
        }
        T_STR_EQ(ask(box, owner, "GET {b}3"), writes ? NIL : "$6\r\nvalue3\r\n");
        T_TRUE(is_listed(box, "{b}3") == writes);
        box_free(box);
    }
}

static void
test_no_move_begins_before_the_target_has_answered(void)
{
    Box *box = rig_half_done();
    char id[ORR_ID_HEX_SIZE + 1];
    g_autofree char *range = NULL;

    orr_id_format(&box->nodes[OTHER].config.id, id);
    range = g_strconcat("CLUSTER MIGRATESLOTS SLOTSRANGE " SLOT " " SLOT " NODE ", id, NULL);
    box->on_frame = drop_searches;
    (void)lose_all_disks(box);
    T_STR_EQ(ask(box, SOURCE, "DEL {b}1"), ":0\r\n");
    T_TRUE(g_str_has_prefix(setslot(box, SOURCE, "MIGRATING", TARGET), "-TRYAGAIN A shard"));
    T_TRUE(g_str_has_prefix(setslot(box, SOURCE, "NODE", TARGET), "-TRYAGAIN A shard"));
    T_TRUE(g_str_has_prefix(setslot(box, SOURCE, "MIGRATING", OTHER), "-TRYAGAIN A shard"));
    T_TRUE(strstr(ask(box, SOURCE, range), "has yet to say") != NULL);
    T_TRUE(strstr(ask(box, SOURCE, "INFO everything"), "the slots wait for node") != NULL);
    T_TRUE(g_str_has_prefix(setslot(box, TARGET, "NODE", TARGET), "-ERR"));

    box->on_frame = NULL;
    box_run(box, 3 * SECOND);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0 {b}1 {b}2 {b}3"), OK);
    T_STR_EQ(setslot(box, TARGET, "NODE", TARGET), OK);

    T_STR_EQ(ask(box, TARGET, "GET {b}1"), NIL);
    T_STR_EQ(ask(box, TARGET, "GET {b}3"), "$6\r\nvalue3\r\n");
    box_free(box);
}

/* An operator adds another slot anew, so the source searches during a move that it knows. */
static void
test_a_known_move_goes_on(void)
{
    Box *box = rig_half_done();

    T_STR_EQ(ask(box, SOURCE, "CLUSTER DELSLOTS 0"), OK);
    T_STR_EQ(ask(box, SOURCE, "CLUSTER ADDSLOTS 0"), OK);
    box_run(box, 10 * SECOND);

    T_EQ(box_view(box, TARGET).key_count, 4);
    T_STR_EQ(migrate(box, "{b}4"), OK);
    T_STR_EQ(setslot(box, TARGET, "NODE", TARGET), OK);
    T_EQ(box_view(box, TARGET).key_count, 5);
    box_free(box);
}

static void
test_a_cache_takes_its_keys_back(void)
{
    Box *box = rig_half_done_in_cache();

    expect_closed(box, lose_all_disks(box));
    T_STR_EQ(ask(box, SOURCE, "GET {b}3"), "$6\r\nvalue3\r\n");
    box_free(box);
}

static void
test_a_cache_keeps_keys_that_its_source_asks_for(void)
{
    Box *box = rig_half_done_in_cache();

    T_STR_EQ(setslot(box, TARGET, "IMPORTING", OTHER), OK);
    T_STR_EQ(setslot(box, TARGET, "STABLE", -1), OK);
    T_STR_EQ(setslot(box, SOURCE, "STABLE", -1), OK);

    T_EQ(box_view(box, SOURCE).key_count, 5);
    box_free(box);
}

/* `redis-cli --cluster fix` is faster than the owner. The target has restarted, and cannot ask
 * its dead source. */
static void
test_a_tool_brings_no_deleted_key(void)
{
    Box *box = rig_half_done();
    g_autofree char *line = migrate_line_to(box, OTHER, 5000, "{b}1 {b}3");

    box->on_frame = drop_searches;
    (void)add_again(box);
    box_kill(box, TARGET);
    box_boot(box, TARGET);
    box_run(box, 15 * SECOND);
    write_while_the_keys_are_away(box, OTHER);

    T_STR_EQ(ask(box, TARGET, line), OK);

    T_STR_EQ(ask(box, OTHER, "GET {b}1"), NIL);
    T_STR_EQ(ask(box, OTHER, "GET {b}3"), "$6\r\nvalue3\r\n");
    T_TRUE(strstr(ask(box, OTHER, "CLUSTER LEDGER"), "{b}1") != NULL);
    box_free(box);
}

static void
test_a_cache_drops_called_off_keys_of_a_dead_source(void)
{
    Box *box = rig_half_done_in_cache();

    T_STR_EQ(setslot(box, TARGET, "STABLE", -1), OK);
    kill_source(box);

    T_REQUIRE(box_owner(box, SLOT_NUMBER) == OTHER);
    T_EQ(box_view(box, TARGET).key_count, 0);
    box_free(box);
}

#define DUMP_OF_V "\"\\x00\\x01\\x76\\x09\\x00\\x41\\xfa\\x9f\\x7e\\x4d\\xbe\\xe9\\x7f\""

static void
test_an_overwrite_with_nothing_counts(void)
{
    Box *box = rig_half_done();
    size_t owner;

    box->on_frame = drop_searches;
    owner = lose_all_disks(box);
    T_STR_EQ(ask(box, owner, "BITOP AND {b}0 {b}3"), ":0\r\n");
    T_STR_EQ(ask(box, owner, "HSETEX {b}1 PXAT 5 FIELDS 1 f 1"), ":1\r\n");
    T_STR_EQ(ask(box, owner, "RESTORE {b}2 5 " DUMP_OF_V " ABSTTL REPLACE"), OK);
    box->on_frame = NULL;
    box_run(box, 2 * SECOND);

    T_STR_EQ(ask(box, owner, "EXISTS {b}0 {b}1 {b}2"), ":0\r\n");
    T_STR_EQ(ask(box, owner, "EXISTS {b}3"), ":1\r\n");
    box_free(box);
}

/* Zeros replace the entries that have opened the slot. */
static void
test_a_damaged_end_of_the_state_hides_no_keys(void)
{
    Box *box = rig();
    GByteArray *state = box_find_file(&box->nodes[SOURCE], ORR_FILE_STATE, 1, false)->bytes;
    guint whole = state->len;

    move_half(box);
    box_kill(box, SOURCE);
    memset(state->data + whole, 0, state->len - whole);
    box->on_frame = drop_searches;
    box_boot(box, SOURCE);
    box_run(box, 3 * SECOND);
    T_STR_EQ(ask(box, SOURCE, "DEL {b}0"), ":0\r\n");
    box->on_frame = NULL;
    box_run(box, 3 * SECOND);

    T_STR_EQ(ask(box, SOURCE, "EXISTS {b}0"), ":0\r\n");
    T_STR_EQ(ask(box, SOURCE, "EXISTS {b}1 {b}2 {b}3 {b}4"), ":4\r\n");
    T_EQ(box_view(box, TARGET).key_count, 0);
    box_free(box);
}

static const Test tests[] = {
    TEST(test_a_damaged_end_of_the_state_hides_no_keys),
    TEST(test_an_overwrite_with_nothing_counts),
    TEST(test_the_keys_come_to_the_owner),
    TEST(test_writes_during_the_search_count),
    TEST(test_the_search_outlasts_its_primary),
    TEST(test_no_move_begins_before_the_target_has_answered),
    TEST(test_a_known_move_goes_on),
    TEST(test_a_cache_drops_called_off_keys_of_a_dead_source),
    TEST(test_a_cache_takes_its_keys_back),
    TEST(test_a_cache_keeps_keys_that_its_source_asks_for),
    TEST(test_a_tool_brings_no_deleted_key),
};

T_MAIN("moves that the owner has missed", tests)
