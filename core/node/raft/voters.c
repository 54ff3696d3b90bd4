/* voters.c - the leader chooses the voters, and ends joint configurations.
 *
 *     members   1 or 2   3 or 4   5 or more
 *     voters    1        3        5           or up to 7, by `max-voters`
 *
 * A voter stays until it is forgotten, has failed for long, or a new node has its address. New
 * voters are spread over zones, hosts and shards. A sole voter is a primary if there is one, so
 * that the other member may fail. */
#include "node/raft/kind.h"

#define VOTERS_USUAL 5u
#define VOTERS_MAX 7u   /* a greater `max-voters` is meant for `epoch-vote` */
#define LOST_TIMEOUTS 4 /* node timeouts for which a voter may fail and keep its vote */

/* The order in which members get a vote. */
typedef enum Rank {
    RANK_VOTES,
    RANK_VOTES_ABSENT,
    RANK_HEALTHY,
    RANK_RETIRING, /* Its FORGET may be abandoned, and one of three voters can be forgotten. */
    RANK_VOTES_LOST,
    RANK_NONE,
} Rank;

static bool
votes(const OrrNode *node, const OrrClusterMap *map, const OrrId *id)
{
    for (size_t i = 0; i < map->voters.count; i++) {
        if (orr_id_equal(&map->voters.member[i].id, id)) {
            return map->voters.member[i].disk != 0;
        }
    }
    return map->index == 0 && orr_id_equal(id, &node->sender.self); /* the founder must */
}

/* The Raft machine knows only its own members, and hears nothing from one that cannot store the
 * term. So the member's probes count, too, unless it has stored the whole log. */
static bool
has_bad_disk(const OrrNode *node, const OrrId *id)
{
    const OrrConsensus *self = node->consensus;
    OrrConsensusPeer *peer = orr_consensus_peer(node, id);
    OrrRaftProgress progress;

    if (orr_raft_progress(self->log.raft, id, &progress) != ORR_OK) {
        return peer->is_blocked;
    }
    peer->is_blocked |= progress.blocked && progress.answers;
    return progress.blocked || (peer->is_blocked && progress.match_index < self->map->index);
}

static bool
is_healthy(const OrrNode *node, const OrrMember *member)
{
    return member == orr_node_self(node) ||
           (member->state == ORR_MEMBER_ALIVE && orr_member_answers(member) &&
            member->probe.answered != 0 && !has_bad_disk(node, &member->id));
}

/* True if a healthy member has this one's address, as after a start with an empty directory. */
static bool
is_replaced(const OrrNode *node, const OrrMember *member)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; member != NULL && i < members->count; i++) {
        if (orr_address_compare(&members->list[i]->address, &member->address) == 0 &&
            is_healthy(node, members->list[i])) {
            return true;
        }
    }
    return false;
}

static Rank
rank_of(OrrNode *node, const OrrClusterMap *map, const OrrClusterMember *row)
{
    const OrrMember *member = orr_members_find(node->context.members, &row->id);
    bool healthy = member != NULL && is_healthy(node, member);
    OrrConsensusPeer *peer;

    if (!votes(node, map, &row->id)) {
        return healthy && (row->process != 0 || map->index == 0) ? RANK_HEALTHY : RANK_NONE;
    }
    peer = orr_consensus_peer(node, &row->id);
    peer->failed_since = healthy                   ? 0
                         : peer->failed_since != 0 ? peer->failed_since
                                                   : node->now.mono_ns;
    if (healthy) {
        return RANK_VOTES;
    }
    return node->now.mono_ns - peer->failed_since <
                       LOST_TIMEOUTS * node->config.settings.node_timeout_ns &&
                   !is_replaced(node, member)
               ? RANK_VOTES_ABSENT
               : RANK_VOTES_LOST;
}

static const char *
zone_of(const OrrMember *member)
{
    return member->contact != NULL ? member->contact->zone : "";
}

/* How likely two members are to fail together. A sum over the voters stays below a rank. */
static unsigned
nearness_of(const OrrMember *a, const OrrMember *b)
{
    return (strcmp(zone_of(a), zone_of(b)) == 0 ? 1u << 8 : 0) +
           (memcmp(a->address.ip, b->address.ip, sizeof a->address.ip) == 0 ? 1u << 5 : 0) +
           (a->shard == b->shard ? 1u << 2 : 0);
}

/* The lower, the better. */
static unsigned
cost_of(const OrrNode *node, const OrrId *id, Rank rank, const OrrRaftMember *chosen,
        size_t count, bool is_sole)
{
    const OrrMember *member = orr_members_find(node->context.members, id);
    bool owns =
        member != NULL && orr_member_is_primary(member) && member->shard->slot_count > 0;
    unsigned cost = (unsigned)rank << 12 | (orr_id_equal(id, &node->sender.self) ? 0u : 2u) |
                    (owns ? 0u : 1u);

    if (is_sole) {
        return cost | (unsigned)(rank != RANK_VOTES && rank != RANK_HEALTHY) << 17 |
               (unsigned)!owns << 16;
    }
    for (size_t i = 0; member != NULL && i < count; i++) {
        const OrrMember *other = orr_members_find(node->context.members, &chosen[i].id);

        if (other != NULL) {
            cost += nearness_of(member, other);
        }
    }
    return cost;
}

size_t
orr_voters_choose(OrrNode *node, const OrrClusterMap *map, OrrRaftMember *voters)
{
    const OrrClusterMember *rows = (const void *)map->members->data;
    g_autofree Rank *ranks = g_new(Rank, map->members->len);
    uint32_t most = node->config.settings.max_voters;
    size_t size = 0;

    for (guint i = 0; i < map->members->len; i++) {
        ranks[i] = rank_of(node, map, &rows[i]);
        ranks[i] = rows[i].retiring ? MAX(ranks[i], RANK_RETIRING) : ranks[i];
        size += ranks[i] != RANK_NONE;
    }
    size = MIN(size, most != 0 && most <= VOTERS_MAX ? most : VOTERS_USUAL);
    size -= size > 0 && size % 2 == 0;
    for (size_t count = 0; count < size; count++) {
        unsigned best_cost = UINT_MAX;
        guint best = 0;

        for (guint i = 0; i < map->members->len; i++) {
            unsigned cost = ranks[i] == RANK_NONE ? UINT_MAX
                                                  : cost_of(node, &rows[i].id, ranks[i], voters,
                                                            count, size == 1);

            best = cost < best_cost ? i : best;
            best_cost = MIN(cost, best_cost);
        }
        ranks[best] = RANK_NONE;
        voters[count] = (OrrRaftMember){.id = rows[best].id, .part = ORR_RAFT_VOTER};
    }
    return size;
}

static bool
is_wished(const OrrRaftMembers *members, const OrrRaftMember *voters, size_t count)
{
    size_t wished = 0;
    size_t found = 0;

    for (size_t i = 0; i < members->count; i++) {
        for (size_t k = 0; members->member[i].part == ORR_RAFT_VOTER && k < count; k++) {
            found += orr_id_equal(&members->member[i].id, &voters[k].id);
        }
        wished += members->member[i].part == ORR_RAFT_VOTER;
    }
    return wished == count && found == count;
}

/* True if no primary can have a lease that only the previous voters have granted. The
 * predecessor of a primary that is not settled may have one. */
static bool
have_all_renewed(const OrrNode *node)
{
    const OrrClusterMap *map = node->consensus->map;

    for (guint i = 0; i < map->shards->len; i++) {
        const OrrClusterShard *shard = &g_array_index(map->shards, OrrClusterShard, i);
        const OrrId *primary = &shard->record.primary;
        const OrrRaftLease *own = &node->consensus->lease;

        if (orr_slotmap_count(map->slots, &shard->record.shard) == 0 &&
            !orr_cluster_map_has_primary(map, shard)) {
            continue;
        }
        if (!shard->settled ||
            (orr_id_equal(primary, &node->sender.self)
                 ? own->older_until > node->now.mono_ns
                 : orr_consensus_peer(node, primary)->lease_voters < map->voters.index)) {
            return false;
        }
    }
    return true;
}

void
orr_voters_end_joint(OrrNode *node)
{
    OrrConsensus *self = node->consensus;
    OrrTime end_ns =
        self->joint_at + (OrrTime)orr_cluster_map_longest_lease_ms(self->map) * ORR_NS_PER_MS;

    if (self->map->voters.joint && orr_raft_status(self->log.raft).role == ORR_RAFT_LEADER &&
        (node->now.mono_ns >= end_ns || have_all_renewed(node)) &&
        orr_raft_end_joint(self->log.raft, self->map->voters.index) == ORR_OK) {
        self->due = true;
    }
}

/* The leader wishes only when it has applied each FORGET in its log, so that none of a new
 * voter can come before the wish. The map guards those that come after it. A leader that
 * depends on relays cannot tell which voters are lost. */
void
orr_voters_work(OrrNode *node)
{
    OrrConsensus *self = node->consensus;
    OrrRaftStatus status = orr_raft_status(self->log.raft);
    OrrRaftMember voters[ORR_RAFT_VOTERS_MAX];
    size_t count;

    orr_voters_end_joint(node);
    if (status.role != ORR_RAFT_LEADER || orr_leader_may_lose_voter(node) ||
        self->map->voters.joint ||
        node->context.members->voters_there < orr_members_majority_now(node->context.members)) {
        return;
    }
    count = orr_voters_choose(node, self->map, voters);
    if (count > 0 && !is_wished(&self->map->voters, voters, count) &&
        orr_raft_set_members(self->log.raft, voters, count) == ORR_OK) {
        self->due = true;
    }
}
