/* persist.h - what a node must remember over a restart, besides its data.
 *
 * STATE: identity, epochs, votes, its own part of the slot map. Synced before anything that
 * depends on it is told. CONFIG: what it knows of the others, written now and then: a help to
 * find the cluster again, never a promise.
 */
#ifndef ORR_NODE_PERSIST_H
#define ORR_NODE_PERSIST_H

#include <orrery/context.h>
#include <orrery/log.h>

#include "node/base/gate.h"
#include "node/base/slot_set.h"

typedef struct OrrPersist OrrPersist;

typedef struct OrrSavedVote {
    uint64_t epoch;
    OrrId candidate;
} OrrSavedVote;

/* A start must find at least this much of the log. A field is 0 if it is unknown. */
typedef struct OrrLogEnd {
    uint32_t generation;
    uint64_t sequence; /* This entry was synced when the node was stopped. */
} OrrLogEnd;

/* The values that rebalance/ stores. */
typedef enum OrrPlanValue {
    ORR_PLAN_VALUE_PLAN,
    ORR_PLAN_VALUE_PROMISE,
    ORR_PLAN_VALUE_HOURS,
    ORR_PLAN_VALUES,
} OrrPlanValue;

/* A copy of what the Raft files hold. These cannot show that they have lost their end. */
typedef struct OrrSavedCommit {
    uint64_t disk;   /* OrrRaftStatus.disk; 0: the node has stored no commit */
    uint64_t index;  /* That disk has the committed entries up to here. */
    bool has_others; /* The log has other members. */
    uint64_t log_id;
} OrrSavedCommit;

#define ORR_SAVED_PEERS_MAX 128u

/* The members that CONFIG should have; see lost_config.c. */
typedef struct OrrSavedPeers {
    OrrBytes ids;      /* lent */
    int64_t listed_ms; /* The value has last changed at this time of the cluster. */
    int64_t shrunk_ms; /* See OrrContext. */
} OrrSavedPeers;

/* What STATE held. `found` is false at the first boot of all. */
typedef struct OrrSavedState {
    bool found;
    OrrId id;
    OrrId cluster;
    OrrId shard;
    uint64_t incarnation; /* the greatest that may have been used */
    uint64_t boots;
    uint64_t current_epoch;
    OrrSavedVote vote;
    bool shard_found;
    OrrShardRecord shard_record; /* of its own shard, as it last knew */
    OrrBytes slots;              /* facts: the shard's slots, and those it lost lately; lent */
    bool moves_found;
    OrrBytes moves;     /* its slots that are on the move: move.h; lent */
    OrrBytes others;    /* facts out of CONFIG; lent */
    OrrBytes promises;  /* ids of candidates that have its promise; lent */
    OrrBytes electors;  /* ids of those who elected it, and may not know; lent */
    OrrBytes claims;    /* facts: who became primary of other shards lately; lent */
    uint32_t voters;    /* the most voters it knew at once; 0: not said */
    bool new_voter;     /* its own vote was a fresh one: members.h */
    uint32_t max_seats; /* It last ran `epoch-vote` with this `max-voters`; 0: not said. */
    uint16_t
        settings; /* These bits belong to other_settings.c. Earlier releases stored none. */
    OrrBytes departed;     /* ids of voters that have gone: members_voters.c; lent */
    OrrBytes forgotten;    /* facts: who had been forgotten then; lent */
    int64_t forgotten_ms;  /* Those facts date from this wall time; or 0. */
    uint64_t lease_length; /* how long leases were: orr_lease_length_pack(); 0: not said */
    OrrBytes drained;      /* facts: slots of a cache that others have for a while; lent */
    OrrBytes added;        /* facts: new slots that it does not serve yet; lent */
    OrrBytes missed;       /* These facts have OrrStrays.missed; they are lent. */
    uint64_t elected;      /* the incarnation that its last election began; 0: not said */
    bool self_forgotten;   /* the node knew that the cluster had forgotten it */
    bool left_no_writes;   /* Its shard then had all its data. */
    bool lacks_seed;       /* See OrrMeets. */
    OrrId former_cluster;  /* See OrrMeets. */
    uint8_t doubts;        /* These are flags of OrrDoubt. */
    bool has_old_strays;   /* See OrrStrays. */
    OrrId next_primary;    /* See OrrShardChange. */
    OrrSavedCommit commit;
    OrrSavedPeers peers;
    bool is_torn; /* STATE ends in bytes that a power cut or damage has made unreadable. */
    bool has_lww_member;   /* A member of another shard may run lww. */
    bool follows_raft;     /* It runs Raft without the setting, because its cluster does. */
    uint64_t held;         /* data of its shard that no copy has: emptied.c */
    uint64_t last_led;     /* the epoch of its data at its last demotion; or 0 */
    int64_t host_ahead_ms; /* steps of the host's wall clock: clock.h */
    OrrLogOwner data;      /* which data files are its own; no id: none were written */
    OrrBytes consensus;    /* of `coordination: raft`; lent. Empty: the node never needed it */
    const OrrFile *files;  /* all files of the BOOT event; lent */
    size_t file_count;
} OrrSavedState;

OrrPersist *orr_persist_new(OrrGate *gate, const OrrSettings *settings);
void orr_persist_free(OrrPersist *persist);

/* ORR_OK, or ORR_MALFORMED: damage, and `where` (160 bytes) says in which file. */
OrrStatus orr_persist_recover(OrrPersist *persist, const OrrFile *files, size_t count,
                              OrrSavedState *saved, char *where);

/* Forgets all: another life begins, whose data are in files of generations from `from` on. What
 * is said of it before the next commit is stored together with this, or nothing is. */
void orr_persist_clear(OrrPersist *persist, uint32_t from);
/* The node's data are in files of generations from `from` on. */
void orr_persist_data(OrrPersist *persist, uint32_t from);
/* True until the last orr_persist_data() is stored. */
bool orr_persist_is_changing_data(const OrrPersist *persist);
/* Each remembers a value; commit makes them durable. */
void orr_persist_drained(OrrPersist *persist, const OrrSlotRange *ranges, size_t count);
void orr_persist_added(OrrPersist *persist, const OrrSlotSet *slots);
void orr_persist_missed(OrrPersist *persist, const OrrSlotSet *slots);
void orr_persist_sent_away(OrrPersist *persist, const OrrSlotSet *slots);
/* Adds the stored slots to the set. */
void orr_persist_read_sent_away(const OrrPersist *persist, OrrSlotSet *slots);
void orr_persist_former_cluster(OrrPersist *persist, const OrrId *cluster);
void orr_persist_doubts(OrrPersist *persist, uint8_t doubts);
/* The incarnation that begins with its election: it refutes tombstones of earlier ones. */
void orr_persist_elected(OrrPersist *persist, uint64_t incarnation);
/* True if the last start had another `hash-slot-by`. orr_persist_life() stores the setting. */
bool orr_persist_has_other_hash_slots(const OrrPersist *persist);
/* True from a change of that setting until orr_persist_accept_hash_slots(), over restarts. */
bool orr_persist_has_new_hash_slots(const OrrPersist *persist);
void orr_persist_accept_hash_slots(OrrPersist *persist);
void orr_persist_has_lww_member(OrrPersist *persist, bool has_one);
void orr_persist_raft_commit(OrrPersist *persist, const OrrSavedCommit *commit);
void orr_persist_old_strays(OrrPersist *persist, bool may_have);
void orr_persist_lacks_seed(OrrPersist *persist, bool lacks_one);
/* Returns false if the value is the same as before. */
bool orr_persist_peers(OrrPersist *persist, const OrrId *ids, size_t count,
                       const OrrContext *context);
void orr_persist_settings(OrrPersist *persist, uint16_t bits);
void orr_persist_log_end(OrrPersist *persist, OrrLogEnd end);
OrrLogEnd orr_persist_get_log_end(const OrrPersist *persist);
void orr_persist_follows_raft(OrrPersist *persist);
void orr_persist_self_forgotten(OrrPersist *persist, bool forgotten, bool left_no_writes);
/* Only the start after number `boots` recovers the value, because earlier releases keep it. */
void orr_persist_next_primary(OrrPersist *persist, const OrrId *primary, uint64_t boots);
void orr_persist_held(OrrPersist *persist, uint64_t held);
void orr_persist_last_led(OrrPersist *persist, uint64_t epoch);
void orr_persist_identity(OrrPersist *persist, const OrrId *id, const OrrId *cluster,
                          const OrrId *shard);
void orr_persist_life(OrrPersist *persist, uint64_t incarnation, uint64_t boots);
void orr_persist_epoch(OrrPersist *persist, uint64_t current_epoch);
void orr_persist_vote(OrrPersist *persist, const OrrSavedVote *vote);
void orr_persist_shard(OrrPersist *persist, const OrrShard *shard);
/* The candidates that it has promised their shards (election/epoch_vote/lease.h):
 * a restart undoes no promise. */
void orr_persist_promises(OrrPersist *persist, const OrrId *candidates, size_t count);
/* By whom it was elected, until enough of them know it (election/epoch_vote/lease.h); none:
 * settled. */
void orr_persist_electors(OrrPersist *persist, const OrrId *voters, size_t count);
/* Who became primary of any shard since the start: CONFIG is written too late for what a voter
 * binds itself to. */
void orr_persist_claims(OrrPersist *persist, const OrrMembers *members);
/* How many voters there are: fewer that it knows after a restart are no majority. And whether
 * those before may not know of its own vote. */
void orr_persist_voters(OrrPersist *persist, uint32_t count, bool is_new, uint32_t max_seats);
/* Voters that have gone, until that is settled, and who is forgotten: whoever knew that does
 * not come back as one who does not. An old CONFIG may list a purged member, so its tombstone
 * then stays, and the function returns true. */
bool orr_persist_departed(OrrPersist *persist, const OrrMembers *members, OrrNow now,
                          bool is_config_old);
/* How long leases are: orr_lease_length_pack(). */
void orr_persist_lease_length(OrrPersist *persist, uint64_t packed);
/* By how much the host's wall clock is ahead of the clock by which data expires: clock.h. */
void orr_persist_host_ahead(OrrPersist *persist, int64_t host_ahead_ms);
void orr_persist_slots(OrrPersist *persist, const OrrSlotMap *map, const OrrId *shard);
/* Earlier releases refuse the directory from now on. orr_persist_clear() keeps this value. */
void orr_persist_consensus(OrrPersist *persist, OrrBytes value);
void orr_persist_moves(OrrPersist *persist, OrrBytes table);
void orr_persist_plan(OrrPersist *persist, OrrPlanValue which, OrrBytes value);
/* The value that was set or recovered last, or empty; lent. */
OrrBytes orr_persist_get_plan(const OrrPersist *persist, OrrPlanValue which);

/* Writes what was set since the last commit. The list that comes back is for what depends on
 * it: `out` itself when all of it is on disk already. `done` is called when it is (at once
 * then). */
OrrEffects *orr_persist_commit(OrrPersist *persist, OrrNow now, OrrGateFunc done, void *owner,
                               uint64_t argument, OrrEffects *out);
/* Hands what was set to the kernel: a killed process will remember it, and after a power cut it
 * may be forgotten until the next commit, of which there is one in each second. */
void orr_persist_write(OrrPersist *persist, OrrNow now, OrrEffects *out);
/* Writes what is known of the others, without waiting for it. False: the last time is not over
 * yet; try again later. */
bool orr_persist_config(OrrPersist *persist, const OrrContext *context, OrrTime now_ns,
                        OrrEffects *out);
/* The op of that write while it is under way, for orr_gate_hold(); otherwise 0. */
uint64_t orr_persist_config_op(const OrrPersist *persist);
bool orr_persist_config_has_failed(const OrrPersist *persist);
/* True if CONFIG is out of date about the shards that have a stale replica. */
bool orr_persist_has_old_offsets(const OrrPersist *persist, const OrrMembers *members);
/* True if the disk is full or slow, and after a restart this node would no longer know that a
 * silent replica of the shard is stale. */
bool orr_persist_lacks_offset(const OrrPersist *persist, const OrrMembers *members,
                              const OrrShard *shard, OrrTime now_ns);
/* Gives these shards their required offsets. Call it when the members are restored. */
void orr_persist_restore_offsets(OrrPersist *persist, OrrMembers *members);
/* Marks the members that may have missed their bans, at the same moment. */
void orr_persist_restore_bans(const OrrPersist *persist, OrrMembers *members, OrrTime now_ns);

#endif
