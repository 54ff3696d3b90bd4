#include "node/base/proposals.h"

#include "election/kinds.h"
#include "node/base/coordinator.h"

#define PATIENCE_MIN_NS (4 * ORR_NS_PER_S)
#define PATIENCE_EXTRA_NS ORR_NS_PER_S /* a kind with its own timeout can say more */

typedef struct Proposal {
    OrrMapChange change; /* of its pointers, only `claims` is valid */
    OrrMapReceipt receipt;
    OrrTime until;
    OrrMapResult *result; /* until orr_map_propose() returns; then NULL */
    OrrSlotsRecord claims[];
} Proposal;

void
orr_proposals_begin(OrrNode *node)
{
    node->proposals.undecided = g_ptr_array_new_with_free_func(g_free);
}

void
orr_proposals_free(OrrNode *node)
{
    g_ptr_array_unref(node->proposals.undecided);
}

static Proposal *
proposal_at(const OrrNode *node, guint index)
{
    return g_ptr_array_index(node->proposals.undecided, index);
}

/* Proposing */

static bool
changes_owners(const OrrMapChange *change)
{
    return change->type == ORR_MAP_SLOTS || change->type == ORR_MAP_MOVE_COMMIT;
}

static bool
names_slots(const OrrMapChange *change, OrrSlotRange range)
{
    for (size_t i = 0; i < change->claim_count; i++) {
        if (change->claims[i].range.first <= range.last &&
            range.first <= change->claims[i].range.last) {
            return true;
        }
    }
    return false;
}

bool
orr_map_holds(const OrrNode *node, OrrSlotRange range)
{
    for (guint i = 0; i < node->proposals.undecided->len; i++) {
        const OrrMapChange *change = &proposal_at(node, i)->change;

        if (changes_owners(change) && names_slots(change, range)) {
            return true;
        }
    }
    return false;
}

bool
orr_map_gives_up(const OrrNode *node, OrrSlotRange range)
{
    for (guint i = 0; i < node->proposals.undecided->len; i++) {
        const OrrMapChange *change = &proposal_at(node, i)->change;

        if (changes_owners(change) && names_slots(change, range) &&
            orr_id_is_none(&change->claims[0].shard)) {
            return true;
        }
    }
    return false;
}

bool
orr_map_is_undecided(const OrrNode *node, OrrMapChangeType type)
{
    for (guint i = 0; i < node->proposals.undecided->len; i++) {
        if (proposal_at(node, i)->change.type == type) {
            return true;
        }
    }
    return false;
}

/* Parts of the node repeat these proposals until the map has changed. */
static bool
repeats(const OrrMapChange *change, const OrrMapChange *earlier)
{
    if (change->type != earlier->type) {
        return false;
    }
    if (change->type == ORR_MAP_MOVE_OPEN || change->type == ORR_MAP_MOVE_ABORT) {
        return change->move.way == earlier->move.way &&
               orr_id_equal(&change->move.name, &earlier->move.name) &&
               names_slots(earlier, change->claims[0].range);
    }
    return change->type == ORR_MAP_PRIMARY || change->type == ORR_MAP_ERA ||
           (change->type == ORR_MAP_JOIN &&
            orr_id_equal(&change->member.id, &earlier->member.id));
}

static bool
is_busy(const OrrNode *node, const OrrMapChange *change)
{
    for (guint i = 0; i < node->proposals.undecided->len; i++) {
        if (repeats(change, &proposal_at(node, i)->change)) {
            return true;
        }
    }
    for (size_t i = 0; changes_owners(change) && i < change->claim_count; i++) {
        if (orr_map_holds(node, change->claims[i].range)) {
            return true;
        }
    }
    return node->proposals.undecided->len >= ORR_PROPOSALS_MAX;
}

/* A third shard may still serve an added slot, and its next owner would not wait for that. */
static bool
passes_on_added_slot(const OrrNode *node, const OrrMapChange *change)
{
    const OrrId *own = &orr_node_self(node)->shard->id;

    for (size_t i = 0; i < change->claim_count && node->slots.added.count > 0; i++) {
        const OrrSlotsRecord *claim = &change->claims[i];

        if (orr_id_is_none(&claim->shard) || orr_id_equal(&claim->shard, own)) {
            continue;
        }
        for (uint32_t slot = claim->range.first; slot <= claim->range.last; slot++) {
            if (orr_slot_set_has(&node->slots.added, slot) &&
                orr_slotmap_owns(node->context.slotmap, (uint16_t)slot, own)) {
                return true;
            }
        }
    }
    return false;
}

static Proposal *
add_proposal(OrrNode *node, const OrrMapChange *change, OrrMapReceipt receipt)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    Proposal *own = g_malloc(sizeof *own + change->claim_count * sizeof own->claims[0]);
    OrrTime patience_ns =
        MAX(node->config.settings.node_timeout_ns, PATIENCE_MIN_NS) + PATIENCE_EXTRA_NS;

    own->change = *change;
    own->change.origin = ORR_MAP_PROPOSED;
    own->change.ticket = ++node->proposals.last_ticket;
    own->change.shard = shard->id;
    own->change.epoch = shard->epoch;
    own->change.claims = own->claims;
    own->receipt = receipt;
    own->until = receipt.patient ? ORR_NEVER : node->now.mono_ns + patience_ns;
    for (size_t i = 0; i < change->claim_count; i++) {
        uint64_t seen = orr_slots_version(node->context.slotmap, &change->claims[i].range);

        own->claims[i] = change->claims[i];
        own->claims[i].version = MAX(change->claims[i].version, seen + 1);
    }
    g_ptr_array_add(node->proposals.undecided, own);
    return own;
}

OrrMapResult
orr_map_propose(OrrNode *node, const OrrMapChange *change, OrrMapReceipt receipt,
                OrrEffects *out)
{
    OrrMapResult result = {ORR_AGAIN, NULL};
    Proposal *own = NULL;

    if (changes_owners(change) && change->claim_count == 0) {
        return (OrrMapResult){ORR_OK, NULL};
    }
    if (is_busy(node, change)) {
        return (OrrMapResult){ORR_REFUSED, ORR_ERROR_MAP_BUSY};
    }
    if (changes_owners(change) && passes_on_added_slot(node, change)) {
        return (OrrMapResult){ORR_REFUSED, ORR_ERROR_MAP_UNCONFIRMED};
    }
    own = add_proposal(node, change, receipt);
    own->result = &result;
    node->coordinator->propose(node, &own->change, out);
    own->result = NULL;
    if (result.status != ORR_AGAIN) {
        g_ptr_array_remove(node->proposals.undecided, own);
    } else {
        node->rest_deadline = MIN(node->rest_deadline, own->until);
    }
    return result;
}

/* Answering */

static void
tell(OrrNode *node, OrrMapReceipt receipt, const OrrMapChange *change, const char *error)
{
    node->still = false;
    node->keys_only = false;
    if (receipt.done != NULL) {
        receipt.done(node, receipt.caller, change, error);
    }
}

static void
end_proposal(OrrNode *node, guint index, const OrrMapChange *decided, const char *error)
{
    g_autofree Proposal *own = g_ptr_array_steal_index(node->proposals.undecided, index);

    if (changes_owners(&own->change)) {
        orr_node_unpark(node);
    }
    tell(node, own->receipt, decided, error);
}

void
orr_map_answer(OrrNode *node, const OrrMapChange *change, const char *error)
{
    for (guint i = 0; i < node->proposals.undecided->len; i++) {
        Proposal *own = proposal_at(node, i);

        if (own->change.ticket != change->ticket) {
            continue;
        }
        if (own->result != NULL) {
            *own->result = (OrrMapResult){error == NULL ? ORR_OK : ORR_REFUSED, error};
        } else {
            end_proposal(node, i, change, error);
        }
        return;
    }
}

void
orr_proposals_reset(OrrNode *node, OrrEffects *out)
{
    (void)out;
    while (node->proposals.undecided->len > 0) {
        end_proposal(node, 0, &proposal_at(node, 0)->change,
                     "ERR this node has left the cluster");
    }
}

/* Time */

OrrTime
orr_proposals_deadline(const OrrNode *node)
{
    OrrTime deadline = ORR_NEVER;

    for (guint i = 0; i < node->proposals.undecided->len; i++) {
        deadline = MIN(deadline, proposal_at(node, i)->until);
    }
    return deadline;
}

bool
orr_proposals_wait(const OrrNode *node)
{
    return node->now.mono_ns >= orr_proposals_deadline(node);
}

void
orr_proposals_settle(OrrNode *node, OrrEffects *out)
{
    (void)out;
    for (guint i = 0; i < node->proposals.undecided->len;) {
        Proposal *own = proposal_at(node, i);
        OrrMapReceipt receipt = own->receipt;

        if (node->now.mono_ns < own->until) {
            i++;
        } else if (changes_owners(&own->change) || own->change.type == ORR_MAP_REPLICATE) {
            /* The slots stay held, and a primary that leaves stays fenced. */
            own->until = ORR_NEVER;
            own->receipt = ORR_NO_MAP_RECEIPT;
            tell(node, receipt, &own->change, ORR_ERROR_MAP_UNDECIDED);
        } else {
            end_proposal(node, i, &own->change, ORR_ERROR_MAP_UNDECIDED);
        }
    }
}
