/* reconcile_rig.h - two members with many equal keys and some different ones, and a comparison
 * between them with its bytes counted. Also for bench/reconcile.c. */
#ifndef ORR_TESTS_RECONCILE_RIG_H
#define ORR_TESTS_RECONCILE_RIG_H

#include <orrery/reconcile.h>
#include <orrery/rng.h>
#include <orrery/slots.h>

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const uint64_t RIG_SECRET[2] = {UINT64_C(0x0123456789abcdef), 42};

/* The hashes of all keys, in order of their slots. */
typedef struct Keys {
    size_t count;
    uint64_t *hashes;
    size_t start[ORR_SLOT_COUNT + 1]; /* of each slot, in `hashes` */
} Keys;

typedef struct Side {
    const Keys *keys;
    uint64_t *versions; /* of each key; 0: this member does not have it */
    OrrReconcileSums *sums;
    OrrReconcile *reconcile;
} Side;

static void
keys_fill(Keys *keys, size_t count)
{
    OrrReconcileSums *sums = orr_reconcile_sums_new(RIG_SECRET);
    uint64_t *hashes = calloc(count, sizeof *hashes);
    size_t next[ORR_SLOT_COUNT];

    memset(keys, 0, sizeof *keys);
    keys->count = count;
    keys->hashes = calloc(count, sizeof *hashes);
    for (size_t i = 0; i < count; i++) {
        char name[32];

        snprintf(name, sizeof name, "key:%zu", i);
        hashes[i] = orr_reconcile_hash(sums, orr_bytes_of_string(name));
        keys->start[orr_reconcile_slot(hashes[i]) + 1]++;
    }
    for (size_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        keys->start[slot + 1] += keys->start[slot];
        next[slot] = keys->start[slot];
    }
    for (size_t i = 0; i < count; i++) {
        keys->hashes[next[orr_reconcile_slot(hashes[i])]++] = hashes[i];
    }
    free(hashes);
    orr_reconcile_sums_free(sums);
}

static void
side_visit(void *context, uint16_t slot, OrrReconcile *reconcile)
{
    const Side *side = (const Side *)context;

    for (size_t i = side->keys->start[slot]; i < side->keys->start[slot + 1]; i++) {
        if (side->versions[i] != 0) {
            orr_reconcile_item(reconcile, side->keys->hashes[i], side->versions[i]);
        }
    }
}

static void
side_set(Side *side, size_t key, uint64_t version)
{
    if (side->versions[key] != 0) {
        orr_reconcile_sums_remove(side->sums, side->keys->hashes[key], side->versions[key]);
    }
    if (version != 0) {
        orr_reconcile_sums_add(side->sums, side->keys->hashes[key], version);
    }
    side->versions[key] = version;
}

/* Every key has version 1. `side` must stay where it is. */
static void
side_fill(Side *side, const Keys *keys, const uint64_t secret[2])
{
    side->keys = keys;
    side->versions = calloc(keys->count, sizeof *side->versions);
    side->sums = orr_reconcile_sums_new(secret);
    side->reconcile = orr_reconcile_new(side->sums, side_visit, side);
    for (size_t i = 0; i < keys->count; i++) {
        side_set(side, i, 1);
    }
}

static void
side_clear(Side *side)
{
    orr_reconcile_free(side->reconcile);
    orr_reconcile_sums_free(side->sums);
    free(side->versions);
}

/* Makes `count` keys differ: a third only here, a third only there, a third in their version.
 */
static void
sides_differ(Side *a, Side *b, size_t count, OrrRng *rng)
{
    for (size_t i = 0; i < count;) {
        size_t key = (size_t)orr_rng_below(rng, a->keys->count);

        if (a->versions[key] == b->versions[key]) {
            side_set(i % 3 == 0 ? b : a, key, i % 3 == 2 ? 2 + i : 0);
            i++;
        }
    }
}

typedef struct Cost {
    size_t bytes;
    unsigned requests;
} Cost;

/* `a` compares itself with `b`. Returns the last status of `a`. */
static inline OrrStatus
sides_compare(Side *a, Side *b, Cost *cost)
{
    OrrBytes request = orr_reconcile_start(a->reconcile);
    OrrStatus status = ORR_AGAIN;

    memset(cost, 0, sizeof *cost);
    while (status == ORR_AGAIN) {
        OrrBytes reply;

        status = orr_reconcile_answer(b->reconcile, request, &reply);
        if (status == ORR_OK) {
            cost->requests++;
            cost->bytes += request.size + reply.size;
            status = orr_reconcile_step(a->reconcile, reply, &request);
        }
    }
    return status;
}

#endif
