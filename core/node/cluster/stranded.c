/* stranded.c - a forgotten node lists the writes that its shard lacks.
 *
 * Such a node never copies from the shard again, so it lists at once what it knows to be
 * missing. Behind a cut it cannot know what the others have lost in a restart. So they answer
 * its probes with a summary of their data, and it compares the first one with its own. If the
 * shard has changed its replication meanwhile, nothing can be compared, and it lists all keys.
 */
#include "node/cluster/stranded.h"

#include "data/replication_node.h"
#include "membership/tell.h"
#include "node/data/copies.h"

#define HAS_SUMMARY 2u /* This flag of QUIESCED follows ORR_QUIESCE_ASKS_MATE. */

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

/* A member of lww also counts as loading while it accepts no writes, but it has its data. */
static bool
has_more_to_list(const OrrNode *node)
{
    return node->role.forgotten && !node->leaving.has_listed_all &&
           !(node->context.loading && node->era.kind->streams) && !orr_node_may_lose_data(node);
}

/* A restart empties the ledger. The node then lists again, unless nothing was missing. */
static void
list_missing(OrrNode *node, const OrrId *member, const OrrMove *summary, OrrEffects *out)
{
    node->era.kind->list_missing(node, member, summary, out);
    orr_persist_self_forgotten(
        node->persist, true, orr_ledger_count(orr_replication_ledger(node->replication)) == 0);
    (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
}

/* Members that have sent a summary and leave much later list the keys themselves. */
void
orr_stranded_on_facts(OrrNode *node, OrrEffects *out)
{
    if (has_more_to_list(node) && orr_copies_are_gone(node) &&
        (!node->leaving.has_summary ||
         node->now.mono_ns < node->leaving.watches_copies_until)) {
        list_missing(node, NULL, NULL, out);
    }
}

/* The member hears no other news. It must know which of its mates are forgotten, too, before it
 * lists the data that leave with it. */
static void
tell_forgotten(OrrNode *node, const OrrAddress *to, const OrrMember *member, OrrEffects *out)
{
    OrrFact facts[ORR_PULSE_FACTS_MAX];
    size_t count = 0;

    for (const OrrMember *mate = member->shard->mates;
         mate != NULL && count + 1 < G_N_ELEMENTS(facts); mate = mate->next_mate) {
        if (mate != member && mate->state == ORR_MEMBER_FORGOTTEN) {
            facts[count++] = orr_member_fact(mate, node->now.mono_ns);
        }
    }
    facts[count++] = orr_member_fact(member, node->now.mono_ns);
    orr_gossip_send(node->context.gossip, to, facts, count, out);
}

void
orr_stranded_answer(OrrNode *node, const OrrAddress *to, const OrrMember *member,
                    uint64_t capabilities, OrrEffects *out)
{
    const OrrMember *self = orr_node_self(node);
    g_autoptr(GByteArray) body = g_byte_array_new();
    OrrMessage message = {.type = ORR_MESSAGE_QUIESCED, .move.flags = HAS_SUMMARY};

    tell_forgotten(node, to, member, out);
    if ((capabilities & self->capabilities & ORR_CAN_QUIESCE) != 0 &&
        member->shard == self->shard && !node->role.forgotten &&
        node->era.kind->summarize(node, &message.move.epoch, body)) {
        message.move.body = orr_bytes(body->data, body->len);
        orr_sender_send(&node->sender, out, to, &message);
    }
}

/* The sender may have joined since this node last had news. */
bool
orr_stranded_take_summary(OrrNode *node, const OrrMessage *message, OrrEffects *out)
{
    OrrMember *peer;
    bool *is_compared;

    if (message->type != ORR_MESSAGE_QUIESCED || (message->move.flags & HAS_SUMMARY) == 0) {
        return false;
    }
    peer = orr_members_find(node->context.members, &message->sender);
    is_compared = peer != NULL ? &peer->probe.has_sent_summary : &node->leaving.has_summary;
    if (has_more_to_list(node) && !*is_compared) {
        list_missing(node, &message->sender, &message->move, out);
        node->leaving.has_summary = true;
        *is_compared = true;
    }
    return true;
}
