#include "calls.h"

#include <glib.h>
#include <netdb.h>
#include <sys/socket.h>

#define TIMEOUT_MS 86400000u /* the node loses patience earlier */

typedef struct Call {
    LiveCalls *calls;
    uint64_t number;
    uint16_t port;
    char *host;         /* that is still to be looked up; or NULL */
    LiveStream *stream; /* NULL: not yet */
    bool sending;       /* the node waits for room */
    bool sent;          /* and there is some */
} Call;

/* What another thread finds out. */
typedef struct Search {
    LiveCalls *calls;
    uint64_t number;
    char *host;
    OrrAddress address;
    bool found;
} Search;

struct LiveCalls {
    LiveLoop *loop;
    LiveTls *tls;
    void (*event)(void *user, const OrrEvent *event);
    void *user;
    GPtrArray *list;   /* of Call, in order */
    LiveTimer *timer;  /* tells of room */
    Search *searching; /* or NULL */
};

static Call *
find(const LiveCalls *calls, uint64_t number)
{
    for (guint i = 0; i < calls->list->len; i++) {
        Call *call = g_ptr_array_index(calls->list, i);

        if (call->number == number) {
            return call;
        }
    }
    return NULL;
}

static void
free_call(gpointer data)
{
    Call *call = data;

    if (call->stream != NULL) {
        live_stream_drop(call->stream);
    }
    g_free(call->host);
    g_free(call);
}

static void
tell(const Call *call, OrrCallState state, OrrBytes bytes)
{
    OrrEvent event = {.type = ORR_EVENT_CALL,
                      .call = {.number = call->number, .state = state, .bytes = bytes}};

    call->calls->event(call->calls->user, &event);
}

static void
end(Call *call)
{
    LiveCalls *calls = call->calls;
    Call last = *call;

    (void)g_ptr_array_remove(calls->list, call);
    tell(&last, ORR_CALL_DOWN, ORR_BYTES_EMPTY);
}

/* Streams */

static void
on_connected(void *user)
{
    tell(user, ORR_CALL_UP, ORR_BYTES_EMPTY);
}

static void
on_bytes(void *user, OrrBytes bytes)
{
    tell(user, ORR_CALL_HEARD, bytes);
}

/* This is while the loop sends what there is; more can be written when it is done. */
static void
on_sent(void *user)
{
    Call *call = user;

    if (call->sending && live_stream_pending(call->stream) == 0) {
        call->sending = false;
        call->sent = true;
        live_timer_set(call->calls->timer, live_loop_mono_ns());
    }
}

static void
on_closed(void *user, int error)
{
    Call *call = user;

    (void)error;
    call->stream = NULL;
    end(call);
}

static void
on_room(void *user)
{
    const LiveCalls *calls = user;

    for (guint i = 0; i < calls->list->len; i++) {
        Call *call = g_ptr_array_index(calls->list, i);

        if (call->sent) {
            call->sent = false;
            tell(call, ORR_CALL_ROOM, ORR_BYTES_EMPTY);
            i = UINT_MAX; /* others may have come and gone */
        }
    }
}

static void
connect_to(Call *call, const OrrAddress *address)
{
    static const LiveStreamHandlers handlers = {on_connected, on_bytes, on_sent, on_closed};
    const LiveCalls *calls = call->calls;

    call->stream = live_stream_connect(calls->loop, NULL, address, call->port, TIMEOUT_MS,
                                       &handlers, call);
    if (calls->tls != NULL) {
        live_stream_secure(call->stream, live_tls_session_new(calls->tls, LIVE_TLS_TO_PEER));
    }
}

/* Names */

static void
look_up(void *user)
{
    Search *search = user;
    const struct addrinfo wanted = {.ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM};
    struct addrinfo *list = NULL;
    char text[ORR_ADDRESS_TEXT_SIZE];

    if (getaddrinfo(search->host, NULL, &wanted, &list) != 0) {
        return;
    }
    for (const struct addrinfo *i = list; i != NULL && !search->found; i = i->ai_next) {
        search->found =
            getnameinfo(i->ai_addr, i->ai_addrlen, text, sizeof text, NULL, 0,
                        NI_NUMERICHOST) == 0 &&
            orr_address_parse_ip(orr_bytes_of_string(text), &search->address) == ORR_OK;
    }
    freeaddrinfo(list);
}

static void on_looked_up(void *user);

static void
look_up_next(LiveCalls *calls)
{
    for (guint i = 0; i < calls->list->len && calls->searching == NULL; i++) {
        Call *call = g_ptr_array_index(calls->list, i);

        if (call->host != NULL) {
            calls->searching = g_new0(Search, 1);
            calls->searching->calls = calls;
            calls->searching->number = call->number;
            calls->searching->host = g_steal_pointer(&call->host);
            live_loop_work(calls->loop, look_up, on_looked_up, calls->searching);
        }
    }
}

static void
on_looked_up(void *user)
{
    Search *search = user;
    LiveCalls *calls = search->calls;
    Call *call = calls == NULL ? NULL : find(calls, search->number);

    if (calls != NULL) {
        calls->searching = NULL;
        look_up_next(calls);
    }
    if (call != NULL && search->found) {
        connect_to(call, &search->address);
    } else if (call != NULL) {
        end(call);
    }
    g_free(search->host);
    g_free(search);
}

/* What the node wants */

static void
open_call(LiveCalls *calls, const OrrEffect *effect)
{
    OrrBytes host = effect->call.bytes;
    Call *call = g_new0(Call, 1);
    OrrAddress address;

    call->calls = calls;
    call->number = effect->call.number;
    call->port = effect->call.port;
    g_ptr_array_add(calls->list, call);
    if (orr_address_parse_ip(host, &address) == ORR_OK) {
        connect_to(call, &address);
    } else {
        call->host = g_strndup((const char *)host.data, host.size);
        look_up_next(calls);
    }
}

void
live_calls_perform(LiveCalls *calls, const OrrEffect *effect)
{
    Call *call = find(calls, effect->call.number);

    switch (effect->call.action) {
    case ORR_CALL_OPEN:
        open_call(calls, effect);
        break;
    case ORR_CALL_SEND:
        if (call != NULL) {
            call->sending = true;
            live_stream_write(call->stream, effect->call.bytes);
        }
        break;
    case ORR_CALL_CLOSE:
        if (call != NULL) {
            (void)g_ptr_array_remove(calls->list, call);
        }
        break;
    }
}

/* Birth and death */

LiveCalls *
live_calls_new(LiveLoop *loop, void (*event)(void *user, const OrrEvent *event), void *user)
{
    LiveCalls *calls = g_new0(LiveCalls, 1);

    calls->loop = loop;
    calls->event = event;
    calls->user = user;
    calls->list = g_ptr_array_new_with_free_func(free_call);
    calls->timer = live_timer_new(loop, on_room, calls);
    return calls;
}

void
live_calls_set_tls(LiveCalls *calls, LiveTls *tls)
{
    calls->tls = tls;
}

void
live_calls_free(LiveCalls *calls)
{
    if (calls != NULL) {
        if (calls->searching != NULL) {
            calls->searching->calls = NULL; /* it ends when it ends */
        }
        live_timer_set(calls->timer, ORR_NEVER);
        g_ptr_array_unref(calls->list);
        g_free(calls);
    }
}
