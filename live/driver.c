#include "driver.h"

#include <glib.h>

#define LAST_FRAMES_NS (20 * ORR_NS_PER_MS)
#define LAST_REPLIES_NS (2 * ORR_NS_PER_S)

/* The timer is moved only when it would come too late, as the simulator's deadline is. */
static void
plan_deadline(LiveDriver *self)
{
    OrrTime at = self->machine->deadline(self->user);

    if (at < self->deadline_ns) {
        self->deadline_ns = at;
        live_timer_set(self->timer, at);
    }
}

/* Effects, in order, before anything else happens: the contract of effects.h. */
static void
perform(LiveDriver *self, const OrrEffects *effects)
{
    size_t count = orr_effects_count(effects);

    for (size_t i = 0; i < count; i++) {
        const OrrEffect *effect = orr_effects_at(effects, i);

        switch (effect->type) {
        case ORR_EFFECT_SEND:
            if (effect->send.lane == ORR_LANE_CONTROL) {
                live_files_write(self->files); /* datagrams leave at once */
            }
            live_link_send(self->link, &effect->send.to, effect->send.lane, effect->send.frame);
            break;
        case ORR_EFFECT_STORE:
            live_files_store(self->files, effect);
            break;
        case ORR_EFFECT_REPLY:
            if (effect->reply.pushed) {
                live_clients_push(self->clients, effect->reply.client, effect->reply.bytes);
            } else {
                live_clients_reply(self->clients, effect->reply.client, effect->reply.bytes,
                                   effect->reply.close, effect->reply.more);
            }
            break;
        case ORR_EFFECT_CALL:
            live_calls_perform(self->calls, effect);
            break;
        case ORR_EFFECT_ASK:
        case ORR_EFFECT_TRACE:
        case ORR_EFFECT_HOST:
            self->machine->perform(self->user, effect);
            break;
        }
    }
}

OrrStatus
live_driver_deliver(LiveDriver *self, const OrrEvent *event)
{
    OrrNow now = live_loop_now();
    OrrStatus status;

    if (self->is_stopping ? event->type != ORR_EVENT_STORED
                          : self->replies_until_ns != 0 && event->type == ORR_EVENT_REQUEST) {
        return ORR_REFUSED;
    }
    g_assert(!self->stepping); /* whatever is performed answers later, never from inside */
    self->stepping = true;
    orr_effects_clear(self->effects);
    status = self->machine->step(self->user, now, event, self->effects);
    perform(self, self->effects);
    self->stepping = false;
    plan_deadline(self);
    self->machine->stepped(self->user, event, status, now.mono_ns);
    return status;
}

void
live_driver_flush(LiveDriver *self)
{
    if (live_clients_resume(self->clients)) {
        live_timer_set(self->again, live_loop_now().mono_ns);
    }
    live_files_flush(self->files);
}

void
live_driver_stop(LiveDriver *self, bool owes_replies)
{
    OrrTime now_ns = live_loop_now().mono_ns;

    if (self->replies_until_ns == 0) {
        self->replies_until_ns = now_ns + LAST_REPLIES_NS;
    }
    bool is_late = now_ns >= self->replies_until_ns;

    self->is_stopping |= !owes_replies || is_late;
    live_files_flush(self->files);
    if (self->is_stopping && live_files_idle(self->files)) {
        if (is_late || !live_clients_have_unsent(self->clients)) {
            live_loop_stop(self->loop);
            return;
        }
        /* A slow client must not delay the failover. The last frames get some time to leave. */
        if (now_ns >= self->replies_until_ns - LAST_REPLIES_NS + LAST_FRAMES_NS) {
            live_link_close(self->link);
        }
    }
    live_timer_set(self->again, now_ns + ORR_NS_PER_MS);
}

/* Events */

static void
on_received(void *user, const OrrAddress *from, OrrLane lane, OrrBytes frame)
{
    OrrEvent event = {.type = ORR_EVENT_RECEIVED};

    event.received.from = *from;
    event.received.lane = lane;
    event.received.frame = frame;
    (void)live_driver_deliver(user, &event);
}

static void
on_link(void *user, OrrLinkState state, const OrrAddress *peer)
{
    OrrEvent event = {.type = ORR_EVENT_LINK};

    event.link.state = state;
    event.link.peer = *peer;
    (void)live_driver_deliver(user, &event);
}

static OrrStatus
on_client_up(void *user, uint64_t client, const OrrAddress *remote, const OrrAddress *local,
             bool secure)
{
    OrrEvent event = {.type = ORR_EVENT_LINK};

    event.link.state = ORR_LINK_CLIENT_UP;
    event.link.peer = *remote;
    event.link.local = *local;
    event.link.secure = secure;
    event.link.client = client;
    return live_driver_deliver(user, &event);
}

static void
on_client_down(void *user, uint64_t client)
{
    OrrEvent event = {.type = ORR_EVENT_LINK};

    event.link.state = ORR_LINK_CLIENT_DOWN;
    event.link.client = client;
    (void)live_driver_deliver(user, &event);
}

static void
on_request(void *user, uint64_t client, OrrBytes bytes, bool full)
{
    OrrEvent event = {.type = ORR_EVENT_REQUEST};

    event.request.client = client;
    event.request.bytes = bytes;
    event.request.full = full;
    (void)live_driver_deliver(user, &event);
}

static void
on_call(void *user, const OrrEvent *event)
{
    (void)live_driver_deliver(user, event);
}

static void
on_stored(void *user, uint64_t op, OrrStatus status)
{
    OrrEvent event = {.type = ORR_EVENT_STORED};

    event.stored.op = op;
    event.stored.status = status;
    (void)live_driver_deliver(user, &event);
}

static void
on_deadline(void *user)
{
    LiveDriver *self = user;

    self->deadline_ns = ORR_NEVER;
    if (self->machine->deadline(self->user) > live_loop_now().mono_ns) {
        plan_deadline(self); /* it was put off meanwhile */
        return;
    }
    (void)live_driver_deliver(self, &(OrrEvent){.type = ORR_EVENT_TIME});
}

/* live_driver_flush() does the work. */
static void
on_again(void *user)
{
    (void)user;
}

/* Birth and death */

void
live_driver_init(LiveDriver *self, LiveLoop *loop, const LiveMachine *machine, void *user)
{
    *self = (LiveDriver){
        .machine = machine,
        .user = user,
        .loop = loop,
        .effects = orr_effects_new(),
        .deadline_ns = ORR_NEVER,
    };
    self->timer = live_timer_new(loop, on_deadline, self);
    self->again = live_timer_new(loop, on_again, self);
}

bool
live_driver_open(LiveDriver *self, const LiveOptions *options, LiveTls *tls, char **why)
{
    static const LiveLinkHandlers link_handlers = {on_received, on_link};
    static const LiveClientsHandlers client_handlers = {on_client_up, on_request,
                                                        on_client_down};

    self->files = live_files_new(self->loop, options->directory, on_stored, self, why);
    if (self->files == NULL) {
        return false;
    }
    self->link = live_link_new(self->loop, &options->node.address, &options->bind,
                               &link_handlers, self, why);
    if (self->link == NULL) {
        return false;
    }
    self->calls = live_calls_new(self->loop, on_call, self);
    if (options->tls.cluster) {
        live_link_set_tls(self->link, tls);
        live_calls_set_tls(self->calls, tls);
    }
    self->clients = live_clients_new(self->loop, options, tls, &client_handlers, self, why);
    return self->clients != NULL;
}

void
live_driver_clear(LiveDriver *self)
{
    live_clients_free(self->clients);
    live_calls_free(self->calls);
    live_link_free(self->link);
    live_files_free(self->files);
    orr_effects_free(self->effects);
}
