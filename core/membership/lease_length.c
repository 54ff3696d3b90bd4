#include "membership/lease_length.h"

#include <glib.h>

static uint32_t
to_ms(OrrTime ns)
{
    return (uint32_t)MIN((ns + ORR_NS_PER_MS - 1) / ORR_NS_PER_MS, UINT32_MAX);
}

static OrrTime
of_ms(uint64_t ms)
{
    return (OrrTime)ms * ORR_NS_PER_MS;
}

OrrTime
orr_lease_length_wanted(const OrrContext *context)
{
    return of_ms(to_ms(context->settings->node_timeout_ns));
}

void
orr_lease_length_begin(OrrContext *context, OrrTime now_ns, uint64_t saved)
{
    OrrTime timeout = orr_lease_length_wanted(context);
    OrrTime own;

    if (ORR_PLANTED(context->settings, TIMEOUT_AT_ONCE)) {
        saved = 0;
    }
    own = of_ms(saved >> 32);
    context->lease_length =
        (OrrLeaseLength){.own_ns = own > 0 ? MIN(own, timeout) : timeout,
                         .longest_ns = MAX(of_ms(saved & UINT32_MAX), timeout),
                         .less_at = now_ns};
    orr_lease_length_saved(&context->lease_length,
                           orr_lease_length_pack(&context->lease_length));
}

uint32_t
orr_lease_length_told(const OrrContext *context)
{
    const OrrLeaseLength *length = &context->lease_length;

    return to_ms(MAX(length->asking_at != 0 ? orr_lease_length_wanted(context) : 0,
                     MAX(length->own_ns, length->saved_own_ns)));
}

void
orr_lease_length_fill(const OrrContext *context, OrrPulse *pulse)
{
    const OrrLeaseLength *length = &context->lease_length;

    pulse->timeout_ms = to_ms(context->settings->node_timeout_ns);
    pulse->lease_ms = orr_lease_length_told(context);
    pulse->patience_ms = to_ms(MIN(length->longest_ns, length->saved_longest_ns));
}

OrrTime
orr_lease_length_asked(const OrrContext *context, uint32_t lease_ms)
{
    if (ORR_PLANTED(context->settings, TIMEOUT_AT_ONCE)) {
        return orr_lease_length_wanted(context);
    }
    return lease_ms > 0 ? of_ms(lease_ms) : context->lease_length.longest_ns;
}

OrrTime
orr_lease_length_at_least(const OrrContext *context, uint32_t lease_ms)
{
    return MAX(context->lease_length.longest_ns, of_ms(lease_ms));
}

bool
orr_lease_length_waits(const OrrContext *context, const OrrPulse *pulse)
{
    return of_ms(pulse->patience_ms) >= context->lease_length.own_ns ||
           ORR_PLANTED(context->settings, TIMEOUT_AT_ONCE);
}

void
orr_lease_length_doubt(OrrContext *context, OrrTime now_ns)
{
    context->lease_length.less_at = now_ns;
    context->lease_length.asking_at = 0;
}

uint64_t
orr_lease_length_pack(const OrrLeaseLength *length)
{
    return (uint64_t)to_ms(length->own_ns) << 32 | to_ms(length->longest_ns);
}

void
orr_lease_length_saved(OrrLeaseLength *length, uint64_t packed)
{
    length->saved_own_ns = of_ms(packed >> 32);
    length->saved_longest_ns = of_ms(packed & UINT32_MAX);
}
