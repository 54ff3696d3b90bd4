/* transfer.c - the leader takes no more proposals, brings a voter up to date, and tells it to
 * start an election (thesis 3.10). */
#include "raft/machine.h"

#define UNHEALTHY (RAFT_BLOCKED | RAFT_SLOW)

static bool
can_succeed(const OrrRaft *self, size_t place)
{
    return place != RAFT_NOBODY && place != self->place &&
           self->members.member[place].disk != 0;
}

static size_t
best_successor(const OrrRaft *self, unsigned unfit)
{
    size_t best = RAFT_NOBODY;

    for (size_t i = 0; i < self->members.count; i++) {
        const RaftPeer *peer = &self->peers[i];

        if (can_succeed(self, i) && peer->disk == self->members.member[i].disk &&
            (peer->health & unfit) == 0 && orr_raft_is_recent(self, peer->heard_ns) &&
            (best == RAFT_NOBODY || peer->match > self->peers[best].match)) {
            best = i;
        }
    }
    return best;
}

static void
begin_transfer(OrrRaft *self, size_t place)
{
    g_assert(!self->leading.timeout_now_sent);
    self->leading.successor = place;
    self->leading.transfer_ends_ns = self->now_ns + self->config.election_timeout_ns;
    self->leading.timeout_now_due = true;
}

/* TimeoutNow may still arrive, and lets its receiver win at any moment. So a leader that has
 * sent it can have no lease in this term, and begins the next one. */
static void
give_up_transfer(OrrRaft *self)
{
    orr_raft_note(self, &self->members.member[self->leading.successor].id,
                  "gives up the transfer");
    self->leading.successor = RAFT_NOBODY;
    if (self->leading.timeout_now_sent || !orr_raft_is_voter(self)) {
        orr_raft_become_follower(self, self->state.term);
        orr_raft_on_timeout_now(self);
    }
}

void
orr_raft_consider_transfer(OrrRaft *self)
{
    RaftLeader *leading = &self->leading;

    g_assert(self->role == ORR_RAFT_LEADER);
    if (leading->successor != RAFT_NOBODY) {
        leading->timeout_now_due = true;
        if (self->now_ns >= leading->transfer_ends_ns) {
            give_up_transfer(self);
        }
        return;
    }
    bool removed = !orr_raft_is_voter(self) && self->members.index <= self->state.commit;
    bool sick =
        self->storage.failed || orr_raft_write_time(self) > self->config.election_timeout_ns;
    size_t successor = removed || sick ? best_successor(self, UNHEALTHY) : RAFT_NOBODY;

    if (removed && successor == RAFT_NOBODY) {
        successor = best_successor(self, RAFT_BLOCKED);
    }
    if (successor != RAFT_NOBODY) {
        begin_transfer(self, successor);
    } else if (removed) {
        orr_raft_become_follower(self, self->state.term);
    }
}

void
orr_raft_flush_transfer(OrrRaft *self)
{
    RaftLeader *leading = &self->leading;

    g_assert(can_succeed(self, leading->successor));
    if (leading->timeout_now_due &&
        self->peers[leading->successor].match == self->state.log.last) {
        RaftMessage message = {.type = RAFT_TIMEOUT_NOW,
                               .to = orr_raft_contact(&self->members, leading->successor)};

        if (!leading->timeout_now_sent) {
            orr_raft_note(self, &message.to.id, "hands over the leadership");
        }
        leading->timeout_now_due = false;
        leading->timeout_now_sent = true;
        orr_raft_send(self, &message, ORR_LANE_CONTROL);
    }
}

void
orr_raft_on_timeout_now(OrrRaft *self)
{
    if (self->role <= ORR_RAFT_PRE_CANDIDATE && orr_raft_is_voter(self) &&
        !self->storage.failed && self->trust != RAFT_TRUST_NONE) {
        orr_raft_become_candidate(self, true);
    }
}

OrrStatus
orr_raft_transfer(OrrRaft *raft, const OrrId *to)
{
    if (raft->role != ORR_RAFT_LEADER) {
        return ORR_REFUSED;
    }
    if (raft->leading.successor != RAFT_NOBODY) {
        return ORR_AGAIN;
    }
    size_t place = to != NULL ? orr_raft_members_find(&raft->members, to)
                              : best_successor(raft, UNHEALTHY);

    if (to == NULL && place == RAFT_NOBODY) {
        place = best_successor(raft, RAFT_BLOCKED);
    }
    if (!can_succeed(raft, place)) {
        return ORR_NOT_FOUND;
    }
    begin_transfer(raft, place);
    raft->due = true;
    return ORR_OK;
}
