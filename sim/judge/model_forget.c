/* model_forget.c - which nodes an operator has forgotten, and which have returned. */
#include "lww_judge.h"
#include "model_state.h"

#include <orrery/members.h>
#include <orrery/slotmap.h>

/* The model notices a move only at the next use of the key. */
static bool
has_moved_in(const ModelHost *host, const ModelKey *key)
{
    for (uint32_t i = 0; i < host->model->world->host_count; i++) {
        const SimHost *mate = host->model->hosts[i].host;

        if (host->model->hosts[i].shard == host->shard && mate->node != NULL &&
            sim_host_slotmap(mate) != NULL &&
            orr_slotmap_owns(sim_host_slotmap(mate), key->slot, &mate->view.shard)) {
            return true;
        }
    }
    return false;
}

void
sim_model_drop_bases(const ModelHost *host)
{
    const SimModel *model = host->model;

    for (guint i = 0; i < model->keys->len; i++) {
        ModelKey *key = g_ptr_array_index(model->keys, i);

        key->is_adrift |=
            key->merges && (key->tip->shard == host->shard || has_moved_in(host, key));
    }
}

/* A forgotten member may have had the last copy of a write that its writer has lost. */
static void
mark_keys_of(const ModelHost *host)
{
    for (guint i = 0; i < host->model->keys->len; i++) {
        ModelKey *key = g_ptr_array_index(host->model->keys, i);

        key->is_marked |= key->merges && key->tip->shard == host->shard;
    }
}

/* An operator has brought a forgotten node back. Under raft the members take its writes before
 * it has entered the log again. */
static void
note_return(const ModelHost *host, uint32_t index, bool is_complete)
{
    SimModel *model = host->model;

    if (index >= model->world->host_count || !model->hosts[index].is_forgotten ||
        model->hosts[index].shard != host->shard) {
        return;
    }
    model->hosts[index].returned_behind |= sim_model_is_left_behind(&model->hosts[index]);
    /* A node that has lost its disk since does not know of the FORGET. */
    is_complete |= host->wiped_ns > model->hosts[index].forgotten_ns;
    model->hosts[index].is_forgotten = model->hosts[index].is_readmitted = !is_complete;
    sim_model_drop_bases(host);
}

void
sim_model_note_unheard_returns(const ModelHost *primary)
{
    const SimWorld *world = primary->model->world;
    OrrMemberView member;

    for (size_t i = 0; sim_host_member(primary->host, i, &member) == ORR_OK; i++) {
        uint32_t index = sim_roster_index(world->names, SIM_ROSTER_NODE, &member.id);
        ModelHost *other = index < world->host_count ? &primary->model->hosts[index] : NULL;

        if (other != NULL && other->shard == primary->shard && other->runs_lww &&
            member.state == ORR_MEMBER_FORGOTTEN) {
            other->returned_behind = true;
        }
    }
}

/* A node has crashed before it stored a FORGET that no other node has heard of. */
static void
note_lost_forget(const ModelHost *host)
{
    const SimWorld *world = host->model->world;
    OrrMemberView member;

    for (size_t i = 0; sim_host_member(host->host, i, &member) == ORR_OK; i++) {
        uint32_t index = sim_roster_index(world->names, SIM_ROSTER_NODE, &member.id);
        ModelHost *other = index < world->host_count ? &host->model->hosts[index] : NULL;

        if (other != NULL && other != host && other->is_forgotten &&
            other->forgotten_only_by == host->host && member.state != ORR_MEMBER_FORGOTTEN) {
            other->is_forgotten = false;
            other->forget_lost_ns = world->now_ns;
            sim_model_drop_bases(other);
        }
    }
}

/* A node that was away may hear of a FORGET that its subject has refuted long ago. */
static bool
is_refuted_forget(const SimHost *host, const OrrId *id)
{
    const SimWorld *world = host->world;
    uint32_t index = sim_roster_index(world->names, SIM_ROSTER_NODE, id);
    const SimHost *subject = index < world->host_count ? &world->hosts[index] : NULL;
    OrrMemberView member;
    OrrNodeView view;

    if (subject == NULL || subject->node == NULL) {
        return false;
    }
    orr_node_view(subject->node, sim_host_now(subject).mono_ns, &view);
    for (size_t i = 0; sim_host_member(host, i, &member) == ORR_OK; i++) {
        if (orr_id_equal(&member.id, id)) {
            return member.state == ORR_MEMBER_FORGOTTEN && orr_id_equal(&view.id, id) &&
                   view.incarnation >= member.incarnation + ORR_ADMIT_STEP;
        }
    }
    return false;
}

/* A node that runs refuses to be forgotten while only failed disks have its data. A dead one
 * cannot. */
static void
discount_unstored_copies(const ModelHost *forgotten)
{
    SimModel *model = forgotten->model;

    for (uint32_t i = 0; i < model->world->host_count && !sim_host_lives(forgotten->host);
         i++) {
        ModelHost *mate = &model->hosts[i];
        OrrNodeView view;

        if (mate->shard == forgotten->shard && mate->wiped_ns > 0 &&
            sim_host_lives(mate->host) && mate->host->node != NULL) {
            orr_node_view(mate->host->node, sim_host_now(mate->host).mono_ns, &view);
            mate->has_copy &= !view.disk_failed;
        }
    }
}

static void
note_forget(const ModelHost *host, const OrrId *id)
{
    const SimWorld *world = host->model->world;
    uint32_t index = sim_roster_index(world->names, SIM_ROSTER_NODE, id);
    ModelHost *other;

    if (index >= world->host_count || is_refuted_forget(host->host, id)) {
        return;
    }
    other = &host->model->hosts[index];
    if (host->is_forgotten && !other->is_forgotten) {
        return; /* The cluster refuses the frames of the node that has got the command. */
    }
    other->is_readmitted &= other == host;
    if (!other->is_forgotten) {
        other->forgotten_only_by = host->host;
        /* Under raft a node that boots applies the same FORGET again, from its log. */
        if (other->forget_lost_ns == 0 ||
            world->now_ns - other->forget_lost_ns > ORR_NS_PER_MS) {
            other->forgotten_ns = world->now_ns;
        }
        other->is_forgotten = true;
        mark_keys_of(other);
        discount_unstored_copies(other);
    } else if (other->forgotten_only_by != host->host) {
        other->forgotten_only_by = NULL;
    }
}

void
sim_model_note_new_forgets(const ModelHost *host)
{
    const SimWorld *world = host->model->world;
    OrrMemberView member;

    for (size_t i = 0; sim_host_member(host->host, i, &member) == ORR_OK; i++) {
        uint32_t index = sim_roster_index(world->names, SIM_ROSTER_NODE, &member.id);

        if (member.state == ORR_MEMBER_FORGOTTEN && index < world->host_count &&
            host->model->hosts[index].forgotten_ns == 0) {
            note_forget(host, &member.id);
        }
    }
}

bool
sim_model_has_unaware_member(const ModelHost *host)
{
    const SimModel *model = host->model;
    OrrLwwPeerView peer;

    for (uint32_t i = 0; i < model->world->host_count; i++) {
        const ModelHost *mate = &model->hosts[i];
        const OrrLww *machine =
            mate->host->node != NULL ? orr_node_lww(mate->host->node) : NULL;

        if (machine == NULL || mate->shard != host->shard || mate->is_forgotten) {
            continue;
        }
        for (size_t k = 0; orr_lww_peer(machine, k, &peer) == ORR_OK; k++) {
            uint32_t index = sim_roster_index(model->world->names, SIM_ROSTER_NODE, &peer.id);

            if (index < model->world->host_count && model->hosts[index].is_forgotten) {
                return true;
            }
        }
    }
    return false;
}

void
sim_model_note_members(const ModelHost *host, const OrrTrace *trace)
{
    const SimRoster *names = host->model->world->names;

    note_return(host, sim_lww_returning_member(host->host, trace), true);
    if (trace->kind == ORR_TRACE_BOOTED) {
        note_lost_forget(host);
    } else if (trace->kind == ORR_TRACE_MEMBER_ADDED) {
        note_return(host, sim_roster_index(names, SIM_ROSTER_NODE, &trace->other), false);
    } else if (trace->kind == ORR_TRACE_MEMBER_FORGOTTEN) {
        note_forget(host, &trace->other);
    } else if (trace->kind == ORR_TRACE_REFUTED && host->forgotten_only_by == host->host &&
               !host->runs_lww) {
        /* The node has heard of its FORGET only after the others had admitted it again. */
        note_return(host, host->host->index, true);
    }
}

bool
sim_model_is_of_older_era(const ModelHost *host)
{
    SimModel *model = host->model;
    OrrTime usurped_ns = host->runs_lww ? sim_model_shard(model, host->shard)->usurped_ns : 0;

    for (uint32_t i = 0; i < model->world->host_count; i++) {
        if (model->hosts[i].shard == host->shard) {
            usurped_ns = MAX(usurped_ns, model->hosts[i].wiped_ns);
        }
    }
    return host->runs_lww &&
           host->lww_since_ns < MIN(sim_model_shard(model, host->shard)->async_ns, usurped_ns);
}

static bool
merges(const ModelHost *host)
{
    return host->host->node != NULL && orr_node_lww(host->host->node) != NULL;
}

bool
sim_model_has_mate_of_older_era(const ModelHost *host)
{
    for (uint32_t i = 0; i < host->model->world->host_count; i++) {
        const ModelHost *mate = &host->model->hosts[i];
        bool may_merge = merges(mate) && merges(host) && !mate->is_forgotten;

        if (mate->shard == host->shard && (mate->takes_writes || may_merge) &&
            sim_model_is_of_older_era(mate)) {
            return true;
        }
    }
    return false;
}

bool
sim_model_has_merging_mate(const ModelHost *host)
{
    for (uint32_t i = 0; i < host->model->world->host_count && !host->is_forgotten; i++) {
        const ModelHost *mate = &host->model->hosts[i];

        if (mate->shard == host->shard && merges(mate) && !mate->is_forgotten &&
            !sim_model_is_left_behind(mate)) {
            return true;
        }
    }
    return false;
}

/* A member that was left behind has taken over with its writes. Or a target has returned, and
 * serves old ASKs until it hears that the source has closed the slot. */
bool
sim_model_has_unseen_writes(const ModelSight *sight)
{
    const ModelKey *key = sight->key;

    return (key->unseen_writer != NULL && key->unseen_writer->wrote_behind) ||
           (sight->host->model->was_abandoned[key->slot] &&
            orr_slotmap_get(sim_host_slotmap(sight->host->host), key->slot).state ==
                ORR_SLOT_IMPORTING);
}

void
sim_model_ignore_keys(const ModelHost *host)
{
    for (guint i = 0; i < host->model->keys->len; i++) {
        ModelKey *key = g_ptr_array_index(host->model->keys, i);

        key->is_ignored |= key->tip->shard == host->shard;
    }
}
