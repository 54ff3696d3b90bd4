/* move_given.c - a slot that was given to this shard is served when a majority of the voters
 * knows of it, so that whoever is elected at the other end hears of it: "Accord" in
 * election/lease.h.
 *
 *     here, says the slot map --> the giver is asked: in which epoch of his shard?
 *                             --> the voters agree --> served
 *                             --> a later epoch is heard of: its owner is asked
 *
 * Clients that come meanwhile wait, as a rule for a round trip. Slots of one giver are agreed
 * to together. */
#include "node/cluster/apply.h"
#include "node/moves/keys/move.h"
#include "node/moves/ranges/ranges.h"

bool
orr_given_is_pending(const OrrNode *node, const OrrOpenSlot *open)
{
    return open->state != ORR_OPEN_MIGRATING &&
           !ORR_PLANTED(&node->config.settings, GIVEN_UNTOLD) &&
           orr_slotmap_owns(node->context.slotmap, open->slot, &orr_node_self(node)->shard->id);
}

bool
orr_node_awaits_accord(const OrrNode *node, uint16_t slot)
{
    const OrrOpenSlot *open =
        node->moves->open->len == 0 ? NULL : orr_open_find(node->moves, slot);

    return open != NULL && orr_given_is_pending(node, open);
}

static uint64_t
epoch_of(const OrrNode *node, const OrrId *shard_id)
{
    const OrrShard *shard = orr_members_shard(node->context.members, shard_id);

    return shard == NULL ? 0 : shard->epoch;
}

void
orr_given_note(OrrNode *node, OrrOpenSlot *open, uint64_t epoch)
{
    if (open->given_in != epoch && orr_given_is_pending(node, open)) {
        open->given_in = epoch;
        open->given_at = node->now.mono_ns;
    }
}

/* Only with leases there are voters to agree. */
static bool
has_voters(const OrrNode *node)
{
    return orr_election_lease(node->election, node->now.mono_ns) != ORR_NEVER;
}

static bool
has_accord(OrrNode *node)
{
    return !has_voters(node) || orr_election_has_accord(node->election, node->now.mono_ns);
}

static void
expect_slot(OrrNode *node, uint16_t slot, const OrrId *giver, uint64_t version, OrrEffects *out)
{
    OrrSlotsRecord claim;
    OrrMapChange open = orr_open_change(node, ORR_MAP_MOVE_OPEN, slot, giver, true, &claim);

    open.origin = ORR_MAP_HEARD;
    open.flags = ORR_MAP_WANTED;
    open.shard = claim.shard;
    open.move.version = version;
    (void)orr_map_apply(node, &open, out);
}

/* Not in a cache: a slow node hands out thousands at once, and what it loses may be lost. */
void
orr_given_expect(OrrNode *node, const OrrSlotsRecord *claim, OrrEffects *out)
{
    const OrrId *own = &orr_node_self(node)->shard->id;
    uint32_t cursor = claim->range.first;
    OrrSlotsRecord part;
    uint64_t batch;

    if (!orr_id_equal(&claim->shard, own) || !orr_node_is_primary(node) || !has_voters(node) ||
        orr_node_may_lose_data(node)) {
        return;
    }
    batch = orr_open_begin_batch(node);
    while (orr_slotmap_next(node->context.slotmap, &cursor, claim->range.last, &part) ==
           ORR_OK) {
        if (orr_id_is_none(&part.shard) || orr_id_equal(&part.shard, own) ||
            part.version >= claim->version) {
            continue;
        }
        for (uint32_t slot = part.range.first; slot <= part.range.last; slot++) {
            if (orr_open_find(node->moves, (uint16_t)slot) == NULL &&
                !orr_node_is_in_transit(node, slot, &part.shard)) {
                expect_slot(node, (uint16_t)slot, &part.shard, claim->version, out);
            }
        }
    }
    orr_open_end_batch(node, batch, out);
}

static bool
is_agreed(const OrrNode *node, const OrrOpenSlot *open)
{
    const OrrMoves *moves = node->moves;

    return orr_given_is_pending(node, open) && open->given_in == moves->given_in &&
           open->given_at <= moves->accord_at && orr_id_equal(&open->peer, &moves->giver);
}

static void
end(OrrNode *node, OrrTime pause)
{
    node->moves->accord_at = 0;
    node->moves->accord_next = node->now.mono_ns + pause;
    if (node->heirs.since == 0) { /* heirs.c shares the request */
        orr_election_end_accord(node->election);
    }
}

void
orr_given_reset(OrrNode *node)
{
    if (node->moves->accord_at > 0) {
        end(node, 0);
    }
}

/* Voters that do not agree do not renew the lease either: so for half of the time they are not
 * asked to. But a round trip may take longer, and the request stands until they have answered.
 */
static void
await(OrrNode *node, OrrEffects *out)
{
    OrrMoves *moves = node->moves;
    OrrTime patience = node->context.lease_length.own_ns / 4;

    if (has_accord(node)) {
        uint64_t batch = orr_open_begin_batch(node);

        for (guint i = moves->open->len; i-- > 0;) {
            const OrrOpenSlot *open = &g_array_index(moves->open, OrrOpenSlot, i);

            if (is_agreed(node, open)) {
                orr_node_slot_changed_hands(node, open->slot, out);
            }
        }
        orr_open_end_batch(node, batch, out);
        orr_ranges_on_accord(node);
        end(node, 0);
    } else if (node->now.mono_ns - moves->accord_at >= patience &&
               orr_node_voters_answered(node, moves->accord_at)) {
        end(node, patience);
    }
}

static void
ask_voters(OrrNode *node, const OrrId *giver, uint64_t epoch)
{
    OrrMoves *moves = node->moves;

    moves->accord_at = node->now.mono_ns;
    moves->giver = *giver;
    moves->given_in = epoch;
    orr_election_seek_accord(node->election, moves->accord_at, giver, epoch);
}

void
orr_given_seek(OrrNode *node, const OrrId *giver, uint64_t epoch)
{
    if (node->moves->accord_at == 0 && node->now.mono_ns >= node->moves->accord_next) {
        ask_voters(node, giver, epoch);
    }
    if (node->moves->accord_at > 0 && !node->slots.changed) { /* the voters are counted */
        await(node, node->out);
    }
}

static void
seek(OrrNode *node)
{
    OrrMoves *moves = node->moves;

    for (guint i = 0; i < moves->open->len; i++) {
        const OrrOpenSlot *open = &g_array_index(moves->open, OrrOpenSlot, i);

        if (orr_given_is_pending(node, open) && open->given_in > 0) {
            ask_voters(node, &open->peer, open->given_in);
            return;
        }
    }
}

void
orr_given_settle(OrrNode *node, OrrEffects *out)
{
    OrrMoves *moves = node->moves;

    for (guint i = 0; i < moves->open->len; i++) {
        OrrOpenSlot *open = &g_array_index(moves->open, OrrOpenSlot, i);

        if (open->given_in > 0 && epoch_of(node, &open->peer) > open->given_in) {
            open->given_in = 0; /* his successor may know nothing of it */
            open->again_at = 0;
        }
    }
    if (moves->accord_at > 0) {
        await(node, out);
    }
    if (moves->accord_at == 0 && node->now.mono_ns >= moves->accord_next) {
        seek(node);
    }
}

OrrTime
orr_given_deadline(const OrrNode *node)
{
    const OrrMoves *moves = node->moves;

    if (moves->accord_at > 0) {
        OrrTime patience = node->context.lease_length.own_ns / 4;
        OrrTime due = moves->accord_at + patience;

        return due > node->now.mono_ns ? due : node->now.mono_ns + patience;
    }
    return moves->accord_next > node->now.mono_ns ? moves->accord_next : ORR_NEVER;
}
