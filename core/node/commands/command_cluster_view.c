/* command_cluster_view.c - how a node shows the cluster to clients and operators' tools. */
#include "node/base/coordinator.h"
#include "node/clients/client.h"
#include "node/cluster/new_disk.h"
#include "node/commands/command.h"
#include "node/data/copies.h"
#include "node/raft/kind.h"

/* Clients write to the node that is shown as primary. With lww that is another member while the
 * elected one is out of reach. */
static const OrrId *
shown_primary(const OrrNode *node, const OrrShard *shard)
{
    const OrrMember *contact = shard->slot_count > 0 ? orr_copies_contact(node, shard) : NULL;

    return contact != NULL ? &contact->id : &shard->primary;
}

static bool
is_shown_primary(const OrrNode *node, const OrrMember *member)
{
    return orr_id_equal(shown_primary(node, member->shard), &member->id);
}

static void
add_flags(const OrrNode *node, const OrrMember *member, GString *text)
{
    bool suspected = !orr_member_answers(member);

    if (member == orr_node_self(node)) {
        g_string_append(text, "myself,");
    }
    g_string_append(text, is_shown_primary(node, member) || member->role == ORR_ROLE_WITNESS
                              ? "master"
                              : "slave");
    if (member->state == ORR_MEMBER_FAILED) {
        g_string_append(text, ",fail");
    } else if (suspected) {
        g_string_append(text, ",fail?");
    }
    if (member->no_failover) {
        g_string_append(text, ",nofailover");
    }
}

/* The next neighbours of one owner, whenever each of them was claimed. */
static bool
next_run(const OrrNode *node, uint32_t *cursor, OrrSlotsRecord *run)
{
    const OrrSlotMap *map = node->context.slotmap;
    uint32_t ahead;
    OrrSlotsRecord next;

    if (orr_slotmap_next(map, cursor, ORR_SLOT_COUNT - 1, run) != ORR_OK) {
        return false;
    }
    ahead = *cursor;
    while (orr_slotmap_next(map, &ahead, ORR_SLOT_COUNT - 1, &next) == ORR_OK &&
           next.range.first == run->range.last + 1 && orr_id_equal(&next.shard, &run->shard)) {
        run->range.last = next.range.last;
        *cursor = ahead;
    }
    return true;
}

static int
compare_runs(const void *a, const void *b)
{
    const OrrSlotsRecord *x = a;
    const OrrSlotsRecord *y = b;
    int order = orr_id_compare(&x->shard, &y->shard);

    return order != 0 ? order : (int)x->range.first - (int)y->range.first;
}

/* All runs, those of each shard side by side: the map is read once, however many shards ask. */
static GArray *
runs_by_shard(const OrrNode *node)
{
    GArray *runs = g_array_new(false, false, sizeof(OrrSlotsRecord));
    uint32_t cursor = 0;
    OrrSlotsRecord run;

    while (next_run(node, &cursor, &run)) {
        g_array_append_val(runs, run);
    }
    g_array_sort(runs, compare_runs);
    return runs;
}

/* The shard's next run from `*at` on, or NULL; `*at` is 0 before the first. */
static const OrrSlotsRecord *
next_of_shard(const GArray *runs, const OrrShard *shard, guint *at)
{
    const OrrSlotsRecord *all = (const OrrSlotsRecord *)(const void *)runs->data;
    OrrSlotsRecord wanted = {.shard = shard->id};

    if (*at == 0) {
        guint high = runs->len;

        while (*at < high) {
            guint middle = (*at + high) / 2;

            if (compare_runs(&all[middle], &wanted) < 0) {
                *at = middle + 1;
            } else {
                high = middle;
            }
        }
    }
    return *at < runs->len && orr_id_equal(&all[*at].shard, &shard->id) ? &all[(*at)++] : NULL;
}

static void
add_slots(const GArray *runs, const OrrMember *member, GString *text)
{
    const OrrSlotsRecord *run;
    guint at = 0;

    while ((run = next_of_shard(runs, member->shard, &at)) != NULL) {
        g_string_append_printf(text, run->range.first == run->range.last ? " %u" : " %u-%u",
                               run->range.first, run->range.last);
    }
}

static void
add_open_slots(const OrrNode *node, GString *text)
{
    for (uint32_t slot = 0; slot < ORR_SLOT_COUNT; slot++) {
        OrrSlotView view = orr_slotmap_get(node->context.slotmap, (uint16_t)slot);
        char peer[ORR_ID_HEX_SIZE + 1];
        const OrrShard *shard;

        if (view.state == ORR_SLOT_STABLE) {
            continue;
        }
        shard = orr_members_shard(node->context.members, &view.peer);
        orr_id_format(shard != NULL ? &shard->primary : &view.peer, peer);
        g_string_append_printf(
            text, view.state == ORR_SLOT_MIGRATING ? " [%u->-%s]" : " [%u-<-%s]", slot, peer);
    }
}

static int64_t
wall_of(const OrrNode *node, OrrTime mono_ns)
{
    return mono_ns == 0
               ? 0
               : orr_node_wall_ms(node) - (node->now.mono_ns - mono_ns) / ORR_NS_PER_MS;
}

static void
add_node_line(const OrrCommandContext *context, const GArray *runs, const OrrMember *member,
              GString *text)
{
    const OrrNode *node = orr_command_node(context);
    char id[ORR_ID_HEX_SIZE + 1];
    char ip[ORR_ADDRESS_TEXT_SIZE];
    char primary[ORR_ID_HEX_SIZE + 1] = "-";
    bool is_primary = is_shown_primary(node, member) || member->role == ORR_ROLE_WITNESS;
    bool linked = member == orr_node_self(node) || orr_member_answers(member);
    OrrTime asked = member->probe.awaiting;

    orr_id_format(&member->id, id);
    if (!is_primary && !orr_id_is_none(shown_primary(node, member->shard))) {
        orr_id_format(shown_primary(node, member->shard), primary);
    }
    g_string_append_printf(
        text, "%s %s:%u@%u%s%s ", id, orr_endpoint_ip(node, context->client, member, ip),
        orr_endpoint_port(node, context->client, member), member->address.bus_port,
        member->hostname == NULL ? "" : ",", member->hostname == NULL ? "" : member->hostname);
    add_flags(node, member, text);
    g_string_append_printf(
        text, " %s %" G_GINT64_FORMAT " %" G_GINT64_FORMAT " %" G_GUINT64_FORMAT " %s", primary,
        wall_of(node, asked), wall_of(node, member->probe.answered),
        orr_epoch_for_redis(member->shard->epoch),
        linked && member->state == ORR_MEMBER_ALIVE ? "connected" : "disconnected");
    if (is_shown_primary(node, member)) {
        add_slots(runs, member, text);
    }
    if (member == orr_node_self(node)) {
        add_open_slots(node, text);
    }
    g_string_append_c(text, '\n');
}

static void
reply_text(OrrReply *reply, const GString *text)
{
    orr_reply_verbatim(reply, "txt", orr_bytes(text->str, text->len));
}

void
orr_reply_cluster_nodes(const OrrCommandContext *context)
{
    g_autoptr(GString) text = g_string_new(NULL);
    g_autoptr(GArray) runs = runs_by_shard(orr_command_node(context));
    const OrrMembers *members = orr_command_node(context)->context.members;

    for (size_t i = 0; i < members->count; i++) {
        if (orr_member_counts(members->list[i])) {
            add_node_line(context, runs, members->list[i], text);
        }
    }
    reply_text(context->reply, text);
}

void
orr_reply_cluster_replicas(const OrrCommandContext *context, const OrrMember *primary)
{
    g_autoptr(GArray) runs = runs_by_shard(orr_command_node(context));
    OrrReply *reply = context->reply;
    size_t at = orr_reply_size(reply);
    size_t count = 0;

    if (!is_shown_primary(orr_command_node(context), primary)) {
        orr_reply_error(reply, "ERR The specified node is not a master");
        return;
    }
    for (const OrrMember *mate = primary->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != primary && orr_member_counts(mate)) {
            g_autoptr(GString) text = g_string_new(NULL);

            add_node_line(context, runs, mate, text);
            g_string_truncate(text, text->len - 1);
            orr_reply_bulk(reply, orr_bytes(text->str, text->len));
            count++;
        }
    }
    orr_reply_insert_array(reply, at, count);
}

/* CLUSTER SLOTS */

static void
reply_host(const OrrCommandContext *context, const OrrMember *member)
{
    char ip[ORR_ADDRESS_TEXT_SIZE];
    const char *host =
        orr_endpoint_host(orr_command_node(context), context->client, member, ip);

    if (host == NULL) {
        orr_reply_null(context->reply);
    } else {
        orr_reply_bulk_string(context->reply, host);
    }
}

static bool
has_zone(const OrrMember *member)
{
    return member->contact != NULL && member->contact->zone[0] != '\0';
}

static void
reply_zone(OrrReply *reply, const OrrMember *member)
{
    if (has_zone(member)) {
        orr_reply_bulk_string(reply, "availability-zone");
        orr_reply_bulk_string(reply, member->contact->zone);
    }
}

/* Last comes what else is known of where it is. */
static void
reply_slot_node(const OrrCommandContext *context, const OrrMember *member)
{
    const OrrNode *node = orr_command_node(context);
    OrrEndpoint preferred = node->config.settings.preferred_endpoint;
    bool names_ip = preferred != ORR_ENDPOINT_IP;
    bool names_host = preferred != ORR_ENDPOINT_HOSTNAME && member->hostname != NULL;
    OrrReply *reply = context->reply;
    char id[ORR_ID_HEX_SIZE + 1];
    char ip[ORR_ADDRESS_TEXT_SIZE];

    orr_id_format(&member->id, id);
    orr_reply_array(reply, 4);
    reply_host(context, member);
    orr_reply_integer(reply, orr_endpoint_port(node, context->client, member));
    orr_reply_bulk_string(reply, id);
    orr_reply_map(reply, (size_t)names_ip + names_host + has_zone(member));
    if (names_ip) {
        orr_reply_bulk_string(reply, "ip");
        orr_reply_bulk_string(reply, orr_endpoint_ip(node, context->client, member, ip));
    }
    if (names_host) {
        orr_reply_bulk_string(reply, "hostname");
        orr_reply_bulk_string(reply, member->hostname);
    }
    reply_zone(reply, member);
}

static bool
serves_readers(const OrrMember *member, const OrrMember *primary)
{
    return member != primary && member->state == ORR_MEMBER_ALIVE &&
           member->role != ORR_ROLE_WITNESS;
}

static void
reply_slot_range(const OrrCommandContext *context, const OrrSlotRange *range,
                 const OrrMember *primary)
{
    const OrrMember *mates = primary->shard->mates;
    OrrReply *reply = context->reply;
    size_t replicas = 0;

    for (const OrrMember *mate = mates; mate != NULL; mate = mate->next_mate) {
        replicas += serves_readers(mate, primary);
    }
    orr_reply_array(reply, 3 + replicas);
    orr_reply_integer(reply, range->first);
    orr_reply_integer(reply, range->last);
    reply_slot_node(context, primary);
    for (const OrrMember *mate = mates; mate != NULL; mate = mate->next_mate) {
        if (serves_readers(mate, primary)) {
            reply_slot_node(context, mate);
        }
    }
}

void
orr_reply_cluster_slots(const OrrCommandContext *context)
{
    const OrrNode *node = orr_command_node(context);
    OrrReply *reply = context->reply;
    uint32_t cursor = 0;
    OrrSlotsRecord run;
    size_t at = orr_reply_size(reply);
    size_t count = 0;

    while (next_run(node, &cursor, &run)) {
        OrrShard *shard = orr_members_shard(node->context.members, &run.shard);
        const OrrMember *primary = orr_copies_contact(node, shard);

        if (primary != NULL) {
            reply_slot_range(context, &run.range, primary);
            count++;
        }
    }
    orr_reply_insert_array(reply, at, count);
}

/* CLUSTER SHARDS */

static void
reply_shard_node(const OrrCommandContext *context, const OrrMember *member)
{
    const OrrNode *node = orr_command_node(context);
    OrrReply *reply = context->reply;
    bool plain = member->tls_port != member->address.port;
    char id[ORR_ID_HEX_SIZE + 1];
    char ip[ORR_ADDRESS_TEXT_SIZE];
    bool self = member == orr_node_self(node);
    uint32_t port = member->contact == NULL ? 0 : member->contact->port;
    uint32_t tls_port = member->contact == NULL ? 0 : member->contact->tls_port;

    orr_id_format(&member->id, id);
    orr_reply_map(reply, 6u + plain + (member->tls_port != 0) + (member->hostname != NULL) +
                             has_zone(member));
    orr_reply_bulk_string(reply, "id");
    orr_reply_bulk_string(reply, id);
    if (plain) {
        orr_reply_bulk_string(reply, "port");
        orr_reply_integer(reply, port != 0 ? port : member->address.port);
    }
    if (member->tls_port != 0) {
        orr_reply_bulk_string(reply, "tls-port");
        orr_reply_integer(reply, tls_port != 0 ? tls_port : member->tls_port);
    }
    orr_reply_bulk_string(reply, "ip");
    orr_reply_bulk_string(reply, orr_endpoint_ip(node, context->client, member, ip));
    orr_reply_bulk_string(reply, "endpoint");
    reply_host(context, member);
    if (member->hostname != NULL) {
        orr_reply_bulk_string(reply, "hostname");
        orr_reply_bulk_string(reply, member->hostname);
    }
    orr_reply_bulk_string(reply, "role");
    orr_reply_bulk_string(reply, is_shown_primary(node, member) ? "master" : "replica");
    orr_reply_bulk_string(reply, "replication-offset");
    orr_reply_integer(reply, (int64_t)(self ? node->context.offset : member->offset));
    orr_reply_bulk_string(reply, "health");
    orr_reply_bulk_string(reply, member->state == ORR_MEMBER_FAILED ? "fail"
                                 : self && node->context.loading    ? "loading"
                                                                    : "online");
    reply_zone(reply, member);
}

static void
reply_shard_slots(const GArray *runs, OrrReply *reply, const OrrShard *shard)
{
    const OrrSlotsRecord *run;
    guint next = 0;
    size_t at = orr_reply_size(reply);
    size_t count = 0;

    while ((run = next_of_shard(runs, shard, &next)) != NULL) {
        orr_reply_integer(reply, run->range.first);
        orr_reply_integer(reply, run->range.last);
        count += 2;
    }
    orr_reply_insert_array(reply, at, count);
}

void
orr_reply_cluster_shards(const OrrCommandContext *context)
{
    const OrrNode *node = orr_command_node(context);
    g_autoptr(GArray) runs = runs_by_shard(node);
    OrrReply *reply = context->reply;
    const OrrMembers *members = node->context.members;
    size_t at = orr_reply_size(reply);
    size_t shards = 0;

    for (size_t i = 0; i < members->shard_count; i++) {
        const OrrShard *shard = members->shards[i];
        size_t nodes_at;
        size_t nodes = 0;
        char id[ORR_ID_HEX_SIZE + 1];

        if (shard->epoch == 0) {
            continue;
        }
        orr_reply_map(reply, 3);
        orr_reply_bulk_string(reply, "slots");
        reply_shard_slots(runs, reply, shard);
        orr_reply_bulk_string(reply, "nodes");
        nodes_at = orr_reply_size(reply);
        for (const OrrMember *mate = shard->mates; mate != NULL; mate = mate->next_mate) {
            if (orr_member_counts(mate)) {
                reply_shard_node(context, mate);
                nodes++;
            }
        }
        orr_reply_insert_array(reply, nodes_at, nodes);
        orr_id_format(&shard->id, id);
        orr_reply_bulk_string(reply, "id");
        orr_reply_bulk_string(reply, id);
        shards++;
    }
    orr_reply_insert_array(reply, at, shards);
}

/* `of_owners`: only primaries with slots count, which are the nodes that vote in Valkey. */
static void
add_failures(const OrrMembers *members, const char *name, bool of_owners, GString *text)
{
    unsigned suspected = 0;
    unsigned failed = 0;

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (!of_owners || (orr_member_is_primary(member) && member->shard->slot_count > 0)) {
            suspected += member->state == ORR_MEMBER_ALIVE && !orr_member_answers(member);
            failed += member->state == ORR_MEMBER_FAILED;
        }
    }
    g_string_append_printf(text, "cluster_%s_pfail:%u\r\ncluster_%s_fail:%u\r\n", name,
                           suspected, name, failed);
}

void
orr_reply_cluster_info(OrrNode *node, OrrReply *reply)
{
    g_autoptr(GString) text = g_string_new(NULL);
    const OrrMembers *members = node->context.members;
    uint32_t size = 0;
    uint32_t known = 0;
    uint32_t unassigned = orr_slotmap_uncovered(node->context.slotmap);
    bool fenced;

    for (size_t i = 0; i < members->shard_count; i++) {
        size += members->shards[i]->slot_count > 0;
    }
    for (size_t i = 0; i < members->count; i++) {
        known += orr_member_counts(members->list[i]);
    }
    /* an owner that is fenced refuses its slots: whoever waits for "ok" waits for that, too */
    fenced = orr_node_is_primary(node) && orr_node_self(node)->shard->slot_count > 0 &&
             !orr_node_may_write(node);
    fenced |= orr_new_disk_awaited(node) != NULL; /* The cluster still lacks this vote. */
    fenced |= orr_restored_is_waiting(node);
    fenced |= node->consensus != NULL && node->consensus->saved.needs_log &&
              node->consensus->phase != ORR_PHASE_LOG;
    g_string_append_printf(text, "cluster_enabled:1\r\ncluster_state:%s\r\n",
                           (node->slots.cluster_ok && !fenced) ||
                                   (node->era.writes == ORR_WRITES_ALWAYS && unassigned == 0)
                               ? "ok"
                               : "fail");
    g_string_append_printf(text, "cluster_slots_assigned:%u\r\n", ORR_SLOT_COUNT - unassigned);
    g_string_append_printf(text, "cluster_slots_ok:%u\r\ncluster_slots_pfail:0\r\n",
                           ORR_SLOT_COUNT - node->slots.uncovered);
    g_string_append_printf(text, "cluster_slots_fail:%u\r\n",
                           node->slots.uncovered - unassigned);
    add_failures(members, "nodes", false, text);
    add_failures(members, "voting_nodes", true, text);
    g_string_append_printf(text, "cluster_known_nodes:%u\r\ncluster_size:%u\r\n", known, size);
    g_string_append_printf(text,
                           "cluster_current_epoch:%" G_GUINT64_FORMAT
                           "\r\ncluster_my_epoch:%" G_GUINT64_FORMAT "\r\n",
                           orr_epoch_for_redis(node->context.current_epoch),
                           orr_epoch_for_redis(orr_node_self(node)->shard->epoch));
    g_string_append_printf(text, "cluster_stats_messages_sent:%" G_GUINT64_FORMAT "\r\n",
                           node->sender.sequence);
    g_string_append_printf(text, "cluster_stats_messages_received:%" G_GUINT64_FORMAT "\r\n",
                           node->frames.received);
    g_string_append(text, "total_cluster_links_buffer_limit_exceeded:0\r\n");
    if (node->coordinator->describe != NULL) {
        node->coordinator->describe(node, text);
    }
    reply_text(reply, text);
}
