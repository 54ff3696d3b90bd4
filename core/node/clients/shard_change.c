#include "node/clients/shard_change.h"

#include "node/base/proposals.h"
#include "node/clients/quiesce.h"
#include "node/data/copies.h"

#define RETRY_NS (10 * ORR_NS_PER_MS)

static bool
may_have_last_copy(const OrrNode *node, OrrTime since_ns)
{
    return orr_copies_may_be_last(node, since_ns) &&
           (orr_node_has_slots_or_moved_keys(node) || node->transit.holds != NULL ||
            orr_node_keeps_called_off(node));
}

static void
store(OrrNode *node, const OrrId *primary, OrrTime until)
{
    OrrShardChange *self = &node->leaving.shard_change;

    if (!orr_id_equal(primary, &self->primary)) {
        orr_persist_next_primary(node->persist, primary, node->boot.count);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, node->out);
    }
    *self = (OrrShardChange){.primary = *primary, .until = until};
}

void
orr_shard_change_end(OrrNode *node)
{
    store(node, &ORR_ID_NONE, 0);
}

/* A member of lww gets its answers when it quiesces. Under raft the command may take effect
 * seconds later, so even that member must not send it when it has just been cut off. */
static bool
needs_fresh_answer(const OrrNode *node)
{
    return node->context.members->voters_named || node->era.kind->streams;
}

/* The others stop waiting for a member of lww as soon as they hear of its new shard. A shard
 * without slots may get some before a restart brings this member back. */
static bool
has_stopped_writes(OrrNode *node)
{
    return !node->era.kind->merges || !orr_node_may_leave_shard(node) ||
           node->era.kind->stop_writes(node, node->now.mono_ns + orr_client_park_ns(node));
}

static bool
has_extra_time(const OrrClient *client)
{
    return client->park_until != 0 && client->disk_wait_until == client->park_until;
}

/* The disk gets its own time limit if the command has used up its time for the members. */
static bool
waits_for_disk(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    OrrClient *client = orr_command_client(context);

    if (node->data.disk_failed && node->era.kind->merges && orr_node_may_leave_shard(node)) {
        orr_reply_error(context->reply, ORR_ERROR_DISK_FAILED);
        return true;
    }
    if (has_stopped_writes(node)) {
        return false;
    }
    if (client->park_until != 0 && node->now.mono_ns >= client->park_until &&
        !has_extra_time(client)) {
        client->disk_wait_until = client->park_until =
            node->now.mono_ns + orr_client_park_ns(node);
    }
    if (!orr_quiesce_park(node, client)) {
        orr_reply_error(
            context->reply,
            "TRYAGAIN The disk has not yet stored that this member leaves its shard");
    }
    return true;
}

bool
orr_shard_change_waits(OrrCommandContext *context, const OrrMember *primary)
{
    OrrNode *node = orr_command_node(context);
    OrrClient *client = orr_command_client(context);
    OrrTime since_ns = needs_fresh_answer(node) ? orr_client_parked_at(node, client) : 0;

    if (has_extra_time(client) && !may_have_last_copy(node, 0)) {
        return waits_for_disk(context);
    }
    if (!may_have_last_copy(node, since_ns)) {
        return orr_quiesce_before_replicate(context) || waits_for_disk(context);
    }
    if (may_have_last_copy(node, 0) || !orr_client_park(node, client)) {
        orr_reply_error(
            context->reply,
            "ERR This replica may have the last copy of its shard's keys. Keep them with "
            "CLUSTER FAILOVER FORCE, or give them up with CLUSTER RESET");
        return true;
    }
    if (!node->context.members->voters_named) {
        store(node, &primary->id, client->park_until);
    }
    (void)orr_copies_probe(node, since_ns);
    return true;
}

static void
resume(OrrNode *node, OrrEffects *out)
{
    OrrId primary = node->leaving.shard_change.primary;
    OrrTime since_ns = node->leaving.shard_change.resumed_at;
    OrrMapChange change;

    if (may_have_last_copy(node, since_ns)) {
        (void)orr_copies_probe(node, since_ns);
    } else if (orr_quiesce_self(node) == ORR_QUIESCE_DONE && has_stopped_writes(node) &&
               orr_node_prepare_replicate(node, &primary, &change, out) == ORR_OK) {
        orr_node_trace(node, ORR_TRACE_NOTE, NULL, "resumes CLUSTER REPLICATE", out);
        (void)orr_map_propose(node, &change, ORR_NO_MAP_RECEIPT, out);
        orr_shard_change_end(node);
    }
}

void
orr_shard_change_time(OrrNode *node, OrrEffects *out)
{
    OrrShardChange *self = &node->leaving.shard_change;

    if (orr_id_is_none(&self->primary) || node->context.loading) {
        return;
    }
    if (self->until == 0) {
        self->is_resumed = true;
        self->resumed_at = node->now.mono_ns;
        self->until = node->now.mono_ns + orr_client_park_ns(node);
    }
    if (node->now.mono_ns >= self->until || orr_node_is_primary(node) || node->role.forgotten) {
        if (self->is_resumed) {
            orr_node_trace(node, ORR_TRACE_NOTE, NULL,
                           "gives up an interrupted CLUSTER REPLICATE", out);
        }
        orr_shard_change_end(node);
    } else if (self->is_resumed) {
        resume(node, out);
        node->housekeeping_at = MIN(node->housekeeping_at, node->now.mono_ns + RETRY_NS);
    }
}
