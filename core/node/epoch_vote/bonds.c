/* bonds.c - what binds a node over its restarts: to whom it promised a shard, by whom it was
 * elected, how many have a vote. */
#include "membership/members.h"
#include "node/cluster/other_settings.h"
#include "node/data/copies.h"
#include "node/epoch_vote/kind.h"

#define VOTERS_FEW 64u
#define VOTERS_TOLD 7u
#define MEMBERS_TOLD 16u     /* Where all members vote, leases depend on a quick settlement. */
#define NOT_SAVED UINT64_MAX /* the disk refused it */
#define PROMISES_MAX 256u    /* on disk; of more at once a restart forgets the rest */

static OrrBonds *
bonds_of(const OrrNode *node)
{
    return &orr_vote_state(node)->bonds;
}

static bool
holds_grant(const OrrNode *node, const OrrMember *member, uint64_t epoch)
{
    return member != orr_node_self(node) && member->probe.granted_until > node->now.mono_ns &&
           member->probe.yielded != epoch && !orr_detector_process_dead(node->detector, member);
}

/* The list has the candidates, an empty id, and the deposed primaries whose grants still run.
 * `candidate` and `deposed` are about to become such, or are NULL. */
static void
save_promises(OrrNode *node, const OrrId *candidate, const OrrMember *deposed)
{
    const OrrMembers *members = node->context.members;
    OrrId ids[2 * PROMISES_MAX] = {candidate != NULL ? *candidate : ORR_ID_NONE};
    size_t count = candidate != NULL;
    size_t end;

    count += orr_election_promises(node->election, node->now.mono_ns,
                                   candidate != NULL ? candidate : &ORR_ID_NONE, ids + count,
                                   PROMISES_MAX - count);
    end = count + 1;
    for (size_t i = 0; i < members->count && end < G_N_ELEMENTS(ids); i++) {
        const OrrMember *member = members->list[i];

        if (member == deposed ||
            (member->probe.promised == 0 && !orr_member_is_primary(member) &&
             holds_grant(node, member, member->shard->epoch))) {
            ids[end++] = member->id;
        }
    }
    count = end > count + 1 ? end : count;
    orr_persist_promises(node->persist, ids, count);
    bonds_of(node)->promised_at = count > 0 ? node->now.mono_ns : ORR_NEVER;
}

void
orr_bonds_save_grant(OrrNode *node, const OrrShardRecord *record, OrrEffects *out)
{
    OrrMembers *members = node->context.members;
    const OrrShard *shard = orr_members_shard(members, &record->shard);
    const OrrMember *holder = shard != NULL ? orr_members_primary_of(members, shard) : NULL;

    if (holder != NULL && !members->voters_named && record->epoch >= shard->epoch &&
        !orr_id_equal(&holder->id, &record->primary) &&
        holds_grant(node, holder, record->epoch)) {
        save_promises(node, NULL, holder);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
}

static void
on_vote_stored(void *owner, OrrStatus status, uint64_t epoch, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    (void)now;
    (void)out;
    if (status == ORR_OK) {
        orr_election_stored(node->election, epoch);
        node->change++;
    }
}

void
orr_bonds_reset(OrrNode *node)
{
    orr_gate_doom(node->gate, on_vote_stored);
}

OrrEffects *
orr_bonds_save_vote(void *owner, OrrNow now, uint64_t vote_epoch, const OrrId *candidate,
                    OrrEffects *out)
{
    OrrNode *node = owner;

    orr_persist_epoch(node->persist, node->context.current_epoch);
    if (vote_epoch > 0) {
        OrrSavedVote vote = {vote_epoch, *candidate};

        orr_persist_vote(node->persist, &vote);
        save_promises(node, candidate, NULL);
    }
    return orr_persist_commit(node->persist, now, on_vote_stored, node, vote_epoch, out);
}

/* Removes promises that have ended from the disk, so that a restart does not renew them. */
static void
forget_promises(OrrNode *node, OrrEffects *out)
{
    if (node->now.mono_ns - node->context.lease_length.longest_ns >
        bonds_of(node)->promised_at) {
        save_promises(node, NULL, NULL);
        orr_persist_write(node->persist, node->now, out);
    }
}

static void
put_voters(OrrNode *node, uint32_t count)
{
    const OrrSettings *settings = &node->config.settings;
    uint32_t max_seats = settings->max_voters != 0 ? settings->max_voters : ORR_SHARDS_MAX;

    if (settings->coordination == ORR_COORDINATION_RAFT) {
        max_seats = node->context.members->max_seats;
    }
    orr_persist_voters(node->persist, count, bonds_of(node)->new_voter_saved, max_seats);
}

void
orr_bonds_give_up_unknown(OrrNode *node, OrrEffects *out)
{
    OrrMembers *members = node->context.members;

    /* The next start would wait for them: no tombstone names them, or a lone node expects
     * peers. */
    if (orr_node_has_lost_map(node) || orr_node_is_alone(node)) {
        node->saved.voters = MAX(orr_members_could_vote(members), 1);
        put_voters(node, node->saved.voters);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
    members->voters_once = 0;
    orr_node_give_up_missing_members(node, out);
}

/* Members that were forgotten long ago must not stand in for those of a lost CONFIG. */
static size_t
count_known_members(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;

    return members->count -
           MIN(bonds_of(node)->old_tombstones, members->count - members->counting);
}

void
orr_bonds_restore(OrrNode *node, const OrrSavedState *saved)
{
    OrrMembers *members = node->context.members;
    g_autofree OrrId *candidates = g_memdup2(saved->promises.data, saved->promises.size);
    g_autofree OrrId *electors = g_memdup2(saved->electors.data, saved->electors.size);
    g_autofree OrrId *departed = g_memdup2(saved->departed.data, saved->departed.size);

    orr_members_restore_departed(members, departed, saved->departed.size / sizeof(OrrId));
    members->departures_kept = members->departures;
    members->voters_once = saved->voters;
    bonds_of(node)->old_tombstones =
        saved->others.size == 0 ? members->count - members->counting : 0;
    bonds_of(node)->lacked_members = count_known_members(node) < saved->voters;
    bonds_of(node)->departures_saved = members->departures;
    bonds_of(node)->forgotten_saved = members->count - members->counting;
    bonds_of(node)->promised_at = saved->promises.size > 0 ? node->now.mono_ns : ORR_NEVER;
    bonds_of(node)->new_voter_saved = saved->new_voter;
    if (saved->boots == 0 && orr_members_is_new_voter(members)) {
        bonds_of(node)->new_voter_saved = true;
        put_voters(node, 0); /* It is stored with the identity, or the next boot lacks it. */
    }
    /* A limit that changes the voters is stored when its trial ends, and any other one now. */
    if (saved->voters > 0 && !orr_node_has_new_max_voters(node, saved)) {
        put_voters(node, saved->voters);
    }
    node->role.electors_saved = saved->electors.size / sizeof(OrrId);
    orr_election_resume(node->election, node->now.mono_ns, candidates,
                        saved->promises.size / sizeof(OrrId), electors,
                        node->role.electors_saved);
}

/* The stored slot map may be older than the shard's first slots. So a shard counts as one
 * without slots only when its primary has confirmed that, or is forgotten. */
static bool
is_known(const OrrMembers *members, const OrrShard *shard)
{
    const OrrMember *primary = orr_members_find(members, &shard->primary);

    return shard->epoch > 0 && (shard->slot_count > 0 || primary == members->self ||
                                (primary != NULL && (primary->probe.had_same_slots ||
                                                     !orr_member_counts(primary))));
}

/* True when all who voted before the restart are known again, or known to vote no more: a shard
 * without slots, a member that was forgotten. That somebody else knows no more than this node
 * proves nothing: it may have restarted, too. */
static bool
knows_as_many(const OrrNode *node)
{
    const OrrMembers *members = node->context.members;
    size_t known = 0;

    if (members->settings->voters == ORR_VOTERS_ALL) {
        /* The count includes forgotten members. Newcomers alone must not make it up. */
        return count_known_members(node) >= members->voters_once &&
               !(bonds_of(node)->lacked_members && orr_node_lacks_own_primary(node));
    }
    if (orr_slotmap_version(node->context.slotmap) == 0 &&
        (!orr_node_is_alone(node) || orr_node_has_lost_peers(node) ||
         orr_node_has_other_seeds(node))) {
        return false; /* The voter was another node. */
    }
    for (size_t i = 0; i < members->shard_count && known < members->voters_once; i++) {
        known += is_known(members, members->shards[i]);
    }
    return known >= members->voters_once;
}

/* Until then a start with the previous value waits for nobody, so no member may rely on the new
 * one. */
static void
on_setting_stored(void *owner, OrrStatus status, uint64_t argument, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;

    (void)argument;
    (void)now;
    (void)out;
    bonds_of(node)->stores_setting = false;
    node->context.has_new_voters = status != ORR_OK;
}

/* The stored number counts the voters of the previous setting, so the node counts anew. */
static void
end_voters_change(OrrNode *node, OrrEffects *out)
{
    OrrMembers *members = node->context.members;
    bool is_ready = count_known_members(node) >= node->saved.voters &&
                    orr_node_unaware_successor(node) == NULL &&
                    (orr_detector_synced(node->detector) || orr_node_is_alone(node));

    if (is_ready || members->voters_once == 0) { /* FORGET-LOST ends the wait, too. */
        members->voters_once = 0;
        members->voters_change++;
        /* A node that has not found its cluster yet must not take itself for all of it. */
        node->saved.voters = node->saved.voters > 0 ? orr_members_could_vote(members) : 0;
        put_voters(node, node->saved.voters);
        orr_node_end_voters_change(node);
        bonds_of(node)->stores_setting = true;
        (void)orr_persist_commit(node->persist, node->now, on_setting_stored, node, 0, out);
    }
}

/* An operator may stop the next voter at once, so a change must not wait for a heartbeat. Many
 * voters do not depend on one. */
static void
tell_voters(OrrNode *node, OrrTime now_ns, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;
    uint32_t count = orr_members_electors(members);
    uint32_t most = members->settings->voters == ORR_VOTERS_ALL ? MEMBERS_TOLD : VOTERS_TOLD;

    for (uint32_t i = 0; i < count && count <= most; i++) {
        OrrMember *voter = orr_members_elector(members, i).member;

        if (voter != NULL && voter != members->self && orr_member_answers(voter)) {
            orr_detector_probe(node->detector, now_ns, voter, out);
        }
    }
}

/* A stored number of voters says that the node has found its cluster. Where all members vote, a
 * new node would count itself, and other new ones. */
static bool
has_yet_to_join(const OrrNode *node)
{
    return node->saved.voters == 0 && orr_node_has_other_seeds(node) && node->meets.count > 0 &&
           orr_slotmap_uncovered(node->context.slotmap) == ORR_SLOT_COUNT;
}

/* How many voters there are is kept, so that a restart with an older list of them does not take
 * a few for the majority. More of them goes to disk at once where that is cheap; fewer only
 * when this node knows what the others know. */
static void
save_voters(OrrNode *node, bool in_time, OrrEffects *out)
{
    OrrMembers *members = node->context.members;
    uint32_t voters = orr_members_could_vote(members);
    bool more = voters > node->saved.voters && (in_time || voters <= VOTERS_FEW);
    bool is_new = orr_members_is_new_voter(members);
    bool fewer = voters < node->saved.voters && in_time && members->voters_once == 0 &&
                 orr_detector_synced(node->detector);
    bool counts;

    if (orr_node_is_changing_voters(node) ||
        (node->context.has_new_voters && in_time && !bonds_of(node)->stores_setting)) {
        end_voters_change(node, out);
        return;
    }
    if (members->voters_once > 0 && knows_as_many(node)) {
        members->voters_once = 0;
        members->voters_change++;
    }
    counts = (more || fewer) && voters > 0 && !has_yet_to_join(node) &&
             !(voters == 1 && orr_node_is_part_of_more(node)) &&
             !orr_node_knows_minority(node) && !node->context.is_recovering;
    /* The node stores the ids of the voters before their number. After a crash between the two
     * it would otherwise know no majority of them, and refuse the others. */
    if (counts && node->saved.voters > 0 && 2 * node->saved.voters <= voters) {
        orr_node_save_peers(node, out);
    }
    if (counts || is_new != bonds_of(node)->new_voter_saved) {
        node->saved.voters = counts ? voters : node->saved.voters;
        bonds_of(node)->new_voter_saved = is_new;
        put_voters(node, node->saved.voters);
        (void)orr_persist_commit(node->persist, node->now, NULL, NULL, 0, out);
    }
    if (members->settings->voters == ORR_VOTERS_ALL && members->fresh_seats > 0 &&
        !members->voters_named && !members->has_unsaved_voters && !node->role.forgotten &&
        bonds_of(node)->seats_told != members->seats_change) {
        bonds_of(node)->seats_told = members->seats_change;
        tell_voters(node, node->now.mono_ns, out);
    }
}

/* A move may wait for this voter's next probe at the primary of a forgotten replica. */
static void
tell_of_bans(OrrNode *node, OrrTime now_ns, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;

    for (size_t i = 0; i < members->count && orr_members_is_voter(members, members->self);
         i++) {
        const OrrMember *member = members->list[i];
        OrrMember *primary;

        if (orr_member_counts(member) ||
            now_ns - member->forgotten_at > orr_heartbeat_ns(&node->context)) {
            continue;
        }
        primary = orr_members_primary_of(members, member->shard);
        if (primary != NULL && primary != members->self && primary->probe.sent != now_ns) {
            orr_detector_probe(node->detector, now_ns, primary, out);
        }
    }
}

static void
on_departures_stored(void *owner, OrrStatus status, uint64_t departures, OrrNow now,
                     OrrEffects *out)
{
    OrrNode *node = owner;

    bonds_of(node)->departure_writes--;
    if (status == ORR_OK) {
        node->context.members->departures_kept = departures;
        if (node->context.has_unsaved_ban && bonds_of(node)->departure_writes == 0) {
            node->context.has_unsaved_ban = false;
            tell_of_bans(node, now.mono_ns, out);
        }
        if (node->context.members->departed_count > 0) {
            tell_voters(node, now.mono_ns, out);
        }
    } else {
        bonds_of(node)->departures_saved =
            NOT_SAVED; /* tried again with the next housekeeping */
    }
}

/* A voter that has left counts until the others know it. A node confirms it only from disk.
 * Moves stop waiting for a forgotten replica, so a restart must not undo that FORGET, either.
 */
static void
save_departures(OrrNode *node, bool in_time, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;
    size_t forgotten = members->count - members->counting;

    if ((bonds_of(node)->departures_saved == members->departures &&
         !orr_node_may_drop_ended_bans(node) && bonds_of(node)->forgotten_saved == forgotten &&
         (!node->context.has_unsaved_ban || bonds_of(node)->departure_writes > 0)) ||
        (bonds_of(node)->departures_saved == NOT_SAVED && !in_time)) {
        return;
    }
    if (orr_members_is_settled(members)) {
        orr_node_unpark(node); /* a FORGET may have waited for that */
    }
    if (orr_members_is_settled(members) &&
        bonds_of(node)->departures_saved != members->departures) {
        tell_voters(node, node->now.mono_ns, out);
    }
    bonds_of(node)->departures_saved = members->departures;
    bonds_of(node)->forgotten_saved = forgotten;
    bonds_of(node)->departure_writes++;
    orr_node_save_bans(node);
    (void)orr_persist_commit(node->persist, node->now, on_departures_stored, node,
                             members->departures, out);
}

static bool
has_stored_bans(const OrrMembers *members, const OrrMember *voter, const void *since)
{
    return voter == members->self || voter->probe.same_bans_at > *(const OrrTime *)since;
}

/* True if a majority has had this node's list of members on disk after that time. */
static bool
are_bans_stored(const OrrNode *node, OrrTime since)
{
    return !node->context.has_unsaved_ban &&
           orr_members_agree(node->context.members, has_stored_bans, &since);
}

/* A node without its files counts too few voters until it has compared its tables. A sole voter
 * may have no living peer to compare them with. */
static bool
knows_all_voters(const OrrNode *node)
{
    return !orr_node_has_lost_peers(node) &&
           (orr_detector_synced(node->detector) ||
            (node->context.rebooted && node->saved.voters == 1));
}

/* A forgotten replica can still be elected by voters that do not know of its ban. So moves wait
 * until a majority has stored that it is gone, also if the ban ends first. */
static void
confirm_bans(OrrNode *node)
{
    OrrMembers *members = node->context.members;

    for (OrrMember *mate = members->self->shard->mates;
         mate != NULL && members->counting < members->count; mate = mate->next_mate) {
        if (orr_member_counts(mate) || mate == members->self ||
            orr_mates_is_banned(node, mate)) {
            continue;
        }
        if (are_bans_stored(node, mate->forgotten_at)) {
            mate->probe.is_ban_confirmed = true;
            members->change++; /* A move may have waited for it. */
        } else if (mate->ban_until <= node->now.mono_ns) {
            node->saved.ended_bans.is_confirmed = false;
            node->saved.ended_bans.kept_data |= mate->probe.keeps_data;
            node->saved.ended_bans.at = node->now.mono_ns;
        }
    }
    if (orr_mates_may_be_unknown(node) && knows_all_voters(node) &&
        are_bans_stored(node, node->saved.ended_bans.at)) {
        node->saved.ended_bans.is_confirmed = true;
        node->saved.ended_bans.kept_data = false;
        members->change++;
    }
}

static void
on_claims_stored(void *owner, OrrStatus status, uint64_t argument, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;
    const OrrMembers *members = node->context.members;

    (void)argument;
    (void)now;
    (void)out;
    bonds_of(node)->writing = false;
    bonds_of(node)->failed = status != ORR_OK; /* tried again with the next housekeeping */
    for (size_t i = 0; i < members->shard_count && status == ORR_OK; i++) {
        members->shards[i]->kept = members->shards[i]->keeping;
    }
}

/* If all voters restart with the old list of primaries, they form a majority that does not know
 * the new one. Its predecessor would then serve again, without the keys that have moved to the
 * shard meanwhile. So the list goes to disk. */
static void
save_claims(OrrNode *node, bool in_time, OrrEffects *out)
{
    const OrrMembers *members = node->context.members;

    if (bonds_of(node)->writing || (bonds_of(node)->failed && !in_time) ||
        (bonds_of(node)->claims_saved == members->claims && !bonds_of(node)->failed)) {
        return;
    }
    for (size_t i = 0; i < members->shard_count; i++) {
        members->shards[i]->keeping = members->shards[i]->epoch;
    }
    bonds_of(node)->claims_saved = members->claims;
    bonds_of(node)->writing = true;
    if (!ORR_PLANTED(members->settings, CLAIMS_FORGOTTEN)) {
        orr_persist_claims(node->persist, members);
    }
    (void)orr_persist_commit(node->persist, node->now, on_claims_stored, node, 0, out);
}

/* The previous primary may wait for this probe before it leaves. */
static void
on_settled_stored(void *owner, OrrStatus status, uint64_t argument, OrrNow now, OrrEffects *out)
{
    OrrNode *node = owner;
    const OrrMember *self = orr_node_self(node);

    (void)status;
    (void)argument;
    for (OrrMember *mate = self->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != self && orr_member_answers(mate)) {
            orr_detector_probe(node->detector, now.mono_ns, mate, out);
        }
    }
}

/* Those who elected this node know it by now: a restart need not ask them again. */
static void
forget_electors(OrrNode *node, OrrEffects *out)
{
    const OrrId *electors = NULL;

    if (node->role.electors_saved > 0 && !node->role.claim.pending &&
        orr_election_electors(node->election, &electors) == 0) {
        node->role.electors_saved = 0;
        orr_persist_electors(node->persist, NULL, 0);
        (void)orr_persist_commit(node->persist, node->now, on_settled_stored, node, 0, out);
    }
}

void
orr_bonds_store(OrrNode *node, OrrStoreMoment moment, OrrEffects *out)
{
    bool in_time = moment == ORR_STORE_HOUSEKEEPING;

    if (in_time) {
        forget_promises(node, out);
    } else {
        forget_electors(node, out);
    }
    if (node->role.forgotten) { /* If the others admit it again, its vote is a new one. */
        orr_members_note_forgotten_voter(node->context.members, orr_node_self(node));
    }
    confirm_bans(node);
    if (moment != ORR_STORE_STILL) {
        save_voters(node, in_time, out);
        save_departures(node, in_time, out);
        save_claims(node, in_time, out);
    }
}
