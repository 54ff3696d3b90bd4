/* warming_state.h - what the files of core/warming share. Private.
 *
 *     warming.c   the doors, the queues, and which node works next
 *     survey.c    the map of slots, INFO, and the beginning and end of a pass
 *     rounds.c    one request to a node, and its answers
 *     requests.c  commands as bytes; effects
 *     journal.c   records, and digests of values
 */
#ifndef ORR_WARMING_STATE_H
#define ORR_WARMING_STATE_H

#include <glib.h>
#include <orrery/resp.h>
#include <orrery/slots.h>
#include <orrery/warming.h>

#define WARM_PAUSE_NS (100 * ORR_NS_PER_MS) /* before another attempt */
#define WARM_HEADROOM_PART 10u              /* of maxmemory stays free for clients */
#define WARM_INFO_COMMAND "INFO server memory replication keyspace lww"
#define WARM_INFO_VALID_NS (250 * ORR_NS_PER_MS)
#define WARM_OK "+OK\r\n"
#define WARM_NO_NODE UINT16_MAX

typedef enum WarmStage {
    WARM_LOOK,   /* EXISTS */
    WARM_WRITE,  /* SET NX or RESTORE */
    WARM_CHECK,  /* DUMP */
    WARM_GUARD,  /* WATCH, DUMP, PEXPIRETIME */
    WARM_DELETE, /* MULTI, DEL, EXEC; only on the connection of the guard, as its next command
                  */
} WarmStage;

/* A byte for each key of a record. */
typedef enum WarmOutcome {
    WARM_UNKNOWN,
    WARM_WRITTEN,
    WARM_NOT_WRITTEN,
    WARM_LEFT_TO_HOST,
} WarmOutcome;

/* The keys of a slot that its last pass has not finished. */
typedef struct WarmMisses {
    uint32_t no_room;
    uint32_t failed;
} WarmMisses;

typedef struct WarmJob WarmJob;

/* The jobs of a node are cut from a slab one after the other, so its queue is read in the order
 * of memory. With malloc() for each job, cache misses took a third of the time. */
typedef struct WarmSlab {
    size_t users; /* its jobs, and the node while it cuts from this slab */
    size_t free_size;
    uint8_t *next;
    uint8_t bytes[];
} WarmSlab;

struct WarmJob {
    WarmJob *next;
    WarmSlab *slab;
    uint64_t position;
    uint64_t digest;
    uint64_t cost_bytes; /* of the node's memory, at most */
    int64_t expire_ms;   /* by the node's clock; 0: never */
    OrrTime expire_ns;   /* by our monotonic clock; 0: `expire_ms` was given */
    OrrTime asked_ns;    /* The last ASK arrived at this time. */
    uint32_t key_size;
    uint32_t value_size;
    WarmStage stage;
    uint16_t slot;
    uint8_t hops; /* redirections since the last pause */
    bool asking;
    bool is_dump;
    bool relabelled;
    bool unsure;    /* a write got no answer */
    uint8_t data[]; /* key and value */
};

typedef struct WarmQueue {
    WarmJob *first;
    WarmJob *last;
} WarmQueue;

typedef enum WarmRound { WARM_IDLE, WARM_MAP, WARM_INFO, WARM_WORK } WarmRound;

typedef struct WarmNode {
    uint16_t number;
    char *host;
    uint16_t port;
    bool owns_slots;
    bool has_worked; /* It has answered a request about keys. */
    WarmQueue queue;
    WarmSlab *slab;        /* that the next job for its slots is cut from; or NULL */
    OrrTime rest_until_ns; /* after a failure */

    /* the request that is under way */
    WarmRound round;
    WarmQueue sent;
    uint32_t due;        /* answers that are still to come */
    uint32_t writes;     /* keys of its record */
    bool has_conditions; /* it begins with CLIENT WARMING */
    bool has_info;       /* it ends with INFO */
    uint64_t outcomes_offset;
    int64_t sent_ms;
    OrrTime heard_ns;
    int64_t info_took_ms; /* The last INFO that was sent alone took this long. */
    GByteArray *input;
    size_t scanned; /* bytes of whole answers in `input` */
    OrrReplyScanner scanner;

    /* from its last INFO */
    OrrTime info_until_ns; /* it is too old from then on */
    uint64_t
        life; /* names the process, its time as a primary and its flushes; 0: not surveyed */
    uint64_t limit_bytes; /* 0: none */
    uint64_t room_bytes;
    int64_t clock_ahead_ms;
    bool has_keys;
    bool checks_conditions; /* it has accepted the last CLIENT WARMING */
} WarmNode;

struct OrrWarm {
    OrrWarmConfig config;
    OrrWarmStatus status;
    OrrNow now;
    GString *reason;
    GString *trouble;    /* the last error that was worth another attempt */
    OrrTime tick_ns;     /* the next ORR_WARM_TIME is due */
    OrrTime step_ns;     /* of the last step */
    OrrTime progress_ns; /* when the last job has advanced */

    GPtrArray *nodes; /* of WarmNode */
    uint32_t turn;    /* the node that is offered work first */
    uint32_t working; /* nodes with a round of WARM_WORK */
    WarmQueue paused;
    OrrTime resume_ns; /* of those */
    uint64_t waiting_bytes;
    bool looks;      /* keys may exist, so EXISTS comes before a write */
    bool relabels;   /* the cluster has refused the version of a dump */
    bool is_orreryd; /* so each round begins with CLIENT WARMING */

    bool wants_map;
    bool reads_map;
    OrrTime map_ns;    /* the earliest time for the next reading */
    uint32_t map_turn; /* the node that is asked */
    bool surveys;
    bool repeats; /* this pass is only for the slots in `shaken` */
    uint16_t owner[ORR_SLOT_COUNT];
    uint64_t lives[ORR_SLOT_COUNT]; /* of the owners at the last survey */
    bool shaken[ORR_SLOT_COUNT];
    WarmMisses misses[ORR_SLOT_COUNT];

    GArray *effects; /* of WarmEffect */
    guint effects_taken;
    GByteArray *output; /* their bytes */
    uint32_t commands;  /* in the request that is being written */
    uint64_t journal_size;
};

typedef struct WarmEffect {
    OrrWarmEffect effect;
    size_t begin; /* of its bytes in `output` */
} WarmEffect;

static inline OrrBytes
warm_key(const WarmJob *job)
{
    return orr_bytes(job->data, job->key_size);
}

static inline OrrBytes
warm_value(const WarmJob *job)
{
    return orr_bytes(job->data + job->key_size, job->value_size);
}

static inline bool
orr_warm_begins(OrrBytes text, const char *prefix)
{
    return text.size >= strlen(prefix) && memcmp(text.data, prefix, strlen(prefix)) == 0;
}

static inline WarmNode *
warm_node(const OrrWarm *self, uint32_t number)
{
    return g_ptr_array_index(self->nodes, number);
}

static inline void
warm_push(WarmQueue *queue, WarmJob *job)
{
    job->next = NULL;
    *(queue->first == NULL ? &queue->first : &queue->last->next) = job;
    queue->last = job;
}

/* NULL: it is empty. */
static inline WarmJob *
warm_pop(WarmQueue *queue)
{
    WarmJob *job = queue->first;

    if (job != NULL) {
        queue->first = job->next;
    }
    return job;
}

/* warming.c */

/* Finds or adds a node. NULL: there are too many, and the machine has stopped. */
WarmNode *orr_warm_node_at(OrrWarm *self, OrrBytes host, uint16_t port);
void orr_warm_move(OrrWarm *self, OrrWarmState to);
void orr_warm_stop(OrrWarm *self, const WarmNode *node, const char *why, OrrBytes detail);
/* Queues the job at the owner of its slot. */
void orr_warm_route(OrrWarm *self, WarmJob *job);
/* The job waits for a while, and for a new map. */
void orr_warm_pause(OrrWarm *self, WarmJob *job);
/* Frees the job. `count` may be NULL. */
void orr_warm_finish(OrrWarm *self, WarmJob *job, uint64_t *count);
/* Notes why a node must be asked again, or stops if no attempt can help. */
void orr_warm_on_trouble(OrrWarm *self, WarmNode *node, OrrBytes why);

/* survey.c */

void orr_warm_survey_begin(OrrWarm *self);
/* Sends what the map and the survey need. */
void orr_warm_survey_step(OrrWarm *self);
void orr_warm_ask_info(OrrWarm *self, WarmNode *node);
void orr_warm_on_map(OrrWarm *self, WarmNode *node, OrrBytes answers);
/* Takes the answer to INFO from the beginning of `*answers`. */
void orr_warm_on_info(OrrWarm *self, WarmNode *node, OrrBytes *answers);
void orr_warm_on_lww(OrrWarm *self, const WarmNode *node);
void orr_warm_on_settings(OrrWarm *self, WarmNode *node, OrrBytes answer);

/* rounds.c */

/* Sends jobs of the node's queue, unless all of them end without a request. */
void orr_warm_round_begin(OrrWarm *self, WarmNode *node);
void orr_warm_round_end(OrrWarm *self, WarmNode *node, OrrBytes answers);

/* requests.c */

/* Room for so many more bytes of the next effect. */
uint8_t *orr_warm_reserve(OrrWarm *self, size_t size);
/* Adds an effect, whose bytes are those of `output` from `begin` on. */
void orr_warm_emit(OrrWarm *self, OrrWarmEffect effect, size_t begin);
/* Appends a command. Blanks separate the words of `format`, in which @ is the job's key, $ its
 * value and # its expiry. */
void orr_warm_put(OrrWarm *self, const char *format, const WarmJob *job);
/* The same as "SET @ $ NX", and faster. */
void orr_warm_put_set(OrrWarm *self, const WarmJob *job);
/* Sends the commands that were appended from `begin` on. */
void orr_warm_send(OrrWarm *self, WarmNode *node, WarmRound round, size_t begin);
/* Removes one whole answer, and returns its first item. */
OrrItem orr_warm_take(OrrBytes *answers);
/* The rest of `text` after the first `part`; its data is NULL if there is none. */
OrrBytes orr_warm_after(OrrBytes text, const char *part);

/* journal.c */

/* Stores the writes among the node's sent jobs. */
void orr_warm_journal_add(OrrWarm *self, WarmNode *node);
uint64_t orr_warm_digest_string(OrrBytes value);
/* Equal for equal strings, hashes and sets in any encoding. `*memory_bytes` gets an estimate of
 * the unpacked size. */
uint64_t orr_warm_digest_dump(OrrBytes dump, uint64_t *memory_bytes);

#endif
