/* plan_rig.h - clusters for the planner, and a checker that judges plans without its code. */
#ifndef ORR_TESTS_PLAN_RIG_H
#define ORR_TESTS_PLAN_RIG_H

#include "check.h"

#include <orrery/orrery.h>

#define SHARDS 1000u
#define MB UINT64_C(1000000)

typedef struct Cluster {
    OrrPlanShard shards[SHARDS];
    uint16_t owner[ORR_SLOT_COUNT];
    OrrPlanSlot slots[ORR_SLOT_COUNT];
    OrrPlanInput input;
    bool coarse; /* fewer than 100 slots a shard: balance is promised, but no bound on bytes */
} Cluster;

/* Shards of equal weight, each with a range of slots; slots of 1 MB. */
static inline Cluster *
cluster_of(uint32_t count)
{
    Cluster *self = calloc(1, sizeof *self);

    for (uint32_t i = 0; i < count; i++) {
        char name[24];

        (void)snprintf(name, sizeof name, "shard %u", i);
        self->shards[i] = (OrrPlanShard){.id = orr_id_of_name(orr_bytes_of_string(name)),
                                         .weight = 1,
                                         .room_bytes = ORR_PLAN_ANY_ROOM};
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        self->owner[slot] = (uint16_t)(slot * count / ORR_SLOT_COUNT);
        self->slots[slot].figure[ORR_PLAN_KEYS] = 1000;
        self->slots[slot].figure[ORR_PLAN_BYTES] = MB;
    }
    self->input = (OrrPlanInput){.shards = self->shards,
                                 .shard_count = count,
                                 .owner = self->owner,
                                 .slots = self->slots,
                                 .mix = {[ORR_PLAN_SLOTS] = 1}};
    return self;
}

static inline OrrPlan *
plan_of(const Cluster *cluster)
{
    OrrPlan *plan = NULL;

    T_REQUIRE(orr_plan_new(&cluster->input, &plan) == ORR_OK);
    return plan;
}

/* The result of a plan, as the checker computes it from the moves alone. */
typedef struct Outcome {
    uint16_t owner[ORR_SLOT_COUNT];
    uint32_t slots[SHARDS];
    double before[SHARDS]; /* load / share */
    double after[SHARDS];
    uint64_t arrived[SHARDS]; /* bytes */
    uint32_t moved;
} Outcome;

/* The load of each slot, as documented, but without the thousandth that each slot counts. */
static inline double *
loads_of(const Cluster *cluster)
{
    const uint32_t *mix = cluster->input.mix;
    double *load = calloc(ORR_SLOT_COUNT, sizeof *load);

    for (int i = ORR_PLAN_KEYS; i < ORR_PLAN_MEASURES; i++) {
        double sum = 0;

        for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
            sum += (double)cluster->slots[slot].figure[i];
        }
        for (uint32_t slot = 0; slot < ORR_SLOT_COUNT && sum > 0; slot++) {
            load[slot] += (double)cluster->slots[slot].figure[i] / sum * mix[i];
        }
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        load[slot] += (double)mix[ORR_PLAN_SLOTS] / ORR_SLOT_COUNT;
    }
    return load;
}

static inline bool
takes(const OrrPlanShard *shard)
{
    return shard->weight != 0 && shard->state != ORR_PLAN_DRAINING;
}

/* Applies the moves. Returns what is wrong with them, or NULL. */
static inline const char *
apply(const Cluster *cluster, const OrrPlan *plan, Outcome *out)
{
    const OrrPlanInput *input = &cluster->input;

    memset(out, 0, sizeof *out);
    memcpy(out->owner, cluster->owner, sizeof out->owner);
    for (size_t i = 0; i < plan->move_count; i++) {
        const OrrPlanMove *move = &plan->moves[i];

        if (move->to >= input->shard_count || !takes(&input->shards[move->to])) {
            return "a target takes no slots";
        }
        for (uint32_t slot = move->first; slot <= move->last; slot++) {
            uint32_t from = cluster->owner[slot];

            if ((from == ORR_SLOT_UNOWNED ? ORR_PLAN_NO_SHARD : from) != move->from) {
                return "a source does not own the slot";
            }
            if (out->owner[slot] != cluster->owner[slot] || move->to == move->from) {
                return "a slot moves twice, or nowhere";
            }
            out->owner[slot] = (uint16_t)move->to;
            out->arrived[move->to] += cluster->slots[slot].figure[ORR_PLAN_BYTES];
            out->moved++;
        }
        if (out->arrived[move->to] > input->shards[move->to].room_bytes) {
            return "a target has no room";
        }
    }
    return NULL;
}

/* Fills in the loads before and after, in shares; returns the hottest slot, in shares of the
 * lightest shard. */
static inline double
weigh(const Cluster *cluster, Outcome *out)
{
    const OrrPlanInput *input = &cluster->input;
    double *load = loads_of(cluster);
    double whole = 0;
    double weights = 0;
    double hottest = 0;
    uint32_t lightest = UINT32_MAX;

    for (size_t i = 0; i < input->shard_count; i++) {
        if (takes(&input->shards[i])) {
            weights += input->shards[i].weight;
            lightest = input->shards[i].weight < lightest ? input->shards[i].weight : lightest;
        }
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        whole += load[slot];
        hottest = load[slot] > hottest ? load[slot] : hottest;
        if (cluster->owner[slot] != ORR_SLOT_UNOWNED) {
            out->before[cluster->owner[slot]] += load[slot];
        }
        if (out->owner[slot] != ORR_SLOT_UNOWNED) {
            out->after[out->owner[slot]] += load[slot];
            out->slots[out->owner[slot]]++;
        }
    }
    for (size_t i = 0; i < input->shard_count; i++) {
        if (takes(&input->shards[i])) {
            out->before[i] /= whole * input->shards[i].weight / weights;
            out->after[i] /= whole * input->shards[i].weight / weights;
        }
    }
    free(load);
    return hottest / (whole * lightest / weights);
}

/* The fewest slots that have to move so that each shard has its share, rounded up or down. */
static inline uint32_t
least_moves(const Cluster *cluster)
{
    const OrrPlanInput *input = &cluster->input;
    uint32_t held[SHARDS] = {0};
    uint64_t weights = 0;
    uint32_t ups = 0;
    uint32_t rest = ORR_SLOT_COUNT;
    uint32_t kept = 0;

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if (cluster->owner[slot] != ORR_SLOT_UNOWNED) {
            held[cluster->owner[slot]]++;
        }
    }
    for (size_t i = 0; i < input->shard_count; i++) {
        weights += takes(&input->shards[i]) ? input->shards[i].weight : 0;
    }
    for (size_t i = 0; i < input->shard_count; i++) {
        uint64_t whole = (uint64_t)ORR_SLOT_COUNT * input->shards[i].weight;
        uint32_t share = (uint32_t)(whole / weights);

        if (takes(&input->shards[i])) {
            kept += held[i] < share ? held[i] : share;
            ups += held[i] > share && whole % weights != 0;
            rest -= share;
        }
    }
    return ORR_SLOT_COUNT - kept - (ups < rest ? ups : rest);
}

static inline const char *
judge_counts(const Cluster *cluster, const OrrPlan *plan, const Outcome *out)
{
    for (size_t i = 0; i < cluster->input.shard_count; i++) {
        double share = (double)plan->shards[i].share;

        if (out->slots[i] + 1 <= share || out->slots[i] >= share + 2) {
            return "a shard has not its share of slots";
        }
    }
    if (out->moved != least_moves(cluster) || plan->least_slots != out->moved) {
        return "more slots move than must";
    }
    return NULL;
}

static inline const char *
judge_loads(const Cluster *cluster, const OrrPlan *plan, const Outcome *out, double hottest)
{
    double limit = 1.001 + cluster->input.threshold_ppm / 1e6;

    for (size_t i = 0; i < plan->move_count; i++) {
        const OrrPlanMove *move = &plan->moves[i];

        if (move->from == ORR_PLAN_NO_SHARD || !takes(&cluster->shards[move->from])) {
            continue;
        }
        limit = 1.025;
        if (out->after[move->to] > out->before[move->from] + 0.001) {
            return "a target is hotter than the source was";
        }
    }
    for (size_t i = 0; i < cluster->input.shard_count; i++) {
        if ((hottest < 0.02 || cluster->coarse) && takes(&cluster->shards[i]) &&
            out->after[i] > limit) {
            return "a shard is too hot";
        }
    }
    if (!cluster->coarse && plan->moved_bytes > plan->least_bytes * 11 / 10 + MB) {
        return "more bytes move than must";
    }
    return NULL;
}

/* Returns what is wrong with a plan for a cluster with enough room, or NULL. */
static inline const char *
judge(const Cluster *cluster, const OrrPlan *plan, Outcome *out)
{
    const char *wrong = apply(cluster, plan, out);
    double hottest = 0;

    if (wrong != NULL) {
        return wrong;
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        if (out->owner[slot] == ORR_SLOT_UNOWNED ||
            !takes(&cluster->shards[out->owner[slot]])) {
            return "a slot stays that must move";
        }
    }
    hottest = weigh(cluster, out);
    if (cluster->input.mix[ORR_PLAN_SLOTS] != 0) {
        return judge_counts(cluster, plan, out);
    }
    return judge_loads(cluster, plan, out, hottest);
}

#endif
