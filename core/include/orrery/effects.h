/* effects.h - the output of a state machine: an ordered list of things that the host must do.
 *
 * The host creates one OrrEffects and passes it to each step. After the step it performs the
 * effects, clears the list and uses it again; the list allocates nothing once it has grown.
 * The host can perform all effects at once, in order: an effect that depends on a write
 * appears only after the STORED event for that write.
 *
 * Memory: the bytes in an OrrEffect are valid until the list is cleared or appended to.
 * Threads: one at a time.
 */
#ifndef ORRERY_EFFECTS_H
#define ORRERY_EFFECTS_H

#include <orrery/event.h>
#include <orrery/trace.h>

ORR_BEGIN_DECLS

typedef enum OrrEffectType {
    ORR_EFFECT_SEND,  /* send a frame to another node */
    ORR_EFFECT_STORE, /* write to a file of this node */
    ORR_EFFECT_REPLY, /* send bytes to a client */
    ORR_EFFECT_TRACE, /* a decision, for people to read and for tests to check */
    ORR_EFFECT_HOST,  /* an action on the process, requested by an operator */
    ORR_EFFECT_ASK,   /* ask the host to answer a client's CONFIG command */
    ORR_EFFECT_CALL,  /* open, use or close a connection to a server outside of the cluster */
} OrrEffectType;

/* Actions that only a host can perform. A host that cannot perform one (the simulator) reports
 * that in its own way; the node continues as before. */
typedef enum OrrHostWish {
    /* Stop the process (SHUTDOWN) once everything written is on disk, without a reply to the
     * clients. `value` has flags ORR_SHUTDOWN_... */
    ORR_HOST_SHUTDOWN,
    /* Do nothing for `value` ns, as on a very slow machine (DEBUG SLEEP, only with
     * enable-debug-command). */
    ORR_HOST_SLEEP,
} OrrHostWish;

#define ORR_SHUTDOWN_SAVE 1u   /* write a snapshot first */
#define ORR_SHUTDOWN_NOSAVE 2u /* do not wait for the disk */
#define ORR_SHUTDOWN_FORCE 4u  /* stop even if the disk fails */

/* Actions on connections to servers that are not members of the cluster. CALL events report
 * the results. The node has its own timeouts and closes a connection that takes too long. */
typedef enum OrrCallAction {
    ORR_CALL_OPEN, /* connect; an event UP or DOWN follows */
    /* Send bytes on an established connection. An event ROOM or DOWN follows; the node sends
     * nothing more before it. */
    ORR_CALL_SEND,
    ORR_CALL_CLOSE, /* close at once, without an event; ignored if the connection is gone */
} OrrCallAction;

typedef enum OrrStoreAction {
    ORR_STORE_APPEND, /* append the bytes to the file; create it if necessary */
    ORR_STORE_REMOVE, /* remove the file; `bytes` is empty */
} OrrStoreAction;

typedef struct OrrEffect {
    OrrEffectType type;
    union {
        struct {
            OrrAddress to;
            OrrLane lane;
            OrrBytes frame;
        } send;
        struct {
            /* The number that the STORED event for this effect must carry: exactly one event
             * for each number. 0: no event is wanted, except that a failed append to a LOG
             * file is reported at once, by a STORED event with op 0. */
            uint64_t op;
            OrrFileKind kind;
            uint32_t generation;
            OrrStoreAction action;
            /* A failed write must leave no part of its bytes in the file. All later writes to
             * the file must fail too, until the file is removed. So a file never has a gap. */
            /* If true, send the STORED event only when the bytes would survive a power cut.
             * If false, pass the bytes to the kernel (write) before the next effect is
             * performed. */
            bool sync;
            OrrBytes bytes;
        } store;
        struct {
            uint64_t client;
            OrrBytes bytes;
            bool close; /* then close the connection, once the bytes are sent */
            /* The node has more replies for this client. When the client has read most of the
             * pending ones, send a REQUEST event without bytes. */
            bool more;
            /* The client did not request this message (publish/subscribe, MONITOR). The host
             * may apply a lower limit to pending messages of this kind than to replies, and
             * disconnect the client above it. */
            bool pushed;
        } reply;
        OrrTrace trace;
        struct {
            OrrHostWish wish;
            uint64_t value;
        } host;
        struct {
            uint64_t client; /* gets no other reply until an ANSWER event names it */
            OrrBytes words;  /* the command as a RESP array of bulk strings */
            int protocol;    /* RESP version of the reply: 2 or 3 */
        } ask;
        struct {
            /* identifies the connection; never used again while the node runs */
            uint64_t number;
            OrrCallAction action;
            uint16_t port; /* OPEN */
            /* OPEN: the server's ip address or host name. SEND: the bytes to send. */
            OrrBytes bytes;
        } call;
    };
} OrrEffect;

typedef struct OrrEffects OrrEffects;

/* Creates an empty list; the caller frees it. */
ORR_API OrrEffects *orr_effects_new(void);
ORR_API void orr_effects_free(OrrEffects *effects);
/* Removes all effects and keeps the memory for reuse. */
ORR_API void orr_effects_clear(OrrEffects *effects);
ORR_API size_t orr_effects_count(const OrrEffects *effects);
/* The effect at `index`, in the order in which effects were appended. `index` must be below
 * the count. */
ORR_API OrrEffect orr_effects_get(const OrrEffects *effects, size_t index);
/* The same without a copy. The effect is lent until `effects` is changed. */
ORR_API const OrrEffect *orr_effects_at(const OrrEffects *effects, size_t index);

/* Functions with which machines append effects. They copy the bytes. */
ORR_API void orr_effects_send(OrrEffects *effects, const OrrAddress *to, OrrLane lane,
                              OrrBytes frame);
ORR_API void orr_effects_store(OrrEffects *effects, uint64_t op, OrrFileKind kind,
                               uint32_t generation, OrrStoreAction action, bool sync,
                               OrrBytes bytes);
ORR_API void orr_effects_reply(OrrEffects *effects, uint64_t client, OrrBytes bytes,
                               bool close);
/* Appends a reply with `more` set. */
ORR_API void orr_effects_reply_part(OrrEffects *effects, uint64_t client, OrrBytes bytes);
/* Appends a reply with `pushed` set. */
ORR_API void orr_effects_push(OrrEffects *effects, uint64_t client, OrrBytes bytes);
ORR_API void orr_effects_host(OrrEffects *effects, OrrHostWish wish, uint64_t value);
ORR_API void orr_effects_ask(OrrEffects *effects, uint64_t client, int protocol,
                             OrrBytes words);
ORR_API void orr_effects_call_open(OrrEffects *effects, uint64_t call, OrrBytes host,
                                   uint16_t port);
ORR_API void orr_effects_call_close(OrrEffects *effects, uint64_t call);
ORR_API void orr_effects_trace(OrrEffects *effects, const OrrTrace *trace);

/* Appends copies of all effects in `other`. */
ORR_API void orr_effects_append(OrrEffects *effects, const OrrEffects *other);

/* Returns `size` bytes of memory in the list, so that an encoder can write in place. The
 * caller fills them, then appends the effect with one of the functions orr_effects_commit_*.
 * It calls no other function on the list in between. */
ORR_API uint8_t *orr_effects_reserve(OrrEffects *effects, size_t size);
ORR_API void orr_effects_commit_send(OrrEffects *effects, const OrrAddress *to, OrrLane lane,
                                     size_t size);
ORR_API void orr_effects_commit_reply(OrrEffects *effects, uint64_t client, size_t size,
                                      bool close);
/* Appends a reply with `more` set. */
ORR_API void orr_effects_commit_part(OrrEffects *effects, uint64_t client, size_t size);
/* Appends a CALL effect with the action ORR_CALL_SEND. */
ORR_API void orr_effects_commit_call(OrrEffects *effects, uint64_t call, size_t size);

ORR_END_DECLS

#endif
