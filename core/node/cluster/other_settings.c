#include "node/cluster/other_settings.h"

#include "membership/members.h"
#include "membership/tell.h"
#include "node/data/copies.h"
#include "slotmap/history.h"

/* The first probe after a start lacks the settings, so only the second answer confirms them. */
#define CONFIRMING_ANSWERS 2u

/* These bits are stored in STATE. */
enum {
    PRIMARIES_VOTE = 1u << 0,
    ALL_VOTE = 1u << 1,
    HAS_OTHER_VOTERS = 1u << 2, /* A member of the own shard differs. */
    HAS_UNLIKE_MEMBER = 1u << 3,
    HAS_NEW_MAX_VOTERS = 1u << 4,
    HAS_OLD_MEMBER = 1u << 5,
    IS_KNOWN_AS_CACHE = 1u << 6,
    HAS_MIXED_VOTERS = 1u << 7, /* A member of any shard differs. */
    HAS_CACHE_DATA = 1u << 8,
    HAS_MATE_WITH_DATA = 1u << 9, /* A member of the own shard is no cache. */
    /* The other bits count the boots. An earlier release keeps all bits, and does not count. */
    ONE_BOOT = 1u << 10,
    BOOTS = 63 * ONE_BOOT,
};

static unsigned
own_voters(const OrrNode *node)
{
    return node->config.settings.voters == ORR_VOTERS_ALL ? ALL_VOTE : PRIMARIES_VOTE;
}

static void
set_bits(OrrNode *node, unsigned mask, unsigned bits)
{
    node->saved.settings = (uint16_t)((node->saved.settings & ~mask) | bits);
    orr_persist_settings(node->persist, node->saved.settings);
}

static bool
is_other_with_data(const OrrNode *node, const OrrMember *member)
{
    return member != orr_node_self(node) && member->role != ORR_ROLE_WITNESS &&
           orr_member_counts(member);
}

/* Releases 0.1.0 and 0.2.0 announce no `hash-slot-by`. */
static bool
tells_settings(const OrrMember *member)
{
    return (member->capabilities & (ORR_CAN_HASH_BY_KEY | ORR_CAN_HASH_BY_FIELD)) != 0;
}

/* Earlier releases stored only the number of voters. */
static bool
had_fewer_voters(const OrrNode *node, const OrrSavedState *saved)
{
    return saved->settings == 0 && own_voters(node) == ALL_VOTE && saved->voters > 0 &&
           saved->voters < node->context.members->counting;
}

bool
orr_node_has_new_max_voters(const OrrNode *node, const OrrSavedState *saved)
{
    return saved->max_seats != 0 &&
           orr_members_seats_differ(node->context.members, saved->max_seats, saved->voters);
}

void
orr_node_restore_settings(OrrNode *node, const OrrSavedState *saved)
{
    OrrMembers *members = node->context.members;
    bool has_log = saved->consensus.size > 0; /* The log names the voters. */
    bool is_doubtful;

    node->saved.settings = saved->settings;
    if ((saved->settings & BOOTS) != (saved->boots * ONE_BOOT & BOOTS)) {
        set_bits(node, HAS_CACHE_DATA, 0);
    }
    set_bits(node, BOOTS, (unsigned)(node->boot.count * ONE_BOOT & BOOTS));
    if (saved->settings == 0 || has_log) {
        orr_node_end_voters_change(node);
    } else {
        set_bits(node, HAS_NEW_MAX_VOTERS,
                 orr_node_has_new_max_voters(node, saved) ? HAS_NEW_MAX_VOTERS : 0);
    }
    node->context.has_new_voters = orr_node_is_changing_voters(node);
    if (node->context.has_new_voters) {
        members->voters_once = 2 * MAX((uint32_t)members->count, saved->voters);
    }
    is_doubtful =
        !has_log && ((saved->settings & HAS_OTHER_VOTERS) != 0 ||
                     orr_node_is_changing_voters(node) || had_fewer_voters(node, saved));
    for (OrrMember *mate = members->self->shard->mates; mate != NULL; mate = mate->next_mate) {
        mate->probe.has_other_voters = is_doubtful && is_other_with_data(node, mate);
        mate->probe.keeps_data = (saved->settings & HAS_MATE_WITH_DATA) != 0 &&
                                 orr_node_may_lose_data(node) && is_other_with_data(node, mate);
    }
    /* That mate may be one whose ban a majority has yet to store. */
    node->saved.ended_bans.kept_data =
        !has_log && (saved->settings & HAS_MATE_WITH_DATA) != 0 &&
        node->config.settings.coordination != ORR_COORDINATION_LOWEST_ID;
    set_bits(node, HAS_OTHER_VOTERS,
             (is_doubtful ? HAS_OTHER_VOTERS : 0) |
                 (is_doubtful || !orr_node_may_lose_data(node) ? HAS_UNLIKE_MEMBER : 0));
    node->context.has_mixed_voters = !has_log && (saved->settings & HAS_MIXED_VOTERS) != 0;
    if ((saved->settings == 0 && saved->voters > 0) || !node->config.settings.bus_extensions) {
        set_bits(node, HAS_OLD_MEMBER, HAS_OLD_MEMBER);
    }
    if (orr_node_may_lose_data(node)) {
        /* A replica may have lasting data of its primary. */
        bool keeps_kind =
            !orr_node_is_primary(node) && (saved->settings & HAS_MATE_WITH_DATA) != 0;
        unsigned bits = IS_KNOWN_AS_CACHE | (keeps_kind ? 0 : HAS_CACHE_DATA);

        set_bits(node, bits, bits);
    }
}

bool
orr_node_has_old_member(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; (node->saved.settings & HAS_OLD_MEMBER) != 0 && i < members->count;
         i++) {
        const OrrMember *member = members->list[i];

        if (!tells_settings(member) && is_other_with_data(node, member)) {
            return true;
        }
    }
    return false;
}

static void
note_release(OrrNode *node, const OrrMember *peer, OrrEffects *out)
{
    bool is_old = !tells_settings(peer) && is_other_with_data(node, peer);
    unsigned bit = is_old || orr_node_has_old_member(node) ? HAS_OLD_MEMBER : 0;

    if (bit != (node->saved.settings & HAS_OLD_MEMBER) &&
        node->config.settings.bus_extensions) {
        set_bits(node, HAS_OLD_MEMBER, bit);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
}

/* A member that has been silent since this node's start counts as unlike if some member was so
 * before that start, or if others report a difference. */
static bool
has_unlike_member(const OrrNode *node, bool needs_slots, bool is_rumoured)
{
    const OrrMembers *members = node->context.members;
    bool was_unlike = is_rumoured || (node->saved.settings & HAS_UNLIKE_MEMBER) != 0;

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];
        bool differs = member->probe.keeps_data || member->probe.has_other_voters;
        bool is_assumed = was_unlike && (!needs_slots || member->shard->slot_count > 0);

        if ((member->probe.has_told_settings ? differs : is_assumed) &&
            is_other_with_data(node, member)) {
            return true;
        }
    }
    return false;
}

/* `if_silent` stands for the members that have not spoken since this node's start. */
static bool
has_member_with_other_voters(const OrrNode *node, bool if_silent)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count && !members->voters_named; i++) {
        const OrrProbe *probe = &members->list[i]->probe;

        if ((probe->has_told_settings ? probe->has_other_voters : if_silent) &&
            is_other_with_data(node, members->list[i])) {
            return true;
        }
    }
    return false;
}

/* A newcomer may never have heard the member that differs. */
static bool
hears_of_mixed_voters(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];

        if (member->probe.has_mixed_voters && orr_member_counts(member) &&
            orr_member_answers(member)) {
            return true;
        }
    }
    return false;
}

bool
orr_node_has_mixed_voters(const OrrNode *node)
{
    return has_member_with_other_voters(node, (node->saved.settings & HAS_MIXED_VOTERS) != 0 ||
                                                  hears_of_mixed_voters(node));
}

static void
store_differences(OrrNode *node, OrrEffects *out)
{
    unsigned mask =
        HAS_OTHER_VOTERS | HAS_UNLIKE_MEMBER | HAS_MIXED_VOTERS | HAS_MATE_WITH_DATA;
    bool has_unlike = !orr_node_may_lose_data(node) || has_unlike_member(node, false, false);
    unsigned bits = has_unlike ? HAS_UNLIKE_MEMBER : 0;

    node->context.has_mixed_voters =
        node->context.has_mixed_voters &&
        has_member_with_other_voters(node, (node->saved.settings & HAS_MIXED_VOTERS) != 0);
    bits |= node->context.has_mixed_voters ? HAS_MIXED_VOTERS : 0;
    for (const OrrMember *mate = orr_node_self(node)->shard->mates; mate != NULL;
         mate = mate->next_mate) {
        if (mate->probe.has_other_voters && is_other_with_data(node, mate)) {
            bits |= HAS_OTHER_VOTERS;
        }
    }
    bits |=
        orr_node_may_lose_data(node) && !orr_mates_are_caches(node) ? HAS_MATE_WITH_DATA : 0;
    if (orr_node_misses_members(node)) { /* A missing member may be the one that differs. */
        bits |= node->saved.settings & mask;
        node->context.has_mixed_voters = (bits & HAS_MIXED_VOTERS) != 0;
    }
    if (bits != (node->saved.settings & mask)) {
        set_bits(node, mask, bits);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
}

static void
log_differences(OrrNode *node, const OrrMember *peer, bool has_other_voters, bool keeps_data,
                OrrEffects *out)
{
    if (has_other_voters && !(peer->probe.has_other_voters && peer->probe.has_told_settings)) {
        orr_node_trace(node, ORR_TRACE_NOTE, &peer->id,
                       "has another `voters`: no replica replaces a primary that differs", out);
    }
    if (keeps_data && !peer->probe.keeps_data && orr_node_may_lose_data(node)) {
        orr_node_trace(node, ORR_TRACE_NOTE, &peer->id,
                       "is no cache: the slots of dead nodes are not taken over", out);
    }
}

/* lww/announce.c waits for these answers. A member of 0.1.0 cannot be told, so any answer
 * counts. */
static void
note_lww(OrrNode *node, OrrMember *peer, const OrrMessage *message, OrrEffects *out)
{
    const OrrPulse *pulse = &message->pulse;

    if ((pulse->more_flags & ORR_PULSE_MERGES) != 0 &&
        peer->shard != orr_node_self(node)->shard && orr_member_counts(peer)) {
        orr_node_save_lww_member(node, true, out);
    }
    if (node->era.announces_lww && message->type == ORR_MESSAGE_PONG &&
        pulse->probe <= (uint64_t)peer->probe.sent &&
        (pulse->probe == (uint64_t)peer->probe.announced.sent ||
         !orr_member_announced(peer, ORR_CAN_READ_FIELDS))) {
        peer->probe.announced.answered = (OrrTime)pulse->probe;
        if (orr_slotmap_had_digest(node->context.slotmap, pulse->slots_digest,
                                   node->era.announced_change)) {
            peer->probe.announced.confirmed = peer->probe.announced.answered;
        }
    }
}

/* A member sends the complement of its digest while it has not stored its map. */
static bool
has_same_slots(const OrrNode *node, const OrrPulse *pulse)
{
    uint64_t digest = orr_slotmap_digest(node->context.slotmap);

    return pulse->slots_digest == digest || pulse->slots_digest == ~digest;
}

void
orr_node_compare_settings(OrrNode *node, OrrMember *peer, const OrrMessage *message,
                          OrrEffects *out)
{
    const OrrPulse *pulse = &message->pulse;
    OrrProbe *probe = &peer->probe;
    bool tells = tells_settings(peer);
    bool all_vote = (pulse->more_flags & ORR_PULSE_ALL_VOTE) != 0;
    bool keeps_data = tells && (pulse->more_flags & (ORR_PULSE_IS_CACHE | ORR_PULSE_MERGES)) !=
                                   ORR_PULSE_IS_CACHE;
    uint32_t max_seats = pulse->max_seats != 0 ? pulse->max_seats : ORR_SEATS_IMPLIED;
    bool differs =
        all_vote != (own_voters(node) == ALL_VOTE) ||
        (pulse->log.id == 0 && orr_members_seats_differ(node->context.members, max_seats, 0));
    bool has_other_voters = !node->context.members->voters_named &&
                            (tells ? differs || pulse->voters_state == ORR_VOTERS_ON_TRIAL
                                   : probe->has_other_voters);

    note_lww(node, peer, message, out);
    note_release(node, peer, out);
    if (tells && pulse->voters_state == ORR_VOTERS_UNKNOWN) {
        return; /* The pulse lacks its optional fields. */
    }
    /* The member may have taken this node's slots under the previous rule of `voters`. */
    if (message->type == ORR_MESSAGE_PONG && probe->settings_answers < CONFIRMING_ANSWERS &&
        (probe->settings_answers == 0 || !orr_node_is_changing_voters(node) ||
         has_same_slots(node, pulse))) {
        probe->settings_answers++;
    }
    probe->has_mixed_voters = pulse->has_mixed_voters != 0;
    node->context.has_mixed_voters |= has_other_voters;
    /* A FORGET may end a difference, too. */
    if (probe->has_told_settings && probe->has_other_voters == has_other_voters &&
        probe->keeps_data == keeps_data && !node->context.has_mixed_voters &&
        !((node->saved.settings & HAS_MATE_WITH_DATA) != 0 && orr_mates_are_caches(node))) {
        return;
    }
    log_differences(node, peer, has_other_voters && (differs || !tells), keeps_data, out);
    probe->has_told_settings = true;
    probe->has_other_voters = has_other_voters;
    probe->keeps_data = keeps_data;
    store_differences(node, out);
}

bool
orr_node_has_unlike_member(const OrrNode *node)
{
    /* Without the extensions of the bus, a node learns no settings of others. */
    return !node->config.settings.bus_extensions || orr_node_misses_members(node) ||
           has_unlike_member(node, true, hears_of_mixed_voters(node));
}

static bool
is_leaving_cache(const OrrNode *node)
{
    return (node->saved.settings & IS_KNOWN_AS_CACHE) != 0 && !orr_node_may_lose_data(node);
}

bool
orr_node_has_cache_data(const OrrNode *node)
{
    /* The moves of a cache wait for a running replica that is none. */
    return orr_node_may_lose_data(node) || ((node->saved.settings & HAS_CACHE_DATA) != 0 &&
                                            orr_id_is_none(&node->saved.followed));
}

/* A replica has the kind of data of the primary that it follows. A former cache serves only
 * after its replicas have heard of its setting. A primary that tells none counts as no cache.
 */
static bool
holds_cache_data(const OrrNode *node)
{
    const OrrMember *primary =
        orr_members_primary_of(node->context.members, orr_node_self(node)->shard);
    bool so_far = (node->saved.settings & HAS_CACHE_DATA) != 0;
    OrrReplicationView view;

    if (orr_node_is_primary(node)) {
        return orr_node_may_lose_data(node) ||
               (so_far && !(orr_node_leads(node) && orr_node_unaware_heir(node) == NULL));
    }
    if (primary == NULL || primary->pulse_at == 0) {
        return so_far;
    }
    if (!tells_settings(primary) || !node->config.settings.bus_extensions) {
        return orr_node_may_lose_data(node);
    }
    if (!primary->probe.has_told_settings || so_far != primary->probe.keeps_data) {
        return so_far;
    }
    node->era.kind->view(node, &view);
    return view.link_up || node->era.kind->merges ? !so_far : so_far;
}

static void
note_following(OrrNode *node)
{
    const OrrShard *shard = orr_node_self(node)->shard;
    OrrReplicationView view;

    if (orr_node_is_primary(node) || !node->era.kind->streams ||
        orr_id_equal(&shard->primary, &node->saved.followed)) {
        return;
    }
    node->era.kind->view(node, &view);
    bool is_in_sync =
        view.link_up && view.in_sync_ns >= 0 && node->context.data_epoch >= shard->since;

    node->saved.followed = is_in_sync ? shard->primary : ORR_ID_NONE;
}

OrrMember *
orr_node_unaware_heir(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; is_leaving_cache(node) && i < members->count; i++) {
        OrrMember *member = members->list[i];

        if (is_other_with_data(node, member) && member->state != ORR_MEMBER_FAILED &&
            member->probe.settings_answers < CONFIRMING_ANSWERS) {
            return member;
        }
    }
    return NULL;
}

void
orr_node_store_kind_of_data(OrrNode *node, OrrEffects *out)
{
    if (node->life != ORR_LIFE_UP) {
        return;
    }
    note_following(node);
    unsigned kind = holds_cache_data(node) ? HAS_CACHE_DATA : 0;

    if (kind != (node->saved.settings & HAS_CACHE_DATA)) {
        set_bits(node, HAS_CACHE_DATA, kind);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
}

void
orr_node_tell_heirs(OrrNode *node, OrrEffects *out)
{
    OrrMember *heir = orr_node_unaware_heir(node);

    if (node->life != ORR_LIFE_UP || !is_leaving_cache(node)) {
        return;
    }
    if (heir == NULL) {
        set_bits(node, IS_KNOWN_AS_CACHE, 0); /* The next write stores it. */
    } else if (heir->probe.awaiting == 0) {
        orr_detector_probe(node->detector, node->now.mono_ns, heir, out);
    }
}

bool
orr_node_is_changing_voters(const OrrNode *node)
{
    return (node->saved.settings & (own_voters(node) | HAS_NEW_MAX_VOTERS)) != own_voters(node);
}

const OrrMember *
orr_node_unaware_successor(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count; i++) {
        const OrrMember *member = members->list[i];
        bool knows_later_epoch =
            member->shard == members->self->shard && member->shard_epoch > member->shard->epoch;

        if (is_other_with_data(node, member) &&
            (member->probe.settings_answers < CONFIRMING_ANSWERS || knows_later_epoch)) {
            return member;
        }
    }
    return NULL;
}

void
orr_node_end_voters_change(OrrNode *node)
{
    set_bits(node, PRIMARIES_VOTE | ALL_VOTE | HAS_NEW_MAX_VOTERS, own_voters(node));
}
