/* era.c - the change of a shard from async to lww, and back.
 *
 *     era 0: async --all members want lww--> era 1: lww --all want async--> era 2: async ...
 *
 * Members tell each other their era and their wish. Only a primary with a lease begins an era;
 * a member that hears of a later one follows, whatever its setting. So the setting can be
 * changed node by node, in any order.
 *
 * To lww. The status follows the last records of the stream on the same link. So a replica
 * usually has exactly the primary's data, and converts them itself. A replica that lacks
 * records could bring deleted keys back: it drops its data and fetches them.
 *
 * To async. A replica that wants async takes no more writes. The primary waits until it has
 * the writes of all replicas. They then get a full copy.
 */
#include "node/lww/inside.h"

#define MEASURE_AGAIN (10 * ORR_NS_PER_S)

static bool
lacks_data(const OrrNode *node)
{
    OrrLwwView view;

    if (node->lww.machine == NULL) {
        return false;
    }
    orr_lww_view(node->lww.machine, &view);
    return node->lww.inside->filling || view.rebuilding;
}

/* Status */

static uint8_t
own_flags(const OrrNode *node)
{
    bool wants = orr_node_wants_lww(node);

    return (uint8_t)((wants ? ORR_ERA_WANTS_LWW : 0) |
                     (lacks_data(node) ? ORR_ERA_FILLING : 0) |
                     (!wants && !orr_node_is_primary(node) ? ORR_ERA_QUIET : 0));
}

void
orr_era_tell_again(OrrNode *node)
{
    GArray *mates = node->lww.inside->mates;

    for (guint i = 0; i < mates->len; i++) {
        g_array_index(mates, OrrLwwMate, i).told_incarnation = 0;
    }
}

static void
tell_status(OrrNode *node, uint8_t flags)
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
        if (mate->incarnation < member->incarnation) {
            status.flags |= ORR_ERA_ASKS;
        }
        if (node->lww.machine != NULL) {
            status.body = orr_lww_token(node->lww.machine);
        }
        orr_node_lww_send(node, &mate->id, ORR_MESSAGE_LWW_STATUS, status);
    }
}

void
orr_era_on_status(OrrNode *node, OrrLwwMate *mate, const OrrMessage *message)
{
    OrrLwwInside *self = node->lww.inside;
    const OrrMove *status = &message->move;
    OrrEra era = {status->number, status->epoch, status->index};

    if (era.number > UINT32_MAX || era.offset > INT64_MAX) {
        return;
    }
    mate->incarnation = message->incarnation;
    mate->era = era.number;
    mate->flags = status->flags;
    orr_array_assign(mate->token, status->body);
    if ((status->flags & ORR_ERA_ASKS) != 0 || era.number < self->era.number) {
        mate->told_incarnation = 0;
    }
    if (era.number > self->heard.number ||
        (era.number == self->heard.number && era.offset > self->heard.offset)) {
        self->heard = era;
    }
    if (orr_era_is_lww(&era) && era.number >= self->era.number &&
        (status->flags & ORR_ERA_FILLING) == 0) {
        self->source_at = node->now.mono_ns;
        if (self->needed->len == 0) {
            orr_array_assign(self->needed, status->body);
        }
    }
}

/* Changing */

/* A snapshot must contain one form of the data. */
static bool
may_convert(const OrrNode *node)
{
    return !orr_log_snapshotting(node->data.log) && !node->data.disk_failed &&
           !node->data.log_file.restart_due;
}

/* True if the stream to the mate is so little behind that a flush sends all of it. */
static bool
is_in_step(const OrrNode *node, const OrrLwwMate *mate)
{
    uint64_t offset = orr_replication_offset(node->replication);
    OrrReplicaView view;

    for (size_t i = 0; orr_replication_replica(node->replication, i, &view) == ORR_OK; i++) {
        if (orr_id_equal(&view.id, &mate->id)) {
            return !view.copying &&
                   offset - view.acked_offset <= node->config.settings.sync_window_size / 2;
        }
    }
    return false;
}

static const char *
obstacle_of(const OrrNode *node, const OrrLwwMate *mate)
{
    const OrrMember *member = orr_members_find(node->context.members, &mate->id);

    if (member == NULL || !orr_member_answers(member)) {
        return "a member does not answer";
    }
    if (mate->incarnation < member->incarnation ||
        ((mate->flags & ORR_ERA_WANTS_LWW) != 0) != orr_node_wants_lww(node)) {
        return "a member has another setting";
    }
    if (node->lww.machine == NULL) {
        return is_in_step(node, mate) ? NULL : "a replica is behind";
    }
    if (mate->era != node->lww.inside->era.number || (mate->flags & ORR_ERA_QUIET) == 0 ||
        orr_lww_covers(node->lww.machine, orr_array_bytes(mate->token)) != ORR_OK) {
        return "the primary lacks writes of a member";
    }
    return NULL;
}

/* Why this primary cannot begin the next era now; NULL: it can. */
static const char *
find_obstacle(OrrNode *node, bool moves_keys)
{
    OrrLwwInside *self = node->lww.inside;

    if (!orr_node_leads(node) || lacks_data(node)) {
        return "the primary does not serve";
    }
    for (guint i = 0; i < self->mates->len; i++) {
        const char *obstacle = obstacle_of(node, &g_array_index(self->mates, OrrLwwMate, i));

        if (obstacle != NULL) {
            return obstacle;
        }
    }
    if (!may_convert(node) || orr_keyspace_coming(node->keyspace) > 0) {
        return "the data files are being written";
    }
    if (node->lww.machine != NULL) {
        return NULL;
    }
    if (moves_keys || node->transit.holds != NULL) {
        return "slots are moving";
    }
    if (node->now.mono_ns >= self->measure_at && !orr_era_data_fit(node)) {
        self->measure_at = node->now.mono_ns + MEASURE_AGAIN;
    }
    return node->now.mono_ns < self->measure_at ? "a value is too large" : NULL;
}

static void
enter(OrrNode *node, const OrrEra *era, OrrEffects *out)
{
    bool converts = orr_era_is_lww(era) != (node->lww.machine != NULL);
    bool has_files = !orr_era_is_lww(era) || node->context.offset > 0;

    orr_era_enter(node, era);
    orr_era_tell_again(node);
    orr_node_sync_data_view(node);
    node->change++;
    if (!converts) {
        return;
    }
    orr_node_trace(node, ORR_TRACE_NOTE, NULL,
                   orr_era_is_lww(era) ? "runs replication lww" : "runs replication async",
                   out);
    if (has_files) {
        (void)orr_node_save(node, out); /* so that the next start need not convert again */
    }
}

static void
begin_era(OrrNode *node, OrrEffects *out)
{
    OrrEra era = node->lww.inside->era;

    era.number++;
    if (orr_era_is_lww(&era)) {
        orr_replication_flush(node->replication, node->now, out);
        era.epoch = node->context.data_epoch;
        era.offset = orr_replication_offset(node->replication);
    }
    enter(node, &era, out);
}

static void
follow_era(OrrNode *node, OrrEffects *out)
{
    OrrLwwInside *self = node->lww.inside;
    const OrrContext *context = &node->context;
    OrrEra era = self->heard;

    if (orr_era_is_lww(&era) && node->lww.machine == NULL) {
        self->filling = context->offset == 0 || context->data_epoch < era.epoch ||
                        (context->data_epoch == era.epoch && context->offset < era.offset);
        orr_node_acknowledge_loss(node, out); /* a mate has the data */
    }
    enter(node, &era, out);
}

/* Serving */

/* Until the machine itself has heard of a mate, it takes converted data and the writes of
 * former members for lost, and covers a token without them. */
static void
end_filling(OrrNode *node)
{
    OrrLwwInside *self = node->lww.inside;
    OrrLww *machine = node->lww.machine;
    bool has_source = false;
    bool has_all = true; /* of every mate; then there is nothing more to fetch */
    OrrLwwPeerView peer;

    for (size_t i = 0; orr_lww_peer(machine, i, &peer) == ORR_OK; i++) {
        const OrrLwwMate *mate = orr_node_lww_mate(node, &peer.id);
        bool heard =
            peer.heard_ns != ORR_NEVER && mate != NULL && mate->era == self->era.number;

        has_source |= heard && (mate->flags & ORR_ERA_FILLING) == 0;
        has_all &= heard && orr_lww_covers(machine, orr_array_bytes(mate->token)) == ORR_OK;
    }
    if (has_all ||
        (has_source && orr_lww_covers(machine, orr_array_bytes(self->needed)) == ORR_OK)) {
        self->filling = false;
        orr_era_log(node);
    }
}

/* A member without the data sends clients to one that has them, as long as there is one. */
static OrrLwwWrites
decide_writes(const OrrNode *node, uint8_t flags)
{
    if (node->lww.machine == NULL) {
        return ORR_LWW_WRITES_AS_PRIMARY;
    }
    if ((flags & ORR_ERA_FILLING) != 0 && node->now.mono_ns - node->lww.inside->source_at <
                                              node->config.settings.node_timeout_ns) {
        return ORR_LWW_WRITES_NEVER;
    }
    return (flags & ORR_ERA_WANTS_LWW) != 0 && !node->role.forgotten &&
                   !node->data.log_file.closing
               ? ORR_LWW_WRITES_ALWAYS
               : ORR_LWW_WRITES_AS_PRIMARY;
}

static void
check_invariants(const OrrNode *node)
{
    const OrrLwwInside *self = node->lww.inside;

    g_assert(orr_era_is_lww(&self->era) == (node->lww.machine != NULL));
    g_assert(self->started == (node->lww.machine != NULL));
    g_assert(self->started || !self->filling);
    g_assert(self->started || node->lww.writes == ORR_LWW_WRITES_AS_PRIMARY);
}

bool
orr_node_lww_settle(OrrNode *node, bool moves_keys, OrrEffects *out)
{
    bool was_lww = node->lww.machine != NULL;
    OrrLwwInside *self = node->lww.inside;
    OrrLwwWrites writes;
    uint8_t flags;

    orr_node_lww_update_mates(node);
    self->obstacle = NULL;
    if (self->heard.number > self->era.number ||
        (self->heard.number == self->era.number && self->heard.offset > self->era.offset)) {
        if (may_convert(node)) {
            follow_era(node, out);
        }
    } else if (was_lww != orr_node_wants_lww(node) && orr_node_is_primary(node)) {
        self->obstacle = find_obstacle(node, moves_keys);
        if (self->obstacle == NULL) {
            begin_era(node, out);
        }
    }
    if (self->filling) {
        end_filling(node);
    }
    flags = own_flags(node);
    writes = decide_writes(node, flags);
    if (writes != node->lww.writes) {
        node->lww.writes = writes;
        node->change++;
        orr_node_unpark(node);
    }
    tell_status(node, flags);
    check_invariants(node);
    return was_lww && node->lww.machine == NULL;
}
