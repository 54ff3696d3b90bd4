/* Moves of slots under `replication: lww`. The source has the nodes 0, 2 and 4, the target 1, 3
 * and 5. Keys with the tag {b} are in the slot that moves. */
#include "lww_box.h"

#define SLOT 3300
#define MOVED_AWAY "-MOVED 3300 10.0.0.2:"

static OrrSettings
raft_settings(void)
{
    OrrSettings settings = lww_settings();

    settings.coordination = ORR_COORDINATION_RAFT;
    return settings;
}

static const char *
id_of(const Box *box, size_t index)
{
    static char id[ORR_ID_HEX_SIZE + 1];

    orr_id_format(&box->nodes[index].config.id, id);
    return id;
}

static const char *
order(Box *box, size_t from, size_t to)
{
    return say(box, from, "CLUSTER MIGRATESLOTS SLOTSRANGE %d %d NODE %s", SLOT, SLOT,
               id_of(box, to));
}

static const OrrRangeView *
last_move(const Box *box, size_t index)
{
    const OrrRangeView *view = orr_node_range_move(box->nodes[index].node, 0);

    g_assert(view != NULL);
    return view;
}

static bool
serves(Box *box, size_t index)
{
    uint64_t version;

    return box->nodes[index].node != NULL &&
           orr_node_serves_slot(box->nodes[index].node, box_now(box, index).mono_ns, SLOT,
                                &version);
}

/* The two shards never serve the slot at the same moment. */
static void
run(Box *box, OrrTime duration_ns)
{
    for (OrrTime passed = 0; passed < duration_ns; passed += 2 * MS) {
        box_run(box, 2 * MS);
        T_TRUE(!((serves(box, 0) || serves(box, 2) || serves(box, 4)) &&
                 (serves(box, 1) || serves(box, 3) || serves(box, 5))));
    }
}

/* Runs until the source's move has this state. */
static void
run_until(Box *box, OrrRangeState state)
{
    for (int i = 0; i < 20000 && last_move(box, 0)->state < state; i++) {
        box_run(box, MS / 4);
    }
    T_REQUIRE(last_move(box, 0)->state == state);
}

static void
begin_move(Box *box, OrrRangeState state)
{
    g_autofree char *line = g_strdup_printf("CLUSTER MIGRATESLOTS SLOTSRANGE %d %d NODE %s",
                                            SLOT, SLOT, id_of(box, 1));

    (void)box_command(box, 0, line);
    run_until(box, state);
}

#define T_IN_SHARD(box_, shard_, command_, expected_)                                          \
    for (size_t node_ = (shard_); node_ < 6; node_ += 2) {                                     \
        T_STR_EQ(say(box_, node_, command_), expected_);                                       \
    }

/* A move waits for a member that is cut off, and names it. The others go on writing. Afterwards
 * the target has the writes, deletes, increments and expiries of both sides. */
static void
test_a_move_waits_for_a_member(void)
{
    Box *box = boot(2, raft_settings());

    (void)say(box, 0, "SET {b}gone 1;SET {b}n 100;HSET {b}h old 1 stays 1");
    isolate(box, 4);
    run(box, 3 * SECOND);
    T_STR_EQ(order(box, 0, 1), "OK");
    run(box, 15 * SECOND);
    T_HAS(say(box, 0, "CLUSTER GETSLOTMIGRATIONS"), id_of(box, 4));
    T_TRUE(box_traced(box, "Waits for member"));
    T_STR_EQ(say(box, 2, "INCRBY {b}n 20;HSET {b}h a 1;SET {b}s left"), "120 1 OK");
    T_STR_EQ(say(box, 4, "INCRBY {b}n 3;DEL {b}gone;HDEL {b}h old;SET {b}s right"),
             "103 1 1 OK");
    T_STR_EQ(say(box, 4, "EXPIREAT {b}h 4000000000;HEXPIREAT {b}h 3000000000 FIELDS 1 stays"),
             "1 1");
    box_heal(box);
    run(box, 5 * SECOND);

    T_STR_EQ(last_move(box, 0)->message, "");
    T_IN_SHARD(box, 1, "MGET {b}gone {b}n {b}s;HMGET {b}h old a stays",
               "nil 123 right nil 1 1");
    T_IN_SHARD(box, 1, "EXPIRETIME {b}h;HEXPIRETIME {b}h FIELDS 1 stays",
               "4000000000 3000000000");
    T_IN_SHARD(box, 0, "DBSIZE", "0");
    T_HAS(say(box, 4, "GET {b}n"), MOVED_AWAY);
    T_HAS(say(box, 2, "LWW CONFLICTS"), "lost_value left");
    box_free(box);
}

/* The wait ends when the operator forgets the member. */
static void
test_a_forgotten_member_is_not_awaited(void)
{
    Box *box = boot(2, raft_settings());

    (void)say(box, 2, "SET {b}k v");
    box_kill(box, 4);
    (void)order(box, 0, 1);
    run(box, 12 * SECOND);
    T_TRUE(last_move(box, 0)->state == ORR_RANGE_FOLLOWING);
    (void)say(box, 0, "CLUSTER FORGET %s", id_of(box, 4));
    run(box, 4 * SECOND);
    T_IN_SHARD(box, 1, "GET {b}k", "v");
    box_free(box);
}

/* Node 1 has the only copy of a failed move, and is forgotten. The key is deleted, and the slot
 * moves after all. The copy returns with node 1, and the members list it. */
static void
test_the_copy_of_a_failed_move_is_a_late_write(void)
{
    Box *box = boot(2, raft_settings());

    (void)say(box, 0, "SET {b}k old");
    begin_move(box, ORR_RANGE_COPYING);
    box_cut(box, 1, 3, true);
    box_cut(box, 1, 5, true);
    box_run(box, 100 * MS);
    isolate(box, 1);
    run(box, 15 * SECOND);
    T_STR_EQ(say(box, 0, "DEL {b}k"), "1");
    (void)say(box, 0, "CLUSTER FORGET %s", id_of(box, 1));
    run(box, 2 * SECOND);
    T_STR_EQ(order(box, 0, box_view(box, 3).role == ORR_ROLE_PRIMARY ? 3 : 5), "OK");
    run(box, 3 * SECOND);
    box_heal(box);
    (void)say(box, 0, "CLUSTER MEET 10.0.0.2 %u", box->nodes[1].config.address.port);
    box_run(box, 10 * SECOND);

    T_STR_EQ(say(box, 3, "GET {b}k"), "old");
    T_HAS(say(box, 3, "LWW CONFLICTS"), "late-write-over-dropped-delete");
    box_free(box);
}

/* A slot that comes back has the data of the target, and nothing from its first stay. */
static void
test_a_slot_moves_back(void)
{
    Box *box = boot(2, raft_settings());
    g_autofree char *large = g_strnfill(30000, 'x');

    (void)say(box, 2, "SET {b}gone 1;INCRBY {b}n 5;HSET {b}h old 1;EXPIRE {b}h 100");
    (void)say(box, 2, "SETRANGE {b}large 1500000 %s", large);
    (void)order(box, 0, 1);
    run(box, SECOND / 2);
    T_STR_EQ(say(box, 3, "DEL {b}gone {b}h;INCR {b}n;HSET {b}h new 1"), "2 6 1");
    (void)order(box, 1, 0);
    run(box, SECOND / 2);
    T_STR_EQ(say(box, 4, "INCR {b}n"), "7");
    T_IN_SHARD(box, 0, "MGET {b}gone {b}n;HKEYS {b}h;TTL {b}h;STRLEN {b}large",
               "nil 7 new -1 1530000");
    box_run(box, 8 * SECOND);
    T_HAS(say(box, 3, "INFO lww"), "lww_items:0 ");
    box_free(box);
}

/* A member that has stopped stays so after a power cut, although it reaches nobody. */
static void
test_a_member_remembers_its_stop(void)
{
    Box *box = boot(2, raft_settings());

    (void)say(box, 4, "SET {b}k v");
    begin_move(box, ORR_RANGE_PAUSED);
    isolate(box, 4);
    box_cut_power(box, 4);
    box_boot(box, 4);
    run(box, 4 * SECOND);
    T_STR_EQ(say(box, 3, "GET {b}k"), "v");
    T_STR_EQ(say(box, 4, "SET stays-here-{f} 1"), "OK");
    (void)say(box, 4, "SET {b}k late;FLUSHALL");
    run(box, 5 * SECOND);
    T_HAS(heard(box),
          "-TRYAGAIN The slot is being handed over to another node -TRYAGAIN Slots");
    box_free(box);
}

static bool
withhold_log(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    (void)box;
    (void)from;
    return to != 4 ||
           (message->type != ORR_MESSAGE_RAFT && message->type != ORR_MESSAGE_RAFT_DATA);
}

/* A member that hears from its primary that the move is over still waits for the log. */
static void
test_a_member_waits_for_the_new_owner(void)
{
    Box *box = boot(2, raft_settings());

    box->on_frame = withhold_log;
    (void)order(box, 0, 1);
    run(box, 2 * SECOND);
    T_TRUE(last_move(box, 0)->state == ORR_RANGE_DONE && !serves(box, 4));
    box->on_frame = NULL;
    run(box, 3 * SECOND);
    T_HAS(say(box, 4, "GET {b}k"), MOVED_AWAY);
    box_free(box);
}

/* Members that have lost their disks are configured with the old slots, and do not serve them.
 */
static void
test_a_wiped_member_waits_for_the_log(void)
{
    Box *box = boot(2, raft_settings());

    (void)order(box, 0, 1);
    run(box, SECOND);
    box->on_frame = withhold_log;
    box->nodes[4].config.role = ORR_ROLE_PRIMARY;
    box->nodes[4].config.slot_range_count = 1;
    box_kill(box, 4);
    box_wipe(box, 4, false);
    box_boot(box, 4);
    run(box, 6 * SECOND);
    T_HAS(say(box, 4, "INFO lww"), "lww_active:1");
    T_HAS(heard(box), "lww_takes_writes:0");
    box->on_frame = NULL;
    run(box, 6 * SECOND);
    T_HAS(say(box, 4, "GET {b}k"), MOVED_AWAY);
    T_STR_EQ(say(box, 4, "SET {f}k v"), "OK");
    box_free(box);
}

static bool
withhold_stored(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    (void)box;
    return from != 1 || to != 0 || message->type != ORR_MESSAGE_RANGE_STORED;
}

/* The log refuses the hand-over if a member has come that the source has not stopped. */
static void
test_a_restart_voids_the_stop(void)
{
    Box *box = boot(2, raft_settings());

    (void)say(box, 0, "SET {b}k v");
    begin_move(box, ORR_RANGE_PAUSED);
    box->on_frame = withhold_stored;
    restart(box, 4);
    run(box, SECOND / 2);
    box->on_frame = NULL;
    run(box, 2 * SECOND);
    T_TRUE(last_move(box, 0)->state == ORR_RANGE_FAILED);
    T_IN_SHARD(box, 0, "GET {b}k", "v");
    T_IN_SHARD(box, 1, "DBSIZE", "0");
    box_free(box);
}

/* Every member of the target has the keys on its disk when the slot arrives. */
static void
test_the_target_has_synced_everywhere(void)
{
    OrrSettings settings = raft_settings();
    Box *box;

    settings.appendfsync = ORR_APPENDFSYNC_NO;
    box = boot(2, settings);
    (void)say(box, 0, "SET {b}k v");
    (void)order(box, 0, 1);
    run(box, SECOND / 5);
    box_kill(box, 1);
    box_kill(box, 3);
    box_cut_power(box, 5);
    box_boot(box, 5);
    run(box, 3 * SECOND);
    T_STR_EQ(say(box, 5, "GET {b}k"), "v");
    box_free(box);
}

/* A move fails if a member of the target is down, and names it. */
static void
test_the_target_needs_all_members(void)
{
    Box *box = boot(2, raft_settings());

    box_kill(box, 5);
    (void)order(box, 0, 1);
    run(box, 5 * SECOND);
    T_TRUE(last_move(box, 0)->state == ORR_RANGE_FAILED);
    T_HAS(last_move(box, 0)->message, id_of(box, 5));
    box_free(box);
}

/* The member does not count as failed, because only its primary cannot reach it. */
static void
test_the_target_names_a_member_behind_a_cut(void)
{
    Box *box = boot(2, raft_settings());

    box_cut(box, 1, 5, true);
    (void)order(box, 0, 1);
    run(box, 15 * SECOND);
    T_TRUE(last_move(box, 0)->state == ORR_RANGE_FAILED);
    T_HAS(last_move(box, 0)->message, id_of(box, 5));
    box_free(box);
}

static bool
withhold_chunks(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    (void)box;
    (void)from;
    (void)to;
    return message->type != ORR_MESSAGE_RANGE_CHUNK || message->move.body.size == ORR_ID_SIZE;
}

/* A hash keeps its fields although its renewal reaches the target after the old deadline. */
static void
test_a_late_renewal_keeps_the_hash(void)
{
    Box *box = boot(2, raft_settings());

    isolate(box, 4); /* the move waits */
    (void)say(box, 0, "HSET {b}h f 1;PEXPIRE {b}h 2000");
    (void)order(box, 0, 1);
    run(box, SECOND / 2);
    box->on_frame = withhold_chunks;
    T_STR_EQ(say(box, 0, "PERSIST {b}h"), "1");
    run(box, 2 * SECOND);
    box->on_frame = NULL;
    box_heal(box);
    run(box, 4 * SECOND);
    T_IN_SHARD(box, 1, "HGET {b}h f;TTL {b}h", "1 -1");
    box_free(box);
}

/* Large keys with a sliding expiry are not sent with each renewal, and arrive with the last
 * one. */
static void
test_renewals_do_not_repeat_large_keys(void)
{
    Box *box = boot(2, raft_settings());
    g_autofree char *large = g_strnfill(20000, 'x');
    g_autofree char *deadlines = NULL;

    isolate(box, 4); /* The move waits for this member. */
    box_run(box, 3 * SECOND);
    (void)say(box, 0, "MSET {b}s %s {b}ends %s", large, large);
    (void)say(box, 0, "HSET {b}h f %s;HSET {b}soon f %s", large, large);
    (void)order(box, 0, 1);
    for (int i = 0; i < 30; i++) {
        T_STR_EQ(
            say(box, 2, "EXPIRE {b}s 9;EXPIRE {b}h 9;PEXPIRE {b}soon 900;PEXPIRE {b}ends 900"),
            "1 1 1 1");
        box_run(box, 100 * MS);
    }
    T_TRUE(last_move(box, 0)->write_bytes < 160000); /* Each key has gone twice at most. */
    T_STR_EQ(say(box, 0, "HSET {b}h g 1;PERSIST {b}soon"), "1 1");
    deadlines = g_strdup(say(box, 0, "PEXPIRETIME {b}s;PEXPIRETIME {b}h"));
    box_heal(box);
    run(box, 5 * SECOND);

    T_IN_SHARD(box, 1, "PEXPIRETIME {b}s;PEXPIRETIME {b}h", deadlines);
    T_IN_SHARD(box, 1, "STRLEN {b}s;HLEN {b}h;HSTRLEN {b}soon f;TTL {b}soon;TTL {b}ends",
               "20000 2 20000 -1 -2");
    box_free(box);
}

/* Other caches also delete a key that the source's primary has evicted. */
static void
test_evicted_keys_do_not_stay_behind(void)
{
    OrrSettings settings = raft_settings();
    Box *box;

    settings.maxmemory = 1u << 30;
    settings.maxmemory_policy = ORR_EVICTION_ALLKEYS_LRU;
    box = boot(2, settings);
    (void)say(box, 0, "SET {b}k v");
    run(box, 3 * SECOND);
    T_TRUE(orr_lww_evict(orr_node_lww(box->nodes[0].node), orr_bytes_of_string("{b}k")) ==
           ORR_OK);
    (void)order(box, 0, 1);
    run(box, SECOND);
    T_TRUE(last_move(box, 0)->state == ORR_RANGE_DONE);
    T_EVERYWHERE(box, "DBSIZE", "0");
    box_free(box);
}

/* The target gets the result of the merge, also where that depends on the order of stamps or on
 * a renewal that arrives after the deadline. The member was away for too long, and is rebuilt.
 */
static void
test_late_writes_merge_before_the_move(void)
{
    OrrSettings settings = raft_settings();
    Box *box;

    settings.lww_absent_max_ns = 4 * SECOND;
    box = boot(2, settings);
    (void)say(box, 0, "MSET {b}deleted 1 {b}s 1;INCRBY {b}n 10;INCRBY {b}reset 10");
    (void)say(box, 0, "HSET {b}h f 1;HSET {b}g f 1;HEXPIRE {b}g 3 FIELDS 1 f");
    (void)say(box, 0, "EXPIRE {b}s 3;EXPIRE {b}n 3;EXPIRE {b}h 3");
    isolate(box, 4);
    (void)say(box, 4, "SET {b}older loses;INCRBY {b}reset 5");
    T_STR_EQ(say(box, 4, "PERSIST {b}s;PERSIST {b}n;PERSIST {b}h;HPERSIST {b}g FIELDS 1 f"),
             "1 1 1 1");
    (void)order(box, 0, 1);
    (void)say(box, 2, "SET {b}older wins;SET {b}reset 100;DEL {b}deleted");
    run(box, 9 * SECOND);
    box_heal(box);
    run(box, 8 * SECOND);

    T_IN_SHARD(box, 1, "MGET {b}older {b}reset {b}deleted {b}s {b}n;HGET {b}h f;HGET {b}g f",
               "wins 105 nil 1 10 1 1");
    T_IN_SHARD(box, 1, "TTL {b}s;TTL {b}n;TTL {b}h;HTTL {b}g FIELDS 1 f", "-1 -1 -1 -1");
    box_free(box);
}

/* A counter that has arrived as a sum merges with concurrent writes like any other. */
static void
test_a_moved_counter_still_counts(void)
{
    Box *box = boot(2, raft_settings());

    (void)say(box, 2, "INCRBY {b}add 7;INCRBY {b}del 7;INCRBY {b}set 7;HINCRBY {b}h f 7");
    (void)say(box, 4, "INCR {b}add;INCR {b}del;INCR {b}set;EXPIREAT {b}del 4000000000");
    (void)order(box, 0, 1);
    run(box, SECOND);
    isolate(box, 5);
    T_STR_EQ(say(box, 5, "INCR {b}add;INCR {b}del;INCR {b}set;HINCRBY {b}h f 1"), "9 9 9 8");
    (void)say(box, 1, "INCRBY {b}add 10;DEL {b}del;SET {b}set 100;HINCRBY {b}h f 10");
    heal(box);

    T_IN_SHARD(box, 1, "MGET {b}add {b}del {b}set;HGET {b}h f;EXPIRETIME {b}del",
               "19 1 101 18 4000000000");
    T_IN_SHARD(box, 1, "LWW CONFLICTS", "");
    box_free(box);
}

static bool
withhold_data(Box *box, size_t from, size_t to, const OrrMessage *message)
{
    (void)box;
    (void)from;
    return to != 5 || message->type != ORR_MESSAGE_LWW;
}

/* Each member of the target has the writes of a token from the source. One that has lost them
 * with its disk does not answer without them. */
static void
test_a_token_outlasts_the_move(void)
{
    Box *box = boot(2, raft_settings());
    g_autofree char *token = NULL;

    (void)say(box, 4, "SET {b}k v;INCR {b}n");
    token = g_strdup(say(box, 4, "LWW TOKEN"));
    (void)order(box, 0, 1);
    run(box, SECOND / 2);
    for (size_t i = 1; i < 6; i += 2) {
        T_STR_EQ(say(box, i, "LWW AFTER %s;GET {b}k", token), "OK v");
    }

    box->on_frame = withhold_data;
    box_kill(box, 5);
    box_wipe(box, 5, true);
    box_boot(box, 5);
    run(box, 2 * SECOND);
    isolate(box, 5);
    run(box, 4 * SECOND);
    T_STR_EQ(say(box, 5, "GET {b}k"), "nil");
    (void)say(box, 5, "LWW AFTER %s;GET {b}k", token);
    run(box, 3 * SECOND);
    T_HAS(heard(box), "OK -TRYAGAIN");
    T_STR_EQ(say(box, 5, "DEL {b}n"), "0");
    box->on_frame = NULL;
    heal(box);
    T_IN_SHARD(box, 1, "GET {b}n", "nil"); /* the sum has arrived as a SET */
    T_STR_EQ(say(box, 5, "LWW AFTER %s;GET {b}k", token), "OK v");
    box_free(box);
}

/* A transaction that was begun before its member stopped does not write afterwards. */
static void
test_an_open_transaction_is_stopped(void)
{
    Box *box = boot(2, raft_settings());
    OrrEvent exec = {.type = ORR_EVENT_REQUEST};

    T_STR_EQ(say(box, 4, "MULTI;SET {b}k late"), "OK QUEUED");
    exec.request.client = box->next_client;
    exec.request.bytes = orr_bytes_of_string("EXEC\r\n");
    begin_move(box, ORR_RANGE_PAUSED);
    isolate(box, 4);
    (void)box_event(box, 4, &exec);
    run(box, 4 * SECOND);
    T_HAS(heard(box), "-MOVED 3300");
    box_free(box);
}

static void
set_active(Box *box, size_t shard, bool is_active)
{
    for (size_t i = shard; i < 6; i += 2) {
        OrrEvent event = {.type = ORR_EVENT_SETTINGS};

        box->nodes[i].config.settings.active_replica = is_active;
        event.settings = &box->nodes[i].config.settings;
        T_EQ(box_event(box, i, &event), ORR_OK);
    }
}

static Box *
boot_switchable(bool is_active)
{
    OrrSettings settings = raft_settings();

    settings.replication = ORR_REPLICATION_ASYNC;
    settings.active_replica = is_active;
    return boot(2, settings);
}

/* A replica that has missed a move under async takes no writes to the slot under lww. */
static void
test_a_replica_that_missed_a_move_takes_no_writes(void)
{
    Box *box = boot_switchable(false);

    (void)say(box, 0, "SET {b}k v");
    box->on_frame = withhold_log;
    (void)order(box, 0, 1);
    run(box, 2 * SECOND);
    T_STR_EQ(say(box, 1, "GET {b}k"), "v");
    set_active(box, 0, true);
    run(box, 4 * SECOND);
    T_HAS(say(box, 4, "SET {b}k lost"), "-MOVED");
    T_HAS(say(box, 0, "INFO lww"), "a member has yet to learn which slots the shard owns");

    box->on_frame = NULL;
    for (int i = 0; i < 400 && strcmp(say(box, 4, "SET {f}k v"), "OK") != 0; i++) {
        T_HAS(heard(box), "-MOVED");
    }
    isolate(box, 4);
    box_cut_power(box, 4);
    box_boot(box, 4);
    run(box, 4 * SECOND);
    T_HAS(say(box, 4, "SET {b}k lost"), MOVED_AWAY);
    T_STR_EQ(say(box, 4, "SET {f}k v"), "OK");
    box_free(box);
}

/* Either shard may be told to change its replication in any state of a move. Exactly one shard
 * then has the slot, with all writes, and the change is made. */
static void
test_a_change_of_replication_in_mid_move(void)
{
    for (unsigned i = 0; i < 4 * ORR_RANGE_CLEANING; i++) {
        bool was_lww = i % 2 == 1;
        size_t shard = i / 2 % 2;
        Box *box = boot_switchable(was_lww);
        size_t owner;

        (void)say(box, 0, "SET {b}gone 1;INCRBY {b}n 5;DEL {b}gone");
        (void)say(box, was_lww ? 4 : 0, "INCR {b}n");
        begin_move(box, (OrrRangeState)(i / 4));
        set_active(box, shard, !was_lww);
        run(box, 4 * SECOND);

        owner = last_move(box, 0)->state == ORR_RANGE_DONE;
        T_IN_SHARD(box, owner, "READONLY;MGET {b}gone {b}n", "OK nil 6");
        T_IN_SHARD(box, 1 - owner, "DBSIZE", "0");
        T_HAS(say(box, shard + 4, "INFO lww"), was_lww ? "lww_active:0" : "lww_active:1");
        box_free(box);
    }
}

/* Each move that lww cannot make is refused with the reason. */
static void
test_refusals(void)
{
    OrrSettings spread = raft_settings();
    Box *box = boot(2, lww_settings());

    T_HAS(order(box, 0, 1), "except with coordination: raft");
    box_free(box);

    spread.hash_slot_by = ORR_HASH_SLOT_BY_FIELD;
    box = boot(2, spread);
    T_HAS(order(box, 0, 1), "with hash-slot-by: field");
    box_free(box);

    box = boot(2, raft_settings());
    T_HAS(say(box, 0, "CLUSTER SETSLOT 1 MIGRATING %s", id_of(box, 1)), "not move key by key");
    for (size_t i = 1; i < 6; i += 2) {
        box->nodes[i].config.settings.replication = ORR_REPLICATION_ASYNC;
        restart(box, i);
        run(box, 2 * SECOND);
    }
    run(box, 3 * SECOND);
    (void)order(box, 0, 1);
    run(box, SECOND);
    T_HAS(last_move(box, 0)->message, "Only the source runs replication lww");
    box_free(box);
}

static void
test_a_drained_member_lists_no_moved_key(void)
{
    OrrSettings settings = raft_settings();
    Box *box = box_new(2, 0, &settings);

    box_boot_all(box);
    box_run(box, 6 * SECOND);
    T_STR_EQ(say(box, 0, "SET {b}k v"), "OK");
    (void)say(box, 0, "CLUSTER MIGRATESLOTS SLOTSRANGE 0 8191 NODE %s", id_of(box, 1));
    box_run(box, SECOND / 5);
    (void)say(box, 1, "CLUSTER FORGET %s", id_of(box, 0));
    box_run(box, SECOND);

    T_TRUE(box_traced(box, "forgotten"));
    T_STR_EQ(box_command(box, 0, "CLUSTER LEDGER"), "*0\r\n");
    T_STR_EQ(say(box, 1, "GET {b}k"), "v");
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_a_drained_member_lists_no_moved_key),
    TEST(test_a_move_waits_for_a_member),
    TEST(test_a_forgotten_member_is_not_awaited),
    TEST(test_the_copy_of_a_failed_move_is_a_late_write),
    TEST(test_a_slot_moves_back),
    TEST(test_a_member_remembers_its_stop),
    TEST(test_a_member_waits_for_the_new_owner),
    TEST(test_a_wiped_member_waits_for_the_log),
    TEST(test_a_restart_voids_the_stop),
    TEST(test_the_target_has_synced_everywhere),
    TEST(test_the_target_needs_all_members),
    TEST(test_the_target_names_a_member_behind_a_cut),
    TEST(test_a_late_renewal_keeps_the_hash),
    TEST(test_renewals_do_not_repeat_large_keys),
    TEST(test_evicted_keys_do_not_stay_behind),
    TEST(test_late_writes_merge_before_the_move),
    TEST(test_a_moved_counter_still_counts),
    TEST(test_a_token_outlasts_the_move),
    TEST(test_an_open_transaction_is_stopped),
    TEST(test_a_replica_that_missed_a_move_takes_no_writes),
    TEST(test_a_change_of_replication_in_mid_move),
    TEST(test_refusals),
};

T_MAIN("lww_moves", TESTS)
