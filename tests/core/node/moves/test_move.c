/* Slots that move between shards, step by step. */
#include "move_rig.h"

#include "node/moves/keys/move.h"

/* Caches of so many bytes. */
static Box *
rig_full(size_t maxmemory)
{
    OrrSettings settings = orr_settings_default();

    settings.maxmemory = maxmemory;
    settings.maxmemory_policy = ORR_EVICTION_ALLKEYS_RANDOM;
    settings.clients_max = 1000000; /* each command of the box has a client of its own */
    return rig_of(&settings, 0);
}

/* Keys with values and expiry go over, and the slot with them; both shards' replicas agree. */
static void
test_a_slot_moves_with_its_keys(void)
{
    Box *box = rig();

    set_keys(box, 5);
    T_STR_EQ(ask(box, SOURCE, "HSET {b}h f1 v1 f2 v2"), ":2\r\n");
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0 {b}1 {b}2 {b}3 {b}4 {b}h {b}none"), "+OK\r\n");
    T_STR_EQ(migrate(box, "{b}0"), "+NOKEY\r\n");
    T_TRUE(strncmp(ask(box, SOURCE, "GET {b}3"), "-ASK 3300 ", 10) == 0);
    T_STR_EQ(asking(box, TARGET, "GET {b}3"), "$6\r\nvalue3\r\n");
    T_TRUE(strncmp(ask(box, TARGET, "GET {b}3"), "-MOVED 3300 ", 12) == 0);

    T_STR_EQ(setslot(box, TARGET, "NODE", TARGET), "+OK\r\n");
    T_STR_EQ(setslot(box, SOURCE, "NODE", TARGET), "+OK\r\n");
    T_STR_EQ(setslot(box, OTHER, "NODE", TARGET), "+OK\r\n");
    box_run(box, 3 * ORR_NS_PER_S);

    T_EQ(box_owner(box, SLOT_NUMBER), TARGET);
    T_STR_EQ(ask(box, TARGET, "HGET {b}h f2"), "$2\r\nv2\r\n");
    T_TRUE(atoi(ask(box, TARGET, "TTL {b}1") + 1) > 99000);
    T_EQ(box_view(box, SOURCE).key_count, 0);
    T_EQ(box_view(box, SOURCE_REPLICA).key_count, 0);
    T_EQ(box_view(box, TARGET).key_count, 6);
    T_EQ(box_view(box, TARGET_REPLICA).key_count, 6);
    T_TRUE(box_view(box, OTHER).slots_digest == box_view(box, SOURCE_REPLICA).slots_digest);
    box_free(box);
}

/* A source that gets MIGRATE without SETSLOT MIGRATING opens the slot itself, so clients find
 * and delete the keys that have moved, also after a failover. */
static void
test_migrate_opens_the_slot(void)
{
    Box *box = rig();

    set_keys(box, 2);
    T_STR_EQ(setslot(box, TARGET, "IMPORTING", SOURCE), "+OK\r\n");
    T_STR_EQ(migrate(box, "{b}0"), "+OK\r\n");
    T_STR_EQ(ask(box, SOURCE, "DEL {b}0"), "-ASK 3300 10.0.0.2:7000\r\n");

    T_STR_EQ(ask(box, SOURCE_REPLICA, "CLUSTER FAILOVER"), "+OK\r\n");
    box_run(box, 2 * ORR_NS_PER_S);
    T_STR_EQ(ask(box, SOURCE_REPLICA, "DEL {b}0"), "-ASK 3300 10.0.0.2:7000\r\n");
    T_STR_EQ(asking(box, TARGET, "GET {b}0"), "$6\r\nvalue0\r\n");
    box_free(box);
}

/* MIGRATE to a node that does not import the slot opens nothing. Nor does a key go to one shard
 * while clients are sent to another. */
static void
test_migrate_goes_only_where_clients_follow(void)
{
    Box *box = rig();
    g_autofree char *to_other = migrate_line_to(box, OTHER, 5000, "{b}0");

    set_keys(box, 2);
    T_TRUE(strstr(migrate(box, "{b}0"), "neither owns nor imports") != NULL);
    T_STR_EQ(ask(box, SOURCE, "GET {b}none"), "$-1\r\n");

    open_slot(box);
    T_STR_EQ(setslot(box, OTHER, "IMPORTING", SOURCE), "+OK\r\n");
    T_TRUE(g_str_has_prefix(ask(box, SOURCE, to_other), "-ERR The slot is not open towards"));
    T_STR_EQ(ask(box, SOURCE, "GET {b}0"), "$6\r\nvalue0\r\n");
    T_EQ(box_view(box, OTHER).key_count, 0);
    box_free(box);
}

/* A replica of the source answers readers as its primary would: with ASK, for keys that have
 * gone. */
static void
test_a_replica_sends_readers_after_keys(void)
{
    Box *box = rig();

    set_keys(box, 2);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0"), "+OK\r\n");
    box_run(box, ORR_NS_PER_S);

    T_TRUE(g_str_has_prefix(ask(box, SOURCE_REPLICA, "READONLY\r\nGET {b}0"),
                            "+OK\r\n-ASK 3300 10.0.0.2:7000\r\n"));
    T_STR_EQ(ask(box, SOURCE_REPLICA, "READONLY\r\nGET {b}1"), "+OK\r\n$6\r\nvalue1\r\n");
    T_TRUE(g_str_has_prefix(ask(box, SOURCE_REPLICA, "READONLY\r\nMGET {b}0 {b}1"),
                            "+OK\r\n-TRYAGAIN "));

    T_STR_EQ(setslot(box, SOURCE, "STABLE", -1), "+OK\r\n");
    box_run(box, ORR_NS_PER_S);
    T_STR_EQ(ask(box, SOURCE_REPLICA, "READONLY\r\nGET {b}0"), "+OK\r\n$6\r\nvalue0\r\n");
    box_free(box);
}

/* Each side syncs once to open the slot, and once for all keys of a command. The hand-over
 * waits for no sync. */
static void
test_a_move_waits_for_few_syncs(void)
{
    Box *box = rig();
    OrrTime begun_ns;

    set_keys(box, 5);
    for (size_t i = 0; i < box->count; i++) {
        box->nodes[i].disk_ns = 200 * ORR_NS_PER_MS;
    }
    begun_ns = box->now_ns;
    open_slot(box);
    T_TRUE(box->now_ns - begun_ns < 450 * ORR_NS_PER_MS);
    begun_ns = box->now_ns;
    T_STR_EQ(migrate(box, "{b}0 {b}1 {b}2 {b}3 {b}4"), "+OK\r\n");
    T_TRUE(box->now_ns - begun_ns >= 400 * ORR_NS_PER_MS);
    T_STR_EQ(setslot(box, TARGET, "NODE", TARGET), "+OK\r\n");

    T_TRUE(box->now_ns - begun_ns < 500 * ORR_NS_PER_MS);
    box_kill(box, SOURCE); /* and what nobody has synced is known to a killed process */
    box_kill(box, TARGET);
    box_boot(box, SOURCE);
    box_boot(box, TARGET);
    box_run(box, 3 * ORR_NS_PER_S);
    T_EQ(box_owner(box, SLOT_NUMBER), TARGET);
    T_STR_EQ(ask(box, TARGET, "GET {b}3"), "$6\r\nvalue3\r\n");
    box_free(box);
}

/* With `appendfsync: always` they do wait: a power cut forgets nothing that was promised. */
static void
test_a_move_waits_for_syncs_where_all_writes_do(void)
{
    OrrSettings settings = orr_settings_default();
    OrrTime begun_ns;
    Box *box;

    settings.appendfsync = ORR_APPENDFSYNC_ALWAYS;
    box = box_new(3, 1, &settings);
    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    for (size_t i = 0; i < box->count; i++) {
        box->nodes[i].disk_ns = 200 * ORR_NS_PER_MS;
    }
    begun_ns = box->now_ns;
    open_slot(box);
    T_TRUE(box->now_ns - begun_ns >= 400 * ORR_NS_PER_MS);
    box_free(box);
}

/* One primary has everything, and a second gets its first slot: from now on both vote, and
 * while the first asks for the other's consent its clients wait, and hear of no cluster that is
 * down. */
static void
test_a_new_voter_is_no_error(void)
{
    static const OrrSlotRange ALL = {0, ORR_SLOT_COUNT - 1};
    OrrSettings settings = orr_settings_default();
    Box *box = box_new(3, 0, &settings);

    for (size_t i = 0; i < box->count; i++) {
        box->nodes[i].config.slot_range_count = i == SOURCE ? 1 : 0;
    }
    g_free((void *)(uintptr_t)box->nodes[SOURCE].config.slots);
    box->nodes[SOURCE].config.slots = g_memdup2(&ALL, sizeof ALL);
    box_boot_all(box);
    box_run(box, 5 * ORR_NS_PER_S);
    open_slot(box);
    T_STR_EQ(setslot(box, TARGET, "NODE", TARGET), "+OK\r\n");

    for (int i = 0; i < 1000; i++) {
        T_STR_EQ(ask(box, SOURCE, "SET other value"), "+OK\r\n");
        box_run(box, ORR_NS_PER_MS);
    }
    T_TRUE(box_traced(box, "is renewing its lease"));
    box_free(box);
}

/* The node is a full cache, and stays one. True if somebody else has been answered, too. */
static bool
write_more(Box *box, size_t index, const char *tag, int number)
{
    g_autofree char *value = g_strnfill(300, 'x');
    g_autofree char *line = g_strdup_printf("SET {%s}%d %s", tag, number, value);

    T_TRUE(g_str_has_prefix(box_command(box, index, line), "+OK\r\n"));
    box_run(box, ORR_NS_PER_MS / 20);
    return strcmp(box->reply->str, "+OK\r\n") != 0;
}

/* Caches are full, always. They take slots all the same, and give up other keys for them; but
 * not a hash that is on its way, or a part of it would be left. */
static void
test_full_caches_exchange_slots(void)
{
    Box *box = rig_full(1500000);
    g_autofree char *line = migrate_line(box, "{b}h");
    int written = 0;

    for (; written < 10000; written++) {
        (void)write_more(box, SOURCE, "f", written);
        (void)write_more(box, TARGET, "c", written);
    }
    for (int i = 0; i < 10000; i += 100) {
        g_autoptr(GString) fields = g_string_new("HSET {b}h");

        for (int k = i; k < i + 100; k++) {
            g_string_append_printf(fields, " field%d 01234567890123456789", k);
        }
        T_STR_EQ(ask(box, SOURCE, fields->str), ":100\r\n");
    }
    open_slot(box);

    (void)box_command(box, SOURCE, line);
    while (!write_more(box, SOURCE, "f", written) && !write_more(box, TARGET, "c", written)) {
        T_REQUIRE(written++ < 30000);
    }
    T_STR_EQ(box->reply->str, "+OK\r\n+OK\r\n"); /* the last write's, and MIGRATE's */
    T_STR_EQ(asking(box, TARGET, "HLEN {b}h"), ":10000\r\n");
    box_free(box);
}

/* A slot that still has keys is not taken from its owner. */
static void
test_a_slot_with_keys_is_not_given(void)
{
    Box *box = rig();

    set_keys(box, 1);
    open_slot(box);
    T_STR_EQ(setslot(box, TARGET, "NODE", TARGET),
             "-ERR the owner of the slot still holds keys of it\r\n");
    T_EQ(box_owner(box, SLOT_NUMBER), SOURCE);
    T_STR_EQ(ask(box, SOURCE, "GET {b}0"), "$6\r\nvalue0\r\n");
    box_free(box);
}

/* A write to a key under way waits, and is then sent after the key. */
static void
test_a_write_to_a_key_under_way_waits(void)
{
    Box *box = rig();

    set_keys(box, 1);
    open_slot(box);
    box_cut(box, SOURCE, TARGET, true); /* the pieces do not arrive */
    {
        char line[200];
        char ip[ORR_ADDRESS_TEXT_SIZE];

        orr_address_format_ip(&box->nodes[TARGET].address, ip);
        snprintf(line, sizeof line, "MIGRATE %s %u {b}0 0 1000", ip,
                 box->nodes[TARGET].address.port);
        (void)box_command(box, SOURCE, line);
    }
    T_STR_EQ(box_command(box, SOURCE, "GET {b}0"), "$6\r\nvalue0\r\n"); /* reads do not wait */
    T_STR_EQ(box_command(box, SOURCE, "SET {b}0 newer"), "");
    box_run(box, 1100 * ORR_NS_PER_MS);
    T_STR_EQ(box->reply->str, "-IOERR error or timeout writing to target instance\r\n");
    g_string_truncate(box->reply, 0);
    box_heal(box);
    box_run(box, 500 * ORR_NS_PER_MS);
    T_STR_EQ(box->reply->str, "+OK\r\n"); /* the transfer was undone, the write done here */

    T_STR_EQ(migrate(box, "{b}0"), "+OK\r\n");
    T_STR_EQ(asking(box, TARGET, "GET {b}0"), "$5\r\nnewer\r\n");
    box_free(box);
}

/* A hundred keys are looked at, not the first dozens: the write waits for the last one. */
static void
test_a_write_to_many_keys_waits_for_one_under_way(void)
{
    Box *box = rig();
    g_autoptr(GString) line = g_string_new("MSET");

    set_keys(box, 100);
    open_slot(box);
    box_cut(box, SOURCE, TARGET, true);
    {
        char ip[ORR_ADDRESS_TEXT_SIZE];
        g_autofree char *move = NULL;

        orr_address_format_ip(&box->nodes[TARGET].address, ip);
        move =
            g_strdup_printf("MIGRATE %s %u {b}99 0 1000", ip, box->nodes[TARGET].address.port);
        (void)box_command(box, SOURCE, move);
    }
    for (int i = 0; i < 100; i++) {
        g_string_append_printf(line, " {b}%d newer", i);
    }
    T_STR_EQ(box_command(box, SOURCE, line->str), "");
    box_free(box);
}

/* A hash larger than a frame goes over in pieces, whole. */
static void
test_a_large_hash_moves_in_pieces(void)
{
    Box *box = rig();

    fill_hash(box, 4000);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}h"), "+OK\r\n");
    T_STR_EQ(asking(box, TARGET, "HLEN {b}h"), ":4000\r\n");
    T_EQ(box_view(box, SOURCE).key_count, 0);
    box_free(box);
}

/* FLUSHALL while a hash is on its way: at the target the hash comes after it, and at the source
 * there is none any more; a part of it is nowhere. */
static void
test_flushing_leaves_no_half(void)
{
    Box *box = rig();
    g_autofree char *line = migrate_line(box, "{b}h");

    for (size_t end = SOURCE; end <= TARGET; end++) {
        fill_hash(box, 4000);
        open_slot(box);
        (void)box_command(box, SOURCE, line);
        box_run(box, 3 * ORR_NS_PER_MS);
        T_EQ(box_view(box, TARGET).key_count, 1); /* a part of it */
        T_STR_EQ(box_command(box, end, "FLUSHALL"), "+OK\r\n");
        box_run(box, ORR_NS_PER_S);
        T_STR_EQ(box->reply->str, "+OK\r\n+OK\r\n"); /* and MIGRATE is answered */
        T_STR_EQ(asking(box, TARGET, "HLEN {b}h"), end == SOURCE ? ":0\r\n" : ":4000\r\n");
        T_STR_EQ(ask(box, TARGET, "FLUSHALL"), "+OK\r\n");
        T_STR_EQ(setslot(box, SOURCE, "STABLE", -1), "+OK\r\n");
        T_STR_EQ(setslot(box, TARGET, "STABLE", -1), "+OK\r\n");
    }
    box_free(box);
}

static void
begin_move_of_hash(Box *box)
{
    g_autofree char *line = migrate_line(box, "{b}h");

    open_slot(box);
    (void)box_command(box, SOURCE, line);
    box_run(box, 3 * ORR_NS_PER_MS);
    T_EQ(box_view(box, TARGET).key_count, 1);
}

static void
test_a_restart_of_the_target_leaves_no_half(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);

    fill_hash(box, 4000);
    begin_move_of_hash(box);
    box_kill(box, TARGET);
    T_STR_EQ(box_command(box, SOURCE, "FLUSHALL"), "+OK\r\n");
    box_boot(box, TARGET);
    box_run(box, 8 * ORR_NS_PER_S);

    T_STR_EQ(asking(box, TARGET, "HLEN {b}h"), ":0\r\n");
    box_free(box);
}

/* A sample of the half may have a newer field than a sample of the whole. */
static void
test_a_half_never_replaces_the_whole_hash(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);

    for (int i = 0; i < 60; i++) {
        g_autoptr(GString) line = g_string_new("HSET {b}h");

        for (int k = 0; k < 1000; k++) {
            g_string_append_printf(line, " %d 5", i * 1000 + k);
        }
        T_STR_EQ(ask(box, SOURCE, line->str), ":1000\r\n");
    }
    for (int round = 0; round < 3; round++) {
        begin_move_of_hash(box);
        box_kill(box, SOURCE);
        box_boot(box, SOURCE);
        box_run(box, 8 * ORR_NS_PER_S);
        T_STR_EQ(ask(box, SOURCE, "HLEN {b}h"), ":60000\r\n");
    }
    box_free(box);
}

/* The rollback outlasts a round of the sweep for expired keys. */
static void
test_a_replica_shows_no_half_of_a_rollback(void)
{
    Box *box = rig();

    fill_hash(box, 4000);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}h"), "+OK\r\n");
    box->byte_ns = 700;
    (void)box_command(box, SOURCE, "CLUSTER SETSLOT " SLOT " STABLE");
    for (int i = 0;
         i < 1000 &&
         strstr(box_command(box, SOURCE_REPLICA, "READONLY\r\nHLEN {b}h"), "\n:") == NULL;
         i++) {
        box_run(box, 10 * ORR_NS_PER_MS);
    }

    T_STR_EQ(box->reply->str, "+OK\r\n:4000\r\n");
    box_free(box);
}

/* Both ends compare versions after a failover, so a move must not lower them. */
static void
test_a_hash_keeps_its_version_through_moves(void)
{
    Box *box = rig();
    OrrCellName cell = {SLOT_NUMBER, orr_bytes_of_string("{b}h")};
    OrrVersion before = 0;
    OrrVersion after = 0;

    fill_hash(box, 3);
    T_TRUE(orr_move_version(box->nodes[SOURCE].node, &cell, &before));
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}h {b}h"), "+OK\r\n");
    T_STR_EQ(setslot(box, SOURCE, "STABLE", -1), "+OK\r\n");

    T_TRUE(orr_move_version(box->nodes[SOURCE].node, &cell, &after));
    T_EQ(after, before);
    box_free(box);
}

/* A move that is called off at the target ends, and the key is the source's again at once. */
static void
test_a_move_is_called_off(void)
{
    Box *box = rig();
    g_autofree char *line = migrate_line(box, "{b}h");

    fill_hash(box, 4000);
    open_slot(box);
    (void)box_command(box, SOURCE, line);
    box_run(box, 3 * ORR_NS_PER_MS);
    T_EQ(box_view(box, TARGET).key_count, 1); /* a part of it */
    T_STR_EQ(box_command(box, TARGET, "CLUSTER SETSLOT " SLOT " STABLE"), "+OK\r\n");
    box_run(box, 500 * ORR_NS_PER_MS);

    T_TRUE(strstr(box->reply->str, "it neither owns nor imports the slot") != NULL);
    T_STR_EQ(ask(box, SOURCE, "HSET {b}h field0 newer"), ":0\r\n");
    T_EQ(box_view(box, TARGET).key_count, 0);
    box_free(box);
}

/* A transaction on keys that have gone is run where they are, by who says ASKING before MULTI.
 */
static void
test_a_transaction_follows_its_keys(void)
{
    Box *box = rig();

    set_keys(box, 2);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0"), "+OK\r\n");
    box_run(box, 10 * ORR_NS_PER_MS);
    T_STR_EQ(asking(box, TARGET, "MULTI\r\nGET {b}0\r\nAPPEND {b}0 x\r\nEXEC\r\nGET {b}0"),
             "+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n$6\r\nvalue0\r\n:7\r\n"
             "-MOVED 3300 10.0.0.1:7000\r\n");
    T_STR_EQ(asking(box, TARGET, "MULTI\r\nGET {b}0\r\nGET {b}1\r\nEXEC"),
             "+OK\r\n+QUEUED\r\n+QUEUED\r\n"
             "-TRYAGAIN Multiple keys request during rehashing of slot\r\n");
    box_free(box);
}

/* MIGRATE is answered, and the target has not heard yet that the source has deleted the key:
 * whoever closes the slot there in this moment must not make it delete the only copy. */
static void
test_closing_a_slot_loses_nothing(void)
{
    Box *box = rig();
    g_autofree char *line = migrate_line(box, "{b}0");

    set_keys(box, 1);
    open_slot(box);
    (void)box_command(box, SOURCE, line);
    while (box->reply->len == 0) {
        box_run(box, ORR_NS_PER_MS / 100);
    }
    T_STR_EQ(box->reply->str, "+OK\r\n");
    T_STR_EQ(box_command(box, TARGET, "CLUSTER SETSLOT " SLOT " STABLE"), "+OK\r\n");
    box_run(box, 2 * ORR_NS_PER_S);
    T_STR_EQ(ask(box, TARGET, "CLUSTER GETKEYSINSLOT " SLOT " 1"), "*1\r\n$4\r\n{b}0\r\n");
    box_free(box);
}

/* A target with keys keeps the slot open when a tool tells it that the source is the owner. */
static void
test_imported_keys_stay_in_reach(void)
{
    Box *box = rig();

    set_keys(box, 2);
    open_slot(box);
    T_STR_EQ(migrate(box, "{b}0"), "+OK\r\n");
    box_run(box, 10 * ORR_NS_PER_MS);

    T_TRUE(strstr(setslot(box, TARGET, "NODE", SOURCE), "has imported keys") != NULL);
    T_STR_EQ(asking(box, TARGET, "GET {b}0"), "$6\r\nvalue0\r\n");
    box_free(box);
}

/* Fields that have gone ahead of their slot belong to their hash as before: for who reads all
 * of them, gives them a time, or deletes them. */
static void
test_moved_fields_are_still_their_hash(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_FIELD, 1);

    T_STR_EQ(ask(box, OTHER, "HSET h {b} 1 {b}x 2 {a} 3 {c} 4"), ":4\r\n");
    open_slot(box);
    T_STR_EQ(migrate(box, "h"), "+OK\r\n");
    T_STR_EQ(ask(box, OTHER, "HLEN h"), ":4\r\n");
    T_STR_EQ(ask(box, OTHER, "EXPIRE h 100"), ":1\r\n");
    T_STR_EQ(ask(box, OTHER, "HINCRBY h {b} 1"), ":2\r\n");
    T_STR_EQ(ask(box, OTHER, "PERSIST h"), ":1\r\n");
    T_STR_EQ(ask(box, OTHER, "TTL h"), ":-1\r\n");
    T_STR_EQ(ask(box, OTHER, "DEL h"), ":1\r\n");
    box_run(box, ORR_NS_PER_S);
    for (size_t i = 0; i < box->count; i++) {
        T_EQ(box_view(box, i).key_count, 0);
    }
    box_free(box);
}

/* The source owns the slot of the name `f`, too, and has a field there. */
static void
test_migrate_leaves_the_fields_of_other_slots(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_FIELD, 1);

    T_STR_EQ(ask(box, OTHER, "HSET f {b} 1 {f} 2"), ":2\r\n");
    open_slot(box);
    T_STR_EQ(ask(box, OTHER, "HDEL f {b}"), ":1\r\n");

    T_STR_EQ(migrate(box, "f"), "+NOKEY\r\n");
    T_STR_EQ(ask(box, OTHER, "HLEN f"), ":1\r\n");
    box_free(box);
}

/* The idle log of the replica syncs its last mark without an answer. That sync tells nothing.
 */
static void
test_a_replica_that_attaches_late_syncs_the_delete(void)
{
    OrrSettings settings = orr_settings_default();
    g_autofree char *line = NULL;
    Box *box;

    settings.appendfsync = ORR_APPENDFSYNC_NO;
    box = rig_of(&settings, 1);
    set_keys(box, 1);
    open_slot(box);
    box_kill(box, SOURCE_REPLICA);
    line = migrate_line(box, "{b}0");
    (void)box_command(box, SOURCE, line);
    box_run(box, 50 * ORR_NS_PER_MS);
    T_EQ(box->reply->len, 0);
    box_boot(box, SOURCE_REPLICA);
    box_run(box, 5 * ORR_NS_PER_S);

    T_STR_EQ(box->reply->str, "+OK\r\n");
    box_free(box);
}

/* The source deletes no key during CLIENT PAUSE. MIGRATE ends after the pause, also if its
 * time-out has passed meanwhile. */
static void
test_a_paused_source_keeps_its_keys(void)
{
    for (int unpauses = 0; unpauses < 2; unpauses++) {
        Box *box = rig();
        g_autofree char *line = migrate_line_to(box, TARGET, 300, "{b}0");

        set_keys(box, 1);
        open_slot(box);
        (void)box_command(box, SOURCE, line);
        T_STR_EQ(box_command(box, SOURCE, "CLIENT PAUSE 2000 WRITE"), "+OK\r\n");
        box_run(box, 1900 * ORR_NS_PER_MS);

        T_EQ(box_view(box, SOURCE).key_count, 1);
        T_STR_EQ(box_command(box, SOURCE, "GET {b}0"), "$6\r\nvalue0\r\n");
        T_TRUE(strstr(box_command(box, SOURCE, "INFO"), "the end of a pause") != NULL);
        g_string_truncate(box->reply, 0);
        if (unpauses) {
            (void)box_command(box, SOURCE, "CLIENT UNPAUSE");
        }
        box_run(box, (unpauses ? 10 : 110) * ORR_NS_PER_MS);

        T_STR_EQ(box->reply->str, unpauses ? "+OK\r\n+OK\r\n" : "+OK\r\n");
        T_EQ(box_view(box, SOURCE).key_count, 0);
        T_STR_EQ(asking(box, TARGET, "GET {b}0"), "$6\r\nvalue0\r\n");
        box_free(box);
    }
}

/* A target takes no key during CLIENT PAUSE, as in Redis. MIGRATE waits until its time-out. */
static void
test_a_paused_target_takes_no_keys(void)
{
    Box *box = rig();
    g_autofree char *line = migrate_line_to(box, TARGET, 300, "{b}0");

    set_keys(box, 1);
    open_slot(box);
    T_STR_EQ(box_command(box, TARGET, "CLIENT PAUSE 2000 WRITE"), "+OK\r\n");

    T_TRUE(g_str_has_prefix(ask(box, SOURCE, line), "-IOERR"));
    T_EQ(box_view(box, TARGET).key_count, 0);
    T_STR_EQ(ask(box, SOURCE, "SET {b}0 new"), "+OK\r\n");

    T_STR_EQ(migrate(box, "{b}0"), "+OK\r\n");
    T_STR_EQ(asking(box, TARGET, "GET {b}0"), "$3\r\nnew\r\n");
    box_free(box);
}

static const Test tests[] = {
    TEST(test_a_paused_source_keeps_its_keys),
    TEST(test_a_paused_target_takes_no_keys),
    TEST(test_a_replica_that_attaches_late_syncs_the_delete),
    TEST(test_a_slot_moves_with_its_keys),
    TEST(test_migrate_opens_the_slot),
    TEST(test_migrate_goes_only_where_clients_follow),
    TEST(test_a_replica_sends_readers_after_keys),
    TEST(test_a_move_waits_for_few_syncs),
    TEST(test_a_move_waits_for_syncs_where_all_writes_do),
    TEST(test_a_new_voter_is_no_error),
    TEST(test_full_caches_exchange_slots),
    TEST(test_a_slot_with_keys_is_not_given),
    TEST(test_a_write_to_a_key_under_way_waits),
    TEST(test_a_write_to_many_keys_waits_for_one_under_way),
    TEST(test_a_large_hash_moves_in_pieces),
    TEST(test_flushing_leaves_no_half),
    TEST(test_a_hash_keeps_its_version_through_moves),
    TEST(test_a_restart_of_the_target_leaves_no_half),
    TEST(test_a_half_never_replaces_the_whole_hash),
    TEST(test_a_replica_shows_no_half_of_a_rollback),
    TEST(test_a_move_is_called_off),
    TEST(test_a_transaction_follows_its_keys),
    TEST(test_closing_a_slot_loses_nothing),
    TEST(test_imported_keys_stay_in_reach),
    TEST(test_moved_fields_are_still_their_hash),
    TEST(test_migrate_leaves_the_fields_of_other_slots),
};

T_MAIN("move", tests)
