#include <orrery/pace.h>

#include <glib.h>
#define XXH_INLINE_ALL
#include <xxhash.h>

#include "rebalance/wide.h"

#define BURST_NS (100 * ORR_NS_PER_MS) /* unused time that counts later */
#define BEGIN_NS (BURST_NS / 2)        /* less is not worth a request */
#define ADJUST_NS ORR_NS_PER_S
#define LOOK_NS                                                                                \
    (60 * ORR_NS_PER_S) /* The wall clock may be set: look at it from time to time. */
#define NOISE_NS (200 * ORR_NS_PER_US) /* a p99 varies by this much without any move */
#define IDLE_STEPS 4u
#define FIRST_BATCH 10u
#define DAY_S 86400

struct OrrPace {
    OrrPaceSettings settings;
    uint32_t level;      /* 1 to ORR_PACE_STEPS: part of the highest rates */
    uint32_t moving;     /* slots */
    OrrTime adjusted_ns; /* when `level` changed */
    OrrTime keys_ns;     /* the keys sent so far were worth the time until then */
    OrrTime bytes_ns;    /* the same for bytes */
    OrrTime key_ns;      /* that a key takes in a request; 0: not measured */
    OrrTime deadline_ns;
};

OrrPaceSettings
orr_pace_settings(OrrPaceStrategy strategy)
{
    return (OrrPaceSettings){
        .strategy = strategy,
        .slots_max = 8,
        .pause_ns = (strategy == ORR_PACE_IMMEDIATE ? 10 : 2) * ORR_NS_PER_MS,
        .keys_per_s = 20000,
        .bytes_per_s = 50000000,
        .p99_max_ns = 5 * ORR_NS_PER_MS,
        .idle_ppm = 500000,
    };
}

OrrTime
orr_pace_target(OrrTime idle_ns)
{
    return idle_ns + MAX(idle_ns / 5, NOISE_NS);
}

const char *
orr_pace_strategy_name(OrrPaceStrategy strategy)
{
    static const char *const names[ORR_PACE_STRATEGIES] = {"immediate", "gradual", "off-peak"};

    g_return_val_if_fail(strategy < ORR_PACE_STRATEGIES, "unknown");
    return names[strategy];
}

const char *
orr_pace_reason_name(OrrPaceReason reason)
{
    switch (reason) {
    case ORR_PACE_FREE:
        return "slots may begin";
    case ORR_PACE_BUSY:
        return "as many slots as allowed are moving";
    case ORR_PACE_LIMITED:
        return "the rate is reached";
    case ORR_PACE_CLOSED:
        return "no window is open";
    }
    return "unknown";
}

/* ---- settings */

static bool
offset_is_valid(int32_t offset_s)
{
    return offset_s > -DAY_S && offset_s < DAY_S;
}

static bool
zone_is_valid(const OrrPaceZone *zone)
{
    if (zone->change_count > ORR_PACE_CHANGES_MAX || !offset_is_valid(zone->offset_s)) {
        return false;
    }
    for (uint32_t i = 0; i < zone->change_count; i++) {
        if (!offset_is_valid(zone->changes[i].offset_s) ||
            (i != 0 && zone->changes[i].at_s <= zone->changes[i - 1].at_s)) {
            return false;
        }
    }
    return true;
}

static bool
windows_are_valid(const OrrPaceSettings *settings)
{
    if ((settings->window_count == 0 && settings->quiet_hours == 0) ||
        settings->quiet_hours >= ORR_PACE_HOURS ||
        settings->window_count > ORR_PACE_WINDOWS_MAX) {
        return false;
    }
    for (uint32_t i = 0; i < settings->window_count; i++) {
        const OrrPaceWindow *window = &settings->windows[i];

        if (window->begin_minute >= 1440 || window->end_minute > 1440 || window->days > 127) {
            return false;
        }
    }
    return true;
}

static bool
rate_is_valid(uint64_t per_s)
{
    return per_s >= 1 && per_s <= ORR_PACE_RATE_MAX;
}

bool
orr_pace_settings_are_valid(const OrrPaceSettings *settings)
{
    if (settings->strategy >= ORR_PACE_STRATEGIES || settings->slots_max == 0 ||
        settings->slots_max > ORR_PACE_SLOTS_MAX || settings->pause_ns < 1) {
        return false;
    }
    if (settings->strategy == ORR_PACE_IMMEDIATE) {
        return true;
    }
    return rate_is_valid(settings->keys_per_s) && rate_is_valid(settings->bytes_per_s) &&
           settings->p99_max_ns >= 0 &&
           (settings->strategy != ORR_PACE_OFF_PEAK ||
            (windows_are_valid(settings) && zone_is_valid(&settings->zone)));
}

static bool
has_feedback(const OrrPace *self)
{
    return self->settings.strategy != ORR_PACE_IMMEDIATE && self->settings.p99_max_ns != 0;
}

OrrStatus
orr_pace_new(const OrrPaceSettings *settings, OrrNow now, OrrPace **pace)
{
    OrrPace *self = NULL;

    if (!orr_pace_settings_are_valid(settings)) {
        return ORR_INVALID;
    }
    self = g_new0(OrrPace, 1);
    self->settings = *settings;
    self->level = has_feedback(self) ? ORR_PACE_FIRST_STEP : ORR_PACE_STEPS;
    self->adjusted_ns = now.mono_ns;
    self->keys_ns = self->bytes_ns = now.mono_ns - BURST_NS;
    self->deadline_ns = now.mono_ns;
    *pace = self;
    return ORR_OK;
}

void
orr_pace_free(OrrPace *pace)
{
    g_free(pace);
}

OrrStatus
orr_pace_change(OrrPace *pace, OrrNow now, const OrrPaceSettings *settings)
{
    bool had_feedback = has_feedback(pace);

    if (!orr_pace_settings_are_valid(settings)) {
        return ORR_INVALID;
    }
    pace->settings = *settings;
    if (!has_feedback(pace)) {
        pace->level = ORR_PACE_STEPS;
    } else if (!had_feedback) {
        pace->level = ORR_PACE_FIRST_STEP; /* what clients bear is not known yet */
    }
    /* The new rate does not make up for data sent at the old one. */
    pace->keys_ns = MIN(pace->keys_ns, now.mono_ns);
    pace->bytes_ns = MIN(pace->bytes_ns, now.mono_ns);
    pace->adjusted_ns = now.mono_ns;
    pace->deadline_ns = now.mono_ns;
    return ORR_OK;
}

/* ---- events */

static uint64_t
rate_of(const OrrPace *self, uint64_t highest)
{
    return MAX(highest * self->level / ORR_PACE_STEPS, 1);
}

static void
spend(const OrrPace *self, OrrTime now_ns, uint64_t amount, uint64_t highest, OrrTime *paid_ns)
{
    *paid_ns =
        MAX(*paid_ns, now_ns - BURST_NS) + orr_pace_time_of(amount, rate_of(self, highest));
    *paid_ns = MIN(*paid_ns, ORR_NEVER / 2);
}

static void
on_sent(OrrPace *self, OrrTime now_ns, const OrrPaceEvent *event)
{
    if (self->settings.strategy != ORR_PACE_IMMEDIATE) {
        spend(self, now_ns, event->keys, self->settings.keys_per_s, &self->keys_ns);
        spend(self, now_ns, event->bytes, self->settings.bytes_per_s, &self->bytes_ns);
    }
    if (event->keys != 0 && event->took_ns > 0) {
        OrrTime key_ns = MAX(event->took_ns / (OrrTime)MIN(event->keys, INT64_MAX), 1);

        /* Slower ones count at once, faster ones by and by: a pause is worse than a delay. */
        self->key_ns = self->key_ns == 0 || key_ns > self->key_ns
                           ? key_ns
                           : self->key_ns - (self->key_ns - key_ns) / 4;
    }
}

static void
on_measured(OrrPace *self, OrrTime now_ns, const OrrPaceEvent *event)
{
    uint32_t steps = event->load_ppm < self->settings.idle_ppm ? IDLE_STEPS : 1;

    if (!has_feedback(self) || now_ns - self->adjusted_ns < ADJUST_NS) {
        return; /* The latency may still be that of the previous rate. */
    }
    self->adjusted_ns = now_ns;
    self->level = event->p99_ns > self->settings.p99_max_ns
                      ? MAX(self->level / 2, 1)
                      : MIN(self->level + steps, ORR_PACE_STEPS);
}

/* ---- decisions */

static uint32_t
free_slots(const OrrPace *self)
{
    uint32_t allowed = MAX(self->settings.slots_max * self->level / ORR_PACE_STEPS, 1);

    return allowed > self->moving ? allowed - self->moving : 0;
}

static uint64_t
batch_of(const OrrPace *self)
{
    return self->key_ns == 0
               ? FIRST_BATCH
               : (uint64_t)CLAMP(self->settings.pause_ns / self->key_ns, 1, ORR_PACE_BATCH_MAX);
}

/* The unused time from which keys are sent. Small batches go one by one, evenly spaced. */
static OrrTime
begin_ns(const OrrPace *self)
{
    OrrTime batch_ns =
        orr_pace_time_of(batch_of(self), rate_of(self, self->settings.keys_per_s));

    return self->key_ns == 0 ? BEGIN_NS : CLAMP(batch_ns, 1, BEGIN_NS);
}

/* The amount that may be sent now at this rate; 0: nothing. */
static uint64_t
amount_now(const OrrPace *self, OrrTime now_ns, uint64_t highest, OrrTime paid_ns)
{
    OrrTime unused_ns = MIN(now_ns - paid_ns, BURST_NS);

    return unused_ns < begin_ns(self)
               ? 0
               : MAX(orr_pace_amount_of(unused_ns, rate_of(self, highest)), 1);
}

static void
decide(OrrPace *self, OrrNow now, OrrPaceDecision *decision)
{
    const OrrPaceSettings *settings = &self->settings;
    int64_t until_ms = ORR_NEVER;
    bool open = orr_pace_is_open(settings, now.wall_ms, &until_ms);

    *decision = (OrrPaceDecision){free_slots(self), batch_of(self), UINT64_MAX, ORR_PACE_FREE};
    self->deadline_ns = ORR_NEVER;
    if (settings->strategy != ORR_PACE_IMMEDIATE) {
        decision->bytes = amount_now(self, now.mono_ns, settings->bytes_per_s, self->bytes_ns);
        decision->keys = MIN(
            decision->keys, amount_now(self, now.mono_ns, settings->keys_per_s, self->keys_ns));
    }
    if (decision->keys == 0 || decision->bytes == 0) {
        self->deadline_ns = MAX(self->keys_ns, self->bytes_ns) + begin_ns(self);
        decision->keys = decision->bytes = 0;
    }
    if (!open) {
        OrrTime wait_ns =
            until_ms == ORR_NEVER
                ? LOOK_NS
                : MIN(until_ms - now.wall_ms, LOOK_NS / ORR_NS_PER_MS) * ORR_NS_PER_MS;

        decision->reason = ORR_PACE_CLOSED;
        self->deadline_ns = MIN(self->deadline_ns, now.mono_ns + wait_ns);
    } else if (decision->slots == 0) {
        decision->reason = ORR_PACE_BUSY;
    } else if (decision->keys == 0) {
        decision->reason = ORR_PACE_LIMITED;
    }
    if (decision->reason != ORR_PACE_FREE) {
        decision->slots = 0;
    }
}

static void
check_invariants(const OrrPace *self)
{
    g_assert(self->level >= 1 && self->level <= ORR_PACE_STEPS);
    g_assert(self->key_ns >= 0);
}

OrrStatus
orr_pace_step(OrrPace *pace, OrrNow now, const OrrPaceEvent *event, OrrPaceDecision *decision)
{
    switch (event->type) {
    case ORR_PACE_TIME:
        break;
    case ORR_PACE_BEGAN:
        pace->moving += event->slots;
        if (pace->settings.strategy != ORR_PACE_IMMEDIATE) {
            spend(pace, now.mono_ns, (uint64_t)event->slots * ORR_PACE_SLOT_KEYS,
                  pace->settings.keys_per_s, &pace->keys_ns);
        }
        break;
    case ORR_PACE_SENT:
        on_sent(pace, now.mono_ns, event);
        break;
    case ORR_PACE_ENDED:
        if (event->slots > pace->moving) {
            return ORR_REFUSED;
        }
        pace->moving -= event->slots;
        break;
    case ORR_PACE_MEASURED:
        on_measured(pace, now.mono_ns, event);
        break;
    }
    decide(pace, now, decision);
    check_invariants(pace);
    return ORR_OK;
}

OrrTime
orr_pace_deadline(const OrrPace *pace)
{
    return pace->deadline_ns;
}

uint32_t
orr_pace_level(const OrrPace *pace)
{
    return pace->level;
}

static uint64_t
mix(uint64_t digest, uint64_t value)
{
    return XXH64(&value, sizeof value, digest);
}

uint64_t
orr_pace_digest(const OrrPace *pace)
{
    const OrrPaceSettings *settings = &pace->settings;
    uint64_t digest = mix((uint64_t)settings->strategy, settings->slots_max);

    digest = mix(mix(digest, settings->keys_per_s), settings->bytes_per_s);
    digest = mix(mix(digest, (uint64_t)settings->p99_max_ns), (uint64_t)settings->pause_ns);
    for (uint32_t i = 0; i < settings->window_count; i++) {
        const OrrPaceWindow *window = &settings->windows[i];

        digest = mix(digest, (uint64_t)window->days << 32 |
                                 (uint64_t)window->begin_minute << 16 | window->end_minute);
    }
    digest = mix(mix(digest, pace->level), pace->moving);
    digest = mix(mix(digest, (uint64_t)pace->adjusted_ns), (uint64_t)pace->key_ns);
    return mix(mix(digest, (uint64_t)pace->keys_ns), (uint64_t)pace->bytes_ns);
}
