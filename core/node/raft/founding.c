/* founding.c - the members of a cluster agree on the first entry of their log.
 *
 *     founder                                    each other member
 *     FOUND: attempt, digest of the map ------>  if its map is the same: stores the attempt,
 *                                       <------  stops changing the map, and sends AGREE
 *     all have agreed: starts the log            learns of the log, or asks again with AGREE
 *     otherwise: ABORT ----------------------->  goes on as before
 *
 * The rules in capitals are those of tests/models/founding.pml. An attempt lives only in the
 * founder's process, and the Raft machine tells nobody of a log before it is stored
 * (START_STORED). So a founder that has no log can answer ABORT to any attempt but its present
 * one, also after a restart (ABORT_STORED).
 *
 * FOUND names the voters of the log. A primary that has agreed needs their lease, too: see
 * switch.c. */
#include "node/raft/kind.h"

#define PAUSE_MIN (5 * ORR_NS_PER_MS)
#define ASK_AGAIN (50 * ORR_NS_PER_MS)
#define PATIENCE_SHARE 4 /* of the node timeout */
#define DOUBLINGS_MAX 5u /* of the patience, in a cluster that serves nothing anyway */

static uint64_t
own_disk(const OrrNode *node)
{
    return orr_raft_status(node->consensus->log.raft).disk;
}

/* The map that the node's tables describe, without `epoch` and `lease_ms`. Gossip does not
 * compare start offsets, so they are left out of a map that is only compared. */
static OrrClusterMap *
describe_tables(const OrrNode *node, bool with_offsets)
{
    const OrrMembers *members = node->context.members;
    const GByteArray *plan = node->rebalance->encoded;
    OrrClusterMap *map = orr_cluster_map_new();
    OrrSlotsRecord run;

    for (size_t i = 0; i < members->count; i++) {
        if (orr_member_counts(members->list[i])) {
            OrrClusterMember *row = orr_cluster_map_add(map->members, &members->list[i]->id);

            row->shard = members->list[i]->shard->id;
        }
    }
    for (size_t i = 0; i < members->shard_count; i++) {
        if (members->shards[i]->epoch > 0) {
            OrrClusterShard *row = orr_cluster_map_add(map->shards, &members->shards[i]->id);

            row->record = orr_shard_fact(members->shards[i]).shard;
            row->record.start_offset = with_offsets ? row->record.start_offset : 0;
            row->reign = ORR_CLUSTER_FOUND_INDEX;
            row->settled = true; /* all earlier primaries are members that agree */
        }
    }
    for (uint32_t cursor = 0; orr_slotmap_next(node->context.slotmap, &cursor,
                                               ORR_SLOT_COUNT - 1, &run) == ORR_OK;) {
        (void)orr_slotmap_claim(map->slots, &run);
    }
    map->plan_stamp = node->context.plan_stamp;
    if (map->plan_stamp != 0) {
        g_byte_array_append(map->plan, plan->data, plan->len);
    }
    return map;
}

static uint64_t
digest_of_tables(const OrrNode *node)
{
    g_autoptr(OrrClusterMap) map = describe_tables(node, false);

    return orr_cluster_map_digest(map);
}

/* Every member */

static void
on_agreement_stored(void *owner, OrrStatus status, uint64_t attempt, OrrNow now,
                    OrrEffects *out)
{
    OrrConsensus *self = ((OrrNode *)owner)->consensus;

    (void)out;
    if (status == ORR_OK && attempt == self->saved.attempt) { /* AGREE_STORED */
        self->founding.stored = true;
        self->founding.at = now.mono_ns;
    } else if (attempt == self->saved.attempt) {
        self->founding.store_failed = true;
    }
}

/* A member asks for the result only with a stored agreement, so it repeats a failed write. */
static void
store_agreement(OrrNode *node, OrrEffects *out)
{
    node->consensus->founding.stored = false;
    node->consensus->founding.store_failed = false;
    (void)orr_persist_commit(node->persist, node->now, on_agreement_stored, node,
                             node->consensus->saved.attempt, out);
}

static void
agree(OrrNode *node, const OrrId *founder, uint64_t disk, uint64_t attempt, OrrEffects *out)
{
    OrrConsensus *self = node->consensus;

    orr_raft_lease_carry(node, orr_election_lease(node->election, node->now.mono_ns));
    memset(self->founding.renewed, 0, sizeof self->founding.renewed);
    self->saved.attempt = attempt;
    self->saved.founder = *founder;
    self->saved.founder_disk = disk;
    orr_consensus_enter(node, ORR_PHASE_AGREED); /* MAP_FROZEN */
    store_agreement(node, out);
}

static void
release(OrrNode *node, OrrEffects *out)
{
    orr_raft_lease_drop(node);
    orr_consensus_enter(node, ORR_PHASE_GOSSIP);
    (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
}

static uint32_t
longest_lease_ms(const OrrNode *node)
{
    return (uint32_t)(node->context.lease_length.longest_ns / ORR_NS_PER_MS);
}

/* A member repeats this until it knows the result (NO_TIMER). */
static void
send_agreement(OrrNode *node, OrrEffects *out)
{
    const OrrConsensusSaved *saved = &node->consensus->saved;
    uint8_t text[4];
    OrrMove head = {.version = saved->attempt,
                    .index = own_disk(node),
                    .epoch = node->context.current_epoch,
                    .body = {text, sizeof text}};

    orr_store_u32(text, longest_lease_ms(node));
    if (node->consensus->founding.stored && head.index != 0) {
        orr_consensus_send(node, orr_members_find(node->context.members, &saved->founder),
                           ORR_CONSENSUS_AGREE, head, out);
    }
}

static void
on_found(OrrNode *node, const OrrMember *founder, const OrrMove *head, OrrEffects *out)
{
    OrrFoundingObstacle obstacle = orr_founding_own_obstacle(node);
    OrrFoundingTerms terms;

    if (!orr_founding_take_terms(&(OrrReader){head->body, false}, &terms)) {
        return;
    }
    if (head->version == node->consensus->saved.attempt) {
        send_agreement(node, out);
        return;
    }
    OrrFoundingObstacle objection =
        orr_bootstrap_on_attempt(node, &founder->id, (OrrFoundingCause)head->verdict);

    obstacle = obstacle != ORR_FOUNDING_READY ? obstacle : objection;
    if (obstacle == ORR_FOUNDING_READY && head->epoch != digest_of_tables(node)) {
        obstacle = ORR_FOUNDING_OTHER_MAP; /* SAME_MAP */
    }
    if (obstacle == ORR_FOUNDING_READY) {
        node->consensus->saved.terms = terms;
        agree(node, &founder->id, head->index, head->version, out);
    } else {
        orr_consensus_send(node, founder, ORR_CONSENSUS_REFUSE,
                           (OrrMove){.version = head->version, .verdict = (uint8_t)obstacle},
                           out);
    }
}

/* The founder */

static const OrrId *
member_at(const OrrClusterMap *map, guint index)
{
    return &g_array_index(map->members, OrrClusterMember, index).id;
}

static void
tell_all(OrrNode *node, OrrConsensusMessage subtype, OrrEffects *out)
{
    const OrrConsensus *self = node->consensus;
    OrrMove head = {.version = self->saved.attempt,
                    .index = own_disk(node),
                    .epoch = self->founding.digest,
                    .verdict = (uint8_t)self->founding.cause};
    uint8_t text[ORR_FOUNDING_TERMS_SIZE_MAX];
    OrrWriter writer = {text, 0};

    orr_founding_put_terms(&writer, &self->saved.terms);
    head.body = orr_bytes(text, writer.used);
    for (guint i = 0; i < self->founding.map->members->len; i++) {
        const OrrId *id = member_at(self->founding.map, i);

        if (subtype == ORR_CONSENSUS_ABORT ||
            orr_consensus_peer(node, id)->agreed != head.version) {
            orr_consensus_send(node, orr_members_find(node->context.members, id), subtype, head,
                               out);
        }
    }
}

static GByteArray *
encode_found(const OrrClusterMap *map)
{
    g_autoptr(GByteArray) bytes = g_byte_array_new();
    GByteArray *entry = g_byte_array_new();

    orr_cluster_map_encode(map, bytes);
    orr_map_entry_encode(
        &(OrrMapEntry){.type = ORR_MAP_ENTRY_FOUND, .bytes = {bytes->data, bytes->len}}, entry);
    return entry;
}

static bool
do_tables_fit(const OrrNode *node)
{
    g_autoptr(OrrClusterMap) map = describe_tables(node, true);
    g_autoptr(GByteArray) entry = encode_found(map);

    return map->shards->len <= ORR_CLUSTER_SHARDS_MAX && entry->len <= ORR_RAFT_ENTRY_MAX;
}

static void
begin_attempt(OrrNode *node, OrrEffects *out)
{
    OrrConsensus *self = node->consensus;
    OrrFounding *founding = &self->founding;
    OrrTime patience_ns = node->config.settings.node_timeout_ns / PATIENCE_SHARE;
    OrrFoundingTerms *terms = &self->saved.terms;
    OrrRaftMember voters[ORR_RAFT_VOTERS_MAX];

    founding->map = describe_tables(node, true);
    founding->map->epoch =
        MAX(node->context.current_epoch, orr_slotmap_version(node->context.slotmap));
    founding->map->lease_ms = longest_lease_ms(node);
    terms->lease_ms = founding->map->lease_ms;
    terms->voter_count = orr_voters_choose(node, founding->map, voters);
    for (size_t i = 0; i < terms->voter_count; i++) {
        terms->voters[i] = voters[i].id;
    }
    founding->digest = digest_of_tables(node);
    founding->cause = orr_bootstrap_cause(node);
    founding->until =
        node->now.mono_ns + (self->saved.needs_log
                                 ? patience_ns << MIN(founding->timeouts, DOUBLINGS_MAX)
                                 : patience_ns);
    agree(node, &node->sender.self, own_disk(node), orr_consensus_nonce(node), out);
    tell_all(node, ORR_CONSENSUS_FOUND, out);
}

/* In a cluster that serves, each attempt holds up failovers and changes of the map. */
static void
abort_attempt(OrrNode *node, OrrFoundingObstacle why, OrrEffects *out)
{
    OrrFounding *founding = &node->consensus->founding;
    OrrTime heartbeat = orr_heartbeat_ns(&node->context);

    tell_all(node, ORR_CONSENSUS_ABORT, out);
    release(node, out);
    founding->refusal = why;
    founding->not_before =
        node->now.mono_ns +
        (node->consensus->saved.needs_log
             ? orr_consensus_pause(node, founding->changed_at, PAUSE_MIN, heartbeat)
             : node->config.settings.node_timeout_ns);
    founding->at = founding->not_before;
}

static bool
have_all_agreed(const OrrNode *node)
{
    const OrrConsensus *self = node->consensus;

    for (guint i = 0; i < self->founding.map->members->len; i++) {
        const OrrId *id = member_at(self->founding.map, i);

        if (!orr_id_equal(id, &node->sender.self) &&
            orr_consensus_peer(node, id)->agreed != self->saved.attempt) { /* AGREE_NAMES */
            return false;
        }
    }
    return self->founding.stored;
}

/* The node belongs to a cluster that has run, so a later attempt waits neither for seeds nor
 * for CLUSTER BOOTSTRAP. */
static void
mark_as_survivor(OrrConsensusSaved *saved)
{
    saved->left_log = MAX(saved->left_log, 1);
}

static void
start_log(OrrNode *node, OrrEffects *out)
{
    OrrConsensus *self = node->consensus;
    OrrRaftMember voters[ORR_RAFT_VOTERS_MAX];
    size_t count = self->saved.terms.voter_count;
    g_autoptr(GByteArray) entry = encode_found(self->founding.map);

    orr_consensus_peer(node, &node->sender.self)->disk = own_disk(node);
    for (size_t i = 0; i < count; i++) {
        voters[i] = (OrrRaftMember){.id = self->saved.terms.voters[i], .part = ORR_RAFT_VOTER};
        voters[i].disk = orr_consensus_peer(node, &voters[i].id)->disk;
    }
    if (orr_raft_found(self->log.raft, voters, count, orr_bytes(entry->data, entry->len)) !=
        ORR_OK) {
        abort_attempt(node, ORR_FOUNDING_OTHER_MAP, out);
        return;
    }
    orr_node_trace(node, ORR_TRACE_NOTE, NULL, "founds the Raft log", out);
    if (!self->saved.needs_log) {
        mark_as_survivor(&self->saved); /* A crash may leave its new phase without the log. */
    }
    orr_consensus_enter(node, ORR_PHASE_LOG);
    (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
}

static void
on_agreement(OrrNode *node, const OrrMember *member, const OrrMove *head, OrrEffects *out)
{
    OrrConsensus *self = node->consensus;
    OrrClusterMap *map = self->founding.map;

    if (self->phase == ORR_PHASE_LOG) {
        orr_consensus_send(node, member, ORR_CONSENSUS_NEWS,
                           orr_consensus_head(node, ORR_BYTES_EMPTY), out);
    } else if (map == NULL || head->version != self->saved.attempt) {
        if (own_disk(node) != 0) {
            orr_consensus_send(node, member, ORR_CONSENSUS_ABORT,
                               (OrrMove){.version = head->version, .index = own_disk(node)},
                               out);
        }
    } else if (head->body.size == 4 && head->epoch <= ORR_CLUSTER_NUMBER_MAX) {
        OrrConsensusPeer *peer = orr_consensus_peer(node, &member->id);

        peer->agreed = head->version;
        peer->disk = head->index;
        map->epoch = MAX(map->epoch, head->epoch);
        map->lease_ms = MAX(map->lease_ms, orr_load_u32(head->body.data));
        if (have_all_agreed(node)) { /* ALL_AGREE */
            start_log(node, out);
        }
    }
}

/* A founder that has lost its disk does not know whether it has started the log. Only a node
 * that serves nothing without a log can take its word. */
static bool
is_own_abort(const OrrNode *node, const OrrMove *head)
{
    const OrrConsensusSaved *saved = &node->consensus->saved;

    return head->version == saved->attempt && /* ABORT_NAMES */
           (head->index == saved->founder_disk || saved->needs_log) &&
           node->consensus->founding.map == NULL;
}

void
orr_founding_receive(OrrNode *node, OrrMember *peer, const OrrMove *head, OrrEffects *out)
{
    const OrrConsensus *self = node->consensus;

    if (head->version == 0) {
        return;
    }
    if (head->flags == ORR_CONSENSUS_FOUND) {
        on_found(node, peer, head, out);
    } else if (head->flags == ORR_CONSENSUS_AGREE) {
        on_agreement(node, peer, head, out);
    } else if (head->flags == ORR_CONSENSUS_RENEW || head->flags == ORR_CONSENSUS_RENEWED) {
        orr_founding_on_renewal(node, peer, head, out);
    } else if (head->flags == ORR_CONSENSUS_ABORT && is_own_abort(node, head)) {
        release(node, out);
    } else if (head->flags == ORR_CONSENSUS_ABORT && head->version == self->saved.attempt) {
        orr_founding_on_forgotten(node, &peer->id, out); /* The founder has lost its disk. */
    } else if (head->flags == ORR_CONSENSUS_REFUSE && self->founding.map != NULL &&
               head->version == self->saved.attempt && head->verdict < ORR_FOUNDING_OBSTACLES) {
        abort_attempt(node, (OrrFoundingObstacle)head->verdict, out);
        orr_detector_probe(node->detector, node->now.mono_ns, peer, out); /* they compare */
    }
}

static void
give_up_attempt(OrrNode *node, OrrEffects *out)
{
    OrrConsensusSaved *saved = &node->consensus->saved;

    saved->needs_log = true;
    mark_as_survivor(saved);
    release(node, out);
}

/* Nobody else can tell the result of the attempt. The node stops serving, and then either finds
 * the log at other members or founds one with them (ORPHAN_WAITS). It refuses the frames of a
 * forgotten node, and those of a process that another has followed (ORPHAN_IGNORES). */
void
orr_founding_on_forgotten(OrrNode *node, const OrrId *id, OrrEffects *out)
{
    OrrConsensus *self = node->consensus;

    if (self->phase == ORR_PHASE_AGREED && orr_id_equal(id, &self->saved.founder) &&
        !orr_id_equal(id, &node->sender.self)) {
        give_up_attempt(node, out);
    }
}

/* Time */

/* In a large cluster, the turn of each member to be probed would take minutes. */
static void
probe_unknown(OrrNode *node, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count; i++) {
        OrrMember *member = members->list[i];

        if (member != members->self && orr_member_counts(member) &&
            member->probe.awaiting == 0 &&
            (member->probe.answered == 0 || member->capabilities_of != member->incarnation)) {
            orr_detector_probe(node->detector, node->now.mono_ns, member, out);
        }
    }
}

/* A node that has joined before the founding follows the cluster, as a later one does. A member
 * of a cluster that may still run `epoch-vote` waits for its operator instead. */
static void
demand_raft_of_newcomers(OrrNode *node, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;
    OrrMessage refusal = {.type = ORR_MESSAGE_REFUSAL, .refusal = ORR_REFUSAL_NEEDS_RAFT};

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (orr_member_counts(member) && member->shard->slot_count > 0 &&
            (member->offset > 1 ||
             (orr_member_is_primary(member) && !orr_member_can(member, ORR_CAN_RAFT)))) {
            return;
        }
    }
    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (orr_member_counts(member) && member->capabilities_of == member->incarnation &&
            !orr_member_can(member, ORR_CAN_RAFT)) {
            orr_sender_send(&node->sender, out, &member->address, &refusal);
        }
    }
}

static void
pursue_attempt(OrrNode *node, OrrEffects *out)
{
    OrrConsensus *self = node->consensus;

    if (self->founding.map == NULL) {
        if (self->founding.store_failed) {
            store_agreement(node, out);
        } else if (!orr_id_equal(&self->saved.founder, &node->sender.self)) {
            send_agreement(node, out);
        } else if (own_disk(node) == self->saved.founder_disk ||
                   (own_disk(node) != 0 && self->saved.needs_log)) {
            release(node, out); /* the attempt has ended with the previous process */
        } else if (own_disk(node) != 0) {
            give_up_attempt(node, out); /* The lost Raft files had the result. */
        }
    } else if (have_all_agreed(node)) {
        start_log(node, out);
    } else if (node->now.mono_ns >= self->founding.until) {
        self->founding.timeouts++;
        abort_attempt(node, ORR_FOUNDING_MEMBER_SILENT, out);
    } else {
        self->founding.at = MIN(self->founding.at, node->now.mono_ns + ASK_AGAIN);
        tell_all(node, ORR_CONSENSUS_FOUND, out);
    }
}

void
orr_founding_work(OrrNode *node, OrrEffects *out)
{
    OrrFounding *self = &node->consensus->founding;
    OrrTime now_ns = node->now.mono_ns;

    if (now_ns < self->at) {
        return;
    }
    self->at = now_ns + orr_consensus_pause(node, self->changed_at, PAUSE_MIN,
                                            orr_heartbeat_ns(&node->context));
    orr_bootstrap_warn(node, out);
    if (node->consensus->phase == ORR_PHASE_AGREED) {
        pursue_attempt(node, out);
        orr_founding_renew(node, out);
    } else if (now_ns >= self->not_before && orr_founding_may_begin(node)) {
        OrrFoundingObstacle obstacle = orr_founding_obstacle(node);

        if (obstacle == ORR_FOUNDING_READY && !do_tables_fit(node)) {
            self->refusal = ORR_FOUNDING_TOO_LARGE;
            self->not_before = now_ns + node->config.settings.node_timeout_ns;
        } else if (obstacle == ORR_FOUNDING_READY) {
            begin_attempt(node, out);
        } else if (obstacle != ORR_FOUNDING_LOG_EXISTS) {
            probe_unknown(node, out);
        }
        if (obstacle == ORR_FOUNDING_MEMBER_UNWILLING && node->consensus->saved.needs_log) {
            demand_raft_of_newcomers(node, out);
        }
    }
}
