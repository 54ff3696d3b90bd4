/* A member whose shard may have begun lww must not serve async writes. It holds an agreement to
 * the change, and completes the change if it is elected (era.c). */
#include "node/lww/inside.h"
#include "node/raft/kind.h"

static void
set_agreement(OrrLwwInside *self, OrrId primary, uint64_t epoch)
{
    self->agreed.has_changed |=
        !orr_id_equal(&primary, &self->agreed.primary) || epoch != self->agreed.epoch;
    self->agreed.primary = primary;
    self->agreed.epoch = epoch;
}

void
orr_era_hear_proposal(OrrNode *node, OrrLwwMate *mate)
{
    OrrLwwInside *self = node->lww.inside;
    bool agrees = (mate->flags & ORR_ERA_AGREES) != 0;

    if (node->lww.machine != NULL || mate->era != self->era.number) {
        return;
    }
    /* The primary has closed all slots, and repeats its proposal until this node knows that. */
    if (agrees && (mate->flags & ORR_ERA_PRIMARY) != 0 && !node->context.moves_keys &&
        orr_id_equal(&mate->id, &orr_node_self(node)->shard->primary)) {
        set_agreement(self, mate->id, node->context.data_epoch);
    } else if (!agrees && orr_id_equal(&mate->id, &self->agreed.primary)) {
        set_agreement(self, ORR_ID_NONE, 0);
    } else if (agrees && self->proposal == 0 && orr_node_is_primary(node)) {
        mate->told_incarnation = 0; /* it has missed the end of the proposal */
    }
}

/* The successor of a primary that has proposed the change may complete it. So the former
 * primary is bound as if it had agreed, until it has the status of that successor. Under raft
 * the log binds it. */
static bool
may_have_missed_change(const OrrNode *node)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    const OrrLwwMate *successor = orr_node_lww_mate(node, &shard->primary);

    return node->lww.inside->has_proposed && !node->context.members->voters_named &&
           node->context.data_epoch < shard->since && successor != NULL &&
           (successor->flags & ORR_ERA_PRIMARY) == 0;
}

/* Returns the epoch of the last record, or the first epoch if there is none. */
static uint64_t
last_written_epoch(const OrrNode *node)
{
    const OrrLineage *lineage = orr_replication_lineage(node->replication);

    for (size_t i = lineage->count; i-- > 0;) {
        if (lineage->histories[i].start_offset < lineage->offset) {
            return lineage->histories[i].epoch;
        }
    }
    return lineage->count > 0 ? lineage->histories[0].epoch : 0;
}

uint64_t
orr_era_in_log(const OrrNode *node)
{
    const OrrClusterShard *row =
        node->context.members->voters_named
            ? orr_cluster_map_shard(node->consensus->map, &orr_node_self(node)->shard->id)
            : NULL;

    return row != NULL ? row->era : 0;
}

/* The Raft log allows the change only after all mates have agreed, and never takes that back.
 */
static bool
is_allowed_by_log(const OrrNode *node)
{
    return orr_era_in_log(node) == node->lww.inside->era.number + 1;
}

/* Every later primary knows of the entry. The primary that has asked for it serves on while
 * the change takes its course. So does a forced successor that has served async writes because
 * of a stale open slot: it lists them if a mate runs lww. */
static bool
is_bound_by_log(const OrrNode *node)
{
    const OrrLwwInside *self = node->lww.inside;
    /* A node may delete stray keys in the step of its promotion, before it is bound. */
    bool has_served = node->context.offset > 0 &&
                      last_written_epoch(node) == orr_node_self(node)->shard->epoch &&
                      node->role.promoted_at != node->now.mono_ns;

    return self->proposal == 0 && (self->has_asked || (is_allowed_by_log(node) &&
                                                       (self->has_proposed || !has_served)));
}

bool
orr_era_has_later_writes(const OrrNode *node, const OrrEra *era)
{
    return era->epoch != 0 && node->context.offset > 0 && last_written_epoch(node) > era->epoch;
}

uint64_t
orr_era_data_epoch(const OrrNode *node, const OrrEra *era)
{
    const OrrLineage *lineage = orr_replication_lineage(node->replication);

    for (size_t i = lineage->count; i-- > 0 && !orr_era_has_later_writes(node, era);) {
        if (lineage->histories[i].epoch <= MIN(era->epoch, node->context.data_epoch)) {
            return lineage->histories[i].epoch;
        }
    }
    return node->context.data_epoch;
}

/* A node that has lost its data begins lww in another way (era.c). */
static void
bind_primary(OrrNode *node, bool moves_keys)
{
    OrrLwwInside *self = node->lww.inside;
    uint64_t epoch = orr_node_self(node)->shard->epoch;
    /* The proposer may have outbid a successor that has completed the change, unless it has
     * taken the epoch during its lease. */
    bool may_have_outbid = self->has_proposed && !node->context.members->voters_named &&
                           self->last_epoch != 0 && epoch > self->last_epoch &&
                           self->last_lease <= node->now.mono_ns;

    self->has_asked &= orr_node_is_primary(node);
    self->last_epoch = epoch;
    self->last_lease = orr_node_leads(node) ? node->role.lease_until : 0;
    if (node->lww.machine == NULL && orr_node_is_primary(node) && !orr_era_has_agreed(self) &&
        !self->was_blank && !moves_keys && !orr_prepare_has_failed(node) &&
        (is_bound_by_log(node) || may_have_outbid)) {
        set_agreement(self, node->sender.self, last_written_epoch(node));
    }
}

/* An epoch without records proves nothing: its primary may have been bound by the agreement. */
static bool
has_other_data(const OrrNode *node)
{
    uint64_t agreed_in = node->lww.inside->agreed.epoch;

    return node->context.data_epoch < agreed_in || last_written_epoch(node) > agreed_in;
}

/* The primary has not begun lww if this node has got async data or open slots from it, which
 * rule that out. A successor stays bound if a slot opens after its election. */
void
orr_era_update_agreement(OrrNode *node, bool moves_keys, OrrEffects *out)
{
    OrrLwwInside *self = node->lww.inside;

    bind_primary(node, moves_keys);
    if (!orr_era_has_agreed(self) && may_have_missed_change(node) &&
        !orr_prepare_has_failed(node)) {
        set_agreement(self, orr_node_self(node)->shard->primary, node->context.data_epoch);
    }
    if (orr_era_has_agreed(self) &&
        (orr_prepare_has_failed(node) ||
         (orr_node_is_primary(node) ? moves_keys && !self->agreed.is_binding
                                    : has_other_data(node)))) {
        set_agreement(self, ORR_ID_NONE, 0);
    }
    self->agreed.is_binding = orr_era_has_agreed(self) && orr_node_is_primary(node);
    if (self->agreed.has_changed) {
        self->agreed.has_changed = false;
        orr_era_log(node);
        orr_era_sync(node, out);
    }
}

/* A mate that has not agreed would serve async writes if it were elected next. A former primary
 * is bound by its own proposal. */
const OrrMember *
orr_era_awaited_mate(const OrrNode *node)
{
    const OrrLwwInside *self = node->lww.inside;

    if (self == NULL || !self->agreed.is_binding || self->has_asked ||
        is_allowed_by_log(node)) {
        return NULL;
    }
    for (guint i = 0; i < self->mates->len; i++) {
        const OrrLwwMate *mate = &g_array_index(self->mates, OrrLwwMate, i);

        if ((mate->flags & ORR_ERA_AGREES) == 0 &&
            !orr_id_equal(&mate->id, &self->agreed.primary)) {
            return orr_members_find(node->context.members, &mate->id);
        }
    }
    return NULL;
}

/* The Raft log names a successor while the old primary may still serve async writes, so that
 * successor needs the lease. */
bool
orr_era_may_complete(OrrNode *node)
{
    if (!node->role.ready || node->role.behind) {
        return false; /* It may have to hand over to a replica that has its last writes. */
    }
    return orr_era_awaited_mate(node) == NULL &&
           (!node->context.members->voters_named ||
            orr_election_lease(node->election, node->now.mono_ns) > node->now.mono_ns);
}

bool
orr_era_takes_part(const OrrNode *node)
{
    return orr_node_lww_must_begin(node) || node->lww.inside->has_proposed;
}

bool
orr_era_is_pending(const OrrNode *node)
{
    return node->lww.machine == NULL && (orr_era_takes_part(node) || is_allowed_by_log(node));
}

void
orr_era_store_proposal(OrrNode *node, OrrEffects *out)
{
    if (!node->lww.inside->has_proposed) {
        node->lww.inside->has_proposed = true;
        orr_era_log(node);
        orr_era_sync(node, out);
    }
}

/* True if the mate has heard of the withdrawal, and has stored that it no longer agrees. */
static bool
has_released(const OrrNode *node, const OrrLwwMate *mate)
{
    const OrrLwwInside *self = node->lww.inside;
    const OrrMember *member = orr_members_find(node->context.members, &mate->id);

    return mate->echo == self->recall && mate->era == self->era.number &&
           (mate->flags & ORR_ERA_AGREES) == 0 && member != NULL && !member->probe.disk_failed;
}

/* A node that has joined the Raft log knows whether it has a request of an earlier process.
 * After a start, the log names the voters only when the node has applied an entry. */
static bool
has_yet_to_join_log(const OrrNode *node)
{
    return node->consensus != NULL && !node->consensus->joined &&
           (node->context.members->voters_named || node->consensus->phase == ORR_PHASE_LOG);
}

/* A proposal binds its proposer until no mate can complete it. */
void
orr_era_withdraw_proposal(OrrNode *node)
{
    OrrLwwInside *self = node->lww.inside;

    if (!self->has_proposed || self->proposal != 0 || orr_era_has_agreed(self) ||
        self->challenge != 0 || node->role.forgotten || self->has_asked ||
        is_allowed_by_log(node) || has_yet_to_join_log(node)) {
        self->recall = 0;
        return;
    }
    if (self->recall == 0) {
        self->recall = orr_rng_next(&node->context.rng) | 1;
        orr_era_tell_again(node);
    }
    for (guint i = 0; i < self->mates->len; i++) {
        if (!has_released(node, &g_array_index(self->mates, OrrLwwMate, i))) {
            return;
        }
    }
    self->has_proposed = false;
    orr_era_log(node);
}
