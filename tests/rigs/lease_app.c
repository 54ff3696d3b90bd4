/* A small program of orrery/app.h for the tests of both hosts. A majority grants one node a
 * lease. Clients send the lines `add`, `get`, `tell WORDS`, `flood`, `stop` and `fail`.
 *
 * The option `bug` brings a mistake in: see fail() and the uses of has_bug().
 */
#include <orrery/app.h>
#include <orrery/rng.h>

#include <stdio.h>
#include <stdlib.h>

#define LEASE_NS ORR_NS_PER_S
#define FLOOD_SIZE (1u << 20)

typedef struct Message {
    int64_t is_grant;
    int64_t candidate;
    int64_t asked_ns; /* on the candidate's clock */
    int64_t voter;
} Message;

typedef struct Node {
    const OrrAppConfig *config;
    OrrRng rng;
    OrrTime ask_ns;
    OrrTime asked_ns;
    uint64_t voters;
    OrrTime leads_until_ns;
    int64_t granted_to;
    OrrTime granted_until_ns;
    int64_t count; /* The log has one byte for each `add`. */
    int64_t clients;
    int64_t flooded;
    char word[64];
    bool is_leaving;
} Node;

/* A host abandons the instances of a program that has crashed. This list keeps them reachable,
 * so that the leak checker reports only the leaks of the host. */
static Node *volatile abandoned[256];
static size_t abandoned_count;

static bool
has_bug(const Node *self, const char *name)
{
    return strcmp(orr_app_option(self->config, "bug", ""), name) == 0;
}

/* A datagram has its message twice, so that the receiver sees damage. */
static void
send_message(const Node *self, size_t to, Message message, OrrEffects *out)
{
    Message both[2] = {message, message};

    orr_effects_send(out, &self->config->nodes[to], ORR_LANE_CONTROL,
                     orr_bytes(both, sizeof both));
}

static void
on_datagram(Node *self, OrrTime now_ns, OrrBytes frame, OrrEffects *out)
{
    Message both[2];

    if (frame.size != sizeof both ||
        memcmp(frame.data, frame.data + sizeof *both, sizeof *both) != 0) {
        return;
    }
    memcpy(both, frame.data, sizeof both);
    if (both->is_grant && both->asked_ns == self->asked_ns) {
        self->voters |= UINT64_C(1) << both->voter;
        if ((size_t)__builtin_popcountll(self->voters) > self->config->node_count / 2) {
            self->leads_until_ns = self->asked_ns + LEASE_NS * 9 / 10;
        }
    } else if (!both->is_grant &&
               (both->candidate == self->granted_to || now_ns >= self->granted_until_ns)) {
        self->granted_to = both->candidate;
        self->granted_until_ns = now_ns + LEASE_NS;
        send_message(
            self, (size_t)both->candidate,
            (Message){1, both->candidate, both->asked_ns, (int64_t)self->config->index}, out);
    }
}

static void
on_time(Node *self, OrrTime now_ns, OrrEffects *out)
{
    bool leads = now_ns < self->leads_until_ns;
    /* Nodes take turns, or each might grant the lease to itself again and again. */
    OrrTime turn_ns = self->granted_until_ns + (OrrTime)self->config->index * LEASE_NS / 3;

    if (self->is_leaving) {
        orr_app_note(out, "has said goodbye");
        orr_effects_host(out, ORR_HOST_SHUTDOWN, 0);
    } else if (leads || now_ns >= turn_ns) {
        self->asked_ns = now_ns;
        self->voters = 0;
        for (size_t i = 0; i < self->config->node_count; i++) {
            send_message(self, i, (Message){0, (int64_t)self->config->index, now_ns, 0}, out);
        }
    }
    self->ask_ns = now_ns + orr_rng_between(&self->rng, LEASE_NS / 10, LEASE_NS / 4);
}

static void
tell_others(const Node *self, OrrBytes frame, OrrEffects *out)
{
    for (size_t i = 0; i < self->config->node_count; i++) {
        if (i != self->config->index) {
            orr_effects_send(out, &self->config->nodes[i], ORR_LANE_DATA, frame);
        }
    }
}

static void
fail(Node *self, OrrEffects *out)
{
    static int shared; /* by all instances, which is the mistake */
    static const uint8_t large[ORR_CONTROL_FRAME_MAX + 1];

    if (has_bug(self, "crash")) {
        __builtin_trap();
    } else if (has_bug(self, "abort")) {
        abort();
    } else if (has_bug(self, "exit")) {
        exit(0);
    } else if (has_bug(self, "global")) {
        orr_app_note(out, "%d", shared++);
    } else if (has_bug(self, "pointer")) {
        self->count = (int64_t)(uintptr_t)self;
    } else if (has_bug(self, "late")) {
        self->ask_ns += shared++;
    } else if (has_bug(self, "large")) {
        orr_effects_send(out, self->config->nodes, ORR_LANE_CONTROL,
                         orr_bytes(large, sizeof large));
    }
    for (volatile bool hangs = has_bug(self, "hang"); hangs;) {
        continue;
    }
}

static void
reply(uint64_t client, int64_t number, OrrEffects *out)
{
    char text[32];

    (void)snprintf(text, sizeof text, "%lld\n", (long long)number);
    orr_effects_reply(out, client, orr_bytes_of_string(text), false);
}

static void
on_request(Node *self, uint64_t client, OrrBytes line, OrrEffects *out)
{
    static const uint8_t flood[FLOOD_SIZE];
    char text[sizeof self->word] = "";

    memcpy(text, line.data, line.size < sizeof text ? line.size : sizeof text - 1);
    text[strcspn(text, "\n")] = '\0';
    if (strcmp(text, "add") == 0) {
        orr_effects_store(out, client, ORR_FILE_LOG, 1, ORR_STORE_APPEND,
                          !has_bug(self, "unsynced"), orr_bytes_of_string("+"));
        return;
    }
    if (strncmp(text, "tell ", 5) == 0) {
        memcpy(self->word, text + 5, sizeof text - 5);
        tell_others(self, orr_bytes_of_string(self->word), out);
    } else if (strcmp(text, "flood") == 0) {
        tell_others(self, orr_bytes(flood, sizeof flood), out);
    } else if (strcmp(text, "stop") == 0) {
        orr_effects_host(out, ORR_HOST_SHUTDOWN, 0);
    } else if (strcmp(text, "fail") == 0) {
        fail(self, out);
    }
    reply(client, has_bug(self, "pointer") ? 0 : self->count, out);
}

static OrrStatus
step(void *instance, OrrNow now, const OrrEvent *event, OrrEffects *out)
{
    Node *self = instance;

    if (event->type == ORR_EVENT_BOOT) {
        self->count = event->boot.file_count > 0 ? (int64_t)event->boot.files->content.size : 0;
        self->granted_to = -1; /* It may have granted a lease before it died. */
        self->granted_until_ns = now.mono_ns + LEASE_NS;
        self->ask_ns = self->config->index < self->config->node_count ? now.mono_ns : ORR_NEVER;
        return self->count > 0 && has_bug(self, "refuse") ? ORR_MALFORMED : ORR_OK;
    }
    if (event->type == ORR_EVENT_TIME && !has_bug(self, "spin")) {
        on_time(self, now.mono_ns, out);
    } else if (event->type == ORR_EVENT_RECEIVED && event->received.lane == ORR_LANE_CONTROL) {
        on_datagram(self, now.mono_ns, event->received.frame, out);
    } else if (event->type == ORR_EVENT_RECEIVED && event->received.frame.size == FLOOD_SIZE) {
        self->flooded++;
    } else if (event->type == ORR_EVENT_RECEIVED) {
        (void)snprintf(self->word, sizeof self->word, "%.*s", (int)event->received.frame.size,
                       (const char *)event->received.frame.data);
    } else if (event->type == ORR_EVENT_REQUEST && event->request.bytes.size > 0) {
        on_request(self, event->request.client, event->request.bytes, out);
    } else if (event->type == ORR_EVENT_STORED && event->stored.op != 0) {
        self->count += event->stored.status == ORR_OK;
        reply(event->stored.op, self->count, out);
    } else if (event->type == ORR_EVENT_LINK) {
        self->clients += event->link.state == ORR_LINK_CLIENT_UP;
        self->clients -= event->link.state == ORR_LINK_CLIENT_DOWN;
    } else if (event->type == ORR_EVENT_LEAVE) {
        self->is_leaving = true;
        self->ask_ns = has_bug(self, "linger") ? ORR_NEVER : now.mono_ns + LEASE_NS / 4;
        return ORR_AGAIN;
    }
    return ORR_OK;
}

static void *
create(const OrrAppConfig *config)
{
    if (strcmp(orr_app_option(config, "bug", ""), "create") == 0) {
        return NULL;
    }
    if (strcmp(orr_app_option(config, "bug", ""), "reason") == 0) {
        return orr_app_refuse(config, "the bug\tis unwelcome");
    }
    Node *self = calloc(1, sizeof *self);

    if (self != NULL) {
        self->config = config;
        self->rng = orr_rng_new(config->seed);
        if (has_bug(self, "crash") || has_bug(self, "abort") || has_bug(self, "exit") ||
            has_bug(self, "hang") || has_bug(self, "destroy")) {
            abandoned[abandoned_count++ % 256] = self;
        }
    }
    return self;
}

static void
destroy(void *instance)
{
    if (has_bug(instance, "destroy")) {
        abort();
    }
    free(instance);
}

static OrrTime
deadline(const void *instance)
{
    return ((const Node *)instance)->ask_ns;
}

static void
observe(const void *instance, OrrNow now, OrrObservations *out)
{
    const Node *self = instance;

    orr_observe(out, "leader",
                has_bug(self, "naive") ? self->leads_until_ns != 0
                                       : now.mono_ns < self->leads_until_ns);
    orr_observe(out, has_bug(self, "name") ? "a count" : "count", self->count);
    orr_observe(out, has_bug(self, "twice") ? "count" : "clients", self->clients);
    orr_observe(out, "first", self->config->first_start);
    orr_observe(out, "flooded", self->flooded);
    orr_observe_text(out, "word", self->word);
}

ORR_APP(create, destroy, step, deadline, observe);
