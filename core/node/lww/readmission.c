/* readmission.c - a member of lww is forgotten, and then admitted again.
 *
 * Its shard has not waited for it meanwhile. The shard may have changed to async, so the member
 * first asks its mates for their era. Slots may also have moved in, and deletes may have been
 * dropped, so the member fetches the data as a new one does.
 *
 * A member that restarts during CLUSTER REPLICATE asks its mates, too. They may have heard that
 * it has left, although its disk has the old shard.
 */
#include "node/base/notes.h"
#include "node/base/proposals.h"
#include "node/lww/inside.h"

/* The tokens that the mates have told so far may lack the keys of a move. */
static void
ask_for_sources(OrrNode *node)
{
    OrrLwwInside *self = node->lww.inside;

    g_byte_array_set_size(self->needed, 0);
    self->source_at = node->now.mono_ns;
    for (guint i = 0; i < self->mates->len; i++) {
        OrrLwwMate *mate = &g_array_index(self->mates, OrrLwwMate, i);

        mate->era = mate->incarnation = mate->told_incarnation = 0;
    }
}

static bool
has_known_map(const OrrMembers *members, const OrrMember *member, const void *context)
{
    const OrrLwwInside *self = context;

    return member == members->self ||
           (member != NULL && member->probe.known_map_at >= self->challenged_at);
}

/* Only a primary begins an era, so two members that were forgotten cannot vouch for each other.
 * This member's list of mates, their roles and its slots may be as old as its FORGET. A status
 * without the challenge may have waited in the network since then. */
static bool
knows_era(const OrrNode *node)
{
    const OrrLwwInside *self = node->lww.inside;
    const OrrMembers *members = node->context.members;
    const OrrId *primary = &members->self->shard->primary;
    bool has_heard_all = true;
    bool has_heard_primary = orr_node_leads(node);

    for (guint i = 0; i < self->mates->len; i++) {
        const OrrLwwMate *mate = &g_array_index(self->mates, OrrLwwMate, i);
        bool has_answered = mate->echo == self->challenge;

        has_heard_all &= has_answered;
        has_heard_primary |= has_answered && orr_id_equal(&mate->id, primary) &&
                             (mate->flags & ORR_ERA_PRIMARY) != 0 &&
                             has_known_map(members, orr_members_find(members, primary), self);
    }
    has_heard_all &= orr_members_agree(members, has_known_map, self);
    return (has_heard_all || has_heard_primary) && self->heard.number <= self->era.number;
}

/* The token in `needed` may be from a status that has waited in the network. */
static void
need_fresh_tokens(OrrNode *node)
{
    OrrLwwInside *self = node->lww.inside;

    for (guint i = 0; i < self->mates->len; i++) {
        const OrrLwwMate *mate = &g_array_index(self->mates, OrrLwwMate, i);

        if (mate->echo == self->challenge && (mate->flags & ORR_ERA_FILLING) == 0) {
            orr_array_assign(self->needed, orr_lww_token_join(node->lww.machine,
                                                              orr_array_bytes(self->needed),
                                                              orr_array_bytes(mate->token)));
        }
    }
}

static void
ask_for_era(OrrNode *node)
{
    OrrLwwInside *self = node->lww.inside;

    if (!self->doubts_era || self->was_forgotten || node->now.mono_ns < self->stopped_until ||
        orr_map_is_undecided(node, ORR_MAP_REPLICATE) || orr_lww_awaits_log(node)) {
        self->challenge = 0;
        return;
    }
    if (self->challenge == 0) {
        self->challenge = orr_rng_next(&node->context.rng) | 1;
        self->challenged_at = node->now.mono_ns;
        orr_era_tell_again(node);
    }
    if (knows_era(node)) {
        need_fresh_tokens(node);
        self->doubts_era = false;
        self->challenge = 0;
        orr_era_log(node);
    }
}

bool
orr_era_follow_membership(OrrNode *node, OrrEffects *out)
{
    OrrLwwInside *self = node->lww.inside;
    bool was_excluded = node->role.was_excluded;
    bool must_fill;
    bool must_ask;
    bool has_changed;

    node->role.was_excluded = false;
    if (self->was_forgotten && !node->role.forgotten && !orr_lww_awaits_log(node)) {
        self->was_forgotten = false;
        orr_node_trace(node, ORR_TRACE_NOTE, NULL, ORR_NOTE_MEMBER_AGAIN, out);
        if (self->filling) {
            ask_for_sources(node);
        }
    }
    self->was_forgotten |= node->role.forgotten;
    must_fill = self->was_forgotten && !self->filling;
    must_ask = (was_excluded || self->was_forgotten) && !self->doubts_era;
    has_changed = node->lww.machine != NULL && (must_fill || must_ask);
    if (has_changed) {
        self->doubts_era = true;
        self->filling |= must_fill;
        self->refills |= must_fill;
        orr_era_log(node);
    }
    ask_for_era(node);
    return has_changed;
}

static bool
is_era_stored(const OrrNode *node)
{
    return node->lww.inside->sync_op == 0 && !node->data.disk_failed &&
           !node->data.log_file.restarting;
}

bool
orr_era_has_unsaved_refill(const OrrNode *node)
{
    return node->lww.machine != NULL && node->lww.inside->was_forgotten && !is_era_stored(node);
}

bool
orr_era_stop_writes(OrrNode *node, OrrTime until)
{
    OrrLwwInside *self = node->lww.inside;

    self->stopped_until = until;
    if (!self->doubts_era) {
        self->doubts_era = true;
        orr_era_log(node);
        orr_era_sync(node, node->out);
    }
    return is_era_stored(node);
}
