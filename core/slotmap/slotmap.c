#include <orrery/slotmap.h>

#include "slotmap/history.h"
#include "slotmap/preview.h"
#include "slotmap/runs.h"

#include <glib.h>

/* An owner at a version. Many slots have the same, so a slot only names it: 32 KiB a map, and
 * what is equal is found by comparing numbers. Two claims may say the same all the same. */
typedef struct Claim {
    uint64_t version;
    uint32_t count;     /* slots that name it; 0: free, except for entry 0 */
    uint16_t owner;     /* index into shards; 0 is nobody */
    uint16_t next_free; /* 0: the last */
    /* Free slots had this owner and version before; version 0: the map knows of none. */
    uint16_t last_owner;
    uint64_t last_version;
} Claim;

#define MOVE_STATE_SHIFT 14u /* a move is a peer's index and, above it, an OrrSlotState */
#define WORD_BITS 64u
#define PAST_DIGESTS 64u

typedef struct Shard {
    OrrId id;
    uint64_t hash;
    uint64_t digest; /* of its slots and their versions */
    uint32_t count;
    bool touched;
} Shard;

struct OrrSlotMap {
    uint64_t digest;    /* of all buckets */
    uint32_t uncovered; /* slots of nobody */
    GArray *shards;     /* of Shard; entry 0 is nobody, which owns what nobody owns */
    GHashTable *by_id;  /* id -> index in shards; looked up, never iterated */
    GArray *touched;    /* of uint16_t: shards whose counts changed since they were asked for */
    GArray *claims;     /* of Claim; entry 0 is that of slots which nobody ever claimed */
    uint16_t free_claim;
    uint16_t latest_claim;
    uint64_t version;
    uint64_t change;
    struct {
        uint64_t digest;
        uint64_t change; /* 0: the entry is empty */
    } past[PAST_DIGESTS];
    uint32_t past_count;
    uint64_t buckets[ORR_SLOT_BUCKETS];
    uint16_t claimed[ORR_SLOT_BUCKETS]; /* slots that have a version */
    uint32_t moving;                    /* slots that are not stable */
    uint16_t *moves;                    /* by slot, 0: stable; NULL before the first move */
    uint64_t
        edges[ORR_SLOT_COUNT / WORD_BITS]; /* A set bit: the next slot has another claim. */
    uint16_t slots[ORR_SLOT_COUNT];        /* indices into claims */
};

static_assert(ORR_SLOT_SHARDS_MAX < 1u << MOVE_STATE_SHIFT, "a peer and its state are a word");

static uint64_t
mix(uint64_t word)
{
    word ^= word >> 32;
    word *= UINT64_C(0xe9846af9b1a615d);
    word ^= word >> 32;
    word *= UINT64_C(0xe9846af9b1a615d);
    return word ^ word >> 28;
}

static uint64_t
hash_of_id(const OrrId *id)
{
    uint64_t words[2];
    uint32_t rest;

    memcpy(words, id->bytes, sizeof words);
    memcpy(&rest, id->bytes + sizeof words, sizeof rest);
    return mix(GUINT64_FROM_LE(words[0]) ^
               mix(GUINT64_FROM_LE(words[1]) ^ mix(GUINT32_FROM_LE(rest) + 1)));
}

static Shard *
shard_at(const OrrSlotMap *map, uint32_t index)
{
    return &g_array_index(map->shards, Shard, index);
}

static Claim *
claim_at(const OrrSlotMap *map, uint32_t index)
{
    return &g_array_index(map->claims, Claim, index);
}

static const Claim *
claim_of(const OrrSlotMap *map, uint32_t slot)
{
    return claim_at(map, map->slots[slot]);
}

/* The slot after the last one, up to `last`, that names the same claim as `first`. */
static uint32_t
run_end(const OrrSlotMap *map, uint32_t first, uint32_t last)
{
    uint32_t word = first / WORD_BITS;
    uint64_t edges = map->edges[word] & UINT64_MAX << first % WORD_BITS;

    while (edges == 0 && word < last / WORD_BITS) {
        edges = map->edges[++word];
    }
    return 1 +
           (edges == 0 ? last : MIN(last, word * WORD_BITS + (uint32_t)__builtin_ctzll(edges)));
}

uint16_t
orr_slotmap_run_last(const OrrSlotMap *map, uint32_t slot)
{
    return (uint16_t)(run_end(map, slot, ORR_SLOT_COUNT - 1) - 1);
}

/* Notes whether `slot` names another claim than the slot before it. */
static void
note_edge(OrrSlotMap *map, uint32_t slot)
{
    if (slot > 0 && slot < ORR_SLOT_COUNT) {
        uint64_t *word = &map->edges[(slot - 1) / WORD_BITS];
        uint64_t bit = UINT64_C(1) << (slot - 1) % WORD_BITS;

        *word = map->slots[slot] != map->slots[slot - 1] ? *word | bit : *word & ~bit;
    }
}

static guint
id_hash(gconstpointer id)
{
    return (guint)hash_of_id(id);
}

static gboolean
id_equal(gconstpointer a, gconstpointer b)
{
    return orr_id_equal(a, b);
}

OrrSlotMap *
orr_slotmap_new(void)
{
    OrrSlotMap *map = g_new0(OrrSlotMap, 1);
    Shard nobody = {.id = ORR_ID_NONE, .count = ORR_SLOT_COUNT};
    Claim never = {.count = ORR_SLOT_COUNT};

    map->uncovered = ORR_SLOT_COUNT;
    map->shards = g_array_new(false, true, sizeof(Shard));
    map->by_id = g_hash_table_new_full(id_hash, id_equal, g_free, NULL);
    map->touched = g_array_new(false, false, sizeof(uint16_t));
    map->claims = g_array_new(false, false, sizeof(Claim));
    g_array_append_val(map->shards, nobody);
    g_array_append_val(map->claims, never);
    g_hash_table_insert(map->by_id, g_memdup2(&nobody.id, sizeof nobody.id),
                        GUINT_TO_POINTER(0));
    return map;
}

void
orr_slotmap_free(OrrSlotMap *map)
{
    if (map != NULL) {
        g_array_unref(map->shards);
        g_array_unref(map->touched);
        g_array_unref(map->claims);
        g_hash_table_unref(map->by_id);
        g_free(map->moves);
        g_free(map);
    }
}

/* The index of a shard's entry, or UINT16_MAX where it has none. */
static uint16_t
find_shard(const OrrSlotMap *map, const OrrId *id)
{
    gpointer index;

    return g_hash_table_lookup_extended(map->by_id, id, NULL, &index)
               ? (uint16_t)GPOINTER_TO_UINT(index)
               : UINT16_MAX;
}

/* UINT16_MAX: no room for another. */
static uint16_t
intern_shard(OrrSlotMap *map, const OrrId *id)
{
    uint16_t index = find_shard(map, id);

    if (index == UINT16_MAX) {
        Shard shard = {.id = *id, .hash = hash_of_id(id)};

        if (map->shards->len > ORR_SLOT_SHARDS_MAX) {
            return UINT16_MAX;
        }
        index = (uint16_t)map->shards->len;
        g_array_append_val(map->shards, shard);
        g_hash_table_insert(map->by_id, g_memdup2(id, sizeof *id), GUINT_TO_POINTER(index));
    }
    return index;
}

static void
touch(OrrSlotMap *map, uint16_t index)
{
    if (!shard_at(map, index)->touched) {
        shard_at(map, index)->touched = true;
        g_array_append_val(map->touched, index);
    }
}

bool
orr_slotmap_next_touched(OrrSlotMap *map, OrrId *shard, uint32_t *count)
{
    Shard *entry;

    if (map->touched->len == 0) {
        return false;
    }
    entry = shard_at(map, g_array_index(map->touched, uint16_t, map->touched->len - 1));
    g_array_set_size(map->touched, map->touched->len - 1);
    entry->touched = false;
    *shard = entry->id;
    *count = entry->count;
    return true;
}

static bool
is_same_claim(const Claim *a, const Claim *b)
{
    return a->version == b->version && a->owner == b->owner;
}

static bool
has_same_last_owner(const Claim *a, const Claim *b)
{
    return a->last_version == b->last_version && a->last_owner == b->last_owner;
}

/* Returns the claim that replaces `before`. It is freed when no slot names it any more. */
static uint16_t
intern_claim(OrrSlotMap *map, uint16_t owner, uint64_t version, const Claim *before)
{
    Claim claim = {.version = version, .owner = owner};
    const Claim *latest = claim_at(map, map->latest_claim);

    if (owner == 0 && version > before->version) {
        claim.last_owner = before->owner != 0 ? before->owner : before->last_owner;
        claim.last_version = before->owner != 0 ? before->version : before->last_version;
    }
    if (is_same_claim(latest, &claim) && has_same_last_owner(latest, &claim) &&
        latest->count > 0) {
        return map->latest_claim;
    }
    if (map->free_claim != 0) {
        map->latest_claim = map->free_claim;
        map->free_claim = claim_at(map, map->free_claim)->next_free;
        *claim_at(map, map->latest_claim) = claim;
    } else {
        map->latest_claim = (uint16_t)map->claims->len;
        g_array_append_val(map->claims, claim);
    }
    return map->latest_claim;
}

/* What a slot adds to its bucket when it names that claim. */
static uint64_t
slot_hash(const OrrSlotMap *map, uint32_t slot, const Claim *claim)
{
    if (claim->version == 0) {
        return 0;
    }
    return mix((uint64_t)slot << 48 ^ claim->version ^ shard_at(map, claim->owner)->hash);
}

static void
add_hash(OrrSlotMap *map, uint32_t bucket, uint64_t hash)
{
    uint64_t salt = (bucket + 1) * UINT64_C(0x9e3779b97f4a7c15);

    map->digest -= mix(map->buckets[bucket] + salt);
    map->buckets[bucket] += hash;
    map->digest += mix(map->buckets[bucket] + salt);
}

static void
set_move(OrrSlotMap *map, uint32_t slot, uint16_t move)
{
    if (map->moves == NULL) {
        if (move == 0) {
            return;
        }
        map->moves = g_new0(uint16_t, ORR_SLOT_COUNT);
    }
    map->moving += (move != 0);
    map->moving -= (map->moves[slot] != 0);
    map->moves[slot] = move;
}

static void
settle_moves(OrrSlotMap *map, uint32_t first, uint32_t end)
{
    for (uint32_t slot = first; slot < end && map->moving > 0; slot++) {
        set_move(map, slot, 0);
    }
}

/* Slots of one bucket name another claim: what is compared with other nodes. */
static void
rename_in_bucket(OrrSlotMap *map, uint32_t first, uint32_t end, const Claim *before,
                 const Claim *after)
{
    uint32_t bucket = first / ORR_SLOTS_PER_BUCKET;
    int gained = (after->version != 0) - (before->version != 0);
    uint64_t lost = 0;
    uint64_t won = 0;

    for (uint32_t slot = first; slot < end; slot++) {
        lost += slot_hash(map, slot, before);
        won += slot_hash(map, slot, after);
    }
    shard_at(map, before->owner)->digest -= lost;
    shard_at(map, after->owner)->digest += won;
    map->claimed[bucket] = (uint16_t)(map->claimed[bucket] + gained * (int)(end - first));
    add_hash(map, bucket, won - lost);
}

/* The only place where an owner or a version changes: of slots that name one claim, and from
 * now on that of `index`. Returns how many have another owner. */
static uint32_t
assign(OrrSlotMap *map, uint32_t first, uint32_t end, uint16_t index)
{
    uint32_t count = end - first;
    uint16_t old = map->slots[first];
    Claim *before = claim_at(map, old);
    Claim *after = claim_at(map, index);
    bool moves = before->owner != after->owner;

    if (moves) {
        touch(map, before->owner);
        touch(map, after->owner);
        settle_moves(map, first, end);
    }
    shard_at(map, before->owner)->count -= count;
    shard_at(map, after->owner)->count += count;
    map->uncovered = shard_at(map, 0)->count;
    for (uint32_t from = first, to; from < end; from = to) {
        to = MIN(end, (from / ORR_SLOTS_PER_BUCKET + 1) * ORR_SLOTS_PER_BUCKET);
        rename_in_bucket(map, from, to, before, after);
    }
    for (uint32_t slot = first; slot < end; slot++) {
        map->slots[slot] = index;
    }
    note_edge(map, first);
    note_edge(map, end);
    after->count += count;
    before->count -= count;
    if (before->count == 0 && old != 0) {
        before->next_free = map->free_claim;
        map->free_claim = old;
    }
    map->change += count;
    map->version = MAX(map->version, after->version);
    return moves ? count : 0;
}

/* O(n): every slot is counted once, for its claim and for its owner, and the bucket of `slot`
 * is the sum of what is in it and has the right edges. */
static void
check_counts(const OrrSlotMap *map, uint32_t slot)
{
#ifdef ORR_PARANOID
    uint32_t first = slot - slot % ORR_SLOTS_PER_BUCKET;
    uint64_t bucket = 0;
    uint64_t owned = 0;
    uint64_t claimed = 0;

    for (guint i = 0; i < map->shards->len; i++) {
        owned += shard_at(map, i)->count;
    }
    for (guint i = 0; i < map->claims->len; i++) {
        claimed += claim_at(map, i)->count;
    }
    for (uint32_t i = first; i < first + ORR_SLOTS_PER_BUCKET; i++) {
        bucket += slot_hash(map, i, claim_of(map, i));
        g_assert(i == 0 ||
                 (run_end(map, i - 1, i) == i) == (map->slots[i] != map->slots[i - 1]));
    }
    g_assert(owned == ORR_SLOT_COUNT);
    g_assert(claimed == ORR_SLOT_COUNT);
    g_assert(bucket == map->buckets[slot / ORR_SLOTS_PER_BUCKET]);
#else
    (void)map;
    (void)slot;
#endif
}

static void
check_invariants(const OrrSlotMap *map, uint32_t slot)
{
    g_assert(map->uncovered == shard_at(map, 0)->count);
    g_assert(map->moving <= ORR_SLOT_COUNT);
    /* Besides one claim for each slot there are entry 0 and the one that was just replaced. */
    g_assert(map->claims->len <= ORR_SLOT_COUNT + 2);
    check_counts(map, slot);
}

static bool
claim_wins(const OrrSlotMap *map, const Claim *held, const OrrId *owner, uint64_t version)
{
    if (version != held->version) {
        return version > held->version;
    }
    return orr_id_compare(owner, &shard_at(map, held->owner)->id) < 0;
}

/* The first slot from `from` on that the claim wins, or one beyond its range: so it is with
 * nearly all that is heard. */
static uint32_t
next_won(const OrrSlotMap *map, const OrrSlotsRecord *claim, uint32_t from)
{
    while (from <= claim->range.last &&
           !claim_wins(map, claim_of(map, from), &claim->shard, claim->version)) {
        from = run_end(map, from, claim->range.last);
    }
    return from;
}

uint32_t
orr_slotmap_claim(OrrSlotMap *map, const OrrSlotsRecord *claim)
{
    uint32_t changed = 0;

    g_return_val_if_fail(claim->range.last < ORR_SLOT_COUNT, 0);

    uint32_t slot = next_won(map, claim, claim->range.first);

    if (slot > claim->range.last) {
        return 0; /* and its shard, if it is new, takes no room */
    }

    uint16_t owner = intern_shard(map, &claim->shard);

    if (owner == UINT16_MAX) {
        return 0;
    }
    while (slot <= claim->range.last) {
        uint32_t end = run_end(map, slot, claim->range.last);

        changed += assign(map, slot, end,
                          intern_claim(map, owner, claim->version, claim_of(map, slot)));
        slot = next_won(map, claim, end);
    }
    map->past[map->past_count % PAST_DIGESTS].digest = map->digest;
    map->past[map->past_count++ % PAST_DIGESTS].change = map->change;
    check_invariants(map, claim->range.first);
    return changed;
}

uint32_t
orr_slotmap_overwrite(OrrSlotMap *map, const OrrSlotsRecord *claim)
{
    uint32_t changed = 0;
    uint16_t owner = intern_shard(map, &claim->shard);

    g_return_val_if_fail(claim->range.last < ORR_SLOT_COUNT, 0);
    if (owner == UINT16_MAX) {
        return 0;
    }
    memset(map->past, 0, sizeof map->past); /* The map may go back. */
    for (uint32_t slot = claim->range.first, end; slot <= claim->range.last; slot = end) {
        end = run_end(map, slot, claim->range.last);
        changed += assign(map, slot, end,
                          intern_claim(map, owner, claim->version, claim_of(map, slot)));
    }
    check_invariants(map, claim->range.first);
    return changed;
}

void
orr_slotmap_prefetch(const OrrSlotMap *map, uint16_t slot)
{
    __builtin_prefetch(&map->slots[slot]);
}

OrrSlotView
orr_slotmap_get(const OrrSlotMap *map, uint16_t slot)
{
    const Claim *claim = claim_of(map, slot);
    unsigned move = map->moving == 0 ? 0 : map->moves[slot];
    unsigned peer = move & ((1u << MOVE_STATE_SHIFT) - 1);

    return (OrrSlotView){.shard = shard_at(map, claim->owner)->id,
                         .version = claim->version,
                         .state = (OrrSlotState)(move >> MOVE_STATE_SHIFT),
                         .peer = shard_at(map, peer)->id};
}

bool
orr_slotmap_owns(const OrrSlotMap *map, uint16_t slot, const OrrId *shard)
{
    return orr_id_equal(&shard_at(map, claim_of(map, slot)->owner)->id, shard);
}

void
orr_slotmap_set_state(OrrSlotMap *map, uint16_t slot, OrrSlotState state, const OrrId *peer)
{
    uint16_t index = state == ORR_SLOT_STABLE ? 0 : intern_shard(map, peer);

    if (index != UINT16_MAX) {
        set_move(map, slot, (uint16_t)((unsigned)state << MOVE_STATE_SHIFT | index));
    }
}

uint32_t
orr_slotmap_count(const OrrSlotMap *map, const OrrId *shard)
{
    uint16_t index = find_shard(map, shard);

    return index == UINT16_MAX ? 0 : shard_at(map, index)->count;
}

uint64_t
orr_slotmap_shard_digest(const OrrSlotMap *map, const OrrId *shard)
{
    uint16_t index = find_shard(map, shard);

    return index == UINT16_MAX ? 0 : shard_at(map, index)->digest;
}

uint32_t
orr_slotmap_uncovered(const OrrSlotMap *map)
{
    return map->uncovered;
}

uint64_t
orr_slotmap_version(const OrrSlotMap *map)
{
    return map->version;
}

OrrSlotsRecord
orr_slotmap_last_claim(const OrrSlotMap *map, uint32_t first, uint32_t last)
{
    const Claim *claim = claim_of(map, first);
    bool is_free = claim->owner == 0;
    uint32_t end = run_end(map, first, last);

    while (end <= last && is_same_claim(claim_of(map, end), claim) &&
           has_same_last_owner(claim_of(map, end), claim)) {
        end = run_end(map, end, last);
    }
    return (OrrSlotsRecord){shard_at(map, is_free ? claim->last_owner : claim->owner)->id,
                            is_free ? claim->last_version : claim->version,
                            {(uint16_t)first, (uint16_t)(end - 1)}};
}

size_t
orr_slotmap_next_history(const OrrSlotMap *map, uint32_t *cursor, uint16_t last,
                         OrrSlotsRecord history[2])
{
    while (*cursor <= last) {
        const Claim *claim = claim_of(map, *cursor);
        OrrSlotsRecord owned = orr_slotmap_last_claim(map, *cursor, last);
        size_t count = 0;

        *cursor = owned.range.last + 1u;
        if (owned.version != 0) {
            history[count++] = owned;
        }
        if (claim->version != owned.version) {
            history[count++] = (OrrSlotsRecord){ORR_ID_NONE, claim->version, owned.range};
        }
        if (count > 0) {
            return count;
        }
    }
    return 0;
}

void
orr_slotmap_widen(const OrrSlotMap *map, OrrSlotRange *range)
{
    const Claim *claim = claim_of(map, range->first);

    while (range->first > 0 && is_same_claim(claim_of(map, range->first - 1u), claim)) {
        range->first--;
    }
    while (range->last < ORR_SLOT_COUNT - 1 &&
           is_same_claim(claim_of(map, range->last + 1u), claim)) {
        range->last = (uint16_t)(run_end(map, range->last + 1u, ORR_SLOT_COUNT - 1) - 1);
    }
}

OrrStatus
orr_slotmap_next(const OrrSlotMap *map, uint32_t *cursor, uint16_t last, OrrSlotsRecord *claim)
{
    uint32_t first = *cursor;

    while (first <= last && claim_of(map, first)->version == 0) {
        first = run_end(map, first, last);
    }
    if (first > last) {
        *cursor = first;
        return ORR_NOT_FOUND;
    }

    const Claim *found = claim_of(map, first);
    uint32_t end = run_end(map, first, last);

    while (end <= last && is_same_claim(claim_of(map, end), found)) {
        end = run_end(map, end, last);
    }
    claim->shard = shard_at(map, found->owner)->id;
    claim->version = found->version;
    claim->range = (OrrSlotRange){(uint16_t)first, (uint16_t)(end - 1)};
    *cursor = end;
    return ORR_OK;
}

uint64_t
orr_slotmap_bucket_digest(const OrrSlotMap *map, uint32_t bucket)
{
    return map->buckets[bucket];
}

uint32_t
orr_slotmap_bucket_claimed(const OrrSlotMap *map, uint32_t bucket)
{
    return map->claimed[bucket];
}

uint64_t
orr_slotmap_digest(const OrrSlotMap *map)
{
    return map->digest;
}

bool
orr_slotmap_had_digest(const OrrSlotMap *map, uint64_t digest, uint64_t since)
{
    bool found = digest == map->digest && map->change >= since;

    for (uint32_t i = 0; i < PAST_DIGESTS && !found; i++) {
        found = map->past[i].digest == digest && map->past[i].change >= MAX(since, 1);
    }
    return found;
}

uint64_t
orr_slotmap_change(const OrrSlotMap *map)
{
    return map->change;
}

OrrSlotMap *
orr_slotmap_preview(const OrrSlotMap *map, const OrrSlotsRecord *claims, size_t count)
{
    OrrSlotMap *copy = orr_slotmap_new();
    uint32_t cursor = 0;
    OrrSlotsRecord part;

    while (orr_slotmap_next(map, &cursor, ORR_SLOT_COUNT - 1, &part) == ORR_OK) {
        (void)orr_slotmap_claim(copy, &part);
    }
    for (size_t i = 0; i < count; i++) {
        (void)orr_slotmap_claim(copy, &claims[i]);
    }
    return copy;
}

bool
orr_slotmap_has_all_claims(const OrrSlotMap *map)
{
    uint32_t count = 0;
    OrrSlotsRecord run;

    for (uint32_t at = 0; orr_slotmap_next(map, &at, ORR_SLOT_COUNT - 1, &run) == ORR_OK;) {
        count += run.range.last - run.range.first + 1u;
    }
    return count == ORR_SLOT_COUNT;
}
