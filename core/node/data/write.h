/* write.h - a write's way: version, keyspace, log, replicas; data files */
#ifndef ORR_NODE_WRITE_H
#define ORR_NODE_WRITE_H

#include <orrery/keyspace.h>
#include <orrery/log.h>
#include <orrery/node.h>

#include <glib.h>

typedef struct OrrDataState {
    OrrLog *log; /* NULL while it loads */
    OrrLogLoader *loader;
    OrrCodecs codecs;
    void (*on_meta)(OrrNode *node, OrrBytes meta); /* while it loads */
    uint32_t missing_log; /* STATE names this generation, and the files end before it; or 0. */
    OrrId owner;          /* that its data files bear */
    GPtrArray *old_keyspaces; /* of OrrKeyspace: being freed, a little in each step */
    OrrTime sync_at;
    uint32_t forgotten_mates; /* The log was synced when so many were forgotten. */
    struct {
        uint64_t op;      /* the last write under way that wants an answer */
        uint64_t sync_op; /* the last sync of orr_node_sync_data() while it is under way */
        bool restart_due; /* the file cannot be written to any more */
        bool restarting;  /* it counts only with the snapshot that is being written */
        uint32_t retried; /* the generation of an attempt to replace a failed log; or 0 */
        bool closing;     /* the process leaves */
        uint64_t offset;  /* promise.c: of the data, up to which it is on disk */
    } log_file;
    bool disk_failed;
    OrrTime paused_until; /* CLIENT PAUSE: no key expires or is evicted before */
    GByteArray *record_buffer;
    uint64_t ahead_client;  /* whose command has large words that go ahead; 0: none */
    size_t ahead_copy_size; /* bytes of the values that this command renames or copies */
    bool is_evicting;       /* The present write is an eviction. */
    OrrVersion version;     /* of the last write */
    struct {
        unsigned depth; /* > 0: records gather in record_buffer, behind a group's head */
        size_t count;
        bool measured; /* a transaction runs, which is known to fit one group */
        bool is_split; /* The last group that was passed on is continued. */
    } group;
    struct {              /* snapshots */
        uint64_t op;      /* the write of the one under way; 0: none is */
        uint64_t changes; /* writes since the last one */
        OrrTime began_at; /* of the one under way, or the last */
        OrrTime took_ns;  /* -1: none yet */
        bool due;         /* as soon as no value is half written */
        int64_t last_s;   /* wall clock, when the last one was done; before it, of the boot */
        bool failed;      /* the last one */
        size_t old_size;  /* of the logs that earlier processes have written since then */
        size_t head_size; /* Each generation repeats these bytes, such as the conflicts. */
    } save;
    struct {               /* large values of which only some pieces are here */
        uint64_t progress; /* This sum changes with each piece. */
        bool is_stalled;   /* No piece has come for a second. */
    } incomplete;
    uint64_t memory_peak; /* the most bytes that keys and values took */
} OrrDataState;

void orr_node_data_begin(OrrNode *node);
void orr_node_data_free(OrrNode *node);

void orr_node_make_keyspace(OrrNode *node, uint64_t seed);
/* The backlog gets its full size as soon as the shard has another member. */
void orr_node_size_backlog(OrrNode *node);

/* `on_meta` gets the metas that are no lineage of the stream. It may begin another era. */
void orr_node_begin_loading(OrrNode *node, const OrrEvent *event, const OrrLogOwner *owner,
                            void (*on_meta)(OrrNode *node, OrrBytes meta));
/* Reads about `budget` bytes more. ORR_AGAIN: there are more; ORR_OK; ORR_MALFORMED: damage. */
OrrStatus orr_node_load(OrrNode *node, size_t budget, OrrEffects *out);
/* Gives up all data; files of generations before the one that comes back are not to count. */
uint32_t orr_node_drop_data(OrrNode *node, OrrEffects *out);
/* The same for a replica that goes to another shard: its ledger of losses stays. */
uint32_t orr_node_change_data(OrrNode *node, OrrEffects *out);
/* The stream's form of orr_node_write(): the record gets the next version. */
void orr_node_write_next(OrrNode *node, OrrRecord *record, OrrEffects *out);
/* The same for a record that has its version already: it comes from another shard. */
void orr_node_write_as(OrrNode *node, OrrRecord *record, OrrEffects *out);
/* For a kind that makes its own versions: only appends to the log, as a part of the group under
 * way if there is one. */
void orr_node_log_record(OrrNode *node, const OrrRecord *record);
/* The same for a meta, behind all records so far. */
void orr_node_log_meta(OrrNode *node, const OrrLogMeta *meta);
/* For the same: changes only the keyspace, and tells the listeners. */
void orr_node_show(OrrNode *node, const OrrRecord *record);
/* Replaces the keyspace by an empty one. The caller passes it to the replication. */
void orr_node_empty_keyspace(OrrNode *node);
/* The version of the next write. */
OrrVersion orr_node_next_version(const OrrNode *node);
/* Between these, what is written becomes one record, so that neither a replica nor a recovery
 * ever shows half of it: ORR_RECORD_GROUP. They nest. Further records continue in another group
 * (data/group_parts.h). A transaction must fit one, and is measured first (transaction_size.h).
 */
void orr_node_group_begin(OrrNode *node);
void orr_node_group_end(OrrNode *node, OrrEffects *out);
void orr_node_flush_data(OrrNode *node, OrrEffects *out);
/* The log takes `storage-compression` from the settings. */
void orr_node_set_compression(OrrNode *node);
/* Syncs the log now, whatever `appendfsync` says. Returns the op of the sync; or 0, where there
 * is nothing to sync. */
uint64_t orr_node_sync_data(OrrNode *node, OrrEffects *out);
/* Syncs the log if a member of the shard has been forgotten since the last call. */
void orr_node_sync_for_forgotten(OrrNode *node, OrrEffects *out);
/* Before the process ends: the log says up to its end that it was synced. */
void orr_node_close_log(OrrNode *node, OrrEffects *out);
/* True while a restart would lose the node's full copy, because its snapshot is incomplete. A
 * cache accepts that. */
bool orr_node_is_storing_copy(const OrrNode *node);
/* True if a restart would take a node that is no cache back to older data, whatever it syncs.
 */
bool orr_node_lacks_log(const OrrNode *node);
/* An append to the log failed that nobody waits for. */
void orr_node_on_write_failed(OrrNode *node, OrrEffects *out);
/* Once a second, at data.sync_at: syncs the log as `appendfsync` says; and begins a new one if
 * a write has failed. */
void orr_node_sync_log(OrrNode *node, OrrEffects *out);
void orr_node_retry_log(OrrNode *node, OrrEffects *out);
void orr_node_data_time(OrrNode *node, OrrEffects *out);
OrrTime orr_node_data_deadline(const OrrNode *node);
void orr_node_new_replication(OrrNode *node);
/* Holds up the commands of clients, or only their writes, and also expiry and eviction. */
void orr_node_pause_clients(OrrNode *node, OrrTime until, bool writes_only);
void orr_node_sync_data_view(OrrNode *node);
/* Begins a snapshot, and a new generation of the log. False: one is being written. */
bool orr_node_save(OrrNode *node, OrrEffects *out);
bool orr_node_is_saving(const OrrNode *node);
/* Begins the snapshot that has waited for the end of a value or a command. */
void orr_node_save_when_due(OrrNode *node);
/* Begins a snapshot if the log is long, and writes the next part of one. */
void orr_node_snapshot_time(OrrNode *node, OrrEffects *out);
/* Begins a log that replaces all earlier files once its snapshot is stored. */
void orr_node_begin_log(OrrNode *node, const OrrLineage *lineage, OrrEffects *out);

#endif
