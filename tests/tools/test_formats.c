/* The JSON writer, the table printer and the reader of CLUSTER NODES, which all commands share.
 */
#include <math.h>

#include "check.h"
#include "cli/json.h"
#include "cli/table.h"
#include "protocol/node_line.h"

#define ID "07c37dfeb235213a872192d90877d0cd55635b91"

/* Commas stand between values and nowhere else, also after a text that ends with a bracket. */
static void
test_json_has_commas_between_values(void)
{
    g_autoptr(GString) json = cli_json_begin();

    cli_json_text(json, "text", "[");
    cli_json_array(json, "list");
    cli_json_object(json, NULL);
    cli_json_end_object(json);
    cli_json_bool(json, NULL, true);
    cli_json_text(json, NULL, NULL);
    cli_json_end_array(json);
    cli_json_texts(json, "none", NULL);
    cli_json_end_line(json);

    T_STR_EQ(json->str, "{\"text\":\"[\",\"list\":[{},true,null],\"none\":[]}\n");
}

/* Quotes, backslashes and control characters are escaped in names and in texts. */
static void
test_json_escapes_names_and_texts(void)
{
    g_autoptr(GString) json = g_string_new(NULL);

    cli_json_text(json, "a\"b", "\\ \n \x1f é");

    T_STR_EQ(json->str, "\"a\\\"b\":\"\\\\ \\u000a \\u001f é\"");
}

/* The greatest and least numbers keep all their digits, and an unknown number is null. */
static void
test_json_numbers_are_exact(void)
{
    g_autoptr(GString) json = g_string_new(NULL);

    cli_json_uint(json, NULL, UINT64_MAX);
    cli_json_int(json, NULL, INT64_MIN);
    cli_json_digest(json, NULL, 0xab);
    cli_json_real(json, NULL, "%.3f", 1.5);
    cli_json_real(json, NULL, "%.3f", NAN);

    T_STR_EQ(json->str,
             "18446744073709551615,-9223372036854775808,\"00000000000000ab\",1.500,null");
}

/* A column grows with its cells unless it has a width, and no line ends with blanks. */
static void
test_table_aligns_its_columns(void)
{
    static const CliColumn columns[] = {
        {"node", CLI_LEFT, 0, 0}, {"keys", CLI_RIGHT, 2, 5}, {"state", CLI_LEFT, 1, 9}};
    CliTable *table = cli_table_new(columns, G_N_ELEMENTS(columns));
    g_autoptr(GString) text = g_string_new(NULL);

    cli_table_add_titles(table);
    cli_table_add(table, "Zürich");
    cli_table_add(table, "%d", 1234567);
    cli_table_add(table, "ok");
    cli_table_add(table, "a");
    cli_table_add_line(table, "a heading that is long");
    cli_table_add(table, "b");
    cli_table_add(table, "%d", 7);
    cli_table_append(table, text);

    T_STR_EQ(text->str, "node     keys state\n"
                        "Zürich  1234567 ok\n"
                        "a\n"
                        "a heading that is long\n"
                        "b           7\n");
}

/* Every field of a primary's line is read, with its ranges and the slots that it is moving. */
static void
test_node_line_has_all_fields(void)
{
    g_autoptr(SimNodeLine) line =
        sim_node_line_new(ID " ::1:7001@17001,host-1,shard-id=ab myself,master,fail? - 0 5 4 "
                             "connected 0-5460 16383 [93-<-" ID "]\r");

    T_REQUIRE(line != NULL && line->ranges->len == 2 && line->open->len == 1);
    T_STR_EQ(line->id, ID);
    T_STR_EQ(line->address, "::1:7001");
    T_STR_EQ(line->ip, "::1");
    T_EQ(line->port, 7001);
    T_STR_EQ(line->host_name, "host-1");
    T_STR_EQ(line->primary, "");
    T_EQ(line->epoch, 4);
    T_TRUE(sim_node_line_has(line, "fail?") && !sim_node_line_has(line, "fail"));
    T_EQ(g_array_index(line->ranges, OrrSlotRange, 0).last, 5460);
    T_EQ(g_array_index(line->ranges, OrrSlotRange, 1).first, 16383);
    T_TRUE(g_array_index(line->open, SimOpenSlot, 0).importing);
    T_STR_EQ(g_array_index(line->open, SimOpenSlot, 0).peer, ID);
}

/* Short lines are left out. A range that is backwards or too high is named, and never used. */
static void
test_node_lines_survive_mistakes(void)
{
    g_autoptr(GPtrArray) lines = sim_node_lines_new(
        "vars currentEpoch 6\n" ID " :0@0,,tls-port=0 slave,noaddr " ID
        " 0 0 1 disconnected\n" ID " 10.0.0.1:1 master - 0 0 1 connected 1 9-5 2-16384 3- 4\n");

    T_REQUIRE(lines->len == 2);

    const SimNodeLine *replica = lines->pdata[0];
    const SimNodeLine *primary = lines->pdata[1];

    T_TRUE(replica->ip == NULL && replica->port == 0 && replica->host_name == NULL);
    T_STR_EQ(replica->primary, ID);
    T_FALSE(replica->lists_slots);
    T_STR_EQ(primary->bad_range, "9-5");
    T_EQ(primary->ranges_before_bad, 1);
    T_EQ(primary->ranges->len, 2);
}

static const Test TESTS[] = {
    TEST(test_json_has_commas_between_values), TEST(test_json_escapes_names_and_texts),
    TEST(test_json_numbers_are_exact),         TEST(test_table_aligns_its_columns),
    TEST(test_node_line_has_all_fields),       TEST(test_node_lines_survive_mistakes),
};

T_MAIN("formats", TESTS)
