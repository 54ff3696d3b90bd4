/* expiry.c - keys and fields whose time has come: deleted by their primary, also if nobody
 * reads them.
 *
 * A sweep goes through all slots in a second, in parts of bounded work; while it finds many, it
 * goes on without that pause, and so gives back half of the processor at least. */
#include "base/moment.h"
#include "node/internal.h"

#define PART 1000u /* buckets looked at, and keys deleted, in one step */
#define ROUND ORR_NS_PER_S
#define PAUSE_MIN ORR_NS_PER_MS
#define KEYS_PER_BUCKET 4u /* at least, about */

static void
expire_field(OrrNode *node, OrrRecord *record)
{
    OrrValue hash;

    ORR_TELL_LISTENERS(on_drop, node, ORR_DROP_FIELD_EXPIRED, record->key);
    orr_node_write(node, record, node->out);
    node->statistics.expired_fields++;
    if (orr_keyspace_get(node->keyspace, record->slot, record->key, ORR_ANY_TIME, &hash) !=
        ORR_OK) {
        ORR_TELL_LISTENERS(on_drop, node, ORR_DROP_EMPTIED, record->key);
    }
}

static bool
is_arriving(const OrrNode *node, uint16_t slot, OrrBytes key)
{
    OrrValue value;

    return node->transit.has_key(node, slot, key) &&
           orr_keyspace_get(node->keyspace, slot, key, ORR_ANY_TIME, &value) == ORR_OK &&
           value.expire_ms == ORR_EXPIRE_INCOMPLETE;
}

static void
expire(const OrrRecord *record, void *context)
{
    OrrNode *node = context;
    OrrRecord gone = *record;

    if (record->kind == ORR_RECORD_DELETE_FIELD) {
        expire_field(node, &gone);
        return;
    }
    if (is_arriving(node, record->slot, record->key) ||
        node->transit.is_sent(node, record->slot, record->key)) {
        return;
    }
    ORR_TELL_LISTENERS(on_drop, node, ORR_DROP_EXPIRED, record->key);
    orr_node_write(node, &gone, node->out);
    node->statistics.expired_keys++;
}

void
orr_node_expire_key(OrrNode *node, uint16_t slot, OrrBytes key)
{
    OrrValue value;

    if (orr_keyspace_get(node->keyspace, slot, key, ORR_ANY_TIME, &value) == ORR_OK) {
        expire(&(OrrRecord){.kind = ORR_RECORD_DELETE, .slot = slot, .key = key}, node);
    }
}

/* So that all parts together take a round. */
static OrrTime
pause_between(const OrrNode *node)
{
    OrrTime buckets =
        (OrrTime)(orr_keyspace_count(node->keyspace) / KEYS_PER_BUCKET) + (OrrTime)PART;

    return MAX(ROUND * (OrrTime)PART / buckets, PAUSE_MIN);
}

static bool
has_some(const OrrNode *node)
{
    return (orr_node_may_write(node) || node->era.kind->merges) && !node->expiry.off &&
           !node->config.settings.import_mode &&
           !orr_cluster_clock_is_in_doubt(&node->context, node->now.mono_ns) &&
           orr_keyspace_count_expiring(node->keyspace) +
                   orr_keyspace_count_expiring_fields(node->keyspace) >
               0;
}

void
orr_node_expiry_time(OrrNode *node)
{
    OrrTime now_ns = node->now.mono_ns;
    uint64_t rounds;
    size_t found;

    if (now_ns < node->expiry.at || !has_some(node)) {
        return;
    }
    if (now_ns < node->data.paused_until) { /* CLIENT PAUSE promises that nothing changes */
        node->expiry.at = node->data.paused_until;
        return;
    }
    rounds = orr_keyspace_expire_rounds(node->keyspace);
    found =
        orr_keyspace_expire_step(node->keyspace, node->context.cluster_ms, PART, expire, node);
    if (found >= PART) {
        node->expiry.at = now_ns + PAUSE_MIN;
    } else if (orr_keyspace_expire_rounds(node->keyspace) == rounds) {
        node->expiry.at = now_ns + pause_between(node);
    } else {
        node->expiry.began_at = MAX(node->expiry.began_at + ROUND, now_ns + PAUSE_MIN);
        node->expiry.at = node->expiry.began_at;
    }
}

OrrTime
orr_node_expiry_deadline(const OrrNode *node)
{
    return has_some(node) ? node->expiry.at : ORR_NEVER;
}
