/* Random histories of a group. The argument is their number. */
#include "check.h"
#include "group_rig.h"

static uint64_t history_count = 40;

static int
below(Rig *rig, int bound)
{
    return (int)orr_rng_below(&rig->rng, (uint64_t)bound);
}

static void
heal(Rig *rig)
{
    for (int i = 0; i < rig->count; i++) {
        rig->members[i].side = 0;
        rig->members[i].disk_fails = false;
        rig_pause(rig, i, false);
    }
    rig_start_all(rig);
}

/* Only the member `fragile` is ever wiped, so a majority of the voters keeps its files. The
 * seeds keep their addresses. */
static void
draw_fault(Rig *rig, int fragile)
{
    int i = below(rig, rig->count);
    Member *member = &rig->members[i];
    int kind = below(rig, 11);

    if (kind < 2) {
        heal(rig);
    } else if (kind == 2) {
        for (int k = 0; k < rig->count; k++) {
            rig->members[k].side = below(rig, 2);
        }
    } else if (member->group == NULL) {
        member->wall_ahead_ms = orr_rng_between(&rig->rng, -10000000, 10000000);
        if ((size_t)i >= member->config.seed_count) {
            member->config.address = rig_address(i + 10 * below(rig, 3));
        }
        rig_start(rig, i);
    } else if (kind == 3) {
        rig_kill(rig, rig->token_holder);
    } else if (kind == 4) {
        rig_pause(rig, rig->token_holder, true);
    } else if (kind == 5 && fragile != NOBODY) {
        rig_wipe(rig, fragile);
    } else if (kind == 6) {
        member->disk_fails = true;
    } else if (kind == 7) {
        member->disk_ns = orr_rng_between(&rig->rng, MS, 200 * MS);
    } else if (kind == 8 && !member->paused) {
        rig_leave(rig, i);
    } else if (kind == 9) {
        orr_group_set_metadata(member->group, orr_bytes(&rig->now_ns, sizeof rig->now_ns));
    } else {
        rig_kill(rig, i);
    }
}

static void
print_members(const Rig *rig)
{
    for (int i = 0; i < rig->count; i++) {
        const Member *member = &rig->members[i];
        OrrGroupStatus status = orr_group_status(member->group);

        printf("== %s knows %zu members; leader: %s\n%s", member->name, status.member_count,
               status.leader != NULL ? status.leader : status.waits_for, member->traces->str);
    }
}

static uint64_t
run_history(uint64_t seed)
{
    int count = 3 + (int)(seed % 5);
    int seeds = 1 + (int)(seed / 5 % (uint64_t)count);
    Rig *rig = rig_new(count, seeds, seed);
    /* With fewer than three seeds, a seed is at first a majority of the voters. */
    int fragile = seeds >= 3 ? below(rig, count) : seeds < count ? count - 1 : NOBODY;
    unsigned voters = count >= 5 && below(rig, 2) == 0 ? 5 : 3;

    for (int i = 0; i < count; i++) {
        rig->members[i].config.voters = voters;
        rig->members[i].fast_ppm = below(rig, 2) * INT64_C(100000);
    }
    rig->loss_ppm = (uint32_t)below(rig, 3) * 50000;
    rig_start_all(rig);
    for (int i = 0; i < 40; i++) {
        rig_run(rig, orr_rng_between(&rig->rng, 0, MS << below(rig, 15)));
        draw_fault(rig, fragile);
    }
    rig->loss_ppm = 0;
    heal(rig);
    rig_run(rig, 3 * S); /* a member that leaves stops within this time */
    heal(rig);
    bool agrees = rig_await_agreement(rig, 30 * S);
    uint64_t digest = rig->digest;

    if (!agrees || rig->faults > 0) {
        printf("the history with seed %" PRIu64 " fails\n", seed);
        history_count == 1 ? print_members(rig) : (void)0;
    }
    T_TRUE(agrees);
    T_EQ(rig_free(rig), 0);
    return digest;
}

/* Under partitions, lost and late frames, power cuts, wipes, pauses, bad disks, new addresses
 * and drift, there is at most one token, tokens grow, and at the end all members agree. */
static void
test_random_histories_hold(void)
{
    uint64_t seed = t_seed(1);

    for (uint64_t i = 0; i < history_count; i++) {
        run_history(seed + i);
    }
}

/* Wipes all seeds, or each member with a chance of one half. */
static void
wipe_many(Rig *rig)
{
    bool seeds = below(rig, 2) == 0;

    for (int i = 0; i < rig->count; i++) {
        if (seeds ? (size_t)i < rig->members[i].config.seed_count : below(rig, 2) == 0) {
            rig_wipe(rig, i);
            rig->members[i].side = below(rig, 4) != 0;
            rig_start(rig, i);
        }
    }
}

/* Any number of members may lose their disks at any time, also during the founding. The group
 * may then stay without a leader, but there is at most one token, and tokens grow. */
static void
test_any_wipes_are_safe(void)
{
    uint64_t first = t_seed(1);

    for (uint64_t seed = first; seed < first + history_count; seed++) {
        int count = 4 + (int)(seed % 5);
        Rig *rig = rig_new(count, 1 + (int)(seed / 5 % 5) % count, seed);
        int calm = below(rig, 12); /* faults before the first wipe */

        for (int i = 0; i < count; i++) {
            rig->members[i].config.voters = count > 5 && seed % 3 == 0 ? 5 : 3;
            rig->members[i].config.failure_timeout_ns = S; /* so that the votes move often */
        }
        rig->loss_ppm = (uint32_t)below(rig, 3) * 50000;
        rig_start_all(rig);
        for (int i = 0; i < 20; i++) {
            rig_run(rig, orr_rng_between(&rig->rng, 0, MS << (6 + below(rig, 8))));
            i >= calm &&below(rig, 4) == 0 ? wipe_many(rig) : draw_fault(rig, NOBODY);
        }
        if (rig->faults > 0) {
            printf("the history with seed %" PRIu64 " fails\n", seed);
        }
        T_EQ(rig_free(rig), 0);
    }
}

/* The same seed gives the same frames. */
static void
test_a_history_repeats(void)
{
    uint64_t first = run_history(7);

    T_EQ(run_history(7), first);
}

static const Test tests[] = {TEST(test_random_histories_hold), TEST(test_any_wipes_are_safe),
                             TEST(test_a_history_repeats)};

int
main(int argc, char **argv)
{
    history_count = argc > 1 ? strtoull(argv[1], NULL, 10) : history_count;
    return t_main("group_random", tests, G_N_ELEMENTS(tests));
}
