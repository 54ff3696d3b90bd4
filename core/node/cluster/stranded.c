/* stranded.c - a forgotten node lists the writes that its shard lacks.
 *
 * Such a node never copies from the shard again, so it lists at once what it knows to be
 * missing. Behind a cut it cannot know what the others have lost in a restart. So they answer
 * its probes with a summary of their data, and it compares the first one with its own. */
#include "node/cluster/stranded.h"

#include "data/replication_node.h"
#include "membership/tell.h"
#include "node/data/copies.h"

static void
list_writes_of_primary(OrrNode *node, OrrEffects *out)
{
    /* After a wait for its replicas, only one that is down can lack old writes. */
    orr_replication_lose_after(node->replication, orr_copies_least_offset(node),
                               node->now.mono_ns >= node->leaving.quiesced_until, out);
    for (uint32_t slot = orr_keyspace_next_slot(node->keyspace, 0); slot < ORR_SLOT_COUNT;
         slot = orr_keyspace_next_slot(node->keyspace, slot + 1)) {
        if ((node->transit.of_slot(node, (uint16_t)slot) & ORR_TRANSIT_ARRIVES) != 0) {
            orr_replication_lose_keys(node->replication,
                                      &(OrrSlotRange){(uint16_t)slot, (uint16_t)slot}, 0, out);
        }
    }
}

void
orr_stranded_on_forgotten(OrrNode *node, OrrEffects *out)
{
    for (OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        mate->probe.has_sent_summary = false;
    }
    node->leaving.has_listed_all = node->leaving.has_summary = false;
    node->leaving.listed_bytes = 0;
    node->leaving.watches_copies_until =
        node->now.mono_ns + 2 * node->config.settings.node_timeout_ns;
    if (!node->era.kind->streams || orr_node_may_lose_data(node)) {
        return; /* A member of lww lists its writes at the end of the step. */
    }
    if (orr_copies_are_gone(node)) {
        node->era.kind->list_missing(node, NULL, NULL, out);
    } else if (orr_node_is_primary(node)) {
        list_writes_of_primary(node, out);
        node->leaving.listed_bytes = node->context.offset - orr_copies_least_offset(node);
    } else { /* A former primary may not have reached its successor yet. */
        node->leaving.listed_bytes = orr_node_list_replaced_writes(node, out);
    }
}

static bool
has_more_to_list(const OrrNode *node)
{
    return node->role.forgotten && !node->leaving.has_listed_all && !node->context.loading &&
           !orr_node_may_lose_data(node);
}

/* Members that have sent a summary and leave much later list the keys themselves. */
void
orr_stranded_on_facts(OrrNode *node, OrrEffects *out)
{
    if (has_more_to_list(node) && orr_copies_are_gone(node) &&
        (!node->leaving.has_summary ||
         node->now.mono_ns < node->leaving.watches_copies_until)) {
        node->era.kind->list_missing(node, NULL, NULL, out);
    }
}

void
orr_stranded_send_summary(OrrNode *node, const OrrAddress *to, const OrrMember *member,
                          OrrEffects *out)
{
    g_autoptr(GByteArray) body = g_byte_array_new();
    OrrMessage message = {.type = ORR_MESSAGE_QUIESCED, .move.flags = ORR_QUIESCE_HAS_SUMMARY};

    if (member->shard == orr_node_self(node)->shard && !node->role.forgotten &&
        node->era.kind->summarize(node, &message.move.epoch, body)) {
        message.move.body = orr_bytes(body->data, body->len);
        orr_sender_send(&node->sender, out, to, &message);
    }
}

void
orr_stranded_on_summary(OrrNode *node, OrrMember *peer, const OrrMove *summary)
{
    if (has_more_to_list(node) && !peer->probe.has_sent_summary) {
        peer->probe.has_sent_summary = node->leaving.has_summary = true;
        node->era.kind->list_missing(node, &peer->id, summary, node->out);
    }
}
