/* Keys expire while they move one by one. */
#include "move_rig.h"

#define OK "+OK\r\n"

static OrrValue
stored_at_target(Box *box, const char *key)
{
    OrrValue value = {0};

    T_EQ(orr_keyspace_get(orr_node_keyspace(box->nodes[TARGET].node), SLOT_NUMBER,
                          orr_bytes_of_string(key), ORR_ANY_TIME, &value),
         ORR_OK);
    return value;
}

/* A target whose clock is a little behind would serve the hash. */
static void
test_a_hash_that_expires_on_its_way_stays_whole(void)
{
    Box *box = box_new(3, 1, (OrrSettings[]){orr_settings_default()});

    box->nodes[TARGET].config.settings.import_mode = true; /* It deletes no expired key. */
    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    for (int i = 0; i < 3000; i++) {
        g_autofree char *line = g_strdup_printf("HSET {b}h %d %01000d", i, i);

        T_STR_EQ(ask(box, SOURCE, line), ":1\r\n");
    }
    open_slot(box);
    box->byte_ns = 20;
    T_STR_EQ(box_ask(box, SOURCE, "PEXPIRE {b}h 10"), ":1\r\n");
    T_STR_EQ(migrate(box, "{b}h"), OK);

    T_EQ(stored_at_target(box, "{b}h").field_count, 3000);
    box_free(box);
}

static void
test_expired_keys_move_in_import_mode(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.import_mode = true;
    box = rig_of(&settings, 1);
    T_STR_EQ(ask(box, SOURCE, "SET {b}k v PX 1"), OK);
    open_slot(box);
    T_STR_EQ(box_command(box, SOURCE, "CLIENT IMPORT-SOURCE ON\r\nSTRLEN {b}k"), OK ":1\r\n");
    T_STR_EQ(migrate(box, "{b}k"), OK);

    T_EQ(stored_at_target(box, "{b}k").value.size, 1);
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_a_hash_that_expires_on_its_way_stays_whole),
    TEST(test_expired_keys_move_in_import_mode),
};

T_MAIN("move expiry", TESTS)
