/* identity.c - changes of this node's identity and clock, which go to disk. */
#include "membership/members.h"
#include "node/internal.h"

static void
on_identity_stored(void *owner, OrrStatus status, uint64_t shard_epoch, OrrNow now,
                   OrrEffects *out)
{
    OrrNode *node = owner;

    (void)now;
    (void)out;
    if (status == ORR_OK && shard_epoch == orr_node_self(node)->shard->epoch) {
        node->role.followed.kept = shard_epoch;
        node->change++;
    }
}

void
orr_node_save_identity(OrrNode *node, OrrEffects *out)
{
    const OrrMember *self = orr_node_self(node);

    orr_persist_identity(node->persist, &self->id, &node->sender.cluster, &self->shard->id);
    orr_persist_shard(node->persist, self->shard);
    orr_persist_slots(node->persist, node->context.slotmap, &self->shard->id);
    (void)orr_persist_commit(node->persist, node->now, on_identity_stored, node,
                             self->shard->epoch, out);
}

void
orr_node_set_incarnation(OrrNode *node, uint64_t incarnation, OrrEffects *out)
{
    const OrrMember *self = orr_node_self(node);

    node->sender.incarnation = incarnation;
    orr_members_renew_self(node->context.members, incarnation, &self->address);
    if (incarnation >= node->boot.incarnation_reserved) {
        node->boot.incarnation_reserved = incarnation + ORR_INCARNATION_BLOCK;
        orr_persist_life(node->persist, node->boot.incarnation_reserved, node->boot.count);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
}

void
orr_node_set_clock(OrrNode *node, OrrEffects *out)
{
    int64_t before_ms = node->context.host_ahead_ms;

    if (!ORR_PLANTED(&node->config.settings, WALL_CLOCK_TIMERS)) {
        orr_cluster_clock_discipline(&node->clock, node->now, &node->context, out);
        node->context.cluster_ms = orr_cluster_clock_ms(&node->clock, node->now);
    }
    if (node->context.host_ahead_ms != before_ms) {
        orr_persist_host_ahead(node->persist, node->context.host_ahead_ms);
        orr_persist_write(node->persist, node->now, out);
    }
}
