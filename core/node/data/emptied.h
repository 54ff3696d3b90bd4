/* emptied.h - a shard that had data is served without any: warnings */
#ifndef ORR_NODE_EMPTIED_H
#define ORR_NODE_EMPTIED_H

#include <orrery/node.h>

typedef struct OrrEmptied {
    uint64_t held; /* how far its shard's data went that nobody has; 0: nothing is lost */
    uint64_t acknowledged; /* The members go on telling this amount until the first write. */
    bool told;
    bool has_left_shard; /* This process has been in another shard. */
    bool has_heard;      /* This process was empty when it heard that its shard had data. */
    bool has_searched; /* This process has begun a search because other shards may have data. */
    bool has_met_past; /* It has heard of other shards' data, or of its own shard's past. */
    bool has_short_log;  /* A start has found less of the log than the node had synced. */
    bool is_catching_up; /* It began empty or restored, and has not been up to date since. */
    bool has_backup;     /* This process began with the data files of a backup. */
    uint8_t doubts;      /* These are flags of OrrDoubt. */
    uint64_t whole_at;   /* The node caught up at this offset, and is syncing it; or 0. */
    OrrTime provisional_until; /* it has begun to serve without files; or 0 */
} OrrEmptied;

/* A member says how far the data of this node's shard went. */
void orr_node_hear_of_data(OrrNode *node, const OrrMember *peer, const OrrPulse *pulse,
                           OrrEffects *out);
/* Call it before the first command runs. An unheard member may hold moved keys. */
void orr_node_suspect_unheard(OrrNode *node);
/* True if the node is restored, or has found less of its log than it had synced. */
bool orr_node_may_have_old_files(const OrrNode *node);
/* The node leaves its shard, and must not report that shard's loss for the next one. */
void orr_node_leave_loss_behind(OrrNode *node);
/* The node has booted without a log. The boot's write stores that. */
void orr_node_note_missing_files(OrrNode *node);
void orr_node_warn_of_loss(OrrNode *node, OrrEffects *out);
/* Call it when the node is demoted. */
void orr_node_warn_of_old_successor(OrrNode *node, OrrEffects *out);
/* How far they went, if this primary serves without them; or 0. */
uint64_t orr_node_lost_data(const OrrNode *node);
/* Call it before a replica gives up its data. If it has not followed the present primary yet,
 * it lists the writes that this primary lacks, and returns their size in the stream. */
uint64_t orr_node_list_replaced_writes(OrrNode *node, OrrEffects *out);
/* Ends the report of a loss. */
void orr_node_clear_loss(OrrNode *node, OrrEffects *out);
/* An operator asks for that. False: this primary still waits for the data of a replica. */
bool orr_node_acknowledge_loss(OrrNode *node, OrrEffects *out);
/* True if the node lacks data that another member of its shard has, or may have. */
bool orr_node_awaits_data(const OrrNode *node);

#endif
