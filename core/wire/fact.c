#include <orrery/bus.h>

#include "wire/fields.h"

#define CLAIMS_HEAD_SIZE (ORR_ID_SIZE + 8u) /* shard and version, after kind and size */

static void
put_fact(OrrWriter *writer, const OrrFact *fact)
{
    orr_put_u8(writer, (uint8_t)fact->kind);
    switch (fact->kind) {
    case ORR_FACT_MEMBER:
        orr_put_id(writer, &fact->member.id);
        orr_put_id(writer, &fact->member.shard);
        orr_put_address(writer, &fact->member.address);
        orr_put_u64(writer, fact->member.incarnation);
        orr_put_u8(writer, fact->member.state);
        orr_put_u8(writer, fact->member.role);
        orr_put_u32(writer, fact->member.ban_s);
        break;
    case ORR_FACT_SHARD:
        orr_put_id(writer, &fact->shard.shard);
        orr_put_id(writer, &fact->shard.primary);
        orr_put_u64(writer, fact->shard.epoch);
        orr_put_u64(writer, fact->shard.start_offset);
        break;
    case ORR_FACT_SLOTS:
        orr_put_id(writer, &fact->slots.shard);
        orr_put_u64(writer, fact->slots.version);
        orr_put_u16(writer, fact->slots.range.first);
        orr_put_u16(writer, fact->slots.range.last);
        break;
    case ORR_FACT_DOUBT:
        orr_put_id(writer, &fact->doubt.id);
        orr_put_u64(writer, fact->doubt.incarnation);
        break;
    case ORR_FACT_CAPABILITIES:
        writer->buffer[writer->used] =
            (uint8_t)orr_store_short(writer->buffer + writer->used + 1, fact->capabilities);
        writer->used += 1u + writer->buffer[writer->used];
        break;
    case ORR_FACT_CLAIMS:
        orr_put_u8(writer, (uint8_t)(CLAIMS_HEAD_SIZE + fact->claims.list.size));
        orr_put_id(writer, &fact->claims.shard);
        orr_put_u64(writer, fact->claims.version);
        orr_put_bytes(writer, fact->claims.list);
        break;
    case ORR_FACT_CONTACT:
        orr_put_u8(writer, (uint8_t)fact->contact.size);
        orr_put_bytes(writer, fact->contact);
        break;
    case ORR_FACT_COVERAGE:
        orr_put_u8(writer, (uint8_t)fact->coverage.size);
        orr_put_bytes(writer, fact->coverage);
        break;
    }
}

size_t
orr_fact_encode(const OrrFact *fact, uint8_t *buffer, size_t room)
{
    uint8_t text[ORR_CLAIMS_SIZE_MAX];
    OrrWriter writer = {text, 0};

    put_fact(&writer, fact);
    if (writer.used > room) {
        return 0;
    }
    memcpy(buffer, text, writer.used);
    return writer.used;
}

static void
take_claims(OrrReader *reader, OrrBytes data, OrrClaimsRecord *claims)
{
    OrrReader head = {data, false};
    OrrClaimsRecord rest;
    OrrSlotsRecord claim;
    OrrStatus status;

    claims->shard = orr_take_id(&head);
    claims->version = orr_take_u64(&head);
    claims->list = head.rest;
    rest = *claims;
    do {
        status = orr_claims_next(&rest, &claim);
    } while (status == ORR_OK);
    reader->failed |= head.failed || status == ORR_MALFORMED;
}

/* Kinds that the first release does not know have a size, so that a reader can skip one that it
 * does not know either, and what a later release adds to one that it does. */
static void
take_sized(OrrReader *reader, OrrFact *fact)
{
    size_t size = orr_take_u8(reader);
    const uint8_t *data = orr_take(reader, size);

    reader->failed |= fact->kind == 0;
    if (data != NULL && fact->kind == ORR_FACT_CAPABILITIES) {
        fact->capabilities = orr_load_short(orr_bytes(data, size));
    } else if (data != NULL && fact->kind == ORR_FACT_CLAIMS) {
        take_claims(reader, orr_bytes(data, size), &fact->claims);
    } else if (data != NULL && fact->kind == ORR_FACT_CONTACT) {
        fact->contact = orr_bytes(data, size);
    } else if (data != NULL && fact->kind == ORR_FACT_COVERAGE) {
        fact->coverage = orr_bytes(data, size);
    }
}

static void
take_fact(OrrReader *reader, OrrFact *fact)
{
    switch (fact->kind) {
    case ORR_FACT_MEMBER:
        fact->member.id = orr_take_id(reader);
        fact->member.shard = orr_take_id(reader);
        fact->member.address = orr_take_address(reader);
        fact->member.incarnation = orr_take_u64(reader);
        fact->member.state = orr_take_u8(reader);
        fact->member.role = orr_take_u8(reader);
        fact->member.ban_s = orr_take_u32(reader);
        reader->failed |= fact->member.state > 3 || fact->member.role > ORR_ROLE_WITNESS;
        break;
    case ORR_FACT_SHARD:
        fact->shard.shard = orr_take_id(reader);
        fact->shard.primary = orr_take_id(reader);
        fact->shard.epoch = orr_take_u64(reader);
        fact->shard.start_offset = orr_take_u64(reader);
        break;
    case ORR_FACT_SLOTS:
        fact->slots.shard = orr_take_id(reader);
        fact->slots.version = orr_take_u64(reader);
        fact->slots.range.first = orr_take_u16(reader);
        fact->slots.range.last = orr_take_u16(reader);
        reader->failed |=
            fact->slots.range.first > fact->slots.range.last || fact->slots.range.last >= 16384;
        break;
    case ORR_FACT_DOUBT:
        fact->doubt.id = orr_take_id(reader);
        fact->doubt.incarnation = orr_take_u64(reader);
        break;
    case ORR_FACT_CAPABILITIES:
    case ORR_FACT_CLAIMS:
    case ORR_FACT_CONTACT:
    case ORR_FACT_COVERAGE:
    default:
        take_sized(reader, fact);
        break;
    }
}

OrrStatus
orr_fact_next(OrrBytes *rest, OrrFact *fact)
{
    do {
        OrrReader reader = {*rest, false};

        if (rest->size == 0) {
            return ORR_NOT_FOUND;
        }
        memset(fact, 0, sizeof *fact);
        fact->kind = (OrrFactKind)orr_take_u8(&reader);
        take_fact(&reader, fact);
        if (reader.failed) {
            return ORR_MALFORMED;
        }
        *rest = reader.rest;
    } while (fact->kind > ORR_FACT_COVERAGE);
    return ORR_OK;
}
