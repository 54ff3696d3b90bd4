/* lww_owners.c - an lww member shares a slot only with the lww members of its own shard.
 *
 * invariant.h watches primaries. Other members serve without a lease, so they are compared with
 * each node of another shard that has another map of slots, and with an async primary of their
 * own shard. */
#include "lww_state.h"

/* A MEET ends a FORGET before a member that is cut off has heard of either. */
static bool
is_outsider(SimWorld *world, const SimHost *host, bool has_same_slots)
{
    LwwMember *member = &world->judge->lww->members[host->index];

    member->is_unaware &= member->is_forgotten || !has_same_slots;
    return member->is_forgotten || member->is_unaware;
}

static void
check_one_shard(SimWorld *world, SimHost *member, SimHost *other)
{
    const OrrNodeView *ours = sim_host_view(member);
    const OrrNodeView *theirs = sim_host_view(other);
    uint64_t version;

    if (theirs == NULL || member->spec->cluster != other->spec->cluster) {
        return;
    }
    bool is_mate = orr_id_equal(&ours->shard, &theirs->shard);

    if (is_mate && (lww_machine(other) != NULL || theirs->role != ORR_ROLE_PRIMARY)) {
        return;
    }
    bool has_same_slots = ours->slots_digest == theirs->slots_digest;
    bool has_outsider = is_outsider(world, member, has_same_slots);

    has_outsider |= is_outsider(world, other, has_same_slots);
    if ((has_same_slots && !is_mate) || has_outsider) {
        return;
    }
    OrrSlotsRecord claim;

    for (uint32_t cursor = 0;
         cursor < ORR_SLOT_COUNT && orr_slotmap_next(sim_host_slotmap(member), &cursor,
                                                     ORR_SLOT_COUNT - 1, &claim) == ORR_OK;) {
        OrrSlotsRecord rival;

        for (uint32_t at = claim.range.first;
             orr_id_equal(&claim.shard, &ours->shard) && at <= claim.range.last &&
             orr_slotmap_next(sim_host_slotmap(other), &at, claim.range.last, &rival) ==
                 ORR_OK;) {
            if (sim_host_serves(other, rival.range.first, &version) &&
                sim_host_serves(member, rival.range.first, &version)) {
                sim_lww_violate(
                    world, is_mate ? SIM_CHECK_ONE_KIND_SERVES : SIM_CHECK_ONE_SERVER_PER_SLOT,
                    "slot %u is served by %s and by %s%s", rival.range.first,
                    member->spec->name, other->spec->name,
                    is_mate ? ", which does not run lww" : " of another shard");
            }
        }
    }
}

void
sim_lww_check_owners(SimWorld *world, SimHost *host)
{
    for (uint32_t i = 0; sim_lww_is_used(world) && i < world->host_count; i++) {
        SimHost *other = &world->hosts[i];

        if (lww_machine(host) != NULL) {
            check_one_shard(world, host, other);
        } else if (lww_machine(other) != NULL) {
            check_one_shard(world, other, host);
        }
    }
}
