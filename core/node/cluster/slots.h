/* slots.h - the keys of slots that change hands; the state of the cluster. */
#ifndef ORR_NODE_SLOTS_H
#define ORR_NODE_SLOTS_H

#include "node/base/slot_set.h"

#include <orrery/bus.h>
#include <orrery/node.h>
#include <orrery/slotmap.h>

#include <glib.h>

typedef struct OrrSlotsState {
    bool changed;
    bool own_changed; /* of this node's shard: they go to disk */
    uint32_t uncovered;
    OrrTime majority_since; /* a majority of the voters answers; ORR_NEVER: it does not */
    bool cluster_ok;
    bool state_traced;
    /* The kind of coordination sets it while a majority may not know of inherited slots. Slots
     * with this version or a later one are not served yet. 0: all are served. */
    uint64_t heritage_version;
    OrrTime heritage_since; /* The node has waited for an accord since this time. */
    OrrSlotSet added; /* These slots are not served yet, because a rival may have added them. */
    OrrSlotSet contested; /* This primary has lately kept these slots against a rival claim. */
    uint32_t contest_round;
    OrrTime contested_until;
} OrrSlotsState;

/* Keys of slots that this shard no longer owns. */
typedef struct OrrStrays {
    uint64_t swept_in; /* the shard epoch in which they were last deleted */
    uint64_t taken_in; /* the shard epoch of the boot during which `taken` were lost */
    OrrSlotSet taken;  /* their keys are yet to go into the ledger */
    /* These slots may have been at another shard since this node got their keys. So the keys do
     * not stay even if the slots have no owner. */
    OrrSlotSet missed;
    OrrTime missed_at; /* of the last such news */
    /* STATE counts these slots as missed until the disk has the deletes of their old keys. */
    OrrSlotSet unsynced;
    uint64_t sync_round; /* Only the last sync for them counts. */
    bool awaits_log;     /* That sync has met a failed log, or one without its snapshot. */
    /* An operator has assigned these slots anew while a shard was dead, and some shard has yet
     * to say that it has no keys of them (move_missed.c). */
    OrrSlotSet assigned;
    OrrSlotSet inherited; /* A move has brought these of them, and the table lacks that. */
    /* The last delete of keys whose slots were taken ends at this offset; 0: none is pending.
     */
    uint64_t dropped_until;
    /* An earlier release has written the data, and this node has not served since. A move that
     * was called off may have left the only copies of keys here. */
    bool may_be_old;
} OrrStrays;

/* For apply.c: deletes the keys that a claim makes void, just before the map changes. `wanted`:
 * a node asked for the change, so slots that leave are no loss. */
void orr_node_prepare_claim(OrrNode *node, const OrrSlotsRecord *claim, bool wanted,
                            OrrEffects *out);
/* True if another shard owns the slot or was its last owner, and no move explains keys of it at
 * this node. */
bool orr_node_is_foreign(const OrrNode *node, uint16_t slot);
/* Nobody of it is left who could give a slot away. */
bool orr_node_shard_is_dead(const OrrNode *node, const OrrId *shard);
/* True if the claim takes a slot that `owner` has in that version. */
bool orr_claim_beats(const OrrSlotsRecord *claim, const OrrId *owner, uint64_t version);
/* A primary that begins to serve deletes the keys of such slots. It may have missed their
 * deletion as a replica, or lost it in a restart. */
void orr_node_drop_strays(OrrNode *node, OrrEffects *out);
/* True if this replica's shard has no slots, and its primary has left for another shard. */
bool orr_node_is_left_behind(const OrrNode *node);
/* Such a replica lists and drops its keys if other shards own their slots. No primary would
 * ever delete them. */
void orr_node_drop_abandoned_copy(OrrNode *node, OrrEffects *out);
/* If this primary has replaced one that it never followed, it lists its keys and deletes of
 * these slots in the ledger. That primary has given the slots away without them. */
void orr_node_list_other_history(OrrNode *node, const OrrSlotRange *range, OrrEffects *out);
/* True while this shard's slot is not served, because a majority may not know of it. */
bool orr_node_awaits_heritage(const OrrNode *node, const OrrSlotView *slot);
void orr_node_update_cluster_state(OrrNode *node, OrrEffects *out);
/* An operator has given this shard a slot without a move, so other shards may have keys of it.
 */
void orr_node_note_assignment(OrrNode *node);
/* Call it before a claim of which the node does not know the cause. Slots that come without a
 * move may have been taken from a dead shard, which may have moved keys elsewhere. */
void orr_node_note_unexplained_gain(OrrNode *node, const OrrSlotsRecord *claim);
/* A cache gives up its claim to the slots that other nodes serve for it. */
void orr_node_forget_drained(OrrNode *node, OrrEffects *out);

#endif
