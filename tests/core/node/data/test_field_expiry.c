/* Fields of hashes that expire by themselves: as Valkey 9.1 answers, and wherever the data
 * goes. */
#include "move_rig.h"

#include <orrery/slots.h>

/* The answer with spaces between its parts: "*2 :1 :-2". */
static char *
answer(Box *box, size_t index, const char *line)
{
    g_auto(GStrv) parts = g_strsplit(ask(box, index, line), "\r\n", -1);
    g_autofree char *text = g_strjoinv(" ", parts);

    return g_strdup(g_strchomp(text));
}

static void
expect(Box *box, size_t index, const char *line, const char *expected)
{
    g_autofree char *text = answer(box, index, line);

    if (strcmp(text, expected) != 0) {
        fprintf(stderr, "%s\n", line);
    }
    T_STR_EQ(text, expected);
}

#define NUMFIELDS                                                                              \
    "-ERR numfields should be greater than 0 and match the provided number of fields"
#define NO_INTEGER "-ERR value is not an integer or out of range"
#define WRONGTYPE "-WRONGTYPE Operation against a key holding the wrong kind of value"

static const char *const ANSWERS[][2] = {
    {"hset {b}h a 1 b 2 c 3 d 4", ":4"},
    {"hexpire {b}h 100 fields 3 a b x", "*3 :1 :1 :-2"},
    {"httl {b}h fields 4 a c x d", "*4 :100 :-1 :-2 :-1"},
    {"hexpire {b}h 200 nx fields 2 a c", "*2 :0 :1"},
    {"hexpire {b}h 50 xx fields 2 a d", "*2 :1 :0"},
    {"hexpire {b}h 60 gt fields 3 a b d", "*3 :1 :0 :0"},
    {"hexpire {b}h 55 lt fields 3 a b d", "*3 :1 :1 :1"},
    {"hexpire {b}h 0 gt fields 1 a", "*1 :0"},
    {"hexpire {b}h 0 fields 2 d d", "*2 :2 :-2"},
    {"hlen {b}h", ":3"},
    {"hpersist {b}h fields 3 a a d", "*3 :1 :-1 :-2"},
    {"hget {b}h a", "$1 1"},
    {"hpexpireat {b}h 1 fields 1 a", "*1 :2"},
    {"hexpireat {b}h 99999999999 fields 1 b", "*1 :1"},
    {"hexpiretime {b}h fields 2 b x", "*2 :99999999999 :-2"},
    {"hpexpireat {b}h 99999999999123 fields 1 b", "*1 :1"},
    {"hpexpiretime {b}h fields 1 b", "*1 :99999999999123"},
    {"hincrby {b}h b 5", ":7"},
    {"hpexpiretime {b}h fields 1 b", "*1 :99999999999123"},
    {"hset {b}h b 5", ":0"},
    {"hpexpiretime {b}h fields 1 b", "*1 :-1"},
    {"hgetex {b}h ex 100 fields 3 b x c", "*3 $1 5 $-1 $1 3"},
    {"httl {b}h fields 2 b c", "*2 :100 :100"},
    {"hgetex {b}h persist fields 1 b", "*1 $1 5"},
    {"hgetex {b}h fields 1 b", "*1 $1 5"},
    {"httl {b}h fields 2 b c", "*2 :-1 :100"},
    {"hgetex {b}h px 0 fields 1 b", "*1 $1 5"},
    {"hexists {b}h b", ":0"},
    {"hsetex {b}h keepttl fields 2 c 8 e 9", ":1"},
    {"httl {b}h fields 2 c e", "*2 :100 :-1"},
    {"hsetex {b}h fnx ex 10 fields 2 c 1 f 1", ":0"},
    {"hsetex {b}h fxx ex 10 fields 2 c 1 f 1", ":0"},
    {"hsetex {b}h ex 10 fxx fields 2 c 1 e 1", ":1"},
    {"httl {b}h fields 3 c e f", "*3 :10 :10 :-2"},
    {"hsetex {b}h nx fields 1 f 1", ":0"},
    {"hsetex {b}i xx fields 1 f 1", ":0"},
    {"hsetex {b}i fxx fields 1 f 1", ":0"},
    {"hsetex {b}i px 0 fields 1 f 1", ":1"},
    {"exists {b}i", ":0"},
    {"hsetex {b}h exat 1 fields 2 c 1 e 1", ":1"},
    {"exists {b}h", ":0"},
    {"hexpire {b}h 10 fields 1 a", "*1 :-2"},
    {"hgetex {b}h ex 10 fields 1 a", "*1 $-1"},
    {"set {b}s text", "+OK"},
    {"hexpire {b}s 10 fields 1 a", WRONGTYPE},
    {"httl {b}s fields 1 a", WRONGTYPE},
    {"hpersist {b}s fields 1 a", WRONGTYPE},
    {"hgetex {b}s ex 10 fields 1 a", WRONGTYPE},
    {"hsetex {b}s ex 10 fields 1 a 1", WRONGTYPE},
    {"hexpire {b}h -5 fields 1 a", "-ERR invalid expire time in 'hexpire' command"},
    {"hgetex {b}h px -5 fields 1 a", "-ERR invalid expire time in 'hgetex' command"},
    {"hsetex {b}h ex -1 fields 1 a 1", "-ERR invalid expire time in 'hsetex' command"},
    {"hexpire {b}h x fields 1 a", NO_INTEGER},
    {"hexpire {b}h 10 nx xx fields 1 a",
     "-ERR NX and XX, GT or LT options at the same time are not compatible"},
    {"hexpire {b}h 10 fields 2 a", NUMFIELDS},
    {"hexpire {b}h 10 fields 0 a", NUMFIELDS},
    {"hexpire {b}h 10 nx a b", "-ERR Unsupported option a"},
    {"hsetex {b}h ex 10 fields 1 a 1 b", NUMFIELDS},
    {"hsetex {b}h ex 10 px 10 fields 1 a 1", "-ERR syntax error"},
    {"hsetex {b}h ex fields 1 a 1", "-ERR syntax error"},
    {"hsetex {b}h fnx fxx fields 1 a 1", "-ERR syntax error"},
    {"hgetex {b}h keepttl fields 1 a", "-ERR syntax error"},
    {"httl {b}h fields 2 a", "-ERR syntax error"},
    {"httl {b}h fields x a", NO_INTEGER},
    {"hpersist {b}h fields 2 a", NUMFIELDS},
};

/* Each command says what Valkey says: numbers for fields, and what is wrong with the words. */
static void
test_answers_are_those_of_valkey(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);

    for (size_t i = 0; i < G_N_ELEMENTS(ANSWERS); i++) {
        expect(box, SOURCE, ANSWERS[i][0], ANSWERS[i][1]);
    }
    box_free(box);
}

/* A field whose time is over is gone for readers at once, and for good within a second; the
 * last one takes the key along. The replica has the same. */
static void
test_fields_go_in_time(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 1);
    g_autofree char *info = NULL;

    expect(box, SOURCE, "hset {b}h a 1 b 2 c 3", ":3");
    expect(box, SOURCE, "hpexpire {b}h 500 fields 2 a c", "*2 :1 :1");
    info = answer(box, SOURCE, "info keyspace");
    T_TRUE(strstr(info, "keys=1,expires=0,avg_ttl=0,keys_with_volatile_items=1") != NULL);
    box_run(box, 510 * ORR_NS_PER_MS);
    expect(box, SOURCE, "hget {b}h a", "$-1");
    expect(box, SOURCE, "hgetall {b}h", "*2 $1 b $1 2");
    expect(box, SOURCE, "hkeys {b}h", "*1 $1 b");
    expect(box, SOURCE, "hscan {b}h 0", "*2 $1 0 *2 $1 b $1 2");
    expect(box, SOURCE, "hstrlen {b}h c", ":0");
    expect(box, SOURCE, "hrandfield {b}h", "$1 b");
    expect(box, SOURCE, "hrandfield {b}h 5", "*1 $1 b");
    expect(box, SOURCE, "hrandfield {b}h -2", "*2 $1 b $1 b");
    expect(box, SOURCE, "hsetnx {b}h c new", ":1");
    expect(box, SOURCE, "httl {b}h fields 1 c", "*1 :-1");
    box_run(box, 2 * ORR_NS_PER_S);
    expect(box, SOURCE, "hlen {b}h", ":2");
    T_TRUE(orr_keyspace_digest(orr_node_keyspace(box->nodes[SOURCE].node)) ==
           orr_keyspace_digest(orr_node_keyspace(box->nodes[SOURCE_REPLICA].node)));
    expect(box, SOURCE, "hpexpire {b}h 100 fields 2 b c", "*2 :1 :1");
    box_run(box, 2 * ORR_NS_PER_S);
    expect(box, SOURCE, "exists {b}h", ":0");
    T_EQ(orr_keyspace_count(orr_node_keyspace(box->nodes[SOURCE].node)), 0);
    T_EQ(orr_keyspace_count(orr_node_keyspace(box->nodes[SOURCE_REPLICA].node)), 0);
    g_clear_pointer(&info, g_free);
    info = answer(box, SOURCE, "info stats");
    T_TRUE(strstr(info, " expired_fields:4 ") != NULL);
    box_free(box);
}

/* Among many thousand fields, those that are due go, and no others; at any size of the hash. */
static void
test_few_of_many_fields_go(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);
    char line[80];

    for (unsigned i = 0; i < 5000; i++) {
        snprintf(line, sizeof line, "hsetex {b}h px %u fields 1 f%u v",
                 i % 5 == 0 ? 20000 + i : 90000000, i);
        (void)ask(box, SOURCE, line);
    }
    expect(box, SOURCE, "hpersist {b}h fields 2 f5 f6", "*2 :1 :1");
    expect(box, SOURCE, "hlen {b}h", ":5000");
    box_run(box, 27 * ORR_NS_PER_S);
    expect(box, SOURCE, "hlen {b}h", ":4001");
    expect(box, SOURCE, "hexists {b}h f5", ":1");
    expect(box, SOURCE, "hexists {b}h f10", ":0");
    box_free(box);
}

/* It is known after a restart from log and snapshot, and to a replica that gets a full copy. */
static void
test_expiry_is_stored(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 1);

    for (unsigned with_save = 0; with_save < 2; with_save++) {
        expect(box, SOURCE, "hsetex {b}h exat 99999999999 fields 2 a 1 b 2", ":1");
        expect(box, SOURCE, "hexpireat {b}h 88888888888 fields 1 b", "*1 :1");
        if (with_save == 1) {
            expect(box, SOURCE, "save", "+OK");
        }
        box_run(box, 2 * ORR_NS_PER_S);
        box_kill(box, SOURCE);
        box_kill(box, SOURCE_REPLICA);
        box_wipe(box, SOURCE_REPLICA, true);
        box_boot(box, SOURCE);
        box_run(box, 10 * ORR_NS_PER_S);
        expect(box, SOURCE, "hexpiretime {b}h fields 2 a b", "*2 :99999999999 :88888888888");
        box_boot(box, SOURCE_REPLICA);
        box_run(box, 10 * ORR_NS_PER_S);
        T_EQ(orr_keyspace_count_expiring_fields(
                 orr_node_keyspace(box->nodes[SOURCE_REPLICA].node)),
             1);
        T_TRUE(orr_keyspace_digest(orr_node_keyspace(box->nodes[SOURCE].node)) ==
               orr_keyspace_digest(orr_node_keyspace(box->nodes[SOURCE_REPLICA].node)));
    }
    box_free(box);
}

static OrrSettings *
small_pieces(OrrSettings *settings)
{
    settings->piece_size = 1000; /* larger values are stored apart, and sent in pieces */
    return settings;
}

/* A hash takes the expiry of its fields along: to another node, another name, and through DUMP.
 */
static void
test_expiry_goes_along(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = rig_of(small_pieces(&settings), 0);
    g_autofree char *line = migrate_line(box, "{b}j");
    g_autofree char *dumped = NULL;
    g_autofree char *large = g_strnfill(5000, 'x');
    g_autofree char *set_large =
        g_strdup_printf("hsetex {b}h exat 77777777777 fields 1 c %s", large);
    OrrEvent request = {.type = ORR_EVENT_REQUEST};
    GString *restore = g_string_new("*4\r\n$7\r\nRESTORE\r\n$4\r\n{b}r\r\n$1\r\n0\r\n");

    expect(box, SOURCE, "hsetex {b}h exat 99999999999 fields 1 a 1", ":1");
    expect(box, SOURCE, "hset {b}h b 2", ":1");
    (void)ask(box, SOURCE, "dump {b}h");
    g_string_append_len(restore, box->reply->str, (gssize)box->reply->len);
    request.request.client = ++box->next_client;
    request.request.bytes = orr_bytes(restore->str, restore->len);
    g_string_truncate(box->reply, 0);
    {
        OrrEvent up = {.type = ORR_EVENT_LINK};

        up.link.state = ORR_LINK_CLIENT_UP;
        up.link.client = request.request.client;
        T_EQ(box_event(box, SOURCE, &up), ORR_OK);
    }
    T_EQ(box_event(box, SOURCE, &request), ORR_OK);
    T_STR_EQ(box->reply->str, "+OK\r\n");
    expect(box, SOURCE, "hexpiretime {b}r fields 2 a b", "*2 :99999999999 :-1");

    expect(box, SOURCE, set_large, ":1");
    expect(box, SOURCE, "copy {b}h {b}i", ":1");
    expect(box, SOURCE, "rename {b}i {b}j", "+OK");
    open_slot(box);
    T_STR_EQ(ask(box, SOURCE, line), "+OK\r\n");
    dumped = g_strdup(asking(box, TARGET, "hexpiretime {b}j fields 3 a b c"));
    T_STR_EQ(dumped, "*3\r\n:99999999999\r\n:-1\r\n:77777777777\r\n");
    g_string_free(restore, TRUE);
    box_free(box);
}

/* Where hashes are spread by field, each field has its expiry in its own slot. */
static void
test_spread_fields_expire(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_FIELD, 0);

    expect(box, SOURCE, "hset users {b}1 x {b}2 y", ":2");
    expect(box, SOURCE, "hpexpire users 500 fields 1 {b}1", "*1 :1");
    expect(box, TARGET, "hpexpire users 99000 fields 1 {b}2", "*1 :1");
    expect(box, OTHER, "httl users fields 1 {b}2", "*1 :99");
    box_run(box, 2 * ORR_NS_PER_S);
    expect(box, TARGET, "hget users {b}1", "$-1");
    expect(box, TARGET, "hget users {b}2", "$1 y");
    box_free(box);
}

/* While a node of the first release is a member, nobody lets fields expire; and one that comes
 * later gets no hash of which it would lose that. */
static void
test_an_old_node_loses_nothing(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 1);
    g_autofree char *line = migrate_line(box, "{b}h");
    g_autofree char *text = NULL;

    for (unsigned upgraded = 0; upgraded < 2; upgraded++) {
        box_kill(box, TARGET);
        box->nodes[TARGET].config.settings.bus_extensions = upgraded == 1;
        box_boot(box, TARGET);
        box_run(box, 10 * ORR_NS_PER_S);
        g_clear_pointer(&text, g_free);
        text = answer(box, SOURCE, "hsetex {b}h ex 1000 fields 1 a 1");
        T_TRUE(
            g_str_has_prefix(text, upgraded == 1 ? ":1" : "-ERR a node of this cluster is of"));
        expect(box, SOURCE, "hset {b}h b 2", upgraded == 1 ? ":0" : ":1");
    }
    box_kill(box, TARGET);
    box_kill(box, SOURCE_REPLICA);
    box_wipe(box, SOURCE_REPLICA, true);
    box->nodes[TARGET].config.settings.bus_extensions = false;
    box->nodes[SOURCE_REPLICA].config.settings.bus_extensions = false;
    box_boot(box, TARGET);
    box_boot(box, SOURCE_REPLICA);
    box_run(box, 10 * ORR_NS_PER_S);
    T_TRUE(box_traced(box, "sync-refused fields of hashes expire"));
    T_EQ(orr_keyspace_count(orr_node_keyspace(box->nodes[SOURCE_REPLICA].node)), 0);
    g_clear_pointer(&text, g_free);
    text = answer(box, SOURCE, line);
    T_TRUE(g_str_has_prefix(text, "-ERR fields of a hash expire, and the target"));
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_answers_are_those_of_valkey), TEST(test_fields_go_in_time),
    TEST(test_few_of_many_fields_go),       TEST(test_expiry_is_stored),
    TEST(test_expiry_goes_along),           TEST(test_spread_fields_expire),
    TEST(test_an_old_node_loses_nothing),
};

T_MAIN("field_expiry", TESTS)
