#include "raft/message.h"

#include "data/crc32c.h"
#include "raft/entries.h"

#define CHECKED_FROM 8u /* the checksum ends here, and the recipient begins */

static uint32_t
checksum_of(const uint8_t *frame, size_t size, uint32_t payload_checksum)
{
    uint32_t start = orr_load_u32(frame);

    if (payload_checksum == 0) {
        return orr_crc32c(start, orr_bytes(frame + CHECKED_FROM, size - CHECKED_FROM));
    }
    uint32_t head =
        orr_crc32c(start, orr_bytes(frame + CHECKED_FROM, RAFT_MESSAGE_HEAD - CHECKED_FROM));

    return orr_crc32c_combine(head, payload_checksum, size - RAFT_MESSAGE_HEAD);
}

void
orr_raft_message_seal(uint8_t *frame, size_t size)
{
    g_assert(size >= RAFT_MESSAGE_HEAD);
    orr_store_u32(frame + 4, checksum_of(frame, size, 0));
}

void
orr_raft_message_encode(const RaftMessage *message, uint8_t *frame)
{
    OrrWriter writer = {frame, 0};

    orr_put_u8(&writer, RAFT_MESSAGE_FORMAT);
    orr_put_u8(&writer, (uint8_t)message->type);
    orr_put_u16(&writer, (uint16_t)message->flags);
    orr_put_u32(&writer, 0);
    orr_put_id(&writer, &message->to.id);
    orr_put_id(&writer, &message->from.id);
    orr_put_address(&writer, &message->from.address);
    orr_put_u64(&writer, message->to.disk);
    orr_put_u64(&writer, message->from.disk);
    orr_put_u64(&writer, message->log_id);
    orr_put_u64(&writer, message->term);
    orr_put_u64(&writer, message->round);
    orr_put_u64(&writer, message->index);
    orr_put_u64(&writer, message->log_term);
    orr_put_u64(&writer, message->commit);
    orr_put_u32(&writer, message->offset);
    orr_put_u32(&writer, message->size);
    g_assert(writer.used == RAFT_MESSAGE_HEAD);
    orr_put_bytes(&writer, message->payload);
    orr_store_u32(frame + 4, checksum_of(frame, writer.used, message->payload_checksum));
}

/* Only the index 0 has the term 0, and no entry is of a later term than its holder. */
static bool
names_an_entry(const RaftMessage *message)
{
    return (message->index == 0) == (message->log_term == 0) &&
           message->log_term <= message->term;
}

static bool
fields_fit_type(const RaftMessage *message)
{
    bool in_a_log = message->log_id != 0 && message->term != 0;
    bool bare = message->payload.size == 0;

    switch (message->type) {
    case RAFT_PRE_VOTE:
    case RAFT_VOTE:
        return in_a_log && bare && names_an_entry(message);
    case RAFT_APPEND:
        return in_a_log && names_an_entry(message) &&
               orr_raft_entries_check(message->payload, message->log_term, message->term);
    case RAFT_SNAPSHOT:
        return in_a_log && names_an_entry(message) && message->index != 0 &&
               message->size != 0 && message->size <= RAFT_SNAPSHOT_SIZE_MAX &&
               message->offset + message->payload.size <= message->size;
    case RAFT_VOTE_REPLY:
    case RAFT_APPEND_REPLY:
    case RAFT_SNAPSHOT_REPLY:
    case RAFT_TIMEOUT_NOW:
    case RAFT_READ:
    case RAFT_READ_REPLY:
        return in_a_log && bare;
    case RAFT_PRE_VOTE_REPLY:
    case RAFT_FETCH:
    case RAFT_FOUND:
    case RAFT_FOUND_REPLY:
        return bare;
    }
    return false;
}

static void
take_head(const uint8_t *frame, RaftMessage *message)
{
    message->type = (RaftMessageType)frame[1];
    message->flags = orr_load_u16(frame + 2);
    memcpy(message->to.id.bytes, frame + 8, ORR_ID_SIZE);
    memcpy(message->from.id.bytes, frame + 28, ORR_ID_SIZE);
    memcpy(message->from.address.ip, frame + 48, sizeof message->from.address.ip);
    message->from.address.port = orr_load_u16(frame + 64);
    message->from.address.bus_port = orr_load_u16(frame + 66);
    message->to.disk = orr_load_u64(frame + 68);
    message->from.disk = orr_load_u64(frame + 76);
    message->log_id = orr_load_u64(frame + 84);
    message->term = orr_load_u64(frame + 92);
    message->round = orr_load_u64(frame + 100);
    message->index = orr_load_u64(frame + 108);
    message->log_term = orr_load_u64(frame + 116);
    message->commit = orr_load_u64(frame + 124);
    message->offset = orr_load_u32(frame + 132);
    message->size = orr_load_u32(frame + 136);
}

const char *
orr_raft_message_decode(OrrBytes frame, RaftMessage *message)
{
    if (frame.size > 0 && frame.data[0] != RAFT_MESSAGE_FORMAT) {
        return "unknown format";
    }
    if (frame.size < RAFT_MESSAGE_HEAD || frame.size > ORR_DATA_FRAME_MAX) {
        return "wrong size";
    }
    message->payload =
        orr_bytes(frame.data + RAFT_MESSAGE_HEAD, frame.size - RAFT_MESSAGE_HEAD);
    message->payload_checksum =
        message->payload.size >= RAFT_COMBINE_MIN ? orr_crc32c(0, message->payload) : 0;
    if (orr_load_u32(frame.data + 4) !=
        checksum_of(frame.data, frame.size, message->payload_checksum)) {
        return "wrong checksum";
    }
    take_head(frame.data, message);
    uint64_t numbers = message->term | message->round | message->index | message->commit;

    if (numbers >= RAFT_NUMBER_MAX || message->flags > RAFT_FLAGS || message->from.disk == 0 ||
        orr_id_equal(&message->from.id, &ORR_ID_NONE) || !fields_fit_type(message)) {
        return "impossible content";
    }
    return NULL;
}

OrrId
orr_raft_recipient(OrrBytes frame)
{
    OrrReader reader = {frame, false};

    orr_skip(&reader, CHECKED_FROM);
    return orr_take_id(&reader);
}
