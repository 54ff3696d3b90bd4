/* rivals.c - a second log in the same group, and a second process with this member's name.
 *
 * An operator who gives wiped seeds `first_start` behind a partition founds a second log. When
 * the two sides meet, the side with the lower token gives way, because a resource that has seen
 * both tokens refuses the lower one anyway. Its members drop their log and join the other as
 * wiped members do, so no restart brings their log back.
 */
#include "group/machine.h"

#include "raft/founding.h"

#define VOTER_BIT (UINT64_C(1) << 63)
#define WALL_MAX_MS (INT64_C(1) << 46)

void
orr_group_on_other_log(OrrGroup *self, const OrrMember *peer)
{
    uint8_t bytes[16];

    orr_group_refuse(self, &peer->address, "the log of another founding");
    orr_store_u64(bytes, orr_raft_status(self->raft).log_id);
    orr_store_u64(bytes + 8, self->leader.office.token);
    if (self->leader.office.token != 0) {
        orr_group_publish(self, &peer->address, GROUP_RIVAL, orr_bytes(bytes, sizeof bytes),
                          self->out);
    }
}

/* In a large group a voter seldom meets a given member, so the others pass the news on. */
static void
tell_voters(OrrGroup *self, OrrBytes content)
{
    const OrrRaftMembers *voters = orr_raft_members(self->raft);

    for (size_t i = 0; i < voters->count; i++) {
        const OrrMember *voter = orr_members_find(self->context.members, &voters->member[i].id);

        if (voter != NULL && voter != self->context.members->self) {
            orr_group_publish(self, &voter->address, GROUP_RIVAL, content, self->out);
        }
    }
}

/* A restarted member may not know that its last entry is committed. */
static uint64_t
last_token(const OrrGroup *self)
{
    OrrBytes pending = orr_raft_last_pending(self->raft);

    return pending.size >= 8 ? orr_load_u64(pending.data) : self->leader.office.token;
}

/* A dropped log does not come back, so only a living member is believed. */
void
orr_group_on_rival(OrrGroup *self, const OrrId *sender, OrrBytes content)
{
    GroupLeader *leader = &self->leader;
    OrrReader reader = {content, false};
    uint64_t log_id = orr_take_u64(&reader);
    uint64_t token = orr_take_u64(&reader);
    uint64_t own_log_id = orr_raft_status(self->raft).log_id;
    uint64_t own_token = last_token(self);

    if (reader.failed || !orr_group_is_living(self, sender) || own_token == 0 ||
        log_id == own_log_id ||
        (token != own_token ? token < own_token : log_id < own_log_id)) {
        return;
    }
    tell_voters(self, content);
    orr_group_trace(self, ORR_TRACE_NOTE, NULL,
                    "the group was founded twice; this member joins the one with the greater "
                    "token");
    orr_raft_leave_log(self->raft);
    leader->office = (GroupOffice){0};
    leader->term = 0;
    orr_group_begin_founding(self);
    orr_group_on_log_heard(self);
}

void
orr_group_begin_claim(OrrGroup *self)
{
    int64_t seniority = WALL_MAX_MS - CLAMP(self->now.wall_ms, 0, WALL_MAX_MS);

    self->namesake.own_rank =
        (uint64_t)seniority << 16 | orr_rng_below(&self->context.rng, 1u << 16);
}

/* A voter keeps its name. Otherwise the process that started first does. */
static uint64_t
rank_of(const OrrGroup *self)
{
    return self->namesake.own_rank | (orr_raft_status(self->raft).voter ? VOTER_BIT : 0);
}

void
orr_group_claim_name(OrrGroup *self, const OrrAddress *to)
{
    uint8_t rank[8];

    orr_store_u64(rank, rank_of(self));
    orr_group_publish(self, to, GROUP_NAME_CLAIM, orr_bytes(rank, sizeof rank), self->out);
}

void
orr_group_on_name_claim(OrrGroup *self, const OrrAddress *from, OrrBytes content)
{
    GroupNamesake *namesake = &self->namesake;
    OrrReader reader = {content, false};
    uint64_t rank = orr_take_u64(&reader);
    char address[GROUP_ADDRESS_TEXT_SIZE];

    if (reader.failed || self->leaving || (rank & ~VOTER_BIT) == namesake->own_rank) {
        return;
    }
    orr_group_refuse(self, from, "the name of this member; give each member its own");
    if (rank < rank_of(self)) {
        namesake->heard_ns = GROUP_LONG_AGO;
        orr_group_claim_name(self, from);
        return;
    }
    namesake->address = *from;
    namesake->heard_ns = self->now.mono_ns;
    orr_group_format_address(from, address);
    g_snprintf(namesake->reason, sizeof namesake->reason,
               "a name of its own: the member at %s has the same", address);
}

bool
orr_group_has_namesake(const OrrGroup *self)
{
    return orr_group_is_recent(self, self->namesake.heard_ns);
}
