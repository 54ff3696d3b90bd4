#include "movement.h"

#include <inttypes.h>
#include <orrery/keyspace.h>

#include "fault.h"
#include "gauge.h"
#include "rebalancer.h"
#include "tracing.h"

#define GAP_NS                                                                                 \
    ORR_NS_PER_S /* a pace waits between two ranges; so long still counts as moving */

typedef struct SeenMove {
    OrrId name;
    OrrRangeState state;
} SeenMove;

typedef struct SimSource {
    GArray *running; /* of SeenMove; or NULL */
    OrrRangeTotals totals;
    uint64_t failed;
    uint64_t own_slots;
    int64_t moving;
} SimSource;

/* ---- life */

static bool
is_about_moves(const SimSentence *sentence)
{
    if (sentence->kind == SIM_COMMAND_ADMIN) {
        g_autofree char *words = g_ascii_strup(sentence->part[SIM_PART_TEXT].text, -1);

        return g_str_has_prefix(words, "CLUSTER REBALANCE") ||
               g_str_has_prefix(words, "CLUSTER MIGRAT");
    }
    return sim_kind_is_of_rebalancing(sentence->kind) ||
           sentence->kind == SIM_TRIGGER_MOVE_MESSAGE ||
           sentence->kind == SIM_TRIGGER_MOVE_PHASE ||
           sim_sentence_has(sentence, SIM_PART_MOVING);
}

static bool
any_sentence(const SimScenario *scenario, bool (*is_meant)(const SimSentence *))
{
    bool found = is_meant(&scenario->rebalance);

    for (unsigned i = 0; i < scenario->action_count; i++) {
        const SimAction *action = &scenario->timeline[i];

        found |= is_meant(&action->command) || is_meant(&action->check) ||
                 is_meant(&action->when.check) || is_meant(&action->when.trigger);
    }
    for (unsigned i = 0; i < scenario->chaos.line_count; i++) {
        found |= is_meant(&scenario->chaos.lines[i].command);
    }
    for (unsigned i = 0; i < scenario->settle.leave_count; i++) {
        found |= is_meant(&scenario->settle.leave_broken[i]);
    }
    for (unsigned i = 0; i < scenario->expectation_count; i++) {
        found |= is_meant(&scenario->expectations[i].check);
    }
    return found;
}

SimMovement *
sim_movement_new(SimWorld *world)
{
    size_t slots = (size_t)world->scenario->cluster_count * ORR_SLOT_COUNT;
    bool by_load = any_sentence(world->scenario, sim_rebalancer_needs_load);
    SimMovement *self = NULL;

    if (world->live != NULL || !any_sentence(world->scenario, is_about_moves)) {
        return NULL;
    }
    self = g_new0(SimMovement, 1);
    self->hand_overs = g_array_new(FALSE, FALSE, sizeof(SimHandOver));
    self->plans = g_array_new(FALSE, FALSE, sizeof(SimPlanRecord));
    self->messages = g_array_new(FALSE, FALSE, sizeof(SimMoveMessage));
    for (unsigned i = 0; i < SIM_SERIES; i++) {
        self->series[i] = g_array_new(FALSE, FALSE, sizeof(SimSample));
    }
    self->shard_count = sim_roster_count(world->names, SIM_ROSTER_SHARD);
    self->owner = g_memdup2(world->first_owner, slots * sizeof *self->owner);
    self->version = g_new0(uint64_t, slots);
    self->slot_count = g_new0(uint32_t, self->shard_count + 1);
    self->drained = g_new0(bool, self->shard_count + 1);
    self->sources = g_new0(SimSource, world->host_count);
    self->source_count = world->host_count;
    for (size_t i = 0; i < slots; i++) {
        self->slot_count[MIN(self->owner[i], self->shard_count)]++;
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        world->hosts[i].gauge = sim_gauge_new();
        world->hosts[i].config.settings.slot_stats |= by_load;
    }
    return self;
}

void
sim_movement_free(SimMovement *self)
{
    if (self == NULL) {
        return;
    }
    for (guint i = 0; i < self->plans->len; i++) {
        g_clear_pointer(&g_array_index(self->plans, SimPlanRecord, i).moves, g_array_unref);
    }
    for (unsigned i = 0; i < SIM_SERIES; i++) {
        g_array_unref(self->series[i]);
    }
    for (uint32_t i = 0; i < self->source_count; i++) {
        g_clear_pointer(&self->sources[i].running, g_array_unref);
    }
    g_array_unref(self->hand_overs);
    g_array_unref(self->plans);
    g_array_unref(self->messages);
    g_free(self->owner);
    g_free(self->version);
    g_free(self->slot_count);
    g_free(self->drained);
    g_free(self->sources);
    g_free(self);
}

/* ---- plans */

static SimPlanRecord *
plan_of(SimWorld *world, uint32_t cluster, uint64_t version)
{
    GArray *plans = world->movement->plans;
    SimPlanRecord fresh = {.cluster = cluster,
                           .version = version,
                           .action = SIM_NONE,
                           .begin_ns = world->now_ns,
                           .end_ns = ORR_NEVER};

    for (guint i = plans->len; i-- > 0;) {
        SimPlanRecord *plan = &g_array_index(plans, SimPlanRecord, i);

        if (plan->cluster == cluster && plan->version == version) {
            return plan;
        }
    }
    g_array_append_val(plans, fresh);
    return &g_array_index(plans, SimPlanRecord, plans->len - 1);
}

static void
tell_progress(SimWorld *world, SimPlanRecord *plan)
{
    while (plan->action != SIM_NONE && plan->slots_told < plan->view.slots_done) {
        sim_faults_on_move(world, plan->action, ++plan->slots_told, plan->view.slots);
    }
    if (plan->end_ns != ORR_NEVER) {
        sim_faults_on_end(world, plan->action);
    }
}

void
sim_movement_on_plan(SimWorld *world, uint32_t cluster, uint64_t version, uint32_t action,
                     GArray *moves)
{
    SimPlanRecord *plan = plan_of(world, cluster, version);

    g_clear_pointer(&plan->moves, g_array_unref);
    plan->moves = moves;
    plan->action = action;
    tell_progress(world, plan);
}

static void
look_at_plan(SimHost *host)
{
    SimWorld *world = host->world;
    SimPlanRecord *plan = NULL;
    OrrRebalanceView view;

    orr_node_rebalance_view(host->node, &view);
    if (view.state <= ORR_REBALANCE_STARTING) {
        return;
    }
    plan = plan_of(world, host->spec->cluster, view.version);
    if (plan->end_ns != ORR_NEVER ||
        (orr_rebalance_is_active(view.state) && view.slots_done < plan->view.slots_done)) {
        return;
    }
    plan->view = view;
    if (!orr_rebalance_is_active(view.state)) {
        plan->end_ns = world->now_ns;
        sim_story_addf(world->story, SIM_LINE_PHASE, world->now_ns,
                       "plan %" PRIu64 " %s: %u of %u slots have moved", view.version,
                       orr_rebalance_state_name(view.state), view.slots_done, view.slots);
    }
    tell_progress(world, plan);
}

void
sim_movement_look(SimWorld *world)
{
    for (uint32_t i = 0; i < world->host_count; i++) {
        if (sim_host_runs(&world->hosts[i])) {
            look_at_plan(&world->hosts[i]);
        }
    }
    sim_faults_on_change(world);
}

/* ---- hand-overs */

static void
note_hand_over(SimHost *host, uint16_t slot, uint32_t from, uint32_t to)
{
    SimMovement *self = host->world->movement;
    GArray *all = self->hand_overs;
    SimHandOver fresh = {.at_ns = host->world->now_ns, .from = from, .to = to};
    SimHandOver *last = all->len > 0 ? &g_array_index(all, SimHandOver, all->len - 1) : NULL;

    self->slot_count[to]++;
    if (from == SIM_NONE) {
        return;
    }
    if (last == NULL || last->at_ns != fresh.at_ns || last->from != from || last->to != to) {
        g_array_append_val(all, fresh);
        last = &g_array_index(all, SimHandOver, all->len - 1);
    }
    last->slots++;
    last->keys += orr_keyspace_count_slot(orr_node_keyspace(host->node), slot);
    last->emptied = --self->slot_count[from] == 0;
}

/* Of two claims with one version, all nodes prefer that of the smaller shard id. */
static bool
is_newer(const SimWorld *world, size_t place, const OrrSlotsRecord *claim)
{
    const SimMovement *self = world->movement;

    if (claim->version != self->version[place] || self->owner[place] >= self->shard_count) {
        return claim->version > self->version[place];
    }
    return orr_id_compare(&claim->shard, sim_roster_id(world->names, SIM_ROSTER_SHARD,
                                                       self->owner[place])) < 0;
}

static void
note_claim(SimHost *host, const OrrSlotsRecord *claim)
{
    SimMovement *self = host->world->movement;

    for (uint32_t slot = claim->range.first; slot <= claim->range.last; slot++) {
        size_t place = (size_t)host->spec->cluster * ORR_SLOT_COUNT + slot;

        if (!is_newer(host->world, place, claim)) {
            continue;
        }
        if (self->owner[place] != host->leads) {
            note_hand_over(host, (uint16_t)slot, self->owner[place], host->leads);
        }
        self->owner[place] = host->leads;
        self->version[place] = claim->version;
    }
}

static void
note_claims(SimHost *host)
{
    const OrrId *shard = sim_roster_id(host->world->names, SIM_ROSTER_SHARD, host->leads);
    OrrSlotsRecord claim;
    uint32_t cursor = 0;

    while (cursor < ORR_SLOT_COUNT && orr_slotmap_next(sim_host_slotmap(host), &cursor,
                                                       ORR_SLOT_COUNT - 1, &claim) == ORR_OK) {
        if (orr_id_equal(&claim.shard, shard)) {
            note_claim(host, &claim);
        }
    }
}

/* ---- copies */

static void
add_sample(SimWorld *world, SimSeries series, int64_t value)
{
    SimSample sample = {world->now_ns, value};

    g_array_append_val(world->movement->series[series], sample);
}

/* Takes the move out of `before`. One step of a node may pass through several states. */
static void
tell_phases(SimHost *host, const OrrRangeView *move, GArray *before)
{
    uint32_t target = sim_roster_index(host->world->names, SIM_ROSTER_NODE, &move->target);
    unsigned first = move->state;

    for (guint i = 0; before != NULL && i < before->len; i++) {
        const SeenMove *seen = &g_array_index(before, SeenMove, i);

        if (orr_id_equal(&seen->name, &move->name)) {
            if (seen->state <= move->state && move->failure == ORR_RANGE_NO_FAILURE) {
                first = seen->state + 1u;
            }
            g_array_remove_index_fast(before, i);
            break;
        }
    }
    for (; first <= move->state && first < ORR_RANGE_DONE; first++) {
        sim_faults_on_move_phase(host->world, (SimMovePhase)first, host->index, target);
    }
}

static void
note_moving(SimHost *host, uint32_t running)
{
    SimMovement *self = host->world->movement;
    SimSource *seen = &self->sources[host->index];
    g_autoptr(GArray) before = g_steal_pointer(&seen->running);
    const OrrRangeView *move = NULL;
    int64_t slots = 0;

    if (running > 0) {
        seen->running = g_array_new(FALSE, FALSE, sizeof(SeenMove));
    }
    for (size_t i = 0; (running > 0 || (before != NULL && before->len > 0)) &&
                       (move = orr_node_range_move(host->node, i)) != NULL;
         i++) {
        SeenMove now = {move->name, move->state};

        if (move->imports) {
            continue;
        }
        tell_phases(host, move, before);
        if (running > 0 && move->state < ORR_RANGE_DONE) {
            g_array_append_val(seen->running, now);
            slots += move->slot_count;
            running--;
        }
    }
    if (slots != seen->moving) {
        self->moving += slots - seen->moving;
        seen->moving = slots;
        add_sample(host->world, SIM_SERIES_MOVING, self->moving);
        look_at_plan(host);
    }
}

void
sim_movement_on_step(SimHost *host, const OrrRangeTotals *totals)
{
    SimWorld *world = host->world;
    SimSource *seen = &world->movement->sources[host->index];
    uint64_t failed = 0;

    for (unsigned i = 0; i < ORR_RANGE_FAILURES; i++) {
        failed += totals->failed[i];
    }
    if (failed > seen->failed) {
        add_sample(world, SIM_SERIES_FAILED, (int64_t)(failed - seen->failed));
    }
    if (totals->keys > seen->totals.keys) {
        add_sample(world, SIM_SERIES_COPIED, (int64_t)(totals->keys - seen->totals.keys));
    }
    for (uint64_t i = seen->totals.pauses; i < totals->pauses; i++) {
        add_sample(world, SIM_SERIES_PAUSE,
                   (totals->pause_sum_ns - seen->totals.pause_sum_ns) /
                       (OrrTime)(totals->pauses - seen->totals.pauses));
    }
    seen->failed = failed;
    seen->totals = *totals;
    note_moving(host, totals->exports_running);
    if (host->leads != SIM_NONE && host->own_slots != seen->own_slots) {
        seen->own_slots = host->own_slots;
        note_claims(host);
    }
}

void
sim_movement_on_death(SimHost *host)
{
    SimMovement *self = host->world->movement;

    if (self->sources[host->index].moving > 0) {
        self->moving -= self->sources[host->index].moving;
        add_sample(host->world, SIM_SERIES_MOVING, self->moving);
    }
    g_clear_pointer(&self->sources[host->index].running, g_array_unref);
    self->sources[host->index] = (SimSource){.moving = 0};
}

void
sim_movement_on_send(SimHost *host, const SimHost *to, OrrBytes frame)
{
    SimWorld *world = host->world;
    SimMoveMessage message = {sim_tracing_message(host->world, frame), host->index, to->index};
    bool of_plan =
        message.type >= ORR_MESSAGE_PLAN_PREPARE && message.type <= ORR_MESSAGE_PLAN_REPORT;
    bool of_range =
        message.type >= ORR_MESSAGE_RANGE_REQUEST && message.type <= ORR_MESSAGE_RANGE_DONE;
    bool of_keys =
        message.type >= ORR_MESSAGE_MOVE_OPEN && message.type <= ORR_MESSAGE_MOVE_GIVEN;

    if (of_plan) {
        look_at_plan(host); /* so its start and end are known at once */
    }
    if (message.type == ORR_MESSAGE_MOVE_CHUNK) {
        sim_faults_on_move_phase(world, SIM_MOVE_SENDING, host->index, to->index);
    } else if (message.type == ORR_MESSAGE_MOVE_STORED) {
        sim_faults_on_move_phase(world, SIM_MOVE_STORED, to->index, host->index);
    } else if (message.type == ORR_MESSAGE_MOVE_COMMIT) {
        sim_faults_on_move_phase(world, SIM_MOVE_COMMITTING, host->index, to->index);
    }
    if ((of_plan || of_range || of_keys) && world->begun && sim_faults_settled_ns(world) < 0) {
        g_array_append_val(world->movement->messages, message);
        sim_faults_on_move_message(world, world->movement->messages->len);
    }
}

/* ---- questions */

bool
sim_movement_at(const SimWorld *world, OrrTime at_ns)
{
    const SimSample *samples = NULL;
    guint count = 0;
    guint next = 0; /* the first sample after `at_ns` */

    if (world->movement == NULL) {
        return false;
    }
    samples = (const void *)world->movement->series[SIM_SERIES_MOVING]->data;
    count = world->movement->series[SIM_SERIES_MOVING]->len;
    for (guint end = count; next < end;) {
        guint middle = next + (end - next) / 2;

        if (samples[middle].at_ns <= at_ns) {
            next = middle + 1;
        } else {
            end = middle;
        }
    }
    return next > 0 &&
           (samples[next - 1].value > 0 ||
            (next < count && samples[next].at_ns - samples[next - 1].at_ns <= GAP_NS));
}

bool
sim_movement_has_slots(const SimWorld *world, uint32_t shard)
{
    return world->movement != NULL ? world->movement->slot_count[shard] > 0
                                   : shard < world->scenario->shard_count;
}

bool
sim_movement_emptied(const SimWorld *world, uint32_t shard, OrrTime from_ns, OrrTime to_ns)
{
    for (guint i = 0; world->movement != NULL && i < world->movement->hand_overs->len; i++) {
        const SimHandOver *one = &g_array_index(world->movement->hand_overs, SimHandOver, i);

        if (one->from == shard && one->emptied && one->at_ns >= from_ns &&
            one->at_ns <= to_ns) {
            return true;
        }
    }
    return false;
}
