/* Replicas that are away, and disks that fail or lose power, while slots move. */
#include "node/internal.h"
#include "range_rig.h"

static Box *
rig_always(void)
{
    OrrSettings settings = orr_settings_default();

    settings.appendfsync = ORR_APPENDFSYNC_ALWAYS;
    return rig_of(&settings, 1);
}

/* A replica acknowledges a write that its disk refused, once the disk works again. */
static void
test_a_repaired_disk_is_acknowledged(void)
{
    Box *box = rig_always();
    const OrrReplication *stream = box->nodes[SOURCE].node->replication;

    box->nodes[SOURCE_REPLICA].disk_fails = true;
    set_keys(box, 1);
    box_run(box, 3 * SECOND);
    T_EQ(orr_replication_acked(stream, orr_replication_offset(stream)), 0);

    box->nodes[SOURCE_REPLICA].disk_fails = false;
    box_run(box, 5 * SECOND);

    T_EQ(orr_replication_acked(stream, orr_replication_offset(stream)), 1);
    box_free(box);
}

/* No range moves to a shard whose replica is cut off, until an operator forgets that replica.
 */
static void
test_a_range_needs_the_replica_of_the_target(void)
{
    Box *box = rig();

    set_keys(box, 3);
    lose_contact(box, TARGET_REPLICA);

    start(box, 0);
    T_REQUIRE(finish(box) == ORR_RANGE_TARGET_GONE);
    T_TRUE(strstr(newest(box, SOURCE)->message, id_of(box, TARGET_REPLICA)) != NULL);
    check_rolled_back(box, 3);

    T_STR_EQ(say(box, TARGET, "CLUSTER FORGET %s", id_of(box, TARGET_REPLICA)), OK);
    start(box, 0);
    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);
    box_free(box);
}

/* No slot opens and no key moves while a replica of either side is cut off. */
static void
test_keys_need_the_replicas_of_both_sides(void)
{
    for (size_t away = SOURCE_REPLICA; away <= TARGET_REPLICA; away++) {
        Box *box = rig();

        set_keys(box, 1);
        open_slot(box);
        lose_contact(box, away);

        T_TRUE(migrate(box, "{b}0")[0] == '-');
        T_STR_EQ(ask(box, SOURCE, "SET {b}0 new"), OK);
        T_TRUE(strstr(away == SOURCE_REPLICA ? setslot(box, SOURCE, "MIGRATING", TARGET)
                                             : setslot(box, TARGET, "IMPORTING", SOURCE),
                      id_of(box, away)) != NULL);

        regain_contact(box, away);
        T_STR_EQ(migrate(box, "{b}0"), OK);
        box_free(box);
    }
}

/* The source's replica falls silent just when a key leaves. Clients cannot delete the key at
 * the target while that replica could bring it back. */
static void
test_a_key_waits_for_the_replica_of_the_source(void)
{
    Box *box = rig();

    set_keys(box, 1);
    open_slot(box);
    box->nodes[SOURCE_REPLICA].silent = true;

    T_TRUE(g_str_has_prefix(migrate(box, "{b}0"), "-IOERR"));
    T_TRUE(g_str_has_prefix(ask(box, SOURCE, "DEL {b}0"), "-TRYAGAIN"));
    T_TRUE(strstr(ask(box, SOURCE, "INFO stats"), id_of(box, SOURCE_REPLICA)) != NULL);

    regain_contact(box, SOURCE_REPLICA);
    T_STR_EQ(asking(box, TARGET, "DEL {b}0"), ":1\r\n");
    box_free(box);
}

static bool
lose_full_copies(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    (void)box;
    (void)from;
    (void)to;
    return message->type != ORR_MESSAGE_SYNC_DONE;
}

/* A replica has a moved key only when its full copy is complete. */
static void
test_half_a_full_copy_does_not_count(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.backlog_size = 4096;
    box = rig_of(&settings, 1);
    set_keys(box, 1);
    open_slot(box);
    lose_contact(box, TARGET_REPLICA);
    for (int i = 0; i < 20; i++) {
        T_STR_EQ(say(box, TARGET, "SET c %0500d", i), OK);
    }
    box->on_frame = lose_full_copies;
    regain_contact(box, TARGET_REPLICA);
    T_REQUIRE(box->nodes[TARGET_REPLICA].node->context.loading);

    T_TRUE(migrate(box, "{b}0")[0] == '-');
    T_EQ(box_view(box, SOURCE).key_count, 1);
    box_free(box);
}

/* Slots move without a primary that was replaced, and it is not elected without their keys. */
static void
test_a_replaced_primary_is_not_elected(void)
{
    Box *box = rig();

    set_keys(box, 1);
    T_STR_EQ(ask(box, TARGET_REPLICA, "CLUSTER FAILOVER"), OK);
    box_run(box, 3 * SECOND);
    for (size_t i = 0; i < box->count; i++) {
        box_cut(box, TARGET_REPLICA, i, true);
    }
    for (int i = 0; i < 3; i++) { /* its offset is then not below that of its successor */
        T_STR_EQ(say(box, TARGET_REPLICA, "SET c %0500d", i), OK);
    }
    box_run(box, 12 * SECOND);
    start(box, 0);
    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);

    box_kill(box, TARGET);
    box_heal(box);
    box_run(box, 15 * SECOND);
    T_EQ(box_owner(box, SLOT_NUMBER), -1);

    box_boot(box, TARGET);
    box_run(box, 8 * SECOND);
    T_STR_EQ(ask(box, TARGET, "EXISTS {b}0"), ":1\r\n");
    box_free(box);
}

/* Both nodes of the target's shard lose power right after a key has come. The slot is still
 * open, and clients find the key. */
static void
test_the_table_is_on_disk_before_the_keys(void)
{
    Box *box = rig();

    set_keys(box, 1);
    box_run(box, 100 * MS);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0"), OK);

    box_cut_power(box, TARGET);
    box_cut_power(box, TARGET_REPLICA);
    box_boot(box, TARGET_REPLICA);
    T_TRUE(orr_node_moves_keys(box->nodes[TARGET_REPLICA].node));
    box_boot(box, TARGET);
    box_run(box, 3 * SECOND);

    T_STR_EQ(asking(box, TARGET, "GET {b}0"), "$6\r\nvalue0\r\n");
    box_free(box);
}

/* The target has the key on its disk, and the source never hears that. */
static Box *
rig_with_unconfirmed_copy(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);
    g_autofree char *line = migrate_line_to(box, TARGET, 50, "{b}0");

    set_keys(box, 1);
    box_run(box, 100 * MS);
    open_slot(box);
    box_cut(box, TARGET, SOURCE, false);
    (void)box_command(box, SOURCE, line);
    box_run(box, 20 * MS);
    box_heal(box);
    T_EQ(box_view(box, TARGET).key_count, 1);
    return box;
}

static void
restart_after_power_cut(Box *box, size_t index)
{
    box_cut_power(box, index);
    box_boot(box, index);
    box_run(box, 3 * SECOND);
}

/* The target loses power with a copy that was never handed over. A client deletes the key at
 * the source, and it stays deleted. */
static void
test_a_power_cut_leaves_no_copy(void)
{
    Box *box = rig_with_unconfirmed_copy();

    restart_after_power_cut(box, TARGET);
    T_STR_EQ(ask(box, SOURCE, "DEL {b}0"), ":1\r\n");

    open_slot(box);
    box_run(box, SECOND);
    T_STR_EQ(asking(box, TARGET, "GET {b}0"), "$-1\r\n");
    box_free(box);
}

/* The same if the power fails just after the target has discarded its copy. */
static void
test_a_power_cut_restores_no_copy(void)
{
    Box *box = rig_with_unconfirmed_copy();

    box_run(box, 200 * MS);
    T_STR_EQ(ask(box, SOURCE, "DEL {b}0"), ":1\r\n");
    restart_after_power_cut(box, TARGET);

    open_slot(box);
    box_run(box, SECOND);
    T_STR_EQ(asking(box, TARGET, "GET {b}0"), "$-1\r\n");
    box_free(box);
}

/* A primary drops more than its backlog holds, and the backlog begins with keys from another
 * shard. The primary lists its older write, and says that the list is incomplete. */
static void
test_the_ledger_says_when_it_is_incomplete(void)
{
    static const char COMPLETE[] = "orrery_ledger_incomplete_from:0\r\n";
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.backlog_size = 4096;
    box = rig_of(&settings, 1);
    fill_hash(box, 20);
    for (int i = 0; i < 30; i++) {
        T_STR_EQ(ask(box, TARGET, "SET c 1"), OK);
    }
    start(box, 0);
    box_run(box, 100 * MS);
    box_cut(box, TARGET, TARGET_REPLICA, true);
    T_STR_EQ(ask(box, TARGET, "SET {c}lost 1"), OK);
    allow(box, ORR_RANGE_UNLIMITED, ORR_RANGE_UNLIMITED);
    box_run(box, 100 * MS);
    T_TRUE(strstr(ask(box, TARGET, "INFO stats"), COMPLETE) != NULL);

    box_kill(box, TARGET);
    box_run(box, 8 * SECOND);
    box_heal(box);
    box_boot(box, TARGET);
    box_run(box, 3 * SECOND);

    T_TRUE(strstr(ask(box, TARGET, "CLUSTER LEDGER"), "{c}lost") != NULL);
    T_TRUE(strstr(ask(box, TARGET, "INFO stats"), COMPLETE) == NULL);
    T_TRUE(box_traced(box, "incomplete ledger"));
    box_free(box);
}

/* The disk of the source's replica fails for good during the hand-over. INFO says what the move
 * waits for, and the move ends. */
static void
test_a_move_ends_without_a_sick_replica(void)
{
    Box *box = rig_always();

    set_keys(box, 3);
    start(box, ORR_RANGE_UNLIMITED);
    await_state(box, SOURCE, ORR_RANGE_HANDING_OVER);
    box->nodes[SOURCE_REPLICA].disk_fails = true;
    box_run(box, SECOND);

    T_TRUE(strstr(ask(box, SOURCE, "INFO stats"),
                  "orrery_moves_waiting:slot 0 waits for a replica") != NULL);
    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);
    T_TRUE(strstr(ask(box, SOURCE, "INFO stats"), "orrery_moves_waiting:no\r\n") != NULL);
    box_free(box);
}

/* A primary returns from a power cut with an old table and less data than its replica. The
 * replica takes over with its own table, in which the slot is closed. */
static void
test_a_primary_that_is_behind_sends_no_table(void)
{
    Box *box = rig();

    box_run(box, 100 * MS);
    open_slot(box);
    T_STR_EQ(setslot(box, SOURCE, "STABLE", -1), OK);
    set_keys(box, 1);
    box_run(box, 20 * MS);

    restart_after_power_cut(box, SOURCE);

    T_STR_EQ(ask(box, SOURCE_REPLICA, "SET {b}new 1"), OK);
    box_free(box);
}

/* The target dies after a key has come, and its replica loses power just after its election.
 * The key, which may be years old, is still there. */
static void
test_a_successor_has_moved_keys_on_disk(void)
{
    Box *box = rig();

    set_keys(box, 1);
    box_run(box, 2100 * MS);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0"), OK);
    box_kill(box, TARGET);
    for (int i = 0; i < 3000 && !orr_node_is_primary(box->nodes[TARGET_REPLICA].node); i++) {
        box_run(box, MS);
    }

    restart_after_power_cut(box, TARGET_REPLICA);

    T_EQ(box_view(box, TARGET_REPLICA).key_count, 1);
    box_free(box);
}

/* A key moves, a client deletes it at the target, and the source loses power. The key stays
 * deleted. */
static void
test_a_power_cut_returns_no_key_to_the_source(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);

    set_keys(box, 1);
    box_run(box, 2100 * MS);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0"), OK);
    T_STR_EQ(asking(box, TARGET, "DEL {b}0"), ":1\r\n");

    restart_after_power_cut(box, SOURCE);

    T_TRUE(g_str_has_prefix(ask(box, SOURCE, "GET {b}0"), "-ASK"));
    box_free(box);
}

typedef struct Questions {
    OrrTime at_ns;
    unsigned count;
    unsigned most; /* at one moment */
} Questions;

static bool
count_questions(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    Questions *questions = box->context;

    (void)to;
    if (from == SOURCE_REPLICA && message->type == ORR_MESSAGE_MOVE_CHECK) {
        questions->count = (box->now_ns == questions->at_ns ? questions->count : 0) + 1;
        questions->at_ns = box->now_ns;
        questions->most = MAX(questions->most, questions->count);
    }
    return true;
}

static void
test_many_open_slots_are_compared_in_turns(void)
{
    Box *box = rig();
    Questions questions = {0};

    set_keys(box, 1);
    for (unsigned slot = SLOT_NUMBER - 200; slot <= SLOT_NUMBER; slot++) {
        T_STR_EQ(say(box, TARGET, "CLUSTER SETSLOT %u IMPORTING %s", slot, id_of(box, SOURCE)),
                 OK);
        T_STR_EQ(say(box, SOURCE, "CLUSTER SETSLOT %u MIGRATING %s", slot, id_of(box, TARGET)),
                 OK);
    }
    box->on_frame = count_questions;
    box->context = &questions;
    box_kill(box, SOURCE);
    box_run(box, 3 * SECOND);

    T_EQ(questions.most, 64);
    T_STR_EQ(ask(box, SOURCE_REPLICA, "GET {b}0"), "$6\r\nvalue0\r\n");
    box_free(box);
}

static const Test tests[] = {
    TEST(test_many_open_slots_are_compared_in_turns),
    TEST(test_a_repaired_disk_is_acknowledged),
    TEST(test_a_range_needs_the_replica_of_the_target),
    TEST(test_keys_need_the_replicas_of_both_sides),
    TEST(test_a_key_waits_for_the_replica_of_the_source),
    TEST(test_half_a_full_copy_does_not_count),
    TEST(test_a_replaced_primary_is_not_elected),
    TEST(test_the_table_is_on_disk_before_the_keys),
    TEST(test_a_power_cut_leaves_no_copy),
    TEST(test_a_power_cut_restores_no_copy),
    TEST(test_the_ledger_says_when_it_is_incomplete),
    TEST(test_a_move_ends_without_a_sick_replica),
    TEST(test_a_primary_that_is_behind_sends_no_table),
    TEST(test_a_successor_has_moved_keys_on_disk),
    TEST(test_a_power_cut_returns_no_key_to_the_source),
};

T_MAIN("copies during moves", tests)
