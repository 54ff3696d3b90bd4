#include "node/moves/outside/dump.h"

#include "base/moment.h"
#include "data/rdb.h"

#define FIELDS_AT_ONCE 64u

struct OrrDump {
    GByteArray *head;
    GByteArray *foot;
    OrrBlob *body; /* NULL: all of it is in the head */
    GByteArray *fields;
    uint64_t cursor; /* in the hash */
    uint64_t field_count;
    bool read; /* everything is in head and body */
    OrrRdbType type;
    int64_t wall_ahead_ms; /* of the wall clock, by which fields expire there */
    size_t summed;         /* bytes of the body that `sum` is of */
    uint64_t sum;
};

OrrDump *
orr_dump_new(void)
{
    OrrDump *dump = g_new0(OrrDump, 1);

    dump->head = g_byte_array_new();
    dump->foot = g_byte_array_new();
    dump->fields = g_byte_array_new();
    return dump;
}

void
orr_dump_free(OrrDump *dump)
{
    if (dump != NULL) {
        g_byte_array_unref(dump->head);
        g_byte_array_unref(dump->foot);
        g_byte_array_unref(dump->fields);
        orr_blob_unref(dump->body);
        g_free(dump);
    }
}

static size_t
body_size(const OrrDump *dump)
{
    return dump->body == NULL ? 0 : orr_blob_bytes(dump->body).size;
}

static void
read_string(OrrDump *dump, const OrrValue *value)
{
    orr_rdb_begin(dump->head, ORR_RDB_STRING);
    if (value->blob != NULL) {
        orr_rdb_put_length(dump->head, value->value.size);
        dump->body = orr_blob_ref(value->blob);
    } else {
        orr_rdb_put_string(dump->head, value->value);
    }
}

static void
append_to_body(OrrDump *dump, OrrBytes bytes)
{
    orr_blob_write(dump->body, body_size(dump), bytes);
}

static void
append_fields(OrrDump *dump)
{
    append_to_body(dump, orr_bytes(dump->fields->data, dump->fields->len));
    g_byte_array_set_size(dump->fields, 0);
}

static bool
add_field(const OrrValue *field, void *context)
{
    OrrDump *dump = context;

    dump->field_count++;
    orr_rdb_put_string(dump->fields, field->key);
    if (field->blob == NULL) {
        orr_rdb_put_string(dump->fields, field->value);
    } else {
        orr_rdb_put_length(dump->fields, field->value.size);
        append_fields(dump);
        append_to_body(dump, field->value);
    }
    if (dump->type == ORR_RDB_HASH_EXPIRING) {
        orr_rdb_put_expiry(dump->fields,
                           orr_expiry_shift(field->field_expire_ms, dump->wall_ahead_ms));
    }
    return field->blob == NULL || body_size(dump) <= ORR_DUMP_SIZE_MAX;
}

/* True when there are no more fields, or too many. */
static bool
read_fields(OrrDump *dump, const OrrNode *node, const OrrCellName *cell)
{
    size_t before = body_size(dump);

    if (dump->body == NULL) {
        dump->body = orr_blob_new();
    }
    do {
        dump->cursor = orr_keyspace_scan_fields_at(node->keyspace, cell->slot, cell->key,
                                                   dump->cursor, FIELDS_AT_ONCE,
                                                   node->context.cluster_ms, add_field, dump);
        append_fields(dump);
    } while (dump->cursor != 0 && body_size(dump) - before < ORR_DUMP_STEP_SIZE);
    return dump->cursor == 0 || body_size(dump) > ORR_DUMP_SIZE_MAX;
}

/* False: the key is gone. */
static bool
read_value(OrrDump *dump, const OrrNode *node, const OrrCellName *cell)
{
    OrrValue value;

    if (orr_keyspace_get(node->keyspace, cell->slot, cell->key, node->context.cluster_ms,
                         &value) != ORR_OK) {
        return false;
    }
    if (value.type == ORR_KEY_STRING) {
        read_string(dump, &value);
        dump->read = true;
        return true;
    }
    if (dump->body == NULL) { /* nobody writes to it until the dump is sent */
        dump->type = value.fields_expire ? ORR_RDB_HASH_EXPIRING : ORR_RDB_HASH;
        dump->wall_ahead_ms = node->context.wall_ahead_ms;
    }
    if (read_fields(dump, node, cell)) {
        if (dump->field_count == 0) {
            return false; /* all of them have expired */
        }
        orr_rdb_begin(dump->head, dump->type);
        orr_rdb_put_length(dump->head, dump->field_count);
        dump->read = true;
    }
    return true;
}

/* True when the sum is whole. */
static bool
add_up(OrrDump *dump)
{
    size_t size = MIN(body_size(dump) - dump->summed, (size_t)ORR_DUMP_SUM_SIZE);

    if (dump->summed == 0) {
        dump->sum = orr_crc64(orr_bytes(dump->head->data, dump->head->len));
    }
    if (size > 0) {
        dump->sum = orr_crc64_of_more(
            dump->sum, orr_bytes(orr_blob_bytes(dump->body).data + dump->summed, size));
        dump->summed += size;
    }
    return dump->summed == body_size(dump);
}

OrrDumpStatus
orr_dump_read(OrrDump *dump, const OrrNode *node, const OrrCellName *cell)
{
    if (!dump->read && !read_value(dump, node, cell)) {
        return ORR_DUMP_GONE;
    }
    if (!dump->read) {
        return ORR_DUMP_MORE;
    }
    if (body_size(dump) > ORR_DUMP_SIZE_MAX) {
        return ORR_DUMP_TOO_LARGE;
    }
    if (!add_up(dump)) {
        return ORR_DUMP_MORE;
    }
    orr_rdb_put_footer(dump->foot, dump->sum, dump->type);
    return ORR_DUMP_DONE;
}

void
orr_dump_write(const OrrDump *dump, OrrReply *words)
{
    OrrBytes foot = orr_bytes(dump->foot->data, dump->foot->len);

    if (dump->body != NULL) {
        orr_reply_blob_within(words, orr_bytes(dump->head->data, dump->head->len), dump->body,
                              foot);
    } else {
        g_byte_array_append(dump->head, foot.data, (guint)foot.size);
        orr_reply_bulk(words, orr_bytes(dump->head->data, dump->head->len));
    }
}
