#include "node/clients/tracking.h"

#include "node/clients/bytes_key.h"
#include "node/clients/transaction.h"

#include <orrery/slots.h>

typedef struct Entry {
    GBytes *key;
    GArray *readers; /* ids of clients, in order */
    GList place;     /* in `order` */
} Entry;

/* A message for a client: a key, or NULL for all. */
typedef struct Due {
    uint64_t client;
    GBytes *key;
} Due;

/* For clients with BCAST. */
typedef struct Change {
    GBytes *key;
    uint64_t writer; /* the client that made it, or 0 */
} Change;

struct OrrTracking {
    GHashTable *entries; /* key -> Entry; never iterated for effects */
    GQueue order;        /* of entries, the oldest first */
    GArray *due;
    GArray *changes;
    size_t clients;
    size_t items;        /* readers of all entries */
    size_t broadcasts;   /* clients with BCAST */
    uint32_t moves_seen; /* OrrTransit.changes */
    bool had_majority;
    OrrReply *message;
};

static void
free_entry(gpointer data)
{
    Entry *entry = data;

    g_bytes_unref(entry->key);
    g_array_unref(entry->readers);
    g_free(entry);
}

static void
clear_due(gpointer data)
{
    g_clear_pointer(&((Due *)data)->key, g_bytes_unref);
}

static void
clear_change(gpointer data)
{
    g_clear_pointer(&((Change *)data)->key, g_bytes_unref);
}

static void note_write(OrrNode *node, const OrrRecord *record);
static void note_replaced(OrrNode *node);

static const OrrListener LISTENER = {
    .on_write = note_write,
    .on_replicated = note_write,
    .on_replaced = note_replaced,
    .on_flush_begun = note_replaced,
};

static OrrTracking *
tracking_of(OrrNode *node)
{
    if (node->tracking == NULL) {
        OrrTracking *tracking = g_new0(OrrTracking, 1);

        tracking->entries =
            g_hash_table_new_full(orr_bytes_key_hash, g_bytes_equal, NULL, free_entry);
        g_queue_init(&tracking->order);
        tracking->due = g_array_new(FALSE, FALSE, sizeof(Due));
        g_array_set_clear_func(tracking->due, clear_due);
        tracking->changes = g_array_new(FALSE, FALSE, sizeof(Change));
        g_array_set_clear_func(tracking->changes, clear_change);
        tracking->message = orr_reply_new();
        tracking->moves_seen = node->transit.changes;
        node->tracking = tracking;
        orr_listeners_set(&node->listeners, &LISTENER, true);
    }
    return node->tracking;
}

void
orr_tracking_free(OrrTracking *tracking)
{
    if (tracking != NULL) {
        g_hash_table_unref(tracking->entries);
        g_array_unref(tracking->due);
        g_array_unref(tracking->changes);
        orr_reply_free(tracking->message);
        g_free(tracking);
    }
}

/* Clients */

static int
compare_keys(gconstpointer a, gconstpointer b)
{
    return g_bytes_compare(*(GBytes *const *)a, *(GBytes *const *)b);
}

void
orr_tracking_begin(OrrNode *node, OrrClient *client, uint32_t modes, uint64_t redirect,
                   const OrrBytes *prefixes, size_t prefix_count)
{
    OrrTracking *tracking = tracking_of(node);
    OrrTracker *tracker = client->tracker;

    if (tracker == NULL) {
        tracker = client->tracker = g_new0(OrrTracker, 1);
        tracker->prefixes = g_ptr_array_new_with_free_func((GDestroyNotify)g_bytes_unref);
        tracking->clients++;
        tracking->broadcasts += (modes & ORR_TRACKING_BCAST) != 0;
    }
    tracker->modes = modes;
    tracker->redirect = redirect;
    tracker->broken = false;
    for (size_t i = 0; i < prefix_count; i++) {
        g_ptr_array_add(tracker->prefixes, g_bytes_new(prefixes[i].data, prefixes[i].size));
    }
    if ((modes & ORR_TRACKING_BCAST) != 0 && prefix_count == 0 &&
        (tracker->prefixes->len == 0 ||
         g_bytes_get_size(g_ptr_array_index(tracker->prefixes, 0)) > 0)) {
        g_ptr_array_add(tracker->prefixes, g_bytes_new_static("", 0));
    }
    g_ptr_array_sort(tracker->prefixes, compare_keys);
}

void
orr_tracking_end(OrrNode *node, OrrClient *client)
{
    OrrTracker *tracker = client->tracker;

    if (tracker == NULL) {
        return;
    }
    node->tracking->clients--;
    node->tracking->broadcasts -= (tracker->modes & ORR_TRACKING_BCAST) != 0;
    g_ptr_array_unref(tracker->prefixes);
    g_clear_pointer(&client->tracker, g_free);
}

size_t
orr_tracking_clients(const OrrNode *node)
{
    return node->tracking == NULL ? 0 : node->tracking->clients;
}

size_t
orr_tracking_keys(const OrrNode *node)
{
    return node->tracking == NULL ? 0 : g_hash_table_size(node->tracking->entries);
}

size_t
orr_tracking_items(const OrrNode *node)
{
    return node->tracking == NULL ? 0 : node->tracking->items;
}

size_t
orr_tracking_prefixes(const OrrNode *node)
{
    g_autoptr(GHashTable) all = g_hash_table_new(orr_bytes_key_hash, g_bytes_equal);
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, node->clients.by_id);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        const OrrTracker *tracker = ((const OrrClient *)value)->tracker;

        for (guint i = 0; tracker != NULL && i < tracker->prefixes->len; i++) {
            (void)g_hash_table_add(all, g_ptr_array_index(tracker->prefixes, i));
        }
    }
    return g_hash_table_size(all);
}

/* What changes */

static void
add_due(OrrTracking *tracking, uint64_t client, GBytes *key)
{
    Due due = {client, key == NULL ? NULL : g_bytes_ref(key)};

    g_array_append_val(tracking->due, due);
}

/* Its readers are to be told, once: whoever reads it again is remembered again. */
static void
invalidate(OrrNode *node, Entry *entry, const OrrClient *writer)
{
    OrrTracking *tracking = node->tracking;

    for (guint i = 0; i < entry->readers->len; i++) {
        uint64_t id = g_array_index(entry->readers, uint64_t, i);
        const OrrClient *client = orr_client_find(node, id);
        const OrrTracker *tracker = client == NULL ? NULL : client->tracker;

        if (tracker != NULL && (tracker->modes & ORR_TRACKING_BCAST) == 0 &&
            !((tracker->modes & ORR_TRACKING_NOLOOP) != 0 && client == writer)) {
            add_due(tracking, id, entry->key);
        }
    }
    tracking->items -= entry->readers->len;
    g_queue_unlink(&tracking->order, &entry->place);
    g_hash_table_remove(tracking->entries, entry->key);
}

void
orr_tracking_make_room(OrrNode *node, size_t more)
{
    size_t limit = node->config.settings.tracked_keys_max;

    while (limit > 0 && orr_tracking_keys(node) + more > limit) {
        invalidate(node, node->tracking->order.head->data, NULL);
    }
}

static void
note_replaced(OrrNode *node)
{
    OrrTracking *tracking = node->tracking;
    g_autoptr(GPtrArray) clients = NULL;

    if (tracking->clients == 0) {
        return;
    }
    clients = orr_clients_sorted(node);
    for (guint i = 0; i < clients->len; i++) {
        const OrrClient *client = g_ptr_array_index(clients, i);

        if (client->tracker != NULL) {
            add_due(tracking, client->id, NULL);
        }
    }
    g_queue_init(&tracking->order);
    tracking->items = 0;
    g_hash_table_remove_all(tracking->entries);
}

/* 0: no client has asked for the change. A command also evicts keys, and deletes the expired
 * data that it meets.
 */
static uint64_t
writer_of(const OrrNode *node, const OrrRecord *record)
{
    int64_t now_ms = node->context.cluster_ms;
    OrrStatus found = ORR_OK;
    OrrValue value;

    if (record->kind == ORR_RECORD_DELETE) {
        found = orr_keyspace_get(node->keyspace, record->slot, record->key, now_ms, &value);
    } else if (record->kind == ORR_RECORD_DELETE_FIELD) {
        found = orr_keyspace_get_field(node->keyspace, record->slot, record->key, record->field,
                                       now_ms, &value);
    }
    return node->clients.running != NULL && found == ORR_OK && !node->data.is_evicting
               ? node->clients.running->id
               : 0;
}

static void
note_write(OrrNode *node, const OrrRecord *record)
{
    OrrTracking *tracking = node->tracking;
    g_autoptr(GBytes) key = NULL;
    Entry *entry;

    if (tracking->clients == 0 || record->kind == ORR_RECORD_PIECE) {
        return;
    }
    if (record->kind == ORR_RECORD_FLUSH) {
        note_replaced(node);
        return;
    }
    key = g_bytes_new_static(record->key.data, record->key.size);
    entry = g_hash_table_lookup(tracking->entries, key);
    if (entry != NULL) {
        invalidate(node, entry, writer_of(node, record) != 0 ? node->clients.running : NULL);
    }
    if (tracking->broadcasts > 0) {
        Change change = {g_bytes_new(record->key.data, record->key.size),
                         writer_of(node, record)};

        g_array_append_val(tracking->changes, change);
    }
}

/* False if clients may write the key at another shard, which this node would not hear of. */
static bool
is_written_here(const OrrNode *node, OrrBytes key)
{
    uint16_t slot = orr_slot_of_key(key);
    OrrValue value;

    return orr_node_owns(node, slot) &&
           ((node->transit.of_slot(node, slot) & ORR_TRANSIT_LEAVES) == 0 ||
            orr_keyspace_get(node->keyspace, slot, key, ORR_ANY_TIME, &value) == ORR_OK);
}

void
orr_tracking_slots_changed(OrrNode *node)
{
    if (node->tracking == NULL) {
        return;
    }
    for (GList *at = node->tracking->order.head; at != NULL;) {
        Entry *entry = at->data;

        at = at->next;
        if (!is_written_here(node, orr_bytes_of_key(entry->key))) {
            invalidate(node, entry, NULL);
        }
    }
}

/* What is read */

static void
add_reader(GArray *readers, uint64_t client)
{
    guint low = 0;
    guint high = readers->len;

    while (low < high) {
        guint middle = low + (high - low) / 2;

        if (g_array_index(readers, uint64_t, middle) < client) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    if (low == readers->len || g_array_index(readers, uint64_t, low) != client) {
        g_array_insert_val(readers, low, client);
    }
}

static void
remember(OrrNode *node, OrrBytes key, uint64_t client)
{
    OrrTracking *tracking = node->tracking;
    g_autoptr(GBytes) lent = g_bytes_new_static(key.data, key.size);
    Entry *entry = g_hash_table_lookup(tracking->entries, lent);

    if (entry == NULL) {
        orr_tracking_make_room(node, 1);
        entry = g_new0(Entry, 1);
        entry->key = g_bytes_new(key.data, key.size);
        entry->readers = g_array_new(FALSE, FALSE, sizeof(uint64_t));
        entry->place.data = entry;
        g_queue_push_tail_link(&tracking->order, &entry->place);
        g_hash_table_insert(tracking->entries, entry->key, entry);
    }
    tracking->items -= entry->readers->len;
    add_reader(entry->readers, client);
    tracking->items += entry->readers->len;
}

void
orr_tracking_note_read(OrrNode *node, const OrrCommandContext *context)
{
    const OrrClient *client = context->client;
    const OrrTracker *tracker = client->tracker;
    const OrrCommand *command = context->command;
    bool is_bcast = (tracker->modes & ORR_TRACKING_BCAST) != 0;
    /* A node without a majority may miss the next write, so nobody may cache its answers. */
    bool may_be_stale = node->slots.majority_since == ORR_NEVER && !node->era.kind->merges;
    size_t few[8];
    g_autofree size_t *many = NULL;
    size_t *words = few;
    size_t count;

    if ((command->flags & (ORR_COMMAND_READONLY | ORR_COMMAND_ALL_NODES)) !=
            ORR_COMMAND_READONLY ||
        (is_bcast && !may_be_stale) ||
        ((tracker->modes & ORR_TRACKING_OPTIN) != 0 && !tracker->caching) ||
        ((tracker->modes & ORR_TRACKING_OPTOUT) != 0 && tracker->caching)) {
        return;
    }
    count =
        orr_command_keys(command, context->args, context->arg_count, few, G_N_ELEMENTS(few));
    if (count > G_N_ELEMENTS(few)) {
        words = many = g_new(size_t, count);
        (void)orr_command_keys(command, context->args, context->arg_count, many, count);
    }
    for (size_t i = 0; i < count; i++) {
        OrrBytes key = context->args[words[i]];

        if (may_be_stale) {
            g_autoptr(GBytes) name = g_bytes_new(key.data, key.size);

            add_due(node->tracking, client->id, name);
        } else {
            remember(node, key, client->id);
        }
    }
}

/* Messages */

/* Who is to hear what is meant for this client, or NULL: nobody can. */
static OrrClient *
receiver_of(OrrNode *node, OrrClient *client, OrrEffects *out)
{
    OrrTracker *tracker = client->tracker;
    OrrClient *other;

    if (tracker->redirect == 0) {
        return client->protocol > 2 ? client : NULL;
    }
    other = orr_client_find(node, tracker->redirect);
    if (other != NULL) {
        return other->protocol > 2 || other->subscriptions != NULL ? other : NULL;
    }
    tracker->broken = true;
    if (client->protocol > 2) {
        OrrReply *message = node->tracking->message;

        orr_reply_clear(message);
        orr_reply_set_protocol(message, client->protocol);
        orr_reply_push(message, 2);
        orr_reply_bulk_string(message, "tracking-redir-broken");
        orr_reply_integer(message, (int64_t)tracker->redirect);
        orr_client_push(node, client, orr_reply_bytes(message), out);
    }
    return NULL;
}

/* All but the keys; true if there is somebody to hear it. */
static OrrClient *
begin_message(OrrNode *node, OrrClient *client, OrrEffects *out)
{
    OrrReply *message = node->tracking->message;
    OrrClient *receiver = receiver_of(node, client, out);

    if (receiver == NULL) {
        return NULL;
    }
    orr_reply_clear(message);
    orr_reply_set_protocol(message, receiver->protocol);
    if (receiver->protocol > 2) {
        orr_reply_push(message, 2);
        orr_reply_bulk_string(message, "invalidate");
    } else {
        orr_reply_array(message, 3);
        orr_reply_bulk_string(message, "message");
        orr_reply_bulk_string(message, "__redis__:invalidate");
    }
    return receiver;
}

static void
tell(OrrNode *node, const Due *due, OrrEffects *out)
{
    OrrClient *client = orr_client_find(node, due->client);
    OrrReply *message = node->tracking->message;
    OrrClient *receiver =
        client == NULL || client->tracker == NULL ? NULL : begin_message(node, client, out);

    if (receiver == NULL) {
        return;
    }
    if (due->key == NULL) {
        orr_reply_null(message);
    } else {
        orr_reply_array(message, 1);
        orr_reply_bulk(message, orr_bytes_of_key(due->key));
    }
    orr_client_push(node, receiver, orr_reply_bytes(message), out);
}

void
orr_tracking_answered(OrrNode *node, OrrClient *client, const OrrCommand *command)
{
    GArray *due = node->tracking->due;
    const OrrCommand *top =
        command != NULL && command->parent != NULL ? command->parent : command;

    /* ASKING stands between CLIENT CACHING and the read that both are meant for. */
    if (client->tracker->caching && !orr_transaction_is_open(client) &&
        (top == NULL ||
         (strcmp(top->name, "client") != 0 && strcmp(top->name, "asking") != 0))) {
        client->tracker->caching = false;
    }
    for (guint i = 0; i < due->len;) {
        Due *one = &g_array_index(due, Due, i);

        if (one->client == client->id) {
            tell(node, one, node->out);
            g_array_remove_index(due, i);
        } else {
            i++;
        }
    }
}

/* Broadcasts */

static int
compare_changes(gconstpointer a, gconstpointer b)
{
    return g_bytes_compare(((const Change *)a)->key, ((const Change *)b)->key);
}

static bool
begins_with(GBytes *key, GBytes *prefix)
{
    OrrBytes whole = orr_bytes_of_key(key);
    OrrBytes part = orr_bytes_of_key(prefix);

    return whole.size >= part.size &&
           (part.size == 0 || memcmp(whole.data, part.data, part.size) == 0);
}

static void
broadcast_to(OrrNode *node, OrrClient *client, GBytes *prefix, OrrEffects *out)
{
    const GArray *changes = node->tracking->changes;
    OrrReply *message = node->tracking->message;
    OrrClient *receiver = begin_message(node, client, out);
    bool own = (client->tracker->modes & ORR_TRACKING_NOLOOP) == 0;
    size_t head = orr_reply_size(message);
    size_t count = 0;
    GBytes *told = NULL;

    for (guint i = 0; receiver != NULL && i < changes->len; i++) {
        const Change *change = &g_array_index(changes, Change, i);
        bool again = told != NULL && g_bytes_equal(change->key, told);

        if (!again && begins_with(change->key, prefix) &&
            (own || change->writer != client->id)) {
            orr_reply_bulk(message, orr_bytes_of_key(change->key));
            told = change->key;
            count++;
        }
    }
    if (count > 0) {
        orr_reply_insert_array(message, head, count);
        orr_client_push(node, receiver, orr_reply_bytes(message), out);
    }
}

static void
broadcast(OrrNode *node, OrrEffects *out)
{
    g_autoptr(GPtrArray) clients = orr_clients_sorted(node);

    g_array_sort(node->tracking->changes, compare_changes);
    for (guint i = 0; i < clients->len; i++) {
        OrrClient *client = g_ptr_array_index(clients, i);
        const OrrTracker *tracker = client->tracker;

        for (guint k = 0; tracker != NULL && k < tracker->prefixes->len; k++) {
            broadcast_to(node, client, g_ptr_array_index(tracker->prefixes, k), out);
        }
    }
    g_array_set_size(node->tracking->changes, 0);
}

/* A node without a majority may be replaced, and would not hear of its successor's writes. */
static void
follow_cluster(OrrNode *node)
{
    OrrTracking *tracking = node->tracking;
    bool has_majority = node->slots.majority_since != ORR_NEVER;

    if (tracking->had_majority && !has_majority) {
        note_replaced(node);
    }
    if (tracking->moves_seen != node->transit.changes) {
        orr_tracking_slots_changed(node);
    }
    tracking->had_majority = has_majority;
    tracking->moves_seen = node->transit.changes;
}

void
orr_tracking_deliver(OrrNode *node, OrrEffects *out)
{
    GArray *due = node->tracking->due;

    follow_cluster(node);
    for (guint i = 0; i < due->len; i++) {
        tell(node, &g_array_index(due, Due, i), out);
    }
    g_array_set_size(due, 0);
    if (node->tracking->changes->len > 0) {
        broadcast(node, out);
    }
}
