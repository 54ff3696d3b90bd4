/* inside.h - shared by the files of node/lww/, and read by the commands that show it.
 *
 *   kind.c      the tables through which the lower layers reach all this
 *   lww_node.c  the machine of lww.h in the node: its life, its messages, time
 *   era.c       the change of a shard from async to lww, and back
 *   agreement.c  the members that must complete that change
 *   filling.c   a member fetches the data of its shard
 *   status.c    the message in which members tell each other their era
 *   announce.c  the other shards hear of a change to lww
 *   readmission.c  a forgotten member is admitted again
 *   prepare.c   converting the data in small steps, before that change
 *   storage.c   the data in either form, in memory and on disk
 *   writes.c    from the records of commands to operations of the machine
 *   cache.c     eviction: waiting for room, and hashes of which only a part is here
 *   moves.c     moves of slots: the rounds in which all members of a shard take part
 *   conflict_log.c  the list of conflicts on disk
 *   client_*.c  the commands of clients: client_lww.h
 */
#ifndef ORR_NODE_LWW_INSIDE_H
#define ORR_NODE_LWW_INSIDE_H

#include "lww/host.h"
#include "node/lww/lww_node.h"

/* A period in which a shard runs one kind of replication. Only its primary begins a new one. */
typedef struct OrrEra {
    uint64_t number; /* odd: lww; even: async */
    /* The end of the primary's data when the shard last changed to lww. */
    uint64_t epoch;
    uint64_t offset;
} OrrEra;

/* Flags of a status, and of a meta in the log. */
#define ORR_ERA_WANTS_LWW 1u /* the member is set to lww */
#define ORR_ERA_FILLING 2u   /* it has yet to fetch the data of its shard */
#define ORR_ERA_QUIET 4u     /* it takes no writes until all mates know that it wants to */
#define ORR_ERA_ASKS 8u      /* it wants the receiver's status at once */
#define ORR_ERA_CONVERTS 16u /* its data are not ready for lww yet */
#define ORR_ERA_PRIMARY 32u
#define ORR_ERA_AGREES 64u     /* as the primary, it proposes lww; otherwise it has agreed */
#define ORR_ERA_CAN_AGREE 128u /* 0.2.0 does not */

#define ORR_ERA_WAS_BLANK ORR_ERA_ASKS    /* only in a meta */
#define ORR_ERA_IN_DOUBT ORR_ERA_PRIMARY  /* the same */
#define ORR_ERA_UNASKED ORR_ERA_CONVERTS  /* the same */
#define ORR_ERA_REFILLS ORR_ERA_WANTS_LWW /* the same */

#define ORR_ERA_STILL_CONVERTS "a member still converts its data"

typedef struct OrrLwwCopy OrrLwwCopy;

/* Another member of the shard that holds data, and its latest status. */
typedef struct OrrLwwMate {
    OrrId id;
    uint64_t told_incarnation; /* that has got this node's present status; 0: none has */
    uint64_t incarnation;      /* of its status; 0: none has come */
    uint64_t era;
    uint8_t flags;
    GByteArray *token;   /* the writes that it had */
    GByteArray *flushed; /* its OrrLwwInside.flushed, once this node has removed those writes */
    OrrKeyspaceCursor flush_rest; /* It finds the items that have concurrent writes, too. */
    bool has_flush_rest;
    uint64_t flush_done; /* a hash of this node's, as far as the mate has removed those */
    uint64_t recall;     /* its OrrLwwInside.recall */
    uint64_t echo;       /* this node's, as far as the mate has heard */
    bool advised;        /* the log says that it should be forgotten */
} OrrLwwMate;

typedef struct OrrLwwInside {
    OrrEra era;
    OrrEra heard;     /* the latest era of any mate */
    uint64_t allowed; /* the number of the era that the kind of coordination has decided on */
    GArray *mates;    /* of OrrLwwMate */
    uint64_t members_seen;
    OrrTime status_at;
    uint8_t flags_told;
    const char *obstacle; /* why this primary does not begin the next era; or NULL */
    OrrLwwCopy *copy;     /* while the node runs async and wants lww */

    bool promised;    /* a mate may have a status with ORR_ERA_QUIET */
    uint64_t recall;  /* A promise or proposal ends when all mates have repeated this number. */
    OrrTime flush_at; /* of the next step of orr_era_finish_flushes(); or 0 */
    GByteArray *flushed; /* the writes that the last FLUSHALL here was to delete; or empty */

    uint64_t proposal; /* not 0: this primary begins lww when all mates have repeated it */
    bool has_proposed; /* A mate may complete a proposal of this node. This is stored. */
    struct {
        OrrId primary;    /* whose proposal this node has agreed to; or none */
        uint64_t epoch;   /* of this node's data at that time */
        bool has_changed; /* since the log got it */
        bool is_binding;  /* This node was elected with the agreement, and must begin lww. */
    } agreed;
    bool has_asked;      /* This primary has asked the Raft log for the change to lww. */
    uint64_t last_epoch; /* The shard had this epoch in the last step. */
    OrrTime last_lease;  /* The node had a lease until then in the last step. */
    /* After its start, the member waits so long for a node with the same slots. This is 0
     * before the first step, and ORR_NEVER after the wait. */
    OrrTime listens_until;
    uint64_t sync_op; /* not 0: messages wait until it has stored era, promise and agreement */
    bool has_dropped; /* It has deleted a key of a slot that has left, and must sync that. */
    bool has_listed;  /* orr_era_list_unshared_writes() has done its work. */
    bool is_drained;  /* A move has taken the last slots, and no others have begun to arrive. */
    uint64_t incarnation;     /* orr_lww_incarnation() at the last sync for a new one */
    uint64_t restamps_stored; /* OrrLwwView.restamped, as far as the disk has them */

    /* It has started without data files, or dropped its data, while it was set to lww. It has
     * not served since. Stored. */
    bool was_blank;
    bool
        begins_alone; /* It leads without its files, and serves only after its change to lww. */
    bool filling;
    bool may_be_restored; /* It is restored or has lost its Raft log, so it may lack moved keys.
                           */
    /* For the change to async: the primary's operations when it first had all writes of its
     * quiet mates. Empty: they are not quiet yet. */
    GByteArray *last_merged;
    OrrTime unready_at;   /* A mate has last restarted or held up the change to async then. */
    OrrTime announced_at; /* The probes have announced the change to lww since then. */
    GByteArray *needed;   /* filling: a token of a mate that has the data; empty: none yet */
    struct {
        uint64_t end; /* The last command that wrote several keys includes this position. */
        uint64_t key; /* This is the hash of the key that was written last. */
    } compound;
    OrrTime source_at; /* when such a mate was last heard */

    /* This member may have a key of another shard's slot, such as the late part of an import
     * that has failed. A primary looks for such keys when no range is moving. */
    bool has_strays;
    OrrSlotSet arrivals; /* Keys have come to these slots while the shard did not own them. */
    /* The member is forgotten, or has yet to enter the log again. Its slots may have moved. */
    bool was_forgotten;
    bool refills; /* It is `filling` for that reason, and has listed its own writes. Stored. */
    /* The shard may have changed to async while this member was forgotten. Until its mates deny
     * that, the member takes no writes and starts no election. Stored. */
    bool doubts_era;
    OrrTime stopped_until; /* A CLUSTER REPLICATE keeps that doubt until then. */
    uint64_t challenge;    /* A mate's status is fresh if it repeats this number. */
    OrrTime challenged_at;
    /* The member is quiet, but no primary has asked it for its last writes yet. One that was
     * forgotten with it never does, so a change to async may have left them out. Stored. */
    bool is_unasked;
    int64_t changed_ms; /* the time of a change to async, while it is logged or replayed */
    bool has_replayed_change; /* no snapshot had replaced the last change to async */
    bool started;             /* orr_lww_start() was called */
    OrrTime started_at;
    bool damaged;       /* and has refused the files */
    GByteArray *marks;  /* the last ones of the machine */
    GByteArray *pieces; /* recovery: the beginning of long marks */
    OrrEffects *outbox; /* messages that wait until the log is written */
    GByteArray *scratch;
    const char *failure; /* the error for the command that runs; or NULL */
    struct {
        OrrConflicts *kept; /* This is the list while the shard runs async. */
        uint64_t base;   /* added to the machine's numbers, so that ids go on after a restart */
        uint64_t logged; /* the machine's total when the log last got the new ones */
        uint64_t traced; /* the same for traces */
        OrrTime trace_at; /* no trace before */
    } conflicts;
    struct {
        GHashTable *parts;  /* of cache.c, by a hash of the key; never walked; or NULL */
        GPtrArray *fetches; /* of forwarded_fetch.c, the oldest first; or NULL */
        /* The running transaction has deleted fields of these spread hashes; or NULL. */
        GHashTable *emptied;
        GQueue due;         /* the same parts, by time */
        unsigned persisted; /* So many parts have `is_persisted`. */
        bool takes_whole;   /* the machine merges whole keys now */
        OrrTime wait_until; /* commands wait for room until then; 0: there was room */
        bool has_verdict;   /* for the command that is being admitted */
        bool has_room;
        uint64_t slots_digest; /* The member has last looked for strays in this slot map. */
        uint32_t stray_slot;   /* It has none in the slots before this one. */
    } cache;
} OrrLwwInside;

static inline bool
orr_era_is_lww(const OrrEra *era)
{
    return era->number % 2 == 1;
}

static inline OrrBytes
orr_array_bytes(const GByteArray *array)
{
    return orr_bytes(array->data, array->len);
}

static inline void
orr_array_assign(GByteArray *array, OrrBytes bytes)
{
    g_byte_array_set_size(array, 0);
    g_byte_array_append(array, bytes.data, (guint)bytes.size);
}

/* kind.c */
extern const OrrEraKind orr_era_lww;
extern const OrrEraChange orr_era_change;

/* lww_node.c */
struct OrrReader;
/* Reads a size u32 and as many bytes. They are empty if the reader has failed. */
OrrBytes orr_take_sized(struct OrrReader *reader);
/* Creates node->lww.inside if there is none. */
OrrLwwInside *orr_node_lww_inside(OrrNode *node);
/* A machine without data. */
OrrLww *orr_node_lww_new_machine(OrrNode *node);
/* Frees a machine, or does nothing for NULL. A large store goes in later steps. */
void orr_node_lww_free_machine(OrrNode *node, OrrLww *machine);
/* Starts node->lww.machine with inside->marks. Unless it is `prepared`, it fills the keyspace.
 * Sets inside->damaged if it cannot. */
void orr_node_lww_start(OrrNode *node, bool prepared);
/* Follows the members of the shard. */
void orr_node_lww_update_mates(OrrNode *node);
OrrLwwMate *orr_node_lww_mate(const OrrNode *node, const OrrId *id);
/* True if the peer seems gone for good. `text`, with room for a trace, then names the command
 * that removes it. */
bool orr_node_lww_advise(const OrrNode *node, const OrrLwwPeerView *peer, char *text);

/* agreement.c */
static inline bool
orr_era_has_agreed(const OrrLwwInside *self)
{
    return !orr_id_is_none(&self->agreed.primary);
}

/* Returns the number of the shard's last era in the Raft log, or 0. */
uint64_t orr_era_in_log(const OrrNode *node);
/* True if this node has async writes of a later epoch than the data that began `era`. */
bool orr_era_has_later_writes(const OrrNode *node, const OrrEra *era);
/* Returns the epoch of this node's data. Epochs after that of `era` count only with writes. */
uint64_t orr_era_data_epoch(const OrrNode *node, const OrrEra *era);
/* True if a primary that is bound may begin lww now. */
bool orr_era_may_complete(OrrNode *node);
/* Returns a mate whose agreement a bound primary waits for, or NULL. */
const OrrMember *orr_era_awaited_mate(const OrrNode *node);
/* True if this node has proposed the change to lww, or is bound to it. */
bool orr_era_takes_part(const OrrNode *node);
/* True if some member may complete the change to lww without a new proposal. */
bool orr_era_is_pending(const OrrNode *node);
void orr_era_store_proposal(OrrNode *node, OrrEffects *out);
void orr_era_withdraw_proposal(OrrNode *node);
void orr_era_update_agreement(OrrNode *node, bool moves_keys, OrrEffects *out);
/* A status of the mate has arrived, and may begin or end an agreement to change to lww. */
void orr_era_hear_proposal(OrrNode *node, OrrLwwMate *mate);

/* era.c */
void orr_era_sync(OrrNode *node, OrrEffects *out);

/* filling.c */
void orr_era_update_listening(OrrNode *node);
/* Notices that this member may be from a backup, and clears `filling` once it has the data. */
void orr_era_update_filling(OrrNode *node, OrrEffects *out);
/* `flags` are those of this member's status. */
OrrWrites orr_era_decide_writes(const OrrNode *node, uint8_t flags);

/* readmission.c: returns true if the log has got a record that must be synced. */
bool orr_era_follow_membership(OrrNode *node, OrrEffects *out);
bool orr_era_has_unsaved_refill(const OrrNode *node);
/* This is OrrEraKind.stop_writes. */
bool orr_era_stop_writes(OrrNode *node, OrrTime until);

/* announce.c */
/* Tells the other shards that this primary begins lww. Returns true once they know, and sets
 * `obstacle` until then. The announcement starts anew unless it `continues` that of the last
 * step. */
bool orr_era_announce(OrrNode *node, bool continues, OrrEffects *out);

/* status.c */
/* Sends the status to the mates that lack it; to all if the flags have changed. */
void orr_era_tell_status(OrrNode *node, uint8_t flags);
void orr_era_on_status(OrrNode *node, OrrLwwMate *mate, const OrrMessage *message);
/* Sends the status now, if the mate has not confirmed the last FLUSHALL. So the mate hears of
 * it before it gets later writes, and adds no new increment to an old counter. */
void orr_era_tell_flush(OrrNode *node, const OrrId *id);
/* Takes a step through the items that the FLUSHALL of a mate has left. */
void orr_era_finish_flushes(OrrNode *node);
/* True if the mate has not confirmed the last FLUSHALL of this node. */
bool orr_era_owes_flush(const OrrNode *node, const OrrId *id);
/* Sends the status to all mates at the end of the step. */
void orr_era_tell_again(OrrNode *node);

/* storage.c */
/* Converts the data to the form of that era, and says so in the log. With inside->filling, a
 * change to lww drops them instead. */
void orr_era_enter(OrrNode *node, const OrrEra *era);
/* Before the node follows its shard to lww: lists the async writes that it has taken since the
 * shard changed, in the loss ledger. */
void orr_era_list_stray_writes(OrrNode *node, const OrrEra *era, OrrEffects *out);
/* Once the node hears that it is forgotten: lists the writes that only it has in the loss
 * ledger. */
void orr_era_list_unshared_writes(OrrNode *node);
/* This is OrrEraKind.list_missing. */
void orr_era_list_missing(OrrNode *node, const OrrId *member, const OrrMove *summary,
                          OrrEffects *out);
/* Lists the same writes of a member that drops its data and has not heard that it was
 * forgotten. */
void orr_era_list_before_drop(OrrNode *node);
/* Appends the era and the marks to the log. */
void orr_era_log(OrrNode *node);
void orr_node_lww_log_receipt(OrrNode *node);
/* Syncs the part of the log that is flushed. Later messages to the mates wait for that. */
void orr_node_lww_sync(OrrNode *node, OrrEffects *out);
/* True if another id answers at the address of this mate, which has then lost its files. */
bool orr_node_lww_is_replaced(const OrrNode *node, const OrrId *id);
/* Tells the machine whether the log can be written. */
void orr_node_lww_follow_disk(OrrNode *node);

/* prepare.c */
/* At the end of each step: begins, continues or drops the copy. */
void orr_prepare_step(OrrNode *node);
OrrTime orr_prepare_deadline(const OrrNode *node);
/* True while a value is too large for lww. */
bool orr_prepare_has_failed(const OrrNode *node);
/* Why the copy is not ready; NULL: it is, or none is needed. */
const char *orr_prepare_obstacle(const OrrNode *node);
/* Adds the version of its hash's expiry to the record of a field. A cursor does not tell it for
 * a spread hash. */
OrrRecord orr_prepare_with_expire_version(const OrrKeyspace *keyspace, const OrrRecord *record);
/* Ends the copy. Returns a machine with all data of the keyspace, or NULL if there is none. */
OrrLww *orr_prepare_take(OrrNode *node);
void orr_prepare_drop(OrrNode *node);

/* cache.c */
/* In place of a client, in LWW_READ and LWW_VERSIONS. */
#define ORR_LWW_FOR_PART UINT64_MAX
/* With this flag of LWW_READ, a field follows each key. */
#define ORR_LWW_ONE_FIELD 1u
/* With this flag of LWW_READ, a write needs keys that its member may have evicted. */
#define ORR_LWW_FOR_WRITE 2u

/* Tells the machine the eviction policy, and whether the node is full. */
void orr_lww_cache_update(OrrNode *node);
void orr_lww_cache_clear(OrrNode *node);
/* Makes room for a command. Returns until when it should wait for more, or 0. */
OrrTime orr_lww_cache_make_room(OrrNode *node);
/* At the end of each step: a replica with an eviction policy evicts its keys of other shards'
 * slots. */
void orr_lww_cache_evict_strays(OrrNode *node);
/* An OrrLwwPartFunc for a node. */
bool orr_lww_cache_on_part(void *context, const OrrId *from, const OrrLwwName *name);
bool orr_lww_cache_is_part(const OrrNode *node, OrrBytes key);
/* The answer for a part. `versions` is empty if the hash is too large. */
void orr_lww_cache_on_rest(OrrNode *node, uint64_t hash, OrrBytes versions);
/* Evicts the parts whose rest has not come. */
void orr_lww_cache_end_parts(OrrNode *node);
void orr_lww_cache_time(OrrNode *node);

/* moves.c */
extern const struct OrrEraMoves orr_lww_moves;
/* True if the cluster has a Raft log, and this process has yet to enter it. */
bool orr_lww_awaits_log(const OrrNode *node);
/* True if this node has started without the files of its log, as after a restore. */
bool orr_lww_has_lost_log(const OrrNode *node);
/* True if this node is in the Raft log, and the peer is not. A forgotten member enters the log
 * only after it has listed the writes that no other member has, so none may take them before.
 */
bool orr_lww_is_outside_log(const OrrNode *node, const OrrId *peer);
/* True under async. A replica may then follow its primary and still lack a
 * change of owners, and under lww it would accept writes to slots that have gone. So its status
 * has orr_lww_stored_slots() in place of `flush_done`, and the change to lww waits for that. */
bool orr_lww_compares_slots(const OrrNode *node);
/* A digest of the slots of this shard; never 0. */
uint64_t orr_lww_slots_digest(const OrrNode *node);
/* The same if the node's state is on disk. Otherwise it begins a sync, and returns 0. */
uint64_t orr_lww_stored_slots(OrrNode *node);

/* conflict_log.c */

/* The machine's list, or the kept one, or NULL. The next two functions need a list. */
OrrConflicts *orr_conflict_log_list(const OrrNode *node);
uint64_t orr_conflict_log_next_id(const OrrNode *node);
/* Writes the number of new conflicts to the trace: once a minute, or `at_once`. */
void orr_conflict_log_trace(OrrNode *node, bool at_once, OrrEffects *out);

/* The rest needs node->lww.machine. */

/* Appends the conflicts that the log does not have yet. */
void orr_conflict_log_new(OrrNode *node);
/* Appends the whole list, which replaces earlier ones. */
void orr_conflict_log_all(OrrNode *node);
/* Ignores other metas. */
void orr_conflict_log_recover(OrrNode *node, OrrBytes meta);

/* Call it before single keys go to the mate. If it may lack a command that wrote several keys,
 * they leave only after a sync, so that a power cut cannot lose the rest of that command. */
void orr_node_lww_sync_compound(OrrNode *node, const OrrId *mate);

#endif
