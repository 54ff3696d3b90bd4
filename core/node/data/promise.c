/* promise.c - when a client or a peer may hear what the data are. */
#include "node/internal.h"

OrrEffects *
orr_node_promised(OrrNode *node, OrrGateFunc done, uint64_t argument, OrrEffects *out)
{
    /* the log before the answer: a killed process has written whatever it acknowledged */
    orr_node_flush_data(node, out);
    /* Also after a change from `always`, or this answer would overtake those that wait. */
    if (node->data.log_file.op != 0) {
        return orr_gate_hold(node->gate, node->data.log_file.op, done, node, argument);
    }
    return out;
}

static void
on_offset_stored(void *owner, OrrStatus status, uint64_t offset, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;
    bool restarting = node->data.log_file.restarting;

    if (status != ORR_OK || (node->data.disk_failed && !restarting)) {
        return; /* after a failure only a log that has begun anew counts */
    }
    node->data.log_file.offset = MAX(node->data.log_file.offset, offset);
    if (!restarting) {
        orr_replication_stored(node->replication, now, offset, out);
    }
}

void
orr_node_promise_after(OrrNode *node, uint64_t op)
{
    (void)orr_gate_hold(node->gate, op, on_offset_stored, node,
                        orr_replication_offset(node->replication));
}

void
orr_node_promise_nothing(OrrNode *node)
{
    orr_gate_doom(node->gate, on_offset_stored);
    node->data.log_file.offset = 0;
}

void
orr_node_promise_again(OrrNode *node, OrrEffects *out)
{
    orr_replication_stored(node->replication, node->now, node->data.log_file.offset, out);
}
