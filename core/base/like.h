/* like.h - where a node that imitates Valkey or Redis departs from its own ways. Private.
 *
 * The probes keep their own pace, because they also carry gossip and offsets. Only the moments
 * of decisions follow the other server:
 *
 *     last answer -- first ping -- node timeout --> suspected -- gossip --> failed
 *                                                    failed -- delay by rank --> election
 *
 * Source: Redis Cluster specification, "Failure detection", "Replica election and promotion"
 * and "Ping and pong packets"; the logs of Redis 8 and Valkey 9.1. bench/likeness.py compares
 * the result with these servers.
 */
#ifndef ORR_BASE_LIKE_H
#define ORR_BASE_LIKE_H

#include <orrery/context.h>

#define ORR_LIKE_HEARTBEAT_MAX ORR_NS_PER_S
/* A primary that restarts refuses requests for this long, to hear of a successor. */
#define ORR_LIKE_WRITABLE_DELAY (2 * ORR_NS_PER_S)
/* The defaults of min-replicas-max-lag and repl-ping-replica-period. */
#define ORR_LIKE_REPLICA_LAG (10 * ORR_NS_PER_S)
#define ORR_LIKE_REPLICA_PING (10 * ORR_NS_PER_S)

static inline bool
orr_imitates(const OrrSettings *settings)
{
    return settings->like != ORR_LIKE_ORRERYD;
}

/* True if the node has this mistake of plant.h: it was planted, or both servers have it. */
#define ORR_NAIVE(settings, name) (ORR_PLANTED(settings, name) || orr_imitates(settings))

/* The candidates of Redis take no turns, and one that has lost waits for four node timeouts. */
static inline bool
orr_candidates_collide(const OrrSettings *settings)
{
    return ORR_PLANTED(settings, ALL_STAND_AT_ONCE) || settings->like == ORR_LIKE_REDIS;
}

/* The time from the last answer of a peer to the first ping that the server would miss. It is
 * the same until the peer answers again. */
OrrTime orr_like_ping_delay(const OrrContext *context, const OrrMember *peer);
/* Draws the time until gossip has carried a suspicion to a node that counts it. */
OrrTime orr_like_gossip_delay(OrrContext *context);
/* Draws the time from a verdict to the request for votes. `rank` replicas of the shard have
 * more data, and `shard_rank` other shards ask first. */
OrrTime orr_like_election_delay(OrrContext *context, uint32_t rank, uint32_t shard_rank);
/* A primary that was in a minority refuses requests for this long afterwards. */
OrrTime orr_like_rejoin_delay(const OrrSettings *settings);
/* True if a failed member stays failed for this node, although it has refuted the verdict. */
bool orr_like_verdict_stands(const OrrSettings *settings, OrrTime now_ns,
                             const OrrMember *member);
/* True if this replica has been without its primary for too long to take over. */
bool orr_like_data_is_old(const OrrContext *context);

#endif
