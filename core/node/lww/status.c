/* status.c - the message in which a member tells its mates its era, its wish and its last
 * FLUSHALL. era.c decides what follows from it.
 *
 *     body: number to echo u64 | echo u64 | flush_done u64 | size u32 | flushed | token
 */
#include "base/xxh3.h"
#include "lww/host.h"
#include "node/base/coordinator.h"
#include "node/lww/inside.h"
#include "wire/bytes.h"

#define STATUS_HEAD_SIZE 28u

void
orr_era_tell_again(OrrNode *node)
{
    GArray *mates = node->lww.inside->mates;

    for (guint i = 0; i < mates->len; i++) {
        g_array_index(mates, OrrLwwMate, i).told_incarnation = 0;
    }
}

static OrrBytes
status_body(OrrNode *node, const OrrLwwMate *mate)
{
    OrrLwwInside *self = node->lww.inside;
    /* A token also names writes that have overtaken earlier ones. The change to async must know
     * which writes a quiet member has without a gap. */
    OrrBytes token = node->lww.machine == NULL ? ORR_BYTES_EMPTY
                     : (self->flags_told & ORR_ERA_QUIET) != 0
                         ? orr_lww_seen(node->lww.machine)
                         : orr_lww_token(node->lww.machine);
    OrrWriter writer;

    g_byte_array_set_size(self->scratch,
                          STATUS_HEAD_SIZE + self->flushed->len + (guint)token.size);
    writer = (OrrWriter){self->scratch->data, 0};
    orr_put_u64(&writer, self->proposal != 0 ? self->proposal
                         : self->recall != 0 ? self->recall
                                             : self->challenge);
    orr_put_u64(&writer, mate->recall);
    orr_put_u64(&writer, orr_lww_compares_slots(node)
                             ? orr_lww_stored_slots(node)
                             : orr_xxh3(orr_array_bytes(mate->flushed), 0));
    orr_put_u32(&writer, self->flushed->len);
    orr_put_bytes(&writer, orr_array_bytes(self->flushed));
    orr_put_bytes(&writer, token);
    return orr_array_bytes(self->scratch);
}

void
orr_era_tell_status(OrrNode *node, uint8_t flags)
{
    OrrLwwInside *self = node->lww.inside;

    if (flags != self->flags_told) {
        self->flags_told = flags;
        orr_era_tell_again(node);
    }
    for (guint i = 0; i < self->mates->len; i++) {
        OrrLwwMate *mate = &g_array_index(self->mates, OrrLwwMate, i);
        const OrrMember *member = orr_members_find(node->context.members, &mate->id);
        OrrMove status = {.epoch = self->era.epoch, .index = self->era.offset, .flags = flags};

        if (member == NULL || mate->told_incarnation == member->incarnation ||
            !orr_member_can(member, ORR_CAN_LWW)) {
            continue;
        }
        mate->told_incarnation = member->incarnation;
        if (self->last_merged->len > 0) {
            status.flags |= ORR_ERA_ASKS;
        }
        if (mate->incarnation < member->incarnation) {
            /* The mate may run 0.2.0, and begin lww on this status alone. */
            status.flags |= ORR_ERA_ASKS | (node->lww.machine == NULL ? ORR_ERA_CONVERTS : 0);
        }
        status.body = status_body(node, mate);
        orr_node_lww_send(node, &mate->id, ORR_MESSAGE_LWW_STATUS, status);
    }
}

bool
orr_era_owes_flush(const OrrNode *node, const OrrId *id)
{
    const GByteArray *flushed = node->lww.inside->flushed;
    const OrrLwwMate *mate = flushed->len > 0 ? orr_node_lww_mate(node, id) : NULL;

    return mate != NULL &&
           mate->flush_done != orr_xxh3(orr_bytes(flushed->data, flushed->len), 0);
}

void
orr_era_tell_flush(OrrNode *node, const OrrId *id)
{
    if (orr_era_owes_flush(node, id)) {
        orr_node_lww_mate(node, id)->told_incarnation = 0;
        orr_era_tell_status(node, node->lww.inside->flags_told);
    }
}

/* A mate has run FLUSHALL, and could not name the keys that it had evicted. */
static void
follow_flush(OrrNode *node, OrrLwwMate *mate, OrrBytes flushed)
{
    if (node->lww.machine == NULL || mate->era != node->lww.inside->era.number) {
        g_byte_array_set_size(mate->flushed, 0);
        mate->has_flush_rest = false;
    } else if (flushed.size > 0 && !orr_bytes_equal(flushed, orr_array_bytes(mate->flushed))) {
        orr_array_assign(mate->flushed, flushed);
        mate->told_incarnation = 0;
        node->frames.malformed +=
            orr_lww_remove_seen(node->lww.machine, orr_node_lww_now(node), flushed) != ORR_OK;
        if (orr_lww_is_purging(node->lww.machine)) {
            ORR_TELL_LISTENERS(on_flush_begun, node);
        }
        mate->flush_rest = orr_keyspace_cursor(0, ORR_SLOT_COUNT - 1);
        mate->has_flush_rest = true;
        /* A third member may have flushed keys that this one has evicted, and hear only this
         * one. */
        if (orr_lww_has_evicted(node->lww.machine)) {
            GByteArray *own = node->lww.inside->flushed;

            orr_array_assign(
                own, orr_lww_token_join(node->lww.machine, orr_array_bytes(own), flushed));
            orr_era_tell_again(node);
        }
    }
}

/* The deletes of the mate must come first, because they spare concurrent increments. */
void
orr_era_finish_flushes(OrrNode *node)
{
    OrrLwwInside *self = node->lww.inside;
    OrrLww *machine = node->lww.machine;

    self->flush_at = 0;
    for (guint i = 0; machine != NULL && i < self->mates->len; i++) {
        OrrLwwMate *mate = &g_array_index(self->mates, OrrLwwMate, i);

        if (!mate->has_flush_rest ||
            orr_lww_covers(machine, orr_array_bytes(mate->token)) != ORR_OK) {
            continue;
        }
        mate->has_flush_rest = orr_lww_remove_old_parts(machine, orr_node_lww_now(node),
                                                        orr_array_bytes(mate->flushed),
                                                        &mate->flush_rest) == ORR_OK &&
                               !mate->flush_rest.done;
        self->flush_at =
            mate->has_flush_rest ? node->now.mono_ns + ORR_NS_PER_MS : self->flush_at;
    }
}

static void
hear_era(OrrNode *node, const OrrEra *era)
{
    OrrMapChange news = {.type = ORR_MAP_ERA,
                         .origin = ORR_MAP_HEARD,
                         .shard = orr_node_self(node)->shard->id,
                         .era = {era->number, era->epoch, era->offset}};

    (void)orr_map_hear(node, &news, node->out);
}

void
orr_era_on_status(OrrNode *node, OrrLwwMate *mate, const OrrMessage *message)
{
    OrrLwwInside *self = node->lww.inside;
    const OrrMove *status = &message->move;
    OrrEra era = {status->number, status->epoch, status->index};
    OrrReader body = {status->body, false};
    uint64_t recall = orr_take_u64(&body);
    uint64_t echo = orr_take_u64(&body);
    uint64_t flush_done = orr_take_u64(&body);
    OrrBytes flushed = orr_take_sized(&body);

    if (body.failed || era.number > UINT32_MAX || era.offset > INT64_MAX) {
        return;
    }
    bool is_new = node->lww.machine == NULL && mate->incarnation != message->incarnation;

    if (mate->incarnation != message->incarnation) {
        self->unready_at = node->now.mono_ns;
        /* A member that starts can send no heartbeat before it knows what this mate can read.
         */
        if (orr_node_lww(node) != NULL) {
            orr_lww_hurry(node->lww.machine, orr_node_lww_now(node));
        }
    }
    mate->incarnation = message->incarnation;
    mate->era = era.number;
    mate->flags = status->flags;
    /* A primary of 0.2.0 waits for the writes without asking. */
    if (self->is_unasked && (status->flags & ORR_ERA_PRIMARY) != 0 &&
        ((status->flags & ORR_ERA_CAN_AGREE) == 0 ||
         (era.number == self->era.number && (status->flags & ORR_ERA_ASKS) != 0))) {
        self->is_unasked = false;
        orr_era_log(node);
    }
    orr_array_assign(mate->token, body.rest);
    follow_flush(node, mate, flushed);
    orr_era_hear_proposal(node, mate);
    if ((status->flags & ORR_ERA_ASKS) != 0 || era.number < self->era.number ||
        recall != mate->recall || is_new) {
        mate->told_incarnation = 0;
    }
    mate->recall = recall;
    mate->echo = echo;
    mate->flush_done = flush_done;
    hear_era(node, &era);
    if (orr_era_is_lww(&era) && era.number >= self->era.number &&
        (status->flags & ORR_ERA_FILLING) == 0) {
        self->source_at = node->now.mono_ns;
        if (self->needed->len == 0) {
            orr_array_assign(self->needed, body.rest);
        }
    }
}
