/* founding_waits.c - the conditions under which a cluster may found its log. The rules in
 * capitals are those of tests/models/founding.pml. */
#include "node/epoch_vote/kind.h"
#include "node/raft/kind.h"

/* A plan that waits does not count. It may wait for a node that has lost its disk, and that
 * serves only in a log. Nor does a paused plan, whose last moves are obstacles by themselves.
 */
static bool
has_busy_plan(const OrrNode *node)
{
    OrrRebalanceView view;

    if (!orr_rebalance_is_active(node->rebalance->plan->state)) {
        return false;
    }
    orr_node_rebalance_view(node, &view);
    return view.state != ORR_REBALANCE_PAUSED && view.waiting == ORR_REBALANCE_NO_WAIT;
}

/* An elector that has lost its disk confirms nothing without a log, so this wait ends. All
 * members agree on the map, and thereby on the election. */
static bool
awaits_electors(const OrrNode *node)
{
    OrrTime since_ns = MAX(node->role.promoted_at, node->context.boot_ns);

    return !orr_epoch_vote_coordinator.may_hand_over(node) &&
           node->now.mono_ns - since_ns < 2 * node->config.settings.node_timeout_ns;
}

/* The first lease under `epoch-vote` tells a primary of a rival in its epoch, and it then takes
 * another epoch before it serves. The log knows no rivals. */
static bool
awaits_first_lease(const OrrNode *node)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    OrrTime since_ns = MAX(node->role.promoted_at, node->slots.majority_since);

    return orr_node_is_primary(node) && shard->slot_count > 0 &&
           node->role.served_epoch != shard->epoch &&
           since_ns > node->now.mono_ns - 2 * node->config.settings.node_timeout_ns;
}

static bool
is_any_member(const OrrMembers *members, const OrrMember *elector, const void *unused)
{
    (void)members, (void)elector, (void)unused;
    return true;
}

/* A forgotten node takes no part in the agreement, and the log knows nothing of its lease. The
 * forgotten voters may even be a majority, if this node is cut off from them. */
static bool
may_forgotten_serve(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    OrrTime since_ns = node->now.mono_ns - node->context.lease_length.longest_ns;

    for (size_t i = 0; i < members->count && members->counting < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (!orr_member_counts(member) && member->forgotten_at > since_ns &&
            orr_id_equal(&member->shard->primary, &member->id)) {
            return true;
        }
    }
    return members->departed_count > 0 && !orr_members_agree(members, is_any_member, NULL);
}

/* An open move of keys is no obstacle, because only its commit changes the map. Its other end
 * may be a node that serves only in a log. */
OrrFoundingObstacle
orr_founding_own_obstacle(const OrrNode *node)
{
    const OrrConsensus *self = node->consensus;

    if (self->phase == ORR_PHASE_LOG || node->now.mono_ns < self->log_seen_until) {
        return ORR_FOUNDING_LOG_EXISTS;
    }
    if (orr_raft_status(self->log.raft).disk == 0) {
        return ORR_FOUNDING_DISK;
    }
    if (self->phase == ORR_PHASE_AGREED || node->role.forgotten) { /* ONE_AT_A_TIME */
        return ORR_FOUNDING_BUSY;
    }
    if (orr_raft_log_may_go_on(node) && orr_node_has_lost_peers(node)) {
        return ORR_FOUNDING_MEMBERS_UNKNOWN;
    }
    if (!self->saved.needs_log &&
        (node->role.claim.pending || awaits_electors(node) || awaits_first_lease(node) ||
         node->proposals.undecided->len > 0 || node->transit.holds != NULL ||
         node->slots.heritage_version != 0 || has_busy_plan(node))) {
        return ORR_FOUNDING_BUSY;
    }
    if (!self->saved.needs_log &&
        (orr_node_has_lost_map(node) ||
         (orr_node_lacks_own_primary(node) && orr_node_is_alone(node)))) {
        return ORR_FOUNDING_OTHER_MAP;
    }
    return !self->saved.needs_log && may_forgotten_serve(node) ? ORR_FOUNDING_FORGOTTEN
                                                               : ORR_FOUNDING_READY;
}

static bool
answers(const OrrNode *node, const OrrMember *member)
{
    return member == orr_node_self(node) ||
           (member != NULL && member->probe.answered != 0 && orr_member_answers(member));
}

/* A switch does not wait for seeds, because its primaries know the members, unless they are
 * wiped. An operator who forgets a seed says that it is gone. */
static const OrrAddress *
find_silent_seed(const OrrNode *node)
{
    bool may_be_new = node->consensus->saved.needs_log || node->meets.lacks_seed;

    for (size_t i = 0; i < node->config.seed_count && may_be_new; i++) {
        const OrrAddress *seed = &node->config.seeds[i];

        if (orr_address_compare(seed, &node->config.address) != 0 &&
            !answers(node, orr_members_find_address(node->context.members, seed)) &&
            !orr_node_has_member_at(node, seed, ORR_MEMBER_FORGOTTEN)) {
            return seed;
        }
    }
    return NULL;
}

/* A seed that is silent may have a log. After FORGET-LOST, seeds and owners may be gone. */
static OrrFoundingObstacle
find_gap(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    if (node->consensus->saved.left_log != 0 || node->saved.missing.are_gone) {
        return ORR_FOUNDING_READY;
    }
    if (find_silent_seed(node) != NULL) {
        return ORR_FOUNDING_SEED_SILENT;
    }
    if (orr_slotmap_uncovered(node->context.slotmap) > 0) {
        return ORR_FOUNDING_FREE_SLOTS;
    }
    for (size_t i = 0; i < members->shard_count; i++) {
        if (members->shards[i]->slot_count > 0 && members->shards[i]->epoch == 0) {
            return ORR_FOUNDING_FREE_SLOTS;
        }
    }
    return ORR_FOUNDING_READY;
}

/* Returns the first member that is silent or lacks the setting, or NULL. */
static const OrrMember *
find_absent_member(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (orr_member_counts(member) &&
            !(answers(node, member) && orr_member_can(member, ORR_CAN_RAFT))) {
            return member;
        }
    }
    return NULL;
}

OrrFoundingObstacle
orr_founding_obstacle(const OrrNode *node)
{
    OrrFoundingObstacle obstacle = orr_founding_own_obstacle(node);

    obstacle = obstacle != ORR_FOUNDING_READY ? obstacle : find_gap(node);
    if (obstacle != ORR_FOUNDING_READY) {
        return obstacle;
    }
    const OrrMember *absent = find_absent_member(node);

    if (absent != NULL) {
        return answers(node, absent) ? ORR_FOUNDING_MEMBER_UNWILLING
                                     : ORR_FOUNDING_MEMBER_SILENT;
    }
    return orr_bootstrap_is_awaited(node) ? ORR_FOUNDING_BOOTSTRAP : ORR_FOUNDING_READY;
}

/* The first primary with slots, because the founder becomes a voter; or else the first member.
 */
static bool
is_founder(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    const OrrMember *first = NULL;

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (!orr_member_counts(member)) {
            continue;
        }
        if (orr_member_is_primary(member) && member->shard->slot_count > 0) {
            return member == members->self;
        }
        first = first != NULL ? first : member;
    }
    return first == members->self;
}

/* This node has never had a log, so it may replace a lost one. The survivors get time to tell
 * of their log, also after a restart. */
static bool
may_have_lost_log(const OrrNode *node)
{
    return node->config.slot_range_count > 0 && orr_bootstrap_is_blank(node) &&
           !orr_node_has_listened(node);
}

bool
orr_founding_may_begin(const OrrNode *node)
{
    return !may_have_lost_log(node) && !orr_node_has_foreign_address(node) &&
           (orr_bootstrap_is_permitted(node) || is_founder(node));
}

/* A voter that has lost its disk has no entry either, but it hears of the entries of others. */
bool
orr_consensus_awaits_founder(const OrrNode *node)
{
    OrrRaftStatus status = orr_raft_status(node->consensus->log.raft);

    return status.log_id != 0 && status.last_index == 0 && orr_id_is_none(&status.leader) &&
           node->now.mono_ns >= node->consensus->entries_seen_until;
}

/* Only the answer to a probe from within the log counts. An earlier one may precede the start
 * of the log at the founder. */
void
orr_founding_hear_pulse(OrrNode *node, const OrrMember *peer, const OrrMessage *message)
{
    const OrrPulseLog *log = &message->pulse.log;
    OrrTime sent_ns = (OrrTime)message->pulse.probe;

    if (message->type == ORR_MESSAGE_PONG && orr_consensus_awaits_founder(node) &&
        sent_ns > node->consensus->lease.since) {
        orr_consensus_peer(node, &peer->id)->empty_at =
            log->id == 0 || (log->flags & ORR_PULSE_LOG_EMPTY) != 0 ? sent_ns : 0;
    }
}

/* Such a log can never elect a leader. A member that drops it (ONLY_EMPTY) is like one that has
 * lost its files, and the next log again needs the agreement of all. Every member must answer
 * twice: one may have got the entry after its first answer, and before the founder lost it. */
bool
orr_founding_is_first_entry_lost(OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    OrrFounding *self = &node->consensus->founding;
    OrrTime oldest_ns =
        orr_consensus_awaits_founder(node) && !orr_node_misses_members(node) ? ORR_NEVER : 0;

    for (size_t i = 0; oldest_ns != 0 && i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (member != members->self && orr_member_counts(member)) {
            oldest_ns = MIN(oldest_ns, orr_consensus_peer(node, &member->id)->empty_at);
        }
    }
    if (oldest_ns == 0 || oldest_ns == ORR_NEVER) {
        self->all_empty_at = 0;
    } else if (self->all_empty_at == 0) {
        self->all_empty_at = node->now.mono_ns;
    }
    return self->all_empty_at != 0 && oldest_ns > self->all_empty_at;
}

static const char *
wait_reason(const OrrNode *node, OrrFoundingObstacle obstacle)
{
    static const char *const REASONS[ORR_FOUNDING_OBSTACLES] = {
        [ORR_FOUNDING_READY] = "the founder of the log, which is the first primary by id",
        [ORR_FOUNDING_FREE_SLOTS] = "an owner for every slot",
        [ORR_FOUNDING_SEED_SILENT] = "an answer from every seed",
        [ORR_FOUNDING_MEMBER_SILENT] =
            "an answer from every member; repair the links, or forget the dead ones",
        [ORR_FOUNDING_MEMBER_UNWILLING] = "every member to run with `coordination: raft`",
        [ORR_FOUNDING_BUSY] = "the end of elections, moves and plans; a plan can be paused",
        [ORR_FOUNDING_OTHER_MAP] = "all members to know the same members and slots",
        [ORR_FOUNDING_DISK] = "a write to the disk",
        [ORR_FOUNDING_LOG_EXISTS] = "the log that other members have",
        [ORR_FOUNDING_MEMBERS_UNKNOWN] =
            "the members of its lost log, or FORGET-LOST if the missing ones are gone",
        [ORR_FOUNDING_TOO_LARGE] =
            "a smaller map: a log begins with at most 4000 shards and 1 MiB",
        [ORR_FOUNDING_FORGOTTEN] =
            "the leases of forgotten nodes to end, or FORGET-LOST if most voters are forgotten",
        [ORR_FOUNDING_BOOTSTRAP] =
            "a member that has the log, or CLUSTER BOOTSTRAP if no node has one",
    };

    if (node->role.forgotten) {
        return "CLUSTER MEET at a member, because this node is forgotten";
    }
    if (node->consensus->phase == ORR_PHASE_AGREED) {
        return "the founder to start the log or to abort";
    }
    if (orr_node_has_foreign_address(node)) {
        return "a start without `slots`: another cluster has a member at this address";
    }
    if (obstacle == ORR_FOUNDING_MEMBER_SILENT && orr_raft_log_may_go_on(node)) {
        return "an answer from every member; give up the dead ones with FORGET-LOST";
    }
    if (obstacle == ORR_FOUNDING_READY && may_have_lost_log(node)) {
        return "two heartbeats, in which members of an earlier cluster can reach this node";
    }
    return REASONS[obstacle != ORR_FOUNDING_READY ? obstacle
                                                  : node->consensus->founding.refusal];
}

bool
orr_founding_is_held_up_by(const OrrNode *node, const OrrMember *member)
{
    return node->consensus->phase != ORR_PHASE_LOG && member->state == ORR_MEMBER_FAILED;
}

char *
orr_founding_wait_reason(const OrrNode *node)
{
    OrrFoundingObstacle obstacle = orr_founding_obstacle(node);
    const char *reason = wait_reason(node, obstacle);
    const OrrId *founder = &node->consensus->saved.founder;
    char name[MAX(ORR_ADDRESS_TEXT_SIZE, ORR_ID_HEX_SIZE + 1)];

    if (node->consensus->phase == ORR_PHASE_AGREED && !node->role.forgotten &&
        !answers(node, orr_members_find(node->context.members, founder))) {
        orr_id_format(founder, name);
        return g_strdup_printf("%s (%s is silent: bring it back, or stop and forget it)",
                               reason, name);
    }
    if (obstacle == ORR_FOUNDING_SEED_SILENT) {
        const OrrAddress *seed = find_silent_seed(node);

        orr_address_format_ip(seed, name);
        return g_strdup_printf("%s, and %s port %u is no member that answers: start it, forget "
                               "it, or correct `seeds`. After CLUSTER RESET, use CLUSTER MEET",
                               reason, name, seed->port);
    }
    if (obstacle == ORR_FOUNDING_MEMBER_SILENT || obstacle == ORR_FOUNDING_MEMBER_UNWILLING) {
        orr_id_format(&find_absent_member(node)->id, name);
        return g_strdup_printf("%s (%s %s)", reason, name,
                               obstacle == ORR_FOUNDING_MEMBER_SILENT ? "is silent"
                                                                      : "does not");
    }
    return g_strdup(reason);
}
