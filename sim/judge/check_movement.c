#include "check_movement.h"

#include <inttypes.h>
#include <orrery/keyspace.h>

#include "movement.h"
#include "rebalancer.h"

#define PPM INT64_C(1000000)

/* ---- states: each function says why its state does not hold, or returns NULL */

static char *
find_unplanned(const SimWorld *world, const SimPlanRecord *plan)
{
    const uint32_t *owner = &world->movement->owner[(size_t)plan->cluster * ORR_SLOT_COUNT];

    for (guint i = 0; plan->moves != NULL && i < plan->moves->len; i++) {
        const OrrPlanMove *move = &g_array_index(plan->moves, OrrPlanMove, i);

        for (uint32_t slot = move->first; slot <= move->last; slot++) {
            if (owner[slot] != move->to) {
                return g_strdup_printf(
                    "slot %u is not in shard %s", slot,
                    sim_roster_text(world->names, SIM_ROSTER_SHARD, move->to));
            }
        }
    }
    return NULL;
}

static char *
find_other_state(SimWorld *world, const SimSentence *check)
{
    const GArray *plans = world->movement->plans;
    const SimTarget *target = sim_sentence_target(check, SIM_PART_VIEW);
    OrrRebalanceState wanted = (OrrRebalanceState)check->part[SIM_PART_CHOICE].choice;
    OrrRng rng = orr_rng_new(world->options.seed);
    g_autoptr(GArray) who = target != NULL ? sim_target_nodes(world, target, &rng, NULL) : NULL;
    const SimPlanRecord *plan = NULL;
    uint32_t asked = 0;

    if (plans->len == 0 ||
        (!orr_rebalance_is_active(wanted) && sim_rebalancers_are_busy(world))) {
        return g_strdup(plans->len == 0 ? "no plan has started"
                                        : "an operator waits for an answer");
    }
    plan = &g_array_index(plans, SimPlanRecord, plans->len - 1);
    for (uint32_t i = 0; i < world->host_count; i++) {
        const SimHost *host = &world->hosts[i];
        OrrRebalanceView view;

        if (!sim_host_runs(host) || host->spec->cluster != plan->cluster ||
            (who != NULL && !sim_set_has(who, i))) {
            continue;
        }
        asked++;
        orr_node_rebalance_view(host->node, &view);
        if (view.state != wanted || view.version < plan->version) {
            return g_strdup_printf(
                "%s says of plan %" PRIu64 ": %s, %u of %u slots%s%s", host->spec->name,
                view.version, orr_rebalance_state_name(view.state), view.slots_done, view.slots,
                view.last_reason[0] != '\0' ? "; " : "", view.last_reason);
        }
    }
    if (asked == 0) {
        return g_strdup("none of these nodes runs");
    }
    return wanted == ORR_REBALANCE_DONE ? find_unplanned(world, plan) : NULL;
}

/* A source that has lost all its disks forgets its move key by key, and may give the slot to a
 * third shard. The target has the only copies of the moved keys, and keeps them for an
 * operator. */
static bool
imports_from_former_owner(const SimWorld *world, uint32_t shard, uint16_t slot)
{
    uint32_t server = sim_invariants_server(world->invariants, world->now_ns, shard);
    OrrSlotView view;

    if (server == SIM_ROSTER_NONE) {
        return false;
    }
    view = orr_slotmap_get(sim_host_slotmap(&world->hosts[server]), slot);
    return view.state == ORR_SLOT_IMPORTING && !orr_id_equal(&view.peer, &view.shard);
}

/* The shard of the newest claim. If every node has lost that claim, with its disk or in a power
 * cut, the host's own map counts. */
static uint32_t
owner_of(const SimHost *host, uint16_t slot)
{
    const SimWorld *world = host->world;
    size_t place = (size_t)host->spec->cluster * ORR_SLOT_COUNT + slot;
    OrrSlotView view = orr_slotmap_get(sim_host_slotmap(host), slot);

    for (uint32_t i = 0; i < world->host_count; i++) {
        const SimHost *other = &world->hosts[i];
        OrrSlotView known;

        if (other->spec->cluster != host->spec->cluster || !sim_host_runs(other)) {
            continue;
        }
        /* Another shard may have used the version of a lost claim again. */
        known = orr_slotmap_get(sim_host_slotmap(other), slot);
        if (known.version > world->movement->version[place] ||
            (known.version == world->movement->version[place] &&
             sim_roster_index(world->names, SIM_ROSTER_SHARD, &known.shard) ==
                 world->movement->owner[place])) {
            return world->movement->owner[place];
        }
    }
    return sim_roster_index(world->names, SIM_ROSTER_SHARD, &view.shard);
}

static char *
find_stray_keys(SimHost *host)
{
    const OrrKeyspace *keyspace = orr_node_keyspace(host->node);
    uint32_t shard =
        sim_roster_index(host->world->names, SIM_ROSTER_SHARD, &sim_host_view(host)->shard);

    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) { /* hidden ones, too */
        if (orr_keyspace_count_slot(keyspace, (uint16_t)slot) > 0 &&
            owner_of(host, (uint16_t)slot) != shard &&
            !imports_from_former_owner(host->world, shard, (uint16_t)slot)) {
            return g_strdup_printf("%s has keys of slot %u", host->spec->name, slot);
        }
    }
    return NULL;
}

static char *
find_work(SimHost *host)
{
    OrrRangeTotals totals = orr_node_range_totals(host->node);
    OrrRebalanceView view;

    orr_node_rebalance_view(host->node, &view);
    if (orr_rebalance_is_active(view.state)) {
        return g_strdup_printf(
            "%s says of plan %" PRIu64 ": %s, %u of %u slots", host->spec->name, view.version,
            orr_rebalance_state_name(view.state), view.slots_done, view.slots);
    }
    return totals.exports_running + totals.imports_running > 0
               ? g_strdup_printf("%s still moves slots", host->spec->name)
               : NULL;
}

static char *
find_at_any_host(SimWorld *world, char *(*find)(SimHost *host))
{
    char *found = NULL;

    for (uint32_t i = 0; i < world->host_count && found == NULL; i++) {
        found = sim_host_runs(&world->hosts[i]) ? find(&world->hosts[i]) : NULL;
    }
    return found;
}

bool
sim_check_movement_state(SimWorld *world, const SimSentence *check, char *why, size_t size)
{
    g_autofree char *found = NULL;

    if (world->movement == NULL) {
        return check->kind != SIM_CHECK_REBALANCE_STATE;
    }
    if (check->kind == SIM_CHECK_REBALANCE_STATE) {
        found = find_other_state(world, check);
    } else if (check->kind == SIM_CHECK_NO_STRAY_KEYS) {
        found = find_at_any_host(world, find_stray_keys);
    } else if (sim_rebalancers_are_busy(world)) {
        found = g_strdup("an operator waits for an answer");
    } else {
        found = find_at_any_host(world, find_work);
    }
    if (found != NULL && why != NULL) {
        g_strlcpy(why, found, size);
    }
    return found == NULL;
}

/* ---- numbers */

static SimNumber
rebalance_time(const SimWorld *world, const SimPeriod *period)
{
    SimNumber number = sim_number_unknown("no plan has started");

    for (guint i = 0; i < world->movement->plans->len; i++) {
        const SimPlanRecord *plan = &g_array_index(world->movement->plans, SimPlanRecord, i);

        if (!sim_period_has(world, period, plan->begin_ns)) {
            continue;
        }
        if (!number.known) {
            number = sim_number_of(0);
        }
        number.value = MAX(number.value, MIN(plan->end_ns, world->now_ns) - plan->begin_ns);
        if (plan->end_ns == ORR_NEVER) {
            number.doubt = INT64_MAX / 2;
            g_snprintf(number.note, sizeof number.note, "plan %" PRIu64 " has not ended",
                       plan->version);
        }
    }
    return number;
}

/* The SimSample of a series within the period. */
static GArray *
samples_of(const SimWorld *world, SimSeries series, const SimPeriod *period)
{
    const GArray *all = world->movement->series[series];
    GArray *samples = g_array_new(FALSE, FALSE, sizeof(SimSample));

    for (guint i = 0; i < all->len; i++) {
        if (sim_period_has(world, period, g_array_index(all, SimSample, i).at_ns)) {
            g_array_append_val(samples, g_array_index(all, SimSample, i));
        }
    }
    return samples;
}

static int64_t
sum_of(const SimWorld *world, SimSeries series, const SimPeriod *period)
{
    g_autoptr(GArray) samples = samples_of(world, series, period);
    int64_t sum = 0;

    for (guint i = 0; i < samples->len; i++) {
        sum += g_array_index(samples, SimSample, i).value;
    }
    return sum;
}

static gint
compare_samples(gconstpointer a, gconstpointer b)
{
    const SimSample *x = a;
    const SimSample *y = b;

    return (x->value > y->value) - (x->value < y->value);
}

static SimNumber
write_pause(const SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    static const unsigned per_mille[] = {
        [SIM_P50] = 500, [SIM_P90] = 900, [SIM_P99] = 990, [SIM_P999] = 999, [SIM_PMAX] = 1000};
    unsigned which = sim_sentence_has(check, SIM_PART_CHOICE)
                         ? check->part[SIM_PART_CHOICE].choice
                         : SIM_PMAX;
    g_autoptr(GArray) samples = samples_of(world, SIM_SERIES_PAUSE, period);
    SimSample sample;

    if (samples->len == 0) {
        return sim_number_unknown("no range was handed over");
    }
    g_array_sort(samples, compare_samples);
    sample = g_array_index(samples, SimSample,
                           ((uint64_t)samples->len * per_mille[which] - 1) / 1000);
    return (SimNumber){.known = true, .value = sample.value, .at_ns = sample.at_ns};
}

static SimNumber
busiest_second(const SimWorld *world, const SimPeriod *period)
{
    g_autoptr(GArray) all = samples_of(world, SIM_SERIES_COPIED, period);
    const SimSample *samples = (const void *)all->data;
    SimNumber number = sim_number_of(0);
    int64_t keys = 0;

    for (guint first = 0, last = 0; last < all->len; last++) {
        keys += samples[last].value;
        while (samples[first].at_ns <= samples[last].at_ns - ORR_NS_PER_S) {
            keys -= samples[first++].value;
        }
        if (keys > number.value) {
            number.value = keys;
            number.at_ns = samples[first].at_ns;
        }
    }
    return number;
}

static SimNumber
slots_moving(const SimWorld *world, const SimPeriod *period)
{
    const GArray *all = world->movement->series[SIM_SERIES_MOVING];
    SimNumber number = sim_number_of(0);

    for (guint i = 0; i < all->len; i++) {
        const SimSample *sample = &g_array_index(all, SimSample, i);
        OrrTime until_ns = i + 1 < all->len ? sample[1].at_ns : ORR_NEVER;
        int64_t share = sample->value * PPM / ORR_SLOT_COUNT;

        if (until_ns > period->from_ns && sample->at_ns < period->to_ns &&
            share > number.value) {
            number.value = share;
            number.at_ns = MAX(sample->at_ns, period->from_ns);
        }
    }
    return number;
}

/* Slots or keys that moved. *least is the sum of what shards have more than before. */
static int64_t
moved(const SimWorld *world, const SimPeriod *period, bool keys, int64_t *least)
{
    const SimMovement *movement = world->movement;
    g_autofree int64_t *gain = g_new0(int64_t, movement->shard_count + 1);
    int64_t copied = keys ? sum_of(world, SIM_SERIES_COPIED, period) : 0;
    int64_t sum = 0;

    for (guint i = 0; i < movement->hand_overs->len; i++) {
        const SimHandOver *one = &g_array_index(movement->hand_overs, SimHandOver, i);
        int64_t amount = (int64_t)(keys ? one->keys : one->slots);

        if (sim_period_has(world, period, one->at_ns)) {
            gain[one->from] -= amount;
            gain[one->to] += amount;
            sum += amount;
        }
    }
    *least = 0;
    for (uint32_t shard = 0; shard < movement->shard_count; shard++) {
        *least += MAX(gain[shard], 0);
    }
    return MAX(sum, copied);
}

static SimNumber
moved_to_minimum(const SimWorld *world, const SimPeriod *period, bool keys)
{
    int64_t least = 0;
    int64_t sum = moved(world, period, keys, &least);
    SimNumber number = sim_number_of(sum == 0 ? PPM : sum * PPM / MAX(least, 1));

    g_snprintf(number.note, sizeof number.note, "%" PRId64 " moved, %" PRId64 " had to", sum,
               least);
    return number;
}

typedef struct Shares {
    int64_t most;
    int64_t sum;
    int64_t shards; /* that should have a share */
} Shares;

static Shares
shares_of(SimWorld *world, bool keys)
{
    Shares shares = {0, 0, 0};

    for (uint32_t shard = 0; shard < world->movement->shard_count; shard++) {
        const SimHost *primary = sim_rebalancer_primary(world, shard);
        int64_t amount = world->movement->slot_count[shard];

        if (primary == NULL && (keys || amount == 0)) {
            continue;
        }
        amount = keys ? (int64_t)sim_host_key_count(primary) : amount;
        shares.most = MAX(shares.most, amount);
        shares.sum += amount;
        shares.shards += !world->movement->drained[shard];
    }
    return shares;
}

SimNumber
sim_check_movement(SimWorld *world, const SimSentence *check, const SimPeriod *period)
{
    int64_t least = 0;
    Shares shares;

    if (world->movement == NULL) {
        return sim_number_unknown("moves are recorded only in a simulation");
    }
    switch ((int)check->kind) {
    case SIM_CHECK_REBALANCE_TIME:
        return rebalance_time(world, period);
    case SIM_CHECK_WRITE_PAUSE:
        return write_pause(world, check, period);
    case SIM_CHECK_SLOTS_MOVED:
    case SIM_CHECK_KEYS_MOVED:
        return moved_to_minimum(world, period, check->kind == SIM_CHECK_KEYS_MOVED);
    case SIM_CHECK_SLOTS_MOVED_COUNT:
        return sim_number_of(moved(world, period, false, &least));
    case SIM_CHECK_KEYS_MOVED_SHARE:
        shares = shares_of(world, true);
        return shares.sum == 0
                   ? sim_number_unknown("there are no keys")
                   : sim_number_of(moved(world, period, true, &least) * PPM / shares.sum);
    case SIM_CHECK_KEYS_MOVED_RATE:
        return busiest_second(world, period);
    case SIM_CHECK_SLOTS_MOVING:
        return slots_moving(world, period);
    case SIM_CHECK_FAILED_MOVES:
        return sim_number_of(sum_of(world, SIM_SERIES_FAILED, period));
    case SIM_CHECK_SHARE_MAX_MEAN:
        shares = shares_of(world, check->part[SIM_PART_CHOICE].choice == 1);
        return shares.sum == 0 ? sim_number_unknown("no shard has any")
                               : sim_number_of(shares.most * shares.shards * PPM / shares.sum);
    default:
        g_assert_not_reached();
    }
}
