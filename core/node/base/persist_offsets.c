/* persist_offsets.c - CONFIG has the required offsets of the shards that have a stale replica,
 * or whose members have all failed.
 *
 * After a restart, a voter may never hear their primaries again, and would elect a replica of
 * any age. Nor could it tell a primary that returns from a backup that it lacks data. See
 * membership/staleness.h.
 *
 *     for each such shard: id | the epoch of its primary's election u64 | offset u64
 *
 * It also tells which members may have been forgotten, after their bans have ended. Without a
 * Raft log, such a member may not know that itself. Each mask has the bits of orr_ban_bit().
 *
 *     for each such shard: id | expired bans u64 | members that are back and behind u64
 *
 * It also tells which shards have had data, so that their loss is reported after a restart of
 * all nodes. The amount is rounded down to a power of two, and so rarely changes.
 *
 *     for each such shard: id | OrrShard.filled u64
 */
#include "membership/staleness.h"
#include "node/base/persist_private.h"

#define ENTRY_SIZE (ORR_ID_SIZE + 16u)

static bool
has_stale_replica(const OrrMembers *members, const OrrShard *shard)
{
    for (const OrrMember *mate = shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != members->self && !orr_member_is_primary(mate) &&
            orr_member_is_stale(mate)) {
            return !shard->primary_lacks_required;
        }
    }
    return false;
}

static bool
is_down(const OrrShard *shard)
{
    for (const OrrMember *mate = shard->mates; mate != NULL; mate = mate->next_mate) {
        if (orr_member_counts(mate) && mate->state != ORR_MEMBER_FAILED) {
            return false;
        }
    }
    return shard->mates != NULL && shard->mates->next_mate != NULL &&
           shard->required_offset > 0;
}

static uint64_t
members_behind(const OrrMembers *members, const OrrShard *shard)
{
    uint64_t mask = 0;

    for (const OrrMember *mate = shard->mates; mate != NULL; mate = mate->next_mate) {
        mask |=
            orr_member_may_lack_moves(members, mate, mate->offset) ? orr_ban_bit(&mate->id) : 0;
    }
    return mask;
}

/* Returns an empty entry for a shard that is not stored. */
static OrrBytes
encode(uint8_t tag, const OrrMembers *members, const OrrShard *shard, uint8_t text[ENTRY_SIZE])
{
    OrrWriter writer = {.used = 0};

    writer.buffer = text;
    if (tag == TAG_BANS && shard->expired_bans != 0 && shard->mates != NULL &&
        !members->voters_named) {
        orr_put_id(&writer, &shard->id);
        orr_put_u64(&writer, shard->expired_bans);
        orr_put_u64(&writer, members_behind(members, shard));
    } else if (tag == TAG_OFFSETS && (has_stale_replica(members, shard) || is_down(shard))) {
        orr_put_id(&writer, &shard->id);
        orr_put_u64(&writer, shard->required_since);
        orr_put_u64(&writer, shard->required_offset);
    } else if (tag == TAG_FILLED && shard->filled >= ORR_FILLED_MIN && shard->mates != NULL) {
        orr_put_id(&writer, &shard->id);
        orr_put_u64(&writer, UINT64_C(1) << (g_bit_storage(shard->filled) - 1));
    }
    return orr_bytes(text, writer.used);
}

static bool
is_old(uint8_t tag, const OrrPersist *persist, const OrrMembers *members)
{
    OrrBytes stored = value_of(persist->config, tag).rest;
    size_t at = 0;

    for (size_t i = 0; i < members->shard_count; i++) {
        uint8_t text[ENTRY_SIZE];
        OrrBytes entry = encode(tag, members, members->shards[i], text);

        if (entry.size > 0 && (at + entry.size > stored.size ||
                               memcmp(stored.data + at, text, entry.size) != 0)) {
            return true;
        }
        at += entry.size;
    }
    return at != stored.size;
}

/* The list is shorter than that of the members, so it fits. */
static void
set_list(uint8_t tag, OrrPersist *persist, const OrrMembers *members)
{
    if (is_old(tag, persist, members)) {
        g_autoptr(GByteArray) list = g_byte_array_new();

        for (size_t i = 0; i < members->shard_count; i++) {
            uint8_t text[ENTRY_SIZE];

            g_byte_array_append(list, text,
                                (guint)encode(tag, members, members->shards[i], text).size);
        }
        (void)orr_state_set(persist->config, tag, orr_bytes(list->data, list->len));
    }
}

/* A larger amount alone is no reason for a write. */
static bool
lacks_filled_shard(const OrrPersist *persist, const OrrMembers *members)
{
    size_t size = 0;

    for (size_t i = 0; i < members->shard_count; i++) {
        uint8_t text[ENTRY_SIZE];

        size += encode(TAG_FILLED, members, members->shards[i], text).size;
    }
    return size != value_of(persist->config, TAG_FILLED).rest.size;
}

bool
orr_persist_has_old_offsets(const OrrPersist *persist, const OrrMembers *members)
{
    return is_old(TAG_OFFSETS, persist, members) || is_old(TAG_BANS, persist, members) ||
           lacks_filled_shard(persist, members);
}

void
orr_persist_set_offsets(OrrPersist *persist, const OrrMembers *members)
{
    set_list(TAG_OFFSETS, persist, members);
    set_list(TAG_BANS, persist, members);
    set_list(TAG_FILLED, persist, members);
}

void
orr_persist_note_stored_offsets(OrrPersist *persist)
{
    OrrBytes list = value_of(persist->config, TAG_OFFSETS).rest;

    g_byte_array_set_size(persist->stored_offsets, 0);
    g_byte_array_append(persist->stored_offsets, list.data, (guint)list.size);
    persist->config_late_at = ORR_NEVER;
}

/* Returns the offset that this node would require of the shard's replicas after a restart. */
static uint64_t
stored_offset(const OrrPersist *persist, const OrrShard *shard)
{
    OrrReader list = {orr_bytes(persist->stored_offsets->data, persist->stored_offsets->len),
                      false};

    while (!list.failed && list.rest.size > 0) {
        OrrId id = orr_take_id(&list);
        OrrShard stored = *shard;

        stored.required_since = orr_take_u64(&list);
        stored.required_offset = orr_take_u64(&list);
        if (!list.failed && orr_id_equal(&id, &shard->id)) {
            return orr_required_offset(&stored);
        }
    }
    return 0;
}

/* A replica that answers is told that it is stale. One whose process has died cannot say how
 * old its data is. Neither starts an election. */
bool
orr_persist_lacks_offset(const OrrPersist *persist, const OrrMembers *members,
                         const OrrShard *shard, OrrTime now_ns)
{
    if (now_ns < persist->config_late_at) {
        return false;
    }
    for (const OrrMember *mate = shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != members->self && !orr_member_is_primary(mate) && !mate->no_failover &&
            orr_member_is_stale(mate) && !orr_member_answers(mate) &&
            mate->probe.suspicion != ORR_SUSPICION_DEAD &&
            MAX(mate->offset, shard->stale_bound) >= stored_offset(persist, shard)) {
            return true;
        }
    }
    return false;
}

static void
restore_filled(const OrrPersist *persist, OrrMembers *members)
{
    OrrReader list = value_of(persist->config, TAG_FILLED);

    while (!list.failed && list.rest.size > 0) {
        OrrId id = orr_take_id(&list);
        uint64_t filled = orr_take_u64(&list);
        OrrShard *shard = orr_members_shard(members, &id);

        if (shard != NULL && !list.failed) {
            shard->filled = filled;
        }
    }
}

void
orr_persist_restore_offsets(OrrPersist *persist, OrrMembers *members)
{
    OrrReader list = value_of(persist->config, TAG_OFFSETS);

    orr_persist_note_stored_offsets(persist);
    restore_filled(persist, members);
    while (!list.failed && list.rest.size > 0) {
        OrrId id = orr_take_id(&list);
        uint64_t since = orr_take_u64(&list);
        uint64_t offset = orr_take_u64(&list);
        OrrShard *shard = orr_members_shard(members, &id);

        if (shard != NULL && !list.failed) {
            shard->required_since = since;
            shard->required_offset = offset;
        }
    }
}

void
orr_persist_restore_bans(const OrrPersist *persist, OrrMembers *members, OrrTime now_ns)
{
    OrrReader list = value_of(persist->config, TAG_BANS);

    while (!list.failed && list.rest.size > 0) {
        OrrId id = orr_take_id(&list);
        uint64_t expired = orr_take_u64(&list);
        uint64_t behind = orr_take_u64(&list);
        OrrShard *shard = list.failed ? NULL : orr_members_shard(members, &id);

        if (shard == NULL) {
            continue;
        }
        shard->expired_bans = expired;
        for (OrrMember *mate = shard->mates; mate != NULL; mate = mate->next_mate) {
            if (mate != members->self && (behind & orr_ban_bit(&mate->id)) != 0) {
                mate->returned_at = MAX(now_ns, 1);
            }
        }
    }
}
