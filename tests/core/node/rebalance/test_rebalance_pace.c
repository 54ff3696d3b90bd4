/* A plan that a cluster keeps obeys its limits, its clients and its hours. */
#include "rebalance_rig.h"

/* The rate and the limit of concurrent slots hold for all sources together. */
static void
test_limits_are_shared(void)
{
    Box *box = rig();
    uint32_t most = 0;

    T_STR_EQ(order(box, 1, "START" SLOW SOME " MOVE 15000 15999 @2 @1"), ":1\r\n");
    T_STR_EQ(end_at(box, 1, 30), "done");
    T_TRUE(ABS(plan_at(box, 1).running_ms - INT64_C(2000) * ORR_PACE_SLOT_KEYS) < 2000);

    T_STR_EQ(order(box, 1,
                   "START STRATEGY immediate CONCURRENT 1 MOVE 1000 1009 @0 @1 MOVE 16000 "
                   "16009 @2 @1"),
             ":2\r\n");
    for (int i = 0; i < 3000; i++) {
        box_run(box, MS);
        most = MAX(most, orr_node_range_totals(box->nodes[1].node).imports_running);
    }
    T_EQ(most, 1);
    T_STR_EQ(end_at(box, 1, 0), "done");
    box_free(box);
}

/* Source and target measure this for some seconds. Returns the source's level. */
static uint32_t
measure(Box *box, int seconds, OrrTime source_us, OrrTime target_us, uint32_t load_ppm)
{
    for (int i = 0; i < 2 * seconds; i++) {
        OrrEvent event = {
            .type = ORR_EVENT_MEASURED,
            .measured = {(i % 2 == 0 ? source_us : target_us) * ORR_NS_PER_US, load_ppm}};

        T_EQ(box_event(box, (size_t)i % 2, &event), ORR_OK);
        box_run(box, S / 2);
    }
    return plan_at(box, 0).level;
}

/* Moves slow down when clients of either side wait a fifth longer than before, and speed up
 * faster on idle nodes than on busy ones. */
static void
test_pace_follows_clients(void)
{
    Box *box = rig();
    uint32_t level = 0;

    (void)measure(box, 8, 1000, 1000, 0);
    T_STR_EQ(order(box, 2, "START KEYS-PER-SECOND 500 MOVE 0 5000 @0 @1"), ":1\r\n");
    level = measure(box, 8, 1190, 1190, 900000);
    T_TRUE(level > ORR_PACE_FIRST_STEP && level <= ORR_PACE_FIRST_STEP + 12);
    T_EQ(measure(box, 20, 1190, 1190, 100000), ORR_PACE_STEPS);
    T_TRUE(measure(box, 4, 1210, 1000, 100000) <= ORR_PACE_STEPS / 4);
    T_EQ(measure(box, 20, 1000, 1000, 100000), ORR_PACE_STEPS);
    T_TRUE(measure(box, 5, 1000, 1210, 100000) <= ORR_PACE_STEPS / 4);
    T_EQ(plan_at(box, 5).p99_ns, 1210 * ORR_NS_PER_US);

    T_STR_EQ(order(box, 2, "PACE STRATEGY gradual KEYS-PER-SECOND 500 P99 500"), "+OK\r\n");
    T_EQ(measure(box, 20, 1000, 1000, 100000), 1);
    box_free(box);
}

/* Slots move only in the window, here one across midnight of a zone whose offset changes. */
static void
test_window(void)
{
    Box *box = rig();
    int64_t now_s = box_now(box, 0).wall_ms / 1000;
    int64_t offset_s = 86400 - 90 - now_s % 86400; /* it is 23:58:30 there */
    uint32_t done = 0;

    T_STR_EQ(order(box, 2,
                   "START STRATEGY off-peak KEYS-PER-SECOND 40 P99 0 WINDOW 23:59-00:01 "
                   "UTC-OFFSET %" G_GINT64_FORMAT " OFFSET-CHANGE %" G_GINT64_FORMAT
                   " %" G_GINT64_FORMAT SOME,
                   offset_s, now_s + 240, offset_s - 220),
             ":1\r\n");
    box_run(box, 28 * S);
    T_EQ(plan_at(box, 2).slots_done, 0);
    T_EQ(plan_at(box, 2).waiting, ORR_REBALANCE_FOR_WINDOW);
    T_EQ(plan_at(box, 2).stalled_ms, 0);
    box_run(box, 126 * S);
    done = plan_at(box, 2).slots_done;
    T_TRUE(done > 550 && done < 650);
    box_run(box, 90 * S);
    T_EQ(plan_at(box, 2).slots_done, done);
    T_STR_EQ(end_at(box, 2, 100), "done");
    box_free(box);
}

/* A plan waits for the hour in which clients were quiet, also after a failover. */
static void
test_quiet_hours(void)
{
    OrrSettings settings = orr_settings_default();
    Box *box = NULL;

    settings.node_timeout_ns = 300 * S; /* few probes in a whole day */
    box = box_new(3, 1, &settings);
    box_boot_all(box);
    box_run(box, (2 * HOUR_MS - box_now(box, 0).wall_ms % HOUR_MS) * MS + 1800 * S);
    T_STR_EQ(order(box, 2, "START STRATEGY off-peak QUIET-HOURS 1" SOME), ":1\r\n");
    box_run(box, 2 * S);
    T_EQ(plan_at(box, 2).waiting, ORR_REBALANCE_FOR_LEARNING);
    T_STR_EQ(order(box, 2, "ABORT"), "+OK\r\n");
    for (int hour = 0; hour < 24; hour++) {
        for (int i = 0; i < 20 && hour != 1; i++) {
            (void)ask(box, 0, "GET b");
        }
        box_run(box, 3600 * S);
    }
    T_STR_EQ(ask(box, 3, "CLUSTER FAILOVER"), "+OK\r\n");
    box_run(box, 1700 * S);

    T_EQ(box_owner(box, 0), 3);
    T_STR_EQ(order(box, 2, "START STRATEGY off-peak QUIET-HOURS 1" SOME), ":2\r\n");
    box_run(box, 80 * S);
    T_EQ(plan_at(box, 2).waiting, ORR_REBALANCE_FOR_WINDOW);
    T_EQ(plan_at(box, 2).slots_done, 0);
    T_STR_EQ(end_at(box, 2, 40), "done");
    box_free(box);
}

static const Test tests[] = {
    TEST(test_limits_are_shared),
    TEST(test_pace_follows_clients),
    TEST(test_window),
    TEST(test_quiet_hours),
};

T_MAIN("pace of a plan", tests)
