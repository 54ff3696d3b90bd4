/* persist_offsets.c - CONFIG tells how far a primary had got while one of its replicas lagged.
 *
 * A voter denies a replica that lacks old writes of its primary (election/fitness.c). After a
 * restart it may never hear that primary again, and would elect a replica of any age.
 *
 *     for each such primary: id | shard epoch u64 | offset u64
 */
#include "node/base/persist_private.h"

static bool
has_lagging_replica(const OrrMember *primary)
{
    for (const OrrMember *mate = primary->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != primary && mate->offset < primary->offset_then &&
            mate->role != ORR_ROLE_WITNESS && orr_member_counts(mate)) {
            return true;
        }
    }
    return false;
}

static GByteArray *
encode(const OrrMembers *members)
{
    GByteArray *list = g_byte_array_new();

    for (size_t i = 0; i < members->shard_count; i++) {
        const OrrMember *primary = orr_members_primary_of(members, members->shards[i]);
        uint8_t text[ORR_ID_SIZE + 16];
        OrrWriter writer = {text, 0};

        if (primary != NULL && has_lagging_replica(primary)) {
            orr_put_id(&writer, &primary->id);
            orr_put_u64(&writer, primary->shard_epoch);
            orr_put_u64(&writer, primary->offset_then);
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
        uint64_t epoch = orr_take_u64(&list);
        uint64_t offset = orr_take_u64(&list);
        OrrMember *primary = orr_members_find(members, &id);

        if (primary != NULL && !list.failed) {
            primary->shard_epoch = epoch;
            primary->offset_then = primary->offset_mid = offset;
        }
    }
}
