/* fields.h - optional fields behind a body: how messages grow. Private to the core.
 *
 *     body | tag, size, value | tag, size, value | ... | size of them all, 2 bytes
 *
 * "Extending the protocol" in bus.h says how to add one.
 */
#ifndef ORR_WIRE_FIELDS_H
#define ORR_WIRE_FIELDS_H

#include "wire/bytes.h"

#include <orrery/bus.h>

#define ORR_FIELDS_SIZE_MAX 180u

/* Writes the fields of this body that are not 0, and the size of them; nothing if all are. */
void orr_put_fields(OrrWriter *writer, const OrrMessage *message);
/* Takes the fields off the end of `body`. */
OrrBytes orr_split_fields(OrrReader *body);
/* Fills in all fields of this body: those that are not in `fields` with 0. Unknown tags are
 * skipped; `body` fails if a field is cut or does not fit. */
void orr_take_fields(OrrReader *body, OrrBytes fields, OrrMessage *message);

/* Integers without their high zero bytes: 0 has none. Returns the bytes written. */
size_t orr_store_short(uint8_t *at, uint64_t value);
uint64_t orr_load_short(OrrBytes bytes);

#endif
