#include "raft/members.h"

#include <glib.h>

void
orr_raft_members_encode(OrrWriter *writer, const OrrRaftMembers *members)
{
    g_assert(orr_raft_members_valid(members));
    orr_put_u8(writer, members->joint);
    orr_put_u8(writer, (uint8_t)members->count);
    for (size_t i = 0; i < members->count; i++) {
        const OrrRaftMember *member = &members->member[i];

        orr_put_id(writer, &member->id);
        orr_put_address(writer, &member->address);
        orr_put_u8(writer, (uint8_t)member->part);
        orr_put_u64(writer, member->disk);
        orr_put_u64(writer, member->old_disk);
    }
}

bool
orr_raft_members_decode(OrrReader *reader, OrrRaftMembers *members)
{
    uint8_t joint = orr_take_u8(reader);
    uint8_t count = orr_take_u8(reader);

    if (joint > 1 || count > ORR_RAFT_MEMBERS_MAX) {
        return false;
    }
    *members = (OrrRaftMembers){.joint = joint == 1, .count = count};
    for (size_t i = 0; i < count; i++) {
        OrrRaftMember *member = &members->member[i];

        member->id = orr_take_id(reader);
        member->address = orr_take_address(reader);
        member->part = (OrrRaftPart)orr_take_u8(reader);
        member->disk = orr_take_u64(reader);
        member->old_disk = orr_take_u64(reader);
    }
    return !reader->failed && orr_raft_members_valid(members);
}

static bool
clash(const OrrRaftMember *a, const OrrRaftMember *b)
{
    return orr_id_equal(&a->id, &b->id) || (a->disk != 0 && a->disk == b->disk) ||
           (a->old_disk != 0 && a->old_disk == b->old_disk);
}

static bool
is_voter_count(size_t count)
{
    return count >= 1 && count <= ORR_RAFT_VOTERS_MAX;
}

bool
orr_raft_members_valid(const OrrRaftMembers *members)
{
    size_t wished = 0;
    size_t voters = 0;
    size_t old_voters = 0;

    for (size_t i = 0; i < members->count; i++) {
        const OrrRaftMember *member = &members->member[i];

        if (orr_id_is_none(&member->id) || (unsigned)member->part > ORR_RAFT_LEAVING) {
            return false;
        }
        for (size_t k = 0; k < i; k++) {
            if (clash(member, &members->member[k])) {
                return false;
            }
        }
        wished += member->part == ORR_RAFT_VOTER;
        voters += member->disk != 0;
        old_voters += member->old_disk != 0;
    }
    return is_voter_count(wished) && is_voter_count(voters) &&
           (!members->joint || is_voter_count(old_voters));
}

const char *
orr_raft_wish_fault(const OrrRaftMember *members, size_t count)
{
    size_t voters = 0;

    if (members == NULL || count > ORR_RAFT_MEMBERS_MAX) {
        return "a list of members needs 1 to 32 of them";
    }
    for (size_t i = 0; i < count; i++) {
        if (orr_id_is_none(&members[i].id)) {
            return "the id of a member is all zeros";
        }
        if (members[i].part != ORR_RAFT_VOTER && members[i].part != ORR_RAFT_LEARNER) {
            return "a member is neither a voter nor a learner";
        }
        for (size_t k = 0; k < i; k++) {
            if (orr_id_equal(&members[i].id, &members[k].id)) {
                return "two members have the same id";
            }
        }
        voters += members[i].part == ORR_RAFT_VOTER;
    }
    return is_voter_count(voters) ? NULL : "a list of members needs 1 to 9 voters";
}

size_t
orr_raft_members_find(const OrrRaftMembers *members, const OrrId *id)
{
    for (size_t i = 0; i < members->count; i++) {
        if (orr_id_equal(&members->member[i].id, id)) {
            return i;
        }
    }
    return RAFT_NOBODY;
}
