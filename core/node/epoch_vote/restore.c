/* restore.c - the map at a boot: from the disk, or from the configuration. */
#include "membership/lease_length.h"
#include "node/cluster/apply.h"
#include "node/epoch_vote/kind.h"
#include "node/moves/moves.h"

static void
restore_primary(OrrNode *node, const OrrShardRecord *record, unsigned flags)
{
    OrrMapChange change = {.type = ORR_MAP_PRIMARY,
                           .origin = ORR_MAP_STORED,
                           .flags = flags,
                           .primary.record = *record};

    if (orr_map_apply(node, &change, NULL) == ORR_MERGE_COLLISION) {
        orr_members_note_twin(orr_members_shard(node->context.members, &record->shard),
                              &record->primary);
    }
}

static void
restore_member(OrrNode *node, const OrrMemberRecord *record)
{
    OrrMapChange change = {.type = ORR_MAP_MEMBER, .origin = ORR_MAP_STORED, .member = *record};

    if (orr_id_equal(&record->id, &node->sender.self) &&
        orr_address_compare(&record->address, &orr_node_self(node)->address) != 0) {
        node->role.former_address = record->address;
    }
    (void)orr_map_apply(node, &change, NULL);
}

/* At its first boot a node is what its configuration says. */
static void
claim_initial(OrrNode *node)
{
    const OrrMember *self = orr_node_self(node);
    OrrShardRecord record = {.shard = self->shard->id, .primary = self->id, .epoch = 1};

    node->context.current_epoch = MAX(node->context.current_epoch, 1);
    if (node->config.role != ORR_ROLE_PRIMARY) {
        return;
    }
    restore_primary(node, &record, ORR_MAP_OVERRIDES);
    for (size_t i = 0; i < node->config.slot_range_count; i++) {
        OrrSlotsRecord claim = {self->shard->id, 1, node->config.slots[i]};

        orr_map_hear_claim(node, &claim, ORR_MAP_STORED, NULL);
    }
}

/* `own` NULL, or the shard whose slots are not to be learned from here: what is known of others
 * was written long ago, and this shard may have given slots away since. */
static void
restore_facts(OrrNode *node, OrrBytes facts, const OrrId *own)
{
    OrrFact fact;

    while (orr_fact_next(&facts, &fact) == ORR_OK) {
        switch (fact.kind) {
        case ORR_FACT_MEMBER:
            restore_member(node, &fact.member);
            break;
        case ORR_FACT_SHARD:
            restore_primary(node, &fact.shard, 0);
            break;
        case ORR_FACT_SLOTS:
            if (own == NULL || !orr_id_equal(own, &fact.slots.shard)) {
                orr_map_hear_claim(node, &fact.slots, ORR_MAP_STORED, NULL);
            }
            break;
        case ORR_FACT_DOUBT:
        case ORR_FACT_CAPABILITIES:
        case ORR_FACT_CONTACT:
        case ORR_FACT_COVERAGE:
        case ORR_FACT_CLAIMS:
            break;
        }
    }
}

/* A ban also runs while this node is down. The wall clock may be wrong, so what remains must
 * still outlast the leases. */
static void
shorten_bans(OrrNode *node, OrrBytes facts, int64_t stored_ms)
{
    OrrTime least_ns = orr_lease_length_ban_ns(&node->context);
    int64_t passed_s = stored_ms > 0 ? (node->now.wall_ms - stored_ms) / 1000 : 0;
    OrrFact fact;

    while (passed_s > 0 && orr_fact_next(&facts, &fact) == ORR_OK) {
        OrrMember *member = orr_members_find(node->context.members, &fact.member.id);
        OrrTime left_ns = MAX(fact.member.ban_s - passed_s, 0) * ORR_NS_PER_S;

        if (member != NULL && member->state == ORR_MEMBER_FORGOTTEN) {
            member->ban_until =
                MIN(member->ban_until, node->now.mono_ns + MAX(left_ns, least_ns));
        }
    }
}

/* A member of a cluster in which all vote has its vote from the first moment, and those who
 * were there before may not know of it. */
static bool
is_new_where_all_vote(const OrrContext *context, const OrrSavedState *saved)
{
    return context->settings->voters == ORR_VOTERS_ALL && saved->boots == 0;
}

void
orr_epoch_vote_restore(OrrNode *node, const OrrSavedState *saved)
{
    OrrContext *context = &node->context;
    const OrrShard *own = orr_node_self(node)->shard;

    /* A new `max-voters` is meant for the log. Until then all nodes must seat the same shards.
     */
    if (context->settings->coordination == ORR_COORDINATION_RAFT) {
        context->members->max_seats = saved->max_seats;
    }
    context->current_epoch = saved->current_epoch;
    orr_election_restore(node->election, saved->vote.epoch, &saved->vote.candidate);
    orr_members_note_voter(context->members, context->members->self,
                           saved->new_voter || is_new_where_all_vote(context, saved));
    restore_facts(node, saved->claims, NULL); /* the first: they say since when, too */
    for (size_t i = 0; i < context->members->shard_count; i++) {
        context->members->shards[i]->kept = context->members->shards[i]->epoch;
    }
    if (saved->shard_found) {
        node->role.followed.kept = saved->shard_record.epoch;
        if (saved->shard_record.epoch >= own->epoch) {
            restore_primary(node, &saved->shard_record, ORR_MAP_OVERRIDES);
        }
    }
    restore_facts(node, saved->slots, NULL);
    restore_facts(node, saved->others, saved->found ? &own->id : NULL);
    restore_facts(node, saved->forgotten, NULL);
    shorten_bans(node, saved->forgotten, saved->forgotten_ms);
    if (saved->moves_found) {
        orr_node_restore_moves(node, saved->moves);
    }
    if (!saved->found) {
        claim_initial(node);
    }
    orr_merging_members_restore(node, saved->has_lww_member);
    orr_added_restore(node, saved->added);
    orr_store_restore(node);
    orr_bonds_restore(node, saved);
}
