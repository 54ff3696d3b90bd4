#include <orrery/bus.h>

#include "base/xxh3.h"
#include "wire/body.h"
#include "wire/fields.h"
#include "wire/seal.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

static const uint8_t MAGIC[4] = {'O', 'R', 'R', 'B'};
#define SENDER_AT 28u
#define CHECKSUM_AT 68u
#define SIZE_AT 64u
#define FLAGS_AT 6u
#define FRAME_SIZE_MAX (ORR_DATA_FRAME_MAX + 4096u)

static const struct {
    const char *name;
    OrrBody body;
} MESSAGES[ORR_MESSAGE_TYPES] = {
    [ORR_MESSAGE_PING] = {"ping", ORR_BODY_PULSE},
    [ORR_MESSAGE_PONG] = {"pong", ORR_BODY_PULSE},
    [ORR_MESSAGE_MEET] = {"meet", ORR_BODY_PULSE},
    [ORR_MESSAGE_REFUSAL] = {"refusal", ORR_BODY_REFUSAL},
    [ORR_MESSAGE_DIGESTS] = {"digests", ORR_BODY_DIGESTS},
    [ORR_MESSAGE_RECORDS] = {"records", ORR_BODY_FACTS},
    [ORR_MESSAGE_REPORT] = {"report", ORR_BODY_REPORT},
    [ORR_MESSAGE_VOTE_REQUEST] = {"vote-request", ORR_BODY_VOTE_REQUEST},
    [ORR_MESSAGE_VOTE] = {"vote", ORR_BODY_VOTE},
    [ORR_MESSAGE_HANDOVER] = {"handover", ORR_BODY_HANDOVER},
    [ORR_MESSAGE_HANDOVER_READY] = {"handover-ready", ORR_BODY_HANDOVER},
    [ORR_MESSAGE_SYNC_REQUEST] = {"sync-request", ORR_BODY_SYNC},
    [ORR_MESSAGE_SYNC_CONTINUE] = {"sync-continue", ORR_BODY_SYNC},
    [ORR_MESSAGE_SYNC_FULL] = {"sync-full", ORR_BODY_SYNC},
    [ORR_MESSAGE_SYNC_CHUNK] = {"sync-chunk", ORR_BODY_SYNC},
    [ORR_MESSAGE_SYNC_ACK] = {"sync-ack", ORR_BODY_SYNC},
    [ORR_MESSAGE_SYNC_DONE] = {"sync-done", ORR_BODY_SYNC},
    [ORR_MESSAGE_SYNC_REFUSED] = {"sync-refused", ORR_BODY_SYNC},
    [ORR_MESSAGE_STREAM] = {"stream", ORR_BODY_SYNC},
    [ORR_MESSAGE_STREAM_ACK] = {"stream-ack", ORR_BODY_SYNC},
    [ORR_MESSAGE_ECHO] = {"echo", ORR_BODY_ECHO},
    [ORR_MESSAGE_ECHO_BACK] = {"echo-back", ORR_BODY_ECHO},
    [ORR_MESSAGE_PUBLISH] = {"publish", ORR_BODY_PUBLICATION},
    [ORR_MESSAGE_MOVE_OPEN] = {"move-open", ORR_BODY_MOVE},
    [ORR_MESSAGE_MOVE_OPEN_ACK] = {"move-open-ack", ORR_BODY_MOVE},
    [ORR_MESSAGE_MOVE_CHUNK] = {"move-chunk", ORR_BODY_MOVE},
    [ORR_MESSAGE_MOVE_STORED] = {"move-stored", ORR_BODY_MOVE},
    [ORR_MESSAGE_MOVE_COMMIT] = {"move-commit", ORR_BODY_MOVE},
    [ORR_MESSAGE_MOVE_ABORT] = {"move-abort", ORR_BODY_MOVE},
    [ORR_MESSAGE_MOVE_ABORTED] = {"move-aborted", ORR_BODY_MOVE},
    [ORR_MESSAGE_MOVE_CHECK] = {"move-check", ORR_BODY_MOVE},
    [ORR_MESSAGE_MOVE_CHECKED] = {"move-checked", ORR_BODY_MOVE},
    [ORR_MESSAGE_MOVE_TAKE] = {"move-take", ORR_BODY_MOVE},
    [ORR_MESSAGE_MOVE_GIVEN] = {"move-given", ORR_BODY_MOVE},
    [ORR_MESSAGE_FORWARD] = {"forward", ORR_BODY_MOVE},
    [ORR_MESSAGE_FORWARDED] = {"forwarded", ORR_BODY_MOVE},
    [ORR_MESSAGE_PLAN_PREPARE] = {"plan-prepare", ORR_BODY_MOVE},
    [ORR_MESSAGE_PLAN_PROMISE] = {"plan-promise", ORR_BODY_MOVE},
    [ORR_MESSAGE_PLAN] = {"plan", ORR_BODY_MOVE},
    [ORR_MESSAGE_PLAN_STORED] = {"plan-stored", ORR_BODY_MOVE},
    [ORR_MESSAGE_PLAN_FETCH] = {"plan-fetch", ORR_BODY_MOVE},
    [ORR_MESSAGE_PLAN_REPORT] = {"plan-report", ORR_BODY_MOVE},
    [ORR_MESSAGE_PLAN_HOURS] = {"plan-hours", ORR_BODY_MOVE},
    [ORR_MESSAGE_RANGE_REQUEST] = {"range-request", ORR_BODY_MOVE},
    [ORR_MESSAGE_RANGE_BEGIN] = {"range-begin", ORR_BODY_MOVE},
    [ORR_MESSAGE_RANGE_CHUNK] = {"range-chunk", ORR_BODY_MOVE},
    [ORR_MESSAGE_RANGE_ACK] = {"range-ack", ORR_BODY_MOVE},
    [ORR_MESSAGE_RANGE_SYNC] = {"range-sync", ORR_BODY_MOVE},
    [ORR_MESSAGE_RANGE_STORED] = {"range-stored", ORR_BODY_MOVE},
    [ORR_MESSAGE_RANGE_FAILED] = {"range-failed", ORR_BODY_MOVE},
    [ORR_MESSAGE_RANGE_ASK] = {"range-ask", ORR_BODY_MOVE},
    [ORR_MESSAGE_RANGE_OUTCOME] = {"range-outcome", ORR_BODY_MOVE},
    [ORR_MESSAGE_RANGE_QUERY] = {"range-query", ORR_BODY_MOVE},
    [ORR_MESSAGE_RANGE_OWNERS] = {"range-owners", ORR_BODY_MOVE},
    [ORR_MESSAGE_RANGE_DONE] = {"range-done", ORR_BODY_MOVE},
    [ORR_MESSAGE_LWW_STATUS] = {"lww-status", ORR_BODY_MOVE},
    [ORR_MESSAGE_LWW] = {"lww", ORR_BODY_MOVE},
    [ORR_MESSAGE_LWW_READ] = {"lww-read", ORR_BODY_MOVE},
    [ORR_MESSAGE_LWW_VERSIONS] = {"lww-versions", ORR_BODY_MOVE},
    [ORR_MESSAGE_RAFT] = {"raft", ORR_BODY_MOVE},
    [ORR_MESSAGE_RAFT_DATA] = {"raft-data", ORR_BODY_MOVE},
    [ORR_MESSAGE_QUIESCE] = {"quiesce", ORR_BODY_MOVE},
    [ORR_MESSAGE_QUIESCED] = {"quiesced", ORR_BODY_MOVE},
};

const char *
orr_message_name(OrrMessageType type)
{
    const char *name = (unsigned)type < ORR_MESSAGE_TYPES ? MESSAGES[type].name : NULL;

    return name != NULL ? name : "unknown";
}

OrrBody
orr_message_body(OrrMessageType type)
{
    return MESSAGES[type].body;
}

OrrLane
orr_message_lane(OrrMessageType type)
{
    return type >= ORR_MESSAGE_SYNC_REQUEST && type != ORR_MESSAGE_RAFT ? ORR_LANE_DATA
                                                                        : ORR_LANE_CONTROL;
}

uint64_t
orr_history_of(const OrrId *shard, uint64_t epoch, const OrrId *primary)
{
    uint8_t text[ORR_ID_SIZE * 2 + 8];

    memcpy(text, shard->bytes, ORR_ID_SIZE);
    memcpy(text + ORR_ID_SIZE, primary->bytes, ORR_ID_SIZE);
    orr_store_u64(text + (size_t)ORR_ID_SIZE * 2, epoch);
    return XXH64(text, sizeof text, 0);
}

size_t
orr_bus_size_max(const OrrMessage *message)
{
    size_t fields = message->reads_fields ? ORR_FIELDS_SIZE_MAX : 0;

    return ORR_BUS_HEADER_SIZE + orr_body_size_max(message) + fields + ORR_BUS_TAG_SIZE;
}

static uint32_t
checksum_of(const uint8_t *frame, size_t size)
{
    uint64_t head = XXH3_64bits(frame, CHECKSUM_AT);

    return (uint32_t)orr_xxh3(
        orr_bytes(frame + ORR_BUS_HEADER_SIZE, size - ORR_BUS_HEADER_SIZE), head);
}

/* Bytes of header and body; the tag, if there is one, comes after them. */
static size_t
size_without_tag(const uint8_t *head)
{
    return ORR_BUS_HEADER_SIZE + (size_t)orr_load_u32(head + SIZE_AT);
}

static size_t
size_of_frame(const uint8_t *head)
{
    bool sealed = (orr_load_u16(head + FLAGS_AT) & ORR_BUS_SEALED) != 0;

    return size_without_tag(head) + (sealed ? ORR_BUS_TAG_SIZE : 0);
}

static bool
is_ours(const uint8_t *head)
{
    return memcmp(head, MAGIC, sizeof MAGIC) == 0 && head[4] == ORR_BUS_VERSION &&
           (orr_load_u16(head + FLAGS_AT) & ~(ORR_BUS_SEALED | ORR_BUS_FIELDS)) == 0;
}

size_t
orr_bus_encode(const OrrMessage *message, uint8_t *buffer)
{
    return orr_bus_encode_sealed(message, NULL, buffer);
}

size_t
orr_bus_encode_sealed(const OrrMessage *message, const OrrBusKey *key, uint8_t *buffer)
{
    OrrWriter writer = {buffer, 0};
    uint16_t flags = key != NULL ? ORR_BUS_SEALED : 0;
    size_t body;

    orr_put_bytes(&writer, orr_bytes(MAGIC, sizeof MAGIC));
    orr_put_u8(&writer, ORR_BUS_VERSION);
    orr_put_u8(&writer, (uint8_t)message->type);
    orr_put_u16(&writer, flags);
    orr_put_id(&writer, &message->cluster);
    orr_put_id(&writer, &message->sender);
    orr_put_u64(&writer, message->incarnation);
    orr_put_u64(&writer, message->sequence);
    writer.used = ORR_BUS_HEADER_SIZE;
    orr_put_body(&writer, message);
    body = writer.used;
    if (message->reads_fields) {
        orr_put_fields(&writer, message);
        flags |= writer.used > body ? ORR_BUS_FIELDS : 0;
        orr_store_u16(buffer + FLAGS_AT, flags);
    }
    orr_store_u32(buffer + SIZE_AT, (uint32_t)(writer.used - ORR_BUS_HEADER_SIZE));
    orr_store_u32(buffer + CHECKSUM_AT, checksum_of(buffer, writer.used));
    if (key != NULL) {
        orr_bus_key_tag(key, orr_bytes(buffer, writer.used), buffer + writer.used);
        writer.used += ORR_BUS_TAG_SIZE;
    }
    return writer.used;
}

OrrStatus
orr_bus_frame_size(OrrBytes head, size_t *size)
{
    if (head.size < ORR_BUS_HEADER_SIZE) {
        return ORR_AGAIN;
    }
    *size = size_of_frame(head.data);
    return is_ours(head.data) && *size <= FRAME_SIZE_MAX ? ORR_OK : ORR_MALFORMED;
}

OrrStatus
orr_bus_sender(OrrBytes frame, OrrId *sender)
{
    if (frame.size < ORR_BUS_HEADER_SIZE) {
        return ORR_MALFORMED;
    }
    memcpy(sender->bytes, frame.data + SENDER_AT, ORR_ID_SIZE);
    return ORR_OK;
}

bool
orr_bus_is_of_first_release(const OrrMessage *message)
{
    return !message->reads_fields && message->type <= ORR_MESSAGE_FORWARDED;
}

OrrStatus
orr_bus_decode(OrrBytes frame, OrrMessage *message)
{
    if (frame.size < ORR_BUS_HEADER_SIZE || frame.size > FRAME_SIZE_MAX ||
        !is_ours(frame.data) || size_of_frame(frame.data) != frame.size ||
        orr_load_u32(frame.data + CHECKSUM_AT) !=
            checksum_of(frame.data, size_without_tag(frame.data))) {
        return ORR_MALFORMED;
    }

    OrrReader reader = {orr_bytes(frame.data, size_without_tag(frame.data)), false};
    OrrBytes fields = ORR_BYTES_EMPTY;

    orr_skip(&reader, 5);
    message->type = (OrrMessageType)orr_take_u8(&reader);
    orr_skip(&reader, 2);
    message->cluster = orr_take_id(&reader);
    message->sender = orr_take_id(&reader);
    message->incarnation = orr_take_u64(&reader);
    message->sequence = orr_take_u64(&reader);
    if (message->type < ORR_MESSAGE_PING || message->type >= ORR_MESSAGE_TYPES) {
        return ORR_MALFORMED;
    }
    orr_skip(&reader, 8);
    message->reads_fields = (orr_load_u16(frame.data + FLAGS_AT) & ORR_BUS_FIELDS) != 0;
    if (message->reads_fields) {
        fields = orr_split_fields(&reader);
    }
    orr_take_body(&reader, message);
    orr_take_fields(&reader, fields, message);
    return reader.failed || reader.rest.size != 0 ? ORR_MALFORMED : ORR_OK;
}
