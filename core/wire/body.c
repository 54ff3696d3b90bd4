#include "wire/body.h"

/* What a body has besides its byte strings; 108 bytes is the most, of OrrPulse. */
#define FIXED_MAX 112u

static void
put_pulse(OrrWriter *writer, const OrrPulse *pulse)
{
    orr_put_u64(writer, pulse->probe);
    orr_put_u8(writer, pulse->flags);
    orr_put_u64(writer, pulse->current_epoch);
    orr_put_u64(writer, pulse->shard_epoch);
    orr_put_u64(writer, pulse->offset);
    orr_put_u64(writer, pulse->members_digest);
    orr_put_u64(writer, pulse->slots_digest);
    orr_put_u64(writer, (uint64_t)pulse->cluster_ms);
    orr_put_u32(writer, pulse->timeout_ms);
    orr_put_u32(writer, pulse->lease_ms);
    orr_put_u32(writer, pulse->patience_ms);
    orr_put_u16(writer, pulse->tls_port);
    orr_put_u8(writer, (uint8_t)pulse->hostname.size);
    orr_put_bytes(writer, pulse->hostname);
    if ((pulse->flags & ORR_PULSE_ACCORD) != 0) {
        orr_put_u64(writer, pulse->accord.slots);
        orr_put_id(writer, &pulse->accord.giver);
        orr_put_u64(writer, pulse->accord.giver_epoch);
    }
    orr_put_bytes(writer, pulse->facts);
}

static OrrBytes
take_hostname(OrrReader *reader)
{
    size_t size = orr_take_u8(reader);
    const uint8_t *data = orr_take(reader, size);
    OrrBytes name = data == NULL ? ORR_BYTES_EMPTY : orr_bytes(data, size);

    reader->failed |= !orr_hostname_is_valid(name);
    return name;
}

static void
take_pulse(OrrReader *reader, OrrPulse *pulse)
{
    *pulse = (OrrPulse){.probe = 0};
    pulse->probe = orr_take_u64(reader);
    pulse->flags = orr_take_u8(reader);
    pulse->current_epoch = orr_take_u64(reader);
    pulse->shard_epoch = orr_take_u64(reader);
    pulse->offset = orr_take_u64(reader);
    pulse->members_digest = orr_take_u64(reader);
    pulse->slots_digest = orr_take_u64(reader);
    pulse->cluster_ms = (int64_t)orr_take_u64(reader);
    pulse->timeout_ms = orr_take_u32(reader);
    pulse->lease_ms = orr_take_u32(reader);
    pulse->patience_ms = orr_take_u32(reader);
    pulse->tls_port = orr_take_u16(reader);
    pulse->hostname = take_hostname(reader);
    if ((pulse->flags & ORR_PULSE_ACCORD) != 0) {
        pulse->accord.slots = orr_take_u64(reader);
        pulse->accord.giver = orr_take_id(reader);
        pulse->accord.giver_epoch = orr_take_u64(reader);
    }
    pulse->facts = orr_take_rest(reader);
}

static void
put_digests(OrrWriter *writer, const OrrDigests *digests)
{
    orr_put_u8(writer, digests->reply_wanted);
    orr_put_u32(writer, digests->salt);
    orr_put_bytes(writer, orr_bytes(digests->members, sizeof digests->members));
    orr_put_bytes(writer, orr_bytes(digests->slots, sizeof digests->slots));
}

static void
take_digests(OrrReader *reader, OrrDigests *digests)
{
    digests->reply_wanted = orr_take_u8(reader) != 0;
    digests->salt = orr_take_u32(reader);
    orr_take_copy(reader, digests->members, sizeof digests->members);
    orr_take_copy(reader, digests->slots, sizeof digests->slots);
}

static void
put_report(OrrWriter *writer, const OrrReport *report)
{
    orr_put_id(writer, &report->accused);
    orr_put_u64(writer, report->incarnation);
    orr_put_u8(writer, (uint8_t)report->suspicion);
    orr_put_u64(writer, report->latency_ns);
}

static OrrReport
take_report(OrrReader *reader)
{
    OrrReport report = {.incarnation = 0};

    report.accused = orr_take_id(reader);
    report.incarnation = orr_take_u64(reader);
    report.suspicion = (OrrSuspicion)orr_take_u8(reader);
    report.latency_ns = orr_take_u64(reader);
    reader->failed |= (unsigned)report.suspicion > ORR_SUSPICION_SLOW;
    return report;
}

static void
put_vote_request(OrrWriter *writer, const OrrVoteRequest *request)
{
    orr_put_id(writer, &request->shard);
    orr_put_u64(writer, request->epoch);
    orr_put_u64(writer, request->shard_epoch);
    orr_put_u64(writer, request->offset);
    orr_put_u64(writer, request->data_epoch);
    orr_put_u8(writer, request->flags);
    orr_put_u32(writer, request->lease_ms);
}

static OrrVoteRequest
take_vote_request(OrrReader *reader)
{
    OrrVoteRequest request = {.epoch = 0};

    request.shard = orr_take_id(reader);
    request.epoch = orr_take_u64(reader);
    request.shard_epoch = orr_take_u64(reader);
    request.offset = orr_take_u64(reader);
    request.data_epoch = orr_take_u64(reader);
    request.flags = orr_take_u8(reader);
    request.lease_ms = orr_take_u32(reader);
    return request;
}

static void
put_vote(OrrWriter *writer, const OrrVote *vote)
{
    orr_put_id(writer, &vote->shard);
    orr_put_u64(writer, vote->epoch);
    orr_put_u8(writer, vote->verdict);
    orr_put_u64(writer, vote->current_epoch);
    orr_put_bytes(writer, vote->facts);
}

static OrrVote
take_vote(OrrReader *reader)
{
    OrrVote vote = {.epoch = 0};

    vote.shard = orr_take_id(reader);
    vote.epoch = orr_take_u64(reader);
    vote.verdict = orr_take_u8(reader);
    vote.current_epoch = orr_take_u64(reader);
    vote.facts = orr_take_rest(reader);
    return vote;
}

static void
put_handover(OrrWriter *writer, const OrrHandover *handover)
{
    orr_put_id(writer, &handover->shard);
    orr_put_u64(writer, handover->shard_epoch);
    orr_put_u64(writer, handover->offset);
    orr_put_u32(writer, handover->lease_ms);
}

static OrrHandover
take_handover(OrrReader *reader)
{
    OrrHandover handover = {.offset = 0};

    handover.shard = orr_take_id(reader);
    handover.shard_epoch = orr_take_u64(reader);
    handover.offset = orr_take_u64(reader);
    handover.lease_ms = orr_take_u32(reader);
    return handover;
}

static void
put_sync(OrrWriter *writer, const OrrSync *sync)
{
    orr_put_id(writer, &sync->shard);
    orr_put_u64(writer, sync->history);
    orr_put_u64(writer, sync->offset);
    orr_put_u64(writer, sync->epoch);
    orr_put_u64(writer, sync->count);
    orr_put_u64(writer, sync->digest);
    orr_put_u8(writer, sync->refusal);
    orr_put_bytes(writer, sync->records);
}

static void
take_sync(OrrReader *reader, OrrSync *sync)
{
    sync->shard = orr_take_id(reader);
    sync->history = orr_take_u64(reader);
    sync->offset = orr_take_u64(reader);
    sync->epoch = orr_take_u64(reader);
    sync->count = orr_take_u64(reader);
    sync->digest = orr_take_u64(reader);
    sync->refusal = orr_take_u8(reader);
    sync->records = orr_take_rest(reader);
}

static void
put_publication(OrrWriter *writer, const OrrPublication *publication)
{
    orr_put_u8(writer, publication->shard);
    orr_put_u32(writer, (uint32_t)publication->channel.size);
    orr_put_bytes(writer, publication->channel);
    orr_put_bytes(writer, publication->message);
}

static OrrPublication
take_publication(OrrReader *reader)
{
    OrrPublication publication = {.shard = orr_take_u8(reader) != 0};
    size_t size = orr_take_u32(reader);
    const uint8_t *channel = orr_take(reader, size);

    publication.channel = channel == NULL ? ORR_BYTES_EMPTY : orr_bytes(channel, size);
    publication.message = orr_take_rest(reader);
    return publication;
}

static void
put_move(OrrWriter *writer, const OrrMove *move)
{
    orr_put_u64(writer, move->number);
    orr_put_u64(writer, move->index);
    orr_put_u64(writer, move->version);
    orr_put_u64(writer, move->epoch);
    orr_put_u16(writer, move->slot);
    orr_put_u8(writer, move->flags);
    orr_put_u8(writer, move->verdict);
    orr_put_bytes(writer, move->body);
}

static OrrMove
take_move(OrrReader *reader)
{
    OrrMove move;

    move.number = orr_take_u64(reader);
    move.index = orr_take_u64(reader);
    move.version = orr_take_u64(reader);
    move.epoch = orr_take_u64(reader);
    move.slot = orr_take_u16(reader);
    move.flags = orr_take_u8(reader);
    move.verdict = orr_take_u8(reader);
    move.body = orr_take_rest(reader);
    reader->failed |= move.slot >= 16384;
    return move;
}

void
orr_put_body(OrrWriter *writer, const OrrMessage *message)
{
    switch (orr_message_body(message->type)) {
    case ORR_BODY_PULSE:
        put_pulse(writer, &message->pulse);
        break;
    case ORR_BODY_REFUSAL:
        orr_put_u8(writer, (uint8_t)message->refusal);
        break;
    case ORR_BODY_DIGESTS:
        put_digests(writer, &message->digests);
        break;
    case ORR_BODY_FACTS:
        orr_put_bytes(writer, message->facts);
        break;
    case ORR_BODY_REPORT:
        put_report(writer, &message->report);
        break;
    case ORR_BODY_VOTE_REQUEST:
        put_vote_request(writer, &message->vote_request);
        break;
    case ORR_BODY_VOTE:
        put_vote(writer, &message->vote);
        break;
    case ORR_BODY_HANDOVER:
        put_handover(writer, &message->handover);
        break;
    case ORR_BODY_SYNC:
        put_sync(writer, &message->sync);
        break;
    case ORR_BODY_ECHO:
        orr_put_u64(writer, message->echo);
        break;
    case ORR_BODY_PUBLICATION:
        put_publication(writer, &message->publication);
        break;
    case ORR_BODY_MOVE:
        put_move(writer, &message->move);
        break;
    }
}

void
orr_take_body(OrrReader *reader, OrrMessage *message)
{
    switch (orr_message_body(message->type)) {
    case ORR_BODY_PULSE:
        take_pulse(reader, &message->pulse);
        break;
    case ORR_BODY_REFUSAL:
        message->refusal = (OrrRefusal)orr_take_u8(reader);
        break;
    case ORR_BODY_DIGESTS:
        take_digests(reader, &message->digests);
        break;
    case ORR_BODY_FACTS:
        message->facts = orr_take_rest(reader);
        break;
    case ORR_BODY_REPORT:
        message->report = take_report(reader);
        break;
    case ORR_BODY_VOTE_REQUEST:
        message->vote_request = take_vote_request(reader);
        break;
    case ORR_BODY_VOTE:
        message->vote = take_vote(reader);
        break;
    case ORR_BODY_HANDOVER:
        message->handover = take_handover(reader);
        break;
    case ORR_BODY_SYNC:
        take_sync(reader, &message->sync);
        break;
    case ORR_BODY_ECHO:
        message->echo = orr_take_u64(reader);
        break;
    case ORR_BODY_PUBLICATION:
        message->publication = take_publication(reader);
        break;
    case ORR_BODY_MOVE:
        message->move = take_move(reader);
        break;
    }
}

size_t
orr_body_size_max(const OrrMessage *message)
{
    switch (orr_message_body(message->type)) {
    case ORR_BODY_PULSE:
        return FIXED_MAX + message->pulse.hostname.size + message->pulse.facts.size;
    case ORR_BODY_DIGESTS:
        return sizeof(OrrDigests);
    case ORR_BODY_FACTS:
        return message->facts.size;
    case ORR_BODY_VOTE:
        return FIXED_MAX + message->vote.facts.size;
    case ORR_BODY_SYNC:
        return FIXED_MAX + message->sync.records.size;
    case ORR_BODY_PUBLICATION:
        return FIXED_MAX + message->publication.channel.size +
               message->publication.message.size;
    case ORR_BODY_MOVE:
        return FIXED_MAX + message->move.body.size;
    case ORR_BODY_REFUSAL:
    case ORR_BODY_REPORT:
    case ORR_BODY_VOTE_REQUEST:
    case ORR_BODY_HANDOVER:
    case ORR_BODY_ECHO:
        break;
    }
    return FIXED_MAX;
}
