/* router_state.h - what a router is made of; private to core/routing.
 *
 *     submit -> Group of Requests --dispatch--> Node: outside -> queue -> flight --> DONE
 *                   ^                             |
 *                   +---- heap of pauses <--------+ refused, lost
 *
 * Lists are GQueues of links inside of their members, so nothing is allocated to move between
 * them. Those ordered by time need no sorting: what ends each wait is a constant after its
 * start, except for pauses, which have a heap.
 */
#ifndef ORR_ROUTING_ROUTER_STATE_H
#define ORR_ROUTING_ROUTER_STATE_H

#include <orrery/resp.h>
#include <orrery/rng.h>
#include <orrery/router.h>
#include <orrery/slots.h>

#include <glib.h>

#define NO_SLOT UINT16_MAX
#define NO_NODE UINT16_MAX
/* Of one group; then it pauses, for nodes may point at one another. */
#define REDIRECTS_AT_ONCE 3u

typedef struct Buffer {
    uint8_t *data;
    size_t size;
    size_t room;
} Buffer;

typedef struct Node Node;
typedef struct Group Group;

typedef enum RequestState {
    REQUEST_FREE,
    REQUEST_UNSENT,   /* not sent, or to be sent again */
    REQUEST_SENT,     /* in flight, its group waits for it */
    REQUEST_REFUSED,  /* waits for the rest of its group, to be tried again with it */
    REQUEST_GHOST,    /* in flight, and nobody waits any more */
    REQUEST_TOPOLOGY, /* the router's own CLUSTER SLOTS */
} RequestState;

typedef struct Request {
    RequestState state;
    uint64_t id;
    Group *group;
    Node *node;        /* where it is or was sent last */
    Node *answered_by; /* who refused it last, or answered */
    OrrTime deadline_ns;
    OrrTime hurry_ns; /* when it ends if its node is slow; 0: past, or never */
    OrrTime sent_ns;
    uint64_t
        ran_on; /* With `follows`: the command before it has ended on this connection; or 0. */
    uint32_t attempts;
    bool may_ask;    /* A node has answered this command with ASK. */
    bool asking_due; /* the answer to an ASKING comes before its own */
    bool unanswered; /* some attempt was sent and never answered */
    bool follows;    /* Its answer is about the command before it, on the same connection. */
    bool refused;    /* `refusal` is what came last */
    Buffer wire;     /* the command as it is sent */
    Buffer refusal;
    GList by_age;  /* in router.by_age; of a free one, in router.free_requests */
    GList by_sent; /* in router.by_sent */
    GList hurried; /* in router.hurried, while hurry_ns is set */
    GList in_flight;
    GList in_group;
} Request;

typedef enum GroupState {
    GROUP_FREE,
    GROUP_OUTSIDE, /* the node holds its share already */
    GROUP_QUEUED,  /* some members are unsent */
    GROUP_FLYING,  /* none is unsent, or one was refused: waits for those in flight */
    GROUP_PAUSED,
    GROUP_PARKED, /* no map was read yet */
} GroupState;

/* What the first refused member of a group wants done with the rest. */
typedef enum Verdict {
    VERDICT_NONE,
    VERDICT_REDIRECT, /* at once, to `target` */
    VERDICT_PAUSE,
} Verdict;

struct Group {
    GroupState state;
    uint16_t slot;
    uint64_t serial;
    Node *node;    /* that its members count for, if `admitted` */
    Node *target;  /* where it must go next, whatever the map says; or NULL */
    Node *chosen;  /* by the caller: a new map does not take the group away from it */
    bool admitted; /* counted in node->held */
    bool asking;   /* It follows an ASK. */
    bool reads;    /* a replica may answer */
    Verdict verdict;
    uint32_t sent;      /* members in flight */
    uint32_t pauses;    /* so far */
    uint32_t redirects; /* since the last pause */
    OrrTime until_ns;   /* PAUSED: end; OUTSIDE: gives up */
    uint32_t heap_index;
    GQueue members; /* Requests, in order */
    GList in_node;  /* QUEUED: node->queue; OUTSIDE: node->outside; PARKED: router.parked */
    GList by_wait;  /* OUTSIDE: router.outside */
};

typedef enum LinkState {
    LINK_IDLE,
    LINK_CONNECTING,
    LINK_UP,
} LinkState;

struct Node {
    uint16_t index; /* its number for the host */
    OrrAddress address;
    LinkState link;
    uint64_t connection; /* Each connection of the router has its own number. */
    bool primary;        /* in router.primaries */
    bool seed;
    bool dirty; /* in router.dirty */
    bool topology_wanted;
    bool lacks_map;      /* Its last answer to CLUSTER SLOTS was empty, or an error. */
    OrrTime connect_ns;  /* CONNECTING: since */
    OrrTime retry_ns;    /* IDLE: not to be connected before */
    uint32_t held;       /* requests that count for it */
    uint32_t late;       /* answers in a row that took longer than our patience */
    OrrTime late_ns;     /* when the last of them came, or was given up */
    OrrTime rests_until; /* it is slow: left alone */
    GQueue outside;
    GQueue queue;
    GQueue flight; /* Requests, in the order of their answers */
    Buffer received;
    OrrReplyScanner scanner;
    GList by_connect; /* in router.connecting */
    GList in_dirty;
};

typedef struct Effect {
    OrrRouterEffect effect;
    size_t offset; /* of its bytes, in `arena` */
    size_t size;
} Effect;

struct OrrRouter {
    OrrRouterConfig config;
    OrrRng rng;
    OrrTime now_ns;
    OrrRouterCounters counters;
    uint32_t share_max; /* requests that one node may hold */
    OrrTime usual_ns;   /* that an answer takes, smoothed; 0: there was none */
    uint64_t serial;

    GPtrArray *nodes;     /* Node, by index; they stay where they are */
    uint16_t *node_table; /* open addressing by address, NO_NODE where empty */
    uint32_t node_table_size;
    GArray *primaries; /* uint16_t */
    uint16_t owner[ORR_SLOT_COUNT];
    uint16_t *reader; /* by slot: a replica of it, drawn; NULL without `read_replicas` */

    GPtrArray *requests; /* all there are, in order of their making */
    GPtrArray *groups;
    GQueue free_requests;
    GPtrArray *free_groups;
    GQueue by_age;  /* Requests of callers: the oldest first */
    GQueue hurried; /* Requests whose patience is not over: the oldest first */
    GQueue by_sent; /* Requests in flight anywhere: sent first, first */
    GQueue outside; /* Groups: first come, first */
    GQueue parked;
    GQueue connecting;
    GQueue dirty;     /* Nodes that may have something to send */
    GPtrArray *heap;  /* of PAUSED groups, by (until_ns, serial) */
    GArray *by_slot;  /* scratch of submit: Group pointers, open addressing */
    GPtrArray *fresh; /* scratch of submit: its groups, in order */

    bool mapped; /* a map was read */
    uint64_t
        read;   /* of the answer that says what `owner` says; 0: something was learned since */
    bool begun; /* something was submitted */
    Node *refresh_node;
    Node *refresh_hint;
    GArray *replicas;          /* OrrAddress: some that the last maps have named */
    uint32_t refresh_failures; /* since a map was last read */
    OrrTime refresh_ns;        /* when the next one begins */
    OrrTime refreshed_ns;

    Effect *effects;
    size_t effect_count;
    size_t effect_room;
    guint effect_next;
    GByteArray *arena;
};

/* router_key.c */
uint16_t orr_router_slot_of(const OrrBytes *args, size_t arg_count, OrrHashSlotBy by);
/* True for WAIT, which is about what the command before it in the pipeline has written. */
bool orr_router_follows(const OrrBytes *args);

/* router_address.c */
bool orr_router_address_parse(OrrBytes host, int64_t port, const OrrAddress *self,
                              OrrAddress *address);
bool orr_router_address_parse_pair(OrrBytes text, const OrrAddress *self, OrrAddress *address);

/* router_pool.c: requests, groups, buffers, effects */
void orr_router_buffer_set(Buffer *buffer, OrrBytes bytes);
void orr_router_buffer_append(Buffer *buffer, const void *data, size_t size);
/* Where `size` more bytes may be written; whoever does so adds them to buffer->size. */
uint8_t *orr_router_buffer_room(Buffer *buffer, size_t size);
Request *orr_router_request_take(OrrRouter *self);
void orr_router_request_release(OrrRouter *self, Request *request);
Group *orr_router_group_take(OrrRouter *self, uint16_t slot);
void orr_router_group_release(OrrRouter *self, Group *group);
void orr_router_heap_push(OrrRouter *self, Group *group);
void orr_router_heap_remove(OrrRouter *self, Group *group);
void orr_router_emit(OrrRouter *self, const OrrRouterEffect *effect, OrrBytes bytes);
/* A SEND of what was put into the arena since `offset`. */
void orr_router_emit_send(OrrRouter *self, const Node *node, size_t offset);

/* router_map.c: nodes, slots, and how they are learned */
Node *orr_router_node_get(OrrRouter *self, const OrrAddress *address);
Node *orr_router_node_find(OrrRouter *self, const OrrAddress *address);
void orr_router_learn(OrrRouter *self, uint16_t slot, Node *node);
Node *orr_router_node_for(OrrRouter *self, uint16_t slot, bool reads);
void orr_router_want_refresh(OrrRouter *self, Node *hint);
void orr_router_refresh(OrrRouter *self);
void orr_router_refresh_failed(OrrRouter *self);
void orr_router_topology_answered(OrrRouter *self, Node *node, OrrBytes reply);

/* router_group.c: where groups go, and what becomes of them */
void orr_router_dispatch(OrrRouter *self, Group *group);
void orr_router_settle(OrrRouter *self, Group *group);
void orr_router_seal(OrrRouter *self, Group *group, Verdict verdict);
/* How long a request may take; request_ns where patience is without end. */
OrrTime orr_router_patience(const OrrRouter *self);
void orr_router_hurry(OrrRouter *self, Request *request);
void orr_router_calm(OrrRouter *self, Request *request);
bool orr_router_is_slow(const Node *node);
/* A node took so long for a request, answered or not. */
void orr_router_pace(OrrRouter *self, Node *node, OrrTime took_ns);
void orr_router_finish(OrrRouter *self, Request *request, OrrRouterOutcome outcome,
                       OrrBytes reply);
void orr_router_finish_group(OrrRouter *self, Group *group, OrrRouterOutcome outcome);
void orr_router_admit(OrrRouter *self, Node *node);
void orr_router_reroute(OrrRouter *self);
void orr_router_mark(OrrRouter *self, Node *node);

/* router_link.c: connections */
void orr_router_pump(OrrRouter *self, Node *node);
void orr_router_give_up(OrrRouter *self, Node *node);
void orr_router_link_lost(OrrRouter *self, Node *node);
void orr_router_on_received(OrrRouter *self, Node *node, OrrBytes bytes);
void orr_router_on_link(OrrRouter *self, Node *node, bool up);

static inline OrrTime
after(OrrTime now, OrrTime wait)
{
    return now > ORR_NEVER - wait ? ORR_NEVER : now + wait; /* wait is never negative */
}

static inline Node *
node_at(const OrrRouter *self, uint32_t index)
{
    return index < self->nodes->len ? (Node *)g_ptr_array_index(self->nodes, index) : NULL;
}

#endif
