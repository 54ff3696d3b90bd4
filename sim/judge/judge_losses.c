/* The outages of a run and its lost writes, which the judge finds at the end. */
#include "client.h"
#include "fault.h"
#include "judge.h"
#include "lww_judge.h"
#include "movement.h"
#include "mover.h"
#include "processes.h"
#include "warmer.h"

#include "data/replication_kind.h"
#include "node/cluster/role.h"

#include <orrery/keyspace.h>
#include <orrery/slots.h>

/* The loss of a server begins with the last fault that hit it while it served, or else at the
 * end of its service. */
static OrrTime
loss_of(const SimWorld *world, const SimEpisode *episode)
{
    OrrTime lost = episode->to_ns;

    for (size_t i = 0; i < sim_faults_span_count(world); i++) {
        const SimFaultSpan *span = sim_faults_span(world, i);

        if (span->fault && span->from_ns >= episode->from_ns &&
            span->from_ns <= episode->to_ns && span->to_ns >= episode->to_ns &&
            sim_set_has(span->nodes, episode->node)) {
            lost = span->from_ns;
        }
    }
    return lost;
}

/* A real server that gives its last slot away becomes a replica. That is no outage. */
static bool
gave_all_away(const SimWorld *world, const SimEpisode *episode)
{
    const SimShadow *shadow = world->hosts[episode->node].shadow;
    const OrrId *shard = sim_roster_id(world->names, SIM_ROSTER_SHARD, episode->shard);

    return shadow != NULL && orr_slotmap_uncovered(shadow->slots) == 0 &&
           orr_slotmap_count(shadow->slots, shard) == 0;
}

/* The episodes of one shard, in order of time, and the gaps between them. */
static void
find_outages(SimWorld *world, uint32_t shard)
{
    SimTally *tally = sim_judge_tally(world);
    const SimEpisode *last = NULL; /* of those seen, the one that ends last */
    size_t count = sim_invariants_episode_count(world->invariants);

    for (size_t i = 0; i < count; i++) {
        const SimEpisode *episode = sim_invariants_episode(world->invariants, i);

        if (episode->shard != shard) {
            continue;
        }
        if (last != NULL && episode->from_ns > world->origin_ns &&
            !sim_movement_emptied(world, shard, last->from_ns, episode->from_ns) &&
            (episode->node != last->node || episode->from_ns > last->to_ns)) {
            SimOutage outage = {shard,         last->node,
                                episode->node, loss_of(world, last),
                                last->to_ns,   episode->from_ns};

            g_array_append_val(tally->outages, outage);
        }
        if (last == NULL || episode->to_ns >= last->to_ns) {
            last = episode;
        }
    }
    if (last != NULL && last->to_ns < world->now_ns && !gave_all_away(world, last) &&
        !sim_movement_emptied(world, shard, last->from_ns, world->now_ns)) {
        SimOutage outage = {shard,       last->node, SIM_NONE, loss_of(world, last),
                            last->to_ns, ORR_NEVER};

        g_array_append_val(tally->outages, outage);
    }
}

typedef struct Finals {
    SimWorld *world;
    uint32_t *owner; /* by cluster and slot: host, or SIM_NONE */
} Finals;

/* The final owner of a slot is the primary with the newest epoch whose own map says so. A
 * forgotten node keeps an old map, so it counts only if no other claims the slot. */
static void
find_owners(Finals *finals)
{
    SimWorld *world = finals->world;
    size_t count = (size_t)world->scenario->cluster_count * ORR_SLOT_COUNT;
    g_autofree uint64_t *ranks = g_new0(uint64_t, count);

    for (size_t i = 0; i < count; i++) {
        finals->owner[i] = SIM_NONE;
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        SimHost *host = &world->hosts[i];
        const OrrNodeView *view = sim_host_view(host);
        OrrSlotsRecord claim;
        uint32_t cursor = 0;

        if (view == NULL || view->role != ORR_ROLE_PRIMARY) {
            continue;
        }
        uint64_t rank =
            host->node != NULL && orr_node_is_forgotten(host->node) ? 0 : view->shard_epoch + 1;

        while (cursor < ORR_SLOT_COUNT &&
               orr_slotmap_next(sim_host_slotmap(host), &cursor, ORR_SLOT_COUNT - 1, &claim) ==
                   ORR_OK) {
            for (uint32_t slot = claim.range.first;
                 orr_id_equal(&claim.shard, &view->shard) && slot <= claim.range.last; slot++) {
                size_t place = (size_t)host->spec->cluster * ORR_SLOT_COUNT + slot;

                if (finals->owner[place] == SIM_NONE || rank > ranks[place]) {
                    finals->owner[place] = i;
                    ranks[place] = rank;
                }
            }
        }
    }
}

static uint32_t
number_in(const OrrValue *value, SimCounting counting)
{
    return counting == SIM_COUNTING_BY_IDS  ? (uint32_t)value->field_count
           : counting == SIM_COUNTING_PLAIN ? sim_client_count_in(value->value)
                                            : sim_client_number_of_value(value->value);
}

/* Returns the value that a client would get from this node. */
static SimFinal
final_at(SimWorld *world, uint32_t host, uint32_t key)
{
    uint16_t slot = sim_history_key_slot(world->history, key);
    const OrrKeyspace *keyspace = orr_node_keyspace(world->hosts[host].node);
    int64_t wall =
        orr_node_cluster_ms(world->hosts[host].node, sim_host_now(&world->hosts[host]));
    SimFinal final = {.known = true};
    size_t size;
    size_t field_size;
    const char *text = sim_history_key_text(world->history, key, &size);
    const char *field = sim_history_key_field(world->history, key, &field_size);
    OrrValue value;
    OrrStatus status;

    status = field != NULL
                 ? orr_keyspace_get_field(keyspace, slot, orr_bytes(text, size),
                                          orr_bytes(field, field_size), wall, &value)
                 : orr_keyspace_get(keyspace, slot, orr_bytes(text, size), wall, &value);
    /* A warmed key has no write of a client. */
    if (status == ORR_OK &&
        (value.type != ORR_KEY_STRING || value.value.size < strlen(SIM_WARMER_MARK) ||
         memcmp(value.value.data, SIM_WARMER_MARK, strlen(SIM_WARMER_MARK)) != 0)) {
        final.present = true;
        final.number = number_in(&value, sim_history_counting(world->history, key));
        final.corrupt = final.number == UINT32_MAX;
    }
    return final;
}

/* Returns the target of an unfinished move, where clients find by ASK the keys that the owner
 * lacks; or SIM_NONE. */
static uint32_t
taker_of(const SimWorld *world, uint32_t owner, uint16_t slot)
{
    if (orr_slotmap_get(sim_host_slotmap(&world->hosts[owner]), slot).state !=
        ORR_SLOT_MIGRATING) {
        return SIM_NONE;
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        const SimHost *host = &world->hosts[i];

        if (sim_host_lives(host) && host->spec->cluster == world->hosts[owner].spec->cluster &&
            orr_slotmap_get(sim_host_slotmap(host), slot).state == ORR_SLOT_IMPORTING) {
            return i;
        }
    }
    return SIM_NONE;
}

/* The source of a move gives the slot away before the target hears of that. Returns the primary
 * of such a target, or SIM_NONE. */
static uint32_t
new_owner_of(SimWorld *world, uint32_t cluster, uint16_t slot)
{
    for (uint32_t i = 0; i < world->host_count && sim_movers_just_assigned(world, slot); i++) {
        SimHost *host = &world->hosts[i];
        const OrrNodeView *view = sim_host_view(host);

        if (view != NULL && view->role == ORR_ROLE_PRIMARY && host->spec->cluster == cluster &&
            orr_slotmap_get(sim_host_slotmap(host), slot).state == ORR_SLOT_IMPORTING) {
            return i;
        }
    }
    return SIM_NONE;
}

static SimFinal
final_of(uint32_t key, void *context)
{
    Finals *finals = context;
    SimWorld *world = finals->world;
    uint32_t cluster = sim_clients_cluster_of_key(world, key);
    uint16_t slot = sim_history_key_slot(world->history, key);
    uint32_t owner = finals->owner[(size_t)cluster * ORR_SLOT_COUNT + slot];
    uint32_t taker;
    SimFinal final;

    owner = owner != SIM_NONE ? owner : new_owner_of(world, cluster, slot);
    if (owner == SIM_NONE) {
        return (SimFinal){.known = false};
    }
    if (world->live != NULL) {
        return world->processes->final(world, owner, key);
    }
    final = final_at(world, owner, key);
    taker = final.present ? SIM_NONE : taker_of(world, owner, slot);
    return taker == SIM_NONE ? final : final_at(world, taker, key);
}

bool
sim_judge_was_promoted(const SimWorld *world, uint32_t node, OrrTime from_ns, OrrTime to_ns)
{
    const GArray *marks = sim_judge_tally(world)->marks;

    for (guint i = 0; i < marks->len; i++) {
        const SimMark *mark = &g_array_index(marks, SimMark, i);

        if (mark->node == node && mark->kind == ORR_TRACE_PROMOTED && mark->at_ns >= from_ns &&
            mark->at_ns <= to_ns) {
            return true;
        }
    }
    return false;
}

bool
sim_judge_has_moved_since(const SimWorld *world, const SimCall *call)
{
    return call->done_ns < sim_invariants_moved_at(
                               world->invariants, sim_clients_cluster_of_key(world, call->key),
                               sim_history_key_slot(world->history, call->key));
}

/* A move carries only the last value of a key. So one line in the ledger of the new shard
 * stands for all writes to the key before the move. */
static bool
is_listed_after_move(SimWorld *world, size_t op)
{
    const SimCall *call = sim_history_at(world->history, op);

    return sim_history_ledger_of(world->history, call->key) > 0 &&
           sim_judge_has_moved_since(world, call);
}

bool
sim_judge_removed_nothing(const SimWorld *world, size_t op)
{
    const SimCall *removal = sim_history_at(world->history, op);

    while (op-- > 0 && removal->found_none) {
        const SimCall *write = sim_history_at(world->history, op);

        if (write->key == removal->key && write->outcome == SIM_OUTCOME_OK &&
            sim_operation_is_write((SimOperation)write->kind) && !write->found_none) {
            return write->node != removal->node &&
                   sim_judge_was_promoted(world, write->node, write->invoked_ns, ORR_NEVER);
        }
    }
    return false;
}

static void
on_loss(const SimLoss *loss, void *context)
{
    Finals *finals = context;
    SimTally *tally = sim_judge_tally(finals->world);
    SimLwwFate fate = sim_lww_fate(finals->world, loss->op);
    SimLoss judged = {loss->op, loss->in_ledger || fate == SIM_LWW_LISTED ||
                                    is_listed_after_move(finals->world, loss->op)};

    if (fate == SIM_LWW_REPLACED ||
        (!judged.in_ledger && sim_judge_removed_nothing(finals->world, loss->op))) {
        return;
    }
    g_array_append_val(tally->lost, judged);
    tally->lost_silently += !judged.in_ledger;
}

/* Keys that clients wrote, never removed, and that their owner does not have. */
static void
find_gone_keys(Finals *finals)
{
    SimWorld *world = finals->world;
    SimTally *tally = sim_judge_tally(world);

    for (uint32_t key = 0; key < sim_history_key_count(world->history); key++) {
        OrrTime expires = sim_history_expiry(world->history, key);
        SimFinal final;

        if (sim_history_acknowledged(world->history, key) == 0 ||
            sim_history_removed(world->history, key) ||
            sim_history_deleted(world->history, key) ||
            sim_history_may_vanish(world->history, key) || expires == ORR_NEVER ||
            (expires != 0 && expires <= world->now_ns)) {
            continue;
        }
        final = final_of(key, finals);
        if (!final.known) {
            g_array_append_val(tally->keys_unserved, key);
        } else if (!final.present) {
            g_array_append_val(tally->keys_gone, key);
        }
    }
}

void
sim_tally_find_losses(SimWorld *world)
{
    SimTally *tally = sim_judge_tally(world);
    Finals finals = {world, NULL};

    g_array_set_size(tally->outages, 0); /* `expect` may have looked before */
    g_array_set_size(tally->lost, 0);
    g_array_set_size(tally->keys_gone, 0);
    g_array_set_size(tally->keys_unserved, 0);
    tally->lost_silently = 0;

    for (uint32_t shard = 0; shard < sim_roster_count(world->names, SIM_ROSTER_SHARD);
         shard++) {
        find_outages(world, shard);
    }
    for (uint32_t i = 0; i < world->host_count; i++) {
        world->hosts[i].dirty |= sim_host_lives(&world->hosts[i]);
    }
    finals.owner = g_new(uint32_t, (size_t)world->scenario->cluster_count *ORR_SLOT_COUNT);
    find_owners(&finals);
    tally->losses =
        sim_history_judge(world->history, world->now_ns, final_of, &finals, on_loss, &finals);
    tally->losses.ambiguous += tally->losses.lost - tally->lost->len;
    tally->losses.lost = tally->lost->len;
    tally->losses.lost_in_ledger = tally->losses.lost - tally->lost_silently;
    find_gone_keys(&finals);
    g_free(finals.owner);
}
