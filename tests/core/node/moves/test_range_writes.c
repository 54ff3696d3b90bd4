/* Ranges of slots move while clients write: the pause, the pace, and all kinds of data. */
#include "range_rig.h"

/* Only writes to the moving slots wait, for two syncs and a few round trips of 1 ms. */
static void
test_the_pause_is_short_and_local(void)
{
    Box *box = rig();

    box->nodes[SOURCE].disk_ns = box->nodes[TARGET].disk_ns = 19 * MS;
    set_keys(box, 10);
    start(box, ORR_RANGE_UNLIMITED);
    await_state(box, SOURCE, ORR_RANGE_FOLLOWING);
    T_STR_EQ(box_command(box, SOURCE, "SET {b}1 x"), OK);
    await_state(box, SOURCE, ORR_RANGE_PAUSED);
    T_STR_EQ(box_command(box, SOURCE, "GET {b}1"), "$1\r\nx\r\n");
    T_STR_EQ(box_command(box, SOURCE, "SET bar stays"), OK);
    T_STR_EQ(box_command(box, SOURCE, "SET {b}1 y"), "");

    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);
    T_STR_EQ(box->reply->str, "-MOVED 3300 10.0.0.2:7000\r\n");
    T_EQ(newest(box, SOURCE)->pause_ns / MS, 43);
    box_free(box);
}

/* If the target stalls in the pause, clients go on after a second, and the move ends later. */
static void
test_a_long_pause_is_given_up(void)
{
    Box *box = rig();

    set_keys(box, 10);
    start(box, ORR_RANGE_UNLIMITED);
    await_state(box, SOURCE, ORR_RANGE_PAUSED);
    box->nodes[TARGET].paused = true;
    T_STR_EQ(ask(box, SOURCE, "SET {b}1 y"), OK);
    box_resume(box, TARGET);

    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);
    T_EQ(newest(box, SOURCE)->retries, 1);
    T_STR_EQ(ask(box, TARGET, "GET {b}1"), "$1\r\ny\r\n");
    box_free(box);
}

/* A client writes four times as fast as the link carries. Returns the most bytes that waited.
 */
static uint64_t
outrun(Box *box)
{
    uint64_t most = 0;

    set_keys(box, 100);
    fill_hash(box, 600);
    box->byte_ns = 1000;
    start(box, ORR_RANGE_UNLIMITED);
    for (int i = 0; i < 1500 && say(box, SOURCE, "SET {f}hot %04000d", i)[0] == '+'; i++) {
        most = MAX(most, newest(box, SOURCE)->pending_bytes);
        box_run(box, MS);
    }
    return most;
}

/* The move ends however fast clients write, and the source needs little memory for it. */
static void
test_writes_cannot_outrun_a_move(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = rig_of(&settings, 0);

    T_TRUE(outrun(box) < 400000 + 10000);
    T_STR_EQ(box->reply->str, "-MOVED 3168 10.0.0.2:7000\r\n");
    T_TRUE(orr_node_range_totals(box->nodes[SOURCE].node).writes_delayed > 0);
    box_free(box);
#ifdef ORR_PLANTED_BUGS
    settings.planted = UINT64_C(1) << ORR_PLANT_BIT_RANGE_UNTHROTTLED;
    box = rig_of(&settings, 0);
    T_TRUE(outrun(box) > 4000000);
    T_EQ(box_owner(box, SLOT_NUMBER), SOURCE);
    box_free(box);
#endif
}

static void
write_at_random(Box *box, OrrRng *rng)
{
    static const char *const COMMANDS[] = {"SET @ v#",
                                           "SET @ $",
                                           "APPEND @ $",
                                           "SETRANGE @ #00 x",
                                           "DEL @",
                                           "PEXPIRE @ 99999#",
                                           "PERSIST @",
                                           "HSET @ {b}# v",
                                           "HSET @ {f}# $",
                                           "HDEL @ {b}#",
                                           "COPY {b}large @ REPLACE",
                                           "SETBIT {b}large # 1",
                                           "HSET {b}huge {b}# w",
                                           "HDEL {b}huge {b}#",
                                           "HPEXPIRE {b}huge 99999# FIELDS 1 {b}#",
                                           "HPERSIST {b}huge FIELDS 1 {b}#",
                                           "PEXPIRE {b}huge 99999#",
                                           "PERSIST {b}huge",
                                           "MSET @ 1 @x 2"};
    g_autoptr(GString) line =
        g_string_new(COMMANDS[orr_rng_below(rng, G_N_ELEMENTS(COMMANDS))]);
    unsigned key = (unsigned)orr_rng_below(rng, 60);
    g_autofree char *name = g_strdup_printf("{%c}%u", "bf"[key % 2], key);
    g_autofree char *number = g_strdup_printf("%u", 1 + (unsigned)orr_rng_below(rng, 800));
    g_autofree char *value = g_strnfill(5000, number[0]);

    g_string_replace(line, "@", name, 0);
    g_string_replace(line, "#", number, 0);
    g_string_replace(line, "$", value, 0);
    (void)ask(box, SOURCE, line->str);
}

static uint64_t
digest_of(const Box *box, size_t index)
{
    return orr_keyspace_slot_digest(keys_of(box, index), SLOT_NUMBER) ^
           orr_keyspace_slot_digest(keys_of(box, index), 3168);
}

static void
move_under_writes(OrrHashSlotBy hash_slot_by, OrrRng *rng)
{
    OrrSettings settings = orr_settings_default();
    uint64_t digest;
    Box *box;

    settings.hash_slot_by = hash_slot_by;
    settings.piece_size = 4096;
    box = rig_of(&settings, 1);
    T_STR_EQ(ask(box, SOURCE, "SETRANGE {b}large 130000 x"), ":130001\r\n");
    for (int i = 0; i < 800; i++) {
        T_EQ(say(box, SOURCE, "HSET {b}huge {b}%d %d", i, i)[0], ':');
        if (i % 4 == 0) {
            write_at_random(box, rng);
        }
    }
    start(box, 0);
    for (int i = 0; i < 5000 && newest(box, SOURCE)->state <= ORR_RANGE_COPYING; i++) {
        write_at_random(box, rng);
        allow(box, 1, i % 3 == 0);
        box_run(box, MS);
        if (i == 150) {
            (void)ask(box, TARGET, "BGSAVE");
        }
    }
    digest = digest_of(box, SOURCE);
    T_TRUE(digest != 0 && newest(box, SOURCE)->write_bytes > 0);
    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);
    T_EQ(digest_of(box, TARGET), digest);
    T_EQ(digest_of(box, TARGET_REPLICA), digest);
    box_cut_power(box, TARGET);
    box_boot(box, TARGET);
    T_EQ(digest_of(box, TARGET), digest);
    box_free(box);
}

/* Large values, a huge hash, fields that expire and hashes spread by field arrive exactly,
 * whatever clients do to them during the copy: in memory, at the replica, and on disk. */
static void
test_all_kinds_of_data_move_under_writes(void)
{
    OrrRng rng = orr_rng_new(t_seed(4));

    move_under_writes(ORR_HASH_SLOT_BY_KEY, &rng);
    move_under_writes(ORR_HASH_SLOT_BY_FIELD, &rng);
}

/* A command on all fields of a spread hash reaches each once, whenever the hand-over comes. */
static void
test_a_spread_hash_stays_whole(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_FIELD, 1);

    for (size_t asked = SOURCE; asked <= OTHER; asked++) {
        for (OrrTime after = 6 * MS; after < 14 * MS; after += MS / 8) {
            bool deletes = after / (MS / 8) % 2 == 0;

            (void)ask(box, OTHER, "HSET h a 1 b 2 c 3 f 4");
            start(box, ORR_RANGE_UNLIMITED);
            box_run(box, after);
            T_STR_EQ(ask(box, asked, deletes ? "DEL h none" : "HLEN h"),
                     deletes ? ":1\r\n" : ":4\r\n");
            T_EQ(finish(box), ORR_RANGE_NO_FAILURE);
            T_STR_EQ(ask(box, asked, "HLEN h"), deletes ? ":0\r\n" : ":4\r\n");
            (void)ask(box, SOURCE, "CLUSTER MIGRATION IMPORT 0 3200 3300 3400");
            box_run(box, 50 * MS);
        }
    }
    box_free(box);
}

/* A cache moves its keys, too. If the source dies, its heirs serve no old copy. */
static void
test_a_cache_moves_its_keys(void)
{
    for (OrrRangeState dies = ORR_RANGE_COPYING; dies <= ORR_RANGE_DONE; dies++) {
        OrrSettings settings = orr_settings_default();
        Box *box;

        settings.replication = ORR_REPLICATION_CACHE;
        box = rig_of(&settings, 0);
        set_keys(box, 100);
        start(box, ORR_RANGE_UNLIMITED);
        await_state(box, SOURCE, dies);
        box_kill(box, SOURCE);
        box_run(box, 15 * SECOND);
        T_TRUE(newest(box, TARGET)->state >= ORR_RANGE_DONE);
        T_TRUE(box_owner(box, 0) > SOURCE && box_owner(box, SLOT_NUMBER) > SOURCE);
        T_EQ(orr_keyspace_count_slot(keys_of(box, TARGET), SLOT_NUMBER),
             dies > ORR_RANGE_PAUSED ? 100 : 0);
        box_free(box);
    }
}

/* All primaries send to each other at once, under each kind of coordination and sync. */
static void
test_moves_run_side_by_side(void)
{
    for (int variant = 0; variant < 4; variant++) {
        OrrSettings settings = orr_settings_default();
        Box *box;

        settings.appendfsync = (OrrAppendFsync)(variant % 3);
        settings.coordination =
            variant < 3 ? ORR_COORDINATION_EPOCH_VOTE : ORR_COORDINATION_LOWEST_ID;
        box = rig_of(&settings, 1);
        box->jitter_ns = MS / 2;
        for (size_t i = 0; i < 3; i++) {
            T_STR_EQ(say(box, i,
                         "CLUSTER MIGRATESLOTS SLOTSRANGE %zu %zu NODE %s SLOTSRANGE %zu %zu "
                         "NODE %s",
                         i * 6000, i * 6000, id_of(box, (i + 1) % 3), i * 6000 + 1,
                         i * 6000 + 9, id_of(box, (i + 2) % 3)),
                     OK);
        }
        box_run(box, 5 * SECOND);
        for (size_t i = 0; i < 3; i++) {
            T_EQ(box_owner(box, (uint16_t)(i * 6000)), (i + 1) % 3);
            T_EQ(box_owner(box, (uint16_t)(i * 6000 + 1)), (i + 2) % 3);
            T_EQ(MAX(orr_node_range_totals(box->nodes[i].node).pause_max_ns / MS, 10), 10);
        }
        box_free(box);
    }
}

/* A shard gives all its slots away and gets thousands of single ones back; it stops and starts
 * to vote. The pause stays short. */
static void
test_a_shard_is_emptied_and_filled(void)
{
    Box *box = rig();
    g_autoptr(GString) line = g_string_new("CLUSTER MIGRATION IMPORT");

    set_keys(box, 10);
    (void)ask(box, TARGET, "CLUSTER MIGRATION IMPORT 0 5460");
    box_run(box, 5 * SECOND);
    T_EQ(newest(box, SOURCE)->state, ORR_RANGE_DONE);
    T_EQ(MAX(newest(box, SOURCE)->pause_ns / MS, 6), 6);

    for (int slot = 0; slot < 4000; slot += 2) {
        g_string_append_printf(line, " %d %d", slot, slot);
    }
    (void)ask(box, SOURCE, line->str);
    box_run(box, 5 * SECOND);
    T_STR_EQ(ask(box, SOURCE_REPLICA, "DBSIZE"), ":10\r\n");
    T_EQ(box_owner(box, SLOT_NUMBER + 1), TARGET);
    T_EQ(MAX(newest(box, TARGET)->pause_ns / MS, 6), 6);
    box_free(box);
}

/* The source deletes the moved keys without disturbing a transaction on a slot that stays. */
static void
test_other_slots_notice_nothing(void)
{
    Box *box = rig();
    OrrEvent rest = {.type = ORR_EVENT_REQUEST};

    set_keys(box, 10);
    T_STR_EQ(ask(box, SOURCE, "SET bar 1\r\nWATCH bar"), OK OK);
    rest.request.client = box->next_client;
    rest.request.bytes = orr_bytes_of_string("MULTI\r\nINCR bar\r\nEXEC\r\n");
    start(box, 0);
    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);
    (void)box_event(box, SOURCE, &rest);
    T_STR_EQ(box->reply->str, OK OK OK "+QUEUED\r\n*1\r\n:2\r\n");
    box_free(box);
}

/* Seven primaries send to one at about the same time, so voters hear of the claims in any
 * order. The voters confirm one source at a time, in two round trips of 2 ms at most. */
static void
test_many_sources_pause_briefly(void)
{
    for (int always = 0; always < 2; always++) {
        OrrSettings settings = orr_settings_default();
        Box *box;

        settings.appendfsync = always ? ORR_APPENDFSYNC_ALWAYS : ORR_APPENDFSYNC_EVERYSEC;
        box = box_new(8, 0, &settings);
        box_boot_all(box);
        box_run(box, 20 * SECOND);
        box->jitter_ns = MS / 2;
        box->byte_ns = 2000;
        for (size_t turn = 0; turn < 140; turn++) {
            size_t slot = (1 + turn % 7) * 2048 + turn;

            T_EQ(say(box, 0, "CLUSTER MIGRATION IMPORT %zu %zu", slot, slot)[0], '$');
            box_run(box, turn % 7 == 6 ? SECOND : orr_rng_between(&box->rng, 0, 2 * MS));
        }
        for (size_t i = 1; i < 8; i++) {
            T_EQ(orr_node_range_totals(box->nodes[i].node).done, 20);
            T_EQ(MAX(orr_node_range_totals(box->nodes[i].node).pause_max_ns / MS, 30), 30);
        }
        box_free(box);
    }
}

static const Test tests[] = {
    TEST(test_the_pause_is_short_and_local), TEST(test_a_long_pause_is_given_up),
    TEST(test_writes_cannot_outrun_a_move),  TEST(test_all_kinds_of_data_move_under_writes),
    TEST(test_a_spread_hash_stays_whole),    TEST(test_a_cache_moves_its_keys),
    TEST(test_moves_run_side_by_side),       TEST(test_a_shard_is_emptied_and_filled),
    TEST(test_other_slots_notice_nothing),   TEST(test_many_sources_pause_briefly),
};

T_MAIN("range_writes", tests)
