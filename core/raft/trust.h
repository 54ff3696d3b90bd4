/* trust.h - for a host whose files may be an old copy. Private to the core.
 *
 * Such a member may have forgotten votes and acknowledged entries. So a quorum is a majority
 * without such members, or else all voters. Either way it includes a member that remembers, if
 * any voter does. Among all voters, a minority may answer with another disk: these remember
 * nothing, and cannot form a quorum if their disks return.
 *
 * The member can be trusted again when it has stored an entry that was proposed after its
 * start, and is committed. */
#ifndef ORR_RAFT_TRUST_H
#define ORR_RAFT_TRUST_H

#include <orrery/raft.h>

typedef enum RaftTrust {
    RAFT_TRUST_FULL,
    RAFT_TRUST_IF_UNANIMOUS,
    RAFT_TRUST_NONE, /* It takes entries, and does not stand, vote or acknowledge. */
} RaftTrust;

/* Lower the trust only before BOOT. It is not stored. */
void orr_raft_set_trust(OrrRaft *raft, RaftTrust trust);
RaftTrust orr_raft_trust(const OrrRaft *raft);

#endif
