/* Operators give more commands at once than a node sends questions or keeps offers. */
#include "move_rig.h"

#define OK "+OK\r\n"

static void
send_setslots(Box *box, size_t index, unsigned count, const char *action, int peer)
{
    char hex[ORR_ID_HEX_SIZE + 1] = "";

    if (peer >= 0) {
        OrrId id = box_view(box, (size_t)peer).id;

        orr_id_format(&id, hex);
    }
    for (unsigned slot = 0; slot < count; slot++) {
        g_autofree char *line = g_strdup_printf("CLUSTER SETSLOT %u %s %s", slot, action, hex);

        (void)box_command(box, index, line);
    }
    box_run(box, ORR_NS_PER_S);
}

static void
test_1100_slots_are_given_away_at_once(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);

    send_setslots(box, SOURCE, 1100, "NODE", TARGET);

    for (uint16_t slot = 0; slot < 1100; slot++) {
        T_REQUIRE(box_owner(box, slot) == TARGET);
    }
    box_free(box);
}

static bool
drop_questions_to_other(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    (void)box;
    (void)from;
    return to != OTHER || message->type != ORR_MESSAGE_MOVE_CHECK;
}

static void
test_abandoned_moves_do_not_hold_up_a_rollback(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);

    send_setslots(box, OTHER, 70, "IMPORTING", SOURCE);
    send_setslots(box, SOURCE, 70, "MIGRATING", OTHER);
    box->nodes[OTHER].silent = true;
    box_run(box, 8 * ORR_NS_PER_S);
    send_setslots(box, SOURCE, 70, "STABLE", -1);
    T_STR_EQ(ask(box, SOURCE, "FLUSHALL"), OK);
    box->on_frame = drop_questions_to_other;
    box->nodes[OTHER].silent = false;
    box_run(box, 5 * ORR_NS_PER_S);
    set_keys(box, 2);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0"), OK);

    T_STR_EQ(setslot(box, SOURCE, "STABLE", -1), OK);

    T_STR_EQ(ask(box, SOURCE, "GET {b}0"), "$6\r\nvalue0\r\n");
    box_free(box);
}

static const Test tests[] = {
    TEST(test_1100_slots_are_given_away_at_once),
    TEST(test_abandoned_moves_do_not_hold_up_a_rollback),
};

T_MAIN("move_many", tests)
