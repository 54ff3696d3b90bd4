#include <orrery/gossip.h>
#include <orrery/slots.h>

#include "membership/rumours.h"
#include "slotmap/history.h"

#include <glib.h>

#define FACTS_ROOM (ORR_CONTROL_FRAME_MAX - ORR_BUS_HEADER_SIZE - ORR_BUS_TAG_SIZE)

struct OrrGossip {
    OrrContext *context;
    OrrTime exchange_at; /* not before */
    OrrTime paid_until;  /* what answers have cost so far, at ORR_EXCHANGE_RATE */
    OrrRumours rumours;
    GArray *claims; /* of OrrSlotsRecord: collected for one peer */
};

/* Facts for one peer, sent a datagram at a time. */
typedef struct Batch {
    OrrGossip *gossip;
    const OrrAddress *peer;
    OrrEffects *out;
    uint8_t bytes[FACTS_ROOM];
    size_t used;
    uint32_t frames;
    uint32_t frames_max;
    uint32_t claims_max; /* how many claims are collected before they are sent; 0: none */
} Batch;

OrrGossip *
orr_gossip_new(OrrContext *context)
{
    OrrGossip *gossip = g_new0(OrrGossip, 1);

    gossip->context = context;
    gossip->claims = g_array_new(FALSE, FALSE, sizeof(OrrSlotsRecord));
    orr_rumours_init(&gossip->rumours);
    return gossip;
}

void
orr_gossip_free(OrrGossip *gossip)
{
    if (gossip != NULL) {
        g_array_unref(gossip->claims);
        g_free(gossip);
    }
}

/* Rumours */

/* Where everybody tells a rumour k times, one in e^k never hears it: Demers, section 1.4. Log n
 * keeps that one below one in n whatever n is, the rest is for frames that are lost; and whom
 * it misses anti-entropy finds. Where there is more news than probes can carry, as when a
 * cluster forms, anti-entropy is the cheaper way, and rumours only give it a start. */
#define RUMOURS_FEW 64u
#define TIMES_MIN 2u
#define FLOOD_FACTS 1u

static uint32_t
times_to_tell(const OrrGossip *gossip)
{
    uint32_t times = 6 + (uint32_t)g_bit_storage(gossip->context->members->count + 1);

    return MAX(times * RUMOURS_FEW / MAX(gossip->rumours.count, RUMOURS_FEW), TIMES_MIN);
}

/* True if the fact frees slots, and this node has applied it. */
static bool
is_known_release(const OrrGossip *gossip, const OrrFact *fact)
{
    return fact->kind == ORR_FACT_SLOTS && orr_id_is_none(&fact->slots.shard) &&
           orr_slotmap_get(gossip->context->slotmap, fact->slots.range.first).version >=
               fact->slots.version;
}

static bool
is_withheld(const OrrGossip *gossip, const OrrSlotsRecord *claim)
{
    const OrrSlotsRecord *unsaved = &gossip->context->unsaved_claims;

    return unsaved->version != 0 && claim->version >= unsaved->version &&
           claim->range.first <= unsaved->range.last &&
           claim->range.last >= unsaved->range.first;
}

/* A rumour would arrive without the last owner, so anti-entropy spreads a release. */
void
orr_gossip_tell(OrrGossip *gossip, const OrrFact *fact)
{
    if (!is_known_release(gossip, fact) &&
        (fact->kind != ORR_FACT_SLOTS || !is_withheld(gossip, &fact->slots))) {
        orr_rumours_put(&gossip->rumours, fact, times_to_tell(gossip));
    }
}

/* Few rumours are told all at once; of many, those told least often: SWIM 4.1. In a flood most
 * of what they say is known already where it comes. */
size_t
orr_gossip_fill(OrrGossip *gossip, uint8_t *buffer, size_t room)
{
    bool flood = gossip->rumours.count > RUMOURS_FEW;

    return orr_rumours_tell(&gossip->rumours, flood ? FLOOD_FACTS : ORR_PULSE_FACTS_MAX, buffer,
                            room);
}

/* Batches */

static void
flush(Batch *batch)
{
    OrrMessage message = {.type = ORR_MESSAGE_RECORDS,
                          .facts = orr_bytes(batch->bytes, batch->used)};

    if (batch->used > 0) {
        orr_sender_send(batch->gossip->context->sender, batch->out, batch->peer, &message);
        batch->frames++;
        batch->used = 0;
    }
}

static void
add_fact(Batch *batch, const OrrFact *fact)
{
    size_t size = orr_fact_encode(fact, batch->bytes + batch->used, FACTS_ROOM - batch->used);

    if (size == 0) {
        flush(batch);
        size = orr_fact_encode(fact, batch->bytes, FACTS_ROOM);
    }
    batch->used += size;
}

/* Claims */

#define CLAIMS_FEW 16u
/* The claims of a part of the map, so that an answer that is cut short tells all of that part,
 * not one shard's slots in all parts. */
#define CLAIMS_AT_ONCE 1024u

/* A peer of an earlier release reads no lists of claims. */
static uint32_t
claims_at_once(const OrrGossip *gossip, const OrrAddress *peer)
{
    const OrrMember *member = orr_members_find_address(gossip->context->members, peer);

    return member != NULL && orr_member_can(member, ORR_CAN_READ_CLAIMS) ? CLAIMS_AT_ONCE : 0;
}

static gint
compare_claims(gconstpointer a, gconstpointer b)
{
    const OrrSlotsRecord *left = a;
    const OrrSlotsRecord *right = b;
    int order = orr_id_compare(&left->shard, &right->shard);

    if (order == 0) {
        order = (int)left->range.first - (int)right->range.first;
    }
    return order != 0 ? order
                      : (left->version > right->version) - (left->version < right->version);
}

static void
add_lists(Batch *batch, GArray *claims)
{
    const OrrSlotsRecord *claim = (const OrrSlotsRecord *)(void *)claims->data;
    size_t left = claims->len;
    size_t taken;

    g_array_sort(claims, compare_claims);
    while (left > 0) {
        batch->used += orr_claims_encode(claim, left, &taken, batch->bytes + batch->used,
                                         FACTS_ROOM - batch->used);
        if (taken == 0) {
            flush(batch);
        }
        claim += taken;
        left -= taken;
    }
}

/* Few claims are as short without a list. */
static void
add_collected(Batch *batch)
{
    GArray *claims = batch->gossip->claims;

    if (claims->len > CLAIMS_FEW) {
        add_lists(batch, claims);
    } else {
        for (guint i = 0; i < claims->len; i++) {
            OrrFact fact = {.kind = ORR_FACT_SLOTS,
                            .slots = g_array_index(claims, OrrSlotsRecord, i)};

            add_fact(batch, &fact);
        }
    }
    g_array_set_size(claims, 0);
}

static void
add_claim(Batch *batch, const OrrFact *fact)
{
    if (batch->claims_max == 0) {
        add_fact(batch, fact);
        return;
    }
    g_array_append_val(batch->gossip->claims, fact->slots);
    if (batch->gossip->claims->len >= batch->claims_max) {
        add_collected(batch);
    }
}

/* A release shares its datagram with the claim of the last owner, so both arrive or neither. */
static void
add_history(Batch *batch, const OrrSlotsRecord *history, size_t count)
{
    if (FACTS_ROOM - batch->used < count * ORR_FACT_SIZE_MAX) {
        flush(batch);
    }
    for (size_t i = 0; i < count; i++) {
        add_fact(batch, &(OrrFact){.kind = ORR_FACT_SLOTS, .slots = history[i]});
    }
}

static void
add_release(Batch *batch, OrrSlotRange range)
{
    const OrrSlotMap *map = batch->gossip->context->slotmap;
    uint32_t cursor = range.first;
    OrrSlotsRecord history[2];
    size_t count;

    while ((count = orr_slotmap_next_history(map, &cursor, range.last, history)) > 0) {
        add_history(batch, history, count);
    }
}

void
orr_gossip_send(OrrGossip *gossip, const OrrAddress *peer, const OrrFact *facts, size_t count,
                OrrEffects *out)
{
    Batch batch = {.gossip = gossip, .peer = peer, .out = out};

    batch.claims_max = count > CLAIMS_FEW ? claims_at_once(gossip, peer) : 0;
    for (size_t i = 0; i < count; i++) {
        if (is_known_release(gossip, &facts[i])) {
            add_release(&batch, facts[i].slots.range);
        } else if (facts[i].kind == ORR_FACT_SLOTS) {
            add_claim(&batch, &facts[i]);
        } else {
            add_fact(&batch, &facts[i]);
        }
    }
    add_collected(&batch);
    flush(&batch);
}

void
orr_gossip_shout(OrrGossip *gossip, const OrrFact *facts, size_t count, OrrEffects *out)
{
    OrrContext *context = gossip->context;
    const OrrMembers *members = context->members;
    size_t start = 0;
    size_t told = 0;

    if (members->count > ORR_URGENT_MAX) {
        start = orr_rng_below(&context->rng, members->count);
    }
    for (size_t i = 0; i < members->count && told < ORR_URGENT_MAX; i++) {
        const OrrMember *member = members->list[(start + i) % members->count];

        if (member != members->self && orr_member_counts(member)) {
            orr_gossip_send(gossip, &member->address, facts, count, out);
            told++;
        }
    }
    for (size_t i = 0; i < MIN(count, ORR_RUMOURS_MAX); i++) {
        orr_gossip_tell(gossip, &facts[i]);
    }
}

/* Anti-entropy */

/* Six bits of hash, two of how many records there are, 3 meaning more: whoever has fewer of a
 * bucket mostly has nothing in it that is news to the other. */
#define COUNT_SHIFT 6u

static uint8_t
shorten(uint64_t digest, uint32_t salt, uint32_t count)
{
    uint64_t word = (digest ^ salt) * UINT64_C(0x9e3779b97f4a7c15);

    word = (word ^ word >> 32) * UINT64_C(0xe9846af9b1a615d);
    return (uint8_t)(word >> 58 | MIN(count, 3u) << COUNT_SHIFT);
}

static uint8_t
short_of_members(const OrrMembers *members, uint32_t bucket, uint32_t salt)
{
    return shorten(members->buckets[bucket], salt, members->bucket_counts[bucket]);
}

/* Of slots thirds of the bucket are counted. */
static uint8_t
short_of_slots(const OrrSlotMap *map, uint32_t bucket, uint32_t salt)
{
    uint32_t claimed = orr_slotmap_bucket_claimed(map, bucket);

    return shorten(orr_slotmap_bucket_digest(map, bucket), salt,
                   claimed * 3 / ORR_SLOTS_PER_BUCKET);
}

/* True when the peer's bucket is another, and not a fuller one: then it tells us first, and if
 * there is something left that it does not have, it hears of it the next time. */
static bool
wants(uint8_t theirs, uint8_t ours)
{
    return theirs != ours && theirs >> COUNT_SHIFT <= ours >> COUNT_SHIFT;
}

static void
send_digests(OrrGossip *gossip, const OrrAddress *peer, bool reply_wanted, OrrEffects *out)
{
    const OrrContext *context = gossip->context;
    OrrMessage message = {.type = ORR_MESSAGE_DIGESTS};
    uint32_t salt = (uint32_t)context->sender->sequence;

    message.digests.reply_wanted = reply_wanted;
    message.digests.salt = salt;
    for (uint32_t i = 0; i < ORR_MEMBER_BUCKETS; i++) {
        message.digests.members[i] = short_of_members(context->members, i, salt);
    }
    for (uint32_t i = 0; i < ORR_SLOT_BUCKETS; i++) {
        message.digests.slots[i] = short_of_slots(context->slotmap, i, salt);
    }
    orr_sender_send(context->sender, out, peer, &message);
}

void
orr_gossip_compare(OrrGossip *gossip, OrrTime now_ns, const OrrAddress *peer,
                   const OrrPulse *pulse, OrrEffects *out)
{
    const OrrContext *context = gossip->context;

    if (pulse->members_digest == orr_members_digest(context->members) &&
        pulse->slots_digest == orr_slotmap_digest(context->slotmap)) {
        orr_rumours_known(&gossip->rumours);
        return;
    }
    if (now_ns < gossip->exchange_at) {
        return;
    }
    gossip->exchange_at = now_ns + orr_heartbeat_ns(context) / 10;
    send_digests(gossip, peer, true, out);
}

/* How many frames an answer may have: what has been saved up since the last ones. */
static uint32_t
frames_allowed(OrrGossip *gossip, OrrTime now_ns)
{
    OrrTime cost = ORR_CONTROL_FRAME_MAX * ORR_NS_PER_S / ORR_EXCHANGE_RATE;

    gossip->paid_until = MAX(gossip->paid_until, now_ns - ORR_EXCHANGE_FRAMES_MAX * cost);
    return gossip->paid_until > now_ns ? 0 : (uint32_t)((now_ns - gossip->paid_until) / cost);
}

static bool
is_full(const Batch *batch)
{
    return batch->frames >= batch->frames_max;
}

/* Entries are fetched so far before their turn: they are seldom in the cache. */
#define AHEAD 8

/* Members and shards of the buckets that differ. A table that does not fit one answer is told
 * from another place each time. */
static void
add_records(Batch *batch, OrrTime now_ns, const OrrDigests *digests)
{
    OrrContext *context = batch->gossip->context;
    const OrrMembers *members = context->members;
    size_t all = members->count + members->shard_count;
    size_t start = all > 256 ? orr_rng_below(&context->rng, all) : 0;
    bool differs[ORR_MEMBER_BUCKETS];

    for (uint32_t i = 0; i < ORR_MEMBER_BUCKETS; i++) {
        differs[i] = wants(digests->members[i], short_of_members(members, i, digests->salt));
    }
    for (size_t i = 0; i < all && !is_full(batch); i++) {
        size_t at = start + i < all ? start + i : start + i - all;
        bool is_member = at < members->count;
        const OrrKey *key =
            is_member ? &members->keys[at] : &members->shard_keys[at - members->count];
        OrrFact fact;

        if (is_member && at + AHEAD < members->count && differs[key[AHEAD].bucket]) {
            __builtin_prefetch(members->list[at + AHEAD]);
            __builtin_prefetch(&members->list[at + AHEAD]->address);
        }
        if (!differs[key->bucket]) {
            continue;
        }
        fact = is_member ? orr_member_fact(members->list[at], now_ns)
                         : orr_shard_fact(members->shards[at - members->count]);
        if (is_member || fact.shard.epoch > 0) {
            add_fact(batch, &fact);
        }
    }
}

/* A claim is told whole, also what of it lies in buckets that do not differ. Returns the slot
 * after the last that was told. */
static uint32_t
add_slots(Batch *batch, uint32_t first, uint32_t end_bucket)
{
    const OrrSlotMap *map = batch->gossip->context->slotmap;
    uint16_t last = (uint16_t)(end_bucket * ORR_SLOTS_PER_BUCKET - 1);
    OrrFact fact = {.kind = ORR_FACT_SLOTS};
    uint32_t cursor = first;
    OrrSlotsRecord history[2];
    size_t count;

    while (!is_full(batch) &&
           (count = orr_slotmap_next_history(map, &cursor, last, history)) > 0) {
        if (is_withheld(batch->gossip, &history[count - 1])) {
            continue;
        }
        if (orr_id_is_none(&history[count - 1].shard)) {
            add_history(batch, history, count);
            continue;
        }
        fact.slots = history[0];
        orr_slotmap_widen(map, &fact.slots.range);
        add_claim(batch, &fact);
        cursor = fact.slots.range.last + 1u;
    }
    return cursor;
}

/* Neighbouring buckets that differ are told as one: a range across them is one fact. */
static void
add_all_slots(Batch *batch, const OrrDigests *digests)
{
    const OrrSlotMap *map = batch->gossip->context->slotmap;
    uint32_t told = 0;

    for (uint32_t i = 0; i < ORR_SLOT_BUCKETS && !is_full(batch);) {
        uint32_t end = i;

        while (end < ORR_SLOT_BUCKETS &&
               wants(digests->slots[end], short_of_slots(map, end, digests->salt))) {
            end++;
        }
        if (end > i) {
            told = add_slots(batch, MAX(i * ORR_SLOTS_PER_BUCKET, told), end);
        }
        i = end + 1;
    }
    add_collected(batch);
}

void
orr_gossip_on_digests(OrrGossip *gossip, OrrTime now_ns, const OrrAddress *peer,
                      const OrrDigests *digests, OrrEffects *out)
{
    Batch batch = {.gossip = gossip,
                   .peer = peer,
                   .out = out,
                   .frames_max = frames_allowed(gossip, now_ns),
                   .claims_max = claims_at_once(gossip, peer)};

    if (batch.frames_max > 0) { /* slots first: they are fewer, and matter more */
        add_all_slots(&batch, digests);
        add_records(&batch, now_ns, digests);
        flush(&batch);
        gossip->paid_until +=
            batch.frames * (ORR_CONTROL_FRAME_MAX * ORR_NS_PER_S / ORR_EXCHANGE_RATE);
    }
    if (digests->reply_wanted) {
        send_digests(gossip, peer, false, out);
    }
}
