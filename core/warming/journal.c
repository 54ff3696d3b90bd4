/* Records of the journal, and the digests of values in them.
 *
 *     size u32 | count u32 | sum of the keys u64 | an outcome for each key | keys
 *     key:  digest u64 | expiry i64 | size u32 | bytes
 *
 * A record is stored before its request is sent. The answers then overwrite its outcomes.
 */
#include "base/xxh3.h"
#include "data/rdb.h"
#include "warming_state.h"
#include "wire/bytes.h"

#define HEAD_SIZE 16u
#define KEY_HEAD_SIZE 20u
#define RECORD_SIZE_MAX (ORR_WARM_ENTRY_SIZE_MAX + 2 * ORR_WARM_WAITING_SIZE_MAX)
#define FOOTER_SIZE 10u  /* of a dump: version and checksum */
#define ELEMENT_SIZE 64u /* that a server needs beside the bytes of a field or member */
#define OPAQUE_FACTOR 8u /* a dump that we cannot read may be compressed */

enum { SEED_STRING = 1, SEED_FIELD, SEED_MEMBER, SEED_OPAQUE };

void
orr_warm_journal_add(OrrWarm *self, WarmNode *node)
{
    size_t begin = self->output->len;
    size_t keys_size = 0;

    node->writes = 0;
    for (const WarmJob *job = node->sent.first; job != NULL; job = job->next) {
        node->writes += job->stage == WARM_WRITE;
        keys_size += job->stage == WARM_WRITE ? KEY_HEAD_SIZE + job->key_size : 0;
    }
    if (node->writes == 0) {
        return;
    }

    size_t size = HEAD_SIZE + node->writes + keys_size;
    uint8_t *record = orr_warm_reserve(self, size);
    OrrWriter keys = {record + HEAD_SIZE + node->writes, 0};

    for (const WarmJob *job = node->sent.first; job != NULL; job = job->next) {
        if (job->stage == WARM_WRITE) {
            orr_put_u64(&keys, job->digest);
            orr_put_u64(&keys, (uint64_t)job->expire_ms);
            orr_put_u32(&keys, job->key_size);
            orr_put_bytes(&keys, warm_key(job));
        }
    }
    orr_store_u32(record, (uint32_t)size);
    orr_store_u32(record + 4, node->writes);
    orr_store_u64(record + 8, orr_xxh3(orr_bytes(keys.buffer, keys.used), 0));
    memset(record + HEAD_SIZE, WARM_UNKNOWN, node->writes);
    orr_warm_emit(self, (OrrWarmEffect){.type = ORR_WARM_STORE, .offset = self->journal_size},
                  begin);
    node->outcomes_offset = self->journal_size + HEAD_SIZE;
    self->journal_size += size;
}

OrrStatus
orr_warm_record_open(OrrBytes journal, OrrWarmRecord *record, size_t *size)
{
    *size = HEAD_SIZE;
    if (journal.size < HEAD_SIZE) {
        return ORR_AGAIN;
    }

    size_t count = orr_load_u32(journal.data + 4);

    *size = orr_load_u32(journal.data);
    if (count == 0 || count > ORR_WARM_ROUND_MAX || *size > RECORD_SIZE_MAX ||
        *size < HEAD_SIZE + count * (1 + KEY_HEAD_SIZE)) {
        return ORR_MALFORMED;
    }
    if (journal.size < *size) {
        return ORR_AGAIN;
    }
    record->outcomes = orr_bytes(journal.data + HEAD_SIZE, count);
    record->keys = orr_bytes(journal.data + HEAD_SIZE + count, *size - HEAD_SIZE - count);
    return orr_xxh3(record->keys, 0) == orr_load_u64(journal.data + 8) ? ORR_OK : ORR_MALFORMED;
}

size_t
orr_warm_record_count(const OrrWarmRecord *record)
{
    size_t count = 0;

    for (size_t i = 0; i < record->outcomes.size; i++) {
        count += record->outcomes.data[i] == WARM_WRITTEN;
    }
    return count;
}

bool
orr_warm_record_next(OrrWarmRecord *record, OrrWarmKey *key)
{
    while (record->outcomes.size > 0) {
        const OrrBytes keys = record->keys;
        uint8_t outcome = record->outcomes.data[0];

        if (keys.size < KEY_HEAD_SIZE ||
            keys.size - KEY_HEAD_SIZE < orr_load_u32(keys.data + 16)) {
            return false;
        }

        const size_t size = orr_load_u32(keys.data + 16);

        key->digest = orr_load_u64(keys.data);
        key->expire_ms = (int64_t)(orr_load_u64(keys.data + 8) & INT64_MAX);
        key->key = orr_bytes(keys.data + KEY_HEAD_SIZE, size);
        key->confirmed = outcome == WARM_WRITTEN;
        key->is_foreign = outcome == WARM_LEFT_TO_HOST;
        record->keys = orr_bytes(key->key.data + size, keys.size - KEY_HEAD_SIZE - size);
        record->outcomes = orr_bytes(record->outcomes.data + 1, record->outcomes.size - 1);
        if (key->confirmed || key->is_foreign || outcome == WARM_UNKNOWN) {
            return true;
        }
    }
    return false;
}

/* Digests */

/* Fields and members are added up, because their order differs between servers. */
typedef struct Sum {
    uint64_t digest;
    uint64_t memory_bytes;
} Sum;

static uint64_t
hash(OrrBytes bytes, uint64_t seed)
{
    return orr_xxh3(bytes, seed);
}

uint64_t
orr_warm_digest_string(OrrBytes value)
{
    return hash(value, SEED_STRING);
}

static void
add_string(void *context, OrrBytes value)
{
    *(Sum *)context = (Sum){orr_warm_digest_string(value), value.size};
}

static void
add_member(void *context, OrrBytes member)
{
    Sum *sum = context;

    sum->digest += hash(member, SEED_MEMBER);
    sum->memory_bytes += member.size + ELEMENT_SIZE;
}

static void
add_field(void *context, OrrBytes name, OrrBytes value, int64_t expire_ms)
{
    Sum *sum = context;

    sum->digest += hash(value, hash(name, SEED_FIELD) + (uint64_t)expire_ms);
    sum->memory_bytes += name.size + value.size + ELEMENT_SIZE;
}

uint64_t
orr_warm_digest_dump(OrrBytes dump, uint64_t *memory_bytes)
{
    Sum sum = {0};
    OrrStatus status = ORR_MALFORMED;

    if (dump.size > FOOTER_SIZE) {
        status = orr_rdb_read(dump, &(OrrRdbSink){&sum, add_string, add_field});
        dump.size -= FOOTER_SIZE;
    }
    if (status == ORR_REFUSED) {
        status = orr_rdb_read_set(dump, &(OrrRdbSink){&sum, add_member, NULL});
    }
    if (status != ORR_OK) {
        sum = (Sum){hash(dump, SEED_OPAQUE), OPAQUE_FACTOR * (uint64_t)dump.size};
    }
    *memory_bytes = sum.memory_bytes;
    return sum.digest;
}
