/* Ranges of slots that a primary moves by itself. test_range_faults.c has crashes and cuts. */
#include "move_rig.h"

#include "node/moves/ranges.h"

#define MS ORR_NS_PER_MS
#define SECOND ORR_NS_PER_S
#define OK "+OK\r\n"

static const OrrSlotRange SLOTS[] = {{3300, 3400}, {0, 3200}};

static const char *G_GNUC_PRINTF(3, 4) say(Box *box, size_t index, const char *format, ...)
{
    g_autofree char *line = NULL;
    va_list arguments;

    va_start(arguments, format);
    line = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    return ask(box, index, line);
}

static const char *
id_of(const Box *box, size_t index)
{
    static char ids[BOX_NODES_MAX][ORR_ID_HEX_SIZE + 1];

    orr_id_format(&box->nodes[index].config.id, ids[index]);
    return ids[index];
}

static const OrrKeyspace *
keys_of(const Box *box, size_t index)
{
    return orr_node_keyspace(box->nodes[index].node);
}

static const OrrRangeView *
newest(const Box *box, size_t index)
{
    const OrrRangeView *view = orr_node_range_move(box->nodes[index].node, 0);

    T_REQUIRE(view != NULL);
    return view;
}

static void
allow(Box *box, uint64_t keys, uint64_t bytes)
{
    orr_ranges_allow(box->nodes[SOURCE].node, &newest(box, SOURCE)->name, keys, bytes);
    (void)box_event(box, SOURCE, &(OrrEvent){.type = ORR_EVENT_TIME});
}

/* Starts a move that stops after about so many keys. */
static void
start(Box *box, uint64_t keys)
{
    OrrRangeOrder order = {SLOTS, G_N_ELEMENTS(SLOTS), box->nodes[TARGET].config.shard,
                           .paced = true};
    OrrRangeRefusal refusal;
    OrrId name;

    (void)box_event(box, SOURCE, &(OrrEvent){.type = ORR_EVENT_TIME});
    T_REQUIRE(orr_ranges_start(box->nodes[SOURCE].node, &order, &name, &refusal));
    allow(box, keys, ORR_RANGE_UNLIMITED);
}

static void
await_state(Box *box, size_t index, OrrRangeState state)
{
    for (OrrTime until = box->now_ns + PATIENCE;
         newest(box, index)->state < state && box->now_ns < until;) {
        box_run(box, MS / 4);
    }
}

static OrrRangeFailure
finish(Box *box)
{
    allow(box, ORR_RANGE_UNLIMITED, ORR_RANGE_UNLIMITED);
    await_state(box, SOURCE, ORR_RANGE_DONE);
    T_TRUE(newest(box, SOURCE)->state >= ORR_RANGE_DONE);
    box_run(box, 200 * MS);
    return newest(box, SOURCE)->failure;
}

static void
check_rolled_back(Box *box, size_t keys)
{
    T_EQ(box_owner(box, SLOT_NUMBER), SOURCE);
    T_EQ(orr_keyspace_count(keys_of(box, SOURCE)), keys);
    T_EQ(orr_keyspace_count_slot(keys_of(box, TARGET), SLOT_NUMBER), 0);
    T_EQ(orr_keyspace_count_slot(keys_of(box, TARGET_REPLICA), SLOT_NUMBER), 0);
    T_FALSE(orr_keyspace_is_hidden(keys_of(box, TARGET_REPLICA), SLOT_NUMBER));
}

static void
limit_memory(Box *box, size_t more, OrrEviction policy)
{
    OrrSettings settings = box->nodes[TARGET].config.settings;

    settings.maxmemory = orr_keyspace_used(keys_of(box, TARGET)) + more;
    settings.maxmemory_policy = policy;
    T_EQ(box_event(box, TARGET, &(OrrEvent){.type = ORR_EVENT_SETTINGS, .settings = &settings}),
         ORR_OK);
}

/* Slots move with their keys by Valkey's command, and back by Redis's; both show both moves. */
static void
test_both_dialects_move_slots(void)
{
    Box *box = rig();
    g_autofree char *name = NULL;

    set_keys(box, 100);
    T_STR_EQ(say(box, SOURCE, "CLUSTER MIGRATESLOTS SLOTSRANGE 5 9 10 4000 NODE %s",
                 id_of(box, TARGET)),
             OK);
    box_run(box, 50 * MS);
    T_TRUE(g_pattern_match_simple("*EXPORT*\n5-9 10-4000\r*success*",
                                  ask(box, SOURCE, "CLUSTER GETSLOTMIGRATIONS")));
    T_TRUE(g_pattern_match_simple("*IMPORT*success*",
                                  ask(box, TARGET_REPLICA, "CLUSTER GETSLOTMIGRATIONS")));
    T_TRUE(g_pattern_match_simple("*\n5-4000\r*import*completed*",
                                  ask(box, TARGET, "CLUSTER MIGRATION STATUS ALL")));
    T_STR_EQ(ask(box, SOURCE, "GET {b}7"), "-MOVED 3300 10.0.0.2:7000\r\n");
    T_STR_EQ(ask(box, TARGET, "GET {b}7"), "$6\r\nvalue7\r\n");
    T_STR_EQ(ask(box, TARGET_REPLICA, "DBSIZE"), ":100\r\n");
    T_EQ(orr_keyspace_count_slot(keys_of(box, SOURCE_REPLICA), SLOT_NUMBER), 0);
    T_EQ(newest(box, SOURCE)->keys, 100);

    name = g_strndup(ask(box, SOURCE, "CLUSTER MIGRATION IMPORT 3000 3300") + strlen("$40\r\n"),
                     40);
    box_run(box, 50 * MS);
    T_TRUE(g_pattern_match_simple("?1\r*migrate*completed*",
                                  say(box, TARGET, "CLUSTER MIGRATION STATUS ID %s", name)));
    T_STR_EQ(ask(box, SOURCE, "DBSIZE"), ":100\r\n");
    box_free(box);
}

/* A wrong order is refused with its reason, and no part of it starts. */
static void
test_wrong_orders_are_refused(void)
{
    static const char *const CASES[][2] = {
        {"MIGRATESLOTS SLOTSRANGE 0 1 2", "No end slot for final slot range"},
        {"MIGRATESLOTS SLOTSRANGE 0 16384", "Invalid or out of range slot"},
        {"MIGRATESLOTS SLOTSRANGE 2 1",
         "Start slot number 2 is greater than end slot number 1."},
        {"MIGRATESLOTS SLOTSRANGE 0 5 3 6", "Slot range 3-6 overlaps with previous range 0-5."},
        {"MIGRATESLOTS SLOTSRANGE 0 9000", "Requested slots span multiple shards"},
        {"MIGRATESLOTS SLOTSRANGE 9000 9000", "Slots are not served by this node."},
        {"MIGRATESLOTS SLOTSRANGE NODE x", "No slot ranges specified"},
        {"MIGRATESLOTS SLOTSRANGE 0 0", "syntax error"},
        {"MIGRATESLOTS SLOTSRANGE 0 0 NODE x", "Invalid node name: x"},
        {"CANCELSLOTMIGRATIONS", "No migrations ongoing"},
        {"MIGRATION IMPORT 0 5", "this node is already the owner of the slot range"},
        {"MIGRATION IMPORT x y", "Invalid or out of range slot"},
        {"MIGRATION IMPORT 9000", "wrong number of arguments for 'cluster|migration' command"},
        {"MIGRATION STATUS x", "unknown argument"},
    };
    Box *box = rig();

    for (size_t i = 0; i < G_N_ELEMENTS(CASES); i++) {
        g_autofree char *error = g_strdup_printf("-ERR %s\r\n", CASES[i][1]);

        T_STR_EQ(say(box, SOURCE, "CLUSTER %s", CASES[i][0]), error);
    }
    T_STR_EQ(say(box, SOURCE,
                 "CLUSTER MIGRATESLOTS SLOTSRANGE 0 5 NODE %s SLOTSRANGE 5 6 NODE %s",
                 id_of(box, TARGET), id_of(box, OTHER)),
             "-ERR Slot ranges in migrations overlap\r\n");
    T_STR_EQ(
        say(box, SOURCE, "CLUSTER MIGRATESLOTS SLOTSRANGE 0 5 NODE %s", id_of(box, SOURCE)),
        "-ERR Target node can not be this node.\r\n");
    T_STR_EQ(ask(box, TARGET_REPLICA, "CLUSTER MIGRATION IMPORT 0 5"),
             "-ERR Slot migration can only be used on primary nodes.\r\n");
    open_slot(box);
    T_STR_EQ(ask(box, TARGET, "CLUSTER MIGRATION IMPORT 0 5000"),
             "-ERR Slots are being manually imported\r\n");
    T_STR_EQ(ask(box, SOURCE, "CLUSTER GETSLOTMIGRATIONS"), "*0\r\n");
    box_free(box);
}

/* A node of the first release in either shard is named; one in another shard does no harm. */
static void
test_old_nodes_are_named(void)
{
    for (size_t old = TARGET; old <= TARGET_REPLICA; old++) {
        OrrSettings settings = orr_settings_default();
        Box *box = box_new(3, 1, &settings);

        box->nodes[old].config.settings.bus_extensions = false;
        box_boot_all(box);
        box_run(box, 10 * SECOND);
        T_TRUE(strstr(say(box, SOURCE, "CLUSTER MIGRATESLOTS SLOTSRANGE 0 5 NODE %s",
                          id_of(box, TARGET)),
                      old == OTHER ? OK : id_of(box, old)) != NULL);
        box_run(box, SECOND);
        T_EQ(box_owner(box, 0), old == OTHER ? TARGET : SOURCE);
        box_free(box);
    }
}

/* The copy goes as far as it is allowed, and waits there for any length of time. */
static void
test_the_caller_sets_the_pace(void)
{
    Box *box = rig();

    set_keys(box, 500);
    start(box, 100);
    box_run(box, 60 * SECOND);
    T_EQ(newest(box, SOURCE)->state, ORR_RANGE_COPYING);
    T_TRUE(newest(box, TARGET)->keys >= 100 && newest(box, TARGET)->keys < 112);
    T_STR_EQ(setslot(box, SOURCE, "MIGRATING", TARGET), "-ERR Slot export in progress.\r\n");
    T_STR_EQ(ask(box, SOURCE, "CLUSTER MIGRATESLOTS SLOTSRANGE 3250 3350"),
             "-ERR I am already migrating slot 3300.\r\n");

    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);
    T_TRUE(newest(box, SOURCE)->state_ns[ORR_RANGE_COPYING] > 59 * SECOND);
    T_EQ(orr_node_range_totals(box->nodes[SOURCE].node).keys, 500);
    box_free(box);
}

static void
check_shows_nothing(Box *box, size_t index)
{
    T_TRUE(orr_keyspace_count_slot(keys_of(box, index), SLOT_NUMBER) >= 50);
    T_STR_EQ(ask(box, index, "DBSIZE"), ":0\r\n");
    T_STR_EQ(ask(box, index, "KEYS *"), "*0\r\n");
    T_STR_EQ(ask(box, index, "SCAN 0"), "*2\r\n$1\r\n0\r\n*0\r\n");
    T_STR_EQ(ask(box, index, "RANDOMKEY"), "$-1\r\n");
    T_STR_EQ(ask(box, index, "CLUSTER COUNTKEYSINSLOT " SLOT), ":0\r\n");
    T_STR_EQ(ask(box, index, "CLUSTER GETKEYSINSLOT " SLOT " 5"), "*0\r\n");
    T_STR_EQ(asking(box, index, "GET {b}1"), "-MOVED 3300 10.0.0.1:7000\r\n");
}

/* Clients see no key before the hand-over: not at the target, and not at its replica, also
 * after a restart or a full copy. */
static void
test_staged_keys_are_invisible(void)
{
    Box *box = rig();

    set_keys(box, 100);
    start(box, 50);
    box_run(box, SECOND);
    check_shows_nothing(box, TARGET);
    check_shows_nothing(box, TARGET_REPLICA);
    for (int wipe = 0; wipe < 2; wipe++) {
        box_kill(box, TARGET_REPLICA);
        if (wipe) {
            box_wipe(box, TARGET_REPLICA, false);
        }
        box_boot(box, TARGET_REPLICA);
        box_run(box, 3 * SECOND);
        check_shows_nothing(box, TARGET_REPLICA);
    }
    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);
    T_STR_EQ(ask(box, TARGET_REPLICA, "DBSIZE"), ":100\r\n");
    box_free(box);
}

/* The target does not expire a staged key: the source may have prolonged its life. Chunks that
 * were lost meanwhile are sent again. */
static void
test_staged_keys_do_not_expire(void)
{
    Box *box = rig();

    set_keys(box, 100);
    T_STR_EQ(ask(box, TARGET, "SET {c}own 1 EX 1000"), OK);
    T_STR_EQ(ask(box, SOURCE, "SET {f}saved 1 PX 500"), OK);
    T_STR_EQ(ask(box, SOURCE, "SET {f}later 1 PX 5000"), OK);
    start(box, 50);
    box_run(box, 100 * MS);
    box_cut(box, SOURCE, TARGET, true);
    T_STR_EQ(ask(box, SOURCE, "PERSIST {f}saved"), ":1\r\n");
    box_run(box, 3 * SECOND);
    box_heal(box);

    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);
    T_STR_EQ(ask(box, TARGET, "TTL {f}saved"), ":-1\r\n");
    T_STR_EQ(ask(box, TARGET, "DBSIZE"), ":103\r\n");
    box_run(box, 4 * SECOND);
    T_STR_EQ(ask(box, TARGET, "DBSIZE"), ":102\r\n");
    box_free(box);
}

/* A full target refuses the slots; one that may evict gives up its own keys, and no staged one.
 */
static void
test_a_full_target(void)
{
    Box *box = rig();

    set_keys(box, 1000);
    for (int i = 0; i < 200; i++) {
        T_STR_EQ(say(box, TARGET, "SET {c}%d %0900d", i, i), OK);
    }
    limit_memory(box, 10000, ORR_EVICTION_NONE);
    start(box, 0);
    T_EQ(finish(box), ORR_RANGE_TARGET_FULL);
    check_rolled_back(box, 1000);

    limit_memory(box, 10000, ORR_EVICTION_ALLKEYS_RANDOM);
    start(box, 0);
    T_EQ(finish(box), ORR_RANGE_NO_FAILURE);
    T_EQ(orr_keyspace_count_slot(keys_of(box, TARGET), SLOT_NUMBER), 1000);
    T_TRUE(orr_keyspace_count(keys_of(box, TARGET)) < 1200);
    box_free(box);
}

/* A target whose disk fails does not get the slots. */
static void
test_a_failed_disk_at_the_target(void)
{
    Box *box = rig();

    set_keys(box, 100);
    start(box, 50);
    box_run(box, 100 * MS);
    box->nodes[TARGET].disk_fails = true;
    T_EQ(finish(box), ORR_RANGE_TARGET_FULL);
    box->nodes[TARGET].disk_fails = false;
    box_run(box, 10 * SECOND);
    check_rolled_back(box, 100);
    box_free(box);
}

/* FLUSHALL or a cancellation at either side, at any moment: the move is rolled back, or the
 * command comes after it. All keys are at the owner, or none. */
static void
test_flushall_and_cancel_at_any_moment(void)
{
    for (size_t variant = 0; variant < 4; variant++) {
        size_t side = variant % 2;
        bool flushes = variant < 2;
        size_t outcomes[2] = {0, 0};
        Box *box = rig();

        for (OrrTime after = MS; after < 14 * MS; after += MS / 2) {
            size_t owner;

            set_keys(box, 20);
            start(box, ORR_RANGE_UNLIMITED);
            box_run(box, after);
            T_TRUE(ask(box, side, flushes ? "FLUSHALL" : "CLUSTER MIGRATION CANCEL ALL")[0] !=
                   '-');

            bool emptied =
                flushes &&
                (side == SOURCE ? newest(box, SOURCE)->state == ORR_RANGE_STARTING ||
                                      newest(box, SOURCE)->failure != ORR_RANGE_NO_FAILURE
                                : box_owner(box, SLOT_NUMBER) == TARGET);

            owner = finish(box) == ORR_RANGE_NO_FAILURE ? TARGET : SOURCE;
            outcomes[owner]++;
            T_EQ(box_owner(box, SLOT_NUMBER), owner);
            for (size_t i = 0; i < box->count; i++) {
                T_EQ(orr_keyspace_count_slot(keys_of(box, i), SLOT_NUMBER),
                     i % 3 == owner && !emptied ? 20 : 0);
            }
            if (owner == TARGET) {
                (void)ask(box, SOURCE, "CLUSTER MIGRATION IMPORT 0 3200 3300 3400");
                box_run(box, 200 * MS);
            } else {
                T_EQ(newest(box, SOURCE)->failure,
                     flushes ? ORR_RANGE_FLUSHED : ORR_RANGE_BY_OPERATOR);
            }
        }
        T_TRUE(outcomes[SOURCE] > 0 && outcomes[TARGET] > 0);
        box_free(box);
    }
}

/* Only writes to the moving slots wait, for one sync and three round trips of a millisecond. */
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
    T_EQ(newest(box, SOURCE)->pause_ns / MS, 23);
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
    OrrRng rng = orr_rng_new(t_seed(1));

    move_under_writes(ORR_HASH_SLOT_BY_KEY, &rng);
    move_under_writes(ORR_HASH_SLOT_BY_FIELD, &rng);
}

/* A command on all fields of a spread hash reaches each once, whenever the hand-over comes. */
static void
test_a_spread_hash_stays_whole(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_FIELD, 1);

    for (size_t asked = SOURCE; asked <= OTHER; asked++) {
        for (OrrTime after = 4 * MS; after < 12 * MS; after += MS / 8) {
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

/* A target without replicas dies for good in the hand-over. The source has kept the keys, and
 * serves them when an operator gives the slot back. */
static void
test_the_source_outlives_a_lost_target(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);

    set_keys(box, 10);
    (void)ask(box, TARGET, "CLUSTER MIGRATION IMPORT " SLOT " " SLOT);
    box_run(box, MS);
    await_state(box, SOURCE, ORR_RANGE_HANDING_OVER);
    box_kill(box, TARGET);
    box_run(box, 10 * SECOND);
    T_STR_EQ(ask(box, SOURCE, "DBSIZE"), ":0\r\n");

    T_STR_EQ(setslot(box, SOURCE, "NODE", SOURCE), OK);
    T_EQ(finish(box), ORR_RANGE_CONFLICT);
    T_STR_EQ(ask(box, SOURCE, "GET {b}7"), "$6\r\nvalue7\r\n");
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

/* Before some messages of a move, the receiver gets one that is cut short or of another type.
 */
static bool
add_damaged(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    OrrMessage damaged = *message;
    g_autofree uint8_t *frame = g_malloc(orr_bus_size_max(message));
    OrrEvent event = {.type = ORR_EVENT_RECEIVED,
                      .received = {.from = box->nodes[from].address, .lane = ORR_LANE_DATA}};

    if (message->type >= ORR_MESSAGE_RANGE_REQUEST && message->type <= ORR_MESSAGE_RANGE_DONE &&
        orr_rng_below(&box->rng, 3) == 0) {
        damaged.type = (OrrMessageType)orr_rng_between(&box->rng, ORR_MESSAGE_RANGE_REQUEST,
                                                       ORR_MESSAGE_RANGE_DONE);
        damaged.move.body.size -= orr_rng_below(&box->rng, 2);
        damaged.move.flags = (uint8_t)orr_rng_next(&box->rng);
        damaged.move.verdict = (uint8_t)orr_rng_next(&box->rng);
        event.received.frame = orr_bytes(frame, orr_bus_encode(&damaged, frame));
        (void)box_event(box, to, &event);
    }
    return true;
}

/* Messages that make no sense stop no node, and leave no move running. */
static void
test_nonsense_ends_a_move_at_worst(void)
{
    Box *box = rig();

    box->rng = orr_rng_new(t_seed(1));
    for (int i = 0; i < 60; i++) {
        int owner = box_owner(box, SLOT_NUMBER);

        T_REQUIRE(owner == SOURCE || owner == TARGET);
        T_STR_EQ(ask(box, (size_t)owner, "SET {b} 1"), OK);
        box->on_frame = add_damaged;
        T_EQ(ask(box, (size_t)(1 - owner), "CLUSTER MIGRATION IMPORT " SLOT " " SLOT)[0], '$');
        box_run(box, 20 * MS);
        box->on_frame = NULL;
        box_run(box, 12 * SECOND);
    }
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
    TEST(test_both_dialects_move_slots),
    TEST(test_wrong_orders_are_refused),
    TEST(test_old_nodes_are_named),
    TEST(test_the_caller_sets_the_pace),
    TEST(test_staged_keys_are_invisible),
    TEST(test_staged_keys_do_not_expire),
    TEST(test_a_full_target),
    TEST(test_a_failed_disk_at_the_target),
    TEST(test_flushall_and_cancel_at_any_moment),
    TEST(test_the_pause_is_short_and_local),
    TEST(test_a_long_pause_is_given_up),
    TEST(test_writes_cannot_outrun_a_move),
    TEST(test_all_kinds_of_data_move_under_writes),
    TEST(test_a_spread_hash_stays_whole),
    TEST(test_a_cache_moves_its_keys),
    TEST(test_moves_run_side_by_side),
    TEST(test_a_shard_is_emptied_and_filled),
    TEST(test_the_source_outlives_a_lost_target),
    TEST(test_other_slots_notice_nothing),
    TEST(test_nonsense_ends_a_move_at_worst),
    TEST(test_many_sources_pause_briefly),
};

T_MAIN("ranges", tests)
