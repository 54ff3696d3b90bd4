/* The health machine on a cluster of three shards, whose samples the tests write. */
#include <glib.h>
#include <orrery/health.h>

#include "check.h"

#define NODES 6u /* node n + 3 is the replica of node n */

typedef struct Rig {
    OrrHealth *health;
    OrrHealthMember members[NODES];
    OrrHealthSample samples[NODES];
    bool down[NODES];
    int64_t round;
    GString *notices;
} Rig;

/* Changes the samples of a round in which each node has had its usual load. */
typedef void (*Fault)(Rig *rig);

static void
play(Rig *rig, unsigned rounds, Fault fault)
{
    for (unsigned round = 0; round < rounds; round++) {
        for (unsigned i = 0; i < NODES; i++) {
            OrrHealthSample *old = &rig->samples[i];
            OrrHealthSample sample = {.round_trip_us = 300, .run = old->run, .replica = i >= 3};

            memcpy(sample.durations, old->durations, sizeof sample.durations);
            sample.durations[4] += 1000;
            sample.commands = old->commands + 1000;
            sample.hits = old->hits + 900;
            sample.misses = old->misses + 100;
            sample.moved = old->moved;
            sample.refusals = old->refusals;
            sample.offset = (uint64_t)rig->round * 100;
            sample.connections = 50;
            sample.memory_bytes = 100 << 20;
            *old = sample;
            rig->down[i] = false;
            rig->members[i].suspected = false;
        }
        if (fault != NULL) {
            fault(rig);
        }
        rig->round++;
        T_EQ(orr_health_set_members(rig->health, rig->members, NODES), ORR_OK);
        for (unsigned i = 0; i < NODES; i++) {
            T_EQ(rig->down[i] ? orr_health_add_miss(rig->health, &rig->members[i].id, "refused")
                              : orr_health_add_sample(rig->health, rig->round * ORR_NS_PER_S,
                                                      &rig->members[i].id, &rig->samples[i]),
                 ORR_OK);
        }
        orr_health_judge(rig->health, rig->round * 1000);
        for (size_t i = 0; orr_health_notice(rig->health, i) != NULL; i++) {
            const OrrNotice *notice = orr_health_notice(rig->health, i);

            g_string_append_printf(rig->notices, "%s %u %s %s%s;",
                                   orr_notice_name(notice->kind), (unsigned)notice->alert.id,
                                   orr_severity_name(notice->alert.severity),
                                   orr_anomaly_name(notice->alert.cause.kind),
                                   notice->alert.silenced ? " silently" : "");
        }
    }
}

static Rig
rig_new(unsigned quiet_rounds)
{
    Rig rig = {.health = orr_health_new(&(OrrHealthSettings){.remind_rounds = 3600}),
               .notices = g_string_new("")};

    for (unsigned i = 0; i < NODES; i++) {
        OrrHealthMember *member = &rig.members[i];

        (void)g_snprintf(member->name, sizeof member->name, "host%u:6379", i);
        member->id = orr_id_of_name(orr_bytes_of_string(member->name));
        member->primary = i >= 3 ? rig.members[i - 3].id : ORR_ID_NONE;
        member->slots = i >= 3 ? 0 : 5461u + (i == 0);
    }
    play(&rig, quiet_rounds, NULL);
    return rig;
}

static void
rig_free(Rig *rig)
{
    orr_health_free(rig->health);
    g_string_free(rig->notices, TRUE);
}

#define T_NOTICES(rig, expected)                                                               \
    (T_STR_EQ((rig).notices->str, expected), g_string_truncate((rig).notices, 0))

/* clang-format off */
static void primary_down(Rig *rig) { rig->down[0] = true; }
static void replica_down(Rig *rig) { rig->down[3] = true; }
static void two_replicas_down(Rig *rig) { rig->down[3] = rig->down[4] = true; }
static void all_replicas_down(Rig *rig) { two_replicas_down(rig); rig->down[5] = true; }
static void restarts(Rig *rig) { rig->samples[0].run = 7; }
static void is_cut_off(Rig *rig) { rig->members[0].suspected = true; }
static void is_promoted(Rig *rig) { rig->samples[3].replica = false; }
static void takes_over(Rig *rig) { is_promoted(rig); rig->down[0] = rig->round == 700; }
static void has_no_leader(Rig *rig) { strcpy(rig->samples[0].raft.waits_for, "votes"); }
static void refuses(Rig *rig) { rig->samples[0].refusals += 5; }
static void lags(Rig *rig) { rig->samples[3].offset = 1; }
static void is_hot(Rig *rig) { rig->samples[0].commands += 4000; }
static void is_slow(Rig *rig) { rig->samples[0].durations[12] += 100; }
static void is_far(Rig *rig) { rig->samples[0].round_trip_us = 20000; }
static void answers_late(Rig *rig) { rig->samples[0].round_trip_us = 1100000; }
static void idles(Rig *rig) { rig->samples[0].commands -= 1000; }
static void idles_and_is_far(Rig *rig) { idles(rig); rig->samples[0].round_trip_us = 200000; }
static void stalls(Rig *rig) { rig->samples[0].round_trip_us = 400000; rig->samples[0].commands -= 900; }
static void replica_down_and_stalls(Rig *rig) { replica_down(rig); stalls(rig); }
static void is_often_far(Rig *rig) { if (rig->round % 4 != 0) { is_far(rig); } }
static void grows(Rig *rig) { rig->samples[0].memory_bytes *= 4; }
static void is_full(Rig *rig) { rig->samples[0].memory_max_bytes = 105 << 20; }
static void is_full_cache(Rig *rig) { is_full(rig); rig->samples[0].evicts = true; }
static void is_crowded(Rig *rig) { rig->samples[0].connections = 400; }
static void misses(Rig *rig) { rig->samples[0].misses += 800; }
static void has_lost_data(Rig *rig) { rig->samples[0].lost_bytes = 1; }
static void restarts_empty(Rig *rig) { restarts(rig); has_lost_data(rig); }
static void keeps_open(Rig *rig) { rig->samples[0].open_slots = 1; }
static void moves_on(Rig *rig) { keeps_open(rig); rig->samples[0].open_slot = (uint16_t)rig->round; }
static void redirects(Rig *rig) { rig->samples[0].moved += 300; }
static void all_are_busy(Rig *rig) { for (unsigned i = 0; i < NODES; i++) { rig->samples[i].commands += 4000; } }
static void grows_and_other_down(Rig *rig) { grows(rig); rig->down[4] = true; }
static void is_witness(Rig *rig) { rig->samples[3].link_down = true; }
/* clang-format on */

/* Each fault raises one alert of its kind, which recovers when the fault has ended. */
static void
test_each_fault_is_one_alert(void)
{
    static const struct {
        Fault fault;
        const char *alert;
    } rows[] = {
        {primary_down, "critical node-down"},
        {replica_down, "warning node-down"},
        {restarts, "warning restart"},
        {is_cut_off, "warning partition"},
        {takes_over, "warning failover"},
        {has_no_leader, "warning no-leader"},
        {has_lost_data, "critical data-loss"},
        {refuses, "critical refusals"},
        {lags, "warning lag"},
        {is_hot, "warning hot-slot"},
        {is_slow, "warning latency"},
        {is_far, "warning latency"},
        {is_often_far, "warning latency"},
        {grows, "warning memory"},
        {is_full, "warning memory"},
        {is_crowded, "warning connections"},
        {misses, "warning hit-rate"},
        {keeps_open, "warning stuck-move"},
        {redirects, "warning many-moved"},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        g_autofree char *expected =
            g_strdup_printf("firing 1 %s;recovered 1 %s;", rows[i].alert, rows[i].alert);
        Rig rig = rig_new(700);

        play(&rig, 100, rows[i].fault);
        play(&rig, 30, NULL);
        T_NOTICES(rig, expected);
        rig_free(&rig);
    }
}

/* More load on all nodes, a full cache, a move that goes on, a planned failover and a short
 * spike are no faults. */
static void
test_normal_life_raises_nothing(void)
{
    Rig rig = rig_new(700);

    play(&rig, 100, all_are_busy);
    play(&rig, 100, is_full_cache);
    play(&rig, 100, moves_on);
    play(&rig, 100, is_promoted);
    play(&rig, 4, is_slow);
    play(&rig, 1, primary_down);
    play(&rig, 30, idles);
    play(&rig, 1, idles_and_is_far);
    play(&rig, 30, NULL);
    T_NOTICES(rig, "");
    rig_free(&rig);
}

/* A witness calls itself a replica without a link, but it has no primary to follow. */
static void
test_a_witness_does_not_lag(void)
{
    Rig rig = rig_new(20);

    rig.members[1].slots += rig.members[0].slots;
    rig.members[0].slots = 0;
    rig.members[3].primary = ORR_ID_NONE;
    play(&rig, 20, is_witness);
    T_NOTICES(rig, "");

    rig.members[3].primary = rig.members[1].id;
    play(&rig, 20, is_witness);
    T_NOTICES(rig, "firing 1 warning lag;");
    rig_free(&rig);
}

/* A node that has always had more than its peers is no news. */
static void
test_a_node_is_compared_with_its_past(void)
{
    Rig rig = rig_new(0);

    play(&rig, 100, is_hot);
    T_NOTICES(rig, "");
    rig_free(&rig);
}

/* An hour of slowness does not become normal. Reminders come until somebody acknowledges. */
static void
test_the_baseline_is_frozen(void)
{
    Rig rig = rig_new(20);

    play(&rig, 3700, is_slow);
    T_NOTICES(rig, "firing 1 warning latency;reminder 1 warning latency;");
    T_EQ(orr_health_node(rig.health, 0)->baseline.milli[ORR_FIGURE_P99_US], 16000);
    T_EQ(orr_health_figure(rig.health, ORR_FIGURE_P50_US), 16);
    T_EQ(orr_health_figure(rig.health, ORR_FIGURE_P99_US), 4096);
    T_EQ(orr_health_figure(rig.health, ORR_FIGURE_OPS), 3000);

    T_EQ(orr_health_acknowledge(rig.health, 2), ORR_NOT_FOUND);
    T_EQ(orr_health_acknowledge(rig.health, 1), ORR_OK);
    play(&rig, 3700, is_slow);
    T_NOTICES(rig, "acknowledged 1 warning latency;");
    rig_free(&rig);
}

/* An acknowledgement ends when the alert gets worse. The alert names the newest node that is
 * still down, its first cause, and slots without a server while there are any. */
static void
test_a_worse_alert_is_told_again(void)
{
    Rig rig = rig_new(20);

    play(&rig, 5, replica_down);
    T_EQ(orr_health_acknowledge(rig.health, 1), ORR_OK);
    play(&rig, 5, two_replicas_down);
    T_NOTICES(rig, "firing 1 warning node-down;acknowledged 1 warning node-down;"
                   "worse 1 warning node-down;");
    T_FALSE(orr_health_alert(rig.health, 0)->acknowledged);
    T_STR_EQ(orr_health_alert(rig.health, 0)->cause.node, "host4:6379");
    T_STR_EQ(orr_health_alert(rig.health, 0)->first.node, "host3:6379");
    T_EQ(orr_health_alert(rig.health, 0)->impact.severity, ORR_SEVERITY_OK);
    play(&rig, 3, primary_down);
    T_EQ(orr_health_alert(rig.health, 0)->impact.kind, ORR_ANOMALY_SLOTS_UNSERVED);
    play(&rig, 20, replica_down);
    T_STR_EQ(orr_health_alert(rig.health, 0)->cause.node, "host3:6379");
    T_EQ(orr_health_alert(rig.health, 0)->impact.severity, ORR_SEVERITY_OK);
    rig_free(&rig);
}

/* Trouble in another shard, minutes later, is another alert. */
static void
test_unrelated_faults_are_two_alerts(void)
{
    Rig rig = rig_new(20);

    play(&rig, 200, grows);
    play(&rig, 20, grows_and_other_down);
    T_NOTICES(rig, "firing 1 warning memory;firing 2 warning node-down;");
    rig_free(&rig);
}

/* From its fourth outage on, a node that comes and goes is one alert. */
static void
test_flapping(void)
{
    Rig rig = rig_new(20);

    for (unsigned i = 0; i < 9; i++) {
        play(&rig, 3, replica_down);
        play(&rig, 40, NULL);
    }
    T_EQ(orr_health_alert(rig.health, 0)->id, 4);
    T_EQ(orr_health_anomaly(rig.health, 0)->kind, ORR_ANOMALY_FLAPPING);
    play(&rig, 600, NULL);
    T_TRUE(orr_health_alert(rig.health, 0) == NULL);
    rig_free(&rig);
}

/* One late answer of a node that does its usual work is no fault, but the second one is. */
static void
test_one_late_answer_raises_nothing(void)
{
    Rig rig = rig_new(700);

    play(&rig, 1, answers_late);
    play(&rig, 700, NULL);
    play(&rig, 1, answers_late);
    play(&rig, 100, NULL);
    T_NOTICES(rig, "");

    play(&rig, 1, answers_late);
    T_NOTICES(rig, "firing 1 warning latency;");
    rig_free(&rig);
}

/* A stall shows in the work that is missing, also if the question has met only its end. Each
 * further stall is told in the open alert, and the fourth makes it worse. */
static void
test_each_stall_counts(void)
{
    Rig rig = rig_new(700);

    for (unsigned i = 1; i <= 3; i++) {
        play(&rig, 1, stalls);
        play(&rig, 4, NULL);
        T_REQUIRE(orr_health_alert(rig.health, 0) != NULL);
        T_EQ(orr_health_alert(rig.health, 0)->anomalies, i);
    }
    T_NOTICES(rig,
              "firing 1 warning latency;updated 1 warning latency;updated 1 warning latency;");

    play(&rig, 1, stalls);
    play(&rig, 1, NULL);
    T_NOTICES(rig, "updated 1 warning latency;worse 1 warning flapping;");
    rig_free(&rig);
}

/* A further fault in an open alert is told, five rounds after the last notice at the earliest.
 */
static void
test_a_fault_in_an_open_alert_is_told(void)
{
    Rig rig = rig_new(700);

    play(&rig, 3, replica_down);
    play(&rig, 1, replica_down_and_stalls);
    play(&rig, 2, replica_down);
    T_NOTICES(rig, "firing 1 warning node-down;");

    play(&rig, 1, replica_down);
    T_NOTICES(rig, "updated 1 warning node-down;");
    T_EQ(orr_health_notice(rig.health, 0)->news.kind, ORR_ANOMALY_LATENCY);
    T_STR_EQ(orr_health_notice(rig.health, 0)->news.node, "host0:6379");
    T_EQ(orr_health_notice(rig.health, 0)->news_rounds, 3);
    rig_free(&rig);
}

static void
come_and_go(Rig *rig, unsigned times)
{
    for (unsigned i = 0; i < times; i++) {
        play(rig, 3, is_cut_off);
        play(rig, 3, NULL);
    }
}

/* An anomaly that keeps returning is told twenty times, then every five minutes, and not at all
 * once somebody has acknowledged it. */
static void
test_updates_are_limited(void)
{
    Rig rig = rig_new(20);

    come_and_go(&rig, 21);
    T_EQ(g_string_replace(rig.notices, "updated 1 warning partition;", "", 0), 20);
    come_and_go(&rig, 101);
    T_EQ(g_string_replace(rig.notices, "updated 1 warning partition;", "", 0), 2);
    T_NOTICES(rig, "firing 1 warning partition;");

    T_EQ(orr_health_acknowledge(rig.health, 1), ORR_OK);
    come_and_go(&rig, 100);
    T_NOTICES(rig, "acknowledged 1 warning partition;");
    rig_free(&rig);
}

/* The silence of one node does not hide the failure of another. */
static void
test_a_silence_covers_only_its_node(void)
{
    static const char *const silences[] = {"host3:6379"};
    Rig rig = rig_new(20);

    T_EQ(orr_health_set_silences(rig.health, silences, 1), ORR_OK);
    play(&rig, 20, replica_down);
    T_NOTICES(rig, "firing 1 warning node-down silently;");
    play(&rig, 5, two_replicas_down);
    T_NOTICES(rig, "firing 1 warning node-down;");
    rig_free(&rig);
}

/* A machine that gets the alert and the baselines of its predecessor goes on without a word. */
static void
test_a_restart_keeps_the_alert(void)
{
    Rig old = rig_new(20);
    Rig rig = rig_new(0);

    play(&old, 20, is_slow);
    play(&rig, 1, is_slow);
    T_EQ(orr_health_restore_alert(rig.health, orr_health_alert(old.health, 0)), ORR_OK);
    T_EQ(orr_health_restore_alert(rig.health, orr_health_alert(old.health, 0)), ORR_EXISTS);
    T_EQ(orr_health_restore_baseline(rig.health, &rig.members[0].id,
                                     &orr_health_node(old.health, 0)->baseline),
         ORR_OK);
    play(&rig, 200, is_slow);
    T_NOTICES(rig, "");
    play(&rig, 10, NULL);
    T_NOTICES(rig, "recovered 1 warning latency;");
    rig_free(&old);
    rig_free(&rig);
}

/* A restart does not tell again of the second node of an alert, but it tells of a third. */
static void
test_a_restart_repeats_no_notice(void)
{
    Rig old = rig_new(20);
    Rig rig = rig_new(0);

    play(&old, 5, replica_down);
    play(&old, 15, two_replicas_down);
    T_EQ(orr_health_restore_anomaly(rig.health, orr_health_anomaly(old.health, 0)),
         ORR_NOT_FOUND);
    T_EQ(orr_health_restore_alert(rig.health, orr_health_alert(old.health, 0)), ORR_OK);
    for (size_t i = 0; orr_health_anomaly(old.health, i) != NULL; i++) {
        T_EQ(orr_health_restore_anomaly(rig.health, orr_health_anomaly(old.health, i)), ORR_OK);
    }

    play(&rig, 20, two_replicas_down);
    T_NOTICES(rig, "");
    T_EQ(orr_health_alert(rig.health, 0)->anomalies,
         orr_health_alert(old.health, 0)->anomalies);

    play(&rig, 5, all_replicas_down);
    T_NOTICES(rig, "worse 1 warning node-down;");
    rig_free(&old);
    rig_free(&rig);
}

/* The nodes come back after the restart of the host, or before it. */
static void
test_a_restored_alert_recovers_in_ten_rounds(void)
{
    for (unsigned down_rounds = 0; down_rounds <= 3; down_rounds += 3) {
        Rig old = rig_new(20);
        Rig rig = rig_new(0);

        play(&old, 5, replica_down);
        play(&old, 5, two_replicas_down);
        T_EQ(orr_health_restore_alert(rig.health, orr_health_alert(old.health, 0)), ORR_OK);
        play(&rig, down_rounds, two_replicas_down);
        g_string_truncate(rig.notices, 0);
        play(&rig, 9, NULL);
        T_NOTICES(rig, "");
        play(&rig, 1, NULL);
        T_NOTICES(rig, "recovered 1 warning node-down;");
        rig_free(&old);
        rig_free(&rig);
    }
}

/* The reminder is due five rounds after the node has come back. */
static void
test_no_reminder_comes_while_an_alert_recovers(void)
{
    Rig rig = rig_new(20);

    play(&rig, 3597, replica_down);
    play(&rig, 10, NULL);
    T_NOTICES(rig, "firing 1 warning node-down;recovered 1 warning node-down;");
    rig_free(&rig);
}

static void
says_anything(Rig *rig)
{
    for (unsigned i = 0; i < NODES; i++) {
        uint64_t number = rig->round % 2 == 0 ? 0 : UINT64_MAX;
        OrrHealthSample *sample = &rig->samples[i];

        memset(sample->durations, (uint8_t)number, sizeof sample->durations);
        sample->round_trip_us = number == 0 ? INT64_MIN : INT64_MAX;
        sample->commands = UINT64_MAX;
        sample->hits = sample->misses = sample->moved = sample->keys = number;
        sample->memory_bytes = sample->connections = sample->offset = number;
    }
}

/* No number that a node reports makes a figure overflow. */
static void
test_extreme_numbers(void)
{
    Rig rig = rig_new(20);

    play(&rig, 50, says_anything);
    for (OrrFigure figure = 0; figure < ORR_FIGURES; figure++) {
        T_TRUE(orr_health_figure(rig.health, figure) >= 0);
    }
    T_TRUE(orr_health_figure(rig.health, ORR_FIGURE_HIT_PPM) <= 1000000);
    rig_free(&rig);
}

static void
test_lost_data_has_its_own_alert(void)
{
    Rig rig = rig_new(700);

    play(&rig, 5, restarts_empty);
    T_NOTICES(rig, "firing 1 warning restart;firing 2 critical data-loss;");
    rig_free(&rig);
}

static const Test tests[] = {
    TEST(test_lost_data_has_its_own_alert),
    TEST(test_each_fault_is_one_alert),
    TEST(test_normal_life_raises_nothing),
    TEST(test_a_node_is_compared_with_its_past),
    TEST(test_a_witness_does_not_lag),
    TEST(test_the_baseline_is_frozen),
    TEST(test_a_worse_alert_is_told_again),
    TEST(test_unrelated_faults_are_two_alerts),
    TEST(test_flapping),
    TEST(test_one_late_answer_raises_nothing),
    TEST(test_each_stall_counts),
    TEST(test_a_fault_in_an_open_alert_is_told),
    TEST(test_updates_are_limited),
    TEST(test_a_silence_covers_only_its_node),
    TEST(test_a_restart_keeps_the_alert),
    TEST(test_a_restart_repeats_no_notice),
    TEST(test_a_restored_alert_recovers_in_ten_rounds),
    TEST(test_no_reminder_comes_while_an_alert_recovers),
    TEST(test_extreme_numbers),
};

T_MAIN("health", tests)
