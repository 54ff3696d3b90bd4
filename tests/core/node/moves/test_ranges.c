/* Ranges of slots that a primary moves by itself: orders, hidden keys, rolling back.
 * test_range_faults.c has crashes and cuts. */
#include "range_rig.h"

/* Slots move with their keys by Valkey's command, and back by Redis's; both show both moves. */
static void
test_both_dialects_move_slots(void)
{
    Box *box = rig();
    g_autofree char *name = NULL;

    set_keys(box, 100);
    T_STR_EQ(say(box, SOURCE, "CLUSTER MIGRATESLOTS SLOTSRANGE 5 9 10 4000 NODE %s",
                 id_of(box, TARGET)),
             OK);
    box_run(box, 50 * MS);
    T_TRUE(g_pattern_match_simple("*EXPORT*\n5-9 10-4000\r*success*",
                                  ask(box, SOURCE, "CLUSTER GETSLOTMIGRATIONS")));
    T_TRUE(g_pattern_match_simple("*IMPORT*success*",
                                  ask(box, TARGET_REPLICA, "CLUSTER GETSLOTMIGRATIONS")));
    T_TRUE(g_pattern_match_simple("*\n5-4000\r*import*completed*",
                                  ask(box, TARGET, "CLUSTER MIGRATION STATUS ALL")));
    T_STR_EQ(ask(box, SOURCE, "GET {b}7"), "-MOVED 3300 10.0.0.2:7000\r\n");
    T_STR_EQ(ask(box, TARGET, "GET {b}7"), "$6\r\nvalue7\r\n");
    T_STR_EQ(ask(box, TARGET_REPLICA, "DBSIZE"), ":100\r\n");
    T_EQ(orr_keyspace_count_slot(keys_of(box, SOURCE_REPLICA), SLOT_NUMBER), 0);
    T_EQ(newest(box, SOURCE)->keys, 100);

    name = g_strndup(ask(box, SOURCE, "CLUSTER MIGRATION IMPORT 3000 3300") + strlen("$40\r\n"),
                     40);
    box_run(box, 50 * MS);
    T_TRUE(g_pattern_match_simple("?1\r*migrate*completed*",
                                  say(box, TARGET, "CLUSTER MIGRATION STATUS ID %s", name)));
    T_STR_EQ(ask(box, SOURCE, "DBSIZE"), ":100\r\n");
    box_free(box);
}

/* A wrong order is refused with its reason, and no part of it starts. */
static void
test_wrong_orders_are_refused(void)
{
    static const char *const CASES[][2] = {
        {"MIGRATESLOTS SLOTSRANGE 0 1 2", "No end slot for final slot range"},
        {"MIGRATESLOTS SLOTSRANGE 0 16384", "Invalid or out of range slot"},
        {"MIGRATESLOTS SLOTSRANGE 2 1",
         "Start slot number 2 is greater than end slot number 1."},
        {"MIGRATESLOTS SLOTSRANGE 0 5 3 6", "Slot range 3-6 overlaps with previous range 0-5."},
        {"MIGRATESLOTS SLOTSRANGE 0 9000", "Requested slots span multiple shards"},
        {"MIGRATESLOTS SLOTSRANGE 9000 9000", "Slots are not served by this node."},
        {"MIGRATESLOTS SLOTSRANGE NODE x", "No slot ranges specified"},
        {"MIGRATESLOTS SLOTSRANGE 0 0", "syntax error"},
        {"MIGRATESLOTS SLOTSRANGE 0 0 NODE x", "Invalid node name: x"},
        {"CANCELSLOTMIGRATIONS", "No migrations ongoing"},
        {"MIGRATION IMPORT 0 5", "this node is already the owner of the slot range"},
        {"MIGRATION IMPORT x y", "Invalid or out of range slot"},
        {"MIGRATION IMPORT 9000", "wrong number of arguments for 'cluster|migration' command"},
        {"MIGRATION STATUS x", "unknown argument"},
    };
    Box *box = rig();

    for (size_t i = 0; i < G_N_ELEMENTS(CASES); i++) {
        g_autofree char *error = g_strdup_printf("-ERR %s\r\n", CASES[i][1]);

        T_STR_EQ(say(box, SOURCE, "CLUSTER %s", CASES[i][0]), error);
    }
    T_STR_EQ(say(box, SOURCE,
                 "CLUSTER MIGRATESLOTS SLOTSRANGE 0 5 NODE %s SLOTSRANGE 5 6 NODE %s",
                 id_of(box, TARGET), id_of(box, OTHER)),
             "-ERR Slot ranges in migrations overlap\r\n");
    T_STR_EQ(
        say(box, SOURCE, "CLUSTER MIGRATESLOTS SLOTSRANGE 0 5 NODE %s", id_of(box, SOURCE)),
        "-ERR Target node can not be this node.\r\n");
    T_STR_EQ(ask(box, TARGET_REPLICA, "CLUSTER MIGRATION IMPORT 0 5"),
             "-ERR Slot migration can only be used on primary nodes.\r\n");
    open_slot(box);
    T_STR_EQ(ask(box, TARGET, "CLUSTER MIGRATION IMPORT 0 5000"),
             "-ERR Slots are being manually imported\r\n");
    T_STR_EQ(ask(box, SOURCE, "CLUSTER GETSLOTMIGRATIONS"), "*0\r\n");
    box_free(box);
}

/* A node of the first release in either shard is named; one in another shard does no harm. */
static void
test_old_nodes_are_named(void)
{
    for (size_t old = TARGET; old <= TARGET_REPLICA; old++) {
        OrrSettings settings = orr_settings_default();
        Box *box = box_new(3, 1, &settings);

        box->nodes[old].config.settings.bus_extensions = false;
        box_boot_all(box);
        box_run(box, 10 * SECOND);
        T_TRUE(strstr(say(box, SOURCE, "CLUSTER MIGRATESLOTS SLOTSRANGE 0 5 NODE %s",
                          id_of(box, TARGET)),
                      old == OTHER ? OK : id_of(box, old)) != NULL);
        box_run(box, SECOND);
        T_EQ(box_owner(box, 0), old == OTHER ? TARGET : SOURCE);
        box_free(box);
    }
}

/* With last write wins all members take writes, so no primary could pause them. */
static void
test_last_write_wins_is_refused(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.replication = ORR_REPLICATION_LWW;
    box = rig_of(&settings, 0);
    T_TRUE(
        g_pattern_match_simple("-ERR *lww*", ask(box, TARGET, "CLUSTER MIGRATION IMPORT 0 5")));
    T_TRUE(g_pattern_match_simple(
        "-ERR *lww*",
        say(box, SOURCE, "CLUSTER MIGRATESLOTS SLOTSRANGE 0 5 NODE %s", id_of(box, TARGET))));
    box_free(box);
}

/* The copy goes as far as it is allowed, and waits there for any length of time. */
static void
test_the_caller_sets_the_pace(void)
{
    Box *box = rig();

    set_keys(box, 500);
    start(box, 100);
    box_run(box, 60 * SECOND);
    T_EQ(newest(box, SOURCE)->state, ORR_RANGE_COPYING);
    T_TRUE(newest(box, TARGET)->keys >= 100 && newest(box, TARGET)->keys < 112);
    T_STR_EQ(setslot(box, SOURCE, "MIGRATING", TARGET), "-ERR Slot export in progress.\r\n");
    T_TRUE(g_str_has_prefix(migrate_from(box, SOURCE, "{b}1"), "-ERR The slot is in a move"));
    T_STR_EQ(ask(box, SOURCE, "CLUSTER MIGRATESLOTS SLOTSRANGE 3250 3350"),
             "-ERR I am already migrating slot 3300.\r\n");

    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);
    T_TRUE(newest(box, SOURCE)->state_ns[ORR_RANGE_COPYING] > 59 * SECOND);
    T_EQ(orr_node_range_totals(box->nodes[SOURCE].node).keys, 500);
    box_free(box);
}

static void
check_shows_nothing(Box *box, size_t index)
{
    T_TRUE(orr_keyspace_count_slot(keys_of(box, index), SLOT_NUMBER) >= 50);
    T_STR_EQ(ask(box, index, "DBSIZE"), ":0\r\n");
    T_STR_EQ(ask(box, index, "KEYS *"), "*0\r\n");
    T_STR_EQ(ask(box, index, "SCAN 0"), "*2\r\n$1\r\n0\r\n*0\r\n");
    T_STR_EQ(ask(box, index, "RANDOMKEY"), "$-1\r\n");
    T_STR_EQ(ask(box, index, "CLUSTER COUNTKEYSINSLOT " SLOT), ":0\r\n");
    T_STR_EQ(ask(box, index, "CLUSTER GETKEYSINSLOT " SLOT " 5"), "*0\r\n");
    T_STR_EQ(asking(box, index, "GET {b}1"), "-MOVED 3300 10.0.0.1:7000\r\n");
}

/* Clients see no key before the hand-over: not at the target, and not at its replica, also
 * after a restart or a full copy. */
static void
test_staged_keys_are_invisible(void)
{
    Box *box = rig();

    set_keys(box, 100);
    start(box, 50);
    box_run(box, SECOND);
    check_shows_nothing(box, TARGET);
    check_shows_nothing(box, TARGET_REPLICA);
    for (int wipe = 0; wipe < 2; wipe++) {
        box_kill(box, TARGET_REPLICA);
        if (wipe) {
            box_wipe(box, TARGET_REPLICA, false);
        }
        box_boot(box, TARGET_REPLICA);
        box_run(box, 3 * SECOND);
        check_shows_nothing(box, TARGET_REPLICA);
    }
    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);
    T_STR_EQ(ask(box, TARGET_REPLICA, "DBSIZE"), ":100\r\n");
    box_free(box);
}

/* The target does not expire a staged key: the source may have prolonged its life. Chunks that
 * were lost meanwhile are sent again. */
static void
test_staged_keys_do_not_expire(void)
{
    Box *box = rig();

    set_keys(box, 100);
    T_STR_EQ(ask(box, TARGET, "SET {c}own 1 EX 1000"), OK);
    T_STR_EQ(ask(box, SOURCE, "SET {f}saved 1 PX 500"), OK);
    T_STR_EQ(ask(box, SOURCE, "SET {f}later 1 PX 5000"), OK);
    start(box, 50);
    box_run(box, 100 * MS);
    box_cut(box, SOURCE, TARGET, true);
    T_STR_EQ(ask(box, SOURCE, "PERSIST {f}saved"), ":1\r\n");
    box_run(box, 3 * SECOND);
    box_heal(box);

    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);
    T_STR_EQ(ask(box, TARGET, "TTL {f}saved"), ":-1\r\n");
    T_STR_EQ(ask(box, TARGET, "DBSIZE"), ":103\r\n");
    box_run(box, 4 * SECOND);
    T_STR_EQ(ask(box, TARGET, "DBSIZE"), ":102\r\n");
    box_free(box);
}

/* A full target refuses the slots; one that may evict gives up its own keys, and no staged one.
 */
static void
test_a_full_target(void)
{
    Box *box = rig();

    set_keys(box, 1000);
    for (int i = 0; i < 200; i++) {
        T_STR_EQ(say(box, TARGET, "SET {c}%d %0900d", i, i), OK);
    }
    limit_memory(box, 10000, ORR_EVICTION_NONE);
    start(box, 0);
    T_EQ(finish(box), ORR_RANGE_TARGET_FULL);
    check_rolled_back(box, 1000);

    limit_memory(box, 10000, ORR_EVICTION_ALLKEYS_RANDOM);
    start(box, 0);
    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);
    T_EQ(orr_keyspace_count_slot(keys_of(box, TARGET), SLOT_NUMBER), 1000);
    T_TRUE(orr_keyspace_count(keys_of(box, TARGET)) < 1200);
    box_free(box);
}

/* When the source deletes the keys, they are also on the disk of the target's replica. */
static void
test_replicas_sync_the_copy(void)
{
    Box *box = rig();

    set_keys(box, 10);
    box_run(box, 100 * MS);
    start(box, ORR_RANGE_UNLIMITED);
    await_state(box, SOURCE, ORR_RANGE_CLEANING);
    box_cut_power(box, TARGET_REPLICA);
    box_boot(box, TARGET_REPLICA);
    T_EQ(orr_keyspace_count_slot(keys_of(box, TARGET_REPLICA), SLOT_NUMBER), 10);
    box_free(box);
}

/* A target whose disk fails does not get the slots. */
static void
test_a_failed_disk_at_the_target(void)
{
    Box *box = rig();

    set_keys(box, 100);
    start(box, 50);
    box_run(box, 100 * MS);
    box->nodes[TARGET].disk_fails = true;
    T_EQ(finish(box), ORR_RANGE_TARGET_FULL);
    box->nodes[TARGET].disk_fails = false;
    box_run(box, 10 * SECOND);
    check_rolled_back(box, 100);
    box_free(box);
}

/* FLUSHALL or a cancellation at either side, at any moment: the move is rolled back, or the
 * command comes after it. All keys are at the owner, or none. */
static void
test_flushall_and_cancel_at_any_moment(void)
{
    for (size_t variant = 0; variant < 4; variant++) {
        size_t side = variant % 2;
        bool flushes = variant < 2;
        size_t outcomes[2] = {0, 0};
        Box *box = rig();

        for (OrrTime after = MS; after < 16 * MS; after += MS / 2) {
            size_t owner;

            set_keys(box, 20);
            start(box, ORR_RANGE_UNLIMITED);
            box_run(box, after);
            T_TRUE(ask(box, side, flushes ? "FLUSHALL" : "CLUSTER MIGRATION CANCEL ALL")[0] !=
                   '-');

            bool emptied =
                flushes &&
                (side == SOURCE ? newest(box, SOURCE)->state == ORR_RANGE_STARTING ||
                                      newest(box, SOURCE)->failure != ORR_RANGE_NO_FAILURE
                                : box_owner(box, SLOT_NUMBER) == TARGET);

            owner = finish(box) == ORR_RANGE_NO_FAILURE ? TARGET : SOURCE;
            outcomes[owner]++;
            T_EQ(box_owner(box, SLOT_NUMBER), owner);
            for (size_t i = 0; i < box->count; i++) {
                T_EQ(orr_keyspace_count_slot(keys_of(box, i), SLOT_NUMBER),
                     i % 3 == owner && !emptied ? 20 : 0);
            }
            if (owner == TARGET) {
                (void)ask(box, SOURCE, "CLUSTER MIGRATION IMPORT 0 3200 3300 3400");
                box_run(box, 200 * MS);
            } else {
                T_EQ(newest(box, SOURCE)->failure,
                     flushes ? ORR_RANGE_FLUSHED : ORR_RANGE_BY_OPERATOR);
            }
        }
        T_TRUE(outcomes[SOURCE] > 0 && outcomes[TARGET] > 0);
        box_free(box);
    }
}

/* A target without replicas dies for good in the hand-over. The source has kept the keys, and
 * serves them when an operator gives the slot back. */
static void
test_the_source_outlives_a_lost_target(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);

    set_keys(box, 10);
    (void)ask(box, TARGET, "CLUSTER MIGRATION IMPORT " SLOT " " SLOT);
    box_run(box, MS);
    await_state(box, SOURCE, ORR_RANGE_HANDING_OVER);
    box_kill(box, TARGET);
    box_run(box, 10 * SECOND);
    T_STR_EQ(ask(box, SOURCE, "DBSIZE"), ":0\r\n");

    T_STR_EQ(setslot(box, SOURCE, "NODE", SOURCE), OK);
    T_EQ(finish(box), ORR_RANGE_CONFLICT);
    T_STR_EQ(ask(box, SOURCE, "GET {b}7"), "$6\r\nvalue7\r\n");
    box_free(box);
}

/* Before some messages of a move, the receiver gets one that is cut short or of another type.
 */
static bool
add_damaged(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    OrrMessage damaged = *message;
    g_autofree uint8_t *frame = g_malloc(orr_bus_size_max(message));
    OrrEvent event = {.type = ORR_EVENT_RECEIVED,
                      .received = {.from = box->nodes[from].address, .lane = ORR_LANE_DATA}};

    if (message->type >= ORR_MESSAGE_RANGE_REQUEST && message->type <= ORR_MESSAGE_RANGE_DONE &&
        orr_rng_below(&box->rng, 3) == 0) {
        damaged.type = (OrrMessageType)orr_rng_between(&box->rng, ORR_MESSAGE_RANGE_REQUEST,
                                                       ORR_MESSAGE_RANGE_DONE);
        damaged.move.body.size -= orr_rng_below(&box->rng, 2);
        damaged.move.flags = (uint8_t)orr_rng_next(&box->rng);
        damaged.move.verdict = (uint8_t)orr_rng_next(&box->rng);
        event.received.frame = orr_bytes(frame, orr_bus_encode(&damaged, frame));
        (void)box_event(box, to, &event);
    }
    return true;
}

/* Messages that make no sense stop no node, and leave no move running. */
static void
test_nonsense_ends_a_move_at_worst(void)
{
    Box *box = rig();

    box->rng = orr_rng_new(t_seed(1));
    for (int i = 0; i < 60; i++) {
        int owner = box_owner(box, SLOT_NUMBER);

        T_REQUIRE(owner == SOURCE || owner == TARGET);
        T_STR_EQ(ask(box, (size_t)owner, "SET {b} 1"), OK);
        box->on_frame = add_damaged;
        T_EQ(ask(box, (size_t)(1 - owner), "CLUSTER MIGRATION IMPORT " SLOT " " SLOT)[0], '$');
        box_run(box, 20 * MS);
        box->on_frame = NULL;
        box_run(box, 12 * SECOND);
    }
    box_free(box);
}

static bool
cuts_off_target_replica(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    (void)box;
    (void)message;
    return from != TARGET || to != TARGET_REPLICA;
}

static void
test_a_replica_that_missed_the_copy_sends_readers_on(void)
{
    Box *box = rig();

    set_keys(box, 3);
    T_STR_EQ(ask(box, TARGET, "SET c own"), OK);
    box_run(box, 2 * SECOND);
    box_kill(box, TARGET_REPLICA);
    box_run(box, 9 * SECOND);
    start(box, ORR_RANGE_UNLIMITED);
    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);
    box->on_frame = cuts_off_target_replica;
    box_boot(box, TARGET_REPLICA);
    box_run(box, 3 * SECOND);

    T_STR_EQ(ask(box, TARGET_REPLICA, "READONLY\r\nGET {b}1"),
             OK "-MOVED 3300 10.0.0.2:7000\r\n");
    box->on_frame = NULL;
    box_run(box, 9 * SECOND);
    T_STR_EQ(ask(box, TARGET_REPLICA, "READONLY\r\nGET {b}1"), OK "$6\r\nvalue1\r\n");
    box_free(box);
}

static bool
drops_news_for_replica(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    OrrBody body = orr_message_body(message->type);

    (void)box;
    return to != SOURCE_REPLICA || (from == SOURCE && body == ORR_BODY_SYNC);
}

static void
test_a_replica_that_missed_the_new_owner_sends_readers_on(void)
{
    Box *box = rig();

    set_keys(box, 3);
    box_run(box, SECOND);
    box->on_frame = drops_news_for_replica;
    start(box, ORR_RANGE_UNLIMITED);
    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);
    T_REQUIRE(box_view(box, SOURCE_REPLICA).key_count == 0);

    T_STR_EQ(ask(box, SOURCE_REPLICA, "READONLY\r\nGET {b}1"),
             OK "-MOVED 3300 10.0.0.1:7000\r\n");
    box_free(box);
}

static const Test tests[] = {
    TEST(test_a_replica_that_missed_the_copy_sends_readers_on),
    TEST(test_a_replica_that_missed_the_new_owner_sends_readers_on),
    TEST(test_both_dialects_move_slots),
    TEST(test_wrong_orders_are_refused),
    TEST(test_old_nodes_are_named),
    TEST(test_last_write_wins_is_refused),
    TEST(test_the_caller_sets_the_pace),
    TEST(test_staged_keys_are_invisible),
    TEST(test_staged_keys_do_not_expire),
    TEST(test_a_full_target),
    TEST(test_replicas_sync_the_copy),
    TEST(test_a_failed_disk_at_the_target),
    TEST(test_flushall_and_cancel_at_any_moment),
    TEST(test_the_source_outlives_a_lost_target),
    TEST(test_nonsense_ends_a_move_at_worst),
};

T_MAIN("ranges", tests)
