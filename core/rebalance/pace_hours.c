/* pace_hours.c - learns the quiet hours of the day from measured load. */
#include <glib.h>
#include <orrery/pace.h>

#define HOUR_MS INT64_C(3600000)
#define WORK_MAX (UINT64_C(1) << 40) /* in one hour; more counts as this much */
#define ALL_HOURS ((1u << ORR_PACE_HOURS) - 1)

static bool
close_hour(OrrPaceHours *hours)
{
    uint32_t index = (uint32_t)(hours->hour % ORR_PACE_HOURS);
    uint64_t load = 0;

    if (hours->measured_ms < HOUR_MS / 4) {
        return false;
    }
    load = hours->work * HOUR_MS / (uint64_t)hours->measured_ms;
    hours->load[index] =
        (hours->known >> index & 1u) != 0 ? (hours->load[index] + load) / 2 : load;
    hours->known |= 1u << index;
    return true;
}

bool
orr_pace_hours_add(OrrPaceHours *hours, int64_t wall_ms, int64_t span_ms, uint64_t work)
{
    int64_t hour = MAX(wall_ms, 0) / HOUR_MS;
    bool changed = false;

    /* A longer span means that the process was suspended: it tells nothing about the load. */
    if (span_ms > 0 && span_ms < HOUR_MS / 4) {
        hours->work = MIN(hours->work + MIN(work, WORK_MAX), WORK_MAX);
        hours->measured_ms += span_ms;
    }
    if (hour != hours->hour) {
        changed = close_hour(hours);
        hours->hour = hour;
        hours->work = 0;
        hours->measured_ms = 0;
    }
    return changed;
}

bool
orr_pace_hours_apply(const OrrPaceHours *hours, OrrPaceSettings *settings)
{
    settings->window_count = 0;
    settings->zone = (OrrPaceZone){0};
    if (hours->known != ALL_HOURS) {
        return false;
    }
    for (uint32_t hour = 0; hour < ORR_PACE_HOURS; hour++) {
        uint32_t quieter = 0;

        for (uint32_t other = 0; other < ORR_PACE_HOURS; other++) {
            quieter += hours->load[other] < hours->load[hour] ||
                       (hours->load[other] == hours->load[hour] && other < hour);
        }
        if (quieter < settings->quiet_hours) {
            settings->windows[settings->window_count++] =
                (OrrPaceWindow){(uint16_t)(hour * 60), (uint16_t)(hour * 60 + 60), 0};
        }
    }
    return true;
}
