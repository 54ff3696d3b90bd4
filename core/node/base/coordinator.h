/* coordinator.h - the kind of coordination in a node: the only part that decides about the map.
 *
 *     command, part of the node --orr_map_propose()--> kind --orr_map_apply()---> the map
 *     gossip, move, disk --------orr_map_hear()----->      `--orr_map_answer()--> the receipt
 *
 * A kind is a table of functions. Lower layers reach it only through node->coordinator.
 * map_change.h has the types of changes, proposals.h the proposer's side, and cluster/apply.h
 * the effect of a decision. tests/checks/map.sh checks that no other file changes the map.
 *
 * The contract of a kind:
 *
 * - It answers each proposal once: before propose() returns, or in any later step. It applies
 *   an accepted change before it answers. It refuses a proposal that is out of date.
 *   (As in Redis, `epoch-vote` accepts a bid for a primary when it begins the election.)
 * - It may apply changes that this node has not proposed.
 * - It makes all epochs and versions, and it stores and publishes its decisions.
 * - It must expect new proposals while it applies or answers one.
 * - It passes heard addresses, incarnations and failures of members on to orr_map_apply(), even
 *   if it ignores all else: the failure detector needs them.
 *
 * The election (orrery/election.h) is the part of a kind that embedders can use alone. It
 * starts automatic failovers by itself, and reports them to `sink`. All functions of the table
 * but the last three must be set. epoch_vote/kind.c and raft/kind.c have the two tables.
 */
#ifndef ORR_NODE_COORDINATOR_H
#define ORR_NODE_COORDINATOR_H

#include "node/base/map_change.h"
#include "node/internal.h"

struct OrrRangeMove;
struct OrrRangeMessage;

typedef enum OrrStoreMoment {
    ORR_STORE_STILL,        /* the end of a step that has changed neither members nor slots */
    ORR_STORE_STEP,         /* the end of any other step that concerned more than keys */
    ORR_STORE_HOUSEKEEPING, /* once in each heartbeat */
} OrrStoreMoment;

/* Moments at which a kind may have work. It ignores those that it does not need. */
typedef enum OrrKindNotice {
    ORR_NOTICE_CHANGED,    /* members or slots have changed in this step */
    ORR_NOTICE_FENCE,      /* the node has looked at its lease */
    ORR_NOTICE_REIGN,      /* the node leads its shard in another epoch, or no longer */
    ORR_NOTICE_OPEN_SLOTS, /* a primary has worked on its moves of keys */
    ORR_NOTICE_PLAN,       /* the time of orr_rebalance_wake() has come */
    ORR_NOTICE_REFUSED,    /* the host of a member has refused a connection */
    ORR_NOTICE_SETTINGS,   /* The settings have changed, and CHANGED follows in this step. */
} OrrKindNotice;

typedef struct OrrCoordinator {
    /* Create and free the kind's own state, node->coordination. */
    void (*begin)(OrrNode *node);
    void (*free)(OrrNode *node);
    /* Fills an empty map from the disk or, at the first boot, from the configuration. */
    void (*restore)(OrrNode *node, const OrrSavedState *saved);
    /* CLUSTER RESET: the kind drops all that is under way. restore() follows. */
    void (*reset)(OrrNode *node);
    /* Writes what the kind must remember. */
    void (*store)(OrrNode *node, OrrStoreMoment moment, OrrEffects *out);
    /* Gets the kind's own messages. */
    void (*receive)(OrrNode *node, OrrMember *peer, const OrrMessage *message, OrrEffects *out);
    /* The callbacks for node->election. Their `owner` is the node. */
    OrrElectionSink sink;

    /* Decides on a proposal of this node, now or later. */
    void (*propose)(OrrNode *node, const OrrMapChange *change, OrrEffects *out);
    /* Applies or ignores what a peer or the disk says. Returns the verdict of orr_map_apply(),
     * or ORR_MERGE_KNOWN. */
    OrrMerge (*hear)(OrrNode *node, const OrrMapChange *news, OrrEffects *out);
    void (*notice)(OrrNode *node, OrrKindNotice what, OrrEffects *out);
    /* As for the other parts of a node: parts.h. */
    void (*time)(OrrNode *node, OrrEffects *out);
    OrrTime (*deadline)(const OrrNode *node);

    /* False while a pause of this primary would leave its successor without a majority. */
    bool (*may_hand_over)(const OrrNode *node);
    /* A heard claim is about to take these slots from this primary's shard. */
    void (*on_slots_taken)(OrrNode *node, const OrrSlotRange *range);

    /* True while a primary decides alone about its slots, so that others may not know. */
    bool (*decides_alone)(const OrrNode *node);
    /* The target of a move serves the slots only when the kind has found the commit final. For
     * keys, the kind then calls orr_node_slot_changed_hands() from ORR_NOTICE_OPEN_SLOTS. This
     * is the time at which it wants that notice again. */
    OrrTime (*open_slots_deadline)(const OrrNode *node);
    /* Called at both ends while a move of ranges is HANDING_OVER. The kind ends that state with
     * orr_range_clean(), or at the source with orr_range_roll_back(). */
    void (*conclude_range)(OrrNode *node, struct OrrRangeMove *move);
    /* Gets the messages ASK, OUTCOME, QUERY, OWNERS and DONE of a move of ranges. */
    void (*receive_range)(OrrNode *node, struct OrrRangeMessage *message);

    /* These seven may be NULL. */
    /* A member of the node's shard that the table of members lacks; or NULL. */
    const OrrId *(*unmet_mate)(const OrrNode *node);
    /* True if failovers may have to wait until that member is back or forgotten. */
    bool (*is_held_up_by)(const OrrNode *node, const OrrMember *member);
    /* True if the voters may answer and yet elect no leader: they are restored, or only the
     * founder of their log may have its first entry. */
    bool (*is_stuck)(const OrrNode *node);
    /* Returns true if only nodes with ORR_CAN_RAFT may join. */
    bool (*needs_raft)(const OrrNode *node);
    /* Returns true if the ban of the sender may have ended while this node was down. */
    bool (*doubts_ban)(const OrrNode *node, const OrrMessage *message);
    /* Says why the kind keeps this node from serving or from taking over; or NULL. */
    const char *(*wait_reason)(const OrrNode *node);
    /* Appends the kind's lines of CLUSTER INFO. */
    void (*describe)(const OrrNode *node, GString *text);
    void (*view)(const OrrNode *node, OrrNodeView *view);
} OrrCoordinator;

/* `news->origin` is ORR_MAP_HEARD or ORR_MAP_STORED; with the latter `out` may be NULL. */
static inline OrrMerge
orr_map_hear(OrrNode *node, const OrrMapChange *news, OrrEffects *out)
{
    return node->coordinator->hear(node, news, out);
}

static inline void
orr_map_hear_claim(OrrNode *node, const OrrSlotsRecord *claim, OrrMapOrigin origin,
                   OrrEffects *out)
{
    OrrMapChange news = orr_map_slots(claim, 1, 0);

    news.origin = origin;
    (void)orr_map_hear(node, &news, out);
}

static inline void
orr_map_hear_epoch(OrrNode *node, uint64_t epoch, OrrEffects *out)
{
    if (epoch > node->context.current_epoch) {
        OrrMapChange news = {.type = ORR_MAP_EPOCH, .origin = ORR_MAP_HEARD, .epoch = epoch};

        (void)orr_map_hear(node, &news, out);
    }
}

/* The previous owner answers that these slots are this shard's now. */
static inline void
orr_map_hear_given(OrrNode *node, const OrrSlotsRecord *claims, size_t count, OrrEffects *out)
{
    OrrMapChange news = orr_map_slots(claims, count, ORR_MAP_AGREED);

    news.origin = ORR_MAP_HEARD;
    (void)orr_map_hear(node, &news, out);
}

#endif
