/* Under lww a key is a string on one side of a cut and a hash on the other. */
#include "lww_box.h"

typedef struct Case {
    const char *before;
    const char *first;  /* Member 0 gets these commands behind the cut. */
    const char *second; /* Member 1 gets these afterwards. */
} Case;

/* With `is_long`, the backlogs overflow, and the members compare their data. */
static Box *
cut(const Case *test, bool is_long)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.backlog_size = 64u << 10;
    box = boot(1, settings);
    (void)say(box, 2, "%s", test->before);
    box_run(box, SECOND);
    isolate(box, 0);
    (void)say(box, 0, "%s", test->first);
    (void)say(box, 1, "%s", test->second);
    for (size_t i = 0; i < 4 && is_long; i++) {
        (void)say(box, i % 2, "SETRANGE filler%zu 70000 x", i);
    }
    return box;
}

static Box *
merge(const Case *test, bool is_long)
{
    Box *box = cut(test, is_long);

    heal(box);
    return box;
}

static void
test_the_later_hash_stays_with_its_expiry(void)
{
    static const Case CASES[] = {
        {"PING", "INCR k;INCR k", "HSET k a 1 b 2;EXPIRE k 1000"},
        {"PING", "SET k 5;INCR k", "HSET k a 1 b 2;EXPIRE k 1000"},
    };

    for (size_t i = 0; i < 2 * G_N_ELEMENTS(CASES); i++) {
        Box *box = merge(&CASES[i / 2], i % 2 == 1);

        T_EVERYWHERE(box, "HLEN k;HMGET k a b", "2 1 2");
        for (size_t node = 0; node < box->count; node++) {
            T_TRUE(g_ascii_strtoll(say(box, node, "TTL k"), NULL, 10) > 900);
        }
        box_free(box);
    }
}

static void
test_a_lost_increment_names_its_writer(void)
{
    Box *box = merge(&(Case){"SET k 10", "INCRBY k 100", "DEL k;HSET k a 1"}, false);
    char lost[80] = "lost_node ";

    orr_id_format(&box->nodes[0].config.id, lost + strlen(lost));
    T_HAS(say(box, 1, "LWW CONFLICTS"), lost);
    T_EVERYWHERE(box, "HGETALL k", "a 1");
    box_free(box);
}

/* The flush has so many fields that it runs in the background. */
static void
test_increments_keep_their_expiry_in_a_flush(void)
{
    g_autoptr(GString) before = g_string_new("SET n 5 EX 1000;HSETEX h EX 1000 FIELDS 1 n 5");
    Box *box;

    for (int i = 0; i < 1500; i++) {
        g_string_append_printf(before, i % 100 == 0 ? ";HSET h f%d x" : " f%d x", i);
    }
    box = merge(&(Case){before->str, "INCR n;HINCRBY h n 2", "FLUSHALL ASYNC"}, false);

    T_EVERYWHERE(box, "GET n;HGETALL h", "1 n 2");
    T_EVERYWHERE(box, "TTL n;HTTL h FIELDS 1 n", "991 991");
    box_free(box);
}

static void
test_expired_fields_stay_away(void)
{
    static const Case CASES[] = {
        {"PING", "SET k s", "HSET k a 1;PEXPIRE k 500"},
        {"PING", "INCR k", "HSET k a 1;PEXPIRE k 500"},
    };

    for (size_t i = 0; i < 2 * G_N_ELEMENTS(CASES); i++) {
        Box *box = cut(&CASES[i / 2], i % 2 == 1);

        (void)say(box, 0, "PEXPIRE k 500");
        box_run(box, SECOND);
        heal(box);
        T_EVERYWHERE(box, "EXISTS k", "0");
        box_free(box);
    }
}

/* Member 0 gives the old field an expiry, and then its hash expires. Member 1 has begun a new
 * hash. */
static void
test_an_expired_hash_takes_no_new_field(void)
{
    for (int is_long = 0; is_long < 2; is_long++) {
        Box *box = cut(&(Case){"HSET k a 0;EXPIRE k 3", "PING", "DEL k;HSET k a new"}, is_long);

        T_STR_EQ(say(box, 0, "HEXPIRE k 1000 FIELDS 1 a"), "1");
        box_run(box, 3 * SECOND);
        (void)say(box, 0, "HSET k b later");
        heal(box);
        T_EVERYWHERE(box, "HMGET k a b", "new later");
        box_free(box);
    }
}

/* The value of one write must not get the expiry of the other. */
static void
test_an_empty_append_writes_value_and_expiry(void)
{
    Box *box = merge(&(Case){"SET k old", "SET k new EX 1000", "APPEND k \"\""}, false);

    T_EVERYWHERE(box, "GET k;TTL k", "old -1");
    T_HAS(say(box, 0, "LWW CONFLICTS"), "lost_value new");
    box_free(box);
}

/* A command that finds nothing to change undoes no concurrent write. */
static void
test_commands_without_an_effect_write_nothing(void)
{
    static const Case CASE = {
        "SET k b", "SETBIT k 7 1;EXPIREAT k 4000000000;SET {t}new v",
        "SETBIT k 7 0;BITFIELD k SET u1 7 0;PERSIST k;GETDEL {t}new;BITOP NOT {t}new {t}none"};
    Box *box = merge(&CASE, false);

    T_EVERYWHERE(box, "GET k;EXPIRETIME k;GET {t}new;LWW CONFLICTS", "c 4000000000 v");
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_an_empty_append_writes_value_and_expiry),
    TEST(test_commands_without_an_effect_write_nothing),
    TEST(test_expired_fields_stay_away),
    TEST(test_an_expired_hash_takes_no_new_field),
    TEST(test_the_later_hash_stays_with_its_expiry),
    TEST(test_a_lost_increment_names_its_writer),
    TEST(test_increments_keep_their_expiry_in_a_flush),
};

T_MAIN("strings and hashes under lww", TESTS)
