/* range_stream.c - the records that a source sends: a copy of the keys, mixed with the writes
 * to slots that the copy has reached, in the order in which both happened.
 *
 *     keyspace --copy--> [ waiting chunks ] --> [ sent chunks ] --ACK--> freed
 *     clients --writes-->
 *
 * The copy and the writes each have their own limit of bytes in these queues. So writes cannot
 * starve the copy, and clients wait if they write faster than the target applies. A large value
 * is not copied into the queue: the chunk holds a reference, which later writes do not change.
 */
#include "data/keyspace_sample.h"
#include "node/data/large.h"
#include "node/moves/ranges/range.h"

#include <orrery/slots.h>

#define WINDOW_MIN                                                                             \
    (128u << 10) /* bytes of the copy in the queues; writes get twice as many                  \
                  */
#define WINDOW_MAX (1u << 20)
#define WINDOW_SHARE 800u   /* of the memory for keys */
#define LARGE_NUMBER 1u     /* large values go one after the other, so one number serves all */
#define DELAY_MAX_MS 30000  /* A record is expected to reach the target within this time. */
#define CLOCK_SLACK_MS 5000 /* The clock of the target may be this far ahead. */
#define RESENT_SIZE_MAX 4096u /* A renewal may send a key of this size again and again. */
#define SAMPLED_FIELDS 32u

typedef struct Chunk {
    GByteArray *body;
    size_t copy_size; /* bytes that count against each of the two limits */
    size_t write_size;
    OrrBlob *blob; /* the value of the only record in `body`, to be sent before it; or NULL */
    size_t blob_sent;
    int64_t due_ms; /* Under lww the chunk renews a key that the target ends at this time. */
} Chunk;

struct OrrRangeStream {
    OrrRangeMove *move;
    GQueue waiting; /* of Chunk */
    GQueue sent;
    uint64_t acked; /* chunks */
    uint64_t round; /* grows when chunks are sent again, so that one loss is repaired once */
    OrrTime progress_at;
    size_t window;
    size_t copy_size; /* sums over both queues */
    size_t write_size;
    size_t blob_size;
    size_t sent_size;
    size_t range; /* that the cursor is in */
    OrrKeyspaceCursor cursor;
    GByteArray *last_hash; /* its name, to count it once */
    uint32_t last_slot;
    uint64_t keys_end; /* the allowance ends when the view has these counts */
    uint64_t bytes_end;
    /* Under lww the target has these keys, each a GBytes, without their expiry until the pause.
     */
    GTree *deferred;
    size_t deferred_size; /* Their expiries take so many bytes, at most one window. */
};

static void
free_chunk(gpointer data)
{
    Chunk *chunk = data;

    g_byte_array_unref(chunk->body);
    orr_blob_unref(chunk->blob);
    g_free(chunk);
}

static gint
compare_keys(gconstpointer one, gconstpointer other, gpointer unused)
{
    (void)unused;
    return g_bytes_compare(one, other);
}

OrrRangeStream *
orr_stream_new(const OrrNode *node, OrrRangeMove *move, bool paced)
{
    OrrRangeStream *stream = g_new0(OrrRangeStream, 1);
    size_t share = orr_keyspace_used(node->keyspace) / WINDOW_SHARE;

    stream->move = move;
    stream->window = CLAMP(share, WINDOW_MIN, WINDOW_MAX);
    stream->cursor = orr_keyspace_cursor(move->view.slots[0].first, move->view.slots[0].last);
    stream->last_hash = g_byte_array_new();
    stream->last_slot = ORR_SLOT_COUNT;
    stream->deferred = g_tree_new_full(compare_keys, NULL, (GDestroyNotify)g_bytes_unref, NULL);
    stream->keys_end = stream->bytes_end = paced ? 0 : ORR_RANGE_UNLIMITED;
    return stream;
}

void
orr_stream_free(OrrRangeStream *stream)
{
    g_queue_clear_full(&stream->waiting, free_chunk);
    g_queue_clear_full(&stream->sent, free_chunk);
    g_byte_array_unref(stream->last_hash);
    g_tree_unref(stream->deferred);
    g_free(stream);
}

void
orr_stream_allow(OrrRangeStream *stream, uint64_t keys, uint64_t bytes)
{
    const OrrRangeView *view = &stream->move->view;

    stream->keys_end = view->keys + MIN(keys, UINT64_MAX - view->keys);
    stream->bytes_end = view->bytes + MIN(bytes, UINT64_MAX - view->bytes);
}

/* Filling the queue */

static Chunk *
new_chunk(const OrrRangeStream *stream)
{
    Chunk *chunk = g_new0(Chunk, 1);

    chunk->due_ms = INT64_MAX;
    chunk->body = orr_range_body(&stream->move->view.name);
    return chunk;
}

static size_t
append(Chunk *chunk, const OrrRecord *record)
{
    guint at = chunk->body->len;

    g_byte_array_set_size(chunk->body, at + (guint)orr_record_size(record));
    return orr_record_encode(record, chunk->body->data + at);
}

static bool
is_complete(const Chunk *chunk)
{
    return chunk->blob != NULL || chunk->body->len >= ORR_RANGE_CHUNK_SIZE;
}

/* `blob` has the record's value, or is NULL if the record itself has it. */
static void
add(OrrRangeStream *stream, const OrrRecord *record, OrrBlob *blob, bool is_write)
{
    OrrRangeView *view = &stream->move->view;
    Chunk *chunk = g_queue_peek_tail(&stream->waiting);
    size_t size;

    if (chunk == NULL || blob != NULL || is_complete(chunk)) {
        chunk = new_chunk(stream);
        g_queue_push_tail(&stream->waiting, chunk);
    }
    if (blob == NULL) {
        size = append(chunk, record);
    } else {
        OrrRecord named = *record;

        named.number = LARGE_NUMBER;
        named.value.data = NULL;
        chunk->blob = orr_blob_ref(blob);
        stream->blob_size += record->value.size;
        size = append(chunk, &named) + record->value.size;
    }
    *(is_write ? &chunk->write_size : &chunk->copy_size) += size;
    *(is_write ? &stream->write_size : &stream->copy_size) += size;
    *(is_write ? &view->write_bytes : &view->bytes) += size;
    view->pending_bytes += size;
}

static bool
is_deferred(const OrrRangeStream *stream, OrrBytes key)
{
    g_autoptr(GBytes) name =
        stream->deferred_size > 0 ? g_bytes_new_static(key.data, key.size) : NULL;

    return name != NULL && g_tree_lookup(stream->deferred, name) != NULL;
}

/* One message with a large value could outlast the node timeout on a slow link. */
static void
add_in_pieces(OrrRangeStream *stream, const OrrRecord *record, OrrBlob *blob, bool is_write)
{
    OrrRecord sent = *record;

    if (is_deferred(stream, record->key)) {
        sent.expire_ms = ORR_EXPIRE_NEVER;
    }
    if (record->value.size <= ORR_RANGE_CHUNK_SIZE) {
        add(stream, &sent, NULL, is_write);
    } else {
        blob = orr_large_blob_of(blob, record->value);
        add(stream, &sent, blob, is_write);
        orr_blob_unref(blob);
    }
}

static bool
begins_key(OrrRangeStream *stream, const OrrRecord *record)
{
    GByteArray *last = stream->last_hash;

    if (record->kind != ORR_RECORD_HASH_FIELD) {
        return record->kind == ORR_RECORD_STRING;
    }
    if (stream->last_slot == record->slot &&
        orr_bytes_equal(orr_bytes(last->data, last->len), record->key)) {
        return false;
    }
    stream->last_slot = record->slot;
    g_byte_array_append(g_byte_array_set_size(last, 0), record->key.data,
                        (guint)record->key.size);
    return true;
}

static void
copy_record(const OrrRecord *record, void *context)
{
    OrrRangeStream *stream = context;

    stream->move->view.keys += begins_key(stream, record);
    add_in_pieces(stream, record, record->blob, false);
}

/* Moves the cursor to the next slot with keys. False: there is none. */
static bool
find_keys(const OrrNode *node, OrrRangeStream *stream)
{
    const OrrRangeView *view = &stream->move->view;
    OrrKeyspaceCursor *cursor = &stream->cursor;

    while (stream->range < view->range_count) {
        uint32_t slot = cursor->done ? ORR_SLOT_COUNT
                                     : orr_keyspace_next_slot(node->keyspace, cursor->slot);

        if (slot <= cursor->last) {
            if (slot != cursor->slot) {
                *cursor = orr_keyspace_cursor((uint16_t)slot, cursor->last);
            }
            return true;
        }
        if (++stream->range < view->range_count) {
            *cursor = orr_keyspace_cursor(view->slots[stream->range].first,
                                          view->slots[stream->range].last);
        }
    }
    return false;
}

/* A step reads two chunks at most. Each of them is acknowledged, which is another step. */
bool
orr_stream_copy(OrrNode *node, OrrRangeStream *stream)
{
    const OrrRangeView *view = &stream->move->view;
    uint64_t bytes_end =
        MIN(stream->bytes_end, view->bytes + UINT64_C(2) * ORR_RANGE_CHUNK_SIZE);
    uint64_t keys = view->keys;

    while (find_keys(node, stream) && view->keys < stream->keys_end &&
           view->bytes < bytes_end && stream->copy_size < stream->window) {
        (void)orr_keyspace_iterate(node->keyspace, &stream->cursor, 1, copy_record, stream);
    }
    node->transit.ranges->totals.keys += view->keys - keys;
    return stream->range == view->range_count;
}

static bool
has_reached(const OrrRangeStream *stream, uint16_t slot)
{
    const OrrKeyspaceCursor *cursor = &stream->cursor;

    return stream->range == stream->move->view.range_count || slot < cursor->slot ||
           (slot == cursor->slot && (cursor->position != 0 || cursor->inside));
}

typedef struct Renewal {
    OrrRangeStream *stream;
    OrrRecord record;
} Renewal;

static bool
add_field(const OrrValue *field, void *context)
{
    Renewal *renewal = context;

    renewal->record.field = field->key;
    renewal->record.value = field->value;
    renewal->record.field_expire_ms = field->field_expire_ms;
    add_in_pieces(renewal->stream, &renewal->record, NULL, true);
    return true;
}

/* True if the record changes at most the expiry of its key, which is then in `old`. lww may
 * report that as a write of the whole string, or of each field. */
static bool
only_renews(const OrrNode *node, const OrrRecord *record, OrrValue *old)
{
    OrrValue field;

    if (orr_keyspace_get(node->keyspace, record->slot, record->key, ORR_ANY_TIME, old) !=
        ORR_OK) {
        return false;
    }
    if (record->kind == ORR_RECORD_HASH_FIELD) {
        return orr_keyspace_get_field(node->keyspace, record->slot, record->key, record->field,
                                      ORR_ANY_TIME, &field) == ORR_OK &&
               field.field_expire_ms == record->field_expire_ms &&
               orr_bytes_equal(field.value, record->value);
    }
    return record->kind == ORR_RECORD_EXPIRE ||
           (record->kind == ORR_RECORD_STRING && old->type == ORR_KEY_STRING &&
            orr_bytes_equal(record->value, old->value));
}

static OrrRecord
expiry_of(uint16_t slot, OrrBytes key, OrrVersion version, int64_t expire_ms)
{
    return (OrrRecord){.kind = ORR_RECORD_EXPIRE,
                       .slot = slot,
                       .version = version,
                       .key = key,
                       .expire_ms = expire_ms};
}

/* Returns false if the key is small, or if too many expiries wait for the pause already. */
static bool
defer_expiry(const OrrNode *node, OrrRangeStream *stream, const OrrRecord *record)
{
    OrrRecord expiry = expiry_of(record->slot, record->key, record->version, INT64_MAX);
    size_t size = stream->deferred_size + orr_record_size(&expiry);

    if (size > stream->window ||
        orr_keyspace_sample_memory(node->keyspace, record->slot, record->key, SAMPLED_FIELDS) <=
            RESENT_SIZE_MAX) {
        return false;
    }
    stream->deferred_size = size;
    g_tree_insert(stream->deferred, g_bytes_new(record->key.data, record->key.size), stream);
    return true;
}

void
orr_stream_add_deferred(const OrrNode *node, OrrRangeStream *stream)
{
    for (GTreeNode *at = g_tree_node_first(stream->deferred); at != NULL;
         at = g_tree_node_next(at)) {
        GBytes *name = g_tree_node_key(at);
        OrrBytes key = orr_bytes(g_bytes_get_data(name, NULL), g_bytes_get_size(name));
        uint16_t slot = orr_slot_of_key(key);
        OrrValue value;

        if (orr_keyspace_get(node->keyspace, slot, key, ORR_ANY_TIME, &value) == ORR_OK) {
            OrrRecord expiry = expiry_of(slot, key, value.version, value.expire_ms);

            add(stream, &expiry, NULL, true);
        }
    }
    g_tree_remove_all(stream->deferred);
    stream->deferred_size = 0;
}

/* Under lww the target ends a key at its deadline, also in a hidden slot. A renewal that may
 * arrive later than that brings the data again. A large key then goes without its expiry, so
 * that further renewals send nothing. */
static void
add_merged_write(const OrrNode *node, OrrRangeStream *stream, const OrrRecord *record)
{
    Renewal renewal = {stream, *record};
    bool is_expiry = record->kind == ORR_RECORD_EXPIRE;
    OrrValue old;

    if (!only_renews(node, record, &old)) {
        add_in_pieces(stream, record, NULL, true);
        return;
    }
    if (is_deferred(stream, record->key)) {
        return;
    }
    int64_t due_ms = old.expire_ms != ORR_EXPIRE_NEVER ? old.expire_ms : INT64_MAX;
    bool is_near = due_ms < node->context.cluster_ms + DELAY_MAX_MS;
    bool defers = is_near && defer_expiry(node, stream, record);

    if (!is_near &&
        (is_expiry || (old.type == ORR_KEY_STRING && old.value.size > ORR_RANGE_CHUNK_SIZE))) {
        OrrRecord expiry =
            expiry_of(record->slot, record->key, record->version, record->expire_ms);
        Chunk *chunk;

        add(stream, &expiry, NULL, true);
        chunk = g_queue_peek_tail(&stream->waiting);
        chunk->due_ms = MIN(chunk->due_ms, due_ms);
        return;
    }
    add_in_pieces(stream, record, NULL, true);
    if (old.type == ORR_KEY_HASH && (is_expiry || defers)) {
        renewal.record.kind = ORR_RECORD_HASH_FIELD;
        (void)orr_keyspace_scan_fields(node->keyspace, record->slot, record->key, 0, SIZE_MAX,
                                       add_field, &renewal);
    }
}

void
orr_stream_add_write(OrrNode *node, OrrRangeStream *stream, const OrrRecord *record)
{
    OrrBlob *blob = NULL;

    if (!has_reached(stream, record->slot)) {
        return;
    }
    if (orr_record_is_in_pieces(record)) {
        blob = orr_keyspace_coming_blob(node->keyspace, record->number);
        if (blob == NULL || orr_blob_bytes(blob).size != record->value.size) {
            return; /* the keyspace refuses this record, too */
        }
    }
    if (stream->move->merges) {
        add_merged_write(node, stream, record);
    } else {
        add(stream, record, blob, true);
    }
    node->transit.ranges->due |= stream->sent.length == 0;
    /* Under lww the blobs are copies, and take memory of their own. */
    if (stream->move->view.pending_bytes - (stream->move->merges ? 0 : stream->blob_size) >
        ORR_RANGE_BACKLOG_MAX) {
        orr_range_fail(node, stream->move, ORR_RANGE_TARGET_GONE,
                       "The target is too far behind the writes");
    }
}

/* Sending */

static void
send_chunk(OrrNode *node, const OrrRangeStream *stream, const Chunk *chunk, uint64_t index)
{
    node->transit.ranges->totals.bytes += chunk->body->len;
    orr_range_send(node, &stream->move->shard, ORR_MESSAGE_RANGE_CHUNK,
                   (OrrMove){.index = index, .number = stream->round}, chunk->body, node->out);
}

/* The next piece of a large value, as a chunk of its own. */
static Chunk *
cut_piece(OrrRangeStream *stream, Chunk *large)
{
    OrrBytes value = orr_blob_bytes(large->blob);
    size_t size = MIN(value.size - large->blob_sent, ORR_RANGE_CHUNK_SIZE);
    bool is_write = large->write_size > 0;
    Chunk *piece = new_chunk(stream);

    (void)append(piece, &(OrrRecord){.kind = ORR_RECORD_PIECE,
                                     .version = LARGE_NUMBER,
                                     .number = LARGE_NUMBER,
                                     .offset = large->blob_sent,
                                     .value = orr_bytes(value.data + large->blob_sent, size)});
    *(is_write ? &piece->write_size : &piece->copy_size) = size;
    *(is_write ? &large->write_size : &large->copy_size) -= size;
    large->blob_sent += size;
    stream->blob_size -= size;
    return piece;
}

/* While a chunk is under way, small writes gather in the next one (Nagle, RFC 896). */
void
orr_stream_send(OrrNode *node, OrrRangeStream *stream, bool hurry)
{
    while (stream->waiting.length > 0 && stream->sent_size < 2 * stream->window) {
        Chunk *chunk = g_queue_peek_head(&stream->waiting);

        if (stream->sent.length == 0) {
            stream->progress_at = node->now.mono_ns;
        } else if (!hurry && stream->waiting.length == 1 && !is_complete(chunk)) {
            return;
        }
        if (chunk->blob != NULL && chunk->blob_sent < orr_blob_bytes(chunk->blob).size) {
            chunk = cut_piece(stream, chunk);
        } else {
            g_clear_pointer(&chunk->blob, orr_blob_unref);
            (void)g_queue_pop_head(&stream->waiting);
        }
        send_chunk(node, stream, chunk, orr_stream_sent(stream));
        stream->sent_size += chunk->body->len;
        g_queue_push_tail(&stream->sent, chunk);
    }
}

void
orr_stream_probe(OrrNode *node, const OrrRangeStream *stream)
{
    orr_range_tell(node, stream->move, ORR_MESSAGE_RANGE_CHUNK,
                   (OrrMove){.index = orr_stream_sent(stream), .number = stream->round}, false);
}

void
orr_stream_on_ack(OrrNode *node, OrrRangeStream *stream, const OrrMove *ack)
{
    bool was_full = orr_stream_is_full(stream);

    for (; stream->acked < ack->index && stream->sent.length > 0; stream->acked++) {
        Chunk *chunk = g_queue_pop_head(&stream->sent);

        if (node->context.cluster_ms + CLOCK_SLACK_MS >= chunk->due_ms) {
            orr_range_fail(
                node, stream->move, ORR_RANGE_TARGET_GONE,
                "The target is too far behind: a key may have expired before its renewal");
        }
        stream->copy_size -= chunk->copy_size;
        stream->write_size -= chunk->write_size;
        stream->sent_size -= chunk->body->len;
        stream->progress_at = node->now.mono_ns;
        free_chunk(chunk);
    }
    stream->move->view.pending_bytes = stream->copy_size + stream->write_size;
    node->moves->stir |= was_full && !orr_stream_is_full(stream);
    if ((ack->flags & ORR_RANGE_GAP) != 0 && ack->number == stream->round) {
        uint64_t index = stream->acked;

        stream->round++;
        for (const GList *link = stream->sent.head; link != NULL; link = link->next) {
            send_chunk(node, stream, link->data, index++);
        }
    }
}

uint64_t
orr_stream_sent(const OrrRangeStream *stream)
{
    return stream->acked + stream->sent.length;
}

bool
orr_stream_has_copy(const OrrRangeStream *stream)
{
    return stream->copy_size > 0;
}

/* Once the target has stored the copy, the limit is what a short pause can deliver. */
bool
orr_stream_is_full(const OrrRangeStream *stream)
{
    return stream->write_size >
           (stream->move->stored ? ORR_RANGE_CHUNK_SIZE : 2 * stream->window);
}

OrrTime
orr_stream_stalled_ns(const OrrNode *node, const OrrRangeStream *stream)
{
    return stream->sent.length > 0 ? node->now.mono_ns - stream->progress_at : 0;
}
