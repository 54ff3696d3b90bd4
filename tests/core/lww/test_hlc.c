#include "check.h"

#include <orrery/hlc.h>
#include <orrery/rng.h>

#define NODES 5u
#define STEPS 200000u

static const OrrId A = {{1}};
static const OrrId B = {{2}};

static OrrHlc
clock_of(OrrId node, uint64_t incarnation, const OrrStamp *kept)
{
    OrrHlc clock;

    T_REQUIRE(orr_hlc_start(&clock, &node, incarnation, kept) == ORR_OK);
    return clock;
}

static bool
is_later(OrrStamp a, OrrStamp b)
{
    return orr_stamp_compare(&a, &b) > 0 && orr_stamp_compare(&b, &a) < 0;
}

/* A node's stamps follow its wall clock, and go on rising when that clock is set back. */
static void
test_hlc_rises_when_the_wall_clock_goes_back(void)
{
    OrrHlc clock = clock_of(A, 1, NULL);
    OrrStamp first = orr_hlc_next(&clock, 1000);
    OrrStamp same = orr_hlc_next(&clock, 1000);
    OrrStamp back = orr_hlc_next(&clock, 400);
    OrrStamp on = orr_hlc_next(&clock, 1001);

    T_EQ(first.wall_ms, 1000);
    T_TRUE(is_later(same, first));
    T_TRUE(is_later(back, same));
    T_TRUE(is_later(on, back));
    T_EQ(on.wall_ms, 1001);
    T_EQ(on.logical, 0);
    T_EQ(orr_hlc_ahead_ms(&clock, 400), 601);
    T_EQ(orr_hlc_ahead_ms(&clock, 5000), 0);
}

/* A node that starts again while its wall clock is behind continues after its stored stamp. */
static void
test_hlc_rises_across_a_restart(void)
{
    OrrHlc before = clock_of(A, 1, NULL);
    OrrStamp kept = orr_hlc_next(&before, 9000);
    OrrHlc after = clock_of(A, 2, &kept);
    OrrStamp lost = orr_hlc_next(&before, 9000); /* never stored */
    OrrStamp next = orr_hlc_next(&after, 20);

    T_TRUE(is_later(next, kept));
    T_TRUE(orr_stamp_compare(&next, &lost) != 0);
}

/* An answer has a later stamp than the write that it answers, whatever the clocks say. */
static void
test_hlc_orders_an_answer_after_its_cause(void)
{
    OrrHlc fast = clock_of(B, 1, NULL);
    OrrHlc slow = clock_of(A, 1, NULL);
    OrrStamp cause = orr_hlc_next(&fast, 1500);

    T_EQ(orr_hlc_observe(&slow, 1000, &cause), ORR_OK);
    T_TRUE(is_later(orr_hlc_next(&slow, 1000), cause));
}

/* A stamp from the far future is refused, and cannot move the clock, not even in small steps.
 */
static void
test_hlc_refuses_what_is_too_far_ahead(void)
{
    OrrHlc clock = clock_of(A, 1, NULL);
    OrrStamp seen = {.wall_ms = 1501, .node = B};
    OrrStamp wrong = {.wall_ms = -1, .node = B};
    unsigned refused = 0;

    T_EQ(orr_hlc_observe(&clock, 1000, &seen), ORR_REFUSED);
    T_EQ(orr_hlc_next(&clock, 1000).wall_ms, 1000);
    seen.wall_ms = 1500;
    T_EQ(orr_hlc_observe(&clock, 1000, &seen), ORR_OK);
    for (unsigned i = 0; i < 1000; i++) {
        seen.wall_ms = orr_hlc_next(&clock, 1000).wall_ms;
        seen.logical = UINT32_MAX;
        refused += orr_hlc_observe(&clock, 1000, &seen) == ORR_REFUSED;
    }

    T_EQ(refused, 999);
    T_EQ(orr_hlc_ahead_ms(&clock, 1000), 501);
    T_EQ(orr_hlc_observe(&clock, 1000, &wrong), ORR_MALFORMED);
    clock.ahead_max_ms = 10000;
    seen.wall_ms = 11000;
    T_EQ(orr_hlc_observe(&clock, 1000, &seen), ORR_OK);
}

/* No clock reading and no stored stamp makes the clock run over. */
static void
test_hlc_has_room_at_its_limits(void)
{
    OrrStamp kept = {.wall_ms = ORR_HLC_WALL_MAX_MS, .logical = UINT32_MAX};
    OrrHlc clock = clock_of(A, 1, &kept);
    OrrStamp next = orr_hlc_next(&clock, INT64_MAX);
    OrrHlc young = clock_of(A, 1, NULL);
    OrrStamp early = orr_hlc_next(&young, INT64_MIN);
    OrrStamp none = {0};

    T_TRUE(is_later(next, kept));
    T_EQ(orr_hlc_ahead_ms(&clock, INT64_MIN), ORR_HLC_WALL_MAX_MS + 1);
    T_TRUE(is_later(early, none));
    T_TRUE(orr_stamp_is_none(&none));
    T_FALSE(orr_stamp_is_none(&early));
    kept.wall_ms++;
    T_EQ(orr_hlc_start(&clock, &A, 1, &kept), ORR_INVALID);
    kept.wall_ms = -1;
    T_EQ(orr_hlc_start(&clock, &A, 1, &kept), ORR_INVALID);
    T_EQ(clock.last.wall_ms, next.wall_ms);
}

/* Two writes of one instant are ordered by node, then by incarnation, on every machine. */
static void
test_hlc_breaks_ties_by_node_and_incarnation(void)
{
    OrrStamp a = {7, 1, A, 9};
    OrrStamp b = {7, 1, B, 1};
    OrrStamp b_again = {7, 1, B, 2};

    T_TRUE(is_later(b, a));
    T_TRUE(is_later(b_again, b));
    T_EQ(orr_stamp_compare(&b, &b), 0);
}

typedef struct Machine {
    OrrHlc clock;
    int64_t wall_ms;
    OrrStamp kept;
} Machine;

/* Five nodes write, hear of each other's writes and start again, while their wall clocks run
 * and jump as they like. Each stamp is later than all that its node has seen. */
static void
test_hlc_rises_in_any_history(void)
{
    OrrRng rng = orr_rng_new(t_seed(20141));
    Machine machines[NODES];
    OrrStamp last = {0};
    unsigned wrong = 0;
    unsigned refused = 0;

    for (uint8_t i = 0; i < NODES; i++) {
        machines[i] = (Machine){clock_of((OrrId){{i}}, 1, NULL), 1000000, {0}};
    }
    for (unsigned step = 0; step < STEPS; step++) {
        Machine *self = &machines[orr_rng_below(&rng, NODES)];
        uint64_t what = orr_rng_below(&rng, 100);

        self->wall_ms += orr_rng_between(&rng, 0, 2);
        if (what < 2) {
            self->wall_ms += orr_rng_between(&rng, -700, 700);
        } else if (what < 4) {
            self->clock =
                clock_of(self->clock.last.node, self->clock.last.incarnation + 1, &self->kept);
        } else if (what < 50) {
            if (orr_hlc_observe(&self->clock, self->wall_ms, &last) != ORR_OK) {
                refused++;
            } else if (orr_stamp_compare(&last, &self->kept) > 0) {
                self->kept = last;
            }
        } else {
            last = orr_hlc_next(&self->clock, self->wall_ms);
            wrong += !is_later(last, self->kept);
            self->kept = last;
        }
    }

    T_EQ(wrong, 0);
    T_TRUE(refused > 0);
}

static const Test TESTS[] = {
    TEST(test_hlc_rises_when_the_wall_clock_goes_back),
    TEST(test_hlc_rises_across_a_restart),
    TEST(test_hlc_orders_an_answer_after_its_cause),
    TEST(test_hlc_refuses_what_is_too_far_ahead),
    TEST(test_hlc_has_room_at_its_limits),
    TEST(test_hlc_breaks_ties_by_node_and_incarnation),
    TEST(test_hlc_rises_in_any_history),
};

T_MAIN("hlc", TESTS)
