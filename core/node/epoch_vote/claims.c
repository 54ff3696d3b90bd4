/* claims.c - owners of slots: each shard decides about its own, and gossip tells the others. */
#include "election/kinds.h"
#include "node/cluster/apply.h"
#include "node/epoch_vote/kind.h"
#include "node/moves/keys/move.h"

static bool
apply(OrrNode *node, const OrrSlotsRecord *claim, OrrMapOrigin origin, OrrEffects *out)
{
    OrrMapChange change = orr_map_slots(claim, 1, 0);

    change.origin = origin;
    orr_node_expect_heritage(node, claim);
    orr_added_hold(node, claim, origin == ORR_MAP_PROPOSED);
    return orr_map_apply(node, &change, out) == ORR_MERGE_CHANGED;
}

/* Other nodes hear of the claims when they are on disk. Otherwise this node could use their
 * versions for other claims after a restart, or serve a slot that it has given away. A cache
 * gives slots away from a failed disk, too, and its voters store that in its place.
 *
 * A change on which both shards have agreed is published as soon as it is as safe as an
 * acknowledged write, which may be before a sync. After a power cut neither shard claims
 * anything before it has heard from the others, so no other claim gets this version. */
static void
obey(OrrNode *node, const OrrSlotsRecord *claims, size_t count, unsigned flags, OrrEffects *out)
{
    g_autofree OrrFact *facts = g_new(OrrFact, count);
    size_t changed = 0;
    OrrEffects *stored;

    for (size_t i = 0; i < count; i++) {
        bool changes_owner =
            !orr_slotmap_owns(node->context.slotmap, claims[i].range.first, &claims[i].shard);

        if (apply(node, &claims[i], ORR_MAP_PROPOSED, out)) {
            if (changes_owner && (flags & ORR_MAP_AGREED) == 0 &&
                !orr_node_may_lose_data(node)) {
                orr_node_withhold_claim(node, &claims[i]);
            }
            facts[changed++] = (OrrFact){.kind = ORR_FACT_SLOTS, .slots = claims[i]};
        }
    }
    if (changed == 0) {
        return;
    }
    orr_persist_epoch(node->persist, node->context.current_epoch);
    orr_persist_slots(node->persist, node->context.slotmap, &orr_node_self(node)->shard->id);
    stored = (flags & ORR_MAP_AGREED) != 0 ? orr_open_written(node, out)
                                           : orr_node_save_claims(node, out);
    orr_gossip_shout(node->context.gossip, facts, changed, stored);
}

/* Two nodes that do not hear each other may both claim the slots of a node that seems dead, or
 * that node may claim them anew. So each member has versions of its own for that: every nth, by
 * its place among the n members. */
static void
skip_to_own_version(OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    do {
        (void)orr_election_new_epoch(node->election);
    } while (members->list[(node->context.current_epoch + 1) % members->count] !=
             members->self);
}

bool
orr_claims_decide(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    size_t count = change->claim_count;
    g_autofree OrrSlotsRecord *claims = g_memdup2(change->claims, count * sizeof *claims);
    bool inherited = (change->flags & ORR_MAP_INHERITED) != 0;
    bool outbids = orr_added_outbid_dead(node, claims, count);

    if (inherited) {
        /* The last gifts of the dead node must lose, also if the voters have forgotten them. */
        node->context.current_epoch += ORR_RIVAL_EPOCHS;
    }
    if (inherited || outbids) {
        skip_to_own_version(node);
    }
    if (!orr_election_judge_claims(node->election, claims, count,
                                   inherited || outbids ||
                                       (change->flags & ORR_MAP_NEW_EPOCH) != 0)) {
        return false;
    }
    obey(node, claims, count, change->flags, out);
    return true;
}

bool
orr_claims_open(OrrNode *node, const OrrMapChange *change, OrrEffects *out)
{
    OrrContext *context = &node->context;
    OrrMapChange decided = *change;
    uint64_t *version = &decided.move.version;

    if (change->move.way == ORR_MOVE_OF_RANGES) {
        *version = MAX(context->current_epoch, orr_slotmap_version(context->slotmap)) + 1;
        context->current_epoch = *version + 1; /* both ballots of this epoch */
    } else if ((change->flags & ORR_MAP_WANTED) != 0) {
        *version = orr_election_new_epoch(node->election);
        if (change->move.way == ORR_MOVE_OF_KEYS) {
            *version = MAX(*version, change->claims[0].version);
        }
    }
    return orr_map_apply(node, &decided, out) == ORR_MERGE_CHANGED;
}

/* Claims of other nodes */

static void
follow(OrrNode *node, const OrrSlotsRecord *claim, OrrEffects *out)
{
    orr_given_expect(node, claim, out);
    if (apply(node, claim, ORR_MAP_HEARD, out)) {
        orr_node_retell(node, &(OrrFact){.kind = ORR_FACT_SLOTS, .slots = *claim});
    }
}

/* If both shards have keys of a slot, each gives up after some rounds, and the one with far
 * more data lasts longer. A round costs a claim for each slot, so many slots allow fewer. */
static bool
may_contest(const OrrNode *node, uint16_t slot)
{
    const OrrSlotsState *slots = &node->slots;

    return !orr_slot_set_has(&slots->contested, slot) ||
           slots->contest_round <
               g_bit_storage(orr_keyspace_count(node->keyspace) / slots->contested.count);
}

/* A move would have taken the keys along. So the rival has not known of this owner, like a node
 * that got the slot after CLUSTER RESET. A node that has just started may have an old disk, and
 * a lease from the voters of that time. */
static bool
defends_keys(const OrrNode *node, uint16_t slot)
{
    OrrTime uptime_ns = node->now.mono_ns - node->context.boot_ns;

    return orr_keyspace_count_slot(node->keyspace, slot) > 0 && !orr_node_may_lose_data(node) &&
           uptime_ns >= node->config.settings.node_timeout_ns &&
           !orr_slot_set_has(&node->slots.added, slot) &&
           !orr_node_is_in_transit(node, slot, NULL) && may_contest(node, slot);
}

/* A round ends when this primary has to keep one of its slots again. */
static void
note_contest(OrrNode *node, const OrrSlotsRecord *claims, size_t count)
{
    OrrSlotsState *slots = &node->slots;

    for (size_t i = 0; i < count; i++) {
        if (orr_slot_set_overlaps(&slots->contested, claims[i].range)) {
            slots->contested = (OrrSlotSet){0};
            slots->contest_round++;
        }
    }
    for (size_t i = 0; i < count; i++) {
        orr_slot_set_add_range(&slots->contested, claims[i].range);
    }
    slots->contested_until = node->now.mono_ns + node->config.settings.node_timeout_ns;
}

/* A rival claim to a slot with which this primary was elected comes from a previous primary
 * that gave the slot away during a partition. The receiver is not serving it yet
 * (move_given.c), so this primary keeps it. Its own claims are above its epoch, so it contests
 * a slot only once for that reason. */
static bool
keeps_slot(const OrrNode *node, const OrrSlotsRecord *rival, uint16_t slot)
{
    const OrrShard *own = orr_node_self(node)->shard;
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, slot);
    bool was_elected_with = view.version < MIN(rival->version, own->epoch);

    return orr_id_equal(&view.shard, &own->id) &&
           orr_claim_beats(rival, &view.shard, view.version) &&
           (was_elected_with || defends_keys(node, slot)) &&
           !orr_node_awaits_accord(node, slot) &&
           !orr_node_is_in_transit(node, slot, &rival->shard);
}

/* The claims with which a primary that has a lease answers a rival one; or NULL. Before its
 * first lease the voters may know of the rival claim, whose owner may then have served. */
static GArray *
counterclaims(const OrrNode *node, const OrrSlotsRecord *rival)
{
    const OrrId *own = &orr_node_self(node)->shard->id;
    GArray *claims = NULL;
    uint32_t cursor = rival->range.first;
    OrrSlotsRecord held;

    if ((node->role.fence != ORR_FENCE_NONE && node->role.fence != ORR_FENCE_RENEWING) ||
        node->role.served_epoch < orr_node_self(node)->shard->since ||
        !orr_node_is_primary(node) || orr_id_equal(&rival->shard, own) ||
        node->role.lease_until == ORR_NEVER) {
        return NULL;
    }
    while (orr_slotmap_next(node->context.slotmap, &cursor, rival->range.last, &held) ==
           ORR_OK) {
        if (!orr_id_equal(&held.shard, own)) {
            continue;
        }
        for (uint16_t slot = held.range.first; slot <= held.range.last; slot++) {
            if (keeps_slot(node, rival, slot)) {
                OrrSlotsRecord claim = {*own, rival->version + 1, {slot, slot}};

                claims = claims != NULL ? claims : g_array_new(false, false, sizeof claim);
                g_array_append_val(claims, claim);
            }
        }
    }
    return claims;
}

static void
hear_claim(OrrNode *node, const OrrSlotsRecord *claim, OrrEffects *out)
{
    g_autoptr(GArray) kept = NULL;

    node->context.current_epoch = MAX(node->context.current_epoch, claim->version);
    (void)orr_members_shard(node->context.members, &claim->shard);
    if (orr_configured_settle(node, claim, out)) {
        return;
    }
    if (node->slots.contested.count > 0 && node->now.mono_ns >= node->slots.contested_until) {
        node->slots.contested = (OrrSlotSet){0};
        node->slots.contest_round = 0;
    }
    kept = counterclaims(node, claim);
    if (kept != NULL) {
        OrrMapChange change =
            orr_map_slots((const void *)kept->data, kept->len, ORR_MAP_NEW_EPOCH);

        note_contest(node, change.claims, change.claim_count);
        (void)orr_claims_decide(node, &change, out);
        orr_node_trace(node, ORR_TRACE_NOTE, NULL, "keeps slots that it has not given away",
                       out);
    }
    follow(node, claim, out);
}

OrrMerge
orr_claims_hear(OrrNode *node, const OrrMapChange *news, OrrEffects *out)
{
    uint64_t before = orr_slotmap_change(node->context.slotmap);

    if (news->origin == ORR_MAP_STORED) {
        return orr_map_apply(node, news, out);
    }
    if ((news->flags & ORR_MAP_AGREED) != 0) { /* the previous owner answers this node */
        obey(node, news->claims, news->claim_count, news->flags, out);
    } else {
        for (size_t i = 0; i < news->claim_count; i++) {
            hear_claim(node, &news->claims[i], out);
        }
    }
    return orr_slotmap_change(node->context.slotmap) == before ? ORR_MERGE_KNOWN
                                                               : ORR_MERGE_CHANGED;
}
