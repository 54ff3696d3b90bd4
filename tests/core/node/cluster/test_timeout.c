/* The node timeout is changed while a cluster runs: nodes differ for a while, leases must not.
 */
#include "box.h"
#include "check.h"

#define SHORT ORR_NS_PER_S
#define LONG (10 * ORR_NS_PER_S)
#define STEP (10 * ORR_NS_PER_MS)

static Box *
formed(OrrTime timeout_ns)
{
    OrrSettings settings = orr_settings_default();
    Box *box;

    settings.node_timeout_ns = timeout_ns;
    box = box_new(3, 1, &settings);
    box_boot_all(box);
    box_run(box, 2 * timeout_ns);
    return box;
}

/* CONFIG SET of one node; a restart keeps it. */
static void
set_timeout(Box *box, size_t index, OrrTime timeout_ns)
{
    OrrEvent event = {.type = ORR_EVENT_SETTINGS};
    OrrSettings *settings = &box->nodes[index].config.settings;

    settings->node_timeout_ns = timeout_ns;
    event.settings = settings;
    if (box->nodes[index].node != NULL) {
        T_EQ(box_event(box, index, &event), ORR_OK);
    }
}

static void
set_all(Box *box, size_t first, OrrTime timeout_ns)
{
    for (size_t i = first; i < box->count; i++) {
        set_timeout(box, i, timeout_ns);
    }
}

static void
isolate(Box *box, size_t index)
{
    for (size_t i = 0; i < box->count; i++) {
        box_cut(box, index, i, true);
    }
}

/* At how many moments the first slot has that owner: -1 nobody, -2 two at once. */
static int
moments_of(Box *box, int owner, OrrTime duration_ns)
{
    int count = 0;

    for (OrrTime at = 0; at < duration_ns; at += STEP) {
        box_run(box, STEP);
        count += box_owner(box, 0) == owner;
    }
    return count;
}

/* An owner that was told of a longer timeout, and then cut off, stops as early as those expect
 * who were not told. */
static void
test_an_owner_alone_with_a_longer_timeout_stops_in_time(void)
{
    Box *box = formed(SHORT);

    set_timeout(box, 0, LONG);
    isolate(box, 0);

    T_EQ(moments_of(box, -2, 2 * LONG), 0);
    T_EQ(box_owner(box, 0), 3);
    box_free(box);
}

/* While the timeout of all is changed in peace, up and down, the owner serves all the time. */
static void
test_in_peace_nobody_notices(void)
{
    Box *box = formed(SHORT);

    set_all(box, 0, LONG);
    T_EQ(moments_of(box, 0, 2 * LONG), 2 * LONG / STEP);
    set_all(box, 0, SHORT);
    T_EQ(moments_of(box, 0, 3 * LONG), 3 * LONG / STEP);
    box_free(box);
}

/* Once all know of it the new timeout is what an owner that is cut off goes by. */
static void
test_leases_become_as_long_as_the_timeout(void)
{
    Box *box = formed(SHORT);
    int served;

    set_all(box, 0, LONG);
    box_run(box, LONG);
    isolate(box, 0);
    served = moments_of(box, 0, 2 * LONG);

    T_TRUE(served > LONG / STEP * 7 / 10);
    T_TRUE(served <= LONG / STEP);
    box_free(box);
}

/* Voters that are told of a shorter timeout, and restart with it, still wait for the owner that
 * could not be told. */
static void
test_voters_wait_for_an_owner_that_was_not_told(void)
{
    Box *box = formed(LONG);

    isolate(box, 0);
    set_all(box, 1, SHORT);
    for (size_t i = 1; i < 3; i++) {
        box_kill(box, i);
        box_boot(box, i);
    }

    T_EQ(moments_of(box, -2, 3 * LONG), 0);
    T_EQ(box_owner(box, 0), 3);
    box_free(box);
}

/* A member that is dead cannot say that it knows: leases stay short, and are renewed in time.
 */
static void
test_a_dead_member_costs_no_service(void)
{
    Box *box = formed(SHORT);

    box_kill(box, 5);
    set_all(box, 0, LONG);
    T_EQ(moments_of(box, 0, 2 * LONG), 2 * LONG / STEP);
    isolate(box, 0);
    T_TRUE(moments_of(box, 0, LONG) <= SHORT / STEP);

    box_free(box);
}

/* A timeout that was a slip, and is taken back at once, binds nobody for long: neither does the
 * word of a member that was dead all the time. */
static void
test_a_slip_is_taken_back(void)
{
    Box *box = formed(SHORT);

    box_kill(box, 5);
    box_run(box, 2 * SHORT);
    set_all(box, 0, 100 * LONG);
    box_run(box, 2 * SHORT);
    set_all(box, 0, SHORT);
    box_run(box, 2 * SHORT);
    isolate(box, 0);

    T_EQ(moments_of(box, -2, 4 * SHORT), 0);
    T_EQ(box_owner(box, 0), 3);
    box_free(box);
}

/* The same where all were there, and went by it. */
static void
test_long_leases_end_when_they_are_shortened(void)
{
    Box *box = formed(SHORT);

    set_all(box, 0, 100 * LONG);
    box_run(box, LONG);
    set_all(box, 0, SHORT);
    T_EQ(moments_of(box, 0, 2 * SHORT), 2 * SHORT / STEP);
    isolate(box, 0);

    T_EQ(moments_of(box, -2, 4 * SHORT), 0);
    T_EQ(box_owner(box, 0), 3);
    box_free(box);
}

/* Whoever comes back with another timeout in its file is in the same position. */
static void
test_a_restart_with_a_longer_timeout_is_no_way_around(void)
{
    Box *box = formed(SHORT);

    box_kill(box, 0);
    box->nodes[0].config.settings.node_timeout_ns = LONG;
    box_boot(box, 0);
    box_run(box, SHORT / 10);
    T_EQ(box_owner(box, 0), 0);
    isolate(box, 0);

    T_EQ(moments_of(box, -2, 2 * LONG), 0);
    T_EQ(box_owner(box, 0), 3);
    box_free(box);
}

static const Test TESTS[] = {
    TEST(test_an_owner_alone_with_a_longer_timeout_stops_in_time),
    TEST(test_in_peace_nobody_notices),
    TEST(test_leases_become_as_long_as_the_timeout),
    TEST(test_voters_wait_for_an_owner_that_was_not_told),
    TEST(test_a_dead_member_costs_no_service),
    TEST(test_a_slip_is_taken_back),
    TEST(test_long_leases_end_when_they_are_shortened),
    TEST(test_a_restart_with_a_longer_timeout_is_no_way_around),
};

T_MAIN("timeout", TESTS)
