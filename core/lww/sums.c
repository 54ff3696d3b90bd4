#include "lww/sums.h"

#include "lww/symbols.h"
#include "placement/bits.h"
#include "placement/siphash.h"

#include <glib.h>
#include <orrery/plant.h>

/* Purposes 0 and 1 are the hashes of keys and the seeds of elements. */
#define PURPOSE_KEY 2u
#define PURPOSE_SLOT 3u

OrrReconcileSums *
orr_reconcile_sums_new(const uint64_t secret[2])
{
    OrrReconcileSums *self = g_new0(OrrReconcileSums, 1);

    self->secret[0] = secret[0];
    self->secret[1] = secret[1];
    return self;
}

void
orr_reconcile_sums_free(OrrReconcileSums *sums)
{
    g_free(sums);
}

uint64_t
orr_reconcile_hash_in(const OrrReconcileSums *sums, uint16_t slot, OrrBytes key,
                      const OrrBytes *field)
{
    uint64_t hash = orr_siphash_2_4(sums->secret[0], sums->secret[1], key);

    if (field != NULL) {
        hash = orr_siphash_2_4(sums->secret[0], sums->secret[1] ^ hash, *field);
    }
    return (uint64_t)slot << HASH_BITS | hash >> (64 - HASH_BITS);
}

uint64_t
orr_reconcile_hash(const OrrReconcileSums *sums, OrrBytes key)
{
    return orr_reconcile_hash_in(sums, orr_slot_of_key(key), key, NULL);
}

uint16_t
orr_reconcile_slot(uint64_t hash)
{
    return (uint16_t)(hash >> HASH_BITS) % ORR_SLOT_COUNT;
}

uint64_t
orr_sums_mix(const OrrReconcileSums *self, uint64_t purpose, const uint64_t numbers[3])
{
    uint8_t bytes[24];

    for (size_t i = 0; i < 3; i++) {
        store_little_endian_64(bytes + 8 * i, numbers[i]);
    }
    return orr_siphash_2_4(self->secret[0] ^ purpose, self->secret[1],
                           orr_bytes(bytes, sizeof bytes));
}

/* From 1 to FIELD_PRIME - 1. */
static uint64_t
value_of(uint64_t random)
{
    return random % (FIELD_PRIME - 1) + 1;
}

uint64_t
orr_sums_value_of_key(const OrrReconcileSums *self, uint64_t hash, uint64_t version)
{
    return value_of(orr_sums_mix(self, PURPOSE_KEY, (uint64_t[]){hash, version, 0}));
}

uint64_t
orr_sums_value_of_slot(const OrrReconcileSums *self, uint16_t slot)
{
    uint64_t numbers[] = {slot, self->counts[slot], self->sums[slot]};

    return self->counts[slot] == 0 ? 0 : value_of(orr_sums_mix(self, PURPOSE_SLOT, numbers));
}

uint64_t
orr_reconcile_sums_digest(const OrrReconcileSums *sums)
{
    return sums->total;
}

/* `sign` is 1 or -1. */
static void
change(OrrReconcileSums *self, uint64_t hash, uint64_t version, int sign)
{
    uint16_t slot = orr_reconcile_slot(hash);
    uint64_t sum =
        self->sums[slot] + (uint64_t)sign * orr_sums_value_of_key(self, hash, version);

    if (ORR_PLANTED(self, SUMS_BY_XOR)) {
        sum = self->sums[slot] ^ hash ^ version;
    }
    self->total += sum - self->sums[slot];
    self->sums[slot] = sum;
    self->counts[slot] += (uint64_t)sign;
}

void
orr_reconcile_sums_add(OrrReconcileSums *sums, uint64_t hash, uint64_t version)
{
    g_return_if_fail(hash < HASH_END);
    change(sums, hash, version, 1);
}

void
orr_reconcile_sums_remove(OrrReconcileSums *sums, uint64_t hash, uint64_t version)
{
    g_return_if_fail(hash < HASH_END && sums->counts[orr_reconcile_slot(hash)] > 0);
    change(sums, hash, version, -1);
}
