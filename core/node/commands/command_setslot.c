/* command_setslot.c - CLUSTER SETSLOT: the steps of a move, as an operator's tool drives them.
 * Each is answered when the replicas of this shard know it, too; inside of a transaction, at
 * once. */
#include "base/like.h"
#include "node/clients/quiesce.h"
#include "node/clients/transaction.h"
#include "node/commands/command.h"
#include "node/commands/command_cluster.h"
#include "node/moves/keys/move_missed.h"
#include "node/moves/ranges/ranges.h"

#define TIMEOUT_MAX_MS INT64_C(86400000)
#define ERROR_OLD_KEYS "TRYAGAIN This node has yet to delete old keys of the slot"
#define ERROR_MEMBER_KEYS                                                                      \
    "TRYAGAIN A member may have old keys of the slot: wait until it has caught up and its "    \
    "disk works, or stop it and run CLUSTER FORGET"
#define ERROR_FAILED_LOG                                                                       \
    "TRYAGAIN The disk of this node has failed, and may have old keys of the slot"
#define ERROR_FAILED_TARGET "TRYAGAIN Target node has failed, and may have old keys of the slot"
#define ERROR_TARGET_KEYS                                                                      \
    "TRYAGAIN The target has not confirmed that its shard has no old keys of the slot. If "    \
    "one of its replicas is away, bring it back or run CLUSTER FORGET"
#define ERROR_STRANDED                                                                         \
    "ERR This node has imported keys of the slot, and their source no longer owns it. "        \
    "The new owner fetches them in a moment. If it does not, delete after ASKING those that "  \
    "clients have written since, then run redis-cli --cluster fix."
#define ERROR_LEFT_OVER                                                                        \
    "ERR This node has old keys of the slot, which clients may have deleted since. To use "    \
    "them: orrery rebalance --take-back --allow stray-keys, or IMPORTING <node-id> STRAYS"

/* The number of words before `TIMEOUT ms`, or of all words. */
static size_t
count_action(const OrrCommandContext *context)
{
    size_t at = orr_word_is(context->args[3], "stable") ? 4 : 5;

    return at < context->arg_count && context->arg_count <= at + 2 &&
                   orr_word_is(context->args[at], "timeout")
               ? at
               : context->arg_count;
}

/* Returns an error, or NULL. 0: no timeout is given. */
static const char *
read_timeout(const OrrCommandContext *context, int64_t *timeout_ms)
{
    size_t at = count_action(context);

    *timeout_ms = 0;
    if (at + 1 >= context->arg_count) {
        return at == context->arg_count ? NULL : "ERR Missing timeout value";
    }
    if (!orr_parse_integer(context->args[at + 1], timeout_ms)) {
        return "ERR timeout is not an integer or out of range";
    }
    return *timeout_ms < 0 ? "ERR timeout is negative" : NULL;
}

static void
wait_for(OrrCommandContext *context, uint16_t slot, uint64_t number)
{
    OrrNode *node = orr_command_node(context);
    OrrClient *client = orr_command_client(context);
    GArray *waits = node->moves->waits;
    int64_t timeout_ms;

    if ((number > 0 && orr_open_is_known(node, ORR_MATES_ELECTABLE, number)) ||
        orr_transaction_is_running(client)) {
        orr_reply_ok(context->reply);
        return;
    }
    orr_open_wait(node, (OrrReceipt){orr_client_answer_later, client->id}, slot, number);
    if (read_timeout(context, &timeout_ms) == NULL && timeout_ms > 0) {
        g_array_index(waits, OrrOpenWait, waits->len - 1).until =
            node->now.mono_ns + MIN(timeout_ms, TIMEOUT_MAX_MS) * ORR_NS_PER_MS;
    }
    orr_client_wait(node, client, ORR_CLIENT_WAITS_FOR_PEER, ORR_NEVER);
}

static void
on_opened(OrrNode *node, uint64_t client, const OrrMapChange *change, const char *error)
{
    const OrrOpenSlot *open =
        error == NULL ? orr_open_find(node->moves, change->claims[0].range.first) : NULL;

    if (open != NULL) {
        orr_open_wait(node, (OrrReceipt){orr_client_answer_later, client}, open->slot,
                      open->number);
    } else {
        orr_client_answer_later(node, client, error != NULL ? error : ORR_ERROR_MAP_REFUSED);
    }
}

static void
propose_open(OrrCommandContext *context, uint16_t slot, const OrrId *peer, bool imports)
{
    OrrNode *node = orr_command_node(context);
    OrrSlotsRecord claim;
    OrrMapChange change = orr_open_change(node, ORR_MAP_MOVE_OPEN, slot, peer, imports, &claim);

    if (orr_cluster_propose(context, &change, on_opened)) {
        wait_for(context, slot, orr_open_find(node->moves, slot)->number);
    }
}

/* The change that closes the slot's move, if it has one. It borrows `claim`. */
static OrrMapChange
closing(const OrrNode *node, uint16_t slot, OrrSlotsRecord *claim)
{
    const OrrOpenSlot *open = orr_open_find(node->moves, slot);

    return orr_open_change(node, ORR_MAP_MOVE_ABORT, slot,
                           open != NULL ? &open->peer : &ORR_ID_NONE,
                           open != NULL && open->state != ORR_OPEN_MIGRATING, claim);
}

/* Begins the rollback of a move of this node's slot. False: there is none. */
static bool
roll_back(OrrNode *node, uint16_t slot)
{
    OrrOpenSlot *open = orr_open_find(node->moves, slot);

    if (open == NULL || open->state != ORR_OPEN_MIGRATING || !orr_node_owns(node, slot)) {
        return false;
    }
    open->unfit_limit = 0; /* The key that did not fit may be gone. */
    orr_back_begin(node, open, node->out);
    return true;
}

/* True if the slot must first return from another target; the command is then taken care of. */
static bool
awaits_rollback(OrrCommandContext *context, uint16_t slot, const OrrId *target)
{
    OrrNode *node = orr_command_node(context);
    OrrClient *client = orr_command_client(context);
    const OrrOpenSlot *open = orr_open_find(node->moves, slot);
    bool is_unknown = orr_missed_holds_up(node, target, slot);

    if ((open == NULL || orr_id_equal(&open->peer, target) || !roll_back(node, slot)) &&
        !orr_abandoned_is_outdated(node->moves, slot, target) && !is_unknown) {
        return false;
    }
    if (!orr_client_park(node, client)) {
        orr_reply_error(context->reply,
                        is_unknown
                            ? "TRYAGAIN A shard has yet to say whether it has keys of the "
                              "slot; see orrery_moves_waiting in INFO"
                            : "TRYAGAIN An earlier move of the slot is being rolled back");
    }
    return true;
}

/* A client may still follow an ASK from before a rollback, for a key that the source has now.
 * So the command waits before it opens the slot again. */
static bool
awaits_late_clients(OrrCommandContext *context, uint16_t slot)
{
    OrrNode *node = orr_command_node(context);
    OrrClient *client = orr_command_client(context);

    return orr_open_find(node->moves, slot) == NULL &&
           orr_node_has_returned(node, slot, ORR_WHOLE_SLOT) && orr_client_park(node, client);
}

/* NODE needs no new owner, and only closes the move. */
static void
leave_owner(OrrCommandContext *context, uint16_t slot)
{
    OrrNode *node = orr_command_node(context);
    OrrSlotsRecord claim;
    OrrMapChange change = closing(node, slot, &claim);

    if (roll_back(node, slot)) {
        wait_for(context, slot, 0);
    } else if (orr_open_find(node->moves, slot) != NULL) {
        orr_cluster_change(context, &change);
    } else {
        orr_reply_ok(context->reply);
    }
}

/* A primary deletes the keys of a lost slot only while it serves. An import would keep them. */
static bool
has_old_keys(const OrrNode *node, uint16_t slot)
{
    return !orr_node_leads(node) && orr_node_is_foreign(node, slot) &&
           orr_keyspace_count_slot(node->keyspace, slot) > 0;
}

/* An import would take the keys that DELSLOTS has left for moved ones, and never list them. */
static bool
has_keys_given_up(const OrrNode *node, uint16_t slot)
{
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, slot);

    return orr_id_is_none(&view.shard) && node->transit.of_slot(node, slot) == 0 &&
           orr_keyspace_count_slot(node->keyspace, slot) > 0;
}

/* A replica that heard of the import first would take its old keys for imported ones. */
static bool
awaits_drops(OrrCommandContext *context, uint16_t slot)
{
    OrrNode *node = orr_command_node(context);

    if (orr_missed_has_safe_drops(node) && !orr_missed_has_exported_copy(node, slot)) {
        return false;
    }
    if (!orr_quiesce_park(node, orr_command_client(context))) {
        orr_reply_error(
            context->reply,
            "TRYAGAIN The disk or a replica of this node still has old keys of a lost slot");
    }
    return true;
}

/* Under lww any member may have keys of another shard's slot, and would serve them. */
static bool
awaits_members(OrrCommandContext *context, OrrSlotRange range)
{
    OrrNode *node = orr_command_node(context);
    OrrClient *client = orr_command_client(context);

    if (node->era.kind->has_no_strays == NULL ||
        node->era.kind->has_no_strays(node, range, orr_client_parked_at(node, client))) {
        return false;
    }
    if (!orr_quiesce_park(node, client)) {
        orr_reply_error(context->reply,
                        node->data.disk_failed ? ERROR_FAILED_LOG : ERROR_MEMBER_KEYS);
    }
    return true;
}

bool
orr_cluster_awaits_old_keys(OrrCommandContext *context, OrrSlotRange range)
{
    OrrNode *node = orr_command_node(context);
    bool has_foreign = false;

    for (uint16_t slot = range.first; slot <= range.last; slot++) {
        if (has_old_keys(node, slot) || orr_ranges_reserve(node, slot)) {
            orr_reply_error(context->reply, ERROR_OLD_KEYS);
            return true;
        }
        if ((orr_node_is_foreign(node, slot) || orr_ranges_of_slot(node, slot) != NULL) &&
            awaits_drops(context, slot)) {
            return true;
        }
        has_foreign |= orr_node_is_foreign(node, slot);
    }
    return has_foreign && awaits_members(context, range);
}

/* A failed node accepts no offer, so a new move would only send clients to it. */
static bool
is_failed_target(const OrrNode *node, uint16_t slot, const OrrMember *target)
{
    return target->state == ORR_MEMBER_FAILED && orr_open_find(node->moves, slot) == NULL &&
           !orr_abandoned_has(node->moves, slot, &target->shard->id) &&
           (!orr_node_may_lose_data(node) || target->probe.keeps_data) &&
           !orr_imitates(&node->config.settings);
}

/* True if the target has yet to accept the slot; the command is then taken care of. */
static bool
awaits_target(OrrCommandContext *context, uint16_t slot, const OrrMember *target)
{
    OrrNode *node = orr_command_node(context);

    /* The target's consent may be older than the copies that it has yet to drop or return. */
    if (!orr_dead_lists_slot(node, &target->shard->id, slot) &&
        !(target->state == ORR_MEMBER_FAILED &&
          orr_abandoned_has(node->moves, slot, &target->shard->id)) &&
        orr_offer_slot(node, slot, target)) {
        return false;
    }
    if (target->state == ORR_MEMBER_FAILED) {
        orr_reply_error(context->reply, ERROR_FAILED_TARGET);
    } else if (!orr_quiesce_park(node, orr_command_client(context))) {
        orr_reply_error(context->reply, ERROR_TARGET_KEYS);
    }
    return true;
}

/* Clients find these keys only while the slot is open. */
static bool
has_imported_keys(const OrrNode *node, uint16_t slot)
{
    const OrrOpenSlot *open = orr_open_find(node->moves, slot);

    return open != NULL && open->state != ORR_OPEN_MIGRATING && !orr_node_may_lose_data(node) &&
           orr_keyspace_count_slot(node->keyspace, slot) > 0;
}

/* Only the source of an import asks for its keys, and only while it owns the slot. */
static bool
would_strand_keys(const OrrNode *node, uint16_t slot)
{
    return has_imported_keys(node, slot) && !orr_node_owns(node, slot) &&
           !orr_slotmap_owns(node->context.slotmap, slot,
                             &orr_open_find(node->moves, slot)->peer);
}

static bool
takes_strays(const OrrCommandContext *context)
{
    return context->arg_count == 6 && orr_word_is(context->args[5], "strays");
}

static void
open_slot(OrrCommandContext *context, uint16_t slot, OrrOpenState state, OrrBytes peer)
{
    OrrNode *node = orr_command_node(context);
    const OrrShard *own = orr_node_self(node)->shard;
    bool owned = orr_slotmap_owns(node->context.slotmap, slot, &own->id);
    OrrMember *member = NULL;
    char absent[ORR_ID_HEX_SIZE + 1];
    char text[sizeof "ERR " ORR_MATE_ABSENT + ORR_ID_HEX_SIZE];

    if (owned == (state == ORR_OPEN_MIGRATING)) {
        member = orr_cluster_find_node(context, peer);
        if (member == NULL) {
            orr_reply_error_about(context->reply, "ERR I don't know about node ", peer, "");
            return;
        }
    }
    if (member == NULL && owned && !orr_node_leads(node)) {
        /* A tool takes "already the owner" as the end of its move. */
        orr_reply_error(context->reply,
                        "TRYAGAIN This node does not serve, so it may have lost the slot");
    } else if (member == NULL) {
        g_snprintf(text, sizeof text,
                   owned ? "ERR I'm already the owner of hash slot %u"
                         : "ERR I'm not the owner of hash slot %u",
                   slot);
        orr_reply_error(context->reply, text);
    } else if (member == orr_node_self(node)) {
        orr_reply_error(context->reply, "ERR Target node is myself");
    } else if (member->shard == own || !orr_member_is_primary(member)) {
        orr_reply_error(context->reply, "ERR Target node is not a master of another shard");
    } else if (owned && is_failed_target(node, slot, member)) {
        orr_reply_error(context->reply, ERROR_FAILED_TARGET);
    } else if (has_old_keys(node, slot)) {
        orr_reply_error(context->reply, ERROR_OLD_KEYS);
    } else if (would_strand_keys(node, slot) && !takes_strays(context) &&
               !orr_imitates(&node->config.settings) &&
               !orr_id_equal(&orr_open_find(node->moves, slot)->peer, &member->shard->id)) {
        orr_reply_error(context->reply, ERROR_STRANDED);
    } else if (orr_node_has_left_over(node, slot) && !takes_strays(context)) {
        orr_reply_error(context->reply, ERROR_LEFT_OVER);
    } else if (has_keys_given_up(node, slot)) {
        orr_reply_error(context->reply,
                        "ERR The slot has no owner, and this node still has its "
                        "keys: send CLUSTER ADDSLOTS here instead");
    } else if (orr_mates_find_absent(node, absent)) {
        g_snprintf(text, sizeof text, "ERR " ORR_MATE_ABSENT, absent);
        orr_reply_error(context->reply, text);
    } else if (!(owned ? orr_client_waits_for_rivals(node, context, slot) ||
                             awaits_rollback(context, slot, &member->shard->id)
                       : awaits_drops(context, slot) || awaits_late_clients(context, slot))) {
        orr_cluster_trace_admin(context);
        orr_slot_set_put(&node->moves->asked_unopened, slot, false);
        if (owned) {
            (void)orr_offer_slot(node, slot, member); /* SETSLOT NODE then need not wait. */
        }
        propose_open(context, slot, &member->shard->id, state == ORR_OPEN_IMPORTING);
    }
}

/* True if the replicas have yet to hear that the slot leaves; the command is then taken care
 * of. */
static bool
awaits_replicas(OrrCommandContext *context, uint16_t slot, const OrrId *target)
{
    OrrNode *node = orr_command_node(context);
    OrrClient *client = orr_command_client(context);
    char absent[ORR_ID_HEX_SIZE + 1];

    if (orr_take_prepare_gift(node, slot, target)) {
        return false;
    }
    if (orr_mates_find_absent(node, absent)) {
        g_autofree char *text = g_strdup_printf("ERR " ORR_MATE_ABSENT, absent);

        orr_reply_error(context->reply, text);
    } else if (orr_transaction_is_running(client)) {
        orr_reply_error(context->reply,
                        "TRYAGAIN The replicas must first hear that the slot leaves, and a "
                        "transaction cannot wait. Repeat the command.");
    } else if (!orr_client_park(node, client)) {
        orr_reply_error(context->reply, orr_open_why_unknown(node));
    }
    return true;
}

/* An owner gives a slot away that is empty; a shard that knows nothing of it hears of it. */
static void
give_slot(OrrCommandContext *context, uint16_t slot, const OrrMember *to)
{
    OrrNode *node = orr_command_node(context);
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, slot);
    OrrSlotsRecord claim;
    OrrMapChange change =
        orr_open_change(node, ORR_MAP_MOVE_COMMIT, slot, &to->shard->id, false, &claim);

    if (!orr_id_equal(&view.shard, &orr_node_self(node)->shard->id)) {
        if (would_strand_keys(node, slot)) {
            orr_reply_error(context->reply, ERROR_STRANDED);
        } else if (has_imported_keys(node, slot)) {
            orr_reply_error(context->reply,
                            "ERR This node has imported keys of the slot. "
                            "Finish that move, or send SETSLOT STABLE to its source.");
        } else {
            leave_owner(context, slot); /* the owner's claim is heard, or has been */
        }
        return;
    }
    if (orr_node_awaits_accord(node, slot)) {
        orr_reply_error(context->reply, "ERR The slot is just changing hands; try again");
        return;
    }
    if (orr_client_waits_for_rivals(node, context, slot) ||
        awaits_rollback(context, slot, &to->shard->id)) {
        return;
    }
    if (orr_keyspace_count_slot(context->keyspace, slot) > 0) {
        orr_reply_error(context->reply, "ERR Can't assign hashslot to a different node while I "
                                        "still hold keys for this hash slot.");
        return;
    }
    if (orr_cluster_may_lack_keys(context) || awaits_target(context, slot, to) ||
        awaits_replicas(context, slot, &to->shard->id)) {
        return;
    }
    orr_cluster_trace_admin(context);
    change.flags = ORR_MAP_NEW_EPOCH;
    if (orr_cluster_propose(context, &change, NULL)) {
        leave_owner(context, slot); /* after a later decision, orr_take_settle() closes it */
    }
}

static void
take_slot(OrrCommandContext *context, uint16_t slot)
{
    OrrNode *node = orr_command_node(context);
    OrrStatus status;

    orr_cluster_trace_admin(context);
    status = orr_node_take_slot(node, slot, node->out);
    if (status == ORR_OK) {
        orr_reply_ok(context->reply);
    } else if (status == ORR_AGAIN) {
        wait_for(context, slot, 0);
    } else {
        orr_reply_error(context->reply, ORR_ERROR_MAP_REFUSED);
    }
}

static void
set_owner(OrrCommandContext *context, uint16_t slot, OrrBytes owner)
{
    OrrNode *node = orr_command_node(context);
    const OrrShard *own = orr_node_self(node)->shard;
    OrrMember *member = orr_cluster_parse_node(context, owner);

    if (member == NULL) {
        return;
    }
    if (!orr_member_is_primary(member)) {
        orr_reply_error(context->reply, "ERR Target node is not a master");
    } else if (member->shard != own) {
        give_slot(context, slot, member);
    } else if (orr_node_awaits_accord(node, slot)) {
        wait_for(context, slot, 0);
    } else if (orr_slotmap_owns(node->context.slotmap, slot, &own->id)) {
        leave_owner(context, slot);
    } else if (orr_node_has_left_over(node, slot)) {
        orr_reply_error(context->reply, ERROR_LEFT_OVER);
    } else if (!orr_cluster_awaits_old_keys(context, (OrrSlotRange){slot, slot})) {
        take_slot(context, slot);
    }
}

static void
close_slot(OrrCommandContext *context, uint16_t slot)
{
    OrrSlotsRecord claim;
    OrrMapChange change = closing(orr_command_node(context), slot, &claim);

    /* In a transaction, `redis-cli --cluster fix` has just asked for the slot. */
    if (would_strand_keys(orr_command_node(context), slot) &&
        !orr_transaction_is_running(orr_command_client(context))) {
        orr_reply_error(context->reply, ERROR_STRANDED);
        return;
    }
    change.flags = ORR_MAP_CALLED_OFF;
    orr_cluster_trace_admin(context);
    if (roll_back(orr_command_node(context), slot)) {
        wait_for(context, slot, 0);
    } else {
        orr_cluster_change(context, &change);
    }
}

static bool
would_open(OrrBytes word)
{
    return orr_word_is(word, "migrating") || orr_word_is(word, "importing");
}

/* If the other shard of a move of ranges has failed, an operator may decide the owner. The slot
 * must not open, because the end of that move hides and deletes its keys. */
static bool
is_held_by_range(const OrrNode *node, uint16_t slot, OrrBytes word)
{
    return would_open(word) ? orr_ranges_of_slot(node, slot) != NULL
                            : orr_ranges_reserve(node, slot);
}

/* NODE moves nothing if no living shard owns the slot. */
static bool
would_move(const OrrNode *node, uint16_t slot, OrrBytes word)
{
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, slot);

    if (orr_word_is(word, "node")) {
        return !orr_id_is_none(&view.shard) && !orr_node_shard_is_dead(node, &view.shard);
    }
    return would_open(word);
}

void
orr_cluster_setslot(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    OrrBytes word = context->args[3];
    int64_t timeout_ms;
    const char *error = read_timeout(context, &timeout_ms);
    uint16_t slot;

    if (!orr_cluster_parse_slot(context, context->args[2], &slot)) {
        return;
    }
    /* The target may have seen the commit before this node, and answered the tool. */
    if (orr_map_holds(node, (OrrSlotRange){slot, slot}) &&
        orr_client_park(node, orr_command_client(context))) {
        return;
    }
    if (!orr_node_is_primary(node)) {
        orr_reply_error(context->reply, "ERR Please use SETSLOT only with masters.");
    } else if (error != NULL) {
        orr_reply_error(context->reply, error);
    } else if (node->era.kind->moves_error != NULL && would_move(node, slot, word)) {
        orr_reply_error(context->reply, node->era.kind->moves_error);
    } else if (node->era.change != NULL && node->era.change->is_pending(node) &&
               would_move(node, slot, word)) {
        orr_reply_error(context->reply, "TRYAGAIN The shard is changing to replication lww");
    } else if (is_held_by_range(node, slot, word)) {
        orr_reply_error(context->reply, orr_ranges_of_slot(node, slot)->imports
                                            ? "ERR Slot import in progress."
                                            : "ERR Slot export in progress.");
    } else if (orr_node_awaits_accord(node, slot) && !orr_word_is(word, "node")) {
        orr_reply_error(context->reply, "ERR The slot is just changing hands; try again");
    } else if (orr_cluster_may_lack_owners(node) && orr_word_is(word, "node")) {
        orr_reply_error(context->reply,
                        "TRYAGAIN The slot may have an owner: this node has just "
                        "started, and has not heard from the others");
    } else if (orr_word_is(word, "stable") && count_action(context) == 4) {
        close_slot(context, slot);
    } else if (orr_word_is(word, "migrating") && count_action(context) == 5) {
        open_slot(context, slot, ORR_OPEN_MIGRATING, context->args[4]);
    } else if (orr_word_is(word, "importing") &&
               (count_action(context) == 5 || takes_strays(context))) {
        open_slot(context, slot, ORR_OPEN_IMPORTING, context->args[4]);
    } else if (orr_word_is(word, "node") && count_action(context) == 5) {
        set_owner(context, slot, context->args[4]);
    } else {
        orr_reply_error(context->reply, "ERR Invalid CLUSTER SETSLOT action or number of "
                                        "arguments. Try CLUSTER HELP");
    }
}
