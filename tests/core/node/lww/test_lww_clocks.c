/* Last write wins with wrong clocks: a write stays after those that it knew, and keys that have
 * time to live can be read. */
#include "lww_box.h"
#include "lww_rig.h"

#define HOUR_MS INT64_C(3600000)

static void
link_only(Rig *rig, unsigned a, unsigned b)
{
    memset(rig->cut, true, sizeof rig->cut);
    rig->cut[a][b] = rig->cut[b][a] = false;
}

/* A member deletes its value after another one has received it, and restarts. It then meets
 * only a member with a slow clock, which refuses the delete. The value does not return. */
static void
test_a_new_stamp_stays_after_writes_that_others_have(void)
{
    Rig rig;

    rig_fill(&rig, 3, 1);
    rig_run(&rig, 2 * SECOND);
    link_only(&rig, 0, 1);
    rig.members[2].clock_ahead_ms = -100000;
    rig_run(&rig, 5 * SECOND + 500 * MS);
    rig_set(&rig, 0, "x", "old");
    rig_run(&rig, 5 * MS);
    T_STR_EQ(rig_get(&rig, 1, "x"), "old");

    link_only(&rig, 0, 2);
    rig_set(&rig, 0, "x", NULL);
    rig_set(&rig, 0, "y", "new");
    rig_restart_all(&rig);
    rig_run(&rig, 12 * SECOND);
    T_STR_EQ(rig_get(&rig, 2, "y"), "new");
    rig_cut(&rig, 0, false);
    rig_run(&rig, 10 * SECOND);

    T_TRUE(rig_is_equal(&rig));
    T_STR_EQ(rig_get(&rig, 0, "x"), "-");
    rig_clear(&rig);
}

/* Two of four clocks are fast. The second of them gets a value, and is cut off before it can
 * say so. The next write of the first still replaces that value. */
static void
test_a_new_stamp_stays_after_unacknowledged_writes(void)
{
    Rig rig;

    rig_fill(&rig, 4, 1);
    link_only(&rig, 0, 1);
    rig.members[0].clock_ahead_ms = rig.members[1].clock_ahead_ms = HOUR_MS;
    rig_run(&rig, 2 * SECOND + 500 * MS);
    rig_set(&rig, 0, "x", "old");
    rig_run(&rig, 5 * MS);

    link_only(&rig, 0, 2);
    rig.cut[0][3] = rig.cut[3][0] = false;
    rig_set(&rig, 0, "x", "new");
    rig_run(&rig, 12 * SECOND);
    rig_cut(&rig, 0, false);
    rig_run(&rig, 10 * SECOND);

    T_TRUE(rig_is_equal(&rig));
    T_STR_EQ(rig_get(&rig, 0, "x"), "new");
    rig_clear(&rig);
}

/* An absent member that cannot have the wrong stamps does not keep them from being replaced. */
static void
test_stamps_are_replaced_while_a_member_is_away(void)
{
    Rig rig;

    rig_fill(&rig, 3, 1);
    link_only(&rig, 0, 0);
    rig.members[0].clock_ahead_ms = HOUR_MS;
    rig_set(&rig, 0, "x", "1");

    link_only(&rig, 0, 1);
    rig_run(&rig, 8 * SECOND);

    T_EQ(rig_view(&rig, 0).restamped, 1);
    T_STR_EQ(rig_get(&rig, 1, "x"), "1");
    rig_clear(&rig);
}

/* A member starts alone with a clock an hour ahead, and takes keys for expired. It has them
 * again when its clock is right, also if only one other node can confirm that. */
static void
test_keys_return_when_a_fast_clock_is_corrected(void)
{
    for (size_t others = 1; others <= 2; others++) {
        OrrSettings settings = lww_settings();
        Box *box = box_new(1, others, &settings);

        box_boot_all(box);
        box_run(box, 6 * SECOND);
        (void)say(box, 0,
                  "SET s 1 EX 1800;HSET h f 2;EXPIRE h 1800;HSET g f 3 e 4 d 5;"
                  "HEXPIRE g 1800 FIELDS 2 f e;SET short 6 EX 2");
        isolate(box, 1);
        box->nodes[1].wall_ms = HOUR_MS;
        restart(box, 1);
        box_run(box, 3 * SECOND);
        T_STR_EQ(say(box, 1, "GET s"), "nil");

        box->nodes[1].wall_ms = 0;
        heal(box);

        T_EVERYWHERE(box, "GET s;HGET h f;HMGET g f e d;GET short", "1 2 3 4 5 nil");
        box_free(box);
    }
}

/* A member that starts with a slow clock follows the others with their first answers, so that
 * the keys of its first clients do not expire early. */
static void
test_a_slow_clock_is_corrected_at_once(void)
{
    Box *box = boot(1, lww_settings());

    box->nodes[1].wall_ms = -HOUR_MS;
    restart(box, 1);
    box_run(box, 100 * MS);

    T_STR_EQ(say(box, 1, "SET s 1 EX 1800"), "OK");
    box_run(box, 3 * SECOND);

    T_EVERYWHERE(box, "GET s", "1");
    box_free(box);
}

/* A key of each of two members has the same time to live on both. */
static void
check_same_clock(Box *box)
{
    box_run(box, 10 * SECOND);
    (void)say(box, 0, "SET a 1 EX 1000");
    (void)say(box, 1, "SET b 1 EX 1000");
    T_EVERYWHERE(box, "TTL a;TTL b", "1000 1000");
}

/* Both of two members start with wrong clocks. They agree again when both hosts are right. */
static void
test_two_wrong_clocks_are_corrected(void)
{
    OrrSettings settings = lww_settings();
    Box *box = box_new(1, 1, &settings);

    box_boot_all(box);
    box_run(box, 6 * SECOND);
    for (size_t i = 0; i < 2; i++) {
        box->nodes[i].wall_ms = i == 0 ? HOUR_MS : -HOUR_MS;
        restart(box, i);
    }
    box_run(box, 3 * SECOND);
    box->nodes[0].wall_ms = box->nodes[1].wall_ms = 0;

    check_same_clock(box);
    box_free(box);
}

/* The hosts of two members are set forward while one is down. It follows the clock of the
 * other, whose keys do not expire early. */
static void
test_a_member_follows_its_only_peer(void)
{
    OrrSettings settings = lww_settings();
    Box *box = box_new(1, 1, &settings);

    box_boot_all(box);
    box_run(box, 6 * SECOND);
    (void)say(box, 0, "SET s 1 EX 1800");
    box_kill(box, 1);
    box->nodes[0].wall_ms = box->nodes[1].wall_ms = HOUR_MS;
    box_run(box, 3 * SECOND);
    box_boot(box, 1);

    check_same_clock(box);
    T_EVERYWHERE(box, "GET s", "1");
    box_free(box);
}

static uint64_t
incarnation_of_write(Rig *rig, const char *key)
{
    OrrVersioned value;

    rig_set(rig, 0, key, "1");
    T_REQUIRE(orr_lww_get(rig->members[0].lww, orr_bytes_of_string(key), &value) == ORR_OK);
    return value.write.stamp.incarnation;
}

/* A member gives its writes new stamps, and its disk then loses that. Its next start has
 * another incarnation: with the same one it would count its lost writes as received. */
static void
test_two_starts_share_no_incarnation(void)
{
    uint64_t lost;
    Rig rig;

    rig_fill(&rig, 2, 1);
    rig.members[0].clock_ahead_ms = HOUR_MS;
    rig_restart_all(&rig);
    rig_set(&rig, 0, "x", "1");
    rig_sync(&rig.members[0]);
    rig.members[0].clock_ahead_ms = 0;
    rig_crash(&rig, 0, false);
    rig_run(&rig, 8 * SECOND);
    T_EQ(rig_view(&rig, 0).restamped, 1);
    lost = incarnation_of_write(&rig, "before");
    rig_run(&rig, SECOND);

    rig_crash(&rig, 0, false);

    T_TRUE(incarnation_of_write(&rig, "after") != lost);
    rig_run(&rig, 10 * SECOND);
    T_STR_EQ(rig_get(&rig, 0, "before"), "1");
    T_STR_EQ(rig_get(&rig, 1, "after"), "1");
    rig_clear(&rig);
}

static void
note_restamp(void *context, const OrrLwwChange *change)
{
    GString *order = context;

    if (change->kind == ORR_LWW_RESTAMPED) {
        g_string_append_len(order, (const char *)change->name.key.data,
                            (gssize)change->name.key.size);
    }
}

/* The rules for hashes compare the stamps of different items. */
static void
test_new_stamps_keep_the_order_of_the_writes(void)
{
    static const char KEYS[] = "abcdefgh";
    g_autoptr(GString) order = g_string_new(NULL);
    Rig rig;

    rig_fill(&rig, 3, 1);
    rig_run(&rig, 2 * SECOND);
    rig.members[0].clock_ahead_ms = HOUR_MS;
    for (const char *key = KEYS; *key != '\0'; key++) {
        rig_set(&rig, 0, (char[]){*key, '\0'}, "1");
    }
    (void)orr_lww_watch(rig.members[0].lww, note_restamp, order);
    rig_run(&rig, 10 * SECOND);

    T_STR_EQ(order->str, KEYS);
    rig_clear(&rig);
}

/* All clocks were set back, so stamps only count up. A power cut takes that count from a
 * member, and its next write gets an earlier stamp than the one that the winner descends from.
 */
static void
test_a_conflict_is_listed_after_stamps_went_back(void)
{
    Rig rig;

    rig_fill(&rig, 2, 1);
    rig.members[0].clock_ahead_ms = rig.members[1].clock_ahead_ms = HOUR_MS;
    rig_run(&rig, 3 * SECOND);
    rig_set(&rig, 0, "x", "0");
    rig_run(&rig, 3 * SECOND);
    rig.members[0].clock_ahead_ms = rig.members[1].clock_ahead_ms = 0;
    rig_run(&rig, 3 * SECOND);
    rig_sync(&rig.members[0]);
    for (unsigned i = 0; i < 12; i++) {
        rig_set(&rig, i / 10, "x", "known");
        rig_run(&rig, 10 * MS);
    }
    rig_cut(&rig, 1, true);
    rig_crash(&rig, 0, false);
    rig_set(&rig, 0, "x", "concurrent");
    rig_cut(&rig, 1, false);
    rig_run(&rig, 10 * SECOND);

    T_STR_EQ(rig_get(&rig, 0, "x"), "known");
    T_EQ(rig_conflicts(&rig, 0), 1);
    rig_clear(&rig);
}

/* The other member removes the expired value under the stamp of its expiry, and writes twice.
 */
static void
test_a_write_after_an_expiry_is_no_conflict(void)
{
    Rig rig;

    rig_fill(&rig, 2, 1);
    rig_run(&rig, 2 * SECOND);
    rig_set(&rig, 0, "n", "1");
    rig_run(&rig, 10 * MS);
    rig_expire(&rig, 0, "n", 500);
    rig_run(&rig, 10 * MS);
    rig_cut(&rig, 1, true);
    rig_run(&rig, SECOND);
    rig_add(&rig, 1, "n", 5);
    rig_set(&rig, 1, "n", "2");
    rig_set(&rig, 1, "n", "3");
    rig_sync(&rig.members[1]);
    rig_crash(&rig, 1, false); /* so the first member gets only the last write */
    rig_cut(&rig, 1, false);
    rig_run(&rig, 10 * SECOND);

    T_STR_EQ(rig_get(&rig, 0, "n"), "3");
    T_EQ(rig_conflicts(&rig, 0), 0);
    rig_clear(&rig);
}

static const Test TESTS[] = {
    TEST(test_a_write_after_an_expiry_is_no_conflict),
    TEST(test_a_conflict_is_listed_after_stamps_went_back),
    TEST(test_new_stamps_keep_the_order_of_the_writes),
    TEST(test_two_starts_share_no_incarnation),
    TEST(test_a_new_stamp_stays_after_writes_that_others_have),
    TEST(test_a_new_stamp_stays_after_unacknowledged_writes),
    TEST(test_stamps_are_replaced_while_a_member_is_away),
    TEST(test_keys_return_when_a_fast_clock_is_corrected),
    TEST(test_a_slow_clock_is_corrected_at_once),
    TEST(test_two_wrong_clocks_are_corrected),
    TEST(test_a_member_follows_its_only_peer),
};

T_MAIN("lww_clocks", TESTS)
