/* command_row.h - the form of a command: its row, the context in which it runs, and where its
 * keys are. The rows themselves are in commands/: see commands/command.h. */
#ifndef ORR_NODE_COMMAND_ROW_H
#define ORR_NODE_COMMAND_ROW_H

#include <orrery/keyspace.h>
#include <orrery/resp.h>
#include <orrery/rng.h>
#include <orrery/settings.h>

typedef enum OrrCommandFlag {
    ORR_COMMAND_WRITE = 1u << 0,    /* may change data */
    ORR_COMMAND_READONLY = 1u << 1, /* reads keys, changes none */
    ORR_COMMAND_DENYOOM = 1u << 2,  /* may need more memory */
    ORR_COMMAND_ADMIN = 1u << 3,    /* for operators */
    ORR_COMMAND_FAST = 1u << 4,     /* O(1) or O(log n) */
    ORR_COMMAND_NO_AUTH = 1u << 5,  /* allowed before AUTH */
    ORR_COMMAND_LOADING = 1u << 6,  /* allowed while data are read */
    ORR_COMMAND_STALE = 1u << 7,    /* allowed on a replica without its primary */
    ORR_COMMAND_PUBSUB = 1u << 8,
    ORR_COMMAND_NOSCRIPT = 1u << 9,
    ORR_COMMAND_ASKING = 1u << 10,    /* implies ASKING: RESTORE-ASKING */
    ORR_COMMAND_ALL_NODES = 1u << 11, /* works on this node's data, whatever the slot: SCAN */
    ORR_COMMAND_NO_MULTI = 1u << 12,
    ORR_COMMAND_SKIP_SLOWLOG = 1u << 13,
    ORR_COMMAND_ALLOW_BUSY = 1u << 14,
    ORR_COMMAND_NO_ASYNC_LOADING = 1u << 15,
    ORR_COMMAND_MOVABLE_KEYS = 1u << 16, /* `keys` finds them */
    ORR_COMMAND_SKIP_MONITOR = 1u << 17,
    /* categories that do not follow from flags and group; not flags for clients */
    ORR_COMMAND_DANGEROUS = 1u << 24,
    ORR_COMMAND_ON_KEYSPACE = 1u << 25,
    ORR_COMMAND_ON_CONNECTION = 1u << 26,
    ORR_COMMAND_LIKE_ADMIN = 1u << 29,
    ORR_COMMAND_JUDGES_SLOT = 1u << 23, /* its `run` says where its keys are: MIGRATE */
    ORR_COMMAND_NAMES_SLOT = 1u << 22,  /* its third word is the number of its slot */
    ORR_COMMAND_LISTS_KEYS =
        1u << 21, /* A client takes its answer for all keys of the shard. */
    /* for sessions; not flags for clients */
    ORR_COMMAND_AT_ONCE = 1u << 27,          /* never queued by MULTI */
    ORR_COMMAND_WHILE_SUBSCRIBED = 1u << 28, /* allowed to subscribers in RESP2 */
    ORR_COMMAND_ALONE =
        1u << 30, /* refused by MULTI, though Redis does not say so: what makes
                     this node another one must not change under a transaction */
} OrrCommandFlag;

typedef enum OrrCommandGroup {
    ORR_GROUP_STRING,
    ORR_GROUP_HASH,
    ORR_GROUP_BITMAP,
    ORR_GROUP_GENERIC,
    ORR_GROUP_CONNECTION,
    ORR_GROUP_SERVER,
    ORR_GROUP_CLUSTER,
    ORR_GROUP_TRANSACTIONS,
    ORR_GROUP_PUBSUB,
} OrrCommandGroup;

typedef struct OrrCommand OrrCommand;
typedef struct OrrCommandContext OrrCommandContext;
typedef void (*OrrCommandFunc)(OrrCommandContext *context);

#define ORR_FIELDS_NAMED (-1)

/* For a command that works out a value from large ones: the node may have it do so a little in
 * each step, before the command runs (client_large.h). */
typedef struct OrrValueMaker {
    /* Bytes of the result. 0: it has none, or the command is wrong. */
    size_t (*size)(const OrrCommandContext *context);
    /* Another number when one of the values has been written. */
    uint64_t (*stamp)(const OrrCommandContext *context);
    /* `size` bytes of the result, from `offset` on. */
    void (*make)(const OrrCommandContext *context, size_t offset, uint8_t *bytes, size_t size);
} OrrValueMaker;

struct OrrCommand {
    const char *name;  /* lower case */
    int arity;         /* words with the name; negative: at least so many */
    uint32_t flags;    /* OrrCommandFlag */
    int16_t first_key; /* word of the first key, 0: none */
    int16_t last_key;  /* of the last; negative: from the end, -1 is the last word */
    int16_t key_step;
    int16_t field; /* word of the hash field that decides the slot with `hash-slot-by: field`;
                      0: none; ORR_FIELDS_NAMED: the first after FIELDS <numfields> */
    int16_t field_step; /* 0: only one field; else the next is so many words on, to the end */
    OrrCommandGroup group;
    const char *summary;
    const char *since;
    OrrCommandFunc run;
    const char *syntax;            /* of the words after the name, for HELP; NULL: none */
    const OrrCommand *subcommands; /* ended by a row without a name; NULL: none */
    const OrrCommand *parent;      /* of a subcommand; set in the copies */
    size_t id;                     /* its number; set in the copies */
    /* ORR_COMMAND_MOVABLE_KEYS: as orr_command_keys() below */
    size_t (*keys)(const OrrBytes *args, size_t arg_count, size_t *words, size_t room);
    /* True for a word that nobody else is to see; or NULL. */
    bool (*is_secret)(const OrrBytes *args, size_t word);
    const OrrValueMaker *maker; /* or NULL */
};

struct OrrCommandContext {
    const OrrCommand *command;
    const OrrBytes *args;
    size_t arg_count;
    size_t request_size; /* bytes of the words as an array; 0: not known */
    OrrKeyspace *keyspace;
    OrrReply *reply;
    OrrRng *rng;
    int64_t wall_ms;       /* the cluster clock: what "expired" and "in 5 seconds" mean */
    int64_t wall_ahead_ms; /* moments that clients name or read are so far ahead of it */
    int64_t (*wall_us)(const OrrCommandContext *context); /* NULL: only `wall_ms` is known */
    OrrHashSlotBy hash_slot_by;
    uint16_t slot; /* of the first key, where slot_known: saves computing it again */
    bool slot_known;
    bool part;      /* of a key whose hash is spread by field: on all that this node has of it.
                       Whether the keys are there was asked before, of all nodes */
    bool primary;   /* writes are allowed: expired keys that are met are deleted */
    bool merges;    /* The shard runs lww, which has lower limits on sizes. */
    bool no_touch;  /* a lookup does not count as use of the key */
    bool importing; /* an expiry in the past is stored, and deletes nothing */
    bool sees_expired;   /* lookups find keys and fields whose time is over */
    uint64_t made_ahead; /* number of the value that the command is to write, which has been
                            worked out already (client_large.h); 0: it has not */
    size_t writes;       /* records emitted by this command */
    uint32_t hits;       /* keys looked up and found, or not, by this command */
    uint32_t misses;
    uint32_t expired; /* keys met that had expired, and deleted */
    uint32_t expired_fields;
    bool deleted_nothing; /* It would have deleted its first key, or a field, but found none. */
    const char *told;     /* the last event about a key, and which: notify.h */
    OrrBytes told_key;
    unsigned told_hash; /* events about its hash: notify.c */
    uint64_t extra_ns;  /* that the host will spend on it after the step: DEBUG SLEEP */
    /* Stamps version and wall_ms, applies, logs, replicates. `record` has kind, slot,
     * expire_ms, key, field, value; its parts may be lent from the keyspace. */
    void (*emit)(OrrCommandContext *context, const OrrRecord *record);
    /* True if all nodes can store when a field expires; NULL: they can. */
    bool (*may_expire_fields)(const OrrCommandContext *context);
    void *owner; /* the node's */
    void *client;
};

/* The wall clock in microseconds. Few commands need it, so it is computed on demand. */
static inline int64_t
orr_command_wall_us(const OrrCommandContext *context)
{
    return context->wall_us != NULL ? context->wall_us(context) : context->wall_ms * 1000;
}

/* Rows have numbers, subcommands included: below the `total` of their index. Only of rows
 * that the index has returned. */
static inline size_t
orr_command_id(const OrrCommand *command)
{
    return command->id;
}

/* True if so many words are right for this command. */
static inline bool
orr_command_arity_fits(const OrrCommand *command, size_t arg_count)
{
    if (command->arity >= 0) {
        return arg_count == (size_t)command->arity;
    }
    return arg_count >= (size_t)-command->arity;
}

/* Word indices of the keys of this call, written to `words`, at most `room`; returns how many
 * there are. */
size_t orr_command_keys(const OrrCommand *command, const OrrBytes *args, size_t arg_count,
                        size_t *words, size_t room);

typedef enum OrrCommandSlot {
    ORR_SLOT_NONE,   /* no key: any node will do */
    ORR_SLOT_ONE,    /* *slot */
    ORR_SLOT_CROSS,  /* keys (or fields) of several slots: CROSSSLOT */
    ORR_SLOT_SPREAD, /* all fields of a hash that is spread by field: every node has some */
} OrrCommandSlot;

/* The slot that a call works on, as far as it is not for the command itself to judge (MIGRATE).
 * With ORR_SLOT_CROSS *slot is that of the first key. */
OrrCommandSlot orr_command_slot(const OrrCommand *command, const OrrBytes *args,
                                size_t arg_count, OrrHashSlotBy hash_slot_by, uint16_t *slot);

/* Checks nothing and runs: arity, slots, roles and memory are the node's to judge before. */
static inline void
orr_command_run(OrrCommandContext *context)
{
    context->command->run(context);
}

/* "ERR wrong number of arguments for 'x' command", as Redis 7.0 words it. */
void orr_command_reply_arity(OrrReply *reply, const OrrCommand *command);

#endif
