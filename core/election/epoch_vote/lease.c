/* lease.c - a primary computes its lease from the grants of the voters. */
#include "election/epoch_vote/lease.h"

#include "base/like.h"

#include <glib.h>

#define STEP_DOWN_TOLD 64u /* voters at once; the others hear of it in their turn */

void
orr_lease_note_rival(OrrLeases *leases, uint64_t epoch)
{
    OrrContext *context = leases->context;
    OrrShard *shard = context->members->self->shard;

    if (orr_imitates(context->settings)) {
        return;
    }
    shard->rival_epoch = MAX(shard->rival_epoch, epoch);
    context->current_epoch = MAX(context->current_epoch, epoch);
}

static void
settle(OrrLeases *leases, OrrTime now_ns)
{
    if (leases->electors_until == ORR_NEVER) {
        orr_lease_inherit_vote(leases); /* The predecessor may have voted until now. */
    }
    leases->elector_count = 0;
    leases->inherited_until = now_ns + leases->context->lease_length.longest_ns;
}

static void
set_electors(OrrLeases *leases, OrrTime since_ns, OrrTime until_ns, const OrrId *voters,
             size_t count)
{
    g_free(leases->electors);
    leases->electors = g_memdup2(voters, count * sizeof voters[0]);
    leases->elector_count = count;
    leases->elected_at = since_ns;
    leases->electors_until = until_ns;
    leases->own_vote_until = 0;
}

void
orr_lease_bumped(OrrLeases *leases, OrrTime now_ns, const OrrId *voters, size_t count)
{
    if (leases->elector_count == 0 && count > 0) {
        OrrTime lease_until = orr_lease_end(leases, now_ns);

        set_electors(leases, now_ns, ORR_NEVER, voters, count);
        leases->electors = g_renew(OrrId, leases->electors, count + 1);
        leases->electors[leases->elector_count++] = leases->context->members->self->id;
        leases->own_vote_until = lease_until;
    }
}

void
orr_lease_elected(OrrLeases *leases, OrrTime since_ns, OrrTime until_ns, const OrrId *voters,
                  size_t count)
{
    set_electors(leases, since_ns, until_ns, voters, count);
    leases->has_taken_over = count == 0;
    leases->is_first_lease = true;
    leases->regained_at = 0;
    leases->inherited_until = since_ns + leases->context->lease_length.longest_ns;
    leases->lease_until = 0; /* that of an earlier life as primary */
    leases->unknown = true;
    leases->lease_stale = true;
    leases->hurry_at = MIN(leases->hurry_at, since_ns);
}

void
orr_lease_inherit_vote(OrrLeases *leases)
{
    const OrrMembers *members = leases->context->members;
    bool inherits = leases->context->settings->voters != ORR_VOTERS_ALL &&
                    !orr_imitates(leases->context->settings);

    for (size_t i = 0; i < members->count && inherits; i++) {
        OrrMember *member = members->list[i];

        member->probe.may_have_won =
            member->role != ORR_ROLE_WITNESS && !orr_member_is_primary(member);
    }
}

bool
orr_lease_settled(const OrrLeases *leases)
{
    return leases->elector_count == 0 || !orr_member_is_primary(leases->context->members->self);
}

void
orr_lease_renew(OrrLeases *leases, OrrTime now_ns)
{
    const OrrMembers *members = leases->context->members;

    for (size_t i = 0; i < members->count; i++) {
        orr_members_set_leased(leases->context->members, members->list[i], 0);
    }
    leases->renewed_at = now_ns;
    leases->dropped_until = MAX(leases->dropped_until, leases->lease_until);
    leases->lease_until = 0;
    leases->lease_stale = true;
    leases->hurry_at = MIN(leases->hurry_at, now_ns);
}

/* A primary that steps down requests no lease. Exception: until its own election is settled it
 * cannot vote, and its successor may need that vote. */
bool
orr_lease_may_ask(const OrrLeases *leases)
{
    return !leases->context->yielding ||
           (leases->context->behind && !orr_lease_settled(leases));
}

/* The leases of a primary end when it follows another one. The voters see that in its probes,
 * and need not wait for the end of its lease. */
void
orr_lease_step_down(OrrLeases *leases, OrrTime now_ns, OrrEffects *out)
{
    OrrMembers *members = leases->context->members;
    size_t told = 0;

    orr_lease_renew(leases, now_ns);
    leases->elector_count = 0;
    for (size_t i = 0; i < members->count; i++) {
        OrrMember *voter = members->list[i];

        if (voter != members->self && voter->state == ORR_MEMBER_ALIVE &&
            orr_members_is_voter(members, voter) && told < STEP_DOWN_TOLD) {
            orr_detector_probe(leases->detector, now_ns, voter, out);
            told++;
        }
    }
}

void
orr_lease_note_follower(const OrrLeases *leases, OrrMember *peer, const OrrPulse *pulse)
{
    OrrProbe *probe = &peer->probe;
    bool is_primary = (pulse->flags & ORR_PULSE_PRIMARY) != 0;

    probe->is_replica = !is_primary && (pulse->flags & ORR_PULSE_ELECTED) == 0;
    probe->may_have_won &= !probe->is_replica;
    if (!is_primary && probe->granted_until != 0 && !orr_member_is_primary(peer) &&
        pulse->shard_epoch >= peer->shard->epoch && pulse->shard_epoch >= probe->promised &&
        !ORR_NAIVE(leases->context->settings, NO_LEASE)) {
        probe->granted_until = 0;
        probe->promised = 0;
    }
}

size_t
orr_lease_electors(const OrrLeases *leases, const OrrId **voters)
{
    *voters = leases->electors;
    return leases->elector_count;
}

/* The n-th latest of the times, counted from 0; moves them about. Hoare, "Find", 1961. */
static OrrTime
nth_latest(OrrTime *times, size_t count, size_t n)
{
    size_t low = 0;
    size_t high = count - 1;

    while (low < high) {
        OrrTime pivot = times[(low + high) / 2];
        size_t i = low;
        size_t k = high;

        for (;;) {
            while (times[i] > pivot) {
                i++;
            }
            while (times[k] < pivot) {
                k--;
            }
            if (i >= k) {
                break;
            }
            OrrTime other = times[i];

            times[i++] = times[k];
            times[k--] = other;
        }
        if (n <= k) {
            high = k;
        } else {
            low = k + 1;
        }
    }
    return times[n];
}

static void
need_scratch(OrrLeases *leases, size_t count)
{
    if (leases->scratch_room < count) {
        leases->scratch_room = count + 16;
        leases->scratch = g_renew(OrrTime, leases->scratch, leases->scratch_room);
    }
}

/* Of `count` moments in the scratch, the latest by which `majority` had been asked; or 0. */
static OrrTime
asked_by(OrrLeases *leases, size_t count, size_t majority)
{
    if (count < majority) {
        return 0;
    }
    return nth_latest(leases->scratch, count, majority - 1);
}

/* An elector of another shard may have been replaced since. Its successor has the vote, and
 * could form a majority with this node's predecessor. So a new grant of that elector counts
 * only when the successor knows of the victory, too. */
static OrrTime
grant_of_elector(const OrrLeases *leases, const OrrMember *elector)
{
    const OrrMembers *members = leases->context->members;
    const OrrMember *holder = orr_members_primary_of(members, elector->shard);

    if (elector->shard == members->self->shard || elector->shard->slot_count == 0 ||
        leases->context->settings->voters == ORR_VOTERS_ALL || holder == NULL ||
        (holder == elector ? !elector->probe.is_replica
                           : holder->probe.same_map_at > leases->elected_at)) {
        return elector->probe.leased;
    }
    return elector->probe.leased <= leases->elected_at ? elector->probe.leased : 0;
}

/* The same of those who elected this node. Once they have granted by probes that were sent
 * after the election, enough of them know of it, and it is settled. */
static OrrTime
electors_asked_at(OrrLeases *leases, OrrTime now_ns)
{
    OrrTime asked;
    size_t count = 0;

    need_scratch(leases, leases->elector_count);
    for (size_t i = 0; i < leases->elector_count; i++) {
        const OrrMember *voter =
            orr_members_find(leases->context->members, &leases->electors[i]);

        if (voter == NULL ||
            (voter->state != ORR_MEMBER_FORGOTTEN && voter != leases->context->members->self)) {
            leases->scratch[count++] = voter == NULL ? 0 : grant_of_elector(leases, voter);
        }
    }
    asked = count == 0 ? now_ns : asked_by(leases, count, count / 2 + 1);
    if (asked > leases->elected_at && !leases->context->claiming) {
        settle(leases, now_ns);
    }
    return asked;
}

/* A primary grants to itself at any time. But after a TAKEOVER the lease that it has granted to
 * its predecessor may still stand. */
static OrrTime
own_grant(const OrrLeases *leases, OrrTime now_ns)
{
    const OrrMember *self = leases->context->members->self;

    return leases->has_taken_over && orr_lease_is_held_in(leases, now_ns, self->shard,
                                                          &self->id, NULL, self->shard->epoch)
               ? 0
               : now_ns;
}

typedef struct Since {
    OrrTime own_grant;
    OrrTime asked;
} Since;

static OrrTime
grant_of(const OrrMembers *members, const OrrMember *elector, const Since *since)
{
    return elector == members->self ? since->own_grant : elector->probe.leased;
}

static bool
has_granted_since(const OrrMembers *members, const OrrMember *elector, const void *context)
{
    const Since *since = context;

    return grant_of(members, elector, since) >= since->asked;
}

/* While the voters change, a lease needs the same majorities as an election. Returns the latest
 * moment since which those have granted, or 0. */
static OrrTime
electors_agreed_at(OrrLeases *leases, OrrTime now_ns)
{
    const OrrMembers *members = leases->context->members;
    Since since = {.own_grant = own_grant(leases, now_ns)};
    OrrTime agreed = 0;
    size_t count = 0;

    need_scratch(leases, orr_members_electors(members));
    for (uint32_t i = 0; i < orr_members_electors(members); i++) {
        const OrrMember *elector = orr_members_elector(members, i).member;

        if (elector != NULL) {
            leases->scratch[count++] = grant_of(members, elector, &since);
        }
    }
    for (size_t low = 0, high = count; low < high;) { /* This is a binary search by rank. */
        size_t rank = (low + high) / 2;

        since.asked = nth_latest(leases->scratch, count, rank);
        if (orr_members_agree(members, has_granted_since, &since)) {
            agreed = since.asked;
            high = rank;
        } else {
            low = rank + 1;
        }
    }
    return agreed;
}

/* So many voters share a member with each majority from before the recent removals. */
static uint32_t
majority_with_removed(const OrrContext *context)
{
    return MAX(orr_members_majority_now(context->members),
               MIN((context->voters_peak + 1) / 2, context->members->voters));
}

/* The latest moment since which `needed` voters have granted; or 0. */
static OrrTime
voters_asked_at(OrrLeases *leases, OrrTime now_ns, uint32_t needed)
{
    const OrrMembers *members = leases->context->members;

    need_scratch(leases, members->voters);
    for (size_t i = 0; i < members->voters; i++) {
        leases->scratch[i] = members->grants[i].leased;
    }
    if (members->self->place != ORR_NO_VOTE) {
        leases->scratch[members->self->place] = own_grant(leases, now_ns);
    }
    return asked_by(leases, members->voters, needed);
}

/* The moment by which a majority had been asked and has granted: its votes are the latest.
 * During a lapse, voters that have just been removed may have elected a successor. */
static OrrTime
majority_asked_at(OrrLeases *leases, OrrTime now_ns)
{
    const OrrMembers *members = leases->context->members;
    OrrTime asked = voters_asked_at(leases, now_ns,
                                    leases->unknown ? majority_with_removed(leases->context)
                                                    : orr_members_majority_now(members));

    if (!orr_members_is_settled(members)) {
        OrrTime agreed = electors_agreed_at(leases, now_ns);

        asked = MIN(asked, agreed);
    }
    return asked;
}

/* Where there are many voters, grants are counted now and then. */
#define LEASE_MANY 64u
#define LEASE_PAUSE (ORR_NS_PER_MS / 5) /* for each voter */

/* The last count is still right, or errs on the safe side: grants that came since can
 * only make the lease longer. */
static bool
count_will_do(const OrrLeases *leases, OrrTime now_ns, uint32_t voters)
{
    OrrTime length = leases->context->lease_length.own_ns;
    OrrTime left = leases->lease_until - now_ns;

    if (leases->elector_count > 0 && leases->lease_stale) {
        return false; /* the sooner it is settled the sooner this node has a vote */
    }
    if (left <= 0) { /* none: and, where counting takes long, counted a moment ago */
        return voters > LEASE_MANY && now_ns < leases->judged_at;
    }
    if (leases->lease_change != leases->context->members->voters_change) {
        return false;
    }
    return !leases->lease_stale || left > length / 2 ||
           (voters > LEASE_MANY && (left > length / 8 || now_ns < leases->judged_at));
}

/* A primary that has voted for a successor is bound like every other voter, also after a
 * restart. */
static bool
is_bound_by_vote(const OrrLeases *leases, OrrTime now_ns)
{
    const OrrMember *self = leases->context->members->self;

    for (const OrrMember *mate = self->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate != self && mate->probe.promised > self->shard->since &&
            orr_lease_is_held_by(leases, now_ns, mate, 0)) {
            return true;
        }
    }
    return now_ns < leases->bound_until;
}

/* True if this primary has forced its epoch, and now knows that it has no successor. `asked_ns`
 * is when its lease was requested, if its own vote counts. */
static bool
is_forced_epoch_safe(const OrrLeases *leases, OrrTime now_ns, OrrTime asked_ns)
{
    const OrrMember *self = leases->context->members->self;
    bool all_follow = true;

    if (leases->context->claiming ||
        !orr_id_equal(&leases->electors[leases->elector_count - 1], &self->id)) {
        return false;
    }
    for (const OrrMember *mate = self->shard->mates; mate != NULL; mate = mate->next_mate) {
        all_follow &= mate == self || !orr_member_counts(mate) ||
                      mate->role == ORR_ROLE_WITNESS ||
                      (mate->probe.is_replica && mate->shard_epoch == self->shard->epoch);
    }
    return all_follow || (now_ns < leases->own_vote_until && asked_ns > leases->elected_at);
}

/* The moment by which all whose word counts had been asked for what they have granted; or 0. */
static OrrTime
all_asked_at(OrrLeases *leases, OrrTime now_ns)
{
    OrrTime asked = is_bound_by_vote(leases, now_ns) ? 0 : majority_asked_at(leases, now_ns);
    OrrTime electors_asked;

    if (leases->elector_count > 0 &&
        (now_ns >= leases->electors_until || is_forced_epoch_safe(leases, now_ns, asked))) {
        settle(leases, now_ns);
    }
    if (leases->elector_count == 0) {
        return asked;
    }
    electors_asked = electors_asked_at(leases, now_ns);
    return MIN(asked, electors_asked);
}

static OrrTime
lease_end(OrrTime asked_ns, OrrTime length_ns)
{
    return asked_ns == 0 ? 0 : asked_ns + length_ns - length_ns / ORR_LEASE_MARGIN;
}

bool
orr_lease_shorten(OrrLeases *leases, OrrTime now_ns, OrrTime length_ns)
{
    bool leads = orr_member_is_primary(leases->context->members->self);
    OrrTime asked = leads ? all_asked_at(leases, now_ns) : 0;

    if (lease_end(asked, length_ns) <= now_ns &&
        lease_end(asked, leases->context->lease_length.own_ns) > now_ns) {
        return false;
    }
    leases->lease_until = lease_end(asked, length_ns);
    leases->lease_stale = true;
    return true;
}

/* Voters that have just been removed may have granted a lease that stands. One of the others
 * has granted it, too, and must be asked. */
bool
orr_lease_is_newer(OrrLeases *leases, OrrTime now_ns, OrrTime since_ns)
{
    return !orr_member_is_primary(leases->context->members->self) ||
           (all_asked_at(leases, now_ns) > since_ns &&
            voters_asked_at(leases, now_ns, majority_with_removed(leases->context)) > since_ns);
}

void
orr_lease_drop(OrrLeases *leases, OrrTime asked_ns)
{
    OrrMembers *members = leases->context->members;

    for (size_t i = 0; i < members->count; i++) {
        if (members->list[i]->probe.leased != 0 && members->list[i]->probe.leased <= asked_ns) {
            orr_members_set_leased(members, members->list[i], 0);
        }
    }
    leases->lease_stale = true;
}

/* In its first life and so soon, nobody has taken anything from it: that takes a timeout of
 * silence. But it learns of voters all the time. */
bool
orr_lease_is_newborn(const OrrContext *context, OrrTime now_ns)
{
    return !context->rebooted && now_ns - context->boot_ns < context->settings->node_timeout_ns;
}

/* A primary without a lease may have lost slots meanwhile. So after a lapse, voters renew its
 * lease only if their slot map agrees with the primary's. */
static void
note_lapse(OrrLeases *leases, OrrTime now_ns, OrrTime before)
{
    bool had_lease =
        before != 0 || (leases->dropped_until != 0 && leases->dropped_until <= now_ns);

    /* Clients wait for the new voters. A node that has just started learns of voters all the
     * time, and keeps its usual pace: those probes also spread the news of members. */
    if (leases->lease_until <= now_ns && before > now_ns &&
        now_ns - leases->context->boot_ns > orr_heartbeat_ns(leases->context)) {
        leases->cut_short_at = now_ns;
        leases->hurry_at = MIN(leases->hurry_at, now_ns + 1);
    }
    if (leases->lease_until > now_ns) {
        if (leases->unknown && !leases->is_first_lease) {
            leases->regained_at = now_ns;
        }
        leases->is_first_lease = false;
        leases->unknown = false;
        leases->cut_short_at = 0;
        leases->dropped_until = 0;
    } else if (had_lease && !leases->unknown &&
               !orr_lease_is_newborn(leases->context, now_ns)) {
        orr_lease_renew(leases, now_ns);
        leases->unknown = true;
    }
}

/* "Rivals": a mate may have been elected while this primary had no lease. */
static void
note_silent_mates(OrrLeases *leases)
{
    const OrrContext *context = leases->context;
    const OrrMember *self = context->members->self;
    bool waits = false;

    if (leases->regained_at == 0 || self->shard->rival_epoch > self->shard->epoch) {
        return;
    }
    for (const OrrMember *mate = self->shard->mates; mate != NULL; mate = mate->next_mate) {
        if (mate == self || !orr_member_counts(mate) || mate->role == ORR_ROLE_WITNESS ||
            mate->pulse_at >= leases->regained_at) {
            continue;
        }
        if (orr_member_answers(mate) && mate->state == ORR_MEMBER_ALIVE) {
            waits = true;
        } else if (context->current_epoch > self->shard->epoch) {
            orr_lease_note_rival(leases, context->current_epoch);
        }
    }
    leases->regained_at = waits ? leases->regained_at : 0;
}

OrrTime
orr_lease_end(OrrLeases *leases, OrrTime now_ns)
{
    OrrTime before = leases->lease_until;

    if (!orr_member_is_primary(leases->context->members->self)) {
        return 0; /* it has nothing to serve, and asks nobody */
    }
    note_silent_mates(leases);
    if (count_will_do(leases, now_ns, orr_members_voters(leases->context->members))) {
        return leases->lease_until;
    }
    leases->judged_at = now_ns + orr_members_voters(leases->context->members) * LEASE_PAUSE;
    leases->lease_until =
        lease_end(all_asked_at(leases, now_ns), leases->context->lease_length.own_ns);
    leases->lease_stale = false;
    leases->lease_change = leases->context->members->voters_change;
    note_lapse(leases, now_ns, before);
    note_silent_mates(leases);
    if (leases->lease_until > now_ns) { /* this node is one of the voters that grant */
        orr_lease_note_rival(leases, orr_lease_rival_epoch(leases->context->members->self));
    }
    return leases->lease_until;
}
