/* A node fails while it moves or deletes the fields that a spread hash has in one slot. */
#include "move_rig.h"

#include <orrery/slots.h>

#define OK "+OK\r\n"
#define FIELDS 3000

static Box *
rig_with_hash(size_t replicas)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_FIELD, replicas);

    for (int i = 0; i < FIELDS; i += 10) {
        g_autoptr(GString) line = g_string_new("HSET {b}h");

        for (int k = i; k < i + 10; k++) {
            g_string_append_printf(line, " {b}%0400d v", k);
        }
        T_STR_EQ(ask(box, SOURCE, line->str), ":10\r\n");
    }
    box_run(box, 2 * ORR_NS_PER_S);
    return box;
}

static size_t
fields_at(const Box *box, size_t index, uint16_t slot)
{
    OrrValue hash;

    return orr_keyspace_get(orr_node_keyspace(box->nodes[index].node), slot,
                            orr_bytes_of_string("{b}h"), ORR_ANY_TIME, &hash) == ORR_OK
               ? hash.field_count
               : 0;
}

/* The successor of the source lacks the newest fields, so its hash seems older than the part
 * that has arrived. */
static void
interrupt_move(bool target_fails)
{
    Box *box = rig_with_hash(1);
    g_autofree char *line = migrate_line(box, "{b}h");

    open_slot(box);
    box_cut(box, SOURCE, SOURCE_REPLICA, true);
    for (int i = 0; i < 100; i++) {
        g_autofree char *field = g_strdup_printf("HSET {b}h {b}new%d v", i);

        T_STR_EQ(ask(box, SOURCE, field), ":1\r\n");
    }
    box->byte_ns = 100;
    (void)box_command(box, SOURCE, line);
    for (int i = 0; i < 2000 && fields_at(box, TARGET, SLOT_NUMBER) < 200; i++) {
        box_run(box, ORR_NS_PER_MS);
    }
    box_cut(box, SOURCE, TARGET, true);
    box_kill(box, SOURCE);
    box_run(box, 10 * ORR_NS_PER_MS);
    T_TRUE(fields_at(box, TARGET, SLOT_NUMBER) >= 200);
    T_TRUE(fields_at(box, TARGET, SLOT_NUMBER) < FIELDS);
    if (target_fails) {
        box_kill(box, TARGET);
        box->nodes[TARGET].refuses = false;
        box_boot(box, TARGET);
    }
    box_heal(box);
    box_run(box, 30 * ORR_NS_PER_S);

    T_STR_EQ(ask(box, SOURCE_REPLICA, "HLEN {b}h"), ":3000\r\n");
    box_free(box);
}

static void
test_an_incomplete_copy_replaces_nothing(void)
{
    interrupt_move(false);
    interrupt_move(true);
}

static void
test_a_replica_never_has_half_of_a_delete(void)
{
    Box *box = rig_with_hash(1);
    uint16_t other = orr_slot_of_key(orr_bytes_of_string("f"));
    size_t left;

    T_STR_EQ(ask(box, SOURCE, "HSET {b}h f v"), ":1\r\n");
    box_run(box, ORR_NS_PER_S);
    box->byte_ns = 100;
    (void)box_command(box, SOURCE, "DEL {b}h");
    left = FIELDS + 1;
    for (int i = 0; i < 5000 && left == FIELDS + 1; i++) {
        box_run(box, ORR_NS_PER_MS);
        left =
            fields_at(box, SOURCE_REPLICA, SLOT_NUMBER) + fields_at(box, SOURCE_REPLICA, other);
    }

    T_EQ(left, 0);
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_an_incomplete_copy_replaces_nothing),
    TEST(test_a_replica_never_has_half_of_a_delete),
};

T_MAIN("moves of spread hashes", TESTS)
