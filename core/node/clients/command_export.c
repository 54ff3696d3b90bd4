/* command_export.c - SYNC, for tools that want all data as an RDB file: `redis-cli --rdb` and
 * `--cluster backup`. What other servers replicate by is not spoken here: whoever wants to be a
 * replica says so before (REPLCONF listening-port), and is refused.
 *
 *     $EOF:<mark>  "REDIS0009"  key key key ...  0xff  checksum  <mark>
 *     $<size>      "REDIS0009"  key key key ...  0xff  checksum
 *
 * The first is for those who say REPLCONF capa eof. Others must know the size before, so all is
 * gathered at once; that is refused where it is much.
 *
 * The file goes out in parts, as the client takes them, and has the data of the moment of the
 * command. So a key that has not had its turn goes into the file just before its first change.
 * The names of a slot's keys are noted in one go, and each key is written in one go, but for
 * large values, which are kept and not copied. The transfer fails if whole slots go before
 * their turn, because the node would have to copy all their keys at once. */
#include "base/moment.h"
#include "data/rdb.h"
#include "node/clients/bytes_key.h"
#include "node/clients/command_util.h"
#include "node/clients/export.h"
#include "wire/bytes.h"

#define MARK_SIZE 40u
#define ENDED (ORR_SLOT_COUNT + 1u) /* OrrExport.slot when all keys have had their turn */
#define PART_SIZE (256u << 10)      /* bytes that are sent, or copied, at once */
#define EARLY_SIZE_MAX ((size_t)256 << 20) /* of OrrExport.early_size */
#define NAME_SIZE 64u /* bytes that a name takes in a set, besides its own */
#define WHOLE_SIZE_MAX ((size_t)64 << 20) /* of memory, of which all is copied at once */

static const char REFUSAL[] =
    "ERR nodes replicate by CLUSTER REPLICATE, in a protocol of their own";

enum {
    OPCODE_EXPIRE_MS = 0xfc,
    OPCODE_DATABASE = 0xfe,
    OPCODE_END = 0xff,
};

/* What is ready to be sent: bytes, or a large value, which is not copied. */
typedef struct Piece {
    GByteArray *bytes;
    OrrBlob *blob; /* or NULL */
    size_t sent;
} Piece;

struct OrrExport {
    uint32_t slot; /* the one after that whose keys are in `names` */
    uint64_t checksum;
    char mark[MARK_SIZE + 1]; /* empty: the size was said */
    GQueue pieces;            /* of Piece */
    GQueue names;             /* of GBytes: the keys of the slot that are to come */
    bool field_expiry;        /* hashes are written with it */
    int64_t wall_ahead_ms;    /* The file has deadlines by the clock of the host. */
    const char *failure;      /* why the file cannot be completed; or NULL */
    size_t put_size;          /* bytes of all values so far, with their names */
    size_t early_size;        /* bytes that changes have added, less those sent since */
    OrrSlotSet hidden;        /* A move was filling or emptying these at the file's moment. */
    /* Sets of GBytes: these keys are in the file, or did not exist at its moment. */
    GHashTable *done_here;  /* in the slot of `names` */
    GHashTable *done_ahead; /* in later slots */
};

static void
free_piece(gpointer data)
{
    Piece *piece = data;

    if (piece->blob != NULL) {
        orr_blob_unref(piece->blob);
    } else {
        g_byte_array_unref(piece->bytes);
    }
    g_free(piece);
}

/* Where the next bytes go: no piece is much larger than a part. */
static GByteArray *
room(OrrExport *export)
{
    Piece *last = g_queue_peek_tail(&export->pieces);

    if (last == NULL || last->blob != NULL || last->bytes->len >= PART_SIZE) {
        last = g_new0(Piece, 1);
        last->bytes = g_byte_array_new();
        g_queue_push_tail(&export->pieces, last);
    }
    return last->bytes;
}

static void
put_byte(OrrExport *export, uint8_t byte)
{
    g_byte_array_append(room(export), &byte, 1);
}

static void
put_value(OrrExport *export, const OrrValue *value)
{
    export->put_size += value->key.size + value->value.size;
    if (value->blob == NULL) {
        orr_rdb_put_string(room(export), value->value);
    } else {
        Piece *piece = g_new0(Piece, 1);

        orr_rdb_put_length(room(export), value->value.size);
        piece->blob = orr_blob_ref(value->blob);
        g_queue_push_tail(&export->pieces, piece);
    }
}

static bool
put_field(const OrrValue *field, void *context)
{
    OrrExport *export = context;

    orr_rdb_put_string(room(export), field->key);
    put_value(export, field);
    if (export->field_expiry) {
        orr_rdb_put_expiry(room(export),
                           orr_expiry_shift(field->field_expire_ms, export->wall_ahead_ms));
    }
    return true;
}

static bool
count_field(const OrrValue *field, void *context)
{
    (void)field;
    ++*(uint64_t *)context;
    return true;
}

static void
put_key(const OrrNode *node, OrrExport *export, const OrrValue *value)
{
    uint64_t fields = value->field_count;
    OrrRdbType type = value->type == ORR_KEY_STRING ? ORR_RDB_STRING
                      : export->field_expiry        ? ORR_RDB_HASH_EXPIRING
                                                    : ORR_RDB_HASH;

    if (value->fields_expire) {
        fields = 0;
        (void)orr_keyspace_scan_fields_at(node->keyspace, value->slot, value->key, 0, SIZE_MAX,
                                          node->context.cluster_ms, count_field, &fields);
        if (fields == 0) {
            return; /* all of them have expired */
        }
    }
    if (value->expire_ms != ORR_EXPIRE_NEVER) {
        uint64_t expire_ms =
            GUINT64_TO_LE((uint64_t)orr_expiry_shift(value->expire_ms, export->wall_ahead_ms));

        put_byte(export, OPCODE_EXPIRE_MS);
        g_byte_array_append(room(export), (const guint8 *)&expire_ms, sizeof expire_ms);
    }
    orr_rdb_begin(room(export), type);
    orr_rdb_put_string(room(export), value->key);
    if (value->type == ORR_KEY_STRING) {
        put_value(export, value);
    } else {
        orr_rdb_put_length(room(export), fields);
        (void)orr_keyspace_scan_fields_at(node->keyspace, value->slot, value->key, 0, SIZE_MAX,
                                          node->context.cluster_ms, put_field, export);
    }
}

static bool
note_name(const OrrValue *value, void *context)
{
    OrrExport *export = context;

    g_queue_push_tail(&export->names, g_bytes_new(value->key.data, value->key.size));
    return true;
}

/* Takes over `name`. Returns false if the key has had its turn. */
static bool
put_once(const OrrNode *node, OrrExport *export, uint16_t slot, GBytes *name)
{
    OrrBytes key = orr_bytes_of_key(name);
    OrrValue value;

    if (g_hash_table_contains(export->done_ahead, name) ||
        g_hash_table_contains(export->done_here, name)) {
        g_bytes_unref(name);
        return false;
    }
    g_hash_table_add(slot >= export->slot ? export->done_ahead : export->done_here, name);
    if (orr_keyspace_get(node->keyspace, slot, key, node->context.cluster_ms, &value) ==
        ORR_OK) {
        put_key(node, export, &value);
    }
    return true;
}

/* Returns false if there is no further key. */
static bool
add_key(const OrrNode *node, OrrExport *export)
{
    while (g_queue_is_empty(&export->names)) {
        g_hash_table_remove_all(export->done_here);
        export->slot = orr_keyspace_next_slot(node->keyspace, export->slot);
        if (export->slot >= ORR_SLOT_COUNT) {
            put_byte(export, OPCODE_END);
            export->slot = ENDED;
            return false;
        }
        if (!orr_slot_set_has(&export->hidden, export->slot)) {
            (void)orr_keyspace_scan_slot(node->keyspace, (uint16_t)export->slot, 0, SIZE_MAX,
                                         node->context.cluster_ms, note_name, export);
        }
        export->slot++;
    }
    (void)put_once(node, export, (uint16_t)(export->slot - 1),
                   g_queue_pop_head(&export->names));
    return true;
}

/* Changes during the transfer */

static void
lose_slots(OrrNode *node, uint32_t first, uint32_t last)
{
    for (guint i = 0; i < node->clients.exports->len; i++) {
        OrrExport *export = g_ptr_array_index(node->clients.exports, i);

        if ((export->names.length > 0 && export->slot > first && export->slot <= last + 1) ||
            (export->slot <= last &&
             orr_keyspace_next_slot(node->keyspace, MAX(first, export->slot)) <= last)) {
            export->failure = "SYNC is broken off: slots were flushed or moved";
        }
    }
}

static void
on_slot_hidden(OrrNode *node, uint16_t slot)
{
    lose_slots(node, slot, slot);
}

static void
put_early(const OrrNode *node, OrrExport *export, const OrrRecord *record)
{
    size_t before = export->put_size;

    if (export->early_size > EARLY_SIZE_MAX) {
        export->failure =
            "SYNC is broken off: the client reads more slowly than the keys change";
        g_queue_clear_full(&export->pieces, free_piece);
        g_hash_table_remove_all(export->done_ahead);
    } else if (put_once(node, export, record->slot,
                        g_bytes_new(record->key.data, record->key.size))) {
        export->early_size += export->put_size - before + record->key.size + NAME_SIZE;
    }
}

static void
before_change(OrrNode *node, const OrrRecord *record)
{
    if (record->kind == ORR_RECORD_FLUSH && record->value.size == 4) {
        lose_slots(node, orr_load_u16(record->value.data),
                   orr_load_u16(record->value.data + 2));
    }
    if (record->kind == ORR_RECORD_FLUSH || record->kind == ORR_RECORD_PIECE) {
        return;
    }
    for (guint i = 0; i < node->clients.exports->len; i++) {
        OrrExport *export = g_ptr_array_index(node->clients.exports, i);

        if (record->slot + 1u >= export->slot && export->failure == NULL &&
            !orr_slot_set_has(&export->hidden, record->slot)) {
            put_early(node, export, record);
        }
    }
}

static void
on_replaced(OrrNode *node)
{
    for (guint i = 0; i < node->clients.exports->len; i++) {
        OrrExport *export = g_ptr_array_index(node->clients.exports, i);

        if (export->slot != ENDED) {
            export->failure = "SYNC is broken off: the data were replaced";
        }
    }
}

static const OrrListener LISTENER = {.on_write = before_change,
                                     .on_replicating = before_change,
                                     .on_replaced = on_replaced,
                                     .on_slot_hidden = on_slot_hidden};

static OrrExport *
begin_export(OrrNode *node)
{
    OrrExport *export = g_new0(OrrExport, 1);

    export->done_here = g_hash_table_new_full(orr_bytes_key_hash, g_bytes_equal,
                                              (GDestroyNotify)g_bytes_unref, NULL);
    export->done_ahead = g_hash_table_new_full(orr_bytes_key_hash, g_bytes_equal,
                                               (GDestroyNotify)g_bytes_unref, NULL);
    for (uint16_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        orr_slot_set_put(&export->hidden, slot, orr_keyspace_is_hidden(node->keyspace, slot));
    }
    g_ptr_array_add(node->clients.exports, export);
    orr_listeners_set(&node->listeners, &LISTENER, true);
    return export;
}

void
orr_export_end(OrrNode *node, OrrClient *client)
{
    OrrExport *export = g_steal_pointer(&client->export);

    if (export != NULL) {
        (void)g_ptr_array_remove(node->clients.exports, export);
        orr_listeners_set(&node->listeners, &LISTENER, node->clients.exports->len > 0);
        g_queue_clear_full(&export->pieces, free_piece);
        g_queue_clear_full(&export->names, (GDestroyNotify)g_bytes_unref);
        g_hash_table_unref(export->done_here);
        g_hash_table_unref(export->done_ahead);
        g_free(export);
    }
}

/* Sending */

/* A part of the first piece goes into the answer. */
static size_t
send_some(OrrExport *export, OrrReply *reply)
{
    Piece *piece = g_queue_peek_head(&export->pieces);
    OrrBytes all = piece->blob != NULL ? orr_blob_bytes(piece->blob)
                                       : orr_bytes(piece->bytes->data, piece->bytes->len);
    OrrBytes part =
        orr_bytes(all.data + piece->sent, MIN(all.size - piece->sent, (size_t)PART_SIZE));

    export->checksum = orr_crc64_of_more(export->checksum, part);
    orr_reply_raw(reply, part);
    piece->sent += part.size;
    export->early_size -= MIN(export->early_size, part.size);
    if (piece->sent == all.size) {
        free_piece(g_queue_pop_head(&export->pieces));
    }
    return part.size;
}

const char *
orr_export_failure(const OrrExport *export)
{
    return export->failure;
}

bool
orr_export_go_on(OrrNode *node, OrrClient *client)
{
    OrrExport *export = client->export;
    size_t sent = 0;
    uint64_t checksum;

    while (sent < PART_SIZE) {
        while (export->slot != ENDED && g_queue_get_length(&export->pieces) < 2) {
            (void)add_key(node, export);
        }
        if (g_queue_is_empty(&export->pieces)) {
            checksum = GUINT64_TO_LE(export->checksum);
            orr_reply_raw(node->reply, orr_bytes(&checksum, sizeof checksum));
            orr_reply_raw(node->reply, orr_bytes_of_string(export->mark));
            orr_export_end(node, client);
            return true;
        }
        sent += send_some(export, node->reply);
    }
    return false;
}

/* Everything, so that its size is known. */
static size_t
gather_all(const OrrNode *node, OrrExport *export)
{
    size_t size = sizeof export->checksum;

    while (add_key(node, export)) {
    }
    for (GList *at = export->pieces.head; at != NULL; at = at->next) {
        const Piece *piece = at->data;

        size += piece->blob != NULL ? orr_blob_bytes(piece->blob).size : piece->bytes->len;
    }
    return size;
}

static void
run_sync(OrrCommandContext *context)
{
    static const uint8_t HEAD[] = {'R', 'E', 'D', 'I', 'S', '0', '0', '0', '9', OPCODE_DATABASE,
                                   0};
    static const uint8_t VALKEY_9[] = {
        'V', 'A', 'L', 'K', 'E', 'Y', '0', '8', '0', OPCODE_DATABASE, 0};
    OrrClient *client = orr_command_client(context);
    OrrExport *export;
    g_autofree char *begin = NULL;

    if (client->replicates || orr_hashes_are_spread(context)) {
        orr_reply_error(
            context->reply,
            client->replicates
                ? REFUSAL
                : "ERR with `hash-slot-by: field` one node has no whole hash to give");
        return;
    }
    if (!client->takes_marks && orr_keyspace_used(context->keyspace) > WHOLE_SIZE_MAX) {
        orr_reply_error(context->reply,
                        "ERR more than 64 MiB are only sent after REPLCONF capa eof: "
                        "use redis-cli --rdb");
        return;
    }
    export = client->export = begin_export(orr_command_node(context));
    export->wall_ahead_ms = context->wall_ahead_ms;
    /* Older tools can read the file unless fields expire. */
    export->field_expiry = orr_keyspace_count_expiring_fields(context->keyspace) > 0;
    g_byte_array_append(room(export), export->field_expiry ? VALKEY_9 : HEAD, sizeof HEAD);
    for (size_t i = 0; client->takes_marks && i < MARK_SIZE; i++) {
        export->mark[i] = "0123456789abcdef"[orr_rng_below(context->rng, 16)];
    }
    begin = client->takes_marks
                ? g_strdup_printf("$EOF:%s\r\n", export->mark)
                : g_strdup_printf("$%zu\r\n", gather_all(orr_command_node(context), export));
    orr_reply_raw(context->reply, orr_bytes_of_string(begin));
    client->waiting = ORR_CLIENT_WAITS_FOR_ROOM;
}

/* What tools say before SYNC, and replicas. */
static void
run_replconf(OrrCommandContext *context)
{
    bool tool = context->arg_count == 3 && (orr_arg_is(context->args[1], "rdb-only") ||
                                            orr_arg_is(context->args[1], "capa"));

    if (tool) {
        orr_command_client(context)->takes_marks |= orr_arg_is(context->args[2], "eof");
        orr_reply_ok(context->reply);
    } else {
        orr_command_client(context)->replicates = true;
        orr_reply_error(context->reply, REFUSAL);
    }
}

#define ROW(name_, arity_, flags_, since_, run_, summary_)                                     \
    {.name = name_,                                                                            \
     .arity = arity_,                                                                          \
     .flags = ORR_COMMAND_ADMIN | ORR_COMMAND_NOSCRIPT | (flags_),                             \
     .group = ORR_GROUP_SERVER,                                                                \
     .summary = summary_,                                                                      \
     .since = since_,                                                                          \
     .run = run_}

const OrrCommand orr_commands_export[] = {
    ROW("replconf", -1, ORR_COMMAND_LOADING | ORR_COMMAND_STALE | ORR_COMMAND_ALLOW_BUSY,
        "3.0.0", run_replconf, "Says what SYNC is wanted for."),
    ROW("sync", 1, ORR_COMMAND_NO_ASYNC_LOADING | ORR_COMMAND_NO_MULTI | ORR_COMMAND_LISTS_KEYS,
        "1.0.0", run_sync, "All data of this node as an RDB file."),
    ORR_COMMANDS_END,
};
