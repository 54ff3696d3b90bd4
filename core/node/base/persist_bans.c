/* persist_bans.c - CONFIG tells which members may have been forgotten, after their bans have
 * ended.
 *
 * Without a Raft log, such a member may not know that itself. A voter must keep it from being
 * elected until it has caught up, also after a restart. Each mask has the bits of
 * orr_ban_bit().
 *
 *     for each such shard: id | expired bans u64 | members that are back and behind u64
 */
#include "membership/staleness.h"
#include "node/base/persist_private.h"

static GByteArray *
encode(const OrrMembers *members)
{
    GByteArray *list = g_byte_array_new();

    for (size_t i = 0; i < members->shard_count && !members->voters_named; i++) {
        const OrrShard *shard = members->shards[i];
        uint8_t text[ORR_ID_SIZE + 16];
        OrrWriter writer = {text, 0};
        uint64_t behind = 0;

        if (shard->expired_bans == 0 || shard->mates == NULL) {
            continue;
        }
        for (const OrrMember *mate = shard->mates; mate != NULL; mate = mate->next_mate) {
            behind |= orr_member_may_lack_moves(members, mate, mate->offset)
                          ? orr_ban_bit(&mate->id)
                          : 0;
        }
        orr_put_id(&writer, &shard->id);
        orr_put_u64(&writer, shard->expired_bans);
        orr_put_u64(&writer, behind);
        g_byte_array_append(list, text, (guint)writer.used);
    }
    return list;
}

bool
orr_persist_has_old_bans(const OrrPersist *persist, const OrrMembers *members)
{
    g_autoptr(GByteArray) list = encode(members);

    return !orr_bytes_equal(value_of(persist->config, TAG_BANS).rest,
                            orr_bytes(list->data, list->len));
}

void
orr_persist_set_bans(OrrPersist *persist, const OrrMembers *members)
{
    if (orr_persist_has_old_bans(persist, members)) {
        g_autoptr(GByteArray) list = encode(members);

        (void)orr_state_set(persist->config, TAG_BANS, orr_bytes(list->data, list->len));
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
