/* meet.c - looks for company: seeds, and addresses that an operator named. */
#include "node/cluster/new_disk.h"
#include "node/internal.h"
#include "slotmap/history.h"

#define LISTEN_ROUNDS 2u

#define AWAITED_SEEDS_MAX 64u /* `seeds_heard` has this many bits. */

void
orr_node_meets_reset(OrrNode *node, OrrEffects *out)
{
    (void)out;
    node->meets.count = 0;
    node->meets.alone_at = 0;
    node->meets.settled = false;
    node->meets.knows_cluster = true; /* After CLUSTER RESET a node looks for no seeds. */
    node->meets.listens = false;
    node->meets.former_cluster = ORR_ID_NONE;
}

void
orr_node_add_meet(OrrNode *node, const OrrAddress *address, bool explicit_wish)
{
    OrrMeet meet = {.address = *address,
                    .since = node->now.mono_ns,
                    .again_at = node->now.mono_ns,
                    .until = ORR_NEVER,
                    .explicit_wish = explicit_wish,
                    .is_seed = !explicit_wish};

    node->meets.all_met_at = ORR_NOT_MET;
    if (explicit_wish) {
        meet.until =
            node->now.mono_ns + MAX(node->config.settings.node_timeout_ns, ORR_NS_PER_S);
    } else {
        node->meets.seeds_heard = 0; /* The list of seeds is new. */
    }
    for (size_t i = 0; i < node->meets.count; i++) {
        if (orr_address_compare(&node->meets.list[i].address, address) == 0) {
            meet.is_seed |= node->meets.list[i].is_seed;
            node->meets.list[i] = meet;
            return;
        }
    }
    node->meets.list = g_renew(OrrMeet, node->meets.list, node->meets.count + 1);
    node->meets.list[node->meets.count++] = meet;
}

OrrMeet *
orr_node_find_meet(OrrNode *node, const OrrAddress *address)
{
    for (size_t i = 0; i < node->meets.count; i++) {
        if (node->meets.list[i].explicit_wish &&
            orr_address_compare(&node->meets.list[i].address, address) == 0) {
            return &node->meets.list[i];
        }
    }
    return NULL;
}

bool
orr_node_is_alone(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    return members->counting == (orr_member_counts(members->self) ? 1 : 0);
}

bool
orr_node_is_seed(const OrrNode *node, const OrrAddress *address)
{
    for (size_t i = 0; i < node->config.seed_count; i++) {
        if (orr_address_compare(&node->config.seeds[i], address) == 0) {
            return true;
        }
    }
    return false;
}

bool
orr_node_has_other_seeds(const OrrNode *node)
{
    for (size_t i = 0; i < node->config.seed_count; i++) {
        if (orr_address_compare(&node->config.seeds[i], &node->config.address) != 0) {
            return true;
        }
    }
    return false;
}

void
orr_node_listen_for_survivors(OrrNode *node)
{
    node->meets.listens = true;
}

bool
orr_node_has_listened(const OrrNode *node)
{
    return node->meets.rounds_listened >= LISTEN_ROUNDS;
}

/* A paused process hears nothing, so a long pause counts as one heartbeat. */
static void
count_round(OrrNode *node)
{
    OrrMeets *meets = &node->meets;

    if (!orr_node_has_listened(node) &&
        node->now.mono_ns - MAX(meets->listened_at, node->context.boot_ns) >=
            orr_heartbeat_ns(&node->context)) {
        meets->listened_at = node->now.mono_ns;
        /* A replica may stand when the wait ends. */
        node->context.members->change += orr_node_awaits_only_survivors(node);
        meets->rounds_listened++;
    }
}

static void
listen_again(OrrNode *node)
{
    if (node->meets.listens) {
        node->meets.rounds_listened = 0;
        node->meets.listened_at = node->now.mono_ns;
    }
}

/* All seeds may have lost their disks. The other members of their cluster still probe them.
 * A node without `cluster` would be foreign to those. One with all slots and no seeds may be a
 * single server, which programs expect to serve at once. */
static bool
awaits_survivors(const OrrNode *node)
{
    return node->meets.listens &&
           (node->config.seed_count > 0 ||
            orr_node_self(node)->shard->slot_count < ORR_SLOT_COUNT) &&
           !orr_id_is_none(&node->config.cluster) && !orr_node_has_listened(node);
}

/* Only a node that takes this address for a member's sends a PING to it. */
void
orr_node_note_foreign_probe(OrrNode *node, const OrrMessage *message, OrrEffects *out)
{
    if (node->meets.listens && !node->context.rebooted && !orr_node_has_listened(node) &&
        orr_id_is_none(&node->config.cluster) && node->config.slot_range_count > 0 &&
        message->type == ORR_MESSAGE_PING && !orr_node_has_foreign_address(node) &&
        (message->pulse.flags & (ORR_PULSE_BLANK | ORR_PULSE_FOUNDING)) == 0) {
        node->meets.former_cluster = message->cluster;
        orr_persist_former_cluster(node->persist, &message->cluster);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
        node->context.members->change++;
        orr_node_warn(
            node, "a cluster has a member at this address: remove `slots`, or set `cluster`",
            out);
    }
}

bool
orr_node_has_foreign_address(const OrrNode *node)
{
    return !orr_id_is_none(&node->meets.former_cluster) &&
           !orr_id_equal(&node->meets.former_cluster, &node->sender.cluster);
}

static bool
lacks_seed_answer(const OrrNode *node)
{
    return !node->meets.knows_cluster && orr_node_has_other_seeds(node);
}

/* A cluster with Raft waits for its seeds when it founds its log. */
bool
orr_node_awaits_seeds(const OrrNode *node)
{
    return node->saved.voters == 0 && node->consensus == NULL && node->role.served_epoch == 0 &&
           (node->config.slot_range_count > 0 || node->config.role == ORR_ROLE_REPLICA) &&
           (lacks_seed_answer(node) || awaits_survivors(node));
}

bool
orr_node_awaits_only_survivors(const OrrNode *node)
{
    return orr_node_awaits_seeds(node) && !lacks_seed_answer(node);
}

static bool
is_ipv4(const OrrAddress *address)
{
    OrrAddress any = orr_address_v4(0, 0, 0, 0, 0, 0);

    return memcmp(address->ip, any.ip, sizeof any.ip - 4) == 0;
}

bool
orr_node_has_member_at(const OrrNode *node, const OrrAddress *address, OrrMemberState state)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count; i++) {
        if (members->list[i]->state == state &&
            orr_address_compare(&members->list[i]->address, address) == 0) {
            return true;
        }
    }
    return false;
}

/* In the first epoch all slots are where the files say, so a failed member hides nothing. */
static bool
is_known_as_gone(const OrrNode *node, const OrrAddress *seed)
{
    return orr_node_has_member_at(node, seed, ORR_MEMBER_FORGOTTEN) ||
           (node->context.current_epoch <= 1 &&
            orr_node_has_member_at(node, seed, ORR_MEMBER_FAILED));
}

/* A host name may have addresses of both IP versions, of which a cluster uses one. */
static const OrrAddress *
find_silent_seed(const OrrNode *node)
{
    for (size_t i = 0; i < MIN(node->config.seed_count, AWAITED_SEEDS_MAX); i++) {
        const OrrAddress *seed = &node->config.seeds[i];

        if ((node->meets.seeds_heard >> i & 1u) == 0 &&
            orr_address_compare(seed, &node->config.address) != 0 &&
            is_ipv4(seed) == is_ipv4(&node->config.address) && !is_known_as_gone(node, seed)) {
            return seed;
        }
    }
    return NULL;
}

/* The seed may have just started, and the survivors may know no other address. */
static void
mark_seed(OrrNode *node, const OrrAddress *address)
{
    for (size_t i = 0; i < MIN(node->config.seed_count, AWAITED_SEEDS_MAX); i++) {
        if ((node->meets.seeds_heard >> i & 1u) == 0 &&
            orr_address_compare(&node->config.seeds[i], address) == 0) {
            node->meets.seeds_heard |= UINT64_C(1) << i;
            listen_again(node);
        }
    }
}

/* A host with several addresses may answer from another one than the seed names. */
static void
mark_asked_seed(OrrNode *node, const OrrPulse *pulse)
{
    for (size_t i = 0; i < node->meets.count; i++) {
        if (node->meets.list[i].probe != 0 && node->meets.list[i].probe == pulse->probe) {
            mark_seed(node, &node->meets.list[i].address);
        }
    }
}

void
orr_node_note_echo(OrrNode *node, const OrrMessage *message)
{
    if (message->type == ORR_MESSAGE_MEET) {
        mark_asked_seed(node, &message->pulse);
    }
}

static void
mark_sender(OrrNode *node, const OrrAddress *from, const OrrMessage *message)
{
    mark_seed(node, from);
    if (message->type == ORR_MESSAGE_PONG) {
        mark_asked_seed(node, &message->pulse);
    }
}

/* An offset of 1 is that of an lww shard without data. */
static bool
has_data(const OrrPulse *pulse)
{
    return pulse->offset > 1 || (pulse->more_flags & ORR_PULSE_HAS_KEYS) != 0;
}

static bool
has_past(const OrrPulse *pulse)
{
    return has_data(pulse) || pulse->current_epoch > 1;
}

bool
orr_node_forms_cluster_with(const OrrNode *node, const OrrPulse *pulse)
{
    return orr_node_awaits_only_survivors(node) && !has_past(pulse);
}

/* A peer with data or a later epoch has a past, and is heard only when this node has all its
 * tables. Nodes that wait take no writes. So a peer with data is of the cluster that has
 * served, and knows which seeds have left it.
 *
 * A map without free slots ends the wait, too, because the files of earlier releases may name a
 * seed that never starts. */
static void
hear_of_cluster(OrrNode *node, const OrrAddress *from, const OrrMessage *message)
{
    const OrrPulse *pulse = &message->pulse;

    if (has_past(pulse) &&
        (pulse->members_digest != orr_members_digest(node->context.members) ||
         !orr_slotmap_had_digest(node->context.slotmap, pulse->slots_digest, 0))) {
        listen_again(node);
        return;
    }
    mark_sender(node, from, message);
    node->meets.listens &= !has_data(pulse);
    node->meets.knows_cluster |= has_data(pulse) || find_silent_seed(node) == NULL ||
                                 orr_slotmap_uncovered(node->context.slotmap) == 0;
    node->context.members->change += !orr_node_awaits_seeds(node);
}

void
orr_node_note_answer(OrrNode *node, const OrrAddress *from, const OrrMessage *message)
{
    node->meets.seed_has_answered =
        node->meets.seed_has_answered || orr_node_is_seed(node, from);
    if (orr_node_awaits_seeds(node)) {
        hear_of_cluster(node, from, message);
    } else if (node->consensus != NULL) {
        mark_sender(node, from, message);
    }
}

bool
orr_node_knows_only_spares(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count && !node->meets.seed_has_answered; i++) {
        const OrrMember *member = members->list[i];

        /* A forgotten member of this shard shows that an operator is replacing it. */
        if (member != members->self &&
            (member->shard == members->self->shard ||
             (orr_member_counts(member) && member->shard->slot_count > 0))) {
            return false;
        }
    }
    return !node->meets.seed_has_answered;
}

void
orr_node_note_founding(OrrNode *node)
{
    OrrTime now_ns = node->now.mono_ns;
    OrrTime founding = 2 * MAX(node->config.settings.node_timeout_ns, ORR_NS_PER_S);
    bool alone = orr_node_is_alone(node);

    if (alone) {
        node->meets.alone_at = now_ns;
    }
    node->context.has_keys = node->keyspace != NULL && orr_keyspace_count(node->keyspace) > 0;
    node->context.founding =
        alone || (orr_id_is_none(&node->config.cluster) && !node->meets.settled &&
                  node->meets.alone_at != 0 && now_ns - node->meets.alone_at < founding);
}

/* A node that is alone asks its seeds more often: they may have started a moment later. */
#define ALONE_HURRY 8

OrrTime
orr_node_next_round(const OrrNode *node)
{
    OrrTime heartbeat = orr_heartbeat_ns(&node->context);
    bool hurry = node->meets.count > 0 && orr_node_is_alone(node);
    OrrTime round_ends = node->meets.listened_at + heartbeat;
    OrrTime next = node->now.mono_ns + (hurry ? heartbeat / ALONE_HURRY : heartbeat);

    return orr_node_awaits_only_survivors(node) && round_ends > node->now.mono_ns
               ? MIN(next, round_ends)
               : next;
}

/* Once in a life, when a node timeout has passed and nobody has answered: a wrong address, a
 * firewall, or nodes that are not started yet. */
static void
tell_of_silent_seeds(OrrNode *node, OrrEffects *out)
{
    OrrTime waited = node->now.mono_ns - node->context.boot_ns;
    GString *text;

    if (node->meets.silence_told || waited < node->config.settings.node_timeout_ns ||
        node->config.seed_count == 0 || node->meets.count == 0 || !orr_node_is_alone(node)) {
        return;
    }
    node->meets.silence_told = true;
    text = g_string_new("no seed has answered yet:");
    for (size_t i = 0; i < node->meets.count && text->len < 100; i++) {
        char ip[ORR_ADDRESS_TEXT_SIZE];

        orr_address_format_ip(&node->meets.list[i].address, ip);
        g_string_append_printf(text, " %s bus port %u", ip,
                               node->meets.list[i].address.bus_port);
    }
    orr_node_trace(node, ORR_TRACE_NOTE, NULL, text->str, out);
    g_string_free(text, TRUE);
}

static void
tell_of_awaited_seed(OrrNode *node, OrrEffects *out)
{
    const OrrAddress *seed = orr_node_awaits_seeds(node) ? find_silent_seed(node) : NULL;
    char ip[ORR_ADDRESS_TEXT_SIZE];
    char text[2 * ORR_TRACE_TEXT_MAX];

    if (seed == NULL || orr_node_is_alone(node) ||
        node->now.mono_ns - node->meets.alone_at < node->config.settings.node_timeout_ns ||
        orr_address_compare(seed, &node->meets.awaited_told) == 0) {
        return;
    }
    node->meets.awaited_told = *seed;
    orr_address_format_ip(seed, ip);
    g_snprintf(text, sizeof text, "waits for the seed %s port %u: start it, or correct `seeds`",
               ip, seed->port);
    orr_node_warn(node, text, out);
}

static void
meet_again(OrrNode *node, OrrEffects *out)
{
    OrrTime now_ns = node->now.mono_ns;
    uint64_t change = node->context.members->change;
    size_t kept = 0;
    bool all_met = true;

    if (node->meets.all_met_at == change) {
        return;
    }
    for (size_t i = 0; i < node->meets.count; i++) {
        OrrMeet meet = node->meets.list[i];
        const OrrMember *known = orr_members_find_address(node->context.members, &meet.address);

        /* The member at an address may have lost its disk, and run with another id now. */
        bool is_met = known != NULL && (meet.explicit_wish ? known->probe.heard > meet.since
                                                           : known->probe.answered != 0);

        if (meet.until <= now_ns || (meet.explicit_wish && is_met)) {
            if (!meet.is_seed) {
                continue;
            }
            meet.explicit_wish = false;
            meet.until = ORR_NEVER;
        }
        if (meet.again_at <= now_ns && !is_met) {
            OrrTime sent_ns = now_ns - 1 - (OrrTime)i; /* No other probe has this number. */

            orr_detector_meet(node->detector, sent_ns, &meet.address, out);
            meet.probe = (uint64_t)sent_ns;
            meet.again_at = orr_node_next_round(node);
        }
        all_met &= is_met;
        node->meets.list[kept++] = meet;
    }
    node->meets.count = kept;
    node->meets.all_met_at = all_met ? change : ORR_NOT_MET;
    if (all_met && node->meets.lacks_seed) {
        node->meets.lacks_seed = false;
        orr_persist_lacks_seed(node->persist, false); /* The next write stores it. */
    }
}

void
orr_node_meets_time(OrrNode *node, OrrEffects *out)
{
    count_round(node);
    meet_again(node, out);
    tell_of_silent_seeds(node, out);
    tell_of_awaited_seed(node, out);
    orr_new_disk_warn(node, out);
}
