/* MIGRATE to a server that is no member. The test is that server: it sees what the node sends,
 * and says what it likes. */
#include "box.h"
#include "check.h"

#include "data/rdb.h"
#include "node/commands/command.h"
#include "node/moves/migrate.h"

#define SERVER "MIGRATE 10.9.9.9 6379 "

static Box *
rig_with(const OrrSettings *settings)
{
    Box *box = box_new(1, 0, settings);

    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    T_STR_EQ(box_command(box, 0, "SET k v"), "+OK\r\n");
    return box;
}

static Box *
rig(void)
{
    OrrSettings settings = orr_settings_default();

    return rig_with(&settings);
}

/* What the node has sent since the last look. */
static GString *
take_sent(Box *box)
{
    GString *sent = box->called;

    box->called = g_string_new(NULL);
    return sent;
}

static void
expect_sent(Box *box, const char *text)
{
    GString *sent = take_sent(box);

    T_STR_EQ(sent->str, text);
    g_string_free(sent, true);
}

/* The server has all that was sent, and says this. */
static void
say(Box *box, const char *answer)
{
    T_EQ(box_call(box, 0, ORR_CALL_ROOM, ""), ORR_OK);
    T_EQ(box_call(box, 0, ORR_CALL_HEARD, answer), ORR_OK);
}

/* The value of a RESTORE that the node sends; it is whole. */
static OrrBytes
restored(const GString *sent)
{
    OrrRequestParser *parser = orr_request_parser_new(NULL);
    OrrRequest request = {.arg_count = 0};
    OrrBytes value = ORR_BYTES_EMPTY;

    T_EQ(orr_request_parse(parser, orr_bytes((uint8_t *)sent->str, sent->len), &request),
         ORR_OK);
    if (request.arg_count >= 4) {
        value = request.args[3];
        T_EQ(orr_rdb_verify(value), ORR_OK);
    }
    orr_request_parser_free(parser);
    return value;
}

/* A key is deleted when the server has said that it has it, and not before. */
static void
test_a_key_goes_when_it_has_arrived(void)
{
    Box *box = rig();
    GString *sent;

    T_STR_EQ(box_command(box, 0, SERVER "k 0 1000"), "");
    expect_sent(box, "<10.9.9.9:6379>");
    T_EQ(box_call(box, 0, ORR_CALL_UP, ""), ORR_OK);
    sent = take_sent(box);
    T_TRUE(g_str_has_prefix(sent->str, "*4\r\n$7\r\nRESTORE\r\n$1\r\nk\r\n$1\r\n0\r\n$13\r\n"));
    T_EQ(restored(sent).size, 13);
    T_EQ(box_view(box, 0).key_count, 1);

    say(box, "+OK\r\n");

    T_STR_EQ(box->reply->str, "+OK\r\n");
    expect_sent(box, "<closed>");
    T_EQ(box_view(box, 0).key_count, 0);
    g_string_free(sent, true);
    box_free(box);
}

/* Nothing of a key is sent to a server that does not take the password, or lacks the database.
 */
static void
test_nothing_is_sent_to_who_refuses_the_password(void)
{
    Box *box = rig();

    (void)box_command(box, 0, SERVER "k 3 1000 AUTH2 joe secret");
    (void)box_call(box, 0, ORR_CALL_UP, "");
    expect_sent(box, "<10.9.9.9:6379>*3\r\n$4\r\nAUTH\r\n$3\r\njoe\r\n$6\r\nsecret\r\n"
                     "*2\r\n$6\r\nSELECT\r\n$1\r\n3\r\n");
    say(box, "-WRONGPASS no\r\n-NOAUTH Authentication required.\r\n");
    expect_sent(box, "<closed>");
    T_STR_EQ(box->reply->str, "-ERR Target instance replied with error: WRONGPASS no\r\n");
    T_EQ(box_view(box, 0).key_count, 1);
    box_free(box);
}

/* A write to a key under way waits, and is done once the key has gone: neither is lost. */
static void
test_a_write_waits_for_the_answer(void)
{
    Box *box = rig();

    (void)box_command(box, 0, SERVER "k 0 1000");
    T_STR_EQ(box_command(box, 0, "APPEND k 1"), ":2\r\n"); /* nothing has been read yet */
    (void)box_call(box, 0, ORR_CALL_UP, "");
    T_STR_EQ(box_command(box, 0, "APPEND k 2"), "");
    T_STR_EQ(box_command(box, 0, "GET k"), "$2\r\nv1\r\n");
    g_string_truncate(box->reply, 0);
    say(box, "+OK\r\n");
    T_STR_EQ(box->reply->str, "+OK\r\n:1\r\n");
    T_STR_EQ(box_command(box, 0, "GET k"), "$1\r\n2\r\n");
    box_free(box);
}

/* Of several keys those go that the server took; the client hears why others did not. */
static void
test_keys_stand_for_themselves(void)
{
    Box *box = rig();

    T_STR_EQ(box_command(box, 0, "MSET {k}1 a {k}2 b {k}3 c"), "+OK\r\n");
    (void)box_command(box, 0, SERVER "\"\" 0 1000 REPLACE KEYS {k}1 {k}none {k}2 {k}3");
    (void)box_call(box, 0, ORR_CALL_UP, "");
    say(box, "+OK\r\n-BUSYKEY there");
    T_STR_EQ(box->reply->str, "");
    (void)box_call(box, 0, ORR_CALL_HEARD, " is one\r\n+OK\r\n");
    T_STR_EQ(box->reply->str,
             "-ERR Target instance replied with error: BUSYKEY there is one\r\n");
    T_STR_EQ(box_command(box, 0, "EXISTS {k}1 {k}3"), ":0\r\n");
    T_STR_EQ(box_command(box, 0, "GET {k}2"), "$1\r\nb\r\n");
    box_free(box);
}

/* A server that says nothing, or goes away, gets no key; its writers are let go. */
static void
test_a_server_that_is_silent_gets_nothing(void)
{
    static const char *const errors[] = {
        "-IOERR error or timeout writing to target instance\r\n",
        "-IOERR error or timeout reading to target instance\r\n+OK\r\n",
        "-IOERR error or timeout reading to target instance\r\n+OK\r\n",
    };

    for (int way = 0; way < 3; way++) {
        Box *box = rig();

        (void)box_command(box, 0, SERVER "k 0 300");
        if (way > 0) {
            (void)box_call(box, 0, ORR_CALL_UP, "");
            (void)box_command(box, 0, "SET k w");
        }
        if (way == 2) {
            (void)box_call(box, 0, ORR_CALL_DOWN, "");
        }
        box_run(box, 310 * ORR_NS_PER_MS);
        T_STR_EQ(box->reply->str, errors[way]);
        T_STR_EQ(box_command(box, 0, "GET k"), way > 0 ? "$1\r\nw\r\n" : "$1\r\nv\r\n");
        (void)box_call(box, 0, ORR_CALL_HEARD, "+OK\r\n"); /* too late */
        T_EQ(box_view(box, 0).key_count, 1);
        box_free(box);
    }
}

/* Whoever answers as no server of this kind does is not believed. */
static void
test_nonsense_is_no_answer(void)
{
    static const char *const nonsense[] = {"HTTP/1.1 400 Bad Request\r\n", ":1\r\n",
                                           "+OK\r\n+OK\r\n", "*1\r\n+OK\r\n"};

    for (size_t i = 0; i < G_N_ELEMENTS(nonsense); i++) {
        Box *box = rig();

        (void)box_command(box, 0, SERVER "k 0 300 COPY");
        (void)box_call(box, 0, ORR_CALL_UP, "");
        (void)box_call(box, 0, ORR_CALL_HEARD, nonsense[i]);
        T_TRUE(g_str_has_prefix(box->reply->str, "-IOERR "));
        T_EQ(box_view(box, 0).key_count, 1);
        box_free(box);
    }
}

/* A hash of many fields is read in several steps, and arrives whole; others are served. */
static void
test_a_large_hash_takes_several_steps(void)
{
    Box *box = rig();
    g_autofree char *value = g_strnfill(1000, 'x');
    GString *sent;
    uint64_t steps;

    for (int i = 0; i < 3000; i++) {
        g_autofree char *line = g_strdup_printf("HSET h field%d %s", i, value);

        (void)box_command(box, 0, line);
    }
    (void)box_command(box, 0, SERVER "h 0 1000");
    (void)box_call(box, 0, ORR_CALL_UP, "");
    steps = box->steps;
    T_STR_EQ(box_command(box, 0, "GET k"), "$1\r\nv\r\n");
    g_string_truncate(box->called, 0);
    for (size_t before = 1; before != box->called->len;) {
        before = box->called->len;
        box_run(box, ORR_NS_PER_MS);
        (void)box_call(box, 0, ORR_CALL_ROOM, "");
    }
    T_TRUE(box->steps - steps > 20);
    sent = take_sent(box);
    T_TRUE(restored(sent).size > 3000 * 1000);
    g_string_free(sent, true);
    g_string_truncate(box->reply, 0);
    say(box, "+OK\r\n");
    T_STR_EQ(box->reply->str, "+OK\r\n");
    T_EQ(box_view(box, 0).key_count, 1);
    box_free(box);
}

/* A node that gets the slot just now says MOVED, and takes the key when asked properly. */
static void
test_an_importing_node_is_asked_properly(void)
{
    Box *box = rig();
    GString *sent;

    (void)box_command(box, 0, SERVER "k 0 1000");
    (void)box_call(box, 0, ORR_CALL_UP, "");
    g_string_truncate(box->called, 0);
    say(box, "-MOVED 7629 10.9.9.8:6379\r\n");
    sent = take_sent(box);
    T_TRUE(g_str_has_prefix(sent->str, "*4\r\n$14\r\nRESTORE-ASKING\r\n"));
    g_string_free(sent, true);
    say(box, "+OK\r\n");
    T_STR_EQ(box->reply->str, "+OK\r\n");
    T_EQ(box_view(box, 0).key_count, 0);
    box_free(box);
}

/* An operator may forbid it, and no client can allow it again. */
static void
test_it_can_be_forbidden(void)
{
    OrrSettings settings = orr_settings_default();
    OrrSettings next;
    Box *box;

    settings.migrate_outside = false;
    next = settings;
    next.migrate_outside = true;
    T_TRUE(!orr_settings_may_become(&settings, &next));
    box = rig_with(&settings);
    T_TRUE(g_str_has_prefix(box_command(box, 0, SERVER "k 0 1000"), "-ERR the target is no "));
    expect_sent(box, "");
    box_free(box);
}

/* Passwords are seen by nobody else; a key may be called AUTH. */
static void
test_passwords_are_secrets(void)
{
    static const char *const words[] = {"migrate", "h",   "1", "",     "0",    "1", "copy",
                                        "AUTH2",   "joe", "x", "KEYS", "auth", "y"};
    OrrBytes args[G_N_ELEMENTS(words)];

    for (size_t i = 0; i < G_N_ELEMENTS(words); i++) {
        args[i] = orr_bytes_of_string(words[i]);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(words); i++) {
        T_EQ(orr_command_find(args[0])->is_secret(args, i), i == 8 || i == 9);
    }
}

static void
check_that_a_move_waits(bool copies)
{
    OrrSettings settings = orr_settings_default();
    Box *box = box_new(2, 0, &settings);
    g_autofree char *move = NULL;

    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    move = g_strdup_printf("CLUSTER MIGRATESLOTS SLOTSRANGE 7629 7629 NODE %.40s",
                           box_command(box, 1, "CLUSTER MYID") + 5);
    T_STR_EQ(box_command(box, 0, "SET k v"), "+OK\r\n");
    (void)box_command(box, 0, copies ? SERVER "k 0 60000 COPY" : SERVER "k 0 60000");
    T_EQ(box_call(box, 0, ORR_CALL_UP, ""), ORR_OK);
    T_STR_EQ(box_ask(box, 0, move), "+OK\r\n");
    box_run(box, 20 * ORR_NS_PER_S);
    T_EQ(box_owner(box, 7629), 0);

    say(box, "+OK\r\n");
    box_run(box, ORR_NS_PER_S);

    T_EQ(box_owner(box, 7629), 1);
    T_STR_EQ(box_command(box, 1, "EXISTS k"), copies ? ":1\r\n" : ":0\r\n");
    box_free(box);
}

static void
test_a_move_of_the_slot_waits_for_the_answer(void)
{
    check_that_a_move_waits(false);
    check_that_a_move_waits(true);
}

/* No key goes during CLIENT PAUSE. It goes afterwards, also if the time-out of MIGRATE has
 * passed or the server has hung up meanwhile. */
static void
test_a_key_stays_during_a_pause(void)
{
    for (int way = 0; way < 3; way++) {
        Box *box = rig();

        (void)box_command(box, 0, SERVER "k 0 300");
        T_EQ(box_call(box, 0, ORR_CALL_UP, ""), ORR_OK);
        T_STR_EQ(box_command(box, 0, "CLIENT PAUSE 1000 WRITE"), "+OK\r\n");

        say(box, "+OK\r\n");
        if (way == 1) {
            T_EQ(box_call(box, 0, ORR_CALL_DOWN, ""), ORR_OK);
        }
        box_run(box, 900 * ORR_NS_PER_MS);

        T_STR_EQ(box_command(box, 0, "GET k"), "$1\r\nv\r\n");
        g_string_truncate(box->reply, 0);
        if (way == 2) {
            (void)box_command(box, 0, "CLIENT UNPAUSE");
        }
        box_run(box, (way == 2 ? 1 : 101) * ORR_NS_PER_MS);
        T_STR_EQ(box->reply->str, way == 2 ? "+OK\r\n+OK\r\n" : "+OK\r\n");
        T_EQ(box_view(box, 0).key_count, 0);
        box_free(box);
    }
}

static const Test tests[] = {
    TEST(test_a_key_stays_during_a_pause),
    TEST(test_a_move_of_the_slot_waits_for_the_answer),
    TEST(test_a_key_goes_when_it_has_arrived),
    TEST(test_nothing_is_sent_to_who_refuses_the_password),
    TEST(test_a_write_waits_for_the_answer),
    TEST(test_keys_stand_for_themselves),
    TEST(test_a_server_that_is_silent_gets_nothing),
    TEST(test_nonsense_is_no_answer),
    TEST(test_a_large_hash_takes_several_steps),
    TEST(test_an_importing_node_is_asked_properly),
    TEST(test_it_can_be_forbidden),
    TEST(test_passwords_are_secrets),
};

T_MAIN("away", tests)
