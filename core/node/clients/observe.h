/* observe.h - what is noticed of a command that has run: by the slow log and those of large
 * requests and replies, by LATENCY, and by those who said MONITOR. Private to a node. */
#ifndef ORR_NODE_OBSERVE_H
#define ORR_NODE_OBSERVE_H

#include "node/clients/client.h"
#include "node/clients/latency.h"
#include "node/clients/meter.h"
#include "node/clients/slowlog.h"

#define ORR_REQUEST_WORD_EXTRA 32u /* bytes around a word of a request, at most */

/* True if the settings are such that every command must be timed alone. */
static inline bool
orr_observe_needs_precision(const OrrNode *node)
{
    OrrTime slower_ns = node->config.settings.slowlog_slower_ns;

    return slower_ns >= 0 && slower_ns < ORR_METER_PRECISE_NS;
}
/* Notes a command that took `span`. */
void orr_observe_span(OrrNode *node, const OrrCommandContext *context, OrrMeterSpan span);
/* Bytes of a request as clients send it, with these words. */
size_t orr_request_size(const OrrBytes *args, size_t arg_count);
/* Notes a command whose request or reply is large. */
void orr_observe_sizes(OrrNode *node, const OrrCommandContext *context, size_t reply_size);
/* True if it may be one: cheap, and never false for those that are. */
static inline bool
orr_observe_is_large(const OrrNode *node, const OrrCommandContext *context, size_t reply_size)
{
    const OrrSettings *settings = &node->config.settings;
    const OrrBytes *last = &context->args[context->arg_count - 1];
    /* words lie one behind the other; what is before the first, and each number, is counted */
    size_t request_size = (size_t)(last->data - context->args[0].data) + last->size +
                          context->arg_count * ORR_REQUEST_WORD_EXTRA;

    /* negative ones are greater than any size */
    return request_size >= (uint64_t)settings->request_log_size ||
           reply_size >= (uint64_t)settings->reply_log_size;
}
/* Shows a command to the monitors. */
void orr_observe_monitors(OrrNode *node, const OrrCommandContext *context);

#endif
