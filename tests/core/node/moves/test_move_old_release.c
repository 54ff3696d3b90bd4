/* One end of a move runs an earlier release. A node without bus extensions stands for that. */
#include "move_rig.h"

#define OK "+OK\r\n"

static Box *
rig_with_old(size_t primary, size_t replica)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = 5 * ORR_NS_PER_S;
    box = box_new(3, 1, &settings);
    box->nodes[primary].config.settings.bus_extensions = false;
    box->nodes[replica].config.settings.bus_extensions = false;
    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    return box;
}

/* SETSLOT NODE opens the empty slot, and then fails because a replica does not answer. */
static void
test_a_slot_stays_open_towards_an_old_target(void)
{
    Box *box = rig_with_old(TARGET, TARGET_REPLICA);

    T_STR_EQ(setslot(box, TARGET, "IMPORTING", SOURCE), OK);
    box->nodes[SOURCE_REPLICA].paused = true;
    T_TRUE(setslot(box, SOURCE, "NODE", TARGET)[0] == '-');
    box_resume(box, SOURCE_REPLICA);
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(asking(box, TARGET, "SET {b}new 1"), OK);
    box_run(box, 20 * ORR_NS_PER_S);

    T_TRUE(g_str_has_prefix(ask(box, SOURCE, "GET {b}new"), "-ASK"));
    box_free(box);
}

static void
test_keys_from_an_old_source_do_not_return_unasked(void)
{
    Box *box = rig_with_old(SOURCE, SOURCE_REPLICA);

    set_keys(box, 2);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0"), OK);
    T_STR_EQ(setslot(box, TARGET, "STABLE", -1), OK);

    T_TRUE(g_str_has_prefix(setslot(box, TARGET, "IMPORTING", SOURCE),
                            "-ERR This node has old keys of the slot"));
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_a_slot_stays_open_towards_an_old_target),
    TEST(test_keys_from_an_old_source_do_not_return_unasked),
};

T_MAIN("moves beside an earlier release", TESTS)
