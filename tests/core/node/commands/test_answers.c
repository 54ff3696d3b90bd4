/* What Valkey 9.1 answers beyond Redis 7.0 where it needs a whole node: filters of connections,
 * figures of slots, and its commands within transactions. */
#include "box.h"
#include "check.h"

#include "node/internal.h"

#include <orrery/slots.h>

static void
connect(Box *box, size_t index, uint64_t client)
{
    OrrEvent up = {.type = ORR_EVENT_LINK};

    up.link.state = ORR_LINK_CLIENT_UP;
    up.link.client = client;
    up.link.peer = orr_address_v4(10, 9, 0, (uint8_t)client, (uint16_t)(40000 + client), 0);
    up.link.local = box->nodes[index].address;
    T_EQ(box_event(box, index, &up), ORR_OK);
}

/* What a connection says, and all that is heard at once. */
static const char *
say(Box *box, size_t index, uint64_t client, const char *line)
{
    g_autofree char *text = g_strconcat(line, "\r\n", NULL);
    OrrEvent request = {.type = ORR_EVENT_REQUEST};

    g_string_truncate(box->reply, 0);
    request.request.client = client;
    request.request.bytes = orr_bytes_of_string(text);
    T_EQ(box_event(box, index, &request), ORR_OK);
    return box->reply->str;
}

static Box *
box_of(size_t primaries, size_t replicas, const OrrSettings *settings)
{
    Box *box = box_new(primaries, replicas, settings);

    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    return box;
}

static Box *
box_ready(size_t primaries, size_t replicas)
{
    OrrSettings settings = orr_settings_default();

    return box_of(primaries, replicas, &settings);
}

/* Numbers of the connections that CLIENT LIST shows with these filters: "1 3 ". */
static char *
listed(Box *box, const char *filters)
{
    g_autofree char *line = g_strconcat("client list ", filters, NULL);
    g_auto(GStrv) lines = g_strsplit(say(box, 0, 1, line), "\n", -1);
    GString *ids = g_string_new(NULL);

    for (char **at = lines; *at != NULL; at++) {
        if (g_str_has_prefix(*at, "id=")) {
            g_string_append_len(ids, *at + 3, strchr(*at, ' ') - *at - 2);
        }
    }
    return g_string_free(ids, FALSE);
}

/* Three connections: 1 asks; 2 is called "worker", of a library, and older; 3 has said MULTI.
 */
static Box *
three_connections(void)
{
    Box *box = box_ready(1, 0);

    connect(box, 0, 2);
    T_STR_EQ(say(box, 0, 2, "client setname worker"), "+OK\r\n");
    T_STR_EQ(say(box, 0, 2, "client setinfo lib-name jedis"), "+OK\r\n");
    T_STR_EQ(say(box, 0, 2, "client setinfo lib-ver 5.1"), "+OK\r\n");
    box_run(box, 10 * ORR_NS_PER_S);
    connect(box, 0, 1);
    connect(box, 0, 3);
    T_STR_EQ(say(box, 0, 3, "multi"), "+OK\r\n");
    return box;
}

/* Each filter tells connections apart, all of a call must hold, and NOT- turns one round. */
static void
test_connections_are_filtered(void)
{
    static const char *const LISTS[][2] = {
        {"id 1 3", "1 3 "},
        {"id 1 id 2", "1 2 "},
        {"not-id 1 3", "2 "},
        {"skipme yes", "2 3 "},
        {"skipme no type normal user default db 0", "1 2 3 "},
        {"not-type normal", ""},
        {"type primary", ""},
        {"not-user default", ""},
        {"name worker", "2 "},
        {"not-name worker", "1 3 "},
        {"lib-name jedis lib-ver 5.1", "2 "},
        {"not-lib-name jedis", "1 3 "},
        {"lib-name jedis not-lib-ver 5.1", ""},
        {"maxage 5", "2 "},
        {"idle 5", "2 "},
        {"idle 50", ""},
        {"flags x", "3 "},
        {"flags N", "1 2 "},
        {"not-flags x skipme yes", "2 "},
        {"addr 10.9.0.2:40002", "2 "},
        {"not-addr 10.9.0.2:40002", "1 3 "},
        {"laddr 10.0.0.1:7000", "1 2 3 "},
        {"ip 10.9.0.3", "3 "},
        {"not-ip 10.9.0.3 id 1 3", "1 "},
        {"capa r", ""},
        {"not-capa r", "1 2 3 "},
    };
    static const char *const ERRORS[][2] = {
        {"id 1 -100 3", "-ERR client-id should be greater than 0\r\n"},
        {"flags NZ", "-ERR Unknown flags found in the provided filter: NZ\r\n"},
        {"not-flags Q", "-ERR Unknown flags found in the NOT-FLAGS filter: Q\r\n"},
        {"capa x", "-ERR Unknown capa found in the provided filter: x\r\n"},
        {"maxage 0", "-ERR maxage should be greater than 0\r\n"},
        {"idle x", "-ERR idle is not an integer or out of range\r\n"},
        {"db 1", "-ERR DB number should be between 0 and 0\r\n"},
        {"user nobody", "-ERR No such user 'nobody'\r\n"},
        {"not-type x", "-ERR Unknown client type 'x'\r\n"},
        {"not-idle 5", "-ERR syntax error\r\n"},
        {"id 1 name", "-ERR syntax error\r\n"},
    };
    Box *box = three_connections();

    for (size_t i = 0; i < G_N_ELEMENTS(LISTS); i++) {
        g_autofree char *ids = listed(box, LISTS[i][0]);

        if (strcmp(ids, LISTS[i][1]) != 0) {
            fprintf(stderr, "client list %s\n", LISTS[i][0]);
        }
        T_STR_EQ(ids, LISTS[i][1]);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(ERRORS); i++) {
        g_autofree char *line = g_strconcat("client list ", ERRORS[i][0], NULL);

        T_STR_EQ(say(box, 0, 1, line), ERRORS[i][1]);
    }
    T_STR_EQ(say(box, 0, 1, "client kill name nobody flags N"), ":0\r\n");
    T_STR_EQ(say(box, 0, 1, "client kill not-id 3 maxage 5"), ":1\r\n");
    T_STR_EQ(say(box, 0, 1, "client kill type normal"), ":1\r\n"); /* not who asks */
    box_free(box);
}

#define SLOT(keys, bytes)                                                                      \
    "*4\r\n$9\r\nkey-count\r\n:" keys "\r\n$12\r\nmemory-bytes\r\n:" bytes "\r\n"

/* SLOT-STATS counts the keys of slots that are this shard's, by number or by how many. */
static void
test_slots_tell_their_keys(void)
{
    static const char *const REPLIES[][2] = {
        {"slotsrange 3299 3300",
         "*2\r\n*2\r\n:3299\r\n" SLOT("0", "0") "*2\r\n:3300\r\n" SLOT("2", "64")},
        {"slotsrange 8191 8193", "*1\r\n*2\r\n:8191\r\n" SLOT("0", "0")},
        {"slotsrange 9000 9100", "*0\r\n"},
        {"orderby key-count limit 2",
         "*2\r\n*2\r\n:3300\r\n" SLOT("2", "64") "*2\r\n:0\r\n" SLOT("0", "0")},
        {"orderby key-count asc limit 1", "*1\r\n*2\r\n:0\r\n" SLOT("0", "0")},
        {"orderby cpu-usec", "-ERR Unrecognized sort metric for ORDERBY.\r\n"},
        {"orderby key-count limit 0",
         "-ERR Limit has to lie in between 1 and 16384 (maximum number of slots).\r\n"},
        {"orderby key-count asc desc",
         "-ERR Multiple filters of the same type are disallowed.\r\n"},
        {"orderby key-count limit", "-ERR syntax error\r\n"},
        {"slotsrange 5 4", "-ERR Start slot number 5 is greater than end slot number 4\r\n"},
        {"slotsrange 0 16384", "-ERR Invalid or out of range slot\r\n"},
        {"slotsrange", "-ERR wrong number of arguments for 'cluster|slot-stats' command\r\n"},
    };
    Box *box = box_ready(2, 0);

    connect(box, 0, 1);
    (void)say(box, 0, 1, "msetex 2 {b}1 a {b}2 b");
    for (size_t i = 0; i < G_N_ELEMENTS(REPLIES); i++) {
        g_autofree char *line = g_strconcat("cluster slot-stats ", REPLIES[i][0], NULL);

        T_STR_EQ(say(box, 0, 1, line), REPLIES[i][1]);
    }
    box_free(box);
}

/* With `slot-stats` on, commands count for the slot of their keys: what they send, and what
 * they are answered; a transaction as a whole. */
static void
test_slots_tell_their_traffic(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.slot_stats = true;
    box = box_of(1, 0, &settings);
    connect(box, 0, 1);
    (void)say(box, 0, 1, "set key value");
    (void)say(box, 0, 1, "info");
    T_TRUE(strstr(say(box, 0, 1, "cluster slot-stats slotsrange 12539 12539"),
                  "$16\r\nnetwork-bytes-in\r\n:33\r\n$17\r\nnetwork-bytes-out\r\n:5\r\n") !=
           NULL);
    (void)say(box, 0, 1, "*2\r\n$3\r\nget\r\n$3\r\nkey\r\n*2\r\n$3\r\nget\r\n$3\r\nkey");
    T_TRUE(strstr(say(box, 0, 1, "cluster slot-stats slotsrange 12539 12539"),
                  "$16\r\nnetwork-bytes-in\r\n:77\r\n$17\r\nnetwork-bytes-out\r\n:27\r\n") !=
           NULL);
    (void)say(box, 0, 1, "config resetstat");
    (void)say(box, 0, 1, "multi");
    (void)say(box, 0, 1, "set key value");
    (void)say(box, 0, 1, "exec");
    T_TRUE(strstr(say(box, 0, 1, "cluster slot-stats orderby network-bytes-in limit 1"),
                  "$16\r\nnetwork-bytes-in\r\n:62\r\n") != NULL);
    (void)say(box, 0, 1, "cluster delslots 12539");
    (void)say(box, 0, 1, "cluster addslots 12539");
    while (box->reply->len == 0) {
        box_run(box, ORR_NS_PER_MS);
    }
    T_TRUE(strstr(say(box, 0, 1, "cluster slot-stats slotsrange 12539 12539"),
                  "$16\r\nnetwork-bytes-in\r\n:0\r\n") != NULL);
    box_free(box);
}

/* A range of bits may have no end, and a wrong one is refused whether or not there is the key,
 * as in Valkey. */
static void
test_ranges_of_bits(void)
{
    Box *box = box_ready(1, 0);

    connect(box, 0, 1);
    (void)say(box, 0, 1, "set s foobar");
    T_STR_EQ(say(box, 0, 1, "bitcount s 1"), ":22\r\n");
    T_STR_EQ(say(box, 0, 1, "bitcount s -1"), ":4\r\n");
    T_STR_EQ(say(box, 0, 1, "bitcount none a b"),
             "-ERR value is not an integer or out of range\r\n");
    T_STR_EQ(say(box, 0, 1, "bitcount none 0 1 hello"), "-ERR syntax error\r\n");
    T_STR_EQ(say(box, 0, 1, "bitpos none 0 1 hello"),
             "-ERR value is not an integer or out of range\r\n");
    T_STR_EQ(say(box, 0, 1, "bitpos none 0"), ":0\r\n");
    box_free(box);
}

/* Commands that count their keys, or look before they write, run within MULTI like others, go
 * where their keys are, and reach the replica. */
static void
test_new_commands_work_in_transactions(void)
{
    Box *box = box_ready(2, 1);

    connect(box, 0, 1);
    T_STR_EQ(say(box, 0, 1, "multi"), "+OK\r\n");
    T_STR_EQ(say(box, 0, 1, "msetex 2 {b}1 a {b}2 b ex 100"), "+QUEUED\r\n");
    T_STR_EQ(say(box, 0, 1, "set {b}1 c ifeq a get"), "+QUEUED\r\n");
    T_STR_EQ(say(box, 0, 1, "delifeq {b}2 b"), "+QUEUED\r\n");
    T_STR_EQ(say(box, 0, 1, "hset {b}h f 1 g 2"), "+QUEUED\r\n");
    T_STR_EQ(say(box, 0, 1, "hgetdel {b}h fields 1 f"), "+QUEUED\r\n");
    (void)say(box, 0, 1, "exec");
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(box->reply->str, "*5\r\n:1\r\n$1\r\na\r\n:1\r\n:2\r\n*1\r\n$1\r\n1\r\n");
    T_EQ(box_view(box, 0).key_count, 2);
    T_EQ(box_view(box, 2).key_count, 2);

    T_TRUE(g_str_has_prefix(say(box, 0, 1, "msetex 1 foo x"), "-MOVED 12182 "));
    T_STR_EQ(say(box, 0, 1, "msetex 2 {b}1 x foo x"),
             "-CROSSSLOT Keys in request don't hash to the same slot\r\n");
    box_free(box);
}

/* SETSLOT waits for a silent replica only as long as its TIMEOUT says. */
static void
test_setslot_has_a_timeout(void)
{
    Box *box = box_ready(2, 1);
    OrrId target = box_view(box, 1).id;
    char id[ORR_ID_HEX_SIZE + 1];
    g_autofree char *line = NULL;

    orr_id_format(&target, id);
    line = g_strdup_printf("cluster setslot 0 migrating %s timeout 100", id);
    connect(box, 0, 1);
    box_cut(box, 0, 2, true);

    T_STR_EQ(say(box, 0, 1, line), "");
    box_run(box, 300 * ORR_NS_PER_MS);

    T_TRUE(box->reply->str[0] == '-');
    box_free(box);
}

/* A peer is two links: to it, and from it. */
static void
test_links_go_both_ways(void)
{
    Box *box = box_ready(2, 1);
    g_auto(GStrv) to = NULL;
    g_auto(GStrv) from = NULL;

    connect(box, 0, 1);
    T_TRUE(g_str_has_prefix(say(box, 0, 1, "cluster links"), "*6\r\n"));
    to = g_strsplit(box->reply->str, "$9\r\ndirection\r\n$2\r\nto\r\n", -1);
    from = g_strsplit(box->reply->str, "$9\r\ndirection\r\n$4\r\nfrom\r\n", -1);
    T_EQ(g_strv_length(to), 4);
    T_EQ(g_strv_length(from), 4);
    box_free(box);
}

/* A connection may watch as many keys as it likes, and each of them counts. */
static void
test_many_keys_are_watched(void)
{
    Box *box = box_ready(1, 0);

    connect(box, 0, 1);
    connect(box, 0, 2);
    for (int round = 0; round < 2; round++) {
        for (int i = 0; i < 6000; i++) {
            char line[32];

            snprintf(line, sizeof line, "watch {b}%d", i);
            T_STR_EQ(say(box, 0, 1, line), "+OK\r\n");
        }
        if (round == 0) {
            (void)say(box, 0, 2, "set {b}5999 x");
        }
        T_STR_EQ(say(box, 0, 1, "multi"), "+OK\r\n");
        T_STR_EQ(say(box, 0, 1, "exec"), round == 0 ? "*-1\r\n" : "*0\r\n");
    }
    box_free(box);
}

/* COMMANDLOG keeps commands with much to say apart from those with much to hear. */
static void
test_large_words_are_logged(void)
{
    OrrSettings settings = orr_settings_default();
    g_autofree char *value = g_strnfill(100, 'x');
    g_autofree char *set = g_strconcat("set k ", value, NULL);
    Box *box;

    settings.request_log_size = 128; /* *3 $3 set $1 k $100 xxx... */
    settings.reply_log_size = 108;
    settings.request_log_max = 2;
    box = box_of(1, 0, &settings);
    connect(box, 0, 1);
    T_STR_EQ(say(box, 0, 1, set), "+OK\r\n");
    T_STR_EQ(say(box, 0, 1, "commandlog len large-request"), ":1\r\n");
    T_STR_EQ(say(box, 0, 1, "commandlog len large-reply"), ":0\r\n");
    (void)say(box, 0, 1, "get k");
    T_STR_EQ(say(box, 0, 1, "commandlog len large-reply"), ":1\r\n");
    T_TRUE(strstr(say(box, 0, 1, "commandlog get -1 large-reply"),
                  "\r\n:108\r\n*2\r\n$3\r\nget\r\n$1\r\nk\r\n$14\r\n10.9.0.1:40001\r\n") !=
           NULL);
    T_TRUE(strstr(say(box, 0, 1, "commandlog get 1 large-request"), "\r\n:128\r\n*3\r\n") !=
           NULL);
    (void)say(box, 0, 1, set);
    (void)say(box, 0, 1, set);
    T_STR_EQ(say(box, 0, 1, "commandlog len large-request"), ":2\r\n");
    T_STR_EQ(say(box, 0, 1, "commandlog reset large-request"), "+OK\r\n");
    T_STR_EQ(say(box, 0, 1, "commandlog len large-request"), ":0\r\n");
    T_STR_EQ(say(box, 0, 1, "commandlog len slow"), ":0\r\n");
    T_STR_EQ(say(box, 0, 1, "commandlog get 1 x"),
             "-ERR type should be one of the following: slow, large-request, large-reply\r\n");
    T_STR_EQ(say(box, 0, 1, "commandlog get -2 slow"),
             "-ERR count should be greater than or equal to -1\r\n");
    box_free(box);
}

/* SYNC says how long the file is, unless the client knows marks at its end. */
static void
test_a_file_has_its_size(void)
{
    static const char START[] = "\r\nREDIS0009";
    OrrEvent taken = {.type = ORR_EVENT_REQUEST}; /* nothing: there is room for more */
    Box *box = box_ready(1, 0);
    const char *begin;

    connect(box, 0, 1);
    connect(box, 0, 2);
    (void)say(box, 0, 1, "mset {b}1 one {b}2 two");
    (void)say(box, 0, 1, "sync");
    taken.request.client = 1;
    T_EQ(box_event(box, 0, &taken), ORR_OK);
    begin = g_strstr_len(box->reply->str, 20, START);
    T_REQUIRE(begin != NULL);
    T_EQ(box->reply->str[0], '$');
    T_EQ((size_t)atoi(box->reply->str + 1),
         box->reply->len - (size_t)(begin + 2 - box->reply->str));
    T_TRUE(memmem(box->reply->str, box->reply->len, "{b}2\003two", 8) != NULL);

    T_STR_EQ(say(box, 0, 2, "replconf capa eof"), "+OK\r\n");
    T_TRUE(g_str_has_prefix(say(box, 0, 2, "sync"), "$EOF:"));
    box_free(box);
}

/* A move of ranges hides a slot while it fills it, and may end before the file does. */
static void
test_a_file_has_no_part_of_an_import(void)
{
    OrrEvent taken = {.type = ORR_EVENT_REQUEST, .request.client = 1};
    Box *box = box_ready(1, 0);
    OrrKeyspace *keyspace = box->nodes[0].node->keyspace;
    uint16_t slot = orr_slot_of_key(orr_bytes_of_string("a"));

    connect(box, 0, 1);
    (void)say(box, 0, 1, "set {a}1 imported");
    (void)say(box, 0, 1, "set {b}1 served");
    (void)say(box, 0, 1, "replconf capa eof");
    orr_keyspace_hide_slot(keyspace, slot, true);
    (void)say(box, 0, 1, "sync");
    orr_keyspace_hide_slot(keyspace, slot, false);
    T_EQ(box_event(box, 0, &taken), ORR_OK);

    T_TRUE(memmem(box->reply->str, box->reply->len, "served", 6) != NULL);
    T_TRUE(memmem(box->reply->str, box->reply->len, "imported", 8) == NULL);
    box_free(box);
}

/* The events in what was heard: "set:k expire:k ". */
static char *
events_in(const char *heard)
{
    static const char CHANNEL[] = "\r\n__keyevent@0__:";
    GString *events = g_string_new(NULL);

    for (const char *at = heard; (at = strstr(at, CHANNEL)) != NULL;) {
        const char *end = strstr(at += sizeof CHANNEL - 1, "\r\n");
        const char *key = end == NULL ? NULL : strstr(end + 2, "\r\n");

        if (key != NULL && *at != '*') { /* a pattern */
            g_string_append_len(events, at, end - at);
            g_string_append_c(events, ':');
            g_string_append_len(events, key + 2, strstr(key + 2, "\r\n") - key - 2);
            g_string_append_c(events, ' ');
        }
    }
    return g_string_free(events, FALSE);
}

/* Those who subscribe to events hear what became of each key, in the words of Redis. */
static void
test_subscribers_hear_of_keys(void)
{
    static const char *const EVENTS[][2] = {
        {"set k 1 ex 100", "set:k expire:k "},
        {"set k 2 nx", ""},
        {"set k 2 keepttl", "set:k "},
        {"incr k", "incrby:k "},
        {"append k 0", "append:k "},
        {"setrange k 0 x", "setrange:k "},
        {"setbit k 1 0", "setbit:k "},
        {"persist k", "persist:k "},
        {"expire k 100", "expire:k "},
        {"getex k persist", "persist:k "},
        {"rename k l{k}", "rename_from:k rename_to:l{k} "},
        {"copy l{k} k", "copy_to:k "},
        {"copy l{k} k replace", "copy_to:k "},
        {"del k l{k} m{k}", "del:k del:l{k} "},
        {"msetex 2 k 1 l{k} 2 px 100000", "set:k expire:k set:l{k} expire:l{k} "},
        {"delifeq k 1", "del:k "},
        {"expire l{k} -1", "expired:l{k} "},
        {"hset h f 1 g 2 i 3", "hset:h "},
        {"hincrby h f 1", "hincrby:h "},
        {"hincrbyfloat h f 1", "hincrbyfloat:h "},
        {"rename h j{h}", "rename_from:h rename_to:j{h} "},
        {"rename j{h} h", "rename_from:j{h} rename_to:h "},
        {"hdel h f x", "hdel:h "},
        {"hgetdel h fields 2 g i", "hdel:h del:h "},
        {"hset h f 1 g 2 i 3", "hset:h "},
        {"hexpire h 100 fields 3 f g x", "hexpire:h "},
        {"hexpire h 0 xx fields 1 i", ""},
        {"hgetex h persist fields 2 f i", "hpersist:h "},
        {"hpersist h fields 2 f g", "hpersist:h "},
        {"hsetex h ex 100 fields 2 f 1 g 2", "hset:h hexpire:h "},
        {"hsetex h keepttl fields 2 f 1 g 2", "hset:h "},
        {"hexpire h 0 fields 2 f g", "hexpired:h "},
        {"hsetex h px 0 fields 2 i 1 j 2", "hset:h hexpire:h hexpired:h del:h "},
        {"get none", ""},
    };
    OrrSettings settings = orr_settings_default();
    g_autofree char *expired = NULL;
    Box *box;

    g_strlcpy(settings.keyspace_events, "AKE", sizeof settings.keyspace_events);
    box = box_of(1, 0, &settings);
    connect(box, 0, 1);
    connect(box, 0, 2);
    (void)say(box, 0, 2, "psubscribe __keyevent@0__:*");
    for (size_t i = 0; i < G_N_ELEMENTS(EVENTS); i++) {
        g_autofree char *heard = events_in(say(box, 0, 1, EVENTS[i][0]));

        if (strcmp(heard, EVENTS[i][1]) != 0) {
            fprintf(stderr, "%s\n", EVENTS[i][0]);
        }
        T_STR_EQ(heard, EVENTS[i][1]);
    }
    (void)say(box, 0, 1, "set k 1 px 10");
    g_string_truncate(box->reply, 0);
    box_run(box, 3 * ORR_NS_PER_S);
    expired = events_in(box->reply->str);
    T_STR_EQ(expired, "expired:k ");
    (void)say(box, 0, 1, "hsetex h px 10 fields 3 a 1 b 2 c 3");
    g_string_truncate(box->reply, 0);
    box_run(box, 3 * ORR_NS_PER_S);
    g_free(expired);
    expired = events_in(box->reply->str);
    T_STR_EQ(expired, "hexpired:h del:h ");
    (void)say(box, 0, 2, "subscribe __keyspace@0__:k");
    T_TRUE(strstr(say(box, 0, 1, "set k 1"),
                  "$7\r\nmessage\r\n$16\r\n__keyspace@0__:k\r\n$3\r\nset\r\n") != NULL);
    box_free(box);
}

/* A connection that hears events of what it does itself has its whole answer first. */
static void
test_events_do_not_cut_answers(void)
{
    static const char EVENT[] =
        ">3\r\n$7\r\nmessage\r\n$19\r\n__keyevent@0__:hdel\r\n$1\r\nh\r\n";
    OrrSettings settings = orr_settings_default();
    g_autofree char *alone = g_strconcat("*2\r\n$1\r\n1\r\n$1\r\n2\r\n", EVENT, NULL);
    g_autofree char *within = g_strconcat("*2\r\n*1\r\n$1\r\n3\r\n*1\r\n_\r\n", EVENT, NULL);
    Box *box;

    g_strlcpy(settings.keyspace_events, "Eh", sizeof settings.keyspace_events);
    box = box_of(1, 0, &settings);
    connect(box, 0, 1);
    (void)say(box, 0, 1, "hello 3");
    (void)say(box, 0, 1, "hset h f 1 g 2 i 3 j 4");
    (void)say(box, 0, 1, "subscribe __keyevent@0__:hdel");
    T_STR_EQ(say(box, 0, 1, "hgetdel h fields 2 f g"), alone);
    (void)say(box, 0, 1, "multi");
    (void)say(box, 0, 1, "hgetdel h fields 1 i");
    (void)say(box, 0, 1, "hgetdel h fields 1 i");
    (void)say(box, 0, 1, "exec");
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(box->reply->str, within);
    box_free(box);
}

#define FILE_KEYS 40
#define WRITER 10001u /* clients */
#define READER 10002u

/* Fills the first shard, and takes the first part of the file of this node. */
static GString *
begin_file(Box *box, size_t index)
{
    connect(box, 0, WRITER);
    connect(box, index, READER);
    for (int i = 0; i < FILE_KEYS; i++) {
        g_autofree char *line =
            g_strdup_printf("setrange {%s}old%02d 30000 x", i % 2 ? "b" : "f", i);

        T_STR_EQ(say(box, 0, WRITER, line), ":30001\r\n");
    }
    box_run(box, ORR_NS_PER_S);
    (void)say(box, index, READER, "replconf capa eof");
    (void)say(box, index, READER, "sync");
    T_EQ(
        box_event(box, index, &(OrrEvent){.type = ORR_EVENT_REQUEST, .request.client = READER}),
        ORR_OK);
    T_TRUE(box->reply->len < FILE_KEYS * 30000 / 2);
    return g_string_new_len(box->reply->str, (gssize)box->reply->len);
}

/* Returns true if the file ends with its mark. */
static bool
take_rest(Box *box, size_t index, GString *file)
{
    for (int i = 0; i < FILE_KEYS; i++) {
        g_string_truncate(box->reply, 0);
        (void)box_event(box, index,
                        &(OrrEvent){.type = ORR_EVENT_REQUEST, .request.client = READER});
        g_string_append_len(file, box->reply->str, (gssize)box->reply->len);
    }
    return memcmp(file->str + strlen("$EOF:"), file->str + file->len - 40, 40) == 0;
}

static size_t
count_in(const GString *file, const char *text)
{
    const char *end = file->str + file->len;
    size_t count = 0;

    for (const char *at = file->str;
         (at = memmem(at, (size_t)(end - at), text, strlen(text))) != NULL; at++) {
        count++;
    }
    return count;
}

/* All keys are renamed while the primary or its replica sends its file. */
static void
test_a_file_is_of_one_moment(void)
{
    for (size_t index = 0; index < 2; index++) {
        Box *box = box_ready(1, 1);
        g_autoptr(GString) file = begin_file(box, index);

        for (int i = 0; i < FILE_KEYS; i++) {
            const char *tag = i % 2 ? "b" : "f";
            g_autofree char *line =
                g_strdup_printf("rename {%s}old%02d {%s}new%02d", tag, i, tag, i);

            T_STR_EQ(say(box, 0, WRITER, line), "+OK\r\n");
        }
        box_run(box, ORR_NS_PER_S);

        T_TRUE(take_rest(box, index, file));
        T_EQ(count_in(file, "}old"), FILE_KEYS);
        T_EQ(count_in(file, "}new"), 0);
        box_free(box);
    }
}

static void
test_a_file_fails_with_a_flush(void)
{
    Box *box = box_ready(1, 0);
    g_autoptr(GString) file = begin_file(box, 0);

    T_STR_EQ(say(box, 0, WRITER, "flushall"), "+OK\r\n");

    T_TRUE(!take_rest(box, 0, file));
    T_TRUE(box_traced(box, "SYNC is broken off"));
    box_free(box);
}

static void
test_a_file_fails_when_its_slots_move(void)
{
    Box *box = box_ready(2, 0);
    g_autoptr(GString) file = begin_file(box, 0);
    char line[120] = "cluster migrateslots slotsrange 3000 4000 node ";

    orr_id_format(&box->nodes[1].config.id, line + strlen(line));
    T_STR_EQ(box_ask(box, 0, line), "+OK\r\n");
    box_run(box, 5 * ORR_NS_PER_S);

    T_EQ(box_owner(box, 3300), 1);
    T_TRUE(!take_rest(box, 0, file));
    box_free(box);
}

static void
test_a_stalled_reader_loses_its_file(void)
{
    Box *box = box_ready(1, 0);
    g_autoptr(GString) file = NULL;

    T_STR_EQ(box_ask(box, 0, "setrange {a}0 1000000 x"), ":1000001\r\n");
    for (int i = 1; i < 300; i++) {
        g_autofree char *line = g_strdup_printf("copy {a}0 {a}%d", i);

        T_STR_EQ(box_ask(box, 0, line), ":1\r\n");
    }
    file = begin_file(box, 0);
    for (int i = 0; i < 300; i++) {
        g_autofree char *line = g_strdup_printf("del {a}%d", i);

        T_STR_EQ(box_ask(box, 0, line), ":1\r\n");
    }

    T_TRUE(!take_rest(box, 0, file));
    T_TRUE(box_traced(box, "reads more slowly"));
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_a_stalled_reader_loses_its_file),
    TEST(test_a_file_fails_when_its_slots_move),
    TEST(test_a_file_is_of_one_moment),
    TEST(test_a_file_fails_with_a_flush),
    TEST(test_connections_are_filtered),
    TEST(test_slots_tell_their_keys),
    TEST(test_slots_tell_their_traffic),
    TEST(test_ranges_of_bits),
    TEST(test_new_commands_work_in_transactions),
    TEST(test_links_go_both_ways),
    TEST(test_setslot_has_a_timeout),
    TEST(test_many_keys_are_watched),
    TEST(test_large_words_are_logged),
    TEST(test_a_file_has_its_size),
    TEST(test_a_file_has_no_part_of_an_import),
    TEST(test_subscribers_hear_of_keys),
    TEST(test_events_do_not_cut_answers),
};

T_MAIN("answers", TESTS)
