/* trailers.h - the stored value of a string without the string, and shorter, for an entry that
 * the store shares with the host's readers (data/keyspace_share.h). Private to lww/.
 *
 *     stored    digest u64 | parts, node and incarnation of the stamp | rest | size | string
 *     trailer   digest u64 | their index in a list of heads, u8       | rest
 *
 * Trailers exist only in memory.
 */
#ifndef ORR_LWW_TRAILERS_H
#define ORR_LWW_TRAILERS_H

#include "data/keyspace_share.h"
#include "lww/codec.h"

#define DIGEST_SIZE 8u

typedef struct Trailers Trailers;

Trailers *orr_trailers_new(void);
void orr_trailers_free(Trailers *self);
/* `stored` has `value`, a string. Returns the trailer, lent until
 * the next call. It is empty if it would be too long, or if the list of heads is full. */
OrrBytes orr_trailers_pack(Trailers *self, OrrBytes stored, const OrrVersioned *value);
/* The result points into the two arguments, and into `shares`. */
OrrVersioned orr_trailers_read(const Trailers *self, OrrBytes trailer, OrrBytes string,
                               GArray *shares);
/* An OrrExpandFunc that returns the stored value. */
OrrBytes orr_trailers_expand(void *self, OrrBytes trailer, OrrBytes string);

#endif
