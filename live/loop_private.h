/* loop_private.h - what the files of the loop share. Private to loop*.c. */
#ifndef LIVE_LOOP_PRIVATE_H
#define LIVE_LOOP_PRIVATE_H

#include <glib.h>
#include <netinet/in.h>
#include <uv.h>

#include "loop.h"
#include "tls.h"

#define LIVE_HANDSHAKES_MAX 512u /* of TLS, under way at once */
#define LIVE_HANDSHAKE_MS 10000u /* for one of them */

typedef struct LiveRing LiveRing;

struct LiveLoop {
    uv_loop_t uv;
    LiveRing *ring; /* NULL: libuv does it all */
    uv_prepare_t prepare;
    void (*before_wait)(void *user);
    void *before_wait_user;
    OrrTime hold_ns;  /* live_loop_hold() */
    GPtrArray *dirty; /* of LiveStream that have something to send; NULL: dropped meanwhile */
    GPtrArray *spare; /* the other of two lists: one is walked, one is filled */
    char *read_buffer;
    char *plain_buffer;         /* what TLS made of what was read */
    GQueue handshakes;          /* of LiveStream, in the order they began */
    LiveTimer *handshake_timer; /* NULL: there was none yet */
    OrrTime tls_told_ns;        /* when a failure between nodes was last logged; 0: never */
};

/* What a stream has to do with the ring. */
typedef struct LiveRinged {
    bool reading;     /* its owner wants bytes */
    bool receiving;   /* the kernel has a request of it */
    bool cancelled;   /* and was told to end it */
    int sent;         /* bytes that the last flush sent, or an error */
    GByteArray *held; /* came when its owner wanted none; NULL: nothing */
    uint64_t period;  /* the last one of loop_ring.c in which bytes came */
    bool resuming;    /* and is about to be given that */
} LiveRinged;

struct LiveStream {
    uv_tcp_t uv;
    uv_connect_t connect;
    uv_write_t write;
    LiveLoop *loop;
    LiveStreamHandlers handlers;
    void *user;
    GByteArray *queue;   /* to be sent */
    GByteArray *sending; /* lent to the kernel's turn; NULL: nothing is under way */
    unsigned read_size;
    int error;
    bool connecting;
    bool calling; /* we connected, or are about to */
    bool dirty;
    bool dropped; /* the owner wants to hear nothing more */
    bool ending;
    bool closing;
    bool closed; /* libuv is done with it */
    LiveRinged ring;
    LiveTlsSession *tls;     /* owned; NULL: bytes go as they are */
    OrrTime handshake_until; /* 0: done, or none */
    GList handshake_link;    /* in the loop's list until then */
};

/* It has something to send, or to end; or it wants to read, or no longer. */
void live_stream_make_dirty(LiveStream *stream);
/* It has something to send, and the way is free. */
bool live_stream_may_send(const LiveStream *stream);
/* Bytes that came. */
void live_stream_take(LiveStream *stream, OrrBytes bytes);
/* Tells its owner that it is closed, and frees it, unless the ring still needs it. */
void live_stream_bury(LiveStream *stream);

/* What is to be done before each wait. */
void live_loop_prepare(LiveLoop *loop);

/* loop_ring.c, or loop_ring_none.c where there is no liburing. */
/* NULL: *why, owned by the caller. */
LiveRing *live_ring_new(char **why);
void live_ring_free(LiveRing *ring);
void live_ring_run(LiveLoop *loop);
void live_ring_stop(LiveRing *ring);
/* Sends what they have, and begins or ends to receive, as they want. */
void live_ring_flush(LiveRing *ring, LiveStream *const *streams, size_t count);
/* Its owner wants bytes, or none. */
void live_ring_read(LiveRing *ring, LiveStream *stream, bool read);
/* Its descriptor is about to be closed. */
void live_ring_leave(LiveRing *ring, LiveStream *stream);

/* loop_secure.c: a stream that has a session. */
void live_secure_begin(LiveStream *stream);
void live_secure_read(LiveStream *stream, OrrBytes bytes);
void live_secure_write(LiveStream *stream, OrrBytes bytes);
void live_secure_end(LiveStream *stream);
/* These two for any stream. */
void live_secure_close(LiveStream *stream);
void live_secure_free(LiveStream *stream);

/* Sends what streams have queued. */
void live_streams_flush(LiveLoop *loop);

typedef union LiveSocketAddress {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
    struct sockaddr_storage storage;
} LiveSocketAddress;

/* ip of `address` with `port`. */
socklen_t live_socket_address(const OrrAddress *address, uint16_t port, LiveSocketAddress *out);
/* The ip, and its port as bus port. */
void live_address_of_socket(const LiveSocketAddress *socket, OrrAddress *address);

#endif
