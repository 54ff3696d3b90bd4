/* Short commands that change a large string: how much they write, and in how many steps. */
#include "box.h"
#include "check.h"

#define CLIENT UINT64_C(900)

static Box *
boot(OrrReplicationMode replication, size_t replicas)
{
    OrrSettings settings = orr_settings_default();
    OrrEvent up = {.type = ORR_EVENT_LINK,
                   .link = {.state = ORR_LINK_CLIENT_UP, .client = CLIENT}};
    Box *box;

    settings.replication = replication;
    settings.node_timeout_ns = 5 * ORR_NS_PER_S;
    box = box_new(1, replicas, &settings);
    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    T_EQ(box_event(box, 0, &up), ORR_OK);
    return box;
}

/* Returns the answers of one step. An empty request lets a pipeline go on. */
static const char *
step(Box *box, const char *request)
{
    OrrEvent event = {.type = ORR_EVENT_REQUEST,
                      .request = {.client = CLIENT, .bytes = orr_bytes_of_string(request)}};

    g_string_truncate(box->reply, 0);
    T_EQ(box_event(box, 0, &event), ORR_OK);
    return box->reply->str;
}

/* Returns the answer of EXEC. */
static const char *
repeat_in_transaction(Box *box, const char *request, unsigned count)
{
    T_STR_EQ(step(box, "MULTI\r\n"), "+OK\r\n");
    while (count-- > 0) {
        T_STR_EQ(step(box, request), "+QUEUED\r\n");
    }
    return step(box, "EXEC\r\n");
}

/* BITFIELD sends a replica its fields, and not the megabytes between them. Later fields see the
 * earlier ones, and a command that changes nothing writes nothing. */
static void
test_distant_bit_fields_are_written_apart(void)
{
    Box *box = boot(ORR_REPLICATION_ASYNC, 1);
    uint64_t offset = box_view(box, 0).offset;

    T_STR_EQ(step(box, "BITFIELD a SET u8 0 7 INCRBY u16 #4000000 300 INCRBY u4 4 1 GET u8 0 "
                       "SET i64 77 -2 OVERFLOW FAIL INCRBY u8 #9000000 256\r\n"),
             "*6\r\n:0\r\n:300\r\n:8\r\n:8\r\n:0\r\n$-1\r\n");
    T_TRUE(box_view(box, 0).offset - offset < 1000);
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(box_command(box, 1,
                         "READONLY\r\nBITFIELD_RO a GET u8 0 GET u16 #4000000 GET i64 77\r\n"
                         "STRLEN a"),
             "+OK\r\n*3\r\n:8\r\n:300\r\n:-2\r\n:9000001\r\n");

    offset = box_view(box, 0).offset;
    T_STR_EQ(step(box, "BITFIELD a SET u8 0 8 SET u16 #4000000 300\r\n"),
             "*2\r\n:8\r\n:300\r\n");
    T_TRUE(box_view(box, 0).offset == offset);
    box_free(box);
}

/* Each of these fields counts for the size of a transaction. A paranoid build stops if an
 * accepted transaction does not fit one record. */
static void
test_distant_bit_fields_count_in_a_transaction(void)
{
    const char *request = "BITFIELD a INCRBY u8 0 1 INCRBY u8 #99999 1 INCRBY u8 #199999 1\r\n";
    Box *box = boot(ORR_REPLICATION_ASYNC, 0);

    T_STR_EQ(step(box, "SET a x\r\n"), "+OK\r\n");
    T_TRUE(g_str_has_prefix(repeat_in_transaction(box, request, 4000), "*4000\r\n"));
    T_TRUE(g_str_has_prefix(repeat_in_transaction(box, request, 20000), "-EXECABORT"));
    box_free(box);
}

/* Each of these SETBITs writes its whole string again. The node ends its step before they have
 * written more than a few megabytes, and runs the rest later. */
static void
test_a_pipeline_writes_little_in_one_step(void)
{
    static const OrrReplicationMode KINDS[] = {ORR_REPLICATION_ASYNC, ORR_REPLICATION_LWW};
    g_autoptr(GString) pipeline = g_string_new("SETBIT a 480000 1\r\n");

    for (unsigned i = 0; i < 200; i++) {
        g_string_append_printf(pipeline, "SETBIT a %u 1\r\n", i);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(KINDS); i++) {
        Box *box = boot(KINDS[i], 0);

        T_TRUE(strlen(step(box, pipeline->str)) < 50 * strlen(":0\r\n"));
        for (unsigned turn = 0; turn < 10; turn++) {
            (void)step(box, "");
        }
        T_STR_EQ(step(box, "BITCOUNT a\r\n"), ":201\r\n");
        box_free(box);
    }
}

/* A transaction runs in one step, so lww refuses one that would write too much. */
static void
test_lww_limits_what_a_transaction_rewrites(void)
{
    Box *box = boot(ORR_REPLICATION_LWW, 0);

    T_STR_EQ(step(box, "SETRANGE a 2000000 x\r\n"), ":2000001\r\n");
    T_TRUE(strstr(repeat_in_transaction(box, "SETBIT a 1 1\r\n", 140), "256 MiB") != NULL);
    T_STR_EQ(step(box, "GETBIT a 1\r\n"), ":0\r\n");
    T_TRUE(g_str_has_prefix(repeat_in_transaction(box, "SETBIT a 1 1\r\n", 130), "*130\r\n"));
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_distant_bit_fields_are_written_apart),
    TEST(test_distant_bit_fields_count_in_a_transaction),
    TEST(test_a_pipeline_writes_little_in_one_step),
    TEST(test_lww_limits_what_a_transaction_rewrites),
};

T_MAIN("rewrites", TESTS)
