#include "clients.h"

#include <errno.h>
#include <glib.h>

typedef struct Client {
    uint64_t id;
    LiveClients *clients;
    LiveStream *stream;
    size_t counted; /* of its waiting bytes, in clients->waiting */
    bool full;      /* it is to take replies first; it is in clients->partly */
    bool sending;   /* what it sent last filled a buffer: more is on its way */
    bool watched;   /* it is in clients->watched */
    bool ended;     /* it was told that nothing more comes */
    LiveClientClass class;
    int64_t push_surplus; /* Since its queue was empty, pushes had this many bytes more than
                             replies. */
    OrrTime soft_since;   /* over the soft limit of its class; 0: it is not */
    OrrTime going_since;  /* it is to close the connection, or we do; 0: it is not */
} Client;

/* One port, on all addresses of `bind`. */
typedef struct Port {
    uint16_t number; /* 0: none */
    size_t count;
    LiveListener *listeners[1 + LIVE_MORE_BINDS_MAX];
} Port;

struct LiveClients {
    Port plain;
    Port secure;
    LiveTls *tls; /* for clients of `secure` */
    LiveOutputLimit limits[LIVE_CLASSES];
    size_t waiting_max;   /* bytes of all; 0: no limit */
    size_t uncounted_max; /* bytes that may wait for a client before any limit applies */
    LiveTimer *check_timer;
    GPtrArray *watched; /* of Client: those over a soft limit, and those that are to go */
    LiveClientsHandlers handlers;
    void *user;
    GHashTable *by_id;
    uint64_t last_id;
    size_t waiting;    /* bytes of all */
    GPtrArray *partly; /* of Client: those whose answers are not complete */
};

static void
count_waiting(Client *client)
{
    size_t now = live_stream_pending(client->stream);

    client->clients->waiting += now - client->counted;
    client->counted = now;
}

/* Looks at a client each second. */
static void
watch(Client *client)
{
    LiveClients *clients = client->clients;

    if (!client->watched) {
        client->watched = true;
        g_ptr_array_add(clients->watched, client);
        if (clients->watched->len == 1) {
            live_timer_set(clients->check_timer, live_loop_mono_ns() + LIVE_CLIENT_CHECK);
        }
    }
}

/* Limits */

static void
note_soft(Client *client)
{
    const LiveOutputLimit *limit = &client->clients->limits[client->class];

    if (limit->soft == 0 || client->counted <= limit->soft) {
        client->soft_since = 0;
    } else if (client->soft_since == 0) {
        client->soft_since = live_loop_mono_ns();
        watch(client);
    }
}

static void
cut_off(Client *client, const char *limit)
{
    OrrAddress remote;
    OrrAddress local;
    char ip[ORR_ADDRESS_TEXT_SIZE];

    live_stream_names(client->stream, &remote, &local);
    orr_address_format_ip(&remote, ip);
    live_log(LIVE_LOG_WARNING,
             "client %s port %u is closed: it has not taken %zu bytes of replies (%s)", ip,
             remote.port, client->counted, limit);
    client->clients->waiting -= client->counted;
    client->counted = 0;
    client->going_since = live_loop_mono_ns();
    live_stream_break(client->stream, ENOBUFS);
}

static void
keep_larger(gpointer key, gpointer value, gpointer user)
{
    Client *client = value;
    Client **largest = user;

    (void)key;
    *largest = client->counted > (*largest)->counted ? client : *largest;
}

/* True: too much waits for it, and it is being closed. */
static bool
is_cut_off(Client *client)
{
    const LiveClients *clients = client->clients;
    const LiveOutputLimit *limit = &clients->limits[client->class];

    note_soft(client);
    if (limit->hard > 0 && client->counted > limit->hard) {
        cut_off(client, "client-output-buffer-limit");
        return true;
    }
    while (clients->waiting_max > 0 && clients->waiting > clients->waiting_max &&
           client->counted > LIVE_CLIENT_PAUSE) {
        Client *largest = client;

        g_hash_table_foreach(clients->by_id, keep_larger, &largest);
        cut_off(largest, "maxmemory-clients");
    }
    return client->going_since != 0;
}

/* A client is of the class `pubsub` while most of what waits for it was pushed. */
static void
write_to(Client *client, OrrBytes bytes, bool is_push)
{
    int64_t pending = (int64_t)live_stream_pending(client->stream);
    int64_t before = CLAMP(client->push_surplus, -pending, pending);

    client->push_surplus = before + (is_push ? (int64_t)bytes.size : -(int64_t)bytes.size);
    client->class = client->push_surplus > 0 ? LIVE_CLASS_PUBSUB : LIVE_CLASS_NORMAL;
    live_stream_write(client->stream, bytes);
    if (client->counted > 0 ||
        live_stream_pending(client->stream) > client->clients->uncounted_max) {
        count_waiting(client);
    }
}

/* Once it has all replies it sees their end, and closes the connection itself. */
static void
end_replies(Client *client)
{
    if (client->going_since != 0 && !client->ended &&
        live_stream_pending(client->stream) == 0) {
        client->ended = true;
        live_stream_shut(client->stream);
    }
}

/* A client that may still be sending is to go. What it sends is read and dropped: if it were
 * left unread, closing the connection would throw away the replies that the client has not
 * read. */
static void
let_go(Client *client)
{
    if (!client->full && !client->sending) {
        live_stream_end(client->stream);
    } else {
        client->going_since = live_loop_mono_ns();
        watch(client);
        end_replies(client);
    }
}

/* True: there is no more to be seen. */
static bool
check_client(Client *client, OrrTime now_ns)
{
    const LiveOutputLimit *limit = &client->clients->limits[client->class];

    count_waiting(client);
    note_soft(client);
    end_replies(client);
    if (client->soft_since != 0 && now_ns - client->soft_since >= limit->soft_ns) {
        cut_off(client, "client-output-buffer-limit");
        return true;
    }
    if (client->going_since != 0 && now_ns - client->going_since >= LIVE_CLIENT_GOES) {
        live_stream_break(client->stream, ETIMEDOUT);
        return true;
    }
    return client->soft_since == 0 && client->going_since == 0;
}

static void
on_check(void *user)
{
    LiveClients *clients = user;
    OrrTime now_ns = live_loop_mono_ns();

    for (guint i = clients->watched->len; i-- > 0;) {
        Client *client = g_ptr_array_index(clients->watched, i);

        if (check_client(client, now_ns)) {
            client->watched = false;
            (void)g_ptr_array_remove_index_fast(clients->watched, i);
        }
    }
    if (clients->watched->len > 0) {
        live_timer_set(clients->check_timer, now_ns + LIVE_CLIENT_CHECK);
    }
}

/* Connections */

static void
on_bytes(void *user, OrrBytes bytes)
{
    Client *client = user;
    LiveClients *clients = client->clients;

    if (client->going_since != 0) {
        return;
    }
    client->sending = bytes.size >= LIVE_CLIENT_READ;
    clients->handlers.request(clients->user, client->id, bytes, client->full);
}

static void
on_sent(void *user)
{
    Client *client = user;

    count_waiting(client);
    note_soft(client);
    end_replies(client);
}

static void
set_full(Client *client)
{
    if (!client->full) {
        client->full = true;
        g_ptr_array_add(client->clients->partly, client);
    }
}

static void
forget(Client *client)
{
    client->clients->waiting -= client->counted;
    if (client->watched) {
        (void)g_ptr_array_remove_fast(client->clients->watched, client);
    }
    if (client->full) {
        (void)g_ptr_array_remove(client->clients->partly, client);
    }
    (void)g_hash_table_remove(client->clients->by_id, &client->id);
}

static void
on_closed(void *user, int error)
{
    Client *client = user;
    LiveClients *clients = client->clients;
    uint64_t id = client->id;

    (void)error;
    forget(client);
    clients->handlers.down(clients->user, id);
}

static void
on_closed_unheard(void *user, int error)
{
    (void)user;
    (void)error;
}

static const LiveStreamHandlers HANDLERS = {NULL, on_bytes, on_sent, on_closed};

static void
ignore_bytes(void *user, OrrBytes bytes)
{
    (void)user;
    (void)bytes;
}

/* One too many: it is told, and goes. */
static void
turn_away(LiveStream *stream)
{
    static const LiveStreamHandlers handlers = {NULL, ignore_bytes, NULL, on_closed_unheard};

    live_stream_start(stream, &handlers, NULL);
    live_stream_write(stream, orr_bytes_of_string("-ERR max number of clients reached\r\n"));
    live_stream_end(stream);
}

static void
accept_stream(LiveClients *clients, LiveStream *stream, bool secure)
{
    uint64_t id = ++clients->last_id;
    OrrAddress remote;
    OrrAddress local;
    Client *client;

    live_stream_names(stream, &remote, &local);
    if (clients->handlers.up(clients->user, id, &remote, &local, secure) != ORR_OK) {
        turn_away(stream);
        return;
    }
    client = g_new0(Client, 1);
    client->id = id;
    client->clients = clients;
    client->stream = stream;
    g_hash_table_insert(clients->by_id, &client->id, client);
    live_stream_set_read_size(stream, LIVE_CLIENT_READ);
    live_stream_start(stream, &HANDLERS, client);
}

static void
on_accepted(void *user, LiveStream *stream)
{
    accept_stream(user, stream, false);
}

static void
on_accepted_tls(void *user, LiveStream *stream)
{
    LiveClients *clients = user;

    live_stream_secure(stream, live_tls_session_new(clients->tls, LIVE_TLS_OF_CLIENT));
    accept_stream(clients, stream, true);
}

void
live_clients_reply(LiveClients *clients, uint64_t id, OrrBytes bytes, bool close, bool more)
{
    Client *client = g_hash_table_lookup(clients->by_id, &id);

    if (client == NULL || client->going_since != 0) {
        return;
    }
    if (bytes.size > 0) {
        write_to(client, bytes, false);
    }
    if (is_cut_off(client)) {
        return;
    }
    if (close) {
        let_go(client);
    } else if (more || client->counted > LIVE_CLIENT_PAUSE) {
        set_full(client);
    }
}

bool
live_clients_resume(LiveClients *clients)
{
    guint count = clients->partly->len; /* those that are added meanwhile come later */
    bool any = false;

    for (guint i = 0; i < count && clients->partly->len > 0; i++) {
        Client *client = g_ptr_array_steal_index(clients->partly, 0);

        if (live_stream_pending(client->stream) >= LIVE_CLIENT_PAUSE / 4) {
            g_ptr_array_add(clients->partly, client);
            continue;
        }
        any = true;
        client->full = false;
        clients->handlers.request(clients->user, client->id, ORR_BYTES_EMPTY, false);
    }
    return any;
}

void
live_clients_push(LiveClients *clients, uint64_t id, OrrBytes bytes)
{
    Client *client = g_hash_table_lookup(clients->by_id, &id);

    if (client == NULL || client->going_since != 0) {
        return;
    }
    write_to(client, bytes, true);
    (void)is_cut_off(client);
}

size_t
live_clients_unread_size(void *clients, uint64_t id)
{
    const Client *client = g_hash_table_lookup(((LiveClients *)clients)->by_id, &id);

    return client == NULL ? 0 : live_stream_pending(client->stream);
}

bool
live_clients_is_local(const LiveClients *clients, uint64_t id)
{
    static const uint8_t v4[13] = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, 127};
    static const uint8_t v6[16] = {[15] = 1};
    const Client *client = g_hash_table_lookup(clients->by_id, &id);
    OrrAddress remote;
    OrrAddress local;

    if (client == NULL) {
        return false;
    }
    live_stream_names(client->stream, &remote, &local);
    return memcmp(remote.ip, v4, sizeof v4) == 0 || memcmp(remote.ip, v6, sizeof v6) == 0;
}

void
live_clients_change(LiveClients *clients, const LiveOptions *options, LiveTls *tls)
{
    clients->tls = tls;
    clients->waiting_max = options->node.settings.inputs_max;
    memcpy(clients->limits, options->output, sizeof clients->limits);
    clients->uncounted_max = LIVE_CLIENT_PAUSE;
    for (size_t i = 0; i < LIVE_CLASSES; i++) {
        const LiveOutputLimit *limit = &clients->limits[i];

        clients->uncounted_max =
            MIN(clients->uncounted_max, limit->hard > 0 ? limit->hard : SIZE_MAX);
        clients->uncounted_max =
            MIN(clients->uncounted_max, limit->soft > 0 ? limit->soft : SIZE_MAX);
    }
    for (size_t i = 0; i < clients->plain.count; i++) {
        live_listener_keepalive(clients->plain.listeners[i], options->keepalive_s);
    }
    for (size_t i = 0; i < clients->secure.count; i++) {
        live_listener_keepalive(clients->secure.listeners[i], options->keepalive_s);
    }
}

static void
close_port(Port *port)
{
    while (port->count > 0) {
        live_listener_close(port->listeners[--port->count]);
    }
}

/* NULL, or why not, owned by the caller. */
static char *
open_port(LiveClients *clients, LiveLoop *loop, const LiveOptions *options, bool secure,
          Port *port)
{
    for (size_t i = 0; port->number != 0 && i <= options->more_bind_count; i++) {
        LiveBind bind = i == 0 ? (LiveBind){options->bind, false} : options->more_binds[i - 1];
        g_autofree char *why = NULL;
        LiveListener *listener =
            live_listen(loop, &bind.address, port->number, options->backlog,
                        secure ? on_accepted_tls : on_accepted, clients, &why);

        if (listener != NULL) {
            port->listeners[port->count++] = listener;
        } else if (bind.optional) {
            live_log(LIVE_LOG_NOTICE, "%s", why);
        } else {
            return g_steal_pointer(&why);
        }
    }
    return NULL;
}

static void
replace_port(Port *port, const Port *next)
{
    if (port->number != next->number) {
        close_port(port);
        *port = *next;
    }
}

char *
live_clients_listen(LiveClients *clients, LiveLoop *loop, const LiveOptions *options)
{
    Port plain = {.number = options->bind.port};
    Port secure = {.number = options->tls.port};
    char *why = NULL;

    if (secure.number != 0 && clients->tls == NULL) {
        return g_strdup("this node was started without TLS; a first tls-port takes a restart");
    }
    if (plain.number != clients->plain.number) {
        why = open_port(clients, loop, options, false, &plain);
    }
    if (why == NULL && secure.number != clients->secure.number) {
        why = open_port(clients, loop, options, true, &secure);
    }
    if (why != NULL) {
        close_port(&plain);
        close_port(&secure);
        return why;
    }
    replace_port(&clients->plain, &plain);
    replace_port(&clients->secure, &secure);
    return NULL;
}

LiveClients *
live_clients_new(LiveLoop *loop, const LiveOptions *options, LiveTls *tls,
                 const LiveClientsHandlers *handlers, void *user, char **why)
{
    LiveClients *clients = g_new0(LiveClients, 1);

    clients->handlers = *handlers;
    clients->user = user;
    clients->by_id = g_hash_table_new_full(g_int64_hash, g_int64_equal, NULL, g_free);
    clients->partly = g_ptr_array_new();
    clients->watched = g_ptr_array_new();
    clients->check_timer = live_timer_new(loop, on_check, clients);
    clients->tls = tls;
    *why = live_clients_listen(clients, loop, options);
    if (*why != NULL) {
        live_clients_free(clients);
        return NULL;
    }
    live_clients_change(clients, options, tls);
    return clients;
}

void
live_clients_stop(LiveClients *clients)
{
    close_port(&clients->plain);
    close_port(&clients->secure);
}

static gboolean
has_unsent(gpointer key, gpointer value, gpointer user)
{
    const Client *client = value;

    (void)key;
    (void)user;
    return client->class != LIVE_CLASS_PUBSUB && live_stream_has_unsent(client->stream);
}

bool
live_clients_have_unsent(const LiveClients *clients)
{
    return g_hash_table_find(clients->by_id, has_unsent, NULL) != NULL;
}

static void
break_answered(gpointer key, gpointer value, gpointer user)
{
    Client *client = value;

    (void)key;
    (void)user;
    if (live_stream_pending(client->stream) > 0) {
        live_stream_break(client->stream, EIO);
    }
}

void
live_clients_break_answered(LiveClients *clients)
{
    g_hash_table_foreach(clients->by_id, break_answered, NULL);
}

static void
drop_client(gpointer key, gpointer value, gpointer user)
{
    (void)key;
    (void)user;
    live_stream_drop(((Client *)value)->stream);
}

void
live_clients_free(LiveClients *clients)
{
    if (clients != NULL) {
        live_clients_stop(clients);
        g_hash_table_foreach(clients->by_id, drop_client, NULL);
        g_hash_table_unref(clients->by_id);
        g_ptr_array_unref(clients->partly);
        g_ptr_array_unref(clients->watched);
        live_timer_set(clients->check_timer, ORR_NEVER);
        g_free(clients);
    }
}
