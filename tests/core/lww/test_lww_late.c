/* The writes of an absent or removed member arrive after the others have dropped their deletes,
 * and the fields of a hash arrive after its deadline. */
#include "lww_expiry_rig.h"

#include "lww/member.h"

#include "lww/host.h"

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

        if (orr_bytes_equal(conflict.key, orr_bytes_of_string(key)) &&
            orr_bytes_equal(conflict.won.value, orr_bytes_of_string(value))) {
            return conflict.reason == ORR_MERGE_DROPPED && !conflict.certain &&
                   conflict.lost.kind == ORR_WRITE_DELETE;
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
    rig_set(rig, 0, "gone before the cut", "old");
    rig_expire(rig, 0, "gone before the cut", 1000);
    rig_run(rig, 10 * S);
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

/* A late field and a late string are listed if the deleted key had the other type. */
static void
test_a_delete_of_another_type_is_listed(void)
{
    Rig rig;

    miss_deletes(&rig);
    rig_hset(&rig, LATE, "was a string", "f", "1");
    rig_set(&rig, LATE, "was a hash", "2");
    rig_run(&rig, 10 * MS);
    rig_set(&rig, 0, "was a string", "x");
    rig_set(&rig, 0, "was a string", NULL);
    rig_hset(&rig, 0, "was a hash", "f", "x");
    rig_hset(&rig, 0, "was a hash", "f", NULL);
    rig_run(&rig, 8 * S);
    bring_back(&rig);

    T_TRUE(is_listed(&rig, 0, "was a string", "1"));
    T_TRUE(is_listed(&rig, 0, "was a hash", "2"));
    rig_clear(&rig);
}

/* A late expiry does not take a hash that was deleted and begun anew. If the delete was gone by
 * then, the expiry is listed. */
static void
test_a_late_expiry_spares_a_new_hash(void)
{
    static const char *const keys[] = {"at once", "later"};
    Rig rig;

    miss_deletes(&rig);
    for (unsigned i = 0; i < 2; i++) {
        rig_hset(&rig, LATE, keys[i], "old", "1");
        rig_expire(&rig, LATE, keys[i], 30000);
        rig_run(&rig, 10 * MS);
        rig_set(&rig, 0, keys[i], NULL);
        rig_run(&rig, 8 * S * i);
        rig_hset(&rig, 0, keys[i], "new", "2");
    }
    bring_back(&rig);
    rig_run(&rig, 20 * S);

    T_STR_EQ(rig_hget(&rig, 0, "at once", "new"), "2");
    T_TRUE(is_listed(&rig, 0, "later", ""));
    rig_clear(&rig);
}

/* A field that has expired at a removed member stays away, also beside a new hash. */
static void
test_an_expired_field_does_not_return(void)
{
    for (unsigned begins_anew = 0; begins_anew < 2; begins_anew++) {
        Rig rig;

        rig_fill(&rig, 3, 1);
        rig_hset(&rig, 0, "h", "a", "1");
        rig_expire(&rig, 0, "h", 6000);
        rig_run(&rig, 5 * S);
        rig_cut(&rig, LATE, true);
        rig_hset(&rig, LATE, "h", "b", "2");
        set_group(&rig, 2);
        rig_run(&rig, 15 * S);
        rig_hset(&rig, 0, begins_anew ? "h" : "other", "c", "3");
        bring_back(&rig);

        T_STR_EQ(rig_hget(&rig, 0, "h", "b"), "-");
        T_STR_EQ(rig_hget(&rig, LATE, "h", "c"), begins_anew ? "3" : "-");
        rig_clear(&rig);
    }
}

/* A member restarts while one peer is absent. The writes of its other peer are not late. */
static void
test_a_restart_keeps_which_peer_is_absent(void)
{
    Rig rig;

    miss_deletes(&rig);
    rig_cut(&rig, 0, true);
    rig_set(&rig, 1, "fresh", "new");
    rig_sync(&rig.members[0]);
    rig_crash(&rig, 0, false);
    rig_cut(&rig, 0, false);
    bring_back(&rig);

    T_TRUE(is_listed(&rig, 0, "session", "renewed"));
    T_TRUE(!is_listed(&rig, 0, "fresh", "new"));
    rig_clear(&rig);
}

/* The absent member has a fast clock, so its writes arrive well after its rebuild. The others
 * list them, whenever all members restart in that time. */
static void
test_a_restart_keeps_that_late_writes_are_due(void)
{
    for (OrrTime delay_ns = 0; delay_ns < 4 * S; delay_ns += 200 * MS) {
        bool was_listed;
        Rig rig;

        miss_deletes(&rig);
        rig.members[LATE].clock_ahead_ms = 600000;
        rig_sync(&rig.members[LATE]);
        rig_crash(&rig, LATE, false);
        rig_set(&rig, LATE, "session", "fast");
        rig.members[LATE].clock_ahead_ms = 0;
        rig.tick_ns = 50 * MS;
        rig_cut(&rig, LATE, false);
        rig_run(&rig, delay_ns);
        was_listed = is_listed(&rig, 0, "session", "fast");
        rig_restart_all(&rig);
        bring_back(&rig);

        T_STR_EQ(rig_get(&rig, 0, "session"), "fast");
        T_TRUE(was_listed || is_listed(&rig, 0, "session", "fast"));
        rig_clear(&rig);
    }
}

/* The late member is absent again before its writes have arrived. They are still listed. */
static void
test_a_second_absence_hides_no_late_write(void)
{
    Rig rig;

    miss_deletes(&rig);
    rig.cut[LATE][0] = false;
    rig_run(&rig, 2 * S);
    rig_cut(&rig, LATE, true);
    rig_run(&rig, 8 * S);
    bring_back(&rig);

    T_TRUE(is_listed(&rig, 0, "deleted first", "new"));
    T_TRUE(!is_listed(&rig, 0, "never deleted", "new"));
    rig_clear(&rig);
}

/* A member misses a delete while its own heartbeats still arrive, and then falls silent. */
static void
test_a_delete_before_the_last_heartbeat_counts(void)
{
    Rig rig;

    begin(&rig, 3, BY_REBUILD, 1);
    rig.cut[0][LATE] = rig.cut[1][LATE] = true;
    rig_set(&rig, 0, "session", NULL);
    rig_run(&rig, 2 * S);
    rig_cut(&rig, LATE, true);
    rig_set(&rig, LATE, "session", "new");
    rig_run(&rig, 12 * S);
    bring_back(&rig);

    T_TRUE(is_listed(&rig, 0, "session", "new"));
    rig_clear(&rig);
}

/* One member has dropped an expired key, and all clocks go back to before its deadline. The
 * members become equal again, also if they never compare in the background. */
static void
test_clocks_go_back_behind_a_dropped_key(void)
{
    for (unsigned restarts = 0; restarts < 2; restarts++) {
        Rig rig;

        rig_fill(&rig, 2, 1);
        rig.config.compare_ns = 0;
        rig_restart_all(&rig);
        orr_lww_doubt_clock(rig.members[1].lww, true);
        rig_set(&rig, 0, "session", "old");
        rig_expire(&rig, 0, "session", 30000);
        rig_run(&rig, 35 * S);
        T_EQ(rig_view(&rig, 0).keys, 0);
        T_EQ(rig_view(&rig, 1).keys, 1);

        rig.members[0].clock_ahead_ms = rig.members[1].clock_ahead_ms = -30000;
        if (restarts) {
            rig_restart_all(&rig);
        }
        rig_run(&rig, 10 * S);

        T_STR_EQ(rig_get(&rig, 0, "session"), "old");
        T_TRUE(rig_is_equal(&rig));
        rig_clear(&rig);
    }
}

static void
count_delete(void *count, const OrrLwwName *name, const OrrVersioned *value)
{
    *(unsigned *)count += name->is_field && value->write.kind == ORR_WRITE_DELETE;
}

/* The deletes that an UNLINK has yet to write are among the writes that only its member has. */
static void
test_pending_deletes_are_unshared(void)
{
    OrrRecord record = {.kind = ORR_RECORD_DELETE, .key = orr_bytes_of_string("h")};
    unsigned deletes = 0;
    OrrLww *lww;
    Rig rig;

    rig_fill(&rig, 2, 1);
    lww = rig.members[0].lww;
    for (char field[] = "a"; field[0] < 'f'; field[0]++) {
        rig_hset(&rig, 0, "h", field, "v");
    }
    rig_run(&rig, 3 * ORR_NS_PER_S);
    orr_lww_set_batch_size(lww, 2);
    orr_lww_allow_purges(lww, true);
    orr_lww_set_unlinking(lww, true);
    record.slot = orr_slot_of_key(record.key);
    T_EQ(orr_lww_apply(lww, rig_now(&rig.members[0]), &record), ORR_OK);

    orr_lww_unshared_items(lww, count_delete, &deletes);
    T_EQ(deletes, 5);
    orr_lww_items_lost_by(lww, &ORR_ID_NONE, ORR_BYTES_EMPTY, count_delete, &deletes);
    T_EQ(deletes, 10);
    orr_lww_all_items(lww, count_delete, &deletes);
    T_EQ(deletes, 15);
    rig_clear(&rig);
}

/* The work for a hash at its deadline is linear in its fields. */

#define FIELDS 200u
#define WALKS_MAX 8u

typedef enum Deadline { OF_HASH, OF_FIELDS } Deadline;

/* Member 0 writes these fields with the records of a slot move. */
static void
import(Rig *rig, const char *key, unsigned first, unsigned end, Deadline of, int64_t at_ms)
{
    for (unsigned i = first; i < end; i++) {
        g_autofree char *field = g_strdup_printf("f%u", i);
        OrrRecord record = {.kind = ORR_RECORD_HASH_FIELD,
                            .slot = orr_slot_of_key(orr_bytes_of_string(key)),
                            .key = orr_bytes_of_string(key),
                            .field = orr_bytes_of_string(field),
                            .value = orr_bytes_of_string("1"),
                            .expire_ms = of == OF_HASH ? at_ms : at_ms + 3600000,
                            .field_expire_ms = of == OF_HASH ? 0 : at_ms};

        T_REQUIRE(orr_lww_apply(rig->members[0].lww, rig_now(&rig->members[0]), &record) ==
                  ORR_OK);
    }
}

static void
check_shown(Rig *rig, const char *key, unsigned expected)
{
    for (unsigned at = 0; at < rig->count; at++) {
        unsigned shown = 0;

        for (unsigned i = 0; i < FIELDS; i++) {
            g_autofree char *field = g_strdup_printf("f%u", i);

            shown += *rig_hget(rig, at, key, field) == '1';
        }
        T_EQ(shown, expected);
    }
}

static void
check_work(const Rig *rig, unsigned hashes)
{
    for (unsigned at = 0; at < rig->count; at++) {
        uint64_t walked = rig->members[at].lww->walked_fields;

        printf("member %u has walked %" G_GUINT64_FORMAT " fields\n", at, walked);
        T_TRUE(walked <= (uint64_t)WALKS_MAX * FIELDS * hashes);
    }
}

static void
test_a_deadline_passes_during_an_import(void)
{
    for (unsigned run = 0; run < 2 * WAYS; run++) {
        Deadline of = (Deadline)(run / WAYS);
        int64_t at_ms;
        Rig rig;

        begin(&rig, 2, (Way)(run % WAYS), 1);
        at_ms = rig_now(&rig.members[0]).wall_ms + 200;
        import(&rig, "h", 0, FIELDS / 4, of, at_ms);
        rig_run(&rig, 200 * MS);
        rig_cut(&rig, 1, run % WAYS != BY_BACKLOG);
        import(&rig, "h", FIELDS / 4, FIELDS, of, at_ms);
        rig_run(&rig, run % WAYS == BY_REBUILD ? 4 * S : 0);
        rig_cut(&rig, 1, false);
        rig_run(&rig, 2 * S);
        check_shown(&rig, "h", 0);
        check_work(&rig, 1);

        rig_restart_all(&rig);
        check_shown(&rig, "h", 0);
        import(&rig, "h", 0, FIELDS / 2, OF_HASH, 0);
        rig_run(&rig, 2 * S);
        check_shown(&rig, "h", FIELDS / 2);
        check_work(&rig, 1);
        rig_clear(&rig);
    }
}

static void
test_a_renewal_keeps_fields_that_came_late(void)
{
    int64_t at_ms;
    Rig rig;

    begin(&rig, 2, BY_BACKLOG, 1);
    rig.members[1].clock_ahead_ms = -300;
    at_ms = rig_now(&rig.members[0]).wall_ms + 100;
    import(&rig, "h", 0, FIELDS / 2, OF_HASH, at_ms);
    rig_run(&rig, 150 * MS);
    import(&rig, "h", FIELDS / 2, FIELDS, OF_HASH, at_ms);
    rig_run(&rig, 100 * MS);
    rig_expire(&rig, 1, "h", 60000);
    rig_run(&rig, 2 * S);
    check_shown(&rig, "h", FIELDS);
    rig_clear(&rig);
}

/* The two hashes have the same entry in OrrLww.cleared. */
static void
test_fields_of_expired_hashes_arrive_in_turn(void)
{
    char keys[2][16] = {"h", ""};
    uint64_t entries[2] = {0, 1};
    int64_t at_ms;
    Rig rig;

    begin(&rig, 2, BY_BACKLOG, 1);
    for (unsigned i = 0; entries[0] != entries[1]; i++) {
        g_snprintf(keys[1], sizeof keys[1], "h%u", i);
        for (unsigned k = 0; k < 2; k++) {
            OrrLww *lww = rig.members[1].lww;
            OrrLwwName name = orr_lww_name(lww, orr_bytes_of_string(keys[k]), NULL);

            entries[k] = orr_lww_hash(lww, &name) % LIVE_HINTS;
        }
    }
    at_ms = rig_now(&rig.members[0]).wall_ms;
    for (unsigned i = 0; i < 2 * FIELDS; i++) {
        import(&rig, keys[i % 2], i / 2, i / 2 + 1, OF_HASH, at_ms);
    }
    rig_run(&rig, S);
    check_shown(&rig, keys[0], 0);
    check_shown(&rig, keys[1], 0);
    check_work(&rig, 2);
    rig_clear(&rig);
}

/* A host serves a client between the last message of a rebuild and the next step. */
static void
test_first_writes_of_a_newcomer_are_not_late(void)
{
    Rig rig;

    rig_fill(&rig, 2, 1);
    OrrId ids[] = {rig.members[0].id, rig.members[1].id};

    rig_set(&rig, 0, "kept", "1");
    rig_set(&rig, 0, "gone", NULL);
    rig_run(&rig, 10 * S);
    rig_crash(&rig, 1, true);
    orr_lww_set_members(rig.members[0].lww, rig_now(&rig.members[0]), ids, 1);
    orr_lww_set_members(rig.members[0].lww, rig_now(&rig.members[0]), ids, 2);
    while (rig_view(&rig, 1).rebuilds == 0) {
        for (unsigned i = 0; i < rig.count; i++) {
            orr_lww_step(rig.members[i].lww, rig_now(&rig.members[i]));
        }
        rig.now_ns += MS;
        rig_deliver(&rig);
    }
    rig_add(&rig, 1, "visits", 1);
    rig_run(&rig, 10 * S);

    T_TRUE(rig_is_equal(&rig));
    T_EQ(rig_conflicts(&rig, 0), 0);
    rig_clear(&rig);
}

static const Test TESTS[] = {
    TEST(test_first_writes_of_a_newcomer_are_not_late),
    TEST(test_pending_deletes_are_unshared),
    TEST(test_a_restart_keeps_which_peer_is_absent),
    TEST(test_a_restart_keeps_that_late_writes_are_due),
    TEST(test_a_second_absence_hides_no_late_write),
    TEST(test_a_delete_before_the_last_heartbeat_counts),
    TEST(test_clocks_go_back_behind_a_dropped_key),
    TEST(test_a_delete_of_another_type_is_listed),
    TEST(test_a_late_expiry_spares_a_new_hash),
    TEST(test_an_expired_field_does_not_return),
    TEST(test_undone_deletes_are_listed),
    TEST(test_undone_deletes_are_listed_after_a_restart),
    TEST(test_a_revived_sum_is_listed),
    TEST(test_a_crash_keeps_the_record_of_received_writes),
    TEST(test_a_deadline_passes_during_an_import),
    TEST(test_a_renewal_keeps_fields_that_came_late),
    TEST(test_fields_of_expired_hashes_arrive_in_turn),
};

T_MAIN("lww_late", TESTS)
