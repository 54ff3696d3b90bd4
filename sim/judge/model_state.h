/* model_state.h - the records that model*.c share. */
#ifndef SIM_MODEL_STATE_H
#define SIM_MODEL_STATE_H

#include "model.h"

#include "node/clients/tap.h"

#include <orrery/slots.h>

#define MODEL_FIELDS_MAX 64u /* the model does not judge a hash that has had more */
#define MODEL_KEYS_MAX 64u   /* of one command */
#define MODEL_NAMES_MAX 2u   /* fields that one command writes */
#define MODEL_WINDOW_MAX 64u /* lww: the base of a key and the writes since */
#define MODEL_TEXT_SIZE 64u

/* ---- data: model_data.c */

/* A string of any length, known by its beginning and its hash. */
typedef struct ModelText {
    uint64_t hash;
    uint32_t size;
    char head[20];
} ModelText;

/* A string, or a field of a hash. */
typedef struct ModelItem {
    ModelText name; /* of a field */
    ModelText value;
    int64_t deadline_ms; /* of a field; 0: none */
} ModelItem;

typedef enum ModelType {
    MODEL_NONE,
    MODEL_STRING, /* with one item */
    MODEL_HASH,
} ModelType;

/* The content of a key. Fields are sorted by name. */
typedef struct ModelData {
    ModelType type;
    uint32_t count;
    int64_t deadline_ms; /* 0: none */
    ModelItem *items;
} ModelData;

/* Data with room for its items. `data.items` points into it, so it cannot be assigned. */
typedef struct ModelDraft {
    ModelData data;
    ModelItem room[MODEL_FIELDS_MAX + MODEL_NAMES_MAX];
} ModelDraft;

typedef struct ModelKey ModelKey;

ModelText sim_model_text(OrrBytes bytes);
bool sim_model_same_text(const ModelText *a, const ModelText *b);
bool sim_model_number(const ModelText *text, int64_t *number);
void sim_model_draft(ModelDraft *draft, const ModelData *data);
/* The caller frees `items` of the copy. */
ModelData sim_model_copy(const ModelData *data);
/* NULL if there is no such item. The item of a string has an empty name. */
ModelItem *sim_model_item(const ModelData *data, const ModelText *name);
/* Finds or adds an item in the data of a draft. */
ModelItem *sim_model_put(ModelData *data, const ModelText *name);
void sim_model_remove(ModelData *data, const ModelText *name);
/* Removes all that has expired by then. */
void sim_model_expire(ModelData *data, int64_t now_ms);
/* Deadlines may differ by `slack_ms`. */
bool sim_model_same(const ModelData *a, const ModelData *b, int64_t slack_ms);
/* Reads a key as the node stores it, expired parts included. `string` may be NULL; it gets the
 * bytes of a string. Returns false if the key has too many fields. */
bool sim_model_read(const SimHost *host, const ModelKey *key, ModelDraft *draft,
                    OrrBytes *string);
/* Reads the DUMP of a string or plain hash whose texts have less than 64 bytes. Returns false
 * for any other. */
bool sim_model_read_dump(OrrBytes dump, ModelDraft *draft);
void sim_model_show_text(GString *out, const ModelText *text);
/* Deadlines are shown as the time left at `now_ms`. */
void sim_model_show(GString *out, const ModelData *data, int64_t now_ms);
/* Appends a reply as text. Pairs of an array are sorted if `has_pairs` is set. */
void sim_model_show_reply(GString *out, OrrBytes reply, bool has_pairs);

/* ---- commands: model_command.c */

typedef enum ModelAct {
    MODEL_READS,
    MODEL_REPLACES, /* the whole key, with its expiry */
    MODEL_DELETES,
    MODEL_PUTS_FIELDS,
    MODEL_DELETES_FIELDS,
    MODEL_ADDS, /* to the counter, or to the field that it names */
    MODEL_EXPIRES,
    MODEL_EXPIRES_FIELDS,
    MODEL_EVICTS,
    MODEL_UNKNOWN, /* a command that the model does not know */
} ModelAct;

/* The effect of a command on one key. */
typedef struct ModelEffect {
    ModelAct act;
    uint32_t name_count;
    ModelText names[MODEL_NAMES_MAX];
    int64_t amount;
} ModelEffect;

typedef struct ModelOperand {
    ModelKey *key;
    ModelDraft found;    /* as the node stores it */
    OrrBytes string;     /* The node has these bytes, if the key is a string. */
    ModelDraft expected; /* without expired parts, and changed by the command */
    ModelEffect effect;
} ModelOperand;

/* One execution of a command. */
typedef struct ModelRun {
    const OrrTapCommand *command;
    ModelOperand *operands;
    uint32_t count;
    GString *reply; /* that is expected, as sim_model_show_reply() writes it */
} ModelRun;

/* Changes `expected` and `effect` of the operands, and writes the reply. Returns false if the
 * model does not know the command or one of its options. */
bool sim_model_execute(ModelRun *run);

/* ---- writes and keys */

typedef enum ModelRisk {
    MODEL_SAFE,
    MODEL_IF_LISTED, /* a failover may take it, and then the ledger must list it */
    MODEL_AT_RISK,   /* it may be lost without a trace */
} ModelRisk;

typedef struct ModelWrite {
    ModelKey *key;
    struct ModelWrite *parent; /* async: the write whose result it found */
    uint32_t number;           /* among all writes, from 1; 0: the key before any write */
    uint32_t group;            /* the number of the first write of its command or transaction */
    uint32_t depth;            /* ancestors */
    uint64_t slot_version;     /* in the map of its node */
    uint32_t host;             /* SIM_NONE: no write, but the start or a base of model_lww.c */
    uint32_t shard;
    OrrTime at_ns;
    OrrTime service_ns; /* ModelShard.service_ns at that time */
    int64_t clock_ms;   /* of its node */
    ModelEffect effect;
    ModelData after;
    ModelRisk risk;
    bool merges; /* its node ran lww */
    bool acknowledged;
    bool by_warming;
    bool by_owner;        /* Its node owned the slot, and did not merely import it. */
    bool unsynced;        /* its node died before a sync was certain */
    bool is_synced_first; /* Its node had `appendfsync: always` when it was made. */
    bool disk_failed;     /* and its disk lost what was not synced, or was stalled */
    bool is_wiped;        /* lww: its node has lost its disk since */
    bool has_moved;       /* lww: its slot has gone to another shard since */
    bool lacked_blind;    /* lww: its node lacked the delete of ModelKey.blind_stamp */
    bool is_async_rest;   /* A successor has begun lww without this write. */
    bool undone;          /* a primary was seen without it */
    char command[MODEL_TEXT_SIZE];
    /* lww */
    ModelData before;
    OrrStamp stamp;
    uint64_t knew;   /* the writes of its window that its node had surely received */
    uint64_t listed; /* the items of `after` that some member has listed as losers */
} ModelWrite;

/* With `hash-slot-by: field`, the fields that a hash has in one slot are a key of their own. */
struct ModelKey {
    ModelKey *next_part; /* of the same name; the list begins in the slot of that name */
    char *id;            /* a letter for the cluster, and the name; NULL for a further part */
    OrrBytes name;
    uint32_t cluster;
    uint16_t slot;
    bool is_ignored;
    /* This member has written the key while it was left behind, which the model does not
     * follow. */
    const struct ModelHost *unseen_writer;
    bool has_async_rest;   /* A member that is down may still bring writes from before lww. */
    GPtrArray *writes;     /* of ModelWrite, in order of time */
    ModelWrite *tip;       /* async: the write whose result a primary must have */
    OrrTime reached_ns;    /* A command last found the result of `tip` at this time. */
    uint32_t seen_at;      /* the primary that had the key last, */
    uint32_t seen_in;      /* and its ModelHost.term then */
    bool was_at_new_cache; /* Since then a cache that may lack the key has had or imported its
                              slot. */
    /* model_lww.c */
    guint base;         /* an index of `writes`; 0: the key has never been under lww */
    guint era;          /* its first base since the last change to lww */
    OrrTime based_ns;   /* when the model set that base */
    GArray *in_base;    /* of OrrStamp: the last write of each writer before the base */
    OrrTime evicted_ns; /* when a member last evicted it; or -1 */
    OrrTime gone_ns;    /* the same, but no new base resets it; or 0 */
    int64_t
        blind_ms; /* With parts: a cache has deleted the whole hash with this stamp; or 0. */
    OrrTime flushed_ns;   /* A member that had evicted the key last ran a flush then; or 0. */
    OrrStamp blind_stamp; /* The last such delete has this stamp, */
    OrrTime blind_ns;     /* and ran at this time. */
    bool merges;          /* its last write was under lww */
    bool is_adrift;
    bool is_marked;   /* one of its writes has come to be at risk since the last look */
    bool has_counted; /* it has had an increment under lww */
    bool has_expired; /* it has had a deadline under lww */
};

static inline ModelWrite *
model_write_at(const GPtrArray *writes, guint index)
{
    return g_ptr_array_index(writes, index);
}

/* A node was seen to have a write of another one, and so all earlier writes of that one. */
typedef struct ModelProgress {
    OrrTime at_ns;
    uint32_t writer;
    uint32_t number;
} ModelProgress;

typedef struct ModelHost {
    SimModel *model;
    SimHost *host;
    OrrTap tap;
    uint32_t shard;      /* as of the last look; or SIM_NONE */
    uint32_t term;       /* rises when it starts, is elected, or its map of slots changes */
    uint32_t start_term; /* It last started or was elected in this term. */
    OrrTime start_term_ns;
    uint64_t slots_digest;
    OrrTime joined_ns;    /* since then it is in this shard with this disk */
    bool has_copy;        /* it has had all data of its shard at some time since */
    uint64_t copy_offset; /* It has a copy when its stream has passed this offset; or 0. */
    uint64_t died_offset; /* It had this offset when it last died with a copy. */
    bool is_restored;     /* It has started from a backup, and has had no copy since. */
    bool resets_copy;     /* This replica runs a CLUSTER RESET in the present step. */
    bool is_forgotten;
    bool died_in_purge;               /* Its next start may write the remaining deletes. */
    const SimHost *forgotten_only_by; /* NULL if several nodes have forgotten it */
    bool returned_behind; /* It was met again while it still ran lww, and its shard did not. */
    bool wrote_behind;    /* While it was left behind, its shard has taken its writes. */
    bool is_readmitted;   /* It is still forgotten, but a member takes its writes again. */
    bool was_left_out;    /* a base was sought without it, after `leave` */
    OrrTime forgotten_ns; /* when the first node forgot it */
    OrrTime forget_lost_ns; /* At this time that node booted without the tombstone. */
    bool is_blank;          /* it has started without any file, and has had no copy since */
    bool runs_lww;          /* at the last look */
    bool takes_writes;      /* as of the last look */
    bool is_forced;         /* an operator has told it to take over whatever it lacks */
    bool was_harmed;     /* its disk has lost synced data, and it has not been stepped since */
    bool has_cache_data; /* Since it was a cache, it is a primary that has not served. */
    SimDiskHarm harm;
    uint32_t cache_term;   /* This was its last term with the data of a cache, or 0. */
    OrrTime cache_term_ns; /* The model first saw that term then. */
    OrrTime lww_since_ns;
    OrrTime died_ns;
    OrrTime absent_ns;   /* its last death at which it led or followed a primary; or -1 */
    OrrTime followed_ns; /* It was last seen to follow a primary at this time. */
    OrrTime served_ns;   /* It was last seen to serve as primary at this time. */
    OrrTime restarted_ns;
    OrrTime cut_ns;      /* It last started with a disk that had lost writes then; or 0. */
    OrrTime no_sync_ns;  /* The node last ran with `appendfsync: no` at this time. */
    OrrTime unsynced_ns; /* writes from then on were not synced for certain at that restart */
    OrrTime wiped_ns;    /* when its disk last lost synced data; or -1 */
    OrrTime rebuilt_ns;  /* lww: when it was last seen in or after a new rebuild; or 0 */
    int64_t clock_ms;    /* its cluster clock in its last step */
    uint64_t rebuilds;   /* that its process had finished at the last look */
    OrrTime forced_until_ns; /* Under lww, that command counts until this time. */
    uint64_t unsafe_epoch;   /* `unsafe-promotion` let it win this epoch with an earlier era. */
    OrrTime gap_ns;          /* when it last called its ledger incomplete; or -1 */
    GArray *progress;        /* of ModelProgress, in order of time */
    guint marked;            /* writes that were compared with its progress */
    /* It died without this slot. The keys may be its own shard's, and return by a later move.
     */
    bool lacks_slot[ORR_SLOT_COUNT];
    bool has_only_copy[ORR_SLOT_COUNT]; /* When it died last, all its mates lacked the slot. */
    bool was_importing[ORR_SLOT_COUNT]; /* When it died last, the slot was open towards it. */
} ModelHost;

typedef struct ModelShard {
    uint32_t leader;    /* the host that served last, or SIM_NONE */
    uint32_t term;      /* of that host */
    uint64_t epoch;     /* in which it served */
    OrrTime async_ns;   /* when a primary last served it without lww */
    OrrTime service_ns; /* for how long primaries have served it so, in all */
    OrrTime usurped_ns; /* A readmitted node was last forced to serve it at this time. */
} ModelShard;

/* The fastest clock of any node showed `ms` at `at_ns`, and none has shown more since. */
typedef struct ModelPeak {
    OrrTime at_ns;
    int64_t ms;
} ModelPeak;

/* A reply that a node has made. */
typedef struct ModelAnswer {
    OrrTime at_ns;
    uint64_t connection;
    const ModelKey *key; /* the first one; NULL for a transaction */
    uint64_t hash;       /* of the reply as text; 0: unknown */
    guint first_write;   /* the command made the writes from this index of SimModel.writes */
    guint end_write;     /* to before this one */
    bool has_pairs;
    bool is_taken;
} ModelAnswer;

/* A flush is about to delete this key. */
typedef struct ModelFlushed {
    ModelKey *key;
    ModelData found;
    bool is_certain; /* The node answers for the key, so no other copy may count. */
} ModelFlushed;

struct SimModel {
    SimWorld *world;
    ModelHost *hosts;
    GArray *shards;    /* of ModelShard, by the roster's number */
    GHashTable *by_id; /* the keys; looked up, never walked */
    GPtrArray *keys;
    GPtrArray *writes; /* with a number, in that order */
    GArray *peaks;     /* of ModelPeak, in order of time */
    /* The least and the most by which any clock has been ahead of the simulated time. */
    int64_t ahead_least_ms;
    int64_t ahead_most_ms;
    int64_t wall_error_ms; /* The wall clock of no running host has been further off. */
    OrrTime set_back_ns;   /* A node last corrected a fast cluster clock at this time; or 0. */
    GArray *answers;       /* of ModelAnswer, in order of time */
    ModelRun run;          /* of the command that a node executes now */
    GArray *flushed;       /* of ModelFlushed, while a node executes a flush; or NULL */
    GArray *replaced;     /* of model_spread.c, while a node executes such a command; or NULL */
    GHashTable *requests; /* of model_spread.c, by operation; looked up, never walked */
    GArray *watches;      /* of model_watch.c */
    GHashTable *budgets;  /* of model_warm.c, by connection; looked up, never walked */
    uint64_t memory_before; /* the command of `run` */
    bool knows_command;
    guint exec_first; /* the number of writes before the transaction that runs now */
    bool in_exec;
    bool has_failed;
    bool has_passed_absent_max; /* The run has outlasted an `lww-absent-max` that a node had. */
    bool was_abandoned[ORR_SLOT_COUNT]; /* An operator has given up its dead shard. */
    bool was_assigned[ORR_SLOT_COUNT];  /* An operator, not a tool, has sent SETSLOT NODE. */
    /* An operator has added the slot when it had no owner, at this version; or 0. */
    uint64_t free_at[ORR_SLOT_COUNT];
    bool has_parts;       /* `hash-slot-by: field` */
    bool has_had_cache;   /* some node has had `maxmemory` and a policy that evicts */
    bool runs_at_primary; /* the command of `run` */
    GString *scratch;
    GString *given; /* a reply as text */
};

/* A look at one key of one node: for a command, or at the end. */
typedef struct ModelSight {
    ModelHost *host;
    ModelKey *key;
    const ModelData *found;
    const OrrTapCommand *command; /* or NULL */
    int64_t now_ms;
    bool is_primary;    /* the node serves as the primary of its shard */
    const char *moment; /* for a note, if there is no command */
} ModelSight;

/* ---- model.c */

/* NULL if the world has no model, or it has found a fault and stopped. */
SimModel *sim_model_of(const SimWorld *world);
/* Creates the key if it is new. */
ModelKey *sim_model_key(const ModelHost *host, OrrBytes name);
/* The same for the part in a slot. Without `hash-slot-by: field` that is the whole key. */
ModelKey *sim_model_part(const ModelHost *host, OrrBytes name, uint16_t slot);
/* A time as the scenario counts it. */
double sim_model_seconds(const SimModel *model, OrrTime at_ns);
void sim_model_report(SimModel *model, const char *note);
/* The note is "WHAT: KEY at NODE at TIME (COMMAND) is FOUND; " and then the format. */
void sim_model_fail(const ModelSight *sight, const char *what, const char *format, ...)
    G_GNUC_PRINTF(3, 4);
/* The caller frees the text: "SET k 1 by n2 at 3.021 s". */
char *sim_model_name_write(const SimModel *model, const ModelWrite *write);
char *sim_model_name_data(const ModelData *data, int64_t now_ms);
void sim_model_note_clock(SimModel *model, int64_t ms);
/* The greatest time that the clock of any node has shown since then. */
int64_t sim_model_peak_ms(const SimModel *model, OrrTime since_ns);

int64_t sim_model_clock(const SimHost *host);
/* True if clients that ask this node now get its data of the key. While a slot moves key by
 * key, they get the target's data for a key that the source lacks, or that has expired there.
 */
bool sim_model_answers_for(const SimHost *host, const ModelKey *key, const ModelData *found);
/* Makes it the tip of its key. */
ModelWrite *sim_model_add_write(const ModelSight *sight, const ModelEffect *effect,
                                const ModelData *after);

/* ---- model_tap.c */

OrrTap sim_model_tap(ModelHost *host);
/* Adds a write by the rules of the replication that the node runs. */
void sim_model_record(const ModelSight *sight, const ModelEffect *effect,
                      const ModelData *after);
uint16_t sim_model_slot_named(OrrBytes word);

/* Fails unless the command has left this data, apart from parts that have expired. */
void sim_model_check_result(const ModelSight *sight, const ModelData *wanted,
                            const ModelData *after);
/* Under lww, the delete of a cache also takes the parts that its member has evicted. */
void sim_model_delete_other_parts(ModelHost *host, const ModelKey *key);

/* ---- model_spread.c */

void sim_model_spread_before(ModelHost *host, const OrrTapCommand *command);
void sim_model_spread_after(ModelHost *host, const OrrTapCommand *command, bool has_run);
void sim_model_note_reached(const ModelSight *sight);
/* Fails if a command on a whole hash has succeeded without reaching one of its parts. */
void sim_model_check_reach(SimModel *model, size_t op, OrrBytes reply);

/* ---- model_flush.c */

bool sim_model_is_flush(const OrrTapCommand *command);
void sim_model_flush_before(ModelHost *host, const OrrTapCommand *command);
void sim_model_flush_after(ModelHost *host, const OrrTapCommand *command, bool has_run);

/* ---- model_forget.c */

/* Takes notice of a FORGET or a return that the trace of the node reports. */
void sim_model_note_members(const ModelHost *host, const OrrTrace *trace);
/* Takes notice of a FORGET that the node has carried out in this step. The traces of a step
 * arrive after its commands. */
void sim_model_note_new_forgets(const ModelHost *host);
/* The primary has changed to async. It has not waited for a member that it still takes for
 * forgotten, although another node may have admitted that member again. */
void sim_model_note_unheard_returns(const ModelHost *primary);
/* True if an lww member of the host's shard has not heard of a FORGET, and so may still be
 * rebuilt from the forgotten member. */
bool sim_model_has_unaware_member(const ModelHost *host);
/* A node returns to its shard, and may have writes that no base of lww has. */
void sim_model_drop_bases(const ModelHost *host);
/* True if empty nodes of its shard have served async, and this member has never left lww. */
bool sim_model_is_of_older_era(const ModelHost *host);
/* True if such a member takes writes or merges with this host. Either side may win. */
bool sim_model_has_mate_of_older_era(const ModelHost *host);
bool sim_model_has_unseen_writes(const ModelSight *sight);
/* The data of both sides merge, so the model stops judging the keys of the host's shard. */
void sim_model_ignore_keys(const ModelHost *host);
/* True if the shard of this member runs lww again, and so takes its writes. */
bool sim_model_has_merging_mate(const ModelHost *host);

/* ---- model_warm.c */

void sim_model_warm_before(ModelHost *host, const OrrTapCommand *command);
/* The command has left `after`, and the model has its writes from `first_write` on. */
void sim_model_warm_after(const ModelSight *sight, const ModelData *after, guint first_write);

/* ---- model_watch.c */

GArray *sim_model_watches_new(void);
/* The node starts, and has no connections. */
void sim_model_forget_watches(const ModelHost *host);
/* Notes which watched keys have changed when an EXEC begins. */
void sim_model_watch_before(ModelHost *host, const OrrTapCommand *command);
/* Notes the keys of a WATCH. Fails if an EXEC has run although one of them had changed. */
void sim_model_watch_after(ModelHost *host, const OrrTapCommand *command, OrrBytes reply);

/* ---- model_loss.c */

ModelShard *sim_model_shard(SimModel *model, uint32_t shard);
/* Takes notice of the node's shard and role. Returns true if it serves as primary. */
bool sim_model_look(ModelHost *host);
/* True if the node has the result of this write, and no other write explains that. */
bool sim_model_surely_has(const ModelHost *host, const ModelWrite *write);
/* Finds out which writes of others the node has. */
void sim_model_note_progress(ModelHost *host);
/* The node dies: notes the slots whose keys it lacks. */
void sim_model_note_slots(ModelHost *host);
/* At the death of a node: notes the slots that no other member of its shard has received. */
void sim_model_note_mates(ModelHost *host);
/* A member of lww that is forgotten behind a cut cannot know that, and goes on serving. Returns
 * true if its shard has run async since: its data is then no longer that of the shard. */
bool sim_model_is_left_behind(const ModelHost *host);
/* The node may no longer have the writes of others that it has got since `from_ns`. */
void sim_model_forget_progress(ModelHost *host, OrrTime from_ns);
/* Returns the worst that has happened to the node's disk since the node last started. */
SimDiskHarm sim_model_harm(ModelHost *host);
/* The node has no copy of any data. */
void sim_model_begin_anew(ModelHost *host);
/* An operator has given up data: every write to these slots so far may be lost. */
void sim_model_risk_slots(SimModel *model, OrrSlotRange range);
/* The writes of the host's shard may be lost, and all that any shard has written to its slots.
 */
void sim_model_risk_shard(const ModelHost *host, const OrrId *shard);
/* The host gets ADDSLOTS. The previous owner writes to the slot until it hears of the DELSLOTS.
 */
void sim_model_note_added(const ModelHost *host, uint16_t slot);
ModelRisk sim_model_risk(const ModelWrite *write);
/* The writes that a successor lacked when it began lww must merge when their node returns. */
void sim_model_check_async_rest(const ModelSight *sight);
bool sim_model_has_async_rest(const ModelKey *key, const ModelHost *first);

/* ---- model_ledger.c */

/* A member of lww that goes to another shard lists the writes that only it had. */
void sim_model_risk_listed_writes(const ModelHost *host);
/* Fails for a lost write that a ledger should list, and none does. */
void sim_model_check_ledgers(SimModel *model);

/* ---- model_restart.c */

/* True if the copy of a member that is down or paused may change without a further write. */
bool sim_model_may_change_later(const ModelHost *host, const ModelKey *key);
/* The node starts again: marks the writes that its death may have taken. */
void sim_model_note_restart(ModelHost *host);
/* The disk of the node has lost synced data. */
void sim_model_note_lost_copy(ModelHost *host, bool is_empty);

/* ---- model_async.c */

/* The host has started or become a primary, so as a cache it may have lost keys. */
void sim_model_begin_term(ModelHost *host);
void sim_model_note_cache(ModelHost *host, const OrrNodeView *view);
/* True if the data can be the result of this write, less some parts that have expired. */
bool sim_model_is_result(const SimModel *model, const ModelWrite *write, const ModelData *data);
/* Checks the data, and moves the tip of the key to the write that explains it. */
void sim_model_async_check(const ModelSight *sight);

/* ---- model_lww.c */

/* Checks the data by the rules of the replication that the node runs. */
void sim_model_check(const ModelSight *sight);
void sim_model_lww_write(const ModelSight *sight, const ModelEffect *effect,
                         const ModelData *after);
/* Judges the key and gives it a new base, if all members agree on it. */
void sim_model_lww_settle(SimModel *model, ModelKey *key);
/* True if the member lacks a change of the expiry, or an increment or field whose deadline
 * has passed. */
bool sim_model_lacks_write_of_expired(const ModelHost *host, const ModelKey *key,
                                      int64_t now_ms);
bool sim_model_may_lose_base(const SimModel *model, const ModelKey *key);

/* ---- model_merge.c */

/* The writes of a key from its base on, and the circumstances under which they merge. */
typedef struct ModelWindow {
    const ModelSight *sight;
    const ModelData *visible; /* the data found, without expired parts */
    ModelWrite *const *writes;
    unsigned count;
    uint64_t known;     /* the writes that the member has surely received */
    int64_t peak_ms;    /* of all clocks since the base */
    int64_t slack_ms;   /* by which clocks and stamps can differ */
    bool trusts_clocks; /* no clock has been so wrong that a stamp was refused */
    bool is_cache;      /* members may evict */
    bool keeps_deletes; /* no member can have been away too long */
    bool may_hide;      /* a member may store fields that its readers do not see */
    bool may_revive;    /* a wrong clock may have hidden data from the base */
    bool is_settled;    /* all members have all writes, and agree */
    bool has_races;     /* some write did not know an earlier one */
} ModelWindow;

void sim_model_merge_check(const ModelWindow *window);
/* The base and the last writes, for a message. The caller frees the text. */
char *sim_model_name_window(const ModelWindow *window);

#endif
