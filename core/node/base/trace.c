/* trace.c - traces in the name of this node. */
#include "node/internal.h"

void
orr_node_trace(OrrNode *node, OrrTraceKind kind, const OrrId *other, const char *text,
               OrrEffects *out)
{
    OrrTrace trace = orr_trace(kind);

    if (other != NULL) {
        trace.other = *other;
    }
    if (text != NULL) {
        orr_trace_set_text(&trace, orr_bytes_of_string(text));
    }
    orr_context_trace(&node->context, out, &trace);
}

void
orr_node_warn(OrrNode *node, const char *text, OrrEffects *out)
{
    OrrTrace trace = orr_trace(ORR_TRACE_NOTE);

    trace.value = 1;
    orr_trace_set_text(&trace, orr_bytes_of_string(text));
    orr_context_trace(&node->context, out, &trace);
}

OrrTrace
orr_node_shard_trace(const OrrNode *node, OrrTraceKind kind)
{
    OrrTrace trace = orr_trace(kind);

    trace.shard = orr_node_self(node)->shard->id;
    trace.epoch = orr_node_self(node)->shard->epoch;
    return trace;
}
