/* range_take.c - the target of a move once the source may have decided: it learns the outcome,
 * and then serves its copy or deletes it. */
#include "node/epoch_vote/outcome.h"

/* The source deletes its keys after this message, so this shard's slots go to disk first. */
static void
tell_done(OrrNode *node, const OrrId *shard, const OrrId *name)
{
    g_autoptr(GByteArray) body = orr_range_body(name);
    OrrEffects *stored;

    orr_persist_slots(node->persist, node->context.slotmap, orr_range_own_shard(node));
    stored = orr_persist_commit(node->persist, node->now, NULL, NULL, 0, node->out);
    orr_range_send(node, shard, ORR_MESSAGE_RANGE_DONE, (OrrMove){.flags = ORR_RANGE_ON_DISK},
                   body, stored);
}

static void
note_outcome(OrrNode *node, OrrRangeMove *move, uint64_t epoch)
{
    uint32_t given = orr_range_count_owned(node, move, orr_range_own_shard(node), 0);

    if (move->in.given_in != epoch || move->in.given != given) {
        move->in.given_in = epoch;
        move->in.given = given;
        move->accord_at = 0;
        move->agreed = false;
    }
}

/* True if this node knows a newer claim by which the other of the two shards owns a slot. The
 * source will hear of it, and tell another outcome. */
static bool
knows_better(const OrrNode *node, const OrrSlotsRecord *told, const OrrId *source)
{
    const OrrId *own = orr_range_own_shard(node);
    const OrrId *other = orr_id_equal(&told->shard, own) ? source : own;
    uint32_t cursor = told->range.first;
    OrrSlotsRecord known;

    while (orr_slotmap_next(node->context.slotmap, &cursor, told->range.last, &known) ==
           ORR_OK) {
        if (known.version >= told->version && orr_id_equal(&known.shard, other)) {
            return true;
        }
    }
    return false;
}

void
orr_range_on_outcome(OrrNode *node, OrrRangeMessage *message)
{
    const OrrId *source = &message->peer->shard->id;
    OrrRangeMove *move = message->move;
    g_autoptr(GArray) owners = orr_range_take_owners(node, &message->body);
    OrrSlotsRecord *claims = owners != NULL ? (void *)owners->data : NULL;
    size_t given = 0;

    if (owners == NULL || (move != NULL && move->view.state == ORR_RANGE_CLEANING)) {
        return;
    }
    if (move != NULL && move->view.state < ORR_RANGE_PAUSED) {
        orr_range_fail(node, move, ORR_RANGE_SOURCE_GONE,
                       "The source has restarted or failed over");
        return;
    }
    for (guint i = 0; i < owners->len; i++) {
        if (knows_better(node, &claims[i], source)) {
            return;
        }
        if (move != NULL && orr_id_equal(&claims[i].shard, orr_range_own_shard(node))) {
            claims[given++] = claims[i];
        } else {
            orr_map_hear_claim(node, &claims[i], ORR_MAP_HEARD, node->out);
        }
    }
    if (move != NULL) {
        orr_range_enter(node, move, ORR_RANGE_HANDING_OVER);
        orr_map_hear_given(node, claims, given, node->out);
        note_outcome(node, move, message->head->epoch);
    } else if (orr_node_leads(node)) {
        tell_done(node, source, &message->name);
    }
}

/* With a lease this node knows every claim on which its shard has served. */
void
orr_range_on_query(OrrNode *node, OrrRangeMessage *message)
{
    g_autoptr(GArray) slots = orr_range_take_slots(&message->body);
    g_autoptr(GByteArray) body = orr_range_body(&message->name);

    if (slots != NULL && orr_node_leads(node)) {
        orr_range_put_owners(body, node, slots);
        orr_range_send(node, &message->peer->shard->id, ORR_MESSAGE_RANGE_OWNERS, (OrrMove){0},
                       body, node->out);
    }
}

static void
conclude(OrrNode *node, OrrRangeMove *move)
{
    if (move->in.given == move->view.slot_count) {
        orr_range_forget_failure(move);
        orr_range_tell(node, move, ORR_MESSAGE_RANGE_DONE, (OrrMove){0}, false);
    } else if (move->inherited) {
        orr_range_fail(node, move, ORR_RANGE_TARGET_GONE,
                       "The target has restarted or failed over");
    } else {
        orr_range_fail(node, move, ORR_RANGE_SOURCE_GONE, "The source has kept the slots");
    }
    orr_range_clean(node, move, false);
    if (move->in.given > 0) {
        tell_done(node, &move->shard, &move->view.name);
    }
}

/* The slots of a cache also change hands without their keys. The copy is then out of date. */
static void
drop_stale_copy(OrrNode *node, const OrrRangeMove *move)
{
    if ((orr_node_may_lose_data(node) &&
         orr_range_count_owned(node, move, orr_range_own_shard(node), move->version + 1) > 0) ||
        (move->inherited && ORR_PLANTED(&node->config.settings, STAGED_DROPPED))) {
        orr_range_delete(node, move, true);
    }
}

/* False: the outcome is not known, or is that of a primary that has been replaced. */
static bool
has_outcome(OrrNode *node, OrrRangeMove *move)
{
    const OrrShard *source = orr_members_shard(node->context.members, &move->shard);
    uint64_t epoch = MAX(source != NULL ? source->epoch : 0, move->epoch);

    if (move->in.given_in >= epoch &&
        move->in.given == orr_range_count_owned(node, move, orr_range_own_shard(node), 0)) {
        return true;
    }
    if (orr_range_peer_is_lost(node, move) &&
        orr_range_count_owned(node, move, &move->shard, 0) == 0) {
        note_outcome(node, move, epoch);
        return true;
    }
    note_outcome(node, move, 0);
    return false;
}

void
orr_range_take_settle(OrrNode *node, OrrRangeMove *move)
{
    bool naive = ORR_PLANTED(&node->config.settings, RANGE_UNBOUND) ||
                 ORR_PLANTED(&node->config.settings, GIVEN_UNTOLD);

    if (move->proposing || !node->role.ready) {
        return;
    }
    if (!has_outcome(node, move)) {
        if (orr_range_is_time(node, move)) {
            orr_range_tell(node, move, ORR_MESSAGE_RANGE_ASK,
                           (OrrMove){.version = move->version, .number = move->epoch}, true);
        }
        return;
    }
    if (move->in.given_in > move->epoch &&
        (!orr_node_leads(node) ||
         orr_range_propose(node, move, orr_range_own_shard(node),
                           orr_range_ballot(move, move->in.given_in), 0) != ORR_OK)) {
        return;
    }
    if ((move->in.given == 0 || naive || orr_range_is_agreed(node, move)) &&
        orr_node_leads(node)) {
        drop_stale_copy(node, move);
        conclude(node, move);
    }
}
