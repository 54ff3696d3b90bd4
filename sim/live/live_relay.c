/* The relay: a TCP proxy in front of each node, which applies the rules of the network.
 *
 *     n2, from 127.79.0.2 ---> 127.0.0.1:7000 (relay) ---> 127.79.0.1:7000 (n1)
 *
 * A node announces the relay's address and connects from an address of its own, so the relay
 * knows both ends of every connection: the cluster bus, replication, and the clients of the
 * scenario. Other clients, such as the user's program, share the place of the scenario's first
 * client. If it has none, they are outside of the network: only a host without power is silent
 * to them.
 *
 * A cut keeps the bytes of its direction back, as TCP does. They arrive when the cut ends. A
 * connection that begins during a cut of either direction reaches the node only if its client
 * still waits then. Departure from a real cut: the client's connect() succeeds.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "client.h"
#include "live_state.h"

#define NET_BYTE 79u /* the second byte of the endpoints' addresses */
#define OUTSIDE UINT32_MAX
#define EVENTS_MAX 64
#define READ_SIZE 65536u
#define HELD_MAX (1u << 20)      /* bytes of one direction; then the sender has to wait */
#define WINDOW_SIZE (256u << 10) /* bytes that pass while acknowledgements cannot return */
#define TICK_NS ORR_NS_PER_MS    /* A shorter delay is about that of the relay itself. */

typedef enum SourceKind {
    SOURCE_TIMER,
    SOURCE_LISTENER,
    SOURCE_END,
} SourceKind;

/* Bytes on their way. A chunk without bytes is the end of the stream. */
typedef struct Chunk {
    OrrTime due_ns;
    size_t size;
    size_t sent;
    char data[];
} Chunk;

typedef struct Pair Pair;

/* One socket of a connection, and the bytes that were read from it. */
typedef struct End {
    SourceKind kind;
    int fd; /* -1: the node has not been dialled yet */
    Pair *pair;
    SimEndpoint at;
    GQueue chunks;
    size_t held_size;
    size_t unacknowledged_size;
    bool readable;
    bool closing; /* the kernel has seen the end of its stream */
    bool ended;   /* the end of its stream is among the chunks, or has been passed on */
    bool unheard; /* the other socket takes no more bytes */
} End;

struct Pair {
    End ends[2]; /* the client's, the node's */
    uint16_t port;
    bool over;
};

typedef struct Listener {
    SourceKind kind;
    int fd;
    SimEndpoint from; /* of all its clients; OUTSIDE: their addresses say it */
    uint32_t host;
    uint16_t port;
} Listener;

struct SimRelay {
    SimWatch watch; /* its own epoll, so that it can work while the world stands still */
    SourceKind timer_source;
    int timer;
    OrrTime timer_ns;
    GPtrArray *listeners;
    GPtrArray *pairs;
    bool has_ended_pairs;
};

OrrAddress
sim_relay_address(SimEndpoint endpoint, const OrrAddress *ports)
{
    return orr_address_v4(127, NET_BYTE, (uint8_t)((endpoint + 1) >> 8),
                          (uint8_t)(endpoint + 1), ports->port, ports->bus_port);
}

static SimEndpoint
endpoint_of(const SimWorld *world, const struct sockaddr_in *name)
{
    uint32_t ip = ntohl(name->sin_addr.s_addr);
    SimEndpoint endpoint = (ip & UINT16_MAX) - 1;

    if ((ip >> 16 & UINT8_MAX) == NET_BYTE &&
        endpoint < sim_network_endpoint_count(world->network)) {
        return endpoint;
    }
    return sim_clients_count(world) > 0 ? sim_clients_endpoint_of(world, 0) : OUTSIDE;
}

static void
watch_fd(const SimRelay *self, int fd, SourceKind *source)
{
    struct epoll_event event = {.events = EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET,
                                .data = {.ptr = source}};

    if (epoll_ctl(self->watch.fd, EPOLL_CTL_ADD, fd, &event) != 0) {
        g_error("epoll: %s", g_strerror(errno));
    }
}

static void
close_fd(const SimRelay *self, int *fd)
{
    if (*fd >= 0) {
        /* a child between fork and exec has it, too: closing alone would not end its events */
        (void)epoll_ctl(self->watch.fd, EPOLL_CTL_DEL, *fd, NULL);
        (void)close(*fd);
        *fd = -1;
    }
}

/* A relay that lacks a socket would cause a fault that the scenario does not have. */
static void
give_up(const SimRelay *self, const char *what)
{
    SimWorld *world = self->watch.world;

    if (!world->broken) {
        sim_story_addf(world->story, SIM_LINE_FAILED, world->now_ns, "the relay cannot %s: %s",
                       what, g_strerror(errno));
    }
    world->broken = true;
    sim_world_stop(world);
}

/* ---- one connection */

static bool
is_cut(const SimRelay *self, const End *from, const End *to)
{
    SimWorld *world = self->watch.world;

    if (from->at == OUTSIDE || to->at == OUTSIDE) {
        return world->hosts[from->pair->ends[1].at].process == SIM_PROCESS_OFF;
    }
    return sim_network_is_cut(world->network, from->at, to->at);
}

static void
hold(const SimRelay *self, End *from, const End *to, const char *data, size_t size)
{
    SimWorld *world = self->watch.world;
    Chunk *chunk = g_malloc(sizeof *chunk + size);
    OrrTime now = sim_live_now(world);

    *chunk = (Chunk){.size = size};
    if (from->at != OUTSIDE && to->at != OUTSIDE) {
        OrrTime due = sim_network_stream_arrival(world->network, now, from->at, to->at, size);

        chunk->due_ns = due - now >= TICK_NS ? due : 0;
    }
    memcpy(chunk->data, data, size);
    g_queue_push_tail(&from->chunks, chunk);
    from->held_size += size;
}

static void
drop_chunks(End *end)
{
    g_queue_clear_full(&end->chunks, g_free);
    end->held_size = 0;
}

static void
receive(const SimRelay *self, End *from, const End *to)
{
    char buffer[READ_SIZE];

    while (from->readable && !from->ended && from->held_size < HELD_MAX) {
        ssize_t size = recv(from->fd, buffer, sizeof buffer, 0);

        if (size < 0 && errno == EAGAIN) {
            from->readable = false;
            return;
        }
        from->ended = size <= 0;
        from->readable = from->closing || size == (ssize_t)sizeof buffer;
        if (!from->unheard) {
            hold(self, from, to, buffer, (size_t)MAX(size, 0));
        }
    }
}

static void
wake_at(SimRelay *self, OrrTime due_ns)
{
    OrrTime at = (self->watch.world->live->start_ns + due_ns + TICK_NS - 1) / TICK_NS * TICK_NS;
    struct itimerspec time = {.it_value = {at / ORR_NS_PER_S, at % ORR_NS_PER_S}};

    if (at < self->timer_ns) {
        self->timer_ns = at;
        (void)timerfd_settime(self->timer, TFD_TIMER_ABSTIME, &time, NULL);
    }
}

/* False: the socket takes no more for now. */
static bool
send_chunk(End *from, const End *to, Chunk *chunk)
{
    ssize_t sent = 0;

    if (chunk->size == 0) {
        (void)shutdown(to->fd, SHUT_WR);
    } else {
        sent = send(to->fd, chunk->data + chunk->sent, chunk->size - chunk->sent, MSG_NOSIGNAL);
    }
    if (sent < 0 && errno != EAGAIN) {
        from->unheard = true;
        drop_chunks(from);
    }
    if (sent < 0) {
        return false;
    }
    chunk->sent += (size_t)sent;
    from->held_size -= (size_t)sent;
    from->unacknowledged_size += (size_t)sent;
    if (chunk->sent == chunk->size) {
        g_free(g_queue_pop_head(&from->chunks));
    }
    return true;
}

static void
pass_on(SimRelay *self, End *from, const End *to)
{
    Chunk *chunk = NULL;

    while ((chunk = g_queue_peek_head(&from->chunks)) != NULL && !is_cut(self, from, to)) {
        if (!is_cut(self, to, from)) {
            from->unacknowledged_size = 0;
        }
        if (chunk->due_ns != 0 && chunk->due_ns > sim_live_now(self->watch.world)) {
            wake_at(self, chunk->due_ns);
            return;
        }
        if (from->unacknowledged_size >= WINDOW_SIZE || !send_chunk(from, to, chunk)) {
            return;
        }
    }
}

static bool
is_drained(const End *end)
{
    return end->unheard || (end->ended && end->chunks.length == 0);
}

static void
end_pair(SimRelay *self, Pair *pair)
{
    for (unsigned i = 0; i < 2; i++) {
        close_fd(self, &pair->ends[i].fd);
        drop_chunks(&pair->ends[i]);
    }
    pair->over = true;
    self->has_ended_pairs = true;
}

/* False while a cut keeps the connection from the node, or if it has ended. */
static bool
reach_node(SimRelay *self, Pair *pair)
{
    End *client = &pair->ends[0];
    End *node = &pair->ends[1];

    if (node->fd >= 0) {
        return true;
    }
    if (is_cut(self, client, node) || is_cut(self, node, client)) {
        if (client->closing) {
            end_pair(self, pair);
        }
        return false;
    }
    node->fd =
        sim_live_dial(NULL, &self->watch.world->live->processes[node->at].bound, pair->port);
    if (node->fd < 0) {
        if (errno != ECONNREFUSED) {
            give_up(self, "connect");
        }
        end_pair(self, pair);
        return false;
    }
    watch_fd(self, node->fd, &node->kind);
    return true;
}

static void
pump(SimRelay *self, Pair *pair)
{
    if (pair->over || !reach_node(self, pair)) {
        return;
    }
    for (unsigned i = 0; i < 2; i++) {
        End *from = &pair->ends[i];
        const End *to = &pair->ends[1 - i];

        do {
            receive(self, from, to);
            pass_on(self, from, to);
        } while (from->readable && !from->ended && from->held_size < HELD_MAX);
    }
    if (is_drained(&pair->ends[0]) && is_drained(&pair->ends[1])) {
        end_pair(self, pair);
    }
}

void
sim_relay_retry(SimRelay *self)
{
    for (guint i = 0; i < self->pairs->len; i++) {
        pump(self, self->pairs->pdata[i]);
    }
}

void
sim_relay_discard(SimRelay *self, const SimHost *host)
{
    for (guint i = 0; i < self->pairs->len; i++) {
        Pair *pair = self->pairs->pdata[i];

        if (pair->ends[0].at == host->endpoint || pair->ends[1].at == host->endpoint) {
            end_pair(self, pair);
        }
    }
}

/* ---- listeners */

static void
accept_all(SimRelay *self, const Listener *listener)
{
    struct sockaddr_in name = {0};
    socklen_t size = sizeof name;
    int fd = -1;
    int yes = 1;

    while ((fd = accept4(listener->fd, (struct sockaddr *)&name, &size,
                         SOCK_CLOEXEC | SOCK_NONBLOCK)) >= 0) {
        Pair *pair = g_new0(Pair, 1);
        SimEndpoint from =
            listener->from != OUTSIDE ? listener->from : endpoint_of(self->watch.world, &name);

        (void)setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
        pair->port = listener->port;
        pair->ends[0] = (End){.kind = SOURCE_END, .fd = fd, .pair = pair, .at = from};
        pair->ends[1] = (End){.kind = SOURCE_END, .fd = -1, .pair = pair, .at = listener->host};
        g_ptr_array_add(self->pairs, pair);
        watch_fd(self, fd, &pair->ends[0].kind);
    }
    if (errno != EAGAIN && errno != ECONNABORTED) {
        give_up(self, "accept a connection");
    }
}

static void
listen_at(SimRelay *self, const OrrAddress *address, Listener wanted)
{
    Listener *listener = NULL;

    for (guint i = 0; i < self->listeners->len; i++) {
        listener = self->listeners->pdata[i];
        if (listener->port == wanted.port && listener->from == wanted.from) {
            return;
        }
    }
    wanted.kind = SOURCE_LISTENER;
    wanted.fd = sim_live_bind(address, wanted.port, SOCK_STREAM | SOCK_NONBLOCK, true);
    if (wanted.fd < 0 || listen(wanted.fd, SOMAXCONN) != 0) {
        give_up(self, "listen");
        close_fd(self, &wanted.fd);
        return;
    }
    listener = g_memdup2(&wanted, sizeof wanted);
    g_ptr_array_add(self->listeners, listener);
    watch_fd(self, listener->fd, &listener->kind);
}

void
sim_relay_open(SimRelay *self, const SimHost *host)
{
    Listener listener = {.from = OUTSIDE, .host = host->index, .port = host->address.port};

    listen_at(self, &host->address, listener);
    listener.port = host->address.bus_port;
    listen_at(self, &host->address, listener);
}

/* MIGRATE does not connect from the node's own address. So each source gets a listener for its
 * target, at the source's address and the target's port. */
OrrAddress
sim_live_route(const SimHost *source, const SimHost *target)
{
    SimRelay *self = source->world->live->relay;
    OrrAddress address = sim_relay_address(source->endpoint, &target->address);

    if (self == NULL || source == target) {
        return target->address;
    }
    listen_at(
        self, &address,
        (Listener){.from = source->endpoint, .host = target->index, .port = address.port});
    return address;
}

void
sim_relay_close(SimRelay *self, const SimHost *host)
{
    for (guint i = self->listeners->len; i-- > 0;) {
        Listener *listener = self->listeners->pdata[i];

        if (listener->host == host->index) {
            close_fd(self, &listener->fd);
            g_ptr_array_remove_index_fast(self->listeners, i);
        }
    }
}

/* ---- events */

static void
on_timer(SimRelay *self)
{
    self->timer_ns = ORR_NEVER;
    for (guint i = 0; i < self->pairs->len; i++) {
        Pair *pair = self->pairs->pdata[i];

        if (pair->ends[0].chunks.length + pair->ends[1].chunks.length > 0) {
            pump(self, pair);
        }
    }
}

static void
on_end(SimRelay *self, End *end, uint32_t events)
{
    end->closing |= (events & (EPOLLRDHUP | EPOLLHUP | EPOLLERR)) != 0;
    end->readable |= (events & EPOLLIN) != 0 || end->closing;
    pump(self, end->pair);
}

void
sim_relay_work(SimRelay *self, int wait_ms)
{
    struct epoll_event events[EVENTS_MAX];
    int count = epoll_wait(self->watch.fd, events, EVENTS_MAX, wait_ms);

    for (int i = 0; i < count; i++) {
        void *source = events[i].data.ptr;

        switch (*(const SourceKind *)source) {
        case SOURCE_TIMER:
            on_timer(self);
            break;
        case SOURCE_LISTENER:
            accept_all(self, source);
            break;
        case SOURCE_END:
            on_end(self, source, events[i].events);
            break;
        }
    }
    for (guint i = self->pairs->len; self->has_ended_pairs && i-- > 0;) {
        if (((const Pair *)self->pairs->pdata[i])->over) {
            g_ptr_array_remove_index_fast(self->pairs, i);
        }
    }
    self->has_ended_pairs = false;
}

static void
on_ready(SimWatch *watch, uint32_t events)
{
    (void)events;
    sim_relay_work((SimRelay *)(void *)watch, 0);
}

static void
release(SimWatch *watch)
{
    g_free(watch);
}

SimRelay *
sim_relay_new(SimWorld *world)
{
    SimRelay *self = g_new0(SimRelay, 1);
    struct rlimit files;

    /* The bus of 64 nodes alone takes 8,064 sockets here. */
    if (getrlimit(RLIMIT_NOFILE, &files) == 0) {
        files.rlim_cur = files.rlim_max;
        (void)setrlimit(RLIMIT_NOFILE, &files);
    }
    self->watch = (SimWatch){epoll_create1(EPOLL_CLOEXEC), on_ready, release, world};
    self->timer_source = SOURCE_TIMER;
    self->timer = timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
    self->timer_ns = ORR_NEVER;
    self->listeners = g_ptr_array_new_with_free_func(g_free);
    self->pairs = g_ptr_array_new_with_free_func(g_free);
    watch_fd(self, self->timer, &self->timer_source);
    sim_watch_begin(&self->watch, EPOLLIN);
    return self;
}

/* The listeners have been closed with their nodes. */
void
sim_relay_free(SimRelay *self)
{
    if (self == NULL) {
        return;
    }
    for (guint i = 0; i < self->pairs->len; i++) {
        end_pair(self, self->pairs->pdata[i]);
    }
    g_ptr_array_unref(self->pairs);
    g_ptr_array_unref(self->listeners);
    close_fd(self, &self->timer);
    sim_watch_end(&self->watch);
}
