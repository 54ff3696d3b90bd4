/* founding.c - the first configuration, which the paper takes as given.
 *
 * A member with an empty disk cannot tell a new group from an old one whose log it has lost. So
 * the founder with the lowest id asks all others for the ids of their disks, and only those
 * without a log answer. It founds the log when all have answered a question that names all of
 * these disks. There was then a moment at which none of the founders had a log, and no disk
 * from before that moment can vote in the new one.
 */
#include "raft/founding.h"

#include "raft/machine.h"

#include <inttypes.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

void
orr_raft_init_founding(OrrRaft *self)
{
    OrrRaftMembers *members = &self->founding.members;

    for (size_t i = 0; i < self->config.founder_count; i++) {
        const OrrRaftMember *founder = &self->config.founders[i];
        size_t at = members->count++;

        for (; at > 0 && orr_id_compare(&members->member[at - 1].id, &founder->id) > 0; at--) {
            members->member[at] = members->member[at - 1];
        }
        members->member[at] = (OrrRaftMember){
            .id = founder->id, .address = founder->address, .part = founder->part};
        if (orr_id_equal(&founder->id, &self->config.self)) {
            self->address = founder->address;
        }
    }
    self->config.founders = NULL;
}

bool
orr_raft_is_founding(const OrrRaft *self)
{
    const OrrRaftMembers *founders = &self->founding.members;

    return self->state.log_id == 0 && founders->count > 0 &&
           orr_id_equal(&founders->member[0].id, &self->config.self);
}

static uint64_t
hash_of(const OrrRaftMembers *members, bool with_disks)
{
    uint8_t bytes[RAFT_MEMBERS_SIZE_MAX] = {0};
    OrrWriter writer = {bytes, 0};

    for (size_t i = 0; i < members->count; i++) {
        orr_put_id(&writer, &members->member[i].id);
        orr_put_u8(&writer, (uint8_t)members->member[i].part);
        orr_put_u64(&writer, with_disks ? members->member[i].disk : 0);
    }
    return XXH64(bytes, writer.used, 0) % RAFT_NUMBER_MAX;
}

uint64_t
orr_raft_founders_hash(const OrrRaft *self)
{
    return hash_of(&self->founding.members, false);
}

/* The first entries have the term 1, in which no election is held. */
static OrrStatus
found(OrrRaft *self, OrrRaftMembers members, const OrrBytes *first)
{
    RaftState *state = &self->state;

    for (size_t i = 0; i < members.count; i++) {
        OrrRaftMember *member = &members.member[i];

        member->old_disk = 0;
        if (member->part != ORR_RAFT_VOTER) {
            member->disk = 0;
        } else if (member->disk == 0) {
            return ORR_INVALID;
        }
    }
    if (!orr_raft_members_valid(&members)) {
        return ORR_INVALID;
    }
    g_assert(state->log_id == 0 && state->log.last == 0);
    state->log_id = orr_raft_new_nonce(self);
    state->term = 1;
    if (first != NULL) {
        orr_raft_log_add(&state->log, &(RaftEntry){1, RAFT_ENTRY_COMMAND, *first});
    }
    orr_raft_append_members(self, &members);
    self->storage.promises++;
    self->storage.held_count = 0;
    self->hurry = true;
    self->tick_ns = ORR_NEVER;
    return ORR_OK;
}

static void
found_if_confirmed(OrrRaft *self)
{
    const RaftFounding *founding = &self->founding;

    for (size_t i = 1; i < founding->members.count; i++) {
        if (!founding->confirmed[i]) {
            return;
        }
    }
    if (found(self, founding->members, NULL) == ORR_OK) {
        orr_raft_note(self, NULL, "founds the log %016" PRIx64, self->state.log_id);
    }
}

void
orr_raft_ask_founders(OrrRaft *self)
{
    RaftFounding *founding = &self->founding;

    g_assert(orr_raft_is_founding(self));
    founding->members.member[0].disk = self->state.disk;
    self->tick_ns = self->now_ns + self->config.heartbeat_ns;
    for (size_t i = 1; i < founding->members.count; i++) {
        RaftMessage question = {.type = RAFT_FOUND,
                                .to = orr_raft_contact(&founding->members, i),
                                .round = hash_of(&founding->members, true),
                                .index = orr_raft_founders_hash(self)};

        if (!founding->confirmed[i]) {
            orr_raft_send(self, &question, ORR_LANE_CONTROL);
        }
    }
    found_if_confirmed(self);
}

static void
on_answer(OrrRaft *self, const RaftMessage *answer)
{
    RaftFounding *founding = &self->founding;
    size_t place = orr_raft_members_find(&founding->members, &answer->from.id);

    if (!orr_raft_is_founding(self) || place == RAFT_NOBODY) {
        return;
    }
    if (founding->members.member[place].disk != answer->from.disk) {
        founding->members.member[place].disk = answer->from.disk;
        memset(founding->confirmed, 0, sizeof founding->confirmed);
        self->tick_ns = self->now_ns;
    } else if (answer->round == hash_of(&founding->members, true)) {
        founding->confirmed[place] = true;
        found_if_confirmed(self);
    }
}

void
orr_raft_on_found(OrrRaft *self, const RaftMessage *message)
{
    RaftMessage answer = {
        .type = RAFT_FOUND_REPLY, .to = message->from, .round = message->round};

    if (message->type == RAFT_FOUND_REPLY) {
        on_answer(self, message);
    } else if (self->state.log_id == 0) {
        orr_raft_send(self, &answer, ORR_LANE_CONTROL);
    }
}

OrrStatus
orr_raft_found(OrrRaft *raft, const OrrRaftMember *members, size_t count, OrrBytes first)
{
    OrrRaftMembers list = {.count = count};

    if (orr_raft_wish_fault(members, count) != NULL || first.size > ORR_RAFT_ENTRY_MAX) {
        return ORR_INVALID;
    }
    if (!raft->booted || raft->state.log_id != 0) {
        return ORR_REFUSED;
    }
    memcpy(list.member, members, count * sizeof *members);
    size_t place = orr_raft_members_find(&list, &raft->config.self);

    if (!orr_raft_members_votes(&list, place, raft->state.disk) ||
        members[place].part != ORR_RAFT_VOTER) {
        return ORR_INVALID;
    }
    OrrStatus status = found(raft, list, &first);

    raft->due |= status == ORR_OK;
    return status;
}

void
orr_raft_set_founders(OrrRaft *raft, const OrrRaftMember *founders, size_t count)
{
    RaftFounding before = raft->founding;
    uint64_t hash = orr_raft_founders_hash(raft);

    raft->config.founders = founders;
    raft->config.founder_count = count;
    if (orr_raft_config_fault(&raft->config) != NULL) {
        raft->config.founder_count = 0;
    }
    memset(&raft->founding, 0, sizeof raft->founding);
    orr_raft_init_founding(raft);
    if (orr_raft_founders_hash(raft) == hash) {
        raft->founding = before;
    } else if (orr_raft_is_founding(raft)) {
        raft->tick_ns = raft->now_ns;
    }
}

void
orr_raft_set_first_start(OrrRaft *raft)
{
    raft->first_start = true;
}

bool
orr_raft_has_first_disk(const OrrRaft *raft)
{
    return raft->state.disk % 2 != 0;
}

void
orr_raft_give_up_first_disk(OrrRaft *raft)
{
    raft->state.disk &= ~UINT64_C(1);
    orr_raft_leave_log(raft);
}

bool
orr_raft_is_disk_stored(const OrrRaft *raft)
{
    return raft->storage.stored.promises == raft->storage.promises;
}

OrrBytes
orr_raft_last_pending(const OrrRaft *raft)
{
    for (uint64_t index = raft->state.log.last; index > raft->state.commit; index--) {
        RaftEntry entry = orr_raft_log_entry(&raft->state.log, index);

        if (entry.type == RAFT_ENTRY_COMMAND) {
            return entry.content;
        }
    }
    return ORR_BYTES_EMPTY;
}

/* The member becomes a new machine, and keeps only its clock, its random numbers and its files.
 * The next file replaces those. */
void
orr_raft_leave_log(OrrRaft *raft)
{
    bool first = orr_raft_has_first_disk(raft) && raft->state.log.last == 0;

    raft->config.founder_count = 0;
    OrrRaft *spare = orr_raft_new(&raft->config);
    OrrRaft old = *raft;

    *raft = *spare;
    *spare = old;
    spare->storage = raft->storage;
    orr_raft_free(spare);

    raft->storage = old.storage;
    raft->storage.written.index = raft->storage.stored.index = 0;
    raft->storage.written_term = raft->storage.synced_term = 0;
    raft->storage.promises++;
    raft->storage.held_count = 0;
    raft->storage.new_file_due = true;
    raft->rng = old.rng;
    raft->boot_ns = old.boot_ns;
    raft->now_ns = old.now_ns;
    raft->booted = raft->due = true;
    raft->leader_heard_ns = RAFT_LONG_AGO;
    raft->state.disk = orr_raft_new_disk(raft, first);
}
