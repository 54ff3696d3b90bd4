/* tell.h - a message to a member, with all the fields that it can read. Private to the core. */
#ifndef ORR_MEMBERSHIP_TELL_H
#define ORR_MEMBERSHIP_TELL_H

#include "base/xxh3.h"

#include <orrery/sender.h>

#include <orrery/members.h>

/* True if the member's last probe announced these capabilities. A promotion or a refutation
 * raises its incarnation, and orr_member_can() is then false until its next probe. Callers use
 * this function where it is safer to take the member for a recent release than for an old one.
 */
static inline bool
orr_member_announced(const OrrMember *member, uint64_t what)
{
    return (member->capabilities & what) == what;
}

/* True if the member, which may be NULL, has announced a release before 0.4.0. */
static inline bool
orr_member_is_of_old_release(const OrrMember *member)
{
    return member != NULL && member->capabilities_of != 0 &&
           !orr_member_announced(member, ORR_CAN_QUIESCE);
}

/* Sets the optional fields that every message to that member carries. Some fields guard data
 * and votes. A member that has come back as release 0.1.0 drops such messages until it has
 * probed. */
static inline void
orr_address_message(const OrrMember *to, OrrMessage *message)
{
    message->reads_fields = orr_member_announced(to, ORR_CAN_READ_FIELDS);
    message->as_of_ns = to->pinged_ns;
}

/* A refused connection shows that a process has ended before its silence does. */
static inline bool
orr_member_is_in_reach(const OrrMember *member)
{
    return orr_member_answers(member) && member->probe.refused_since == 0;
}

/* Returns the value of OrrMessage.addressee for that id. It is never 0. */
static inline uint32_t
orr_addressee_of(const OrrId *id)
{
    return (uint32_t)orr_xxh3(orr_bytes(id->bytes, sizeof id->bytes), 0) | 1;
}

static inline bool
orr_message_is_for(const OrrMessage *message, const OrrId *id)
{
    return message->addressee == 0 || message->addressee == orr_addressee_of(id);
}

static inline void
orr_tell_member(OrrSender *sender, OrrEffects *out, const OrrMember *to, OrrMessage *message)
{
    message->addressee = orr_addressee_of(&to->id);
    orr_address_message(to, message);
    orr_sender_send(sender, out, &to->address, message);
}

#endif
