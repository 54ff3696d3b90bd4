/* move_take.c - the last step of a move: the slot changes hands.
 *
 *     SETSLOT n NODE me --> the table says TAKING at version v --> replicas and disk know
 *                       --> MOVE_TAKE to the owner: has it keys left? then no
 *                       --> the owner claims the slot for this shard, writes that, tells
 *                           everybody, and this node (MOVE_GIVEN) --> this node owns it
 *
 * So the slot has an owner at every moment, and it takes both ends, with what their replicas
 * know, to forget who. */
#include "node/moves/keys/move_missed.h"

#include "membership/tell.h"
#include "node/base/notes.h"
#include "node/data/copies.h"

#define REFUTE_HEARTBEATS 2

typedef enum TakeVerdict {
    TAKE_YOURS,
    TAKE_HAS_KEYS,
    TAKE_NOT_MINE,
} TakeVerdict;

/* When a partition heals, each side brings verdicts about nodes that lived on the other side.
 * Their keys would be lost with the slot. So this node must have found them silent itself, and
 * have been in touch with the majority long enough to hear them refute. */
static bool
is_surely_dead(const OrrNode *node, const OrrId *shard_id)
{
    const OrrShard *shard = orr_members_shard(node->context.members, shard_id);
    OrrTime since = node->now.mono_ns - REFUTE_HEARTBEATS * orr_heartbeat_ns(&node->context);

    if (!orr_node_shard_is_dead(node, shard_id)) {
        return false;
    }
    for (const OrrMember *mate = shard != NULL ? shard->mates : NULL; mate != NULL;
         mate = mate->next_mate) {
        if (orr_member_counts(mate) && !orr_detector_process_dead(node->detector, mate) &&
            (mate->probe.answered > since || node->slots.majority_since > since)) {
            return false;
        }
    }
    return true;
}

bool
orr_given_is_pending(const OrrNode *node, const OrrOpenSlot *open)
{
    return open->state != ORR_OPEN_MIGRATING &&
           !ORR_PLANTED(&node->config.settings, GIVEN_UNTOLD) &&
           orr_node_owns(node, open->slot);
}

bool
orr_node_awaits_accord(const OrrNode *node, uint16_t slot)
{
    const OrrOpenSlot *open =
        node->moves->open->len == 0 ? NULL : orr_open_find(node->moves, slot);

    return open != NULL && orr_given_is_pending(node, open);
}

void
orr_given_note(OrrNode *node, OrrOpenSlot *open, uint64_t epoch)
{
    if (open->given_in != epoch && orr_given_is_pending(node, open)) {
        open->given_in = epoch;
        open->given_at = node->now.mono_ns;
    }
}

static void
ask(OrrNode *node, const OrrId *shard, const OrrMove *move, OrrEffects *out)
{
    const OrrMember *primary = orr_move_primary(node, shard);

    if (primary != NULL) {
        orr_move_send(node, &primary->address, ORR_MESSAGE_MOVE_TAKE, move, out);
    }
}

/* The keys of a dead owner are lost with the slot. So a cut that begins after the command does
 * not suffice, unless the command ends a move that has brought keys. */
static bool
may_take_unasked(const OrrNode *node, uint16_t slot, const OrrId *owner)
{
    return is_surely_dead(node, owner) &&
           (orr_slot_set_has(&node->moves->asked_of_dead, slot) ||
            orr_node_may_lose_data(node) || orr_keyspace_count_slot(node->keyspace, slot) > 0);
}

/* The operator has given up the keys of an owner that was dead. If that owner returns and still
 * has the slot, it accepts new writes, and its next failure needs a new command. */
static void
note_owner_return(OrrNode *node, OrrOpenSlot *open)
{
    OrrId owner = orr_slotmap_get(node->context.slotmap, open->slot).shard;

    if (!orr_node_owns(node, open->slot) && !orr_node_shard_is_dead(node, &owner)) {
        orr_slot_set_put(&node->moves->asked_of_dead, open->slot, false);
        open->has_warned = false;
    }
}

static void
ask_owner(OrrNode *node, OrrOpenSlot *open, OrrEffects *out)
{
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, open->slot);
    OrrMove move = {.slot = open->slot, .version = open->version};

    if (orr_id_is_none(&view.shard) || may_take_unasked(node, open->slot, &view.shard)) {
        g_autofree char *note = g_strdup_printf(
            ORR_NOTE_TAKES_SLOT
            "%u from a shard that has failed; keys that have not moved are lost",
            open->slot);
        OrrSlotsRecord claim;
        OrrMapChange commit =
            orr_open_change(node, ORR_MAP_MOVE_COMMIT, open->slot, &open->peer, true, &claim);

        claim.version = open->version;
        if (!orr_id_is_none(&view.shard) && !open->has_warned) {
            open->has_warned = true;
            orr_node_trace(node, ORR_TRACE_NOTE, NULL, note, out);
        }
        /* take() repeats this until it is decided */
        (void)orr_map_propose(node, &commit, ORR_NO_MAP_RECEIPT, out);
    } else {
        ask(node, &view.shard, &move, out);
    }
}

/* The slot map says that it is here; but in whose name? */
static void
ask_giver(OrrNode *node, OrrOpenSlot *open, OrrEffects *out)
{
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, open->slot);
    OrrMove move = {.slot = open->slot, .version = view.version, .flags = ORR_TAKE_GIVEN};

    /* A shard that has given its last slot away elects no primary that could answer. */
    if (is_surely_dead(node, &open->peer) || orr_move_shard_has_ended(node, &open->peer)) {
        const OrrShard *giver = orr_members_shard(node->context.members, &open->peer);

        orr_given_note(node, open, giver != NULL ? giver->epoch : 0);
    } else {
        ask(node, &open->peer, &move, out);
    }
}

/* A source that has asked for a comparison may ignore MOVE_TAKE until it has the result. */
static bool
owes_comparison(const OrrNode *node, const OrrOpenSlot *open)
{
    return !open->checked && open->wanted != 0 && !orr_given_is_pending(node, open) &&
           orr_move_primary(node, &open->peer) != NULL;
}

static void
take(OrrNode *node, OrrOpenSlot *open, OrrEffects *out)
{
    if (!orr_node_leads(node) || node->now.mono_ns < open->again_at ||
        owes_comparison(node, open) ||
        !orr_open_is_known(node, ORR_MATES_ALIVE, open->number)) {
        return;
    }
    open->again_at = node->now.mono_ns + ORR_MOVE_AGAIN;
    if (!orr_given_is_pending(node, open)) {
        ask_owner(node, open, out);
    } else if (open->given_in == 0) {
        ask_giver(node, open, out);
    }
}

/* The primary of a cache does not wait for an absent replica. Its successor can thus have an
 * entry for an import that has ended, although the slot is back with the old owner. A target
 * that died at the end of a move may find the slot with a third shard or back with the source,
 * and its keys stale. */
static bool
is_outdated(const OrrNode *node, const OrrOpenSlot *open)
{
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, open->slot);
    bool is_with_third =
        !orr_id_is_none(&view.shard) && !orr_id_equal(&view.shard, &open->peer);
    bool has_come_back = orr_id_equal(&view.shard, &open->first_owner);
    const OrrShard *shard = orr_members_shard(node->context.members, &open->peer);
    const OrrMember *source =
        shard == NULL ? NULL : orr_members_find(node->context.members, &shard->primary);

    /* A source that is no cache raises the version after a failover, and the move goes on, also
     * while its primary is failed or forgotten. */
    if (!is_with_third && source != NULL && source->shard == shard &&
        source->probe.keeps_data && !open->has_lost_lease && !open->is_from_predecessor) {
        return false;
    }
    return orr_node_may_lose_data(node) && open->state == ORR_OPEN_IMPORTING &&
           open->opened_at != 0 && view.version > open->opened_at &&
           (is_with_third || has_come_back ||
            orr_keyspace_count_slot(node->keyspace, open->slot) == 0);
}

/* The successor can also have an entry for an export that has ended, although the slot is back.
 * Its map may merely have been late, so it rolls the move back, and does not just close it. */
static bool
is_outdated_export(const OrrNode *node, const OrrOpenSlot *open)
{
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, open->slot);

    return orr_node_may_lose_data(node) && open->state == ORR_OPEN_MIGRATING &&
           open->is_from_predecessor && open->opened_at != 0 &&
           view.version > open->opened_at && orr_id_equal(&view.shard, &open->first_owner);
}

/* The slot map has decided the move, and nobody else has to agree. */
static bool
is_over(const OrrNode *node, const OrrOpenSlot *open)
{
    bool owned = orr_node_owns(node, open->slot);

    return (owned != (open->state == ORR_OPEN_MIGRATING) || is_outdated(node, open)) &&
           !orr_given_is_pending(node, open);
}

/* The keys of an outdated import are stale, so the node does not keep them for a repair. */
static void
close_slot(OrrNode *node, const OrrOpenSlot *open, OrrEffects *out)
{
    uint16_t slot = open->slot;
    bool is_stale = is_outdated(node, open);

    orr_slot_set_put(&node->moves->asked_of_dead, slot, false);
    orr_slot_set_put(&node->moves->asked_unopened, slot, false);
    orr_node_slot_changed_hands(node, slot, out);
    if (is_stale && orr_slot_set_has(&node->moves->called_off, slot)) {
        orr_slot_set_put(&node->moves->called_off, slot, false);
        orr_open_changed(node, out);
        node->role.strays = true;
        if (orr_node_leads(node)) {
            orr_node_drop_strays(node, out);
        }
    }
}

/* The source answers as soon as its replicas know of the move, before the taker asks again. */
static void
resume_take(OrrNode *node, OrrOpenSlot *open, OrrEffects *out)
{
    OrrMember *taker = orr_move_primary(node, &open->peer);
    OrrMove move = {.slot = open->slot, .version = open->taken_as};

    open->taken_as = 0;
    if (taker != NULL && node->now.mono_ns < open->taken_until && !orr_back_is_closing(open)) {
        orr_take_on_take(node, taker, &move, out);
    }
}

/* A target of an earlier release would keep the keys that clients have written after ASK. */
static bool
is_due_to_close(const OrrNode *node, const OrrOpenSlot *open)
{
    return open->closes_at != 0 && node->now.mono_ns >= open->closes_at &&
           !orr_member_is_of_old_release(orr_move_primary(node, &open->peer));
}

void
orr_take_settle(OrrNode *node, OrrEffects *out)
{
    GArray *open = node->moves->open;

    for (guint i = open->len; i-- > 0;) {
        OrrOpenSlot *one = &g_array_index(open, OrrOpenSlot, i);

        if (is_over(node, one)) {
            close_slot(node, one, out);
        } else if (one->state == ORR_OPEN_IMPORTING && orr_given_is_pending(node, one)) {
            /* given before anybody asked for it */
            orr_open_turn(node, one, ORR_OPEN_TAKING, one->version, out);
        } else if (one->state == ORR_OPEN_TAKING) {
            note_owner_return(node, one);
            take(node, one, out);
        } else if (one->taken_as != 0 && one->effective) {
            resume_take(node, one, out);
        } else if (is_due_to_close(node, one)) {
            one->closes_at = 0;
            orr_back_begin(node, one, out);
        } else if (is_outdated_export(node, one)) {
            one->opened_at = orr_slotmap_get(node->context.slotmap, one->slot).version;
            orr_back_begin(node, one, out);
        }
    }
    node->coordinator->notice(node, ORR_NOTICE_OPEN_SLOTS, out);
}

OrrTime
orr_take_deadline(const OrrNode *node)
{
    OrrTime deadline = ORR_NEVER;

    for (guint i = 0; i < node->moves->open->len; i++) {
        const OrrOpenSlot *open = &g_array_index(node->moves->open, OrrOpenSlot, i);

        if (open->state == ORR_OPEN_TAKING && open->again_at > node->now.mono_ns) {
            deadline = MIN(deadline, open->again_at);
        }
    }
    return orr_earlier(deadline, node->coordinator->open_slots_deadline(node));
}

/* The owner */

static bool
list_expired(const OrrValue *value, void *context)
{
    if (value->expire_ms != ORR_EXPIRE_NEVER) {
        g_ptr_array_add(context, orr_cell_bytes(value->slot, value->key));
    }
    return true;
}

static void
delete_expired(OrrNode *node, uint16_t slot)
{
    g_autoptr(GPtrArray) cells = g_ptr_array_new_with_free_func((GDestroyNotify)g_bytes_unref);
    uint64_t cursor = 0;

    do {
        cursor = orr_keyspace_scan_slot(node->keyspace, slot, cursor, 64, ORR_ANY_TIME,
                                        list_expired, cells);
    } while (cursor != 0);
    for (guint i = 0; i < cells->len; i++) {
        OrrCellName cell = orr_cell_name(g_ptr_array_index(cells, i));
        OrrValue value;

        if (orr_keyspace_get(node->keyspace, slot, cell.key, orr_move_lookup_ms(node),
                             &value) != ORR_OK &&
            !orr_node_is_staged(node, slot, cell.key)) {
            orr_move_delete(node, &cell, node->out);
        }
    }
}

bool
orr_move_has_keys(OrrNode *node, uint16_t slot)
{
    if (orr_keyspace_count_slot(node->keyspace, slot) > 0) {
        delete_expired(node, slot);
    }
    return orr_keyspace_count_slot(node->keyspace, slot) > 0;
}

/* A power cut may make this node forget that it gave the slot away. If the slot was MIGRATING,
 * the node then asks the target before it serves (move_check.c). Otherwise the answer and the
 * gossip wait for the disk. */
static OrrEffects *
after_gift(OrrNode *node, bool was_open, OrrEffects *out)
{
    return was_open || orr_node_may_lose_data(node)
               ? orr_open_written(node, out)
               : orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
}

static void
give(OrrNode *node, const OrrMember *peer, OrrMove *answer, OrrEffects *out)
{
    OrrSlotsRecord claim;
    OrrMapChange change = orr_open_change(node, ORR_MAP_MOVE_COMMIT, answer->slot,
                                          &peer->shard->id, false, &claim);
    const OrrOpenSlot *open = orr_open_find(node->moves, answer->slot);
    bool was_open =
        open != NULL && open->effective && orr_id_equal(&open->peer, &peer->shard->id);

    claim.version = answer->version;
    change.flags = was_open || orr_node_may_lose_data(node) ? ORR_MAP_AGREED : 0;
    if (orr_map_propose(node, &change, ORR_NO_MAP_RECEIPT, out).status != ORR_OK) {
        return; /* the target asks again, and is then answered from the map */
    }
    answer->version = orr_slotmap_get(node->context.slotmap, answer->slot).version;
    orr_move_send(node, &peer->address, ORR_MESSAGE_MOVE_GIVEN, answer,
                  after_gift(node, was_open, out));
}

/* An owner before this one has given the slot away, and this one was elected where nobody knew:
 * as it would hear by gossip in a moment, and keep the slot as a rule. */
static void
hear_of_gift(OrrNode *node, const OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    OrrSlotsRecord claim = {peer->shard->id, move->version, {move->slot, move->slot}};

    orr_map_hear_claim(node, &claim, ORR_MAP_HEARD, out);
}

bool
orr_take_may_give(const OrrNode *node, const OrrMember *peer, uint16_t slot)
{
    return orr_node_leads(node) && orr_member_is_primary(peer) &&
           !orr_node_awaits_accord(node, slot) &&
           !orr_missed_holds_up(node, &peer->shard->id, slot) &&
           !orr_dead_lists_slot(node, &peer->shard->id, slot) &&
           !orr_abandoned_is_outdated(node->moves, slot, &peer->shard->id);
}

static bool
has_electable_replica(const OrrNode *node)
{
    for (const OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        if (orr_mates_include(node, ORR_MATES_ELECTABLE, mate)) {
            return true;
        }
    }
    return orr_mates_may_be_unknown(node);
}

/* A gift that nobody has heard of may turn up long after a successor has begun to serve the
 * slot. A successor that finds the slot open claims it anew (epoch_vote/move_given.c). */
bool
orr_take_prepare_gift(OrrNode *node, uint16_t slot, const OrrId *target)
{
    OrrOpenSlot *open = orr_open_find(node->moves, slot);
    char absent[ORR_ID_HEX_SIZE + 1];

    if (!node->coordinator->decides_alone(node) || orr_node_may_lose_data(node) ||
        !node->era.kind->streams || !has_electable_replica(node) ||
        ORR_PLANTED(&node->config.settings, GIVEN_UNTOLD)) {
        return true;
    }
    if (open == NULL && !orr_mates_find_absent(node, absent)) {
        OrrSlotsRecord claim;
        OrrMapChange change =
            orr_open_change(node, ORR_MAP_MOVE_OPEN, slot, target, false, &claim);

        (void)orr_map_propose(node, &change, ORR_NO_MAP_RECEIPT, node->out);
        open = orr_open_find(node->moves, slot);
        if (open != NULL) {
            open->closes_at = node->now.mono_ns + 2 * node->config.settings.node_timeout_ns;
        }
        return false;
    }
    return open != NULL && open->effective;
}

void
orr_take_on_take(OrrNode *node, OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    OrrMove answer = {.slot = move->slot};
    OrrSlotView view;
    OrrOpenSlot *open;

    if (!orr_take_may_give(node, peer, move->slot)) {
        return;
    }
    if ((move->flags & ORR_TAKE_GIVEN) != 0) {
        hear_of_gift(node, peer, move, out);
    }
    view = orr_slotmap_get(node->context.slotmap, move->slot);
    open = orr_open_find(node->moves, move->slot);
    answer.version = MAX(move->version, view.version + 1);
    if (orr_id_equal(&view.shard, &peer->shard->id)) {
        answer.version = view.version;
        out = after_gift(node, false, out);
    } else if (!orr_id_equal(&view.shard, &orr_node_self(node)->shard->id)) {
        answer.verdict = TAKE_NOT_MINE;
    } else if (!node->era.kind->streams || orr_move_has_keys(node, move->slot) ||
               orr_out_is_sending(node, move->slot)) {
        answer.verdict = TAKE_HAS_KEYS; /* Under lww another member may have some. */
    } else if (open != NULL && open->state == ORR_OPEN_MIGRATING &&
               !orr_id_equal(&open->peer, &peer->shard->id)) {
        orr_back_begin(node, open, out); /* A third shard has keys; the taker asks again. */
        return;
    } else if (orr_slot_set_has(&node->slots.added, move->slot)) {
        return; /* A third shard may still serve the slot; the taker asks again. */
    } else {
        if (orr_take_prepare_gift(node, move->slot, &peer->shard->id)) {
            give(node, peer, &answer, out);
        } else if ((open = orr_open_find(node->moves, move->slot)) != NULL) {
            open->taken_as = answer.version;
            open->taken_until = node->now.mono_ns + ORR_MOVE_AGAIN;
        }
        return;
    }
    orr_move_send(node, &peer->address, ORR_MESSAGE_MOVE_GIVEN, &answer, out);
}

/* The taker */

/* A refused command leaves no slot open that it has opened itself: plans would wait for it. */
static void
close_if_unopened(OrrNode *node, const OrrOpenSlot *open, OrrEffects *out)
{
    OrrSlotsRecord claim;
    OrrMapChange change =
        orr_open_change(node, ORR_MAP_MOVE_ABORT, open->slot, &open->peer, true, &claim);
    bool closes = orr_slot_set_has(&node->moves->asked_unopened, open->slot) &&
                  orr_keyspace_count_slot(node->keyspace, open->slot) == 0;

    orr_slot_set_put(&node->moves->asked_unopened, open->slot, false);
    if (closes) {
        (void)orr_map_propose(node, &change, ORR_NO_MAP_RECEIPT, out);
    }
}

void
orr_take_on_given(OrrNode *node, OrrMember *peer, const OrrMove *move, OrrEffects *out)
{
    OrrOpenSlot *open = orr_open_find(node->moves, move->slot);
    OrrSlotsRecord claim = {orr_node_self(node)->shard->id, 0, {move->slot, move->slot}};
    const char *error = NULL;

    (void)peer;
    if (open == NULL || open->state != ORR_OPEN_TAKING || !orr_node_is_primary(node)) {
        return;
    }
    switch ((TakeVerdict)move->verdict) {
    case TAKE_YOURS:
        claim.version = move->version;
        orr_map_hear_given(node, &claim, 1, out);
        orr_given_note(node, open, move->epoch);
        return;
    case TAKE_HAS_KEYS:
        error = "ERR the owner of the slot still holds keys of it";
        break;
    case TAKE_NOT_MINE:
        error = "ERR the slot has another owner now";
        break;
    }
    orr_open_turn(node, open, ORR_OPEN_IMPORTING, 0, out);
    orr_open_answer(node, move->slot, error);
    close_if_unopened(node, open, out);
}

static void
on_free_slot(OrrNode *node, uint64_t slot, const OrrMapChange *change, const char *error)
{
    (void)change;
    if (error == NULL) {
        orr_node_slot_changed_hands(node, (uint16_t)slot, node->out);
    }
    orr_open_answer(node, (uint16_t)slot, error);
}

static void
on_wanted(OrrNode *node, uint64_t slot, const OrrMapChange *change, const char *error)
{
    (void)change;
    if (error != NULL) {
        orr_open_answer(node, (uint16_t)slot, error);
    }
}

OrrStatus
orr_node_take_slot(OrrNode *node, uint16_t slot, OrrEffects *out)
{
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, slot);
    OrrSlotsRecord claim;
    OrrMapChange change =
        orr_open_change(node, ORR_MAP_MOVE_OPEN, slot, &view.shard, true, &claim);
    const OrrOpenSlot *open = orr_open_find(node->moves, slot);
    OrrStatus status;

    if (orr_id_is_none(&view.shard) || ORR_PLANTED(&node->config.settings, TAKEN_UNTOLD)) {
        /* A new node may merely not have heard of the owner, so it claims as ADDSLOTS does. */
        bool is_new = view.version == 0 && orr_slotmap_uncovered(node->context.slotmap) +
                                                   orr_node_self(node)->shard->slot_count ==
                                               ORR_SLOT_COUNT;

        change = orr_map_slots(&claim, 1, is_new ? 0 : ORR_MAP_NEW_EPOCH);
        status = orr_map_propose(node, &change, (OrrMapReceipt){on_free_slot, slot, false}, out)
                     .status;
        if (status == ORR_OK) {
            orr_node_slot_changed_hands(node, slot, out);
        }
        return status;
    }
    orr_slot_set_put(&node->moves->asked_of_dead, slot,
                     orr_node_shard_is_dead(node, &view.shard));
    if (open == NULL || open->state != ORR_OPEN_TAKING) {
        orr_slot_set_put(&node->moves->asked_unopened, slot, open == NULL);
    }
    change.flags = ORR_MAP_WANTED;
    status =
        orr_map_propose(node, &change, (OrrMapReceipt){on_wanted, slot, false}, out).status;
    return status == ORR_REFUSED ? ORR_REFUSED : ORR_AGAIN;
}
