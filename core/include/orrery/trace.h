/* trace.h - records of decisions, for people to read and for tests to check.
 *
 * Machines trace what they decide, not every action. A trace has separate fields, so tests can
 * compare them; orr_trace_format() makes a line of text from it.
 */
#ifndef ORRERY_TRACE_H
#define ORRERY_TRACE_H

#include <orrery/types.h>

ORR_BEGIN_DECLS

typedef enum OrrTraceKind {
    ORR_TRACE_BOOTED,           /* count: starts so far; value: incarnation */
    ORR_TRACE_RECOVERED,        /* count: records read; value: bytes lost in a power cut */
    ORR_TRACE_STATE_REFUSED,    /* a file is damaged; text: file, position and reason */
    ORR_TRACE_JOINED,           /* node: this node; other: id of the cluster */
    ORR_TRACE_MEMBER_ADDED,     /* other: the member */
    ORR_TRACE_MEMBER_MOVED,     /* other: the member; text: the new address */
    ORR_TRACE_MEMBER_FORGOTTEN, /* other: the member */
    /* other: the sender; text: the reason (foreign cluster, forgotten, ...) */
    ORR_TRACE_FRAME_REFUSED,
    ORR_TRACE_SUSPECTED, /* other: the peer; text: silent, process dead, slow */
    ORR_TRACE_TRUSTED,   /* other: the peer, which is no longer suspected */
    /* other: the peer; count: nodes that suspect it; value: majority needed */
    ORR_TRACE_FAILED,
    ORR_TRACE_RECOVERED_PEER, /* other: the peer, which has refuted its failure */
    ORR_TRACE_REFUTED,        /* node: this node; value: its new incarnation */
    /* shard, epoch: this replica asks for votes; value: its offset; count: replicas with newer
     * data */
    ORR_TRACE_STOOD,
    ORR_TRACE_NOT_STANDING, /* shard; text: the reason */
    ORR_TRACE_VOTED,        /* shard, epoch; other: the candidate that gets the vote */
    ORR_TRACE_VOTE_DENIED,  /* shard, epoch; other: the candidate; text: name of the reason */
    ORR_TRACE_ATTEMPT_EXPIRED, /* shard, epoch: there was no majority in time */
    ORR_TRACE_PROMOTED,        /* shard, epoch: this node becomes primary; value: its offset */
    ORR_TRACE_DEMOTED, /* shard, epoch; other: the new primary; value: offset of this node */
    /* shard, epoch; other: the node that claims the same epoch; text: whether this node
     * yields */
    ORR_TRACE_EPOCH_COLLISION,
    ORR_TRACE_FENCED,        /* shard, epoch: this primary stops serving; text: the reason */
    ORR_TRACE_SERVING,       /* shard, epoch: this primary serves again */
    ORR_TRACE_SLOTS_CLAIMED, /* shard; epoch: version; count: number of slots; text: ranges */
    /* shard: the new owner; epoch: version; count: number of slots; text: ranges */
    ORR_TRACE_SLOTS_LOST,
    /* text: ok or fail, with the reason; count: slots without an owner */
    ORR_TRACE_CLUSTER_STATE,
    /* other: the replica (traced by the primary); value: number of keys */
    ORR_TRACE_SYNC_FULL_BEGUN,
    ORR_TRACE_SYNC_FULL_DONE, /* other: the replica; value: bytes sent */
    /* other: the replica; value: the offset from which the stream continues */
    ORR_TRACE_SYNC_PARTIAL,
    /* other: the peer; text: the reason (busy, older data, itself, ...) */
    ORR_TRACE_SYNC_REFUSED,
    /* An acknowledged write was lost (ledger.h). text: key; epoch: version; value: wall clock
     * in ms. */
    ORR_TRACE_WRITE_DROPPED,
    /* shard, epoch; count: number of lost writes; value: 1 if the list may be incomplete */
    ORR_TRACE_LEDGER_CLOSED,
    ORR_TRACE_SLOW,      /* other: the peer, slow for a majority; value: latency in ns */
    ORR_TRACE_SLOW_OVER, /* other: the peer, which is no longer slow */
    /* value: difference in ms between the host's wall clock and the cluster clock, which did
     * not follow a jump */
    ORR_TRACE_CLOCK_HELD,
    ORR_TRACE_DISK_FAILED, /* text: what was not written */
    ORR_TRACE_ADMIN,       /* text: a command of an administrator that changed something */
    ORR_TRACE_NOTE,        /* text: any other message; value 1: it is a warning */
    /* text: address of the client and what it was not allowed to do */
    ORR_TRACE_CLIENT_REFUSED,
    /* shard, epoch: this primary serves without the data that the shard once had; value: the
     * offset that the data had reached */
    ORR_TRACE_EMPTIED,
    ORR_TRACE_KINDS,
} OrrTraceKind;

#define ORR_TRACE_TEXT_MAX 120u /* bytes of text; longer texts are cut and end in "..." */

typedef struct OrrTrace {
    OrrTraceKind kind;
    OrrId node;  /* the node that decided; set by the node */
    OrrId other; /* the node or object of the decision, or none */
    OrrId shard; /* or none */
    uint64_t epoch;
    uint64_t value;
    uint64_t count;
    uint16_t text_size;
    char text[ORR_TRACE_TEXT_MAX + 1]; /* bytes that are not printable ASCII are escaped */
} OrrTrace;

/* Creates a trace of this kind; all other fields are empty. */
ORR_API OrrTrace orr_trace(OrrTraceKind kind);
/* Sets the text, escaped and cut to ORR_TRACE_TEXT_MAX. */
ORR_API void orr_trace_set_text(OrrTrace *trace, OrrBytes text);
/* "suspected", "vote-denied", ...: lower case, and stable for use by programs. */
ORR_API const char *orr_trace_kind_name(OrrTraceKind kind);
/* Writes a name for an id: at most `size` - 1 characters and a NUL. If no function is given, 8
 * hex digits are used. */
typedef void (*OrrNameFunc)(const OrrId *id, char *text, size_t size, void *context);
/* Writes a trace as one line without a newline: at most `size` - 1 characters and a NUL.
 * Returns the length of the text. */
ORR_API size_t orr_trace_format(const OrrTrace *trace, OrrNameFunc name, void *context,
                                char *text, size_t size);

ORR_END_DECLS

#endif
