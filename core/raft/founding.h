/* founding.h - for a host that learns the founders only after BOOT. Private to the core. */
#ifndef ORR_RAFT_FOUNDING_H
#define ORR_RAFT_FOUNDING_H

#include <orrery/raft.h>

/* Replaces OrrRaftConfig.founders; an invalid list counts as none. If the list is another one,
 * the founding begins anew. Lists that share a member must not lead to two logs that are both
 * used; the caller sees to that. */
void orr_raft_set_founders(OrrRaft *raft, const OrrRaftMember *founders, size_t count);
/* Call it before BOOT. If BOOT then finds no state, it draws the id of a first disk. The id is
 * stored with the state, so that property lasts until the files are lost. */
void orr_raft_set_first_start(OrrRaft *raft);
bool orr_raft_has_first_disk(const OrrRaft *raft);
/* The member, which has no log, takes a disk id that is no first one. */
void orr_raft_give_up_first_disk(OrrRaft *raft);
bool orr_raft_is_disk_stored(const OrrRaft *raft);
/* Returns the last command after the commit index, or no bytes. */
OrrBytes orr_raft_last_pending(const OrrRaft *raft);
/* The member drops its log and its founders, and takes a new disk id, so the others see it as
 * wiped. A first disk stays one only if the log had no entry. */
void orr_raft_leave_log(OrrRaft *raft);

#endif
