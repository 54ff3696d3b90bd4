/* propose.c - the way of each type of proposal: to a request, to gossip, or to a refusal. */
#include "membership/lease_length.h"
#include "membership/tell.h"
#include "node/base/proposals.h"
#include "node/cluster/apply.h"
#include "node/epoch_vote/kind.h"
#include "node/raft/kind.h"

#define ERROR_NO_MAJORITY                                                                      \
    "ERR With `coordination: raft`, TAKEOVER needs a majority of the voters. If they are "     \
    "lost "                                                                                    \
    "for good, see CLUSTER FORGET-LOST"
#define ERROR_STRANGER                                                                         \
    "ERR A node answers that is not in the Raft log, such as a replacement with an empty "     \
    "directory. Stop all such nodes and name them, too; their cluster_raft_waits_for names a " \
    "JOIN. Keep the directory of one that has keys: it may be the only copy. Start it "        \
    "afterwards, and send CLUSTER MEET"
#define ERROR_NOT_JOINED                                                                       \
    "NOQUORUM This node has not joined the Raft log, and hears no majority. Ask another "      \
    "node; if the others are lost for good, see CLUSTER FORGET-LOST"
#define ERROR_NOT_PRIMARY "ERR Only the primary of a shard can give its slots away"

/* The log holds neither the nodes that gossip has found, nor open moves of keys or of a cache:
 * for those, only the owner's commit changes anything. The source of a range aborts only while
 * it has sent no commit, and moves.c removes the move from the map later. */
static bool
is_local(const OrrMapChange *change)
{
    return change->type == ORR_MAP_MEET || change->type == ORR_MAP_JOIN ||
           change->type == ORR_MAP_MOVE_ABORT ||
           (change->type == ORR_MAP_MOVE_OPEN && change->move.way != ORR_MOVE_OF_RANGES);
}

/* The commands that set up a new cluster. */
static bool
needs_no_log(const OrrMapChange *change)
{
    return change->type == ORR_MAP_FORGET || change->type == ORR_MAP_REPLICATE ||
           change->type == ORR_MAP_SLOTS || change->type == ORR_MAP_ERA ||
           (change->type == ORR_MAP_PRIMARY && change->primary.way == ORR_PRIMARY_SET_EPOCH);
}

/* Slots */

static void
add_parts(const OrrNode *node, const OrrSlotsRecord *claim, GByteArray *parts)
{
    OrrMapEntryPart part = {.to = claim->shard, .version = claim->version};

    for (uint32_t slot = claim->range.first; slot <= claim->range.last;) {
        uint32_t cursor = slot;
        bool found = orr_slotmap_next(node->context.slotmap, &cursor, claim->range.last,
                                      &part.seen) == ORR_OK;

        if (!found || part.seen.range.first > slot) { /* slots that were never claimed */
            uint16_t last = found ? (uint16_t)(part.seen.range.first - 1) : claim->range.last;

            part.seen = (OrrSlotsRecord){.range = {(uint16_t)slot, last}};
        }
        orr_map_entry_add_part(parts, &part);
        slot = part.seen.range.last + 1u;
    }
}

static bool
gives_own_slots(const OrrNode *node, const OrrMapChange *change)
{
    for (size_t i = 0; i < change->claim_count; i++) {
        if (orr_slotmap_owns(node->context.slotmap, change->claims[i].range.first,
                             &change->shard)) {
            return true;
        }
    }
    return false;
}

static OrrLogRequest *
request_owners(OrrNode *node, const OrrMapChange *change)
{
    bool of_ranges =
        change->type == ORR_MAP_MOVE_COMMIT && change->move.way == ORR_MOVE_OF_RANGES;
    OrrLogRequest *request =
        orr_log_request_add(node, of_ranges ? ORR_MAP_ENTRY_MOVE_COMMIT : ORR_MAP_ENTRY_SLOTS);

    if (of_ranges) {
        request->entry.name = change->move.name;
        request->entry.number = change->move.roster;
    } else if ((change->flags & (ORR_MAP_NEW_EPOCH | ORR_MAP_INHERITED)) != 0) {
        request->entry.flags = ORR_MAP_ENTRY_NEW_EPOCH;
    }
    for (size_t i = 0; i < change->claim_count; i++) {
        add_parts(node, &change->claims[i], request->parts);
        request->entry.subject = change->claims[i].shard;
    }
    /* A fence takes up to a lease length, and the verdict on the dead shard may be late. */
    request->until +=
        MAX(node->context.lease_length.longest_ns,
            (OrrTime)orr_cluster_map_longest_lease_ms(node->consensus->map) * ORR_NS_PER_MS);
    return request;
}

/* Members and primaries */

static OrrLogRequest *
request_forget(OrrNode *node, const OrrMapChange *change)
{
    OrrLogRequest *request = orr_log_request_add(node, ORR_MAP_ENTRY_FORGET);
    const OrrMember *member = orr_members_find(node->context.members, change->forget.ids);
    OrrTime ban_ns = ORR_PLANTED(&node->config.settings, TOMBSTONES_SHORT)
                         ? 60 * ORR_NS_PER_S
                         : node->config.settings.forget_ns;

    request->ids = g_memdup2(change->forget.ids, change->forget.count * sizeof(OrrId));
    request->entry.subject = change->forget.ids[0];
    if (member == NULL || !orr_member_is_primary(member) || member->shard->slot_count == 0) {
        request->entry.flags = ORR_MAP_ENTRY_NO_OWNER;
    }
    if (member != NULL && orr_member_is_in_reach(member) && !orr_node_may_lose_data(node) &&
        !orr_cluster_map_is_last_member(node->consensus->map, &member->id)) {
        request->entry.flags |= ORR_MAP_ENTRY_NOT_LAST;
    }
    request->entry.number = member != NULL ? member->incarnation : 0;
    request->entry.until_ms = MAX(node->context.cluster_ms, 0) + ban_ns / ORR_NS_PER_MS;
    if ((change->flags & ORR_MAP_LOST) != 0 && node->consensus->phase == ORR_PHASE_LOG) {
        node->consensus->leaving = true; /* gossip then gets the request */
    }
    return request;
}

static OrrLogRequest *
request_primary(OrrNode *node, const OrrMapPrimary *primary, OrrEffects *out)
{
    OrrLogRequest *request = NULL;

    switch (primary->way) {
    case ORR_PRIMARY_STAND:
        request = orr_failover_bid(node, primary->vote_flags, out);
        request->until = MIN(request->until, primary->until);
        break;
    case ORR_PRIMARY_TAKEOVER:
        request = orr_failover_bid(node, ORR_VOTE_FORCE, out);
        break;
    case ORR_PRIMARY_BUMP:
        request = orr_log_request_add(node, ORR_MAP_ENTRY_BUMP);
        request->entry.number = node->context.current_epoch;
        break;
    case ORR_PRIMARY_SET_EPOCH:
        request = orr_log_request_add(node, ORR_MAP_ENTRY_BUMP);
        request->entry.number = MIN(primary->record.epoch - 1, ORR_CLUSTER_NUMBER_MAX);
        break;
    case ORR_PRIMARY_RECORD:
    case ORR_PRIMARY_TWIN:
        break;
    }
    return request;
}

/* All types */

/* Returns NULL for a type that nobody proposes. */
static OrrLogRequest *
request_change(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    OrrLogRequest *request = NULL;

    switch (change->type) {
    case ORR_MAP_FORGET:
        return request_forget(node, change);
    case ORR_MAP_PRIMARY:
        return request_primary(node, &change->primary, out);
    case ORR_MAP_SLOTS:
    case ORR_MAP_MOVE_COMMIT:
        return request_owners(node, change);
    case ORR_MAP_REPLICATE:
        request = orr_log_request_add(node, ORR_MAP_ENTRY_REPLICATE);
        request->entry.subject = change->member.shard;
        if (orr_keyspace_count(node->keyspace) > 0 && !orr_node_may_lose_data(node)) {
            request->entry.flags = ORR_MAP_ENTRY_NOT_LAST;
        }
        break;
    case ORR_MAP_MOVE_OPEN:
        request = orr_log_request_add(node, ORR_MAP_ENTRY_MOVE_OPEN);
        request->entry.name = change->move.name;
        request->entry.subject = change->move.peer;
        break;
    case ORR_MAP_PLAN:
        request = orr_log_request_add(node, ORR_MAP_ENTRY_PLAN);
        request->order = *change->plan.order;
        if (request->order.draft != NULL) {
            request->order.draft = orr_kept_plan_copy(request->order.draft);
        }
        break;
    case ORR_MAP_ERA:
        request = orr_log_request_add(node, ORR_MAP_ENTRY_ERA);
        request->entry.number = change->era.number;
        break;
    case ORR_MAP_MEET:
    case ORR_MAP_JOIN:
    case ORR_MAP_MEMBER:
    case ORR_MAP_VOTERS:
    case ORR_MAP_EPOCH:
    case ORR_MAP_MOVE_ABORT:
        break;
    }
    return request;
}

/* After FORGET-LOST the survivors merge their maps by gossip. The claims that such a node has
 * from its configuration could then displace a replica that has the data. */
static bool
hears_member_outside_log(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (member != members->self && orr_member_counts(member) &&
            orr_member_answers(member) &&
            orr_cluster_map_member(node->consensus->map, &member->id) == NULL) {
            return true;
        }
    }
    return false;
}

static const char *
find_objection(const OrrNode *node, const OrrMapChange *change)
{
    const OrrMembers *members = node->context.members;

    if (node->consensus->phase == ORR_PHASE_GOSSIP && !needs_no_log(change)) {
        return ORR_ERROR_NO_LOG;
    }
    if (change->type == ORR_MAP_PRIMARY && change->primary.way == ORR_PRIMARY_TAKEOVER &&
        members->voters_there < orr_members_majority_now(members)) {
        return ERROR_NO_MAJORITY;
    }
    if (change->type == ORR_MAP_FORGET && (change->flags & ORR_MAP_LOST) != 0 &&
        node->consensus->phase == ORR_PHASE_LOG && !orr_consensus_awaits_founder(node) &&
        hears_member_outside_log(node)) {
        return ERROR_STRANGER;
    }
    if (change->type == ORR_MAP_SLOTS && !orr_node_is_primary(node) &&
        gives_own_slots(node, change)) {
        return ERROR_NOT_PRIMARY;
    }
    return NULL;
}

/* A founder that lives and is the only voter would go on serving. So only FORGET-LOST gives up
 * one that may be. */
static void
give_up_founder(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    uint32_t most = node->config.settings.max_voters;
    bool may_be_sole = node->context.members->counting < 3 || (most != 0 && most < 3);

    if (change->type == ORR_MAP_FORGET &&
        ((change->flags & ORR_MAP_LOST) != 0 || !may_be_sole)) {
        for (size_t i = 0; i < change->forget.count; i++) {
            orr_founding_on_forgotten(node, &change->forget.ids[i], out);
        }
    }
}

static bool
is_for_gossip(const OrrNode *node, const OrrMapChange *change)
{
    const OrrConsensus *self = node->consensus;

    return self->phase == ORR_PHASE_GOSSIP &&
           (!self->saved.needs_log ||
            (needs_no_log(change) && node->now.mono_ns >= self->log_seen_until));
}

/* This node has seen a log, and has heard no majority since. So that log may go on behind a
 * cut, and only the subject would obey a FORGET that gossip spreads. */
static bool
is_behind_cut(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    OrrTime until = node->consensus->log_seen_until;
    uint32_t heard = 1;

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        heard += member != members->self && orr_member_counts(member) &&
                 member->probe.answered > until - node->config.settings.node_timeout_ns;
    }
    return until != 0 && heard <= members->counting / 2;
}

/* A node without its log does not know the present voters. If it forgot them, it would
 * found a second log. */
static const char *
find_objection_to_forget(const OrrNode *node, const OrrMapChange *change)
{
    if (change->type != ORR_MAP_FORGET || (change->flags & ORR_MAP_LOST) != 0 ||
        !node->consensus->saved.needs_log || !is_for_gossip(node, change)) {
        return NULL;
    }
    if (orr_raft_log_may_go_on(node)) {
        return "TRYAGAIN This node no longer has its Raft log. Ask a node that has it; if none "
               "has, "
               "use CLUSTER FORGET-LOST";
    }
    return is_behind_cut(node) ? ERROR_NOT_JOINED : NULL;
}

/* A member that returns with that log is then told to leave it, too. */
static void
give_up_lost_log(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    OrrConsensus *self = node->consensus;

    if (change->type == ORR_MAP_FORGET && (change->flags & ORR_MAP_LOST) != 0 &&
        is_for_gossip(node, change) && orr_raft_log_may_go_on(node) &&
        self->commit.log_id != 0) {
        self->saved.left_log = self->commit.log_id;
        orr_consensus_save(node);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
}

void
orr_consensus_propose(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    const char *error;
    OrrLogRequest *request;

    error = find_objection_to_forget(node, change);
    if (error != NULL) {
        orr_map_answer(node, change, error);
        return;
    }
    give_up_founder(node, change, out);
    give_up_lost_log(node, change, out);
    if (is_for_gossip(node, change) || is_local(change)) {
        orr_epoch_vote_coordinator.propose(node, change, out);
        return;
    }
    error = find_objection(node, change);
    request = error == NULL ? request_change(node, change, out) : NULL;
    if (request == NULL) {
        orr_map_answer(node, change, error != NULL ? error : ORR_ERROR_MAP_REFUSED);
        return;
    }
    request->change = *change;
    request->change.claims = request->claims =
        g_memdup2(change->claims, change->claim_count * sizeof change->claims[0]);
    if (change->type == ORR_MAP_FORGET) {
        request->change.forget.ids = request->ids;
    } else if (change->type == ORR_MAP_PLAN) {
        request->change.plan.order = &request->order;
    }
}

static void
request_once(OrrNode *node, OrrMapEntryType type, uint64_t number)
{
    if (orr_log_request_find(node, type, NULL) == NULL) {
        orr_log_request_add(node, type)->entry.number = number;
    }
}

void
orr_consensus_do_duties(OrrNode *node)
{
    const OrrClusterShard *shard = orr_consensus_led_shard(node);

    orr_failover_tend_consent(node);
    if (shard == NULL) {
        return;
    }
    if (shard->fenced) {
        request_once(node, ORR_MAP_ENTRY_RESUME, shard->reign);
    } else if (!shard->settled && orr_raft_lease_is_held(node)) {
        request_once(node, ORR_MAP_ENTRY_SERVING, shard->reign);
    }
    orr_raft_lease_tend_length(node, shard);
    orr_raft_tend_ranges(node);
}
