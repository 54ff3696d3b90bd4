/* How long clients wait, as the daemon measures it for the pace of rebalancing. */
#include "check.h"

#include "waits.h"

#define US ORR_NS_PER_US

/* A second with a request of 20 us every 5 ms. Other work of 3 ms ends `gap_ns` before every
 * `every`-th of them. */
static OrrEvent
measure(unsigned every, OrrTime gap_ns)
{
    LiveWaits waits = {0};
    OrrEvent event = {0};

    for (unsigned i = 1; event.type != ORR_EVENT_MEASURED; i++) {
        OrrTime at = 5000 * US * i;

        if (i % every == 0) {
            live_waits_step(&waits, at - gap_ns - 3000 * US, at - gap_ns, false);
            (void)live_waits_turn(&waits, &event);
        }
        live_waits_step(&waits, at, at + 20 * US, true);
        (void)live_waits_turn(&waits, &event);
    }
    return event;
}

/* Other work counts for the p99 if it delays more than one request in a hundred. */
static void
test_p99_counts_work_ahead_of_requests(void)
{
    OrrTime delayed_ns = measure(20, US).measured.p99_ns;

    T_TRUE(delayed_ns >= 3020 * US && delayed_ns <= 3220 * US);
    T_EQ(measure(150, US).measured.p99_ns, 22 * US);
    T_EQ(measure(20, 1000 * US).measured.p99_ns, 22 * US);
}

/* The load is the part of the time that all work took. */
static void
test_load(void)
{
    T_EQ(measure(2, US).measured.load_ppm / 10000, 30);
}

static const Test tests[] = {
    TEST(test_p99_counts_work_ahead_of_requests),
    TEST(test_load),
};

T_MAIN("waits", tests)
