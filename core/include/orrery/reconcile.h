/* reconcile.h - finds the keys that differ between two members, at a cost that follows the
 * number of differences and not the number of keys.
 *
 *     asker                                             answerer
 *       |-- sample of the sums of its slots --------------->|
 *       |<------------- coded symbols over these sums ------|  so: which slots differ
 *       |-- these slots, sample of their keys ------------->|
 *       |<------------- coded symbols over these keys ------|  so: which keys differ
 *       |-- how many more symbols ------------------------->|  only if there were too few
 *       |<------------- more coded symbols -----------------|
 *
 * Each member maintains a running sum for each slot. A coded symbol is a sum over a
 * pseudorandom part of the keys. The asker subtracts its own symbols from those of the
 * answerer, so that all equal keys vanish, and solves for the rest. The samples tell how many
 * symbols that takes.
 *
 * All sums use a secret. Otherwise clients could choose keys that cancel each other out. The
 * secret also authenticates the messages. It must be the same on all members.
 *
 * A key has a 64-bit version, for example orr_versioned_digest(). Which value is the right one,
 * this module does not know: exchange the values of the keys that it finds, and merge them.
 * Keys that are written meanwhile may be missing from the result, or in it without need.
 *
 * Source: Yang, Gilad and Alizadeh, "Practical Rateless Set Reconciliation", SIGCOMM 2024.
 * There symbols are XORs; here they are sums in a prime field, so that a key with different
 * versions on both sides costs one symbol and not two. All arithmetic is in integers: with the
 * floating point of the paper, two machines can disagree.
 *
 * Memory: 256 kB for the sums; messages of up to ORR_RECONCILE_SYMBOLS_MAX symbols of 24 bytes.
 * Threads: one at a time for the sums and everything that uses them.
 */
#ifndef ORRERY_RECONCILE_H
#define ORRERY_RECONCILE_H

#include <orrery/types.h>

ORR_BEGIN_DECLS

/* Enough for about 37,000 differences. */
#define ORR_RECONCILE_SYMBOLS_MAX 65536u

/* The running sums of a member's slots. */
typedef struct OrrReconcileSums OrrReconcileSums;

/* Creates the sums of a member without keys. */
ORR_API OrrReconcileSums *orr_reconcile_sums_new(const uint64_t secret[2]);
ORR_API void orr_reconcile_sums_free(OrrReconcileSums *sums);
/* The hash by which this module names a key. It contains the slot. Two keys of a slot have the
 * same hash with probability 2^-46; then both are found if one differs. */
ORR_API uint64_t orr_reconcile_hash(const OrrReconcileSums *sums, OrrBytes key);
/* The same for a key, or for one of its fields if `field` is not NULL, in a given slot. */
ORR_API uint64_t orr_reconcile_hash_in(const OrrReconcileSums *sums, uint16_t slot,
                                       OrrBytes key, const OrrBytes *field);
/* The slot in a hash. */
ORR_API uint16_t orr_reconcile_slot(uint64_t hash);
/* Call these for each change of the data. For a new version, remove the old one and add the new
 * one. */
ORR_API void orr_reconcile_sums_add(OrrReconcileSums *sums, uint64_t hash, uint64_t version);
ORR_API void orr_reconcile_sums_remove(OrrReconcileSums *sums, uint64_t hash, uint64_t version);

/* A hash of all sums: equal on members with equal data, and otherwise practically never. */
ORR_API uint64_t orr_reconcile_sums_digest(const OrrReconcileSums *sums);

/* One member's side of a comparison. It can ask one other member at a time, and answer any. */
typedef struct OrrReconcile OrrReconcile;

/* Calls orr_reconcile_item() once for each key of the slot, and changes nothing. */
typedef void (*OrrReconcileVisit)(void *context, uint16_t slot, OrrReconcile *reconcile);

/* `sums` must live longer than the result. */
ORR_API OrrReconcile *orr_reconcile_new(const OrrReconcileSums *sums, OrrReconcileVisit visit,
                                        void *context);
ORR_API void orr_reconcile_free(OrrReconcile *reconcile);
/* Only for OrrReconcileVisit. `hash` must be in the visited slot. */
ORR_API void orr_reconcile_item(OrrReconcile *reconcile, uint64_t hash, uint64_t version);

/* Begins a comparison, and forgets the one before. Send the result to the other member. It is
 * valid until the next orr_reconcile_start() or orr_reconcile_step(). */
ORR_API OrrBytes orr_reconcile_start(OrrReconcile *reconcile);

/* Answers a request of another member. `reply` is valid until the next call of this function.
 *
 * ORR_OK         send `reply` back
 * ORR_MALFORMED  the request is damaged, or was made with another secret; nothing changed
 */
ORR_API ORR_MUST_USE OrrStatus orr_reconcile_answer(OrrReconcile *reconcile, OrrBytes request,
                                                    OrrBytes *reply);

/* Takes a reply. There are at most three requests, that of orr_reconcile_start() included.
 *
 * ORR_OK         finished: orr_reconcile_differences() has all keys that differ
 * ORR_AGAIN      send `request` to the other member; valid as with orr_reconcile_start()
 * ORR_FULL       finished: there are more differences than the symbols can tell. Exchange all
 *                keys of the slots for which orr_reconcile_has_slot() is true
 * ORR_STALE      the reply is not for the last request; nothing changed
 * ORR_MALFORMED  the reply is damaged, or was made with another secret; nothing changed
 */
ORR_API ORR_MUST_USE OrrStatus orr_reconcile_step(OrrReconcile *reconcile, OrrBytes reply,
                                                  OrrBytes *request);

/* A key that differs. If both members have it, they have different versions. */
typedef struct OrrDifference {
    uint64_t hash; /* orr_reconcile_hash() of the key */
    bool ours;     /* this member has the key */
    bool theirs;   /* the other member has the key */
} OrrDifference;

/* The keys that differ, ascending by hash. Valid until the next orr_reconcile_start() or
 * orr_reconcile_step(). */
ORR_API const OrrDifference *orr_reconcile_differences(const OrrReconcile *reconcile,
                                                       size_t *count);
/* True if keys of the slot differ, or may differ. */
ORR_API bool orr_reconcile_has_slot(const OrrReconcile *reconcile, uint16_t slot);

ORR_END_DECLS

#endif
