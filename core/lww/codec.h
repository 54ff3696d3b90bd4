/* codec.h - values, marks and numbers as bytes, for messages and for storage. Private to lww/.
 *
 * Numbers have seven bits in each byte, the lowest first; bit 7 is set if more bytes follow.
 */
#ifndef ORR_LWW_CODEC_H
#define ORR_LWW_CODEC_H

#include "lww/marks.h"

#include <orrery/lww.h>

void orr_put_number(GByteArray *bytes, uint64_t value);
void orr_put_bytes(GByteArray *bytes, OrrBytes value); /* with their size */
void orr_put_raw(GByteArray *bytes, OrrBytes value);   /* without */
void orr_put_name(GByteArray *bytes, const OrrLwwName *name);
/* A mark, a name, and the bytes of a value. */
void orr_put_operation(GByteArray *bytes, Mark mark, const OrrLwwName *name, OrrBytes encoded);
void orr_put_marks(GByteArray *bytes, const Marks *marks);
void orr_put_versioned(GByteArray *bytes, const OrrVersioned *value);

/* The unread rest of some bytes. After a read beyond the end, `failed` is true and all values
 * are 0. Byte strings point into the bytes. */
typedef struct OrrLwwReader {
    OrrBytes rest;
    bool failed;
} OrrLwwReader;

uint64_t orr_get_number(OrrLwwReader *reader);
OrrBytes orr_get_bytes(OrrLwwReader *reader);
OrrBytes orr_get_raw(OrrLwwReader *reader, size_t size);
/* A time or a duration, small enough to be added to a few others. */
int64_t orr_get_time(OrrLwwReader *reader);
OrrLwwName orr_get_name(OrrLwwReader *reader);
/* Replaces the content of `marks`. */
void orr_get_marks(OrrLwwReader *reader, Marks *marks);
/* The shares of the result are in `shares`, an array of OrrCounterShare. */
OrrVersioned orr_get_versioned(OrrLwwReader *reader, GArray *shares);

static inline OrrBytes
orr_lww_bytes(const GByteArray *array)
{
    return orr_bytes(array->data, array->len);
}

/* Returns the end of the copy. */
static inline uint8_t *
orr_lww_copy(uint8_t *to, OrrBytes bytes)
{
    if (bytes.size > 0) {
        memcpy(to, bytes.data, bytes.size);
    }
    return to + bytes.size;
}

#endif
