#include "wire/fields.h"

#include <glib.h>

#define ANY_BODY ((OrrBody)0)

typedef struct Field {
    uint8_t tag; /* never used again for another field */
    OrrBody body;
    uint8_t size; /* of the member in C: 1, 2, 4 or 8 for integers, ORR_ID_SIZE for an id */
    size_t at;
} Field;

#define FIELD(tag, body, member)                                                               \
    {tag, body, sizeof(((OrrMessage *)0)->member), offsetof(OrrMessage, member)}

/* Tags of one body must differ, also from those of ANY_BODY. */
static const Field FIELDS[] = {
    FIELD(1, ANY_BODY, as_of_ns),
    FIELD(40, ANY_BODY, addressee),
    FIELD(2, ORR_BODY_PULSE, pulse.voters_state),
    FIELD(11, ORR_BODY_PULSE, pulse.held),
    FIELD(3, ORR_BODY_PULSE, pulse.host_ahead_ms),
    FIELD(16, ORR_BODY_PULSE, pulse.plan_stamp),
    FIELD(17, ORR_BODY_PULSE, pulse.rival_epoch),
    FIELD(18, ORR_BODY_PULSE, pulse.more_flags),
    FIELD(19, ORR_BODY_PULSE, pulse.clock_is_new),
    FIELD(20, ORR_BODY_PULSE, pulse.clock_stepped_ms),
    FIELD(21, ORR_BODY_PULSE, pulse.reserves_epoch),
    FIELD(22, ORR_BODY_PULSE, pulse.max_seats),
    FIELD(23, ORR_BODY_PULSE, pulse.restore_stage),
    FIELD(24, ORR_BODY_PULSE, pulse.has_mixed_voters),
    FIELD(25, ORR_BODY_PULSE, pulse.shrunk_ms),
    FIELD(26, ORR_BODY_PULSE, pulse.is_forgotten),
    FIELD(27, ORR_BODY_PULSE, pulse.voters_digest),
    FIELD(27, ORR_BODY_VOTE, vote.voters_digest),
    FIELD(28, ORR_BODY_PULSE, pulse.has_unsaved_offset),
    FIELD(29, ORR_BODY_PULSE, pulse.has_unsaved_ban),
    FIELD(32, ORR_BODY_PULSE, pulse.log.id),
    FIELD(33, ORR_BODY_PULSE, pulse.log.applied),
    FIELD(34, ORR_BODY_PULSE, pulse.log.reign),
    FIELD(35, ORR_BODY_PULSE, pulse.log.voters),
    FIELD(36, ORR_BODY_PULSE, pulse.log.disk),
    FIELD(37, ORR_BODY_PULSE, pulse.log.fence),
    FIELD(38, ORR_BODY_PULSE, pulse.log.lease_ms),
    FIELD(39, ORR_BODY_PULSE, pulse.log.flags),
    FIELD(41, ORR_BODY_MOVE, move.postponed_ms),
    FIELD(42, ORR_BODY_MOVE, move.absent_ms),
    FIELD(43, ORR_BODY_MOVE, move.until_ms),
};

#define FIELD_SIZE_MAX (2u + 8u)                /* no field is an id so far */
#define BYTE_FIELDS 10u                         /* So many have one byte. */
#define SHORT_FIELDS 3u                         /* So many of a pulse have two or four bytes. */
#define PULSE_FIELDS (G_N_ELEMENTS(FIELDS) - 5) /* A pulse has more than any other body. */
static_assert((PULSE_FIELDS * FIELD_SIZE_MAX) - BYTE_FIELDS * 7 - SHORT_FIELDS * 4 + 2 <=
              ORR_FIELDS_SIZE_MAX);

size_t
orr_store_short(uint8_t *at, uint64_t value)
{
    size_t size = 0;

    for (; value != 0; value >>= 8) {
        at[size++] = (uint8_t)value;
    }
    return size;
}

uint64_t
orr_load_short(OrrBytes bytes)
{
    uint64_t value = 0;

    for (size_t i = MIN(bytes.size, sizeof value); i > 0; i--) {
        value = value << 8 | bytes.data[i - 1];
    }
    return value;
}

static bool
belongs(const Field *field, OrrBody kind)
{
    return field->body == ANY_BODY || field->body == kind;
}

/* The value of an integer, whatever its width. */
static uint64_t
read_integer(const Field *field, const uint8_t *from)
{
    uint64_t wide = 0;
    uint32_t word = 0;
    uint16_t half = 0;

    switch (field->size) {
    case sizeof wide:
        memcpy(&wide, from, sizeof wide);
        return wide;
    case sizeof word:
        memcpy(&word, from, sizeof word);
        return word;
    case sizeof half:
        memcpy(&half, from, sizeof half);
        return half;
    default:
        return *from;
    }
}

static void
write_integer(const Field *field, uint64_t value, uint8_t *to)
{
    uint32_t word = (uint32_t)value;
    uint16_t half = (uint16_t)value;

    switch (field->size) {
    case sizeof value:
        memcpy(to, &value, sizeof value);
        break;
    case sizeof word:
        memcpy(to, &word, sizeof word);
        break;
    case sizeof half:
        memcpy(to, &half, sizeof half);
        break;
    default:
        *to = (uint8_t)value;
        break;
    }
}

static size_t
put_value(const Field *field, const uint8_t *from, uint8_t *to)
{
    OrrId id;

    if (field->size != ORR_ID_SIZE) {
        return orr_store_short(to, read_integer(field, from));
    }
    memcpy(id.bytes, from, ORR_ID_SIZE);
    memcpy(to, from, ORR_ID_SIZE);
    return orr_id_is_none(&id) ? 0 : ORR_ID_SIZE;
}

void
orr_put_fields(OrrWriter *writer, const OrrMessage *message)
{
    size_t start = writer->used;
    OrrBody kind = orr_message_body(message->type);

    for (size_t i = 0; i < G_N_ELEMENTS(FIELDS); i++) {
        const Field *field = &FIELDS[i];
        size_t size = 0;

        if (belongs(field, kind)) {
            size = put_value(field, (const uint8_t *)message + field->at,
                             writer->buffer + writer->used + 2);
        }
        if (size > 0) {
            orr_put_u8(writer, field->tag);
            orr_put_u8(writer, (uint8_t)size);
            writer->used += size;
        }
    }
    if (writer->used > start) {
        orr_put_u16(writer, (uint16_t)(writer->used - start));
    }
}

OrrBytes
orr_split_fields(OrrReader *body)
{
    OrrBytes whole = body->rest;
    size_t size;

    if (whole.size < 2) {
        body->failed = true;
        return ORR_BYTES_EMPTY;
    }
    size = orr_load_u16(whole.data + whole.size - 2);
    if (size > whole.size - 2) {
        body->failed = true;
        return ORR_BYTES_EMPTY;
    }
    body->rest.size = whole.size - 2 - size;
    return orr_bytes(whole.data + body->rest.size, size);
}

static bool
take_value(const Field *field, OrrBytes value, uint8_t *to)
{
    if (value.size > field->size || (field->size == ORR_ID_SIZE && value.size != ORR_ID_SIZE)) {
        return false;
    }
    if (field->size == ORR_ID_SIZE) {
        memcpy(to, value.data, ORR_ID_SIZE);
    } else {
        write_integer(field, orr_load_short(value), to);
    }
    return true;
}

void
orr_take_fields(OrrReader *body, OrrBytes fields, OrrMessage *message)
{
    OrrReader reader = {fields, false};
    OrrBody kind = orr_message_body(message->type);

    for (size_t i = 0; i < G_N_ELEMENTS(FIELDS); i++) {
        if (belongs(&FIELDS[i], kind)) {
            memset((uint8_t *)message + FIELDS[i].at, 0, FIELDS[i].size);
        }
    }
    while (reader.rest.size > 0 && !reader.failed) {
        uint8_t tag = orr_take_u8(&reader);
        size_t size = orr_take_u8(&reader);
        const uint8_t *data = orr_take(&reader, size);

        if (data == NULL) {
            break;
        }
        for (size_t i = 0; i < G_N_ELEMENTS(FIELDS); i++) {
            if (FIELDS[i].tag == tag && belongs(&FIELDS[i], kind)) {
                reader.failed |= !take_value(&FIELDS[i], orr_bytes(data, size),
                                             (uint8_t *)message + FIELDS[i].at);
            }
        }
    }
    body->failed |= reader.failed;
}
