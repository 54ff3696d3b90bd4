/* A cursor passes over no key that is there all the time. */
#include "connection_rig.h"

#include <orrery/slots.h>

/* Returns the cursor of an answer of SCAN or CLUSTERSCAN. The caller frees it. */
static char *
cursor_of(const char *reply)
{
    g_auto(GStrv) lines = g_strsplit(reply, "\r\n", 4);

    T_REQUIRE(reply[0] == '*');
    return g_strdup(lines[2]);
}

static void
replicate(Box *box, size_t index, size_t primary)
{
    char id[ORR_ID_HEX_SIZE + 1];
    g_autofree char *line = NULL;

    orr_id_format(&box->nodes[primary].config.id, id);
    line = g_strdup_printf("cluster replicate %s", id);
    T_STR_EQ(box_ask(box, index, line), "+OK\r\n");
    box_run(box, 5 * ORR_NS_PER_S);
}

static void
test_a_cursor_outlasts_an_emptied_keyspace(void)
{
    OrrSettings settings = fast();
    Box *box = box_ready(2, 1, &settings);
    g_autoptr(GString) seen = g_string_new(NULL);
    g_autofree char *cursor = NULL;
    g_autofree char *rest = NULL;
    unsigned missed = 0;

    for (int i = 0; i < 400; i++) {
        g_autofree char *line = g_strdup_printf("set {b}%d. 1", i);

        (void)say(box, 0, FIRST, line);
    }
    box_run(box, ORR_NS_PER_S);
    g_string_append(seen, box_ask(box, 2, "scan 0 count 200"));
    cursor = cursor_of(seen->str);
    T_REQUIRE(strcmp(cursor, "0") != 0);
    replicate(box, 2, 1);
    replicate(box, 2, 0);
    rest = g_strdup_printf("scan %s count 1000", cursor);
    g_string_append(seen, box_ask(box, 2, rest));

    for (int i = 0; i < 400; i++) {
        g_autofree char *key = g_strdup_printf("{b}%d.", i);

        missed += strstr(seen->str, key) == NULL;
    }
    T_EQ(missed, 0);
    box_free(box);
}

/* Node 2 is a member of the source. It deletes the key before it hears of the new owner. */
static void
test_clusterscan_stops_at_a_slot_that_is_handed_over(void)
{
    OrrSettings settings = fast();
    char id[ORR_ID_HEX_SIZE + 1];
    g_autofree char *first = NULL;
    g_autofree char *scan = NULL;
    g_autofree char *move = NULL;
    unsigned refusals = 0;
    Box *box;

    settings.replication = ORR_REPLICATION_LWW;
    settings.coordination = ORR_COORDINATION_RAFT;
    box = box_ready(2, 1, &settings);
    box_run(box, 5 * ORR_NS_PER_S);
    T_REQUIRE(orr_slot_of_key(orr_bytes_of_string("b")) == 3300);
    T_STR_EQ(box_ask(box, 0, "set b 1"), "+OK\r\n");
    first = cursor_of(box_ask(box, 2, "clusterscan 0 slot 3299"));
    scan = g_strdup_printf("clusterscan %s", first);
    orr_id_format(&box->nodes[1].config.id, id);
    move = g_strdup_printf("cluster migrateslots slotsrange 3300 3300 node %s", id);
    T_STR_EQ(box_ask(box, 0, move), "+OK\r\n");

    for (int i = 0; i < 2000; i++) {
        box_run(box, 100 * ORR_NS_PER_US);
        if (say(box, 2, FIRST + 2, "exists b")[0] == '-') {
            g_autofree char *next = cursor_of(say(box, 2, FIRST + 2, scan));
            g_autofree char *again = g_strdup_printf("clusterscan %s", next);

            T_REQUIRE(g_str_has_prefix(say(box, 2, FIRST + 2, again), "-MOVED 3300 "));
            refusals++;
        }
    }
    T_TRUE(refusals > 0);
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_a_cursor_outlasts_an_emptied_keyspace),
    TEST(test_clusterscan_stops_at_a_slot_that_is_handed_over),
};

T_MAIN("scan cursors", TESTS)
