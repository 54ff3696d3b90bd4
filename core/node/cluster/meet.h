/* meet.h - looks for company: seeds, and addresses that an operator named */
#ifndef ORR_NODE_MEET_H
#define ORR_NODE_MEET_H

#include <orrery/node.h>

#define ORR_NOT_MET UINT64_MAX

typedef struct OrrMeet {
    OrrAddress address;
    OrrTime since;
    OrrTime again_at;
    OrrTime until;
    uint64_t probe;     /* The last MEET had this number, and its answer repeats it. */
    bool explicit_wish; /* an administrator's, not a seed's */
    bool is_seed;       /* The entry stays when an administrator's wish has ended. */
} OrrMeet;

typedef struct OrrMeets {
    size_t count;
    uint64_t all_met_at; /* members->change by which all had answered; ORR_NOT_MET */
    OrrTime alone_at;    /* when it last was alone */
    bool settled;        /* it came to a cluster that was there before */
    bool seed_has_answered;
    bool lacks_config;    /* The node has restarted without CONFIG. */
    uint64_t seeds_heard; /* A bit is set for each seed that has told what it knows. */
    bool knows_cluster;   /* The seeds or a member with data have told what they know. */
    /* The node has `slots`, and with this disk it has never heard all its seeds. So it may be
     * wiped, and lack members. Stored. */
    bool lacks_seed;
    /* The host has called orr_node_listen_for_survivors(), and none with data has spoken. */
    bool listens;
    OrrId former_cluster; /* It has probed this address while the new node listened; or none. */
    unsigned rounds_listened; /* The node has run for this many heartbeats, up to a limit. */
    OrrTime listened_at;      /* The last of them ended at this time. */
    bool silence_told;        /* that no seed answers */
    OrrAddress awaited_told;  /* The log has named this seed or voter as awaited. */
    OrrMeet *list;
} OrrMeets;

void orr_node_meets_reset(OrrNode *node, OrrEffects *out);
/* With the housekeeping. */
void orr_node_meets_time(OrrNode *node, OrrEffects *out);
/* When the next housekeeping is due: who is alone looks for company more often. */
OrrTime orr_node_next_round(const OrrNode *node);
void orr_node_add_meet(OrrNode *node, const OrrAddress *address, bool explicit_wish);
/* Whether this node's cluster is so new that it may still join another. */
void orr_node_note_founding(OrrNode *node);
/* The explicit wish to meet this address that is still open, or NULL. */
OrrMeet *orr_node_find_meet(OrrNode *node, const OrrAddress *address);
bool orr_node_is_alone(const OrrNode *node);
/* Call it when the node has taken the facts of this probe or answer. */
void orr_node_note_answer(OrrNode *node, const OrrAddress *from, const OrrMessage *message);
/* The node has received its own MEET, so that seed is another address of the node itself. */
void orr_node_note_echo(OrrNode *node, const OrrMessage *message);
/* True if the node has run for two heartbeats. Each node that takes it for a member or a seed
 * has probed it by then, unless that node is down or cut off. */
bool orr_node_has_listened(const OrrNode *node);
/* True while a node with an empty directory must not serve or stand. It may have lost its disk,
 * and a silent seed may belong to a cluster that serves without it. */
bool orr_node_awaits_seeds(const OrrNode *node);
/* Call it when the node refuses a frame of another cluster. */
void orr_node_note_foreign_probe(OrrNode *node, const OrrMessage *message, OrrEffects *out);
/* True if this new node has `slots` but no `cluster`, and another cluster takes its address for
 * a member's. It is probably that member without its disk, and must not serve. */
bool orr_node_has_foreign_address(const OrrNode *node);
/* True if the seeds have answered, and that wait is for the survivors of an earlier cluster. */
bool orr_node_awaits_only_survivors(const OrrNode *node);
/* True during that wait, if the sender has neither data nor a later epoch. */
bool orr_node_forms_cluster_with(const OrrNode *node, const OrrPulse *pulse);
/* True if no seed has answered, and each known peer is in another shard without slots. Such
 * peers may be new nodes that know nothing of this node's cluster. */
bool orr_node_knows_only_spares(const OrrNode *node);
bool orr_node_has_member_at(const OrrNode *node, const OrrAddress *address,
                            OrrMemberState state);
bool orr_node_is_seed(const OrrNode *node, const OrrAddress *address);
bool orr_node_has_other_seeds(const OrrNode *node);

#endif
