/* client.c - connections: a node reads whole commands from their bytes. */
#include "node/clients/client.h"
#include "node/clients/era_commands.h"

#include "node/clients/client_large.h"
#include "node/clients/client_line.h"
#include "node/clients/export.h"
#include "node/clients/meter.h"
#include "node/clients/pubsub.h"
#include "node/clients/session.h"
#include "node/clients/slot_use.h"
#include "node/clients/tracking.h"
#include "node/clients/transaction.h"

#define INPUT_KEPT (64u << 10) /* bytes of room that a client keeps for its next request */

OrrClient *
orr_client_find(const OrrNode *node, uint64_t id)
{
    gint64 key = (gint64)id;
    OrrClient *newest = node->clients.newest[id % ORR_NEWEST_CLIENTS];

    return newest != NULL && newest->id == id ? newest
                                              : g_hash_table_lookup(node->clients.by_id, &key);
}

static void
free_client(OrrClient *client)
{
    orr_ahead_free(client->ahead);
    orr_client_forget_reads(client);
    orr_owed_free(client->owed);
    orr_reply_free(client->rest);
    g_byte_array_unref(client->input);
    orr_request_parser_free(client->parser);
    g_free(client->name);
    g_free(client->library_name);
    g_free(client->library_version);
    g_free(client);
}

static OrrStatus
on_client_down(OrrNode *node, OrrClient *client)
{
    if (client == NULL) {
        return ORR_REFUSED;
    }
    orr_large_end(node, client);
    node->clients.input_size -= orr_client_input_size(client);
    (void)g_ptr_array_remove(node->clients.waiting, client);
    (void)g_ptr_array_remove(node->clients.gone, client);
    (void)g_ptr_array_remove(node->clients.monitors, client);
    orr_pubsub_drop_client(node, client);
    orr_tracking_end(node, client);
    orr_transaction_end(node, client);
    orr_export_end(node, client);
    node->clients.newest[client->id % ORR_NEWEST_CLIENTS] = NULL;
    g_hash_table_remove(node->clients.by_id, &client->id);
    free_client(client);
    return ORR_OK;
}

/* A client may send many commands, take no answers and leave. They were kept for it to take its
 * answers first; that is over, so they are run now, a part in each step. */
static bool
leaves_commands(const OrrClient *client)
{
    return client->waiting == ORR_CLIENT_WAITS_FOR_ROOM && orr_client_input_size(client) > 0 &&
           client->export == NULL && !client->closing && !client->refused;
}

/* The node, and not the client, has put these commands off: behind a large value or an answer
 * of a peer. A transaction that runs one command at a time must end, too. */
static bool
waits_with_commands(const OrrClient *client)
{
    bool is_delayed = client->waiting == ORR_CLIENT_WAITS_FOR_PEER ||
                      client->waiting == ORR_CLIENT_WAITS_TO_WRITE;

    if (client->closing || client->refused) {
        return false;
    }
    return client->has_slow_transaction
               ? is_delayed || client->waiting == ORR_CLIENT_WAITS_FOR_KEY
               : is_delayed && orr_client_input_size(client) > 0;
}

static OrrStatus
on_client_link_down(OrrNode *node, OrrClient *client)
{
    if (client == NULL || client->gone ||
        !(leaves_commands(client) || waits_with_commands(client))) {
        return on_client_down(node, client);
    }
    client->gone = true;
    g_clear_pointer(&client->rest, orr_reply_free);
    orr_pubsub_drop_client(node, client);
    orr_tracking_end(node, client);
    (void)g_ptr_array_remove(node->clients.monitors, client);
    if (client->waiting == ORR_CLIENT_WAITS_FOR_ROOM) { /* orr_client_go_on() adds the others */
        g_ptr_array_add(node->clients.gone, client);
    }
    return ORR_OK;
}

/* Large values are written one at a time. Clients that time out and send them again would
 * otherwise fill that queue without end. */
static bool
has_waited_too_long(OrrNode *node, OrrClient *client, OrrEffects *out)
{
    bool is_late =
        client->waiting == ORR_CLIENT_WAITS_TO_WRITE && client->ahead == NULL &&
        node->now.mono_ns - client->active_at > node->config.settings.node_timeout_ns;

    if (is_late) {
        orr_client_trace_refused(node, client,
                                 "it has left, and its large value waits too long", out);
    }
    return is_late;
}

void
orr_clients_run_gone(OrrNode *node, OrrEffects *out)
{
    for (guint i = node->clients.gone->len; i-- > 0;) {
        OrrClient *client = g_ptr_array_index(node->clients.gone, i);
        size_t before = orr_client_input_size(client);

        client->waiting = ORR_CLIENT_GOES_ON;
        orr_client_process(node, client, out);
        g_clear_pointer(&client->rest, orr_reply_free);
        if (orr_client_input_size(client) < before) {
            client->active_at = node->now.mono_ns;
        }
        if (waits_with_commands(client) && !has_waited_too_long(node, client, out)) {
            (void)g_ptr_array_remove_index_fast(node->clients.gone, i);
        } else if (client->waiting != ORR_CLIENT_WAITS_FOR_ROOM ||
                   orr_client_input_size(client) == before) {
            (void)on_client_down(node, client);
        }
    }
}

OrrStatus
orr_node_on_client_link(OrrNode *node, const OrrEvent *event)
{
    OrrClient *client = orr_client_find(node, event->link.client);
    OrrRequestLimits limits = orr_request_limits_default();

    if (event->link.state == ORR_LINK_CLIENT_DOWN) {
        return on_client_link_down(node, client);
    }
    if (client != NULL) {
        return ORR_REFUSED;
    }
    if (g_hash_table_size(node->clients.by_id) >= node->config.settings.clients_max) {
        node->statistics.connections_rejected++;
        return ORR_FULL;
    }
    client = g_new0(OrrClient, 1);
    client->id = event->link.client;
    client->remote = event->link.peer;
    client->local = event->link.local;
    client->secure = event->link.secure;
    client->input = g_byte_array_new();
    client->parser = orr_request_parser_new(&limits);
    client->protocol = 2;
    client->since = client->active_at = node->now.mono_ns;
    orr_session_begin(node, client);
    orr_client_idle_begin(node);
    node->statistics.connections_received++;
    node->clients.newest[client->id % ORR_NEWEST_CLIENTS] = client;
    g_hash_table_insert(node->clients.by_id, &client->id, client);
    return ORR_OK;
}

static gboolean
free_each(gpointer key, gpointer value, gpointer node)
{
    (void)key;
    orr_pubsub_drop_client(node, value);
    orr_tracking_end(node, value);
    orr_transaction_end(node, value);
    orr_export_end(node, value);
    free_client(value);
    return true;
}

void
orr_clients_free_all(OrrNode *node)
{
    memset(node->clients.newest, 0, ORR_NEWEST_CLIENTS * sizeof(OrrClient *));
    g_hash_table_foreach_remove(node->clients.by_id, free_each, node);
}

bool
orr_parse_u64(OrrBytes text, uint64_t *value)
{
    uint64_t number = 0;

    if (text.size == 0 || text.size > 19) {
        return false;
    }
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] < '0' || text.data[i] > '9') {
            return false;
        }
        number = number * 10 + (text.data[i] - (uint64_t)'0');
    }
    *value = number;
    return true;
}

bool
orr_word_is(OrrBytes word, const char *name)
{
    return word.size == strlen(name) &&
           g_ascii_strncasecmp((const char *)word.data, name, word.size) == 0;
}

/* Requests */

/* A client gets a bounded part of its answers and changes at once, whatever it asks for. */
static bool
must_end_turn(const OrrNode *node)
{
    return orr_reply_left(node->reply) >= ORR_CLIENT_ANSWER_MAX ||
           node->clients.changes >= ORR_CLIENT_CHANGES_MAX ||
           orr_log_pending(node->data.log) >= node->clients.turn_log_size;
}

/* Runs the commands of node->clients.pipeline up to one that waits; returns the bytes they
 * took. */
static size_t
run_pipeline(OrrNode *node, OrrClient *client)
{
    const OrrPipeline *pipeline = node->clients.pipeline;
    size_t used = 0;

    for (size_t i = 0; i < pipeline->count && orr_client_reads(client) && !must_end_turn(node);
         i++) {
        const OrrPipelined *item = &pipeline->commands[i];

        if (item->arg_count > 0) {
            orr_client_execute(node, client, item);
        }
        if (orr_client_reads_again(client)) {
            break;
        }
        used = item->used;
    }
    if (pipeline->count > 0 && used < pipeline->commands[pipeline->count - 1].used) {
        orr_request_parser_reset(client->parser); /* it sees the others again */
    }
    return used;
}

/* True if a client has had its turn: a long pipeline that was kept goes on in the next step,
 * and others are served between. */
static bool
has_run_enough(const OrrNode *node, size_t used)
{
    return must_end_turn(node) || used >= ORR_CLIENT_RUN_MAX;
}

/* Runs what has come from a client, up to a command that waits; returns the bytes it took. */
static size_t
run_commands(OrrNode *node, OrrClient *client, OrrBytes bytes, OrrStatus *status)
{
    size_t used = 0;

    *status = ORR_OK;
    while (*status == ORR_OK && orr_client_reads(client) && !has_run_enough(node, used)) {
        OrrBytes rest = orr_bytes(bytes.data + used, bytes.size - used);

        *status = orr_pipeline_read(node->clients.pipeline, client->parser, rest,
                                    node->config.settings.hash_slot_by);
        if (node->life == ORR_LIFE_UP) {
            if (node->config.settings.slot_stats) {
                orr_slot_use_prefetch(node);
            }
            orr_pipeline_fetch(node->clients.pipeline, node->keyspace, node->context.slotmap);
            if (node->era.kind->commands != NULL) {
                node->era.kind->commands->prefetch(node);
            }
        }
        bool stranger = !client->authenticated;

        used += run_pipeline(node, client);
        if (*status == ORR_MALFORMED && stranger && client->authenticated) {
            *status = ORR_OK; /* what was too long for a stranger is read once more */
        }
    }
    return used;
}

/* What is not understood yet is kept. */
static void
keep_input(OrrNode *node, OrrClient *client, OrrBytes bytes)
{
    g_byte_array_append(client->input, bytes.data, (guint)bytes.size);
    node->clients.input_size += bytes.size;
}

/* A GByteArray counts in 32 bits: an `input-max` above this counts as this. */
#define INPUT_ROOM ((size_t)3 << 30)
#define REFUSED_SIZE_MAX ((size_t)64 << 20) /* bytes that a refused client may still send */
#define STRANGER_INPUT_MAX (1u << 20) /* bytes, of a client that has not said its password */

/* Closes a client that has sent more than may wait. What waits is given up at once. The client
 * is told why, behind the answers of before. */
static void
refuse_input(OrrNode *node, OrrClient *client, const char *why, OrrEffects *out)
{
    node->clients.input_size -= orr_client_input_size(client);
    g_byte_array_unref(client->input);
    client->input = g_byte_array_new();
    client->input_at = 0;
    orr_client_trace_refused(node, client, why, out);
    if (client->export != NULL) {
        orr_client_kill(node, client, out); /* it would be taken for a part of the file */
        return;
    }
    orr_reply_clear(node->reply);
    orr_reply_set_protocol(node->reply, client->protocol);
    orr_reply_error(node->reply, why);
    if (client->rest != NULL) {
        orr_reply_raw(client->rest, orr_reply_bytes(node->reply));
        client->refused = true;
        return;
    }
    client->closing = true;
    orr_node_answer(node, client->id, true, out);
}

/* Goes on with the answers of a client whose requests are refused, then closes it; at once if
 * it still does nothing but send. */
static void
end_refused(OrrNode *node, OrrClient *client, size_t size, OrrEffects *out)
{
    client->refused_size += size;
    if (size == 0 && client->rest != NULL) {
        orr_client_send_rest(client, out);
    } else if (client->rest == NULL || client->refused_size > REFUSED_SIZE_MAX) {
        orr_client_kill(node, client, out);
    }
}

/* The client whose requests take most, save those that asked not to be closed for it (CLIENT
 * NO-EVICT); the oldest of several. NULL: there is none. */
static OrrClient *
find_largest_input(const OrrNode *node)
{
    OrrClient *largest = NULL;
    GHashTableIter iter;
    gpointer value;

    g_hash_table_iter_init(&iter, node->clients.by_id);
    while (g_hash_table_iter_next(&iter, NULL, &value)) {
        OrrClient *client = value;
        size_t size = client->no_evict ? 0 : orr_client_input_size(client);
        size_t most = largest == NULL ? 0 : orr_client_input_size(largest);

        if (size > most || (size == most && size > 0 && client->id < largest->id)) {
            largest = client;
        }
    }
    return largest;
}

/* True if a client may go on sending. */
static bool
check_input(OrrNode *node, OrrClient *client, OrrEffects *out)
{
    const OrrSettings *settings = &node->config.settings;
    size_t size = orr_client_input_size(client);
    OrrClient *largest;

    if (size > MIN(settings->input_max, INPUT_ROOM)) {
        refuse_input(node, client,
                     "ERR more bytes of requests wait than client-query-buffer-limit allows",
                     out);
    } else if (size > STRANGER_INPUT_MAX && !client->authenticated &&
               node->life == ORR_LIFE_UP) {
        refuse_input(node, client, "NOAUTH Authentication required.", out);
    }
    while (settings->inputs_max > 0 && node->clients.input_size > settings->inputs_max &&
           (largest = find_largest_input(node)) != NULL) {
        refuse_input(node, largest,
                     "OOM more bytes of requests wait than maxmemory-clients allows", out);
    }
    return !client->closing && !client->refused;
}

/* What has been run makes room when it is most of what is there: so each byte is moved about
 * once, however many steps a long pipeline takes. */
static void
drop_input(OrrNode *node, OrrClient *client, size_t used)
{
    GByteArray *before = client->input;
    size_t left;

    node->clients.input_size -= used;
    client->input_at += used;
    left = orr_client_input_size(client);
    if (client->input_at <= left) {
        return;
    }
    if (client->input_at > INPUT_KEPT) { /* and is given back */
        client->input = g_byte_array_new();
        g_byte_array_append(client->input, before->data + client->input_at, (guint)left);
        g_byte_array_unref(before);
    } else {
        g_byte_array_remove_range(before, 0, (guint)client->input_at);
    }
    client->input_at = 0;
}

static size_t
process(OrrNode *node, OrrClient *client, OrrBytes bytes, OrrEffects *out)
{
    OrrStatus status;
    size_t used;

    orr_reply_clear(node->reply);
    orr_reply_set_protocol(node->reply, client->protocol);
    if (client->export != NULL && orr_export_failure(client->export) != NULL) {
        orr_client_trace_refused(node, client, orr_export_failure(client->export), out);
        orr_client_kill(node, client, out);
        return 0;
    }
    if (client->export != NULL && !orr_export_go_on(node, client)) {
        client->waiting = ORR_CLIENT_WAITS_FOR_ROOM;
        orr_node_answer_part(node, client->id, out);
        return 0;
    }
    node->clients.running = client;
    node->clients.changes = 0;
    node->clients.turn_log_size = orr_log_pending(node->data.log) + ORR_CLIENT_WRITE_MAX;
    orr_meter_begin(node->meter);
    used = run_commands(node, client, bytes, &status);
    orr_meter_end(node->meter);
    if (node->tracking != NULL) {
        orr_tracking_deliver(node, out);
    }
    node->clients.running = NULL;
    if (client->owed != NULL) {
        orr_client_keep_owed(node, client);
    }
    client->output_bytes += orr_reply_left(node->reply);
    if (has_run_enough(node, used) && used < bytes.size && orr_client_reads(client)) {
        client->waiting = ORR_CLIENT_WAITS_FOR_ROOM;
    }
    if (status == ORR_MALFORMED && orr_client_reads(client)) {
        orr_reply_error_about(node->reply, "ERR ",
                              orr_bytes_of_string(node->clients.pipeline->error), "");
        client->closing = true;
    }
    if (client->waiting == ORR_CLIENT_WAITS_FOR_ROOM) {
        orr_node_answer_part(node, client->id, out);
    } else if (orr_reply_size(node->reply) > 0 || client->closing) {
        orr_node_answer(node, client->id, client->closing, out);
    }
    return used;
}

/* The same with what has been kept of its stream. */
void
orr_client_process(OrrNode *node, OrrClient *client, OrrEffects *out)
{
    if (orr_client_reads(client)) {
        size_t used = process(
            node, client,
            orr_bytes(client->input->data + client->input_at, orr_client_input_size(client)),
            out);

        drop_input(node, client, used);
    }
}

/* The client has taken most of what it was sent. False: the rest is not all out yet. */
static bool
on_room(OrrClient *client, OrrEffects *out)
{
    if (client->rest != NULL) {
        orr_client_send_rest(client, out);
        return false;
    }
    client->waiting = ORR_CLIENT_GOES_ON;
    return true;
}

OrrStatus
orr_node_on_request(OrrNode *node, const OrrEvent *event, OrrEffects *out)
{
    OrrClient *client = orr_client_find(node, event->request.client);
    OrrBytes bytes = event->request.bytes;

    if (client == NULL || client->closing || client->gone) {
        return ORR_REFUSED;
    }
    node->statistics.input_bytes += bytes.size;
    client->input_bytes += bytes.size;
    client->active_at = node->now.mono_ns;
    if (client->refused) {
        end_refused(node, client, bytes.size, out);
        return ORR_FULL;
    }
    if (bytes.size == 0 && client->waiting == ORR_CLIENT_WAITS_FOR_ROOM &&
        !on_room(client, out)) {
        return ORR_OK;
    }
    if (event->request.full && orr_client_reads(client)) {
        client->waiting = ORR_CLIENT_WAITS_FOR_ROOM;
    }
    if (orr_client_input_size(client) == 0 && orr_client_reads(client) &&
        node->life != ORR_LIFE_BOOTING) {
        size_t used = process(node, client, bytes, out); /* as usual: nothing is copied */

        if (used < bytes.size) {
            keep_input(node, client, orr_bytes(bytes.data + used, bytes.size - used));
        }
        return ORR_OK;
    }
    keep_input(node, client, bytes);
    if (node->life != ORR_LIFE_BOOTING) {
        orr_client_process(node, client, out);
    }
    return client->closing || check_input(node, client, out) ? ORR_OK : ORR_FULL;
}

void
orr_client_kill(OrrNode *node, OrrClient *client, OrrEffects *out)
{
    if (client->closing) {
        return;
    }
    client->closing = true;
    if (client != node->clients.running) {
        orr_effects_reply(out, client->id, ORR_BYTES_EMPTY, true);
    }
}

/* All of them */

static int
compare_clients(gconstpointer a, gconstpointer b)
{
    uint64_t x = (*(OrrClient *const *)a)->id;
    uint64_t y = (*(OrrClient *const *)b)->id;

    return (x > y) - (x < y);
}

GPtrArray *
orr_clients_sorted(const OrrNode *node)
{
    GPtrArray *list = g_ptr_array_new();
    GHashTableIter iter;
    gpointer client;

    g_hash_table_iter_init(&iter, node->clients.by_id);
    while (g_hash_table_iter_next(&iter, NULL, &client)) {
        g_ptr_array_add(list, client);
    }
    g_ptr_array_sort(list, compare_clients);
    return list;
}

/* The node is up: what clients asked meanwhile is answered, in the order they came. */
void
orr_node_clients_up(OrrNode *node, OrrEffects *out)
{
    g_autoptr(GPtrArray) list = orr_clients_sorted(node);

    for (guint i = 0; i < list->len; i++) {
        OrrClient *client = g_ptr_array_index(list, i);

        if (orr_client_input_size(client) > 0) {
            orr_client_process(node, client, out);
        }
    }
}
