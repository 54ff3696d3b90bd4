/* Keys move to a shard that has no slots yet, and its members fail or are removed. */
#include "range_rig.h"

/* The target's shard gives all its slots to the third one, and imports two keys. */
static Box *
rig_importing(OrrCoordination coordination)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.coordination = coordination;
    settings.voters = ORR_VOTERS_ALL;
    box = rig_of(&settings, 1);
    T_STR_EQ(say(box, TARGET, "CLUSTER MIGRATESLOTS SLOTSRANGE 5461 10921 NODE %s",
                 id_of(box, OTHER)),
             OK);
    box_run(box, 10 * SECOND);
    T_REQUIRE(box_owner(box, 5461) == OTHER && box_owner(box, 10921) == OTHER);
    set_keys(box, 2);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0 {b}1"), OK);
    return box;
}

static bool
lists(Box *box, size_t index, const char *key)
{
    return strstr(ask(box, index, "CLUSTER LEDGER"), key) != NULL;
}

static void
test_the_replica_takes_over(void)
{
    for (int is_raft = 0; is_raft < 2; is_raft++) {
        Box *box = rig_importing(is_raft ? ORR_COORDINATION_RAFT : ORR_COORDINATION_EPOCH_VOTE);

        box_kill(box, TARGET);
        box_run(box, 15 * SECOND);

        T_STR_EQ(asking(box, TARGET_REPLICA, "GET {b}0"), "$6\r\nvalue0\r\n");
        T_EQ(box_view(box, TARGET_REPLICA).role, ORR_ROLE_PRIMARY);
        box_free(box);
    }
}

static void
test_the_last_copy_stays_or_is_listed(void)
{
    Box *box = rig_importing(ORR_COORDINATION_EPOCH_VOTE);

    box_kill(box, TARGET);
    box_kill(box, TARGET_REPLICA);
    box_boot(box, TARGET_REPLICA);
    box_run(box, 15 * SECOND);
    T_TRUE(g_str_has_prefix(say(box, TARGET_REPLICA, "CLUSTER REPLICATE %s", id_of(box, OTHER)),
                            "-ERR This replica may have the last copy"));

    T_STR_EQ(say(box, SOURCE, "CLUSTER FORGET %s", id_of(box, TARGET)), OK);
    box_run(box, 5 * SECOND);
    T_STR_EQ(say(box, SOURCE, "CLUSTER FORGET %s", id_of(box, TARGET_REPLICA)), OK);
    box_run(box, 5 * SECOND);
    T_TRUE(lists(box, TARGET_REPLICA, "{b}0"));
    box_free(box);
}

static void
test_a_forgotten_owner_without_replicas_lists_its_keys(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);

    set_keys(box, 2);
    T_STR_EQ(say(box, TARGET, "CLUSTER FORGET %s", id_of(box, SOURCE)), OK);
    box_run(box, 5 * SECOND);

    T_TRUE(lists(box, SOURCE, "{b}0") && lists(box, SOURCE, "{b}1"));
    box_free(box);
}

static const Test tests[] = {
    TEST(test_the_replica_takes_over),
    TEST(test_the_last_copy_stays_or_is_listed),
    TEST(test_a_forgotten_owner_without_replicas_lists_its_keys),
};

T_MAIN("move_new_shard", tests)
