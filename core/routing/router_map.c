#include "routing/router_state.h"

#include "base/xxh3.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

#define TABLE_FIRST 16u
#define FAILURES_PER_REPLICA 4u
#define REPLICAS_MAX 8u
#define RUN_BLOCK 64u /* slots compared at once */

/* --- nodes by address
 * -------------------------------------------------------------------------
 */

/* Clients know no bus port, and nodes tell none. */
static bool
same_place(const OrrAddress *a, const OrrAddress *b)
{
    return a->port == b->port && memcmp(a->ip, b->ip, sizeof a->ip) == 0;
}

/* Where the address is in the table, or the empty place where it would be. */
static uint32_t
table_place(const OrrRouter *self, const OrrAddress *address)
{
    uint32_t mask = self->node_table_size - 1;
    uint32_t at = (uint32_t)XXH64(address->ip, sizeof address->ip, address->port) & mask;

    while (self->node_table[at] != NO_NODE &&
           !same_place(&node_at(self, self->node_table[at])->address, address)) {
        at = (at + 1) & mask;
    }
    return at;
}

static void
rebuild_table(OrrRouter *self)
{
    uint32_t size = MAX(TABLE_FIRST, self->node_table_size);

    while (size < self->nodes->len * 2) {
        size *= 2;
    }
    if (size != self->node_table_size) {
        self->node_table = g_renew(uint16_t, self->node_table, size);
        self->node_table_size = size;
    }
    memset(self->node_table, 0xff, size * sizeof *self->node_table);
    for (guint i = 0; i < self->nodes->len; i++) {
        self->node_table[table_place(self, &node_at(self, i)->address)] = (uint16_t)i;
    }
}

Node *
orr_router_node_find(OrrRouter *self, const OrrAddress *address)
{
    return self->node_table_size > 0
               ? node_at(self, self->node_table[table_place(self, address)])
               : NULL;
}

static bool
is_spare(const OrrRouter *self, const Node *node)
{
    return node->link == LINK_IDLE && !node->primary && !node->seed && node->held == 0 &&
           node->outside.length == 0 && node->queue.length == 0 && !node->topology_wanted &&
           node != self->refresh_node && node != self->refresh_hint;
}

/* Nodes come and go over a long life: the number of one that nobody needs is used again. */
static Node *
recycle(OrrRouter *self)
{
    for (guint i = 0; i < self->nodes->len; i++) {
        Node *node = node_at(self, i);
        bool wanted = false;

        if (!is_spare(self, node)) {
            continue;
        }
        for (guint j = 0; j < self->groups->len; j++) {
            const Group *group = g_ptr_array_index(self->groups, j);

            wanted |=
                group->state != GROUP_FREE && (group->target == node || group->node == node);
        }
        for (guint j = 0; j < self->requests->len; j++) {
            const Request *request = g_ptr_array_index(self->requests, j);

            wanted |= request->state != REQUEST_FREE &&
                      (request->node == node || request->answered_by == node);
        }
        for (uint32_t slot = 0; slot < ORR_SLOT_COUNT && !wanted; slot++) {
            wanted = self->owner[slot] == node->index ||
                     (self->reader != NULL && self->reader[slot] == node->index);
        }
        if (!wanted) {
            return node;
        }
    }
    return NULL;
}

static Node *
new_node(OrrRouter *self)
{
    if (self->nodes->len >= ORR_ROUTER_NODES_MAX) {
        return recycle(self);
    }
    Node *node = g_new0(Node, 1);

    node->index = (uint16_t)self->nodes->len;
    node->by_connect.data = node;
    node->in_dirty.data = node;
    g_ptr_array_add(self->nodes, node);
    return node;
}

/* The node at this address, made if it is new; NULL if there are too many. */
Node *
orr_router_node_get(OrrRouter *self, const OrrAddress *address)
{
    Node *node = orr_router_node_find(self, address);

    if (node != NULL) {
        return node;
    }
    guint count = self->nodes->len;

    node = new_node(self);
    if (node == NULL) {
        return NULL;
    }
    node->address = *address;
    node->retry_ns = 0;
    if (self->nodes->len == count || self->nodes->len * 2 > self->node_table_size) {
        rebuild_table(self);
    } else {
        self->node_table[table_place(self, address)] = node->index;
    }
    return node;
}

/* --- the map
 * ----------------------------------------------------------------------------------
 */

static void
add_primary(OrrRouter *self, Node *node)
{
    if (!node->primary) {
        node->primary = true;
        g_array_append_val(self->primaries, node->index);
    }
}

/* A MOVED says so. It counts as knowledge of the cluster, though not as a map that was read. */
void
orr_router_learn(OrrRouter *self, uint16_t slot, Node *node)
{
    self->owner[slot] = node->index;
    if (self->reader != NULL) {
        self->reader[slot] = NO_NODE; /* its replica sent us away, or is another's now */
    }
    self->read = 0;
    add_primary(self, node);
}

/* Who is to be asked about the slot: its owner, or anybody who knows better. For reads that a
 * replica may answer: a replica, unless it could not be reached just now. */
Node *
orr_router_node_for(OrrRouter *self, uint16_t slot, bool reads)
{
    if (reads && slot != NO_SLOT && self->reader[slot] != NO_NODE) {
        Node *replica = node_at(self, self->reader[slot]);

        if (replica->link != LINK_IDLE || self->now_ns >= replica->retry_ns) {
            return replica;
        }
    }
    if (slot != NO_SLOT && self->owner[slot] != NO_NODE) {
        return node_at(self, self->owner[slot]);
    }
    if (self->primaries->len == 0) {
        return NULL;
    }
    uint64_t drawn = orr_rng_below(&self->rng, self->primaries->len);

    return node_at(self, g_array_index(self->primaries, uint16_t, drawn));
}

/* --- reading it
 * -------------------------------------------------------------------------------
 */

/* The map is in doubt. `hint` has told something new, so it is the one to ask. */
void
orr_router_want_refresh(OrrRouter *self, Node *hint)
{
    OrrTime earliest = after(self->refreshed_ns, self->config.refresh_min_ns);

    self->refresh_ns = MIN(self->refresh_ns, MAX(self->now_ns, earliest));
    if (hint != NULL) {
        self->refresh_hint = hint;
    }
}

static bool
is_cooling(const OrrRouter *self, const Node *node)
{
    return node->link == LINK_IDLE && self->now_ns < node->retry_ns;
}

/* Nodes that may be asked: primaries of the map and seeds, those not just lost first, and of
 * these the ones with a connection. A node that had no map, as after a reset, is not preferred.
 */
static uint32_t
rank_of(const OrrRouter *self, const Node *node)
{
    if (!node->primary && !node->seed) {
        return 0;
    }
    if (is_cooling(self, node)) {
        return 1;
    }
    return node->link == LINK_UP && node->flight.length == 0 && !node->lacks_map ? 3 : 2;
}

/* One of the best, by lot. Of those with a connection, only ones that owe no answer rank first:
 * a node that keeps others waiting would keep this waiting, too. */
static Node *
draw_node(OrrRouter *self)
{
    uint32_t best = 1;
    uint32_t count = 0;

    for (guint i = 0; i < self->nodes->len; i++) {
        uint32_t rank = rank_of(self, node_at(self, i));

        count = rank == best ? count + 1 : rank > best ? 1 : count;
        best = MAX(best, rank);
    }
    uint64_t drawn = orr_rng_below(&self->rng, MAX(count, 1));

    for (guint i = 0; i < self->nodes->len; i++) {
        if (rank_of(self, node_at(self, i)) == best && drawn-- == 0) {
            return node_at(self, i);
        }
    }
    return NULL;
}

/* Begins to read the map, if it is time and nobody was asked already. */
void
orr_router_refresh(OrrRouter *self)
{
    Node *hint = self->refresh_hint;

    if (self->refresh_node != NULL || self->now_ns < self->refresh_ns) {
        return;
    }
    self->refresh_hint = NULL;
    self->refresh_ns = ORR_NEVER;
    self->refreshed_ns = self->now_ns;
    Node *node = hint != NULL && !is_cooling(self, hint) ? hint : draw_node(self);

    if (node == NULL || is_cooling(self, node)) {
        orr_router_refresh_failed(self);
        return;
    }
    self->refresh_node = node;
    node->topology_wanted = true;
    orr_router_mark(self, node);
}

void
orr_router_refresh_failed(OrrRouter *self)
{
    OrrTime pause = MAX(self->config.refresh_min_ns, self->config.backoff_first_ns);

    /* All primaries and seeds may be gone, so the replicas get their turns. */
    if (++self->refresh_failures % FAILURES_PER_REPLICA == 0 && self->replicas->len > 0) {
        guint turn = self->refresh_failures / FAILURES_PER_REPLICA % self->replicas->len;

        self->refresh_hint =
            orr_router_node_get(self, &g_array_index(self->replicas, OrrAddress, turn));
    }
    self->refresh_node = NULL;
    self->refresh_ns =
        after(self->now_ns, orr_rng_between(&self->rng, pause, after(pause, pause / 2)));
}

/* A node of CLUSTER SLOTS: [host, port, id, ...]. False if it is not of this shape; *known is
 * false if its host is unknown or a name. */
static bool
read_place(const Node *from, OrrBytes *rest, OrrAddress *address, bool *known)
{
    OrrItem array;
    OrrItem host;
    OrrItem port;

    if (orr_item_read(rest, &array) != ORR_OK || array.type != ORR_ITEM_ARRAY ||
        array.count < 2 || orr_item_read(rest, &host) != ORR_OK ||
        orr_item_read(rest, &port) != ORR_OK || port.type != ORR_ITEM_INTEGER) {
        return false;
    }
    *known = orr_router_address_parse(host.text, port.integer, &from->address, address);
    for (uint64_t left = array.count - 2; left > 0; left--) {
        OrrItem item;

        if (orr_item_read(rest, &item) != ORR_OK) {
            return false;
        }
        left += item.count;
    }
    return true;
}

/* On its own, so that the compiler sees that nothing else is written: thousands at a time. */
static void
fill(uint16_t *fresh, size_t first, size_t last, uint16_t node)
{
    for (size_t slot = first; slot <= last; slot++) {
        fresh[slot] = node;
    }
}

/* The replicas of the newest maps push out the others. */
static void
note_replica(OrrRouter *self, const OrrAddress *address)
{
    for (guint i = 0; i < self->replicas->len; i++) {
        if (same_place(address, &g_array_index(self->replicas, OrrAddress, i))) {
            return;
        }
    }
    if (self->replicas->len == REPLICAS_MAX) {
        g_array_remove_index(self->replicas, 0);
    }
    g_array_append_val(self->replicas, *address);
}

/* A range: [first, last, primary, replica, ...]. */
static bool
read_range(OrrRouter *self, const Node *from, OrrBytes *rest, uint16_t *fresh)
{
    OrrItem array;
    OrrItem first;
    OrrItem last;
    OrrAddress primary;
    OrrAddress replica;
    bool known = false;

    if (orr_item_read(rest, &array) != ORR_OK || array.type != ORR_ITEM_ARRAY ||
        array.count < 3 || orr_item_read(rest, &first) != ORR_OK ||
        orr_item_read(rest, &last) != ORR_OK || first.type != ORR_ITEM_INTEGER ||
        last.type != ORR_ITEM_INTEGER || first.integer < 0 || last.integer < first.integer ||
        last.integer >= (int64_t)ORR_SLOT_COUNT || !read_place(from, rest, &primary, &known)) {
        return false;
    }
    size_t drawn = array.count > 3 && self->reader != NULL
                       ? (size_t)orr_rng_below(&self->rng, array.count - 3)
                       : 0;
    Node *reader = NULL;

    for (size_t i = 0; i < array.count - 3; i++) {
        bool named = false;

        if (!read_place(from, rest, &replica, &named)) {
            return false;
        }
        if (named) {
            note_replica(self, &replica);
        }
        if (i == drawn && named && self->reader != NULL) {
            reader = orr_router_node_get(self, &replica);
        }
    }
    Node *node = known ? orr_router_node_get(self, &primary) : NULL;

    if (node != NULL) {
        fill(fresh, (size_t)first.integer, (size_t)last.integer, node->index);
    }
    if (self->reader != NULL) {
        fill(self->reader, (size_t)first.integer, (size_t)last.integer,
             reader != NULL ? reader->index : NO_NODE);
    }
    return true;
}

/* The first slot after `slot` that has another owner, or the number of slots. */
static size_t
run_end(const uint16_t *owners, size_t slot)
{
    while (slot + RUN_BLOCK < ORR_SLOT_COUNT &&
           memcmp(&owners[slot], &owners[slot + 1], RUN_BLOCK * sizeof *owners) == 0) {
        slot += RUN_BLOCK;
    }
    while (slot + 1 < ORR_SLOT_COUNT && owners[slot + 1] == owners[slot]) {
        slot++;
    }
    return slot + 1;
}

/* Reads a whole answer into `fresh`; false if it is none, or nobody owns anything. */
static bool
read_map(OrrRouter *self, const Node *from, OrrBytes reply, uint16_t *fresh)
{
    OrrItem array;

    memset(fresh, 0xff, ORR_SLOT_COUNT * sizeof *fresh);
    if (orr_item_read(&reply, &array) != ORR_OK || array.type != ORR_ITEM_ARRAY) {
        return false;
    }
    for (size_t i = 0; i < array.count; i++) {
        if (!read_range(self, from, &reply, fresh)) {
            return false;
        }
    }
    return fresh[0] != NO_NODE || run_end(fresh, 0) < ORR_SLOT_COUNT;
}

static void
take_map(OrrRouter *self, const uint16_t *fresh)
{
    for (guint i = 0; i < self->primaries->len; i++) {
        node_at(self, g_array_index(self->primaries, uint16_t, i))->primary = false;
    }
    g_array_set_size(self->primaries, 0);
    memcpy(self->owner, fresh, sizeof self->owner);
    for (size_t slot = 0; slot < ORR_SLOT_COUNT; slot = run_end(fresh, slot)) {
        if (fresh[slot] != NO_NODE) {
            add_primary(self, node_at(self, fresh[slot]));
        }
    }
}

/* The next reading when nothing is in doubt; not all clients of a fleet at once. */
static void
plan_reading(OrrRouter *self)
{
    OrrTime wait = self->config.refresh_ns;

    if (wait > 0) {
        OrrTime drawn = orr_rng_between(&self->rng, wait - wait / 2, wait);

        self->refresh_ns = MIN(self->refresh_ns, after(self->now_ns, drawn));
    }
}

/* A map other than the one at hand, or none yet, is taken over. */
static void
compare_map(OrrRouter *self, const uint16_t *fresh)
{
    bool differs = memcmp(fresh, self->owner, sizeof self->owner) != 0;

    self->counters.topology_updates += differs ? 1 : 0;
    if (differs || !self->mapped) {
        self->mapped = true;
        take_map(self, fresh);
        orr_router_reroute(self);
    }
}

void
orr_router_topology_answered(OrrRouter *self, Node *node, OrrBytes reply)
{
    uint16_t fresh[ORR_SLOT_COUNT];
    /* an answer may leave out the host of who gives it */
    uint64_t read = orr_xxh3(reply, node->index) | 1;
    bool known = read == self->read;

    if (self->refresh_node != node) {
        return;
    }
    node->lacks_map = !known && !read_map(self, node, reply, fresh);
    if (node->lacks_map) {
        orr_router_refresh_failed(self);
        return;
    }
    self->refresh_node = NULL;
    self->refresh_failures = 0;
    self->counters.topology_reads++;
    plan_reading(self);
    if (!known) {
        compare_map(self, fresh);
        self->read = read;
    }
}
