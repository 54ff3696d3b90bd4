#include "raft/file.h"

#include "data/crc32c.h"
#include "raft/message.h"

#include <inttypes.h>

#define MAGIC "ORRRAFT\n"
#define MAGIC_SIZE 8u
/* A member counts on from the largest number that a message can bring. */
#define STORED_NUMBER_MAX (2 * RAFT_NUMBER_MAX)

void
orr_raft_state_clear(RaftState *state)
{
    orr_raft_log_clear(&state->log);
    orr_raft_snapshot_hold(&state->snapshot, NULL);
}

/* Returns the checksum. */
static uint32_t
put_header(uint8_t *header, uint32_t generation, const OrrId *member)
{
    OrrWriter writer = {header, 0};

    orr_put_bytes(&writer, orr_bytes(MAGIC, MAGIC_SIZE));
    orr_put_u32(&writer, RAFT_FILE_FORMAT);
    orr_put_u32(&writer, generation);
    orr_put_id(&writer, member);
    uint32_t checksum = orr_crc32c(0, orr_bytes(header, writer.used));

    orr_put_u32(&writer, checksum);
    g_assert(writer.used == RAFT_FILE_HEAD);
    return checksum;
}

static uint32_t
block_checksum(const uint8_t *block, uint32_t salt)
{
    return orr_crc32c(salt,
                      orr_bytes(block + 4, RAFT_BLOCK_HEAD - 4 + orr_load_u32(block + 4)));
}

void
orr_raft_block_seal(uint8_t *block, uint32_t salt)
{
    orr_store_u32(block, block_checksum(block, salt));
}

static void
put_block_head(const RaftFile *file, RaftBlockKind kind, const OrrWriter *writer)
{
    g_assert(writer->used <= UINT32_MAX);
    orr_store_u32(writer->buffer + 4, (uint32_t)(writer->used - RAFT_BLOCK_HEAD));
    orr_store_u64(writer->buffer + 8, file->sequence);
    writer->buffer[16] = (uint8_t)kind;
}

static size_t
finish_block(const RaftFile *file, RaftBlockKind kind, const OrrWriter *writer)
{
    put_block_head(file, kind, writer);
    orr_raft_block_seal(writer->buffer, file->salt);
    return writer->used;
}

static inline void
put_change(OrrWriter *writer, const RaftState *state, uint64_t after)
{
    orr_put_u64(writer, state->log_id);
    orr_put_u64(writer, state->term);
    orr_put_u64(writer, state->vote);
    orr_put_u64(writer, state->commit);
    orr_put_u64(writer, after);
    orr_put_bytes(writer, orr_raft_log_slice(&state->log, after, state->log.last));
}

size_t
orr_raft_file_begin(RaftFile *file, const OrrId *member, const RaftState *state,
                    uint8_t *buffer)
{
    static const RaftSnapshot none = {0};
    const RaftSnapshot *snapshot = state->snapshot != NULL ? state->snapshot : &none;
    OrrWriter writer = {buffer + RAFT_FILE_HEAD, RAFT_BLOCK_HEAD};

    file->salt = put_header(buffer, file->generation, member);
    file->sequence = 1;
    orr_put_u64(&writer, state->disk);
    orr_put_u64(&writer, snapshot->index);
    orr_put_u64(&writer, snapshot->term);
    orr_put_u32(&writer, (uint32_t)snapshot->size);
    orr_put_bytes(&writer, orr_bytes(snapshot->bytes, snapshot->size));
    put_change(&writer, state, snapshot->index);
    return RAFT_FILE_HEAD + finish_block(file, RAFT_BLOCK_BASE, &writer);
}

size_t
orr_raft_file_change(RaftFile *file, const RaftState *state, uint64_t after, uint8_t *buffer)
{
    OrrWriter writer = {buffer, RAFT_BLOCK_HEAD};

    file->sequence++;
    put_change(&writer, state, after);
    size_t size = writer.used - RAFT_BLOCK_HEAD - RAFT_CHANGE_HEAD;

    if (size < RAFT_COMBINE_MIN) {
        return finish_block(file, RAFT_BLOCK_CHANGE, &writer);
    }
    put_block_head(file, RAFT_BLOCK_CHANGE, &writer);
    uint32_t heads =
        orr_crc32c(file->salt, orr_bytes(buffer + 4, RAFT_BLOCK_HEAD - 4 + RAFT_CHANGE_HEAD));
    uint32_t entries = orr_raft_log_checksum(&state->log, after, state->log.last);

    orr_store_u32(buffer, orr_crc32c_combine(heads, entries, size));
    return writer.used;
}

size_t
orr_raft_file_mark(const RaftFile *file, uint8_t *buffer)
{
    OrrWriter writer = {buffer, RAFT_BLOCK_HEAD};

    return finish_block(file, RAFT_BLOCK_MARK, &writer);
}

typedef struct Block {
    uint64_t sequence;
    RaftBlockKind kind;
    OrrBytes body;
} Block;

typedef struct Reading {
    OrrBytes content;
    uint32_t salt;
    size_t at;         /* the next block begins here */
    uint64_t sequence; /* of the next block that is no mark */
} Reading;

/* Reads the block at `at` if it is whole, and its sequence is one that the file can reach. That
 * cheap test comes first, because the search behind a broken block tries each byte. */
static bool
read_block(const Reading *reading, size_t at, Block *block)
{
    if (at + RAFT_BLOCK_HEAD > reading->content.size) {
        return false;
    }
    const uint8_t *data = reading->content.data + at;

    *block = (Block){orr_load_u64(data + 8), (RaftBlockKind)data[16],
                     orr_bytes(data + RAFT_BLOCK_HEAD, orr_load_u32(data + 4))};
    return block->sequence - (reading->sequence - 1) <=
               (at - reading->at) / RAFT_BLOCK_HEAD + 1 &&
           block->kind != 0 &&
           block->body.size <= reading->content.size - at - RAFT_BLOCK_HEAD &&
           orr_load_u32(data) == block_checksum(data, reading->salt);
}

/* True if the rest of the file proves that the next block was once stored. */
static bool
was_stored(const Reading *reading)
{
    Block block;

    for (size_t at = reading->at; at < reading->content.size; at++) {
        if (read_block(reading, at, &block) &&
            block.sequence + (block.kind == RAFT_BLOCK_MARK) > reading->sequence) {
            return true;
        }
    }
    return false;
}

static bool
take_snapshot(OrrReader *reader, RaftState *state)
{
    state->disk = orr_take_u64(reader);
    uint64_t index = orr_take_u64(reader);
    uint64_t term = orr_take_u64(reader);
    size_t size = orr_take_u32(reader);
    const uint8_t *bytes = orr_take(reader, size);

    if (reader->failed || state->disk == 0 || (index | term) >= STORED_NUMBER_MAX) {
        return false;
    }
    if (index == 0) {
        return term == 0 && size == 0;
    }
    state->snapshot = orr_raft_snapshot_decode(index, term, orr_bytes(bytes, size));
    state->term = term;
    state->commit = index;
    orr_raft_log_restart(&state->log, index, term);
    return state->snapshot != NULL;
}

static bool
take_change(OrrReader *reader, RaftState *state)
{
    uint64_t log_id = orr_take_u64(reader);
    uint64_t term = orr_take_u64(reader);
    uint64_t vote = orr_take_u64(reader);
    uint64_t commit = orr_take_u64(reader);
    uint64_t after = orr_take_u64(reader);
    bool keeps_promises = (state->log_id == 0 || log_id == state->log_id) &&
                          term >= state->term && commit >= state->commit &&
                          after >= state->commit &&
                          (term > state->term || state->vote == 0 || vote == state->vote);

    if (reader->failed || !keeps_promises || term >= STORED_NUMBER_MAX ||
        (log_id == 0) != (term == 0) || after > state->log.last ||
        !orr_raft_entries_check(reader->rest, orr_raft_log_term(&state->log, after), term)) {
        return false;
    }
    state->log_id = log_id;
    state->term = term;
    state->vote = vote;
    state->commit = commit;
    orr_raft_log_truncate(&state->log, after);
    orr_raft_log_add_encoded(&state->log, reader->rest);
    return commit <= state->log.last;
}

static bool
take_block(const Block *block, RaftState *state)
{
    OrrReader reader = {block->body, false};

    if (block->sequence == 1) {
        return block->kind == RAFT_BLOCK_BASE && take_snapshot(&reader, state) &&
               take_change(&reader, state);
    }
    return block->kind == RAFT_BLOCK_CHANGE && take_change(&reader, state);
}

/* Returns false if the file is damaged at reading->at. The reader steps over marks unseen: a
 * power cut may take a mark and leave the block after it. */
static bool
take_blocks(Reading *reading, RaftState *state)
{
    Block block;

    while (read_block(reading, reading->at, &block)) {
        if (block.sequence != reading->sequence || !take_block(&block, state)) {
            return false;
        }
        reading->at += RAFT_BLOCK_HEAD + block.body.size + RAFT_BLOCK_HEAD;
        reading->sequence++;
    }
    return !was_stored(reading);
}

static bool
has_whole_header(OrrBytes content)
{
    return content.size >= RAFT_FILE_HEAD && memcmp(content.data, MAGIC, MAGIC_SIZE) == 0 &&
           orr_load_u32(content.data + RAFT_FILE_HEAD - 4) ==
               orr_crc32c(0, orr_bytes(content.data, RAFT_FILE_HEAD - 4));
}

bool
orr_raft_file_is_marked(OrrBytes content)
{
    const size_t heads = RAFT_FILE_HEAD + RAFT_BLOCK_HEAD;

    return content.size > heads && has_whole_header(content) &&
           content.size - heads > orr_load_u32(content.data + RAFT_FILE_HEAD + 4);
}

/* A power cut leaves some bytes of the header, and zeros in place of the others. */
static bool
has_torn_header(OrrBytes content, const uint8_t *header)
{
    for (size_t i = 0; i < MIN(content.size, RAFT_FILE_HEAD); i++) {
        if (content.data[i] != 0 && content.data[i] != header[i]) {
            return false;
        }
    }
    return true;
}

static OrrStatus
refuse(OrrStatus status, const OrrFile *file, const char *reason, size_t at, char *fault)
{
    g_snprintf(fault, RAFT_FAULT_SIZE, "generation %" PRIu32 ", byte %zu: %s", file->generation,
               at, reason);
    return status;
}

/* Leaves the disk 0 if the first write to the file was torn. */
static OrrStatus
read_file(const OrrFile *file, const OrrId *member, RaftState *state, char *fault)
{
    uint8_t header[RAFT_FILE_HEAD];
    OrrBytes content = file->content;
    Reading reading = {content, put_header(header, file->generation, member), RAFT_FILE_HEAD,
                       1};

    if (!has_whole_header(content)) {
        return has_torn_header(content, header) && !was_stored(&reading)
                   ? ORR_OK
                   : refuse(ORR_MALFORMED, file, "damaged, or no file of Raft", 0, fault);
    }
    if (orr_load_u32(content.data + MAGIC_SIZE) != RAFT_FILE_FORMAT) {
        return refuse(ORR_REFUSED, file, "a later release wrote it", MAGIC_SIZE, fault);
    }
    if (memcmp(content.data, header, RAFT_FILE_HEAD) != 0) {
        return refuse(ORR_REFUSED, file, "it belongs to another member or generation",
                      MAGIC_SIZE + 4, fault);
    }
    return take_blocks(&reading, state)
               ? ORR_OK
               : refuse(ORR_MALFORMED, file, "damaged", reading.at, fault);
}

static const OrrFile *
newest_below(const OrrFile *files, size_t count, OrrFileKind kind, uint64_t generation)
{
    const OrrFile *newest = NULL;

    for (size_t i = 0; i < count; i++) {
        if (files[i].kind == kind && files[i].generation < generation &&
            (newest == NULL || files[i].generation > newest->generation)) {
            newest = &files[i];
        }
    }
    return newest;
}

OrrStatus
orr_raft_file_recover(const OrrFile *files, size_t count, OrrFileKind kind, const OrrId *member,
                      RaftState *state, char *fault)
{
    const OrrFile *file = newest_below(files, count, kind, UINT64_MAX);
    OrrStatus status = ORR_OK;

    *state = (RaftState){0};
    orr_raft_log_init(&state->log);
    while (file != NULL && status == ORR_OK && state->disk == 0) {
        status = read_file(file, member, state, fault);
        state->read_from = state->disk != 0 ? file->generation : 0;
        file = newest_below(files, count, kind, file->generation);
    }
    return status;
}
