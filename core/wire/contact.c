#include "wire/contact.h"

#include "wire/bytes.h"

bool
orr_contact_is_empty(const OrrContact *contact)
{
    return contact->ipv4[0] == '\0' && contact->ipv6[0] == '\0' && contact->zone[0] == '\0' &&
           contact->port == 0 && contact->tls_port == 0;
}

static void
put_text(OrrWriter *writer, const char *text)
{
    OrrBytes bytes = orr_bytes_of_string(text);

    orr_put_u8(writer, (uint8_t)bytes.size);
    orr_put_bytes(writer, bytes);
}

OrrBytes
orr_contact_encode(const OrrContact *contact, uint8_t *room)
{
    OrrWriter writer = {room, 0};

    orr_put_u16(&writer, (uint16_t)contact->port);
    orr_put_u16(&writer, (uint16_t)contact->tls_port);
    put_text(&writer, contact->ipv4);
    put_text(&writer, contact->ipv6);
    put_text(&writer, contact->zone);
    return orr_bytes(room, writer.used);
}

/* `text` is filled with zeros. */
static void
take_text(OrrReader *reader, char *text, size_t room)
{
    size_t size = orr_take_u8(reader);
    const uint8_t *data = orr_take(reader, size);

    reader->failed |= size >= room;
    for (size_t i = 0; i < size && !reader->failed; i++) {
        text[i] = (char)data[i];
        reader->failed = data[i] <= ' ';
    }
}

bool
orr_contact_decode(OrrBytes bytes, OrrContact *contact)
{
    OrrReader reader = {bytes, false};

    memset(contact, 0, sizeof *contact);
    contact->port = orr_take_u16(&reader);
    contact->tls_port = orr_take_u16(&reader);
    take_text(&reader, contact->ipv4, sizeof contact->ipv4);
    take_text(&reader, contact->ipv6, sizeof contact->ipv6);
    take_text(&reader, contact->zone, sizeof contact->zone);
    return !reader.failed;
}
