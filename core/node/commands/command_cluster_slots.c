/* command_cluster_slots.c - CLUSTER ADDSLOTS, DELSLOTS, SETSLOT, ...: who owns slots, and what
 * is in them. */
#include "base/like.h"
#include "election/kinds.h"
#include "node/clients/bytes_key.h"
#include "node/clients/quiesce.h"
#include "node/clients/transaction.h"
#include "node/cluster/apply.h"
#include "node/commands/command_cluster.h"
#include "node/data/copies.h"
#include "node/moves/keys/move_missed.h"

#define ERROR_NOT_STORED                                                                       \
    "MISCONF The slots are added, but the disk takes no writes, so a restart may undo that"

static void
answer_client(OrrNode *node, uint64_t client, const OrrMapChange *change, const char *error)
{
    (void)change;
    orr_client_answer_later(node, client, error);
}

bool
orr_cluster_propose(OrrCommandContext *context, const OrrMapChange *change, OrrMapDone *later)
{
    OrrNode *node = orr_command_node(context);
    OrrClient *client = orr_command_client(context);
    bool can_wait = !orr_transaction_is_running(client);
    OrrMapReceipt receipt = {later != NULL ? later : answer_client, client->id, false};
    OrrMapResult result =
        orr_map_propose(node, change, can_wait ? receipt : ORR_NO_MAP_RECEIPT, node->out);

    if (result.status == ORR_REFUSED) {
        orr_reply_error(context->reply, result.error);
    } else if (result.status == ORR_AGAIN && can_wait) {
        orr_client_wait(node, client, ORR_CLIENT_WAITS_FOR_PEER, ORR_NEVER);
    } else if (result.status == ORR_AGAIN) {
        orr_reply_error(
            context->reply,
            "ERR The change is proposed, but a transaction cannot wait for the decision");
    }
    return result.status == ORR_OK;
}

void
orr_cluster_change(OrrCommandContext *context, const OrrMapChange *change)
{
    if (orr_cluster_propose(context, change, NULL)) {
        orr_reply_ok(context->reply);
    }
}

/* Slots that a command has named so far. */
typedef struct Named {
    uint8_t bits[ORR_SLOT_COUNT / 8];
} Named;

static bool
is_of_forgotten_shard(const OrrNode *node, const OrrSlotView *view)
{
    const OrrShard *shard = orr_members_shard(node->context.members, &view->shard);

    for (const OrrMember *mate = shard != NULL ? shard->mates : NULL; mate != NULL;
         mate = mate->next_mate) {
        if (orr_member_counts(mate)) {
            return false;
        }
    }
    return !orr_id_is_none(&view->shard);
}

/* A node that is a seed itself may be the first of its cluster. After CLUSTER RESET a node does
 * not look for its seeds. */
static bool
only_joins(const OrrNode *node)
{
    return node->config.seed_count > 0 && node->meets.count > 0 &&
           !orr_node_is_seed(node, &node->config.address);
}

static bool
is_new_and_empty(const OrrNode *node)
{
    return node->saved.voters == 0 && orr_node_self(node)->shard->slot_count == 0;
}

/* A new process presumes that all voters answer, and its disk may lack their last claims. */
static bool
presumes_majority(const OrrNode *node)
{
    return node->context.rebooted && !orr_imitates(&node->config.settings) &&
           node->now.mono_ns - node->context.boot_ns < node->config.settings.node_timeout_ns;
}

/* The slot map of a seed or of a known member is on the way. */
static bool
is_learning_owners(const OrrNode *node)
{
    return ((is_new_and_empty(node) && orr_node_has_other_seeds(node)) ||
            presumes_majority(node)) &&
           !orr_node_is_alone(node) && !orr_detector_synced(node->detector);
}

bool
orr_cluster_may_lack_owners(const OrrNode *node)
{
    return orr_node_knows_minority(node) || orr_node_has_lost_map(node) ||
           is_learning_owners(node) ||
           (is_new_and_empty(node) && only_joins(node) && orr_node_knows_only_spares(node));
}

/* One slot of a command that adds or deletes; false: it may not, and the client is told. */
static bool
slot_fits(OrrCommandContext *context, uint32_t slot, bool must_be_owned, Named *named)
{
    const OrrNode *node = orr_command_node(context);
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, (uint16_t)slot);
    unsigned bit = 1u << slot % 8;
    const char *why = NULL;
    char text[128];

    if (!must_be_owned && is_of_forgotten_shard(node, &view)) {
        why = "ERR Slot %u is already busy: its owner is forgotten, so send CLUSTER DELSLOTS "
              "first";
    } else if (orr_id_is_none(&view.shard) == must_be_owned) {
        why =
            must_be_owned ? "ERR Slot %u is already unassigned" : "ERR Slot %u is already busy";
    } else if (!must_be_owned && orr_cluster_may_lack_owners(node)) {
        why = "TRYAGAIN Slot %u may have an owner: this node has just started, and has not "
              "heard from the others";
    } else if (!must_be_owned && !orr_node_is_primary(node)) {
        why = "ERR Slot %u cannot be added at a replica: send the command to its primary";
    } else if ((named->bits[slot / 8] & bit) != 0) {
        why = "ERR Slot %u specified multiple times";
    }
    named->bits[slot / 8] |= (uint8_t)bit;
    if (why != NULL) {
        const char *number = strstr(why, "%u");

        g_snprintf(text, sizeof text, "%.*s%u%s", (int)(number - why), why, slot, number + 2);
        orr_reply_error(context->reply, text);
    }
    return why == NULL;
}

/* The slot in word `word`, or the range that begins there. */
static bool
parse_range(OrrCommandContext *context, size_t word, bool pairs, uint16_t *first,
            uint16_t *last)
{
    char text[96];

    if (!orr_cluster_parse_slot(context, context->args[word], first) ||
        !orr_cluster_parse_slot(context, context->args[word + (pairs ? 1 : 0)], last)) {
        return false;
    }
    if (*first > *last) {
        g_snprintf(text, sizeof text,
                   "ERR start slot number %u is greater than end slot number %u", *first,
                   *last);
        orr_reply_error(context->reply, text);
        return false;
    }
    return true;
}

static bool
all_fit(OrrCommandContext *context, bool pairs, bool must_be_owned)
{
    Named named = {{0}};

    for (size_t i = 2; i < context->arg_count; i += pairs ? 2 : 1) {
        uint16_t first;
        uint16_t last;

        if (!parse_range(context, i, pairs, &first, &last)) {
            return false;
        }
        for (uint32_t slot = first; slot <= last; slot++) {
            if (!slot_fits(context, slot, must_be_owned, &named)) {
                return false;
            }
        }
    }
    return true;
}

/* Words from 2 on are slots, or pairs of first and last: all are checked before the first is
 * changed. Slots in a row are one range: redis-cli names 5,461 of them, one by one. */
static bool
for_each_range(OrrCommandContext *context, bool pairs, bool must_be_owned,
               void (*use)(const OrrNode *node, OrrSlotRange range, GArray *claims),
               GArray *claims)
{
    OrrNode *node = orr_command_node(context);
    size_t step = pairs ? 2 : 1;
    uint16_t end;

    if (!all_fit(context, pairs, must_be_owned)) {
        return false;
    }
    for (size_t i = 2; i < context->arg_count; i += step) {
        uint16_t first;
        uint16_t last;
        uint16_t next;

        (void)parse_range(context, i, pairs, &first, &last);
        while (i + step < context->arg_count &&
               parse_range(context, i + step, pairs, &next, &end) && next == last + 1) {
            last = end;
            i += step;
        }
        use(node, (OrrSlotRange){first, last}, claims);
    }
    return true;
}

static void
add_range(const OrrNode *node, OrrSlotRange range, GArray *claims)
{
    OrrSlotsRecord claim = {orr_node_self(node)->shard->id, node->context.current_epoch, range};

    g_array_append_val(claims, claim);
}

/* Nobody but its owner gives a slot up, or anybody when nobody of the owner's shard is left. */
static void
delete_range(const OrrNode *node, OrrSlotRange range, GArray *claims)
{
    uint32_t cursor = range.first;
    OrrSlotsRecord part;
    /* Scripts for Redis send DELSLOTS to all nodes. The Raft log refuses that of a replica. */
    bool frees_own = orr_node_is_primary(node) || node->context.members->voters_named;

    while (orr_slotmap_next(node->context.slotmap, &cursor, range.last, &part) == ORR_OK) {
        if (orr_id_equal(&part.shard, &orr_node_self(node)->shard->id)
                ? frees_own
                : orr_node_shard_is_dead(node, &part.shard)) {
            part.version = node->context.current_epoch;
            part.shard = ORR_ID_NONE;
            g_array_append_val(claims, part);
        }
    }
}

static bool
gives_up_own_slots(const OrrNode *node, const GArray *claims)
{
    for (guint i = 0; i < claims->len; i++) {
        const OrrSlotsRecord *claim = &g_array_index(claims, OrrSlotsRecord, i);

        if (orr_id_is_none(&claim->shard) && orr_node_owns(node, claim->range.first)) {
            return true;
        }
    }
    return false;
}

/* False: a member may still take writes to slots that leave, so the command waits or is
 * refused. */
static bool
reaches_all_writers(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    OrrClient *client = orr_command_client(context);

    if (node->era.kind->reaches_writers == NULL) {
        return true;
    }
    if (!node->era.kind->reaches_writers(node, context->reply)) {
        return false;
    }
    /* A cut may have begun since the last heartbeat. */
    if (orr_copies_probe(node, orr_client_parked_at(node, client))) {
        return true;
    }
    if (!orr_quiesce_park(node, client)) {
        orr_reply_error(
            context->reply,
            "TRYAGAIN A member does not answer, and may still accept writes to these slots");
    }
    return false;
}

/* True if the claims give up a slot whose keys are partly elsewhere; the client is then told. A
 * transaction of `redis-cli --cluster fix` takes the slot again at once. */
static bool
splits_a_move(OrrCommandContext *context, const GArray *claims)
{
    const OrrNode *node = orr_command_node(context);

    for (guint i = 0;
         i < claims->len && !orr_transaction_is_running(orr_command_client(context)); i++) {
        const OrrSlotsRecord *claim = &g_array_index(claims, OrrSlotsRecord, i);

        for (uint32_t slot = claim->range.first;
             slot <= claim->range.last && orr_id_is_none(&claim->shard); slot++) {
            if ((node->transit.of_slot(node, (uint16_t)slot) & ORR_TRANSIT_LEAVES) != 0) {
                g_autofree char *text = g_strdup_printf(
                    "ERR Slot %u is migrating: finish the move, or send SETSLOT STABLE first",
                    slot);

                orr_reply_error(context->reply, text);
                return true;
            }
        }
    }
    return false;
}

/* `redis-cli --cluster fix` deletes one slot, and adds it with the next command of the same
 * transaction. */
static bool
adds_slot_again(OrrCommandContext *context)
{
    const OrrClient *client = orr_command_client(context);

    for (guint i = 1; orr_transaction_is_running(client) && i < client->transaction->queue->len;
         i++) {
        const OrrQueued *queued = g_ptr_array_index(client->transaction->queue, i - 1);
        const OrrQueued *next = g_ptr_array_index(client->transaction->queue, i);

        if (queued->args == context->args) {
            return queued->arg_count == 3 && next->arg_count == 3 &&
                   orr_word_is(next->args[0], "cluster") &&
                   orr_word_is(next->args[1], "addslots") &&
                   orr_bytes_equal(queued->args[2], next->args[2]);
        }
    }
    return false;
}

/* True if the claims give up a slot that this shard has taken from an absent one and served;
 * the client is then told. That owner would keep its outdated keys, and serve them after
 * ADDSLOTS. */
static bool
awaits_old_owner(OrrCommandContext *context, const GArray *claims)
{
    const OrrNode *node = orr_command_node(context);
    char id[ORR_ID_HEX_SIZE + 1];

    if (adds_slot_again(context) || orr_imitates(&node->config.settings)) {
        return false;
    }
    for (guint i = 0; i < claims->len; i++) {
        if (orr_missed_find_old_owner(node, g_array_index(claims, OrrSlotsRecord, i).range,
                                      id)) {
            g_autofree char *text = g_strdup_printf("TRYAGAIN " ORR_SHARD_SILENT, id);

            orr_reply_error(context->reply, text);
            return true;
        }
    }
    return false;
}

static void
on_claims_stored(void *owner, OrrStatus status, uint64_t client, OrrNow now, OrrEffects *out)
{
    (void)now;
    (void)out;
    orr_client_answer_later(owner, client, status == ORR_OK ? NULL : ERROR_NOT_STORED);
}

/* Clients rely on added slots, so OK waits for the disk. A transaction cannot wait. */
static void
answer(OrrCommandContext *context, const GArray *claims)
{
    OrrNode *node = orr_command_node(context);
    OrrClient *client = orr_command_client(context);

    if (claims->len == 0 || orr_id_is_none(&g_array_index(claims, OrrSlotsRecord, 0).shard) ||
        orr_transaction_is_running(client)) {
        orr_reply_ok(context->reply);
        return;
    }
    orr_client_wait(node, client, ORR_CLIENT_WAITS_FOR_PEER, ORR_NEVER);
    (void)orr_persist_commit(node->persist, node->now, on_claims_stored, node, client->id,
                             node->out);
}

static void
propose(OrrCommandContext *context, const GArray *claims)
{
    OrrNode *node = orr_command_node(context);
    OrrMapChange change = orr_map_slots((const void *)claims->data, claims->len, 0);
    bool decided;

    if (gives_up_own_slots(node, claims) &&
        (splits_a_move(context, claims) || awaits_old_owner(context, claims) ||
         !reaches_all_writers(context))) {
        return;
    }
    decided = orr_cluster_propose(context, &change, NULL);
    orr_cluster_trace_admin(context);
    if (decided) { /* the client's next command may run before this step ends */
        orr_node_recount_slots(node);
        orr_node_save_identity(node, node->out);
        answer(context, claims);
    }
}

/* True if the command is refused, or waits. The majority may have given the slots to others,
 * and a claim of this node would take them back, with old keys, when the cut heals. */
static bool
may_have_old_map(OrrCommandContext *context, const GArray *claims)
{
    OrrNode *node = orr_command_node(context);
    OrrClient *client = orr_command_client(context);

    if (node->context.members->voters == 0 || node->election->kind->leases == NULL ||
        node->context.members->voters_named || orr_imitates(&node->config.settings)) {
        return false;
    }
    if (node->slots.majority_since == ORR_NEVER) {
        orr_reply_error(
            context->reply,
            "NOQUORUM No majority of the voters answers this node, so no slot has changed. "
            "If the others are lost for good, see CLUSTER FORGET-LOST.");
        return true;
    }
    if (orr_node_leads(node) || !orr_node_is_primary(node) ||
        !gives_up_own_slots(node, claims)) {
        return false;
    }
    if (!orr_client_park(node, client)) {
        orr_reply_error(context->reply,
                        "TRYAGAIN This node does not serve, so it may have lost the slots");
    }
    return true;
}

static void
change_slots(OrrCommandContext *context, bool pairs, bool add)
{
    g_autoptr(GArray) claims = g_array_new(false, false, sizeof(OrrSlotsRecord));

    if (pairs && context->arg_count % 2 != 0) {
        orr_command_reply_arity(context->reply, context->command);
        return;
    }
    if (add &&
        (is_learning_owners(orr_command_node(context)) ||
         orr_node_awaits_only_survivors(orr_command_node(context))) &&
        orr_quiesce_park(orr_command_node(context), orr_command_client(context))) {
        return;
    }
    if (!for_each_range(context, pairs, !add, add ? add_range : delete_range, claims) ||
        may_have_old_map(context, claims)) {
        return;
    }
    for (guint i = 0; add && i < claims->len; i++) {
        if (orr_cluster_awaits_old_keys(context,
                                        g_array_index(claims, OrrSlotsRecord, i).range)) {
            return;
        }
    }
    propose(context, claims);
}

void
orr_cluster_addslots(OrrCommandContext *context)
{
    change_slots(context, false, true);
}

void
orr_cluster_addslotsrange(OrrCommandContext *context)
{
    change_slots(context, true, true);
}

void
orr_cluster_delslots(OrrCommandContext *context)
{
    change_slots(context, false, false);
}

void
orr_cluster_delslotsrange(OrrCommandContext *context)
{
    change_slots(context, true, false);
}

bool
orr_cluster_may_lack_keys(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    bool is_starting = node->role.fence == ORR_FENCE_BOOTING &&
                       (!orr_node_is_alone(node) || orr_node_has_other_seeds(node));

    if (!orr_node_is_primary(node) || orr_node_self(node)->shard->slot_count == 0 ||
        !(is_starting || orr_node_awaits_data(node))) {
        return false;
    }
    if (!orr_client_park(node, orr_command_client(context))) {
        orr_reply_error(context->reply, "TRYAGAIN A replica may have keys that this primary "
                                        "lacks: see serving_waits_because in INFO replication");
    }
    return true;
}

void
orr_cluster_flushslots(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    const OrrShard *own = orr_node_self(node)->shard;
    uint32_t cursor = 0;
    OrrSlotsRecord part;
    g_autoptr(GArray) claims = g_array_new(false, false, sizeof(OrrSlotsRecord));

    if (orr_keyspace_count(context->keyspace) > 0) {
        orr_reply_error(context->reply, "ERR DB must be empty to perform CLUSTER FLUSHSLOTS.");
        return;
    }
    if (orr_cluster_may_lack_keys(context)) {
        return;
    }
    while (orr_slotmap_next(node->context.slotmap, &cursor, ORR_SLOT_COUNT - 1, &part) ==
           ORR_OK) {
        /* A replica has no slots of its own, and may be empty while its primary is not. */
        if (orr_id_equal(&part.shard, &own->id) && orr_node_is_primary(node)) {
            delete_range(node, part.range, claims);
        }
    }
    propose(context, claims);
}

/* What is in them */

void
orr_cluster_countkeysinslot(OrrCommandContext *context)
{
    int64_t number;
    uint16_t slot;

    if (!orr_integer_arg(context, 2, &number)) {
        return;
    }
    if (number < 0 || number >= (int64_t)ORR_SLOT_COUNT) {
        orr_reply_error(context->reply, "ERR Invalid slot");
        return;
    }
    slot = (uint16_t)number;
    /* what is here of an importing slot still counts as the source's, or redis-cli --cluster
     * fix would take this node for an owner */
    orr_reply_integer(context->reply,
                      orr_slotmap_get(orr_command_node(context)->context.slotmap, slot).state ==
                                  ORR_SLOT_IMPORTING ||
                              orr_keyspace_is_hidden(context->keyspace, slot)
                          ? 0
                          : (int64_t)orr_keyspace_count_slot(context->keyspace, slot));
}

static bool
copy_key(const OrrValue *value, void *keys)
{
    g_ptr_array_add(keys, g_bytes_new(value->key.data, value->key.size));
    return true;
}

/* Deletes key by key, as DEL would, so that subscribers and caches hear of each. Under lww the
 * delete of an expired key would also take its next life, so client_lww.c ends those. */
void
orr_cluster_flushslot(OrrCommandContext *context)
{
    g_autoptr(GPtrArray) keys = g_ptr_array_new_with_free_func((GDestroyNotify)g_bytes_unref);
    const OrrSlotMap *map = orr_command_node(context)->context.slotmap;

    if (!context->slot_known) {
        orr_reply_error(context->reply, "ERR Invalid or out of range slot");
        return;
    }
    if (!orr_ends_as_flush(context, 3)) {
        orr_reply_error(context->reply, ORR_ERROR_SYNTAX);
        return;
    }
    if (orr_slotmap_get(map, context->slot).state != ORR_SLOT_STABLE) {
        orr_reply_error(context->reply,
                        "TRYAGAIN Keys of this slot are on their way to another node");
        return;
    }
    orr_node_flushes_slots(orr_command_node(context),
                           (OrrSlotRange){context->slot, context->slot},
                           orr_command_node(context)->out);
    (void)orr_keyspace_scan_slot(context->keyspace, context->slot, 0, SIZE_MAX,
                                 orr_command_node(context)->era.kind->merges
                                     ? orr_command_node(context)->context.cluster_ms
                                     : ORR_ANY_TIME,
                                 copy_key, keys);
    for (guint i = 0; i < keys->len; i++) {
        orr_emit_delete(context, context->slot, orr_bytes_of_key(g_ptr_array_index(keys, i)));
    }
    orr_reply_ok(context->reply);
}

typedef struct KeyList {
    OrrReply *reply;
    size_t count;
    size_t room;
} KeyList;

static bool
list_key(const OrrValue *value, void *context)
{
    KeyList *list = context;

    if (list->count < list->room) {
        orr_reply_bulk(list->reply, value->key);
        list->count++;
    }
    return list->count < list->room;
}

void
orr_cluster_getkeysinslot(OrrCommandContext *context)
{
    int64_t slot;
    int64_t room;
    uint64_t cursor = 0;
    size_t at = orr_reply_size(context->reply);
    KeyList list = {context->reply, 0, 0};

    if (!orr_integer_arg(context, 2, &slot) || !orr_integer_arg(context, 3, &room)) {
        return;
    }
    if (slot < 0 || slot >= (int64_t)ORR_SLOT_COUNT || room < 0) {
        orr_reply_error(context->reply, "ERR Invalid slot or number of keys");
        return;
    }
    list.room = orr_keyspace_is_hidden(context->keyspace, (uint16_t)slot) ? 0 : (size_t)room;
    do {
        cursor = orr_keyspace_scan_slot(context->keyspace, (uint16_t)slot, cursor, 64,
                                        ORR_ANY_TIME, list_key, &list);
    } while (cursor != 0 && list.count < list.room);
    orr_reply_insert_array(context->reply, at, list.count);
}
