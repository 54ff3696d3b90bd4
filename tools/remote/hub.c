#include "hub.h"

#include <string.h>

typedef struct Lane {
    SimLink *link;   /* or NULL */
    GQueue askers;   /* of SimHubAsker, in the order of their questions */
    gint64 since_us; /* the present answer is awaited since then */
} Lane;

typedef struct Node {
    char *host;
    char *name;
    uint16_t port;
    bool password_accepted;
    Lane lanes[SIM_HUB_LANES];
} Node;

struct SimHub {
    const SimAccess *access;
    GPtrArray *nodes; /* of Node */
    size_t due;
};

static Node *
node_at(const SimHub *self, uint32_t index)
{
    return g_ptr_array_index(self->nodes, index);
}

static void
node_free(gpointer data)
{
    Node *node = data;

    for (uint32_t i = 0; i < SIM_HUB_LANES; i++) {
        sim_link_free(node->lanes[i].link);
        g_queue_clear_full(&node->lanes[i].askers, g_free);
    }
    g_free(node->host);
    g_free(node->name);
    g_free(node);
}

SimHub *
sim_hub_new(const SimAccess *access)
{
    SimHub *self = g_new0(SimHub, 1);

    self->access = access;
    self->nodes = g_ptr_array_new_with_free_func(node_free);
    return self;
}

void
sim_hub_free(SimHub *hub)
{
    if (hub != NULL) {
        g_ptr_array_unref(hub->nodes);
        g_free(hub);
    }
}

uint32_t
sim_hub_add(SimHub *hub, const char *host, uint16_t port)
{
    Node *node = g_new0(Node, 1);

    node->host = g_strdup(host);
    node->port = port;
    node->name = g_strdup_printf("%s:%u", host, port);
    for (uint32_t i = 0; i < SIM_HUB_LANES; i++) {
        g_queue_init(&node->lanes[i].askers);
    }
    g_ptr_array_add(hub->nodes, node);
    return hub->nodes->len - 1;
}

const char *
sim_hub_name(const SimHub *hub, uint32_t node)
{
    return node_at(hub, node)->name;
}

const char *
sim_hub_host(const SimHub *hub, uint32_t node)
{
    return node_at(hub, node)->host;
}

uint16_t
sim_hub_port(const SimHub *hub, uint32_t node)
{
    return node_at(hub, node)->port;
}

const SimAccess *
sim_hub_access(const SimHub *hub)
{
    return hub->access;
}

bool
sim_hub_password_accepted(const SimHub *hub, uint32_t node)
{
    return node_at(hub, node)->password_accepted;
}

void
sim_hub_hang_up(SimHub *hub, uint32_t lane)
{
    for (uint32_t i = 0; i < hub->nodes->len; i++) {
        Lane *on = &node_at(hub, i)->lanes[lane];

        if (on->askers.length == 0) {
            g_clear_pointer(&on->link, sim_link_free);
        }
    }
}

void
sim_hub_ask(SimHub *hub, uint32_t node, uint32_t lane, SimHubAsker asker, const OrrBytes *words,
            size_t count)
{
    Node *to = node_at(hub, node);
    Lane *on = &to->lanes[lane];

    if (on->link == NULL) {
        on->link = sim_link_new(hub->access, to->host, to->port);
    }
    if (on->askers.length == 0) {
        on->since_us = g_get_monotonic_time();
    }
    sim_link_send(on->link, words, count);
    g_queue_push_tail(&on->askers, g_memdup2(&asker, sizeof asker));
    hub->due++;
}

void
sim_hub_say(SimHub *hub, uint32_t node, uint32_t lane, SimHubAsker asker, ...)
{
    g_autoptr(GArray) words = g_array_new(FALSE, FALSE, sizeof(OrrBytes));
    va_list texts;

    va_start(texts, asker);
    for (const char *text = va_arg(texts, const char *); text != NULL;
         text = va_arg(texts, const char *)) {
        OrrBytes word = orr_bytes_of_string(text);

        g_array_append_val(words, word);
    }
    va_end(texts);
    sim_hub_ask(hub, node, lane, asker, (const OrrBytes *)(const void *)words->data,
                words->len);
}

void
sim_hub_flush(SimHub *hub, uint32_t node, uint32_t lane)
{
    sim_link_flush(node_at(hub, node)->lanes[lane].link);
}

void
sim_hub_forget(SimHub *hub, const void *context)
{
    for (uint32_t i = 0; i < hub->nodes->len; i++) {
        for (uint32_t lane = 0; lane < SIM_HUB_LANES; lane++) {
            for (GList *at = node_at(hub, i)->lanes[lane].askers.head; at != NULL;
                 at = at->next) {
                SimHubAsker *asker = at->data;

                if (asker->context == context) {
                    asker->func = NULL;
                }
            }
        }
    }
}

size_t
sim_hub_due(const SimHub *hub)
{
    return hub->due;
}

static void
pass_on(SimHub *self, SimHubAsker *asker, const SimAnswer *answer, const char *failure)
{
    self->due--;
    if (asker->func != NULL) {
        asker->func(asker->context, asker->tag, answer, failure);
    }
    g_free(asker);
}

/* The functions may ask again, which opens another link. */
static void
fail(SimHub *self, Lane *lane)
{
    g_autoptr(SimLink) link = g_steal_pointer(&lane->link);
    GQueue askers = lane->askers;

    g_queue_init(&lane->askers);
    for (SimHubAsker *asker = g_queue_pop_head(&askers); asker != NULL;
         asker = g_queue_pop_head(&askers)) {
        pass_on(self, asker, NULL, sim_link_error(link));
    }
}

static void
take_answers(SimHub *self, Node *node, Lane *lane)
{
    while (lane->link != NULL && lane->askers.length > 0) {
        g_autoptr(SimAnswer) answer = sim_link_take(lane->link);

        if (answer == NULL) {
            break;
        }
        node->password_accepted = sim_link_password_accepted(lane->link);
        lane->since_us = g_get_monotonic_time();
        pass_on(self, g_queue_pop_head(&lane->askers), answer, NULL);
    }
    if (lane->link == NULL || lane->askers.length == 0) {
        return;
    }
    if (sim_link_error(lane->link) == NULL &&
        (g_get_monotonic_time() - lane->since_us) * ORR_NS_PER_US > self->access->timeout_ns) {
        sim_link_close(lane->link, "no answer");
    }
    if (sim_link_error(lane->link) != NULL) {
        fail(self, lane);
    }
}

void
sim_hub_wait(SimHub *hub, int64_t wait_ns)
{
    g_autoptr(GPtrArray) links = g_ptr_array_new();

    for (uint32_t i = 0; i < hub->nodes->len; i++) {
        for (uint32_t lane = 0; lane < SIM_HUB_LANES; lane++) {
            const Lane *on = &node_at(hub, i)->lanes[lane];

            if (on->link != NULL && on->askers.length > 0) {
                g_ptr_array_add(links, on->link);
                wait_ns = sim_link_error(on->link) != NULL ? 0 : wait_ns;
            }
        }
    }
    sim_links_wait((SimLink *const *)links->pdata, links->len, wait_ns);
    for (uint32_t i = 0; i < hub->nodes->len; i++) {
        for (uint32_t lane = 0; lane < SIM_HUB_LANES; lane++) {
            take_answers(hub, node_at(hub, i), &node_at(hub, i)->lanes[lane]);
        }
    }
}

void
sim_hub_finish(SimHub *hub)
{
    while (hub->due > 0) {
        sim_hub_wait(hub, ORR_NS_PER_S / 10);
    }
}
