/* rivals.c - a second log in the same group, and a second process with this member's name.
 *
 * Seeds that have lost their files behind a partition cannot tell that the group exists, and
 * found a second log. When the two sides meet, the side with the lower token gives way, because
 * a resource that has seen both tokens refuses the lower one anyway.
 */
#include "group/machine.h"

#define VOTER_BIT (UINT64_C(1) << 63)
#define WALL_MAX_MS (INT64_C(1) << 46)

static void
send_rival(OrrGroup *self, const OrrAddress *to, const GroupRival *rival)
{
    uint8_t bytes[16 + sizeof rival->witness.bytes];
    OrrWriter writer = {bytes, 0};

    orr_put_u64(&writer, rival->log_id);
    orr_put_u64(&writer, rival->token);
    orr_put_id(&writer, &rival->witness);
    orr_group_publish(self, to, GROUP_RIVAL, orr_bytes(bytes, writer.used), self->out);
}

void
orr_group_on_other_log(OrrGroup *self, const OrrMember *peer)
{
    GroupRival own = {.log_id = orr_raft_status(self->raft).log_id,
                      .token = self->leader.office.token,
                      .witness = self->sender.self};

    orr_group_refuse(self, &peer->address, "the log of another founding: wipe one side");
    if (own.token != 0) {
        send_rival(self, &peer->address, &own);
    }
}

static bool
outranks(const OrrGroup *self, const GroupRival *rival)
{
    uint64_t log_id = orr_raft_status(self->raft).log_id;
    uint64_t token = self->leader.office.token;

    return token != 0 && rival->log_id != log_id &&
           (rival->token != token ? rival->token > token : rival->log_id > log_id);
}

/* In a large group the leader seldom meets a given member, so the others pass the news on. */
void
orr_group_on_rival(OrrGroup *self, const OrrId *sender, OrrBytes content)
{
    const OrrMembers *members = self->context.members;
    const OrrMember *leader = orr_members_find(members, &self->leader.office.id);
    OrrReader reader = {content, false};
    GroupRival rival = {.heard_ns = self->now.mono_ns};

    rival.log_id = orr_take_u64(&reader);
    rival.token = orr_take_u64(&reader);
    rival.witness = orr_take_id(&reader);
    if (reader.failed || !outranks(self, &rival)) {
        return;
    }
    self->rival = rival;
    if (orr_id_equal(sender, &rival.witness) && leader != NULL && leader != members->self) {
        send_rival(self, &leader->address, &rival);
    }
}

/* Silence does not end the rivalry, because a new partition would then bring two leaders back.
 * The witness must have another log, or have left, or be forgotten. */
bool
orr_group_has_rival(const OrrGroup *self)
{
    const GroupRival *rival = &self->rival;

    if (rival->token == 0 || !outranks(self, rival)) {
        return false;
    }
    const OrrMember *witness = orr_members_find(self->context.members, &rival->witness);

    return orr_group_is_recent(self, rival->heard_ns) ||
           (witness != NULL && orr_member_counts(witness));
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
