#include "base/like.h"

#include <glib.h>

#define MS ORR_NS_PER_MS
#define CRON (100 * MS) /* The servers look at their timers ten times a second. */
#define GOSSIP_PER_MEMBER (150 * MS)

/* The server pings a peer whose last answer is half a node timeout old, and each second one
 * peer at random. Its last answer is older than the last one to a probe of this node. */
OrrTime
orr_like_ping_delay(const OrrContext *context, const OrrMember *peer)
{
    OrrRng rng = orr_rng_stream((uint64_t)peer->probe.answered,
                                orr_bytes(peer->id.bytes, sizeof peer->id.bytes));
    OrrTime half = context->settings->node_timeout_ns / 2;
    OrrTime older = MIN(half, ORR_NS_PER_S) - orr_heartbeat_ns(context);
    OrrTime delay = orr_rng_between(&rng, ORR_NS_PER_S / 2, 3 * ORR_NS_PER_S / 2);

    while (delay < half && orr_rng_below(&rng, MAX(context->members->count, 2) - 1) != 0) {
        delay += ORR_NS_PER_S;
    }
    return MAX(MIN(delay, half) - orr_rng_between(&rng, 0, MAX(older, 0)), 0);
}

/* Suspicions travel only with pings, and two nodes of a larger cluster exchange fewer. */
OrrTime
orr_like_gossip_delay(OrrContext *context)
{
    OrrTime longest = MIN(context->settings->node_timeout_ns / 4,
                          (OrrTime)context->members->count * GOSSIP_PER_MEMBER);

    return orr_rng_between(&context->rng, 0, longest);
}

/* Redis waits half a second to a second, and a second for each better replica. Valkey shortens
 * these times with the node timeout, lets shards take turns, and its first candidate does not
 * wait. */
OrrTime
orr_like_election_delay(OrrContext *context, uint32_t rank, uint32_t shard_rank)
{
    const OrrSettings *settings = context->settings;
    OrrTime unit = settings->rank_delay_ns / 2;
    OrrTime cron = orr_rng_between(&context->rng, 0, CRON);

    if (settings->like == ORR_LIKE_REDIS) {
        return CRON / 2 + cron + unit + orr_rng_between(&context->rng, 0, unit) +
               2 * unit * rank;
    }
    if (rank == 0 && shard_rank == 0) {
        return cron;
    }
    unit = MIN(unit, settings->node_timeout_ns / 30);
    return cron + unit + orr_rng_between(&context->rng, 0, unit) +
           unit * (2 * rank + shard_rank);
}

OrrTime
orr_like_rejoin_delay(const OrrSettings *settings)
{
    return CLAMP(settings->node_timeout_ns, 500 * MS, 5 * ORR_NS_PER_S);
}

/* A node takes a verdict back only when the member answers that node itself. An owner of slots
 * stays failed for two node timeouts, so that a replica can take over. */
bool
orr_like_verdict_stands(const OrrSettings *settings, OrrTime now_ns, const OrrMember *member)
{
    return member->state == ORR_MEMBER_FAILED &&
           (member->probe.suspicion == ORR_SUSPICION_SILENT ||
            (orr_id_equal(&member->shard->primary, &member->id) &&
             member->shard->slot_count > 0 &&
             now_ns - member->ban_until <= 2 * settings->node_timeout_ns));
}

/* The age counts up to now, which is about when the latest probe of any member came. */
bool
orr_like_data_is_old(const OrrContext *context)
{
    OrrTime now_ns = 0;

    for (size_t i = 0; i < context->members->count; i++) {
        now_ns = MAX(now_ns, context->members->list[i]->pulse_at);
    }
    return now_ns - context->in_sync_ns - context->settings->node_timeout_ns >
           ORR_LIKE_REPLICA_PING + orr_replica_validity_ns(context->settings);
}
