/* slots.c - the keys of slots that change their owner. */
#include "data/lineage.h"
#include "data/replication_node.h"
#include "node/base/coordinator.h"
#include "node/cluster/left_slots.h"
#include "node/cluster/other_settings.h"
#include "node/internal.h"
#include "slotmap/history.h"
#include "slotmap/runs.h"

/* Writes a FLUSH record, so that replicas and the log follow. */
static void
drop_keys(OrrNode *node, const OrrSlotRange *range, OrrEffects *out)
{
    uint8_t text[4] = {(uint8_t)range->first, (uint8_t)(range->first >> 8),
                       (uint8_t)range->last, (uint8_t)(range->last >> 8)};
    OrrRecord record = {.kind = ORR_RECORD_FLUSH, .value = orr_bytes(text, sizeof text)};

    for (uint32_t slot = range->first; slot <= range->last; slot++) {
        if (orr_keyspace_count_slot(node->keyspace, (uint16_t)slot) > 0) {
            orr_node_write(node, &record, out);
            return;
        }
    }
}

static void
drop_taken_keys(OrrNode *node, const OrrSlotRange *range, OrrEffects *out)
{
    OrrVersion before = node->data.version;

    drop_keys(node, range, out);
    if (node->data.version != before && node->era.kind->streams &&
        !orr_node_may_lose_data(node)) {
        node->strays.dropped_until = orr_replication_offset(node->replication);
    }
}

/* A slot may come back at once, and a power cut must not bring its old keys back then. */
static void
sync_drops(OrrNode *node, OrrVersion before, OrrEffects *out)
{
    if (node->data.version != before) {
        orr_node_flush_data(node, out);
        (void)orr_node_sync_data(node, out);
    }
}

/* True if a move has brought keys of the slot, or still needs them. */
static bool
is_moving(const OrrNode *node, uint16_t slot)
{
    return (node->transit.of_slot(node, slot) & ORR_TRANSIT_ARRIVES) != 0 ||
           orr_node_is_in_transit(node, slot, NULL);
}

bool
orr_node_is_foreign(const OrrNode *node, uint16_t slot)
{
    OrrId owner = orr_slotmap_last_claim(node->context.slotmap, slot, slot).shard;

    return !orr_id_is_none(&owner) && !orr_id_equal(&owner, &orr_node_self(node)->shard->id) &&
           !is_moving(node, slot) &&
           (node->transit.of_slot(node, slot) & ORR_TRANSIT_CALLED_OFF) == 0;
}

static bool
is_stray(const OrrNode *node, uint16_t slot)
{
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, slot);

    return orr_node_is_foreign(node, slot) ||
           (orr_slot_set_has(&node->strays.missed, slot) &&
            (orr_node_may_lose_data(node) ||
             (orr_id_is_none(&view.shard) && !is_moving(node, slot))));
}

/* A primary that has restarted before its first write no longer knows whom it has followed. */
static bool
may_be_unfollowed(const OrrNode *node)
{
    const OrrHistory *last =
        orr_lineage_last_written(orr_replication_lineage(node->replication));

    return !node->role.promoted && last != NULL &&
           last->epoch < orr_node_self(node)->shard->since;
}

/* This primary has replaced one that it never followed. That one may have given slots away
 * without writes that only this node has. */
static bool
has_other_history(const OrrNode *node)
{
    return (node->role.unfollowed_in >= orr_node_self(node)->shard->since ||
            may_be_unfollowed(node)) &&
           !orr_node_may_lose_data(node);
}

/* A move deletes the keys that it has carried. So a serving primary that still has keys of
 * another shard's slot may have their only copies. */
static bool
lists_all_strays(const OrrNode *node)
{
    return !orr_node_may_lose_data(node);
}

static bool
is_foreign(const void *node, uint16_t slot)
{
    return orr_node_is_foreign(node, slot);
}

static bool
is_in_range(const void *context, uint16_t slot)
{
    const OrrSlotRange *range = context;

    return slot >= range->first && slot <= range->last;
}

void
orr_node_list_other_history(OrrNode *node, const OrrSlotRange *range, OrrEffects *out)
{
    if (has_other_history(node)) {
        orr_replication_lose_keys(node->replication, range, 0, out);
        orr_replication_lose_deletes(node->replication, orr_node_self(node)->shard->since,
                                     is_in_range, range, out);
    }
}

static void
keep_old_strays(OrrNode *node, OrrEffects *out)
{
    OrrStrays *strays = &node->strays;
    OrrSlotSet kept = {0};

    strays->may_be_old = false;
    for (uint32_t at = orr_keyspace_next_slot(node->keyspace, 0);
         at < ORR_SLOT_COUNT && node->era.kind->streams && !orr_node_may_lose_data(node);
         at = orr_keyspace_next_slot(node->keyspace, at + 1)) {
        uint16_t slot = (uint16_t)at;

        strays->may_be_old |= orr_slotmap_get(node->context.slotmap, slot).version == 0;
        orr_slot_set_put(&kept, slot,
                         node->transit.of_slot(node, slot) == ORR_TRANSIT_CALLED_OFF ||
                             (orr_node_is_foreign(node, slot) &&
                              !orr_slot_set_has(&strays->taken, slot) &&
                              !orr_slot_set_has(&strays->missed, slot)));
    }
    if (kept.count > 0) {
        node->transit.keep_strays(node, &kept, out);
    }
    orr_persist_old_strays(node->persist, strays->may_be_old);
    orr_persist_write(node->persist, node->now, out);
}

void
orr_node_drop_strays(OrrNode *node, OrrEffects *out)
{
    OrrStrays *strays = &node->strays;
    uint64_t epoch = orr_node_self(node)->shard->epoch;
    OrrVersion before = node->data.version;
    bool lists = strays->taken_in == epoch;

    if (!node->role.strays && strays->swept_in == epoch) {
        return;
    }
    node->role.strays = false;
    if (strays->may_be_old) {
        keep_old_strays(node, out);
    }
    /* A node that only suspects another history lists deletes if it also finds stray keys. */
    bool lists_deletes = node->role.unfollowed_in == epoch && strays->swept_in != epoch &&
                         has_other_history(node);

    strays->swept_in = epoch;
    for (uint32_t slot = orr_keyspace_next_slot(node->keyspace, 0); slot < ORR_SLOT_COUNT;) {
        OrrSlotRange range = {(uint16_t)slot, (uint16_t)slot};
        bool taken = orr_slot_set_has(&strays->taken, slot);

        if (is_stray(node, range.first)) {
            while (range.last + 1u < ORR_SLOT_COUNT &&
                   is_stray(node, (uint16_t)(range.last + 1)) &&
                   orr_slot_set_has(&strays->taken, range.last + 1u) == taken) {
                range.last++;
            }
            if ((taken && lists) || has_other_history(node)) {
                orr_replication_lose_keys(node->replication, &range, 0, out);
                lists_deletes |= may_be_unfollowed(node);
            } else if (lists_all_strays(node)) {
                orr_replication_lose_keys(node->replication, &range, 0, out);
            }
            drop_taken_keys(node, &range, out);
        }
        /* This node has yet to learn the owner. */
        node->role.strays |= orr_slotmap_get(node->context.slotmap, range.first).version == 0;
        slot = orr_keyspace_next_slot(node->keyspace, range.last + 1u);
    }
    if (lists_deletes) {
        orr_replication_lose_deletes(node->replication, orr_node_self(node)->shard->since,
                                     is_foreign, node, out);
    }
    strays->taken = (OrrSlotSet){0};
    sync_drops(node, before, out);
    orr_node_clear_left_slots(node);
}

bool
orr_node_is_left_behind(const OrrNode *node)
{
    const OrrShard *own = orr_node_self(node)->shard;
    const OrrMember *former = own->slot_count == 0 && node->era.kind->streams
                                  ? orr_members_find(node->context.members, &own->primary)
                                  : NULL;

    return former != NULL && former->shard != own && orr_member_counts(former);
}

void
orr_node_drop_abandoned_copy(OrrNode *node, OrrEffects *out)
{
    if (!orr_node_is_left_behind(node) || orr_keyspace_count(node->keyspace) == 0) {
        return;
    }
    for (uint32_t slot = orr_keyspace_next_slot(node->keyspace, 0); slot < ORR_SLOT_COUNT;
         slot = orr_keyspace_next_slot(node->keyspace, slot + 1)) {
        if (!orr_node_is_foreign(node, (uint16_t)slot)) {
            return;
        }
    }
    if (lists_all_strays(node)) {
        orr_replication_lose_keys(node->replication, &(OrrSlotRange){0, ORR_SLOT_COUNT - 1}, 0,
                                  out);
    }
    orr_persist_data(node->persist, orr_node_change_data(node, out));
    orr_node_save_identity(node, out);
}

/* orr_node_drop_strays() deletes the keys of these slots, and lists them unless `wanted`. */
static void
note_strays(OrrNode *node, const OrrSlotRange *range, bool wanted)
{
    node->role.strays = true;
    node->strays.taken_in = orr_node_self(node)->shard->epoch;
    for (uint32_t slot = range->first; slot <= range->last; slot++) {
        orr_slot_set_put(&node->strays.taken, slot,
                         !wanted && !orr_node_may_lose_data(node) &&
                             (node->transit.of_slot(node, (uint16_t)slot) &
                              (ORR_TRANSIT_LEAVES | ORR_TRANSIT_ARRIVES)) == 0);
    }
}

/* A primary that has just started writes nothing before it knows whether a replica has newer
 * data, because a write would make their histories differ. It also lists nothing yet, nor
 * does one without a lease: its successor may have moved the keys. */
static void
lose_keys(OrrNode *node, const OrrSlotRange *range, bool wanted, OrrEffects *out)
{
    bool is_taken = !wanted && lists_all_strays(node);

    if (node->role.ready && !node->role.behind &&
        (!is_taken || orr_node_leads(node) || has_other_history(node))) {
        if (!wanted && has_other_history(node)) {
            orr_node_list_other_history(node, range, out);
        } else if (is_taken) {
            orr_replication_lose_keys(node->replication, range, 0, out);
        } else if (!wanted) {
            orr_replication_lose_slots(node->replication, range, out);
        }
        (is_taken ? drop_taken_keys : drop_keys)(node, range, out);
        return;
    }
    note_strays(node, range, wanted);
}

/* A slot whose import is still open has never been served here, and its keys belong to the
 * move. The giver's successor may keep such a slot (epoch_vote/claims.c), and then relies on
 * them. */
static void
lose_own_keys(OrrNode *node, const OrrSlotRange *range, bool wanted, OrrEffects *out)
{
    uint32_t first = range->first;

    for (uint32_t slot = first; slot <= range->last && !orr_node_may_lose_data(node); slot++) {
        if ((node->transit.of_slot(node, (uint16_t)slot) & ORR_TRANSIT_ARRIVES) != 0) {
            if (first < slot) {
                lose_keys(node, &(OrrSlotRange){(uint16_t)first, (uint16_t)(slot - 1)}, wanted,
                          out);
            }
            first = slot + 1;
        }
    }
    if (first <= range->last) {
        lose_keys(node, &(OrrSlotRange){(uint16_t)first, range->last}, wanted, out);
    }
}

/* The smaller id wins a tie. Version 1 is that of configured slots, where a tie is an error in
 * the files, and costs no keys before the next restart. */
bool
orr_claim_beats(const OrrSlotsRecord *claim, const OrrId *owner, uint64_t version)
{
    return version < claim->version || (version == claim->version && version > 1 &&
                                        orr_id_compare(&claim->shard, owner) < 0);
}

/* The slots of a cache come without keys. Keys that are here are from an earlier time, also if
 * this node has missed that the slots were away. An operator's ADDSLOTS keeps them. */
static void
empty_gained_slots(OrrNode *node, const OrrSlotsRecord *claim, bool wanted, OrrEffects *out)
{
    for (uint16_t slot = claim->range.first; slot <= claim->range.last; slot++) {
        OrrSlotView before = orr_slotmap_get(node->context.slotmap, slot);
        bool is_from_other =
            !orr_id_is_none(&before.shard) && !orr_id_equal(&before.shard, &claim->shard);

        if ((!wanted || is_from_other) &&
            orr_claim_beats(claim, &before.shard, before.version) && !is_moving(node, slot)) {
            drop_keys(node, &(OrrSlotRange){slot, slot}, out);
        }
    }
}

/* Shortens `range` to slots that are all in transit with that shard, or all not. */
static bool
cut_at_transit(const OrrNode *node, OrrSlotRange *range, const OrrId *shard)
{
    bool in_transit = orr_node_is_in_transit(node, range->first, shard);
    uint16_t last = range->first;

    while (last < range->last && orr_node_is_in_transit(node, last + 1u, shard) == in_transit) {
        last++;
    }
    range->last = last;
    return in_transit;
}

/* The parts of `range` that this shard owns and that a claim would take away. */
static void
lose_slots(OrrNode *node, const OrrSlotsRecord *claim, bool wanted, OrrEffects *out)
{
    const OrrShard *own = orr_node_self(node)->shard;
    OrrTrace trace = orr_trace(ORR_TRACE_SLOTS_LOST);
    uint32_t cursor = claim->range.first;
    OrrSlotsRecord part;

    if (orr_id_equal(&claim->shard, &own->id)) {
        return;
    }
    if (!orr_node_is_primary(node)) {
        orr_node_note_left_slots(node, claim);
        return;
    }
    while (orr_slotmap_next(node->context.slotmap, &cursor, claim->range.last, &part) ==
           ORR_OK) {
        if (orr_id_equal(&part.shard, &own->id) &&
            orr_claim_beats(claim, &part.shard, part.version)) {
            bool in_transit = cut_at_transit(node, &part.range, &claim->shard);

            cursor = part.range.last + 1u;
            ORR_TELL_LISTENERS(on_slots_lost, node, part.range);
            if (in_transit) {
                continue;
            }
            trace.count += part.range.last - part.range.first + 1u;
            if (!wanted) {
                node->coordinator->on_slots_taken(node, &part.range);
            }
            if (!orr_id_is_none(&claim->shard)) { /* given up, they have no better place */
                lose_own_keys(node, &part.range, wanted, out);
            }
        } else if (orr_id_equal(&part.shard, &own->id) && part.version == claim->version &&
                   !wanted) {
            /* A node without files claims its configured slots as its former self did. */
            node->coordinator->on_slots_taken(node, &part.range);
        } else if (orr_id_is_none(&part.shard) && !orr_id_is_none(&claim->shard) &&
                   part.version != 0 && part.version < claim->version &&
                   orr_keyspace_next_slot(node->keyspace, part.range.first) <=
                       part.range.last) {
            note_strays(node, &part.range, wanted); /* The keys have stayed after DELSLOTS. */
        }
    }
    if (trace.count > 0 && !wanted) { /* what it gives away is no news */
        trace.shard = claim->shard;
        trace.epoch = claim->version;
        orr_context_trace(&node->context, out, &trace);
    }
}

bool
orr_node_shard_is_dead(const OrrNode *node, const OrrId *shard)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (orr_id_equal(&member->shard->id, shard) && orr_member_counts(member) &&
            member->state == ORR_MEMBER_ALIVE) {
            return false;
        }
    }
    return true;
}

/* True if the claim assigns a slot that an earlier owner has given up, or, with `or_dead`, that
 * it takes from a dead one. A cache does the latter by itself, and without keys. */
static bool
assigns_anew(const OrrNode *node, const OrrSlotsRecord *claim, bool or_dead)
{
    uint32_t cursor = claim->range.first;
    OrrSlotsRecord part;

    while (orr_slotmap_next(node->context.slotmap, &cursor, claim->range.last, &part) ==
           ORR_OK) {
        if (part.version != 0 && orr_claim_beats(claim, &part.shard, part.version) &&
            (orr_id_is_none(&part.shard) ||
             (or_dead && orr_node_shard_is_dead(node, &part.shard)))) {
            return true;
        }
    }
    return false;
}

/* A successor of the source learns of a move from its voters. If a majority needs neither end
 * of the move, this voter may be the only one of them that knows, also after its restart. */
static bool
must_remember_move(const OrrNode *node, const OrrSlotsRecord *claim)
{
    OrrMembers *members = node->context.members;
    const OrrShard *target = orr_members_shard(members, &claim->shard);
    const OrrMember *receiver = target != NULL ? orr_members_primary_of(members, target) : NULL;
    uint32_t voting_ends = 1u + (receiver != NULL && orr_members_is_voter(members, receiver));
    uint32_t cursor = claim->range.first;
    OrrSlotsRecord part;

    if (!(orr_members_is_voter(members, members->self) || orr_members_has_departed(members)) ||
        (orr_members_is_settled(members) &&
         members->voters < orr_members_majority_now(members) + voting_ends)) {
        return false;
    }
    while (orr_slotmap_next(node->context.slotmap, &cursor, claim->range.last, &part) ==
           ORR_OK) {
        const OrrShard *source = orr_members_shard(members, &part.shard);

        if (source != NULL && source->mates != NULL && source->mates->next_mate != NULL &&
            !orr_id_equal(&part.shard, &claim->shard) &&
            orr_claim_beats(claim, &part.shard, part.version)) {
            return true;
        }
    }
    return false;
}

/* Version 1 is that of configured slots, which come without a move. */
static void
note_gained_slots(OrrNode *node, const OrrSlotsRecord *claim)
{
    for (uint16_t slot = claim->range.first; slot <= claim->range.last; slot++) {
        OrrSlotView before = orr_slotmap_get(node->context.slotmap, slot);

        if (claim->version > 1 && orr_claim_beats(claim, &before.shard, before.version) &&
            !orr_id_equal(&before.shard, &claim->shard) && node->life == ORR_LIFE_UP) {
            orr_replica_reads_on_gain(node, slot);
        } else {
            slot = orr_slotmap_run_last(node->context.slotmap, slot);
        }
    }
}

void
orr_node_note_assignment(OrrNode *node)
{
    node->role.unknown_moves = ORR_UNKNOWN_MOVES_BY_OPERATOR;
    node->role.search_known_at = node->now.mono_ns + node->config.settings.node_timeout_ns;
}

void
orr_node_note_unexplained_gain(OrrNode *node, const OrrSlotsRecord *claim)
{
    if (!orr_id_equal(&claim->shard, &orr_node_self(node)->shard->id) || claim->version <= 1 ||
        orr_node_may_lose_data(node) ||
        node->role.unknown_moves == ORR_UNKNOWN_MOVES_BY_FAULT) {
        return;
    }
    for (uint16_t slot = claim->range.first; slot <= claim->range.last; slot++) {
        OrrSlotView before = orr_slotmap_get(node->context.slotmap, slot);

        if (before.version == 0 || orr_id_equal(&before.shard, &claim->shard) ||
            !orr_claim_beats(claim, &before.shard, before.version)) {
            slot = orr_slotmap_run_last(node->context.slotmap, slot);
        } else if (!orr_node_is_in_transit(node, slot, NULL)) {
            orr_node_note_assignment(node);
            return;
        }
    }
}

static bool
has_failed_primary(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count; i++) {
        if (members->list[i]->state == ORR_MEMBER_FAILED &&
            orr_member_is_primary(members->list[i])) {
            return true;
        }
    }
    return false;
}

/* A shard without slots and a running primary holds up no move (move_missed.c). It may still
 * have old keys of slots that were taken from it. */
static bool
has_absent_empty_shard(const OrrMembers *members)
{
    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (member->shard->slot_count == 0 && member->shard->epoch > 0 &&
            member->shard != members->self->shard && orr_member_counts(member) &&
            member->role != ORR_ROLE_WITNESS) {
            const OrrMember *primary = orr_members_primary_of(members, member->shard);

            if (primary == NULL || primary->state == ORR_MEMBER_FAILED) {
                return true;
            }
        }
    }
    return false;
}

/* The giver of a slot may have taken it from such a shard, so its guard passes to this one. */
static void
inherit_guard(OrrNode *node, const OrrSlotsRecord *claim)
{
    uint32_t cursor = claim->range.first;
    OrrSlotsRecord part;

    while (orr_slotmap_next(node->context.slotmap, &cursor, claim->range.last, &part) ==
           ORR_OK) {
        if (part.version != 0 && !orr_id_equal(&part.shard, &claim->shard) &&
            orr_claim_beats(claim, &part.shard, part.version) &&
            has_absent_empty_shard(node->context.members)) {
            if (node->strays.assigned.count == 0) {
                orr_node_note_assignment(node);
            }
            orr_slot_set_add_range(&node->strays.assigned, part.range);
            orr_slot_set_add_range(&node->strays.inherited, part.range);
        }
    }
}

void
orr_node_prepare_claim(OrrNode *node, const OrrSlotsRecord *claim, bool wanted, OrrEffects *out)
{
    OrrVersion written = node->data.version;
    bool is_own = orr_id_equal(&claim->shard, &orr_node_self(node)->shard->id);
    bool is_cache_gain = is_own && orr_node_is_primary(node) && orr_node_has_cache_data(node);

    if ((!is_own && assigns_anew(node, claim, true)) ||
        (!wanted && must_remember_move(node, claim))) {
        orr_node_save_assignment(node, &claim->shard);
    }
    if (is_own && !orr_node_is_primary(node)) {
        note_gained_slots(node, claim);
        orr_node_note_unexplained_gain(node, claim);
        if (orr_node_may_lose_data(node)) {
            orr_node_note_left_slots(node, claim);
        }
    }
    node->transit.on_claim(node, claim, out);
    lose_slots(node, claim, wanted, out);
    if (is_cache_gain) {
        empty_gained_slots(node, claim, wanted, out);
        orr_node_mark_gained_slots(node, claim, out);
    }
    if (is_own && (wanted || !is_cache_gain) &&
        assigns_anew(node, claim, !orr_node_may_lose_data(node))) {
        orr_node_note_assignment(node);
        if (has_failed_primary(node) || has_absent_empty_shard(node->context.members)) {
            orr_slot_set_add_range(&node->strays.assigned, claim->range);
        }
    } else if (is_own && node->era.kind->streams && !orr_node_may_lose_data(node)) {
        inherit_guard(node, claim);
    }
    sync_drops(node, written, out);
}

bool
orr_node_awaits_heritage(const OrrNode *node, const OrrSlotView *slot)
{
    return node->slots.heritage_version != 0 && slot->version >= node->slots.heritage_version;
}

void
orr_node_forget_drained(OrrNode *node, OrrEffects *out)
{
    (void)out;
    if (node->drain.count > 0) {
        orr_persist_drained(node->persist, NULL, 0);
    }
    node->drain.count = 0;
    node->drain.returning = false;
}
