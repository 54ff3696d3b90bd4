/* The plan that a cluster keeps survives failures, and obeys its operators. */
#include "rebalance_rig.h"

/* One command to any node empties a shard, and a second one fills it again. */
static void
test_drain_and_fill(void)
{
    Box *box = filled();
    uint64_t keys = box_view(box, 2).key_count;

    T_BEGINS(order(box, 4, "PLAN DRAIN @2"), "*2\r\n*4\r\n");
    T_STR_EQ(order(box, 4, "START"), ":0\r\n");
    T_STR_EQ(order(box, 4, "START STRATEGY immediate DRAIN @2"), ":1\r\n");
    T_STR_EQ(end_at(box, 4, 5), "done");
    T_EQ(slots_of(box, 0), 8192);
    T_EQ(slots_of(box, 1), 8192);
    T_EQ(plan_at(box, 4).keys, keys);

    T_STR_EQ(order(box, 2, "START WEIGHT @2 2"), ":2\r\n");
    T_STR_EQ(end_at(box, 2, 30), "done");
    T_EQ(slots_of(box, 2), 8192);
    T_EQ(plan_at(box, 2).retries, 0);
    T_TRUE(strstr(ask(box, 2, "INFO cluster"), "rebalance_slots_done:8192\r\n") != NULL);
    check_keys_and_free(box);
}

/* A drained shard stays empty over restarts and other plans, until a plan names it. */
static void
test_drain_is_remembered(void)
{
    Box *box = filled();

    T_STR_EQ(order(box, 0, "START STRATEGY immediate DRAIN @2"), ":1\r\n");
    T_STR_EQ(end_at(box, 0, 5), "done");
    box_run(box, 2 * S);
    T_STR_EQ(order(box, 0, "START STRATEGY immediate" SOME), ":2\r\n");
    T_STR_EQ(end_at(box, 0, 5), "done");
    box_run(box, 2 * S);
    for (size_t i = 0; i < box->count; i++) {
        box_kill(box, i);
    }
    box_boot_all(box);
    box_run(box, 10 * S);

    T_STR_EQ(order(box, 1, "START STRATEGY immediate"), ":3\r\n");
    T_STR_EQ(end_at(box, 1, 5), "done");
    T_EQ(slots_of(box, 2), 0);
    T_TRUE(strstr(ask(box, 2, "INFO cluster"), "rebalance_drained:1") != NULL);

    T_STR_EQ(order(box, 1, "START STRATEGY immediate WEIGHT @2 1"), ":4\r\n");
    T_STR_EQ(end_at(box, 1, 5), "done");
    T_EQ(slots_of(box, 2), 5461);
    T_TRUE(strstr(ask(box, 2, "INFO cluster"), "rebalance_drained:0") != NULL);
    check_keys_and_free(box);
}

/* The plan ends although the source, the target, or the node that took the command dies. */
static void
test_any_node_may_die(void)
{
    for (size_t victim = 0; victim < 3; victim++) {
        Box *box = filled();

        T_STR_EQ(order(box, 2, "START" SLOW SOME), ":1\r\n");
        box_run(box, 2 * S);
        T_EQ(plan_at(box, 5).state, ORR_REBALANCE_RUNNING);
        box_kill(box, victim);
        T_STR_EQ(end_at(box, 5, 30), "done");
        T_EQ(box_owner(box, 999), victim == 1 ? 4 : 1);
        check_keys_and_free(box);
    }
}

/* A paused plan stays paused over a restart of all nodes, and goes on with another strategy. */
static void
test_pause_survives_restart(void)
{
    Box *box = filled();
    uint32_t done = 0;

    T_STR_EQ(order(box, 0, "START" SLOW SOME), ":1\r\n");
    box_run(box, S);
    T_STR_EQ(order(box, 5, "PAUSE"), "+OK\r\n");
    box_run(box, 4 * S);
    done = plan_at(box, 2).slots_done;
    T_TRUE(done > 0 && done < 500);
    for (size_t i = 0; i < box->count; i++) {
        box_kill(box, i);
    }
    box_boot_all(box);
    T_STR_EQ(end_at(box, 2, 30), "paused");
    T_EQ(plan_at(box, 2).slots_done, done);
    T_TRUE(plan_at(box, 2).paused_ms > 30000);

    T_STR_EQ(order(box, 1, "PACE STRATEGY immediate VERSION 1"), "+OK\r\n");
    T_STR_EQ(order(box, 2, "RESUME"), "+OK\r\n");
    T_STR_EQ(end_at(box, 2, 2), "done");
    check_keys_and_free(box);
}

/* An abort finishes the slot under way or leaves it with its source, as asked. */
static void
test_abort(void)
{
    for (int back = 0; back < 2; back++) {
        Box *box = rig();

        set_keys(box, 500);
        T_STR_EQ(order(box, 2, "START KEYS-PER-SECOND 100 P99 0 MOVE 3300 3400 @0 @1"),
                 ":1\r\n");
        box_run(box, 2 * S);
        T_EQ(plan_at(box, 2).slots_moving, 1);
        T_TRUE(plan_at(box, 2).left_ms > 9000 && plan_at(box, 2).left_ms < 15000);
        T_STR_EQ(order(box, 2, "ABORT %s", back ? "ROLLBACK" : "FINISH"), "+OK\r\n");
        T_BEGINS(order(box, 2, "RESUME"), "-ERR ");
        T_STR_EQ(end_at(box, 2, 10), "aborted");
        box_run(box, 5 * S);
        T_EQ(box_owner(box, 3300), !back);
        T_EQ(box_owner(box, 3301), 0);
        T_STR_EQ(ask(box, !back, "DBSIZE"), ":500\r\n");
        T_STR_EQ(ask(box, (size_t)back, "DBSIZE"), ":0\r\n");
        T_EQ(plan_at(box, 2).retries, 0);
        box_free(box);
    }
}

/* An old request is refused, even when all slots are back where they were. */
static void
test_stale_plans_are_refused(void)
{
    Box *box = rig();
    uint64_t map = plan_at(box, 0).map;

    T_BEGINS(order(box, 0, "START VERSION 2" SOME), "-STALE ");
    T_STR_EQ(order(box, 0, "START VERSION 1" SLOW SOME), ":1\r\n");
    T_STR_EQ(order(box, 1, "START VERSION 1" SLOW SOME), ":1\r\n");
    T_BEGINS(order(box, 1, "START DRAIN @2"), "-BUSY ");
    T_STR_EQ(end_at(box, 0, 20), "done");
    T_BEGINS(order(box, 0, "START" SOME), "-STALE slot 0 ");
    T_STR_EQ(order(box, 0, "START" SLOW " MOVE 0 999 @1 @0"), ":2\r\n");
    T_BEGINS(order(box, 0, "ABORT VERSION 1"), "-STALE ");
    T_STR_EQ(end_at(box, 0, 20), "done");

    box_kill(box, 5);
    box_wipe(box, 5, false);
    box_boot(box, 5);
    box_run(box, 20 * S);
    T_BEGINS(order(box, 5, "START VERSION 1" SLOW SOME), "-STALE the latest plan");
    T_BEGINS(order(box, 5, "START MAP %" G_GUINT64_FORMAT SOME, map), "-STALE the slot map");
    box_free(box);
}

/* A source that was down while its plan was aborted moves nothing when it returns. */
static void
test_returning_source_obeys_abort(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);
    uint32_t slots = 0;

    T_STR_EQ(order(box, 2, "START" SLOW SOME), ":1\r\n");
    box_run(box, 1500 * MS);
    box_kill(box, 0);
    box_run(box, 6 * S);
    T_EQ(plan_at(box, 2).waiting, ORR_REBALANCE_FOR_SOURCE);
    T_TRUE(plan_at(box, 2).stalled_ms >= 3000);
    T_STR_EQ(order(box, 2, "ABORT"), "+OK\r\n");
    T_STR_EQ(end_at(box, 2, 30), "aborted");
    slots = slots_of(box, 1);

    box_boot(box, 0);
    box_run(box, 20 * S);
    T_STR_EQ(end_at(box, 0, 0), "aborted");
    T_EQ(slots_of(box, 1), slots);
    box_free(box);
}

/* The node with the command is cut off at each moment of a start. The plan then runs without
 * that node, or never: not even when the node returns with it minutes later. */
static void
test_start_is_cut_at_any_moment(void)
{
    int ran = 0;
    int refused = 0;

    for (OrrTime at = 0; at < 9 * MS; at += MS / 2) {
        Box *box = rig();
        bool promised = false;
        int owner = 0;

        send_order(box, 5, "START STRATEGY immediate" SOME);
        box_run(box, at);
        isolate(box, 5);
        box_run(box, 60 * S);
        promised = box->reply->str[0] == ':';
        owner = box_owner(box, 999);
        T_TRUE(promised ? owner == 1 : box->reply->str[0] == '-');
        box_heal(box);
        box_run(box, 15 * S);
        T_EQ(box_owner(box, 999), owner);
        T_EQ(plan_at(box, 5).state, plan_at(box, 0).state);
        T_TRUE(!orr_rebalance_is_active(plan_at(box, 0).state));
        ran += owner == 1 && !promised;
        refused += plan_at(box, 0).state == ORR_REBALANCE_FAILED;
        box_free(box);
    }
    T_TRUE(ran > 0 && refused > 0);
}

/* Of two plans that are submitted at the same time, exactly one runs. */
static void
test_one_of_two_plans_wins(void)
{
    for (OrrTime gap = 0; gap < 10 * MS; gap += MS) {
        Box *box = rig();

        send_order(box, 0, "START VERSION 1 STRATEGY immediate MOVE 0 9 @0 @1");
        box_run(box, gap);
        send_order(box, 2, "START VERSION 1 STRATEGY immediate MOVE 16000 16009 @2 @1");
        box_run(box, 6 * S);
        T_EQ((box_owner(box, 0) == 1) + (box_owner(box, 16000) == 1), 1);
        T_STR_EQ(end_at(box, 3, 0), "done");
        box_free(box);
    }
}

/* A source tries a dead target less and less often, serves other targets meanwhile, and
 * finishes when the target is back. */
static void
test_target_gone(void)
{
    Box *box = rig_with(ORR_HASH_SLOT_BY_KEY, 0);
    g_autofree char *line =
        line_of(box, "START STRATEGY immediate MOVE 0 9 @0 @1 MOVE 10 29 @0 @2");
    OrrRebalanceView view;

    box_kill(box, 1);
    box_run(box, 8 * S);
    T_STR_EQ(ask(box, 2, line), ":1\r\n");
    box_run(box, 30 * S);
    view = plan_at(box, 2);
    T_EQ(view.slots_done, 20);
    T_EQ(view.waiting, ORR_REBALANCE_FOR_RETRY);
    T_TRUE(view.retries >= 6 && view.retries <= 13 && view.last_reason[0] != '\0');
    T_EQ(view.failures[ORR_REBALANCE_TARGET_GONE], view.retries);

    box_boot(box, 1);
    T_STR_EQ(end_at(box, 2, 30), "done");
    box_free(box);
}

/* A plan fails, with the class of its failures, if a target stays full or a slot stays in
 * another move. */
static void
test_giving_up(void)
{
    Box *box = rig();
    OrrSettings full = box->nodes[1].config.settings;

    set_keys(box, 50);
    open_slot(box);
    T_STR_EQ(order(box, 2, "START RETRIES 1 MOVE 3298 3300 @0 @2"), ":1\r\n");
    T_STR_EQ(end_at(box, 2, 10), "failed");
    T_EQ(plan_at(box, 2).slots_done, 2);
    T_EQ(plan_at(box, 2).failures[ORR_REBALANCE_CONFLICT], 2);
    T_STR_EQ(setslot(box, TARGET, "STABLE", -1), "+OK\r\n");
    T_STR_EQ(setslot(box, SOURCE, "STABLE", -1), "+OK\r\n");

    full.maxmemory = 1;
    T_EQ(box_event(box, 1, &(OrrEvent){.type = ORR_EVENT_SETTINGS, .settings = &full}), ORR_OK);
    T_STR_EQ(order(box, 2, "START RETRIES 2 MOVE 3300 3300 @0 @1"), ":2\r\n");
    T_STR_EQ(end_at(box, 2, 10), "failed");
    T_EQ(plan_at(box, 2).slots_given_up, 1);
    T_EQ(plan_at(box, 2).failures[ORR_REBALANCE_TARGET_FULL], 3);
    T_STR_EQ(ask(box, 0, "DBSIZE"), ":50\r\n");
    box_free(box);
}

/* A wrong command gets an error that names the option, and changes nothing. */
static void
test_wrong_commands(void)
{
    static const char *const cases[][2] = {
        {"GO", "-ERR the action must be"},
        {"PAUSE", "-ERR no plan is under way"},
        {"PAUSE ROLLBACK", "-ERR this action has no option 'ROLLBACK'"},
        {"PACE CONCURRENT 3", "-ERR PACE needs STRATEGY"},
        {"START CONCURRENT 0", "-ERR CONCURRENT needs a number from 1 to 16384"},
        {"START P99 -1", "-ERR P99 needs a number"},
        {"START STRATEGY quick", "-ERR STRATEGY needs"},
        {"START STRATEGY off-peak", "-ERR STRATEGY off-peak needs"},
        {"START WINDOW 01:00-02:00", "-ERR WINDOW needs STRATEGY off-peak"},
        {"START WINDOW \"\"", "-ERR WINDOW is written as"},
        {"START OFFSET-CHANGE 5 0 OFFSET-CHANGE 5 0",
         "-ERR OFFSET-CHANGE needs a number from 6"},
        {"START MOVE 0 1 @0", "-ERR MOVE needs 4 values"},
        {"START MOVE 2 1 @0 @1", "-ERR MOVE needs a number from 2"},
        {"START MOVE 0 1 @0 @3", "-ERR MOVE needs two different shards"},
        {"START MOVE 0 1 @0 x", "-ERR Unknown node x"},
        {"START MOVE 7 7 @0 @2" SOME, "-ERR MOVE names slot 7 twice"},
        {"START DRAIN @2" SOME, "-ERR MOVE cannot be combined"},
        {"START DRAIN @0 DRAIN @1 DRAIN @2", "-ERR no shard is left"},
    };
    Box *box = rig();

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        T_BEGINS(order(box, 0, "%s", cases[i][0]), cases[i][1]);
    }
    T_STR_EQ(end_at(box, 0, 0), "none");
    box_free(box);
}

/* A node that is reset forgets the plan of its former cluster, also on disk. */
static void
test_reset_forgets(void)
{
    Box *box = rig();

    T_STR_EQ(order(box, 5, "START" SLOW SOME), ":1\r\n");
    isolate(box, 5);
    T_STR_EQ(ask(box, 5, "CLUSTER RESET HARD"), "+OK\r\n");
    box_run(box, S);
    T_STR_EQ(end_at(box, 5, 0), "none");
    box_kill(box, 5);
    box_boot(box, 5);
    T_STR_EQ(end_at(box, 5, 0), "none");
    box_free(box);
}

/* A plan that a peer sends cut short is ignored, and one with any byte changed harms no data.
 */
static void
test_damaged_plans(void)
{
    Box *box = filled();
    OrrNode *node = box->nodes[0].node;
    g_autoptr(GByteArray) good = g_byte_array_new();
    guint taken = 0;

    T_STR_EQ(order(box, 0,
                   "START STRATEGY off-peak WINDOW mon/00:00-24:00 WINDOW 00:00-24:00 "
                   "OFFSET-CHANGE 9 60" SLOW SOME),
             ":1\r\n");
    orr_kept_plan_encode(node->rebalance->plan, good);
    for (guint i = 2 * sizeof(uint64_t); i < 2 * good->len; i++) {
        g_autofree uint8_t *bytes = g_memdup2(good->data, good->len);
        OrrKeptPlan *plan = NULL;

        T_TRUE(orr_kept_plan_decode(orr_bytes(bytes, i / 2)) == NULL);
        bytes[i / 2] ^= i % 2 == 0 ? 0x01 : 0xff;
        plan = orr_kept_plan_decode(orr_bytes(bytes, good->len));
        if (plan != NULL) {
            OrrMapChange news = {
                .type = ORR_MAP_PLAN, .origin = ORR_MAP_STORED, .plan.kept = plan};

            plan->stamp = node->context.plan_stamp + 1;
            T_EQ(orr_map_hear(node, &news, NULL), ORR_MERGE_CHANGED);
            orr_kept_plan_free(plan);
            T_BEGINS(order(box, 0, "STATUS"), "*");
            box_run(box, 5 * MS);
            taken++;
        }
    }
    T_TRUE(taken > 0 && taken < 2 * good->len - 50);
    T_STR_EQ(order(box, 0, "ABORT"), "+OK\r\n");
    T_STR_EQ(end_at(box, 0, 30), "aborted");
    check_keys_and_free(box);
}

/* In a cache, the slots of a dead node even out the small shards; a large one gets none. */
static void
test_cache_hands_out_evenly(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = NULL;

    settings.replication = ORR_REPLICATION_CACHE;
    settings.node_timeout_ns = 5 * S;
    box = box_new(4, 0, &settings);
    box_boot_all(box);
    box_run(box, 10 * S);
    T_STR_EQ(order(box, 0, "START STRATEGY immediate WEIGHT @0 10 WEIGHT @1 2 WEIGHT @3 3"),
             ":1\r\n");
    T_STR_EQ(end_at(box, 0, 10), "done");

    box_kill(box, 3);
    box_run(box, 30 * S);
    T_EQ(slots_of(box, 0), 10240);
    T_EQ(slots_of(box, 1), 3072);
    T_EQ(slots_of(box, 2), 3072);
    box_free(box);
}

static void
test_a_plan_fails_when_its_source_is_forgotten(void)
{
    Box *box = filled();

    T_STR_EQ(order(box, 0, "START" SLOW SOME), ":1\r\n");
    box_run(box, S);
    box_kill(box, SOURCE_REPLICA);
    box_kill(box, SOURCE);
    T_STR_EQ(end_at(box, 1, 30), "running");
    for (size_t i = SOURCE; i <= SOURCE_REPLICA; i += SOURCE_REPLICA) {
        char line[64] = "CLUSTER FORGET ";

        orr_id_format(&box->nodes[i].config.id, line + strlen(line));
        T_STR_EQ(ask(box, 1, line), "+OK\r\n");
    }

    T_STR_EQ(end_at(box, 1, 30), "failed");
    T_STR_EQ(plan_at(box, 1).last_reason, "all nodes of a source were forgotten");
    box_free(box);
}

/* The first batch is larger than all the memory of the target. */
static void
test_batches_shrink_for_a_small_target(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = rig_of(&settings, 0);

    for (int i = 0; i < KEYS; i++) {
        T_STR_EQ(on_key(box, "SETRANGE", i, " 99999 v"), ":100000\r\n");
    }
    settings.maxmemory_policy = ORR_EVICTION_ALLKEYS_LRU;
    settings.maxmemory = 2u << 20;
    T_EQ(box_event(box, 1, &(OrrEvent){.type = ORR_EVENT_SETTINGS, .settings = &settings}),
         ORR_OK);
    T_STR_EQ(order(box, 0, "START STRATEGY immediate MOVE 0 3999 @0 @1"), ":1\r\n");

    T_STR_EQ(end_at(box, 0, 30), "done");
    T_TRUE(plan_at(box, 0).failures[ORR_REBALANCE_TARGET_FULL] > 0);
    box_free(box);
}

static void
test_a_cache_gets_back_slots_of_many_versions(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = NULL;
    uint32_t slots;

    settings.replication = ORR_REPLICATION_CACHE;
    box = rig_of(&settings, 0);
    for (unsigned slot = 0; slot < 1100; slot++) {
        char line[100];

        orr_id_format(&box->nodes[1].config.id,
                      line + sprintf(line, "CLUSTER SETSLOT %u NODE ", slot));
        T_STR_EQ(ask(box, 0, line), "+OK\r\n");
    }
    box_run(box, 5 * S);
    slots = slots_of(box, 1);
    box_kill(box, 1);
    box_run(box, 30 * S);
    box_boot(box, 1);
    box_run(box, 60 * S);

    T_EQ(slots, 5461 + 1100);
    T_EQ(slots_of(box, 1), slots);
    box_free(box);
}

static const Test tests[] = {
    TEST(test_a_cache_gets_back_slots_of_many_versions),
    TEST(test_batches_shrink_for_a_small_target),
    TEST(test_a_plan_fails_when_its_source_is_forgotten),
    TEST(test_drain_and_fill),
    TEST(test_drain_is_remembered),
    TEST(test_any_node_may_die),
    TEST(test_pause_survives_restart),
    TEST(test_abort),
    TEST(test_stale_plans_are_refused),
    TEST(test_returning_source_obeys_abort),
    TEST(test_start_is_cut_at_any_moment),
    TEST(test_one_of_two_plans_wins),
    TEST(test_target_gone),
    TEST(test_giving_up),
    TEST(test_wrong_commands),
    TEST(test_reset_forgets),
    TEST(test_damaged_plans),
    TEST(test_cache_hands_out_evenly),
};

T_MAIN("rebalance", tests)
