#include "node/internal.h"

#define COUNTED_MOST 8  /* times the usual time: one stall alone makes no disk slow */
#define WRITES_LEAST 16 /* in a window: fewer may all be slow by chance */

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
    node->disk.writes++;
    node->disk.waited_ns += took;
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

/* A window shows that a disk is slow if it had many writes, or if they took half of its time.
 */
static bool
window_counts(const OrrNode *node)
{
    const OrrDiskHealth *disk = &node->disk;
    OrrTime open = disk->op == 0 ? 0 : node->now.mono_ns - disk->since;

    return disk->writes >= WRITES_LEAST ||
           disk->waited_ns + open >= node->config.settings.slow_window_ns / 2;
}

static void
begin_window(OrrDiskHealth *disk, OrrTime now_ns, OrrTime latency)
{
    disk->slow_since = now_ns;
    disk->least_ns = latency;
    disk->writes = 0;
    disk->waited_ns = 0;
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
        begin_window(disk, now_ns, latency);
    }
    disk->least_ns = MIN(disk->least_ns, latency);
    disk->lasting_ns = MIN(disk->lasting_ns, latency);
    if (now_ns - disk->slow_since < node->config.settings.slow_window_ns) {
        return;
    }
    disk->lasting_ns = 0;
    if (window_counts(node)) {
        disk->lasting_ns = disk->least_ns;
        begin_window(disk, now_ns, latency);
    }
}

bool
orr_node_refuses_writes(const OrrNode *node)
{
    return node->data.disk_failed && node->config.settings.appendfsync != ORR_APPENDFSYNC_NO;
}
