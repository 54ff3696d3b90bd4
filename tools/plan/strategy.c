#include "strategy.h"

#include <quantity.h>
#include <string.h>

#include "cli/fault.h"
#include "estimate.h"

#define DAY_S 86400
#define YEARS 8

bool
sim_strategy_parse(const char *name, OrrPaceStrategy *strategy, GError **error)
{
    for (int i = 0; i < ORR_PACE_STRATEGIES; i++) {
        if (strcmp(name, orr_pace_strategy_name((OrrPaceStrategy)i)) == 0) {
            *strategy = (OrrPaceStrategy)i;
            return true;
        }
    }
    g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                "--strategy wants immediate, gradual or off-peak, not '%s'", name);
    return false;
}

/* ---- time zones */

static int32_t
offset_at(GTimeZone *zone, int64_t at_s)
{
    return g_time_zone_get_offset(zone,
                                  g_time_zone_find_interval(zone, G_TIME_TYPE_UNIVERSAL, at_s));
}

/* Looks up the changes of the offset in the next years. */
static void
read_rules(GTimeZone *zone, int64_t now_s, OrrPaceZone *rules)
{
    int32_t offset_s = offset_at(zone, now_s);

    *rules = (OrrPaceZone){.offset_s = offset_s};
    for (int64_t day_s = now_s; day_s < now_s + (int64_t)YEARS * 366 * DAY_S &&
                                rules->change_count < ORR_PACE_CHANGES_MAX;
         day_s += DAY_S) {
        int64_t before_s = day_s; /* the change is after this ... */
        int64_t after_s = day_s + DAY_S;

        if (offset_at(zone, after_s) == offset_s) {
            continue;
        }
        while (after_s - before_s > 1) {
            int64_t middle_s = before_s + (after_s - before_s) / 2;

            *(offset_at(zone, middle_s) == offset_s ? &before_s : &after_s) = middle_s;
        }
        offset_s = offset_at(zone, after_s);
        rules->changes[rules->change_count++] = (OrrPaceChange){after_s, offset_s};
    }
}

static bool
read_zone(const char *name, OrrPaceZone *rules, GError **error)
{
    GTimeZone *zone = NULL;

    /* POSIX counts the hours of UTC+2 westwards, and most people count them eastwards. */
    if (name != NULL &&
        g_regex_match_simple("^[A-Za-z]+ ?[+-]?[0:]*[1-9][0-9:]*$", name, 0, 0)) {
        g_set_error(
            error, SIM_FAULT, SIM_FAULT_USAGE,
            "--time-zone %s is ambiguous; write +02:00 for two hours ahead of UTC, -02:00 "
            "for two hours behind, or a name such as Europe/Berlin",
            name);
        return false;
    }
    zone = name != NULL ? g_time_zone_new_identifier(name) : g_time_zone_new_local();
    if (zone == NULL) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "--time-zone: this machine knows no zone '%s'; write it as Europe/Berlin, "
                    "UTC or +02:00",
                    name);
        return false;
    }
    read_rules(zone, g_get_real_time() / G_USEC_PER_SEC, rules);
    g_time_zone_unref(zone);
    return true;
}

/* ---- windows */

/* "22:00-06:00" or "mon-fri 22:00-06:00" */
static bool
read_window(const char *text, OrrPaceWindow *window, GError **error)
{
    if (orr_pace_window_parse(text, window) != ORR_OK) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE,
                    "--window: '%s' is not written as 22:00-06:00 or 'mon-fri 22:00-06:00'",
                    text);
        return false;
    }
    return true;
}

void
sim_strategy_print_window(const OrrPaceSettings *settings, FILE *out)
{
    int64_t now_ms = g_get_real_time() / 1000;
    int64_t until_ms = ORR_NEVER;
    bool open = orr_pace_is_open(settings, now_ms, &until_ms);

    if (settings->window_count == 0 || until_ms == ORR_NEVER) {
        return;
    }

    g_autoptr(GDateTime) time = g_date_time_new_from_unix_utc(until_ms / 1000);
    g_autofree char *when = g_date_time_format(time, "%Y-%m-%d %H:%M");
    g_autofree char *left = sim_estimate_text((until_ms - now_ms) * ORR_NS_PER_MS);

    fprintf(out, "%s in %s, at %s UTC.\n",
            open ? "The window is open, and closes" : "The next window opens", left, when);
}

/* ---- all */

static bool
read_quantity(const SimOptions *options, const char *name, ConfigQuantity quantity, int64_t low,
              int64_t high, int64_t *value, GError **error)
{
    const char *text =
        sim_options_offers(options, name) ? sim_options_get(options, name) : NULL;
    g_autofree char *why = NULL;

    if (text == NULL) {
        return true;
    }
    if (!config_quantity_read(quantity, text, value, &why) || *value < low || *value > high) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE, "--%s %s %s", name, text,
                    why != NULL ? why : "is out of range");
        return false;
    }
    return true;
}

bool
sim_strategy_read(const SimOptions *options, OrrPaceStrategy strategy,
                  OrrPaceSettings *settings, bool *windows, GError **error)
{
    char *const *texts = sim_options_all(options, "window");
    int64_t slots = 0;
    int64_t keys = 0;
    int64_t bytes = 0;
    int64_t hours = 0;

    *settings = orr_pace_settings(strategy);
    slots = settings->slots_max;
    keys = (int64_t)settings->keys_per_s;
    bytes = (int64_t)settings->bytes_per_s;
    if (!read_quantity(options, "concurrent", CONFIG_COUNT, 1, ORR_PACE_SLOTS_MAX, &slots,
                       error) ||
        !read_quantity(options, "keys-per-second", CONFIG_COUNT, 1, (int64_t)ORR_PACE_RATE_MAX,
                       &keys, error) ||
        !read_quantity(options, "bandwidth", CONFIG_BANDWIDTH, 1, (int64_t)ORR_PACE_RATE_MAX,
                       &bytes, error) ||
        !read_quantity(options, "p99", CONFIG_DURATION, 0, 3600 * ORR_NS_PER_S,
                       &settings->p99_max_ns, error) ||
        !read_quantity(options, "quiet-hours", CONFIG_COUNT, 1, ORR_PACE_HOURS - 1, &hours,
                       error) ||
        !read_zone(sim_options_get(options, "time-zone"), &settings->zone, error)) {
        return false;
    }
    settings->slots_max = (uint32_t)slots;
    settings->keys_per_s = (uint64_t)keys;
    settings->bytes_per_s = (uint64_t)bytes;
    for (size_t i = 0; texts[i] != NULL; i++) {
        if (i == ORR_PACE_WINDOWS_MAX) {
            g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE, "--window: at most %u windows",
                        ORR_PACE_WINDOWS_MAX);
            return false;
        }
        if (!read_window(texts[i], &settings->windows[settings->window_count++], error)) {
            return false;
        }
    }
    if (hours != 0 && settings->window_count != 0) {
        g_set_error(error, SIM_FAULT, SIM_FAULT_USAGE, "give either --window or --quiet-hours");
        return false;
    }
    settings->quiet_hours = (uint32_t)hours;
    *windows = settings->window_count != 0 || hours != 0;
    return true;
}
