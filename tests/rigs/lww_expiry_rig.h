/* lww_expiry_rig.h - members of lww write bits to keys that expire. */
#ifndef LWW_EXPIRY_RIG_H
#define LWW_EXPIRY_RIG_H

#include "lww_rig.h"

#define S ORR_NS_PER_S
#define MS ORR_NS_PER_MS

/* The way in which the writes of a cut reach the other side. */
typedef enum Way { BY_BACKLOG, BY_COMPARISON, BY_REBUILD, WAYS } Way;

/* Each write adds one bit to a key: to a counter, as a field, or to a counter in a field. The
 * last kind has the expiry on the field. */
typedef enum Kind { COUNTER, HASH, COUNTER_IN_HASH, EXPIRING_FIELD, KINDS } Kind;

#define BITS 26u

static inline void
begin(Rig *rig, unsigned count, Way way, uint64_t seed)
{
    rig_fill(rig, count, seed);
    rig->tick_ns = 50 * MS;
    rig->config.backlog_size = way == BY_COMPARISON ? 0 : rig->config.backlog_size;
    rig->config.absent_max_ns = way == BY_REBUILD ? 3 * S : rig->config.absent_max_ns;
    rig_restart_all(rig);
    rig_run(rig, 3 * S);
}

static inline void
add_bit(Rig *rig, unsigned at, Kind kind, const char *key, unsigned bit)
{
    if (kind == COUNTER) {
        rig_add(rig, at, key, INT64_C(1) << bit);
    } else if (kind == HASH) {
        rig_hset(rig, at, key, (char[]){(char)('a' + bit), '\0'}, "1");
    } else {
        rig_hadd(rig, at, key, "f", INT64_C(1) << bit);
    }
}

static inline uint64_t
bits_at(Rig *rig, unsigned at, Kind kind, const char *key)
{
    uint64_t bits = 0;

    if (kind != HASH) {
        return g_ascii_strtoull(rig_hget(rig, at, key, kind == COUNTER ? NULL : "f"), NULL, 10);
    }
    for (unsigned bit = 0; bit < BITS; bit++) {
        bits |= (uint64_t)(*rig_hget(rig, at, key, (char[]){(char)('a' + bit), '\0'}) == '1')
                << bit;
    }
    return bits;
}

/* An `in_ms` of 0 removes the expiry. */
static inline void
expire(Rig *rig, unsigned at, Kind kind, const char *key, int64_t in_ms)
{
    OrrNow now = rig_now(&rig->members[at]);
    OrrRecord record = {.kind = ORR_RECORD_EXPIRE_FIELD,
                        .slot = orr_slot_of_key(orr_bytes_of_string(key)),
                        .key = orr_bytes_of_string(key),
                        .field = orr_bytes_of_string("f"),
                        .field_expire_ms = in_ms != 0 ? now.wall_ms + in_ms : 0};

    if (kind == EXPIRING_FIELD) {
        T_REQUIRE(orr_lww_apply(rig->members[at].lww, now, &record) == ORR_OK);
    } else {
        rig_expire(rig, at, key, in_ms);
    }
}

#endif
