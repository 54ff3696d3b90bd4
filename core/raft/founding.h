/* founding.h - for a host that learns the founders only after BOOT. Private to the core. */
#ifndef ORR_RAFT_FOUNDING_H
#define ORR_RAFT_FOUNDING_H

#include <orrery/raft.h>

/* Replaces OrrRaftConfig.founders; an invalid list counts as none. If the list is another one,
 * the founding begins anew. Lists that share a member must not lead to two logs that are both
 * used; the caller sees to that. */
void orr_raft_set_founders(OrrRaft *raft, const OrrRaftMember *founders, size_t count);
/* The member has voted in a log, and has no entry of it. It leaves that log and takes a new
 * disk id, so the others see it as wiped. */
void orr_raft_leave_empty_log(OrrRaft *raft);

#endif
