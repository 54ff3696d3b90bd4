/* requests.c - sends this node's entries to the leader, one at a time, and repeats each until
 * the map has its ticket.
 *
 * A request that runs out of time is dropped, and the next ticket voids its entry. It may have
 * taken effect before that. A change of owners is never dropped once it is sent, because its
 * slots stay held until the verdict. */
#include "node/base/proposals.h"
#include "node/cluster/apply.h"
#include "node/epoch_vote/kind.h"
#include "node/raft/kind.h"

#define PATIENCE_MIN (4 * ORR_NS_PER_S)
#define AGAIN_FIRST (20 * ORR_NS_PER_MS) /* until the first repetition; then it doubles */
#define BID_AGAIN_MAX (100 * ORR_NS_PER_MS)
#define WAIT_PAUSE (10 * ORR_NS_PER_MS) /* between two looks at a fence or a consent */
#define ERROR_NO_QUORUM                                                                        \
    "NOQUORUM This node has not reached the Raft leader; nothing has changed"
#define ERROR_OTHER_ROLE                                                                       \
    "ERR The cluster did not agree: the node has just become a primary with slots, or the "    \
    "last member of its shard. Check CLUSTER NODES before you try again"
#define ERROR_VOTER_NEEDED                                                                     \
    "TRYAGAIN The node is a voter without which no majority is left. Its vote is being moved"

OrrLogRequest *
orr_log_request_add(OrrNode *node, OrrMapEntryType type)
{
    const OrrMember *self = orr_node_self(node);
    OrrLogRequest *request = g_new0(OrrLogRequest, 1);

    request->entry = (OrrMapEntry){.type = type,
                                   .proposer = self->id,
                                   .shard = self->shard->id,
                                   .epoch = self->shard->epoch};
    request->parts = g_byte_array_new();
    request->until =
        node->now.mono_ns + MAX(node->config.settings.node_timeout_ns, PATIENCE_MIN);
    g_queue_push_tail(&node->consensus->requests.queue, request);
    node->consensus->due = true;
    return request;
}

OrrLogRequest *
orr_log_request_find(const OrrNode *node, OrrMapEntryType type, const OrrId *name)
{
    for (GList *at = node->consensus->requests.queue.head; at != NULL; at = at->next) {
        OrrLogRequest *request = at->data;

        if (request->entry.type == type &&
            (name == NULL || orr_id_equal(&request->entry.name, name))) {
            return request;
        }
    }
    return NULL;
}

static void
take_out(OrrLogRequests *self, OrrLogRequest *request)
{
    g_queue_remove(&self->queue, request);
    self->current = self->current == request ? NULL : self->current;
}

static void
free_request(OrrLogRequest *request)
{
    orr_kept_plan_free(request->order.draft);
    g_byte_array_unref(request->parts);
    g_free(request->claims);
    g_free(request->ids);
    g_free(request);
}

void
orr_log_request_end(OrrNode *node, OrrLogRequest *request, const char *error)
{
    take_out(&node->consensus->requests, request);
    if (request->change.ticket != 0) {
        orr_map_answer(node, &request->change, error);
    }
    free_request(request);
}

/* Puts the request behind the others, and voids its entry. */
static void
postpone(OrrNode *node, OrrLogRequest *request, OrrTime pause_ns)
{
    take_out(&node->consensus->requests, request);
    g_queue_push_tail(&node->consensus->requests.queue, request);
    request->not_before = node->now.mono_ns + pause_ns;
}

void
orr_log_requests_clear(OrrNode *node, const char *error)
{
    OrrLogRequests *self = &node->consensus->requests;

    for (guint left = self->queue.length; left > 0 && self->queue.length > 0; left--) {
        OrrLogRequest *request = g_queue_peek_head(&self->queue);

        if (error == NULL) {
            take_out(self, request);
            free_request(request);
        } else if ((request->change.flags & ORR_MAP_LOST) != 0) {
            postpone(node, request, 0);
        } else {
            orr_log_request_end(node, request, error);
        }
    }
}

/* Sending */

/* Every other repetition goes through the next voter, for the link to the leader may be cut. */
static const OrrMember *
choose_receiver(const OrrNode *node, unsigned attempt)
{
    const OrrRaftMembers *voters = orr_raft_members(node->consensus->log.raft);
    const OrrMembers *members = node->context.members;
    const OrrMember *leader = orr_members_find(members, &node->consensus->log.leader);
    bool has_leader = leader != NULL && leader != members->self && orr_member_answers(leader);
    const OrrMember *answering[ORR_RAFT_MEMBERS_MAX];
    size_t count = 0;

    if (has_leader && attempt % 2 == 0) {
        return leader;
    }
    for (size_t i = 0; i < voters->count; i++) {
        const OrrMember *voter = orr_members_find(members, &voters->member[i].id);

        if (voter != NULL && voter != members->self && orr_member_answers(voter)) {
            answering[count++] = voter;
        }
    }
    return count > 0 ? answering[(has_leader ? attempt / 2 : attempt) % count] : NULL;
}

/* False: there is nobody to send it to. */
static bool
send_entry(OrrNode *node, const OrrMapEntry *entry, OrrEffects *out)
{
    OrrLogRequests *self = &node->consensus->requests;
    g_autoptr(GByteArray) bytes = g_byte_array_new();
    const OrrMember *to = choose_receiver(node, self->attempts);
    OrrTime most_ns = orr_heartbeat_ns(&node->context) / 2;

    most_ns = entry->type == ORR_MAP_ENTRY_PRIMARY ? MIN(most_ns, BID_AGAIN_MAX) : most_ns;
    self->again_at = node->now.mono_ns + MIN(AGAIN_FIRST << MIN(self->attempts, 16), most_ns);
    self->attempts++;
    orr_map_entry_encode(entry, bytes);
    if (orr_leader_offer(node, orr_bytes(bytes->data, bytes->len), out)) {
        return true;
    }
    orr_consensus_send(node, to, ORR_CONSENSUS_PROPOSAL,
                       orr_consensus_head(node, orr_bytes(bytes->data, bytes->len)), out);
    if (orr_relay_reaches_leader(node)) { /* no other voter may know that leader */
        orr_relay_send(node, &node->consensus->log.leader, ORR_CONSENSUS_PROPOSAL,
                       orr_consensus_head(node, orr_bytes(bytes->data, bytes->len)), out);
        return true;
    }
    return to != NULL;
}

/* A JOIN erases the FORGET from the map, so an lww member stores first that it must refill. */
static bool
wants_to_join(const OrrNode *node)
{
    return !node->consensus->joined && node->consensus->map->index > 0 &&
           !node->role.forgotten &&
           (node->era.change == NULL || !node->era.change->has_unsaved_refill(node));
}

static void
send_join(OrrNode *node, OrrEffects *out)
{
    const OrrConsensus *self = node->consensus;
    const OrrShard *shard = orr_node_self(node)->shard;
    const OrrClusterMember *row = orr_cluster_map_member(self->map, &node->sender.self);
    g_autoptr(GByteArray) parts = g_byte_array_new();
    OrrMapEntry entry = {.type = ORR_MAP_ENTRY_JOIN,
                         .proposer = node->sender.self,
                         .process = self->process,
                         .shard = shard->id,
                         .number = row != NULL ? row->process : 0};
    OrrSlotsRecord run;

    if (orr_node_is_primary(node) && orr_cluster_map_shard(self->map, &shard->id) == NULL) {
        entry.flags = ORR_MAP_ENTRY_LEADS;
        entry.epoch = shard->epoch;
        entry.offset = shard->start_offset;
        for (uint32_t cursor = 0; orr_slotmap_next(node->context.slotmap, &cursor,
                                                   ORR_SLOT_COUNT - 1, &run) == ORR_OK;) {
            if (orr_id_equal(&run.shard, &shard->id)) {
                orr_map_entry_add_part(
                    parts, &(OrrMapEntryPart){{.range = run.range}, shard->id, run.version});
            }
        }
        entry.parts = orr_bytes(parts->data, parts->len);
    }
    (void)send_entry(node, &entry, out);
}

/* Beginning */

/* Slots of another shard need its fence first, and the end of its leases. Changes `entry` to a
 * FENCE if one is missing. False: the request has ended or waits. */
static bool
prepare_slots(OrrNode *node, OrrLogRequest *request, OrrMapEntry *entry)
{
    OrrMapEntryPart part;

    for (OrrBytes parts = entry->parts; orr_map_entry_next_part(&parts, &part);) {
        const OrrClusterShard *owner =
            orr_cluster_map_shard(node->consensus->map, &part.seen.shard);

        if (owner == NULL || orr_id_equal(&part.seen.shard, &entry->shard)) {
            continue;
        }
        if (!owner->fenced && orr_id_equal(&request->fenced, &part.seen.shard)) {
            orr_log_request_end(node, request, ORR_ERROR_MAP_REFUSED); /* its primary is back */
            return false;
        }
        if (!owner->fenced) {
            entry->type = ORR_MAP_ENTRY_FENCE;
            entry->subject = part.seen.shard;
            entry->number = owner->reign;
            entry->parts = ORR_BYTES_EMPTY;
            return true;
        }
        entry->number = MAX(entry->number, owner->reign);
    }
    if (entry->number > 0 && !orr_raft_lease_is_fenced(node, entry->number)) {
        postpone(node, request, WAIT_PAUSE);
        return false;
    }
    return true;
}

/* The node's plan may be old. So it refuses an order only after an entry without a plan has
 * brought it up to date. */
static bool
prepare_plan(OrrNode *node, OrrLogRequest *request, OrrMapEntry *entry)
{
    GByteArray *bytes = node->consensus->requests.bytes;
    g_autofree char *error = NULL;
    uint64_t version = request->order.version;
    g_autoptr(OrrKeptPlan) plan = orr_order_apply(node, &request->order, &error);

    if (plan == NULL && request->checked) {
        orr_log_request_end(node, request, error);
        return false;
    }
    entry->number = node->consensus->map->plan_stamp;
    if (plan == NULL) {
        request->order.version = version;
        return true;
    }
    plan->stamp = entry->number + 1;
    orr_kept_plan_encode(plan, bytes);
    entry->bytes = orr_bytes(bytes->data, bytes->len);
    return true;
}

/* The map shows the result of a bid also if a later ticket has hidden its verdict. A planned
 * failover waits for the primary's consent, unless that primary has failed meanwhile. */
static bool
prepare_bid(OrrNode *node, OrrLogRequest *request, OrrMapEntry *entry)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    const OrrClusterShard *row = orr_cluster_map_shard(node->consensus->map, &shard->id);

    if (row == NULL || shard->epoch != entry->epoch ||
        !orr_id_equal(&shard->id, &entry->shard)) {
        orr_log_request_end(node, request,
                            orr_node_is_primary(node) ? NULL : ORR_ERROR_MAP_REFUSED);
        return false;
    }
    if ((entry->flags & ORR_VOTE_CONSENT) == 0 ||
        orr_cluster_map_has_consent(row, node->context.offset)) {
        return true;
    }
    if (node->consensus->failover.standing == ORR_STANDING_YES) {
        entry->flags = 0;
        return true;
    }
    postpone(node, request, WAIT_PAUSE);
    return false;
}

/* The leader drops a malformed entry without a verdict, and later requests would wait for ever.
 */
static bool
is_well_formed(const OrrMapEntry *entry)
{
    g_autoptr(GByteArray) bytes = g_byte_array_new();
    OrrMapEntry decoded;

    orr_map_entry_encode(entry, bytes);
    return orr_map_entry_decode(orr_bytes(bytes->data, bytes->len), &decoded);
}

static void
begin(OrrNode *node, OrrLogRequest *request)
{
    OrrLogRequests *self = &node->consensus->requests;
    OrrMapEntry entry = request->entry;

    entry.parts = orr_bytes(request->parts->data, request->parts->len);
    if (entry.type == ORR_MAP_ENTRY_FORGET || entry.type == ORR_MAP_ENTRY_PLAN) {
        entry.shard = orr_node_self(node)->shard->id; /* it does not matter for these */
    }
    if ((entry.type == ORR_MAP_ENTRY_SLOTS && !prepare_slots(node, request, &entry)) ||
        (entry.type == ORR_MAP_ENTRY_PLAN && !prepare_plan(node, request, &entry)) ||
        (entry.type == ORR_MAP_ENTRY_PRIMARY && !prepare_bid(node, request, &entry))) {
        return;
    }
    if ((entry.type == ORR_MAP_ENTRY_REPLICATE && !orr_node_may_leave_shard(node)) ||
        !is_well_formed(&entry)) {
        orr_log_request_end(node, request, ORR_ERROR_MAP_REFUSED);
        return;
    }
    entry.process = node->consensus->process;
    entry.ticket = ++self->ticket;
    self->entry = entry;
    self->current = request;
    self->attempts = 0;
    self->again_at = 0;
}

/* Verdicts */

/* The map does not say which node runs a move or waits for an era. False: it is too late. */
static bool
apply_at_proposer(OrrNode *node, OrrLogRequest *request, OrrEffects *out)
{
    const OrrClusterMove *move =
        orr_cluster_map_move(node->consensus->map, &request->entry.name);

    if (request->entry.type == ORR_MAP_ENTRY_MOVE_OPEN) {
        if (move == NULL) {
            return false;
        }
        request->change.move.version = move->version;
    } else if (request->entry.type != ORR_MAP_ENTRY_ERA) {
        return true;
    }
    return orr_node_self(node)->shard->epoch == request->entry.epoch &&
           orr_map_apply(node, &request->change, out) == ORR_MERGE_CHANGED;
}

static void
on_verdict(OrrNode *node, OrrLogRequest *request, OrrMapEntryVerdict verdict, OrrEffects *out)
{
    OrrLogRequests *self = &node->consensus->requests;
    bool accepted = verdict == ORR_MAP_ENTRY_ACCEPTED;

    self->current = NULL;
    node->consensus->failover.consent_sent = false; /* the map has it, or it is void */
    request->sent = false;
    request->checked = true;
    request->order.written |= accepted;
    if (self->entry.type == ORR_MAP_ENTRY_FENCE && accepted) {
        request->fenced = self->entry.subject;
    } else if (verdict == ORR_MAP_ENTRY_VOTER_NEEDED) {
        postpone(node, request, MIN(orr_heartbeat_ns(&node->context), BID_AGAIN_MAX));
    } else if (verdict == ORR_MAP_ENTRY_OUTDATED &&
               (self->entry.type == ORR_MAP_ENTRY_FORGET ||
                self->entry.type == ORR_MAP_ENTRY_REPLICATE)) {
        orr_log_request_end(node, request, ERROR_OTHER_ROLE);
    } else if (self->entry.type != ORR_MAP_ENTRY_PLAN ||
               (accepted && node->rebalance->plan->state != ORR_REBALANCE_STARTING)) {
        accepted = accepted && apply_at_proposer(node, request, out);
        orr_log_request_end(node, request, accepted ? NULL : ORR_ERROR_MAP_REFUSED);
    }
}

/* Time */

static OrrTime
end_of(const OrrLogRequest *request)
{
    return request->sent &&
                   (request->parts->len > 0 || request->entry.type == ORR_MAP_ENTRY_REPLICATE)
               ? ORR_NEVER
               : request->until;
}

static OrrLogRequest *
find_expired(const OrrNode *node)
{
    for (GList *at = node->consensus->requests.queue.head; at != NULL; at = at->next) {
        if (node->now.mono_ns >= end_of(at->data)) {
            return at->data;
        }
    }
    return NULL;
}

/* A FORGET does not pass another one: over slow disks neither would get its verdict. */
static OrrLogRequest *
find_ready(const OrrNode *node)
{
    const OrrLogRequests *self = &node->consensus->requests;
    bool forgets = self->current != NULL && self->entry.type == ORR_MAP_ENTRY_FORGET;

    for (GList *at = self->queue.head; at != NULL; at = at->next) {
        OrrLogRequest *request = at->data;

        if (request != self->current && node->now.mono_ns >= request->not_before &&
            !(forgets && request->entry.type == ORR_MAP_ENTRY_FORGET)) {
            return request;
        }
    }
    return NULL;
}

static const char *
error_of_expired(const OrrLogRequest *request)
{
    if (request->entry.type == ORR_MAP_ENTRY_FORGET && request->checked) {
        return ERROR_VOTER_NEEDED;
    }
    return request->sent || request->order.written ? ORR_ERROR_MAP_UNDECIDED : ERROR_NO_QUORUM;
}

/* These requests have waited for a log that has not come. */
static void
return_to_gossip(OrrNode *node, OrrEffects *out)
{
    OrrLogRequests *self = &node->consensus->requests;

    for (guint left = self->queue.length; left > 0; left--) {
        OrrLogRequest *request = g_queue_pop_head(&self->queue);

        if (request->change.ticket != 0) {
            orr_consensus_propose(node, &request->change, out);
        }
        free_request(request);
    }
}

static void
send_current(OrrNode *node, OrrEffects *out)
{
    OrrLogRequests *self = &node->consensus->requests;
    OrrMapEntryType type = self->entry.type;

    /* The leader may deny these three for long, so they let other requests pass. */
    if ((type == ORR_MAP_ENTRY_PRIMARY || type == ORR_MAP_ENTRY_FENCE ||
         type == ORR_MAP_ENTRY_FORGET) &&
        self->attempts > 3 && find_ready(node) != NULL) {
        postpone(node, self->current, 0);
        node->consensus->due = true;
        return;
    }
    /* Members that merge their writes have no common offset, and lose nothing in a failover. */
    self->entry.offset =
        type != ORR_MAP_ENTRY_CONSENT || node->era.kind->streams ? node->context.offset : 0;
    /* A primary that has lost data may have written since, in a history that no replica has. */
    if (type == ORR_MAP_ENTRY_CONSENT && node->role.behind) {
        self->entry.offset = MIN(self->entry.offset, node->role.behind_offset);
    }
    self->entry.data_epoch = node->context.data_epoch;
    self->current->sent |= send_entry(node, &self->entry, out) && type != ORR_MAP_ENTRY_FENCE;
    node->consensus->failover.consent_sent |=
        type == ORR_MAP_ENTRY_CONSENT && self->current->sent;
}

void
orr_log_requests_work(OrrNode *node, OrrEffects *out)
{
    OrrConsensus *kind = node->consensus;
    OrrLogRequests *self = &kind->requests;
    const OrrClusterMember *row = orr_cluster_map_member(kind->map, &node->sender.self);
    OrrLogRequest *request;

    if (kind->phase == ORR_PHASE_GOSSIP && node->now.mono_ns >= kind->log_seen_until) {
        return_to_gossip(node, out);
    }
    if (self->current != NULL && kind->joined && row->ticket == self->entry.ticket) {
        on_verdict(node, self->current, row->verdict, out);
    }
    while ((request = find_expired(node)) != NULL) {
        orr_log_request_end(node, request, error_of_expired(request));
    }
    while (kind->joined && !kind->leaving && self->current == NULL &&
           (request = find_ready(node)) != NULL) {
        begin(node, request);
    }
    if (node->now.mono_ns >= self->again_at && self->current != NULL) {
        send_current(node, out);
    } else if (node->now.mono_ns >= self->again_at && wants_to_join(node)) {
        send_join(node, out);
    }
}

OrrTime
orr_log_requests_deadline(const OrrNode *node)
{
    const OrrLogRequests *self = &node->consensus->requests;
    OrrTime at = self->current != NULL || wants_to_join(node) ? self->again_at : ORR_NEVER;

    for (GList *link = self->queue.head; link != NULL; link = link->next) {
        const OrrLogRequest *request = link->data;

        at = MIN(at, end_of(request));
        if (self->current == NULL && node->consensus->joined) {
            at = MIN(at, request->not_before);
        }
    }
    return at == ORR_NEVER ? at : MAX(at, node->now.mono_ns);
}
