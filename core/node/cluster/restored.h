/* restored.h - a node whose files may be an old copy asks the others before it relies on them.
 *
 * Since the copy was made, the node may have voted, given slots away and acknowledged writes.
 * Other nodes may be restored, too, so a majority that includes them proves nothing.
 *
 * The map is confirmed when all members have told it, or a majority of the other voters that
 * are not in doubt themselves. Raft has its own form of that rule: node/raft/restored.c.
 * The data can be compared when all members of the shard have answered, or a primary that is
 * not in doubt. */
#ifndef ORR_NODE_RESTORED_H
#define ORR_NODE_RESTORED_H

#include <orrery/members.h>
#include <orrery/node.h>

/* A node passes the stages from the last to the first. Probes carry these numbers. */
typedef enum OrrRestoreStage {
    ORR_RESTORE_DONE = 0,
    ORR_RESTORE_STORES = 1,     /* It writes the map that it has learned. */
    ORR_RESTORE_CATCHES_UP = 2, /* It follows the rules of an ordinary restart. */
    ORR_RESTORE_ASKS_SHARD = 3, /* It votes, and does not serve. */
    ORR_RESTORE_ASKS_MAP = 4,   /* It neither votes nor serves. */
} OrrRestoreStage;

typedef struct OrrRestored {
    uint64_t members_change; /* CONFIG must be at least this new. */
    OrrId awaited_told;      /* The log has named this silent member. */
    bool has_known_members;  /* The node has known another member since its start, or has got
                                FORGET-LOST. */
} OrrRestored;

/* Call it when a life begins; `has_files` is false for a new or reset node. */
void orr_restored_begin(OrrNode *node, bool has_files);
/* Call it after the failure detector has had the pulse. */
void orr_restored_on_pulse(OrrNode *node, OrrMember *peer, const OrrMessage *message);
/* Ends ASKS_MAP. */
void orr_restored_confirm_map(OrrNode *node);
/* Ends the waits for other nodes if these have answered. */
void orr_restored_settle(OrrNode *node);
void orr_restored_keep_house(OrrNode *node, OrrEffects *out);
bool orr_restored_is_waiting(const OrrNode *node);
/* True if all members have answered, and unknown ones have had time to speak. */
bool orr_restored_has_heard_all(const OrrNode *node);
/* A member whose answer this node lacks, a silent one if possible; or NULL. */
const OrrMember *orr_restored_awaited(const OrrNode *node);

#endif
