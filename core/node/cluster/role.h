/* role.h - primary or replica, serving or fenced; promotion, demotion, hand-over */
#ifndef ORR_NODE_ROLE_H
#define ORR_NODE_ROLE_H

#include <orrery/bus.h>
#include <orrery/members.h>
#include <orrery/node.h>

struct OrrMapChange;

/* Why a primary does not serve. The trace prints the name. */
typedef enum OrrFence {
    ORR_FENCE_NONE,
    ORR_FENCE_NOT_PRIMARY,
    ORR_FENCE_BOOTING,   /* has not yet compared itself with the others */
    ORR_FENCE_NO_LEASE,  /* no majority of the voters answers */
    ORR_FENCE_BEHIND,    /* a replica has more of its history: its data was lost */
    ORR_FENCE_PAUSED,    /* hands over to a replica */
    ORR_FENCE_RENEWING,  /* asks for its lease in the epoch that it took just now */
    ORR_FENCE_COLLISION, /* a twin claims the same epoch */
    ORR_FENCE_FORGOTTEN,
    ORR_FENCE_LEAVING, /* Its CLUSTER REPLICATE is undecided, so it must stay empty. */
} OrrFence;

const char *orr_fence_name(OrrFence fence);

/* It ends by itself, within moments as a rule: commands wait for that, as for a key that is
 * under way, before they are refused. */
bool orr_fence_is_short(OrrFence fence);

/* The reason why a primary may not know that keys of its slots have moved to another shard. */
typedef enum OrrUnknownMoves {
    ORR_UNKNOWN_MOVES_NONE,
    ORR_UNKNOWN_MOVES_BY_FAULT,    /* It lacks data of its predecessor, or of its own. */
    ORR_UNKNOWN_MOVES_BY_OPERATOR, /* It has got a slot without the consent of the last owner.
                                    */
} OrrUnknownMoves;

typedef struct OrrRoleState {
    OrrFence fence;
    OrrTime lease_until;  /* as of the last look at the fence */
    OrrTime serves_until; /* the same, when it served last */
    uint64_t listed_in;   /* In this epoch it has listed the writes of its abandoned shard. */
    /* The epoch in which it replaced a primary whose data it had never followed; or 0. */
    uint64_t unfollowed_in;
    uint64_t served_epoch;  /* the epoch in which it served last */
    uint64_t skipped_epoch; /* This node has announced the epoch, but no shard has taken it. */
    bool ready;             /* has compared itself with the others since boot */
    bool strays;            /* and then drops keys of slots that it has lost */
    bool behind;            /* its data was lost; behind_replica has more */
    OrrUnknownMoves unknown_moves; /* It lasts until a search begins: move_missed.c */
    /* A new node has claimed the epoch of the primary that this replica was in sync with. Its
     * data count as recent until this time. */
    OrrTime recent_until;
    /* A replica that is in sync after this time knows of its primary's search. */
    OrrTime search_known_at;
    bool promoted;             /* since its boot it has won an epoch */
    OrrTime promoted_at;       /* when this process last went from replica to primary; or 0 */
    bool owes_answers;         /* It has served, and answers of that time may still be held. */
    bool has_led;              /* since its boot it has served, or has won an epoch */
    bool knows_unsaved_offset; /* Some member may have `probe.had_unsaved_offset`. */
    bool has_changed_shard;    /* This process has carried out a CLUSTER REPLICATE. */
    bool forgotten;
    bool was_excluded; /* It was forgotten for some time. lww clears this when it has acted. */
    OrrTime excluded_at; /* It last learnt that then. 0: its primary has answered since. */
    /* From then on a peer's answer ends `forgotten`. It is 0 if that comes from the disk. */
    OrrTime banned_until;
    OrrTime displaced_at; /* when it last heard of itself at another address; or 0 */
    OrrTime duplicate_told_at;
    OrrAddress
        former_address;      /* The disk has it, and the node has yet to ask there; or none. */
    OrrTime former_asked_at; /* The node waits for the answer to that question; or 0. */
    bool lost_epochs; /* it has learned that it had another disk, and has skipped none yet */
    uint64_t elected; /* facts.c: the incarnation that its last election began; or 0 */
    OrrTime introduced_at; /* when it last told a peer that it has refuted a tombstone */
    OrrId behind_replica;
    uint64_t behind_offset;   /* of that replica */
    bool successor_unsettled; /* the next primary may still need a lease from this node */
    OrrTime paused_until;
    OrrTime collision_until;
    OrrTime renewing_until;
    uint64_t writes_fenced;
    size_t electors_saved; /* voters on disk that may not know that they have elected it */
    struct {               /* its own, to its shard */
        bool pending;      /* waits for the disk */
        OrrTime until;     /* stored later than this, it is dropped */
        bool is_renewal;   /* A primary has made it. It is dropped if that node learns of a
                              successor. */
    } claim;
    struct {          /* as replica, asked to take over in peace */
        bool waiting; /* for the primary to pause */
        bool ready;
        bool forced;     /* without an answer this node stands all the same */
        uint64_t offset; /* where the primary paused */
        OrrTime until;
        OrrTime again_at;   /* the primary is asked once more */
        OrrTime bids_until; /* The election that followed may last until then, */
        uint64_t bids_in;   /* unless the shard has left this epoch. */
    } handover;
    struct {            /* These values are from the moment at which it last stopped serving. */
        uint64_t epoch; /* of its data */
        uint64_t copied; /* All its replicas had its writes up to this offset. */
    } last_led;
    struct { /* the shard record that the role is by */
        uint64_t epoch;
        OrrId primary;
        OrrAddress address;
        bool was_primary; /* this node */
        uint64_t kept;    /* the epoch of its shard that is on disk */
    } followed;
} OrrRoleState;

void orr_node_update_role(OrrNode *node, OrrEffects *out);
/* Tells the replication whether this node is primary or replica. */
void orr_node_lead_or_follow(OrrNode *node, OrrEffects *out);
/* This replica begins an election. Commands that would take it away wait for the result. */
void orr_node_note_bid(OrrNode *node);
/* True while the primary may step aside for this node. It would wait in vain if this one left.
 */
bool orr_node_is_taking_over(const OrrNode *node);
void orr_node_update_fence(OrrNode *node, OrrEffects *out);
/* Says why this primary does not serve, or why this replica has not taken over; NULL if it does
 * not wait. `*awaited` is the replica with newer data, or NULL. */
const char *orr_node_wait_reason(const OrrNode *node, const OrrMember **awaited);
/* True if the node has heard that the cluster has forgotten it. */
bool orr_node_is_forgotten(const OrrNode *node);
/* True if this primary neither copies its data to that replica nor hands over to it. */
bool orr_node_refuses_replica(const OrrNode *node, const OrrId *replica);
/* True if other nodes know that the shard had more data than this node, and not only lately. */
bool orr_node_lacks_old_data(const OrrNode *node);
/* True while this primary must leave the shard to that replica, which has newer data. */
bool orr_node_waits_for_copy(const OrrNode *node, const OrrMember *replica);
/* True while a replica in reach may have more data than `asker`, and has yet to ask for data.
 */
bool orr_node_expects_fuller_asker(const OrrNode *node, const OrrMember *asker);
/* Returns the replica to which this one leaves the offer of an empty primary, or NULL. */
const OrrMember *orr_node_defers_to(const OrrNode *node);
/* True for an empty replica whose shard has had data, while another replica may have them. It
 * may be in step with a primary that has lost them. */
bool orr_node_awaits_fuller_replica(const OrrNode *node);
/* True while it knows only itself, but owns a part of the slots as one among others. */
bool orr_node_is_part_of_more(const OrrNode *node);
bool orr_node_knows_minority(const OrrNode *node);
/* The shard names a primary that is neither a known member nor a forgotten one. */
bool orr_node_lacks_own_primary(const OrrNode *node);
/* True while another process seems to run with the id of this node (facts.c). The voters would
 * grant leases to both. */
bool orr_node_has_duplicate(const OrrNode *node);
/* With a planted bug, a node that is configured to copy itself does so. */
bool orr_node_replicates_itself(const OrrNode *node);
/* Nothing that it was in the cluster which it leaves binds it any more. */
void orr_node_forget_role(OrrNode *node, OrrEffects *out);
/* For apply.c: the map names this node as the primary of a new epoch. `unfollowed`: it replaces
 * a primary whose data it has never followed. */
void orr_node_on_promoted(OrrNode *node, bool unfollowed, OrrEffects *out);
/* True if this replica has been in sync with a primary of its shard's epoch lately. */
bool orr_node_has_recent_data(const OrrNode *node);
void orr_node_on_handover(OrrNode *node, OrrMember *peer, const OrrMessage *message,
                          OrrEffects *out);
/* A replica's administrator wants it to be primary. ORR_OK or ORR_REFUSED. */
typedef enum OrrFailoverWish {
    ORR_FAILOVER_NORMAL,
    ORR_FAILOVER_FORCE,
} OrrFailoverWish;
OrrStatus orr_node_failover(OrrNode *node, OrrFailoverWish wish, OrrEffects *out);
void orr_node_handover_time(OrrNode *node, OrrEffects *out);
OrrTime orr_node_handover_deadline(const OrrNode *node);
OrrTime orr_node_role_deadline(const OrrNode *node);
/* True if this node holds nothing that would be lost if it became another shard's replica. */
bool orr_node_may_leave_shard(const OrrNode *node);
/* ORR_OK: `change` is the proposal that makes this node a replica in that member's shard.
 * Otherwise ORR_EXISTS (it is in that shard), ORR_REFUSED or ORR_NOT_FOUND. */
OrrStatus orr_node_prepare_replicate(OrrNode *node, const OrrId *primary,
                                     struct OrrMapChange *change, OrrEffects *out);
void orr_node_send_handover(OrrNode *node, OrrMessageType type, const OrrMember *to,
                            OrrEffects *out);

#endif
