/* pace.h - decides how fast slots move: several strategies behind one contract.
 *
 *     slots began, keys were sent, --> orr_pace_step() --> 2 more slots may begin, 80 keys and
 *     clients waited 3 ms, time                            1 MB may be sent; ask again in 50 ms
 *
 *   IMMEDIATE  as fast as the nodes can, with a limit of concurrent slots
 *   GRADUAL    at a rate of keys and bytes per second that depends on the latency of clients:
 *              it rises by a step every second while their p99 is below the target, by several
 *              steps if the nodes are idle, and halves when the p99 is above the target
 *   OFF_PEAK   as GRADUAL, but slots begin to move only in windows of local time. A slot that
 *              moves when its window ends is finished. The windows are given, or are the quiet
 *              hours that OrrPaceHours has learned from the load.
 *
 * The machine moves nothing and needs no node. The mover asks before each request, and reports
 * what it did. The same settings and events give the same decisions.
 *
 * Source: the rule "one step up, halved above the limit" is that of TCP (RFC 5681, section 3.1)
 * and of Kafka's Cruise Control.
 * Memory: only new() allocates. Threads: one at a time.
 */
#ifndef ORRERY_PACE_H
#define ORRERY_PACE_H

#include <orrery/types.h>

ORR_BEGIN_DECLS

#define ORR_PACE_SLOTS_MAX 16384u
#define ORR_PACE_RATE_MAX (UINT64_C(1) << 40) /* keys or bytes per second */
#define ORR_PACE_WINDOWS_MAX 256u
#define ORR_PACE_CHANGES_MAX 16u /* of the offset from UTC: eight years of daylight saving */
#define ORR_PACE_STEPS 64u       /* from the lowest to the highest rate */
#define ORR_PACE_FIRST_STEP 8u   /* where a rate begins that follows the latency */
#define ORR_PACE_SLOT_KEYS 8u /* a slot costs as much as this number of keys, also if empty */
#define ORR_PACE_BATCH_MAX 1000u /* keys of one request */
#define ORR_PACE_UNKNOWN UINT32_MAX

typedef enum OrrPaceStrategy {
    ORR_PACE_IMMEDIATE,
    ORR_PACE_GRADUAL,
    ORR_PACE_OFF_PEAK,
    ORR_PACE_STRATEGIES,
} OrrPaceStrategy;

/* A window of local time. On a day when the clock is set forward or back, it is shorter or
 * longer, or does not open if its whole time is skipped. */
typedef struct OrrPaceWindow {
    uint16_t begin_minute; /* of the day: 0 to 1439 */
    uint16_t end_minute;   /* 0 to 1440; if not after `begin_minute`, it is on the next day */
    uint8_t days; /* on which it begins: bit 0 Monday, ... bit 6 Sunday; 0: every day */
} OrrPaceWindow;

/* From `at_s` on (seconds since 1970 UTC), local time is UTC + `offset_s`. */
typedef struct OrrPaceChange {
    int64_t at_s;
    int32_t offset_s;
} OrrPaceChange;

/* The rules of a time zone. The host looks them up; the core reads no files. */
typedef struct OrrPaceZone {
    int32_t offset_s; /* before the first change; within 24 hours, as all offsets */
    uint32_t change_count;
    OrrPaceChange changes[ORR_PACE_CHANGES_MAX]; /* the earliest first */
} OrrPaceZone;

typedef struct OrrPaceSettings {
    OrrPaceStrategy strategy;
    uint32_t slots_max; /* concurrent slots: 1 to ORR_PACE_SLOTS_MAX */
    /* The longest time that one request may block the source; it limits the number of keys in
     * a request. At least 1. */
    OrrTime pause_ns;
    /* The rest is not read by IMMEDIATE. */
    uint64_t keys_per_s;  /* highest rates: 1 to ORR_PACE_RATE_MAX */
    uint64_t bytes_per_s; /* the same */
    OrrTime
        p99_max_ns;    /* target for the latency of clients; 0: none, always the highest rate */
    uint32_t idle_ppm; /* a node with less load is idle */
    /* OFF_PEAK needs at least one window, or `quiet_hours`: 1 to 23 hours of each day, which
     * orr_pace_hours_apply() turns into windows. Until then no slot begins. */
    uint32_t quiet_hours;
    uint32_t window_count;
    OrrPaceWindow windows[ORR_PACE_WINDOWS_MAX];
    OrrPaceZone zone;
} OrrPaceSettings;

/* The default settings of a strategy; OFF_PEAK has no window yet, and its zone is UTC. */
ORR_API OrrPaceSettings orr_pace_settings(OrrPaceStrategy strategy);
/* "immediate", "gradual", "off-peak". Never NULL. */
ORR_API const char *orr_pace_strategy_name(OrrPaceStrategy strategy);
/* True if all values that the strategy reads are within their ranges. */
ORR_API bool orr_pace_settings_are_valid(const OrrPaceSettings *settings);
/* The default target for clients whose p99 is `idle_ns` while nothing moves. */
ORR_API OrrTime orr_pace_target(OrrTime idle_ns);
/* Reads "22:00-06:00", "mon-fri,sun 22:00-06:00" or "mon-fri,sun/22:00-06:00". Returns ORR_OK
 * or ORR_MALFORMED. */
ORR_API ORR_MUST_USE OrrStatus orr_pace_window_parse(const char *text, OrrPaceWindow *window);

#define ORR_PACE_HOURS 24u

/* The usual load in each hour of the day, in UTC. Begin with all fields 0. */
typedef struct OrrPaceHours {
    uint64_t load[ORR_PACE_HOURS]; /* work per hour; the latest day counts half */
    uint32_t known;                /* one bit for each hour that was measured */
    int64_t hour;                  /* since 1970: the one that is being measured */
    uint64_t work;                 /* in that hour so far ... */
    int64_t measured_ms;           /* ... within this time */
} OrrPaceHours;

/* Counts `work`, in any unit, that was done in the `span_ms` before `wall_ms`. Call it at least
 * once a minute. An hour counts if a quarter of it was measured. Returns true if `load` has
 * changed. */
ORR_API bool orr_pace_hours_add(OrrPaceHours *hours, int64_t wall_ms, int64_t span_ms,
                                uint64_t work);
/* Replaces windows and zone by the `settings->quiet_hours` hours with the least load. Returns
 * false, and leaves no window, while an hour of the day has not been measured. */
ORR_API bool orr_pace_hours_apply(const OrrPaceHours *hours, OrrPaceSettings *settings);

typedef enum OrrPaceEventType {
    ORR_PACE_TIME,     /* nothing happened; the deadline has come */
    ORR_PACE_BEGAN,    /* `slots` began to move */
    ORR_PACE_SENT,     /* `keys` and `bytes` were sent in one request, which took `took_ns` */
    ORR_PACE_ENDED,    /* `slots` have moved, or were given up */
    ORR_PACE_MEASURED, /* `p99_ns` of clients and `load_ppm` since the last such event */
} OrrPaceEventType;

typedef struct OrrPaceEvent {
    OrrPaceEventType type;
    uint32_t slots;
    uint64_t keys;
    uint64_t bytes;
    OrrTime took_ns;
    OrrTime p99_ns;
    uint32_t load_ppm; /* of the busiest node that takes part; or ORR_PACE_UNKNOWN */
} OrrPaceEvent;

/* Why not more may start. */
typedef enum OrrPaceReason {
    ORR_PACE_FREE,    /* something may start */
    ORR_PACE_BUSY,    /* as many slots as allowed are moving */
    ORR_PACE_LIMITED, /* the rate of keys or bytes is reached */
    ORR_PACE_CLOSED,  /* no window is open */
} OrrPaceReason;

/* For messages, such as "the rate is reached". Never NULL. */
ORR_API const char *orr_pace_reason_name(OrrPaceReason reason);

typedef struct OrrPaceDecision {
    uint32_t slots; /* may begin now */
    /* The next request of a slot that is moving may have this size. 0: wait. A single key may
     * always be larger than `bytes`. */
    uint64_t keys;
    uint64_t bytes;
    OrrPaceReason reason; /* why no slot may begin */
} OrrPaceDecision;

typedef struct OrrPace OrrPace;

/* ORR_OK
 * ORR_INVALID  a value is outside of its range; `pace` is unchanged
 */
ORR_API ORR_MUST_USE OrrStatus orr_pace_new(const OrrPaceSettings *settings, OrrNow now,
                                            OrrPace **pace);
ORR_API void orr_pace_free(OrrPace *pace);
/* Changes strategy and settings while slots move. Slots that are moving go on.
 *
 * ORR_OK
 * ORR_INVALID  a value is outside of its range; the old settings stay
 */
ORR_API ORR_MUST_USE OrrStatus orr_pace_change(OrrPace *pace, OrrNow now,
                                               const OrrPaceSettings *settings);

/* Takes an event, and decides what may start now.
 *
 * ORR_OK
 * ORR_REFUSED  more slots ended than began; nothing changed
 */
ORR_API ORR_MUST_USE OrrStatus orr_pace_step(OrrPace *pace, OrrNow now,
                                             const OrrPaceEvent *event,
                                             OrrPaceDecision *decision);
/* Pass ORR_PACE_TIME then: more may be allowed. ORR_NEVER: only another event can change
 * that. */
ORR_API OrrTime orr_pace_deadline(const OrrPace *pace);
/* The present rate: 1 to ORR_PACE_STEPS. */
ORR_API uint32_t orr_pace_level(const OrrPace *pace);
ORR_API uint64_t orr_pace_digest(const OrrPace *pace);

/* True if slots may begin at this time; always true without windows. `*until_ms` is the time of
 * the next change, or ORR_NEVER. */
ORR_API bool orr_pace_is_open(const OrrPaceSettings *settings, int64_t wall_ms,
                              int64_t *until_ms);

/* The amount that has to move, and how long that takes without any limit. */
typedef struct OrrPaceWork {
    uint32_t slots;
    uint64_t keys;
    uint64_t bytes;
    OrrTime full_ns;
} OrrPaceWork;

/* How long the work takes from now on if clients never wait too long: with the time in which
 * the rate rises, and the waits between windows. ORR_NEVER: more than a year. */
ORR_API OrrTime orr_pace_estimate(const OrrPaceSettings *settings, int64_t wall_ms,
                                  const OrrPaceWork *work);

ORR_END_DECLS

#endif
