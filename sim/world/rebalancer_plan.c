#include "rebalancer_plan.h"

#include <orrery/resp.h>

#include "fault.h"
#include "movement.h"

#define THRESHOLD_PPM 50000
#define WEIGHT 1000
#define MOVES_TOLD 8u

/* The cluster as one node knows it. */
typedef struct Survey {
    OrrPlanShard *shards;
    uint32_t *numbers; /* of each of them, among the names */
    uint32_t count;
    uint16_t owner[ORR_SLOT_COUNT]; /* an index into `shards` */
} Survey;

SimBalanceBy
sim_goal_by(const SimSentence *command)
{
    bool plans =
        command->kind == SIM_COMMAND_REBALANCE || command->kind == SIM_COMMAND_REBALANCE_PLAN;

    if (plans && sim_sentence_has(command, SIM_PART_CHOICE)) {
        return (SimBalanceBy)command->part[SIM_PART_CHOICE].choice;
    }
    return command->kind == SIM_COMMAND_REBALANCE_BOUNDED ? SIM_BY_LOAD : SIM_BY_SLOTS;
}

uint32_t
sim_goal_shard_of(SimHost *host)
{
    const OrrNodeView *view = sim_host_lives(host) ? sim_host_view(host) : &host->view;

    return sim_roster_index(host->world->names, SIM_ROSTER_SHARD, &view->shard);
}

/* ---- figures */

static OrrPlanMeasure
measure_of(OrrBytes name)
{
    static const struct {
        const char *name;
        OrrPlanMeasure measure;
    } names[] = {{"key-count", ORR_PLAN_KEYS},
                 {"memory-bytes", ORR_PLAN_BYTES},
                 {"cpu-usec", ORR_PLAN_CPU},
                 {"network-bytes-in", ORR_PLAN_TRAFFIC},
                 {"network-bytes-out", ORR_PLAN_TRAFFIC}};

    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        if (orr_bytes_equal(name, orr_bytes_of_string(names[i].name))) {
            return names[i].measure;
        }
    }
    return ORR_PLAN_SLOTS; /* which the planner does not read */
}

/* [slot, [name, value, ...]]; false at the end of the answer. */
static bool
read_slot(OrrBytes *answer, uint16_t *slot, OrrPlanSlot *figures)
{
    OrrItem head[3];

    for (size_t i = 0; i < G_N_ELEMENTS(head); i++) {
        if (orr_item_read(answer, &head[i]) != ORR_OK) {
            return false;
        }
    }
    *slot = (uint16_t)((uint64_t)head[1].integer % ORR_SLOT_COUNT);
    *figures = (OrrPlanSlot){{0}};
    for (size_t i = 0; i < head[2].count / 2; i++) {
        OrrItem name;
        OrrItem value;

        if (orr_item_read(answer, &name) != ORR_OK || orr_item_read(answer, &value) != ORR_OK) {
            return false;
        }
        if (value.integer > 0) {
            figures->figure[measure_of(name.text)] += (uint64_t)value.integer;
        }
    }
    return true;
}

void
sim_goal_read_figures(SimGoal *goal, OrrBytes answer, bool second)
{
    OrrPlanSlot now;
    OrrItem list;
    uint16_t slot = 0;

    if (orr_item_read(&answer, &list) != ORR_OK) {
        return;
    }
    while (read_slot(&answer, &slot, &now)) {
        for (unsigned i = ORR_PLAN_CPU; second && i <= ORR_PLAN_TRAFFIC; i++) {
            uint64_t before = goal->figures[slot].figure[i];

            now.figure[i] -=
                before <= now.figure[i] ? before : 0; /* a new owner counts from 0 */
        }
        goal->figures[slot] = now;
    }
}

/* ---- the cluster */

static uint16_t
index_in(Survey *survey, const SimWorld *world, const OrrId *shard)
{
    uint32_t number = sim_roster_index(world->names, SIM_ROSTER_SHARD, shard);

    if (number == SIM_NONE) {
        return ORR_SLOT_UNOWNED;
    }
    for (uint32_t i = 0; i < survey->count; i++) {
        if (survey->numbers[i] == number) {
            return (uint16_t)i;
        }
    }
    survey->numbers[survey->count] = number;
    survey->shards[survey->count] = (OrrPlanShard){.id = *shard,
                                                   .weight = WEIGHT,
                                                   .room_bytes = ORR_PLAN_ANY_ROOM,
                                                   .state = ORR_PLAN_JOINING};
    return (uint16_t)survey->count++;
}

static void
read_cluster(Survey *survey, const SimHost *host)
{
    const SimWorld *world = host->world;
    OrrMemberView member;
    OrrSlotsRecord claim;
    uint32_t cursor = 0;

    for (size_t i = 0; sim_host_member(host, i, &member) == ORR_OK; i++) {
        uint32_t node = sim_roster_index(world->names, SIM_ROSTER_NODE, &member.id);
        uint16_t index = member.role == ORR_ROLE_PRIMARY && member.state < ORR_MEMBER_FAILED
                             ? index_in(survey, world, &member.shard)
                             : ORR_SLOT_UNOWNED;

        if (index != ORR_SLOT_UNOWNED && node != SIM_NONE &&
            world->hosts[node].spec->site != SIM_NONE) {
            survey->shards[index].zone = world->hosts[node].spec->site + 1;
        }
    }
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        survey->owner[slot] = ORR_SLOT_UNOWNED;
    }
    while (cursor < ORR_SLOT_COUNT && orr_slotmap_next(sim_host_slotmap(host), &cursor,
                                                       ORR_SLOT_COUNT - 1, &claim) == ORR_OK) {
        uint16_t index = index_in(survey, world, &claim.shard);

        for (uint32_t slot = claim.range.first;
             index != ORR_SLOT_UNOWNED && slot <= claim.range.last; slot++) {
            survey->owner[slot] = index;
            survey->shards[index].state = ORR_PLAN_NORMAL;
        }
    }
}

/* The shards of the nodes that a part of the sentence names. */
static SimSet *
shards_named(SimGoal *goal, SimWorld *world, SimPart part)
{
    const SimTarget *target = sim_sentence_target(goal->command, part);
    g_autoptr(GArray) nodes =
        target != NULL ? sim_target_nodes(world, target, &goal->rng, NULL) : sim_set_new();
    SimSet *shards = sim_set_new();

    for (guint i = 0; i < nodes->len; i++) {
        sim_set_add(shards, sim_goal_shard_of(&world->hosts[sim_set_at(nodes, i)]));
    }
    return shards;
}

static void
apply_wishes(Survey *survey, SimGoal *goal, SimWorld *world)
{
    g_autoptr(GArray) weighted = shards_named(goal, world, SIM_PART_OF);
    int64_t weight = goal->command->part[SIM_PART_AMOUNT2].number / (1000000 / WEIGHT);

    for (uint32_t i = 0; i < survey->count; i++) {
        OrrPlanShard *shard = &survey->shards[i];
        bool was_drained =
            world->movement->drained[survey->numbers[i]] && shard->state == ORR_PLAN_JOINING;

        if (sim_set_has(weighted, survey->numbers[i])) {
            shard->weight = (uint32_t)MIN(weight, (int64_t)ORR_PLAN_WEIGHT_MAX);
            was_drained = false;
        }
        if (was_drained || sim_set_has(goal->drained, survey->numbers[i])) {
            shard->state = ORR_PLAN_DRAINING;
        }
    }
}

/* ---- plans */

static GArray *
plan_range(const Survey *survey, uint32_t first, uint32_t last, uint32_t to)
{
    GArray *moves = g_array_new(FALSE, FALSE, sizeof(OrrPlanMove));

    for (uint32_t slot = first; slot <= last; slot++) {
        uint16_t owner = survey->owner[slot];
        OrrPlanMove move = {.first = (uint16_t)slot, .to = to};

        while (slot < last && survey->owner[slot + 1] == owner) {
            slot++;
        }
        if (owner != ORR_SLOT_UNOWNED && survey->numbers[owner] != to) {
            move.last = (uint16_t)slot;
            move.from = survey->numbers[owner];
            g_array_append_val(moves, move);
        }
    }
    return moves;
}

static GArray *
plan_named(const Survey *survey, SimGoal *goal, SimWorld *world)
{
    const SimValue *slots = &goal->command->part[SIM_PART_SLOT];
    g_autoptr(GArray) to = shards_named(goal, world, SIM_PART_WHOM);

    return to->len == 0 || sim_set_at(to, 0) == SIM_NONE
               ? NULL
               : plan_range(survey, slots->first, slots->last, sim_set_at(to, 0));
}

static GArray *
plan_random(const Survey *survey, SimGoal *goal, SimWorld *world)
{
    uint32_t count = (uint32_t)goal->command->part[SIM_PART_COUNT].number;
    uint32_t first = (uint32_t)orr_rng_below(&goal->rng, ORR_SLOT_COUNT - count + 1);
    uint32_t to = 0;

    if (survey->count < 2) {
        return NULL;
    }
    to = (uint32_t)orr_rng_below(&goal->rng, survey->count - 1);
    to += to >= survey->owner[first];
    for (uint32_t i = 0; goal->spans > 0 && i < world->host_count; i++) {
        if (sim_goal_shard_of(&world->hosts[i]) == survey->numbers[to]) {
            sim_faults_note_plan(world, goal->spans - 1, first, first + count - 1, i);
            break;
        }
    }
    return plan_range(survey, first, first + count - 1, survey->numbers[to]);
}

/* The load of the hottest shard, in ppm of its share. */
static int64_t
hottest(const OrrPlan *plan, bool after)
{
    int64_t most = 0;

    for (size_t i = 0; i < plan->shard_count; i++) {
        const OrrPlanBalance *shard = &plan->shards[i];
        SimWide load = after ? shard->load_after : shard->load_before;

        if (shard->share > 0) {
            most = MAX(most, (int64_t)(load * 1000000 / shard->share));
        }
    }
    return most;
}

static void
tell_balance(SimWorld *world, const OrrPlan *plan)
{
    sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns,
                   "the plan moves %u slots, %u have to; the fullest shard goes from %d %% to "
                   "%d %% of its share",
                   plan->moved_slots, plan->least_slots,
                   (int)((hottest(plan, false) + 5000) / 10000),
                   (int)((hottest(plan, true) + 5000) / 10000));
    for (size_t i = 0; i < plan->hot_count && i < MOVES_TOLD; i++) {
        sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns,
                       "slot %u alone has more load than a shard should have",
                       plan->hot_slots[i]);
    }
}

static GArray *
plan_balance(const Survey *survey, const SimGoal *goal, SimWorld *world)
{
    const SimValue *amount = &goal->command->part[SIM_PART_AMOUNT];
    bool bounded = goal->command->kind == SIM_COMMAND_REBALANCE_BOUNDED;
    SimBalanceBy by = sim_goal_by(goal->command);
    OrrPlanInput input = {
        .shards = survey->shards,
        .shard_count = survey->count,
        .owner = survey->owner,
        .slots = goal->figures,
        .mix = {[ORR_PLAN_SLOTS] = by == SIM_BY_SLOTS,
                [ORR_PLAN_KEYS] = by == SIM_BY_KEYS,
                [ORR_PLAN_BYTES] = by == SIM_BY_BYTES,
                [ORR_PLAN_CPU] = by == SIM_BY_LOAD,
                [ORR_PLAN_TRAFFIC] = by == SIM_BY_LOAD},
        .threshold_ppm =
            amount->type == SIM_VALUE_NONE ? THRESHOLD_PPM : (uint32_t)amount->number,
    };
    OrrPlan *plan = NULL;
    GArray *moves = NULL;
    bool wanted = false;

    if (bounded) {
        input.threshold_ppm = (uint32_t)MIN(amount->number - 1000000, 1000000);
    }
    if (orr_plan_new(&input, &plan) != ORR_OK) {
        return NULL;
    }
    moves = g_array_new(FALSE, FALSE, sizeof(OrrPlanMove));
    wanted = !bounded || (hottest(plan, false) > amount->number &&
                          hottest(plan, true) + ORR_PLAN_GOAL_PPM < hottest(plan, false));
    for (size_t i = 0; wanted && i < plan->move_count; i++) {
        OrrPlanMove move = plan->moves[i];

        if (move.from != ORR_PLAN_NO_SHARD) {
            move.from = survey->numbers[move.from];
            move.to = survey->numbers[move.to];
            g_array_append_val(moves, move);
        }
    }
    if (wanted) {
        tell_balance(world, plan);
    }
    orr_plan_free(plan);
    return moves;
}

static void
tell_moves(SimWorld *world, const GArray *moves)
{
    g_autoptr(GString) text = g_string_new("slots");

    for (guint i = 0; i < moves->len && i < MOVES_TOLD; i++) {
        const OrrPlanMove *move = &g_array_index(moves, OrrPlanMove, i);

        g_string_append_printf(text, "%s %u..%u %s -> %s", i == 0 ? "" : ",", move->first,
                               move->last,
                               sim_roster_text(world->names, SIM_ROSTER_SHARD, move->from),
                               sim_roster_text(world->names, SIM_ROSTER_SHARD, move->to));
    }
    if (moves->len > MOVES_TOLD) {
        g_string_append_printf(text, " and %u more ranges", moves->len - MOVES_TOLD);
    }
    sim_story_add(world->story, SIM_LINE_INJECTED, world->now_ns, text->str);
}

GArray *
sim_goal_plan(SimGoal *goal, SimHost *host)
{
    SimWorld *world = host->world;
    g_autofree OrrPlanShard *shards = g_new0(OrrPlanShard, world->movement->shard_count + 1);
    g_autofree uint32_t *numbers = g_new0(uint32_t, world->movement->shard_count + 1);
    Survey survey = {.shards = shards, .numbers = numbers};
    GArray *moves = NULL;

    read_cluster(&survey, host);
    if (sim_sentence_has(goal->command, SIM_PART_SLOT)) {
        moves = plan_named(&survey, goal, world);
    } else if (sim_sentence_has(goal->command, SIM_PART_COUNT)) {
        moves = plan_random(&survey, goal, host->world);
    } else {
        apply_wishes(&survey, goal, world);
        moves = plan_balance(&survey, goal, world);
    }
    if (moves != NULL && moves->len > 0) {
        tell_moves(world, moves);
    }
    return moves;
}

char **
sim_goal_words(const SimGoal *goal, const SimHost *host, const GArray *moves)
{
    const SimSentence *command = goal->command;
    uint32_t shard_count = host->world->movement->shard_count;
    g_autofree OrrPlanShard *shards = g_new0(OrrPlanShard, shard_count);
    OrrPlan plan = {.moves = (void *)moves->data, .move_count = moves->len};
    OrrPaceSettings usual = orr_rebalance_pace(ORR_PACE_GRADUAL);
    OrrRebalanceView view;

    for (uint32_t i = 0; i < shard_count; i++) {
        shards[i].id = *sim_roster_id(host->world->names, SIM_ROSTER_SHARD, i);
    }
    orr_node_rebalance_view(host->node, &view);
    return orr_rebalance_start_words(&(OrrRebalanceStart){
        .version = view.version + 1,
        .map = view.map,
        .shards = shards,
        .plan = &plan,
        .pace = sim_sentence_has(command, SIM_PART_PACE) ? command->part[SIM_PART_PACE].pace
                                                         : &usual,
        .retries = (uint32_t)MIN(command->part[SIM_PART_RETRIES].number, UINT32_MAX),
    });
}
