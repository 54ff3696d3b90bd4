/* boot.h - where a life comes from: identity and files; CLUSTER RESET */
#ifndef ORR_NODE_BOOT_H
#define ORR_NODE_BOOT_H

#include <orrery/log.h>
#include <orrery/node.h>

/* A node reserves this many incarnations on disk at once, so that a refutation needs no write.
 */
#define ORR_INCARNATION_BLOCK UINT64_C(1000000)

typedef struct OrrBoots {
    uint64_t count;
    uint64_t reset_by; /* the client that waits for this life to begin, by CLUSTER RESET; 0 */
    uint64_t incarnation_reserved; /* up to here it is written as used */
    uint64_t incarnation_synced;   /* and up to here that has reached the disk */
    /* Leaves the cluster, as CLUSTER RESET does: alone, without slots or data. The client is
     * answered when that is on disk. It is a callback, because it resets every layer. */
    void (*reset)(OrrNode *node, bool hard, uint64_t client, OrrEffects *out);
    const char *fault;   /* why the kind of coordination refuses its files; or NULL */
    bool has_raft_files; /* They were there at the boot. */
} OrrBoots;

void orr_node_set_incarnation(OrrNode *node, uint64_t incarnation, OrrEffects *out);
void orr_node_save_identity(OrrNode *node, OrrEffects *out);
/* A host has looked up the names of its seeds. */
void orr_node_on_seeds(OrrNode *node, const OrrEvent *event);
/* The cluster that the node is to join runs Raft. Returns false if the node cannot follow it.
 */
bool orr_node_follow_raft(OrrNode *node, OrrEffects *out);
/* BOOT: takes back what the files hold, or refuses them. */
OrrStatus orr_node_on_boot(OrrNode *node, const OrrEvent *event, OrrEffects *out);
/* Writes the incarnation of this life; others may hear of it when that is on disk. */
void orr_node_begin_life(OrrNode *node, OrrEffects *out);
/* The next step of it; ORR_OK: the node begins to live. */
OrrStatus orr_node_loading_time(OrrNode *node, OrrEffects *out);

#endif
