#include "node/clients/transaction.h"

#include "base/xxh3.h"
#include "node/base/coordinator.h"
#include "node/clients/command_util.h"
#include "node/clients/quiesce.h"
#include "node/clients/transaction_size.h"
#include "node/data/copies.h"

#define CHECKED_FIELDS_MAX 1024u /* EXEC searches no larger hash for an expired field. */

typedef struct OrrWatched {
    uint16_t slot;
    bool was_absent;   /* from that slot */
    uint32_t openings; /* of the slot then */
    uint64_t slot_version;
    OrrVersion version; /* of the key then; 0: it was not there */
    int64_t since_ms;
    uint64_t hash; /* of the key */
    OrrBytes key;  /* its bytes follow */
} OrrWatched;

static guint
hash_of(gconstpointer watched)
{
    return (guint)((const OrrWatched *)watched)->hash;
}

static gboolean
is_same(gconstpointer a, gconstpointer b)
{
    return orr_bytes_equal(((const OrrWatched *)a)->key, ((const OrrWatched *)b)->key);
}

static OrrTransaction *
transaction_of(OrrClient *client)
{
    if (client->transaction == NULL) {
        client->transaction = g_new0(OrrTransaction, 1);
        client->transaction->queue = g_ptr_array_new_with_free_func(g_free);
    }
    return client->transaction;
}

void
orr_transaction_free(OrrTransaction *transaction)
{
    if (transaction != NULL) {
        g_ptr_array_unref(transaction->queue);
        g_clear_pointer(&transaction->watched, g_hash_table_unref);
        g_clear_pointer(&transaction->pushed, orr_reply_free);
        g_free(transaction);
    }
}

bool
orr_transaction_is_open(const OrrClient *client)
{
    return client->transaction != NULL && client->transaction->open;
}

bool
orr_transaction_is_spoilt(const OrrClient *client)
{
    return client->transaction != NULL && client->transaction->spoilt;
}

bool
orr_transaction_is_running(const OrrClient *client)
{
    return client->transaction != NULL && client->transaction->running;
}

int
orr_transaction_count(const OrrClient *client)
{
    return orr_transaction_is_open(client) ? (int)client->transaction->queue->len : -1;
}

size_t
orr_transaction_size(const OrrClient *client)
{
    return client->transaction == NULL ? 0 : client->transaction->size;
}

void
orr_transaction_spoil(OrrClient *client)
{
    if (orr_transaction_is_open(client)) {
        client->transaction->spoilt = true;
    }
}

static void note_write(OrrNode *node, const OrrRecord *record);

/* A full copy may change any key, and the version of a hash does not always show that. */
static void
note_replaced(OrrNode *node)
{
    for (guint i = 0; i < node->clients.watchers->len; i++) {
        OrrClient *client = g_ptr_array_index(node->clients.watchers, i);

        client->transaction->touched = true;
    }
}

static const OrrListener LISTENER = {.on_write = note_write,
                                     .on_replicated = note_write,
                                     .on_replaced = note_replaced,
                                     .on_flush_begun = note_replaced};

static void
remove_watcher(OrrNode *node, OrrClient *client)
{
    (void)g_ptr_array_remove_fast(node->clients.watchers, client);
    orr_listeners_set(&node->listeners, &LISTENER, node->clients.watchers->len > 0);
}

void
orr_transaction_end(OrrNode *node, OrrClient *client)
{
    if (client->transaction != NULL) {
        remove_watcher(node, client);
        orr_transaction_free(client->transaction);
        client->transaction = NULL;
    }
}

uint32_t
orr_transaction_all_flags(const OrrClient *client, const OrrCommand *command)
{
    if (orr_transaction_is_open(client) && orr_transaction_is_exec(command)) {
        return client->transaction->flags;
    }
    return command->flags;
}

/* Queueing */

static OrrQueued *
copy_words(const OrrCommandContext *context, size_t size)
{
    size_t head = sizeof(OrrQueued) + context->arg_count * sizeof(OrrBytes);
    OrrQueued *queued = g_malloc(head + size);
    uint8_t *room = (uint8_t *)queued + head;

    queued->command = context->command;
    queued->arg_count = context->arg_count;
    for (size_t i = 0; i < context->arg_count; i++) {
        if (context->args[i].size > 0) {
            memcpy(room, context->args[i].data, context->args[i].size);
        }
        queued->args[i] = orr_bytes(room, context->args[i].size);
        room += context->args[i].size;
    }
    return queued;
}

bool
orr_transaction_takes(OrrClient *client, const OrrCommandContext *context)
{
    OrrTransaction *transaction = client->transaction;
    size_t size = 0;

    if (!orr_transaction_is_open(client) || transaction->running ||
        (context->command->flags & ORR_COMMAND_AT_ONCE) != 0) {
        return false;
    }
    if (transaction->spoilt || transaction->touched) {
        orr_reply_simple(context->reply, "QUEUED"); /* it will not run: nothing is kept */
        return true;
    }
    for (size_t i = 0; i < context->arg_count; i++) {
        size += context->args[i].size + sizeof(OrrBytes);
    }
    if (transaction->size + size > ORR_TRANSACTION_SIZE_MAX) {
        transaction->spoilt = true;
        orr_reply_error(context->reply,
                        "ERR this transaction is too large: more than 1 GiB of words");
        return true;
    }
    transaction->size += size;
    transaction->flags |= context->command->flags;
    transaction->builds_on_data |= orr_command_builds_on_data(context->command);
    g_ptr_array_add(transaction->queue, copy_words(context, size));
    orr_reply_simple(context->reply, "QUEUED");
    return true;
}

OrrCommandSlot
orr_transaction_slot(const OrrClient *client, OrrHashSlotBy hash_slot_by, uint16_t *slot)
{
    OrrCommandSlot result = ORR_SLOT_NONE;

    for (guint i = 0; orr_transaction_is_open(client) && i < client->transaction->queue->len;
         i++) {
        const OrrQueued *queued = g_ptr_array_index(client->transaction->queue, i);
        uint16_t its = 0;
        OrrCommandSlot kind = orr_command_slot(queued->command, queued->args, queued->arg_count,
                                               hash_slot_by, &its);

        if (kind == ORR_SLOT_CROSS || kind == ORR_SLOT_SPREAD) {
            return kind;
        }
        if (kind == ORR_SLOT_ONE && result == ORR_SLOT_ONE && its != *slot) {
            return ORR_SLOT_CROSS;
        }
        if (kind == ORR_SLOT_ONE) {
            *slot = its;
            result = ORR_SLOT_ONE;
        }
    }
    return result;
}

/* Watching */

unsigned
orr_transaction_watched(const OrrClient *client)
{
    const OrrTransaction *transaction = client->transaction;

    return transaction == NULL || transaction->watched == NULL
               ? 0
               : g_hash_table_size(transaction->watched);
}

unsigned
orr_transactions_watched(const OrrNode *node)
{
    g_autoptr(GHashTable) all = g_hash_table_new(hash_of, is_same);

    for (guint i = 0; i < node->clients.watchers->len; i++) {
        const OrrClient *client = g_ptr_array_index(node->clients.watchers, i);
        GHashTableIter iter;
        gpointer key;

        g_hash_table_iter_init(&iter, client->transaction->watched);
        while (g_hash_table_iter_next(&iter, &key, NULL)) {
            (void)g_hash_table_add(all, key);
        }
    }
    return g_hash_table_size(all);
}

/* Returns the first slot at or after `from` that may have the key or a part of it. */
static uint32_t
next_slot(const OrrCommandContext *context, const OrrWatched *watched, uint32_t from)
{
    uint32_t own = watched->slot >= from ? watched->slot : ORR_SLOT_COUNT;

    return orr_hashes_are_spread(context)
               ? MIN(own, orr_keyspace_next_part(context->keyspace, watched->key, from))
               : own;
}

/* A spread hash has the sum of the versions of its parts, which falls when one goes. */
static OrrVersion
version_now(const OrrCommandContext *context, const OrrWatched *watched)
{
    OrrVersion sum = 0;
    OrrValue value;

    for (uint32_t slot = next_slot(context, watched, 0); slot < ORR_SLOT_COUNT;
         slot = next_slot(context, watched, slot + 1)) {
        if (orr_keyspace_get(context->keyspace, (uint16_t)slot, watched->key, context->wall_ms,
                             &value) == ORR_OK) {
            sum += value.version;
        }
    }
    return sum;
}

static bool
watches(const OrrTransaction *transaction, OrrBytes key, uint64_t hash)
{
    OrrWatched wanted = {.hash = hash, .key = key};

    return transaction->watched != NULL && g_hash_table_contains(transaction->watched, &wanted);
}

static void
watch(OrrCommandContext *context, OrrTransaction *transaction, OrrBytes key)
{
    const OrrNode *node = orr_command_node(context);
    OrrWatched *watched = g_malloc(sizeof *watched + key.size);
    uint8_t *room = (uint8_t *)(watched + 1);

    watched->slot = orr_key_slot(context, key);
    watched->was_absent = orr_keyspace_get(context->keyspace, watched->slot, key,
                                           context->wall_ms, &(OrrValue){0}) != ORR_OK;
    watched->openings = node->transit.openings[watched->slot % ORR_OPENING_GROUPS];
    watched->slot_version = orr_slotmap_get(node->context.slotmap, watched->slot).version;
    watched->since_ms = context->wall_ms;
    watched->hash = orr_xxh3(key, 0);
    if (key.size > 0) {
        memcpy(room, key.data, key.size);
    }
    watched->key = orr_bytes(room, key.size);
    watched->version = version_now(context, watched);
    (void)g_hash_table_add(transaction->watched, watched);
}

static void
run_watch(OrrCommandContext *context)
{
    OrrTransaction *transaction = transaction_of(orr_command_client(context));
    OrrValue stale;

    if (transaction->watched == NULL) {
        transaction->watched = g_hash_table_new_full(hash_of, is_same, g_free, NULL);
        g_ptr_array_add(orr_command_node(context)->clients.watchers,
                        orr_command_client(context));
        orr_listeners_set(&orr_command_node(context)->listeners, &LISTENER, true);
    }
    if (orr_command_node(context)->life != ORR_LIFE_UP) {
        transaction->touched = true; /* The rest of the files may change any key. */
        orr_reply_ok(context->reply);
        return;
    }
    for (size_t i = 1; i < context->arg_count; i++) {
        if (watches(transaction, context->args[i], orr_xxh3(context->args[i], 0))) {
            continue;
        }
        if (g_hash_table_size(transaction->watched) == ORR_WATCHED_KEYS_MAX) {
            orr_reply_error(context->reply, "ERR too many watched keys");
            return;
        }
        (void)orr_glance(context, context->args[i], &stale); /* that it goes is no change */
        watch(context, transaction, context->args[i]);
    }
    orr_reply_ok(context->reply);
}

/* Marks the clients that watch the key. */
static void
note_write(OrrNode *node, const OrrRecord *record)
{
    uint64_t hash;

    if (record->kind == ORR_RECORD_FLUSH || record->kind == ORR_RECORD_PIECE) {
        return; /* what a FLUSH took is missed by its version */
    }
    hash = orr_xxh3(record->key, 0);
    for (guint i = 0; i < node->clients.watchers->len; i++) {
        OrrClient *client = g_ptr_array_index(node->clients.watchers, i);

        client->transaction->touched |= watches(client->transaction, record->key, hash);
    }
}

static void
run_unwatch(OrrCommandContext *context)
{
    OrrClient *client = orr_command_client(context);

    if (client->transaction != NULL) {
        remove_watcher(orr_command_node(context), client);
        g_clear_pointer(&client->transaction->watched, g_hash_table_unref);
        client->transaction->touched = false;
    }
    orr_reply_ok(context->reply);
}

/* A key that exists is deleted here when it moves. One that does not exist can be created at
 * another shard, and this node never hears of that. */
static bool
may_have_been_elsewhere(const OrrNode *node, const OrrWatched *watched)
{
    uint16_t slot = watched->slot;

    return watched->was_absent &&
           (watched->slot_version != orr_slotmap_get(node->context.slotmap, slot).version ||
            watched->openings != node->transit.openings[slot % ORR_OPENING_GROUPS] ||
            (node->transit.of_slot(node, slot) & ORR_TRANSIT_LEAVES) != 0);
}

typedef struct ExpirySearch {
    int64_t after_ms;
    int64_t until_ms;
    bool is_found;
} ExpirySearch;

static bool
find_expired(const OrrValue *field, void *context)
{
    ExpirySearch *search = context;

    search->is_found |= field->field_expire_ms != ORR_EXPIRE_NEVER &&
                        field->field_expire_ms > search->after_ms &&
                        field->field_expire_ms <= search->until_ms;
    return true;
}

/* Readers miss an expired field at once, but its delete touches the hash only later. */
static bool
has_lost_field(const OrrCommandContext *context, const OrrWatched *watched)
{
    ExpirySearch search = {watched->since_ms, context->wall_ms, false};
    OrrValue hash;

    for (uint32_t slot = next_slot(context, watched, 0); slot < ORR_SLOT_COUNT;
         slot = next_slot(context, watched, slot + 1)) {
        if (orr_keyspace_get(context->keyspace, (uint16_t)slot, watched->key, context->wall_ms,
                             &hash) == ORR_OK &&
            hash.fields_expire && hash.field_count <= CHECKED_FIELDS_MAX) {
            (void)orr_keyspace_scan_fields(context->keyspace, (uint16_t)slot, watched->key, 0,
                                           SIZE_MAX, find_expired, &search);
        }
    }
    return search.is_found;
}

static bool
was_touched(OrrCommandContext *context, const OrrTransaction *transaction)
{
    GHashTableIter iter;
    gpointer key;

    if (transaction->watched == NULL || transaction->touched) {
        return transaction->watched != NULL;
    }
    g_hash_table_iter_init(&iter, transaction->watched); /* the order does not matter: any */
    while (g_hash_table_iter_next(&iter, &key, NULL)) {
        const OrrWatched *watched = key;

        if (version_now(context, watched) != watched->version ||
            has_lost_field(context, watched) ||
            may_have_been_elsewhere(orr_command_node(context), watched)) {
            return true;
        }
    }
    return false;
}

/* MULTI, EXEC, DISCARD */

static void
run_multi(OrrCommandContext *context)
{
    OrrTransaction *transaction = transaction_of(orr_command_client(context));

    transaction->open = true;
    orr_reply_ok(context->reply);
}

static void
run_discard(OrrCommandContext *context)
{
    OrrClient *client = orr_command_client(context);

    if (!orr_transaction_is_open(client)) {
        orr_reply_error(context->reply, "ERR DISCARD without MULTI");
        return;
    }
    orr_transaction_end(orr_command_node(context), client);
    orr_reply_ok(context->reply);
}

static_assert(ORR_TRANSACTION_SIZE_MAX == 1u << 30, "what clients are told");

/* These commands read no data and take no arguments, so they can wait until the host has
 * applied a CONFIG SET before them. */
static bool
shows_addresses(const OrrCommand *command)
{
    static const char *const NAMES[] = {"cluster|nodes", "cluster|shards", "cluster|slots",
                                        NULL};

    return g_strv_contains(NAMES, command->name);
}

static void
run_queue(OrrNode *node, OrrClient *client, OrrTransaction *transaction)
{
    orr_reply_array(node->reply, transaction->queue->len);
    orr_node_group_begin(node);
    for (guint i = 0; i < transaction->queue->len; i++) {
        const OrrQueued *queued = g_ptr_array_index(transaction->queue, i);
        OrrCommandContext inner =
            orr_client_context(node, client, queued->command, queued->args, queued->arg_count);

        if (client->owed != NULL && shows_addresses(queued->command)) {
            orr_client_owe_command(node, client, queued->command);
        } else {
            orr_client_call(node, &inner);
        }
    }
    orr_node_group_end(node, node->out);
    if (transaction->pushed != NULL) {
        orr_reply_raw(node->reply, orr_reply_bytes(transaction->pushed));
    }
}

/* A change of the map waits for the log, and the next command may depend on it. `redis-cli
 * --cluster fix` sends such transactions. */
static bool
waits_for_log(const OrrNode *node, const OrrClient *client)
{
    const OrrTransaction *transaction = client->transaction;

    for (guint i = 0; i < transaction->queue->len; i++) {
        const OrrQueued *queued = g_ptr_array_index(transaction->queue, i);

        if (!g_str_has_prefix(queued->command->name, "cluster|")) {
            return false;
        }
    }
    return (transaction->flags & ORR_COMMAND_ADMIN) != 0 &&
           node->coordinator->needs_raft != NULL && node->coordinator->needs_raft(node);
}

/* The answers of the commands become the elements of the answer to EXEC. */
static void
run_as_pipeline(OrrNode *node, OrrClient *client, const GPtrArray *queue)
{
    OrrReply *head = orr_reply_new();
    OrrReply *requests = orr_reply_new();

    orr_reply_array(head, queue->len);
    for (guint i = 0; i < queue->len; i++) {
        const OrrQueued *queued = g_ptr_array_index(queue, i);

        orr_reply_array(requests, queued->arg_count);
        for (size_t word = 0; word < queued->arg_count; word++) {
            orr_reply_bulk(requests, queued->args[word]);
        }
    }
    orr_client_run_later(node, client, orr_reply_bytes(head), orr_reply_bytes(requests));
    orr_reply_free(head);
    orr_reply_free(requests);
}

/* With `hash-slot-by: field`, a transaction reaches only the fields of one slot. So DEL, EXPIRE
 * or PERSIST would change a part of a hash that exists, or that the transaction begins. */
static bool
changes_spread_hash(const OrrCommandContext *context, const GPtrArray *queue)
{
    g_autoptr(GHashTable) hashes = g_hash_table_new_full(hash_of, is_same, g_free, NULL);

    for (guint i = 0; i < queue->len; i++) {
        const OrrQueued *queued = g_ptr_array_index(queue, i);
        const OrrCommand *command = queued->command;

        if ((command->flags & ORR_COMMAND_WRITE) == 0 || command->first_key != 1 ||
            (command->group != ORR_GROUP_HASH && command->group != ORR_GROUP_GENERIC)) {
            continue;
        }
        for (size_t k = 1;
             k < (command->last_key < 0 ? queued->arg_count : (size_t)command->last_key + 1);
             k++) {
            OrrWatched name = {.hash = orr_xxh3(queued->args[k], 0), .key = queued->args[k]};

            if (command->group == ORR_GROUP_HASH) {
                (void)g_hash_table_add(hashes, g_memdup2(&name, sizeof name));
            } else if (orr_keyspace_next_part(context->keyspace, name.key, 0) <
                           ORR_SLOT_COUNT ||
                       g_hash_table_contains(hashes, &name)) {
                return true;
            }
        }
    }
    return false;
}

/* Under lww, the commands that give up or take slots need fresh answers of the shard's members.
 * They cannot wait inside the transaction, so EXEC waits before it runs any command. */
static bool
waits_for_members(OrrNode *node, OrrClient *client)
{
    const GPtrArray *queue = client->transaction->queue;
    OrrSlotRange all = {0, ORR_SLOT_COUNT - 1};
    OrrTime since_ns = orr_client_parked_at(node, client);
    bool gives = false;
    bool takes = false;

    for (guint i = 0; i < queue->len && node->era.kind->merges; i++) {
        const char *name = ((const OrrQueued *)g_ptr_array_index(queue, i))->command->name;

        gives |= g_str_has_prefix(name, "cluster|delslots");
        takes |= g_str_has_prefix(name, "cluster|addslots") ||
                 g_str_has_prefix(name, "cluster|setslot");
    }
    return ((gives && !orr_copies_probe(node, since_ns)) ||
            (takes && !node->era.kind->has_no_strays(node, all, since_ns))) &&
           orr_quiesce_park(node, client);
}

static void
run_exec(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    OrrClient *client = orr_command_client(context);
    OrrTransaction *transaction = client->transaction;
    const char *error;

    if (!orr_transaction_is_open(client)) {
        orr_reply_error(context->reply, "ERR EXEC without MULTI");
        return;
    }
    if (transaction->spoilt) {
        orr_reply_error(context->reply,
                        "EXECABORT Transaction discarded because of previous errors.");
    } else if (was_touched(context, transaction)) {
        orr_reply_null_array(context->reply);
    } else if ((error = orr_transaction_size_error(node, client)) != NULL) {
        orr_reply_error(context->reply, error);
    } else if (orr_hashes_are_spread(context) &&
               changes_spread_hash(context, transaction->queue)) {
        orr_reply_error(context->reply,
                        "EXECABORT Transaction discarded: the fields of a hash are spread over "
                        "the cluster (hash-slot-by: field). Send DEL, EXPIRE and other "
                        "commands on the whole hash outside the transaction");
    } else if (waits_for_log(node, client) &&
               (client->reply_mode != ORR_REPLY_ON || client->subscriptions != NULL ||
                client->tracker != NULL || client->monitor)) {
        orr_reply_error(context->reply,
                        "EXECABORT Transaction discarded: it waits for the Raft log. Send it "
                        "on a connection with replies, and without pushed messages");
    } else if (waits_for_log(node, client)) {
        run_as_pipeline(node, client, transaction->queue);
    } else if ((transaction->flags & ORR_COMMAND_ADMIN) != 0 &&
               waits_for_members(node, client)) {
        return;
    } else {
        uint64_t before = orr_copies_position(node);

        transaction->running = true;
        node->data.group.measured = true;
        run_queue(node, client, transaction);
        node->data.group.measured = false;
        node->statistics.transactions++;
        context->writes += orr_copies_position(node) != before;
    }
    orr_transaction_end(node, client);
}

#define AT_ONCE                                                                                \
    (ORR_COMMAND_NOSCRIPT | ORR_COMMAND_LOADING | ORR_COMMAND_STALE | ORR_COMMAND_AT_ONCE)
#define QUICK (AT_ONCE | ORR_COMMAND_FAST | ORR_COMMAND_ALLOW_BUSY)
#define ROW(name_, arity_, flags_, since_, run_, summary_)                                     \
    {.name = name_,                                                                            \
     .arity = arity_,                                                                          \
     .flags = flags_,                                                                          \
     .group = ORR_GROUP_TRANSACTIONS,                                                          \
     .summary = summary_,                                                                      \
     .since = since_,                                                                          \
     .run = run_}

const OrrCommand orr_commands_transaction[] = {
    ROW("discard", 1, QUICK, "2.0.0", run_discard, "Forgets what was queued."),
    ROW("exec", 1, AT_ONCE | ORR_COMMAND_SKIP_SLOWLOG, "1.2.0", run_exec,
        "Runs what was queued, all at once."),
    ROW("multi", 1, QUICK | ORR_COMMAND_ALONE, "1.2.0", run_multi,
        "Queues commands from now on."),
    ROW("unwatch", 1, QUICK & ~(uint32_t)ORR_COMMAND_AT_ONCE, "2.2.0", run_unwatch,
        "Forgets what is watched."),
    {.name = "watch",
     .arity = -2,
     .flags = QUICK | ORR_COMMAND_ALONE,
     .first_key = 1,
     .last_key = -1,
     .key_step = 1,
     .group = ORR_GROUP_TRANSACTIONS,
     .summary = "Lets EXEC run only if these keys stay as they are.",
     .since = "2.2.0",
     .run = run_watch},
    ORR_COMMANDS_END,
};
