/* contact.h - the content of ORR_FACT_CONTACT. Private to the core.
 *
 *     port, 2 bytes | TLS port, 2 bytes | size, IPv4 | size, IPv6 | size, zone
 *
 * Addresses are texts, because clients get them as the operator wrote them. A reader skips
 * bytes after the zone, so later releases can add to it.
 */
#ifndef ORR_WIRE_CONTACT_H
#define ORR_WIRE_CONTACT_H

#include <orrery/settings.h>

#define ORR_CONTACT_SIZE_MAX (4u + ORR_IPV4_SIZE + ORR_IPV6_SIZE + ORR_ZONE_SIZE)

bool orr_contact_is_empty(const OrrContact *contact);
/* Writes to `room`, which has ORR_CONTACT_SIZE_MAX bytes. */
OrrBytes orr_contact_encode(const OrrContact *contact, uint8_t *room);
/* False: the bytes are cut off, or a text is too long or would break an answer to a client. */
bool orr_contact_decode(OrrBytes bytes, OrrContact *contact);

#endif
