/* client.h - one connection of a client, for the files of a node. Private.
 *
 *     client.c        connections: bytes in, whole commands out of them, answers
 *     client_run.c    one command: may it run at all, and running it; what is counted of it
 *     client_route.c  may it run here: MOVED, ASK, TRYAGAIN, CROSSSLOT, CLUSTERDOWN
 *     client_later.c  answers that come later, and commands that are tried again
 *     client_owed.c   answers in which those of the host are missing: CONFIG within EXEC
 *     client_wait.c   clients that wait: WAIT, CLIENT PAUSE
 *     client_idle.c   clients that are silent for too long
 */
#ifndef ORR_NODE_CLIENT_H
#define ORR_NODE_CLIENT_H

#include "node/internal.h"

#define ORR_CLIENT_ANSWER_MAX (256u << 10) /* bytes, after which the next command waits */
#define ORR_CLIENT_RUN_MAX (256u << 10)    /* the same for bytes of commands that ran */
/* The same limit holds for bytes of the log. A short command may write a large string anew. */
#define ORR_CLIENT_WRITE_MAX (2u << 20)
/* A client's turn also ends after this many commands that change the cluster. Each one stores
 * the node's slots, so thousands in one step would keep the node from its heartbeats. */
#define ORR_CLIENT_CHANGES_MAX 64u

/* What a client waits for. It reads no further commands meanwhile. */
typedef enum OrrClientWait {
    ORR_CLIENT_GOES_ON,
    ORR_CLIENT_WAITS_FOR_REPLICAS, /* WAIT */
    ORR_CLIENT_WAITS_FOR_UNPAUSE,  /* CLIENT PAUSE: the command is still in its input */
    ORR_CLIENT_WAITS_FOR_KEY,      /* that is under way; the command is still in its input */
    ORR_CLIENT_WAITS_FOR_SAVE,     /* SAVE */
    ORR_CLIENT_WAITS_FOR_PEER,     /* an answer of another node */
    ORR_CLIENT_WAITS_FOR_HOST,     /* an ANSWER event */
    ORR_CLIENT_WAITS_FOR_ROOM, /* it is to take its answers first; not in node->clients.waiting
                                */
    ORR_CLIENT_WAITS_TO_WRITE, /* large words go ahead of its command, client_large.h */
} OrrClientWait;

typedef enum OrrReplyMode {
    ORR_REPLY_ON,
    ORR_REPLY_OFF,
    ORR_REPLY_SKIP_NEXT, /* CLIENT REPLY SKIP: this one; then NOW */
    ORR_REPLY_SKIP_NOW,
} OrrReplyMode;

typedef struct OrrTransaction OrrTransaction;     /* transaction.h */
typedef struct OrrSubscriptions OrrSubscriptions; /* pubsub.h */
typedef struct OrrTracker OrrTracker;             /* tracking.h */
typedef struct OrrExport OrrExport;               /* export.h */
typedef struct OrrAhead OrrAhead;                 /* client_large.h */
typedef struct OrrOwed OrrOwed;                   /* client_owed.c */

/* The last write of a connection, for WAIT. */
typedef struct OrrLastWrite {
    uint64_t offset;     /* in its shard's stream; 0: there is none */
    uint64_t since;      /* OrrShard.since at that time */
    uint64_t admissions; /* The node had been readmitted or reset this often. */
    OrrId shard;
    bool merges;     /* The shard ran lww. */
    bool is_settled; /* WAIT has confirmed a copy of it, or has reported a failover. */
    /* A failover may have taken an earlier write, and no WAIT said so. */
    bool follows_failover;
} OrrLastWrite;

/* These values are in messages. */
typedef enum OrrQuiescence {
    ORR_QUIESCE_DONE,      /* Waiting would pass on no more. */
    ORR_QUIESCE_UNDER_WAY, /* Some member still lacks writes. */
    ORR_QUIESCE_LAST_COPY, /* All other members still lack data. */
} OrrQuiescence;

typedef struct OrrClient {
    uint64_t id;
    OrrAddress remote;
    OrrAddress local;
    GByteArray *input; /* what it sent and is still to be run, and before that ... */
    size_t input_at;   /* ... bytes that have been */
    OrrRequestParser *parser;
    int protocol;
    bool asking;   /* for the next command, or transaction, only */
    bool readonly; /* a replica may answer it */
    bool closing;
    bool authenticated; /* or no password is asked for */
    bool monitor;
    bool secure; /* by TLS */
    bool no_evict;
    bool no_touch;        /* its commands do not count as use of a key, except TOUCH */
    bool takes_redirects; /* CLIENT CAPA redirect */
    bool import_source;   /* with `import_mode` no key or field is expired for it */
    OrrReplyMode reply_mode;
    bool drops_answer; /* CLIENT REPLY has silenced the command that waits. */
    /* CLIENT WARMING: its writes need so many free bytes below `maxmemory`; 0: it is off */
    uint64_t warming_bytes;
    char *name; /* these three: NULL if not set */
    char *library_name;
    char *library_version;
    const OrrCommand *last_command;
    OrrLastWrite written;
    bool wrote_elsewhere; /* Another node has run a write for it since its last WAIT. */
    OrrTime since;
    OrrTime active_at; /* when it last sent something */
    uint64_t commands;
    uint64_t input_bytes;
    uint64_t output_bytes;
    OrrTransaction *transaction;     /* NULL: neither MULTI nor WATCH */
    OrrSubscriptions *subscriptions; /* NULL: none */
    OrrTracker *tracker;             /* NULL: it does not track */
    OrrExport *export;               /* NULL: it is not being sent all data */
    bool replicates;                 /* it said so by REPLCONF, and is refused */
    bool takes_marks;                /* REPLCONF capa eof: a file may end by a mark */
    OrrAhead *ahead;                 /* NULL: nothing of its command goes ahead */
    struct OrrReads *reads; /* of the kind of replication; NULL: it reads what this node has */
    void (*free_reads)(struct OrrReads *reads);
    OrrOwed *owed;             /* NULL: its answers are whole */
    bool has_slow_transaction; /* it has had one: orr_client_run_later() */
    bool gone;                 /* it has left; what it sent before is still run */
    bool refused;              /* too many bytes of requests: closed once it has its answers */
    size_t refused_size;       /* bytes that came since, and were dropped */
    OrrReply *rest;    /* of answers with large values, that it is to take first; or NULL */
    bool is_rest_held; /* The part before `rest` waits for a sync or for replicas. */
    /* waiting */
    OrrClientWait waiting;
    OrrTime wait_until;
    OrrTime park_until; /* WAITS_FOR_KEY: no longer than this, however often; or 0 */
    /* Its REPLICATE waits only for the disk in the wait with this end. */
    OrrTime disk_wait_until;
    /* The subject of its FORGET has given this answer in the wait with this end. */
    OrrTime quiesced_in;
    OrrQuiescence quiescence;
    OrrId awaited;            /* That answer named this member as its cause. */
    OrrTime quiesce_asked_at; /* Its FORGET first asked the subject at this time. */
    bool wait_refused;        /* CLIENT UNBLOCK ERROR */
    uint32_t wait_replicas;
    uint64_t wait_offset;
} OrrClient;

static inline OrrNode *
orr_command_node(const OrrCommandContext *context)
{
    return (OrrNode *)context->owner;
}

static inline OrrClient *
orr_command_client(const OrrCommandContext *context)
{
    return (OrrClient *)context->client;
}

static inline size_t
orr_client_input_size(const OrrClient *client)
{
    return client->input->len - client->input_at;
}

/* True if its command has not run, and is to be read once more. */
static inline bool
orr_client_reads_again(const OrrClient *client)
{
    return client->waiting == ORR_CLIENT_WAITS_FOR_UNPAUSE ||
           client->waiting == ORR_CLIENT_WAITS_FOR_KEY ||
           client->waiting == ORR_CLIENT_WAITS_TO_WRITE;
}

/* True if its next command may be read. */
static inline bool
orr_client_reads(const OrrClient *client)
{
    return client->waiting == ORR_CLIENT_GOES_ON && !client->closing;
}

static inline void
orr_client_forget_reads(OrrClient *client)
{
    if (client->reads != NULL) {
        client->free_reads(g_steal_pointer(&client->reads));
    }
}

/* "1234" and nothing else; false otherwise. */
bool orr_parse_u64(OrrBytes text, uint64_t *value);
bool orr_word_is(OrrBytes word, const char *name);

/* client.c */
OrrClient *orr_client_find(const OrrNode *node, uint64_t id);
/* All clients in order of their ids. The array is the caller's. */
GPtrArray *orr_clients_sorted(const OrrNode *node);
/* Closes the connection without an answer; also of the client whose command runs. */
void orr_client_kill(OrrNode *node, OrrClient *client, OrrEffects *out);
/* A message the client did not ask for: goes out behind whatever it has been told. */
void orr_client_push(OrrNode *node, OrrClient *client, OrrBytes bytes, OrrEffects *out);
/* Sends what `node->reply` holds as a part of an answer that continues. */
void orr_node_answer_part(OrrNode *node, uint64_t client, OrrEffects *out);
/* Sends the next part of `client->rest`. The host reports when it has room for another. */
void orr_client_send_rest(OrrClient *client, OrrEffects *out);
/* Reads on what a client has sent, up to a command that waits. */
void orr_client_process(OrrNode *node, OrrClient *client, OrrEffects *out);

/* A part of what is left of clients that have gone. */
void orr_clients_run_gone(OrrNode *node, OrrEffects *out);

/* client_run.c */
/* Judges and runs one command; the answer is added to node->reply. */
void orr_client_execute(OrrNode *node, OrrClient *client, const OrrPipelined *item);
/* The context of a command that has been judged already: for EXEC. */
OrrCommandContext orr_client_context(OrrNode *node, OrrClient *client,
                                     const OrrCommand *command, const OrrBytes *args,
                                     size_t arg_count);
/* Runs it and counts it. */
void orr_client_call(OrrNode *node, OrrCommandContext *context);

/* client_route.c: true if the command may run here; otherwise the client is told where. The
 * first for what orr_command_slot() found, the second for context->slot. */
bool orr_route_command(OrrNode *node, const OrrCommandContext *context, OrrCommandSlot kind,
                       bool asking);
bool orr_route_slot(OrrNode *node, const OrrCommandContext *context, bool asking,
                    uint16_t slot);
/* True if a write to this key of an own slot must wait, because the key or the slot is on its
 * way. This is for commands whose arguments do not tell their slots. */
bool orr_route_holds_write(OrrNode *node, const OrrCommand *command, uint16_t slot,
                           OrrBytes key);
/* True if data may be written now; otherwise the client is told why not. */
bool orr_route_may_write(OrrNode *node, uint32_t flags);
/* False: the command is a flush that waits for the table of open slots, or was refused. */
bool orr_route_may_flush(OrrNode *node, const OrrCommandContext *context);
/* True if a read in this slot of the node's shard may have to wait, or go to another node. */
bool orr_route_may_hold_read(OrrNode *node, uint16_t slot);

/* client_idle.c */
/* A client more, which may be idle one day; also when `timeout` changed. */
void orr_client_idle_begin(OrrNode *node);

/* client_wait.c */
/* From now on the client waits; it is in node->clients.waiting. */
void orr_client_wait(OrrNode *node, OrrClient *client, OrrClientWait what, OrrTime until);
/* The opposite: its answer is what is in node->reply, and it is read on. */
/* Its time is over: it is told so. */
void orr_client_end_wait(OrrNode *node, OrrClient *client, OrrEffects *out);
void orr_client_go_on(OrrNode *node, OrrClient *client, OrrEffects *out);
/* True if CLIENT PAUSE holds such a command back. */
static inline bool
orr_client_is_paused(const OrrNode *node, uint32_t flags)
{
    const uint32_t writes = ORR_COMMAND_WRITE | ORR_COMMAND_PUBSUB;

    return node->now.mono_ns < node->data.paused_until &&
           (!node->clients.pause_writes_only || (flags & writes) != 0);
}

/* The client has just written at this node. */
void orr_client_note_write(const OrrNode *node, OrrClient *client);
/* True if the shard has had another primary since the client's last write, which may be lost.
 * The client then has an error in node->reply, once. */
bool orr_client_reports_failover(OrrNode *node, OrrClient *client);
/* Answers WAIT. */
void orr_client_report_copies(OrrNode *node, OrrClient *client, uint32_t copies);

void orr_clients_unpause(OrrNode *node);

/* client_owed.c */
/* Here in node->reply belongs what the host will say; the client waits for that. */
void orr_client_owe(OrrNode *node, OrrClient *client);
/* Here belongs the answer of a command without arguments, which runs when the gaps before it
 * are filled. There must be such a gap. */
void orr_client_owe_command(OrrNode *node, OrrClient *client, const OrrCommand *command);
/* Something is missing in node->reply, so it does not go out yet. */
void orr_client_keep_owed(OrrNode *node, OrrClient *client);
/* Fills the first gap. True when it was the last: the answer is in node->reply. */
bool orr_client_pay(OrrNode *node, OrrClient *client, OrrBytes bytes);
/* Puts a pushed message behind an answer that is owed. Returns false if there is none. */
bool orr_owed_append(OrrOwed *owed, OrrBytes bytes);
void orr_owed_free(OrrOwed *owed);

/* client_later.c; more of it in internal.h */
/* The command that is being judged or run is read again later: a key of it is under way. False:
 * that has lasted long enough, and it is to be answered. */
bool orr_client_park(OrrNode *node, OrrClient *client);
/* Another shard may have added the slot, too. Returns true if the command waits, or has been
 * answered. */
bool orr_client_waits_for_rivals(OrrNode *node, const OrrCommandContext *context,
                                 uint16_t number);
/* A command is parked for this long at most. */
OrrTime orr_client_park_ns(const OrrNode *node);
/* When the present command was first parked; now, if it was not. */
OrrTime orr_client_parked_at(const OrrNode *node, const OrrClient *client);
/* At the end of the step the client gets `reply`, and `requests` run as if it had sent them
 * next. */
void orr_client_run_later(OrrNode *node, OrrClient *client, OrrBytes reply, OrrBytes requests);

/* CLUSTER NODES, SLOTS, SHARDS: command_cluster_view.c. */
void orr_reply_cluster_nodes(const OrrCommandContext *context);
void orr_reply_cluster_slots(const OrrCommandContext *context);
void orr_reply_cluster_shards(const OrrCommandContext *context);
void orr_reply_cluster_info(OrrNode *node, OrrReply *reply);
void orr_reply_cluster_replicas(const OrrCommandContext *context, const OrrMember *primary);

/* endpoint.c: where a client is told that a member is. */
/* The port that takes this client as it is connected now, by TLS or not. */
uint16_t orr_endpoint_port(const OrrNode *node, const OrrClient *client,
                           const OrrMember *member);
/* The address for this client, by IPv4 or IPv6; `ip` is room for ORR_ADDRESS_TEXT_SIZE. */
const char *orr_endpoint_ip(const OrrNode *node, const OrrClient *client,
                            const OrrMember *member, char *ip);
/* As settings.preferred_endpoint says; `ip` is room for ORR_ADDRESS_TEXT_SIZE. NULL: the client
 * knows. */
const char *orr_endpoint_host(const OrrNode *node, const OrrClient *client,
                              const OrrMember *member, char *ip);

/* All that is left of clients when the node is freed. */
void orr_clients_free_all(OrrNode *node);
/* client_wait.c: clients whose time to wait is over are answered. */
void orr_clients_end_waits(OrrNode *node, OrrEffects *out);
OrrTime orr_clients_wait_deadline(const OrrNode *node);

#endif
