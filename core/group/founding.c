/* founding.c - the members agree on the founders of Raft's log, without a list of names.
 *
 * The circle of a member is its seeds and itself. A member takes part in the founding if all of
 * its circle report the same circle, at least `voters` members answer, and no member reports a
 * log. So two sets of founders are equal or have no address in common. The founders are the
 * members at the lowest addresses of the circle, and Raft's own protocol does the rest.
 *
 * Wiped seeds know nothing of their group. So a majority of the founders must have a first
 * disk, which only the operator can give them. Such a majority has never stored an entry, so no
 * earlier log of these founders has committed one. In case the operator errs, a founder first
 * listens for members that look for their seeds, and rivals.c handles a group that was out of
 * reach.
 *
 * An address may get another member meanwhile. Two logs with a common founder could then begin,
 * but a disk joins only one of them. So the first leader takes office only when all voters have
 * joined its log: orr_group_all_voters_joined().
 */
#include "group/machine.h"

#include "raft/founding.h"

#define XXH_INLINE_ALL
#include <xxhash.h>

#define LISTEN_HEARTBEATS 2

static bool
is_self(const OrrGroup *self, const OrrAddress *address)
{
    return orr_address_compare(address, &self->config.address) == 0;
}

static uint64_t
mix_address(uint64_t hash, const OrrAddress *address)
{
    return XXH64(address->ip, sizeof address->ip, hash + address->bus_port);
}

static void
forget_answers(OrrGroup *self)
{
    GroupFounding *founding = &self->founding;

    founding->nonce = orr_rng_next(&self->context.rng);
    for (size_t i = 0; i < founding->circle_count; i++) {
        founding->circle[i].at_ns = GROUP_LONG_AGO;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(founding->others); i++) {
        founding->others[i].at_ns = GROUP_LONG_AGO;
    }
}

void
orr_group_begin_founding(OrrGroup *self)
{
    GroupFounding *founding = &self->founding;
    const OrrAddress *own = &self->config.address;
    size_t count = 0;
    size_t at = 0;

    founding->hash = founding->seeds_hash =
        (uint64_t)self->config.election_timeout_ns * 8 + self->config.voters;
    for (size_t i = 0; i < self->seed_count; i++) {
        founding->seeds_hash = mix_address(founding->seeds_hash, &self->seeds[i]);
    }
    for (; at < self->seed_count && orr_address_compare(&self->seeds[at], own) < 0; at++) {
        founding->circle[count++].address = self->seeds[at];
    }
    founding->circle[count++].address = *own;
    for (; at < self->seed_count; at++) {
        if (!is_self(self, &self->seeds[at])) {
            founding->circle[count++].address = self->seeds[at];
        }
    }
    founding->circle_count = count;
    for (size_t i = 0; i < count; i++) {
        founding->hash = mix_address(founding->hash, &founding->circle[i].address);
    }
    founding->cursor = orr_rng_below(&self->context.rng, count);
    founding->ask_ns = self->now.mono_ns;
    founding->listen_ns =
        self->now.mono_ns + LISTEN_HEARTBEATS * orr_heartbeat_ns(&self->context);
    forget_answers(self);
}

void
orr_group_on_log_heard(OrrGroup *self)
{
    self->founding.log_heard_ns = self->now.mono_ns;
}

static GroupDisk
own_disk(const OrrGroup *self)
{
    if (orr_raft_status(self->raft).last_index > 0) {
        return GROUP_DISK_WITH_LOG;
    }
    return orr_raft_has_first_disk(self->raft) ||
                   (self->founding.has_given_up_first && !orr_raft_is_disk_stored(self->raft))
               ? GROUP_DISK_FIRST
               : GROUP_DISK_EMPTY;
}

void
orr_group_on_founding_question(OrrGroup *self, const OrrAddress *from, OrrBytes content)
{
    uint8_t bytes[17];
    OrrWriter writer = {bytes, 0};

    if (content.size >= 8 && !self->leaving) {
        orr_put_u64(&writer, orr_load_u64(content.data));
        orr_put_u64(&writer, self->founding.hash);
        orr_put_u8(&writer, (uint8_t)own_disk(self));
        orr_group_publish(self, from, GROUP_FOUNDING_ANSWER, orr_bytes(bytes, writer.used),
                          self->out);
    }
}

/* The answer of a member outside of the circle replaces its own last one, or the oldest. */
static GroupAnswer *
place_of_answer(OrrGroup *self, const OrrAddress *from, const OrrId *sender)
{
    GroupFounding *founding = &self->founding;
    GroupAnswer *oldest = &founding->others[0];

    for (size_t i = 0; i < founding->circle_count; i++) {
        if (orr_address_compare(&founding->circle[i].address, from) == 0) {
            return &founding->circle[i];
        }
    }
    for (size_t i = 0; i < G_N_ELEMENTS(founding->others); i++) {
        if (orr_id_equal(&founding->others[i].id, sender)) {
            return &founding->others[i];
        }
        oldest = founding->others[i].at_ns < oldest->at_ns ? &founding->others[i] : oldest;
    }
    return oldest;
}

void
orr_group_on_founding_answer(OrrGroup *self, const OrrAddress *from, const OrrId *sender,
                             OrrBytes content)
{
    OrrReader reader = {content, false};
    uint64_t nonce = orr_take_u64(&reader);
    uint64_t hash = orr_take_u64(&reader);
    GroupDisk disk = orr_take_u8(&reader);

    if (reader.failed || nonce != self->founding.nonce) {
        return;
    }
    if (disk == GROUP_DISK_WITH_LOG) {
        orr_group_on_log_heard(self);
        return;
    }
    *place_of_answer(self, from, sender) =
        (GroupAnswer){*from, *sender, hash, disk, self->now.mono_ns};
}

/* True if a member of the circle has reported this hash, and the answer is not about to expire.
 */
static bool
has_reported(const OrrGroup *self, uint64_t hash)
{
    const GroupFounding *founding = &self->founding;

    for (size_t i = 0; i < founding->circle_count; i++) {
        const GroupAnswer *answer = &founding->circle[i];

        if (!is_self(self, &answer->address) && answer->hash == hash &&
            orr_group_is_recent(self, answer->at_ns - self->config.failure_timeout_ns / 2)) {
            return true;
        }
    }
    return false;
}

static bool
is_seed(const OrrGroup *self)
{
    return self->founding.hash == self->founding.seeds_hash || self->founding.circle_count == 1;
}

static void
ask(OrrGroup *self, const OrrAddress *address)
{
    uint8_t nonce[8];

    orr_store_u64(nonce, self->founding.nonce);
    if (!is_self(self, address)) {
        orr_group_publish(self, address, GROUP_FOUNDING_QUESTION,
                          orr_bytes(nonce, sizeof nonce), self->out);
    }
}

/* A member that is not among its own seeds is a founder only if each lists the others. Usually
 * it is one of many that wait, so it asks one seed, and then pauses. */
static void
ask_members(OrrGroup *self)
{
    GroupFounding *founding = &self->founding;
    const OrrGroupMember *member;

    if (!is_seed(self) && !has_reported(self, founding->hash)) {
        if (!has_reported(self, founding->seeds_hash)) {
            ask(self, &founding->circle[founding->cursor++ % founding->circle_count].address);
        }
        return;
    }
    for (size_t i = 0; i < founding->circle_count; i++) {
        ask(self, &founding->circle[i].address);
    }
    for (size_t i = 0;
         founding->circle_count < self->config.voters && i / 2 < ORR_GROUP_VOTERS_MAX &&
         (member = orr_group_member(self, i)) != NULL;
         i++) {
        ask(self, &member->address);
    }
}

/* Returns true, and notes the reason, if a member of the circle prevents the founding. */
static bool
waits_for_circle(OrrGroup *self)
{
    GroupFounding *founding = &self->founding;
    const GroupAnswer *silent = NULL;
    char address[GROUP_ADDRESS_TEXT_SIZE];

    for (size_t i = 0; i < founding->circle_count; i++) {
        const GroupAnswer *answer = &founding->circle[i];

        if (is_self(self, &answer->address)) {
            continue;
        }
        if (!orr_group_is_recent(self, answer->at_ns)) {
            silent = silent != NULL ? silent : answer;
        } else if (answer->hash != founding->hash) {
            orr_group_format_address(&answer->address, address);
            g_snprintf(founding->reason, sizeof founding->reason,
                       answer->hash == founding->seeds_hash
                           ? "the seeds to found the group; %s says why they have not"
                           : "equal seeds, voters and election timeout; %s has others",
                       address);
            return true;
        }
    }
    if (silent != NULL) {
        orr_group_format_address(&silent->address, address);
        g_snprintf(founding->reason, sizeof founding->reason,
                   "the seed %s, or any member with files", address);
    }
    return silent != NULL;
}

static size_t
count_founders(const OrrGroup *self)
{
    return MIN(self->founding.circle_count, self->config.voters);
}

static bool
most_founders_are_new(const OrrGroup *self)
{
    size_t count = 0;

    for (size_t i = 0; i < count_founders(self); i++) {
        const GroupAnswer *answer = &self->founding.circle[i];
        GroupDisk disk = is_self(self, &answer->address) ? own_disk(self) : answer->disk;

        count += disk == GROUP_DISK_FIRST;
    }
    return count > count_founders(self) / 2;
}

static bool
may_found(OrrGroup *self)
{
    GroupFounding *founding = &self->founding;
    size_t count = founding->circle_count;

    if (orr_group_is_recent(self, founding->log_heard_ns)) {
        g_strlcpy(founding->reason, "a copy of the group's log", sizeof founding->reason);
        return false;
    }
    if (waits_for_circle(self)) {
        return false;
    }
    if (!most_founders_are_new(self)) {
        g_strlcpy(founding->reason,
                  "a member with files; a new group needs first_start (--init) on seeds "
                  "without files",
                  sizeof founding->reason);
        return false;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(founding->others); i++) {
        count += orr_group_is_recent(self, founding->others[i].at_ns);
    }
    if (count < self->config.voters) {
        g_snprintf(founding->reason, sizeof founding->reason,
                   "%u members, as `voters` says; it has found %zu", self->config.voters,
                   count);
        return false;
    }
    if (self->now.mono_ns < founding->listen_ns) {
        g_strlcpy(founding->reason, "members of an earlier group, in case there is one",
                  sizeof founding->reason);
        return false;
    }
    g_strlcpy(founding->reason, "the founders to begin the log", sizeof founding->reason);
    return true;
}

/* Returns the number of founders, or 0 if this member is none of them. */
static size_t
list_founders(const OrrGroup *self, OrrRaftMember *founders)
{
    size_t count = count_founders(self);
    bool listed = false;

    for (size_t i = 0; i < count; i++) {
        const GroupAnswer *answer = &self->founding.circle[i];
        bool own = is_self(self, &answer->address);

        founders[i] = (OrrRaftMember){.id = own ? self->sender.self : answer->id,
                                      .address = answer->address,
                                      .part = ORR_RAFT_VOTER};
        listed |= own;
    }
    return listed ? count : 0;
}

/* Only the founders must store the log. So the other seeds give up their permission first, or
 * they could later found a second group with it. Returns true if this founder waits for one. */
static bool
waits_for_other_seeds(OrrGroup *self)
{
    GroupFounding *founding = &self->founding;
    char address[GROUP_ADDRESS_TEXT_SIZE];

    for (size_t i = count_founders(self); i < founding->circle_count; i++) {
        if (is_self(self, &founding->circle[i].address) &&
            orr_raft_has_first_disk(self->raft)) {
            orr_raft_give_up_first_disk(self->raft);
            founding->has_given_up_first = true;
        }
    }
    for (size_t i = count_founders(self); i < founding->circle_count; i++) {
        const GroupAnswer *answer = &founding->circle[i];

        if (!is_self(self, &answer->address) && answer->disk == GROUP_DISK_FIRST) {
            orr_group_format_address(&answer->address, address);
            g_snprintf(founding->reason, sizeof founding->reason,
                       "the seed %s to hear all seeds, and to store that", address);
            return true;
        }
    }
    return false;
}

/* A member that has voted in a log, and has got no entry of it, asks anew. If then no founder
 * has an entry, the only copy of that log was wiped, and the member leaves it. */
void
orr_group_advance_founding(OrrGroup *self)
{
    GroupFounding *founding = &self->founding;
    OrrRaftMember founders[ORR_GROUP_VOTERS_MAX];

    if (founding->ask_ns == ORR_NEVER) {
        return;
    }
    OrrRaftStatus raft = orr_raft_status(self->raft);

    if (raft.last_index > 0) {
        founding->ask_ns = ORR_NEVER;
        return;
    }
    if (raft.log_id != founding->log_id) {
        founding->log_id = raft.log_id;
        founding->joined_ns = self->now.mono_ns;
        forget_answers(self);
    }
    if (self->now.mono_ns >= founding->ask_ns) {
        founding->ask_ns = self->now.mono_ns + orr_heartbeat_ns(&self->context) / 4;
        if (!orr_group_is_recent(self, founding->log_heard_ns)) {
            ask_members(self);
        }
    }
    size_t count =
        may_found(self) && !waits_for_other_seeds(self) ? list_founders(self, founders) : 0;

    if (count > 0 && raft.log_id != 0) {
        orr_raft_leave_log(self->raft);
    }
    orr_raft_set_founders(self->raft, founders, count);
}
