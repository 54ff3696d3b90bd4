/* members.h - configurations of a Raft group: their bytes and their rules. Private.
 *
 *     configuration:  joint u8 | count u8 | members
 *     member:         id 20 bytes | address 20 bytes | part u8 | disk u64 | old disk u64
 */
#ifndef ORR_RAFT_MEMBERS_H
#define ORR_RAFT_MEMBERS_H

#include "wire/bytes.h"

#include <orrery/raft.h>

#define RAFT_MEMBERS_SIZE_MAX (2u + 57u * ORR_RAFT_MEMBERS_MAX) /* bytes */
#define RAFT_NOBODY SIZE_MAX /* the place of a member that is not in a configuration */

void orr_raft_members_encode(OrrWriter *writer, const OrrRaftMembers *members);
/* Returns false if the bytes are no valid configuration. It leaves the index 0. */
bool orr_raft_members_decode(OrrReader *reader, OrrRaftMembers *members);
/* True if ids and disks are distinct, and each set of voters has an allowed size. */
bool orr_raft_members_valid(const OrrRaftMembers *members);
/* Returns NULL if an application may wish for this list, and otherwise the fault. */
const char *orr_raft_wish_fault(const OrrRaftMember *members, size_t count);
/* The place of the member, or RAFT_NOBODY. */
size_t orr_raft_members_find(const OrrRaftMembers *members, const OrrId *id);

/* True if the member at `place`, with this disk, counts for a majority. */
static inline bool
orr_raft_members_votes(const OrrRaftMembers *members, size_t place, uint64_t disk)
{
    return place != RAFT_NOBODY && disk != 0 &&
           (members->member[place].disk == disk ||
            (members->joint && members->member[place].old_disk == disk));
}

#endif
