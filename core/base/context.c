#include <orrery/context.h>

#include "base/like.h"

#include <glib.h>

OrrTime
orr_heartbeat_ns(const OrrContext *context)
{
    const OrrSettings *settings = context->settings;
    /* A lease and a node timeout must outlast one lost probe. The next probe leaves up to 9/4
     * heartbeats after the last answered one, and its answer needs time, too. */
    OrrTime heartbeat = settings->heartbeat_ns > 0
                            ? MIN(settings->heartbeat_ns, settings->node_timeout_ns / 3)
                            : settings->node_timeout_ns / 5;
    OrrTime lease = context->lease_length.own_ns;

    if (orr_imitates(settings)) {
        heartbeat = MIN(heartbeat, ORR_LIKE_HEARTBEAT_MAX);
    }
    return lease > 0 && lease < settings->node_timeout_ns ? MIN(heartbeat, lease / 5)
                                                          : heartbeat;
}

/* The table of the kinds of replication would link the keyspace into every user of the
 * detector. */
bool
orr_watches_slowness(const OrrSettings *settings)
{
    return settings->replication == ORR_REPLICATION_CACHE && settings->slow_threshold_ns > 0;
}

OrrTime
orr_replica_validity_ns(const OrrSettings *settings)
{
    return settings->replica_validity_ns > 0 ? settings->replica_validity_ns
                                             : 10 * settings->node_timeout_ns;
}

void
orr_context_trace(const OrrContext *context, OrrEffects *out, OrrTrace *trace)
{
    trace->node = context->members->self->id;
    orr_effects_trace(out, trace);
}
