/* event.h - the input of a state machine.
 *
 *     host ---- event ----> orr_<x>_step() ---- effects ----> host
 *
 * The host delivers one event at a time, together with the time at which it happened (OrrNow).
 * It performs all effects of a step, in order, before it delivers the next event. When
 * orr_<x>_deadline() is reached, it delivers a TIME event. A late or missing TIME event delays
 * the machine, but never makes its decisions unsafe.
 */
#ifndef ORRERY_EVENT_H
#define ORRERY_EVENT_H

#include <orrery/types.h>

ORR_BEGIN_DECLS

typedef enum OrrEventType {
    ORR_EVENT_BOOT,     /* the first event, exactly once: the files on disk */
    ORR_EVENT_RECEIVED, /* a frame from another node */
    ORR_EVENT_TIME,     /* the deadline is reached */
    ORR_EVENT_REQUEST,  /* bytes from a client, or its readiness for more replies */
    ORR_EVENT_STORED,   /* the result of a STORE effect */
    ORR_EVENT_LINK,     /* a connection to a node or client was made or lost */
    ORR_EVENT_ANSWER,   /* the host's reply to an ASK effect */
    ORR_EVENT_LEAVE,    /* the host is going to stop this node */
    ORR_EVENT_SETTINGS, /* new settings */
    ORR_EVENT_SEEDS,    /* new addresses to contact while the node knows no others */
    ORR_EVENT_CALL,     /* news of an outgoing connection (ORR_EFFECT_CALL) */
    ORR_EVENT_MEASURED, /* optional, about once a second: how long clients had to wait */
} OrrEventType;

/* Two channels between nodes, so that bulk data does not delay control messages. A CONTROL
 * frame fits into one datagram and may be lost, duplicated or reordered. DATA frames arrive in
 * order as long as their connection exists. */
typedef enum OrrLane {
    ORR_LANE_CONTROL,
    ORR_LANE_DATA,
} OrrLane;

/* Bytes, with the authentication tag. With UDP and IPv4 headers, such a frame fits the MTU of
 * WireGuard (1,420 bytes) and VXLAN (1,450 bytes) without fragmentation. */
#define ORR_CONTROL_FRAME_MAX 1392u
#define ORR_DATA_FRAME_MAX (4u << 20) /* bytes */

typedef enum OrrLinkState {
    ORR_LINK_UP,   /* the data connection to a node is established */
    ORR_LINK_DOWN, /* it was lost: reset, closed or timed out */
    /* The host of the node answers, but refuses the connection: the process there is not
     * running. */
    ORR_LINK_REFUSED,
    ORR_LINK_CLIENT_UP,   /* a client connected */
    ORR_LINK_CLIENT_DOWN, /* a client disconnected; its id is never used again */
} OrrLinkState;

typedef enum OrrCallState {
    ORR_CALL_UP,    /* the server accepted the connection */
    ORR_CALL_HEARD, /* the server sent bytes */
    ORR_CALL_ROOM,  /* the last SEND is written: the node may send more */
    /* The connection failed or was closed. No more events follow for it. */
    ORR_CALL_DOWN,
} OrrCallState;

/* The files of a node. Each kind has numbered generations, from 1 on. A node writes a new
 * generation and removes the old one when the new one is stored, so a host never has to rename
 * files. */
typedef enum OrrFileKind {
    ORR_FILE_STATE, /* id, epochs, votes: small and always synced */
    /* Other members and slots as this node knew them. They help after a restart; no decision
     * depends on their durability. */
    ORR_FILE_CONFIG,
    ORR_FILE_LOG,      /* write records, appended */
    ORR_FILE_SNAPSHOT, /* all data at one moment, as records */
    ORR_FILE_RAFT,     /* the log of the cluster map; only with ORR_COORDINATION_RAFT */
} OrrFileKind;
#define ORR_FILE_KINDS 5u

typedef struct OrrFile {
    OrrFileKind kind;
    uint32_t generation;
    OrrBytes content;
} OrrFile;

typedef struct OrrEvent {
    OrrEventType type;
    union {
        struct {
            const OrrFile *files; /* in any order */
            size_t file_count;
            /* If true, the host wants to do other work while the node reads its files. The
             * step returns ORR_AGAIN as long as there is more to read. The host then sends
             * TIME events, and keeps the bytes of the files valid until a step returns ORR_OK
             * or ORR_MALFORMED. */
            bool in_steps;
        } boot;
        struct {
            /* as the host's network sees it; the frame contains the sender's id */
            OrrAddress from;
            OrrLane lane;
            OrrBytes frame;
        } received;
        struct {
            uint64_t client; /* chosen by the host; never used again while the node runs */
            /* The next part of the client's stream, of any length. Empty: the client can take
             * more replies (OrrEffect.reply.more). */
            OrrBytes bytes;
            /* The client is not reading its replies. The node keeps these requests until the
             * host reports that the client can take more. */
            bool full;
        } request;
        struct {
            uint64_t op;
            OrrStatus status; /* ORR_OK: stored as requested; ORR_IO: not stored */
        } stored;
        struct {
            OrrLinkState state;
            /* UP, DOWN, REFUSED: the node; CLIENT_UP: the client's ip and port */
            OrrAddress peer;
            OrrAddress local; /* CLIENT_UP: the local ip and port of the connection */
            uint64_t client;  /* CLIENT_UP, CLIENT_DOWN */
            /* CLIENT_UP: the client uses TLS. Redirections then name the TLS ports of other
             * nodes. */
            bool secure;
        } link;
        struct {
            uint64_t client;
            OrrBytes bytes; /* one reply, in the protocol version that ASK named */
        } answer;
        const struct OrrSettings *settings; /* SETTINGS: the complete new settings; copied */
        struct {
            const OrrAddress *addresses; /* replaces the previous list; copied */
            size_t count;
        } seeds;
        struct {
            /* The number from the CALL effect. Events for a connection that the node has
             * closed are ignored. */
            uint64_t number;
            OrrCallState state;
            OrrBytes bytes; /* HEARD: the next part of the server's stream, of any length */
        } call;
        /* Since the previous such event. The pace of rebalancing follows these values. */
        struct {
            OrrTime p99_ns;    /* of the requests that the node answered; 0: there were none */
            uint32_t load_ppm; /* the part of the time in which the node was busy */
        } measured;
    };
} OrrEvent;

ORR_END_DECLS

#endif
