/* Under lww, UNLINK and FLUSHALL ASYNC remove many items in the background. */
#include "lww_box.h"

static void
write_many(Box *box, const char *command)
{
    for (int i = 0; i < 6; i++) {
        g_autoptr(GString) line = g_string_new(command);

        for (int k = 0; k < 1000; k++) {
            g_string_append_printf(line, " {h}%d 5", i * 1000 + k);
        }
        (void)say(box, 0, "%s", line->str);
    }
}

/* UNLINK and FLUSHALL ASYNC hide all at once, and write few deletes before they answer. Later
 * writes stay, WAIT and tokens cover the deletes, and a restart finishes them. */
static void
test_unlink_in_the_background(void)
{
    static const char *const cases[][4] = {
        {"HSET h", "UNLINK h {h}none\nHINCRBY h {h}7 1\nHLEN h", "1 1 1", "HLEN h;HGET h {h}7"},
        {"MSET", "FLUSHALL ASYNC\nINCR {h}7\nDBSIZE", "OK 1 1", "DBSIZE;GET {h}7"},
    };

    for (size_t i = 0; i < 6; i++) {
        const char *const *words = cases[i % 2];
        Box *box = boot(1, lww_settings());
        const OrrLww *machine = orr_node_lww(box->nodes[0].node);

        write_many(box, words[0]);
        (void)box_command(box, 0, words[1]);
        T_STR_EQ(heard(box), words[2]);
        T_TRUE(orr_lww_position(machine) < 6000 + 3000);
        if (i < 2) {
            box_run(box, MS);
            restart(box, 0);
        } else {
            (void)box_command(box, 0, i < 4 ? "DEL x\nWAIT 2 0" : "DEL x\nLWW TOKEN");
            for (int ms = 0; ms < 1000 && strlen(heard(box)) < 2; ms++) {
                box_run(box, MS);
            }
            T_TRUE(strlen(heard(box)) > 2 && orr_lww_position(machine) > 12000);
        }
        box_run(box, 3 * SECOND);
        for (size_t node = 0; node < 3; node++) {
            T_STR_EQ(say(box, node, "%s", words[3]), "1 1");
        }
        box_free(box);
    }
}

/* A large hash that expires leaves nothing behind. */
static void
test_a_large_hash_expires(void)
{
    Box *box = boot(1, lww_settings());

    write_many(box, "HSET h");
    (void)say(box, 0, "EXPIRE h 1");
    box_run(box, 20 * SECOND);
    T_HAS(say(box, 1, "INFO lww"), "lww_items:0 ");
    box_free(box);
}

/* The other members must not be left with some of the fields, and without their expiry. */
static void
test_an_interrupted_unlink_keeps_the_expiry(void)
{
    Box *box = boot(1, lww_settings());

    write_many(box, "HSET h");
    T_STR_EQ(say(box, 0, "EXPIRE h 3"), "1");
    box_run(box, SECOND);
    (void)box_command(box, 0, "UNLINK h");
    box_run(box, 4 * MS);
    box_kill(box, 0);
    box_run(box, 3 * SECOND);

    T_STR_EQ(say(box, 1, "HLEN h"), "0");
    box_free(box);
}

static void
test_unlink_in_a_transaction_arrives_with_it(void)
{
    Box *box = boot(1, lww_settings());

    write_many(box, "HSET h");
    box_run(box, SECOND);
    (void)box_command(box, 0, "MULTI\nUNLINK h\nHSET h new 1\nEXEC");
    for (int ms = 0; ms < 1000 && strcmp(box_command(box, 1, "HLEN h"), ":6000\r\n") == 0;
         ms++) {
        box_run(box, MS);
    }

    T_STR_EQ(heard(box), "1");
    box_free(box);
}

/* The counter has increments from before and after the deadline of its hash. The next write to
 * the hash cuts off the earlier ones. */
static void
test_the_end_of_a_life_revives_no_flushed_field(void)
{
    Box *box = boot(1, lww_settings());

    write_many(box, "MSET");
    isolate(box, 0);
    T_STR_EQ(say(box, 0, "HINCRBY a f 50;EXPIRE a 1"), "50 1");
    box_run(box, 1200 * MS);
    T_STR_EQ(say(box, 1, "HINCRBY a f 7"), "7");
    box_heal(box);
    for (int i = 0; i < 500 && strcmp(say(box, 0, "HGET a f"), "7") != 0; i++) {
    }
    T_STR_EQ(say(box, 0, "HGET a f;FLUSHALL ASYNC;HSET a g 1"), "7 OK 1");
    box_run(box, 3 * SECOND);

    T_EVERYWHERE(box, "HKEYS a", "g");
    box_free(box);
}

static void
test_a_flush_takes_no_concurrent_write(void)
{
    Box *box = boot(1, lww_settings());

    write_many(box, "MSET");
    T_STR_EQ(say(box, 0, "SET a old"), "OK");
    isolate(box, 0);
    T_STR_EQ(say(box, 1, "SET a new"), "OK");
    T_STR_EQ(say(box, 0, "EXPIRE a 1000;FLUSHALL ASYNC"), "1 OK");
    box_run(box, SECOND);
    heal(box);

    T_EVERYWHERE(box, "GET a;DBSIZE", "new 1");
    box_free(box);
}

/* A repair brings the slot of `h` before that of `a`, and so later writes before an earlier
 * one. */
static void
test_a_flush_during_a_repair_takes_no_unseen_write(void)
{
    OrrSettings settings = lww_settings();
    Box *box;

    settings.backlog_size = 16u << 10;
    box = boot(1, settings);
    isolate(box, 1);
    T_STR_EQ(say(box, 0, "SET a unseen"), "OK");
    write_many(box, "MSET");
    box_heal(box);
    for (int i = 0; i < 100000 && box_view(box, 1).key_count < 2000; i++) {
        box_run(box, MS / 10);
    }
    T_STR_EQ(say(box, 1, "GET a;FLUSHALL ASYNC"), "nil OK");
    heal(box);

    T_EVERYWHERE(box, "GET a", "unseen");
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_unlink_in_the_background),
    TEST(test_a_large_hash_expires),
    TEST(test_an_interrupted_unlink_keeps_the_expiry),
    TEST(test_unlink_in_a_transaction_arrives_with_it),
    TEST(test_the_end_of_a_life_revives_no_flushed_field),
    TEST(test_a_flush_takes_no_concurrent_write),
    TEST(test_a_flush_during_a_repair_takes_no_unseen_write),
};

T_MAIN("lww purge", TESTS)
