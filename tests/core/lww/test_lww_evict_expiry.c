/* Expiry and rebuilds where members have evicted keys (docs/lww.md, "Eviction"). */
#include "lww_expiry_rig.h"

#include "lww/host.h"

static void
evict(Rig *rig, unsigned at, const char *key)
{
    orr_lww_set_full(rig->members[at].lww, true);
    T_EQ(orr_lww_evict(rig->members[at].lww, orr_bytes_of_string(key)), ORR_OK);
}

/* A member that is rebuilt from a source which has evicted a key keeps the expiry of its own
 * writes to that key, and knows that it lacks evicted keys. */
static void
test_a_rebuild_keeps_the_expiry_of_an_evicted_key(void)
{
    for (Kind kind = COUNTER; kind < KINDS; kind++) {
        Rig rig;

        begin(&rig, 3, BY_REBUILD, 1);
        add_bit(&rig, 1, kind, "k", 0);
        expire(&rig, 1, kind, "k", 30000);
        rig_run(&rig, 2 * S);
        rig_cut(&rig, 1, true);
        add_bit(&rig, 0, kind, "k", 1);
        evict(&rig, 1, "k");
        evict(&rig, 2, "k");
        rig_set(&rig, 1, "other", NULL);
        rig_run(&rig, 10 * S);
        orr_lww_set_full(rig.members[0].lww, true);
        rig_cut(&rig, 1, false);
        rig_run(&rig, 5 * S);

        T_TRUE(orr_lww_has_evicted(rig.members[0].lww));
        T_EQ(bits_at(&rig, 0, kind, "k"), 2);
        rig_run(&rig, 20 * S);
        T_EQ(bits_at(&rig, 0, kind, "k"), 0);
        rig_clear(&rig);
    }
}

static void
begin_caches(Rig *rig, uint64_t seed)
{
    begin(rig, 3, BY_REBUILD, seed);
    for (unsigned at = 0; at < rig->count; at++) {
        orr_lww_set_cache(rig->members[at].lww, rig_now(&rig->members[at]), true);
    }
}

static void
follow_persist(unsigned writer, bool restarts, OrrTime before_cut_ns)
{
    Rig rig;

    begin_caches(&rig, 1);
    rig_hset(&rig, 1, "k", "f", "1");
    rig_expire(&rig, 1, "k", 30000);
    rig_set(&rig, 1, "other", "1");
    rig_run(&rig, 3 * S);
    rig_hset(&rig, writer, "k", "f", "2");
    rig_run(&rig, before_cut_ns);
    rig_cut(&rig, 1, true);
    rig_expire(&rig, 1, "k", 0);
    rig_set(&rig, 1, "dropped", NULL);
    evict(&rig, 1, "other");
    evict(&rig, 2, "other");
    rig_run(&rig, 10 * S);
    if (restarts) {
        rig_stop(&rig, 0);
        rig_start(&rig, 0);
    }
    rig_cut(&rig, 1, false);
    rig_run(&rig, 25 * S);

    T_EQ(rig_view(&rig, 0).rebuilds, 1);
    for (unsigned at = 0; at < rig.count; at++) {
        T_STR_EQ(rig_hget(&rig, at, "k", "f"), "2");
    }
    rig_clear(&rig);
}

/* The source has evicted another key, and drops deletes early to make room. */
static void
test_a_rebuild_follows_a_persist_in_a_cache(void)
{
    for (unsigned writer = 0; writer < 2; writer++) {
        for (int restarts = 0; restarts < 2; restarts++) {
            follow_persist(writer, restarts, 4 * S);
            follow_persist(writer, restarts, 50 * MS);
            follow_persist(writer, restarts, 0);
        }
    }
}

/* The member had confirmed the PERSIST, so the others have dropped it. */
static void
test_a_member_that_lost_its_last_writes_follows_a_persist(void)
{
    Rig rig;
    RigMember *member = &rig.members[0];
    g_autoptr(GByteArray) log = NULL;
    g_autoptr(GByteArray) marks = NULL;

    begin_caches(&rig, 1);
    rig_hset(&rig, 1, "k", "f", "1");
    rig_expire(&rig, 1, "k", 30000);
    rig_set(&rig, 1, "other", "1");
    rig_run(&rig, 3 * S);
    rig_hset(&rig, 0, "k", "f", "2");
    rig_run(&rig, S);
    log = g_byte_array_append(g_byte_array_new(), member->log->data, member->log->len);
    marks = g_byte_array_append(g_byte_array_new(), member->marks->data, member->marks->len);
    rig_expire(&rig, 1, "k", 0);
    evict(&rig, 1, "other");
    evict(&rig, 2, "other");
    rig_run(&rig, 10 * S);
    rig_stop(&rig, 0);
    g_byte_array_append(g_byte_array_set_size(member->log, 0), log->data, log->len);
    g_byte_array_append(g_byte_array_set_size(member->marks, 0), marks->data, marks->len);
    rig_start(&rig, 0);
    rig_run(&rig, 25 * S);

    T_EQ(rig_view(&rig, 0).rebuilds, 1);
    T_STR_EQ(rig_hget(&rig, 0, "k", "f"), "2");
    rig_clear(&rig);
}

/* The other side has evicted the hash with its expiry, and gets a field from behind the cut.
 * The writer of that field restarts at each moment of the two rebuilds. */
static void
test_a_late_field_is_no_proof_of_a_persist(void)
{
    for (unsigned run = 0; run < 60; run++) {
        Rig rig;

        begin_caches(&rig, 1);
        rig_hset(&rig, 1, "k", "f", "1");
        rig_expire(&rig, 1, "k", 40000);
        rig_set(&rig, 0, "other", "1");
        rig_run(&rig, 3 * S);
        rig_cut(&rig, 1, true);
        rig_hset(&rig, 0, "k", "late", "1");
        rig_set(&rig, 0, "dropped-here", NULL);
        rig_set(&rig, 1, "dropped-there", NULL);
        evict(&rig, 0, "other");
        evict(&rig, 1, "k");
        evict(&rig, 2, "k");
        rig_run(&rig, 10 * S);
        for (unsigned at = 0; at < rig.count; at++) {
            orr_lww_set_full(rig.members[at].lww, false);
        }
        rig_cut(&rig, 1, false);
        rig_run(&rig, run * (50 * MS));
        rig_stop(&rig, 0);
        rig_start(&rig, 0);
        rig_run(&rig, 35 * S);

        for (unsigned at = 0; at < rig.count; at++) {
            T_STR_EQ(rig_hget(&rig, at, "k", "late"), "-");
        }
        rig_clear(&rig);
    }
}

/* A cache adds to its count while the others evict the counter and stop waiting for it. The
 * counter does not go on from a part of its old value. */
static void
test_a_rebuild_leaves_no_part_of_a_counter(void)
{
    Rig rig;

    begin_caches(&rig, 1);
    rig_add(&rig, 0, "k", 1);
    rig_add(&rig, 1, "k", 2);
    rig_run(&rig, 2 * S);
    rig_cut(&rig, 1, true);
    rig_add(&rig, 0, "k", 4);
    evict(&rig, 1, "k");
    evict(&rig, 2, "k");
    rig_set(&rig, 1, "other", NULL);
    rig_run(&rig, 10 * S);
    rig_cut(&rig, 1, false);
    rig_run(&rig, 10 * S);

    T_EQ(bits_at(&rig, 0, COUNTER, "k"), 0);
    T_TRUE(rig_is_equal(&rig));
    rig_clear(&rig);
}

static void
absorb(Rig *rig, unsigned at, GBytes *items)
{
    T_EQ(orr_lww_absorb(rig->members[at].lww, rig_now(&rig->members[at]), NULL,
                        orr_bytes(g_bytes_get_data(items, NULL), g_bytes_get_size(items))),
         ORR_OK);
}

static GBytes *
export_key(Rig *rig, unsigned at, const char *key)
{
    OrrBytes items = orr_lww_export(rig->members[at].lww, orr_bytes_of_string(key));

    return g_bytes_new(items.data, items.size);
}

/* The delete of an evicted key ends its life also at members that have not heard of the
 * eviction, whether the old data or the delete reaches them first. */
static void
test_a_delete_ends_an_evicted_key(void)
{
    for (Kind kind = COUNTER; kind < KINDS; kind++) {
        g_autoptr(GBytes) old = NULL;
        g_autoptr(GBytes) deleted = NULL;
        Rig rig;

        begin(&rig, 3, BY_BACKLOG, 1);
        add_bit(&rig, 1, kind, "k", 0);
        rig_run(&rig, 2 * S);
        rig_cut(&rig, 1, true);
        evict(&rig, 0, "k");
        evict(&rig, 2, "k");
        rig_set(&rig, 0, "k", NULL);
        old = export_key(&rig, 1, "k");
        deleted = export_key(&rig, 0, "k");
        absorb(&rig, 1, deleted);
        absorb(&rig, 2, deleted);
        absorb(&rig, 2, old);

        T_EQ(bits_at(&rig, 1, kind, "k"), 0);
        T_EQ(bits_at(&rig, 2, kind, "k"), 0);
        rig_clear(&rig);
    }
}

/* A member evicts a hash that expires, and begins it anew behind a cut. The old fields of the
 * other member do not stay for good, whether they came before the expiry or after it. */
static void
test_evicted_fields_do_not_outlive_their_expiry(void)
{
    Rig rig;

    rig_fill(&rig, 2, 1);
    rig_hset(&rig, 0, "h", "before", "1");
    rig_expire(&rig, 0, "h", 30000);
    rig_hset(&rig, 0, "h", "after", "1");
    rig_run(&rig, 5 * ORR_NS_PER_S);
    rig_cut(&rig, 1, true);
    T_EQ(orr_lww_evict(rig.members[0].lww, orr_bytes_of_string("h")), ORR_OK);
    rig_hset(&rig, 1, "h", "concurrent", "1");
    rig_run(&rig, ORR_NS_PER_S);
    rig_hset(&rig, 0, "h", "new", "1");
    rig_cut(&rig, 1, false);
    rig_run(&rig, 30 * ORR_NS_PER_S);

    for (unsigned i = 0; i < 2; i++) {
        T_STR_EQ(rig_hget(&rig, i, "h", "before"), "-");
        T_STR_EQ(rig_hget(&rig, i, "h", "after"), "-");
        T_STR_EQ(rig_hget(&rig, i, "h", "concurrent"), "1");
        T_STR_EQ(rig_hget(&rig, i, "h", "new"), "1");
    }
    rig_clear(&rig);
}

/* A member evicts a counter, and begins a new one after the deadline. A reply with the old
 * counter was on its way, and its sender is lost before it can end that life. */
static void
test_a_late_reply_brings_no_expired_sum_back(void)
{
    Rig rig;

    begin(&rig, 2, BY_BACKLOG, 1);
    rig_add(&rig, 1, "k", 1);
    rig_run(&rig, 2300 * MS); /* No heartbeat makes the expiry stable before the cut. */
    rig_expire(&rig, 0, "k", 500);
    rig_run(&rig, 200 * MS);
    rig_cut(&rig, 1, true);
    OrrBytes exported = orr_lww_export(rig.members[1].lww, orr_bytes_of_string("k"));
    g_autofree uint8_t *reply = g_memdup2(exported.data, exported.size);

    T_EQ(orr_lww_evict(rig.members[0].lww, orr_bytes_of_string("k")), ORR_OK);
    rig_run(&rig, S);
    rig_add(&rig, 0, "k", 10);
    rig_expire(&rig, 0, "k", 60000);
    T_EQ(orr_lww_absorb(rig.members[0].lww, rig_now(&rig.members[0]), NULL,
                        orr_bytes(reply, exported.size)),
         ORR_OK);

    T_STR_EQ(rig_get(&rig, 0, "k"), "10");
    rig_run(&rig, 60 * S);
    T_STR_EQ(rig_get(&rig, 0, "k"), "-");
    rig_clear(&rig);
}

static const Test TESTS[] = {
    TEST(test_a_rebuild_keeps_the_expiry_of_an_evicted_key),
    TEST(test_a_rebuild_follows_a_persist_in_a_cache),
    TEST(test_a_member_that_lost_its_last_writes_follows_a_persist),
    TEST(test_a_late_field_is_no_proof_of_a_persist),
    TEST(test_a_rebuild_leaves_no_part_of_a_counter),
    TEST(test_a_delete_ends_an_evicted_key),
    TEST(test_evicted_fields_do_not_outlive_their_expiry),
    TEST(test_a_late_reply_brings_no_expired_sum_back),
};

T_MAIN("lww_evict_expiry", TESTS)
