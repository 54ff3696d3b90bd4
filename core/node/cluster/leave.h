/* leave.h - a primary that leaves hands over first */
#ifndef ORR_NODE_LEAVE_H
#define ORR_NODE_LEAVE_H

#include <orrery/node.h>

/* An operator's command may take this node out of its shard (clients/departure.c). */
typedef struct OrrDeparture {
    OrrId shard;
    OrrTime since;
    OrrTime until;
    bool is_final; /* The command has been allowed to go on. */
} OrrDeparture;

/* A CLUSTER REPLICATE waits for an answer (clients/shard_change.h). */
typedef struct OrrShardChange {
    OrrId primary;   /* The command names this node. It is none if no command waits. */
    OrrTime until;   /* The wait ends then. It is 0 until a restored command is resumed. */
    bool is_resumed; /* The command was given before the restart. */
    OrrTime resumed_at;
} OrrShardChange;

typedef struct OrrLeaving {
    OrrTime until;          /* hands over, for that long at most; 0: it does not leave */
    OrrTime began_at;       /* The node was asked to leave then. */
    OrrTime lag_until;      /* A lagging member can extend that wait until then. */
    OrrTime again_at;       /* the next look at the replicas */
    OrrTime tell_at;        /* the next word to the one that is to take over */
    OrrId told;             /* The last word went to this replica. */
    bool is_replica;        /* The node has been no primary since it began to leave. */
    OrrTime quiesced_until; /* A pause of the clients with this end is that of quiesce.c. */
    OrrTime quiesced_at;    /* That pause began then. */
    OrrId awaited;          /* This member last kept the node from leaving its shard. */
    bool has_passed_on;     /* Other members of lww have all writes from before that pause. */
    /* Until then a forgotten node may yet hear that the other members have left with it. */
    OrrTime watches_copies_until;
    bool has_summary;      /* A member has told this forgotten node which data it has. */
    bool has_listed_all;   /* This forgotten node has listed all that is missing, */
    uint64_t listed_bytes; /* or so many bytes at the end of its stream. */
    OrrDeparture departure;
    OrrShardChange shard_change;
} OrrLeaving;

/* True while the voters change, or if this node has the only vote of a Raft log. */
bool orr_node_is_needed_as_voter(const OrrNode *node);
/* The other nodes need this node's vote to end a change of the voters. Under Raft, that
 * includes the change that takes the only vote from a drained primary. */
bool orr_node_must_pass_on_vote(const OrrNode *node);
/* A drained shard still votes until a majority has stored that change. If its primary left the
 * shard now, the others might never have a majority of the previous voters again. */
bool orr_node_has_departed_vote(const OrrNode *node);
/* True at a drained primary until the voters in reach report that they no longer count its
 * vote. The function probes them. */
bool orr_node_awaits_voters(OrrNode *node, OrrEffects *out);
/* A new shard can have keys of an open slot before it owns any slot. */
bool orr_node_has_slots_or_moved_keys(const OrrNode *node);
/* True for a stopping node with no other replica in reach, until its primary answers. Its
 * election would leave the shard without a primary. */
bool orr_node_lacks_successor(const OrrNode *node);
OrrStatus orr_node_on_leave(OrrNode *node, OrrEffects *out);
void orr_node_leave_time(OrrNode *node, OrrEffects *out);
OrrTime orr_node_leave_deadline(const OrrNode *node);

#endif
