/* cache.c - eviction under lww: waiting for room, and hashes of which only a part is here.
 *
 * A mate's write to an evicted hash brings one field. The node asks that mate for the whole
 * hash before it acknowledges the write, so the mate has not evicted it yet. Commands on the
 * hash wait meanwhile (client_reads.c). A hash that is spread by field has no whole in one
 * shard, so the node asks only for its expiry.
 */
#include "base/xxh3.h"
#include "node/clients/bytes_key.h"
#include "node/lww/forwarded_fetch.h"
#include "node/lww/inside.h"
#include "slotmap/history.h"
#include "wire/bytes.h"

#include <orrery/slots.h>

#define FULL_EIGHTHS 7u /* of maxmemory: above it, evicted keys are not fetched again */
#define ROOM_WAIT_NS (4 * ORR_NS_PER_S) /* a silent mate holds eviction back for 3 s */
#define PART_WAIT_NS ORR_NS_PER_S

typedef enum Stage {
    STAGE_ASKED,    /* The node has asked the mate for the whole hash. */
    STAGE_LARGE,    /* A comparison with the mate must bring the rest. */
    STAGE_COMPARED, /* The node has asked again, because the mate may have evicted it meanwhile.
                     */
    STAGE_GIVEN_UP, /* The node has restarted or lacks room, and evicts the part if it may. */
} Stage;

typedef struct Part {
    uint64_t hash;
    GList link; /* in cache.due */
    OrrTime due_at;
    OrrTime began_at; /* The first field arrived then. */
    OrrId mate;       /* It is none after a restart. */
    Stage stage;
    unsigned retries;  /* So often the node has turned to the next mate. */
    bool is_last;      /* the mate has evicted the hash, too */
    bool is_persisted; /* The part began with a PERSIST, or before a restart. */
    OrrBytes key;      /* its bytes follow, with their size before them */
} Part;

/* Room */

static bool
is_cache(const OrrNode *node)
{
    const OrrSettings *settings = &node->config.settings;

    return settings->maxmemory > 0 && settings->maxmemory_policy != ORR_EVICTION_NONE;
}

static bool
evicts_all_keys(const OrrNode *node)
{
    OrrEviction policy = node->config.settings.maxmemory_policy;

    return policy == ORR_EVICTION_ALLKEYS_LRU || policy == ORR_EVICTION_ALLKEYS_LFU ||
           policy == ORR_EVICTION_ALLKEYS_RANDOM;
}

static bool
is_evictable(const OrrNode *node, const OrrValue *value)
{
    return evicts_all_keys(node) || value->expire_ms != ORR_EXPIRE_NEVER;
}

static bool
is_full(const OrrNode *node)
{
    size_t maxmemory = node->config.settings.maxmemory;

    return maxmemory > 0 && orr_node_data_used(node) > maxmemory / 8 * FULL_EIGHTHS;
}

void
orr_lww_cache_update(OrrNode *node)
{
    size_t most = node->config.settings.maxmemory;

    orr_lww_set_room(node->lww.machine, most - MIN(most, orr_node_data_used(node)),
                     most / 8 * (8 - FULL_EIGHTHS));
    orr_lww_set_cache(node->lww.machine, orr_node_lww_now(node), is_cache(node));
    orr_lww_set_full(node->lww.machine, is_full(node));
    orr_lww_set_needs_peers(node->lww.machine,
                            node->lww.inside->cache.persisted > 0 && !evicts_all_keys(node));
}

/* True if some memory becomes free when the mates have confirmed more. */
static bool
may_get_room(const OrrNode *node)
{
    OrrLwwView view;

    if (!is_cache(node) || node->config.settings.import_mode) {
        return false;
    }
    orr_lww_view(node->lww.machine, &view);
    return evicts_all_keys(node) || view.deletes > 0 ||
           orr_keyspace_count_expiring(node->keyspace) > 0;
}

OrrTime
orr_lww_cache_make_room(OrrNode *node)
{
    OrrLwwInside *self = node->lww.inside;

    self->cache.has_verdict = false;
    self->cache.has_room = orr_node_make_room(node);
    if (self->cache.due.length > 0) {
        orr_lww_cache_update(node); /* The next hash of a comparison may no longer fit. */
    }
    if (self->cache.has_room || !may_get_room(node)) {
        self->cache.wait_until = 0;
        return 0;
    }
    if (self->cache.wait_until == 0) {
        self->cache.wait_until = node->now.mono_ns + ROOM_WAIT_NS;
    }
    if (node->now.mono_ns >= self->cache.wait_until) {
        return 0;
    }
    orr_lww_cache_update(node);
    orr_lww_hurry(node->lww.machine, orr_node_lww_now(node));
    return self->cache.wait_until;
}

bool
orr_node_lww_take_room(OrrNode *node, bool *has_room)
{
    OrrLwwInside *self = node->lww.inside;
    bool has_verdict = self->cache.has_verdict;

    self->cache.has_verdict = false;
    *has_room = self->cache.has_room;
    return has_verdict;
}

/* Strays. The primary deletes only its own keys of a slot that has left. The other members may
 * have more, and would serve them if the slot returned. They evict them, because their maps may
 * be out of date, and a delete would then take the keys of all members.
 *
 * A key can arrive before the news that its slot has come to the shard. So in a slot with such
 * arrivals, a member evicts only what its policy allows. */

typedef struct Strays {
    const OrrNode *node;
    bool takes_all;
    GPtrArray *keys;
} Strays;

static bool
copy_key(const OrrValue *value, void *context)
{
    Strays *strays = context;

    if (strays->takes_all || is_evictable(strays->node, value)) {
        g_ptr_array_add(strays->keys, g_bytes_new(value->key.data, value->key.size));
    }
    return true;
}

/* Returns false at the first key that another member still lacks. */
static bool
evict_slot(OrrNode *node, uint16_t slot)
{
    OrrSlotSet *arrivals = &node->lww.inside->arrivals;
    bool takes_all = !orr_slot_set_has(arrivals, slot);
    uint64_t cursor = 0;

    if (!orr_node_is_foreign(node, slot)) {
        OrrId last_owner = orr_slotmap_last_claim(node->context.slotmap, slot, slot).shard;

        orr_slot_set_put(arrivals, slot,
                         !takes_all &&
                             !orr_id_equal(&last_owner, &orr_node_self(node)->shard->id));
        return true;
    }
    do {
        g_autoptr(GPtrArray) keys =
            g_ptr_array_new_with_free_func((GDestroyNotify)g_bytes_unref);

        cursor = orr_keyspace_scan_slot(node->keyspace, slot, cursor, 1, ORR_ANY_TIME, copy_key,
                                        &(Strays){node, takes_all, keys});
        for (guint i = 0; i < keys->len; i++) {
            if (!orr_node_lww_evict(node, orr_bytes_of_key(g_ptr_array_index(keys, i)))) {
                return false;
            }
        }
    } while (cursor != 0);
    return true;
}

void
orr_lww_cache_evict_strays(OrrNode *node)
{
    OrrLwwInside *self = node->lww.inside;
    uint64_t digest = orr_slotmap_digest(node->context.slotmap);
    uint32_t slot = self->cache.slots_digest == digest ? self->cache.stray_slot : 0;

    if (slot == ORR_SLOT_COUNT || !is_cache(node) || orr_node_is_primary(node) ||
        orr_node_lww_lacks_data(node)) {
        return;
    }
    slot = orr_keyspace_next_slot(node->keyspace, slot);
    while (slot < ORR_SLOT_COUNT && evict_slot(node, (uint16_t)slot)) {
        slot = orr_keyspace_next_slot(node->keyspace, slot + 1);
    }
    self->cache.slots_digest = digest;
    self->cache.stray_slot = MIN(slot, ORR_SLOT_COUNT);
}

/* Parts */

void
orr_lww_cache_clear(OrrNode *node)
{
    if (node->lww.inside->cache.parts != NULL) {
        g_hash_table_unref(node->lww.inside->cache.parts);
    }
    g_clear_pointer(&node->lww.inside->cache.emptied, g_hash_table_unref);
    orr_forwarded_fetch_clear(node);
    memset(&node->lww.inside->cache, 0, sizeof node->lww.inside->cache);
}

static Part *
find_part(const OrrNode *node, uint64_t hash)
{
    GHashTable *parts = node->lww.inside->cache.parts;

    return parts != NULL ? g_hash_table_lookup(parts, &hash) : NULL;
}

bool
orr_lww_cache_is_part(const OrrNode *node, OrrBytes key)
{
    return find_part(node, orr_xxh3(key, 0)) != NULL;
}

static bool
spreads_hashes(const OrrNode *node)
{
    return node->config.settings.hash_slot_by == ORR_HASH_SLOT_BY_FIELD;
}

/* The answer for one field also has the expiry of its hash. */
static void
ask_for_expiry(OrrNode *node, const OrrId *from, const OrrLwwName *name)
{
    g_autofree uint8_t *text =
        g_malloc(2 * sizeof(uint32_t) + name->key.size + name->field.size);
    OrrWriter body = {text, 0};

    orr_put_u32(&body, (uint32_t)name->key.size);
    orr_put_bytes(&body, name->key);
    orr_put_u32(&body, (uint32_t)name->field.size);
    orr_put_bytes(&body, name->field);
    orr_node_lww_send(node, from, ORR_MESSAGE_LWW_READ,
                      (OrrMove){.index = ORR_LWW_FOR_PART,
                                .flags = ORR_LWW_ONE_FIELD,
                                .body = orr_bytes(text, body.used)});
}

static void
ask_for_rest(OrrNode *node, const Part *part)
{
    orr_node_lww_send(
        node, &part->mate, ORR_MESSAGE_LWW_READ,
        (OrrMove){.index = ORR_LWW_FOR_PART,
                  .epoch = part->hash,
                  .body = orr_bytes(part + 1, sizeof(uint32_t) + part->key.size)});
}

bool
orr_lww_cache_on_part(void *context, const OrrId *from, const OrrLwwName *name)
{
    OrrNode *node = context;
    OrrBytes key = name->key;
    OrrLwwInside *self = node->lww.inside;
    Part *part = find_part(node, orr_xxh3(key, 0));
    OrrWriter body;

    if (spreads_hashes(node) && name->is_field) {
        ask_for_expiry(node, from, name);
    }
    if (part != NULL) { /* The fields so far have been evicted or deleted. */
        part->began_at = node->now.mono_ns;
        self->cache.persisted += !name->is_field && !part->is_persisted;
        part->is_persisted |= !name->is_field;
        part->stage = part->stage == STAGE_COMPARED ? STAGE_LARGE : part->stage;
        return true;
    }
    if (spreads_hashes(node) || self->cache.takes_whole) {
        return false;
    }
    if (self->cache.parts == NULL) {
        self->cache.parts = g_hash_table_new_full(g_int64_hash, g_int64_equal, g_free, NULL);
    }
    part = g_malloc(sizeof *part + sizeof(uint32_t) + key.size);
    body = (OrrWriter){(uint8_t *)(part + 1), 0};
    orr_put_u32(&body, (uint32_t)key.size);
    *part = (Part){.hash = orr_xxh3(key, 0),
                   .link.data = part,
                   .mate = from != NULL ? *from : ORR_ID_NONE,
                   .stage = from != NULL ? STAGE_ASKED : STAGE_GIVEN_UP,
                   .is_persisted = !name->is_field,
                   .began_at = node->now.mono_ns,
                   .due_at = node->now.mono_ns + PART_WAIT_NS,
                   .key = orr_bytes((uint8_t *)(part + 1) + body.used, key.size)};
    orr_put_bytes(&body, key);
    self->cache.persisted += part->is_persisted;
    g_hash_table_add(self->cache.parts, part);
    g_queue_push_tail_link(&self->cache.due, &part->link);
    if (from != NULL) {
        ask_for_rest(node, part);
    }
    return true;
}

static void
end_part(OrrNode *node, Part *part)
{
    orr_lww_end_part(node->lww.machine, part->key);
    node->lww.inside->cache.persisted -= part->is_persisted;
    g_queue_unlink(&node->lww.inside->cache.due, &part->link);
    g_hash_table_remove(node->lww.inside->cache.parts, part);
    orr_node_unpark(node);
}

void
orr_lww_cache_end_parts(OrrNode *node)
{
    Part *part;

    while ((part = g_queue_peek_head(&node->lww.inside->cache.due)) != NULL) {
        end_part(node, part);
    }
}

static void
postpone_part(OrrNode *node, Part *part)
{
    GQueue *due = &node->lww.inside->cache.due;

    part->due_at = node->now.mono_ns + PART_WAIT_NS;
    g_queue_unlink(due, &part->link);
    g_queue_push_tail_link(due, &part->link);
}

/* A mate that has not answered may lack the rest itself, so all members count then. */
static OrrStatus
fetch_rest(OrrNode *node, const Part *part)
{
    OrrId from = part->stage == STAGE_ASKED ? ORR_ID_NONE : part->mate;

    return orr_lww_fetch_rest(node->lww.machine, &from, part->began_at);
}

static void
ask_next_mate(OrrNode *node, Part *part)
{
    const GArray *mates = node->lww.inside->mates;

    if (mates->len > 0) {
        part->mate = g_array_index(mates, OrrLwwMate, part->retries++ % mates->len).id;
        part->stage = STAGE_ASKED;
        ask_for_rest(node, part);
    }
}

static bool
find_hash(const OrrNode *node, const Part *part, OrrValue *hash)
{
    return orr_keyspace_get(node->keyspace, orr_slot_of_key(part->key), part->key, ORR_ANY_TIME,
                            hash) == ORR_OK &&
           hash->type == ORR_KEY_HASH;
}

/* True if only the PERSIST of a hash is here, and the policy protects the hash. A later delete
 * or expiry replaces the PERSIST. */
static bool
awaits_first_field(const OrrNode *node, const Part *part)
{
    OrrVersioned head;

    return part->is_persisted && !part->is_last && !evicts_all_keys(node) &&
           orr_lww_get(node->lww.machine, part->key, &head) == ORR_OK &&
           head.expiry.stamp.wall_ms != 0 && head.expiry.expire_ms == 0;
}

/* A part that the policy does not let go stays hidden until a mate or a comparison completes
 * it. That holds for a hash without an expiry, too: it may have had one when it was evicted. */
static void
evict_part(OrrNode *node, Part *part)
{
    OrrValue hash;
    bool has_fields = find_hash(node, part, &hash);
    bool ends;

    if (!has_fields && !awaits_first_field(node, part)) {
        ends = true;
    } else if (has_fields && is_cache(node) && (part->is_last || is_evictable(node, &hash))) {
        ends = orr_node_lww_evict(node, part->key);
    } else {
        OrrStatus status = fetch_rest(node, part);

        ends = status == ORR_OK;
        if (status == ORR_REFUSED && part->due_at <= node->now.mono_ns) {
            ask_next_mate(node, part);
        }
    }
    if (ends) {
        end_part(node, part);
    } else {
        postpone_part(node, part);
    }
}

/* With room, a comparison fetches a hash that is too large for one answer. */
void
orr_lww_cache_on_rest(OrrNode *node, uint64_t hash, OrrBytes versions)
{
    OrrLww *machine = node->lww.machine;
    Part *part = find_part(node, hash);

    if (spreads_hashes(node) && versions.size > 0) {
        (void)orr_lww_absorb(machine, orr_node_lww_now(node), NULL, versions);
    }
    if (part == NULL) {
        return;
    }
    if (versions.size == 0 && part->stage == STAGE_COMPARED) {
        end_part(node, part);
        return;
    }
    if (versions.size == 0 && !is_full(node) && orr_lww_has_room_for(machine, part->key)) {
        orr_lww_compare_now(machine, orr_node_lww_now(node));
        part->stage = STAGE_LARGE;
        return;
    }
    part->stage = versions.size == 0 ? STAGE_GIVEN_UP : STAGE_ASKED;
    part->is_last = versions.size > 0 && part->retries == 0 &&
                    !orr_lww_export_has_fields(machine, versions, true);
    if (orr_lww_absorb(machine, orr_node_lww_now(node), NULL, versions) == ORR_OK &&
        orr_lww_export_has_fields(machine, versions, false)) {
        end_part(node, part);
    } else {
        evict_part(node, part);
    }
}

void
orr_lww_cache_time(OrrNode *node)
{
    Part *part;

    while ((part = g_queue_peek_head(&node->lww.inside->cache.due)) != NULL &&
           part->due_at <= node->now.mono_ns) {
        OrrValue hash;
        OrrStatus refill = part->stage == STAGE_LARGE && find_hash(node, part, &hash)
                               ? fetch_rest(node, part)
                               : ORR_REFUSED;

        if (refill == ORR_OK) {
            part->stage = STAGE_COMPARED;
            ask_for_rest(node, part);
        }
        if (refill != ORR_REFUSED) {
            postpone_part(node, part);
        } else {
            evict_part(node, part);
        }
    }
}
