/* A strategy with its limits: `gradual keys 5000/s p99 2ms`. */
#include <orrery/rebalance.h>
#include <quantity.h>

#include "parse.h"

#define MILLION INT64_C(1000000)
#define HOUR_NS (3600 * ORR_NS_PER_S)

typedef enum Limit {
    CONCURRENT,
    KEYS,
    BANDWIDTH,
    P99,
    UTC_OFFSET,
    QUIET_HOURS,
    WINDOW,
    LIMITS,
} Limit;

static const struct {
    const char *word;
    OrrPaceStrategy since; /* the first strategy that has it */
    ConfigQuantity quantity;
    int64_t low;
    int64_t high;
} LIMIT[LIMITS] = {
    [CONCURRENT] = {"concurrent", ORR_PACE_IMMEDIATE, CONFIG_COUNT, 1, ORR_PACE_SLOTS_MAX},
    [KEYS] = {"keys", ORR_PACE_GRADUAL, CONFIG_RATE, MILLION,
              MILLION * (int64_t)ORR_PACE_RATE_MAX},
    [BANDWIDTH] = {"bandwidth", ORR_PACE_GRADUAL, CONFIG_BANDWIDTH, 1,
                   (int64_t)ORR_PACE_RATE_MAX},
    [P99] = {"p99", ORR_PACE_GRADUAL, CONFIG_DURATION, 0, HOUR_NS},
    [UTC_OFFSET] = {"utc-offset", ORR_PACE_OFF_PEAK, CONFIG_DURATION, -23 * HOUR_NS,
                    23 * HOUR_NS},
    [QUIET_HOURS] = {"quiet-hours", ORR_PACE_OFF_PEAK, CONFIG_COUNT, 1, ORR_PACE_HOURS - 1},
    [WINDOW] = {"window", ORR_PACE_OFF_PEAK, CONFIG_COUNT, 0, 0},
};

static bool
take(SimParse *parse, const char *word)
{
    if (sim_parse_take(parse, word)) {
        return true;
    }
    sim_parse_expect(parse, word);
    return false;
}

static bool
read_window(SimParse *parse, const char *word, OrrPaceSettings *pace)
{
    if (pace->window_count == ORR_PACE_WINDOWS_MAX) {
        return sim_parse_fail(parse,
                              g_strdup_printf("at most %u windows", ORR_PACE_WINDOWS_MAX));
    }
    return orr_pace_window_parse(word, &pace->windows[pace->window_count++]) == ORR_OK ||
           sim_parse_fail(
               parse,
               g_strdup_printf("`%s` is no window such as 22:00-06:00 or mon-fri/22:00-06:00",
                               word));
}

static bool
read_number(SimParse *parse, const char *word, Limit limit, int64_t *number)
{
    g_autofree char *why = NULL;

    if (!config_quantity_read(LIMIT[limit].quantity, word, number, &why)) {
        return sim_parse_fail(parse, g_strdup_printf("`%s` %s", word, why));
    }
    if (*number < LIMIT[limit].low || *number > LIMIT[limit].high) {
        bool low = *number < LIMIT[limit].low;
        g_autofree char *end = config_quantity_format(
            LIMIT[limit].quantity, low ? LIMIT[limit].low : LIMIT[limit].high);

        return sim_parse_fail(parse, g_strdup_printf("`%s` is at %s %s", LIMIT[limit].word,
                                                     low ? "least" : "most", end));
    }
    return true;
}

/* Reads the next word as the value of a limit, and does not move on. */
static bool
read_limit(SimParse *parse, Limit limit, OrrPaceSettings *pace)
{
    const char *word = sim_parse_word(parse);
    int64_t number = 0;

    if (pace->strategy < LIMIT[limit].since) {
        return sim_parse_fail(parse, g_strdup_printf("the strategy `%s` has no `%s`",
                                                     orr_pace_strategy_name(pace->strategy),
                                                     LIMIT[limit].word));
    }
    if (word == NULL) {
        sim_parse_expect_value(parse, false);
        return false;
    }
    if (limit != WINDOW && !read_number(parse, word, limit, &number)) {
        return false;
    }
    switch (limit) {
    case CONCURRENT:
        pace->slots_max = (uint32_t)number;
        break;
    case KEYS:
        pace->keys_per_s = (uint64_t)(number / MILLION);
        break;
    case BANDWIDTH:
        pace->bytes_per_s = (uint64_t)number;
        break;
    case P99:
        pace->p99_max_ns = number;
        break;
    case UTC_OFFSET:
        pace->zone.offset_s = (int32_t)(number / ORR_NS_PER_S);
        break;
    case QUIET_HOURS:
        pace->quiet_hours = (uint32_t)number;
        break;
    case WINDOW:
        return read_window(parse, word, pace);
    case LIMITS:
        g_assert_not_reached();
    }
    return true;
}

static bool
read_limits(SimParse *parse, OrrPaceSettings *pace)
{
    for (Limit limit = CONCURRENT; limit < LIMITS;) {
        if (!take(parse, LIMIT[limit].word)) {
            limit++;
        } else if (read_limit(parse, limit, pace)) {
            parse->at++;
            limit = CONCURRENT;
        } else {
            return false;
        }
    }
    if (pace->strategy == ORR_PACE_OFF_PEAK &&
        (pace->window_count == 0) == (pace->quiet_hours == 0)) {
        return sim_parse_fail(
            parse, g_strdup("`off-peak` needs either `window 22:00-06:00` or `quiet-hours 6`"));
    }
    return true;
}

bool
sim_read_pace(SimParse *parse, SimValue *value)
{
    size_t start = parse->at;
    OrrPaceStrategy strategy = ORR_PACE_IMMEDIATE;
    OrrPaceSettings *pace = NULL;

    while (!take(parse, orr_pace_strategy_name(strategy))) {
        if (++strategy == ORR_PACE_STRATEGIES) {
            return false;
        }
    }
    pace = sim_arena_new0(parse->arena, OrrPaceSettings, 1);
    *pace = orr_rebalance_pace(strategy);
    if (!read_limits(parse, pace)) {
        parse->at = start;
        return false;
    }
    *value = (SimValue){.type = SIM_VALUE_PACE, .pace = pace};
    return true;
}
