/* The pace of moves: rates, feedback, and windows of local time on days when clocks change. */
#include "check.h"

#include <orrery/orrery.h>

#define S ORR_NS_PER_S
#define MS ORR_NS_PER_MS
#define NOON_S INT64_C(1767268800) /* Thursday, 2026-01-01 12:00 UTC */
#define HOUR_S INT64_C(3600)
#define SPRING_S INT64_C(1774746000) /* 2026-03-29 01:00 UTC: 02:00 becomes 03:00 in Berlin */
#define AUTUMN_S INT64_C(1792890000) /* 2026-10-25 01:00 UTC: 03:00 becomes 02:00 */

typedef struct Rig {
    OrrPace *pace;
    OrrNow now;
    OrrPaceDecision decision;
} Rig;

static OrrPaceSettings
off_peak(unsigned begin_hour, unsigned end_hour)
{
    OrrPaceSettings settings = orr_pace_settings(ORR_PACE_OFF_PEAK);

    settings.window_count = 1;
    settings.windows[0].begin_minute = (uint16_t)(begin_hour * 60);
    settings.windows[0].end_minute = (uint16_t)(end_hour * 60);
    settings.zone = (OrrPaceZone){
        .offset_s = 3600, .change_count = 2, .changes = {{SPRING_S, 7200}, {AUTUMN_S, 3600}}};
    return settings;
}

static void
step(Rig *rig, OrrPaceEvent event)
{
    T_REQUIRE(orr_pace_step(rig->pace, rig->now, &event, &rig->decision) == ORR_OK);
}

static Rig
rig_of(const OrrPaceSettings *settings)
{
    Rig rig = {.now = {1000 * S, NOON_S * 1000}};

    T_REQUIRE(orr_pace_new(settings, rig.now, &rig.pace) == ORR_OK);
    step(&rig, (OrrPaceEvent){.type = ORR_PACE_TIME});
    return rig;
}

static void
wait_ms(Rig *rig, int64_t time_ms)
{
    rig->now.mono_ns += time_ms * MS;
    rig->now.wall_ms += time_ms;
    step(rig, (OrrPaceEvent){.type = ORR_PACE_TIME});
}

/* ---- immediate */

static void
test_immediate_limits_concurrent_slots(void)
{
    OrrPaceSettings settings = orr_pace_settings(ORR_PACE_IMMEDIATE);
    OrrPaceEvent ended = {ORR_PACE_ENDED, .slots = 9};
    Rig rig = rig_of(&settings);

    T_EQ(rig.decision.slots, 8);
    step(&rig, (OrrPaceEvent){ORR_PACE_BEGAN, .slots = 8});
    T_EQ(rig.decision.slots, 0);
    T_EQ(rig.decision.reason, ORR_PACE_BUSY);
    T_EQ(orr_pace_deadline(rig.pace), ORR_NEVER);
    step(&rig, (OrrPaceEvent){ORR_PACE_SENT, .keys = 1000000, .bytes = UINT64_MAX / 4});
    T_TRUE(rig.decision.keys > 0);
    T_EQ(orr_pace_step(rig.pace, rig.now, &ended, &rig.decision), ORR_REFUSED);
    step(&rig, (OrrPaceEvent){ORR_PACE_ENDED, .slots = 3});
    T_EQ(rig.decision.slots, 3);
    orr_pace_free(rig.pace);
}

/* A request blocks the source, so its size follows the time that keys take. */
static void
test_requests_are_short(void)
{
    OrrPaceSettings settings = orr_pace_settings(ORR_PACE_IMMEDIATE);
    Rig rig = rig_of(&settings);

    T_EQ(rig.decision.keys, 10);
    step(&rig, (OrrPaceEvent){ORR_PACE_SENT, .keys = 10, .took_ns = MS});
    T_EQ(rig.decision.keys, 100); /* 10 ms, at 0.1 ms each */
    step(&rig, (OrrPaceEvent){ORR_PACE_SENT, .keys = 2, .took_ns = 10 * MS});
    T_EQ(rig.decision.keys, 2);
    step(&rig, (OrrPaceEvent){ORR_PACE_SENT, .keys = 1, .took_ns = 3 * S});
    T_EQ(rig.decision.keys, 1);
    orr_pace_free(rig.pace);
}

/* ---- gradual */

/* Sends whatever is allowed for some seconds; returns the number of keys. */
static uint64_t
send_for(Rig *rig, unsigned seconds, uint64_t key_size)
{
    OrrTime end_ns = rig->now.mono_ns + seconds * S;
    uint64_t sent = 0;

    while (rig->now.mono_ns < end_ns) {
        uint64_t keys = rig->decision.keys;

        if (keys == 0) {
            OrrTime wait_ns = orr_pace_deadline(rig->pace) - rig->now.mono_ns;

            T_REQUIRE(wait_ns > 0 && wait_ns < 3600 * S);
            wait_ms(rig, wait_ns / MS + 1);
            continue;
        }
        if (keys * key_size > rig->decision.bytes) {
            keys = rig->decision.bytes / key_size;
            keys = keys == 0 ? 1 : keys;
        }
        step(rig, (OrrPaceEvent){ORR_PACE_SENT, .keys = keys, .bytes = keys * key_size});
        sent += keys;
    }
    return sent;
}

static void
test_gradual_keeps_to_both_rates(void)
{
    OrrPaceSettings settings = orr_pace_settings(ORR_PACE_GRADUAL);
    uint64_t sent = 0;
    Rig rig;

    settings.p99_max_ns = 0; /* no feedback */
    settings.keys_per_s = 1000;
    settings.bytes_per_s = 100000;
    rig = rig_of(&settings);
    sent = send_for(&rig, 20, 1);
    T_TRUE(sent >= 19800 && sent <= 20100);
    sent = send_for(&rig, 20, 1000); /* 100 keys of 1000 bytes */
    T_TRUE(sent >= 1980 && sent <= 2020);
    sent = send_for(&rig, 100, 1000000); /* each key is worth ten seconds */
    T_TRUE(sent >= 10 && sent <= 11);
    wait_ms(&rig, 60000);
    T_EQ(rig.decision.bytes, 10000); /* time without work is not made up for */
    orr_pace_free(rig.pace);
}

static void
measure(Rig *rig, OrrTime p99_ns, uint32_t load_ppm)
{
    wait_ms(rig, 1000);
    step(rig, (OrrPaceEvent){ORR_PACE_MEASURED, .p99_ns = p99_ns, .load_ppm = load_ppm});
}

static void
test_gradual_follows_the_latency(void)
{
    OrrPaceSettings settings = orr_pace_settings(ORR_PACE_GRADUAL);
    Rig rig = rig_of(&settings);

    T_EQ(orr_pace_level(rig.pace), 8);
    T_EQ(rig.decision.slots, 1);
    measure(&rig, MS, ORR_PACE_UNKNOWN);
    T_EQ(orr_pace_level(rig.pace), 9);
    measure(&rig, MS, 100000); /* idle */
    T_EQ(orr_pace_level(rig.pace), 13);
    measure(&rig, 6 * MS, 100000);
    T_EQ(orr_pace_level(rig.pace), 6);
    /* The same second again says nothing about the new rate. */
    step(&rig, (OrrPaceEvent){ORR_PACE_MEASURED, .p99_ns = 6 * MS});
    T_EQ(orr_pace_level(rig.pace), 6);
    for (int i = 0; i < 9; i++) {
        measure(&rig, 60 * MS, ORR_PACE_UNKNOWN);
    }
    T_EQ(orr_pace_level(rig.pace), 1); /* slow, but it goes on */
    T_EQ(rig.decision.slots, 1);
    for (int i = 0; i < 99; i++) {
        measure(&rig, MS, ORR_PACE_UNKNOWN);
    }
    T_EQ(orr_pace_level(rig.pace), ORR_PACE_STEPS);
    T_EQ(rig.decision.slots, 8);
    orr_pace_free(rig.pace);
}

/* ---- off-peak */

/* True if it is open at that time; the next change must be `next_s`. */
static bool
is_open(const OrrPaceSettings *settings, int64_t wall_s, int64_t next_s)
{
    int64_t until_ms = 0;
    bool open = orr_pace_is_open(settings, wall_s * 1000 + 999, &until_ms);

    T_EQ(until_ms / 1000, next_s);
    return open;
}

static void
test_a_window_across_midnight(void)
{
    OrrPaceSettings settings = off_peak(22, 6);
    int64_t ten_s = NOON_S + 9 * HOUR_S; /* 22:00 in Berlin, 21:00 UTC */

    T_FALSE(is_open(&settings, NOON_S, ten_s));
    T_FALSE(is_open(&settings, ten_s - 1, ten_s));
    T_TRUE(is_open(&settings, ten_s, ten_s + 8 * HOUR_S));
    T_TRUE(is_open(&settings, ten_s + 2 * HOUR_S, ten_s + 8 * HOUR_S)); /* midnight */
    T_TRUE(is_open(&settings, ten_s + 8 * HOUR_S - 1, ten_s + 8 * HOUR_S));
    T_FALSE(is_open(&settings, ten_s + 8 * HOUR_S, ten_s + 24 * HOUR_S));
    settings.windows[0].days = 1 << 4; /* begins on Fridays only */
    T_FALSE(is_open(&settings, ten_s, ten_s + 24 * HOUR_S));
    T_TRUE(is_open(&settings, ten_s + 27 * HOUR_S, ten_s + 32 * HOUR_S)); /* Saturday, 01:00 */
    T_FALSE(is_open(&settings, ten_s + 32 * HOUR_S, ten_s + 192 * HOUR_S));
}

/* Windows that touch are one, and a whole day never closes. */
static void
test_several_windows(void)
{
    OrrPaceSettings settings = off_peak(12, 14);

    settings.window_count = 2;
    settings.windows[1] = (OrrPaceWindow){14 * 60, 15 * 60, 0};
    T_TRUE(is_open(&settings, NOON_S, NOON_S + 2 * HOUR_S));
    settings.windows[1] = (OrrPaceWindow){0, 1440, 0};
    T_TRUE(is_open(&settings, NOON_S, ORR_NEVER / 1000));
}

static void
test_daylight_saving(void)
{
    OrrPaceSettings night = off_peak(22, 6);
    OrrPaceSettings skipped = off_peak(2, 3);

    /* The night is an hour shorter in spring, and an hour longer in autumn. */
    T_TRUE(is_open(&night, SPRING_S - 4 * HOUR_S, SPRING_S + 3 * HOUR_S));
    T_TRUE(is_open(&night, AUTUMN_S - 5 * HOUR_S, AUTUMN_S + 4 * HOUR_S));
    /* 02:00 to 03:00 does not exist on one day, and lasts two hours on another. */
    T_FALSE(is_open(&skipped, SPRING_S - 1, SPRING_S + 23 * HOUR_S));
    T_FALSE(is_open(&skipped, SPRING_S, SPRING_S + 23 * HOUR_S));
    T_TRUE(is_open(&skipped, AUTUMN_S - HOUR_S, AUTUMN_S + HOUR_S));
    T_FALSE(is_open(&skipped, AUTUMN_S + HOUR_S, AUTUMN_S + 24 * HOUR_S));
    /* If it opens on Sundays only, the next one is a week later. */
    skipped.windows[0].days = 1 << 6;
    T_FALSE(is_open(&skipped, SPRING_S, SPRING_S + 167 * HOUR_S));
}

/* The slot under way is finished after the end of the window, and no other one begins. */
static void
test_the_end_of_a_window(void)
{
    OrrPaceSettings settings = off_peak(12, 14); /* 11:00 to 13:00 UTC */
    Rig rig = rig_of(&settings);

    T_EQ(rig.decision.slots, 1);
    step(&rig, (OrrPaceEvent){ORR_PACE_BEGAN, .slots = 1});
    wait_ms(&rig, HOUR_S * 1000);
    T_EQ(rig.decision.reason, ORR_PACE_CLOSED);
    T_TRUE(rig.decision.keys > 0 && rig.decision.bytes > 0);
    step(&rig, (OrrPaceEvent){ORR_PACE_ENDED, .slots = 1});
    T_EQ(rig.decision.slots, 0);
    /* The host may set its clock, so the machine looks once a minute. */
    T_EQ(orr_pace_deadline(rig.pace), rig.now.mono_ns + 60 * S);
    wait_ms(&rig, 22 * HOUR_S * 1000 - 10000);
    T_EQ(orr_pace_deadline(rig.pace), rig.now.mono_ns + 10 * S);
    wait_ms(&rig, 10000);
    T_EQ(rig.decision.slots, 1);
    orr_pace_free(rig.pace);
}

/* ---- all */

static void
test_the_strategy_changes_while_slots_move(void)
{
    OrrPaceSettings settings = orr_pace_settings(ORR_PACE_IMMEDIATE);
    OrrPaceSettings night = off_peak(22, 6);
    OrrPaceSettings slow = orr_pace_settings(ORR_PACE_GRADUAL);
    Rig rig = rig_of(&settings);

    step(&rig, (OrrPaceEvent){ORR_PACE_BEGAN, .slots = 8});
    T_EQ(orr_pace_change(rig.pace, rig.now, &slow), ORR_OK);
    wait_ms(&rig, 0);
    T_EQ(rig.decision.reason, ORR_PACE_BUSY); /* 8 are moving, and now 1 may */
    step(&rig, (OrrPaceEvent){ORR_PACE_ENDED, .slots = 8});
    T_EQ(rig.decision.slots, 1);
    step(&rig, (OrrPaceEvent){ORR_PACE_SENT, .keys = 1000000, .bytes = 1});
    T_EQ(rig.decision.reason, ORR_PACE_LIMITED);
    T_EQ(orr_pace_change(rig.pace, rig.now, &night), ORR_OK);
    wait_ms(&rig, 100);
    T_EQ(rig.decision.reason, ORR_PACE_CLOSED);
    T_EQ(orr_pace_change(rig.pace, rig.now, &settings), ORR_OK);
    wait_ms(&rig, 0);
    T_EQ(rig.decision.slots, 8);
    settings.slots_max = 0;
    T_EQ(orr_pace_change(rig.pace, rig.now, &settings), ORR_INVALID);
    wait_ms(&rig, 0);
    T_EQ(rig.decision.slots, 8);
    orr_pace_free(rig.pace);
}

static void
test_wrong_settings_are_refused(void)
{
    OrrPaceSettings good = off_peak(22, 6);
    OrrPaceSettings bad[9];
    OrrPace *pace = NULL;

    for (size_t i = 0; i < 9; i++) {
        bad[i] = good;
    }
    bad[0].strategy = ORR_PACE_STRATEGIES;
    bad[1].keys_per_s = 0;
    bad[2].bytes_per_s = ORR_PACE_RATE_MAX + 1;
    bad[3].window_count = 0;
    bad[4].window_count = ORR_PACE_WINDOWS_MAX + 1;
    bad[5].windows[0].begin_minute = 1440;
    bad[6].zone.changes[1].at_s = SPRING_S; /* not in order */
    bad[7].zone.offset_s = 86400;
    bad[8].pause_ns = 0;
    for (size_t i = 0; i < 9; i++) {
        T_EQ(orr_pace_new(&bad[i], (OrrNow){0, 0}, &pace), ORR_INVALID);
    }
    T_TRUE(pace == NULL);
}

static void
test_estimates_wait_for_windows(void)
{
    OrrPaceSettings settings = off_peak(22, 6);
    OrrPaceWork work = {.keys = 20000 * 3600, .full_ns = 60 * S};

    settings.p99_max_ns = 0;
    /* From noon in UTC: 9 hours until the window opens, then one hour of work. */
    T_EQ(orr_pace_estimate(&settings, NOON_S * 1000, &work), 10 * HOUR_S * S);
    work.keys *= 9; /* one hour more than the first night */
    T_EQ(orr_pace_estimate(&settings, NOON_S * 1000, &work), (9 + 24 + 1) * HOUR_S * S);
    settings.strategy = ORR_PACE_GRADUAL;
    T_EQ(orr_pace_estimate(&settings, NOON_S * 1000, &work), 9 * HOUR_S * S);
    settings.strategy = ORR_PACE_IMMEDIATE;
    T_EQ(orr_pace_estimate(&settings, NOON_S * 1000, &work), 60 * S);
    settings = orr_pace_settings(ORR_PACE_GRADUAL); /* the rate rises from 8 to 64 parts: */
    T_EQ(orr_pace_estimate(&settings, NOON_S * 1000, &work) / MS, 9 * HOUR_S * 1000 + 24937);
    work = (OrrPaceWork){.full_ns = S};
    T_EQ(orr_pace_estimate(&settings, NOON_S * 1000, &work) / MS, 6071);
    settings = off_peak(22, 6);
    work.keys = UINT64_C(20000) * 3600 * 9000;
    T_EQ(orr_pace_estimate(&settings, NOON_S * 1000, &work), ORR_NEVER);
}

/* Random events, twice: the same decisions and digests, and never more than is allowed. */
static void
test_random_events_are_repeatable(void)
{
    uint64_t seed = t_seed(7);
    uint64_t digest[2] = {0};

    for (int run = 0; run < 2; run++) {
        OrrPaceSettings settings = off_peak(11, 15);
        OrrRng rng = orr_rng_new(seed);
        uint32_t moving = 0;
        Rig rig = rig_of(&settings);

        for (int i = 0; i < 20000; i++) {
            OrrPaceEvent event = {.type = (OrrPaceEventType)orr_rng_below(&rng, 5),
                                  .keys = orr_rng_below(&rng, 100),
                                  .bytes = orr_rng_below(&rng, 100000),
                                  .took_ns = (OrrTime)orr_rng_below(&rng, 5 * MS),
                                  .p99_ns = (OrrTime)orr_rng_below(&rng, 7 * MS),
                                  .load_ppm = (uint32_t)orr_rng_below(&rng, 1000000)};

            event.slots = event.type == ORR_PACE_BEGAN ? rig.decision.slots
                          : event.type == ORR_PACE_ENDED
                              ? (uint32_t)orr_rng_below(&rng, moving + 1)
                              : 0;
            moving += event.type == ORR_PACE_BEGAN ? event.slots : 0;
            moving -= event.type == ORR_PACE_ENDED ? event.slots : 0;
            T_REQUIRE(moving <= settings.slots_max);
            wait_ms(&rig, (int64_t)orr_rng_below(&rng, 3000));
            step(&rig, event);
            T_REQUIRE(rig.decision.reason == ORR_PACE_FREE || rig.decision.slots == 0);
            digest[run] = digest[run] * 31 + orr_pace_digest(rig.pace);
        }
        orr_pace_free(rig.pace);
    }
    T_TRUE(digest[0] == digest[1]);
}

/* A day of load with a quiet night from `first` o'clock, three hours long. */
static void
live_a_day(OrrPaceHours *hours, int64_t day, int64_t first)
{
    for (int64_t minute = 0; minute < 1440; minute++) {
        bool quiet = (minute / 60 - first + 24) % 24 < 3;

        (void)orr_pace_hours_add(hours, (day * 1440 + minute + 1) * 60000, 60000,
                                 quiet ? 10 : 100);
    }
}

/* Quiet hours are known after a day, also across midnight, and follow a lasting change. */
static void
test_quiet_hours_are_learned(void)
{
    const int64_t hour_ms = 3600000;
    OrrPaceSettings settings = orr_pace_settings(ORR_PACE_OFF_PEAK);
    OrrPaceHours hours = {0};
    int64_t until_ms = 0;

    settings.quiet_hours = 3;
    T_FALSE(orr_pace_hours_apply(&hours, &settings));
    T_FALSE(orr_pace_is_open(&settings, 0, &until_ms));

    live_a_day(&hours, 100, 23);
    T_TRUE(orr_pace_hours_apply(&hours, &settings));
    T_TRUE(orr_pace_is_open(&settings, 23 * hour_ms, &until_ms));
    T_EQ(until_ms, 26 * hour_ms);

    live_a_day(&hours, 101, 4);
    live_a_day(&hours, 102, 4);
    T_TRUE(orr_pace_hours_apply(&hours, &settings));
    T_FALSE(orr_pace_is_open(&settings, 23 * hour_ms, &until_ms));
    T_EQ(until_ms, 28 * hour_ms);
}

static const Test tests[] = {
    TEST(test_quiet_hours_are_learned),
    TEST(test_immediate_limits_concurrent_slots),
    TEST(test_requests_are_short),
    TEST(test_gradual_keeps_to_both_rates),
    TEST(test_gradual_follows_the_latency),
    TEST(test_a_window_across_midnight),
    TEST(test_several_windows),
    TEST(test_daylight_saving),
    TEST(test_the_end_of_a_window),
    TEST(test_the_strategy_changes_while_slots_move),
    TEST(test_wrong_settings_are_refused),
    TEST(test_estimates_wait_for_windows),
    TEST(test_random_events_are_repeatable),
};

T_MAIN("pace", tests)
