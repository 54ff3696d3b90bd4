/* change.c - majorities, and the way from one configuration to the next (section 6).
 *
 *     the wish -> C(old,new) -> C(new) -> C(new) without the leaving members
 *
 * Each step is an entry, in force when it is appended, and the next waits for its commit. The
 * first and last steps are additions that change no voter. With the wish in the log, a new
 * leader can finish the change. Leaving members stay in C(new) until they know of it, so that
 * they do not start elections.
 */
#include "raft/machine.h"

#include <inttypes.h>

static inline bool
counts(const OrrRaft *self, const OrrRaftMembers *members, size_t place, uint64_t voter_disk)
{
    uint64_t disk = self->peers[place].disk;

    if (voter_disk != 0) {
        return disk == voter_disk || ORR_PLANTED(&self->config, RAFT_WIPED_VOTER_COUNTS);
    }
    return ORR_PLANTED(&self->config, RAFT_REMOVED_VOTER_COUNTS) && !members->joint &&
           members->member[place].old_disk != 0;
}

static inline uint64_t
majority_value(const OrrRaft *self, const OrrRaftMembers *members, const uint64_t *values,
               bool old)
{
    uint64_t falling[ORR_RAFT_MEMBERS_MAX];
    size_t count = 0;
    size_t voters = 0;
    size_t with_disk = 0;
    uint64_t of_all = UINT64_MAX; /* Restored voters count only here (trust.h). */

    for (size_t i = 0; i < members->count; i++) {
        uint64_t disk = old ? members->member[i].old_disk : members->member[i].disk;
        bool is_counted = counts(self, members, i, disk);

        if (disk != 0) {
            voters++;
            with_disk += is_counted;
            of_all = MIN(of_all, self->peers[i].disk != 0 ? values[i] : 0);
        }
        if (is_counted && !orr_raft_is_restored(self, i)) {
            size_t at = count++;

            for (; at > 0 && falling[at - 1] < values[i]; at--) {
                falling[at] = falling[at - 1];
            }
            falling[at] = values[i];
        }
    }
    g_assert(voters > 0);
    if (count > voters / 2) {
        return falling[voters / 2];
    }
    return with_disk > voters / 2 ? of_all : 0;
}

uint64_t
orr_raft_quorum(const OrrRaft *self, const OrrRaftMembers *members, const uint64_t *values)
{
    uint64_t value = majority_value(self, members, values, false);
    uint64_t old_value = members->joint ? majority_value(self, members, values, true) : value;

    return MIN(value, old_value);
}

void
orr_raft_set_trust(OrrRaft *raft, RaftTrust trust)
{
    g_assert(trust <= raft->trust || !raft->booted);
    raft->due |= trust != raft->trust;
    raft->trust = trust;
}

RaftTrust
orr_raft_trust(const OrrRaft *raft)
{
    return raft->trust;
}

/* The leader keeps its view of each member that stays. */
static void
carry_peers_over(OrrRaft *self, const OrrRaftMembers *next)
{
    RaftPeer peers[ORR_RAFT_MEMBERS_MAX];

    for (size_t i = 0; i < next->count; i++) {
        size_t place = orr_raft_members_find(&self->members, &next->member[i].id);

        if (place == RAFT_NOBODY) {
            orr_raft_begin_peer(self, &peers[i]);
        } else {
            peers[i] = self->peers[place];
            self->peers[place].snapshot = NULL;
        }
    }
    for (size_t i = 0; i < self->members.count; i++) {
        orr_raft_snapshot_hold(&self->peers[i].snapshot, NULL);
    }
    memcpy(self->peers, peers, next->count * sizeof *peers);
}

void
orr_raft_load_members(OrrRaft *self)
{
    OrrRaftMembers next;

    orr_raft_log_members(&self->state.log, self->state.snapshot, self->state.log.last, &next);
    if (self->role == ORR_RAFT_LEADER) {
        carry_peers_over(self, &next);
        self->leading.settled = false;
    } else {
        g_assert(self->role == ORR_RAFT_FOLLOWER);
    }
    self->members = next;
    self->place = orr_raft_members_find(&next, &self->config.self);
    if (self->place != RAFT_NOBODY) {
        self->address = next.member[self->place].address;
    }
}

void
orr_raft_append_members(OrrRaft *self, const OrrRaftMembers *members)
{
    uint8_t bytes[RAFT_MEMBERS_SIZE_MAX];
    OrrWriter writer = {bytes, 0};

    orr_raft_members_encode(&writer, members);
    orr_raft_log_add(&self->state.log, &(RaftEntry){self->state.term, RAFT_ENTRY_MEMBERS,
                                                    orr_bytes(bytes, writer.used)});
    orr_raft_load_members(self);
}

bool
orr_raft_is_settled(const OrrRaft *self)
{
    const OrrRaftMembers *members = &self->members;

    for (size_t i = 0; i < members->count; i++) {
        const OrrRaftMember *member = &members->member[i];
        uint64_t disk = self->role == ORR_RAFT_LEADER ? self->peers[i].disk
                        : i == self->place            ? self->state.disk
                                                      : 0;

        if (member->part == ORR_RAFT_LEAVING ||
            (member->part == ORR_RAFT_VOTER) != (member->disk != 0) ||
            (member->disk != 0 && disk != 0 && disk != member->disk)) {
            return false;
        }
    }
    return members->index != 0 && members->index <= self->state.commit && !members->joint &&
           (self->role != ORR_RAFT_LEADER || orr_raft_is_voter(self));
}

/* A leader changes the configuration only after a commit in its own term. Before that, a
 * configuration of an earlier leader that it does not know could still win. */
static bool
may_change(const OrrRaft *self)
{
    return self->state.commit >= MAX(self->members.index, self->leading.first_index) &&
           self->leading.successor == RAFT_NOBODY && orr_raft_is_voter(self);
}

static bool
is_ready(const OrrRaft *self, size_t place)
{
    const RaftPeer *peer = &self->peers[place];

    if (place == self->place) {
        return !self->storage.failed;
    }
    return peer->caught_up && peer->match >= self->members.index &&
           (peer->health & RAFT_BLOCKED) == 0 && orr_raft_is_recent(self, peer->heard_ns);
}

static bool
awaits_new_voter(const OrrRaft *self)
{
    for (size_t i = 0; i < self->members.count; i++) {
        const OrrRaftMember *member = &self->members.member[i];

        if (member->part == ORR_RAFT_VOTER && member->disk == 0 && !is_ready(self, i)) {
            return true;
        }
    }
    return false;
}

/* Returns false if the voters stay, or if the change must wait. It waits for a working majority
 * of C(new): without one the group could never leave C(old,new). While a new voter is not
 * ready, the present ones stay, and only those that were wiped get their votes back. */
static bool
plan_joint(const OrrRaft *self, OrrRaftMembers *next)
{
    uint64_t ready[ORR_RAFT_MEMBERS_MAX];
    bool keeps_voters = awaits_new_voter(self);
    bool differs = false;

    *next = self->members;
    next->joint = true;
    for (size_t i = 0; i < next->count; i++) {
        OrrRaftMember *member = &next->member[i];

        ready[i] = is_ready(self, i);
        member->old_disk = member->disk;
        if (keeps_voters ? member->disk == 0 : member->part != ORR_RAFT_VOTER) {
            member->disk = 0;
        } else if (ready[i]) {
            member->disk = self->peers[i].disk;
        }
        differs |= member->disk != member->old_disk;
    }
    return differs && orr_raft_members_valid(next) &&
           majority_value(self, next, ready, false) == 1;
}

/* Returns false if no leaving member can go yet. */
static bool
plan_farewell(const OrrRaft *self, OrrRaftMembers *next)
{
    *next = (OrrRaftMembers){0};
    for (size_t i = 0; i < self->members.count; i++) {
        const OrrRaftMember *member = &self->members.member[i];
        const RaftPeer *peer = &self->peers[i];
        bool silent = !orr_raft_is_recent(self, MAX(peer->heard_ns, self->leading.since_ns));

        if (member->part != ORR_RAFT_LEAVING || member->disk != 0 ||
            (peer->commit < self->members.index && !silent &&
             (peer->health & RAFT_BLOCKED) == 0)) {
            next->member[next->count] = *member;
            next->member[next->count++].old_disk = 0;
        }
    }
    return next->count < self->members.count;
}

static void
take_step(OrrRaft *self, const OrrRaftMembers *next, const char *name)
{
    g_assert(may_change(self));
    orr_raft_append_members(self, next);
    orr_raft_note(self, NULL, "appends %s at %" PRIu64, name, self->members.index);
}

void
orr_raft_advance_change(OrrRaft *self)
{
    OrrRaftMembers next;

    self->leading.settled = orr_raft_is_settled(self);
    if (self->leading.settled || !may_change(self)) {
        return;
    }
    if (self->members.joint) {
        if (!self->config.hold_joint || self->leading.released_joint == self->members.index) {
            next = self->members;
            next.joint = false;
            take_step(self, &next, "the new configuration");
        }
    } else if (plan_joint(self, &next)) {
        take_step(self, &next, "a joint configuration");
    } else if (plan_farewell(self, &next)) {
        take_step(self, &next, "a configuration without the leaving members");
    }
}

OrrStatus
orr_raft_set_members(OrrRaft *raft, const OrrRaftMember *members, size_t count)
{
    OrrRaftMembers next = raft->members;

    if (orr_raft_wish_fault(members, count) != NULL) {
        return ORR_INVALID;
    }
    if (raft->role != ORR_RAFT_LEADER) {
        return ORR_REFUSED;
    }
    if (!may_change(raft) || next.joint) {
        return ORR_AGAIN;
    }
    for (size_t i = 0; i < next.count; i++) {
        next.member[i].part = ORR_RAFT_LEAVING;
        next.member[i].old_disk = 0;
    }
    for (size_t i = 0; i < count; i++) {
        size_t place = orr_raft_members_find(&next, &members[i].id);

        if (place == RAFT_NOBODY) {
            if (next.count == ORR_RAFT_MEMBERS_MAX) {
                return ORR_FULL;
            }
            place = next.count++;
            next.member[place] = (OrrRaftMember){.id = members[i].id};
        }
        next.member[place].address = members[i].address;
        next.member[place].part = members[i].part;
    }
    orr_raft_append_members(raft, &next);
    raft->due = true;
    return ORR_OK;
}

OrrStatus
orr_raft_end_joint(OrrRaft *raft, uint64_t index)
{
    if (raft->role != ORR_RAFT_LEADER) {
        return ORR_REFUSED;
    }
    if (!raft->members.joint || raft->members.index != index) {
        return ORR_NOT_FOUND;
    }
    raft->leading.released_joint = index;
    raft->due = true;
    return ORR_OK;
}
