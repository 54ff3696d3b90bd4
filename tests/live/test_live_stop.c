/* The event loop ends when it is stopped, even if no further event comes. */
#include "check.h"

#include "loop.h"

#include <signal.h>

typedef struct Rig {
    LiveLoop *loop;
    LiveTimer *timer;
    unsigned ticks;
} Rig;

static void
on_tick(void *user)
{
    Rig *rig = user;

    if (++rig->ticks < 3) {
        live_timer_set(rig->timer, live_loop_mono_ns() + ORR_NS_PER_MS);
    }
}

static void
stop_after_last_tick(void *user)
{
    Rig *rig = user;

    if (rig->ticks == 3) {
        live_loop_stop(rig->loop);
    }
}

/* The signal's handle keeps the loop alive. A loop that waits once more hangs for ever. */
static void
test_a_stop_before_the_wait_needs_no_event(void)
{
    for (int is_epoll = 0; is_epoll < 2; is_epoll++) {
        Rig rig = {.loop = live_loop_new(is_epoll ? LIVE_LOOP_EPOLL : LIVE_LOOP_AUTO)};

        rig.timer = live_timer_new(rig.loop, on_tick, &rig);
        live_loop_on_signal(rig.loop, SIGUSR1, on_tick, &rig);
        live_loop_before_wait(rig.loop, stop_after_last_tick, &rig);
        on_tick(&rig);
        live_loop_run(rig.loop);

        T_EQ(rig.ticks, 3);
        live_loop_before_wait(rig.loop, NULL, NULL);
        live_loop_free(rig.loop);
    }
}

static const Test tests[] = {
    TEST(test_a_stop_before_the_wait_needs_no_event),
};

T_MAIN("stop", tests)
