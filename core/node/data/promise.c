/* promise.c - when a client or a peer may hear what the data are. */
#include "node/data/copies.h"

#define WAITING_MAX 65536u /* answers that wait for other members; above it the oldest fail */

typedef struct Promise {
    uint64_t ticket; /* the op under which the gate holds its effects */
    uint64_t position;
    OrrTime until; /* 0: it is revoked */
} Promise;

static OrrHolders
need_of(const OrrNode *node)
{
    OrrHolders need = node->era.kind->answers_need;

    need.disk |= node->config.settings.appendfsync == ORR_APPENDFSYNC_ALWAYS;
    return need;
}

/* Answers keep their order, so each waits behind those that wait already. */
static bool
waits_for_members(const OrrNode *node)
{
    const OrrHolders *need = &node->era.kind->answers_need;

    return node->promises.length > 0 ||
           ((need->copies > 0 || need->all != ORR_MATES_NONE) && orr_node_may_write(node) &&
            !orr_node_is_safe(node, orr_copies_position(node), need_of(node)));
}

static uint64_t
add_promise(OrrNode *node, OrrEffects *out)
{
    Promise *promise = g_new(Promise, 1);

    *promise = (Promise){orr_gate_next_op(node->gate), orr_copies_position(node),
                         node->now.mono_ns + node->config.settings.node_timeout_ns};
    g_queue_push_tail(&node->promises, promise);
    node->era.kind->ask_acks(node, out);
    return promise->ticket;
}

OrrEffects *
orr_node_promised(OrrNode *node, OrrGateFunc done, uint64_t argument, OrrEffects *out)
{
    uint64_t op;

    /* the log before the answer: a killed process has written whatever it acknowledged */
    orr_node_flush_data(node, out);
    /* Only `appendfsync: always` starts a write that wants an answer. It counts also after a
     * change of that setting, or this answer would overtake those that wait. */
    op = G_UNLIKELY(waits_for_members(node)) ? add_promise(node, out) : node->data.log_file.op;
    return op != 0 ? orr_gate_hold_answer(node->gate, op, done, node, argument) : out;
}

void
orr_node_revoke_answers(OrrNode *node)
{
    orr_gate_doom_answers(node->gate);
    for (GList *at = node->promises.head; at != NULL; at = at->next) {
        ((Promise *)at->data)->until = 0;
    }
}

void
orr_node_promises_settle(OrrNode *node, OrrEffects *out)
{
    while (node->promises.length > 0) {
        Promise first = *(const Promise *)g_queue_peek_head(&node->promises);
        bool safe = first.until != 0 && orr_node_is_safe(node, first.position, need_of(node));

        if (!safe && node->now.mono_ns < first.until && node->promises.length <= WAITING_MAX) {
            return;
        }
        g_free(g_queue_pop_head(&node->promises));
        (void)orr_gate_stored(node->gate, first.ticket, safe ? ORR_OK : ORR_REFUSED, node->now,
                              out);
    }
}

bool
orr_node_promises_wait(const OrrNode *node)
{
    return node->promises.length > 0;
}

OrrTime
orr_node_promises_deadline(const OrrNode *node)
{
    const GList *first = node->promises.head;

    return first != NULL ? MAX(((const Promise *)first->data)->until, node->now.mono_ns)
                         : ORR_NEVER;
}

void
orr_node_promises_free(OrrNode *node)
{
    g_queue_clear_full(&node->promises, g_free);
}

/* The disk */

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
