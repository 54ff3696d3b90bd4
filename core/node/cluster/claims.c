#include "election/kinds.h"
#include "node/internal.h"
#include "node/moves/keys/move.h"

typedef struct Proposal {
    uint64_t ticket;
    unsigned flags;
    OrrReceipt receipt;
    OrrStatus *result; /* while orr_node_propose() has not returned; then NULL */
    size_t count;
    OrrSlotsRecord claims[];
} Proposal;

void
orr_node_claims_begin(OrrNode *node)
{
    node->claims.undecided = g_ptr_array_new_with_free_func(g_free);
}

void
orr_node_claims_free(OrrNode *node)
{
    g_ptr_array_unref(node->claims.undecided);
}

void
orr_node_claims_reset(OrrNode *node, OrrEffects *out)
{
    while (node->claims.undecided->len > 0) {
        const Proposal *first = g_ptr_array_index(node->claims.undecided, 0);

        orr_node_on_decided(node, node->now, ORR_REFUSED,
                            &(OrrProposal){.ticket = first->ticket}, out);
    }
}

/* Other nodes hear of the claims when they are on disk. Otherwise this node could use their
 * versions for other claims after a restart. */
static void
obey(OrrNode *node, const OrrSlotsRecord *claims, size_t count, unsigned flags, OrrEffects *out)
{
    g_autofree OrrFact *facts = g_new(OrrFact, count);
    size_t changed = 0;
    OrrEffects *stored;

    for (size_t i = 0; i < count; i++) {
        if (orr_node_apply_claim(node, &claims[i], true, out)) {
            facts[changed++] = (OrrFact){.kind = ORR_FACT_SLOTS, .slots = claims[i]};
        }
    }
    if (changed == 0) {
        return;
    }
    orr_persist_epoch(node->persist, node->context.current_epoch);
    orr_persist_slots(node->persist, node->context.slotmap, &orr_node_self(node)->shard->id);
    stored = (flags & ORR_CLAIM_AGREED) != 0
                 ? orr_open_written(node, out)
                 : orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    orr_gossip_shout(node->context.gossip, facts, changed, stored);
}

void
orr_node_accept_slots(OrrNode *node, const OrrSlotsRecord *claims, size_t count,
                      OrrEffects *out)
{
    obey(node, claims, count, ORR_CLAIM_AGREED, out);
}

static Proposal *
steal_proposal(OrrClaims *claims, uint64_t ticket)
{
    for (guint i = 0; i < claims->undecided->len; i++) {
        const Proposal *proposal = g_ptr_array_index(claims->undecided, i);

        if (proposal->ticket == ticket) {
            return g_ptr_array_steal_index(claims->undecided, i);
        }
    }
    return NULL;
}

void
orr_node_on_decided(void *owner, OrrNow now, OrrStatus status, const OrrProposal *proposal,
                    OrrEffects *out)
{
    OrrNode *node = owner;
    g_autofree Proposal *own = steal_proposal(&node->claims, proposal->ticket);

    (void)now;
    if (status == ORR_OK) {
        obey(node, proposal->claims, proposal->count, own == NULL ? 0 : own->flags, out);
    }
    if (own == NULL) {
        return; /* proposed by another node, or before a restart */
    }
    if (own->result != NULL) {
        *own->result = status;
        return;
    }
    node->still = false;
    orr_node_unpark(node);
    orr_receipt_answer(node, &own->receipt, status == ORR_OK ? NULL : ORR_ERROR_CLAIM_REFUSED);
}

bool
orr_node_is_proposed(const OrrNode *node, OrrSlotRange range)
{
    for (guint i = 0; i < node->claims.undecided->len; i++) {
        const Proposal *proposal = g_ptr_array_index(node->claims.undecided, i);

        for (size_t k = 0; k < proposal->count; k++) {
            const OrrSlotRange *named = &proposal->claims[k].range;

            if (named->first <= range.last && range.first <= named->last) {
                return true;
            }
        }
    }
    return false;
}

static bool
may_propose(const OrrNode *node, const OrrSlotsRecord *claims, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (orr_node_is_proposed(node, claims[i].range)) {
            return false;
        }
    }
    return node->claims.undecided->len < ORR_PROPOSALS_MAX;
}

OrrStatus
orr_node_propose(OrrNode *node, const OrrSlotsRecord *claims, size_t count, unsigned flags,
                 OrrReceipt receipt, OrrEffects *out)
{
    OrrStatus result = ORR_AGAIN;
    Proposal *own;

    if (count == 0) {
        return ORR_OK;
    }
    if (!may_propose(node, claims, count)) {
        return ORR_REFUSED;
    }
    own = g_malloc(sizeof *own + count * sizeof claims[0]);
    *own = (Proposal){++node->claims.last_ticket, flags, receipt, &result, count};
    for (size_t i = 0; i < count; i++) {
        uint64_t present = orr_slots_version(node->context.slotmap, &claims[i].range);

        own->claims[i] = claims[i];
        own->claims[i].version = MAX(claims[i].version, present + 1);
    }
    g_ptr_array_add(node->claims.undecided, own);
    orr_election_propose(
        node->election, node->now,
        &(OrrProposal){own->ticket, own->claims, count, (flags & ORR_CLAIM_NEW_EPOCH) != 0},
        out);
    if (result == ORR_AGAIN) {
        own->result = NULL;
    }
    return result;
}

OrrStatus
orr_node_propose_all(OrrNode *node, const GArray *claims, unsigned flags, OrrReceipt receipt,
                     OrrEffects *out)
{
    return orr_node_propose(node, (const void *)claims->data, claims->len, flags, receipt, out);
}

/* Claims of other nodes */

static void
follow(OrrNode *node, const OrrSlotsRecord *claim, OrrEffects *out)
{
    orr_given_expect(node, claim, out);
    if (orr_node_apply_claim(node, claim, false, out)) {
        orr_node_retell(node, &(OrrFact){.kind = ORR_FACT_SLOTS, .slots = *claim});
    }
}

/* A rival claim to a slot with which this primary was elected comes from a previous primary
 * that gave the slot away during a partition. The receiver is not serving it yet
 * (move_given.c), so this primary keeps it. Its own claims are above its epoch, so it contests
 * a slot only once. */
static bool
keeps_slot(const OrrNode *node, const OrrSlotsRecord *rival, uint16_t slot)
{
    const OrrShard *own = orr_node_self(node)->shard;
    OrrSlotView view = orr_slotmap_get(node->context.slotmap, slot);

    return view.version < rival->version && orr_id_equal(&view.shard, &own->id) &&
           view.version < own->epoch && !orr_node_awaits_accord(node, slot) &&
           !orr_node_is_in_transit(node, slot, &rival->shard);
}

/* The claims with which a primary that has a lease answers a rival one; or NULL. */
static GArray *
counterclaims(const OrrNode *node, const OrrSlotsRecord *rival)
{
    const OrrId *own = &orr_node_self(node)->shard->id;
    GArray *claims = NULL;

    if ((node->role.fence != ORR_FENCE_NONE && node->role.fence != ORR_FENCE_RENEWING) ||
        !orr_node_is_primary(node) || orr_id_equal(&rival->shard, own) ||
        node->role.lease_until == ORR_NEVER) {
        return NULL;
    }
    for (uint32_t slot = rival->range.first; slot <= rival->range.last; slot++) {
        if (keeps_slot(node, rival, (uint16_t)slot)) {
            OrrSlotsRecord claim = {*own, 0, {(uint16_t)slot, (uint16_t)slot}};

            claims = claims != NULL ? claims : g_array_new(false, false, sizeof claim);
            g_array_append_val(claims, claim);
        }
    }
    return claims;
}

static void
end_contest(OrrNode *node, bool kept, OrrEffects *out)
{
    OrrSlotsRecord rival = node->claims.contested;

    node->claims.contested.version = 0;
    if (kept) {
        orr_node_trace(node, ORR_TRACE_NOTE, NULL,
                       "keeps slots that the previous primary had given away", out);
    }
    follow(node, &rival, out);
}

static void
on_contest_decided(OrrNode *node, uint64_t ticket, const char *error)
{
    (void)ticket;
    end_contest(node, error == NULL, node->out);
}

void
orr_node_hear_claim(OrrNode *node, const OrrSlotsRecord *claim, OrrEffects *out)
{
    g_autoptr(GArray) kept = NULL;
    OrrStatus status;

    node->context.current_epoch = MAX(node->context.current_epoch, claim->version);
    (void)orr_members_shard(node->context.members, &claim->shard);
    kept = counterclaims(node, claim);
    if (kept == NULL) {
        follow(node, claim, out);
        return;
    }
    if (node->claims.contested.version != 0) {
        return; /* one contest at a time: gossip brings this claim again */
    }
    node->claims.contested = *claim;
    status = orr_node_propose_all(node, kept, ORR_CLAIM_NEW_EPOCH,
                                  (OrrReceipt){on_contest_decided, 0}, out);
    if (status != ORR_AGAIN) {
        end_contest(node, status == ORR_OK, out);
    }
}
