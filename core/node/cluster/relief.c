/* relief.c - a primary whose disk is slow, or takes nothing, has a healthy replica take over.
 *
 *     primary: its writes take long, and have for a while --> says so to one replica, then
 *                                                             to the next
 *     replica: its own disk is healthy                    --> asks for the shard, as it would
 *                                                             for CLUSTER FAILOVER
 *
 * So the primary serves until a replica is ready to follow it, and loses nothing. A replica
 * compares its own worst latency of late with the primary's best. Then equal disks never hand
 * over, however slow they are, and a shard does not go to and fro. The word is a report of the
 * primary about itself, which nodes of older versions do not count.
 *
 * Only disks that clients wait for: with `appendfsync: everysec` one is slow when a sync takes
 * longer than the second between two of them. */
#include "node/internal.h"

#include "base/like.h"
#include "membership/tell.h"

#define TIMES_FASTER 4       /* a replica's disk must be */
#define NO_WRITES UINT64_MAX /* as the latency of a disk that takes nothing */

static bool
wants_relief(const OrrNode *node)
{
    const OrrSettings *settings = &node->config.settings;
    bool slow = node->disk.lasting_ns != 0;

    return (slow || node->data.disk_failed) && orr_node_leads(node) &&
           orr_node_has_slots_or_moved_keys(node) && !ORR_NAIVE(settings, SICK_DISK_STAYS);
}

/* The replica whose turn it is to hear of it, or NULL. */
static const OrrMember *
next_replica(const OrrNode *node)
{
    OrrReplicationView data;
    OrrReplicaView view;
    const OrrMember *member;

    node->era.kind->view(node, &data);
    if (data.replica_count == 0 ||
        node->era.kind->replica(node, node->disk.told % data.replica_count, &view) != ORR_OK) {
        return NULL;
    }
    member = orr_members_find(node->context.members, &view.id);
    return view.copying || member == NULL || member->state != ORR_MEMBER_ALIVE ? NULL : member;
}

void
orr_node_relief_time(OrrNode *node, OrrEffects *out)
{
    const OrrMember *self = orr_node_self(node);
    const OrrMember *replica;
    OrrMessage message = {.type = ORR_MESSAGE_REPORT};

    orr_node_judge_disk(node);
    if (!wants_relief(node)) {
        return;
    }
    replica = next_replica(node);
    if (node->disk.told++ == 0) {
        orr_node_trace(node, ORR_TRACE_NOTE, NULL,
                       node->data.disk_failed
                           ? "its disk takes no writes: a replica may take over"
                           : "its disk is slow: a replica may take over",
                       out);
    }
    if (replica != NULL) {
        message.report.accused = self->id;
        message.report.incarnation = self->incarnation;
        message.report.suspicion = ORR_SUSPICION_SLOW;
        message.report.latency_ns =
            node->data.disk_failed ? NO_WRITES : (uint64_t)node->disk.lasting_ns;
        orr_tell_member(&node->sender, out, replica, &message);
    }
}

static bool
is_healthy(const OrrNode *node, uint64_t latency_ns)
{
    return !node->data.disk_failed &&
           (uint64_t)orr_node_disk_worst(node) <= latency_ns / TIMES_FASTER;
}

void
orr_node_on_sick_disk(OrrNode *node, const OrrMember *peer, const OrrReport *report,
                      OrrEffects *out)
{
    const OrrMember *self = orr_node_self(node);
    OrrReplicationView data;

    node->era.kind->view(node, &data);
    if (report->suspicion != ORR_SUSPICION_SLOW || report->incarnation != peer->incarnation ||
        !orr_id_equal(&self->shard->primary, &peer->id) || self->role == ORR_ROLE_WITNESS ||
        !node->config.settings.failover || node->role.handover.waiting ||
        node->leaving.until != 0 || data.loading || !data.link_up ||
        !is_healthy(node, report->latency_ns)) {
        return;
    }
    orr_node_trace(node, ORR_TRACE_NOTE, &peer->id,
                   "takes over from a primary whose disk is worse", out);
    (void)orr_node_failover(node, ORR_FAILOVER_NORMAL, out);
}
