/* The planner of slot moves: random clusters, whose plans a checker of its own judges, and
 * wrong plans that this checker must reject. */
#include "plan_rig.h"

#define RANDOM_SHARDS 40u

/* A cluster of 2 to RANDOM_SHARDS shards with random weights, owners and changes. */
static Cluster *
random_cluster(OrrRng *rng, bool weighted)
{
    uint32_t count = 2 + (uint32_t)orr_rng_below(rng, RANDOM_SHARDS - 1);
    Cluster *self = cluster_of(count);
    uint64_t chaos = orr_rng_below(rng, 3) == 0 ? orr_rng_below(rng, 1000000) : 0;
    uint64_t changed = orr_rng_below(rng, 4);

    for (uint32_t i = 0; i < count && weighted; i++) {
        self->shards[i].weight = 1 + (uint32_t)orr_rng_below(rng, 4);
    }
    for (uint32_t i = 0; i < count; i++) {
        self->shards[i].zone = i % 3;
    }
    for (uint32_t i = 1; i < count && i <= changed; i++) {
        self->shards[i].state =
            orr_rng_below(rng, 2) == 0 ? ORR_PLAN_DRAINING : ORR_PLAN_JOINING;
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if (self->shards[self->owner[slot]].state == ORR_PLAN_JOINING) {
            self->owner[slot] = 0;
        }
        if (orr_rng_chance_ppm(rng, (uint32_t)chaos)) {
            self->owner[slot] = (uint16_t)orr_rng_below(rng, count);
        }
    }
    return self;
}

/* Slots get between 0 and 2 MB, and a load that is up to 16 times as great as another. */
static void
give_load(Cluster *cluster, OrrRng *rng, OrrPlanMeasure measure)
{
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint64_t *figure = cluster->slots[slot].figure;

        figure[ORR_PLAN_BYTES] = orr_rng_below(rng, 2 * MB);
        figure[ORR_PLAN_CPU] = 1000 + orr_rng_below(rng, 1000) * orr_rng_below(rng, 16);
    }
    memset(cluster->input.mix, 0, sizeof cluster->input.mix);
    cluster->input.mix[measure] = 1;
}

static void
expect(const Cluster *cluster, const OrrPlan *plan, const char *wrong)
{
    Outcome out;
    const char *found = judge(cluster, plan, &out);

    T_STR_EQ(found == NULL ? "" : found, wrong);
}

/* By number of slots, each shard gets its share, and no plan could move fewer slots. */
static void
test_counts_move_the_least(void)
{
    OrrRng rng = orr_rng_new(t_seed(1));

    for (int run = 0; run < 100; run++) {
        Cluster *cluster = random_cluster(&rng, true);
        OrrPlan *plan = plan_of(cluster);

        expect(cluster, plan, "");
        orr_plan_free(plan);
        free(cluster);
    }
}

/* By load, no shard is hotter than 1.025 times its share, and hardly more bytes move than must;
 * after that, nothing more moves. */
static void
check_loads(uint64_t seed, int runs)
{
    OrrRng rng = orr_rng_new(seed);

    for (int run = 0; run < runs; run++) {
        Cluster *cluster = random_cluster(&rng, run % 4 < 2);
        OrrPlan *plan = NULL;
        Outcome out;

        give_load(cluster, &rng, run % 2 == 0 ? ORR_PLAN_BYTES : ORR_PLAN_CPU);
        cluster->input.threshold_ppm = 50000;
        plan = plan_of(cluster);
        expect(cluster, plan, "");

        T_TRUE(apply(cluster, plan, &out) == NULL);
        orr_plan_free(plan);
        memcpy(cluster->owner, out.owner, sizeof out.owner);
        plan = plan_of(cluster);
        T_EQ(plan->move_count, 0);
        orr_plan_free(plan);
        free(cluster);
    }
}

/* In the last run of the second seed, whole ranges would move 11 % more bytes than must. */
static void
test_loads_are_balanced(void)
{
    check_loads(t_seed(2), 100);
    check_loads(113, 39);
}

/* Hundreds of shards end balanced, too, though a single slot is several percent of a share. */
static void
test_large_slots_are_exchanged(void)
{
    OrrRng rng = orr_rng_new(t_seed(4));

    for (uint32_t run = 0; run < 8; run++) {
        Cluster *cluster = cluster_of(250 * (1 + run / 2));
        OrrPlan *plan = NULL;

        give_load(cluster, &rng, run % 2 == 0 ? ORR_PLAN_BYTES : ORR_PLAN_CPU);
        for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
            cluster->slots[slot].figure[ORR_PLAN_BYTES] += MB;
            if (cluster->owner[slot] % 10 == 9) {
                cluster->owner[slot]--;
            }
        }
        cluster->coarse = true;
        plan = plan_of(cluster);
        expect(cluster, plan, "");
        orr_plan_free(plan);
        free(cluster);
    }
}

/* Slots that differ only by chance move in long ranges, not one here and one there. */
static void
test_noise_does_not_cut_the_map_up(void)
{
    OrrRng rng = orr_rng_new(t_seed(3));
    Cluster *cluster = cluster_of(5);

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint64_t keys = 1 + orr_rng_below(&rng, 12);

        cluster->owner[slot] = (uint16_t)(slot * 3 / ORR_SLOT_COUNT);
        cluster->slots[slot].figure[ORR_PLAN_KEYS] = keys;
        cluster->slots[slot].figure[ORR_PLAN_BYTES] = keys * (MB + orr_rng_below(&rng, MB / 4));
    }
    for (int by = ORR_PLAN_KEYS; by <= ORR_PLAN_BYTES; by++) {
        OrrPlan *plan = NULL;

        memset(cluster->input.mix, 0, sizeof cluster->input.mix);
        cluster->input.mix[by] = 1;
        plan = plan_of(cluster);
        expect(cluster, plan, "");
        T_TRUE(plan->move_count <= plan->moved_slots / 50);
        orr_plan_free(plan);
    }
    free(cluster);
}

/* The checker rejects plans that are wrong in one way each. */
static void
test_wrong_plans_are_rejected(void)
{
    Cluster *cluster = cluster_of(4);
    OrrPlan *plan = NULL;
    OrrPlanMove first;

    cluster->shards[3].state = ORR_PLAN_DRAINING;
    plan = plan_of(cluster);
    expect(cluster, plan, "");
    first = plan->moves[0];

    plan->moves[0].to = 3;
    expect(cluster, plan, "a target takes no slots");
    plan->moves[0] = first;
    plan->moves[0].from = 0;
    expect(cluster, plan, "a source does not own the slot");
    plan->moves[0] = first;
    plan->moves[1].first = first.first;
    plan->moves[1].last = first.last;
    expect(cluster, plan, "a slot moves twice, or nowhere");
    plan->move_count = 1;
    expect(cluster, plan, "a slot stays that must move");
    cluster->shards[first.to].room_bytes = MB;
    expect(cluster, plan, "a target has no room");
    orr_plan_free(plan);
    free(cluster);

    cluster = cluster_of(4);
    plan = plan_of(cluster);
    T_EQ(plan->move_count, 0);
    plan->moves[0] = (OrrPlanMove){.first = 0, .last = 99, .from = 0, .to = 1};
    plan->move_count = 1;
    expect(cluster, plan, "a shard has not its share of slots");
    cluster->input.mix[ORR_PLAN_SLOTS] = 0;
    cluster->input.mix[ORR_PLAN_BYTES] = 1;
    plan->moves[0].last = 49;
    expect(cluster, plan, "a target is hotter than the source was");
    orr_plan_free(plan);
    free(cluster);

    cluster = cluster_of(3); /* 5462, 5461 and 5461 slots */
    plan = plan_of(cluster);
    plan->moves[0] = (OrrPlanMove){.first = 0, .last = 0, .from = 0, .to = 1};
    plan->move_count = 1;
    expect(cluster, plan, "more slots move than must");
    orr_plan_free(plan);
    free(cluster);
}

/* Neither the order of the shards nor repetition changes a plan. */
static void
test_order_of_shards_does_not_matter(void)
{
    OrrRng rng = orr_rng_new(t_seed(3));

    for (int run = 0; run < 20; run++) {
        Cluster *cluster = random_cluster(&rng, true);
        Cluster *turned = malloc(sizeof *turned);
        uint32_t count = (uint32_t)cluster->input.shard_count;
        OrrPlan *a = NULL;
        OrrPlan *b = NULL;

        if (run % 2 == 0) {
            give_load(cluster, &rng, ORR_PLAN_CPU);
        }
        memcpy(turned, cluster, sizeof *turned);
        turned->input.shards = turned->shards;
        turned->input.owner = turned->owner;
        turned->input.slots = turned->slots;
        for (uint32_t i = 0; i < count; i++) {
            turned->shards[i] = cluster->shards[count - 1 - i];
        }
        for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
            turned->owner[slot] = (uint16_t)(count - 1 - cluster->owner[slot]);
        }
        a = plan_of(cluster);
        b = plan_of(turned);

        T_REQUIRE(a->move_count == b->move_count);
        for (size_t i = 0; i < a->move_count; i++) {
            T_EQ(a->moves[i].first, b->moves[i].first);
            T_EQ(a->moves[i].last, b->moves[i].last);
            T_EQ(a->moves[i].to, count - 1 - b->moves[i].to);
        }
        orr_plan_free(a);
        orr_plan_free(b);
        free(cluster);
        free(turned);
    }
}

/* A shard never gets more bytes than it has room for; what fits nowhere stays. */
static void
test_room_is_never_exceeded(void)
{
    OrrRng rng = orr_rng_new(t_seed(4));
    uint32_t stuck = 0;

    for (int run = 0; run < 60; run++) {
        Cluster *cluster = random_cluster(&rng, true);
        OrrPlan *plan = NULL;
        Outcome out;

        if (run % 2 == 0) {
            give_load(cluster, &rng, ORR_PLAN_BYTES);
        }
        for (size_t i = 0; i < cluster->input.shard_count; i++) {
            cluster->shards[i].room_bytes = orr_rng_below(&rng, 200) * MB;
        }
        plan = plan_of(cluster);

        T_STR_EQ(apply(cluster, plan, &out) == NULL ? "" : "wrong", "");
        stuck += plan->stuck_slots;
        orr_plan_free(plan);
        free(cluster);
    }
    T_TRUE(stuck != 0);
}

/* A slot of unknown size goes only where there is any amount of room. */
static void
test_unknown_sizes_need_any_room(void)
{
    Cluster *cluster = cluster_of(3);
    OrrPlan *plan = NULL;

    cluster->input.slots = NULL;
    cluster->shards[0].state = ORR_PLAN_DRAINING;
    cluster->shards[1].room_bytes = 1000000 * MB;
    plan = plan_of(cluster);

    T_REQUIRE(plan->move_count != 0);
    for (size_t i = 0; i < plan->move_count; i++) {
        T_EQ(plan->moves[i].to, 2);
    }
    orr_plan_free(plan);
    free(cluster);
}

/* A slot that is hotter than a whole shard should be is named and stays; its neighbours leave.
 */
static void
test_hot_slot_stays(void)
{
    Cluster *cluster = cluster_of(4);
    OrrPlan *plan = NULL;
    Outcome out;

    cluster->input.mix[ORR_PLAN_SLOTS] = 0;
    cluster->input.mix[ORR_PLAN_CPU] = 1;
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        cluster->slots[slot].figure[ORR_PLAN_CPU] = slot == 5000 ? 16384000 : 1000;
    }
    plan = plan_of(cluster);

    T_REQUIRE(plan->hot_count == 1);
    T_EQ(plan->hot_slots[0], 5000);
    T_TRUE(apply(cluster, plan, &out) == NULL);
    T_EQ(out.owner[5000], 1);
    (void)weigh(cluster, &out);
    T_TRUE(out.after[1] < 2.05);
    T_TRUE(out.after[0] < 0.69 && out.after[2] < 0.69 && out.after[3] < 0.69);
    orr_plan_free(plan);
    free(cluster);
}

/* Three large slots of one shard end on three shards, and then nothing more moves. */
static void
test_large_slots_are_separated(void)
{
    static const uint64_t sizes[][3] = {{250, 150, 120}, {250, 250, 20}, {170, 170, 170}};

    for (size_t run = 0; run < sizeof sizes / sizeof *sizes; run++) {
        Cluster *cluster = cluster_of(3);
        OrrPlan *plan = NULL;
        Outcome out;

        cluster->input.mix[ORR_PLAN_SLOTS] = 0;
        cluster->input.mix[ORR_PLAN_BYTES] = 1;
        for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
            cluster->slots[slot].figure[ORR_PLAN_BYTES] =
                slot < 3 ? sizes[run][slot] * MB : 3000;
        }
        plan = plan_of(cluster);

        T_TRUE(apply(cluster, plan, &out) == NULL);
        (void)weigh(cluster, &out);
        T_TRUE(out.after[0] < 1.35 && out.after[1] < 1.35 && out.after[2] < 1.35);
        orr_plan_free(plan);
        memcpy(cluster->owner, out.owner, sizeof out.owner);
        plan = plan_of(cluster);
        T_EQ(plan->move_count, 0);
        orr_plan_free(plan);
        free(cluster);
    }
}

/* A shard with little room gets a few long ranges that fill it, and no scattered empty slots.
 * The other shards divide the rest evenly. */
static void
test_full_shard_gets_no_scattered_slots(void)
{
    static const uint64_t rooms[] = {0, MB / 2, 1000 * MB};

    for (size_t run = 0; run < 12; run++) {
        Cluster *cluster = cluster_of(4);
        OrrPlan *plan = NULL;
        Outcome out;

        cluster->input.mix[ORR_PLAN_SLOTS] = run % 2;
        cluster->input.mix[ORR_PLAN_BYTES] = 1 - run % 2;
        cluster->shards[2].state = run < 6 ? ORR_PLAN_NORMAL : ORR_PLAN_DRAINING;
        cluster->shards[3].room_bytes = rooms[run % 3];
        for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
            cluster->owner[slot] %= 3;
            cluster->slots[slot].figure[ORR_PLAN_BYTES] = slot % 10 == 0 ? 0 : MB;
        }
        plan = plan_of(cluster);

        T_TRUE(apply(cluster, plan, &out) == NULL);
        (void)weigh(cluster, &out);
        T_EQ(plan->stuck_slots, 0);
        T_EQ(plan->move_count / 20, 0);
        T_TRUE(out.arrived[3] + MB > rooms[run % 3] * 95 / 100);
        T_TRUE(out.slots[0] < out.slots[1] * 105 / 100);
        orr_plan_free(plan);
        free(cluster);
    }
}

/* Below the threshold nothing moves; above it, everything that it takes for an even balance. */
static void
test_threshold(void)
{
    Cluster *cluster = cluster_of(4);
    OrrPlan *plan = NULL;

    for (uint32_t slot = 0; slot < 160; slot++) {
        cluster->owner[slot] = 3; /* 3.9 % more than its share */
    }
    cluster->input.threshold_ppm = 40000;
    plan = plan_of(cluster);
    T_EQ(plan->moved_slots, 0);
    orr_plan_free(plan);
    cluster->input.threshold_ppm = 39000;
    plan = plan_of(cluster);
    T_EQ(plan->moved_slots, 160);
    orr_plan_free(plan);
    free(cluster);
}

/* Slots stay in their zone if that costs no further moves. */
static void
test_slots_stay_in_their_zone(void)
{
    Cluster *cluster = cluster_of(8);
    OrrPlan *plan = NULL;

    for (uint32_t i = 0; i < 8; i++) {
        cluster->shards[i].zone = i % 2;
    }
    cluster->shards[2].state = ORR_PLAN_JOINING;
    cluster->shards[5].state = ORR_PLAN_JOINING;
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        uint16_t *owner = &cluster->owner[slot];

        *owner = *owner == 2 ? 4 : *owner;
        *owner = *owner == 5 ? 3 : *owner;
    }
    plan = plan_of(cluster);

    expect(cluster, plan, "");
    T_EQ(plan->moved_slots, 4096);
    for (size_t i = 0; i < plan->move_count; i++) {
        const OrrPlanMove *move = &plan->moves[i];

        T_EQ(cluster->shards[move->from].zone, cluster->shards[move->to].zone);
    }
    orr_plan_free(plan);
    free(cluster);
}

/* The fewest bytes of any distribution of eight slots to three shards within the goal, or
 * UINT64_MAX. All other slots are empty. */
static uint64_t
search_all(const Cluster *cluster, const uint64_t *bytes)
{
    uint64_t best = UINT64_MAX;
    uint64_t whole = 0;

    for (int i = 0; i < 8; i++) {
        whole += bytes[i];
    }
    for (unsigned code = 0; code < 6561; code++) {
        uint64_t held[3] = {0};
        uint64_t moved = 0;
        unsigned rest = code;
        bool good = true;

        for (uint32_t i = 0; i < 8; i++, rest /= 3) {
            held[rest % 3] += bytes[i];
            moved += rest % 3 == cluster->owner[i * 2000] ? 0 : bytes[i];
        }
        for (int i = 0; i < 3; i++) {
            good = good && held[i] * 3000 >= whole * 982 && held[i] * 3000 <= whole * 1018;
        }
        best = good && moved < best ? moved : best;
    }
    return best;
}

/* On small clusters, where all distributions can be tried, none moves less than the bound. */
static void
test_bound_holds_on_small_clusters(void)
{
    OrrRng rng = orr_rng_new(t_seed(5));
    int solved = 0;

    for (int run = 0; run < 200; run++) {
        Cluster *cluster = cluster_of(3);
        uint64_t bytes[8];
        uint64_t best = 0;
        OrrPlan *plan = NULL;

        for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
            cluster->slots[slot].figure[ORR_PLAN_BYTES] = 0;
        }
        for (uint32_t i = 0; i < 8; i++) {
            bytes[i] = (1 + orr_rng_below(&rng, 12)) * MB;
            cluster->slots[i * 2000].figure[ORR_PLAN_BYTES] = bytes[i];
            cluster->owner[i * 2000] = (uint16_t)orr_rng_below(&rng, 3);
        }
        cluster->input.mix[ORR_PLAN_SLOTS] = 0;
        cluster->input.mix[ORR_PLAN_BYTES] = 1;
        best = search_all(cluster, bytes);
        plan = plan_of(cluster);

        if (best != UINT64_MAX && plan->hot_count == 0) {
            solved++;
            T_TRUE(plan->least_bytes <= best);
        }
        orr_plan_free(plan);
        free(cluster);
    }
    T_TRUE(solved > 20);
}

/* Input outside of the documented ranges is refused. */
static void
test_bad_input_is_refused(void)
{
    Cluster *cluster = cluster_of(2);
    OrrPlan *plan = NULL;

    cluster->owner[7] = 2;
    T_EQ(orr_plan_new(&cluster->input, &plan), ORR_INVALID);
    cluster->owner[7] = 0;
    cluster->slots[7].figure[ORR_PLAN_CPU] = ORR_PLAN_FIGURE_MAX + 1;
    T_EQ(orr_plan_new(&cluster->input, &plan), ORR_INVALID);
    cluster->slots[7].figure[ORR_PLAN_CPU] = 0;
    cluster->shards[0].weight = 0;
    cluster->shards[1].state = ORR_PLAN_DRAINING;
    T_EQ(orr_plan_new(&cluster->input, &plan), ORR_INVALID);
    cluster->shards[1] = cluster->shards[0];
    cluster->shards[1].weight = 1;
    T_EQ(orr_plan_new(&cluster->input, &plan), ORR_EXISTS);
    T_TRUE(plan == NULL);
    free(cluster);
}

static const Test TESTS[] = {
    TEST(test_counts_move_the_least),
    TEST(test_loads_are_balanced),
    TEST(test_large_slots_are_exchanged),
    TEST(test_wrong_plans_are_rejected),
    TEST(test_order_of_shards_does_not_matter),
    TEST(test_room_is_never_exceeded),
    TEST(test_unknown_sizes_need_any_room),
    TEST(test_hot_slot_stays),
    TEST(test_noise_does_not_cut_the_map_up),
    TEST(test_large_slots_are_separated),
    TEST(test_full_shard_gets_no_scattered_slots),
    TEST(test_threshold),
    TEST(test_slots_stay_in_their_zone),
    TEST(test_bound_holds_on_small_clusters),
    TEST(test_bad_input_is_refused),
};

T_MAIN("plan", TESTS)
