/* fault_leave.c - the command `leave`: an operator stops a node and has the others forget it.
 *
 * A primary or a member of lww gets SIGTERM, so that it can hand over. If it then warns that
 * its successor may lack writes, the operator starts it again and does not remove it.
 */
#include "fault_state.h"

#include "operator.h"

static void
stop(SimWorld *world, SimHost *host)
{
    if (sim_host_lives(host)) {
        sim_host_kill(host, false);
        sim_disk_kill(host->disk, world->now_ns);
    }
}

static void
stop_and_forget(SimWorld *world, SimHost *host)
{
    const char *const words[] = {"CLUSTER", "FORGET", host->spec->name};

    stop(world, host);
    host->left = true;
    for (uint32_t i = 0; i < world->host_count; i++) {
        if (sim_host_runs(&world->hosts[i]) &&
            world->hosts[i].spec->cluster == host->spec->cluster) {
            sim_operator_send(world, &world->hosts[i], words, G_N_ELEMENTS(words));
            if (world->faults->settled) {
                sim_chaos_correct_seeds(&world->hosts[i]);
            }
        }
    }
}

static bool
can_hand_over(SimHost *host)
{
    const OrrNodeView *view;

    if (!sim_host_lives(host) || !sim_host_is_simulated(host) || host->node == NULL ||
        host->config.settings.like != ORR_LIKE_ORRERYD) {
        return false;
    }
    view = sim_host_view(host);
    return view->role == ORR_ROLE_PRIMARY || orr_node_lww(host->node) != NULL;
}

/* A node that was started again may be unable to reach those that have forgotten it. */
static bool
is_forgotten_by_all(const SimWorld *world, const SimHost *host)
{
    const OrrId *id = sim_roster_id(world->names, SIM_ROSTER_NODE, host->index);
    bool is_forgotten = false;
    OrrMemberView member;

    for (uint32_t i = 0; i < world->host_count; i++) {
        const SimHost *other = &world->hosts[i];

        for (size_t k = 0; other != host && sim_host_runs(other) &&
                           sim_host_member(other, k, &member) == ORR_OK;
             k++) {
            if (orr_id_equal(&member.id, id) && member.state != ORR_MEMBER_FORGOTTEN) {
                return false;
            }
            is_forgotten |= orr_id_equal(&member.id, id);
        }
    }
    return is_forgotten;
}

void
sim_fault_leave(SimWorld *world, SimHost *host)
{
    if (!can_hand_over(host)) {
        stop_and_forget(world, host);
        return;
    }
    host->stops_unconfirmed = false;
    sim_host_deliver(host, &(OrrEvent){.type = ORR_EVENT_LEAVE});
    sim_fault_try_leave(world, host, host->boots);
}

void
sim_fault_try_leave(SimWorld *world, SimHost *host, uint64_t boots)
{
    SimEvent again = {.at_ns = world->now_ns + ORR_NS_PER_MS,
                      .kind = SIM_EVENT_TIMELINE,
                      .target = host->index,
                      .arg = {SIM_FAULT_LEAVE, boots}};

    if (!sim_host_lives(host) || host->boots != boots) {
        sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns,
                       "%s is not removed: it died before it had handed over",
                       host->spec->name);
    } else if (!sim_host_runs(host) || host->processor_event != SIM_NO_EVENT ||
               sim_host_is_leaving(host)) {
        sim_queue_schedule(world->queue, &again);
    } else if (host->stops_unconfirmed && !is_forgotten_by_all(world, host)) {
        sim_story_addf(world->story, SIM_LINE_INJECTED, world->now_ns,
                       "%s is not removed: a replica lacks its last writes", host->spec->name);
        stop(world, host);
        sim_fault_restart(world, host, boots);
    } else {
        stop_and_forget(world, host);
    }
}
