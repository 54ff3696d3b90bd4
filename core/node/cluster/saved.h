/* saved.h - what is heard of the cluster goes to disk when there is time */
#ifndef ORR_NODE_SAVED_H
#define ORR_NODE_SAVED_H

#include <orrery/node.h>

#include "node/cluster/lost_config.h"

typedef struct OrrSaved {
    struct {
        uint64_t saving;  /* the last that was given to the disk */
        uint64_t saved;   /* the last that is known to be on it */
        bool failed;      /* the disk would not take it */
        OrrTime again_at; /* not before */
    } epoch;
    /* The node confirms its map of slots only when it has stored these changes. */
    struct {
        uint64_t count;
        uint64_t saved; /* The disk has so many of these changes. */
        bool failed;
    } needed;
    /* The ban of a mate may end before a majority has stored it. A restart may also lose a ban,
     * so the node starts without a confirmation. */
    struct {
        OrrTime at;        /* The last such ban ended at this time. */
        bool is_confirmed; /* A majority has had the same members on disk since then. */
        bool kept_data;    /* The mate of an unconfirmed ban was no cache. */
        bool are_in_state; /* STATE keeps their tombstones, because CONFIG may lack them. */
    } ended_bans;
    OrrId followed; /* This process has been in sync with this, its latest primary; or none. */
    struct {
        uint64_t count; /* This counts the calls of orr_node_save_claims(). */
        bool failed;
    } claims;
    bool has_lww_member; /* The state file has this value; see merging_members.c. */
    /* These are values of OrrMembers.voter_hashes. */
    struct {
        uint64_t wanted; /* The node has asked for a write of CONFIG with these voters. */
        uint64_t saved;
    } voter_hashes;
    OrrMissing missing;
    size_t counting;         /* The node had this many members after its last step. */
    bool lacks_assignment;   /* The disk lacks the map of orr_node_save_assignment(). */
    OrrTime members_at;      /* when the others are written to CONFIG; ORR_NEVER: nothing new */
    uint64_t members_change; /* members->change that is there, */
    size_t members_count;    /* and how many */
    size_t tombstones;       /* The table had so many at the last look. */
    uint64_t mates;          /* This is the sum of the stored members of its own shard. */
    uint64_t slots_digest;   /* The last write of CONFIG had this slot map. */
    OrrTime slots_again_at;  /* A new slot map alone causes no write before this time. */
    uint64_t assignments;    /* calls of orr_node_save_assignment() */
    OrrId assigned_to;       /* the shard of the last one */
    uint32_t voters;         /* how many voters the disk says there are; 0: nothing yet */
    uint16_t settings;       /* The disk has these bits of other_settings.c. */
    OrrTime own_length;      /* how long leases were, when it was written last */
    OrrTime longest_length;
} OrrSaved;

void orr_node_saved_begin(OrrNode *node);
/* Looks whether the others have changed; and what the disk did not take is tried again. */
void orr_node_saved_refresh(OrrNode *node);
void orr_node_saved_time(OrrNode *node, OrrEffects *out);
OrrTime orr_node_saved_deadline(const OrrNode *node);
/* Slots have a new owner, and a member of the previous one would serve them again if the voters
 * forgot that. So the node stores its map now, and confirms it to others only then. */
void orr_node_save_assignment(OrrNode *node, const OrrId *shard);
/* After a restart, a member of lww serves the slots that its disk names, without a lease. So it
 * confirms a map in which it has lost slots only when it has synced that, however long it
 * takes. So does a cache, which gives slots away before it has stored that. */
void orr_node_note_lost_slots(OrrNode *node);
/* A cache gives slots away from a failed disk, too. The other nodes then store that in its
 * place. */
void orr_node_save_for_peer(OrrNode *node, OrrMember *peer, const OrrPulse *pulse);
void orr_node_save_own_slots(OrrNode *node, OrrEffects *out);
/* Keeps gossip from telling a claim of this node until orr_node_save_claims() has succeeded. */
void orr_node_withhold_claim(OrrNode *node, const OrrSlotsRecord *claim);
/* Syncs the state file. Returns the list for effects that must wait for that. */
OrrEffects *orr_node_save_claims(OrrNode *node, OrrEffects *out);
/* Stores whether a member of another shard may run lww. Such a member begins lww when a
 * majority of the voters confirms its map, so the node confirms none until it has synced a
 * `true`. */
void orr_node_save_lww_member(OrrNode *node, bool has_one, OrrEffects *out);
/* Keeps the node from confirming new voters until they are stored. `expects_seat` says that a
 * shard has got its first slots, which the table of members has yet to count. */
void orr_node_note_new_voters(OrrNode *node, bool expects_seat);
/* The node stores a new voter now, and a new member of the cluster or of its own shard soon. */
void orr_node_hurry_members(OrrNode *node);
/* The highest epoch that was heard goes to disk. */
void orr_node_save_epoch(OrrNode *node, OrrEffects *out);
/* Returns the list for the answer to a probe. It waits until the node has stored an epoch that
 * the probe reserves. Otherwise OrrContext.has_unsaved_epoch says whether the disk has that
 * epoch. */
OrrEffects *orr_node_after_epoch(OrrNode *node, const OrrMessage *probe, OrrEffects *out);
OrrTime orr_node_epoch_deadline(const OrrNode *node);
/* `in_time`: with the housekeeping, so a write that failed is tried again. */
void orr_node_save_lease_length(OrrNode *node, bool in_time, OrrEffects *out);
/* Applies the node's settings to replication. */
void orr_node_set_replication(OrrNode *node);
/* Returns true if a write of CONFIG has begun. A node that has lost that file writes no new one
 * until it has found its cluster, so that its next start notices the loss, too. */
bool orr_node_save_config(OrrNode *node, OrrEffects *out);
/* Sets the forgotten members in STATE. The caller commits. */
void orr_node_save_bans(OrrNode *node);
/* True if STATE keeps ended bans that CONFIG no longer needs. */
bool orr_node_may_drop_ended_bans(const OrrNode *node);

#endif
