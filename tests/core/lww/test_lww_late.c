/* The writes of an absent or removed member arrive after the others have dropped their deletes.
 */
#include "lww_rig.h"

#define S ORR_NS_PER_S
#define MS ORR_NS_PER_MS
#define LATE 2u /* This member is cut off. */

/* The other two members know only the first `count` members. */
static void
set_group(Rig *rig, unsigned count)
{
    OrrId ids[] = {rig->members[0].id, rig->members[1].id, rig->members[LATE].id};

    for (unsigned i = 0; i < LATE; i++) {
        orr_lww_set_members(rig->members[i].lww, rig_now(&rig->members[i]), ids, count);
    }
}

static bool
is_listed(const Rig *rig, unsigned at, const char *key, const char *value)
{
    const OrrConflicts *list = orr_lww_conflicts(rig->members[at].lww);

    for (size_t i = 0; i < orr_conflicts_count(list); i++) {
        OrrConflict conflict = orr_conflicts_get(list, i);

        if (orr_bytes_equal(conflict.key, orr_bytes_of_string(key))) {
            return conflict.reason == ORR_MERGE_DROPPED && !conflict.certain &&
                   conflict.lost.kind == ORR_WRITE_DELETE &&
                   orr_bytes_equal(conflict.won.value, orr_bytes_of_string(value));
        }
    }
    return false;
}

static void
miss_deletes(Rig *rig)
{
    rig_fill(rig, 3, 1);
    rig->config.absent_max_ns = 4 * S;
    rig_restart_all(rig);
    rig_set(rig, 0, "session", "old");
    rig_hset(rig, 0, "cart", "milk", "1");
    rig_run(rig, 5 * S);
    rig_cut(rig, LATE, true);
    rig_set(rig, LATE, "session", "renewed");
    rig_hset(rig, LATE, "cart", "milk", "2");
    rig_set(rig, LATE, "never deleted", "new");
    rig_run(rig, 10 * MS);
    rig_set(rig, 0, "session", NULL);
    rig_hset(rig, 0, "cart", "milk", NULL);
    rig_set(rig, 0, "deleted first", NULL);
    rig_run(rig, 10 * MS);
    rig_set(rig, LATE, "deleted first", "new");
    rig_run(rig, 12 * S);
    T_EQ(rig_view(rig, 0).keys, 0);
}

static void
bring_back(Rig *rig)
{
    set_group(rig, 3);
    rig_cut(rig, LATE, false);
    rig_run(rig, 10 * S);
    T_TRUE(rig_is_equal(rig));
}

/* The members list the late writes that conflict with a delete, and no others. */
static void
test_undone_deletes_are_listed(void)
{
    Rig rig;

    miss_deletes(&rig);
    bring_back(&rig);

    for (unsigned i = 0; i < LATE; i++) {
        T_STR_EQ(rig_get(&rig, i, "session"), "renewed");
        T_TRUE(is_listed(&rig, i, "session", "renewed"));
        T_TRUE(is_listed(&rig, i, "cart", "2"));
        T_TRUE(is_listed(&rig, i, "deleted first", "new"));
        T_EQ(rig_conflicts(&rig, i), 3);
    }
    rig_clear(&rig);
}

/* So do a member that has restarted since, and one that has never had the deletes. */
static void
test_undone_deletes_are_listed_after_a_restart(void)
{
    Rig rig;

    miss_deletes(&rig);
    rig_restart_all(&rig);
    rig_crash(&rig, 1, true);
    rig_run(&rig, 5 * S);
    bring_back(&rig);

    for (unsigned i = 0; i < LATE; i++) {
        T_TRUE(is_listed(&rig, i, "session", "renewed"));
        T_TRUE(is_listed(&rig, i, "cart", "2"));
    }
    rig_clear(&rig);
}

/* A removed member adds to a counter that the others have deleted. They list the old sum. */
static void
test_a_revived_sum_is_listed(void)
{
    Rig rig;

    rig_fill(&rig, 3, 1);
    rig_add(&rig, LATE, "visits", 100);
    rig_run(&rig, 5 * S);
    rig_cut(&rig, LATE, true);
    set_group(&rig, 2);
    rig_set(&rig, 0, "visits", NULL);
    rig_run(&rig, 8 * S);
    rig_add(&rig, LATE, "visits", 1);
    rig_add(&rig, LATE, "new", 1);
    bring_back(&rig);

    T_TRUE(is_listed(&rig, 0, "visits", "101"));
    T_EQ(rig_conflicts(&rig, 0), 1);
    rig_clear(&rig);
}

/* A write that was deleted just before a crash does not return with its removed writer. */
static void
test_a_crash_keeps_the_record_of_received_writes(void)
{
    Rig rig;

    rig_fill(&rig, 3, 1);
    rig_run(&rig, 5500 * MS);
    rig_set(&rig, LATE, "session", "old");
    rig_run(&rig, 5 * MS);
    rig_cut(&rig, LATE, true);
    rig_set(&rig, 0, "session", NULL);
    rig_run(&rig, 5 * MS);
    rig_restart_all(&rig);
    set_group(&rig, 2);
    rig_run(&rig, 10 * S);
    bring_back(&rig);

    T_STR_EQ(rig_get(&rig, 0, "session"), "-");
    rig_clear(&rig);
}

static const Test TESTS[] = {
    TEST(test_undone_deletes_are_listed),
    TEST(test_undone_deletes_are_listed_after_a_restart),
    TEST(test_a_revived_sum_is_listed),
    TEST(test_a_crash_keeps_the_record_of_received_writes),
};

T_MAIN("lww_late", TESTS)
