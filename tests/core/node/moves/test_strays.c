/* Keys of slots that their shard does not own. */
#include "node/internal.h"
#include "range_rig.h"

static void
restart(Box *box, size_t index)
{
    box_kill(box, index);
    box_boot(box, index);
    box_run(box, 3 * SECOND);
}

/* A replica that has missed a move deletes the moved keys when it becomes primary. It lists
 * them, because an operator who takes a slot without its keys leaves the same map. */
static void
test_a_successor_deletes_moved_keys(void)
{
    Box *box = rig();

    set_keys(box, 3);
    box_run(box, SECOND);
    lose_contact(box, SOURCE_REPLICA);
    start(box, 0);
    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);

    box_kill(box, SOURCE);
    regain_contact(box, SOURCE_REPLICA);
    box_run(box, 5 * SECOND);

    T_EQ(box_owner(box, 5000), SOURCE_REPLICA);
    T_EQ(box_view(box, SOURCE_REPLICA).key_count, 0);
    T_EQ(box_view(box, SOURCE_REPLICA).writes_dropped, 3);
    T_EQ(box_view(box, TARGET).key_count, 3);
    box_free(box);
}

/* An operator gives a slot of a dead node away. The node lists the keys when it starts again,
 * and a power cut does not bring them back. */
static void
test_a_restarted_node_lists_the_keys_of_a_lost_slot(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);

    set_keys(box, 3);
    box_run(box, 2 * SECOND);
    box_kill(box, SOURCE);
    box_run(box, 8 * SECOND);
    T_STR_EQ(setslot(box, TARGET, "NODE", TARGET), OK);

    box_boot(box, SOURCE);
    for (int i = 0; i < 1000 && box_view(box, SOURCE).key_count > 0; i++) {
        box_run(box, 10 * MS);
    }
    T_EQ(box_view(box, SOURCE).writes_dropped, 3);

    box_run(box, 10 * MS);
    box_cut_power(box, SOURCE);
    box_boot(box, SOURCE);
    T_EQ(box_view(box, SOURCE).key_count, 0);
    box_free(box);
}

static Box *
rig_called_off(void)
{
    Box *box = rig();

    T_STR_EQ(setslot(box, TARGET, "IMPORTING", SOURCE), OK);
    T_STR_EQ(asking(box, TARGET, "SET {b}0 value0"), OK);
    T_STR_EQ(setslot(box, TARGET, "STABLE", -1), OK);
    box_run(box, SECOND);
    return box;
}

/* The keys of a move that was called off survive a restart and a failover, so that a tool can
 * finish the move. */
static void
test_the_only_copy_stays(void)
{
    Box *box = rig_called_off();

    restart(box, TARGET);
    box_kill(box, TARGET);
    box_run(box, 3 * SECOND);

    T_STR_EQ(setslot(box, TARGET_REPLICA, "IMPORTING", SOURCE), OK);
    box_run(box, SECOND);
    T_STR_EQ(asking(box, TARGET_REPLICA, "GET {b}0"), "$6\r\nvalue0\r\n");
    box_free(box);
}

/* A move of the whole range replaces such keys, and the ledger lists them. */
static void
test_a_replaced_copy_is_listed(void)
{
    Box *box = rig_called_off();

    start(box, 0);
    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);

    T_TRUE(strstr(ask(box, TARGET, "CLUSTER LEDGER"), "{b}0") != NULL);
    box_free(box);
}

/* A replica misses the end of an import. Were the slot to go back meanwhile, that replica would
 * resume the import as primary, with stale keys. */
static void
test_a_slot_stays_while_a_replica_thinks_it_open(void)
{
    Box *box = rig();
    g_autofree char *back = g_strdup_printf(
        "CLUSTER MIGRATESLOTS SLOTSRANGE " SLOT " " SLOT " NODE %s", id_of(box, SOURCE));

    set_keys(box, 1);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0"), OK);
    lose_contact(box, TARGET_REPLICA);
    T_STR_EQ(setslot(box, TARGET, "NODE", TARGET), OK);
    box_run(box, SECOND);

    T_TRUE(strstr(ask(box, TARGET, back), "has missed the end of a move") != NULL);

    regain_contact(box, TARGET_REPLICA);
    lose_contact(box, TARGET_REPLICA);
    T_STR_EQ(ask(box, TARGET, back), OK);
    box_run(box, SECOND);
    T_EQ(box_owner(box, SLOT_NUMBER), SOURCE);
    box_free(box);
}

/* The keys that DELSLOTS has left do not pass for imported ones. */
static void
test_a_slot_that_was_given_up_is_not_imported(void)
{
    Box *box = rig();

    set_keys(box, 1);
    T_STR_EQ(ask(box, SOURCE, "CLUSTER DELSLOTS " SLOT), OK);

    T_TRUE(strstr(setslot(box, SOURCE, "IMPORTING", TARGET), "has no owner") != NULL);
    box_free(box);
}

/* A cache has missed that its slot was away, and only hears that it has the slot again. It does
 * not serve its old keys. */
static void
test_a_cache_gets_its_slots_back_empty(void)
{
    OrrSettings settings = orr_settings_default();
    OrrSlotsRecord claim = {.version = 10, .range = {SLOT_NUMBER, SLOT_NUMBER}};
    Box *box;

    settings.replication = ORR_REPLICATION_CACHE;
    box = rig_of(&settings, 0);
    set_keys(box, 1);

    claim.shard = box->nodes[SOURCE].config.shard;
    (void)orr_slotmap_claim(box->nodes[TARGET].node->context.slotmap, &claim);
    box_run(box, 5 * SECOND);

    T_STR_EQ(ask(box, SOURCE, "GET {b}0"), "$-1\r\n");
    box_free(box);
}

static const Test tests[] = {
    TEST(test_a_successor_deletes_moved_keys),
    TEST(test_a_restarted_node_lists_the_keys_of_a_lost_slot),
    TEST(test_the_only_copy_stays),
    TEST(test_a_replaced_copy_is_listed),
    TEST(test_a_slot_stays_while_a_replica_thinks_it_open),
    TEST(test_a_slot_that_was_given_up_is_not_imported),
    TEST(test_a_cache_gets_its_slots_back_empty),
};

T_MAIN("stray keys", tests)
