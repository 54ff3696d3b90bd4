/* loop_ring.c - the loop on io_uring: what streams read and send goes through one ring.
 *
 *     before_wait --> what all streams send --> wait --> what all streams received
 *                         (one call)        (one call)
 *
 * libuv stays for what is rare: timers, signals, threads, datagrams, and connections that begin
 * or whose other end is slow. The ring watches its epoll descriptor, and libuv has a turn when
 * that, or one of its timers, is due.
 *
 * Waking up costs as much as a request. So while many clients are active, the loop waits a
 * moment for several requests, and serves them in one turn.
 *
 * A stream has one standing request to receive, which the kernel answers again and again, each
 * time with a buffer of the pool that is returned as soon as the bytes were delivered. Requests
 * name a descriptor by its number: so they are written only by live_ring_flush(), which submits
 * them before anybody can close one. A stream is not freed before its request has ended.
 */
#include <errno.h>
#include <liburing.h>
#include <poll.h>

#include "loop_private.h"

#define ENTRIES 1024u           /* of the queue of requests: more are submitted in parts */
#define ANSWERS 8192u           /* of the queue of answers; beyond, the kernel keeps them */
#define BUFFERS 256u            /* at most; a power of two */
#define BUFFERS_FIRST 16u       /* as few as do, for each goes round through the cache */
#define BUFFER_SIZE (16u << 10) /* bytes */
#define BUFFER_STRIDE (BUFFER_SIZE + 2048u + 64u) /* beginnings share no lines of the cache */
#define TURN_MAX 64u /* answers in one turn: then those who were served get to know */
#define GROUP 0
#define PERIOD_MS 4u  /* in which the streams that receive are counted */
#define CROWD_MIN 16u /* with fewer of them, the loop wakes up for each request */
#define GATHER_MAX 16u
#define GATHER_NS (200 * ORR_NS_PER_US) /* the longest that a request waits for others */

/* What an answer is about stands in the low bits of its data, above them the stream. */
typedef enum About {
    ABOUT_NOTHING,
    ABOUT_RECEIVE,
    ABOUT_SEND,
    ABOUT_REST, /* libuv has something to do */
    ABOUT_HELD, /* its owner wants what was held; from ourselves, not from the kernel */
    ABOUT_MASK = 7,
} About;

typedef struct Answer {
    uint64_t data;
    int result;
    unsigned flags;
} Answer;

struct LiveRing {
    struct io_uring uring;
    struct io_uring_buf_ring *free_buffers;
    size_t free_buffers_size;
    char *buffers;
    unsigned buffer_count; /* of those that go round */
    bool few_buffers;      /* there was none for somebody */
    unsigned receiving;    /* standing requests */
    bool watching;         /* the ring looks at libuv's descriptor */
    bool rest_due;
    GArray *later;    /* of Answer: seen when those about sending were wanted */
    unsigned sending; /* requests */
    bool stopped;
    struct {
        uint64_t period;   /* the number of the present one */
        unsigned count;    /* streams that have received in it */
        unsigned previous; /* and in the one before */
    } crowd;
};

/* Requests */

static LiveStream *
stream_of(uint64_t data)
{
    return (LiveStream *)(uintptr_t)(data & ~(uint64_t)ABOUT_MASK);
}

static struct io_uring_sqe *
request(LiveRing *ring)
{
    struct io_uring_sqe *sqe = io_uring_get_sqe(&ring->uring);

    while (sqe == NULL) {
        (void)io_uring_submit(&ring->uring);
        sqe = io_uring_get_sqe(&ring->uring);
    }
    return sqe;
}

static void
set_about(struct io_uring_sqe *sqe, const void *stream, About about)
{
    io_uring_sqe_set_data64(sqe, (uint64_t)(uintptr_t)stream | about);
}

static int
descriptor(const LiveStream *stream)
{
    uv_os_fd_t fd = -1;

    (void)uv_fileno((const uv_handle_t *)&stream->uv, &fd);
    return fd;
}

static void
cancel_receive(LiveRing *ring, LiveStream *stream)
{
    struct io_uring_sqe *sqe = request(ring);

    io_uring_prep_cancel64(sqe, (uint64_t)(uintptr_t)stream | ABOUT_RECEIVE, 0);
    set_about(sqe, NULL, ABOUT_NOTHING);
    sqe->flags |= IOSQE_CQE_SKIP_SUCCESS;
    stream->ring.cancelled = true;
}

static void
begin_receive(LiveRing *ring, LiveStream *stream)
{
    struct io_uring_sqe *sqe = request(ring);

    io_uring_prep_recv_multishot(sqe, descriptor(stream), NULL, 0, 0);
    sqe->flags |= IOSQE_BUFFER_SELECT;
    sqe->buf_group = GROUP;
    set_about(sqe, stream, ABOUT_RECEIVE);
    stream->ring.receiving = true;
    stream->ring.cancelled = false;
    ring->receiving++;
}

static void
begin_send(LiveRing *ring, LiveStream *stream)
{
    struct io_uring_sqe *sqe = request(ring);

    io_uring_prep_send(sqe, descriptor(stream), stream->queue->data, stream->queue->len,
                       MSG_DONTWAIT | MSG_NOSIGNAL);
    set_about(sqe, stream, ABOUT_SEND);
    ring->sending++;
}

/* Everything that was requested begins; what can be done at once is done. */
static void
submit(LiveRing *ring)
{
    while (io_uring_sq_ready(&ring->uring) > 0) {
        int status = io_uring_submit(&ring->uring);

        if (status == -EBUSY || status == -EAGAIN) { /* it wants room for its answers */
            (void)io_uring_get_events(&ring->uring);
        } else {
            g_assert(status >= 0 || status == -EINTR);
        }
    }
}

/* Sending */

/* What became of what was sent; answers about other things wait for their turn. */
static void
take_sent(LiveRing *ring)
{
    struct io_uring_cqe *cqe;
    unsigned head;
    unsigned count = 0;

    io_uring_for_each_cqe(&ring->uring, head, cqe)
    {
        Answer answer = {io_uring_cqe_get_data64(cqe), cqe->res, cqe->flags};

        count++;
        if ((answer.data & ABOUT_MASK) == ABOUT_SEND) {
            stream_of(answer.data)->ring.sent = answer.result;
            ring->sending--;
        } else {
            g_array_append_val(ring->later, answer);
        }
    }
    io_uring_cq_advance(&ring->uring, count);
}

/* Told not to wait, the kernel has sent what it can. When more answers were due than the queue
 * holds, it keeps the rest, later ones too, until it is called with room in the queue. */
static void
wait_for_room(LiveRing *ring)
{
    struct io_uring_cqe *cqe;
    int status = io_uring_wait_cqe(&ring->uring, &cqe);

    g_assert(status == 0 || status == -EINTR || status == -EAGAIN || status == -EBUSY);
}

static void
plan_receive(LiveRing *ring, LiveStream *stream)
{
    bool wanted = stream->ring.reading && !stream->closing && !stream->ending;

    if (wanted && !stream->ring.receiving) {
        begin_receive(ring, stream);
    } else if (!wanted && stream->ring.receiving && !stream->ring.cancelled) {
        cancel_receive(ring, stream);
    }
}

void
live_ring_flush(LiveRing *ring, LiveStream *const *streams, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        LiveStream *stream = streams[i];

        plan_receive(ring, stream);
        stream->ring.sent = -EAGAIN; /* so far */
        if (live_stream_may_send(stream)) {
            begin_send(ring, stream);
        }
        if (i + 1 == count || io_uring_sq_space_left(&ring->uring) < 2) {
            submit(ring);
            take_sent(ring);
            while (ring->sending > 0) { /* answered, but behind those that were not recorded */
                wait_for_room(ring);
                take_sent(ring);
            }
        }
    }
}

/* Receiving */

static void
count_in_crowd(LiveRing *ring, LiveStream *stream)
{
    ring->crowd.count += stream->ring.period != ring->crowd.period;
    stream->ring.period = ring->crowd.period;
}

/* Bytes that came after the reader had enough wait in `held`: never more than the pool has. */
static void
deliver(LiveStream *stream, OrrBytes bytes)
{
    size_t done = 0;

    while (done < bytes.size && stream->ring.reading && !stream->closing && !stream->ending) {
        size_t size = MIN(bytes.size - done, stream->read_size);

        live_stream_take(stream, orr_bytes(bytes.data + done, size));
        done += size;
    }
    if (done < bytes.size && !stream->closing && !stream->ending) {
        if (stream->ring.held == NULL) {
            stream->ring.held = g_byte_array_new();
        }
        g_byte_array_append(stream->ring.held, bytes.data + done, (guint)(bytes.size - done));
    }
}

void
live_ring_leave(LiveRing *ring, LiveStream *stream)
{
    if (stream->ring.receiving && !stream->ring.cancelled) {
        cancel_receive(ring, stream);
    }
}

void
live_ring_read(LiveRing *ring, LiveStream *stream, bool read)
{
    Answer held = {(uint64_t)(uintptr_t)stream | ABOUT_HELD, 0, 0};

    if (stream->ring.reading == read) {
        return;
    }
    stream->ring.reading = read;
    live_stream_make_dirty(stream); /* the next flush asks the kernel */
    if (read && stream->ring.held != NULL && !stream->ring.resuming) {
        stream->ring.resuming = true;
        g_array_append_val(ring->later, held);
    }
}

static void
on_held(LiveStream *stream)
{
    GByteArray *held = stream->ring.held;

    stream->ring.resuming = false;
    if (stream->closing) {
        live_stream_bury(stream);
    } else if (stream->ring.reading) {
        stream->ring.held = NULL;
        deliver(stream, orr_bytes(held->data, held->len));
        g_byte_array_unref(held);
    }
}

static void
return_buffer(LiveRing *ring, unsigned index)
{
    io_uring_buf_ring_add(ring->free_buffers, ring->buffers + (size_t)index * BUFFER_STRIDE,
                          BUFFER_SIZE, (unsigned short)index, io_uring_buf_ring_mask(BUFFERS),
                          0);
    io_uring_buf_ring_advance(ring->free_buffers, 1);
}

static void
add_buffers(LiveRing *ring, unsigned count)
{
    for (; count > 0 && ring->buffer_count < BUFFERS; count--) {
        return_buffer(ring, ring->buffer_count++);
    }
}

static void
on_received(LiveRing *ring, LiveStream *stream, int result, unsigned flags)
{
    if ((flags & IORING_CQE_F_BUFFER) != 0) {
        unsigned index = flags >> IORING_CQE_BUFFER_SHIFT;
        OrrBytes bytes = orr_bytes(ring->buffers + (size_t)index * BUFFER_STRIDE,
                                   result > 0 ? (size_t)result : 0);

        count_in_crowd(ring, stream);
        if (stream->ring.held != NULL && !stream->closing) {
            g_byte_array_append(stream->ring.held, bytes.data, (guint)bytes.size);
        } else {
            deliver(stream, bytes);
        }
        return_buffer(ring, index);
    }
    if ((flags & IORING_CQE_F_MORE) != 0) {
        return;
    }
    ring->few_buffers = ring->few_buffers || result == -ENOBUFS;
    stream->ring.receiving = false;
    ring->receiving--;
    if (stream->closing) {
        live_stream_bury(stream);
    } else if (result > 0 || result == -ENOBUFS || result == -ECANCELED ||
               !stream->ring.reading || stream->ring.held != NULL) {
        live_stream_make_dirty(stream); /* it goes on, or ends, when its owner wants more */
    } else if (result == 0) {
        live_stream_end(stream); /* answers to its last bytes may still be on their way */
    } else {
        live_stream_break(stream, -result);
    }
}

/* Turns */

static void
take_answer(LiveRing *ring, const Answer *answer)
{
    switch ((About)(answer->data & ABOUT_MASK)) {
    case ABOUT_RECEIVE:
        on_received(ring, stream_of(answer->data), answer->result, answer->flags);
        break;
    case ABOUT_REST:
        ring->watching = false;
        ring->rest_due = true;
        break;
    case ABOUT_HELD:
        on_held(stream_of(answer->data));
        break;
    case ABOUT_SEND: /* live_ring_flush() takes them */
    case ABOUT_NOTHING:
    case ABOUT_MASK:
        break;
    }
}

static void
take_answers(LiveRing *ring)
{
    struct io_uring_cqe *cqe;

    guint count = ring->later->len; /* what is added meanwhile waits for the next turn */

    for (guint i = 0; i < count; i++) {
        Answer answer = g_array_index(ring->later, Answer, i);

        take_answer(ring, &answer);
    }
    if (count > 0) {
        g_array_remove_range(ring->later, 0, count);
    }
    for (unsigned i = 0; i < TURN_MAX && io_uring_peek_cqe(&ring->uring, &cqe) == 0; i++) {
        Answer answer = {io_uring_cqe_get_data64(cqe), cqe->res, cqe->flags};

        io_uring_cqe_seen(&ring->uring, cqe);
        take_answer(ring, &answer);
    }
}

/* Asked anew each time: so it tells of what was left undone, too. */
static void
watch_rest(LiveRing *ring, const uv_loop_t *uv)
{
    if (!ring->watching) {
        struct io_uring_sqe *sqe = request(ring);

        io_uring_prep_poll_add(sqe, uv_backend_fd(uv), POLLIN);
        set_about(sqe, NULL, ABOUT_REST);
        ring->watching = true;
    }
}

/* False: the time is over. */
static bool
wait_for_answers(LiveRing *ring, int timeout_ms)
{
    struct __kernel_timespec time = {timeout_ms / 1000, timeout_ms % 1000 * ORR_NS_PER_MS};
    struct io_uring_cqe *cqe;

    return io_uring_submit_and_wait_timeout(&ring->uring, &cqe, 1,
                                            timeout_ms < 0 ? NULL : &time, NULL) != -ETIME;
}

/* The number of answers that are worth a turn. Three quarters of the active clients can go on
 * while the loop waits for these. */
static unsigned
answers_to_gather(LiveRing *ring, uint64_t now_ms)
{
    uint64_t period = now_ms / PERIOD_MS;

    if (period != ring->crowd.period) {
        ring->crowd.previous = period == ring->crowd.period + 1 ? ring->crowd.count : 0;
        ring->crowd.period = period;
        ring->crowd.count = 0;
    }
    return ring->crowd.previous >= CROWD_MIN ? MIN(ring->crowd.previous / 4, GATHER_MAX) : 1;
}

/* False: none has come. */
static bool
gather_answers(LiveRing *ring, unsigned count)
{
    struct __kernel_timespec time = {0, GATHER_NS};
    struct io_uring_cqe *cqe;

    (void)io_uring_submit_and_wait_timeout(&ring->uring, &cqe, count, &time, NULL);
    return io_uring_cq_ready(&ring->uring) > 0;
}

/* Bytes that arrive meanwhile do not wake the thread. */
static void
hold(LiveLoop *loop)
{
    struct pollfd rest = {.fd = uv_backend_fd(&loop->uv), .events = POLLIN};

    if (io_uring_cq_ready(&loop->ring->uring) == 0) {
        (void)ppoll(&rest, 1, &(struct timespec){0, loop->hold_ns}, NULL);
    }
}

void
live_ring_run(LiveLoop *loop)
{
    LiveRing *ring = loop->ring;

    while (!ring->stopped) {
        unsigned wanted;
        int timeout_ms;

        live_loop_prepare(loop);
        watch_rest(ring, &loop->uv);
        uv_update_time(&loop->uv);
        timeout_ms = ring->stopped || ring->later->len > 0 ? 0 : uv_backend_timeout(&loop->uv);
        if (loop->hold_ns > 0 && timeout_ms != 0) {
            hold(loop);
            timeout_ms = 0;
        }
        loop->hold_ns = 0;
        wanted = answers_to_gather(ring, uv_now(&loop->uv));
        if (wanted == 1 || timeout_ms == 0 || !gather_answers(ring, wanted)) {
            ring->rest_due |= !wait_for_answers(ring, timeout_ms) || timeout_ms == 0;
        }
        take_answers(ring);
        if (ring->few_buffers) {
            add_buffers(ring, ring->buffer_count); /* once a turn: as many again */
            ring->few_buffers = false;
        }
        if (ring->rest_due) {
            ring->rest_due = false;
            (void)uv_run(&loop->uv, UV_RUN_NOWAIT);
        }
    }
    ring->stopped = false;
}

void
live_ring_stop(LiveRing *ring)
{
    ring->stopped = true;
}

/* Birth and death */

static int
open_pool(LiveRing *ring)
{
    struct io_uring_buf_reg pool = {.ring_entries = BUFFERS, .bgid = GROUP};
    void *room = NULL;

    ring->free_buffers_size = BUFFERS * sizeof(struct io_uring_buf);
    if (posix_memalign(&room, (size_t)sysconf(_SC_PAGESIZE), ring->free_buffers_size) != 0) {
        return -ENOMEM;
    }
    memset(room, 0, ring->free_buffers_size);
    ring->free_buffers = room;
    pool.ring_addr = (uint64_t)(uintptr_t)room;
    ring->buffers = g_malloc((size_t)BUFFERS * BUFFER_STRIDE);
    io_uring_buf_ring_init(ring->free_buffers);
    add_buffers(ring, BUFFERS_FIRST);
    return io_uring_register_buf_ring(&ring->uring, &pool, 0);
}

LiveRing *
live_ring_new(char **why)
{
    struct io_uring_params params = {.flags = IORING_SETUP_CQSIZE | IORING_SETUP_SUBMIT_ALL |
                                              IORING_SETUP_SINGLE_ISSUER |
                                              IORING_SETUP_DEFER_TASKRUN,
                                     .cq_entries = ANSWERS};
    LiveRing *ring = g_new0(LiveRing, 1);
    int status;

    ring->later = g_array_new(false, false, sizeof(Answer));
    status = io_uring_queue_init_params(ENTRIES, &ring->uring, &params);

    if (status < 0) {
        *why = g_strdup(g_strerror(-status));
        g_array_unref(ring->later);
        g_free(ring);
        return NULL;
    }
    status = open_pool(ring);
    if (status < 0) {
        *why = g_strdup(g_strerror(-status));
        live_ring_free(ring);
        return NULL;
    }
    (void)io_uring_register_ring_fd(
        &ring->uring); /* saves a look-up per call, where it is known */
    return ring;
}

/* Streams whose request has not ended yet are waited for. */
void
live_ring_free(LiveRing *ring)
{
    if (ring == NULL) {
        return;
    }
    while (ring->receiving > 0 || ring->later->len > 0) {
        (void)wait_for_answers(ring, 100);
        take_answers(ring);
    }
    io_uring_queue_exit(&ring->uring);
    g_array_unref(ring->later);
    free(ring->free_buffers);
    g_free(ring->buffers);
    g_free(ring);
}
