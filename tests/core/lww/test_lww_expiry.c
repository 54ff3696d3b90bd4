/* The rules of docs/lww.md for expiry. */
#include "lww_expiry_rig.h"

#include "lww/host.h"

/* Plays a story with a key of each kind. A word is "cut", "heal", "wait" with seconds, "=" with
 * the bits that all members show, or a member and its command: "+" with a bit, "e" with the
 * seconds of an expiry, "d" to delete. */
static void
play_word(Rig *rig, const char *word, Kind kind)
{
    char key[] = {'k', (char)('0' + kind), '\0'};
    unsigned at = (unsigned)(word[0] - '0');
    uint64_t bits = 0;

    if (word[0] == '=') {
        for (const char *bit = word + 1; *bit != '\0'; bit++) {
            bits |= UINT64_C(1) << (*bit - 'a');
        }
        for (at = 0; at < rig->count; at++) {
            T_EQ(bits_at(rig, at, kind, key), bits);
        }
    } else if (word[1] == '+') {
        add_bit(rig, at, kind, key, (unsigned)(word[2] - 'a'));
    } else if (word[1] == 'e') {
        expire(rig, at, kind, key, g_ascii_strtoll(word + 2, NULL, 10) * 1000);
    } else {
        rig_set(rig, at, key, NULL);
    }
}

static void
play(const char *story)
{
    g_auto(GStrv) words = g_strsplit(story, " ", -1);

    for (unsigned run = 0; run < 2 * WAYS; run++) {
        Rig rig;

        printf("%u members, way %u: %s\n", 2 + run / WAYS, run % WAYS, story);
        begin(&rig, 2 + run / WAYS, (Way)(run % WAYS), 1);
        for (char **word = words; *word != NULL; word++) {
            if (strcmp(*word, "cut") == 0) {
                rig_run(&rig, 2 * S);
                rig_cut(&rig, 1, true);
            } else if (strcmp(*word, "heal") == 0) {
                rig_cut(&rig, 1, false);
                rig_run(&rig, 10 * S);
            } else if (g_str_has_prefix(*word, "wait")) {
                rig_run(&rig, g_ascii_strtoll(*word + 4, NULL, 10) * S);
            } else {
                for (Kind kind = COUNTER; kind < KINDS; kind++) {
                    play_word(&rig, *word, kind);
                }
                rig_run(&rig, rig.tick_ns);
            }
        }
        rig_clear(&rig);
    }
}

/* A deadline takes the writes before it, and none after it. */
static void
test_a_deadline_leaves_later_writes(void)
{
    play("cut 0+a 0e1 wait8 1+b heal =b wait20 =b");
    play("0+a cut 0e1 wait8 1+b heal =b");
    play("cut 0+a 0e3 1+b wait8 heal =");
}

/* Neither the expiry nor the delete of a later life brings expired data back. */
static void
test_expired_data_stays_away(void)
{
    play("cut 0+a 0e1 wait8 1+b 1e30 heal =b wait20 =");
    play("cut 0+a 0e1 wait8 1d 1+b heal =b");
    play("0+a 0e4 cut 0+b wait8 1+c wait8 heal =c");
    play("0+a 0e4 cut 0+b wait8 1+c 1e1 wait8 heal =");
}

/* A renewal keeps the key, however long the other side has taken it for expired. */
static void
test_a_renewal_keeps_the_key(void)
{
    play("1+a 1e4 cut 0+b 0e40 wait15 heal =ab wait15 =");
    play("0+a 0e4 cut 0e0 wait15 heal =a");
    play("0+a 0e4 cut 1e0 wait15 heal =a");
    play("0+a 0e4 cut 0e4 1e4 wait3 1e4 wait3 1+b 1e40 wait8 heal =ab");
}

/* Writes that survive a delete keep their expiry, and give it to no new life. */
static void
test_survivors_of_a_delete_expire(void)
{
    play("1+a 1e30 cut 0+b 1d wait8 heal =b wait12 =");
    play("cut 0+b 0e30 1d wait1 heal =b wait20 =");
    play("1+a 1e30 cut 0+b 1d 1+c wait8 heal wait12 =bc");
}

/* A member hears nothing from the writer of an expiry, and keeps the expired counter for it.
 * The writer drops the counter, and begins a new one with an expiry. The old sum stays away. */
static void
test_a_life_ends_after_its_writer_has_dropped_it(void)
{
    Rig rig;

    begin(&rig, 3, BY_REBUILD, 1);
    rig_add(&rig, 1, "k", 1);
    rig_run(&rig, 2 * S);
    rig.cut[1][0] = true;
    rig_expire(&rig, 1, "k", 1000);
    rig_run(&rig, 12 * S);
    T_EQ(rig_view(&rig, 0).keys, 1);
    T_EQ(rig_view(&rig, 1).keys, 0);
    rig_add(&rig, 1, "k", 10);
    rig_expire(&rig, 1, "k", 60000);
    rig_run(&rig, 5 * S);
    rig.cut[1][0] = false;
    rig_run(&rig, 10 * S);

    for (unsigned at = 0; at < rig.count; at++) {
        T_STR_EQ(rig_get(&rig, at, "k"), "10");
    }
    rig_clear(&rig);
}

/* A third member brings the new life of a hash before its old expiry. So the increment that was
 * concurrent with the delete joins that life. */
static void
test_a_third_member_brings_a_new_life(void)
{
    Rig rig;

    begin(&rig, 3, BY_BACKLOG, 1);
    rig_hset(&rig, 0, "h", "g", "1");
    rig_run(&rig, 2 * S);
    rig.cut[0][1] = rig.cut[1][0] = true;
    rig_hadd(&rig, 1, "h", "f", 1);
    rig_expire(&rig, 0, "h", 300);
    rig_run(&rig, 100 * MS);
    rig_set(&rig, 0, "h", NULL);
    rig_hadd(&rig, 0, "h", "f", 10);
    rig_run(&rig, 400 * MS);
    rig_hadd(&rig, 2, "h", "f", 100);
    rig_run(&rig, 100 * MS);
    rig.cut[0][1] = rig.cut[1][0] = false;
    rig_run(&rig, 8 * S);

    for (unsigned at = 0; at < rig.count; at++) {
        T_STR_EQ(rig_hget(&rig, at, "h", "f"), "111");
    }
    rig_clear(&rig);
}

/* Member 1 is cut off from the writer of a new life, and gets a field of it from member 2. */
static void
test_a_field_brings_the_start_of_its_hash(void)
{
    for (unsigned sets_expiry = 0; sets_expiry < 2; sets_expiry++) {
        OrrRecord expiry = {.kind = ORR_RECORD_EXPIRE_FIELD,
                            .slot = orr_slot_of_key(orr_bytes_of_string("h")),
                            .key = orr_bytes_of_string("h"),
                            .field = orr_bytes_of_string("f")};
        Rig rig;

        begin(&rig, 3, BY_BACKLOG, 1);
        rig_hset(&rig, 0, "h", "old", "1");
        rig_expire(&rig, 0, "h", 2500);
        rig_run(&rig, 2 * S);
        rig.cut[0][1] = rig.cut[1][0] = true;
        rig_set(&rig, 0, "h", NULL);
        rig_hset(&rig, 0, "h", "f", "new");
        rig_run(&rig, 100 * MS);
        if (sets_expiry) {
            T_EQ(orr_lww_apply(rig.members[2].lww, rig_now(&rig.members[2]), &expiry), ORR_OK);
        } else {
            rig_hset(&rig, 2, "h", "f", "new");
        }
        rig_run(&rig, 500 * MS);
        rig_hset(&rig, 1, "h", "late", "1");
        rig.cut[0][1] = rig.cut[1][0] = false;
        rig_run(&rig, 8 * S);

        for (unsigned at = 0; at < rig.count; at++) {
            T_STR_EQ(rig_hget(&rig, at, "h", "f"), "new");
        }
        rig_clear(&rig);
    }
}

/* The flushing member still stores the expired life, but has not seen the next one. */
static void
test_a_flush_spares_a_concurrent_new_life(void)
{
    static const uint8_t ALL_SLOTS[4] = {0, 0, 0xff, 0x3f};
    OrrRecord flush = {.kind = ORR_RECORD_FLUSH, .value = {ALL_SLOTS, sizeof ALL_SLOTS}};

    for (Kind kind = COUNTER; kind <= KINDS; kind++) {
        bool is_string = kind == KINDS;
        Rig rig;

        begin(&rig, 2, BY_BACKLOG, 1);
        if (is_string) {
            rig_set(&rig, 0, "k", "old");
        } else {
            add_bit(&rig, 0, kind, "k", 0);
        }
        expire(&rig, 0, kind, "k", 1000);
        rig_run(&rig, 500 * MS);
        rig_cut(&rig, 1, true);
        rig_run(&rig, S);
        if (is_string) {
            rig_set(&rig, 0, "k", "1");
        } else {
            add_bit(&rig, 0, kind, "k", 0);
        }
        rig_run(&rig, 100 * MS);
        T_EQ(orr_lww_apply(rig.members[1].lww, rig_now(&rig.members[1]), &flush), ORR_OK);
        rig_cut(&rig, 1, false);
        rig_run(&rig, 5 * S);

        T_EQ(bits_at(&rig, 0, is_string ? COUNTER : kind, "k"), 1);
        T_EQ(bits_at(&rig, 1, is_string ? COUNTER : kind, "k"), 1);
        rig_clear(&rig);
    }
}

/* A write just before the deadline expires, though its stamp is past the deadline. */
static void
test_a_stamp_ahead_begins_no_life(void)
{
    for (Kind kind = COUNTER; kind < KINDS; kind++) {
        Rig rig;

        begin(&rig, 2, BY_BACKLOG, 1);
        add_bit(&rig, 0, kind, "k", 0);
        expire(&rig, 0, kind, "k", 100);
        rig.members[1].clock_ahead_ms = 200;
        rig_set(&rig, 1, "other", "1");
        orr_lww_flush(rig.members[1].lww, rig_now(&rig.members[1]));
        rig_run(&rig, 50 * MS);
        add_bit(&rig, 0, kind, "k", 1);
        T_EQ(bits_at(&rig, 0, kind, "k"), 3);
        rig_run(&rig, 10 * S);

        T_EQ(bits_at(&rig, 0, kind, "k") | bits_at(&rig, 1, kind, "k"), 0);
        T_EQ(rig_view(&rig, 0).keys, 1);
        rig_clear(&rig);
    }
}

/* A member with a fast clock lacks the expiry of a hash, and begins its next life with an
 * increment. That field gets a deadline before its stamp, and must stay until then. */
static void
test_a_field_of_a_new_life_gets_a_deadline_before_its_stamp(void)
{
    Rig rig;

    begin(&rig, 2, BY_BACKLOG, 1);
    rig_hset(&rig, 0, "h", "old", "1");
    rig_run(&rig, 2 * S);
    rig.cut[0][1] = true;
    rig_expire(&rig, 0, "h", 100);
    rig_run(&rig, 200 * MS);
    rig.members[1].clock_ahead_ms = 400;
    rig_hadd(&rig, 1, "h", "f", 7);
    orr_lww_flush(rig.members[1].lww, rig_now(&rig.members[1]));
    rig_run(&rig, 50 * MS);
    T_STR_EQ(rig_hget(&rig, 0, "h", "f"), "7");

    expire(&rig, 0, EXPIRING_FIELD, "h", 200);
    T_STR_EQ(rig_hget(&rig, 0, "h", "f"), "7");
    T_STR_EQ(rig_hget(&rig, 0, "h", "old"), "-");
    rig.cut[0][1] = false;
    rig_run(&rig, 10 * S);
    for (unsigned at = 0; at < rig.count; at++) {
        T_STR_EQ(rig_get(&rig, at, "h"), "-");
    }
    rig_clear(&rig);
}

/* A renewed string survives a long cut. Keys that come and go during the cut are not kept. */
static void
test_only_old_keys_are_kept_for_the_absent(void)
{
    Rig rig;

    begin(&rig, 2, BY_REBUILD, 1);
    rig_set(&rig, 0, "login", "1");
    rig_expire(&rig, 0, "login", 4000);
    rig_run(&rig, 2 * S);
    rig_cut(&rig, 1, true);
    rig_expire(&rig, 0, "login", 0);
    rig_run(&rig, 6 * S);
    for (Kind kind = COUNTER; kind < KINDS; kind++) {
        play_word(&rig, "1+a", kind);
        play_word(&rig, "1e1", kind);
    }
    rig_run(&rig, 10 * S);
    T_EQ(rig_view(&rig, 1).keys, 1);

    rig_cut(&rig, 1, false);
    rig_run(&rig, 10 * S);
    T_STR_EQ(rig_get(&rig, 0, "login"), "1");
    T_STR_EQ(rig_get(&rig, 1, "login"), "1");
    rig_clear(&rig);
}

/* A hash that wins over a counter keeps its expiry, and the conflict names the count. */
static void
test_a_hash_wins_over_a_counter(void)
{
    OrrConflict conflict;
    Rig rig;

    begin(&rig, 2, BY_BACKLOG, 1);
    rig_cut(&rig, 1, true);
    rig_add(&rig, 0, "k", 4711);
    rig_run(&rig, S);
    rig_hadd(&rig, 1, "k", "f", 5);
    rig_expire(&rig, 1, "k", 9000);
    rig_cut(&rig, 1, false);
    rig_run(&rig, 8 * S);

    T_REQUIRE(rig_conflicts(&rig, 0) == 1);
    conflict = orr_conflicts_get(orr_lww_conflicts(rig.members[0].lww), 0);
    T_TRUE(orr_bytes_equal(conflict.lost.value, orr_bytes_of_string("4711")));
    T_TRUE(orr_bytes_equal(conflict.won.value, orr_bytes_of_string("5")));
    T_STR_EQ(rig_hget(&rig, 0, "k", "f"), "5");
    rig_run(&rig, 2 * S);
    T_STR_EQ(rig_hget(&rig, 0, "k", "f"), "-");
    rig_clear(&rig);
}

/* The last field of a hash with an expiry is deleted. A field that is written at any moment of
 * the cleaning up has no expiry, on any member. */
static void
test_an_emptied_hash_leaves_no_expiry(void)
{
    for (unsigned i = 0; i < 40; i++) {
        Rig rig;

        begin(&rig, 2, BY_BACKLOG, i + 1);
        rig_run(&rig, 500 * MS); /* so that the members clean up in turns */
        rig_crash(&rig, 1, false);
        rig_run(&rig, 3 * S);
        rig_hset(&rig, 0, "h", "a", "1");
        rig_expire(&rig, 0, "h", 10000);
        rig_hset(&rig, 0, "h", "a", NULL);
        rig_run(&rig, 300 * MS * (i / 2) + 100 * MS);
        rig_hset(&rig, i % 2, "h", "b", "2");
        rig_run(&rig, 20 * S);
        T_STR_EQ(rig_hget(&rig, 0, "h", "b"), "2");
        T_STR_EQ(rig_hget(&rig, 1, "h", "b"), "2");
        rig_clear(&rig);
    }
}

/* Three members that clean up a third of a second apart; the first is then cut off. */
static void
begin_in_turns(Rig *rig)
{
    begin(rig, 3, BY_REBUILD, 1);
    rig->config.compare_ns = 0;
    for (unsigned i = 3; i-- > 0;) {
        rig_crash(rig, i, false);
        rig_run(rig, 350 * MS);
    }
    rig_run(rig, 3 * S);
    rig_cut(rig, 1, true);
}

/* An absent member returns with an older write while the others drop the delete, one after the
 * other. All end with the same data, also without comparisons in the background. */
static void
test_a_delete_that_one_member_has_dropped(void)
{
    for (int i = 0; i < 30; i++) {
        Rig rig;

        begin_in_turns(&rig);
        rig_set(&rig, 0, "k", "old");
        rig_run(&rig, 5 * S);
        rig_set(&rig, 1, "k", NULL);
        rig_run(&rig, 150 * MS * i);
        rig_cut(&rig, 1, false);
        rig_run(&rig, 20 * S);

        T_TRUE(rig_is_equal(&rig));
        rig_clear(&rig);
    }
}

/* An absent member gets no writes until it is rebuilt. Otherwise it would list a conflict
 * between a key's new life and its old one, whose delete is gone. */
static void
test_no_conflict_with_a_dropped_life(void)
{
    for (int i = 0; i < 10; i++) {
        Rig rig;

        begin_in_turns(&rig);
        rig_set(&rig, 1, "a", "old");
        rig_set(&rig, 2, "b", "old");
        rig_run(&rig, 100 * MS);
        rig_set(&rig, 2, "a", NULL);
        rig_set(&rig, 1, "b", NULL);
        rig_run(&rig, 10 * S + 100 * MS * i);
        T_EQ(rig_view(&rig, 1).keys, 0);
        rig_set(&rig, 2, "a", "new");
        rig_set(&rig, 1, "b", "new");
        rig_cut(&rig, 1, false);
        rig_run(&rig, 10 * S);

        T_EQ(rig_conflicts(&rig, 0), 0);
        T_TRUE(rig_is_equal(&rig));
        rig_clear(&rig);
    }
}

/* A member restarts before or after it drops a delete that an absent member lacks. The other's
 * later write is listed as a conflict all the same. */
static void
test_a_conflict_after_a_restart(void)
{
    for (int i = 0; i < 25; i++) {
        Rig rig;

        begin(&rig, 2, BY_REBUILD, 1);
        rig_run(&rig, 500 * MS); /* so that heartbeats and cleaning take turns */
        rig_crash(&rig, 1, false);
        rig_run(&rig, 3 * S);
        rig_cut(&rig, 1, true);
        rig_set(&rig, 0, "k", NULL);
        rig_run(&rig, 200 * MS * (i + 1));
        rig_stop(&rig, 0);
        rig_set(&rig, 1, "k", "later");
        rig_run(&rig, 5 * S);
        rig_start(&rig, 0);
        rig_run(&rig, 500 * MS);
        rig_cut(&rig, 1, false);
        rig_run(&rig, 5 * S);

        T_STR_EQ(rig_get(&rig, 0, "k"), "later");
        T_EQ(rig_conflicts(&rig, 0), 1);
        rig_clear(&rig);
    }
}

/* A member that lags renews an old string, and then gets a later one that has expired. It ends
 * that life, and leaves the SET that has followed it. */
static void
test_the_end_of_a_late_life_spares_a_later_set(void)
{
    Rig rig;

    begin(&rig, 2, BY_BACKLOG, 1);
    rig_set(&rig, 0, "k", "first");
    rig_run(&rig, 2 * S);
    T_EQ(orr_lww_evict(rig.members[0].lww, orr_bytes_of_string("other")), ORR_OK);
    rig_run(&rig, 2 * S);
    rig_cut(&rig, 1, true);
    rig_set(&rig, 0, "k", "expired");
    rig_expire(&rig, 0, "k", 100);
    OrrBytes exported = orr_lww_export(rig.members[0].lww, orr_bytes_of_string("k"));
    g_autofree uint8_t *reply = g_memdup2(exported.data, exported.size);

    rig_run(&rig, 500 * MS);
    rig_set(&rig, 0, "k", "last");
    rig_run(&rig, 500 * MS);
    rig_expire(&rig, 1, "k", 60000);
    T_EQ(orr_lww_absorb(rig.members[1].lww, rig_now(&rig.members[1]), NULL,
                        orr_bytes(reply, exported.size)),
         ORR_OK);
    rig_cut(&rig, 1, false);
    rig_run(&rig, 5 * S);

    for (unsigned at = 0; at < rig.count; at++) {
        T_STR_EQ(rig_get(&rig, at, "k"), "last");
    }
    rig_clear(&rig);
}

static const Test TESTS[] = {
    TEST(test_the_end_of_a_late_life_spares_a_later_set),
    TEST(test_a_deadline_leaves_later_writes),
    TEST(test_expired_data_stays_away),
    TEST(test_a_renewal_keeps_the_key),
    TEST(test_a_third_member_brings_a_new_life),
    TEST(test_a_field_brings_the_start_of_its_hash),
    TEST(test_a_life_ends_after_its_writer_has_dropped_it),
    TEST(test_survivors_of_a_delete_expire),
    TEST(test_a_stamp_ahead_begins_no_life),
    TEST(test_a_field_of_a_new_life_gets_a_deadline_before_its_stamp),
    TEST(test_only_old_keys_are_kept_for_the_absent),
    TEST(test_a_hash_wins_over_a_counter),
    TEST(test_a_conflict_after_a_restart),
    TEST(test_a_delete_that_one_member_has_dropped),
    TEST(test_no_conflict_with_a_dropped_life),
    TEST(test_an_emptied_hash_leaves_no_expiry),
    TEST(test_a_flush_spares_a_concurrent_new_life),
};

T_MAIN("expiry under lww", TESTS)
