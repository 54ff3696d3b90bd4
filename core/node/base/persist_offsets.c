/* persist_offsets.c - CONFIG has the required offsets of the shards that have a stale replica.
 *
 * After a restart, a voter may never hear their primaries again, and would elect a replica of
 * any age. See membership/staleness.h.
 *
 *     for each such shard: id | the epoch of its primary's election u64 | offset u64
 */
#include "membership/staleness.h"
#include "node/base/persist_private.h"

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

static GByteArray *
encode(const OrrMembers *members)
{
    GByteArray *list = g_byte_array_new();

    for (size_t i = 0; i < members->shard_count; i++) {
        const OrrShard *shard = members->shards[i];
        uint8_t text[ORR_ID_SIZE + 16];
        OrrWriter writer = {text, 0};

        if (has_stale_replica(members, shard)) {
            orr_put_id(&writer, &shard->id);
            orr_put_u64(&writer, shard->required_since);
            orr_put_u64(&writer, shard->required_offset);
            g_byte_array_append(list, text, sizeof text);
        }
    }
    return list;
}

static bool
differs(const OrrPersist *persist, const GByteArray *list)
{
    return !orr_bytes_equal(value_of(persist->config, TAG_OFFSETS).rest,
                            orr_bytes(list->data, list->len));
}

bool
orr_persist_has_old_offsets(const OrrPersist *persist, const OrrMembers *members)
{
    g_autoptr(GByteArray) list = encode(members);

    return differs(persist, list);
}

void
orr_persist_set_offsets(OrrPersist *persist, const OrrMembers *members)
{
    g_autoptr(GByteArray) list = encode(members);

    if (differs(persist,
                list)) { /* The list is shorter than that of the members, so it fits. */
        (void)orr_state_set(persist->config, TAG_OFFSETS, orr_bytes(list->data, list->len));
    }
}

void
orr_persist_restore_offsets(const OrrPersist *persist, OrrMembers *members)
{
    OrrReader list = value_of(persist->config, TAG_OFFSETS);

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
