/* command_cluster_forget.c - CLUSTER FORGET and FORGET-LOST: members that are to leave for
 * good.
 *
 * Who votes changes only by those who vote (members_voters.c), so FORGET needs a majority in
 * reach: without one it would change nothing but names. That holds for replicas, too: behind a
 * cut one may have become primary, and a voter, meanwhile. FORGET-LOST is the way out
 * where that majority will never come back. */
#include "membership/members.h"
#include "node/base/coordinator.h"
#include "node/clients/quiesce.h"
#include "node/cluster/other_settings.h"
#include "node/commands/command_cluster.h"

#define NAMED_MAX 64u /* in an error */

static void
append_id(GString *text, const OrrId *id)
{
    char hex[ORR_ID_HEX_SIZE + 1];

    orr_id_format(id, hex);
    g_string_append_printf(text, " %s", hex);
}

static bool
is_forgotten(const OrrNode *node, OrrBytes text)
{
    const OrrMember *member = NULL;
    OrrId id;

    if (orr_id_parse(text, &id) == ORR_OK) {
        member = orr_members_find(node->context.members, &id);
    }
    return member != NULL && !orr_member_counts(member);
}

static bool
answers(const OrrMembers *members, const OrrMember *elector, const void *context)
{
    (void)context;
    return elector == members->self || orr_member_answers(elector);
}

/* Under raft the log has stored the change before the node applies it. */
static void
confirm(OrrCommandContext *context)
{
    if (orr_command_node(context)->consensus != NULL) {
        orr_reply_ok(context->reply);
    } else {
        orr_cluster_reply_when_saved(context);
    }
}

static void
propose(OrrCommandContext *context, const OrrMapChange *change)
{
    orr_cluster_trace_admin(context);
    if (orr_cluster_propose(context, change, NULL)) {
        confirm(context);
    }
}

/* FORGET */

typedef enum Leave {
    LEAVE_NOW,
    LEAVE_BY_ITSELF, /* of two voters: both are there, and one goes */
    LEAVE_LATER,     /* another one is on its way out */
    LEAVE_ALONE,     /* no majority answers */
    LEAVE_NEEDED,    /* without it no majority would: other voters are dead */
    LEAVE_OWNER,     /* the same, where all voters answer: it is one of the only two owners */
    LEAVE_REPLACED,  /* Enough voters answer, but too many of them are new. */
} Leave;

/* A primary with slots may be served by others at once; a replica only steps aside. */
static bool
just_steps_aside(const OrrMembers *members, const OrrMember *member)
{
    return members->voters == 2 && members->voters_there == 2 &&
           members->settings->voters == ORR_VOTERS_ALL &&
           !(orr_member_is_primary(member) && member->shard->slot_count > 0);
}

static bool
answers_and_stays(const OrrMembers *members, const OrrMember *elector, const void *leaver)
{
    return elector != leaver && answers(members, elector, NULL);
}

static Leave
judge_leave(const OrrNode *node, const OrrMember *member)
{
    const OrrMembers *members = node->context.members;
    uint32_t needed = orr_members_majority(members);
    bool votes = orr_members_is_voter(members, member);
    uint32_t others = members->voters_there - (votes && orr_member_answers(member));

    if (members->voters == 0 || ORR_PLANTED(members->settings, FORGOTTEN_UNCOUNTED)) {
        return LEAVE_NOW;
    }
    if (others >= needed) {
        if (members->voters_named || orr_members_agree(members, answers_and_stays, member)) {
            return LEAVE_NOW;
        }
        return orr_members_agree(members, answers, NULL) ? LEAVE_LATER : LEAVE_REPLACED;
    }
    if (members->voters_named && members->voters_there == members->voters &&
        members->voters >= needed) {
        return LEAVE_NOW; /* the kind of coordination moves the vote first */
    }
    if (!orr_members_is_settled(members)) {
        return LEAVE_LATER;
    }
    if (just_steps_aside(members, member)) {
        /* After a restart, this node may not know yet that the other one has slots. */
        return orr_detector_synced(node->detector) ? LEAVE_BY_ITSELF : LEAVE_LATER;
    }
    if (members->voters_there == members->voters) {
        return LEAVE_OWNER;
    }
    return members->voters_there < needed ? LEAVE_ALONE : LEAVE_NEEDED;
}

static void
refuse(OrrCommandContext *context, const char *why)
{
    const OrrMembers *members = orr_command_node(context)->context.members;
    g_autofree char *text = g_strdup_printf(
        "ERR Nothing was forgotten: it takes %u of %u voters, and %u answer. %s",
        orr_members_majority(members), members->voters + members->departed_count,
        members->voters_there, why);

    orr_reply_error(context->reply, text);
}

static void
forget(OrrCommandContext *context, OrrMember *member)
{
    OrrNode *node = orr_command_node(context);
    Leave leave = judge_leave(node, member);
    OrrMapChange change = {.type = ORR_MAP_FORGET,
                           .flags = leave == LEAVE_BY_ITSELF ? ORR_MAP_STEPS_ASIDE : 0u,
                           .forget = {&member->id, 1}};

    if (leave != LEAVE_NOW && orr_node_is_changing_voters(node)) {
        orr_reply_error(
            context->reply,
            "ERR Nothing was forgotten: this node has a new `voters`, and waits for others. "
            "Ask another node, restart this one with the previous value, or give up a dead "
            "member with CLUSTER FORGET-LOST.");
        return;
    }
    switch (leave) {
    case LEAVE_NOW:
    case LEAVE_BY_ITSELF:
        if (!orr_quiesce_before_forget(context, member)) {
            propose(context, &change);
        }
        break;
    case LEAVE_LATER:
        if (!orr_client_park(node, orr_command_client(context))) {
            refuse(context, "The last change of voters is not settled yet: try again, or at a "
                            "node that reaches a majority.");
        }
        break;
    case LEAVE_ALONE:
        refuse(context, "Ask a node that reaches a majority. If the others are lost for good, "
                        "see CLUSTER FORGET-LOST.");
        break;
    case LEAVE_NEEDED:
        refuse(context, "Without this one they are too few: forget the dead ones first.");
        break;
    case LEAVE_REPLACED:
        orr_reply_error(
            context->reply,
            "ERR Nothing was forgotten: the voters are changing, and no majority of the "
            "previous ones answers. If those are lost for good, see CLUSTER FORGET-LOST.");
        break;
    case LEAVE_OWNER:
        orr_reply_error(context->reply,
                        "ERR Nothing was forgotten: this node owns slots, and without it no "
                        "majority of the voters is left. Move its slots to another primary "
                        "first, as redis-cli --cluster reshard does; then forget it.");
        break;
    }
}

/* A cluster of one shard has no other node that could forget its primary. A restored node asks
 * the operator to forget the silent member for which it waits. */
static bool
is_needed_primary(const OrrNode *node, const OrrMember *member)
{
    return member->shard == orr_node_self(node)->shard && orr_member_is_primary(member) &&
           !(orr_restored_is_waiting(node) && !orr_member_answers(member)) &&
           !(node->coordinator->is_held_up_by != NULL &&
             node->coordinator->is_held_up_by(node, member));
}

void
orr_cluster_forget(OrrCommandContext *context)
{
    OrrNode *node = orr_command_node(context);
    OrrMember *member;

    if (is_forgotten(node, context->args[2])) { /* others were told, and told it this node */
        confirm(context);
        return;
    }
    member = orr_cluster_parse_node(context, context->args[2]);
    if (member == NULL) {
        return;
    }
    if (member == orr_node_self(node)) {
        orr_reply_error(context->reply, "ERR I tried hard but I can't forget myself...");
    } else if (is_needed_primary(node, member)) {
        orr_reply_error(context->reply, "ERR Can't forget my master!");
    } else if (node->role.forgotten) {
        orr_reply_error(context->reply, "ERR Nothing was forgotten: this node has itself been "
                                        "forgotten. Ask a member of the cluster");
    } else {
        forget(context, member);
    }
}

/* FORGET-LOST */

static bool
is_named(const OrrCommandContext *context, size_t end, const OrrId *id)
{
    OrrId named;

    for (size_t i = 2; i < end; i++) {
        if (orr_id_parse(context->args[i], &named) == ORR_OK && orr_id_equal(&named, id)) {
            return true;
        }
    }
    return false;
}

typedef struct Unnamed {
    const OrrCommandContext *context;
    size_t end; /* The named ids end before this word. */
    GString *ids;
    size_t count;
} Unnamed;

/* Lists the node if it neither answers nor is named. */
static void
note_unnamed(Unnamed *unnamed, const OrrMembers *members, const OrrId *id)
{
    const OrrMember *member = orr_members_find(members, id);

    if ((member != NULL && answers(members, member, NULL)) ||
        is_named(unnamed->context, unnamed->end, id)) {
        return;
    }
    if (unnamed->count++ < NAMED_MAX) {
        append_id(unnamed->ids, id);
    }
}

/* A voter that was forgotten behind a cut may have a majority there. */
static void
find_silent_voters(Unnamed *unnamed, const OrrMembers *members)
{
    for (size_t i = 0; i < members->voters; i++) {
        note_unnamed(unnamed, members, &members->grants[i].voter->id);
    }
    for (size_t i = 0; i < members->departed_count; i++) {
        const OrrId *id = &members->departed[i].id;
        const OrrShard *shard = orr_members_index_shard(members, id);

        if (orr_members_vote_in_person(members)) {
            note_unnamed(unnamed, members, id);
        } else if (shard != NULL && shard->epoch > 0) {
            note_unnamed(unnamed, members, &shard->primary);
        }
    }
}

static bool
find_missing_members(Unnamed *unnamed, const OrrNode *node)
{
    for (size_t i = 0; i < node->saved.missing.count; i++) {
        note_unnamed(unnamed, node->context.members, &node->saved.missing.ids[i]);
    }
    return unnamed->count > 0;
}

/* Returns true if silent replicas may have replaced a majority of the voters behind a cut. */
static bool
find_silent_successors(Unnamed *unnamed, const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    uint32_t shards = 0;

    if (orr_members_vote_in_person(members)) {
        return false;
    }
    for (size_t i = 0; i < members->shard_count; i++) {
        size_t before = unnamed->count;

        for (const OrrMember *mate = members->shards[i]->mates;
             mate != NULL && members->shards[i]->seated; mate = mate->next_mate) {
            if (orr_member_counts(mate) && mate->role != ORR_ROLE_WITNESS &&
                !orr_detector_process_dead(node->detector, mate)) {
                note_unnamed(unnamed, members, &mate->id);
            }
        }
        shards += unnamed->count > before;
    }
    return 2 * shards > members->seat_count;
}

/* The operator may not know of some nodes that could still decide without this one. */
static bool
names_all(OrrCommandContext *context, size_t end)
{
    const OrrNode *node = orr_command_node(context);
    g_autoptr(GString) text = g_string_new(NULL);
    Unnamed unnamed = {context, end, text, 0};

    find_silent_voters(&unnamed, node->context.members);
    if (unnamed.count > 0) {
        g_string_prepend(text,
                         "ERR These voters do not answer either. Bring them back, or name "
                         "all that are lost:");
    } else if (find_missing_members(&unnamed, node)) {
        g_string_prepend(text,
                         "ERR This node has lost its list of members, and still misses these. "
                         "Bring them back, or name all that are lost:");
    } else if (find_silent_successors(&unnamed, node)) {
        g_string_prepend(text,
                         "ERR These replicas do not answer either, and may have taken over "
                         "behind a cut. Bring them back, or name all that are lost:");
    } else {
        return true;
    }
    orr_reply_error(context->reply, text->str);
    return false;
}

static bool
is_stuck(const OrrNode *node)
{
    return node->coordinator->is_stuck != NULL && node->coordinator->is_stuck(node);
}

/* A voter may still count when its tombstone has expired, or when the node has stored only the
 * number of the voters. */
static bool
may_be_unlisted_voter(const OrrNode *node, OrrBytes text)
{
    const OrrMembers *members = node->context.members;
    OrrId id;

    return (members->departed_count > 0 || members->voters_once > members->voters ||
            orr_node_has_lost_peers(node) || is_stuck(node)) &&
           orr_id_parse(text, &id) == ORR_OK && orr_members_find(members, &id) == NULL;
}

/* Each is a member that does not answer, or was forgotten before. */
static bool
names_the_lost(OrrCommandContext *context, size_t end)
{
    const OrrNode *node = orr_command_node(context);

    for (size_t i = 2; i < end; i++) {
        const OrrMember *member;

        if (is_forgotten(node, context->args[i]) ||
            may_be_unlisted_voter(node, context->args[i])) {
            continue;
        }
        member = orr_cluster_parse_node(context, context->args[i]);
        if (member == NULL) {
            return false;
        }
        if (member == node->context.members->self || orr_member_answers(member)) {
            orr_reply_error_about(context->reply,
                                  "ERR This node is not lost, it answers: ", context->args[i],
                                  "");
            return false;
        }
    }
    return true;
}

static void
give_up(OrrCommandContext *context, size_t end)
{
    OrrNode *node = orr_command_node(context);
    g_autofree OrrId *ids = g_new0(OrrId, end - 2);
    OrrMapChange change = {
        .type = ORR_MAP_FORGET, .flags = ORR_MAP_LOST, .forget = {ids, end - 2}};

    for (size_t i = 2; i < end; i++) {
        const OrrMember *member = orr_cluster_find_node(context, context->args[i]);

        ids[i - 2] = member != NULL ? member->id : ORR_ID_NONE;
    }
    /* After a restart, only the repeated command tells the last survivor why it is alone. */
    node->restored.has_known_members |= node->context.rebooted;
    propose(context, &change);
}

void
orr_cluster_forget_lost(OrrCommandContext *context)
{
    const OrrNode *node = orr_command_node(context);
    const OrrMembers *members = node->context.members;
    bool accepted = orr_word_is(context->args[context->arg_count - 1], "accept-loss");
    size_t end = context->arg_count - accepted;

    if (end < 3) {
        orr_command_reply_subcommand_syntax(context);
        return;
    }
    if (!is_stuck(node) && !orr_node_has_lost_map(node) && !orr_node_has_lost_peers(node) &&
        orr_members_agree(members, answers, NULL) &&
        (members->voters_once == 0 ||
         members->voters_there >= orr_members_majority_now(members))) {
        orr_reply_error(context->reply,
                        "ERR A majority of the voters answers, so nothing has to "
                        "be given up: use CLUSTER FORGET. If these voters have lost their Raft "
                        "log, stop them first. If they are restored, ask one of them");
        return;
    }
    if (!names_the_lost(context, end) || !names_all(context, end)) {
        return;
    }
    if (!accepted) {
        orr_reply_error(context->reply,
                        "ERR Writes that only the lost nodes have will be lost, and if one of "
                        "them still runs somewhere, two nodes serve the same slots. The same "
                        "holds for members that have joined behind a cut. Make sure "
                        "that they are off and stay off; then say this again with ACCEPT-LOSS "
                        "at the end");
        return;
    }
    give_up(context, end);
}
