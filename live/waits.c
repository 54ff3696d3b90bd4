#include "waits.h"

#include <glib.h>

/* A shorter gap is the writing of replies, not sleep. */
#define AWAKE_NS (100 * ORR_NS_PER_US)

/* The wait is shifted by one octave, so that the first buckets are 1 us wide. */
static size_t
bucket_of(OrrTime wait_ns)
{
    uint64_t value = (uint64_t)(wait_ns / ORR_NS_PER_US) + LIVE_WAITS_OCTAVE;
    size_t shift = g_bit_storage(value / LIVE_WAITS_OCTAVE) - 1;

    return MIN(shift * LIVE_WAITS_OCTAVE + (value >> shift) - LIVE_WAITS_OCTAVE,
               LIVE_WAITS_BUCKETS - 1);
}

static OrrTime
end_of(size_t bucket)
{
    uint64_t value = (uint64_t)(LIVE_WAITS_OCTAVE + bucket % LIVE_WAITS_OCTAVE + 1)
                     << bucket / LIVE_WAITS_OCTAVE;

    return (OrrTime)(value - LIVE_WAITS_OCTAVE) * ORR_NS_PER_US;
}

static OrrTime
p99_of(const LiveWaits *waits)
{
    uint64_t slower = 0;

    for (size_t i = LIVE_WAITS_BUCKETS; i-- > 0;) {
        slower += waits->buckets[i];
        if (slower > MAX(waits->count / 100, 1)) { /* one slow request among few is no p99 */
            return end_of(i);
        }
    }
    return 0;
}

static void
count_turn(LiveWaits *waits)
{
    bool awake = waits->began_ns - waits->previous_ended_ns < AWAKE_NS;

    waits->buckets[bucket_of(waits->ended_ns - (awake ? waits->previous_began_ns
                                                      : waits->began_ns))] += waits->requests;
    waits->count += waits->requests;
    waits->busy_ns += waits->ended_ns - (awake ? waits->previous_ended_ns : waits->began_ns);
    waits->previous_began_ns = waits->began_ns;
    waits->previous_ended_ns = waits->ended_ns;
    waits->began_ns = 0;
    waits->requests = 0;
}

bool
live_waits_turn(LiveWaits *waits, OrrEvent *event)
{
    OrrTime span_ns = 0;

    if (waits->began_ns == 0) {
        return false;
    }
    if (waits->since_ns == 0) {
        waits->since_ns = waits->began_ns;
    }
    count_turn(waits);
    span_ns = waits->ended_ns - waits->since_ns;
    if (span_ns < ORR_NS_PER_S) {
        return false;
    }
    *event = (OrrEvent){.type = ORR_EVENT_MEASURED};
    event->measured.p99_ns = p99_of(waits);
    event->measured.load_ppm = (uint32_t)(waits->busy_ns / (span_ns / 1000000));
    waits->since_ns = waits->ended_ns;
    waits->busy_ns = 0;
    waits->count = 0;
    memset(waits->buckets, 0, sizeof waits->buckets);
    return true;
}
