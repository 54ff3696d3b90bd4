/* move_given.c - a slot that was given to this shard is served when a majority of the voters
 * knows of it, so that whoever is elected at the other end hears of it: "Accord" in
 * election/epoch_vote/lease.h.
 *
 *     here, says the slot map --> the giver is asked: in which epoch of his shard?
 *                             --> the voters agree --> served
 *                             --> a later epoch is heard of: its owner is asked
 *
 * Clients that come meanwhile wait, as a rule for a round trip. Slots of one giver are agreed
 * to together. */
#include "node/cluster/apply.h"
#include "node/epoch_vote/kind.h"
#include "node/epoch_vote/outcome.h"

static uint64_t
epoch_of(const OrrNode *node, const OrrId *shard_id)
{
    const OrrShard *shard = orr_members_shard(node->context.members, shard_id);

    return shard == NULL ? 0 : shard->epoch;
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
            !orr_claim_beats(claim, &part.shard, part.version)) {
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
    const OrrAccordRequest *accord = orr_accord_of(node);

    return orr_given_is_pending(node, open) && open->given_in == accord->given_in &&
           open->given_at <= accord->accord_at && orr_id_equal(&open->peer, &accord->giver);
}

static void
end(OrrNode *node, OrrTime pause)
{
    OrrAccordRequest *accord = orr_accord_of(node);

    accord->accord_at = 0;
    accord->accord_next = node->now.mono_ns + pause;
    if (orr_vote_state(node)->heirs.since == 0) { /* heirs.c shares the request */
        orr_election_end_accord(node->election);
    }
}

void
orr_given_reset(OrrNode *node)
{
    if (orr_accord_of(node)->accord_at > 0) {
        end(node, 0);
    }
}

static void
tell_ranges(OrrNode *node)
{
    const OrrRanges *ranges = node->transit.ranges;
    const OrrAccordRequest *asked = orr_accord_of(node);

    for (guint i = 0; ranges != NULL && i < ranges->running->len; i++) {
        OrrRangeMove *move = g_ptr_array_index(ranges->running, i);

        if (move->accord_at > 0 && move->accord_at <= asked->accord_at &&
            (!move->view.imports || (orr_id_equal(&move->shard, &asked->giver) &&
                                     move->in.given_in == asked->given_in))) {
            move->agreed = true;
        }
        orr_ranges_changed(node); /* other moves may ask now */
    }
}

/* Voters that do not agree do not renew the lease either: so for half of the time they are not
 * asked to. But a round trip may take longer, and the request stands until they have answered.
 */
static void
await(OrrNode *node, OrrEffects *out)
{
    OrrAccordRequest *accord = orr_accord_of(node);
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
        tell_ranges(node);
        end(node, 0);
    } else if (node->now.mono_ns - accord->accord_at >= patience &&
               orr_node_voters_answered(node, accord->accord_at)) {
        end(node, patience);
    }
}

static void
ask_voters(OrrNode *node, const OrrId *giver, uint64_t epoch)
{
    OrrAccordRequest *accord = orr_accord_of(node);

    accord->accord_at = node->now.mono_ns;
    accord->giver = *giver;
    accord->given_in = epoch;
    orr_election_seek_accord(node->election, accord->accord_at, giver, epoch);
}

/* Asks the voters, unless they are being asked already. */
static void
seek_for_range(OrrNode *node, const OrrId *giver, uint64_t epoch)
{
    OrrAccordRequest *accord = orr_accord_of(node);

    if (accord->accord_at == 0 && node->now.mono_ns >= accord->accord_next) {
        ask_voters(node, giver, epoch);
    }
    if (accord->accord_at > 0 && !node->slots.changed) { /* the voters are counted */
        await(node, node->out);
    }
}

bool
orr_range_is_agreed(OrrNode *node, OrrRangeMove *move)
{
    if (move->accord_at == 0) {
        move->accord_at = node->now.mono_ns;
    }
    if (!move->agreed) {
        seek_for_range(node, move->view.imports ? &move->shard : &ORR_ID_NONE,
                       move->in.given_in);
    }
    return move->agreed;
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

/* The previous primary may have given an open slot away without anybody hearing of it. That
 * claim can turn up at any later time, and would take the slot with all that was written since.
 * This primary has a lease, so the target has not served the slot. It outbids such a claim when
 * the target has answered, and has so told its epoch, or is dead. */
static void
outbid_late_gift(OrrNode *node, OrrOpenSlot *open, OrrEffects *out)
{
    OrrSlotsRecord claim = {orr_node_self(node)->shard->id,
                            orr_slotmap_get(node->context.slotmap, open->slot).version + 1,
                            {open->slot, open->slot}};
    OrrMapChange change = orr_map_slots(&claim, 1, ORR_MAP_INHERITED);

    if (!orr_node_leads(node) || !(open->checked || orr_dead_is(node, &open->peer))) {
        return;
    }
    open->may_be_given = false;
    if (open->state == ORR_OPEN_MIGRATING && orr_node_owns(node, open->slot) &&
        !orr_node_may_lose_data(node)) {
        (void)orr_claims_decide(node, &change, out);
        orr_open_show(node, open); /* The claim has closed the slot in the map. */
    }
}

void
orr_given_settle(OrrNode *node, OrrEffects *out)
{
    OrrAccordRequest *accord = orr_accord_of(node);
    OrrMoves *moves = node->moves;

    for (guint i = 0; i < moves->open->len; i++) {
        OrrOpenSlot *open = &g_array_index(moves->open, OrrOpenSlot, i);

        if (open->given_in > 0 && epoch_of(node, &open->peer) > open->given_in) {
            open->given_in = 0; /* his successor may know nothing of it */
            open->again_at = 0;
        }
        if (open->may_be_given) {
            outbid_late_gift(node, open, out);
        }
    }
    if (accord->accord_at > 0) {
        await(node, out);
    }
    if (accord->accord_at == 0 && node->now.mono_ns >= accord->accord_next) {
        seek(node);
    }
}

OrrTime
orr_given_deadline(const OrrNode *node)
{
    const OrrAccordRequest *accord = orr_accord_of(node);

    if (accord->accord_at > 0) {
        OrrTime patience = node->context.lease_length.own_ns / 4;
        OrrTime due = accord->accord_at + patience;

        return due > node->now.mono_ns ? due : node->now.mono_ns + patience;
    }
    return accord->accord_next > node->now.mono_ns ? accord->accord_next : ORR_NEVER;
}
