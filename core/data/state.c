/* state.c - the latest value of each tag: STATE and CONFIG files. */
#include <orrery/log.h>

#include "base/buffer.h"
#include "data/frame.h"
#include "wire/bytes.h"

#define GENERATION_SIZE_MIN 65536u /* bytes before a new generation is worth it */
#define TAG_STORED ORR_STATE_TAGS  /* all entries up to this one, u64, were on the disk */
#define RETRIED_FILES_MAX 64u      /* So many failed files are removed a second time. */

typedef struct Value {
    GByteArray *bytes; /* NULL: never set */
    bool changed;
} Value;

struct OrrStateLog {
    OrrFileKind kind;
    Value values[ORR_STATE_TAG_STRICT + 1];
    uint32_t generation; /* that the next flush writes to */
    GArray *files;       /* These generations may have a file; uint32_t, in ascending order. */
    uint64_t sequence;
    size_t size;       /* of the present generation's file */
    bool dirty;        /* written, and not synced */
    bool fresh;        /* the next flush begins a generation, with all values */
    uint64_t begin_op; /* the flush that began it, until it is stored; 0 */
    GByteArray *scratch;
    FrameSyncs syncs;
    uint64_t marked; /* of what is stored, how far the file says so */
    uint64_t mark;   /* the same of a file that is read */
};

OrrStateLog *
orr_state_new(OrrFileKind kind)
{
    OrrStateLog *state = g_new0(OrrStateLog, 1);

    state->kind = kind;
    state->generation = 0;
    state->files = g_array_sized_new(false, false, sizeof(uint32_t), 4);
    state->fresh = true;
    state->scratch = g_byte_array_new();
    return state;
}

void
orr_state_free(OrrStateLog *state)
{
    if (state == NULL) {
        return;
    }
    for (size_t i = 0; i <= ORR_STATE_TAG_STRICT; i++) {
        if (state->values[i].bytes != NULL) {
            g_byte_array_unref(state->values[i].bytes);
        }
    }
    g_byte_array_unref(state->scratch);
    g_array_unref(state->files);
    g_free(state);
}

static bool
is_tag(uint8_t tag)
{
    return tag < ORR_STATE_TAGS || tag == ORR_STATE_TAG_STRICT;
}

static void
put_value(OrrStateLog *state, uint8_t tag, OrrBytes payload)
{
    Value *value = &state->values[tag];

    if (value->bytes == NULL) {
        value->bytes = g_byte_array_new();
    }
    g_byte_array_set_size(value->bytes, 0);
    if (payload.size > 0) {
        g_byte_array_append(value->bytes, payload.data, (guint)payload.size);
    }
}

/* Recovery */

static OrrStatus
refuse(const OrrFile *file, size_t at, char *where)
{
    g_snprintf(where, 160, "%s.%u is damaged at byte %zu",
               file->kind == ORR_FILE_STATE ? "state" : "config", file->generation, at);
    return ORR_MALFORMED;
}

/* `state` NULL: only the mark is wanted. */
static bool
take_values(OrrStateLog *state, OrrBytes payload, uint64_t *mark)
{
    OrrReader reader = {payload, false};

    while (reader.rest.size > 0) {
        uint8_t tag = orr_take_u8(&reader);
        uint32_t size = orr_take_u32(&reader);
        const uint8_t *data = orr_take(&reader, size);

        if (reader.failed || tag > ORR_STATE_TAG_STRICT || (tag == TAG_STORED && size != 8)) {
            return false;
        }
        if (tag == TAG_STORED) {
            *mark = MAX(*mark, orr_load_u64(data));
        } else if (state != NULL) {
            put_value(state, tag, orr_bytes(data, size));
        }
    }
    return true;
}

static bool
take_entry(OrrStateLog *state, const FrameEntry *entry)
{
    OrrBytes payload = entry->payload;

    if (entry->type == FRAME_VALUES) {
        return take_values(state, payload, &state->mark);
    }
    if (entry->type != FRAME_VALUE || payload.size == 0 || payload.data[0] >= ORR_STATE_TAGS) {
        return false;
    }
    put_value(state, payload.data[0], orr_bytes(payload.data + 1, payload.size - 1));
    return true;
}

/* Blocks of what was not synced reach the disk in any order, so a hole of zeros may have whole
 * entries behind it; unless one of them says that it was synced. */
static bool
is_torn(const OrrStateLog *state, FrameReader rest)
{
    const uint64_t missing = rest.next_sequence;
    const size_t from = rest.at;
    size_t to = rest.content.size;
    uint64_t mark = state->mark;
    FrameEntry entry;

    while (orr_frame_skip(&rest, &entry)) {
        to = MIN(to, rest.at - entry.payload.size - FRAME_ENTRY_SIZE);
        if (entry.type == FRAME_VALUES) {
            (void)take_values(NULL, entry.payload, &mark);
        }
    }
    return mark < missing && orr_frame_has_hole(rest.content, from, to);
}

static OrrStatus
read_file(OrrStateLog *state, const OrrFile *file, uint64_t *torn_size, char *where)
{
    FrameReader reader;
    FrameHeader header;
    FrameEntry entry;
    OrrStatus status = orr_frame_open(&reader, file->content, &header);

    if (status == ORR_MALFORMED && /* is its first block lost? */
        orr_frame_has_hole(file->content, 0, MIN(file->content.size, 512)) &&
        is_torn(state, (FrameReader){file->content, 0, state->sequence + 1})) {
        status = ORR_AGAIN;
    }
    if (status == ORR_AGAIN) {
        *torn_size += file->content.size;
        return ORR_OK;
    }
    if (status != ORR_OK || header.kind != state->kind ||
        header.generation != file->generation) {
        return refuse(file, 0, where);
    }
    while ((status = orr_frame_next(&reader, &entry)) == ORR_OK) {
        if (!take_entry(state, &entry)) {
            return refuse(file, reader.at, where);
        }
    }
    state->sequence = MAX(state->sequence, reader.next_sequence - 1);
    if (status == ORR_MALFORMED && !is_torn(state, reader)) {
        return refuse(file, reader.at, where);
    }
    *torn_size += file->content.size - reader.at;
    return ORR_OK;
}

static void
note_file(OrrStateLog *state, uint32_t generation)
{
    guint at = state->files->len;

    while (at > 0 && g_array_index(state->files, uint32_t, at - 1) > generation) {
        at--;
    }
    g_array_insert_val(state->files, at, generation);
    state->generation = MAX(state->generation, generation);
}

OrrStatus
orr_state_recover(OrrStateLog *state, const OrrFile *files, size_t file_count,
                  uint64_t *torn_size, char *where)
{
    state->generation = 0;
    g_array_set_size(state->files, 0);
    for (size_t i = 0; i < file_count; i++) {
        if (files[i].kind == state->kind) {
            note_file(state, files[i].generation);
        }
    }
    state->fresh = true;
    for (guint at = 0; at < state->files->len; at++) {
        uint32_t generation = g_array_index(state->files, uint32_t, at);

        for (size_t i = 0; i < file_count; i++) {
            if (files[i].kind == state->kind && files[i].generation == generation) {
                OrrStatus status = read_file(state, &files[i], torn_size, where);

                if (status != ORR_OK) {
                    return status;
                }
            }
        }
    }
    return ORR_OK;
}

/* Values */

OrrStatus
orr_state_get(const OrrStateLog *state, uint8_t tag, OrrBytes *payload)
{
    if (!is_tag(tag) || state->values[tag].bytes == NULL) {
        return ORR_NOT_FOUND;
    }
    *payload = orr_bytes(state->values[tag].bytes->data, state->values[tag].bytes->len);
    return ORR_OK;
}

OrrStatus
orr_state_set(OrrStateLog *state, uint8_t tag, OrrBytes payload)
{
    OrrBytes old;

    if (!is_tag(tag) || payload.size > ORR_STATE_PAYLOAD_MAX) {
        return ORR_INVALID;
    }
    if (orr_state_get(state, tag, &old) == ORR_OK && orr_bytes_equal(old, payload)) {
        return ORR_OK;
    }
    put_value(state, tag, payload);
    state->values[tag].changed = true;
    return ORR_OK;
}

void
orr_state_release(OrrStateLog *state, uint8_t tag)
{
    Value *value = &state->values[tag];

    if (value->bytes != NULL && !value->changed) {
        g_byte_array_unref(value->bytes);
        value->bytes = NULL;
    }
}

/* Writing */

static bool
has_changes(const OrrStateLog *state)
{
    for (size_t i = 0; i <= ORR_STATE_TAG_STRICT; i++) {
        if (state->values[i].changed) {
            return true;
        }
    }
    return false;
}

bool
orr_state_pending(const OrrStateLog *state)
{
    return state->dirty || has_changes(state);
}

#define VALUE_HEAD 5u /* its tag and its size */
#define MARK_SIZE (VALUE_HEAD + 8u)

static size_t
held_size(const OrrStateLog *state, bool all)
{
    size_t size = 0;

    for (size_t i = 0; i <= ORR_STATE_TAG_STRICT; i++) {
        const Value *value = &state->values[i];

        if (value->bytes != NULL && (all || value->changed)) {
            size += VALUE_HEAD + value->bytes->len;
        }
    }
    return size;
}

/* All in one entry, with one checksum: a power cut in its middle leaves none of them. */
static void
put_values(OrrStateLog *state, bool all)
{
    bool marks = state->syncs.stored > state->marked;
    size_t size = held_size(state, all) + (marks ? MARK_SIZE : 0);
    OrrWriter writer = {orr_frame_add_entry(state->scratch, size), 0};

    for (size_t i = 0; i <= ORR_STATE_TAG_STRICT; i++) {
        Value *value = &state->values[i];

        if (value->bytes != NULL && (all || value->changed)) {
            orr_put_u8(&writer, (uint8_t)i);
            orr_put_u32(&writer, value->bytes->len);
            orr_put_bytes(&writer, orr_bytes(value->bytes->data, value->bytes->len));
            value->changed = false;
        }
    }
    if (marks) {
        state->marked = state->syncs.stored;
        orr_put_u8(&writer, TAG_STORED);
        orr_put_u32(&writer, 8);
        orr_put_u64(&writer, state->marked);
    }
    orr_frame_seal_entry(writer.buffer, size, ++state->sequence, FRAME_VALUES);
}

/* What a new generation costs more than another entry is writing again what has not changed. */
static bool
wants_file(const OrrStateLog *state)
{
    size_t unchanged = held_size(state, true) - held_size(state, false);

    return state->fresh || state->size > MAX(GENERATION_SIZE_MIN, 4 * unchanged);
}

static void
begin_file(OrrStateLog *state, uint64_t op)
{
    FrameHeader header = {state->kind, 0, ++state->generation, state->sequence + 1,
                          ORR_ID_NONE};

    note_file(state, state->generation);
    orr_frame_put_header(state->scratch, &header);
    put_values(state, true);

    state->size = 0;
    state->fresh = false;
    state->begin_op = op;
}

static void
store(OrrStateLog *state, uint64_t op, bool sync, OrrEffects *out)
{
    state->size += state->scratch->len;
    state->dirty = !sync;
    orr_effects_store(out, op, state->kind, state->generation, ORR_STORE_APPEND, sync,
                      orr_bytes(state->scratch->data, state->scratch->len));
    state->scratch = orr_buffer_empty(state->scratch);
}

bool
orr_state_flush(OrrStateLog *state, uint64_t op, OrrEffects *out)
{
    if (!orr_state_pending(state)) {
        return false;
    }
    if (wants_file(state)) {
        begin_file(state, op);
    } else if (has_changes(state)) {
        put_values(state, false);
    }
    /* Without a whole entry behind them, damage to the values would pass for a torn tail. */
    orr_frame_put_entry(state->scratch, ++state->sequence, FRAME_VALUES, ORR_BYTES_EMPTY);
    orr_frame_syncs_begin(&state->syncs, op, state->sequence);
    store(state, op, true, out);
    return true;
}

bool
orr_state_write(OrrStateLog *state, OrrEffects *out)
{
    if (!has_changes(state)) {
        return true;
    }
    if (wants_file(state)) {
        return false;
    }
    put_values(state, false);
    store(state, 0, false, out);
    return true;
}

void
orr_state_stored(OrrStateLog *state, uint64_t op, OrrStatus status, OrrEffects *out)
{
    if (status != ORR_OK) {
        if (op != 0 && op == state->begin_op) { /* The file has nothing that was promised. */
            orr_effects_store(out, 0, state->kind, state->generation, ORR_STORE_REMOVE, false,
                              ORR_BYTES_EMPTY);
            if (state->files->len > RETRIED_FILES_MAX) {
                g_array_set_size(state->files, state->files->len - 1);
            }
        }
        for (size_t i = 0; i <= ORR_STATE_TAG_STRICT; i++) {
            state->values[i].changed = state->values[i].bytes != NULL;
        }
        state->fresh = true;
        state->begin_op = 0;
        state->syncs = (FrameSyncs){.stored = state->syncs.stored};
        return;
    }
    orr_frame_syncs_end(&state->syncs, op);
    if (op != state->begin_op) {
        return;
    }
    state->begin_op = 0;
    for (; state->files->len > 1; g_array_remove_index(state->files, 0)) {
        orr_effects_store(out, 0, state->kind, g_array_index(state->files, uint32_t, 0),
                          ORR_STORE_REMOVE, false, ORR_BYTES_EMPTY);
    }
}
