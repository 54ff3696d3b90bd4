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

#include "membership/tell.h"

#define TIMES_FASTER 4       /* a replica's disk must be */
#define COUNTED_MOST 8       /* times the usual time: one stall alone makes no disk slow */
#define NO_WRITES UINT64_MAX /* as the latency of a disk that takes nothing */

/* What takes longer is slow; or 0: nobody looks. */
static OrrTime
threshold(const OrrSettings *settings)
{
    switch (settings->appendfsync) {
    case ORR_APPENDFSYNC_ALWAYS:
        return settings->slow_threshold_ns;
    case ORR_APPENDFSYNC_EVERYSEC:
        return settings->slow_threshold_ns == 0
                   ? 0
                   : MAX(settings->slow_threshold_ns, ORR_NS_PER_S);
    case ORR_APPENDFSYNC_NO:
        break;
    }
    return 0;
}

void
orr_node_disk_begins(OrrNode *node, uint64_t op)
{
    if (node->disk.op == 0) {
        node->disk.op = op;
        node->disk.since = node->now.mono_ns;
    }
}

void
orr_node_disk_answers(OrrNode *node, uint64_t op)
{
    OrrTime took = node->now.mono_ns - node->disk.since;

    if (op != node->disk.op) {
        return;
    }
    took = MIN(took, COUNTED_MOST * MAX(threshold(&node->config.settings), node->disk.took_ns));
    node->disk.op = 0;
    node->disk.took_ns = node->disk.took_ns == 0 ? took : (node->disk.took_ns * 3 + took) / 4;
}

/* The smoothed time, or the age of a write that is still under way. */
static OrrTime
latency_now(const OrrNode *node)
{
    OrrTime open = node->disk.op == 0 ? 0 : node->now.mono_ns - node->disk.since;

    return MAX(node->disk.took_ns, open);
}

static OrrTime
worst_of_late(const OrrNode *node)
{
    bool recent =
        node->now.mono_ns - node->disk.worst_at < node->config.settings.slow_return_ns;

    return MAX(latency_now(node), recent ? node->disk.worst_ns : 0);
}

/* While it writes a snapshot a disk may be slow by its node's own doing: that ends by itself.
 */
static void
judge(OrrNode *node)
{
    OrrDiskHealth *disk = &node->disk;
    OrrTime limit = threshold(&node->config.settings);
    OrrTime latency = latency_now(node);
    OrrTime now_ns = node->now.mono_ns;

    if (limit == 0 || latency <= limit || orr_log_snapshotting(node->data.log)) {
        disk->slow_since = disk->lasting_ns = 0;
        disk->told = node->data.disk_failed ? disk->told : 0;
        return;
    }
    if (latency > worst_of_late(node) / 2) {
        disk->worst_ns = worst_of_late(node);
        disk->worst_at = now_ns;
    }
    if (disk->slow_since == 0) {
        disk->slow_since = now_ns;
        disk->least_ns = latency;
    }
    disk->least_ns = MIN(disk->least_ns, latency);
    disk->lasting_ns = MIN(disk->lasting_ns, latency);
    if (now_ns - disk->slow_since >= node->config.settings.slow_window_ns) {
        disk->lasting_ns = disk->least_ns;
        disk->slow_since = now_ns;
        disk->least_ns = latency;
    }
}

bool
orr_node_refuses_writes(const OrrNode *node)
{
    return node->data.disk_failed && node->config.settings.appendfsync != ORR_APPENDFSYNC_NO;
}

static bool
wants_relief(const OrrNode *node)
{
    const OrrSettings *settings = &node->config.settings;
    bool slow = node->disk.lasting_ns != 0;

    return (slow || orr_node_refuses_writes(node)) && orr_node_leads(node) &&
           orr_node_self(node)->shard->slot_count > 0 &&
           !ORR_PLANTED(settings, SICK_DISK_STAYS);
}

/* The replica whose turn it is to hear of it, or NULL. */
static const OrrMember *
next_replica(const OrrNode *node)
{
    OrrReplicationView data;
    OrrReplicaView view;
    const OrrMember *member;

    orr_replication_view(node->replication, &data);
    if (data.replica_count == 0 ||
        orr_replication_replica(node->replication, node->disk.told % data.replica_count,
                                &view) != ORR_OK) {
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

    judge(node);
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
           (uint64_t)worst_of_late(node) <= latency_ns / TIMES_FASTER;
}

void
orr_node_on_sick_disk(OrrNode *node, const OrrMember *peer, const OrrReport *report,
                      OrrEffects *out)
{
    const OrrMember *self = orr_node_self(node);
    OrrReplicationView data;

    orr_replication_view(node->replication, &data);
    if (report->suspicion != ORR_SUSPICION_SLOW || report->incarnation != peer->incarnation ||
        !orr_id_equal(&self->shard->primary, &peer->id) || self->role == ORR_ROLE_WITNESS ||
        !node->config.settings.failover || node->role.handover.waiting || data.loading ||
        !data.link_up || !is_healthy(node, report->latency_ns)) {
        return;
    }
    orr_node_trace(node, ORR_TRACE_NOTE, &peer->id,
                   "takes over from a primary whose disk is worse", out);
    (void)orr_node_failover(node, ORR_FAILOVER_NORMAL, out);
}
