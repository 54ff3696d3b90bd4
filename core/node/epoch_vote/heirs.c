/* heirs.c - the slots of a cache's dead node go to the living, empty; and it gets them again.
 *
 *     nobody of a shard lives --> a node timeout later, and when its lease is surely over,
 *     the living primary with the smallest id gives its slots to all of them, evenly
 *
 * One speaks for all, as a slow node does (drain.c), so that no slot is claimed twice. If it
 * does not, the next one does after `rank-delay`. A node that is back sooner keeps its slots
 * and its data. One that comes back later asks for its slots again, and their owners agree:
 * what they cached there is lost, their own slots stay as they are.
 *
 * Somebody who is cut off may not know yet, and has a lease for a while. So who speaks has just
 * been heard by a majority of the voters, and slots that come from another shard are served
 * when a majority knows whose they are: "Accord" in election/epoch_vote/lease.h. Clients wait
 * for that, as a rule for a round trip.
 *
 * An owner that is cut off may give slots away while its lease lasts. That gift must lose when
 * the cut heals, because an heir serves the slots by then. So a gift takes the next epoch,
 * an inheritance skips several, and a node passes on no slot before a majority knows that
 * it has it.
 *
 * When is the lease over? A voter that accuses the owner has not been answered by it for a node
 * timeout N, and stopped granting two heartbeats after the first unanswered probe; that one was
 * sent N less a heartbeat before the verdict, or earlier. So the last lease ends three
 * heartbeats after the verdict, and among the majority that accuses is one of each majority
 * that grants. An owner that refutes the verdict gets new leases, and the voters that have
 * granted them hold up the accord (election/epoch_vote/accord.c). */
#include "node/cluster/other_settings.h"
#include "node/epoch_vote/kind.h"
#include "node/moves/keys/move.h"

#define LEASE_HEARTBEATS 3

static OrrHeirs *
heirs_of(const OrrNode *node)
{
    return &orr_vote_state(node)->heirs;
}

static bool
has_heirs(const OrrNode *node)
{
    const OrrSettings *settings = &node->config.settings;

    return orr_node_has_cache_data(node) && node->election->kind->leases != NULL &&
           !ORR_PLANTED(settings, NO_HEIRS);
}

/* With `failover: no` a node starts no inheritance, but others may still give it slots. */
static bool
shares_out_dead(const OrrNode *node)
{
    return has_heirs(node) && orr_node_may_lose_data(node) && node->config.settings.failover;
}

static bool
is_dead(const OrrNode *node, const OrrShard *shard)
{
    const OrrMember *primary = orr_members_primary_of(node->context.members, shard);

    return shard->slot_count > 0 && (primary == NULL || primary->state != ORR_MEMBER_ALIVE) &&
           orr_node_shard_is_dead(node, &shard->id);
}

/* How many others come first. */
static uint32_t
rank_of(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    uint32_t rank = 0;

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (orr_id_compare(&member->id, &members->self->id) >= 0) {
            break;
        }
        rank += orr_node_takes_slots(member);
    }
    return rank;
}

static OrrTime
due_at(const OrrNode *node, const OrrShard *shard)
{
    const OrrMember *primary = orr_members_primary_of(node->context.members, shard);
    OrrTime lease_over =
        shard->dead_since + LEASE_HEARTBEATS * orr_heartbeat_ns(&node->context);
    /* A node that can send but not receive goes on probing after the verdict. */
    OrrTime grace = primary == NULL ? 0
                                    : MIN(primary->pulse_at, shard->dead_since) +
                                          node->context.lease_length.longest_ns;

    return MAX(lease_over, grace);
}

void
orr_node_note_dead_shards(OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    bool none_before = heirs_of(node)->inherit_at == ORR_NEVER;

    heirs_of(node)->inherit_at = ORR_NEVER;
    if (!shares_out_dead(node) || (members->slots_unserved == 0 && none_before)) {
        return;
    }
    for (size_t i = 0; i < members->shard_count; i++) {
        OrrShard *shard = members->shards[i];

        if (!is_dead(node, shard)) {
            shard->dead_since = 0;
            continue;
        }
        if (shard->dead_since == 0) {
            shard->dead_since = node->now.mono_ns;
        }
        heirs_of(node)->inherit_at = MIN(heirs_of(node)->inherit_at, due_at(node, shard));
    }
    if (heirs_of(node)->inherit_at != ORR_NEVER) {
        heirs_of(node)->inherit_at += rank_of(node) * node->config.settings.rank_delay_ns;
    }
}

/* Accord */

/* The election has one request, which move_given.c uses too. Without a request, any
 * lease counts as accord. So it ends when neither needs it. */
static void
ask_voters(OrrNode *node)
{
    const OrrAccordRequest *given = orr_accord_of(node);
    bool shared = given->accord_at > 0;

    heirs_of(node)->since = node->now.mono_ns;
    heirs_of(node)->at = node->now.mono_ns + node->context.lease_length.own_ns / 4;
    orr_election_seek_accord(node->election, node->now.mono_ns,
                             shared ? &given->giver : &ORR_ID_NONE,
                             shared ? given->given_in : 0);
}

static void
stop_asking(OrrNode *node, OrrTime again_at)
{
    heirs_of(node)->since = 0;
    heirs_of(node)->at = again_at;
    if (orr_accord_of(node)->accord_at == 0) {
        orr_election_end_accord(node->election);
    }
}

static void
hold_from(OrrNode *node, uint64_t version)
{
    if (node->slots.heritage_version == 0) {
        node->slots.heritage_since = node->now.mono_ns;
        node->slots.heritage_version = version;
    }
    node->slots.heritage_version = MIN(node->slots.heritage_version, version);
    ask_voters(node);
}

void
orr_node_expect_heritage(OrrNode *node, const OrrSlotsRecord *claim)
{
    const OrrId *own = &orr_node_self(node)->shard->id;
    uint32_t cursor = claim->range.first;
    OrrSlotsRecord part;

    if (!has_heirs(node) || !orr_id_equal(&claim->shard, own) || !orr_node_is_primary(node)) {
        return;
    }
    while (orr_slotmap_next(node->context.slotmap, &cursor, claim->range.last, &part) ==
           ORR_OK) {
        if (!orr_id_is_none(&part.shard) && !orr_id_equal(&part.shard, own) &&
            orr_claim_beats(claim, &part.shard, part.version)) {
            hold_from(node, claim->version);
            return;
        }
    }
}

/* The last process or primary may still have waited for the accord. A lease does not replace
 * it, because this node's own vote counts there without a check. */
void
orr_node_resume_heritage(OrrNode *node)
{
    if (has_heirs(node) && orr_node_is_primary(node) &&
        node->coordinator->decides_alone(node) &&
        orr_slotmap_version(node->context.slotmap) > 1) {
        hold_from(node, 2); /* Slots that have never moved have version 1. */
    }
}

/* Voters that do not agree do not renew the lease either: so for half of the time they are not
 * asked to. */
void
orr_node_settle_heritage(OrrNode *node)
{
    OrrTime now_ns = node->now.mono_ns;

    if (node->slots.heritage_version == 0 && !heirs_of(node)->speaks) {
        if (heirs_of(node)->since != 0) {
            stop_asking(node, ORR_NEVER);
        }
        heirs_of(node)->at = ORR_NEVER;
        return;
    }
    if (heirs_of(node)->since == 0) {
        if (now_ns >= heirs_of(node)->at) {
            ask_voters(node);
        }
    } else if (orr_election_has_accord(node->election, now_ns)) {
        stop_asking(node, ORR_NEVER);
        if (node->slots.heritage_version != 0) {
            node->slots.heritage_version = 0;
            node->change++;
            orr_node_unpark(node);
        }
        heirs_of(node)->may_speak = heirs_of(node)->speaks;
        heirs_of(node)->speaks = false;
        if (heirs_of(node)->may_speak) {
            heirs_of(node)->inherit_at = now_ns;
        }
    } else if (now_ns >= heirs_of(node)->at) {
        heirs_of(node)->at = now_ns + node->context.lease_length.own_ns / 4;
        if (orr_node_voters_answered(node, heirs_of(node)->since)) { /* or they are far away */
            stop_asking(node, heirs_of(node)->at);
        }
    }
}

/* Speaking for the dead */

/* A forgotten primary may have its lease from voters that no longer take part in an accord. */
static bool
has_forgotten_lease_holder(const OrrNode *node, const OrrShard *shard)
{
    const OrrMembers *members = node->context.members;

    return orr_members_primary_of(members, shard) == NULL &&
           node->context.voters_peak > orr_members_voters(members);
}

static void
share_out_dead(OrrNode *node, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;
    OrrTime delay = rank_of(node) * node->config.settings.rank_delay_ns;

    for (size_t i = 0; i < members->shard_count; i++) {
        const OrrShard *shard = members->shards[i];

        if (is_dead(node, shard) && shard->dead_since != 0 &&
            !has_forgotten_lease_holder(node, shard) &&
            due_at(node, shard) + delay <= node->now.mono_ns &&
            orr_node_share_out(node, shard, out)) {
            orr_node_trace(node, ORR_TRACE_NOTE, &shard->primary,
                           "gives the slots of a dead node to the others", out);
        }
    }
}

/* Heirs serve only when a majority has stored their claims. Without one the slots stay with
 * their owner, which may return. */
static bool
can_store(const OrrMembers *members, const OrrMember *voter, const void *context)
{
    const OrrNode *node = context;

    return voter == members->self ? !node->data.disk_failed
                                  : orr_member_answers(voter) && !voter->probe.disk_failed;
}

void
orr_node_heirs_time(OrrNode *node, OrrEffects *out)
{
    OrrTime now_ns = node->now.mono_ns;
    bool may_speak = heirs_of(node)->may_speak;

    if (now_ns < heirs_of(node)->inherit_at) {
        return;
    }
    heirs_of(node)->inherit_at =
        now_ns + orr_heartbeat_ns(&node->context); /* if it cannot be now */
    heirs_of(node)->may_speak = false;
    if (!orr_node_leads(node) || !orr_node_takes_slots(orr_node_self(node)) ||
        orr_node_has_unlike_member(node) ||
        !orr_members_agree(node->context.members, can_store, node)) {
        heirs_of(node)->speaks = false;
    } else if (may_speak) {
        share_out_dead(node, out);
    } else if (!heirs_of(node)->speaks) {
        heirs_of(node)->speaks = true;
        ask_voters(node);
    }
}

/* Claims that are heard before this node serves again were made while it was away. */
void
orr_node_note_heirs(OrrNode *node, const OrrSlotRange *range)
{
    bool away = node->role.fence == ORR_FENCE_BOOTING ||
                node->role.fence == ORR_FENCE_NO_LEASE ||
                node->role.fence == ORR_FENCE_NOT_PRIMARY;

    if (shares_out_dead(node) && away) {
        orr_drain_want_back(node, *range);
    }
}

void
orr_node_heirs_begin(OrrNode *node)
{
    heirs_of(node)->inherit_at = ORR_NEVER;
    heirs_of(node)->at = ORR_NEVER;
}

OrrTime
orr_node_heirs_deadline(const OrrNode *node)
{
    return MIN(heirs_of(node)->inherit_at, heirs_of(node)->at);
}
