/* The table by which the world reaches the parts of the judge. */
#include "listener.h"

#include "check_app.h"
#include "check_state.h"
#include "judge.h"
#include "lww_judge.h"
#include "model.h"
#include "node/clients/tap.h"
#include "node/raft/tap.h"
#include "script.h"

static bool
ask_serves(void *context, uint32_t node, uint16_t slot, uint64_t *version)
{
    SimWorld *world = context;

    return sim_host_serves(&world->hosts[node], slot, version);
}

static bool
ask_merges(void *context, uint32_t node)
{
    const SimHost *host = &((SimWorld *)context)->hosts[node];

    return host->node != NULL && orr_node_lww(host->node) != NULL;
}

static uint16_t
ask_alike(void *context, uint32_t node, OrrSlotRange range)
{
    const SimHost *host = &((SimWorld *)context)->hosts[node];

    return host->node != NULL && host->shadow == NULL ? orr_tap_served_alike(host->node, range)
                                                      : range.first;
}

static bool
ask_next_range(void *context, uint32_t node, uint32_t *cursor, OrrSlotRange *range)
{
    SimWorld *world = context;
    SimHost *host = &world->hosts[node];
    OrrSlotsRecord claim;

    if (!sim_host_lives(host)) {
        return false;
    }
    const OrrSlotMap *map = sim_host_slotmap(host);
    const OrrNodeView *view = sim_host_view(host);

    while (*cursor < ORR_SLOT_COUNT &&
           orr_slotmap_next(map, cursor, ORR_SLOT_COUNT - 1, &claim) == ORR_OK) {
        if (orr_id_equal(&claim.shard, &view->shard)) {
            *range = claim.range;
            return true;
        }
    }
    return false;
}

static void
attach(SimWorld *world)
{
    SimInvariantSources sources = {ask_serves, ask_next_range, sim_judge_on_violation,
                                   world,      ask_merges,     ask_alike};

    world->invariants = sim_invariants_new(world->names, &sources);
    world->judge = sim_judge_new(world);
    if (world->app != NULL) {
        sim_judge_attach_app(world);
    }
}

static void
detach(SimWorld *world)
{
    sim_judge_free(world->judge);
    sim_invariants_free(world->invariants);
}

static void
on_step(SimHost *host)
{
    OrrRaftTap tap;

    if (orr_node_raft_tap(host->node, &tap)) {
        sim_invariants_look_at_raft(host->world->invariants, host->world->now_ns, host->index,
                                    &tap);
    }
    sim_invariants_step(host->world->invariants, host->world->now_ns, host->index);
    sim_model_on_step(host);
    if (orr_node_lww(host->node) != NULL) {
        sim_lww_on_step(host->world, host);
    }
}

static void
on_trace(SimHost *host, const OrrTrace *trace)
{
    SimWorld *world = host->world;

    sim_invariants_trace(world->invariants, world->now_ns, host->index, trace);
    sim_judge_on_trace(world, host, trace);
}

static void
on_lease(SimHost *host, OrrTime end_ns)
{
    sim_invariants_renew(host->world->invariants, host->index, end_ns);
}

static void
on_wiped(SimHost *host)
{
    sim_invariants_wiped(host->world->invariants, host->index);
    if (sim_roster_is_old(host->world->names, &host->view.id)) {
        sim_model_on_new_id(host);
    }
}

static void
on_unstored(SimHost *host)
{
    sim_invariants_unstored(host->world->invariants, host->index);
}

static uint32_t
server_of(const SimWorld *world, uint32_t shard)
{
    return world->invariants != NULL
               ? sim_invariants_server(world->invariants, world->now_ns, shard)
               : SIM_ROSTER_NONE;
}

static bool
holds(SimWorld *world, const SimSentence *check)
{
    return sim_check_state(world, check, NULL, 0);
}

const SimListener sim_judge_listener = {
    .attach = attach,
    .detach = detach,
    .on_begin = sim_judge_begin,
    .on_event = sim_judge_on_event,
    .on_end = sim_judge_finish,
    .on_boot = sim_model_on_boot,
    .on_step = on_step,
    .on_trace = on_trace,
    .on_change = sim_judge_on_change,
    .on_lease = on_lease,
    .on_keys = sim_judge_on_keys,
    .on_spin = sim_judge_on_spin,
    .on_death = sim_model_on_death,
    .on_gone = sim_judge_on_gone,
    .on_wiped = on_wiped,
    .on_unstored = on_unstored,
    .on_request = sim_model_on_request,
    .on_answer = sim_model_on_answer,
    .on_call = sim_judge_on_call,
    .on_script_reply = sim_script_on_reply,
    .on_cut = sim_tally_on_cut,
    .on_expect = sim_judge_expect,
    .on_moment = sim_judge_on_moment,
    .server_of = server_of,
    .holds = holds,
    .lww_is_ready = sim_lww_is_ready,
};
