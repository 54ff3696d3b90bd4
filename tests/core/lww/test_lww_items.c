/* Members of a group (lww.h): hashes, expiry, tokens, repair, eviction, and what a host asks.
 */
#include "lww_rig.h"

#include "lww/host.h"

#include <time.h>

#define S ORR_NS_PER_S
#define MS ORR_NS_PER_MS

static void
begin(Rig *rig, unsigned count)
{
    rig_fill(rig, count, 1);
    rig->tick_ns = 10 * MS;
    rig_run(rig, 3 * S);
}

/* Member 0 is cut off, after all have got what was written. */
static void
part(Rig *rig)
{
    rig_run(rig, S);
    rig_cut(rig, 1, true);
}

static void
heal(Rig *rig)
{
    rig_cut(rig, 1, false);
    rig_run(rig, 8 * S);
    T_TRUE(rig_is_equal(rig));
}

static bool
all_read(Rig *rig, const char *key, const char *field, const char *expected)
{
    for (unsigned i = 0; i < rig->count; i++) {
        if (strcmp(rig_hget(rig, i, key, field), expected) != 0) {
            printf("member %u reads %s\n", i, rig_hget(rig, i, key, field));
            return false;
        }
    }
    return true;
}

/* Fields of both sides are all there, their increments add up, and deleting a hash leaves the
 * field that the other side has added. */
static void
test_lww_merges_hashes_by_field(void)
{
    Rig rig;

    begin(&rig, 3);
    rig_hset(&rig, 0, "h", "n", "10");
    rig_hset(&rig, 0, "gone", "old", "1");
    part(&rig);
    rig_hset(&rig, 0, "h", "left", "1");
    rig_hset(&rig, 1, "h", "right", "2");
    rig_hadd(&rig, 0, "h", "n", 5);
    rig_hadd(&rig, 2, "h", "n", 7);
    rig_hset(&rig, 0, "gone", "new", "3");
    rig_run(&rig, S);
    rig_set(&rig, 1, "gone", NULL);
    heal(&rig);

    T_TRUE(all_read(&rig, "h", "left", "1") && all_read(&rig, "h", "right", "2"));
    T_TRUE(all_read(&rig, "h", "n", "22"));
    T_TRUE(all_read(&rig, "gone", "old", "-") && all_read(&rig, "gone", "new", "3"));
    T_EQ(rig_conflicts(&rig, 0), 0);
    rig_clear(&rig);
}

/* Of a string and a hash the later one stays. The other is listed, and does not come back. */
static void
test_lww_settles_a_string_against_a_hash(void)
{
    Rig rig;

    begin(&rig, 2);
    part(&rig);
    rig_set(&rig, 0, "a", "text");
    rig_hset(&rig, 0, "b", "f", "1");
    rig_add(&rig, 0, "c", 4);
    rig_run(&rig, S);
    rig_hset(&rig, 1, "a", "f", "1");
    rig_set(&rig, 1, "b", "text");
    rig_set(&rig, 1, "c", "text");
    heal(&rig);
    T_TRUE(all_read(&rig, "a", "f", "1") && all_read(&rig, "b", NULL, "text") &&
           all_read(&rig, "c", NULL, "text"));
    T_EQ(rig_conflicts(&rig, 0), 3);

    rig_hset(&rig, 0, "a", "f", NULL);
    rig_set(&rig, 0, "b", NULL);
    heal(&rig);
    T_TRUE(all_read(&rig, "a", NULL, "-") && all_read(&rig, "b", NULL, "-"));
    rig_clear(&rig);
}

/* Expired hashes and counters begin anew, or leave nothing behind. */
static void
test_lww_expires_hashes_and_counters(void)
{
    Rig rig;

    begin(&rig, 3);
    rig_hset(&rig, 0, "h", "old", "1");
    rig_hset(&rig, 0, "left alone", "f", "1");
    rig_add(&rig, 0, "n", 5);
    rig_expire(&rig, 0, "h", 1000);
    rig_expire(&rig, 0, "left alone", 1000);
    rig_expire(&rig, 0, "n", 1000);
    rig_run(&rig, 1100 * MS);
    rig_hset(&rig, 1, "h", "new", "2");
    rig_add(&rig, 1, "n", 1);
    rig_add(&rig, 2, "n", 1);
    rig_run(&rig, 10 * S);

    T_TRUE(all_read(&rig, "h", "old", "-") && all_read(&rig, "h", "new", "2"));
    T_TRUE(all_read(&rig, "n", NULL, "2"));
    T_EQ(rig_view(&rig, 0).keys, 2);
    rig_clear(&rig);
}

/* A member loses increments and a delete that only one other member has got. They count all the
 * same, and so do its new increments. */
static void
test_lww_gets_lost_operations_back(void)
{
    Rig rig;

    begin(&rig, 3);
    rig_add(&rig, 0, "n", 1);
    rig_set(&rig, 0, "x", "1");
    rig_run(&rig, 2 * S);
    rig_sync(&rig.members[0]);
    rig.cut[0][2] = true;
    rig_add(&rig, 0, "n", 10);
    rig_set(&rig, 0, "x", NULL);
    rig_run(&rig, 50 * MS);
    rig_crash(&rig, 0, false);
    rig_add(&rig, 0, "n", 100);
    heal(&rig);

    T_TRUE(all_read(&rig, "n", NULL, "111") && all_read(&rig, "x", NULL, "-"));
    rig_clear(&rig);
}

/* A member loses its disk, and its clock is behind. Its first writes are kept. */
static void
test_lww_outgrows_a_forgotten_incarnation(void)
{
    Rig rig;

    begin(&rig, 3);
    rig_add(&rig, 0, "n", 1);
    rig_restart_all(&rig);
    rig_run(&rig, 8 * S);
    rig.members[0].clock_ahead_ms = -300000;
    rig_crash(&rig, 0, true);
    rig_add(&rig, 0, "n", 10);
    rig_set(&rig, 0, "x", "1");
    heal(&rig);

    T_TRUE(all_read(&rig, "n", NULL, "11") && all_read(&rig, "x", NULL, "1"));
    rig_clear(&rig);
}

static void
isolate(Rig *rig, unsigned member)
{
    for (unsigned i = 0; i < rig->count; i++) {
        for (unsigned j = 0; j < rig->count; j++) {
            rig->cut[i][j] = (i == member) != (j == member);
        }
    }
}

/* Only member 2 knows an incarnation that member 0 has forgotten. Member 1 gets writes of the
 * next one, and replaces one of them. */
static void
test_lww_outgrows_without_undoing_a_later_write(void)
{
    Rig rig;

    begin(&rig, 3);
    rig_sync(&rig.members[0]);
    isolate(&rig, 1);
    rig.members[0].clock_ahead_ms = 100000;
    rig_crash(&rig, 0, false);
    rig_run(&rig, 2 * S);
    isolate(&rig, 2);
    rig.members[0].clock_ahead_ms = 0;
    rig_crash(&rig, 0, false);
    rig_run(&rig, 2 * S);
    rig_set(&rig, 0, "x", "old");
    rig_set(&rig, 0, "y", "1");
    rig_add(&rig, 0, "n", 5);
    rig_run(&rig, 2 * S);
    T_STR_EQ(rig_get(&rig, 1, "x"), "old");
    isolate(&rig, 1);
    rig_set(&rig, 1, "x", "new");
    rig_run(&rig, 3 * S);
    OrrLwwView view;

    orr_lww_view(rig.members[0].lww, &view);
    T_EQ(view.restamped, 3);
    heal(&rig);

    T_TRUE(all_read(&rig, "x", NULL, "new") && all_read(&rig, "y", NULL, "1"));
    T_TRUE(all_read(&rig, "n", NULL, "5"));
    T_EQ(rig_conflicts(&rig, 0) + rig_conflicts(&rig, 1) + rig_conflicts(&rig, 2), 0);
    rig_clear(&rig);
}

/* Member 0 sets an expiry, then gets an earlier delete, and begins a counter. A SET that it
 * lacks came between the delete and the expiry. */
static void
test_lww_keeps_a_set_under_a_new_counter(void)
{
    Rig rig;

    begin(&rig, 3);
    rig_add(&rig, 0, "n", 1);
    rig_run(&rig, S);
    isolate(&rig, 0);
    rig_set(&rig, 1, "n", NULL);
    rig_run(&rig, S);
    memset(rig.cut, true, sizeof rig.cut);
    rig_set(&rig, 2, "n", "100");
    rig_run(&rig, S);
    rig_expire(&rig, 0, "n", 60000);
    isolate(&rig, 2);
    rig_run(&rig, 4 * S);
    T_STR_EQ(rig_get(&rig, 0, "n"), "-");
    rig_add(&rig, 0, "n", 5);
    heal(&rig);
    T_TRUE(all_read(&rig, "n", NULL, "105"));
    rig_run(&rig, 60 * S);
    T_TRUE(all_read(&rig, "n", NULL, "105"));
    rig_clear(&rig);
}

/* All members lose power. Only the disk of member 1 has the last writes of member 0, and its
 * stored vectors lack them. */
static void
lose_power(Rig *rig)
{
    for (unsigned i = 0; i < rig->count; i++) {
        rig_sync(&rig->members[i]);
    }
    rig_set(rig, 0, "x", "old");
    rig_add(rig, 0, "n", 10);
    rig_add(rig, 0, "n", 100);
    rig_run(rig, 50 * MS);
    rig->members[1].synced_size = rig->members[1].log->len;
    for (unsigned i = 0; i < rig->count; i++) {
        rig_crash(rig, i, false);
    }
}

/* Such a write is deleted while its writer is away too long. It does not return. */
static void
test_lww_deletes_a_write_that_no_vector_had(void)
{
    Rig rig;

    begin(&rig, 3);
    rig.config.absent_max_ns = 4 * S;
    lose_power(&rig);
    rig_run(&rig, 8 * S);
    T_TRUE(all_read(&rig, "x", NULL, "old"));
    rig_set(&rig, 0, "y", "1");
    part(&rig);
    rig_set(&rig, 1, "x", NULL);
    rig_run(&rig, 15 * S);
    heal(&rig);

    T_TRUE(all_read(&rig, "x", NULL, "-"));
    rig_clear(&rig);
}

/* The writer adds to the counter again, at any moment after its start. All increments count. */
static void
test_lww_counts_increments_that_no_vector_had(void)
{
    for (OrrTime after = 0; after < 5 * S; after += S / 2) {
        Rig rig;

        begin(&rig, 2);
        rig_add(&rig, 0, "n", 1);
        rig_run(&rig, 3 * S + 100 * MS);
        lose_power(&rig);
        rig_run(&rig, after);
        rig_add(&rig, 0, "n", 1000);
        heal(&rig);

        T_TRUE(all_read(&rig, "n", NULL, "1111"));
        rig_clear(&rig);
    }
}

/* All members evict a value that has replaced another one, and its writer restarts. A member
 * that then joins, or restarts with old vectors, gets no replaced value from a backlog. */
static void
test_lww_repeats_no_evicted_write(void)
{
    for (unsigned joins = 0; joins < 2; joins++) {
        Rig rig;

        rig_fill(&rig, 3, 1);
        rig_cut(&rig, 2, joins);
        for (unsigned i = 0; i < 2 && joins; i++) {
            orr_lww_set_members(rig.members[i].lww, rig_now(&rig.members[i]),
                                &rig.members[1 - i].id, 1);
        }
        rig_run(&rig, 100 * MS);
        rig_sync(&rig.members[2]);
        rig_set(&rig, 0, "x", "old");
        rig_run(&rig, 100 * MS);
        rig_set(&rig, 1, "x", "new");
        rig_run(&rig, 1200 * MS);
        for (unsigned i = 0; i < 3 - joins; i++) {
            orr_lww_set_cache(rig.members[i].lww, rig_now(&rig.members[i]), true);
            T_EQ(orr_lww_evict(rig.members[i].lww, orr_bytes_of_string("x")), ORR_OK);
        }

        rig_stop(&rig, 1);
        rig_start(&rig, 1);
        rig_crash(&rig, 2, false);
        orr_lww_set_members(rig.members[0].lww, rig_now(&rig.members[0]),
                            (OrrId[]){rig.members[1].id, rig.members[2].id}, 2);
        heal(&rig);

        T_TRUE(all_read(&rig, "x", NULL, "-"));
        rig_clear(&rig);
    }
}

/* A member that was away too long overwrites a delete that the others still have: a conflict.
 */
static void
test_lww_lists_a_conflict_with_an_absent_member(void)
{
    Rig rig;

    begin(&rig, 3);
    rig.config.absent_max_ns = 4 * S;
    rig_restart_all(&rig);
    rig_add(&rig, 0, "x", 1); /* so the delete is kept */
    part(&rig);
    rig_set(&rig, 1, "x", NULL);
    rig_run(&rig, 10 * S);
    rig_crash(&rig, 0, true);
    rig_set(&rig, 0, "x", "new");
    rig_run(&rig, S);
    T_EQ(orr_lww_absorb(rig.members[1].lww, rig_now(&rig.members[1]), NULL,
                        orr_lww_export(rig.members[0].lww, orr_bytes_of_string("x"))),
         ORR_OK);
    heal(&rig);

    T_TRUE(all_read(&rig, "x", NULL, "new"));
    T_EQ(rig_conflicts(&rig, 1), 1);
    rig_clear(&rig);
}

/* Tokens and counters do not grow with the number of restarts. */
static void
test_lww_stays_small_over_restarts(void)
{
    OrrVersioned value;
    Rig rig;

    begin(&rig, 2);
    for (unsigned i = 0; i < 30; i++) {
        rig_restart_all(&rig);
        rig_run(&rig, 4 * S);
        rig_add(&rig, 0, "n", 1);
    }
    heal(&rig);

    T_TRUE(all_read(&rig, "n", NULL, "30"));
    T_TRUE(orr_lww_token(rig.members[1].lww).size < 160);
    T_REQUIRE(orr_lww_get(rig.members[1].lww, orr_bytes_of_string("n"), &value) == ORR_OK);
    T_EQ(value.share_count, 1);
    rig_clear(&rig);
}

/* A token is covered when its writes have arrived, also by way of a third member. */
static void
test_lww_covers_a_token_when_it_has_the_writes(void)
{
    Rig rig;

    begin(&rig, 3);
    rig.cut[0][2] = rig.cut[2][0] = true;
    rig_set(&rig, 0, "x", "1");
    rig_run(&rig, 100 * MS);
    T_EQ(orr_lww_covers(rig.members[1].lww, orr_lww_token(rig.members[0].lww)), ORR_OK);
    T_EQ(orr_lww_covers(rig.members[2].lww, orr_lww_token(rig.members[1].lww)), ORR_AGAIN);
    rig_run(&rig, 4 * S);

    T_EQ(orr_lww_covers(rig.members[2].lww, orr_lww_token(rig.members[0].lww)), ORR_OK);
    T_STR_EQ(rig_get(&rig, 2, "x"), "1");
    T_EQ(orr_lww_covers(rig.members[2].lww, orr_bytes_of_string("nonsense")), ORR_MALFORMED);
    rig_clear(&rig);
}

/* A repair reads a key, which is then deleted. Long after, the repair writes: nothing returns.
 */
static void
test_lww_ignores_a_repair_from_before_a_delete(void)
{
    Rig rig;

    begin(&rig, 3);
    part(&rig);
    rig_set(&rig, 1, "x", "1");
    OrrBytes items = orr_lww_export(rig.members[1].lww, orr_bytes_of_string("x"));
    g_autofree uint8_t *copy = g_memdup2(items.data, items.size);
    items.data = copy;
    T_EQ(orr_lww_absorb(rig.members[0].lww, rig_now(&rig.members[0]), NULL, items), ORR_OK);
    T_STR_EQ(rig_get(&rig, 0, "x"), "1");
    rig_set(&rig, 1, "x", NULL);
    heal(&rig);
    T_EQ(rig_view(&rig, 0).keys, 0);

    T_EQ(orr_lww_absorb(rig.members[0].lww, rig_now(&rig.members[0]), NULL, items), ORR_OK);
    T_STR_EQ(rig_get(&rig, 0, "x"), "-");
    rig_clear(&rig);
}

/* A value that was altered on disk loses, though its bytes are greater. The history shows the
 * comparison that has repaired it. */
static void
test_lww_repairs_damage(void)
{
    OrrRecord record;
    OrrLwwSync sync;
    Rig rig;

    begin(&rig, 2);
    rig_set(&rig, 1, "x", "good");
    rig_run(&rig, 5 * S);
    OrrBytes log = orr_bytes(rig.members[0].log->data, rig.members[0].log->len);
    T_REQUIRE(orr_record_next(&log, &record) == ORR_OK);
    g_autofree uint8_t *key = g_memdup2(record.key.data, record.key.size);
    g_autofree uint8_t *value = g_memdup2(record.value.data, record.value.size);
    value[record.value.size - 1] = 'f';
    record.key.data = key;
    record.value.data = value;
    (void)orr_record_encode(&record, rig.members[0].log->data);
    rig_restart_all(&rig);
    T_STR_EQ(rig_get(&rig, 0, "x"), "goof");
    T_EQ(rig_view(&rig, 0).damaged, 1);
    heal(&rig);

    T_TRUE(all_read(&rig, "x", NULL, "good"));
    T_REQUIRE(orr_lww_sync(rig.members[0].lww, 0, &sync) == ORR_OK);
    T_TRUE(sync.done && sync.fetched == 1 && sync.round_trips == 3 && sync.bytes < 4200);
    rig_clear(&rig);
}

/* An item whose key was altered on disk does not spread, and the right one comes back. */
static void
test_lww_drops_a_damaged_name(void)
{
    OrrRecord record;
    Rig rig;

    begin(&rig, 2);
    rig_set(&rig, 1, "{a}x", "good");
    rig_run(&rig, 5 * S);
    OrrBytes log = orr_bytes(rig.members[0].log->data, rig.members[0].log->len);
    T_REQUIRE(orr_record_next(&log, &record) == ORR_OK);
    g_autofree uint8_t *key = g_memdup2(record.key.data, record.key.size);
    g_autofree uint8_t *value = g_memdup2(record.value.data, record.value.size);
    key[record.key.size - 1] = 'y';
    record.key.data = key;
    record.value.data = value;
    (void)orr_record_encode(&record, rig.members[0].log->data);
    rig_restart_all(&rig);
    T_EQ(rig_view(&rig, 0).damaged, 1);
    heal(&rig);
    T_TRUE(all_read(&rig, "{a}x", NULL, "good"));
    T_EQ(rig_view(&rig, 1).keys, 1);
    rig_clear(&rig);
}

static void
set_fields(Rig *rig, unsigned from, unsigned to)
{
    for (unsigned i = from; i < to; i++) {
        char field[16];

        g_snprintf(field, sizeof field, "%u", i);
        rig_hset(rig, 0, "h", field, "v");
    }
}

/* The fields that differ in a large hash are asked for together. */
static void
test_lww_repairs_a_large_hash(void)
{
    OrrLwwSync sync = {0};
    Rig rig;

    begin(&rig, 2);
    set_fields(&rig, 0, 20000);
    heal(&rig);
    rig_cut(&rig, 1, true);
    set_fields(&rig, 0, 4000);
    rig_restart_all(&rig);
    heal(&rig);
    T_TRUE(rig_is_equal(&rig));
    T_REQUIRE(orr_lww_sync(rig.members[1].lww, 0, &sync) == ORR_OK);
    T_EQ(sync.fetched, 4000);
    T_TRUE(sync.round_trips < 4000 / 512);
    rig_clear(&rig);
}

/* Processor time for writes to a key that had so many fields. It keeps its expiry. */
static clock_t
time_among_deletes(unsigned count)
{
    OrrVersioned head;
    clock_t took;
    Rig rig;

    begin(&rig, 1);
    set_fields(&rig, 0, count);
    rig_set(&rig, 0, "h", "string");
    took = -clock();
    for (unsigned i = 0; i < 1000; i++) {
        rig_set(&rig, 0, "h", "string");
    }
    for (unsigned field = 0; field < 4; field++) {
        rig_set(&rig, 0, "h", "string");
        set_fields(&rig, field, field + 1);
        rig_expire(&rig, 0, "h", 5000);
        for (unsigned i = 0; i < 1000; i++) {
            set_fields(&rig, field, field + 1);
        }
        T_REQUIRE(orr_lww_get(rig.members[0].lww, orr_bytes_of_string("h"), &head) == ORR_OK);
        T_TRUE(orr_versioned_expire_ms(&head) != 0);
    }
    took += clock();
    rig_clear(&rig);
    return took;
}

/* A write that read all deleted fields would take over a hundred times as long. */
static void
test_lww_writes_pass_deleted_fields(void)
{
    T_TRUE(time_among_deletes(10000) < 30 * time_among_deletes(4));
}

/* A key is evicted only when the others have it. They keep it; it returns when there is room.
 */
static void
test_lww_evicts_without_deleting(void)
{
    OrrBytes key = orr_bytes_of_string("x");
    Rig rig;

    begin(&rig, 2);
    orr_lww_set_full(rig.members[0].lww, true);
    rig_set(&rig, 0, "x", "1");
    T_EQ(orr_lww_evict(rig.members[0].lww, key), ORR_AGAIN);
    rig_run(&rig, 100 * MS);
    T_EQ(orr_lww_evict(rig.members[0].lww, key), ORR_OK);
    rig_run(&rig, 30 * S);
    T_STR_EQ(rig_get(&rig, 0, "x"), "-");
    T_STR_EQ(rig_get(&rig, 1, "x"), "1");

    orr_lww_set_full(rig.members[0].lww, false);
    heal(&rig);
    T_STR_EQ(rig_get(&rig, 0, "x"), "1");
    rig_clear(&rig);
}

/* A member has missed more than a reconciliation can tell, and the largest values. It fetches
 * them at the set rate, and drops a key that was deleted meanwhile. */
static void
test_lww_rebuilds_much_at_the_set_rate(void)
{
    g_autofree char *large = g_strnfill(ORR_LWW_VALUE_SIZE_MAX - 4, 'v');
    OrrLwwSync sync;
    char field[16];
    Rig rig;

    begin(&rig, 2);
    rig.config.absent_max_ns = 4 * S;
    rig.config.compare_bytes_per_s = 2u << 20;
    rig_restart_all(&rig);
    rig_set(&rig, 1, "x", "1");
    part(&rig);
    rig_set(&rig, 1, "x", NULL);
    rig_run(&rig, 8 * S);
    rig_set(&rig, 1, "{h}1", large);
    rig_set(&rig, 1, "{h}2", large);
    for (unsigned i = 0; i < 60000; i++) {
        g_snprintf(field, sizeof field, "%u", i);
        rig_hset(&rig, 1, "h", field, "v");
    }
    heal(&rig);

    T_EQ(rig_view(&rig, 0).keys, 60002);
    T_REQUIRE(orr_lww_sync(rig.members[0].lww, 0, &sync) == ORR_OK);
    T_EQ(sync.cause, ORR_LWW_REBUILD);
    T_TRUE(sync.took_ns > 3 * S);
    T_EQ(orr_lww_write(rig.members[0].lww, rig_now(&rig.members[0]),
                       orr_bytes_of_string("{h}33"), ORR_WRITE_STRING,
                       orr_bytes_of_string(large), 0),
         ORR_FULL);
    rig_clear(&rig);
}

/* A full list drops its oldest conflicts and counts all. It lists no loser twice. */
static void
test_conflicts_are_bounded(void)
{
    OrrConflicts *conflicts = orr_conflicts_new();
    OrrConflict conflict = {.key = orr_bytes_of_string("x")};

    orr_conflicts_set_max(conflicts, 3);
    for (conflict.lost.stamp.wall_ms = 0; conflict.lost.stamp.wall_ms < 10;
         conflict.lost.stamp.wall_ms++) {
        T_EQ(orr_conflicts_add(conflicts, &conflict), ORR_OK);
        T_EQ(orr_conflicts_add(conflicts, &conflict), ORR_EXISTS);
    }
    T_EQ(orr_conflicts_count(conflicts), 3);
    T_EQ(orr_conflicts_get(conflicts, 0).lost.stamp.wall_ms, 7);
    orr_conflicts_clear(conflicts);
    T_EQ(orr_conflicts_count(conflicts), 0);
    T_EQ(orr_conflicts_total(conflicts), 10);
    orr_conflicts_free(conflicts);
}

static const Test TESTS[] = {
    TEST(test_lww_merges_hashes_by_field),
    TEST(test_lww_settles_a_string_against_a_hash),
    TEST(test_lww_expires_hashes_and_counters),
    TEST(test_lww_gets_lost_operations_back),
    TEST(test_lww_outgrows_a_forgotten_incarnation),
    TEST(test_lww_keeps_a_set_under_a_new_counter),
    TEST(test_lww_outgrows_without_undoing_a_later_write),
    TEST(test_lww_repeats_no_evicted_write),
    TEST(test_lww_deletes_a_write_that_no_vector_had),
    TEST(test_lww_counts_increments_that_no_vector_had),
    TEST(test_lww_lists_a_conflict_with_an_absent_member),
    TEST(test_lww_stays_small_over_restarts),
    TEST(test_lww_covers_a_token_when_it_has_the_writes),
    TEST(test_lww_ignores_a_repair_from_before_a_delete),
    TEST(test_lww_repairs_damage),
    TEST(test_lww_drops_a_damaged_name),
    TEST(test_lww_repairs_a_large_hash),
    TEST(test_lww_writes_pass_deleted_fields),
    TEST(test_lww_evicts_without_deleting),
    TEST(test_lww_rebuilds_much_at_the_set_rate),
    TEST(test_conflicts_are_bounded),
};

T_MAIN("items of lww", TESTS)
