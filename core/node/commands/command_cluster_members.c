/* command_cluster_members.c - CLUSTER MEET, FORGET, REPLICATE, FAILOVER, RESET, ...: who
 * belongs to the cluster, and as what. */
#include "election/fitness.h"
#include "membership/tell.h"
#include "node/clients/quiesce.h"
#include "node/clients/shard_change.h"
#include "node/clients/transaction.h"
#include "node/commands/command_cluster.h"
#include "node/data/copies.h"
#include "node/moves/ranges/ranges.h"
#include "node/raft/kind.h"

void
orr_cluster_bootstrap(OrrCommandContext *context)
{
    g_autofree char *error = orr_bootstrap_permit(orr_command_node(context));

    if (error != NULL) {
        orr_reply_error(context->reply, error);
        return;
    }
    orr_cluster_trace_admin(context);
    orr_reply_simple(context->reply, "OK");
}

/* The port and, if it is not said, the one 10000 above it; false: no numbers, and the client is
 * told. */
static bool
meet_ports(OrrCommandContext *context, int64_t *port, int64_t *bus_port)
{
    if (!orr_parse_integer(context->args[3], port)) {
        orr_reply_error_about(context->reply,
                              "ERR Invalid TCP base port specified: ", context->args[3], "");
        return false;
    }
    *bus_port = *port + 10000;
    if (context->arg_count > 4 && !orr_parse_integer(context->args[4], bus_port)) {
        orr_reply_error_about(context->reply,
                              "ERR Invalid TCP bus port specified: ", context->args[4], "");
        return false;
    }
    return true;
}

void
orr_cluster_meet(OrrCommandContext *context)
{
    OrrAddress address;
    int64_t port;
    int64_t bus_port;

    if (context->arg_count > 5) {
        orr_command_reply_subcommand_syntax(context);
        return;
    }
    if (!meet_ports(context, &port, &bus_port)) {
        return;
    }
    if (port < 1 || port > 65535 || bus_port < 1 || bus_port > 65535 ||
        orr_address_parse_ip(context->args[2], &address) != ORR_OK) {
        g_autofree char *after = g_strdup_printf(":%" G_GINT64_FORMAT, port);

        orr_reply_error_about(context->reply,
                              "ERR Invalid node address specified: ", context->args[2], after);
        return;
    }
    address.port = (uint16_t)port;
    address.bus_port = (uint16_t)bus_port;
    orr_cluster_trace_admin(context);
    orr_cluster_change(context, &(OrrMapChange){.type = ORR_MAP_MEET, .address = address});
}

/* True if a primary may not leave its shard yet; the command is then taken care of. */
static bool
keeps_shard(OrrNode *node, OrrCommandContext *context)
{
    bool must_stay = node->role.claim.pending || orr_node_has_departed_vote(node);

    if ((orr_node_awaits_voters(node, node->out) || must_stay) &&
        orr_quiesce_park(node, orr_command_client(context))) {
        return true;
    }
    if (node->role.claim.pending) {
        orr_reply_error(context->reply,
                        "TRYAGAIN This node is storing a new epoch of its shard");
    } else if (must_stay) {
        orr_reply_error(context->reply,
                        "TRYAGAIN The other primaries still need this node's vote, until a "
                        "majority has stored that its shard has no slots");
    }
    return must_stay;
}

static void
replicate(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    OrrMember *member = orr_cluster_parse_node(context, context->args[2]);
    OrrMapChange change;
    OrrStatus status;

    if (member == NULL) {
        return;
    }
    if (member == orr_node_self(node)) {
        orr_reply_error(context->reply, "ERR Can't replicate myself");
        return;
    }
    /* A new node is the primary of its shard only when this node has applied its entry. */
    if (node->consensus != NULL && member->shard->epoch == 0 &&
        orr_client_park(node, orr_command_client(context))) {
        return;
    }
    if (!orr_member_is_primary(member)) {
        orr_reply_error(context->reply, "ERR I can only replicate a master, not a replica.");
        return;
    }
    if (member->shard != orr_node_self(node)->shard &&
        (orr_shard_change_waits(context, member) || keeps_shard(node, context))) {
        return;
    }
    orr_cluster_trace_admin(context);
    status = orr_node_prepare_replicate(node, &member->id, &change, node->out);
    if (status == ORR_OK) {
        orr_cluster_change(context, &change);
    } else if (status == ORR_EXISTS) {
        orr_reply_ok(context->reply);
    } else {
        orr_reply_error(context->reply, "ERR To set a master the node must be empty and "
                                        "without assigned slots.");
    }
}

void
orr_cluster_replicate(OrrCommandContext *context)
{
    replicate(context);
    if (orr_command_client(context)->waiting != ORR_CLIENT_WAITS_FOR_KEY) {
        orr_shard_change_end(orr_command_node(context));
    }
}

/* Such a node would take itself, or the few that it knows, for all voters. */
static bool
has_yet_to_join(const OrrNode *node)
{
    bool expects_others = node->config.seed_count > 0 || node->config.role == ORR_ROLE_REPLICA;

    return orr_node_awaits_seeds(node) ||
           (expects_others && orr_node_self(node)->shard->slot_count == 0 &&
            orr_node_knows_only_spares(node));
}

/* If such a node took an epoch, it would replace the shard's data with none when it joins. */
static bool
knows_nothing_of_shard(const OrrNode *node)
{
    const OrrShard *shard = orr_node_self(node)->shard;

    return has_yet_to_join(node) && node->context.offset == 0 &&
           (shard->slot_count == 0
                ? orr_members_primary_of(node->context.members, shard) == NULL
                : !orr_detector_synced(node->detector));
}

/* A restored copy is whole, and may be of a history that the operator wants back. */
static bool
has_partial_copy(const OrrNode *node)
{
    return node->emptied.is_catching_up && !node->emptied.has_backup;
}

/* An empty primary would make that replica drop the shard's last copy. */
static bool
refuses_for_fuller_replica(OrrCommandContext *context)
{
    const OrrNode *node = orr_command_node(context);
    const OrrMember *self = orr_node_self(node);
    char id[ORR_ID_HEX_SIZE + 1];
    char text[192];

    for (const OrrMember *mate = self->shard->mates; mate != NULL; mate = mate->next_mate) {
        if ((node->context.offset == 0 || has_partial_copy(node)) && mate != self &&
            mate->offset > node->context.offset && !orr_member_is_primary(mate) &&
            orr_member_counts(mate) && orr_member_answers(mate)) {
            orr_id_format(&mate->id, id);
            g_snprintf(text, sizeof text,
                       "ERR This node has %s replica %s has. Send the command there, "
                       "or stop that replica first",
                       node->context.offset == 0 ? "no data, and" : "less data than", id);
            orr_reply_error(context->reply, text);
            return true;
        }
    }
    return false;
}

/* The voters may still reach a primary that this node does not hear. TAKEOVER is meant for such
 * a primary, so only one that is heard counts then. Both commands also drop the part of a
 * first copy that has yet to arrive, and a restarted node cannot tell whether it has all. */
static bool
would_empty_living_primary(const OrrNode *node, bool takes_over)
{
    const OrrMember *primary =
        orr_members_primary_of(node->context.members, orr_node_self(node)->shard);

    if (!node->era.kind->streams || orr_node_may_lose_data(node) || primary == NULL ||
        primary->shard->slot_count == 0 || primary->state != ORR_MEMBER_ALIVE) {
        return false;
    }
    if (takes_over || node->context.offset > 0) {
        return (node->context.offset == 0 || has_partial_copy(node) ||
                (takes_over && node->context.in_sync_ns < 0)) &&
               primary->offset > node->context.offset && orr_member_is_in_reach(primary);
    }
    return node->context.offset == 0 && (primary->pulse_at == 0 || primary->offset > 0);
}

/* An empty node that has just started does not know yet which members of its shard have data.
 */
static bool
waits_to_hear_mates(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    const OrrShard *shard = orr_node_self(node)->shard;

    /* After a restart its disk may have the shard's slots, but no members yet. */
    if (node->context.offset == 0 && shard->slot_count > 0 &&
        orr_members_find(node->context.members, &shard->primary) == NULL &&
        !orr_detector_synced(node->detector)) {
        return orr_quiesce_park(node, orr_command_client(context));
    }
    for (const OrrMember *mate = shard->mates; mate != NULL; mate = mate->next_mate) {
        if (node->context.offset == 0 && mate->pulse_at == 0 &&
            orr_copies_can_store(node, mate)) {
            (void)orr_copies_probe(node,
                                   orr_client_parked_at(node, orr_command_client(context)));
            return orr_quiesce_park(node, orr_command_client(context));
        }
    }
    return false;
}

void
orr_cluster_failover(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    OrrFailoverWish wish = ORR_FAILOVER_NORMAL;
    OrrMapChange takeover = {.type = ORR_MAP_PRIMARY, .primary.way = ORR_PRIMARY_TAKEOVER};
    const OrrMember *differing = orr_primary_with_other_voters(&node->context);
    bool takes_over = false;

    if (context->arg_count > 3) {
        orr_command_reply_subcommand_syntax(context);
        return;
    }
    if (context->arg_count == 3) {
        if (orr_word_is(context->args[2], "force")) {
            wish = ORR_FAILOVER_FORCE;
        } else if (orr_word_is(context->args[2], "takeover")) {
            takes_over = true;
        } else {
            orr_reply_error(context->reply, "ERR syntax error");
            return;
        }
    }
    if (context->arg_count == 3 && !orr_node_is_primary(node) && waits_to_hear_mates(context)) {
        return;
    }
    orr_cluster_trace_admin(context);
    if (orr_node_is_primary(node)) {
        orr_reply_error(context->reply, "ERR You should send CLUSTER FAILOVER to a replica");
    } else if (orr_node_self(node)->role == ORR_ROLE_WITNESS) {
        orr_reply_error(context->reply,
                        "ERR A witness has no data: send CLUSTER FAILOVER to a replica");
    } else if (node->data.disk_failed && (context->arg_count == 2 || node->consensus != NULL)) {
        orr_reply_error(context->reply, ORR_ERROR_DISK_FAILED);
    } else if (node->role.forgotten) {
        orr_reply_error(context->reply, "ERR This node was forgotten, and cannot serve. Admit "
                                        "it with CLUSTER MEET at a member first");
    } else if (node->leaving.until != 0) {
        orr_reply_error(context->reply, "ERR This node is shutting down. Send CLUSTER FAILOVER "
                                        "to another replica");
    } else if (takes_over && knows_nothing_of_shard(node)) {
        orr_reply_error(context->reply,
                        "ERR This node has no data and has not joined its cluster yet. Wait "
                        "until a seed answers, or use CLUSTER MEET");
    } else if (wish == ORR_FAILOVER_FORCE && has_yet_to_join(node)) {
        orr_reply_error(
            context->reply,
            "ERR This node has not joined its cluster yet, and "
            "does not know the voters. Wait until a seed answers, or use CLUSTER MEET");
    } else if (wish == ORR_FAILOVER_FORCE && differing != NULL &&
               !orr_member_answers(differing)) {
        orr_reply_error(context->reply,
                        "ERR The primary is silent, may have another `voters`, and may still "
                        "serve. Bring it back, or stop it and send CLUSTER FAILOVER TAKEOVER");
    } else if (context->arg_count == 3 && would_empty_living_primary(node, takes_over)) {
        orr_reply_error(
            context->reply,
            "ERR This node lacks the data of its primary, which has not failed. Wait until "
            "it has copied them, or stop that primary");
    } else if (context->arg_count == 3 && refuses_for_fuller_replica(context)) {
        return;
    } else if (takes_over) {
        orr_cluster_change(context, &takeover);
    } else if (orr_node_failover(node, wish, node->out) == ORR_OK) {
        orr_reply_ok(context->reply);
    } else {
        orr_reply_error(context->reply,
                        "ERR Master is down or failed, please use CLUSTER FAILOVER FORCE");
    }
}

/* Just after a failover or a drain, the others may still need the former primary's vote. */
static bool
is_still_needed(OrrNode *node)
{
    if (!orr_node_is_primary(node)) {
        return orr_quiesce_self(node) != ORR_QUIESCE_DONE || orr_node_is_needed_as_voter(node);
    }
    return orr_node_awaits_voters(node, node->out) || orr_node_has_departed_vote(node) ||
           (orr_node_self(node)->shard->slot_count == 0 &&
            (orr_node_must_pass_on_vote(node) || orr_quiesce_self(node) != ORR_QUIESCE_DONE));
}

static void
warn_of_reset(OrrNode *node)
{
    if (node->role.forgotten ||
        (!orr_node_has_slots_or_moved_keys(node) && node->transit.holds == NULL)) {
        return;
    }
    if (orr_copies_may_be_last(node, 0) ||
        (node->era.kind->streams && !orr_node_is_primary(node) &&
         orr_quiesce_self(node) != ORR_QUIESCE_DONE)) {
        orr_node_warn(node, "drops what may be the last copy of its shard's keys", node->out);
    } else if (orr_node_is_primary(node) && node->era.kind->streams &&
               orr_copies_least_offset(node) < node->context.offset) {
        orr_node_warn(node, "is reset while a replica may lack its last deletes", node->out);
    }
}

void
orr_cluster_reset(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    bool hard = context->arg_count == 3 && orr_word_is(context->args[2], "hard");
    OrrClient *client;

    if (context->arg_count > 3) {
        orr_command_reply_subcommand_syntax(context);
        return;
    }
    if (context->arg_count == 3 && !hard && !orr_word_is(context->args[2], "soft")) {
        orr_reply_error(context->reply, "ERR syntax error");
        return;
    }
    if (orr_node_is_primary(node) &&
        (orr_keyspace_count(context->keyspace) > 0 || orr_ranges_guard_copy(node))) {
        orr_reply_error(context->reply, "ERR CLUSTER RESET can't be called with master nodes "
                                        "containing keys");
        return;
    }
    if (node->data.disk_failed) { /* The node would answer nobody until it is stored. */
        orr_reply_error(context->reply, ORR_ERROR_DISK_FAILED);
        return;
    }
    client = orr_command_client(context);
    if (orr_node_is_primary(node) && orr_node_self(node)->shard->slot_count > 0 &&
        client->park_until != 0 &&
        node->role.promoted_at >= orr_client_parked_at(node, client)) {
        orr_reply_error(context->reply,
                        "ERR this node has become a primary while CLUSTER RESET "
                        "waited; fail over first");
        return;
    }
    if (is_still_needed(node) && orr_quiesce_park(node, client)) {
        return;
    }
    orr_cluster_trace_admin(context);
    warn_of_reset(node);
    orr_client_wait(node, client, ORR_CLIENT_WAITS_FOR_PEER, ORR_NEVER);
    node->boot.reset(node, hard, client->id, node->out);
}

static uint64_t
greatest_epoch(const OrrNode *node)
{
    uint64_t epoch = node->context.current_epoch;

    return epoch > 0 && epoch == node->role.skipped_epoch ? epoch - 1 : epoch;
}

/* No other shard's epoch is greater, or will be by what is being written. */
static bool
has_greatest_epoch(const OrrNode *node)
{
    uint64_t epoch = orr_node_self(node)->shard->epoch;

    return node->role.claim.pending ||
           (epoch == greatest_epoch(node) && orr_epoch_for_redis(epoch) > 0);
}

static void
answer_bumped(OrrNode *node, uint64_t client, const OrrMapChange *change, const char *error)
{
    char text[64];

    (void)change;
    if (error != NULL) {
        orr_client_answer_later(node, client, error);
        return;
    }
    g_snprintf(text, sizeof text, "+BUMPED %" G_GUINT64_FORMAT "\r\n",
               orr_epoch_for_redis(greatest_epoch(node)));
    orr_client_reply_later(node, client, orr_bytes_of_string(text));
}

/* "Forced epochs" in lease.h needs all voters and mates, and the disk may lack some. */
static bool
may_lack_members(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    return !members->voters_named &&
           (members->voters_once > 0 ||
            (node->context.rebooted && !orr_detector_synced(node->detector) &&
             !orr_node_is_alone(node)));
}

void
orr_cluster_bumpepoch(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    const char *what = "STILL";
    bool is_forced = context->arg_count == 3 && orr_word_is(context->args[2], "force");
    char text[64];

    if (context->arg_count != 2u + is_forced) {
        orr_command_reply_arity(context->reply, context->command);
        return;
    }
    if (orr_node_is_primary(node) && (!node->role.ready || node->role.behind)) {
        /* A new epoch would make this node's data newer than those of its replicas. */
        orr_reply_error(context->reply, "ERR A replica may have newer data than this primary: "
                                        "see serving_waits_because in INFO replication");
        return;
    }
    if (is_forced && orr_node_is_primary(node) && may_lack_members(node)) {
        orr_reply_error(
            context->reply,
            "TRYAGAIN This node has restarted, and has yet to hear from the others");
        return;
    }
    orr_cluster_trace_admin(context);
    if (orr_node_is_primary(node) && !has_greatest_epoch(node)) {
        OrrMapChange bump = {.type = ORR_MAP_PRIMARY,
                             .primary = {.way = ORR_PRIMARY_BUMP,
                                         .is_forced = is_forced,
                                         .cannot_wait = orr_transaction_is_running(
                                             orr_command_client(context))}};

        if (!orr_cluster_propose(context, &bump, answer_bumped)) {
            return;
        }
        what = "BUMPED";
    }
    g_snprintf(text, sizeof text, "%s %" G_GUINT64_FORMAT, what,
               orr_epoch_for_redis(greatest_epoch(node)));
    orr_reply_simple(context->reply, text);
}

void
orr_cluster_set_config_epoch(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    int64_t wanted;
    uint64_t epoch;
    OrrMapChange change = {.type = ORR_MAP_PRIMARY, .primary.way = ORR_PRIMARY_SET_EPOCH};

    if (!orr_integer_arg(context, 2, &wanted)) {
        return;
    }
    if (wanted < 0) {
        orr_reply_error_about(context->reply,
                              "ERR Invalid config epoch specified: ", context->args[2], "");
        return;
    }
    epoch = (uint64_t)wanted + 1; /* orr_epoch_for_redis() says why */
    /* A node with seeds may have lost its disk, and would outrank the owners of its data. */
    if (!orr_node_is_alone(node) || orr_cluster_may_lack_owners(node) ||
        (orr_node_has_other_seeds(node) && orr_node_self(node)->shard->slot_count > 0) ||
        (node->config.seed_count > 0 && node->config.slot_range_count > 0 &&
         orr_node_self(node)->shard->slot_count > 0)) {
        orr_reply_error(context->reply, "ERR The user can assign a config epoch only when the "
                                        "node does not know any other node.");
        return;
    }
    if (orr_node_self(node)->shard->epoch > 1) {
        orr_reply_error(context->reply, "ERR Node config epoch is already non-zero");
        return;
    }
    orr_cluster_trace_admin(context);
    change.primary.record = (OrrShardRecord){orr_node_self(node)->shard->id, node->sender.self,
                                             epoch, node->context.offset};
    orr_cluster_change(context, &change);
}

static void
on_members_stored(void *owner, OrrStatus status, uint64_t client, OrrNow now, OrrEffects *out)
{
    (void)now;
    (void)out;
    orr_client_answer_later(owner, client,
                            status == ORR_OK
                                ? NULL
                                : "MISCONF The list of nodes could not be stored, so a restart "
                                  "may undo its last changes. Repair the disk and try again");
}

/* An earlier write that is still under way lacks the last changes, so another one follows it.
 */
static void
store_members(void *owner, OrrStatus earlier, uint64_t client, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;
    bool has_begun = orr_node_save_config(node, out);
    uint64_t op = orr_persist_config_op(node->persist);

    (void)earlier;
    if (op == 0) {
        on_members_stored(node, ORR_OK, client, now, out);
    } else {
        (void)orr_gate_hold(node->gate, op, has_begun ? on_members_stored : store_members, node,
                            client);
    }
}

void
orr_cluster_reply_when_saved(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    OrrClient *client = orr_command_client(context);

    if (orr_transaction_is_running(client)) { /* A transaction cannot wait. */
        (void)orr_node_save_config(node, node->out);
        orr_reply_ok(context->reply);
        return;
    }
    orr_client_wait(node, client, ORR_CLIENT_WAITS_FOR_PEER, ORR_NEVER);
    store_members(node, ORR_OK, client->id, node->now, node->out);
}

void
orr_cluster_saveconfig(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);

    orr_node_save_identity(node, node->out);
    orr_cluster_reply_when_saved(context);
}
