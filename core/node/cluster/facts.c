/* facts.c - what a fact that a peer tells changes here, and what follows from it. */
#include "data/replication_node.h"
#include "membership/members.h"
#include "node/base/coordinator.h"
#include "node/cluster/stranded.h"
#include "node/internal.h"

static void
announce_above(OrrNode *node, uint64_t incarnation, OrrEffects *out)
{
    OrrTrace trace = orr_trace(ORR_TRACE_REFUTED);
    OrrFact fact;

    orr_node_set_incarnation(node, incarnation + 1, out);
    fact = orr_member_fact(orr_node_self(node), node->now.mono_ns);
    orr_gossip_shout(node->context.gossip, &fact, 1, out);
    trace.value = node->sender.incarnation;
    orr_context_trace(&node->context, out, &trace);
}

static void
on_block_stored(void *owner, OrrStatus status, uint64_t incarnation, OrrNow now,
                OrrEffects *out)
{
    OrrNode *node = owner;

    (void)now;
    if (status != ORR_OK || node->life != ORR_LIFE_UP) {
        return; /* The peers repeat what they believe. */
    }
    node->boot.incarnation_synced =
        MAX(node->boot.incarnation_synced, incarnation + ORR_INCARNATION_BLOCK);
    if (incarnation >= node->sender.incarnation) {
        announce_above(node, incarnation, out);
    }
}

/* An incarnation beyond the reserved block waits for the disk, or a power cut would undo it. */
static void
refute(OrrNode *node, uint64_t incarnation, OrrEffects *out)
{
    OrrBoots *boot = &node->boot;

    if (incarnation + 1 < boot->incarnation_synced) {
        announce_above(node, incarnation, out);
        return;
    }
    boot->incarnation_reserved =
        MAX(boot->incarnation_reserved, incarnation + ORR_INCARNATION_BLOCK);
    orr_persist_life(node->persist, boot->incarnation_reserved, boot->count);
    (void)orr_persist_commit(node->persist, node->now, on_block_stored, node, incarnation, out);
}

/* An operator may tell a node to forget this one behind a cut, while the others elect it. The
 * tombstone is of the incarnation that the forgetting node knew, and each election begins a new
 * one. So an older tombstone says nothing of the primary that this node has become, and nobody
 * else could serve its slots. */
static bool
was_elected_since(const OrrNode *node, const OrrMemberRecord *tombstone)
{
    return tombstone->incarnation < node->role.elected && !node->role.forgotten &&
           orr_node_is_primary(node) && orr_node_self(node)->shard->slot_count > 0 &&
           !ORR_PLANTED(&node->config.settings, WINNERS_FORGOTTEN);
}

/* Moves do not wait for a forgotten replica, so it must catch up before it stands again. */
void
orr_node_note_exclusion(OrrNode *node)
{
    node->role.was_excluded = true;
    node->role.excluded_at = node->now.mono_ns;
    orr_replication_forget_age(node->replication);
    orr_node_sync_data_view(node);
}

/* A member of lww serves without a lease. So it must know after a restart behind a cut, too,
 * that it is no member any more. */
void
orr_node_set_forgotten(OrrNode *node, bool forgotten, OrrEffects *out)
{
    if (node->role.forgotten != forgotten) {
        if (forgotten) {
            orr_stranded_on_forgotten(node, out);
        }
        orr_node_note_exclusion(node);
        node->role.forgotten = forgotten;
        /* An admission ends the ban. The node may apply its FORGET from the log only later. */
        node->role.banned_until = forgotten ? node->role.banned_until : 0;
        node->context.members->change++;
        orr_persist_self_forgotten(node->persist, forgotten, false);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
}

static void
name_duplicate(OrrNode *node, const OrrAddress *address, const char *advice, OrrEffects *out)
{
    char ip[ORR_ADDRESS_TEXT_SIZE];
    char text[2 * ORR_TRACE_TEXT_MAX];

    orr_address_format_ip(address, ip);
    g_snprintf(text, sizeof text, "has the same id as the node at %s port %u: %s", ip,
               address->port, advice);
    orr_node_warn(node, text, out);
}

/* Another member may have that address by now. The question has the lowest incarnation, so that
 * such a member learns nothing from it. */
bool
orr_node_asks_former_address(OrrNode *node, OrrEffects *out)
{
    OrrMessage question = {.type = ORR_MESSAGE_ECHO, .echo = (uint64_t)node->now.mono_ns + 1};
    OrrSender sender = node->sender;

    node->role.former_asked_at = 0;
    if (orr_address_is_none(&node->role.former_address)) {
        return false;
    }
    sender.incarnation = 1;
    orr_sender_send(&sender, out, &node->role.former_address, &question);
    node->role.former_address = (OrrAddress){0};
    node->role.former_asked_at = (OrrTime)question.echo;
    node->housekeeping_at = node->now.mono_ns + orr_heartbeat_ns(&node->context) / 2;
    return true;
}

/* A copy stays silent for good: its data are old also when the original has stopped. */
void
orr_node_on_own_id(OrrNode *node, const OrrAddress *from, const OrrMessage *message,
                   OrrEffects *out)
{
    if (node->life == ORR_LIFE_UP && message->type == ORR_MESSAGE_ECHO &&
        orr_address_compare(from, &orr_node_self(node)->address) != 0) {
        OrrMessage answer = {.type = ORR_MESSAGE_ECHO_BACK, .echo = message->echo};

        orr_sender_send(&node->sender, out, from, &answer);
        name_duplicate(node, from, "stop that copy", out);
    } else if (message->type == ORR_MESSAGE_ECHO_BACK && node->role.former_asked_at != 0 &&
               message->echo == (uint64_t)node->role.former_asked_at) {
        node->role.former_asked_at = 0;
        node->housekeeping_at = ORR_NEVER;
        name_duplicate(node, from, "is a copy, and does not start", out);
    } else if (node->life == ORR_LIFE_UP) {
        orr_node_note_echo(node, message);
    }
}

/* One such record may be of an earlier process. Two in quick succession are of a running one.
 */
static void
warn_of_duplicate(OrrNode *node, const OrrMemberRecord *record, OrrEffects *out)
{
    OrrTime now_ns = node->now.mono_ns;
    OrrTime timeout_ns = node->config.settings.node_timeout_ns;

    if (record->incarnation < orr_node_self(node)->incarnation ||
        orr_address_compare(&record->address, &orr_node_self(node)->address) == 0) {
        return;
    }
    if (node->role.displaced_at != 0 && now_ns - node->role.displaced_at < timeout_ns &&
        (node->role.duplicate_told_at == 0 ||
         now_ns - node->role.duplicate_told_at >= timeout_ns)) {
        node->role.duplicate_told_at = now_ns;
        name_duplicate(node, &record->address, "stop the one with the copied directory", out);
    }
    node->role.displaced_at = now_ns;
}

/* Somebody believes that this node failed, was forgotten,
 * or lives a later life than it does. */
static void
answer_for_self(OrrNode *node, const OrrMemberRecord *record, OrrEffects *out)
{
    bool failed = record->state == ORR_MEMBER_FAILED &&
                  record->incarnation == orr_node_self(node)->incarnation;

    if (record->state == ORR_MEMBER_FORGOTTEN) {
        if (node->boot.incarnation_reserved >= record->incarnation + ORR_ADMIT_STEP) {
            return; /* The node was admitted since, and is storing its new incarnation. */
        }
        if (was_elected_since(node, record)) {
            refute(node, record->incarnation + ORR_ADMIT_STEP, out);
            return;
        }
        if (!node->role.forgotten || node->role.banned_until == 0) {
            orr_node_set_forgotten(node, true, out);
            orr_node_trace(node, ORR_TRACE_MEMBER_FORGOTTEN, &node->sender.self, "this node",
                           out);
        }
        node->role.banned_until =
            node->now.mono_ns + (record->ban_s + INT64_C(1)) * ORR_NS_PER_S;
        return;
    }
    /* An operator has admitted this node again before it heard of its FORGET. */
    if (record->incarnation > node->boot.incarnation_reserved + ORR_ADMIT_STEP / 2) {
        orr_node_note_exclusion(node);
    }
    if (!failed) { /* That verdict may come from other forgotten nodes. */
        orr_node_set_forgotten(node, false, out);
    }
    warn_of_duplicate(node, record, out);
    node->role.lost_epochs |= (node->boot.count == 1 || orr_restored_is_waiting(node)) &&
                              record->incarnation > orr_node_self(node)->incarnation;
    if (!failed || orr_detector_accused(node->detector, node->now.mono_ns, out)) {
        refute(node, record->incarnation, out);
    }
}

void
orr_node_refute(OrrNode *node, OrrEffects *out)
{
    if (orr_detector_acquitted(node->detector)) {
        refute(node, orr_node_self(node)->incarnation, out);
    }
}

void
orr_node_retell(OrrNode *node, const OrrFact *fact)
{
    if (!node->in_bulk) {
        orr_gossip_tell(node->context.gossip, fact);
    }
}

static bool
leaves_own_shard(const OrrNode *node, const OrrMemberRecord *record)
{
    const OrrShard *own = orr_node_self(node)->shard;

    for (const OrrMember *mate = own->mates; mate != NULL; mate = mate->next_mate) {
        if (orr_id_equal(&mate->id, &record->id)) {
            return !orr_id_equal(&own->id, &record->shard);
        }
    }
    return false;
}

static void
take_member(OrrNode *node, const OrrMemberRecord *record, OrrEffects *out)
{
    OrrContext *context = &node->context;
    OrrMapChange news = {.type = ORR_MAP_MEMBER, .origin = ORR_MAP_HEARD, .member = *record};
    uint32_t forgotten = (uint32_t)context->members->count - context->members->counting;
    bool leaves_shard = leaves_own_shard(node, record);
    OrrMerge merge = orr_map_hear(node, &news, out);
    OrrMember *member = orr_members_find(context->members, &record->id);
    OrrFact fact;

    if (member != NULL && record->state == ORR_MEMBER_FORGOTTEN) {
        member->probe.tombstone_at = node->now.mono_ns;
    }
    switch (merge) {
    case ORR_MERGE_KNOWN:
    case ORR_MERGE_REFUSED:
    case ORR_MERGE_COLLISION:
        return;
    case ORR_MERGE_ABOUT_SELF:
        answer_for_self(node, record, out);
        return;
    case ORR_MERGE_ADDED:
        if (record->state != ORR_MEMBER_FORGOTTEN) {
            orr_node_trace(node, ORR_TRACE_MEMBER_ADDED, &record->id, NULL, out);
        }
        break;
    case ORR_MERGE_MOVED:
        orr_node_trace(node, ORR_TRACE_MEMBER_MOVED, &record->id, NULL, out);
        node->saved.members_count = 0; /* A new address is stored as soon as a new member. */
        orr_member_forget_evidence(member, context->settings, node->now.mono_ns, true);
        break;
    case ORR_MERGE_RETURNED:
        orr_node_trace(node, ORR_TRACE_RECOVERED_PEER, &record->id, NULL, out);
        orr_member_forget_evidence(member, context->settings, node->now.mono_ns, false);
        break;
    case ORR_MERGE_FORGOTTEN:
        orr_node_trace(node, ORR_TRACE_MEMBER_FORGOTTEN, &record->id, NULL, out);
        break;
    case ORR_MERGE_CHANGED:
        if (member->state == ORR_MEMBER_FAILED) { /* a later process has run meanwhile */
            member->probe.refused_since = 0;
        }
        break;
    case ORR_MERGE_FAILED:
        break;
    }
    if (context->members->count - context->members->counting < forgotten &&
        orr_member_counts(member) && merge != ORR_MERGE_ADDED) {
        orr_node_trace(node, ORR_TRACE_MEMBER_ADDED, &record->id, NULL, out); /* once more */
    }
    if (leaves_shard) { /* After a restart, this node must not count on that copy. */
        node->saved.members_at = node->now.mono_ns;
    }
    fact = orr_member_fact(member, node->now.mono_ns);
    orr_node_retell(node, &fact);
}

static void
take_shard(OrrNode *node, const OrrShardRecord *record, OrrEffects *out)
{
    OrrMapChange news = {
        .type = ORR_MAP_PRIMARY, .origin = ORR_MAP_HEARD, .primary.record = *record};

    (void)orr_map_hear(node, &news, out);
}

/* More than a probe carries comes of an exchange. It has no doubts, and whoever else lacks its
 * facts finds out by digests as this node did. */
#define BULK_SIZE (ORR_FACT_SIZE_MAX * (ORR_PULSE_FACTS_MAX + 1))

/* In a large cluster the entries that facts are about are seldom in the cache: all are fetched
 * at once, not one after the other. */
#define MEMBERS_LARGE 64u

static void
expect_facts(const OrrMembers *members, OrrBytes facts, unsigned stage)
{
    OrrFact fact;

    while (orr_fact_next(&facts, &fact) == ORR_OK) {
        switch (fact.kind) {
        case ORR_FACT_MEMBER:
            orr_members_expect(members, &fact.member.id, stage);
            orr_members_expect_shard(members, &fact.member.shard, stage);
            break;
        case ORR_FACT_SHARD:
            orr_members_expect_shard(members, &fact.shard.shard, stage);
            break;
        case ORR_FACT_SLOTS:
            orr_members_expect_shard(members, &fact.slots.shard, stage);
            break;
        case ORR_FACT_DOUBT:
            orr_members_expect(members, &fact.doubt.id, stage);
            break;
        case ORR_FACT_CLAIMS:
            orr_members_expect_shard(members, &fact.claims.shard, stage);
            break;
        case ORR_FACT_CAPABILITIES:
        case ORR_FACT_CONTACT:
        case ORR_FACT_COVERAGE:
            break;
        }
    }
}

/* A list is told to those who lack it by those who find that out, not by rumours. */
static void
take_claims(OrrNode *node, OrrClaimsRecord *claims, OrrEffects *out)
{
    bool in_bulk = node->in_bulk;
    OrrSlotsRecord claim;

    node->in_bulk = true;
    while (orr_claims_next(claims, &claim) == ORR_OK) {
        orr_map_hear_claim(node, &claim, ORR_MAP_HEARD, out);
    }
    node->in_bulk = in_bulk;
}

OrrSpeaker
orr_node_take_facts(OrrNode *node, OrrBytes facts, OrrEffects *out)
{
    OrrContext *context = &node->context;
    OrrSpeaker speaker = {.capabilities = 0};
    OrrFact fact;
    OrrMember *doubted;

    node->in_bulk = facts.size > BULK_SIZE;
    if (context->members->count > MEMBERS_LARGE) {
        expect_facts(context->members, facts, 0);
        expect_facts(context->members, facts, 1);
    }
    while (orr_fact_next(&facts, &fact) == ORR_OK) {
        switch (fact.kind) {
        case ORR_FACT_MEMBER:
            take_member(node, &fact.member, out);
            break;
        case ORR_FACT_SHARD:
            take_shard(node, &fact.shard, out);
            break;
        case ORR_FACT_SLOTS:
            orr_map_hear_claim(node, &fact.slots, ORR_MAP_HEARD, out);
            break;
        case ORR_FACT_DOUBT:
            doubted = orr_members_find(context->members, &fact.doubt.id);
            if (doubted != NULL && doubted != context->members->self &&
                doubted->incarnation == fact.doubt.incarnation) {
                orr_detector_on_doubt(node->detector, node->now.mono_ns, doubted, out);
            }
            break;
        case ORR_FACT_CAPABILITIES:
            speaker.capabilities = fact.capabilities;
            break;
        case ORR_FACT_CONTACT:
        case ORR_FACT_COVERAGE:
            speaker.contact = fact.contact;
            break;
        case ORR_FACT_CLAIMS:
            take_claims(node, &fact.claims, out);
            break;
        }
    }
    node->in_bulk = false;
    if (node->role.forgotten) {
        orr_stranded_on_facts(node, out);
    }
    return speaker;
}
