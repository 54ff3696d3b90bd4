/* Nodes with `replication: lww`, as their clients see them. */
#include "lww_box.h"

/* Each member takes writes, and the others have them a moment later. */
static void
test_every_member_writes(void)
{
    Box *box = boot(1, lww_settings());

    for (size_t i = 0; i < 3; i++) {
        T_STR_EQ(say(box, i, "SET {k}%zu v%zu;HSET h f%zu 1;WAIT 2 0", i, i, i), "OK 1 2");
    }
    T_EVERYWHERE(box, "MGET {k}0 {k}1 {k}2;HLEN h;LWW CONFLICTS", "v0 v1 v2 3");
    T_HAS(say(box, 0, "INFO replication"), "connected_slaves:2");
    T_HAS(say(box, 1, "INFO replication"), "master_link_status:up");
    box_free(box);
}

/* Both sides of a cut write. Afterwards the later write counts, increments add up, and a hash
 * has the fields of both. */
static void
test_both_sides_merge(void)
{
    Box *box = boot(1, lww_settings());

    (void)say(box, 0, "SET gone 1;SET n 100;HSET h old 1");
    isolate(box, 0);
    box_run(box, 10 * SECOND);
    T_STR_EQ(say(box, 0, "SET s left;SET gone 2;INCRBY n 5;DECR n;HSET h a 1;HINCRBY h n 2"),
             "OK OK 105 104 1 2");
    T_STR_EQ(say(box, 0, "SET unseen 1;INCR rate;EXPIRE rate 100"), "OK 1 1");
    T_STR_EQ(say(box, 2, "SET s right;DEL gone;DECRBY n 30;HDEL h old;HINCRBY h n 3"),
             "OK 1 70 1 3");
    T_STR_EQ(say(box, 2, "DEL unseen;INCR rate;EXPIRE rate 100"), "0 1 1");
    (void)say(box, 0, "HSET h unseen 1");
    T_STR_EQ(say(box, 2, "HDEL h unseen"), "0");
    heal(box);
    T_EVERYWHERE(box, "HLEN h", "2");
    T_EVERYWHERE(box, "GET s;GET gone;GET n;HMGET h old a n;GET unseen;GET rate",
                 "right nil 74 nil 1 5 nil 2");
    box_free(box);
}

/* The rows of the table in docs/lww.md that mix different kinds of writes. */
static void
test_different_writes_merge(void)
{
    Box *box = boot(1, lww_settings());
    bool is_listed = false;

    (void)say(box, 0, "HSET h old 1;SET e 1;SET a x");
    isolate(box, 0);
    (void)say(box, 0, "INCRBY n 5;HSET h new 1;SET k a;DEL e;APPEND a 1");
    (void)say(box, 1, "SET n 100;DEL h;HSET k f 1;EXPIRE e 60;APPEND a 2");
    heal(box);
    T_EVERYWHERE(box, "GET n;HKEYS h;TYPE k;GET e;GET a", "105 new hash nil x2");
    for (size_t i = 0; i < 3; i++) { /* Only the first member that sees both lists them. */
        is_listed |= strstr(say(box, i, "LWW CONFLICTS MATCH k"),
                            "reason later-field-over-string") != NULL;
    }
    T_TRUE(is_listed);
    T_HAS(say(box, 0, "LWW CONFLICTS MATCH a"), "lost_value x1");
    box_free(box);
}

/* The list has both sides of a conflict. It survives restarts, can be searched, and keeps only
 * the newest. */
static void
test_conflicts_are_listed(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.lww_conflicts_max = 2;
    box = boot(1, settings);
    isolate(box, 1);
    (void)say(box, 1, "SET a 1;SET b \"q\\\"\\xff\";HSET c f 1");
    (void)say(box, 0, "SET a 2;SET b 2;HSET c f 2");
    heal(box);
    restart(box, 1);
    T_STR_EQ(say(box, 1, "SAVE"), "OK");
    restart(box, 1);
    T_HAS(say(box, 1, "INFO lww"), "lww_conflicts:3 lww_conflicts_listed:2");
    T_HAS(say(box, 1, "LWW CONFLICTS FROM 2"), "id 2 key c field f won_write set won_value 2");
    T_HAS(say(box, 1, "LWW CONFLICTS MATCH b JSON"), "\"lost_value\":\"q\\\"\\u00ff\"");
    T_HAS(heard(box), "\"reason\":\"later-stamp\"");
    T_STR_EQ(say(box, 1, "LWW CONFLICTS MATCH a;LWW CONFLICTS COUNT 0;LWW CONFLICTS NODE x"),
             "");
    T_HAS(say(box, 1, "LWW CONFLICTS COUNT -1"), "-ERR COUNT takes a number");
    T_HAS(say(box, 1, "LWW CONFLICTS MATCH"), "-ERR syntax");
    T_HAS(box_command(box, 1, "CLUSTER LEDGER"), "*2\r\n*4\r\n$1\r\nb\r\n$0\r\n\r\n:");
    T_STR_EQ(say(box, 0, "CLUSTER LEDGER"), "");
    T_STR_EQ(say(box, 1, "LWW RESET;LWW CONFLICTS"), "OK");
    restart(box, 1);
    T_STR_EQ(say(box, 1, "LWW CONFLICTS"), "");
    box_free(box);
}

static void
test_commands_wait_while_a_started_member_listens(void)
{
    Box *box = boot(1, lww_settings());

    T_STR_EQ(say(box, 2, "INCR n"), "1");
    box_kill(box, 2);
    box_boot(box, 2);
    box_run(box, 20 * MS);
    T_STR_EQ(say(box, 2, "INCR n"), "2"); /* The other members have answered. */

    isolate(box, 2);
    box_kill(box, 2);
    box_boot(box, 2);
    box_run(box, 20 * MS);
    T_STR_EQ(say(box, 2, "INCR n"), "");
    box_run(box, 480 * MS);
    T_STR_EQ(heard(box), "3");
    box_free(box);
}

/* A member restarts while it is cut off, from its log or from a snapshot. It serves alone,
 * and its writes reach the others later. */
static void
test_writes_survive_restarts(void)
{
    Box *box = boot(1, lww_settings());

    (void)say(box, 0, "SET gone 1;INCR n");
    isolate(box, 2);
    T_STR_EQ(say(box, 2, "DEL gone;INCR n;HSET h f v;SETRANGE big 200000 x"), "1 2 1 200001");
    restart(box, 2);
    T_STR_EQ(say(box, 2, "INCR n;SAVE"), "3 OK");
    restart(box, 2);
    T_STR_EQ(say(box, 2, "INCR n;APPEND big y"), "4 200002");
    (void)say(box, 0, "INCR n");
    heal(box);
    T_EVERYWHERE(box, "GET gone;GET n;HGET h f;GETRANGE big 200000 -1", "nil 5 v xy");
    box_free(box);
}

/* With `appendfsync always` neither the client nor another member hears of a write before the
 * disk has it. */
static void
test_written_before_told(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.appendfsync = ORR_APPENDFSYNC_ALWAYS;
    box = boot(1, settings);
    box->nodes[1].disk_ns = 100 * MS;
    T_STR_EQ(say(box, 1, "SET k v"), "");
    T_STR_EQ(say(box, 0, "GET k"), "nil");
    box_run(box, SECOND);
    T_STR_EQ(say(box, 0, "GET k"), "v");
    box_free(box);
}

/* A member whose disk fails refuses writes. When the disk works again, it stores all data anew.
 */
static void
test_a_disk_fails_for_a_while(void)
{
    Box *box = boot(1, lww_settings());

    box->nodes[1].disk_fails = true;
    (void)say(box, 0, "INCR n");
    box_run(box, 3 * SECOND);
    T_HAS(say(box, 1, "INCR n"), "-MISCONF");
    box->nodes[1].disk_fails = false;
    box_run(box, 4 * SECOND);
    isolate(box, 1);
    restart(box, 1);
    T_STR_EQ(say(box, 1, "INCR n"), "2");
    box_free(box);
}

/* A member that has lost its disk never answers from its empty data while others have them. */
static void
test_a_lost_disk_is_filled(void)
{
    for (size_t lost = 0; lost < 2; lost++) {
        Box *box = boot(1, lww_settings());

        (void)say(box, lost, "INCRBY n 7");
        box_kill(box, lost);
        box_wipe(box, lost, true);
        box_boot(box, lost);
        for (int i = 0; i < 400; i++) {
            T_REQUIRE(strstr(say(box, lost, "GET n"), "nil") == NULL);
        }
        T_STR_EQ(say(box, lost, "INCR n"), "8");
        box_run(box, SECOND);
        T_EVERYWHERE(box, "GET n", "8");
        T_EQ(box_view(box, lost).lost_data, 0);
        box_free(box);
    }
}

/* A key that expires on one side of a cut does not take a newer write with it. */
static void
test_expiry_is_no_write(void)
{
    Box *box = boot(1, lww_settings());

    (void)say(
        box, 0,
        "SET k old EX 1;HSET h f old g old;HEXPIRE h 1 FIELDS 2 f g;HSET p f v;EXPIRE p 1");
    isolate(box, 0);
    T_STR_EQ(say(box, 1, "SET k new;HSET h f new;PERSIST p"), "OK 0 1");
    box_run(box, 4 * SECOND);
    T_STR_EQ(say(box, 0, "DBSIZE"), "0");
    heal(box);
    T_EVERYWHERE(box, "GET k;HGETALL h;HGETALL p", "new f new f v");
    box_free(box);
}

/* A client's delete of expired data is a write, and wins over a renewal that its member lacks.
 */
static void
test_a_delete_after_the_deadline(void)
{
    Box *box = boot(1, lww_settings());

    (void)say(box, 0, "SET k v PX 50;SET p v PX 50;HSET h f 1 g 2;HPEXPIRE h 50 FIELDS 1 f");
    isolate(box, 0);
    T_STR_EQ(say(box, 1, "PERSIST k;PERSIST p;HPERSIST h FIELDS 1 f"), "1 1 1");
    box_run(box, 31 * MS);
    T_STR_EQ(say(box, 0, "SET p v PXAT 1;DEL k;HDEL h f"), "OK 0 0");
    heal(box);
    T_EVERYWHERE(box, "EXISTS p", "0");
    T_EVERYWHERE(box, "GET k;HKEYS h", "nil g");
    box_free(box);
}

/* FLUSHALL at any member deletes the keys that it has, everywhere. */
static void
test_flushall(void)
{
    Box *box = boot(1, lww_settings());

    (void)say(box, 0, "SET a 1;HSET h f v;INCR n");
    isolate(box, 0);
    T_STR_EQ(say(box, 1, "FLUSHALL;DBSIZE"), "OK 0");
    (void)say(box, 0, "SET later 1");
    heal(box);
    T_EVERYWHERE(box, "KEYS *", "later");
    box_free(box);
}

/* A flush ends a key that has expired at its member, and spares the next life of another. */
static void
test_flushes_of_expired_keys(void)
{
    static const char *const FLUSHES[] = {"FLUSHALL", "CLUSTER FLUSHSLOT 15495"};

    for (size_t i = 0; i < G_N_ELEMENTS(FLUSHES); i++) {
        Box *box = boot(1, lww_settings());

        (void)say(box, 0, "SET {a}renewed old PX 900;SET {a}next old PX 900");
        box_run(box, 200 * MS);
        isolate(box, 1);
        T_STR_EQ(say(box, 0, "PERSIST {a}renewed"), "1");
        box_run(box, SECOND);
        T_STR_EQ(say(box, 0, "SET {a}next new"), "OK");
        T_STR_EQ(say(box, 1, "%s", FLUSHES[i]), "OK");
        heal(box);
        T_EVERYWHERE(box, "KEYS *", "{a}next");
        box_free(box);
    }
}

/* A transaction runs at any member, and WATCH sees the writes of the others. */
static void
test_transactions(void)
{
    Box *box = boot(1, lww_settings());
    OrrEvent exec = {.type = ORR_EVENT_REQUEST};

    T_STR_EQ(say(box, 1, "MULTI;SET {t}a 1;INCR {t}b;EXEC"), "OK QUEUED QUEUED OK 1");
    T_EVERYWHERE(box, "MGET {t}a {t}b", "1 1");
    (void)say(box, 1, "WATCH {t}a;MULTI;SET {t}a mine");
    exec.request.client = box->next_client;
    exec.request.bytes = orr_bytes_of_string("EXEC\r\n");
    (void)say(box, 2, "SET {t}a theirs");
    T_EQ(box_event(box, 1, &exec), ORR_OK);
    T_EVERYWHERE(box, "GET {t}a", "theirs");
    box_free(box);
}

/* Commands that cannot be merged are refused by name, and change nothing. */
static void
test_refusals(void)
{
    Box *box = boot(1, lww_settings());

    T_HAS(say(box, 1, "INCRBYFLOAT k 1.5"), "-ERR INCRBYFLOAT is not available");
    T_HAS(say(box, 1, "HINCRBYFLOAT k f 1.5"), "-ERR HINCRBYFLOAT is not available");
    T_HAS(say(box, 1, "BITFIELD k INCRBY u8 0 1"), "-ERR BITFIELD INCRBY is not available");
    T_HAS(say(box, 0, "MIGRATE 10.0.0.2 7000 k 0 100"), "-ERR MIGRATE is not available");
    T_HAS(say(box, 1, "MULTI;SET k 1;INCRBYFLOAT k 1;EXEC"), "-EXECABORT");
    T_HAS(say(box, 1, "SETRANGE k 3000000 x"), "may have 2 MiB");
    T_HAS(say(box, 0, "CLUSTER SETSLOT 1 MIGRATING x"), "-ERR slots do not move");
    T_EVERYWHERE(box, "DBSIZE", "0");
    box_free(box);
}

/* A member returns with an empty directory. The log and LWW PEERS name the command that lets
 * the deletes go. */
static void
test_advice_for_a_replaced_member(void)
{
    Box *box = boot(1, lww_settings());
    g_autofree char *forget = g_strdup_printf("CLUSTER FORGET %s", say(box, 2, "CLUSTER MYID"));

    box_kill(box, 2);
    box_wipe(box, 2, false);
    box->nodes[2].config.id.bytes[1] ^= 0xff;
    box_boot(box, 2);
    (void)say(box, 0, "DEL x");
    box_run(box, 15 * SECOND);
    T_HAS(say(box, 0, "INFO lww"), "lww_tombstones:1 ");
    T_HAS(say(box, 0, "LWW PEERS"), forget);
    T_EQ(box_trace_count(box, forget), 3);

    T_STR_EQ(say(box, 0, "%s", forget), "OK");
    box_run(box, 10 * SECOND);
    T_HAS(say(box, 0, "INFO lww"), "lww_tombstones:0 ");
    T_TRUE(strstr(say(box, 1, "LWW PEERS"), "FORGET") == NULL);
    box_free(box);
}

/* On the small side of a cut, where no election is possible, clients are sent to members on
 * that side. */
static void
test_clients_get_reachable_members(void)
{
    Box *box = boot(2, lww_settings());

    T_HAS(say(box, 4, "CLUSTER SLOTS"), "0 8191 10.0.0.1");
    for (size_t i = 0; i < 4; i++) {
        box_cut(box, i, 4, true);
        box_cut(box, i, 5, true);
    }
    box_run(box, 5 * SECOND);
    T_HAS(say(box, 4, "CLUSTER SLOTS"), "0 8191 10.0.0.5");
    T_HAS(heard(box), "8192 16383 10.0.0.6");
    T_STR_EQ(say(box, 4, "SET x 1"), "-MOVED 16287 10.0.0.6:7000");
    T_STR_EQ(say(box, 5, "SET x 1"), "OK");
    T_HAS(say(box, 5, "CLUSTER INFO"), "cluster_state:ok");
    box_free(box);
}

static void
test_wait_counts_no_member_that_has_died(void)
{
    Box *box = boot(1, lww_settings());

    T_STR_EQ(say(box, 0, "SET k v;WAIT 2 0"), "OK 2");
    box_kill(box, 2);
    for (int i = 0; i < 300 && strstr(say(box, 0, "CLUSTER NODES"), "fail") == NULL; i++) {
        box_run(box, 10 * MS);
    }

    T_STR_EQ(say(box, 0, "WAIT 1 0"), "1");
    box_free(box);
}

/* A majority read finds a write that a majority has. A level that cannot be met is an error. */
static void
test_read_levels(void)
{
    Box *box = boot(1, lww_settings());

    T_STR_EQ(say(box, 2, "LWW READ ALL;GET k;DBSIZE;LWW READ"), "OK nil 0 all");
    box_cut(box, 0, 2, true);
    T_STR_EQ(say(box, 0, "SET k v;HSET h f 1 g 2;WAIT 1 0"), "OK 2 1");
    T_STR_EQ(say(box, 2, "GET k;LWW READ MAJORITY;GET k;HGET h f;HLEN h"), "nil OK v 1 2");
    T_STR_EQ(say(box, 2, "LWW READ ALL;GET k;SET w 1"), "OK");
    box_run(box, 3 * SECOND);
    T_HAS(heard(box),
          "OK -NOREPLICAS Too few members of the shard answered for this read level OK");
    T_HAS(say(box, 2, "LWW READ SOME"), "-ERR the read level");
    box_free(box);
}

/* A member returns after the others have dropped a delete. A read at a majority does not return
 * the deleted key, also before the member has heard that it must be rebuilt. */
static void
test_read_levels_after_a_long_absence(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.lww_absent_max_ns = SECOND;
    box = boot(1, settings);
    (void)say(box, 0, "SET k old");
    isolate(box, 2);
    T_STR_EQ(say(box, 0, "DEL k;WAIT 1 0"), "1 1");
    box_run(box, 10 * SECOND + 300 * MS);
    T_HAS(say(box, 0, "INFO lww"), "lww_items:0");

    box_heal(box);
    for (int i = 0; i < 300; i++) {
        T_TRUE(strstr(say(box, 2, "LWW READ MAJORITY;GET k"), "old") == NULL);
    }
    T_STR_EQ(heard(box), "OK nil");
    box_free(box);
}

/* With its token a client gets its own write or an error from each member, never older data.
 * One token serves all shards. */
static void
test_tokens(void)
{
    Box *box = boot(2, lww_settings());
    g_autofree char *first = NULL;
    g_autofree char *both = NULL;

    isolate(box, 5);
    first = g_strdup(say(box, 1, "SET x mine;LWW TOKEN") + strlen("OK "));
    both = g_strdup(say(box, 0, "LWW AFTER %s;SET b 1;LWW TOKEN", first) + strlen("OK OK "));
    T_STR_EQ(say(box, 3, "LWW AFTER %s;GET x", both), "OK mine");
    T_STR_EQ(say(box, 5, "GET x;LWW AFTER %s;GET x", both), "nil OK");
    box_run(box, 2100 * MS);
    T_HAS(heard(box), "-TRYAGAIN");
    T_STR_EQ(say(box, 5, "LWW AFTER %s;GET x", both), "OK");
    heal(box);
    T_STR_EQ(heard(box), "OK mine");
    for (int size = 1; size < (int)strlen(first); size += 3) {
        T_HAS(say(box, 5, "LWW AFTER %.*s", size, first), "-ERR invalid token");
    }
    box_free(box);
}

/* The fields of one hash lie on several shards, and both sides of a cut add some. */
static void
test_hashes_spread_by_field(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.hash_slot_by = ORR_HASH_SLOT_BY_FIELD;
    box = boot(2, settings);
    for (size_t i = 0; i < 4; i++) {
        box_cut(box, i, 4, true);
        box_cut(box, i, 5, true);
    }
    box_run(box, 5 * SECOND);
    T_STR_EQ(say(box, 4, "HSET users a 1 b 1;HINCRBY users x 1"), "2 1");
    T_STR_EQ(say(box, 2, "HSET users c 2 d 2;HINCRBY users x 2"), "2 2");
    restart(box, 5);
    heal(box);
    T_EVERYWHERE(box, "HLEN users;HMGET users a b c d x", "5 1 1 2 2 3");
    T_HAS(say(box, 3, "LWW READ ALL;HGET users x;HLEN users"), "OK 3 -ERR a read with a level");
    T_STR_EQ(say(box, 3, "DEL users"), "1");
    T_EVERYWHERE(box, "DBSIZE", "0");
    box_free(box);
}

/* With fields spread over the slots, a delete wins over an earlier string that its member never
 * had, also if that member has fields of this name. Only the string's shard keeps the delete.
 */
static void
test_spread_delete_of_an_unseen_key(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.hash_slot_by = ORR_HASH_SLOT_BY_FIELD;
    box = boot(2, settings);
    for (size_t i = 0; i < 4; i++) {
        box_cut(box, i, 4, true);
        box_cut(box, i, 5, true);
    }
    box_run(box, 5 * SECOND);
    T_STR_EQ(say(box, 4, "SET {b}1 x;SET {b}2 x;SET {b}3 x"), "OK OK OK");
    T_STR_EQ(say(box, 0, "DEL {b}1"), "0");
    T_STR_EQ(say(box, 1, "UNLINK {b}2"), "0");
    T_HAS(say(box, 1, "INFO lww"), "lww_items:0");
    T_STR_EQ(say(box, 0, "HSET {b}3 c 1;DEL {b}3"), "1 1");
    heal(box);
    T_EVERYWHERE(box, "DBSIZE", "0");
    T_HAS(say(box, 4, "LWW CONFLICTS MATCH {b}1"), "won_write delete");
    box_free(box);
}

/* A node accepts a plan for two other shards, since it does not know what they run. The plan
 * fails at once, and says why. */
static void
test_a_plan_for_other_shards_fails(void)
{
    Box *box = boot(3, lww_settings());
    g_autofree char *source = g_strdup(say(box, 1, "CLUSTER MYID"));
    g_autofree char *target = g_strdup(say(box, 2, "CLUSTER MYID"));

    (void)say(box, 0, "CLUSTER REBALANCE START MOVE 8000 8001 %s %s", source, target);
    box_run(box, 5 * SECOND);
    T_HAS(say(box, 0, "CLUSTER REBALANCE STATUS"), "state failed");
    T_HAS(heard(box), "slots do not move while a shard runs replication lww");
    box_free(box);
}

/* Random commands; K stands for a key. */
static char *
random_command(OrrRng *rng)
{
    static const char *const COMMANDS[] = {
        "set K 5",
        "set K text px 300",
        "set K 7 keepttl",
        "setnx K 1",
        "del K K",
        "getdel K",
        "incr K",
        "decrby K 3",
        "append K 1",
        "setbit K 7 1",
        "pexpire K 200",
        "expire K 1000",
        "persist K",
        "hset K f 1",
        "hset K f 2 g 3",
        "hdel K f",
        "hdel K g",
        "hincrby K f 4",
        "hpexpire K 150 fields 1 f",
        "hpersist K fields 1 f",
        "rename K K",
        "copy K K replace",
        "mset K 1 K 2",
        "multi;del K;hset K g 1;incr K;exec",
        "bitop or K K K",
    };
    GString *text = g_string_new(NULL);

    for (const char *at = COMMANDS[orr_rng_below(rng, G_N_ELEMENTS(COMMANDS))]; *at != '\0';
         at++) {
        if (*at == 'K') {
            g_string_append_printf(text, "{k}%d", (int)orr_rng_below(rng, 3));
        } else {
            g_string_append_c(text, *at);
        }
    }
    return g_string_free(text, false);
}

#define LOOK_AT(key_)                                                                          \
    "HMGET " key_ " f g;PEXPIRETIME " key_ ";HPEXPIRETIME " key_ " FIELDS 2 f g;"
#define LOOK "MGET {k}0 {k}1 {k}2;" LOOK_AT("{k}0") LOOK_AT("{k}1") LOOK_AT("{k}2")

/* Without faults, commands at changing members get the same replies as at an async primary. */
static void
test_replies_as_with_async(void)
{
    OrrSettings settings = lww_settings();
    Box *box = boot(1, settings);
    OrrRng rng = orr_rng_new(t_seed(1));
    Box *model;

    settings.replication = ORR_REPLICATION_ASYNC;
    model = boot(1, settings);
    for (int i = 0; i < 1500; i++) {
        g_autofree char *command = random_command(&rng);
        g_autofree char *expected = g_strdup(say(model, 0, "%s;" LOOK, command));

        if (strcmp(say(box, orr_rng_below(&rng, 3), "%s;" LOOK, command), expected) != 0) {
            T_STR_EQ(command, heard(box));
            T_STR_EQ(heard(box), expected);
            break;
        }
        if (strstr(command, "hpexpire") !=
            NULL) { /* each node removes such fields in its time */
            box_run(box, 3 * SECOND);
            box_run(model, 3 * SECOND);
        }
    }
    box_free(box);
    box_free(model);
}

/* After random commands, cuts, snapshots and restarts all members show the same, also one that
 * has just read its files. */
static void
test_random_faults_end_equal(void)
{
    Box *box = boot(1, lww_settings());
    OrrRng rng = orr_rng_new(t_seed(1));

    for (int round = 0; round < 40; round++) {
        g_autofree char *expected = NULL;

        isolate(box, orr_rng_below(&rng, 3));
        for (int i = 0; i < 25; i++) {
            g_autofree char *command = random_command(&rng);
            size_t index = orr_rng_below(&rng, 3);
            uint64_t fault = orr_rng_below(&rng, 30);

            (void)say(box, index, "%s%s", fault == 0 ? "BGSAVE;" : "", command);
            if (fault == 1) {
                restart(box, index);
            } else if (fault == 2) {
                box_run(box, 2 * SECOND);
            }
        }
        heal(box);
        restart(box, (size_t)round % 3);
        box_run(box, 2 * SECOND);
        expected = g_strdup(say(box, 0, LOOK));
        T_EVERYWHERE(box, LOOK, expected);
    }
    box_free(box);
}

/* A member whose release has no lww gets no data, and the others say so. */
static void
test_advice_for_an_old_member(void)
{
    Box *box = boot(1, lww_settings());

    box_kill(box, 2);
    box_wipe(box, 2, false);
    box->nodes[2].config.settings.bus_extensions = false;
    box_boot(box, 2);
    box_run(box, 15 * SECOND);
    T_HAS(say(box, 0, "LWW PEERS"), "cannot run lww");
    T_EQ(box_trace_count(box, "cannot run lww"), 2);
    box_free(box);
}

/* Node 0 hears of the restart of node 2 from node 1, and so without its capabilities. */
static void
test_no_advice_for_a_restarted_member(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.node_timeout_ns = 60 * SECOND;
    box = boot(1, settings);
    box_cut(box, 0, 2, true);
    restart(box, 2);
    box_run(box, 20 * SECOND);
    T_EQ(box_trace_count(box, "cannot run lww"), 0);
    box_free(box);
}

static const Test tests[] = {
    TEST(test_advice_for_an_old_member),
    TEST(test_no_advice_for_a_restarted_member),

    TEST(test_every_member_writes),
    TEST(test_both_sides_merge),
    TEST(test_different_writes_merge),
    TEST(test_conflicts_are_listed),
    TEST(test_commands_wait_while_a_started_member_listens),
    TEST(test_writes_survive_restarts),
    TEST(test_written_before_told),
    TEST(test_a_disk_fails_for_a_while),
    TEST(test_a_lost_disk_is_filled),
    TEST(test_expiry_is_no_write),
    TEST(test_flushall),
    TEST(test_a_delete_after_the_deadline),
    TEST(test_transactions),
    TEST(test_refusals),
    TEST(test_advice_for_a_replaced_member),
    TEST(test_clients_get_reachable_members),
    TEST(test_wait_counts_no_member_that_has_died),
    TEST(test_read_levels),
    TEST(test_read_levels_after_a_long_absence),
    TEST(test_tokens),
    TEST(test_hashes_spread_by_field),
    TEST(test_spread_delete_of_an_unseen_key),
    TEST(test_a_plan_for_other_shards_fails),
    TEST(test_flushes_of_expired_keys),
    TEST(test_replies_as_with_async),
    TEST(test_random_faults_end_equal),
};

T_MAIN("lww_node", tests)
