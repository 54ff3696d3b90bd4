/* voters.c - the leader keeps the number of voters up.
 *
 * It never lowers their number for a failure: a voter stays until a living member can replace
 * it. So the group survives the restart of all members, in any order.
 */
#include "group/machine.h"

#define PATIENCE_TIMEOUTS 2 /* failure timeouts until an unfit voter is replaced */

typedef struct Wish {
    OrrRaftMember members[ORR_GROUP_VOTERS_MAX];
    size_t count;
    bool differs; /* from the configuration */
} Wish;

static bool
is_in(const Wish *wish, const OrrId *id)
{
    for (size_t i = 0; i < wish->count; i++) {
        if (orr_id_equal(&wish->members[i].id, id)) {
            return true;
        }
    }
    return false;
}

static bool
has_left(const OrrGroup *self, const OrrId *id)
{
    const OrrMember *member = orr_members_find(self->context.members, id);

    return member != NULL && !orr_member_counts(member);
}

/* The search begins at random, so that the leader does not always try the same unfit member. */
static const GroupPeer *
find_spare(OrrGroup *self, const Wish *wish)
{
    const GPtrArray *living = self->view.living;
    size_t start = orr_rng_below(&self->context.rng, living->len);

    for (size_t i = 0; i < living->len; i++) {
        const GroupPeer *peer = living->pdata[(start + i) % living->len];

        if (!is_in(wish, &peer->id) && !has_left(self, &peer->id)) {
            return peer;
        }
    }
    return NULL;
}

static void
put(Wish *wish, size_t at, const GroupPeer *peer)
{
    wish->members[at] =
        (OrrRaftMember){.id = peer->id, .address = peer->shown.address, .part = ORR_RAFT_VOTER};
    wish->differs = true;
}

/* The present wish, with new addresses, and without the voters that are too many. */
static Wish
present_wish(const OrrGroup *self)
{
    const OrrRaftMembers *members = orr_raft_members(self->raft);
    Wish wish = {.count = 0};

    for (size_t i = 0; i < members->count; i++) {
        OrrRaftMember member = members->member[i];
        const GroupPeer *peer = orr_group_peer(self, &member.id);

        if (member.part != ORR_RAFT_VOTER) {
            continue;
        }
        if (wish.count == self->config.voters) {
            wish.differs = true;
            continue;
        }
        wish.members[wish.count++] = member;
        if (peer != NULL && peer->living &&
            orr_address_compare(&peer->shown.address, &member.address) != 0) {
            put(&wish, wish.count - 1, peer);
        }
    }
    return wish;
}

static void
watch_voters(OrrGroup *self, const Wish *wish)
{
    GroupLeader *leader = &self->leader;
    GroupVoter voters[ORR_GROUP_VOTERS_MAX];

    for (size_t i = 0; i < wish->count; i++) {
        OrrRaftProgress progress;
        bool fit = orr_raft_progress(self->raft, &wish->members[i].id, &progress) == ORR_OK &&
                   progress.answers && !progress.blocked;

        voters[i] = (GroupVoter){wish->members[i].id, self->now.mono_ns};
        for (size_t k = 0; !fit && k < leader->voter_count; k++) {
            if (orr_id_equal(&leader->voters[k].id, &voters[i].id)) {
                voters[i] = leader->voters[k];
            }
        }
    }
    memcpy(leader->voters, voters, wish->count * sizeof *voters);
    leader->voter_count = wish->count;
}

/* A founder is not replaced before the first leader has taken office: see founding.c. */
static void
replace_one(OrrGroup *self, Wish *wish)
{
    OrrTime since_ns = self->now.mono_ns - PATIENCE_TIMEOUTS * self->config.failure_timeout_ns;

    for (size_t i = 0; i < wish->count; i++) {
        bool founder = self->leader.office.token == 0 && wish->members[i].disk != 0;
        bool gone =
            self->leader.voters[i].fit_ns <= since_ns || has_left(self, &wish->members[i].id);

        if (gone && !founder) {
            const GroupPeer *spare = find_spare(self, wish);

            if (spare != NULL) {
                put(wish, i, spare);
            }
            return;
        }
    }
}

void
orr_group_choose_voters(OrrGroup *self)
{
    Wish wish = present_wish(self);
    const GroupPeer *spare;

    watch_voters(self, &wish);
    replace_one(self, &wish);
    /* The voters grow to their full number at once: two of them would not survive a wipe. */
    while (wish.count < self->config.voters && self->view.living->len >= self->config.voters &&
           (spare = find_spare(self, &wish)) != NULL) {
        put(&wish, wish.count++, spare);
    }
    if (wish.differs && orr_raft_set_members(self->raft, wish.members, wish.count) == ORR_OK) {
        orr_group_trace(self, ORR_TRACE_NOTE, NULL, "the leader updates the list of voters");
    }
}

bool
orr_group_a_voter_has_left(const OrrGroup *self)
{
    const OrrRaftMembers *members = orr_raft_members(self->raft);

    for (size_t i = 0; i < members->count; i++) {
        if (members->member[i].part == ORR_RAFT_VOTER &&
            has_left(self, &members->member[i].id)) {
            return true;
        }
    }
    return false;
}

bool
orr_group_all_voters_joined(const OrrGroup *self)
{
    const OrrRaftMembers *members = orr_raft_members(self->raft);
    OrrRaftProgress progress;

    for (size_t i = 0; i < members->count; i++) {
        if (orr_raft_progress(self->raft, &members->member[i].id, &progress) != ORR_OK ||
            progress.match_index == 0) {
            return false;
        }
    }
    return members->count >= self->config.voters && orr_raft_status(self->raft).settled;
}
