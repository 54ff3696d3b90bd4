/* evict.c - keys that are given up for room: `maxmemory` and its policies.
 *
 * The primary decides, and deletes by records, as expiry does; replicas and the log follow.
 * With lww each member forgets only its own copy. */
#include "data/keyspace_trim.h"
#include "node/internal.h"

#define AT_ONCE 256u     /* keys that one command gives up at most, where little is missing */
#define AT_MOST 16384u   /* the same where much is: a large value takes the room of many */
#define MUCH_DIVISOR 16u /* of maxmemory */
#define PAUSE ORR_NS_PER_MS
#define FREED_FOR_A_KEY 32u /* removed entries that are freed in place of one eviction */
#define TRIES_MAX 16u       /* keys looked at for one that may go */

static OrrAccess
access_for(OrrEviction policy)
{
    return policy == ORR_EVICTION_ALLKEYS_LFU || policy == ORR_EVICTION_VOLATILE_LFU
               ? ORR_ACCESS_FREQUENCY
               : ORR_ACCESS_TIME;
}

void
orr_node_mark_use(OrrNode *node)
{
    uint64_t tick = (uint64_t)node->now.mono_ns / (ORR_ACCESS_TICK_MS * ORR_NS_PER_MS);

    orr_keyspace_set_access(node->keyspace, access_for(node->config.settings.maxmemory_policy),
                            (uint32_t)tick);
}

/* Bytes in use beyond maxmemory. The copy that a RENAME or COPY makes counts when it is whole:
 * eviction could otherwise take its source. */
static size_t
excess(const OrrNode *node)
{
    size_t maxmemory = node->config.settings.maxmemory;
    size_t used = maxmemory > 0 ? orr_node_data_used(node) : 0;

    used -= MIN(used, node->data.ahead_copy_size);
    return used > maxmemory ? used - maxmemory : 0;
}

/* A key on its way from node to node stays: the rest of it would still come, and be taken for
 * all of it. If the policy keeps choosing such keys, the node chooses at random. */
static bool
find_victim(OrrNode *node, OrrValue *victim)
{
    const OrrSettings *settings = &node->config.settings;
    OrrEviction policy = settings->maxmemory_policy;
    bool takes_all = policy == ORR_EVICTION_ALLKEYS_LRU || policy == ORR_EVICTION_ALLKEYS_LFU ||
                     policy == ORR_EVICTION_ALLKEYS_RANDOM;
    OrrEviction random = takes_all ? ORR_EVICTION_ALLKEYS_RANDOM : ORR_EVICTION_VOLATILE_RANDOM;

    for (unsigned i = 0; i < 2 * TRIES_MAX; i++) {
        if (orr_keyspace_victim(node->keyspace, i < TRIES_MAX ? policy : random,
                                settings->maxmemory_samples, &node->context.rng,
                                victim) != ORR_OK) {
            return false;
        }
        if (!node->transit.has_key(node, victim->slot, victim->key)) {
            return true;
        }
    }
    return false;
}

void
orr_node_note_evicted(OrrNode *node, OrrBytes key)
{
    ORR_TELL_LISTENERS(on_drop, node, ORR_DROP_EVICTED, key);
    node->statistics.evicted_keys++;
}

static bool
evict_one(OrrNode *node)
{
    const OrrEraKind *kind = node->era.kind;
    OrrValue victim;

    if (node->config.settings.import_mode || !(kind->merges || orr_node_may_write(node))) {
        return false;
    }
    for (unsigned i = 0; i < TRIES_MAX && find_victim(node, &victim); i++) {
        bool is_gone;

        node->data.is_evicting = true;
        is_gone = kind->evict(node, &victim);
        node->data.is_evicting = false;
        if (is_gone) {
            return true;
        }
    }
    return false;
}

/* The fields of a removed hash and the keys of a dropped slot count until they are freed. No
 * key is evicted for their memory. */
static bool
free_garbage(OrrNode *node)
{
    const OrrEraKind *kind = node->era.kind;

    return orr_keyspace_free_garbage(node->keyspace, FREED_FOR_A_KEY) ||
           (kind->second_keyspace != NULL &&
            orr_keyspace_free_garbage(kind->second_keyspace(node), FREED_FOR_A_KEY));
}

/* At most so many keys; false: no more can be given up. */
static bool
evict(OrrNode *node, size_t count)
{
    while (excess(node) > 0 && count > 0) {
        if (!free_garbage(node) && !evict_one(node)) {
            /* The tables of empty slots alone can exceed a small limit. */
            orr_keyspace_trim(node->keyspace);
            return excess(node) == 0;
        }
        count--;
    }
    return true;
}

bool
orr_node_make_room(OrrNode *node)
{
    size_t much = node->config.settings.maxmemory / MUCH_DIVISOR;
    bool has_room;

    if (orr_keyspace_is_nearly_full(node->keyspace)) {
        return false; /* Eviction would leave most pages in use until nearly all keys are gone.
                       */
    }
    if (node->era.kind->take_room != NULL && node->era.kind->take_room(node, &has_room)) {
        return has_room;
    }
    if (excess(node) == 0) {
        return true;
    }
    if (!evict(node, excess(node) > much ? AT_MOST : AT_ONCE)) {
        return false;
    }
    node->evict.at = excess(node) > 0 ? node->now.mono_ns + PAUSE : ORR_NEVER;
    return excess(node) <= much; /* the rest goes in the next steps */
}

/* What commands have left to be given up, and what follows from a smaller maxmemory. */
void
orr_node_evict_time(OrrNode *node)
{
    if (node->evict.at != ORR_NEVER && node->now.mono_ns < node->evict.at) {
        return;
    }
    if (node->now.mono_ns < node->data.paused_until) { /* CLIENT PAUSE: nothing changes */
        node->evict.at = excess(node) > 0 ? node->data.paused_until : ORR_NEVER;
        return;
    }
    node->evict.at =
        evict(node, AT_ONCE) && excess(node) > 0 ? node->now.mono_ns + PAUSE : ORR_NEVER;
}

OrrTime
orr_node_evict_deadline(const OrrNode *node)
{
    return node->evict.at;
}
