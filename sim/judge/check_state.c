#include "check_state.h"

#include "check_alerts.h"
#include "check_app.h"
#include "check_movement.h"
#include "check_views.h"
#include "check_waits.h"
#include "judge_state.h"
#include "lww_judge.h"
#include "movement.h"
#include "mover.h"
#include "warmer.h"

#include "node/clients/tap.h"
#include "node/cluster/role.h"

#include <inttypes.h>

static uint32_t
shard_of(SimWorld *world, const SimSentence *check)
{
    return sim_target_shard(world, sim_sentence_target(check, SIM_PART_OF));
}

/* ---- owners */

/* True when the node serves at least one slot at this instant. */
static bool
serves_now(SimWorld *world, uint32_t node)
{
    SimHost *host = &world->hosts[node];

    return sim_host_runs(host) && fresh_view(host)->role == ORR_ROLE_PRIMARY &&
           host->view.serving && host->view.lease_until_ns > sim_host_now(host).mono_ns;
}

/* Also true for a member of an lww shard. */
static bool
takes_writes(SimWorld *world, uint32_t node)
{
    return serves_now(world, node) ||
           (sim_host_runs(&world->hosts[node]) && world->hosts[node].view.merging);
}

/* A node that takes the writes of a shard, or SIM_ROSTER_NONE. */
static uint32_t
server_of(SimWorld *world, uint32_t shard)
{
    uint32_t server = sim_invariants_server(world->invariants, world->now_ns, shard);

    for (uint32_t i = 0;
         server == SIM_ROSTER_NONE && sim_lww_is_used(world) && i < world->host_count; i++) {
        if (takes_writes(world, i) && sim_roster_index(world->names, SIM_ROSTER_SHARD,
                                                       &world->hosts[i].view.shard) == shard) {
            server = i;
        }
    }
    return server;
}

static uint32_t
count_primaries(SimWorld *world, uint32_t shard, const SimSet *among)
{
    uint32_t count = 0;

    for (guint i = 0; i < among->len; i++) {
        uint32_t node = sim_set_at(among, i);
        const OrrNodeView *view = fresh_view(&world->hosts[node]);

        count += view->role == ORR_ROLE_PRIMARY && serves_now(world, node) &&
                 sim_roster_index(world->names, SIM_ROSTER_SHARD, &view->shard) == shard;
    }
    return count;
}

static bool
one_primary(SimWorld *world, const SimSentence *check, uint32_t shard, SimPart among,
            const Why *why)
{
    SimSet *nodes = running(world, check, among);
    uint32_t count = count_primaries(world, shard, nodes);

    sim_set_free(nodes);
    return count == 1 || no(why, "%u nodes serve as primary", count);
}

static bool
shard_is_served(SimWorld *world, uint32_t shard)
{
    return server_of(world, shard) != SIM_ROSTER_NONE;
}

/* All that run agree that its slots, if it ever had any, are others' now. */
static bool
has_no_slots(SimWorld *world, uint32_t shard)
{
    const OrrId *id = sim_roster_id(world->names, SIM_ROSTER_SHARD, shard);
    uint32_t asked = 0;

    for (uint32_t i = 0; i < world->host_count; i++) {
        SimHost *host = &world->hosts[i];

        /* A node without any owner in its map is new or was reset. A forgotten one hears no
         * news. */
        if (sim_host_lives(host) &&
            (host->node == NULL || !orr_node_is_forgotten(host->node)) &&
            orr_slotmap_uncovered(sim_host_slotmap(host)) < ORR_SLOT_COUNT) {
            const OrrSlotMap *map = sim_host_slotmap(host);

            asked++;
            if (orr_slotmap_count(map, id) > 0 || orr_slotmap_uncovered(map) > 0) {
                return false;
            }
        }
    }
    return asked > 0;
}

bool
sim_check_lacks_server(SimWorld *world, uint32_t shard)
{
    return (shard < world->scenario->shard_count || sim_movement_has_slots(world, shard)) &&
           !shard_is_served(world, shard) && !has_no_slots(world, shard);
}

static bool
serves_whole_shard(SimWorld *world, uint32_t shard, const Why *why)
{
    uint32_t server = server_of(world, shard);
    const SimHost *host = server != SIM_ROSTER_NONE ? &world->hosts[server] : NULL;
    uint32_t slot = host != NULL && host->node != NULL ? orr_tap_first_held_slot(host->node)
                                                       : ORR_SLOT_COUNT;

    return slot == ORR_SLOT_COUNT ||
           no(why, "nobody serves slot %u, which %s holds back", slot, name_of(world, server));
}

static bool
slots_served(SimWorld *world, const SimSentence *check, const Why *why)
{
    uint32_t only = shard_of(world, check);

    for (uint32_t i = 0; i < sim_roster_count(world->names, SIM_ROSTER_SHARD); i++) {
        if ((only == SIM_NONE || only == i) && sim_check_lacks_server(world, i)) {
            return no(why, "nobody serves shard %s",
                      sim_roster_text(world->names, SIM_ROSTER_SHARD, i));
        }
        if ((only == SIM_NONE || only == i) && !serves_whole_shard(world, i, why)) {
            return false;
        }
    }
    return true;
}

static bool
slots_not_served(SimWorld *world, const SimSentence *check, const Why *why)
{
    uint32_t shard = shard_of(world, check);
    uint32_t server = shard != SIM_NONE ? server_of(world, shard) : SIM_ROSTER_NONE;

    return server == SIM_ROSTER_NONE || no(why, "%s serves them", name_of(world, server));
}

static bool
covers_all(SimWorld *world, const SimSet *nodes, const Why *why)
{
    for (guint i = 0; i < nodes->len; i++) {
        SimHost *host = &world->hosts[sim_set_at(nodes, i)];
        const OrrNodeView *view = sim_host_view(host);
        SimHost *first = NULL;

        if (view->slots_uncovered != 0) {
            return no(why, "%s sees %u slots without an owner",
                      name_of(world, sim_set_at(nodes, i)), view->slots_uncovered);
        }
        for (guint k = 0; k < i && first == NULL; k++) {
            SimHost *other = &world->hosts[sim_set_at(nodes, k)];

            first = orr_id_equal(&sim_host_view(other)->cluster, &view->cluster) ? other : NULL;
        }
        if (first != NULL && !sim_check_same_owners(host, first)) {
            return no(why, "%s sees another map of slots than others",
                      name_of(world, sim_set_at(nodes, i)));
        }
    }
    return true;
}

static bool
slots_have_owner(SimWorld *world, const SimSentence *check, const Why *why)
{
    SimSet *nodes = running(world, check, SIM_PART_VIEW);
    bool fine = somebody(nodes, why) && covers_all(world, nodes, why);

    sim_set_free(nodes);
    return fine && slots_served(world, check, why);
}

static bool
slots_have_copies(SimWorld *world, const SimSentence *check, const Why *why)
{
    int64_t wanted = check->part[SIM_PART_COUNT].number;

    if (!slots_have_owner(world, check, why)) {
        return false;
    }
    for (uint32_t shard = 0; shard < sim_roster_count(world->names, SIM_ROSTER_SHARD);
         shard++) {
        int64_t copies = 0;

        for (uint32_t i = 0; i < world->host_count; i++) {
            SimHost *host = &world->hosts[i];
            const OrrNodeView *view = sim_host_runs(host) ? fresh_view(host) : NULL;

            copies += view != NULL && view->role == ORR_ROLE_REPLICA && view->link_up &&
                      sim_roster_index(world->names, SIM_ROSTER_SHARD, &view->shard) == shard;
        }
        if (copies < wanted && sim_movement_has_slots(world, shard)) {
            return no(why, "shard %s has %" G_GINT64_FORMAT " replicas",
                      sim_roster_text(world->names, SIM_ROSTER_SHARD, shard), copies);
        }
    }
    return true;
}

#define FIRST_EPOCH 1u /* what every shard begins with: nobody was elected at it */

static bool
epochs_distinct(SimWorld *world, const Why *why)
{
    for (uint32_t i = 0; i < world->host_count; i++) {
        const OrrNodeView *view = sim_host_view(&world->hosts[i]);

        for (uint32_t k = 0; view != NULL && view->role == ORR_ROLE_PRIMARY && k < i; k++) {
            const OrrNodeView *other = sim_host_view(&world->hosts[k]);

            if (other != NULL && other->role == ORR_ROLE_PRIMARY &&
                orr_id_equal(&other->cluster, &view->cluster) &&
                other->shard_epoch == view->shard_epoch &&
                (view->shard_epoch > FIRST_EPOCH ||
                 orr_id_equal(&other->shard, &view->shard))) {
                return no(why, "%s and %s are both at epoch %" G_GUINT64_FORMAT,
                          name_of(world, k), name_of(world, i), view->shard_epoch);
            }
        }
    }
    return true;
}

/* ---- single nodes */

static bool
owns_no_slot(SimWorld *world, uint32_t node, const Why *why)
{
    for (uint32_t i = 0; i < world->host_count; i++) {
        const OrrNodeView *view = sim_host_view(&world->hosts[i]);
        uint32_t shard;

        if (view == NULL) {
            continue;
        }
        shard = sim_roster_index(world->names, SIM_ROSTER_SHARD, &view->shard);
        if (i == node && view->role == ORR_ROLE_PRIMARY &&
            orr_slotmap_count(sim_host_slotmap(&world->hosts[i]), &view->shard) > 0) {
            return no(why, "it believes that it owns some");
        }
        if (shard != SIM_ROSTER_NONE &&
            orr_id_equal(&view->primary, sim_roster_id(world->names, SIM_ROSTER_NODE, node)) &&
            orr_slotmap_count(sim_host_slotmap(&world->hosts[i]), &view->shard) > 0) {
            return no(why, "%s believes that it owns some", name_of(world, i));
        }
    }
    return true;
}

static bool
follows(SimWorld *world, const SimSentence *check, const OrrNodeView *view)
{
    SimSet *whom = named(world, check, SIM_PART_WHOM);
    uint32_t primary = sim_roster_index(world->names, SIM_ROSTER_NODE, &view->primary);
    bool does = whom->len == 0 || (primary != SIM_ROSTER_NONE && sim_set_has(whom, primary));

    sim_set_free(whom);
    return does;
}

static bool
node_state(SimWorld *world, const SimSentence *check, uint32_t node, const Why *why)
{
    SimHost *host = &world->hosts[node];
    bool runs = sim_host_runs(host);
    const OrrNodeView *view = runs ? fresh_view(host) : NULL;
    uint32_t shard = shard_of(world, check);
    const char *name = name_of(world, node);

    switch ((int)check->kind) {
    case SIM_CHECK_IS_UP:
        return runs || no(why, "%s is not running", name);
    case SIM_CHECK_IS_DOWN:
        return !runs || no(why, "%s is running", name);
    case SIM_CHECK_SERVES_WRITES:
        return takes_writes(world, node) || no(why, "%s does not", name);
    case SIM_CHECK_REFUSES_WRITES:
        return !takes_writes(world, node) || no(why, "%s serves", name);
    case SIM_CHECK_OWNS_NO_SLOT:
        return owns_no_slot(world, node, why);
    case SIM_CHECK_EPOCH_OF:
        return (view != NULL && bound_holds(check, (int64_t)view->current_epoch)) ||
               no(why, "%s is at epoch %" G_GUINT64_FORMAT, name,
                  view != NULL ? view->current_epoch : 0);
    case SIM_CHECK_IS_PRIMARY:
        return (serves_now(world, node) &&
                (shard == SIM_NONE ||
                 sim_roster_index(world->names, SIM_ROSTER_SHARD, &view->shard) == shard)) ||
               no(why, "%s does not serve as one", name);
    default: /* SIM_CHECK_IS_REPLICA */
        return (view != NULL && view->role == ORR_ROLE_REPLICA &&
                follows(world, check, view)) ||
               no(why, "%s is not", name);
    }
}

static bool
each_node(SimWorld *world, const SimSentence *check, const Why *why)
{
    SimSet *who = named(world, check, SIM_PART_WHO);
    bool fine = who->len > 0 || no(why, "there is no such node");

    for (guint i = 0; i < who->len && fine; i++) {
        fine = node_state(world, check, sim_set_at(who, i), why);
    }
    sim_set_free(who);
    return fine;
}

/* ---- copies */

#define COMPARE_NS ORR_NS_PER_S /* data is compared this often at most: it costs O(keys) */

/* While clients write, a copy is always a little behind: it has converged when it has what its
 * primary had a second or two ago, and where both stand at one offset, the same data. */
static bool
has_converged(SimWorld *world, SimHost *replica, SimHost *primary, const Why *why)
{
    uint64_t behind = fresh_view(replica)->offset;
    uint64_t ahead = fresh_view(primary)->offset;

    if (behind > ahead || behind < primary->offset_before) {
        return no(why, "%s is at offset %" G_GUINT64_FORMAT ", %s at %" G_GUINT64_FORMAT,
                  replica->spec->name, behind, primary->spec->name, ahead);
    }
    if (behind != ahead ||
        (replica->compared_ns >= 0 && world->now_ns - replica->compared_ns < COMPARE_NS)) {
        return true;
    }
    if (!sim_host_same_data(replica, primary)) {
        return no(why, "%s and %s hold different data", replica->spec->name,
                  primary->spec->name);
    }
    replica->compared_ns = world->now_ns;
    return true;
}

static bool
converged(SimWorld *world, const SimSentence *check, const Why *why)
{
    uint32_t only = shard_of(world, check);

    for (uint32_t i = 0; i < world->host_count; i++) {
        SimHost *host = &world->hosts[i];
        const OrrNodeView *view = sim_host_runs(host) ? fresh_view(host) : NULL;
        uint32_t shard;
        uint32_t primary;

        if (view == NULL || view->role != ORR_ROLE_REPLICA) {
            continue;
        }
        shard = sim_roster_index(world->names, SIM_ROSTER_SHARD, &view->shard);
        if (shard == SIM_ROSTER_NONE || (only != SIM_NONE && shard != only)) {
            continue;
        }
        if (host->node != NULL && orr_node_lww(host->node) != NULL) {
            if (!sim_lww_are_equal(world, shard, why->text, why->size)) {
                return false;
            }
            continue;
        }
        primary = sim_shard_primary(world, shard);
        if (primary == SIM_NONE &&
            orr_slotmap_count(sim_host_slotmap(host), &view->shard) == 0) {
            continue; /* The primary has left a shard that had no slots. */
        }
        if (primary == SIM_NONE || primary == i) {
            return no(why, "shard %s has no primary",
                      sim_roster_text(world->names, SIM_ROSTER_SHARD, shard));
        }
        if (world->hosts[primary].node != NULL && !host->config.settings.bus_extensions &&
            orr_node_lww(world->hosts[primary].node) != NULL) {
            continue; /* A node of 0.1.0 cannot follow a shard that runs lww. */
        }
        if (!has_converged(world, host, &world->hosts[primary], why)) {
            return false;
        }
    }
    return true;
}

bool
sim_check_is_state(SimSentenceKind kind)
{
    return kind >= SIM_CHECK_ONE_PRIMARY && kind <= SIM_CHECK_EPOCH_OF;
}

bool
sim_check_state(SimWorld *world, const SimSentence *check, char *text, size_t size)
{
    Why why = {text, size};

    switch ((int)check->kind) {
    case SIM_CHECK_ONE_PRIMARY:
        return one_primary(world, check, shard_of(world, check), SIM_PART_VIEW, &why);
    case SIM_CHECK_ONE_LEADER:
        return one_primary(world, check, 0, SIM_PART_WHO, &why);
    case SIM_CHECK_SLOTS_HAVE_OWNER:
        return slots_have_owner(world, check, &why);
    case SIM_CHECK_REBALANCE_STATE:
    case SIM_CHECK_NO_STRAY_KEYS:
        return sim_check_movement_state(world, check, text, size);
    case SIM_CHECK_NO_FILE_REFUSED:
        return world->refusal[0] == '\0' || no(&why, "%s", world->refusal);
    case SIM_CHECK_WARMING_ENDED:
        return sim_warmers_are_done(world) || no(&why, "a tool still runs");
    case SIM_CHECK_MOVES_DONE:
        return sim_movers_are_done(world)
                   ? sim_check_movement_state(world, check, text, size)
                   : no(&why, "%" PRIu64 " slots have moved, others not yet",
                        sim_movers_moved(world));
    case SIM_CHECK_SLOTS_HAVE_COPIES:
        return slots_have_copies(world, check, &why);
    case SIM_CHECK_SLOTS_SERVED:
        return slots_served(world, check, &why);
    case SIM_CHECK_SLOTS_NOT_SERVED:
        return slots_not_served(world, check, &why);
    case SIM_CHECK_WAITS_HAVE_CAUSE:
        return sim_check_waits(world, text, size);
    case SIM_CHECK_NO_HIDDEN_KEY:
        return sim_check_no_hidden_key(world, text, size);
    case SIM_CHECK_EPOCHS_DISTINCT:
        return epochs_distinct(world, &why);
    case SIM_CHECK_IS_FAILED:
    case SIM_CHECK_IS_SUSPECTED:
    case SIM_CHECK_IS_ALIVE:
    case SIM_CHECK_IN_NO_LIST:
    case SIM_CHECK_IS_MEMBER:
    case SIM_CHECK_MEMBERS:
    case SIM_CHECK_CLUSTER_STATE:
    case SIM_CHECK_VIEWS_AGREE:
    case SIM_CHECK_SLOTS_UNCOVERED:
        return sim_check_views(world, check, &why);
    case SIM_CHECK_APP_HOLDERS:
    case SIM_CHECK_APP_AGREE:
    case SIM_CHECK_APP_HAS:
    case SIM_CHECK_APP_BOUND:
        return sim_check_app_state(world, check, text, size);
    case SIM_CHECK_ALERT_FIRES:
    case SIM_CHECK_NO_ALERT_FIRES:
        return sim_check_alert_state(world, check, text, size);
    case SIM_CHECK_LWW_EQUAL:
        return sim_lww_are_equal(world, shard_of(world, check), text, size);
    case SIM_CHECK_RUNS:
        return sim_lww_runs(world, shard_of(world, check), check->part[SIM_PART_CHOICE].choice,
                            text, size);
    case SIM_CHECK_LAST_WRITE_WINS:
        return sim_lww_last_write_wins(world, text, size);
    case SIM_CHECK_REPLICAS_CONVERGE:
        return converged(world, check, &why);
    case SIM_CHECK_REQUESTS_SUCCEED:
        return true; /* decided from the history, when its time is over: judge.c */
    default:
        return each_node(world, check, &why);
    }
}
