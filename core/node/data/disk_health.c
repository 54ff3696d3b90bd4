#include "node/internal.h"

#define COUNTED_MOST 8 /* times the usual time: one stall alone makes no disk slow */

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

OrrTime
orr_node_disk_worst(const OrrNode *node)
{
    bool recent =
        node->now.mono_ns - node->disk.worst_at < node->config.settings.slow_return_ns;

    return MAX(latency_now(node), recent ? node->disk.worst_ns : 0);
}

/* While it writes a snapshot a disk may be slow by its node's own doing: that ends by itself.
 */
void
orr_node_judge_disk(OrrNode *node)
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
    if (latency > orr_node_disk_worst(node) / 2) {
        disk->worst_ns = orr_node_disk_worst(node);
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
