/* warming.h - loads entries into a running cluster of orreryd, Redis or Valkey, checks them,
 * and takes them back: a client without I/O.
 *
 *     entries --> a queue for each shard --> EXISTS --> journal --> SET NX or RESTORE
 *     journal --> a queue for each shard --> WATCH, DUMP --> unchanged? --> MULTI, DEL, EXEC
 *
 * The machine works in passes. A pass begins and ends with a survey of the primaries. If one of
 * them has restarted, or was replaced or flushed meanwhile, it may have lost acknowledged
 * writes, and the machine asks for another pass over the slots of that primary.
 *
 *     SURVEYS --> OPEN --orr_warm_end()--> ENDS --> PASSED --orr_warm_again()--> OPEN
 *
 * It keeps three promises:
 *
 * - No write replaces a key. The first of two entries with one key counts.
 * - A write goes only to a node whose recent INFO shows room for it below nine tenths of
 *   `maxmemory`. Other entries are left out. An orreryd checks the room again with each write.
 * - An undo deletes a key only if the key was absent before the machine wrote it, and still has
 *   that value and, within a second, that expiry. A client's write of the very same value and
 *   expiry cannot be told from the machine's.
 *
 * It follows MOVED, ASK and failovers. It stops at a cluster with `replication: lww` or
 * `hash-slot-by: field`, where one node cannot tell whether a key exists. Servers need the
 * commands of Redis 7.0. The host sets the pace by how fast it adds entries (pace.h).
 *
 * Memory: one allocation for each waiting entry, up to the limits below. The journal grows, and
 * the host keeps it. Threads: one user at a time.
 */
#ifndef ORRERY_WARMING_H
#define ORRERY_WARMING_H

#include <orrery/types.h>

ORR_BEGIN_DECLS

#define ORR_WARM_WAITING_MAX 16384u            /* entries */
#define ORR_WARM_WAITING_SIZE_MAX (16u << 20)  /* their bytes; the last one may exceed it */
#define ORR_WARM_ENTRY_SIZE_MAX (513u << 20)   /* key and value */
#define ORR_WARM_ROUND_MAX 2048u               /* keys of one request to a node */
#define ORR_WARM_NODES_MAX 16384u              /* with more, the machine stops */
#define ORR_WARM_TTL_MAX_MS (INT64_C(1) << 42) /* 139 years; a longer time is cut to it */

typedef struct OrrWarm OrrWarm;

typedef struct OrrWarmConfig {
    const char *host; /* of any node, or of a server without cluster mode; copied */
    uint16_t port;
    uint32_t concurrency;  /* shards that work at the same time; at least 1 */
    uint32_t round_keys;   /* 1 to ORR_WARM_ROUND_MAX */
    OrrTime answer_ns;     /* a connection that is silent for so long is closed */
    OrrTime patience_ns;   /* the machine stops after so long without progress */
    uint64_t journal_size; /* bytes that the journal has; the machine appends its records */
} OrrWarmConfig;

/* Three shards, 1,000 keys, 5 s for an answer, 60 s of patience, and no address. */
ORR_API OrrWarmConfig orr_warm_config_default(void);
/* Begins the first survey with the next step. NULL: a value is out of range. */
ORR_API OrrWarm *orr_warm_new(const OrrWarmConfig *config, OrrNow now);
ORR_API void orr_warm_free(OrrWarm *warm);

typedef struct OrrWarmEntry {
    OrrBytes key;
    OrrBytes value;
    bool is_dump;          /* `value` is an answer to DUMP, and no string */
    int64_t ttl_ms;        /* from now on; 0: see `expire_ms` */
    int64_t expire_ms;     /* since 1970; 0: never */
    uint64_t memory_bytes; /* that the source needs for it; 0: unknown */
    uint64_t position;     /* in the source; see orr_warm_position() */
} OrrWarmEntry;

/* A key in the journal. */
typedef struct OrrWarmKey {
    OrrBytes key;
    uint64_t digest;   /* of the value, whatever its encoding */
    int64_t expire_ms; /* 0: never */
    bool confirmed;    /* false: the write was about to be sent, and no answer is known */
    bool is_foreign;   /* It was left to the host by ORR_WARM_FOREIGN, and is not confirmed. */
} OrrWarmKey;

/* These three copy their argument into a queue; the next step sends it. In a repeated pass they
 * ignore the slots that need none. orr_warm_check() compares the value on the primary.
 *
 * ORR_OK
 * ORR_FULL     too many wait; step the machine and try again
 * ORR_INVALID  the entry is too large
 * ORR_REFUSED  the state is not OPEN
 */
ORR_API ORR_MUST_USE OrrStatus orr_warm_load(OrrWarm *warm, OrrNow now,
                                             const OrrWarmEntry *entry);
ORR_API ORR_MUST_USE OrrStatus orr_warm_check(OrrWarm *warm, OrrNow now, const OrrWarmKey *key);
ORR_API ORR_MUST_USE OrrStatus orr_warm_undo(OrrWarm *warm, OrrNow now, const OrrWarmKey *key);
/* True if the present pass works on this key. A host need not fetch the values of others. */
ORR_API bool orr_warm_wants(const OrrWarm *warm, OrrBytes key);
/* In the state OPEN: the pass has all its entries. */
ORR_API void orr_warm_end(OrrWarm *warm, OrrNow now);
/* In the state PASSED: begins a pass over all slots, or one that `repeats` the last for the
 * `shaken_slots`. Those slots then leave the counts `no_room` and `failed` of the last pass.
 * The shaken slots are those that a failed primary owned. If slots were moving, it may have had
 * keys of others, too, so the host should then pass over all. */
ORR_API void orr_warm_again(OrrWarm *warm, bool repeats);

typedef enum OrrWarmEventType {
    ORR_WARM_TIME,     /* the deadline has come, or the host has added entries */
    ORR_WARM_RECEIVED, /* `bytes` from `node` */
    ORR_WARM_LOST,     /* the connection to `node` failed or ended; `bytes` say why */
} OrrWarmEventType;

typedef struct OrrWarmEvent {
    OrrWarmEventType type;
    uint32_t node;
    OrrBytes bytes;
} OrrWarmEvent;

typedef enum OrrWarmEffectType {
    /* Send `bytes` to `node` at `host` and `port`. Connect only if
     * this is the first SEND to it, or the first after LOST or CLOSE. */
    ORR_WARM_SEND,
    ORR_WARM_CLOSE, /* close the connection to `node`, without a report */
    /* Write `bytes` into the journal at `offset`. If that fails, perform no further effect. No
     * sync is needed: a lost record leaves its keys in the cluster. */
    ORR_WARM_STORE,
    /* The cluster cannot read the dump of the key `bytes`. The journal has the key, so the host
     * may create it in another way. */
    ORR_WARM_FOREIGN,
} OrrWarmEffectType;

typedef struct OrrWarmEffect {
    OrrWarmEffectType type;
    uint32_t node; /* counts from 0 */
    const char *host;
    uint16_t port;
    uint64_t offset;
    OrrBytes bytes;
} OrrWarmEffect;

/* Takes an event. Perform all effects, in their order, before the next step.
 *
 * ORR_OK
 * ORR_INVALID  there is no such node; nothing changed
 */
ORR_API OrrStatus orr_warm_step(OrrWarm *warm, OrrNow now, const OrrWarmEvent *event);
/* The next effect, valid until the next step. Returns ORR_OK or ORR_NOT_FOUND. */
ORR_API OrrStatus orr_warm_next(OrrWarm *warm, OrrWarmEffect *effect);
/* Pass ORR_WARM_TIME then, after all bytes that have arrived. ORR_NEVER: nothing is due. */
ORR_API OrrTime orr_warm_deadline(const OrrWarm *warm);

typedef enum OrrWarmState {
    ORR_WARM_SURVEYS,
    ORR_WARM_OPEN,
    ORR_WARM_ENDS,
    ORR_WARM_PASSED,
    ORR_WARM_STOPPED, /* for good; `reason` says why */
} OrrWarmState;

typedef struct OrrWarmCounts {
    /* of orr_warm_load(), in the first pass */
    uint64_t loaded;
    uint64_t loaded_bytes;
    uint64_t existing; /* The cluster had the key. */
    uint64_t unsure;   /* A write got no answer, and then the key existed. */
    uint64_t expired;  /* The expiry passed before the entry was written. */
    /* of orr_warm_load(), in all passes */
    uint64_t reloaded; /* in repeated passes */
    uint64_t no_room;
    uint64_t foreign;
    /* of orr_warm_check() */
    uint64_t equal;
    uint64_t different;
    uint64_t missing; /* before its expiry */
    /* of orr_warm_undo() */
    uint64_t undone;
    uint64_t changed; /* The key stays. Repeated passes do not count. */
    /* of all */
    uint64_t failed; /* A server has refused the key; `reason` has the last error. */
    uint64_t retries;
} OrrWarmCounts;

typedef struct OrrWarmStatus {
    OrrWarmState state;
    uint32_t waiting;      /* entries and keys that are not finished */
    uint32_t shaken_slots; /* PASSED: so many need another pass */
    uint32_t map_version;  /* rises when the set of primaries changes */
    /* Names the processes that were primaries when the pass began, and their flushes. A host
     * that resumes an earlier run must begin with the first entry if that had another stamp. */
    uint64_t stamp;
    OrrWarmCounts counts;
    const char *reason; /* never NULL; it may quote bytes of keys and servers */
    const char *host;   /* of the node that has told the map last */
    uint16_t port;
} OrrWarmStatus;

/* Lent for the life of the machine; its texts are valid until the next step. */
ORR_API const OrrWarmStatus *orr_warm_status(const OrrWarm *warm);
/* The lowest position of a waiting entry, or `otherwise`. A resumed run begins there.
 * O(waiting). */
ORR_API uint64_t orr_warm_position(const OrrWarm *warm, uint64_t otherwise);

/* The journal is a series of records, each with the keys of one request. */
typedef struct OrrWarmRecord {
    OrrBytes outcomes;
    OrrBytes keys;
} OrrWarmRecord;

/* Opens the first record of `journal`, and sets `*size` to its bytes.
 *
 * ORR_OK
 * ORR_AGAIN      at least `*size` bytes are needed; at the end of the journal it is torn
 * ORR_MALFORMED  the record is damaged
 */
ORR_API ORR_MUST_USE OrrStatus orr_warm_record_open(OrrBytes journal, OrrWarmRecord *record,
                                                    size_t *size);
/* The number of confirmed keys that the record has left. */
ORR_API size_t orr_warm_record_count(const OrrWarmRecord *record);
/* Takes the next key that was or may have been written. False: there is none. */
ORR_API bool orr_warm_record_next(OrrWarmRecord *record, OrrWarmKey *key);

ORR_END_DECLS

#endif
