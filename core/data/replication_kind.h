/* replication_kind.h - the kinds of replication, and what each decides. Private.
 *
 *     node, election, detector --- who may write? may data be lost? may this copy succeed?
 *                                         |
 *     settings.replication ---> OrrReplicationKind, a row of replication_kinds.c
 *                                         |
 *     orr_replication_append(), ... ---> its OrrReplicationMachine: how data reach the copies
 *
 * Other code never compares settings.replication with a value; it asks the row.
 *
 * To add a kind:
 *
 *   1. Add a value to OrrReplicationMode (settings.h), its word to replication_words in
 *      config/setting_table.c, and the row to replication_kinds.c.
 *   2. If one primary sends its writes to replicas, use orr_replication_stream as the machine.
 *      Otherwise write a machine. Its state begins with an OrrReplication
 *      (replication_state.h), whose common part works for every machine: the offset and the
 *      backlog (orr_sync_advance()), the ledger, recovery, and the array `replicas`, from which
 *      WAIT, INFO and orr_replication_replica() take what each copy has acknowledged.
 *   3. The node asks a second table, that of the era which its shard runs (node/data/era.h). A
 *      kind whose members all write needs its own row there, and `merges` here. Work for one
 *      member of a shard only, such as claiming slots, asks orr_node_leads().
 *   4. If answers must wait for other copies, the era's row says so in `answers_need`.
 *   5. New types of messages go through orr_node_on_received() (node/peer.c) to `received`.
 *      Nodes of older versions refuse them: "Extending the protocol" in bus.h.
 */
#ifndef ORR_DATA_REPLICATION_KIND_H
#define ORR_DATA_REPLICATION_KIND_H

#include <orrery/election.h>
#include <orrery/replication.h>

/* How data reach the copies of a shard. The functions are those of replication.h with the same
 * names. */
typedef struct OrrReplicationMachine {
    size_t size; /* of its state, which begins with an OrrReplication */
    /* Makes and frees what its state contains beyond the OrrReplication; or NULL. */
    void (*init)(OrrReplication *self);
    void (*clear)(OrrReplication *self);
    OrrStatus (*lead)(OrrReplication *self, OrrNow now, uint64_t epoch, uint64_t start_offset,
                      OrrEffects *out);
    void (*follow)(OrrReplication *self, OrrNow now, const OrrId *primary,
                   const OrrAddress *address, uint64_t epoch, uint64_t start_offset,
                   OrrEffects *out);
    void (*rest)(OrrReplication *self);
    OrrStatus (*append)(OrrReplication *self, OrrNow now, OrrBytes records, OrrEffects *out);
    void (*flush)(OrrReplication *self, OrrNow now, OrrEffects *out);
    OrrStatus (*received)(OrrReplication *self, OrrNow now, const OrrAddress *from,
                          const OrrMessage *message, OrrEffects *out);
    void (*link)(OrrReplication *self, OrrNow now, const OrrAddress *peer, OrrLinkState state,
                 OrrEffects *out);
    void (*stored)(OrrReplication *self, OrrNow now, uint64_t offset, OrrEffects *out);
    void (*pulse)(OrrReplication *self, OrrNow now, const OrrId *sender, uint64_t epoch,
                  uint64_t offset);
    void (*step)(OrrReplication *self, OrrNow now, OrrEffects *out);
    OrrTime (*deadline)(const OrrReplication *self);
} OrrReplicationMachine;

typedef struct OrrReplicationKind {
    /* Data may be lost, as in a cache. So slots may go to another shard without their keys:
     * those of a dead node, and those of a slow one. */
    bool may_lose_data;
    /* False: only the primary may write. True: once all members of a shard agree on it, they
     * all take writes and merge them (node/lww/). `machine` then rests, and the functions
     * below concern only the primary's other duties. */
    bool merges;
    /* Asked at a replica: whether its own data allow it to become primary. */
    OrrStanding (*may_stand)(const OrrContext *context);
    /* Asked at a voter: whether the candidate's data allow it to become primary. The answer is
     * ORR_VOTE_GRANTED, or the reason why not. */
    OrrVoteVerdict (*is_fit)(const OrrContext *context, OrrTime now_ns,
                             const OrrMember *candidate, const OrrVoteRequest *request);
    const OrrReplicationMachine *machine;
} OrrReplicationKind;

/* The row that settings.replication selects. */
const OrrReplicationKind *orr_replication_kind(const OrrSettings *settings);

/* One primary sends its writes to replicas: replication_stream.c. */
extern const OrrReplicationMachine orr_replication_stream;

#endif
